/* Rules about what a run may touch at all: S6, S26 and S51 to S53. */
#include "core/driver/words.h"
#include "sim/checker/state.h"

#define PATCH_LEVELS 1000 /* feature sets are compared by major and minor number */

static bool is_named(char *const *names, uint32_t count, const char *name)
{
    return checker_position(names, count, name) < count;
}

bool checker_uses_plugin(const struct sim_checker *c, uint32_t coordinator, uint32_t plugin)
{
    const struct cau_options *options = &c->scenario->coordinators[coordinator].options;
    return options->plugin_name_count == 0 ||
           is_named(options->plugin_names, options->plugin_name_count,
                    c->scenario->plugins[plugin].name);
}

bool checker_is_excluded(const struct sim_checker *c, uint32_t coordinator, uint32_t node)
{
    const struct cau_options *options = &c->scenario->coordinators[coordinator].options;
    return c->scenario->nodes[node].updating_suspended ||
           is_named(options->exclude, options->exclude_count, node_name(c, node)) ||
           (options->only_node_count > 0 &&
            !is_named(options->only_nodes, options->only_node_count, node_name(c, node)));
}

bool checker_installs_live(const struct sim_checker *c, uint32_t coordinator)
{
    const struct cau_policy *policy = policy_of(c, coordinator);
    for (uint32_t i = 0; !policy->drain_only_for_restart && i < c->scenario->plugin_count; i++) {
        if (!c->scenario->plugins[i].live && checker_uses_plugin(c, coordinator, i)) {
            return false;
        }
    }
    return policy->pause == CAU_PAUSE_AUTO;
}

void check_work_allowed(struct sim_checker *c, const struct sim_world *world,
                        const struct sim_event *event, cau_msec sent)
{
    const struct cau_options *options = &c->scenario->coordinators[event->coordinator].options;
    const char *name = node_name(c, event->node);
    sim_nsec stopped_at = c->coordinators[event->coordinator].stopped_at;
    cau_msec stop_at = cau_msec_add(
        c->run.began, limit_left(c, event->coordinator, options->policy.stop_after_ms));
    if ((stopped_at != SIM_NEVER || stop_at != CAU_NEVER) &&
        violates(c, RULE_S6, event->sent_at > stopped_at || sent > stop_at)) {
        checker_violation(c, event->at, "S6: %s on %s after a stop",
                          cau_word(&cau_words_action, event->code), name);
    }
    if (!c->turns[event->node].worked &&
        violates(c, RULE_S26,
                 options->what_if || options->force_recovery ||
                     checker_is_excluded(c, event->coordinator, event->node))) {
        checker_violation(c, event->at, "S26: %s is worked on although the options rule it out",
                          name);
    }
    if (options->policy.os_rolling_upgrade && c->run.lockings == 1 &&
        violates(c, RULE_S52, c->run.targets_differ)) {
        checker_violation(c, event->at,
                          "S52: %s is worked on although not all nodes are offered the upgrade",
                          name);
    }
    if (event->code == CAU_ACT_INSTALL && !c->nodes[event->node].suspended &&
        !checker_installs_live(c, event->coordinator)) {
        if (violates(c, RULE_S26, is_known_in_service(c, world, event))) {
            checker_violation(c, event->at, "S26: Install on %s, which is still in service", name);
        }
    }
}

/* A new run sends its first scan. */
void check_all_online(struct sim_checker *c, const struct sim_world *world, sim_nsec at)
{
    sim_nsec launched_at = c->coordinators[c->run.holder].launched_at;
    for (uint32_t i = 0;
         c->coordinators[c->run.holder].epoch > 1 && i < c->scenario->coordinator_count; i++) {
        const struct coordinator_state *other = &c->coordinators[i];
        bool has_started = c->scenario->coordinators[i].start <= at || other->launched_at > 0;
        if (has_started && !other->has_run &&
            c->scenario->coordinators[c->run.holder].takeover != CAU_TAKEOVER_REFUSE) {
            return; /* this may be the takeover of a run that was never announced */
        }
    }
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        const struct node_history *node = &c->nodes[n];
        bool never_up = !c->scenario->nodes[n].online && node->up_at == LONG_AGO;
        bool known = never_up || (node->lost_at > MAX(node->up_at, 0) &&
                                  node->lost_at < launched_at - checker_slack(c));
        if (!checker_is_excluded(c, c->run.holder, n) &&
            violates_unless(c, RULE_S51, !actual_node(world, n).running,
                            known ? EXEMPT_NONE
                                  : exempt_if(c->last_loss != LONG_AGO || launched_at > 0,
                                              EXEMPT_UNDETECTED_LOSS))) {
            checker_violation(c, at, "S51: the run starts although %s is offline", node_name(c, n));
        }
    }
}

