/* What the watch over changed nodes remembers: when it begins, which nodes are in doubt, and when a
 * node went down and with whom. node/watch.c judges [SPEC 11.1, 11.2]. */
#include "core/base/base.h"

/* Nodes that go down within this time of each other are taken to have the same cause. */
#define SHARED_LOSS_MS 30000

/* A daemon says nothing about an update on a node that the run has not changed [SPEC 9.22]. */
enum cau_reason cau_node_lacks(const struct cau_core *core, const struct cau_node *node)
{
    const struct cau_node_facts *facts = &node->facts;
    bool daemons_first = facts->daemons == CAU_WHY_DAEMON_FAILED ||
                         (facts->daemons != CAU_WHY_NONE && facts->lacks == CAU_WHY_NONE);
    return (enum cau_reason)(daemons_first && cau_node_was_updated(core, node) ? facts->daemons
                                                                               : facts->lacks);
}

void cau_watch_begin(const struct cau_core *core, struct cau_node *node)
{
    if (node->stored.watch == CAU_WATCH_OFF && cau_was_worked_on(node) &&
        cau_node_was_updated(core, node)) {
        /* After an error it may be down, or on a boot that its turn has not seen. */
        bool back = node->error == CAU_WHY_NONE && node->facts.standby != CAU_STANDBY_OURS;
        node->stored.watch = back ? CAU_WATCH_ON : CAU_WATCH_AWAY;
    }
}

void cau_watch_begin_if_returned(const struct cau_core *core, struct cau_node *node)
{
    if (cau_is_suspended(node) && cau_node_resumed_by_other(node) && !node->facts.busy &&
        node->error == CAU_WHY_NONE) {
        cau_watch_begin(core, node);
    }
}

void cau_watch_set_doubt(struct cau_core *core, struct cau_node *node, enum cau_doubt doubt)
{
    bool about_services = doubt == CAU_DOUBT_SERVICES || doubt == CAU_DOUBT_OBSERVING;
    core->lock.tell |= node->stored.in_doubt != about_services;
    node->stored.in_doubt = about_services;
    if (node->epoch.doubt != doubt) {
        /* Repair and observation continue after they have interrupted each other, or a flapping
         * service could prolong them forever. */
        cau_msec spent = core->now - cau_msec_min(node->epoch.doubt_since, core->now);
        if (!about_services) {
            node->epoch.observed_ms = node->epoch.repaired_ms = 0;
        } else if (node->epoch.doubt == CAU_DOUBT_OBSERVING) {
            node->epoch.observed_ms += spent;
        } else if (node->epoch.doubt == CAU_DOUBT_SERVICES) {
            node->epoch.repaired_ms += spent;
        }
        core->doubt_count += (uint32_t)(doubt != CAU_DOUBT_NONE);
        core->doubt_count -= (uint32_t)(node->epoch.doubt != CAU_DOUBT_NONE);
        node->epoch.doubt = (uint8_t)doubt;
        node->epoch.doubt_since = CAU_NEVER;
        cau_touch_active(core); /* they may be waiting for it */
    }
}

/* Has the run put new software on it? An installation that is under way does not count. */
static bool runs_update(const struct cau_core *core, const struct cau_node *node)
{
    uint32_t succeeded, failed;
    bool retryable;
    cau_count_rows(core, node, &succeeded, &failed, &retryable);
    return succeeded + node->restarts > 0 || node->stored.watch != CAU_WATCH_OFF;
}

bool cau_node_fenced_with_bystander(const struct cau_core *core, const struct cau_node *node)
{
    cau_msec at = node->facts.fenced_at;
    for (uint32_t i = 0; node->local.fenced && i < core->plan.node_count; i++) {
        const struct cau_node *other = cau_node_at(core, i);
        cau_msec other_at = other->facts.fenced_at;
        if (other_at >= at - SHARED_LOSS_MS && other_at <= at + SHARED_LOSS_MS &&
            !runs_update(core, other)) {
            return true;
        }
    }
    return false;
}

void cau_node_went_down(struct cau_core *core, struct cau_node *node)
{
    if (node->stored.crashed) {
        return; /* its first crash decides */
    }
    node->left_at = core->now;
    if (runs_update(core, node)) {
        node->stored.loss_shared =
            core->bystander_left_at != 0 && core->now - core->bystander_left_at <= SHARED_LOSS_MS;
        return;
    }
    core->bystander_left_at = core->now;
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        struct cau_node *other = cau_node_at(core, i);
        if (other != node && other->left_at != 0 && core->now - other->left_at <= SHARED_LOSS_MS) {
            other->stored.loss_shared = true;
            node->stored.loss_shared = true;
            cau_recount(core, other);
        }
    }
}
