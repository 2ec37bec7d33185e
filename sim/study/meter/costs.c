/* See costs.h. A duration is added up whenever the state changes, from the start of the first
 * coordinator, or from its first window, to the end of the last. */
#include "sim/study/meter/costs.h"

#include "core/auto_rollback.h"
#include "core/util/alloc.h"
#include "sim/run/expect.h"
#include "sim/run/turns.h"

#include <stdlib.h>
#include <sys/param.h>

#define MSEC 1000000 /* ns */

struct cost_meter {
    const struct scenario *scenario;
    sim_nsec started; /* the first coordinator; SIM_NEVER: none has yet */
    sim_nsec begin;   /* of the measurement, or SIM_NEVER */
    sim_nsec at;      /* up to which the durations have been added */
    uint64_t digest;
    struct sim_best best;
    sim_nsec exposed, last_place, suspended, role_down;
    uint32_t role_moves, role_stops, nodes_out, roles_down;
    struct node_cost {
        struct sim_turn turn;
        sim_nsec succeeded_at; /* unless a later result has replaced that; else 0 */
        bool out;              /* suspended by the run */
    } * nodes;
    struct role_cost {
        sim_nsec since; /* it runs nowhere; SIM_NEVER: it runs */
        uint32_t node;  /* where it runs, or ran last */
    } * roles;
    struct spare_cost {
        sim_nsec total, since; /* time without a spare copy, summed up to `since` */
        bool exposed, had_spare;
    } * spares;           /* by service */
    cau_msec window;      /* the end of the last one that was used */
    cau_msec first_close; /* of the first window; 0: there is none */
    uint32_t windows, begun, late;
    uint32_t other_standby; /* nodes that run, in the standby of an administrator */
    bool has_other_standby;
    bool seen; /* the world, once */
};

struct cost_meter *cost_meter_new(const struct scenario *scenario)
{
    struct cost_meter *m = xcalloc(1, sizeof *m);
    m->scenario = scenario;
    m->started = m->begin = SIM_NEVER;
    m->nodes = xcalloc(scenario->node_count, sizeof *m->nodes);
    m->roles = xcalloc(scenario->role_count, sizeof *m->roles);
    m->spares = xcalloc(scenario->service_count, sizeof *m->spares);
    return m;
}

void cost_meter_free(struct cost_meter *m)
{
    if (m != NULL) {
        free(m->nodes);
        free(m->roles);
        free(m->spares);
    }
    free(m);
}

/* ---- durations ---- */

static void sum_up(struct cost_meter *m, sim_nsec now)
{
    sim_nsec from = m->at > m->begin ? m->at : m->begin, past = now > from ? now - from : 0;
    m->at = now;
    if (m->best.lead != CAU_NO_NODE && m->best.quorate && m->best.total <= m->best.needed) {
        m->exposed += past;
    }
    if (m->best.out + m->other_standby + 1 >= m->scenario->node_count) {
        m->last_place += past;
    }
    m->suspended += past * m->nodes_out;
    m->role_down += past * m->roles_down;
}

static void poll_best(struct cost_meter *m, const struct sim_world *world)
{
    sim_world_best(world, &m->best);
    m->other_standby = 0;
    for (uint32_t i = 0; m->has_other_standby && i < m->scenario->node_count; i++) {
        struct sim_node_truth node;
        sim_world_node(world, i, &node);
        m->other_standby += node.running && node.standby == CAU_STANDBY_OTHER;
    }
}

static void set_out(struct cost_meter *m, uint32_t node, bool out)
{
    m->nodes_out += (uint32_t)out - (uint32_t)m->nodes[node].out;
    m->nodes[node].out = out;
}

static void role_stopped(struct cost_meter *m, uint32_t role, sim_nsec at)
{
    if (m->roles[role].since == SIM_NEVER) {
        m->roles[role].since = at;
        m->roles_down++;
    }
}

/* One that moves alive stops and starts at the same moment: that is a move and no stop. */
static void role_started(struct cost_meter *m, uint32_t role, uint32_t node, sim_nsec at)
{
    struct role_cost *r = &m->roles[role];
    m->roles_down -= r->since != SIM_NEVER;
    m->role_stops += r->since != SIM_NEVER && at > r->since && at > m->begin;
    m->role_moves += r->node != node && at >= m->begin;
    *r = (struct role_cost){SIM_NEVER, node};
}

