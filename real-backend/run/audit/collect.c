/* Collects the facts of one cluster: what its nodes have now, and what the stored runs changed. */
#include "core/cli/talk.h"
#include "real-backend/capture/scenario.h"
#include "real-backend/run/audit/audit.h"

#define SEARCHED_MAX 400u /* with more names, all results are fetched */

/* ---- the nodes ---- */

/* The first attempt assumes that all nodes have the contact's package manager. */
static struct run_told *ask_nodes(struct history_source *source, const struct audit_query *query)
{
    struct snapshot *snapshot = &source->answer.snapshot;
    CAU_OWNED struct wire_request *scans = xcalloc(snapshot->node_count + 1, sizeof *scans);
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        scans[i] = (struct wire_request){
            .verb = WIRE_SCAN,
            .node = snapshot->nodes[i].name,
            .plugin = query->plugin != NULL ? query->plugin
                                            : wire_usual_plugin(&source->answer.look.node),
            .arguments = query->arguments,
            .argument_count = query->argument_count,
            .packages = {.list_installed = true,
                         .list_facts = true,
                         .list_waiting = query->selects || (query->question.package != NULL &&
                                                            query->question.version == NULL),
                         .refresh = query->selects && !query->refreshed,
                         .advisory = query->question.id}};
    }
    struct run_told *first =
        run_nodes_ask(&source->cluster, snapshot, NULL, NULL, scans, FLEET_LIST_MS);
    bool is_mixed = false;
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        if (first[i].packages != NULL && query->plugin != NULL) {
            cau_replace(&first[i].packages, xstrdup(query->plugin));
        } else if (first[i].packages != NULL && !streq(first[i].packages, scans[i].plugin)) {
            scans[i].plugin = first[i].packages;
            is_mixed = true;
        }
    }
    if (!is_mixed) {
        return first;
    }
    struct run_told *second =
        run_nodes_ask(&source->cluster, snapshot, NULL, NULL, scans, FLEET_LIST_MS);
    run_nodes_done(first, snapshot);
    return second;
}

static void add_notes(cJSON *facts, const struct run_told *reply)
{
    STRV rows = fleet_list_ids(reply, FACTS_PACKAGES), caveats = {0};
    cJSON *packages = json_set(facts, "Packages", cJSON_CreateArray());
    cJSON *evidence = json_set(facts, "Evidence", cJSON_CreateArray());
    for (uint32_t i = 0; i < rows.count; i++) {
        json_append(packages, cJSON_CreateString(rows.list[i]));
    }
    for (uint32_t i = 0; i < reply->notes.count; i++) {
        const struct wire_pair *note = &reply->notes.list[i];
        if (streq(note->name, FACTS_EVIDENCE)) {
            json_append(evidence, cJSON_CreateString(note->value));
        } else if (streq(note->name, FACTS_CAVEAT)) {
            strv_add(&caveats, note->value);
        } else if (streq(note->name, FACTS_RELEASE)) {
            CAU_OWNED char *release = osv_release_of_node(note->value);
            json_set_string(facts, "Release", release);
        }
    }
    CAU_OWNED char *text = strv_join(&caveats, "; ");
    json_set_string(facts, "Caveats", *text != '\0' ? text : NULL);
}

static const char *find_restart_reason(const struct snapshot_node *node,
                                       const struct run_told *reply)
{
    for (uint32_t i = 0; i < reply->notes.count; i++) {
        if (streq(reply->notes.list[i].name, WIRE_NOTE_RESTART)) {
            return reply->notes.list[i].value;
        }
    }
    return reply->old_kernel != NULL    ? reply->old_kernel
           : node->facts.restart_needed ? "an update has asked for a restart"
                                        : NULL;
}

static cJSON *describe_node(const struct snapshot_node *node, const struct run_told *reply)
{
    cJSON *facts = xcheck(cJSON_CreateObject());
    json_set_string(facts, "Node", node->name);
    json_set_string(facts, "Plugin", reply->packages);
    add_notes(facts, reply);
    json_set_string(facts, "RestartReason", find_restart_reason(node, reply));
    json_set(facts, "OldKernel", cJSON_CreateBool(reply->old_kernel != NULL));
    bool is_empty = json_first(json_get(facts, "Packages")) == NULL;
    json_set_string(facts, "Error",
                    !node->facts.member      ? "it is not in the cluster's membership"
                    : reply->failure != NULL ? reply->failure
                    : is_empty               ? "it did not list its packages"
                                             : NULL);
    json_set(facts, "Changes", cJSON_CreateArray());
    return facts;
}

