/* votequorum without the short cuts of core/quorum: every member keeps what each other one said
 * last, hears each message, and counts over all it holds. Each event goes to the model in `qw` too.
 */
#ifndef QUORUM_REPLAY_H
#define QUORUM_REPLAY_H

#include "tests/unit/core/quorum/quorum_world.h"

#include <string.h>

enum { NODES = 8, QUORATE = 1, WAITING = 2, DEVICE = 4, LEAVING = 8 };

struct said {
    bool member;
    uint32_t expected;
    uint32_t life; /* of the sender: who restarts is another one */
    uint8_t flags;
};

struct one {
    bool up, quorate, waiting, shrinks;
    uint32_t votes, expected, quorum, members, members_before, lowest, highest;
    bool here[NODES], here_before[NODES]; /* its membership, and the one before */
    uint32_t life;
    cau_msec deadline;
    uint8_t flags;
    struct said said[NODES]; /* by each node, itself included */
};

static struct one all[NODES];

static uint32_t larger(uint32_t a, uint32_t b)
{
    return a > b ? a : b;
}

static bool holds(const struct one *one, uint32_t node)
{
    return node != CAU_QUORUM_NONE && one->said[node].member;
}

/* ---- counting ---- */

struct count {
    uint32_t votes, nodes, highest; /* expected votes */
    uint32_t total;                 /* with the device, if it votes for this node */
    uint32_t first, last;
};

static struct count count_of(const struct one *one)
{
    struct count ret = {.first = CAU_QUORUM_NONE, .highest = one->expected};

    for (uint32_t i = 0; i < NODES; i++) {
        if (one->said[i].member) {
            ret.votes += all[i].votes;
            ret.nodes++;
            ret.first = ret.first == CAU_QUORUM_NONE ? i : ret.first;
            ret.last = i;
            if (&all[i] != one) {
                ret.highest = larger(ret.highest, one->said[i].expected);
            }
        }
    }
    ret.total = ret.votes + (one->flags & DEVICE ? qw.rules.device_votes : 0);
    return ret;
}

static void wait_again(struct one *one, bool waiting)
{
    one->waiting = waiting;
    one->flags = (uint8_t)((one->flags & ~WAITING) | (waiting ? WAITING : 0));
}

/* Of the list, in its order: who is here, and nobody before that one was so before. */
static bool has_listed(const struct one *one)
{
    bool lost = false;

    for (uint32_t place = 1; place <= NODES; place++) {
        for (uint32_t i = 0; i < qw.n; i++) {
            if (qw.nodes[i].tie_place != place) {
                continue;
            }
            if (one->here[i]) {
                return !lost;
            }
            lost |= one->here_before[i];
        }
    }
    return false;
}

static bool has_tie_breaker(const struct one *one)
{
    switch (qw.tie) {
    case CAU_QUORUM_TIE_LOWEST:
        return holds(one, one->lowest);
    case CAU_QUORUM_TIE_HIGHEST:
        return holds(one, one->highest);
    case CAU_QUORUM_TIE_LISTED:
        return has_listed(one);
    }
    return false;
}

static void judge(struct one *one, const struct count *count)
{
    int64_t gone = (int64_t)one->members_before - (int64_t)one->members;

    if (qw.rules.wait_for_all && one->waiting) {
        if (count->total != one->expected) {
            return;
        }
        wait_again(one, false);
    }
    one->quorate = count->total >= one->quorum;
    if (one->quorate) {
        one->lowest = count->first;
        one->highest = count->last;
    }
    if (qw.rules.auto_tie_breaker && count->total == one->expected / 2 &&
        gone < (int64_t)one->quorum && has_tie_breaker(one)) {
        one->quorate = true;
    }
    one->flags = (uint8_t)((one->flags & ~QUORATE) | (one->quorate ? QUORATE : 0));
    if (qw.rules.wait_for_all) {
        wait_again(one, !one->quorate);
    }
}

/* `shrink`: at the end of a last_man_standing window, or when a node says that it leaves. */
static void recount(struct one *one, bool decrease, bool shrink)
{
    one->expected = larger(one->expected, count_of(one).votes + qw.rules.device_votes);
    struct count count = count_of(one);
    uint32_t shrunk = larger(count.nodes, qw.rules.allow_downscale ? qw.rules.expected : 0);
    uint32_t quorum = larger(shrink ? shrunk : count.highest, count.total) / 2 + 1;

    if (!decrease) {
        quorum = larger(quorum, one->quorum);
    }
    if (qw.rules.two_node && count.nodes <= 2) {
        quorum = 1;
    }
    one->quorum = quorum;
    for (uint32_t i = 0; shrink && i < NODES; i++) {
        one->said[i].expected = one->expected = count.nodes;
    }
    judge(one, &count);
}

/* ---- messages ---- */

static void hear(struct one *one, uint32_t from, uint32_t said_expected, uint8_t flags)
{
    struct said *held = &one->said[from], before = *held;
    bool own = one == &all[from], quorate = flags & QUORATE, decrease = !one->quorate && quorate;
    bool leaves = flags & LEAVING;

    if (own) {
        one->flags = flags;
    }
    if (decrease) {
        one->expected = said_expected;
    }
    *held = (struct said){
        .member = !leaves, .flags = flags, .expected = one->expected, .life = all[from].life};
    if (quorate || qw.rules.tracking) {
        held->expected = said_expected;
    }
    if (own) {
        one->expected = held->expected;
    }
    if (one->shrinks && all[from].votes > 1) {
        one->shrinks = false;
        one->deadline = CAU_NEVER;
    }
    if (own || !before.member || before.flags != flags || before.expected != held->expected) {
        recount(one, decrease || leaves, leaves);
    }
    flags = own ? one->flags : flags;
    if (qw.rules.wait_for_all && (flags & QUORATE) && !(flags & WAITING)) {
        wait_again(one, false);
    }
}

