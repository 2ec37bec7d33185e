/* Reuses parts of earlier runs. After a node's turn, a trial computes a digest of its state
 * (sim/world/digest.h). If an earlier trial has been in that state, at whatever time, this one adds
 * the time and the downtime that followed there:
 *
 * - up to the end of the run, if its fault is over, is permanent, or ends just as much later;
 * - otherwise up to the last turn before its fault ends. It then continues from a snapshot of the
 *   earlier trial, and the difference between their clocks is its `shift`. */
#ifndef VERIFY_REUSE_H
#define VERIFY_REUSE_H

#include "sim/study/verify/trial.h"
#include "sim/study/verify/variant.h"

/* Zero when empty. All trials must have the same scenario but for one fault with a moment. */
struct verify_reuse {
    struct verify_remainder **remainders; /* by digest; a newer one replaces another */
    struct verify_stop **stops;           /* the latest ones */
    struct verify_remainder *last_stop;   /* of the trial that was advanced last, or NULL */
    uint32_t stop_count, next_stop;
    uint64_t ended_early, jumps;
};

void verify_reuse_clear(struct verify_reuse *reuse);

/* The digest of a trial that has just finished a turn; false if its state has none. */
bool verify_trial_digest(const struct verify_trial *trial, struct sim_digest *ret);

/* Runs the trial until just before the end of `fault`, which was injected through `variant`. */
void verify_reuse_advance(struct verify_reuse *reuse, struct verify_trial *trial,
                          struct verify_variant *variant, const struct verify_fault *fault);

/* As verify_trial_finish. `fault` is NULL unless the trial continues the one that was advanced
 * last; it may be permanent now. Returns false, and nothing to free, if the trial has continued
 * from another one's snapshot and the checker has then looked at that one's past. */
bool verify_reuse_finish(struct verify_reuse *reuse, struct verify_trial *trial,
                         const struct verify_fault *fault, struct verify_measures *ret);

#endif
