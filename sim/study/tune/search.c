/* See search.h.
 *
 * Candidates are spread over the space, and each challenges the best one so far. Its runs double as
 * long as it is faster and breaks no limit, so most runs go to the few that may win. Neighbours of
 * the winner challenge it in turn. A winner has also had luck, so it must pass a test on other
 * runs; if it fails, the contest is repeated without it, on the runs that are already there. */
#include "sim/study/tune/search.h"

#include "core/util/owned.h"
#include "sim/study/shared_runs.h"
#include "sim/study/tune/change.h"
#include "sim/study/tune/steps.h"

#include <float.h>
#include <gsl/gsl_qrng.h>
#include <inttypes.h>
#include <math.h>
#include <sys/param.h>

#define FIRST_RUNS   32u
#define CHART_POINTS 12u
#define TASK_RUNS    64u
#define TESTS_MAX    8u   /* with many more, some candidate would pass by luck */
#define BACK_OFF     0.04 /* of the duration, for each test that has failed */
/* The number of the first run of the search. The held-out runs count from 0, as those of `policy
 * check` do, which then need not be simulated. */
#define SEARCH_FIRST (UINT64_C(1) << 40)

/* For the estimate of the work: how many policies usually get all runs in a contest, while the
 * winner is simplified, and while a safer policy is sought. */
#define CONTENDERS 18u
#define SIMPLER    6u
#define SAFER      2u

/* ---- progress ---- */

static void count_runs(struct tune *tune, uint64_t runs)
{
    tune->done += runs;
    if (tune->done >= tune->stage_end) { /* the stage takes longer than expected */
        tune->stage_end = tune->done + tune->done / 4;
    }
    if (tune->countdown != NULL) {
        sim_countdown_update(tune->countdown, tune->done, tune->stage_end + tune->later);
    }
}

static void count_placements(void *ctx, uint64_t runs)
{
    count_runs(ctx, runs);
}

static void begin_stage(struct tune *tune, uint64_t runs, uint64_t later)
{
    tune->stage_end = tune->done + runs;
    tune->later = later;
}

/* The runs that a contender needs before its final test, and those of that test. */
static uint64_t estimate_challenge(const struct tune *tune)
{
    return tune->runs + SIM_HARM_RUNS + tune_faults_estimate(&tune->faults, TUNE_QUICK);
}

static uint64_t estimate_test(const struct tune *tune)
{
    return tune->test_runs + tune_faults_estimate(&tune->faults, TUNE_THOROUGH) +
           tune_faults_estimate(&tune->faults, TUNE_RETIMED);
}

/* ---- runs ---- */

/* Each cell is a trial. All of them have the same number of runs so far. */
struct sampler {
    struct tune *tune;
    struct tune_trial *trials;
    uint32_t count, begun; /* of the trials */
    enum tune_phase phase;
    uint32_t handed_out, runs;
};

static bool next_task(void *ctx, struct sim_task *ret)
{
    struct sampler *sampler = ctx;
    if (sampler->count == 1) {
        return sim_task_cut(ret, TASK_RUNS, &sampler->handed_out, sampler->runs);
    }
    *ret = (struct sim_task){.cell = sampler->begun,
                             .first = sampler->handed_out,
                             .count = sampler->runs - sampler->handed_out};
    sampler->begun += sampler->begun < sampler->count;
    return ret->cell < sampler->count;
}

static bool open_cell(void *ctx, uint32_t cell, struct sim_cell *ret, char **reterr_why)
{
    const struct sampler *sampler = ctx;
    ret->scenario =
        tune_candidate_scenario(sampler->tune->space, &sampler->trials[cell].candidate, reterr_why);
    ret->first = sampler->phase == TUNE_SEARCH ? SEARCH_FIRST : 0;
    if (ret->scenario != NULL && sampler->phase >= TUNE_SCALED) {
        scenario_scale_rates(ret->scenario, sim_rate_scales[sampler->phase - TUNE_SCALED].factor);
    }
    return ret->scenario != NULL;
}

