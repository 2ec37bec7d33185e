/* See assess.h. */
#include "sim/study/assess/assess.h"

#include "core/util/owned.h"
#include "core/util/units.h"
#include "sim/study/stats/measures.h"
#include "sim/study/timing.h"

#include <inttypes.h>
#include <math.h>
#include <sys/param.h>

#define PILOT_RUNS   1000u
#define PROBE_RUNS   300u                /* for a first guess at the longest durations */
#define PILOT_FIRST  (UINT64_C(1) << 61) /* the number of its first run */
#define COUNTED_MAX  100000.0            /* runs that are planned, if fewer may do */
#define Z            1.645               /* of the normal distribution, for 95 % on one side */
#define QUICK_BUDGET 30000u /* runs times nodes, since a run's cost grows with its nodes */

void sim_assessment_clear(struct sim_assessment *assessment)
{
    for (uint32_t i = 0; i < SIM_REQUIREMENTS_MAX; i++) {
        sim_judgement_clear(&assessment->judgements[i]);
    }
    assessment->verdict = SIM_PASS;
}

static void add_judgement(struct sim_assessment *assessment,
                          const struct sim_requirement *requirement, struct sim_judgement judgement)
{
    assessment->judgements[requirement->index] = judgement;
    assessment->verdict = sim_verdict_worse(assessment->verdict, judgement.verdict);
}

/* ---- probabilities ---- */

/* The runs that tell probability `p` from the limit 95 times in 100. */
static double runs_to_decide(double p, double limit)
{
    return pow(Z * (sqrt(limit * (1 - limit)) + sqrt(p * (1 - p))) / (limit - p), 2);
}

int sim_assess_plan(struct sim_estimate_options *options, char **reterr_why)
{
    struct sim_estimate_options pilot = *options;
    struct sim_estimate seen;
    bool fast = options->engine == ENGINE_HEAP;
    pilot.first_run = PILOT_FIRST;
    pilot.runs = fast ? PILOT_RUNS : PILOT_RUNS / 10;
    int rc = sim_estimate_make(&seen, &pilot, reterr_why);
    for (uint32_t i = 0; rc == 0 && i < options->requirement_count; i++) {
        const struct sim_requirement *one = &options->requirements[i];
        double p = seen.required[i].probability;
        double runs = runs_to_decide(p > 0 ? p : one->below / 10, one->below);
        if (runs > COUNTED_MAX && seen.required[i].hits == 0 && p < one->below && fast &&
            one->event != SIM_EVENT_DOWN) {
            options->rare |= 1u << i;
        } else {
            double most = fmax(fast ? COUNTED_MAX : COUNTED_MAX / 100, sim_runs_needed(one, 1, 0));
            options->runs = (uint32_t)fmax(options->runs, fmin(ceil(runs / 1000) * 1000, most));
        }
    }
    sim_estimate_done(&seen);
    return rc;
}

/* Splitting draws bad updates at their own rates, so it can miss a rare one that causes the event.
 * The kinds whose strata show the event are therefore counted, splitting estimates all other runs,
 * and the two parts add up. */
int sim_assess_split(struct sim_estimate *estimate, uint32_t index, struct sim_rare_options options,
                     struct sim_rare *ret, char **reterr_why)
{
    struct sim_count *count = &estimate->required[index];
    struct stats_strata counted = estimate->strata.stats;
    for (uint32_t i = 0; i < STATS_STRATA_MAX; i++) {
        if (i != BAD_KINDS && count->by_stratum[i] > 0 && counted.weights[i] < 1) {
            options.skipped |= 1u << i;
        } else {
            counted.weights[i] = 0;
        }
    }
    options.counted = stats_stratified_share(count->by_stratum, &counted, SIM_CONFIDENCE);
    int rc = sim_rare_run(&options, ret, reterr_why);
    uint32_t first = count->first;
    *count = sim_rare_count(ret);
    count->first = first;
    return rc;
}

static int split_rare(const struct sim_estimate_options *options, struct sim_estimate *estimate,
                      char **reterr_why)
{
    int rc = 0;
    for (uint32_t i = 0; rc == 0 && i < options->requirement_count; i++) {
        const struct sim_requirement *one = &options->requirements[i];
        if ((options->rare >> i & 1) != 0 && estimate->required[i].roots == 0) {
            const struct sim_rare_options how = {.scenario = options->scenario,
                                                 .what = *one,
                                                 .ladder = sim_ladder_to(one),
                                                 .seed = options->seed,
                                                 .jobs = options->jobs,
                                                 .roots_max = sim_runs_needed(one, 1, 0) * 2,
                                                 .half_width = 0.1,
                                                 .until_decided = true};
            struct sim_rare rare;
            rc = sim_assess_split(estimate, i, how, &rare, reterr_why);
        }
    }
    return rc;
}

