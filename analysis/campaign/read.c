/* Reads a campaign's results, cell by cell. Whole rows are kept only of the first policy, until its
 * point is over. */
#include "analysis/campaign/report.h"

#include "analysis/markup.h"
#include "core/util/csv.h"
#include "core/util/json.h"
#include "core/util/strv.h"

#include <errno.h>
#include <math.h>
#include <unistd.h>

#define FIRST_LOOK 64u /* runs */

void *report_alloc(const struct report *report, size_t count, size_t size)
{
    return run_memory_get(report->memory, count * size);
}

/* The quantiles of a cell after 64, 128, ... runs and after all. NaN: nothing to draw. */
static void add_convergence(struct report *report, FILE *csv, const struct result_cell *cell)
{
    size_t plain = cell->count - cell->added;
    for (size_t n = FIRST_LOOK; n < 2 * plain || n == FIRST_LOOK; n *= 2) {
        struct stats_interval lengths[SUMMARY_QUANTILES];
        size_t runs = n < plain ? n : plain;
        summary_lengths(cell, runs, lengths);
        fprintf(csv, "%zu,", report->cell_count);
        cau_csv_print(csv, cell->policy);
        fprintf(csv, ",%zu", runs);
        report_print_interval(csv, &lengths[SUMMARY_P50], "NaN");
        report_print_interval(csv, &lengths[SUMMARY_P90], "NaN");
        fputc('\n', csv);
        report->converges |= n > FIRST_LOOK && isfinite(lengths[SUMMARY_P90].value);
    }
}

/* Returns whether a cell is at the point of the one before it. Sampled points can have the same
 * values, but no point has a policy twice. */
static bool continues_point(const struct report *report, const struct report_cell *cell)
{
    for (size_t f = 0; f < report->factor_count; f++) {
        if (!streq(cell->values[f], cell[-1].values[f])) {
            return false;
        }
    }
    for (const struct report_cell *next = cell;
         next > report->cells && next[-1].point == cell[-1].point; next--) {
        if (next[-1].policy_index == cell->policy_index) {
            return false;
        }
    }
    return true;
}

/* Numbers policies and points as they come. */
static void number_cell(struct report *report, struct report_cell *cell)
{
    const struct report_cell *same = report->cells;
    while (strcmp(same->policy, cell->policy) != 0) {
        same++;
    }
    cell->policy_index = same == cell ? report->policy_count++ : same->policy_index;
    cell->point = cell == report->cells ? 0 : cell[-1].point + !continues_point(report, cell);
}

static int read_cells(struct report *report, struct results *results, char **reterr_why)
{
    struct result_cell next = {0}, baseline = {0};
    int rc;
    size_t size = 0;
    FILE *csv = xcheck(open_memstream(&report->convergence, &size));
    fputs("index,policy,runs,p50_min,p50_low,p50_high,p90_min,p90_low,p90_high\n", csv);
    while ((rc = results_next(results, &next, reterr_why)) == 0) {
        report->cells = array_grow(report->cells, report->cell_count, sizeof *report->cells);
        struct report_cell *cell = &report->cells[report->cell_count];
        *cell = (struct report_cell){.policy = next.policy, .values = next.values};
        number_cell(report, cell);
        summary_make(&next, &cell->summary);
        report_measure(report, cell, &next);
        if (cell->point == 0) {
            add_convergence(report, csv, &next);
        }
        report->has_gaps |= next.cell != report->cell_count;
        if (cell == report->cells || cell->point != cell[-1].point) {
            struct result_cell spare = baseline;
            baseline = next;
            next = spare;
        } else {
            comparison_make(&next, &baseline, &cell->comparison);
            cell->baseline = baseline.policy;
        }
        report->cell_count++;
    }
    free(next.rows);
    free(baseline.rows);
    markup_close(csv);
    if (rc > 0 && report->cell_count == 0) {
        *reterr_why = xasprintf("%s/results.csv: contains no runs", report->dir);
        return -EINVAL;
    }
    return rc > 0 ? 0 : rc;
}

/* The plan's name, and which factors are options. Outside a grid no two values of an option meet
 * the same conditions, so there all factors count as conditions. */
static void read_plan(struct report *report)
{
    CAU_OWNED char *text = run_read_file(report->dir, "plan.json", NULL);
    JSON_OWNED *plan = cJSON_Parse(text);
    const char *slash = strrchr(report->dir, '/');
    const char *folder = slash != NULL && slash[1] != '\0' ? slash + 1 : report->dir;
    bool grid = strcmp(json_get_string(json_get(plan, "design"), "kind", "grid"), "grid") == 0;
    report->name = run_memory_text(report->memory, json_get_string(plan, "name", folder));
    report->is_option = report_alloc(report, report->factor_count, sizeof *report->is_option);
    for (size_t f = 0; grid && f < report->factor_count; f++) {
        const cJSON *factor = cJSON_GetArrayItem(json_get(plan, "factors"), (int)f);
        const char *path = json_get_string(factor, "path", "");
        report->is_option[f] = campaign_is_option(path);
    }
}

/* Reads the runs in `report->dir`. */
static int read_results(struct report *report, char **reterr_why)
{
    struct results results;
    int rc = results_open(&results, report->dir, report->memory, reterr_why);
    if (rc == 0) {
        report->factors = results.factors;
        report->weighted = results.weighted;
        report->factor_count = results.factor_count;
        rc = read_cells(report, &results, reterr_why);
    }
    results_close(&results);
    return rc;
}

/* Repeats the choice with the results that `caucus campaign` has made at other rates. */
static int read_strength(struct report *report, char **reterr_why)
{
    for (size_t i = 0; i < SIM_RATE_SCALES; i++) {
        CAU_OWNED char *dir = xasprintf("%s/%s", report->dir, sim_rate_scales[i].folder);
        CAU_OWNED char *path = xasprintf("%s/results.csv", dir);
        if (access(path, F_OK) != 0) {
            return 0;
        }
        CAU_AT_END(report_done)
        struct report scaled = {.memory = run_memory_new(), .dir = dir, .risk = report->risk};
        int rc = read_results(&scaled, reterr_why);
        if (rc != 0) {
            return rc;
        }
        if (scaled.cell_count != report->cell_count ||
            scaled.factor_count != report->factor_count ||
            !report_choose_again(&scaled, report, &report->strengths[i])) {
            *reterr_why = xasprintf("%s: is not of this campaign; remove it", path);
            return -EINVAL;
        }
    }
    report->has_strength = true;
    return 0;
}

int report_read(struct report *report, const char *dir, enum summary_event risk, char **reterr_why)
{
    *report = (struct report){.memory = run_memory_new(), .dir = dir, .risk = risk};
    int rc = read_results(report, reterr_why);
    if (rc != 0) {
        return rc;
    }
    if (risk == SUMMARY_WRITES_LOST && report->without_writes) {
        *reterr_why = xasprintf(
            "%s: an earlier version did not count lost writes; repeat the campaign's command", dir);
        return -EINVAL;
    }
    read_plan(report);
    report_check_plan(report);
    report_choose(report);
    report_find_effects(report);
    bool has_choice = report->candidate_count > 1 && !report->by_case;
    return has_choice ? read_strength(report, reterr_why) : 0;
}

void report_done(struct report *report)
{
    free(report->cells);
    free(report->convergence);
    run_memory_free(report->memory);
}
