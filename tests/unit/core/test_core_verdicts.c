/* What the core concludes from the state of one node, and from a lock that was edited. */
#include "core/progress.h"
#include "core/run/run.h"
#include "tests/lib/puppet.h"
#include "tests/lib/unit.h"

static struct puppet p;
static struct cau_node *node;
static struct cau_actions actions;

/* A healthy cluster that the core has seen. `node` is the first one. */
static void set_up(void)
{
    puppet_default(&p, 3);
    puppet_init(&p);
    puppet_view(&p);
    node = cau_node_at(p.core, 0);
    actions = (struct cau_actions){.list = p.buffer, .capacity = p.plan.max_actions_per_step};
}

#define GIVEN(state, question, answer)                                                             \
    set_up();                                                                                      \
    (void)(state);                                                                                 \
    CU_ASSERT_EQUAL(question, answer);                                                             \
    puppet_done(&p)

/* What a successor reads, and then concludes if it finds the node in service. */
static bool is_begun_for_a_successor(enum cau_intent intent, bool looks)
{
    uint8_t record[1024];
    node->stored.work = CAU_WORK_DRAIN;
    node->intent = (uint8_t)intent;
    CU_ASSERT_TRUE(cau_load_progress(p.core, record, cau_progress(p.core, record, sizeof record)));
    if (looks) {
        cau_recover_node(p.core, node, &actions);
    }
    return cau_was_worked_on(node);
}

/* SPEC 4.7, 5.4: a suspend counts as work until it is known to have had no effect. */
static void a_suspend_without_effect_is_no_work(void)
{
    GIVEN(node->stored.out = CAU_OUT_OURS, is_begun_for_a_successor(CAU_INTENT_SUSPEND, false),
          true);
    GIVEN(node->stored.out = CAU_OUT_OURS, is_begun_for_a_successor(CAU_INTENT_SUSPEND, true),
          false);
    GIVEN((node->stored.out = CAU_OUT_OURS, node->attempt.drained_before = true),
          is_begun_for_a_successor(CAU_INTENT_SUSPEND, true), true);
    GIVEN(node->stored.out = CAU_OUT_NO, is_begun_for_a_successor(CAU_INTENT_SUSPEND, true), true);
    GIVEN(node->stored.out = CAU_OUT_OURS, is_begun_for_a_successor(CAU_INTENT_RESUME, true), true);
    GIVEN((node->stored.work = CAU_WORK_DRAIN, node->intent = CAU_INTENT_SUSPEND,
           cau_recover_node(p.core, node, &actions)),
          cau_was_worked_on(node), true);
}

static bool owes_restart(enum cau_status status)
{
    node->stored.work = CAU_WORK_DRAIN;
    cau_node_finish(p.core, node, status, CAU_WHY_NONE, &actions);
    return actions.list[actions.count - 1].record.restart_pending;
}

/* The node is seen once more first. */
static bool failure_owes_restart(void)
{
    cau_down_seen(p.core, node);
    return owes_restart(CAU_STATUS_FAILED);
}

/* SPEC 5.10 */
static void who_owes_a_restart(void)
{
#define WANTED node->stored.restart_need = CAU_NEED_DUE
#define NEEDED node->facts.restart_needed = true
#define DOWN   node->facts.member = false, node->gone_since = 0
#define UNSEEN p.core->observer_count = 0
#define FENCED node->local.fenced = true
#define BOOTED node->facts.boot_id++
#define FAILS  owes_restart(CAU_STATUS_FAILED)
    GIVEN(WANTED, FAILS, true);
    GIVEN(NEEDED, FAILS, true);
    GIVEN(NEEDED, owes_restart(CAU_STATUS_SUCCEEDED), false);
    GIVEN((WANTED, DOWN), FAILS, true);
    GIVEN((WANTED, UNSEEN), FAILS, true);
    GIVEN((WANTED, DOWN, UNSEEN), FAILS, false);
    GIVEN((WANTED, FENCED), FAILS, false);
    GIVEN((NEEDED, FENCED), FAILS, true); /* the fencing is long past */
    GIVEN((NEEDED, FENCED, DOWN), FAILS, false);
    GIVEN((WANTED, BOOTED), failure_owes_restart(), false);
    GIVEN((WANTED, NEEDED, BOOTED, cau_down_seen(p.core, node)), cau_restart_wanted(node), true);
}

static unsigned windows_lost_after_success(void)
{
    p.core->windows_lost = 1;
    cau_node_finish(p.core, node, CAU_STATUS_SUCCEEDED, CAU_WHY_NONE, &actions);
    return p.core->windows_lost;
}

/* SPEC 2.13 */
static void only_an_updated_node_resets_the_lost_windows(void)
{
    GIVEN(node->stored.work = CAU_WORK_DRAIN, windows_lost_after_success(), 0);
    GIVEN(node->stored.work = 0, windows_lost_after_success(), 1);
}

