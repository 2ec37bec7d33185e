/* The list of items; see items.h. */
#include "core/driver/report/item_sources.h"

#include <sys/param.h>

const struct cau_item_row cau_item_rows[CAU_ITEM_IDS] = {
#define FACT(name, identifier, part, weight, brief, label, text)                                   \
    [CAU_ITEM_##name] = {identifier, brief, label, text, CAU_ITEMS_##part, CAU_##weight},
#include "core/driver/report/facts.def"
#define STEP(identifier, text, brief)                                                              \
    {                                                                                              \
        identifier, brief, "Next", text, CAU_ITEMS_NEXT, CAU_MAJOR                                 \
    }
#define ADVICE(name, ...) [CAU_ADVICE_##name] = STEP(__VA_ARGS__),
#include "core/driver/report/advice.def"
};

static char *copy_unless_empty(const char *text)
{
    return text != NULL && *text != '\0' ? xstrdup(text) : NULL;
}

static void add_names(struct strv *names, const char *one, const struct strv *several)
{
    if (one != NULL && *one != '\0') {
        strv_add_once(names, one);
    }
    for (uint32_t i = 0; several != NULL && i < several->count; i++) {
        strv_add_once(names, several->list[i]);
    }
}

static void clear_item(struct cau_item *item)
{
    strv_clear(&item->nodes);
    strv_clear(&item->services);
    free(item->reason);
    free(item->detail);
    free(item->extra);
}

/* A step is one action, however many reasons call for it. */
static bool differ_only_in_nodes(const struct cau_item *a, const struct cau_item *b)
{
    bool same = a->id == b->id && streq(a->detail, b->detail) && streq(a->extra, b->extra) &&
                (cau_item_is_step(a->id) || streq(a->reason, b->reason)) &&
                a->services.count == b->services.count;
    for (uint32_t i = 0; same && i < a->services.count; i++) {
        same = streq(a->services.list[i], b->services.list[i]);
    }
    return same;
}

/* An item without nodes is about the whole run, which includes every node. */
static void merge_nodes(struct strv *nodes, const struct strv *more)
{
    if (more->count == 0) {
        strv_clear(nodes);
    } else if (nodes->count > 0) {
        add_names(nodes, NULL, more);
    }
}

void cau_items_add(struct cau_items *items, enum cau_item_id id, struct cau_item_values values)
{
    struct cau_item item = {.id = id,
                            .weight = MAX(values.weight, cau_item_rows[id].weight),
                            .repeats = values.repeats,
                            .reason = copy_unless_empty(values.reason),
                            .detail = copy_unless_empty(values.detail),
                            .extra = copy_unless_empty(values.extra),
                            .condition = values.condition,
                            .is_worded = values.is_worded};
    add_names(&item.nodes, values.node, values.nodes);
    add_names(&item.services, values.service, values.services);
    for (size_t i = items->sealed; i < items->count; i++) {
        if (differ_only_in_nodes(&items->list[i], &item)) {
            merge_nodes(&items->list[i].nodes, &item.nodes);
            items->list[i].repeats &= item.repeats;
            clear_item(&item);
            return;
        }
    }
    struct cau_item *place = ARRAY_APPEND(items->list, items->count);
    for (; place > items->list && cau_item_is_step(place[-1].id) && place[-1].id > id; place--) {
        *place = place[-1];
    }
    *place = item;
}

void cau_items_set_commands(struct cau_items *items, const char *cluster, const char *run,
                            const char *same)
{
    cau_replace(&items->cluster, copy_unless_empty(cluster));
    cau_replace(&items->run, copy_unless_empty(run));
    cau_replace(&items->same, copy_unless_empty(same));
}

const struct cau_item *cau_items_find(const struct cau_items *items, enum cau_item_id id)
{
    for (size_t i = 0; i < items->count; i++) {
        if (items->list[i].id == id) {
            return &items->list[i];
        }
    }
    return NULL;
}

bool cau_items_have_steps(const struct cau_items *items)
{
    return items->count > 0 && cau_item_is_step(items->list[items->count - 1].id);
}

void items_add_simulated(const struct item_sources *from, enum cau_item_id id, const char *key,
                         uint32_t kept)
{
    STRV lines = cau_context_lines(from->simulation, key);
    int64_t attempts =
        id == CAU_ITEM_FAULT ? json_get_int(from->simulation, "FailedAttempts", 0) : 0;
    for (uint32_t i = 0; i < lines.count; i++) {
        /* If a failed attempt mattered, the node's failure reports it. */
        enum cau_weight weight = lines.count - i <= attempts ? CAU_MEDIUM : CAU_MAJOR;
        CAU_ADD(from->items, id, .detail = lines.list[i], .weight = i < kept ? weight : CAU_MINOR);
    }
}

void cau_items_of_run(struct cau_items *ret, const struct cau_report *report,
                      const struct cau_report *rollback, const cJSON *context)
{
    const struct item_sources from = {ret, report, rollback != NULL ? rollback : report,
                                      cau_context_simulation(context)};
    *ret = (struct cau_items){.context = context, .is_patroni = json_get_bool(context, "Patroni")};
    const char *note = from.last->command_note;
    bool lacks_options = note == NULL && from.last->command != NULL;
    cau_items_set_commands(ret, from.last->cluster_argument, from.last->command,
                           lacks_options ? CAU_SAME_OPTIONS : note);
    items_add_events(&from);
    items_add_end_state(&from);
    items_add_steps(&from);
    items_add_simulated(&from, CAU_ITEM_EXPERIMENT, "Experiments", 1);
}

void cau_items_clear(struct cau_items *items)
{
    for (size_t i = 0; i < items->count; i++) {
        clear_item(&items->list[i]);
    }
    free(items->list);
    free(items->cluster);
    free(items->run);
    free(items->same);
    free(items->omitted);
    free(items->plan);
    *items = (struct cau_items){0};
}