/* Compares the upgrades of the nodes whose first scans have succeeded, before the first is changed.
 */
void checker_compare_targets(struct sim_checker *c, const struct sim_world *world)
{
    const struct scenario *s = c->scenario;
    uint32_t upgraded = UINT32_MAX, kept = UINT32_MAX; /* the oldest set of each group */
    for (uint32_t n = 0; n < s->node_count; n++) {
        struct sim_node_truth actual = actual_node(world, n);
        bool offered = false;
        if (!c->turns[n].prepared) {
            continue;
        }
        for (uint32_t u = 0; u < s->update_count; u++) {
            offered |= s->updates[u].feature_set != 0 && sim_world_update_offered(world, n, u) &&
                       checker_uses_plugin(c, c->run.holder, s->updates[u].plugin);
        }
        if (offered) {
            upgraded = MIN(upgraded, actual.feature_set);
        } else if (!actual.restart_needed && !s->nodes[n].restart_needed &&
                   c->nodes[n].lost_at <= c->run.began_at) {
            kept = MIN(kept, actual.feature_set);
        }
    }
    c->run.targets_differ = upgraded != UINT32_MAX && kept <= upgraded;
}

void check_level_raised(struct sim_checker *c, const struct sim_world *world,
                        const struct sim_event *event)
{
    uint32_t set = actual_node(world, 0).feature_set / PATCH_LEVELS;
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        bool had_failed =
            result_of(c, event->coordinator, n)->failed && c->turns[n].claim.at <= event->sent_at;
        bool ready = policy_of(c, event->coordinator)->raise_level && !had_failed &&
                     actual_node(world, n).feature_set / PATCH_LEVELS == set;
        if (violates(c, RULE_S52, !ready)) {
            checker_violation(
                c, event->at,
                "S52: the cluster's level is raised although the options or %s rule it out",
                node_name(c, n));
        }
    }
}

/* what_if only scans, and force_recovery only writes the lock and the reports. */
void check_read_only(struct sim_checker *c, const struct sim_event *event)
{
    const struct cau_options *options = &c->scenario->coordinators[event->coordinator].options;
    bool allowed = options->what_if
                       ? event->code == CAU_ACT_SCAN || event->code == CAU_ACT_LOCK_READ
                       : event->code == CAU_ACT_LOCK_WRITE || event->node == CAU_NO_NODE;
    if ((options->what_if || options->force_recovery) && violates(c, RULE_S53, !allowed)) {
        checker_violation(c, event->at, "S53: %s in spite of %s",
                          cau_word(&cau_words_action, event->code),
                          options->what_if ? "what_if" : "force_recovery");
    }
}

/* A dry run has listed the node as one that would be updated. */
void check_dry_run(struct sim_checker *c, uint32_t coordinator, const struct cau_record *record)
{
    const struct scenario *s = c->scenario;
    const struct cau_options *options = &s->coordinators[coordinator].options;
    bool drains = options->policy.pause == CAU_PAUSE_AUTO && !checker_installs_live(c, coordinator);
    bool as_described = s->place_count == 0 && s->fault_count == 0 && s->coordinator_count == 1 &&
                        !s->nodes[record->node].standby && !s->nodes[record->node].maintenance;
    for (uint32_t i = 0; drains && as_described && s->node_count > 1 && i < s->service_count; i++) {
        const struct scenario_role *role = &s->roles[s->services[i].roles[0]];
        bool pinned = s->services[i].role_count == 1 && !role->movable && !role->with_promoted;
        if (role->node == record->node && s->services[i].guarded &&
            !scenario_service_is_named(s, i, options->may_stop, options->may_stop_count) &&
            violates(c, RULE_S61, pinned)) {
            checker_violation(c, c->now, "S61: a dry run passes %s, which %s cannot leave",
                              node_name(c, record->node), s->services[i].name);
        }
    }
}
