/* See context.h. */
#include "core/driver/report/context.h"

#include "core/driver/words.h"
#include "core/util/plain.h"

const char *cau_context_site(const cJSON *context, const char *node)
{
    return json_get_string(json_get_object(context, "Sites"), node, "");
}

enum cau_mark_kind cau_context_mark(const cJSON *context, const char *node, struct strv *updates)
{
    JSON_FOR_EACH (mark, json_get_array(context, "Marks")) {
        if (!streq(json_get_string(mark, "Node", NULL), node)) {
            continue;
        }
        STRV suspects = cau_context_lines(mark, "Suspects");
        for (uint32_t i = 0; updates != NULL && i < suspects.count; i++) {
            strv_add_once(updates, suspects.list[i]);
        }
        if (json_get_bool(mark, "Undone")) {
            return CAU_MARK_UNDONE;
        }
        bool unchecked =
            streq(json_get_string(mark, "Reason", NULL), cau_word_reason(CAU_WHY_UNCHECKED)) &&
            json_count(json_get_array(mark, "Services")) == 0;
        return unchecked ? CAU_MARK_UNCHECKED : CAU_MARK_SUSPECT;
    }
    return CAU_MARK_UNKNOWN;
}

const cJSON *cau_context_simulation(const cJSON *context)
{
    return json_get_object(context, "Simulation");
}

const char *cau_context_scope(const cJSON *context)
{
    return json_get(cau_context_simulation(context), "HiddenFailures") != NULL ? " in the last run"
                                                                               : "";
}

static void add_string(struct strv *lines, const cJSON *item)
{
    if (cJSON_IsString(item)) {
        strv_add(lines, item->valuestring);
        cau_plain_line(lines->list[lines->count - 1]);
    }
}

struct strv cau_context_lines(const cJSON *object, const char *key)
{
    struct strv lines = {0};
    add_string(&lines, json_get(object, key));
    JSON_FOR_EACH (item, json_get_array(object, key)) {
        add_string(&lines, item);
    }
    return lines;
}
