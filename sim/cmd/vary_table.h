/* The answer to --vary: which row to choose and why, and a table of all. */
#ifndef SIM_CMD_VARY_TABLE_H
#define SIM_CMD_VARY_TABLE_H

#include "sim/cmd/required.h"
#include "sim/cmd/vary.h"
#include "sim/study/assess/compare.h"

struct vary_table {
    const struct question *question;
    struct vary *vary;
    struct sim_variant rows[VARY_ROWS_MAX];
    const struct sim_requirements *required;
    struct choice_row *choice_rows[VARY_ROWS_MAX];
    struct choice rule;
    struct strv names; /* of the rows */
    uint32_t choice;
};

/* Expands the values, makes the scenario of each row, and passes it to question_choose_engine.
 * Returns 0, or an exit code after a message. vary_table_clear is due in any case. */
int vary_table_init(struct vary_table *table, const char **engine, struct cau_text *notes);
void vary_table_clear(struct vary_table *table);

/* When the rows have their figures: chooses one and prints the answer. The command supplies
 * labelled lines, and the first members of the JSON. Returns the exit code. */
int vary_table_answer(struct vary_table *table, const char *lines, struct json_writer *json);

const char *vary_table_title(const struct vary_table *table, size_t measure, int line);
void vary_table_append(struct cau_text *text, const struct vary_table *table);

#endif
