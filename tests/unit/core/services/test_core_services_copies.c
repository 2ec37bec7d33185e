/* Which copies are outdated, and which bans they need [SPEC 9.24]. */
#include "core/services/agents.h"
#include "core/services/copies.h"
#include "tests/lib/unit.h"

#include <string.h>

enum {
    REPLICA = CAU_INSTANCE_RUNNING,
    LAGGING = REPLICA | CAU_INSTANCE_BEHIND,
    PRIMARY = REPLICA | CAU_INSTANCE_PROMOTED,
    MONITOR_MS = 10000,
};

#define COPY(...) ((struct cau_copy){__VA_ARGS__})
#define UP(...)   COPY(.online = true, .in_service = true, .is_planned = true, __VA_ARGS__)
#define OUT(...)  COPY(.online = true, .suspended = true, .drained = true, __VA_ARGS__)
#define LEADS     UP(.instance = PRIMARY)
#define FOLLOWS   UP(.instance = REPLICA, .in_sync = CAU_FACT_GOOD)
#define LAGS      UP(.instance = LAGGING, .in_sync = CAU_FACT_BAD)
#define STOPPED   UP(.instance = 0)
#define DRAINED   OUT(.is_dormant = true)
#define UNFENCED  COPY(.instance = PRIMARY)
#define DOWN      COPY(.is_dormant = true)

static struct cau_service service;
static cau_msec now = 1000;
static struct cau_copy list[3]; /* the tests are about the first */
static struct cau_copy_record records[3];
static uint8_t written; /* the first copy's ban in the cluster */

static void start_coordinator(void)
{
    memset(records, 0, sizeof records);
}

static void set_up(struct cau_replication_setup setup)
{
    service = (struct cau_service){.serves = true,
                                   .promotable = true,
                                   .needs_primary = true,
                                   .configured = 3,
                                   .monitor_ms = MONITOR_MS,
                                   .protection = cau_protection_of(&setup)};
    written = CAU_BAN_NONE;
    start_coordinator();
}

static struct cau_copies describe(struct cau_copy own, struct cau_copy peer, struct cau_copy third)
{
    own.ban = written;
    memcpy(list, (struct cau_copy[]){own, peer, third}, sizeof list);
    service.now.running =
        (uint32_t)((own.instance != 0) + (peer.instance != 0) + (third.instance != 0));
    return (struct cau_copies){&service, list, 3};
}

/* Returns the ban that the first copy needs after this view, and writes it. */
static uint8_t see_three(struct cau_copy own, struct cau_copy peer, struct cau_copy third)
{
    const struct cau_copies copies = describe(own, peer, third);
    cau_copies_update(records, &copies, ++now);
    written = records[0].ban;
    return written;
}

static uint8_t see(struct cau_copy own, struct cau_copy peer)
{
    return see_three(own, peer, COPY(.online = true));
}

static bool drain_bans(struct cau_copy own, struct cau_copy peer, uint32_t index)
{
    const struct cau_copies copies = describe(own, peer, COPY(.online = true));
    return cau_drain_bans_copy(&copies, 0, index, false);
}

static void drain_replica(struct cau_replication_setup setup)
{
    set_up(setup);
    see(FOLLOWS, LEADS);
    written = drain_bans(FOLLOWS, LEADS, 0) ? CAU_BAN_PROMOTION : CAU_BAN_NONE;
    see(DRAINED, LEADS);
}

#define AGENT(...) ((struct cau_replication_setup){.agents = __VA_ARGS__})

static void a_drain_bans_replicas(void)
{
    set_up(AGENT("redis"));
    CU_ASSERT_TRUE(drain_bans(FOLLOWS, LEADS, 0));
    CU_ASSERT_FALSE(drain_bans(FOLLOWS, LEADS, 1));
    CU_ASSERT_FALSE(drain_bans(LEADS, FOLLOWS, 0));
    CU_ASSERT_FALSE(drain_bans(FOLLOWS, FOLLOWS, 0)); /* nothing takes writes */
    CU_ASSERT_FALSE(drain_bans(STOPPED, LEADS, 0));   /* the node has no copy */
    CU_ASSERT_TRUE(drain_bans(LEADS, DOWN, 1));       /* it would replace the only good copy */
    CU_ASSERT_FALSE(drain_bans(FOLLOWS, LEADS, 2));
    const struct cau_copies copies = describe(FOLLOWS, LEADS, STOPPED);
    CU_ASSERT_TRUE(cau_drain_bans_copy(&copies, 0, 2, true)); /* it moves to a spare node */
    set_up(AGENT("galera"));
    CU_ASSERT_FALSE(drain_bans(FOLLOWS, LEADS, 0));
    set_up(AGENT("redis", .stateless = true));
    CU_ASSERT_FALSE(drain_bans(FOLLOWS, LEADS, 0));
}

