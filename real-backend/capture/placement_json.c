/* Writes the scheduler's answers as the key "placement" of a scenario: see placement_table.h. */
#include "real-backend/capture/placement_table.h"

#include "core/util/owned.h"
#include "real-backend/capture/roles.h"
#include "real-backend/capture/scenario.h"

#include <stdlib.h>
#include <string.h>

/* In the table a promoted role travels. A scenario's replicas stay on their nodes, and the
 * simulation chooses whom to promote. So roles of one promotable service swap nodes until as many
 * as possible are at home. */
static void keep_replicas_home(const struct table *table, uint32_t *at, bool *restarts)
{
    const struct snapshot *snapshot = table->snapshot;
    const uint32_t *home = table->places[0].at;
    for (uint32_t i = 0; i < snapshot->role_count; i++) {
        const struct service *service = at[i] == home[i] ? NULL : capture_service_of(snapshot, i);
        for (uint32_t k = 0; service != NULL && service->promotable && k < snapshot->role_count;
             k++) {
            if (k == i || at[k] != home[i] || capture_service_of(snapshot, k) != service) {
                continue;
            }
            at[k] = at[i];
            at[i] = home[i];
            if (restarts != NULL) {
                bool own = restarts[i];
                restarts[i] = restarts[k];
                restarts[k] = own;
            }
            break;
        }
    }
}

/* The place as a scenario has it, malloc'd. `restarts` may be NULL; it is rearranged alike. */
static uint32_t *nodes_of(struct cau_text *text, const struct table *table, uint32_t place,
                          bool *restarts)
{
    size_t size = table->snapshot->role_count * sizeof(uint32_t);
    uint32_t *at = xmalloc(size + 1);
    if (at == NULL) {
        text->failed = true;
        return NULL;
    }
    memcpy(at, table->places[place].at, size);
    keep_replicas_home(table, at, restarts);
    return at;
}

static void append_place(struct cau_text *text, const struct table *table, uint32_t index)
{
    CAU_OWNED uint32_t *at = nodes_of(text, table, index, NULL);
    const char *between = "";
    cau_text_say(text, index == 0 ? "\n    {" : ",\n    {");
    for (uint32_t i = 0; at != NULL && i < table->snapshot->role_count; i++) {
        CAU_OWNED char *name =
            at[i] == table->places[0].at[i] ? NULL : capture_role_name(table->snapshot, i);
        if (name != NULL) {
            cau_text_printf(text, "%s\"%s=%s\"", *between ? between : "\"moved\": [", name,
                            at[i] == NOWHERE ? "" : table->snapshot->nodes[at[i]].name);
            between = ", ";
        }
    }
    cau_text_say(text, *between ? "]}" : "}");
}

static void append_restarts(struct cau_text *text, const struct table *table,
                            const struct move *move)
{
    const char *between = "";
    free(nodes_of(text, table, move->to, move->restarts));
    for (uint32_t i = 0; i < table->snapshot->role_count; i++) {
        CAU_OWNED char *name = move->restarts[i] ? capture_role_name(table->snapshot, i) : NULL;
        if (name != NULL) {
            cau_text_printf(text, "%s\"%s\"", *between ? between : ", \"restarts\": [", name);
            between = ", ";
        }
    }
    cau_text_say(text, *between ? "]" : "");
}

static void append_move(struct cau_text *text, const struct table *table, uint32_t index)
{
    const struct move *move = &table->moves[index];
    cau_text_printf(text, "%s\n    {\"from\": %u, \"out\": [", index == 0 ? "" : ",", move->from);
    for (uint32_t k = 0; k < move->out_count; k++) {
        cau_text_printf(text, "%s\"%s\"", k == 0 ? "" : ", ", table->up[move->out[k]]);
    }
    cau_text_printf(text, "], \"to\": %u", move->to);
    if (move->failback != NOWHERE) {
        cau_text_printf(text, ", \"failback\": \"%s\"",
                        table->snapshot->nodes[move->failback].name);
    }
    if (move->restarts != NULL) {
        append_restarts(text, table, move);
    }
    cau_text_say(text, "}");
}

static void append_order(struct cau_text *text, const struct table *table)
{
    const char *between = "";
    for (uint32_t i = 0; i < table->order_count; i++) {
        const struct scenario_order *order = &table->order[i];
        CAU_OWNED char *first = capture_role_name(table->snapshot, order->first);
        CAU_OWNED char *then = capture_role_name(table->snapshot, order->then);
        if (first != NULL && then != NULL) {
            cau_text_printf(text, "%s\n    {\"first\": \"%s\", \"then\": \"%s\"%s}", between, first,
                            then, order->restarts ? ", \"restarts\": true" : "");
            between = ",";
        }
    }
}

char *table_json(const struct table *table)
{
    struct cau_text text;
    cau_text_init(&text);
    cau_text_say(&text, "{\n  \"places\": [");
    for (uint32_t i = 0; i < table->place_count; i++) {
        append_place(&text, table, i);
    }
    cau_text_say(&text, "],\n  \"moves\": [");
    for (uint32_t i = 0; i < table->move_count; i++) {
        append_move(&text, table, i);
    }
    cau_text_say(&text, "],\n  \"order\": [");
    append_order(&text, table);
    cau_text_say(&text, "]}");
    return cau_text_take(&text);
}
