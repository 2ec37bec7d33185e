/* What goes wrong, and when: by time, by rate, when a run reaches a state, or by chance at each
 * restart, installation or drain. The failure trace is one more fault, whose times are recorded.
 *
 * A fault counts as happened when it bites: a crash of a node that is off does not count, a slow
 * boot does when the node boots. Repeating faults draw the time to the next one for each node on
 * its own, counted by their own index, so that chance does not depend on what a policy does.
 * A probability is drawn for the n-th such operation of a node, for the same reason.
 */
#include "sim/world/recorded/outages.h"
#include "sim/world/truth.h"

static bool is(const struct scenario_fault *f, uint32_t traits)
{
    return (scenario_fault_traits[f->kind] & traits) != 0;
}

/* Drawn for, and counted as, one: it does not strike each of its nodes on its own. */
static bool is_one(const struct scenario_fault *f)
{
    return !is(f, HITS_NODE) || f->together;
}

static bool by_chance(const struct scenario_fault *f)
{
    return f->when.per != PER_NOTHING;
}

static bool by_rate(const struct scenario_fault *f)
{
    return f->when.repeats && !by_chance(f);
}

static uint32_t targets(const struct scenario_fault *f)
{
    return is_one(f) ? 1 : f->node_count;
}

static uint32_t target(const struct scenario_fault *f, uint32_t i)
{
    return is_one(f) ? CAU_NO_NODE : f->nodes[i];
}

static uint32_t *occurrences(const struct sim_world *w, uint32_t fault, uint32_t node)
{
    uint32_t column = node == CAU_NO_NODE ? w->scenario->node_count : node;

    return &fault_nodes(w)[(size_t)fault * (w->scenario->node_count + 1) + column];
}

/* Schedules the node's next recorded outage that starts after now. */
static void schedule_outage(struct sim_world *w, uint32_t fault, uint32_t node)
{
    sim_nsec start = sim_outage_next(&w->scenario->trace, node, w->trace_offset + w->now);

    if (start != SIM_NEVER) {
        sim_timer_put(w, start - w->trace_offset, TIMER_FAULT, fault, node, 0);
    }
}

/* An outage that is in progress where the run starts in the trace strikes at once. */
static void schedule_trace(struct sim_world *w, uint32_t fault)
{
    const struct scenario_fault *f = &w->scenario->faults[fault];

    w->trace_offset = sim_trace_offset(&w->scenario->trace, &w->chance);
    for (uint32_t i = 0; i < f->node_count; i++) {
        if (sim_outage_end(&w->scenario->trace, f->nodes[i], w->trace_offset) >= 0) {
            sim_timer_put(w, 0, TIMER_FAULT, fault, f->nodes[i], 0);
        } else {
            schedule_outage(w, fault, f->nodes[i]);
        }
    }
}

static void again(struct sim_world *w, uint32_t fault, uint32_t node)
{
    const struct scenario_fault *f = &w->scenario->faults[fault];
    if (w->faults_stopped) {
        return;
    }
    sim_nsec due = sim_chance_next_fault(&w->chance, &f->when.every, node, fault,
                                         (*occurrences(w, fault, node))++, w->now);

    sim_timer_put(w, due, TIMER_FAULT, fault, node, (uint64_t)w->now);
}

static bool by_state(const struct scenario_when *when)
{
    return when->at == SIM_NEVER && !when->repeats;
}

void sim_world_schedule_fault(struct sim_world *w, uint32_t fault)
{
    const struct scenario_fault *f = &w->scenario->faults[fault];

    if (f->recorded) {
        schedule_trace(w, fault);
        return;
    }
    faults(w)[fault].armed = by_state(&f->when);
    w->has_triggers |= faults(w)[fault].armed;
    for (uint32_t i = 0; i < targets(f); i++) {
        if (by_rate(f)) {
            again(w, fault, target(f, i));
        } else if (f->when.at != SIM_NEVER) {
            sim_timer_put(w, sim_later(f->when.at, f->when.after), TIMER_FAULT, fault, target(f, i),
                          0);
        }
    }
}