/* ---- the stored runs ---- */

/* What to look for in the results of runs. */
struct search {
    const struct audit_query *query;
    struct strv keys; /* of the installed packages that the question may concern */
};

static void add_searched_keys(struct search *search, const cJSON *node)
{
    STRV patterns = {0};
    strv_add_all(&patterns, &search->query->names);
    JSON_FOR_EACH (row, json_get(node, "Evidence")) {
        STRV fields = {0};
        strv_split(&fields, row->valuestring, FACTS_SEPARATOR);
        strv_add_once(&patterns, fields.count > FACT_NAME ? fields.list[FACT_NAME] : "");
    }
    JSON_FOR_EACH (row, patterns.count > 0 ? json_get(node, "Packages") : NULL) {
        AUDIT_PACKAGE package = audit_parse_package(node, row->valuestring);
        for (uint32_t i = 0; i < patterns.count; i++) {
            if (fix_is_named(&package, patterns.list[i])) {
                strv_add_once(&search->keys, package.facts[FACT_KEY]);
                break;
            }
        }
    }
}

/* Returns the text for WIRE_HISTORY, malloc'd. */
static char *join_search_words(const struct search *search)
{
    const struct fix_question *question = &search->query->question;
    const char *asked = wire_text(question->package != NULL ? question->package : question->id);
    CAU_OWNED char *keys = strv_join(&search->keys, " ");
    return search->keys.count > SEARCHED_MAX ? xstrdup("*") : xasprintf("%s %s", asked, keys);
}

/* `install` is a member of InstallResults. */
static bool is_asked_for(const struct search *search, const char *plugin, const cJSON *install)
{
    const char *key = json_get_string(install, "PackageName", "");
    CAU_OWNED char *name = audit_base_name(plugin, key);
    return strv_contains(&search->keys, key) || streq(name, search->query->question.package) ||
           audit_names_id(install, search->query->question.id);
}

/* Returns the name of the result's plug-in, malloc'd. A report may have "apt (2)". */
static char *plugin_of(const cJSON *install)
{
    const char *name = json_get_string(install, "Plugin", "");
    return xstrndup(name, strcspn(name, " "));
}

static cJSON *describe_change(const struct history_run *run, const cJSON *install)
{
    static const char *const copied[] = {"PackageName", "PreviousVersion", "Version", "Advisories",
                                         "Cves"};
    cJSON *change = xcheck(cJSON_CreateObject());
    for (size_t i = 0; i < ARRAY_SIZE(copied); i++) {
        if (json_get(install, copied[i]) != NULL) {
            json_set(change, copied[i], cJSON_Duplicate(json_get(install, copied[i]), true));
        }
    }
    json_set_string(change, "Result", json_get_string(install, "UpdateResultCode", NULL));
    json_set_string(change, "Timestamp", json_get_string(install, "UpdateTimestamp", NULL));
    json_set_string(change, "RunId", run->id);
    json_set_string(change, "StartedBy", run->started_by);
    json_set_string(change, "Reason", run->reason);
    return change;
}

static bool has_succeeded(const cJSON *object, const char *key)
{
    return streq(json_get_string(object, key, ""), "Succeeded");
}

/* A rollback restores a version in place of another, or removes one, such as a kernel. */
static bool is_undone_by(const cJSON *change, const cJSON *install)
{
    CAU_OWNED char *plugin = plugin_of(install);
    const char *version = json_get_string(change, "Version", NULL);
    const char *replaced = json_get_string(install, "PreviousVersion", NULL);
    const char *restored = json_get_string(install, "Version", NULL);
    if (version == NULL || replaced == NULL || json_get(change, "Rollback") != NULL ||
        !streq(json_get_string(change, "PackageName", ""),
               json_get_string(install, "PackageName", NULL))) {
        return false;
    }
    if (restored == NULL || !has_succeeded(change, "Result")) {
        return streq(replaced, version);
    }
    return fix_compare(audit_uses_rpm(plugin), restored, version) < 0;
}

