/* core/quorum against the replay of all messages in quorum_replay.h. Random clusters, and some that
 * were found this way, show the same by both. */
#include "tests/lib/unit.h"
#include "tests/unit/core/quorum/quorum_replay.h"

#include <stdio.h>
#include <string.h>

/* ---- random clusters ---- */

static void set_up(void)
{
    memset(all, 0, sizeof all);
    for (uint32_t i = 0; i < qw.n; i++) {
        all[i] = (struct one){.votes = qw.nodes[i].votes, .deadline = CAU_NEVER};
    }
    qw_set_up();
}

static void draw(void)
{
    do {
        bool equal = qw_pick(3) > 0;

        qw_lay_out(2 + qw_pick(NODES - 1));
        for (size_t i = 0; i < qw.n; i++) {
            qw.nodes[i].votes = equal ? 1 : qw_pick(4);
        }
        qw.options.wait_for_all = (enum cau_quorum_switch)qw_pick(3);
        qw.options.two_node = qw_pick(8) == 0;
        qw.options.last_man_standing = qw_pick(2) == 0;
        qw.options.auto_tie_breaker = qw_pick(3) == 0;
        qw_draw_tie();
        qw.options.expected_votes_tracking = qw_pick(3) == 0;
        qw.options.allow_downscale = qw_pick(4) == 0;
        qw.options.device = qw_pick(2) ? CAU_QUORUM_DEVICE_FFSPLIT : CAU_QUORUM_DEVICE_NONE;
        qw.options.device_votes = qw_pick(3) == 0 ? CAU_QUORUM_NONE : 1 + qw_pick(2);
        qw.options.expected_votes = qw_pick(3) == 0 ? 1 + qw_pick((uint32_t)qw.n + 3) : 0;
    } while (cau_quorum_refused(&qw.options, qw.nodes, qw.n));
    set_up();
}

/* A new membership of a partition, sometimes in another order. */
static void settle(uint32_t part, bool any_order, const uint32_t *left)
{
    uint32_t members[NODES];
    size_t n = qw_members_of(&qw, part, members);

    for (size_t i = n; any_order && i > 1; i--) {
        size_t other = qw_pick((uint32_t)i);
        uint32_t moved = members[i - 1];

        members[i - 1] = members[other];
        members[other] = moved;
    }
    if (n > 0) {
        change_after(members, (uint32_t)n, left);
    }
}

static void something(void)
{
    uint32_t node = qw_pick((uint32_t)qw.n);

    qw.now += 100;
    switch (qw_pick(6)) {
    case 0:
    case 1:
        if (qw.nodes[node].up) {
            break;
        }
        qw.part[node] = qw_pick(2);
        start(node);
        if (qw_pick(3) > 0) {
            settle(qw.part[node], false, NULL);
        }
        break;
    case 2:
        if (!qw.nodes[node].up) {
            break;
        }
        stop(node);
        if (qw_pick(4) > 0) {
            settle(qw.part[node], true, NULL);
        }
        break;
    case 3:
        for (uint32_t i = 0; i < qw.n; i++) {
            qw.part[i] = qw_pick(3) == 0 ? qw_pick(3) : qw.part[i];
        }
        for (uint32_t part = 0; part < 3; part++) {
            settle(part, qw_pick(2) == 0, NULL);
        }
        break;
    case 4:
        tick();
        break;
    case 5:
        if (qw.nodes[node].up) {
            settle(qw.part[node], false, NULL);
            stop(node);
            settle(qw.part[node], true, &node);
        }
        break;
    }
}

/* With a device, `highest` is only an upper bound. A node may then ask for more votes. */
static bool is_cautious(void)
{
    bool above = false, below = false;

    for (uint32_t i = 0; i < qw.n; i++) {
        above |= all[i].up && qw.nodes[i].highest > count_of(&all[i]).highest;
        below |= all[i].up && (qw.nodes[i].highest < count_of(&all[i]).highest ||
                               qw.nodes[i].quorum < all[i].quorum);
    }
    return qw.rules.device_votes > 0 && above && !below;
}

