/* The options that `tune` varies ("knobs"), and the candidate policies that they span. */
#ifndef TUNE_SPACE_H
#define TUNE_SPACE_H

#include "core/cli/options.h"
#include "core/util/units.h"
#include "sim/study/axis.h"
#include "sim/study/over.h"

#define TUNE_KNOBS_MAX 20u

struct tune_knob {
    const struct cau_option *option;
    double from, to;     /* of a duration in ms; choices are numbered from 1 */
    struct strv choices; /* none: it is a range */
    bool log;
    bool on_demand; /* only set to protect a policy under which a bad update harms more nodes */
    bool free;      /* false: it keeps its present value, */
    bool too_short; /* because all its values are shorter than the times that it has to cover */
};

struct tune_space {
    struct tune_knob knobs[TUNE_KNOBS_MAX];
    uint32_t count;
    struct cau_option_rows held;
    struct cau_option_rows causes; /* abort the runs of a policy that fails a requirement */
    const struct scenario *base;   /* with the present policy; lent */
    char *text;                    /* the same as JSON */
};

/* A value for each knob. NAN: that of the present policy. */
struct tune_candidate {
    double values[TUNE_KNOBS_MAX];
};

/* The knobs that matter for most clusters, with bounds that suit this one. */
void tune_space_init(struct tune_space *space, const struct scenario *base);
void tune_space_done(struct tune_space *space);

/* Those that return a string return NULL, or what is wrong (malloc'd). */
/* "OPTION=VALUES" adds a knob or changes its values. */
char *tune_space_vary(struct tune_space *space, const char *text);
/* Lets an option that aborts runs take higher values, unless it is a knob or is held. */
void tune_space_loosen(struct tune_space *space, const char *name);
/* The option keeps its present value, whether or not it is a knob. */
char *tune_space_hold(struct tune_space *space, const char *name);
/* Raises timeouts above the times that they have to cover, and checks both ends of each knob. */
char *tune_space_finish(struct tune_space *space);

/* If min_instances is a knob, has all policies measured against its highest values. `base` must be
 * that of the space. */
void tune_space_share_minimums(struct tune_space *space, struct scenario *base);

/* The value at a place in the knob's range, 0 to 1. */
double tune_knob_value(const struct tune_knob *knob, double place);
/* Moves a value by `side` (-1, 0 or 1) times that share of the range, or by at least 1. */
double tune_knob_move(const struct tune_knob *knob, double value, int side, double share);
/* As the option's parser reads it. May return `buf`. */
const char *tune_knob_text(const struct tune_knob *knob, double value, char buf[CAU_UNIT_MAX]);

struct tune_candidate tune_candidate_present(void);

/* Sets a knob whose values are a range. Returns false if the option is not free to take any value.
 */
bool tune_candidate_set(const struct tune_space *space, struct tune_candidate *candidate,
                        const char *name, double value);

/* Gives the candidate a canary, or else a longer soak for it. Returns false if neither is possible.
 */
bool tune_candidate_protect(const struct tune_space *space, struct tune_candidate *candidate);

/* Returns whether the candidate needs a setting of max_lost_nodes to keep its present value, which
 * would otherwise follow max_failed_nodes. */
bool tune_candidate_holds_max_lost(const struct tune_space *space,
                                   const struct tune_candidate *candidate);

/* Appends the settings that turn the present policy into the candidate. */
void tune_candidate_settings(const struct tune_space *space, const struct tune_candidate *candidate,
                             struct sim_over *over);

/* The scenario with the candidate as its policy; NULL with a message (malloc'd). */
struct scenario *tune_candidate_scenario(const struct tune_space *space,
                                         const struct tune_candidate *candidate, char **reterr_why);

#endif
