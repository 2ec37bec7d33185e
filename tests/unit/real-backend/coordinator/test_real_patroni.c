/* Snapshots of Patroni clusters, from keys as Patroni 3 and 4 write them, and the guard's verdicts.
 */
#include "real-backend/coordinator/kind.h"
#include "real-backend/coordinator/replication.h"
#include "real-backend/coordinator/services/copies.h"
#include "real-backend/coordinator/services/dependents.h"
#include "real-backend/node/patroni/keys.h"
#include "tests/lib/unit.h"

#include <errno.h>

#define PREFIX "/service/pg/"
#define BAN    "caucus-ban-7.m811c9dc5.pg2.postgresql"

#define MEMBER(host, rest)                                                                         \
    "{\"api_url\":\"http://" host ":8008/patroni\",\"version\":\"4.0.6\"," rest "}"
#define PRIMARY "\"state\":\"running\",\"role\":\"primary\""
#define REPLICA "\"state\":\"running\",\"role\":\"replica\""
#define BANNED(nofailover)                                                                         \
    REPLICA ",\"tags\":{\"caucus_ban\":\"" BAN "\",\"nofailover\":" nofailover "}"

#define STORE(members, nodes)                                                                      \
    "{\"version\":1,\"lock\":\"\",\"progress\":\"\",\"holder\":\"\",\"marks\":\"\",\"request\":"   \
    "\"\","                                                                                        \
    "\"waiting\":\"\",\"members\":[" members "],\"nodes\":[" nodes "]}"
#define KNOWN(name, host) "{\"name\":\"" name "\",\"hosts\":\"" host "\"}"
#define ENTRY(by, rest)                                                                            \
    "{\"name\":\"pg2\",\"note\":\"\",\"state\":\"\",\"by\":\"" by "\",\"ban\":\"" BAN "\"" rest "}"

#define LINE(subject, value) "postgresql\t" subject "\t" value "\n"
#define ANY_REPLICA          LINE("*", "is not connected to the primary")
#define IN_SYNC              ANY_REPLICA LINE("pg2", "") LINE("pg3", "")

/* The values of the keys; NULL leaves a key out. By default, each pgN has a healthy etcd member. */
struct cluster {
    const char *store, *config, *leader, *members[3], *sync, *failover;
    struct patroni_voter voters[3];
};

static struct snapshot snapshot;
static struct guard guard;
static const char *report; /* of the primary's node */
static const char *replica_reports[2];

static const char *report_of(const void *ctx, const char *node)
{
    (void)ctx;
    const char *copy = snapshot_find_node(&snapshot, node)->copy;
    return streq(copy, "pg1") ? report : wire_text(replica_reports[streq(copy, "pg3")]);
}

static void append_key(struct cau_text *list, const char *key, const char *value)
{
    if (value != NULL) {
        CAU_OWNED char *path = xasprintf(PREFIX "%s", key);
        CAU_OWNED char *name = wire_base64(path, strlen(path));
        CAU_OWNED char *contents = wire_base64(value, strlen(value));
        cau_text_item(list, ",", "{\"key\":\"%s\",\"mod_revision\":9,\"value\":\"%s\"}", name,
                      contents);
    }
}

static void clear(void)
{
    guard_clear(&guard);
    snapshot_done(&snapshot);
}

static int read_cluster(struct cluster cluster)
{
    static const struct guard_rules rules = {.replication = report_of};
    static const char *const names[] = {"pg1", "pg2", "pg3"};
    CAU_TEXT(list);
    append_key(&list, PATRONI_KEY, cluster.store);
    append_key(&list, "config", cluster.config);
    append_key(&list, "failover", cluster.failover);
    append_key(&list, "leader", cluster.leader);
    for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
        CAU_OWNED char *key = xasprintf("members/%s", names[i]);
        append_key(&list, key, cluster.members[i]);
        if (cluster.voters[i].name == NULL) {
            cluster.voters[i] = (struct patroni_voter){names[i], "", .is_healthy = true};
        }
    }
    append_key(&list, "sync", cluster.sync);
    CAU_OWNED char *output = xasprintf("{\"header\":{},\"kvs\":[%s]}", list.data);
    PATRONI_KEYS(keys);
    patroni_keys_parse(&keys, PREFIX, output);
    keys.state.voters = cluster.voters;
    keys.state.voter_count = ARRAY_SIZE(cluster.voters);
    CAU_TEXT(state);
    cau_fields_write(&state, &patroni_state_fields, &keys.state);
    const struct wire_look look = {.has_cluster = true,
                                   .cluster = {.patroni = state.data, .store = keys.document}};
    clear();
    int rc = snapshot_read_look(&snapshot, &look, KIND_PATRONI);
    if (rc == 0) {
        guard_init(&guard, &rules, &snapshot);
    }
    return rc;
}