/* Returns whether the first copy is banned by the drain of the primary (1) or the third copy (2).
 */
static bool is_banned_by(uint32_t drained, struct cau_copy own, struct cau_copy third)
{
    const struct cau_copies copies = describe(own, LEADS, third);
    return cau_drain_bans_copy(&copies, drained, 0, true);
}

#define LAGS_WITH(score)    UP(.instance = LAGGING, .in_sync = CAU_FACT_BAD, .rank = (score))
#define FOLLOWS_WITH(score) UP(.instance = REPLICA, .in_sync = CAU_FACT_GOOD, .rank = (score))

static void a_drain_bans_a_lagging_replica_that_could_win(void)
{
    set_up(AGENT("redis"));
    CU_ASSERT_EQUAL(see_three(LAGS_WITH(2), LEADS, FOLLOWS_WITH(1)), CAU_BAN_NONE);
    CU_ASSERT_TRUE(is_banned_by(1, LAGS_WITH(2), FOLLOWS_WITH(1)));
    CU_ASSERT_TRUE(is_banned_by(1, LAGS_WITH(1), FOLLOWS_WITH(1))); /* the other may fail */
    CU_ASSERT_TRUE(is_banned_by(2, LAGS_WITH(1), FOLLOWS_WITH(2)));
    CU_ASSERT_FALSE(is_banned_by(2, LAGS_WITH(0), FOLLOWS_WITH(1)));
    CU_ASSERT_FALSE(is_banned_by(2, LAGS_WITH(1), FOLLOWS_WITH(0)));
    CU_ASSERT_FALSE(is_banned_by(2, LAGS_WITH(1), LAGS_WITH(1)));
    CU_ASSERT_FALSE(is_banned_by(2, FOLLOWS_WITH(1), FOLLOWS_WITH(1)));
    written = CAU_BAN_PROMOTION;
    CU_ASSERT_EQUAL(see_three(LAGS_WITH(2), LEADS, DRAINED), CAU_BAN_PROMOTION);
    written = CAU_BAN_WAIVED;
    CU_ASSERT_FALSE(is_banned_by(2, LAGS_WITH(1), FOLLOWS_WITH(2)));
    set_up(AGENT("Patroni"));
    CU_ASSERT_FALSE(is_banned_by(2, LAGS_WITH(1), FOLLOWS_WITH(2)));
    set_up(AGENT("mariadb"));
    CU_ASSERT_TRUE(is_banned_by(2, LAGS_WITH(0), FOLLOWS_WITH(0)));
    CU_ASSERT_FALSE(is_banned_by(2, UP(.instance = LAGGING, .is_replica_only = true), FOLLOWS));
}

/* Returns the first copy's ban after the view has lasted that long. */
static uint8_t see_for(cau_msec duration, struct cau_copy own, struct cau_copy peer,
                       struct cau_copy third)
{
    see_three(own, peer, third);
    now += duration;
    return see_three(own, peer, third);
}

