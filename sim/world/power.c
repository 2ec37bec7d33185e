/* A node's power: off, boot, on, orderly shutdown, hung.
 *
 *     OFF ──► BOOT ──► ON ──► SHUTDOWN ──► (OFF) ──► BOOT
 *      ▲        │       │        │
 *      └─crash──┴───────┴────────┴── HANG ◄── ON
 *
 * Going down without order is what hurts: the cluster learns of it only after `detection`, and
 * nobody may start the node's roles before it is confirmed off. */
#include "sim/world/truth.h"

static void kill_coordinators(struct sim_world *w, uint32_t node)
{
    for (uint32_t c = 0; c < w->scenario->coordinator_count; c++) {
        if (coords(w)[c].alive && w->scenario->coordinators[c].node == node && w->ports) {
            w->ports->news(w->ports->ctx, c, SIM_NEWS_KILLED, node);
        }
    }
}

/* The cluster stack ends here; the others hear of it at once (orderly) or after detection. */
static void stack_ends(struct sim_world *w, uint32_t node, bool orderly)
{
    struct node *n = &nodes(w)[node];

    sim_timer_drop(w, &n->timer_join);
    sim_timer_drop(w, &n->timer_flag);
    sim_failures_clear(w, node);
    n->must_be_fenced = false;
    if (n->power != SIM_ON) {
        n->startup_done = false;
        sim_timer_drop(w, &n->timer_startup);
    }
    if (!n->running) {
        return;
    }
    if (!orderly) {
        sim_fencing_node_lost(w, node);
    }
    n->running = false;
    n->leaving = orderly;
    n->shut_down =
        orderly && n->stays_off && (w->strongest == NONE || sim_part(w, node) == w->strongest);
    n->left_clean = orderly || n->left_clean;
    cau_quorum_stop(quorum(w), node);
    sim_stack_changed(w, node);
    sim_settle_in(w, orderly ? 0 : w->scenario->detection);
    sim_clients_node_changed(w, node);
}

void sim_power_stop_stack(struct sim_world *w, uint32_t node)
{
    sim_roles_of_node_leaving(w, node);
    stack_ends(w, node, true);
    sim_touch(w, node);
}

static void down(struct sim_world *w, uint32_t node)
{
    struct node *n = &nodes(w)[node];

    sim_timer_drop(w, &n->timer_power);
    sim_timer_drop(w, &n->timer_resync);
    if (w->ports && n->power != SIM_BOOT) {
        sim_engine_ops(w)->power(w->ports->engine, node, false);
    }
    n->power = SIM_OFF;
    n->next_boot = CAU_BOOT_FULL;
    sim_agent_node_down(w, node);
    stack_ends(w, node, false);
    sim_roles_of_node_down(w, node);
    sim_lifters_end(w, node);
    sim_touch(w, node);
}

void sim_power_crash(struct sim_world *w, uint32_t node, enum sim_event_kind why)
{
    if (nodes(w)[node].power == SIM_OFF) {
        return;
    }
    down(w, node);
    sim_happen_node(w, why, node, 0);
    kill_coordinators(w, node);
}

void sim_power_hang(struct sim_world *w, uint32_t node)
{
    struct node *n = &nodes(w)[node];

    if (n->power != SIM_ON) {
        return;
    }
    sim_timer_drop(w, &n->timer_resync);
    n->power = SIM_HANG;
    sim_agent_node_down(w, node);
    stack_ends(w, node, false);
    sim_roles_of_node_down(w, node);
    sim_lifters_end(w, node);
    sim_touch_all(w);
    sim_happen_node(w, SIM_HUNG, node, 0);
    kill_coordinators(w, node);
}

/* It gets as far as the kernel, and that is all. */
static void die(struct sim_world *w, uint32_t node)
{
    nodes(w)[node].broken = true;
    nodes(w)[node].next_boot = CAU_BOOT_FULL;
    sim_touch(w, node);
    sim_happen_node(w, SIM_DEAD, node, 0);
}

static bool has_new_kernel(const struct sim_world *w, uint32_t node)
{
    for (uint32_t u = 0; u < w->scenario->update_count; u++) {
        if (w->scenario->updates[u].restart && sim_world_update_installed(w, node, u)) {
            return true;
        }
    }
    return false;
}

