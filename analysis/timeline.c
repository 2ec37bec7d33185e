/* The timeline of a run: which lanes its chart has, and what is in them. */
#include "analysis/timeline.h"
#include "analysis/chart.h"
#include "analysis/left_out.h"
#include "analysis/quorum.h"
#include "analysis/rests.h"
#include "core/driver/report/downtime_summary.h"
#include "core/driver/times.h"
#include "core/util/strv.h"

#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

enum { WIDTH = 1200, LEFT = 160, RIGHT = 260, TOP = 62, LABEL_ROWS = 2, TEXT_MAX = 110 };
enum { LABEL_MAX = 60, LABEL_LEAST = 8 }; /* characters of a label, and of one that is cut */
#define GROUP_WIDE 60.0                   /* px */
#define MEDIUM_PX  26.0                   /* height of a node's lane in a medium cluster */
#define SERVICE_PX 20.0                   /* height of a service's lane */
#define LETTER     0.54                   /* width of a letter, in terms of its font */

enum { SERVICE_UP, LOST_COPY, NO_SPARE, PLANNED, UNEXPECTED, STORAGE, BANDS };
enum { MARKS = BANDS + RUN_BANDS, LOOKS = MARKS + RUN_MARK_KINDS };
#define LOOK(index, ...) [index] = {__VA_ARGS__, RUN_PHASES + (index)}
static const struct chart_look looks[LOOKS] = {
    LOOK(SERVICE_UP, "service up", 0x15803d, CHART_SOLID, 0, 0.1),
    LOOK(LOST_COPY, "a copy is lost", 0xfb923c, CHART_SOLID, 0, 0.6),
    LOOK(NO_SPARE, "no spare copy", 0xfcd34d, CHART_SOLID, 0, 0.4),
    LOOK(PLANNED, "service down, planned", CHART_PLANNED_DOWNTIME, CHART_SOLID, 0, 0.75),
    LOOK(UNEXPECTED, "service down, unexpected", CHART_UNEXPECTED_DOWNTIME, CHART_SOLID, 0, 0.75),
    LOOK(STORAGE, "storage degraded", 0xb8901c, CHART_SOLID, 0, 0.2),
    LOOK(BANDS + RUN_BAND_NO_COORDINATOR, "no coordinator", 0xe3e3e3, CHART_PLAIN, 0, 1),
    LOOK(BANDS + RUN_BAND_CUT, "network cut", 0xfdf0c8, CHART_PLAIN, 0, 1),
    LOOK(BANDS + RUN_BAND_NO_QUORUM, "no quorum", 0xf8c9c9, CHART_PLAIN, 0, 1),
    LOOK(MARKS + RUN_MARK_DOWN, "went down", 0xb91c1c, CHART_MARK, 11, 1),
    LOOK(MARKS + RUN_MARK_CUT, "cut off, vote lost", 0x9a3412, CHART_MARK, 13, 1),
    LOOK(MARKS + RUN_MARK_UP, "came back", 0x15803d, CHART_MARK, 9, 1),
    LOOK(MARKS + RUN_MARK_OTHER, "other event", 0x404040, CHART_MARK, 5, 1),
    LOOK(MARKS + RUN_MARK_RUN, "new attempt, takeover", 0x1d4ed8, CHART_MARK, 7, 1),
};

/* Where everything goes, in pixels and lanes. */
struct drawing {
    const struct run *run;
    struct chart chart;
    struct plot_axis axis;
    uint32_t nodes[TIMELINE_LANES_MAX];    /* index of each node lane's node */
    size_t node_lanes, lanes, first_lane;  /* first_lane: of the first node */
    size_t coordinator_lane, cluster_lane; /* SIZE_MAX: none */
    size_t services;                       /* that deserve a lane below all those */
    double tops[TIMELINE_LANES_MAX + 2];   /* of the lanes above the services */
    double *mark_y;                        /* per mark: its row within its lane */
    double lane_px, font_px;
    double bar_y, bar_px; /* a tall bar: its centre in lanes, and its height */
    double row_y[LABEL_ROWS];
    int rows; /* of labels above the bars */
};

static double x_of(const struct drawing *drawing, int64_t ms)
{
    return plot_axis_x(&drawing->axis, drawing->run, ms);
}