static bool names(const struct scenario_fault *f, uint32_t node)
{
    for (uint32_t i = 0; i < f->node_count; i++) {
        if (f->nodes[i] == node) {
            return true;
        }
    }
    return false;
}

void sim_faults_operation(struct sim_world *w, enum scenario_per operation, uint32_t node)
{
    for (uint32_t i = 0; i < w->scenario->fault_count; i++) {
        const struct scenario_fault *f = &w->scenario->faults[i];

        if (f->when.per != operation ||
            (scenario_fault_spoils_boot(f->kind) && f->node_count > 0 && !names(f, node)) ||
            !sim_chance_happens(&w->chance, f->when.probability, node, SIM_FOR_FAULT, i,
                                (*occurrences(w, i, node))++)) {
            continue;
        }
        if (operation == PER_RESTART) { /* a node that shuts down can no longer hang */
            sim_fault_strikes(w, i, node);
        } else { /* once the operation is under way */
            sim_timer_put(w, w->now, TIMER_FAULT, i, node, 0);
        }
    }
}

void sim_world_schedule_request(struct sim_world *w, uint32_t request)
{
    sim_nsec at = w->scenario->requests[request].at;

    w->has_triggers |= at == SIM_NEVER;
    if (at != SIM_NEVER) {
        sim_timer_put(w, at, TIMER_REQUEST, request, CAU_NO_NODE, 0);
    }
}

void sim_faults_init(struct sim_world *w)
{
    const struct scenario *s = w->scenario;

    w->witness_up = true;
    for (uint32_t f = 0; f < s->fault_count; f++) {
        sim_world_schedule_fault(w, f);
    }
    for (uint32_t r = 0; r < s->request_count; r++) {
        sim_world_schedule_request(w, r);
    }
    for (uint32_t c = 0; c < s->coordinator_count; c++) {
        sim_due_set(w, c, TIMER_START, s->coordinators[c].start);
        w->has_triggers |= s->coordinators[c].start == SIM_NEVER;
    }
}

static bool matches(const struct scenario_when *when, bool run, uint32_t node, uint8_t state)
{
    if (!by_state(when) || when->by_run_state != run) {
        return false;
    }
    return run ? when->run_state == state : when->node == node && when->state == state;
}

static void seen(struct sim_world *w, bool run, uint32_t node, uint8_t state)
{
    const struct scenario *s = w->scenario;

    for (uint32_t f = 0; f < s->fault_count; f++) {
        const struct scenario_fault *fault = &s->faults[f];

        if (!faults(w)[f].armed || !matches(&fault->when, run, node, state)) {
            continue;
        }
        faults(w)[f].armed = false;
        for (uint32_t i = 0; i < targets(fault); i++) {
            sim_timer_put(w, sim_later(w->now, fault->when.after), TIMER_FAULT, f, target(fault, i),
                          0);
        }
    }
    for (uint32_t r = 0; r < s->request_count; r++) {
        const struct scenario_when *when = &s->requests[r].when;

        if (s->requests[r].at == SIM_NEVER && !asked(w)[r] && matches(when, run, node, state)) {
            asked(w)[r] = true;
            sim_timer_put(w, sim_later(w->now, when->after), TIMER_REQUEST, r, CAU_NO_NODE, 0);
        }
    }
    for (uint32_t c = 0; c < s->coordinator_count; c++) {
        const struct scenario_coordinator *starts = &s->coordinators[c];

        if (starts->start == SIM_NEVER && !coords(w)[c].started && !sim_due(w, c, TIMER_START) &&
            matches(&starts->when, run, node, state)) {
            sim_due_set(w, c, TIMER_START, sim_later(w->now, starts->when.after));
        }
    }
}

void sim_world_state_seen(struct sim_world *w, uint32_t node, uint8_t state)
{
    if (w->has_triggers) {
        seen(w, false, node, state);
    }
}

