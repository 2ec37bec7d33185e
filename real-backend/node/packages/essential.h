/* Checks that a node's repositories have its kernel, C library and cluster software.
 *
 * An expired subscription or a disabled repository is no error to a package manager, which simply
 * finds no updates. Any version in a repository shows that the node still receives a package. */
#ifndef NODE_ESSENTIAL_H
#define NODE_ESSENTIAL_H

#include "real-backend/node/packages/packages.h"

/* Names of installed packages. Initially zero. */
struct pkg_essentials {
    struct strv kernels, others;
};

/* Adds a package if it is essential. A container's kernels are not, because it never boots them. */
void pkg_essentials_add(struct pkg_essentials *essentials, const char *name, bool is_kernel);

/* Reports as left out those that are neither `available` in a repository nor excluded. One kernel
 * package is enough, because repositories drop old kernels whose names contain their version. */
void pkg_essentials_report(const struct pkg_essentials *essentials, const struct strv *available,
                           const struct pkg_options *options);

void pkg_essentials_clear(struct pkg_essentials *essentials);

#endif
