/* The answer to --vary: which row to choose and why, and a table of all. */
#ifndef SIM_CMD_VARY_TABLE_H
#define SIM_CMD_VARY_TABLE_H

#include "sim/cmd/required.h"
#include "sim/cmd/vary.h"
#include "sim/study/compare.h"

struct vary_table {
    const struct question *question;
    struct vary *vary;
    struct sim_variant rows[VARY_ROWS_MAX];
    bool has_requirements;
    struct choice_row *choice_rows[VARY_ROWS_MAX];
    struct choice rule;
    struct strv names; /* of the rows */
    uint32_t choice;
};

/* Expands the values and makes the scenario of each row. Returns 0, or an exit code after a
 * message. vary_table_clear is due in any case. */
int vary_table_init(struct vary_table *table);
void vary_table_clear(struct vary_table *table);

/* What a command adds to the answer: labelled lines, and the first members of the JSON. */
struct vary_extras {
    const char *details;
    struct json_writer *json;        /* see answer_begin_json */
    const struct required *required; /* whose verdicts the rows' estimates have; or NULL */
};

/* When the rows have their figures: chooses one and prints the answer. Returns the exit code. */
int vary_table_answer(struct vary_table *table, const struct vary_extras *extras);

const char *vary_table_title(const struct vary_table *table, size_t measure, int line);
void vary_table_append(struct cau_text *text, const struct vary_table *table);

#endif