double sim_round_bound(double bound, double (*outwards)(double))
{
    double unit = bound > 0 ? pow(10, floor(log10(bound)) - 1) : 1;
    return outwards(bound / unit) * unit;
}

/* It gets a second digit if rounding would move it out of its bounds. */
static double known_probability(const struct sim_count *count)
{
    double known = measure_round(MEASURE_QUORUM_LOST, count->probability, sim_count_error(count));
    return known < count->low || known > count->high ? sim_round_bound(count->probability, round)
                                                     : known;
}

/* Returns where the figures end and the conditions begin. */
static size_t describe_count(struct cau_text *text, const struct sim_requirement *requirement,
                             const struct sim_count *count, const struct sim_estimate *estimate,
                             bool with_bounds)
{
    enum sim_verdict verdict = sim_verdict_of(count, requirement->below);
    const char *unit = strchr(requirement->text, '%') != NULL ? " %" : ""; /* as it was asked */
    double scale = *unit != '\0' ? 100 : 1;
    double low = scale * sim_round_bound(count->low, floor);
    double high = scale * sim_round_bound(count->high, ceil);
    uint32_t hits = sim_count_total(count), aborted = sim_count_total(&estimate->aborted);
    bool weighted = estimate->strata.total > estimate->runs && hits > 0;
    if (count->roots > 0) {
        cau_text_printf(text, "about %.2g%s by importance splitting from %" PRIu32 " runs",
                        scale * count->probability, unit, count->roots);
    } else if (weighted) {
        cau_text_printf(text, "about %g%s of the runs", scale * known_probability(count), unit);
    } else {
        cau_text_printf(text, "%" PRIu32 " of %" PRIu32 " runs", hits, estimate->strata.total);
    }
    if (count->roots == 0 && requirement->event == SIM_EVENT_LONGER) {
        cau_text_say(text, " do not finish in time");
        if (weighted && aborted > 0) {
            cau_text_printf(text, " (%g%s are aborted)",
                            scale * known_probability(&estimate->aborted), unit);
        } else if (aborted > 0) {
            cau_text_printf(text, " (%" PRIu32 " %s aborted)", aborted,
                            aborted == 1 ? "is" : "are");
        }
    }
    if (verdict == SIM_FAIL) {
        cau_text_printf(text, ", so more than %g%s", low, unit);
    } else if (with_bounds && verdict == SIM_PASS) {
        cau_text_printf(text, ", so less than %g%s", high, unit);
    } else if (with_bounds) {
        cau_text_printf(text, ", so between %g%s and %g%s", low, unit, high, unit);
    }
    const struct sim_strikes *strikes = &estimate->strikes;
    bool passes = with_bounds && verdict == SIM_PASS;
    if (passes && strikes->runs_with_fault > 0) {
        cau_text_printf(text, "; faults strike in %" PRIu32 " of %" PRIu32 " runs",
                        strikes->runs_with_fault, strikes->runs);
    }
    size_t conditions_at = text->size;
    if (passes && strikes->runs_with_rarest < strikes->runs / 2) {
        CAU_OWNED char *rarest = sim_describe_rarest_fault(strikes);
        cau_text_printf(text, "; %s of the runs", rarest);
    }
    bool is_harm =
        requirement->event == CAMPAIGN_QUORUM_LOST || requirement->event == SIM_EVENT_DOWN;
    if (is_harm && estimate->no_quorum_before.probability > 0) {
        cau_text_printf(text, "; apart from that, %g%s of the runs begin without quorum",
                        scale * known_probability(&estimate->no_quorum_before), unit);
    }
    if (requirement->event == CAMPAIGN_WRITES_LOST && estimate->lag_lost.probability > 0) {
        cau_text_printf(
            text,
            "; in %g%s of the runs, a crash costs only the usual lag of an asynchronous replica",
            scale * known_probability(&estimate->lag_lost), unit);
    }
    return conditions_at;
}

