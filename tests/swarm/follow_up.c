/* See follow_up.h. A further run is made only for a reason that the last report has given. */
#include "tests/swarm/follow_up.h"

#include "core/driver/exit.h"
#include "core/driver/words.h"
#include "sim/run/play.h"
#include "sim/world/truth.h"
#include "tests/swarm/repair.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define SERVICES_MAX 32u
#define SETTLE_TIME  MS(1200000) /* for services that a run does not wait for */

/* The default options, with those of the scenario that choose checks and ways of working, but limit
 * nothing. */
static struct cau_options usual_options(const struct scenario *scenario)
{
    const struct cau_options *given = &scenario->options;
    static struct cau_options defaults;
    if (defaults.policy.max_parallel_nodes == 0) {
        cau_options_init(&defaults);
    }
    struct cau_options options = defaults;
    options.gates = given->gates;
    options.gate_count = given->gate_count;
    options.pre_script = given->pre_script;
    options.post_script = given->post_script;
    options.policy.gates = given->policy.gates;
    options.policy.gate_kinds = given->policy.gate_kinds;
    options.policy.pre_script = given->policy.pre_script;
    options.policy.post_script = given->policy.post_script;
    options.policy.soak_ms = given->policy.soak_ms;
    options.policy.canary = given->policy.canary;
    options.policy.pause = given->policy.pause;
    for (uint32_t i = 0; i < scenario->role_count; i++) {
        if (scenario->roles[i].elects_late) {
            options.elects_late = &scenario->services[scenario->roles[i].service].name;
            options.elects_late_count = 1;
        }
    }
    options.policy.failback = given->policy.failback;
    options.policy.max_parallel_nodes = given->policy.max_parallel_nodes;
    return options;
}

void follow_up_init(struct follow_up *f, const struct scenario *scenario)
{
    static char name[] = "follow-up";
    f->scenario = *scenario;
    f->first = scenario->coordinator_count;
    f->begun = f->upgraded_by_hand = f->halt = false;
    f->fits = scenario->node_count <= SWARM_NODES_MAX && f->first <= SWARM_COORDINATORS_MAX &&
              scenario->fault_count <= SWARM_FAULTS_MAX + 1 &&
              scenario->service_count <= SERVICES_MAX;
    if (!f->fits) {
        return;
    }
    f->scenario.faults = f->faults;
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        f->faults[i] = scenario->faults[i];
        if (f->faults[i].lasts.a == SIM_NEVER) { /* so that it has an end to bring forward */
            f->faults[i].lasts.a = SIM_NEVER / 2;
        }
    }
    f->scenario.coordinators =
        memcpy(f->coordinators, scenario->coordinators, f->first * sizeof *f->coordinators);
    for (uint32_t i = 0; i < FOLLOW_UP_RUNS; i++) {
        f->coordinators[f->scenario.coordinator_count++] =
            (struct scenario_coordinator){.name = name,
                                          .node = CAU_NO_NODE,
                                          .start = SIM_NEVER,
                                          .when = {.at = 0, .node = CAU_NO_NODE},
                                          .predecessor = CAU_NO_NODE,
                                          .undoes = CAU_NO_NODE,
                                          .options = usual_options(scenario)};
    }
}

void follow_up_play(struct follow_up *f, struct sim_play *play)
{
    do {
        f->halt = false;
    } while (!sim_play_on(play));
}

void follow_up_record(struct follow_up *f, const struct cau_record *record)
{
    f->report.met_feature_set_door |= record->why == CAU_WHY_FEATURE_SET_DOOR && record->transient;
    f->report.withheld |= record->type == CAU_REC_UPDATE_WITHHELD;
    if (record->type == CAU_REC_NODE_RESULT) {
        f->report.status[record->node] = record->status;
        f->report.why[record->node] = record->why;
    } else if (record->type == CAU_REC_NODE_STATUS && record->conditions != 0) {
        f->report.conditions[record->node] = record->conditions;
    } else if (record->type == CAU_REC_NODE_STATUS && record->state == CAU_NODE_SUSPENDING) {
        for (uint32_t n = 0; n < f->scenario.node_count; n++) {
            f->report.drained_later[n][record->node] |= f->report.status[n] == CAU_STATUS_SUCCEEDED;
        }
    }
}

/* ---- The cluster as an administrator would find it ---- */

static bool lacks_update(const struct sim_world *w, uint32_t node, sim_nsec since)
{
    for (uint32_t u = 0; u < w->scenario->update_count; u++) {
        if (sim_world_update_offered(w, node, u) && w->scenario->updates[u].appears <= since) {
            return true;
        }
    }
    return false;
}

