#include "sim/run/checker.h"

#include "core/shell/words.h"
#include "sim/engine/memory.h"
#include "sim/run/checker_books.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Beyond failure detection: views on their way, a lock write, the command itself. A slow link adds
 * its delay to each of the four messages of that. */
#define UNDER_WAY INT64_C(2000000000)
#define MESSAGES  4

static __attribute__((format(printf, 3, 4))) void broken(struct sim_checker *c, sim_nsec at,
                                                         const char *format, ...)
{
    if (c->violations++ > 0) {
        return;
    }
    int used = snprintf(c->first, sizeof c->first, "at %.3f s: ", (double)at / 1e9);
    va_list args;
    va_start(args, format);
    vsnprintf(c->first + used, sizeof c->first - (size_t)used, format, args);
    va_end(args);
}

static void service_broken(void *ctx, sim_nsec at, const char *sentence)
{
    broken(ctx, at, "%s", sentence);
}

static bool same(struct cau_guid a, struct cau_guid b)
{
    return a.hi == b.hi && a.lo == b.lo;
}

static const char *name(const struct sim_checker *c, uint32_t node)
{
    return c->scenario->nodes[node].name;
}

static const struct cau_policy *policy_of(const struct sim_checker *c, uint32_t coordinator)
{
    return &c->scenario->coordinators[coordinator].options.policy;
}

/* Nodes that are out by this owner and have no result yet. */
static bool is_out(const struct sim_checker *c, uint32_t node, struct cau_guid owner)
{
    return same(c->nodes[node].suspended_by, owner) && !c->nodes[node].has_result;
}

static void check_quorum(struct sim_checker *c, const struct sim_world *world,
                         const struct sim_event *what, struct cau_guid owner, const char *doing)
{
    const struct scenario *s = c->scenario;
    if (s->node_count == 1 || what->at < c->last_loss + s->detection + c->under_way) {
        return;
    }
    for (uint32_t n = 0; n < s->node_count; n++) {
        struct sim_node_truth truth;
        sim_world_node(world, n, &truth);
        c->out[n] = n != what->node && truth.standby == CAU_STANDBY_OURS && is_out(c, n, owner);
    }
    if (!sim_world_survives(world, what->node, c->out, c->copy)) {
        broken(c, what->at, "S2: %s of %s although the cluster loses quorum by it", doing,
               name(c, what->node));
    }
}

/* Nodes that had failed when a suspend that arrives at `at` was sent, at the latest. */
static uint32_t failed_before(const struct sim_checker *c, const struct coordinator_book *book,
                              sim_nsec at)
{
    uint32_t count = 0;
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        count += book->failed[n] && book->failed_at[n] + c->under_way < at;
    }
    return count;
}

/* Not back from a restart of this owner although the time for it is over. */
static bool is_lost(const struct sim_checker *c, const struct sim_world *world, uint32_t node,
                    const struct sim_event *what)
{
    const struct node_book *book = &c->nodes[node];
    if (!book->restarting || !same(book->restarted_by, what->owner)) {
        return false;
    }
    cau_msec limit = policy_of(c, what->coordinator)->reboot_timeout_ms;
    struct sim_node_truth truth;
    sim_world_node(world, node, &truth);
    return limit < (what->at - book->restarted_at - c->under_way) / 1000000 &&
           !(truth.running && truth.startup_done);
}

/* Down, or back so lately that the coordinator cannot know: it is out, and in nobody's way. A
 * restart has its time. */
static bool is_dead(const struct sim_checker *c, const struct sim_world *world, uint32_t node,
                    sim_nsec at)
{
    const struct node_book *book = &c->nodes[node];
    struct sim_node_truth truth;
    sim_world_node(world, node, &truth);
    if ((book->stack_stopped && c->last_accident < book->stack_stopped_at) ||
        (book->restarting && at + c->under_way - book->restarted_at <= c->reboot_timeout)) {
        return false;
    }
    return !truth.quorate || /* cut off, it may well be running */
           at < book->up_at + c->scenario->join + c->scenario->detection + c->under_way;
}

