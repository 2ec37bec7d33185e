/* See report.h. */
#include "sim/cmd/tune/report.h"

#include "core/util/csv.h"
#include "core/util/owned.h"
#include "scenarios/format/profile.h"
#include "sim/cmd/forecast/answer.h"
#include "sim/cmd/tune/figures.h"
#include "sim/cmd/tune/table.h"
#include "sim/run/room.h"
#include "sim/study/stats/explain.h"

#include <assert.h>
#include <inttypes.h>
#include <math.h>

#define FRONT_SHOWN    8u
#define SETTINGS_SHOWN 3u /* of a rejected policy; more of them are only on the page */

static double mean_of(enum measure measure, struct tune_sample sample)
{
    return tune_mean(&(struct tune_limit){.measure = measure}, sample);
}

/* ---- the best trade-offs ---- */

enum { DURATION, RISK, NO_SPARE_VOTE, DOWNTIME, COSTS };

/* The risk is the share of the runs in which any limited event happens. */
static void costs_of(const struct tune *tune, uint32_t index, double ret[COSTS])
{
    struct tune_sample sample = tune->trials[index].samples[TUNE_SEARCH];
    double failures = 0;
    for (uint32_t run = 0; run < sample.runs; run++) {
        bool any = false;
        for (uint32_t i = 0; i < tune->limits.event_count; i++) {
            any |=
                sim_requirement_happened(&tune->limits.list[i].requirement, tune_row(sample, run));
        }
        failures += any;
    }
    ret[DURATION] = tune_duration(sample, tune->quantile).value;
    ret[RISK] = failures / sample.runs;
    ret[NO_SPARE_VOTE] = mean_of(MEASURE_NO_SPARE_VOTE, sample);
    ret[DOWNTIME] = mean_of(MEASURE_DOWNTIME, sample);
}

static bool is_finalist(const struct tune *tune, uint32_t index)
{
    const struct tune_trial *trial = &tune->trials[index];
    return trial->rejected == NULL && trial->samples[TUNE_SEARCH].runs == tune->runs;
}

/* Is no other finalist as good in all costs? Of similar ones, the best or else the first counts. */
static bool is_on_front(const struct tune *tune, uint32_t index)
{
    double mine[COSTS], other[COSTS];
    bool beaten = !is_finalist(tune, index);
    costs_of(tune, index, mine);
    for (uint32_t i = 0; i < tune->count && !beaten; i++) {
        if (i != index && is_finalist(tune, i)) {
            bool worse = false, better = i == tune->best || (i < index && index != tune->best);
            costs_of(tune, i, other);
            for (uint32_t k = 0; k < COSTS; k++) {
                worse |= other[k] > mine[k] * (1 + TUNE_NOTICEABLE);
                better |= other[k] * (1 + TUNE_NOTICEABLE) < mine[k];
            }
            beaten = better && !worse;
        }
    }
    return !beaten;
}

/* Returns why a policy that broke no limit in the search is not the recommended one. */
static const char *explain_runner_up(const struct tune *tune, uint32_t index)
{
    const struct tune_sample *samples = tune->trials[index].samples;
    double ratio = tune_ratio(samples[TUNE_SEARCH], tune->trials[tune->best].samples[TUNE_SEARCH],
                              tune->quantile);
    if (index == 0 && tune_present_fails(tune)) {
        return "fails a requirement";
    }
    if (ratio >= 1) {
        return "not faster";
    }
    return ratio > 1 - TUNE_NOTICEABLE || samples[TUNE_TEST].runs > 0
               ? "gains too little"
               : "its first runs gained too little, so it had no final test";
}

