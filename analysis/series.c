/* See series.h. Times count from the start of the scenario. */
#include "analysis/series.h"

#include "analysis/chart.h"
#include "analysis/memory.h"
#include "analysis/timeline.h"
#include "core/driver/report/model.h"
#include "core/driver/times.h"
#include "core/util/json.h"
#include "core/util/units.h"

#include <unistd.h>

enum { WIDTH = 1200, LEFT = 160, RIGHT = 260, TOP = 52, LANE = 22, LETTER = 7 }; /* pixels */

enum { CURRENT, BEHIND, SUCCEEDED, FAILED, ROLLBACK };
static const struct chart_look looks[] = {
    {"up to date", 0x15803d, CHART_SOLID, 0, 0.1, CURRENT},
    {"behind", 0xfcd34d, CHART_SOLID, 0, 0.55, BEHIND},
    {"succeeded", 0x15803d, CHART_MARK, 7, 1, SUCCEEDED},
    {"did not succeed", 0xb91c1c, CHART_MARK, 11, 1, FAILED},
    {"rolled back", 0x1d4ed8, CHART_MARK, 4, 1, ROLLBACK},
};

struct entry {
    const char *name; /* of its last coordinator */
    struct run *run;
    int64_t offset_ms; /* of that run's zero point */
};

struct series {
    const struct run *principal;
    cJSON *scenario, *manifest;
    struct entry *entries; /* by their start */
    size_t count;
    int64_t end_ms;
};

struct periods {
    struct period {
        int64_t from_ms, to_ms;
    } * list;
    size_t count;
    bool is_open; /* the node is still behind after the last run */
};

/* ---- loading ---- */

static void series_clear(struct series *series)
{
    for (size_t i = 0; i < series->count; i++) {
        run_free(series->entries[i].run);
    }
    free(series->entries);
    cJSON_Delete(series->scenario);
    cJSON_Delete(series->manifest);
}

static int64_t start_of(const struct entry *entry)
{
    return entry->offset_ms + entry->run->start_ms;
}

static int compare_entries(const void *a, const void *b)
{
    const struct entry *x = a, *y = b;
    return start_of(x) == start_of(y) ? strcmp(x->name, y->name)
                                      : (start_of(x) > start_of(y) ? 1 : -1);
}

/* Of the coordinators of one run, the last is kept: it has its predecessors' records too. */
static void add_entry(struct series *series, struct entry entry)
{
    series->end_ms = cau_msec_max(series->end_ms, entry.offset_ms + entry.run->end_ms);
    for (size_t i = 0; i < series->count; i++) {
        struct entry *known = &series->entries[i];
        if (*entry.run->run_id != '\0' && streq(known->run->run_id, entry.run->run_id)) {
            bool is_later = entry.run->coordinator.count > known->run->coordinator.count;
            run_free(is_later ? known->run : entry.run);
            *known = is_later ? entry : *known;
            return;
        }
    }
    *ARRAY_APPEND(series->entries, series->count) = entry;
}

/* Returns NULL, or why a run cannot be read (malloc'd). */
static char *load_series(struct series *series, const char *dir)
{
    series->manifest = run_read_json(dir, "manifest.json");
    const cJSON *coordinators = json_get_array(series->manifest, "coordinators");
    if (json_count(coordinators) < 2) {
        return NULL;
    }
    series->scenario = run_read_json(dir, "scenario.json");
    JSON_FOR_EACH (coordinator, coordinators) {
        char *why = NULL;
        CAU_OWNED char *path =
            xasprintf("%s/%s", dir, json_get_string(coordinator, "directory", "."));
        if (access(path, F_OK) != 0) {
            continue; /* it never started */
        }
        struct run *run = run_load(path, &why);
        if (run == NULL) {
            return why;
        }
        if (*run->zero == '\0') { /* it died before its first record */
            run_free(run);
            continue;
        }
        add_entry(series, (struct entry){json_get_string(coordinator, "name", ""), run,
                                         run->zero_utc_ms - series->principal->zero_utc_ms});
    }
    if (series->count > 1) {
        qsort(series->entries, series->count, sizeof *series->entries, compare_entries);
    }
    return NULL;
}

/* ---- when a node was behind ---- */

static const struct run_update *find_update(const struct run *run, const struct run_node *node,
                                            const char *id)
{
    for (size_t i = node->first_update; i != 0; i = run->updates[i - 1].next) {
        if (streq(run->updates[i - 1].id, id)) {
            return &run->updates[i - 1];
        }
    }
    return NULL;
}

/* An installation that outlives its coordinator has no result. It has worked if the node later
 * succeeds without being offered the update again. */
