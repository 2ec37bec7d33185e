/* The answer to --vary: which row to choose and why, and a table of all. */
#ifndef SIM_CMD_VARY_TABLE_H
#define SIM_CMD_VARY_TABLE_H

#include "sim/cmd/required.h"
#include "sim/cmd/vary/vary.h"
#include "sim/study/assess/compare.h"
#include "sim/study/stats/explain.h"

struct vary_table {
    const struct question *question;
    struct vary *vary;
    struct sim_variant rows[VARY_ROWS_MAX];
    const struct sim_requirements *required;
    struct choice_row *choice_rows[VARY_ROWS_MAX];
    enum engine_id engines[VARY_ROWS_MAX]; /* by row */
    const char *options[VARY_OPTIONS_MAX], *settings[VARY_ROWS_MAX][VARY_OPTIONS_MAX];
    struct choice rule;
    struct strv names; /* of the rows */
    uint32_t choice;
    uint32_t given_choice; /* the same, or the best other row if that is an added one */
    char *lead;            /* the answer in words */
    struct strv fields;    /* those that the command has added, as output_record stores them */
    char *losses[VARY_ROWS_MAX]; /* what the `loss` of each row points to */
    bool has_strength;
    struct choice_strength strengths[SIM_RATE_SCALES];
};

/* Expands the values, makes the scenario of each row, and passes it to question_choose_engine.
 * Returns 0, or an exit code after a message. vary_table_clear is due in any case. */
int vary_table_init(struct vary_table *table, enum engine_id *engine, struct cau_text *notes);
void vary_table_clear(struct vary_table *table);

/* Chooses one of the rows, which have their figures, and passes it through `policy check`. That
 * uses the seed and jobs of the question, and `runs` of --runs, or 0. Returns 0, or an exit code
 * after a message. */
int vary_table_decide(struct vary_table *table, uint32_t runs);

/* Starts an output with the answer. */
struct output *vary_table_output(struct vary_table *table);

/* Are the rows samples of runs? Otherwise they are the worst cases of `verify`. */
bool vary_table_is_sampled(const struct vary_table *table);

/* Lists the measures in which the rows differ, and returns their number. Appends the others, with
 * their ranges, to `equal`. */
size_t vary_table_columns(const struct vary_table *table, size_t columns[CHOICE_CRITERIA],
                          struct cau_text *equal);
#define VARY_ABOUT_EQUAL "About equal in all rows: %s."

/* Adds the table with these measures. `rows` selects the rows, or is NULL for all. */
void vary_table_add(struct output *out, const struct vary_table *table, const size_t *shown,
                    size_t count, const bool *rows);

/* Prints the output, after the command has added its fields and begun the JSON. Returns the exit
 * code. */
int vary_table_answer(const struct vary_table *table, struct output *out, struct json_writer *json);

#endif
