/* SUSPEND and RESUME: takes a node out of service, if the service guard allows it, and brings it
 * back. See backend.h.
 *
 * One drain at a time is between its what-if and its write, so that two nodes cannot each count on
 * the other. The default failback is two RESUMEs: the first ends the standby, and the second draws
 * the roles home once the cluster has settled. */
#include "real-backend/coordinator/backend.h"

#include "core/services/agents.h"
#include "core/util/strv.h"
#include "real-backend/coordinator/ban_request.h"
#include "real-backend/coordinator/marks/marks.h"
#include "real-backend/coordinator/services/dependents.h"
#include "real-backend/coordinator/services/enqueue.h"
#include "real-backend/coordinator/snapshot_xml.h"

#include <string.h>

#define CLEAN_UP_MS 5000                  /* of a RESUME's time, for removing its constraints */
#define STARTUP_MS  ((cau_msec)5 * 60000) /* how long a RESUME waits for start-up units */

/* ---- the request ---- */

/* Completes the request with the node and op->away, and sends it. */
static bool send_in_or_out(struct real_backend *backend, struct op *op, struct wire_request request)
{
    const struct snapshot_node *node = real_view_node(backend->view, op->action.node);
    STRV away = {0};
    char key[WIRE_KEY];
    if (node == NULL) {
        return false;
    }
    strv_split(&away, wire_text(op->away), " ");
    request.key = request_key(&op->action, key);
    request.node = node->name;
    request.node_id = node->id;
    request.away = (const char *const *)away.list;
    request.away_count = away.count;
    request.pauses = (const char *const *)op->handover.pauses.list;
    request.pause_count = op->handover.pauses.count;
    uint32_t actor = backend_speaker(backend);
    if (real_kinds[backend->options.cluster->kind].acts_on_node) {
        if (!real_view_reachable(backend->view, op->action.node)) {
            return false;
        }
        if (!real_view_lacks_store(backend->view, op->action.node)) {
            actor = op->action.node;
        } else {
            if (request.verb == WIRE_RESUME && actor != CAU_NO_NODE) {
                link_send(&backend->links[op->action.node],
                          &request); /* snapshots show its effect */
            }
            request.name = PATRONI_RECORD_ONLY;
        }
    }
    return request_send_to(backend, op, actor, &request, OP_SENT);
}

/* ---- SUSPEND ---- */

/* Only a guest there: another node gave it away and has not got it back, be it out, down or just
 * returning. */
static bool belongs_elsewhere(const struct snapshot *snapshot, const struct snapshot_node *here,
                              const char *home)
{
    bool found = false;
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        const struct snapshot_node *node = &snapshot->nodes[i];
        found = found || (node != here && snapshot_has_word(node->away, home));
    }
    return found;
}

/* Returns the roles that a failback is to bring back: those on the node, and those that are still
 * away from an earlier attempt [SPEC 9.6, 9.23]. A node in our standby keeps its list. */
static char *roles_to_drain(const struct snapshot *snapshot, const struct snapshot_node *node)
{
    if (node->facts.standby == CAU_STANDBY_OURS) {
        return xstrdup(node->away);
    }
    CAU_OWNED char *staying = enqueue_list_staying(snapshot);
    char *list = xstrdup("");
    for (uint32_t i = 0; i < snapshot->role_count; i++) {
        const struct snapshot_role *role = &snapshot->roles[i];
        bool own = strcmp(role->node, node->name) == 0 || snapshot_has_word(node->away, role->home);
        if (*role->home != '\0' && own && !snapshot_has_word(staying, role->home) &&
            !belongs_elsewhere(snapshot, node, role->home)) {
            snapshot_add_word(&list, role->home);
        }
    }
    return list;
}

static bool is_guarded(const struct op *op, const struct snapshot_node *node)
{
    return op->action.mode == CAU_PAUSE_AUTO && node->facts.standby == CAU_STANDBY_NO;
}

static bool is_measured(const char *agent)
{
    return cau_agent_evidence(agent) == CAU_EVIDENCE_MEASURED;
}

static bool has_wal_senders(const char *agent)
{
    return cau_agent_has(agent, CAU_AGENT_WAL_SENDERS);
}

static bool has_primary(const struct snapshot *snapshot, const char *name,
                        bool (*matches)(const char *agent))
{
    for (uint32_t i = 0; i < snapshot->services.count; i++) {
        const struct service *service = &snapshot->services.list[i];
        const struct service_instance *primary = service_primary(service);
        if (primary != NULL && strcmp(primary->node, name) == 0 && matches(service->agent)) {
            return true;
        }
    }
    return false;
}

