/* Removes old kernels just before a new one is installed, as unattended-upgrades would have done.
 *
 * The scan chooses them, and stores its choice on the node. The installation removes only what the
 * scan has named and what is still unneeded. A kernel is removed with all its packages, such as
 * modules and headers, or not at all. */
#ifndef NODE_APT_OLD_KERNELS_H
#define NODE_APT_OLD_KERNELS_H

#include "real-backend/node/apt/work.h"

/* Chooses the kernels that make way for `changes`, and sends the note PLUGIN_OLD_KERNELS. Returns
 * the bytes that they free in /boot. */
uint64_t old_kernels_choose(const struct plugin_request *request, const struct apt_options *options,
                            const struct apt_state *state, const struct apt_changes *changes);

/* Removes them if `ids` has a kernel. Returns false after a failure, which is then in `work`. */
bool old_kernels_remove(struct apt_work *work, const struct strv *ids);

/* Sends the note "uninstalled" with those that this run has removed. */
void old_kernels_report(const struct plugin_request *request, const struct apt_state *state);

#endif
