/* The steps of the small model: operations, the store and the coordinators.
 *
 * A step takes a millisecond, or lets the time pass until just before the next event. So a fault
 * can strike between any two events, and at both ends of each wait. */
#include "tests/model/small.h"

#include "core/driver/words.h"
#include "core/util/alloc.h"
#include "tests/lib/puppet.h"
#include "tests/model/small_nodes.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define INSTALL_MS (20 * SECOND)
#define LATE_MS    (2 * MINUTE)
#define BETWEEN_MS (10 * MINUTE) /* from a run to the next; longer than the lock's expiry */
#define UPDATE_ID  11

void small_model_init(struct small_model *model, const struct small_setup *setup)
{
    static struct puppet defaults;
    puppet_default(&defaults, setup->nodes);
    *model = (struct small_model){.setup = *setup, .plan = defaults.plan};
    memcpy(model->plan_nodes, defaults.plan_nodes, sizeof model->plan_nodes);

    struct cau_plan *plan = &model->plan;
    plan->nodes = model->plan_nodes;
    plan->quorum.two_node = setup->nodes == 2;
    plan->lock_heartbeat_ms = 3 * MINUTE;
    plan->lock_expiry_ms = 5 * MINUTE;
    plan->max_updates_per_node = 1;
    plan->max_updates_total = setup->nodes;

    /* Short limits keep the waits, in which the core polls, to a few steps. */
    struct cau_policy *policy = &plan->policy;
    policy->reboot_timeout_ms = policy->quorum_wait_ms = policy->recover_limit_ms = 3 * MINUTE;
    policy->install_limit_ms = policy->drain_limit_ms = policy->resume_limit_ms = 3 * MINUTE;
    policy->scan_limit_ms = policy->stage_limit_ms = policy->script_limit_ms = 50 * SECOND;
    policy->not_now_limit_ms = 2 * MINUTE;
    policy->soak_ms = 40 * SECOND;
    policy->failback = CAU_FAILBACK_KEEP_PROMOTED;
    policy->max_failed_nodes = setup->max_failed;
    policy->max_retries_per_node = policy->suspend_retries_per_node = setup->retries;
    policy->max_parallel_nodes = setup->parallel;
    policy->gates = setup->gates;
    policy->gate_kinds = setup->gates ? CAU_CHECK_COMMAND : 0;
    policy->post_script = !setup->gates;

    assert(cau_progress_max(plan) <= SMALL_PROGRESS);
    model->core_size = cau_size(plan);
    model->state_size = sizeof(struct small_state) + model->core_size;
    model->scratch = xmalloc(model->core_size);
    model->actions.capacity = plan->max_actions_per_step;
    model->actions.list = xcalloc(model->actions.capacity, sizeof *model->actions.list);
}

void small_model_clear(struct small_model *model)
{
    free(model->scratch);
    free(model->actions.list);
}

void small_begin(const struct small_model *model, struct small_state *state)
{
    memset(state, 0, model->state_size);
    state->now = state->cluster.starts_at = SMALL_START;
    for (uint32_t i = 0; i < model->setup.nodes; i++) {
        state->cluster.nodes[i].until = CAU_NEVER;
    }
}

/* ---- the coordinator ---- */

static struct small_lock pack_lock(const struct cau_lock *lock)
{
    return (struct small_lock){.stamp = lock->stamp,
                               .owner = (uint8_t)lock->owner.lo,
                               .run = (uint8_t)lock->run.lo,
                               .epoch = (uint8_t)lock->epoch,
                               .phase = lock->phase};
}

static struct cau_lock unpack_lock(const struct small_lock *lock)
{
    return (struct cau_lock){.stamp = lock->stamp,
                             .owner = {0, lock->owner},
                             .run = {0, lock->run},
                             .epoch = lock->epoch,
                             .phase = lock->phase};
}

static void prepare_write(const struct small_model *model, struct small_state *state,
                          const struct cau_action *action)
{
    struct small_cluster *cluster = &state->cluster;
    cluster->expected = pack_lock(&action->lock_expect);
    cluster->write = (struct small_store){.lock = pack_lock(&action->lock_want),
                                          .progress_digest = small_digest_progress(model, state)};
    state->writing.size = cau_progress(small_core(state), state->writing.bytes, SMALL_PROGRESS);
    struct cau_mark_change changes[SMALL_NODES];
    uint32_t count = cau_mark_changes(small_core(state), changes);
    for (uint32_t i = 0; i < count; i++) {
        cluster->marks[changes[i].node] = (struct small_mark_change){
            (uint8_t)changes[i].run.lo, changes[i].why, changes[i].checks, true};
    }
}