static double x_px(const struct drawing *drawing, int64_t ms)
{
    return LEFT + x_of(drawing, ms) / chart_pixel(&drawing->chart);
}

static double y_px(const struct drawing *drawing, size_t lane, double within)
{
    return drawing->tops[lane] + within * drawing->lane_px;
}

static bool has_mark(const struct run *run, uint32_t node)
{
    for (size_t i = 0; i < run->mark_count; i++) {
        if (run->marks[i].node == node && !run->marks[i].storage) {
            return true;
        }
    }
    return false;
}

/* Inserts a node behind the last one of its site, or else at the end. */
static void insert_node(const struct run *run, uint32_t *nodes, size_t count, uint32_t node)
{
    size_t at = count;
    for (size_t i = 0; i < count; i++) {
        at = streq(run->nodes[nodes[i]].site, run->nodes[node].site) ? i + 1 : at;
    }
    memmove(nodes + at + 1, nodes + at, (count - at) * sizeof *nodes);
    nodes[at] = node;
}

size_t timeline_choose_nodes(const struct run *run, uint32_t ret[TIMELINE_LANES_MAX])
{
    size_t plain = 0, stories = 0, count = 0;
    for (int pass = 0; pass < 2; pass++) {
        size_t room = stories < TIMELINE_LANES_MAX ? TIMELINE_LANES_MAX - stories : 0;
        for (uint32_t i = 0; i < run->node_count; i++) {
            bool story =
                strcmp(run_node_verdict(&run->nodes[i]), "Succeeded") != 0 || has_mark(run, i);
            if (pass == 0) {
                stories += story;
            } else if (count < TIMELINE_LANES_MAX && (story || plain < room)) {
                plain += !story;
                insert_node(run, ret, count++, i);
            }
        }
    }
    return count;
}

void timeline_label_site(struct chart *chart, const struct run *run, const uint32_t *nodes,
                         size_t index)
{
    const char *site = run->nodes[nodes[index]].site;
    bool has_others = false;
    for (size_t i = 0; i < run->node_count; i++) {
        has_others |= !streq(run->nodes[i].site, site);
    }
    if (has_others && (index == 0 || !streq(run->nodes[nodes[index - 1]].site, site))) {
        CAU_OWNED char *heading = xasprintf("site %s", *site != '\0' ? site : "unknown");
        chart_heading(chart, heading);
    }
}

static bool deserves_lane(const struct run *run, size_t service)
{
    return service < run->affected_count || run->services[service].lost_copy_count > 0;
}

static void layout(struct drawing *drawing)
{
    const struct run *run = drawing->run;
    bool cluster = false, coordinator = run->coordinator.count > 0;
    for (size_t i = 0; i < run->mark_count; i++) {
        coordinator = coordinator || run->marks[i].coordinator;
        cluster = cluster || (!run->marks[i].coordinator && run->marks[i].node == RUN_NO_NODE);
    }
    drawing->coordinator_lane = coordinator ? drawing->lanes++ : SIZE_MAX;
    drawing->cluster_lane = cluster ? drawing->lanes++ : SIZE_MAX;
    drawing->first_lane = drawing->lanes;
    drawing->lanes += drawing->node_lanes;
    drawing->rows = drawing->lanes <= 7 ? 2 : 1;
    drawing->lane_px = drawing->lanes <= 7 ? 52 : drawing->lanes <= 34 ? MEDIUM_PX : 20;
    drawing->font_px = drawing->lane_px >= MEDIUM_PX ? 9.5 : 7.5;
    drawing->bar_y = drawing->rows == 2 ? 0.74 : 0.68;
    drawing->bar_px = (drawing->rows == 2 ? 0.42 : 0.52) * drawing->lane_px;
    drawing->row_y[0] = drawing->rows == 2 ? 0.14 : 0.2;
    drawing->row_y[1] = 0.37;
    for (size_t i = 0; i < run->service_count; i++) {
        drawing->services += deserves_lane(run, i);
    }
}

/* ---- marks ---- */

