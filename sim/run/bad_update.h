/* Draws the bad update of a run from the scenario's `bad_updates`. The result is an ordinary
 * scenario in which one update has that fate, so the world and the checker need no other case. */
#ifndef SIM_BAD_UPDATE_H
#define SIM_BAD_UPDATE_H

#include "scenarios/format/scenario.h"

struct sim_bad_update {
    enum scenario_bad_kind kind; /* BAD_KINDS: the run has none */
    uint32_t update, service;    /* 0 where they do not apply */
    bool some_nodes;             /* it harms only some of the nodes, which are drawn as well */
};

/* The kind that a run draws at these rates, even if no update can have it; BAD_KINDS for none. */
enum scenario_bad_kind sim_draw_bad_kind(const double rates[BAD_KINDS], uint64_t seed,
                                         uint64_t run);

/* What a run draws. Neither function simulates it. */
enum scenario_bad_kind sim_bad_kind_of(const struct scenario *scenario, uint64_t seed,
                                       uint64_t run);
struct sim_bad_update sim_bad_update_of(const struct scenario *scenario, uint64_t seed,
                                        uint64_t run);

/* Begins as zeroes, and must not move while `scenario` is in use. */
struct sim_drawn {
    struct scenario *scenario; /* a copy that owns only its updates; NULL if none is bad */
    struct sim_bad_update bad;
    uint32_t *nodes; /* the update's `bad_on`, if those were drawn */
};

/* Returns the scenario of that run: `scenario` itself, or the one in `drawn`. */
const struct scenario *sim_draw_bad_update(struct sim_drawn *drawn, const struct scenario *scenario,
                                           uint64_t seed, uint64_t run);
void sim_drawn_clear(struct sim_drawn *drawn);

/* Returns "the update \"x\" does not boot", malloc'd; NULL if no update was drawn. */
char *sim_drawn_describe(const struct sim_drawn *drawn);

#endif
