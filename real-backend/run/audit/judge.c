/* Builds the answer of an audit. It gathers the evidence of all nodes and stored runs, lets fix.h
 * judge each node, and adds the restarts that are due and the changes that brought the fix. */
#include "real-backend/run/audit/audit.h"

static const char *or_null(const char *text)
{
    return text != NULL && *text != '\0' ? text : NULL;
}

/* ---- evidence ---- */

static void add_reported_evidence(struct fix_list *list, const char *release, const char *row)
{
    const char *fields[FACT_EVIDENCE_FIELDS];
    CAU_OWNED char *copy = xstrdup(wire_text(row));
    char *rest = copy;
    for (size_t i = 0; i < FACT_EVIDENCE_FIELDS; i++) {
        fields[i] = wire_text(i == FACT_TEXT ? rest : strsep(&rest, FACTS_SEPARATOR));
    }
    STRV words = {0};
    strv_split(&words, fields[FACT_TEXT], " \t");
    CAU_OWNED char *text = strv_join(&words, " ");
    CAU_OWNED char *name = xstrndup(fields[FACT_NAME], strcspn(fields[FACT_NAME], ":"));
    fix_add(list, &(struct fix_evidence){
                      .kind = streq(fields[FACT_KIND], FACT_REPOSITORY)  ? FIX_REPOSITORY
                              : streq(fields[FACT_KIND], FACT_CHANGELOG) ? FIX_CHANGELOG
                                                                         : FIX_UPDATE,
                      .release = release,
                      .name = name,
                      .last = or_null(fields[FACT_INSTALLED]),
                      .fixed = fields[FACT_FIXED],
                      .text = text});
}

static void add_version(struct fix_list *list, const char *release, const char *name,
                        const char *version)
{
    if (or_null(version) != NULL) {
        fix_add(list, &(struct fix_evidence){
                          .kind = FIX_VERSION, .release = release, .name = name, .fixed = version});
    }
}

/* For a package without a version, a selection goes only by what is offered now. */
static void add_evidence(struct audit_query *query, const cJSON *node)
{
    const struct fix_question *question = &query->question;
    const char *release = json_get_string(node, "Release", NULL);
    if (release == NULL) {
        return;
    }
    JSON_FOR_EACH (row, json_get_array(node, "Evidence")) {
        add_reported_evidence(&query->evidence, release, cJSON_GetStringValue(row));
    }
    JSON_FOR_EACH (row, question->package != NULL ? json_get_array(node, "Packages") : NULL) {
        AUDIT_PACKAGE package = audit_parse_package(node, cJSON_GetStringValue(row));
        if (fix_is_named(&package, question->package)) {
            add_version(&query->evidence, release, package.name,
                        query->selects ? NULL : package.facts[FACT_VERSION]);
            add_version(&query->evidence, release, package.name, package.facts[FACT_WAITING]);
        }
    }
    JSON_FOR_EACH (change, json_get_array(node, "Changes")) {
        CAU_OWNED char *name =
            audit_base_name(text_of(node, "Plugin"), text_of(change, "PackageName"));
        const char *version = json_get_string(change, "Version", NULL);
        CAU_OWNED char *run = xasprintf("run %.8s", text_of(change, "RunId"));
        if (question->package != NULL && !query->selects) {
            add_version(&query->evidence, release, name, version);
        } else if (version != NULL && audit_names_id(change, question->id)) {
            fix_add(&query->evidence,
                    &(struct fix_evidence){.kind = FIX_RUN,
                                           .release = release,
                                           .name = name,
                                           .last = json_get_string(change, "PreviousVersion", NULL),
                                           .fixed = version,
                                           .text = run});
        }
    }
}

/* ---- one package on one node ---- */

/* Returns whether an update to `version` brings the fix, as far as that can be compared. */
static bool reaches_fix(const struct fix_node *node, const struct fix_package *package,
                        const char *version)
{
    return package->required == NULL ||
           fix_compare(node->uses_rpm, version, package->required) >= 0;
}

/* A question about a fix concerns only the changes that named it or brought it. */
static cJSON *select_changes(const struct fix_question *question, const cJSON *facts,
                             const struct fix_node *node, const struct fix_package *package)
{
    cJSON *changes = xcheck(cJSON_CreateArray());
    JSON_FOR_EACH (change, json_get_array(facts, "Changes")) {
        const char *previous = json_get_string(change, "PreviousVersion", NULL);
        bool brings = package->state != FIX_NOT_INSTALLED &&
                      reaches_fix(node, package, text_of(change, "Version")) &&
                      (previous == NULL || package->required == NULL ||
                       !reaches_fix(node, package, previous));
        if (streq(text_of(change, "PackageName"), package->facts[FACT_KEY]) &&
            (question->package != NULL || brings || audit_names_id(change, question->id))) {
            json_append(changes, cJSON_Duplicate(change, true));
        }
    }
    return changes;
}

/* Did a stored run install the fix for good? With `restarted`, a run must also have restarted the
 * node since. */
