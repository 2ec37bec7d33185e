/* Words an item by its row of facts.def or advice.def.
 *
 *     {detail}     a value of the item or its list; see find_value()
 *     {is|are}     the first for one node, or without nodes for one service; otherwise the second
 *     [: {extra}]  is omitted if a value in it is empty */
#include "core/driver/report/groups.h"
#include "core/driver/report/items.h"
#include "core/driver/report/json_tree.h"
#include "core/util/plain.h"

#include <assert.h>

#define SERVICES_LISTED 8u /* nodes are always listed in full */

struct wording {
    const struct cau_items *items;
    const struct cau_item *item;
    enum cau_form form;
};

/* Returns the value for the text between two braces, malloc'd. */
static char *find_value(const struct wording *w, const char *name)
{
    const struct cau_item *item = w->item;
    const struct cau_items *items = w->items;
    const char *bar = strchr(name, '|');
    if (bar != NULL) {
        uint32_t count = item->nodes.count > 0 ? item->nodes.count : item->services.count;
        return count > 1 ? xstrdup(bar + 1) : xstrndup(name, (size_t)(bar - name));
    }
    if (streq(name, "nodes")) {
        return w->form == CAU_FORM_SHORT ? cau_join_nodes(&item->nodes, items->context)
                                         : cau_join_names(&item->nodes, UINT32_MAX);
    }
    if (streq(name, "unplanned")) {
        return items->plan != NULL ? xasprintf("caucus plan %s --same-options", items->cluster)
                                   : find_value(w, "run");
    }
    if (streq(name, "list")) {
        return strv_join(&item->nodes, ", ");
    }
    if (streq(name, "services")) {
        return cau_join_names(&item->services, SERVICES_LISTED);
    }
    const struct {
        const char *name, *value, *fallback;
    } all[] = {{"reason", item->reason, ""},
               {"detail", item->detail, ""},
               {"extra", item->extra, ""},
               {"condition", item->condition, ""},
               {"cluster", items->cluster, "CLUSTER"},
               {"run", items->run, "caucus continue CLUSTER"},
               {"plan", items->plan, ""},
               {"same", items->same, ""},
               {"omitted", items->omitted, ""}};
    size_t i = 0;
    while (!streq(name, all[i].name)) {
        i++;
        assert(i < ARRAY_SIZE(all));
    }
    return xstrdup(all[i].value != NULL ? all[i].value : all[i].fallback);
}

static char *expand(const struct wording *w, const char *pattern)
{
    CAU_TEXT(line);
    CAU_TEXT(optional);
    struct cau_text *to = &line;
    bool is_complete = true;
    for (const char *at = pattern; *at != '\0'; at++) {
        if (*at == '[') {
            cau_text_clear(&optional);
            to = &optional;
            is_complete = true;
        } else if (*at == ']') {
            cau_text_say(&line, is_complete ? optional.data : "");
            to = &line;
        } else if (*at == '{') {
            CAU_OWNED char *name = xstrndup(at + 1, strcspn(at + 1, "}"));
            CAU_OWNED char *value = find_value(w, name);
            cau_text_say(to, value);
            is_complete &= *value != '\0';
            at += strlen(name) + 1;
        } else {
            cau_text_add(to, at, 1);
        }
    }
    return cau_plain_line(cau_text_take(&line));
}

bool cau_item_is_in(const struct cau_item *item, enum cau_form form)
{
    const struct cau_item_row *row = &cau_item_rows[item->id];
    return cau_item_is_step(item->id) ||
           ((form == CAU_FORM_SHORT ? row->brief : row->label) != NULL && !(item->repeats & form));
}

static const char *const patroni_texts[CAU_ITEM_IDS] = {
#define PATRONI(id, text) [id] = (text),
#include "core/driver/report/patroni.def"
#undef PATRONI
};

char *cau_item_format(const struct cau_items *items, const struct cau_item *item,
                      enum cau_form form)
{
    const struct cau_item_row *row = &cau_item_rows[item->id];
    /* A real cluster gets the commands of its steps in both forms. */
    bool may_be_brief =
        !cau_item_is_step(item->id) || cau_context_simulation(items->context) != NULL;
    bool is_brief =
        row->text == NULL || (form == CAU_FORM_SHORT && may_be_brief && row->brief != NULL);
    const char *own = items->is_patroni ? patroni_texts[item->id] : NULL;
    const char *text = is_brief ? row->brief : own != NULL ? own : row->text;
    return expand(&(struct wording){items, item, form}, item->is_worded ? "{detail}" : text);
}

static void set_names(cJSON *object, const char *key, const struct strv *names)
{
    cJSON *list = json_set(object, key, cJSON_CreateArray());
    for (uint32_t i = 0; i < names->count; i++) {
        json_append(list, cJSON_CreateString(names->list[i]));
    }
}

cJSON *cau_items_to_json(const struct cau_items *items)
{
    static const char *const weights[] = {"Major", "Medium", "Minor"};
    cJSON *list = xcheck(cJSON_CreateArray());
    uint32_t steps = 0;
    for (size_t i = 0; i < items->count; i++) {
        const struct cau_item *item = &items->list[i];
        cJSON *object = json_append(list, cJSON_CreateObject());
        CAU_OWNED char *message = cau_item_format(items, item, CAU_FORM_LONG);
        json_set_string(object, "Id", cau_item_rows[item->id].identifier);
        json_set_string(object, "Weight", weights[item->weight]);
        json_set(object, "Step",
                 cau_item_is_step(item->id) ? cJSON_CreateNumber(++steps) : cJSON_CreateNull());
        set_names(object, "Nodes", &item->nodes);
        set_names(object, "Services", &item->services);
        json_set_string(object, "Reason", item->reason);
        json_set_string(object, "Message", message);
    }
    return list;
}

char *cau_report_with_items(const char *report, const char *rollback, const cJSON *context)
{
    CAU_REPORT run, undone;
    CAU_ITEMS items;
    cau_report_parse(&run, report);
    cau_items_of_run(&items, &run, cau_report_parse(&undone, rollback) ? &undone : NULL, context);
    json_set(cJSON_GetObjectItemCaseSensitive(run.tree, "ClusterResult"), "Items",
             cau_items_to_json(&items));
    CAU_OWNED char *text = xcheck(cJSON_Print(run.tree));
    return xasprintf("%s\n", text);
}
