/* Watches the services of drained and returned nodes in the background. See backend.h.
 *
 * While a service is down, the scheduler is asked whether ending a node's standby would bring it
 * back (R4): once for each new snapshot, and never on a healthy cluster. What a returned node's
 * services still lack is logged, and kept as the detail of the node's error. */
#include "real-backend/seam/backend.h"

#include <stdlib.h>
#include <string.h>

#define EXPLAIN_MS 15000 /* a replica's lag changes with each probe */

static void ask(struct real_backend *backend, struct link *link, const struct snapshot_node *node)
{
    struct wire_request request = {
        .verb = WIRE_WHAT_IF, .node = node->name, .node_id = node->id, .name = WIRE_IN_SERVICE};
    uint32_t speaker = backend_speaker(backend);
    cau_msec snapshot_at = real_view_snapshot_at(backend->view);
    if (link->needed.n == 0 && speaker != CAU_NO_NODE && link->needed.snapshot_at != snapshot_at) {
        link->needed.n = link_send(&backend->links[speaker], &request);
        link->needed.asked = speaker;
        link->needed.snapshot_at = snapshot_at;
    }
}

static void explain(struct real_backend *backend, struct link *link, const struct guard *guard,
                    const struct snapshot_node *node)
{
    struct cau_node_facts facts = {0};
    CAU_TEXT(text);
    guard_facts(guard, node, NULL, &facts);
    bool settled = guard->snapshot->idle && node->facts.member;
    bool returned = node->facts.standby == CAU_STANDBY_NO && link->needed.recovering;
    link->needed.recovering = link->needed.recovering || node->facts.standby == CAU_STANDBY_OURS;
    if (facts.service_failed != 0 || (settled && (returned || facts.service_down != 0))) {
        guard_explain(guard, node, &text);
    }
    if (text.size == 0 || strcmp(text.data, wire_text(link->needed.explained)) == 0) {
        return;
    }
    if (backend->last >= link->needed.explain_at || facts.service_failed != 0) {
        link->needed.explain_at = backend->last + EXPLAIN_MS;
        cau_replace(&link->needed.explained, strdup(text.data));
        real_texts_failed(backend->options.texts, link->node, 0, text.data, NULL);
        backend_say(backend, link->node, strdup(text.data));
    }
}

void needed_move(struct real_backend *backend)
{
    const struct snapshot *snapshot = real_view_snapshot(backend->view);
    if (snapshot == NULL) {
        return;
    }
    CAU_AT_END(guard_clear) struct guard guard;
    guard_init(&guard, real_view_rules(backend->view), snapshot);
    for (uint32_t i = 0; i < backend->link_count; i++) {
        struct link *link = &backend->links[i];
        const struct snapshot_node *node = real_view_node(backend->view, i);
        if (node != NULL && guard_wants_what_if(&guard, node)) {
            ask(backend, link, node);
        } else {
            link->needed.n = 0; /* a late answer would be about an outage that is over */
            real_view_set_in_service(backend->view, i, NULL);
        }
        if (node != NULL) {
            explain(backend, link, &guard, node);
        }
    }
}

bool needed_on_reply(struct real_backend *backend, uint32_t from, const struct wire_said *reply)
{
    for (uint32_t i = 0; i < backend->link_count; i++) {
        struct link *link = &backend->links[i];
        if (link->needed.n == 0 || link->needed.n != reply->n || link->needed.asked != from) {
            continue;
        }
        if (reply->kind == WIRE_NOTE) {
            real_view_set_in_service(backend->view, i, reply->text);
        } else if (reply->kind == WIRE_END) {
            link->needed.n = 0;
        }
        backend->dirty = true;
        return true;
    }
    return false;
}

void needed_on_broken(struct real_backend *backend, uint32_t node)
{
    for (uint32_t i = 0; i < backend->link_count; i++) {
        if (backend->links[i].needed.asked == node) {
            backend->links[i].needed.n = 0;
            backend->links[i].needed.snapshot_at = 0;
        }
    }
}