static bool is_installed(const struct run_node *node, const struct run_update *update)
{
    bool began = false;
    for (size_t i = 0; i < node->lane.count; i++) {
        began |= node->lane.spans[i].phase == RUN_PHASE_INSTALL;
    }
    began |= node->lane.now.phase == RUN_PHASE_INSTALL;
    return starts_with(update->installed, "Succeeded") ||
           (began && (!streq(update->installed, "Failed") || streq(node->status, "Succeeded")));
}

static bool lists(const cJSON *update, const char *key, const char *name)
{
    JSON_FOR_EACH (item, json_get_array(update, key)) {
        if (streq(cJSON_GetStringValue(item), name)) {
            return true;
        }
    }
    return false;
}

/* Returns when the node is first offered a scenario's update, or CAU_NEVER. */
static int64_t appears_at(const cJSON *update, const char *node)
{
    int64_t ns = 0;
    cau_duration_read(json_get_string(update, "appears", "0s"), false, &ns);
    bool applies = json_count(json_get(update, "nodes")) == 0 || lists(update, "nodes", node);
    return applies ? ns / 1000000 : CAU_NEVER;
}

static void add_period(struct periods *periods, int64_t from_ms, int64_t to_ms)
{
    if (from_ms < to_ms) {
        *ARRAY_APPEND(periods->list, periods->count) = (struct period){from_ms, to_ms};
    }
}

/* Adds the periods in which the node lacked one update, until a newer version replaced that. */
static void add_update(struct periods *periods, const struct series *series, const cJSON *update,
                       const char *name)
{
    const char *id = json_get_string(update, "id", "");
    int64_t since_ms = appears_at(update, name), until_ms = series->end_ms;
    bool installed = false;
    JSON_FOR_EACH (newer, json_get_array(series->scenario, "updates")) {
        if (lists(newer, "replaces", id)) {
            until_ms = cau_msec_min(until_ms, appears_at(newer, name));
        }
    }
    for (size_t i = 0; i < series->count; i++) {
        const struct entry *entry = &series->entries[i];
        const struct run_node *node = run_find_node(entry->run, name);
        if (node == NULL) {
            continue;
        }
        const struct run_update *change = find_update(entry->run, node, id);
        if (change != NULL && !entry->run->rollback) {
            installed = is_installed(node, change);
        } else if (change != NULL && is_installed(node, change)) {
            installed = false;
            since_ms = cau_msec_min(since_ms, entry->offset_ms + change->at_ms);
        }
        bool succeeded = !entry->run->rollback && node->ended_ms != RUN_NO_TIME &&
                         streq(node->status, "Succeeded") && !node->restart_pending;
        if (installed && succeeded) {
            add_period(periods, since_ms,
                       cau_msec_min(until_ms, entry->offset_ms + node->ended_ms));
            since_ms = CAU_NEVER;
        }
    }
    add_period(periods, since_ms, until_ms);
    periods->is_open |= since_ms < until_ms && until_ms == series->end_ms;
}

static int compare_periods(const void *a, const void *b)
{
    const struct period *x = a, *y = b;
    return (x->from_ms > y->from_ms) - (x->from_ms < y->from_ms);
}

/* Returns disjoint periods, by time. The caller frees their list. */
static struct periods find_periods(const struct series *series, const char *node)
{
    struct periods periods = {0};
    JSON_FOR_EACH (update, json_get_array(series->scenario, "updates")) {
        add_update(&periods, series, update, node);
    }
    if (periods.count == 0) {
        return periods;
    }
    qsort(periods.list, periods.count, sizeof *periods.list, compare_periods);
    struct period *last = periods.list;
    for (size_t i = 1; i < periods.count; i++) {
        if (periods.list[i].from_ms <= last->to_ms) {
            last->to_ms = cau_msec_max(last->to_ms, periods.list[i].to_ms);
        } else {
            *++last = periods.list[i];
        }
    }
    periods.count = (size_t)(last - periods.list) + 1;
    return periods;
}

/* ---- the picture ---- */

static void draw_result(struct chart *chart, const struct run *run, const char *status, double x,
                        double y)
{
    int look = !streq(status, "Succeeded") ? FAILED : run->rollback ? ROLLBACK : SUCCEEDED;
    chart_box(chart, &looks[look], x, x, y, 0);
}

static void draw_runs(struct chart *chart, const struct series *series, double unit_ms)
{
    double y = chart_lane(chart, LANE, 0.5, "(runs)") + LANE / 2.0, free_from = 0;
    for (size_t i = 0; i < series->count; i++) {
        const struct entry *entry = &series->entries[i];
        double x = (double)start_of(entry) / unit_ms, pixel = LEFT + x / chart_pixel(chart);
        draw_result(chart, entry->run, entry->run->status, x, y);
        if (pixel >= free_from) {
            plot_label(chart->settings, pixel - 4, y - 14, entry->name, RIGHT / LETTER,
                       "left front");
            free_from = pixel + LETTER * (double)(plot_length(entry->name) + 1);
        }
    }
}

