/* See figures.h. */
#include "sim/cmd/tune/figures.h"

#include "analysis/tradeoff/tradeoff.h"
#include "core/util/owned.h"

#include <math.h>

#define CHART_ROWS 4u
#define Z          1.96 /* standard errors on each side of a 95 % confidence interval */

const char *tune_objective_name(const struct tune *tune)
{
    double q = tune->quantile;
    return q > 0.95 ? "99th percentile" : q > 0.5 ? "90th percentile" : q > 0 ? "median" : "mean";
}

void tune_append_settings(struct cau_text *text, const struct tune *tune, uint32_t index, int most)
{
    size_t start = text->size;
    for (uint32_t k = 0; k < tune->space->count; k++) {
        const struct tune_knob *knob = &tune->space->knobs[k];
        double value = tune->trials[index].candidate.values[k];
        char buf[CAU_UNIT_MAX];
        if (!isnan(value)) {
            CAU_OWNED char *shown = sim_over_redact(knob->option, tune_knob_text(knob, value, buf));
            cau_text_printf(text, "%s%s=%.*s%s", text->size > start ? " " : "", knob->option->name,
                            most, shown, strlen(shown) > (size_t)most ? "..." : "");
        }
    }
    if (tune_candidate_holds_max_lost(tune->space, &tune->trials[index].candidate)) {
        cau_text_printf(text, " max_lost_nodes=%u",
                        tune->space->base->options.policy.max_lost_nodes);
    }
}

bool tune_shows(const struct tune *tune, enum measure measure)
{
    return measure != MEASURE_HARMED &&
           (measure != MEASURE_OVERRUN || tune->space->base->options.window_count > 0);
}

double tune_figure_of(const struct tune *tune, enum measure measure, uint32_t index)
{
    struct tune_sample sample = tune->trials[index].samples[TUNE_TEST];
    if (measure == MEASURE_HARMED) {
        return tune->trials[index].harm.overall;
    }
    if (measure == MEASURE_DURATION) {
        return tune_duration(sample, tune->quantile).value * RESULT_MINUTE;
    }
    return tune_shows(tune, measure) ? tune_mean(&(struct tune_limit){.measure = measure}, sample)
                                     : NAN;
}

double tune_error_of(const struct tune *tune, const struct tune_limit *limit)
{
    const uint32_t offered[] = {0, tune->best, tune->safer};
    double error = 0;
    for (size_t i = 0; limit->measure != MEASURE_DURATION && i < ARRAY_SIZE(offered); i++) {
        const struct tune_trial *trial = &tune->trials[offered[i]];
        struct stats_interval mean =
            tune_excess(limit, trial->samples[TUNE_TEST], trial->samples[TUNE_TEST], 0);
        error = fmax(error, limit->measure == MEASURE_HARMED ? trial->harm.overall_error
                                                             : (mean.high - mean.low) / 2 / Z);
    }
    return error;
}

const char *tune_format_figure(const struct tune *tune, enum measure measure, uint32_t index,
                               char buf[MEASURE_TEXT_MAX])
{
    return measure_format_estimate(measure, tune_figure_of(tune, measure, index),
                                   tune_error_of(tune, &(struct tune_limit){.measure = measure}),
                                   buf);
}

/* Adds the held-out runs of these trials to the sums of their rows. */
static void sum_runs(const struct choice *choice, const struct tune *tune, const uint32_t *trials)
{
    struct choice_run by_row[CHART_ROWS];
    for (uint32_t run = 0; run < tune->test_runs; run++) {
        for (size_t i = 0; i < choice->count; i++) {
            const struct result *result = tune_row(tune->trials[trials[i]].samples[TUNE_TEST], run);
            for (enum measure measure = 0; measure < MEASURES; measure++) {
                by_row[i].values[measure] = (float)measure_of(measure, result);
            }
            choice_sums_add(choice->rows[i]->sums, 0, by_row);
        }
    }
}

static void set_figures(struct choice_row *row, const struct tune *tune, uint32_t index)
{
    choice_average(row);
    row->means[MEASURE_HARMED] = tune_figure_of(tune, MEASURE_HARMED, index);
    for (enum measure i = 0; i < MEASURES; i++) {
        row->figures[i] = tune_figure_of(tune, i, index);
        row->errors[i] = tune_error_of(tune, &(struct tune_limit){.measure = i});
    }
}

void tune_output_tradeoff(struct output *out, const struct tune *tune, const char *dir)
{
    const uint32_t trials[CHART_ROWS] = {0, tune->best, tune->safer, tune->fastest_rejected};
    CAU_TEXT(best);
    CAU_TEXT(safer);
    tune_append_settings(&best, tune, tune->best, TUNE_VALUE_SHOWN);
    cau_text_say(&safer, "safer: ");
    tune_append_settings(&safer, tune, tune->safer, TUNE_VALUE_SHOWN);
    const char *const names[CHART_ROWS] = {"no change", best.data, safer.data,
                                           "fastest rejected policy"};
    const struct stats_strata plain = {.weights = {1}, .sizes = {tune->test_runs}};
    struct choice_row rows[CHART_ROWS], *shown[CHART_ROWS];
    uint32_t shown_trials[CHART_ROWS];
    struct choice choice = {.rows = shown, .objective = tune_objective_name(tune)};
    for (uint32_t i = 0; i < CHART_ROWS; i++) {
        if (i == 0 || trials[i] != 0) {
            rows[i] = (struct choice_row){.name = names[i],
                                          .sums = choice_sums_new(choice.count),
                                          .runs = tune->test_runs,
                                          .strata = &plain,
                                          .has_exact_harm = true,
                                          .preferred = i == 0,
                                          .beaten_in = CHOICE_CRITERIA};
            rows[i].best = &rows[tune->best != 0 ? 1 : tune->safer != 0 ? 2 : 0];
            shown_trials[choice.count] = trials[i];
            shown[choice.count++] = &rows[i];
        }
    }
    sum_runs(&choice, tune, shown_trials);
    for (size_t i = 0; i < choice.count; i++) {
        set_figures(shown[i], tune, shown_trials[i]);
        choice_show_columns(&choice, shown[i]);
    }
    if (choice.count > 1) {
        tradeoff_output(out, &choice, NULL, dir, "tune");
    }
    for (size_t i = 0; i < choice.count; i++) {
        free(shown[i]->sums);
    }
}