/* SPEC 2.2 */
static void a_failed_scan_does_not_show_that_nothing_is_to_do(void)
{
    GIVEN(node->epoch.scanned = true, cau_work_none(p.core, node), true);
    GIVEN((node->epoch.scanned = true, node->error = CAU_WHY_SCAN_FAILED),
          cau_work_none(p.core, node), false);
}

static bool has_nothing_to_do_after_a_boot(void)
{
    node->epoch.scanned = true;
    node->stored.work = CAU_WORK_DRAIN;
    node->facts.boot_id++;
    cau_down_seen(p.core, node);
    return cau_work_none(p.core, node);
}

/* SPEC 3.1. In its turn a node is scanned after the restart anyway. */
static void a_boot_between_two_turns_calls_for_a_scan(void)
{
    GIVEN(node->epoch.in_turn = false, has_nothing_to_do_after_a_boot(), false);
    GIVEN(node->epoch.in_turn = true, has_nothing_to_do_after_a_boot(), true);
}

static uint8_t boot_kind_after_a_failed_resume(void)
{
    node->boot = CAU_BOOT_SOFT;
    node->epoch.op = 1;
    cau_node_result(p.core, node, &(struct cau_result){.id = 1, .code = CAU_RC_FAILED}, &actions);
    return node->boot;
}

/* SPEC 2.7. The node went down while it was resumed, and waits for its next attempt. */
static void a_late_result_does_not_describe_the_restart(void)
{
    GIVEN(node->state = CAU_NODE_WAITING, boot_kind_after_a_failed_resume(), CAU_BOOT_SOFT);
}

/* How many offers are left when a scan that offered one is followed by one that lists none. */
static uint32_t offers_after(uint8_t code)
{
    const struct cau_update update = {.id = 11};
    struct cau_result result = {.updates = &update, .update_count = 1};
    cau_work_plugin_result(p.core, node, 0, &result, &actions);
    cau_work_plugin_result(p.core, node, 0, &(struct cau_result){.code = code}, &actions);
    return cau_to_install(p.core, node, 0, UINT32_MAX);
}

/* SPEC 3.2 */
static void only_a_scan_that_answered_replaces_the_offers(void)
{
    GIVEN(node->state = CAU_NODE_SCANNING, offers_after(CAU_RC_OK), 0);
    GIVEN(node->state = CAU_NODE_SCANNING, offers_after(CAU_RC_FAILED), 0);
    GIVEN(node->state = CAU_NODE_SCANNING, offers_after(CAU_RC_UNKNOWN), 1);
}

static bool is_kept_out(bool others_are_members)
{
    p.facts[0].feature_set = 1000;
    p.facts[1].feature_set = p.facts[2].feature_set = 2000;
    puppet_view(&p);
    p.facts[0].member = false;
    p.facts[1].member = p.facts[2].member = others_are_members;
    puppet_view(&p);
    return cau_feature_set_lost(p.core, node);
}

/* SPEC 5.8 */
static void only_members_keep_an_old_node_out(void)
{
    GIVEN(0, is_kept_out(true), true);
    GIVEN(0, is_kept_out(false), false);
}

/* ---- the lock ---- */

/* Runs for a minute, into the first installation, or into a rest if `rests`. */
static void begin_run(bool rests)
{
    puppet_default(&p, 3);
    p.plan.window_count = rests ? 2 : 0;
    p.plan.windows[0] = (struct cau_window){p.now, p.now + 20000};
    p.plan.windows[1] = (struct cau_window){p.now + 3600000, p.now + 7200000};
    puppet_init(&p);
    puppet_event(&p, CAU_EV_START);
    puppet_run(&p, p.now + 60000);
}

static void replace_coordinator(enum cau_takeover takeover)
{
    puppet_done(&p);
    p.pending_count = 0;
    p.plan.orchestrator.lo++;
    p.plan.takeover = (uint8_t)takeover;
    puppet_init(&p);
    puppet_event(&p, CAU_EV_START);
}

static enum cau_reason end_run(void)
{
    puppet_run(&p, p.now + 86400000);
    CU_ASSERT_TRUE(puppet_ended(&p));
    puppet_done(&p);
    return (enum cau_reason)p.cluster.why;
}

/* SPEC 4.1, 4.6 */
static void a_free_lock_is_nobodys(void)
{
    begin_run(false);
    CU_ASSERT_EQUAL(end_run(), CAU_WHY_NONE);
    CU_ASSERT(p.lock.phase == CAU_LOCK_FREE && p.lock.owner.hi == 0 && p.lock.owner.lo == 0);
    for (int replayed = 0; replayed < 2; replayed++) {
        begin_run(false);
        p.lock.phase = CAU_LOCK_FREE; /* and its owner stays */
        puppet_event(&p, replayed ? CAU_EV_TAKEOVER : CAU_EV_TICK);
        CU_ASSERT_EQUAL(end_run(), CAU_WHY_LOCK_LOST);
    }
}

