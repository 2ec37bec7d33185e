/* See small_nodes.h. */
#include "tests/model/small_nodes.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

#define FENCE_MS  (5 * SECOND)
#define BOOT_MS   (23 * SECOND)
#define RECENT_MS (30 * SECOND)

void small_print_line(const struct small_state *state, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    printf("    %5d s  ", (int)((state->now - SMALL_START) / SECOND));
    vprintf(format, args);
    putchar('\n');
    va_end(args);
}

const char *small_node_name(uint32_t node)
{
    static const char *const names[SMALL_NODES] = {"n0", "n1", "n2"};
    return node < SMALL_NODES ? names[node] : "cluster";
}

uint32_t small_members(const struct small_model *model, const struct small_cluster *cluster)
{
    uint32_t members = 0;
    for (uint32_t i = 0; i < model->setup.nodes; i++) {
        members += small_is_member(&cluster->nodes[i]);
    }
    return members;
}

uint32_t small_votes_needed(const struct small_model *model)
{
    return model->plan.quorum.two_node ? 1 : model->setup.nodes / 2 + 1;
}

bool small_is_quorate(const struct small_model *model, const struct small_cluster *cluster)
{
    return small_members(model, cluster) >= small_votes_needed(model) && !cluster->waits_for_all;
}

uint64_t small_boot_id(const struct small_node *node)
{
    return 100u + node->boots;
}

void small_enter_phase(const struct small_model *model, struct small_state *state,
                       struct small_node *node, enum small_phase phase, cau_msec duration)
{
    struct small_cluster *cluster = &state->cluster;
    node->phase = (uint8_t)phase;
    node->until = cau_msec_add(state->now, duration);
    uint32_t members = small_members(model, cluster);
    if (model->plan.quorum.two_node && members != 1) {
        cluster->waits_for_all = members == 0;
    }
    cluster->view_due = true;
}

void small_begin_soak(const struct small_model *model, const struct small_state *state,
                      struct small_node *node)
{
    bool serves = small_is_member(node) && !node->standby;
    node->soaked_at = serves ? state->now + model->plan.policy.soak_ms : CAU_NEVER;
}

void small_end_phase(const struct small_model *model, struct small_state *state, uint32_t index)
{
    struct small_node *node = &state->cluster.nodes[index];
    switch ((enum small_phase)node->phase) {
    case SMALL_INSTALLING:
        TRACE(model, state, "%s has the update", small_node_name(index));
        node->installed_in = state->cluster.run;
        node->restart_needed = true;
        small_enter_phase(model, state, node, SMALL_UP, CAU_NEVER);
        break;
    case SMALL_INSTALL_FAILING:
        small_enter_phase(model, state, node, SMALL_UP, CAU_NEVER);
        break;
    case SMALL_SHUTTING_DOWN:
        TRACE(model, state, "%s has shut down", small_node_name(index));
        node->shut_down = true;
        small_enter_phase(model, state, node, SMALL_BOOTING, BOOT_MS);
        break;
    case SMALL_UNCLEAN:
        TRACE(model, state, "%s is fenced", small_node_name(index));
        node->fenced_at = state->now;
        small_enter_phase(model, state, node, node->stays_off ? SMALL_OFF : SMALL_BOOTING,
                          node->stays_off ? CAU_NEVER : BOOT_MS);
        break;
    case SMALL_BOOTING:
    case SMALL_OFF:
        TRACE(model, state, "%s has booted", small_node_name(index));
        node->boots++;
        node->restart_needed = node->stays_off = false;
        small_enter_phase(model, state, node, SMALL_UP, CAU_NEVER);
        small_begin_soak(model, state, node);
        break;
    case SMALL_UP:
        abort();
    }
}

void small_crash(const struct small_model *model, struct small_state *state, uint32_t index,
                 bool stays_off)
{
    struct small_cluster *cluster = &state->cluster;
    struct small_node *node = &cluster->nodes[index];
    node->went_down = true;
    if (!small_is_member(node)) { /* its boot fails */
        small_enter_phase(model, state, node, SMALL_OFF, CAU_NEVER);
        return;
    }
    node->stays_off = stays_off;
    node->shut_down = false;
    node->recent_until = state->now + FENCE_MS + RECENT_MS;
    node->crashed |= node->watched && cluster->status == CAU_STATUS_NONE;
    cluster->loss_shared |= !node->changed || node->installed_in == 0 || node->restart_needed;
    small_enter_phase(model, state, node, SMALL_UNCLEAN, FENCE_MS);
    for (struct small_op *op = cluster->ops; op < cluster->ops + cluster->op_count; op++) {
        if (op->node == index && op->kind == CAU_ACT_INSTALL && op->executed) {
            op->code = CAU_RC_UNKNOWN;
            op->due = state->now;
        }
    }
}
