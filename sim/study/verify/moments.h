/* The moments of a run: the milliseconds after which something is different. Faults between two
 * of them meet the same cluster and the same coordinator. A long pause has a second moment just
 * before its end, because the next step is then taken before anybody has noticed the fault. */
#ifndef VERIFY_MOMENTS_H
#define VERIFY_MOMENTS_H

#include "core/record.h"
#include "sim/study/verify/fault.h"
#include "sim/world/world.h"

/* Of resources that start or stop, and updates that are installed, only so many moments in a row
 * count. Otherwise the search would grow with the square of their number. */
#define VERIFY_MINOR_MAX 6u

/* For searches that cannot afford every moment. */
enum verify_rank {
    VERIFY_KEY_MOMENT,    /* a node is drained, or off for its restart */
    VERIFY_COARSE_MOMENT, /* a node's state or the membership changes */
    VERIFY_FINE_MOMENT,
    VERIFY_IDLE_MOMENT, /* in a long wait, the coordinator renews its lock or asks again */
};

struct verify_moment {
    struct verify_when when;
    sim_nsec width; /* until the next one; 0 while the run waits for a window */
    uint8_t rank;   /* enum verify_rank */
    bool locked;
};

/* A node entered a state, or began or ended a wait or a standby in it, just before a moment. */
struct verify_step {
    uint32_t moment, node;
    uint8_t state;   /* enum cau_node_state */
    bool waits;      /* a guard holds it back */
    bool is_fact;    /* it only reports the next */
    uint8_t standby; /* enum cau_standby */
};

/* A download or installation, from its request to its result; `to` is SIM_NEVER unless it
 * succeeded. */
struct verify_write {
    sim_nsec from, to;
    uint32_t node;
};

/* Without `nodes` the moments are only counted, and the struct may be copied. */
struct verify_moments {
    sim_nsec from, last;
    sim_nsec lead; /* of that second moment */
    uint32_t count, minor;
    uint32_t repeats; /* writes of the coordinator since anything else happened */
    uint32_t absent;  /* kept up to date by the caller */
    bool locked;
    struct verify_when *nodes; /* the state of each */
    uint32_t node_count;
    struct verify_when current;
    struct verify_moment *list;
    struct verify_step *steps;
    struct verify_write *writes;
    uint32_t step_count, write_count;
    struct verify_hosts started;
    /* The latest times at which a repair of storage would have let a node go on: for each node one
     * of its drain, and then for each one of its gates. 0: it was not held up, or went on later. */
    sim_nsec *last_chances;
};

/* Keeps a list from now on. */
void verify_moments_keep(struct verify_moments *moments, uint32_t node_count);
void verify_moments_done(struct verify_moments *moments);

/* Forgets all so far. Only moments from `from` on count, and `from` is the first unless it is 0. */
void verify_moments_restart(struct verify_moments *moments, sim_nsec from);

void verify_moments_event(struct verify_moments *moments, const struct sim_event *event);
void verify_moments_record(struct verify_moments *moments, sim_nsec now,
                           const struct cau_record *record);
void verify_moments_operation(struct verify_moments *moments, const struct sim_operation *op);
void verify_moments_end(struct verify_moments *moments, sim_nsec end);

#endif
