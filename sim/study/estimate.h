/* What many runs of one scenario come to: how long they take, how probable each event is, and
 * whether requirements hold. `forecast` and `policy validate` take their figures from here. */
#ifndef SIM_ESTIMATE_H
#define SIM_ESTIMATE_H

#include "sim/study/requirement.h"

#define SIM_CONFIDENCE       0.95 /* of each bound by itself */
#define SIM_REQUIREMENTS_MAX 16u
#define SIM_RUNS_MAX         10000000u
#define SIM_COURSE_MAX       256u

/* One run. */
struct sim_run_figures {
    struct result result;   /* must be first */
    int64_t worst_ms;       /* the downtime of the service that is down longest, */
    uint32_t worst;         /* and its index; CAU_NO_NODE: none is down */
    uint32_t unpatched;     /* nodes that are not excluded and have not succeeded */
    uint32_t lost;          /* nodes that the run took out of service and has not brought back */
    uint32_t down_too_long; /* a bit for each requirement on downtime whose event happened */
    uint32_t done_count, done[SIM_COURSE_MAX]; /* with `courses`: when nodes got their result, ms */
};

/* How often something happened, in which run first, and the bounds of its probability. */
struct sim_count {
    uint32_t hits, first;
    double low, high;
};

struct sim_estimate_options {
    const struct scenario *scenario;
    const char *engine;
    const struct cau_decider_ops *decider; /* NULL: the core */
    const struct sim_requirement *requirements;
    uint32_t requirement_count;
    uint64_t seed;
    uint32_t runs, jobs;
    bool courses;
    /* Gets each run, in no particular order; or NULL. */
    void (*each)(void *ctx, uint32_t run, const struct sim_run_figures *figures);
    void *ctx;
};

struct sim_estimate {
    uint32_t runs;
    sim_nsec *lengths; /* in ascending order; SIM_NEVER: the run did not end */
    struct sim_count events[CAMPAIGN_EVENTS], required[SIM_REQUIREMENTS_MAX];
    struct sim_count any;          /* of the events */
    struct sim_count broken, died; /* an invariant; the run's process */
};

/* Returns 0, or < 0 with a sentence (malloc'd). sim_estimate_done is due in any case. */
int sim_estimate_make(struct sim_estimate *ret, const struct sim_estimate_options *options,
                      char **reterr_why);
void sim_estimate_done(struct sim_estimate *estimate);

/* A run that broke an invariant or died, as a sentence (malloc'd); NULL: there was none. */
char *sim_estimate_defect(const struct sim_estimate *estimate);

/* The length that this share of the runs does not exceed. */
sim_nsec sim_estimate_length(const struct sim_estimate *estimate, double share);

/* As many runs as prove the strictest requirement if its event never happens; `least` or more. */
uint32_t sim_runs_needed(const struct sim_requirement *requirements, uint32_t count,
                         uint32_t least);

/* "simgrid" if shared links change the length of a run by more than 5 %, else "heap". If SimGrid
 * would be needed to tell and is not installed, `*ret_left_out` names what is shared. */
const char *sim_estimate_engine(const struct scenario *scenario, uint64_t seed,
                                const char **ret_left_out);

#endif
