/* Runs the placements of a space on several processes. A simulation that crashes costs one
 * placement, which counts as a defect. */
#ifndef VERIFY_SEARCH_H
#define VERIFY_SEARCH_H

#include "sim/study/verify/findings.h"

#include <signal.h>

struct verify_search {
    struct verify_space *space;
    uint32_t faults; /* at most so many in one run */
    uint64_t budget; /* placements of two faults, and as many of three */
    uint32_t jobs;
    uint32_t shard, shards; /* only this part, from 0, of so many; 0 shards: all */
    const struct sim_requirement *requirements;
    uint32_t requirement_count;
    uint32_t required_faults;          /* the requirements apply to placements of up to so many */
    const volatile sig_atomic_t *stop; /* if set, the search fails without a message; or NULL */
    void *ctx;
    /* After each number; may be NULL. `row` is NULL if the simulation crashed. */
    void (*report)(void *ctx, const struct verify_row *row, uint64_t done, uint64_t total);
};

/* Adds what it finds to `findings`. Returns 0, or < 0 with a sentence (malloc'd). */
int verify_search_run(const struct verify_search *search, struct verify_findings *findings,
                      char **reterr_why);

/* To placements of up to how many faults a requirement applies. */
static inline uint32_t verify_required_faults(const struct verify_search *search, uint32_t index)
{
    return search->requirements[index].single ? 1 : search->required_faults;
}

/* Does the budget reach every pair? `findings` has all single faults. */
bool verify_search_has_all_pairs(const struct verify_search *search,
                                 const struct verify_findings *findings);

#endif
