/* The verdict on a requirement. Every command decides and prints it here.
 *
 * A violation is a FAIL whatever else is unknown. A PASS needs the simulations to show that the
 * requirement holds, and no missing evidence. Everything else is INCONCLUSIVE. */
#ifndef SIM_VERDICT_H
#define SIM_VERDICT_H

#include "core/util/json_write.h"
#include "core/util/strv.h"

enum sim_verdict { SIM_PASS, SIM_INCONCLUSIVE, SIM_FAIL }; /* from best to worst */
extern const char *const sim_verdict_words[];

/* The strings are owned, and are phrases without a final period. */
struct sim_judgement {
    enum sim_verdict verdict;
    char *detail;  /* what the simulations found: "0 of 6000 runs, so less than 0.05 %" */
    char *missing; /* only if INCONCLUSIVE: "the failure rates of this cluster" */
    char *command; /* the shell command that supplies it, or NULL */
    char *example; /* only for a FAIL: the shell command that shows such a run, or NULL */
    size_t
        conditions_at; /* for a PASS: where the figures in `detail` end and its conditions begin */

    struct strv not_covered; /* only for a PASS of the fault search: the kinds it has not tried */
};

enum sim_verdict sim_verdict_decide(bool violated, bool shown, bool evidence_missing);

static inline enum sim_verdict sim_verdict_worse(enum sim_verdict a, enum sim_verdict b)
{
    return a > b ? a : b;
}

/* 0 for PASS, otherwise 1. */
int sim_verdict_exit_code(enum sim_verdict verdict);

/* Decides the verdict and copies the strings. `missing` is NULL if no evidence is missing. */
struct sim_judgement sim_judge(bool violated, bool shown, const char *detail, const char *missing,
                               const char *command);
void sim_judgement_clear(struct sim_judgement *judgement);

/* Appends "DETAIL. Missing: MISSING; run `COMMAND`". */
void sim_judgement_append_reason(struct cau_text *text, const struct sim_judgement *judgement);

/* Writes the members "Verdict" and "Detail", and "Missing", "Command", "Example" and "NotCovered"
 * if there are any. */
void sim_judgement_put_json(struct json_writer *json, const struct sim_judgement *judgement);

#endif
