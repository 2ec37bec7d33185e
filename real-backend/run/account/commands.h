/* The commands that advice prints. They name no option of the last run, because the nodes store
 * those (stored_options.h). Every function returns malloc'd text that is quoted for the shell. */
#ifndef RUN_COMMANDS_H
#define RUN_COMMANDS_H

#include "core/util/json.h"
#include "real-backend/run/command.h"

/* Gives the steps in `items` their commands. `record` has the options of the run that they
 * continue, and may be NULL. After a rollback that is unfinished, `caucus continue` would not
 * update. */
struct cau_items;
void run_set_advice_commands(struct cau_items *items, const struct run_request *request,
                             const cJSON *record, bool after_unfinished_rollback);

/* Returns the arguments that name the cluster, and say how to log in. */
char *run_cluster_argument(const struct run_request *request);

/* Returns `caucus run`, with the flags that a version up to 0.8.0 has stored in the record. */
char *run_format_old_command(const char *cluster, const cJSON *record);

/* Any member but `plugin` may be NULL, for the default of `caucus rollback`. */
struct run_rollback_scope {
    const char *plugin, *run, *nodes, *query;
};
char *run_rollback_command(const char *cluster, const cJSON *record,
                           struct run_rollback_scope scope);

#endif
