/* The rows of --vary, as a table and as JSON. advice.h and contrast.h put them into words. */
#ifndef SIM_CMD_VARY_TABLE_H
#define SIM_CMD_VARY_TABLE_H

#include "sim/cmd/required.h"
#include "sim/cmd/vary/vary.h"
#include "sim/study/assess/compare.h"
#include "sim/study/stats/explain.h"

struct vary_table {
    struct question *question;
    struct vary *vary;
    bool advises; /* otherwise `choice` is the baseline; see contrast.h */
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
    char *losses[VARY_ROWS_MAX];           /* what the `loss` of each row points to */
    char *caveats, *best_given;            /* the fields "Rejected" and "Given" */
    char *worst_cases[VARY_ROWS_MAX];      /* a line for each, or NULL */
    struct sim_over *overs[VARY_ROWS_MAX]; /* what the `again` of each row points to, */
    struct strv files;                     /* and these */
    bool has_strength;
    struct choice_strength strengths[SIM_RATE_SCALES];
};

/* Expands the values, makes the scenario of each row, and passes it to question_choose_engine.
 * Returns 0, or an exit code after a message. vary_table_clear is due in any case. */
int vary_table_init(struct vary_table *table, enum engine_id *engine, struct cau_text *notes);
void vary_table_clear(struct vary_table *table);

/* Names each row by all of its values. */
struct strv vary_list_labels(const struct vary_table *table);

/* Appends the separator and "max_lost_nodes=N" if the row holds that option. */
void vary_append_held(struct cau_text *text, const struct vary_table *table, uint32_t row,
                      const char *separator);

/* Starts an output with the lead, the verdicts and the table. */
struct output *vary_table_begin(struct vary_table *table);

/* Returns the requirements, whose texts name the row if there is no advice. They borrow from
 * `texts`, which starts empty. */
struct sim_requirements vary_label_requirements(const struct vary_table *table, uint32_t row,
                                                struct strv *texts);

/* Adds why the runs of each row are aborted. */
void vary_table_add_stops(struct output *out, const struct vary_table *table);

/* Do the rows differ by more than the measure's threshold, or did it decide? */
bool vary_rows_differ(const struct choice *rule, size_t measure);

/* The title of a measure's column; malloc'd. */
char *vary_format_title(const struct vary_table *table, size_t measure);

/* Write a row's values, and the whole row. */
void vary_put_options(struct json_writer *json, const char *key, const struct vary_table *table,
                      uint32_t index);
void vary_put_row(struct json_writer *json, const char *key, const struct vary_table *table,
                  uint32_t index);

/* Are the rows samples of runs? Otherwise they are the worst cases of `verify`. */
bool vary_table_is_sampled(const struct vary_table *table);

/* Lists the measures in which the rows differ, and returns their number. Appends the others, with
 * their ranges, to `equal`. */
size_t vary_table_columns(const struct vary_table *table, size_t columns[CHOICE_CRITERIA],
                          struct cau_text *equal);

/* Adds the sentence with those others. */
void vary_add_equal(struct output *out, const struct vary_table *table, const char *equal);

/* Adds the table with these measures. `rows` selects the rows, or is NULL for all. */
void vary_table_add(struct output *out, const struct vary_table *table, const size_t *shown,
                    size_t count, const bool *rows);

/* Prints the output, after the command has added its fields and begun the JSON. Returns the exit
 * code. */
int vary_table_answer(const struct vary_table *table, struct output *out, struct json_writer *json);

#endif
