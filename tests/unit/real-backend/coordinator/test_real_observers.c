/* Looks joined into views: who observes. */
#include "tests/unit/real-backend/coordinator/view_rig.h"

static bool watch_exactly(uint32_t a, uint32_t b)
{
    bool fine = true;
    for (uint32_t i = 0; i < rig.cluster.node_count; i++) {
        fine = fine && real_view_watches(rig.view, i) == (i == a || i == b);
    }
    return fine;
}

static void choose(void)
{
    real_view_choose(rig.view, rig.now);
}

static void test_observers_stay(void)
{
    struct cau_view view;
    begin_whole(4, &view);
    CU_ASSERT(watch_exactly(0, 1));
    real_view_down(rig.view, 0);
    choose();
    look(2);
    choose();
    CU_ASSERT(watch_exactly(1, 2));
    CU_ASSERT_FATAL(take(&view));
    CU_ASSERT_EQUAL(real_view_speaker(rig.view), 1);
    real_view_up(rig.view, 0);
    look(0);
    choose();
    CU_ASSERT(watch_exactly(1, 2)); /* no need to change again */
    end();
}

/* Who is about to be taken out is replaced, and goes on until the other has told something. */
static void test_observers_are_spared(void)
{
    struct cau_view view;
    begin_whole(3, &view);
    real_view_spare(rig.view, 0, true);
    choose();
    CU_ASSERT(real_view_watches(rig.view, 0) && real_view_watches(rig.view, 2));
    CU_ASSERT(!take(&view) || view.observer_count == 2);
    look(2);
    choose();
    CU_ASSERT(watch_exactly(1, 2));
    CU_ASSERT_FATAL(take(&view));
    CU_ASSERT_EQUAL(view.observer_count, 2);
    CU_ASSERT_EQUAL(view.observers[0].node, 1);
    real_view_spare(rig.view, 0, false);
    choose();
    CU_ASSERT(watch_exactly(1, 2));
    end();
}

/* The speaker tells of a move; the look of the one that replaces it was taken before. */
static void test_a_handover_undoes_nothing(void)
{
    struct cau_view view;
    begin_whole(3, &view);
    real_view_spare(rig.view, 0, true);
    choose();
    rig.now += 200;
    rig.cluster.roles[0].node = 1;
    look(0);
    CU_ASSERT_FATAL(take(&view));
    CU_ASSERT_EQUAL(view.nodes[0].roles, 0);
    rig.now -= 100;
    rig.cluster.roles[0].node = 0;
    look(2);
    choose();
    CU_ASSERT_FALSE(take(&view));
    CU_ASSERT(real_view_behind(rig.view));
    rig.now += 200;
    rig.cluster.roles[0].node = 1;
    look(real_view_speaker(rig.view));
    CU_ASSERT_FATAL(take(&view));
    CU_ASSERT_EQUAL(view.observers[0].node, 2);
    CU_ASSERT_EQUAL(view.node_count, 0);
    end();
}

static void test_observers_of_two_sites(void)
{
    struct cau_view view;
    begin_whole(4, &view);
    CU_ASSERT(watch_exactly(0, 1)); /* nothing was known of sites */
    for (uint32_t i = 0; i < 4; i++) {
        snprintf(rig.cluster.nodes[i].site, 16, i < 2 ? "east" : "west");
    }
    all_look();
    choose();
    look(2);
    choose();
    CU_ASSERT(watch_exactly(0, 2));
    all_look();
    choose();
    CU_ASSERT(watch_exactly(0, 2));
    end();
}

/* Nobody is made to look in vain: sites known beforehand count at once, and so does a node of which
 * it is not known yet whether it answers. */
static void test_observers_are_known_beforehand(void)
{
    static const char *const sites[] = {"east", "east", "west", "west"};
    begin(4);
    real_view_free(rig.view);
    rig.view = real_view_new(&rig.names, sites, KIND_PACEMAKER);
    CU_ASSERT_PTR_NOT_NULL_FATAL(rig.view);
    real_view_up(rig.view, 1);
    choose();
    CU_ASSERT(!real_view_watches(rig.view, 1)); /* nodes 0 and 2 are waited for */
    real_view_up(rig.view, 0);
    real_view_down(rig.view, 2); /* the first try has failed */
    choose();
    CU_ASSERT(real_view_watches(rig.view, 0) && !real_view_watches(rig.view, 1));
    real_view_up(rig.view, 3);
    choose();
    CU_ASSERT(watch_exactly(0, 3));
    end();
}

/* One that never says whether it answers is not waited for long. */
static void test_an_observer_that_never_comes_is_replaced(void)
{
    begin(3);
    real_view_up(rig.view, 1);
    real_view_up(rig.view, 2);
    choose();
    CU_ASSERT(!real_view_watches(rig.view, 2));
    look(1);
    rig.now += 5000;
    choose();
    CU_ASSERT(watch_exactly(1, 2));
    end();
}

