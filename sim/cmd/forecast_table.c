/* See forecast_table.h. */
#include "sim/cmd/forecast_table.h"

#include "core/shell/owned.h"
#include "sim/study/forecast.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define CELL_MAX    CAU_UNIT_MAX
#define REASONS_MAX 2u
#define MOSTLY      0.5 /* of the runs */
#define FEW_RUNS    1000u

static const struct column {
    uint8_t criterion;
    const char *title[2], *key;
    const char *better; /* "... than with 3" */
} columns[] = {
    {SIM_BY_DURATION, {"Duration", "90th pct"}, "DurationSeconds", "it is faster"},
    {SIM_BY_ABORTED, {"Run", "finishes"}, "Finishes", "more runs finish"},
    {SIM_BY_OVERRUN, {"Fits one", "window"}, "FitsWindow", "more runs fit into one window"},
    {SIM_BY_UNPATCHED, {"Nodes", "unpatched"}, "NodesUnpatched", "fewer nodes stay unpatched"},
    {SIM_BY_NODES_LOST, {"Nodes", "lost"}, "NodesLost", "fewer nodes are lost"},
    {SIM_BY_DOWNTIME, {"Worst", "downtime"}, "DowntimeSeconds", "there is less downtime"},
    {SIM_BY_SERVICE_LOST,
     {"Service", "left down"},
     "ServiceLeftDown",
     "a service is left down less often"},
    {SIM_BY_QUORUM_LOST, {"Quorum", "lost"}, "QuorumLost", "quorum is lost less often"},
    {SIM_BY_EXPOSED,
     {"No spare", "vote"},
     "NoSpareVoteSeconds",
     "there is less time without a spare vote"},
};
#define COLUMNS (sizeof columns / sizeof columns[0])

/* Seconds, nodes or a probability; < 0: no run finishes. */
static double figure(const struct sim_variant *row, uint8_t criterion)
{
    switch (criterion) {
    case SIM_BY_DURATION:
        return row->duration == SIM_NEVER ? -1 : (double)row->duration / 1e9;
    case SIM_BY_ABORTED:
    case SIM_BY_OVERRUN:
        return 1 - row->means[criterion];
    case SIM_BY_DOWNTIME:
    case SIM_BY_EXPOSED:
        return row->means[criterion] / RESULT_SECOND;
    default:
        return row->means[criterion];
    }
}

static const char *cell(const struct sim_variant *row, uint8_t criterion, char buf[CELL_MAX])
{
    double value = figure(row, criterion), percent = 100 * value;
    if (criterion == SIM_BY_DURATION || criterion == SIM_BY_DOWNTIME ||
        criterion == SIM_BY_EXPOSED) {
        return value < 0 ? "-" : forecast_span((sim_nsec)(value * 1e9), buf);
    }
    if (criterion == SIM_BY_UNPATCHED || criterion == SIM_BY_NODES_LOST) {
        snprintf(buf, CELL_MAX, "%.2f", value);
    } else { /* what happens at all is never rounded away */
        double rest = percent < 50 ? percent : 100 - percent;
        int digits = rest == 0 || rest >= 10 ? 0 : rest >= 0.1 ? 1 : rest >= 0.01 ? 2 : 3;
        snprintf(buf, CELL_MAX, "%.*f %%", digits, percent);
    }
    return buf;
}

static bool is_shown(const struct forecast_table *table, uint8_t criterion)
{
    bool shown = criterion != SIM_BY_OVERRUN && criterion != SIM_BY_SERVICE_LOST;
    for (uint32_t i = 0; !shown && i < table->vary->row_count; i++) {
        const struct sim_variant *row = &table->rows[i];
        shown = criterion == SIM_BY_OVERRUN ? row->scenario->options.window_count > 0
                                            : row->means[criterion] > 0;
    }
    return shown;
}

/* ---- the answer ---- */

static void append_label(struct cau_text *text, const struct vary *vary, uint32_t row, bool names)
{
    for (uint32_t i = 0; i < vary->axis_count; i++) {
        cau_text_printf(text, "%s%s%s%s", i > 0 ? " and " : "",
                        names ? vary->axes[i].option->name : "", names ? "=" : "",
                        vary_value(vary, row, i));
    }
}

/* The row that the criterion ruled out and the choice beats by most, or the number of rows. */
static uint32_t beaten_row(const struct forecast_table *table, uint8_t criterion)
{
    const struct sim_variant *rows = table->rows;
    uint32_t count = table->vary->row_count, found = count;
    for (uint32_t i = 0; i < count; i++) {
        if (rows[i].beaten_in == criterion &&
            (found == count || rows[i].means[criterion] > rows[found].means[criterion])) {
            found = i;
        }
    }
    return found;
}

static const struct column *column_of(uint8_t criterion)
{
    const struct column *column = columns;
    while (column->criterion != criterion) {
        column++;
    }
    return column;
}

