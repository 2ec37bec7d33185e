/* The timeline: everything that needs to know what a run is. How it is drawn is in timeline.gp. */
#include "analysis/timeline.h"
#include "analysis/left_out.h"
#include "analysis/plot.h"
#include "analysis/quorum.h"
#include "analysis/rests.h"
#include "analysis/services.h"
#include "core/driver/times.h"
#include "core/util/owned.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum { WIDTH = 1200, LEFT = 160, RIGHT = 260, TOP = 62, AXIS = 50, LEGEND_ROW = 20, MARGIN = 14 };
enum { LEGEND_COLUMNS = 6, LABEL_ROWS = 2, TEXT_MAX = 110 };
enum { LABEL_MAX = 60, LABEL_LEAST = 8 }; /* characters of a label, and of one that is cut */
#define GROUP_WIDE 60.0                   /* px */
#define SERVICE_PX 20.0                   /* height of a service's lane */
#define GAP_PX     5.0                    /* on each side of the line above the services */
#define LETTER     0.54                   /* width of a letter, in terms of its font */

/* How everything looks: phases, services, storage, bands, then marks. Neighbours in a node's life
 * differ in lightness or hatch, so that the picture also reads without colours. */
enum { SERVICES = RUN_PHASES, STORAGE = SERVICES + SERVICE_BARS, BANDS };
enum { MARKS = BANDS + RUN_BANDS, LOOKS = MARKS + RUN_MARK_KINDS, SOLID = -1 };
static const struct timeline_look looks[LOOKS] = {
    [RUN_PHASE_TURN] = {"#9a9a9a", "waiting", SOLID},
    [RUN_PHASE_HELD] = {"#c2410c", "held back", 1},
    [RUN_PHASE_DOWN] = {"#b91c1c", "down, unreachable", 0},
    [RUN_PHASE_PREPARE] = {"#dbe7f3", "scan, download", SOLID},
    [RUN_PHASE_SCRIPT] = {"#c9b3de", "pre/post script", SOLID},
    [RUN_PHASE_STORAGE] = {"#92720b", "waiting for storage", 7},
    [RUN_PHASE_SUSPEND] = {"#d97706", "drain", 4},
    [RUN_PHASE_INSTALL] = {"#3b82c4", "install", SOLID},
    [RUN_PHASE_RESTART] = {"#262626", "restart", SOLID},
    [RUN_PHASE_VERIFY] = {"#a9d3f2", "verify, scan again", SOLID},
    [RUN_PHASE_RESUME] = {"#15803d", "resume (failback)", 5},
    [RUN_PHASE_SOAK] = {"#d9efd9", "soak (watched)", SOLID},
    [RUN_PHASE_DRIVE] = {"#6b7280", "coordinator active", SOLID},
    [RUN_PHASE_OTHER] = {"#f0d9a8", "other", SOLID},
    [SERVICES + SERVICE_BAR_UP] = {"#15803d", "service up", SOLID},
    [SERVICES + SERVICE_BAR_NO_SPARE] = {"#fcd34d", "no spare copy", SOLID},
    [SERVICES + SERVICE_BAR_DOWN] = {"#6d28d9", "service down, planned", SOLID},
    [SERVICES + SERVICE_BAR_UNEXPECTED] = {"#dc2626", "service down, unexpected", SOLID},
    [STORAGE] = {"#b8901c", "storage degraded", SOLID},
    [BANDS + RUN_BAND_NO_COORDINATOR] = {"#e3e3e3", "no coordinator", SOLID},
    [BANDS + RUN_BAND_CUT] = {"#fdf0c8", "network cut", SOLID},
    [BANDS + RUN_BAND_NO_QUORUM] = {"#f8c9c9", "no quorum", SOLID},
    [MARKS + RUN_MARK_DOWN] = {"#b91c1c", "went down", 11},
    [MARKS + RUN_MARK_CUT] = {"#9a3412", "cut off, vote lost", 13},
    [MARKS + RUN_MARK_UP] = {"#15803d", "came back", 9},
    [MARKS + RUN_MARK_OTHER] = {"#404040", "other event", 5},
    [MARKS + RUN_MARK_RUN] = {"#1d4ed8", "new attempt, takeover", 7},
};

