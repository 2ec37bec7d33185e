/* The services of a swarm's scenario. They have dice of their own, so that a seed keeps the rest of
 * its scenario; one seed in three has none. Each function prints further members of a list or an
 * object that has one already. */
#ifndef TESTS_SWARM_SERVICES_H
#define TESTS_SWARM_SERVICES_H

#include <stdint.h>
#include <stdio.h>

void services_print_roles(FILE *file, uint64_t seed);
void services_print_updates(FILE *file, uint64_t seed);
void services_print_options(FILE *file, uint64_t seed);
void services_print_faults(FILE *file, uint64_t seed);

#endif
