/* See no_harm.h. */
#include "tests/swarm/no_harm.h"

#include <stdio.h>
#include <stdlib.h>

#define SECOND INT64_C(1000000000)

static bool is_fault(enum sim_event_kind kind)
{
    static const bool faults[SIM_EVENTS] = {
#define BEGINS(kind, event, ...) [SIM_##event] = true,
#define ENDS(...)
#include "scenarios/format/faults.def"
        [SIM_DEAD] = true, [SIM_START_FAILED] = true};
    return faults[kind];
}

void harm_log_event(struct harm_log *log, const struct sim_world *world,
                    const struct sim_event *event)
{
    const bool happens[HARMS] = {[HARM_LOST_WRITES] =
                                     event->kind == SIM_SERVICE_CHANGED &&
                                     sim_world_stale_promotion(world) != CAU_NO_NODE,
                                 [HARM_LOST_QUORUM] = event->kind == SIM_QUORUM_LOST};
    log->faults += is_fault(event->kind);
    for (unsigned harm = 0; harm < HARMS; harm++) {
        if (happens[harm] && !log->first[harm].happened) {
            log->first[harm].happened = true;
            log->first[harm].faults_before = log->faults;
            log->first[harm].at = event->at;
        }
    }
}

/* ---- the run in which nobody acts ---- */

struct idle_run {
    struct harm_log log;
    uint32_t last_fault; /* its number, from 1 */
    bool halt;
};

static void on_idle_event(void *ctx, const struct sim_world *world, const struct sim_event *event)
{
    struct idle_run *run = ctx;
    harm_log_event(&run->log, world, event);
    run->halt = run->log.faults >= run->last_fault;
}

/* Returns whether the harm is a loss of quorum, or follows from one in a way that nobody can stop.
 * With the policy demote, all copies keep running, so one is promoted the moment that quorum is
 * back. */
static bool depends_on_quorum(const struct harm_log *log, enum harm harm,
                              const struct scenario *scenario)
{
    return harm == HARM_LOST_QUORUM ||
           (scenario->no_quorum_policy == NO_QUORUM_DEMOTE &&
            log->first[HARM_LOST_QUORUM].faults_before == log->first[harm].faults_before &&
            log->first[HARM_LOST_QUORUM].at < log->first[harm].at);
}

static bool happens_anyway(const struct harm_log *log, enum harm harm,
                           const struct sim_run_options *given)
{
    struct idle_run run = {.last_fault = log->first[harm].faults_before};
    const struct sim_watch watch = {.ctx = &run, .event = on_idle_event, .halt = &run.halt};
    struct sim_run_options options = *given;
    char *error = NULL;
    options.watch = &watch;
    options.quiet = true;
    struct sim_play *simulation = sim_play_begin(&options, &error);
    if (simulation == NULL) {
        fprintf(stderr, "the run without a coordinator does not start: %s\n", error);
        abort();
    }
    struct sim_world *world = sim_play_world(simulation);
    sim_play_on(simulation);
    /* Some faults are no event, such as a slow boot. The twin needs those before the harm too. */
    sim_world_stop_faults(world, log->first[harm].at);
    if (depends_on_quorum(log, harm, options.scenario)) {
        /* Nobody can know sooner that a vote is missing. */
        sim_play_until(simulation, sim_world_now(world) + options.scenario->detection);
    }
    sim_nsec end = log->first[harm].at + SIM_AFTERMATH;
    /* Moment by moment, so that a successor also ends before it has done anything. */
    for (sim_nsec at = sim_world_now(world); at <= end && !run.log.first[harm].happened;
         at = sim_world_next(world)) {
        sim_play_until(simulation, at);
        for (uint32_t i = 0; i < options.scenario->coordinator_count; i++) {
            sim_world_ended(world, i, true);
        }
    }
    if (!run.log.first[harm].happened) {
        sim_play_until(simulation, end); /* the end of an installation is no timer of the world */
    }
    sim_play_end(simulation, NULL);
    return run.log.first[harm].happened;
}

/* ---- the rule ---- */

/* Returns whether the scenario can have that harm without any fault, as its user has been warned:
 * a single node has no quorum while it restarts, and nobody waits for a replica that cannot be
 * measured, or whose guard is turned off [SPEC 5.5, 9.7, 9.16]. */
static bool is_accepted(const struct scenario *scenario, enum harm harm)
{
    if (harm == HARM_LOST_QUORUM) {
        return scenario->node_count == 1;
    }
    bool accepted = false;
    for (uint32_t i = 0; i < scenario->role_count; i++) {
        accepted |= scenario->roles[i].promotable && scenario->roles[i].unmeasured;
    }
    for (uint32_t i = 0; i < scenario->coordinator_count; i++) {
        const struct cau_policy *policy = &scenario->coordinators[i].options.policy;
        accepted |= policy->pause != CAU_PAUSE_AUTO || policy->recover_limit_ms == 0;
    }
    return accepted;
}

bool no_harm_check(const struct harm_log *log, const struct sim_run_options *options, char *finding,
                   size_t size)
{
    static const char *const names[HARMS] = {"an outdated replica is promoted", "quorum is lost"};
    bool applied = false;
    for (unsigned harm = 0; harm < HARMS; harm++) {
        if (log->first[harm].faults_before == 0 || is_accepted(options->scenario, harm)) {
            continue;
        }
        applied = true;
        if (!happens_anyway(log, harm, options)) {
            snprintf(finding, size, "at %lld s, S93: %s, which doing nothing would have avoided",
                     (long long)(log->first[harm].at / SECOND), names[harm]);
        }
    }
    return applied;
}