void sim_power_boot(struct sim_world *w, uint32_t node)
{
    struct node *n = &nodes(w)[node];

    n->power_loss = POWER_PRESENT;
    sim_fencing_power_restored(w, node);
    n->booted_pinned =
        n->kernel_pins > 0 && n->next_boot != CAU_BOOT_SOFT && has_new_kernel(w, node);
    n->killed |=
        n->bad_kernel && (n->next_boot == CAU_BOOT_SOFT || n->next_boot == CAU_BOOT_CUSTOM);
    if (n->killed) {
        die(w, node);
        return;
    }
    sim_nsec takes = sim_restart_boot(w, node);

    if (n->slow > 0) {
        sim_fault_bites(w, FAULT_SLOW_BOOT, node);
    }
    takes = sim_later(takes, n->bad_kernel ? takes : 0);
    n->kernel_failed = n->bad_kernel || (n->kernel_failed && n->fell_back && !n->restart_ordered);
    n->fell_back |= n->bad_kernel;
    n->bad_kernel = n->restart_ordered = false;
    takes = sim_later(takes, n->slow);
    takes = sim_later(takes, w->scenario->start_delay);
    n->slow = 0;
    n->power = SIM_BOOT;
    n->broken = false;
    n->stays_off = false;
    n->boot_id++;
    n->known_epoch = 0;
    n->restart_needed = false;
    n->as_given &= w->scenario->nodes[node].mark_state != MARK_UNPROVEN; /* it tries its kernel */
    /* Until it is up and in sync (begin_resync), where there is storage to resync at all. */
    n->resyncing =
        w->scenario->storage_resync.law != LAW_FIXED || w->scenario->storage_resync.a > 0;
    sim_storage_changed(w, node);
    n->timer_power = sim_timer_put(w, sim_later(w->now, takes), TIMER_POWER, node, node, 0);
    sim_touch(w, node);
    sim_happen_node(w, SIM_BOOTING, node, 0);
}

static void begin_resync(struct sim_world *w, uint32_t node)
{
    struct node *n = &nodes(w)[node];
    sim_nsec takes = sim_draw_node(w, node, &w->scenario->storage_resync, SIM_FOR_RESYNC);

    n->resyncing = takes > 0;
    sim_storage_changed(w, node);
    if (!n->resyncing) {
        return;
    }
    n->timer_resync = sim_timer_put(w, sim_later(w->now, takes), TIMER_RESYNC, node, node, 0);
    sim_happen_node(w, SIM_STORAGE_DEGRADED, node, 0);
}

void sim_power_resynced(struct sim_world *w, uint32_t node)
{
    nodes(w)[node].timer_resync = NONE;
    nodes(w)[node].resyncing = false;
    sim_storage_changed(w, node);
    sim_touch(w, node);
    if (sim_storage_ok(w, node)) {
        sim_happen_node(w, SIM_STORAGE_OK, node, 0);
    }
}

void sim_storage_changed(struct sim_world *w, uint32_t node)
{
    struct node *n = &nodes(w)[node];
    bool bad = !sim_storage_ok(w, node);

    w->storage_bad += (uint32_t)bad - (uint32_t)n->counted_bad;
    n->counted_bad = bad;
}

static void up(struct sim_world *w, uint32_t node)
{
    struct node *n = &nodes(w)[node];

    n->power = SIM_ON;
    if (w->ports) {
        sim_engine_ops(w)->power(w->ports->engine, node, true);
    }
    begin_resync(w, node);
    if (n->startup_fails) {
        n->startup_fails = false;
        sim_fault_bites(w, FAULT_STARTUP_FAIL, node);
    } else {
        sim_nsec takes = sim_draw_node(w, node, &w->scenario->nodes[node].startup, SIM_FOR_STARTUP);

        n->timer_startup = sim_timer_put(w, sim_later(w->now, takes), TIMER_STARTUP, node, node, 0);
    }
    if (w->scenario->nodes[node].kind == CAU_KIND_MEMBER) {
        n->timer_join =
            sim_timer_put(w, sim_later(w->now, w->scenario->join), TIMER_JOIN, node, node, 0);
    }
    sim_version_schedule_crash(w, node);
    sim_touch(w, node);
    sim_happen_node(w, SIM_UP, node, 0);
}

/* Pacemaker needs the DC's consent to leave, and no message passes until a loss has been noticed.
 */
static sim_nsec time_until_losses_are_noticed(const struct sim_world *w)
{
    return w->last_missed_at > w->now ? w->last_missed_at - w->now : 0;
}

