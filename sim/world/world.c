/* The block, the dispatcher, and the read-only face of the truth. */
#include "sim/world/truth.h"

#include <assert.h>
#include <stdalign.h>
#include <string.h>

static size_t reserve(size_t *size, size_t count, size_t each)
{
    size_t at = *size;

    *size = (at + count * each + alignof(max_align_t) - 1) & ~(alignof(max_align_t) - 1);
    return at;
}

static void lay_out_updates(struct sim_world *w, const struct scenario *s, size_t *size)
{
    size_t n = s->node_count, u = s->update_count;

    w->at_harmful = reserve(size, u, sizeof(uint32_t));
    w->at_have = reserve(size, n * u, sizeof(uint16_t));
    w->at_tries = reserve(size, 2 * n * u, sizeof(uint32_t));
    w->at_installed_in = reserve(size, n * u, sizeof(uint32_t));
    w->at_incidents = reserve(size, CAU_INCIDENTS_MAX, sizeof(struct cau_incident));
    w->at_suspects = reserve(size, u, sizeof(struct cau_suspect));
    w->at_marks = reserve(size, n, sizeof(struct cau_mark));
    w->at_suspect_states = reserve(size, n * u, sizeof(uint8_t));
    w->at_withdrawn_at = reserve(size, u, sizeof(sim_nsec));
    w->at_mark_changes = reserve(size, s->coordinator_count * n, sizeof(struct cau_mark_change));
}

static void lay_out_services(struct sim_world *w, const struct scenario *s, size_t *size)
{
    size_t n = s->node_count, all = s->service_count, counted = 0;

    for (size_t i = 0; i < all; i++) {
        counted += sim_baseline_has_counts(&s->services[i]);
        w->copy_count += s->services[i].promotable ? s->services[i].role_count : 0;
        w->database_count += s->services[i].promotable;
    }
    w->has_service_events = scenario_has_service_events(s);
    w->starts_can_fail = w->has_service_events || scenario_starts_can_fail(s);
    w->at_services = reserve(size, all, sizeof(struct service));
    w->at_promotable = reserve(size, SIM_SET_WORDS(all), sizeof(uint64_t));
    w->at_compared = reserve(size, SIM_SET_WORDS(all), sizeof(uint64_t));
    w->at_affected = reserve(size, SIM_SET_WORDS(all), sizeof(uint64_t));
    w->at_stranded = reserve(size, SIM_SET_WORDS(all), sizeof(uint64_t));
    w->at_supposed = reserve(size, s->place_count > 0 ? s->role_count : 0, sizeof(uint32_t));
    w->at_noted_services = reserve(size, n * SIM_SET_WORDS(all), sizeof(uint64_t));
    w->at_noted_nodes = reserve(size, all * SIM_SET_WORDS(n), sizeof(uint64_t));
    w->at_noted_counts = reserve(size, counted * n, sizeof(struct cau_service_note));
    w->at_noted_hosts = reserve(size, counted * n * CAU_LEVELS_COUNT(n), sizeof(struct cau_levels));
    w->at_described = reserve(size, counted, sizeof(struct described));
    w->at_hosts = reserve(size, counted * CAU_LEVELS_COUNT(n), sizeof(struct cau_levels));
    w->at_instances = reserve(size, counted * n, sizeof(uint8_t));
    w->at_planned_hosts = reserve(size, CAU_LEVELS_COUNT(n), sizeof(struct cau_levels));
    w->at_copy_records =
        reserve(size, (size_t)s->coordinator_count * w->copy_count, sizeof(struct cau_copy_record));
    w->at_successions = reserve(size, (size_t)s->coordinator_count * w->database_count,
                                sizeof(struct cau_succession));
    w->at_failures = reserve(size, w->starts_can_fail ? n * all : 0, sizeof(uint8_t));
    w->at_records = reserve(size, w->starts_can_fail ? n * all : 0, sizeof(struct service_record));
}

