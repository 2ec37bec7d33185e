/* The versions that a run pinned and that this node's repositories lacked.
 *
 * Once the other nodes have such a version, later runs no longer pin it, and an outdated mirror
 * would look like a node without updates. So the node keeps the newest one of each package in
 * NODE_STATE/MANAGER-missing, as lines NAME=VERSION, until it has caught up or removed the package.
 */
#ifndef NODE_MISSING_H
#define NODE_MISSING_H

#include "real-backend/node/packages/packages.h"

/* What a package manager knows about versions. */
struct pkg_versions {
    const char *manager; /* "apt" or "rpm" */
    const void *context;
    bool (*is_older)(const char *version, const char *than);
    /* Is the package installed, but only in an older version? */
    bool (*is_behind)(const void *context, const char *name, const char *version);
    /* Do the repositories have that version or a newer one, or is the package kept back? */
    bool (*is_offered_or_held)(const void *context, const char *name, const char *version);
};

/* Notes that the node cannot get a version that this run has pinned. */
void pkg_missing_add(struct pkg_drift *drift, const char *name, const char *pin);

/* Reports what the node still lacks from earlier runs as left out. A scan that belongs to a run
 * also updates the file. */
void pkg_missing_track(const struct pkg_drift *drift, const struct pkg_versions *versions,
                       const struct plugin_request *request, const struct pkg_options *options);

/* Removes these NAME=VERSION from the file of a manager. */
void pkg_missing_forget(const char *manager, const struct strv *ids);

#endif
