/* votequorum, replayed message by message. See quorum.h for what it models and why that way.
 *
 * The order of things at a change of membership, as Corosync does it: lost nodes are struck off,
 * the last_man_standing window is opened, every member sends one message with its votes, expected
 * votes and flags, all members hear all messages in one order and recount after each one that told
 * them something new (and after their own), the device has its say, and at the end all recount once
 * more.
 *
 * What makes it cheap: a quorate node that hears from a member nothing but what it knew is not
 * moved by it, so such messages are skipped. Whoever loses quorum on the way is replayed in full.
 * And who knows the same as the member before, and has nothing new to say either, hears the same,
 * so it is not asked again.
 */
#include "core/quorum/family.h"
#include "core/quorum/hear.h"

#include <assert.h>
#include <string.h>

/* Whose group_* say what is left of the membership a node was in; NULL: it was alone. */
static const struct cau_quorum_node *group_of(const struct cau_quorum_node *nodes,
                                              const struct cau_quorum_node *node)
{
    return node->group == CAU_QUORUM_NONE ? NULL : &nodes[node->group];
}

static bool same_group(const struct cau_quorum_node *a, const struct cau_quorum_node *b)
{
    return a->lead == b->lead && a->ring == b->ring;
}

static bool held_as_sent(const struct cau_quorum_rules *rules, const struct cau_quorum_node *node)
{
    return (node->sent_flags & CAU_QUORUM_FLAG_QUORATE) || rules->tracking;
}

static void add_said(struct cau_quorum_said *said, uint32_t node, uint32_t expected)
{
    if (expected > said->highest || said->by == CAU_QUORUM_NONE) {
        said->next = said->highest;
        said->highest = expected;
        said->by = node;
    } else {
        said->next = larger(said->next, expected);
    }
}

/* Taking part; and known by name as the one who said the highest expected votes. */
enum { ABSENT, PRESENT, NAMED };

/* The first member that comes from the same membership as this one; it may be the first itself. */
static uint32_t find_group(struct cau_quorum_node *nodes, uint32_t index, uint32_t *first)
{
    struct cau_quorum_node *node = &nodes[index];
    uint32_t group = *first;

    if (node->members == 1) {
        return CAU_QUORUM_NONE;
    }
    while (group != CAU_QUORUM_NONE && !same_group(&nodes[group], node)) {
        group = nodes[group].next_group;
    }
    if (group != CAU_QUORUM_NONE) {
        return group;
    }
    node->next_group = *first;
    node->group_votes = 0;
    node->group_count = 0;
    node->group_lowest = node->group_highest = index;
    node->group_said = (struct cau_quorum_said){.by = CAU_QUORUM_NONE};
    return *first = index;
}

/* Sums up, per former membership, the members that are still there: in order for the sums, and from
 * the end for what is known of those whose message comes later. */
static void gather_groups(const struct cau_quorum_rules *rules, struct cau_quorum_node *nodes,
                          const uint32_t *members, size_t n)
{
    uint32_t first = CAU_QUORUM_NONE;

    for (size_t k = 0; k < n; k++) {
        struct cau_quorum_node *node = &nodes[members[k]], *group;

        node->taking_part = PRESENT;
        node->group = find_group(nodes, members[k], &first);
        if (node->group == CAU_QUORUM_NONE) {
            continue;
        }
        group = &nodes[node->group];
        group->group_votes += node->votes;
        group->group_count++;
        group->group_lowest = smaller(group->group_lowest, members[k]);
        group->group_highest = larger(group->group_highest, members[k]);
    }
    for (size_t k = n; k-- > 0;) {
        struct cau_quorum_node *node = &nodes[members[k]];

        node->later_said = (struct cau_quorum_said){.by = CAU_QUORUM_NONE};
        if (node->group == CAU_QUORUM_NONE) {
            continue;
        }
        struct cau_quorum_said *said = &nodes[node->group].group_said;
        node->later_said = *said;
        if (held_as_sent(rules, node)) {
            add_said(said, members[k], node->sent_expected);
        } else {
            said->idle++;
        }
        if (said->by == members[k]) {
            node->taking_part = NAMED;
        }
    }
}

/* What node `index` still holds of other members it has not heard from: `said`, with its own
 * message in it if `own_too`. */
static uint32_t held(const struct cau_quorum_rules *rules, const struct cau_quorum_node *self,
                     uint32_t index, const struct cau_quorum_said *said, bool own_too)
{
    uint32_t highest = said->by == index ? said->next : said->highest;
    uint32_t idle = said->idle - (own_too && !held_as_sent(rules, self) ? 1 : 0);

    if (self->seen_by_count) {
        return highest > 0 || idle > 0 ? self->seen_idle : 0;
    }
    return larger(highest, idle > 0 ? self->seen_idle : 0);
}