/* A digest ends at `at_parts`. It adds some of these tables in another form; the others are
 * scratch space or caches. */
static void lay_out_unhashed(struct sim_world *w, const struct scenario *s, size_t *size)
{
    size_t n = s->node_count;

    w->at_parts = reserve(size, 2 * n, sizeof(struct part)); /* those before and after */
    w->at_replicas = reserve(size, n + 1, sizeof(struct replica));
    w->at_slots = reserve(size, PROGRESS_SLOTS, sizeof(struct slot));
    w->at_hash = reserve(size, w->hash_size, sizeof(uint32_t));
    w->at_prospects = reserve(size, s->tied_count > 0 ? s->role_count : 0, sizeof(struct prospect));
    w->at_copies = reserve(size, w->copy_count, sizeof(struct cau_copy));
    w->at_earlier_records = reserve(size, w->copy_count, sizeof(struct cau_copy_record));
    w->at_updates = reserve(size, s->update_count, sizeof(struct cau_update));
    w->at_scratch = reserve(size, 6 * n + s->site_count, sizeof(uint32_t));
    w->at_left = reserve(size, n, sizeof(uint32_t));
    w->at_summary = reserve(size, 1, sizeof(struct summary));
}

/* Counts the timers of failures.c: one for each role, and one for each count that can expire. */
static size_t count_failure_timers(const struct scenario *s)
{
    size_t count = s->role_count;

    for (uint32_t i = 0; i < s->service_count; i++) {
        count += s->roles[s->services[i].roles[0]].failure_timeout > 0 ? s->node_count : 0;
    }
    return count;
}

/* Where everything lies. Called on a zeroed head; the same setup gives the same layout. */
static void lay_out(struct sim_world *w, const struct sim_setup *setup)
{
    const struct scenario *s = setup->scenario;
    size_t n = s->node_count, c = s->coordinator_count, f = s->fault_count, u = s->update_count;
    size_t size = 0, ops_each = 128 + n * (2 * s->plugin_count + 6);

    size_t op_count = c * ops_each, hash_size = 64;
    while (hash_size < op_count) {
        hash_size *= 2;
    }
    /* Of each node: eight timers and two settlings; of each operation two notes, and work that has
     * ended; of each fault and node one to come and one to heal, with its settling. */
    size_t note_count = 64 + 16 * n + 5 * (size_t)s->role_count + 3 * op_count + 4 * f * (n + 1) +
                        s->request_count + count_failure_timers(s);
    w->op_capacity = (uint32_t)op_count;
    w->hash_size = (uint32_t)hash_size;
    w->note_capacity = (uint32_t)note_count;
    w->progress_max = setup->progress_max;
    w->node_words = SIM_SET_WORDS(n);
    reserve(&size, 1, sizeof *w + n * sizeof(struct node));
    w->at_quorum = reserve(&size, n, sizeof(struct cau_quorum_node));
    w->at_witness = reserve(&size, n, sizeof(struct cau_quorum_witness));
    w->at_votes = reserve(&size, 2 * n, sizeof(uint8_t));
    w->at_part_of = reserve(&size, n, sizeof(uint32_t));
    w->at_homes = reserve(&size, s->site_count, sizeof(uint32_t));
    w->at_site_end = reserve(&size, n, sizeof(uint32_t));
    w->at_moved = reserve(&size, SIM_SET_WORDS(n), sizeof(uint64_t));
    w->at_outside = reserve(&size, SIM_SET_WORDS(n), sizeof(uint64_t));
    w->at_offers = reserve(&size, n, sizeof(uint32_t));
    w->at_least_offers = reserve(&size, n / OFFERS_BLOCK + 1, sizeof(uint32_t));
    w->at_roles = reserve(&size, s->role_count, sizeof(struct role));
    lay_out_services(w, s, &size);
    w->at_away = reserve(&size, SIM_SET_WORDS(s->role_count), sizeof(uint64_t));
    w->at_restless = reserve(&size, SIM_SET_WORDS(s->role_count), sizeof(uint64_t));
    w->at_wishes = reserve(&size, s->role_count, sizeof(uint32_t));
    w->at_absent = reserve(&size, SIM_SET_WORDS(n), sizeof(uint64_t));
    w->at_coords = reserve(&size, c, sizeof(struct coord));
    w->at_flying = reserve(&size, c * n, sizeof(struct cau_node_facts));
    w->at_known = reserve(&size, c * n, sizeof(struct cau_node_facts));
    w->at_touched = reserve(&size, c * SIM_SET_WORDS(n), sizeof(uint64_t));
    w->at_taken = reserve(&size, c * SIM_SET_WORDS(n), sizeof(uint64_t));
    w->at_unmarked = reserve(&size, c * SIM_SET_WORDS(n), sizeof(uint64_t));
    w->at_faults = reserve(&size, f, sizeof(struct fault_truth));
    w->at_fault_nodes = reserve(&size, f * (n + 1), sizeof(uint32_t));
    w->at_asked = reserve(&size, s->request_count, sizeof(bool));
    w->at_sites = reserve(&size, s->site_count, sizeof(uint32_t));
    lay_out_updates(w, s, &size);
    w->at_scans = reserve(&size, n * s->plugin_count, sizeof(uint32_t));
    w->at_ids = reserve(&size, u, sizeof(uint64_t));
    lay_out_unhashed(w, s, &size);
    /* These fill up from their start and are mostly empty; only the part in use is ever
     * written, read or copied. */
    w->at_blobs = reserve(&size, PROGRESS_SLOTS, setup->progress_max);
    w->at_list = reserve(&size, n, sizeof(struct cau_node_facts));
    w->at_ops = reserve(&size, op_count, sizeof(struct op));
    w->at_outcomes = reserve(&size, op_count, u);
    w->at_notes = reserve(&size, note_count, sizeof(struct note));
    w->at_heap = reserve(&size, note_count, sizeof(struct queued));
    w->size = size;
}

