/* Records a node's baseline, and compares later readings with it. See capabilities.h.
 *
 * Most resources are stopped on most nodes, so a baseline lists only the others. */
#include "real-backend/coordinator/capabilities.h"

#include "core/driver/words.h"

#define NAMES_MAX 10u

void measurements_clear(struct measurements *measurements)
{
    readings_clear(&measurements->baseline);
    readings_clear(&measurements->now);
    services_clear(&measurements->hosted_before);
    services_clear(&measurements->hosted_now);
    cau_replace(&measurements->hosting_changes, NULL);
    cau_replace(&measurements->failed_units, NULL);
    cau_replace(&measurements->old_failed_units, NULL);
    cau_replace(&measurements->failed_unchanged, NULL);
    cau_replace(&measurements->named_units, NULL);
}

void losses_clear(struct losses *losses)
{
    for (uint32_t i = 0; i < losses->count; i++) {
        free(losses->list[i].message);
    }
    free(losses->list);
    *losses = (struct losses){0};
}

const struct measurements *capabilities_measurements(const struct guard *guard, uint32_t node)
{
    static const struct measurements none;
    const struct guard_rules *rules = guard->rules;
    const struct measurements *found = NULL;
    if (rules->measurements != NULL) {
        found = rules->measurements(rules->ctx, guard->snapshot->nodes[node].name);
    }
    return found != NULL ? found : &none;
}

/* ---- agents ---- */

char capabilities_kind(const struct service *service)
{
    if (starts_with(service->agent, "stonith:")) {
        return MEASURE_FENCE;
    }
    /* A clone may run on several nodes, and the agent "remote" is built into Pacemaker. */
    bool single = service->kind == SERVICE_PLAIN && !streq(service->agent, "ocf:pacemaker:remote");
    return service->guarded && single ? MEASURE_RESOURCE : 0;
}

/* Does Pacemaker run it on the node, or is it about to? */
static bool is_hosted(const struct snapshot *snapshot, const struct service *service,
                      const char *node)
{
    return service_instance_on(service, node) != NULL ||
           service_instance_on(services_find(&snapshot->planned, service->name), node) != NULL;
}

/* Does the result of its agent on this node matter now? */
static bool is_relevant(const struct guard *guard, uint32_t node, const struct service *service)
{
    const struct snapshot *snapshot = guard->snapshot;
    const char *name = snapshot->nodes[node].name;
    char kind = capabilities_kind(service);
    if (kind == MEASURE_FENCE) {
        return !service->orphan && !service->disabled &&
               !snapshot_is_banned(snapshot, service, name);
    }
    return kind == MEASURE_RESOURCE && service->managed && !is_hosted(snapshot, service, name);
}

/* Judges the agent's latest result against the baseline. */
static enum cau_fact judge_agent(const struct guard *guard, uint32_t node,
                                 const struct service *service)
{
    char kind = capabilities_kind(service);
    const char *before = readings_state(&guard->notes[node].baseline, kind, service->name);
    bool was_hosted = kind == MEASURE_RESOURCE && streq(before, MEASURE_HOSTED);
    bool was_good = kind == MEASURE_FENCE ? streq(before, MEASURE_OK) : before == NULL;
    if (!(was_good || was_hosted) || !is_relevant(guard, node, service)) {
        return CAU_FACT_GOOD;
    }
    const char *now =
        readings_state(&capabilities_measurements(guard, node)->now, kind, service->name);
    if (now == NULL) {
        return CAU_FACT_UNKNOWN;
    }
    /* If it ran here, its probe was not tried before, and may always have failed. */
    bool bad = (streq(now, MEASURE_FAILED) && !was_hosted && !service->disabled) ||
               (streq(now, MEASURE_OK) && kind == MEASURE_RESOURCE);
    return bad ? CAU_FACT_BAD : CAU_FACT_GOOD;
}

bool capabilities_need_call(const struct guard *guard, uint32_t node, const struct service *service)
{
    if (guard->notes[node].baseline.count == 0) {
        return daemons_baseline(guard, node)->count == 0 && is_relevant(guard, node, service);
    }
    return judge_agent(guard, node, service) != CAU_FACT_GOOD;
}

void capabilities_list_unverified(struct strv *ret, const struct guard *guard, uint32_t node)
{
    const struct readings *results = &capabilities_measurements(guard, node)->now;
    for (uint32_t i = 0; i < guard->snapshot->services.count; i++) {
        const struct service *service = &guard->snapshot->services.list[i];
        const char *now = readings_state(results, capabilities_kind(service), service->name);
        if ((streq(now, MEASURE_FAILED) || streq(now, MEASURE_SKIPPED)) && !service->disabled &&
            is_relevant(guard, node, service) &&
            judge_agent(guard, node, service) == CAU_FACT_GOOD) {
            strv_add(ret, service->name);
        }
    }
}

