/* The typical run of a plan, drawn against the clock: one chart for each window that it uses. */
#include "analysis/chart.h"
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

enum { WIDTH = 900, LEFT = 130, RIGHT = 24, TOP = 6, LANE = 17 }; /* pixels */

static const struct chart_look window_look = {.colour = 0xb7dfc0};
static const struct chart_look outage_look = {
    .legend = "service down", .colour = 0xb91c1c, .height = 0.75, .rank = RUN_PHASES};

/* ---- recording ---- */

struct recorder {
    struct plan *plan;
    struct service_meter meter;
    cau_msec *down_since; /* by service; 0: it is up */
};

static void set_down(struct recorder *recorder, uint32_t service, bool down, cau_msec at)
{
    struct plan *plan = recorder->plan;
    cau_msec *since = &recorder->down_since[service];
    if (!down && *since != 0 && at > *since) {
        *ARRAY_APPEND(plan->outages, plan->outage_count) =
            (struct plan_stretch){*since, at, service};
    }
    *since = !down ? 0 : *since != 0 ? *since : at;
}

static void on_record(void *ctx, uint32_t coordinator, const struct cau_record *record)
{
    struct plan *plan = ((struct recorder *)ctx)->plan;
    (void)coordinator;
    if (record->type == CAU_REC_ACTIVITY_ID_MAP) {
        plan->begins = MIN(plan->begins, record->at);
    } else if (record->node < plan->lane_count) {
        cau_lane_add(&plan->lanes[record->node], record, NULL);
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
    if (event->kind == SIM_SERVICE_CHANGED) {
        record_promoted(recorder->plan, world, event->value);
        set_down(recorder, event->value, recorder->meter.services[event->value].down,
                 scenario->start_ms + event->at / 1000000);
    }
}

static int compare_starts(const void *a, const void *b)
{
    const struct plan_stretch *x = a, *y = b;
    return x->from != y->from ? (x->from > y->from) - (x->from < y->from)
                              : (x->index > y->index) - (x->index < y->index);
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
    CAU_OWNED cau_msec *down_since = xcalloc(scenario->service_count + 1, sizeof *down_since);
    struct recorder recorder = {.plan = plan, .down_since = down_since};
    const struct sim_watch watch = {.ctx = &recorder, .event = on_event, .record = on_record};
    const struct sim_run_options run = {.scenario = scenario,
                                        .seed = plan->question.seed,
                                        .run = plan->answer.forecast.typical,
                                        .engine = plan->answer.options.engine,
                                        .watch = &watch};
    struct sim_outcome outcome;
    char *why = NULL;
    plan->begins = CAU_NEVER;
    plan->lane_count = scenario->node_count;
    plan->lanes = xcalloc(plan->lane_count, sizeof *plan->lanes);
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
    for (uint32_t i = 0; i < plan->lane_count; i++) {
        cau_lane_finish(&plan->lanes[i], plan->ends);
    }
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        set_down(&recorder, i, false, plan->ends);
    }
    if (plan->outage_count > 0) {
        qsort(plan->outages, plan->outage_count, sizeof *plan->outages, compare_starts);
        plan->begins = MIN(plan->begins, plan->outages[0].from);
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

/* The part of the run that one chart shows. */
struct part {
    const struct plan *plan;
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

/* Returns when the work on a node begins in this part, or CAU_NEVER; extends `*end` to its end. */
static cau_msec find_work(const struct part *part, const struct cau_lane *lane, cau_msec *end)
{
    cau_msec begin = CAU_NEVER;
    for (size_t i = 0; i < lane->count; i++) {
        const struct cau_span *span = &lane->spans[i];
        enum cau_part step = cau_span_part(span);
        if (begins_in(part, span->from_ms) && step >= CAU_PART_DRAIN && step <= CAU_PART_AFTER) {
            begin = MIN(begin, span->from_ms);
            *end = MAX(*end, span->to_ms);
        }
    }
    return begin;
}

/* Lists the nodes that are worked on, in that order, and sets the end of the axis. */
static struct plan_stretch *list_turns(struct part *part, uint32_t *ret_count)
{
    const struct plan *plan = part->plan;
    struct plan_stretch *turns = xcalloc(plan->lane_count + 1, sizeof *turns);
    *ret_count = 0;
    for (uint32_t i = 0; i < plan->lane_count; i++) {
        cau_msec begin = find_work(part, &plan->lanes[i], &part->to);
        turns[*ret_count] = (struct plan_stretch){.from = begin, .index = i};
        *ret_count += begin != CAU_NEVER;
    }
    qsort(turns, *ret_count, sizeof *turns, compare_starts);
    for (uint32_t i = 0; i < plan->outage_count; i++) {
        if (begins_in(part, plan->outages[i].from)) {
            part->to = MAX(part->to, plan->outages[i].to);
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
    const struct cau_lane *lane = &part->plan->lanes[node];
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
    const struct plan *plan = part->plan;
    CAU_OWNED double *y = xcalloc(part->scenario->service_count + 1, sizeof *y);
    for (uint32_t i = 0, lanes = 0; i < plan->outage_count; i++) {
        const struct plan_stretch *outage = &plan->outages[i];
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
        chart_box(&part->chart, &outage_look, from,
                  MAX(x_of(part, outage->to), from + 2 * chart_pixel(&part->chart)),
                  y[outage->index], 0.7 * LANE);
    }
}

static void draw_part(struct part *part, const struct plan_stretch *turns, uint32_t count)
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

static bool output_chart(struct output *out, struct part *part, const char *dir, uint32_t number)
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
    if (chart_draw(&part->chart, plot, "gnuplot", dir, &why) == 0) {
        CAU_OWNED char *caption = xasprintf(
            "%s: nodes above the line, interrupted services below it. A node with a tall bar is "
            "out of service.%s",
            title, part->truncated ? " Only the first lanes are shown." : "");
        int rc = output_figure(out, dir, name, caption);
        why = rc != 0 ? xstrdup(strerror(-rc)) : NULL;
    }
    if (why != NULL) {
        cau_say(PLAN_COMMAND, "note: the page has no timeline: %s", why);
        output_paragraph(out, "The timeline could not be drawn: %s.", why);
    }
    return why == NULL;
}

void plan_output_timeline(struct output *out, const struct plan *plan, bool first)
{
    const struct scenario *scenario = plan->question.scenario;
    struct cau_window windows[WINDOWS_MAX];
    uint32_t count =
        scenario->options.window_count == 0
            ? 0
            : cau_calendar_windows(scenario->options.windows, scenario->options.window_count,
                                   scenario->start_ms, windows, WINDOWS_MAX);
    const char *tmp = getenv("TMPDIR");
    CAU_OWNED char *dir = xasprintf("%s/caucus-plan-XXXXXX", tmp != NULL ? tmp : "/tmp");
    bool made = mkdtemp(dir) != NULL, ok = true; /* otherwise drawing fails with a message */
    for (uint32_t i = 0, drawn = 0; ok && i < MAX(count, 1); i++) {
        struct part part = {.plan = plan,
                            .scenario = scenario,
                            .window = i < count ? &windows[i] : NULL,
                            .from = i < count ? MAX(windows[i].opens, scenario->start_ms)
                                              : plan->begins,
                            .next = i + 1 < count ? windows[i + 1].opens : CAU_NEVER};
        uint32_t turn_count;
        CAU_OWNED struct plan_stretch *turns = list_turns(&part, &turn_count);
        if (part.to == 0) {
            continue;
        }
        if (first && drawn == 1) {
            output_paragraph(out, "This is only the first window; the details show the next ones.");
            break;
        }
        if (!first && drawn == 0) {
            drawn++;
            continue;
        }
        if (drawn == CHARTS_MAX) {
            output_paragraph(out, "Later windows are not drawn.");
            break;
        }
        draw_part(&part, turns, turn_count);
        ok = output_chart(out, &part, dir, ++drawn);
    }
    if (made) {
        cau_remove_tree(dir, false);
    }
}
