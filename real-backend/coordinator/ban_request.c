/* See ban_request.h. */
#include "real-backend/coordinator/ban_request.h"

#include "real-backend/coordinator/replication.h"
#include "real-backend/coordinator/services/copies.h"
#include "real-backend/node/cluster/ban.h"

void ban_writes_clear(struct ban_writes *writes)
{
    for (uint32_t i = 0; i < writes->count; i++) {
        free((void *)(uintptr_t)writes->list[i].id);
        free((void *)(uintptr_t)writes->list[i].resources);
    }
    free(writes->list);
}

/* Lists the clone in `role`, and each resource that its primary must run with. */
static void list_resources(struct wire_ban *ban, const struct cib *cib,
                           const struct service *service, const char *role)
{
    struct wire_pair *list = NULL;
    *ARRAY_APPEND(list, ban->resource_count) = (struct wire_pair){service->parent, role};
    CIB_EACH(tie, cib->constraints)
    {
        const char *attribute = cib_get(tie->options, "node-attribute");
        bool binds_primary = tie->relation == CIB_COLOCATION && tie->score == CIB_INFINITY &&
                             streq(tie->role, "Promoted") &&
                             (attribute == NULL || streq(attribute, "#uname")) &&
                             service_is_named(service, tie->resource);
        const struct cib_resource *base = binds_primary ? cib_find_resource(cib, tie->other) : NULL;
        if (base != NULL && base->top->kind <= CIB_GROUP) {
            *ARRAY_APPEND(list, ban->resource_count) = (struct wire_pair){base->top->id, "Started"};
        } else if (base != NULL && streq(tie->other_role, "Promoted")) {
            *ARRAY_APPEND(list, ban->resource_count) =
                (struct wire_pair){base->top->id, ban_promoted_role(cib)};
        }
    }
    ban->resources = list;
}

/* A ban keeps its id, and with it the record of when and why it was written. */
static void add_ban(struct ban_writes *writes, const struct guard *guard, const struct ban *wanted,
                    const struct service *service, const struct snapshot_node *node)
{
    const struct cib *cib = &guard->snapshot->cib;
    const struct ban *old = bans_find(&guard->snapshot->bans, service->name, node->name);
    struct ban record = old != NULL && cau_ban_is_in_force((uint8_t)old->kind) ? *old : *wanted;
    record.was_measured = guard_is_measured(guard, service);
    bool keeps_id = old != NULL && starts_with(old->id, BAN_PREFIX);
    struct wire_ban *ban = ARRAY_APPEND(writes->list, writes->count);
    *ban = (struct wire_ban){.id = keeps_id ? xstrdup(old->id)
                                            : ban_format_id(&record, cib, service, node->id),
                             .node = node->name};
    list_resources(ban, cib, service,
                   wanted->kind == CAU_BAN_INSTANCE ? "Started" : ban_promoted_role(cib));
}

void ban_writes_add_drain(struct ban_writes *writes, const struct guard *guard, uint32_t node,
                          const struct services *after, cau_msec now)
{
    const struct snapshot *snapshot = guard->snapshot;
    for (uint32_t i = 0; i < snapshot->services.count; i++) {
        const struct service *service = &snapshot->services.list[i];
        const struct service *then = after != NULL ? services_find(after, service->name) : NULL;
        CAU_OWNED struct cau_copy *list = service->promotable ? guard_copies(guard, i) : NULL;
        const struct cau_copies copies = {&guard->rows[i], list, snapshot->node_count};
        for (uint32_t k = 0; list != NULL && k < snapshot->node_count; k++) {
            const struct snapshot_node *host = &snapshot->nodes[k];
            bool arrives = then != NULL && service_instance_on(then, host->name) != NULL;
            bool is_current = (list[k].instance & CAU_INSTANCE_RUNNING) &&
                              !(list[k].instance & CAU_INSTANCE_BEHIND);
            const struct ban wanted = {.kind = CAU_BAN_PROMOTION,
                                       .outdated_at = is_current ? now : 0};
            if (cau_drain_bans_copy(&copies, node, k, arrives)) {
                add_ban(writes, guard, &wanted, service, host);
            }
        }
    }
}

/* Returns when the copy stopped, or 0 if that is not known. A restart of its node clears the record
 * of the stop. A copy outside our standby has stopped in this coordinator's sight. */
