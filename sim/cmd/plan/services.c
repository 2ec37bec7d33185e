/* What the typical run of a plan does to the services. */
#include "core/cli/calendar.h"
#include "sim/cmd/plan/plan.h"

#define OUTAGES_MAX 200u /* rows */

void plan_output_outages(struct output *out, const struct plan *plan)
{
    const struct scenario *scenario = plan->question.scenario;
    const struct cau_options *options = &scenario->options;
    const struct forecast_timeline *timeline = &plan->answer.forecast.timeline;
    char moment[CAU_MOMENT_MAX], span[CAU_UNIT_MAX];
    uint32_t count = 0;
    for (uint32_t i = 0; i < timeline->outage_count; i++) {
        const struct forecast_stretch *outage = &timeline->outages[i];
        if (count++ >= OUTAGES_MAX) {
            continue;
        }
        if (count == 1) {
            output_heading(out, "When services are interrupted");
            output_paragraph(out, "These are the times of a typical run. They shift if a node is "
                                  "faster or slower.");
            output_table(out, "Interruptions", "When|Service|Down for");
        }
        if (options->window_count > 0) {
            output_cell(
                out, "%s",
                cau_calendar_say(options->windows, options->window_count, outage->from, moment));
        } else {
            output_cell(out, "%s after the start",
                        forecast_span((outage->from - timeline->begins) * 1000000, span));
        }
        uint32_t index = outage->index;
        const struct forecast_service *service = &plan->answer.forecast.services[index];
        output_cell(out, "%s", scenario->services[index].name);
        output_cell(out, "%s",
                    outage->to == CAU_NEVER            ? "still down at the end"
                    : service->at_most > service->down ? "not yet timed"
                    : outage->to - outage->from < 1000
                        ? "under 1s"
                        : forecast_span((outage->to - outage->from) * 1000000, span));
    }
    if (count > OUTAGES_MAX) {
        output_paragraph(out, "Only the first %u of %u interruptions are listed.", OUTAGES_MAX,
                         count);
    }
}

void plan_output_primaries(struct output *out, const struct plan *plan)
{
    const struct scenario *scenario = plan->question.scenario;
    output_table(out, "Primaries", "Replicated service|Primary (promoted) now|After a typical run");
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        const struct scenario_service *service = &scenario->services[i];
        if (!service->promotable) {
            continue;
        }
        CAU_TEXT(before);
        CAU_TEXT(after);
        for (uint32_t k = 0; k < service->role_count; k++) {
            const struct scenario_role *role = &scenario->roles[service->roles[k]];
            uint32_t node = plan->answer.forecast.timeline.promoted_on[service->roles[k]];
            if (role->promoted && role->node != CAU_NO_NODE) {
                cau_text_item(&before, ", ", "%s", scenario->nodes[role->node].name);
            }
            if (node != CAU_NO_NODE) {
                cau_text_item(&after, ", ", "%s", scenario->nodes[node].name);
            }
        }
        output_cell(out, "%s", service->name);
        output_cell(out, "%s", before.size > 0 ? before.data : "none");
        output_cell(out, "%s", after.size > 0 ? after.data : "none");
    }
}
