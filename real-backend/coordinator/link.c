/* What every part of the backend stands on: its clock, its messages and its links to the nodes. */
#include "real-backend/coordinator/backend.h"

#include "core/util/clock.h"
#include "core/util/plain.h"
#include "core/util/strv.h"
#include "real-backend/coordinator/marks/marks.h"

cau_msec backend_now(struct real_backend *backend)
{
    cau_msec at = backend->options.clock != NULL ? backend->options.clock() : clock_wall_ms();
    backend->last = cau_msec_max(backend->last, at);
    return backend->last;
}

void backend_warn(struct real_backend *backend, uint32_t node, const char *message)
{
    const struct real_options *options = &backend->options;
    if (options->at_risk != NULL) {
        options->at_risk(options->ctx, options->names->nodes[node], message);
    } else {
        backend_say(backend, node, xstrdup(message));
    }
}

void backend_say(struct real_backend *backend, uint32_t node, char *sentence)
{
    CAU_OWNED char *text = cau_plain_line(sentence);
    if (node != CAU_NO_NODE) {
        struct link *link = &backend->links[node];
        cau_replace(&text, xasprintf("%s: %s", backend->options.names->nodes[node], text));
        if (streq(link->said, text)) {
            return;
        }
        cau_replace(&link->said, xstrdup(text));
    }
    if (backend->options.say != NULL) {
        backend->options.say(backend->options.ctx, text);
    }
}

bool link_up(const struct link *link)
{
    return link->session != NULL && !link->wrong && real_session_is_up(link->session);
}

uint64_t link_send(struct link *link, struct wire_request *request)
{
    const struct marks *marks = real_view_marks(link->backend->view);
    CAU_TEXT(runs);
    for (uint32_t i = 0; request->run != NULL && i < marks->count; i++) {
        /* Such a mark may stand for months, and nothing is left to undo for it. */
        if (mark_summarize(&marks->list[i]) != CAU_SUSPECTS_UNDONE) {
            cau_text_item(&runs, " ", "%s", marks->list[i].run);
        }
    }
    struct wire_request sent = *request;
    sent.marked_runs = runs.size > 0 ? runs.data : NULL;
    return link_up(link) ? real_session_send(link->session, &sent) : 0;
}

uint32_t backend_speaker(const struct real_backend *backend)
{
    uint32_t speaker = real_view_speaker(backend->view);
    if (speaker != CAU_NO_NODE && link_up(&backend->links[speaker])) {
        return speaker;
    }
    bool any_will_do = !real_kinds[backend->options.cluster->kind].acts_on_node;
    for (uint32_t i = 0; i < backend->link_count; i++) {
        bool has_store =
            real_view_reachable(backend->view, i) && !real_view_lacks_store(backend->view, i);
        if (link_up(&backend->links[i]) && (any_will_do || has_store)) {
            return i;
        }
    }
    return CAU_NO_NODE;
}
