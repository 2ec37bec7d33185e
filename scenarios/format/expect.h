/* Holds what came of a run, simulated or real, to what its scenario expects. */
#ifndef SCENARIO_EXPECT_H
#define SCENARIO_EXPECT_H

#include "scenarios/format/scenario.h"

struct scenario_differences {
    void (*tell)(void *ctx, const char *sentence); /* called for each difference */
    void *ctx;
    uint32_t count; /* so far */
};

void scenario_differ(struct scenario_differences *to, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* What came of a run, as the simulator or the testbed saw it. */
struct scenario_outcome {
    const char *const *statuses; /* by coordinator: its status, "Died" or "did not end" */
    int exit;                    /* this and the next two: of the principal coordinator */
    const char *status, *error;  /* the name of the reason, "None" if there is none */
    const char *report;          /* report.json, or NULL */
    const uint32_t *suspends;    /* the nodes in the order in which they were suspended */
    uint32_t suspend_count;
    int64_t restarts;       /* < 0: not known */
    const uint32_t *roles;  /* by role: its node at the end, or CAU_NO_NODE; NULL: not known */
    const uint32_t *faults; /* by fault of the scenario: how often it happened */
};

/* Compares everything but `never_drained`, which each backend judges by its own evidence. */
void scenario_expect_outcome(const struct scenario *scenario, const struct scenario_expect *expect,
                             const struct scenario_outcome *outcome,
                             struct scenario_differences *to);

#endif
