/* Snapshots from what real tools printed: tests/data/real/NAME.json are looks that the helper told
 * on a testbed of three nodes (Pacemaker 2.1.5, Corosync 3.1.7), one line each. */
#include "core/util/text.h"
#include "real-backend/coordinator/snapshot.h"
#include "tests/lib/unit.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static struct cau_pool pool;

static char *read_all(const char *name)
{
    char path[128], *text = NULL;
    size_t capacity = 0;
    snprintf(path, sizeof path, "tests/data/real/%s", name);
    FILE *file = fopen(path, "re");
    CU_ASSERT_PTR_NOT_NULL_FATAL(file);
    CU_ASSERT_FATAL(getdelim(&text, &capacity, '\0', file) > 0);
    fclose(file);
    return text;
}

/* Texts live until the pool is cleared. */
static struct wire_look read_look(const char *name)
{
    struct wire_said said;
    char *text = read_all(name), *why = NULL;
    bool read = wire_read_said(text, strcspn(text, "\n"), &said, &pool, &why);
    if (!read) {
        printf("\n    %s: %s", name, why);
    }
    CU_ASSERT_FATAL(read && said.kind == WIRE_LOOKED && said.look.has_cluster);
    free(text);
    return said.look;
}

static struct snapshot read_snapshot(const char *name)
{
    struct snapshot snapshot;
    struct wire_look look = read_look(name);
    CU_ASSERT_EQUAL_FATAL(snapshot_read(&snapshot, &look.cluster), 0);
    return snapshot;
}

static void done(struct snapshot *snapshot)
{
    snapshot_done(snapshot);
    cau_pool_done(&pool);
}

static const struct snapshot_role *role(const struct snapshot *snapshot, const char *id,
                                        const char *node)
{
    for (uint32_t i = 0; i < snapshot->role_count; i++) {
        const struct snapshot_role *at = &snapshot->roles[i];
        if (strcmp(at->id, id) == 0 && strcmp(at->node, node) == 0) {
            return at;
        }
    }
    return NULL;
}

static void test_idle(void)
{
    struct snapshot snapshot = read_snapshot("idle.json");
    CU_ASSERT_STRING_EQUAL(snapshot.cluster_name, "testbed");
    CU_ASSERT_EQUAL_FATAL(snapshot.node_count, 3);
    CU_ASSERT(snapshot.idle && !snapshot.maintenance && !snapshot.constraints_left);
    CU_ASSERT_EQUAL(snapshot.observer.node, 0);
    CU_ASSERT(snapshot.observer.quorate);
    CU_ASSERT_EQUAL(snapshot.observer.ring, UINT64_C(1) << 32 ^ 0x16);
    CU_ASSERT_EQUAL(snapshot.votes.expected, 3);
    CU_ASSERT_EQUAL(snapshot.votes.total, 3);
    CU_ASSERT_EQUAL(snapshot.votes.needed, 2);
    CU_ASSERT_EQUAL(snapshot.votes.members, 3);
    CU_ASSERT_EQUAL(snapshot.votes.witness, 0);
    CU_ASSERT(!snapshot.votes.two_node && !snapshot.votes.auto_tie_breaker);
    for (uint32_t i = 0; i < 3; i++) {
        const struct snapshot_node *node = &snapshot.nodes[i];
        char name[8];
        snprintf(name, sizeof name, "node%u", i + 1);
        CU_ASSERT_STRING_EQUAL(node->name, name);
        CU_ASSERT_STRING_EQUAL(node->id, name + 4);
        CU_ASSERT_STRING_EQUAL(node->site, i == 2 ? "west" : "east");
        CU_ASSERT(node->facts.member && node->facts.clean && node->facts.storage_ok);
        CU_ASSERT_EQUAL(node->facts.standby, CAU_STANDBY_NO);
        CU_ASSERT_EQUAL(node->facts.feature_set, 3016001);
        CU_ASSERT_EQUAL(node->facts.votes, 1);
        CU_ASSERT_EQUAL(node->facts.kind, CAU_KIND_MEMBER);
        CU_ASSERT_EQUAL(node->facts.boot_id, 0); /* only the node itself knows */
        CU_ASSERT_EQUAL(node->facts.roles_promoted, i == 0);
    }
    done(&snapshot);
}

