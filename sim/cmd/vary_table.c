/* See vary_table.h. */
#include "sim/cmd/vary_table.h"

#include "core/util/owned.h"
#include "sim/cmd/answer.h"

#include <inttypes.h>
#include <math.h>

#define FEW_RUNS 1000u

int vary_table_init(struct vary_table *table, const char **engine, struct cau_text *notes)
{
    struct vary *vary = table->vary;
    const struct scenario *base = table->question->scenario;
    int code = vary_expand(vary, base);
    for (uint32_t i = 0; code == 0 && i < vary->row_count; i++) {
        struct sim_variant *row = &table->rows[i];
        code = vary_scenario(vary, i, base, &row->scenario);
        if (code != 0) {
            return code;
        }
        question_choose_engine(table->question, row->scenario, engine, notes);
        row->row.preferred = true; /* among equals, the policy stays as it is */
        for (uint32_t k = 0; row->row.preferred && k < vary->axis_count; k++) {
            row->row.preferred =
                cau_option_equal(&row->scenario->options, &base->options, vary->axes[k].option);
        }
    }
    return code;
}

void vary_table_clear(struct vary_table *table)
{
    for (uint32_t i = 0; i < VARY_ROWS_MAX; i++) {
        sim_variant_done(&table->rows[i]);
    }
    strv_clear(&table->names);
}

/* Are the rows samples of runs? Otherwise they are the worst cases of `verify`. */
static bool is_sampled(const struct vary_table *table)
{
    return table->rows[0].row.runs > 0;
}

const char *vary_table_title(const struct vary_table *table, size_t measure, int line)
{
    bool plain = measure == MEASURE_DURATION && line == 1 && !is_sampled(table);
    return plain ? "no fault" : measures[measure].title[line];
}

/* ---- the answer ---- */

/* Names a row by the values in which it differs from the choice, and the choice by all of them. */
static void name_row(struct vary_table *table, uint32_t row)
{
    const struct vary *vary = table->vary;
    CAU_TEXT(name);
    for (uint32_t i = 0; i < vary->axis_count; i++) {
        const char *value = vary_value(vary, row, i);
        if (row == table->choice || value != vary_value(vary, table->choice, i)) {
            cau_text_item(&name, " and ", "%s=%s", vary->axes[i].option->name, value);
        }
    }
    strv_add(&table->names, name.data);
    table->rows[row].row.name = table->names.list[row];
}

static void choose(struct vary_table *table)
{
    uint32_t count = table->vary->row_count;
    enum sim_verdict best = SIM_FAIL;
    table->rule = (struct choice){.rows = table->choice_rows, .count = count};
    for (uint32_t i = 0; i < count; i++) {
        best = table->rows[i].assessment.verdict < best ? table->rows[i].assessment.verdict : best;
    }
    for (uint32_t i = 0; i < count; i++) {
        table->choice_rows[i] = &table->rows[i].row;
        table->choice_rows[i]->excluded = table->rows[i].assessment.verdict != best;
        choice_show_columns(&table->rule, table->choice_rows[i]);
    }
    table->choice = (uint32_t)choice_make(&table->rule);
    for (uint32_t i = 0; i < count; i++) {
        name_row(table, i);
    }
}

static void append_indifference(struct cau_text *text, const struct vary_table *table)
{
    const struct vary *vary = table->vary;
    bool any_failure = false, sampled = is_sampled(table);
    for (uint32_t i = 0; i < vary->row_count; i++) {
        any_failure |= table->rows[i].estimate.events[CAMPAIGN_NODE_FAILED].hits > 0;
    }
    cau_text_printf(text, "%s%s%s%s no difference here: ", vary->axes[0].option->name,
                    vary->axis_count > 1 ? " and " : " makes",
                    vary->axis_count > 1 ? vary->axes[1].option->name : "",
                    vary->axis_count > 1 ? " make" : "");
    cau_text_printf(text, "%sthe rows differ by too little to matter%s.",
                    sampled && !any_failure ? "no node fails in any run, and " : "",
                    sampled ? ", or by chance" : "");
    const struct sim_variant *chosen = &table->rows[table->choice];
    if (!choice_append_worst_case(text, &table->rule) && chosen->assessment.verdict == SIM_PASS) {
        cau_text_printf(text, chosen->row.preferred ? " Keep %s." : " Any row will do.",
                        chosen->row.name);
    }
    if (sampled && any_failure && table->rows[0].estimate.runs < FEW_RUNS) {
        cau_text_say(text, " More --runs may show a difference.");
    }
    if (sampled && !any_failure && table->question->over.assume == NULL) {
        cau_text_say(text, " --assume typical adds example failure rates.");
    }
    cau_text_say(text, "\n");
}

