/* See ../services.h. */
#include "sim/checker/services.h"

#include "core/util/alloc.h"
#include "sim/checker/services/state.h"

#include <stdlib.h>

static void violation(const struct service_checker *c, sim_nsec at, const char *rule, uint32_t node,
                      const char *event, uint32_t service)
{
    checker_violation(c->parent, at, "%s: %s %s%s", rule, c->scenario->nodes[node].name, event,
                      service != CAU_NO_NODE ? c->scenario->services[service].name : "");
}

static const struct cau_options *options_of(const struct service_checker *c, uint32_t coordinator)
{
    return &c->scenario->coordinators[coordinator].options;
}

static bool is_of_run(const struct service_checker *c, uint32_t node, uint32_t coordinator)
{
    struct cau_guid a = c->nodes[node].drain.run, b = c->parent->coordinators[coordinator].run;

    return a.hi == b.hi && a.lo == b.lo && (a.hi != 0 || a.lo != 0);
}

static bool must_stay_up(const struct service_checker *c, uint32_t coordinator, uint32_t service)
{
    const struct cau_options *options = options_of(c, coordinator);

    return c->scenario->services[service].guarded &&
           !scenario_service_is_named(c->scenario, service, options->may_stop,
                                      options->may_stop_count);
}

/* Instances that run with all the data, apart from one on `except`. */
static uint32_t count_in_sync(const struct sim_world *world, uint32_t service, uint32_t except)
{
    const struct scenario_service *s = &sim_world_scenario(world)->services[service];
    uint32_t count = 0;

    for (uint32_t i = 0; i < s->role_count; i++) {
        struct sim_role_truth role;

        sim_world_role(world, s->roles[i], &role);
        count += role.state == SIM_ROLE_RUNNING && role.in_sync && role.node != except;
    }
    return count;
}

/* ---- S15 ---- */

static void check_role_may_leave(struct service_checker *c, const struct sim_world *world,
                                 const struct sim_event *event, uint32_t index, bool promoted)
{
    const struct scenario_role *role = &c->scenario->roles[index];

    if (role->guarded && event->value != CAU_PAUSE_NO_DRAIN &&
        violates(c->parent, RULE_S15, !role->managed)) {
        violation(c, event->at, "S15", event->node, "is drained with the unmanaged ",
                  role->service);
    }
    if (promoted && role->probed && c->nodes[event->node].drain.guarded &&
        must_stay_up(c, event->coordinator, role->service) &&
        violates_unless(c->parent, RULE_S15, count_in_sync(world, role->service, event->node) == 0,
                        sim_world_in_maintenance(world) ? exempt_if_undetected(c->parent, event->at)
                                                        : EXEMPT_NONE)) {
        violation(c, event->at, "S15", event->node, "is drained with no replica in sync of ",
                  role->service);
    }
}

/* Is it, or the primary that it goes with, one that has no score before the election? */
static bool may_be_electing(const struct scenario *s, uint32_t service)
{
    const struct scenario_role *role = &s->roles[s->services[service].roles[0]];

    for (uint32_t i = 0; role->with_promoted && i < s->role_count; i++) {
        if (s->roles[i].promoted && s->roles[i].node == role->node) {
            return s->roles[i].elects_late;
        }
    }
    return role->elects_late;
}

/* With recover_limit 0 the run does not wait for new promotion scores. Has a replica returned so
 * shortly before the drain that its score may be from before its update? */
static bool may_have_stale_score(const struct service_checker *c, const struct sim_event *event,
                                 uint32_t service)
{
    const struct scenario *s = c->scenario;
    bool follows = s->roles[s->services[service].roles[0]].with_promoted;

    if (options_of(c, event->coordinator)->policy.recover_limit_ms > 0) {
        return false;
    }
    for (uint32_t i = 0; i < s->role_count; i++) {
        const struct scenario_role *role = &s->roles[i];

        if (role->promotable && (follows || role->service == service) &&
            role->node != CAU_NO_NODE && c->nodes[role->node].drain.returned &&
            c->nodes[role->node].away_at + role->monitor >= c->nodes[event->node].drain.began) {
            return true;
        }
    }
    return false;
}

