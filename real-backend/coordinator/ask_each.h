/* The same questions to many nodes at once, outside a run. */
#ifndef REAL_ASK_EACH_H
#define REAL_ASK_EACH_H

#include "real-backend/coordinator/cluster.h"
#include "real-backend/protocol/wire.h"

struct real_asked {
    const char *destination;
    const struct wire_request *requests;
    uint32_t request_count;
    /* each line of the answers, which need not come in the requests' order */
    void (*said)(void *ctx, const struct wire_said *said);
    void *ctx;
    uint64_t first; /* number of the first request, from then on */
    bool timed_out;
    bool answered; /* each request's END came */
    char why[300]; /* if not */
};

/* Returns when all have answered or failed. Each has `patience_ms`, not counting its wait for a
 * turn at sudo. */
void real_ask_each(const struct real_cluster *cluster, struct real_asked *asked, uint32_t count,
                   cau_msec patience_ms);

#endif
