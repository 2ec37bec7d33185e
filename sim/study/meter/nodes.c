/* See nodes.h. */
#include "sim/study/meter/nodes.h"

void node_meter_event(struct node_meter *meter, const struct sim_world *world,
                      const struct sim_event *event, bool run_is_over)
{
    if (event->kind == SIM_SUSPENDED) {
        meter->nodes[event->node].tried = true;
    } else if (event->kind == SIM_INSTALLING) {
        const struct scenario_update *update = &sim_world_scenario(world)->updates[event->value];
        meter->nodes[event->node].tried = true;
        meter->nodes[event->node].harmed |=
            scenario_update_is_bad(update) && !scenario_update_spares(update, event->node);
    } else if (event->kind == SIM_CRASHED && run_is_over) {
        meter->nodes[event->node].killed_later = sim_world_is_killed(world, event->node);
    }
}

void node_meter_record(struct node_meter *meter, const struct cau_record *record)
{
    if (record->type != CAU_REC_NODE_RESULT) {
        return;
    }
    struct node_fate *node = &meter->nodes[record->node];
    bool succeeded = record->status == CAU_STATUS_SUCCEEDED;
    node->patched =
        succeeded || record->why == CAU_WHY_EXCLUDED || (node->patched && !record->revised);
    node->tried |= succeeded;
    node->error = succeeded || record->status == CAU_STATUS_CANCELED ? CAU_WHY_NONE : record->why;
    node->excluded = record->why == CAU_WHY_EXCLUDED && !node->tried;
}

void node_meter_end(struct node_meter *meter, const struct sim_world *world)
{
    const struct scenario *scenario = sim_world_scenario(world);
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        struct sim_node_truth state;
        sim_world_node(world, i, &state);
        bool in_standby = state.standby == CAU_STANDBY_OURS;
        bool is_member = scenario->nodes[i].online && scenario->nodes[i].kind == CAU_KIND_MEMBER;
        meter->nodes[i].lost = in_standby || sim_world_is_killed(world, i);
        meter->nodes[i].is_alive =
            (state.running || state.power == SIM_BOOT) && !sim_world_is_killed(world, i);
        if (in_standby || (is_member && !state.running)) {
            meter->out_node = meter->out++ == 0 || in_standby ? i : meter->out_node;
        }
    }
}

static enum cau_reason timeout_of(const struct node_fate *node)
{
    if (node->error == CAU_WHY_REBOOT_TIMEOUT || node->error == CAU_WHY_NOT_REJOINED) {
        return node->is_alive ? CAU_WHY_REBOOT_TIMEOUT : CAU_WHY_NONE;
    }
    bool is_timeout =
        node->error == CAU_WHY_STAGE_TIMEOUT || node->error == CAU_WHY_SUSPEND_TIMEOUT;
    return is_timeout ? node->error : CAU_WHY_NONE;
}

enum cau_reason node_meter_find_timeout(const struct node_meter *meter, uint32_t node_count)
{
    uint32_t counts[CAU_WHYS] = {0}, failed = 0;
    enum cau_reason commonest = CAU_WHY_NONE;
    for (uint32_t i = 0; i < node_count; i++) {
        enum cau_reason timeout = timeout_of(&meter->nodes[i]);
        failed += meter->nodes[i].error != CAU_WHY_NONE && !meter->nodes[i].excluded;
        if (timeout != CAU_WHY_NONE && ++counts[timeout] > counts[commonest]) {
            commonest = timeout;
        }
    }
    return counts[commonest] > failed / 2 ? commonest : CAU_WHY_NONE;
}

static bool has_bad_update(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->update_count; i++) {
        if (scenario_update_is_bad(&scenario->updates[i])) {
            return true;
        }
    }
    return false;
}

void node_meter_read(const struct node_meter *meter, const struct scenario *scenario,
                     bool cut_short, struct result *ret)
{
    int64_t unpatched = 0, untried = 0, harmed = 0, lost = 0;
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        const struct node_fate *node = &meter->nodes[i];
        /* A longer run would have seen the crash, and revised the node's result. */
        bool failed_later = node->patched && !node->excluded && node->killed_later;
        unpatched += !node->patched || failed_later;
        untried += !node->excluded && (!node->tried || (cut_short && !node->patched));
        harmed += node->harmed;
        lost += node->lost;
        ret->of[RESULT_NODES_FAILED] += failed_later;
    }
    ret->of[RESULT_UNPATCHED] = unpatched;
    ret->of[RESULT_UNTRIED] = untried;
    ret->of[RESULT_HARMED] = has_bad_update(scenario) ? harmed : RESULT_NONE;
    ret->of[RESULT_NODES_LOST] = lost;
    ret->of[RESULT_DOWN_BEFORE] = meter->down_before;
}
