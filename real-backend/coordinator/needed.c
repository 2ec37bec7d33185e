/* Watches the services of drained and returned nodes in the background. See backend.h.
 *
 * While a service is down, the scheduler is asked whether ending a node's standby would bring it
 * back (R4): once for each new snapshot, and never on a healthy cluster. What a returned node's
 * services still lack is logged, and kept as the detail of the node's error. */
#include "real-backend/coordinator/backend.h"

#include "core/util/strv.h"
#include "real-backend/coordinator/services/dependents.h"

#include <stdlib.h>
#include <string.h>

#define EXPLAIN_MS 15000 /* a replica's lag changes with each probe */
#define FORMER_PRIMARY                                                                             \
    "this former primary may hold the only copy of some writes, so back up its data first: "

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

/* Has the node's error a detail from elsewhere, such as a failed installation? */
static bool has_other_cause(const struct link *link)
{
    const char *cause, *log;
    real_texts_failure(&(struct cau_names){.data = link->backend->options.texts}, link->node, 0,
                       &cause, &log);
    return *cause != '\0' &&
           !(link->needed.explains && starts_with(wire_text(link->needed.detail), cause));
}

void needed_set_detail(struct real_backend *backend, struct link *link, const char *detail)
{
    const char *before = wire_text(link->needed.detail), *cause, *log;
    if (strcmp(before, detail) == 0) {
        return;
    }
    real_texts_failure(&(struct cau_names){.data = backend->options.texts}, link->node, 0, &cause,
                       &log);
    if (*detail != '\0' || strcmp(cause, before) == 0) { /* another failure's cause stays */
        real_texts_failed(backend->options.texts, link->node, 0, detail, NULL);
    }
    cau_replace(&link->needed.detail, xstrdup(detail));
}

/* Describes a stop that failed during the node's drain. Fencing erases it from the CIB, so it is
 * remembered. Returns false if there was none, or it has been cleaned up. */
static bool explain_failed_stop(struct link *link, const struct snapshot_node *node)
{
    struct needed *needed = &link->needed;
    if (node->failed_stop != NULL && node->facts.standby == CAU_STANDBY_OURS) {
        cau_replace(&needed->failed_stop, xstrdup(node->failed_stop));
    }
    if (needed->failed_stop == NULL) {
        needed->fenced_at = node->facts.fenced_at;
        return false;
    }
    bool fenced = node->facts.fenced_at > needed->fenced_at;
    if (node->facts.clean && !fenced) {
        return false;
    }
    CAU_OWNED char *detail =
        xasprintf("%s; %s", needed->failed_stop,
                  fenced ? "the node was fenced"
                         : "the node is unclean. Unless Pacemaker fences it, make sure that the "
                           "resource has stopped, then run `crm_resource --cleanup`");
    if (!streq(detail, needed->detail)) {
        backend_say(link->backend, link->node, xstrdup(detail));
        needed_set_detail(link->backend, link, detail);
    }
    needed->explains = false;
    return true;
}

/* Only a settled cluster is worth describing. Several notes may lack the same: it is logged once.
 */
static void explain(struct real_backend *backend, struct link *link, const struct guard *guard,
                    const struct snapshot_node *node)
{
    struct cau_node_facts facts = {0};
    CAU_TEXT(text);
    guard_facts(guard, node, NULL, &facts);
    bool judged = node->facts.standby == CAU_STANDBY_NO || facts.service_down != 0;
    if (facts.service_failed == 0 && !(guard->snapshot->idle && node->facts.member && judged)) {
        return;
    }
    guard_explain_losses(guard, node, CAU_FACT_BAD, &text);
    guard_explain(guard, node, &text);
    bool unknown = text.size == 0; /* not logged: a healthy node is unknown for a moment too */
    if (unknown) {
        guard_explain_losses(guard, node, CAU_FACT_UNKNOWN, &text);
    }
    if (text.size == 0) {
        if (link->needed.explains) {
            needed_set_detail(backend, link, "");
        }
        link->needed.explains = false;
        return;
    }
    if (unknown && has_other_cause(link)) {
        return;
    }
    bool news = !unknown && strcmp(text.data, wire_text(backend->explained)) != 0;
    if (news && (backend->last >= backend->explain_at || facts.service_failed != 0) &&
        !link->needed.failed) {
        backend->explain_at = backend->last + EXPLAIN_MS;
        cau_replace(&backend->explained, xstrdup(text.data));
        backend_say(backend, CAU_NO_NODE, xstrdup(text.data));
    }
    link->needed.failed = facts.service_failed != 0;
    /* The warning comes first, because a long detail is cut off. */
    CAU_OWNED char *hint =
        xasprintf(" (see `%s`)", real_kinds[guard->snapshot->kind].show_services);
    CAU_OWNED char *detail =
        xasprintf("%s%s%s", guard_primary_is_missing(guard, node) ? FORMER_PRIMARY : "", text.data,
                  facts.lacks == CAU_WHY_NONE && facts.daemons == CAU_WHY_NONE ? hint : "");
    needed_set_detail(backend, link, detail);
    link->needed.explains = facts.service_down == 0; /* an outage remains the cause of the stop */
}

/* Keeps the error of ssh as a detail while a member cannot be reached. For a node that has left the
 * cluster, it would add nothing. */
static void explain_connection(struct link *link, const struct snapshot_node *node)
{
    struct real_texts *texts = link->backend->options.texts;
    const char *detail = node->facts.member ? wire_text(link->down_why) : "", *before, *log;
    real_texts_failure(&(struct cau_names){.data = texts}, link->node, CAU_FAILURE_CONNECTION,
                       &before, &log);
    if (!streq(detail, before)) {
        real_texts_failed(texts, link->node, CAU_FAILURE_CONNECTION, detail, NULL);
    }
}

/* Logs the work in progress for which the node's turn would wait, and keeps it as a detail. */
static void explain_work(struct link *link, const struct guard *guard,
                         const struct snapshot_node *node)
{
    CAU_OWNED char *work = guard_find_work(guard, node->name);
    CAU_OWNED char *detail =
        work != NULL ? xasprintf("its database has %.400s", work) : xstrdup("");
    struct real_texts *texts = link->backend->options.texts;
    const char *before, *log;
    real_texts_failure(&(struct cau_names){.data = texts}, link->node, CAU_FAILURE_WORK, &before,
                       &log);
    if (!streq(detail, before)) {
        real_texts_failed(texts, link->node, CAU_FAILURE_WORK, detail, NULL);
        if (work != NULL) {
            backend_say(link->backend, link->node, xstrdup(detail));
        }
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
        if (node != NULL && real_kinds[snapshot->kind].has_cib &&
            guard_wants_what_if(&guard, node)) {
            ask(backend, link, node);
        } else {
            link->needed.n = 0; /* a late answer would be about an outage that is over */
            real_view_set_in_service(backend->view, i, NULL);
        }
        if (node == NULL) {
            continue;
        }
        measure_move(link, &guard, node);
        lifts_start(link, &guard, node);
        failed_units_report(link, &guard, node);
        explain_connection(link, node);
        explain_work(link, &guard, node);
        if (!explain_failed_stop(link, node)) {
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