void sim_world_run_state_seen(struct sim_world *w, uint8_t state)
{
    seen(w, true, CAU_NO_NODE, state);
}

bool sim_world_start_pending(const struct sim_world *w, uint32_t coordinator)
{
    return !coords(w)[coordinator].started && sim_due(w, coordinator, TIMER_START);
}

uint32_t sim_world_fault_count(const struct sim_world *w, uint32_t fault)
{
    return faults(w)[fault].count;
}

/* A fault that was laid in wait for a boot has its effect now. */
void sim_fault_bites(struct sim_world *w, enum scenario_fault_kind kind, uint32_t node)
{
    for (uint32_t f = 0; f < w->scenario->fault_count; f++) {
        const struct scenario_fault *fault = &w->scenario->faults[f];

        for (uint32_t i = 0; fault->kind == kind && !by_chance(fault) && i < fault->node_count;
             i++) {
            faults(w)[f].count += fault->nodes[i] == node;
        }
    }
}

/* Does the time to the next one begin when it strikes? Else when it is over. */
static bool counts_at_once(const struct scenario_fault *f)
{
    return by_rate(f) && (f->together || !is(f, UNTIL_LASTS));
}

/* Draws `repair` or `lasts` of the fault that strikes `node` now. */
static sim_nsec draw_length(const struct sim_world *w, uint32_t fault, uint32_t node,
                            const struct scenario_dist *law)
{
    const struct scenario_fault *f = &w->scenario->faults[fault];
    uint32_t whose = by_chance(f) ? faults(w)[fault].cause : f->together ? CAU_NO_NODE : node;
    uint32_t nth = *occurrences(w, fault, whose);

    if (f->when.repeats && law->law == LAW_SEQUENCE) {
        nth -= counts_at_once(f) ? 2 : 1; /* from 0: this one is counted, and perhaps the next */
    }
    return sim_chance_draw(&w->chance, law, whose, SIM_FOR_REPAIR, fault, nth);
}

/* ---- what each kind does: begins (`on`) or ends ---- */

/* The time until a human switches it on again counts from here. */
static void lose_power(struct sim_world *w, uint32_t fault, uint32_t node, bool on)
{
    const struct scenario_fault *f = &w->scenario->faults[fault];
    struct node *n = &nodes(w)[node];
    sim_nsec repair;

    (void)on;
    if (f->kind == FAULT_CRASH ? n->power == SIM_OFF : n->power != SIM_ON) {
        return;
    }
    faults(w)[fault].count++;
    repair = draw_length(w, fault, node, &f->repair);
    sim_timer_drop(w, &n->timer_repair);
    n->timer_repair =
        sim_timer_put(w, sim_later(w->now, repair), TIMER_REPAIR, fault, node, (uint64_t)w->now);
    if (f->kind == FAULT_HANG) {
        sim_power_hang(w, node);
    } else if (f->kind == FAULT_POWER_OFF) {
        sim_power_off(w, node);
    } else {
        n->broken = true; /* before its coordinators are told */
        n->power_loss = f->with_site ? POWER_LOST_BY_SITE : POWER_LOST_BY_NODE;
        sim_power_crash(w, node, SIM_CRASHED);
    }
}

/* A node that is already off stays off at least until the outage ends. */
static void replay_outage(struct sim_world *w, uint32_t fault, uint32_t node)
{
    struct node *n = &nodes(w)[node];
    sim_nsec end = sim_outage_end(&w->scenario->trace, node, w->trace_offset + w->now);

    end = end == SIM_NEVER ? SIM_NEVER : end - w->trace_offset;
    schedule_outage(w, fault, node);
    if (n->power == SIM_OFF &&
        (n->timer_repair == NONE || sim_timer_due(w, n->timer_repair) >= end)) {
        return;
    }
    sim_timer_drop(w, &n->timer_repair);
    n->timer_repair = sim_timer_put(w, end, TIMER_REPAIR, fault, node, (uint64_t)w->now);
    if (n->power != SIM_OFF) {
        faults(w)[fault].count++;
        n->broken = true;
        n->power_loss = POWER_LOST_BY_NODE;
        sim_power_crash(w, node, SIM_CRASHED);
    }
}

