/* Ways to get a scenario without writing one from scratch. Functions that return int return 0, or
 * an exit code after a message. */
#ifndef SIM_CMD_SCENARIO_H
#define SIM_CMD_SCENARIO_H

#include "core/util/strv.h"
#include "sim/run/run.h"

/* examples.c: `caucus scenario list`. */
int print_examples(bool json);

/* starter.c: `caucus scenario new`. */
struct starter {
    uint32_t nodes;    /* 0: not given */
    const char *sites; /* their number or names; NULL: not given */
    bool witness, database;
    bool postgresql; /* that is the database */
    bool patroni;
};
int print_starter(const struct starter *starter);

/* faults.c: the flag --fault. */
struct added_faults {
    struct strv texts; /* as typed */
    uint32_t *indexes; /* by text: in the scenario's faults, or UINT32_MAX for a bad update */
};
void print_fault_help(void);
/* Replaces `*scenario` with one that has the faults, and no expectation. */
int add_faults(struct scenario **scenario, struct added_faults *faults);
void note_unused_faults(const struct added_faults *faults, const struct scenario *scenario,
                        const struct sim_outcome *outcome);
void added_faults_clear(struct added_faults *faults);

#endif
