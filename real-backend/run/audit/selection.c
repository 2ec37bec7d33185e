/* See selection.h. */
#include "real-backend/run/audit/selection.h"

#include "core/driver/advisories.h"
#include "core/driver/exit.h"
#include "real-backend/coordinator/marks/marks.h"
#include "real-backend/run/audit/audit.h"
#include "real-backend/run/drive.h"

#include <fnmatch.h>

struct selection {
    const struct run_request *request;
    struct history_source source; /* it borrows the cluster and the answer */
    const char *plugin;           /* the package manager, if the options name it */
    struct wire_pair *arguments;  /* the user's, for that plug-in */
    uint32_t argument_count;
    bool continues;
    cJSON *facts; /* of the last question, or NULL */
    struct cau_table *result;
};

bool selection_is_narrow(const struct cau_options *options)
{
    return options->cve_count + options->advisory_count + options->package_count > 0;
}

const char *selection_find_flag(const struct cau_options *options)
{
    return options->security                     ? "--security"
           : options->cve_count > 0              ? "--cve"
           : options->advisory_count > 0         ? "--advisory"
           : options->package_count > 0          ? "--package"
           : options->excluded_package_count > 0 ? "--exclude-package"
                                                 : NULL;
}

/* The plug-ins that can undo are the package managers, and the default is one of them. */
static bool is_package_manager(const struct cau_options *options, uint32_t plugin)
{
    return options->plugin_name_count == 0 ? plugin == 0
                                           : plugin < options->plugin_name_count &&
                                                 plugin_can_undo(options->plugin_names[plugin]);
}

void selection_apply(struct cau_options *options, const struct cau_table *arguments)
{
    uint32_t count = options->plugin_name_count > 0 ? options->plugin_name_count : 1;
    if (arguments->count > 0 && options->plugin_argument_count == 0) {
        free(options->plugin_arguments);
        options->plugin_arguments = xcalloc(count, sizeof *options->plugin_arguments);
        options->plugin_argument_count = count;
    }
    for (uint32_t i = 0; i < options->plugin_argument_count; i++) {
        for (uint32_t k = 0; is_package_manager(options, i) && k < arguments->count; k++) {
            cau_table_add(&options->plugin_arguments[i], arguments->pairs[k].name,
                          arguments->pairs[k].value);
        }
    }
}

/* ---- one question ---- */

struct outcome {
    struct strv required;         /* NAME=VERSION */
    bool has_package, has_record; /* on some node, or for it */
    bool has_update;     /* some node is offered what it lacks, or only needs its restart */
    struct strv open;    /* "NODE: WHY" for what no update will settle */
    const char *release; /* of a node that needs the advisory's file, or NULL */
};

static void add_package(struct outcome *outcome, const cJSON *facts, const cJSON *package)
{
    const char *plugin = text_of(facts, "Plugin"), *key = text_of(package, "PackageName");
    const char *required = json_get_string(package, "RequiredVersion", NULL);
    if (required != NULL) { /* also if it is met, for the sake of a node that did not answer */
        CAU_OWNED char *name = audit_uses_rpm(plugin) ? audit_base_name(plugin, key) : xstrdup(key);
        CAU_OWNED char *id = xasprintf("%s=%s", name, required);
        strv_add_once(&outcome->required, id);
    }
    outcome->has_update |= json_get_bool(package, "IsDue");
    if (*text_of(package, "Obstacle") != '\0') {
        strv_addf(&outcome->open, "%s: %s: %s", text_of(facts, "Node"), key,
                  text_of(package, "Obstacle"));
    }
}

static void add_node(struct outcome *outcome, const struct audit_query *query, const cJSON *facts,
                     const cJSON *node)
{
    bool is_unknown = streq(text_of(node, "State"), fix_state_names[FIX_UNKNOWN]);
    const char *release = json_get_string(node, "Release", NULL);
    bool has_record = release != NULL && fix_has_record(&query->evidence, release);
    if (json_get_string(facts, "Error", NULL) != NULL) {
        strv_addf(&outcome->open, "%s: %s", text_of(node, "Node"), text_of(facts, "Error"));
        return;
    }
    outcome->has_record |= has_record;
    outcome->has_package |= json_first(json_get(node, "Packages")) != NULL;
    outcome->release = is_unknown && !has_record ? release : outcome->release;
    if (*text_of(node, "Message") != '\0') {
        strv_addf(&outcome->open, "%s: %s", text_of(node, "Node"), text_of(node, "Message"));
    }
    JSON_FOR_EACH (package, json_get(node, "Packages")) {
        add_package(outcome, facts, package);
    }
}

