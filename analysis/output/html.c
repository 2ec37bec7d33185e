/* Renders text and tables as HTML. */
#include "analysis/markup.h"
#include "analysis/output/internal.h"

#include <inttypes.h>

/* In the dark, a chart's lightness is inverted and its hues stay. */
static const char style[] =
    "h1,p,li,td code{overflow-wrap:anywhere}li,dd,figcaption{max-width:50rem}\n"
    "dl{grid-template-columns:minmax(6.5em,max-content) 1fr}dt{grid-column:1}dd{grid-column:2}\n"
    ".outcome{font-weight:600}.scroll{margin:.5rem 0}a{white-space:nowrap}\n"
    "tbody th,td{max-width:32rem}thead th{white-space:normal}td.n,th.n{padding-right:.8rem}\n"
    /* A comparison of many measures must fit a laptop's screen. */
    "table:has(th:nth-child(12)){font-size:.8rem}"
    "table:has(th:nth-child(12)) .n{padding-right:.5rem}"
    "table:has(th:nth-child(12)) th.n{font-weight:400}\n"
    "tr.choice{background:var(--stripe);font-weight:600}\n"
    ".bar{height:4px;margin:2px 0 0 auto;background:#5b8bc9}\n"
    ".swatch{display:inline-block;width:.9em;height:.9em;margin-right:.4em}\n"
    "@media screen{figure{min-width:52rem}"
    "figcaption{position:sticky;left:0;max-width:calc(100vw - 2.5rem)}}\n"
    "@media screen and (prefers-color-scheme:dark){svg,.swatch{"
    "filter:invert(.93) hue-rotate(180deg)}}\n"
    "@media print{html{font-size:10pt;print-color-adjust:exact}h2{margin-top:1.4rem}"
    ".scroll{overflow:visible}td{overflow-wrap:anywhere}tr.choice{background:none}"
    "th,td{padding-block:.2rem}figure svg{max-height:22cm}}\n";

/* A `sheet` is printed on its own, and a `row` sets its parts side by side where they fit. */
static const char box_style[] =
    ".sheet{max-width:62rem;break-after:page}.sheet h2{font-size:1.05rem;margin:0 0 .2rem}\n"
    ".sheet p,.sheet dd{max-width:none}.sheet figure{margin:0}\n"
    ".row{display:grid;grid-template-columns:repeat(auto-fit,minmax(min(14rem,100%),1fr));gap:0 "
    ".7rem}\n"
    ".box{border:1px solid var(--line);border-radius:6px;padding:.5rem .8rem;margin:.35rem 0;"
    "break-inside:avoid}\n"
    ".box dl{display:block;margin:.2rem 0;font-size:.9em}.box dd{margin-bottom:.15rem}\n"
    ".box dt{float:left;clear:left;margin-right:.4em;font-weight:600}.box dt::after{content:':'}\n"
    ".box .outcome{font-size:1.2rem;line-height:1.3;margin:.1rem 0;max-width:none}\n"
    ".neutral .outcome{font-size:1.05rem}.box ul{margin:.2rem 0;padding-left:1.1rem}\n"
    ".sheet.wide{max-width:none}.wide figure{min-width:0}\n"
    ".box li code{display:inline-block;vertical-align:top}\n"
    ".good,.bad,.caution,.neutral{border-left-width:.5rem}.good{border-color:var(--good)}"
    ".bad{border-color:var(--bad)}.caution{border-color:var(--warn)}\n"
    "p.blank{margin:2.6rem 0 .4rem;border-top:1px solid "
    "var(--ink);color:var(--soft);font-size:.9em}\n"
    /* On paper, the chart shrinks to the height that the boxes leave. */
    "@media print{.sheet{display:flex;flex-direction:column;min-height:calc(100vh - 3rem);"
    "font-size:9pt;line-height:1.3}.box{margin:.2rem 0;padding:.35rem .7rem}"
    ".sheet>.scroll{flex:1 0 3.5cm;max-height:max-content;margin:.2rem 0}"
    ".sheet>.scroll,.sheet figure{display:grid;grid-template-rows:minmax(0,1fr);min-height:0}"
    ".sheet figure svg{height:100%}.sheet figcaption{font-size:.8em;max-width:none}}\n";

void output_html_begin(FILE *to, const char *title)
{
    CAU_OWNED char *styles = xasprintf("%s%s", style, box_style);
    markup_begin_styled_page(to, title, styles);
    markup_say(to, "<h1>%s</h1>\n", title);
}

/* Backquotes that open within a word belong to a name, so they stay. */
void output_html(FILE *to, const char *before, const char *text, const char *after)
{
    const char *open, *close;
    fputs(before, to);
    while ((open = strchr(text, '`')) != NULL && (close = strchr(open + 1, '`')) != NULL) {
        CAU_OWNED char *plain = xstrndup(text, (size_t)(open - text));
        CAU_OWNED char *code = xstrndup(open + 1, (size_t)(close - open - 1));
        bool is_command = open == text || strchr(" \n(", open[-1]) != NULL;
        markup_say(to, is_command ? "%s<code>%s</code>" : "%s`%s`", plain, code);
        text = close + 1;
    }
    markup_escape(to, text);
    fputs(after, to);
}

static void write_cell(FILE *to, const struct output_cell *cell)
{
    const char *link = cell->link != NULL ? cell->link : "";
    if (cell->swatch != 0) {
        fprintf(to, "<span class=\"swatch\" style=\"background:#%06" PRIx32 "\"></span>",
                cell->swatch & ~OUTPUT_SWATCH);
    }
    const char *status = cell->bad ? "Failed" : cell->status;
    bool has_hint = cell->hint != NULL && *cell->hint != '\0';
    if (status != NULL) {
        markup_say(to, "<span class=\"%s\">", markup_status_class(status));
    } else if (has_hint) {
        markup_say(to, "<span title=\"%s\">", cell->hint);
    }
    output_html(to, "", cell->text, status != NULL || has_hint ? "</span>" : "");
    fputs(cell->chosen ? " *" : "", to);
    if (*link != '\0' && link[strspn(link, "abcdefghijklmnopqrstuvwxyz0123456789-.")] == '\0') {
        markup_say(to, " <a href=\"%s\">%s</a>", link, link);
    }
    if (cell->bar > 0) {
        fprintf(to, "<div class=\"bar\" style=\"width:%.0f%%\"></div>", 100 * cell->bar);
    }
    if (cell->note != NULL) {
        output_html(to, "<p class=\"soft\">", cell->note, "</p>");
    }
    for (size_t i = 0; i < cell->log_count; i++) {
        fputs(i == 0 ? "<details><summary>Last lines of its log</summary><pre>" : "", to);
        markup_say(to, i + 1 < cell->log_count ? "%s\n" : "%s\n</pre></details>", cell->log[i]);
    }
}

void output_html_table(FILE *to, const struct output_table *table)
{
    CAU_OWNED char *titles = strv_join(&table->titles, "|");
    markup_begin_bare_table(to, table->name, titles);
    for (uint32_t first = 0; first < table->cell_count; first += table->titles.count) {
        fputs(table->cells[first].chosen ? "<tr class=\"choice\">" : "<tr>", to);
        for (uint32_t i = 0; i < table->titles.count; i++) {
            fprintf(to, "<%s%s>", i == 0 ? "th scope=\"row\"" : "td",
                    table->titles.list[i][0] == '#' ? " class=\"n\"" : "");
            write_cell(to, &table->cells[first + i]);
            fputs(i == 0 ? "</th>" : "</td>", to);
        }
        fputs("</tr>\n", to);
    }
    markup_end_table(to);
}
