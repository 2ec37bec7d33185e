/* See contrast.h. */
#include "sim/cmd/vary/contrast.h"

#include "core/util/owned.h"
#include "sim/cmd/forecast/worst.h"

#include <ctype.h>
#include <inttypes.h>

void vary_keep_worst_cases(struct vary_table *table, uint32_t row, const struct verify_cases *cases)
{
    CAU_TEXT(text);
    forecast_append_singles(&text, table->rows[row].scenario, cases);
    table->worst_cases[row] = text.size > 0 ? xstrndup(text.data, text.size - 1) : nullptr;
}

static void prepare_rows(struct vary_table *table)
{
    uint32_t count = table->vary->row_count;
    table->rule =
        (struct choice){.rows = table->choice_rows, .count = count, .only_compares = true};
    table->names = vary_list_labels(table);
    for (uint32_t i = count; i-- > 0;) { /* without a current row, the first file is the subject */
        table->choice = table->given_choice = table->rows[i].row.preferred ? i : table->choice;
    }
    table->question->baseline = table->choice;
    for (uint32_t i = 0; i < count; i++) {
        struct choice_row *row = table->choice_rows[i] = &table->rows[i].row;
        row->name = table->names.list[i];
        row->best = &table->rows[table->choice].row;
        row->beaten_in = CHOICE_CRITERIA;
        choice_show_columns(&table->rule, row);
    }
}

/* The difference must be a quarter or more. A larger cluster has more faults, so their share must
 * be lower too. */
static bool has_fewer_faults(const struct choice_row *row, const struct choice_row *than,
                             enum choice_fault_harm harm)
{
    uint64_t own = row->worst.by_harm[harm], other = than->worst.by_harm[harm];
    return 4 * own <= 3 * other && own * than->worst.faults < other * row->worst.faults;
}

static void append_faults(struct cau_text *text, const struct choice_row *row,
                          enum choice_fault_harm harm)
{
    cau_text_printf(text, "%" PRIu32 " of %" PRIu32, row->worst.by_harm[harm], row->worst.faults);
}

/* Only outages that end have a length. */
static bool has_shorter_outage(const struct choice_row *row, const struct choice_row *than)
{
    const struct choice_worst *own = &row->worst, *other = &than->worst;
    return own->known &&
           own->by_harm[CHOICE_ENDS_SERVICE] + other->by_harm[CHOICE_ENDS_SERVICE] == 0 &&
           measure_matters(MEASURE_DOWNTIME, other->downtime - own->downtime, own->downtime);
}

/* The other figures of `verify` are means over faults that are not equally likely. A row that is
 * aborted more often does less work, so that it has less downtime is no gain. */
static bool is_better(const struct vary_table *table, const struct choice_row *row,
                      const struct choice_row *than, enum measure measure)
{
    return (vary_table_is_sampled(table) || choice_needs_no_sample(measure)) &&
           (choice_is_harm(measure) ||
            !choice_is_worse(&table->rule, row, than, MEASURE_ABORTED)) &&
           choice_beats(&table->rule, row, than, measure, false);
}

/* These three compare the best and the worst row. They return false if those do not clearly differ.
 */
static bool compare_figures(struct cau_text *text, const struct vary_table *table,
                            enum measure measure)
{
    const struct choice_row *best = table->rule.rows[0], *worst = best;
    for (size_t i = 1; i < table->rule.count; i++) {
        const struct choice_row *row = table->rule.rows[i];
        best = row->means[measure] < best->means[measure] ? row : best;
        worst = row->means[measure] > worst->means[measure] ? row : worst;
    }
    if (!is_better(table, best, worst, measure)) {
        return false;
    }
    cau_text_printf(text, "With %s, %s than with %s", best->name, measures[measure].better,
                    worst->name);
    choice_append_figures(text, &table->rule, best, worst, measure);
    return true;
}

static bool compare_faults(struct cau_text *text, const struct vary_table *table,
                           enum choice_fault_harm harm)
{
    const struct choice_row *best = table->rule.rows[0], *worst = best;
    for (size_t i = 1; i < table->rule.count; i++) {
        const struct choice_row *row = table->rule.rows[i];
        best = has_fewer_faults(row, best, harm) ? row : best;
        worst = has_fewer_faults(worst, row, harm) ? row : worst;
    }
    if (best == worst) {
        return false;
    }
    cau_text_printf(text, "With %s, fewer single faults %s than with %s (", best->name,
                    choice_fault_harms[harm].phrase, worst->name);
    append_faults(text, best, harm);
    cau_text_say(text, " against ");
    append_faults(text, worst, harm);
    cau_text_say(text, ")");
    return true;
}

static bool compare_outages(struct cau_text *text, const struct vary_table *table)
{
    const struct choice_row *best = table->rule.rows[0], *worst = best;
    char one[MEASURE_TEXT_MAX], other[MEASURE_TEXT_MAX];
    for (size_t i = 1; i < table->rule.count; i++) {
        const struct choice_row *row = table->rule.rows[i];
        best = row->worst.downtime < best->worst.downtime ? row : best;
        worst = row->worst.downtime > worst->worst.downtime ? row : worst;
    }
    if (!has_shorter_outage(best, worst)) {
        return false;
    }
    cau_text_printf(text, "With %s, the longest outage is shorter than with %s (%s against %s)",
                    best->name, worst->name,
                    measure_format(MEASURE_DOWNTIME, best->worst.downtime, one),
                    measure_format(MEASURE_DOWNTIME, worst->worst.downtime, other));
    return true;
}

