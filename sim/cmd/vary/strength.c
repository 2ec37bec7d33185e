/* See strength.h. */
#include "sim/cmd/vary/strength.h"

#include "core/util/owned.h"

#include <sys/param.h>

#define FEWEST_RUNS 125u

/* At lower rates, most runs of the table can be used again. For that they keep their bad updates,
 * which get a lower weight instead. That needs enough runs without one. */
static void scale_rates(struct sim_variant *variant, const struct scenario *original, double factor)
{
    scenario_scale_rates(variant->scenario, factor);
    if (factor < 1 && scenario_bad_rate(original) < MEASURE_MOSTLY) {
        memcpy(variant->scenario->bad_updates.rates, original->bad_updates.rates,
               sizeof original->bad_updates.rates);
        variant->at_higher_rates = original;
        variant->bad_weight = factor;
    }
}

/* Repeats the choice at other rates. Rows that the requirements have ruled out stay so. */
static int choose_at(const struct vary_table *table, struct sim_estimate_options options,
                     double factor, struct choice_strength *ret)
{
    uint32_t count = table->vary->row_count;
    CAU_OWNED struct sim_variant *variants = xcalloc(count, sizeof *variants);
    struct choice_row *rows[VARY_ROWS_MAX];
    struct choice choice = {.rows = rows, .count = count, .option_count = table->rule.option_count};
    int code = 0;
    if (factor > 1) { /* an eighth of the runs still has more failures than the table's */
        options.runs = MAX(options.runs / 8, MIN(options.runs, FEWEST_RUNS));
    }
    for (uint32_t i = 0; i < count && code == 0; i++) {
        code = vary_scenario(table->vary, i, table->question, &variants[i].scenario);
        if (code == 0) {
            scale_rates(&variants[i], table->rows[i].scenario, factor);
        }
    }
    char *why = NULL;
    if (code == 0 && sim_variants_run(variants, table->engines, count, options, &why) != 0) {
        code = cau_say_why(table->question->command, why, CAU_EXIT_INTERNAL);
    }
    for (uint32_t i = 0; i < count && code == 0; i++) {
        rows[i] = &variants[i].row;
        rows[i]->excluded = table->rows[i].row.excluded;
        rows[i]->dropped = table->rows[i].row.dropped;
        rows[i]->preferred = table->rows[i].row.preferred;
        rows[i]->settings = table->rows[i].row.settings;
        choice_show_columns(&choice, rows[i]);
    }
    if (code == 0) {
        choice_make(&choice);
        *ret = choice_strength_of(&choice, table->choice);
    }
    for (uint32_t i = 0; i < count; i++) {
        sim_variant_done(&variants[i]);
    }
    return code;
}

int vary_add_strength(struct output *out, struct vary_table *table,
                      struct sim_estimate_options options)
{
    CAU_TEXT(text);
    options.rare = 0;
    for (size_t i = 0; i < SIM_RATE_SCALES; i++) {
        int code = choose_at(table, options, sim_rate_scales[i].factor, &table->strengths[i]);
        if (code != 0) {
            return code;
        }
    }
    table->has_strength = true;
    choice_append_strength(&text, &table->rule, table->strengths);
    if (table->required->sampled_count > 0) {
        cau_text_say(&text, " The requirements were judged only at the assumed rates.");
    }
    output_field(out, "Strength", "%s", text.data);
    return 0;
}
