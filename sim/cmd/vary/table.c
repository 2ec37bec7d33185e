/* See table.h. */
#include "sim/cmd/vary/table.h"

#include "analysis/tradeoff/tradeoff.h"
#include "core/cli/options_notes.h"
#include "core/util/owned.h"
#include "scenarios/format/write.h"
#include "sim/cmd/answer.h"
#include "sim/cmd/inputs.h"
#include "sim/cmd/vary/examples.h"
#include "sim/cmd/vary/screen.h"

#include <ctype.h>
#include <inttypes.h>
#include <math.h>

#define SHORT_NAME  20u
#define TIE_COLUMNS 3u /* the first measures, which the table shows if none differs */

/* The engine must not decide between two rows, so they share it if they have the same parallelism
 * or a similar duration. Other rows keep the engine that their plan would use. */
static void share_engine(struct vary_table *table, enum engine_id engine)
{
    uint32_t count = table->vary->row_count, queue[VARY_ROWS_MAX], queued = 0;
    double lengths[VARY_ROWS_MAX];
    for (uint32_t i = 0; i < count; i++) {
        lengths[i] =
            sim_first_length(table->rows[i].scenario, table->question->seed, table->engines[i]);
        if (table->engines[i] == engine) {
            queue[queued++] = i;
        }
    }
    for (uint32_t next = 0; next < queued; next++) {
        uint32_t row = queue[next];
        uint32_t parallel = table->rows[row].scenario->options.policy.max_parallel_nodes;
        for (uint32_t i = 0; i < count; i++) {
            bool alike = table->rows[i].scenario->options.policy.max_parallel_nodes == parallel ||
                         fabs(lengths[i] - lengths[row]) <= 2 * SIM_ENGINE_TOLERANCE * lengths[i];
            if (alike && table->engines[i] != engine) {
                table->engines[i] = engine;
                queue[queued++] = i;
            }
        }
    }
}

static bool has_current_value(const struct vary_table *table, uint32_t row, uint32_t axis)
{
    const struct cau_options *own = &table->rows[row].scenario->options;
    const struct cau_options *current = &table->question->scenario->options;
    const struct cau_option *option = table->vary->axes[axis].option;
    return option == NULL ||
           (cau_option_equal(own, current, option) &&
            !(vary_needs_default(current, option) && own->max_failed_nodes_given));
}

static bool is_current_design(const struct vary_table *table, struct scenario design)
{
    design.draws_by_name = table->question->scenario->draws_by_name;
    CAU_OWNED char *own = scenario_write(&design),
                   *given = scenario_write(table->question->scenario);
    return table->vary->first_file != table->question->subject && streq(own, given);
}

/* Sets the command that repeats a run of the row. */
static void set_again(struct vary_table *table, uint32_t index)
{
    const struct question *question = table->question;
    struct sim_again *again = &table->rows[index].again;
    struct sim_over *over = table->overs[index] = xmalloc(sizeof *over);
    const char *file = vary_inputs(table->vary, index, question, over);
    *again = question_again(question);
    if (again->over != NULL) {
        again->over = over;
        again->scenario = streq(file, question->subject) ? again->scenario : file;
    } else if (vary_has_design(table->vary)) { /* --out saves what cannot be named */
        strv_addf(&table->files, "%s/" INPUTS_DESIGN_FILE, question->out, index + 1);
        again->scenario = table->files.list[index];
    } else {
        again->settings = over->settings;
        again->setting_count = over->count;
    }
}

