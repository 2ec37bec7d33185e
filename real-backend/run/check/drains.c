/* See drains.h. */
#include "real-backend/run/check/drains.h"

#include "core/driver/words.h"
#include "core/quorum/quorum.h"
#include "core/reason.h"
#include "real-backend/coordinator/marks/marks.h"
#include "real-backend/run/check/check.h"

/* ---- quorum ---- */

/* A run relies on the QDevice only if it votes on every member. */
static struct cau_votes reliable_votes(const struct snapshot *snapshot)
{
    struct cau_votes votes = snapshot->votes;
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        if (snapshot_lacks_qdevice(snapshot, &snapshot->nodes[i]) && votes.total >= votes.witness) {
            votes.total -= votes.witness;
            votes.witness = 0;
        }
    }
    return votes;
}

/* Counted as the guard does, with everybody else as they are now. For one node that goes it makes
 * no difference by which algorithm a witness votes. */
bool run_can_be_missed(const struct snapshot *snapshot, const struct snapshot_node *node)
{
    const struct cau_votes votes = reliable_votes(snapshot);
    struct cau_quorum_facts facts = {.expected = votes.expected,
                                     .total = votes.total,
                                     .needed = votes.needed,
                                     .members = votes.members,
                                     .configured = votes.expected,
                                     .witness_votes = votes.witness,
                                     .device = votes.witness > 0 ? CAU_QUORUM_DEVICE_FFSPLIT
                                                                 : CAU_QUORUM_DEVICE_NONE,
                                     .quorate = snapshot->observer.quorate,
                                     .two_node = votes.two_node,
                                     .auto_tie_breaker = votes.auto_tie_breaker,
                                     .last_man_standing = votes.last_man_standing,
                                     .allow_downscale = votes.allow_downscale,
                                     .equal_votes = true};
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        const struct cau_node_facts *other = &snapshot->nodes[i].facts;
        if (other->kind == CAU_KIND_MEMBER) {
            facts.nodes++;
            facts.equal_votes = facts.equal_votes && other->votes == 1;
        }
    }
    const struct snapshot_node *tie =
        snapshot->tie_breaker != CAU_NO_NODE ? &snapshot->nodes[snapshot->tie_breaker] : NULL;
    const struct cau_quorum_going going = {.leaves = node->facts.votes,
                                           .tie_breaker =
                                               tie == NULL || tie == node || !tie->facts.member};
    return cau_quorum_survives(&facts, &going);
}

/* Returns the refusal's message, malloc'd. More voters are the remedy only if none is missing. */
static char *explain_quorum(const struct snapshot *snapshot)
{
    CAU_TEXT(missing);
    const struct cau_votes votes = reliable_votes(snapshot);
    uint32_t members = 0;
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        const struct snapshot_node *node = &snapshot->nodes[i];
        members += node->facts.kind == CAU_KIND_MEMBER;
        if (node->facts.kind == CAU_KIND_MEMBER && !node->facts.member) {
            cau_text_item(&missing, ", ", "%s", node->name);
        }
    }
    const char *remedy = "add a voter or a QDevice";
    if (missing.size > 0) {
        remedy = "first bring back ";
    } else if (snapshot->has_qdevice && votes.witness == 0) {
        remedy = "first repair the QDevice, which does not vote on every node";
    } else if (votes.total < votes.expected) {
        remedy = "first bring back the missing votes";
    } else if (members == 2) {
        remedy = "whatever its no-quorum-policy, a pair needs a QDevice, or working fencing and "
                 "`two_node: 1` in corosync.conf";
    }
    return xasprintf("the cluster would lose quorum (it has %u votes and needs %u); %s%s",
                     votes.total, votes.needed, remedy, missing.data);
}

/* ---- verdicts ---- */

