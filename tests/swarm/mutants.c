#include "tests/swarm/mutants.h"

#include "tests/swarm/cluster.h"

#include <stdlib.h>
#include <string.h>

static size_t size(const struct cau_plan *plan)
{
    return cau_size(plan);
}

static int init(void *state, const struct cau_plan *plan, const void *settings,
                const char **reterr_why)
{
    (void)settings;
    return cau_init(state, plan, reterr_why);
}

/* init_NAME: the core gets another plan than the scenario's. */
#define WITH_PLAN(name, change)                                                                    \
    static int init_##name(void *state, const struct cau_plan *given, const void *settings,        \
                           const char **reterr_why)                                                \
    {                                                                                              \
        struct cau_plan plan = *given;                                                             \
        struct cau_plan_node nodes[SWARM_NODES_MAX];                                               \
        (void)settings;                                                                            \
        plan.nodes = memcpy(nodes, given->nodes, given->node_count * sizeof *nodes);               \
        change;                                                                                    \
        return cau_init(state, &plan, reterr_why);                                                 \
    }

WITH_PLAN(one_more,
          plan.policy.max_failed_nodes += plan.policy.max_failed_nodes + 1 < plan.node_count)
WITH_PLAN(any_lost, plan.policy.max_lost_nodes = plan.node_count)
WITH_PLAN(less_margin, plan.policy.min_spare_votes -= plan.policy.min_spare_votes > 0)
WITH_PLAN(no_wait, plan.policy.not_now_windows = 0)
WITH_PLAN(one_more_wait, plan.policy.not_now_windows++)
WITH_PLAN(impatient, plan.policy.not_now_limit_ms /= 4)
WITH_PLAN(waits_for_votes, plan.policy.quorum_wait_ms = 86400000)
WITH_PLAN(waits_for_services, plan.policy.recover_limit_ms *= 100)
WITH_PLAN(no_stop_after, plan.policy.stop_after_ms = CAU_NEVER)
WITH_PLAN(no_turn_time, nodes[plan.node_count - 1].turn_ms = 0)
WITH_PLAN(late_close, plan.windows[0].closes += plan.window_count == 1 ? 3600000 : 0)
WITH_PLAN(no_begin_until, plan.policy.begin_until_ms = CAU_NEVER)
WITH_PLAN(no_gates, plan.policy.gates = false)
WITH_PLAN(no_pre_script, plan.policy.pre_script = false)
WITH_PLAN(no_post_script, plan.policy.post_script = false)
WITH_PLAN(short_soak, plan.policy.soak_ms /= 2)
WITH_PLAN(long_soak, plan.policy.soak_ms *= 2)
WITH_PLAN(no_canary, plan.policy.canary = 0)
WITH_PLAN(short_canary_soak, plan.policy.canary_soak_ms /= 4)
WITH_PLAN(excludes_nobody, nodes[0].excluded = false)
WITH_PLAN(always_live, plan.plugins[0].live = plan.plugins[1].live = true)
WITH_PLAN(one_plugin, plan.plugin_count = 1)
WITH_PLAN(no_site_order, nodes[0].site_order = CAU_UNORDERED)
WITH_PLAN(first_node_first, nodes[0].order = 0)
WITH_PLAN(retries_suspects, plan.policy.retry_suspects = true)
WITH_PLAN(partial_undo, plan.plugin_count = plan.policy.rollback ? 1 : plan.plugin_count)
WITH_PLAN(no_step, plan.policy.step = false)
WITH_PLAN(other_failback, plan.policy.failback = CAU_FAILBACK_IMMEDIATE)
WITH_PLAN(parallel_plugins, plan.policy.run_plugins_serially = false)
WITH_PLAN(serial_plugins, plan.policy.run_plugins_serially = true)
WITH_PLAN(all_plugins, plan.policy.stop_on_plugin_failure = false)
WITH_PLAN(one_restart, plan.policy.separate_reboots = false)
WITH_PLAN(many_restarts, plan.policy.separate_reboots = true)
WITH_PLAN(full_restart, plan.policy.restart = CAU_RESTART_FULL)
WITH_PLAN(unforced, plan.policy.pause = CAU_PAUSE_AUTO)
WITH_PLAN(drains_first, plan.policy.drain_only_for_restart = false)
WITH_PLAN(keeps_stack, plan.policy.stop_stack = CAU_STOP_STACK_NEVER)
WITH_PLAN(stops_stack, plan.policy.stop_stack = CAU_STOP_STACK_ALWAYS)
WITH_PLAN(long_scan, plan.policy.scan_limit_ms++)
WITH_PLAN(no_quorum_wait, plan.policy.quorum_wait_ms = 0)
WITH_PLAN(no_repair_wait, plan.policy.storage_repair_timeout_ms = 0)
WITH_PLAN(no_suspend_wait, plan.policy.suspend_timeout_ms = 0)
WITH_PLAN(no_retry, plan.policy.max_retries_per_node = 0)
WITH_PLAN(no_failure, plan.policy.max_failed_nodes = 0)
WITH_PLAN(no_loss, plan.policy.max_lost_nodes = 0)
WITH_PLAN(early_stop, plan.policy.stop_after_ms = 60000)
WITH_PLAN(short_recovery, plan.policy.recover_limit_ms /= 10)
WITH_PLAN(excludes_one, nodes[0].excluded = true)
WITH_PLAN(no_warning, plan.policy.warn_after_ms = CAU_NEVER)
WITH_PLAN(early_warning, plan.policy.warn_after_ms = 1000)
WITH_PLAN(any_online, plan.policy.require_all_nodes_online = false)
WITH_PLAN(any_target, plan.policy.os_rolling_upgrade = plan.policy.raise_level = false)
WITH_PLAN(raises_level, plan.policy.os_rolling_upgrade = plan.policy.raise_level = true)
WITH_PLAN(waits_for_storage, plan.policy.storage_repair_timeout_ms *= 100)
WITH_PLAN(never_retries_suspects, plan.policy.retry_suspects = false)
WITH_PLAN(allows_failing, plan.policy.allow_failing_services = true)
WITH_PLAN(never_rolls_back, plan.policy.auto_rollback = false)
WITH_PLAN(
    no_parallel_storage_wait, if (plan.policy.max_parallel_nodes > 1) {
        plan.policy.storage_repair_timeout_ms = plan.policy.suspend_timeout_ms = 0;
    })
