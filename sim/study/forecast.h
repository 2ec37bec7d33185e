/* What a run will be like: many simulated ones, and a typical one looked at closely. */
#ifndef SIM_FORECAST_H
#define SIM_FORECAST_H

#include "core/driver/report/spans.h"
#include "core/util/units.h"
#include "sim/study/estimate.h"
#include "sim/study/stats/stats.h"
#include "sim/world/world.h"

#define FORECAST_COURSES 20u /* runs that stand for all where their course counts */

struct forecast_service {
    sim_nsec until_end; /* its downtime in the run */
    sim_nsec down;      /* the same; SIM_NEVER: it is still down at the end */
    sim_nsec low, high; /* the 10th and 90th percentile over all runs; the above are medians */
    sim_nsec at_most;   /* if each operation of unknown duration took its timeout */
    sim_nsec no_spare;  /* the time in which it has no spare copy */
    uint32_t outages;
    uint32_t most_stopped; /* instances, at the same time */
    bool migrates, restarts_in_place;
    bool not_on_canary; /* a canary succeeds, but none runs this service */
};

/* How long the service guard holds a node up in all, and the main cause. */
struct forecast_wait {
    sim_nsec length;
    uint32_t service; /* its id */
    uint8_t why;      /* enum cau_reason */
};

/* An outage of a service or the turn of a node, in ms UTC. */
struct forecast_stretch {
    cau_msec from, to;
    uint32_t index; /* of the service or node */
};

/* The typical run against the clock, in ms UTC. */
struct forecast_timeline {
    cau_msec begins, ends;
    struct cau_lane *lanes;           /* by node */
    struct forecast_stretch *outages; /* by their start; one that lasts ends at CAU_NEVER */
    uint32_t *promoted_on; /* by role: its node after the run; CAU_NO_NODE: it is not promoted */
    char *records;         /* of the first coordinator */
    uint32_t lane_count, outage_count, restarts;
};

struct forecast {
    struct sim_estimate estimate;
    /* FORECAST_COURSES rows, the shortest run first: when the first node was done, the second, ...,
     * and last the run, ms; NULL: windows, too many nodes, or some runs do not end. */
    uint32_t *courses;
    uint32_t course_size;
    /* With windows. */
    uint32_t windows_least, windows_most; /* that a run uses */
    uint32_t overruns;                    /* runs that do not finish in their first */
    uint64_t begun, late;                 /* turns of all runs; those that end outside */
    struct stats_interval late_share;
    /* The typical one of them; see typical.h. */
    uint64_t typical;
    sim_nsec ends_after;           /* aborted or not; SIM_NEVER: it does not end */
    uint32_t *order;               /* nodes, as they are taken out of service */
    uint32_t order_count, at_once; /* at_once: so many are out together */
    uint32_t canaries;             /* as the run has chosen them, with `canary` auto */
    uint8_t *errors;               /* by node: why it is not updated, enum cau_reason */
    bool *skipped;                 /* by node: it does not fail, the run ends before its turn */
    uint8_t why;                   /* that of the run */
    struct forecast_stall {        /* the wait in which the run used up its windows */
        uint32_t node, service;
        uint8_t why; /* CAU_WHY_NONE: it did not */
    } stall;
    uint32_t *error_services; /* by node: the id of the service that its error names, or 0 */
    struct forecast_service *services; /* by service */
    struct forecast_wait *waits;       /* by node */
    sim_nsec slower;          /* what the run would take longer, if services were down `at_most` */
    struct sim_best tightest; /* the votes when fewest could be spared */
    uint32_t *tightest_out;   /* the nodes that are out then, the latest last */
    uint32_t tightest_count;
    struct forecast_timeline timeline;
};

/* Simulates the many runs, and picks the typical one. Returns 0, or < 0 with a sentence (malloc'd).
 * forecast_done is due in any case. */
int forecast_make(struct forecast *ret, const struct sim_estimate_options *options,
                  char **reterr_why);
void forecast_done(struct forecast *forecast);

/* "6m30s", without what is too fine to be foretold. */
const char *forecast_span(sim_nsec span, char buf[CAU_UNIT_MAX]);

#endif
