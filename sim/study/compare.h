/* Compares variants of one scenario under the same conditions, and chooses one. */
#ifndef SIM_COMPARE_H
#define SIM_COMPARE_H

#include "sim/study/estimate.h"
#include "sim/study/stats/measures.h"

struct sim_variant {
    struct scenario *scenario; /* owned */
    struct sim_estimate estimate;
    double *values[MEASURES]; /* by run; NULL: the means are exact, not those of a sample */
    double means[MEASURES];   /* of the duration: over the runs that finish */
    double figures[MEASURES]; /* as they are shown; NAN: the measure does not apply */
    uint32_t worst;           /* the service with the most downtime, or CAU_NO_NODE */
    enum sim_verdict verdict; /* on all requirements */
    bool preferred;           /* set by the caller: among equals, it is chosen */
    bool eligible;            /* no other has a better verdict */
    uint8_t beaten_in;        /* the measure that ruled it out; MEASURES: none did */
};

/* Simulates variant->scenario; the other options are the same for all variants. Returns 0, or < 0
 * with a message (malloc'd). sim_variant_done is due in any case. */
int sim_variant_run(struct sim_variant *variant, struct sim_estimate_options options,
                    char **reterr_why);
void sim_variant_done(struct sim_variant *variant);

/* Is `a` worse by enough to matter, and with 99.5 % confidence? */
bool sim_variant_is_worse(const struct sim_variant *a, const struct sim_variant *b,
                          enum measure measure);

/* Measure by measure, rules out the variants that are worse than another one that is left.
 * Returns the index of the choice. */
uint32_t sim_variants_choose(struct sim_variant *variants, uint32_t count);

#endif