static void add_front(struct output *out, const struct tune *tune)
{
    output_paragraph(out,
                     "Best trade-offs found, in the %" PRIu32 " runs of the search:", tune->runs);
    output_table(out, "Best trade-offs",
                 "#Duration|#Any failure|#No spare vote|#Downtime|Policy (* recommended)|Why not "
                 "recommended");
    for (uint32_t i = 0, shown = 0; i < tune->count; i++) {
        char buf[MEASURE_TEXT_MAX];
        double costs[COSTS];
        if (i != tune->best && i != 0 && (!is_on_front(tune, i) || shown++ >= FRONT_SHOWN)) {
            continue;
        }
        costs_of(tune, i, costs);
        CAU_TEXT(settings);
        tune_append_settings(&settings, tune, i, TUNE_VALUE_SHOWN);
        output_cell(out, "%s",
                    measure_format(MEASURE_DURATION, costs[DURATION] * RESULT_MINUTE, buf))
            ->chosen = i == tune->best;
        output_cell(out, "%s", measure_percent(costs[RISK], buf));
        output_cell(out, "%s", measure_format(MEASURE_NO_SPARE_VOTE, costs[NO_SPARE_VOTE], buf));
        output_cell(out, "%s", measure_format(MEASURE_DOWNTIME, costs[DOWNTIME], buf));
        output_cell(out, "%s", i == 0 ? "current" : settings.data);
        output_cell(out, "%s", i == tune->best ? "" : explain_runner_up(tune, i));
    }
}

/* ---- the report ---- */

/* Lists every measure in which a policy is significantly worse than the current one, however
 * little. */
static void list_worse_measures(struct strv *list, const struct tune *tune, uint32_t index)
{
    for (enum measure i = 0; i < MEASURE_DURATION; i++) {
        char a[MEASURE_TEXT_MAX], b[MEASURE_TEXT_MAX];
        if (!tune_shows(tune, i)) {
            continue;
        }
        struct stats_interval more =
            tune_excess(&(struct tune_limit){.measure = i}, tune->trials[index].samples[TUNE_TEST],
                        tune->trials[0].samples[TUNE_TEST], 1);
        const char *present = tune_format_figure(tune, i, 0, a);
        const char *own = tune_format_figure(tune, i, index, b);
        if (more.low > 0 && strcmp(present, own) != 0) {
            strv_addf(list, "%s (%s against %s)", measures[i].better, present, own);
        } else if (more.low > 0 && measure_round(i, more.value, 0) > 0) {
            enum measure unit = measures[i].inverted ? MEASURE_QUORUM_LOST : i;
            strv_addf(list, "%s (by %s)", measures[i].better,
                      measure_format_estimate(unit, more.value, more.value, a));
        }
    }
}

static void add_safer(struct output *out, const struct tune *tune, const char *flags)
{
    char text[4][MEASURE_TEXT_MAX];
    STRV worse = {0};
    if (tune->safer == 0) {
        return;
    }
    const char *duration = tune_format_figure(tune, MEASURE_DURATION, tune->safer, text[0]);
    const char *present = tune_format_figure(tune, MEASURE_DURATION, 0, text[1]);
    CAU_OWNED char *speed = streq(duration, present)
                                ? xstrdup("as long as now")
                                : xasprintf("%s instead of %s", duration, present);
    output_command(out, "Safer", flags);
    output_field(out, "Effect", "a bad update then harms %s nodes instead of %s, and runs take %s",
                 tune_format_figure(tune, MEASURE_HARMED, tune->safer, text[2]),
                 tune_format_figure(tune, MEASURE_HARMED, 0, text[3]), speed);
    list_worse_measures(&worse, tune, tune->safer);
    CAU_OWNED char *price = strv_join(&worse, "; ");
    if (worse.count > 0) {
        output_field(out, "Price", "with the current policy, %s", price);
    } else if (sim_has_failures(tune->space->base)) {
        output_field(out, "Price", "none: it is significantly worse in no measure");
    } else {
        output_field(out, "Price",
                     "not known: a node that fails by chance may stop the run, but this scenario "
                     "has no failure rates; see --assume");
    }
}

static void add_trades(struct output *out, const struct tune *tune)
{
    STRV worse = {0};
    list_worse_measures(&worse, tune, tune->best);
    for (uint32_t i = 0; i < worse.count; i++) {
        output_field(out, "Trade-off", "with the current policy %s", worse.list[i]);
    }
    bool any = worse.count > 0;
    CAU_OWNED char *quorum =
        sim_harm_describe_quorum(&tune->trials[tune->best].harm, &tune->trials[0].harm);
    enum scenario_bad_kind kind =
        sim_harm_find_worse(&tune->trials[tune->best].harm, &tune->trials[0].harm, 0);
    if (kind != BAD_KINDS) {
        output_field(out, "Trade-off",
                     "an update that %s can harm more nodes, as --max-harmed-nodes allows",
                     scenario_bad_phrases[kind]);
        any = true;
    }
    if (quorum != NULL) {
        output_field(out, "Trade-off", "%s", quorum);
        any = true;
    }
    if (tune->caveat != NULL) {
        output_field(out, "Trade-off",
                     "quorum is lost less often overall, but with other durations %s",
                     tune->caveat);
    } else if (!any) {
        output_field(out, "Trade-off", "none: it is significantly worse in no measure");
    }
}