/* Is a member of before still there? */
static uint32_t is_kept(const struct cau_quorum_node *nodes, uint32_t index, uint32_t member)
{
    const struct cau_quorum_node *self = &nodes[index];

    return member == index || (member != CAU_QUORUM_NONE && nodes[member].taking_part &&
                               self->group != CAU_QUORUM_NONE && same_group(&nodes[member], self));
}

static void view_of_group(const struct cau_quorum_rules *rules, struct cau_quorum_view *view,
                          const struct cau_quorum_node *nodes, uint32_t index,
                          struct cau_quorum_node *self)
{
    const struct cau_quorum_node *group = group_of(nodes, self);

    *view = (struct cau_quorum_view){.self = self, .votes = self->votes, .count = 1};
    self->low.now = group ? group->group_lowest : index;
    self->low.here = is_kept(nodes, index, self->low.then);
    self->high.now = group ? group->group_highest : index;
    self->high.here = is_kept(nodes, index, self->high.then);
    if (group) {
        view->votes = group->group_votes;
        view->count = group->group_count;
        view->old_seen = held(rules, self, index, &group->group_said, true);
    }
}

static void view_of_settled(struct cau_quorum_view *view, struct cau_quorum_node *self)
{
    *view = (struct cau_quorum_view){.self = self,
                                     .votes = self->present,
                                     .count = self->members,
                                     .news_seen = self->seen,
                                     .idle_seen = self->seen_idle};
}

/* The last member that was asked, and as it was before. */
struct echo {
    struct cau_quorum_node before;
    uint32_t index; /* CAU_QUORUM_NONE: there is none */
};

static bool know_the_same(const struct cau_quorum_node *a, const struct cau_quorum_node *b)
{
    return memcmp(a, b, CAU_QUORUM_KNOWN) == 0;
}

/* Where all hear the same, who knew the same as the one before knows the same afterwards. False: it
 * has to be asked itself. */
static bool repeats(struct cau_quorum_node *nodes, uint32_t index, struct echo *echo)
{
    struct cau_quorum_node *self = &nodes[index];

    if (echo->index != CAU_QUORUM_NONE && know_the_same(self, &echo->before)) {
        memcpy(self, &nodes[echo->index], CAU_QUORUM_KNOWN);
        return true;
    }
    memcpy(&echo->before, self, CAU_QUORUM_KNOWN);
    echo->index = index;
    return false;
}

static void recount_settled(const struct cau_quorum_rules *rules, struct cau_quorum_node *nodes,
                            uint32_t index, bool shrink)
{
    struct cau_quorum_view view;

    view_of_settled(&view, &nodes[index]);
    cau_quorum_recount(rules, &view, shrink, shrink);
    cau_quorum_keep_view(rules, &view);
}

/* allow_downscale: a node that leaves cleanly says so while the old membership still stands. */
static void hear_leaving(const struct cau_quorum_rules *rules, struct cau_quorum_node *nodes,
                         uint32_t index, const uint32_t *left, size_t n_left)
{
    struct cau_quorum_node *self = &nodes[index];
    struct cau_quorum_view view;

    if (!group_of(nodes, self)) {
        return;
    }
    view_of_settled(&view, self);
    self->low.now = group_of(nodes, self)->group_lowest;
    self->high.now = group_of(nodes, self)->group_highest;
    for (size_t k = 0; k < n_left; k++) {
        const struct cau_quorum_node *leaver = &nodes[left[k]];

        if (!same_group(leaver, self) || view.count < 2 || view.votes < leaver->votes) {
            continue;
        }
        if (!self->quorate && (leaver->flags & CAU_QUORUM_FLAG_QUORATE)) {
            self->expected = leaver->expected;
        }
        view.votes -= leaver->votes;
        view.count--;
        self->low.here &= left[k] != self->low.then;
        self->high.here &= left[k] != self->high.then;
        cau_quorum_recount(rules, &view, true, true);
        if (rules->wait_for_all && (leaver->flags & CAU_QUORUM_FLAG_QUORATE)) {
            cau_quorum_set_waiting(self, false);
        }
    }
    cau_quorum_keep_view(rules, &view);
}

/* A round of messages, seen from the membership most members come from. */
struct round {
    uint32_t reference;  /* one of its nodes */
    uint32_t plain;      /* what its plain messages say: the lowest expected votes in it */
    uint32_t plain_ones; /* how many there are */
    uint32_t first_news; /* place of the first other message, CAU_QUORUM_NONE if none */
    uint32_t listed; /* first place in the list of tie-breakers that a member has, or likewise */
};

