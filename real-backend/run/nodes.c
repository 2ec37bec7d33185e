/* See nodes.h. */
#include "real-backend/run/nodes.h"

#include "core/driver/report/json_tree.h"
#include "real-backend/capture/scenario.h"
#include "real-backend/coordinator/ask_each.h"
#include "real-backend/coordinator/capabilities.h"
#include "real-backend/coordinator/snapshot_xml.h"
#include "real-backend/run/command.h"

bool run_pairs_have(const struct run_pairs *pairs, const char *name, const char *value)
{
    for (uint32_t i = 0; i < pairs->count; i++) {
        if (strcmp(pairs->list[i].name, name) == 0 && strcmp(pairs->list[i].value, value) == 0) {
            return true;
        }
    }
    return false;
}

void run_pairs_add(struct run_pairs *pairs, const char *name, const char *value)
{
    if (!run_pairs_have(pairs, name, value)) {
        *ARRAY_APPEND(pairs->list, pairs->count) =
            (struct wire_pair){xstrdup(name), xstrdup(value)};
    }
}

void run_pairs_done(struct run_pairs *pairs)
{
    for (uint32_t i = 0; i < pairs->count; i++) {
        free((char *)pairs->list[i].name);
        free((char *)pairs->list[i].value);
    }
    free(pairs->list);
}

void run_nodes_parse_drain(struct run_told *told, const struct snapshot *snapshot, const char *node,
                           const char *simulate_xml)
{
    services_clear(&told->drained);
    if (services_parse_what_if(&told->drained, simulate_xml) != 0) {
        services_clear(&told->drained);
    }
    cau_replace(&told->stuck, snapshot_homeless(snapshot, node, simulate_xml));
}

/* One node while it is asked. */
struct asking {
    const struct real_cluster *cluster;
    struct snapshot *snapshot;
    struct snapshot_node *node;
    struct run_told *told;
    struct wire_request requests[5];
    const struct real_asked *asked;
    cau_msec since;
};

static bool must_succeed(const struct wire_request *request)
{
    return request->verb == WIRE_CHECK || request->packages.list_installed;
}

/* A member whose configuration cannot be read is still this cluster's. */
static void record_other_patroni(const struct asking *asking, const char *name)
{
    if (real_cluster_is_foreign(asking->cluster, name) &&
        (asking->node->copy == NULL || !streq(name, WIRE_UNKNOWN_CLUSTER))) {
        char *copy = xstrdup(name);
        cau_pool_add(&asking->snapshot->pool, copy);
        asking->node->other_patroni = copy;
    }
}

static void take(void *ctx, const struct wire_said *said)
{
    struct asking *asking = ctx;
    if (said->kind == WIRE_LOOKED) {
        struct cau_node_facts *facts = &asking->node->facts;
        const struct wire_node *self = &said->look.node;
        record_other_patroni(asking, self->patroni_cluster);
        facts->restart_needed = self->restart_needed;
        facts->old_kernel = self->old_kernel;
        facts->kernel_failed = self->kernel_failed;
        cau_replace(&asking->told->old_kernel, wire_describe_old_kernel(self));
        facts->busy = wire_text(self->busy)[0] != '\0';
        facts->storage_ok = facts->storage_ok && wire_text(self->storage)[0] == '\0';
        cau_replace(&asking->told->replication, xstrdup(wire_text(self->replication)));
        cau_replace(&asking->told->packages, xstrdup(wire_usual_plugin(self)));
        cau_replace(&asking->told->storage, xstrdup(wire_text(self->storage)));
        cau_replace(&asking->told->sbd, xstrdup(wire_text(self->sbd)));
        cau_replace(&asking->told->not_at_boot, xstrdup(wire_text(self->not_at_boot)));
        asking->told->ahead = real_clock_ahead(&said->look, asking->since, run_now());
    } else if (said->kind == WIRE_NOTE && strcmp(wire_text(said->name), "simulate") == 0) {
        run_nodes_parse_drain(asking->told, asking->snapshot, asking->node->name,
                              wire_text(said->text));
    } else if (said->kind == WIRE_NOTE) {
        run_pairs_add(&asking->told->notes, wire_text(said->name), wire_text(said->text));
    } else if (said->kind == WIRE_END && said->code != CAU_RC_OK &&
               must_succeed(&asking->requests[said->n - asking->asked->first])) {
        cau_replace(&asking->told->failure, xstrdup(wire_text(said->text)));
    }
}

static void ignore_reply(void *ctx, const struct wire_said *reply)
{
    (void)ctx;
    (void)reply;
}

/* The notes of the `extra` requests, two at most, are collected. With `ping_absent`, the nodes
 * that are no members are only asked whether they are up. */
