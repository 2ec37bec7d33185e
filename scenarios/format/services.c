/* The services of a scenario: which roles are instances of which, and whether their keys fit. */
#include "core/cli/minimum.h"
#include "core/services/agents.h"
#include "core/util/strv.h"
#include "scenarios/format/read.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

bool scenario_role_may_run(const struct scenario_role *role, uint32_t node)
{
    for (uint32_t i = 0; i < role->node_count; i++) {
        if (role->nodes[i] == node) {
            return true;
        }
    }
    return role->node_count == 0;
}

sim_nsec scenario_operation_timeout(sim_nsec given, sim_nsec usual)
{
    const sim_nsec pacemaker_default = INT64_C(20000000000);

    if (given > 0) {
        return given > usual ? given : usual;
    }
    return usual > pacemaker_default / 2 ? (usual > NS_MAX / 2 ? NS_MAX : 2 * usual)
                                         : pacemaker_default;
}

sim_nsec scenario_role_timeout(const struct scenario_role *role)
{
    sim_nsec restart = role->stop + role->start;
    sim_nsec more = role->promotable ? role->demote + role->promote : role->migrate;

    if (role->timeout > 0) {
        return role->timeout;
    }
    return restart > NS_MAX - more ? NS_MAX : restart + more;
}

bool scenario_service_is_named(const struct scenario *scenario, uint32_t service,
                               char *const *names, uint32_t count)
{
    const struct scenario_service *one = &scenario->services[service];
    const struct scenario_role *role = &scenario->roles[one->roles[0]];
    bool named = scn_place_of(names, count, one->name) != CAU_NO_NODE ||
                 (*role->parent != '\0' && scn_place_of(names, count, role->parent) != CAU_NO_NODE);

    for (uint32_t i = 0; i < role->member_count && !named; i++) {
        named = scn_place_of(names, count, role->members[i]) != CAU_NO_NODE;
    }
    return named;
}

struct service_ref {
    const struct scenario *scenario;
    uint32_t index;
};

static bool has_name(const void *service, const char *name)
{
    const struct service_ref *ref = service;
    CAU_OWNED char *copy = xstrdup(name);

    return scenario_service_is_named(ref->scenario, ref->index, &copy, 1);
}

uint32_t scenario_service_minimum(const struct scenario *scenario, uint32_t service,
                                  const struct cau_options *options, bool *ret_given)
{
    const struct scenario_service *one = &scenario->services[service];
    uint32_t minimum = cau_minimum_of(options, one->role_count, has_name,
                                      &(struct service_ref){scenario, service});

    if (ret_given != NULL) {
        *ret_given = minimum > 0;
    }
    for (uint32_t i = 0; i < one->role_count; i++) {
        uint32_t own = scenario->roles[one->roles[i]].min_instances;

        minimum = own > minimum ? own : minimum;
    }
    if (scenario->patroni.synchronous_mode == SYNCHRONOUS_STRICT) {
        /* Patroni makes do with fewer standbys than synchronous_node_count, but not with none. */
        minimum = MAX(minimum, MIN(2, one->role_count));
    }
    return minimum > 0 ? minimum : 1;
}

uint32_t scenario_measured_minimum(const struct scenario *scenario, uint32_t service)
{
    const struct scenario_service *one = &scenario->services[service];
    uint32_t minimum = 1;

    for (uint32_t i = 0; i < one->role_count; i++) {
        uint32_t own = scenario->roles[one->roles[i]].measured_minimum;

        minimum = own > minimum ? own : minimum;
    }
    return minimum;
}

void scenario_raise_measured_minimums(struct scenario *scenario, const struct cau_options *options)
{
    for (uint32_t i = 0; options->min_instance_count > 0 && i < scenario->service_count; i++) {
        const struct scenario_service *one = &scenario->services[i];
        uint32_t minimum = scenario_service_minimum(scenario, i, options, NULL);

        if (one->role_count > 1 && minimum > scenario_measured_minimum(scenario, i)) {
            scenario->roles[one->roles[0]].measured_minimum = minimum;
        }
    }
}

bool scenario_has_service_events(const struct scenario *s)
{
    bool has = s->fail_count_count > 0;

    for (uint32_t i = 0; i < s->update_count && !has; i++) {
        has = s->updates[i].destabilize_count > 0;
    }
    for (uint32_t i = 0; i < s->role_count && !has; i++) {
        has = s->roles[i].copy != 0;
    }
    for (uint32_t i = 0; i < s->fault_count && !has; i++) {
        has = scenario_fault_traits[s->faults[i].kind] & (WITH_SERVICES | WITH_ANY_SERVICES);
    }
    return has;
}