/* A group is one role; the fence device is none; an instance of a clone is one that cannot move. */
static void test_roles(void)
{
    struct snapshot snapshot = read_snapshot("idle.json");
    CU_ASSERT_EQUAL(snapshot.role_count, 5 + 3 + 3);
    CU_ASSERT_EQUAL(snapshot.nodes[0].facts.roles, 1 + 2); /* dummy3, two instances */
    CU_ASSERT_EQUAL(snapshot.nodes[1].facts.roles, 2 + 2); /* ip, the group, */
    CU_ASSERT_EQUAL(snapshot.nodes[2].facts.roles, 2 + 2);
    CU_ASSERT_PTR_NOT_NULL_FATAL(role(&snapshot, "web", "node2"));
    CU_ASSERT(role(&snapshot, "web", "node2")->movable);
    CU_ASSERT_PTR_NULL(role(&snapshot, "web-a", "node2"));
    CU_ASSERT_PTR_NULL(role(&snapshot, "fence", "node1"));
    CU_ASSERT_PTR_NOT_NULL_FATAL(role(&snapshot, "db-one", "node1"));
    CU_ASSERT(role(&snapshot, "db-one", "node1")->promoted);
    CU_ASSERT(!role(&snapshot, "db-one", "node1")->movable);
    CU_ASSERT(!role(&snapshot, "db-one", "node2")->promoted);
    done(&snapshot);
}

static void test_draining(void)
{
    struct snapshot snapshot = read_snapshot("draining.json");
    const struct snapshot_node *node = &snapshot.nodes[2];
    CU_ASSERT(!snapshot.idle);
    CU_ASSERT_EQUAL(node->facts.standby, CAU_STANDBY_OURS);
    CU_ASSERT(!node->undrained && !node->facts.maintenance);
    CU_ASSERT_STRING_EQUAL(node->away, "dummy1 dummy2");
    CU_ASSERT_EQUAL(node->facts.roles_away, 1); /* dummy2 takes its time */
    CU_ASSERT_EQUAL(node->facts.roles, 1 + 2);
    done(&snapshot);
}

static void test_suspended(void)
{
    struct snapshot snapshot = read_snapshot("suspended.json");
    const struct snapshot_node *node = &snapshot.nodes[2];
    CU_ASSERT(snapshot.idle);
    CU_ASSERT_EQUAL(snapshot.observer.node, 1);
    CU_ASSERT_EQUAL(node->facts.standby, CAU_STANDBY_OURS);
    CU_ASSERT(node->facts.member); /* in standby, not gone */
    CU_ASSERT_STRING_EQUAL(node->mark, "00000000000000030000000000000004:0000000000000007");
    CU_ASSERT_EQUAL(node->facts.roles, 0);
    CU_ASSERT_EQUAL(node->facts.roles_away, 2);
    CU_ASSERT_EQUAL(snapshot.lock.epoch, 7);
    CU_ASSERT_EQUAL(snapshot.lock.phase, CAU_LOCK_HELD);
    CU_ASSERT_EQUAL(snapshot.lock.owner.hi, 3);
    CU_ASSERT_EQUAL(snapshot.lock.stamp, INT64_C(1795386000000));
    CU_ASSERT_STRING_EQUAL(snapshot.progress, "AHByb2dyZXNz/w==");
    CU_ASSERT_EQUAL(snapshot.request.id, 4);
    CU_ASSERT_EQUAL(snapshot.request.kind, CAU_REQUEST_PAUSE);
    done(&snapshot);
}

/* The node that was cut off, and the other two. */
static void test_a_partition(void)
{
    struct snapshot minority = read_snapshot("minority.json");
    CU_ASSERT_EQUAL(minority.observer.node, 2);
    CU_ASSERT(!minority.observer.quorate);
    CU_ASSERT_EQUAL(minority.votes.total, 1);
    CU_ASSERT_EQUAL(minority.votes.members, 1);
    CU_ASSERT_EQUAL(minority.votes.needed, 2);
    CU_ASSERT(!minority.nodes[0].facts.member && minority.nodes[2].facts.member);
    CU_ASSERT_EQUAL(minority.nodes[2].facts.roles, 0);
    CU_ASSERT(minority.idle); /* what it would do is blocked */
    CU_ASSERT_PTR_NOT_NULL(role(&minority, "web", ""));
    struct snapshot majority = read_snapshot("majority.json");
    CU_ASSERT(majority.observer.quorate);
    CU_ASSERT(majority.observer.ring != minority.observer.ring);
    CU_ASSERT_EQUAL(majority.votes.total, 2);
    CU_ASSERT(!majority.nodes[2].facts.member && majority.nodes[2].facts.clean);
    CU_ASSERT_EQUAL(majority.nodes[2].facts.feature_set, 0);
    snapshot_done(&minority);
    done(&majority);
}