static char *describe_defect(const struct sampler *sampler, uint32_t cell, uint64_t run,
                             const char *what)
{
    CAU_AT_END(sim_over_done) struct sim_over over = {0};
    CAU_TEXT(command);
    struct sim_again again = sampler->tune->again;
    tune_candidate_settings(sampler->tune->space, &sampler->trials[cell].candidate, &over);
    again.scenario = again.scenario != NULL ? again.scenario : "CAPTURED.json";
    again.settings = over.settings;
    again.setting_count = over.count;
    again.run = run + (sampler->phase == TUNE_SEARCH ? SEARCH_FIRST : 0);
    sim_again_say(&command, &again);
    return xasprintf("a run %s, which is a bug in Caucus; `%s` shows it", what, command.data);
}

static bool store_row(void *ctx, uint32_t cell, uint64_t run, const struct result *result,
                      char **reterr_why)
{
    const struct sampler *sampler = ctx;
    if (result == NULL || result->of[RESULT_VIOLATIONS] > 0) {
        *reterr_why =
            describe_defect(sampler, cell, run, result == NULL ? "crashed" : "broke an invariant");
        sampler->tune->rc = SIM_ESTIMATE_DEFECT;
        return false;
    }
    count_runs(sampler->tune, 1);
    return tune_sample_store(&sampler->trials[cell].samples[sampler->phase], (uint32_t)run, result,
                             reterr_why);
}

bool tune_may_continue(struct tune *tune)
{
    tune->rc = tune->rc == 0 && tune->stop != NULL && *tune->stop != 0 ? 1 : tune->rc;
    return tune->rc == 0;
}

/* Makes the missing runs of the trials from `first` up to, but not including, `end`. They must
 * lack the same runs. */
static bool simulate_trials(struct tune *tune, uint32_t first, uint32_t end, enum tune_phase phase,
                            uint32_t runs)
{
    if (!tune_may_continue(tune) || first == end ||
        tune->trials[first].samples[phase].runs >= runs) {
        return tune->rc == 0;
    }
    struct sampler sampler = {.tune = tune,
                              .trials = &tune->trials[first],
                              .count = end - first,
                              .phase = phase,
                              .handed_out = tune->trials[first].samples[phase].runs,
                              .runs = runs};
    const struct sim_sample how = {.ctx = &sampler,
                                   .engine = tune->again.engine,
                                   .seed = tune->again.seed,
                                   .requirements = tune->limits.given,
                                   .requirement_count = tune->limits.given_count,
                                   .jobs = tune->jobs,
                                   .stop = tune->stop,
                                   .next = next_task,
                                   .open = open_cell,
                                   .shared_cells = sampler.count == 1,
                                   .took = store_row};
    for (uint32_t i = first; i < end; i++) {
        if (!tune_sample_grow(&tune->trials[i].samples[phase], runs,
                              MAX(tune->runs, tune->test_runs), &tune->file, &tune->why)) {
            tune->rc = -EIO;
            return false;
        }
    }
    int rc = sim_sample_run(&how, &tune->why);
    tune->rc = tune->rc != 0 ? tune->rc : rc;
    return tune->rc == 0;
}

bool tune_simulate(struct tune *tune, uint32_t index, enum tune_phase phase, uint32_t runs)
{
    return simulate_trials(tune, index, index + 1, phase, runs);
}

static struct tune_sample sample_of(const struct tune *tune, uint32_t index)
{
    return tune->trials[index].samples[TUNE_SEARCH];
}

/* As tune_add, but a new trial has no runs yet. */
static uint32_t add_trial(struct tune *tune, const struct tune_candidate *candidate,
                          uint32_t parent)
{
    for (uint32_t i = 0; i < tune->count; i++) {
        bool same = true;
        for (uint32_t k = 0; k < TUNE_KNOBS_MAX; k++) {
            double a = tune->trials[i].candidate.values[k], b = candidate->values[k];
            same = same && isnan(a) == isnan(b) && !islessgreater(a, b);
        }
        if (same) {
            return i;
        }
    }
    tune->trials = array_grow(tune->trials, tune->count, sizeof *tune->trials);
    tune->trials[tune->count] = (struct tune_trial){.candidate = *candidate, .parent = parent};
    return tune->count++;
}

uint32_t tune_add(struct tune *tune, const struct tune_candidate *candidate, uint32_t parent)
{
    uint32_t known = tune->count, index = add_trial(tune, candidate, parent);
    simulate_trials(tune, known, tune->count, TUNE_SEARCH, FIRST_RUNS);
    return index;
}

/* ---- judging one candidate ---- */