size_t sim_world_size(const struct sim_setup *setup)
{
    struct sim_world head = {0};

    lay_out(&head, setup);
    return head.size;
}

static void init_node(struct sim_world *w, uint32_t node)
{
    const struct scenario_node *s = &w->scenario->nodes[node];
    struct node *n = &nodes(w)[node];

    *n = (struct node){.boot_id = ((uint64_t)node + 1) << 20,
                       .ops = NONE,
                       .first_role = NONE,
                       .drained_by = NONE,
                       .timer_power = NONE,
                       .timer_startup = NONE,
                       .timer_join = NONE,
                       .timer_resync = NONE,
                       .timer_stopped = NONE,
                       .timer_flag = NONE,
                       .timer_fence = NONE,
                       .timer_repair = NONE,
                       .timer_impaired = NONE,
                       .power = s->online ? SIM_ON : SIM_OFF,
                       .standby = s->standby ? CAU_STANDBY_OTHER : CAU_STANDBY_NO,
                       .maintenance = s->maintenance,
                       .left_clean = !s->online || s->kind != CAU_KIND_MEMBER,
                       .shut_down = !s->online && s->kind == CAU_KIND_MEMBER,
                       .startup_done = s->online,
                       .restart_needed = s->restart_needed,
                       .reports_corrupt = s->reports_corrupt,
                       .path_open = s->firewall == FIREWALL_OPEN,
                       .feature_set = s->feature_set,
                       .feature_next = s->feature_set};
    quorum(w)[node].votes = s->votes;
    part_of(w)[node] = NONE;
    offers(w)[node] = least_offers(w)[node / OFFERS_BLOCK] = NONE;
}

