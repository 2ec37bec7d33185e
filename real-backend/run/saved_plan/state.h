/* What a plan assumes about its cluster, as sorted JSON arrays of lines that people can compare. */
#ifndef RUN_SAVED_PLAN_STATE_H
#define RUN_SAVED_PLAN_STATE_H

#include "core/util/json.h"
#include "real-backend/coordinator/real.h"

/* Members, quorum settings, the meaning of resources and constraints, and the digests of the
 * scripts and of the gates' programs in `options`. It omits secrets, and what Caucus and the
 * resource agents write in normal operation. `key` is described in plan_file.h. */
cJSON *plan_list_configuration(const struct real_answer *answer, const struct cau_options *options,
                               const char *key);

/* Compares that with a saved plan's. Returns as plan_diff does. */
char *plan_diff_configuration(const cJSON *plan, const char *key, const struct real_answer *answer,
                              const struct cau_options *options);

/* The versions of the plug-ins' programs. `programs` is as in struct capture_subject. */
cJSON *plan_list_plugin_programs(const cJSON *programs, const char *key);

/* Returns a line for each of those in a version that the plan lacks, as plan_diff does. Only nodes
 * with `offers` count, since the run itself may have updated a plug-in on the others. */
char *plan_diff_plugin_programs(const cJSON *plan, const char *key, const cJSON *programs,
                                const cJSON *offers);

/* Is the cluster option part of the configuration? */
bool plan_compares_option(const char *name);
/* Is it the id of a constraint or resource of Caucus' own? It may be NULL. */
bool plan_ignores_id(const char *id);

/* Where the resources run, and which nodes are in service. */
cJSON *plan_list_placement(const struct snapshot *snapshot);

/* The marks that retry_suspects would override. A `new_run` also marks the nodes of an interrupted
 * run that it replaces. */
cJSON *plan_list_marks(const struct snapshot *snapshot, bool new_run);

/* The lines that only one of them has, each after a newline and - or +; malloc'd, or NULL. */
char *plan_diff(const cJSON *planned, const cJSON *current);
/* The same for the lines that only `current` has. */
char *plan_additions(const cJSON *planned, const cJSON *current);

/* Returns whether such a difference has only nodes that were added, removed or excluded. */
bool plan_diff_is_about_nodes(const char *diff);

#endif
