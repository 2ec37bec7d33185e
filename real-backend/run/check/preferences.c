/* The rule `preferences`: location constraints that outweigh a hold [SPEC 9.12].
 *
 * Scores add up, and colocations pass them on in ways that differ between versions of Pacemaker. So
 * its scheduler is asked what happens when a node returns with its replicas behind. If a primary
 * moves there, the question is repeated with fewer constraints, to find those that cause it. */
#include "real-backend/capture/describe.h"
#include "real-backend/capture/returned.h"
#include "real-backend/capture/scheduler/queue.h"
#include "real-backend/run/check/check.h"
#include "real-backend/run/downtime/failback.h"

#include <stdlib.h>

/* The return of one node from a drain. */
struct node_return {
    struct check *check;
    const struct capture_scheduler *scheduler;
    const char *node;
    struct node_settle drain;
    struct services drained;
    bool unanswered; /* the scheduler has failed to answer a question */
};

static void node_return_clear(struct node_return *back)
{
    node_settle_done(&back->drain);
    services_clear(&back->drained);
}

/* ---- candidates ---- */

static bool has_data_and_primary(const struct service *service)
{
    return service->guarded && !service->stateless && service_count(service).promoted == 1;
}

/* Returns the outermost resource. A clone without a primary runs everywhere, and gives NULL. */
static const char *movable_id(const struct cib *cib, const char *id)
{
    const struct cib_resource *resource = cib_find_resource(cib, id);
    bool moves = resource != NULL && (resource->top->kind <= CIB_GROUP || resource->promotable);
    return moves ? resource->top->id : NULL;
}

/* Lists the service's clone, and all that colocations tie to it or keep away from it. */
static void list_related(struct strv *ret, const struct cib *cib, const struct service *service)
{
    strv_add(ret, service->parent);
    for (uint32_t known = 0; known < ret->count;) {
        known = ret->count;
        CIB_EACH(at, cib->constraints)
        {
            const char *a = at->relation == CIB_COLOCATION ? movable_id(cib, at->resource) : NULL;
            const char *b = a != NULL ? movable_id(cib, at->other) : NULL;
            if (b != NULL && (strv_contains(ret, a) || strv_contains(ret, b))) {
                strv_add_once(ret, a);
                strv_add_once(ret, b);
            }
        }
    }
}

/* Lists the ids of the location constraints that can influence where the primary runs. */
static void list_candidates(struct strv *ret, const struct cib *cib, const struct service *service)
{
    STRV related = {0};
    list_related(&related, cib, service);
    CIB_EACH(at, cib->constraints)
    {
        const char *id = at->relation == CIB_LOCATION ? movable_id(cib, at->resource) : NULL;
        if (id != NULL && strv_contains(&related, id) && !starts_with(at->id, "caucus-")) {
            strv_add_once(ret, at->id);
        }
    }
}

/* A replica that could be promoted now, and is not, is not preferred enough even without a hold.
 * One that does not run may start after the update. */
static bool may_be_preferred(const struct service *service, const struct snapshot_node *node)
{
    const struct service_instance *instance = service_instance_on(service, node->name);
    return instance == NULL || instance->role != SERVICE_UNPROMOTED || instance->score < 0;
}

/* ---- questions to the scheduler ---- */

/* Asks what runs where after the return, without the scores of the `ignored` constraints. */
static void predict_return(struct services *ret, struct node_return *back,
                           const struct strv *ignored)
{
    CAU_OWNED char *cib = capture_cib_returned(back->drain.rest, &back->check->snapshot->services,
                                               &back->drained, back->node, ignored);
    CAU_AT_END(node_settle_done) struct node_settle settle = {.cib = cib};
    capture_settle(back->scheduler, &settle, 1);
    back->unanswered |= settle.rest == NULL || services_parse_what_if(ret, settle.answer) != 0;
}

static bool moves_back(const struct node_return *back, const struct services *returned,
                       const struct service *service)
{
    return failback_serving_node(services_find(&back->drained, service->name)) != NULL &&
           streq(failback_serving_node(services_find(returned, service->name)), back->node);
}

static bool moves_back_without(struct node_return *back, const struct service *service,
                               const struct strv *ignored)
{
    CAU_AT_END(services_clear) struct services returned = {0};
    predict_return(&returned, back, ignored);
    return moves_back(back, &returned, service);
}

/* ---- findings ---- */

/* Returns the first of the constraints that an element of the CIB yields. */
static const struct cib_constraint *find_constraint(const struct cib *cib, const char *id)
{
    const struct cib_constraint *at = cib->constraints;
    while (!streq(at->id, id)) {
        at = at->next;
    }
    return at;
}

