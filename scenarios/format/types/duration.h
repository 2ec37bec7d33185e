/* Times in a scenario, and the distributions of durations that vary. */
#ifndef SCENARIO_TYPES_DURATION_H
#define SCENARIO_TYPES_DURATION_H

#include <stddef.h>
#include <stdint.h>

typedef int64_t sim_nsec;
#define SIM_NEVER INT64_MAX

/* Sorts times, in any one unit, in ascending order. */
void sim_sort_times(int64_t *times, size_t count);

enum scenario_law {
    LAW_FIXED,
    LAW_UNIFORM,     /* a = min, b = max */
    LAW_EXPONENTIAL, /* a = mean */
    LAW_WEIBULL,     /* a = scale, shape */
    LAW_LOGNORMAL,   /* a = median, shape = sigma of the logarithm */
    LAW_EMPIRICAL,   /* one of `values`, each as likely as the others */
    LAW_SEQUENCE,    /* `values` in their order, and then again: a trace */
};

#define SCENARIO_SHAPE_MIN 0.01 /* of a Weibull shape or a sigma */
#define SCENARIO_SIGMA_MAX 10

struct scenario_dist {
    enum scenario_law law;
    sim_nsec a, b;
    double shape;
    const sim_nsec *values; /* `count` of them, at least one; EMPIRICAL: rising. The scenario's. */
    uint32_t count;
};

/* Returns the usual duration, or for a range or a list the first one. */
static inline sim_nsec scenario_dist_usual(const struct scenario_dist *dist)
{
    return dist->law == LAW_EMPIRICAL || dist->law == LAW_SEQUENCE ? dist->values[0] : dist->a;
}

#endif
