/* See split.h. Depth first: at a level all copies but one are followed to their ends, one after the
 * other, before the original goes on as the last of them; so no more runs than levels are alive at
 * once. */
#include "sim/study/split.h"

#include "sim/study/meter/measure.h"

static const char *const ladders[] = {
    [SIM_LADDER_VOTES] = "votes", [SIM_LADDER_FAILURES] = "failures"};
const struct cau_words sim_ladder_words = {"levels", ladders, SIM_LADDERS};

enum sim_ladder sim_ladder_to(const struct sim_requirement *what)
{
    static const uint8_t to[CAMPAIGN_EVENTS + 1] = {
        [CAMPAIGN_FAILED] = SIM_LADDER_FAILURES,
        [CAMPAIGN_PARTIALLY_FAILED] = SIM_LADDER_FAILURES,
        [CAMPAIGN_CANCELED] = SIM_LADDER_FAILURES,
        [CAMPAIGN_REFUSED] = SIM_LADDER_VOTES,
        [CAMPAIGN_NODE_FAILED] = SIM_LADDER_FAILURES,
        [CAMPAIGN_QUORUM_LOST] = SIM_LADDER_VOTES,
        [CAMPAIGN_LEFT_SUSPENDED] = SIM_LADDER_FAILURES,
        [CAMPAIGN_NOT_ENDED] = SIM_LADDER_VOTES,
        [CAMPAIGN_WRITES_LOST] = SIM_LADDER_VOTES,
        [CAMPAIGN_EVENTS] = SIM_LADDER_FAILURES, /* longer than a limit */
    };
    return (enum sim_ladder)to[what->event];
}

/* How high a run has come. */
struct climb {
    struct sim_watch watch;
    const struct sim_split_options *options;
    const struct sim_meter *meter; /* of its run */
    uint32_t votes;                /* at the beginning */
    uint32_t failures;
    uint32_t high, split; /* the highest level so far; and up to which it was split */
    bool seen, halt;
    bool hit; /* what was to happen has happened */
};

static void reach(struct climb *climb, uint32_t level)
{
    level = level < SIM_LEVELS ? level : SIM_LEVELS - 1;
    for (; climb->high < level; climb->high++) {
        climb->halt |= climb->options->factors[climb->high + 1] > 1;
    }
}

static void on_event(void *ctx, const struct sim_world *world, const struct sim_event *what)
{
    struct climb *climb = ctx;
    struct sim_best best;
    if (climb->options->what->event == CAMPAIGN_QUORUM_LOST && climb->meter->quorum.losses > 0) {
        climb->hit = climb->halt = true;
    }
    if (climb->options->ladder != SIM_LADDER_VOTES ||
        (climb->seen && what->kind != SIM_MEMBERSHIP)) {
        return;
    }
    sim_world_best(world, &best);
    if (!climb->seen) {
        climb->votes = best.total;
        climb->seen = true;
    } else if (best.total < climb->votes) {
        reach(climb, climb->votes - best.total);
    }
}

static void on_record(void *ctx, uint32_t coordinator, const struct cau_record *record)
{
    struct climb *climb = ctx;
    (void)coordinator;
    if (climb->options->ladder == SIM_LADDER_FAILURES && record->type == CAU_REC_NODE_RESULT &&
        record->status != CAU_STATUS_SUCCEEDED && record->status != CAU_STATUS_CANCELED) {
        reach(climb, ++climb->failures);
    }
}

static struct climb *ready(struct climb *climb)
{
    climb->watch = (struct sim_watch){
        .ctx = climb, .event = on_event, .record = on_record, .halt = &climb->halt};
    climb->halt = false;
    return climb;
}

/* Notes the levels it has come to since it was split last; how many it has to be now. */
static uint32_t count_levels(struct climb *climb, struct sim_split *ret)
{
    uint32_t many = 1;
    for (; climb->split < climb->high; climb->split++) {
        uint32_t level = climb->split + 1;
        ret->reached[level] += many;
        many *= climb->options->factors[level];
        many = many < SIM_SPLIT_MOST ? many : SIM_SPLIT_MOST;
    }
    return many;
}

/* Follows a run to its end, or until the event has happened. */
static void follow(struct sim_measurement *run, struct climb *climb, double weight,
                   struct sim_split *ret)
{
    uint64_t before = sim_play_turns(run->play);
    ret->copies++;
    climb->meter = &run->meter;
    while (!sim_play_on(run->play) && !climb->hit) {
        uint32_t many = count_levels(climb, ret);
        climb->halt = false;
        weight /= many;
        for (uint32_t i = 1; i < many; i++) {
            struct climb other = *climb;
            SIM_MEASUREMENT copy;
            sim_measure_copy(&copy, run, &ready(&other)->watch);
            sim_world_branch(sim_play_world(copy.play), climb->high, i);
            follow(&copy, &other, weight, ret);
        }
    }
    count_levels(climb, ret);
    ret->turns += sim_play_turns(run->play) - before;
    if (!climb->hit) {
        sim_measure_finish(run, 0);
    }
    if (climb->hit || sim_requirement_happened(climb->options->what, &run->result)) {
        ret->weight += weight;
        ret->hits++;
    }
}

bool sim_split_root(const struct sim_split_options *options, struct sim_split *ret,
                    char **reterr_why)
{
    SIM_MEASUREMENT run;
    struct climb climb = {.options = options, .meter = &run.meter};
    const struct sim_run_options how = {.scenario = options->scenario,
                                        .seed = options->seed,
                                        .run = options->run,
                                        .engine = ENGINE_HEAP,
                                        .watch = &ready(&climb)->watch,
                                        .quiet = true};
    *ret = (struct sim_split){0};
    if (!sim_measure_begin(&run, how, SIM_WITHOUT_COSTS | SIM_WITHOUT_CHECKER, reterr_why)) {
        return false;
    }
    follow(&run, &climb, 1, ret);
    return true;
}
