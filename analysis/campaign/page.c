/* The report as a page, as text and as JSON: the answer, a table, the findings. */
#include "analysis/campaign/report.h"
#include "analysis/campaign/sweep.h"

#include <inttypes.h>
#include <math.h>

#define TEXT_ROWS_MAX 24u
#define AVERAGES                                                                                   \
    "Figures are averages over the cases. The duration is their median, which is \"never\" if "    \
    "half "                                                                                        \
    "of the cases abort over 10 % of their runs."

/* The candidates, or the cells, with the columns that are shown. */
struct table {
    const struct report *report;
    bool of_cells;
    size_t rows, width, columns[CHOICE_CRITERIA];
};

/* The cells of a single candidate are never merged into one row, nor are those of candidates that
 * have different cases. */
static struct table table_of(const struct report *report, bool of_cells)
{
    of_cells |= report->candidate_count == 1 || !report->comparable;
    struct table table = {.report = report, .of_cells = of_cells};
    table.rows = table.of_cells ? report->cell_count : report->candidate_count;
    table.width = choice_columns(&report->choice, table.columns);
    return table;
}

static const struct choice_row *row_of(const struct table *table, size_t row)
{
    return table->of_cells ? &table->report->cells[row].row : &table->report->candidates[row];
}

/* Returns whether the table marks a choice, and the figures that are worse than it. */
static bool has_marks(const struct table *table)
{
    return table->report->candidate_count > 1 && (table->of_cells || !table->report->by_case);
}

static bool is_chosen(const struct table *table, const struct choice_row *row)
{
    return table->report->candidate_count > 1 &&
           row == (table->of_cells ? row->best : table->report->chosen);
}

/* The text has the first rows, and the page has all of them, with marks. */
static void add_table(struct output *out, const struct table *table, const char *name,
                      enum output_target target)
{
    const struct choice *choice = &table->report->choice;
    bool page = target == OUTPUT_PAGE;
    char buf[MEASURE_TEXT_MAX];
    CAU_TEXT(titles);
    cau_text_say(&titles, table->of_cells && table->rows > 1 ? "Case" : "Policy");
    for (size_t c = 0; c < table->width; c++) {
        const struct measure_info *info = choice_info(choice, table->columns[c]);
        cau_text_printf(&titles, "|#%s %s", info->title[0], info->title[1]);
    }
    output_select(out, target);
    output_heading(out, name);
    output_table(out, name, titles.data);
    for (size_t i = 0; i < table->rows && (page || i < TEXT_ROWS_MAX); i++) {
        const struct choice_row *row = row_of(table, i);
        output_cell(out, "%s", row->name)->chosen = is_chosen(table, row);
        for (size_t c = 0; c < table->width; c++) {
            size_t k = table->columns[c];
            bool worse = page && has_marks(table) &&
                         ((isinf(row->figures[k]) && isfinite(row->best->figures[k])) ||
                          choice_is_worse(choice, row, row->best, k));
            output_cell(out, "%s%s", worse ? "! " : "",
                        choice_format(choice, k, row->figures[k], buf))
                ->bad = worse;
        }
    }
    if (!page && table->rows > TEXT_ROWS_MAX) {
        output_paragraph(out, "The page has all %zu rows.", table->rows);
    } else if (!table->of_cells && !has_marks(table)) {
        output_paragraph(out, "%s", AVERAGES);
    } else if (page && has_marks(table)) {
        output_paragraph(out,
                         "* marks the choice%s. ! marks a figure that is worse than that of the "
                         "choice, by enough to matter and not by chance.%s",
                         table->of_cells ? " in each case" : "",
                         row_of(table, 0)->case_count > 1 ? " " AVERAGES : "");
    }
}

static void add_stops(struct output *out, const struct table *table, enum output_target target)
{
    CAU_TEXT(text);
    for (size_t i = 0; i < table->rows && (target == OUTPUT_PAGE || i < TEXT_ROWS_MAX); i++) {
        stops_append_row(&text, row_of(table, i)->name, &row_of(table, i)->stops);
    }
    output_select(out, target);
    output_field(out, "Stops", "%s", text.data);
}

/* The shares of the runs that count harm. */
static const struct harm {
    size_t criterion;
    const char *key, *phrase; /* NULL: that of --risk */
} harms[] = {{CHOICE_VIOLATIONS, "Violation", "a safety rule is broken"},
             {CHOICE_RISK, "Risk", NULL},
             {MEASURE_WRITES_LOST, "WritesLost", "writes are lost"},
             {MEASURE_QUORUM_LOST, "QuorumLost", "quorum is lost"},
             {MEASURE_SERVICE_LOST, "ServiceLeftDown", "a service is still down an hour later"},
             {MEASURE_ABORTED, "Aborted", "the run is aborted"}};