static void on_drained(struct service_checker *c, const struct sim_world *world,
                       const struct sim_event *event)
{
    const struct drain *drain = &c->nodes[event->node].drain;

    (void)world;
    if (c->down_count == 0 || !drain->guarded) {
        return;
    }
    for (uint32_t i = 0; i < c->scenario->service_count; i++) {
        if (c->down_since[i] != SIM_NEVER && c->down_since[i] >= drain->began &&
            must_stay_up(c, event->coordinator, i) &&
            violates_unless(
                c->parent, RULE_S15, true,
                c->trouble_at[i] + checker_slack(c->parent) > drain->began ? EXEMPT_FAULT_IN_DRAIN
                : may_have_stale_score(c, event, i)
                    ? EXEMPT_STALE_SCORE
                    : exempt_if(may_be_electing(c->scenario, i), EXEMPT_LATE_ELECTION))) {
            violation(c, event->at, "S15", event->node, "was drained, which stopped ", i);
        }
    }
}

/* ---- S16 and S18 ---- */

/* Does the service run nowhere, and need this node to start? One that follows a primary is judged
 * through that primary. */
static bool waits_for(const struct service_checker *c, const struct sim_world *world,
                      uint32_t service, uint32_t node)
{
    const struct scenario_service *s = &c->scenario->services[service];
    bool here = false;

    for (uint32_t i = 0; i < s->role_count; i++) {
        const struct scenario_role *role = &c->scenario->roles[s->roles[i]];
        struct sim_role_truth actual;

        sim_world_role(world, s->roles[i], &actual);
        if (actual.state != SIM_ROLE_OFF || role->with_promoted || !role->managed ||
            service_has_place(c, world, s->roles[i], CAU_NO_NODE, true)) {
            return false;
        }
        /* No node returns early for an outdated copy, even if recover_limit 0 leaves it unbanned.
         */
        bool is_outdated = actual.banned || (s->protection != 0 && !actual.in_sync);

        here |= !is_outdated && service_has_place(c, world, s->roles[i], node, false);
    }
    return here;
}

/* A service that did not exist at the node's drain is not waited for [SPEC 9.18]. */
static bool is_added_later(const struct service_checker *c, uint32_t node, uint32_t service)
{
    for (uint32_t i = 0; i < c->scenario->fault_count; i++) {
        const struct scenario_fault *fault = &c->scenario->faults[i];

        for (uint32_t k = 0; fault->kind == FAULT_ADD_RESOURCE && k < fault->service_count; k++) {
            if (fault->services[k] == service) {
                return !service_checker_is_expected(c, node, service);
            }
        }
    }
    return false;
}

static void check_disturbance(struct service_checker *c, const struct sim_world *world,
                              const struct sim_event *event)
{
    const struct drain *drain = &c->nodes[event->node].drain;
    bool known = c->last_change + checker_slack(c->parent) < event->at;

    for (uint32_t i = 0; i < drain->entry_count; i++) {
        uint32_t service = drain->entries[i].service;

        if (drain->entries[i].before.up && must_stay_up(c, event->coordinator, service) &&
            violates(c->parent, RULE_S16, c->down_since[service] <= drain->emptied)) {
            violation(c, event->at, "S16", event->node, "is updated although its drain lost ",
                      service);
        }
    }
    for (uint32_t i = 0; i < c->scenario->service_count; i++) {
        if (c->down_since[i] > drain->began &&
            c->down_since[i] < event->at - checker_slack(c->parent) &&
            must_stay_up(c, event->coordinator, i) && !is_added_later(c, event->node, i) &&
            violates_unless(c->parent, RULE_S18, waits_for(c, world, i, event->node),
                            exempt_if(!known, EXEMPT_UNDETECTED_LOSS))) {
            violation(c, event->at, "S18", event->node, "is updated although it is needed by ", i);
        }
    }
}

/* ---- S17 and S19 ---- */

/* Returns whether the node has an instance as good as before, or its instance has moved. That of a
 * spare node is judged by the counts, like any other node's [SPEC 9.4]. */
static bool has_own_instance(const struct sim_world *world, const struct entry *e, uint32_t node,
                             uint32_t running)
{
    const struct scenario_service *service = &sim_world_scenario(world)->services[e->service];
    struct sim_node_truth host = actual_node(world, node);
    struct sim_role_truth role;

    /* In an administrator's standby, or on a node that can host nothing, the instance can only come
     * back on another node. S56 judges a loss of that capability. */
    if (running >= e->before.running &&
        (host.standby == CAU_STANDBY_OTHER || host.impaired & 1u << IMPAIRED_HOSTING)) {
        return true;
    }
    for (uint32_t i = 0; i < service->role_count; i++) {
        sim_world_role(world, service->roles[i], &role);
        if (role.node == node) {
            return role.state == SIM_ROLE_RUNNING && (role.in_sync || !e->own_in_sync);
        }
    }
    sim_world_role(world, e->own, &role);
    return role.state == SIM_ROLE_RUNNING;
}