static void check_lost(struct sim_checker *c, const struct sim_world *world,
                       const struct sim_event *what)
{
    uint32_t lost = 0;
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        lost += is_lost(c, world, n, what);
    }
    if (lost > policy_of(c, what->coordinator)->max_lost_nodes) {
        broken(c, what->at, "S12: %s is started although %u nodes are not back from a restart",
               name(c, what->node), lost);
    }
}

static void check_suspend(struct sim_checker *c, const struct sim_world *world,
                          const struct sim_event *what)
{
    const struct scenario *s = c->scenario;
    struct coordinator_book *book = &c->coordinators[what->coordinator];
    uint32_t count = 0;
    for (uint32_t n = 0; n < s->node_count; n++) {
        if (n == what->node || !is_out(c, n, what->owner)) {
            continue;
        }
        count += !is_dead(c, world, n, what->at);
        if ((s->nodes[n].conflict_groups & s->nodes[what->node].conflict_groups) != 0) {
            broken(c, what->at, "S3: %s and %s are out of service at the same time", name(c, n),
                   name(c, what->node));
        }
    }
    if (!c->of_another && count + 1 > policy_of(c, what->coordinator)->max_parallel_nodes) {
        broken(c, what->at, "S1: %u nodes are out of service at the same time", count + 1);
    }
    uint32_t may_fail = policy_of(c, what->coordinator)->max_failed_nodes;
    if (!c->of_another && book->failed_count > may_fail &&
        failed_before(c, book, what->at) > may_fail) {
        broken(c, what->at, "S9: %s is started after %u nodes have failed", name(c, what->node),
               book->failed_count);
    }
    if (!c->of_another) {
        check_lost(c, world, what);
    }
    c->nodes[what->node].suspended_by = what->owner;
    c->nodes[what->node].has_result = false;
    c->suspended_now[what->node] = true;
    check_quorum(c, world, what, what->owner, "suspend");
}

/* Nobody is restarted by a run while it is in service. */
static void check_drained(struct sim_checker *c, const struct sim_world *world,
                          const struct sim_event *what, const char *doing)
{
    struct sim_node_truth truth;
    sim_world_node(world, what->node, &truth);
    if (truth.standby == CAU_STANDBY_NO) {
        broken(c, what->at, "S2: %s of %s, which is still in service", doing, name(c, what->node));
    }
}

static void check_epoch(struct sim_checker *c, const struct sim_event *what, const char *on)
{
    if (what->epoch < c->epoch || (what->epoch == c->epoch && !same(what->owner, c->owner))) {
        broken(c, what->at, "S8: epoch %llu acts on %s after epoch %llu",
               (unsigned long long)what->epoch, on, (unsigned long long)c->epoch);
    }
    c->epoch = what->epoch;
    c->owner = what->owner;
}

static void check_level(struct sim_checker *c, const struct sim_world *world,
                        const struct sim_event *what)
{
    (void)world;
    check_epoch(c, what, "the cluster's feature level");
}

static void check_accepted(struct sim_checker *c, const struct sim_world *world,
                           const struct sim_event *what)
{
    bool irreversible = what->code == CAU_ACT_SUSPEND || what->code == CAU_ACT_INSTALL ||
                        what->code == CAU_ACT_RESTART;
    if (!irreversible) {
        return;
    }
    check_epoch(c, what, name(c, what->node));
    if (what->code == CAU_ACT_RESTART) {
        c->nodes[what->node].restarted_by = what->owner;
    }
    struct sim_node_truth truth;
    sim_world_node(world, what->node, &truth);
    if (!truth.clean && what->at >= c->last_loss + c->scenario->detection + c->under_way) {
        broken(c, what->at, "S4: %s on %s, which is unclean",
               cau_word(&cau_words_action, what->code), name(c, what->node));
    }
}

/* No restart by a run locks the node itself out, if it is back in time and nothing else was lost
 * meanwhile that had let old nodes join. */
