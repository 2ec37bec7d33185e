/* A coordinator's session on this node: requests come in, lines go out. */
#ifndef NODE_SESSION_H
#define NODE_SESSION_H

#include <stdbool.h>

/* Runs until standard input ends. */
void node_session(bool clusterless);

#endif
