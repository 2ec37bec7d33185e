/* The command that makes a run again, for those who want to see it. */
#ifndef SIM_AGAIN_H
#define SIM_AGAIN_H

#include "core/util/text.h"
#include "scenarios/format/engine_id.h"
#include "sim/study/over.h"

#include <stddef.h>
#include <stdint.h>

struct sim_again {
    const char *scenario;
    enum engine_id engine;
    const struct sim_over *over; /* or NULL */
    const char *decider;         /* NULL: the core */
    char *const *settings;       /* each "policy.NAME=VALUE", or NULL, which is left out */
    size_t setting_count;
    uint64_t seed, run;
};

/* "caucus simulate SCENARIO ...", as a shell takes it. */
void sim_again_say(struct cau_text *text, const struct sim_again *again);

/* Only the flags of `over`, each after a space. */
void sim_again_append_flags(struct cau_text *text, const struct sim_over *over);

#endif
