/* See switchover.h.
 *
 * patronictl exits with 0 when it is refused, and Patroni refuses a replica for some seconds after
 * its catch-up. So only the state counts, and the request is repeated. */
#include "real-backend/node/patroni/switchover.h"

#include "core/util/clock.h"
#include "real-backend/node/patroni/keys.h"
#include "real-backend/node/patroni/unit.h"
#include "real-backend/node/replication/patroni.h"
#include "real-backend/node/replication/postgres_work.h"

#include <poll.h>

#define TOTAL_MS   60000
#define REQUEST_MS 120000 /* Patroni answers when the switchover is over */
#define RESTART_MS 15000
#define RETRY_MS   2000
#define POLL_MS    300

static const char *find_candidate(const struct wire_request *request)
{
    for (uint32_t i = 0; i < request->argument_count; i++) {
        if (streq(request->arguments[i].name, PATRONI_CANDIDATE)) {
            return request->arguments[i].value;
        }
    }
    return NULL;
}

/* Returns Patroni's reason if it has refused, or else patronictl's last message; malloc'd. */
static char *request_switchover(const struct patroni_state *state, const char *candidate)
{
    STRV command = {0};
    strv_split(&command, "switchover --force", " ");
    strv_addf(&command, "--leader=%s", state->leader);
    strv_addf(&command, "--candidate=%s", candidate);
    strv_add(&command, state->scope);
    return patroni_control(&command, REQUEST_MS);
}

/* Makes one attempt. Returns why the node may still be the leader afterwards, malloc'd. */
static char *try_switchover(const struct patroni_state *state, const char *candidate)
{
    if (state->scheduled_at != NULL) { /* Patroni would replace it */
        return xstrdup("another switchover is scheduled");
    }
    if (!patroni_may_succeed(state, patroni_find_member(state, candidate))) {
        return xasprintf("%s cannot take over", candidate);
    }
    CAU_OWNED char *lag =
        streq(candidate, state->self) ? patroni_measure_self() : patroni_measure_standby(candidate);
    if (*lag != '\0') {
        return xasprintf("the replica %s %s", candidate, lag);
    }
    POSTGRES_SERVER(server);
    CAU_OWNED char *work =
        patroni_describe_server(&server) ? postgres_find_work(&server, CAU_NEVER) : NULL;
    return work != NULL ? xasprintf("its database has %s", work)
                        : request_switchover(state, candidate);
}

/* A successor may have the leader key and yet fail to be promoted. */
static bool has_primary(const struct patroni_state *state)
{
    const struct patroni_member *leader = patroni_find_member(state, state->leader);
    return patroni_member_is_running(leader) && leader->is_primary;
}

/* Waits a while for the former primary to run as a replica, so that its stop interrupts no start.
 */
static void await_restart(struct patroni_keys *keys)
{
    cau_msec limit = clock_monotonic_ms() + RESTART_MS;
    while (clock_monotonic_ms() < limit && patroni_keys_read(keys) &&
           !patroni_member_is_running(patroni_find_member(&keys->state, keys->state.self))) {
        poll(NULL, 0, POLL_MS);
    }
}

/* Moves the primary to the candidate, which is this member if `returns`. Otherwise, any other
 * primary will do. */
static char *move_primary(struct patroni_keys *keys, const char *candidate, bool returns)
{
    CAU_OWNED char *why = xstrdup("it has become the primary meanwhile");
    cau_msec limit = clock_monotonic_ms() + TOTAL_MS, retry_at = 0;
    for (;;) {
        bool is_read = patroni_keys_read(keys);
        bool is_leader = is_read && streq(keys->state.leader, keys->state.self);
        if (is_read && is_leader == returns && has_primary(&keys->state)) {
            return NULL;
        }
        if (clock_monotonic_ms() >= limit || (is_leader && candidate == NULL)) {
            return xasprintf("the primary was not handed over: %s",
                             is_read ? why : keys->state.problem);
        }
        if (is_read && is_leader != returns && *keys->state.leader != '\0' &&
            !keys->state.is_switching && clock_monotonic_ms() >= retry_at) {
            cau_replace(&why, try_switchover(&keys->state, candidate));
            retry_at = clock_monotonic_ms() + RETRY_MS;
        } else {
            poll(NULL, 0, POLL_MS);
        }
    }
}

char *patroni_hand_over(const struct wire_request *request)
{
    const char *candidate = find_candidate(request);
    PATRONI_KEYS(keys);
    if (streq(candidate, "") ||
        (patroni_keys_read(&keys) && !streq(keys.state.leader, keys.state.self))) {
        return NULL;
    }
    char *why = move_primary(&keys, candidate, false);
    if (why == NULL) {
        await_restart(&keys);
    }
    return why;
}

char *patroni_take_back(const struct wire_request *request)
{
    const char *candidate = find_candidate(request);
    PATRONI_KEYS(keys);
    return candidate != NULL ? move_primary(&keys, candidate, true) : NULL;
}