static void a_lasting_lag_beside_a_ban_is_banned(void)
{
    const struct cau_copy banned = OUT(.is_dormant = true, .ban = CAU_BAN_PROMOTION);
    const struct cau_copy silent = UP(.instance = LAGGING | CAU_INSTANCE_UNANSWERED, .rank = 1);
    const cau_msec minute = 60000, longer = minute + MONITOR_MS;
    struct cau_node_facts facts = {};
    set_up(AGENT("redis"));
    see_three(FOLLOWS_WITH(1), LEADS, FOLLOWS_WITH(1));
    CU_ASSERT_EQUAL(see_for(longer, LAGS_WITH(2), LEADS, FOLLOWS_WITH(1)), CAU_BAN_NONE);
    CU_ASSERT_EQUAL(see_for(longer, LAGS_WITH(1), UNFENCED, banned), CAU_BAN_NONE);
    for (int spike = 0; spike < 3; spike++) { /* or a primary that has crashed unnoticed */
        see_three(FOLLOWS_WITH(1), LEADS, banned);
        CU_ASSERT_EQUAL(see_for(minute, LAGS_WITH(1), LEADS, banned), CAU_BAN_NONE);
    }
    cau_facts_add_copy(&facts, 1, &records[0]);
    CU_ASSERT_TRUE(facts.ban_review_at > now);
    now = facts.ban_review_at;
    CU_ASSERT_EQUAL(see_three(LAGS_WITH(1), LEADS, banned), CAU_BAN_PROMOTION);
    CU_ASSERT_EQUAL(see_three(LAGS_WITH(1), UNFENCED, banned), CAU_BAN_PROMOTION);
    written = CAU_BAN_NONE; /* by its node */
    CU_ASSERT_EQUAL(see_three(FOLLOWS_WITH(1), LEADS, banned), CAU_BAN_NONE);
    CU_ASSERT_EQUAL(see_for(longer, silent, LEADS, banned), CAU_BAN_PROMOTION);
    set_up(AGENT("drbd"));
    see_three(FOLLOWS_WITH(1), LEADS, banned);
    CU_ASSERT_EQUAL(see_for(longer, LAGS_WITH(1), LEADS, banned), CAU_BAN_NONE);
    set_up(AGENT("Patroni"));
    see_three(FOLLOWS_WITH(1), LEADS, banned);
    CU_ASSERT_EQUAL(see_for(longer, LAGS_WITH(1), LEADS, banned), CAU_BAN_NONE);
}

static void a_copy_that_was_stopped_before_the_run_cannot_take_over(void)
{
    const struct cau_copy leaving = OUT(.instance = PRIMARY);
    set_up(AGENT("redis"));
    CU_ASSERT_EQUAL(see_three(DOWN, LEADS, FOLLOWS), CAU_BAN_NONE);
    CU_ASSERT_EQUAL(see_three(DOWN, leaving, FOLLOWS), CAU_BAN_NONE);
    CU_ASSERT_EQUAL(see_three(STOPPED, leaving, FOLLOWS), CAU_BAN_PROMOTION);
    set_up(AGENT("redis"));
    see_three(DOWN, LEADS, FOLLOWS);
    CU_ASSERT_EQUAL(see_three(STOPPED, LEADS, FOLLOWS), CAU_BAN_NONE);
    set_up(AGENT("redis")); /* it may have the newest data */
    see_three(DOWN, STOPPED, STOPPED);
    CU_ASSERT_EQUAL(see_three(STOPPED, STOPPED, STOPPED), CAU_BAN_NONE);
}

static void a_copy_that_has_missed_nothing_needs_no_fresh_score(void)
{
    set_up(AGENT("mysql"));
    see(FOLLOWS, LEADS);
    see(STOPPED, STOPPED);
    see(FOLLOWS, FOLLOWS);
    CU_ASSERT_EQUAL(see(FOLLOWS, LEADS), CAU_BAN_NONE);
}

static void only_its_node_lifts_a_ban(void)
{
    drain_replica(AGENT("redis"));
    CU_ASSERT_EQUAL(see(LAGS, LEADS), CAU_BAN_PROMOTION);
    CU_ASSERT_EQUAL(records[0].wait, CAU_BAN_WAIT_CATCH_UP);
    now += 100 * MONITOR_MS;
    CU_ASSERT_EQUAL(see(FOLLOWS, LEADS), CAU_BAN_PROMOTION);
    CU_ASSERT_FALSE(records[0].ban_is_due);
    CU_ASSERT_EQUAL(see(FOLLOWS, DOWN), CAU_BAN_PROMOTION);
    CU_ASSERT_EQUAL(records[0].wait, CAU_BAN_WAIT_PRIMARY);
    start_coordinator();
    CU_ASSERT_EQUAL(see(FOLLOWS, LEADS), CAU_BAN_PROMOTION);
    written = CAU_BAN_NONE; /* the primary fails before the coordinator has a measurement */
    CU_ASSERT_EQUAL(see(LAGS, UNFENCED), CAU_BAN_NONE);
}

static cau_msec delay_of(const char *agent, struct cau_copy copy)
{
    set_up(AGENT(agent));
    copy.ban = CAU_BAN_PROMOTION;
    return cau_copy_sync_delay(&service, &copy);
}