/* A selection is refused if nothing can be installed, unless the audit clears all nodes. A whole
 * directory always has flaws without a fix, so those do not count. */
static int conclude(const struct selection *selection, const struct audit_query *query,
                    const struct outcome *outcome, const char *label)
{
    const struct run_request *request = selection->request;
    bool is_refused = (!outcome->has_package && !outcome->has_record) ||
                      (!outcome->has_update && outcome->open.count > 0 && !query->is_collection &&
                       !selection->continues);
    if (!is_refused && !outcome->has_package) {
        CAU_OWNED char *names = audit_name_affected(query);
        run_say(request, "note: %s: no node has an affected package: %s", label, names);
    }
    if (!is_refused) {
        for (uint32_t i = 0; i < outcome->open.count; i++) {
            run_say(request, "note: %s: node %s", label, outcome->open.list[i]);
        }
        return 0;
    }
    if (outcome->open.count == 0) {
        run_say(request, "%s: no node has a binary or source package of that name", label);
        return CAU_EXIT_INPUT;
    }
    CAU_OWNED char *advice = outcome->release != NULL && query->question.id != NULL
                                 ? osv_describe_download(outcome->release, query->question.id)
                                 : NULL;
    run_say(request, "%s: cannot select an update: node %s%s%s", label, outcome->open.list[0],
            advice != NULL ? "; " : "", wire_text(advice));
    return CAU_EXIT_INPUT;
}

static void collect(struct selection *selection, struct audit_query *query)
{
    query->refreshed = selection->facts != NULL;
    query->plugin = selection->plugin;
    query->arguments = selection->arguments;
    query->argument_count = selection->argument_count;
    cJSON_Delete(selection->facts);
    selection->facts = audit_collect(&selection->source, query);
}

static void add_list(struct cau_table *table, const char *name, const struct strv *list)
{
    CAU_OWNED char *value = strv_join(list, ",");
    cau_table_add(table, name, value);
}

/* The ids mark the updates as fixes, in plans, reports and the history. */
static void add_requirement(struct selection *selection, const struct audit_query *query,
                            struct strv *required)
{
    const struct strv *ids = &query->found.ids;
    strv_split(required, wire_text(query->question.id), " ");
    for (uint32_t i = 0; query->found.count == 1 && i < ids->count; i++) {
        if (cau_is_advisory_id(ids->list[i])) {
            strv_add_once(required, ids->list[i]);
        }
    }
    add_list(selection->result, "Require", required);
}

static int add_question(struct selection *selection, const char *package, const char *id,
                        const struct strv *files)
{
    AUDIT_QUERY query = {.selects = true, .options = &selection->request->options};
    char *why = audit_query_init(&query, package, id, files);
    if (why != NULL) {
        return run_say_why(selection->request, why, CAU_EXIT_INPUT);
    }
    collect(selection, &query);
    JSON_OWNED *answer = audit_judge(&query, &(struct fleet_row){.status = selection->facts}, 1);
    const cJSON *node = json_first(json_get(json_first(json_get(answer, "Clusters")), "Nodes"));
    const struct snapshot *snapshot = &selection->source.answer.snapshot;
    struct outcome outcome = {0};
    JSON_FOR_EACH (facts, json_get(selection->facts, "Nodes")) {
        if (run_takes_part(snapshot_find_node(snapshot, text_of(facts, "Node")),
                           &selection->request->options)) {
            add_node(&outcome, &query, facts, node);
        }
        node = node->next;
    }
    int code = conclude(selection, &query, &outcome,
                        package != NULL ? package
                        : id != NULL    ? id
                                        : files->list[0]);
    add_requirement(selection, &query, &outcome.required);
    strv_clear(&outcome.required);
    strv_clear(&outcome.open);
    return code;
}

/* ---- the arguments ---- */

