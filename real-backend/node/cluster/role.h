/* The verb ROLE: the self-updating role in the cluster's configuration. Its `name` is one of
 *
 *     read     note "role": the resource as XML, if it is there
 *     prepare  node, text: the agent, one argument: a profile. REFUSED: the role could not run here
 *     create   arguments: meta attributes; set: the same, of the one that is there
 *     move     node: where it is wanted; stay: that wish is taken back
 *     remove */
#ifndef NODE_ROLE_H
#define NODE_ROLE_H

#include "real-backend/node/base/job.h"

#define ROLE_ID     "caucus-role"
#define ROLE_AGENTS "/usr/lib/ocf/resource.d/caucus"

node_verb node_role;

#endif
