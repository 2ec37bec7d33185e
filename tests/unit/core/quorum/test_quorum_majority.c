/* The shortcut of core/quorum/majority.c against the replay of all messages, on random clusters. */
#include "core/quorum/family.h"
#include "tests/lib/quorum_defaults.h"
#include "tests/lib/unit.h"
#include "tests/unit/core/quorum/quorum_world.h"

#include <string.h>

enum { NODES = 7, PARTITIONS = 3, CLUSTERS = 3000, STEPS = 30 };

struct cluster {
    struct cau_quorum_rules rules;
    struct cau_quorum_node nodes[NODES];
};

static struct cluster fast, replayed;
static uint32_t size, partition_of[NODES];
static bool has_device;

static bool draw_cluster(void)
{
    struct cau_quorum_options options;

    options = QUORUM_DEFAULTS;
    size = 1 + qw_pick(NODES);
    bool equal = qw_pick(3) > 0;
    for (uint32_t i = 0; i < size; i++) {
        fast.nodes[i] = (struct cau_quorum_node){.votes = equal ? 1 : qw_pick(4)};
    }
    has_device = qw_pick(2) == 0;
    if (has_device) {
        options.device = CAU_QUORUM_DEVICE_FFSPLIT;
        options.device_votes = qw_pick(3) == 0 ? CAU_QUORUM_NONE : qw_pick(3);
    }
    options.expected_votes = qw_pick(4) == 0 ? 1 + qw_pick(2 * size) : 0;
    if (cau_quorum_refused(&options, fast.nodes, size) != NULL) {
        return false;
    }
    cau_quorum_init(&options, fast.nodes, size, &fast.rules);
    CU_ASSERT(fast.rules.majority_of >= fast.rules.expected);
    replayed = fast;
    replayed.rules.majority_of = 0;
    return true;
}

/* In any order, and mostly with the same vote of the device for all. */
static void change_membership(uint32_t partition)
{
    uint32_t members[NODES] = {0}, count = 0;
    uint8_t votes[NODES], usual = (uint8_t)qw_pick(2);

    for (uint32_t i = 0; i < size; i++) {
        if (fast.nodes[i].up && partition_of[i] == partition) {
            uint32_t place = qw_pick(count + 1);

            votes[count] = qw_pick(6) == 0 ? !usual : usual;
            members[count++] = members[place];
            members[place] = i;
        }
    }
    const uint8_t *given = has_device ? votes : NULL;
    cau_quorum_change(&fast.rules, fast.nodes, members, count, NULL, 0, given, 0);
    cau_quorum_change(&replayed.rules, replayed.nodes, members, count, NULL, 0, given, 0);
}

static void step(void)
{
    bool merges = qw_pick(3) == 0;

    for (uint32_t i = 0; i < size; i++) {
        if (!fast.nodes[i].up && qw_pick(2) == 0) {
            cau_quorum_start(&fast.rules, fast.nodes, i, 0);
            cau_quorum_start(&replayed.rules, replayed.nodes, i, 0);
        } else if (qw_pick(12) == 0) {
            cau_quorum_stop(fast.nodes, i);
            cau_quorum_stop(replayed.nodes, i);
        }
        partition_of[i] = merges ? 0 : qw_pick(5) == 0 ? qw_pick(PARTITIONS) : partition_of[i];
    }
    for (uint32_t partition = 0; partition < PARTITIONS; partition++) {
        change_membership(partition);
    }
}

/* What they report, and what later changes depend on. */
static bool agree(const struct cau_quorum_node *a, const struct cau_quorum_node *b)
{
    return cau_quorum_report_the_same(a, b) && a->flags == b->flags && a->seen == b->seen &&
           a->seen_idle == b->seen_idle && a->sent_flags == b->sent_flags &&
           a->sent_expected == b->sent_expected && a->ring == b->ring && a->lead == b->lead;
}

static void test_random_clusters(void)
{
    uint32_t differences = 0;

    qw_seed = 1;
    for (uint32_t cluster = 0; cluster < CLUSTERS; cluster++) {
        uint32_t steps = draw_cluster() ? STEPS : 0;

        while (steps-- > 0) {
            step();
            for (uint32_t i = 0; i < size; i++) {
                differences += !agree(&fast.nodes[i], &replayed.nodes[i]);
            }
        }
    }
    CU_ASSERT_EQUAL(differences, 0);
}

#define SHORTCUT(...)                                                                              \
    cau_majority_change(&qw.rules, qw.nodes, (const uint32_t[]){__VA_ARGS__},                      \
                        COUNT(((const uint32_t[]){__VA_ARGS__})), NULL)

/* The cost of a large cluster depends on it. With a device, a node alone expects too few votes. */
static void test_usual_cases(void)
{
    qw_lay_out(4);
    qw.options.device = CAU_QUORUM_DEVICE_FFSPLIT;
    qw.options.device_votes = 1;
    qw_set_up();
    for (uint32_t i = 0; i < 4; i++) {
        qw_start_in(&qw, i, 0);
    }
    CU_ASSERT_TRUE(SHORTCUT(0, 1, 2, 3)); /* all start together */
    qw_shows(0, 1, 5, 3, 4);
    cau_quorum_stop(qw.nodes, 0);
    CU_ASSERT_TRUE(SHORTCUT(1, 2, 3)); /* one leaves */
    qw_shows(1, 1, 5, 3, 3);
    qw_start_in(&qw, 0, 0);
    qw_shows(0, 0, 4, 3, 1);
    CU_ASSERT_TRUE(SHORTCUT(0, 1, 2, 3)); /* and returns */
    qw_shows(0, 1, 5, 3, 4);
}

/* Whichever byte of a node changes its report, the cheap comparison notices. */
static void test_report_the_same(void)
{
    const struct cau_quorum_node node = {.up = 1, .quorate = 1};

    for (int family = CAU_QUORUM_VOTEQUORUM; family <= CAU_QUORUM_WINDOWS; family++) {
        const struct cau_quorum_rules rules = {.family = (enum cau_quorum_family)family,
                                               .auto_tie_breaker = true};

        for (size_t i = 0; i < sizeof node; i++) {
            struct cau_quorum_node other = node;
            struct cau_quorum_facts before, after;

            ((unsigned char *)&other)[i] ^= 1;
            cau_quorum_report(&rules, CAU_QUORUM_DEVICE_NONE, &node, &before);
            cau_quorum_report(&rules, CAU_QUORUM_DEVICE_NONE, &other, &after);
            CU_ASSERT_EQUAL(cau_quorum_report_the_same(&node, &other) &&
                                memcmp(&before, &after, sizeof before) != 0,
                            false);
        }
    }
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"random clusters", test_random_clusters},
        {"usual cases", test_usual_cases},
        {"equal reports", test_report_the_same},
    };

    return UNIT_MAIN("quorum_majority", tests);
}
