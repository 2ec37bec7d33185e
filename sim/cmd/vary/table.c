/* See table.h. */
#include "sim/cmd/vary/table.h"

#include "analysis/tradeoff/tradeoff.h"
#include "core/cli/options_notes.h"
#include "core/util/owned.h"
#include "sim/cmd/answer.h"
#include "sim/cmd/vary/screen.h"
#include "sim/study/tune/change.h"

#include <ctype.h>
#include <inttypes.h>
#include <math.h>

#define TIE_COLUMNS 3u /* the first measures, which the table shows if none differs */
#define FEW_RUNS    1000u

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
    return cau_option_equal(own, current, option) &&
           !(vary_needs_default(current, option) && own->max_failed_nodes_given);
}

static int init_row(struct vary_table *table, uint32_t index, enum engine_id *engine,
                    struct cau_text *notes)
{
    const struct vary *vary = table->vary;
    const struct scenario *base = table->question->scenario;
    struct sim_variant *row = &table->rows[index];
    int code = vary_scenario(vary, index, base, &row->scenario);
    if (code != 0) {
        return code;
    }
    table->engines[index] = ENGINE_HEAP;
    question_choose_engine(table->question, row->scenario, &table->engines[index], notes);
    *engine = *engine == ENGINE_HEAP ? table->engines[index] : *engine;
    row->row.preferred = true; /* among equals, the policy stays as it is */
    row->row.settings = table->settings[index];
    for (uint32_t k = 0; k < vary->axis_count; k++) {
        table->settings[index][k] = vary_value(vary, index, k);
        row->row.preferred &= has_current_value(table, index, k);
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
        table->options[k] = vary->axes[k].option->name;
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
    int code = vary_expand(vary, table->question->scenario);
    for (uint32_t i = 0; code == 0 && i < vary->row_count; i++) {
        code = init_row(table, i, engine, notes);
        if (code == 0 && i + 1 == vary->combinations) {
            add_current_values(table);
            vary_add_held(vary, table->question->scenario);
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
    }
    strv_clear(&table->names);
    strv_clear(&table->fields);
    free(table->lead);
}

bool vary_table_is_sampled(const struct vary_table *table)
{
    return table->rows[0].row.runs > 0;
}

/* ---- the answer ---- */

static void append_held(struct cau_text *text, const struct vary_table *table, uint32_t row,
                        const char *separator)
{
    if (vary_holds_max_lost(table->vary, row)) {
        cau_text_printf(text, "%smax_lost_nodes=%u", separator,
                        table->question->scenario->options.policy.max_lost_nodes);
    }
}

/* Names a row by the values in which it differs from the choice, and the choice by all of them. */
static void name_row(struct vary_table *table, uint32_t row)
{
    const struct vary *vary = table->vary;
    CAU_TEXT(name);
    for (uint32_t i = 0; i < vary->axis_count; i++) {
        const char *value = vary_value(vary, row, i);
        if (row == table->choice || vary->axis_count == 1 ||
            !streq(value, vary_value(vary, table->choice, i))) {
            cau_text_item(&name, " and ", "%s=%s", vary->axes[i].option->name, value);
        }
    }
    append_held(&name, table, row, " and ");
    strv_add(&table->names, name.data);
    table->rows[row].row.name = table->names.list[row];
}

struct row_check {
    struct vary_table *table;
    uint32_t runs;
    bool is_done[VARY_ROWS_MAX];
    int rc;
    char *why;
};

/* Checks the change to `scenario`, which is that of the row or a variant of it. It uses the seed of
 * a plain `caucus policy check`, so that both agree on a loss that is close to its threshold. */
static bool find_loss(struct row_check *check, size_t row, const struct scenario *scenario,
                      char **ret_loss)
{
    const struct vary_table *table = check->table;
    const struct question *question = table->question;
    struct sim_estimate_options options = {.scenario = scenario,
                                           .engine = table->engines[row],
                                           .seed = question->scenario->seed,
                                           .runs = check->runs,
                                           .jobs = question->jobs};
    for (uint32_t i = 0; i < table->vary->row_count; i++) {
        if (table->rows[i].row.preferred && table->engines[i] != ENGINE_HEAP) {
            options.engine = table->engines[i];
        }
    }
    if (check->rc == 0) {
        check->rc =
            tune_change_find_loss(&options, question->scenario, true, ret_loss, &check->why);
    }
    return check->rc == 0;
}

static bool check_row(void *ctx, size_t row)
{
    struct row_check *check = ctx;
    struct vary_table *table = check->table;
    if (!check->is_done[row]) {
        check->is_done[row] = find_loss(check, row, table->rows[row].scenario, &table->losses[row]);
        table->rows[row].row.loss = table->losses[row];
    }
    return check->is_done[row];
}

/* Appends the flag that avoids the rejection which the answer names, if that is only due to a
 * max_lost_nodes that has followed max_failed_nodes. */
static void append_avoiding_flag(struct cau_text *text, struct row_check *check)
{
    const struct vary_table *table = check->table;
    const struct choice_row *rejected = choice_find_rejected(&table->rule);
    uint32_t max_lost = table->question->scenario->options.policy.max_lost_nodes, row = 0;
    if (rejected == NULL || vary_has_option(table->vary, "max_lost_nodes") ||
        vary_holds_max_lost(table->vary, table->choice)) {
        return;
    }
    while (&table->rows[row].row != rejected) {
        row++;
    }
    if (table->rows[row].scenario->options.policy.max_lost_nodes <= max_lost) {
        return;
    }
    CAU_OWNED char *loss = NULL, *why = NULL, *written = scenario_write(table->rows[row].scenario);
    CAU_OWNED char *setting = xasprintf("policy.max_lost_nodes=%u", max_lost);
    const struct scenario_over over = {.settings = &(const char *){setting}, .setting_count = 1};
    struct scenario *held = scenario_read(written, strlen(written), &over, &why);
    if (held != NULL && find_loss(check, row, held, &loss) && loss == NULL) {
        cau_text_printf(text,
                        " %s is rejected only because it also raises max_lost_nodes; add "
                        "--max-lost-nodes %u to avoid that.",
                        rejected->name, max_lost);
    }
    scenario_free(held);
}

/* Chooses among the first `count` rows. */
static void choose(struct vary_table *table, uint32_t count, struct row_check *check)
{
    enum sim_verdict best = SIM_FAIL;
    table->rule = (struct choice){.rows = table->choice_rows,
                                  .count = count,
                                  .options = table->options,
                                  .option_count = table->vary->axis_count};
    for (uint32_t i = 0; i < count; i++) {
        best = table->rows[i].assessment.verdict < best ? table->rows[i].assessment.verdict : best;
    }
    for (uint32_t i = 0; i < count; i++) {
        table->choice_rows[i] = &table->rows[i].row;
        table->choice_rows[i]->dropped = false;
        table->choice_rows[i]->excluded = table->rows[i].assessment.verdict != best;
        choice_show_columns(&table->rule, table->choice_rows[i]);
    }
    table->choice = (uint32_t)choice_make_checked(&table->rule, check_row, check);
    strv_clear(&table->names);
    for (uint32_t i = 0; i < count; i++) {
        name_row(table, i);
    }
}

static void append_indifference(struct cau_text *text, const struct vary_table *table)
{
    const struct vary *vary = table->vary;
    bool any_failure = false, sampled = vary_table_is_sampled(table);
    for (uint32_t i = 0; i < vary->row_count; i++) {
        any_failure |= table->rows[i].estimate.events[CAMPAIGN_NODE_FAILED].probability > 0;
    }
    cau_text_printf(text, "%s%s%s%s no difference here: ", vary->axes[0].option->name,
                    vary->axis_count > 1 ? " and " : " makes",
                    vary->axis_count > 1 ? vary->axes[1].option->name : "",
                    vary->axis_count > 1 ? " make" : "");
    cau_text_printf(text, "%sthe rows tie, because they differ by too little to show%s.",
                    sampled && !any_failure && !sim_has_later_update(table->rows[0].scenario)
                        ? "no node fails in any run, and "
                        : "",
                    sampled ? ", or by chance" : "");
    const struct sim_variant *chosen = &table->rows[table->choice];
    if (!choice_append_worst_case(text, &table->rule) && chosen->assessment.verdict == SIM_PASS) {
        cau_text_printf(text, " Keep %s.", chosen->row.name);
    }
    if (sampled && any_failure && table->rows[0].estimate.runs < FEW_RUNS) {
        cau_text_say(text, " More --runs may show a difference.");
    }
    if (sampled && !any_failure && table->question->over.assume == NULL) {
        cau_text_say(text, " --assume typical adds example failure rates.");
    }
}

static void append_answer(struct cau_text *text, const struct vary_table *table)
{
    const struct vary *vary = table->vary;
    uint32_t eligible = 0;
    for (uint32_t i = 0; i < vary->row_count; i++) {
        eligible += !table->rows[i].row.excluded;
    }
    enum sim_verdict verdict = table->rows[table->choice].assessment.verdict;
    const struct choice_row *rejected = choice_find_rejected(&table->rule);
    bool has_better_verdict = false;
    for (uint32_t i = 0; i < vary->row_count; i++) {
        has_better_verdict |= table->rows[i].assessment.verdict < verdict;
    }
    if (has_better_verdict && rejected != NULL) {
        cau_text_printf(
            text,
            "No change is recommended: the current policy does not meet the "
            "requirements, and each row that does better costs safety elsewhere. " CHOICE_REJECTED,
            rejected->name, rejected->loss);
        return;
    }
    if (verdict != SIM_PASS) {
        cau_text_printf(text, "No row meets the requirements%s. ",
                        verdict == SIM_FAIL ? "" : " for certain");
    }
    if (choice_all_abort(&table->rule) && vary_table_is_sampled(table)) {
        cau_text_say(text, "Most runs are aborted in every row. ");
    }
    if (choice_remaining(&table->rule) == vary->row_count) {
        append_indifference(text, table);
        return;
    }
    cau_text_say(text, verdict != SIM_PASS                        ? "Otherwise the best is "
                       : table->rows[table->choice].row.preferred ? "Keep "
                                                                  : "Choose ");
    const char *reason = verdict != SIM_PASS ? "it fails no requirement"
                         : eligible == 1     ? "only this meets the requirements"
                                             : "it meets the requirements";
    choice_append_explanation(text, &table->rule, eligible < vary->row_count ? reason : NULL);
    choice_append_worst_case(text, &table->rule);
    if (vary_table_is_sampled(table) && table->rows[0].estimate.runs < FEW_RUNS) {
        cau_text_say(text, " More --runs may change the choice.");
    }
}

/* ---- the table ---- */

/* Do the rows differ by more than the measure's threshold, or did it decide? A large difference
 * counts even if chance explains it, because too few runs do not make two figures equal. */
static bool rows_differ(const struct choice *rule, size_t measure)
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
            differ |= (!isfinite(a) || measure_matters((enum measure)measure, a - b, b)) &&
                      !streq(choice_format(rule, measure, a, one),
                             choice_format(rule, measure, b, other));
        }
        differ |= choice_is_worse(rule, row->best, row, measure);
    }
    return differ;
}

