/* Protects the resource and fence agents that an administrator has changed. They are no
 * configuration files, so a package manager overwrites them without a copy.
 *
 * Before its first installation, a run or rollback copies them to agents-RUN/PACKAGE/PATH in a
 * run's directory of undo_record.h, which `store` names. Later runs delete that directory, so an
 * agent that was replaced also gets the sibling PATH.caucus-RUN, which stays. Functions that return
 * a string return NULL or a malloc'd message. */
#ifndef NODE_AGENT_COPIES_H
#define NODE_AGENT_COPIES_H

#include "real-backend/node/packages/undo_record.h"

/* Call before an installation, which must not begin after a failure. Does nothing if `run` has
 * called it before. `format` is "deb" or "rpm". */
char *agent_copies_keep(const char *store, const char *run, const char *format);

/* Writes the sibling of each copy that is no longer in effect, and sends PLUGIN_EDIT_REPLACED. */
void agent_copies_report(const char *store, const char *run);

/* Puts back the agents of a package that a rollback has restored from a merged record. */
char *agent_copies_restore(const struct undo_package *package);

#endif
