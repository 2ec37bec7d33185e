/* The timeouts that Corosync 3.1 derives from its configuration, in milliseconds. A scenario's
 * `detection` is the sum of the token and the consensus timeout. */
#ifndef SCENARIO_COROSYNC_TIMES_H
#define SCENARIO_COROSYNC_TIMES_H

#include <stdint.h>

#define COROSYNC_TOKEN_MS       3000 /* the default of totem.token */
#define COROSYNC_COEFFICIENT_MS 650  /* and of totem.token_coefficient */

static inline uint64_t corosync_token_timeout(uint64_t token, uint64_t coefficient,
                                              uint64_t members)
{
    return token + (members > 2 ? members - 2 : 0) * coefficient;
}

static inline uint64_t corosync_default_consensus(uint64_t token_timeout)
{
    return token_timeout + token_timeout / 5;
}

/* The detection time of a cluster with Corosync's default settings. */
static inline uint64_t corosync_default_detection(uint64_t members)
{
    uint64_t token = corosync_token_timeout(COROSYNC_TOKEN_MS, COROSYNC_COEFFICIENT_MS, members);
    return token + corosync_default_consensus(token);
}

#endif