static void degrade_at_start(struct sim_world *w, uint32_t node)
{
    struct node *n = &nodes(w)[node];

    if (!w->scenario->nodes[node].storage_degraded || !w->scenario->nodes[node].online) {
        return;
    }
    sim_nsec takes = sim_draw_node(w, node, &w->scenario->storage_resync, SIM_FOR_RESYNC);
    n->resyncing = true;
    sim_storage_changed(w, node);
    n->timer_resync = sim_timer_put(w, takes > 0 ? takes : SIM_NEVER, TIMER_RESYNC, node, node, 0);
}

void sim_world_init(struct sim_world *w, const struct sim_setup *setup)
{
    const struct scenario *s = setup->scenario;

    memset(w, 0, sizeof *w);
    lay_out(w, setup);
    memset(w + 1, 0, w->at_blobs - sizeof *w);
    w->scenario = s;
    w->chance = sim_chance_of(s, setup->seed, setup->run);
    w->chance.log = setup->draws;
    w->timer_settle_soon = w->timer_window = NONE;
    w->patroni = (struct patroni){.leader = NONE, .timer_key = NONE, .timer_demotion = NONE};
    w->part_free = w->strongest = w->note_free = NONE;
    w->due = SIM_NEVER;
    w->front[0] = (struct queued){.at = SIM_NEVER, .rank = UINT64_MAX};
    w->membership = 1; /* nothing is made out of it yet */
    sim_ops_init(w);
    sim_reach_init(w);
    sim_observe_init(w);
    sim_store_init(w);
    /* No partition yet: all sites are connected with the first, as the zeroed table says. */
    for (uint32_t n = 0; n < s->node_count; n++) {
        init_node(w, n);
    }
    cau_quorum_init(&s->quorum, quorum(w), s->node_count, &w->rules);
    sim_faults_init(w);
    sim_member_start_all(w);
    sim_updates_init(w);
    sim_marks_init(w);
    sim_placement_init(w);
    sim_baseline_init(w);
    sim_failures_init(w);
    sim_roles_init(w);
    sim_promotion_init(w);
    sim_copies_init(w);
    if (sim_is_patroni(w)) {
        sim_patroni_init(w);
    }
    for (uint32_t n = 0; n < s->node_count; n++) {
        degrade_at_start(w, n);
        sim_impair(w, n, s->nodes[n].impaired, SIM_NEVER);
    }
    w->idle = true;
}

void sim_world_copy(struct sim_world *to, const struct sim_world *from)
{
    memcpy(to, from, from->at_blobs);
    for (size_t i = 0; i < PROGRESS_SLOTS && slots(from)[i].size > 0; i++) {
        size_t at = i * from->progress_max;

        memcpy(blobs(to) + at, blobs(from) + at, slots(from)[i].size);
    }
    memcpy(ops(to), ops(from), from->ops_used * sizeof(struct op));
    memcpy(outcomes(to), outcomes(from), (size_t)from->ops_used * from->scenario->update_count);
    memcpy(notes(to), notes(from), from->notes_used * sizeof(struct note));
    memcpy(heap(to), heap(from), from->note_count * sizeof(struct queued));
    to->ports = NULL;
}

void sim_world_bind(struct sim_world *w, const struct sim_ports *ports)
{
    w->ports = ports;
}

void sim_world_begin(struct sim_world *w)
{
    for (uint32_t n = 0; n < w->scenario->node_count; n++) {
        if (nodes(w)[n].power == SIM_OFF) {
            w->ports->engine->ops->power(w->ports->engine, n, false);
        }
    }
}

/* --- Helpers of all parts ------------------------------------------------------------------- */

static cau_msec whole_ms(sim_nsec at)
{
    return (cau_msec)(((uint64_t)at + 999999) / 1000000);
}

cau_msec sim_core_time(const struct sim_world *w)
{
    return w->scenario->start_ms + whole_ms(w->now);
}

cau_msec sim_world_clock(const struct sim_world *w, uint32_t coordinator, sim_nsec at)
{
    return coords(w)[coordinator].clock_start + whole_ms(at);
}