static void spoil_boot(struct sim_world *w, uint32_t fault, uint32_t node, bool on)
{
    const struct scenario_fault *f = &w->scenario->faults[fault];
    struct node *n = &nodes(w)[node];

    (void)on;
    faults(w)[fault].count += by_chance(f); /* others count in sim_fault_bites */
    n->slow = sim_later(n->slow, f->delay);
    n->startup_fails |= f->kind == FAULT_STARTUP_FAIL;
    n->no_return |= f->kind == FAULT_NO_RETURN;
}

static void kill_coordinator(struct sim_world *w, uint32_t fault, uint32_t node, bool on)
{
    uint32_t coordinator = w->scenario->faults[fault].coordinator;

    (void)node;
    (void)on;
    if (coords(w)[coordinator].alive) {
        faults(w)[fault].count++;
        w->ports->news(w->ports->ctx, coordinator, SIM_NEWS_DEATH, fault);
    }
}

/* A way was cut or healed: flows begin or cease to stall. */
static void ways_changed(struct sim_world *w, bool cut)
{
    sim_replication_disturb(w);
    w->ways_moved = true;
    sim_settle_in(w, cut ? w->scenario->detection : w->scenario->join);
    for (uint32_t i = 0; i < w->ops_used; i++) {
        sim_agent_flow_check(w, i);
    }
    for (uint32_t i = 0; i < w->scenario->role_count; i++) {
        sim_role_flow_check(w, i);
    }
}

static uint32_t one(bool on)
{
    return on ? 1u : UINT32_MAX;
}

static void cut_sites(struct sim_world *w, uint32_t fault, uint32_t node, bool on)
{
    (void)fault;
    (void)node;
    w->obstacles += one(on);
    if (on) {
        sim_transition_stall(w);
    }
    sim_sites_update(w);
    sim_clients_sites_changed(w);
    ways_changed(w, on);
}

static void isolate(struct sim_world *w, uint32_t fault, uint32_t node, bool on)
{
    struct node *n = &nodes(w)[node];

    (void)fault;
    if (on && n->running) {
        sim_fencing_node_lost(w, node);
    }
    n->isolated += one(on);
    w->obstacles += one(on);
    if (n->isolated == (on ? 1u : 0u)) {
        sim_engine_ops(w)->isolate(w->ports->engine, node, on);
        sim_clients_node_changed(w, node);
    }
    sim_touch_all(w);
    ways_changed(w, on);
}

static void lose_witness(struct sim_world *w, uint32_t fault, uint32_t node, bool on)
{
    (void)fault;
    (void)node;
    w->witness_lost += one(on);
    w->witness_up = w->witness_lost == 0;
    sim_settle_in(w, on ? w->scenario->detection : w->scenario->join);
}

static void cut_coordinator(struct sim_world *w, uint32_t fault, uint32_t node, bool on)
{
    struct coord *c = &coords(w)[w->scenario->faults[fault].coordinator];

    (void)node;
    c->cut += one(on);
    w->obstacles += one(on);
    c->looked = 0;
    sim_touch_all(w);
}

static void degrade_storage(struct sim_world *w, uint32_t fault, uint32_t node, bool on)
{
    (void)fault;
    nodes(w)[node].degraded += one(on);
    sim_storage_changed(w, node);
    sim_touch(w, node);
}

static void slow_link(struct sim_world *w, uint32_t fault, uint32_t node, bool on)
{
    const uint32_t *ends = w->scenario->faults[fault].sites;

    (void)node;
    w->slow_links += one(on);
    sim_engine_ops(w)->slow(w->ports->engine, ends[0], ends[1], sim_slow(w, ends[0], ends[1]));
}

static void hinder_work(struct sim_world *w, uint32_t fault, uint32_t node, bool on)
{
    (void)fault;
    if (node == CAU_NO_NODE) {
        w->repository_broken += one(on);
    } else {
        nodes(w)[node].full += one(on);
    }
    sim_agent_hinder(w);
}