static void a_node_lifts_a_ban_by_evidence(void)
{
    const struct cau_copy unmeasured = UP(.instance = REPLICA);
    CU_ASSERT_EQUAL(delay_of("redis", FOLLOWS), 0);
    CU_ASSERT_EQUAL(delay_of("redis", LAGS), CAU_NEVER);
    CU_ASSERT_EQUAL(delay_of("redis", STOPPED), CAU_NEVER);
    CU_ASSERT_EQUAL(delay_of("redis", OUT(.instance = REPLICA, .in_sync = CAU_FACT_GOOD)),
                    CAU_NEVER);
    CU_ASSERT_EQUAL(delay_of("SAPHana", unmeasured), MONITOR_MS);
    CU_ASSERT_EQUAL(delay_of("db2", unmeasured), 0); /* it has no score from before its stop */
    CU_ASSERT_EQUAL(delay_of("mysql", FOLLOWS), MONITOR_MS); /* its first score is too high */
    CU_ASSERT_EQUAL(delay_of("drbd", UP(.instance = REPLICA, .in_sync = CAU_FACT_BAD)), CAU_NEVER);
}

static bool hands_over_to(const char *agent, struct cau_copy successor, struct cau_copy third)
{
    set_up(AGENT(agent));
    const struct cau_copies copies = describe(LEADS, successor, third);
    return cau_drain_hands_over_to(&copies, 0, 1);
}

/* SPEC 9.27 */
static void each_possible_successor_gets_the_last_writes(void)
{
    CU_ASSERT_TRUE(hands_over_to("redis", FOLLOWS, FOLLOWS));
    CU_ASSERT_TRUE(hands_over_to("mariadb", FOLLOWS, STOPPED));
    CU_ASSERT_TRUE(hands_over_to("redis", LAGS_WITH(1), STOPPED));          /* in a forced drain */
    CU_ASSERT_FALSE(hands_over_to("redis", LAGS_WITH(1), FOLLOWS_WITH(1))); /* it gets a ban */
    CU_ASSERT_FALSE(
        hands_over_to("redis", UP(.instance = REPLICA, .is_replica_only = true), FOLLOWS));
    CU_ASSERT_FALSE(hands_over_to("redis", LAGS_WITH(0), FOLLOWS_WITH(1))); /* it has no score */
    CU_ASSERT_FALSE(hands_over_to("redis", DRAINED, FOLLOWS));
    CU_ASSERT_FALSE(hands_over_to("pgsqlms", FOLLOWS, FOLLOWS)); /* its shutdown does that */
}

static void a_former_primary_is_banned_for_its_successor(void)
{
    set_up(AGENT("redis"));
    see(LEADS, FOLLOWS);
    CU_ASSERT_EQUAL(see(DRAINED, FOLLOWS), CAU_BAN_NONE);
    cau_copy_lose_sight(&records[0], now);
    CU_ASSERT_EQUAL(see(DRAINED, FOLLOWS), CAU_BAN_NONE);
    CU_ASSERT_EQUAL(see(DRAINED, COPY(.failed_as_primary = true)), CAU_BAN_PROMOTION);

    set_up(AGENT("redis")); /* a successor may have come and gone */
    see(LEADS, FOLLOWS);
    see(DRAINED, FOLLOWS);
    cau_copy_lose_sight(&records[0], now);
    now += 60000;
    CU_ASSERT_EQUAL(see(DRAINED, DOWN), CAU_BAN_PROMOTION);

    set_up(AGENT("redis")); /* but not if all others were banned */
    service.configured = 2;
    CU_ASSERT_EQUAL(see(DRAINED, COPY(.is_dormant = true, .ban = CAU_BAN_PROMOTION)), CAU_BAN_NONE);
    CU_ASSERT_EQUAL(see(DRAINED, DOWN), CAU_BAN_PROMOTION);

    set_up(AGENT("redis")); /* an administrator may have stopped the successor */
    CU_ASSERT_EQUAL(see(DRAINED, STOPPED), CAU_BAN_PROMOTION);

    set_up(AGENT("redis")); /* it has returned before the promotion */
    see(LEADS, FOLLOWS);
    see(DRAINED, FOLLOWS);
    see(UP(.instance = REPLICA), FOLLOWS);
    CU_ASSERT_EQUAL(see(LAGS, LEADS), CAU_BAN_PROMOTION);
}

static enum cau_hold hold_of(struct cau_copy own, struct cau_copy peer)
{
    const struct cau_copies copies = describe(own, peer, COPY(.online = true));
    return cau_drain_holds_copy(&copies, 0);
}

