/* The service guard's facts after a drain: recovery, failures and outages [SPEC 9]. */
#include "tests/unit/real-backend/coordinator/guard_rig.h"

static void test_redundancy(void)
{
    const uint32_t id = cau_service_id("c");
    struct cluster c = {
        .now = CLONE("c", RUNS("c", "n2") RUNS("c", "n1")),
        .notes[0] = "removed/1/0/0 c/3/0/0/n1,n2,n3 / x/ - ! @ @x + +c"}; /* and some nonsense */
    load(c);
    CU_ASSERT(facts("").service_short == id && facts("").service_down == 0);
    rules.run.lo = 3; /* another run's note */
    guard_clear(&guard);
    guard_init(&guard, &rules, &snapshot);
    CU_ASSERT_EQUAL(facts("").service_short, 0);
    c.dead[2] = true;
    load(c);
    CU_ASSERT_EQUAL(facts("").service_short, 0);
    c.notes[0] = "c/3/0/0/n1,n2"; /* n3 had no instance */
    load(c);
    CU_ASSERT_EQUAL(facts("").service_short, id);
    load((struct cluster){.now = STOPPED("c", ""), .notes[0] = "c/1/0/0", .dead[2] = true});
    CU_ASSERT(facts("").service_short == id && facts("").service_down == id);
}

/* The note of a drain that begins now, without the run. */
static char *note_of(uint32_t node)
{
    CAU_OWNED char *note = guard_note_print(&guard, &snapshot.nodes[node], NULL);
    return xstrdup(note + sizeof RUN);
}

static bool has_recovered(uint32_t node)
{
    struct cau_node_facts all = {0};
    guard_facts(&guard, &snapshot.nodes[node], NULL, &all);
    return all.service_short == 0 && all.replica_short == 0;
}

#define THREE_COPIES DB(REPLICA("n1") REPLICA("n2") PRIMARY("n3"))

/* n1 is drained while n2 is back and catching up. Then n2 recovers, and n1 does not. */
static void test_own_replica(void)
{
    struct cluster c = {.now = THREE_COPIES, .status = SCORE("n1", "5") SCORE("n2", "5")};
    load(c);
    CAU_OWNED char *first = note_of(1);
    c.notes[1] = first;
    c.status = SCORE("n1", "5");
    load(c);
    CAU_OWNED char *second = note_of(0);
    CU_ASSERT(starts_with(second, "@2 db/3/1/2/n1,n2,n3 +db/rs/n2 *"));
    c.notes[0] = second;
    load(c);
    CU_ASSERT(has_recovered(0) && !has_recovered(1));
    c.status = SCORE("n2", "5");
    load(c);
    CU_ASSERT(!has_recovered(0) && has_recovered(1));
    /* It has no monitor, and holds back the primary's node all the same. */
    CU_ASSERT(facts("").service_monitored == cau_service_id("db") && facts("").monitor_ms == 0);

#define PGSQL(role, node) AGENT("db", "ocf:heartbeat:pgsql", role, node, "")
    c.now = DB(PGSQL("Unpromoted", "n1") PGSQL("Unpromoted", "n2") PGSQL("Promoted", "n3"));
    load(c); /* n2 has become the synchronous standby */
    CU_ASSERT(has_recovered(0));
}

