/* campaign.html: the answer, a table of the policies, pictures, then the details; one file. */
#include "analysis/campaign/report.h"

#include "analysis/markup.h"
#include "analysis/memory.h"
#include "core/shell/text.h"

#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static void say_finding(void *ctx, const char *sentence)
{
    markup_say(ctx, "<li>%s</li>\n", sentence);
}

/* figures/NAME.svg in the page; false: it is not there. */
static bool say_picture(FILE *to, const struct report *report, const char *name)
{
    char *dir = run_sentence("%s/figures", report->dir), *file = run_sentence("%s.svg", name);
    char *svg = NULL;
    size_t size = 0;
    bool there = dir != NULL && file != NULL && run_read_file(dir, file, &svg, &size) == 0;
    const char *at = there ? strstr(svg, "<svg") : NULL;
    if (at != NULL) {
        fprintf(to, "<figure>%s", at);
        markup_say(to, "<figcaption class=\"soft\">Also saved as figures/%s.svg", name);
    }
    free(dir);
    free(file);
    free(svg);
    return at != NULL;
}

static bool always(const struct report *report)
{
    (void)report;
    return true;
}

static bool has_factors(const struct report *report)
{
    return report->factor_count > 0;
}

static void say_pictures(FILE *to, const struct report *report)
{
    static const struct {
        const char *name, *heading;
        bool (*says_something)(const struct report *report);
    } pictures[] = {
        {"length", "How long do runs take?", always},
        {"risk", "Which policy is worth its risk?", always},
        {"outcomes", "How do runs end?", always},
        {"heat", "Which policy is fastest where?", has_factors},
        {"sensitivity", "What changes the duration most?", has_factors},
        {"convergence", "Were there enough runs?", always},
    };
    for (size_t i = 0; i < sizeof pictures / sizeof pictures[0]; i++) {
        if (!pictures[i].says_something(report)) {
            continue;
        }
        markup_say(to, "<h2>%s</h2>\n", pictures[i].heading);
        if (report->missing == NULL && say_picture(to, report, pictures[i].name)) {
            markup_say(to, ", drawn from figures/%s.csv.</figcaption></figure>\n",
                       pictures[i].name);
        } else {
            markup_say(to, "<p class=\"soft\">%s</p>\n",
                       report->missing != NULL ? report->missing : "There is no picture.");
        }
    }
}

/* A typical run and the longest one of the first policy, and of the best one. */
static void say_timelines(FILE *to, const struct report *report)
{
    size_t best = report_best(report);
    const struct {
        const char *name, *what;
        size_t cell;
        bool longest;
    } all[] = {{"first-median", "A typical run", 0, false},
               {"first-worst", "The longest run", 0, true},
               {"best-median", "A typical run", best, false},
               {"best-worst", "The longest run", best, true}};
    for (size_t i = 0; i < (best == 0 ? 2 : sizeof all / sizeof all[0]); i++) {
        const struct summary *s = &report->cells[all[i].cell].summary;
        char *cell = report_cell_name(report, all[i].cell);
        char *run = run_sentence("%" PRIu64 " %" PRIu64, s->cell,
                                 all[i].longest ? s->worst_run : s->median_run);
        markup_say(to, "<h2>%s with %s</h2>\n", all[i].what, cell == NULL ? "" : cell);
        if (say_picture(to, report, all[i].name)) {
            markup_say(to,
                       "; <code>caucus campaign repeat DIR %s</code> simulates it "
                       "again.</figcaption></figure>\n",
                       run == NULL ? "" : run);
        } else {
            fputs("<p class=\"soft\">It is drawn where the plan stands beside the results.</p>\n",
                  to);
        }
        free(cell);
        free(run);
    }
}

/* A length without end is one of runs that are never through; of other numbers there is no bound.
 */
static void say_number(FILE *to, double value, const char *form, const char *endless)
{
    if (isfinite(value)) {
        fprintf(to, form, value);
    } else {
        fputs(value > 0 ? endless : "&ndash;", to);
    }
}

static void say_interval(FILE *to, const struct stats_interval *interval, double unit,
                         const char *form, const char *endless)
{
    fputs("<td class=\"n\">", to);
    say_number(to, interval->value * unit, form, endless);
    if (isfinite(interval->value) || isfinite(interval->low)) {
        fputs(" <span class=\"soft\">(", to);
        say_number(to, interval->low * unit, form, endless);
        fputs(" to ", to);
        say_number(to, interval->high * unit, form, endless);
        fputs(")</span>", to);
    }
    fputs("</td>", to);
}

static void say_cells(FILE *to, const struct report *report)
{
    bool services = report_has_services(report);
    char *columns =
        run_sentence("Cell|#Runs|#Half end within, min|#Nine in ten end within, min|#%s, "
                     "%%|#Nodes out of service, min|#%s down, s|#One vote from "
                     "losing quorum, min",
                     summary_event_phrases[report->risk], services ? "Services" : "Roles");
    markup_begin_table(to, "Cells", columns == NULL ? "" : columns);
    free(columns);
    for (size_t i = 0; i < report->cell_count; i++) {
        const struct summary *s = &report->cells[i].summary;
        char *name = report_cell_name(report, i);
        markup_say(to, "<tr><th scope=\"row\">%s</th>", name == NULL ? "" : name);
        fprintf(to, "<td class=\"n\">%" PRIu64 "</td>", s->runs);
        say_interval(to, &s->length[SUMMARY_P50], 1, "%.1f", "never");
        say_interval(to, &s->length[SUMMARY_P90], 1, "%.1f", "never");
        say_interval(to, &s->events[report->risk], 100, "%.3g", "&ndash;");
        say_interval(to, &s->means[SUMMARY_SUSPENDED_MIN], 1, "%.1f", "&ndash;");
        say_interval(to, &s->means[services ? SUMMARY_SERVICE_DOWN_S : SUMMARY_ROLE_DOWN_S], 1,
                     "%.1f", "&ndash;");
        say_interval(to, &s->means[SUMMARY_EXPOSED_MIN], 1, "%.2g", "&ndash;");
        fputs("</tr>\n", to);
        free(name);
    }
    markup_end_table(to);
    fputs(
        "<p class=\"soft\">In brackets: intervals of 95 %, each by itself, so that one number in "
        "twenty may well be outside. Never: too many runs gave up before all nodes had their turn. "
        "All numbers are in summary.csv and comparison.csv, each run in results.csv.</p>\n",
        to);
}

static void write_page(FILE *to, const struct report *report)
{
    char *title = cau_sentence("%s (simulated)", report->name), *answer = report_answer(report);
    markup_begin_page(to, title == NULL ? "" : title);
    markup_say(to, "<h1>%s <small>(simulated)</small></h1>\n<p class=\"outcome\">%s</p>\n",
               report->name, answer == NULL ? "" : answer);
    free(title);
    free(answer);
    report_say_policies(to, report);
    say_pictures(to, report);
    say_timelines(to, report);
    fputs("<h2>Details</h2>\n<ul>\n", to);
    report_findings(report, say_finding, to);
    fputs("</ul>\n", to);
    say_cells(to, report);
    markup_end_page(to);
}

int report_page(const struct report *report, char **reterr_why)
{
    return report_put(report, "campaign.html", write_page, reterr_why);
}