static void test_odd_things(void)
{
    struct snapshot snapshot = read_snapshot("odd.json");
    CU_ASSERT(snapshot.maintenance && snapshot.constraints_left);
    CU_ASSERT_EQUAL_FATAL(snapshot.node_count, 4);
    CU_ASSERT_STRING_EQUAL(snapshot.nodes[3].name, "far");
    CU_ASSERT_EQUAL(snapshot.nodes[3].facts.kind, CAU_KIND_REMOTE);
    CU_ASSERT(!snapshot.nodes[3].facts.clean);
    CU_ASSERT(!snapshot.nodes[0].facts.storage_ok && snapshot.nodes[1].facts.storage_ok);
    CU_ASSERT_EQUAL(snapshot.nodes[1].facts.standby, CAU_STANDBY_OTHER); /* no mark of ours */
    CU_ASSERT_STRING_EQUAL(snapshot.nodes[1].node_state, "Installing");
    CU_ASSERT_STRING_EQUAL(snapshot.nodes[0].node_state, "");
    done(&snapshot);
}

/* ---- variations ---- */

/* The text with one part replaced, malloc'd; it must be there. */
static char *with(const char *text, const char *old, const char *fresh)
{
    const char *at = strstr(text, old);
    CU_ASSERT_PTR_NOT_NULL_FATAL(at);
    return xasprintf("%.*s%s%s", (int)(at - text), text, fresh, at + strlen(old));
}

static void test_not_whole(void)
{
    struct wire_look look = read_look("idle.json");
    const char **texts[] = {&look.cluster.quorum, &look.cluster.nodelist, &look.cluster.cib,
                            &look.cluster.mon, &look.cluster.simulate};
    static const char *const bad[] = {"", NULL, "Cannot initialize", "<cib><configuration>",
                                      "<other/>"};
    for (size_t i = 0; i < 5; i++) {
        const char *good = *texts[i];
        for (size_t k = 0; k < 5; k++) {
            struct snapshot snapshot;
            *texts[i] = bad[k];
            int rc = snapshot_read(&snapshot, &look.cluster);
            /* a nodelist of other lines is one without votes */
            CU_ASSERT_EQUAL(rc, i == 1 && k >= 2 ? 0 : -EAGAIN);
            snapshot_done(&snapshot);
        }
        *texts[i] = good;
    }
    cau_pool_done(&pool);
}

static void test_votes(void)
{
    struct wire_look look = read_look("idle.json");
    struct snapshot snapshot;
    char *nodelist = xasprintf("%snodelist.node.1.quorum_votes (u8) = 3\n", /* any order */
                               look.cluster.nodelist);
    look.cluster.nodelist = nodelist;
    look.cluster.quorum = "Nodes:            2\nNode ID:          3\nRing ID:          2.1f4\n"
                          "Quorate:          Yes\nExpected votes:   6\nHighest expected: 7\n"
                          "Total votes:      5\nQuorum:           4 Activity blocked\n"
                          "Flags:            2Node Quorate AutoTieBreaker LastManStanding "
                          "AllowDownscale Qdevice \n\nMembership information\n"
                          "    Nodeid      Votes    Qdevice Name\n"
                          "         1          1    A,V,NMW node1\n"
                          "         0          2            Qdevice\n";
    CU_ASSERT_EQUAL_FATAL(snapshot_read(&snapshot, &look.cluster), 0);
    CU_ASSERT_EQUAL(snapshot.nodes[1].facts.votes, 3);
    CU_ASSERT_EQUAL(snapshot.nodes[2].facts.votes, 1);
    CU_ASSERT_EQUAL(snapshot.observer.node, 2);
    CU_ASSERT_EQUAL(snapshot.observer.ring, UINT64_C(2) << 32 ^ 0x1f4);
    CU_ASSERT_EQUAL(snapshot.votes.expected, 7);
    CU_ASSERT_EQUAL(snapshot.votes.needed, 4);
    CU_ASSERT_EQUAL(snapshot.votes.witness, 2);
    CU_ASSERT(snapshot.nodes[0].in_corosync && !snapshot.nodes[1].in_corosync);
    CU_ASSERT(snapshot.votes.two_node && snapshot.votes.auto_tie_breaker);
    CU_ASSERT(snapshot.votes.last_man_standing && snapshot.votes.allow_downscale);
    free(nodelist);
    done(&snapshot);
}