static struct guard_verdict judge(const struct run_guard *guard, uint32_t index)
{
    const struct snapshot *snapshot = guard->snapshot;
    const struct snapshot_node *node = &snapshot->nodes[index];
    if (!guard_is_single(snapshot) && !run_can_be_missed(snapshot, node)) {
        return (struct guard_verdict){.message = explain_quorum(snapshot),
                                      .why = CAU_WHY_QUORUM_WOULD_BE_LOST};
    }
    bool guarded = guard->rules.options->policy.pause == CAU_PAUSE_AUTO &&
                   node->facts.standby == CAU_STANDBY_NO;
    return guarded ? run_guard_judge(guard, index) : (struct guard_verdict){0};
}

/* A verdict may change when the transition ends, or when the run returns a node to service. */
static bool is_settled(const struct run_guard *guard)
{
    for (uint32_t i = 0; i < guard->snapshot->node_count; i++) {
        const struct snapshot_node *node = &guard->snapshot->nodes[i];
        if (node->facts.standby == CAU_STANDBY_OURS && node->facts.member &&
            run_takes_part(node, guard->rules.options)) {
            return false;
        }
    }
    return guard->snapshot->idle;
}

/* Could the service run on a marked node once that is repaired? Such a node goes first, and its
 * update clears its failures [SPEC 10.3]. */
static bool awaits_repair(const struct run_guard *guard, const struct snapshot_node *drained,
                          uint32_t service_id)
{
    const struct snapshot *snapshot = guard->snapshot;
    MARKS marks = {0};
    marks_adopt(&marks, snapshot);
    for (const struct mark *mark = marks.list; mark < marks.list + marks.count; mark++) {
        const struct snapshot_node *node = snapshot_find_node(snapshot, mark->node);
        bool has_failed = false, is_banned = false;
        for (uint32_t i = 0; i < snapshot->services.count; i++) {
            const struct service *service = &snapshot->services.list[i];
            has_failed |= mark_has_service(mark, service->name) &&
                          guard_failure(service, mark->node) != CAU_FAILURE_NONE;
            is_banned |= cau_service_id(service->name) == service_id &&
                         snapshot_is_banned(snapshot, service, mark->node);
        }
        bool returns = node != NULL && node != drained && node->facts.member &&
                       node->facts.standby != CAU_STANDBY_OTHER &&
                       run_takes_part(node, guard->rules.options);
        if (returns && has_failed && !is_banned) {
            return true;
        }
    }
    return false;
}

struct drain_outlooks drains_judge(const struct run_guard *guard)
{
    const struct snapshot *snapshot = guard->snapshot;
    struct drain_outlooks outlooks = {0};
    if (!snapshot->observer.quorate || snapshot->maintenance) {
        return outlooks; /* no run begins at all */
    }
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        const struct snapshot_node *node = &snapshot->nodes[i];
        if (node->facts.kind != CAU_KIND_MEMBER || !node->facts.member ||
            !run_takes_part(node, guard->rules.options)) {
            continue;
        }
        struct guard_verdict verdict = judge(guard, i);
        bool may_change = cau_reason_has(verdict.why, CAU_REASON_DRAIN_REFUSED) &&
                          (!is_settled(guard) || awaits_repair(guard, node, verdict.service));
        if (verdict.why != CAU_WHY_NONE) {
            *ARRAY_APPEND(outlooks.list, outlooks.count) = (struct drain_outlook){
                xstrdup(node->name), verdict, cau_refusal_is_final(verdict.why) && !may_change};
        }
    }
    return outlooks;
}

void drains_clear(struct drain_outlooks *outlooks)
{
    for (uint32_t i = 0; i < outlooks->count; i++) {
        free(outlooks->list[i].node);
        free(outlooks->list[i].verdict.message);
    }
    free(outlooks->list);
    *outlooks = (struct drain_outlooks){0};
}

const struct drain_outlook *drains_find(const struct drain_outlooks *outlooks, const char *node)
{
    for (uint32_t i = 0; i < outlooks->count; i++) {
        if (strcmp(outlooks->list[i].node, node) == 0) {
            return &outlooks->list[i];
        }
    }
    return NULL;
}

const char *drain_consequence(const struct drain_outlook *outlook)
{
    return outlook->final ? "cannot be drained" : "will wait before its drain";
}

/* ---- the rules ---- */

