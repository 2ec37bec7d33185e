/* The typical run of a plan, drawn against the clock: one chart for each window that it uses. */
#include "analysis/plot.h"
#include "core/cli/calendar.h"
#include "core/driver/report/model.h"
#include "core/util/file.h"
#include "sim/cmd/plan/plan.h"
#include "sim/run/expect.h"
#include "sim/study/service_meter.h"

#include <sys/param.h>

#define CHARTS_MAX  4u
#define WINDOWS_MAX 64u
#define LANES_MAX   40u
#define MINUTE_MS   INT64_C(60000)

enum { WIDTH = 760, LEFT = 130, TOP = 6, LANE = 17, FOOT = 52 }; /* pixels */
enum { SERVICE_DOWN = CAU_PART_DONE, WINDOW_COLOR = 0xb7dfc0 };

static const struct {
    const char *legend;
    unsigned color;
} looks[] = {
    [CAU_PART_DRAIN] = {"services leave", 0xd97706},
    [CAU_PART_INSTALL] = {"install", 0x3b82c4},
    [CAU_PART_RESTART] = {"restart", 0x262626},
    [CAU_PART_RETURN] = {"return to service", 0xa9d3f2},
    [SERVICE_DOWN] = {"service down", 0xb91c1c},
};

/* ---- recording ---- */

struct recorder {
    struct plan *plan;
    struct service_meter meter;
    struct plan_bar *open; /* by lane */
};

static void enter(struct recorder *recorder, uint32_t lane, enum cau_part part, cau_msec at)
{
    struct plan_bar *bar = &recorder->open[lane];
    if (bar->part == part) {
        return;
    }
    if (bar->part != CAU_PART_IDLE && at > bar->from) {
        bar->to = at;
        *ARRAY_APPEND(recorder->plan->bars, recorder->plan->bar_count) = *bar;
    }
    *bar = (struct plan_bar){.from = at, .lane = lane, .part = part};
}

static void on_record(void *ctx, uint32_t coordinator, const struct cau_record *record)
{
    struct recorder *recorder = ctx;
    (void)coordinator;
    if (record->type == CAU_REC_NODE_STATUS || record->type == CAU_REC_NODE_RESULT) {
        bool out = record->type == CAU_REC_NODE_STATUS && cau_state_is_disruptive(record->state);
        /* A drain may be held back, so its bar begins only with the standby. */
        out &= record->state != CAU_NODE_SUSPENDING ||
               recorder->open[record->node].part == CAU_PART_DRAIN;
        enter(recorder, record->node, out ? cau_state_part(record->state) : CAU_PART_IDLE,
              record->at);
    } else if (record->type == CAU_REC_ACTIVITY_ID_MAP) {
        recorder->plan->begins = MIN(recorder->plan->begins, record->at);
    }
}

static void record_promoted(struct plan *plan, const struct sim_world *world, uint32_t index)
{
    const struct scenario_service *service = &plan->question.scenario->services[index];
    for (uint32_t i = 0; service->promotable && i < service->role_count; i++) {
        struct sim_role_truth role;
        sim_world_role(world, service->roles[i], &role);
        plan->promoted_on[service->roles[i]] = role.promoted ? role.node : CAU_NO_NODE;
    }
}

static void on_event(void *ctx, const struct sim_world *world, const struct sim_event *event)
{
    struct recorder *recorder = ctx;
    const struct scenario *scenario = recorder->meter.scenario;
    service_meter_event(&recorder->meter, world, event);
    if (event->kind == SIM_SUSPENDED) {
        enter(recorder, event->node, CAU_PART_DRAIN, scenario->start_ms + event->at / 1000000);
    } else if (event->kind == SIM_SERVICE_CHANGED) {
        record_promoted(recorder->plan, world, event->value);
        enter(recorder, scenario->node_count + event->value,
              recorder->meter.services[event->value].down ? (enum cau_part)SERVICE_DOWN
                                                          : CAU_PART_IDLE,
              scenario->start_ms + event->at / 1000000);
    }
}

