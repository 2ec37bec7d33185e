/* Which copies are outdated, and which bans they need [SPEC 9.24, 9.25]. */
#include "core/services/copies.h"
#include "tests/lib/unit.h"

enum {
    REPLICA = CAU_INSTANCE_RUNNING,
    LAGGING = REPLICA | CAU_INSTANCE_BEHIND,
    PRIMARY = REPLICA | CAU_INSTANCE_PROMOTED,
};

#define COPY(...) ((struct cau_copy){__VA_ARGS__})
#define UP(...)   COPY(.online = true, .in_service = true, .instance = __VA_ARGS__)
#define OUT(...)                                                                                   \
    COPY(.online = true, .suspended = true, .drained = true, .noted = true, .note = __VA_ARGS__)
#define DRAINED OUT(CAU_COPY_LEFT_BEHIND)
#define DOWN    COPY(.online = false)

static struct cau_service service;
static cau_msec now = 1000;
static bool omits_loss;
static struct cau_copy_record records[2]; /* the tests are about the first */

static void start_coordinator(void)
{
    service = (struct cau_service){
        .serves = true, .promotable = true, .needs_primary = true, .configured = 2};
    records[0] = records[1] = (struct cau_copy_record){0};
    omits_loss = false;
}

/* Returns the ban that the first copy needs after this view. */
static uint8_t see(struct cau_copy own, struct cau_copy peer)
{
    service.now.running = (own.instance != 0) + (uint32_t)(peer.instance != 0);
    service.now.promoted = (own.instance == PRIMARY) + (uint32_t)(peer.instance == PRIMARY);
    cau_copies_update(records, (struct cau_copy[]){own, peer}, 2, &service, omits_loss, now);
    return records[0].ban;
}

static void drain_replica(void)
{
    start_coordinator();
    see(UP(REPLICA), UP(PRIMARY));
    CU_ASSERT_EQUAL(see(DRAINED, UP(PRIMARY)), CAU_BAN_NONE);
}

static void ban_lasts_until_a_primary_stays(void)
{
    drain_replica();
    CU_ASSERT_EQUAL(see(DRAINED, COPY(.instance = PRIMARY)), CAU_BAN_INSTANCE);
    const struct cau_copy banned = UP(0, .ban = CAU_BAN_INSTANCE);
    CU_ASSERT_EQUAL(see(banned, UP(REPLICA)), CAU_BAN_INSTANCE);
    CU_ASSERT_EQUAL(see(banned, UP(PRIMARY, .will_be_demoted = true)), CAU_BAN_INSTANCE);
    CU_ASSERT_EQUAL(see(banned, UP(PRIMARY, .strands_follower = true)), CAU_BAN_PROMOTION);
    CU_ASSERT_EQUAL(see(banned, UP(PRIMARY)), CAU_BAN_NONE);
    CU_ASSERT_TRUE(records[0].needs_hold);
}

static void absent_copy_gets_a_hold_for_its_ban(void)
{
    drain_replica();
    CU_ASSERT_EQUAL(see(COPY(.ban = CAU_BAN_INSTANCE), UP(PRIMARY)), CAU_BAN_NONE);
    CU_ASSERT_TRUE(records[0].needs_hold);
}

static void old_score_lifts_no_ban(void)
{
    drain_replica();
    service.score_proves_sync = true;
    service.monitor_ms = 30000;
    const struct cau_copy own = UP(REPLICA, .ban = CAU_BAN_PROMOTION),
                          peer = UP(PRIMARY, .strands_follower = true);
    CU_ASSERT_EQUAL(see(own, peer), CAU_BAN_PROMOTION);
    now += 29999;
    CU_ASSERT_EQUAL(see(own, peer), CAU_BAN_PROMOTION);
    now++;
    CU_ASSERT_EQUAL(see(own, peer), CAU_BAN_NONE);
}

