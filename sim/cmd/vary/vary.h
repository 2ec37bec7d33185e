/* The flag --vary NAME=VALUES: one or two options or parts of the design, and a row for each
 * combination of values. */
#ifndef SIM_CMD_VARY_H
#define SIM_CMD_VARY_H

#include "sim/cmd/question.h"
#include "sim/study/axis.h"

#define VARY_OPTIONS_MAX 2u
#define VARY_VALUES_MAX  64u                         /* combinations */
#define VARY_ROWS_MAX    ((VARY_VALUES_MAX + 1) * 2) /* with the current value of both options */

struct vary {
    const char *command; /* for messages */
    char *first_file;    /* of SIM_AXIS_FILES, which is the subject unless another is given */
    struct sim_axis axes[VARY_OPTIONS_MAX];
    struct strv shown[VARY_OPTIONS_MAX]; /* their values without secrets */
    uint32_t axis_count, row_count;
    uint32_t combinations; /* of the given values; further rows have a current value */
    uint32_t held_count;   /* the last rows; see vary_add_held */
    uint8_t rows[VARY_ROWS_MAX][VARY_OPTIONS_MAX]; /* indexes into `shown` */
};

#define VARY_VALUES_HELP                                                                           \
    "VALUES is a range (0..3, 5m..20m), a list (1,2,4), or all (for a choice, a switch or the "    \
    "order of sites)"

/* `at` is the offset of the struct vary in what the flags are read into. */
#define VARY_FLAG(at)                                                                              \
    {                                                                                              \
        "--vary", "NAME=VALUES...",                                                                \
            "compare values of an option, of a key of the scenario, as in "                        \
            "cluster.patroni.synchronous_mode=off,on, or whole files, as in "                      \
            "scenario=two.json,three.json. " VARY_VALUES_HELP                                      \
            ". Give the flag twice to compare every combination",                                  \
            CAU_FLAG_CALL, .take = vary_add, .offset = (at)                                        \
    }
int vary_add(void *into, const struct cau_flag *flag, const char *text);

/* Does it vary the cluster, and not only the policy? */
bool vary_has_design(const struct vary *vary);

/* The following two return 0, or an exit code after a message. */
int vary_expand(struct vary *vary, const struct question *question);
/* The scenario of a row. What is not varied stays as in the question. */
int vary_scenario(const struct vary *vary, uint32_t row, const struct question *question,
                  struct scenario **ret);

/* Returns the file from which a row is read, and fills `ret` with what the command line and the row
 * set in it. sim_over_done is due. */
const char *vary_inputs(const struct vary *vary, uint32_t row, const struct question *question,
                        struct sim_over *ret);

/* Adds the value that an option has in `base`, and a row for each valid combination with it. */
void vary_add_current(struct vary *vary, uint32_t axis, const struct scenario *base);

/* Adds a row that changes nothing. */
void vary_add_unchanged(struct vary *vary);

/* A value of max_failed_nodes below the current one can raise max_lost_nodes, and be less safe for
 * that reason alone. Adds a row for each such value in which max_lost_nodes stays as it is. */
void vary_add_held(struct vary *vary, const struct scenario *base);

static inline bool vary_holds_max_lost(const struct vary *vary, uint32_t row)
{
    return row < vary->row_count && row >= vary->row_count - vary->held_count;
}

/* The value of an option without its secrets; malloc'd. */
char *vary_format_value(const struct cau_options *options, const struct cau_option *option);

/* As it may be shown. */
const char *vary_value(const struct vary *vary, uint32_t row, uint32_t axis);

bool vary_has_option(const struct vary *vary, const char *name);

/* Returns whether no value gives the policy that `options` have without this option. That is so for
 * max_failed_nodes, which also sets max_lost_nodes once it is given. */
bool vary_needs_default(const struct cau_options *options, const struct cau_option *option);

/* The flags that give a command the policy of a row, those of the question included. */
void vary_append_flags(struct cau_text *text, const struct vary *vary, uint32_t row,
                       const struct question *question);

void vary_done(struct vary *vary);

#endif
