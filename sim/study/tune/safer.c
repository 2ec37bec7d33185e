/* Looks for a policy under which a bad update harms clearly fewer nodes, and which is as fast as
 * the present one.
 *
 * The candidates add automatic canaries and a lower limit on failed nodes to the present policy,
 * and to the recommended one, whose gain in speed can pay for a soak. Such a policy also stops more
 * runs whose updates are good. That is its price, which is reported and limited, but not ruled out.
 */
#include "core/util/owned.h"
#include "sim/study/tune/steps.h"

#include <math.h>

#define SAME_SPEED  1.02 /* the ratio of the durations */
#define FIRST_GAIN  0.8  /* the most harm that is worth offering, as a share of that without it */
#define NEXT_GAIN   0.9  /* the same for a policy with more changes than the best so far */
#define LEAST_NODES 0.25 /* that either gain must save */
#define ABORTS_MAX  0.05 /* the share of the runs that it may abort in addition */
#define TESTS_MAX   4u
#define MINUTE      60000.0 /* ms */

struct shortlist {
    uint32_t *list; /* trials, those with fewer changes first */
    uint32_t count;
};

/* The median counts too, because the objective is infinite if many runs are aborted. */
static bool is_as_fast(const struct tune *tune, uint32_t index, enum tune_phase phase)
{
    struct tune_sample sample = tune->trials[index].samples[phase];
    struct tune_sample present = tune->trials[0].samples[phase];
    return tune_ratio(sample, present, 0.5) <= SAME_SPEED &&
           (phase == TUNE_SEARCH || tune_ratio(sample, present, tune->quantile) <= SAME_SPEED);
}

/* Returns false if the candidate is too slow. */
static bool consider(struct tune *tune, struct shortlist *shortlist,
                     const struct tune_candidate *candidate, uint32_t parent)
{
    CAU_OWNED char *why = NULL;
    struct scenario *valid = tune_candidate_scenario(tune->space, candidate, &why);
    scenario_free(valid);
    if (why != NULL || !tune_may_continue(tune)) {
        return false;
    }
    uint32_t index = tune_add(tune, candidate, parent);
    if (!tune_may_continue(tune) || !is_as_fast(tune, index, TUNE_SEARCH)) {
        return false;
    }
    if (index != 0 && index != tune->best && tune_measure_harm(tune, index)) {
        *ARRAY_APPEND(shortlist->list, shortlist->count) = index;
    }
    return true;
}

static void add_canaries(struct tune *tune, struct shortlist *shortlist,
                         struct tune_candidate candidate, uint32_t parent)
{
    static const double soaks[] = {0, 5 * MINUTE, 10 * MINUTE, 20 * MINUTE, 40 * MINUTE};
    const struct tune_space *space = tune->space;
    if (!tune_candidate_set(space, &candidate, "canary", CAU_CANARY_AUTO) &&
        space->base->options.policy.canary == 0) {
        return;
    }
    for (size_t i = 0; i < ARRAY_SIZE(soaks); i++) {
        bool varies = tune_candidate_set(space, &candidate, "canary_soak", soaks[i]);
        if (!consider(tune, shortlist, &candidate, parent) || !varies) {
            return;
        }
    }
}

static void add_candidates(struct tune *tune, struct shortlist *shortlist, uint32_t parent)
{
    struct tune_candidate candidate = tune->trials[parent].candidate;
    add_canaries(tune, shortlist, candidate, parent);
    if (tune->space->base->options.policy.max_failed_nodes > 1 &&
        tune_candidate_set(tune->space, &candidate, "max_failed_nodes", 1)) {
        consider(tune, shortlist, &candidate, parent);
        add_canaries(tune, shortlist, candidate, parent);
    }
}

/* Returns the place in the list of the best trial, or its count if none gains enough. */
static uint32_t pick(const struct tune *tune, const struct shortlist *shortlist)
{
    const struct sim_harm *present = &tune->trials[0].harm;
    double harm = fmin(present->overall, tune->trials[tune->best].harm.overall), gain = FIRST_GAIN;
    uint32_t best = shortlist->count;
    for (uint32_t i = 0; i < shortlist->count; i++) {
        const struct sim_harm *own = &tune->trials[shortlist->list[i]].harm;
        CAU_OWNED char *quorum = sim_harm_describe_quorum(own, present);
        if (own->overall <= fmin(gain * harm, harm - LEAST_NODES) && quorum == NULL &&
            sim_harm_find_worse(own, present, 0) == BAD_KINDS) {
            best = i;
            harm = own->overall;
            gain = NEXT_GAIN;
        }
    }
    return best;
}

/* The other default limits are about runs that stop or leave nodes unpatched, which is the price.
 */
static bool is_about_outages(const struct tune_limit *limit)
{
    return limit->measure == MEASURES
               ? limit->requirement.event == CAMPAIGN_QUORUM_LOST ||
                     limit->requirement.event == CAMPAIGN_WRITES_LOST
               : limit->measure == MEASURE_SERVICE_LOST ||
                     limit->measure == MEASURE_NO_SPARE_VOTE ||
                     limit->measure == MEASURE_DOWNTIME || limit->measure == MEASURE_TOTAL_DOWNTIME;
}

static bool passes_test(struct tune *tune, uint32_t index)
{
    if (!tune_simulate(tune, index, TUNE_TEST, tune->test_runs) ||
        !is_as_fast(tune, index, TUNE_TEST)) {
        return false;
    }
    const struct tune_limit aborted = {.measure = MEASURE_ABORTED};
    struct tune_sample sample = tune->trials[index].samples[TUNE_TEST];
    struct tune_sample present = tune->trials[0].samples[TUNE_TEST];
    bool passes = tune_excess(&aborted, sample, present, 1).value <= ABORTS_MAX;
    for (uint32_t i = 0; passes && i < tune->limits.count; i++) {
        const struct tune_limit *limit = &tune->limits.list[i];
        bool binding = i < tune->limits.given_count || is_about_outages(limit);
        passes = !binding || tune_verdict(limit, sample, present) != SIM_FAIL;
    }
    cau_replace(&tune->trials[index].rejected, NULL); /* if the search for speed has tried it */
    return passes && tune_check_faults(tune, index, TUNE_THOROUGH) &&
           tune_check_faults(tune, index, TUNE_RETIMED) &&
           tune_check_requirements(tune, index, false) && tune_check_change(tune, index, false);
}

void tune_find_safer(struct tune *tune)
{
    struct shortlist shortlist = {0};
    /* "The same speed" means nothing for a policy that aborts too many runs. */
    bool finishes =
        isfinite(tune_duration(tune->trials[tune->best].samples[TUNE_TEST], tune->quantile).value);
    if (!tune_may_continue(tune) || isnan(tune->trials[0].harm.overall) || !finishes) {
        return;
    }
    add_candidates(tune, &shortlist, 0);
    if (tune->best != 0) {
        add_candidates(tune, &shortlist, tune->best);
    }
    for (uint32_t tests = 0; tests < TESTS_MAX && tune->safer == 0; tests++) {
        uint32_t best = pick(tune, &shortlist);
        if (best == shortlist.count || !tune_may_continue(tune)) {
            break;
        }
        tune->safer = passes_test(tune, shortlist.list[best]) ? shortlist.list[best] : 0;
        shortlist.list[best] = 0; /* the present policy, which gains nothing */
    }
    free(shortlist.list);
}
