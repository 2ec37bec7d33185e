/* See measure.h. A meter listens to the truth while the run goes on, beside the checker. What lasts
 * is summed up whenever it changes, within the time that the result is about: from the first
 * coordinator's start to the last one's end. */
#include "sim/study/measure.h"

#include "core/util/alloc.h"
#include "sim/checker/checker.h"
#include "sim/run/bad_update.h"
#include "sim/run/expect.h"
#include "sim/run/turns.h"
#include "sim/study/service_meter.h"

#include <stdio.h>
#include <stdlib.h>

#define MSEC 1000000 /* ns */

struct meter {
    struct sim_watch watch;
    const struct sim_measure_options *options;
    const struct scenario *scenario;
    struct sim_checker *checker;
    const struct sim_watch *checks;
    sim_nsec begin; /* SIM_NEVER: no coordinator has started yet */
    sim_nsec at;    /* up to which what lasts has been summed up */
    uint64_t digest;
    struct sim_best best;
    sim_nsec no_quorum, exposed, last_place, suspended, role_down;
    uint32_t quorum_losses, role_moves, role_stops, nodes_out, roles_down;
    struct node_meter {
        sim_nsec succeeded_at; /* unless a later result has replaced that; else 0 */
        bool out;              /* suspended by the run */
        bool patched;          /* it has succeeded, or is excluded */
        bool excluded, tried, harmed;
    } * nodes;
    struct role_meter {
        sim_nsec since; /* it runs nowhere; SIM_NEVER: it runs */
        uint32_t node;  /* where it runs, or ran last */
    } * roles;
    struct service_meter services;
    struct spare_meter {
        sim_nsec total, since; /* time without a spare copy, summed up to `since` */
        bool exposed, had_spare;
    } * spares; /* by service */
    const struct sim_play *play;
    struct sim_turn *turns; /* by node */
    cau_msec window;        /* the end of the last one that was used */
    uint32_t windows, begun, late, guessed_out;
    uint32_t other_standby; /* nodes that run, in the standby of an administrator */
    bool has_other_standby;
    bool seen; /* the world, once */
};

/* ---- what lasts ---- */

static void sum_up(struct meter *m, sim_nsec now)
{
    sim_nsec from = m->at > m->begin ? m->at : m->begin, past = now > from ? now - from : 0;
    m->at = now;
    if (m->best.lead == CAU_NO_NODE || !m->best.quorate) {
        m->no_quorum += past;
    } else if (m->best.total <= m->best.needed) {
        m->exposed += past;
    }
    if (m->best.out + m->other_standby + 1 >= m->scenario->node_count) {
        m->last_place += past;
    }
    m->suspended += past * m->nodes_out;
    m->role_down += past * m->roles_down;
}

static void poll_best(struct meter *m, const struct sim_world *world)
{
    sim_world_best(world, &m->best);
    m->other_standby = 0;
    for (uint32_t i = 0; m->has_other_standby && i < m->scenario->node_count; i++) {
        struct sim_node_truth node;
        sim_world_node(world, i, &node);
        m->other_standby += node.running && node.standby == CAU_STANDBY_OTHER;
    }
}

static void set_out(struct meter *m, uint32_t node, bool out)
{
    m->nodes_out += (uint32_t)out - (uint32_t)m->nodes[node].out;
    m->nodes[node].out = out;
    m->nodes[node].tried |= out;
}

static void role_stopped(struct meter *m, uint32_t role, sim_nsec at)
{
    if (m->roles[role].since == SIM_NEVER) {
        m->roles[role].since = at;
        m->roles_down++;
    }
}

/* One that moves alive stops and starts at the same moment: that is a move and no stop. */
static void role_started(struct meter *m, uint32_t role, uint32_t node, sim_nsec at)
{
    struct role_meter *r = &m->roles[role];
    m->roles_down -= r->since != SIM_NEVER;
    m->role_stops += r->since != SIM_NEVER && at > r->since && at > m->begin;
    m->role_moves += r->node != node && at >= m->begin;
    *r = (struct role_meter){SIM_NEVER, node};
}

static sim_nsec time_without_spare(const struct spare_meter *spare, sim_nsec now)
{
    return spare->total + (spare->exposed ? now - spare->since : 0);
}