static void ban_outlasts_a_start_that_was_under_way(void)
{
    const struct cau_copy leaving = UP(PRIMARY, .will_be_demoted = true);
    for (int views_until_written = 0; views_until_written < 3; views_until_written++) {
        start_coordinator();
        see(UP(REPLICA), UP(PRIMARY));
        CU_ASSERT_EQUAL(see(UP(0), leaving), CAU_BAN_INSTANCE);
        for (int i = 0; i < views_until_written; i++) {
            CU_ASSERT_EQUAL(see(UP(REPLICA), leaving), CAU_BAN_INSTANCE);
        }
        CU_ASSERT_EQUAL(see(UP(REPLICA, .ban = CAU_BAN_INSTANCE), leaving), CAU_BAN_INSTANCE);
        CU_ASSERT_EQUAL(see(UP(REPLICA, .ban = CAU_BAN_INSTANCE), UP(PRIMARY)), CAU_BAN_NONE);
        CU_ASSERT_TRUE(records[0].needs_hold);
        see(UP(REPLICA, .has_hold = true), UP(PRIMARY));
        CU_ASSERT_EQUAL(records[0].state, CAU_COPY_CURRENT);
    }
}

static void exceptions_have_no_ban(void)
{
    drain_replica();
    CU_ASSERT_EQUAL(see(OUT(CAU_COPY_LEFT_BEHIND, .ban = CAU_BAN_WAIVED), DOWN), CAU_BAN_WAIVED);
    service.waits_for_copies = true;
    CU_ASSERT_EQUAL(see(DRAINED, COPY(.instance = PRIMARY)), CAU_BAN_INSTANCE); /* not fenced yet */
    CU_ASSERT_EQUAL(see(UP(0, .ban = CAU_BAN_INSTANCE), DOWN), CAU_BAN_NONE);
    CU_ASSERT_TRUE(records[0].awaits_primary);
    drain_replica();
    service.stateless = true;
    CU_ASSERT_EQUAL(see(DRAINED, DOWN), CAU_BAN_NONE);
    CU_ASSERT_FALSE(records[0].awaits_primary);
}

static void drained_primary_is_current_while_watched(void)
{
    start_coordinator();
    see(UP(PRIMARY), UP(REPLICA));
    CU_ASSERT_EQUAL(see(DRAINED, DOWN), CAU_BAN_NONE);
    cau_copy_lose_sight(&records[0], false);
    CU_ASSERT_EQUAL(see(DRAINED, DOWN), CAU_BAN_INSTANCE);

    start_coordinator();
    see(UP(PRIMARY), UP(REPLICA));
    CU_ASSERT_EQUAL(see(DRAINED, COPY(.instance = PRIMARY)), CAU_BAN_INSTANCE);

    start_coordinator(); /* it is promoted just before its standby takes effect */
    see(UP(REPLICA), UP(PRIMARY));
    see(OUT(CAU_COPY_LEFT_BEHIND, .instance = PRIMARY), DOWN);
    CU_ASSERT_EQUAL(see(DRAINED, DOWN), CAU_BAN_NONE);

    start_coordinator(); /* its standby has ended while the promotion was under way */
    see(UP(PRIMARY), UP(REPLICA));
    see(DRAINED, UP(REPLICA));
    CU_ASSERT_EQUAL(see(UP(0), COPY(.instance = PRIMARY)), CAU_BAN_INSTANCE);
}

static void successor_uses_the_note(void)
{
    start_coordinator();
    CU_ASSERT_EQUAL(see(OUT(CAU_COPY_ALONE), DOWN), CAU_BAN_NONE);
    see(OUT(CAU_COPY_ABSENT), UP(PRIMARY));
    CU_ASSERT_FALSE(records[0].is_held);
    CU_ASSERT_EQUAL(see(DRAINED, DOWN), CAU_BAN_INSTANCE);
}

static void absent_copy_is_banned_if_the_run_is_involved(void)
{
    start_coordinator();
    see(UP(REPLICA), UP(PRIMARY));
    see(DOWN, UP(PRIMARY));
    CU_ASSERT_EQUAL(see(DOWN, DOWN), CAU_BAN_INSTANCE);

    const struct cau_copy absent = COPY(.note = CAU_COPY_LEFT_BEHIND);
    start_coordinator();
    see(absent, UP(PRIMARY)); /* it was down before the run */
    CU_ASSERT_EQUAL(see(absent, DOWN), CAU_BAN_NONE);
    CU_ASSERT_EQUAL(see(absent, DRAINED), CAU_BAN_INSTANCE);
}