/* Rejects it for the first limit that fails; in the final round, also for one that is in doubt. */
static const struct tune_limit *check_limits(struct tune *tune, uint32_t index,
                                             enum tune_phase phase, struct tune_sample sample)
{
    struct tune_sample present = tune_first(tune->trials[0].samples[phase], sample.runs);
    for (uint32_t i = 0; i < tune->limits.count; i++) {
        const struct tune_limit *limit = &tune->limits.list[i];
        enum sim_verdict verdict = tune_verdict(limit, sample, present);
        bool in_doubt = phase == TUNE_TEST ? verdict != SIM_PASS
                                           : sample.runs == tune->runs &&
                                                 !tune_is_promising(limit, sample, present);
        if (verdict == SIM_FAIL || in_doubt) {
            char a[MEASURE_TEXT_MAX], b[MEASURE_TEXT_MAX];
            enum measure unit = limit->measure < MEASURES ? limit->measure : MEASURE_QUORUM_LOST;
            tune->trials[index].rejected = xasprintf(
                "%s the limit %s%s (%s against %s now, in %" PRIu32 " %sruns%s)",
                verdict == SIM_FAIL ? "it fails" : "the result is inconclusive for",
                limit->measure < MEASURES ? "on " : "", limit->requirement.text,
                measure_format(unit, tune_mean(limit, sample), a),
                measure_format(unit, tune_mean(limit, present), b), sample.runs,
                phase == TUNE_TEST ? "held-out " : "",
                phase == TUNE_TEST && verdict != SIM_FAIL ? "; a larger --held-out may decide it"
                                                          : "");
            return limit;
        }
    }
    return NULL;
}

bool tune_check_faults(struct tune *tune, uint32_t index, enum tune_check check)
{
    struct tune_trial *trial = &tune->trials[index];
    struct scenario *scenario =
        tune_candidate_scenario(tune->space, &trial->candidate, &trial->rejected);
    const struct sim_estimate_options options = {
        .scenario = scenario, .jobs = tune->jobs, .stop = tune->stop};
    if (scenario != NULL && tune_may_continue(tune)) {
        tune->rc = tune_faults_check(&tune->faults, &options, check, &trial->rejected, &tune->why);
    }
    scenario_free(scenario);
    trial->screened = true;
    trial->by_fault = trial->rejected != NULL;
    return trial->rejected == NULL && tune->rc == 0;
}

/* With `screens`, a candidate that a few runs rule out is rejected, and not measured. */
static bool measure_harm(struct tune *tune, uint32_t index, bool screens)
{
    struct tune_trial *trial = &tune->trials[index];
    struct scenario *scenario = tune_candidate_scenario(tune->space, &trial->candidate, &tune->why);
    const struct sim_estimate_options options = {.scenario = scenario,
                                                 .engine = tune->again.engine,
                                                 .seed = tune->again.seed,
                                                 .jobs = tune->jobs,
                                                 .stop = tune->stop};
    if (scenario == NULL) {
        tune->rc = -EINVAL;
        return false;
    }
    if (screens) {
        bool past_canaries = false; /* then no canary can help */
        trial->rejected =
            sim_harm_screen(&options, &tune->trials[0].harm, tune->max_harmed, &past_canaries);
        trial->by_harm = trial->rejected != NULL && !past_canaries;
    }
    if (!screens || trial->rejected == NULL) {
        trial->harm = sim_harm_measure(&options);
    }
    scenario_free(scenario);
    count_runs(tune, SIM_HARM_RUNS);
    return true;
}

bool tune_measure_harm(struct tune *tune, uint32_t index)
{
    return measure_harm(tune, index, false);
}

/* Rejects it if a bad update does more harm than with the present policy. */
static bool check_harm(struct tune *tune, uint32_t index)
{
    struct tune_trial *trial = &tune->trials[index];
    trial->harm_checked = true;
    if (!measure_harm(tune, index, true)) {
        return false;
    }
    if (trial->rejected == NULL) {
        const struct sim_harm *present = &tune->trials[0].harm;
        trial->rejected = sim_harm_describe_worse(&trial->harm, present, tune->max_harmed);
        if (trial->rejected == NULL && tune->max_harmed == 0) {
            trial->rejected = sim_harm_describe_quorum(&trial->harm, present);
        }
        trial->by_harm = trial->rejected != NULL;
    }
    trial->by_fault = trial->rejected != NULL;
    return trial->rejected == NULL;
}

/* Judges the requirements, by the held-out runs and all single faults, or only by a `quick` search.
 */