static int init_row(struct vary_table *table, uint32_t index, enum engine_id *engine,
                    struct cau_text *notes)
{
    const struct vary *vary = table->vary;
    struct sim_variant *row = &table->rows[index];
    int code = vary_scenario(vary, index, table->question, &row->scenario);
    const struct question own = {.command = vary->command, .scenario = row->scenario};
    row->required = *table->required;
    row->required.sampled_count = row->required.worst_count = 0;
    if (code != 0 || (code = required_parse(&row->required, &own, REQUIRED_WORST_CASES)) != 0) {
        return code;
    }
    table->engines[index] = ENGINE_HEAP;
    question_choose_engine(table->question, row->scenario, &table->engines[index], notes);
    *engine = *engine == ENGINE_HEAP ? table->engines[index] : *engine;
    set_again(table, index);
    row->counts_lag = vary_has_design(vary);
    row->row.preferred = !vary_has_design(vary) || is_current_design(table, *row->scenario);
    row->row.settings = table->settings[index];
    for (uint32_t k = 0; k < vary->axis_count; k++) {
        table->settings[index][k] = vary_value(vary, index, k);
        row->row.preferred &= has_current_value(table, index, k);
    }
    if (vary_has_design(vary) && table->question->out != NULL) {
        CAU_OWNED char *written = scenario_write_for_study(row->scenario, true);
        strv_add(&table->question->designs, written);
    }
    return 0;
}

/* Each option can also stay as it is, so that the answer changes only what brings a gain. */
static void add_current_values(struct vary_table *table)
{
    struct vary *vary = table->vary;
    for (uint32_t k = 0; k < vary->axis_count; k++) {
        bool is_given = false;
        for (uint32_t i = 0; i < vary->combinations; i++) {
            is_given |= has_current_value(table, i, k);
        }
        if (!is_given) {
            vary_add_current(vary, k, table->question->scenario);
        }
        table->options[k] = vary->axes[k].name;
    }
}

#define WARNINGS_MAX 16

static bool has_warning(const struct scenario *scenario, const char *warning)
{
    const char *warnings[WARNINGS_MAX];
    size_t count =
        cau_options_warnings(&scenario->options, scenario->plugin_count, warnings, WARNINGS_MAX);
    while (count > 0 && !streq(warnings[count - 1], warning)) {
        count--;
    }
    return count > 0;
}

/* As cau_options_note_warnings, but omits a warning that some row does not deserve. */
static void note_warnings(const struct vary_table *table)
{
    const struct scenario *base = table->question->scenario;
    const char *warnings[WARNINGS_MAX];
    size_t count = cau_options_warnings(&base->options, base->plugin_count, warnings, WARNINGS_MAX);
    for (size_t i = 0; i < count; i++) {
        bool everywhere = true;
        for (uint32_t row = 0; row < table->vary->row_count; row++) {
            everywhere &= has_warning(table->rows[row].scenario, warnings[i]);
        }
        if (everywhere) {
            cau_say(table->vary->command, "note: %s", warnings[i]);
        }
    }
    if (cau_options_raise_max_lost(&base->options) &&
        !vary_has_option(table->vary, "max_failed_nodes")) {
        cau_say(table->vary->command, CAU_MAX_LOST_NOTE, base->options.policy.max_failed_nodes);
    }
}

/* The question's scenario gets the minimums too, for the rows that are made from it later. */
static void share_minimums(struct vary_table *table)
{
    struct scenario *base = table->question->scenario;
    uint32_t count = table->vary->row_count;
    for (uint32_t i = 0; vary_has_option(table->vary, "min_instances") && i < count; i++) {
        scenario_raise_measured_minimums(base, &table->rows[i].scenario->options);
        for (uint32_t k = 0; k < count; k++) {
            scenario_raise_measured_minimums(table->rows[k].scenario,
                                             &table->rows[i].scenario->options);
        }
    }
}

int vary_table_init(struct vary_table *table, enum engine_id *engine, struct cau_text *notes)
{
    struct vary *vary = table->vary;
    bool has_current =
        table->question->subject == vary->first_file; /* then the first row will do */
    int code = vary_expand(vary, table->question);
    for (uint32_t i = 0; code == 0 && i < vary->row_count; i++) {
        code = init_row(table, i, engine, notes);
        has_current |= table->rows[i].row.preferred;
        if (code == 0 && i + 1 == vary->combinations && table->advises) {
            add_current_values(table);
            vary_add_held(vary, table->question->scenario);
        } else if (code == 0 && i + 1 == vary->combinations && !has_current) {
            vary_add_unchanged(vary);
        }
    }
    if (code == 0) {
        share_minimums(table);
        note_warnings(table);
    }
    if (code == 0 && *engine != ENGINE_HEAP && table->question->engine_flag == NULL) {
        share_engine(table, *engine);
    }
    return code;
}