/* For a request's limit_s: at least one second. */
static uint32_t limit_seconds(cau_msec time)
{
    return (uint32_t)cau_msec_min(cau_msec_max(time / 1000, 1), UINT32_MAX);
}

/* Finds the resource that the drain should move to a marked node. Returns false if there is none,
 * or if it is tied to a primary, whose place is for its agent to choose [SPEC 10.8]. */
static bool find_trial_move(const struct real_backend *backend, const struct op *op,
                            const struct snapshot_node *node, struct wire_pair *ret)
{
    const struct snapshot *snapshot = real_view_snapshot(backend->view);
    if (op->action.target == 0) {
        return false;
    }
    const char *marked = backend->options.names->nodes[op->action.target - 1];
    const struct mark *mark = marks_find(real_view_marks(backend->view), marked);
    for (uint32_t i = 0; i < snapshot->services.count; i++) {
        const struct service *service = &snapshot->services.list[i];
        if (mark_has_service(mark, service->name) && service->kind == SERVICE_PLAIN &&
            service_instance_on(service, node->name) != NULL &&
            !snapshot_has_word(snapshot->with_promoted, service->parent)) {
            *ret = (struct wire_pair){service->parent, marked};
            return true;
        }
    }
    return false;
}

/* After a what-if that has failed or was refused: queues the drain again without its trial move.
 * Returns false if it had none. */
static bool retry_without_trial_move(struct op *op)
{
    bool had_move = op->action.target != 0;
    op->action.target = 0;
    return had_move;
}

/* Names the successor of the node's primary, for a node that hands it over itself. Without one, the
 * primary is stopped only if the guard has accepted that. Returns false if there is nothing to
 * name.
 */
static bool find_candidate(const struct guard *guard, const struct snapshot_node *node,
                           bool may_stop, struct wire_pair *ret)
{
    CAU_AT_END(services_clear) struct services after = {0};
    real_kinds[guard->snapshot->kind].predict(&after, guard, node, false);
    const struct service_instance *next = service_primary(after.list);
    *ret = (struct wire_pair){PATRONI_CANDIDATE,
                              next != NULL ? snapshot_find_node(guard->snapshot, next->node)->copy
                                           : ""};
    return streq(node->copy, guard->snapshot->patroni.leader) && (next != NULL || may_stop);
}

/* Has the node end the senders that would hold up its primary's demotion. Nobody waits for that. */
static void watch_demotion(struct link *link, const struct op *op)
{
    cau_msec left = op->action.deadline - backend_now(link->backend);
    link_send(link, &(struct wire_request){.verb = WIRE_DEMOTING, .limit_s = limit_seconds(left)});
}

/* Has the other members of Patroni keep their WAL for this one. Nobody waits for that either. */
static void keep_wal(struct real_backend *backend, const struct snapshot_node *node)
{
    struct wire_request request = {.verb = WIRE_KEEP_WAL, .node = node->name, .name = node->copy};
    for (uint32_t i = 0; node->copy != NULL && i < backend->link_count; i++) {
        const struct snapshot_node *other = real_view_node(backend->view, i);
        if (other != NULL && other != node && other->copy != NULL && guard_is_in_service(other)) {
            link_send(&backend->links[i], &request);
        }
    }
}

/* Writes standby, note and bans. `after` is the what-if, or NULL. */
static bool send_standby(struct real_backend *backend, struct op *op, const struct guard *guard,
                         const struct snapshot_node *node, const struct services *after)
{
    const struct snapshot *snapshot = guard->snapshot;
    struct link *link = &backend->links[op->action.node];
    link->undrained = op->action.mode == CAU_PAUSE_NO_DRAIN;
    cau_replace(&link->away, xstrdup(op->away));
    if (!link->undrained && has_primary(snapshot, node->name, has_wal_senders)) {
        watch_demotion(link, op);
    }
    keep_wal(backend, node);
    CAU_AT_END(ban_writes_clear) struct ban_writes bans = {0};
    if (op->action.bans_copies) {
        ban_writes_add_drain(&bans, guard, (uint32_t)(node - snapshot->nodes), after,
                             backend_now(backend));
    }
    struct wire_pair move = {0};
    bool may_stop = after != NULL || guard_is_single(snapshot);
    bool has_move = real_kinds[snapshot->kind].acts_on_node
                        ? find_candidate(guard, node, may_stop, &move)
                        : after != NULL && find_trial_move(backend, op, node, &move);
    return send_in_or_out(
        backend, op,
        (struct wire_request){.verb = WIRE_SUSPEND,
                              .arguments = &move,
                              .argument_count = has_move,
                              .bans = bans.list,
                              .ban_count = bans.count,
                              .mode = link->undrained ? WIRE_MAINTENANCE : WIRE_STANDBY,
                              .text = op->handover.note});
}

