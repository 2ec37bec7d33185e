/* Copies of a cluster's configuration for experiments: what the scheduler of this machine can go on
 * from, whichever Pacemaker wrote the original, and whoever is out. Texts in, texts out. */
#ifndef CAPTURE_CIB_H
#define CAPTURE_CIB_H

#include "core/shell/text.h"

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
 * this or the next one did is undone. malloc'd; NULL: no memory. */
char *capture_cib_without(const char *text, const char *const *nodes, uint32_t count);

/* The same cluster where these resources, apart by blanks, are drawn to a node, as a failback does.
 * malloc'd; NULL: no memory. */
char *capture_cib_drawn(const char *text, const char *resources, const char *node);

/* The same cluster after the promoted instance of a resource has gone from one node to another: its
 * agent gives the better score to whoever is promoted. malloc'd; NULL: no memory. */
char *capture_cib_promoted(const char *text, const char *resource, const char *from,
                           const char *to);

/* How long a role takes to start and to stop, in ms, by the last time that it did; 0: nobody knows.
 * A group takes as long as its members together. */
struct capture_times {
    char *role; /* a group, or a resource that is in none */
    int64_t start_ms, stop_ms, promote_ms, demote_ms;
};
/* Of all roles of a CIB; NULL with a count of 0 when there is none. */
struct capture_times *capture_cib_times(const char *text, uint32_t *ret_count);
void capture_times_done(struct capture_times *times, uint32_t count);

#endif
