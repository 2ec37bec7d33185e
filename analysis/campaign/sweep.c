/* Selects the measure and the axes of the sweep's figure, and places each cell in it. */
#include "analysis/campaign/sweep.h"

#include "core/util/owned.h"

#include <ctype.h>
#include <math.h>

/* ---- the measure ---- */

/* The measures are numbered: the quantiles of the duration, the events, the means, and those of
 * enum measure. */
enum {
    FIRST_EVENT = SUMMARY_QUANTILES,
    FIRST_MEAN = FIRST_EVENT + SUMMARY_EVENTS,
    FIRST_DECIDING = FIRST_MEAN + RESULT_COLUMNS,
    ALL_MEASURES = FIRST_DECIDING + MEASURES
};

/* Returns the measure's column in summary.csv, or NULL if it has none. */
static const char *column_of(const struct report *report, int measure)
{
    if (measure < FIRST_MEAN) {
        return measure < FIRST_EVENT ? summary_quantile_words[measure]
                                     : report_event_column(report, measure - FIRST_EVENT);
    }
    if (measure >= FIRST_DECIDING) {
        return report_measure_column(report, (enum measure)(measure - FIRST_DECIDING));
    }
    const char *mean = result_columns[measure - FIRST_MEAN].mean;
    return mean == NULL ? NULL
                        : run_memory_textf(report->memory, "%s%s", mean,
                                           report_mean_suffix(report, measure - FIRST_MEAN));
}

/* Turns "no_quorum_s" into "No quorum, mean (seconds)". */
static const char *label_of_mean(const struct report *report, const char *name)
{
    const char *unit = ends_with(name, "_min") ? " (minutes)"
                       : ends_with(name, "_s") ? " (seconds)"
                                               : "";
    CAU_OWNED char *words =
        xstrndup(name, *unit != '\0' ? (size_t)(strrchr(name, '_') - name) : strlen(name));
    for (char *c = words; (c = strchr(c, '_')) != NULL;) {
        *c = ' ';
    }
    return run_memory_textf(report->memory, "%c%s, mean%s", toupper(*words), words + 1, unit);
}

static const char *label_of(const struct report *report, int measure)
{
    static const char *const quantiles[] = {"median", "90th percentile", "99th percentile"};
    if (measure < FIRST_EVENT) {
        return run_memory_textf(report->memory, "Duration, %s (minutes)", quantiles[measure]);
    }
    if (measure < FIRST_MEAN) {
        return run_memory_textf(report->memory, "Probability that %s (%%)",
                                summary_event_phrases[measure - FIRST_EVENT]);
    }
    if (measure >= FIRST_DECIDING) {
        static const char *const units[] = {[MEASURE_SHARE] = " (%)",
                                            [MEASURE_NODES] = "",
                                            [MEASURE_MS] = " (seconds)",
                                            [MEASURE_IN_DAYS] = ""};
        const struct measure_info *info = &measures[measure - FIRST_DECIDING];
        return run_memory_textf(report->memory, "%s %s%s", info->title[0], info->title[1],
                                units[info->unit]);
    }
    return label_of_mean(report, result_columns[measure - FIRST_MEAN].mean);
}

/* One run is no sample, and gets no interval. */
static struct stats_interval interval_of(const struct summary *summary, int measure)
{
    struct stats_interval y = measure < FIRST_EVENT  ? summary->length[measure]
                              : measure < FIRST_MEAN ? summary->events[measure - FIRST_EVENT]
                              : measure < FIRST_DECIDING
                                  ? summary->means[measure - FIRST_MEAN]
                                  : summary->measures[measure - FIRST_DECIDING];
    return summary->runs > 1 ? y : (struct stats_interval){y.value, NAN, NAN};
}

/* The duration, unless too many runs of a cell are aborted for it to have one. */
static int default_measure(const struct report *report)
{
    for (size_t i = 0; i < report->cell_count; i++) {
        if (isinf(report->cells[i].summary.length[SUMMARY_P90].value)) {
            return FIRST_EVENT + SUMMARY_NOT_THROUGH;
        }
    }
    return SUMMARY_P90;
}

/* Returns the number of a measure, or -1 with a message. */
static int find_measure(const struct report *report, const char *name, char **reterr_why)
{
    CAU_TEXT(known);
    for (int measure = 0; measure < ALL_MEASURES; measure++) {
        const char *column = column_of(report, measure);
        if (streq(column, name)) {
            return measure;
        }
        if (column != NULL) {
            cau_text_item(&known, ", ", "%s", column);
        }
    }
    *reterr_why = xasprintf("--plot: must be one of %s; is \"%s\"", known.data, name);
    return -1;
}

