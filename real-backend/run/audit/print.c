/* Prints the answer as text or CSV. */
#include "core/util/csv.h"
#include "core/util/plain.h"
#include "real-backend/run/audit/audit.h"

#define EVIDENCE_SHOWN 300 /* bytes in the text */

/* Returns "none" for a package that is not installed, and "" if the version is not known. */
static const char *version_of(const cJSON *change, const char *key)
{
    return cJSON_IsNull(json_get(change, key)) ? "none" : text_of(change, key);
}

/* ---- text ---- */

static const struct {
    const char *fix, *version; /* for an advisory, and for a package */
    const char *label;         /* of the closing list, or NULL */
} phrases[FIX_STATES] = {
    [FIX_NOT_INSTALLED] = {"not installed", "not installed", NULL},
    [FIX_FIXED] = {"has the fix", "has the version", NULL},
    [FIX_UNKNOWN] = {"not known", "not known", "Not known"},
    [FIX_RESTART_PENDING] = {"has the fix, but NEEDS A RESTART",
                             "has the version, but NEEDS A RESTART", "Needs a restart"},
    [FIX_MISSING] = {"LACKS THE FIX", "LACKS THE VERSION", "Still lacking"},
};

static const char *describe_state(const struct audit_query *query, const cJSON *object)
{
    size_t state = 0;
    while (state + 1 < FIX_STATES && !streq(fix_state_names[state], text_of(object, "State"))) {
        state++;
    }
    return query->question.package != NULL ? phrases[state].version : phrases[state].fix;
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
    if (*text_of(change, "Reason") != '\0') {
        cau_text_printf(&line, ", reason: %s", text_of(change, "Reason"));
    }
    print_line(&line, NULL);
}

/* The packages of one source share their evidence, which is printed once. */
static void print_package(const struct audit_query *query, const cJSON *package,
                          const char *previous_evidence)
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
    if (*fixed != '\0' && query->question.version == NULL && !streq(fixed, installed)) {
        cau_text_printf(&line, "; %s %s",
                        query->question.package != NULL ? "the newest is" : "the fix is in", fixed);
    }
    print_line(&line, package);
    const char *evidence = text_of(package, "Evidence");
    if (*evidence != '\0' && !streq(evidence, previous_evidence)) {
        int size = (int)strnlen(evidence, EVIDENCE_SHOWN);
        size += (int)strcspn(evidence + size, " ");
        cau_text_clear(&line);
        cau_text_printf(&line, "      according to %.*s%s", size, evidence,
                        evidence[size] != '\0' ? "..." : "");
        print_line(&line, NULL);
    }
    bool is_by_run = false;
    JSON_FOR_EACH (change, json_get(package, "Changes")) {
        const cJSON *rollback = json_get(change, "Rollback");
        print_change(change, "");
        if (rollback != NULL) {
            print_change(rollback, "rolled back ");
        }
        is_by_run = streq(text_of(rollback != NULL ? rollback : change, "Version"), installed);
    }
    if (!is_by_run && *text_of(package, "InstalledAt") != '\0' &&
        !streq(text_of(package, "State"), fix_state_names[FIX_MISSING])) {
        cau_text_clear(&line);
        cau_text_say(&line, "      ");
        append_time(&line, text_of(package, "InstalledAt"));
        cau_text_printf(&line, "  %s -> %s, as the package manager recorded",
                        json_get_string(package, "ReplacedVersion", "?"), installed);
        print_line(&line, NULL);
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
        const char *evidence = NULL;
        JSON_FOR_EACH (package, json_get(node, "Packages")) {
            print_package(query, package, evidence);
            evidence = text_of(package, "Evidence");
        }
        if (*text_of(node, "Caveats") != '\0') {
            cau_text_clear(&line);
            cau_text_printf(&line, "    note: %s", text_of(node, "Caveats"));
            print_line(&line, NULL);
        }
    }
}