bool scenario_starts_can_fail(const struct scenario *s)
{
    bool can = false;

    for (uint32_t i = 0; i < s->update_count && !can; i++) {
        can = s->updates[i].break_count > 0;
    }
    for (uint32_t i = 0; i < s->role_count && !can; i++) {
        can = s->roles[i].promotable && !s->roles[i].rejoins;
    }
    return can;
}

static uint32_t append(const char **ret, uint32_t count, char *const *names, uint32_t more)
{
    for (uint32_t i = 0; ret != NULL && i < more; i++) {
        ret[count + i] = names[i];
    }
    return count + more;
}

uint32_t scenario_service_names(const struct scenario *scenario, const char **ret)
{
    uint32_t count = append(ret, 0, scenario->other_services, scenario->other_service_count);

    for (uint32_t i = 0; i < scenario->service_count; i++) {
        const struct scenario_role *role = &scenario->roles[scenario->services[i].roles[0]];

        count = append(ret, count, &scenario->services[i].name, 1);
        count = append(ret, count, &role->parent, *role->parent != '\0');
        count = append(ret, count, role->members, role->member_count);
    }
    return count;
}

static void check_timeout(struct scn_reader *reader, const struct scn_at *at, const char *key,
                          sim_nsec timeout, sim_nsec duration)
{
    if (timeout > 0 && timeout < duration) {
        scn_fail_key(reader, at, key,
                     "must be at least the operation's duration, or it would fail every time");
    }
}

void scn_check_role(struct scn_reader *reader, const struct scn_at *at, void *element)
{
    static const char *const replica_keys[] = {
        "promote",          "demote",    "score", "rejoins",  "elects_late", "known_to_elect_late",
        "outranks_primary", "stateless", "lag",   "in_bundle"};
    struct scenario_role *role = element;

    if (!scenario_role_may_run(role, role->node)) {
        scn_fail_key(reader, at, "nodes", "must include \"%s\", where it runs at the start",
                     reader->scenario->nodes[role->node].name);
    }
    for (size_t i = 0; !role->promotable && i < ARRAY_SIZE(replica_keys); i++) {
        if (scn_given(at, replica_keys[i])) {
            scn_fail_key(reader, at, replica_keys[i], "needs \"promotable\": true");
        }
    }
    if (!role->promotable && !role->clone && (role->probed || role->unmeasured)) {
        scn_fail_key(reader, at, role->probed ? "probed" : "unmeasured",
                     "needs \"promotable\": true or \"clone\": true");
    }
    if (!scenario_role_replicates(role) &&
        (scn_given(at, "in_sync") || scn_given(at, "catch_up"))) {
        scn_fail_key(reader, at, scn_given(at, "in_sync") ? "in_sync" : "catch_up",
                     "needs \"promotable\": true, or a clone that is probed or unmeasured");
    }
    if (role->copy_stops_last && *role->state_copy == '\0') {
        scn_fail_key(reader, at, "copy_stops_last", "needs \"state_copy\"");
    }
    if (role->promotable && (role->size > 0 || role->migrate > 0 || role->with_promoted)) {
        scn_fail_key(reader, at, "promotable",
                     "cannot be combined with size, migrate or with_promoted");
    }
    if (role->probed && role->unmeasured) {
        scn_fail_key(reader, at, "unmeasured", "cannot be combined with probed");
    }
    /* A group's durations are sums, and a captured one can include waits for other resources. */
    if (!scn_given(at, "agent") && !scn_given(at, "members")) {
        check_timeout(reader, at, "stop_timeout", role->stop_timeout, role->stop);
        check_timeout(reader, at, "start_timeout", role->start_timeout, role->start);
        check_timeout(reader, at, "promote_timeout", role->promote_timeout, role->promote);
        check_timeout(reader, at, "demote_timeout", role->demote_timeout, role->demote);
    }
    role->clone |= role->promotable;
    role->elects_late |= role->known_to_elect_late;
}

/* malloc'd. Captures without the key "service" call the instances of a clone "pg" and "pg@2". */
static char *service_name(const struct scenario *scenario, const struct scenario_role *role)
{
    const char *mark = strrchr(role->name, '@');

    if (*role->service_name != '\0') {
        return xstrdup(role->service_name);
    }
    if (scenario->captured && mark != NULL && mark > role->name &&
        isdigit((unsigned char)mark[1]) && mark[1 + strspn(mark + 1, "0123456789")] == '\0') {
        return xstrndup(role->name, (size_t)(mark - role->name));
    }
    return xstrdup(role->name);
}