static size_t lane_of(const struct drawing *drawing, const struct run_mark *mark)
{
    if (mark->coordinator) {
        return drawing->coordinator_lane;
    }
    if (mark->node == RUN_NO_NODE) {
        return drawing->cluster_lane;
    }
    for (size_t i = 0; i < drawing->node_lanes; i++) {
        if (drawing->nodes[i] == mark->node) {
            return drawing->first_lane + i;
        }
    }
    return SIZE_MAX;
}

static bool mark_drawn(const struct drawing *drawing, const struct run_mark *mark)
{
    /* Events of earlier nights would all crowd into one gap of the axis. */
    int64_t first_ms = cau_msec_max(0, drawing->run->start_ms - RESTS_LEAST_MS);
    return mark->at_ms >= first_ms && x_of(drawing, mark->at_ms) <= drawing->axis.end &&
           lane_of(drawing, mark) != SIZE_MAX && !mark->storage;
}

/* Marks of one lane whose symbols all but touch, with one label behind them. */
struct group {
    size_t first, last;  /* marks */
    double from_x, to_x; /* of the symbols, in pixels */
    char text[120];
};

static void group_take(struct group *group, const struct drawing *drawing, size_t i)
{
    const struct run_mark *mark = &drawing->run->marks[i];
    bool named = mark->coordinator && *mark->event && *mark->who;
    size_t size = strlen(group->text);
    snprintf(group->text + size, sizeof(group->text) - size, "%s%s%s%s", size ? ", " : "",
             named ? mark->who : "", named ? " " : "", mark->label);
    if (!size) {
        group->first = i;
        group->from_x = x_px(drawing, mark->at_ms);
    }
    group->last = i;
    group->to_x = x_px(drawing, mark->at_ms);
}

/* Roughly: gnuplot and the reader's fonts will not agree to the pixel. */
static double group_end(const struct drawing *drawing, const struct group *group)
{
    return group->to_x + 8 + (double)plot_length(group->text) * drawing->font_px * LETTER;
}

/* Characters of its label for which there is room: it stands above what is right of the lane. */
static size_t group_room(const struct drawing *drawing, const struct group *group)
{
    double room = (WIDTH - CHART_MARGIN - group->to_x - 8) / (drawing->font_px * LETTER);
    return room < 0 ? 0 : room > LABEL_MAX ? LABEL_MAX : (size_t)room;
}

static void group_write(struct drawing *drawing, size_t lane, const struct group *group, int row)
{
    size_t room = group_room(drawing, group);
    for (size_t i = group->first; i <= group->last; i++) {
        if (lane_of(drawing, &drawing->run->marks[i]) == lane) {
            drawing->mark_y[i] = drawing->row_y[row];
        }
    }
    bool wide = group->to_x - group->from_x > GROUP_WIDE;
    if (plot_length(group->text) > room && (wide || room < LABEL_LEAST)) {
        return; /* the symbols say more than a part of it, and the list of events all */
    }
    char style[80];
    snprintf(style, sizeof(style), "left font 'DejaVu Sans,%.1f' textcolor rgb '#111111' front",
             drawing->font_px);
    plot_label(drawing->chart.settings, group->to_x + 8, y_px(drawing, lane, drawing->row_y[row]),
               group->text, room, style);
}

/* Gives each mark of a lane its row, and the groups their labels: the highest row that is free with
 * all below it, through which the mark's line runs, or, when none is, one group with what stands
 * there last. */
static void lane_labels(struct drawing *drawing, size_t lane)
{
    double free_from[LABEL_ROWS] = {0};
    struct group group = {.text = ""};
    int row = -1;
    for (size_t i = 0; i < drawing->run->mark_count; i++) {
        const struct run_mark *mark = &drawing->run->marks[i];
        if (!mark_drawn(drawing, mark) || lane_of(drawing, mark) != lane) {
            continue;
        }
        double x = x_px(drawing, mark->at_ms);
        int place = drawing->rows;
        if (row >= 0) {
            free_from[row] = group_end(drawing, &group);
        }
        while (place > 0 && x - 7 > free_from[place - 1]) {
            place--;
        }
        if (row >= 0 && (place == drawing->rows || x - group.to_x < 14)) {
            group_take(&group, drawing, i);
            continue;
        }
        if (row >= 0) {
            group_write(drawing, lane, &group, row);
        }
        group.text[0] = '\0';
        row = place;
        group_take(&group, drawing, i);
    }
    if (row >= 0) {
        group_write(drawing, lane, &group, row);
    }
}

