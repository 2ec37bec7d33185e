/* The plug-in exec as a part of another plug-in. */
#ifndef NODE_EXEC_H
#define NODE_EXEC_H

#include "core/util/strv.h"
#include "real-backend/node/plugin/plugin.h"

/* Runs the command that these arguments of exec describe, and reports its update but no result.
 * Returns true if it succeeded. Then `done` is the content of `ledger` (see ledger.h), or else
 * `*ret_error` (malloc'd) says why not. */
bool exec_run(const struct wire_pair *given, uint32_t count, bool always_restart,
              const char *ledger, const char *done, char **ret_error);

/* Adds the words of the command and of the check that the request describes. */
void exec_list_words(const struct plugin_request *request, struct strv *ret);

#endif
