/* The typical run, drawn against the clock: one chart for each window that it uses. */
#include "analysis/chart.h"
#include "core/cli/calendar.h"
#include "core/util/file.h"
#include "sim/cmd/forecast/answer.h"
#include "sim/study/typical.h"

#include <sys/param.h>

#define CHARTS_MAX  4u
#define WINDOWS_MAX 64u
#define LANES_MAX   40u
#define MINUTE_MS   INT64_C(60000)

enum { WIDTH = 900, LEFT = 130, RIGHT = 24, TOP = 6, LANE = 17 }; /* pixels */

static const struct chart_look window_look = {.colour = 0xb7dfc0};
static const struct chart_look outage_look = {
    .legend = "service down", .colour = CHART_PLANNED_DOWNTIME, .height = 0.75, .rank = RUN_PHASES};
static const struct chart_look lasting_outage_look = {.legend = "service stays down",
                                                      .colour = CHART_UNEXPECTED_DOWNTIME,
                                                      .height = 0.75,
                                                      .rank = RUN_PHASES + 1};

/* The part of the run that one chart shows. */
struct part {
    const struct forecast_timeline *timeline;
    const struct scenario *scenario;
    const struct cau_window *window; /* or NULL */
    cau_msec from, to;               /* the axis */
    cau_msec next;                   /* the next part begins, or CAU_NEVER */
    struct chart chart;
    bool truncated;
};

static const char *format_moment(const struct scenario *scenario, cau_msec at,
                                 char buf[CAU_MOMENT_MAX])
{
    return cau_calendar_say(scenario->options.windows, scenario->options.window_count, at, buf);
}

/* With a window they show the time of day, and otherwise the time since the start. */
static void write_tics(FILE *settings, const struct part *part)
{
    struct plot_axis axis = plot_axis_for(part->to - part->from);
    cau_msec step =
        MAX((cau_msec)(axis.step * axis.unit_ms), part->window != NULL ? MINUTE_MS : 1000);
    fputs("set xtics (", settings);
    for (cau_msec at = 0; at <= part->to - part->from; at += step) {
        char text[MAX(CAU_MOMENT_MAX, CAU_UNIT_MAX)];
        const char *colon = strchr(format_moment(part->scenario, part->from + at, text), ':');
        bool clock = part->window != NULL && colon != NULL;
        fprintf(settings, "%s'%.*s' %.0f", at > 0 ? ", " : "", clock ? 5 : CAU_UNIT_MAX,
                clock ? colon - 2 : forecast_span(at * 1000000, text), (double)at / 1000);
    }
    fputs(")\n", settings);
}

static double x_of(const struct part *part, cau_msec at)
{
    return (double)(at - part->from) / 1000;
}

static bool begins_in(const struct part *part, cau_msec at)
{
    return at >= part->from && at < part->next;
}

/* Returns when the work on a node begins in this part, or CAU_NEVER; extends `*end` to its end. A
 * node that goes down counts from then on, so that the outages it causes have a visible reason. */
static cau_msec find_work(const struct part *part, const struct cau_lane *lane, cau_msec *end)
{
    cau_msec begin = CAU_NEVER;
    for (size_t i = 0; i < lane->count; i++) {
        const struct cau_span *span = &lane->spans[i];
        enum cau_part step = cau_span_part(span);
        if (begins_in(part, span->from_ms) && step >= CAU_PART_DRAIN && step <= CAU_PART_AFTER) {
            begin = MIN(begin, span->from_ms);
            *end = MAX(*end, span->to_ms);
        } else if (begins_in(part, span->from_ms) && span->phase == RUN_PHASE_DOWN) {
            begin = MIN(begin, span->from_ms);
        }
    }
    return begin;
}

/* An outage that lasts is drawn up to the end of the run, or for a minute if it begins later. */
static cau_msec visible_end(const struct forecast_timeline *timeline,
                            const struct forecast_stretch *outage)
{
    return outage->to != CAU_NEVER ? outage->to : MAX(timeline->ends, outage->from + MINUTE_MS);
}