static bool agrees_on(uint64_t seed)
{
    qw_seed = seed;
    draw();
    for (unsigned i = 0; i < 30; i++) {
        something();
        if (!agree()) {
            return is_cautious();
        }
    }
    return true;
}

static void compare(uint64_t seed)
{
    if (!agrees_on(seed)) {
        printf("\n  the cluster of seed %llu differs\n", (unsigned long long)seed);
        CU_FAIL_FATAL("the model and the replay differ");
    }
}

static void test_random(void)
{
    for (uint64_t seed = 0; seed < 20000; seed++) {
        compare(seed);
    }
    compare(262634); /* two_node with more than two members */
    compare(359762); /* a new member whose message looks like one already held */
}

/* ---- found this way ---- */

/* What later members said before counts until they are heard, the own word not among it: node 0
 * needs 2 votes, 3 if it took its own for one of those still to come, or none of them. */
static void test_later_ones(void)
{
    qw_lay_out(3);
    qw.nodes[0].votes = qw.nodes[1].votes = 2;
    qw.nodes[2].votes = 0;
    qw.options.wait_for_all = CAU_QUORUM_OFF;
    qw.options.last_man_standing = true;
    qw.options.expected_votes = 1;
    set_up();
    start(0);
    start(1);
    change((const uint32_t[]){0, 1}, 2);
    stop(1);
    change((const uint32_t[]){0}, 1);
    start(2);
    change((const uint32_t[]){0, 2}, 2);
    change((const uint32_t[]){2, 0}, 2);
    CU_ASSERT_TRUE(agree());
    qw_shows(0, 1, 2, 2, 2);
    qw_shows(2, 1, 2, 2, 2);
}

/* Node 2 spoke first in its former membership with node 1, which has not noticed that it restarted,
 * and again in the new one with node 3: of those two nobody is missing. */
static void test_two_fresh_ones(void)
{
    qw_lay_out(4);
    qw.options.last_man_standing = true;
    set_up();
    start(1);
    start(2);
    change((const uint32_t[]){2, 1}, 2);
    stop(2);
    start(2);
    start(3);
    change((const uint32_t[]){2, 3}, 2);
    change((const uint32_t[]){1, 2, 3}, 3);
    CU_ASSERT_TRUE(agree());
    CU_ASSERT_EQUAL(qw.nodes[2].deadline, CAU_NEVER);
    qw_shows(2, 1, 4, 3, 3);
}

/* Node 0 has stopped, and nobody has noticed: it still breaks the tie. */
static void test_missed_tie_breaker(void)
{
    qw_lay_out(2);
    qw.nodes[0].votes = 0;
    qw.options.wait_for_all = CAU_QUORUM_ON;
    qw.options.last_man_standing = qw.options.auto_tie_breaker = true;
    set_up();
    start(0);
    start(1);
    change((const uint32_t[]){0, 1}, 2);
    stop(0);
    tick();
    CU_ASSERT_TRUE(agree());
    qw_shows(1, 1, 2, 2, 1);
}

/* ---- histories: mostly members of one partition that disagree ---- */

enum { WFA = 1, TWO = 2, LMS = 4, ATB = 8, HIGH = 16, TRACK = 32, DOWN = 64 };

/* Steps: +2 starts a node, -2 stops it, t ends a window, 201 is a membership in the order of its
 * messages, and 01/2 is one that node 2 has left cleanly. =25 makes node 2 expect 5 votes: the
 * short cuts must hold however members came to disagree. */
struct history {
    const char *votes; /* a digit for each node */
    unsigned options, expected_votes;
    const char *steps;
};

