/* The placements that are worth showing. Each is reduced to the faults that it needs, written as a
 * scenario, and replayed from that text; its figures are those of the replay. */
#ifndef VERIFY_CASES_H
#define VERIFY_CASES_H

#include "sim/study/verify/search.h"

struct verify_case {
    struct verify_id id;
    struct verify_result result;
    uint64_t count;  /* placements in its group */
    uint32_t kinds;  /* of a group of single faults: bits of enum verify_kind */
    sim_nsec danger; /* likewise: see verify_findings_danger */
    int64_t measured;
    uint32_t requirement; /* that it breaks most, with the figure above; UINT32_MAX: none */
    uint8_t form;         /* enum verify_form */
    bool is_failover;     /* the longest one, where the run makes no single fault worse than that */
    bool crashed;         /* the simulation did */
    char violation[VERIFY_VIOLATION_MAX];
};

/* In this order: defects; single faults that the run makes worse, and those that it does not;
 * combinations; nodes that are left out of service; broken requirements. */
struct verify_cases {
    struct verify_case *list;
    uint32_t count;
};

/* Returns 0, or < 0 with a sentence (malloc'd). The caller frees the list in any case. */
int verify_cases_make(const struct verify_search *search, const struct verify_findings *findings,
                      struct verify_cases *ret, char **reterr_why);

/* The worst single fault that the run makes worse (or else its longest failover), and the worst
 * that it does not. The worse of the two comes first. Returns how many there are. */
uint32_t verify_worst_singles(const struct verify_cases *cases, const struct verify_case *ret[2]);

/* The case as a scenario file, malloc'd. */
char *verify_case_write(const struct verify_space *space, const struct verify_case *one,
                        const char *name, const char *note);

#endif
