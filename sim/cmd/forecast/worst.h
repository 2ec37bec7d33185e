/* The worst case of a forecast: the search of `caucus verify`, for single faults of nodes, sites
 * and the witness that last for ever, at as many moments as a budget allows. */
#ifndef SIM_CMD_FORECAST_WORST_H
#define SIM_CMD_FORECAST_WORST_H

#include "analysis/output/output.h"
#include "sim/study/forecast.h"
#include "sim/study/verify/cases.h"

/* Nodes up to which the search is made. */
#define FORECAST_WORST_NODES_MAX 64u

/* The worst that a node's loss of power can do. */
struct forecast_loss {
    uint32_t out;     /* the node that is out of service then; CAU_NO_NODE: none */
    uint32_t service; /* the one that is down longest */
    sim_nsec down;    /* SIM_NEVER: it stays down */
    sim_nsec at;
    bool quorum_lost;
};

struct forecast_worst {
    struct forecast_loss *losses; /* by node */
    uint32_t loss_count;          /* 0: no search was made */
    uint64_t tried;               /* faults */
    char *text;                   /* of the field "Worst case", or NULL */
};

/* Returns 0, or < 0 with a sentence (malloc'd). forecast_worst_done is due in any case. */
int forecast_worst_make(struct forecast_worst *ret, const struct sim_estimate_options *options,
                        const struct forecast *forecast, char **reterr_why);
void forecast_worst_done(struct forecast_worst *worst);

/* The lines of that field for the cases of any search, and the field itself. */
void forecast_append_singles(struct cau_text *text, const struct scenario *scenario,
                             const struct verify_cases *cases);
void forecast_output_singles(struct output *out, const struct scenario *scenario,
                             const struct verify_cases *cases);

/* Names the weakness of a cluster that cannot fence a node without power, if it has that. */
void forecast_output_fencing(struct output *out, const struct scenario *scenario);

#endif
