/* Collects the facts of one cluster: what its nodes have now, and what the stored runs changed. */
#include "core/cli/talk.h"
#include "core/driver/exit.h"
#include "real-backend/capture/scenario.h"
#include "real-backend/run/audit/audit.h"
#include "real-backend/run/history/history.h"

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
            .plugin = wire_usual_plugin(&source->answer.look.node),
            .packages = {.list_installed = true, .advisory = query->advisory}};
    }
    struct run_told *first =
        run_nodes_ask(&source->cluster, snapshot, NULL, NULL, scans, FLEET_LIST_MS);
    bool is_mixed = false;
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        if (first[i].packages != NULL && !streq(first[i].packages, scans[i].plugin)) {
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

static const cJSON *set_ids(cJSON *node, const char *key, const struct run_told *reply,
                            const char *note)
{
    STRV ids = fleet_list_ids(reply, note);
    cJSON *list = json_set(node, key, cJSON_CreateArray());
    for (uint32_t i = 0; i < ids.count; i++) {
        json_append(list, cJSON_CreateString(ids.list[i]));
    }
    return list;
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
    const cJSON *installed = set_ids(facts, "Installed", reply, WIRE_NOTE_INSTALLED);
    set_ids(facts, "Unfinished", reply, WIRE_NOTE_UNFINISHED);
    set_ids(facts, "Fixed", reply, WIRE_NOTE_FIXED);
    json_set_string(facts, "RestartReason", find_restart_reason(node, reply));
    json_set(facts, "OldKernel", cJSON_CreateBool(reply->old_kernel != NULL));
    json_set_string(facts, "Error",
                    node->facts.kind != CAU_KIND_MEMBER
                        ? "Caucus does not update remote and guest nodes"
                    : !node->facts.member           ? "it is not in the cluster's membership"
                    : reply->failure != NULL        ? reply->failure
                    : json_first(installed) == NULL ? "it did not list its packages"
                                                    : NULL);
    json_set(facts, "Changes", cJSON_CreateArray());
    return facts;
}

/* ---- the stored runs ---- */

static bool has_id(const cJSON *list, const char *id)
{
    JSON_FOR_EACH (item, list) {
        if (cJSON_IsString(item) && strcasecmp(item->valuestring, id) == 0) {
            return true;
        }
    }
    return false;
}

/* `install` is a member of InstallResults. */
static bool is_asked_for(const struct audit_query *query, const char *plugin, const cJSON *install)
{
    if (query->package != NULL) {
        return audit_is_named(plugin, json_get_string(install, "PackageName", ""), query->package);
    }
    return has_id(json_get_array(install, "Advisories"), query->advisory) ||
           has_id(json_get_array(install, "Cves"), query->advisory);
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
    return audit_compare_versions(plugin, restored, version) < 0;
}

static void add_install(cJSON *changes, const struct audit_query *query,
                        const struct history_run *run, const cJSON *install)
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
    if (is_asked_for(query, plugin, install)) {
        json_append(changes, describe_change(run, install));
    }
}

static void add_run(cJSON *node, const struct audit_query *query, const struct history_run *run)
{
    const struct cau_node_result *result =
        cau_report_node(&run->result, json_get_string(node, "Node", ""));
    cJSON *changes = (cJSON *)json_get(node, "Changes");
    JSON_FOR_EACH (install, json_get_array(result->json, "InstallResults")) {
        add_install(changes, query, run, install);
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

static void add_history(cJSON *facts, struct history_source *source,
                        const struct audit_query *query)
{
    const cJSON *nodes = json_get(facts, "Nodes");
    const char *since = NULL;
    uint32_t readable = 0;
    CAU_AT_END(history_done) struct history history = {0};
    source->search = query->package != NULL ? query->package : query->advisory;
    source->incomplete |= history_gather(source, NULL, &history) != 0;
    for (const struct history_run *run = history.runs; run < history.runs + history.count; run++) {
        if (run->report == NULL) {
            cau_say("report", "run %.8s is skipped: no node has a readable copy", run->id);
            source->incomplete = true;
            continue;
        }
        readable++;
        since = since != NULL ? since : run->start;
        /* The results of a rollback name no advisory, so the search has not found them. */
        CAU_AT_END(history_done) struct history details = {0};
        if (query->advisory != NULL && (run->result.rollback || *run->duration == '\0') &&
            has_changes(nodes)) {
            history_gather(source, run->id, &details);
        }
        JSON_FOR_EACH (node, nodes) {
            add_run((cJSON *)node, query, details.count > 0 ? details.runs : run);
        }
    }
    json_set(facts, "StoredRuns", cJSON_CreateNumber(readable));
    json_set_string(facts, "HistorySince", since);
}

int audit_collect(const struct run_request *request, const struct audit_query *query)
{
    struct history_source source = {.command = "report"};
    int code = run_reach(request, &source.cluster, &source.answer);
    if (code != 0) {
        return code;
    }
    const struct snapshot *snapshot = &source.answer.snapshot;
    struct run_told *replies = ask_nodes(&source, query);
    JSON_OWNED *facts = xcheck(cJSON_CreateObject());
    json_set_string(facts, "ClusterName", capture_name(&source.answer));
    cJSON *nodes = json_set(facts, "Nodes", cJSON_CreateArray());
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        const cJSON *node = json_append(nodes, describe_node(&snapshot->nodes[i], &replies[i]));
        source.incomplete |= snapshot->nodes[i].facts.kind == CAU_KIND_MEMBER &&
                             json_get_string(node, "Error", NULL) != NULL;
        if (replies[i].packages == NULL) {
            run_pairs_add(&source.silent, snapshot->nodes[i].name, "");
        }
    }
    add_history(facts, &source, query);
    json_set(facts, "Incomplete", cJSON_CreateBool(source.incomplete));
    CAU_OWNED char *text = json_print(facts);
    puts(text);
    run_nodes_done(replies, snapshot);
    run_pairs_done(&source.silent);
    real_answer_done(&source.answer);
    real_cluster_done(&source.cluster);
    return 0;
}
