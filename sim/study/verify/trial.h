/* One run of the search, measured against the simulated world and checked for broken invariants. */
#ifndef VERIFY_TRIAL_H
#define VERIFY_TRIAL_H

#include "sim/study/meter/measure.h"
#include "sim/study/verify/moments.h"

#define VERIFY_VIOLATION_MAX 256

/* The figures of the meter that the search uses. Durations are totals up to the end of the
 * aftermath, which begins only when the faults have ended. SIM_NEVER: no recovery by then. */
struct verify_measures {
    sim_nsec no_quorum;
    sim_nsec *down;         /* by service; malloc'd */
    sim_nsec end;           /* of the run */
    sim_nsec length;        /* of the run, without the wait for its first window */
    uint32_t out;           /* nodes that are off, outside the cluster or in our standby at last */
    uint32_t out_node;      /* one of them, if possible one in standby */
    uint32_t unpatched;     /* RESULT_UNPATCHED */
    uint32_t lost;          /* RESULT_NODES_LOST */
    uint8_t status;         /* enum cau_status; NONE: the last coordinator died, or waits */
    uint8_t why;            /* enum cau_reason */
    uint32_t stale_service; /* with `stale` */
    bool loses_writes;      /* also by the usual lag of a replica */
    bool stale;             /* a replica was promoted while it was behind */
    bool unfenced;          /* fencing has failed */
    bool aborted;           /* as in MEASURE_ABORTED */
    bool orphaned;          /* the last coordinator died with its node */
    bool endless;           /* it waits without a time limit */
    bool took_node_out;     /* the run drained or restarted one */
    bool guessed;         /* the scenario does not know where roles go in a state that it reached */
    uint32_t guessed_out; /* the most nodes that were out in such a state */
    char violation[VERIFY_VIOLATION_MAX]; /* the first broken invariant, or "" */
};

/* Points into itself: do not move it. */
struct verify_trial {
    struct sim_watch watch;
    const struct scenario *scenario;
    struct sim_measurement run; /* may lack the checker, as when no coordinator starts */
    struct verify_moments moments;
    sim_nsec shift;      /* the run's time minus the world's; see reuse.h */
    uint32_t look_backs; /* of the checker, once the trial is finished */
    uint32_t look_backs_at_jump;
    uint32_t lockings; /* times that a coordinator has taken the lock */
    bool jumped;       /* it continues from another trial's snapshot */
    bool over;
    bool turn_ended; /* a node has got its result, and no event has followed yet */
    bool halt;       /* after that event */
};

/* Returns false with a sentence (malloc'd) if the scenario's options do not fit it. */
bool verify_trial_begin(struct verify_trial *ret, const struct scenario *scenario, uint64_t seed,
                        char **reterr_why);

/* The same without the checker, for a search that only measures. */
bool verify_trial_begin_unchecked(struct verify_trial *ret, const struct scenario *scenario,
                                  uint64_t seed, char **reterr_why);

/* How often the run or its checker has used a part of the past that digests leave out. */
uint32_t verify_trial_look_backs(const struct verify_trial *trial);

/* A snapshot of a trial. The copy only counts its moments. */
void verify_trial_copy(struct verify_trial *ret, const struct verify_trial *from);

/* Runs it up to and including `until`, or until the run is over. */
void verify_trial_advance(struct verify_trial *trial, sim_nsec until);

/* The same, but it also stops just after a node's result, and then returns true. */
bool verify_trial_next_turn(struct verify_trial *trial, sim_nsec until);

/* By the world's time, when the last fault that ends at all has ended, or now if that is later. */
sim_nsec verify_trial_end_of_faults(const struct verify_trial *trial);

/* Runs it to its end, and frees all but its moments. */
void verify_trial_finish(struct verify_trial *trial, struct verify_measures *ret);

/* Frees one that is not finished. */
void verify_trial_drop(struct verify_trial *trial);

#endif