static int compare_starts(const void *a, const void *b)
{
    const struct plan_bar *x = a, *y = b;
    return x->from != y->from ? (x->from > y->from) - (x->from < y->from)
                              : (x->lane > y->lane) - (x->lane < y->lane);
}

static void read_no_spare(struct plan *plan, const struct sim_outcome *outcome)
{
    const struct scenario *scenario = plan->question.scenario;
    CAU_OWNED char *why = NULL, *text = sim_report_of(outcome, 0, &why);
    CAU_REPORT report;
    cau_report_parse(&report, text);
    plan->no_spare = xcalloc(scenario->service_count + 1, sizeof *plan->no_spare);
    for (size_t i = 0; i < report.downtime.affected; i++) {
        const struct cau_service_result *result = &report.downtime.services[i];
        for (uint32_t k = 0; result->no_spare_ms > 0 && k < scenario->service_count; k++) {
            if (streq(scenario->services[k].name, result->name)) {
                plan->no_spare[k] = result->no_spare_ms * 1000000;
            }
        }
    }
}

int plan_replay(struct plan *plan)
{
    const struct scenario *scenario = plan->question.scenario;
    uint32_t lanes = scenario->node_count + scenario->service_count;
    CAU_OWNED struct plan_bar *open = xcalloc(lanes, sizeof *open);
    struct recorder recorder = {.plan = plan, .open = open};
    const struct sim_watch watch = {.ctx = &recorder, .event = on_event, .record = on_record};
    const struct sim_run_options run = {.scenario = scenario,
                                        .seed = plan->question.seed,
                                        .run = plan->answer.forecast.typical,
                                        .engine = plan->answer.options.engine,
                                        .watch = &watch};
    struct sim_outcome outcome;
    char *why = NULL;
    plan->begins = CAU_NEVER;
    plan->promoted_on = xcalloc(scenario->role_count + 1, sizeof *plan->promoted_on);
    for (uint32_t i = 0; i < scenario->role_count; i++) {
        plan->promoted_on[i] = scenario->roles[i].promoted ? scenario->roles[i].node : CAU_NO_NODE;
    }
    service_meter_init(&recorder.meter, scenario);
    int rc = sim_run(&run, &outcome, &why);
    service_meter_clear(&recorder.meter);
    if (rc != 0) {
        return cau_say_why(PLAN_COMMAND, why, CAU_EXIT_INTERNAL);
    }
    plan->ends = scenario->start_ms + outcome.end / 1000000;
    plan->restarts = outcome.restart_count;
    for (uint32_t lane = 0; lane < lanes; lane++) {
        enter(&recorder, lane, CAU_PART_IDLE, plan->ends);
    }
    if (plan->bar_count > 0) {
        qsort(plan->bars, plan->bar_count, sizeof *plan->bars, compare_starts);
        plan->begins = MIN(plan->begins, plan->bars[0].from);
    }
    if (plan->captured == NULL) {
        CAU_OWNED char *records = sim_outcome_text(&outcome, 0, SIM_TEXT_RECORDS, NULL);
        plan_collect_updates(plan, records);
    }
    read_no_spare(plan, &outcome);
    sim_outcome_done(&outcome);
    return 0;
}

/* ---- drawing ---- */

struct chart {
    const struct scenario *scenario;
    const struct plan_bar *bars, *end;
    const struct cau_window *window; /* or NULL */
    cau_msec from, to;
    char name[32];
    bool truncated;
};

static const char *format_moment(const struct scenario *scenario, cau_msec at,
                                 char buf[CAU_MOMENT_MAX])
{
    return cau_calendar_say(scenario->options.windows, scenario->options.window_count, at, buf);
}

