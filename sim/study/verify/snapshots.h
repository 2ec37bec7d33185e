/* Avoids simulating again what consecutive placements have in common: the run up to their last
 * fault, and a single fault up to the end of its next shorter duration. The results are exactly
 * those of runs from the start. */
#ifndef VERIFY_SNAPSHOTS_H
#define VERIFY_SNAPSHOTS_H

#include "sim/study/verify/reuse.h"

struct verify_snapshot {
    struct verify_variant variant;
    struct verify_trial trial;
    sim_nsec at; /* the trial is paused just before this time */
    bool exists;
};

/* Zero when empty. Points into itself: do not move it. */
struct verify_snapshots {
    struct verify_snapshot by_spare[2]; /* without and with a spare coordinator */
    struct verify_trial trunk;          /* with `trunk_fault`, paused before that ends */
    struct verify_fault trunk_fault;
    bool has_trunk;
    bool reuses;    /* the caller's choice: single faults use `reuse` */
    bool unchecked; /* likewise: its trials have no checker */
    struct verify_reuse reuse;
};

/* Must be called before the earlier faults of the placements change. */
void verify_snapshots_clear(struct verify_snapshots *snapshots);

/* Runs a placement up to its last fault in `ret`, which lists its moments. The snapshot for a
 * further fault is a copy of that trial. */
void verify_snapshots_begin(struct verify_snapshots *snapshots, const struct verify_base *base,
                            uint64_t seed, const struct verify_placement *placement,
                            struct verify_trial *ret);

/* Begins the trial of a placement whose last fault has a moment: in `spare`, or in the trunk if no
 * longer fault can continue that. The trial must be finished before the next call. */
struct verify_trial *verify_snapshots_branch(struct verify_snapshots *snapshots,
                                             const struct verify_base *base, uint64_t seed,
                                             const struct verify_placement *placement,
                                             struct verify_trial *spare);

/* Runs such a placement, and counts its moments. Returns false, and nothing to free, if it has to
 * be run from its start instead. */
bool verify_snapshots_run(struct verify_snapshots *snapshots, const struct verify_base *base,
                          uint64_t seed, const struct verify_placement *placement,
                          struct verify_moments *ret_moments, struct verify_measures *ret);

/* Runs such a placement only until a node's turn ends after the cluster has noticed the fault.
 * Returns true if it gets that far and never loses quorum. */
bool verify_snapshots_keep_quorum(struct verify_snapshots *snapshots,
                                  const struct verify_base *base, uint64_t seed,
                                  const struct verify_placement *placement);

#endif