/* What the sample shows without further runs. */
static struct sim_evidence evidence_of(const struct sim_estimate_options *options,
                                       const struct sim_estimate *estimate, uint32_t index)
{
    const struct sim_requirement *requirement = &options->requirements[index];
    const struct sim_count *count = &estimate->required[index];
    /* Among the runs that the failure trace covers, the event is at most 1 / covered as likely. */
    double covered = 1 - estimate->outlasts_trace.probability;
    return (struct sim_evidence){
        .took_node_out = estimate->took_node_out,
        .hides_failure = estimate->hides_failure,
        .outlasts_trace = covered < 1 && count->high < requirement->below &&
                          count->high >= requirement->below * covered,
        .misses_fault = sim_unstruck_fault(&estimate->strikes) != NULL,
        .needs_rates = true,
        .about_quorum = requirement->event == CAMPAIGN_QUORUM_LOST,
        .about_outcome = result_is_outcome_event(requirement->event),
        .needs_fencing = requirement->event == SIM_EVENT_DOWN,
        .guessed_placements =
            estimate->unasked_out > 0 &&
            sim_verdict_of(&estimate->possible[index], requirement->below) != SIM_PASS};
}

/* Repeats the runs with unmeasured operations at their timeouts. Leaves `ret` alone if there are
 * none. */
static int sample_at_timeouts(struct sim_estimate *ret, struct sim_estimate_options options,
                              char **reterr_why)
{
    CAU_AT_END(sim_view_done) struct scenario view;
    sim_view_init(&view, options.scenario);
    if (!sim_timing_apply(&view, (struct sim_timing){.kind = SIM_TIMING_UNMEASURED})) {
        return 0;
    }
    options.scenario = &view;
    options.each = NULL;
    options.again.scenario = NULL; /* no command replays these runs */
    int rc = sim_estimate_make(ret, &options, reterr_why);
    return rc != 0 ? rc : split_rare(&options, ret, reterr_why);
}

struct probe {
    struct sim_estimate_options options;
    uint32_t index; /* of the requirement */
};

/* A simulation that cannot be run shows nothing. */
static bool holds_at_timeouts(void *ctx, const struct scenario *scenario, bool thorough)
{
    const struct probe *probe = ctx;
    struct sim_estimate_options options = probe->options;
    CAU_AT_END(sim_estimate_done) struct sim_estimate estimate = {0};
    CAU_AT_END(sim_view_done) struct scenario view;
    CAU_OWNED char *why = NULL;
    sim_view_init(&view, scenario);
    sim_timing_apply(&view, (struct sim_timing){.kind = SIM_TIMING_UNMEASURED});
    options.scenario = &view;
    options.each = NULL;
    options.again.scenario = NULL;
    options.rare &= 1u << probe->index;
    options.runs = thorough ? options.runs : MIN(options.runs, PROBE_RUNS);
    if (sim_estimate_make(&estimate, &options, &why) != 0 ||
        (thorough && split_rare(&options, &estimate, &why) != 0)) {
        return false;
    }
    enum sim_verdict verdict =
        sim_verdict_of(&estimate.required[probe->index], options.requirements[probe->index].below);
    return thorough ? verdict == SIM_PASS : verdict != SIM_FAIL;
}

/* Looks ahead to the example rates, so that one command supplies both them and the durations. */
static struct sim_tolerance find_tolerance_with_rates(struct probe *probe)
{
    const struct scenario_over over = {.assume = "typical"};
    struct sim_tolerance tolerance = {0};
    CAU_OWNED char *text = scenario_write(probe->options.scenario), *why = NULL;
    struct scenario *scenario = scenario_read(text, strlen(text), &over, &why);
    if (scenario != NULL && !holds_at_timeouts(probe, scenario, false)) {
        tolerance = sim_find_tolerance(scenario, holds_at_timeouts, probe);
    }
    scenario_free(scenario);
    return tolerance.holds ? tolerance : (struct sim_tolerance){0};
}

