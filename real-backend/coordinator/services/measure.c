/* Decides when a node is measured, and collects the results. See backend.h and capabilities.h.
 *
 * The baseline is taken before the first drain or installation. Any later change discards the
 * results, including those still on their way. The node is measured again during the scan that
 * follows its update, or else before its standby ends, so that no probe meets a start by Pacemaker.
 * That is repeated for as long as something is missing. */
#include "real-backend/coordinator/backend.h"

#include "real-backend/coordinator/capabilities.h"

#define DELAY_MS      40000  /* of an operation; the core considers it lost after a minute */
#define REPEAT_MS     120000 /* the timeout of a measurement that delays no operation */
#define REPLY_MS      5000   /* for the helper to report that timeout */
#define BASELINE_MS   60000  /* how long an unused baseline stays valid */
#define RETRY_MIN_MS  500
#define RETRY_MAX_MS  10000
#define ATTRIBUTES_MS 35000 /* Pacemaker's health agents delay an attribute by 30 s */

static struct measurements *measurements_of(const struct link *link)
{
    return real_view_measurements(link->backend->view, link->node);
}

/* Returns the CIB behind the present snapshot, or "". */
static const char *current_cib(const struct real_backend *backend)
{
    return wire_text(backend->links[real_view_speaker(backend->view)].cib);
}

/* ---- requests ---- */

static bool is_due(const struct link *link, const struct measure_request *request)
{
    return link->backend->last >= request->due_at;
}

/* Ends a request, and sets the pause before the next. A later reply to it is ignored. */
static void end_request(struct link *link, struct measure_request *request)
{
    request->n = 0;
    request->pause_ms =
        cau_msec_min(cau_msec_max(2 * request->pause_ms, RETRY_MIN_MS), RETRY_MAX_MS);
    request->due_at = backend_now(link->backend) + request->pause_ms;
    link->backend->dirty = true;
}

static void request_results(struct link *link, const struct guard *guard, uint32_t node,
                            cau_msec limit_ms)
{
    struct measure_request *results = &link->measure.results;
    CAU_AT_END(agent_calls_clear) struct agent_calls calls;
    agent_calls_init(&calls, guard, node, &measurements_of(link)->now);
    struct wire_request request = {.verb = WIRE_MEASURE,
                                   .node = guard->snapshot->nodes[node].name,
                                   .agents = calls.list,
                                   .agent_count = calls.count,
                                   .limit_s = (uint32_t)cau_msec_max(limit_ms / 1000, 1)};
    bool is_whole = guard->snapshot->cib.configured || !real_kinds[guard->snapshot->kind].has_cib;
    results->n = is_whole ? link_send(link, &request) : 0;
    results->due_at = backend_now(link->backend) + limit_ms + REPLY_MS;
    if (results->n == 0) {
        end_request(link, results);
    }
}

/* Asks the node's own scheduler, once for each state of its attributes, and again while it lacks
 * something: the configuration may have changed. */
static void request_hosting(struct link *link, const struct guard *guard, uint32_t node)
{
    struct measure *measure = &link->measure;
    CAU_OWNED char *changes = hosting_changes(guard, node);
    CAU_AT_END(losses_clear) struct losses losses = {0};
    hosting_compare(&losses, guard, node);
    bool is_new = measure->hosting.n == 0 && !streq(changes, measure->changes);
    if (changes == NULL || losses.count == 0 || !(is_new || is_due(link, &measure->hosting))) {
        return;
    }
    const struct snapshot *snapshot = guard->snapshot;
    const char *cib = current_cib(link->backend);
    CAU_AT_END(readings_clear) struct readings attributes = {0};
    hosting_attributes(&attributes, guard, node);
    CAU_OWNED char *before = hosting_make_cib(cib, &snapshot->services, &snapshot->nodes[node],
                                              &guard->notes[node].baseline);
    CAU_OWNED char *now =
        hosting_make_cib(cib, &snapshot->services, &snapshot->nodes[node], &attributes);
    const struct wire_pair inputs[] = {{"before", before}, {"now", now}};
    struct wire_request request = {
        .verb = WIRE_SCHEDULE, .arguments = inputs, .argument_count = ARRAY_SIZE(inputs)};
    measure->hosting.n = link_send(link, &request);
    measure->hosting.due_at = CAU_NEVER;
    cau_replace(&measure->changes, xstrdup(changes));
}

