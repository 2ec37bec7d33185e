/* A change of membership in the usual case, without replaying its messages.
 *
 * Without any of votequorum's options, expected votes cannot rise above rules->majority_of. Members
 * that have reached this number keep it whatever they hear from each other, so their quorum is a
 * simple majority of it. A newcomer adopts it from the first quorate member that it hears.
 * The result is that of quorum.c, including what the nodes remember of each other. */
#include "core/quorum/family.h"
#include "core/quorum/hear.h"

struct partition {
    uint32_t size, lead, ring;
    uint32_t votes; /* of the members */
    uint32_t idle;  /* members that were not quorate before */
};

/* Is it alone and without quorum, and does it hear first from a member that has quorum? */
static bool is_newcomer(const struct cau_quorum_node *nodes, const uint32_t *members, uint32_t size,
                        uint32_t k)
{
    const struct cau_quorum_node *node = &nodes[members[k]];

    return node->members == 1 && !node->quorate && size > 1 && nodes[members[k == 0]].quorate;
}

/* False if the messages have to be replayed. */
static bool sum_up(const struct cau_quorum_rules *rules, const struct cau_quorum_node *nodes,
                   const uint32_t *members, struct partition *ret)
{
    for (uint32_t k = 0; k < ret->size; k++) {
        const struct cau_quorum_node *node = &nodes[members[k]];

        if (node->expected != rules->majority_of && !is_newcomer(nodes, members, ret->size, k)) {
            return false;
        }
        ret->ring = larger(ret->ring, node->ring + 1);
        ret->votes += node->votes;
        ret->idle += !node->quorate;
    }
    return true;
}

static void count(const struct cau_quorum_rules *rules, struct cau_quorum_node *node)
{
    node->total = cau_quorum_present(rules, node, node->present);
    node->quorate = node->total >= node->quorum;
    cau_quorum_set_flag(node, CAU_QUORUM_FLAG_QUORATE, node->quorate);
}

static void join(const struct cau_quorum_rules *rules, struct cau_quorum_node *node,
                 const struct partition *partition)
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

/* Members for which the device changes its vote send one more message. */
static void take_votes(const struct cau_quorum_rules *rules, struct cau_quorum_node *nodes,
                       const uint32_t *members, uint32_t size, const uint8_t *votes)
{
    uint32_t idle = 0, last_idle = 0;

    for (uint32_t k = 0; k < size; k++) {
        struct cau_quorum_node *node = &nodes[members[k]];

        if (votes[k] == ((node->flags & CAU_QUORUM_FLAG_DEVICE) != 0)) {
            continue;
        }
        if (!node->quorate) {
            idle++;
            last_idle = k;
        }
        cau_quorum_set_flag(node, CAU_QUORUM_FLAG_DEVICE, votes[k]);
        node->sent_flags = node->said_flags = node->flags;
        node->sent_expected = node->said_expected = node->expected;
        count(rules, node);
    }
    for (uint32_t k = 0; idle > 0 && k < size; k++) {
        if (idle > 1 || k != last_idle) {
            nodes[members[k]].seen_idle = rules->majority_of;
        }
    }
}

bool cau_majority_change(const struct cau_quorum_rules *rules, struct cau_quorum_node *nodes,
                         const uint32_t *members, size_t n_members, const uint8_t *votes)
{
    struct partition partition = {.size = (uint32_t)n_members, .lead = members[0]};

    if (rules->majority_of == 0 || !sum_up(rules, nodes, members, &partition)) {
        return false;
    }
    for (size_t k = 0; k < n_members; k++) {
        join(rules, &nodes[members[k]], &partition);
    }
    if (rules->device_votes > 0 && votes != NULL) {
        take_votes(rules, nodes, members, partition.size, votes);
    }
    return true;
}