static void new_members(struct one *one, const uint32_t *members, uint32_t n)
{
    bool kept[NODES] = {false};
    uint32_t still = 0;

    for (uint32_t k = 0; k < n; k++) {
        kept[members[k]] = true;
    }
    for (uint32_t i = 0; i < NODES; i++) {
        one->said[i].member = one->said[i].member && kept[i] && one->said[i].life == all[i].life;
        still += one->said[i].member;
    }
    if (one->shrinks &&
        ((n >= one->quorum && still < one->members) ||
         (n <= one->quorum && qw.rules.auto_tie_breaker && holds(one, one->lowest)))) {
        one->deadline = cau_msec_add(qw.now, qw.rules.window_ms);
    }
    one->members_before = one->members;
    one->members = n;
    memcpy(one->here_before, one->here, sizeof one->here);
    memcpy(one->here, kept, sizeof kept);
}

/* All members hear one message of each whose bit is set in `senders`. */
static void exchange(const uint32_t *members, uint32_t n, unsigned senders)
{
    struct said round[NODES];

    for (uint32_t k = 0; k < n; k++) {
        round[k] =
            (struct said){.expected = all[members[k]].expected, .flags = all[members[k]].flags};
    }
    for (uint32_t k = 0; k < n; k++) {
        for (uint32_t j = 0; j < n; j++) {
            if (senders >> j & 1) {
                hear(&all[members[k]], members[j], round[j].expected, round[j].flags);
            }
        }
    }
}

/* The device mostly gives all members the same answer. Those for whom it is new tell the others. */
static void draw_votes(const uint32_t *members, uint32_t n, uint8_t *ret_votes)
{
    unsigned senders = 0, usual = qw_pick(2);

    for (uint32_t k = 0; k < n; k++) {
        ret_votes[k] = (uint8_t)(usual ^ (qw_pick(6) == 0));
        if (ret_votes[k] != !!(all[members[k]].flags & DEVICE)) {
            all[members[k]].flags ^= DEVICE;
            senders |= 1u << k;
        }
    }
    exchange(members, n, senders);
}

/* `left`: a node that has just stopped cleanly, or NULL. */
static void change_after(const uint32_t *members, uint32_t n, const uint32_t *left)
{
    uint8_t votes[NODES];
    bool device = qw.rules.device_votes > 0;

    for (uint32_t k = 0; k < n; k++) {
        if (left && qw.rules.allow_downscale && holds(&all[members[k]], *left)) {
            hear(&all[members[k]], *left, all[*left].expected, all[*left].flags | LEAVING);
        }
        new_members(&all[members[k]], members, n);
    }
    exchange(members, n, ~0u);
    if (device) {
        draw_votes(members, n, votes);
    }
    for (uint32_t k = 0; k < n; k++) {
        recount(&all[members[k]], false, false);
    }
    cau_quorum_change(&qw.rules, qw.nodes, members, n, left, left != NULL, device ? votes : NULL,
                      qw.now);
    if (device && qw_pick(3) == 0) {
        draw_votes(members, n, votes);
        cau_quorum_vote(&qw.rules, qw.nodes, members, n, votes);
    }
}

static void change(const uint32_t *members, uint32_t n)
{
    change_after(members, n, NULL);
}

/* ---- what happens to the cluster ---- */

static void start(uint32_t node)
{
    struct one *one = &all[node];

    *one = (struct one){.up = true,
                        .votes = one->votes,
                        .expected = qw.rules.expected,
                        .life = one->life + 1,
                        .shrinks = qw.rules.last_man_standing,
                        .lowest = CAU_QUORUM_NONE,
                        .highest = CAU_QUORUM_NONE,
                        .deadline = CAU_NEVER};
    one->said[node] = (struct said){.member = true, .life = one->life};
    wait_again(one, qw.rules.wait_for_all);
    recount(one, false, false);
    cau_quorum_start(&qw.rules, qw.nodes, node, qw.now);
    uint8_t flags = one->flags;
    uint32_t expected = one->expected;
    new_members(one, &node, 1);
    hear(one, node, expected, flags);
    recount(one, false, false);
}

static void stop(uint32_t node)
{
    all[node].up = false;
    all[node].deadline = CAU_NEVER;
    cau_quorum_stop(qw.nodes, node);
}

static void tick(void)
{
    cau_msec deadline = cau_quorum_deadline(qw.nodes, qw.n);

    if (deadline == CAU_NEVER) {
        return;
    }
    qw.now = deadline;
    for (uint32_t i = 0; i < qw.n; i++) {
        if (all[i].deadline <= qw.now) {
            all[i].deadline = CAU_NEVER;
            if (all[i].quorate) {
                recount(&all[i], true, true);
            }
        }
    }
    cau_quorum_tick(&qw.rules, qw.nodes, qw.n, qw.now);
}

static bool agree(void)
{
    bool same = true;

    for (uint32_t i = 0; i < qw.n; i++) {
        const struct cau_quorum_node *node = &qw.nodes[i];
        struct count count = count_of(&all[i]);

        if (node->up) {
            same = same && node->expected == all[i].expected && node->quorum == all[i].quorum &&
                   node->quorate == all[i].quorate && node->waiting == all[i].waiting &&
                   node->total == count.total && node->highest == count.highest &&
                   node->members == all[i].members && node->deadline == all[i].deadline;
        }
    }
    return same;
}

#endif