/* Asks the guard, and then begins the drain. */
static bool judge_and_send(struct real_backend *backend, struct op *op,
                           const struct snapshot_node *node, const struct services *after)
{
    const struct snapshot *snapshot = real_view_snapshot(backend->view);
    struct link *link = &backend->links[op->action.node];
    CAU_AT_END(guard_clear) struct guard guard;
    guard_init(&guard, real_view_rules(backend->view), snapshot);
    guard.others_out = op->action.others_out;
    struct guard_verdict verdict =
        is_guarded(op, node) ? guard_judge(&guard, node, after) : (struct guard_verdict){0};
    if (verdict.why != CAU_WHY_NONE && after != NULL && retry_without_trial_move(op)) {
        free(verdict.message);
        return true;
    }
    /* Work that has begun since the node was admitted [SPEC 2.16]. */
    CAU_OWNED char *work = is_guarded(op, node) ? guard_find_work(&guard, node->name) : NULL;
    if (verdict.message == NULL && work != NULL) {
        verdict.message = xasprintf("its database has %s", work);
    }
    needed_set_detail(backend, link, wire_text(verdict.message));
    if (verdict.message != NULL) {
        CAU_OWNED char *message = verdict.message;
        backend_say(backend, link->node, xasprintf("is not suspended: %s", message));
        op->result.why = verdict.why;
        op->result.service = verdict.service;
        op_finish(op, CAU_RC_REFUSED, 0);
        return true;
    }
    cau_replace(&op->handover.note, guard_note_print(&guard, node, after));
    bool may_return = !real_kinds[snapshot->kind].acts_on_node ||
                      backend->options.plan->policy.failback == CAU_FAILBACK_IMMEDIATE;
    cau_replace(&op->away, may_return ? roles_to_drain(snapshot, node) : xstrdup(""));
    bool moves = op->action.mode != CAU_PAUSE_NO_DRAIN && node->facts.standby == CAU_STANDBY_NO;
    return (moves &&
            handover_before_drain(backend, op, &guard, (uint32_t)(node - snapshot->nodes))) ||
           send_standby(backend, op, &guard, node, after);
}

/* Is another drain between its what-if and the moment when the speaker's CIB shows its standby?
 * A node that hands over its primary itself has chosen the successor, so that must be over too. */
static bool other_drain_begins(const struct real_backend *backend, const struct op *self)
{
    const struct snapshot *snapshot = real_view_snapshot(backend->view);
    for (const struct op *op = backend->ops; op != NULL; op = op->next) {
        if (op == self || op->action.kind != CAU_ACT_SUSPEND) {
            continue;
        }
        const struct snapshot_node *node = real_view_node(backend->view, op->action.node);
        bool shown = node == NULL || (node->facts.standby == CAU_STANDBY_OURS &&
                                      !(real_kinds[snapshot->kind].acts_on_node &&
                                        has_primary(snapshot, node->name, is_measured)));
        if (op->step == OP_WHAT_IF || (!shown && (op->step == OP_SENT || op->step == OP_WATCHED))) {
            return true;
        }
    }
    return false;
}

bool real_backend_storage_degraded(const struct real_backend *backend)
{
    const struct snapshot *snapshot = real_view_snapshot(backend->view);
    return snapshot != NULL && request_storage_degraded(backend, snapshot);
}

bool drain_suspend(struct real_backend *backend, struct op *op)
{
    const struct snapshot *snapshot = real_view_snapshot(backend->view);
    const struct snapshot_node *node = real_view_node(backend->view, op->action.node);
    if (snapshot == NULL) {
        return false;
    }
    if (node == NULL || !node->facts.member) {
        op_finish(op, CAU_RC_REFUSED, 0);
        return true;
    }
    if (real_backend_storage_degraded(backend)) {
        op_finish(op, CAU_RC_DEGRADED, 0);
        return true;
    }
    real_view_spare(backend->view, op->action.node, true);
    if (!is_guarded(op, node) || node->facts.role_fixed != 0 || guard_is_single(snapshot)) {
        return judge_and_send(backend, op, node, NULL);
    }
    op->probed = false;
    if (other_drain_begins(backend, op)) {
        return false;
    }
    if (real_kinds[snapshot->kind].predict != NULL) {
        op->action.target = 0;
        drain_on_what_if(backend, op, &(struct wire_said){0});
        return true;
    }
    struct wire_request request = {.verb = WIRE_WHAT_IF, .node = node->name, .node_id = node->id};
    struct wire_pair move = {0};
    if (find_trial_move(backend, op, node, &move)) {
        request.arguments = &move;
        request.argument_count = 1;
    } else {
        op->action.target = 0;
    }
    return request_send_to(backend, op, backend_speaker(backend), &request, OP_WHAT_IF);
}

