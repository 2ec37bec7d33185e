/* Decides which nodes have the fix. Only the installed version counts; the stored runs and the
 * nodes' advisories merely show which versions have it.
 *
 * Versions are ordered only within a cluster, since another cluster may run another release, in
 * which a lower version has the fix. Another cluster's facts count for the very same version. */
#include "real-backend/node/rpm/rpm.h"
#include "real-backend/run/audit/audit.h"

struct audit {
    const struct audit_query *query;
    const struct fleet_row *rows;
    size_t count;
    struct strv names; /* of the packages concerned, without an architecture */
};

/* What one cluster knows about one package. Each version may be NULL, and is borrowed. */
struct evidence {
    const char *plugin;
    const char *first;    /* the oldest version that has the fix */
    const char *lacks;    /* the newest that is known to lack it */
    const char *has;      /* the oldest above that which is known to have it */
    struct strv versions; /* all that occur in the cluster's facts */
};

static void clear_evidence(struct evidence *evidence)
{
    strv_clear(&evidence->versions);
}

/* Returns the NAME of NAME=VERSION or NAME<=VERSION, malloc'd. */
static char *name_in(const cJSON *id)
{
    return xstrndup(id->valuestring, strcspn(id->valuestring, "<="));
}

static const char *version_in(const cJSON *id)
{
    const char *equals = strchr(id->valuestring, '=');
    return equals != NULL ? equals + 1 : "";
}

static const char *plugin_of(const cJSON *node)
{
    return json_get_string(node, "Plugin", "");
}

static bool is_id_of(const char *plugin, const cJSON *id, const char *name)
{
    if (!starts_with(id->valuestring, name)) {
        return false;
    }
    CAU_OWNED char *own = name_in(id);
    return audit_is_named(plugin, own, name);
}

/* ---- which versions have the fix ---- */

static void keep_newer(const char *plugin, const char **kept, const char *version)
{
    if (version != NULL && (*kept == NULL || audit_compare_versions(plugin, version, *kept) > 0)) {
        *kept = version;
    }
}

static void add_fixed_version(struct evidence *evidence, const char *version)
{
    const char *plugin = evidence->plugin;
    if (version != NULL &&
        (evidence->lacks == NULL || audit_compare_versions(plugin, version, evidence->lacks) > 0) &&
        (evidence->has == NULL || audit_compare_versions(plugin, version, evidence->has) < 0)) {
        evidence->has = version;
    }
}

static bool is_change_of(const char *plugin, const cJSON *change, const char *name)
{
    return audit_is_named(plugin, json_get_string(change, "PackageName", ""), name);
}

/* Sets all but `has`. For a package, the fix is its newest version. */
static void add_node_evidence(struct evidence *evidence, const struct audit_query *query,
                              const cJSON *node, const char *name)
{
    const char *plugin = evidence->plugin;
    JSON_FOR_EACH (id, json_get_array(node, "Installed")) {
        if (is_id_of(plugin, id, name)) {
            strv_add_once(&evidence->versions, version_in(id));
            keep_newer(plugin, &evidence->first, query->package != NULL ? version_in(id) : NULL);
        }
    }
    JSON_FOR_EACH (id, json_get_array(node, "Fixed")) {
        if (is_id_of(plugin, id, name) && strstr(id->valuestring, "<=") == NULL) {
            strv_add_once(&evidence->versions, version_in(id));
            keep_newer(plugin, &evidence->first, version_in(id));
        }
    }
    JSON_FOR_EACH (change, json_get_array(node, "Changes")) {
        const char *previous = json_get_string(change, "PreviousVersion", NULL);
        const char *version = json_get_string(change, "Version", NULL);
        if (is_change_of(plugin, change, name)) {
            strv_add_once(&evidence->versions, wire_text(previous));
            strv_add_once(&evidence->versions, wire_text(version));
            keep_newer(plugin, &evidence->first, query->package != NULL ? version : NULL);
            keep_newer(plugin, &evidence->lacks, query->package != NULL ? NULL : previous);
        }
    }
}