static void forget_write(struct small_cluster *cluster)
{
    cluster->write = (struct small_store){0};
    cluster->expected = (struct small_lock){0};
    memset(cluster->marks, 0, sizeof cluster->marks);
}

static void trace_record(const struct small_model *model, const struct small_state *state,
                         const struct cau_record *record)
{
    const char *name = small_node_name(record->node);
    const char *why = record->why == CAU_WHY_NONE ? "" : cau_word_reason(record->why);
    if (record->conditions != 0) {
        TRACE(model, state, "  %s: conditions %#x", name, record->conditions);
    } else if (record->type == CAU_REC_NODE_STATUS) {
        TRACE(model, state, "  %s: %s %s", name, cau_word_node_state(record->state), why);
    } else if (record->type == CAU_REC_NODE_RESULT || record->type == CAU_REC_CLUSTER_RESULT) {
        TRACE(model, state, "  %s: result %s %s", name, cau_word_status(record->status), why);
    }
}

static void submit(struct small_model *model, struct small_state *state,
                   const struct cau_action *action)
{
    struct small_cluster *cluster = &state->cluster;
    small_judge_action(model, state, action);
    if (action->kind == CAU_ACT_RECORD) {
        if (model->verbose) {
            trace_record(model, state, &action->record);
        }
    } else if (action->kind == CAU_ACT_OBSERVE) {
        cluster->view_due = cluster->whole_due = true;
    } else if (action->kind == CAU_ACT_ACK) {
        cluster->stop_acknowledged |= cluster->stop_requested && action->target == cluster->request;
        cluster->request = action->target == cluster->request ? 0 : cluster->request;
    } else if (action->kind ==
               CAU_ACT_CANCEL) { /* an installer that has begun is not interrupted */
        for (struct small_op *op = cluster->ops; op < cluster->ops + cluster->op_count; op++) {
            if (op->id == action->target && !op->executed) {
                op->executed = true;
                op->code = CAU_RC_CANCELED;
            }
        }
    } else {
        assert(cluster->op_count < SMALL_OPS);
        cluster->ops[cluster->op_count++] = (struct small_op){
            .id = action->id,
            .due = state->now,
            .deadline = action->deadline,
            .kind = action->kind,
            .node = (uint8_t)action->node,
            .mode = action->mode,
            .stale_boot = action->kind == CAU_ACT_RESTART &&
                          action->boot_id != small_boot_id(&cluster->nodes[action->node])};
        if (action->kind == CAU_ACT_LOCK_WRITE) {
            prepare_write(model, state, action);
        }
    }
}

/* Its operations end with it, except those that a node is already executing. */
static void end_coordinator(const struct small_model *model, struct small_state *state,
                            bool takes_over, cau_msec delay)
{
    struct small_cluster *cluster = &state->cluster;
    memset(state->core, 0, model->core_size);
    memset(cluster->ops, 0, sizeof cluster->ops);
    cluster->op_count = 0;
    forget_write(cluster);
    cluster->takes_over = takes_over;
    cluster->starts_at = state->now + delay;
    cluster->over = !takes_over && cluster->run == SMALL_RUNS;
}

/* Once the lock is free, nothing refers to earlier boots, epochs and coordinators. Counting them
 * from zero again makes more states equal. */
static void reset_counters(struct small_cluster *cluster)
{
    if (cluster->store.lock.phase != CAU_LOCK_FREE) {
        return;
    }
    cluster->store.lock.epoch = cluster->coordinator = 0;
    for (struct small_node *node = cluster->nodes; node < cluster->nodes + SMALL_NODES; node++) {
        node->boots = 0;
        node->fenced_at = node->recent_until = 0;
    }
}

