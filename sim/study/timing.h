/* A scenario with other durations, so that a verdict does not depend on one lucky draw. */
#ifndef SIM_TIMING_H
#define SIM_TIMING_H

#include "scenarios/format/scenario.h"

enum sim_timing_kind {
    SIM_TIMING_TYPICAL, /* as the seed draws them */
    SIM_TIMING_SLOW,    /* each random duration at its 99.9th percentile, within its timeout */
    SIM_TIMING_ALIGNED, /* the same, with installations shortened so that restarts coincide */
    /* The next two are unrealistic, and only show which votes can be missing together. */
    SIM_TIMING_OVERLAP,    /* restarts are long, and all else is short */
    SIM_TIMING_STRAGGLER,  /* only the restart of `node` is long, so the others pass it */
    SIM_TIMING_UNMEASURED, /* what was never measured takes as long as its timeout allows */
    SIM_TIMING_KINDS
};
extern const char *const sim_timing_names[SIM_TIMING_KINDS];

struct sim_timing {
    enum sim_timing_kind kind;
    uint32_t node;
    bool no_deadlines; /* removes windows, stop_after and begin_until */
};

static inline bool sim_timing_is_realistic(struct sim_timing timing)
{
    return timing.kind == SIM_TIMING_TYPICAL || timing.kind == SIM_TIMING_SLOW ||
           timing.kind == SIM_TIMING_ALIGNED;
}

static inline bool sim_timing_is_for_quorum(struct sim_timing timing)
{
    return timing.kind == SIM_TIMING_OVERLAP || timing.kind == SIM_TIMING_STRAGGLER;
}

/* Is it of interest only while restarts are under way? */
static inline bool sim_timing_is_about_restarts(struct sim_timing timing)
{
    return timing.kind == SIM_TIMING_ALIGNED || sim_timing_is_for_quorum(timing);
}

/* Makes `ret` a view of `from` with its own nodes, roles, plug-ins, updates and coordinators. It
 * borrows the rest, so free it with sim_view_done and not with scenario_free. */
void sim_view_init(struct scenario *ret, const struct scenario *from);
void sim_view_done(struct scenario *view);

/* Returns the distribution that always gives this duration, cut to whole milliseconds. */
struct scenario_dist sim_fixed_duration(sim_nsec duration);

/* The longest restart, and the longest installation at speed 1, that do not time out. */
sim_nsec sim_restart_limit(const struct scenario *s);
sim_nsec sim_install_limit(const struct scenario *s);

/* Does the run have windows, stop_after or begin_until? */
bool sim_has_deadlines(const struct scenario *scenario);

/* Changes the durations of a view. Returns false if they stay the same. */
bool sim_timing_apply(struct scenario *view, struct sim_timing timing);

#endif
