/* What a pipeline may demand of every placement. */
#ifndef VERIFY_REQUIREMENT_H
#define VERIFY_REQUIREMENT_H

#include "scenarios/format/scenario.h"

#define VERIFY_REQUIREMENTS_MAX 16u
#define VERIFY_ANY_SERVICE      UINT32_MAX

enum verify_quantity { VERIFY_DOWNTIME, VERIFY_NO_QUORUM, VERIFY_NODES_OUT };

struct verify_requirement {
    const char *text; /* as it was written; lent */
    int64_t most;     /* ns, or nodes */
    uint32_t service; /* of VERIFY_DOWNTIME */
    uint8_t quantity; /* enum verify_quantity */
    bool single;      /* its words limit it to single faults */
};

/* Parses "quorum", "down:db<=2m", "down<5m", "out<=1", and the sentences "quorum survives any one
 * fault" and "no single fault takes db down for more than 2 minutes". Returns false with a
 * sentence (malloc'd). */
bool verify_requirement_parse(const char *text, const struct scenario *scenario,
                              struct verify_requirement *ret, char **reterr_why);

#endif
