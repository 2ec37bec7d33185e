/* Which roles run on a node, by the XML of crm_mon. */
#ifndef NODE_LOCATED_H
#define NODE_LOCATED_H

/* Returns " ID ID/Promoted ... ", malloc'd: each top-level resource, group or clone of which a part
 * is active on the node, and once more with STORE_PROMOTED if that part is promoted. */
char *located_roles(const char *mon, const char *node);

#endif