/* Returns the command for a run of the row's cell that has this harm most often, or NULL. */
static const char *find_example(const struct report *report, const struct choice_row *row,
                                size_t criterion)
{
    const struct report_cell *worst = report_cell_of(row, 0);
    for (size_t k = 1; k < row->case_count; k++) {
        const struct report_cell *cell = report_cell_of(row, k);
        worst = cell->row.means[criterion] > worst->row.means[criterion] ? cell : worst;
    }
    if (!report->choice.shown[criterion] || worst->first_runs[criterion] == RESULT_NONE ||
        !report->is_checked) {
        return NULL;
    }
    CAU_TEXT(dir);
    cau_text_word(&dir, report->dir);
    return run_memory_textf(report->memory, "caucus campaign repeat %s %" PRIu64 " %" PRId64,
                            dir.data, worst->summary.cell, worst->first_runs[criterion]);
}

/* The text has the worst row for each harm, and the page has each row. */
static void add_examples(struct output *out, const struct table *table, enum output_target target)
{
    const struct report *report = table->report;
    size_t count = 0;
    output_select(out, target);
    for (const struct harm *harm = harms; harm < harms + ARRAY_SIZE(harms); harm++) {
        size_t c = harm->criterion, worst = 0;
        for (size_t i = 0; i < table->rows; i++) {
            worst = row_of(table, i)->means[c] > row_of(table, worst)->means[c] ? i : worst;
        }
        for (size_t i = 0; i < table->rows; i++) {
            const char *command = find_example(report, row_of(table, i), c);
            if (command == NULL || (target == OUTPUT_TEXT && i != worst)) {
                continue;
            }
            if (count++ == 0) {
                output_fold(out, "A run for each chance of harm");
            }
            output_field(out, "Examples", "`%s`: %s with %s", command,
                         harm->phrase != NULL ? harm->phrase : summary_event_phrases[report->risk],
                         row_of(table, i)->name);
        }
    }
    if (count > 0) {
        output_fold(out, NULL);
    }
}

/* A cell that ties with the best one is left out if the check is known to reject it. */
static bool is_among_best(const struct report *report, const struct choice_row *cell)
{
    return cell == cell->best ||
           (choice_remains(cell) &&
            report->checks[report_cell_of(cell, 0) - report->cells].loss == NULL);
}

/* Lists the candidates that tie for the best in a case: "limit=1, 3" or "one; two". */
static void append_best(struct cau_text *text, const struct report *report,
                        const struct report_case *of)
{
    for (size_t i = 0; i < of->count; i++) {
        const char *name = report->candidates[report_cell_of(of->rows[i], 0)->candidate].name;
        bool is_one_option = report->policy_count == 1 && strchr(name, ',') == NULL;
        if (!is_among_best(report, of->rows[i])) {
            continue;
        }
        if (is_one_option && text->size > 0) {
            cau_text_printf(text, ", %s", name + strcspn(name, "=") + 1);
        } else {
            cau_text_item(text, "; ", "%s", name);
        }
    }
}

static const char *case_name(const struct report *report, const struct report_case *of)
{
    return report_label(report, report_cell_of(of->rows[0], 0), REPORT_CONDITIONS);
}

static void add_best_by_case(struct output *out, const struct report *report,
                             enum output_target target)
{
    static const char name[] = "The best choice in each case";
    bool page = target == OUTPUT_PAGE;
    output_select(out, target);
    output_heading(out, name);
    output_table(out, name, page ? "Case|Best|Main reason" : "Case|Best");
    for (size_t i = 0; i < report->case_count && (page || i < TEXT_ROWS_MAX); i++) {
        const struct report_case *of = &report->cases[i];
        CAU_TEXT(best);
        append_best(&best, report, of);
        output_cell(out, "%s", case_name(report, of));
        output_cell(out, "%s%s", best.data,
                    of->rows[0]->best->loss != NULL ? " (less safe than now)" : "");
        if (page) {
            output_cell(out, "%s",
                        of->reason != NULL ? of->reason
                        : of->count > 1    ? "all tie"
                                           : "nothing else is possible");
        }
    }
    if (page) {
        output_paragraph(out, "Where several are listed, they differ by too little to show, or by "
                              "chance. More runs may separate them.");
    } else if (report->case_count > TEXT_ROWS_MAX) {
        output_paragraph(out, "The page has all %zu cases.", report->case_count);
    }
}