static void inhibit_restart(struct sim_world *w, uint32_t fault, uint32_t node, bool on)
{
    (void)fault;
    nodes(w)[node].inhibitors += one(on);
    sim_touch(w, node);
}

static void set_standby(struct sim_world *w, uint32_t fault, uint32_t node, bool on)
{
    (void)fault;
    nodes(w)[node].held_standby += one(on);
    if (nodes(w)[node].standby == CAU_STANDBY_OURS) {
        return;
    }
    nodes(w)[node].standby = sim_administrator_standby(w, node);
    w->membership++;
    sim_offer(w, node);
    sim_roles_disturb(w, node);
    sim_touch(w, node);
}

static void set_maintenance(struct sim_world *w, uint32_t fault, uint32_t node, bool on)
{
    (void)fault;
    (void)node;
    w->maintenance += one(on);
    sim_transition_abort(w);
    w->roles_dirty = true;
    sim_baseline_settings_changed(w);
    sim_touch_all(w);
}

static void set_ineligible(struct sim_world *w, uint32_t fault, uint32_t node, bool on)
{
    (void)fault;
    nodes(w)[node].ineligible += one(on);
    sim_impairments_update(w, node);
}

static void pin_kernel(struct sim_world *w, uint32_t fault, uint32_t node, bool on)
{
    (void)fault;
    nodes(w)[node].kernel_pins += one(on);
}

static bool affects_role(const struct sim_world *w, const struct scenario_fault *f, uint32_t role)
{
    bool named = f->service_count == 0;

    for (uint32_t i = 0; i < f->service_count; i++) {
        named |= f->services[i] == w->scenario->roles[role].service;
    }
    return named;
}

static bool may_fail_monitor(const struct sim_world *w, const struct scenario_fault *f,
                             uint32_t role)
{
    return affects_role(w, f, role) && sim_role_is_monitored(w, role) && !roles(w)[role].hung;
}

/* A fault that names no service affects the roles of the node in turn. */
static void fail_monitor(struct sim_world *w, uint32_t fault, uint32_t node, bool on)
{
    const struct scenario_fault *f = &w->scenario->faults[fault];
    uint32_t count = 0, position = 0;

    (void)on;
    for (uint32_t i = nodes(w)[node].first_role; i != NONE; i = roles(w)[i].next) {
        count += may_fail_monitor(w, f, i);
    }
    if (count == 0) {
        return;
    }
    faults(w)[fault].count++;
    for (uint32_t i = nodes(w)[node].first_role; i != NONE; i = roles(w)[i].next) {
        if (may_fail_monitor(w, f, i) &&
            (f->service_count > 0 || position++ == *occurrences(w, fault, node) % count)) {
            sim_role_hangs(w, i);
        }
    }
}

/* A fault that happens once waits on all its nodes, and one that repeats on the latest. */
static void arm_operation(struct sim_world *w, uint32_t fault, uint32_t node, bool on)
{
    struct fault_truth *state = &faults(w)[fault];

    (void)on;
    w->armed_operations += state->active == 0;
    state->active = 1;
    state->waits_on = node;
}

const struct scenario_fault *sim_faults_claim(struct sim_world *w, enum scenario_fault_kind kind,
                                              uint32_t role)
{
    uint32_t node = roles(w)[role].node;

    for (uint32_t i = 0; w->armed_operations > 0 && i < w->scenario->fault_count; i++) {
        const struct scenario_fault *f = &w->scenario->faults[i];
        struct fault_truth *state = &faults(w)[i];
        bool on_one_node = f->node_count == 0 || (by_rate(f) && !f->together);

        if (f->kind == kind && state->active > 0 && affects_role(w, f, role) &&
            (on_one_node ? state->waits_on == node : names(f, node))) {
            w->armed_operations--;
            state->active = state->waits_on = 0;
            state->count++;
            return f;
        }
    }
    return NULL;
}