static void assess(struct tune *tune, uint32_t index, bool quick)
{
    struct tune_trial *trial = &tune->trials[index];
    struct scenario *scenario = tune_candidate_scenario(tune->space, &trial->candidate, &tune->why);
    CAU_AT_END(sim_over_done) struct sim_over over = {0};
    struct sim_again again = tune->again;
    tune_candidate_settings(tune->space, &trial->candidate, &over);
    again.settings = over.settings;
    again.setting_count = over.count;
    const struct sim_estimate_options options = {.scenario = scenario,
                                                 .engine = tune->again.engine,
                                                 .again = again,
                                                 .requirements = tune->required->sampled,
                                                 .requirement_count = tune->required->sampled_count,
                                                 .subject = tune->subject,
                                                 .runs_flag = "--held-out",
                                                 .stop = tune->stop,
                                                 .seed = tune->again.seed,
                                                 .runs = tune->test_runs,
                                                 .jobs = tune->jobs};
    sim_assessment_clear(&trial->assessment);
    tune->rc = scenario == NULL ? -EINVAL
                                : sim_assess_worst(&trial->assessment, &options, tune->required,
                                                   quick, &tune->why);
    trial->by_fault = index != 0 && trial->assessment.verdict == SIM_FAIL;
    if (tune->rc == 0 && !quick && options.requirement_count > 0) {
        CAU_AT_END(sim_estimate_done) struct sim_estimate estimate;
        tune->rc = sim_estimate_make(&estimate, &options, &tune->why);
        if (tune->rc == 0) {
            tune->rc = sim_assess_sample(&trial->assessment, &options, &estimate, &tune->why);
        }
    }
    tune->rc = tune->stop != NULL && *tune->stop != 0 ? 1 : tune->rc;
    scenario_free(scenario);
}

bool tune_check_requirements(struct tune *tune, uint32_t index, bool quick)
{
    struct tune_trial *trial = &tune->trials[index];
    assess(tune, index, quick);
    for (uint32_t i = 0; i < tune->required->count; i++) {
        const struct sim_judgement *judgement = &trial->assessment.judgements[i];
        if (judgement->verdict == SIM_FAIL || (!quick && judgement->verdict != SIM_PASS)) {
            CAU_TEXT(reason);
            sim_judgement_append_reason(&reason, judgement);
            trial->rejected = xasprintf(
                "%s the requirement %s (%s)",
                judgement->verdict == SIM_FAIL ? "it fails" : "the result is inconclusive for",
                tune->required->texts[i], reason.data);
            return false;
        }
    }
    return tune->rc == 0;
}

bool tune_check_change(struct tune *tune, uint32_t index, bool may_lose)
{
    struct tune_trial *trial = &tune->trials[index];
    struct scenario *scenario = tune_candidate_scenario(tune->space, &trial->candidate, &tune->why);
    const struct sim_estimate_options options = {.scenario = scenario,
                                                 .engine = tune->again.engine,
                                                 .seed = tune->again.seed,
                                                 .jobs = tune->jobs,
                                                 .stop = tune->stop};
    cau_replace(&trial->loss, NULL);
    tune->rc = scenario == NULL ? -EINVAL
                                : tune_change_find_loss(&options, tune->space->base, !may_lose,
                                                        &trial->loss, &tune->why);
    scenario_free(scenario);
    if (trial->loss != NULL && !may_lose) {
        cau_replace(&trial->rejected, xstrdup(trial->loss));
        return false;
    }
    return tune->rc == 0;
}

/* Does it take at most `ratio` times as long as `other`, and keep the limits, in all its runs? */
static bool challenge(struct tune *tune, uint32_t index, uint32_t other, double ratio)
{
    for (uint32_t runs = FIRST_RUNS; tune->trials[index].rejected == NULL; runs *= 2) {
        if (!tune_simulate(tune, 0, TUNE_SEARCH, MIN(runs, tune->runs)) ||
            !tune_simulate(tune, index, TUNE_SEARCH, MIN(runs, tune->runs))) {
            return false;
        }
        struct tune_sample sample = sample_of(tune, index);
        if (tune_ratio(sample, sample_of(tune, other), tune->quantile) > ratio ||
            check_limits(tune, index, TUNE_SEARCH, sample) != NULL ||
            (!tune->trials[index].harm_checked && !check_harm(tune, index))) {
            return false;
        }
        if (sample.runs == tune->runs) { /* single faults take more runs, so they come last */
            return tune->trials[index].screened || (tune_check_faults(tune, index, TUNE_QUICK) &&
                                                    tune_check_requirements(tune, index, true));
        }
    }
    return false;
}