/* Storage resyncs after every boot, so it gets a strip below the bars and no symbols or labels. */
static void draw_marks(struct drawing *drawing)
{
    for (size_t lane = 0; lane < drawing->lanes; lane++) {
        lane_labels(drawing, lane);
    }
    for (size_t i = 0; i < drawing->run->mark_count; i++) {
        const struct run_mark *mark = &drawing->run->marks[i];
        size_t lane = lane_of(drawing, mark);
        if (lane == SIZE_MAX) {
            continue;
        }
        double x = x_of(drawing, mark->at_ms), top = y_px(drawing, lane, drawing->mark_y[i]);
        double bottom = y_px(drawing, lane, drawing->bar_y) + drawing->bar_px / 2;
        if (mark_drawn(drawing, mark)) {
            chart_box(&drawing->chart, &looks[MARKS + mark->kind], x, x, (top + bottom) / 2,
                      bottom - top);
        } else if (mark->degraded_ms > 0) {
            chart_box(&drawing->chart, &looks[STORAGE], x,
                      x_of(drawing, mark->at_ms + mark->degraded_ms), bottom,
                      0.06 * drawing->lane_px);
        }
    }
}

/* ---- nodes ---- */

/* A simulated world knows when a node was down even if no coordinator saw it. Corrects `piece` by
 * the marks of its node, and ends it at the next of them. */
static void apply_marks(const struct run *run, uint32_t node, struct cau_span *piece)
{
    const struct cau_span recorded = *piece;
    for (size_t i = 0; i < run->mark_count && run->marks[i].at_ms < piece->to_ms; i++) {
        const struct run_mark *mark = &run->marks[i];
        if (mark->node != node || (mark->kind != RUN_MARK_UP && mark->kind != RUN_MARK_DOWN)) {
            continue;
        }
        if (mark->at_ms > piece->from_ms) {
            piece->to_ms = mark->at_ms;
            return;
        }
        piece->down = mark->kind == RUN_MARK_DOWN || recorded.down;
        piece->phase = piece->down                        ? RUN_PHASE_DOWN
                       : recorded.phase == RUN_PHASE_DOWN ? RUN_PHASE_TURN
                                                          : recorded.phase;
    }
}

/* A span with the phase RUN_PHASES is a gap, of which only the time that the node was down shows.
 */
static void draw_span(struct drawing *drawing, uint32_t node, double y, struct cau_span span)
{
    while (span.from_ms < span.to_ms) {
        struct cau_span piece = span;
        if (node != RUN_NO_NODE) {
            apply_marks(drawing->run, node, &piece);
        }
        if (piece.phase != RUN_PHASES) {
            chart_span(&drawing->chart, &piece, x_of(drawing, piece.from_ms),
                       x_of(drawing, piece.to_ms), y, drawing->bar_px);
        }
        span.from_ms = piece.to_ms;
    }
}

/* Returns the middle of the lane's bars. */
static double draw_lane(struct drawing *drawing, const char *label, uint32_t node,
                        const struct cau_lane *lane)
{
    drawing->tops[drawing->chart.lane_count] = drawing->chart.bottom;
    double y = chart_lane(&drawing->chart, drawing->lane_px, drawing->bar_y, label) +
               drawing->bar_y * drawing->lane_px;
    struct cau_span gap = {.phase = RUN_PHASES};
    for (size_t i = 0; i < lane->count; i++) {
        gap.to_ms = lane->spans[i].from_ms;
        draw_span(drawing, node, y, gap);
        draw_span(drawing, node, y, lane->spans[i]);
        gap.from_ms = lane->spans[i].to_ms;
    }
    gap.to_ms = drawing->run->end_ms;
    draw_span(drawing, node, y, gap);
    return y;
}

static void draw_outcome(const struct drawing *drawing, double y, const char *text, bool good)
{
    char style[80];
    snprintf(style, sizeof(style), "left textcolor rgb '%s' font 'DejaVu Sans,%s'",
             good ? "#333333" : "#b91c1c", drawing->lane_px >= MEDIUM_PX ? "10" : "9");
    plot_label(drawing->chart.settings, WIDTH - RIGHT + 10, y, text, 46, style);
}