/* A node's report on replication is fresh only in the answer to a LOOK. False: none is needed, or
 * the node does not answer. */
static bool probe_replication(struct real_backend *backend, struct op *op,
                              const struct snapshot *snapshot, const char *name)
{
    if (op->probed || !has_primary(snapshot, name, is_measured)) {
        return false;
    }
    struct wire_request look = {.verb = WIRE_LOOK,
                                .cluster = backend->links[op->action.node].watches};
    op->probed = true;
    return request_send_to(backend, op, op->action.node, &look, OP_WHAT_IF);
}

/* Returns whether it is known what the drain would do. */
static bool predict(struct services *ret, const struct real_backend *backend, const struct op *op,
                    const struct snapshot_node *node)
{
    const struct snapshot *snapshot = real_view_snapshot(backend->view);
    if (real_kinds[snapshot->kind].predict == NULL) {
        return services_parse_what_if(ret, op->simulate) == 0;
    }
    CAU_AT_END(guard_clear) struct guard guard;
    guard_init(&guard, real_view_rules(backend->view), snapshot);
    real_kinds[snapshot->kind].predict(ret, &guard, node, false);
    return true;
}

void drain_on_what_if(struct real_backend *backend, struct op *op, const struct wire_said *reply)
{
    const struct snapshot *snapshot = real_view_snapshot(backend->view);
    const struct snapshot_node *node = real_view_node(backend->view, op->action.node);
    CAU_AT_END(services_clear) struct services after = {0};
    op->step = OP_QUEUED;
    if (node == NULL || !predict(&after, backend, op, node)) {
        if (retry_without_trial_move(op)) {
            return;
        }
        backend_say(
            backend, op->action.node,
            xasprintf("cannot determine where its roles would move: %s", wire_text(reply->text)));
        op_finish(op, CAU_RC_REFUSED, reply->error);
    } else if (!probe_replication(backend, op, snapshot, node->name) &&
               !judge_and_send(backend, op, node, &after)) {
        op_finish(op, CAU_RC_REFUSED, 0);
    }
}

/* ---- RESUME ---- */

/* Returns those of the drained roles that this failback brings back, malloc'd. */
static char *roles_to_return(const struct snapshot *snapshot, const char *away,
                             enum cau_failback mode, enum cau_failback policy)
{
    return cau_failback_returns(mode, policy, true)    ? xstrdup(away)
           : cau_failback_returns(mode, policy, false) ? snapshot_not_promoted(snapshot, away)
                                                       : xstrdup("");
}

/* One point more than the role's stickiness; without that point if it follows a node attribute,
 * which then decides. 0: it is at home, or no score would move it. */
static int64_t score_to_return(const struct services *services, const char *role, const char *node)
{
    int64_t stickiness = 0;
    bool away = false, follows = false;
    for (uint32_t i = 0; i < services->count; i++) {
        const struct service *service = &services->list[i];
        if (strcmp(service->parent, role) == 0 && service->instance_count > 0) {
            stickiness += service->stickiness;
            follows = follows || service->follows_attribute;
            away = away || strcmp(service->instances[0].node, node) != 0;
        }
    }
    return !away || stickiness >= CIB_INFINITY - 1 ? 0
                                                   : (stickiness < 0 ? 0 : stickiness) + !follows;
}

/* Keeps in op->away the roles that are worth drawing, and returns their scores in the same order,
 * separated by blanks; malloc'd. */
static char *choose_scores(const struct snapshot *snapshot, const char *node, struct op *op)
{
    STRV roles = {0};
    CAU_TEXT(scores);
    strv_split(&roles, op->away, " ");
    cau_replace(&op->away, NULL);
    for (uint32_t i = 0; i < roles.count; i++) {
        int64_t score = score_to_return(&snapshot->services, roles.list[i], node);
        if (score > 0 && !snapshot_has_word(op->away, roles.list[i])) {
            snapshot_add_word(&op->away, roles.list[i]);
            cau_text_printf(&scores, "%d ", (int)score);
        }
    }
    return cau_text_take(&scores);
}