static void add_strength(struct output *out, const struct tune *tune)
{
    bool holds = tune->has_strength;
    for (uint32_t i = 0; i < SIM_RATE_SCALES; i++) {
        if (tune->weaknesses[i] != NULL) {
            output_field(out, "Strength", "at %s the assumed rates, %s", sim_rate_scales[i].name,
                         tune->weaknesses[i]);
            holds = false;
        }
    }
    if (holds) {
        output_field(out, "Strength", "no limit fails from a tenth to ten times the assumed rates");
    }
}

static bool has_current_duration(const struct tune *tune)
{
    return isfinite(tune_duration(tune->trials[0].samples[TUNE_TEST], tune->quantile).value);
}

static void add_banner_of_change(struct output *out, const struct tune *tune, const char *flags)
{
    char a[MEASURE_TEXT_MAX], b[MEASURE_TEXT_MAX];
    const char *duration = tune_format_figure(tune, MEASURE_DURATION, tune->best, a);
    const char *loss = tune->trials[tune->best].loss;
    CAU_TEXT(text);
    cau_text_printf(&text, loss == NULL ? "Use %s: " : "Your limits allow %s: ", flags);
    if (has_current_duration(tune)) {
        cau_text_printf(&text, "runs take %s instead of %s (%s), within all limits.", duration,
                        tune_format_figure(tune, MEASURE_DURATION, 0, b),
                        tune_objective_name(tune));
    } else {
        cau_text_printf(&text,
                        "runs take %s (%s), within all limits. The current policy aborts too many "
                        "runs to have such a figure.",
                        duration, tune_objective_name(tune));
    }
    if (loss != NULL) {
        cau_text_printf(&text, " That is a trade, not a recommendation: " CHOICE_REJECTED,
                        "this change", loss);
    }
    output_banner(out, OUTPUT_NEUTRAL, "%s", text.data);
}

static void add_banner_of_no_change(struct output *out, const struct tune *tune,
                                    const char *safer_flags)
{
    static const char *const answers[] = {
        [SIM_PASS] = "Keep the current policy: no other was shown to be faster within the limits.",
        [SIM_INCONCLUSIVE] = "No recommendation: it is not known whether the current policy "
                             "meets the requirements, and no faster one was shown to.",
        [SIM_FAIL] = "No recommendation: the current policy fails a requirement, and no other "
                     "was shown to meet all requirements and limits."};
    if (tune->safer != 0) {
        output_banner(out, OUTPUT_NEUTRAL,
                      "No policy was shown to be faster within the limits, but `%s` is safer "
                      "at the same speed.",
                      safer_flags);
    } else if (!has_current_duration(tune) && tune->trials[0].assessment.verdict == SIM_PASS) {
        output_banner(out, OUTPUT_NEUTRAL,
                      "No recommendation: the current policy aborts too many runs, and no other "
                      "was shown to finish within the limits. `caucus forecast` shows why they "
                      "stop.");
    } else {
        output_banner(out, OUTPUT_NEUTRAL, "%s", answers[tune->trials[0].assessment.verdict]);
    }
}

static void add_verdicts(struct output *out, const struct tune *tune, uint32_t index,
                         const struct screen_limits *limits)
{
    if (limits != NULL) {
        screen_add_verdicts(out, tune->required, &tune->trials[index].assessment, *limits);
    } else {
        required_output(out, tune->required, &tune->trials[index].assessment);
    }
}