static void draw_node(struct drawing *drawing, uint32_t index)
{
    const struct run_node *node = &drawing->run->nodes[index];
    bool down = node->lane.now.down;
    char duration[32];
    CAU_TEXT(text);
    cau_text_printf(&text, "%.40s%s%s", run_node_status_text(node), down ? ", down" : "",
                    node->service_failure ? ", broke a service" : "");
    if (node->attempts > 1) {
        cau_text_printf(&text, ", %" PRIu32 " attempts", node->attempts);
    }
    if (node->suspended_ms > 0) {
        cau_text_printf(&text, ", out %s", cau_format_duration(node->suspended_ms, duration));
    }
    draw_outcome(drawing, draw_lane(drawing, node->name, index, &node->lane), text.data,
                 !down && strcmp(run_node_verdict(node), "Succeeded") == 0);
}

/* ---- services ---- */

static void draw_service_bar(struct drawing *drawing, int look, int64_t from_ms, int64_t to_ms,
                             double y)
{
    double from = x_of(drawing, from_ms); /* an outage may be shorter than a pixel */
    chart_box(&drawing->chart, &looks[look], from,
              fmax(x_of(drawing, to_ms), from + 3 * chart_pixel(&drawing->chart)), y,
              looks[look].height * SERVICE_PX);
}

static void draw_service(struct drawing *drawing, const struct run_service *service)
{
    double y = chart_lane(&drawing->chart, SERVICE_PX, 0.5, service->name) + SERVICE_PX / 2;
    bool all_planned = true; /* then only their length can have been unexpected */
    draw_service_bar(drawing, SERVICE_UP, drawing->run->start_ms, drawing->run->end_ms, y);
    size_t missing = 0; /* copies, at the end */
    for (size_t i = 0; i < service->lost_copy_count; i++) {
        const struct run_outage *loss = &service->lost_copies[i];
        draw_service_bar(drawing, LOST_COPY, loss->from_ms, loss->to_ms, y);
        missing += loss->to_ms == drawing->run->end_ms;
    }
    for (size_t i = 0; i < service->no_spare_count; i++) {
        const struct run_outage *time = &service->no_spare[i];
        draw_service_bar(drawing, NO_SPARE, time->from_ms, time->to_ms, y);
    }
    for (size_t i = 0; i < service->outage_count; i++) {
        all_planned = all_planned && service->outages[i].planned;
    }
    for (size_t i = 0; i < service->outage_count; i++) {
        const struct run_outage *outage = &service->outages[i];
        bool unexpected = !outage->planned || (all_planned && service->unexpected);
        draw_service_bar(drawing, unexpected ? UNEXPECTED : PLANNED, outage->from_ms, outage->to_ms,
                         y);
    }
    char down[CAU_DOWN_MAX], no_spare[32];
    CAU_TEXT(text);
    cau_text_printf(&text, "down %s",
                    cau_downtime_format(service->down_ms, service->at_least, down));
    if (missing > 0) {
        cau_text_printf(&text, ", %zu %s lost", missing, missing == 1 ? "copy" : "copies");
    }
    if (service->no_spare_ms > 0) {
        cau_text_printf(&text, ", no spare %s",
                        cau_format_duration(service->no_spare_ms, no_spare));
    }
    draw_outcome(drawing, y, text.data, !service->unexpected && missing == 0);
}

/* ---- the whole ---- */

char *timeline_headline(const struct run *run)
{
    char duration[32];
    cau_format_duration(run->end_ms - run->start_ms, duration);
    return xasprintf("%s%s: %s, %s%s%s%s", *run->cluster ? run->cluster : "(unnamed cluster)",
                     run->simulated ? " (simulated)" : "", *run->status ? run->status : "no result",
                     *run->zero ? duration : "nothing was recorded",
                     quorum_was_lost(run) ? ", quorum lost" : "",
                     run->unexpected_count ? ", unexpected downtime" : "",
                     left_out_nodes(run) ? ", updates left out" : "");
}