static void a_copy_that_was_held_back_is_banned_once_it_may_start(void)
{
    const struct cau_copy excluded = COPY(.online = true, .in_service = true, .is_excluded = true);
    set_up(AGENT("redis"));
    CU_ASSERT_EQUAL(hold_of(excluded, LEADS), CAU_HOLD_BESIDE_PRIMARY);
    CU_ASSERT_EQUAL(hold_of(DOWN, LEADS), CAU_HOLD_BESIDE_PRIMARY);
    CU_ASSERT_EQUAL(hold_of(STOPPED, LEADS), CAU_HOLD_BESIDE_PRIMARY); /* it is about to start */
    CU_ASSERT_EQUAL(hold_of(FOLLOWS, LEADS), CAU_HOLD_NONE);
    CU_ASSERT_EQUAL(hold_of(DOWN, DOWN), CAU_HOLD_WITHOUT_PRIMARY);
    CU_ASSERT_EQUAL(hold_of(COPY(.online = true, .in_service = true), LEADS), CAU_HOLD_NONE);

    CU_ASSERT_EQUAL(see(OUT(.hold = CAU_HOLD_BESIDE_PRIMARY, .is_excluded = true), LEADS),
                    CAU_BAN_NONE);
    start_coordinator();
    CU_ASSERT_EQUAL(see(OUT(.hold = CAU_HOLD_BESIDE_PRIMARY), DOWN), CAU_BAN_PROMOTION);

    set_up(AGENT("redis"));
    CU_ASSERT_EQUAL(see(OUT(.hold = CAU_HOLD_WITHOUT_PRIMARY), DOWN), CAU_BAN_NONE);
    CU_ASSERT_EQUAL(see(OUT(.hold = CAU_HOLD_WITHOUT_PRIMARY), LEADS), CAU_BAN_PROMOTION);
}

static void a_copy_that_stops_by_itself_is_banned(void)
{
    set_up(AGENT("redis"));
    CU_ASSERT_EQUAL(see(DOWN, LEADS), CAU_BAN_NONE); /* that was before the run */
    CU_ASSERT_EQUAL(see(LAGS, LEADS), CAU_BAN_NONE);
    CU_ASSERT_EQUAL(see(DOWN, DOWN), CAU_BAN_PROMOTION); /* it was behind */
    set_up(AGENT("redis"));
    see(FOLLOWS, LEADS);
    CU_ASSERT_EQUAL(see(DOWN, DOWN), CAU_BAN_NONE);
    CU_ASSERT_EQUAL(see(DOWN, UNFENCED), CAU_BAN_PROMOTION); /* promoted after it had stopped */
    set_up(AGENT("redis"));
    see(FOLLOWS, LEADS);
    CU_ASSERT_EQUAL(see(DOWN, UNFENCED), CAU_BAN_NONE);
    CU_ASSERT_EQUAL(see(DOWN, LEADS), CAU_BAN_PROMOTION);
    service.configured = 2; /* its instance has moved to a spare node */
    CU_ASSERT_EQUAL(see_three(COPY(.online = true, .in_service = true), LEADS, FOLLOWS),
                    CAU_BAN_NONE);
}

static void some_copies_must_stay_stopped(void)
{
    drain_replica(AGENT("redis"));
    CU_ASSERT_EQUAL(see(DRAINED, DOWN), CAU_BAN_PROMOTION);

    drain_replica(AGENT("redis", .in_bundle = true)); /* a ban would have no effect */
    CU_ASSERT_EQUAL(see(DRAINED, LEADS), CAU_BAN_NONE);

    drain_replica(AGENT("mysql"));
    CU_ASSERT_EQUAL(see(DRAINED, LEADS), CAU_BAN_PROMOTION);
    CU_ASSERT_EQUAL(see(DRAINED, DOWN), CAU_BAN_INSTANCE);

    drain_replica(AGENT("mariadb"));
    CU_ASSERT_EQUAL(see(LAGS, UNFENCED), CAU_BAN_INSTANCE);
    CU_ASSERT_EQUAL(see(LAGS, DOWN), CAU_BAN_INSTANCE);
    CU_ASSERT_EQUAL(see(STOPPED, DOWN), CAU_BAN_PROMOTION);

    drain_replica(AGENT("galera"));
    CU_ASSERT_EQUAL(see(DRAINED, DOWN), CAU_BAN_NONE);
    CU_ASSERT_EQUAL(see(FOLLOWS, DOWN), CAU_BAN_NONE);
    CU_ASSERT_EQUAL(records[0].wait, CAU_BAN_WAIT_PRIMARY); /* so that no update is blamed */
    see(FOLLOWS, LEADS);
    CU_ASSERT_EQUAL(records[0].wait, CAU_BAN_WAIT_NONE);
    drain_replica(AGENT("galera", .two_node_mode = true));
    CU_ASSERT_EQUAL(written, CAU_BAN_NONE);
    CU_ASSERT_EQUAL(see(DRAINED, DOWN), CAU_BAN_INSTANCE);
    CU_ASSERT_EQUAL(see(DRAINED, LEADS), CAU_BAN_NONE);
}