/* An orderly shutdown begins: the stack leaves first, so roles are safe and nobody is fenced. */
static void shut_down(struct sim_world *w, uint32_t node, enum sim_event_kind why)
{
    struct node *n = &nodes(w)[node];
    sim_nsec takes = sim_draw_node(w, node, &w->scenario->nodes[node].shutdown, SIM_FOR_SHUTDOWN);

    takes = sim_later(takes, n->running ? time_until_losses_are_noticed(w) : 0);
    n->power = SIM_SHUTDOWN;
    sim_timer_drop(w, &n->timer_resync);
    takes = sim_later(takes, sim_roles_shut_down(w, node));
    sim_agent_node_down(w, node);
    stack_ends(w, node, true);
    n->timer_power = sim_timer_put(w, sim_later(w->now, takes), TIMER_POWER, node, node, 0);
    sim_touch(w, node);
    sim_happen_node(w, why, node, 0);
    kill_coordinators(w, node);
}

void sim_power_restart(struct sim_world *w, uint32_t node)
{
    nodes(w)[node].restarts++;
    shut_down(w, node, SIM_RESTARTING);
}

void sim_power_off(struct sim_world *w, uint32_t node)
{
    nodes(w)[node].stays_off = true;
    shut_down(w, node, SIM_SWITCHED_OFF);
}

void sim_power_step(struct sim_world *w, uint32_t node)
{
    struct node *n = &nodes(w)[node];

    n->timer_power = NONE;
    if (n->power == SIM_BOOT) {
        up(w, node);
        return;
    }
    n->power = SIM_OFF;
    if (w->ports) {
        sim_engine_ops(w)->power(w->ports->engine, node, false);
    }
    bool boots = !n->no_return && !n->stays_off;

    if (n->no_return && !n->stays_off) { /* before the event, which dates the fault */
        n->no_return = false;
        sim_fault_bites(w, FAULT_NO_RETURN, node);
    }
    sim_happen_node(w, SIM_POWERED_OFF, node, 0);
    if (boots) {
        sim_power_boot(w, node);
        return;
    }
    n->broken = true; /* nothing but a human switches it on */
    n->next_boot = CAU_BOOT_FULL;
    sim_touch(w, node);
}

void sim_feature_set(struct sim_world *w, uint32_t node)
{
    struct node *n = &nodes(w)[node];

    if (n->feature_set == n->feature_next) {
        return;
    }
    n->feature_set = n->feature_next;
    sim_touch(w, node);
    sim_happen_node(w, SIM_FEATURE_SET, node, n->feature_set);
}

/* Pacemaker's rule: who comes must not be older than the oldest member, by major and minor number;
 * the first one of a cluster always may. */
static bool is_let_in(const struct sim_world *w, uint32_t node)
{
    const uint32_t mine = nodes(w)[node].feature_set / 1000;
    bool anybody = false;

    for (uint32_t n = 0; n < w->scenario->node_count; n++) {
        if (n == node || !nodes(w)[n].running || !sim_connected(w, node, n)) {
            continue;
        }
        anybody = true;
        if (nodes(w)[n].feature_set / 1000 <= mine) {
            return true;
        }
    }
    return !anybody || mine == 0; /* an unknown set bars nobody [SPEC 5.8] */
}

void sim_power_join(struct sim_world *w, uint32_t node)
{
    struct node *n = &nodes(w)[node];

    n->timer_join = NONE;
    sim_roles_of_node_missed(w, node); /* back before it was missed: a probe finds them stopped */
    sim_feature_set(w, node);
    if (!is_let_in(w, node)) {
        n->left_clean = true; /* it holds nothing, and is no danger: not fenced */
        sim_happen_node(w, SIM_SHUT_OUT, node, n->feature_set);
        sim_settle_in(w, 0);
        sim_touch(w, node);
        return;
    }
    if (sim_part(w, node) != NONE) { /* back before it was missed */
        n->copy = sim_store_take(w, parts(w)[part_of(w)[node]].copy);
    }
    n->running = n->fresh = true;
    n->leaving = n->flag = false;
    cau_quorum_start(&w->rules, quorum(w), node, sim_core_time(w));
    sim_stack_changed(w, node);
    sim_settle_in(w, 0);
}

