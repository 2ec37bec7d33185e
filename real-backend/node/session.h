/* A coordinator's session on this node: requests come in, lines go out. */
#ifndef NODE_SESSION_H
#define NODE_SESSION_H

#include "real-backend/protocol/kind.h"

/* Runs until standard input ends. */
void node_session(enum cluster_kind kind);

#endif