bool capabilities_fence_failed(const struct guard *guard, uint32_t node,
                               const struct service *service)
{
    const char *before = readings_state(&guard->notes[node].baseline, MEASURE_FENCE, service->name);
    return (streq(before, MEASURE_OK) || streq(before, MEASURE_HOSTED)) &&
           is_relevant(guard, node, service) &&
           guard_failure(service, guard->snapshot->nodes[node].name) == CAU_FAILURE_START;
}

/* ---- the baseline ---- */

void capabilities_parse_result(struct readings *results, const char *key, const char *text)
{
    const char *space = strchr(text, ' ');
    if (key[0] != '\0' && key[1] == ':' && space != NULL) {
        CAU_OWNED char *state = xstrndup(text, (size_t)(space - text));
        readings_set(results, key[0], key + 2, state)->detail = xstrdup(space + 1);
    }
}

char *capabilities_describe_risk(const struct strv *unmeasured, const char *when)
{
    CAU_TEXT(list);
    for (uint32_t i = 0; i < unmeasured->count && i < NAMES_MAX; i++) {
        cau_text_item(&list, ", ", "%s", unmeasured->list[i]);
    }
    return xasprintf("the check of %s%s failed or was not possible %s the update, so a new fault "
                     "there may go unnoticed",
                     list.data, unmeasured->count > NAMES_MAX ? " and others" : "", when);
}

static const char *choose_baseline_state(const struct snapshot *snapshot,
                                         const struct service *service, const char *node,
                                         const char *result)
{
    if (capabilities_kind(service) == MEASURE_FENCE) {
        if (guard_failure(service, node) == CAU_FAILURE_START) {
            return MEASURE_FAILED;
        }
        if (streq(result, MEASURE_OK)) {
            return result;
        }
    }
    if (is_hosted(snapshot, service, node)) {
        return MEASURE_HOSTED;
    }
    return result != NULL ? result : MEASURE_SKIPPED;
}

void capabilities_record(struct readings *ret, const struct guard *guard, uint32_t node,
                         const struct readings *results, struct strv *ret_unmeasured)
{
    const struct snapshot *snapshot = guard->snapshot;
    readings_set(ret, MEASURE_QDEVICE, "",
                 snapshot->nodes[node].qdevice_votes ? MEASURE_OK : MEASURE_STOPPED);
    hosting_record(ret, guard, node);
    for (uint32_t i = 0; i < snapshot->nodes[node].found.count; i++) {
        readings_set(ret, MEASURE_FOUND, snapshot->nodes[node].found.list[i].name, NULL);
    }
    for (uint32_t i = 0; i < results->count; i++) {
        const struct reading *result = &results->list[i];
        if ((result->kind == MEASURE_SBD || result->kind == MEASURE_UNIT) &&
            *result->name != '\0') {
            readings_set(ret, result->kind, result->name, result->state);
        }
    }
    links_record(ret, results);
    daemons_record(ret, guard, node, results);
    if (readings_find(results, MEASURE_UNIT, "") == NULL ||
        readings_find(results, MEASURE_DAEMON, "") == NULL) {
        strv_add(ret_unmeasured, "its systemd units");
    }
    for (uint32_t i = 0; i < snapshot->services.count; i++) {
        const struct service *service = &snapshot->services.list[i];
        char kind = capabilities_kind(service);
        const char *result = readings_state(results, kind, service->name);
        const char *state =
            choose_baseline_state(snapshot, service, snapshot->nodes[node].name, result);
        if (kind != 0 && !streq(state, MEASURE_STOPPED)) {
            readings_set(ret, kind, service->name, state);
        }
        const char *good = kind == MEASURE_FENCE ? MEASURE_OK : MEASURE_STOPPED;
        if (is_relevant(guard, node, service) && !streq(result, good) &&
            !snapshot_is_banned(snapshot, service, snapshot->nodes[node].name)) {
            strv_add(ret_unmeasured, service->name);
        }
    }
}

/* ---- the comparison ---- */

void losses_add(struct losses *losses, enum cau_capability capability, enum cau_fact now,
                uint32_t service, char *message)
{
    *ARRAY_APPEND(losses->list, losses->count) = (struct loss){message, service, capability, now};
}