static void check_shut_out(struct sim_checker *c, const struct sim_world *world,
                           const struct sim_event *what)
{
    (void)world;
    struct node_book *book = &c->nodes[what->node];
    bool in_time = what->at - book->restarted_at <= c->reboot_timeout;
    bool by_stack_stop = !book->install_failed && book->stack_stopped_at > book->up_at &&
                         c->last_accident < book->stack_stopped_at;
    if (by_stack_stop || (book->restarting && in_time && c->last_accident < book->restarted_at)) {
        broken(c, what->at, "S11: %s restarted with an old feature set and cannot rejoin",
               name(c, what->node));
    }
    book->restarting = false;
}

static void on_stack_stopped(struct sim_checker *c, const struct sim_world *world,
                             const struct sim_event *what)
{
    c->nodes[what->node].stack_stopped = true;
    c->nodes[what->node].install_failed = false;
    c->nodes[what->node].stack_stopped_at = what->at;
    check_drained(c, world, what, "stack stop");
    check_quorum(c, world, what, what->owner, "stack stop");
}

static void on_stack_started(struct sim_checker *c, const struct sim_world *world,
                             const struct sim_event *what)
{
    (void)world;
    c->nodes[what->node].stack_stopped = false;
    c->nodes[what->node].install_failed |= what->code != CAU_RC_OK;
}

static void on_resumed(struct sim_checker *c, const struct sim_world *world,
                       const struct sim_event *what)
{
    if (sim_world_disturbing(world, what->node) > 0) {
        broken(c, what->at, "S5: %s returns to service while its installer is running",
               name(c, what->node));
    }
    c->nodes[what->node].suspended_by = (struct cau_guid){0, 0};
    c->suspended_now[what->node] = false;
}

static void on_restarting(struct sim_checker *c, const struct sim_world *world,
                          const struct sim_event *what)
{
    c->nodes[what->node].restarting = true;
    c->nodes[what->node].restarted_at = what->at;
    check_drained(c, world, what, "restart");
    check_quorum(c, world, what, c->nodes[what->node].restarted_by, "restart");
}

static void on_installing(struct sim_checker *c, const struct sim_world *world,
                          const struct sim_event *what)
{
    if (sim_world_disturbing(world, what->node) > 1) {
        broken(c, what->at, "S5: two disruptive operations on %s at the same time",
               name(c, what->node));
    }
}

static void on_installed(struct sim_checker *c, const struct sim_world *world,
                         const struct sim_event *what)
{
    (void)world;
    c->nodes[what->node].installed_at = what->at;
    c->nodes[what->node].install_failed |= what->code != CAU_UPDATE_SUCCEEDED;
}

static void on_up(struct sim_checker *c, const struct sim_world *world,
                  const struct sim_event *what)
{
    (void)world;
    c->nodes[what->node].up_at = what->at;
}

static void on_lock_changed(struct sim_checker *c, const struct sim_world *world,
                            const struct sim_event *what)
{
    (void)world;
    for (uint32_t i = 0; i < c->scenario->coordinator_count; i++) {
        struct coordinator_book *book = &c->coordinators[i];
        if (book->works && book->mapped && same(book->orchestrator, what->owner)) {
            book->written_at = what->at; /* else quorum has brought back what it wrote before */
        }
    }
}

static void on_coordinator(struct sim_checker *c, const struct sim_world *world,
                           const struct sim_event *what)
{
    (void)world;
    c->coordinators[what->coordinator].works = what->kind == SIM_COORDINATOR_STARTED;
    c->alive += what->kind == SIM_COORDINATOR_STARTED ? 1u : UINT32_MAX;
    c->saw_two |= c->alive > 1;
}

static void on_loss(struct sim_checker *c, const struct sim_world *world,
                    const struct sim_event *what)
{
    (void)world;
    c->last_loss = what->at;
}

static void on_accident(struct sim_checker *c, const struct sim_world *world,
                        const struct sim_event *what)
{
    on_loss(c, world, what);
    c->last_accident = what->at;
}

