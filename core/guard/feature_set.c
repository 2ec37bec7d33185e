/* Feature sets [SPEC 5.8]. Pacemaker takes a node in only if its feature set is not older
 * than that of the oldest member: once the last old member is gone, an old node that is out cannot
 * come back until somebody upgrades it by hand.
 *
 * Of a feature set only major and minor number count here (crm/crm.h says so of the third). A set
 * that is not known bars nobody. What a node will come back with is concluded from its updates: the
 * plug-ins say which of them change the set. */
#include "core/guard/guard.h"

static uint32_t major_minor(uint32_t feature_set)
{
    return feature_set / 1000;
}

/* Has this run to do with feature sets at all? */
static bool matters(const struct cau_core *core)
{
    return core->feature_offered || major_minor(core->set_low) != major_minor(core->set_high) ||
           (core->notes & CAU_NOTE_FEATURE_SET) != 0;
}

void cau_feature_set_see(struct cau_core *core, struct cau_node *node)
{
    uint32_t set = node->facts.feature_set;
    if (!node->facts.member || set == 0) {
        return;
    }
    if (node->feature_seen != 0 && major_minor(set) > major_minor(node->feature_seen)) {
        node->stored.feature_installed = false; /* what was installed is in effect */
    }
    node->feature_seen = set;
    core->set_low = core->set_low == 0 || set < core->set_low ? set : core->set_low;
    core->set_high = set > core->set_high ? set : core->set_high;
}

/* An installer that has outlasted its limit or its coordinator still keeps the stack stopped. */
static bool stack_is_down(const struct cau_node *node)
{
    return node->step.stack_stopped ||
           (node->attempt.install_unknown && !cau_restart_ordered(node) && node->facts.reachable &&
            !node->facts.member);
}

/* Would it come back with a newer set than it has? Yes if an update that changes the set was
 * installed, and none is still missing. For a restart it is enough that one may have been: nobody
 * knows what a predecessor installed, or the restart was owed before the run. */
static bool comes_back_new(const struct cau_core *core, const struct cau_node *node)
{
    bool stack_only = node->state == CAU_NODE_INSTALLING || stack_is_down(node);
    bool in_doubt = !stack_only &&
                    (node->attempt.inherited || (node->stored.restart_for & CAU_FOR_EARLIER_RUN));
    return (node->stored.feature_installed || in_doubt) && !cau_misses_feature(core, node);
}

/* Is this a member as old as `set`, so that such nodes can still join? */
static bool is_as_old(const struct cau_node *node, uint32_t set)
{
    return node->facts.member && node->feature_seen != 0 &&
           major_minor(node->feature_seen) <= major_minor(set);
}

/* Will it stay so? Not if it is about to leave, or if an installation that is under way may change
 * its set at any moment. */
static bool is_steady(const struct cau_core *core, const struct cau_node *node)
{
    bool installing = node->state == CAU_NODE_INSTALLING && node->epoch.op != 0;
    /* An installation without a result cannot change it once the installer has ended, or if no
     * scan has offered such an update. */
    bool is_over = !node->epoch.in_turn && node->facts.reachable && !node->facts.busy;
    bool in_doubt = node->attempt.install_unknown && !is_over &&
                    (core->feature_offered || node->attempt.inherited || node->facts.busy);
    return !cau_restart_ordered(node) && !node->step.stack_stopped && !in_doubt &&
           !(installing && cau_misses_feature(core, node));
}

/* What the members other than `without` are to a node as old as `set`. */
struct company {
    bool any, unknown;
    bool maybe;  /* somebody is as old now */
    bool keeper; /* and stays so: old nodes can still join */
};

static struct company company(const struct cau_core *core, const struct cau_node *without,
                              const struct cau_node *of, uint32_t set)
{
    struct company ret = {false, false, false, false};
    for (uint32_t i = 0; i < core->plan.node_count && !ret.keeper; i++) {
        const struct cau_node *node = cau_node_at(core, i);
        if (node == without || node == of || !node->facts.member) {
            continue;
        }
        bool old = is_as_old(node, set);
        ret.any = true;
        ret.unknown |= node->feature_seen == 0;
        ret.maybe |= old;
        ret.keeper = old && is_steady(core, node);
    }
    return ret;
}

/* It may come back old, and nobody as old would be there. */
static bool locks_itself_out(const struct cau_core *core, const struct cau_node *node)
{
    struct company others = company(core, NULL, node, node->feature_seen);
    return node->feature_seen != 0 && !comes_back_new(core, node) && others.any && !others.keeper;
}

/* Is this one of our own on its way back, maybe old, with nobody but `keeper` to let it in? It may
 * have been sent a moment ago, and still look like a member. */
static bool relies_on(const struct cau_core *core, const struct cau_node *node,
                      const struct cau_node *keeper)
{
    /* A successor has never seen the set of a node that was away already. */
    uint32_t set =
        node->feature_seen == 0 && core->recovered ? keeper->feature_seen : node->feature_seen;
    return node != keeper && (cau_restart_ordered(node) || stack_is_down(node)) &&
           !cau_is_left_suspended(node) && set != 0 && !comes_back_new(core, node) &&
           is_as_old(keeper, set) && !company(core, keeper, node, set).keeper;
}

