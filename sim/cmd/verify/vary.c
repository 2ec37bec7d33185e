/* `caucus verify --vary`: the search for each value, and one row for the worst that it finds. */
#include "sim/cmd/answer.h"
#include "sim/cmd/forecast/answer.h"
#include "sim/cmd/vary/contrast.h"
#include "sim/cmd/verify/answer.h"
#include "sim/study/assess/harm.h"
#include "sim/study/meter/measure.h"

#include <math.h>

static double time_without_spare_copy(const struct verify_space *space)
{
    const struct sim_run_options options = {.scenario = &space->base.scenario,
                                            .engine = ENGINE_HEAP,
                                            .seed = space->judge.seed,
                                            .quiet = true};
    CAU_OWNED char *why = NULL;
    SIM_MEASUREMENT run;
    return sim_measure_run(&run, options, &why) ? measure_of(MEASURE_NO_SPARE_COPY, &run.result)
                                                : NAN;
}

/* Weights the kinds of bad update by their rates, as a forecast does. */
static void set_harm(struct choice_row *row, const struct sim_estimate_options *options)
{
    double rate = scenario_bad_rate(options->scenario);
    if (rate > 0) {
        const struct sim_harm harm = sim_harm_measure(options);
        row->figures[MEASURE_HARMED] = harm.overall;
        row->means[MEASURE_HARMED] = rate * harm.overall;
        row->errors[MEASURE_HARMED] = harm.overall_error;
    }
}

/* A measure that is not set here stays unknown. */
static void set_figures(struct sim_variant *row, const struct verify_costs *costs,
                        const struct verify_space *space)
{
    const struct verify_measures *planned = &space->judge.planned;
    double *figures = row->row.figures;
    double lost = 0, unpatched = 0, aborted = 0;
    sim_nsec longest = 0;
    row->worst = CAU_NO_NODE;
    row->row.worst = sim_worst_of(costs);
    for (uint32_t i = 0; i < costs->count; i++) {
        const struct verify_fault_cost *cost = &costs->list[i];
        lost += cost->lost;
        unpatched += cost->unpatched;
        aborted += cost->tried > 0 ? (double)cost->aborted / cost->tried : 0;
        if (cost->down > longest) {
            longest = cost->down;
            row->worst = cost->service;
        }
    }
    for (size_t i = 0; i < CHOICE_CRITERIA; i++) {
        figures[i] = NAN;
    }
    figures[MEASURE_QUORUM_LOST] =
        (double)row->row.worst.by_harm[CHOICE_LOSES_QUORUM] / costs->count;
    figures[MEASURE_SERVICE_LOST] =
        (double)row->row.worst.by_harm[CHOICE_ENDS_SERVICE] / costs->count;
    figures[MEASURE_NODES_LOST] = lost / costs->count;
    figures[MEASURE_UNPATCHED] = unpatched / costs->count;
    figures[MEASURE_ABORTED] = aborted / costs->count;
    figures[MEASURE_DOWNTIME] = (double)longest / 1e6;
    figures[MEASURE_NO_SPARE_COPY] = time_without_spare_copy(space);
    figures[MEASURE_DURATION] = planned->aborted ? INFINITY : (double)planned->length / 1e6;
    memcpy(row->row.means, figures, sizeof row->row.means);
}

static int search_row(struct vary_table *table, uint32_t index, struct verify_search search,
                      const struct verify_space_options *options,
                      struct sim_estimate_options sample, uint32_t *ret_faults)
{
    struct sim_variant *row = &table->rows[index];
    struct verify_worst worst = {0};
    struct verify_costs costs;
    char *why = NULL;
    search.report = verify_costs_add;
    search.ctx = &costs;
    search.requirements = row->required.worst;
    int code = verify_open(&worst.timings, row->scenario, options, &search);
    if (code != 0) {
        return code;
    }
    verify_costs_init(&costs, &worst.timings.search.space->catalog);
    code = verify_search_with_progress(&worst.timings);
    if (code == 0 && verify_worst_conclude(&worst, sample.subject, &why) != 0) {
        code = cau_say_why("verify", why, CAU_EXIT_INTERNAL);
    }
    if (code == 0 && worst.defect) {
        STRV labels = vary_list_labels(table);
        cau_say("verify", "a bug in Caucus was found; to see it, verify %s alone",
                labels.list[index]);
        code = CAU_EXIT_INTERNAL;
    }
    sample = sim_variant_options(row, sample);
    sample.engine = table->engines[index];
    if (code == 0) {
        sim_assess_findings(&row->assessment, &sample, &worst);
        code = required_sample(&row->assessment, &row->estimate, sample, "verify");
    }
    set_figures(row, &costs, worst.timings.search.space);
    set_harm(&row->row, &sample);
    vary_keep_worst_cases(table, index, &worst.cases);
    *ret_faults = costs.count;
    free(costs.list);
    verify_worst_done(&worst);
    return code;
}

int verify_compare_values(struct vary_table *table, const struct verify_search *search,
                          const struct verify_space_options *options,
                          struct sim_estimate_options sample)
{
    uint32_t faults = 0;
    CAU_TEXT(note);
    int code = vary_table_init(table, &sample.engine, &note);
    for (uint32_t i = 0; code == 0 && i < table->vary->row_count; i++) {
        code = search_row(table, i, *search, options, sample, &faults);
    }
    if (code != 0) {
        return code;
    }
    OUTPUT *out = vary_output_contrast(table);
    CAU_TEXT(text);
    struct json_writer json = {.out = &text};
    answer_begin_json(&json, table->question, NULL);
    json_put_uint(&json, "Faults", faults);
    output_field(out, "Based on", VARY_FAULTS_NOTE " Other times are for a fault-free run.%s",
                 search->faults > 1 ? " Combinations of faults count only for the requirements."
                                    : "");
    output_field(
        out, "Note",
        "The faults are not equally likely, so this is no advice. `caucus forecast --vary` "
        "weighs them by their rates.");
    forecast_output_assumptions(out, sample.scenario);
    output_field(out, "Note", "%s", sample.engine == ENGINE_HEAP ? note.data : VERIFY_LINKS_NOTE);
    return vary_table_answer(table, out, &json);
}
