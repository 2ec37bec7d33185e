/* The part of the meter that counts what becomes of each node. */
#ifndef SIM_METER_NODES_H
#define SIM_METER_NODES_H

#include "core/record.h"
#include "sim/study/stats/result.h"
#include "sim/world/world.h"

/* The fault search hashes these, so they hold no time. */
struct node_fate {
    bool patched; /* it has succeeded, or is excluded */
    bool excluded;
    bool tried;        /* it was drained or installed on */
    bool harmed;       /* it installed a bad update, or tried to */
    bool killed_later; /* its update killed it after the run had ended */
    bool lost;         /* at the end, it is in the run's standby, or its update has killed it */
    bool is_alive;     /* at the end, it is in the cluster or still booting */
    uint8_t error;     /* enum cau_reason, if it has failed */
};

struct node_meter {
    struct node_fate *nodes;
    uint32_t down_before; /* nodes that a fault had taken down when the run began */
    uint32_t out;         /* nodes that are off, outside the cluster or in our standby at the end */
    uint32_t out_node;    /* one of them, if possible one in standby */
};

void node_meter_event(struct node_meter *meter, const struct sim_world *world,
                      const struct sim_event *event, bool run_is_over);
void node_meter_record(struct node_meter *meter, const struct cau_record *record);
void node_meter_end(struct node_meter *meter, const struct sim_world *world);

/* Returns the timeout by which most of the failed nodes have failed, or CAU_WHY_NONE. A node that
 * never returns does not count for the timeout of its restart, since no longer one would help. */
enum cau_reason node_meter_find_timeout(const struct node_meter *meter, uint32_t node_count);

/* Fills the columns about nodes. `cut_short`: the run failed, and not by a limit on failed nodes.
 */
void node_meter_read(const struct node_meter *meter, const struct scenario *scenario,
                     bool cut_short, struct result *ret);

#endif
