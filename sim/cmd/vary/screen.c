/* See screen.h. */
#include "sim/cmd/vary/screen.h"

#include "core/util/owned.h"
#include "sim/cmd/screen.h"

#include <inttypes.h>

#define WANTED_ROWS    5u
#define NARROW_COLUMNS 5u /* with those of the options */

/* Selects the rows that the answer and the exit code rest on, and then the neighbours of the choice
 * until there are `most`. */
static void select_rows(const struct vary_table *table, uint32_t most, bool shown[VARY_ROWS_MAX])
{
    struct choice_reason reasons[CHOICE_REASONS_MAX];
    size_t reason_count = choice_find_reasons(&table->rule, reasons);
    uint32_t all = table->vary->row_count, count = 0;
    for (uint32_t i = 0; i < all; i++) {
        shown[i] = i == table->choice || i == table->given_choice || table->rows[i].row.preferred;
        for (size_t k = 0; k < reason_count; k++) {
            shown[i] |= reasons[k].rival == &table->rows[i].row;
        }
        count += shown[i];
    }
    for (uint32_t step = 1; step < 2 * all && count < most; step++) {
        int64_t distance = (step + 1) / 2;
        int64_t row = table->choice + (step % 2 == 1 ? -distance : distance);
        if (row >= 0 && row < all && !shown[row]) {
            shown[row] = true;
            count++;
        }
    }
}

/* The measures that decided come first, and then the others in the order of their priority. */
static size_t rank_of(const struct vary_table *table, size_t measure)
{
    struct choice_reason reasons[CHOICE_REASONS_MAX];
    for (size_t i = choice_find_reasons(&table->rule, reasons); i-- > 0;) {
        if (reasons[i].criterion == measure) {
            return 0;
        }
    }
    return 1 + measure;
}

/* Removes the least important columns, and returns how many remain. */
static size_t narrow_columns(const struct vary_table *table, size_t *columns, size_t count)
{
    while (count > NARROW_COLUMNS - table->vary->axis_count) {
        size_t least = 0;
        for (size_t i = 1; i < count; i++) {
            least = rank_of(table, columns[i]) > rank_of(table, columns[least]) ? i : least;
        }
        count--;
        memmove(&columns[least], &columns[least + 1], (count - least) * sizeof *columns);
    }
    return count;
}

/* Adds "7 more rows (3 FAIL)". */
static void list_omitted_rows(struct strv *omitted, const struct vary_table *table,
                              const bool *shown)
{
    uint32_t by_verdict[SIM_FAIL + 1] = {0}, count = 0;
    CAU_TEXT(verdicts);
    for (uint32_t i = 0; i < table->vary->row_count; i++) {
        by_verdict[table->rows[i].assessment.verdict] += !shown[i];
        count += !shown[i];
    }
    for (size_t verdict = SIM_FAIL; verdict > SIM_PASS; verdict--) {
        if (by_verdict[verdict] > 0) {
            cau_text_printf(&verdicts, "%s%" PRIu32 " %s", verdicts.size > 0 ? ", " : " (",
                            by_verdict[verdict], sim_verdict_words[verdict]);
        }
    }
    if (count > 0) {
        strv_addf(omitted, "%" PRIu32 "%s row%s%s%s", count,
                  count < table->vary->row_count ? " more" : "", count == 1 ? "" : "s",
                  verdicts.data, verdicts.size > 0 ? ")" : "");
    }
}

/* With the fewest rows, the field "Strength" only says whether the choice depends on the assumed
 * rates. */
static void add_fields(struct output *out, const struct vary_table *table,
                       struct screen_limits limits)
{
    STRV replaced = {0};
    bool depends = false;
    for (size_t i = 0; table->has_strength && i < SIM_RATE_SCALES; i++) {
        depends |= table->strengths[i].outcome != CHOICE_HOLDS;
    }
    if (limits.items == 0 && table->has_strength) {
        output_field(out, "Strength", "%s",
                     depends ? "The choice depends on the assumed rates." : "");
        strv_add(&replaced, "Strength");
    }
    output_omit(out, &replaced);
    screen_add_fields(out, &table->fields, table->question->scenario, limits);
    output_omit(out, NULL);
}

static void render(struct output *out, const void *data, struct screen_limits limits,
                   struct strv *omitted)
{
    const struct vary_table *table = data;
    size_t columns[CHOICE_CRITERIA];
    bool shown[VARY_ROWS_MAX] = {0};
    CAU_TEXT(equal);
    CAU_TEXT(flags);
    size_t all = vary_table_columns(table, columns, &equal);
    size_t count = limits.wide ? all : narrow_columns(table, columns, all);
    if (!limits.terse) {
        select_rows(table, limits.items, shown);
    }
    output_paragraph(out, "%s", table->lead);
    STRV texts = {0};
    const struct sim_requirements labeled = vary_label_requirements(table, table->choice, &texts);
    screen_add_verdicts(out, &labeled, &table->rows[table->choice].assessment, limits);
    vary_table_add(out, table, columns, count, shown);
    if (limits.minor && equal.size > 0) {
        vary_add_equal(out, table, equal.data);
    }
    vary_append_flags(&flags, table->vary, table->choice, table->question);
    if (flags.size > 0 && table->advises) {
        output_command(out, "Flags", flags.data);
    }
    add_fields(out, table, limits);
    if (table->question->scenario->captured) {
        output_field(out, "Assumed", "the durations of operations that were never measured");
    }
    list_omitted_rows(omitted, table, shown);
    if (count < all && !limits.terse) {
        strv_addf(omitted, "%zu more column%s", all - count, all - count == 1 ? "" : "s");
    }
}

char *vary_shorten(const struct vary_table *table, const char *whole)
{
    const struct screen screen = {.question = table->question,
                                  .answer = table,
                                  .render = render,
                                  .items = table->vary->row_count,
                                  .wanted_items = WANTED_ROWS};
    return screen_shorten(&screen, whole);
}