static const char *flaw_of_health(const struct sim_world *w, uint32_t node)
{
    struct sim_node_truth actual;
    sim_world_node(w, node, &actual);
    if (!actual.running || !actual.quorate) {
        return "is down or has no quorum";
    }
    if (actual.standby != CAU_STANDBY_NO || actual.maintenance) {
        return "is out of service";
    }
    return actual.has_failures || actual.impaired != 0 ? "is impaired" : NULL;
}

/* `since`: later updates do not count. */
static const char *flaw_of_update(const struct sim_world *w, uint32_t node, sim_nsec since)
{
    const struct node *n = &nodes(w)[node];
    if (lacks_update(w, node, since) || n->restart_needed || sim_runs_old_kernel(w, node)) {
        return "is not up to date";
    }
    return sim_is_marked(w, node) ? "is marked" : NULL;
}

/* The first service that does not have all its instances, or NULL. */
static const char *short_service(const struct sim_world *w)
{
    for (uint32_t i = 0; i < w->scenario->service_count; i++) {
        struct sim_service_truth actual;
        sim_world_service(w, i, &actual);
        if (!actual.absent &&
            (!actual.up || actual.running < w->scenario->services[i].role_count)) {
            return w->scenario->services[i].name;
        }
    }
    return NULL;
}

static bool lock_is_free(const struct sim_world *w)
{
    struct cau_lock lock;
    return sim_world_lock(w, &lock) && lock.phase == CAU_LOCK_FREE;
}

static uint32_t count_suspended(const struct sim_world *w)
{
    uint32_t count = 0;
    for (uint32_t n = 0; n < w->scenario->node_count; n++) {
        count += nodes(w)[n].standby == CAU_STANDBY_OURS;
    }
    return count;
}

static bool is_done(const struct sim_world *w)
{
    for (uint32_t n = 0; n < w->scenario->node_count; n++) {
        if (flaw_of_health(w, n) != NULL || flaw_of_update(w, n, w->now) != NULL) {
            return false;
        }
    }
    return lock_is_free(w) && short_service(w) == NULL;
}

/* Without any, no repair gives the cluster quorum. */
static bool has_votes(const struct scenario *scenario)
{
    for (uint32_t n = 0; n < scenario->node_count; n++) {
        if (scenario->nodes[n].votes > 0) {
            return true;
        }
    }
    return false;
}

/* With some votes, even the complete cluster cannot do without a node; the guard does not count on
 * a witness or tie-breaker if the votes differ. The report has to say so. */
static bool has_indispensable_node(const struct follow_up *f, const struct sim_world *w)
{
    struct cau_quorum_node scratch[SWARM_NODES_MAX];
    bool is_uneven = false;
    for (uint32_t n = 0; n < f->scenario.node_count; n++) {
        is_uneven |= f->scenario.nodes[n].votes != 1;
    }
    for (uint32_t n = 0; n < f->scenario.node_count; n++) {
        if (f->report.why[n] == CAU_WHY_QUORUM_WOULD_BE_LOST &&
            (is_uneven || !sim_world_survives(w, n, NULL, scratch))) {
            return true;
        }
    }
    return false;
}

/* ---- The advice ---- */

static bool reports(const struct follow_up *f, const struct cau_status_run *run, uint8_t why)
{
    return run->why == why || memchr(f->report.why, why, f->scenario.node_count) != NULL;
}

static bool needs_upgrade_by_hand(const struct follow_up *f, const struct sim_world *w)
{
    for (uint32_t n = 0; n < f->scenario.node_count; n++) {
        if (f->report.why[n] == CAU_WHY_FEATURE_SET_DOOR ||
            (f->report.met_feature_set_door && f->report.status[n] != CAU_STATUS_SUCCEEDED) ||
            (!nodes(w)[n].running && nodes(w)[n].feature_set < repair_newest_feature_set(w))) {
            return true;
        }
    }
    return false;
}

/* Was a host of a service in the node's mark drained after the node had succeeded? */
static bool was_service_drained_later(const struct follow_up *f, const struct sim_world *w,
                                      uint32_t node)
{
    for (uint32_t i = 0; i < f->scenario.role_count; i++) {
        uint32_t host = roles(w)[i].node;
        if (host != NONE && f->report.drained_later[node][host] &&
            sim_mark_has_service(w, node, f->scenario.roles[i].service)) {
            return true;
        }
    }
    return false;
}

/* A mark stays until a drain brings its service to the node. No drain is directed there after mere
 * failed monitors or under a forced pause, and none is made for that alone [SPEC 10.4, 10.8]. */