/* True when nothing is left to watch. */
static bool note_recovery(struct service_checker *c, const struct sim_world *world, uint32_t node)
{
    struct drain *drain = &c->nodes[node].drain;
    bool whole = true;

    for (uint32_t i = 0; drain->returned && i < drain->entry_count; i++) {
        struct entry *e = &drain->entries[i];
        struct sim_service_truth now;

        sim_world_service(world, e->service, &now);
        uint32_t in_sync = sim_world_scenario(world)->services[e->service].promotable
                               ? count_in_sync(world, e->service, CAU_NO_NODE)
                               : now.running;

        e->running = now.running > e->running ? now.running : e->running;
        e->promoted = now.promoted > e->promoted ? now.promoted : e->promoted;
        e->in_sync = in_sync > e->in_sync ? in_sync : e->in_sync;
        if (e->own != CAU_NO_NODE && has_own_instance(world, e, node, now.running)) {
            e->own = CAU_NO_NODE;
        }
        whole &= e->own == CAU_NO_NODE && e->running >= e->before.running &&
                 e->promoted >= e->before.promoted && e->in_sync >= e->before.ready;
    }
    return whole;
}

static bool lacks(uint32_t now, uint32_t before, uint32_t allowed)
{
    return before > 0 && (now == 0 || now + allowed < before);
}

/* The first service that is not as redundant as before the node's drain, or CAU_NO_NODE. */
static uint32_t unrecovered(const struct service_checker *c, uint32_t node)
{
    const struct drain *drain = &c->nodes[node].drain;

    for (uint32_t i = 0; i < drain->entry_count; i++) {
        const struct entry *e = &drain->entries[i];
        bool replicated = c->scenario->services[e->service].promotable;
        uint32_t left = 0;

        if (e->changed) {
            continue;
        }
        for (uint32_t k = 0; k < e->host_count; k++) {
            const struct host_state *host = &c->nodes[e->hosts[k]];

            left +=
                host->drain.out || host->away_at >= drain->began || c->last_split >= drain->began;
        }

        if (e->own != CAU_NO_NODE || lacks(e->running, e->before.running, left) ||
            lacks(e->promoted, e->before.promoted, left) ||
            (replicated && lacks(e->in_sync, e->before.ready, left))) {
            return e->service;
        }
    }
    return CAU_NO_NODE;
}

static void check_success(const struct service_checker *c, uint32_t coordinator, uint32_t node,
                          sim_nsec at)
{
    const struct drain *drain = &c->nodes[node].drain;
    uint32_t service = unrecovered(c, node);

    if (!drain->returned || drain->entry_count == 0 || !is_of_run(c, node, coordinator) ||
        options_of(c, coordinator)->policy.recover_limit_ms == 0) {
        return;
    }
    if (violates(c->parent, RULE_S17, service != CAU_NO_NODE)) {
        violation(c, at, "S17", node, "has succeeded with too few instances of ", service);
    }
    if (drain->failed_back && violates(c->parent, RULE_S19, drain->early_for != CAU_NO_NODE)) {
        violation(c, at, "S19", node, "got its roles back before the recovery of ",
                  drain->early_for);
    }
}

static void check_no_failure(const struct service_checker *c, const struct sim_event *event)
{
    for (uint32_t n = 0; c->start_failed && n < c->scenario->node_count; n++) {
        if (c->nodes[n].failed_at < event->at - checker_slack(c->parent) &&
            is_of_run(c, n, event->coordinator) &&
            options_of(c, event->coordinator)->policy.recover_limit_ms > 0) {
            violation(c, event->at, "S17", event->node, "is drained after a failed start of ",
                      c->nodes[n].failed_service);
        }
    }
}

/* Judged with the result: a run that stops does not wait for a node that has failed anyway. Nor
 * does it wait beyond recover_limit, although a successor may then still see the node succeed. */
static void on_failback(struct service_checker *c, const struct sim_world *world,
                        const struct sim_event *event)
{
    struct drain *drain = &c->nodes[event->node].drain;
    bool timed_out = (event->at - c->nodes[event->node].away_at) / 1000000 >=
                     options_of(c, event->coordinator)->policy.recover_limit_ms;

    (void)world;
    if (event->value == CAU_FAILBACK_KEEP_PROMOTED && drain->early_for == CAU_NO_NODE &&
        !timed_out) {
        drain->failed_back = true;
        drain->early_for = unrecovered(c, event->node);
    }
}

