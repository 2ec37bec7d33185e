/* See clients.h. */
#include "real-backend/node/patroni/clients.h"

#include "core/util/clock.h"
#include "real-backend/node/patroni/files.h"
#include "real-backend/node/patroni/keys.h"
#include "real-backend/node/patroni/unit.h"
#include "real-backend/node/replication/patroni.h"
#include "real-backend/node/replication/postgres_work.h"

#include <poll.h>

#define POLL_MS     500
#define BALANCER_MS 10000 /* three failed checks, three seconds apart, as in Patroni's example */
#define QUERIES_MS  POSTGRES_CONSUMER_MS

/* Waits until the balancers have stopped sending new clients to this replica. */
static void await_balancers(struct patroni_keys *keys)
{
    cau_msec limit = clock_monotonic_ms() + (cau_msec)keys->state.settings.loop_wait * 2000;
    while (clock_monotonic_ms() < limit && patroni_keys_read(keys)) {
        const struct patroni_member *self = patroni_find_member(&keys->state, keys->state.self);
        if (self == NULL || self->noloadbalance) {
            break;
        }
        poll(NULL, 0, POLL_MS);
    }
    poll(NULL, 0, BALANCER_MS);
}

char *patroni_drain_clients(void)
{
    PATRONI_KEYS(keys);
    POSTGRES_SERVER(server);
    if (!patroni_keys_read(&keys)) {
        return xstrdup(keys.state.problem);
    }
    const struct patroni_member *self = patroni_find_member(&keys.state, keys.state.self);
    if (!patroni_member_is_running(self) || !patroni_describe_server(&server)) {
        return NULL;
    }
    /* A primary gets the tag too, since it is a replica for a moment after its switchover. */
    char *why = patroni_add_ban("");
    if (why != NULL) {
        return why;
    }
    CAU_OWNED char *not_reloaded = patroni_reload();
    if (not_reloaded == NULL && !self->is_primary && !self->noloadbalance) {
        await_balancers(&keys);
    }
    CAU_OWNED char *work = NULL;
    cau_msec begun = clock_monotonic_ms(), age = 0;
    for (; age < QUERIES_MS; age = clock_monotonic_ms() - begun) {
        cau_replace(&work, postgres_find_work(&server, age));
        if (work == NULL) {
            return NULL;
        }
        poll(NULL, 0, POLL_MS);
    }
    cau_replace(&work, postgres_find_work(&server, CAU_NEVER));
    /* A broken node must be drained for its rollback. A switchover asks again. */
    bool is_known = work != NULL && !starts_with(work, POSTGRES_UNKNOWN_WORK);
    return is_known ? xasprintf("its database has %s", work) : NULL;
}
