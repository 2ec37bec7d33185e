/* The service guard's verdict before a drain, and the note that it leaves [SPEC 9]. */
#include "core/services/agents.h"
#include "real-backend/coordinator/services/copies.h"
#include "tests/unit/real-backend/coordinator/guard_rig.h"

static void test_last_instances(void)
{
    static char group[] = "g", *names[] = {group};
    load((struct cluster){.now = "<group id='g'>" RUNS("a", "n2") "</group>" STOPPED("never", "")});
    CU_ASSERT(verdict_is(RUNS("a", "n3") STOPPED("never", ""), CAU_WHY_NONE, NULL));
    CU_ASSERT(verdict_is(STOPPED("a", ""), CAU_WHY_SERVICE_WOULD_STOP, "a"));
    escape(&options.may_stop, &options.may_stop_count, names);
    CU_ASSERT(verdict_is(STOPPED("a", ""), CAU_WHY_NONE, NULL));
    /* on its way from a node that is out */
    load((struct cluster){.now = STOPPED("a", ""), .out[1] = true, .notes[1] = "a/1/0/0"});
    CU_ASSERT(verdict_is(STOPPED("a", ""), CAU_WHY_SERVICE_WOULD_STOP, "a"));
    load((struct cluster){.now = RUNS("caucus-role", "n1")});
    CU_ASSERT(verdict_is(STOPPED("caucus-role", ""), CAU_WHY_SERVICE_WOULD_STOP, "caucus-role"));
    load((struct cluster){.now = AGENT("a", "ocf:x:Y", "Started", "n1", "blocked='true'")});
    CU_ASSERT(verdict_is(RUNS("a", "n2"), CAU_WHY_ROLE_FIXED, "a"));
}

static void test_promotions(void)
{
    static char name[] = "db", *names[] = {name};
    static const char *const unelected = STOPPED("ip", "") DB(REPLICA("n2"));
    struct cluster c = {.now = RUNS("ip", "n1") DB(PRIMARY("n1") REPLICA("n2")), .config = FOLLOWS};
    load(c);
    CU_ASSERT(verdict_is(unelected, CAU_WHY_NOTHING_TO_PROMOTE, "db"));
    escape(&options.elects_late, &options.elects_late_count, names);
    CU_ASSERT(verdict_is(unelected, CAU_WHY_NONE, NULL));
    CU_ASSERT(verdict_is(RUNS("ip", "n2") DB(STOPPED("db", "")), CAU_WHY_SERVICE_WOULD_STOP, "db"));
    c.config = "<constraints><rsc_location id='l' rsc='ip'><rule id='r' score='-INFINITY'>"
               "<expression attribute='db-status' "
               "operation='not_defined'/></rule></rsc_location></constraints>";
    c.bans = "<ban id='r' resource='ip' node='n2'/>";
    load(c); /* the agent may yet set the attribute */
    CU_ASSERT(verdict_is(unelected, CAU_WHY_NOTHING_TO_PROMOTE, "db"));
    c.config = NULL; /* the address stops for a reason of its own */
    load(c);
    CU_ASSERT(verdict_is(unelected, CAU_WHY_SERVICE_WOULD_STOP, "ip"));
    escape(&options.elects_late, &options.elects_late_count, names);
    CU_ASSERT(verdict_is(unelected, CAU_WHY_SERVICE_WOULD_STOP, "ip"));
    c.status = SCORE("n2", "5"); /* a constraint forbids it: waiting does not help */
    load(c);
    CU_ASSERT(verdict_is(RUNS("ip", "n2") DB(REPLICA("n2")), CAU_WHY_SERVICE_WOULD_STOP, "db"));
}

static void test_replication(void)
{
    load((struct cluster){.now = DB(PRIMARY("n1") REPLICA("n2") REPLICA("n3")),
                          .status = SCORE("n2", "5") SCORE("n3", "5"),
                          .notes[0] = "db/3/1/3"});
    set_report("db\tn2\t\ndb\t*\tis not connected\n");
    CU_ASSERT(verdict_is(DB(PRIMARY("n2") REPLICA("n3")), CAU_WHY_NONE, NULL));
    CU_ASSERT(verdict_is(DB(REPLICA("n2") PRIMARY("n3")), CAU_WHY_REPLICA_BEHIND, "db"));
    CU_ASSERT(facts("").replica_short == cau_service_id("db") && facts("").service_short == 0);
    set_report(NULL); /* the primary's node does not answer */
    CU_ASSERT(verdict_is(DB(PRIMARY("n2") REPLICA("n3")), CAU_WHY_REPLICA_BEHIND, "db"));
    set_report(""); /* nothing can be measured there */
    CU_ASSERT(verdict_is(DB(REPLICA("n2") PRIMARY("n3")), CAU_WHY_UNPROTECTED, "db"));
    CU_ASSERT_EQUAL(facts("").replica_short, 0);
}

