/* Finds the services that keep failing on a node, and the update after which that began. No run
 * blames such an update, because the run had ended before the failures showed. */
#include "core/driver/report/json_tree.h"
#include "core/driver/times.h"
#include "real-backend/run/account/account.h"

#define FAILING     "Failing"
#define LAST_UPDATE "LastUpdate"

static const char *get(const cJSON *object, const char *key)
{
    return json_get_string(object, key, "");
}

/* One failed monitor that Pacemaker has repaired is routine, and so is an old fail count. */
static bool is_failing(const struct snapshot *snapshot, const struct cau_options *options,
                       const struct service *service, const char *node)
{
    const struct cau_failures failures = guard_failures(service, node);
    bool repaired = service_instance_on(service, node) != NULL ||
                    service_count(service).running >= service->configured;
    bool is_routine = failures.kind == CAU_FAILURE_MONITOR && failures.count < 2 && repaired;
    return failures.kind != CAU_FAILURE_NONE && !is_routine && !service->disabled &&
           !service->orphan && !run_has_recovered(snapshot, options, service, node);
}

void failing_find(cJSON *past, const struct snapshot *snapshot, const struct marks *marks,
                  const struct cau_options *options)
{
    cJSON *list = json_set(past, FAILING, cJSON_CreateArray());
    for (uint32_t i = 0; i < snapshot->services.count; i++) {
        const struct service *service = &snapshot->services.list[i];
        for (uint32_t k = 0; service->failure_count > 0 && k < snapshot->node_count; k++) {
            const char *node = snapshot->nodes[k].name;
            if (marks_find(marks, node) == NULL && is_failing(snapshot, options, service, node)) {
                cJSON *entry = json_append(list, cJSON_CreateObject());
                json_set_string(entry, "Node", node);
                json_set_string(entry, "Service", service->name);
                json_set_string(entry, "Last",
                                cau_word_time(guard_failures(service, node).last, (char[32]){0}));
            }
        }
    }
}

bool failing_exists(const struct snapshot *snapshot, const struct cau_options *options)
{
    JSON_OWNED *past = xcheck(cJSON_CreateObject());
    failing_find(past, snapshot, &(struct marks){0}, options);
    return json_count(json_get(past, FAILING)) > 0;
}

void failing_add_report(cJSON *past, const struct cau_report *report, const char *started)
{
    for (size_t i = 0; i < report->node_count; i++) {
        const struct cau_node_result *node = &report->nodes[i];
        cJSON *entry = (cJSON *)past_node(past, node->name);
        if (entry == NULL || node->succeeded == 0) {
            continue;
        }
        cJSON_DeleteItemFromObjectCaseSensitive(entry, LAST_UPDATE);
        if (!report->rollback) {
            const char *ended = started;
            JSON_FOR_EACH (step, json_get_array(node->json, "TimingBreakdownUTC")) {
                ended = json_get_string(step, "Timestamp", ended);
            }
            cJSON *update = json_set(entry, LAST_UPDATE, cJSON_CreateObject());
            json_set_string(update, "RunId", report->run_id);
            json_set_string(update, "Ended", ended);
        }
    }
}

/* Returns the run that last updated the entry's node, if the service has failed since; or "". */
static const char *find_preceding_run(const cJSON *past, const cJSON *entry)
{
    const cJSON *update = json_get(past_node(past, get(entry, "Node")), LAST_UPDATE);
    cau_msec ended, failed;
    bool follows = cau_parse_time(get(update, "Ended"), &ended) &&
                   cau_parse_time(get(entry, "Last"), &failed) && failed > ended;
    return follows ? get(update, "RunId") : "";
}

void failing_blame(cJSON *past, const cJSON *earlier)
{
    JSON_FOR_EACH (entry, json_get_array(past, FAILING)) {
        const char *run = find_preceding_run(past, entry);
        JSON_FOR_EACH (known, json_get_array(earlier, FAILING)) {
            if (streq(get(known, "Node"), get(entry, "Node")) &&
                streq(get(known, "Service"), get(entry, "Service"))) {
                run = get(known, "RunId");
            }
        }
        json_set_string((cJSON *)entry, "RunId", run);
    }
}

bool failing_follows_update(const cJSON *past, const cJSON *entry)
{
    return *get(entry, "RunId") != '\0' && *find_preceding_run(past, entry) != '\0';
}

void failing_add_items(struct cau_items *items, const cJSON *past)
{
    JSON_FOR_EACH (entry, json_get_array(past, FAILING)) {
        CAU_OWNED char *run = xstrndup(get(entry, "RunId"), 8);
        if (failing_follows_update(past, entry)) {
            CAU_ADD(items, CAU_ITEM_FAILING_SINCE_UPDATE, .node = get(entry, "Node"),
                    .service = get(entry, "Service"), .detail = run);
        }
    }
}

void failing_advise(struct cau_items *items, const cJSON *past, const struct marks *marks)
{
    JSON_FOR_EACH (entry, json_get_array(past, FAILING)) {
        /* Beside marked nodes, a rollback passes over the others unless it names them. */
        const struct run_rollback_scope scope = {.plugin = get(entry, "Plugin"),
                                                 .run = get(entry, "RunId"),
                                                 .nodes =
                                                     marks->count > 0 ? get(entry, "Node") : NULL};
        if (failing_follows_update(past, entry) && *scope.plugin != '\0') {
            CAU_OWNED char *command =
                run_rollback_command(items->cluster, json_get(past, "Options"), scope);
            CAU_ADD(items, CAU_ADVICE_ROLL_BACK_LATE, .extra = command);
        }
    }
}
