/* A live cluster as the subject of `caucus verify`. */
#ifndef VERIFY_LIVE_H
#define VERIFY_LIVE_H

#include "sim/study/over.h"

/* Whatever cannot be meant as a file is the address of a cluster. */
bool verify_is_cluster(const char *subject);

/* Captures the cluster, with these options of a run as its policy. Returns 0, or an exit code after
 * a message. */
int verify_capture(const char *cluster, const struct sim_over *over, struct scenario **ret);

#endif
