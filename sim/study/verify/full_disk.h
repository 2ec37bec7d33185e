/* A full disk does nothing until its node downloads or installs. So a single such fault that ends
 * before then gives the run without faults, and all permanent ones that meet the same operation
 * first give the same run. */
#ifndef VERIFY_FULL_DISK_H
#define VERIFY_FULL_DISK_H

#include "sim/study/verify/space.h"

/* As verify_space_run, for a caller that adds no further fault. */
void verify_run_full_disk(struct verify_space *space, const struct verify_placement *placement,
                          struct verify_measures *ret);

#endif