void vary_table_clear(struct vary_table *table)
{
    for (uint32_t i = 0; i < VARY_ROWS_MAX; i++) {
        sim_variant_done(&table->rows[i]);
        free(table->losses[i]);
        free(table->worst_cases[i]);
        if (table->overs[i] != NULL) {
            sim_over_done(table->overs[i]);
        }
        free(table->overs[i]);
    }
    strv_clear(&table->files);
    free(table->caveats);
    free(table->best_given);
    strv_clear(&table->names);
    strv_clear(&table->fields);
    free(table->lead);
}

bool vary_table_is_sampled(const struct vary_table *table)
{
    return table->rows[0].row.runs > 0;
}

/* ---- names ---- */

void vary_append_held(struct cau_text *text, const struct vary_table *table, uint32_t row,
                      const char *separator)
{
    if (vary_holds_max_lost(table->vary, row)) {
        cau_text_printf(text, "%smax_lost_nodes=%u", separator,
                        table->question->scenario->options.policy.max_lost_nodes);
    }
}

/* The table has the whole path, so the end of a long one will do elsewhere. */
static const char *shorten_name(const struct sim_axis *axis)
{
    const char *name = axis->name;
    while (strlen(name) > SHORT_NAME && strchr(name, '.') != NULL) {
        name = strchr(name, '.') + 1;
    }
    return name;
}

struct strv vary_list_labels(const struct vary_table *table)
{
    const struct vary *vary = table->vary;
    struct strv labels = {0};
    for (uint32_t row = 0; row < vary->row_count; row++) {
        CAU_TEXT(label);
        for (uint32_t i = 0; i < vary->axis_count; i++) {
            const struct sim_axis *axis = &vary->axes[i];
            cau_text_item(&label, ", ", "%s",
                          streq(axis->name, SIM_AXIS_FILES) ? "" : shorten_name(axis));
            cau_text_printf(&label, streq(axis->name, SIM_AXIS_FILES) ? "%s" : "=%s",
                            vary_value(vary, row, i));
        }
        vary_append_held(&label, table, row, ", ");
        strv_add(&labels, label.data);
    }
    return labels;
}

/* ---- the table ---- */

/* A large difference counts even if chance explains it, because too few runs do not make two
 * figures equal. */
bool vary_rows_differ(const struct choice *rule, size_t measure)
{
    struct choice_reason reasons[CHOICE_REASONS_MAX];
    bool differ = false;
    for (size_t i = choice_find_reasons(rule, reasons); i-- > 0;) {
        differ |= reasons[i].criterion == measure;
    }
    for (size_t i = 0; i < rule->count && !differ; i++) {
        const struct choice_row *row = rule->rows[i];
        for (size_t k = 0; k < rule->count; k++) {
            char one[MEASURE_TEXT_MAX], other[MEASURE_TEXT_MAX];
            double a = row->figures[measure], b = rule->rows[k]->figures[measure];
            differ |= rule->only_compares && measure <= MEASURE_SERVICE_LOST && a > 0 && b == 0;
            differ |= (!isfinite(a) || measure_matters((enum measure)measure, a - b, b)) &&
                      !streq(choice_format(rule, measure, a, one),
                             choice_format(rule, measure, b, other));
        }
        differ |= choice_is_worse(rule, row->best, row, measure);
    }
    return differ;
}

char *vary_format_title(const struct vary_table *table, size_t measure)
{
    bool plain = measure == MEASURE_DURATION && !vary_table_is_sampled(table);
    return xasprintf("%s %s", measures[measure].title[0],
                     plain ? "no fault" : measures[measure].title[1]);
}