/* malloc'd */
static char *format_title(const struct vary_table *table, size_t measure)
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
    CAU_OWNED char *title = format_title(table, measure);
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

void vary_table_add(struct output *out, const struct vary_table *table, const size_t *shown,
                    size_t count, const bool *rows)
{
    const struct vary *vary = table->vary;
    CAU_TEXT(titles);
    for (uint32_t i = 0; i < vary->axis_count; i++) {
        cau_text_printf(&titles, "%s|", vary->axes[i].option->name);
    }
    for (uint32_t i = 0; i < count; i++) {
        CAU_OWNED char *title = format_title(table, shown[i]);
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
            append_held(&held, table, row, ", ");
            output_cell(out, "%s%s", vary_value(vary, row, i),
                        table->rows[row].row.preferred && i == 0 ? " (current)" : held.data)
                ->chosen = row == table->choice && i == 0;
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
    bool any_differs = false;
    for (size_t i = 0; i < count; i++) {
        any_differs |= rows_differ(&table->rule, columns[i]);
    }
    for (size_t i = 0; i < count; i++) {
        if (any_differs ? rows_differ(&table->rule, columns[i]) : i < TIE_COLUMNS) {
            columns[different++] = columns[i];
        } else {
            append_range(equal, table, columns[i]);
        }
    }
    return different;
}

/* Adds a table of the measures that differ, and a sentence with the others. */
static void add_measures(struct output *out, const struct vary_table *table)
{
    size_t columns[CHOICE_CRITERIA];
    CAU_TEXT(equal);
    vary_table_add(out, table, columns, vary_table_columns(table, columns, &equal), NULL);
    if (equal.size > 0) {
        output_paragraph(out, VARY_ABOUT_EQUAL, equal.data);
    }
}

/* For max_failed_nodes: explains a side of the trade on which the rows do not differ. */
static void add_free_sides(struct output *out, const struct vary_table *table)
{
    if (!vary_has_option(table->vary, "max_failed_nodes") || !vary_table_is_sampled(table)) {
        return;
    }
    const struct choice *rule = &table->rule;
    bool harm_differs = false;
    for (size_t i = 0; choice_is_harm(i); i++) {
        harm_differs |= rows_differ(rule, i);
    }
    if (!rule->shown[MEASURE_HARMED] && !harm_differs) {
        output_field(out, "Note",
                     "A high max_failed_nodes costs nothing here, because no run has a bad update; "
                     "see --assume, or the scenario's bad_updates.");
    } else if (rule->shown[MEASURE_HARMED] && !rows_differ(rule, MEASURE_UNPATCHED) &&
               !rows_differ(rule, MEASURE_ABORTED)) {
        output_field(out, "Note",
                     "A low max_failed_nodes costs next to nothing here, because nodes seldom fail "
                     "unless the update is bad.");
    }
}

/* Adds what each change gains, unless the first sentence has said so. */
static void add_gains(struct output *out, const struct vary_table *table)
{
    struct choice_reason reasons[CHOICE_REASONS_MAX];
    for (size_t i = choice_find_reasons(&table->rule, reasons); i-- > 0;) {
        if (table->vary->axis_count == 1 && table->required->count == 0 &&
            reasons[i].rival->preferred) {
            return;
        }
    }
    CAU_TEXT(gains);
    choice_append_gains(&gains, &table->rule);
    output_field(out, "Gain", "%s", gains.data);
}

/* Names each row by all of its values. */
static struct strv list_labels(const struct vary_table *table)
{
    const struct vary *vary = table->vary;
    struct strv labels = {0};
    for (uint32_t row = 0; row < vary->row_count; row++) {
        CAU_TEXT(label);
        for (uint32_t i = 0; i < vary->axis_count; i++) {
            cau_text_item(&label, ", ", "%s=%s", vary->axes[i].option->name,
                          vary_value(vary, row, i));
        }
        append_held(&label, table, row, ", ");
        strv_add(&labels, label.data);
    }
    return labels;
}

static void add_stops(struct output *out, const struct vary_table *table)
{
    STRV labels = list_labels(table);
    CAU_TEXT(text);
    for (uint32_t row = 0; row < labels.count; row++) {
        stops_append_row(&text, labels.list[row], &table->rows[row].row.stops);
    }
    output_field(out, "Stops", "%s", text.data);
}

static void add_chart(struct output *out, const struct vary_table *table)
{
    STRV labels = list_labels(table);
    tradeoff_output(out, &table->rule, labels.list, table->question->out, table->question->command);
}

/* Has the check rejected a value for which there is a row that keeps max_lost_nodes? */
static bool needs_held_rows(const struct vary_table *table)
{
    const struct vary *vary = table->vary;
    bool needed = false;
    for (uint32_t row = vary->row_count - vary->held_count; row < vary->row_count; row++) {
        needed |= table->rows[vary->rows[row][0]].row.dropped;
    }
    return needed;
}

/* If a row with a current value that was not given wins, the best of the given values is named too.
 */
int vary_table_decide(struct vary_table *table, uint32_t runs)
{
    struct row_check check = {.table = table, .runs = runs};
    CAU_TEXT(text);
    struct vary *vary = table->vary;
    CAU_TEXT(among_given);
    choose(table, vary->row_count - vary->held_count, &check);
    if (needs_held_rows(table)) {
        choose(table, vary->row_count, &check);
    } else {
        vary->row_count -= vary->held_count;
        vary->held_count = 0;
    }
    table->given_choice = table->choice;
    if (table->choice >= vary->combinations) {
        choose(table, vary->combinations, &check);
        table->given_choice = table->choice;
        if (choice_remaining(&table->rule) < vary->combinations &&
            choice_find_rejected(&table->rule) == NULL) {
            cau_text_say(&among_given, " Of the values given, the best is ");
            choice_append_explanation(&among_given, &table->rule, NULL);
        }
        choose(table, vary->row_count, &check);
    }
    append_answer(&text, table);
    append_avoiding_flag(&text, &check);
    if (check.rc != 0) {
        return cau_say_why(vary->command, check.why, CAU_EXIT_INTERNAL);
    }
    cau_text_say(&text, among_given.data);
    table->lead = cau_text_take(&text);
    return 0;
}

struct output *vary_table_output(struct vary_table *table)
{
    struct output *out = answer_begin(table->question);
    const struct scenario *base = table->question->scenario;
    CAU_TEXT(flags);
    const struct sim_variant *chosen = &table->rows[table->choice];
    output_banner(out, OUTPUT_NEUTRAL, "%s", table->lead);
    required_output(out, table->required, &chosen->assessment);
    add_measures(out, table);
    vary_append_flags(&flags, table->vary, table->choice, table->question);
    if (flags.size > 0) {
        output_command(out, "Flags", flags.data);
    }
    add_gains(out, table);
    add_stops(out, table);
    output_record(out, &table->fields);
    add_free_sides(out, table);
    if (chosen->worst != CAU_NO_NODE) {
        bool matters = base->captured || rows_differ(&table->rule, MEASURE_DOWNTIME);
        output_select(out, matters ? OUTPUT_BOTH : OUTPUT_PAGE);
        output_field(out, "Downtime", "In row *, the service that is down longest is %s%s.%s",
                     vary_table_is_sampled(table) ? "usually " : "",
                     chosen->scenario->services[chosen->worst].name,
                     base->captured
                         ? " The durations of operations that were never measured are estimates."
                         : "");
        output_select(out, OUTPUT_BOTH);
    }
    return out;
}

/* ---- JSON ---- */

static void put_options(struct json_writer *json, const char *key, const struct vary_table *table,
                        uint32_t index)
{
    json_begin_object(json, key);
    for (uint32_t i = 0; i < table->vary->axis_count; i++) {
        json_put_string(json, table->vary->axes[i].option->name, vary_value(table->vary, index, i));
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

static void put_decision(struct json_writer *json, const struct vary_table *table)
{
    struct choice_reason reasons[CHOICE_REASONS_MAX];
    size_t count = choice_find_reasons(&table->rule, reasons);
    json_begin_array(json, "DecidedBy");
    for (size_t i = 0; i < count; i++) {
        json_put_string(json, NULL, measures[reasons[i].criterion].key);
    }
    json_end(json);
    json_begin_array(json, "Ties");
    for (uint32_t i = 0; i < table->vary->row_count; i++) {
        if (i != table->choice && choice_remains(&table->rows[i].row)) {
            put_options(json, NULL, table, i);
        }
    }
    json_end(json);
}

static void put_row(struct json_writer *json, const char *key, const struct vary_table *table,
                    uint32_t index)
{
    const struct sim_variant *row = &table->rows[index];
    CAU_TEXT(flags);
    json_begin_object(json, key);
    put_options(json, "Options", table, index);
    vary_append_flags(&flags, table->vary, index, table->question);
    json_put_string(json, "Flags", flags.size > 0 ? flags.data : "");
    json_put_string(json, "RejectedByCheck", row->row.loss);
    measures_put_json(json, row->row.figures);
    double per_run = row->row.means[MEASURE_HARMED];
    json_put_raw(json, "NodesHarmedPerRun", isnan(per_run) ? "null" : "%.10g", per_run);
    put_intervals(json, &row->row);
    stops_put_json(json, &row->row.stops);
    json_put_string(json, "Verdict", sim_verdict_words[row->assessment.verdict]);
    required_put_json(json, table->required, &row->assessment, &row->estimate);
    if (row->row.worst.known) {
        json_begin_object(json, "WorstCase");
        json_put_uint(json, "FaultsThatLoseQuorum", row->row.worst.quorum_lost);
        json_put_uint(json, "FaultsThatLeaveServiceDown", row->row.worst.service_lost);
        json_put_raw(json, "DowntimeSeconds", "%.10g", row->row.worst.downtime / RESULT_SECOND);
        json_end(json);
    }
    json_end(json);
}

int vary_table_answer(const struct vary_table *table, struct output *out, struct json_writer *json)
{
    size_t shown[CHOICE_CRITERIA];
    output_record(out, NULL);
    if (table->question->out != NULL) {
        add_chart(out, table);
    }
    output_select(out, OUTPUT_PAGE);
    for (uint32_t i = 0; vary_table_is_sampled(table) && i < choice_columns(&table->rule, shown);
         i++) {
        const struct measure_info *info = &measures[shown[i]];
        output_field(out, "Columns", "%s %s: %s", info->title[0], info->title[1], info->meaning);
    }
    if (vary_table_is_sampled(table)) {
        output_field(out, "Note",
                     "Harm counts until an hour after the run, or after the last crash that its "
                     "update causes.");
    }
    const struct vary *vary = table->vary;
    json_put_uint(json, "Choice", table->given_choice);
    json_put_bool(json, "KeepCurrent", table->rows[table->choice].row.preferred);
    put_decision(json, table);
    if (table->has_strength) {
        choice_put_strength(json, &table->rule, table->strengths);
    }
    json_begin_array(json, "Rows");
    for (uint32_t i = 0; i < vary->combinations; i++) {
        put_row(json, NULL, table, i);
    }
    json_end(json);
    put_row(json, "Recommended", table, table->choice);
    for (uint32_t i = 0; i < vary->row_count; i++) {
        if (table->rows[i].row.preferred) {
            put_row(json, "Current", table, i);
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
