/* Deciders with one defect each: the checker has to catch them, or it proves nothing. */
#ifndef MUTANTS_H
#define MUTANTS_H

#include "core/driver/turn.h"

struct mutant {
    const char *name;
    const char *finding; /* part of the first violation that some seed must show */
    int (*init)(void *state, const struct cau_plan *plan, const void *settings,
                const char **reterr_why);
    void (*step)(void *state, const struct cau_event *event, struct cau_actions *ret);
    bool as_rival; /* no helper of Caucus covers for it, by refusing a restart or a drain */
};

extern const struct mutant mutants[];
extern const size_t mutant_count;

struct cau_decider_ops mutant_decider(const struct mutant *mutant);

#endif