/* A node that did not answer still has its changes. */
static bool may_use(const cJSON *node, const char *plugin)
{
    return *plugin_of(node) == '\0' || streq(plugin_of(node), plugin);
}

static struct evidence find_evidence(const struct audit_query *query, const cJSON *cluster,
                                     const char *plugin, const char *name)
{
    struct evidence evidence = {.plugin = plugin};
    JSON_FOR_EACH (node, json_get_array(cluster, "Nodes")) {
        if (may_use(node, plugin)) {
            add_node_evidence(&evidence, query, node, name);
        }
    }
    JSON_FOR_EACH (node, json_get_array(cluster, "Nodes")) {
        JSON_FOR_EACH (id, may_use(node, plugin) ? json_get_array(node, "Fixed") : NULL) {
            add_fixed_version(&evidence, is_id_of(plugin, id, name) ? version_in(id) : NULL);
        }
        JSON_FOR_EACH (change, may_use(node, plugin) ? json_get_array(node, "Changes") : NULL) {
            add_fixed_version(&evidence, is_change_of(plugin, change, name)
                                             ? json_get_string(change, "Version", NULL)
                                             : NULL);
        }
    }
    if (query->version != NULL) {
        evidence.first = query->version;
    } else if (evidence.first != NULL && evidence.lacks != NULL &&
               audit_compare_versions(plugin, evidence.first, evidence.lacks) <= 0) {
        evidence.first = NULL; /* a later update has named the fix again */
    }
    evidence.has = evidence.first != NULL ? evidence.first : evidence.has;
    return evidence;
}

static enum audit_state judge_version(const struct audit_query *query,
                                      const struct evidence *evidence, const char *version)
{
    if (query->version != NULL && strchr(query->version, ':') == NULL) {
        version = rpm_without_epoch(version); /* else any epoch would outrank the user's version */
    }
    if (evidence->has != NULL &&
        audit_compare_versions(evidence->plugin, version, evidence->has) >= 0) {
        return AUDIT_FIXED;
    }
    bool lacks = evidence->lacks != NULL &&
                 audit_compare_versions(evidence->plugin, version, evidence->lacks) <= 0;
    return lacks || evidence->first != NULL ? AUDIT_MISSING : AUDIT_UNKNOWN;
}

/* Sets *ret_fixed to the version that has the fix, or NULL. */
static enum audit_state judge_installed(const struct audit *audit, const struct evidence *own,
                                        const char *name, const char *version,
                                        const char **ret_fixed)
{
    enum audit_state state = judge_version(audit->query, own, version);
    bool is_newest =
        audit->query->package != NULL && audit->query->version == NULL && state == AUDIT_FIXED;
    *ret_fixed = own->has;
    for (size_t i = 0; i < audit->count && (state == AUDIT_UNKNOWN || is_newest); i++) {
        CAU_AT_END(clear_evidence)
        struct evidence other =
            find_evidence(audit->query, audit->rows[i].status, own->plugin, name);
        enum audit_state there = judge_version(audit->query, &other, version);
        if (strv_contains(&other.versions, version) && there != AUDIT_UNKNOWN && there != state) {
            *ret_fixed = other.has;
            return there;
        }
    }
    return state;
}

/* ---- one package on one node ---- */

/* Returns the newest version in a list of ids, or NULL. A node may have several kernels. */
static const char *find_version(const cJSON *node, const char *key, const char *package)
{
    const char *newest = NULL;
    JSON_FOR_EACH (id, json_get_array(node, key)) {
        if (starts_with(wire_text(skip_prefix(id->valuestring, package)), "=")) {
            keep_newer(plugin_of(node), &newest, version_in(id));
        }
    }
    return newest;
}

/* Did a stored run install the fix for good? With `restarted`, a run must also have restarted the
 * node since. */
