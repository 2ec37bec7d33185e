/* Turns --security, --cve, --advisory, --package and --exclude-package into arguments of the
 * package managers' plug-ins. An audit of the cluster decides what lacks a fix, and the argument
 * Require then names those packages with their least versions. A resumed run keeps these arguments.
 */
#ifndef RUN_AUDIT_SELECTION_H
#define RUN_AUDIT_SELECTION_H

#include "real-backend/run/command.h"

/* Returns the flag of one of those options that is in use, or NULL. */
const char *selection_find_flag(const struct cau_options *options);

/* Returns whether the options select fixes or packages, and thus no ordinary set of updates. */
bool selection_is_narrow(const struct cau_options *options);

/* Adds the arguments for the request's options. A run that `continues` may find nothing left to do.
 * Returns 0, or an exit code after a message. */
int selection_resolve(struct cau_table *ret, const struct run_request *request,
                      const struct real_cluster *cluster, const struct real_answer *answer,
                      bool continues);

/* Appends such arguments to those of each package manager in the options. */
void selection_apply(struct cau_options *options, const struct cau_table *arguments);

#endif
