/* Each service is a primitive of its name, inside a clone if its roles are clones. The instances
 * of a clone get their roles' parameters by a rule for each node. Other ids begin with a prefix
 * that no service may have. */
#include "real-backend/testbed/image/services.h"

#include "real-backend/testbed/image/made.h"
#include "real-backend/testbed/testbed.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define AGENT           "/usr/lib/ocf/resource.d/testbed/service"
#define OWN             "testbed-"
#define CLONE           OWN "clone-" /* and the service's name */
#define MILLISECOND     INT64_C(1000000)
#define DEFAULT_MONITOR (10000 * MILLISECOND)
#define TIMEOUT_MARGIN  (20000 * MILLISECOND) /* beyond an operation's duration */

static bool has_service_keys(const struct scenario_role *role)
{
    return *role->service_name != '\0' || role->node_count > 0 || !role->managed ||
           role->promotable || role->migrate > 0 || role->monitor != DEFAULT_MONITOR ||
           role->stop_timeout > 0 || role->start_timeout > 0 || role->on_fail.given;
}

bool tb_plays_services(const struct scenario *s)
{
    bool plays = s->expect.max_downtime_count > 0 || s->expect.instance_count > 0 ||
                 s->expect.never_drained_count > 0;
    for (uint32_t i = 0; i < s->role_count; i++) {
        plays |= has_service_keys(&s->roles[i]);
    }
    for (uint32_t i = 0; i < s->update_count; i++) {
        plays |= s->updates[i].break_count > 0;
    }
    for (uint32_t i = 0; i < s->fault_count; i++) {
        plays |= (scenario_fault_traits[s->faults[i].kind] & WITH_TIMEOUT) != 0;
    }
    return plays;
}

static const struct scenario_role *instance(const struct scenario *s, uint32_t service, uint32_t i)
{
    return &s->roles[s->services[service].roles[i]];
}

/* The service whose primary begins on the node, or CAU_NO_NODE. */
static uint32_t promoted_on(const struct scenario *s, uint32_t node)
{
    for (uint32_t i = 0; i < s->role_count; i++) {
        if (s->roles[i].promoted && s->roles[i].node == node) {
            return s->roles[i].service;
        }
    }
    return CAU_NO_NODE;
}

/* ---- what cannot be played ---------------------------------------------------------------- */

/* The key of a role that no testbed can play, or NULL. */
static const char *unplayable_key(const struct scenario_role *role)
{
    return *role->parent != '\0'       ? "parent"
           : role->member_count > 0    ? "members"
           : !role->guarded            ? "guarded"
           : role->timeout > 0         ? "timeout"
           : role->probed              ? "probed"
           : role->unmeasured          ? "unmeasured"
           : role->outranks_primary    ? "outranks_primary"
           : role->min_instances > 1   ? "min_instances"
           : role->known_to_elect_late ? "known_to_elect_late"
                                       : NULL;
}

/* What is wrong with a role that the agent is to play, beginning with the key; or NULL. */
static const char *instance_problem(const struct scenario *s, const struct scenario_role *role)
{
    const struct scenario_service *service = &s->services[role->service];
    const struct scenario_role *first = instance(s, role->service, 0);
    if (strncmp(service->name, OWN, strlen(OWN)) == 0) {
        return "service: must not begin with \"" OWN "\"";
    }
    if (role->promoted && !role->promotable) {
        return "promoted: needs \"promotable\": true";
    }
    if (role->promotable && service->promoted_count == 0) {
        return "promoted: must be true for a replica of each service";
    }
    if (!service->guarded) {
        return "clone: needs \"service\"";
    }
    if (service->role_count > 1 && !role->clone) {
        return "clone: must be true for a service with several instances";
    }
    if (role->clone && (role->with_promoted || role->migrate > 0 || role->size > 0)) {
        return "clone: cannot be used with size, migrate or with_promoted";
    }
    if (role->managed != first->managed || role->monitor != first->monitor) {
        return "service: its instances must agree in managed and monitor";
    }
    if (role->monitor < 100 * MILLISECOND) {
        return "monitor: must be at least 100ms";
    }
    if (role->with_promoted && promoted_on(s, role->node) == CAU_NO_NODE) {
        return "with_promoted: needs a promoted role on its node";
    }
    return NULL;
}

static bool has_managed_role(const struct scenario *s, uint32_t node)
{
    bool found = false;
    for (uint32_t i = 0; i < s->role_count; i++) {
        found |= s->roles[i].node == node && s->roles[i].managed;
    }
    return found;
}

