/* See answer.h. */
#include "sim/cmd/answer.h"

#include "analysis/markup.h"
#include "core/util/strv.h"

#include <inttypes.h>
#include <math.h>

#define LABEL_WIDTH 11

static const char style[] =
    "tr.choice{background:var(--stripe);font-weight:600}thead "
    "th{white-space:normal;overflow-wrap:anywhere}"
    "td.n,th.n{padding-right:.8rem;overflow-wrap:normal}\n"
    ".bar{height:4px;margin:2px 0 0 auto;background:#5b8bc9;print-color-adjust:exact}\n";

/* A bar starts at 0 and is as long as its figure. Rows that hardly differ, or by chance, get none.
 */
static void write_cell(FILE *to, const struct vary_table *table, uint32_t row, size_t measure)
{
    const struct sim_variant *chosen = &table->rows[table->choice];
    char buf[MEASURE_TEXT_MAX];
    double value = table->rows[row].row.figures[measure], most = 0;
    bool differ = false;
    for (uint32_t i = 0; i < table->vary->row_count; i++) {
        double other = table->rows[i].row.figures[measure];
        differ |= choice_is_worse(&table->rule, &table->rows[i].row, &chosen->row, measure) ||
                  choice_is_worse(&table->rule, &chosen->row, &table->rows[i].row, measure);
        most = isfinite(other) ? fmax(most, other) : most;
    }
    markup_say(to, "<td class=\"n\">%s", choice_format(measure, value, buf));
    if (isfinite(value) && differ) {
        fprintf(to, "<div class=\"bar\" style=\"width:%.0f%%\"></div>",
                100 * (measures[measure].inverted ? 1 - value : value / most));
    }
    fputs("</td>", to);
}

static void write_table(FILE *to, const struct vary_table *table)
{
    const struct vary *vary = table->vary;
    size_t shown[CHOICE_CRITERIA];
    size_t count = choice_columns(&table->rule, shown);
    CAU_TEXT(titles);
    for (uint32_t i = 0; i < vary->axis_count; i++) {
        cau_text_printf(&titles, "%s|", vary->axes[i].option->name);
    }
    for (uint32_t i = 0; i < count; i++) {
        cau_text_printf(&titles, "#%s %s|", vary_table_title(table, shown[i], 0),
                        vary_table_title(table, shown[i], 1));
    }
    cau_text_say(&titles, table->required->count > 0 ? "Required" : "");
    markup_begin_table(to, "Comparison", titles.data);
    for (uint32_t row = 0; row < vary->row_count; row++) {
        fputs(row == table->choice ? "<tr class=\"choice\">" : "<tr>", to);
        for (uint32_t i = 0; i < vary->axis_count; i++) {
            markup_say(to, "<th scope=\"row\">%s%s</th>", vary_value(vary, row, i),
                       row == table->choice && i == 0 ? " *" : "");
        }
        for (uint32_t i = 0; i < count; i++) {
            write_cell(to, table, row, shown[i]);
        }
        markup_say(to, table->required->count > 0 ? "<td>%s</td></tr>\n" : "</tr>\n",
                   sim_verdict_words[table->rows[row].assessment.verdict]);
    }
    markup_end_table(to);
}

static void write_lines(FILE *to, const char *text, bool labelled)
{
    const char *line;
    for (size_t size; next_line(&text, &line, &size);) {
        int width = labelled && size > LABEL_WIDTH ? LABEL_WIDTH : 0;
        CAU_OWNED char *label = xasprintf("%.*s", width, line);
        CAU_OWNED char *rest = xasprintf("%.*s", (int)size - width, line + width);
        for (char *quote = rest; (quote = strchr(quote, '`')) != NULL;) {
            *quote = '"';
        }
        markup_say(to, labelled ? "<dt>%s</dt><dd>%s</dd>\n" : "<p class=\"outcome\">%s%s</p>\n",
                   label, rest);
    }
}

/* malloc'd */
static char *make_page(const struct question *question, const struct answer_parts *parts)
{
    CAU_OWNED char *title =
        xasprintf("caucus %s: %s", question->command, question->scenario->cluster);
    char *page = NULL;
    size_t size = 0;
    FILE *to = xcheck(open_memstream(&page, &size));
    markup_begin_styled_page(to, title, style);
    markup_say(to, "<h1>%s</h1>\n", title);
    write_lines(to, parts->lead, false);
    if (parts->table != NULL) {
        write_table(to, parts->table);
    }
    fputs("<dl>\n", to);
    write_lines(to, parts->details, true);
    fputs("</dl>\n", to);
    markup_end_page(to);
    fclose(to);
    return xcheck(page);
}

void answer_begin_json(struct json_writer *json, const struct question *question,
                       const struct sim_estimate_options *options)
{
    json_begin_object(json, NULL);
    json_put_string(json, "Cluster", question->scenario->cluster);
    if (options != NULL) {
        json_put_uint(json, "Runs", options->runs);
    }
    json_put_raw(json, "Seed", "\"%" PRIu64 "\"", question->seed);
    if (options != NULL) {
        json_put_string(json, "Engine", options->engine);
    }
}

int answer_print(const struct question *question, const struct answer_parts *parts)
{
    struct cau_text *json = parts->json->out;
    CAU_TEXT(text);
    cau_text_printf(&text, "%s%s", parts->lead, *parts->lead != '\0' ? "\n" : "");
    if (parts->table != NULL) {
        vary_table_append(&text, parts->table);
    }
    cau_text_say(&text, parts->details);
    json_put_string(parts->json, "Text", text.data);
    json_end(parts->json);
    cau_text_say(json, "\n");
    fputs(question->json ? json->data : text.data, stdout);
    if (question->out == NULL) {
        return 0;
    }
    CAU_OWNED char *page = make_page(question, parts);
    int code = question_write(
        question, parts->table != NULL ? ANSWER_TABLE_FILE : ANSWER_FORECAST_FILE, json->data);
    code = code == 0 ? question_write(question, "index.html", page) : code;
    if (code == 0 && !question->json) {
        printf("Page       %s/index.html\n", question->out);
    }
    return code;
}