static void append_answer(struct cau_text *text, const struct vary_table *table)
{
    const struct vary *vary = table->vary;
    uint32_t eligible = 0;
    for (uint32_t i = 0; i < vary->row_count; i++) {
        eligible += !table->rows[i].row.excluded;
    }
    enum sim_verdict verdict = table->rows[table->choice].assessment.verdict;
    if (verdict != SIM_PASS) {
        cau_text_printf(text, "No row meets the requirements%s. ",
                        verdict == SIM_FAIL ? "" : " for certain");
    }
    if (choice_all_abort(&table->rule) && is_sampled(table)) {
        cau_text_say(text, "Most runs are aborted in every row; `caucus simulate` shows why. ");
    }
    if (choice_remaining(&table->rule) == vary->row_count) {
        append_indifference(text, table);
        return;
    }
    cau_text_say(text, verdict == SIM_PASS ? "Choose " : "Otherwise the best is ");
    const char *reason = verdict != SIM_PASS ? "it fails no requirement"
                         : eligible == 1     ? "only this meets the requirements"
                                             : "it meets the requirements";
    choice_append_explanation(text, &table->rule, eligible < vary->row_count ? reason : NULL);
    choice_append_worst_case(text, &table->rule);
    if (is_sampled(table) && table->rows[0].estimate.runs < FEW_RUNS) {
        cau_text_say(text, " More --runs may change the choice.");
    }
    cau_text_say(text, "\n");
}

/* ---- the table ---- */

/* Lines -2 and -1 are the titles. */
static const char *cell(const struct vary_table *table, int line, size_t measure,
                        char buf[MEASURE_TEXT_MAX])
{
    return line < 0 ? vary_table_title(table, measure, line + 2)
                    : choice_format(measure, table->rows[line].row.figures[measure], buf);
}

static int label_width(const struct vary *vary, uint32_t axis)
{
    size_t width = strlen(vary->axes[axis].option->name);
    for (uint32_t i = 0; i < vary->axes[axis].values.count; i++) {
        size_t size = strlen(vary->axes[axis].values.list[i]);
        width = size > width ? size : width;
    }
    return (int)width;
}

static int column_width(const struct vary_table *table, size_t measure)
{
    size_t width = 0;
    for (int line = -2; line < (int)table->vary->row_count; line++) {
        char buf[MEASURE_TEXT_MAX];
        size_t size = strlen(cell(table, line, measure, buf));
        width = size > width ? size : width;
    }
    return (int)width;
}

static void append_line(struct cau_text *text, const struct vary_table *table, int line)
{
    const struct vary *vary = table->vary;
    size_t shown[CHOICE_CRITERIA];
    size_t count = choice_columns(&table->rule, shown);
    cau_text_say(text, line == (int)table->choice ? "*" : " ");
    for (uint32_t i = 0; i < vary->axis_count; i++) {
        const char *title = line == -1 ? vary->axes[i].option->name : "";
        cau_text_printf(text, " %-*s", label_width(vary, i),
                        line >= 0 ? vary_value(vary, (uint32_t)line, i) : title);
    }
    for (uint32_t i = 0; i < count; i++) {
        char buf[MEASURE_TEXT_MAX];
        cau_text_printf(text, "  %*s", column_width(table, shown[i]),
                        cell(table, line, shown[i], buf));
    }
    if (table->required->count > 0 && line > -2) {
        cau_text_printf(text, "  %s",
                        line >= 0 ? sim_verdict_words[table->rows[line].assessment.verdict]
                                  : "Required");
    }
    cau_text_say(text, "\n");
}

