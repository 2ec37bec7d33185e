/* A hold keeps a primary on its node while a returning replica catches up.
 *
 * It is a location constraint that gives the clone a finite preference for that node. The
 * replica stays promotable, and a standby, a ban or a manual move overrides the hold. It has no
 * time limit, but its rule matches only while the primary is as healthy as it was:
 *
 *  - Its promotion score has not dropped. Some agents request a failover that way.
 *  - Its failure records, and the node attributes that its placement depends on, are unchanged.
 *  - Its node has a transient attribute, the marker, which is lost when the node leaves the
 *    cluster. Otherwise the hold would draw the primary back to a node that has crashed.
 *
 * The marker is named like the constraint, and its value is the replica's node.
 *
 * One expression of the rule is always true, and records that nobody has seen the replica catch up.
 * Its id is that of the hold, a dot and HOLD_UNCONFIRMED. It is released by itself, which cannot
 * bring back a hold that has been deleted meanwhile.
 *
 * A ban takes the place of a hold while there is no primary that could be held. It keeps the clone,
 * or only its promoted role, off the replica's node. A person waives it by setting its score to 0.
 * Its id is BAN_PREFIX and "SECONDS.NODE.SERVICE", with the time since which the copy is outdated.
 */
#ifndef NODE_HOLD_H
#define NODE_HOLD_H

#include "real-backend/node/cluster/store.h"

#define HOLD_PREFIX       "caucus-hold-"
#define BAN_PREFIX        HOLD_PREFIX "ban."
#define HOLD_SCORE_PREFIX "master-"
#define HOLD_UNCONFIRMED  "caucus-unconfirmed" /* a node attribute that is never set */

/* Above the scores of agents (DRBD has 10000), and low enough for several holds to stay finite. */
#define HOLD_SCORE "100000"

/* Are the names in the request's holds, bans and releases safe to use in XML and XPath? */
bool hold_request_is_valid(const struct wire_request *request);

/* Appends the constraint of one of request->holds. */
void hold_append_constraint(struct cau_text *xml, const struct wire_request *request,
                            const struct wire_hold *hold);

/* Appends the constraint of one of request->bans. `promoted` is the cluster's name for that role.
 */
void hold_append_ban(struct cau_text *xml, const struct wire_request *request,
                     const struct wire_ban *ban, const char *promoted);

/* Are all of request->primaries still members? Corosync delivers no write while a member is silent,
 * so right after hold_write_markers() the answer includes a crash that no snapshot shows yet. */
bool hold_primaries_are_members(const struct wire_request *request);

/* In these two, `config` is an XPath to <configuration> with the conditions of the write. */
enum cib_answer hold_write_markers(const char *config, const struct wire_request *request,
                                   char **ret_why);
/* Deletes the constraints, markers and expressions of request->releases. */
enum cib_answer hold_delete(const char *config, const struct wire_request *request);

node_verb node_release; /* RELEASE: suspend.c */

#endif
