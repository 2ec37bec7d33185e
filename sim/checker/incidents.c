/* Rules about failovers, failures that Pacemaker repairs, and an administrator's changes: S73, S74,
 * S77, S78, S85, S86 and S92 [SPEC 9.17 to 9.19, 9.23, 11.5]. They are part of the judge,
 * which keeps the world. */
#include "core/driver/words.h"
#include "sim/checker/services.h"
#include "sim/checker/state.h"

#define LEAST_WAIT_MS 120000 /* for a repair, even after a stop */

/* ---- S92: the failure that belongs to a takeover ---- */

#define TAKEOVER_SLACK (120000 * MS)

/* Returns whether this is that failure, which no other rule counts. */
static bool consume_takeover(struct sim_checker *c, const struct sim_event *event)
{
    const struct scenario_role *copy = &c->scenario->roles[event->value];
    sim_nsec *takeover_at = &c->judged[event->node].takeover_at;
    bool belongs = copy->server != 0 && *takeover_at != 0 &&
                   event->at <= *takeover_at + copy->monitor + TAKEOVER_SLACK;
    *takeover_at = belongs ? 0 : *takeover_at;
    c->judged[event->node].takeover_failures += belongs;
    return belongs;
}

void takeover_remark(struct sim_checker *c, const struct cau_record *record)
{
    const struct scenario *s = c->scenario;
    bool is_judged = c->judge.world != NULL && record->why == CAU_WHY_MONITOR_FAILED;
    /* Only one failure on a node is excused, even if the server starts there again [SPEC 9.23]. */
    is_judged = is_judged && c->judged[record->node].takeover_failures < 2;
    for (uint32_t i = 0; is_judged && i < s->role_count; i++) {
        if (s->roles[i].server != 0 && s->services[s->roles[i].service].id == record->service &&
            violates(c, RULE_S92, c->judge.failed_monitors == 0 && s->fail_count_count == 0)) {
            checker_violation(c, c->now, "S92: %s is reported for the failure of a takeover on %s",
                              s->roles[i].name, node_name(c, record->node));
        }
    }
}

/* ---- S77: failures that count ---- */

static bool is_on_record(const struct sim_checker *c, uint32_t node)
{
    const struct judged_run *run = &c->judged[node].run;
    return run->failed_service != 0 &&
           sim_world_fail_count(c->judge.world, run->failed_service - 1, node) > 0;
}

/* Only a drain leaves the note with which a failure is compared. */
static bool counts_failures_of(const struct sim_checker *c, uint32_t node, uint32_t service)
{
    const struct judged_run *run = &c->judged[node].run;
    struct sim_service_truth actual;
    sim_world_service(c->judge.world, service, &actual);
    return run->changed && !actual.absent && !c->nodes[node].suspended && c->held_at != SIM_NEVER &&
           cau_guid_equal(c->nodes[node].suspended_in, c->run.id) &&
           run_options(c)->policy.recover_limit_ms > 0 &&
           service_checker_is_expected(c->services, node, service);
}

static void on_monitor_failed(struct sim_checker *c, const struct sim_event *event)
{
    uint32_t service = c->scenario->roles[event->value].service;
    struct judged_run *run = &c->judged[event->node].run;
    if (consume_takeover(c, event)) {
        return;
    }
    c->judge.failed_monitors++;
    if (!counts_failures_of(c, event->node, service)) {
        return;
    }
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        const struct judged_run *other = &c->judged[n].run;
        if (other->failed_service == service + 1 && is_on_record(c, n) && run->repeated_at == 0) {
            run->repeated_at = event->at;
        }
    }
    if (run->repeated_at == 0 || run->repeated_at == event->at) {
        run->failed_service = service + 1;
        run->monitor_failed_at = event->at;
    }
}

/* The cluster no longer shows the node's failures as new. */
static void forget_failures(struct sim_checker *c, uint32_t node)
{
    struct judged_run *run = &c->judged[node].run;
    run->failed_service = 0;
    run->monitor_failed_at = run->repeated_at = 0;
}

/* Has the run had time to learn of a failure at `at`, which the cluster still shows? */
static bool is_visible(const struct sim_checker *c, uint32_t node, sim_nsec at, sim_nsec now)
{
    return at != 0 && is_on_record(c, node) && judge_is_known(c, at, now) && c->splits == 0 &&
           c->last_loss < at && actual_node(c->judge.world, node).running &&
           !sim_world_in_maintenance(c->judge.world);
}

