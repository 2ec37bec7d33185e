/* Numbers all placements, and runs one by its number.
 *
 * A single fault has its number on the run without faults: the timeless ones, then moment by
 * moment all others. A later fault has one on the course that the earlier ones produce. There are
 * too many of those, so they are taken in draws: one course, and VERIFY_DRAW numbers on it. The
 * order of draws looks random, and reaches every pair exactly once. */
#ifndef VERIFY_SPACE_H
#define VERIFY_SPACE_H

#include "sim/study/verify/judge.h"
#include "sim/study/verify/snapshots.h"

#define VERIFY_DRAW 16u

struct verify_id {
    uint64_t number; /* of a single fault; otherwise draw * VERIFY_DRAW + its place in the draw */
    uint32_t faults; /* 0: the run without faults */
};

struct verify_space_options {
    uint64_t seed;
    uint32_t kinds;       /* bits of enum verify_kind */
    bool permanent;       /* only faults that last for ever */
    uint64_t singles_max; /* fewer moments are used to keep within it; 0: no limit */
    uint32_t complete;    /* bits of the enum sim_timing_kind to which that limit does not apply */
    struct sim_timing timing;
    bool plain; /* simulate every run to its end; see reuse.h */
    /* Only what costs.h adds up is read, so runs omit the checker. */
    bool costs_only;
    bool quorum_only; /* set for one timing: a run ends once it has shown that quorum holds */
};

/* A run with some faults, on which one more is placed. */
struct verify_course {
    struct verify_placement placement;
    struct verify_moments moments;
    uint32_t first_timeless; /* of the catalog: those from here on may be added */
    uint64_t size;           /* how many numbers it has */
    /* The result of verify_storage_durations for the moment that was asked for last, or NULL. */
    sim_nsec *storage_durations;
    uint32_t storage_moment;
};

/* What the run without faults does with the services that can migrate: see migrating.h. */
enum verify_migrating {
    VERIFY_MIGRATING_UNKNOWN,
    VERIFY_MIGRATING_ONLY,
    VERIFY_MIGRATING_RESTARTS
};

/* Points into itself: do not move it. */
struct verify_space {
    struct verify_base base;
    struct verify_catalog catalog;
    struct verify_judge judge;
    struct verify_course plain;        /* without faults */
    struct verify_measures *idle;      /* by fault of the catalog: see verify_judge */
    struct verify_measures *full_disk; /* by write of `plain`: see full_disk.h */
    enum verify_migrating migrating;
    bool quorum_only; /* as in the options */
    /* What consecutive numbers share. */
    struct verify_course drawn;
    struct verify_measures drawn_measures;
    struct verify_id drawn_id;
    uint64_t drawn_first;
    struct verify_snapshots snapshots;
};

/* Runs the scenario without faults. Returns false with a sentence (malloc'd). */
bool verify_space_init(struct verify_space *ret, const struct scenario *scenario,
                       const struct verify_space_options *options, char **reterr_why);
void verify_space_done(struct verify_space *space);

/* Returns the number of faults that are tried at each moment. */
uint32_t verify_space_timed_count(const struct verify_space *space);

/* Finds a placement; this runs all of its faults but the last, and the last too if it is degraded
 * storage. False: the number has none. */
bool verify_space_find(struct verify_space *space, struct verify_id id,
                       struct verify_placement *ret);

/* Runs the placement that was found last. The caller frees the measures' `down`.
 * *ret_size: how many ways there are to add a fault to it. */
void verify_space_run(struct verify_space *space, const struct verify_placement *placement,
                      struct verify_measures *ret, uint64_t *ret_size);

/* Runs any placement from its start. */
void verify_space_replay(const struct verify_space *space, const struct verify_placement *placement,
                         struct verify_measures *ret);

/* How many single faults fall into long waits. */
uint64_t verify_space_idle_size(const struct verify_space *space);

/* The number of the single fault that a search tries in this place: target by target, because
 * runs with the same target meet the same states. */
uint64_t verify_space_order(const struct verify_space *space, uint64_t place);

/* Returns the end of the consecutive faults of the catalog that have the same target as this one,
 * which must not be timeless. */
uint32_t verify_space_target_end(const struct verify_space *space, uint32_t fault);

/* Of a single fault: its place in the catalog, and its moment, or UINT32_MAX if it is timeless. */
void verify_space_split(const struct verify_space *space, uint64_t number, uint32_t *ret_fault,
                        uint32_t *ret_moment);

#endif