/* Each form in which Corosync writes the id of a membership, and what is none. */
static void test_rings(void)
{
    static const struct {
        const char *told;
        uint32_t representative, number;
    } rings[] = {
        {"a.5", 10, 5},    {"c0a80a01.1f4", 0xc0a80a01, 0x1f4},  {"1/500", 1, 500},
        {"10/16", 10, 16}, {"-1062729215/500", 0xc0a80a01, 500}, {"", 0, 0},
        {"500", 0, 0},
    };
    struct wire_look look = read_look("idle.json");
    const char *quorum = look.cluster.quorum;
    for (size_t i = 0; i < sizeof rings / sizeof *rings; i++) {
        struct snapshot snapshot;
        char *line = xasprintf("Ring ID:          %s\n", rings[i].told);
        char *text = with(quorum, "Ring ID:          1.16\n", line);
        look.cluster.quorum = text;
        int rc = snapshot_read(&snapshot, &look.cluster);
        uint64_t ring = (uint64_t)rings[i].representative << 32 ^ rings[i].number;
        CU_ASSERT_EQUAL(rc, ring == 0 ? -EAGAIN : 0);
        CU_ASSERT_EQUAL(snapshot.observer.ring, ring);
        snapshot_done(&snapshot);
        free(line);
        free(text);
    }
    cau_pool_done(&pool);
}

/* Corosync before 3 forms clusters by multicast, of nodes that no list names; and some have a list
 * without names, or without ids. */
static void test_nodelists(void)
{
    static const struct {
        const char *text;
        uint16_t votes; /* of node2, which is not there */
    } lists[] = {
        {"\n", 1},
        {"nodelist.node.0.ring0_addr (str) = 10.0.0.1\nnodelist.node.0.nodeid (u32) = 1\n"
         "nodelist.node.1.ring0_addr (str) = 10.0.0.2\nnodelist.node.1.nodeid (u32) = 2\n"
         "nodelist.node.1.quorum_votes (u32) = 2\n",
         2},
        {"nodelist.node.0.name (str) = node1\nnodelist.node.1.name (str) = node2\n"
         "nodelist.node.1.quorum_votes (u32) = 2\n",
         2},
    };
    struct wire_look look = read_look("idle.json");
    char *quorum = with(look.cluster.quorum, "         2          1 node2\n", "");
    char *more = with(quorum, "         3          1 node3\n", "         3          4 node3\n");
    look.cluster.quorum = more;
    for (size_t i = 0; i < sizeof lists / sizeof *lists; i++) {
        struct snapshot snapshot;
        look.cluster.nodelist = lists[i].text;
        CU_ASSERT_EQUAL_FATAL(snapshot_read(&snapshot, &look.cluster), 0);
        CU_ASSERT_EQUAL(snapshot.observer.node, 0);
        CU_ASSERT_EQUAL(snapshot.nodes[0].facts.votes, 1);
        CU_ASSERT_EQUAL(snapshot.nodes[1].facts.votes, lists[i].votes);
        CU_ASSERT_EQUAL(snapshot.nodes[2].facts.votes, 4);
        snapshot_done(&snapshot);
    }
    free(quorum);
    free(more);
    cau_pool_done(&pool);
}

/* Recorded from three nodes with Corosync 2.4.6: all together, then without node2 and its two
 * votes. */
static void test_corosync_2(void)
{
    for (int whole = 0; whole <= 1; whole++) {
        struct wire_look look = read_look("idle.json");
        struct snapshot snapshot;
        char *quorum = read_all(whole ? "corosync2-whole.txt" : "corosync2-half.txt");
        char *nodelist = read_all("corosync2-nodelist.txt");
        look.cluster.quorum = quorum;
        look.cluster.nodelist = nodelist;
        CU_ASSERT_EQUAL_FATAL(snapshot_read(&snapshot, &look.cluster), 0);
        CU_ASSERT_EQUAL(snapshot.observer.node, 0);
        CU_ASSERT_EQUAL(snapshot.observer.quorate, whole);
        CU_ASSERT_EQUAL(snapshot.votes.total, whole ? 4 : 2);
        CU_ASSERT_EQUAL(snapshot.votes.needed, 3);
        CU_ASSERT_EQUAL(snapshot.nodes[1].facts.votes, 2);
        free(quorum);
        free(nodelist);
        done(&snapshot);
    }
}