void check_none_observed(struct sim_checker *c, const struct sim_event *event)
{
    sim_nsec period = MIN(checker_fitted_policy(c).recover_limit_ms, OBSERVATION_MS) * MS;
    for (uint32_t n = 0; c->judge.failed_monitors > 0 && n < c->scenario->node_count; n++) {
        const struct judged_run *run = &c->judged[n].run;
        if (n == event->node || !is_visible(c, n, run->monitor_failed_at, event->sent_at)) {
            continue;
        }
        bool early = event->sent_at + MS < run->monitor_failed_at + period;
        if (violates(c, RULE_S77, early || run->repeated_at != 0)) {
            checker_violation(
                c, event->at, "S77: %s starts although %s has %s on the updated %s",
                node_name(c, event->node), c->scenario->services[run->failed_service - 1].name,
                run->repeated_at != 0 ? "failed again" : "just failed", node_name(c, n));
        }
    }
}

static void check_no_repeat(struct sim_checker *c, const struct cau_record *result)
{
    for (uint32_t n = 0; c->judge.failed_monitors > 0 && n < c->scenario->node_count; n++) {
        const struct judged_run *run = &c->judged[n].run;
        if (is_visible(c, n, run->repeated_at, c->now) &&
            violates(c, RULE_S77, result->status == CAU_STATUS_SUCCEEDED)) {
            checker_violation(c, c->now, "S77: the run succeeds although %s has failed again on %s",
                              c->scenario->services[run->failed_service - 1].name, node_name(c, n));
        }
    }
}

/* ---- S78: what is no update's doing ---- */

/* Is the service as complete as its administrator allows? */
static bool is_complete(const struct sim_checker *c, uint32_t index)
{
    const struct scenario_service *service = &c->scenario->services[index];
    struct sim_service_truth actual;
    sim_world_service(c->judge.world, index, &actual);
    for (uint32_t i = 0; !actual.absent && i < service->role_count; i++) {
        const struct scenario_role *role = &c->scenario->roles[service->roles[i]];
        struct sim_role_truth instance;
        sim_world_role(c->judge.world, service->roles[i], &instance);
        bool works = instance.state == SIM_ROLE_RUNNING && (!role->promotable || instance.ready) &&
                     (!role->probed || instance.in_sync) && !instance.banned &&
                     actual_node(c->judge.world, instance.node).impaired == 0;
        /* Such a replica lacks its score, unless the run is told not to expect one [SPEC 9.7]. */
        works &= !role->elects_late || instance.promoted ||
                 scenario_service_is_named(c->scenario, index, run_options(c)->elects_late,
                                           run_options(c)->elects_late_count);
        if (!works && !(role->clone && sim_world_is_banned(c->judge.world, index, role->node))) {
            return false;
        }
    }
    return actual.absent || actual.up;
}

static bool was_changed(const struct sim_checker *c)
{
    return c->judge.happened[SIM_BANNED] || c->judge.happened[SIM_RESOURCE_DELETED] ||
           c->judge.happened[SIM_RESOURCE_ADDED];
}

/* Is a finished node blamed for the only failure before Pacemaker has had time to repair it? */
static bool is_premature(const struct sim_checker *c, const struct cau_record *error)
{
    sim_nsec failed_at = c->judged[error->node].run.monitor_failed_at;
    return error->why == CAU_WHY_SERVICE_FAILED && failed_at != 0 && c->last_loss == LONG_AGO &&
           c->turns[error->node].finished &&
           (c->now - failed_at) / MS + 2 <
               MIN(run_options(c)->policy.recover_limit_ms, LEAST_WAIT_MS);
}

/* An error blames a node for a service. That stops the run, and marks the node. */
static void check_blame(struct sim_checker *c, const struct cau_record *error)
{
    uint32_t index = 0;
    while (index < c->scenario->service_count &&
           c->scenario->services[index].id != error->service) {
        index++;
    }
    bool is_harmless = c->judge.failed_monitors <= 1 && !c->judge.happened[SIM_START_FAILED] &&
                       (c->judge.failed_monitors == 1 || was_changed(c));
    /* On a node that is marked for the service, it is not the first failure [SPEC 9.17]. */
    is_harmless &= !c->nodes[error->node].was_marked ||
                   actual_node(c->judge.world, error->node).mark_service != error->service;
    bool is_settled = judge_is_known(c, MAX(c->judge.services_changed_at, c->last_loss), c->now);
    if (index < c->scenario->service_count && is_harmless &&
        violates(c, RULE_S78, is_premature(c, error) || (is_settled && is_complete(c, index)))) {
        checker_violation(c, c->now, "S78: %s fails with %s, although nothing is wrong with %s",
                          node_name(c, error->node), cau_word(&cau_words_reason, error->why),
                          c->scenario->services[index].name);
    }
}

