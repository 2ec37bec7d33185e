/* What happens to a changed node's services without stopping the run at once: a failed monitor, and
 * a change by an administrator. Both are reported, and a failure that repeats counts [SPEC 9.17,
 * 9.18].
 *
 * Nothing of this is stored. A successor finds what the cluster still has on record. */
#include "core/node/node.h"

#define CLOCK_TOLERANCE_MS 3600000 /* by which a node's clock may be behind */

static void report(struct cau_core *core, struct cau_node *node, enum cau_reason why,
                   uint32_t service, struct cau_actions *ret)
{
    cau_emit_status(core, ret, node, node->state, (uint8_t)why, true);
    ret->list[ret->count - 1].record.service = service;
}

/* A node that is changed without a drain has no note, so its facts show old failures too. */
static bool is_new_failure(const struct cau_core *core, struct cau_node *node)
{
    struct cau_node_events *seen = &node->events;
    cau_msec at = node->facts.monitor_failed_at;
    /* A successor has not seen what was on record before the node's turn. */
    bool is_old = core->lock.took_over && at != 0 && at < core->start - CLOCK_TOLERANCE_MS;
    if (node->facts.monitor_failed == 0 || seen->repeated || is_old) {
        return false;
    }
    if (!cau_was_worked_on(node)) {
        seen->old_failure_at = seen->failed_at = cau_msec_max(seen->failed_at, at);
        /* A service that has reached its migration threshold everywhere cannot fail any more. */
        if ((node->facts.monitor_repeated && at >= core->start - CAU_OBSERVATION_MS) ||
            (node->facts.still_down && !node->facts.failed_at_start)) {
            seen->unstable_service = node->facts.monitor_failed;
        }
        if (node->facts.failed_at_start) {
            seen->unstartable_service = node->facts.monitor_failed;
        }
        return false;
    }
    /* A new holder of the lock removes the notes, which said that the service was added. */
    bool was_added = seen->change == CAU_WHY_SERVICE_ADDED &&
                     seen->changed_service == node->facts.monitor_failed;
    if (node->facts.failed_at_start &&
        (was_added || node->facts.monitor_failed == seen->unstartable_service ||
         at < core->start)) {
        return false;
    }
    if (node->facts.monitor_failed == seen->failed_service && seen->failed_at == 0) {
        seen->failed_at = at; /* it was not known before */
    }
    /* When the latest failure expires, the facts may go back to an earlier one. */
    return at != 0 ? at > seen->failed_at : seen->failed_service == 0;
}

/* Two updated nodes on which the same service has failed are both broken. */
static void compare_with_others(struct cau_core *core, struct cau_node *node)
{
    uint32_t service = node->events.failed_service;
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        struct cau_node *other = cau_node_at(core, i);
        struct cau_node_events *seen = &other->events;
        if (other != node && cau_node_was_updated(core, other) &&
            (seen->failed_service == service || seen->earlier_service == service)) {
            seen->failed_service = service;
            node->events.repeated = seen->repeated = true;
            cau_touch(core, other);
        }
    }
}

/* Has the period passed before this coordinator began, as it does between two windows? */
static bool was_observed_before(const struct cau_core *core, cau_msec failed_at)
{
    return core->lock.took_over && failed_at != 0 &&
           failed_at + cau_observation_ms(core) <= core->own_start;
}

/* Returns whether the latest failure has hidden another that has not been counted. */
static bool has_hidden_failure(const struct cau_node *node)
{
    const struct cau_node_events *seen = &node->events;
    uint32_t service = node->facts.also_failed;
    return service != 0 && service != seen->failed_service && service != seen->earlier_service &&
           !seen->repeated && cau_was_worked_on(node);
}

/* Returns whether three services have newly failed, however many of them one view has hidden. */
static bool has_third_failure(const struct cau_core *core, const struct cau_node *node)
{
    cau_msec at = node->facts.third_failed_at;
    return node->events.failed_service != 0 && at > node->events.old_failure_at &&
           at >= core->start - CLOCK_TOLERANCE_MS;
}

static void count_failure(struct cau_core *core, struct cau_node *node, uint32_t service,
                          struct cau_actions *ret)
{
    struct cau_node_events *seen = &node->events;
    bool is_marked_for_it = node->facts.mark_by_monitor && node->facts.mark_service == service &&
                            cau_has_suspect_installed(node) && cau_node_was_updated(core, node);
    seen->failed_twice |= service == seen->failed_service || node->facts.failed_at_start;
    /* A third failure of any service counts too, so that the observation ends. */
    seen->repeated = service == seen->failed_service || seen->earlier_service != 0 ||
                     is_marked_for_it || node->facts.failed_at_start;
    seen->earlier_service = seen->failed_service;
    seen->failed_service = service;
    seen->failed_at = node->facts.monitor_failed_at;
    if (cau_node_was_updated(core, node)) {
        compare_with_others(core, node);
        if (node->state == CAU_NODE_WAITING && !node->epoch.in_turn && !node->epoch.to_recover &&
            node->stored.watch == CAU_WATCH_OFF) {
            node->stored.watch = CAU_WATCH_AWAY; /* a retry that was put off has ended its watch */
            cau_touch(core, node);
        }
        seen->observing |= !was_observed_before(core, seen->failed_at);
        if (node->epoch.doubt == CAU_DOUBT_OBSERVING || node->epoch.doubt == CAU_DOUBT_SERVICES) {
            /* The time for its repair and observation restarts. */
            node->epoch.doubt_since = CAU_NEVER;
            node->epoch.observed_ms = node->epoch.repaired_ms = 0;
        }
    }
    if (!seen->repeated) {
        report(core, node, CAU_WHY_MONITOR_FAILED, seen->failed_service, ret);
    }
}

static bool was_reported(const struct cau_node *node, const struct cau_node_facts *facts)
{
    return node->events.change == facts->change &&
           node->events.changed_service == facts->changed_service;
}

/* A ban concerns one node. Other changes are reported by the first node that shows them. */
static void report_change(struct cau_core *core, struct cau_node *node, struct cau_actions *ret)
{
    const struct cau_node_facts *facts = &node->facts;
    bool known = false;
    for (uint32_t i = 0; facts->change != CAU_WHY_SERVICE_BANNED && i < core->plan.node_count;
         i++) {
        known |= was_reported(cau_node_at(core, i), facts);
    }
    node->events.change = facts->change;
    node->events.changed_service = facts->changed_service;
    if (!known) {
        report(core, node, (enum cau_reason)facts->change, facts->changed_service, ret);
    }
}

void cau_service_events_advance(struct cau_core *core, struct cau_node *node,
                                struct cau_actions *ret)
{
    if ((node->facts.monitor_failed == 0 && node->facts.change == CAU_WHY_NONE) ||
        !cau_service_judges_failures(core, node)) {
        return;
    }
    bool is_new = is_new_failure(core, node);
    if (has_hidden_failure(node)) {
        count_failure(core, node, node->facts.also_failed, ret);
    }
    if (is_new && !node->events.repeated) {
        count_failure(core, node, node->facts.monitor_failed, ret);
    }
    node->events.repeated |= has_third_failure(core, node);
    if (node->facts.change != CAU_WHY_NONE && !was_reported(node, &node->facts)) {
        report_change(core, node, ret);
    }
}
