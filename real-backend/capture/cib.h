/* Copies of a cluster's configuration for experiments: what the scheduler of this machine can go on
 * from, whichever Pacemaker wrote the original, and whoever is out. Texts in, texts out. */
#ifndef CAPTURE_CIB_H
#define CAPTURE_CIB_H

#include "core/util/text.h"
#include "real-backend/coordinator/services.h"

#include <stdbool.h>
#include <stdint.h>

/* Makes a cluster that lives out of the CIB `text`: of a backup, which has no status, all members
 * become online ones. `feature_set` is the newest that the scheduler here knows. What had to be
 * assumed is added to `notes`, a sentence a line. malloc'd; NULL with a sentence: it is no CIB. */
char *capture_cib_prepare(const char *text, const char *feature_set, struct cau_text *notes,
                          char **reterr_why);

/* The feature set that a CIB says it has, malloc'd; NULL: none. */
char *capture_cib_feature_set(const char *text);
bool capture_is_newer(const char *version, const char *than);

/* The same cluster with these nodes in standby besides whoever is anyway; what an earlier call of
 * this or the next one did is undone. malloc'd; NULL here and below: `text` is not XML. */
char *capture_cib_without(const char *text, const char *const *nodes, uint32_t count);

/* The same cluster where these resources, apart by blanks, are drawn to a node as the default
 * failback does: by one point more than their stickiness. malloc'd. */
char *capture_cib_drawn(const char *text, const struct services *services, const char *resources,
                        const char *node);

/* The same cluster without colocations, orders and utilization, so that the scheduler's scores show
 * where each resource may run, wherever the others are. malloc'd. */
char *capture_cib_untied(const char *text);

/* The same cluster after the promoted instance of a resource has gone from one node to another: its
 * agent gives the better score to whoever is promoted. malloc'd. */
char *capture_cib_promoted(const char *text, const char *resource, const char *from,
                           const char *to);

/* Gives each running instance of the resource a usable promotion score; malloc'd, or NULL. */
char *capture_cib_elected(const char *text, const char *resource);

/* An agent sets its score only once its instance runs. So this lowers the assumed scores of nodes
 * without an instance to 0: the scheduler then prefers a running replica, but can still promote a
 * new one. `service` is as it was captured. malloc'd, or NULL. */
char *capture_cib_scores_withheld(const char *text, const struct service *service);

/* Undoes that in the malloc'd CIB of an answer, which may be NULL. */
void capture_cib_restore_scores(char **text);

#endif
