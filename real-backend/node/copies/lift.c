/* See lift.h. */
#include "real-backend/node/copies/lift.h"

#include "core/services/copies.h"
#include "core/util/clock.h"

#include <poll.h>
#include <unistd.h>

#define POLL_MIN_MS 300
#define POLL_MAX_MS 5000
#define SLOWDOWN    30 /* a pause is at most this fraction of the time in the present state */

/* Returns how long a replica with this measurement must run before its ban is lifted. */
static cau_msec find_delay(const struct wire_database *database, enum cau_fact fact)
{
    const struct cau_service service = {.monitor_ms = database->monitor_ms,
                                        .protection = (uint16_t)database->protection};
    bool is_behind = cau_fact_blocks(fact, database->is_measured);
    const struct cau_copy copy = {.instance =
                                      CAU_INSTANCE_RUNNING | (is_behind ? CAU_INSTANCE_BEHIND : 0),
                                  .ban = CAU_BAN_PROMOTION,
                                  .in_sync = (uint8_t)fact,
                                  .online = true};
    return cau_copy_sync_delay(&service, &copy);
}

/* The file names the latest job. `caucus remove` deletes it. */
static bool is_replaced(const char *path, const char *own)
{
    CAU_OWNED char *latest = node_read("%s", path);
    return !streq(latest, own);
}

void lift_when_in_sync(struct node_job *job, const struct lift_cluster *cluster, void *context)
{
    const struct wire_database *database = &job->request->database;
    CAU_OWNED char *path = xasprintf(NODE_RUN "/lift.%s", database->service);
    CAU_OWNED char *own = xasprintf("%d", (int)getpid());
    int rc = node_write(path, own);
    if (rc != 0) {
        node_say_end(job, CAU_RC_FAILED, -rc, "%s: %s", path, strerror(-rc));
        return;
    }
    enum lift_state before = LIFT_WAITING, state;
    cau_msec since = clock_monotonic_ms();
    while (!node_canceled() && !is_replaced(path, own) &&
           (state = cluster->read_state(job, context)) != LIFT_OVER) {
        since = state != before ? clock_monotonic_ms() : since;
        before = state;
        cau_msec age = clock_monotonic_ms() - since;
        if (state == LIFT_REPLICA && age >= find_delay(database, cluster->measure(job, context))) {
            CAU_OWNED char *why = cluster->lift(job, context);
            if (why != NULL) {
                node_say_end(job, CAU_RC_FAILED, 0, "%s", why);
                return;
            }
        }
        poll(NULL, 0, (int)cau_msec_min(cau_msec_max(age / SLOWDOWN, POLL_MIN_MS), POLL_MAX_MS));
    }
    node_say_ok(job);
}
