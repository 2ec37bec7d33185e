/* Which package manager does this node use? */
#ifndef NODE_DISTRIBUTION_H
#define NODE_DISTRIBUTION_H

/* The name of its plug-in; "apt" if it has none that Caucus knows. */
const char *node_package_manager(void);

/* A value of os-release(5), malloc'd; "" if it has none. */
char *node_os_release(const char *key);

#endif
