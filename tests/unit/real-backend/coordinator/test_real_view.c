/* Looks joined into views: what is told, and when. */
#include "tests/unit/real-backend/coordinator/view_rig.h"

#include <stdio.h>
#include <string.h>

/* ---- what is told ---- */

static void test_the_first_view_is_whole(void)
{
    struct cau_view view;
    begin_whole(3, &view);
    CU_ASSERT(view.whole);
    CU_ASSERT_EQUAL_FATAL(view.node_count, 3);
    CU_ASSERT_EQUAL_FATAL(view.observer_count, 2);
    CU_ASSERT_EQUAL(view.observers[0].node, 0);
    CU_ASSERT_EQUAL(view.observers[1].node, 1);
    CU_ASSERT(view.observers[0].quorate && view.observers[0].ring == view.observers[1].ring);
    CU_ASSERT(view.idle);
    CU_ASSERT_EQUAL(view.seen_at, rig.now);
    CU_ASSERT_EQUAL(view.votes.needed, 2);
    CU_ASSERT_EQUAL(view.votes.total, 3);
    for (uint32_t i = 0; i < 3; i++) {
        const struct cau_node_facts *facts = &view.nodes[i];
        CU_ASSERT_EQUAL(facts->node, i);
        CU_ASSERT(facts->reachable && facts->member && facts->clean && facts->startup_done);
        CU_ASSERT(facts->storage_ok && !facts->busy && !facts->restart_needed);
        CU_ASSERT_EQUAL(facts->boot_id, (uint64_t)(i + 1) << 32 | 1);
        CU_ASSERT_EQUAL(facts->roles, 1);
        CU_ASSERT_EQUAL(facts->votes, 1);
        CU_ASSERT_EQUAL(facts->feature_set, 3016001);
    }
    CU_ASSERT(!take(&view)); /* nothing new */
    end();
}

/* The core forgets a view in which nobody observed, so nothing of it was told. */
static void test_what_nobody_observed_is_told_again(void)
{
    struct cau_view view;
    begin(3);
    for (uint32_t i = 0; i < 3; i++) {
        real_view_up(rig.view, i);
    }
    CU_ASSERT_FATAL(take(&view)); /* slow machines: no look has come yet */
    CU_ASSERT_EQUAL(view.observer_count, 0);
    real_view_choose(rig.view, rig.now);
    all_look();
    CU_ASSERT_FATAL(take(&view));
    CU_ASSERT(view.whole);
    CU_ASSERT_EQUAL(view.node_count, 3);
    end();
}

static void test_only_what_changed_is_told(void)
{
    struct cau_view view;
    begin_whole(3, &view);
    rig.cluster.nodes[1].restart_needed = true;
    all_look();
    CU_ASSERT_FATAL(take(&view));
    CU_ASSERT(!view.whole);
    CU_ASSERT_EQUAL_FATAL(view.node_count, 1);
    CU_ASSERT(view.nodes[0].node == 1 && view.nodes[0].restart_needed);
    rig.cluster.working = true; /* of the cluster, of no node */
    all_look();
    CU_ASSERT_FATAL(take(&view));
    CU_ASSERT_EQUAL(view.node_count, 0);
    CU_ASSERT(!view.idle);
    CU_ASSERT(real_view_take(rig.view, true, rig.now, &view)); /* whole when it is asked for */
    CU_ASSERT(view.whole);
    CU_ASSERT_EQUAL(view.node_count, 3);
    end();
}

