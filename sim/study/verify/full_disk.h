/* A full disk does nothing until its node downloads or installs. So such a fault that ends before
 * then gives the run without it, and all single permanent ones that meet the same operation first
 * give the same run. */
#ifndef VERIFY_FULL_DISK_H
#define VERIFY_FULL_DISK_H

#include "sim/study/verify/space.h"

/* As verify_space_run, if the last fault is a full disk, and the caller needs no size. */
void verify_run_full_disk(struct verify_space *space, const struct verify_placement *placement,
                          struct verify_measures *ret);

#endif