static void append_figures(struct cau_text *text, const struct sim_variant *better,
                           const struct sim_variant *worse, uint8_t criterion)
{
    char one[CELL_MAX], other[CELL_MAX];
    cau_text_printf(text, " (%s against %s)", cell(better, criterion, one),
                    cell(worse, criterion, other));
}

static void append_reasons(struct cau_text *text, const struct forecast_table *table,
                           uint32_t given)
{
    for (uint8_t criterion = 0; criterion < SIM_CRITERIA && given < REASONS_MAX; criterion++) {
        uint32_t other = beaten_row(table, criterion);
        if (other < table->vary->row_count) {
            cau_text_printf(text, "%s%s than with ", given++ > 0 ? ", and " : ": ",
                            column_of(criterion)->better);
            append_label(text, table->vary, other, false);
            append_figures(text, &table->rows[table->choice], &table->rows[other], criterion);
        }
    }
}

/* What the choice costs: the first criterion in which another row is better. A row that
 * mostly aborts is better in many, and does not count. */
static void append_price(struct cau_text *text, const struct forecast_table *table)
{
    const struct sim_variant *rows = table->rows, *chosen = &rows[table->choice];
    for (uint8_t criterion = 0; criterion < (uint8_t)SIM_CRITERIA; criterion++) {
        for (uint32_t i = 0; i < table->vary->row_count; i++) {
            if (rows[i].means[SIM_BY_ABORTED] < chosen->means[SIM_BY_ABORTED] + MOSTLY &&
                sim_variant_is_worse(chosen, &rows[i], (enum sim_criterion)criterion)) {
                cau_text_say(text, " But with ");
                append_label(text, table->vary, i, false);
                cau_text_printf(text, " %s", column_of(criterion)->better);
                append_figures(text, &rows[i], chosen, criterion);
                cau_text_say(text, ".");
                return;
            }
        }
    }
}

static void append_indifference(struct cau_text *text, const struct forecast_table *table)
{
    const struct vary *vary = table->vary;
    bool any_failure = false;
    for (uint32_t i = 0; i < vary->row_count; i++) {
        any_failure |= table->rows[i].estimate.events[CAMPAIGN_NODE_FAILED].hits > 0;
    }
    cau_text_printf(
        text,
        "%s%s%s%s no difference here: %sthe rows differ by too little to matter, or by chance.%s\n",
        vary->axes[0].option->name, vary->axis_count > 1 ? " and " : "",
        vary->axis_count > 1 ? vary->axes[1].option->name : "",
        vary->axis_count > 1 ? " make" : " makes",
        any_failure ? "" : "no node fails in any run, and ",
        any_failure && table->options->runs < FEW_RUNS ? " More --runs may show one." : "");
}

static void append_answer(struct cau_text *text, const struct forecast_table *table)
{
    const struct vary *vary = table->vary;
    uint32_t eligible = 0, equal = 0;
    bool any_finishes = false;
    for (uint32_t i = 0; i < vary->row_count; i++) {
        any_finishes |= table->rows[i].means[SIM_BY_ABORTED] < MOSTLY;
        eligible += table->rows[i].eligible;
        equal += table->rows[i].eligible && table->rows[i].beaten_in == SIM_CRITERIA;
    }
    enum required_verdict verdict =
        required_overall(table->required, &table->rows[table->choice].estimate);
    if (verdict != REQUIRED_PASS) {
        cau_text_printf(text, "No row meets the requirements%s. ",
                        verdict == REQUIRED_FAIL ? "" : " for certain; more --runs may decide it");
    }
    if (!any_finishes) {
        cau_text_say(text, "Most runs are aborted in every row; `caucus simulate` shows why. ");
    }
    if (equal == vary->row_count) {
        append_indifference(text, table);
        return;
    }
    cau_text_say(text, verdict == REQUIRED_PASS ? "Choose " : "Otherwise the best is ");
    append_label(text, vary, table->choice, true);
    bool narrowed = verdict == REQUIRED_PASS && eligible < vary->row_count;
    if (narrowed) {
        cau_text_printf(text, ": %s meets the requirements", eligible == 1 ? "only this" : "it");
    }
    append_reasons(text, table, narrowed);
    if (equal > 1) {
        cau_text_printf(text, "; %" PRIu32 " other row%s as good", equal - 1,
                        equal == 2 ? " is" : "s are");
    }
    cau_text_say(text, ".");
    append_price(text, table);
    cau_text_say(text, "\n");
}

/* ---- the table ---- */

static int label_width(const struct vary *vary, uint32_t axis)
{
    size_t width = strlen(vary->axes[axis].option->name);
    for (uint32_t i = 0; i < vary->axes[axis].count; i++) {
        size_t size = strlen(vary->axes[axis].values[i]);
        width = size > width ? size : width;
    }
    return (int)width;
}

static int column_width(const struct forecast_table *table, const struct column *column)
{
    size_t width = strlen(column->title[strlen(column->title[1]) > strlen(column->title[0])]);
    for (uint32_t i = 0; i < table->vary->row_count; i++) {
        char buf[CELL_MAX];
        size_t size = strlen(cell(&table->rows[i], column->criterion, buf));
        width = size > width ? size : width;
    }
    return (int)width;
}