WITH_PLAN(always_runs, plan.mode = CAU_MODE_RUN)

static void step(void *state, const struct cau_event *event, struct cau_actions *ret)
{
    cau_step(state, event, ret);
}

static void step_no_guard(void *state, const struct cau_event *event, struct cau_actions *ret)
{
    struct cau_event changed = *event;
    if (event->kind == CAU_EV_VIEW && event->view.observer_count > 0) {
        changed.view.votes = (struct cau_votes){
            .expected = 1, .total = 1000, .needed = 1, .members = 1, .weights = 1000};
        changed.view.observer_count = 1;
        changed.view.observers[0].quorate = true;
    }
    cau_step(state, &changed, ret);
}

static void step_no_outages(void *state, const struct cau_event *event, struct cau_actions *ret)
{
    struct cau_event changed = *event;
    changed.view.service_down = changed.view.electing = false;
    cau_step(state, &changed, ret);
}

/* The core takes each plug-in for one that cannot leave a suspect out. */
static void step_withholds_all(void *state, const struct cau_event *event, struct cau_actions *ret)
{
    struct cau_event changed = *event;
    struct cau_update updates[16];
    if (event->kind == CAU_EV_RESULT && event->result.update_count <= 16) {
        for (uint32_t i = 0; i < event->result.update_count; i++) {
            updates[i] = event->result.updates[i];
            updates[i].left_out = false;
        }
        changed.result.updates = updates;
    }
    cau_step(state, &changed, ret);
}

static void step_no_unfinished(void *state, const struct cau_event *event, struct cau_actions *ret)
{
    struct cau_event changed = *event;
    struct cau_update updates[16];
    if (event->kind == CAU_EV_RESULT && event->result.update_count <= 16) {
        for (uint32_t i = 0; i < event->result.update_count; i++) {
            updates[i] = event->result.updates[i];
            updates[i].unfinished = false;
        }
        changed.result.updates = updates;
    }
    cau_step(state, &changed, ret);
}