static void deliver(struct small_model *model, struct small_state *state, struct cau_event *event)
{
    event->at = state->now;
    cau_step(small_core(state), event, &model->actions);
    for (uint32_t i = 0; i < model->actions.count; i++) {
        submit(model, state, &model->actions.list[i]);
    }
    struct cau_status_run status;
    cau_status_of_run(small_core(state), &status);
    if (status.state == CAU_RUN_ENDED) {
        small_judge_end(model, state);
        end_coordinator(model, state, false, BETWEEN_MS);
    }
}

static void begin_run(const struct small_model *model, struct small_cluster *cluster)
{
    small_rules_begin_run(cluster);
    reset_counters(cluster);
    cluster->run++;
    cluster->stop_requested = cluster->stop_acknowledged = false;
    cluster->disturbed = small_members(model, cluster) < model->setup.nodes;
}

static void start_coordinator(struct small_model *model, struct small_state *state)
{
    struct small_cluster *cluster = &state->cluster;
    if (!cluster->takes_over) {
        begin_run(model, cluster);
    } else if (cluster->request != 0) { /* even one that came too late for run 1 [SPEC 8.3] */
        cluster->stop_requested = cluster->disturbed = true;
    }
    cluster->coordinator++;
    cluster->starts_at = CAU_NEVER;
    cluster->status = CAU_STATUS_NONE;
    for (struct small_node *node = cluster->nodes; node < cluster->nodes + SMALL_NODES; node++) {
        node->status = CAU_STATUS_NONE;
        node->conditions = 0;
    }
    TRACE(model, state, "run %u %s", cluster->run,
          cluster->takes_over ? "is taken over" : "begins");

    struct cau_plan plan = model->plan;
    plan.run = (struct cau_guid){0, cluster->run};
    plan.orchestrator = (struct cau_guid){0, cluster->coordinator};
    plan.takeover = cluster->takes_over ? CAU_TAKEOVER_NOW : CAU_TAKEOVER_REFUSE;
    const char *why = NULL;
    if (cau_init(small_core(state), &plan, &why) != 0) {
        fprintf(stderr, "%s\n", why);
        abort();
    }
    small_digest_prepare(small_core(state));
    deliver(model, state, &(struct cau_event){.kind = CAU_EV_START});
}

static struct cau_node_facts facts_of(const struct small_cluster *cluster, uint32_t index)
{
    const struct small_node *node = &cluster->nodes[index];
    struct cau_lock lock = unpack_lock(&cluster->store.lock);
    bool up = small_is_member(node);
    return (struct cau_node_facts){
        .node = index,
        .votes = 1,
        .boot_id = up ? small_boot_id(node) : 0,
        .lock_mark = up && lock.phase == CAU_LOCK_CLAIMED ? cau_lock_mark(&lock) : 0,
        .fenced_at = node->fenced_at,
        .roles = up && !node->standby && !node->roles_away,
        .roles_away = node->roles_away,
        .mark = node->mark,
        .mark_checks = node->mark_checks,
        .evidence = node->mark != CAU_WHY_NONE ? CAU_EVIDENCE_GOOD : 0,
        .standby = node->standby ? CAU_STANDBY_OURS : CAU_STANDBY_NO,
        .reachable = up,
        .member = up,
        .startup_done = up,
        .clean = node->phase != SMALL_UNCLEAN,
        .storage_ok = true,
        .restart_needed = up && node->restart_needed,
        .busy = up && node->phase != SMALL_UP,
        .shut_down = node->shut_down};
}

static void deliver_view(struct small_model *model, struct small_state *state)
{
    struct small_cluster *cluster = &state->cluster;
    struct cau_node_facts facts[SMALL_NODES];
    uint32_t count = model->setup.nodes, members = small_members(model, cluster), observer = 0;
    for (uint32_t i = count; i-- > 0;) {
        facts[i] = facts_of(cluster, i);
        observer = facts[i].member ? i : observer;
    }
    bool quorate = small_is_quorate(model, cluster);
    struct cau_event event = {.kind = CAU_EV_VIEW};
    event.view = (struct cau_view){
        .seen_at = state->now,
        .lock_epoch = cluster->store.lock.epoch,
        .observers = {{.ring = 1, .node = observer, .quorate = quorate}},
        .observer_count = members > 0,
        .votes = {.expected = count,
                  .total = quorate ? members : 0,
                  .needed = small_votes_needed(model),
                  .members = members,
                  .two_node = model->plan.quorum.two_node},
        .request = {cluster->request, cluster->request != 0 ? CAU_REQUEST_STOP : CAU_REQUEST_NONE},
        .nodes = facts,
        .node_count = count,
        .whole = cluster->whole_due,
        .idle = true};
    cluster->view_due = cluster->whole_due = false;
    state->view_at = state->now;
    deliver(model, state, &event);
}