static struct cluster healthy(void)
{
    report = IN_SYNC;
    replica_reports[0] = replica_reports[1] = LINE("=", "");
    return (struct cluster){.leader = "pg1",
                            .members = {MEMBER("10.0.0.1", PRIMARY), MEMBER("10.0.0.2", REPLICA),
                                        MEMBER("10.0.0.3", REPLICA)}};
}

/* Checks the verdict on a node's drain, and which node has the primary afterwards; or NULL. */
static void expect_drain(const char *name, enum cau_reason why, const char *primary)
{
    const struct snapshot_node *node = snapshot_find_node(&snapshot, name);
    CAU_AT_END(services_clear) struct services after = {0};
    real_kinds[KIND_PATRONI].predict(&after, &guard, node, false);
    struct guard_verdict verdict = guard_judge(&guard, node, &after);
    const struct service_instance *next = service_primary(after.list);
    CU_ASSERT_EQUAL(verdict.why, why);
    CU_ASSERT(streq(next != NULL ? next->node : NULL, primary));
    free(verdict.message);
}

static void test_nodes(void)
{
    struct cluster cluster = healthy();
    cluster.voters[0] = (struct patroni_voter){"etcd1", "db1 10.0.0.1", .is_healthy = true};
    cluster.voters[2] = (struct patroni_voter){"witness", "10.0.0.9", .is_healthy = true};
    CU_ASSERT_EQUAL_FATAL(read_cluster(cluster), 0);
    CU_ASSERT_EQUAL_FATAL(snapshot.node_count, 4);
    CU_ASSERT_STRING_EQUAL(snapshot_find_node(&snapshot, "etcd1")->copy, "pg1");
    CU_ASSERT_EQUAL(snapshot_find_node(&snapshot, "pg3")->facts.votes, 0);
    CU_ASSERT_STRING_EQUAL(snapshot_find_node(&snapshot, "pg3")->address, "10.0.0.3");
    CU_ASSERT_PTR_NULL(snapshot_find_node(&snapshot, "witness")->copy);
    CU_ASSERT(snapshot.votes.total == 3 && snapshot.votes.needed == 2 && snapshot.idle);
    expect_drain("etcd1", CAU_WHY_NONE, "pg2");
    expect_drain("witness", CAU_WHY_NONE, "etcd1");
    clear();
}

static void test_dead_etcd(void)
{
    struct cluster cluster = healthy();
    cluster.voters[0] = (struct patroni_voter){.name = "pg1", .hosts = ""};
    CU_ASSERT_EQUAL_FATAL(read_cluster(cluster), 0);
    CU_ASSERT(snapshot.votes.expected == 3 && snapshot.votes.total == 2);
    const struct snapshot_node *node = snapshot_find_node(&snapshot, "pg1");
    CU_ASSERT(node->facts.member && node->lacks_vote && node->facts.votes == 0);
    CU_ASSERT_EQUAL(node->facts.roles_promoted, 1);
    clear();
}