/* ---- replies ---- */

static void store_result(struct link *link, const struct wire_said *reply)
{
    capabilities_parse_result(&measurements_of(link)->now, wire_text(reply->name),
                              wire_text(reply->text));
}

/* Stores the scheduler's two answers together, when the second arrives. */
static void store_hosting(struct link *link, const struct wire_said *reply)
{
    struct measurements *measured = measurements_of(link);
    struct measure *measure = &link->measure;
    if (streq(reply->name, "before")) {
        cau_replace(&measure->first_answer, xstrdup(wire_text(reply->text)));
        return;
    }
    services_clear(&measured->hosted_before);
    services_clear(&measured->hosted_now);
    bool valid = services_parse_what_if(&measured->hosted_before, measure->first_answer) == 0 &&
                 services_parse_what_if(&measured->hosted_now, reply->text) == 0;
    cau_replace(&measured->hosting_changes, valid ? xstrdup(measure->changes) : NULL);
    cau_replace(&measure->first_answer, NULL);
}

bool measure_on_reply(struct link *link, const struct wire_said *reply)
{
    struct measure *measure = &link->measure;
    bool hosting = reply->n == measure->hosting.n;
    if (reply->n == 0 || (!hosting && reply->n != measure->results.n)) {
        return false;
    }
    if (reply->kind == WIRE_NOTE) {
        (hosting ? store_hosting : store_result)(link, reply);
    } else if (reply->kind == WIRE_END) {
        end_request(link, hosting ? &measure->hosting : &measure->results);
        if (reply->code != CAU_RC_OK) {
            backend_say(link->backend, link->node,
                        xasprintf("could not be checked: %s", wire_text(reply->text)));
        } else if (!hosting) {
            measure->answered_at = link->backend->last;
        }
    }
    return true;
}

void measure_discard(struct link *link)
{
    struct measure *measure = &link->measure;
    readings_clear(&measurements_of(link)->now);
    measurements_of(link)->attributes_overdue = false;
    measure->results = measure->hosting = (struct measure_request){0};
    measure->answered_at = measure->attributes_at = 0;
}

/* ---- operations ---- */

static void report_unmeasured(const struct link *link, const struct strv *names, const char *when)
{
    CAU_OWNED char *message = capabilities_describe_risk(names, when);
    backend_warn(link->backend, link->node, message);
}

/* Returns true once there is a baseline. */
static bool obtain_baseline(struct link *link, const struct guard *guard, uint32_t node,
                            cau_msec limit_ms)
{
    struct measure *measure = &link->measure;
    struct measurements *measured = measurements_of(link);
    cau_msec oldest = link->backend->last - BASELINE_MS;
    if (guard->notes[node].baseline.count > 0 ||
        (measured->baseline.count > 0 && (measured->updated || measure->baseline_at > oldest))) {
        return true;
    }
    if (measure->answered_at == 0 || measure->answered_at <= oldest) {
        if (is_due(link, &measure->results)) {
            readings_clear(&measured->now);
            request_results(link, guard, node, limit_ms);
        }
        return false;
    }
    STRV unmeasured = {0};
    readings_clear(&measured->baseline);
    capabilities_record(&measured->baseline, guard, node, &measured->now, &unmeasured);
    measure->baseline_at = measure->answered_at;
    if (unmeasured.count > 0) {
        report_unmeasured(link, &unmeasured, "before");
    }
    return true;
}

static bool is_measurable(const struct link *link)
{
    const struct real_view *view = link->backend->view;
    return real_view_reachable(view, link->node) && !real_view_busy(view, link->node);
}

/* Requests the results that are missing. Returns whether there are any. */
static bool repeat_results(struct link *link, const struct guard *guard, uint32_t node,
                           cau_msec limit_ms)
{
    CAU_AT_END(losses_clear) struct losses losses = {0};
    capabilities_compare_results(&losses, guard, node);
    if (losses.count > 0 && is_due(link, &link->measure.results)) {
        request_results(link, guard, node, limit_ms);
    }
    return losses.count > 0;
}

/* A service that is down must not wait for a measurement. */
static bool is_needed_now(const struct guard *guard, const struct snapshot_node *node)
{
    struct cau_node_facts facts = {0};
    guard_facts(guard, node, NULL, &facts);
    return facts.service_down != 0 || guard_wants_what_if(guard, node);
}