/* Does it say only what the others say as well? */
static bool is_plain(const struct cau_quorum_node *nodes, const struct cau_quorum_node *node,
                     const struct round *round)
{
    return same_group(node, &nodes[round->reference]) &&
           (node->said_flags & CAU_QUORUM_FLAG_QUORATE) && node->said_expected == round->plain;
}

/* Writes each member's message, and chains up those that are not plain. */
static void write_messages(struct cau_quorum_node *nodes, const uint32_t *members, size_t n,
                           struct round *ret)
{
    size_t lead = 0;

    *ret = (struct round){
        .plain = CAU_QUORUM_NONE, .first_news = CAU_QUORUM_NONE, .listed = CAU_QUORUM_NONE};
    for (size_t k = 0; k < n; k++) { /* majority by pairing off */
        if (lead == 0) {
            ret->reference = members[k];
        }
        if (same_group(&nodes[ret->reference], &nodes[members[k]])) {
            lead++;
        } else {
            lead--;
        }
    }
    for (size_t k = 0; k < n; k++) {
        struct cau_quorum_node *node = &nodes[members[k]];

        node->said_flags = node->flags;
        node->said_expected = node->expected;
        if (node->tie_place > 0) {
            ret->listed = smaller(ret->listed, node->tie_place);
        }
        if (same_group(node, &nodes[ret->reference])) {
            ret->plain = smaller(ret->plain, node->expected);
        }
    }
    for (size_t k = n; k-- > 0;) {
        struct cau_quorum_node *node = &nodes[members[k]];

        node->next_news = ret->first_news;
        if (is_plain(nodes, node, ret)) {
            ret->plain_ones++;
        } else {
            ret->first_news = (uint32_t)k;
        }
    }
}

static void hear_member(const struct cau_quorum_rules *rules, struct cau_quorum_view *view,
                        const struct cau_quorum_node *nodes, const uint32_t *members,
                        uint32_t place, uint32_t k)
{
    struct cau_quorum_node *self = view->self;
    uint32_t index = members[place];
    const struct cau_quorum_node *node = &nodes[members[k]];
    bool own = place == k;
    bool known = own || (group_of(nodes, self) && same_group(node, self));
    struct cau_quorum_message message = {.node = members[k],
                                         .votes = node->votes,
                                         .expected = node->said_expected,
                                         .flags = node->said_flags,
                                         .own = own,
                                         .fresh = !known,
                                         .changed = known && node->said_flags != node->sent_flags};

    if (known) {
        message.expected_before = self->seen_by_count || !held_as_sent(rules, node)
                                      ? self->seen_idle
                                      : node->sent_expected;
        view->old_seen = held(rules, self, index, &node->later_said, place > k);
    }
    cau_quorum_hear(rules, view, &message);
}

/* Only the own message and those that are not plain. False if that turns out not to be enough. */
static bool hear_news(const struct cau_quorum_rules *rules, struct cau_quorum_view *view,
                      const struct cau_quorum_node *nodes, const uint32_t *members, uint32_t place,
                      const struct round *round)
{
    const struct cau_quorum_node *self = view->self;
    bool own_plain =
        (self->said_flags & CAU_QUORUM_FLAG_QUORATE) && self->said_expected == round->plain;
    bool own_heard = false;

    for (uint32_t k = round->first_news; k != CAU_QUORUM_NONE || !own_heard;) {
        uint32_t at = !own_heard && k >= place ? place : k;

        hear_member(rules, view, nodes, members, place, at);
        own_heard = own_heard || at == place;
        if (at == k) {
            k = nodes[members[k]].next_news;
        }
        if (!self->quorate) {
            return false;
        }
    }
    if (round->plain_ones > (own_plain ? 1 : 0)) {
        view->news_seen = larger(view->news_seen, round->plain);
    }
    return true;
}

static void open_window(const struct cau_quorum_rules *rules, struct cau_quorum_node *self,
                        const struct cau_quorum_view *view, uint32_t n, cau_msec now)
{
    if (self->shrinks && ((n >= self->quorum && view->count < self->members) ||
                          (n <= self->quorum && rules->auto_tie_breaker && self->low.here))) {
        self->deadline = cau_msec_add(now, rules->window_ms);
    }
}

