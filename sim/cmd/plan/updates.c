/* The updates of a plan, each listed once for all nodes that get the same change. */
#include "core/driver/changes.h"
#include "sim/cmd/plan/plan.h"

#include "core/driver/advisories.h"
#include "core/driver/restart_update.h"

#define NAMES_MAX 4u /* in the summary */

/* The records of a simulated run lack what the scenario knows. */
static void add_from_scenario(cJSON *record, const struct scenario *scenario)
{
    const char *id = json_get_string(record, "UpdateId", "");
    for (uint32_t i = 0; i < scenario->update_count; i++) {
        const struct scenario_update *update = &scenario->updates[i];
        if (streq(update->id, id)) {
            json_set(record, "RebootExpected", cJSON_CreateBool(update->restart));
            if (update->undo == UNDO_UNAVAILABLE || update->feature_set != 0) {
                json_set(record, "CanUndo", cJSON_CreateFalse());
                json_set_string(record, "UndoObstacle",
                                update->feature_set != 0 ? "it changes the cluster's feature set"
                                                         : "the old version is unavailable");
            }
            return;
        }
    }
}

/* Adds "JSON\nNODE", so that sorting brings equal changes together. */
static void add_row(struct strv *rows, const cJSON *record)
{
    static const char *const keys[] = {
        "UpdateId",       "Plugin",  "PackageName",  "PreviousVersion", "Version",    "Security",
        "RebootExpected", "CanUndo", "UndoObstacle", "UpdateTitle",     "Advisories", "Cves"};
    JSON_OWNED *change = xcheck(cJSON_CreateObject());
    for (size_t i = 0; i < ARRAY_SIZE(keys); i++) {
        if (json_get(record, keys[i]) != NULL) {
            json_set(change, keys[i], cJSON_Duplicate(json_get(record, keys[i]), true));
        }
    }
    CAU_OWNED char *text = json_print(change);
    strv_addf(rows, "%s\n%s", text, json_get_string(record, "NodeName", ""));
}

static void append_to_member(cJSON *object, const char *key, const char *value)
{
    cJSON *list = cJSON_GetObjectItemCaseSensitive(object, key);
    json_append(list != NULL ? list : json_set(object, key, cJSON_CreateArray()),
                cJSON_CreateString(value));
}

/* Collects what a node's result says about changes that are not updates themselves. */
static void add_side_effects(struct plan *plan, const cJSON *result)
{
    const char *node = json_get_string(result, "Node", "");
    JSON_FOR_EACH (package, json_get_array(result, "OldKernels")) {
        CAU_OWNED char *id = xasprintf("%s=%s", json_get_string(package, "PackageName", ""),
                                       json_get_string(package, "PreviousVersion", ""));
        append_to_member(plan->old_kernels, node, id);
    }
    if (json_get(result, "ReleaseChange") != NULL) {
        append_to_member(plan->releases, json_get_string(result, "ReleaseChange", ""), node);
    }
    if (json_get(result, "CollationChange") != NULL) {
        append_to_member(plan->collations, json_get_string(result, "CollationChange", ""), node);
    }
}

void plan_collect_updates(struct plan *plan, const char *records)
{
    STRV rows = {0};
    CAU_TEXT(kept);
    const char *line;
    plan->old_kernels = xcheck(cJSON_CreateObject());
    plan->releases = xcheck(cJSON_CreateObject());
    plan->collations = xcheck(cJSON_CreateObject());
    for (size_t size; next_line(&records, &line, &size);) {
        JSON_OWNED *record = cJSON_ParseWithLength(line, size);
        plan->leaves_out |= json_count(json_get(record, "LeftOut")) > 0 ||
                            streq(json_get_string(record, "Type", ""), "UpdateWithheld");
        plan->removes |= json_get(record, "PlannedRemovals") != NULL;
        add_side_effects(plan, record);
        if (streq(json_get_string(record, "Type", ""), "UpdateInfo")) {
            if (json_get(record, "RebootExpected") == NULL) {
                add_from_scenario(record, plan->question.scenario);
            }
            add_row(&rows, record);
            cau_text_printf(&kept, "%.*s\n", (int)size, line);
        }
    }
    plan->update_records = xstrdup(kept.data);
    plan->updates = xcheck(cJSON_CreateArray());
    strv_sort(&rows);
    cJSON *nodes = NULL;
    for (uint32_t i = 0; i < rows.count; i++) {
        const char *row = rows.list[i], *previous = i > 0 ? rows.list[i - 1] : "";
        size_t size = strcspn(row, "\n") + 1;
        if (strncmp(row, previous, size) != 0) {
            cJSON *update = json_append(plan->updates, cJSON_ParseWithLength(row, size));
            nodes = json_set(update, "Nodes", cJSON_CreateArray());
        }
        if (!streq(row, previous)) {
            json_append(nodes, cJSON_CreateString(row + size));
        }
    }
}