void tune_output_lead(struct output *out, const struct tune *tune, const char *flags,
                      const char *safer_flags, const struct screen_limits *limits)
{
    if (tune->best != 0) {
        add_banner_of_change(out, tune, flags);
    } else {
        add_banner_of_no_change(out, tune, safer_flags);
    }
    add_verdicts(out, tune, tune->best, limits);
    if (tune->best != 0 && tune->trials[0].assessment.verdict != SIM_PASS) {
        output_paragraph(out, "With the current policy:");
        add_verdicts(out, tune, 0, limits);
    }
    if (limits == NULL || limits->items > 0) {
        tune_output_differences(out, tune, limits == NULL || limits->minor);
    }
    if (tune->best != 0 && sim_lacks_rates(tune->space->base)) {
        output_paragraph(
            out, "The limits on failures are INCONCLUSIVE: no failure rates; see --assume.");
    }
}

static void add_recommendation(struct output *out, const struct tune *tune, const char *flags)
{
    const struct tune_trial *best = &tune->trials[tune->best];
    struct stats_interval ratio = tune_ratio_interval(
        best->samples[TUNE_TEST], tune->trials[0].samples[TUNE_TEST], tune->quantile);
    output_command(out, "Flags", flags);
    if (has_current_duration(tune) && ratio.high < 1) {
        output_field(out, "Gain",
                     "%.1f %% of the duration (95 %% confidence interval: %.1f to %.1f)",
                     100 * (1 - ratio.value), 100 * (1 - ratio.high), 100 * (1 - ratio.low));
    }
    add_trades(out, tune);
    for (uint32_t k = 0; k < tune->space->count; k++) {
        if (tune->reasons[k] != NULL && !isnan(best->candidate.values[k])) {
            output_field(out, "Reasons", "with the current %s, %s",
                         tune->space->knobs[k].option->name, tune->reasons[k]);
        }
    }
    add_strength(out, tune);
    output_field(out, "Faults",
                 "no single fault that was tried causes a new loss of writes, quorum or a "
                 "service; %" PRIu64 " of the %" PRIu64
                 " cases of `caucus verify --faults 1` were tried, with the timing of this seed",
                 tune->tried, tune->placements);
}

static void add_rejected(struct output *out, const struct tune *tune)
{
    double least = tune->rejected_ratio;
    uint32_t fastest = tune->fastest_rejected;
    if (fastest != 0) {
        CAU_OWNED char *gain =
            least > 0
                ? xasprintf("saves %s%.0f %%", tune->best != 0 ? "another " : "", 100 * (1 - least))
                : xasprintf("is aborted less often");
        CAU_TEXT(settings);
        tune_append_settings(&settings, tune, fastest, TUNE_VALUE_SHOWN);
        uint32_t changes = 0;
        for (uint32_t k = 0; k < tune->space->count; k++) {
            changes += isnan(tune->trials[fastest].candidate.values[k]) ? 0u : 1u;
        }
        output_field(out, "Rejected", "a policy that %s, because %s", gain,
                     tune->trials[fastest].rejected);
        bool is_only_lead = tune->best == 0 && tune_present_fails(tune);
        output_select(out, changes <= SETTINGS_SHOWN || is_only_lead ? OUTPUT_BOTH : OUTPUT_PAGE);
        output_field(out, "Rejected", "it has %s", settings.data);
        output_select(out, OUTPUT_BOTH);
    }
    if (tune->failed_tests > 0) {
        output_field(out, "Note",
                     "%" PRIu32
                     " of the search's winners failed the final test, the last because %s",
                     tune->failed_tests, tune->trials[tune->failed].rejected);
    }
}

static void add_notes(struct output *out, const struct tune *tune)
{
    const struct tune_space *space = tune->space;
    CAU_OWNED char *room = tune->best == 0 ? sim_room_note(space->base) : NULL;
    for (uint32_t k = 0; k < space->count; k++) {
        const struct cau_option *option = space->knobs[k].option;
        if (space->causes.has[option - cau_option_table] && space->knobs[k].free) {
            output_field(out, "Stops", "%s aborts runs of the current policy, so it was varied too",
                         option->name);
        }
    }
    forecast_output_assumptions(out, space->base);
    if (room != NULL) {
        output_field(out, "Note", "%s", room);
    }
    for (uint32_t k = 0; k < space->count; k++) {
        if (space->knobs[k].too_short) {
            output_field(out, "Note",
                         "%s was not varied: its range is shorter than the slowest "
                         "step that it must cover",
                         space->knobs[k].option->name);
        }
    }
    if (tune->faults.defect) {
        output_field(out, "Note",
                     "a candidate was rejected because of a bug in Caucus; see candidates.csv");
    }
    forecast_output_scripted_faults(out, space->base);
}

