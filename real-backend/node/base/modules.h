/* Finds DKMS modules that the newest kernel lacks. DKMS skips a build without an error if the
 * kernel's headers are missing, so no package manager reports this. */
#ifndef NODE_MODULES_H
#define NODE_MODULES_H

#include "real-backend/node/base/job.h"

/* The modules that the output of `dkms status` lists as installed for an older kernel and not for
 * `kernel`: "drbd, zfs", or "". malloc'd. */
char *modules_missing(const char *status, const char *kernel);

/* Sends a note "dkms" if the kernel that waits for a restart, or else the running one, lacks any.
 */
void modules_report(struct node_job *job);

#endif
