/* Turns a placement into a scenario. A run of that scenario from its start defines what the
 * placement does; runs from snapshots are only a faster way to the same result.
 *
 * These scenarios borrow most of their memory, so scenario_free must not get them. */
#ifndef VERIFY_VARIANT_H
#define VERIFY_VARIANT_H

#include "sim/run/run.h"
#include "sim/study/timing.h"
#include "sim/study/verify/fault.h"

/* The user's scenario without faults, failure rates and requests, and with only its first
 * coordinator. It has no `step` either, because nobody would let the paused run continue. */
struct verify_base {
    struct scenario scenario;
    struct sim_timing timing;
    uint32_t *indexes;    /* 0, 1, 2, ...: lists of one node, site or service point into it */
    uint32_t *site_nodes; /* the nodes, site by site */
    uint32_t *site_first; /* by site, and one more: where its nodes begin */
    bool removed_faults;  /* the user's scenario had some of the above */
};

void verify_base_init(struct verify_base *ret, const struct scenario *scenario,
                      struct sim_timing timing);
void verify_base_done(struct verify_base *base);

/* A site that loses power takes its witness along: two entries. */
#define VERIFY_ENTRIES_MAX (2 * VERIFY_FAULTS_MAX)

/* Points into itself: do not move it. */
struct verify_variant {
    struct scenario scenario;
    const struct verify_base *base;
    struct scenario_fault faults[VERIFY_ENTRIES_MAX];
    struct scenario_request requests[VERIFY_FAULTS_MAX];
    struct scenario_coordinator coordinators[VERIFY_FAULTS_MAX + 1];
    uint32_t *breaks[VERIFY_FAULTS_MAX]; /* lists of services, malloc'd */
    uint32_t first_spare;                /* of `faults` */
    bool has_spare_coordinator;          /* the last one, which starts only as a successor */
    bool anchored;
};

enum verify_form {
    VERIFY_BY_TIME,
    VERIFY_BY_STATE,   /* faults follow node states, so that a testbed can play them too */
    VERIFY_WITH_SPARE, /* by time, with room for verify_variant_inject in place of the last fault */
    VERIFY_NO_RUN,     /* the same faults in a cluster that nobody updates */
};

/* A spare coordinator makes each step slower. It pays for a later fault, because so few of those
 * share a snapshot that a second snapshot would cost more. */
static inline bool verify_needs_spare_coordinator(const struct verify_placement *placement)
{
    return placement->count > 1 || verify_successor_of(&placement->faults[0]) != VERIFY_NOBODY;
}

void verify_variant_init(struct verify_variant *ret, const struct verify_base *base,
                         const struct verify_placement *placement, enum verify_form form);
void verify_variant_done(struct verify_variant *variant);

/* Adds a fault to a run of this variant, whose time is still before the fault's. It replaces
 * the one that was injected before: only one such run may be in use at a time. */
void verify_variant_inject(struct verify_variant *variant, struct sim_play *play,
                           const struct verify_fault *fault);

/* Gives the injected fault, which has not ended yet, the end of `fault`. The world's time is
 * `shift` behind that of the fault. */
void verify_variant_extend(struct verify_variant *variant, struct sim_world *world,
                           const struct verify_fault *fault, sim_nsec shift);

#endif