/* ---- operations ---- */

static void store_mark(const struct small_model *model, struct small_state *state, uint32_t index)
{
    struct small_cluster *cluster = &state->cluster;
    const struct small_mark_change *change = &cluster->marks[index];
    struct small_node *node = &cluster->nodes[index];
    if (node->mark != change->why || node->mark_checks != change->checks) {
        TRACE(model, state, "%s has the mark %s", small_node_name(index),
              cau_word_reason(change->why));
        cluster->view_due = true;
    }
    /* If the run has only restarted the node, an earlier one has installed the cause. */
    bool adds = change->run == node->installed_in ||
                (node->mark == CAU_WHY_NONE && change->run == cluster->run);
    node->suspect =
        change->why != CAU_WHY_NONE && (node->suspect || (adds && node->installed_in != 0));
    node->mark = change->why;
    node->mark_checks = change->checks;
}

static enum cau_result_code write_lock(const struct small_model *model, struct small_state *state)
{
    struct small_cluster *cluster = &state->cluster;
    if (memcmp(&cluster->store.lock, &cluster->expected, sizeof cluster->expected) != 0) {
        return CAU_RC_REFUSED;
    }
    cluster->store = cluster->write;
    state->stored = state->writing;
    for (uint32_t i = 0; i < model->setup.nodes; i++) {
        if (cluster->marks[i].changed) {
            store_mark(model, state, i);
        }
    }
    return CAU_RC_OK;
}

static bool is_lock_op(const struct small_op *op)
{
    return op->kind == CAU_ACT_LOCK_READ || op->kind == CAU_ACT_LOCK_WRITE;
}

static bool is_check(const struct small_op *op)
{
    return op->kind == CAU_ACT_POST_SCRIPT || (op->kind == CAU_ACT_GATE && op->mode == 1);
}

/* Returns CAU_RC_OK if the cluster can execute the operation, and otherwise its result. */
static enum cau_result_code obstacle(const struct small_model *model,
                                     const struct small_cluster *cluster, const struct small_op *op)
{
    if (small_members(model, cluster) == 0) {
        return CAU_RC_UNKNOWN;
    }
    if (op->node >= SMALL_NODES) {
        return is_lock_op(op) && !small_is_quorate(model, cluster) ? CAU_RC_NO_QUORUM : CAU_RC_OK;
    }
    bool up = small_is_member(&cluster->nodes[op->node]);
    if (op->kind == CAU_ACT_SUSPEND || op->kind == CAU_ACT_RESUME) {
        bool possible = small_is_quorate(model, cluster) && (up || op->kind == CAU_ACT_RESUME);
        return possible ? CAU_RC_OK : CAU_RC_FAILED;
    }
    return up ? CAU_RC_OK : CAU_RC_UNKNOWN;
}

/* A check counts only if the node has run the update, in service, for the whole soak. A failed one
 * counts as soon as the node has the update. */
static void record_check(const struct small_state *state, struct small_node *node, bool fails)
{
    if (node->installed_in != 0 && fails) {
        node->check = SMALL_CHECK_FAILED;
    } else if (node->installed_in != 0 && !node->restart_needed && state->now >= node->soaked_at) {
        node->check = SMALL_CHECK_PASSED;
    }
}