static bool has_mark_without_service(const struct follow_up *f, const struct sim_world *w)
{
    bool drains = f->coordinators[f->first].options.policy.pause == CAU_PAUSE_AUTO;
    for (uint32_t n = 0; n < f->scenario.node_count; n++) {
        bool runs = marks(w)[n].cause.service != 0;
        for (uint32_t i = 0; i < f->scenario.service_count; i++) {
            runs &= !sim_mark_has_service(w, n, i) ||
                    (sim_baseline_instance(w, i, n) & CAU_INSTANCE_RUNNING);
        }
        bool no_drain_left =
            f->report.status[n] == CAU_STATUS_SUCCEEDED && !was_service_drained_later(f, w, n);
        if ((f->report.conditions[n] & CAU_CONDITION_MARKED) &&
            (marks(w)[n].cause.by_monitor || !drains || no_drain_left) && !runs) {
            return true;
        }
    }
    return false;
}

/* Prepares `next` as the report of a run advises. Returns false if that gives no way forward. */
static bool follow_advice(struct follow_up *f, const struct cau_status_run *run, bool continued,
                          struct scenario_coordinator *next, char **services)
{
    struct cau_options *options = &next->options;
    bool changed = continued; /* its results include those of its predecessors */
    changed |=
        reports(f, run, CAU_WHY_RESTART_PENDING) && !reports(f, run, CAU_WHY_QUORUM_WOULD_BE_LOST);
    if (run->why == CAU_WHY_LAGGING_PROMOTED || run->why == CAU_WHY_COPY_NEEDS_REBUILD) {
        /* repair the copies, and run again */
        options->policy.pause = CAU_PAUSE_AUTO; /* a forced pause turns the guard off */
        changed = true;
    }
    if (options->may_lose_writes_count == 0 &&
        (run->why == CAU_WHY_UNPROTECTED || reports(f, run, CAU_WHY_UNPROTECTED))) {
        static char database[] = "db", *names[] = {database};
        options->may_lose_writes = names;
        options->may_lose_writes_count = 1;
        changed = true;
    }
    if (run->why == CAU_WHY_OTHER_KIND_OF_RUN || run->why == CAU_WHY_NOTHING_TO_TAKE_OVER) {
        changed = options->force_recovery = true;
    }
    if (!options->policy.retry_suspects &&
        (f->report.withheld || reports(f, run, CAU_WHY_SUSPECT_UPDATE) ||
         reports(f, run, CAU_WHY_REPAIR_UNPROVEN))) {
        changed = options->policy.retry_suspects = true;
    }
    if (options->may_stop_count == 0 && (reports(f, run, CAU_WHY_SERVICE_WOULD_STOP) ||
                                         reports(f, run, CAU_WHY_TOO_FEW_INSTANCES) ||
                                         reports(f, run, CAU_WHY_NOTHING_TO_PROMOTE))) {
        for (uint32_t i = 0; i < f->scenario.service_count; i++) {
            services[options->may_stop_count++] = f->scenario.services[i].name;
        }
        options->may_stop = services;
        changed = true;
    }
    return changed;
}

static void start_and_wait(struct follow_up *f, struct sim_play *play, uint32_t index)
{
    struct sim_world *w = sim_play_world(play);
    struct scenario_plan *plan = &play->plans->of[index];
    char *why = NULL;
    scenario_plan_done(plan);
    if (scenario_plan_init_quiet(plan, &f->scenario, index, play->options.seed, &why) < 0) {
        fprintf(stderr, "the advised options are refused: %s\n", why);
        abort();
    }
    f->report = (struct follow_up_report){0};
    f->coordinators[index].start = play->rested = w->now;
    play->outcome.did_not_end = false;
    sim_world_schedule_start(w, index);
    f->halt = false;
    if (!sim_play_on_until(play, w->now + MS(3600000)) &&
        play->hosts[index].run_state == CAU_RUN_PAUSED) {
        static struct scenario_request resume = {.kind = CAU_REQUEST_RESUME};
        resume.at = w->now;
        f->scenario.requests = &resume;
        f->scenario.request_count = 1;
        w->request_last = 0;
        sim_world_schedule_request(w, 0);
    }
    if (sim_world_coordinator_alive(w, index)) {
        follow_up_play(f, play);
    }
}