/* Orders constraints by strength. Among equals, those of a manual move are the best to remove. */
static int compare_strength(const void *a, const void *b, void *cib)
{
    const char *const ids[] = {*(char *const *)a, *(char *const *)b};
    int32_t weights[2];
    for (size_t i = 0; i < ARRAY_SIZE(ids); i++) {
        weights[i] = 2 * abs(find_constraint(cib, ids[i])->score) + starts_with(ids[i], "cli-");
    }
    return weights[0] != weights[1] ? weights[0] - weights[1] : strcmp(ids[0], ids[1]);
}

static void report_cause(const struct node_return *back, const struct service *service,
                         const char *id)
{
    const struct cib_constraint *location = find_constraint(back->check->cib, id);
    bool manual = starts_with(id, "cli-") && location->node != NULL;
    CAU_OWNED char *xpath = xasprintf("//rsc_location[@id=\"%s\"]", id);
    CAU_OWNED char *remedy =
        manual ? check_clear_command(location) : check_command("cibadmin --query --xpath", xpath);
    check_find(back->check, back->node, remedy,
               "the constraint %s would move the primary of %s here as soon as this node returns, "
               "even if its replica is behind; %s",
               id, service->name,
               manual ? "remove it" : "remove it, or bring its score closer to 0");
}

/* Ignores all candidates, and then restores them, the weakest first. One that makes the primary
 * move stays ignored, and is reported. */
static void find_causes(struct node_return *back, const struct service *service)
{
    STRV candidates = {0}, causes = {0};
    list_candidates(&candidates, back->check->cib, service);
    if (moves_back_without(back, service, &candidates)) {
        return;
    }
    qsort_r(candidates.list, candidates.count, sizeof *candidates.list, compare_strength,
            &back->check->answer->snapshot.cib);
    for (uint32_t i = 0; i < candidates.count; i++) {
        STRV ignored = {0};
        strv_add_all(&ignored, &causes);
        for (uint32_t k = i + 1; k < candidates.count; k++) {
            strv_add(&ignored, candidates.list[k]);
        }
        if (ignored.count == 0 || moves_back_without(back, service, &ignored)) {
            strv_add(&causes, candidates.list[i]);
            report_cause(back, service, candidates.list[i]);
        }
    }
}

/* ---- the rule ---- */

static bool is_at_stake(const struct check *check, const struct service *service, uint32_t node)
{
    STRV candidates = {0};
    const struct snapshot_node *at = &check->snapshot->nodes[node];
    if (has_data_and_primary(service) && may_be_preferred(service, at)) {
        list_candidates(&candidates, check->cib, service);
    }
    return candidates.count > 0;
}

/* Will a run drain the node, and could a constraint then draw a primary back to it? */
static bool needs_prediction(const struct check *check, uint32_t node)
{
    const struct snapshot_node *at = &check->snapshot->nodes[node];
    const struct drain_outlook *outlook = drains_find(&check->drains, at->name);
    if (!check_covers(check, node) || !at->facts.member || at->facts.standby == CAU_STANDBY_OTHER ||
        (outlook != NULL && outlook->final)) {
        return false;
    }
    EACH_SERVICE(service)
    {
        if (is_at_stake(check, service, node)) {
            return true;
        }
    }
    return false;
}

/* Returns false if the scheduler has not answered. */
static bool judge_node(struct check *check, uint32_t node)
{
    CAU_TEXT(assumptions);
    const struct capture_scheduler scheduler = capture_scheduler_for(check->answer, check->cluster);
    CAU_AT_END(node_return_clear)
    struct node_return back = {
        .check = check, .scheduler = &scheduler, .node = check->snapshot->nodes[node].name};
    CAU_OWNED char *now = capture_cib_of(check->answer, &assumptions);
    CAU_OWNED char *cib =
        now != NULL ? capture_cib_drained(now, &check->snapshot->services, back.node) : NULL;
    back.drain.cib = cib;
    capture_settle(&scheduler, &back.drain, 1);
    if (back.drain.rest == NULL || services_parse_what_if(&back.drained, back.drain.answer) != 0) {
        return false;
    }
    CAU_AT_END(services_clear) struct services returned = {0};
    predict_return(&returned, &back, &(struct strv){0});
    EACH_SERVICE(service)
    {
        if (moves_back(&back, &returned, service) && is_at_stake(check, service, node)) {
            find_causes(&back, service);
        }
    }
    return !back.unanswered;
}

void check_preferences(struct check *check)
{
    const struct cau_policy *policy = &check->request->options.policy;
    if (policy->pause == CAU_PAUSE_NO_DRAIN || policy->recover_limit_ms == 0) {
        return; /* nothing is held */
    }
    EACH_NODE(i)
    {
        if (needs_prediction(check, i) && !judge_node(check, i)) {
            run_say(check->request,
                    "warning: cannot predict whether a constraint would move a primary back to %s "
                    "while its replica is behind: Pacemaker's scheduler gave no answer",
                    check->snapshot->nodes[i].name);
        }
    }
}
