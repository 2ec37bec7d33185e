/* Compares variants of one scenario under the same random conditions, and chooses one. */
#ifndef SIM_COMPARE_H
#define SIM_COMPARE_H

#include "sim/study/estimate.h"

/* In the order in which they decide. Less is better. A variant that gives up early has little
 * downtime and is soon over, so what it leaves unpatched comes before these. */
enum sim_criterion {
    SIM_BY_QUORUM_LOST,  /* 0 or 1 */
    SIM_BY_SERVICE_LOST, /* 0 or 1: one is still down at the end */
    SIM_BY_NODES_LOST,
    SIM_BY_UNPATCHED,
    SIM_BY_ABORTED,  /* 0 or 1: it ends as neither Succeeded nor PartiallyFailed */
    SIM_BY_DOWNTIME, /* of the service that is down longest, ms */
    SIM_BY_EXPOSED,  /* with no vote to spare, ms */
    SIM_BY_OVERRUN,  /* 0 or 1: it does not finish within its first window */
    SIM_BY_DURATION, /* ms; NAN: it is aborted, which is no way of being fast */
    SIM_CRITERIA
};

struct sim_variant {
    struct scenario *scenario; /* owned */
    struct sim_estimate estimate;
    double *values[SIM_CRITERIA]; /* by run */
    double means[SIM_CRITERIA];
    sim_nsec duration; /* 90th percentile of the runs that finish; SIM_NEVER: there are none */
    uint32_t worst;    /* the service with the most downtime, or CAU_NO_NODE */
    bool eligible;     /* set by the caller: it may be chosen */
    bool preferred;    /* set by the caller: among equals, it is */
    uint8_t beaten_in; /* the criterion that ruled it out; SIM_CRITERIA: none did */
};

/* Simulates variant->scenario; the other options are the same for all variants. Returns 0, or < 0
 * with a sentence (malloc'd). sim_variant_done is due in any case. */
int sim_variant_run(struct sim_variant *variant, struct sim_estimate_options options,
                    char **reterr_why);
void sim_variant_done(struct sim_variant *variant);

/* Is `a` worse by enough to matter, and with 99.5 % confidence? */
bool sim_variant_is_worse(const struct sim_variant *a, const struct sim_variant *b,
                          enum sim_criterion criterion);

/* Criterion by criterion, rules out the variants that are worse than the best one that is left.
 * Returns the index of the choice. At least one must be eligible. */
uint32_t sim_variants_choose(struct sim_variant *variants, uint32_t count);

#endif
