/* How many nodes one bad update harms under a policy, for each kind of bad update. Nothing else
 * goes wrong in these runs, and their random conditions are the same for every policy. */
#ifndef SIM_HARM_H
#define SIM_HARM_H

#include "sim/study/estimate.h"

/* The runs differ in their durations and in the update that is bad. A random delay needs more. */
#define SIM_HARM_KIND_RUNS    32u
#define SIM_HARM_DELAYED_RUNS 256u
#define SIM_HARM_RUNS         (SIM_HARM_DELAYED_RUNS + (BAD_KINDS - 1) * SIM_HARM_KIND_RUNS)

struct sim_harm {
    double mean[BAD_KINDS];  /* NAN: the scenario cannot have that kind */
    double error[BAD_KINDS]; /* the standard error of the mean */
    uint32_t most[BAD_KINDS];
    uint32_t worst_service;                         /* whose break harms the most nodes */
    uint32_t delayed[SIM_HARM_DELAYED_RUNS];        /* in each run of BAD_CRASHES */
    uint32_t delayed_quorum_losses;                 /* the number of those runs that lose quorum */
    uint32_t prompt[BAD_KINDS][SIM_HARM_KIND_RUNS]; /* in each run of the other kinds */
    uint32_t runs[BAD_KINDS];
    /* In each run of a kind in which the update harms every node but the canaries. */
    uint32_t past_canaries[BAD_KINDS][SIM_HARM_KIND_RUNS];
    /* Of all kinds: weighted by their rates, or equally if they have none. */
    double overall, overall_error;
};

/* A canary stops an update that is bad on every node, which hides the limits on failed and lost
 * nodes. The kinds that those limits stop are therefore also tried on all nodes but the canaries.
 */
static inline bool sim_harm_tries_past_canaries(enum scenario_bad_kind kind)
{
    return kind == BAD_FAILS || kind == BAD_KILLS;
}

/* Uses the scenario, engine, seed and jobs of the options. A run that cannot be simulated counts as
 * harming every node. */
struct sim_harm sim_harm_measure(const struct sim_estimate_options *options);

/* The same for one kind that the scenario can have, with at most so many runs. */
void sim_harm_measure_kind(struct sim_harm *ret, const struct sim_estimate_options *options,
                           enum scenario_bad_kind kind, uint32_t runs);

/* Describes how far an update gets that crashes its node later, for a search that leaves this kind
 * out (malloc'd). Returns NULL if the scenario cannot have such an update. */
char *sim_harm_describe_delayed(const struct scenario *scenario, uint64_t seed);

/* Returns the first kind that harms more nodes under `harm` than under `than`, and more than
 * `allowed`; or BAD_KINDS. BAD_CRASHES also counts if the runs cannot rule that out. */
enum scenario_bad_kind sim_harm_find_worse(const struct sim_harm *harm, const struct sim_harm *than,
                                           uint32_t allowed);

/* Does this kind harm over a tenth more nodes under `harm`, with 99 % confidence? Unlike
 * sim_harm_find_worse, it gives the policy the benefit of the doubt. */
bool sim_harm_is_clearly_worse(const struct sim_harm *harm, const struct sim_harm *than,
                               enum scenario_bad_kind kind);

/* The mean of `past_canaries`; NAN if the scenario cannot have that kind. */
double sim_harm_past_canaries(const struct sim_harm *harm, enum scenario_bad_kind kind);

/* As sim_harm_is_clearly_worse, for an update that spares the canaries. With `net`, the nodes that
 * `harm` saves if that kind is bad on every node are subtracted first. */
bool sim_harm_is_worse_past_canaries(const struct sim_harm *harm, const struct sim_harm *than,
                                     enum scenario_bad_kind kind, bool net);

/* Returns "an update that does not boot but spares the canaries harms 5.0 nodes instead of 2.0"
 * (malloc'd). */
char *sim_harm_describe_past_canaries(const struct sim_harm *harm, const struct sim_harm *than,
                                      enum scenario_bad_kind kind);

/* The same as sim_harm_is_clearly_worse for the share of the runs in which an update that crashes
 * its node later costs quorum.
 */
bool sim_harm_clearly_costs_quorum(const struct sim_harm *harm, const struct sim_harm *than);

/* Does an update that crashes its node later cost quorum noticeably more often under `harm`?
 * Returns a description (malloc'd), or NULL. */
char *sim_harm_describe_quorum(const struct sim_harm *harm, const struct sim_harm *than);

/* Tries each kind in a few runs, until one is worse than under `than`, or with `allowed` 0 is so
 * past the canaries. Returns as sim_harm_describe_worse does, but after NULL all runs may still
 * show a worse kind. */
char *sim_harm_screen(const struct sim_estimate_options *options, const struct sim_harm *than,
                      uint32_t allowed, bool *ret_past_canaries);

/* Describes the kind that sim_harm_find_worse returns, as in "an update that does not boot harms 5
 * nodes instead of 2" (malloc'd). Returns NULL if there is none. */
char *sim_harm_describe_worse(const struct sim_harm *harm, const struct sim_harm *than,
                              uint32_t allowed);

#endif
