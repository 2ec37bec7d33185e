/* The course of the typical run as a whole: where its time goes, and how many nodes are done when.
 */
#include "analysis/plot.h"
#include "core/cli/calendar.h"
#include "sim/cmd/forecast/answer.h"
#include "sim/study/typical.h"

#include <sys/param.h>

static const unsigned char nodes_done_gp[] = {
#embed "nodes_done.gp" suffix(, 0)
};

#define ACTIVITIES_SHOWN 4u
#define SHOWN_SHARE      0.02 /* of the run; a shorter activity is not listed */

/* ---- where the time goes ---- */

/* Those from DRAINING on are steps of a node's update. */
enum activity {
    WAITING,
    PREPARING,
    DRAINING,
    INSTALLING,
    RESTARTING,
    RETURNING,
    SCRIPTS,
    STORAGE,
    SOAKING,
    ACTIVITIES
};

static const char *const activity_names[ACTIVITIES] = {
    "waiting",           "downloading",    "draining",
    "installing",        "restarting",     "returning to service",
    "scripts and gates", "storage repair", "soaking"};

static enum activity classify_phase(enum run_phase phase)
{
    static const enum activity activities[RUN_PHASES] = {
        [RUN_PHASE_SUSPEND] = DRAINING,   [RUN_PHASE_INSTALL] = INSTALLING,
        [RUN_PHASE_RESTART] = RESTARTING, [RUN_PHASE_VERIFY] = RETURNING,
        [RUN_PHASE_RESUME] = RETURNING,   [RUN_PHASE_SCRIPT] = SCRIPTS,
        [RUN_PHASE_STORAGE] = STORAGE,    [RUN_PHASE_SOAK] = SOAKING,
        [RUN_PHASE_PREPARE] = PREPARING};
    return activities[phase];
}

/* A node begins or ends an activity. */
struct change {
    cau_msec at;
    enum activity activity;
    int nodes;
};

static int compare_changes(const void *a, const void *b)
{
    cau_msec x = ((const struct change *)a)->at, y = ((const struct change *)b)->at;
    return (x > y) - (x < y);
}

/* Returns how much of a period lies inside the windows, which is all of it if there are none. */
static cau_msec time_in_windows(const struct cau_options *options, cau_msec from, cau_msec to)
{
    cau_msec total = options->window_count == 0 ? to - from : 0;
    struct cau_window window;
    while (options->window_count > 0 && from < to &&
           cau_calendar_windows(options->windows, options->window_count, from, &window, 1) == 1 &&
           window.closes > from) {
        total += MAX(MIN(to, window.closes) - MAX(from, window.opens), 0);
        from = window.closes;
    }
    return total;
}

/* Divides a period among the steps that nodes are in. Downloads count only if there is no step. */
static void divide_period(double totals[ACTIVITIES], const int nodes[ACTIVITIES],
                          const struct cau_options *options, cau_msec from, cau_msec to)
{
    int busy = 0;
    for (enum activity i = DRAINING; i < ACTIVITIES; i++) {
        busy += nodes[i];
    }
    for (enum activity i = DRAINING; busy > 0 && i < ACTIVITIES; i++) {
        totals[i] += (double)(to - from) * nodes[i] / busy;
    }
    if (busy == 0) {
        totals[nodes[PREPARING] > 0 ? PREPARING : WAITING] +=
            (double)time_in_windows(options, from, to);
    }
}

/* The totals, in ms, add up to the duration of the run without the time between its windows. */
static void sum_activities(const struct forecast_answer *answer, double totals[ACTIVITIES])
{
    const struct forecast_timeline *timeline = &answer->forecast.timeline;
    CAU_OWNED struct change *changes = NULL;
    uint32_t count = 0;
    *ARRAY_APPEND(changes, count) = (struct change){timeline->ends, WAITING, 0};
    for (uint32_t i = 0; i < timeline->lane_count; i++) {
        const struct cau_lane *lane = &timeline->lanes[i];
        for (size_t k = 0; k < lane->count; k++) {
            enum activity activity = classify_phase(lane->spans[k].phase);
            *ARRAY_APPEND(changes, count) = (struct change){lane->spans[k].from_ms, activity, 1};
            *ARRAY_APPEND(changes, count) = (struct change){lane->spans[k].to_ms, activity, -1};
        }
    }
    qsort(changes, count, sizeof *changes, compare_changes);
    int nodes[ACTIVITIES] = {0};
    cau_msec now = timeline->begins;
    for (uint32_t i = 0; i < count; i++) {
        if (changes[i].at > now) {
            divide_period(totals, nodes, &answer->scenario->options, now, changes[i].at);
            now = changes[i].at;
        }
        nodes[changes[i].activity] += changes[i].nodes;
    }
}