static void put_cases(struct json_writer *json, const struct report *report)
{
    json_begin_array(json, "Cases");
    for (const struct report_case *of = report->cases; of < report->cases + report->case_count;
         of++) {
        json_begin_object(json, NULL);
        json_put_string(json, "Name", case_name(report, of));
        json_begin_array(json, "Best");
        for (size_t i = 0; i < of->count; i++) {
            if (is_among_best(report, of->rows[i])) {
                size_t candidate = report_cell_of(of->rows[i], 0)->candidate;
                json_put_string(json, NULL, report->candidates[candidate].name);
            }
        }
        json_end(json);
        json_end(json);
    }
    json_end(json);
}

struct output *report_output(const struct report *report)
{
    const struct table table = table_of(report, false), cells = table_of(report, true);
    struct output *out = output_new("%s (simulated)", report->name);
    CAU_TEXT(answer);
    CAU_TEXT(findings);
    report_append_answer(&answer, report);
    report_append_findings(&findings, report);
    output_lead(out, OUTPUT_NEUTRAL, "%s", answer.data);
    output_select(out, OUTPUT_PAGE);
    if (report->missing == NULL) {
        sweep_add_figure(out, report);
    }
    if (report->by_case) {
        add_best_by_case(out, report, OUTPUT_TEXT);
        add_best_by_case(out, report, OUTPUT_PAGE);
    }
    if (report->comparable) {
        add_table(out, &table, "Results", OUTPUT_TEXT);
        add_table(out, &table, "Results", OUTPUT_PAGE);
        add_stops(out, &table, OUTPUT_TEXT);
        add_stops(out, &table, OUTPUT_PAGE);
    }
    add_examples(out, &table, OUTPUT_TEXT);
    add_examples(out, &cells, OUTPUT_PAGE);
    output_select(out, OUTPUT_BOTH);
    for (char *rest = findings.data; *rest != '\0';) {
        output_item(out, "%s", strsep(&rest, "\n"));
    }
    output_select(out, OUTPUT_PAGE);
    if (report->missing != NULL) {
        output_paragraph(out, "%s", report->missing);
    } else {
        report_add_figures(out, report);
        report_add_timelines(out, report);
    }
    if (cells.rows > table.rows || !report->comparable) {
        add_table(out, &cells, "Results in each case", OUTPUT_PAGE);
    }
    output_heading(out, "What the columns mean");
    for (size_t c = 0; c < table.width; c++) {
        const struct measure_info *info = choice_info(&report->choice, table.columns[c]);
        output_item(out, "%s %s: %s", info->title[0], info->title[1], info->meaning);
    }
    output_paragraph(
        out,
        "summary.csv and comparison.csv have the figures with their confidence intervals, "
        "%s, and figures/ has each picture with its data.",
        report->weighted ? "weighted.csv has each run with its weight"
                         : "results.csv has each run");
    return out;
}

char *report_json(const struct report *report)
{
    const struct table table = table_of(report, false);
    CAU_TEXT(answer);
    CAU_TEXT(findings);
    CAU_TEXT(text);
    struct json_writer json = {.out = &text};
    report_append_answer(&answer, report);
    report_append_findings(&findings, report);
    json_begin_object(&json, NULL);
    json_put_string(&json, "Campaign", report->name);
    json_put_string(&json, "Version", report->version);
    json_put_string(&json, "Seed", report->seed);
    json_put_string(&json, "Engine", report->engine);
    json_put_string(&json, "Answer", answer.data);
    json_put_string(&json, "Findings", findings.data);
    json_put_bool(&json, "KeepCurrent",
                  report->chosen != NULL &&
                      (report->chosen->preferred || report->chosen->loss != NULL));
    json_put_bool(&json, "DependsOnCase", report->chosen == NULL);
    if (report->candidate_count > 1 && report->case_count > 1) {
        put_cases(&json, report);
    }
    if (report->has_strength) {
        choice_put_strength(&json, &report->choice, report->strengths);
    }
    json_begin_array(&json, "Rows");
    for (size_t i = 0; i < table.rows; i++) {
        json_begin_object(&json, NULL);
        json_put_string(&json, "Name", row_of(&table, i)->name);
        json_put_bool(&json, "Chosen", is_chosen(&table, row_of(&table, i)));
        json_put_string(&json, "RejectedByCheck", row_of(&table, i)->loss);
        measures_put_json(&json, row_of(&table, i)->figures);
        stops_put_json(&json, &row_of(&table, i)->stops);
        json_begin_object(&json, "Examples");
        for (const struct harm *harm = harms; harm < harms + ARRAY_SIZE(harms); harm++) {
            json_put_string(&json, harm->key,
                            find_example(report, row_of(&table, i), harm->criterion));
        }
        json_end(&json);
        json_end(&json);
    }
    json_end(&json);
    json_end(&json);
    return xstrdup(text.data);
}