void vary_table_append(struct cau_text *text, const struct vary_table *table)
{
    for (int line = -2; line < (int)table->vary->row_count; line++) {
        append_line(text, table, line);
    }
    cau_text_say(text, "\n");
}

static void append_details(struct cau_text *text, const struct vary_table *table, const char *lines)
{
    const struct scenario *base = table->question->scenario;
    const struct sim_variant *chosen = &table->rows[table->choice];
    CAU_TEXT(flags);
    vary_append_flags(&flags, table->vary, table->choice, table->question);
    cau_text_printf(text, "Flags      %s\n", flags.data);
    if (vary_pins_max_lost(table->vary)) {
        cau_text_printf(
            text,
            "Note       In every row, at most %" PRIu32
            " node%s may fail to come back (--max-lost-nodes).\n"
            "           Without that flag, --max-failed-nodes would change this limit too.\n",
            base->options.policy.max_lost_nodes,
            base->options.policy.max_lost_nodes == 1 ? "" : "s");
    }
    if (chosen->worst != CAU_NO_NODE) {
        cau_text_printf(text, "Downtime   In row *, the service that is down longest is %s%s.\n",
                        is_sampled(table) ? "usually " : "",
                        chosen->scenario->services[chosen->worst].name);
    }
    if (chosen->worst != CAU_NO_NODE && base->captured) {
        cau_text_say(
            text,
            "           The durations of operations that were never measured are estimates.\n");
    }
    cau_text_say(text, lines);
    size_t shown[CHOICE_CRITERIA];
    for (uint32_t i = 0; is_sampled(table) && i < choice_columns(&table->rule, shown); i++) {
        const struct measure_info *info = &measures[shown[i]];
        cau_text_printf(text, "%-11s%s %s: %s\n", i == 0 ? "Columns" : "", info->title[0],
                        info->title[1], info->meaning);
    }
}

/* ---- JSON ---- */

static void put_row(struct json_writer *json, const struct vary_table *table, uint32_t index)
{
    const struct sim_variant *row = &table->rows[index];
    CAU_TEXT(flags);
    json_begin_object(json, NULL);
    json_begin_object(json, "Options");
    for (uint32_t i = 0; i < table->vary->axis_count; i++) {
        json_put_string(json, table->vary->axes[i].option->name, vary_value(table->vary, index, i));
    }
    json_end(json);
    vary_append_flags(&flags, table->vary, index, table->question);
    json_put_string(json, "Flags", flags.data);
    for (uint32_t i = 0; i < MEASURES; i++) {
        const struct measure_info *measure = &measures[i];
        double value = row->row.figures[i] / (measure->unit == MEASURE_MS ? RESULT_SECOND : 1);
        json_put_raw(json, measure->key, isfinite(value) ? "%.10g" : "null",
                     measure->inverted ? 1 - value : value);
    }
    json_put_string(json, "Verdict", sim_verdict_words[row->assessment.verdict]);
    required_put_json(json, table->required, &row->assessment, &row->estimate);
    if (row->row.worst.known) {
        json_begin_object(json, "WorstCase");
        json_put_uint(json, "FaultsThatLoseQuorum", row->row.worst.quorum_lost);
        json_put_uint(json, "FaultsThatLeaveServiceDown", row->row.worst.service_lost);
        json_put_raw(json, "DowntimeSeconds", "%.10g", row->row.worst.downtime / RESULT_SECOND);
        json_end(json);
    }
    json_end(json);
}

int vary_table_answer(struct vary_table *table, const char *lines, struct json_writer *json)
{
    CAU_TEXT(lead);
    CAU_TEXT(details);
    choose(table);
    const struct sim_assessment *assessment = &table->rows[table->choice].assessment;
    append_answer(&lead, table);
    sim_assessment_append(&lead, "Row *      ", assessment, table->required);
    append_details(&details, table, lines);
    json_put_uint(json, "Choice", table->choice);
    json_begin_array(json, "Rows");
    for (uint32_t i = 0; i < table->vary->row_count; i++) {
        put_row(json, table, i);
    }
    json_end(json);
    const struct answer_parts parts = {lead.data, table, details.data, json};
    int code = answer_print(table->question, &parts);
    return code != 0 ? code : sim_verdict_exit_code(assessment->verdict);
}