/* The same, but a candidate that only bad updates rule out is tried again with a canary, and then
 * with longer soaks. Returns the one that wins, or `other`. */
static uint32_t challenge_with_canary(struct tune *tune, uint32_t index, uint32_t other,
                                      double ratio)
{
    while (!challenge(tune, index, other, ratio)) {
        struct tune_candidate next = tune->trials[index].candidate;
        if (!tune->trials[index].by_harm || !tune_may_continue(tune) ||
            tune_ratio(sample_of(tune, index), sample_of(tune, other), tune->quantile) > ratio ||
            !tune_candidate_protect(tune->space, &next)) {
            return other;
        }
        index = tune_add(tune, &next, index);
    }
    return index;
}

/* The search leads to the edge of a limit, where many candidates are alike and a little too risky.
 * Once one of them has failed its test, the others must be slower, or safer where it failed. */
static void reject_if_similar(struct tune *tune, uint32_t index)
{
    const struct tune_limit *limit = tune->failed_limit;
    struct tune_sample sample = sample_of(tune, index), failed = sample_of(tune, tune->failed);
    bool is_safer = limit != NULL && tune_excess(limit, sample, failed, 1).value < 0;
    if (tune->failed != 0 && tune->trials[index].rejected == NULL && !is_safer &&
        tune_ratio(sample, failed, tune->quantile) < 1 + BACK_OFF * tune->failed_tests) {
        tune->trials[index].rejected = xasprintf(
            "it is too close to candidate %" PRIu32 ", which failed the final test", tune->failed);
    }
}

/* The held-out runs, the thorough check of single faults, and `policy check`. If it passes, it is
 * recommended. Returns the limit that it failed, if any. */
static const struct tune_limit *test(struct tune *tune, uint32_t index)
{
    struct tune_trial *trial = &tune->trials[index];
    if (!tune_simulate(tune, index, TUNE_TEST, tune->test_runs)) {
        return NULL;
    }
    struct tune_sample sample = trial->samples[TUNE_TEST],
                       present = tune->trials[0].samples[TUNE_TEST];
    const struct tune_limit *limit = check_limits(tune, index, TUNE_TEST, sample);
    if (limit != NULL) {
        return limit;
    }
    if (!tune_present_fails(tune) &&
        tune_ratio_interval(sample, present, tune->quantile).high >= 1) {
        trial->rejected = xasprintf("it is not significantly faster in the held-out runs");
        return NULL;
    }
    if (!tune_check_faults(tune, index, TUNE_THOROUGH)) {
        return NULL;
    }
    uint64_t tried = tune->faults.tried, placements = tune->faults.total;
    if (!tune_check_requirements(tune, index, false)) {
        return NULL;
    }
    /* Other timings stand in for runs that are too rare to be sampled. If the runs prove that
     * quorum is lost less often all the same, a loss of it in these timings is only a trade-off. */
    const struct tune_limit quorum = {.measure = MEASURE_QUORUM_LOST};
    bool trades_quorum = !tune_check_faults(tune, index, TUNE_RETIMED);
    if (trades_quorum &&
        !(tune->faults.about_quorum && tune_excess(&quorum, sample, present, 1).high < 0)) {
        return NULL;
    }
    /* A loss needs the user's permission, or a requirement that the present policy fails. */
    bool may_lose = tune_present_fails(tune) || tune->max_harmed > 0 || tune->limits.loosened;
    if (tune_check_change(tune, index, may_lose)) {
        cau_replace(&tune->caveat, trial->rejected);
        trial->rejected = NULL;
        trial->by_fault = false;
        tune->best = index;
        tune->tried = tried;
        tune->placements = placements;
    }
    return NULL;
}

/* ---- the search ---- */

