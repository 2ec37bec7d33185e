/* What the gates of a run say. Those that look at the cluster look at the truth; what Prometheus or
 * a command would say stands in the scenario, as scripts.gate. */
#include "sim/world/truth.h"

#include "core/cli/hooks.h"

/* Nodes that are out by the run's own doing do not count. */
static bool is_healthy(const struct sim_world *w)
{
    for (uint32_t i = 0; i < w->scenario->node_count; i++) {
        if (!nodes(w)[i].running && nodes(w)[i].standby == CAU_STANDBY_NO) {
            return false;
        }
    }
    return true;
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
            return true;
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
           (has_gate(w, o, CAU_HOOK_STORAGE) && !is_storage_whole(w)) ||
           (sim_gates_ask_outside(w, o) && w->now < w->alerts_until);
}

void sim_gates_node_back(struct sim_world *w, uint32_t node)
{
    if (w->scenario->gate.present) {
        sim_nsec until =
            sim_later(w->now, sim_draw_node(w, node, &w->scenario->gate.settle, SIM_FOR_SETTLE));

        w->alerts_until = until > w->alerts_until ? until : w->alerts_until;
    }
}