/* n1 is drained while n2 has no instance. Afterwards n2 has one, and n1 has none. */
static void test_moved_instances(void)
{
    static const struct {
        const char *stopped, *peer_note;
        bool peer_out, peer_dead, moved;
    } rows[] = {
        {"", NULL, .moved = true}, /* clone-max=2 */
        {"", NULL, .peer_dead = true, .moved = true},
        {STOPPED("c", ""), NULL, .moved = true}, /* a colocation limits it to two nodes */
        {STOPPED("c", ""), "@1 c/2/0/0/n1,n2 +c/r", .peer_out = true, .moved = true},
        {STOPPED("c", ""), "@1 c/3/0/0/n1,n2,n3 +c/r", .peer_out = true},
        {STOPPED("c", ""), "@1 c/3/0/0/n1,n2,n3 +c/r", .peer_out = false},
        {STOPPED("c", ""), NULL, .peer_dead = true},
    };
    for (size_t i = 0; i < COUNT(rows); i++) {
        CAU_OWNED char *before =
            xasprintf(CLONE("c", RUNS("c", "n1") RUNS("c", "n3") "%s"), rows[i].stopped);
        CAU_OWNED char *after =
            xasprintf(CLONE("c", RUNS("c", "n2") RUNS("c", "n3") "%s"), rows[i].stopped);
        load((struct cluster){.now = before,
                              .notes[1] = rows[i].peer_note,
                              .out[1] = rows[i].peer_out,
                              .dead[1] = rows[i].peer_dead});
        CAU_OWNED char *note = note_of(0);
        load((struct cluster){.now = after, .notes = {note, rows[i].peer_note}});
        CU_ASSERT_EQUAL(has_recovered(0), rows[i].moved);
    }
}

/* Release 255a3ab3 wrote no words with @ or +. */
static void test_older_notes(void)
{
    static const struct {
        const char *note, *scores;
        bool recovered;
    } rows[] = {
        {"db/3/1/3/n1,n2,n3", SCORE("n1", "5") SCORE("n2", "5"), true},
        {"db/3/1/3/n1,n2,n3", SCORE("n1", "5"), false},
        {"db/3/1/3/n1,n2,n3", SCORE("n2", "5"), false},
        {"db/2/1/2/n1,n3", SCORE("n2", "5"), false},
        {"db/3/1/2/n1,n2,n3", SCORE("n2", "5"), true}, /* n1 may have been the bad one */
        {"db/3/1/2/n1,n2,n3", "", false},
        {"db/4/1/4/n1,n2,n3,removed", SCORE("n1", "5") SCORE("n2", "5"), true},
        {"db/1/1/1", "", true},
    };
    for (size_t i = 0; i < COUNT(rows); i++) {
        load((struct cluster){
            .now = THREE_COPIES, .status = rows[i].scores, .notes[0] = rows[i].note});
        CU_ASSERT_EQUAL(has_recovered(0), rows[i].recovered);
    }
}

static void test_a_dead_voter_excuses_nothing(void)
{
    struct cluster c = {.now = DB(PRIMARY("n2")) CLONE("c", RUNS("c", "n1") RUNS("c", "n2")),
                        .notes[0] = "db/2/1/2/n1,n2 c/3/0/0/n1,n2,n3",
                        .dead[2] = true};
    load(c);
    CU_ASSERT_EQUAL(facts("").service_short, cau_service_id("db"));
}

/* For each of a, b, c and d: what stops with it under two sets, (a b) and (c d). The answers are
 * those of crm_simulate 2.1.5. */
static void test_sets(void)
{
    static const struct {
        const char *constraint, *options, *stopped;
    } rows[] = {
        {"colocation", "", "ab b abcd abd "},
        {"colocation", "sequential='false'", "a b abc abd "},
        {"colocation", "ordering='listed'", "a ab c acd "},
        {"order", "", "abcd bcd cd d "},
        {"order", "sequential='false'", "acd bcd c d "},
        {"order", "sequential='false' require-all='false'", "a b c d "},
    };
    for (size_t i = 0; i < COUNT(rows); i++) {
        CAU_OWNED char *config =
            xasprintf("<constraints><rsc_%s score='INFINITY'>"
                      "<resource_set %s><resource_ref id='a'/><resource_ref id='b'/></resource_set>"
                      "<resource_set %s><resource_ref id='c'/><resource_ref id='d'/></resource_set>"
                      "</rsc_%s></constraints>",
                      rows[i].constraint, rows[i].options, rows[i].options, rows[i].constraint);
        load(
            (struct cluster){.now = RUNS("a", "n1") RUNS("b", "n1") RUNS("c", "n1") RUNS("d", "n1"),
                             .config = config});
        CAU_TEXT(stopped);
        for (uint32_t base = 0; base < 4; base++) {
            uint8_t marks[4] = {0};
            guard_mark_with_dependents(&snapshot.services, base, marks, GUARD_STOPPED);
            for (uint32_t k = 0; k < 4; k++) {
                cau_text_say(&stopped, marks[k] != 0 ? snapshot.services.list[k].name : "");
            }
            cau_text_say(&stopped, " ");
        }
        CU_ASSERT_STRING_EQUAL(stopped.data, rows[i].stopped);
    }
}

