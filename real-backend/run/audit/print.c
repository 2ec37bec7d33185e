/* Prints the answer as text or CSV. */
#include "core/util/csv.h"
#include "core/util/plain.h"
#include "real-backend/run/audit/audit.h"

static const char *text_of(const cJSON *object, const char *key)
{
    return json_get_string(object, key, "");
}

/* Returns "none" for a package that is not installed, and "" if the version is not known. */
static const char *version_of(const cJSON *change, const char *key)
{
    return cJSON_IsNull(json_get(change, key)) ? "none" : text_of(change, key);
}

/* ---- text ---- */

static const struct {
    const char *fix, *version; /* for an advisory, and for a package */
    const char *label;         /* of the closing list, or NULL */
} phrases[AUDIT_STATES] = {
    [AUDIT_NOT_INSTALLED] = {"not installed", "not installed", NULL},
    [AUDIT_FIXED] = {"has the fix", "has the version", NULL},
    [AUDIT_UNKNOWN] = {"not known", "not known", "Not known"},
    [AUDIT_RESTART_PENDING] = {"has the fix, but NEEDS A RESTART",
                               "has the version, but NEEDS A RESTART", "Needs a restart"},
    [AUDIT_MISSING] = {"LACKS THE FIX", "LACKS THE VERSION", "Still lacking"},
};

static const char *describe_state(const struct audit_query *query, const cJSON *object)
{
    size_t state = 0;
    while (state + 1 < AUDIT_STATES && !streq(audit_state_names[state], text_of(object, "State"))) {
        state++;
    }
    return query->package != NULL ? phrases[state].version : phrases[state].fix;
}

static void append_time(struct cau_text *line, const char *timestamp)
{
    cau_text_printf(line, "%.10s %.8s UTC", timestamp,
                    strlen(timestamp) > 11 ? timestamp + 11 : "");
}

/* Prints a line, and after it the object's message. Both may have a node's text. */
static void print_line(struct cau_text *line, const cJSON *object)
{
    if (*text_of(object, "Message") != '\0') {
        cau_text_printf(line, "; %s", text_of(object, "Message"));
    }
    puts(cau_plain_line(line->data));
}

static void print_change(const cJSON *change, const char *prefix)
{
    const char *previous = version_of(change, "PreviousVersion"),
               *result = text_of(change, "Result");
    CAU_TEXT(line);
    cau_text_say(&line, "      ");
    append_time(&line, text_of(change, "Timestamp"));
    cau_text_printf(&line, "  %s%s -> %s", prefix, *previous != '\0' ? previous : "?",
                    version_of(change, "Version"));
    if (!streq(result, "Succeeded")) {
        cau_text_printf(&line, " (%s)", result);
    }
    cau_text_printf(&line, ", run %.8s, started by %s", text_of(change, "RunId"),
                    json_get_string(change, "StartedBy", "(not known)"));
    print_line(&line, NULL);
}

static void print_package(const struct audit_query *query, const cJSON *package)
{
    const char *installed = text_of(package, "InstalledVersion"),
               *fixed = text_of(package, "FixedVersion");
    CAU_TEXT(line);
    cau_text_printf(&line, "    %s", text_of(package, "PackageName"));
    if (*installed != '\0') {
        cau_text_printf(&line, " is at %s", installed);
    } else {
        cau_text_printf(&line, ": %s", describe_state(query, package));
    }
    if (*fixed != '\0' && query->version == NULL && !streq(fixed, installed)) {
        cau_text_printf(&line, "; %s %s",
                        query->package != NULL ? "the newest is" : "the fix is in", fixed);
    }
    print_line(&line, package);
    JSON_FOR_EACH (change, json_get(package, "Changes")) {
        print_change(change, "");
        if (json_get(change, "Rollback") != NULL) {
            print_change(json_get(change, "Rollback"), "rolled back ");
        }
    }
}

static void print_cluster(const struct audit_query *query, const cJSON *cluster)
{
    int64_t runs = json_get_int(cluster, "StoredRuns", 0);
    CAU_TEXT(line);
    putchar('\n');
    if (json_get_string(cluster, "ClusterName", NULL) == NULL) {
        cau_text_printf(&line, "Cluster %s: no answer", text_of(cluster, "Address"));
    } else {
        cau_text_printf(&line, "Cluster %s (%s): ", text_of(cluster, "ClusterName"),
                        text_of(cluster, "Address"));
        if (runs == 0) {
            cau_text_say(&line, "no stored runs");
        } else {
            cau_text_printf(&line, "%d stored run%s, since ", (int)runs, runs == 1 ? "" : "s");
            append_time(&line, text_of(cluster, "HistorySince"));
        }
    }
    print_line(&line, cluster);
    JSON_FOR_EACH (node, json_get(cluster, "Nodes")) {
        cau_text_clear(&line);
        cau_text_printf(&line, "  %s: %s", text_of(node, "Node"), describe_state(query, node));
        print_line(&line, node);
        JSON_FOR_EACH (package, json_get(node, "Packages")) {
            print_package(query, package);
        }
    }
}