sim_nsec sim_world_moment(const struct sim_world *w, uint32_t coordinator, cau_msec at)
{
    if (at == CAU_NEVER) {
        return SIM_NEVER;
    }
    cau_msec ms = at - coords(w)[coordinator].clock_start;
    return ms <= 0 ? 0 : ms >= SIM_NEVER / 1000000 ? SIM_NEVER : ms * 1000000;
}

sim_nsec sim_draw_node(struct sim_world *w, uint32_t node, const struct scenario_dist *dist,
                       enum sim_purpose purpose)
{
    return sim_chance_draw(&w->chance, dist, node, purpose, 0, nodes(w)[node].draws[purpose]++);
}

const struct sim_engine_ops *sim_engine_ops(struct sim_world *w)
{
    struct sim_engine *engine = w->ports->engine;

    if (engine->ops->catch_up != NULL) {
        engine->ops->catch_up(engine, w->now);
    }
    sim_world_yield(w);
    return engine->ops;
}

uint64_t sim_work_id(struct sim_world *w, uint32_t owner, bool role)
{
    return ++w->work_seq << 32 | (uint64_t)role << 31 | owner;
}

void sim_count_out(struct sim_world *w, uint32_t node)
{
    struct node *n = &nodes(w)[node];
    bool out = w->scenario->nodes[node].kind == CAU_KIND_MEMBER &&
               (!n->running || n->standby == CAU_STANDBY_OURS);

    w->out += (uint32_t)out - (uint32_t)n->counted_out;
    n->counted_out = out;
}

void sim_happen(struct sim_world *w, struct sim_event what)
{
    what.at = w->now;
    if (w->ports && w->ports->happened) {
        w->ports->happened(w->ports->ctx, w, &what);
    }
}

void sim_happen_node(struct sim_world *w, enum sim_event_kind kind, uint32_t node, uint32_t value)
{
    sim_happen(
        w, (struct sim_event){
               .kind = (uint8_t)kind, .node = node, .coordinator = CAU_NO_NODE, .value = value});
}

void sim_happen_op(struct sim_world *w, enum sim_event_kind kind, const struct op *o,
                   uint32_t value, uint8_t code)
{
    sim_happen(w, (struct sim_event){.kind = (uint8_t)kind,
                                     .sent_at = o->sent_at,
                                     .node = o->node,
                                     .coordinator = o->coordinator,
                                     .owner = o->owner,
                                     .epoch = o->epoch,
                                     .value = value,
                                     .code = code});
}

/* --- The dispatcher --------------------------------------------------------------------------- */

void sim_world_work_ended(void *ctx, uint64_t id, enum sim_work_end how, sim_nsec at)
{
    struct sim_world *w = ctx;

    sim_timer_put(w, at < w->now ? w->now : at, TIMER_WORK, how == SIM_WORK_DONE, CAU_NO_NODE, id);
}

static void work_ended(struct sim_world *w, uint64_t id, bool ok)
{
    uint32_t owner = (uint32_t)id & UINT32_C(0x7fffffff);

    if (id >> 31 & 1) {
        if (roles(w)[owner].work == id) {
            sim_role_flow_ended(w, owner, ok);
        }
    } else if (ops(w)[owner].state == OP_RUNNING && ops(w)[owner].work == id) {
        sim_agent_work_ended(w, owner, ok);
    }
}

static void news(struct sim_world *w, uint32_t coordinator, enum sim_news what)
{
    uint32_t host = w->scenario->coordinators[coordinator].node;

    if (what == SIM_NEWS_START && host != CAU_NO_NODE && nodes(w)[host].power != SIM_ON) {
        /* Its service starts with its node; a node that nobody will switch on is given up. */
        bool dead = nodes(w)[host].power == SIM_OFF || nodes(w)[host].power == SIM_HANG;

        if (!dead || nodes(w)[host].timer_repair != NONE || nodes(w)[host].timer_fence != NONE ||
            nodes(w)[host].fence_state == FENCE_WAITING) {
            sim_due_set(w, coordinator, TIMER_START, sim_later(w->now, MS(1000)));
        }
        return;
    }
    w->ports->news(w->ports->ctx, coordinator, what, 0);
}