static void break_migration(struct sim_world *w, uint32_t fault, uint32_t node, bool on)
{
    (void)fault;
    nodes(w)[node].migration_faults += one(on);
}

static void stall_replication(struct sim_world *w, uint32_t fault, uint32_t node, bool on)
{
    for (uint32_t i = 0; i < w->scenario->role_count; i++) {
        const struct scenario_role *role = &w->scenario->roles[i];

        if (role->node == node && scenario_role_replicates(role) &&
            affects_role(w, &w->scenario->faults[fault], i)) {
            roles(w)[i].stalls += one(on);
            sim_replica_stall_changed(w, i);
        }
    }
}

static void set_ban(struct sim_world *w, uint32_t fault, uint32_t node, bool on)
{
    const struct scenario_fault *f = &w->scenario->faults[fault];

    for (uint32_t i = 0; i < f->service_count; i++) {
        sim_service_set_banned(w, f->services[i], node, on);
    }
}

static void set_existence(struct sim_world *w, uint32_t fault, uint32_t node, bool on)
{
    const struct scenario_fault *f = &w->scenario->faults[fault];
    bool adds = f->kind == FAULT_ADD_RESOURCE;

    (void)on;
    faults(w)[fault].count++;
    sim_happen_node(w, adds ? SIM_RESOURCE_ADDED : SIM_RESOURCE_DELETED, node, fault);
    for (uint32_t i = 0; i < f->service_count; i++) {
        sim_service_set_exists(w, f->services[i], adds);
    }
}

static const struct {
    void (*effect)(struct sim_world *w, uint32_t fault, uint32_t node, bool on);
    uint8_t begins, ends; /* enum sim_event_kind: told of what lasts */
} kinds[SCENARIO_FAULT_KINDS] = {
#define FAULT(kind, word, whom, until, more, does, ...) [FAULT_##kind].effect = does,
#define BEGINS(kind, event, ...)                        [FAULT_##kind].begins = SIM_##event,
#define ENDS(kind, event, ...)                          [FAULT_##kind].ends = SIM_##event,
#include "scenarios/format/faults.def"
};

/* Begins (`on`) or ends what lasts for a while. */
static void toggle(struct sim_world *w, uint32_t fault, uint32_t node, bool on)
{
    const struct scenario_fault *f = &w->scenario->faults[fault];

    faults(w)[fault].active += one(on);
    kinds[f->kind].effect(w, fault, node, on);
    sim_happen(
        w, (struct sim_event){.value = fault,
                              .node = node,
                              .coordinator = is(f, HITS_COORDINATOR) ? f->coordinator : CAU_NO_NODE,
                              .kind = on ? kinds[f->kind].begins : kinds[f->kind].ends});
}

/* If the fault is still in effect on the node, makes it last at least until `end`. One timer for
 * each fault and node is all that the queue has room for. */
static bool prolong(struct sim_world *w, uint32_t fault, uint32_t node, sim_nsec end)
{
    for (uint32_t i = 0; faults(w)[fault].active > 0 && i < w->notes_used; i++) {
        struct note *n = &notes(w)[i];

        if (n->place == NONE || n->kind != TIMER_HEAL || n->subject != fault || n->node != node) {
            continue;
        }
        if (end == SIM_NEVER) {
            sim_timer_release(w, i);
        } else if (end > (sim_nsec)n->arg) {
            n->arg = (uint64_t)end;
            sim_timer_move(w, i, end);
        }
        return true;
    }
    return false;
}

static void strike(struct sim_world *w, uint32_t fault, uint32_t node)
{
    const struct scenario_fault *f = &w->scenario->faults[fault];

    if (!is(f, UNTIL_LASTS)) {
        kinds[f->kind].effect(w, fault, node, true);
        return;
    }
    sim_nsec end = sim_later(w->now, draw_length(w, fault, node, &f->lasts));

    faults(w)[fault].count++;
    if ((by_chance(f) || f->lasts.law != LAW_FIXED) && prolong(w, fault, node, end)) {
        return;
    }
    toggle(w, fault, node, true);
    sim_timer_put(w, end, TIMER_HEAL, fault, node, (uint64_t)end);
}