static void execute_on_node(const struct small_model *model, struct small_state *state,
                            struct small_op *op, bool fails)
{
    struct small_node *node = &state->cluster.nodes[op->node];
    if (op->kind == CAU_ACT_INSTALL && node->installed_in == 0) {
        node->changed = true;
        small_enter_phase(model, state, node, fails ? SMALL_INSTALL_FAILING : SMALL_INSTALLING,
                          INSTALL_MS);
        op->due = node->until;
    } else if (is_check(op)) {
        record_check(state, node, fails);
    } else if (fails) {
        return;
    } else if (op->kind == CAU_ACT_SUSPEND) {
        node->standby = node->roles_away = node->worked_on = state->cluster.view_due = true;
        node->soaked_at = CAU_NEVER;
    } else if (op->kind == CAU_ACT_RESUME) {
        node->roles_away &= op->mode == CAU_FAILBACK_LATER;
        if (node->standby) {
            node->standby = false;
            small_begin_soak(model, state, node);
        }
        state->cluster.view_due = true;
    } else if (op->kind == CAU_ACT_RESTART && !op->stale_boot && node->phase == SMALL_UP) {
        node->changed = true;
        small_enter_phase(model, state, node, SMALL_SHUTTING_DOWN, SECOND);
    }
}

static void execute(const struct small_model *model, struct small_state *state, struct small_op *op,
                    enum small_choice_kind choice)
{
    op->executed = true;
    op->code = (uint8_t)obstacle(model, &state->cluster, op);
    if (op->code == CAU_RC_OK && choice != SMALL_LOSE_REQUEST) {
        op->code = choice == SMALL_FAIL ? CAU_RC_FAILED : CAU_RC_OK;
        if (op->node < SMALL_NODES) {
            execute_on_node(model, state, op, choice == SMALL_FAIL);
        } else if (op->kind == CAU_ACT_LOCK_WRITE && choice != SMALL_FAIL) {
            op->code = (uint8_t)write_lock(model, state);
        }
    }
    if (op->kind == CAU_ACT_LOCK_WRITE) {
        forget_write(&state->cluster);
        state->cluster.store_behind = op->code != CAU_RC_OK || choice != SMALL_PROCEED;
    }
    if (choice == SMALL_LOSE_REQUEST || choice == SMALL_LOSE_RESULT) {
        op->code = CAU_RC_UNKNOWN;
        op->due = op->deadline;
    }
}

/* Describes the update as the plug-in would. Returns false if it would not mention it. */
static bool describe_update(const struct small_cluster *cluster, const struct small_op *op,
                            struct cau_update *ret)
{
    const struct small_node *node = &cluster->nodes[op->node];
    *ret = (struct cau_update){.id = UPDATE_ID, .outcome = CAU_UPDATE_SUCCEEDED};
    if (op->kind == CAU_ACT_INSTALL) {
        ret->outcome = op->code == CAU_RC_OK ? CAU_UPDATE_SUCCEEDED : CAU_UPDATE_FAILED;
        ret->restart_required = op->code == CAU_RC_OK;
        return op->code == CAU_RC_OK || op->code == CAU_RC_FAILED;
    }
    if (op->code != CAU_RC_OK || (op->kind != CAU_ACT_SCAN && op->kind != CAU_ACT_STAGE)) {
        return false;
    }
    if (node->installed_in != 0) { /* a node remembers what this run has installed */
        return op->kind == CAU_ACT_SCAN && node->installed_in == cluster->run;
    }
    if (op->kind == CAU_ACT_SCAN) {
        ret->outcome = CAU_UPDATE_OFFERED;
        ret->restart_required = true;
        /* A marked node may finish an Unchecked installation [SPEC 10.2]. */
        for (uint32_t i = 0; i < SMALL_NODES; i++) {
            const struct small_node *other = &cluster->nodes[i];
            bool may_finish = node->mark != CAU_WHY_NONE && other->mark == CAU_WHY_UNCHECKED;
            ret->suspect |= other->suspect && !may_finish;
        }
        ret->on_trial = ret->suspect;
    }
    return true;
}

static void deliver_result(struct small_model *model, struct small_state *state, uint32_t index)
{
    struct small_cluster *cluster = &state->cluster;
    struct small_op op = cluster->ops[index];
    cluster->op_count--;
    memmove(&cluster->ops[index], &cluster->ops[index + 1],
            (cluster->op_count - index) * sizeof op);
    cluster->ops[cluster->op_count] = (struct small_op){0};

    struct cau_update update;
    struct cau_event event = {.kind = CAU_EV_RESULT,
                              .result = {.id = op.id, .code = op.code, .updates = &update}};
    if (op.node < SMALL_NODES) {
        event.result.update_count = describe_update(cluster, &op, &update);
    } else if (is_lock_op(&op) && (op.code == CAU_RC_OK || op.code == CAU_RC_REFUSED)) {
        event.result.lock = unpack_lock(&cluster->store.lock);
        event.result.progress = state->stored.bytes;
        event.result.progress_size = state->stored.size;
    }
    TRACE(model, state, "%s %s: %s", cau_word(&cau_words_action, op.kind), small_node_name(op.node),
          cau_word(&cau_words_result, op.code));
    deliver(model, state, &event);
}