static void startup_done(struct sim_world *w, uint32_t node)
{
    nodes(w)[node].timer_startup = NONE;
    nodes(w)[node].startup_done = true;
    sim_touch(w, node);
    sim_happen_node(w, SIM_STARTED_UP, node, 0);
}

static void settle_note(struct sim_world *w, bool soon)
{
    if (soon) {
        w->timer_settle_soon = NONE;
    }
    sim_settle(w);
}

static void post_request(struct sim_world *w, uint32_t request)
{
    w->request++;
    w->request_last = request;
    sim_touch_cluster(w);
}

static void role_note(struct sim_world *w, uint32_t role, enum timer_kind kind)
{
    if (kind == TIMER_ROLE) {
        sim_role_note(w, role);
    } else if (kind == TIMER_POLICY) {
        sim_role_policy(w, role);
    } else if (kind == TIMER_FAILURE) {
        sim_instability_strikes(w, role);
    } else if (kind == TIMER_LIFT) {
        sim_lifter_timer(w, role);
    } else {
        sim_promotion_timer(w, role, kind);
    }
}

static void (*const node_timers[])(struct sim_world *w, uint32_t node) = {
    [TIMER_REPAIR] = sim_power_repair,        [TIMER_POWER] = sim_power_step,
    [TIMER_STARTUP] = startup_done,           [TIMER_JOIN] = sim_power_join,
    [TIMER_STOPPED] = sim_transition_release, [TIMER_RESYNC] = sim_power_resynced,
    [TIMER_FLAG] = sim_member_flag,           [TIMER_FENCE] = sim_fencing_timer,
    [TIMER_IMPAIRED] = sim_impairment_ended,  [TIMER_CRASH] = sim_version_crash,
};

static void dispatch(struct sim_world *w, const struct note *n)
{
    switch ((enum timer_kind)n->kind) {
    case TIMER_WORK:
        work_ended(w, n->arg, n->subject);
        break;
    case TIMER_FAULT:
        sim_fault_strikes(w, n->subject, n->node);
        break;
    case TIMER_HEAL:
        sim_fault_heals(w, n->subject, n->node);
        break;
    case TIMER_REPAIR:
    case TIMER_POWER:
    case TIMER_STARTUP:
    case TIMER_JOIN:
    case TIMER_RESYNC:
    case TIMER_STOPPED:
    case TIMER_FLAG:
    case TIMER_FENCE:
    case TIMER_IMPAIRED:
    case TIMER_CRASH:
        node_timers[n->kind](w, n->node);
        break;
    case TIMER_SETTLE:
        settle_note(w, n->arg);
        break;
    case TIMER_WINDOW:
        sim_member_window(w);
        break;
    case TIMER_ROLE:
    case TIMER_POLICY:
    case TIMER_SYNC:
    case TIMER_SCORE:
    case TIMER_LIFT:
    case TIMER_FAILURE:
        role_note(w, n->subject, n->kind);
        break;
    case TIMER_EXPIRY:
        sim_failures_expire(w, n->subject, n->node);
        break;
    case TIMER_DEMOTION:
    case TIMER_KEY:
        sim_patroni_timer(w, n->subject, n->kind);
        break;
    case TIMER_REQUEST:
        post_request(w, n->subject);
        break;
    case TIMER_OP:
        sim_op_note(w, n->subject);
        break;
    case TIMER_DEADLINE:
        sim_op_deadline(w, n->subject);
        break;
    case TIMER_LOOK:
        sim_observe_look(w, n->subject);
        break;
    case TIMER_VIEW:
        sim_observe_arrives(w, n->subject);
        break;
    case TIMER_START:
        sim_world_yield(w); /* it may be the last one, and be given up */
        news(w, n->subject, SIM_NEWS_START);
        break;
    case TIMER_TICK:
        news(w, n->subject, SIM_NEWS_TICK);
        break;
    case TIMER_KINDS:
        break;
    }
}