static void a_mysql_copy_needs_a_rebuild_after_a_promotion(void)
{
    const struct cau_copy redirected =
        UP(.instance = REPLICA, .in_sync = CAU_FACT_GOOD, .primary_changed = true);
    drain_replica(AGENT("mysql"));
    see(redirected, LEADS);
    now += 100 * MONITOR_MS;
    CU_ASSERT_EQUAL(see(redirected, LEADS), CAU_BAN_PROMOTION);
    CU_ASSERT_EQUAL(records[0].wait, CAU_BAN_WAIT_REBUILD);
    CU_ASSERT_EQUAL(delay_of("mysql", redirected), CAU_NEVER);
    CU_ASSERT_EQUAL(delay_of("mariadb", redirected), 0);
}

static void no_election_lifts_a_ban(void)
{
    drain_replica(AGENT("pgsqlms"));
    see_three(LAGS, LEADS, FOLLOWS);
    CU_ASSERT_EQUAL(see_three(LAGS_WITH(6), DOWN, FOLLOWS_WITH(5)), CAU_BAN_PROMOTION);
}

static void a_promoted_copy_needs_no_ban(void)
{
    drain_replica(AGENT("redis"));
    written = CAU_BAN_WAIVED;
    CU_ASSERT_EQUAL(see(STOPPED, DOWN), CAU_BAN_WAIVED);
    CU_ASSERT_EQUAL(see(LEADS, DOWN), CAU_BAN_NONE);
}

static void a_ban_is_written_before_another_is_lifted(void)
{
    const struct cau_copy_record lift = {.ban_is_due = true};
    const struct cau_copy_record write = {.ban_is_due = true, .ban = CAU_BAN_PROMOTION};
    struct cau_node_facts facts = {0};
    cau_facts_add_copy(&facts, 1, &lift);
    cau_facts_add_copy(&facts, 2, &write);
    cau_facts_add_copy(&facts, 3, &lift);
    CU_ASSERT(facts.ban_due == 2 && facts.ban_wanted == CAU_BAN_PROMOTION &&
              facts.banned_copy == 2);
}

static const struct unit_test tests[] = {
    {"a drain bans replicas", a_drain_bans_replicas},
    {"a drain bans a lagging replica", a_drain_bans_a_lagging_replica_that_could_win},
    {"a lasting lag beside a ban is banned", a_lasting_lag_beside_a_ban_is_banned},
    {"a copy that starts late", a_copy_that_was_stopped_before_the_run_cannot_take_over},
    {"no score for a copy that missed nothing",
     a_copy_that_has_missed_nothing_needs_no_fresh_score},
    {"only its node lifts a ban", only_its_node_lifts_a_ban},
    {"a node lifts a ban by evidence", a_node_lifts_a_ban_by_evidence},
    {"each possible successor gets the last writes", each_possible_successor_gets_the_last_writes},
    {"a former primary is banned for its successor", a_former_primary_is_banned_for_its_successor},
    {"a copy that was held back is banned", a_copy_that_was_held_back_is_banned_once_it_may_start},
    {"a copy that stops by itself is banned", a_copy_that_stops_by_itself_is_banned},
    {"some copies must stay stopped", some_copies_must_stay_stopped},
    {"a mysql copy needs a rebuild", a_mysql_copy_needs_a_rebuild_after_a_promotion},
    {"no election lifts a ban", no_election_lifts_a_ban},
    {"a promoted copy needs no ban", a_promoted_copy_needs_no_ban},
    {"a ban is written before another is lifted", a_ban_is_written_before_another_is_lifted},
};

int main(void)
{
    return UNIT_MAIN("core: outdated copies", tests);
}