static void test_what_was_stopped_before(void)
{
    struct cluster c = {.now = DB(STOPPED("db", "target_role='Stopped'")) STOPPED("ip", ""),
                        .config = FOLLOWS,
                        .notes[0] = "-db ip/1/0/0"};
    load(c);
    CU_ASSERT_EQUAL(facts("").service_down, cau_service_id("ip"));
    c.notes[1] = ""; /* it still ran at another drain of this run */
    load(c);
    CU_ASSERT_EQUAL(facts("").service_down, 0);
}

static void test_crashes(void)
{
    static const struct {
        const char *status, *note;
        bool counts;
    } rows[] = {
        {CRASH("n1", "a"), "", true},
        {CRASH("n2", "a"), "", false},
        {CRASH("n1", "a"), "~a", false},
        {CRASH("n1", "a"), "!a", false},
        {CRASH("n1", "a"), "-a", false},
        {FAILURE("n1", "a", "start"), "~a", true},
        {FAILURE("n1", "a", "monitor"), "", false}, /* a probe */
        {FAILED("n1", "a", "monitor", "interval='10000' rc-code='190'"), "", false},
    };
    for (size_t i = 0; i < COUNT(rows); i++) {
        load((struct cluster){
            .now = RUNS("a", "n1"), .status = rows[i].status, .notes[0] = rows[i].note});
        CU_ASSERT_EQUAL(facts("").service_failed | facts("").monitor_failed,
                        rows[i].counts ? cau_service_id("a") : 0);
    }
}

static void test_what_an_administrator_stops(void)
{
    load((struct cluster){.now = DB(STOPPED("db", "target_role='Stopped'")) STOPPED("ip", "")
                              STOPPED("manual", "managed='false'"),
                          .config = FOLLOWS,
                          .notes[0] = "db/2/1/2 ip/1/0/0 manual/1/0/0"});
    CU_ASSERT(facts("").service_short == 0 && facts("").service_down == 0);
}

static void test_failures(void)
{
    static const struct {
        const char *note;
        bool counts;
    } cases[] = {{"", true}, {"!b", true}, {"!a", false}, {"-a", false}, {NULL, false}};
    for (size_t i = 0; i < COUNT(cases); i++) {
        load((struct cluster){.now = RUNS("a", "n2") RUNS("b", "n2"),
                              .status = FAILURE("n1", "a", "start") FAILURE("n2", "b", "promote"),
                              .notes[0] = cases[i].note});
        CU_ASSERT_EQUAL(facts("").service_failed, cases[i].counts ? cau_service_id("a") : 0);
    }
}

/* n1's record of `count` failed monitors of c, the last one at `time`. */
#define CRASHES(count, time)                                                                       \
    STATE("n1",                                                                                    \
          ATTRIBUTES(PAIR("fail-count-c#monitor_10000", count) PAIR(                               \
              "fail-count-cc#monitor_10000",                                                       \
              "9")) "<lrm><lrm_resources><lrm_resource id='c'><lrm_rsc_op id='c_last_failure_0' "  \
                    "operation='monitor' interval='10000' rc-code='7' last-rc-change='" time "'/>" \
                    "</lrm_resource></lrm_resources></lrm>")
#define EVERYWHERE CLONE("c", RUNS("c", "n1") RUNS("c", "n2") RUNS("c", "n3"))

