/* Rules about what a run may touch at all: S6 and S26. */
#include "core/driver/words.h"
#include "sim/checker/state.h"

#include <string.h>

static bool is_named(char *const *names, uint32_t count, const char *name)
{
    for (uint32_t i = 0; i < count; i++) {
        if (strcmp(names[i], name) == 0) {
            return true;
        }
    }
    return false;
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

static bool installs_live(const struct sim_checker *c, uint32_t coordinator)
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
    cau_msec stop_at = cau_msec_add(c->run.began, options->policy.stop_after_ms);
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
    if (event->code == CAU_ACT_INSTALL && !c->nodes[event->node].suspended &&
        !installs_live(c, event->coordinator)) {
        struct sim_node_truth actual;
        sim_world_node(world, event->node, &actual);
        if (violates(c, RULE_S26, actual.standby == CAU_STANDBY_NO)) {
            checker_violation(c, event->at, "S26: Install on %s, which is still in service", name);
        }
    }
}
