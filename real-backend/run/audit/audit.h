/* `caucus report audit`: which nodes have a package's update or a security fix, and since when.
 *
 * A child process collects the facts of each cluster. The parent judges them together, because one
 * cluster may know what a version on another one lacks. The facts of a cluster are JSON:
 *
 *     {ClusterName, StoredRuns, HistorySince, Incomplete, NotCovered,
 *      Nodes: [{Node, Plugin, Release, Error, Caveats, RestartReason, OldKernel,
 *               Packages: [ROW], Evidence: [ROW],
 *               Changes: [{PackageName, PreviousVersion, Version, ..., Restarted, Rollback}]}]}
 *
 * protocol/facts.h describes the rows, and core/manual/AUDIT.md the answer and a change. */
#ifndef RUN_AUDIT_H
#define RUN_AUDIT_H

#include "core/driver/report/json_tree.h"
#include "real-backend/run/audit/osv.h"
#include "real-backend/run/fleet/fleet.h"
#include "real-backend/run/history/history.h"

/* All zero is empty. */
struct audit_query {
    struct fix_question question; /* it borrows from `text` */
    char *text;
    struct fix_list evidence;
    struct strv files;                 /* with OSV records */
    struct fix_list *records;          /* by file or directory */
    struct osv_found found;            /* in all those, as far as it matches the question */
    bool is_collection;                /* there is no id, and some directory has several records */
    struct strv names;                 /* patterns for the packages whose changes are wanted */
    bool selects;                      /* a scan or a run asks, so the indexes are fetched first */
    bool refreshed;                    /* for an earlier question */
    const struct cau_options *options; /* of the run, or NULL */
    const char *plugin; /* the run's package manager, or NULL for that of each node */
    const struct wire_pair *arguments; /* the user's, for that plug-in; borrowed */
    uint32_t argument_count;
};
#define AUDIT_QUERY CAU_AT_END(audit_query_clear) struct audit_query

/* Returns a string member of the facts or the answer, or "". */
static inline const char *text_of(const cJSON *object, const char *key)
{
    return json_get_string(object, key, "");
}

int audit_command(char **argv);

/* ---- query.c ---- */

/* Prepares the question about `package`, or else about `id` and the OSV `files`. Either may be
 * NULL. Returns NULL, or a malloc'd message about a file. */
char *audit_query_init(struct audit_query *ret, const char *package, const char *id,
                       const struct strv *files);
void audit_query_clear(struct audit_query *query);

/* Returns some of the packages that the records name, as one malloc'd line. */
char *audit_name_affected(const struct audit_query *query);

/* Splits a row of a node's Packages. */
struct fix_package audit_parse_package(const cJSON *node, const char *row);
void audit_package_clear(struct fix_package *package);
#define AUDIT_PACKAGE CAU_AT_END(audit_package_clear) struct fix_package

bool audit_uses_rpm(const char *plugin);

/* Returns a package's name without its architecture, malloc'd. */
char *audit_base_name(const char *plugin, const char *key);

/* Returns whether a run's change names the advisory or the CVE. `id` may be NULL. */
bool audit_names_id(const cJSON *change, const char *id);

/* ---- collect.c ---- */

/* Returns the facts of a cluster that has been reached. The caller deletes them. */
cJSON *audit_collect(struct history_source *source, const struct audit_query *query);

/* ---- judge.c ---- */

/* Returns the answer for the facts in each row's `status`, whose evidence it adds to the query. The
 * caller deletes it. With `selects`, a package also has the RequiredVersion of fix_package, and an
 * Obstacle if that version cannot be installed. IsDue says that a run would do something for it. */
cJSON *audit_judge(struct audit_query *query, const struct fleet_row *rows, size_t count);

/* ---- print.c ---- */

void audit_print_text(const struct audit_query *query, const cJSON *answer);
void audit_print_csv(const cJSON *answer);

#endif
