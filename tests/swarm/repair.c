/* See repair.h. */
#include "tests/swarm/repair.h"

#include "core/util/alloc.h"
#include "sim/world/truth.h"

#include <stdlib.h>

#define MINUTE MS(60000)
/* A node that was cut off may be fenced after it was switched on, and one that is shut out shows
 * only after its boot. */
#define ROUNDS 4

static const struct scenario_dist no_time = {.law = LAW_FIXED};

void repair_end_faults(struct sim_world *w)
{
    for (uint32_t f = 0; f < w->scenario->fault_count; f++) {
        w->scenario->faults[f].when = (struct scenario_when){.at = 0, .node = CAU_NO_NODE};
        faults(w)[f].armed = false;
        if (scenario_fault_traits[w->scenario->faults[f].kind] & WITH_TIMEOUT) {
            faults(w)[f].active = 0; /* it may still wait for a stop or start */
        }
    }
    w->armed_operations = 0;
    for (uint32_t i = 0; i < w->notes_used; i++) {
        uint8_t kind = notes(w)[i].place != NONE ? notes(w)[i].kind : TIMER_KINDS;
        if (kind == TIMER_HEAL) {
            sim_timer_move(w, i, w->now);
        } else if (kind == TIMER_FAULT || kind == TIMER_REQUEST) {
            sim_timer_release(w, i);
        }
    }
    for (uint32_t r = 0; r < w->scenario->request_count; r++) {
        asked(w)[r] = true;
    }
}

static void repair_node_config(struct scenario_node *node)
{
    node->standby = node->ignores_restart = node->updating_suspended = node->unfit = false;
    node->access = NULL;
    node->firewall = FIREWALL_OPEN;
    node->impaired = IMPAIRED_NONE;
    node->fencing_delay = 0;
    node->fence_needs = FENCE_NEEDS_NOTHING;
    node->boot.law = LAW_FIXED; /* no boot takes longer than the timeout by chance */
}

static void repair_role(struct scenario_role *role)
{
    bool can_be_awaited = role->probed || !(role->unmeasured || role->elects_late);
    role->managed = role->rejoins = true;
    if (role->catch_up.a == SIM_NEVER || !can_be_awaited) {
        role->catch_up = (struct scenario_dist){.law = LAW_FIXED};
    }
}

/* The option elects_late asserts that a replica can be promoted, which no score can show. */
static void allow_promotions(struct scenario *s, uint32_t service)
{
    for (uint32_t i = 0; i < s->services[service].role_count; i++) {
        struct scenario_role *role = &s->roles[s->services[service].roles[i]];
        role->score = role->score < 0 ? 0 : role->score;
    }
}

static void repair_update(struct scenario_update *update)
{
    update->fate = FATE_SUCCEEDS;
    update->failure = update->stage_failure = 0;
    update->failures = update->break_count = update->destabilize_count = 0;
    update->impairs = IMPAIRED_NONE;
    update->fails_gate = false;
}

static void repair_script(struct scenario_script *script)
{
    script->failure = 0;
    script->fails_on_count = script->not_now_count = 0;
    script->settle = no_time;
}

void repair_scenario(struct scenario *s, struct sim_world *w)
{
    s->nodes = xmemdup(s->nodes, s->node_count, sizeof *s->nodes);
    s->roles = xmemdup(s->roles, s->role_count, sizeof *s->roles);
    s->updates = xmemdup(s->updates, s->update_count, sizeof *s->updates);
    s->plugins = xmemdup(s->plugins, s->plugin_count, sizeof *s->plugins);
    for (uint32_t i = 0; i < s->node_count; i++) {
        repair_node_config(&s->nodes[i]);
    }
    for (uint32_t i = 0; i < s->role_count; i++) {
        repair_role(&s->roles[i]);
        if (s->roles[i].elects_late) {
            allow_promotions(s, s->roles[i].service);
        }
    }
    for (uint32_t i = 0; i < s->update_count; i++) {
        repair_update(&s->updates[i]);
    }
    for (uint32_t i = 0; i < s->plugin_count; i++) {
        s->plugins[i].scan_failure = 0;
    }
    repair_script(&s->pre);
    repair_script(&s->post);
    repair_script(&s->gate);
    s->message_loss = 0;
    s->storage_resync = no_time;
    for (uint32_t i = 0; i < s->service_count; i++) {
        services(w)[i].replicas_current = false;
    }
    w->roles_dirty = true;
    w->alerts_until = 0;
    w->membership++;
    sim_touch_all(w);
}

void repair_clear(struct scenario *s)
{
    free(s->nodes);
    free(s->roles);
    free(s->updates);
    free(s->plugins);
}

uint32_t repair_newest_feature_set(const struct sim_world *w)
{
    uint32_t newest = 0;
    for (uint32_t n = 0; n < w->scenario->node_count; n++) {
        newest = nodes(w)[n].feature_set > newest ? nodes(w)[n].feature_set : newest;
    }
    return newest;
}