static void play(const char *step)
{
    uint32_t members[NODES], n = 0, left;

    qw.now += 100;
    if (*step == '+' || *step == '-') {
        (*step == '+' ? start : stop)((uint32_t)(step[1] - '0'));
    } else if (*step == '=') {
        struct cau_quorum_node *node = &qw.nodes[step[1] - '0'];

        all[step[1] - '0'].expected = node->expected = (uint32_t)(step[2] - '0');
        node->highest = larger(node->expected, node->seen);
    } else if (*step == 't') {
        tick();
    } else {
        for (; *step >= '0'; step++) {
            members[n++] = (uint32_t)(*step - '0');
        }
        left = *step == '/' ? (uint32_t)(step[1] - '0') : CAU_QUORUM_NONE;
        change_after(members, n, *step == '/' ? &left : NULL);
    }
}

static bool agrees_in(const struct history *history)
{
    bool same = true;

    qw_lay_out(strlen(history->votes));
    for (size_t i = 0; i < qw.n; i++) {
        qw.nodes[i].votes = (uint32_t)(history->votes[i] - '0');
    }
    qw.options.wait_for_all = history->options & WFA ? CAU_QUORUM_ON : CAU_QUORUM_OFF;
    qw.options.two_node = history->options & TWO;
    qw.options.last_man_standing = history->options & LMS;
    qw.options.auto_tie_breaker = history->options & ATB;
    qw.options.expected_votes_tracking = history->options & TRACK;
    qw.options.allow_downscale = history->options & DOWN;
    qw.options.expected_votes = history->expected_votes;
    qw.tie = history->options & HIGH ? CAU_QUORUM_TIE_HIGHEST : CAU_QUORUM_TIE_LOWEST;
    set_up();
    for (const char *at = history->steps; same && *at; at += strspn(at, " ")) {
        play(at);
        same = agree();
        at += strcspn(at, " ");
    }
    return same;
}

static void test_histories(void)
{
    static const struct history histories[] = {
        {"344220", 0, 2, "+1 +2 12 -2 +0 +5 051 +2 520"},
        {"01240", 0, 1, "+0 +3 03 +2 +4 240 +1 4102"},
        {"210420", 0, 2, "+2 +1 +0 210 +5 +3 53 -0 +0 02 520"},
        {"144", 0, 5, "+1 +2 12 =25 =17 +0 012 =12"},
        {"313", 0, 5, "+1 +2 12 =14 12 =22"},
        {"104010", ATB | DOWN, 1, "+5 +2 +4 524 +3 -2 35/2"},
        {"00130", ATB | DOWN, 0, "+2 +3 +0 +4 2304 -3 24/3"},
        {"114110", ATB | HIGH | DOWN, 1, "+4 +2 +5 425 +0 -2 04/2"},
        {"001102", ATB | HIGH | DOWN, 2, "+5 +2 +4 524 +3 -5 34/5"},
        {"104131", DOWN, 4, "+0 +3 +4 +5 0345 +2 -3 254/3 +1 +3 134 53041"},
        {"01010", LMS, 1, "+0 +4 +3 043 +2 423 t 243"},
        {"12000", LMS, 1, "+3 +0 30 +2 32 t +4 420 t 042"},
        {"421422", WFA, 2, "+3 +5 +1 351 +2 25 +4 1245"},
        {"132", WFA | ATB | DOWN, 0, "+0 +2 +1 021 -1 0/1"},
        {"001112", WFA | DOWN, 0, "+5 +4 +3 +1 +0 54310 -3 540/3"},
        {"443102", WFA | DOWN, 0, "+1 +0 10 +4 +2 +5 +3 -0 42531/0 -5 1243/5"},
        {"101242", WFA | TWO | DOWN, 2, "+3 +4 +5 +0 +2 34502 +1 145 -5 41/5 +5 20531"},
    };

    for (size_t i = 0; i < COUNT(histories); i++) {
        if (!agrees_in(&histories[i])) {
            printf("\n  differs: %s\n", histories[i].steps);
            CU_FAIL("the model and the replay differ");
        }
    }
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"histories", test_histories},
        {"random clusters", test_random},
        {"what later ones said", test_later_ones},
        {"two fresh ones", test_two_fresh_ones},
        {"tie-breaker not yet missed", test_missed_tie_breaker},
    };

    return UNIT_MAIN("quorum_replay", tests);
}
