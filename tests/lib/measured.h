/* The figures of one simulated run. */
#ifndef TESTS_MEASURED_H
#define TESTS_MEASURED_H

#include "sim/study/meter/measure.h"

/* Aborts if the run cannot be simulated. With SimGrid, it runs in a process of its own. */
struct result measured_result(struct sim_run_options options);

#endif
