/* The first sheet of a plan's page. It sorts the fields of the summary into boxes, one for each
 * question of whoever signs it. A field that is not listed here is shown as a caution, so that
 * nothing can go missing from the sheet. */
#include "sim/cmd/plan/plan.h"

enum box { CHANGES, INTERRUPTED, WORST_CASE, WAY_BACK, CAUTION, DETAILS };

/* The label of a box's main field is left out, because the heading stands for it. */
static const struct {
    const char *heading, *main, *empty;
} boxes[] = {
    [CHANGES] = {"What changes, and when", "Changes", NULL},
    [INTERRUPTED] = {"What is interrupted", "Downtime", NULL},
    [WORST_CASE] = {"The worst case", "Worst case", "the search has found no case to report"},
    [WAY_BACK] = {"The way back", "Going back", "no update is listed, so there is none to undo"},
    [CAUTION] = {"Also consider", NULL, NULL},
};

static const struct {
    const char *label;
    enum box box;
} places[] = {
    {"Starts", CHANGES},      {"Windows", CHANGES},        {"Duration", CHANGES},
    {"Based on", CHANGES},    {"Changes", CHANGES},        {"Fails", CHANGES},
    {"Skipped", CHANGES},     {"Downtime", INTERRUPTED},   {"Restarts", INTERRUPTED},
    {"Quorum", INTERRUPTED},  {"Redundancy", INTERRUPTED}, {"Worst case", WORST_CASE},
    {"Searched", WORST_CASE}, {"Risk", WORST_CASE},        {"Going back", WAY_BACK},
    {"Before", WORST_CASE},   {"Bad update", WORST_CASE},  {"Order", DETAILS},
    {"Waits", DETAILS},       {"Fencing", WORST_CASE},     {"Advice", WORST_CASE},
};

static bool passed_all_checks(const struct plan *plan)
{
    return json_count(plan->findings) == 0 && plan->notes.count == 0 && plan->skip.count == 0;
}

static enum box box_of(const struct plan *plan, const char *label)
{
    if ((streq(label, "Checks") && passed_all_checks(plan)) ||
        (streq(label, "Searched") && plan->faults_tried >= plan->fault_count)) {
        return DETAILS;
    }
    for (size_t i = 0; i < ARRAY_SIZE(places); i++) {
        if (streq(places[i].label, label)) {
            return places[i].box;
        }
    }
    return CAUTION;
}

/* Prints the fields of a box, apart from its main one. */
static void output_fields(struct output *out, const struct plan *plan, const struct strv *fields,
                          enum box box, const char *main)
{
    for (uint32_t i = 0; i < fields->count; i += 2) {
        const char *label = fields->list[i];
        if (box_of(plan, label) == box && !streq(label, main)) {
            output_field(out, label, "%s", fields->list[i + 1]);
        }
    }
}

static void output_box(struct output *out, const struct plan *plan, const struct strv *fields,
                       enum box box)
{
    bool has_main = false;
    output_begin_box(out, box == CAUTION ? "box caution" : "box", boxes[box].heading);
    for (uint32_t i = 0; i < fields->count; i += 2) {
        if (streq(fields->list[i], boxes[box].main)) {
            output_paragraph(out, "%s", fields->list[i + 1]);
            has_main = true;
        }
    }
    if (!has_main && boxes[box].empty != NULL) {
        output_paragraph(out, "%s", boxes[box].empty);
    }
    output_fields(out, plan, fields, box, boxes[box].main);
    output_end_box(out);
}

static void output_pair(struct output *out, const struct plan *plan, const struct strv *fields,
                        enum box left, enum box right)
{
    output_begin_box(out, "row", NULL);
    output_box(out, plan, fields, left);
    output_box(out, plan, fields, right);
    output_end_box(out);
}

void plan_output_sheet(struct output *out, const struct plan *plan, const struct strv *fields)
{
    bool has_caution = false;
    for (uint32_t i = 0; i < fields->count; i += 2) {
        has_caution |= box_of(plan, fields->list[i]) == CAUTION;
    }
    plan_output_timeline(out, plan, true);
    output_pair(out, plan, fields, CHANGES, INTERRUPTED);
    output_pair(out, plan, fields, WORST_CASE, WAY_BACK);
    if (has_caution) {
        output_box(out, plan, fields, CAUTION);
    }
}

void plan_output_routine(struct output *out, const struct plan *plan, const struct strv *fields)
{
    output_fields(out, plan, fields, DETAILS, NULL);
}