static void on_node_lost(struct sim_checker *c, const struct sim_world *world,
                         const struct sim_event *what)
{
    on_accident(c, world, what);
    c->nodes[what->node].restarting = c->nodes[what->node].stack_stopped = false;
}

/* What is looked at; the rest of what happens breaks nothing. */
static void (*const checks[SIM_EVENTS])(struct sim_checker *, const struct sim_world *,
                                        const struct sim_event *) = {
    [SIM_SUSPENDED] = check_suspend,
    [SIM_RESUMED] = on_resumed,
    [SIM_RESTARTING] = on_restarting,
    [SIM_STACK_STOPPED] = on_stack_stopped,
    [SIM_STACK_STARTED] = on_stack_started,
    [SIM_ACCEPTED] = check_accepted,
    [SIM_INSTALLING] = on_installing,
    [SIM_INSTALLED] = on_installed,
    [SIM_UP] = on_up,
    [SIM_LEVEL_RAISED] = check_level,
    [SIM_LOCK_CHANGED] = on_lock_changed,
    [SIM_SHUT_OUT] = check_shut_out,
    [SIM_COORDINATOR_STARTED] = on_coordinator,
    [SIM_COORDINATOR_ENDED] = on_coordinator,
    [SIM_COORDINATOR_DIED] = on_coordinator,
    [SIM_CRASHED] = on_node_lost,
    [SIM_HUNG] = on_node_lost,
    [SIM_FENCED] = on_node_lost,
    [SIM_SWITCHED_OFF] = on_node_lost,
    [SIM_PARTITIONED] = on_accident,
    [SIM_ISOLATED] = on_accident,
    [SIM_WITNESS_LOST] = on_loss,
    [SIM_MEMBERSHIP] = on_loss,
};

static void on_event(void *ctx, const struct sim_world *world, const struct sim_event *what)
{
    struct sim_checker *c = ctx;
    if (checks[what->kind] != NULL) {
        checks[what->kind](c, world, what);
    }
    if (!c->of_another) {
        service_checker_event(c->services, world, what);
    }
}

/* A run that goes on under another coordinator keeps its failed nodes, as far as they had been
 * written down: what a coordinator decides while it is cut off, or in its last moment, nobody can
 * know. */
static void take_run(struct sim_checker *c, struct coordinator_book *book,
                     const struct cau_record *record)
{
    struct cau_guid run = record->run;
    book->orchestrator = record->orchestrator;
    book->mapped = true;
    book->run = run;
    for (uint32_t i = 0; i < c->scenario->coordinator_count; i++) {
        const struct coordinator_book *other = &c->coordinators[i];
        if (other == book || !other->mapped || !same(other->run, run)) {
            continue;
        }
        for (uint32_t n = 0; n < c->scenario->node_count; n++) {
            bool known = other->failed[n] && other->failed_at[n] + c->under_way < other->written_at;
            book->failed_count += known && !book->failed[n];
            book->failed[n] |= known;
        }
    }
}

static void take_result(struct sim_checker *c, struct coordinator_book *book, uint32_t coordinator,
                        const struct cau_record *record)
{
    bool failed =
        record->status == CAU_STATUS_FAILED || record->status == CAU_STATUS_PARTIALLY_FAILED;
    if (record->why == CAU_WHY_LOCK_LOST) {
        failed = false; /* the run goes on under another coordinator, or was recovered */
    }
    c->nodes[record->node].has_result = true;
    book->results[record->node]++;
    book->left[record->node] = record->left_suspended;
    if (failed && !book->failed[record->node]) {
        book->failed[record->node] = true;
        book->failed_at[record->node] = (record->at - c->scenario->start_ms) * 1000000;
        book->failed_count++;
    }
    if (!c->of_another && record->attempt > 1 + policy_of(c, coordinator)->max_retries_per_node) {
        broken(c, 0, "S10: %s had %u attempts", name(c, record->node), record->attempt);
    }
}