const struct timeline_look *timeline_look(enum run_phase phase)
{
    return &looks[phase];
}

/* Where everything goes, in pixels and lanes. */
struct drawing {
    const struct run *run;
    struct plot_axis axis;
    FILE *settings, *data;
    int blocks;                            /* of data, so far */
    bool occurs[LOOKS];                    /* what the legend has */
    uint32_t nodes[TIMELINE_LANES_MAX];    /* index of each node lane's node */
    size_t node_lanes, lanes, first_lane;  /* first_lane: of the first node */
    size_t coordinator_lane, cluster_lane; /* SIZE_MAX: none */
    struct service_lanes services;         /* below all those */
    double *mark_y;                        /* per mark: its row within its lane */
    double lane_px, font_px;
    double bar_y, bar_half; /* in lanes: centre and half the height of a tall bar */
    double row_y[LABEL_ROWS];
    int rows; /* of labels above the bars */
    int height, legend_top;
};

static double x_of(const struct drawing *drawing, int64_t ms)
{
    return plot_axis_x(&drawing->axis, drawing->run, ms);
}

static double x_px(const struct drawing *drawing, int64_t ms)
{
    return LEFT + x_of(drawing, ms) / drawing->axis.end * (WIDTH - LEFT - RIGHT);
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

/* Chooses the lanes: all nodes, or, if they are too many, first those with a story. Their order
 * stays the run's. */
static void lanes_choose(struct drawing *drawing)
{
    const struct run *run = drawing->run;
    size_t plain = 0, stories = 0;
    for (int pass = 0; pass < 2; pass++) {
        size_t room = stories < TIMELINE_LANES_MAX ? TIMELINE_LANES_MAX - stories : 0;
        for (uint32_t i = 0; i < run->node_count; i++) {
            bool story =
                strcmp(run_node_verdict(&run->nodes[i]), "Succeeded") != 0 || has_mark(run, i);
            if (pass == 0) {
                stories += story;
            } else if (drawing->node_lanes < TIMELINE_LANES_MAX && (story || plain < room)) {
                plain += !story;
                drawing->nodes[drawing->node_lanes++] = i;
            }
        }
    }
}

static void find_looks(struct drawing *drawing)
{
    const struct run *run = drawing->run;
    drawing->occurs[RUN_PHASE_DRIVE] = run->coordinator.span_count > 0;
    for (size_t i = 0; i < drawing->node_lanes; i++) {
        const struct run_node *node = &run->nodes[drawing->nodes[i]];
        for (size_t k = 0; k < node->span_count; k++) {
            drawing->occurs[node->spans[k].phase] = true;
        }
    }
    for (enum service_bar i = 0; i < SERVICE_BARS; i++) {
        drawing->occurs[SERVICES + i] =
            services_bars(NULL, run, &drawing->axis, &drawing->services, i) > 0;
    }
    for (size_t i = 0; i < run->band_count; i++) {
        drawing->occurs[BANDS + run->bands[i].kind] = true;
    }
    for (size_t i = 0; i < run->mark_count; i++) {
        drawing->occurs[run->marks[i].storage ? STORAGE : MARKS + run->marks[i].kind] = true;
    }
}

/* In lanes of nodes. */
static double depth(const struct drawing *drawing)
{
    return drawing->services.top + (double)drawing->services.count * drawing->services.height;
}

static void layout(struct drawing *drawing)
{
    const struct run *run = drawing->run;
    bool cluster = false;
    drawing->coordinator_lane = drawing->cluster_lane = SIZE_MAX;
    bool coordinator = run->coordinator.span_count > 0;
    for (size_t i = 0; i < run->mark_count; i++) {
        coordinator = coordinator || run->marks[i].coordinator;
        cluster = cluster || (!run->marks[i].coordinator && run->marks[i].node == RUN_NO_NODE);
    }
    if (coordinator) {
        drawing->coordinator_lane = drawing->lanes++;
    }
    if (cluster) {
        drawing->cluster_lane = drawing->lanes++;
    }
    drawing->first_lane = drawing->lanes;
    drawing->lanes += drawing->node_lanes;
    drawing->rows = drawing->lanes <= 12 ? 2 : 1;
    drawing->lane_px = drawing->lanes <= 12 ? 52 : drawing->lanes <= 34 ? 32 : 20;
    drawing->font_px = drawing->lane_px >= 32 ? 9.5 : 7.5;
    drawing->bar_y = drawing->rows == 2 ? 0.74 : 0.68;
    drawing->bar_half = drawing->rows == 2 ? 0.21 : 0.26;
    drawing->row_y[0] = drawing->rows == 2 ? 0.14 : 0.2;
    drawing->row_y[1] = 0.37;
    drawing->lanes = drawing->lanes > 0 ? drawing->lanes : 1;
    drawing->services = (struct service_lanes){
        .count =
            run->affected_count < TIMELINE_LANES_MAX ? run->affected_count : TIMELINE_LANES_MAX,
        .top = (double)drawing->lanes + (run->affected_count ? 2 * GAP_PX / drawing->lane_px : 0),
        .height = SERVICE_PX / drawing->lane_px,
        .least_width = 3 * drawing->axis.end / (WIDTH - LEFT - RIGHT)};
    drawing->legend_top = TOP + (int)(drawing->lane_px * depth(drawing) + 0.5) + AXIS;
}

/* Lists what occurs, and only that: a grid reads better than a running text. */
static void legend(const struct drawing *drawing)
{
    for (int i = 0, entry = 0; i < LOOKS; i++) {
        const struct timeline_look *look = &looks[i];
        int column = entry % LEGEND_COLUMNS, row = entry / LEGEND_COLUMNS;
        double x = MARGIN + (double)column * (WIDTH - 2 * MARGIN) / LEGEND_COLUMNS;
        double y = drawing->legend_top + 10 + (double)LEGEND_ROW * row;
        char style[160];
        if (!drawing->occurs[i]) {
            continue;
        }
        if (i >= MARKS) {
            snprintf(style, sizeof(style),
                     "left point pointtype %d pointsize 0.9 linecolor rgb '%s'", look->form,
                     look->colour);
            plot_label(drawing->settings, x + PLOT_SAMPLE / 2.0, y, "", 0, style);
        } else {
            snprintf(style, sizeof(style),
                     "fillstyle %s %d border linecolor rgb '%s' fillcolor rgb '%s' linewidth 0.7",
                     look->form < 0 ? "solid" : "pattern", look->form < 0 ? 1 : look->form,
                     look->form < 0 ? "#808080" : look->colour, look->colour);
            bool line = i == RUN_PHASE_TURN || i == SERVICES + SERVICE_BAR_UP || i == STORAGE;
            plot_box(drawing->settings, x, y, line ? 1.5 : i < BANDS ? 6 : 8, style);
        }
        plot_label(drawing->settings, x + PLOT_SAMPLE + 6, y, look->legend, TEXT_MAX, "left");
        entry++;
    }
}

/* A node that was lost may be back before its coordinator looks again: marks in its lane say when.
 * Until when is it, from a moment of a span on, in which phase? */
static int64_t piece_end(const struct run *run, uint32_t node, const struct run_span *span,
                         int64_t from_ms, enum run_phase *ret)
{
    *ret = span->phase;
    for (size_t i = 0; i < run->mark_count && span->phase == RUN_PHASE_DOWN; i++) {
        const struct run_mark *mark = &run->marks[i];
        if (mark->node != node || (mark->kind != RUN_MARK_UP && mark->kind != RUN_MARK_DOWN)) {
            continue;
        }
        if (mark->at_ms > from_ms) {
            return mark->at_ms < span->to_ms ? mark->at_ms : span->to_ms;
        }
        *ret = mark->kind == RUN_MARK_UP ? RUN_PHASE_TURN : RUN_PHASE_DOWN;
    }
    return span->to_ms;
}

/* One block of boxes: x1, x2, top, bottom. A bar's height says how disruptive it is. */
static void bars_block(const struct drawing *drawing, enum run_phase phase)
{
    const struct run *run = drawing->run;
    for (size_t lane = 0; lane <= drawing->node_lanes; lane++) {
        bool driver = lane == drawing->node_lanes;
        uint32_t index = driver ? RUN_NO_NODE : drawing->nodes[lane];
        const struct run_node *node = driver ? &run->coordinator : &run->nodes[index];
        double y = (double)(driver ? drawing->coordinator_lane : drawing->first_lane + lane);
        for (size_t i = 0; i < node->span_count; i++) {
            const struct run_span *span = &node->spans[i];
            double part = phase == RUN_PHASE_TURN                   ? 0.14
                          : span->out || phase == RUN_PHASE_RESTART ? 1
                                                                    : 0.5;
            double half = part * drawing->bar_half;
            enum run_phase is;
            for (int64_t from = span->from_ms, until; from < span->to_ms; from = until) {
                until = piece_end(run, index, span, from, &is);
                if (is == phase) {
                    fprintf(drawing->data, "%.6f %.6f %.3f %.3f\n", x_of(drawing, from),
                            x_of(drawing, until), y + drawing->bar_y - half,
                            y + drawing->bar_y + half);
                }
            }
        }
    }
}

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
    return mark->at_ms >= 0 && x_of(drawing, mark->at_ms) <= drawing->axis.end &&
           lane_of(drawing, mark) != SIZE_MAX && !mark->storage;
}