static void poll_spare(struct meter *m, const struct sim_world *world, uint32_t service)
{
    struct spare_meter *spare = &m->spares[service];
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

/* How things stood when the first of them changed. */
static void look(struct meter *m, const struct sim_world *world)
{
    m->seen = true;
    for (uint32_t i = 0; i < m->scenario->node_count; i++) {
        m->has_other_standby |= m->scenario->nodes[i].standby;
    }
    poll_best(m, world);
    for (uint32_t i = 0; i < m->scenario->role_count; i++) {
        struct sim_role_truth truth;
        sim_world_role(world, i, &truth);
        m->roles[i] = (struct role_meter){SIM_NEVER, m->scenario->roles[i].node};
        if (truth.state != SIM_ROLE_RUNNING && truth.state != SIM_ROLE_MIGRATING) {
            role_stopped(m, i, 0);
        }
    }
}

/* ---- what happens ---- */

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

static void on_event(void *ctx, const struct sim_world *world, const struct sim_event *what)
{
    struct meter *m = ctx;
    if (!m->seen) {
        look(m, world);
    }
    m->checks->event(m->checks->ctx, world, what);
    mix(&m->digest, (uint64_t)what->at);
    mix(&m->digest, (uint64_t)what->kind << 56 | (uint64_t)what->code << 48 | what->node);
    mix(&m->digest, (uint64_t)what->value << 32 | what->coordinator);
    if (what->at != m->at) {
        sum_up(m, what->at);
    }
    service_meter_event(&m->services, world, what);
    if (what->kind == SIM_COORDINATOR_STARTED && m->begin == SIM_NEVER) {
        m->begin = what->at;
        for (uint32_t i = 0; i < m->scenario->service_count; i++) {
            poll_spare(m, world, i);
        }
    } else if (what->kind == SIM_SERVICE_CHANGED && m->begin != SIM_NEVER) {
        poll_spare(m, world, what->value);
    } else if (what->kind == SIM_SUSPENDED || what->kind == SIM_RESUMED) {
        set_out(m, what->node, what->kind == SIM_SUSPENDED);
    } else if (what->kind == SIM_PLACEMENT_GUESSED && what->value > m->guessed_out) {
        m->guessed_out = what->value;
    } else if (what->kind == SIM_INSTALLING) {
        m->nodes[what->node].tried = true;
        m->nodes[what->node].harmed |= scenario_update_is_bad(&m->scenario->updates[what->value]);
    } else if (what->kind == SIM_ROLE_STOPPED) {
        role_stopped(m, what->value, what->at);
    } else if (what->kind == SIM_ROLE_STARTED) {
        role_started(m, what->value, what->node, what->at);
    }
    m->quorum_losses += what->kind == SIM_QUORUM_LOST;
    if (changes_votes(what->kind)) {
        poll_best(m, world);
    }
}

/* A turn that is over belongs to the window in which it began. Earlier windows were needed too, if
 * only for downloads. */
static void count_turn(struct meter *m, const struct cau_plan *plan, cau_msec began, cau_msec ended)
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

static void on_operation(void *ctx, const struct sim_world *world, const struct sim_operation *op)
{
    const struct meter *m = ctx;
    m->checks->operation(m->checks->ctx, world, op);
}

static void note_result(struct meter *m, const struct cau_record *record)
{
    struct node_meter *node = &m->nodes[record->node];
    node->patched = sim_record_is_patched(record) || (node->patched && !record->revised);
    node->tried |= record->status == CAU_STATUS_SUCCEEDED;
    node->excluded = record->why == CAU_WHY_EXCLUDED && !node->tried;
    if (record->revised) {
        node->succeeded_at = 0;
    } else if (record->status == CAU_STATUS_SUCCEEDED && node->succeeded_at == 0) {
        node->succeeded_at = (record->at - m->scenario->start_ms) * MSEC;
    }
}

static void on_record(void *ctx, uint32_t coordinator, const struct cau_record *record)
{
    struct meter *m = ctx;
    m->checks->record(m->checks->ctx, coordinator, record);
    if (m->scenario->coordinators[coordinator].options.window_count > 0 &&
        record->node != CAU_NO_NODE && sim_turn_ends(&m->turns[record->node], record)) {
        count_turn(m, sim_play_plan(m->play, coordinator), m->turns[record->node].began,
                   record->at);
    }
    if (record->type == CAU_REC_NODE_RESULT) {
        note_result(m, record);
    }
    if (m->options->record != NULL) {
        m->options->record(m->options->ctx, record);
    }
}

/* ---- the whole ---- */

static struct meter *meter_new(const struct sim_measure_options *options,
                               const struct scenario *scenario)
{
    struct meter *m = xcalloc(1, sizeof *m);
    m->options = options;
    m->scenario = scenario;
    m->watch = (struct sim_watch){
        .ctx = m, .event = on_event, .record = on_record, .operation = on_operation};
    m->checker = sim_checker_new(scenario);
    m->checks = sim_checker_watch(m->checker);
    m->begin = SIM_NEVER;
    m->nodes = xcalloc(scenario->node_count, sizeof *m->nodes);
    m->roles = xcalloc(scenario->role_count, sizeof *m->roles);
    m->turns = xcalloc(scenario->node_count, sizeof *m->turns);
    m->spares = xcalloc(scenario->service_count, sizeof *m->spares);
    service_meter_init(&m->services, scenario);
    return m;
}

static void meter_free(struct meter *m)
{
    sim_checker_free(m->checker);
    free(m->nodes);
    free(m->roles);
    free(m->turns);
    free(m->spares);
    service_meter_clear(&m->services);
    free(m);
}

static enum result_outcome ending_of(const struct sim_outcome *outcome,
                                     const struct sim_outcome_coordinator *last)
{
    static const enum result_outcome endings[] = {
        [CAU_STATUS_SUCCEEDED] = RESULT_SUCCEEDED,
        [CAU_STATUS_PARTIALLY_FAILED] = RESULT_PARTIALLY_FAILED,
        [CAU_STATUS_FAILED] = RESULT_FAILED,
        [CAU_STATUS_CANCELED] = RESULT_CANCELED,
    };
    if (!last->ended || outcome->did_not_end) {
        return RESULT_NOT_ENDED;
    }
    return last->status.touched ? endings[last->status.status] : RESULT_REFUSED;
}

struct result sim_result_of(const struct sim_outcome *outcome)
{
    const struct sim_outcome_coordinator *last = &outcome->coordinators[sim_principal(outcome)];
    sim_nsec begin = SIM_NEVER;
    struct result ret = {
        .of = {
            [RESULT_OUTCOME] = ending_of(outcome, last),
            [RESULT_LENGTH] = RESULT_NONE,
            [RESULT_NODES_FAILED] = last->status.nodes_failed,
            [RESULT_RESTARTS] = outcome->restart_count,
            [RESULT_LEFT_SUSPENDED] = (last->status.notes & CAU_NOTE_LEFT_SUSPENDED) != 0,
        }};
    for (uint32_t i = 0; i < outcome->coordinator_count; i++) {
        const struct sim_outcome_coordinator *each = &outcome->coordinators[i];
        begin = each->started_at < begin ? each->started_at : begin;
        ret.of[RESULT_TURNS] += (int64_t)each->turns;
    }
    for (uint32_t i = 0; i < outcome->fault_count; i++) {
        ret.of[RESULT_FAULTS] += outcome->faults[i];
    }
    if (ret.of[RESULT_OUTCOME] != RESULT_NOT_ENDED) {
        ret.of[RESULT_LENGTH] = (last->ended_at - begin) / MSEC;
    }
    return ret;
}

static uint32_t count_lost(const struct meter *m, const struct sim_world *world)
{
    uint32_t lost = 0;
    for (uint32_t i = 0; i < m->scenario->node_count; i++) {
        struct sim_node_truth truth;
        sim_world_node(world, i, &truth);
        lost += truth.standby == CAU_STANDBY_OURS;
    }
    return lost;
}

static void add_service(const struct meter *m, uint32_t index, struct result *ret)
{
    const struct service_downtime *service = &m->services.services[index];
    int64_t exposed = time_without_spare(&m->spares[index], m->at) / MSEC;
    if (m->spares[index].had_spare && exposed > ret->of[RESULT_NO_SPARE_COPY]) {
        ret->of[RESULT_NO_SPARE_COPY] = exposed;
    }
    ret->of[RESULT_SERVICE_DOWN] += service->total / MSEC;
    ret->of[RESULT_SERVICES_LOST] += service->down;
    if (m->options->service_down != NULL) {
        m->options->service_down[index] = service->total / MSEC;
    }
    if (service->total / MSEC > ret->of[RESULT_WORST_DOWN]) {
        ret->of[RESULT_WORST_DOWN] = service->total / MSEC;
        ret->worst_service = index;
    }
    for (uint32_t i = 0; i < m->options->requirement_count; i++) {
        const struct sim_requirement *limit = &m->options->requirements[i];
        bool applies = limit->event == SIM_EVENT_DOWN &&
                       (limit->service == SIM_ANY_SERVICE || limit->service == index);
        if (applies && (service->down || service->total > limit->limit)) {
            ret->down_too_long |= 1u << limit->index;
        }
    }
}

static void add_nodes(const struct meter *m, const struct sim_outcome *outcome, struct result *ret)
{
    const struct scenario *scenario = m->scenario;
    uint8_t why = outcome->coordinators[sim_principal(outcome)].status.why;
    bool cut_short = ret->of[RESULT_OUTCOME] == RESULT_FAILED && !sim_is_limit_exceeded(why);
    sim_nsec end = outcome->end;
    sim_nsec begin = m->begin < end ? m->begin : end;
    int64_t waited_ms = 0, included = 0;
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        const struct node_meter *node = &m->nodes[i];
        bool done = node->succeeded_at > 0 && !node->harmed;
        ret->of[RESULT_UNPATCHED] += !node->patched;
        ret->of[RESULT_HARMED] += node->harmed;
        if (!node->excluded) {
            ret->of[RESULT_UNTRIED] += !node->tried || (cut_short && !node->patched);
            waited_ms +=
                ((done ? node->succeeded_at : end + scenario->repeat_after) - begin) / MSEC;
            included++;
        }
    }
    ret->of[RESULT_UNPATCHED_TIME] = included > 0 ? waited_ms / included : 0;
    bool any_bad = false;
    for (uint32_t i = 0; i < scenario->update_count && !any_bad; i++) {
        any_bad = scenario_update_is_bad(&scenario->updates[i]);
    }
    ret->of[RESULT_HARMED] = any_bad ? ret->of[RESULT_HARMED] : RESULT_NONE;
}