bool measure_delays(struct real_backend *backend, const struct op *op)
{
    uint8_t kind = op->action.kind;
    bool changes = kind == CAU_ACT_SUSPEND || kind == CAU_ACT_INSTALL;
    if (!real_kinds[backend->options.cluster->kind].is_cluster ||
        backend->options.plan->policy.recover_limit_ms == 0 ||
        !(changes || kind == CAU_ACT_SCAN || kind == CAU_ACT_RESUME)) {
        return false;
    }
    struct link *link = &backend->links[op->action.node];
    const struct snapshot_node *node = real_view_node(backend->view, link->node);
    if (node == NULL || !node->facts.member ||
        node->facts.standby != (changes ? CAU_STANDBY_NO : CAU_STANDBY_OURS)) {
        return false;
    }
    CAU_AT_END(guard_clear) struct guard guard;
    guard_init(&guard, real_view_rules(backend->view), real_view_snapshot(backend->view));
    uint32_t index = (uint32_t)(node - guard.snapshot->nodes);
    cau_msec limit_ms = cau_msec_min(DELAY_MS, (op->action.deadline - op->submitted) / 2);
    if (changes) {
        return (link_up(link) || kind == CAU_ACT_SUSPEND) &&
               !obtain_baseline(link, &guard, index, limit_ms);
    }
    if (!is_measurable(link) || link->measure.answered_at != 0 ||
        real_view_starting_since(backend->view, link->node) != CAU_NEVER ||
        (kind == CAU_ACT_SCAN && !measurements_of(link)->updated) || is_needed_now(&guard, node)) {
        return false;
    }
    return repeat_results(link, &guard, index, limit_ms) && kind == CAU_ACT_RESUME &&
           backend->last < op->submitted + limit_ms;
}

void measure_on_operation(struct real_backend *backend, const struct op *op)
{
    uint8_t kind = op->action.kind;
    if (kind == CAU_ACT_SUSPEND || kind == CAU_ACT_INSTALL || kind == CAU_ACT_RESTART) {
        struct link *link = &backend->links[op->action.node];
        struct measurements *measured = measurements_of(link);
        if (kind != CAU_ACT_SUSPEND && !measured->updated) {
            measured->updated = true;
            measured->failed_unchanged = xstrdup(wire_text(measured->failed_units));
        }
        measure_discard(link);
    }
}

/* ---- in the background ---- */

void measure_move(struct link *link, const struct guard *guard, const struct snapshot_node *node)
{
    uint32_t index = (uint32_t)(node - guard->snapshot->nodes);
    struct measure *measure = &link->measure;
    if (guard_holds(guard, index) || !node->facts.member || !is_measurable(link)) {
        return;
    }
    if (guard->notes[index].baseline.count == 0) { /* only its daemons can be compared */
        repeat_results(link, guard, index, REPEAT_MS);
        return;
    }
    if (measure->attributes_at == 0 && guard->snapshot->idle) {
        measure->attributes_at = link->backend->last + ATTRIBUTES_MS;
    }
    repeat_results(link, guard, index, REPEAT_MS);
    request_hosting(link, guard, index);
    if (measure->results.n == 0 && !measure->unverified_reported) {
        STRV unverified = {0};
        capabilities_list_unverified(&unverified, guard, index);
        if (unverified.count > 0) {
            report_unmeasured(link, &unverified, "after");
            measure->unverified_reported = true;
        }
    }
}

cau_msec measure_limit(const struct real_backend *backend)
{
    cau_msec limit = CAU_NEVER;
    for (uint32_t i = 0; i < backend->link_count; i++) {
        const struct measure *measure = &backend->links[i].measure;
        const cau_msec times[] = {measure->results.due_at, measure->hosting.due_at,
                                  measure->attributes_at};
        for (size_t k = 0; k < ARRAY_SIZE(times); k++) {
            if (times[k] > backend->measure_tick) {
                limit = cau_msec_min(limit, times[k]);
            }
        }
    }
    return limit;
}

void measure_tick(struct real_backend *backend, cau_msec now)
{
    backend->dirty |= now >= measure_limit(backend);
    backend->measure_tick = now;
    for (uint32_t i = 0; i < backend->link_count; i++) {
        const struct link *link = &backend->links[i];
        measurements_of(link)->attributes_overdue =
            link->measure.attributes_at != 0 && now >= link->measure.attributes_at;
    }
}
