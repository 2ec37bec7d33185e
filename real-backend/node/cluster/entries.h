/* The entries that Caucus has added to a cluster's configuration, and their removal.
 *
 * One XPath defines them. The coordinator evaluates it to list them, and Pacemaker to delete them,
 * so whatever somebody adds in between is safe. It selects the names that store.h describes, except
 * for those that people set, and no ban. A standby or maintenance attribute belongs to Caucus only
 * if its id says so (attributes.h) and it is off. A set goes only if nothing else is in it. */
#ifndef NODE_ENTRIES_H
#define NODE_ENTRIES_H

#include "real-backend/node/cluster/role.h"

#define ENTRIES_ROLE "resources/primitive[@id='" ROLE_ID "'][@provider='caucus']"

/* Returns that XPath, malloc'd. `config` is the path of <configuration>, with any conditions. */
char *entries_xpath(const char *config);

/* Deletes all of them in one write, provided that the cluster has quorum, its lock is still
 * request->expect, and no run waits for its window. */
node_verb entries_delete;

#endif