/* With a window they show the time of day, and otherwise the time since the start. */
static void write_tics(FILE *settings, const struct chart *chart)
{
    struct plot_axis axis = plot_axis_for(chart->to - chart->from);
    cau_msec step =
        MAX((cau_msec)(axis.step * axis.unit_ms), chart->window != NULL ? MINUTE_MS : 1000);
    fputs("set xtics nomirror out scale 0.6 textcolor rgb '#333333' offset 0,0.5 (", settings);
    for (cau_msec at = 0; at <= chart->to - chart->from; at += step) {
        char text[MAX(CAU_MOMENT_MAX, CAU_UNIT_MAX)];
        const char *colon = strchr(format_moment(chart->scenario, chart->from + at, text), ':');
        bool clock = chart->window != NULL && colon != NULL;
        fprintf(settings, "%s'%.*s' %.0f", at > 0 ? ", " : "", clock ? 5 : CAU_UNIT_MAX,
                clock ? colon - 2 : forecast_span(at * 1000000, text), (double)at / 1000);
    }
    fputs(")\n", settings);
}

static void write_box(FILE *data, const struct chart *chart, cau_msec from, cau_msec to,
                      uint32_t row, unsigned color)
{
    to = MAX(to, from + (chart->to - chart->from) / 300); /* so that a short outage shows */
    fprintf(data, "%.3f %.3f %u.15 %u.85 %u\n", (double)(from - chart->from) / 1000,
            (double)(MIN(to, chart->to) - chart->from) / 1000, row, row, color);
}

static void write_label(FILE *settings, uint32_t row, const char *name)
{
    plot_label(settings, LEFT - 8, TOP + (row + 0.5) * LANE, name, 19, "right");
}

/* Writes the lanes of nodes or of services from row `rows` on. Returns the new number of rows. */
static uint32_t write_lanes(FILE *settings, FILE *data, struct chart *chart, bool services,
                            uint32_t rows)
{
    const struct scenario *scenario = chart->scenario;
    uint32_t nodes = scenario->node_count, limit = rows + (services ? LANES_MAX / 4 : LANES_MAX);
    CAU_OWNED uint32_t *row_of = xcalloc(nodes + scenario->service_count, sizeof *row_of); /* + 1 */
    for (const struct plan_bar *bar = chart->bars; bar < chart->end; bar++) {
        if ((bar->lane >= nodes) != services) {
            continue;
        }
        if (row_of[bar->lane] == 0 && rows == limit) {
            chart->truncated = true;
            continue;
        }
        if (row_of[bar->lane] == 0) {
            write_label(settings, rows,
                        services ? scenario->services[bar->lane - nodes].name
                                 : scenario->nodes[bar->lane].name);
            row_of[bar->lane] = ++rows;
        }
        write_box(data, chart, bar->from, bar->to, row_of[bar->lane] - 1, looks[bar->part].color);
    }
    return rows;
}

static void write_legend(FILE *settings, double y)
{
    double x = LEFT;
    for (size_t i = 0; i < ARRAY_SIZE(looks); i++) {
        if (looks[i].legend != NULL) {
            CAU_OWNED char *style =
                xasprintf("fillstyle solid noborder fillcolor rgb '#%06x'", looks[i].color);
            plot_box(settings, x, y, 5, style);
            plot_label(settings, x + PLOT_SAMPLE + 5, y, looks[i].legend, 20, "left");
            x += PLOT_SAMPLE + 22 + 6.0 * (double)strlen(looks[i].legend);
        }
    }
}

static void write_chart(FILE *settings, FILE *data, void *of)
{
    struct chart *chart = of;
    CAU_OWNED char *labels = NULL; /* they need the height, which follows from their number */
    size_t size;
    FILE *later = xcheck(open_memstream(&labels, &size));
    if (chart->window != NULL) {
        write_label(later, 0, chart->window->closes > chart->to ? "window (continues)" : "window");
        write_box(data, chart, chart->from, chart->window->closes, 0, WINDOW_COLOR);
    }
    uint32_t rows = write_lanes(later, data, chart, false, chart->window != NULL);
    fprintf(
        later,
        "set arrow from graph 0, first %u to graph 1, first %u nohead linecolor rgb '#808080'\n",
        rows, rows);
    rows = write_lanes(later, data, chart, true, rows);
    fclose(later);
    uint32_t bottom = TOP + rows * LANE;
    fprintf(settings,
            "plot_name = '%s'\nwidth = %d\nheight = %u\nplot_left = %d\nplot_top = %d\nplot_bottom "
            "= %u\nlanes = %u\nx_end = %.3f\n%s",
            chart->name, WIDTH, bottom + FOOT, LEFT, TOP, bottom, rows,
            (double)(chart->to - chart->from) / 1000, labels);
    write_tics(settings, chart);
    write_legend(settings, bottom + FOOT - 14);
}