/* Appends "nodes lost (0.07 to 0.08)" to a list. */
static void append_range(struct cau_text *text, const struct vary_table *table, size_t measure)
{
    char one[MEASURE_TEXT_MAX], other[MEASURE_TEXT_MAX];
    double least = NAN, most = NAN;
    for (uint32_t i = 0; i < table->vary->row_count; i++) {
        least = fmin(least, table->rows[i].row.figures[measure]);
        most = fmax(most, table->rows[i].row.figures[measure]);
    }
    bool inverted = measures[measure].inverted;
    const char *from = choice_format(&table->rule, measure, inverted ? most : least, one);
    const char *to = choice_format(&table->rule, measure, inverted ? least : most, other);
    CAU_OWNED char *title = vary_format_title(table, measure);
    cau_text_item(text, ", ", "%c%s (%s", tolower((unsigned char)*title), title + 1, from);
    cau_text_printf(text, streq(from, to) ? ")" : " to %s)", to);
}

/* A bar starts at 0 and is as long as its figure. */
static void add_figure(struct output *out, const struct vary_table *table, uint32_t row,
                       size_t measure)
{
    char buf[MEASURE_TEXT_MAX];
    double value = table->rows[row].row.figures[measure], most = 0;
    for (uint32_t i = 0; i < table->vary->row_count; i++) {
        double other = table->rows[i].row.figures[measure];
        most = isfinite(other) ? fmax(most, other) : most;
    }
    struct output_cell *cell =
        output_cell(out, "%s", choice_format(&table->rule, measure, value, buf));
    if (isfinite(value) && most > 0) {
        cell->bar = measures[measure].inverted ? 1 - value : value / most;
    }
}

/* A table without advice shows the worst cases too. That of `verify` shows little else. */
static bool shows_faults(const struct vary_table *table, enum choice_fault_harm harm)
{
    bool shows = !vary_table_is_sampled(table) && harm == CHOICE_LOSES_QUORUM;
    for (uint32_t i = 0; !table->advises && i < table->vary->row_count; i++) {
        shows |= table->rows[i].row.worst.by_harm[harm] > 0;
    }
    return shows;
}

static void add_worst_cells(struct output *out, const struct vary_table *table,
                            const struct choice_worst *worst)
{
    char buf[MEASURE_TEXT_MAX];
    for (enum choice_fault_harm harm = 0; harm < CHOICE_FAULT_HARMS; harm++) {
        if (shows_faults(table, harm)) {
            output_cell(out, worst->known ? "%" PRIu32 "/%" PRIu32 : "-", worst->by_harm[harm],
                        worst->faults);
        }
    }
    output_cell(out, "%s",
                worst->by_harm[CHOICE_ENDS_SERVICE] > 0
                    ? "endless"
                    : measure_format(MEASURE_DOWNTIME, worst->known ? worst->downtime : NAN, buf));
}

void vary_table_add(struct output *out, const struct vary_table *table, const size_t *shown,
                    size_t count, const bool *rows)
{
    const struct vary *vary = table->vary;
    CAU_TEXT(titles);
    for (uint32_t i = 0; i < vary->axis_count; i++) {
        cau_text_printf(&titles, "%s|", vary->axes[i].name);
    }
    for (enum choice_fault_harm harm = 0; harm < CHOICE_FAULT_HARMS; harm++) {
        cau_text_printf(&titles, shows_faults(table, harm) ? "#Faults that %s|" : "",
                        choice_fault_harms[harm].phrase);
    }
    cau_text_say(&titles, table->advises ? "" : "#Longest outage|");
    for (uint32_t i = 0; i < count; i++) {
        CAU_OWNED char *title = vary_format_title(table, shown[i]);
        cau_text_printf(&titles, "#%s|", title);
    }
    cau_text_say(&titles, table->required->count > 0 ? "Required" : "");
    output_table(out, "Comparison", titles.data);
    for (uint32_t row = 0; row < vary->row_count; row++) {
        if (rows != NULL && !rows[row]) {
            continue;
        }
        for (uint32_t i = 0; i < vary->axis_count; i++) {
            CAU_TEXT(held);
            vary_append_held(&held, table, row, ", ");
            output_cell(out, "%s%s", vary_value(vary, row, i),
                        table->rows[row].row.preferred && i == 0 ? " (current)" : held.data)
                ->chosen = table->advises && row == table->choice && i == 0;
        }
        if (!table->advises) {
            add_worst_cells(out, table, &table->rows[row].row.worst);
        }
        for (uint32_t i = 0; i < count; i++) {
            add_figure(out, table, row, shown[i]);
        }
        if (table->required->count > 0) {
            output_cell(out, "%s", sim_verdict_words[table->rows[row].assessment.verdict]);
        }
    }
}

