/* Faults and their costs in plain words. Each function appends a clause without a full stop. */
#ifndef VERIFY_DESCRIBE_H
#define VERIFY_DESCRIBE_H

#include "core/util/text.h"
#include "sim/study/verify/cases.h"

/* "node2 loses power for 3m while node1 restarts, and then the witness fails permanently" */
void verify_describe_faults(struct cau_text *text, const struct scenario *scenario,
                            const struct verify_result *result);

/* "quorum is lost for 2m and db is down for 2m10s" */
void verify_describe_cost(struct cau_text *text, const struct scenario *scenario,
                          const struct verify_result *result);

/* "quorum holds and db is down for 12s" */
void verify_describe_cost_without_run(struct cau_text *text, const struct scenario *scenario,
                                      const struct verify_result *result);

/* The cost or the defect, "if", and the faults. */
void verify_describe_case(struct cau_text *text, const struct scenario *scenario,
                          const struct verify_case *one);

/* A case as a row of the table, for the terminal and the page. */
struct verify_cells {
    char *fault, *effect, *without_run, *exposure;
};
void verify_cells_init(struct verify_cells *ret, const struct verify_case *one);
void verify_cells_done(struct verify_cells *cells);

#endif