static void spread(struct tune *tune)
{
    const struct tune_space *space = tune->space;
    gsl_qrng *sequence = gsl_qrng_alloc(gsl_qrng_sobol, space->count); /* GSL aborts on failure */
    uint32_t known = tune->count;
    for (uint32_t i = 0; i < tune->candidates; i++) {
        struct tune_candidate candidate = tune_candidate_present();
        double places[TUNE_KNOBS_MAX];
        gsl_qrng_get(sequence, places);
        for (uint32_t k = 0; k < space->count; k++) {
            if (space->knobs[k].free && !space->knobs[k].on_demand) {
                candidate.values[k] = tune_knob_value(&space->knobs[k], places[k]);
            }
        }
        add_trial(tune, &candidate, UINT32_MAX);
    }
    gsl_qrng_free(sequence);
    simulate_trials(tune, known, tune->count, TUNE_SEARCH, FIRST_RUNS);
}

/* One step up and one down on each knob; from the middle of its range if it is not set. */
static void add_neighbours(struct tune *tune, uint32_t index, double share)
{
    uint32_t known = tune->count;
    for (uint32_t k = 0; k < tune->space->count; k++) {
        const struct tune_knob *knob = &tune->space->knobs[k];
        for (int side = -1; knob->free && !knob->on_demand && side <= 1; side++) {
            struct tune_candidate next = tune->trials[index].candidate;
            next.values[k] = tune_knob_move(knob, next.values[k], side, share);
            add_trial(tune, &next, index);
        }
    }
    simulate_trials(tune, known, tune->count, TUNE_SEARCH, FIRST_RUNS);
}

/* All candidates challenge the winner so far, the fastest first. Returns the new one. */
static uint32_t contest(struct tune *tune, uint32_t winner)
{
    CAU_OWNED uint32_t *order = xcalloc(tune->count, sizeof *order);
    CAU_OWNED double *ratios = xcalloc(tune->count, sizeof *ratios);
    for (uint32_t i = 1; i < tune->count && tune_may_continue(tune); i++) {
        uint32_t at = i;
        ratios[i] = tune_ratio(sample_of(tune, i), sample_of(tune, 0), tune->quantile);
        for (; at > 1 && ratios[order[at - 1]] > ratios[i]; at--) {
            order[at] = order[at - 1];
        }
        order[at] = i;
    }
    for (uint32_t i = 1, count = tune->count; i < count && tune_may_continue(tune); i++) {
        reject_if_similar(tune, order[i]);
        double ratio = winner == 0 && tune_present_fails(tune) ? DBL_MAX : 1 - TUNE_NOTICEABLE;
        winner = challenge_with_canary(tune, order[i], winner, ratio);
    }
    return winner;
}

/* Moves to a better neighbour as long as there is one, first in large steps. */
static uint32_t climb(struct tune *tune, uint32_t winner)
{
    static const double steps[] = {0.15, 0.05};
    for (size_t i = 0; i < ARRAY_SIZE(steps);) {
        add_neighbours(tune, winner, steps[i]);
        uint32_t next = contest(tune, winner);
        i += next == winner;
        winner = next;
    }
    return winner;
}

/* Why the best policy needs the setting that `simpler` lacks (malloc'd); NULL: it does not. */
static char *reason_to_keep(struct tune *tune, uint32_t simpler)
{
    struct tune_sample best = sample_of(tune, tune->best);
    if (simpler == 0 && tune_present_fails(tune)) {
        return xstrdup("a requirement fails");
    }
    if (simpler == 0 || !challenge(tune, simpler, tune->best, 1 + TUNE_NOTICEABLE)) {
        double ratio = tune_ratio(sample_of(tune, simpler), best, tune->quantile);
        const char *rejected = tune->trials[simpler].rejected;
        return rejected != NULL  ? xstrdup(rejected)
               : isfinite(ratio) ? xasprintf("runs take %.0f %% longer", 100 * (ratio - 1))
                                 : xasprintf("too many runs are aborted");
    }
    for (uint32_t i = 0; i < tune->limits.count; i++) {
        const struct tune_limit *limit = &tune->limits.list[i];
        const char *text = limit->requirement.text;
        double factor = 1 + (limit->measure < MEASURES ? measures[limit->measure].share : 0);
        if (limit->rule != TUNE_NOT_BEATEN &&
            tune_excess(limit, sample_of(tune, simpler), best, factor).low > 0) {
            return xasprintf("%.*s increases", (int)strcspn(text, "<"), text);
        }
    }
    return NULL;
}

/* Lowers knob `k` as long as that is no worse, if it is max_parallel_nodes. Another setting may
 * keep the run below that number, which would then mislead. Returns the resulting trial. */