/* [SPEC 9.17] */
static void test_old_fail_count(void)
{
    const uint32_t id = cau_service_id("c");
    load((struct cluster){.now = EVERYWHERE, .status = CRASHES("3", "100")});
    CAU_OWNED char *note = note_of(0);
    load((struct cluster){.now = EVERYWHERE, .status = CRASHES("3", "100"), .notes[0] = note});
    CU_ASSERT(facts("").monitor_failed == 0 && facts("").service_failed == 0);
    load((struct cluster){.now = EVERYWHERE, .status = CRASHES("4", "200"), .notes[0] = note});
    CU_ASSERT(facts("").monitor_failed == id && facts("").service_failed == 0);
    CU_ASSERT_EQUAL(facts("").monitor_failed_at, 200000);
    load((struct cluster){.now = EVERYWHERE, .status = CRASHES("5", "300"), .notes[0] = note});
    CU_ASSERT_EQUAL(facts("").service_failed, id);
    /* The note of an older release has no count, and no list of the services that existed. */
    load((struct cluster){.now = EVERYWHERE, .status = CRASHES("5", "300"), .notes[0] = "~c"});
    CU_ASSERT(facts("").monitor_failed == 0 && facts("").service_failed == 0);
    CU_ASSERT_EQUAL(facts("").change, CAU_WHY_NONE);
}

/* One entry in a node's history of c. Pacemaker names it after the action only for migrations and
 * notifications. */
static char *history_xml(const char *node, const char *entry, const char *operation, int interval,
                         int code, int at)
{
    return xasprintf(STATE("%s", "<lrm><lrm_resources><lrm_resource id='c'><lrm_rsc_op id='c_%s_0' "
                                 "operation='%s' interval='%d' rc-code='%d' op-status='%d' "
                                 "last-rc-change='%d'/></lrm_resource></lrm_resources></lrm>"),
                     node, entry, operation, interval, code, code == 193 ? -1 : 0, at);
}

/* Each action of a resource fails on n1, and Pacemaker has the service running again. What is left
 * is the record, here in the form in which Pacemaker writes it [SPEC 9.17, 9.19]. */
static void test_each_failed_action(void)
{
    enum { GOES_ON = 0, FAILS = 1, OBSERVED = 2, MIGRATION = 4, UNCLEAN = 8 };
    static const struct {
        const char *action, *entry, *recorded_as;
        int interval, code, expected;
    } table[] = {
        {"start", "last_failure", "start", 0, 1, FAILS},
        {"stop", "last_failure", "stop", 0, 1, UNCLEAN},
        {"promote", "last_failure", "promote", 0, 1, FAILS},
        {"demote", "last_failure", "demote", 0, 1, GOES_ON},
        {"monitor", "last_failure", "monitor", 10000, 7, OBSERVED},
        {"monitor, degraded", "last_failure", "monitor", 10000, 190, GOES_ON},
        {"probe, or a reload that times out", "last_failure", "monitor", 0, 1, GOES_ON},
        {"reload or reload-agent", "last_failure", "start", 0, 1, FAILS},
        {"notify", "post_notify_start", "notify", 0, 0, GOES_ON},
        {"migrate_to", "migrate_to", "migrate_to", 0, 1, MIGRATION},
        {"migrate_from", "migrate_from", "migrate_from", 0, 1, MIGRATION},
        {"migrate_to, pending", "migrate_to", "migrate_to", 0, 193, GOES_ON},
        {"migrate_to, successful", "migrate_to", "migrate_to", 0, 0, GOES_ON},
    };
    load((struct cluster){.now = RUNS("c", "n1")});
    CAU_OWNED char *note = note_of(0);
    for (size_t i = 0; i < ARRAY_SIZE(table); i++) {
        CAU_OWNED char *status = history_xml("n1", table[i].entry, table[i].recorded_as,
                                             table[i].interval, table[i].code, 100);
        CAU_OWNED char *failure = xasprintf("<failure node='n1' task='%s'/>", table[i].recorded_as);
        load((struct cluster){
            .now = RUNS("c", "n2"), .status = status, .failures = failure, .notes[0] = note});
        struct cau_node_facts all = facts("");
        int found = (all.service_failed ? FAILS : 0) | (all.monitor_failed ? OBSERVED : 0) |
                    (all.migration_failed ? MIGRATION : 0) |
                    (snapshot.nodes[0].failed_stop != NULL ? UNCLEAN : 0);
        if (found != table[i].expected) {
            printf("%s: %d\n", table[i].action, found);
        }
        CU_ASSERT_EQUAL(found, table[i].expected);
        load((struct cluster){.now = STOPPED("c", ""), .status = status, .notes[0] = note});
        CU_ASSERT_EQUAL(facts("").service_down, cau_service_id("c")); /* if it does not recover */
    }
}