static void promotion_counts_until_measured(void)
{
    drain_replica();
    see(UP(LAGGING), UP(PRIMARY));
    see(UP(REPLICA), DOWN); /* nothing is measured without a primary */
    see(UP(PRIMARY), DOWN);
    CU_ASSERT_TRUE(records[0].promoted_outdated);

    drain_replica();
    see(UP(REPLICA), UP(PRIMARY));
    see(UP(LAGGING), UP(PRIMARY)); /* the primary is stopping */
    see(UP(PRIMARY), DOWN);
    CU_ASSERT_FALSE(records[0].promoted_outdated);

    drain_replica();
    see(UP(PRIMARY), UP(PRIMARY));
    CU_ASSERT_FALSE(records[0].promoted_outdated);

    start_coordinator();
    see(UP(PRIMARY, .has_hold = true, .unconfirmed = true), DOWN);
    CU_ASSERT_TRUE(records[0].promoted_outdated);

    start_coordinator();
    see(UP(PRIMARY, .has_hold = true), DOWN);
    CU_ASSERT_FALSE(records[0].promoted_outdated);

    start_coordinator();
    see(UP(PRIMARY, .has_hold = true, .unconfirmed = true, .ban = CAU_BAN_WAIVED), DOWN);
    CU_ASSERT_FALSE(records[0].promoted_outdated);

    start_coordinator();
    see(UP(REPLICA), UP(REPLICA)); /* without a primary, this is no proof */
    see(UP(LAGGING), UP(PRIMARY));
    see(UP(PRIMARY), DOWN);
    CU_ASSERT_TRUE(records[0].promoted_outdated);
}

static void hold_records_whether_the_copy_has_caught_up(void)
{
    start_coordinator();
    see(UP(LAGGING, .has_hold = true, .unconfirmed = true), UP(PRIMARY));
    CU_ASSERT_FALSE(records[0].is_confirmed);
    see(UP(REPLICA, .has_hold = true, .unconfirmed = true), UP(PRIMARY));
    CU_ASSERT_TRUE(records[0].is_confirmed);
}

static void primary_that_has_left_unseen_may_have_been_replaced(void)
{
    const struct cau_copy awaited = COPY(.has_hold = true, .unconfirmed = true);
    start_coordinator();
    see(awaited, UP(PRIMARY, .left_while_held = true));
    CU_ASSERT_TRUE(records[1].promoted_outdated);
    CU_ASSERT_TRUE(records[0].is_confirmed); /* the next run does not stop for it again */

    start_coordinator();
    see(awaited, COPY(.instance = PRIMARY, .left_while_held = true)); /* not fenced yet */
    CU_ASSERT_FALSE(records[1].promoted_outdated || records[0].is_confirmed);
    see(awaited, UP(REPLICA, .left_while_held = true));
    see(awaited, UP(PRIMARY, .left_while_held = true)); /* this return was seen */
    CU_ASSERT_FALSE(records[1].promoted_outdated);
    CU_ASSERT_TRUE(records[0].lacks_hold);
}

