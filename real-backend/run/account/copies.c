/* Finds the nodes that have a suspect installed but no mark, so that a rollback passes them by. */
#include "core/driver/report/json_tree.h"
#include "real-backend/run/account/past.h"
#include "real-backend/run/marks/marks.h"

#include <sys/param.h>

static const char *get(const cJSON *object, const char *key)
{
    return json_get_string(object, key, "");
}

/* Returns the suspect with this id, unless its nodes have merely not been checked; or NULL. */
static const struct suspect *find_suspect(const struct marks *marks, const char *id)
{
    for (uint32_t i = 0; i < marks->update_count; i++) {
        for (uint32_t k = 0; k < marks->count && streq(marks->updates[i].id, id); k++) {
            const struct mark *mark = &marks->list[k];
            if (mark_state(mark, i) != WIRE_SUSPECT_NONE && !mark_is_only_unchecked(mark)) {
                return &marks->updates[i];
            }
        }
    }
    return NULL;
}

static void remove_copy(cJSON *copies, const char *node, const char *package)
{
    for (cJSON *copy = copies->child; copy != NULL; copy = copy->next) {
        if (streq(get(copy, "Package"), package) && streq(get(copy, "Node"), node)) {
            cJSON_Delete(cJSON_DetachItemViaPointer(copies, copy));
            return;
        }
    }
}

static void add_installs(cJSON *copies, const struct cau_report *report,
                         const struct cau_node_result *node, const struct marks *marks)
{
    JSON_FOR_EACH (install, json_get_array(node->json, "InstallResults")) {
        const char *id = get(install, "UpdateId");
        const char *package = json_get_string(install, "PackageName", id);
        if (!streq(get(install, "UpdateResultCode"), "Succeeded")) {
            continue;
        }
        remove_copy(copies, node->name, package);
        if (!report->rollback && find_suspect(marks, id) != NULL) {
            cJSON *copy = json_append(copies, cJSON_CreateObject());
            json_set_string(copy, "Node", node->name);
            json_set_string(copy, "RunId", report->run_id);
            json_set_string(copy, "UpdateId", id);
            json_set_string(copy, "Package", package);
            json_set(copy, "Installed", cJSON_CreateNumber(node->succeeded));
        }
    }
}

/* Adds the former suspects that the node's last scan has withheld. */
static void add_former(struct strv *ids, const struct cau_node_result *node,
                       const struct marks *marks)
{
    STRV withheld = {0};
    JSON_FOR_EACH (update, json_get_array(node->json, "Withheld")) {
        strv_add(&withheld, get(update, "UpdateId"));
    }
    for (uint32_t i = 0; i < marks->update_count; i++) {
        if (marks->store->suspects[i].former && strv_contains(&withheld, marks->updates[i].id)) {
            strv_add_once(ids, marks->updates[i].id);
        }
    }
}

void copies_add_report(cJSON *past, const struct cau_report *report, const struct marks *marks)
{
    cJSON *copies = cJSON_GetObjectItemCaseSensitive(past, "Copies");
    if (!cJSON_IsArray(copies)) {
        return;
    }
    STRV former = {0};
    for (size_t i = 0; i < report->node_count; i++) {
        const struct mark *mark = marks_find(marks, report->nodes[i].name);
        if (mark == NULL || mark_is_only_unchecked(mark)) { /* that mark may soon be gone */
            add_installs(copies, report, &report->nodes[i], marks);
        }
        add_former(&former, &report->nodes[i], marks);
    }
    cJSON *ids = json_set(past, "Former", cJSON_CreateArray());
    for (uint32_t i = 0; i < former.count; i++) {
        json_append(ids, cJSON_CreateString(former.list[i]));
    }
}

bool copies_are_on(const cJSON *past, const char *node)
{
    JSON_FOR_EACH (copy, json_get_array(past, "Copies")) {
        if (streq(get(copy, "Node"), node)) {
            return true;
        }
    }
    return false;
}

/* ---- groups ---- */

static struct copy_group *group_of(struct copy_groups *groups, const char *run, const char *plugin)
{
    for (size_t i = 0; i < groups->count; i++) {
        if (streq(groups->list[i].run, run) && streq(groups->list[i].plugin, plugin)) {
            return &groups->list[i];
        }
    }
    struct copy_group *group = ARRAY_APPEND(groups->list, groups->count);
    *group = (struct copy_group){.run = run, .plugin = plugin};
    return group;
}

struct copy_groups copies_group(const cJSON *past, const struct marks *marks)
{
    struct copy_groups groups = {0};
    JSON_FOR_EACH (copy, json_get_array(past, "Copies")) {
        const struct suspect *suspect = find_suspect(marks, get(copy, "UpdateId"));
        const char *node = get(copy, "Node");
        if (suspect != NULL && past_node(past, node) != NULL && marks_find(marks, node) == NULL) {
            struct copy_group *group = group_of(&groups, get(copy, "RunId"), suspect->plugin);
            strv_add_once(&group->nodes, node);
            strv_add_once(&group->updates, suspect->id);
            strv_add_once(&group->packages, get(copy, "Package"));
            group->most_installed = MAX(group->most_installed, json_get_int(copy, "Installed", 0));
        }
    }
    return groups;
}

void copies_clear(struct copy_groups *groups)
{
    for (size_t i = 0; i < groups->count; i++) {
        strv_clear(&groups->list[i].nodes);
        strv_clear(&groups->list[i].updates);
        strv_clear(&groups->list[i].packages);
    }
    free(groups->list);
}

void copies_put(struct json_writer *json, const cJSON *past, const struct marks *marks)
{
    COPY_GROUPS groups = copies_group(past, marks);
    json_begin_array(json, "SuspectsElsewhere");
    for (size_t i = 0; i < groups.count; i++) {
        json_begin_object(json, NULL);
        json_put_strings(json, "Nodes", &groups.list[i].nodes);
        json_put_strings(json, "Suspects", &groups.list[i].updates);
        json_put_string(json, "RunId", groups.list[i].run);
        json_end(json);
    }
    json_end(json);
}