static void titles(const struct drawing *drawing)
{
    const struct run *run = drawing->run;
    CAU_OWNED char *headline = timeline_headline(run);
    CAU_TEXT(under);
    if (drawing->node_lanes < run->node_count) {
        cau_text_printf(&under, "%zu of %zu nodes are shown, first those with a failure or fault. ",
                        drawing->node_lanes, run->node_count);
    }
    if (drawing->services > TIMELINE_LANES_MAX) {
        cau_text_printf(&under, "The worst %d of %zu services. ", TIMELINE_LANES_MAX,
                        drawing->services);
    }
    cau_text_say(&under, "Thin line: waiting. Low bar: in service. Tall bar: out of service.");
    plot_label(drawing->chart.settings, CHART_MARGIN, 20, headline, TEXT_MAX,
               "left font 'DejaVu Sans,15'");
    plot_label(drawing->chart.settings, CHART_MARGIN, 42, under.data, TEXT_MAX + 60,
               "left textcolor rgb '#555555'");
    if (run->node_count == 0) {
        plot_label(drawing->chart.settings, LEFT + 12, TOP + 18, "no node did anything in this run",
                   TEXT_MAX, "left");
    }
}

static void draw_lanes(struct drawing *drawing)
{
    const struct run *run = drawing->run;
    struct chart *chart = &drawing->chart;
    if (drawing->coordinator_lane != SIZE_MAX) {
        draw_lane(drawing, "(coordinator)", RUN_NO_NODE, &run->coordinator);
    }
    if (drawing->cluster_lane != SIZE_MAX || drawing->lanes == 0) {
        draw_lane(drawing, drawing->lanes > 0 ? "(cluster)" : "", RUN_NO_NODE,
                  &(struct cau_lane){0});
    }
    for (size_t i = 0; i < drawing->node_lanes; i++) {
        timeline_label_site(chart, run, drawing->nodes, i);
        draw_node(drawing, drawing->nodes[i]);
    }
    if (drawing->services > 0) {
        chart_heading(chart, "services");
    }
    for (size_t i = 0, drawn = 0; i < run->service_count; i++) {
        if (deserves_lane(run, i) && drawn++ < TIMELINE_LANES_MAX) {
            draw_service(drawing, &run->services[i]);
        }
    }
    for (enum run_band_kind kind = 0; kind < RUN_BANDS; kind++) { /* the worst on top */
        for (size_t i = 0; i < run->band_count; i++) {
            const struct run_band *band = &run->bands[i];
            if (band->kind == kind) {
                chart_box(chart, &looks[BANDS + kind], x_of(drawing, band->from_ms),
                          x_of(drawing, band->to_ms), (TOP + chart->bottom) / 2,
                          chart->bottom - TOP);
            }
        }
    }
}

int timeline_draw(const struct run *run, const char *gnuplot, const char *dir, bool png,
                  char **reterr_why)
{
    CAU_OWNED double *mark_y = xcalloc(run->mark_count, sizeof(*mark_y));
    CAU_OWNED char *title = timeline_headline(run);
    struct drawing drawing = {
        .run = run,
        .mark_y = mark_y,
        .axis = plot_axis_for(cau_msec_max(run->axis_ms, rests_fold(run, run->end_ms)))};
    drawing.node_lanes = timeline_choose_nodes(run, drawing.nodes);
    layout(&drawing);
    drawing.chart = (struct chart){.width = WIDTH,
                                   .left = LEFT,
                                   .right = RIGHT,
                                   .top = TOP,
                                   .x_end = drawing.axis.end,
                                   .mark_size = drawing.lane_px >= MEDIUM_PX ? 0.9 : 0.6};
    chart_begin(&drawing.chart);
    plot_axis_settings(drawing.chart.settings, &drawing.axis, run);
    draw_lanes(&drawing);
    draw_marks(&drawing);
    titles(&drawing);
    const struct plot plot = {
        .name = "timeline",
        .title = title,
        .description =
            "What each node of the cluster did from the start of the run to its end: a lane for "
            "each node, time to the right. A thin line is waiting, a low bar is work on a node in "
            "service, a tall bar is a node out of service. Marks show what failed and what came "
            "back. Below the nodes is a lane for each service that was down, lost a copy, or had "
            "no spare one.",
        .png = png};
    return chart_draw(&drawing.chart, plot, gnuplot, dir, reterr_why);
}