size_t vary_table_columns(const struct vary_table *table, size_t columns[CHOICE_CRITERIA],
                          struct cau_text *equal)
{
    size_t count = choice_columns(&table->rule, columns), different = 0;
    if (!vary_table_is_sampled(table)) {
        for (size_t i = 0; i < count; i++) {
            size_t c = columns[i];
            columns[different] = c;
            different += c == MEASURE_DURATION ||
                         (choice_needs_no_sample(c) && vary_rows_differ(&table->rule, c));
        }
        return different;
    }
    bool any_differs = false;
    for (size_t i = 0; i < count; i++) {
        any_differs |= vary_rows_differ(&table->rule, columns[i]);
    }
    for (size_t i = 0; i < count; i++) {
        if (any_differs ? vary_rows_differ(&table->rule, columns[i])
                        : i < (table->advises ? TIE_COLUMNS : 1)) {
            columns[different++] = columns[i];
        } else {
            append_range(equal, table, columns[i]);
        }
    }
    return different;
}

void vary_add_equal(struct output *out, const struct vary_table *table, const char *equal)
{
    output_paragraph(out, "About equal in %sall rows: %s.",
                     table->advises ? "" : "the random runs of ", equal);
}

/* Adds a table of the measures that differ, and a sentence with the others. */
static void add_measures(struct output *out, const struct vary_table *table)
{
    size_t columns[CHOICE_CRITERIA];
    CAU_TEXT(equal);
    vary_table_add(out, table, columns, vary_table_columns(table, columns, &equal), NULL);
    if (equal.size > 0) {
        vary_add_equal(out, table, equal.data);
    }
}

void vary_table_add_stops(struct output *out, const struct vary_table *table)
{
    STRV labels = vary_list_labels(table);
    CAU_TEXT(text);
    for (uint32_t row = 0; row < labels.count; row++) {
        stops_append_row(&text, labels.list[row], &table->rows[row].row.stops);
    }
    output_field(out, "Stops", "%s", text.data);
}

struct sim_requirements vary_label_requirements(const struct vary_table *table, uint32_t row,
                                                struct strv *texts)
{
    struct sim_requirements labeled = *table->required;
    for (uint32_t i = 0; !table->advises && i < labeled.count; i++) {
        strv_addf(texts, "%s (%s)", labeled.texts[i], table->rows[row].row.name);
        labeled.texts[i] = texts->list[i];
    }
    return labeled;
}

struct output *vary_table_begin(struct vary_table *table)
{
    struct output *out = answer_begin(table->question);
    output_banner(out, OUTPUT_NEUTRAL, "%s", table->lead);
    for (uint32_t row = 0; row < table->vary->row_count; row++) {
        if (row == table->choice || !table->advises) {
            STRV texts = {0};
            const struct sim_requirements labeled = vary_label_requirements(table, row, &texts);
            required_output(out, &labeled, &table->rows[row].assessment);
        }
    }
    add_measures(out, table);
    return out;
}

static void add_chart(struct output *out, const struct vary_table *table)
{
    STRV labels = vary_list_labels(table);
    tradeoff_output(out, &table->rule, labels.list, table->question->out, table->question->command);
}

/* ---- JSON ---- */

void vary_put_options(struct json_writer *json, const char *key, const struct vary_table *table,
                      uint32_t index)
{
    json_begin_object(json, key);
    for (uint32_t i = 0; i < table->vary->axis_count; i++) {
        json_put_string(json, table->vary->axes[i].name, vary_value(table->vary, index, i));
    }
    json_end(json);
}

