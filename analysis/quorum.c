/* The votes: a step function, written as its corners so that areas can be filled between two. */
#include "analysis/quorum.h"
#include "analysis/plot.h"
#include "analysis/rests.h"
#include "core/driver/times.h"
#include "core/util/owned.h"

#include <inttypes.h>
#include <stdlib.h>

static const unsigned char quorum_gp[] = {
#embed "quorum.gp" suffix(, 0)
};

enum { WIDTH = 1200, HEIGHT = 340, LEFT = 160, RIGHT = 260, TOP = 62, BOTTOM = 56, MARGIN = 14 };
enum { TEXT_MAX = 110 };

bool quorum_was_lost(const struct run *run)
{
    return run->quorum_lost || run_unquorate_ms(run) > 0;
}

char *quorum_sentence(const struct run *run)
{
    char duration[32];
    int64_t margin = run_least_margin(run), lost_ms = run_unquorate_ms(run);
    if (lost_ms > 0) {
        return xasprintf("The cluster was without quorum for %s.",
                         cau_format_duration(lost_ms, duration));
    }
    if (run->quorum_lost) {
        return xasprintf("The cluster was without quorum for a time.");
    }
    if (run->vote_count == 0) {
        return xasprintf("No votes were recorded in this run.");
    }
    if (margin == 0) {
        return xasprintf("Quorum held throughout, but for some time without a spare vote.");
    }
    return xasprintf("Quorum held throughout, with at least %" PRId64 " spare vote%s.", margin,
                     margin == 1 ? "" : "s");
}

/* The legend, in the right margin. */
static void legend(FILE *to, bool lost)
{
    static const struct {
        const char *colour, *line, *text; /* no line: an area */
    } entries[] = {
        {"#14532d", "linewidth 2.2", "votes present"},
        {"#b91c1c", "linewidth 2 dashtype (8,4)", "votes needed"},
        {"#6b7280", "linewidth 1 dashtype (2,3)", "votes expected"},
        {"#cfe5d3", "", "spare votes"},
        {"#f8c9c9", "", "no quorum"},
    };
    for (int i = 0; i < 4 + lost; i++) {
        char style[120];
        double x = WIDTH - RIGHT + 14, y = TOP + 10 + 22 * i;
        if (*entries[i].line) {
            fprintf(
                to,
                "set arrow from screen %.1f/width,1-%.1f/height rto screen %d./width,0 nohead %s "
                "linecolor rgb '%s'\n",
                x, y, PLOT_SAMPLE, entries[i].line, entries[i].colour);
        } else {
            snprintf(style, sizeof(style), "fillstyle solid noborder fillcolor rgb '%s'",
                     entries[i].colour);
            plot_box(to, x, y, 6, style);
        }
        plot_label(to, x + PLOT_SAMPLE + 8, y, entries[i].text, 40, "left");
    }
}

static void settings_write(FILE *to, const struct run *run, const struct plot_axis *axis)
{
    int64_t most = 1, step = 1;
    for (size_t i = 0; i < run->vote_count; i++) {
        const struct run_votes *votes = &run->votes[i];
        most = votes->expected > most ? votes->expected : most;
        most = votes->total > most ? votes->total : most;
        most = votes->needed > most ? votes->needed : most;
    }
    while (most / step > 8) {
        step = step % 5 == 0 || step == 1 ? 2 * step : step / 2 * 5;
    }
    CAU_OWNED char *sentence = quorum_sentence(run);
    plot_axis_settings(to, axis, run);
    fprintf(
        to,
        "width = %d\nheight = %d\nplot_left = %d./width\nplot_right = 1-%d./width\n"
        "plot_top = 1-%d./height\nplot_bottom = %d./height\nvotes_end = %.2f\nvotes_step = %" PRId64
        "\nknown = %d\n",
        WIDTH, HEIGHT, LEFT, RIGHT, TOP, BOTTOM, (double)most * 1.08, step, run->vote_count > 0);
    plot_label(to, MARGIN, 20,
               run->simulated ? "Votes present against votes needed (simulated)"
                              : "Votes present against votes needed",
               TEXT_MAX, "left font 'DejaVu Sans,15'");
    plot_label(to, MARGIN, 42, sentence, TEXT_MAX,
               quorum_was_lost(run) ? "left textcolor rgb '#b91c1c'"
                                    : "left textcolor rgb '#555555'");
    if (run->vote_count > 0) {
        legend(to, run_unquorate_ms(run) > 0);
    }
}

/* Each row holds until the next one: two corners a row. */
static void data_write(FILE *to, const struct run *run, const struct plot_axis *axis)
{
    for (size_t i = 0; i < run->vote_count; i++) {
        const struct run_votes *votes = &run->votes[i];
        double from = plot_axis_x(axis, run, votes->at_ms);
        double until =
            i + 1 < run->vote_count ? plot_axis_x(axis, run, run->votes[i + 1].at_ms) : axis->end;
        for (int corner = 0; corner < 2; corner++) {
            fprintf(to, "%.6f %" PRId64 " %" PRId64 " %" PRId64 "\n", corner ? until : from,
                    votes->expected, votes->total, votes->needed);
        }
    }
    fprintf(to, "\n\n");
    for (size_t i = 0; i < run->band_count; i++) {
        if (run->bands[i].kind == RUN_BAND_NO_QUORUM) {
            fprintf(to, "%.6f %.6f\n", plot_axis_x(axis, run, run->bands[i].from_ms),
                    plot_axis_x(axis, run, run->bands[i].to_ms));
        }
    }
}

static void write_all(FILE *settings, FILE *data, void *of)
{
    const struct run *run = *(const struct run *const *)of;
    struct plot_axis axis = plot_axis_for(rests_fold(run, run->end_ms));
    settings_write(settings, run, &axis);
    data_write(data, run, &axis);
}

int quorum_draw(const struct run *run, const char *gnuplot, const char *dir, char **reterr_why)
{
    CAU_OWNED char *title = quorum_sentence(run);
    return plot_write((struct plot){.name = "quorum", .title = title, .template = quorum_gp},
                      write_all, &run, gnuplot, dir, reterr_why);
}