static struct sim_judgement judge_count(const struct sim_estimate_options *options,
                                        const struct sim_estimate *estimate, uint32_t index,
                                        struct sim_gap gap)
{
    const struct sim_count *count = &estimate->required[index];
    enum sim_verdict verdict = sim_verdict_of(count, options->requirements[index].below);
    bool complete = gap.missing == SIM_MISSING_NOTHING;
    CAU_TEXT(detail);
    size_t conditions_at =
        describe_count(&detail, &options->requirements[index], count, estimate, complete);
    if (complete && verdict == SIM_INCONCLUSIVE) {
        const char *runs =
            count->roots > 0 ? "a larger sample; more --roots of `caucus policy rare` may decide it"
                             : "a larger sample";
        uint32_t more = sim_runs_needed(&options->requirements[index], 1, 4 * estimate->runs);
        more = options->runs_max > 0 ? MIN(more, options->runs_max) : more;
        CAU_OWNED char *command =
            xasprintf("%s %s %" PRIu32, options->subject.command_line, options->runs_flag, more);
        return sim_judge(false, false, detail.data, runs,
                         count->roots == 0 && more > estimate->runs ? command : NULL);
    }
    if (complete && verdict == SIM_PASS && !sim_has_failures(options->scenario)) {
        cau_text_say(&detail, "; no faults were simulated");
    } else if (complete && verdict == SIM_PASS &&
               (options->requirements[index].event == CAMPAIGN_QUORUM_LOST ||
                options->requirements[index].event == CAMPAIGN_WRITES_LOST) &&
               !sim_can_lose_votes(options->scenario)) {
        cau_text_say(&detail, "; no node, link or witness fails at random in this scenario");
    } else if (complete && verdict == SIM_PASS && options->scenario->fault_count > 0 &&
               estimate->strikes.runs_with_fault == 0) {
        cau_text_say(&detail, "; at their rates, the faults are too rare to strike in these runs");
    }
    sim_append_given_durations(&detail, complete ? "; with the given durations" : "",
                               options->scenario);
    struct sim_judgement judgement =
        sim_judge_evidence(verdict == SIM_FAIL, verdict == SIM_PASS, detail.data, gap,
                           options->scenario, options->subject);
    judgement.conditions_at = conditions_at;
    return judgement;
}

/* Returns the command for a run that violates a requirement (malloc'd), or NULL. The copies that
 * splitting makes cannot be replayed, so it then looks among further runs. */
static char *find_example(struct sim_estimate_options options, const struct sim_count *count,
                          uint32_t index)
{
    uint32_t run = count->first;
    bool searches =
        options.again.scenario != NULL && count->roots > 0 && count->probability * COUNTED_MAX >= 1;
    options.each = NULL;
    for (uint32_t tried = 0; searches && run == SIM_NO_RUN && tried < 5 * COUNTED_MAX;
         tried += options.runs) {
        CAU_AT_END(sim_estimate_done) struct sim_estimate more;
        CAU_OWNED char *why = NULL;
        options.first_run += options.runs;
        options.runs = SIM_BLOCK_RUNS;
        searches = sim_estimate_make(&more, &options, &why) == 0;
        run = more.required[index].first;
    }
    return sim_estimate_replay(&options, run);
}

int sim_assess_sample(struct sim_assessment *assessment, const struct sim_estimate_options *options,
                      struct sim_estimate *estimate, char **reterr_why)
{
    CAU_AT_END(sim_estimate_done) struct sim_estimate slow = {0};
    int rc = split_rare(options, estimate, reterr_why);
    for (uint32_t i = 0; rc == 0 && i < options->requirement_count; i++) {
        const struct sim_requirement *one = &options->requirements[i];
        if (one->own) {
            continue;
        }
        struct sim_gap gap = {
            sim_find_missing(options->scenario, evidence_of(options, estimate, i)),
            .strikes = &estimate->strikes, .nodes_out = estimate->unasked_out};
        struct probe probe = {*options, i};
        bool passes = sim_verdict_of(&estimate->required[i], one->below) == SIM_PASS;
        if (passes && gap.missing == SIM_MISSING_RATES) {
            gap.tolerance = find_tolerance_with_rates(&probe);
        } else if (passes && gap.missing == SIM_MISSING_NOTHING) {
            rc = slow.runs == 0 ? sample_at_timeouts(&slow, *options, reterr_why) : 0;
            if (slow.runs > 0 && sim_verdict_of(&slow.required[i], one->below) != SIM_PASS) {
                gap.missing = SIM_MISSING_DURATIONS;
                gap.tolerance = sim_find_tolerance(options->scenario, holds_at_timeouts, &probe);
            }
        }
        struct sim_judgement judgement = judge_count(options, estimate, i, gap);
        if (judgement.verdict == SIM_FAIL) {
            judgement.example = find_example(*options, &estimate->required[i], i);
        }
        add_judgement(assessment, one, judgement);
    }
    return rc;
}

/* ---- worst cases ---- */

/* The search needs snapshots, which only the heap engine has. Shared links make runs longer, and
 * a platform's slow hosts also keep services down for longer. The search can then refute a limit,
 * but not confirm it. */
