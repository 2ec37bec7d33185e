/* What dpkg has begun on this node and not finished. See dpkg_state.c. */
#ifndef NODE_DPKG_STATE_H
#define NODE_DPKG_STATE_H

#include <stdbool.h>

/* Exists from the start of an installation of ours until one has ended well. apt removes a package
 * before it unpacks its replacement, so a failure can break others that dpkg thinks whole. */
#define APT_BEGUN NODE_STATE "/apt-begun"

/* Is this one of dpkg's states between "not there" and "installed"? */
bool dpkg_unfinished(const char *status);

/* A sentence that names the packages that dpkg has begun and not finished, malloc'd; NULL when
 * there are none, or no dpkg. A node with such packages must not be restarted: its kernel, its
 * initrd or its boot loader may be among them. Where dpkg is there and does not answer, the
 * sentence says that. While APT_BEGUN exists, broken dependencies count as well. */
char *node_packages_unfinished(void);

#endif
