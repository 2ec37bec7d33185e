/* The one definition of "less safe". `policy check` applies it to a person's change, and `tune`,
 * --vary and campaigns apply it to the change that they are about to recommend.
 *
 * It compares random runs, one bad update of each kind, and single faults. A change is less safe
 * only by a difference that is significant and large enough to matter. Both policies are measured
 * against the higher of their minimums of instances. */
#ifndef TUNE_CHANGE_H
#define TUNE_CHANGE_H

#include "sim/study/assess/harm.h"
#include "sim/study/stats/measures.h"
#include "sim/study/tune/faults.h"

/* A policy that gives up does little harm, but leaves the cluster without its updates. It is less
 * safe if it aborts this share of the runs more. */
#define TUNE_MORE_ABORTS 0.25

#define TUNE_CHANGE_RUNS_MIN 100u

enum tune_effect { TUNE_SAME, TUNE_LESS_SAFE, TUNE_COST, TUNE_GAIN };

struct tune_finding {
    const char *key; /* in JSON */
    enum tune_effect effect;
    double before, after; /* in the unit of the key; NAN: there is no such figure */
    char *text; /* "quorum is lost in 2 % of the runs instead of 0 %"; NULL if TUNE_SAME */
};

/* Starts as all zero. */
struct tune_change {
    struct tune_finding findings[TUNE_RISKS + 2 * BAD_KINDS + 6 + MEASURES]; /* the gravest first */
    uint32_t count;
    char *examples[MEASURES]; /* commands for runs in which the new policy is less safe, or NULL */
    uint64_t placements;      /* single faults that were tried with the new policy */
    bool took_node_out;       /* in any run of the new policy */
    bool outlasts_trace;      /* more than one in twenty does */
    struct sim_strikes strikes; /* under either policy */
};

/* Compares options->scenario with `before`, the same cluster under another policy. Uses the engine,
 * seed, runs, jobs and stop of the options. Returns 0, 1 if it was stopped, or < 0 with a message
 * (malloc'd). */
int tune_change_compare(struct tune_change *ret, const struct sim_estimate_options *options,
                        const struct scenario *before, char **reterr_why);
void tune_change_clear(struct tune_change *change);

/* A scenario in which nothing fails at random would make all policies look alike. Returns the
 * example rates that it needs (as for --assume), or NULL. */
const char *tune_change_assumption(const struct scenario *scenario);

/* The number of random runs for each policy if --runs is `given`, or is not (0). */
uint32_t tune_change_runs(uint32_t given, enum engine_id engine);

/* Finds out whether `policy check` would reject the change from `before` to options->scenario, with
 * the rates that it would assume; options->runs is as `given` above. Sets `*ret_loss` to the
 * gravest loss (malloc'd), or to NULL. If `any_loss` will do, it skips the single faults once it
 * has one. Returns as tune_change_compare does. */
int tune_change_find_loss(const struct sim_estimate_options *options, const struct scenario *before,
                          bool any_loss, char **ret_loss, char **reterr_why);

/* Returns the command for a run that shows a finding, or NULL. */
const char *tune_change_example(const struct tune_change *change, uint32_t finding);

/* The number of findings with this effect. */
uint32_t tune_change_count(const struct tune_change *change, enum tune_effect effect);

#endif
