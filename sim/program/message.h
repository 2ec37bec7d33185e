/* The messages to a policy program; core/manual/OWN-POLICY.md describes them. A message lists only
 * the nodes and services that differ from the previous one, which keeps exchanges cheap. */
#ifndef SIM_PROGRAM_MESSAGE_H
#define SIM_PROGRAM_MESSAGE_H

#include "core/util/json_write.h"
#include "scenarios/format/scenario.h"
#include "sim/rivals/machine.h"
#include "sim/world/world.h"

#define PROGRAM_PROTOCOL 1

/* The kinds of difference between two snapshots. */
enum { CHANGE_STEPS = 1, CHANGE_CLUSTER = 2 };

/* Has no padding, so that it can be compared as bytes. */
struct snapshot_node {
    uint32_t roles;
    bool storage_ok, exists, online, reachable, standby;
    uint8_t zero[3];
    uint8_t status, step; /* enum cau_status; enum rival_step, or RIVAL_STEPS */
    bool updating, busy;
};

/* What a program is told. All zero is the state before the first message. */
struct snapshot {
    struct snapshot_node *nodes;
    struct sim_instance *instances; /* by role */
    struct snapshot_votes {
        uint32_t quorate, total, needed, expected;
    } votes;
};

void snapshot_init(struct snapshot *ret, const struct scenario *scenario);
void snapshot_clear(struct snapshot *snapshot);

/* Updates the nodes from the run, except for `roles` and `storage_ok`, which it does not keep. */
void snapshot_read_nodes(struct snapshot *snapshot, const struct rival_run *run);

/* Returns bits of CHANGE_... */
unsigned snapshot_compare(const struct snapshot *a, const struct snapshot *b,
                          const struct scenario *scenario);

/* Writes the members votes, nodes and services, and makes `sent` equal to `now`. */
void message_put_changes(struct json_writer *json, struct snapshot *sent,
                         const struct snapshot *now, const struct scenario *scenario);

/* Returns NULL for RIVAL_STEPS. */
const char *message_step_name(uint8_t step);

#endif
