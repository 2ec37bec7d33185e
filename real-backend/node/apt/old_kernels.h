/* Removes old kernels, as unattended-upgrades would have done: just before a new one is installed
 * or repaired, and when /boot is too full to rebuild an initrd.
 *
 * `apt-get autoremove` decides which are unneeded, with the node's own settings. The scan chooses
 * among those, and stores its choice on the node. The installation removes only what the scan has
 * named and what is still unneeded. A kernel is removed with all its packages, such as modules and
 * headers, or not at all. */
#ifndef NODE_APT_OLD_KERNELS_H
#define NODE_APT_OLD_KERNELS_H

#include "real-backend/node/apt/work.h"

/* Chooses the kernels that make way for the packages named in `installs` and `repairs`, and sends
 * the note PLUGIN_OLD_KERNELS. Returns the bytes that they free in /boot. If those are too few,
 * sets *ret_obstacle to a malloc'd message about why the other kernels stay. */
uint64_t old_kernels_choose(const struct plugin_request *request, const struct apt_options *options,
                            const struct apt_state *state, const struct strv *installs,
                            const struct strv *repairs, char **ret_obstacle);

/* Returns the bytes that a run with default arguments would free for a new kernel. */
uint64_t old_kernels_predict(void);

/* Removes the chosen kernels if the request needs their space. Returns false after a failure, which
 * is then in `work`. */
bool old_kernels_remove(struct apt_work *work);

/* Sends the note "uninstalled" with those that this run has removed. */
void old_kernels_report(const struct plugin_request *request, const struct apt_state *state);

#endif
