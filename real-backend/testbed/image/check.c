/* What a testbed cannot be, in sentences.
 *
 * The simulated world draws from distributions and bends time; nodes in namespaces do neither. What
 * is refused here would otherwise be left out in silence, and a comparison would compare two
 * different scenarios. */
#include "real-backend/testbed/image/made.h"
#include "real-backend/testbed/image/services.h"
#include "real-backend/testbed/testbed.h"

#include <ctype.h>
#include <string.h>

/* Names that the testbed gives away itself. */
static const char *const taken_nodes[] = {"localhost", "outside", "witness"};
static const char *const taken_roles[] = {"ip", "everywhere", "fence"};

static bool is_taken(const char *name, const char *const *list, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (strcasecmp(list[i], name) == 0) {
            return true;
        }
    }
    return false;
}

#define TAKEN(name, list) is_taken(name, list, ARRAY_SIZE(list))

static bool made_of(const char *name, const char *marks)
{
    for (const char *p = name; *p != '\0'; p++) {
        if (!isalnum((unsigned char)*p) && strchr(marks, *p) == NULL) {
            return false;
        }
    }
    return true;
}

static bool is_fixed(const struct scenario_dist *dist)
{
    return dist->law == LAW_FIXED && dist->a != SIM_NEVER;
}

static char *check_node(const struct scenario *s, uint32_t i)
{
    const struct scenario_node *n = &s->nodes[i];
    if (!made_of(n->name, "-") || !isalnum((unsigned char)n->name[0]) || strlen(n->name) > 63) {
        return xasprintf("nodes[%u].name: must be letters, digits and -, at most 63, is \"%s\"", i,
                         n->name);
    }
    if (TAKEN(n->name, taken_nodes)) {
        return xasprintf("nodes[%u].name: \"%s\" is reserved by the testbed", i, n->name);
    }
    if (n->kind != CAU_KIND_MEMBER) {
        return xasprintf("nodes[%u].kind: must be member on a testbed", i);
    }
    if (n->feature_set != s->nodes[0].feature_set) {
        return xasprintf("nodes[%u].feature_set: must be that of nodes[0] on a testbed: every "
                         "node runs the same Pacemaker",
                         i);
    }
    if (!is_fixed(&n->shutdown) || !is_fixed(&n->boot) || !is_fixed(&n->startup)) {
        return xasprintf("nodes[%u]: shutdown, boot and startup must be fixed times on a "
                         "testbed",
                         i);
    }
    if (n->speed < 1 || n->speed > 1) {
        return xasprintf("nodes[%u].speed: must be 1 on a testbed, is %g", i, n->speed);
    }
    if (n->storage_degraded) {
        return xasprintf("nodes[%u].storage_degraded: must be false on a testbed; use the fault "
                         "storage_degraded",
                         i);
    }
    if (n->impaired != IMPAIRED_NONE || n->eligible_after > 0) {
        return xasprintf(
            "nodes[%u].%s: must be left out on a testbed; only `caucus simulate` supports it", i,
            n->eligible_after > 0 ? "eligible_after" : "impaired");
    }
    if (scenario_fence_needs(n) == FENCE_NEEDS_REPAIR ||
        n->fence_needs != s->nodes[0].fence_needs) {
        return xasprintf(
            "nodes[%u].fence_needs: a testbed has one fence device, which all nodes share", i);
    }
    if (n->conflict_groups != 0) {
        return xasprintf("nodes[%u].conflict_groups: must be empty on a testbed: a cluster does "
                         "not know them",
                         i);
    }
    return NULL;
}

static char *check_role(const struct scenario *s, uint32_t i)
{
    const struct scenario_role *r = &s->roles[i];
    const bool named = *r->service_name != '\0';
    const char *key = named ? "service" : "name", *id = named ? r->service_name : r->name;
    if (!made_of(id, "-_.") || (!isalpha((unsigned char)id[0]) && id[0] != '_')) {
        return xasprintf("roles[%u].%s: must be letters, digits, - _ and ., beginning with a "
                         "letter, is \"%s\"",
                         i, key, id);
    }
    if (TAKEN(id, taken_roles) || strncmp(id, "caucus-", 7) == 0) {
        return xasprintf("roles[%u].%s: \"%s\" is reserved by the testbed", i, key, id);
    }
    if (r->catch_up.law != LAW_FIXED) {
        return xasprintf("roles[%u].catch_up: must be a fixed time on a testbed", i);
    }
    if (r->promoted && !r->movable) {
        return xasprintf("roles[%u].movable: must be true for a promoted role on a testbed", i);
    }
    return NULL;
}