/* Helpers carry out requests side by side, so a second RESUME could overtake the first. One
 * that calls off a failback cannot wait for that to end [SPEC 9.19]. */
static bool follows_resume(const struct real_backend *backend, const struct op *self)
{
    for (const struct op *op = backend->ops; op != NULL && op != self; op = op->next) {
        bool called_off = op->canceled && self->action.mode == CAU_FAILBACK_NONE &&
                          op->action.mode != CAU_FAILBACK_LATER;
        if (op->action.kind == CAU_ACT_RESUME && op->action.node == self->action.node &&
            !called_off && op->step <= OP_SENT) {
            return true;
        }
    }
    return false;
}

/* Roles must not return to a node whose mounts or daemons are still coming up. The core waits for
 * those after a restart that it ordered, but not after a crash or a failed attempt, where they may
 * never come up. So the wait is bounded here, and leaves the RESUME half of its time. */
static bool waits_for_startup(struct real_backend *backend, struct op *op)
{
    cau_msec now = backend_now(backend);
    cau_msec since = real_view_starting_since(backend->view, op->action.node);
    cau_msec until = cau_msec_add(since, cau_msec_min(STARTUP_MS, (op->action.deadline - now) / 2));
    if (since == CAU_NEVER || now >= until) {
        return false;
    }
    for (const struct op *later = op->next; later != NULL; later = later->next) {
        if (later->action.kind == CAU_ACT_RESUME && later->action.node == op->action.node) {
            op_finish(op, CAU_RC_UNKNOWN, 0); /* the core has seen no effect, and sent another */
        }
    }
    backend_say(backend, op->action.node,
                xasprintf("is still starting its systemd units; it stays out of service until they "
                          "are up, for at most %d minutes",
                          (int)(STARTUP_MS / 60000)));
    op->wait_until = until;
    return true;
}

/* Returns whether the primaries in op->away can return to the node without destroying work in
 * progress or a logical slot. */
static bool spares_dependents(struct real_backend *backend, const struct op *op,
                              const struct snapshot_node *node)
{
    const struct snapshot *snapshot = real_view_snapshot(backend->view);
    CAU_AT_END(guard_clear) struct guard guard;
    guard_init(&guard, real_view_rules(backend->view), snapshot);
    for (uint32_t i = 0; i < snapshot->services.count; i++) {
        const struct service *service = &snapshot->services.list[i];
        const struct service_instance *primary = service_primary(service);
        CAU_OWNED char *role = xasprintf("%s" STORE_PROMOTED, service->parent);
        if (primary == NULL || streq(primary->node, node->name) ||
            !snapshot_has_word(op->away, role)) {
            continue;
        }
        CAU_OWNED char *work = guard_find_work(&guard, primary->node);
        CAU_OWNED char *slot = guard_find_missing_slot(&guard, service, node->name);
        if (work != NULL || slot != NULL) {
            backend_say(backend, op->action.node,
                        xasprintf("does not take back the primary of %s, which has %s%s",
                                  service->name, work != NULL ? "" : "the logical slot ",
                                  work != NULL ? work : slot));
            return false;
        }
    }
    return true;
}

/* Returns whether Patroni could promote the node now, and if so prepares the primary's demotion. */
static bool prepare_take_back(struct real_backend *backend, const struct op *op,
                              const struct snapshot_node *node)
{
    const struct snapshot *snapshot = real_view_snapshot(backend->view);
    const struct service_instance *primary = service_primary(snapshot->services.list);
    if (primary == NULL || !guard_is_in_service(node) ||
        !patroni_may_succeed(&snapshot->patroni,
                             patroni_find_member(&snapshot->patroni, node->copy))) {
        return false;
    }
    for (uint32_t i = 0; i < backend->link_count; i++) {
        if (real_view_node(backend->view, i) == snapshot_find_node(snapshot, primary->node)) {
            watch_demotion(&backend->links[i], op);
        }
    }
    return true;
}

