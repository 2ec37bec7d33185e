/* The worst that each single fault costs, over all its moments and durations. Moments differ from
 * one policy to the next, faults do not; so this is how policies are compared. */
#ifndef VERIFY_COSTS_H
#define VERIFY_COSTS_H

#include "sim/study/verify/findings.h"

struct verify_fault_cost {
    struct verify_fault fault; /* its kind, target and detail */
    uint32_t tried, aborted;   /* runs */
    bool writes_lost;          /* also by the usual lag of a replica */
    bool quorum_lost, quorum_stays_lost;
    bool service_lost; /* one stays down */
    sim_nsec down;     /* the longest downtime of a service that comes back */
    uint32_t service;  /* which one that is */
    uint32_t lost, unpatched;
};

struct verify_costs {
    struct verify_fault_cost *list; /* malloc'd */
    uint32_t count;
};

void verify_costs_init(struct verify_costs *ret, const struct verify_catalog *catalog);

/* For verify_search.report, with a struct verify_costs as its `ctx`. */
void verify_costs_add(void *ctx, const struct verify_row *row, uint64_t done, uint64_t total);

/* NULL: the catalog has no such fault. */
struct verify_fault_cost *verify_costs_find(const struct verify_costs *costs,
                                            const struct verify_fault *fault);

#endif
