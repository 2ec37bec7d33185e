/* The log-normal distribution that comes closest to measured durations, and how close that is. */
#ifndef CAPTURE_FIT_H
#define CAPTURE_FIT_H

#include "scenarios/format/scenario.h"

struct fit {
    struct scenario_dist dist;
    double distance; /* Kolmogorov-Smirnov: the widest gap between the two distribution functions */
    bool good;       /* chance explains that gap, by Lilliefors' test at 5 % */
};

/* Fits `count` values in ascending order, at least two. Returns false if one is zero, or if a
 * scenario cannot hold the result, as when the values are almost equal. */
bool fit_lognormal(const sim_nsec *values, uint32_t count, struct fit *ret);

#endif