static struct run_told *ask_nodes(const struct real_cluster *cluster, struct snapshot *snapshot,
                                  const struct cau_options *drains,
                                  const struct wire_request *extra, uint32_t extra_count,
                                  const struct wire_request *own, bool ping_absent,
                                  cau_msec patience_ms)
{
    uint32_t count = 0;
    struct run_told *told = xcalloc(snapshot->node_count + 1, sizeof *told);
    CAU_OWNED struct asking *asking = xcalloc(snapshot->node_count, sizeof *asking);
    CAU_OWNED struct real_asked *asked = xcalloc(snapshot->node_count, sizeof *asked);
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        struct snapshot_node *node = &snapshot->nodes[i];
        if ((!node->facts.member && !ping_absent) || node->facts.kind != CAU_KIND_MEMBER) {
            continue;
        }
        asking[i] = (struct asking){
            .cluster = cluster,
            .snapshot = snapshot,
            .node = node,
            .told = &told[i],
            .asked = &asked[count],
            .since = run_now(),
            .requests = {{.verb = WIRE_LOOK}, {.verb = WIRE_WHAT_IF, .node = node->name}}};
        bool what_if =
            drains != NULL && real_kinds[cluster->kind].has_cib && run_takes_part(node, drains);
        uint32_t requests = what_if ? 2 : 1;
        for (uint32_t k = 0; k < extra_count; k++) {
            asking[i].requests[requests] = extra[k];
            asking[i].requests[requests++].node = node->name;
        }
        if (own != NULL && own[i].node != NULL) {
            asking[i].requests[requests++] = own[i];
        }
        asked[count++] =
            (struct real_asked){.destination = real_cluster_destination(cluster, node->name),
                                .requests = asking[i].requests,
                                .request_count = node->facts.member ? requests : 1,
                                .said = node->facts.member ? take : ignore_reply,
                                .ctx = &asking[i]};
    }
    real_ask_each(cluster, asked, count, patience_ms);
    for (uint32_t i = 0; i < count; i++) {
        const struct asking *one = asked[i].ctx;
        struct run_told *result = one->told;
        if (!one->node->facts.member) {
            result->is_up_outside = asked[i].answered;
            continue;
        }
        if (!asked[i].answered) {
            cau_replace(&result->failure, xstrdup(asked[i].why));
        }
        result->answered = result->failure == NULL;
        one->node->facts.member = asked[i].answered || !one->node->presence_unknown;
    }
    if (drains != NULL && real_kinds[snapshot->kind].predict != NULL) {
        RUN_GUARD guard;
        run_guard_init(&guard, snapshot, told, drains);
        for (uint32_t i = 0; i < snapshot->node_count; i++) {
            real_kinds[snapshot->kind].predict(&told[i].drained, &guard.guard, &snapshot->nodes[i],
                                               false);
        }
    }
    return told;
}

struct run_told *run_nodes_ask(const struct real_cluster *cluster, struct snapshot *snapshot,
                               const struct cau_options *drains, const struct run_pairs *probes,
                               const struct wire_request *own, cau_msec patience_ms)
{
    if (probes == NULL) {
        return ask_nodes(cluster, snapshot, drains, NULL, 0, own, false, patience_ms);
    }
    const struct wire_request check = {
        .verb = WIRE_CHECK, .arguments = probes->list, .argument_count = probes->count};
    return ask_nodes(cluster, snapshot, drains, &check, 1, own, false, patience_ms);
}

struct run_told *run_nodes_fetch(const struct real_cluster *cluster, struct snapshot *snapshot,
                                 const char *file, const char *other_file, cau_msec patience_ms)
{
    CAU_OWNED struct wire_request *others = xcalloc(snapshot->node_count + 1, sizeof *others);
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        others[i] = (struct wire_request){
            .verb = WIRE_FETCH, .node = snapshot->nodes[i].name, .name = other_file};
    }
    const struct wire_pair links = {"links", ""};
    const struct wire_request extra[] = {
        {.verb = WIRE_FETCH, .name = file},
        {.verb = WIRE_CHECK, .arguments = &links, .argument_count = 1}};
    return ask_nodes(cluster, snapshot, NULL, extra, ARRAY_SIZE(extra), others, true, patience_ms);
}

char *run_nodes_describe_links(const struct run_told *told, const struct snapshot *snapshot)
{
    CAU_AT_END(readings_clear) struct readings results = {0};
    for (uint32_t i = 0; i < told->notes.count; i++) {
        capabilities_parse_result(&results, told->notes.list[i].name, told->notes.list[i].value);
    }
    return links_describe_down(snapshot, &results);
}

bool run_takes_part(const struct snapshot_node *node, const struct cau_options *options)
{
    const struct strv excluded = {options->exclude, options->exclude_count};
    const struct strv only = {options->only_nodes, options->only_node_count};
    return !node->updating_suspended && node->other_patroni == NULL &&
           !strv_contains(&excluded, node->name) &&
           (only.count == 0 || strv_contains(&only, node->name));
}

