/* Reduces the status of a cluster to its state, the date of that state, and the reasons. */
#include "core/driver/report/items.h"
#include "core/util/plain.h"
#include "real-backend/run/account/past.h"
#include "real-backend/run/fleet/fleet.h"

/* What is remarked about nodes. Those with the same remark share it. */
struct remarks {
    struct remark {
        char *text;
        struct strv nodes;
    } * list;
    size_t count;
};

static void add_remark(struct remarks *remarks, const char *node, const char *text)
{
    size_t i = 0;
    while (i < remarks->count && !streq(remarks->list[i].text, text)) {
        i++;
    }
    if (i == remarks->count) {
        *ARRAY_APPEND(remarks->list, remarks->count) = (struct remark){.text = xstrdup(text)};
    }
    strv_add(&remarks->list[i].nodes, node);
}

/* Appends the remarks to the message, and frees them. */
static void flush_remarks(struct remarks *remarks, struct cau_text *message)
{
    for (size_t i = 0; i < remarks->count; i++) {
        CAU_OWNED char *nodes = strv_join(&remarks->list[i].nodes, ", ");
        cau_text_item(message, "; ", "%s: %s", nodes, remarks->list[i].text);
        strv_clear(&remarks->list[i].nodes);
        free(remarks->list[i].text);
    }
    free(remarks->list);
    *remarks = (struct remarks){0};
}

static bool is_item(const cJSON *item, enum cau_item_id id)
{
    return streq(json_get_string(item, "Id", ""), cau_item_rows[id].identifier);
}

/* Remote and guest nodes have no such item, because runs do not update them. */
static bool is_updated_by_runs(const cJSON *status, const char *node)
{
    JSON_FOR_EACH (item, json_get_array(status, "Items")) {
        JSON_FOR_EACH (name, json_get_array(item, "Nodes")) {
            if (is_item(item, CAU_ITEM_UPDATE_STATE) && streq(cJSON_GetStringValue(name), node)) {
                return true;
            }
        }
    }
    return false;
}

/* The worst node decides the state, and the one that has waited longest the date. */
static void add_updates(struct fleet_row *row, struct cau_text *message)
{
    struct remarks remarks = {0};
    cau_msec oldest = CAU_NEVER;
    bool any_unknown = false;
    JSON_FOR_EACH (node, json_get_array(row->status, "Nodes")) {
        const char *name = json_get_string(node, "Node", "");
        const cJSON *update = json_get_object(node, "Update");
        const char *reason = json_get_string(update, "Reason", NULL);
        if (reason != NULL) {
            CAU_OWNED char *text =
                xasprintf("%s (%s)", json_get_string(update, "Message", ""), reason);
            add_remark(&remarks, name, text);
            strv_add(&row->behind, name);
        } else if (!is_updated_by_runs(row->status, name)) {
            continue;
        } else if (!patched_is_complete(update)) {
            add_remark(&remarks, name, json_get_string(update, "Message", PATCHED_NO_RESULT));
            any_unknown = true;
        }
        oldest = cau_msec_min(oldest, patched_last_complete(update));
    }
    flush_remarks(&remarks, message);
    row->last_complete = oldest != CAU_NEVER ? oldest : 0;
    row->state = row->behind.count > 0                ? FLEET_BEHIND
                 : any_unknown || oldest == CAU_NEVER ? FLEET_UNKNOWN
                                                      : FLEET_COMPLETE;
}

/* Adds what a complete update does not rule out. */
static void add_present_state(const cJSON *status, struct cau_text *message)
{
    struct remarks remarks = {0};
    JSON_FOR_EACH (node, json_get_array(status, "Nodes")) {
        const char *name = json_get_string(node, "Node", "");
        if (!json_get_bool(node, "Online")) {
            add_remark(&remarks, name, "offline");
        }
        if (json_get_bool(node, "UpdatingSuspended")) {
            add_remark(&remarks, name, "excluded from runs");
        }
    }
    flush_remarks(&remarks, message);
    JSON_FOR_EACH (item, json_get_array(status, "Items")) {
        if (is_item(item, CAU_ITEM_FAILING_SINCE_UPDATE) || is_item(item, CAU_ITEM_COPY_BANNED) ||
            is_item(item, CAU_ITEM_BAN_LEFT) || is_item(item, CAU_ITEM_NEEDS_REBUILD) ||
            is_item(item, CAU_ITEM_BANNED_PRIMARY)) {
            cau_text_item(message, "; ", "%s", json_get_string(item, "Message", ""));
        }
    }
    if (streq(json_get_string(status, "RunState", ""), "RunInProgress")) {
        cau_text_item(message, "; ", "a run holds the lock");
    } else if (json_get_bool(status, "Resting")) {
        cau_text_item(message, "; ", "a run is waiting for its next window or coordinator");
    }
}

void fleet_summarize(struct fleet_row *row)
{
    if (row->status == NULL) {
        row->state = FLEET_NO_ANSWER;
        row->message = strv_join(&row->notes, "; ");
        return;
    }
    CAU_TEXT(message);
    add_updates(row, &message);
    add_present_state(row->status, &message);
    for (uint32_t i = 0; i < row->notes.count; i++) {
        cau_text_item(&message, "; ", "%s", row->notes.list[i]);
    }
    row->message = cau_plain_line(cau_text_take(&message));
}

void fleet_row_clear(struct fleet_row *row)
{
    cJSON_Delete(row->status);
    strv_clear(&row->notes);
    strv_clear(&row->behind);
    free(row->message);
}

const char *fleet_name(const struct fleet_row *row)
{
    return json_get_string(row->status, "ClusterName", NULL);
}

const char *fleet_reason(const struct fleet_row *row, const char *node)
{
    JSON_FOR_EACH (entry, json_get_array(row->status, "Nodes")) {
        if (streq(json_get_string(entry, "Node", ""), node)) {
            return json_get_string(json_get(entry, "Update"), "Reason", "");
        }
    }
    return "";
}