static void put_intervals(struct json_writer *json, const struct choice_row *row)
{
    json_begin_object(json, "Intervals");
    for (enum measure i = 0; i < MEASURES; i++) {
        struct stats_interval interval = choice_interval(row, i, SIM_CONFIDENCE);
        bool inverted = measures[i].inverted;
        if (!isnan(interval.value)) {
            json_begin_array(json, measures[i].key);
            json_put_raw(json, NULL, "%.6g", inverted ? 1 - interval.high : interval.low);
            json_put_raw(json, NULL, "%.6g", inverted ? 1 - interval.low : interval.high);
            json_end(json);
        }
    }
    json_end(json);
}

void vary_put_row(struct json_writer *json, const char *key, const struct vary_table *table,
                  uint32_t index)
{
    const struct sim_variant *row = &table->rows[index];
    CAU_TEXT(flags);
    json_begin_object(json, key);
    vary_put_options(json, "Options", table, index);
    vary_append_flags(&flags, table->vary, index, table->question);
    json_put_string(json, "Flags", flags.size > 0 ? flags.data : "");
    json_put_string(json, "RejectedByCheck", row->row.loss);
    measures_put_json(json, row->row.figures);
    double per_run = row->row.means[MEASURE_HARMED];
    json_put_raw(json, "NodesHarmedPerRun", isnan(per_run) ? "null" : "%.10g", per_run);
    put_intervals(json, &row->row);
    stops_put_json(json, &row->row.stops);
    if (vary_table_is_sampled(table)) {
        vary_put_examples(json, table, index);
    }
    json_put_string(json, "Verdict", sim_verdict_words[row->assessment.verdict]);
    required_put_json(json, &row->required, &row->assessment, &row->estimate);
    if (row->row.worst.known) {
        json_begin_object(json, "WorstCase");
        json_put_uint(json, "Faults", row->row.worst.faults);
        for (enum choice_fault_harm harm = 0; harm < CHOICE_FAULT_HARMS; harm++) {
            json_put_uint(json, choice_fault_harms[harm].key, row->row.worst.by_harm[harm]);
        }
        json_put_raw(json, "DowntimeSeconds", "%.10g", row->row.worst.downtime / RESULT_SECOND);
        json_put_string(json, "Text", table->worst_cases[index]);
        json_end(json);
    }
    json_end(json);
}

int vary_table_answer(const struct vary_table *table, struct output *out, struct json_writer *json)
{
    size_t shown[CHOICE_CRITERIA];
    output_record(out, NULL);
    if (vary_table_is_sampled(table)) {
        vary_add_examples(out, table);
    }
    if (table->question->out != NULL) {
        add_chart(out, table);
    }
    output_select(out, OUTPUT_PAGE);
    for (uint32_t i = 0; vary_table_is_sampled(table) && i < choice_columns(&table->rule, shown);
         i++) {
        const struct measure_info *info = &measures[shown[i]];
        bool counts_lag = shown[i] == MEASURE_WRITES_LOST && table->rows[0].counts_lag;
        output_field(out, "Columns", "%s %s: %s%s", info->title[0], info->title[1], info->meaning,
                     counts_lag ? ", or an asynchronous one after a crash" : "");
    }
    if (vary_table_is_sampled(table)) {
        output_field(out, "Note",
                     "Harm counts until an hour after the run, or after the last crash that its "
                     "update causes.");
    }
    const struct vary *vary = table->vary;
    if (!table->advises) {
        json_put_raw(json, "Choice", "null");
    }
    json_begin_array(json, "Rows");
    for (uint32_t i = 0; i < vary->combinations; i++) {
        vary_put_row(json, NULL, table, i);
    }
    json_end(json);
    for (uint32_t i = 0; i < vary->row_count; i++) {
        if (table->rows[i].row.preferred) {
            vary_put_row(json, "Current", table, i);
            break;
        }
    }
    CAU_OWNED char *screen = vary_shorten(table, output_text(out));
    int code = answer_print(table->question, out, json, "comparison.json", screen);
    enum sim_verdict verdict =
        sim_verdict_worse(table->rows[table->given_choice].assessment.verdict,
                          table->rows[table->choice].assessment.verdict);
    return code != 0 ? code : sim_verdict_exit_code(verdict);
}
