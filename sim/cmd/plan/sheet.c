/* Divides the fields of a plan's summary between the boxes of the first sheet, which is signed, and
 * the details. */
#include "sim/cmd/sheet.h"
#include "sim/cmd/plan/plan.h"

static const struct sheet_box boxes[SHEET_BOXES] = {
    {"What changes, and when",
     "Changes",
     NULL,
     {"Starts", "Windows", "Duration", "Based on", "Fails", "Skipped"}},
    {"What is interrupted", "Downtime", NULL, {"Restarts", "Quorum", "Redundancy"}},
    {"The worst case",
     "Worst case",
     "the search has found no case to report",
     {"Searched", "Risk", "Before", "Bad update", "Fencing", "Advice"}},
    {"The way back", "Going back", "no update is listed, so there is none to undo", {NULL}},
};

static bool passed_all_checks(const struct plan *plan)
{
    return json_count(plan->findings) == 0 && plan->notes.count == 0 && plan->skip.count == 0;
}

static bool is_routine(const struct plan *plan, const char *label)
{
    return streq(label, "Order") || streq(label, "Waits") ||
           (streq(label, "Checks") && passed_all_checks(plan)) ||
           (streq(label, "Searched") && plan->faults_tried >= plan->fault_count);
}

void plan_output_sheet(struct output *out, const struct plan *plan, const struct strv *fields)
{
    STRV shown = {0};
    for (uint32_t i = 0; i < fields->count; i += 2) {
        if (!is_routine(plan, fields->list[i])) {
            strv_add(&shown, fields->list[i]);
            strv_add(&shown, fields->list[i + 1]);
        }
    }
    forecast_output_timeline(out, &plan->answer, PLAN_COMMAND, true);
    sheet_output(out, boxes, &shown);
}

void plan_output_routine(struct output *out, const struct plan *plan, const struct strv *fields)
{
    for (uint32_t i = 0; i < fields->count; i += 2) {
        if (is_routine(plan, fields->list[i])) {
            output_field(out, fields->list[i], "%s", fields->list[i + 1]);
        }
    }
}
