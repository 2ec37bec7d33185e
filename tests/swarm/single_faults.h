/* Lists every single fault on a cluster: each kind, on each node or site, at each step of the run
 * that has no fault. Moments that are less than a second apart count as one step. A scenario with
 * more than 64 steps, such as one of several nights, gets one of every two or more.
 *
 * The rest is drawn from the fault's number, so that neighboring steps cover it together: how long
 * the fault lasts, where in the step it strikes, which service it hits, and who succeeds a
 * coordinator. */
#ifndef TESTS_SWARM_SINGLE_FAULTS_H
#define TESTS_SWARM_SINGLE_FAULTS_H

#include "tests/swarm/faults.h"

/* Makes `ret` the fault with this number, from 0 on. Returns false if there are not so many. */
bool single_fault_find(const struct scenario *cluster, const struct moments *moments,
                       uint32_t number, struct placement *ret);

/* Reads a scenario without its faults, requests and successors. Exits if it cannot be read. */
struct scenario *single_fault_read_cluster(const char *path);

#endif
