/* The reference for the judge of advice: plain random runs, counted from the world's own events.
 *
 *     plain_runs SCENARIO SEED BATCHES RUNS
 *
 * Prints a line of JSON for each batch of RUNS runs, with the sums of their figures. It examines
 * the meter and the estimators of sim/study, so it must use none of them, nor sim_play_finish. The
 * scenario must have one coordinator, which starts at once, and no excluded nodes. */
#include "core/util/owned.h"
#include "sim/run/bad_update.h"
#include "sim/run/run.h"

#include <assert.h>
#include <stdio.h>
#include <sys/param.h>

#define SECOND       1e9
#define HOUR         (INT64_C(3600) * 1000000000)
#define DAY          (86400 * SECOND)
#define LONG_OUTAGE  (300 * SECOND)
#define NODES_MAX    16
#define SERVICES_MAX 16

/* Times are in seconds. `downtime` and `total_downtime` cover only the runs that leave no service
 * down, and `duration` only those that finish. */
#define SUMS(X)                                                                                    \
    X(runs)                                                                                        \
    X(bad_runs)                                                                                    \
    X(recovered_runs)                                                                              \
    X(finished_runs)                                                                               \
    X(aborted_runs)                                                                                \
    X(failed_runs)                                                                                 \
    X(writes_lost)                                                                                 \
    X(quorum_lost)                                                                                 \
    X(left_down)                                                                                   \
    X(long_outage)                                                                                 \
    X(lost)                                                                                        \
    X(harmed)                                                                                      \
    X(unpatched)                                                                                   \
    X(no_spare_vote)                                                                               \
    X(no_spare_copy)                                                                               \
    X(downtime)                                                                                    \
    X(total_downtime)                                                                              \
    X(days_unpatched)                                                                              \
    X(duration)

struct sums {
#define FIELD(name) double name;
    SUMS(FIELD)
};

/* Adds up the time during which a condition holds. */
struct stopwatch {
    sim_nsec total, since;
    bool running;
};

struct observer {
    const struct scenario *scenario;
    struct sim_bad_update bad;
    sim_nsec began, ended; /* SIM_NEVER: not yet */
    bool quorum_lost;
    struct stopwatch no_spare_vote;
    struct observed_node {
        cau_msec succeeded_at;
        bool succeeded, tried, harmed;
    } nodes[NODES_MAX];
    struct observed_service {
        struct stopwatch down, last_copy;
        bool was_up, had_spare;
    } services[SERVICES_MAX];
};

static sim_nsec read_stopwatch(const struct stopwatch *watch, sim_nsec now)
{
    return watch->total + (watch->running ? now - watch->since : 0);
}

static void set_stopwatch(struct stopwatch *watch, bool running, sim_nsec now)
{
    *watch = (struct stopwatch){read_stopwatch(watch, now), now, running};
}

/* Time at risk counts only during the run, and downtime also after it. */
static void poll_service(struct observer *observer, const struct sim_world *world, uint32_t index)
{
    struct observed_service *service = &observer->services[index];
    struct sim_service_truth state;
    sim_nsec now = sim_world_now(world);
    if (!observer->scenario->services[index].guarded) {
        return;
    }
    sim_world_service(world, index, &state);
    service->was_up |= state.available;
    service->had_spare |= state.spare;
    set_stopwatch(&service->down, service->was_up && !state.available, now);
    set_stopwatch(&service->last_copy,
                  observer->ended == SIM_NEVER && state.available && !state.spare, now);
}

static void poll_votes(struct observer *observer, const struct sim_world *world)
{
    struct sim_best best;
    sim_world_best(world, &best);
    observer->quorum_lost |= !best.quorate;
    set_stopwatch(&observer->no_spare_vote,
                  observer->ended == SIM_NEVER && best.quorate && best.total <= best.needed,
                  sim_world_now(world));
}