void tune_output(struct output *out, const struct tune *tune, const char *flags,
                 const char *safer_flags)
{
    uint64_t runs = 0;
    for (uint32_t i = 0; i < tune->count; i++) {
        runs += tune->trials[i].samples[TUNE_SEARCH].runs + tune->trials[i].samples[TUNE_TEST].runs;
    }
    tune_output_lead(out, tune, flags, safer_flags, NULL);
    if (tune->best != 0) {
        add_recommendation(out, tune, flags);
    }
    add_safer(out, tune, safer_flags);
    add_rejected(out, tune);
    output_field(out, "Based on",
                 "%" PRIu32 " candidates and %" PRIu64 " simulated runs of %s, seed "
                 "%" PRIu64 ", engine %s",
                 tune->count - 1, runs,
                 tune->subject.live ? "the captured cluster" : tune->subject.name, tune->again.seed,
                 engine_name(tune->again.engine));
    add_notes(out, tune);
    output_select(out, OUTPUT_PAGE);
    output_heading(out, "All measures and their limits");
    tune_output_measures(out, tune);
    if (tune->best != 0) {
        add_front(out, tune);
    }
    output_select(out, OUTPUT_BOTH);
}

/* ---- JSON ---- */

static void put_policy(struct json_writer *json, const char *key, const struct tune *tune,
                       uint32_t index)
{
    const struct sim_assessment *assessment = &tune->trials[index].assessment;
    double figures[MEASURES];
    for (enum measure i = 0; i < MEASURES; i++) {
        figures[i] = tune_figure_of(tune, i, index);
    }
    json_begin_object(json, key);
    measures_put_json(json, figures);
    json_begin_object(json, "NodesHarmed");
    for (enum scenario_bad_kind kind = 0; kind < BAD_KINDS; kind++) {
        static const char *const keys[BAD_KINDS] = {"Fails", "Breaks", "Kills", "Crashes"};
        double mean = tune->trials[index].harm.mean[kind];
        json_put_raw(json, keys[kind], isnan(mean) ? "null" : "%.10g", mean);
    }
    json_end(json);
    json_begin_array(json, "Requirements");
    for (uint32_t i = 0; i < tune->required->count; i++) {
        if (assessment->judgements[i].detail != NULL) {
            json_begin_object(json, NULL);
            json_put_string(json, "Text", tune->required->texts[i]);
            sim_judgement_put_json(json, &assessment->judgements[i]);
            json_end(json);
        }
    }
    json_end(json);
    json_end(json);
}

void tune_json(struct json_writer *json, const struct tune *tune, const char *flags,
               const char *safer_flags)
{
    json_put_string(json, "Objective", tune_objective_name(tune));
    json_put_string(json, "Flags", flags);
    json_put_string(json, "RejectedByCheck", tune->trials[tune->best].loss);
    put_policy(json, "Current", tune, 0);
    if (tune->best != 0) {
        put_policy(json, "Recommended", tune, tune->best);
    } else {
        json_put_raw(json, "Recommended", "null");
    }
    json_put_string(json, "SaferFlags", tune->safer != 0 ? safer_flags : NULL);
    if (tune->safer != 0) {
        put_policy(json, "Safer", tune, tune->safer);
    } else {
        json_put_raw(json, "Safer", "null");
    }
}

/* ---- files ---- */

/* Empty where there is no number. */
static void append_number(struct cau_text *text, double number)
{
    cau_text_printf(text, isfinite(number) ? ",%.6g" : ",", number);
}

static void append_minutes(struct cau_text *text, struct tune_sample sample,
                           enum result_column column)
{
    double sum = 0;
    for (uint32_t i = 0; i < sample.runs; i++) {
        sum += (double)tune_row(sample, i)->of[column];
    }
    append_number(text, sum / sample.runs / RESULT_MINUTE);
}

/* Readers of candidates.csv rely on the positions of its columns, including the last. */
static bool has_column(enum measure measure)
{
    return measure != MEASURE_NO_SPARE_COPY && measure != MEASURE_HARMED && measure != MEASURE_DAYS;
}

