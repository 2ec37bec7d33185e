/* Adds to the JSON of `caucus status` the facts from which other clusters can learn which
 * versions work on this one, and which have failed. */
#include "real-backend/run/fleet/fleet.h"

/* A cluster whose runs never restart for replaced files would otherwise owe a restart for good. */
static bool ignores_replaced_files(const cJSON *past)
{
    const cJSON *record = json_get(past, "Options");
    const cJSON *arguments =
        json_first(json_get(json_get(record, "Profile"), "cau_plugin_arguments"));
    return strcasecmp(json_get_string(arguments, "NeedRestart", ""), "false") == 0 ||
           strcasestr(json_get_string(record, "RollbackArguments", ""), "NeedRestart=false") !=
               NULL;
}

struct run_told *fleet_ask_versions(const struct real_cluster *cluster, struct snapshot *snapshot,
                                    const struct run_told *told, const cJSON *past)
{
    static const struct wire_pair no_restart = {"NeedRestart", "false"};
    CAU_OWNED struct wire_request *scans = xcalloc(snapshot->node_count + 1, sizeof *scans);
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        scans[i] =
            (struct wire_request){.verb = WIRE_SCAN,
                                  .node = told[i].packages != NULL ? snapshot->nodes[i].name : NULL,
                                  .plugin = told[i].packages,
                                  .arguments = &no_restart,
                                  .argument_count = ignores_replaced_files(past),
                                  .packages.list_installed = true};
    }
    return run_nodes_ask(cluster, snapshot, NULL, NULL, scans, FLEET_LIST_MS);
}

/* The notes' texts are like "installed: a=1, b=2". */
struct strv fleet_list_ids(const struct run_told *reply, const char *note)
{
    struct strv ids = {0};
    for (uint32_t i = 0; i < reply->notes.count; i++) {
        if (streq(reply->notes.list[i].name, note)) {
            strv_split(&ids, wire_text(strchr(reply->notes.list[i].value, ' ')), ", ");
        }
    }
    return ids;
}

/* Returns how many there are. */
static uint32_t put_ids(struct json_writer *json, const char *key, const struct run_told *reply,
                        const char *note)
{
    STRV ids = fleet_list_ids(reply, note);
    json_put_strings(json, key, &ids);
    return ids.count;
}

void fleet_put_versions(struct json_writer *json, const struct run_told *reply)
{
    const char *restart = NULL;
    for (uint32_t i = 0; i < reply->notes.count; i++) {
        if (streq(reply->notes.list[i].name, WIRE_NOTE_RESTART)) {
            restart = reply->notes.list[i].value;
        }
    }
    json_begin_object(json, "Versions");
    json_put_string(json, "Plugin", reply->packages);
    uint32_t count = put_ids(json, "Installed", reply, WIRE_NOTE_INSTALLED);
    put_ids(json, "Unfinished", reply, WIRE_NOTE_UNFINISHED);
    json_put_string(json, "RestartReason", restart);
    json_put_string(json, "Error",
                    reply->failure == NULL && count == 0 ? "no answer" : reply->failure);
    json_end(json);
}

void fleet_put_failures(struct json_writer *json, const struct marks *marks, const cJSON *past)
{
    json_begin_array(json, "FormerSuspects");
    for (uint32_t i = 0; i < marks->update_count; i++) {
        if (marks->store->suspects[i].former) {
            json_put_string(json, NULL, marks->updates[i].id);
        }
    }
    json_end(json);
    json_begin_array(json, "Failing");
    JSON_FOR_EACH (entry, json_get_array(past, "Failing")) {
        json_begin_object(json, NULL);
        json_put_string(json, "Node", json_get_string(entry, "Node", ""));
        json_put_string(json, "Service", json_get_string(entry, "Service", ""));
        json_end(json);
    }
    json_end(json);
}