static void on_event(void *ctx, const struct sim_world *world, const struct sim_event *event)
{
    struct observer *observer = ctx;
    bool starts = event->kind == SIM_COORDINATOR_STARTED;
    bool ends = event->kind == SIM_COORDINATOR_ENDED;
    observer->began = starts ? event->at : observer->began;
    observer->ended = ends ? event->at : observer->ended;
    if (observer->began == SIM_NEVER) {
        return;
    }
    if (starts || ends) {
        for (uint32_t i = 0; i < observer->scenario->service_count; i++) {
            poll_service(observer, world, i);
        }
    }
    if (starts || ends || event->kind == SIM_MEMBERSHIP || event->kind == SIM_QUORUM_LOST ||
        event->kind == SIM_QUORUM_BACK) {
        poll_votes(observer, world);
    } else if (event->kind == SIM_SERVICE_CHANGED) {
        poll_service(observer, world, event->value);
    } else if (event->kind == SIM_SUSPENDED) {
        observer->nodes[event->node].tried = true;
    } else if (event->kind == SIM_INSTALLING) {
        observer->nodes[event->node].tried = true;
        observer->nodes[event->node].harmed |=
            observer->bad.kind != BAD_KINDS && event->value == observer->bad.update &&
            !scenario_update_spares(&observer->scenario->updates[event->value], event->node);
    }
}

static void on_record(void *ctx, uint32_t coordinator, const struct cau_record *record)
{
    struct observer *observer = ctx;
    (void)coordinator;
    if (record->type == CAU_REC_NODE_RESULT) {
        observer->nodes[record->node].succeeded = record->status == CAU_STATUS_SUCCEEDED;
        observer->nodes[record->node].succeeded_at = record->at;
    }
}

/* Lets time pass until an hour after the run, or after the last crash that its update causes.
 * Returns that time. */
static sim_nsec wait_for_harm(struct sim_play *play, sim_nsec ended)
{
    struct sim_world *world = sim_play_world(play);
    sim_nsec horizon = 0;
    sim_world_stop_faults(world, 0);
    while (horizon < MAX(ended, sim_world_last_crash(world)) + HOUR) {
        horizon = MAX(ended, sim_world_last_crash(world)) + HOUR;
        sim_play_until(play, horizon);
    }
    return horizon;
}

static void add_nodes(struct sums *sums, const struct observer *observer,
                      const struct sim_world *world)
{
    const struct scenario *scenario = observer->scenario;
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        const struct observed_node *node = &observer->nodes[i];
        struct sim_node_truth state;
        sim_world_node(world, i, &state);
        bool killed = sim_world_is_killed(world, i);
        sim_nsec updated = node->succeeded && !node->harmed
                               ? (node->succeeded_at - scenario->start_ms) * 1000000
                               : observer->ended + scenario->repeat_after;
        sums->lost += killed || state.standby == CAU_STANDBY_OURS;
        sums->harmed += node->harmed;
        sums->unpatched += killed || !node->succeeded;
        sums->days_unpatched += (double)(updated - observer->began) / DAY / scenario->node_count;
    }
}

static void add_services(struct sums *sums, const struct observer *observer, sim_nsec horizon)
{
    sim_nsec worst = 0, total = 0, last_copy = 0;
    bool left_down = false;
    for (uint32_t i = 0; i < observer->scenario->service_count; i++) {
        const struct observed_service *service = &observer->services[i];
        sim_nsec down = read_stopwatch(&service->down, horizon);
        worst = MAX(worst, down);
        total += down;
        left_down |= service->down.running;
        last_copy = MAX(last_copy, service->had_spare ? service->last_copy.total : 0);
    }
    sums->left_down += left_down;
    sums->long_outage += left_down || (double)worst > LONG_OUTAGE;
    sums->no_spare_copy += (double)last_copy / SECOND;
    if (!left_down) {
        sums->recovered_runs++;
        sums->downtime += (double)worst / SECOND;
        sums->total_downtime += (double)total / SECOND;
    }
}

/* A run that failed has finished if it left no work: it tried every node and only too many of them
 * failed, or every node succeeded. */