/* SPEC 4.7 */
static void a_lock_freed_for_another_run_was_not_freed_by_its_owner(void)
{
    for (uint64_t other = 0; other < 2; other++) {
        begin_run(false);
        replace_coordinator(CAU_TAKEOVER_EXPIRED);
        puppet_run(&p, p.now + 1000);
        p.lock.phase = CAU_LOCK_FREE;
        p.lock.run.lo += other;
        CU_ASSERT_EQUAL(end_run(), other ? CAU_WHY_NOTHING_TO_TAKE_OVER : CAU_WHY_RUN_ENDED);
    }
}

/* SPEC 4.8. The bytes of the record: flags, RunId, number of the rest. */
static void a_rest_that_is_not_ours_is_not_continued(void)
{
    static const size_t bytes[] = {6, 8, 49};
    begin_run(true);
    CU_ASSERT_EQUAL(end_run(), CAU_WHY_NONE);
    for (size_t i = 0; i < COUNT(bytes); i++) {
        begin_run(true);
        p.progress[bytes[i]] ^= HEAD_RESTING;
        CU_ASSERT_EQUAL(end_run(), CAU_WHY_CONTINUED_ELSEWHERE);
    }
}

/* SPEC 4.6 */
static void a_view_with_a_later_epoch_is_unsettled(void)
{
    for (uint64_t later = 0; later < 2; later++) {
        begin_run(false);
        cau_take_view(p.core, &(struct cau_view){.seen_at = p.now,
                                                 .lock_epoch = p.lock.epoch + later,
                                                 .observers = {{.quorate = true}},
                                                 .observer_count = 1});
        CU_ASSERT_EQUAL(cau_guard_cluster(p.core), later ? CAU_WHY_UNSETTLED : CAU_WHY_NONE);
        uint32_t writes = p.actions[CAU_ACT_LOCK_WRITE];
        puppet_event(&p, CAU_EV_TICK);
        CU_ASSERT_EQUAL(p.actions[CAU_ACT_LOCK_WRITE], writes + later);
        puppet_done(&p);
    }
}

static void a_run_that_has_ended_wants_no_tick(void)
{
    begin_run(false);
    puppet_event(&p, CAU_EV_LOST);
    p.core->more = true; /* as when its last record filled the step's buffer */
    CU_ASSERT_TRUE(puppet_ended(&p));
    CU_ASSERT_EQUAL(cau_deadline(p.core), CAU_NEVER);
    puppet_done(&p);
}

/* SPEC 4.6 */
static void a_later_epoch_is_a_loss_whoever_owns_it(void)
{
    begin_run(false);
    p.lock.epoch++;
    CU_ASSERT_EQUAL(end_run(), CAU_WHY_LOCK_LOST);
}

/* SPEC 4.3: the total is 0 while one member is not quorate. */
static void unknown_votes_do_not_confirm_a_claim(void)
{
    puppet_default(&p, 3);
    p.votes_fixed = true;
    puppet_init(&p);
    puppet_event(&p, CAU_EV_START);
    puppet_run(&p, p.now + p.plan.lock_settle_ms);
    CU_ASSERT_EQUAL(p.lock.phase, CAU_LOCK_CLAIMED);
    puppet_run(&p, p.now + 1000);
    CU_ASSERT_EQUAL(p.lock.phase, CAU_LOCK_HELD);
    puppet_done(&p);
}

/* SPEC 4.7. The bytes of a row: intent, attempt. */
static void a_suspend_without_effect_leaves_no_attempt_below_zero(void)
{
    begin_run(false);
    p.progress[HEAD_SIZE + 1] = CAU_INTENT_SUSPEND;
    p.progress[HEAD_SIZE + 5] = 0;
    p.facts[0].standby = CAU_STANDBY_NO;
    replace_coordinator(CAU_TAKEOVER_NOW);
    CU_ASSERT_EQUAL(end_run(), CAU_WHY_NONE);
    CU_ASSERT_EQUAL(p.results[0].attempt, 1);
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"a suspend without effect", a_suspend_without_effect_is_no_work},
        {"who owes a restart", who_owes_a_restart},
        {"lost windows", only_an_updated_node_resets_the_lost_windows},
        {"nothing to do", a_failed_scan_does_not_show_that_nothing_is_to_do},
        {"a boot", a_boot_between_two_turns_calls_for_a_scan},
        {"a late result", a_late_result_does_not_describe_the_restart},
        {"offers", only_a_scan_that_answered_replaces_the_offers},
        {"kept out", only_members_keep_an_old_node_out},
        {"later epoch", a_view_with_a_later_epoch_is_unsettled},
        {"later epoch of ours", a_later_epoch_is_a_loss_whoever_owns_it},
        {"no tick", a_run_that_has_ended_wants_no_tick},
        {"a free lock", a_free_lock_is_nobodys},
        {"freed for another run", a_lock_freed_for_another_run_was_not_freed_by_its_owner},
        {"another rest", a_rest_that_is_not_ours_is_not_continued},
        {"unknown votes", unknown_votes_do_not_confirm_a_claim},
        {"attempt zero", a_suspend_without_effect_leaves_no_attempt_below_zero},
    };
    return UNIT_MAIN("core: verdicts", tests);
}