/* Makes runs until one succeeds or the advice is used up. Returns the last one. */
static const struct sim_outcome_coordinator *make_runs(struct follow_up *f, struct sim_play *play,
                                                       char **services)
{
    const struct sim_outcome_coordinator *last = NULL;
    struct scenario_coordinator next = f->coordinators[f->first];
    bool is_locked = !lock_is_free(sim_play_world(play));
    /* `status` offers both ways to deal with a dead coordinator. */
    next.options.force_recovery =
        is_locked && sim_world_counts(sim_play_world(play)).notes % 2 == 0;
    next.takeover = is_locked && !next.options.force_recovery ? CAU_TAKEOVER_NOW : next.takeover;
    for (uint32_t i = f->first; i < f->scenario.coordinator_count; i++) {
        uint32_t suspended = count_suspended(sim_play_world(play));
        f->coordinators[i] = next;
        start_and_wait(f, play, i);
        last = &play->outcome.coordinators[i];
        bool continued = next.options.force_recovery || next.takeover == CAU_TAKEOVER_NOW ||
                         !cau_guid_equal(last->status.run, sim_play_plan(play, i)->run);
        continued |=
            count_suspended(sim_play_world(play)) < suspended; /* the cluster has changed */
        if (last->ended && !f->upgraded_by_hand && needs_upgrade_by_hand(f, sim_play_world(play))) {
            continued = f->upgraded_by_hand = true;
            repair_feature_sets(sim_play_world(play));
            repair_cluster(play);
        }
        if (last->ended && repair_accept_lost_writes(sim_play_world(play))) {
            continued = true;
            repair_cluster(play);
        }
        if (last->ended && reports(f, &last->status, CAU_WHY_SERVICE_NOT_RECOVERED)) {
            repair_cluster(play);
        }
        if (!next.options.policy.retry_suspects &&
            has_mark_without_service(f, sim_play_world(play))) {
            continued = next.options.policy.retry_suspects = true;
        }
        next.options.force_recovery = false;
        next.takeover = CAU_TAKEOVER_REFUSE;
        if (!last->ended || !follow_advice(f, &last->status, continued, &next, services)) {
            break;
        }
    }
    return last;
}

/* ---- The verdict ---- */

static uint8_t first_reason(const struct follow_up *f, const struct cau_status_run *run)
{
    for (uint32_t n = 0; n < f->scenario.node_count; n++) {
        if (f->report.status[n] == CAU_STATUS_FAILED ||
            f->report.status[n] == CAU_STATUS_PARTIALLY_FAILED) {
            return f->report.why[n];
        }
    }
    return run->why;
}

static void judge(const struct follow_up *f, const struct sim_world *w,
                  const struct sim_outcome_coordinator *last, char *finding, size_t size)
{
    bool can_update = !has_indispensable_node(f, w);
    if (!last->ended || (can_update && last->exit != CAU_EXIT_SUCCEEDED)) {
        snprintf(finding, size, "L9: after the repair, a run exits with %d: %s", last->exit,
                 cau_word(&cau_words_reason, first_reason(f, &last->status)));
        return;
    }
    for (uint32_t n = 0; n < f->scenario.node_count; n++) {
        const char *flaw = flaw_of_health(w, n);
        if (flaw == NULL && (can_update || f->report.status[n] == CAU_STATUS_SUCCEEDED)) {
            flaw = f->report.conditions[n] != 0 ? "is reported as unwell"
                                                : flaw_of_update(w, n, last->started_at);
        }
        if (flaw != NULL) {
            snprintf(finding, size, "L9: after the repair and a run, %s %s",
                     f->scenario.nodes[n].name, flaw);
            return;
        }
    }
    if (short_service(w) != NULL) {
        snprintf(finding, size, "L9: after the repair and a run, %s lacks an instance",
                 short_service(w));
    } else if (!lock_is_free(w)) {
        snprintf(finding, size, "L9: after the repair and a run, the lock is held");
    }
}

bool follow_up_run(struct follow_up *f, struct sim_play *play, char *finding, size_t size)
{
    struct sim_world *w = sim_play_world(play);
    char *services[SERVICES_MAX];
    if (!f->fits || !has_votes(&f->scenario) || is_done(w)) {
        return false;
    }
    f->begun = true;
    repair_end_faults(w);
    for (uint32_t i = 0; i < f->first; i++) {
        sim_due_set(w, i, TIMER_START, SIM_NEVER);
        if (sim_world_coordinator_alive(w, i)) { /* paused for good, or waiting to hand over */
            sim_host_news(&play->hosts[i], SIM_NEWS_KILLED, 0);
        }
    }
    repair_scenario(&f->scenario, w);
    repair_cluster(play);
    const struct sim_outcome_coordinator *last = make_runs(f, play, services);
    sim_play_until(play, w->now + SETTLE_TIME);
    judge(f, w, last, finding, size);
    repair_clear(&f->scenario);
    return true;
}