static void test_ignored_monitor(void)
{
    static const char config[] =
        "<resources><primitive id='c' class='systemd' type='c'><operations>"
        "<op name='monitor' interval='10s' on-fail='ignore'/><op name='monitor' interval='1m'/>"
        "</operations></primitive></resources>";
    static const int intervals[] = {10000, 60000};
    load((struct cluster){.now = RUNS("c", "n1"), .config = config});
    CAU_OWNED char *note = note_of(0);
    for (size_t i = 0; i < ARRAY_SIZE(intervals); i++) {
        CAU_OWNED char *status = history_xml("n1", "last_failure", "monitor", intervals[i], 7, 100);
        load((struct cluster){
            .now = RUNS("c", "n1"), .config = config, .status = status, .notes[0] = note});
        CU_ASSERT_EQUAL(facts("").monitor_failed != 0, intervals[i] == 60000);
    }
}

static bool is_new_migration_failure(const char *note, const char *node, int at)
{
    CAU_OWNED char *status = history_xml(node, "migrate_to", "migrate_to", 0, 1, at);
    load((struct cluster){.now = RUNS("c", "n1"), .status = status, .notes[0] = note});
    return facts("").migration_failed != 0;
}

static void test_old_failed_migration(void)
{
    for (int code = 0; code <= 1; code++) {
        CAU_OWNED char *status = history_xml("n2", "migrate_to", "migrate_to", 0, code, 100);
        load((struct cluster){.now = RUNS("c", "n1"), .status = status});
        CAU_OWNED char *note = note_of(0);
        CU_ASSERT_FALSE(is_new_migration_failure(note, "n2", 100));
        CU_ASSERT_FALSE(is_new_migration_failure(note, "n2", 50)); /* restored by a new DC */
        CU_ASSERT(is_new_migration_failure(note, "n2", 101));
        CU_ASSERT(is_new_migration_failure(note, "n3", 50)); /* its clock is behind */
    }
    CU_ASSERT_FALSE(is_new_migration_failure("c/1/0/0", "n2", 100)); /* an older release's note */
}

static bool only_reports(enum cau_reason change, const char *name)
{
    struct cau_node_facts all = facts("");
    return all.change == change && all.changed_service == cau_service_id(name) &&
           all.service_short == 0 && all.instance_lost == 0 && all.service_failed == 0;
}

