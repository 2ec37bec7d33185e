/* The commands that advice prints. They carry the options of the last update, but no secret.
 *
 * Those options are one JSON object, which the nodes store (past.h):
 *
 *     {"Run": " --soak 10m --cau-plugin-arguments 'Exclude=tls;LockWait=60'",
 *      "Rollback": " --soak 10m", "RollbackArguments": "LockWait=60",
 *      "ByRole": true, "AutoRollback": true,
 *      "Plan": "9a06590f31b7b4d0", "RunPlan": " --plan /srv/jan --digest 9a06590f31b7b4d0"}
 *
 * Only a planned run has the last two. Its "Run" has the plan's options without its versions.
 * A rollback has its own, because Query and Exclude mean something else there. Where the object is
 * NULL or lacks a member, the options are unknown, and the advice asks for "the same options".
 * Every function returns malloc'd text that is quoted for the shell. */
#ifndef RUN_COMMANDS_H
#define RUN_COMMANDS_H

#include "core/util/json.h"
#include "real-backend/run/command.h"

/* Returns that object for an update. The caller deletes it. */
cJSON *run_advice_options(const struct run_request *request);

/* Adds the request's plan, if it has one that the object lacks. A plan that came from the nodes has
 * no directory here, so its flags name it DIR. */
void run_advice_set_plan(cJSON *options, const struct run_request *request);

/* Gives the steps in `items` their commands. */
struct cau_items;
void run_set_advice_commands(struct cau_items *items, const struct run_request *request,
                             const cJSON *options);

/* Returns the flags for a successor of this run, each after a blank. */
char *run_take_over_options(const struct run_request *request);

/* Returns the arguments that name the cluster, and say how to log in. */
char *run_cluster_argument(const struct run_request *request);

/* Returns the command that does again what this request asks for. */
char *run_repeat_command(const struct run_request *request);

/* Returns `caucus run`, with the plan if the last update had one, or `caucus role run-now` if the
 * role made that update. */
char *run_update_command(const char *cluster, const cJSON *options);

/* Any member but `plugin` may be NULL, for the default of `caucus rollback`. */
struct run_rollback_scope {
    const char *plugin, *run, *nodes, *query;
};
char *run_rollback_command(const char *cluster, const cJSON *options,
                           struct run_rollback_scope scope);

#endif
