/* See left_out.h. */
#include "analysis/left_out.h"

#include "analysis/read_json.h"

#include <string.h>

void reader_left_out(struct reader *reader, const cJSON *result, struct run_node *node)
{
    const cJSON *list = json_get(result, "LeftOut");
    if (cJSON_HasObjectItem(result, "TrialBoot")) {
        node->trial_boot = json_get_bool(result, "TrialBoot");
        node->trial_detail = json_text(reader, result, "TrialBootDetail");
    }
    if (json_get(result, "UndoObstacle") != NULL) {
        node->undo_obstacle = json_text(reader, result, "UndoObstacle");
    }
    const cJSON *removed = json_get_array(result, "RemovedPackages");
    if (removed != NULL) {
        node->removal_count = 0;
    }
    JSON_FOR_EACH (item, removed) {
        *RUN_APPEND(reader->run->memory, node->removals, node->removal_count) =
            (struct run_removal){json_text(reader, item, "PackageName"),
                                 json_text(reader, item, "PreviousVersion")};
    }
    const cJSON *edits = json_get_array(result, "EditedFiles");
    if (edits != NULL) {
        node->edit_count = 0;
    }
    JSON_FOR_EACH (item, edits) {
        *RUN_APPEND(reader->run->memory, node->edits, node->edit_count) =
            (struct run_edit){json_text(reader, item, "Path"), json_text(reader, item, "Sibling"),
                              json_get_bool(item, "Replaced")};
    }
    if (!cJSON_IsArray(list)) {
        return;
    }
    node->omission_count = 0;
    JSON_FOR_EACH (item, list) {
        *RUN_APPEND(reader->run->memory, node->omissions, node->omission_count) =
            (struct run_omission){json_text(reader, item, "Kind"),
                                  json_text(reader, item, "Message")};
    }
}

size_t left_out_nodes(const struct run *run)
{
    size_t count = 0;
    for (size_t i = 0; i < run->node_count; i++) {
        count += run->nodes[i].omission_count > 0;
    }
    return count;
}

/* Is it among the first `count` omissions of the node? */
static bool is_among(const struct run_omission *omission, const struct run_node *node, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (strcmp(node->omissions[i].message, omission->message) == 0 &&
            strcmp(node->omissions[i].kind, omission->kind) == 0) {
            return true;
        }
    }
    return false;
}

/* Adds nothing if an earlier row has covered it. */
static void add_row(struct output *out, const struct run *run, size_t first_node, size_t index)
{
    const struct run_omission *omission = &run->nodes[first_node].omissions[index];
    for (size_t i = 0; i <= first_node; i++) {
        const struct run_node *node = &run->nodes[i];
        if (is_among(omission, node, i < first_node ? node->omission_count : index)) {
            return;
        }
    }
    STRV names = {0};
    for (size_t i = first_node; i < run->node_count; i++) {
        if (is_among(omission, &run->nodes[i], run->nodes[i].omission_count)) {
            strv_add(&names, run->nodes[i].name);
        }
    }
    CAU_OWNED char *nodes = strv_join(&names, ", ");
    output_cell(out, "%s", omission->kind)->status = "PartiallyFailed";
    output_cell(out, "%s", omission->message);
    output_cell(out, "%s", nodes);
}

void left_out_output(struct output *out, const struct run *run)
{
    if (left_out_nodes(run) == 0) {
        return;
    }
    output_heading(out, "Left out");
    output_table(out, "Left out", "Left out|What|Nodes");
    for (size_t i = 0; i < run->node_count; i++) {
        for (size_t k = 0; k < run->nodes[i].omission_count; k++) {
            add_row(out, run, i, k);
        }
    }
}