static bool has_lasting_change(const struct audit_query *query, const struct evidence *evidence,
                               const cJSON *changes, bool restarted)
{
    JSON_FOR_EACH (change, changes) {
        if (streq(json_get_string(change, "Result", ""), "Succeeded") &&
            json_get(change, "Rollback") == NULL &&
            (!restarted || json_get_bool(change, "Restarted")) &&
            judge_version(query, evidence, json_get_string(change, "Version", "")) == AUDIT_FIXED) {
            return true;
        }
    }
    return false;
}

static enum audit_state judge_package(cJSON *ret, const struct audit *audit, const cJSON *cluster,
                                      const cJSON *node, const char *package)
{
    const char *version = find_version(node, "Installed", package), *fixed = NULL, *message = NULL;
    const char *unfinished = find_version(node, "Unfinished", package);
    const char *restart = json_get_string(node, "RestartReason", NULL);
    CAU_OWNED char *name = audit_base_name(plugin_of(node), package);
    CAU_AT_END(clear_evidence)
    struct evidence evidence = find_evidence(audit->query, cluster, plugin_of(node), name);
    JSON_OWNED *changes = xcheck(cJSON_CreateArray());
    JSON_FOR_EACH (change, json_get_array(node, "Changes")) {
        if (streq(json_get_string(change, "PackageName", ""), package)) {
            json_append(changes, cJSON_Duplicate(change, true));
        }
    }
    enum audit_state state = AUDIT_NOT_INSTALLED;
    if (json_get_string(node, "Error", NULL) != NULL) {
        state = AUDIT_UNKNOWN;
    } else if (unfinished != NULL) {
        state = AUDIT_MISSING;
        version = unfinished;
        fixed = evidence.has;
        message = "its installation is not finished";
    } else if (version != NULL) {
        state = judge_installed(audit, &evidence, name, version, &fixed);
    }
    bool runs_old_kernel = json_get_bool(node, "OldKernel") &&
                           (starts_with(name, "linux-") || starts_with(name, "kernel"));
    if (state == AUDIT_FIXED && restart != NULL &&
        (runs_old_kernel || !has_lasting_change(audit->query, &evidence, changes, true))) {
        state = AUDIT_RESTART_PENDING;
        message = restart;
    } else if (state == AUDIT_FIXED &&
               !has_lasting_change(audit->query, &evidence, changes, false)) {
        message = "no stored run is known to have installed it";
    }
    json_set_string(ret, "PackageName", package);
    json_set_string(ret, "State", audit_state_names[state]);
    json_set_string(ret, "InstalledVersion", version);
    json_set_string(ret, "FixedVersion", fixed);
    json_set_string(ret, "Message", message);
    json_set(ret, "Changes", cJSON_Duplicate(changes, true));
    return state;
}

/* ---- nodes and clusters ---- */

static bool is_concerned(const struct audit *audit, const cJSON *node, const cJSON *id)
{
    for (uint32_t i = 0; i < audit->names.count; i++) {
        if (is_id_of(plugin_of(node), id, audit->names.list[i])) {
            return true;
        }
    }
    return false;
}

static void list_packages(struct strv *ret, const struct audit *audit, const cJSON *node)
{
    static const char *const keys[] = {"Installed", "Unfinished"};
    for (size_t i = 0; i < ARRAY_SIZE(keys); i++) {
        JSON_FOR_EACH (id, json_get_array(node, keys[i])) {
            if (is_concerned(audit, node, id)) {
                CAU_OWNED char *name = name_in(id);
                strv_add_once(ret, name);
            }
        }
    }
    JSON_FOR_EACH (change, json_get_array(node, "Changes")) {
        strv_add_once(ret, json_get_string(change, "PackageName", ""));
    }
    strv_sort(ret);
}

