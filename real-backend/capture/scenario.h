/* From a live cluster to a scenario: nodes, sites, votes, roles, quorum, as the tools tell them.
 *
 * A run needs a plan and names; a scenario gives both (scenarios/format/plan.h), so the cluster is
 * written down as one. Chance, durations and faults stay at their defaults: nobody can read them
 * off. */
#ifndef CAPTURE_SCENARIO_H
#define CAPTURE_SCENARIO_H

#include "core/util/json_write.h"
#include "core/util/strv.h"
#include "real-backend/capture/config/fencing.h"
#include "real-backend/capture/members.h"
#include "real-backend/coordinator/real.h"
#include "scenarios/format/scenario.h"

#define CAPTURE_NO_TOTEM "\n" /* real_answer.totem of a saved CIB without its corosync.conf */

/* What a run need not know, and a simulation had better. */
struct capture_more {
    const char *resync;        /* how long storage takes to resync; NULL: it never has to */
    const char *placement;     /* of placement.h, or NULL */
    const uint32_t *conflicts; /* likewise */
    const char *roles;         /* of roles.h */
    const char *updates;       /* the value of the key "updates" */
    const struct capture_member *members; /* as in snapshot.nodes */
    const struct capture_fencing *fencing;
    const struct strv *ignored_options;
    const char *note;
    cau_msec start_delay_ms;
};

/* `plugins`: names in order (at least one). Returns NULL with a sentence that names what is wrong.
 */
struct scenario *capture_scenario(const struct real_answer *answer, char *const *plugins,
                                  uint32_t plugin_count, char **reterr_why);

/* The scenario as JSON; `more` may be NULL. malloc'd. */
char *capture_text(const struct real_answer *answer, char *const *plugins, uint32_t plugin_count,
                   const struct capture_more *more, char **reterr_why);

/* What a scenario calls the role, malloc'd; NULL: it is left out, since it runs nowhere. Of several
 * with one id, as the instances of a clone have it, all but the first have a number. */
char *capture_role_name(const struct snapshot *snapshot, uint32_t index);

/* The cluster's name; of a machine without Pacemaker its own. */
const char *capture_name(const struct real_answer *answer);

/* Adds a line to `notes` for the nodes that only the CIB or only the nodelist has. */
void capture_note_nodelist(const struct snapshot *snapshot, struct cau_text *notes);

/* For all that write a part of the scenario: starts the next element of a list on a line of its
 * own, and returns a writer in which that object is begun. */
struct json_writer capture_begin_row(struct cau_text *text);

void capture_put_duration(struct json_writer *json, const char *key, cau_msec ms);
void capture_put_nonzero_duration(struct json_writer *json, const char *key, cau_msec ms);

/* Returns the value of a key in the output of corosync-cmapctl, malloc'd; or NULL. */
char *cmap_get(const char *text, const char *key);

#endif