/* ---- tracking ---- */

static void list_hosts(struct entry *entry, const struct sim_world *world, uint32_t node)
{
    const struct scenario_service *s = &sim_world_scenario(world)->services[entry->service];

    entry->hosts = s->role_count > 1 ? xcalloc(s->role_count, sizeof *entry->hosts) : NULL;
    for (uint32_t i = 0; entry->hosts != NULL && i < s->role_count; i++) {
        struct sim_role_truth role;

        sim_world_role(world, s->roles[i], &role);
        if (role.node != CAU_NO_NODE && role.node != node) {
            entry->hosts[entry->host_count++] = role.node;
        }
    }
}

static bool is_declared_late(const struct service_checker *c, uint32_t coordinator,
                             const struct scenario_role *role)
{
    const struct cau_options *options = options_of(c, coordinator);

    return scenario_service_is_named(c->scenario, role->service, options->elects_late,
                                     options->elects_late_count);
}

/* Is there neither a measurement of the replica, nor a score that the run may trust? */
static bool lacks_evidence(const struct service_checker *c, uint32_t coordinator,
                           const struct scenario_role *role)
{
    return !role->probed &&
           (role->unmeasured || role->elects_late || is_declared_late(c, coordinator, role));
}

static void list_services(struct service_checker *c, const struct sim_world *world,
                          const struct sim_event *event)
{
    struct drain *drain = &c->nodes[event->node].drain;
    struct sim_node_truth node;
    struct sim_role_truth actual;

    sim_world_node(world, event->node, &node);
    if (node.first_role == CAU_NO_NODE) {
        return;
    }
    drain->entries = xcalloc(node.roles + 1, sizeof *drain->entries);
    for (uint32_t i = node.first_role; i != CAU_NO_NODE; i = actual.next) {
        const struct scenario_role *role = &c->scenario->roles[i];

        sim_world_role(world, i, &actual);
        if (actual.state != SIM_ROLE_RUNNING) {
            continue;
        }
        check_role_may_leave(c, world, event, i, actual.promoted);
        if (role->managed && c->scenario->services[role->service].guarded) {
            struct entry *entry = &drain->entries[drain->entry_count++];

            entry->service = role->service;
            entry->own = role->clone ? i : CAU_NO_NODE;
            sim_world_service(world, role->service, &entry->before);
            /* Only a probe or a score shows that a replica is in sync. The score of a primary does
             * not show that the agent scores replicas [SPEC 9.4]. */
            bool blind = lacks_evidence(c, event->coordinator, role);
            bool scored = actual.ready && !blind && role->score >= 0 &&
                          !(actual.promoted && entry->before.ready == 1);

            entry->own_in_sync = role->promotable && actual.in_sync && (role->probed || scored);
            if (blind || (role->elects_late && !is_declared_late(c, event->coordinator, role))) {
                entry->before.ready = 0; /* the replicas of other nodes are not promotable */
            }
            /* A restarted replica keeps its old score for a while, although it lags. */
            entry->before.ready =
                MIN(entry->before.ready, count_in_sync(world, role->service, CAU_NO_NODE));
            list_hosts(entry, world, event->node);
            entry->changed =
                entry->before.absent || sim_world_is_banned(world, role->service, event->node);
            for (uint32_t k = 0; k < entry->host_count;
                 k++) { /* such an instance is about to stop */
                entry->changed |= sim_world_is_banned(world, role->service, entry->hosts[k]);
            }
        }
    }
}

static void on_suspended(struct service_checker *c, const struct sim_world *world,
                         const struct sim_event *event)
{
    struct host_state *state = &c->nodes[event->node];
    bool degraded = c->starts_can_fail &&
                    (c->down_count > 0 || state->failed != NULL || c->scenario->fault_count > 0);

    check_no_failure(c, event);
    service_drain_clear(&state->drain);
    state->drain = (struct drain){
        .run = c->parent->coordinators[event->coordinator].run,
        .began = event->at,
        .emptied = event->at,
        .early_for = CAU_NO_NODE,
        .excused = degraded ? xcalloc(c->scenario->service_count, sizeof(bool)) : NULL,
        .guarded = options_of(c, event->coordinator)->policy.pause == CAU_PAUSE_AUTO &&
                   c->scenario->node_count > 1,
        .out = true};
    state->failed_at = SIM_NEVER;
    c->last_change = event->at;
    for (uint32_t i = 0; degraded && i < c->scenario->service_count; i++) {
        struct sim_service_truth actual;

        sim_world_service(world, i, &actual);
        state->drain.excused[i] = actual.absent || c->down_since[i] != SIM_NEVER ||
                                  (state->failed != NULL && state->failed[i]);
    }
    list_services(c, world, event);
}