static bool output_chart(struct output *out, struct chart *chart, const char *dir)
{
    char opens[CAU_MOMENT_MAX], closes[CAU_MOMENT_MAX];
    CAU_OWNED char *why = NULL;
    CAU_OWNED char *title =
        chart->window == NULL
            ? xstrdup("A typical run, from its start")
            : xasprintf("A typical run, in the window from %s to %s",
                        format_moment(chart->scenario, chart->from, opens),
                        format_moment(chart->scenario, chart->window->closes, closes));
    const struct plot plot = {.name = chart->name, .title = title, .template = analysis_plan_gp};
    if (plot_write(plot, write_chart, chart, "gnuplot", dir, &why) == 0) {
        CAU_OWNED char *caption =
            xasprintf("%s: nodes above the line, interrupted services below it.%s", title,
                      chart->truncated ? " Only the first lanes are shown." : "");
        int rc = output_figure(out, dir, chart->name, caption);
        why = rc != 0 ? xstrdup(strerror(-rc)) : NULL;
    }
    if (why != NULL) {
        cau_say(PLAN_COMMAND, "note: the page has no timeline: %s", why);
        output_paragraph(out, "The timeline could not be drawn: %s.", why);
    }
    return why == NULL;
}

void plan_output_timeline(struct output *out, const struct plan *plan)
{
    const struct scenario *scenario = plan->question.scenario;
    if (plan->bar_count == 0) {
        return;
    }
    struct cau_window windows[WINDOWS_MAX];
    uint32_t count =
        scenario->options.window_count == 0
            ? 0
            : cau_calendar_windows(scenario->options.windows, scenario->options.window_count,
                                   scenario->start_ms, windows, WINDOWS_MAX);
    const char *tmp = getenv("TMPDIR");
    CAU_OWNED char *dir = xasprintf("%s/caucus-plan-XXXXXX", tmp != NULL ? tmp : "/tmp");
    bool made = mkdtemp(dir) != NULL, ok = true; /* otherwise drawing fails with a message */
    const struct plan_bar *bar = plan->bars, *end = bar + plan->bar_count;
    for (uint32_t i = 0, drawn = 0; ok && bar < end && drawn < CHARTS_MAX; i++) {
        struct chart chart = {.scenario = scenario,
                              .bars = bar,
                              .window = i < count ? &windows[i] : NULL,
                              .from = i < count ? MAX(windows[i].opens, scenario->start_ms)
                                                : plan->begins};
        for (; bar < end && (i + 1 >= count || bar->from < windows[i + 1].opens); bar++) {
            chart.to = MAX(chart.to, bar->to);
        }
        if (bar == chart.bars) {
            continue;
        }
        /* A much longer window would leave no space for the run. */
        if (chart.window != NULL &&
            chart.window->closes - chart.from < 6 * (chart.to - chart.from)) {
            chart.to = MAX(chart.to, chart.window->closes);
        }
        chart.end = bar;
        chart.to = MAX(chart.to + (chart.to - chart.from) / 50, chart.from + 1000);
        snprintf(chart.name, sizeof chart.name, "timeline%u", ++drawn);
        ok = output_chart(out, &chart, dir);
    }
    if (ok && bar < end) {
        output_paragraph(out, "Later windows are not drawn.");
    }
    if (made) {
        cau_remove_tree(dir, false);
    }
}