static cau_msec find_stop_time(const struct snapshot *snapshot, const struct service *service,
                               const struct snapshot_node *node, cau_msec now)
{
    const struct cib_node *status = cib_find_node(&snapshot->cib, node->name);
    CIB_EACH(history, status != NULL ? status->histories : NULL)
    {
        CIB_EACH(result, streq(history->resource, service->primitive) ? history->results : NULL)
        {
            if (result->action == CIB_STOP && result->changed_at > 0 &&
                result->changed_at <= now / 1000) {
                return result->changed_at * 1000;
            }
        }
    }
    return node->facts.standby == CAU_STANDBY_OURS ? 0 : now;
}

/* A run bans and frees a replica in each turn, so it logs only a copy that it keeps stopped. */
static void log_change(struct real_backend *backend, const struct service *service,
                       const struct snapshot_node *node, enum cau_ban kind)
{
    static const char *const changes[] = {
        [CAU_BAN_NONE] = "is no longer banned from promotion",
        [CAU_BAN_PROMOTION] = "is banned from promotion until it is in sync",
        [CAU_BAN_INSTANCE] = "is outdated, and is kept stopped; see `caucus status`"};
    if (backend->options.plan->mode == CAU_MODE_RUN && kind != CAU_BAN_INSTANCE) {
        return;
    }
    backend_say(backend, CAU_NO_NODE,
                xasprintf("the copy of %s on %s %s", service->name, node->name, changes[kind]));
}

static const struct service *find_service(const struct services *services, uint64_t id)
{
    for (uint32_t i = 0; i < services->count; i++) {
        if (cau_service_id(services->list[i].name) == id) {
            return &services->list[i];
        }
    }
    return NULL;
}

/* Returns whether a node can change its own ban now. A drain or return would keep it waiting. */
static bool can_act(const struct real_backend *backend, uint32_t node)
{
    for (const struct op *op = backend->ops; op != NULL; op = op->next) {
        if ((op->action.kind == CAU_ACT_SUSPEND || op->action.kind == CAU_ACT_RESUME) &&
            op->action.node == node && op->step == OP_SENT) {
            return false;
        }
    }
    return real_view_reachable(backend->view, node) && !real_view_lacks_store(backend->view, node);
}

bool ban_request_send(struct real_backend *backend, struct op *op)
{
    const struct snapshot *snapshot = real_view_snapshot(backend->view);
    const struct snapshot_node *node = real_view_node(backend->view, op->action.node);
    if (snapshot == NULL) {
        return false;
    }
    const struct service *service = find_service(&snapshot->services, op->action.target);
    if (node == NULL || service == NULL) {
        op_finish(op, service == NULL ? CAU_RC_OK : CAU_RC_FAILED, 0); /* deleted with its bans */
        return true;
    }
    const struct ban wanted = {.kind = (enum cau_ban)op->action.mode,
                               .outdated_at =
                                   find_stop_time(snapshot, service, node, backend_now(backend))};
    CAU_AT_END(ban_writes_clear) struct ban_writes writes = {0};
    CAU_AT_END(guard_clear) struct guard guard;
    guard_init(&guard, real_view_rules(backend->view), snapshot);
    if (wanted.kind != CAU_BAN_NONE) {
        add_ban(&writes, &guard, &wanted, service, node);
    }
    STRV lifts = {0};
    for (uint32_t i = 0; i < snapshot->bans.count; i++) {
        const struct ban *old = &snapshot->bans.list[i];
        if (streq(old->service, service->name) && streq(old->node, node->name) &&
            (writes.count == 0 || !streq(old->id, writes.list->id))) {
            strv_add(&lifts, old->id);
        }
    }
    char key[WIRE_KEY];
    struct wire_request request = {.verb = WIRE_BAN,
                                   .key = request_key(&op->action, key),
                                   .node = node->name,
                                   .node_id = node->id,
                                   .bans = writes.list,
                                   .ban_count = writes.count,
                                   .lifts = (const char *const *)lifts.list,
                                   .lift_count = lifts.count};
    uint32_t actor = backend_speaker(backend);
    if (real_kinds[snapshot->kind].acts_on_node) {
        actor = op->action.node;
        if (!can_act(backend, actor)) {
            op_finish(op, CAU_RC_UNKNOWN, 0); /* other nodes' bans must not wait for this one */
            return true;
        }
    }
    if (!request_send_to(backend, op, actor, &request, OP_SENT)) {
        return false;
    }
    log_change(backend, service, node, wanted.kind);
    return true;
}
