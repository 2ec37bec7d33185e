/* See snapshots.h. */
#include "sim/study/verify/snapshots.h"

#include <stdlib.h>

static void drop_trunk(struct verify_snapshots *snapshots)
{
    if (snapshots->has_trunk) {
        verify_trial_drop(&snapshots->trunk);
    }
    snapshots->has_trunk = false;
}

static void drop(struct verify_snapshot *snapshot)
{
    if (snapshot->exists) {
        verify_trial_drop(&snapshot->trial);
        verify_variant_done(&snapshot->variant);
    }
    snapshot->exists = false;
}

void verify_snapshots_clear(struct verify_snapshots *snapshots)
{
    drop_trunk(snapshots);
    verify_reuse_clear(&snapshots->reuse);
    drop(&snapshots->by_spare[false]);
    drop(&snapshots->by_spare[true]);
}

/* Renews the snapshot's variant, and begins a run of all faults but the last in `ret`. */
static void begin(struct verify_snapshot *snapshot, const struct verify_base *base, uint64_t seed,
                  const struct verify_placement *placement, bool unchecked,
                  struct verify_trial *ret)
{
    char *why = NULL;
    drop(snapshot);
    verify_variant_init(&snapshot->variant, base, placement, VERIFY_WITH_SPARE);
    if (!(unchecked ? verify_trial_begin_unchecked
                    : verify_trial_begin)(ret, &snapshot->variant.scenario, seed, &why)) {
        abort(); /* the same options have been accepted for the run without faults */
    }
    sim_play_skip_journals(ret->run.play);
    snapshot->exists = true;
    snapshot->at = 0;
}

void verify_snapshots_begin(struct verify_snapshots *snapshots, const struct verify_base *base,
                            uint64_t seed, const struct verify_placement *placement,
                            struct verify_trial *ret)
{
    struct verify_snapshot *snapshot = &snapshots->by_spare[true];
    struct verify_placement longer = *placement;
    longer.count++;
    begin(snapshot, base, seed, &longer, snapshots->unchecked, ret);
    verify_moments_keep(&ret->moments, base->scenario.node_count);
    snapshot->at = placement->faults[placement->count - 1].when.at;
    if (snapshot->at > 0) {
        sim_play_until(ret->run.play, snapshot->at - 1);
    }
    verify_trial_copy(&snapshot->trial, ret);
}

/* Brings the snapshot to just before the last fault of the placement. */
static void advance(struct verify_snapshot *snapshot, const struct verify_base *base, uint64_t seed,
                    const struct verify_placement *placement, bool unchecked)
{
    sim_nsec at = placement->faults[placement->count - 1].when.at;
    if (!snapshot->exists || snapshot->at > at) {
        begin(snapshot, base, seed, placement, unchecked, &snapshot->trial);
    }
    if (snapshot->at < at) {
        sim_play_until(snapshot->trial.run.play, at - 1);
        snapshot->at = at;
    }
}

static bool continues_trunk(const struct verify_snapshots *snapshots,
                            const struct verify_fault *fault)
{
    const struct verify_fault *shorter = &snapshots->trunk_fault;
    return snapshots->has_trunk && verify_is_same_fault(shorter, fault) &&
           shorter->when.at == fault->when.at && shorter->lasts < fault->lasts;
}

struct verify_trial *verify_snapshots_branch(struct verify_snapshots *snapshots,
                                             const struct verify_base *base, uint64_t seed,
                                             const struct verify_placement *placement,
                                             struct verify_trial *spare)
{
    const struct verify_fault *fault = &placement->faults[placement->count - 1];
    struct verify_snapshot *snapshot =
        &snapshots->by_spare[verify_needs_spare_coordinator(placement)];
    struct verify_trial *trunk = &snapshots->trunk;
    if (continues_trunk(snapshots, fault)) {
        verify_variant_extend(&snapshot->variant, sim_play_world(trunk->run.play), fault,
                              trunk->shift);
    } else {
        drop_trunk(snapshots);
        advance(snapshot, base, seed, placement, snapshots->unchecked);
        verify_trial_copy(trunk, &snapshot->trial);
        verify_variant_inject(&snapshot->variant, trunk->run.play, fault);
        verify_moments_restart(&trunk->moments, fault->when.at);
    }
    /* The faults with a detail have a single duration. */
    snapshots->has_trunk = placement->count == 1 && fault->lasts != SIM_NEVER &&
                           fault->kind != VERIFY_COORDINATOR_DEATH && fault->detail == 0;
    if (!snapshots->has_trunk) {
        return trunk;
    }
    if (snapshots->reuses) {
        verify_reuse_advance(&snapshots->reuse, trunk, &snapshot->variant, fault);
    } else {
        verify_trial_advance(trunk, fault->when.at + fault->lasts - 1);
    }
    snapshots->trunk_fault = *fault;
    verify_trial_copy(spare, trunk);
    return spare;
}

bool verify_snapshots_run(struct verify_snapshots *snapshots, const struct verify_base *base,
                          uint64_t seed, const struct verify_placement *placement,
                          struct verify_moments *ret_moments, struct verify_measures *ret)
{
    const struct verify_fault *fault = &placement->faults[placement->count - 1];
    bool extends = continues_trunk(snapshots, fault), valid = true;
    struct verify_trial spare,
        *trial = verify_snapshots_branch(snapshots, base, seed, placement, &spare);
    if (placement->count == 1 && snapshots->reuses) {
        bool on_trunk = extends || snapshots->has_trunk;
        valid = verify_reuse_finish(&snapshots->reuse, trial, on_trunk ? fault : NULL, ret);
    } else {
        verify_trial_finish(trial, ret);
    }
    *ret_moments = trial->moments;
    return valid;
}

bool verify_snapshots_keep_quorum(struct verify_snapshots *snapshots,
                                  const struct verify_base *base, uint64_t seed,
                                  const struct verify_placement *placement)
{
    const struct verify_fault *fault = &placement->faults[placement->count - 1];
    /* A node that rejoins in time has to be missed a second time. */
    sim_nsec noticed = fault->when.at + 2 * verify_rejoining_cut(&base->scenario);
    struct verify_trial spare,
        *trial = verify_snapshots_branch(snapshots, base, seed, placement, &spare);
    verify_trial_advance(trial, noticed);
    bool keeps = verify_trial_next_turn(trial, SIM_NEVER) && trial->run.meter.quorum.total == 0 &&
                 trial->run.meter.quorum.since == SIM_NEVER;
    verify_trial_drop(trial);
    return keeps;
}