/* Lost writes and outages come first, then the faults that can cause them, and then the rest. */
static char *format_lead(const struct vary_table *table)
{
    CAU_TEXT(text);
    bool found = false;
    for (enum measure measure = 0; !found && measure <= MEASURE_SERVICE_LOST; measure++) {
        found = compare_figures(&text, table, measure);
    }
    for (enum choice_fault_harm harm = 0; !found && harm < CHOICE_FAULT_HARMS; harm++) {
        found = compare_faults(&text, table, harm);
    }
    found = found || compare_outages(&text, table);
    for (enum measure measure = MEASURE_SERVICE_LOST + 1; !found && measure < MEASURES; measure++) {
        found = compare_figures(&text, table, measure);
    }
    return xasprintf("%s.", found ? text.data
                                  : "These simulations show no clear difference between the rows");
}

/* Appends a line with each measure in which the row is clearly better than the baseline, or with
 * `is_cost` clearly worse. */
static void append_differences(struct cau_text *text, const struct vary_table *table,
                               const struct choice_row *row, bool is_cost)
{
    const struct choice_row *better = is_cost ? row->best : row, *worse = is_cost ? row : row->best;
    char own[MEASURE_TEXT_MAX], other[MEASURE_TEXT_MAX];
    CAU_TEXT(list);
    for (enum choice_fault_harm harm = 0; harm < CHOICE_FAULT_HARMS; harm++) {
        if (has_fewer_faults(better, worse, harm)) {
            cau_text_item(&list, "; ", "faults that %s ", choice_fault_harms[harm].phrase);
            append_faults(&list, row, harm);
            cau_text_say(&list, " instead of ");
            append_faults(&list, row->best, harm);
        }
    }
    if (has_shorter_outage(better, worse)) {
        cau_text_item(&list, "; ", "longest outage %s instead of %s",
                      measure_format(MEASURE_DOWNTIME, row->worst.downtime, own),
                      measure_format(MEASURE_DOWNTIME, row->best->worst.downtime, other));
    }
    for (enum measure measure = 0; measure < MEASURES; measure++) {
        if (is_better(table, better, worse, measure)) {
            bool by_means = choice_quotes_means(better, worse, measure);
            CAU_OWNED char *title =
                by_means ? xstrdup("mean duration") : vary_format_title(table, measure);
            const double *of_row = by_means ? row->means : row->figures;
            const double *of_baseline = by_means ? row->best->means : row->best->figures;
            cau_text_item(&list, "; ", "%c%s %s instead of %s", tolower((unsigned char)*title),
                          title + 1, choice_format(&table->rule, measure, of_row[measure], own),
                          choice_format(&table->rule, measure, of_baseline[measure], other));
        }
    }
    cau_text_printf(text, list.size > 0 ? "%s: %s\n" : "", row->name, list.data);
}

static void add_differences(struct output *out, const struct vary_table *table, bool is_cost)
{
    CAU_TEXT(text);
    for (size_t i = 0; i < table->rule.count; i++) {
        const struct choice_row *row = table->rule.rows[i];
        if (row != row->best) {
            append_differences(&text, table, row, is_cost);
        }
    }
    output_field(out, is_cost ? "Costs" : "Gains", "%s",
                 text.size > 0 ? text.data : "none that these simulations show");
}

struct output *vary_output_contrast(struct vary_table *table)
{
    prepare_rows(table);
    table->lead = format_lead(table);
    struct output *out = vary_table_begin(table);
    output_record(out, &table->fields);
    if (vary_table_is_sampled(table)) {
        output_field(out, "Baseline", "%s", table->rule.rows[0]->best->name);
        add_differences(out, table, false);
        add_differences(out, table, true);
    }
    for (uint32_t i = 0; i < table->rule.count; i++) {
        STRV cases = {0};
        strv_split(&cases, table->worst_cases[i] != nullptr ? table->worst_cases[i] : "", "\n");
        for (uint32_t k = 0; k < cases.count; k++) {
            output_field(out, "Worst case", "%s: %s", table->rule.rows[i]->name, cases.list[k]);
        }
    }
    return out;
}

void vary_add_design_notes(struct output *out, const struct vary_table *table)
{
    const struct scenario *scenario = table->question->scenario;
    bool has_null = false, has_failures = false;
    for (uint32_t i = 0; i < table->vary->row_count; i++) {
        has_failures |= sim_has_failures(table->rows[i].scenario);
    }
    for (uint32_t i = 0; i < table->vary->axis_count; i++) {
        has_null |= strv_contains(&table->vary->shown[i], "null");
    }
    output_field(out, "Note",
                 "Caucus recommends no design. It knows neither their prices nor their speed under "
                 "load, which synchronous replication lowers.");
    if (has_null) {
        output_field(out, "Note",
                     "null gives a key its default, such as a third site for the witness.");
    }
    if (!has_failures) {
        output_field(
            out, "Note",
            "Nothing fails in the random runs; --assume typical adds example failure rates.");
    } else if (table->question->over.assume != nullptr && scenario->site_count > 1) {
        output_field(out, "Note",
                     "The assumed rates include no loss of a whole site; the single faults do.");
    }
}