cJSON *run_list_not_covered(const struct real_answer *answer)
{
    cJSON *list = xcheck(cJSON_CreateObject());
    cJSON *hosts = json_set(list, "Hosts", cJSON_CreateArray());
    CAU_TEXT(text);
    for (uint32_t i = 0; i < answer->snapshot.node_count; i++) {
        const struct snapshot_node *node = &answer->snapshot.nodes[i];
        if (node->facts.kind != CAU_KIND_MEMBER || node->other_patroni != NULL) {
            json_append(hosts, cJSON_CreateString(node->name));
            cau_text_item(&text, ", ", "%s (%s)", node->name,
                          node->other_patroni ? "another cluster's Patroni"
                                              : "remote or guest node");
        }
    }
    CAU_OWNED char *server = cmap_get(answer->quorum, "quorum.device.net.host");
    if (server != NULL) {
        json_append(hosts, cJSON_CreateString(server));
        cau_text_item(&text, ", ", "%s (quorum device)", server);
    }
    json_set_string(list, "Message", text.size > 0 ? text.data : NULL);
    return list;
}

char *run_nodes_plugin(const struct real_answer *answer, const struct run_told *told,
                       const struct cau_options *options, char **reterr_why)
{
    const char *plugin = wire_usual_plugin(&answer->look.node), *first = NULL;
    for (uint32_t i = 0; told != NULL && i < answer->snapshot.node_count; i++) {
        const struct snapshot_node *node = &answer->snapshot.nodes[i];
        if (told[i].packages == NULL || !run_takes_part(node, options)) {
            continue;
        }
        if (first == NULL) {
            first = node->name;
            plugin = told[i].packages;
        } else if (strcmp(plugin, told[i].packages) != 0) {
            *reterr_why = xasprintf("%s uses %s and %s uses %s, so they cannot get the same "
                                    "updates; exclude the nodes of one kind with --exclude",
                                    first, plugin, node->name, told[i].packages);
            return NULL;
        }
    }
    return xstrdup(plugin);
}

static const char *replication_at(const void *ctx, const char *name)
{
    const struct run_guard *guard = ctx;
    const struct snapshot_node *node = snapshot_find_node(guard->snapshot, name);
    return node == NULL ? NULL : guard->told[node->facts.node].replication;
}

void run_guard_init(struct run_guard *ret, const struct snapshot *snapshot,
                    const struct run_told *told, const struct cau_options *options)
{
    *ret = (struct run_guard){.told = told,
                              .snapshot = snapshot,
                              .rules = {.options = options,
                                        .replication = told == NULL ? NULL : replication_at,
                                        .ctx = ret}};
    guard_init(&ret->guard, &ret->rules, snapshot);
}

void run_guard_clear(struct run_guard *guard)
{
    guard_clear(&guard->guard);
}

struct guard_verdict run_guard_judge(const struct run_guard *guard, uint32_t node)
{
    return guard_judge(&guard->guard, &guard->snapshot->nodes[node],
                       guard->told == NULL ? NULL : &guard->told[node].drained);
}

/* Roles without a place are no obstacle if they may stop, or only wait for a replica. */
static bool is_obstructed(const struct run_guard *guard, uint32_t node)
{
    struct guard_verdict verdict = run_guard_judge(guard, node);
    free(verdict.message);
    return guard->rules.options->policy.pause != CAU_PAUSE_AUTO ||
           verdict.why == CAU_WHY_SERVICE_WOULD_STOP;
}

void run_nodes_mark_roles(struct scenario *scenario, const struct snapshot *snapshot,
                          const struct run_told *told)
{
    RUN_GUARD guard;
    run_guard_init(&guard, snapshot, told, &scenario->options);
    for (uint32_t i = 0; i < scenario->role_count; i++) {
        scenario->roles[i].movable = true;
    }
    for (uint32_t k = 0; told != NULL && k < snapshot->node_count; k++) {
        const struct snapshot_node *node = &snapshot->nodes[k];
        bool obstructed = is_obstructed(&guard, k);
        for (uint32_t i = 0; obstructed && i < scenario->role_count; i++) {
            struct scenario_role *role = &scenario->roles[i];
            if (strcmp(scenario->nodes[role->node].name, node->name) == 0) {
                role->movable = !snapshot_has_word(told[k].stuck, role->name);
            }
        }
    }
}

void run_nodes_done(struct run_told *told, const struct snapshot *snapshot)
{
    for (uint32_t i = 0; told != NULL && i < snapshot->node_count; i++) {
        services_clear(&told[i].drained);
        free(told[i].replication);
        free(told[i].sbd);
        free(told[i].old_kernel);
        free(told[i].stuck);
        free(told[i].storage);
        free(told[i].not_at_boot);
        free(told[i].packages);
        free(told[i].failure);
        run_pairs_done(&told[i].notes);
    }
    free(told);
}