static cJSON *judge_node(const struct audit *audit, const cJSON *cluster, const cJSON *node)
{
    cJSON *answer = xcheck(cJSON_CreateObject()), *packages = xcheck(cJSON_CreateArray());
    const char *message = json_get_string(node, "Error", NULL);
    enum audit_state state = message != NULL ? AUDIT_UNKNOWN : AUDIT_NOT_INSTALLED;
    STRV names = {0};
    list_packages(&names, audit, node);
    for (uint32_t i = 0; i < names.count; i++) {
        enum audit_state own = judge_package(json_append(packages, cJSON_CreateObject()), audit,
                                             cluster, node, names.list[i]);
        state = own > state ? own : state;
    }
    if (state == AUDIT_NOT_INSTALLED && audit->query->advisory != NULL) {
        state = AUDIT_UNKNOWN;
        message =
            "neither the stored runs nor the nodes' own data name it for a package of this node";
    }
    json_set_string(answer, "Node", json_get_string(node, "Node", ""));
    json_set_string(answer, "State", audit_state_names[state]);
    json_set_string(answer, "Message", message);
    json_set(answer, "Packages", packages);
    return answer;
}

static void add_name(struct audit *audit, const cJSON *node, const char *package)
{
    CAU_OWNED char *name = audit_base_name(plugin_of(node), package);
    strv_add_once(&audit->names, name);
}

static void find_fixed_packages(struct audit *audit, const cJSON *cluster)
{
    JSON_FOR_EACH (node, json_get_array(cluster, "Nodes")) {
        JSON_FOR_EACH (id, json_get_array(node, "Fixed")) {
            CAU_OWNED char *name = name_in(id);
            add_name(audit, node, name);
        }
        JSON_FOR_EACH (change, json_get_array(node, "Changes")) {
            add_name(audit, node, json_get_string(change, "PackageName", ""));
        }
    }
}

/* The facts of each cluster are searched for each node, so this drops what cannot matter. */
static void drop_other_packages(const struct audit *audit, const cJSON *node)
{
    cJSON *installed = (cJSON *)json_get_array(node, "Installed");
    for (cJSON *id = (cJSON *)json_first(installed), *next; id != NULL; id = next) {
        next = id->next;
        if (!is_concerned(audit, node, id)) {
            cJSON_Delete(cJSON_DetachItemViaPointer(installed, id));
        }
    }
}

static cJSON *judge_cluster(const struct audit *audit, const struct fleet_row *row)
{
    const cJSON *facts = row->status;
    cJSON *answer = xcheck(cJSON_CreateObject());
    CAU_OWNED char *notes = strv_join(&row->notes, "; ");
    json_set_string(answer, "Address", row->address);
    json_set_string(answer, "ClusterName", json_get_string(facts, "ClusterName", NULL));
    json_set_string(answer, "Message", *notes != '\0' ? notes : NULL);
    json_set(answer, "StoredRuns",
             facts != NULL ? cJSON_CreateNumber(json_get_number(facts, "StoredRuns", 0))
                           : cJSON_CreateNull());
    json_set_string(answer, "HistorySince", json_get_string(facts, "HistorySince", NULL));
    cJSON *nodes = json_set(answer, "Nodes", cJSON_CreateArray());
    JSON_FOR_EACH (node, json_get_array(facts, "Nodes")) {
        json_append(nodes, judge_node(audit, facts, node));
    }
    return answer;
}

cJSON *audit_judge(const struct audit_query *query, struct fleet_row *rows, size_t count)
{
    struct audit audit = {.query = query, .rows = rows, .count = count};
    if (query->package != NULL) {
        strv_add(&audit.names, query->package);
    }
    for (size_t i = 0; query->package == NULL && i < count; i++) {
        find_fixed_packages(&audit, rows[i].status);
    }
    for (size_t i = 0; i < count; i++) {
        JSON_FOR_EACH (node, json_get_array(rows[i].status, "Nodes")) {
            drop_other_packages(&audit, node);
        }
    }
    cJSON *answer = xcheck(cJSON_CreateObject());
    cJSON *clusters = json_set(answer, "Clusters", cJSON_CreateArray());
    for (size_t i = 0; i < count; i++) {
        json_append(clusters, judge_cluster(&audit, &rows[i]));
    }
    strv_clear(&audit.names);
    return answer;
}
