/* See database.h. */
#include "real-backend/coordinator/copies/database.h"

#include "real-backend/coordinator/replication.h"
#include "real-backend/coordinator/services/copies.h"

void database_list_dependents(struct strv *ret, const struct cib *cib,
                              const struct service *service)
{
    CIB_EACH(tie, cib->constraints)
    {
        bool needs_primary =
            tie->relation == CIB_COLOCATION
                ? streq(tie->other_role, "Promoted")
                : tie->relation == CIB_ORDER && streq(tie->other_action, "promote");
        const struct cib_resource *dependent = cib_find_resource(cib, tie->resource);
        if (needs_primary && tie->score == CIB_INFINITY && service_is_named(service, tie->other) &&
            dependent != NULL && !dependent->top->promotable) {
            strv_add_once(ret, dependent->top->id);
        }
    }
}

void database_init(struct database *ret, const struct guard *guard, uint32_t index, uint32_t node)
{
    const struct snapshot *snapshot = guard->snapshot;
    const struct service *service = &snapshot->services.list[index];
    const struct service_instance *primary = service_primary(service);
    *ret =
        (struct database){.pause = xasprintf(STORE_PAUSE "%s.%s",
                                             wire_text(snapshot->nodes[node].id), service->name)};
    database_list_dependents(&ret->dependents, &snapshot->cib, service);
    ret->wire = (struct wire_database){
        .service = service->name,
        .group = service->group,
        .clone = service->parent,
        .primary = primary != NULL ? primary->host : NULL,
        .pause = ret->pause,
        .promotion = ban_find_promotion(&snapshot->cib, service),
        .dependents = (const char *const *)ret->dependents.list,
        .dependent_count = ret->dependents.count,
        .term = primary != NULL ? copy_find_term(guard, service, primary->host) : 0,
        .monitor_ms = guard->rows[index].monitor_ms,
        .protection = service->protection,
        .is_measured = guard_is_measured(guard, service),
        .needs_handover = cau_service_needs_handover(&guard->rows[index])};
}

void database_clear(struct database *database)
{
    strv_clear(&database->dependents);
    free(database->pause);
}
