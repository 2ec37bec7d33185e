/* Finds options with which runs fit their window, or the deadline of a requirement that fails.
 *
 * It raises max_parallel_nodes while runs end too late, and a time limit or a limit on lost or
 * failed nodes while that limit aborts them. Runs with a bad update do not count for this, because
 * they should stop. */
#include "core/cli/calendar.h"
#include "sim/cmd/forecast/answer.h"
#include "sim/run/room.h"
#include "sim/study/stats/measures.h"

#include <math.h>
#include <sys/param.h>

#define WINDOW_MISSES 0.05 /* the share of the runs that may miss a window */
#define SOUND_PART    0.2  /* of the allowed misses, in runs without a bad update */
#define PROBE_RUNS    16u
#define SAMPLE_RUNS   200u
#define MARGIN_RUNS   2000u
#define STEPS_MAX     24u
#define STEP_LEAST    1.1 /* the factor by which a step raises the parallelism at least */

/* The time limits that may be raised. Each is named by the reason for which it aborts a run. */
static const struct {
    enum cau_reason why;
    size_t offset;
} time_limits[] = {
    {CAU_WHY_REBOOT_TIMEOUT, offsetof(struct cau_policy, reboot_timeout_ms)},
    {CAU_WHY_STAGE_TIMEOUT, offsetof(struct cau_policy, stage_limit_ms)},
    {CAU_WHY_SUSPEND_TIMEOUT, offsetof(struct cau_policy, suspend_timeout_ms)},
    {CAU_WHY_STOP_AFTER, offsetof(struct cau_policy, stop_after_ms)},
    {CAU_WHY_BEGIN_UNTIL, offsetof(struct cau_policy, begin_until_ms)},
};

struct attempt {
    const struct sim_requirement *deadline; /* NULL: the window */
    cau_msec available;                     /* the length of the one or the other */
    struct cau_policy policy;
    bool without_margin; /* nodes are started until the window closes */
};

/* What the plain runs without a bad update show. */
struct tally {
    const struct sim_requirement *deadline;
    uint32_t plain, runs, late;
    uint32_t stops[CAU_WHYS];
    int64_t overrun_percent; /* the sum over the late runs of their time, as a share of the limit */
    double fitting;          /* the share of all runs, including those with a bad update */
};

static bool is_late(const struct tally *tally, const struct result *result)
{
    int64_t why = result->of[RESULT_STOP_REASON];
    if (isinf(result_through(result))) {
        return why == CAU_WHY_NO_WINDOW || why == CAU_WHY_STOP_AFTER || why == CAU_WHY_BEGIN_UNTIL;
    }
    return tally->deadline != NULL ? sim_requirement_happened(tally->deadline, result)
                                   : measure_of(MEASURE_OVERRUN, result) > 0;
}

static void count_run(void *ctx, uint32_t index, const struct sim_run_figures *figures)
{
    struct tally *tally = ctx;
    const struct result *result = &figures->result;
    if (index >= tally->plain || result->of[RESULT_HARMED] != RESULT_NONE) {
        return;
    }
    tally->runs++;
    tally->stops[MAX(result->of[RESULT_STOP_REASON], CAU_WHY_NONE)]++;
    if (is_late(tally, result)) {
        tally->late++;
        tally->overrun_percent +=
            tally->deadline != NULL
                ? 100 * result->of[RESULT_LENGTH] / MAX(tally->deadline->limit / 1000000, 1)
                : 100 * (result->of[RESULT_WINDOWS] - 1);
    }
}

static cau_msec get_time_limit(const struct cau_policy *policy, size_t index)
{
    cau_msec limit;
    memcpy(&limit, (const char *)policy + time_limits[index].offset, sizeof limit);
    return limit;
}

/* Lists the options in which an attempt differs from the policy, as settings. */
static struct strv list_settings(const struct attempt *attempt, const struct cau_policy *policy)
{
    struct strv settings = {0};
    bool raises_failed = attempt->policy.max_failed_nodes != policy->max_failed_nodes;
    if (attempt->policy.max_parallel_nodes != policy->max_parallel_nodes) {
        strv_addf(&settings, "policy.max_parallel_nodes=%u", attempt->policy.max_parallel_nodes);
    }
    if (raises_failed) {
        strv_addf(&settings, "policy.max_failed_nodes=%u", attempt->policy.max_failed_nodes);
    }
    if (raises_failed || attempt->policy.max_lost_nodes != policy->max_lost_nodes) {
        strv_addf(&settings, "policy.max_lost_nodes=%u", attempt->policy.max_lost_nodes);
    }
    for (size_t i = 0; i < ARRAY_SIZE(time_limits); i++) {
        char text[CAU_UNIT_MAX];
        cau_msec limit = get_time_limit(&attempt->policy, i);
        if (limit != get_time_limit(policy, i)) {
            strv_addf(&settings, "policy.%s=%s", stop_option(time_limits[i].why),
                      cau_duration_write(limit * 1000000, text));
        }
    }
    return settings;
}