static bool locks_others_out(const struct cau_core *core, const struct cau_node *node)
{
    for (uint32_t i = 0; i < core->active_count; i++) {
        if (relies_on(core, cau_node_at(core, cau_active(core)[i]), node)) {
            return true;
        }
    }
    return false;
}

bool cau_feature_set_bars_restart(const struct cau_core *core, const struct cau_node *node)
{
    return matters(core) && (locks_itself_out(core, node) || locks_others_out(core, node));
}

bool cau_feature_set_bars_install(const struct cau_core *core, const struct cau_node *node)
{
    if (!matters(core)) {
        return false;
    }
    bool stops_stack = cau_install_stops_stack(core, node);
    if (cau_misses_feature(core, node) && (!stops_stack || cau_installs_feature(core, node))) {
        return locks_others_out(core, node);
    }
    return stops_stack && cau_feature_set_bars_restart(core, node);
}

/* Nobody is there, or on the way, who could let old nodes join again. */
bool cau_feature_set_bars_for_good(const struct cau_core *core, const struct cau_node *node)
{
    struct company others = company(core, NULL, node, node->feature_seen);
    if (!locks_itself_out(core, node) || others.maybe || others.unknown) {
        return false;
    }
    for (uint32_t i = 0; i < core->active_count; i++) {
        const struct cau_node *other = cau_node_at(core, cau_active(core)[i]);
        if ((other != node && cau_restart_ordered(other)) || relies_on(core, other, node)) {
            return false;
        }
    }
    return true;
}

static bool is_lost(const struct cau_core *core, const struct cau_node *node, uint32_t set)
{
    if (!matters(core) || node->facts.member || set == 0 ||
        (cau_restart_ordered(node) && !cau_is_left_suspended(node)) || node->step.stack_stopped ||
        comes_back_new(core, node)) {
        return false;
    }
    struct company others = company(core, NULL, node, set);
    return others.any && !others.maybe && !others.unknown;
}

bool cau_feature_set_lost(const struct cau_core *core, const struct cau_node *node)
{
    return is_lost(core, node, node->feature_seen);
}

bool cau_feature_set_locked_out(const struct cau_core *core, const struct cau_node *node)
{
    return node->facts.kind == CAU_KIND_MEMBER &&
           is_lost(core, node, node->feature_seen != 0 ? node->feature_seen : core->set_low);
}

/* ---- OsRollingUpgrade: one target for all [SPEC 5.9] ---- */

/* Is it offered what `other` is? One that is offered nothing has it already if it is newer, or will
 * be once the restart is done that it owes. */
static bool has_target_of(const struct cau_core *core, const struct cau_node *node,
                          const struct cau_node *other)
{
    uint64_t target = cau_feature_target(core, node);
    return target == cau_feature_target(core, other) ||
           (target == 0 && (node->facts.restart_needed ||
                            major_minor(node->feature_seen) > major_minor(other->feature_seen)));
}

/* Of nodes whose scan said so: one that failed is tried again, and one that a predecessor had in
 * its turn is in the middle of it. */
void cau_feature_set_check_targets(struct cau_core *core, struct cau_actions *ret)
{
    const struct cau_node *first = NULL;
    for (uint32_t i = 0; i < core->plan.node_count && first == NULL; i++) {
        const struct cau_node *node = cau_node_at(core, cau_order(core)[i]);
        first = cau_feature_target(core, node) != 0 ? node : NULL;
    }
    for (uint32_t i = 0; first != NULL && i < core->plan.node_count; i++) {
        struct cau_node *node = cau_node_at(core, cau_order(core)[i]);
        bool known = node->epoch.scanned && !node->epoch.in_turn && !cau_final(node->state);
        if (known && !has_target_of(core, node, first)) {
            cau_emit_status(core, ret, node, node->state, CAU_WHY_TARGETS_DIFFER, false);
            cau_run_stop(core, CAU_WHY_TARGETS_DIFFER);
            return;
        }
    }
}

bool cau_feature_set_all_alike(const struct cau_core *core)
{
    uint32_t set = major_minor(cau_node_at(core, 0)->feature_seen);
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        if (major_minor(cau_node_at(core, i)->feature_seen) != set) {
            return false;
        }
    }
    return set != 0;
}

/* Said once, with the first node it is about: in the order of the run, so before it is taken out.
 */
void cau_feature_set_announce(struct cau_core *core, struct cau_actions *ret)
{
    if ((core->notes & CAU_NOTE_FEATURE_SET) != 0 || !matters(core)) {
        return;
    }
    core->notes |= CAU_NOTE_FEATURE_SET;
    core->lock.tell = true;
    for (uint32_t i = 0; i < core->plan.node_count; i++) {
        const struct cau_node *node = cau_node_at(core, cau_order(core)[i]);
        bool old = node->feature_seen != 0 &&
                   major_minor(node->feature_seen) < major_minor(core->set_high);
        if (old || cau_misses_feature(core, node)) {
            cau_emit_status(core, ret, node, node->state, CAU_WHY_FEATURE_SET, false);
            return;
        }
    }
}