/* The plug-ins offer new updates during a try, and the core takes them for suspects. */
static void step_mixes_try(void *state, const struct cau_event *event, struct cau_actions *ret)
{
    struct cau_event changed = *event;
    struct cau_update updates[16];
    if (event->kind == CAU_EV_RESULT && event->result.update_count <= 16) {
        bool tries = false;
        for (uint32_t i = 0; i < event->result.update_count; i++) {
            tries |= event->result.updates[i].retry && !event->result.updates[i].left_out;
        }
        for (uint32_t i = 0; i < event->result.update_count; i++) {
            updates[i] = event->result.updates[i];
            if (tries && !updates[i].left_out) {
                updates[i].suspect = updates[i].retry = true;
            }
        }
        changed.result.updates = updates;
    }
    cau_step(state, &changed, ret);
    for (uint32_t i = 0; i < ret->count; i++) {
        if (ret->list[i].kind == CAU_ACT_SCAN || ret->list[i].kind == CAU_ACT_STAGE) {
            ret->list[i].mode &= (uint8_t)~CAU_ALLOW_NO_OTHERS;
        }
    }
}

/* The core takes every suspect for one whose try is due. */
static void step_tries_early(void *state, const struct cau_event *event, struct cau_actions *ret)
{
    struct cau_event changed = *event;
    struct cau_update updates[16];
    if (event->kind == CAU_EV_RESULT && event->result.update_count <= 16) {
        for (uint32_t i = 0; i < event->result.update_count; i++) {
            updates[i] = event->result.updates[i];
            updates[i].retry |= updates[i].undone;
        }
        changed.result.updates = updates;
    }
    cau_step(state, &changed, ret);
    for (uint32_t i = 0; i < ret->count; i++) {
        struct cau_action *action = &ret->list[i];
        bool asks_plugin = action->kind == CAU_ACT_SCAN || action->kind == CAU_ACT_STAGE ||
                           action->kind == CAU_ACT_INSTALL;
        if (asks_plugin && (action->mode & CAU_ALLOW_RETRY)) {
            action->mode = CAU_ALLOW_ALL;
        }
    }
}

static void step_no_lock(void *state, const struct cau_event *event, struct cau_actions *ret)
{
    struct cau_event changed = *event;
    bool of_the_run = (event->result.id & 0xFFFFu) == 0xFFFFu;
    if (event->kind == CAU_EV_RESULT && of_the_run && event->result.lock.epoch > 0) {
        changed.result.code = CAU_RC_OK;
        changed.result.lock.phase = CAU_LOCK_FREE;
    }
    cau_step(state, &changed, ret);
}

static void step_changing_facts(void *state, const struct cau_event *event, struct cau_actions *ret,
                                void (*change)(struct cau_node_facts *facts))
{
    struct cau_event changed = *event;
    struct cau_node_facts *nodes = NULL;
    if (event->kind == CAU_EV_VIEW && event->view.node_count > 0) {
        nodes = malloc(event->view.node_count * sizeof *nodes);
        if (nodes == NULL) {
            abort();
        }
        memcpy(nodes, event->view.nodes, event->view.node_count * sizeof *nodes);
        for (uint32_t i = 0; i < event->view.node_count; i++) {
            change(&nodes[i]);
        }
        changed.view.nodes = nodes;
    }
    cau_step(state, &changed, ret);
    free(nodes);
}

static void take_monitor_for_start(struct cau_node_facts *facts)
{
    facts->service_failed =
        facts->service_failed != 0 ? facts->service_failed : facts->monitor_failed;
}

static void step_blames_monitor(void *state, const struct cau_event *event, struct cau_actions *ret)
{
    step_changing_facts(state, event, ret, take_monitor_for_start);
}

static void see_old_migration(struct cau_node_facts *facts)
{
    facts->migration_failed = 1;
}

static void step_old_migration(void *state, const struct cau_event *event, struct cau_actions *ret)
{
    step_changing_facts(state, event, ret, see_old_migration);
}

static void take_for_behind(struct cau_node_facts *facts)
{
    facts->unproven_change = facts->roles_promoted;
}

static void step_all_behind(void *state, const struct cau_event *event, struct cau_actions *ret)
{
    step_changing_facts(state, event, ret, take_for_behind);
}