static void test_marks_and_roles(void)
{
    struct cau_view view;
    struct fake_node *node;
    begin_whole(3, &view);
    node = &rig.cluster.nodes[0];
    node->standby = true;
    rig.cluster.roles[0].node = 1;
    all_look();
    CU_ASSERT_FATAL(take(&view));
    CU_ASSERT_EQUAL_FATAL(view.node_count, 2);
    CU_ASSERT_EQUAL(view.nodes[0].standby, CAU_STANDBY_OTHER); /* without a mark */
    CU_ASSERT_EQUAL(view.nodes[0].roles, 0);
    CU_ASSERT_EQUAL(view.nodes[1].roles, 2);
    snprintf(node->mark, sizeof node->mark, "somebody");
    snprintf(node->away, sizeof node->away, "r1");
    all_look();
    CU_ASSERT_FATAL(take(&view));
    CU_ASSERT_EQUAL(view.nodes[0].standby, CAU_STANDBY_OURS);
    CU_ASSERT_EQUAL(view.nodes[0].roles_away, 1);
    node->standby = false;
    node->maintenance = true;
    rig.cluster.roles[0].node = 0;
    all_look();
    CU_ASSERT_FATAL(take(&view));
    CU_ASSERT_EQUAL(view.nodes[0].standby, CAU_STANDBY_OURS); /* ours without draining */
    CU_ASSERT(view.nodes[0].maintenance);
    CU_ASSERT_EQUAL(view.nodes[0].roles_away, 0);
    CU_ASSERT(real_view_node(rig.view, 0)->undrained);
    end();
}

/* ---- nodes that do not answer ---- */

static void test_a_broken_session(void)
{
    struct cau_view view;
    begin_whole(3, &view);
    real_view_down(rig.view, 2);
    CU_ASSERT_FATAL(take(&view));
    CU_ASSERT_EQUAL_FATAL(view.node_count, 1);
    CU_ASSERT(!view.nodes[0].reachable && view.nodes[0].member); /* what the members say, stays */
    CU_ASSERT_EQUAL(view.nodes[0].boot_id, 0);
    CU_ASSERT(!view.nodes[0].startup_done);
    CU_ASSERT_STRING_EQUAL(real_view_boot(rig.view, 2), "");
    real_view_up(rig.view, 2);
    CU_ASSERT(!take(&view)); /* not before it has told something */
    look(2);
    CU_ASSERT_FATAL(take(&view));
    CU_ASSERT(view.nodes[0].reachable && view.nodes[0].boot_id != 0);
    end();
}

static void test_nobody_answers(void)
{
    struct cau_view view;
    begin_whole(2, &view);
    real_view_down(rig.view, 0);
    real_view_down(rig.view, 1);
    real_view_choose(rig.view, rig.now);
    CU_ASSERT_FATAL(take(&view));
    CU_ASSERT_EQUAL(view.observer_count, 0);
    CU_ASSERT_EQUAL(real_view_speaker(rig.view), CAU_NO_NODE);
    CU_ASSERT_PTR_NULL(real_view_snapshot(rig.view));
    CU_ASSERT_PTR_NULL(real_view_node(rig.view, 0));
    end();
}

static void test_complete(void)
{
    begin(3);
    real_view_up(rig.view, 0);
    real_view_up(rig.view, 1);
    real_view_choose(rig.view, rig.now);
    CU_ASSERT(!real_view_complete(rig.view));
    look(0);
    look(1);
    CU_ASSERT(!real_view_complete(rig.view)); /* of n3 nothing is known */
    real_view_down(rig.view, 2);
    CU_ASSERT(real_view_complete(rig.view)); /* that it does not answer */
    end();
}

static void test_startup(void)
{
    static const struct {
        const char *startup, *failed;
        bool done;
    } rows[] = {
        {"degraded", "old.service", true},
        {"degraded", "old.service new.service", true},
        {"starting", "", false},
        {"", "", false}, /* systemctl does not answer: as before */
        {"running", "", true},
        {"", "", true},
        {"stopping", "", false},
    };
    struct cau_view view;
    begin(1);
    real_view_up(rig.view, 0);
    real_view_choose(rig.view, rig.now);
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        struct fake_node *node = &rig.cluster.nodes[0];
        snprintf(node->startup, sizeof node->startup, "%s", rows[i].startup);
        snprintf(node->failed, sizeof node->failed, "%s", rows[i].failed);
        all_look();
        CU_ASSERT_FATAL(real_view_take(rig.view, true, rig.now, &view));
        CU_ASSERT_EQUAL(view.nodes[0].startup_done, rows[i].done);
    }
    end();
}

