/* See failures.h. */
#include "real-backend/testbed/room/failures.h"

#include "core/util/strv.h"
#include "core/util/units.h"
#include "real-backend/testbed/image/services.h"

#include <stdio.h>
#include <string.h>

bool tb_fence_device_works(const struct tb_room *room, const struct tb_machine *asker,
                           const struct tb_machine *node)
{
    enum scenario_fence_needs needs =
        scenario_fence_needs(&room->scenario->nodes[node - room->machines]);
    if (needs != FENCE_NEEDS_NODE_POWER && needs != FENCE_NEEDS_SITE_POWER) {
        return true;
    }
    bool is_cut_off = asker != NULL &&
                      ((room->far_sites >> asker->site ^ room->far_sites >> node->site) & 1) != 0;
    bool has_no_power = node->unplugged && node->power != TB_ON;
    return !is_cut_off && !(has_no_power && (node->blackout || needs == FENCE_NEEDS_NODE_POWER));
}

/* Returns the entry for this operation, or else an unused one, or NULL. */
static struct tb_failure *find_entry(struct tb_room *room, const char *action, const char *service)
{
    struct tb_failure *unused = NULL;
    for (struct tb_failure *at = room->failures; at < room->failures + TB_FAILURES; at++) {
        if (streq(at->action, action) && streq(at->service, service)) {
            return at;
        }
        unused = *at->action == '\0' ? at : unused;
    }
    if (unused != NULL) {
        *unused = (struct tb_failure){0};
    }
    return unused;
}

const char *tb_failure_add(struct tb_room *room, const struct tb_machine *node, char *const *words)
{
    const char *action = words[0], *service = words[1], *after = words[2];
    uint64_t ms = 0;
    if (!streq(action, "start") && !streq(action, "stop") && !streq(action, "promote") &&
        !streq(action, "demote")) {
        return "start, stop, promote or demote was expected";
    }
    if (!streq(after, "never") && !cau_whole_read(after, 0, 86400000, &ms)) {
        return "never or up to 86400000 ms was expected";
    }
    bool exists = streq(service, "*");
    for (uint32_t i = 0; i < room->scenario->service_count; i++) {
        exists |= streq(service, room->scenario->services[i].name);
    }
    if (!exists || !tb_plays_services(room->scenario)) {
        return "a service of the scenario that the testbed's agent runs was expected";
    }
    struct tb_failure *failure = find_entry(room, action, service);
    if (failure == NULL) {
        return "too many operations are to fail already";
    }
    snprintf(failure->action, sizeof failure->action, "%s", action);
    snprintf(failure->service, sizeof failure->service, "%s", service);
    snprintf(failure->after, sizeof failure->after, streq(after, "never") ? "never" : "%u",
             (unsigned)ms);
    failure->on[node - room->machines] = true;
    return NULL;
}

const char *tb_failure_claim(struct tb_room *room, const struct tb_machine *node,
                             const char *action, const char *service)
{
    for (struct tb_failure *at = room->failures; at < room->failures + TB_FAILURES; at++) {
        if (streq(at->action, action) && at->on[node - room->machines] &&
            (streq(at->service, "*") || streq(at->service, service))) {
            *at->action = '\0';
            return at->after;
        }
    }
    return NULL;
}
