/* Renews the measurements of a node after its turn, whenever the core asks for a fresh view.
 *
 * The former results count until the new ones are complete, so a healthy node never looks
 * unverified. Agents are not called again: a probe could meet a start by Pacemaker, and fence
 * devices allow few logins. Pacemaker reports the failures of both. */
#include "real-backend/coordinator/backend.h"

#include "real-backend/coordinator/capabilities.h"

void recheck_begin(struct link *link)
{
    const struct real_view *view = link->backend->view;
    const struct snapshot_node *node = real_view_node(view, link->node);
    bool updated = real_view_measurements(link->backend->view, link->node)->updated;
    if (link->recheck.n != 0 || link->measure.answered_at == 0 || node == NULL ||
        (*node->note == '\0' && !updated) || node->facts.standby == CAU_STANDBY_OURS ||
        real_view_busy(view, link->node)) {
        return;
    }
    struct wire_request request = {.verb = WIRE_MEASURE, .node = node->name, .limit_s = 1};
    readings_clear(&link->recheck.results);
    link->recheck.answered_at = link->measure.answered_at;
    link->recheck.n = link_send(link, &request);
}

static void copy_reading(struct readings *to, const struct reading *reading)
{
    readings_set(to, reading->kind, reading->name, reading->state)->detail =
        reading->detail != NULL ? xstrdup(reading->detail) : NULL;
}

/* Replaces the lists that the node has sent completely, and keeps all other results. */
static void store_results(struct link *link)
{
    struct readings *now = &real_view_measurements(link->backend->view, link->node)->now;
    const struct readings *results = &link->recheck.results;
    struct readings merged = {0};
    for (uint32_t i = 0; i < now->count; i++) {
        if (readings_find(results, now->list[i].kind, "") == NULL) {
            copy_reading(&merged, &now->list[i]);
        }
    }
    for (uint32_t i = 0; i < results->count; i++) {
        copy_reading(&merged, &results->list[i]);
    }
    readings_clear(now);
    *now = merged;
}

bool recheck_on_reply(struct link *link, const struct wire_said *reply)
{
    if (reply->n == 0 || reply->n != link->recheck.n) {
        return false;
    }
    if (reply->kind == WIRE_NOTE) {
        capabilities_parse_result(&link->recheck.results, wire_text(reply->name),
                                  wire_text(reply->text));
    } else if (reply->kind == WIRE_END) {
        if (link->recheck.answered_at == link->measure.answered_at) {
            store_results(link);
        }
        link->recheck.n = 0;
        link->backend->dirty = true;
    }
    return true;
}

bool recheck_is_pending(const struct real_backend *backend)
{
    for (uint32_t i = 0; i < backend->link_count; i++) {
        if (backend->links[i].recheck.n != 0) {
            return true;
        }
    }
    return false;
}
