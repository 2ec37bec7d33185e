/* The chart of faults against the run's timeline: what there is to draw, and where. faults.gp draws
 * it. The x axis is the sum of the moments' lengths. */
#include "analysis/plot.h"
#include "analysis/verify/answer.h"
#include "core/driver/words.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>

/* Pixels. */
enum { WIDTH = 1200, LEFT = 235, RIGHT = 30, MARGIN = 14, HEADING = 30, AXIS = 52 };
enum { ROW = 34, BAR = 18, LANE_MAX = 20, LANE_LABEL = 12, LANES_HEIGHT = 320, BAR_MIN = 3 };
enum { LEGEND_ROW = 26, LEGEND_COLUMNS = 4, LEGEND_COLUMN = 290, LABEL_MAX = 32 };

#define TEXT_STYLE "textcolor rgb '#333333' front"

enum phase { DRAIN, INSTALL, RESTART, RETURN, OTHER, PHASES };

/* Greys, so that colour always means harm. */
static const struct {
    const char *label;
    uint32_t colour;
    double height;
} phases[PHASES] = {
    [DRAIN] = {"drain", 0xaab1b9, 0.8},
    [INSTALL] = {"install", 0x747c86, 0.8},
    [RESTART] = {"restart", 0x2f343a, 0.8},
    [RETURN] = {"return", 0xd5dae0, 0.8},
    [OTHER] = {"scan, checks, waiting", 0x747c86, 0.2},
};

struct lane {
    const char *node;
    enum phase phase; /* PHASES: nothing is drawn */
    double since;
};

struct chart {
    const struct answer *answer;
    const cJSON *timeline;
    FILE *settings, *data;
    struct plot_axis axis;
    double *starts; /* of each moment on the axis, and the end of the last */
    size_t moment_count;
    struct lane *lanes;
    size_t lane_count;
    double lane_height, lanes_top, rows_top, bottom;
    bool harm_occurs[HARM_STYLES];
};

static void add_box(const struct chart *chart, double from, double to, double y, double height,
                    uint32_t colour)
{
    fprintf(chart->data, "%.6f %.6f %.2f %.2f %" PRIu32 "\n", from, to, y - height / 2,
            y + height / 2, colour);
}

static double units_per_pixel(const struct chart *chart)
{
    return chart->axis.end / (WIDTH - LEFT - RIGHT);
}

/* ---- nodes ---- */

static struct lane *find_lane(const struct chart *chart, const char *node)
{
    for (size_t i = 0; i < chart->lane_count; i++) {
        if (strcmp(chart->lanes[i].node, node) == 0) {
            return &chart->lanes[i];
        }
    }
    return NULL;
}

static enum phase phase_of(const struct chart *chart, const cJSON *step)
{
    static const enum phase of_part[] = {
        [CAU_PART_IDLE] = PHASES,   [CAU_PART_SCAN] = OTHER,      [CAU_PART_BEFORE] = OTHER,
        [CAU_PART_DRAIN] = DRAIN,   [CAU_PART_INSTALL] = INSTALL, [CAU_PART_RESTART] = RESTART,
        [CAU_PART_RETURN] = RETURN, [CAU_PART_AFTER] = OTHER,     [CAU_PART_DONE] = PHASES,
    };
    const char *state = answer_text(chart->answer, step, "State");
    enum phase phase = of_part[cau_state_part(cau_word_value(&cau_words_node_state, state))];
    return phase < PHASES && json_get_bool(step, "Waits") ? OTHER : phase;
}

/* In the order of their turns; then the nodes that have none. */
static void make_lanes(struct chart *chart)
{
    for (int pass = 0; pass < 2; pass++) {
        JSON_FOR_EACH (step, json_get(chart->timeline, "States")) {
            const char *node = answer_text(chart->answer, step, "Node");
            if ((pass == 1 || phase_of(chart, step) < OTHER) && !find_lane(chart, node)) {
                chart->lanes[chart->lane_count++] = (struct lane){node, PHASES, 0};
            }
        }
    }
}

static double lane_y(const struct chart *chart, const struct lane *lane)
{
    return chart->lanes_top + ((double)(lane - chart->lanes) + 0.5) * chart->lane_height;
}

static void enter_phase(const struct chart *chart, struct lane *lane, enum phase phase, double at)
{
    if (phase == lane->phase) {
        return;
    }
    if (lane->phase < PHASES && at > lane->since) {
        add_box(chart, lane->since, at, lane_y(chart, lane),
                phases[lane->phase].height * chart->lane_height, phases[lane->phase].colour);
    }
    lane->phase = phase;
    lane->since = at;
}