static void append_candidate(struct cau_text *text, const struct tune *tune, uint32_t index)
{
    const struct tune_trial *trial = &tune->trials[index];
    struct tune_sample sample = trial->samples[TUNE_SEARCH];
    struct stats_interval duration = tune_duration(sample, tune->quantile);
    double costs[COSTS];
    costs_of(tune, index, costs);
    CAU_TEXT(settings);
    tune_append_settings(&settings, tune, index, INT32_MAX);
    cau_text_printf(text, "%" PRIu32 ",\"%s", index, index == 0 ? "as it is" : "");
    for (const char *at = settings.data; *at != '\0'; at++) { /* this field is always quoted */
        cau_text_printf(text, *at == '"' ? "\"%c" : "%c", *at);
    }
    cau_text_say(text, "\"");
    append_number(text, trial->parent == UINT32_MAX ? NAN : (double)trial->parent);
    cau_text_printf(text, ",%" PRIu32, sample.runs);
    append_number(text, duration.value);
    append_number(text, duration.low);
    append_number(text, duration.high);
    append_minutes(text, sample, RESULT_EXPOSED);
    append_minutes(text, sample, RESULT_SUSPENDED);
    append_minutes(text, sample, RESULT_ROLE_DOWN);
    cau_text_printf(text, ",%.6g,%d,%d", costs[RISK], is_on_front(tune, index),
                    index == tune->best && index != 0);
    for (uint32_t i = 0; i < tune->limits.event_count; i++) {
        append_number(text, tune_mean(&tune->limits.list[i], sample));
    }
    append_minutes(text, sample, RESULT_SERVICE_DOWN);
    cau_text_say(text, ",");
    if (index != 0 && index != tune->best) {
        cau_csv_add(text, trial->rejected != NULL ? trial->rejected
                          : index == tune->safer  ? "offered as the safer policy"
                                                  : "no better than another");
    }
    for (enum measure i = 0; i < MEASURE_DURATION; i++) {
        if (!has_column(i)) {
            continue;
        }
        const struct measure_info *info = &measures[i];
        double mean = tune_shows(tune, i) ? mean_of(i, sample) : NAN;
        append_number(text, info->inverted             ? 1 - mean
                            : info->unit == MEASURE_MS ? mean / RESULT_SECOND
                                                       : mean);
    }
    cau_text_printf(text, ",%s,%s\n",
                    trial->rejected == NULL ? "no"
                    : trial->by_fault       ? "fault"
                                            : "limit",
                    tune_objective_name(tune));
}

void tune_append_candidates(struct cau_text *text, const struct tune *tune)
{
    cau_text_say(text, "candidate,settings,beside,runs,objective_min,objective_low,objective_high,"
                       "exposed_min,suspended_min,role_down_min,risk,front,recommended");
    for (uint32_t i = 0; i < tune->limits.event_count; i++) {
        cau_text_printf(text, ",\"%s\"", tune->limits.list[i].requirement.text);
    }
    cau_text_say(text, ",service_down_min,why_out");
    for (enum measure i = 0; i < MEASURE_DURATION; i++) {
        if (has_column(i)) {
            cau_text_printf(text, ",%s", measures[i].key);
        }
    }
    cau_text_say(text, ",rejected,objective\n");
    for (uint32_t i = 0; i < tune->count; i++) {
        append_candidate(text, tune, i);
    }
}

char *tune_profile(const struct tune *tune)
{
    CAU_OWNED char *why = NULL;
    struct scenario *scenario =
        tune_candidate_scenario(tune->space, &tune->trials[tune->best].candidate, &why);
    struct cau_options defaults;
    assert(scenario != NULL); /* the search has already built it */
    cau_options_init(&defaults);
    struct cau_options *options = &scenario->options;
    /* The profile sets max_failed_nodes, and max_lost_nodes follows unless it is set as well. */
    defaults.policy.max_lost_nodes = options->policy.max_failed_nodes;
    cau_options_begin_layer(options);
    for (size_t i = 0; i < cau_option_count; i++) {
        options->given.has[i] = !cau_option_equal(options, &defaults, &cau_option_table[i]);
    }
    char *text = scenario_profile_write(options);
    cau_options_done(&defaults);
    scenario_free(scenario);
    return text;
}