static bool has_lasting_change(const struct fix_node *node, const struct fix_package *package,
                               const cJSON *changes, bool restarted)
{
    JSON_FOR_EACH (change, changes) {
        const char *version = text_of(change, "Version");
        if (streq(text_of(change, "Result"), "Succeeded") && json_get(change, "Rollback") == NULL &&
            (!restarted || json_get_bool(change, "Restarted")) &&
            (package->required != NULL ? reaches_fix(node, package, version)
                                       : streq(version, package->facts[FACT_VERSION]))) {
            return true;
        }
    }
    return false;
}

static char *describe_evidence(const struct fix_evidence *evidence)
{
    if (evidence == NULL) {
        return NULL;
    }
    if (evidence->kind == FIX_CHANGELOG || evidence->kind == FIX_UPDATE) {
        return xasprintf("the changelog of %s: \"%s\"", evidence->fixed, evidence->text);
    }
    return xasprintf("%s%s", evidence->kind == FIX_REPOSITORY ? "the repository's data on " : "",
                     evidence->text);
}

/* Returns why a run cannot install the required version, malloc'd; or NULL. */
static char *find_obstacle(const struct audit_query *query, const struct fix_node *node,
                           const struct fix_package *package)
{
    const char *waiting = or_null(package->facts[FACT_WAITING]);
    if (waiting == NULL || !reaches_fix(node, package, waiting)) {
        return xasprintf("it is at %s, and no repository offers %s or newer",
                         package->facts[FACT_VERSION],
                         package->fixed != NULL ? package->fixed : "an update");
    }
    for (uint32_t i = 0; i < query->options->excluded_package_count; i++) {
        if (fix_is_named(package, query->options->excluded_packages[i])) {
            return xstrdup("--exclude-package leaves it out");
        }
    }
    return fix_has_flag(package, FACT_HELD)
               ? xasprintf("the node's package manager holds back version %s", waiting)
               : NULL;
}

static void describe_selection(cJSON *ret, const struct audit_query *query,
                               const struct fix_node *node, const struct fix_package *package,
                               enum fix_state state)
{
    bool is_lacking = state == FIX_MISSING || state == FIX_UNKNOWN;
    bool needs_update = is_lacking && package->required != NULL;
    CAU_OWNED char *obstacle = needs_update ? find_obstacle(query, node, package) : NULL;
    bool is_due = (needs_update && obstacle == NULL) || state == FIX_RESTART_PENDING ||
                  fix_has_flag(package, FACT_UNFINISHED);
    json_set_string(ret, "RequiredVersion", package->required);
    json_set(ret, "IsDue", cJSON_CreateBool(is_due));
    json_set_string(ret, "Obstacle",
                    is_due || !is_lacking ? NULL
                    : obstacle != NULL    ? obstacle
                                          : package->reason);
}

/* Takes ownership of `changes`. */
static enum fix_state describe_package(cJSON *ret, const struct audit_query *query,
                                       const cJSON *facts, const struct fix_node *node,
                                       const struct fix_package *package, cJSON *changes)
{
    const char *restart = json_get_string(facts, "RestartReason", NULL), *message = package->reason;
    enum fix_state state = package->state;
    bool runs_old_kernel =
        json_get_bool(facts, "OldKernel") &&
        (starts_with(package->name, "linux-") || starts_with(package->name, "kernel"));
    if (state == FIX_FIXED && restart != NULL &&
        (runs_old_kernel || !has_lasting_change(node, package, changes, true))) {
        state = FIX_RESTART_PENDING;
        message = restart;
    }
    CAU_OWNED char *evidence = describe_evidence(package->evidence);
    json_set_string(ret, "PackageName", package->facts[FACT_KEY]);
    json_set_string(ret, "State", fix_state_names[state]);
    json_set_string(ret, "InstalledVersion", or_null(package->facts[FACT_VERSION]));
    json_set_string(ret, "FixedVersion", package->fixed);
    json_set_string(ret, "WaitingVersion", or_null(package->facts[FACT_WAITING]));
    json_set_string(ret, "Evidence", evidence);
    json_set_string(ret, "InstalledAt", or_null(package->facts[FACT_TIME]));
    json_set_string(ret, "ReplacedVersion", or_null(package->facts[FACT_PREVIOUS]));
    json_set_string(ret, "Message", message);
    json_set(ret, "Changes", changes);
    if (query->selects) {
        describe_selection(ret, query, node, package, state);
    }
    return state;
}

/* ---- nodes and clusters ---- */

static int by_key(const void *a, const void *b)
{
    return strcmp(((const struct fix_package *)a)->facts[FACT_KEY],
                  ((const struct fix_package *)b)->facts[FACT_KEY]);
}

/* A package that is gone, or whose node did not answer, still shows its changes. */
static void add_absent_packages(struct fix_node *node, const cJSON *facts, bool is_silent)
{
    JSON_FOR_EACH (change, json_get_array(facts, "Changes")) {
        const char *key = text_of(change, "PackageName");
        uint32_t i = 0;
        while (i < node->count && !streq(node->packages[i].facts[FACT_KEY], key)) {
            i++;
        }
        if (i == node->count) {
            *ARRAY_APPEND(node->packages, node->count) = audit_parse_package(facts, key);
            node->packages[i].state = is_silent ? FIX_UNKNOWN : FIX_NOT_INSTALLED;
        }
    }
}

