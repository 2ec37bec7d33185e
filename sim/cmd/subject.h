/* What `forecast` and `verify` are asked about: a scenario file, or a live cluster. */
#ifndef SIM_CMD_SUBJECT_H
#define SIM_CMD_SUBJECT_H

#include "sim/study/over.h"

/* Whatever cannot be meant as a file is the address of a cluster. */
bool subject_is_cluster(const char *subject);

/* Reads the file or captures the cluster, with these options of a run as its policy. Returns 0, or
 * an exit code after a message. */
int subject_load(const char *command, const char *subject, const struct sim_over *over,
                 struct scenario **ret);

#endif