/* A cluster as it is right after its making: no resources, and perhaps no name. */
static void test_a_young_cluster(void)
{
    struct wire_look look = read_look("idle.json");
    char *mon = strdup(look.cluster.mon), *from = strstr(mon, "<resources>");
    char *name = with(look.cluster.cib, "name=\"cluster-name\"", "name=\"another\"");
    char *list = xasprintf("%stotem.cluster_name (str) = my own\n", look.cluster.nodelist);
    const char *to = strstr(mon, "</resources>") + strlen("</resources>");
    memmove(from, to, strlen(to) + 1);
    look.cluster.mon = mon;
    look.cluster.cib = name;
    struct snapshot snapshot;
    CU_ASSERT_EQUAL_FATAL(snapshot_read(&snapshot, &look.cluster), 0);
    CU_ASSERT_EQUAL(snapshot.role_count, 0);
    CU_ASSERT_EQUAL(snapshot.nodes[0].facts.roles, 0);
    CU_ASSERT_STRING_EQUAL(snapshot.cluster_name, "node1");
    snapshot_done(&snapshot);
    look.cluster.nodelist = list;
    CU_ASSERT_EQUAL_FATAL(snapshot_read(&snapshot, &look.cluster), 0);
    CU_ASSERT_STRING_EQUAL(snapshot.cluster_name, "my own");
    free(mon);
    free(name);
    free(list);
    done(&snapshot);
}

/* Corosync can do without votequorum; Caucus cannot, and says so. */
static void test_without_votes(void)
{
    struct wire_look look = read_look("idle.json");
    struct snapshot snapshot;
    look.cluster.quorum = "Quorum provider:  Not configured\nNodes:            3\n"
                          "Node ID:          1\nRing ID:          16\nQuorate:          Yes\n";
    CU_ASSERT_EQUAL(snapshot_read(&snapshot, &look.cluster), -ENOTSUP);
    done(&snapshot);
}

static void test_stop_that_failed(void)
{
    struct wire_look look = read_look("idle.json");
    struct snapshot snapshot;
    char *mon = with(look.cluster.mon, "</resources>",
                     "</resources><failures><failure node=\"node1\" task=\"monitor\"/>"
                     "<failure node=\"node2\" task=\"stop\"/></failures>");
    look.cluster.mon = mon;
    CU_ASSERT_EQUAL_FATAL(snapshot_read(&snapshot, &look.cluster), 0);
    CU_ASSERT(snapshot.nodes[0].facts.clean && !snapshot.nodes[1].facts.clean);
    free(mon);
    done(&snapshot);
}

/* The mark alone is no suspend, and maintenance with it is one without draining. */
static void test_marks(void)
{
    struct wire_look look = read_look("suspended.json");
    struct snapshot snapshot;
    const char *standby = "name=\"standby\" value=\"on\"";
    char *mon = with(look.cluster.mon, "standby=\"true\"", "standby=\"false\"");
    char *cib = with(look.cluster.cib, standby, "name=\"standby\" value=\"off\"");
    char *kept = with(look.cluster.cib, standby, "name=\"maintenance\" value=\"true\"");
    look.cluster.mon = mon;
    look.cluster.cib = cib;
    CU_ASSERT_EQUAL_FATAL(snapshot_read(&snapshot, &look.cluster), 0);
    CU_ASSERT_EQUAL(snapshot.nodes[2].facts.standby, CAU_STANDBY_NO);
    snapshot_done(&snapshot);
    look.cluster.cib = kept;
    CU_ASSERT_EQUAL_FATAL(snapshot_read(&snapshot, &look.cluster), 0);
    CU_ASSERT_EQUAL(snapshot.nodes[2].facts.standby, CAU_STANDBY_OURS);
    CU_ASSERT(snapshot.nodes[2].undrained);
    free(mon);
    free(cib);
    free(kept);
    done(&snapshot);
}

/* An operation that was sent and not answered is work, though the scheduler has no more to do. */
static void test_pending(void)
{
    struct wire_look look = read_look("draining.json"), idle = read_look("idle.json");
    struct snapshot snapshot;
    look.cluster.simulate = idle.cluster.simulate;
    CU_ASSERT_EQUAL_FATAL(snapshot_read(&snapshot, &look.cluster), 0);
    CU_ASSERT(!snapshot.idle);
    done(&snapshot);
}