static void test_successor(void)
{
    struct cluster cluster = healthy();
    report = "postgresql\t*\tis not connected to the primary\npostgresql\tpg3\t\n";
    CU_ASSERT_EQUAL_FATAL(read_cluster(cluster), 0);
    expect_drain("pg1", CAU_WHY_NONE, "pg3");
    cluster.members[2] = MEMBER("10.0.0.3", REPLICA ",\"tags\":{\"failover_priority\":0}");
    CU_ASSERT_EQUAL_FATAL(read_cluster(cluster), 0);
    expect_drain("pg1", CAU_WHY_REPLICA_BEHIND, "pg2");
    cluster.members[1] = MEMBER("10.0.0.2", REPLICA ",\"tags\":{\"nofailover\":true}");
    CU_ASSERT_EQUAL_FATAL(read_cluster(cluster), 0);
    expect_drain("pg1", CAU_WHY_NOTHING_TO_PROMOTE, NULL);
    clear();
}

static void test_synchronous(void)
{
    struct cluster cluster = healthy();
    cluster.config = "{\"synchronous_mode\":\"on\",\"synchronous_mode_strict\":true}";
    CU_ASSERT_EQUAL_FATAL(read_cluster(cluster), 0);
    CU_ASSERT_FALSE(snapshot.idle); /* Patroni has yet to choose a standby */
    cluster.sync = "{\"leader\":\"pg1\",\"sync_standby\":\"PG3\"}";
    CU_ASSERT_EQUAL_FATAL(read_cluster(cluster), 0);
    expect_drain("pg1", CAU_WHY_NONE, "pg3");
    expect_drain("pg3", CAU_WHY_NONE, "pg1");
    cluster.members[1] = NULL;
    CU_ASSERT_EQUAL_FATAL(read_cluster(cluster), 0);
    expect_drain("pg3", CAU_WHY_TOO_FEW_INSTANCES, "pg1");
    clear();
}

static void test_own_synchronous_names(void)
{
    struct cluster cluster = healthy();
    cluster.voters[1] = (struct patroni_voter){"etcd2", "10.0.0.2", .is_healthy = true};
    report = IN_SYNC LINE("=", "pg2") LINE("+", "pg2");
    CU_ASSERT_EQUAL_FATAL(read_cluster(cluster), 0);
    expect_drain("etcd2", CAU_WHY_TOO_FEW_INSTANCES, "pg1");
    expect_drain("pg3", CAU_WHY_NONE, "pg1");
    cluster.config = "{\"synchronous_mode\":true}"; /* Patroni then chooses another */
    cluster.sync = "{\"leader\":\"pg1\",\"sync_standby\":\"pg2\"}";
    CU_ASSERT_EQUAL_FATAL(read_cluster(cluster), 0);
    expect_drain("etcd2", CAU_WHY_NONE, "pg1");
    clear();
}

static void test_no_synchronous_candidate(void)
{
    struct cluster cluster = healthy();
    cluster.config = "{\"synchronous_mode\":true}";
    cluster.members[1] = MEMBER("10.0.0.2", REPLICA ",\"tags\":{\"sync_priority\":0}");
    cluster.members[2] = MEMBER("10.0.0.3", REPLICA ",\"tags\":{\"nosync\":true}");
    CU_ASSERT_EQUAL_FATAL(read_cluster(cluster), 0);
    CU_ASSERT(snapshot.idle);
    clear();
}

static void test_site(void)
{
    struct cluster cluster = healthy();
    cluster.members[0] = MEMBER("10.0.0.1", PRIMARY ",\"site\":\"a\"");
    cluster.members[1] =
        MEMBER("10.0.0.2", REPLICA ",\"site\":\"b\",\"tags\":{\"failover_priority\":9}");
    cluster.members[2] = MEMBER("10.0.0.3", REPLICA ",\"site\":\"a\"");
    CU_ASSERT_EQUAL_FATAL(read_cluster(cluster), 0);
    expect_drain("pg1", CAU_WHY_NONE, "pg3");
    replica_reports[1] = LINE(".", "cannot take over");
    CU_ASSERT_EQUAL_FATAL(read_cluster(cluster), 0);
    expect_drain("pg1", CAU_WHY_NONE, "pg2");
    clear();
}

static void expect_work(const char *node, const char *start)
{
    CAU_OWNED char *work = guard_find_work(&guard, node);
    CU_ASSERT(start != NULL ? starts_with(wire_text(work), start) : work == NULL);
}

