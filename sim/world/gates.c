/* What the gates of a run say. Those that look at the cluster look at the truth; what Prometheus or
 * a command would say stands in the scenario, as scripts.gate. */
#include "sim/world/truth.h"

#include "core/cli/hooks.h"
#include "core/services/health.h"

static bool is_node_healthy(const struct sim_world *w, uint32_t index)
{
    const struct node *node = &nodes(w)[index];
    bool member = node->running &&
                  (w->scenario->nodes[index].kind != CAU_KIND_MEMBER || sim_quorate(w, index));

    /* The model has no connection resources, so a remote node is judged like a member. */
    return cau_node_is_healthy(&(struct cau_node_facts){.kind = CAU_KIND_MEMBER,
                                                        .member = member,
                                                        .clean = node->running || node->left_clean,
                                                        .standby = node->standby});
}

static bool is_active_on(const struct sim_world *w, uint32_t service, uint32_t node)
{
    for (uint32_t i = nodes(w)[node].first_role; i != NONE; i = roles(w)[i].next) {
        if (w->scenario->roles[i].service == service && roles(w)[i].counted != 0) {
            return true;
        }
    }
    return false;
}

static bool has_unrecovered_failure(const struct sim_world *w, uint32_t service)
{
    for (uint32_t i = 0; i < w->scenario->node_count; i++) {
        const struct node *node = &nodes(w)[i];

        if (node->running && node->standby == CAU_STANDBY_NO && sim_fail_count(w, service, i) > 0 &&
            !is_active_on(w, service, i)) {
            return true;
        }
    }
    return false;
}

static bool is_role_healthy(const struct sim_world *w, uint32_t index)
{
    const struct scenario_role *config = &w->scenario->roles[index];
    const struct role *role = &roles(w)[index];
    bool missing = config->managed && sim_service_exists(w, config->service) &&
                   (role->state == SIM_ROLE_OFF || role->state == SIM_ROLE_LOST);

    return cau_instance_is_healthy(&(struct cau_instance_health){
        .failed = role->failed,
        .missing = missing,
        .cloned = config->clone || w->scenario->services[config->service].role_count > 1,
        .drained = role->away_from != NONE && nodes(w)[role->away_from].standby == CAU_STANDBY_OURS,
        .unrecovered = missing && has_unrecovered_failure(w, config->service)});
}

static bool is_healthy(const struct sim_world *w)
{
    for (uint32_t i = 0; i < w->scenario->node_count; i++) {
        if (!is_node_healthy(w, i)) {
            return false;
        }
    }
    for (uint32_t i = 0; i < w->scenario->role_count; i++) {
        if (!is_role_healthy(w, i)) {
            return false;
        }
    }
    return true;
}

static bool has_fail_counts(const struct sim_world *w)
{
    for (uint32_t i = 0; i < w->scenario->node_count; i++) {
        if (nodes(w)[i].fail_counts > 0) {
            return true;
        }
    }
    return false;
}

static bool is_storage_whole(const struct sim_world *w)
{
    for (uint32_t i = 0; i < w->scenario->node_count; i++) {
        if (!sim_storage_ok(w, i)) {
            return false;
        }
    }
    return true;
}

static bool has_gate(const struct sim_world *w, const struct op *o, enum cau_hook_kind kind)
{
    const struct cau_options *options = &w->scenario->coordinators[o->coordinator].options;

    for (uint32_t i = 0; i < options->gate_count; i++) {
        if (cau_hook_of(options->gates[i]).kind == kind) {
            return (o->excused & 1u << kind) == 0;
        }
    }
    return false;
}

bool sim_gates_ask_outside(const struct sim_world *w, const struct op *o)
{
    return w->scenario->gate.present &&
           (has_gate(w, o, CAU_HOOK_PROMETHEUS) || has_gate(w, o, CAU_HOOK_COMMAND));
}

bool sim_gates_closed(const struct sim_world *w, const struct op *o)
{
    return (has_gate(w, o, CAU_HOOK_IDLE) && !w->idle) ||
           (has_gate(w, o, CAU_HOOK_HEALTHY) && !is_healthy(w)) ||
           (has_gate(w, o, CAU_HOOK_FAIL_COUNTS) && has_fail_counts(w)) ||
           (has_gate(w, o, CAU_HOOK_STORAGE) && !is_storage_whole(w)) ||
           (sim_gates_ask_outside(w, o) && w->now < w->alerts_until);
}

bool sim_gates_reject(const struct sim_world *w, const struct op *o)
{
    bool asked =
        o->mode != 0 && (has_gate(w, o, CAU_HOOK_PROMETHEUS) || has_gate(w, o, CAU_HOOK_COMMAND));

    for (uint32_t u = 0; asked && u < w->scenario->update_count; u++) {
        if (w->scenario->updates[u].fails_gate && sim_world_update_harms(w, o->node, u)) {
            return true;
        }
    }
    return false;
}

void sim_gates_node_back(struct sim_world *w, uint32_t node)
{
    if (w->scenario->gate.present) {
        sim_nsec until =
            sim_later(w->now, sim_draw_node(w, node, &w->scenario->gate.settle, SIM_FOR_SETTLE));

        w->alerts_until = until > w->alerts_until ? until : w->alerts_until;
    }
}