static const char *name_of(const cJSON *update)
{
    return json_get_string(update, "PackageName", json_get_string(update, "UpdateId", ""));
}

/* On a real cluster, an update can be undone only if its plug-in confirms that. */
static bool is_irreversible(const struct plan *plan, const cJSON *update)
{
    return !json_get_bool(update, "CanUndo") && !streq(name_of(update), POSTGRES_RESTART_ID) &&
           (plan->captured != NULL || json_get(update, "CanUndo") != NULL);
}

/* The names of the updates whose member `key` is true. */
static struct strv list_names(const struct plan *plan, const char *key)
{
    struct strv names = {0};
    JSON_FOR_EACH (update, plan->updates) {
        if (json_get_bool(update, key)) {
            strv_add_once(&names, name_of(update));
        }
    }
    return names;
}

static void append_names(struct cau_text *text, const struct strv *names)
{
    for (uint32_t i = 0; i < names->count && i < NAMES_MAX; i++) {
        cau_text_printf(text, "%s%s", i > 0 ? ", " : "", names->list[i]);
    }
    if (names->count > NAMES_MAX) {
        cau_text_printf(text, " and %u more", names->count - NAMES_MAX);
    }
}

/* Adds the strings of a JSON list, each once. */
static void add_strings(struct strv *ret, const cJSON *list)
{
    JSON_FOR_EACH (item, list) {
        strv_add_once(ret, item->valuestring);
    }
}

/* `changes` is {MESSAGE: [NODE]}. */
static void output_node_changes(struct output *out, const char *label, const cJSON *changes)
{
    JSON_FOR_EACH (change, changes) {
        STRV nodes = {0};
        add_strings(&nodes, change);
        strv_sort(&nodes);
        CAU_OWNED char *list = strv_join(&nodes, ", ");
        output_field(out, label, "%s on %s", change->string, list);
    }
}

static void output_side_effects(struct output *out, const struct plan *plan)
{
    output_node_changes(out, "Release", plan->releases);
    output_node_changes(out, "Warning", plan->collations);
    STRV packages = {0};
    JSON_FOR_EACH (node, plan->old_kernels) {
        add_strings(&packages, node);
    }
    if (packages.count > 0) {
        CAU_OWNED char *list = strv_join(&packages, ", ");
        output_field(out, "Removes", "the old kernel packages %s", list);
    }
}

void plan_output_changes(struct output *out, const struct plan *plan)
{
    STRV security = list_names(plan, "Security");
    CAU_TEXT(text);
    cau_changes_append(&text, plan->updates, plan->question.scenario->node_count, NAMES_MAX);
    if (text.size == 0) {
        cau_text_say(&text, plan->obstacles.count > 0 ? "none listed" : "no updates");
    }
    if (security.count > 0) {
        cau_text_printf(&text, "; %u security fix%s", security.count,
                        security.count == 1 ? "" : "es");
    }
    uint32_t restarts = plan->answer.forecast.timeline.restarts;
    /* On real nodes, only the installation shows whether a restart is needed. */
    bool is_prediction = plan->captured != NULL && json_count(plan->updates) > 0;
    const char *doubt = restarts < plan->question.scenario->node_count
                            ? " expected, but an installation can ask for more"
                            : " expected";
    output_field(out, "Changes", "%s; %u restart%s%s%s%s", text.data, restarts,
                 plan_plural(restarts), is_prediction ? doubt : "",
                 plan->removes ? "; packages are also removed (see the notes)" : "",
                 plan->leaves_out ? "; some updates are left out (see the notes)" : "");
    output_side_effects(out, plan);
}