static void marks_block(const struct drawing *drawing, enum run_mark_kind kind)
{
    for (size_t i = 0; i < drawing->run->mark_count; i++) {
        const struct run_mark *mark = &drawing->run->marks[i];
        if (mark->kind != kind || !mark_drawn(drawing, mark)) {
            continue;
        }
        double y = (double)lane_of(drawing, mark);
        fprintf(drawing->data, "%.6f %.3f %.3f\n", x_of(drawing, mark->at_ms),
                y + drawing->mark_y[i], y + drawing->bar_y + drawing->bar_half);
    }
}

/* Storage resyncs after every boot, so it gets a strip below the bars and no symbols or labels. */
static void storage_block(const struct drawing *drawing)
{
    for (size_t i = 0; i < drawing->run->mark_count; i++) {
        const struct run_mark *mark = &drawing->run->marks[i];
        if (mark->degraded_ms > 0 && lane_of(drawing, mark) != SIZE_MAX) {
            double y = (double)lane_of(drawing, mark) + drawing->bar_y + drawing->bar_half;
            fprintf(drawing->data, "%.6f %.6f %.3f %.3f\n", x_of(drawing, mark->at_ms),
                    x_of(drawing, mark->at_ms + mark->degraded_ms), y - 0.02, y + 0.04);
        }
    }
}