static sim_nsec time_without_spare(const struct spare_cost *spare, sim_nsec now)
{
    return spare->total + (spare->exposed ? now - spare->since : 0);
}

static void poll_spare(struct cost_meter *m, const struct sim_world *world, uint32_t service)
{
    struct spare_cost *spare = &m->spares[service];
    struct sim_service_truth state;
    if (m->scenario->services[service].role_count == 1) {
        return; /* it never has a spare copy */
    }
    sim_world_service(world, service, &state);
    spare->total = time_without_spare(spare, m->at);
    spare->since = m->at;
    spare->exposed = state.available && !state.spare;
    spare->had_spare |= state.spare && m->scenario->services[service].guarded;
}

/* Reads the state in which the first event finds the world. */
static void poll_initial_state(struct cost_meter *m, const struct sim_world *world)
{
    m->seen = true;
    for (uint32_t i = 0; i < m->scenario->node_count; i++) {
        m->has_other_standby |= m->scenario->nodes[i].standby;
    }
    poll_best(m, world);
    for (uint32_t i = 0; i < m->scenario->role_count; i++) {
        struct sim_role_truth truth;
        sim_world_role(world, i, &truth);
        m->roles[i] = (struct role_cost){SIM_NEVER, m->scenario->roles[i].node};
        if (truth.state != SIM_ROLE_RUNNING && truth.state != SIM_ROLE_MIGRATING) {
            role_stopped(m, i, 0);
        }
    }
}

/* ---- events and records ---- */

static void mix(uint64_t *digest, uint64_t value)
{
    *digest = (*digest ^ value) * UINT64_C(0x9e3779b97f4a7c15);
    *digest ^= *digest >> 29;
}

static bool changes_votes(uint8_t kind)
{
    return kind == SIM_MEMBERSHIP || kind == SIM_QUORUM_LOST || kind == SIM_QUORUM_BACK ||
           kind == SIM_SUSPENDED || kind == SIM_RESUMED || kind == SIM_POWERED_OFF ||
           kind == SIM_CRASHED || kind == SIM_HUNG || kind == SIM_FENCED ||
           kind == SIM_RESTARTING || kind == SIM_SWITCHED_OFF || kind == SIM_DEAD;
}

void cost_meter_begin(struct cost_meter *m, const struct sim_world *world)
{
    sum_up(m, sim_world_now(world));
    m->begin = m->at;
    m->started = MIN(m->started, m->begin);
    for (uint32_t i = 0; i < m->scenario->service_count; i++) {
        poll_spare(m, world, i);
    }
}

void cost_meter_postpone(struct cost_meter *m)
{
    m->begin = SIM_NEVER;
    memset(m->spares, 0, m->scenario->service_count * sizeof *m->spares);
}

void cost_meter_event(struct cost_meter *m, const struct sim_world *world,
                      const struct sim_event *event)
{
    if (!m->seen) {
        poll_initial_state(m, world);
    }
    mix(&m->digest, (uint64_t)event->at);
    mix(&m->digest, (uint64_t)event->kind << 56 | (uint64_t)event->code << 48 | event->node);
    mix(&m->digest, (uint64_t)event->value << 32 | event->coordinator);
    if (event->at != m->at) {
        sum_up(m, event->at);
    }
    if (event->kind == SIM_COORDINATOR_STARTED && m->begin == SIM_NEVER) {
        cost_meter_begin(m, world);
    } else if (event->kind == SIM_SERVICE_CHANGED && m->begin != SIM_NEVER) {
        poll_spare(m, world, event->value);
    } else if (event->kind == SIM_SUSPENDED || event->kind == SIM_RESUMED) {
        set_out(m, event->node, event->kind == SIM_SUSPENDED);
    } else if (event->kind == SIM_ROLE_STOPPED) {
        role_stopped(m, event->value, event->at);
    } else if (event->kind == SIM_ROLE_STARTED) {
        role_started(m, event->value, event->node, event->at);
    }
    if (changes_votes(event->kind)) {
        poll_best(m, world);
    }
}

/* A turn that is over belongs to the window in which it began. Earlier windows were needed too, if
 * only for downloads. */