static void outdated_copy_is_banned_after_a_loss_of_quorum(void)
{
    start_coordinator();
    see(UP(LAGGING), UP(PRIMARY));
    cau_copy_lose_sight(&records[0], true);
    cau_copy_lose_sight(&records[1], true);
    CU_ASSERT_EQUAL(see(UP(0), UP(0)), CAU_BAN_INSTANCE);
    CU_ASSERT_EQUAL(records[1].ban, CAU_BAN_NONE);

    start_coordinator(); /* no-quorum-policy=demote has left it running */
    see(UP(LAGGING), UP(PRIMARY));
    cau_copy_lose_sight(&records[0], true);
    CU_ASSERT_EQUAL(see(UP(REPLICA), UP(0)), CAU_BAN_INSTANCE);
    CU_ASSERT_EQUAL(see(UP(0, .ban = CAU_BAN_INSTANCE), UP(0)), CAU_BAN_INSTANCE);

    start_coordinator(); /* after a new start, this agent compares all copies */
    service.waits_for_copies = true;
    see(UP(LAGGING), UP(PRIMARY));
    cau_copy_lose_sight(&records[0], true);
    CU_ASSERT_EQUAL(see(UP(REPLICA), UP(0)), CAU_BAN_INSTANCE);
    CU_ASSERT_EQUAL(see(UP(0, .ban = CAU_BAN_INSTANCE), UP(0)), CAU_BAN_NONE);
    CU_ASSERT_EQUAL(see(UP(REPLICA), UP(REPLICA)), CAU_BAN_NONE);

    start_coordinator();
    see(UP(LAGGING), UP(PRIMARY));
    cau_copy_lose_sight(&records[0], true);
    CU_ASSERT_EQUAL(see(UP(LAGGING), UP(PRIMARY)), CAU_BAN_NONE);
    CU_ASSERT_EQUAL(see(UP(REPLICA), DOWN), CAU_BAN_NONE);

    start_coordinator(); /* it may have caught up while only the coordinator was cut off */
    see(UP(LAGGING), UP(PRIMARY));
    cau_copy_lose_sight(&records[0], false);
    CU_ASSERT_EQUAL(see(UP(REPLICA), DOWN), CAU_BAN_NONE);
}

static void failed_copy_gets_a_hold_beside_a_returned_primary(void)
{
    start_coordinator();
    see(UP(PRIMARY), UP(REPLICA));
    see(UP(0), DRAINED);
    see(UP(0), UP(PRIMARY));
    CU_ASSERT_TRUE(records[0].lacks_hold);
    see(UP(LAGGING, .has_hold = true), UP(PRIMARY));
    CU_ASSERT_FALSE(records[0].lacks_hold || records[0].hold_is_stale);
    see(UP(REPLICA, .has_hold = true), UP(PRIMARY));
    CU_ASSERT_TRUE(records[0].hold_is_stale);
}

static void copy_that_stops_during_the_run_gets_a_hold(void)
{
    const struct cau_copy absent = COPY(.note = CAU_COPY_LEFT_BEHIND);
    start_coordinator();
    see(absent, UP(PRIMARY)); /* it was down before the run */
    CU_ASSERT_FALSE(records[0].lacks_hold);

    start_coordinator();
    see(UP(REPLICA), UP(PRIMARY));
    cau_copy_lose_sight(&records[0], false);
    see(absent, UP(PRIMARY));
    CU_ASSERT_TRUE(records[0].lacks_hold);
    see(COPY(.has_hold = true, .unconfirmed = true), UP(PRIMARY));
    CU_ASSERT_TRUE(records[0].is_confirmed);
    CU_ASSERT_EQUAL(see(COPY(.has_hold = true), DOWN), CAU_BAN_INSTANCE);

    start_coordinator(); /* the whole service restarts, which begins with the demotion */
    see(UP(REPLICA), UP(PRIMARY, .will_be_demoted = true));
    CU_ASSERT_EQUAL(see(UP(0), UP(0)), CAU_BAN_NONE);

    start_coordinator(); /* the replica crashes before that demotion */
    see(UP(REPLICA), UP(PRIMARY));
    CU_ASSERT_EQUAL(see(UP(0), UP(PRIMARY, .will_be_demoted = true)), CAU_BAN_INSTANCE);
    CU_ASSERT_EQUAL(see(UP(0), UP(0)), CAU_BAN_INSTANCE);

    start_coordinator(); /* it has become a spare node */
    see(UP(REPLICA), UP(PRIMARY));
    service.now.running = 2;
    cau_copies_update(records, (struct cau_copy[]){UP(0), UP(PRIMARY)}, 2, &service, omits_loss,
                      now);
    see(absent, UP(PRIMARY));
    CU_ASSERT_FALSE(records[0].lacks_hold);

    start_coordinator(); /* it has become one after it got its hold */
    see(UP(REPLICA), UP(PRIMARY));
    see(UP(0), UP(PRIMARY));
    see(UP(0, .has_hold = true), UP(PRIMARY));
    CU_ASSERT_FALSE(records[0].hold_is_stale);
    service.now.running = 2;
    cau_copies_update(records, (struct cau_copy[]){UP(0, .has_hold = true), UP(PRIMARY)}, 2,
                      &service, omits_loss, now);
    CU_ASSERT_TRUE(records[0].hold_is_stale);
}