char *tb_check_services(const struct scenario *s)
{
    const bool plays = tb_plays_services(s);
    if (s->other_service_count > 0) {
        return xasprintf("other_services: must be left out on a testbed");
    }
    if (plays && s->placement_given) {
        return xasprintf("placement: must be left out on a testbed with services, where "
                         "Pacemaker places them");
    }
    for (uint32_t i = 0; i < s->role_count; i++) {
        const char *key = unplayable_key(&s->roles[i]);
        const char *problem = plays ? instance_problem(s, &s->roles[i]) : NULL;
        if (key != NULL) {
            return xasprintf("roles[%u].%s: must be left out on a testbed", i, key);
        }
        if (problem != NULL) {
            return xasprintf("roles[%u].%s on a testbed with services", i, problem);
        }
    }
    for (uint32_t i = 0; i < s->expect.never_drained_count; i++) {
        uint32_t node = s->expect.never_drained[i];
        if (!has_managed_role(s, node)) {
            return xasprintf("expect.never_drained: %s needs a managed role on a testbed, whose "
                             "agent reports the drain",
                             s->nodes[node].name);
        }
    }
    return NULL;
}

/* ---- resources ---------------------------------------------------------------------------- */

static void append_pair(struct cau_text *text, const char *set, const char *name, const char *value)
{
    cau_text_printf(text, "<nvpair id=\"%s-%s\" name=\"%s\" value=\"%s\"/>", set, name, name,
                    value);
}

static void append_number(struct cau_text *text, const char *set, const char *name, int64_t number)
{
    char value[24];
    snprintf(value, sizeof value, "%" PRId64, number);
    append_pair(text, set, name, value);
}

static void append_seconds(struct cau_text *text, const char *set, const char *name, sim_nsec span)
{
    CAU_TEXT(value);
    tb_add_seconds(&value, span);
    append_pair(text, set, name, value.data);
}

static void append_parameters(struct cau_text *text, const struct scenario *s, uint32_t index)
{
    const struct scenario_role *role = &s->roles[index];
    char set[32];
    snprintf(set, sizeof set, OWN "role%u", index);
    cau_text_printf(text, "   <instance_attributes id=\"%s\">", set);
    if (role->clone) {
        cau_text_printf(text,
                        "<rule id=\"%s-rule\" score=\"0\"><expression id=\"%s-node\" "
                        "attribute=\"#uname\" operation=\"eq\" value=\"%s\"/></rule>",
                        set, set, s->nodes[role->node].name);
    }
    append_seconds(text, set, "start", role->start);
    append_seconds(text, set, "stop", role->stop);
    append_seconds(text, set, "migrate", role->migrate);
    if (role->promotable) {
        append_seconds(text, set, "promote", role->promote);
        append_seconds(text, set, "demote", role->demote);
        append_number(text, set, "score", role->score);
        append_pair(text, set, "elects_late", role->elects_late ? "true" : "false");
        append_pair(text, set, "rejoins", role->rejoins ? "true" : "false");
        if (role->catch_up.a == SIM_NEVER) {
            append_pair(text, set, "catch_up", "never");
        } else {
            append_number(text, set, "catch_up", role->catch_up.a / MILLISECOND);
        }
    }
    cau_text_say(text, "</instance_attributes>\n");
}

/* One timeout for all operations of a service. */
static sim_nsec operation_timeout(const struct scenario *s, uint32_t service)
{
    sim_nsec longest = 0;
    for (uint32_t i = 0; i < s->services[service].role_count; i++) {
        sim_nsec move = scenario_role_timeout(instance(s, service, i));
        longest = move > longest ? move : longest;
    }
    return longest + TIMEOUT_MARGIN;
}

static void append_operations(struct cau_text *text, const struct scenario *s, uint32_t service,
                              const char *promoted)
{
    const struct scenario_role *role = instance(s, service, 0);
    const bool migrates = role->migrate > 0 || role->size > 0;
    const struct {
        const char *name, *role;
        int64_t interval_ms;
        sim_nsec timeout; /* 0: the usual one */
        uint8_t on_fail;
        bool wanted;
    } operations[] = {
        {"start", NULL, 0, role->start_timeout, role->on_fail.start, true},
        {"stop", NULL, 0, role->stop_timeout, role->on_fail.stop, true},
        {.name = "promote", .timeout = role->promote_timeout, .wanted = role->promotable},
        {.name = "demote", .timeout = role->demote_timeout, .wanted = role->promotable},
        {.name = "migrate_to", .wanted = migrates},
        {.name = "migrate_from", .wanted = migrates},
        {"monitor", NULL, role->monitor / MILLISECOND, 0, role->on_fail.monitor, true},
        /* Pacemaker tells two monitors apart by their intervals. */
        {"monitor", promoted, role->monitor / MILLISECOND - 1, 0, role->on_fail.monitor,
         role->promotable},
    };
    cau_text_say(text, "   <operations>");
    for (size_t i = 0; i < ARRAY_SIZE(operations); i++) {
        if (!operations[i].wanted) {
            continue;
        }
        cau_text_printf(
            text,
            "<op id=\"" OWN "service%u-op%zu\" name=\"%s\" interval=\"%" PRId64
            "ms\" timeout=\"%" PRId64 "ms\"",
            service, i, operations[i].name, operations[i].interval_ms,
            (operations[i].timeout > 0 ? operations[i].timeout : operation_timeout(s, service)) /
                MILLISECOND);
        if (operations[i].on_fail != RECOVERY_RESTART) {
            cau_text_printf(text, " on-fail=\"%s\"",
                            operations[i].on_fail == RECOVERY_BLOCK ? "block" : "fence");
        }
        if (operations[i].role != NULL) {
            cau_text_printf(text, " role=\"%s\"", operations[i].role);
        }
        cau_text_say(text, "/>");
    }
    cau_text_say(text, "</operations>\n");
}