static void on_resumed(struct service_checker *c, const struct sim_world *world,
                       const struct sim_event *event)
{
    struct drain *drain = &c->nodes[event->node].drain;

    c->nodes[event->node].away_at = event->at;
    drain->out = false;
    drain->returned = true;
    if (!note_recovery(c, world, event->node) && !c->nodes[event->node].recovering) {
        c->nodes[event->node].recovering = true;
        c->recovering[c->recovering_count++] = event->node;
    }
}

static void on_accepted(struct service_checker *c, const struct sim_world *world,
                        const struct sim_event *event)
{
    if (event->code != CAU_ACT_INSTALL && event->code != CAU_ACT_RESTART) {
        return;
    }
    const struct drain *drain = &c->nodes[event->node].drain;

    if (c->down_count > 0 && drain->out && drain->guarded &&
        is_of_run(c, event->node, event->coordinator)) {
        check_disturbance(c, world, event);
    }
}

static void on_service(struct service_checker *c, const struct sim_world *world,
                       const struct sim_event *event)
{
    struct sim_service_truth actual;
    sim_nsec *since = &c->down_since[event->value];

    sim_world_service(world, event->value, &actual);
    actual.up |= actual.absent;
    c->down_count += (uint32_t)!actual.up - (uint32_t)(*since != SIM_NEVER);
    *since = actual.up ? SIM_NEVER : *since < event->at ? *since : event->at;
    for (uint32_t k = 0; k < c->recovering_count;) {
        if (note_recovery(c, world, c->recovering[k])) {
            c->nodes[c->recovering[k]].recovering = false;
            c->recovering[k] = c->recovering[--c->recovering_count];
        } else {
            k++;
        }
    }
}

/* No event reports a service that is down from the beginning. */
static void on_started(struct service_checker *c, const struct sim_world *world,
                       const struct sim_event *event)
{
    struct sim_event change = *event;

    for (change.value = 0; change.value < c->scenario->service_count; change.value++) {
        on_service(c, world, &change);
    }
}

static void (*const checks[SIM_EVENTS])(struct service_checker *, const struct sim_world *,
                                        const struct sim_event *) = {
    [SIM_SUSPENDED] = on_suspended,
    [SIM_DRAINED] = on_drained,
    [SIM_RESUMED] = on_resumed,
    [SIM_FAILBACK] = on_failback,
    [SIM_ACCEPTED] = on_accepted,
    [SIM_SERVICE_CHANGED] = on_service,
    [SIM_COORDINATOR_STARTED] = on_started,
};

void service_checker_event(struct service_checker *c, const struct sim_world *world,
                           const struct sim_event *event)
{
    if (checks[event->kind] != NULL) {
        checks[event->kind](c, world, event);
    } else {
        service_note_fault(c, world, event);
    }
}

void service_checker_record(struct service_checker *c, uint32_t coordinator,
                            const struct cau_record *record)
{
    if (record->type == CAU_REC_NODE_RESULT && record->status == CAU_STATUS_SUCCEEDED) {
        check_success(c, coordinator, record->node, c->parent->now);
    }
}

bool service_checker_is_expected(const struct service_checker *c, uint32_t node, uint32_t service)
{
    const bool *excused = c->nodes[node].drain.excused;

    return c->scenario->services[service].guarded && (excused == NULL || !excused[service]);
}

bool service_checker_has_failed_clone(const struct service_checker *c,
                                      const struct sim_world *world, uint32_t node)
{
    for (uint32_t i = 0; c->nodes[node].failed != NULL && i < c->scenario->role_count; i++) {
        const struct scenario_role *role = &c->scenario->roles[i];
        struct sim_service_truth service;
        struct sim_role_truth actual;

        sim_world_role(world, i, &actual);
        sim_world_service(world, role->service, &service);
        if (role->clone && role->node == node && actual.state == SIM_ROLE_OFF && !service.absent &&
            c->nodes[node].failed[role->service]) {
            return true;
        }
    }
    return false;
}