/* [SPEC 9.18] */
static void test_changes_by_an_administrator(void)
{
    struct cluster c = {.now = CLONE("c", RUNS("c", "n2") RUNS("c", "n3") STOPPED("c", ""))};
    load((struct cluster){.now = EVERYWHERE});
    CAU_OWNED char *note = note_of(0);
    c.notes[0] = note;
    c.bans = "<ban id='cli-ban-c-clone-on-n1-rule' resource='c-clone' node='n1'/>";
    load(c);
    CU_ASSERT(only_reports(CAU_WHY_SERVICE_BANNED, "c"));
    c.bans = "<ban id='needs-network' resource='c-clone' node='n1'/>"; /* a rule on an attribute */
    load(c);
    CU_ASSERT(facts("").instance_lost == cau_service_id("c") && facts("").change == CAU_WHY_NONE);

    /* The ban of another resource concerns it only if it must run on the same node. */
    c.now = CLONE("c", RUNS("c", "n2") RUNS("c", "n3") STOPPED("c", "")) RUNS("a", "n2");
    c.bans = "<ban id='cli-ban-a-on-n1' resource='a' node='n1'/>";
    c.config = "<constraints><rsc_order id='o' first='a' then='c-clone'/></constraints>";
    load(c);
    CU_ASSERT(facts("").instance_lost == cau_service_id("c") && facts("").change == CAU_WHY_NONE);
    c.config = "<constraints><rsc_colocation id='w' rsc='c-clone' with-rsc='a' score='INFINITY'/>"
               "</constraints>";
    load(c);
    CU_ASSERT(only_reports(CAU_WHY_SERVICE_BANNED, "c"));
    c.config = NULL;

    c.now = CLONE("c", RUNS("c", "n1") RUNS("c", "n3") STOPPED("c", ""));
    c.bans = "<ban id='cli-ban-c-clone-on-n2' resource='c-clone' node='n2'/>";
    load(c);
    CU_ASSERT(facts("").service_short == 0 && facts("").change == CAU_WHY_NONE);

    load((struct cluster){.now = RUNS("a", "n2"), .notes[0] = note});
    CU_ASSERT(only_reports(CAU_WHY_SERVICE_DELETED, "c"));
    load((struct cluster){.now = CLONE("c", STOPPED("c", "target_role='Stopped'")),
                          .notes[0] = note});
    CU_ASSERT(only_reports(CAU_WHY_SERVICE_DISABLED, "c"));
    load((struct cluster){.now = EVERYWHERE RUNS("a", "n2"),
                          .status = FAILURE("n1", "a", "start"),
                          .notes[0] = note});
    CU_ASSERT(only_reports(CAU_WHY_SERVICE_ADDED, "a"));
}

static void test_explanations(void)
{
    static const struct {
        const char *now, *status, *text;
    } rows[] = {
        {DB(PRIMARY("n2")), FAILURE("n1", "db", "start"),
         "db failed to start or to be promoted on n1"},
        {DB(PRIMARY("n2")), CRASH("n1", "db"), "db started on n1, but then failed its monitor"},
        {DB(PRIMARY("n2")), "", "db has 1 of 2 running instances"},
        {DB(REPLICA("n1") REPLICA("n2")), "", "db has 0 of 1 promoted instances"},
        {DB(REPLICA("n1") PRIMARY("n2")), "",
         "db has 1 of 2 promotable instances (the replica on n1 has no usable promotion score)"},
        {DB(REPLICA("n1") PRIMARY("n2")), SCORE("n1", "5"), ""},
    };
    load((struct cluster){.now = DB(PRIMARY("n1") REPLICA("n2")), .status = SCORE("n2", "5")});
    CAU_OWNED char *note = note_of(0);
    for (size_t i = 0; i < COUNT(rows); i++) {
        CAU_TEXT(text);
        load((struct cluster){.now = rows[i].now, .status = rows[i].status, .notes[0] = note});
        guard_explain(&guard, &snapshot.nodes[0], &text);
        CU_ASSERT_STRING_EQUAL(wire_text(text.data), rows[i].text);
    }
}

static void test_broken_before_the_drain(void)
{
    struct cluster c = {.now = CLONE("c", RUNS("c", "n2") STOPPED("c", "")),
                        .status = FAILURE("n1", "c", "start")};
    load(c);
    CAU_OWNED char *note = note_of(0);
    c.notes[0] = note;
    load(c);
    CU_ASSERT(has_recovered(0) && facts("").service_failed == 0);
}

static void test_elections(void)
{
    static char name[] = "db-clone", *names[] = {name};
    load((struct cluster){.now = STOPPED("ip", "") DB(REPLICA("n2")),
                          .config = FOLLOWS,
                          .notes[0] = "ip/1/0/0 db/2/1/1",
                          .out[0] = true});
    CU_ASSERT(facts("").service_down != 0 && !facts("").electing);
    CU_ASSERT(guard_wants_what_if(&guard, &snapshot.nodes[0]));
    escape(&options.elects_late, &options.elects_late_count, names);
    CU_ASSERT(facts("").electing && !guard_wants_what_if(&guard, &snapshot.nodes[0]));
}