/* What follows from any change, before time goes on. */
static void follow_up(struct sim_world *w)
{
    if (w->roles_dirty) {
        sim_roles_run(w);
        sim_suspend_check(w);
        if (w->roles_nowhere > 0 || w->any_stranded) {
            sim_what_if_renew(w);
        }
    }
    bool idle = !sim_transition_is_active(w) && w->fencing[FENCE_RESETTING] == 0;
    w->follows_lift &= !idle;
    if (idle != w->idle) {
        w->idle = idle;
        sim_touch_cluster(w);
        if (!idle) {
            sim_happen_node(w, SIM_TRANSITION, CAU_NO_NODE, 0);
        }
    }
    if (w->look_dirty) {
        w->look_dirty = false;
        sim_observe_changed(w);
    }
}

void sim_world_yield(struct sim_world *w)
{
    w->ahead = false;
}

void sim_world_steps(struct sim_world *w, sim_nsec now, sim_nsec until, const bool *halt)
{
    struct note note;
    sim_nsec at;

    assert(now >= w->now && until >= now);
    w->ahead = true;
    while (sim_timer_take(w, until, &at, &note)) {
        w->now = at;
        w->counts.notes++;
        dispatch(w, &note);
        follow_up(w);
        if (!w->ahead || (halt != NULL && *halt)) {
            until = at > now ? at : now;
        }
    }
    w->now = w->now > now ? w->now : now;
}

void sim_world_step(struct sim_world *w, sim_nsec now)
{
    sim_world_steps(w, now, now, NULL);
}

sim_nsec sim_world_now(const struct sim_world *w)
{
    return w->now;
}

struct sim_counts sim_world_counts(const struct sim_world *w)
{
    return w->counts;
}

/* --- Coordinators ----------------------------------------------------------------------------- */

void sim_world_set_rival(struct sim_world *w, uint32_t coordinator)
{
    coords(w)[coordinator].is_rival = true;
}

void sim_world_started(struct sim_world *w, uint32_t coordinator)
{
    coords(w)[coordinator].alive = true;
    coords(w)[coordinator].started = true;
    sim_happen(w, (struct sim_event){.kind = SIM_COORDINATOR_STARTED,
                                     .node = w->scenario->coordinators[coordinator].node,
                                     .coordinator = coordinator});
    for (uint32_t n = 0;
         w->scenario->coordinators[coordinator].cleanup && n < w->scenario->node_count; n++) {
        sim_failures_clean_up(w, n);
    }
    sim_observe_whole(w, coordinator);
}

void sim_world_ended(struct sim_world *w, uint32_t coordinator, bool died)
{
    struct coord *c = &coords(w)[coordinator];

    if (!c->alive) {
        return;
    }
    c->alive = false;
    sim_world_yield(w);
    sim_due_set(w, coordinator, TIMER_LOOK, SIM_NEVER);
    sim_due_set(w, coordinator, TIMER_VIEW, SIM_NEVER);
    sim_due_set(w, coordinator, TIMER_TICK, SIM_NEVER);
    sim_ops_of_dead(w, coordinator);
    sim_happen(w, (struct sim_event){.kind = died ? SIM_COORDINATOR_DIED : SIM_COORDINATOR_ENDED,
                                     .node = w->scenario->coordinators[coordinator].node,
                                     .coordinator = coordinator});
}

void sim_world_wake(struct sim_world *w, uint32_t coordinator, sim_nsec at)
{
    if (coords(w)[coordinator].alive) {
        sim_due_set(w, coordinator, TIMER_TICK, at < w->now ? w->now : at);
    }
}

bool sim_world_coordinator_alive(const struct sim_world *w, uint32_t coordinator)
{
    return coords(w)[coordinator].alive;
}
