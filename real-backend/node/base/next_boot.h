/* Checks the kernel that a restart would start: it must be complete, and have the modules that the
 * node uses. The rule is the same for all package managers and plug-ins. */
#ifndef NODE_NEXT_BOOT_H
#define NODE_NEXT_BOOT_H

#include "real-backend/node/base/job.h"

/* Returns why the node must not boot this release, malloc'd; NULL if it may. */
char *next_boot_check_kernel(const char *release);

/* The same for the boot loader's choice. If that is unknown, it checks the newest kernel and sends
 * a note. */
char *next_boot_check(struct node_job *job);

/* Returns why the node's own configuration would keep it from returning, malloc'd; else NULL.
 * Without `boots`, only its cluster software is restarted. See boot_files.h. */
char *next_boot_check_files(const struct node_job *job, bool boots);

/* After a scan or an installation: reports that result and other missing modules as omissions. */
void next_boot_report(struct node_job *job);

#endif
