/* See turns.h. Of n turns that were seen, a further one is longer than the k-th shortest with
 * probability 1 - k / (n + 1), whatever their distribution. */
#include "sim/run/turns.h"

#include "core/util/owned.h"
#include "core/util/pages.h"
#include "sim/run/run.h"
#include "sim/run/stage.h"
#include "sim/world/chance.h"

#include <math.h>
#include <stdlib.h>

#define RUNS_LEAST 99u
#define SEED       UINT64_C(0x7475726e73) /* its own: no run knows its own luck beforehand */

bool sim_turn_ends(struct sim_turn *turn, const struct cau_record *record)
{
    bool status = record->type == CAU_REC_NODE_STATUS;
    if (status && record->state != CAU_NODE_WAITING && !cau_final(record->state) &&
        record->why != CAU_WHY_CANARY) {
        if (!turn->under_way) {
            *turn = (struct sim_turn){.began = record->at, .under_way = true};
        }
        turn->worked |= record->state >= CAU_NODE_INSTALLING && record->state <= CAU_NODE_RESUMING;
        return false;
    }
    if (!turn->under_way || (!status && record->type != CAU_REC_NODE_RESULT)) {
        return false;
    }
    turn->under_way = false;
    return turn->worked;
}

struct sample {
    struct sim_turn turn;
    cau_msec length; /* of its first turn in the current run; 0: it had none */
};

struct lengths {
    cau_msec *list; /* one from each run in which the node had a turn */
    uint32_t count;
};

static void on_record(void *ctx, uint32_t coordinator, const struct cau_record *record)
{
    (void)coordinator;
    if (record->node == CAU_NO_NODE) {
        return;
    }
    struct sample *sample = (struct sample *)ctx + record->node;
    if (sample->length == 0 && sim_turn_ends(&sample->turn, record)) {
        sample->length = record->at - sample->turn.began;
    }
}

static void ignore(void *ctx, const struct sim_world *world, const struct sim_event *what)
{
    (void)ctx;
    (void)world;
    (void)what;
}

/* In shared memory, for sim_stage_call. */
struct rehearsal {
    struct sim_draw_log draws;
    struct sample samples[]; /* by node */
};

static void rehearse_once(void *options)
{
    struct sim_outcome outcome;
    CAU_OWNED char *why = NULL;
    sim_run(options, &outcome, &why); /* the run itself will say what is wrong */
    sim_outcome_done(&outcome);
}

/* The same cluster and policy, with one coordinator that nothing cuts short. Faults of a certain
 * moment are left out, since nobody knows them beforehand; those that come at a rate stay. */
static void rehearse(const struct scenario *scenario, uint32_t coordinator, enum engine_id engine,
                     uint32_t runs, struct lengths *ret)
{
    struct scenario plain = *scenario;
    struct scenario_coordinator one = scenario->coordinators[coordinator];
    one.node = CAU_NO_NODE;
    one.site = scenario->coordinators[0].site; /* equal policies share one estimate */
    one.start = 0;
    one.takeover = CAU_TAKEOVER_REFUSE;
    one.options.window_count = 0;
    one.options.policy.step = false;
    one.options.policy.stop_after_ms = one.options.policy.begin_until_ms = CAU_NEVER;
    plain.coordinators = &one;
    plain.coordinator_count = 1;
    plain.request_count = plain.fault_count = 0;
    plain.faults = xcalloc(scenario->fault_count, sizeof *plain.faults);
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        const struct scenario_fault *fault = &scenario->faults[i];
        if (fault->when.repeats && !fault->recorded &&
            !(scenario_fault_traits[fault->kind] & HITS_COORDINATOR)) {
            plain.faults[plain.fault_count++] = *fault;
        }
    }
    size_t size = plain.node_count * sizeof(struct sample);
    struct rehearsal *last = cau_pages_new_shared(sizeof *last + size);
    const struct sim_watch watch = {.ctx = last->samples, .event = ignore, .record = on_record};
    struct sim_run_options options = {.scenario = &plain,
                                      .seed = SEED,
                                      .engine = engine,
                                      .watch = &watch,
                                      .draws = &last->draws,
                                      .quiet = true};
    for (; options.run < runs; options.run++) {
        if (options.run == 0 || last->draws.unique ||
            last->draws.count > 0) { /* else all are equal */
            memset(last->samples, 0, size);
            sim_stage_call(engine, rehearse_once, &options);
        }
        for (uint32_t i = 0; i < plain.node_count; i++) {
            ret[i].list[ret[i].count] = last->samples[i].length;
            ret[i].count += last->samples[i].length > 0;
        }
    }
    cau_pages_free_shared(last, sizeof *last + size);
    free(plain.faults);
}

/* A node that never had a turn gets the longest of the others. */
static void estimate(const struct scenario *scenario, uint32_t coordinator, enum engine_id engine)
{
    double probability = scenario->coordinators[coordinator].options.window_probability;
    uint32_t runs = (uint32_t)fmax(RUNS_LEAST, ceil(2 / (1 - probability)));
    CAU_OWNED struct lengths *samples = xcalloc(scenario->node_count, sizeof *samples);
    cau_msec longest = 0;
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        samples[i].list = xcalloc(runs, sizeof *samples[i].list);
    }
    rehearse(scenario, coordinator, engine, runs, samples);
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        struct lengths *sample = &samples[i];
        uint32_t rank = (uint32_t)fmin(sample->count, ceil(probability * (sample->count + 1)));
        sim_sort_times(sample->list, sample->count);
        scenario->nodes[i].turn_ms = rank > 0 ? sample->list[rank - 1] : 0;
        longest = cau_msec_max(longest, scenario->nodes[i].turn_ms);
        free(sample->list);
    }
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        scenario->nodes[i].turn_ms = samples[i].count > 0 ? scenario->nodes[i].turn_ms : longest;
    }
}

void sim_turns_estimate(struct scenario_plan *plan, uint32_t coordinator, enum engine_id engine)
{
    const struct scenario *scenario = plan->scenario;
    if (!cau_options_need_estimate(&scenario->coordinators[coordinator].options)) {
        return;
    }
    const char *shared = NULL;
    bool needs_simgrid = engine == ENGINE_SIMGRID && scenario_contended(scenario, &shared);
    uint64_t key = plan->plan.policy_digest + needs_simgrid;
    if (scenario->nodes[0].turn_policy != key) {
        estimate(scenario, coordinator, needs_simgrid ? ENGINE_SIMGRID : ENGINE_HEAP);
    }
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        scenario->nodes[i].turn_policy = key;
        plan->nodes[i].turn_ms = scenario->nodes[i].turn_ms;
    }
}

void sim_turns_cache(const struct scenario *scenario, uint64_t seed, enum engine_id engine)
{
    struct scenario_plan plan;
    char *why = NULL;
    if (cau_options_need_estimate(&scenario->options) &&
        scenario_plan_init_quiet(&plan, scenario, 0, seed, &why) == 0) {
        sim_turns_estimate(&plan, 0, engine);
        scenario_plan_done(&plan);
    }
    free(why); /* the first run reports it */
}