/* Lists the nodes that are worked on, in that order, and sets the end of the axis. */
static struct forecast_stretch *list_turns(struct part *part, uint32_t *ret_count)
{
    const struct forecast_timeline *timeline = part->timeline;
    struct forecast_stretch *turns = xcalloc(timeline->lane_count + 1, sizeof *turns);
    *ret_count = 0;
    for (uint32_t i = 0; i < timeline->lane_count; i++) {
        cau_msec begin = find_work(part, &timeline->lanes[i], &part->to);
        turns[*ret_count] = (struct forecast_stretch){.from = begin, .index = i};
        *ret_count += begin != CAU_NEVER;
    }
    qsort(turns, *ret_count, sizeof *turns, forecast_compare_stretches);
    for (uint32_t i = 0; i < timeline->outage_count; i++) {
        if (begins_in(part, timeline->outages[i].from)) {
            part->to = MAX(part->to, visible_end(timeline, &timeline->outages[i]));
        }
    }
    return turns;
}

static double add_lane(struct part *part, const char *name)
{
    return chart_lane(&part->chart, LANE, 0.5, name) + LANE / 2.0;
}

static void draw_node(struct part *part, uint32_t node)
{
    const struct cau_lane *lane = &part->timeline->lanes[node];
    double y = add_lane(part, part->scenario->nodes[node].name);
    for (size_t i = 0; i < lane->count; i++) {
        const struct cau_span *span = &lane->spans[i];
        if (span->to_ms > part->from) {
            chart_span(&part->chart, span, x_of(part, span->from_ms), x_of(part, span->to_ms), y,
                       0.7 * LANE);
        }
    }
}

static void draw_services(struct part *part)
{
    const struct forecast_timeline *timeline = part->timeline;
    CAU_OWNED double *y = xcalloc(part->scenario->service_count + 1, sizeof *y);
    for (uint32_t i = 0, lanes = 0; i < timeline->outage_count; i++) {
        const struct forecast_stretch *outage = &timeline->outages[i];
        if (!begins_in(part, outage->from)) {
            continue;
        }
        if (y[outage->index] <= 0 && lanes++ >= LANES_MAX / 4) {
            part->truncated = true;
            continue;
        }
        if (y[outage->index] <= 0) {
            y[outage->index] = add_lane(part, part->scenario->services[outage->index].name);
        }
        double from = x_of(part, outage->from);
        chart_box(
            &part->chart, outage->to != CAU_NEVER ? &outage_look : &lasting_outage_look, from,
            MAX(x_of(part, visible_end(timeline, outage)), from + 2 * chart_pixel(&part->chart)),
            y[outage->index], 0.7 * LANE);
    }
}

static void draw_part(struct part *part, const struct forecast_stretch *turns, uint32_t count)
{
    /* A much longer window would leave no space for the run. */
    if (part->window != NULL && part->window->closes - part->from < 6 * (part->to - part->from)) {
        part->to = MAX(part->to, part->window->closes);
    }
    part->to = MAX(part->to + (part->to - part->from) / 50, part->from + 1000);
    part->chart = (struct chart){
        .width = WIDTH, .left = LEFT, .right = RIGHT, .top = TOP, .x_end = x_of(part, part->to)};
    chart_begin(&part->chart);
    write_tics(part->chart.settings, part);
    if (part->window != NULL) {
        double y =
            add_lane(part, part->window->closes > part->to ? "window (continues)" : "window");
        chart_box(&part->chart, &window_look, 0, x_of(part, part->window->closes), y, 0.7 * LANE);
    }
    for (uint32_t i = 0; i < MIN(count, LANES_MAX); i++) {
        draw_node(part, turns[i].index);
    }
    part->truncated = count > LANES_MAX;
    chart_divider(&part->chart);
    draw_services(part);
}

/* Reports a chart that was not drawn, by the result of plot_draw. That is an error, unless gnuplot
 * is not installed. */