void plan_output_undo(struct output *out, const struct plan *plan)
{
    STRV lasting = {0};
    JSON_FOR_EACH (update, plan->updates) {
        if (is_irreversible(plan, update)) {
            strv_add_once(&lasting, name_of(update));
        }
    }
    const char *limits =
        plan->captured != NULL
            ? ""
            : "; it does not remove a running kernel or, by default, downgrade a database server";
    CAU_TEXT(names);
    append_names(&names, &lasting);
    if (json_count(plan->updates) == 0) {
        return;
    }
    if (!plan->question.scenario->options.keep_old_packages) {
        output_field(out, "Going back", "not possible: --keep-old-packages is turned off");
    } else if (plan->captured == NULL && lasting.count == 0) {
        output_field(out, "Going back",
                     "`caucus rollback` restores packages, but not data%s; only a plan of the real "
                     "cluster shows whether the old ones are available",
                     limits);
    } else if (lasting.count > 0) {
        output_field(out, "Going back",
                     "do not count on it: a rollback has to exclude %s, which cannot be undone%s",
                     names.data, limits);
    } else {
        output_field(out, "Going back",
                     "`caucus rollback` can undo all updates; it does not restore data");
    }
}

static void output_row(struct output *out, const struct plan *plan, const cJSON *update)
{
    const cJSON *nodes = json_get(update, "Nodes");
    const char *obstacle =
        json_get_string(update, "UndoObstacle", "its plug-in keeps no old version");
    CAU_TEXT(names);
    CAU_TEXT(remarks);
    JSON_FOR_EACH (node, nodes) {
        cau_text_item(&names, ", ", "%s", node->valuestring);
    }
    const char *title = json_get_string(update, "UpdateTitle", "");
    if (json_get_string(update, "PackageName", NULL) == NULL && !streq(title, name_of(update))) {
        cau_text_say(&remarks, title); /* that of a package only repeats its name and version */
    }
    if (json_get_bool(update, "Security")) {
        STRV advisories = {0}, cves = {0};
        add_strings(&advisories, json_get_array(update, "Advisories"));
        add_strings(&cves, json_get_array(update, "Cves"));
        CAU_OWNED char *mark = cau_advisories_describe(&advisories, &cves);
        cau_text_item(&remarks, "; ", "%s", mark);
    }
    if (json_get_bool(update, "RebootExpected")) {
        cau_text_item(&remarks, "; ",
                      plan->captured != NULL ? "restart expected" : "needs a restart");
    }
    if (plan->question.scenario->options.keep_old_packages && is_irreversible(plan, update)) {
        cau_text_item(&remarks, "; ", "cannot be undone: %s", obstacle);
    }
    output_cell(out, "%s", name_of(update));
    if (plan->captured != NULL) {
        output_cell(out, "%s",
                    cJSON_IsNull(json_get(update, "PreviousVersion"))
                        ? "not installed"
                        : json_get_string(update, "PreviousVersion", "unknown"));
        output_cell(out, "%s", json_get_string(update, "Version", "unknown"));
    }
    output_cell(out, "%s",
                json_count(nodes) == plan->question.scenario->node_count ? "all" : names.data);
    output_cell(out, "%s", remarks.data);
}

void plan_output_updates(struct output *out, const struct plan *plan)
{
    if (json_count(plan->updates) == 0) {
        return;
    }
    output_heading(out, "All updates");
    output_paragraph(
        out, plan->captured != NULL
                 ? "Only these versions are installed. Anything that is published "
                   "later is left out, and listed in the run's report. " CAU_SECURITY_UNKNOWN
                 : "A scenario has no package versions.");
    output_table(out, "Updates",
                 plan->captured != NULL ? "Update|Old version|New version|Nodes|Remarks"
                                        : "Update|Nodes|Remarks");
    JSON_FOR_EACH (update, plan->updates) {
        output_row(out, plan, update);
    }
}
