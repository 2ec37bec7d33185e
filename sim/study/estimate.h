/* What many runs of one scenario come to: how long they take, how probable each event is, and
 * whether requirements hold. `forecast` and `policy validate` take their figures from here. */
#ifndef SIM_ESTIMATE_H
#define SIM_ESTIMATE_H

#include "sim/study/again.h"
#include "sim/study/evidence.h"
#include "sim/study/lengths.h"
#include "sim/study/sample.h"
#include "sim/study/stats/stops.h"

#include <errno.h>
#include <signal.h>

#define SIM_CONFIDENCE 0.95 /* of each bound by itself */
#define SIM_RUNS_MAX   10000000u
#define SIM_NO_RUN     UINT32_MAX

/* How often something happened, and its probability with each stratum weighted by its rate. */
struct sim_count {
    uint32_t hits;                         /* in the plain runs */
    uint32_t by_stratum[STATS_STRATA_MAX]; /* in all runs */
    uint32_t first;                        /* the number of such a run, or SIM_NO_RUN */
    double probability, low, high;
    uint32_t roots; /* of importance splitting, which then gave those three; 0: runs were counted */
};

/* The number of runs, of all strata, in which it happened. */
uint32_t sim_count_total(const struct sim_count *count);

/* The standard error of its probability. */
double sim_count_error(const struct sim_count *count);

/* Is the probability below the limit? */
enum sim_verdict sim_verdict_of(const struct sim_count *count, double limit);

struct sim_estimate_options {
    const struct scenario *scenario;
    const struct scenario *at_higher_rates; /* as in struct sim_cell */
    enum engine_id engine;
    const struct cau_decider_ops *decider; /* NULL: the core */
    const struct sim_requirement *requirements;
    uint32_t requirement_count;
    uint32_t rare;              /* a bit for each requirement that needs importance splitting */
    struct sim_subject subject; /* for the advice after an INCONCLUSIVE, */
    const char *runs_flag;      /* as is the name of the flag that sets `runs` */
    uint32_t runs_max;          /* and the most that it accepts; 0: SIM_RUNS_MAX */
    uint64_t seed, first_run;
    uint32_t runs, jobs;
    double least_share;                /* as for sim_lengths_init */
    const volatile sig_atomic_t *stop; /* as in struct sim_pool, or NULL */
    bool courses;                      /* these three as in struct sim_sample */
    int64_t *service_down;
    uint32_t detailed;
    struct sim_again again; /* how a message names a run; `scenario` NULL: by its number */
    /* Gets each run with its index in the estimate's strata, in no particular order; or NULL. */
    void (*each)(void *ctx, uint32_t index, const struct sim_run_figures *figures);
    void *ctx;
};

struct sim_estimate {
    uint32_t runs; /* the plain ones */
    struct sim_strata strata;
    uint32_t unasked_out; /* the maximum over the runs; see struct result */
    bool took_node_out;   /* in any run */
    bool hides_failure;   /* likewise */
    struct sim_strikes strikes;
    struct sim_lengths lengths; /* of the plain runs */
    struct sim_count events[CAMPAIGN_EVENTS], required[SIM_REQUIREMENTS_MAX];
    /* As `required`, but a run with a guessed placement counts as if the event happened. */
    struct sim_count possible[SIM_REQUIREMENTS_MAX];
    struct sim_count any; /* of the events */
    struct sim_count aborted, services_lost, overrun, outlasts_trace;
    struct sim_count lag_lost, outdated_promoted; /* the two kinds of CAMPAIGN_WRITES_LOST */
    struct stop_counts stop_counts;
    struct stops stops; /* the commonest of those */
    /* Runs that began with a node down, or without quorum; and the events of all other runs. */
    struct sim_count down_before, no_quorum_before, sound_events[CAMPAIGN_EVENTS];
    struct sim_count broken, died; /* an invariant; the run's process */
};

#define SIM_ESTIMATE_DEFECT (-EPROTO)

/* Returns 0, or < 0 with a message (malloc'd): SIM_ESTIMATE_DEFECT if a run died, or the core broke
 * an invariant. sim_estimate_done is due in any case. */
int sim_estimate_make(struct sim_estimate *ret, const struct sim_estimate_options *options,
                      char **reterr_why);
void sim_estimate_done(struct sim_estimate *estimate);

/* The same in steps. sim_estimate_add simulates the runs with the indexes `first` to `end` - 1, and
 * must be called for all of ret->strata.total. */
void sim_estimate_begin(struct sim_estimate *ret, const struct sim_estimate_options *options);
int sim_estimate_add(struct sim_estimate *estimate, const struct sim_estimate_options *options,
                     uint32_t first, uint32_t end, char **reterr_why);
int sim_estimate_finish(struct sim_estimate *estimate, const struct sim_estimate_options *options,
                        char **reterr_why);

/* Does the scenario have a fault, or anything that fails by chance? */
bool sim_has_failures(const struct scenario *scenario);

/* The command that replays a run, malloc'd; NULL for SIM_NO_RUN, or if no file can be named. */
char *sim_estimate_replay(const struct sim_estimate_options *options, uint32_t run);

/* The length that this share of the timed runs does not exceed; for 1, the longest of all. */
sim_nsec sim_estimate_length(const struct sim_estimate *estimate, double share);

/* As many runs as prove the strictest requirement if its event never happens; `least` or more. */
uint32_t sim_runs_needed(const struct sim_requirement *requirements, uint32_t count,
                         uint32_t least);

/* When the first run ends without a random bad update, aborted or not; < 0: this engine cannot make
 * it. */
double sim_first_length(const struct scenario *scenario, uint64_t seed, enum engine_id engine);

#define SIM_ENGINE_TOLERANCE 0.05

/* ENGINE_SIMGRID if shared links change the length of a run by more than 5 %, with or without its
 * deadlines, else ENGINE_HEAP. If SimGrid would be needed to tell and is not installed,
 * `*ret_left_out` names what is shared. */
enum engine_id sim_estimate_engine(const struct scenario *scenario, uint64_t seed,
                                   const char **ret_left_out);

#endif