/* Lines -2 and -1 are the titles. */
static void append_line(struct cau_text *text, const struct forecast_table *table, int line)
{
    const struct vary *vary = table->vary;
    const struct sim_variant *row = line >= 0 ? &table->rows[line] : NULL;
    cau_text_say(text, line == (int)table->choice ? "*" : " ");
    for (uint32_t i = 0; i < vary->axis_count; i++) {
        const char *title = line == -1 ? vary->axes[i].option->name : "";
        cau_text_printf(text, " %-*s", label_width(vary, i),
                        row != NULL ? vary_value(vary, (uint32_t)line, i) : title);
    }
    for (size_t i = 0; i < COLUMNS; i++) {
        char buf[CELL_MAX];
        if (is_shown(table, columns[i].criterion)) {
            cau_text_printf(text, "  %*s", column_width(table, &columns[i]),
                            row != NULL ? cell(row, columns[i].criterion, buf)
                                        : columns[i].title[line + 2]);
        }
    }
    if (table->required->count > 0 && line > -2) {
        cau_text_printf(text, "  %s",
                        row != NULL
                            ? required_words[required_overall(table->required, &row->estimate)]
                            : "Required");
    }
    cau_text_say(text, "\n");
}

static void append_footer(struct cau_text *text, const struct forecast_table *table)
{
    const struct sim_variant *chosen = &table->rows[table->choice];
    CAU_TEXT(flags);
    vary_append_flags(&flags, table->vary, table->choice, table->base, table->over);
    cau_text_printf(text, "\nFlags      %s\n", flags.data);
    if (vary_pins_max_lost(table->vary, table->base)) {
        cau_text_printf(text,
                        "Note       max_lost_nodes stays %" PRIu32
                        " in every row; --max-failed-nodes alone would also set it\n",
                        table->base->options.policy.max_lost_nodes);
    }
    cau_text_printf(text,
                    "Based on   %" PRIu32
                    " simulated runs a row, under the same random conditions. "
                    "Nodes, downtime and\n           time without a spare vote are means; the "
                    "duration is that of runs that finish.\n",
                    table->options->runs);
    if (chosen->worst != CAU_NO_NODE) {
        cau_text_printf(
            text,
            "Downtime   is that of the service that is down longest: mostly %s in the row with *\n",
            chosen->scenario->services[chosen->worst].name);
    }
    if (table->required->count > 0) {
        cau_text_say(text, "\nIn the row with *:\n");
        required_append(text, table->required, &chosen->estimate);
    }
}

void forecast_table_text(struct cau_text *ret, const struct forecast_table *table)
{
    append_answer(ret, table);
    cau_text_say(ret, "\n");
    for (int line = -2; line < (int)table->vary->row_count; line++) {
        append_line(ret, table, line);
    }
    append_footer(ret, table);
}

/* ---- JSON ---- */

static void append_row(struct cau_text *text, const struct forecast_table *table, uint32_t index)
{
    const struct sim_variant *row = &table->rows[index];
    CAU_TEXT(flags);
    cau_text_say(text, index > 0 ? ",{\"Options\":{" : "{\"Options\":{");
    for (uint32_t i = 0; i < table->vary->axis_count; i++) {
        cau_text_printf(text, "%s\"%s\":", i > 0 ? "," : "", table->vary->axes[i].option->name);
        cau_text_quote(text, vary_value(table->vary, index, i));
    }
    vary_append_flags(&flags, table->vary, index, table->base, table->over);
    cau_text_say(text, "},\"Flags\":");
    cau_text_quote(text, flags.data);
    for (size_t i = 0; i < COLUMNS; i++) {
        double value = figure(row, columns[i].criterion);
        cau_text_printf(text, ",\"%s\":", columns[i].key);
        if (value < 0 ||
            (columns[i].criterion == SIM_BY_OVERRUN && row->scenario->options.window_count == 0)) {
            cau_text_say(text, "null");
        } else {
            cau_text_printf(text, "%.10g", value);
        }
    }
    required_append_json(text, table->required, &row->estimate);
    cau_text_say(text, "}");
}

void forecast_table_json(struct cau_text *ret, const struct forecast_table *table,
                         const char *plain)
{
    cau_text_say(ret, "{\"Cluster\":");
    cau_text_quote(ret, table->base->cluster);
    cau_text_printf(ret,
                    ",\"Runs\":%" PRIu32 ",\"Seed\":\"%" PRIu64
                    "\",\"Engine\":\"%s\",\"Choice\":%" PRIu32 ",\"Rows\":[",
                    table->options->runs, table->options->seed, table->options->engine,
                    table->choice);
    for (uint32_t i = 0; i < table->vary->row_count; i++) {
        append_row(ret, table, i);
    }
    cau_text_say(ret, "],\"Text\":");
    cau_text_quote(ret, plain);
    cau_text_say(ret, "}\n");
}