static struct cau_view outages(void)
{
    struct cau_view view = {0};
    guard_describe_outages(&guard, &view);
    return view;
}

static void test_outages(void)
{
    static char name[] = "db-clone", *names[] = {name};
    static char minimum[] = "db=2", *minimums[] = {minimum};
    load((struct cluster){.now = RUNS("a", "n1") STOPPED("b", "target_role='Stopped'")
                              DB(PRIMARY("n2") STOPPED("db", ""))});
    CU_ASSERT(!outages().service_down);
    escape(&options.min_instances, &options.min_instance_count, minimums);
    CU_ASSERT(outages().service_down && !outages().electing);
    load((struct cluster){.now = ON("a", "Starting", "n1")});
    CU_ASSERT(outages().service_down);
    load((struct cluster){.now = DB(REPLICA("n2"))});
    CU_ASSERT(outages().service_down && !outages().electing);
    escape(&options.elects_late, &options.elects_late_count, names);
    CU_ASSERT(outages().electing);
}

/* A group has one bit, and a fencing device or a stopped service has none. */
static void test_services_of_nodes(void)
{
    load((struct cluster){.now = AGENT("fence", "stonith:fence_x", "Started", "n3", "")
                              STOPPED("off", "") GROUP("g", RUNS("a", "n1") RUNS("b", "n1"))
                                  RUNS("c", "n3") DB(PRIMARY("n1") REPLICA("n2"))});
    CU_ASSERT_EQUAL(snapshot.nodes[0].facts.services, 1 | 4);
    CU_ASSERT_EQUAL(snapshot.nodes[1].facts.services, 4);
    CU_ASSERT_EQUAL(snapshot.nodes[2].facts.services, 2);
}

static void test_giving_back(void)
{
    struct cluster c = {.now = STOPPED("a", ""), .notes[0] = "", .out[0] = true, .dead[1] = true};
    load(c);
    CU_ASSERT_EQUAL(facts(RUNS("a", "n1")).service_waiting, cau_service_id("a"));
    CU_ASSERT_EQUAL(facts(STOPPED("a", "")).service_waiting, 0);
    snapshot.observer.quorate = false;
    CU_ASSERT_EQUAL(facts(RUNS("a", "n1")).service_waiting, 0);
    c.planned = RUNS("a", "n3");
    load(c);
    CU_ASSERT(!guard_wants_what_if(&guard, &snapshot.nodes[0]));
    c.planned = NULL;
    c.notes[0] = "-a";
    load(c);
    CU_ASSERT(!guard_wants_what_if(&guard, &snapshot.nodes[0]));
    unload();
}

static const struct unit_test tests[] = {
    {"redundancy", test_redundancy},
    {"a dead voter excuses nothing", test_a_dead_voter_excuses_nothing},
    {"own replica", test_own_replica},
    {"moved instances", test_moved_instances},
    {"older notes", test_older_notes},
    {"sets", test_sets},
    {"what was stopped before", test_what_was_stopped_before},
    {"crashes", test_crashes},
    {"what an administrator stops", test_what_an_administrator_stops},
    {"failures", test_failures},
    {"an old fail count", test_old_fail_count},
    {"each failed action", test_each_failed_action},
    {"a monitor with on-fail=ignore", test_ignored_monitor},
    {"an old failed migration", test_old_failed_migration},
    {"changes by an administrator", test_changes_by_an_administrator},
    {"explanations", test_explanations},
    {"broken before the drain", test_broken_before_the_drain},
    {"elections", test_elections},
    {"outages", test_outages},
    {"the services of nodes", test_services_of_nodes},
    {"giving back", test_giving_back},
};

int main(void)
{
    return UNIT_MAIN("the service guard after a drain", tests);
}