/* Returns false if the attempt cannot be simulated. */
static bool simulate(const struct forecast_answer *answer, const struct attempt *attempt,
                     uint32_t runs, struct tally *ret)
{
    STRV settings = list_settings(attempt, &answer->scenario->options.policy);
    if (attempt->without_margin) {
        strv_split(&settings, "policy.window_probability=0 policy.turn_time=0s", " ");
    }
    const struct scenario_over over = {.settings = (const char *const *)settings.list,
                                       .setting_count = settings.count};
    CAU_OWNED char *text = scenario_write(answer->scenario), *why = NULL;
    struct scenario *scenario = scenario_read(text, strlen(text), &over, &why);
    if (scenario == NULL) {
        return false;
    }
    if (runs == PROBE_RUNS) {
        scenario->bad_updates.given = false;
    }
    const char *left_out = NULL;
    const struct sim_estimate_options options = {
        .scenario = scenario,
        .engine = answer->engine_is_given
                      ? answer->options.engine
                      : sim_estimate_engine(scenario, answer->options.seed, &left_out),
        .requirements = attempt->deadline,
        .requirement_count = attempt->deadline != NULL,
        .seed = answer->options.seed,
        .runs = runs,
        .jobs = answer->options.jobs,
        .each = count_run,
        .ctx = ret};
    struct sim_estimate estimate;
    *ret = (struct tally){.deadline = attempt->deadline, .plain = runs};
    bool done = sim_estimate_make(&estimate, &options, &why) == 0;
    ret->fitting =
        1 - (attempt->deadline != NULL ? estimate.required[0] : estimate.overrun).probability;
    sim_estimate_done(&estimate);
    scenario_free(scenario);
    return done;
}

/* Doubles each time limit that aborts more than `tolerated` runs, up to the available time. Returns
 * whether there was one. */
static bool raise_time_limits(struct attempt *attempt, const struct tally *tally, double tolerated)
{
    bool raised = false;
    for (size_t i = 0; i < ARRAY_SIZE(time_limits); i++) {
        enum cau_reason why = time_limits[i].why;
        cau_msec limit = get_time_limit(&attempt->policy, i);
        cau_msec longer = MIN(cau_msec_add(limit, limit), attempt->available);
        /* begin_until must leave time for the last nodes, and must stay below stop_after. */
        bool is_too_long = why == CAU_WHY_BEGIN_UNTIL &&
                           longer >= MIN(attempt->available, attempt->policy.stop_after_ms);
        if (tally->stops[why] > tolerated && longer > limit && !is_too_long) {
            memcpy((char *)&attempt->policy + time_limits[i].offset, &longer, sizeof longer);
            raised = true;
        }
    }
    return raised;
}

/* Raises each option that more than `share` of the runs need. Returns whether there was one. */
static bool raise_options(struct attempt *attempt, const struct tally *tally, double share,
                          const struct scenario *scenario)
{
    struct cau_policy *policy = &attempt->policy;
    const struct cau_policy before = *policy;
    uint32_t most = sim_room(scenario), nodes = scenario->node_count;
    double tolerated = share * tally->runs;
    if (raise_time_limits(attempt, tally, tolerated)) {
        return true; /* the aborted runs have not shown whether they would be late */
    }
    if (tally->late > tolerated && policy->max_parallel_nodes < most) {
        double factor = fmax(STEP_LEAST, (double)tally->overrun_percent / 100 / tally->late);
        policy->max_parallel_nodes = (uint32_t)fmin(
            most, fmax(policy->max_parallel_nodes + 1, policy->max_parallel_nodes * factor));
    }
    if (tally->stops[CAU_WHY_MAX_LOST_NODES_EXCEEDED] > tolerated &&
        policy->max_lost_nodes < most) {
        policy->max_lost_nodes += 1 + policy->max_lost_nodes / 2;
    }
    if (tally->stops[CAU_WHY_MAX_FAILED_NODES_EXCEEDED] > tolerated &&
        policy->max_failed_nodes < nodes / 2) {
        policy->max_failed_nodes += 1 + policy->max_failed_nodes / 2;
    }
    return policy->max_parallel_nodes != before.max_parallel_nodes ||
           policy->max_lost_nodes != before.max_lost_nodes ||
           policy->max_failed_nodes != before.max_failed_nodes;
}

static const struct sim_requirement *find_failing_deadline(const struct forecast_answer *answer)
{
    for (uint32_t i = 0; i < answer->required->sampled_count; i++) {
        const struct sim_requirement *one = &answer->required->sampled[i];
        if (one->event == SIM_EVENT_LONGER &&
            answer->assessment.judgements[one->index].verdict == SIM_FAIL) {
            return one;
        }
    }
    return NULL;
}