/* Gives each role its service, and each service its name and its number of roles. */
static void name_services(struct scn_reader *reader)
{
    struct scenario *scenario = reader->scenario;
    struct scn_index *index = &reader->index[SCN_REF_SERVICE];

    *index = scn_index_new(scenario->role_count);
    for (uint32_t i = 0; i < scenario->role_count; i++) {
        struct scenario_role *role = &scenario->roles[i];
        char *name = service_name(scenario, role);

        role->service = scn_index_add(index, name, scenario->service_count);
        if (role->service == scenario->service_count) {
            scenario->services[scenario->service_count++].name = name;
        } else {
            free(name);
        }
        scenario->services[role->service].role_count++;
    }
}

/* Refuses values of "service" that differ only in case or spaces, which would split a service. A
 * capture has Pacemaker's own names, in which case matters. */
static void check_spelling(struct scn_reader *reader, const struct scn_at *at)
{
    const struct scenario *scenario = reader->scenario;
    struct scn_index index = scn_index_new(scenario->role_count);
    STRV keys = {0};

    for (uint32_t i = 0; i < scenario->role_count && !scenario->captured && !reader->failed; i++) {
        const char *name = scenario->roles[i].service_name;
        CAU_TEXT(key);

        for (const char *c = name; *c != '\0'; c++) {
            cau_text_printf(&key, *c == ' ' ? "" : "%c", tolower((unsigned char)*c));
        }
        strv_add(&keys, key.data);
        const char *first = scenario->roles[scn_index_add(&index, keys.list[i], i)].service_name;
        if (!streq(name, first)) {
            scn_fail(reader, at,
                     "the services \"%s\" and \"%s\" differ only in case or spaces; use one "
                     "spelling, or two distinct names",
                     first, name);
        }
    }
    scn_index_done(&index);
}

/* Returns a key that belongs to the whole service and in which the instances differ, or NULL. */
static const char *find_differing_key(const struct scenario_role *a, const struct scenario_role *b)
{
    return a->guarded != b->guarded                           ? "guarded"
           : a->promotable != b->promotable                   ? "promotable"
           : a->stateless != b->stateless                     ? "stateless"
           : a->in_bundle != b->in_bundle                     ? "in_bundle"
           : a->migration_threshold != b->migration_threshold ? "migration_threshold"
           : a->failure_timeout != b->failure_timeout         ? "failure_timeout"
           : a->client_recovery != b->client_recovery         ? "client_recovery"
                                                              : NULL;
}

sim_nsec scenario_replica_lag(const struct scenario *scenario, const struct scenario_role *role)
{
    if (scenario->patroni.given) { /* it promotes only a synchronous standby if it has any */
        return scenario->patroni.synchronous_mode == SYNCHRONOUS_OFF ? SCENARIO_USUAL_LAG : 0;
    }
    return role->lag >= 0 ? role->lag : role->probed || role->unmeasured ? SCENARIO_USUAL_LAG : 0;
}