/* ---- steps ---- */

enum event_kind { EVENT_VIEW, EVENT_PHASE, EVENT_OP, EVENT_START, EVENT_TICK };

struct event {
    cau_msec at;
    enum event_kind kind;
    uint32_t index;
};

static void keep_earlier(struct event *first, struct event other)
{
    *first = other.at < first->at ? other : *first;
}

static struct event next_event(const struct small_model *model, const struct small_state *state)
{
    const struct small_cluster *cluster = &state->cluster;
    bool running = cluster->starts_at == CAU_NEVER;
    if (running && cluster->view_due) {
        return (struct event){state->now, EVENT_VIEW, 0};
    }
    struct event first = {.at = CAU_NEVER};
    for (uint32_t i = 0; i < model->setup.nodes; i++) {
        keep_earlier(&first, (struct event){cluster->nodes[i].until, EVENT_PHASE, i});
    }
    for (uint32_t i = 0; i < cluster->op_count; i++) {
        keep_earlier(&first, (struct event){cluster->ops[i].due, EVENT_OP, i});
    }
    keep_earlier(&first, running ? (struct event){cau_deadline(small_core(state)), EVENT_TICK, 0}
                                 : (struct event){cluster->starts_at, EVENT_START, 0});
    return first;
}

static bool is_a_wait(const struct small_state *state, const struct event *event)
{
    return event->at > state->now + SECOND / 4;
}

static void run_next_event(struct small_model *model, struct small_state *state,
                           enum small_choice_kind choice)
{
    struct event event = next_event(model, state);
    if (event.at > SMALL_START + 24 * 60 * MINUTE) {
        small_judge(model, SMALL_RULE_ENDS, false);
        return;
    }
    if (is_a_wait(state, &event)) {
        state->now = event.at - 1;
        return;
    }
    state->now = cau_msec_max(state->now + 1, event.at);
    struct small_op *op = &state->cluster.ops[event.index];
    switch (event.kind) {
    case EVENT_VIEW:
        deliver_view(model, state);
        break;
    case EVENT_PHASE:
        small_end_phase(model, state, event.index);
        break;
    case EVENT_OP:
        if (!op->executed) {
            execute(model, state, op, choice);
        }
        if (op->due <= state->now) {
            deliver_result(model, state, event.index);
        }
        break;
    case EVENT_START:
        start_coordinator(model, state);
        break;
    case EVENT_TICK:
        deliver(model, state, &(struct cau_event){.kind = CAU_EV_TICK});
        break;
    }
}

static uint32_t list_results(const struct small_model *model, const struct small_state *state,
                             struct small_choice *ret)
{
    struct event event = next_event(model, state);
    const struct small_op *op = &state->cluster.ops[event.index];
    if (event.kind != EVENT_OP || op->executed ||
        obstacle(model, &state->cluster, op) != CAU_RC_OK) {
        return 0;
    }
    bool has_effect = is_check(op) || op->kind == CAU_ACT_LOCK_WRITE ||
                      op->kind == CAU_ACT_INSTALL || op->kind == CAU_ACT_RESTART ||
                      op->kind == CAU_ACT_SUSPEND || op->kind == CAU_ACT_RESUME;
    ret[0] = (struct small_choice){SMALL_FAIL, op->node};
    ret[1] = (struct small_choice){SMALL_LOSE_REQUEST, op->node};
    ret[2] = (struct small_choice){SMALL_LOSE_RESULT, op->node};
    return has_effect ? 3 : 2;
}

