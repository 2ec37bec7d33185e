/* `caucus report audit`: which nodes have a package's update or a security fix, and since when.
 *
 * A child process collects the facts of each cluster. The parent judges them together, because one
 * cluster may know what a version on another one lacks. The facts of a cluster are JSON:
 *
 *     {ClusterName, StoredRuns, HistorySince, Incomplete,
 *      Nodes: [{Node, Plugin, Error, RestartReason, OldKernel,
 *               Installed: [NAME=VERSION], Unfinished: [NAME=VERSION], Fixed: see WIRE_NOTE_FIXED,
 *               Changes: [{PackageName, PreviousVersion, Version, ..., Restarted, Rollback}]}]}
 *
 * core/manual/AUDIT.md describes the answer, and the members of a change. */
#ifndef RUN_AUDIT_H
#define RUN_AUDIT_H

#include "core/driver/report/json_tree.h"
#include "real-backend/run/fleet/fleet.h"

/* Either `package` or `advisory` is set. */
struct audit_query {
    const char *package, *version; /* the version may be NULL */
    const char *advisory;          /* or a CVE number */
};

/* From the best to the worst. A node has the worst state of its packages. */
enum audit_state {
    AUDIT_NOT_INSTALLED,
    AUDIT_FIXED,
    AUDIT_UNKNOWN,
    AUDIT_RESTART_PENDING,
    AUDIT_MISSING,
    AUDIT_STATES
};
extern const char *const audit_state_names[AUDIT_STATES];

int audit_command(char **argv);

/* ---- names.c: `plugin` is the package manager of the node that has the package ---- */

/* Returns a package's name without its architecture, malloc'd. */
char *audit_base_name(const char *plugin, const char *name);

/* Is `wanted` the package's name, with or without its architecture? */
bool audit_is_named(const char *plugin, const char *name, const char *wanted);

int audit_compare_versions(const char *plugin, const char *a, const char *b);

/* ---- collect.c ---- */

/* Prints the facts of request->cluster. Returns an exit code. */
int audit_collect(const struct run_request *request, const struct audit_query *query);

/* ---- judge.c ---- */

/* Returns the answer for the facts in each row's `status`, from which it removes the packages that
 * are not concerned. The caller deletes the answer. */
cJSON *audit_judge(const struct audit_query *query, struct fleet_row *rows, size_t count);

/* ---- print.c ---- */

void audit_print_text(const struct audit_query *query, const cJSON *answer);
void audit_print_csv(const cJSON *answer);

#endif