static void draw_node(struct chart *chart, const struct series *series, double unit_ms,
                      const char *name)
{
    double y = chart_lane(chart, LANE, 0.5, name) + LANE / 2.0;
    struct periods behind = find_periods(series, name);
    int64_t total_ms = 0;
    chart_box(chart, &looks[CURRENT], 0, (double)series->end_ms / unit_ms, y,
              looks[CURRENT].height * LANE);
    for (size_t i = 0; i < behind.count; i++) {
        total_ms += behind.list[i].to_ms - behind.list[i].from_ms;
        chart_box(chart, &looks[BEHIND], (double)behind.list[i].from_ms / unit_ms,
                  (double)behind.list[i].to_ms / unit_ms, y, looks[BEHIND].height * LANE);
    }
    free(behind.list);
    for (size_t i = 0; i < series->count; i++) {
        const struct entry *entry = &series->entries[i];
        const struct run_node *node = run_find_node(entry->run, name);
        bool has_result = node != NULL && node->ended_ms != RUN_NO_TIME;
        if (has_result && (node->succeeded > 0 || ends_with(node->status, "Failed"))) {
            draw_result(chart, entry->run, node->status,
                        (double)(entry->offset_ms + node->ended_ms) / unit_ms, y);
        }
    }
    CAU_OWNED char *text =
        xasprintf("behind for %s%s", cau_format_duration(total_ms, (char[32]){0}),
                  behind.is_open ? ", and still is" : "");
    plot_label(chart->settings, WIDTH - RIGHT + 10, y, text, strlen(text),
               behind.is_open ? "left textcolor rgb '#b91c1c'" : "left textcolor rgb '#333333'");
}

static int draw_series(const struct series *series, const char *gnuplot, const char *dir,
                       char **reterr_why)
{
    const struct run *run = series->principal;
    const struct plot_axis axis = plot_axis_for(series->end_ms);
    struct chart chart = {.width = WIDTH,
                          .left = LEFT,
                          .right = RIGHT,
                          .top = TOP,
                          .x_end = axis.end,
                          .mark_size = 1.1};
    uint32_t nodes[TIMELINE_LANES_MAX];
    size_t count = timeline_choose_nodes(run, nodes);
    CAU_TEXT(title);
    cau_text_printf(&title, "For how long each node was behind, in %zu simulated runs",
                    series->count);
    if (count < run->node_count) {
        cau_text_printf(&title, " (%zu of %zu nodes)", count, run->node_count);
    }
    chart_begin(&chart);
    plot_axis_settings(chart.settings, &axis, &(struct run){.zero = run->zero}); /* has no gaps */
    plot_label(chart.settings, CHART_MARGIN, 20, title.data, title.size,
               "left font 'DejaVu Sans,15'");
    draw_runs(&chart, series, axis.unit_ms);
    for (size_t i = 0; i < count; i++) {
        timeline_label_site(&chart, run, nodes, i);
        draw_node(&chart, series, axis.unit_ms, run->nodes[nodes[i]].name);
    }
    const struct plot plot = {
        .name = "runs",
        .title = title.data,
        .description = "A lane for each node, with time to the right. A bar shows when the node "
                       "lacked an update, and a symbol shows the result of a run."};
    return chart_draw(&chart, plot, gnuplot, dir, reterr_why);
}

void series_output(struct output *out, const struct run *run, const char *gnuplot, const char *dir)
{
    CAU_AT_END(series_clear) struct series series = {.principal = run};
    CAU_OWNED char *why = load_series(&series, dir);
    if (why == NULL && series.count < 2) {
        return;
    }
    output_heading(out, "All runs of the scenario");
    if (why == NULL && gnuplot != NULL && draw_series(&series, gnuplot, dir, &why) == 0) {
        output_figure(out, dir, "runs",
                      "A node is behind from the moment an update appears, until the node has it "
                      "and succeeds in a run. Also saved as runs.svg.");
    }
    if (why != NULL) {
        output_paragraph(out, "They cannot be shown: %s.", why);
        return;
    }
    output_table(out, "All runs", "Run (* this report)|Started|#Duration|Result|Why");
    for (size_t i = 0; i < series.count; i++) {
        const struct run *one = series.entries[i].run;
        char buf[32];
        output_cell(out, "%s", series.entries[i].name)->chosen = streq(one->run_id, run->run_id);
        output_cell(out, "%s", run_word_time(one, one->start_ms, buf));
        output_cell(out, "%s", cau_format_duration(one->end_ms - one->start_ms, buf));
        output_cell(out, "%s", *one->status != '\0' ? one->status : "no result")->status =
            one->status;
        output_cell(out, "%s", one->event != NULL ? one->event : "");
    }
    output_select(out, OUTPUT_PAGE); /* ends the table, which borrows from the runs */
}