void repair_feature_sets(struct sim_world *w)
{
    /* The administrator installs the update that brings the feature set, if no node has it yet. */
    uint32_t newest = repair_newest_feature_set(w);
    for (uint32_t u = 0; u < w->scenario->update_count; u++) {
        uint32_t brought = w->scenario->updates[u].feature_set;
        newest = brought > newest ? brought : newest;
    }
    for (uint32_t n = 0; n < w->scenario->node_count; n++) {
        nodes(w)[n].feature_next = newest;
        sim_feature_set(w, n);
    }
}

bool repair_accept_lost_writes(struct sim_world *w)
{
    bool accepted = false;
    for (uint32_t i = 0; i < w->scenario->role_count; i++) {
        if (cau_ban_is_in_force(roles(w)[i].ban) &&
            !sim_service_up(w, w->scenario->roles[i].service)) {
            sim_copy_set_ban(w, i, CAU_BAN_WAIVED);
            accepted = true;
        } else if (roles(w)[i].primary_changed) { /* it is rebuilt from the primary */
            roles(w)[i].skipped_writes = false;
            sim_copy_set_ban(w, i, CAU_BAN_NONE);
            accepted = true;
        }
    }
    return accepted;
}

/* As the report advises: the node is switched off, and its fencing confirmed. */
static void confirm_fencing(struct sim_world *w, uint32_t node)
{
    if (nodes(w)[node].fence_state == FENCE_FAILED) {
        sim_timer_drop(w, &nodes(w)[node].timer_fence);
        sim_fencing_timer(w, node);
    }
}

static void bring_back(struct sim_world *w, uint32_t node)
{
    struct node *n = &nodes(w)[node];
    bool is_waiting = n->power == SIM_ON && !sim_agent_busy(w, node);
    sim_timer_drop(w, &n->timer_repair);
    if (n->power == SIM_OFF || n->power == SIM_HANG) {
        sim_power_repair(w, node);
    } else if (n->power == SIM_BOOT && n->timer_power != NONE) {
        sim_timer_move(w, n->timer_power, w->now);
    } else if (is_waiting && sim_runs_old_kernel(w, node)) {
        sim_power_restart(w, node);
    } else if (is_waiting && !n->running && n->timer_join == NONE) { /* an upgrade by hand */
        n->feature_next = repair_newest_feature_set(w);
        sim_power_join(w, node);
    }
    n->startup_done |= n->power == SIM_ON;
}

static void repair_node(struct sim_world *w, uint32_t node)
{
    struct node *n = &nodes(w)[node];
    n->killed = n->bad_kernel = n->fell_back = n->kernel_failed = false;
    n->no_return = n->startup_fails = false;
    n->slow = 0;
    n->path_open = true;
    for (uint32_t u = 0; u < w->scenario->update_count; u++) {
        sim_have_of(w, node)[u] &= (uint16_t)~HAVE_HALF;
    }
    if (n->standby != CAU_STANDBY_OURS) {
        n->standby = CAU_STANDBY_NO;
        n->maintenance = false;
    }
    for (uint32_t kind = IMPAIRED_NONE + 1; kind < SCENARIO_IMPAIRMENTS; kind++) {
        sim_impairment_lift(w, node, kind);
    }
    if (n->resyncing && n->power == SIM_ON) {
        sim_timer_drop(w, &n->timer_resync);
        sim_power_resynced(w, node);
    }
    confirm_fencing(w, node);
    bring_back(w, node);
    sim_failures_clean_up(w, node); /* which also unblocks its roles */
    w->membership++;
    sim_offer(w, node);
    sim_roles_disturb(w, node);
    sim_touch(w, node);
}

static bool is_calm(const struct sim_world *w)
{
    for (uint32_t n = 0; n < w->scenario->node_count; n++) {
        if (!nodes(w)[n].running || nodes(w)[n].fail_counts > 0 || sim_agent_busy(w, n) ||
            sim_runs_old_kernel(w, n)) {
            return false;
        }
    }
    return w->idle && w->failed_roles == 0;
}

/* With wait_for_all and last_man_standing, that can last until the whole cluster is restarted. */
static bool has_member_without_quorum(const struct sim_world *w)
{
    bool found = false;
    for (uint32_t n = 0; n < w->scenario->node_count; n++) {
        if (!nodes(w)[n].running) {
            return false;
        }
        found |= !sim_quorate(w, n);
    }
    return found;
}

void repair_cluster(struct sim_play *play)
{
    struct sim_world *w = sim_play_world(play);
    for (unsigned round = 0; round < ROUNDS && (round == 0 || !is_calm(w)); round++) {
        for (uint32_t n = 0; n < w->scenario->node_count; n++) {
            repair_node(w, n);
        }
        sim_settle_in(w, 0);
        sim_play_until(play, w->now + 20 * MINUTE);
    }
    if (has_member_without_quorum(w)) {
        for (uint32_t n = 0; n < w->scenario->node_count; n++) {
            sim_power_restart(w, n);
        }
        sim_play_until(play, w->now + 20 * MINUTE);
    }
}
