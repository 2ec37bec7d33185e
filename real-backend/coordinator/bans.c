/* Writes and lifts the bans of outdated copies in the background, one node at a time [SPEC 9.24].
 * The same request gives a copy that has failed its hold [SPEC 9.12], and records in a hold that
 * its copy has caught up [SPEC 9.25]. See backend.h. */
#include "real-backend/coordinator/backend.h"

#include "real-backend/coordinator/guard_hold.h"
#include "real-backend/coordinator/services/copies.h"

#define RETRY_MS 1000 /* also the time for a snapshot to show the last change */

bool bans_are_pending(const struct real_backend *backend)
{
    return real_view_rules(backend->view)->copies->bans_differ && *backend->key != '\0' &&
           backend->options.plan->mode != CAU_MODE_WHAT_IF;
}

static void log_change(struct real_backend *backend, const struct guard *guard, uint32_t node,
                       uint32_t index)
{
    static const char *const changes[] = {
        [CAU_BAN_NONE] = "is no longer banned",
        [CAU_BAN_INSTANCE] =
            "is outdated, and stays stopped until there is a primary; see `caucus status`",
        [CAU_BAN_PROMOTION] = "is outdated, and may not be promoted until it has caught up",
        [CAU_BAN_WAIVED] = "may be promoted"};
    backend_say(backend, CAU_NO_NODE,
                xasprintf("the copy of %s on %s %s", guard->snapshot->services.list[index].name,
                          guard->snapshot->nodes[node].name,
                          changes[guard_copy(guard, node, index)->ban]));
}

static void send_changes(struct real_backend *backend, const struct guard *guard, uint32_t node)
{
    const struct snapshot_node *host = &guard->snapshot->nodes[node];
    CAU_AT_END(hold_changes_clear) struct hold_changes changes = {0};
    for (uint32_t i = 0; i < guard->snapshot->services.count; i++) {
        if (guard_ban_differs(guard, node, i)) {
            guard_ban_change(&changes, guard, host, i);
            log_change(backend, guard, node, i);
        } else if (guard_hold_is_missing(guard, node, i)) {
            guard_hold_add(&changes, guard, host, i);
        }
        guard_hold_confirm(&changes, guard, node, i);
    }
    if (changes.ban_count + changes.hold_count + changes.releases.count == 0) {
        return;
    }
    struct wire_request request = {
        .verb = WIRE_RELEASE, .key = backend->key, .node = host->name, .node_id = host->id};
    hold_changes_fill(&changes, &request);
    backend->ban_n = link_send(&backend->links[backend->ban_node], &request);
}

void bans_move(struct real_backend *backend, cau_msec now)
{
    if (!bans_are_pending(backend) || backend->ban_n != 0 || now < backend->ban_again) {
        return;
    }
    backend->ban_node = backend_speaker(backend);
    backend->ban_again = now + RETRY_MS;
    if (backend->ban_node == CAU_NO_NODE || real_view_snapshot(backend->view) == NULL) {
        return;
    }
    CAU_AT_END(guard_clear) struct guard guard;
    real_view_init_guard(backend->view, &guard, now);
    for (uint32_t i = 0; backend->ban_n == 0 && i < guard.snapshot->node_count; i++) {
        send_changes(backend, &guard, i);
    }
}

void bans_on_end(struct real_backend *backend)
{
    backend->ban_n = 0;
    backend->ban_again = backend_now(backend) + RETRY_MS;
}

cau_msec bans_limit(const struct real_backend *backend)
{
    return bans_are_pending(backend) && backend->ban_n == 0 ? backend->ban_again : CAU_NEVER;
}