static void compare_agent(struct losses *ret, const struct guard *guard, uint32_t node,
                          const struct service *service)
{
    enum cau_fact fact = judge_agent(guard, node, service);
    if (fact == CAU_FACT_GOOD) {
        return;
    }
    const char *name = service->name;
    char kind = capabilities_kind(service);
    uint32_t id = cau_service_id(name);
    const struct reading *now =
        readings_find(&capabilities_measurements(guard, node)->now, kind, name);
    if (now == NULL) {
        losses_add(ret, kind == MEASURE_FENCE ? CAU_CAN_FENCE : CAU_CAN_RUN_ALONE, fact, id,
                   xasprintf("has no answer from the agent of %s", name));
    } else if (kind == MEASURE_FENCE) {
        losses_add(ret, CAU_CAN_FENCE, fact, id,
                   xasprintf("cannot use the fence device %s (%s)", name, wire_text(now->detail)));
    } else if (streq(now->state, MEASURE_OK)) {
        losses_add(ret, CAU_CAN_RUN_ALONE, fact, id,
                   xasprintf("runs a copy of %s that Pacemaker did not start", name));
    } else {
        losses_add(ret, CAU_CAN_HOST, fact, id,
                   xasprintf("fails the probe of %s (%s)", name, wire_text(now->detail)));
    }
}

/* Compares a unit, or an SBD disk. */
static void compare_stack(struct losses *ret, const struct reading *before,
                          const struct readings *now)
{
    if (readings_find(now, before->kind, before->name) != NULL) {
        return;
    }
    bool unit = before->kind == MEASURE_UNIT;
    enum cau_capability capability = unit ? CAU_CAN_RUN_UNITS : CAU_CAN_READ_SBD;
    if (readings_find(now, before->kind, "") == NULL) {
        losses_add(ret, capability, CAU_FACT_UNKNOWN, 0,
                   xasprintf("has not reported on %s", before->name));
    } else if (unit) {
        losses_add(ret, capability, CAU_FACT_BAD, 0,
                   xasprintf("no longer runs the unit %s", before->name));
    } else {
        losses_add(ret, capability, CAU_FACT_BAD, 0,
                   xasprintf("cannot read the SBD disk %s", before->name));
    }
}

void capabilities_compare_results(struct losses *ret, const struct guard *guard, uint32_t node)
{
    const struct readings *baseline = &guard->notes[node].baseline;
    const struct services *services = &guard->snapshot->services;
    for (uint32_t i = 0; baseline->count > 0 && i < services->count; i++) {
        compare_agent(ret, guard, node, &services->list[i]);
    }
    for (uint32_t i = 0; i < baseline->count; i++) {
        if (baseline->list[i].kind == MEASURE_UNIT || baseline->list[i].kind == MEASURE_SBD) {
            compare_stack(ret, &baseline->list[i], &capabilities_measurements(guard, node)->now);
        }
    }
    links_compare(ret, guard, node);
    daemons_compare(ret, guard, node);
}

/* Finds the copies that started at boot. Pacemaker has stopped them, but by default it restarted
 * the live service too, and that would happen again with each node. */
static void compare_found(struct losses *ret, const struct guard *guard, uint32_t node)
{
    const struct readings *found = &guard->snapshot->nodes[node].found;
    for (uint32_t i = 0; i < found->count; i++) {
        const char *name = found->list[i].name;
        const struct service *service = services_find(&guard->snapshot->services, name);
        if (service != NULL && capabilities_kind(service) == MEASURE_RESOURCE &&
            streq(found->list[i].state, MEASURE_STOPPED) &&
            readings_find(&guard->notes[node].baseline, MEASURE_FOUND, name) == NULL) {
            losses_add(
                ret, CAU_CAN_RUN_ALONE, CAU_FACT_BAD, cau_service_id(name),
                xasprintf("started %s by itself, and Pacemaker had to stop that copy (disable its "
                          "start at boot, then run `crm_resource --refresh -r %s -N %s`)",
                          name, name, guard->snapshot->nodes[node].name));
        }
    }
}

void capabilities_compare(struct losses *ret, const struct guard *guard, uint32_t node)
{
    const struct readings *baseline = &guard->notes[node].baseline;
    if (guard_holds(guard, node)) {
        return;
    }
    if (baseline->count == 0) {
        daemons_compare(ret, guard, node);
        return;
    }
    if (streq(readings_state(baseline, MEASURE_QDEVICE, ""), MEASURE_OK) &&
        guard->snapshot->has_qdevice && !guard->snapshot->nodes[node].qdevice_votes) {
        losses_add(ret, CAU_CAN_USE_QDEVICE, CAU_FACT_BAD, 0,
                   xstrdup("gets no vote from its QDevice"));
    }
    capabilities_compare_results(ret, guard, node);
    compare_found(ret, guard, node);
    hosting_compare(ret, guard, node);
}
