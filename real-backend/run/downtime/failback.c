/* See failback.h. */
#include "real-backend/run/downtime/failback.h"

#include "real-backend/capture/cib.h"
#include "real-backend/capture/describe.h"
#include "real-backend/capture/scheduler/queue.h"
#include "real-backend/coordinator/snapshot_xml.h"
#include "real-backend/run/downtime/move_cause.h"

/* ---- messages ---- */

/* Moves with the same explanation share one message. */
struct move_list {
    const struct snapshot *snapshot;
    struct strv names, explanations; /* parallel lists; names are separated by blanks */
};

static void add_move(struct move_list *moves, const struct service *service, const char *from,
                     const char *to, const char *event)
{
    CAU_OWNED char *cause = move_cause(moves->snapshot, service, from, to);
    CAU_OWNED char *explanation = xasprintf("%s: %s", event, cause);
    for (uint32_t i = 0; i < moves->explanations.count; i++) {
        if (streq(moves->explanations.list[i], explanation)) {
            snapshot_add_word(&moves->names.list[i], service->parent);
            return;
        }
    }
    strv_add(&moves->names, service->parent);
    strv_add(&moves->explanations, explanation);
}

/* Turns the list into messages, and frees it. */
static void flush_moves(struct move_list *moves, struct strv *messages)
{
    for (uint32_t i = 0; i < moves->names.count; i++) {
        STRV names = {0};
        strv_split(&names, moves->names.list[i], " ");
        CAU_OWNED char *list = strv_join(&names, ", ");
        strv_addf(messages, "despite NoFailback, %s %s", list, moves->explanations.list[i]);
    }
    strv_clear(&moves->names);
    strv_clear(&moves->explanations);
}

const char *failback_serving_node(const struct service *service)
{
    if (service == NULL || !service->guarded) {
        return NULL;
    }
    struct service_counts counts = service_count(service);
    if (service->kind != SERVICE_PLAIN) {
        return counts.promoted == 1 ? service_primary(service)->host : NULL;
    }
    return counts.running == 1 && service->instance_count == 1 ? service->instances[0].host : NULL;
}

/* ---- before a run ---- */

/* The CIB in which the drained node is back; malloc'd, or NULL. As in a forecast, agents are
 * assumed to give the best score to the new primary. */
static char *cib_after_return(const struct services *now, const struct node_settle *drain)
{
    CAU_AT_END(services_clear) struct services drained = {0};
    if (drain->rest == NULL || services_parse_what_if(&drained, drain->answer) != 0) {
        return NULL;
    }
    char *cib = capture_cib_without(drain->rest, NULL, 0);
    for (uint32_t i = 0; cib != NULL && i < now->count; i++) {
        const struct service *service = &now->list[i];
        const char *from = failback_serving_node(service);
        const char *to = failback_serving_node(services_find(&drained, service->name));
        if (service->promotable && from != NULL && to != NULL && !streq(from, to)) {
            cau_replace(&cib, capture_cib_promoted(cib, service->primitive, from, to));
        }
    }
    return cib;
}

/* Returns false if the scheduler has not answered. */
static bool predict_node(struct move_list *moves, const char *node, const struct node_settle *drain,
                         const struct node_settle *resume)
{
    CAU_AT_END(services_clear) struct services drained = {0}, resumed = {0};
    if (resume->rest == NULL || services_parse_what_if(&drained, drain->answer) != 0 ||
        services_parse_what_if(&resumed, resume->answer) != 0) {
        return false;
    }
    for (uint32_t i = 0; i < moves->snapshot->services.count; i++) {
        const struct service *service = &moves->snapshot->services.list[i];
        const char *from = failback_serving_node(services_find(&drained, service->name));
        const char *to = failback_serving_node(services_find(&resumed, service->name));
        if (from != NULL && to != NULL && !streq(from, to)) {
            CAU_OWNED char *event = xasprintf("will move to %s when %s returns", to, node);
            add_move(moves, service, from, to, event);
        }
    }
    return true;
}

