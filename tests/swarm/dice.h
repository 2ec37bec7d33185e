/* The chance from which the swarm makes its scenarios. */
#ifndef TESTS_SWARM_DICE_H
#define TESTS_SWARM_DICE_H

#include <stdbool.h>
#include <stdint.h>

struct dice {
    uint64_t state;
};

/* SplitMix64. */
static inline uint64_t roll(struct dice *dice)
{
    uint64_t z = dice->state += 0x9E3779B97F4A7C15u;
    z = (z ^ z >> 30) * 0xBF58476D1CE4E5B9u;
    z = (z ^ z >> 27) * 0x94D049BB133111EBu;
    return z ^ z >> 31;
}

/* A whole number low .. high. */
static inline unsigned between(struct dice *dice, unsigned low, unsigned high)
{
    return low + (unsigned)(roll(dice) % (high - low + 1));
}

static inline bool chance(struct dice *dice, unsigned percent)
{
    return roll(dice) % 100 < percent;
}

static inline const char *truth(bool value)
{
    return value ? "true" : "false";
}

#endif
