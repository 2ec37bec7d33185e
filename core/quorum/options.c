/* What Corosync makes of the quorum section of corosync.conf at start: what it refuses, and what
 * it silently changes. */
#include "core/quorum/family.h"

#include <assert.h>

static uint32_t sum_of_votes(const struct cau_quorum_node *nodes, size_t n)
{
    uint32_t sum = 0;

    for (size_t i = 0; i < n; i++) {
        sum += nodes[i].votes;
    }
    return sum;
}

static bool waits_for_all(const struct cau_quorum_options *options)
{
    switch (options->wait_for_all) {
    case CAU_QUORUM_UNSET:
        return options->two_node;
    case CAU_QUORUM_OFF:
        return false;
    case CAU_QUORUM_ON:
        return true;
    }
    return false;
}

static bool breaks_ties(const struct cau_quorum_options *options, uint32_t sum)
{
    return options->auto_tie_breaker && (sum % 2 == 0 || waits_for_all(options));
}

static const char *device_refused(const struct cau_quorum_options *options, uint32_t sum, size_t n)
{
    bool given = options->device_votes != CAU_QUORUM_NONE;

    if (options->two_node) {
        return "two_node and a quorum device exclude each other";
    }
    if (options->last_man_standing) {
        return "last_man_standing and a quorum device exclude each other";
    }
    if (breaks_ties(options, sum)) {
        return "auto_tie_breaker and a quorum device exclude each other";
    }
    if (options->allow_downscale) {
        return "allow_downscale and a quorum device exclude each other";
    }
    if (!given && options->expected_votes) {
        return "device.votes must be given when expected_votes is";
    }
    if (!given && sum != n) {
        return "device.votes must be given when not every node has one vote";
    }
    if (given && options->device_votes > 0 && options->expected_votes &&
        options->expected_votes < (uint64_t)options->device_votes + 2) {
        return "expected_votes must exceed device.votes by 2 at least";
    }
    return NULL;
}

const char *cau_votequorum_refused(const struct cau_quorum_options *options,
                                   const struct cau_quorum_node *nodes, size_t n)
{
    uint32_t sum = sum_of_votes(nodes, n);

    if (options->auto_tie_breaker && !breaks_ties(options, sum) && options->last_man_standing) {
        return "auto_tie_breaker with last_man_standing and an odd number of votes needs "
               "wait_for_all";
    }
    return options->device == CAU_QUORUM_DEVICE_NONE ? NULL : device_refused(options, sum, n);
}

static bool votes_differ_from_one(const struct cau_quorum_node *nodes, size_t n)
{
    for (size_t i = 0; i < n; i++) {
        if (nodes[i].votes != 1) {
            return true;
        }
    }
    return false;
}

void cau_votequorum_init(const struct cau_quorum_options *options, struct cau_quorum_node *nodes,
                         size_t n, struct cau_quorum_rules *ret_rules)
{
    uint32_t sum = sum_of_votes(nodes, n);
    uint32_t device_votes = 0;
    bool tracking = options->expected_votes_tracking || options->allow_downscale;

    assert(!cau_votequorum_refused(options, nodes, n));
    if (options->device != CAU_QUORUM_DEVICE_NONE) {
        device_votes = options->device_votes;
        if (device_votes == CAU_QUORUM_NONE) {
            device_votes = sum - 1;
            sum += device_votes;
        }
    }
    *ret_rules = (struct cau_quorum_rules){
        .expected = options->expected_votes && !tracking ? options->expected_votes : sum,
        .device_votes = device_votes,
        .nodes = (uint32_t)n,
        .window_ms = options->last_man_standing_window_ms,
        .two_node = options->two_node && !options->auto_tie_breaker,
        .wait_for_all = waits_for_all(options),
        .last_man_standing = options->last_man_standing,
        .auto_tie_breaker = breaks_ties(options, sum_of_votes(nodes, n)),
        .allow_downscale = options->allow_downscale,
        .tracking = tracking,
        .equal_votes = !votes_differ_from_one(nodes, n),
    };
    if (!ret_rules->two_node && !ret_rules->wait_for_all && !ret_rules->last_man_standing &&
        !ret_rules->auto_tie_breaker && !tracking) {
        uint32_t all = sum_of_votes(nodes, n) + device_votes;

        ret_rules->majority_of = all > ret_rules->expected ? all : ret_rules->expected;
    }
    for (size_t i = 0; i < n; i++) {
        nodes[i] = (struct cau_quorum_node){.votes = nodes[i].votes,
                                            .tie_place = nodes[i].tie_place,
                                            .low.then = CAU_QUORUM_NONE,
                                            .high.then = CAU_QUORUM_NONE,
                                            .listed = CAU_QUORUM_NONE,
                                            .deadline = CAU_NEVER,
                                            .lead = (uint32_t)i};
    }
}
