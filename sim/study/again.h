/* The command that makes a run again, for those who want to see it. */
#ifndef SIM_AGAIN_H
#define SIM_AGAIN_H

#include "core/util/strv.h"
#include "core/util/text.h"
#include "scenarios/format/engine_id.h"
#include "sim/study/over.h"

#include <stddef.h>
#include <stdint.h>

struct sim_again {
    const char *scenario;
    const struct strv *faults; /* the values of --fault, or NULL */
    enum engine_id engine;
    const struct sim_over *over; /* or NULL */
    const char *decider;         /* NULL: the core */
    char *const *settings;       /* each "policy.NAME=VALUE", or NULL, which is left out */
    size_t setting_count;
    uint64_t seed, run;
};

/* "caucus simulate SCENARIO ...", as a shell takes it. */
void sim_again_say(struct cau_text *text, const struct sim_again *again);

/* Appends commands that search for the worst case of a requirement and then simulate it. Such a
 * case has its own durations and no other faults, so only a file can describe it. */
void sim_again_append_worst(struct cau_text *text, const struct sim_again *again,
                            const char *requirement);
#define SIM_VIOLATION_FILE "case-00.json" /* `verify` saves the first violation under this name */

/* Only the flags of `over`, each after a space. */
void sim_again_append_flags(struct cau_text *text, const struct sim_over *over);

#endif
