/* See answer.h. */
#include "sim/cmd/answer.h"

#include "analysis/markup.h"
#include "core/cli/talk.h"
#include "core/driver/exit.h"
#include "core/util/owned.h"
#include "sim/cmd/out_dir.h"

#include <math.h>

#define LABEL_WIDTH 11

static const char style[] =
    "tr.choice{background:var(--stripe);font-weight:600}thead "
    "th{white-space:normal;overflow-wrap:anywhere}"
    "td.n,th.n{padding-right:.8rem;overflow-wrap:normal}\n"
    ".bar{height:4px;margin:2px 0 0 auto;background:#5b8bc9;print-color-adjust:exact}\n";

/* A bar starts at 0 and is as long as its figure. Rows that hardly differ, or by chance, get none.
 */
static void write_cell(FILE *to, const struct vary_table *table, uint32_t row, enum measure measure)
{
    const struct sim_variant *chosen = &table->rows[table->choice];
    char buf[MEASURE_TEXT_MAX];
    double value = table->rows[row].figures[measure], most = 0;
    bool differ = false;
    for (uint32_t i = 0; i < table->vary->row_count; i++) {
        double other = table->rows[i].figures[measure];
        differ |= sim_variant_is_worse(&table->rows[i], chosen, measure) ||
                  sim_variant_is_worse(chosen, &table->rows[i], measure);
        most = isfinite(other) ? fmax(most, other) : most;
    }
    markup_say(to, "<td class=\"n\">%s", measure_format(measure, value, buf));
    if (isfinite(value) && differ) {
        fprintf(to, "<div class=\"bar\" style=\"width:%.0f%%\"></div>",
                100 * (measures[measure].inverted ? 1 - value : value / most));
    }
    fputs("</td>", to);
}

static void write_table(FILE *to, const struct vary_table *table)
{
    const struct vary *vary = table->vary;
    enum measure shown[MEASURES];
    uint32_t count = vary_table_columns(table, shown);
    CAU_TEXT(titles);
    for (uint32_t i = 0; i < vary->axis_count; i++) {
        cau_text_printf(&titles, "%s|", vary->axes[i].option->name);
    }
    for (uint32_t i = 0; i < count; i++) {
        cau_text_printf(&titles, "#%s<br>%s|", vary_table_title(table, shown[i], 0),
                        vary_table_title(table, shown[i], 1));
    }
    cau_text_say(&titles, table->has_requirements ? "Required" : "");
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
        markup_say(to, table->has_requirements ? "<td>%s</td></tr>\n" : "</tr>\n",
                   sim_verdict_words[table->rows[row].verdict]);
    }
    markup_end_table(to);
}

static void write_lines(FILE *to, const char *text, bool labelled)
{
    for (size_t size; *text != '\0'; text += size + (text[size] == '\n')) {
        size = strcspn(text, "\n");
        int width = labelled && size > LABEL_WIDTH ? LABEL_WIDTH : 0;
        CAU_OWNED char *label = xasprintf("%.*s", width, text);
        CAU_OWNED char *rest = xasprintf("%.*s", (int)size - width, text + width);
        for (char *quote = rest; (quote = strchr(quote, '`')) != NULL;) {
            *quote = '"';
        }
        markup_say(to, labelled ? "<dt>%s</dt><dd>%s</dd>\n" : "<p class=\"outcome\">%s%s</p>\n",
                   label, rest);
    }
}

/* malloc'd; NULL without memory. */
static char *make_page(const struct question *question, const struct answer_parts *parts)
{
    CAU_OWNED char *title = xasprintf("caucus %s: %s", question->command, parts->cluster);
    char *page = NULL;
    size_t size = 0;
    FILE *to = open_memstream(&page, &size);
    if (to == NULL) {
        return NULL;
    }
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
    return page;
}

int answer_print(const struct question *question, const struct answer_parts *parts)
{
    const char *command = question->command, *dir = question->out;
    CAU_TEXT(text);
    CAU_TEXT(json);
    cau_text_printf(&text, "%s%s", parts->lead, *parts->lead != '\0' ? "\n" : "");
    if (parts->table != NULL) {
        vary_table_append(&text, parts->table);
    }
    cau_text_say(&text, parts->details);
    cau_text_printf(&json, "%s,\"Text\":", parts->json);
    cau_text_quote(&json, text.data);
    cau_text_say(&json, "}\n");
    if (text.failed || json.failed) {
        return cau_say_why(command, NULL, CAU_EXIT_INTERNAL);
    }
    fputs(question->json ? json.data : text.data, stdout);
    if (dir == NULL) {
        return 0;
    }
    CAU_OWNED char *page = make_page(question, parts);
    int code = out_dir_write(
        command, dir, parts->table != NULL ? ANSWER_TABLE_FILE : ANSWER_FORECAST_FILE, json.data);
    code = code == 0 ? out_dir_write(command, dir, "index.html", page) : code;
    if (code == 0 && !question->json) {
        printf("Page       %s/index.html\n", dir);
    }
    return code;
}
