/* Describes a marked node to the rules of core/services/evidence.h. See marks.h. */
#include "core/services/evidence.h"

#include "core/driver/words.h"
#include "real-backend/coordinator/capabilities.h"
#include "real-backend/coordinator/marks/marks.h"
#include "real-backend/coordinator/snapshot_xml.h"

/* From this feature set on, crm_resource has --promoted. */
#define PROMOTED_SINCE 3011000u

static bool needs_promotion(const struct mark *mark, const char *service)
{
    return (mark_row(mark)->cause.promotion && streq(service, mark->service)) ||
           strv_contains(&mark->also_unpromoted, service);
}

static void add_service(const struct guard *guard, const struct mark *mark, uint32_t index,
                        cau_msec now, struct cau_node_facts *facts)
{
    const struct service *service = &guard->snapshot->services.list[index];
    const struct service_instance *own = service_instance_on(service, mark->node);
    uint8_t instance = own != NULL ? guard_describe_instance(guard, service, own) : 0;
    struct cau_failures failures = guard_failures(service, mark->node);
    const struct cau_service_evidence seen = {
        .own = instance,
        .failure = (uint8_t)cau_evidence_failure(&guard->rows[index], instance, &failures, now),
        .promotion_failed = needs_promotion(mark, service->name),
        .had_no_score = strv_contains(&mark->unscored, service->name),
        .also_failed = strv_contains(&mark->also_failed, service->name)};
    cau_evidence_add_service(facts, &guard->rows[index], &seen);
}

void marks_fill_facts(const struct guard *guard, const struct snapshot_node *node,
                      enum cau_fact runs_newest, cau_msec now, struct cau_node_facts *facts)
{
    const struct services *services = &guard->snapshot->services;
    const struct mark *mark = marks_find(guard->rules->marks, node->name);
    if (mark == NULL) {
        return;
    }
    cau_mark_fill_facts(mark->store, mark->index, facts);
    cau_evidence_begin(facts);
    for (uint32_t i = 0; i < services->count; i++) {
        if (!services->list[i].orphan) {
            add_service(guard, mark, i, now, facts);
        }
    }
    CAU_AT_END(losses_clear) struct losses losses = {0};
    capabilities_compare(&losses, guard, (uint32_t)(node - guard->snapshot->nodes));
    for (uint32_t i = 0; i < losses.count; i++) {
        /* A capture measures nothing, and a missing measurement is no failure. */
        if (losses.list[i].now != CAU_FACT_UNKNOWN || guard->rules->measurements != NULL) {
            cau_evidence_add_capability(facts, losses.list[i].capability, losses.list[i].now);
        }
    }
    cau_evidence_add_kernel(facts, runs_newest);
}

/* Returns the promotable service that this one is, or has to run with; or NULL. */
static const struct service *find_leader(const struct services *services,
                                         const struct service *service)
{
    CAU_OWNED uint8_t *followers = xcalloc(services->count, sizeof *followers);
    for (uint32_t i = 0; i < services->count; i++) {
        if (services->list[i].promotable) {
            guard_mark_with_dependents(services, i, followers, GUARD_BANNED);
        }
        if (followers[service - services->list] != 0) {
            return &services->list[i];
        }
    }
    return NULL;
}

/* Returns the arguments that move the service to the marked node, or NULL. Sets `*ret_promotes` if
 * Pacemaker may promote a replica for that move, which it does however far that is behind. */
static char *find_move(const struct mark *mark, const struct snapshot *snapshot, const char *name,
                       bool *ret_promotes)
{
    const struct snapshot_node *node = snapshot_find_node(snapshot, mark->node);
    const struct service *service = node != NULL ? services_find(&snapshot->services, name) : NULL;
    if (service == NULL || guard_failure(service, mark->node) != CAU_FAILURE_NONE) {
        return NULL;
    }
    const struct service_instance *own = service_instance_on(service, mark->node);
    bool promotion = needs_promotion(mark, name);
    bool movable = promotion ? own != NULL && own->role == SERVICE_UNPROMOTED
                             : own == NULL && service->kind == SERVICE_PLAIN;
    const struct service *leader = find_leader(&snapshot->services, service);
    const struct service_instance *copy =
        leader != NULL ? service_instance_on(leader, mark->node) : NULL;
    if (!movable || (leader != NULL && copy == NULL)) {
        return NULL;
    }
    *ret_promotes |= copy != NULL && copy->role == SERVICE_UNPROMOTED;
    CAU_TEXT(arguments);
    cau_text_say(&arguments, "--resource ");
    cau_text_word(&arguments, service->parent);
    cau_text_say(&arguments, " --node ");
    cau_text_word(&arguments, mark->node);
    if (promotion) {
        cau_text_say(&arguments,
                     node->facts.feature_set >= PROMOTED_SINCE ? " --promoted" : " --master");
    }
    return cau_text_take(&arguments);
}

