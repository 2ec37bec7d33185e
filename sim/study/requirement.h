/* A requirement on a policy, as given with --require. It limits either the probability of an event,
 * which is estimated from random runs, or a quantity in the worst case of a fault search. */
#ifndef SIM_REQUIREMENT_H
#define SIM_REQUIREMENT_H

#include "scenarios/format/scenario.h"
#include "sim/study/stats/result.h"

#define SIM_REQUIREMENTS_MAX  16u
#define SIM_REQUIREMENT_LEAST 1e-6                   /* shown by 3 million runs */
#define SIM_EVENT_LONGER      CAMPAIGN_EVENTS        /* the run has not finished after `limit` */
#define SIM_EVENT_DOWN        (CAMPAIGN_EVENTS + 1u) /* `service` is down for longer than `limit` */
#define SIM_ANY_SERVICE       UINT32_MAX

/* The numbers are part of the digest of a stored part of a search. */
enum sim_quantity { SIM_DOWNTIME, SIM_NO_QUORUM, SIM_NODES_OUT, SIM_DURATION, SIM_STALE_PROMOTION };

struct sim_requirement {
    const char *text; /* as it was written; borrowed */
    int64_t limit;    /* the largest acceptable value, in ns or nodes */
    uint32_t service; /* whose downtime is limited, or SIM_ANY_SERVICE */
    uint32_t index;   /* among those of one command; its bit in a result's `down_too_long` */
    bool worst_case;

    /* Of a worst-case requirement: */
    uint8_t quantity; /* enum sim_quantity */
    bool single;      /* its wording restricts it to single faults */

    /* Of a probability: */
    bool own;       /* the limit is the probability under the present policy */
    double below;   /* the limit otherwise */
    uint32_t event; /* enum campaign_event, SIM_EVENT_LONGER or SIM_EVENT_DOWN */
};

/* Parses requirement->text, ignoring case; all members but it and `index` must be zero. Accepts
 *
 *     P(quorum_lost)<1e-4    P(longer:2h)<5%    P(down:db>5m)<1%    P(failed)<=own (if `may_own`)
 *     quorum    in_sync    down:db<=2m    down<5m    out<=1    duration<=4h
 *     quorum survives any one fault    no single fault takes db down for more than 2 minutes
 *
 * Without a scenario, any name of a service is accepted. Returns NULL, or an error message
 * (malloc'd). */
char *sim_requirement_parse(struct sim_requirement *requirement, const struct scenario *scenario,
                            bool may_own);

/* Did the event of a probability occur in this run? For SIM_EVENT_DOWN, the run must have been
 * measured with this requirement. */
bool sim_requirement_happened(const struct sim_requirement *requirement,
                              const struct result *result);

#endif
