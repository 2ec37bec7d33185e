/* Reports what has become of a marked node's suspect updates. An administrator may have downgraded
 * and held them, which only the package database shows. */
#ifndef NODE_SUSPECTS_H
#define NODE_SUSPECTS_H

#include "real-backend/node/base/job.h"

/* Sends that report if the request asks for it, and then runs the plug-in's scan. */
node_verb node_scan;

#endif