/* step_no_FACT: the core never learns it. */
#define BLIND_TO(fact)                                                                             \
    static void blank_##fact(struct cau_node_facts *facts)                                         \
    {                                                                                              \
        facts->fact = 0;                                                                           \
    }                                                                                              \
    static void step_no_##fact(void *state, const struct cau_event *event,                         \
                               struct cau_actions *ret)                                            \
    {                                                                                              \
        step_changing_facts(state, event, ret, blank_##fact);                                      \
    }

BLIND_TO(feature_set)
BLIND_TO(roles_away)
BLIND_TO(role_fixed)
BLIND_TO(unprotected)
BLIND_TO(lacks)
BLIND_TO(daemons)
BLIND_TO(monitor_failed)
BLIND_TO(migration_failed)
BLIND_TO(sbd_lost)
BLIND_TO(inhibited)
BLIND_TO(services)
BLIND_TO(refusal)
BLIND_TO(service_down)
BLIND_TO(replica_short)
BLIND_TO(service_failed)
BLIND_TO(service_waiting)
BLIND_TO(shut_down)
BLIND_TO(old_kernel)

static void fail_daemon(struct cau_node_facts *facts)
{
    facts->daemons = CAU_WHY_DAEMON_FAILED;
}

static void step_blames_daemon(void *state, const struct cau_event *event, struct cau_actions *ret)
{
    step_changing_facts(state, event, ret, fail_daemon);
}

static void fail_copy(struct cau_node_facts *facts)
{
    facts->monitor_failed = facts->roles > 1 ? cau_service_id("ers") : facts->monitor_failed;
}

static void step_reports_takeover(void *state, const struct cau_event *event,
                                  struct cau_actions *ret)
{
    step_changing_facts(state, event, ret, fail_copy);
}

static void excuse_exit(struct cau_node_facts *facts)
{
    facts->shut_down = true;
}

static void step_no_crash(void *state, const struct cau_event *event, struct cau_actions *ret)
{
    step_changing_facts(state, event, ret, excuse_exit);
}

/* An instance that an idle cluster lacks has mostly failed, which would stop the run too. */
static void blank_shortage(struct cau_node_facts *facts)
{
    facts->service_short = facts->service_failed = 0;
}

static void step_no_service_short(void *state, const struct cau_event *event,
                                  struct cau_actions *ret)
{
    step_changing_facts(state, event, ret, blank_shortage);
}

static void change_mode(struct cau_actions *actions, uint8_t kind, uint8_t from, uint8_t to)
{
    for (uint32_t i = 0; i < actions->count; i++) {
        if (actions->list[i].kind == kind && actions->list[i].mode == from) {
            actions->list[i].mode = to;
        }
    }
}

/* The what-if would refuse it too. */
static void step_drains_fixed(void *state, const struct cau_event *event, struct cau_actions *ret)
{
    step_no_role_fixed(state, event, ret);
    change_mode(ret, CAU_ACT_SUSPEND, CAU_PAUSE_AUTO, CAU_PAUSE_AND_DRAIN);
}

static void hide_bans(struct cau_node_facts *facts)
{
    facts->banned_copy = facts->ban_due = facts->ban_wanted = facts->ban_wait = 0;
}

static void hide_changes(struct cau_node_facts *facts)
{
    facts->awaits_proof = facts->unproven_change = 0;
}

static void drain_without_bans(struct cau_actions *ret)
{
    for (uint32_t i = 0; i < ret->count; i++) {
        ret->list[i].bans_copies = false;
    }
}

static void step_no_ban(void *state, const struct cau_event *event, struct cau_actions *ret)
{
    step_changing_facts(state, event, ret, hide_bans);
    drain_without_bans(ret);
}

static void step_needs_no_proof(void *state, const struct cau_event *event, struct cau_actions *ret)
{
    step_changing_facts(state, event, ret, hide_changes);
}

static void step_no_spare(void *state, const struct cau_event *event, struct cau_actions *ret)
{
    cau_step(state, event, ret);
    for (uint32_t i = 0; i < ret->count; i++) {
        ret->list[i].others_out = false;
    }
}

static void step_directs_to_first_node(void *state, const struct cau_event *event,
                                       struct cau_actions *ret)
{
    cau_step(state, event, ret);
    for (uint32_t i = 0; i < ret->count; i++) {
        if (ret->list[i].kind == CAU_ACT_SUSPEND) {
            ret->list[i].target = 1;
        }
    }
}

static void step_early_failback(void *state, const struct cau_event *event, struct cau_actions *ret)
{
    cau_step(state, event, ret);
    change_mode(ret, CAU_ACT_RESUME, CAU_FAILBACK_LATER, CAU_FAILBACK_KEEP_PROMOTED);
}

/* The stack stops for installations that have passed only the guard of a plain one. */
static void step_unguarded_stop(void *state, const struct cau_event *event, struct cau_actions *ret)
{
    cau_step(state, event, ret);
    change_mode(ret, CAU_ACT_INSTALL, CAU_INSTALL_PLAIN, CAU_INSTALL_STACK_STOPPED);
}

static void step_no_gate_after(void *state, const struct cau_event *event, struct cau_actions *ret)
{
    cau_step(state, event, ret);
    change_mode(ret, CAU_ACT_GATE, 1, 0);
}

/* step_NAME: each action `a` of a kind is changed after the core has made it. */
#define WITH_ACTIONS(name, of_kind, change)                                                        \
    static void step_##name(void *state, const struct cau_event *event, struct cau_actions *ret)   \
    {                                                                                              \
        cau_step(state, event, ret);                                                               \
        for (struct cau_action *a = ret->list; a < ret->list + ret->count; a++) {                  \
            if (of_kind) {                                                                         \
                change;                                                                            \
            }                                                                                      \
        }                                                                                          \
    }
#define RESULT(of)  (a->kind == CAU_ACT_RECORD && a->record.type == CAU_REC_##of##_RESULT)
#define BECAUSE(of) (RESULT(NODE) && a->record.why == CAU_WHY_##of)

static bool has_taken_over(const void *state)
{
    struct cau_status_run run;
    cau_status_of_run(state, &run);
    return (run.notes & CAU_NOTE_TAKEN_OVER) != 0;
}

WITH_ACTIONS(hides_restart, BECAUSE(RESTART_PENDING), a->record.status = CAU_STATUS_SUCCEEDED)
WITH_ACTIONS(hides_resume, RESULT(NODE) && a->record.left_suspended,
             a->record.status = CAU_STATUS_SUCCEEDED)
WITH_ACTIONS(hides_loss, BECAUSE(FENCED), a->record.status = CAU_STATUS_SUCCEEDED)
WITH_ACTIONS(always_owes, RESULT(NODE), a->record.restart_pending = true)
WITH_ACTIONS(never_owes, RESULT(NODE), a->record.restart_pending = false)
WITH_ACTIONS(always_left, RESULT(NODE), a->record.left_suspended = true)
WITH_ACTIONS(never_left, RESULT(NODE), a->record.left_suspended = false)
WITH_ACTIONS(hides_errors, a->kind == CAU_ACT_RECORD, a->record.transient = false)
WITH_ACTIONS(starts_earlier, RESULT(CLUSTER), a->record.run_start -= 600000)
WITH_ACTIONS(successor_never_left, RESULT(NODE) && has_taken_over(state),
             a->record.left_suspended = false)
WITH_ACTIONS(never_resumes, a->kind == CAU_ACT_RESUME, a->kind = CAU_ACT_LOCK_READ)
WITH_ACTIONS(all_canceled, RESULT(NODE), a->record.status = CAU_STATUS_CANCELED)
WITH_ACTIONS(run_succeeds, RESULT(CLUSTER), a->record.status = CAU_STATUS_SUCCEEDED;
             a->record.cause = CAU_WHY_NONE)
WITH_ACTIONS(no_notes, RESULT(CLUSTER), a->record.notes = 0)
WITH_ACTIONS(notes_quorum, RESULT(CLUSTER), a->record.notes |= CAU_NOTE_QUORUM_LOST)
WITH_ACTIONS(no_conditions, a->kind == CAU_ACT_RECORD, a->record.conditions &= CAU_CONDITION_MARKED)
WITH_ACTIONS(all_down, a->kind == CAU_ACT_RECORD && a->record.conditions != 0,
             a->record.conditions |= CAU_CONDITION_DOWN)
WITH_ACTIONS(never_observes, RESULT(CLUSTER), a->record.notes |= CAU_NOTE_NOT_OBSERVED)
WITH_ACTIONS(no_marks, a->kind == CAU_ACT_LOCK_WRITE, a->mark_count = 0)
WITH_ACTIONS(blames_limit, RESULT(CLUSTER) && a->record.why != CAU_WHY_NONE,
             a->record.cause = a->record.why)
WITH_ACTIONS(blames_fencing, RESULT(CLUSTER) && a->record.cause != CAU_WHY_NONE,
             a->record.cause = CAU_WHY_FENCED)
WITH_ACTIONS(first_plugin_again, a->kind == CAU_ACT_INSTALL, a->plugin = 0)
WITH_ACTIONS(waits_for_itself, a->kind == CAU_ACT_RECORD, a->record.waits_for = a->record.node)
WITH_ACTIONS(never_polls, a->kind == CAU_ACT_OBSERVE && event->kind == CAU_EV_TICK,
             a->kind = CAU_ACT_CANCEL)
WITH_ACTIONS(keeps_lock, a->kind == CAU_ACT_LOCK_WRITE && a->lock_want.phase == CAU_LOCK_FREE,
             a->lock_want = a->lock_expect)

static cau_msec deadline(const void *state)
{
    return cau_deadline(state);
}

static void status(const void *state, struct cau_status_run *ret)
{
    cau_status_of_run(state, ret);
}

static size_t progress(const void *state, void *buf, size_t buf_size)
{
    return cau_progress(state, buf, buf_size);
}

static uint64_t digest(const void *state)
{
    return cau_digest(state);
}

const struct mutant mutants[] = {
    {"no quorum guard", "S2", init, step_no_guard, false},
    {"no lock check", "S8", init, step_no_lock, false},
    {"one more failed node", "S9", init_one_more, step, false},
    {"no feature-set door", "S11", init, step_no_feature_set, true},
    {"any number of lost nodes", "S12", init_any_lost, step, false},
    {"one spare vote less", "S32", init_less_margin, step, false},
    {"drains unmanaged roles", "drained with the unmanaged", init, step_drains_fixed, false},
    {"no proof of arrival", "S16", init, step_no_service_down, false},
    {"no wait for instances", "too few instances of web", init, step_no_service_short, false},
    {"no wait for replicas", "too few instances of db", init, step_no_replica_short, false},
    {"blind to failed starts", "drained after a failed start", init, step_no_service_failed, false},
    {"keeps a needed node", "S18", init, step_no_service_waiting, false},
    {"failback with the return", "S19", init, step_early_failback, false},
    {"waits for no window", "S20: a node failed", init_no_wait, step, false},
    {"waits for one more window", "S20: the run waits", init_one_more_wait, step, false},
    {"gives up asking early", "was not asked again", init_impatient, step, false},
    {"restarts again without an error", "restarted again", init, step_hides_errors, false},
    {"unguarded stop of the stack", "S2: stack stop", init, step_unguarded_stop, false},
    {"ignores stop_after", "S6", init_no_stop_after, step, false},
    {"ignores turn_time", "S21: the turn", init_no_turn_time, step, false},
    {"closes a window late", "begins outside the windows", init_late_close, step, false},
    {"ignores begin_until", "S22", init_no_begin_until, step, false},
    {"counts begin_until from too late", "S22: work on a node began", init, step_starts_earlier,
     false},
    {"asks no gate", "the gates have not opened", init_no_gates, step, false},
    {"runs no pre script", "pre script has not agreed", init_no_pre_script, step, false},
    {"asks no gate afterwards", "without its gates", init, step_no_gate_after, false},
    {"runs no post script", "without its post script", init_no_post_script, step, false},
    {"soaks half as long", "without its soak", init_short_soak, step, false},
    {"has no canary", "begins before the canary", init_no_canary, step, false},
    {"watches the canary briefly", "before canary_soak", init_short_canary_soak, step, false},
    {"updates an excluded node", "the options rule it out", init_excludes_nobody, step, false},
    {"installs before the drain", "S26: Install", init_always_live, step, false},
    {"forgets a plug-in", "lacks the update", init_one_plugin, step, false},
    {"succeeds without the restart", "succeeded but needs a restart", init, step_hides_restart,
     false},
    {"succeeds without the resume", "succeeded but is still suspended", init, step_hides_resume,
     false},
    {"succeeds with a dead node", "was lost in its turn", init, step_hides_loss, false},
    {"always owes a restart", "S14", init, step_always_owes, false},
    {"never owes a restart", "S28", init, step_never_owes, false},
    {"reports all as suspended", "is in service, but", init, step_always_left, false},
    {"never resumes", "could be resumed", init, step_never_resumes, false},
    {"does not note suspended nodes", "has no such note", init, step_no_notes, false},
    {"hides suspended nodes", "is suspended, but", init, step_never_left, false},
    {"a successor hides suspended nodes", "L2", init, step_successor_never_left, false},
    {"cancels every node", "is Canceled although", init, step_all_canceled, false},
    {"every run succeeds", "S66: the run reads Succeeded", init, step_run_succeeds, false},
    {"does not note lost quorum", "S31: quorum was lost", init, step_no_notes, false},
    {"always notes lost quorum", "S31: quorum was never", init, step_notes_quorum, false},
    {"soaks twice as long", "L5", init_long_soak, step, false},
    {"waits a day for its turn", "in the state Waiting ", init_waits_for_votes, step, false},
    {"waits a day to suspend", "in the state Suspending", init_waits_for_votes, step, false},
    {"waits long for services", "in the state Resuming", init_waits_for_services, step, false},
    {"keeps the lock", "L6: the run has ended", init, step_keeps_lock, false},
    {"keeps the lock without a note", "L6: the lock", init, step_keeps_lock, false},
    {"names the wrong site", "no unfinished node", init, step_waits_for_itself, false},
    {"fails back before a retry", "S38", init, step_early_failback, false},
    {"does not wait for the failback", "before its resources were back", init, step_no_roles_away,
     false},
    {"installs with the wrong plug-in", "out of order", init, step_first_plugin_again, false},
    {"forgets the site of a node", "of an earlier site, has a result", init_no_site_order, step,
     false},
    {"ignores the order of nodes", "S34", init_first_node_first, step, false},
    {"does not pause", "S35", init_no_step, step, false},
    {"always fails back at once", "another failback_mode", init_other_failback, step, false},
    {"overlaps plug-ins", "run in parallel", init_parallel_plugins, step, false},
    {"never overlaps plug-ins", "run one at a time", init_serial_plugins, step, false},
    {"goes on after a failed plug-in", "S41", init_all_plugins, step, false},
    {"restarts only once", "was not restarted between", init_one_restart, step, false},
    {"restarts after each plug-in", "was restarted between", init_many_restarts, step, false},
    {"never restarts softly", "S43", init_full_restart, step, false},
    {"forces no pause", "suspended in another mode", init_unforced, step, false},
    {"always drains first", "although it needs no restart", init_drains_first, step, false},
    {"never stops the stack", "stack running", init_keeps_stack, step, false},
    {"always stops the stack", "stack stopped", init_stops_stack, step, false},
    {"gives a scan more time", "S46", init_long_scan, step, false},
    {"does not wait for votes", "before quorum_wait", init_no_quorum_wait, step, false},
    {"does not wait for storage", "before wait_for_storage", init_no_repair_wait, step, false},
    {"gives up a refused drain", "before suspend_cluster", init_no_suspend_wait, step, false},
    {"never retries", "with retries left", init_no_retry, step, false},
    {"stops at the first failure", "reason MaxFailedNodes", init_no_failure, step, false},
    {"stops at the first lost node", "reason MaxLostNodes", init_no_loss, step, false},
    {"stops after a minute", "reason StopAfter", init_early_stop, step, false},
    {"waits briefly for services", "reason ServiceNotRecovered", init_short_recovery, step, false},
    {"excludes a node unasked", "S49: the result", init_excludes_one, step, false},
    {"never warns", "warn_after is missing", init_no_warning, step, false},
    {"warns at once", "comes too early", init_early_warning, step, false},
    {"starts with a node offline", "S51", init_any_online, step, false},
    {"upgrades only some nodes", "are offered the upgrade", init_any_target, step, false},
    {"raises the level unasked", "level is raised", init_raises_level, step, false},
    {"updates in a dry run", "S53", init_always_runs, step, false},
    {"blind to lost capabilities", "S56", init, step_no_lacks, false},
    {"blind to failed daemons", "S56", init, step_no_daemons, false},
    {"blames any daemon", "S91", init, step_blames_daemon, false},
    {"lets a replica outrank the primary", "S57", init, step_no_ban, false},
    {"takes the last spare", "S59", init, step_no_spare, false},
    {"blind to inhibitors", "S110", init, step_no_inhibited, false},
    {"blind to SBD disks", "S60", init, step_no_sbd_lost, false},
    {"passes every dry run", "S61", init, step_no_refusal, false},
    {"forgets what broke a node", "S63", init_retries_suspects, step, false},
    {"installs suspects", "S62", init_retries_suspects, step, false},
    {"rolls back with one plug-in only", "S64", init_partial_undo, step, false},
    {"takes any node as its canary", "S65", init_first_node_first, step, false},
    {"does not see where services run", "S72", init, step_no_services, false},
    {"does not poll for lost results", "L7", init, step_never_polls, false},
    {"takes a crash for a shutdown", "S66: a node reads Succeeded", init, step_no_crash, false},
    {"blind to old kernels", "runs its old kernel", init, step_no_old_kernel, false},
    {"names no node", "is down, but the account", init, step_no_conditions, false},
    {"calls nodes down that are up", "is not down, but", init, step_all_down, false},
    {"never sees the cluster", "is NotObserved", init, step_never_observes, false},
    {"goes on after a crash", "S68", init, step_no_crash, false},
    {"stores no marks", "S69", init, step_no_marks, false},
    {"blames the last limit", "is only the limit", init, step_blames_limit, false},
    {"blames fencing", "Fenced did not happen", init, step_blames_fencing, false},
    {"takes a shutdown for a crash", "S71", init, step_no_shut_down, false},
    {"does not wait for a failover", "S73", init, step_no_outages, false},
    {"withholds more than the suspects", "S75", init, step_withholds_all, false},
    {"takes every replica for lagging", "S74", init, step_all_behind, false},
    {"bans no copy after a fault", "S93", init, step_no_ban, false},
    {"bans no drained replica", "S103", init, step_no_ban, false},
    {"blind to lost writes", "S94", init, step_needs_no_proof, false},
    {"begins with a service that nothing protects", "S104", init, step_no_unprotected, false},
    {"blind to failed monitors", "S77", init, step_no_monitor_failed, false},
    {"expects no failure at a takeover", "S92", init, step_reports_takeover, false},
    {"stops for one failed monitor", "S78", init, step_blames_monitor, false},
    {"directs services to any node", "S79", init, step_directs_to_first_node, false},
    {"tries suspects together with new updates", "S89", init, step_mixes_try, false},
    {"tries an undone suspect before its fix", "S62", init, step_tries_early, false},
    {"blind to unfinished packages", "S101", init, step_no_unfinished, false},
    {"begins while a service keeps failing", "S102", init_allows_failing, step, false},
    {"soaks only nodes", "S90", init, step_no_services, false},
    {"blind to failed migrations", "S85", init, step_no_migration_failed, false},
    {"stops for an old failed migration", "S86", init, step_old_migration, false},
    {"waits through many windows", "L8", init_waits_for_storage, step, false},
    {"ignores retry_suspects", "L9", init_never_retries_suspects, step, false},
    {"ignores auto_rollback", "S76", init_never_rolls_back, step, false},
    {"waits for storage only in a serial run", "L10", init_no_parallel_storage_wait, step, false},
};
const size_t mutant_count = sizeof mutants / sizeof mutants[0];

struct cau_decider_ops mutant_decider(const struct mutant *mutant)
{
    /* The world tells a rival by its name. */
    return (struct cau_decider_ops){.name = mutant->as_rival ? mutant->name : cau_decider_core.name,
                                    .size = size,
                                    .init = mutant->init,
                                    .step = mutant->step,
                                    .deadline = deadline,
                                    .status = status,
                                    .progress = progress,
                                    .marks = cau_decider_core.marks,
                                    .digest = digest};
}