static void report_failure(struct output *out, const char *command, int rc, const char *why)
{
    if (rc < 0) {
        output_set_lacks_file(out);
    }
    if (rc != 0) {
        cau_say(command, "%sthe page has no timeline: %s", rc == PLOT_NO_GNUPLOT ? "note: " : "",
                why);
        output_paragraph(out, "The timeline could not be drawn: %s.", why);
    }
}

static bool output_chart(struct output *out, struct part *part, const char *command,
                         const char *dir, uint32_t number)
{
    char opens[CAU_MOMENT_MAX], closes[CAU_MOMENT_MAX];
    CAU_OWNED char *why = NULL, *name = xasprintf("timeline%u", number);
    CAU_OWNED char *title =
        part->window == NULL
            ? xstrdup("A typical run, from its start")
            : xasprintf("A typical run, in the window from %s to %s",
                        format_moment(part->scenario, part->from, opens),
                        format_moment(part->scenario, part->window->closes, closes));
    const struct plot plot = {
        .name = name,
        .title = title,
        .description =
            "A typical run against the clock, with time to the right. A lane for each "
            "node shows its steps, and a lane for each interrupted service shows when it "
            "is down. The top lane is the maintenance window, if there is one."};
    int rc = chart_draw(&part->chart, plot, "gnuplot", dir, &why);
    if (rc == 0) {
        CAU_OWNED char *caption = xasprintf(
            "%s: nodes above the line, interrupted services below it. A node with a tall bar is "
            "out of service.%s",
            title, part->truncated ? " Only the first lanes are shown." : "");
        rc = output_figure(out, dir, name, caption);
        why = rc != 0 ? xstrdup(strerror(-rc)) : NULL;
    }
    report_failure(out, command, rc, why);
    return rc == 0;
}

void forecast_output_timeline(struct output *out, const struct forecast_answer *answer,
                              const char *command, bool first)
{
    const struct scenario *scenario = answer->scenario;
    const struct forecast_timeline *timeline = &answer->forecast.timeline;
    struct cau_window windows[WINDOWS_MAX];
    uint32_t count =
        scenario->options.window_count == 0
            ? 0
            : cau_calendar_windows(scenario->options.windows, scenario->options.window_count,
                                   scenario->start_ms, windows, WINDOWS_MAX);
    const char *tmp = getenv("TMPDIR");
    CAU_OWNED char *dir = xasprintf("%s/caucus-timeline-XXXXXX", tmp != NULL ? tmp : "/tmp");
    bool made = mkdtemp(dir) != NULL, ok = true; /* otherwise drawing fails with a message */
    bool is_large = answer->forecast.order_count > LANES_MAX;
    if (first && is_large) {
        CAU_OWNED char *why = NULL;
        int rc = forecast_output_nodes_done(out, answer, dir, &why);
        report_failure(out, command, rc, why);
    }
    for (uint32_t i = 0, drawn = 0; ok && !(first && is_large) && i < MAX(count, 1); i++) {
        struct part part = {.timeline = timeline,
                            .scenario = scenario,
                            .window = i < count ? &windows[i] : NULL,
                            .from = i < count ? MAX(windows[i].opens, scenario->start_ms)
                                              : timeline->begins,
                            .next = i + 1 < count ? windows[i + 1].opens : CAU_NEVER};
        uint32_t turn_count;
        CAU_OWNED struct forecast_stretch *turns = list_turns(&part, &turn_count);
        if (part.to == 0) {
            continue;
        }
        if (first && drawn == 1) {
            output_paragraph(out, "This is only the first window; the details show the next ones.");
            break;
        }
        if (!first && !is_large && drawn == 0) {
            drawn++;
            continue;
        }
        if (drawn == CHARTS_MAX) {
            output_paragraph(out, "Later windows are not drawn.");
            break;
        }
        draw_part(&part, turns, turn_count);
        ok = output_chart(out, &part, command, dir, ++drawn);
    }
    if (made) {
        cau_remove_tree(dir, false);
    }
}
