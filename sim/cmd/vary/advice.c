/* See advice.h. */
#include "sim/cmd/vary/advice.h"

#include "core/util/owned.h"
#include "sim/study/tune/change.h"

#define FEW_RUNS 1000u

/* Names a row by the values in which it differs from the choice, and the choice by all of them. */
static void name_row(struct vary_table *table, uint32_t row)
{
    const struct vary *vary = table->vary;
    CAU_TEXT(name);
    for (uint32_t i = 0; i < vary->axis_count; i++) {
        const char *value = vary_value(vary, row, i);
        if (row == table->choice || vary->axis_count == 1 ||
            !streq(value, vary_value(vary, table->choice, i))) {
            cau_text_item(&name, " and ", "%s=%s", vary->axes[i].name, value);
        }
    }
    vary_append_held(&name, table, row, " and ");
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

static bool has_gain(const struct choice *rule, const struct choice_row *row)
{
    bool gains = row->best->excluded;
    for (size_t measure = 0; measure < MEASURES; measure++) {
        gains |= choice_is_worse(rule, row->best, row, measure);
    }
    return gains;
}

/* Appends the flag that avoids the rejection which the answer names, if that is only due to a
 * max_lost_nodes that has followed max_failed_nodes. */
static void append_avoiding_flag(struct cau_text *text, struct row_check *check)
{
    const struct vary_table *table = check->table;
    const struct choice_row *rejected = choice_find_rejected(&table->rule);
    uint32_t max_lost = table->question->scenario->options.policy.max_lost_nodes, row = 0;
    if (rejected == NULL || vary_has_option(table->vary, "max_lost_nodes") ||
        vary_holds_max_lost(table->vary, table->choice) || !has_gain(&table->rule, rejected)) {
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
        cau_text_item(text, " ",
                      "%s is rejected only because it also raises max_lost_nodes; add "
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
    bool any_failure = false;
    for (uint32_t i = 0; i < vary->row_count; i++) {
        any_failure |= table->rows[i].estimate.events[CAMPAIGN_NODE_FAILED].probability > 0;
    }
    cau_text_printf(text, "%s%s%s%s no difference here: ", vary->axes[0].name,
                    vary->axis_count > 1 ? " and " : " makes",
                    vary->axis_count > 1 ? vary->axes[1].name : "",
                    vary->axis_count > 1 ? " make" : "");
    cau_text_printf(text,
                    "%sthe rows tie, because they differ by too little to show, or by chance.",
                    !any_failure && !sim_has_later_update(table->rows[0].scenario)
                        ? "no node fails in any run, and "
                        : "");
    const struct sim_variant *chosen = &table->rows[table->choice];
    CAU_TEXT(warning);
    if (!choice_append_worst_case(&warning, &table->rule) &&
        chosen->assessment.verdict == SIM_PASS) {
        cau_text_printf(text, " Keep %s.", chosen->row.name);
    }
    if (any_failure && table->rows[0].estimate.runs < FEW_RUNS) {
        cau_text_say(text, " More --runs may show a difference.");
    }
    if (!any_failure && table->question->over.assume == NULL) {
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
    if (choice_all_abort(&table->rule)) {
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
    if (table->rows[0].estimate.runs < FEW_RUNS) {
        cau_text_say(text, " More --runs may change the choice.");
    }
}

/* For max_failed_nodes: explains a side of the trade on which the rows do not differ. */
static void add_free_sides(struct output *out, const struct vary_table *table)
{
    if (!vary_has_option(table->vary, "max_failed_nodes")) {
        return;
    }
    const struct choice *rule = &table->rule;
    bool harm_differs = false;
    for (size_t i = 0; choice_is_harm(i); i++) {
        harm_differs |= vary_rows_differ(rule, i);
    }
    if (!rule->shown[MEASURE_HARMED] && !harm_differs) {
        output_field(out, "Note",
                     "A high max_failed_nodes costs nothing here, because no run has a bad update; "
                     "see --assume, or the scenario's bad_updates.");
    } else if (rule->shown[MEASURE_HARMED] && !vary_rows_differ(rule, MEASURE_UNPATCHED) &&
               !vary_rows_differ(rule, MEASURE_ABORTED)) {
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
int vary_decide(struct vary_table *table, uint32_t runs)
{
    struct row_check check = {.table = table, .runs = runs};
    CAU_TEXT(text);
    struct vary *vary = table->vary;
    CAU_TEXT(among_given);
    CAU_TEXT(caveats);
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
            cau_text_say(&among_given, "Of the values given, the best is ");
            choice_append_explanation(&among_given, &table->rule, NULL);
        }
        choose(table, vary->row_count, &check);
    }
    append_answer(&text, table);
    choice_append_rejection(&caveats, &table->rule);
    append_avoiding_flag(&caveats, &check);
    if (check.rc != 0) {
        return cau_say_why(vary->command, check.why, CAU_EXIT_INTERNAL);
    }
    table->best_given = xstrdup(among_given.data);
    table->caveats = xstrdup(caveats.data);
    table->lead = cau_text_take(&text);
    return 0;
}

struct output *vary_output_advice(struct vary_table *table)
{
    struct output *out = vary_table_begin(table);
    const struct scenario *base = table->question->scenario;
    const struct sim_variant *chosen = &table->rows[table->choice];
    CAU_TEXT(flags);
    CAU_TEXT(price);
    vary_append_flags(&flags, table->vary, table->choice, table->question);
    if (flags.size > 0) {
        output_command(out, "Flags", flags.data);
    }
    output_record(out, &table->fields);
    add_gains(out, table);
    choice_append_price(&price, &table->rule);
    choice_append_worst_case(&price, &table->rule);
    output_field(out, "Price", "%s", price.data);
    output_field(out, "Rejected", "%s", table->caveats);
    output_field(out, "Given", "%s", table->best_given);
    vary_table_add_stops(out, table);
    add_free_sides(out, table);
    if (chosen->worst != CAU_NO_NODE) {
        bool matters = base->captured || vary_rows_differ(&table->rule, MEASURE_DOWNTIME);
        output_select(out, matters ? OUTPUT_BOTH : OUTPUT_PAGE);
        output_field(out, "Downtime", "In row *, the service that is down longest is usually %s.%s",
                     chosen->scenario->services[chosen->worst].name,
                     base->captured
                         ? " The durations of operations that were never measured are estimates."
                         : "");
        output_select(out, OUTPUT_BOTH);
    }
    return out;
}

void vary_put_advice(struct json_writer *json, const struct vary_table *table)
{
    struct choice_reason reasons[CHOICE_REASONS_MAX];
    size_t count = choice_find_reasons(&table->rule, reasons);
    json_put_uint(json, "Choice", table->given_choice);
    json_put_bool(json, "KeepCurrent", table->rows[table->choice].row.preferred);
    json_begin_array(json, "DecidedBy");
    for (size_t i = 0; i < count; i++) {
        json_put_string(json, NULL, measures[reasons[i].criterion].key);
    }
    json_end(json);
    json_begin_array(json, "Ties");
    for (uint32_t i = 0; i < table->vary->row_count; i++) {
        if (i != table->choice && choice_remains(&table->rows[i].row)) {
            vary_put_options(json, NULL, table, i);
        }
    }
    json_end(json);
    if (table->has_strength) {
        choice_put_strength(json, &table->rule, table->strengths);
    }
    vary_put_row(json, "Recommended", table, table->choice);
}