/* Up to its last unit and a member as others say, it is not back before it says so itself. */
static void test_own_membership(void)
{
    struct cau_view view;
    begin(1);
    real_view_up(rig.view, 0);
    real_view_choose(rig.view, rig.now);
    for (int apart = 1; apart >= 0; apart--) {
        rig.cluster.nodes[0].apart = apart;
        all_look();
        CU_ASSERT_FATAL(real_view_take(rig.view, true, rig.now, &view));
        CU_ASSERT(view.nodes[0].member);
        CU_ASSERT_EQUAL(view.nodes[0].startup_done, !apart);
    }
    end();
}

/* What a node says of its storage counts until it says that it is whole, or is gone. */
static void test_own_storage(void)
{
    struct cau_view view;
    begin_whole(2, &view);
    CU_ASSERT(view.nodes[0].storage_ok && view.nodes[1].storage_ok);
    char *storage = rig.cluster.nodes[0].storage;
    snprintf(storage, sizeof rig.cluster.nodes[0].storage, "DRBD r0: one good copy");
    all_look();
    CU_ASSERT_FATAL(take(&view));
    CU_ASSERT_EQUAL_FATAL(view.node_count, 1);
    CU_ASSERT(!view.nodes[0].storage_ok);
    CU_ASSERT_STRING_EQUAL(real_view_storage(rig.view, 0), "DRBD r0: one good copy");
    CU_ASSERT_STRING_EQUAL(real_view_storage(rig.view, 1), "");
    *storage = '\0';
    all_look();
    CU_ASSERT_FATAL(take(&view));
    CU_ASSERT(view.nodes[0].storage_ok);
    end();
}

/* A change of votes lies between the last look of anybody before it and the first after it, by the
 * coordinator's clock; a new observer has not looked before. */
static void test_when_votes_changed(void)
{
    struct cau_view view;
    struct wire_look told;
    cau_msec before, after;
    begin_whole(2, &view);
    static const struct {
        cau_msec at, quorum_before,
            quorum_after; /* clocks that go 7000 behind and 300 before ours */
    } looks[] = {{993000, 985000, 992000}, {1000300, 0, 996300}};
    rig.now = 1000000;
    for (uint32_t i = 0; i < 2; i++) {
        fake_look(&rig.cluster, i, true, &told);
        told.at = looks[i].at;
        told.cluster.quorum_before = looks[i].quorum_before;
        told.cluster.quorum_after = looks[i].quorum_after;
        real_view_look(rig.view, i, &told, rig.now, rig.now);
    }
    CU_ASSERT(!take(&view)); /* no fact is another one */
    real_view_votes_at(rig.view, &before, &after);
    CU_ASSERT_EQUAL(before, 992000);
    CU_ASSERT_EQUAL(after, 996000);
    end();
}

/* The lock in each node's own copy, where a look tells it; nothing of a node that is gone. */
static void test_lock_marks(void)
{
    struct cau_lock lock = {.owner = {1, 2}, .run = {3, 4}, .epoch = 9, .phase = CAU_LOCK_CLAIMED};
    char text[WIRE_LOCK];
    struct cau_view view;
    begin_whole(3, &view);
    CU_ASSERT_EQUAL(view.nodes[1].lock_mark, 0);
    snprintf(rig.cluster.lock, sizeof rig.cluster.lock, "%s", wire_lock(&lock, text));
    for (int asked = 0; asked <= 1; asked++) {
        struct wire_look told;
        rig.now += 100;
        fake_look(&rig.cluster, 1, real_view_watches(rig.view, 1), &told);
        told.node.lock = asked ? told.node.lock : "";
        real_view_look(rig.view, 1, &told, rig.now, rig.now);
        CU_ASSERT_FATAL(real_view_take(rig.view, true, rig.now, &view));
        CU_ASSERT_EQUAL(view.nodes[0].lock_mark, 0);
        CU_ASSERT_EQUAL(view.nodes[1].lock_mark, asked ? cau_lock_mark(&lock) : 0);
    }
    real_view_down(rig.view, 1);
    CU_ASSERT_FATAL(real_view_take(rig.view, true, rig.now, &view));
    CU_ASSERT_EQUAL(view.nodes[1].lock_mark, 0);
    end();
}