bool drain_resume(struct real_backend *backend, struct op *op)
{
    const struct snapshot *snapshot = real_view_snapshot(backend->view);
    const struct snapshot_node *node = real_view_node(backend->view, op->action.node);
    struct link *link = &backend->links[op->action.node];
    if (snapshot == NULL || follows_resume(backend, op)) {
        return false;
    }
    if (node == NULL || !snapshot->observer.quorate) { /* a minority knows nothing of primaries */
        op_finish(op, node == NULL ? CAU_RC_FAILED : CAU_RC_NO_QUORUM, 0);
        return true;
    }
    bool ours = node->facts.standby == CAU_STANDBY_OURS;
    bool draws = op->action.mode == CAU_FAILBACK_KEEP_PROMOTED;
    /* Somebody else's standby stays, also if the helper is called to clear failures. */
    if ((node->facts.standby == CAU_STANDBY_OTHER && !op->action.clear_failures) ||
        (draws && !ours && *node->away == '\0' && !snapshot->constraints_left)) {
        op_finish(op, CAU_RC_OK, 0);
        return true;
    }
    if (ours && waits_for_startup(backend, op)) {
        return false;
    }
    const char *away = ours || draws || *node->away != '\0' ? node->away : wire_text(link->away);
    cau_replace(&op->away, roles_to_return(snapshot, away, op->action.mode,
                                           backend->options.plan->policy.failback));
    CAU_OWNED char *scores = draws ? choose_scores(snapshot, node->name, op) : NULL;
    cau_msec left = op->action.deadline - backend_now(backend) - CLEAN_UP_MS;
    struct wire_request request = {
        .verb = WIRE_RESUME,
        .mode = (ours ? node->undrained : link->undrained) ? WIRE_MAINTENANCE : WIRE_STANDBY,
        .failback = draws                                   ? WIRE_FAILBACK_BY_SCORE
                    : op->action.mode == CAU_FAILBACK_LATER ? WIRE_FAILBACK_LATER
                                                            : WIRE_FAILBACK_FORCED,
        .text = scores,
        .clear = snapshot->constraints_left,
        .clear_failures = op->action.clear_failures && node->facts.member && node->facts.clean,
        .limit_s = limit_seconds(left)};
    if (request.failback == WIRE_FAILBACK_FORCED && !spares_dependents(backend, op, node)) {
        request.failback = WIRE_FAILBACK_LATER; /* the core asks again, and then reports it */
    }
    const struct wire_pair candidate = {PATRONI_CANDIDATE, node->copy};
    if (request.failback == WIRE_FAILBACK_FORCED && node->copy != NULL && *op->away != '\0' &&
        prepare_take_back(backend, op, node)) {
        request.arguments = &candidate;
        request.argument_count = 1;
    }
    if (request.failback == WIRE_FAILBACK_FORCED && op->handover.job_count == 0 &&
        handover_before_failback(backend, op, (uint32_t)(node - snapshot->nodes))) {
        return true;
    }
    if (!send_in_or_out(backend, op, request)) {
        return false;
    }
    real_view_spare(backend->view, op->action.node, false);
    return true;
}

/* ---- after a handover ---- */

bool drain_on_handover(struct real_backend *backend, struct op *op)
{
    const struct snapshot_node *node = real_view_node(backend->view, op->action.node);
    if (node == NULL || op->action.kind == CAU_ACT_RESUME) {
        return node != NULL && drain_resume(backend, op) && op->step == OP_SENT;
    }
    CAU_AT_END(guard_clear) struct guard guard;
    CAU_AT_END(services_clear) struct services after = {0};
    guard_init(&guard, real_view_rules(backend->view), real_view_snapshot(backend->view));
    bool is_predicted = op->simulate != NULL && predict(&after, backend, op, node);
    return send_standby(backend, op, &guard, node, is_predicted ? &after : NULL);
}

/* ---- dlm ---- */

bool drain_refuses_to_leave(struct real_backend *backend, struct op *op)
{
    const struct snapshot_node *node = real_view_node(backend->view, op->action.node);
    const struct snapshot *snapshot = real_view_snapshot(backend->view);
    const struct service *dlm =
        node != NULL ? services_dlm_on(&snapshot->services, node->name) : NULL;
    if (dlm == NULL ||
        !cau_departure_is_fenced((struct cau_departure){
            .undrained = node->undrained, .alone = guard_is_single(snapshot), .runs_dlm = true})) {
        return false;
    }
    char *message = xasprintf("dlm (%s) is active there, so the node would be fenced as soon as "
                              "Corosync stops; run without --force-pause-no-drain",
                              dlm->name);
    real_texts_failed(backend->options.texts, op->action.node, 0, message, NULL);
    backend_say(backend, op->action.node, message);
    op_finish(op, CAU_RC_FAILED, 0);
    return true;
}