/* ---- the axes ---- */

/* An axis is the number of a factor, or factor_count for the policy. */
#define NO_AXIS SIZE_MAX

static const char *value_of(const struct report *report, const struct report_cell *cell,
                            size_t axis)
{
    return axis < report->factor_count ? cell->values[axis] : cell->policy;
}

/* Returns the index of a value, or the number of values if it is new. */
static size_t find_level(const struct sweep_axis *axis, const char *value)
{
    size_t level = 0;
    while (level < axis->count && !streq(axis->levels[level].value, value)) {
        level++;
    }
    return level;
}

static int compare_levels(const void *a, const void *b)
{
    const struct sweep_level *one = a, *other = b;
    int order = (one->position > other->position) - (one->position < other->position);
    return order != 0 ? order : strcmp(one->value, other->value);
}

static struct sweep_axis collect_levels(const struct report *report, size_t index)
{
    bool is_factor = index < report->factor_count;
    struct sweep_axis axis = {.name = is_factor ? report->factors[index] : "policy",
                              .numeric = is_factor};
    for (size_t i = 0; i < report->cell_count; i++) {
        const char *value = value_of(report, &report->cells[i], index);
        if (find_level(&axis, value) == axis.count) {
            double number = report_value_number(value);
            *RUN_APPEND(report->memory, axis.levels, axis.count) =
                (struct sweep_level){value, number};
            axis.numeric &= !isnan(number);
        }
    }
    for (size_t level = 0; !axis.numeric && level < axis.count; level++) {
        axis.levels[level].position = (double)level;
    }
    if (axis.count > 1) {
        qsort(axis.levels, axis.count, sizeof *axis.levels, compare_levels);
    }
    return axis;
}

/* In a sampled design, there are fewer cells than combinations of values. */
static bool is_grid(const struct report *report, const struct sweep_axis *axes)
{
    double combinations = 1;
    for (size_t a = 0; a <= report->factor_count; a++) {
        combinations *= (double)axes[a].count;
    }
    return report->has_gaps || combinations == (double)report->cell_count;
}

static bool is_chosen_by_user(const struct report *report, size_t axis)
{
    return axis == report->factor_count || report->is_option[axis];
}

/* Of the numeric factors that vary, a condition rather than an option, and then the one with most
 * values. Of equal ones, the last. */
static size_t default_x(const struct report *report, const struct sweep_axis *axes, size_t taken)
{
    size_t best = NO_AXIS, best_score = 0;
    for (size_t a = 0; a < report->factor_count; a++) {
        size_t score = axes[a].count + (is_chosen_by_user(report, a) ? 0 : report->cell_count);
        if (a != taken && axes[a].numeric && axes[a].count > 1 && score >= best_score) {
            best = a;
            best_score = score;
        }
    }
    return best;
}

/* Of the other axes that vary, the policy, or else the last option, or else the last condition. If
 * none varies, any other one, which gives a single line. */
static size_t default_lines(const struct report *report, const struct sweep_axis *axes, size_t x)
{
    size_t best = NO_AXIS, best_score = 0;
    for (size_t a = 0; a <= report->factor_count; a++) {
        size_t score = axes[a].count == 1 ? 0 : is_chosen_by_user(report, a) ? 2 : 1;
        if (a != x && score >= best_score) {
            best = a;
            best_score = score;
        }
    }
    return best;
}

/* Sets `*ret` to the axis that a flag names, or to NO_AXIS if the flag is absent. Returns NULL, or
 * a message. */
static char *find_axis(const struct report *report, const struct sweep_axis *axes, const char *flag,
                       const char *name, size_t *ret)
{
    CAU_TEXT(known);
    *ret = NO_AXIS;
    for (size_t a = 0; a <= report->factor_count; a++) {
        if (axes[a].count > 1) {
            *ret = streq(axes[a].name, name) ? a : *ret;
            cau_text_item(&known, ", ", "%s", axes[a].name);
        }
    }
    return name == NULL || *ret != NO_AXIS
               ? NULL
               : xasprintf("%s: must be a factor that varies (%s), is \"%s\"", flag, known.data,
                           name);
}

/* ---- the points ---- */

/* Returns the index of the panel with the cell's values of the remaining axes, and adds it if it is
 * new. */
