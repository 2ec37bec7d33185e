/* The log-normal distribution that comes closest to measured durations, and how close that is. */
#ifndef CAPTURE_FIT_H
#define CAPTURE_FIT_H

#include "scenarios/format/scenario.h"

struct fit {
    struct scenario_dist dist;
    double distance; /* Kolmogorov-Smirnov: the widest gap between the two distribution functions */
    bool good;       /* chance explains that gap, by Lilliefors' test at 5 % */
};

/* Fits `count` rising values, at least two. False if there is nothing to fit: they are all the
 * same, or one is zero. */
bool fit_lognormal(const sim_nsec *values, uint32_t count, struct fit *ret);

#endif