void failback_predict(struct strv *messages, const struct real_answer *answer,
                      const struct real_cluster *cluster, const struct strv *nodes)
{
    CAU_TEXT(assumptions);
    CAU_TEXT(unknown);
    CAU_OWNED char *cib = capture_cib_of(answer, &assumptions);
    const struct capture_scheduler scheduler = capture_scheduler_for(answer, cluster);
    struct move_list moves = {.snapshot = &answer->snapshot};
    CAU_OWNED struct node_settle *drains = xcalloc(nodes->count, sizeof *drains);
    CAU_OWNED struct node_settle *resumes = xcalloc(nodes->count, sizeof *resumes);
    CAU_OWNED char **copies = xcalloc(nodes->count, sizeof *copies);
    for (uint32_t i = 0; cib != NULL && i < nodes->count; i++) {
        const char *node = nodes->list[i];
        drains[i].cib = copies[i] = capture_cib_without(cib, &node, 1);
    }
    capture_settle(&scheduler, drains, nodes->count);
    for (uint32_t i = 0; i < nodes->count; i++) {
        cau_replace(&copies[i], cib_after_return(&answer->snapshot.services, &drains[i]));
        resumes[i].cib = copies[i];
    }
    capture_settle(&scheduler, resumes, nodes->count);
    for (uint32_t i = 0; i < nodes->count; i++) {
        if (!predict_node(&moves, nodes->list[i], &drains[i], &resumes[i])) {
            cau_text_item(&unknown, ", ", "%s", nodes->list[i]);
        }
        node_settle_done(&drains[i]);
        node_settle_done(&resumes[i]);
        free(copies[i]);
    }
    flush_moves(&moves, messages);
    if (unknown.size > 0) {
        strv_addf(messages,
                  "cannot predict whether services will move back to %s despite NoFailback: "
                  "Pacemaker's scheduler gave no answer",
                  unknown.data);
    }
}

/* ---- during a run ---- */

bool failback_may_stay(const struct snapshot *snapshot, const struct service *service,
                       const char *name)
{
    const struct snapshot_node *node = snapshot_find_node(snapshot, name);
    for (uint32_t i = 0; i < snapshot->services.count; i++) {
        const struct service *member = &snapshot->services.list[i];
        if ((snapshot_has_word(member->failed_on, name) ||
             snapshot_has_word(member->crashed_on, name)) &&
            streq(member->parent, service->parent)) {
            return false;
        }
    }
    return node != NULL && node->facts.member && node->facts.standby == CAU_STANDBY_NO;
}

static const char *last_node(const struct failback_watch *watch, const char *service)
{
    for (uint32_t i = 0; i < watch->services.count; i++) {
        if (streq(watch->services.list[i], service)) {
            return watch->nodes.list[i];
        }
    }
    return NULL;
}

void failback_watch_update(struct failback_watch *watch, struct strv *messages,
                           const struct snapshot *snapshot)
{
    struct move_list moves = {.snapshot = snapshot};
    struct failback_watch next = {0};
    for (uint32_t i = 0; i < snapshot->services.count; i++) {
        const struct service *service = &snapshot->services.list[i];
        if (i > 0 && streq(service->parent, service[-1].parent)) {
            continue; /* a group moves with its first member */
        }
        const char *from = last_node(watch, service->name), *to = failback_serving_node(service);
        if (from != NULL && to != NULL && !streq(from, to) &&
            failback_may_stay(snapshot, service, from)) {
            CAU_OWNED char *event = xasprintf("moved from %s to %s", from, to);
            add_move(&moves, service, from, to, event);
        }
        const char *node = to != NULL ? to : from;
        if (node != NULL && failback_may_stay(snapshot, service, node)) {
            strv_add(&next.services, service->name);
            strv_add(&next.nodes, node);
        }
    }
    flush_moves(&moves, messages);
    failback_watch_clear(watch);
    *watch = next;
}

void failback_watch_clear(struct failback_watch *watch)
{
    strv_clear(&watch->services);
    strv_clear(&watch->nodes);
}
