/* Figures for durations that were never measured: the user's own (--durations), or the longest ones
 * with which a requirement holds. */
#ifndef SIM_DURATIONS_H
#define SIM_DURATIONS_H

#include "core/util/text.h"
#include "scenarios/format/scenario.h"

enum sim_duration_kind {
    SIM_FOR_INSTALLS,   /* all updates of a node together */
    SIM_FOR_RESTARTS,   /* from the shutdown until the node has started up */
    SIM_FOR_OPERATIONS, /* each stop, start, promotion, demotion or migration of a role */
    SIM_FOR_FENCING,
    SIM_DURATION_KINDS
};

struct sim_durations {
    sim_nsec of[SIM_DURATION_KINDS]; /* 0: none */
};

/* Adds the figures in "install=10m,restart=5m". Returns NULL, or a message (malloc'd). */
char *sim_durations_parse(struct sim_durations *durations, const char *text);

/* The same form, malloc'd; NULL if there are no figures. */
char *sim_durations_format(const struct sim_durations *durations);

/* Does the scenario have only an assumed value for this kind? */
bool sim_is_unmeasured(const struct scenario *scenario, enum sim_duration_kind kind);

/* Would the user's figure replace it? Only what a capture has measured is kept. */
bool sim_duration_is_replaceable(const struct scenario *scenario, enum sim_duration_kind kind);

/* Sets the replaceable durations of a scenario or a view, which then count as known. */
void sim_durations_apply(struct scenario *scenario, const struct sim_durations *durations);

/* Does a requirement hold in this view, with what is still unmeasured at its timeout? Unless
 * `thorough`, the answer may be too optimistic. */
typedef bool sim_durations_probe(void *ctx, const struct scenario *view, bool thorough);

/* For a requirement that fails at the timeouts. */
struct sim_tolerance {
    struct sim_durations longest; /* round figures; none for a kind that may reach its timeout */
    bool holds;                   /* false: not even with these, which are then the shortest */
};
struct sim_tolerance sim_find_tolerance(const struct scenario *scenario, sim_durations_probe *probe,
                                        void *ctx);

#endif