static void draw_lanes(const struct chart *chart)
{
    const size_t label_every = (size_t)ceil(LANE_LABEL / chart->lane_height);
    JSON_FOR_EACH (step, json_get(chart->timeline, "States")) {
        struct lane *lane = find_lane(chart, answer_text(chart->answer, step, "Node"));
        size_t moment = (size_t)fmin(answer_number(step, "Moment"), (double)chart->moment_count);
        if (lane != NULL) {
            enter_phase(chart, lane, phase_of(chart, step), chart->starts[moment]);
        }
    }
    for (size_t i = 0; i < chart->lane_count; i++) {
        struct lane *lane = &chart->lanes[i];
        enter_phase(chart, lane, PHASES, chart->starts[chart->moment_count]);
        if (i % label_every == 0) {
            plot_label(chart->settings, LEFT - 10, lane_y(chart, lane), lane->node, LABEL_MAX,
                       "right " TEXT_STYLE);
        }
    }
}

/* ---- faults ---- */

static size_t harm_of(const struct chart *chart, const cJSON *index)
{
    const cJSON *words = json_get(chart->timeline, "Harms");
    return harm_find(cJSON_GetStringValue(cJSON_GetArrayItem(words, index->valueint)));
}

/* Draws a row's stretches of one harm: those that are dangerous and too `narrow` to see, which are
 * widened, or else all others. */
static void draw_stretches(struct chart *chart, const cJSON *row, double y, size_t harm,
                           bool narrow)
{
    const bool timeless = json_get_bool(row, "Timeless");
    const double least = BAR_MIN * units_per_pixel(chart);
    const bool permanent = harm >= HARMS;
    const cJSON *item = cJSON_GetArrayItem(json_get(row, permanent ? "Permanent" : "Worst"), 0);
    for (size_t moment = 0; item != NULL;) {
        const cJSON *first = item;
        double from = chart->starts[moment];
        for (; item != NULL && item->valueint == first->valueint; item = item->next) {
            moment = timeless ? chart->moment_count : moment + 1;
        }
        double to = chart->starts[moment];
        size_t found = harm_of(chart, first);
        if ((permanent ? harm_permanent(found) : found) != harm ||
            narrow != (harm >= HARM_LEFT_OUT && to - from < least)) {
            continue;
        }
        if (narrow) {
            from = fmax(0, (from + to - least) / 2);
            to = from + least;
        }
        add_box(chart, from, to, y, harm_styles[harm].height * BAR, harm_styles[harm].colour);
        chart->harm_occurs[harm] = true;
    }
}

/* Where a time of the run lies on the axis. */
static double x_of(const struct chart *chart, double seconds)
{
    double x = 0;
    size_t i = 0;
    JSON_FOR_EACH (moment, json_get(chart->timeline, "Moments")) {
        double into = (seconds - answer_number(moment, "AtSeconds")) * 1000 / chart->axis.unit_ms;
        x = into >= 0 ? fmin(chart->starts[i] + into, chart->starts[i + 1]) : x;
        i++;
    }
    return x;
}

/* The numbers of the cases that are a single fault of the row's kind. */
static void mark_cases(const struct chart *chart, const cJSON *row, double y)
{
    const struct answer *answer = chart->answer;
    double taken[HARM_STYLES];
    size_t taken_count = 0, number = json_count(json_get(answer->root, "Defects"));
    JSON_FOR_EACH (one, json_get(answer->root, "Cases")) {
        const cJSON *faults = json_get(one, "Faults"), *fault = cJSON_GetArrayItem(faults, 0);
        number++;
        if (cJSON_GetArraySize(faults) != 1 || taken_count == HARM_STYLES ||
            strcmp(json_get_string(one, "Timing", "typical"), "typical") != 0 ||
            strcmp(answer_text(answer, fault, "Kind"), answer_text(answer, row, "Kind")) != 0) {
            continue;
        }
        double x = LEFT + x_of(chart, answer_number(fault, "AtSeconds")) / units_per_pixel(chart);
        double text_x = x + 5;
        for (size_t i = 0; i < taken_count; i++) {
            text_x = fabs(text_x - taken[i]) < 14 ? taken[i] + 14 : text_x;
        }
        taken[taken_count++] = text_x;
        plot_label(chart->settings, x, y, "", 1,
                   "point pointtype 11 pointsize 0.7 linecolor rgb '#333333' front");
        plot_label(chart->settings, text_x, y - 1, run_memory_textf(answer->memory, "%zu", number),
                   LABEL_MAX, "left font 'DejaVu Sans,10' " TEXT_STYLE);
    }
}