static void test_a_lock_of_others(void)
{
    struct wire_look look = read_look("suspended.json");
    struct snapshot snapshot;
    char *cib = with(look.cluster.cib, ":Held:", ":Grabbed:");
    look.cluster.cib = cib;
    CU_ASSERT_EQUAL_FATAL(snapshot_read(&snapshot, &look.cluster), 0);
    CU_ASSERT_EQUAL(snapshot.lock.epoch, 0);
    CU_ASSERT_PTR_NOT_NULL(strstr(snapshot.lock_text, ":Grabbed:"));
    free(cib);
    done(&snapshot);
}

/* ---- the rest ---- */

static void test_homeless(void)
{
    struct snapshot snapshot = read_snapshot("idle.json");
    char *xml = read_all("what-if-node1-is-out.xml");
    char *roles = snapshot_homeless(&snapshot, "node1", xml);
    CU_ASSERT_PTR_NOT_NULL_FATAL(roles);
    CU_ASSERT_STRING_EQUAL(roles, "dummy3"); /* may run on node1 only */
    free(roles);
    roles = snapshot_homeless(&snapshot, "node2", xml);
    CU_ASSERT_PTR_NOT_NULL_FATAL(roles);
    CU_ASSERT_STRING_EQUAL(roles, "");
    free(roles);
    roles = snapshot_homeless(&snapshot, "node9", "<a><revised_cluster_status/></a>");
    CU_ASSERT_PTR_NOT_NULL_FATAL(roles); /* where there are no resources */
    CU_ASSERT_STRING_EQUAL(roles, "");
    free(roles);
    CU_ASSERT_PTR_NULL(snapshot_homeless(&snapshot, "node1", "nonsense"));
    CU_ASSERT_PTR_NULL(snapshot_homeless(&snapshot, "node1", ""));
    free(xml);
    done(&snapshot);
}

/* Where what was promoted stays where it went, so does whatever must stand beside it: by a group's
 * member, through another, in a set. What is kept away from it, or stands beside another clone's
 * instance, comes back. */
static void test_what_follows_a_promoted_role(void)
{
    static const char ties[] =
        "<rsc_colocation id=\"c1\" rsc=\"ip\" with-rsc=\"web\" score=\"100\"/>"
        "<rsc_colocation id=\"c2\" rsc=\"web-a\" with-rsc=\"db\" with-rsc-role=\"%s\" "
        "score=\"INFINITY\"/>"
        "<rsc_colocation id=\"c3\" rsc=\"dummy1\" with-rsc=\"ip\" score=\"-INFINITY\"/>"
        "<rsc_colocation id=\"c4\" rsc=\"dummy2\" with-rsc=\"everywhere\" score=\"INFINITY\"/>"
        "<rsc_colocation id=\"c5\" score=\"INFINITY\"><resource_set id=\"s\">"
        "<resource_ref id=\"dummy3\"/><resource_ref id=\"web\"/></resource_set></rsc_colocation>"
        "</constraints>";
    static const char *const names[] = {"Promoted", "Master", "Started"};
    struct wire_look look = read_look("idle.json");
    const char *cib = look.cluster.cib;
    for (size_t i = 0; i < 3; i++) {
        struct snapshot snapshot;
        char constraints[1024];
        snprintf(constraints, sizeof constraints, ties, names[i]);
        char *text = with(cib, "</constraints>", constraints);
        look.cluster.cib = text;
        CU_ASSERT_EQUAL_FATAL(snapshot_read(&snapshot, &look.cluster), 0);
        char *back = snapshot_not_promoted(&snapshot, "dummy1 dummy2 dummy3 web ip db/Promoted");
        CU_ASSERT_PTR_NOT_NULL_FATAL(back);
        CU_ASSERT_STRING_EQUAL(back, i < 2 ? "dummy1 dummy2" : "dummy1 dummy2 dummy3 web ip");
        free(back);
        free(text);
        snapshot_done(&snapshot);
    }
    cau_pool_done(&pool);
}