static void test_work(void)
{
    struct cluster cluster = healthy();
    replica_reports[0] = LINE("%", "a backup");
    CU_ASSERT_EQUAL_FATAL(read_cluster(cluster), 0);
    expect_work("pg1", "a backup on pg2");
    expect_work("pg2", "a backup");
    expect_work("pg3", NULL);
    cluster = healthy();
    cluster.failover = "{\"leader\":\"pg1\",\"scheduled_at\":\"2030-01-01T03:00:00+00:00\"}";
    CU_ASSERT_EQUAL_FATAL(read_cluster(cluster), 0);
    CU_ASSERT(snapshot.idle);
    expect_work("pg1", "a switchover that is scheduled for 2030-01-01");
    expect_work("pg2", NULL);
    clear();
}

static void test_logical_slots(void)
{
    struct cluster cluster = healthy();
    report = IN_SYNC LINE("$", "feed");
    CU_ASSERT_EQUAL_FATAL(read_cluster(cluster), 0);
    expect_drain("pg1", CAU_WHY_UNPROTECTED, "pg2");
    expect_drain("pg2", CAU_WHY_NONE, "pg1");
    cluster.config = "{\"slots\":{\"feed\":{\"type\":\"logical\"}}}";
    CU_ASSERT_EQUAL_FATAL(read_cluster(cluster), 0);
    expect_drain("pg1", CAU_WHY_REPLICA_BEHIND, "pg2");
    CU_ASSERT(guard_is_behind(&guard, snapshot.services.list, "pg2", NULL));
    report = IN_SYNC LINE("$", "feed") LINE("<", "feed");
    expect_work("pg2", "a logical consumer that is absent");
    replica_reports[1] = LINE("=", "") LINE("$", "feed");
    cluster.config = NULL;
    CU_ASSERT_EQUAL_FATAL(read_cluster(cluster), 0);
    expect_drain("pg1", CAU_WHY_NONE, "pg3");
    cluster.members[2] = MEMBER("10.0.0.3", REPLICA ",\"tags\":{\"nofailover\":true}");
    CU_ASSERT_EQUAL_FATAL(read_cluster(cluster), 0);
    expect_drain("pg1", CAU_WHY_REPLICA_BEHIND, "pg2"); /* only the other replica has the slot */
    clear();
}

static enum cau_ban_wait wait_of_pg2(struct cluster cluster)
{
    CU_ASSERT_EQUAL_FATAL(read_cluster(cluster), 0);
    CAU_OWNED struct cau_copy *list = guard_copies(&guard, 0);
    struct cau_copy_record records[3] = {0};
    cau_copies_update(records, &(struct cau_copies){&guard.rows[0], list, 3}, 1000);
    return records[1].wait;
}

static void test_missing_wal(void)
{
    struct cluster cluster = healthy();
    cluster.members[1] = MEMBER("10.0.0.2", BANNED("true"));
    cluster.store = STORE("", ENTRY("", ""));
    report = ANY_REPLICA LINE("[", "2000");
    replica_reports[0] = LINE("]", "2000");
    CU_ASSERT_EQUAL(wait_of_pg2(cluster), CAU_BAN_WAIT_CATCH_UP);
    replica_reports[0] = LINE("]", "1999");
    CU_ASSERT_EQUAL(wait_of_pg2(cluster), CAU_BAN_WAIT_CLONE);
    report = ANY_REPLICA LINE("[", "2000") LINE("pg2", "is catching up");
    CU_ASSERT_EQUAL(wait_of_pg2(cluster), CAU_BAN_WAIT_CATCH_UP);
    clear();
}

static const struct ban *find_ban(void)
{
    const struct ban *ban = bans_find(&snapshot.bans, PATRONI_SERVICE, "pg2");
    CU_ASSERT_PTR_NOT_NULL_FATAL(ban);
    return ban;
}