/* Suspends that storage refuses are repeated for one time in all, a pause and a few messages more.
 */
static void take_status(struct sim_checker *c, struct coordinator_book *book, uint32_t coordinator,
                        const struct cau_record *record)
{
    const cau_msec slack = 60000 + c->under_way / 1000000;
    struct storage_wait *wait = &book->storage[record->node];
    if (record->transient) {
        return;
    }
    if (wait->since != CAU_NEVER) {
        wait->in_all += record->at - wait->since;
    }
    bool waits = record->state == CAU_NODE_SUSPENDING && record->why == CAU_WHY_STORAGE_DEGRADED;
    wait->since = waits ? record->at : CAU_NEVER;
    if (!c->of_another && wait->in_all > slack &&
        wait->in_all - slack > policy_of(c, coordinator)->suspend_timeout_ms) {
        broken(c, 0, "S13: storage held up suspends of %s for %lld s", name(c, record->node),
               (long long)(wait->in_all / 1000));
    }
}

/* Who has booted since its last installation owes no restart, as far as its coordinator sees it. */
static void check_owed(struct sim_checker *c, uint32_t coordinator, const struct cau_record *record)
{
    const struct node_book *book = &c->nodes[record->node];
    sim_nsec at = (record->at - c->scenario->start_ms) * 1000000;
    bool blind = c->of_another || record->why == CAU_WHY_LOCK_LOST;
    bool by_option = policy_of(c, coordinator)->pause == CAU_PAUSE_DRAIN_AND_REBOOT &&
                     book->restarted_at == 0; /* it asks for one of the run's own */
    if (!blind && !by_option && record->restart_pending && book->up_at > book->installed_at &&
        at > book->up_at + c->scenario->join + c->scenario->detection + c->under_way) {
        broken(c, at, "S14: %s has restarted, but its result says that it still has to",
               name(c, record->node));
    }
}

static void on_record(void *ctx, uint32_t coordinator, const struct cau_record *record)
{
    struct sim_checker *c = ctx;
    struct coordinator_book *book = &c->coordinators[coordinator];
    service_checker_record(c->services, coordinator, record);
    const char *violation = window_book_record(&book->windows, c->scenario, coordinator, record);
    if (violation != NULL && !c->of_another) {
        broken(c, (record->at - c->scenario->start_ms) * 1000000, "%s", violation);
    }
    if (record->type == CAU_REC_ACTIVITY_ID_MAP) {
        take_run(c, book, record);
    } else if (record->type == CAU_REC_NODE_RESULT) {
        take_result(c, book, coordinator, record);
        check_owed(c, coordinator, record);
    } else if (record->type == CAU_REC_NODE_STATUS) {
        take_status(c, book, coordinator, record);
        /* decided; the record waits for a late resume */
        c->nodes[record->node].has_result |= record->state >= CAU_NODE_EXCLUDED;
    } else if (record->type == CAU_REC_CLUSTER_RESULT) {
        book->cluster_results++;
        book->why = record->why;
    }
}

