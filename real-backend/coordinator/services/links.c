/* Judges a node's Corosync links. See capabilities.h.
 *
 * A link counts as down only towards a peer that another link reaches in the same measurement. A
 * peer that is off or restarting therefore causes no finding, and neither does a single link. */
#include "real-backend/coordinator/capabilities.h"

static bool is_link(const struct reading *reading)
{
    return reading->kind == MEASURE_LINK && *reading->name != '\0';
}

static bool connects(const struct readings *readings, const char *link,
                     const struct snapshot_node *peer)
{
    STRV ids = {0};
    strv_split(&ids, wire_text(readings_state(readings, MEASURE_LINK, link)), ",");
    return strv_contains(&ids, peer->id);
}

static bool is_down(const struct readings *results, const char *link,
                    const struct snapshot_node *peer)
{
    if (connects(results, link, peer)) {
        return false;
    }
    for (uint32_t i = 0; i < results->count; i++) {
        if (is_link(&results->list[i]) && connects(results, results->list[i].name, peer)) {
            return true;
        }
    }
    return false;
}

/* Returns "link 1 (ADDRESS) to PEERS", malloc'd. */
static char *name_link(const struct readings *results, const char *link, const char *peers)
{
    const struct reading *result = readings_find(results, MEASURE_LINK, link);
    const char *address = result != NULL ? wire_text(result->detail) : "";
    return *address != '\0' ? xasprintf("link %s (%s) to %s", link, address, peers)
                            : xasprintf("link %s to %s", link, peers);
}

char *links_describe_down(const struct snapshot *snapshot, const struct readings *results)
{
    CAU_TEXT(text);
    for (uint32_t i = 0; i < results->count; i++) {
        const struct reading *link = &results->list[i];
        CAU_TEXT(peers);
        for (uint32_t k = 0; is_link(link) && k < snapshot->node_count; k++) {
            if (is_down(results, link->name, &snapshot->nodes[k])) {
                cau_text_item(&peers, ", ", "%s", snapshot->nodes[k].name);
            }
        }
        if (peers.size > 0) {
            CAU_OWNED char *name = name_link(results, link->name, peers.data);
            cau_text_item(&text, "; ", "Corosync %s is down", name);
        }
    }
    return text.size > 0 ? cau_text_take(&text) : NULL;
}

void links_record(struct readings *baseline, const struct readings *results)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < results->count; i++) {
        count += is_link(&results->list[i]);
    }
    for (uint32_t i = 0; count > 1 && i < results->count; i++) {
        const struct reading *link = &results->list[i];
        if (is_link(link) && !streq(link->state, MEASURE_NO_PEERS)) {
            readings_set(baseline, MEASURE_LINK, link->name, link->state);
        }
    }
}

/* Both ends see a lost link. If it still worked when the peer was drained later, the loss is that
 * peer's. */
static bool is_judged_by_peer(const struct guard *guard, uint32_t node, uint32_t peer,
                              const char *link)
{
    return guard->notes[peer].sequence > guard->notes[node].sequence &&
           connects(&guard->notes[peer].baseline, link, &guard->snapshot->nodes[node]);
}

static void compare_link(struct losses *ret, const struct guard *guard, uint32_t node,
                         const char *link)
{
    const struct readings *now = &capabilities_measurements(guard, node)->now;
    if (readings_find(now, MEASURE_LINK, "") == NULL) {
        losses_add(ret, CAU_CAN_USE_LINKS, CAU_FACT_UNKNOWN, 0,
                   xasprintf("has not reported on its Corosync link %s", link));
        return;
    }
    CAU_TEXT(peers);
    for (uint32_t i = 0; i < guard->snapshot->node_count; i++) {
        const struct snapshot_node *peer = &guard->snapshot->nodes[i];
        if (connects(&guard->notes[node].baseline, link, peer) && is_down(now, link, peer) &&
            !is_judged_by_peer(guard, node, i, link)) {
            cau_text_item(&peers, ", ", "%s", peer->name);
        }
    }
    if (peers.size > 0) {
        CAU_OWNED char *name = name_link(now, link, peers.data);
        losses_add(ret, CAU_CAN_USE_LINKS, CAU_FACT_BAD, 0,
                   xasprintf("has lost its Corosync %s", name));
    }
}

void links_compare(struct losses *ret, const struct guard *guard, uint32_t node)
{
    const struct readings *baseline = &guard->notes[node].baseline;
    for (uint32_t i = 0; i < baseline->count; i++) {
        if (is_link(&baseline->list[i])) {
            compare_link(ret, guard, node, baseline->list[i].name);
        }
    }
}