void forecast_output_time(struct output *out, const struct forecast_answer *answer)
{
    double totals[ACTIVITIES] = {0}, sum = 0;
    CAU_TEXT(text);
    if (answer->forecast.order_count == 0) {
        return;
    }
    sum_activities(answer, totals);
    for (enum activity i = 0; i < ACTIVITIES; i++) {
        sum += totals[i];
    }
    for (uint32_t shown = 0; shown < ACTIVITIES_SHOWN; shown++) {
        enum activity longest = 0;
        for (enum activity i = 0; i < ACTIVITIES; i++) {
            longest = totals[i] > totals[longest] ? i : longest;
        }
        if (totals[longest] <= SHOWN_SHARE * sum) {
            break;
        }
        char span[CAU_UNIT_MAX];
        cau_text_item(&text, ", ", "%s %s", activity_names[longest],
                      forecast_span((sim_nsec)(totals[longest] * 1e6), span));
        totals[longest] = 0;
    }
    output_field(out, "Time", "%s", text.data);
}

/* ---- nodes done over time ---- */

/* Returns the end of the node's last step, or 0 if the run has done nothing to it. */
static cau_msec find_last_step(const struct cau_lane *lane)
{
    cau_msec end = 0;
    for (size_t i = 0; i < lane->count; i++) {
        end = classify_phase(lane->spans[i].phase) >= DRAINING ? lane->spans[i].to_ms : end;
    }
    return end;
}

static void write_nodes_done(FILE *settings, FILE *data, void *of)
{
    const struct forecast_answer *answer = *(const struct forecast_answer **)of;
    const struct forecast_timeline *timeline = &answer->forecast.timeline;
    const struct cau_options *options = &answer->scenario->options;
    struct cau_window window = {0};
    cau_calendar_windows(options->windows, options->window_count, answer->scenario->start_ms,
                         &window, 1);
    cau_msec begins = MAX(timeline->begins, window.opens);
    cau_msec length = MAX(timeline->ends - begins, 1000), closes = window.closes - begins;
    closes = closes < 6 * length ? MAX(closes, 0) : 0; /* or the run would be hard to see */
    struct plot_axis axis = plot_axis_for(MAX(length, closes));
    fprintf(settings, "x_end = %g\nx_step = %g\nx_text = '%s since the start'\n", axis.end,
            axis.step, axis.unit);
    fprintf(settings, "nodes = %u\ncloses = %g\n", timeline->lane_count,
            (double)closes / axis.unit_ms);

    CAU_OWNED struct change *done = xcalloc(timeline->lane_count, sizeof *done);
    uint32_t count = 0;
    for (uint32_t i = 0; i < timeline->lane_count; i++) {
        done[count].at = find_last_step(&timeline->lanes[i]);
        count += done[count].at > 0 && answer->forecast.errors[i] == CAU_WHY_NONE;
    }
    qsort(done, count, sizeof *done, compare_changes);
    fputs("0 0\n", data);
    for (uint32_t i = 0; i < count; i++) {
        fprintf(data, "%g %u\n", (double)(done[i].at - begins) / axis.unit_ms, i + 1);
    }
    fprintf(data, "%g %u\n", (double)length / axis.unit_ms, count);
}

int forecast_output_nodes_done(struct output *out, const struct forecast_answer *answer,
                               const char *dir, char **reterr_why)
{
    const struct plot plot = {.name = "nodes_done",
                              .title = "Nodes that are updated in a typical run",
                              .template = nodes_done_gp};
    int rc = plot_write(plot, write_nodes_done, &answer, "gnuplot", dir, reterr_why);
    if (rc != 0) {
        return rc;
    }
    rc = output_figure(out, dir, plot.name, "Nodes that are updated in a typical run.");
    *reterr_why = rc != 0 ? xstrdup(strerror(-rc)) : NULL;
    return rc;
}