static char *check_plugin(const struct scenario *s, uint32_t i)
{
    const struct scenario_plugin *p = &s->plugins[i];
    uint32_t own = 0;
    if (p->scan_failure > 0) {
        return xasprintf("plugins[%u].scan_failure: must be 0 on a testbed", i);
    }
    if (p->live) {
        return xasprintf("plugins[%u].live: must be false on a testbed", i);
    }
    for (uint32_t u = 0; u < s->update_count; u++) {
        own += s->updates[u].plugin == i;
    }
    if (tb_plugin_is_exec(s, i) && own != 1) {
        return xasprintf("plugins[%u]: one command is one update, so it must have exactly one, "
                         "has %u",
                         i, own);
    }
    return NULL;
}

static char *check_update(const struct scenario *s, uint32_t i)
{
    const struct scenario_update *u = &s->updates[i];
    if (u->fate == FATE_LOOPS) {
        return xasprintf("updates[%u].fate: must not be loops on a testbed: apt does not offer an "
                         "installed package again",
                         i);
    }
    if (u->failure > 0 || u->stage_failure > 0) {
        return xasprintf("updates[%u]: failure and stage_failure must be 0 on a testbed; use "
                         "fate or failures",
                         i);
    }
    if (u->cluster_stack && tb_plugin_is_exec(s, u->plugin)) {
        return xasprintf("updates[%u].cluster_stack: needs the plug-in apt on a testbed", i);
    }
    if (u->impairs != IMPAIRED_NONE) {
        return xasprintf("updates[%u].impairs: must be left out on a testbed; only `caucus "
                         "simulate` supports it",
                         i);
    }
    if (!is_fixed(&u->install)) {
        return xasprintf("updates[%u].install: must be a fixed time on a testbed", i);
    }
    CAU_OWNED char *name = tb_package(u);
    char *why = NULL;
    for (uint32_t k = 0; k < i && why == NULL; k++) {
        CAU_OWNED char *other = tb_package(&s->updates[k]);
        if (strcmp(name, other) == 0) {
            why = xasprintf("updates[%u].id: \"%s\" and \"%s\" are both the package %s", i, u->id,
                            s->updates[k].id, name);
        }
    }
    return why;
}

static char *check_scripts(const struct scenario *s)
{
    const struct scenario_script *scripts[] = {&s->pre, &s->post};
    static const char *const names[] = {"pre", "post"};
    for (size_t i = 0; i < 2; i++) {
        if (scripts[i]->present && (!is_fixed(&scripts[i]->duration) || scripts[i]->failure > 0)) {
            return xasprintf("scripts.%s: must take a fixed time and fail by fails_on only, on "
                             "a testbed",
                             names[i]);
        }
    }
    return NULL;
}

/* The place outside is one, and a node's cable is the node's. */
static char *check_cut(const struct scenario *s, uint32_t i)
{
    uint32_t outside = 0;
    for (uint32_t c = 0; c < s->coordinator_count; c++) {
        outside += s->coordinators[c].node == CAU_NO_NODE && !s->coordinators[c].resumes;
    }
    if (s->faults[i].kind == FAULT_COORDINATOR_CUT &&
        (outside > 1 || s->coordinators[s->faults[i].coordinator].node != CAU_NO_NODE)) {
        return xasprintf("faults[%u].coordinator: must be the only one outside of all nodes, on "
                         "a testbed; cut a node by isolate",
                         i);
    }
    return NULL;
}

static char *check_marks(const struct scenario *s)
{
    for (uint32_t i = 0; i < s->node_count; i++) {
        if (s->nodes[i].mark != 0) {
            return xasprintf("nodes[%u].mark: a testbed starts without marks", i);
        }
    }
    for (uint32_t i = 0; i < s->update_count; i++) {
        const struct scenario_update *update = &s->updates[i];
        if (update->appears > 0 || update->replace_count > 0 || update->undo != UNDO_WORKS ||
            update->fails_gate || update->suspect) {
            return xasprintf("updates[%u]: appears, replaces, undo, fails_gate and suspect work "
                             "only in a simulation",
                             i);
        }
    }
    return NULL;
}

static char *check_failures(const struct scenario *s)
{
    /* A capture has these settings whether or not anything is meant to fail. */
    for (uint32_t i = 0; !s->captured && i < s->role_count; i++) {
        if (s->roles[i].migration_threshold > 0 || s->roles[i].failure_timeout > 0) {
            return xasprintf(
                "roles[%u]: migration_threshold and failure_timeout work only in a simulation", i);
        }
    }
    for (uint32_t i = 0; i < s->update_count; i++) {
        if (s->updates[i].destabilize_count > 0) {
            return xasprintf("updates[%u].destabilizes: works only in a simulation", i);
        }
    }
    return s->fail_count_count > 0 ? xstrdup("fail_counts: a testbed starts without failures")
                                   : NULL;
}

