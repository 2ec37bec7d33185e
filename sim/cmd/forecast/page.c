/* Arranges a forecast. The text is a list of fields. The page has the same fields in boxes, below
 * the verdict and a picture of the typical run. */
#include "sim/cmd/forecast/answer.h"
#include "sim/cmd/sheet.h"
#include "sim/study/stats/measures.h"

#include <inttypes.h>
#include <math.h>

#define COMMAND "forecast"

static const struct sheet_box boxes[SHEET_BOXES] = {
    {"How long it takes",
     "Duration",
     NULL,
     {"Time", "Order", "Windows", "To fit", "Waits", "Based on"}},
    {"What is interrupted", "Downtime", NULL, {"Restarts", "Quorum"}},
    {"The worst case", "Worst case", "no faults were tried", {"Searched", "Fencing"}},
    {"The risk",
     "Risk",
     "not estimated, because no node is taken out of service",
     {"Stops", "Before", "Assumed", "Weighted"}},
};

static void output_fields(struct output *out, const struct forecast_answer *answer)
{
    CAU_TEXT(stops);
    forecast_output_run(out, answer);
    stops_append_lines(&stops, &answer->forecast.estimate.stops);
    output_field(out, "Stops", "%s", stops.data);
    forecast_output_time(out, answer);
    forecast_output_fit(out, answer);
    output_field(out, "Worst case", "%s", answer->worst.text != NULL ? answer->worst.text : "");
    if (answer->worst.loss_count > 0) {
        output_field(out, "Searched",
                     "%" PRIu64
                     " permanent faults of nodes and of any sites or witness were tried; "
                     "`caucus verify` also tries bad updates, short faults and pairs",
                     answer->worst.tried);
    }
    forecast_output_fencing(out, answer->options.scenario);
    forecast_output_basis(out, answer);
    forecast_output_strata(out, &answer->forecast.estimate);
}

static void output_run_count(struct output *out, const struct forecast_answer *answer)
{
    output_field(out, "Forecast", "from %" PRIu32 " simulated runs of cluster %s",
                 answer->forecast.estimate.runs, answer->scenario->cluster);
}

void forecast_output_text(struct output *out, const struct forecast_answer *answer)
{
    output_select(out, OUTPUT_TEXT);
    required_output(out, answer->required, &answer->assessment);
    output_run_count(out, answer);
    output_fields(out, answer);
}

/* ---- the page ---- */

/* Appends how often the result is Succeeded, and returns that probability. */
static double append_success_rate(struct cau_text *text, const struct sim_estimate *estimate)
{
    static const enum campaign_event other_results[] = {CAMPAIGN_FAILED, CAMPAIGN_PARTIALLY_FAILED,
                                                        CAMPAIGN_CANCELED, CAMPAIGN_REFUSED,
                                                        CAMPAIGN_NOT_ENDED};
    double success = 1, error = 0;
    char share[MEASURE_TEXT_MAX];
    for (size_t i = 0; i < ARRAY_SIZE(other_results); i++) {
        const struct sim_count *count = &estimate->events[other_results[i]];
        success -= count->probability;
        error = count->probability > 0 ? hypot(error, sim_count_error(count)) : error;
    }
    if (success >= 1) {
        cau_text_say(text, "The run succeeds in every simulation");
    } else if (success < 1e-9) { /* the sum has rounding errors */
        cau_text_say(text, "The run succeeds in no simulation");
    } else {
        cau_text_printf(text, "The run succeeds in %s of the simulations",
                        measure_format_estimate(MEASURE_QUORUM_LOST, success, error, share));
    }
    return success;
}

/* The verdict is green only if requirements pass, because only they say what is good enough. It is
 * red if one fails, or if most runs do. `failures` are the fields that name the nodes. */
static void output_verdict_box(struct output *out, const struct forecast_answer *answer,
                               const struct strv *failures)
{
    static const char *const verdicts[] = {[SIM_PASS] = "All requirements pass. ",
                                           [SIM_INCONCLUSIVE] = "A requirement is undecided. ",
                                           [SIM_FAIL] = "A requirement fails. "};
    enum sim_verdict verdict = answer->assessment.verdict;
    bool has_requirements = answer->required->count > 0;
    CAU_TEXT(text);
    cau_text_say(&text, has_requirements ? verdicts[verdict] : "");
    double success = append_success_rate(&text, &answer->forecast.estimate);
    cau_text_say(&text, "; ");
    forecast_append_duration(&text, answer);
    cau_text_say(&text, "; ");
    forecast_append_interruptions(&text, answer);
    enum output_tone tone = verdict == SIM_FAIL || success <= 0.5 ? OUTPUT_BAD
                            : verdict == SIM_INCONCLUSIVE         ? OUTPUT_WARNING
                            : has_requirements                    ? OUTPUT_GOOD
                                                                  : OUTPUT_NEUTRAL;
    output_begin_box(out, output_box_class(tone), NULL);
    output_lead(out, tone, "%s", text.data);
    for (uint32_t i = 0; i < failures->count; i += 2) {
        output_field(out, failures->list[i], "%s", failures->list[i + 1]);
    }
    required_output(out, answer->required, &answer->assessment);
    output_end_box(out);
}

/* Collects the fields as labels and texts: those about nodes that are not updated, and the others.
 */
static void record_fields(const struct forecast_answer *answer, struct strv *failures,
                          struct strv *others)
{
    STRV fields = {0};
    OUTPUT *out = output_new(COMMAND);
    output_record(out, &fields);
    output_fields(out, answer);
    for (uint32_t i = 0; i < fields.count; i += 2) {
        const char *label = fields.list[i];
        struct strv *to = streq(label, "Fails") || streq(label, "Skipped") ? failures : others;
        strv_add(to, label);
        strv_add(to, fields.list[i + 1]);
    }
}

void forecast_output_page(struct output *out, const struct forecast_answer *answer)
{
    STRV failures = {0}, others = {0};
    record_fields(answer, &failures, &others);
    output_select(out, OUTPUT_PAGE);
    output_begin_box(out, "sheet", NULL);
    output_verdict_box(out, answer, &failures);
    forecast_output_timeline(out, answer, COMMAND, true);
    sheet_output(out, boxes, &others);
    output_end_box(out);
    output_heading(out, "The run in detail");
    output_run_count(out, answer);
    forecast_output_timeline(out, answer, COMMAND, false);
    forecast_output_services(out, answer, NULL);
}