static int add_questions(struct selection *selection)
{
    const struct cau_options *options = &selection->request->options;
    STRV files = {0}, ids = {0};
    int code = 0;
    for (uint32_t i = 0; i < options->advisory_count; i++) {
        const char *value = options->advisories[i];
        strv_add(cau_advisory_is_path(value) ? &files : &ids, value);
    }
    for (uint32_t i = 0; i < options->cve_count; i++) {
        strv_add(&ids, options->cves[i]);
    }
    if (files.count > 0 && ids.count == 0) {
        code = add_question(selection, NULL, NULL, &files);
    }
    for (uint32_t i = 0; code == 0 && i < ids.count; i++) {
        code = add_question(selection, NULL, ids.list[i], &files);
    }
    for (uint32_t i = 0; code == 0 && i < options->package_count; i++) {
        code = add_question(selection, options->packages[i], NULL, NULL);
    }
    return code;
}

/* The plug-ins know only binary names. A name that matches nothing stays, so that they report it.
 * On Ubuntu, a kernel is excluded through its metapackages. */
static void add_exclusion(struct strv *ret, const cJSON *facts, const char *text)
{
    CAU_OWNED char *pattern = xstrndup(text, strcspn(text, "="));
    STRV metapackages = {0};
    bool is_source = false, is_binary = false, is_kernel = false;
    JSON_FOR_EACH (node, json_get(facts, "Nodes")) {
        JSON_FOR_EACH (row, json_get(node, "Packages")) {
            AUDIT_PACKAGE package = audit_parse_package(node, row->valuestring);
            if (fnmatch(pattern, package.name, 0) == 0) {
                is_binary = true;
            } else if (fix_is_named(&package, pattern)) {
                CAU_OWNED char *id = xasprintf("%s%s", package.name, text + strlen(pattern));
                strv_add_once(ret, id);
                is_source = true;
                is_kernel |= fix_has_flag(&package, FACT_KERNEL);
            } else if (starts_with(package.facts[FACT_SOURCE], FIX_KERNEL_METAPACKAGES)) {
                strv_add_once(&metapackages, package.name);
            }
        }
    }
    strv_add_all(ret, is_kernel && streq(pattern, text) ? &metapackages : NULL);
    if (is_binary || !is_source) {
        strv_add_once(ret, text);
    }
}

int selection_resolve(struct cau_table *ret, const struct run_request *request,
                      const struct real_cluster *cluster, const struct real_answer *answer,
                      bool continues)
{
    const struct cau_options *options = &request->options;
    const char *flag = selection_find_flag(options);
    if (flag == NULL || options->policy.rollback || options->force_recovery) {
        return 0;
    }
    uint32_t plugin = 0;
    while (plugin < CAU_PLUGINS_MAX && !is_package_manager(options, plugin)) {
        plugin++;
    }
    if (plugin == CAU_PLUGINS_MAX) {
        run_say(request, "%s: needs one of the plug-ins apt, dnf and zypper", flag);
        return CAU_EXIT_USAGE;
    }
    if (options->security && selection_is_narrow(options)) {
        run_say(request,
                "--security: cannot be combined with --cve, --advisory or --package, since "
                "it could leave out what those ask for");
        return CAU_EXIT_USAGE;
    }
    struct selection selection = {
        .request = request,
        .source = {.command = request->command->name, .cluster = *cluster, .answer = *answer},
        .plugin = options->plugin_name_count > 0 ? options->plugin_names[plugin] : NULL,
        .result = ret,
        .continues = continues};
    if (plugin < options->plugin_argument_count) {
        selection.arguments = run_arguments(options, plugin, &selection.argument_count);
    }
    int code = add_questions(&selection);
    if (selection.facts == NULL && options->excluded_package_count > 0) {
        collect(&selection, &(struct audit_query){0});
    }
    STRV excluded = {0};
    for (uint32_t i = 0; i < options->excluded_package_count; i++) {
        add_exclusion(&excluded, selection.facts, options->excluded_packages[i]);
    }
    if (excluded.count > 0) {
        add_list(ret, "Exclude", &excluded);
    }
    if (options->security) {
        cau_table_add(ret, "Select", "security");
    }
    cJSON_Delete(selection.facts);
    free(selection.arguments);
    return code;
}