static void meter_end(struct meter *m, const struct sim_outcome *outcome, struct result *ret)
{
    sim_checker_end(m->checker, outcome);
    sum_up(m, outcome->end);
    for (uint32_t i = 0; i < m->scenario->role_count; i++) {
        m->role_stops += m->roles[i].since < outcome->end;
    }
    for (uint32_t i = 0; i < outcome->coordinator_count; i++) {
        mix(&m->digest, outcome->coordinators[i].digest);
    }
    *ret = sim_result_of(outcome);
    ret->of[RESULT_SUSPENDED] = m->suspended / MSEC;
    ret->of[RESULT_ROLE_MOVES] = m->role_moves;
    ret->of[RESULT_ROLE_STOPS] = m->role_stops;
    ret->of[RESULT_ROLE_DOWN] = m->role_down / MSEC;
    ret->of[RESULT_QUORUM_LOSSES] = m->quorum_losses;
    ret->of[RESULT_NO_QUORUM] = m->no_quorum / MSEC;
    ret->of[RESULT_EXPOSED] = m->exposed / MSEC;
    ret->of[RESULT_LAST_PLACE] = m->last_place / MSEC;
    ret->of[RESULT_VIOLATIONS] = sim_checker_violations(m->checker);
    ret->of[RESULT_DIGEST] = (int64_t)m->digest;
    ret->of[RESULT_WINDOWS] = m->windows;
    ret->of[RESULT_BEGUN] = m->begun;
    ret->of[RESULT_LATE] = m->late;
    ret->took_node_out = outcome->suspend_count > 0 || outcome->restart_count > 0;
    if (m->guessed_out > 0 && scenario_placement_is_unasked(m->scenario, m->guessed_out)) {
        ret->unasked_out = m->guessed_out;
    }
    service_meter_end(&m->services, outcome->end);
    for (uint32_t i = 0; i < m->scenario->service_count; i++) {
        add_service(m, i, ret);
    }
    add_nodes(m, outcome, ret);
}