/* True if it went the short way. */
static bool listen_to_all(const struct cau_quorum_rules *rules, struct cau_quorum_node *nodes,
                          const uint32_t *members, uint32_t n, uint32_t place,
                          const struct round *round, cau_msec now)
{
    uint32_t index = members[place];
    struct cau_quorum_node *self = &nodes[index];
    struct cau_quorum_node before;
    struct cau_quorum_view view;

    view_of_group(rules, &view, nodes, index, self);
    open_window(rules, self, &view, n, now);
    self->members_before = self->members;
    self->members = n;
    self->listed_ours = round->listed != CAU_QUORUM_NONE && round->listed <= self->listed;
    self->listed = round->listed;
    bool short_cut = self->quorate && !rules->two_node &&
                     cau_quorum_present(rules, self, view.votes) >= self->quorum &&
                     group_of(nodes, self) && same_group(self, &nodes[round->reference]);
    if (short_cut) {
        memcpy(&before, self, CAU_QUORUM_KNOWN);
        short_cut = hear_news(rules, &view, nodes, members, place, round);
        if (!short_cut) {
            memcpy(self, &before, CAU_QUORUM_KNOWN);
            view_of_group(rules, &view, nodes, index, self);
        }
    }
    for (uint32_t k = 0; !short_cut && k < n; k++) {
        hear_member(rules, &view, nodes, members, place, k);
    }
    self->seen_by_count = 0;
    view.old_seen = 0;
    if (rules->device_votes == 0) {
        cau_quorum_recount(rules, &view, false, false);
    }
    cau_quorum_keep_view(rules, &view);
    return short_cut;
}

/* `echo` went the short way, and no other message but plain ones stands between its own and this
 * one's. Nobody's word is held under one of the two names, the earlier members are the same for
 * both, and so is what the later ones have said. */
static bool hears_the_same(const struct cau_quorum_rules *rules,
                           const struct cau_quorum_node *nodes, uint32_t index,
                           const struct echo *echo)
{
    const struct cau_quorum_node *self = &nodes[index];

    return echo->index != CAU_QUORUM_NONE && self->taking_part == PRESENT &&
           know_the_same(self, &echo->before) &&
           held(rules, self, index, &self->later_said, false) ==
               held(rules, self, index, &nodes[echo->index].later_said, false);
}

static void all_listen(const struct cau_quorum_rules *rules, struct cau_quorum_node *nodes,
                       const uint32_t *members, uint32_t n, const struct round *round, cau_msec now)
{
    struct echo echo = {.index = CAU_QUORUM_NONE};

    for (uint32_t k = 0; k < n; k++) {
        struct cau_quorum_node *self = &nodes[members[k]];
        bool plain = is_plain(nodes, self, round);

        assert(self->up);
        if (plain && hears_the_same(rules, nodes, members[k], &echo)) {
            memcpy(self, &nodes[echo.index], CAU_QUORUM_KNOWN);
            continue;
        }
        memcpy(&echo.before, self, CAU_QUORUM_KNOWN);
        bool short_way = listen_to_all(rules, nodes, members, n, k, round, now);
        echo.index = short_way && plain ? members[k] : CAU_QUORUM_NONE;
    }
}

/* Those for whom the device has changed its mind say so; returns the place of the first of them,
 * from which next_news leads to the others, or CAU_QUORUM_NONE. */
static uint32_t write_votes(struct cau_quorum_node *nodes, const uint32_t *members, size_t n,
                            const uint8_t *votes)
{
    uint32_t first = CAU_QUORUM_NONE;

    for (size_t k = n; k-- > 0;) {
        struct cau_quorum_node *node = &nodes[members[k]];

        node->taking_part = votes[k] != !!(node->flags & CAU_QUORUM_FLAG_DEVICE);
        if (!node->taking_part) {
            continue;
        }
        cau_quorum_set_flag(node, CAU_QUORUM_FLAG_DEVICE, votes[k]);
        node->said_flags = node->flags;
        node->said_expected = node->expected;
        node->next_news = first;
        first = (uint32_t)k;
    }
    return first;
}

static void hear_votes(const struct cau_quorum_rules *rules, struct cau_quorum_node *nodes,
                       const uint32_t *members, uint32_t place, uint32_t first)
{
    struct cau_quorum_view view;

    view_of_settled(&view, &nodes[members[place]]);
    for (uint32_t k = first; k != CAU_QUORUM_NONE; k = nodes[members[k]].next_news) {
        const struct cau_quorum_node *node = &nodes[members[k]];

        cau_quorum_hear(rules, &view,
                        &(struct cau_quorum_message){.node = members[k],
                                                     .votes = node->votes,
                                                     .expected = node->said_expected,
                                                     .flags = node->said_flags,
                                                     .own = k == place,
                                                     .changed = true});
    }
    cau_quorum_keep_view(rules, &view);
}