static bool has_finished(const struct observer *observer, const struct cau_status_run *status)
{
    bool over_limit = status->why == CAU_WHY_MAX_FAILED_NODES_EXCEEDED ||
                      status->why == CAU_WHY_MAX_LOST_NODES_EXCEEDED;
    if (status->status != CAU_STATUS_FAILED) {
        return status->status != CAU_STATUS_CANCELED;
    }
    for (uint32_t i = 0; i < observer->scenario->node_count; i++) {
        if (!observer->nodes[i].succeeded && !(over_limit && observer->nodes[i].tried)) {
            return false;
        }
    }
    return true;
}

static void add_run(struct sums *sums, const struct scenario *scenario, uint64_t seed, uint64_t run)
{
    struct sim_drawn drawn = {0};
    struct observer observer = {.began = SIM_NEVER, .ended = SIM_NEVER};
    const struct sim_watch watch = {.ctx = &observer, .event = on_event, .record = on_record};
    observer.scenario = sim_draw_bad_update(&drawn, scenario, seed, run);
    observer.bad = drawn.bad;
    const struct sim_run_options options = {.scenario = observer.scenario,
                                            .seed = seed,
                                            .run = run,
                                            .engine = ENGINE_HEAP,
                                            .watch = &watch,
                                            .quiet = true};
    CAU_OWNED char *why = NULL;
    struct sim_play *play = sim_play_begin(&options, &why);
    if (play == NULL || !sim_play_on(play) || observer.ended == SIM_NEVER) {
        fprintf(stderr, "run %ju: %s\n", (uintmax_t)run, why != NULL ? why : "it does not end");
        exit(1);
    }
    add_services(sums, &observer, wait_for_harm(play, observer.ended));
    add_nodes(sums, &observer, sim_play_world(play));
    sums->writes_lost += sim_world_stale_promotion(sim_play_world(play)) != CAU_NO_NODE;

    struct sim_outcome outcome;
    sim_play_end(play, &outcome);
    const struct cau_status_run *status = &outcome.coordinators[0].status;
    bool finished = has_finished(&observer, status);
    sums->runs++;
    sums->bad_runs += drawn.bad.kind != BAD_KINDS;
    sums->finished_runs += finished;
    sums->aborted_runs += !finished;
    sums->failed_runs += status->touched && status->status == CAU_STATUS_FAILED;
    sums->quorum_lost += observer.quorum_lost;
    sums->no_spare_vote += (double)observer.no_spare_vote.total / SECOND;
    sums->duration += finished ? (double)(observer.ended - observer.began) / SECOND : 0;
    sim_outcome_done(&outcome);
    sim_drawn_clear(&drawn);
}

static void print_sums(const struct sums *sums)
{
    const char *separator = "{";
#define PRINT(name)                                                                                \
    printf("%s\"" #name "\": %.10g", separator, sums->name);                                       \
    separator = ", ";
    SUMS(PRINT)
    puts("}");
}

int main(int argc, char **argv)
{
    if (argc != 5) {
        fputs("usage: plain_runs SCENARIO SEED BATCHES RUNS\n", stderr);
        return 64;
    }
    CAU_OWNED char *why = NULL;
    struct scenario *scenario = scenario_read_file(argv[1], NULL, &why);
    if (scenario == NULL) {
        fprintf(stderr, "%s\n", why);
        return 65;
    }
    assert(scenario->node_count <= NODES_MAX && scenario->service_count <= SERVICES_MAX);
    assert(scenario->coordinator_count == 1);
    uint64_t seed = strtoull(argv[2], NULL, 10), batches = strtoull(argv[3], NULL, 10);
    uint64_t runs = strtoull(argv[4], NULL, 10);
    for (uint64_t batch = 0; batch < batches; batch++) {
        struct sums sums = {0};
        for (uint64_t i = 0; i < runs; i++) {
            add_run(&sums, scenario, seed, batch * runs + i);
        }
        print_sums(&sums);
    }
    scenario_free(scenario);
    return 0;
}
