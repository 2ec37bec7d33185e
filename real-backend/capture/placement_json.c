/* Writes the scheduler's answers as the key "placement" of a scenario: see placement_table.h. */
#include "real-backend/capture/placement_table.h"

#include "core/util/owned.h"
#include "real-backend/capture/roles.h"
#include "real-backend/capture/scenario.h"

#include <stdlib.h>

/* In the table a promoted role travels. A scenario's replicas stay on their nodes, and the
 * place names those that are promoted. So roles of one promotable service swap nodes until as many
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
static uint32_t *nodes_of(const struct table *table, uint32_t place, bool *restarts)
{
    uint32_t *at = xmemdup(table->places[place].at, table->snapshot->role_count, sizeof *at);
    keep_replicas_home(table, at, restarts);
    return at;
}

/* Writes the replicas that stand where the place has a promoted role, and sets them in `promoted`.
 * `at` is the result of nodes_of(). */
static void put_primaries(struct json_writer *json, const struct table *table, uint32_t place,
                          const uint32_t *at, bool *promoted)
{
    const struct snapshot *snapshot = table->snapshot;
    STRV names = {0};
    bool any = false;
    for (uint32_t i = 0; i < snapshot->role_count; i++) {
        const struct service *service =
            snapshot->roles[i].promoted ? capture_service_of(snapshot, i) : NULL;
        uint32_t node = table->places[place].at[i];
        any |= service != NULL;
        for (uint32_t k = 0; service != NULL && node != NOWHERE && k < snapshot->role_count; k++) {
            CAU_OWNED char *name = at[k] == node && capture_service_of(snapshot, k) == service
                                       ? capture_role_name(snapshot, k)
                                       : NULL;
            if (name != NULL) {
                strv_add_once(&names, name);
                promoted[k] = true;
            }
        }
    }
    if (any) {
        json_put_strings(json, "promoted", &names);
    }
}

static void append_place(struct cau_text *text, const struct table *table, uint32_t index,
                         bool *promoted)
{
    CAU_OWNED uint32_t *at = nodes_of(table, index, NULL);
    STRV moved = {0};
    for (uint32_t i = 0; i < table->snapshot->role_count; i++) {
        CAU_OWNED char *name =
            at[i] == table->places[0].at[i] ? NULL : capture_role_name(table->snapshot, i);
        if (name != NULL) {
            strv_addf(&moved, "%s=%s", name,
                      at[i] == NOWHERE ? "" : table->snapshot->nodes[at[i]].name);
        }
    }
    struct json_writer json = capture_begin_row(text);
    if (moved.count > 0) {
        json_put_strings(&json, "moved", &moved);
    }
    put_primaries(&json, table, index, at, promoted);
    json_end(&json);
}

static void put_restarts(struct json_writer *json, const struct table *table,
                         const struct move *move)
{
    STRV restarts = {0};
    free(nodes_of(table, move->to, move->restarts));
    for (uint32_t i = 0; i < table->snapshot->role_count; i++) {
        CAU_OWNED char *name = move->restarts[i] ? capture_role_name(table->snapshot, i) : NULL;
        if (name != NULL) {
            strv_add(&restarts, name);
        }
    }
    if (restarts.count > 0) {
        json_put_strings(json, "restarts", &restarts);
    }
}

static void append_move(struct cau_text *text, const struct table *table, uint32_t index)
{
    const struct move *move = &table->moves[index];
    struct json_writer json = capture_begin_row(text);
    json_put_uint(&json, "from", move->from);
    json_begin_array(&json, "out");
    for (uint32_t k = 0; k < move->out_count; k++) {
        json_put_string(&json, NULL, table->up[move->out[k]]);
    }
    json_end(&json);
    json_put_uint(&json, "to", move->to);
    if (move->failback != NOWHERE) {
        json_put_string(&json, "failback", table->snapshot->nodes[move->failback].name);
    }
    if (move->restarts != NULL) {
        put_restarts(&json, table, move);
    }
    json_end(&json);
}

char *table_json(const struct table *table, bool *ret_promoted)
{
    CAU_TEXT(text);
    cau_text_printf(&text, "{\n  \"limits\": \"%s\",\n  \"places\": [",
                    table->limits == LIMITS_CONTENTION     ? "contention"
                    : table->limits == LIMITS_DEPENDENCIES ? "dependencies"
                                                           : "none");
    for (uint32_t i = 0; i < table->place_count; i++) {
        append_place(&text, table, i, ret_promoted);
    }
    cau_text_say(&text, "],\n  \"moves\": [");
    for (uint32_t i = 0; i < table->move_count; i++) {
        append_move(&text, table, i);
    }
    cau_text_say(&text, "]");
    table_append_dependencies(&text, table);
    if (table->limits == LIMITS_CONTENTION) {
        cau_text_printf(&text, ",\n  \"blocked_nodes\": %u",
                        capture_count_blocked_nodes(&table->snapshot->cib));
    }
    cau_text_say(&text, "}");
    return cau_text_take(&text);
}
