/* Locks that last for one command. zypper has no option for that, so the command gets copies of the
 * node's configuration and of its locks, and the node's own stay as they are. */
#ifndef NODE_ZYPPER_LOCKS_H
#define NODE_ZYPPER_LOCKS_H

#include "real-backend/node/rpm/rpm.h"

struct zypper_locks {
    int locks, configuration; /* files in memory */
    char *variable;           /* "ZYPP_CONF=PATH", for the command's environment */
};

/* Locks these packages and single versions too. False, with errno, if the files cannot be made.
 * zypper_locks_close is needed in either case. */
bool zypper_locks_open(struct zypper_locks *ret, const struct strv *names,
                       const struct rpm_list *versions);
void zypper_locks_close(struct zypper_locks *locks);

#endif