static size_t find_panel(const struct report *report, const struct sweep_axis *axes,
                         struct sweep *sweep, const struct report_cell **firsts,
                         const struct report_cell *cell)
{
    size_t panel = 0;
    for (; panel < sweep->panel_count; panel++) {
        bool same = true;
        for (size_t a = 0; same && a <= report->factor_count; a++) {
            same = &axes[a] == sweep->x || &axes[a] == sweep->lines ||
                   streq(value_of(report, cell, a), value_of(report, firsts[panel], a));
        }
        if (same) {
            return panel;
        }
    }
    CAU_TEXT(title);
    for (size_t a = 0; a <= report->factor_count; a++) {
        if (&axes[a] != sweep->x && &axes[a] != sweep->lines && axes[a].count > 1) {
            cau_text_item(&title, ", ", "%s = ", axes[a].name);
            report_append_value(&title, value_of(report, cell, a));
        }
    }
    firsts[panel] = cell;
    *RUN_APPEND(report->memory, sweep->panels, sweep->panel_count) =
        run_memory_text(report->memory, title.data);
    return panel;
}

static int compare_points(const void *a, const void *b)
{
    const struct sweep_point *one = a, *other = b;
    if (one->panel != other->panel) {
        return one->panel < other->panel ? -1 : 1;
    }
    if (one->line != other->line) {
        return one->line < other->line ? -1 : 1;
    }
    return (one->x > other->x) - (one->x < other->x);
}

static struct sweep *make_sweep(const struct report *report, const struct sweep_axis *axes,
                                size_t x, size_t lines, int measure)
{
    const struct report_cell **firsts =
        report_alloc(report, report->cell_count, sizeof(struct report_cell *));
    struct sweep *sweep = report_alloc(report, 1, sizeof *sweep);
    *sweep = (struct sweep){
        .column = column_of(report, measure),
        .label = label_of(report, measure),
        .is_share = measure >= FIRST_DECIDING
                        ? measures[measure - FIRST_DECIDING].unit == MEASURE_SHARE
                        : measure >= FIRST_EVENT && measure < FIRST_MEAN,
        .is_duration = measure < FIRST_EVENT || measure == FIRST_DECIDING + MEASURE_DURATION,
        .x = &axes[x],
        .lines = &axes[lines],
        .points = report_alloc(report, report->cell_count, sizeof *sweep->points),
    };
    for (size_t i = 0; i < report->cell_count; i++) {
        const struct report_cell *cell = &report->cells[i];
        sweep->points[i] = (struct sweep_point){
            .cell = cell,
            .panel = find_panel(report, axes, sweep, firsts, cell),
            .line = find_level(sweep->lines, value_of(report, cell, lines)),
            .x = sweep->x->levels[find_level(sweep->x, value_of(report, cell, x))].position,
            .y = interval_of(&cell->summary, measure),
        };
    }
    qsort(sweep->points, report->cell_count, sizeof *sweep->points, compare_points);
    return sweep;
}

static bool has_values(const struct report *report, int measure)
{
    bool any = false;
    for (size_t i = 0; i < report->cell_count; i++) {
        any |= isfinite(interval_of(&report->cells[i].summary, measure).value) != 0;
    }
    return any;
}

char *sweep_lay_out(struct report *report, const struct sweep_request *request)
{
    bool asked = request->measure != NULL || request->against != NULL || request->lines != NULL;
    struct sweep_axis *axes = report_alloc(report, report->factor_count + 1, sizeof *axes);
    for (size_t a = 0; a <= report->factor_count; a++) {
        axes[a] = collect_levels(report, a);
    }
    if (report->factor_count == 0 || report->cell_count == 1 || !is_grid(report, axes)) {
        return asked ? xstrdup("--plot, --against and --lines need a campaign whose factors form "
                               "a grid")
                     : NULL;
    }
    char *why = NULL;
    size_t x = NO_AXIS, lines = NO_AXIS;
    int measure = request->measure != NULL ? find_measure(report, request->measure, &why)
                                           : default_measure(report);
    if (measure < 0 || (why = find_axis(report, axes, "--against", request->against, &x)) != NULL ||
        (why = find_axis(report, axes, "--lines", request->lines, &lines)) != NULL) {
        return why;
    }
    if (!has_values(report, measure)) {
        return asked ? xasprintf("--plot: no cell has a value of %s", column_of(report, measure))
                     : NULL;
    }
    x = x != NO_AXIS ? x : default_x(report, axes, lines);
    if (x == NO_AXIS) {
        return asked ? xstrdup("--against: must be given, because no numeric factor is left for "
                               "the horizontal axis")
                     : NULL;
    }
    if (x == lines) {
        return xstrdup("--lines: must be another factor than that of --against");
    }
    lines = lines != NO_AXIS ? lines : default_lines(report, axes, x);
    report->sweep = make_sweep(report, axes, x, lines, measure);
    return NULL;
}