static void test_the_note(void)
{
    CAU_AT_END(services_clear) struct services after;
    load((struct cluster){.now = RUNS("aside", "n1") RUNS("pushed", "n4") RUNS("still", "n4")
                              STOPPED("off", "") CLONE("c", RUNS("c", "n1")),
                          .status = FAILURE("n1", "still", "start") FAILURE("n1", "c", "monitor")
                              CRASH("n1", "aside"),
                          .notes[1] = "c/3/0/0/n1,n2,n3",
                          .out[1] = true,
                          .dead[2] = true});
    parse_what_if(&after, RUNS("pushed", "n5") RUNS("still", "n4") STOPPED("off", ""));
    CAU_OWNED char *note = guard_note_print(&guard, &snapshot.nodes[0], &after);
    char *digests = strstr(note, " *");
    CU_ASSERT_FATAL(digests != NULL && strcmp(digests + 2 + 20, " %") == 0);
    *digests = '\0';
    CU_ASSERT_STRING_EQUAL(
        note,
        RUN " @1 aside/1/0/0 ~aside/1/0 pushed/1/0/0 !still/1/0 -off/f c/1/0/0/n1 +c/r/n2,n3");
}

/* [SPEC 9.17] */
static void test_failures_of_a_service_that_was_down(void)
{
    struct cluster cluster = {.now = STOPPED("off", ""), .status = CRASH("n1", "off")};
    CAU_AT_END(services_clear) struct services after;
    load(cluster);
    parse_what_if(&after, STOPPED("off", ""));
    CAU_OWNED char *note = guard_note_print(&guard, &snapshot.nodes[0], &after);
    cluster.notes[0] = strchr(note, '@');
    load(cluster);
    CU_ASSERT_EQUAL(facts("").monitor_failed, 0);

    cluster.notes[0] = "-off"; /* of an older release */
    load(cluster);
    CU_ASSERT_EQUAL(facts("").monitor_failed, 0);

    cluster.notes[0] = "-off/f";
    load(cluster);
    CU_ASSERT_EQUAL(facts("").monitor_failed, cau_service_id("off"));
}

static void test_service_in_a_failover_is_not_down(void)
{
    CAU_AT_END(services_clear) struct services after;
    load((struct cluster){.now = STOPPED("web", "") STOPPED("off", ""),
                          .planned = RUNS("web", "n2") STOPPED("off", "")});
    parse_what_if(&after, RUNS("web", "n2") STOPPED("off", ""));
    CAU_OWNED char *note = guard_note_print(&guard, &snapshot.nodes[0], &after);
    CU_ASSERT_PTR_NULL(strstr(note, " -web"));
    CU_ASSERT_PTR_NOT_NULL(strstr(note, " -off"));
}

static struct cau_copy first_copy(void)
{
    CAU_OWNED struct cau_copy *copies = guard_copies(&guard, 0);
    return copies[0];
}

/* [SPEC 9.24] */
static void test_copy_that_is_held_back(void)
{
    struct cluster cluster = {
        .now = DB(PRIMARY("n2") STOPPED("db", "")),
        .config = "<constraints><rsc_location id='l' rsc='db-clone' node='n1' score='-INFINITY'/>"
                  "</constraints>"};
    load(cluster);
    guard.rows[0].protection = CAU_PROTECT_BAN; /* the rig configures no agent */
    CAU_OWNED char *note = guard_note_print(&guard, &snapshot.nodes[0], NULL);
    cluster.notes[0] = strchr(note, '@');
    cluster.out[0] = true;
    load(cluster);
    CU_ASSERT(first_copy().hold == CAU_HOLD_BESIDE_PRIMARY && first_copy().is_excluded);
    CU_ASSERT_FALSE(first_copy().is_replica_only);
    cluster.config = "<constraints><rsc_location id='l' rsc='db-clone' node='n1' role='Master' "
                     "score='-INFINITY'/></constraints>";
    load(cluster);
    CU_ASSERT(first_copy().hold == CAU_HOLD_BESIDE_PRIMARY && !first_copy().is_excluded);
    CU_ASSERT(first_copy().is_replica_only);
    CU_ASSERT_EQUAL(guard.notes[0].deleted, 0);
}

/* [SPEC 9.24] */
static void test_primary_may_be_lost_while_the_cib_lags(void)
{
    static const char *const roles = DB(PRIMARY("n1") REPLICA("n2"));
    load((struct cluster){.now = roles, .planned = roles});
    snapshot.observer.quorate = true;
    snapshot.votes.members = snapshot.node_count;
    CU_ASSERT_FALSE(first_copy().will_be_demoted);
    snapshot.votes.members--;
    CU_ASSERT(first_copy().will_be_demoted);
    snapshot.nodes[0].in_corosync = true; /* another node is lost */
    CU_ASSERT_FALSE(first_copy().will_be_demoted);
}

static const struct unit_test tests[] = {
    {"a primary may be lost while the CIB lags", test_primary_may_be_lost_while_the_cib_lags},
    {"a copy that is held back", test_copy_that_is_held_back},
    {"last instances", test_last_instances},
    {"promotions", test_promotions},
    {"replication", test_replication},
    {"the note", test_the_note},
    {"failures of a service that was down", test_failures_of_a_service_that_was_down},
    {"a service in a failover is not down", test_service_in_a_failover_is_not_down},
};

int main(void)
{
    return UNIT_MAIN("the service guard before a drain", tests);
}