uint32_t small_choices(const struct small_model *model, const struct small_state *state,
                       struct small_choice ret[SMALL_CHOICES])
{
    const struct small_cluster *cluster = &state->cluster;
    bool running = cluster->starts_at == CAU_NEVER, any_off = false;
    uint32_t count = list_results(model, state, ret);
    for (uint8_t i = 0; i < model->setup.nodes; i++) {
        const struct small_node *node = &cluster->nodes[i];
        any_off |= node->phase == SMALL_OFF && node->until == CAU_NEVER;
        if (!running && !cluster->takes_over) {
            continue; /* a crash at the start of the next run covers this time */
        }
        if (small_is_member(node)) {
            ret[count++] = (struct small_choice){SMALL_CRASH, i};
        }
        if (small_is_member(node) || node->phase == SMALL_BOOTING) {
            ret[count++] = (struct small_choice){SMALL_POWER_OFF, i};
        }
    }
    if (!running) {
        ret[count] = (struct small_choice){.kind = SMALL_REPAIR};
        return count +
               (any_off && !cluster->takes_over && cluster->starts_at > state->now + MINUTE);
    }
    /* Without a lock there is no run to stop or to take over. */
    if (cluster->store.lock.phase == CAU_LOCK_FREE || cluster->store.lock.run != cluster->run) {
        return count;
    }
    if (!cluster->stop_requested) {
        ret[count++] = (struct small_choice){.kind = SMALL_STOP};
    }
    if (cluster->deaths < SMALL_DEATHS) {
        ret[count++] = (struct small_choice){.kind = SMALL_TAKE_OVER};
        ret[count++] = (struct small_choice){.kind = SMALL_TAKE_OVER_LATE};
        ret[count] = (struct small_choice){.kind = SMALL_ABANDON};
        count += cluster->run < SMALL_RUNS;
    }
    return count;
}

static void trace_choice(const struct small_model *model, const struct small_state *state,
                         struct small_choice choice)
{
    static const char *const texts[] = {
        [SMALL_FAIL] = "the next operation fails",
        [SMALL_LOSE_REQUEST] = "the request of the next operation is lost",
        [SMALL_LOSE_RESULT] = "the result of the next operation is lost",
        [SMALL_CRASH] = "it crashes, and boots again",
        [SMALL_POWER_OFF] = "it goes down, and stays down",
        [SMALL_STOP] = "a stop is requested",
        [SMALL_TAKE_OVER] = "the coordinator dies, and a successor starts at once",
        [SMALL_TAKE_OVER_LATE] = "the coordinator dies, and a successor starts later",
        [SMALL_ABANDON] = "the coordinator dies without a successor",
        [SMALL_REPAIR] = "all nodes are switched on"};
    if (choice.kind != SMALL_PROCEED) {
        TRACE(model, state, "*** %s: %s",
              small_node_name(choice.kind < SMALL_STOP ? choice.node : CAU_NO_NODE),
              texts[choice.kind]);
    }
}

void small_step(struct small_model *model, struct small_state *state, struct small_choice choice)
{
    struct small_cluster *cluster = &state->cluster;
    enum small_choice_kind kind = choice.kind;
    model->broken = 0;
    trace_choice(model, state, choice);
    cluster->disturbed |= kind != SMALL_PROCEED && kind <= SMALL_STOP;
    switch (kind) {
    case SMALL_PROCEED:
    case SMALL_FAIL:
    case SMALL_LOSE_REQUEST:
    case SMALL_LOSE_RESULT:
        run_next_event(model, state, kind);
        break;
    case SMALL_CRASH:
    case SMALL_POWER_OFF:
        small_crash(model, state, choice.node, kind == SMALL_POWER_OFF);
        break;
    case SMALL_STOP:
        cluster->request = cluster->run;
        cluster->stop_requested = cluster->view_due = true;
        break;
    case SMALL_TAKE_OVER:
    case SMALL_TAKE_OVER_LATE:
        cluster->deaths++;
        small_rules_lose_coordinator(cluster);
        end_coordinator(model, state, true, kind == SMALL_TAKE_OVER ? 0 : LATE_MS);
        break;
    case SMALL_ABANDON:
        cluster->deaths++;
        end_coordinator(model, state, false, BETWEEN_MS);
        break;
    case SMALL_REPAIR:
        for (uint32_t i = 0; i < model->setup.nodes; i++) {
            if (cluster->nodes[i].phase == SMALL_OFF) {
                cluster->nodes[i].until = state->now;
            }
        }
        break;
    }
}
