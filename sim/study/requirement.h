/* What a policy must be shown to keep, as people write it: P(EVENT)<X, or P(EVENT)<=own, no more
 * probable than with the policy that it is compared with. */
#ifndef SIM_REQUIREMENT_H
#define SIM_REQUIREMENT_H

#include "scenarios/format/scenario.h"
#include "sim/study/stats/result.h"

#define SIM_REQUIREMENT_LEAST 1e-6                   /* shown by 3 million runs */
#define SIM_EVENT_DOWN        (CAMPAIGN_EVENTS + 1u) /* `service` is down for longer than `limit` */

struct sim_requirement {
    const char *text; /* as it was written; lent */
    uint32_t index;   /* among those of one command, below 32: its bit in `down_too_long` */
    uint32_t event;   /* enum campaign_event, or CAMPAIGN_EVENTS: not finished after `limit` */
    uint32_t service; /* CAU_NO_NODE: any */
    sim_nsec limit;
    double below; /* unless `own` */
    bool own;
};

/* Parses "P(quorum_lost)<1e-4", "P(longer:2h) < 5 %", "P(down:db>5m)<1%"; and "P(failed)<=own" if
 * `may_own`. `text` and `index` must be set. Returns NULL, or what is wrong (malloc'd). */
char *sim_requirement_parse(struct sim_requirement *requirement, const struct scenario *scenario,
                            bool may_own);

/* Cuts off the blanks at the end, and returns the text behind those at the beginning. */
char *sim_trim(char *text);

/* Finds a service of that name, or else the only one that has it as a member or as its parent.
 * Returns NULL, or a sentence (malloc'd) that lists the services. */
char *sim_find_service(const struct scenario *scenario, char *name, uint32_t *ret);

/* For SIM_EVENT_DOWN, the run must have been measured with this requirement. */
bool sim_requirement_happened(const struct sim_requirement *requirement,
                              const struct result *result);

#endif