static void append_meta(struct cau_text *text, const struct scenario *s, uint32_t index)
{
    const struct scenario_service *service = &s->services[index];
    const struct scenario_role *role = instance(s, index, 0);
    char set[32];
    snprintf(set, sizeof set, OWN "meta%u", index);
    cau_text_printf(text, "   <meta_attributes id=\"%s\">", set);
    if (!role->managed) {
        append_pair(text, set, "is-managed", "false");
    }
    if (role->migrate > 0 || role->size > 0) {
        append_pair(text, set, "allow-migrate", "true");
    }
    if (role->clone) {
        append_number(text, set, "clone-max", service->role_count);
    }
    if (role->promotable) {
        append_pair(text, set, "promotable", "true");
        append_number(text, set, "promoted-max", service->promoted_count);
    }
    cau_text_say(text, "</meta_attributes>\n");
}

void tb_append_service_resources(struct cau_text *text, const struct scenario *s,
                                 const char *promoted)
{
    for (uint32_t i = 0; i < s->service_count; i++) {
        const struct scenario_service *service = &s->services[i];
        const bool clone = instance(s, i, 0)->clone;
        if (clone) {
            cau_text_printf(text, "  <clone id=\"" CLONE "%s\">\n", service->name);
            append_meta(text, s, i);
        }
        cau_text_printf(text,
                        "  <primitive id=\"%s\" class=\"ocf\" provider=\"testbed\" "
                        "type=\"service\">\n",
                        service->name);
        if (!clone) {
            append_meta(text, s, i);
        }
        for (uint32_t k = 0; k < service->role_count; k++) {
            append_parameters(text, s, service->roles[k]);
        }
        append_operations(text, s, i, promoted);
        cau_text_say(text, clone ? "  </primitive></clone>\n" : "  </primitive>\n");
    }
}

/* ---- where they run ----------------------------------------------------------------------- */

static bool may_run(const struct scenario *s, uint32_t service, uint32_t node)
{
    bool may = false;
    for (uint32_t i = 0; i < s->services[service].role_count; i++) {
        const struct scenario_role *role = instance(s, service, i);
        may |= role->node == node ||
               (!role->clone && role->movable && scenario_role_may_run(role, node));
    }
    return may;
}

static void append_ban(struct cau_text *text, const struct scenario *s, uint32_t service,
                       uint32_t node)
{
    cau_text_printf(text,
                    "  <rsc_location id=\"" OWN "service%u-node%u\" rsc=\"%s%s\" node=\"%s\" "
                    "score=\"-INFINITY\"/>\n",
                    service, node, instance(s, service, 0)->clone ? CLONE : "",
                    s->services[service].name, s->nodes[node].name);
}

static void append_follower(struct cau_text *text, const struct scenario *s, uint32_t service,
                            const char *promoted)
{
    const char *name = s->services[service].name;
    const char *leader = s->services[promoted_on(s, instance(s, service, 0)->node)].name;
    cau_text_printf(text,
                    "  <rsc_colocation id=\"" OWN "service%u-with\" rsc=\"%s\" with-rsc=\"" CLONE
                    "%s\" with-rsc-role=\"%s\" score=\"INFINITY\"/>\n",
                    service, name, leader, promoted);
    cau_text_printf(text,
                    "  <rsc_order id=\"" OWN "service%u-after\" first=\"" CLONE
                    "%s\" first-action=\"promote\" then=\"%s\" then-action=\"start\"/>\n",
                    service, leader, name);
}

void tb_append_service_constraints(struct cau_text *text, const struct scenario *s,
                                   const char *promoted)
{
    for (uint32_t i = 0; i < s->service_count; i++) {
        for (uint32_t node = 0; node < s->node_count; node++) {
            if (!may_run(s, i, node)) {
                append_ban(text, s, i, node);
            }
        }
        if (instance(s, i, 0)->with_promoted) {
            append_follower(text, s, i, promoted);
        }
    }
}

void tb_append_service_seeds(struct cau_text *text, const struct scenario *s, uint32_t node)
{
    for (uint32_t i = 0; i < s->role_count && s->nodes[node].online; i++) {
        const struct scenario_role *role = &s->roles[i];
        const sim_nsec behind = role->in_sync ? 0 : role->catch_up.a;
        if (role->node != node) {
            continue;
        }
        cau_text_printf(text, "    OCF_RESOURCE_INSTANCE=%s " AGENT " seed %s ",
                        s->services[role->service].name, role->promoted ? "promoted" : "started");
        if (behind == SIM_NEVER) {
            cau_text_say(text, "never\n");
        } else {
            cau_text_printf(text, "%" PRId64 "\n", behind / MILLISECOND);
        }
    }
}