/* The same at the end of a run, which also counts the runs that blame nobody. */
static void check_blame_for_failure(struct sim_checker *c, const struct cau_record *result)
{
    bool is_harmless = c->judge.failed_monitors == 0 && !c->judge.happened[SIM_START_FAILED];
    if (is_harmless && c->judge.happened[SIM_MONITOR_FAILED] &&
        violates(c, RULE_S92, result->why == CAU_WHY_SERVICE_FAILED)) {
        checker_violation(c, c->now, "S92: the run ends with ServiceFailed for a takeover");
    }
    if (is_harmless && was_changed(c) &&
        violates(c, RULE_S78, result->why == CAU_WHY_SERVICE_FAILED)) {
        checker_violation(c, c->now, "S78: the run ends with ServiceFailed, but none has failed");
    }
}

/* ---- S73: a run does not report its result in the middle of a failover ---- */

#define FAILOVER_LIMIT            (600000 * MS)
#define FAILOVER_LIMIT_AFTER_STOP (120000 * MS)

/* Returns the name of a service that is down while the cluster is at work, or NULL. */
static const char *find_failover(const struct sim_checker *c)
{
    const struct scenario *s = c->scenario;
    for (uint32_t i = 0; !sim_world_is_idle(c->judge.world) && i < s->service_count; i++) {
        struct sim_service_truth service;
        sim_world_service(c->judge.world, i, &service);
        if (s->services[i].guarded && !service.up && !service.absent) {
            return s->services[i].name;
        }
    }
    return NULL;
}

void failover_sample(struct sim_checker *c, sim_nsec now)
{
    if (find_failover(c) == NULL || sim_world_in_maintenance(c->judge.world)) {
        c->judge.no_failover_at = now;
    }
}

static bool may_be_told_to_stop(const struct sim_checker *c)
{
    for (uint32_t i = 0; i < c->scenario->request_count; i++) {
        if (c->scenario->requests[i].kind == CAU_REQUEST_STOP) {
            return true;
        }
    }
    for (uint32_t i = 0; i < c->scenario->coordinator_count; i++) {
        if (policy_of(c, i)->stop_after_ms != CAU_NEVER) {
            return true;
        }
    }
    return false;
}

void check_failover_awaited(struct sim_checker *c, const struct cau_record *result)
{
    const uint32_t blind = CAU_NOTE_NOT_OBSERVED | CAU_NOTE_NO_QUORUM | CAU_NOTE_UNSETTLED;
    if (!c->judge.has_result || result->why == CAU_WHY_LOCK_UNAVAILABLE ||
        (result->notes & blind) != 0) {
        return;
    }
    failover_sample(c, c->now);
    sim_nsec limit = may_be_told_to_stop(c) ? FAILOVER_LIMIT_AFTER_STOP : FAILOVER_LIMIT;
    bool is_known = c->judge.no_failover_at < c->now - checker_slack(c);
    if (violates(c, RULE_S73, is_known && c->now + MS < c->judge.last_result_at + limit)) {
        checker_violation(c, c->now, "S73: the run ends during the failover of %s",
                          find_failover(c));
    }
}

/* ---- S85, S86: failed live migrations ---- */

static bool may_restart(const struct sim_checker *c, uint32_t service)
{
    const struct cau_options *options = run_options(c);
    return !c->scenario->services[service].guarded || options->policy.pause != CAU_PAUSE_AUTO ||
           scenario_service_is_named(c->scenario, service, options->may_stop,
                                     options->may_stop_count);
}

static bool has_drained(const struct sim_checker *c)
{
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        if (c->turns[n].worked && cau_guid_equal(c->nodes[n].suspended_in, c->run.id)) {
            return true;
        }
    }
    return false;
}

/* Has a migration failed in this run, and has the coordinator had time to learn of it by `now`? */
static bool knows_failed_migration(const struct sim_checker *c, sim_nsec now)
{
    const struct judged_migration *migration = &c->judge.migration;
    return migration->failed_at != 0 && cau_guid_equal(migration->run, c->run.id) &&
           judge_is_known(c, migration->failed_at, now) && !may_restart(c, migration->service);
}