/* The fencing device answers: off for sure. The action reboot starts what is not broken. */
void sim_power_fence(struct sim_world *w, uint32_t node)
{
    struct node *n = &nodes(w)[node];

    if (n->power == SIM_OFF) {
        sim_happen_node(w, SIM_FENCED, node, 0);
    } else {
        sim_power_crash(w, node, SIM_FENCED);
    }
    n->left_clean = true;
    n->fenced_at = sim_core_time(w);
    sim_roles_of_node_missed(w, node);
    w->roles_dirty = true;
    sim_touch(w, node);
    n->broken |= w->scenario->fencing_action == FENCING_OFF;
    if (!n->broken && n->power == SIM_OFF) {
        sim_power_boot(w, node);
    }
}

void sim_power_repair(struct sim_world *w, uint32_t node)
{
    struct node *n = &nodes(w)[node];

    n->timer_repair = NONE;
    n->stays_off = false; /* still shutting down: then it boots by itself */
    if (n->power == SIM_HANG) {
        down(w, node);
    } else if (n->power != SIM_OFF) {
        return;
    }
    sim_happen_node(w, SIM_REPAIRED, node, 0);
    sim_power_boot(w, node);
}

/* Which kind of restart a node does, and how long it boots then [CAU 7.8].
 *
 * A soft one starts the new kernel from the old one, without the firmware. A node that has nothing
 * to do that with, does not want it, or has an update that needs the firmware, restarts as a whole,
 * and so does one where it fails. */

static enum cau_soft_boot soft_boot(const struct sim_world *w, uint32_t node)
{
    const struct scenario_node *s = &w->scenario->nodes[node];

    if (s->soft_reboot == SOFT_REBOOT_MISSING) {
        return CAU_SOFT_NOT_INSTALLED;
    }
    if (s->soft_reboot == SOFT_REBOOT_OPT_OUT || nodes(w)[node].firmware_needed) {
        return CAU_SOFT_BYPASSED;
    }
    return CAU_SOFT_ENABLED;
}

static bool soft_fails(struct sim_world *w, uint32_t node)
{
    return sim_chance_happens(&w->chance, w->scenario->nodes[node].soft_reboot_failure, node,
                              SIM_FOR_SOFT_FAILURE, 0,
                              nodes(w)[node].draws[SIM_FOR_SOFT_FAILURE]++);
}

static void choose_plugin(struct sim_world *w, const struct op *o)
{
    const struct cau_options *options = &w->scenario->coordinators[o->coordinator].options;
    const struct scenario_plugin *plugin = scenario_restarter(w->scenario, options);
    struct node *n = &nodes(w)[o->node];

    if (plugin) {
        n->boot_plugin = (uint8_t)(plugin - w->scenario->plugins);
        n->next_boot = CAU_BOOT_CUSTOM;
    }
}

void sim_restart_choose(struct sim_world *w, struct op *o)
{
    struct node *n = &nodes(w)[o->node];

    n->next_boot = CAU_BOOT_FULL;
    n->restart_ordered = true;
    o->soft = CAU_SOFT_NOT_ENABLED;
    if (o->mode == CAU_RESTART_CUSTOM) {
        choose_plugin(w, o);
    } else if (o->mode == CAU_RESTART_SOFT) {
        o->soft = (uint8_t)soft_boot(w, o->node);
        if (o->soft == CAU_SOFT_ENABLED && !soft_fails(w, o->node)) {
            n->next_boot = CAU_BOOT_SOFT;
        }
    }
    o->boot = n->next_boot;
}

sim_nsec sim_restart_boot(struct sim_world *w, uint32_t node)
{
    const struct scenario_node *s = &w->scenario->nodes[node];
    struct node *n = &nodes(w)[node];
    uint8_t kind = n->next_boot;

    n->next_boot = CAU_BOOT_FULL;
    if (kind != CAU_BOOT_SOFT) { /* what needed the firmware has had it */
        n->firmware_needed = false;
    }
    if (kind == CAU_BOOT_SOFT) {
        return sim_draw_node(w, node, &s->soft_boot, SIM_FOR_SOFT_BOOT);
    }
    if (kind == CAU_BOOT_CUSTOM) {
        return sim_draw_node(w, node, &w->scenario->plugins[n->boot_plugin].reboot,
                             SIM_FOR_CUSTOM_BOOT);
    }
    return sim_draw_node(w, node, &s->boot, SIM_FOR_BOOT);
}
