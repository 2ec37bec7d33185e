/* The ban of an outdated copy [SPEC 9.24] is one location constraint on the copy's node.
 *
 * Its first resource set has the clone, in the promoted role or as a whole. Further sets have what
 * the primary must run with, since that would otherwise draw it to a node where it is banned. A
 * person waives all of it by setting the score to 0. coordinator/bans.h describes the id. */
#ifndef NODE_BAN_H
#define NODE_BAN_H

#include "real-backend/node/cluster/store.h"

#define BAN_PREFIX        "caucus-ban-"
#define BAN_LEGACY_PREFIX "caucus-hold-" /* of the holds and bans of 0.7.0 and earlier */

/* The agent mysql writes the new primary's host and position into a cluster property at each
 * promotion. Its name is the resource's id with this suffix. Unlike the history of operations, it
 * survives a fencing and a refresh. */
#define BAN_PROMOTION_SUFFIX "_REPL_INFO"

/* Is it the id of a ban, or of what an earlier release wrote for that purpose? */
bool ban_is_ours(const char *id);

/* Are the names in the request's bans and lifts safe to use in XML and XPath? */
bool ban_request_is_valid(const struct wire_request *request);

/* Appends the constraints of request->bans. */
void ban_append_constraints(struct cau_text *xml, const struct wire_request *request);

/* Deletes the constraints of request->lifts. `config` is an XPath to <configuration> with the
 * conditions of the write. */
enum cib_answer ban_delete(const char *config, const struct wire_request *request);

node_verb node_ban; /* BAN: suspend.c */

#endif
