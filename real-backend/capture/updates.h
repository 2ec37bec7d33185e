/* Which updates the nodes want, for a scenario. */
#ifndef CAPTURE_UPDATES_H
#define CAPTURE_UPDATES_H

#include "real-backend/capture/describe.h"
#include "real-backend/capture/members.h"

/* The note about a pinned package that a scan shows to be installed: node, name and version. */
#define CAPTURE_INSTALLED_NOTE "updates: node %s already has %s %s\n"

/* The id that an update has in the scenario, malloc'd. */
char *capture_update_id(const char *first_plugin, const char *plugin, const char *update);

/* Asks each member that is up, for each plug-in. The value of the scenario's key "updates",
 * malloc'd. Which nodes did not answer, and what nobody can know yet, is added to `notes`. */
char *capture_updates(const struct capture_subject *subject, struct capture_members *members,
                      struct cau_text *notes);

/* What is assumed where nobody can be asked: one update that restarts each node. */
char *capture_updates_assumed(const char *plugin, struct cau_text *notes);

#endif