static void check_no_failed_migration(struct sim_checker *c, sim_nsec decided_at, bool happens,
                                      const char *what)
{
    if (knows_failed_migration(c, decided_at) && violates(c, RULE_S85, happens)) {
        checker_violation(c, c->now, "S85: %s after the failed migration of %s", what,
                          c->scenario->services[c->judge.migration.service].name);
    }
}

static void on_migration_failed(struct sim_checker *c, const struct sim_event *event)
{
    struct judged_migration *migration = &c->judge.migration;
    uint32_t service = c->scenario->roles[event->value].service;
    c->judge.migration_failed_at = event->at;
    if (has_drained(c) && !may_restart(c, service) &&
        (migration->failed_at == 0 || !cau_guid_equal(migration->run, c->run.id))) {
        *migration = (struct judged_migration){c->run.id, event->at, service, event->node};
    }
}

/* The record of a failure goes with its node's cluster stack, and with the resource. */
static bool is_record_erased(const struct sim_checker *c)
{
    struct sim_service_truth service;
    sim_world_service(c->judge.world, c->judge.migration.service, &service);
    return service.absent || !actual_node(c->judge.world, c->judge.migration.node).running;
}

static void migration_event(struct sim_checker *c, const struct sim_event *event)
{
    if (c->judge.migration.failed_at != 0 && !knows_failed_migration(c, event->at) &&
        is_record_erased(c)) {
        c->judge.migration.failed_at = 0;
    }
    if (event->kind == SIM_MIGRATION_FAILED) {
        on_migration_failed(c, event);
    } else if (event->kind == SIM_SUSPENDED || event->kind == SIM_FAILBACK) {
        check_no_failed_migration(c, event->sent_at, event->coordinator == c->run.holder,
                                  event->kind == SIM_SUSPENDED ? "a drain begins"
                                                               : "a failback begins");
    }
}

static void migration_check_result(struct sim_checker *c, const struct cau_record *result)
{
    check_no_failed_migration(c, c->now, result->status == CAU_STATUS_SUCCEEDED,
                              "the run succeeds");
    if (result->why != CAU_WHY_MIGRATION_FAILED) {
        return;
    }
    bool is_true = c->judge.migration_failed_at > c->run.began_at;
    for (uint32_t i = 0; i < c->scenario->service_count; i++) {
        is_true &= c->scenario->services[i].id != result->service || !may_restart(c, i);
    }
    if (violates(c, RULE_S86, !is_true)) {
        checker_violation(c, c->now,
                          "S86: the run stops for a failed migration that is old or allowed");
    }
}

void incidents_event(struct sim_checker *c, const struct sim_event *event)
{
    migration_event(c, event);
    if (sim_event_is_counted_failure(event->kind)) {
        on_monitor_failed(c, event);
    } else if (event->kind == SIM_SUSPENDED || event->kind == SIM_CLEANED_UP ||
               event->kind == SIM_FAILURES_EXPIRED) {
        forget_failures(c, event->node);
        c->judged[event->node].takeover_failures = 0;
    } else if (event->kind == SIM_TRANSITION) {
        c->judge.no_failover_at =
            event->at; /* the cluster was idle, which has no event of its own */
    } else if (event->kind == SIM_SERVICE_CHANGED || event->kind == SIM_BANNED) {
        c->judge.services_changed_at = event->at;
    } else if (event->kind == SIM_ROLE_STARTED && c->scenario->roles[event->value].copy != 0) {
        c->judged[event->node].takeover_at = event->at;
    } else if (event->kind == SIM_ROLE_STOPPED && c->scenario->roles[event->value].copy != 0) {
        c->judged[event->node].takeover_at = 0;
    }
}

void incidents_record(struct sim_checker *c, const struct cau_record *record)
{
    if (record->type == CAU_REC_ACTIVITY_ID_MAP) { /* nobody has watched until now */
        for (uint32_t n = 0; n < c->scenario->node_count; n++) {
            forget_failures(c, n);
        }
    } else if (record->type == CAU_REC_CLUSTER_RESULT) {
        migration_check_result(c, record);
        check_no_repeat(c, record);
        check_blame_for_failure(c, record);
    } else if (record->type == CAU_REC_NODE_STATUS && record->transient &&
               (record->why == CAU_WHY_SERVICE_FAILED ||
                record->why == CAU_WHY_SERVICE_NOT_RECOVERED)) {
        check_blame(c, record);
    }
}