struct sim_checker *sim_checker_new(const struct scenario *scenario)
{
    struct sim_checker *c = sim_zeroed(1, sizeof *c);
    c->scenario = scenario;
    c->watch = (struct sim_watch){.ctx = c, .event = on_event, .record = on_record};
    c->nodes = sim_zeroed(scenario->node_count, sizeof *c->nodes);
    c->copy = sim_zeroed(scenario->node_count, sizeof *c->copy);
    c->out = sim_zeroed(scenario->node_count, sizeof *c->out);
    c->suspended_now = sim_zeroed(scenario->node_count, sizeof *c->suspended_now);
    c->coordinators = sim_zeroed(scenario->coordinator_count, sizeof *c->coordinators);
    c->last_loss = c->last_accident = INT64_MIN / 2;
    for (uint32_t n = 0; n < scenario->node_count; n++) {
        c->nodes[n].up_at = c->nodes[n].installed_at = c->nodes[n].stack_stopped_at = INT64_MIN / 2;
    }
    c->under_way = UNDER_WAY;
    for (uint32_t f = 0; f < scenario->fault_count; f++) {
        if (scenario->faults[f].kind == FAULT_SLOW_LINK) {
            c->under_way += MESSAGES * scenario->faults[f].delay;
        }
    }
    c->services =
        service_checker_new(scenario, scenario->detection + c->under_way, service_broken, c);
    c->reboot_timeout = SIM_NEVER;
    for (uint32_t i = 0; i < scenario->coordinator_count; i++) {
        cau_msec limit = policy_of(c, i)->reboot_timeout_ms;
        if (limit < c->reboot_timeout / 1000000) {
            c->reboot_timeout = limit * 1000000;
        }
        c->coordinators[i].failed = sim_zeroed(scenario->node_count, sizeof(bool));
        c->coordinators[i].failed_at = sim_zeroed(scenario->node_count, sizeof(sim_nsec));
        c->coordinators[i].left = sim_zeroed(scenario->node_count, sizeof(bool));
        c->coordinators[i].results = sim_zeroed(scenario->node_count, sizeof(uint32_t));
        c->coordinators[i].storage = sim_zeroed(scenario->node_count, sizeof(struct storage_wait));
        for (uint32_t n = 0; n < scenario->node_count; n++) {
            c->coordinators[i].storage[n].since = CAU_NEVER;
        }
    }
    return c;
}

void sim_checker_free(struct sim_checker *c)
{
    for (uint32_t i = 0; c != NULL && i < c->scenario->coordinator_count; i++) {
        free(c->coordinators[i].failed);
        free(c->coordinators[i].failed_at);
        free(c->coordinators[i].left);
        free(c->coordinators[i].results);
        free(c->coordinators[i].storage);
    }
    if (c != NULL) {
        service_checker_free(c->services);
        free(c->coordinators);
        free(c->suspended_now);
        free(c->out);
        free(c->copy);
        free(c->nodes);
    }
    free(c);
}

const struct sim_watch *sim_checker_watch(struct sim_checker *c)
{
    return &c->watch;
}

void sim_checker_of_another(struct sim_checker *c)
{
    c->of_another = true;
}

/* L3: one result per node and run. L2: nobody is left suspended unless some report says so, or the
 * coordinator died without a successor, or was told to stop acting. */
void sim_checker_end(struct sim_checker *c, const struct sim_outcome *outcome)
{
    bool excused = false;
    if (outcome->did_not_end && !sim_paused(outcome)) {
        broken(c, outcome->end, "L1: the run did not end");
    }
    for (uint32_t i = 0; i < c->scenario->coordinator_count; i++) {
        const struct coordinator_book *book = &c->coordinators[i];
        const struct sim_outcome_coordinator *o = &outcome->coordinators[i];
        excused |= o->died;
        if (!o->ended) {
            continue;
        }
        if (book->cluster_results != 1 && !c->scenario->coordinators[i].resumes) {
            broken(c, outcome->end, "L3: %u cluster results", book->cluster_results);
        }
        bool recovery = c->scenario->coordinators[i].options.force_recovery;
        for (uint32_t n = 0; book->mapped && !recovery && n < c->scenario->node_count; n++) {
            if (book->results[n] != 1 && !c->scenario->coordinators[i].resumes) {
                broken(c, outcome->end, "L3: %s has %u results", name(c, n), book->results[n]);
            }
        }
    }
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        bool told = false;
        for (uint32_t i = 0; i < c->scenario->coordinator_count; i++) {
            told |= c->coordinators[i].left[n];
        }
        if (c->suspended_now[n] && !told && !excused) {
            broken(c, outcome->end, "L2: %s is still suspended and no report says so", name(c, n));
        }
    }
}

uint32_t sim_checker_violations(const struct sim_checker *c)
{
    return c->violations;
}

const char *sim_checker_first(const struct sim_checker *c)
{
    return c->first;
}

bool sim_checker_saw_two(const struct sim_checker *c)
{
    return c->saw_two;
}