static void draw_rows(struct chart *chart)
{
    double y = chart->rows_top + ROW - BAR / 2.0 - 2;
    JSON_FOR_EACH (row, json_get(chart->timeline, "Faults")) {
        /* Nothing may cover a short outage, and nothing but that a worse harm. */
        for (size_t harm = 0; harm < HARMS; harm++) {
            draw_stretches(chart, row, y, harm, false);
            if (harm == HARM_LEFT_OUT) {
                draw_stretches(chart, row, y, harm, true);
            }
        }
        for (size_t harm = HARM_LEFT_OUT + 1; harm < HARM_STYLES; harm++) {
            if (harm >= HARMS) {
                draw_stretches(chart, row, y, harm, false);
            }
            draw_stretches(chart, row, y, harm, true);
        }
        plot_label(chart->settings, LEFT - 10, y, answer_text(chart->answer, row, "Label"),
                   LABEL_MAX, "right " TEXT_STYLE);
        mark_cases(chart, row, y - BAR / 2.0 - 7);
        y += ROW;
    }
}

/* ---- the whole ---- */

static void draw_sample(const struct chart *chart, double x, double y, double height,
                        uint32_t colour, const char *label)
{
    plot_box(chart->settings, x, y, height / 2,
             run_memory_textf(chart->answer->memory,
                              "fillcolor rgb '#%06" PRIx32 "' fillstyle solid noborder", colour));
    plot_label(chart->settings, x + PLOT_SAMPLE + 6, y, label, LABEL_MAX, "left " TEXT_STYLE);
}

static void draw_legends(const struct chart *chart)
{
    const char *heading = "left font 'DejaVu Sans Bold,12' " TEXT_STYLE;
    const double y = chart->lanes_top - HEADING / 2.0;
    size_t count = 0;
    plot_label(chart->settings, MARGIN, y, "The run without a fault", 80, heading);
    plot_label(chart->settings, MARGIN, chart->rows_top - 8,
               "The worst harm if one fault begins at that moment", 80, heading);
    for (size_t i = 0; i < PHASES; i++) {
        draw_sample(chart, LEFT + 110 * (double)i, y, phases[i].height * 15, phases[i].colour,
                    phases[i].label);
    }
    for (size_t harm = HARM_STYLES; harm-- > 0;) {
        const struct harm_style *style = &harm_styles[harm];
        size_t column = count % LEGEND_COLUMNS, line = count / LEGEND_COLUMNS;
        if (chart->harm_occurs[harm]) {
            draw_sample(chart, MARGIN + (double)column * LEGEND_COLUMN,
                        chart->bottom + AXIS + ((double)line + 0.5) * LEGEND_ROW,
                        style->height * BAR, style->colour, style->label);
            count++;
        }
    }
}

static void write_chart(FILE *settings, FILE *data, void *of)
{
    struct chart *chart = of;
    int rows = cJSON_GetArraySize(json_get(chart->timeline, "Faults"));
    chart->settings = settings;
    chart->data = data;
    chart->lane_height = fmin(LANE_MAX, LANES_HEIGHT / fmax(1, (double)chart->lane_count));
    chart->lanes_top = MARGIN + HEADING;
    chart->rows_top = chart->lanes_top + (double)chart->lane_count * chart->lane_height + HEADING;
    chart->bottom = chart->rows_top + rows * ROW + 6;
    fprintf(settings,
            "width = %d\nheight = %.0f\nplot_left = %d\nplot_right = %d\nplot_top = %.1f\n"
            "plot_bottom = %.1f\nx_end = %.6f\nset xtics 0,%.6f\n"
            "x_text = '%s of work, without waits for a window'\n",
            WIDTH, chart->bottom + AXIS + 3 * LEGEND_ROW + MARGIN, LEFT, WIDTH - RIGHT,
            chart->lanes_top, chart->bottom, chart->axis.end, chart->axis.step, chart->axis.unit);
    draw_lanes(chart);
    draw_rows(chart);
    draw_legends(chart);
}

int answer_draw_chart(const struct answer *answer, char **reterr_why)
{
    const cJSON *timeline = json_get(answer->root, "Timeline");
    const cJSON *moments = json_get(timeline, "Moments");
    const size_t steps = json_count(json_get(timeline, "States"));
    const size_t starts = json_count(moments) + 1;
    struct chart chart = {.answer = answer,
                          .timeline = timeline,
                          .axis = plot_axis_for((int64_t)(answer_working_seconds(answer) * 1000)),
                          .starts = run_memory_get(answer->memory, starts * sizeof(double)),
                          .lanes =
                              run_memory_get(answer->memory, (steps + 1) * sizeof(struct lane))};
    const struct plot plot = {.name = ANSWER_CHART,
                              .title = "Faults against the timeline of the run, by their harm",
                              .template = analysis_verify_faults_gp};
    JSON_FOR_EACH (moment, moments) {
        double length = answer_number(moment, "Seconds") * 1000 / chart.axis.unit_ms;
        chart.starts[chart.moment_count + 1] = chart.starts[chart.moment_count] + length;
        chart.moment_count++;
    }
    make_lanes(&chart);
    return plot_write(plot, write_chart, &chart, "gnuplot", answer->dir, reterr_why);
}