/* Returns the length of the deadline, or else what the start leaves of the first window. */
static cau_msec find_available_time(const struct scenario *scenario,
                                    const struct sim_requirement *deadline)
{
    if (deadline != NULL) {
        return deadline->limit / 1000000;
    }
    struct cau_window window = {0};
    cau_calendar_windows(scenario->options.windows, scenario->options.window_count,
                         scenario->start_ms, &window, 1);
    return window.closes - MAX(window.opens, scenario->start_ms);
}

/* Returns the options of an attempt as flags, malloc'd. */
static char *format_flags(const struct attempt *attempt, const struct cau_policy *policy)
{
    STRV settings = list_settings(attempt, policy);
    CAU_TEXT(flags);
    for (uint32_t i = 0; i < settings.count; i++) {
        char flag[CAU_OPTION_FLAG_MAX];
        cau_text_item(&flags, " ", "%s %s",
                      cau_option_flag(sim_over_option_of(settings.list[i]), flag),
                      strchr(settings.list[i], '=') + 1);
    }
    return cau_text_take(&flags);
}

/* Finds out whether the same runs would be in time more often if they kept no margin at the end of
 * a window. */
static void try_without_margin(struct forecast_answer *answer, struct attempt attempt)
{
    const struct cau_options *options = &answer->scenario->options;
    const struct sim_estimate *estimate = &answer->forecast.estimate;
    const struct sim_count *late =
        attempt.deadline != NULL ? &estimate->required[attempt.deadline - answer->required->sampled]
                                 : &estimate->overrun;
    struct tally tally;
    attempt.without_margin = true;
    if (options->window_count > 0 && (options->turn_ms > 0 || options->window_probability > 0) &&
        simulate(answer, &attempt, MIN(estimate->runs, MARGIN_RUNS), &tally) &&
        tally.fitting >= 1 - late->probability + WINDOW_MISSES) {
        answer->fit.margin = options->turn_ms > 0 ? "turn_time" : "window_probability";
        answer->fit.share_without_margin = tally.fitting;
    }
}

void forecast_find_fit(struct forecast_answer *answer)
{
    const struct scenario *scenario = answer->scenario;
    const struct cau_policy *policy = &scenario->options.policy;
    struct attempt attempt = {.deadline = find_failing_deadline(answer), .policy = *policy};
    double allowed = attempt.deadline != NULL ? attempt.deadline->below : WINDOW_MISSES;
    bool misses_window = scenario->options.window_count > 0 &&
                         answer->forecast.estimate.overrun.probability > allowed;
    if (attempt.deadline == NULL && !misses_window) {
        return;
    }
    attempt.available = find_available_time(scenario, attempt.deadline);
    try_without_margin(answer, attempt);
    /* A few runs show a large miss, so only the last steps need a full sample. */
    struct tally tally;
    uint32_t runs = PROBE_RUNS;
    for (uint32_t step = 0;; step++) {
        runs = step == STEPS_MAX ? SAMPLE_RUNS : runs;
        if (!simulate(answer, &attempt, runs, &tally)) {
            return;
        }
        double share = runs == PROBE_RUNS ? 1.0 / PROBE_RUNS : SOUND_PART * allowed;
        if (step < STEPS_MAX && raise_options(&attempt, &tally, share, scenario)) {
            continue;
        }
        if (runs == SAMPLE_RUNS) {
            break;
        }
        runs = SAMPLE_RUNS;
    }
    answer->fit.flags = format_flags(&attempt, policy);
    answer->fit.share = tally.fitting;
    answer->fit.is_enough = 1 - tally.fitting <= allowed;
    answer->fit.is_late = tally.late > allowed * tally.runs;
}

void forecast_output_fit(struct output *out, const struct forecast_answer *answer)
{
    const struct forecast_fit *fit = &answer->fit;
    char share[MEASURE_TEXT_MAX];
    if (fit->margin != NULL) {
        output_field(out, "To fit",
                     "%s holds back a node that might end after the window. Without that margin "
                     "(%s--window-probability 0), %s of the runs finish in time, but a node may "
                     "be out of service when the window closes",
                     fit->margin, streq(fit->margin, "turn_time") ? "--turn-time 0 " : "",
                     measure_percent(fit->share_without_margin, share));
    }
    if (fit->flags == NULL || (*fit->flags == '\0' && !fit->is_late)) {
        return;
    }
    if (*fit->flags == '\0') {
        output_field(out, "To fit", "runs need more time; quorum allows no more nodes at once");
    } else if (!fit->is_enough) {
        output_field(out, "To fit", "even with %s, only %s of the runs finish in time", fit->flags,
                     measure_percent(fit->share, share));
    } else {
        output_field(out, "To fit",
                     "with %s, %s of the runs finish in time. That may be less safe; `caucus "
                     "policy check` shows what it costs",
                     fit->flags, measure_percent(fit->share, share));
    }
}