static bool needs_simgrid(const struct sim_requirement *requirement,
                          const struct sim_estimate_options *options)
{
    return options->engine != ENGINE_HEAP &&
           (requirement->quantity == SIM_DURATION ||
            (requirement->quantity == SIM_DOWNTIME && options->scenario->platform.given));
}

static struct sim_judgement judge_without_simgrid(const struct sim_requirement *requirement,
                                                  const struct sim_estimate_options *options)
{
    const struct scenario *scenario = options->scenario;
    char limit[CAU_UNIT_MAX];
    cau_duration_write((requirement->limit + 1) / VERIFY_SECOND * VERIFY_SECOND, limit);
    CAU_OWNED char *probability =
        requirement->quantity == SIM_DURATION ? xasprintf("P(longer:%s)<1%%", limit)
        : requirement->service == SIM_ANY_SERVICE
            ? xasprintf("P(down>%s)<1%%", limit)
            : xasprintf("P(down:%s>%s)<1%%", scenario->services[requirement->service].name, limit);
    CAU_TEXT(command);
    cau_text_say(&command, "caucus forecast ");
    cau_text_word(&command, options->subject.name);
    sim_again_append_flags(&command, options->again.over);
    cau_text_say(&command, sim_lacks_rates(scenario) ? " --assume typical" : "");
    cau_text_say(&command, " --require ");
    cau_text_word(&command, probability);
    return sim_judge(
        false, true, "no violation was found",
        scenario->platform.given
            ? "the platform's links and host speeds, which the fault search does not model"
            : "the delay on shared links, which the fault search does not model",
        command.data);
}

/* Returns the commands that show a violation (malloc'd), or NULL. The search drops the faults of
 * --fault except for bad updates, which `verify` cannot be given. */
static char *describe_search(const struct sim_estimate_options *options, const char *requirement)
{
    struct sim_again again = options->again;
    bool possible = again.scenario != NULL;
    for (uint32_t i = 0; again.faults != NULL && i < options->scenario->update_count; i++) {
        possible &= !scenario_update_is_bad(&options->scenario->updates[i]);
    }
    if (!possible) {
        return NULL;
    }
    CAU_TEXT(text);
    again.seed = options->seed;
    sim_again_append_worst(&text, &again, requirement);
    return cau_text_take(&text);
}

void sim_assess_findings(struct sim_assessment *assessment,
                         const struct sim_estimate_options *options,
                         const struct verify_worst *worst)
{
    const struct verify_search *search = &worst->timings.search;
    for (uint32_t i = 0; i < search->requirement_count; i++) {
        const struct sim_requirement *one = &search->requirements[i];
        const struct sim_judgement *found = &worst->judgements[i];
        bool passed = found->verdict == SIM_PASS;
        if (passed && needs_simgrid(one, options)) {
            add_judgement(assessment, one, judge_without_simgrid(one, options));
        } else {
            add_judgement(assessment, one,
                          sim_judge(found->verdict == SIM_FAIL, passed, found->detail,
                                    found->missing, found->command));
            strv_add_all(&assessment->judgements[one->index].not_covered, &found->not_covered);
            assessment->judgements[one->index].conditions_at = found->conditions_at;
        }
        if (found->verdict == SIM_FAIL) {
            assessment->judgements[one->index].example = describe_search(options, one->text);
        }
    }
}

struct verify_space_options sim_quick_search(const struct scenario *scenario, uint64_t seed)
{
    return (struct verify_space_options){.seed = seed,
                                         .kinds = verify_kinds_without_run(),
                                         .permanent = true,
                                         .singles_max = QUICK_BUDGET / scenario->node_count};
}

int sim_assess_worst(struct sim_assessment *assessment, const struct sim_estimate_options *options,
                     const struct sim_requirements *required, bool quick, char **reterr_why)
{
    if (required->worst_count == 0) {
        return 0;
    }
    const struct verify_space_options space =
        quick ? sim_quick_search(options->scenario, options->seed)
              : (struct verify_space_options){.seed = options->seed, .kinds = VERIFY_ALL_KINDS};
    const struct verify_search search = {.faults = 1,
                                         .jobs = options->jobs,
                                         .requirements = required->worst,
                                         .requirement_count = required->worst_count,
                                         .required_faults = 1,
                                         .stop = options->stop};
    CAU_AT_END(verify_worst_done) struct verify_worst worst;
    int rc = verify_worst_search(&worst, options->scenario, &space, &search, options->subject,
                                 reterr_why);
    if (rc == 0) {
        sim_assess_findings(assessment, options, &worst);
    }
    return rc;
}