/* `last_on`: by node, 1 + the last service that was seen there. */
static void describe_service(struct scn_reader *reader, const struct scn_at *at, uint32_t index,
                             uint32_t *last_on)
{
    const struct scenario *scenario = reader->scenario;
    struct scenario_service *service = &scenario->services[index];
    const struct scenario_role *first = &scenario->roles[service->roles[0]];
    bool declared = false;

    for (uint32_t i = 0; i < service->role_count; i++) {
        const struct scenario_role *role = &scenario->roles[service->roles[i]];
        const char *key = find_differing_key(first, role);

        if (key != NULL) {
            scn_fail(reader, at,
                     "\"%s\" and \"%s\" are instances of one service, so they must have the same "
                     "value of %s",
                     first->name, role->name, key);
        }
        if (*role->service_name != '\0' && !scenario->captured &&
            last_on[role->node] == index + 1) {
            scn_fail(reader, at, "service \"%s\" has two instances on node \"%s\"", service->name,
                     scenario->nodes[role->node].name);
        }
        last_on[role->node] = index + 1;
        declared |= *role->service_name != '\0' || role->promotable;
        service->promoted_count += role->promoted;
    }
    service->id = cau_service_id(service->name);
    service->promotable = first->promotable;
    service->waits_for_copies = cau_agent_has(first->agent, CAU_AGENT_WAITS_FOR_COPIES);
    const char *agents = scenario->patroni.given ? "Patroni" : first->agent;
    const struct cau_replication_setup setup = {
        .agents = agents,
        .in_bundle = first->in_bundle,
        .withdraws_score = !first->probed && !first->unmeasured && !first->outranks_primary &&
                           !cau_agent_guarantees_sync(agents, false),
        .stateless = first->stateless,
        .several_primaries = service->promoted_count > 1,
        .outranks_primary = first->outranks_primary};
    service->protection = service->promotable ? cau_protection_of(&setup) : 0;
    service->vetoes_promotion = cau_agent_has(first->agent, CAU_AGENT_VETOES_PROMOTION);
    service->scores_one_replica = cau_agent_has(first->agent, CAU_AGENT_SCORES_ONE_REPLICA);
    service->reports_minimum = cau_agent_has(first->agent, CAU_AGENT_REPORTS_MINIMUM);
    service->reports_need =
        !first->promotable && cau_agent_has(first->agent, CAU_AGENT_REPORTS_NEED);
    service->is_dlm = cau_agent_has(first->agent, CAU_AGENT_DLM);
    service->client_recovery =
        first->client_recovery >= 0
            ? first->client_recovery
            : cau_agent_client_recovery(first->agent).seconds * INT64_C(1000000000);
    /* A lone clone stands for instances that the file does not list. */
    service->guarded = first->guarded && (!first->clone || declared || service->role_count > 1);
    if (index > 0) {
        service->guarded_position = service[-1].guarded_position + service[-1].guarded;
    }
}

static bool is_single(const struct scenario *scenario, const struct scenario_role *role)
{
    return !role->clone && scenario->services[role->service].role_count == 1;
}

/* Returns 1 + the role that `server` names as its partner, or 0 after an error. */
static uint32_t find_partner(struct scn_reader *reader, const struct scn_at *at,
                             const struct scenario_role *server, const char *relation,
                             const char *name)
{
    const struct scenario *scenario = reader->scenario;
    uint32_t partner = scn_index_find(&reader->index[SCN_REF_ROLE], name);

    if (partner == CAU_NO_NODE || &scenario->roles[partner] == server) {
        scn_fail(reader, at, "\"%s\" %s \"%s\", which must be the name of another role",
                 server->name, relation, name);
        return 0;
    }
    if (!is_single(scenario, server) || !is_single(scenario, &scenario->roles[partner])) {
        scn_fail(reader, at, "\"%s\" %s \"%s\", so each must be a service with one instance",
                 server->name, relation, name);
        return 0;
    }
    return partner + 1;
}

static void link_copy(struct scn_reader *reader, const struct scn_at *at, uint32_t index)
{
    struct scenario_role *server = &reader->scenario->roles[index];

    if (*server->takes_over != '\0') {
        server->copy = find_partner(reader, at, server, "takes over", server->takes_over);
    }
    if (server->copy != 0) {
        reader->scenario->roles[server->copy - 1].server = index + 1;
    }
    if (*server->state_copy != '\0') {
        server->state_holder =
            find_partner(reader, at, server, "has the state_copy", server->state_copy);
        reader->scenario->has_state_copies = true;
    }
}

void scn_check_roles(struct scn_reader *reader, const struct scn_at *at, void *element)
{
    struct scenario *scenario = reader->scenario;
    CAU_OWNED uint32_t *last_on = xcalloc(scenario->node_count, sizeof *last_on);
    uint32_t used = 0;

    (void)element;
    scenario->services = xcalloc(scenario->role_count, sizeof *scenario->services);
    scenario->service_roles = xcalloc(scenario->role_count, sizeof(uint32_t));
    name_services(reader);
    check_spelling(reader, at);
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        scenario->services[i].roles = &scenario->service_roles[used];
        used += scenario->services[i].role_count;
        scenario->services[i].role_count = 0;
    }
    for (uint32_t i = 0; i < scenario->role_count; i++) {
        struct scenario_service *service = &scenario->services[scenario->roles[i].service];

        service->roles[service->role_count++] = i;
    }
    for (uint32_t i = 0; i < scenario->service_count && !reader->failed; i++) {
        describe_service(reader, at, i, last_on);
    }
    for (uint32_t i = 0; i < scenario->role_count && !reader->failed; i++) {
        link_copy(reader, at, i);
    }
}