/* Prints the nodes that are in a state, if there are any. Returns whether there are. */
static bool print_nodes_in(const cJSON *clusters, enum audit_state state)
{
    CAU_TEXT(list);
    JSON_FOR_EACH (cluster, clusters) {
        CAU_TEXT(nodes);
        JSON_FOR_EACH (node, json_get(cluster, "Nodes")) {
            if (streq(text_of(node, "State"), audit_state_names[state])) {
                cau_text_item(&nodes, ", ", "%s", text_of(node, "Node"));
            }
        }
        if (state == AUDIT_UNKNOWN && json_get_string(cluster, "ClusterName", NULL) == NULL) {
            cau_text_say(&nodes, "all nodes");
        }
        if (nodes.size > 0) {
            bool is_alone = json_count(clusters) == 1;
            cau_text_item(&list, "; ", "%s%s%s", nodes.data, is_alone ? "" : " of ",
                          is_alone ? "" : text_of(cluster, "Address"));
        }
    }
    if (list.size > 0 && phrases[state].label != NULL) {
        printf("%s: %s\n", phrases[state].label, cau_plain_line(list.data));
    }
    return list.size > 0;
}

void audit_print_text(const struct audit_query *query, const cJSON *answer)
{
    const cJSON *clusters = json_get(answer, "Clusters");
    if (query->package == NULL) {
        printf("Audit of %s\n", query->advisory);
    } else if (query->version != NULL) {
        printf("Audit of %s, version %s or newer\n", query->package, query->version);
    } else {
        printf("Audit of %s, in the newest version that a node or a stored run has\n",
               query->package);
    }
    JSON_FOR_EACH (cluster, clusters) {
        print_cluster(query, cluster);
    }
    putchar('\n');
    bool is_open = print_nodes_in(clusters, AUDIT_MISSING);
    is_open |= print_nodes_in(clusters, AUDIT_RESTART_PENDING);
    is_open |= print_nodes_in(clusters, AUDIT_UNKNOWN);
    if (!is_open) {
        puts(print_nodes_in(clusters, AUDIT_FIXED) ? "No node lacks it, or needs a restart for it."
                                                   : "No node has this package.");
    }
}

/* ---- CSV ---- */

enum level { CLUSTER, NODE, PACKAGE, CHANGE, ROLLBACK, LEVELS };

static const struct {
    const char *title;
    enum level level;
    const char *key;
} columns[] = {
    {"address", CLUSTER, "Address"},
    {"cluster", CLUSTER, "ClusterName"},
    {"history_since", CLUSTER, "HistorySince"},
    {"node", NODE, "Node"},
    {"node_state", NODE, "State"},
    {"package", PACKAGE, "PackageName"},
    {"package_state", PACKAGE, "State"},
    {"installed_version", PACKAGE, "InstalledVersion"},
    {"fixed_version", PACKAGE, "FixedVersion"},
    {"old_version", CHANGE, "PreviousVersion"},
    {"new_version", CHANGE, "Version"},
    {"result", CHANGE, "Result"},
    {"time", CHANGE, "Timestamp"},
    {"run_id", CHANGE, "RunId"},
    {"started_by", CHANGE, "StartedBy"},
    {"advisories", CHANGE, "Advisories"},
    {"cves", CHANGE, "Cves"},
    {"rollback_version", ROLLBACK, "Version"},
    {"rollback_time", ROLLBACK, "Timestamp"},
    {"rollback_run_id", ROLLBACK, "RunId"},
    {"rollback_started_by", ROLLBACK, "StartedBy"},
};

/* The objects of the levels below a row's own are NULL. */
static void print_row(const cJSON *const objects[LEVELS])
{
    for (size_t i = 0; i < ARRAY_SIZE(columns); i++) {
        const cJSON *object = objects[columns[i].level];
        const char *key = columns[i].key;
        bool is_version = columns[i].level >= CHANGE && ends_with(key, "Version");
        CAU_TEXT(cell);
        cau_text_say(&cell, is_version ? version_of(object, key) : text_of(object, key));
        JSON_FOR_EACH (id, json_get_array(object, key)) {
            cau_text_item(&cell, " ", "%s", wire_text(cJSON_GetStringValue(id)));
        }
        cau_csv_print(stdout, cell.data);
        putchar(',');
    }
    CAU_TEXT(messages);
    for (size_t level = CLUSTER; level <= PACKAGE; level++) {
        if (*text_of(objects[level], "Message") != '\0') {
            cau_text_item(&messages, "; ", "%s", text_of(objects[level], "Message"));
        }
    }
    cau_csv_print(stdout, messages.data);
    putchar('\n');
}

static void print_node_rows(const cJSON *cluster, const cJSON *node)
{
    JSON_FOR_EACH (package, json_get(node, "Packages")) {
        JSON_FOR_EACH (change, json_get(package, "Changes")) {
            print_row((const cJSON *[LEVELS]){cluster, node, package, change,
                                              json_get(change, "Rollback")});
        }
        if (json_count(json_get(package, "Changes")) == 0) {
            print_row((const cJSON *[LEVELS]){cluster, node, package});
        }
    }
    if (json_count(json_get(node, "Packages")) == 0) {
        print_row((const cJSON *[LEVELS]){cluster, node});
    }
}

void audit_print_csv(const cJSON *answer)
{
    for (size_t i = 0; i < ARRAY_SIZE(columns); i++) {
        printf("%s,", columns[i].title);
    }
    puts("message");
    JSON_FOR_EACH (cluster, json_get(answer, "Clusters")) {
        JSON_FOR_EACH (node, json_get(cluster, "Nodes")) {
            print_node_rows(cluster, node);
        }
        if (json_count(json_get(cluster, "Nodes")) == 0) {
            print_row((const cJSON *[LEVELS]){cluster});
        }
    }
}