static bool can_inject(enum scenario_fault_kind kind)
{
    static const char *const orders[] = {
#define FAULT(kind, word, whom, until, more, effect, begin, end) begin,
#include "scenarios/format/faults.def"
    };
    return orders[kind] != NULL || kind == FAULT_COORDINATOR_DEATH;
}

static char *check_play(const struct scenario *s)
{
    if (s->confirm_after > 0) {
        return xstrdup("cluster.fencing.confirm_after: must be left out on a testbed; use "
                       "`stonith_admin --confirm`");
    }
    if (s->message_loss > 0) {
        return xasprintf(
            "network.message_loss: must be 0 on a testbed: ssh does not lose messages");
    }
    if (scenario_bad_rate(s) > 0) {
        return xasprintf(
            "bad_updates: works only in a simulation; use an update's `fate` or `breaks`");
    }
    for (uint32_t i = 0; i < s->update_count; i++) {
        if (s->updates[i].fate == FATE_KILLS || s->updates[i].fate == FATE_FALLS_BACK ||
            s->updates[i].fate == FATE_CRASHES) {
            return xasprintf("updates[%u].fate: a testbed's nodes cannot be killed by an update",
                             i);
        }
    }
    for (uint32_t i = 0; i < s->fault_count; i++) {
        if (!can_inject(s->faults[i].kind)) {
            return xasprintf("faults[%u].kind: this kind works only in a simulation", i);
        }
        if (s->faults[i].service_count > 1) {
            return xasprintf("faults[%u].services: must name at most one service on a testbed", i);
        }
        if (s->faults[i].when.repeats) {
            return xasprintf("faults[%u].%s: a testbed injects a fault only once; use at or when",
                             i, s->faults[i].when.per != PER_NOTHING ? "probability" : "every");
        }
        if (!is_fixed(&s->faults[i].repair) && s->faults[i].repair.a != SIM_NEVER) {
            return xasprintf("faults[%u].repair: must be a fixed time or never on a testbed", i);
        }
        if (s->faults[i].lasts.law != LAW_FIXED) {
            return xasprintf("faults[%u].lasts: must be a fixed time or never on a testbed", i);
        }
    }
    for (uint32_t i = 0; i < s->coordinator_count; i++) {
        if (s->coordinators[i].clock_skew != 0) {
            return xasprintf("coordinators[%u].clock_skew: must be 0 on a testbed: all nodes "
                             "have one clock",
                             i);
        }
    }
    return NULL;
}

/* The first sentence of `count` elements. */
static char *check_each(const struct scenario *s, uint32_t count,
                        char *(*check)(const struct scenario *s, uint32_t i))
{
    char *why = NULL;
    for (uint32_t i = 0; i < count && why == NULL; i++) {
        why = check(s, i);
    }
    return why;
}

char *tb_check(const struct scenario *s)
{
    if (s->node_count > TB_NODES_MAX) {
        return xasprintf("nodes: at most %u on a testbed, are %u", TB_NODES_MAX, s->node_count);
    }
    if (s->quorum.family != CAU_QUORUM_VOTEQUORUM) {
        return xasprintf("cluster.quorum.rules: must be votequorum on a testbed, which runs "
                         "Corosync");
    }
    if (s->storage_resync.law != LAW_FIXED || s->storage_resync.a > 0) {
        return xasprintf("storage.resync: must be 0 on a testbed, which has no storage to sync");
    }
    if (s->platform.given || s->trace.given) {
        return xasprintf("%s: must be left out on a testbed",
                         s->platform.given ? "platform" : "failure_trace");
    }
    if (s->watchdog > 0 || s->priority_delay > 0) {
        return xasprintf("cluster.fencing.%s: must be left out on a testbed",
                         s->watchdog > 0 ? "watchdog" : "priority_delay");
    }
    char *why = check_each(s, s->node_count, check_node);
    why = why == NULL ? check_each(s, s->role_count, check_role) : why;
    why = why == NULL ? tb_check_services(s) : why;
    why = why == NULL ? check_each(s, s->plugin_count, check_plugin) : why;
    why = why == NULL ? check_each(s, s->update_count, check_update) : why;
    why = why == NULL ? check_scripts(s) : why;
    why = why == NULL ? check_each(s, s->fault_count, check_cut) : why;
    why = why == NULL ? check_marks(s) : why;
    why = why == NULL ? check_failures(s) : why;
    return why == NULL ? check_play(s) : why;
}
