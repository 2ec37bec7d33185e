/* Decides whether a change of the policy makes runs less safe, by the three comparisons of `tune`:
 * random runs, one bad update of each kind, and single faults.
 *
 * `tune` proposes a change, so a candidate must prove that it is no worse. Here a person has made
 * the change, and it is rejected only for a difference that is significant and large enough to
 * matter. */
#ifndef TUNE_CHANGE_H
#define TUNE_CHANGE_H

#include "sim/study/assess/harm.h"
#include "sim/study/stats/measures.h"
#include "sim/study/tune/faults.h"

/* A policy that gives up does little harm, but leaves the cluster without its updates. It is less
 * safe if it aborts this share of the runs more. */
#define TUNE_MORE_ABORTS 0.25

enum tune_effect { TUNE_SAME, TUNE_LESS_SAFE, TUNE_COST, TUNE_GAIN };

struct tune_finding {
    const char *key; /* in JSON */
    enum tune_effect effect;
    double before, after; /* in the unit of the key; NAN: there is no such figure */
    char *text; /* "quorum is lost in 2 % of the runs instead of 0 %"; NULL if TUNE_SAME */
};

/* Starts as all zero. */
struct tune_change {
    struct tune_finding findings[TUNE_RISKS + BAD_KINDS + 2 + MEASURES]; /* the gravest first */
    uint32_t count;
    uint64_t placements; /* single faults that were tried with the new policy */
    bool took_node_out;  /* in any run of the new policy */
};

/* Compares options->scenario with `before`, the same cluster under another policy. Uses the engine,
 * seed, runs and jobs of the options. Returns 0, or < 0 with a message (malloc'd). */
int tune_change_compare(struct tune_change *ret, const struct sim_estimate_options *options,
                        const struct scenario *before, char **reterr_why);
void tune_change_clear(struct tune_change *change);

/* The number of findings with this effect. */
uint32_t tune_change_count(const struct tune_change *change, enum tune_effect effect);

#endif