static void bands_block(const struct drawing *drawing, enum run_band_kind kind)
{
    for (size_t i = 0; i < drawing->run->band_count; i++) {
        const struct run_band *band = &drawing->run->bands[i];
        if (band->kind == kind) {
            fprintf(drawing->data, "%.6f %.6f\n", x_of(drawing, band->from_ms),
                    x_of(drawing, band->to_ms));
        }
    }
}

/* Of what occurs among some looks, solid or not: colours, forms, and a block of data each. */
static void blocks_write(struct drawing *drawing, const char *name, int from, int until, bool solid)
{
    fprintf(drawing->settings, "%s_first = %d\n%s_colours = ''\n%s_forms = ''\n", name,
            drawing->blocks, name, name);
    for (int i = from; i < until; i++) {
        if (!drawing->occurs[i] || (looks[i].form == SOLID) != solid) {
            continue;
        }
        fprintf(drawing->settings, "%s_colours = %s_colours.'%s '\n%s_forms = %s_forms.'%d '\n",
                name, name, looks[i].colour, name, name, looks[i].form);
        if (i >= MARKS) {
            marks_block(drawing, (enum run_mark_kind)(i - MARKS));
        } else if (i >= BANDS) {
            bands_block(drawing, (enum run_band_kind)(i - BANDS));
        } else if (i == STORAGE) {
            storage_block(drawing);
        } else if (i >= SERVICES) {
            services_bars(drawing->data, drawing->run, &drawing->axis, &drawing->services,
                          (enum service_bar)(i - SERVICES));
        } else {
            bars_block(drawing, (enum run_phase)i);
        }
        fputs("\n\n", drawing->data);
        drawing->blocks++;
    }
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
    double room = (WIDTH - MARGIN - group->to_x - 8) / (drawing->font_px * LETTER);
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
    plot_label(drawing->settings, group->to_x + 8,
               TOP + ((double)lane + drawing->row_y[row]) * drawing->lane_px, group->text, room,
               style);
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

static void lane_text(const struct drawing *drawing, size_t lane, bool right, const char *text,
                      size_t max, const char *style)
{
    char all[120];
    snprintf(all, sizeof(all), "%s %s", right ? "left" : "right", style);
    plot_label(drawing->settings, right ? WIDTH - RIGHT + 10 : LEFT - 10,
               TOP + ((double)lane + drawing->bar_y) * drawing->lane_px, text, max, all);
}

/* "Failed, 3 attempts, out 12 min 04 s" */
static void lane_outcome(const struct drawing *drawing, size_t lane, const struct run_node *node)
{
    char duration[32], style[80];
    CAU_TEXT(text);
    cau_text_printf(&text, "%.40s%s", run_node_status_text(node),
                    node->service_failure ? ", broke a service" : "");
    if (node->attempts > 1) {
        cau_text_printf(&text, ", %" PRIu32 " attempts", node->attempts);
    }
    if (node->suspended_ms > 0) {
        cau_text_printf(&text, ", out %s", cau_format_duration(node->suspended_ms, duration));
    }
    bool good = strcmp(run_node_verdict(node), "Succeeded") == 0;
    snprintf(style, sizeof(style), "textcolor rgb '%s' font 'DejaVu Sans,%s'",
             good ? "#333333" : "#b91c1c", drawing->lane_px >= 32 ? "10" : "9");
    lane_text(drawing, lane, true, text.data, 46, style);
}

static void lanes_settings(struct drawing *drawing)
{
    char style[80];
    snprintf(style, sizeof(style), "font 'DejaVu Sans,%s'", drawing->lane_px >= 32 ? "11" : "9");
    for (size_t lane = 0; lane < drawing->lanes; lane += 2) {
        fprintf(drawing->settings,
                "set object rectangle from graph 0, first %zu to graph 1, first %zu behind "
                "fillstyle solid noborder fillcolor rgb '#f6f7f9'\n",
                lane, lane + 1);
    }
    if (drawing->coordinator_lane != SIZE_MAX) {
        lane_text(drawing, drawing->coordinator_lane, false, "(coordinator)", 20, style);
    }
    if (drawing->cluster_lane != SIZE_MAX) {
        lane_text(drawing, drawing->cluster_lane, false, "(cluster)", 20, style);
    }
    for (size_t i = 0; i < drawing->node_lanes; i++) {
        const struct run_node *node = &drawing->run->nodes[drawing->nodes[i]];
        lane_text(drawing, drawing->first_lane + i, false, node->name, 21, style);
        lane_outcome(drawing, drawing->first_lane + i, node);
    }
    for (size_t lane = 0; lane < drawing->lanes; lane++) {
        lane_labels(drawing, lane);
    }
}

static void service_labels(const struct drawing *drawing)
{
    double line = (double)drawing->lanes + GAP_PX / drawing->lane_px;
    if (drawing->services.count > 0) {
        fprintf(drawing->settings,
                "set arrow from screen %d./width, first %g to screen 1-%d./width, first %g nohead "
                "linewidth 0.8 linecolor rgb '#808080'\n",
                MARGIN, line, MARGIN, line);
    }
    for (size_t i = 0; i < drawing->services.count; i++) {
        const struct run_service *service = &drawing->run->services[i];
        double y = TOP + drawing->lane_px * drawing->services.top + ((double)i + 0.5) * SERVICE_PX;
        char text[100], down[32], no_spare[32];
        bool lost_spare = service->no_spare_ms > 0;
        snprintf(text, sizeof(text), "down %s%s%s", cau_format_duration(service->down_ms, down),
                 lost_spare ? ", no spare " : "",
                 lost_spare ? cau_format_duration(service->no_spare_ms, no_spare) : "");
        plot_label(drawing->settings, LEFT - 10, y, service->name, 23,
                   "right font 'DejaVu Sans,10'");
        plot_label(drawing->settings, WIDTH - RIGHT + 10, y, text, 46,
                   service->unexpected ? "left textcolor rgb '#b91c1c' font 'DejaVu Sans,10'"
                                       : "left textcolor rgb '#333333' font 'DejaVu Sans,10'");
    }
}

char *timeline_headline(const struct run *run)
{
    char duration[32];
    cau_format_duration(run->end_ms - run->start_ms, duration);
    return xasprintf("%s%s: %s, %s%s%s%s", *run->cluster ? run->cluster : "(unnamed cluster)",
                     run->simulated ? " (simulated)" : "", *run->status ? run->status : "no result",
                     *run->zero ? duration : "nothing was recorded",
                     quorum_was_lost(run) ? ", quorum lost" : "",
                     run->unexpected_count ? ", unexpected downtime" : "",
                     left_out_nodes(run) ? ", omissions" : "");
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
    if (drawing->services.count < run->affected_count) {
        cau_text_printf(&under, "The worst %zu of %zu services. ", drawing->services.count,
                        run->affected_count);
    }
    cau_text_say(&under, "Thin line: waiting. Low bar: in service. Tall bar: out of service.");
    plot_label(drawing->settings, MARGIN, 20, headline, TEXT_MAX, "left font 'DejaVu Sans,15'");
    plot_label(drawing->settings, MARGIN, 42, under.data, TEXT_MAX + 60,
               "left textcolor rgb '#555555'");
    if (run->node_count == 0) {
        plot_label(drawing->settings, LEFT + 12, TOP + 18, "no node did anything in this run",
                   TEXT_MAX, "left");
    }
}

static void drawing_write(FILE *settings, FILE *data, void *of)
{
    struct drawing *drawing = of;
    int entries = 0;
    drawing->settings = settings;
    drawing->data = data;
    const struct run *run = drawing->run;
    int64_t end_ms = rests_fold(run, run->end_ms);
    drawing->axis = plot_axis_for(run->axis_ms > end_ms ? run->axis_ms : end_ms);
    lanes_choose(drawing);
    layout(drawing);
    find_looks(drawing);
    for (int i = 0; i < LOOKS; i++) {
        entries += drawing->occurs[i];
    }
    drawing->height = drawing->legend_top + MARGIN +
                      LEGEND_ROW * ((entries + LEGEND_COLUMNS - 1) / LEGEND_COLUMNS);
    plot_axis_settings(settings, &drawing->axis, run);
    fprintf(settings,
            "width = %d\nheight = %d\nlanes = %g\nmark_size = %.2f\nplot_left = %d./width\n"
            "plot_right = 1-%d./width\nplot_top = 1-%d./height\nplot_bottom = 1-%d./height\n",
            WIDTH, drawing->height, depth(drawing), drawing->lane_px >= 32 ? 0.9 : 0.6, LEFT, RIGHT,
            TOP, drawing->legend_top - AXIS);
    lanes_settings(drawing);
    service_labels(drawing);
    blocks_write(drawing, "band", BANDS, MARKS, true);
    blocks_write(drawing, "solid", 0, BANDS, true);
    blocks_write(drawing, "hatch", 0, BANDS, false);
    blocks_write(drawing, "mark", MARKS, LOOKS, false);
    titles(drawing);
    legend(drawing);
}

int timeline_draw(const struct run *run, const char *gnuplot, const char *dir, bool png,
                  char **reterr_why)
{
    CAU_OWNED double *mark_y = xcalloc(run->mark_count, sizeof(*mark_y));
    struct drawing drawing = {.run = run, .mark_y = mark_y};
    CAU_OWNED char *title = timeline_headline(run);
    return plot_write(
        (struct plot){
            .name = "timeline", .title = title, .template = analysis_timeline_gp, .png = png},
        drawing_write, &drawing, gnuplot, dir, reterr_why);
}