/* ... but longer where looks take long: a busy node is no worse than the next one. */
static void test_slow_observers_are_waited_for(void)
{
    struct cau_view view;
    struct wire_look told;
    begin_whole(3, &view);
    CU_ASSERT_EQUAL(real_view_patience(rig.view, 9000), 9000);
    for (uint32_t i = 0; i < 2; i++) {
        fake_look(&rig.cluster, i, true, &told);
        told.age_ms = 10000;
        told.cluster.simulate = i == 0 ? "" : told.cluster.simulate; /* not whole */
        real_view_look(rig.view, i, &told, rig.now, rig.now);
    }
    CU_ASSERT_EQUAL(real_view_patience(rig.view, 9000), 30000);
    rig.now += 29999;
    choose();
    CU_ASSERT(watch_exactly(0, 1));
    rig.now += 1;
    choose();
    CU_ASSERT(real_view_watches(rig.view, 2));
    end();
}

static void test_two_nodes_have_no_choice(void)
{
    struct cau_view view;
    begin_whole(2, &view);
    real_view_spare(rig.view, 0, true);
    choose();
    CU_ASSERT(watch_exactly(0, 1));
    end();
}

static void test_the_quorate_side_speaks(void)
{
    struct cau_view view;
    begin_whole(3, &view);
    rig.cluster.nodes[0].apart = true; /* n1, the speaker, sees itself alone */
    all_look();
    CU_ASSERT_FATAL(take(&view));
    CU_ASSERT_EQUAL_FATAL(view.observer_count, 2);
    CU_ASSERT_EQUAL(view.observers[0].node, 1);
    CU_ASSERT(view.observers[0].quorate && !view.observers[1].quorate);
    CU_ASSERT(view.observers[0].ring != view.observers[1].ring);
    CU_ASSERT_EQUAL(view.votes.total, 2); /* of the speaker's partition alone */
    choose();
    look(2);
    choose();
    CU_ASSERT(watch_exactly(1, 2)); /* a member of the quorate side is better */
    end();
}

/* Members of one partition can disagree: each number is the strictest. */
static void test_the_strictest_votes(void)
{
    struct cau_view view;
    struct wire_look told;
    char text[512];
    begin_whole(2, &view);
    fake_look(&rig.cluster, 1, true, &told);
    snprintf(text, sizeof text,
             "Nodes:  2\nNode ID: 2\nRing ID: 1.9\nQuorate: No\nHighest expected: 5\n"
             "Total votes: 1\nQuorum: 3\nFlags: LastManStanding\n");
    told.cluster.quorum = text;
    real_view_look(rig.view, 1, &told, rig.now, rig.now);
    CU_ASSERT_FATAL(take(&view));
    CU_ASSERT_EQUAL(view.votes.expected, 5);
    CU_ASSERT_EQUAL(view.votes.needed, 3);
    CU_ASSERT_EQUAL(view.votes.total, 0); /* one of them is not quorate */
    CU_ASSERT(view.votes.last_man_standing);
    end();
}

/* Tools that hang: the old snapshot stays for a while, then another member is asked. */
static void test_a_mute_observer_is_replaced(void)
{
    struct cau_view view;
    begin_whole(3, &view);
    cau_msec seen = rig.now;
    rig.cluster.nodes[0].mute = true;
    all_look();
    choose();
    CU_ASSERT(watch_exactly(0, 1));
    CU_ASSERT(real_view_take(rig.view, true, rig.now, &view));
    CU_ASSERT_EQUAL(view.seen_at, seen); /* as old as the older snapshot */
    rig.now += 5000;
    choose();
    look(2);
    choose();
    CU_ASSERT(watch_exactly(1, 2));
    end();
}

/* Its session stays up while Pacemaker and Corosync are stopped there. */
static void test_a_stopped_stack_does_not_observe(void)
{
    struct cau_view view;
    struct wire_look told;
    begin_whole(2, &view);
    real_view_stack_stopped(rig.view, 0, true);
    choose();
    CU_ASSERT_FATAL(take(&view));
    CU_ASSERT(view.observer_count == 1 && view.observers[0].node == 1);
    real_view_stack_stopped(rig.view, 0, false);
    choose();
    all_look();
    CU_ASSERT(take(&view) && view.observer_count == 2);
    fake_look(&rig.cluster, 1, true, &told); /* a successor has only the look to go by */
    told.node.busy = "Install";
    told.cluster = (struct wire_cluster){0};
    real_view_look(rig.view, 1, &told, rig.now, rig.now);
    choose();
    CU_ASSERT_FATAL(take(&view));
    CU_ASSERT(view.observer_count == 1 && view.observers[0].node == 0);
    CU_ASSERT(real_view_complete(rig.view));
    all_look();
    choose();
    CU_ASSERT(watch_exactly(0, 1));
    end();
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"observers stay", test_observers_stay},
        {"observers are spared", test_observers_are_spared},
        {"a handover undoes nothing", test_a_handover_undoes_nothing},
        {"observers of two sites", test_observers_of_two_sites},
        {"observers are known beforehand", test_observers_are_known_beforehand},
        {"an observer that never comes is replaced", test_an_observer_that_never_comes_is_replaced},
        {"slow observers are waited for", test_slow_observers_are_waited_for},
        {"two nodes have no choice", test_two_nodes_have_no_choice},
        {"the quorate side speaks", test_the_quorate_side_speaks},
        {"the strictest votes", test_the_strictest_votes},
        {"a stopped stack does not observe", test_a_stopped_stack_does_not_observe},
        {"a mute observer is replaced", test_a_mute_observer_is_replaced},
    };
    return UNIT_MAIN("observers of views", tests);
}
