/* The SimGrid platform of a scenario: the user's own, or one made from its sites and nodes. */
#ifndef SIM_PLATFORM_H
#define SIM_PLATFORM_H

#include "sim/engine/engine.h"

#define SIM_PLATFORM_NAME 32

/* The name of a place's host. */
const char *sim_platform_host(const struct scenario *scenario, uint32_t place);

/* Names of links in a generated platform; `ret` has SIM_PLATFORM_NAME bytes, and is returned. */
char *sim_platform_access(char *ret, const struct scenario *scenario, uint32_t place);
char *sim_platform_pair(char *ret, uint32_t site_a, uint32_t site_b);

/* A generated host computes this many flop/s: one flop is 1 ns of work at speed 1. Always > 0, a
 * whole number, so that a printed platform has exactly this speed. */
double sim_platform_speed(const struct scenario *scenario, uint32_t node);

/* Returns the text of the platform file, which refers to no other file; malloc'd. */
char *sim_platform_xml(const struct scenario *scenario);

#endif