bool sim_measure_refuse(void *ret, char *why)
{
    snprintf(ret, SIM_SENTENCE_MAX, "%s", why);
    free(why);
    return false;
}

bool sim_measure_run(const struct sim_measure_options *options, void *ret)
{
    SIM_DRAWN drawn = {0};
    struct meter *meter = meter_new(
        options, sim_draw_bad_update(&drawn, options->scenario, options->seed, options->run));
    const struct sim_run_options run = {.scenario = meter->scenario,
                                        .seed = options->seed,
                                        .run = options->run,
                                        .engine = options->engine,
                                        .prepared = options->prepared,
                                        .decider = options->decider,
                                        .watch = &meter->watch,
                                        .quiet = true};
    struct sim_outcome outcome;
    char *why = NULL;
    if (options->decider != NULL) {
        sim_checker_set_rival(meter->checker);
    }
    struct sim_play *play = sim_play_begin(&run, &why);
    bool made = play != NULL || sim_measure_refuse(ret, why);
    if (made) {
        meter->play = play;
        sim_play_on(play);
        uint32_t lost = count_lost(meter, sim_play_world(play));
        sim_play_end(play, &outcome);
        meter_end(meter, &outcome, ret);
        ((struct result *)ret)->of[RESULT_NODES_LOST] = lost;
        sim_outcome_done(&outcome);
    }
    meter_free(meter);
    return made;
}
