/* The versions that a run pinned and that this node's repositories lacked.
 *
 * Once the other nodes have such a version, later runs no longer pin it, and an outdated mirror
 * would look like a node without updates. So the node keeps them in NODE_STATE/MANAGER-missing, one
 * NAME=VERSION on each line, and every scan reports them until they arrive. */
#ifndef NODE_MISSING_H
#define NODE_MISSING_H

#include "real-backend/node/packages/packages.h"

/* Returns false if the node has or is offered that version or a newer one, if it holds the package,
 * or if the package is not installed. */
typedef bool pkg_is_missing(const void *context, const char *name, const char *version);

/* Adds the stored versions that are still missing to drift->missing. `manager` is "apt" or "rpm".
 */
void pkg_missing_load(struct pkg_drift *drift, const char *manager, pkg_is_missing *is_missing,
                      const void *context);

/* Records that the node cannot get a version that this run has pinned. */
void pkg_missing_add(struct pkg_drift *drift, const char *name, const char *pin);

/* Reports those of earlier runs as left out. A scan that belongs to a run also stores the list. */
void pkg_missing_finish(const struct pkg_drift *drift, const char *manager,
                        const struct plugin_request *request, const struct pkg_options *options);

#endif