/* Prints the nodes that are in a state, if there are any. Returns whether there are. */
static bool print_nodes_in(const cJSON *clusters, enum fix_state state)
{
    CAU_TEXT(list);
    JSON_FOR_EACH (cluster, clusters) {
        CAU_TEXT(nodes);
        JSON_FOR_EACH (node, json_get(cluster, "Nodes")) {
            if (streq(text_of(node, "State"), fix_state_names[state])) {
                cau_text_item(&nodes, ", ", "%s", text_of(node, "Node"));
            }
        }
        if (state == FIX_UNKNOWN && json_get_string(cluster, "ClusterName", NULL) == NULL) {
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

static void print_heading(const struct audit_query *query)
{
    const struct fix_question *question = &query->question;
    CAU_TEXT(line);
    if (question->package != NULL && question->version != NULL) {
        cau_text_printf(&line, "%s, version %s or newer", question->package, question->version);
    } else if (question->package != NULL) {
        cau_text_printf(
            &line, "%s, in the newest version that a node, its repositories or a stored run has",
            question->package);
    } else if (question->id != NULL || query->found.count == 1) {
        cau_text_say(&line, question->id != NULL ? question->id : query->found.ids.list[0]);
    } else {
        cau_text_printf(&line, "%u advisories", query->found.count);
    }
    printf("Audit of %s\n", cau_plain_line(line.data));
}

/* Returns the release of the first node for which no record has shown what is affected, and which
 * is in this state; or NULL. */
static const char *find_release_without_record(const struct audit_query *query,
                                               const cJSON *clusters, enum fix_state state)
{
    JSON_FOR_EACH (cluster, query->question.id != NULL ? clusters : NULL) {
        JSON_FOR_EACH (node, json_get(cluster, "Nodes")) {
            const char *release = json_get_string(node, "Release", NULL);
            if (release != NULL && streq(text_of(node, "State"), fix_state_names[state]) &&
                !fix_has_record(&query->evidence, release)) {
                return release;
            }
        }
    }
    return NULL;
}

void audit_print_text(const struct audit_query *query, const cJSON *answer)
{
    const cJSON *clusters = json_get(answer, "Clusters");
    print_heading(query);
    JSON_FOR_EACH (cluster, clusters) {
        print_cluster(query, cluster);
    }
    putchar('\n');
    const char *release = find_release_without_record(query, clusters, FIX_UNKNOWN);
    if (release != NULL) {
        CAU_OWNED char *advice = osv_describe_download(release, query->question.id);
        printf("For a better answer, %s.\n", advice);
    }
    const char *none = "No node";
    JSON_FOR_EACH (cluster, clusters) {
        const char *hosts = text_of(json_get(cluster, "NotCovered"), "Message");
        if (*hosts != '\0') {
            printf("Not covered in %s: %s\n", text_of(cluster, "Address"), hosts);
            none = "No other node";
        }
    }
    bool is_open = print_nodes_in(clusters, FIX_MISSING);
    is_open |= print_nodes_in(clusters, FIX_RESTART_PENDING);
    is_open |= print_nodes_in(clusters, FIX_UNKNOWN);
    if (is_open) {
        return;
    }
    bool has_package = print_nodes_in(clusters, FIX_FIXED);
    if (!has_package && query->question.package != NULL) {
        printf("%s has this package.\n", none);
    } else if (!has_package) {
        CAU_OWNED char *names = audit_name_affected(query);
        printf("%s has an affected package: %s\n", none, names);
    } else if (find_release_without_record(query, clusters, FIX_FIXED) != NULL) {
        printf("%s lacks it in the packages above, or needs a restart for it. Without the "
               "advisory's file, it is not known whether other packages are affected.\n",
               none);
    } else {
        printf("%s lacks it, or needs a restart for it.\n", none);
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
    {"message", PACKAGE, NULL}, /* those of all levels */
    {"evidence", PACKAGE, "Evidence"},
    {"installed_at", PACKAGE, "InstalledAt"},
    {"reason", CHANGE, "Reason"},
    {"caveats", NODE, "Caveats"},
    {"not_covered", CLUSTER, "NotCovered"},
};

/* The objects of the levels below a row's own are NULL. */
static void print_row(const cJSON *const objects[LEVELS])
{
    for (size_t i = 0; i < ARRAY_SIZE(columns); i++) {
        const cJSON *object = objects[columns[i].level];
        const char *key = columns[i].key;
        CAU_TEXT(cell);
        for (size_t level = CLUSTER; key == NULL && level <= PACKAGE; level++) {
            if (*text_of(objects[level], "Message") != '\0') {
                cau_text_item(&cell, "; ", "%s", text_of(objects[level], "Message"));
            }
        }
        if (key != NULL) {
            bool is_version = columns[i].level >= CHANGE && ends_with(key, "Version");
            cau_text_say(&cell, is_version ? version_of(object, key) : text_of(object, key));
            cau_text_say(&cell, text_of(json_get_object(object, key), "Message"));
            JSON_FOR_EACH (id, json_get_array(object, key)) {
                cau_text_item(&cell, " ", "%s", wire_text(cJSON_GetStringValue(id)));
            }
        }
        cau_csv_print(stdout, cell.data);
        putchar(i + 1 < ARRAY_SIZE(columns) ? ',' : '\n');
    }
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
        printf("%s%c", columns[i].title, i + 1 < ARRAY_SIZE(columns) ? ',' : '\n');
    }
    JSON_FOR_EACH (cluster, json_get(answer, "Clusters")) {
        JSON_FOR_EACH (node, json_get(cluster, "Nodes")) {
            print_node_rows(cluster, node);
        }
        if (json_count(json_get(cluster, "Nodes")) == 0) {
            print_row((const cJSON *[LEVELS]){cluster});
        }
    }
}