/* Appends the settings besides bans, which the guard names, that can leave a service no place. */
static void append_limits(const struct check *check, uint32_t service_id, struct cau_text *text)
{
    const struct cib_resource *resource = NULL;
    EACH_SERVICE(service)
    {
        if (cau_service_id(service->name) == service_id) {
            resource = cib_find_resource(
                check->cib, *service->primitive != '\0' ? service->primitive : service->name);
        }
    }
    if (resource == NULL) {
        return;
    }
    const char *strategy = cib_option(check->cib, "placement-strategy");
    if (resource->utilization != NULL && !streq(strategy, "default")) {
        cau_text_item(text, ", ", "its utilization under placement-strategy=%s", strategy);
    }
    if (!cib_is_true(cib_option(check->cib, "symmetric-cluster"))) {
        cau_text_item(text, ", ", "symmetric-cluster=false");
    }
    STRV named = {0};
    CIB_EACH(constraint, check->cib->constraints)
    {
        if (constraint->relation == CIB_COLOCATION && constraint->score <= -CIB_INFINITY &&
            cib_is_within(resource, constraint->resource) &&
            !strv_contains(&named, constraint->id)) {
            strv_add(&named, constraint->id);
            cau_text_item(text, ", ", "the colocation %s", constraint->id);
        }
    }
}

static const char *name_service(const struct check *check, uint32_t service_id)
{
    EACH_SERVICE(service)
    {
        if (cau_service_id(service->name) == service_id) {
            return service->name;
        }
    }
    return NULL;
}

static void report(struct check *check, bool final)
{
    for (uint32_t i = 0; i < check->drains.count; i++) {
        const struct drain_outlook *outlook = &check->drains.list[i];
        uint8_t why = outlook->verdict.why;
        /* The rules `unmanaged`, `unprotected` and `role-owners` have better remedies for these. */
        bool covered = why == CAU_WHY_ROLE_FIXED || why == CAU_WHY_UNPROTECTED ||
                       outlook->verdict.service == cau_service_id(ROLE_ID);
        if (outlook->final == final && !covered) {
            CAU_TEXT(limits);
            if (why == CAU_WHY_SERVICE_WOULD_STOP) {
                append_limits(check, outlook->verdict.service, &limits);
            }
            check_find(check, outlook->node,
                       why == CAU_WHY_QUORUM_WOULD_BE_LOST &&
                               check->snapshot->kind == KIND_PACEMAKER
                           ? "corosync-quorumtool -s"
                           : "",
                       "%s: %s%s%s", drain_consequence(outlook), outlook->verdict.message,
                       limits.size > 0 ? "; its placement is limited by " : "", limits.data);
            struct check_finding *finding = &check->findings[check->finding_count - 1];
            finding->why = why;
            finding->service = name_service(check, outlook->verdict.service);
            finding->cause_at = strlen(drain_consequence(outlook)) + strlen(": ");
        }
    }
}

void check_qdevice(struct check *check)
{
    EACH_NODE(i)
    {
        if (snapshot_lacks_qdevice(check->snapshot, &check->snapshot->nodes[i])) {
            check_find(check, check->snapshot->nodes[i].name, "",
                       "the QDevice does not vote; check that corosync-qdevice runs and reaches "
                       "its server");
        }
    }
}

void check_drains(struct check *check)
{
    report(check, true);
    for (uint32_t i = 0; i < check->snapshot->node_count; i++) {
        bool asked = check->cluster != NULL ? check_heard(check, i)
                                            : !check->offline.for_later && check_covers(check, i) &&
                                                  check->snapshot->nodes[i].facts.member;
        /* The scheduler may find no valid transition around an unmanaged or blocked resource. */
        bool is_fixed = check->snapshot->nodes[i].facts.role_fixed != 0;
        if (asked && check->told[i].drained.count == 0 && check->told[i].stuck == NULL &&
            !is_fixed) {
            check_find(check, check->snapshot->nodes[i].name, "crm_simulate --live-check",
                       "the scheduler did not report where its services would move");
        }
    }
}

void check_drain_waits(struct check *check)
{
    report(check, false);
}