void mark_find_moves(struct mark *mark, const struct snapshot *snapshot)
{
    STRV names = {0};
    uint8_t why = mark_row(mark)->cause.why;
    if (why == CAU_WHY_SERVICE_FAILED || why == CAU_WHY_UNCHECKED || cau_mark_names_culprit(why)) {
        strv_add(&names, mark->service);
    }
    strv_add_all(&names, &mark->also_failed);
    strv_clear(&mark->moves);
    mark->moves_primary = false;
    for (uint32_t i = 0; i < names.count; i++) {
        CAU_OWNED char *move = find_move(mark, snapshot, names.list[i], &mark->moves_primary);
        if (move != NULL) {
            strv_add_once(&mark->moves, move);
        }
    }
}

/* Would the loss of some capability count as evidence about this mark? */
static bool needs_baseline(const struct mark *mark)
{
    struct cau_node_facts facts = {.mark = mark_row(mark)->cause.why};
    cau_evidence_begin(&facts);
    for (int capability = 0; capability < CAU_CAPABILITIES; capability++) {
        cau_evidence_add_capability(&facts, (enum cau_capability)capability, CAU_FACT_BAD);
    }
    return facts.evidence != CAU_EVIDENCE_GOOD;
}

void mark_record_unscored(struct mark *mark, const struct guard *guard)
{
    const struct snapshot *snapshot = guard->snapshot;
    const struct snapshot_node *node = snapshot_find_node(snapshot, mark->node);
    const struct guard_noted *noted =
        node != NULL ? guard->notes[node - snapshot->nodes].services : NULL;
    for (uint32_t i = 0; node != NULL && i < snapshot->services.count; i++) {
        const struct service *service = &snapshot->services.list[i];
        const struct service_instance *own = service_instance_on(service, mark->node);
        uint8_t present = own != NULL ? guard_describe_instance(guard, service, own) : 0;
        if (cau_note_lacks_score(&guard->rows[i], noted != NULL ? &noted[i].note : NULL, present)) {
            strv_add_once(&mark->unscored, service->name);
        }
    }
}

struct cau_cause marks_read_cause(struct marks *marks, const struct guard *guard, const char *node,
                                  const struct cau_mark_change *change)
{
    for (uint32_t i = 0; i < guard->snapshot->services.count; i++) {
        const struct service *service = &guard->snapshot->services.list[i];
        if (guard->rows[i].id == change->service) {
            strv_add_once(&marks->services, service->name);
            return (struct cau_cause){
                .promotion = snapshot_has_word(service->promotion_failed_on, node),
                .by_monitor = change->why == CAU_WHY_SERVICE_FAILED &&
                              guard_failure(service, node) == CAU_FAILURE_MONITOR};
        }
    }
    return (struct cau_cause){0};
}

void mark_record_failures(struct mark *mark, const struct guard *guard)
{
    const struct snapshot *snapshot = guard->snapshot;
    const struct snapshot_node *node = snapshot_find_node(snapshot, mark->node);
    const struct cau_cause *cause = &mark_row(mark)->cause;
    for (uint32_t i = 0; node != NULL && i < snapshot->services.count; i++) {
        const struct service *service = &snapshot->services.list[i];
        if (guard_newly_failed(guard, node, i) &&
            cau_mark_lists_failure(cause->why, cause->service, &guard->rows[i])) {
            strv_add_once(&mark->also_failed, service->name);
            if (snapshot_has_word(service->promotion_failed_on, mark->node)) {
                strv_add_once(&mark->also_unpromoted, service->name);
            }
        }
    }
    /* The baseline ends the drain's note, which may be that of an abandoned run. */
    if (node != NULL && *mark->baseline == '\0' && needs_baseline(mark)) {
        const char *noted = strchr(node->note, READING_SIGN);
        CAU_TEXT(measured); /* a node that was updated without a drain has no note */
        readings_print(daemons_baseline(guard, (uint32_t)(node - snapshot->nodes)), &measured);
        cau_replace(&mark->baseline, noted != NULL ? xstrdup(noted) : cau_text_take(&measured));
    }
}
