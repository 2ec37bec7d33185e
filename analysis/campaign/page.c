/* The report as campaign.html and as text: the answer, a table, the findings. */
#include "analysis/campaign/report.h"

#include "analysis/markup.h"
#include "analysis/plot.h"
#include "core/util/owned.h"

#include <math.h>

#define TEXT_ROWS_MAX 24u

/* The candidates, or the cells, with the columns that are shown. */
struct table {
    const struct report *report;
    bool of_cells;
    size_t rows, width, columns[CHOICE_CRITERIA];
};

/* The cells of a single candidate are never merged into one row. */
static struct table table_of(const struct report *report, bool of_cells)
{
    struct table table = {.report = report, .of_cells = of_cells || report->candidate_count == 1};
    table.rows = table.of_cells ? report->cell_count : report->candidate_count;
    table.width = choice_columns(&report->choice, table.columns);
    return table;
}

static const struct choice_row *row_of(const struct table *table, size_t row)
{
    return table->of_cells ? &table->report->cells[row].row : &table->report->candidates[row];
}

static bool is_chosen(const struct table *table, const struct choice_row *row)
{
    return table->report->candidate_count > 1 && row == row->best;
}

/* Lines 0 and 1 are the titles; the rows follow. */
static const char *entry(const struct table *table, size_t line, size_t column,
                         char buf[MEASURE_TEXT_MAX])
{
    size_t c = table->columns[column];
    return line < 2 ? choice_info(&table->report->choice, c)->title[line]
                    : choice_format(c, row_of(table, line - 2)->figures[c], buf);
}

/* ---- text ---- */

static void print_text_table(FILE *to, const struct table *table)
{
    size_t lines = 2 + (table->rows < TEXT_ROWS_MAX ? table->rows : TEXT_ROWS_MAX);
    size_t names = 0, widths[CHOICE_CRITERIA] = {0};
    char buf[MEASURE_TEXT_MAX];
    for (size_t line = 0; line < lines; line++) {
        size_t length = line < 2 ? 0 : plot_length(row_of(table, line - 2)->name);
        names = length > names ? length : names;
        for (size_t c = 0; c < table->width; c++) {
            length = strlen(entry(table, line, c, buf));
            widths[c] = length > widths[c] ? length : widths[c];
        }
    }
    for (size_t line = 0; line < lines; line++) {
        const char *name = line < 2 ? "" : row_of(table, line - 2)->name;
        bool chosen = line >= 2 && is_chosen(table, row_of(table, line - 2));
        fprintf(to, "%c %s%*s", chosen ? '*' : ' ', name, (int)(names - plot_length(name)), "");
        for (size_t c = 0; c < table->width; c++) {
            fprintf(to, "  %*s", (int)widths[c], entry(table, line, c, buf));
        }
        fputc('\n', to);
    }
    if (table->rows > TEXT_ROWS_MAX) {
        fprintf(to, "  ... the page has all %zu rows\n", table->rows);
    }
}

void report_write_text(FILE *to, const struct report *report)
{
    const struct table table = table_of(report, false);
    CAU_TEXT(answer);
    CAU_TEXT(findings);
    report_append_answer(&answer, report);
    report_append_findings(&findings, report);
    fprintf(to, "%s\n\n", answer.data);
    print_text_table(to, &table);
    fprintf(to, "\n%s\nPage      %s/campaign.html\n", findings.data, report->dir);
}

/* ---- the page ---- */

static void print_table(FILE *to, const struct table *table, const char *heading)
{
    char buf[MEASURE_TEXT_MAX];
    CAU_TEXT(titles);
    cau_text_say(&titles, table->of_cells && table->rows > 1 ? "Case" : "Policy");
    for (size_t c = 0; c < table->width; c++) {
        cau_text_printf(&titles, "|#%s %s", entry(table, 0, c, buf), entry(table, 1, c, buf));
    }
    markup_begin_table(to, heading, titles.data);
    for (size_t i = 0; i < table->rows; i++) {
        const struct choice_row *row = row_of(table, i);
        markup_say(to, "<tr><th scope=\"row\">%s", row->name);
        fputs(is_chosen(table, row) ? " <span class=\"Succeeded\">&#10003;</span></th>" : "</th>",
              to);
        for (size_t c = 0; c < table->width; c++) {
            size_t k = table->columns[c];
            bool worse = (isinf(row->figures[k]) && isfinite(row->best->figures[k])) ||
                         choice_is_worse(&table->report->choice, row, row->best, k);
            markup_say(to, worse ? "<td class=\"n Failed\">! %s</td>" : "<td class=\"n\">%s</td>",
                       entry(table, i + 2, c, buf));
        }
        fputs("</tr>\n", to);
    }
    markup_end_table(to);
    if (table->report->candidate_count > 1) {
        markup_say(to,
                   "<p class=\"soft\">&#10003; marks the choice%s. ! marks a figure that is worse "
                   "than that of the choice, by enough to matter and not by chance.%s</p>\n",
                   table->of_cells ? " in each case" : "",
                   row_of(table, 0)->case_count > 1
                       ? " Figures are averages over the cases; the duration is their median."
                       : "");
    }
}

void report_write_page(FILE *to, const struct report *report)
{
    const struct table table = table_of(report, false), cells = table_of(report, true);
    CAU_OWNED char *title = xasprintf("%s (simulated)", report->name);
    CAU_TEXT(answer);
    CAU_TEXT(findings);
    report_append_answer(&answer, report);
    report_append_findings(&findings, report);
    markup_begin_styled_page(to, title, "tbody th{white-space:nowrap}\n");
    markup_say(to, "<h1>%s <small>(simulated)</small></h1>\n<p class=\"outcome\">%s</p>\n",
               report->name, answer.data);
    print_table(to, &table, "Results");
    fputs("<ul>\n", to);
    for (char *rest = findings.data; *rest != '\0';) {
        markup_say(to, "<li>%s</li>\n", strsep(&rest, "\n"));
    }
    fputs("</ul>\n", to);
    if (report->missing != NULL) {
        markup_say(to, "<p class=\"soft\">%s</p>\n", report->missing);
    } else {
        report_print_figures(to, report);
        report_print_timelines(to, report);
    }
    if (cells.rows > table.rows) {
        print_table(to, &cells, "Results in each case");
    }
    fputs("<h2>What the columns mean</h2>\n<dl>\n", to);
    for (size_t c = 0; c < table.width; c++) {
        const struct measure_info *info = choice_info(&report->choice, table.columns[c]);
        markup_say(to, "<dt>%s %s</dt><dd>%s</dd>\n", info->title[0], info->title[1],
                   info->meaning);
    }
    fputs("</dl>\n<p class=\"soft\">summary.csv and comparison.csv have the figures with their "
          "confidence intervals, results.csv has each run, and figures/ has each picture with its "
          "data.</p>\n",
          to);
    markup_end_page(to);
}
