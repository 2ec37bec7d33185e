/* A change of membership in the usual case, without replaying its messages.
 *
 * Without any of votequorum's options, expected votes cannot rise above rules->majority_of. Members
 * that have reached this number keep it whatever they hear from each other, so their quorum is a
 * simple majority of it. A newcomer adopts it from the first quorate member that it hears,
 * and nodes that all start together reach it with the last message.
 * The result is that of quorum.c, including what the nodes remember of each other. */
#include "core/quorum/majority.h"

#include "core/quorum/family.h"
#include "core/quorum/hear.h"

/* Is it alone and without quorum, and does it hear first from a member that has quorum? */
static bool is_newcomer(const struct cau_quorum_node *nodes, const uint32_t *members, uint32_t size,
                        uint32_t k)
{
    const struct cau_quorum_node *node = &nodes[members[k]];

    return node->members == 1 && !node->quorate && size > 1 && nodes[members[k == 0]].quorate;
}

/* Are all of them alone and without quorum so far, and is no vote missing? */
static bool is_cold_start(const struct cau_quorum_rules *rules, const struct cau_quorum_node *nodes,
                          const uint32_t *members, const struct cau_majority *partition)
{
    for (uint32_t k = 0; k < partition->size; k++) {
        if (nodes[members[k]].members != 1 || nodes[members[k]].quorate) {
            return false;
        }
    }
    return partition->size > 1 && partition->votes + rules->device_votes == rules->majority_of;
}

/* False if the messages have to be replayed. */
static bool sum_up(const struct cau_quorum_rules *rules, const struct cau_quorum_node *nodes,
                   const uint32_t *members, struct cau_majority *ret)
{
    bool agreed = true;

    for (uint32_t k = 0; k < ret->size; k++) {
        const struct cau_quorum_node *node = &nodes[members[k]];

        agreed &= node->expected == rules->majority_of || is_newcomer(nodes, members, ret->size, k);
        ret->ring = larger(ret->ring, node->ring + 1);
        ret->votes += node->votes;
        ret->idle += !node->quorate;
    }
    ret->cold = !agreed && is_cold_start(rules, nodes, members, ret);
    return agreed || ret->cold;
}

static void count(const struct cau_quorum_rules *rules, struct cau_quorum_node *node)
{
    node->total = cau_quorum_present(rules, node, node->present);
    node->quorate = node->total >= node->quorum;
    cau_quorum_set_flag(node, CAU_QUORUM_FLAG_QUORATE, node->quorate);
}

static void join(const struct cau_quorum_rules *rules, struct cau_quorum_node *node,
                 const struct cau_majority *partition)
{
    uint32_t expected = rules->majority_of;

    node->sent_flags = node->said_flags = node->flags;
    node->sent_expected = node->said_expected = node->expected;
    node->seen = partition->size > 1 ? expected : 0;
    node->seen_idle = partition->idle > (node->quorate ? 0 : 1) ? expected : 0;
    node->expected = node->highest = expected;
    node->quorum = (expected + 2) / 2;
    node->members = partition->size;
    node->present = partition->votes;
    node->ring = partition->ring;
    node->lead = partition->lead;
    count(rules, node);
}

/* Members that have sent a message. */
struct senders {
    uint32_t count, last;
};

static bool has_other(struct senders senders, uint32_t k)
{
    return senders.count > 1 || (senders.count == 1 && senders.last != k);
}

/* Members for which the device changes its vote send one more message. */
static void take_votes(const struct cau_quorum_rules *rules, struct cau_quorum_node *nodes,
                       const uint32_t *members, const struct cau_majority *partition,
                       const uint8_t *votes)
{
    struct senders all = {0}, idle = {0};

    for (uint32_t k = 0; k < partition->size; k++) {
        struct cau_quorum_node *node = &nodes[members[k]];

        if (votes[k] == ((node->flags & CAU_QUORUM_FLAG_DEVICE) != 0)) {
            continue;
        }
        all = (struct senders){all.count + 1, k};
        idle = node->quorate ? idle : (struct senders){idle.count + 1, k};
        cau_quorum_set_flag(node, CAU_QUORUM_FLAG_DEVICE, votes[k]);
        node->sent_flags = node->said_flags = node->flags;
        node->sent_expected = node->said_expected = node->expected;
        count(rules, node);
    }
    for (uint32_t k = 0; (idle.count > 0 || partition->cold) && k < partition->size; k++) {
        struct cau_quorum_node *node = &nodes[members[k]];

        node->seen = has_other(all, k) ? rules->majority_of : node->seen;
        node->seen_idle = has_other(idle, k) ? rules->majority_of : node->seen_idle;
    }
}

bool cau_majority_change(const struct cau_quorum_rules *restrict rules,
                         struct cau_quorum_node *restrict nodes, const uint32_t *members,
                         size_t n_members, const uint8_t *votes)
{
    struct cau_majority partition = {.size = (uint32_t)n_members, .lead = members[0]};

    if (rules->majority_of == 0 || !sum_up(rules, nodes, members, &partition)) {
        return false;
    }
    for (size_t k = 0; k < n_members; k++) {
        struct cau_quorum_node *node = &nodes[members[k]];

        join(rules, node, &partition);
        if (partition.cold) { /* it remembers what it expected before the last message of another */
            uint32_t last = members[n_members - (k + 1 == n_members ? 2 : 1)];

            node->seen = node->seen_idle =
                larger(node->sent_expected, rules->majority_of - nodes[last].votes);
        }
    }
    if (rules->device_votes > 0 && votes != NULL) {
        take_votes(rules, nodes, members, &partition, votes);
    }
    return true;
}

bool cau_majority_begin(const struct cau_quorum_rules *rules, const struct cau_quorum_node *nodes,
                        const uint32_t *members, size_t n_members, struct cau_majority *ret)
{
    const struct cau_quorum_node *first = &nodes[members[0]];

    if (rules->majority_of == 0 || rules->device_votes > 0 ||
        first->expected != rules->majority_of || !first->quorate) {
        return false;
    }
    for (size_t k = 1; k < n_members; k++) {
        if (!cau_quorum_report_the_same(first, &nodes[members[k]])) {
            return false;
        }
    }
    *ret = (struct cau_majority){
        .size = first->members, .lead = first->lead, .ring = first->ring, .votes = first->present};
    return true;
}

bool cau_majority_update(const struct cau_quorum_rules *rules, struct cau_quorum_node *nodes,
                         struct cau_majority *majority, struct cau_majority after,
                         const uint32_t *arrivals, size_t n_arrivals)
{
    if (after.votes <= rules->majority_of / 2) {
        return false;
    }
    after.ring = majority->ring + 1;
    for (size_t k = 0; k < n_arrivals; k++) {
        const struct cau_quorum_node *node = &nodes[arrivals[k]];

        if (node->expected != rules->majority_of) {
            return false;
        }
        after.ring = larger(after.ring, node->ring + 1);
        after.idle += !node->quorate;
    }
    *majority = after;
    for (size_t k = 0; k < n_arrivals; k++) {
        join(rules, &nodes[arrivals[k]], majority);
    }
    return true;
}

void cau_majority_catch_up(const struct cau_quorum_rules *rules, struct cau_quorum_node *member,
                           const struct cau_majority *majority)
{
    if (member->ring != majority->ring) {
        join(rules, member, majority);
    }
}