static uint32_t lower_parallelism(struct tune *tune, uint32_t index, uint32_t k)
{
    const struct tune_knob *knob = &tune->space->knobs[k];
    double least = fmax(knob->from, tune->space->base->options.policy.max_parallel_nodes + 1.0);
    while (streq(knob->option->name, "max_parallel_nodes") && knob->choices.count == 0 &&
           tune->trials[index].candidate.values[k] > least) {
        struct tune_candidate fewer = tune->trials[index].candidate;
        fewer.values[k]--;
        uint32_t next = tune_add(tune, &fewer, index);
        CAU_OWNED char *reason = tune_may_continue(tune) ? reason_to_keep(tune, next) : NULL;
        if (reason != NULL || tune->rc != 0) {
            break;
        }
        index = next;
    }
    return index;
}

/* Drops one needless setting after the other, and tests the result; if `stepwise`, each step.
 * False: the result has failed the test. */
static bool simplify(struct tune *tune, bool stepwise)
{
    uint32_t simplest = tune->best;
    for (uint32_t k = 0; k < tune->space->count; k++) {
        struct tune_candidate without = tune->trials[simplest].candidate;
        without.values[k] = NAN;
        uint32_t simpler = tune_add(tune, &without, simplest);
        if (simpler == simplest || !tune_may_continue(tune)) {
            continue;
        }
        cau_replace(&tune->reasons[k], reason_to_keep(tune, simpler));
        if (stepwise && tune->reasons[k] == NULL) {
            test(tune, simpler);
            const char *rejected = tune->trials[simpler].rejected;
            tune->reasons[k] = rejected != NULL ? xstrdup(rejected) : NULL;
        }
        simplest = tune->reasons[k] == NULL ? simpler : simplest;
        simplest = stepwise ? simplest : lower_parallelism(tune, simplest, k);
    }
    if (simplest != tune->best) {
        test(tune, simplest);
    }
    return simplest == tune->best;
}

/* Compares the recommended policy with the present one again, at other rates. */
static void find_weaknesses(struct tune *tune)
{
    for (uint32_t i = 0; i < SIM_RATE_SCALES; i++) {
        enum tune_phase phase = (enum tune_phase)(TUNE_SCALED + i);
        if (!tune_simulate(tune, 0, phase, tune->runs) ||
            !tune_simulate(tune, tune->best, phase, tune->runs)) {
            return;
        }
        struct tune_sample sample = tune->trials[tune->best].samples[phase],
                           present = tune->trials[0].samples[phase];
        for (uint32_t k = 0; k < tune->limits.count && tune->weaknesses[i] == NULL; k++) {
            const struct tune_limit *limit = &tune->limits.list[k];
            if (tune_verdict(limit, sample, present) == SIM_FAIL) {
                tune->weaknesses[i] =
                    xasprintf("it fails the limit %s%s", limit->measure < MEASURES ? "on " : "",
                              limit->requirement.text);
            }
        }
        if (tune->weaknesses[i] == NULL && !tune_present_fails(tune) &&
            tune_ratio(sample, present, tune->quantile) > 1) {
            tune->weaknesses[i] = xstrdup("it is not faster");
        }
    }
    tune->has_strength = true;
}

/* Finds what more speed would cost: the fastest rejected policy, if possible one that a fault rules
 * out. */
static void find_fastest_rejected(struct tune *tune)
{
    struct tune_sample best = sample_of(tune, tune->best);
    tune->rejected_ratio = 1;
    for (uint32_t i = 1; i < tune->count; i++) {
        const struct tune_trial *trial = &tune->trials[i];
        double ratio = tune_ratio(sample_of(tune, i), best, tune->quantile);
        /* of a few runs, a high percentile may be lower by luck */
        ratio = isfinite(tune_duration(best, tune->quantile).value)
                    ? fmax(ratio, tune_ratio(sample_of(tune, i), best, 0.5))
                    : ratio;
        bool same_reason = trial->by_fault == tune->trials[tune->fastest_rejected].by_fault;
        if (trial->rejected != NULL && ratio < 1 - TUNE_NOTICEABLE &&
            (same_reason ? ratio < tune->rejected_ratio : trial->by_fault)) {
            tune->rejected_ratio = ratio;
            tune->fastest_rejected = i;
        }
    }
}