static void test_bans(void)
{
    struct cluster cluster = healthy();
    cluster.members[1] = MEMBER("10.0.0.2", BANNED("true"));
    cluster.members[2] = NULL;
    cluster.store = STORE("", ENTRY("", ""));
    CU_ASSERT_EQUAL_FATAL(read_cluster(cluster), 0);
    CU_ASSERT(find_ban()->kind == CAU_BAN_PROMOTION && !find_ban()->is_legacy);
    expect_drain("pg1", CAU_WHY_REPLICA_BEHIND, NULL);
    cluster.members[1] = MEMBER("10.0.0.2", BANNED("false"));
    CU_ASSERT_EQUAL_FATAL(read_cluster(cluster), 0);
    CU_ASSERT_EQUAL(find_ban()->kind, CAU_BAN_WAIVED);
    cluster.members[1] = MEMBER("10.0.0.2", REPLICA); /* somebody has replaced its file */
    CU_ASSERT_EQUAL_FATAL(read_cluster(cluster), 0);
    CU_ASSERT(find_ban()->is_legacy);
    clear();
}

static void test_drained(void)
{
    struct cluster cluster = healthy();
    cluster.voters[1] = (struct patroni_voter){"witness", "", .is_healthy = true};
    cluster.members[1] = MEMBER("10.0.0.2", "\"state\":\"stopped\",\"role\":\"replica\"");
    cluster.store = STORE(KNOWN("pg2", "10.0.0.2"), ENTRY("key", ",\"draining\":true"));
    CU_ASSERT_EQUAL_FATAL(read_cluster(cluster), 0);
    CU_ASSERT_EQUAL(snapshot_find_node(&snapshot, "pg2")->facts.roles, 1);
    CU_ASSERT(find_ban()->kind == CAU_BAN_PROMOTION && !find_ban()->is_legacy);
    cluster.members[1] = NULL;
    cluster.store = STORE(KNOWN("pg2", "10.0.0.2"), ENTRY("key", ""));
    CU_ASSERT_EQUAL_FATAL(read_cluster(cluster), 0);
    const struct snapshot_node *node = snapshot_find_node(&snapshot, "pg2");
    CU_ASSERT(node->facts.standby == CAU_STANDBY_OURS && node->facts.roles == 0);
    CU_ASSERT(node->presence_unknown);
    clear();
}

/* etcd was restored, so the tag is the only record, and the lost primary is not even listed. */
static void test_ban_outlives_the_store(void)
{
    const struct cluster cluster = {.members = {NULL, MEMBER("10.0.0.2", BANNED("true"))}};
    CU_ASSERT_EQUAL_FATAL(read_cluster(cluster), 0);
    CAU_OWNED struct cau_copy *list = guard_copies(&guard, 0);
    struct cau_copy_record records[3] = {0};
    cau_copies_update(records, &(struct cau_copies){&guard.rows[0], list, 3}, 1000);
    CU_ASSERT_EQUAL(records[1].ban, CAU_BAN_PROMOTION);
    CU_ASSERT_EQUAL(records[1].wait, CAU_BAN_WAIT_PRIMARY);
    clear();
}

static void test_unreadable_store(void)
{
    struct cluster cluster = healthy();
    cluster.store = "{\"version\":2}";
    CU_ASSERT_EQUAL(read_cluster(cluster), -EPERM);
    CU_ASSERT_PTR_NOT_NULL(strstr(snapshot.refusal, "later version"));
    clear();
}

static const struct unit_test tests[] = {
    {"nodes", test_nodes},
    {"a dead member of etcd", test_dead_etcd},
    {"the successor", test_successor},
    {"synchronous modes", test_synchronous},
    {"the owner's synchronous_standby_names", test_own_synchronous_names},
    {"no member may be synchronous", test_no_synchronous_candidate},
    {"the successor's site and fitness", test_site},
    {"work in progress", test_work},
    {"logical slots", test_logical_slots},
    {"a replica that lacks WAL", test_missing_wal},
    {"bans", test_bans},
    {"a drained node", test_drained},
    {"a ban outlives the store", test_ban_outlives_the_store},
    {"an unreadable store", test_unreadable_store},
};

int main(void)
{
    return UNIT_MAIN("snapshots of a Patroni cluster", tests);
}