static void failed_primary_may_have_taken_writes(void)
{
    const struct cau_copy failed = UP(0, .failed_as_primary = true);
    start_coordinator();
    see(UP(PRIMARY), UP(REPLICA));
    CU_ASSERT_EQUAL(see(DRAINED, failed), CAU_BAN_INSTANCE);
    CU_ASSERT_EQUAL(see(DRAINED, UP(0)), CAU_BAN_INSTANCE);
    CU_ASSERT_EQUAL(records[1].ban, CAU_BAN_NONE);

    start_coordinator(); /* it does not outdate itself */
    see(UP(PRIMARY), UP(REPLICA));
    CU_ASSERT_EQUAL(see(OUT(CAU_COPY_LEFT_BEHIND, .failed_as_primary = true), UP(REPLICA)),
                    CAU_BAN_NONE);

    drain_replica();
    see(failed, DOWN);
    CU_ASSERT_TRUE(records[0].promoted_outdated);
}

static void hold_stays_until_its_loss_is_stored(void)
{
    const struct cau_copy promoted = UP(PRIMARY, .has_hold = true, .unconfirmed = true);
    drain_replica();
    omits_loss = true;
    see(promoted, DOWN);
    CU_ASSERT(records[0].promoted_outdated && records[0].keeps_hold && !records[0].is_confirmed);
    omits_loss = false;
    see(promoted, DOWN);
    CU_ASSERT(!records[0].keeps_hold && records[0].is_confirmed);
}

static void replica_is_outdated_from_its_drain(void)
{
    start_coordinator();
    see(UP(REPLICA), UP(PRIMARY));
    CU_ASSERT_EQUAL(see(DRAINED, DOWN), CAU_BAN_INSTANCE);
}

static void intended_lack_of_a_primary_is_no_obstacle(void)
{
    drain_replica();
    service.stopped = true;
    CU_ASSERT_EQUAL(see(DRAINED, UP(0)), CAU_BAN_INSTANCE);
    CU_ASSERT_FALSE(records[0].awaits_primary);

    start_coordinator();
    see(UP(REPLICA), UP(REPLICA));
    CU_ASSERT_EQUAL(cau_copy_note_of(&records[0], &service, REPLICA), CAU_COPY_ALONE);
}

static const struct unit_test tests[] = {
    {"a ban lasts until a primary stays", ban_lasts_until_a_primary_stays},
    {"an absent copy gets a hold for its ban", absent_copy_gets_a_hold_for_its_ban},
    {"an old score lifts no ban", old_score_lifts_no_ban},
    {"a ban outlasts a start that was under way", ban_outlasts_a_start_that_was_under_way},
    {"exceptions have no ban", exceptions_have_no_ban},
    {"a drained primary is current while it is watched", drained_primary_is_current_while_watched},
    {"a successor uses the note", successor_uses_the_note},
    {"an absent copy is banned if the run is involved",
     absent_copy_is_banned_if_the_run_is_involved},
    {"a promotion counts until the copy is measured", promotion_counts_until_measured},
    {"a hold records whether the copy has caught up", hold_records_whether_the_copy_has_caught_up},
    {"a primary that has left unseen may have been replaced",
     primary_that_has_left_unseen_may_have_been_replaced},
    {"an outdated copy is banned after a loss of quorum",
     outdated_copy_is_banned_after_a_loss_of_quorum},
    {"a failed copy gets a hold beside a returned primary",
     failed_copy_gets_a_hold_beside_a_returned_primary},
    {"a copy that stops during the run gets a hold", copy_that_stops_during_the_run_gets_a_hold},
    {"a failed primary may have taken writes", failed_primary_may_have_taken_writes},
    {"a hold stays until its loss is stored", hold_stays_until_its_loss_is_stored},
    {"a replica is outdated from its drain", replica_is_outdated_from_its_drain},
    {"an intended lack of a primary is no obstacle", intended_lack_of_a_primary_is_no_obstacle},
};

int main(void)
{
    return UNIT_MAIN("core: outdated copies", tests);
}