/* Gives some more candidates all runs of the search, so that a chart can compare them. */
static void complete_samples(struct tune *tune)
{
    for (uint32_t i = 1; i < tune->count; i += (tune->count + CHART_POINTS - 1) / CHART_POINTS) {
        /* Its first runs may have been slow by chance, so that nothing else was checked. */
        if (tune_simulate(tune, i, TUNE_SEARCH, tune->runs)) {
            challenge(tune, i, 0, 1 - TUNE_NOTICEABLE);
        }
    }
    if (tune->fastest_rejected != 0 &&
        tune_simulate(tune, tune->fastest_rejected, TUNE_SEARCH, tune->runs) &&
        tune_simulate(tune, tune->fastest_rejected, TUNE_TEST, tune->test_runs)) {
        tune_measure_harm(tune, tune->fastest_rejected);
    }
}

int tune_run(struct tune *tune)
{
    const struct tune_candidate present = tune_candidate_present();
    sim_shared_runs_enable();
    if (!tune_faults_init(&tune->faults, tune->space->base, tune->again.seed, &tune->why)) {
        return tune->rc = -EINVAL;
    }
    tune->faults.on_runs = count_placements;
    tune->faults.ctx = tune;
    uint64_t searching = CONTENDERS * estimate_challenge(tune), testing = estimate_test(tune);
    uint64_t simplifying = SIMPLER * estimate_challenge(tune) + testing;
    CAU_OWNED char *assumed = scenario_assumptions(tune->space->base);
    uint64_t finishing = (uint64_t)tune->runs * ((assumed != NULL ? 2 * SIM_RATE_SCALES : 0) +
                                                 (tune->for_charts ? CHART_POINTS : 0)) +
                         SAFER * estimate_challenge(tune) + testing;
    begin_stage(tune, tune->runs + tune->test_runs + (uint64_t)tune->candidates * FIRST_RUNS,
                searching + testing + simplifying + finishing);
    tune_add(tune, &present, UINT32_MAX);
    /* Otherwise the present policy gets the runs of the search only as its challengers do. */
    if ((tune->for_charts && !tune_simulate(tune, 0, TUNE_SEARCH, tune->runs)) ||
        !tune_simulate(tune, 0, TUNE_TEST, tune->test_runs)) {
        return tune->rc;
    }
    tune_measure_harm(tune, 0);
    assess(tune, 0, false);
    if (tune_present_fails(tune)) {
        tune_limits_relax(&tune->limits);
    }
    spread(tune);
    while (tune->failed_tests < TESTS_MAX) {
        begin_stage(tune, searching, testing + simplifying + finishing);
        uint32_t winner = climb(tune, contest(tune, 0));
        if (winner == 0) {
            break;
        }
        begin_stage(tune, testing, simplifying + finishing);
        tune->failed_limit = test(tune, winner);
        if (tune->best != 0) {
            begin_stage(tune, simplifying, finishing);
            if (!simplify(tune, false)) {
                simplify(tune, true);
            }
            break;
        }
        tune->failed = winner;
        tune->failed_tests++;
        if (tune->required->sampled_count > 0 && sim_lacks_rates(tune->space->base) &&
            tune->trials[winner].assessment.verdict == SIM_INCONCLUSIVE) {
            break; /* no other candidate could pass either */
        }
    }
    begin_stage(tune, finishing, 0);
    if (tune->best != 0 && assumed != NULL) {
        find_weaknesses(tune);
    }
    if (tune->rc == 0) {
        find_fastest_rejected(tune);
    }
    if (tune->for_charts) {
        complete_samples(tune);
    }
    tune_find_safer(tune);
    return tune->rc;
}

void tune_done(struct tune *tune)
{
    for (uint32_t i = 0; i < tune->count; i++) {
        for (uint32_t phase = 0; phase < TUNE_PHASES; phase++) {
            tune_sample_done(&tune->trials[i].samples[phase]);
        }
        free(tune->trials[i].rejected);
        free(tune->trials[i].loss);
        sim_assessment_clear(&tune->trials[i].assessment);
    }
    for (uint32_t k = 0; k < TUNE_KNOBS_MAX; k++) {
        free(tune->reasons[k]);
    }
    for (uint32_t i = 0; i < SIM_RATE_SCALES; i++) {
        free(tune->weaknesses[i]);
    }
    tune_faults_done(&tune->faults);
    tune_file_done(&tune->file);
    free(tune->caveat);
    free(tune->trials);
    free(tune->why);
}