static void count_turn(struct cost_meter *m, const struct cau_plan *plan, cau_msec began,
                       cau_msec ended)
{
    for (uint32_t i = 0; i < plan->window_count && plan->windows[i].opens <= began; i++) {
        cau_msec closes = plan->windows[i].closes;
        m->windows += closes > m->window;
        m->window = cau_msec_max(m->window, closes);
        if (began < closes) {
            m->begun++;
            m->late += ended > closes;
        }
    }
}

void cost_meter_record(struct cost_meter *m, const struct cau_plan *plan,
                       const struct cau_record *record)
{
    if (m->first_close == 0 && plan->window_count > 0) {
        m->first_close = plan->windows[0].closes;
    }
    if (record->node == CAU_NO_NODE) {
        return;
    }
    struct node_cost *node = &m->nodes[record->node];
    if (plan->window_count > 0 && sim_turn_ends(&node->turn, record)) {
        count_turn(m, plan, node->turn.began, record->at);
    }
    if (cau_auto_rollback_is(&plan->policy)) { /* its successes update nothing */
        node->succeeded_at = record->type == CAU_REC_UPDATE_INSTALL_RESULT ? 0 : node->succeeded_at;
        return;
    }
    if (record->type != CAU_REC_NODE_RESULT) {
        return;
    }
    if (record->revised) {
        node->succeeded_at = 0;
    } else if (record->status == CAU_STATUS_SUCCEEDED && node->succeeded_at == 0) {
        node->succeeded_at = (record->at - m->scenario->start_ms) * MSEC;
    }
}

/* ---- the result ---- */

/* The mean time until a node is updated, in ms. The wait for a window is part of it. */
static int64_t mean_wait(const struct cost_meter *m, const struct node_meter *nodes, sim_nsec end)
{
    sim_nsec begin = MIN(m->started, end), next_run = end + m->scenario->repeat_after;
    int64_t total = 0, included = 0;
    for (uint32_t i = 0; i < m->scenario->node_count; i++) {
        bool done = m->nodes[i].succeeded_at > 0 && !nodes->nodes[i].harmed;
        if (!nodes->nodes[i].excluded) {
            total += ((done ? m->nodes[i].succeeded_at : next_run) - begin) / MSEC;
            included++;
        }
    }
    return included > 0 ? total / included : 0;
}

sim_nsec cost_meter_no_spare(const struct cost_meter *m, uint32_t service)
{
    return m->spares[service].had_spare ? time_without_spare(&m->spares[service], m->at) : 0;
}

void cost_meter_read(struct cost_meter *m, const struct node_meter *nodes,
                     const struct sim_outcome *outcome, struct result *ret)
{
    sim_nsec no_spare = 0;
    sum_up(m, MAX(outcome->end, m->at));
    for (uint32_t i = 0; i < m->scenario->role_count; i++) {
        m->role_stops += m->roles[i].since < outcome->end;
    }
    for (uint32_t i = 0; i < m->scenario->service_count; i++) {
        no_spare = MAX(no_spare, cost_meter_no_spare(m, i));
    }
    for (uint32_t i = 0; i < outcome->coordinator_count; i++) {
        mix(&m->digest, outcome->coordinators[i].digest);
    }
    ret->of[RESULT_SUSPENDED] = m->suspended / MSEC;
    ret->of[RESULT_ROLE_MOVES] = m->role_moves;
    ret->of[RESULT_ROLE_STOPS] = m->role_stops;
    ret->of[RESULT_ROLE_DOWN] = m->role_down / MSEC;
    ret->of[RESULT_EXPOSED] = m->exposed / MSEC;
    ret->of[RESULT_LAST_PLACE] = m->last_place / MSEC;
    ret->of[RESULT_NO_SPARE_COPY] = no_spare / MSEC;
    ret->of[RESULT_DIGEST] = (int64_t)m->digest;
    ret->of[RESULT_WINDOWS] = m->windows;
    ret->of[RESULT_BEGUN] = m->begun;
    ret->of[RESULT_LATE] = m->late;
    cau_msec ended =
        m->scenario->start_ms + outcome->coordinators[sim_closing(outcome)].ended_at / MSEC;
    bool is_timed = m->first_close > 0 && ret->of[RESULT_OUTCOME] != RESULT_NOT_ENDED;
    ret->of[RESULT_PAST_WINDOW] = is_timed ? MAX(ended - m->first_close, 0) : 0;
    ret->of[RESULT_UNPATCHED_TIME] = mean_wait(m, nodes, outcome->end);
}