static void test_fresh(void)
{
    struct cau_view view;
    begin_whole(3, &view);
    cau_msec since = rig.now + 50;
    rig.now += 100;
    CU_ASSERT(!real_view_fresh(rig.view, since, true));
    look(0);
    look(1);
    CU_ASSERT(real_view_fresh(rig.view, since, true));
    CU_ASSERT(!real_view_fresh(rig.view, since, false));
    look(2);
    CU_ASSERT(real_view_fresh(rig.view, since, false));
    CU_ASSERT_EQUAL(real_view_snapshot_at(rig.view), rig.now);
    real_view_expire(rig.view, rig.now);
    CU_ASSERT_PTR_NOT_NULL(real_view_snapshot(rig.view));
    real_view_expire(rig.view, rig.now + 1);
    CU_ASSERT_PTR_NULL(real_view_snapshot(rig.view));
    CU_ASSERT_FATAL(take(&view));
    CU_ASSERT_EQUAL(view.observer_count, 0);
    end();
}

static void report_sbd(const char *problem, cau_msec at)
{
    struct wire_look report = {.node = {.sbd = problem, .has_sbd_disks = true}};
    real_view_look(rig.view, 2, &report, at, rig.now);
}

static bool is_sbd_lost(uint32_t node)
{
    struct cau_view view;
    CU_ASSERT_FATAL(real_view_take(rig.view, true, rig.now, &view));
    return view.nodes[node].sbd_lost;
}

static void test_sbd_disks(void)
{
    struct cau_view view;
    begin_whole(3, &view);
    report_sbd("reads 0 of 1 SBD disks", rig.now);
    CU_ASSERT_TRUE(is_sbd_lost(2));
    report_sbd("", rig.now);
    CU_ASSERT_FALSE(is_sbd_lost(2));

    rig.now += 1000;
    real_view_observed(rig.view, rig.now);
    report_sbd("", rig.now - 1);
    CU_ASSERT_TRUE(is_sbd_lost(2));
    CU_ASSERT_FALSE(is_sbd_lost(1)); /* late too, but it has no disks */
    report_sbd("", rig.now);
    CU_ASSERT_FALSE(is_sbd_lost(2));

    real_view_down(rig.view, 2);
    real_view_observed(rig.view, ++rig.now);
    CU_ASSERT_TRUE(is_sbd_lost(2));
    end();
}

static void test_late_replication_report(void)
{
    struct cau_view view;
    begin_whole(3, &view);
    const struct guard_rules *rules = real_view_rules(rig.view);
    const struct wire_look report = {.node = {.replication = "in sync"}};
    real_view_look(rig.view, 2, &report, rig.now, rig.now);
    real_view_mark_late(rig.view, rig.now);
    CU_ASSERT_PTR_NOT_NULL(rules->replication(rules->ctx, rig.names.nodes[2]));
    real_view_mark_late(rig.view, ++rig.now);
    CU_ASSERT_PTR_NULL(rules->replication(rules->ctx, rig.names.nodes[2]));
    real_view_look(rig.view, 2, &report, rig.now, rig.now);
    CU_ASSERT_PTR_NOT_NULL(rules->replication(rules->ctx, rig.names.nodes[2]));
    end();
}

static const struct unit_test tests[] = {
    {"the first view is whole", test_the_first_view_is_whole},
    {"what nobody observed is told again", test_what_nobody_observed_is_told_again},
    {"only what changed is told", test_only_what_changed_is_told},
    {"marks and roles", test_marks_and_roles},
    {"a broken session", test_a_broken_session},
    {"nobody answers", test_nobody_answers},
    {"complete at the beginning", test_complete},
    {"start-up units", test_startup},
    {"its own storage", test_own_storage},
    {"its own membership", test_own_membership},
    {"when votes changed", test_when_votes_changed},
    {"lock marks", test_lock_marks},
    {"fresh", test_fresh},
    {"SBD disks", test_sbd_disks},
    {"a late replication report", test_late_replication_report},
};

int main(void)
{
    return UNIT_MAIN("looks joined into views", tests);
}