static void add_install(cJSON *changes, const struct search *search, const struct history_run *run,
                        const cJSON *install)
{
    CAU_OWNED char *plugin = plugin_of(install);
    /* A run without a result does not say whether it is a rollback. */
    if (run->result.rollback || *run->duration == '\0') {
        bool undoes = false;
        JSON_FOR_EACH (change, changes) {
            if (has_succeeded(install, "UpdateResultCode") && is_undone_by(change, install)) {
                json_set((cJSON *)change, "Rollback", describe_change(run, install));
                undoes = true;
            }
        }
        if (undoes || run->result.rollback) {
            return;
        }
    }
    if (is_asked_for(search, plugin, install)) {
        json_append(changes, describe_change(run, install));
    }
}

static void add_run(cJSON *node, const struct search *search, const struct history_run *run)
{
    const struct cau_node_result *result =
        cau_report_node(&run->result, json_get_string(node, "Node", ""));
    cJSON *changes = (cJSON *)json_get(node, "Changes");
    JSON_FOR_EACH (install, json_get_array(result->json, "InstallResults")) {
        add_install(changes, search, run, install);
    }
    if (has_succeeded(json_get(result->json, "NodeRebootResult"), "RebootSummaryResult") &&
        !result->restart_pending) {
        JSON_FOR_EACH (change, changes) {
            json_set((cJSON *)change, "Restarted", cJSON_CreateTrue());
        }
    }
}

static bool has_changes(const cJSON *nodes)
{
    JSON_FOR_EACH (node, nodes) {
        if (json_first(json_get(node, "Changes")) != NULL) {
            return true;
        }
    }
    return false;
}

static bool has_whole_copy(const struct history_run *run)
{
    for (uint32_t i = 0; i < run->copies.count; i++) {
        uint32_t k = 0;
        while (k < run->damaged.count &&
               !streq(run->damaged.list[k].name, run->copies.list[i].name)) {
            k++;
        }
        if (k == run->damaged.count) {
            return true;
        }
    }
    return false;
}

static void add_history(cJSON *facts, struct history_source *source,
                        const struct audit_query *query)
{
    const cJSON *nodes = json_get(facts, "Nodes");
    const char *since = NULL;
    uint32_t readable = 0;
    CAU_AT_END(history_done) struct history history = {0};
    struct search search = {.query = query};
    JSON_FOR_EACH (node, nodes) {
        add_searched_keys(&search, node);
    }
    CAU_OWNED char *words = join_search_words(&search);
    source->search = words;
    source->incomplete |= history_gather(source, NULL, &history) != 0;
    for (const struct history_run *run = history.runs; run < history.runs + history.count; run++) {
        if (run->report == NULL || !has_whole_copy(run)) {
            cau_say(source->command, "run %.8s: no node has an undamaged copy", run->id);
            source->incomplete = true;
        }
        if (run->report == NULL) {
            continue;
        }
        readable++;
        since = since != NULL ? since : run->start;
        /* The results of a rollback name no advisory, so the search has not found them. */
        CAU_AT_END(history_done) struct history details = {0};
        if (query->question.id != NULL && (run->result.rollback || *run->duration == '\0') &&
            has_changes(nodes)) {
            history_gather(source, run->id, &details);
        }
        JSON_FOR_EACH (node, nodes) {
            add_run((cJSON *)node, &search, details.count > 0 ? details.runs : run);
        }
    }
    json_set(facts, "StoredRuns", cJSON_CreateNumber(readable));
    json_set_string(facts, "HistorySince", since);
    source->search = NULL;
    strv_clear(&search.keys);
}

cJSON *audit_collect(struct history_source *source, const struct audit_query *query)
{
    const struct snapshot *snapshot = &source->answer.snapshot;
    struct run_told *replies = ask_nodes(source, query);
    cJSON *facts = xcheck(cJSON_CreateObject());
    json_set_string(facts, "ClusterName", capture_name(&source->answer));
    cJSON *nodes = json_set(facts, "Nodes", cJSON_CreateArray());
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        if (snapshot->nodes[i].facts.kind == CAU_KIND_MEMBER) {
            const cJSON *node = json_append(nodes, describe_node(&snapshot->nodes[i], &replies[i]));
            source->incomplete |= json_get_string(node, "Error", NULL) != NULL;
        }
        if (replies[i].packages == NULL) {
            run_pairs_add(&source->silent, snapshot->nodes[i].name, "");
        }
    }
    json_set(facts, "NotCovered", run_list_not_covered(&source->answer));
    add_history(facts, source, query);
    json_set(facts, "Incomplete", cJSON_CreateBool(source->incomplete));
    run_nodes_done(replies, snapshot);
    run_pairs_done(&source->silent);
    return facts;
}
