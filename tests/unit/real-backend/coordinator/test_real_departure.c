/* The fact shut_down, from the snapshots and reports that a coordinator gets. */
#include "real-backend/coordinator/watch/departure.h"
#include "tests/lib/unit.h"

#include <stdio.h>
#include <string.h>

/* One letter for each event. A snapshot shows the node as
 *   m  a member that answers     M  a member that does not answer yet
 *   e  pending in an election    p  pending after it has announced its shutdown
 *   d  down as announced         o  likewise, in the standby of a run
 *   x  lost, without fencing     u  unclean
 *   f  just fenced               w  a member whose fencing is pending
 *   U  unclean, and its fencing is pending
 *   a  a member that has requested its shutdown
 *   c  the DC                    n  down, under a new DC
 *   l  down, and so is the DC    s  a member under a new DC, but Corosync has lost it
 *   h  down, and the fencer does not answer
 * The node reports a new boot after a shutdown (B), or without a record of one (b). */
static const struct {
    const char *events, *answers; /* y: shut_down after that event */
} cases[] = {
    {"bmpdMbmemm", "..yyyyy.yy"}, /* a reboot, on a node without wtmp */
    {"bmdbmx", "..yyy."},
    {"bmdbmufdbm", "..yyy....."},
    {"bmfdbm", "......"}, /* the unclean phase was missed */
    {"bmpuf", "..y.."},   /* a stop failed during the shutdown */
    {"bmxdbm", "......"},
    {"bmobm", "....."},
    {"bmem", "...."},
    {"bmfbmd", ".....y"}, /* an earlier fencing does not count */
    {"bmdmb", "..yy."},   /* only the stack was restarted; then a crash that no snapshot shows */
    {"bmdbmb", "..yyy."},
    {"bmBm", "..yy"},
    {"Bmx", "yy."}, /* a successor finds the node back, */
    {"d", "."},     /* or down, */
    {"f", "."},     /* or down with a fencing of unknown age */
    {"Bd", "y."},
    {"dBm", ".yy"},
    {"bmlnbm", "......"}, /* power loss together with the DC */
    {"bmsn", "...."},
    {"bmnBm", "...yy"}, /* a shutdown together with the DC */
    {"bman", "...y"},
    {"bmBn", "..yy"},
    {"bamn", "...."},
    {"bmnfB", "....."},
    {"bcn", "..y"},
    {"bcuf", "...."},
    {"bmhdh", "...yy"},
    {"bmhf", "...."},
};

static void apply(struct departure *departure, char event, cau_msec *fenced_at)
{
    if (event == 'b' || event == 'B') {
        departure_on_boot(departure, departure->boot_id + 1, event == 'B');
        return;
    }
    *fenced_at += event == 'f';
    const struct snapshot_node node = {
        .id = (char[]){"1"},
        .is_dc = event == 'c',
        .shutting_down = event == 'a',
        .facts = {.member = strchr("mMwacs", event) != NULL,
                  .clean = strchr("uU", event) == NULL,
                  .fenced_at = *fenced_at,
                  .standby = event == 'o' ? CAU_STANDBY_OURS : CAU_STANDBY_NO},
        .fencing_pending = strchr("wU", event) != NULL,
        .rejoining = strchr("ep", event) != NULL,
        .expected_down = strchr("pdofnlh", event) != NULL};
    bool new_dc = strchr("ns", event) != NULL;
    struct snapshot_node nodes[] = {node,
                                    {.id = (char[]){new_dc ? '3' : '2', '\0'},
                                     .is_dc = !node.is_dc,
                                     .facts = {.member = event != 'l', .clean = true}}};
    const struct snapshot snapshot = {.nodes = nodes,
                                      .node_count = 2,
                                      .votes.members = event == 's' ? 1 : 2,
                                      .has_fencing_history = event != 'h'};
    departure_on_snapshot(departure, &snapshot, &node, event == 'm');
}

static void test_sequences(void)
{
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        struct departure departure = {0};
        cau_msec fenced_at = 0;
        char answers[16] = "";
        for (size_t k = 0; cases[i].events[k] != '\0'; k++) {
            apply(&departure, cases[i].events[k], &fenced_at);
            answers[k] = departure_was_orderly(&departure) ? 'y' : '.';
        }
        if (strcmp(answers, cases[i].answers) != 0) {
            printf("\n  %s: %s, expected %s\n", cases[i].events, answers, cases[i].answers);
        }
        CU_ASSERT_STRING_EQUAL(answers, cases[i].answers);
    }
}

static bool awaits_fencing(const char *events)
{
    struct departure departure = {0};
    cau_msec fenced_at = 0;
    for (; *events != '\0'; events++) {
        apply(&departure, *events, &fenced_at);
    }
    return departure_awaits_fencing(&departure);
}

static void test_pending_fencing(void)
{
    CU_ASSERT_TRUE(awaits_fencing("bmUbw"));
    CU_ASSERT_TRUE(awaits_fencing("bmbw")); /* no snapshot has shown it as unclean */
    CU_ASSERT_TRUE(awaits_fencing("Uw"));   /* a successor */
    CU_ASSERT_TRUE(awaits_fencing("bmUh"));
    CU_ASSERT_FALSE(awaits_fencing("bmUbwfbm"));
    CU_ASSERT_FALSE(awaits_fencing("bww")); /* a leftover in the history */
}

static void test_old_fencing_failure(void)
{
    struct snapshot_node node = {
        .id = (char[]){"1"}, .facts = {.member = true, .clean = true}, .fencing_failed_at = 1000};
    const struct snapshot snapshot = {.nodes = &node, .node_count = 1, .has_fencing_history = true};
    struct departure departure = {0}, successor = {0};
    departure_on_snapshot(&departure, &snapshot, &node, true);

    node.facts = (struct cau_node_facts){.fencing_failed = true};
    departure_on_snapshot(&departure, &snapshot, &node, false);
    CU_ASSERT_FALSE(departure_has_new_fencing_failure(&departure, &node));
    departure_on_snapshot(&successor, &snapshot, &node, false);
    CU_ASSERT_TRUE(departure_has_new_fencing_failure(&successor, &node));

    node.fencing_failed_at = 2000;
    departure_on_snapshot(&departure, &snapshot, &node, false);
    CU_ASSERT_TRUE(departure_has_new_fencing_failure(&departure, &node));
}

static const struct unit_test tests[] = {
    {"sequences of events", test_sequences},
    {"a node that rejoins before it is fenced", test_pending_fencing},
    {"a fencing that failed before the node was lost", test_old_fencing_failure},
};

int main(void)
{
    return UNIT_MAIN("how a node left the membership", tests);
}