void cau_votequorum_vote(const struct cau_quorum_rules *rules, struct cau_quorum_node *nodes,
                         const uint32_t *members, size_t n_members, const uint8_t *votes)
{
    uint32_t first = write_votes(nodes, members, n_members, votes);
    struct echo echo = {.index = CAU_QUORUM_NONE};

    if (first == CAU_QUORUM_NONE) {
        return;
    }
    for (uint32_t k = 0; k < n_members; k++) {
        if (nodes[members[k]].taking_part || !repeats(nodes, members[k], &echo)) {
            hear_votes(rules, nodes, members, k, first);
        }
    }
    for (uint32_t k = first; k != CAU_QUORUM_NONE; k = nodes[members[k]].next_news) {
        struct cau_quorum_node *node = &nodes[members[k]];

        node->sent_flags = node->said_flags;
        node->sent_expected = node->said_expected;
        node->taking_part = 0;
    }
}

void cau_votequorum_change(const struct cau_quorum_rules *rules, struct cau_quorum_node *nodes,
                           const uint32_t *members, size_t n_members, const uint32_t *left,
                           size_t n_left, const uint8_t *votes, cau_msec now)
{
    uint32_t ring = 0;
    struct round round;
    struct echo echo = {.index = CAU_QUORUM_NONE};

    if (n_members == 0 || cau_majority_change(rules, nodes, members, n_members, votes)) {
        return;
    }
    gather_groups(rules, nodes, members, n_members);
    if (rules->allow_downscale) {
        for (size_t k = 0; k < n_members; k++) {
            hear_leaving(rules, nodes, members[k], left, n_left);
        }
    }
    write_messages(nodes, members, n_members, &round);
    for (size_t k = 0; k < n_members; k++) {
        ring = larger(ring, nodes[members[k]].ring);
    }
    all_listen(rules, nodes, members, (uint32_t)n_members, &round, now);
    for (size_t k = 0; k < n_members; k++) {
        struct cau_quorum_node *node = &nodes[members[k]];

        node->sent_flags = node->said_flags;
        node->sent_expected = node->said_expected;
        node->ring = ring + 1;
        node->lead = members[0];
        node->taking_part = 0;
    }
    if (rules->device_votes == 0) {
        return;
    }
    if (votes) {
        cau_votequorum_vote(rules, nodes, members, n_members, votes);
    }
    for (size_t k = 0; k < n_members; k++) {
        if (!repeats(nodes, members[k], &echo)) {
            recount_settled(rules, nodes, members[k], false);
        }
    }
}

void cau_votequorum_start(const struct cau_quorum_rules *rules, struct cau_quorum_node *nodes,
                          uint32_t node, cau_msec now)
{
    struct cau_quorum_node *self = &nodes[node];

    *self = (struct cau_quorum_node){.votes = self->votes,
                                     .tie_place = self->tie_place,
                                     .expected = rules->expected,
                                     .barrier = rules->expected,
                                     .low = {.now = node, .then = CAU_QUORUM_NONE},
                                     .high = {.now = node, .then = CAU_QUORUM_NONE},
                                     .listed = CAU_QUORUM_NONE,
                                     .deadline = CAU_NEVER,
                                     .shrinks = rules->last_man_standing,
                                     .ring = self->ring + 1,
                                     .lead = node,
                                     .up = 1};
    cau_quorum_set_waiting(self, rules->wait_for_all);
    struct cau_quorum_view view = {.self = self, .votes = self->votes, .count = 1};
    cau_quorum_recount(rules, &view, false, false);
    cau_quorum_keep_view(rules, &view);
    cau_votequorum_change(rules, nodes, &node, 1, NULL, 0, NULL, now);
}

void cau_quorum_stop(struct cau_quorum_node *nodes, uint32_t node)
{
    nodes[node].up = 0;
    nodes[node].deadline = CAU_NEVER;
}

cau_msec cau_quorum_deadline(const struct cau_quorum_node *nodes, size_t n)
{
    cau_msec deadline = CAU_NEVER;

    for (size_t i = 0; i < n; i++) {
        deadline = cau_msec_min(deadline, nodes[i].deadline);
    }
    return deadline;
}

void cau_quorum_tick(const struct cau_quorum_rules *rules, struct cau_quorum_node *nodes, size_t n,
                     cau_msec now)
{
    for (size_t i = 0; i < n; i++) {
        if (nodes[i].deadline == CAU_NEVER || nodes[i].deadline > now) {
            continue;
        }
        nodes[i].deadline = CAU_NEVER;
        if (nodes[i].quorate) {
            recount_settled(rules, nodes, (uint32_t)i, true);
        }
    }
}
