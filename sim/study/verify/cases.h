/* The placements that are worth showing. Each is reduced to the faults that it needs, written as a
 * scenario, and replayed from that text; its figures are those of the replay. */
#ifndef VERIFY_CASES_H
#define VERIFY_CASES_H

#include "sim/study/verify/timings.h"

struct verify_case {
    struct verify_pass *pass;
    struct verify_id id;
    struct verify_result result;
    uint64_t count;  /* placements in its group */
    uint32_t kinds;  /* of a group of single faults: bits of enum verify_kind */
    sim_nsec danger; /* likewise: see verify_findings_danger */
    const struct sim_requirement *measure; /* the figure by which it was chosen, or NULL */
    int64_t measured;
    uint32_t requirement; /* that it breaks most, with the figure above; UINT32_MAX: none */
    uint8_t form;         /* enum verify_form */
    bool is_failover;     /* the longest one, where the run makes no single fault worse than that */
    bool crashed;         /* the simulation did */
    char violation[VERIFY_VIOLATION_MAX];
    char remedy[256]; /* see remedy.h; "" if there is none */
    bool remedy_simulated;
};

/* Is it in the table, unlike defects and violated requirements? */
static inline bool verify_is_row(const struct verify_case *one)
{
    return one->requirement == UINT32_MAX && one->result.harm != VERIFY_DEFECT;
}

/* In this order: defects; single faults, worst first; combinations; violated requirements. */
struct verify_cases {
    struct verify_case *list;
    uint32_t count;
};

/* Returns 0, or < 0 with a sentence (malloc'd). The caller frees the list in any case. */
int verify_cases_make(const struct verify_timings *timings, struct verify_cases *ret,
                      char **reterr_why);

/* The first step of that, in select.c. */
void verify_cases_select(const struct verify_timings *timings, struct verify_cases *ret);

/* The case that violates a requirement most, or NULL. */
const struct verify_case *verify_violation(const struct verify_cases *cases, uint32_t requirement);

/* The worst single fault that the run makes worse (or else its longest failover), and the worst
 * that it does not. The worse of the two comes first. Returns how many there are. */
uint32_t verify_worst_singles(const struct verify_cases *cases, const struct verify_case *ret[2]);

/* The worst single fault that costs quorum, or NULL. */
const struct verify_case *verify_quorum_single(const struct verify_cases *cases);

/* The first case may be a loss of quorum without a realistic downtime. Returns the single fault
 * with the longest downtime if that exceeds the one of `shown`, or else NULL. */
const struct verify_case *verify_longer_single(const struct verify_cases *cases,
                                               const struct verify_result *shown);

/* For how long of the run its effect is possible. SIM_NEVER unless it is a single fault with a
 * moment, in a realistic timing. */
sim_nsec verify_case_exposure(const struct verify_case *one);

/* The case as a scenario file, malloc'd. */
char *verify_case_write(const struct verify_case *one, const char *name, const char *note);

#endif
