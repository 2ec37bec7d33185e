/* A hash of everything that decides how a simulation goes on. Two simulations with the same digest
 * have the same future, shifted in time, so the fault search runs only one of them.
 *
 * Each part of the simulation copies its state, rewrites the copy, and hashes all of its bytes. So
 * a new field counts unless somebody excludes it. A new field that holds a time must be rewritten
 * with one of the functions below. */
#ifndef SIM_DIGEST_H
#define SIM_DIGEST_H

#include "sim/world/world.h"

struct sim_digest {
    uint64_t low, high;
};

void sim_digest_add(struct sim_digest *digest, const void *data, size_t size);

static inline void sim_digest_add_number(struct sim_digest *digest, int64_t number)
{
    sim_digest_add(digest, &number, sizeof number);
}

/* Times may be in any unit. Those up to 0, and INT64_MAX, are special values. */
static inline bool sim_is_time(int64_t value)
{
    return value > 0 && value != INT64_MAX;
}

/* Makes a time relative to `now`, and different from all special values and ranks. */
static inline void sim_time_shift(int64_t *time, int64_t now)
{
    *time = sim_is_time(*time) ? (int64_t)((uint64_t)(*time - now) ^ UINT64_C(1) << 62) : *time;
}

/* The same, but of a time before `cutoff` it only keeps that it is set. */
static inline void sim_time_rewrite(int64_t *time, int64_t now, int64_t cutoff)
{
    *time = sim_is_time(*time) && *time < cutoff ? -1 : *time;
    sim_time_shift(time, now);
}

#define SIM_TIMES_MAX 64u

/* Times that are compared with each other. */
struct sim_times {
    int64_t *list[SIM_TIMES_MAX];
    uint32_t count;
};

/* Ignores special values. */
static inline void sim_times_add(struct sim_times *times, int64_t *time)
{
    times->list[times->count] = time;
    times->count += sim_is_time(*time);
}

/* The earliest of them and `time`. */
int64_t sim_times_earliest(const struct sim_times *times, int64_t time);

/* Makes the times from `cutoff` on relative to `now`. Of earlier ones only the order is kept. */
void sim_times_rewrite(const struct sim_times *times, int64_t now, int64_t cutoff);

/* Adds the world, in which `coordinator` must be the only one that works or will start. Operations
 * are numbered backwards from `last_op`, that coordinator's latest id. It leaves out the time at
 * which a fault will end, and the times of the gates' answers, which only the checker reads.
 * Returns false if this state has no digest. */
bool sim_world_digest(const struct sim_world *world, uint32_t coordinator, uint64_t last_op,
                      struct sim_digest *digest);

/* The id of an operation, counted backwards; its low 16 bits name the node. */
static inline void sim_op_id_shift(uint64_t *id, uint64_t last_op)
{
    *id = *id != 0 ? *id - (last_op | 0xFFFFu) - 1 : 0;
}

/* A node's boot, counted backwards from its latest; 0 stays. */
static inline void sim_boot_id_shift(uint64_t *id, uint64_t latest)
{
    *id = *id != 0 ? 1 + latest - *id : 0;
}

#endif