/* With a probability, `node` is that of the operation. */
void sim_fault_strikes(struct sim_world *w, uint32_t fault, uint32_t node)
{
    const struct scenario_fault *f = &w->scenario->faults[fault];
    bool hits_named = by_chance(f) && f->node_count > 0 && !scenario_fault_spoils_boot(f->kind);

    if (f->recorded) {
        replay_outage(w, fault, node);
        return;
    }
    faults(w)[fault].cause = node;
    if (counts_at_once(f)) {
        again(w, fault, node);
    }
    if (!f->together && !hits_named) {
        strike(w, fault, is(f, HITS_NODE) ? node : CAU_NO_NODE);
        return;
    }
    for (uint32_t i = 0; i < f->node_count; i++) {
        strike(w, fault, f->nodes[i]);
    }
}

void sim_fault_heals(struct sim_world *w, uint32_t fault, uint32_t node)
{
    const struct scenario_fault *f = &w->scenario->faults[fault];

    toggle(w, fault, node, false);
    if (by_rate(f) && !counts_at_once(f)) {
        again(w, fault, node);
    }
}

/* ---- other random conditions from now on ---- */

/* A fault that will strike by its rate, or a repair: the law of its delay, or NULL. The length of a
 * fault with a probability stays as it was drawn, as that of a boot does. */
static const struct scenario_dist *law_of(const struct sim_world *w, const struct note *n)
{
    const struct scenario_fault *f = &w->scenario->faults[n->subject];
    const struct scenario_dist *law = n->kind == TIMER_REPAIR ? &f->repair : &f->when.every;
    bool by_law = n->kind == TIMER_REPAIR ? !by_chance(f) : by_rate(f);

    return by_law && law->law != LAW_FIXED && law->law != LAW_SEQUENCE ? law : NULL;
}

/* Anew, as what is known by now leaves it: that it has not come yet. */
static void draw_again(struct sim_world *w, uint32_t handle)
{
    const struct note n = notes(w)[handle];
    const struct scenario_fault *f = &w->scenario->faults[n.subject];
    const struct scenario_dist *law = law_of(w, &n);
    bool repair = n.kind == TIMER_REPAIR;
    uint32_t whose = repair && f->together ? CAU_NO_NODE : n.node;
    sim_nsec began = (sim_nsec)n.arg;

    if (law == NULL) {
        return;
    }
    /* the one that is to come is counted already, a repair is numbered by what comes after it */
    double u = sim_chance_uniform(&w->chance, whose, repair ? SIM_FOR_REPAIR : SIM_FOR_FAULT,
                                  n.subject, *occurrences(w, n.subject, whose) - !repair);
    sim_timer_move(w, handle, sim_later(began, sim_chance_quantile_beyond(law, w->now - began, u)));
}

void sim_world_branch(struct sim_world *w, uint32_t level, uint64_t copy)
{
    w->chance = sim_chance_branch(&w->chance, level, copy);
    for (uint32_t i = 0; i < w->notes_used; i++) {
        if (notes(w)[i].place != NONE &&
            (notes(w)[i].kind == TIMER_FAULT || notes(w)[i].kind == TIMER_REPAIR)) {
            draw_again(w, i);
        }
    }
}

void sim_world_fault_happened(struct sim_world *w, uint32_t fault)
{
    faults(w)[fault].armed = false;
    faults(w)[fault].count++;
}

bool sim_world_fault_armed(const struct sim_world *w, uint32_t fault)
{
    return faults(w)[fault].armed;
}

bool sim_world_trace_has_ended(const struct sim_world *w)
{
    const struct scenario_trace *trace = &w->scenario->trace;
    for (uint32_t i = 0; i < trace->all.count; i++) {
        if (trace->all.list[i].every > 0) {
            return false;
        }
    }
    return trace->span > 0 && w->trace_offset + w->now > trace->span;
}
