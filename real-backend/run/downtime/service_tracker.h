/* Follows the services of a real cluster from snapshot to snapshot, and writes their changes as
 * lines of services.ndjson (core/driver/report/downtime.h).
 *
 * Snapshots come late and miss short outages, so the times are those of Pacemaker's operations: a
 * service is down from the beginning of its stop or demotion to the end of its start or promotion.
 * A live migration is no outage. */
#ifndef RUN_SERVICE_TRACKER_H
#define RUN_SERVICE_TRACKER_H

#include "core/driver/sink.h"
#include "core/util/strv.h"
#include "real-backend/coordinator/guard.h"
#include "real-backend/run/downtime/operations.h"

struct tracked_service;

/* The first six members are the caller's; the rest begins as zero. */
struct service_tracker {
    struct cau_sink *sink;
    void *ctx;
    cau_msec (*clock_ahead)(void *ctx, const char *node); /* of ours */
    bool (*may_stop)(void *ctx, const struct service *service);
    cau_msec regrouped_at; /* the membership was another one until then */
    bool storage_degraded;
    struct tracked_service *services;
    size_t count;
    struct operations operations; /* of the last snapshot */
    cau_msec seen_at;             /* of the last snapshot; 0: there was none */
};

/* Continues from the text of a services.ndjson that earlier coordinators wrote. */
void service_tracker_load(struct service_tracker *tracker, const char *text);

/* The next snapshot, taken between `seen_at` and `now`, and the CIB that it was made of. The same
 * one may come again, with other answers about replication. Returns 0 or -errno. */
int service_tracker_update(struct service_tracker *tracker, const struct guard *guard,
                           cau_msec seen_at, cau_msec now);

void service_tracker_clear(struct service_tracker *tracker);

#endif