/* Returns why a node cannot be cleared whatever its packages show, malloc'd; or NULL. Without an
 * id, each file is a question of its own. */
static char *explain_unknown(const struct audit_query *query, const struct fix_node *node,
                             bool lacks_evidence)
{
    bool needs_files = query->question.id == NULL || (lacks_evidence && query->found.count > 0);
    for (uint32_t i = 0; needs_files && i < query->files.count; i++) {
        if (!fix_has_record(&query->records[i], node->release)) {
            return xasprintf("no record is for its release, %s, in %s", node->release,
                             query->files.list[i]);
        }
    }
    return lacks_evidence ? xasprintf("%sneither the nodes' own data nor a stored run names it for "
                                      "a package of this node",
                                      query->files.count > 0 ? "no record has this id, and " : "")
                          : NULL;
}

static cJSON *judge_node(const struct audit_query *query, const cJSON *facts)
{
    const char *error = json_get_string(facts, "Error", NULL);
    struct fix_node node = {.release = text_of(facts, "Release"),
                            .uses_rpm = audit_uses_rpm(text_of(facts, "Plugin"))};
    JSON_FOR_EACH (row, error == NULL ? json_get_array(facts, "Packages") : NULL) {
        *ARRAY_APPEND(node.packages, node.count) =
            audit_parse_package(facts, cJSON_GetStringValue(row));
    }
    enum fix_state otherwise =
        error != NULL ? FIX_UNKNOWN : fix_judge(&node, &query->question, &query->evidence);
    add_absent_packages(&node, facts, error != NULL);
    if (node.count > 0) {
        qsort(node.packages, node.count, sizeof *node.packages, by_key);
    }
    cJSON *answer = xcheck(cJSON_CreateObject()), *packages = xcheck(cJSON_CreateArray());
    enum fix_state state = FIX_NOT_INSTALLED;
    for (uint32_t i = 0; i < node.count; i++) {
        struct fix_package *package = &node.packages[i];
        cJSON *changes = select_changes(&query->question, facts, &node, package);
        if (package->state != FIX_NOT_INSTALLED ||
            (json_first(changes) != NULL && *package->facts[FACT_VERSION] == '\0')) {
            enum fix_state own = describe_package(json_append(packages, cJSON_CreateObject()),
                                                  query, facts, &node, package, changes);
            state = own > state ? own : state;
        } else {
            cJSON_Delete(changes);
        }
        audit_package_clear(package);
    }
    free(node.packages);
    bool lacks_evidence = state == FIX_NOT_INSTALLED && otherwise == FIX_UNKNOWN;
    CAU_OWNED char *unknown = error == NULL ? explain_unknown(query, &node, lacks_evidence) : NULL;
    state = (error != NULL || unknown != NULL) && state < FIX_UNKNOWN ? FIX_UNKNOWN : state;
    json_set_string(answer, "Node", text_of(facts, "Node"));
    json_set_string(answer, "State", fix_state_names[state]);
    json_set_string(answer, "Message", error != NULL ? error : unknown);
    json_set_string(answer, "Release", or_null(node.release));
    json_set_string(answer, "Caveats", json_get_string(facts, "Caveats", NULL));
    json_set(answer, "Packages", packages);
    return answer;
}

static cJSON *judge_cluster(const struct audit_query *query, const struct fleet_row *row)
{
    const cJSON *facts = row->status;
    cJSON *answer = xcheck(cJSON_CreateObject());
    CAU_OWNED char *notes = strv_join(&row->notes, "; ");
    json_set_string(answer, "Address", row->address);
    json_set_string(answer, "ClusterName", json_get_string(facts, "ClusterName", NULL));
    json_set_string(answer, "Message", or_null(notes));
    json_set(answer, "StoredRuns",
             facts != NULL ? cJSON_CreateNumber(json_get_number(facts, "StoredRuns", 0))
                           : cJSON_CreateNull());
    json_set_string(answer, "HistorySince", json_get_string(facts, "HistorySince", NULL));
    const cJSON *hosts = json_get(facts, "NotCovered");
    json_set(answer, "NotCovered", hosts ? cJSON_Duplicate(hosts, true) : cJSON_CreateNull());
    cJSON *nodes = json_set(answer, "Nodes", cJSON_CreateArray());
    JSON_FOR_EACH (node, json_get_array(facts, "Nodes")) {
        json_append(nodes, judge_node(query, node));
    }
    return answer;
}

cJSON *audit_judge(struct audit_query *query, const struct fleet_row *rows, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        JSON_FOR_EACH (node, json_get_array(rows[i].status, "Nodes")) {
            add_evidence(query, node);
        }
    }
    fix_merge(&query->evidence);
    cJSON *answer = xcheck(cJSON_CreateObject());
    cJSON *clusters = json_set(answer, "Clusters", cJSON_CreateArray());
    for (size_t i = 0; i < count; i++) {
        json_append(clusters, judge_cluster(query, &rows[i]));
    }
    return answer;
}