/* When the cluster switched a node off, in each form of its versions and time zones. */
static void test_fenced(void)
{
    static const struct {
        const char *completed;
        cau_msec at;
    } cases[] = {{"2026-12-18 17:00:00Z", INT64_C(1797613200000)},
                 {"2026-12-18 18:30:00 +01:30", INT64_C(1797613200000)},
                 {"2026-12-18 12:00:00.123456 -05:00", INT64_C(1797613200000)},
                 {"2026-12-18 17:00:00.123456Z", INT64_C(1797613200000)},
                 {"&lt;undefined time&gt;", 0},
                 {"2026-12-18 17:00:00", 0}};
    struct wire_look look = read_look("idle.json");
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct snapshot snapshot;
        char event[300];
        snprintf(event, sizeof event,
                 "<fencing><fence_event target=\"node2\" completed=\"%s\"/>"
                 "<fence_event target=\"node1\" status=\"pending\"/></fencing>",
                 cases[i].completed);
        look.cluster.fencing = event;
        CU_ASSERT_EQUAL_FATAL(snapshot_read(&snapshot, &look.cluster), 0);
        CU_ASSERT_EQUAL(snapshot.nodes[1].facts.fenced_at, cases[i].at);
        CU_ASSERT_EQUAL(snapshot.nodes[0].facts.fenced_at, 0);
        CU_ASSERT(snapshot.nodes[0].fencing_pending && !snapshot.nodes[1].fencing_pending);
        snapshot_done(&snapshot);
    }
    cau_pool_done(&pool);
}

static void test_boot_ids(void)
{
    CU_ASSERT_EQUAL(snapshot_boot("3d5eebd8-8279-4b4b-a2c6-083af4a72b04"),
                    UINT64_C(0x3d5eebd882794b4b));
    CU_ASSERT_EQUAL(snapshot_boot("3d5eebd882794b4b"), UINT64_C(0x3d5eebd882794b4b));
    CU_ASSERT_EQUAL(snapshot_boot("3d5eebd8"), 0);
    CU_ASSERT_EQUAL(snapshot_boot(""), 0);
    CU_ASSERT_EQUAL(snapshot_boot(NULL), 0);
    CU_ASSERT_EQUAL(snapshot_boot("no such file, really"), 0);
}

static void test_without_pacemaker(void)
{
    struct wire_look look = {.node.name = "alone", .has_cluster = true};
    struct snapshot snapshot;
    CU_ASSERT_EQUAL_FATAL(snapshot_read_look(&snapshot, &look, KIND_MACHINE),
                          0); /* nothing is stored yet */
    CU_ASSERT_EQUAL_FATAL(snapshot.node_count, 1);
    CU_ASSERT_STRING_EQUAL(snapshot.nodes[0].name, "alone");
    CU_ASSERT_STRING_EQUAL(snapshot.cluster_name, "alone");
    CU_ASSERT(snapshot.observer.quorate && snapshot.observer.ring != 0 && snapshot.idle);
    CU_ASSERT_EQUAL(snapshot.votes.needed, 1);
    CU_ASSERT(snapshot.nodes[0].facts.member && snapshot.nodes[0].facts.clean);
    CU_ASSERT_EQUAL(snapshot.nodes[0].facts.standby, CAU_STANDBY_NO);
    snapshot_done(&snapshot);
    look.cluster.store = "not json";
    CU_ASSERT_EQUAL(snapshot_read_look(&snapshot, &look, KIND_MACHINE), -EAGAIN);
    snapshot_done(&snapshot);
    look.has_cluster = false;
    CU_ASSERT_EQUAL(snapshot_read_look(&snapshot, &look, KIND_MACHINE), -EAGAIN);
    snapshot_done(&snapshot);
}

static const struct unit_test tests[] = {
    {"idle", test_idle},
    {"roles", test_roles},
    {"draining", test_draining},
    {"suspended", test_suspended},
    {"a partition", test_a_partition},
    {"odd things", test_odd_things},
    {"not whole", test_not_whole},
    {"votes", test_votes},
    {"rings", test_rings},
    {"nodelists", test_nodelists},
    {"Corosync 2", test_corosync_2},
    {"a young cluster", test_a_young_cluster},
    {"without votes", test_without_votes},
    {"a stop that failed", test_stop_that_failed},
    {"marks", test_marks},
    {"pending", test_pending},
    {"a lock of others", test_a_lock_of_others},
    {"homeless", test_homeless},
    {"what follows a promoted role", test_what_follows_a_promoted_role},
    {"fenced", test_fenced},
    {"boot ids", test_boot_ids},
    {"without Pacemaker", test_without_pacemaker},
};

int main(void)
{
    return UNIT_MAIN("snapshots of a cluster", tests);
}
