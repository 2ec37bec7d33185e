/* The plug-in exec as a part of another plug-in. */
#ifndef NODE_EXEC_H
#define NODE_EXEC_H

#include "real-backend/protocol/wire.h"

/* Runs the command that these arguments of exec describe, and reports its update but no result.
 * Returns true if it succeeded. Then `done` is the content of `ledger` (see ledger.h), or else
 * `*ret_error` (malloc'd) says why not. */
bool exec_run(const struct wire_pair *given, uint32_t count, bool always_restart,
              const char *ledger, const char *done, char **ret_error);

#endif
