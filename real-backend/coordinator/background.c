/* Background requests: what nobody above waits for. Each is repeated until it was heard, or
 * overtaken by a newer one of its kind. See backend.h. */
#include "real-backend/coordinator/backend.h"

#include "core/util/strv.h"

#include <stdlib.h>
#include <sys/utsname.h>
#include <unistd.h>

#define AGAIN_MS 1000

/* ---- acknowledgements ---- */

static void send_ack(struct real_backend *backend)
{
    struct wire_request request = {.verb = WIRE_ACK, .target = backend->ack, .key = backend->key};
    backend->ack_node = backend_speaker(backend);
    backend->ack_n = backend->ack_node == CAU_NO_NODE
                         ? 0
                         : link_send(&backend->links[backend->ack_node], &request);
}

void background_ack(struct real_backend *backend, uint64_t request)
{
    if (request > backend->ack) {
        backend->ack = request;
        send_ack(backend);
    }
}

/* A request that was taken up and is still in the store: the acknowledgement was lost. */
static void repeat_ack(struct real_backend *backend)
{
    const struct snapshot *snapshot = real_view_snapshot(backend->view);
    if (backend->ack_n == 0 && snapshot != NULL && snapshot->request.id != 0 &&
        snapshot->request.id <= backend->ack) {
        send_ack(backend);
    }
}

/* ---- the operator's request ---- */

void real_backend_ask(struct real_backend *backend, enum cau_request_kind what)
{
    unsigned before = atomic_load(&backend->ask);
    while (before != CAU_REQUEST_STOP &&
           !atomic_compare_exchange_weak(&backend->ask, &before, (unsigned)what)) {
    }
    uv_async_send(&backend->asked); /* may be called from a signal handler */
}

void real_backend_give_up(struct real_backend *backend)
{
    atomic_store(&backend->given_up, true);
    uv_async_send(&backend->asked);
}

static void send_ask(struct real_backend *backend, cau_msec now)
{
    unsigned what = atomic_load(&backend->ask);
    if (what == CAU_REQUEST_NONE || backend->ask_n != 0 || now < backend->ask_again) {
        return;
    }
    struct utsname here;
    const char *user = getenv("USER");
    CAU_OWNED char *who =
        xasprintf("%s@%s", user == NULL ? "root" : user, uname(&here) == 0 ? here.nodename : "?");
    struct wire_request request = {
        .verb = WIRE_ASK, .name = cau_word(&cau_words_request, what), .text = who};
    backend->ask_sent = what;
    backend->ask_node = backend_speaker(backend);
    backend->ask_n = backend->ask_node == CAU_NO_NODE
                         ? 0
                         : link_send(&backend->links[backend->ask_node], &request);
    backend->ask_again = now + AGAIN_MS;
}

static void ask_ended(struct real_backend *backend, const struct wire_said *said)
{
    unsigned sent = backend->ask_sent; /* what was asked since then is still to be sent */
    backend->ask_n = 0;
    if (said->code == CAU_RC_OK) {
        atomic_compare_exchange_strong(&backend->ask, &sent, CAU_REQUEST_NONE);
    }
}

/* ---- node states ---- */

void real_backend_tell_state(struct real_backend *backend, uint32_t node, const char *state)
{
    struct link *link = &backend->links[node];
    cau_replace(&link->node_state, xstrdup(state));
    backend->dirty = true;
}

/* A node has one such request at a time. The helper serves requests concurrently, so an older state
 * could otherwise be stored after a newer one. */
bool background_send_states(struct real_backend *backend, cau_msec now)
{
    uint32_t speaker = backend_speaker(backend);
    bool is_pending = false;
    for (uint32_t i = 0; i < backend->link_count; i++) {
        struct link *link = &backend->links[i];
        bool is_due = link->node_state != NULL && speaker != CAU_NO_NODE && *backend->key != '\0' &&
                      !streq(link->node_state, link->node_state_told);
        is_pending |= is_due || link->node_state_n != 0;
        if (!is_due || link->node_state_n != 0 || now < link->node_state_again) {
            continue;
        }
        struct wire_request request = {.verb = WIRE_NODE_STATE,
                                       .key = backend->key,
                                       .node = backend->options.names->nodes[i],
                                       .text = link->node_state};
        link->node_state_n = link_send(&backend->links[speaker], &request);
        if (link->node_state_n != 0) {
            cau_replace(&link->node_state_told, xstrdup(link->node_state));
            link->node_state_at = speaker;
        }
    }
    return is_pending;
}

static void end_node_state(struct link *link, bool repeat)
{
    link->node_state_n = 0;
    if (repeat) {
        cau_replace(&link->node_state_told, NULL);
        link->node_state_again = backend_now(link->backend) + AGAIN_MS;
    }
}

/* ---- files ---- */

void real_backend_save(struct real_backend *backend, const char *name, const char *text)
{
    if (*backend->key != '\0') {
        upload_put(backend, backend->key, name, xstrdup(text));
        upload_move(backend);
    }
}

/* ---- their course ---- */

void background_said(struct real_backend *backend, uint32_t node, const struct wire_said *said)
{
    if (said->kind != WIRE_END) {
        return;
    }
    upload_on_end(backend, node, said);
    if (node == backend->ask_node && said->n == backend->ask_n) {
        ask_ended(backend, said);
    } else if (node == backend->ack_node && said->n == backend->ack_n) {
        backend->ack_n = 0;
    }
    for (uint32_t i = 0; i < backend->link_count; i++) {
        struct link *link = &backend->links[i];
        if (node == link->node_state_at && said->n == link->node_state_n) {
            end_node_state(link, said->code == CAU_RC_UNKNOWN);
        }
    }
}

void background_broken(struct real_backend *backend, uint32_t node)
{
    upload_on_broken(backend, node);
    backend->ask_n = node == backend->ask_node ? 0 : backend->ask_n;
    backend->ack_n = node == backend->ack_node ? 0 : backend->ack_n;
    for (uint32_t i = 0; i < backend->link_count; i++) { /* perhaps it was not heard: once more */
        struct link *link = &backend->links[i];
        if (link->node_state_at == node) {
            end_node_state(link, true);
        }
    }
}

void background_move(struct real_backend *backend, cau_msec now)
{
    send_ask(backend, now);
    repeat_ack(backend);
    upload_move(backend);
    /* each makes the cluster think anew, which would hold up what the run waits for */
    if (!real_backend_hurries(backend)) {
        background_send_states(backend, now);
    }
}

cau_msec background_limit(const struct real_backend *backend)
{
    bool asks = atomic_load(&backend->ask) != CAU_REQUEST_NONE && backend->ask_n == 0;
    return asks ? backend->ask_again : CAU_NEVER;
}
