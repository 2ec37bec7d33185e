/* Checks the core's actions and its report against the small model's cluster. The rules use only
 * what the core emits, never its state [SPEC 15.1]. */
#include "tests/model/small.h"

#include "core/driver/exit.h"

const char *small_rule_text(enum small_rule rule)
{
    static const char *const texts[SMALL_RULES] = {
#define RULE(name, text) text,
#include "tests/model/small_rules.def"
    };
    return texts[rule];
}

void small_judge(struct small_model *model, enum small_rule rule, bool holds)
{
    model->judged[rule]++;
    model->broken |= holds ? 0 : 1u << rule;
}

static bool has_failed(const struct small_node *node)
{
    return node->status == CAU_STATUS_FAILED || node->status == CAU_STATUS_PARTIALLY_FAILED;
}

/* A node that the run has not touched so far is about to be drained. */
static void judge_new_turn(struct small_model *model, const struct small_cluster *cluster)
{
    uint32_t failed = 0;
    for (uint32_t i = 0; i < model->setup.nodes; i++) {
        const struct small_node *node = &cluster->nodes[i];
        failed += has_failed(node) || node->crashed;
    }
    small_judge(model, SMALL_RULE_LIMIT, failed <= model->setup.max_failed);
}

/* A marked node has had its turn before. It is no further one, and may finish [SPEC 10.2]. */
static void judge_install(struct small_model *model, const struct small_cluster *cluster,
                          const struct small_node *target)
{
    for (uint32_t i = 0; target->mark == CAU_WHY_NONE && i < model->setup.nodes; i++) {
        const struct small_node *node = &cluster->nodes[i];
        if (node->installed_in != 0 && node->installed_in != cluster->run) {
            small_judge(model, SMALL_RULE_UNCHECKED, node->check != SMALL_NOT_CHECKED);
        }
    }
}

void small_rules_begin_run(struct small_cluster *cluster)
{
    bool survived = false;
    for (const struct small_node *node = cluster->nodes; node < cluster->nodes + SMALL_NODES;
         node++) {
        survived |= node->check == SMALL_CHECK_PASSED && !node->crashed;
    }
    /* A run that has not freed its lock may have been unable to store a crash. */
    bool crashes_count = cluster->store.lock.phase == CAU_LOCK_FREE && !cluster->loss_shared;
    for (struct small_node *node = cluster->nodes; node < cluster->nodes + SMALL_NODES; node++) {
        if (node->went_down && survived) { /* an accident, which marks nothing [SPEC 10.1] */
            node->check = node->installed_in != 0 ? SMALL_CHECK_FAILED : SMALL_NOT_CHECKED;
        } else if (node->crashed && crashes_count) {
            node->check = SMALL_NOT_CHECKED;
        }
        node->went_down = !small_is_member(node);
        node->watched = node->crashed = node->worked_on = node->changed = false;
    }
    cluster->loss_shared = false;
}

void small_rules_lose_coordinator(struct small_cluster *cluster)
{
    /* A successor that finds a node's restart stored, and a new boot, cannot know that there were
     * two. */
    for (struct small_node *node = cluster->nodes; node < cluster->nodes + SMALL_NODES; node++) {
        node->watched &= !cluster->store_behind;
        node->crashed &= !cluster->store_behind;
    }
}

static void judge_disturbance(struct small_model *model, const struct small_cluster *cluster,
                              const struct cau_action *action)
{
    const struct small_node *node = &cluster->nodes[action->node];
    small_judge(model, SMALL_RULE_STOP, !cluster->stop_acknowledged);
    if (action->kind == CAU_ACT_SUSPEND) {
        if (!node->worked_on) {
            judge_new_turn(model, cluster);
        }
        return;
    }
    small_judge(model, SMALL_RULE_DRAINED, node->standby && node->phase == SMALL_UP);
    if (!cluster->disturbed) {
        small_judge(model, SMALL_RULE_ONCE,
                    action->kind == CAU_ACT_INSTALL ? node->installed_in == 0
                                                    : node->restart_needed);
    }
    if (action->kind == CAU_ACT_INSTALL) {
        judge_install(model, cluster, node);
        return;
    }
    uint32_t staying = 0;
    for (uint32_t i = 0; i < model->setup.nodes; i++) {
        staying += i != action->node && cluster->nodes[i].phase < SMALL_SHUTTING_DOWN;
    }
    for (uint32_t i = 0; i < cluster->op_count; i++) {
        const struct small_op *op = &cluster->ops[i];
        staying -= op->kind == CAU_ACT_RESTART && !op->executed && op->node != action->node &&
                   cluster->nodes[op->node].phase < SMALL_SHUTTING_DOWN;
    }
    small_judge(model, SMALL_RULE_QUORUM, staying >= small_votes_needed(model));
}

static void judge_node_result(struct small_model *model, const struct small_cluster *cluster,
                              const struct small_node *node, bool observed, bool withheld)
{
    if (node->status == CAU_STATUS_CANCELED) {
        small_judge(model, SMALL_RULE_CANCELED, node->installed_in != cluster->run);
    }
    if (node->status == CAU_STATUS_SUCCEEDED) {
        small_judge(model, SMALL_RULE_UPDATED,
                    (node->installed_in != 0 || withheld) && !node->restart_needed &&
                        !node->standby);
    }
    if (node->status == CAU_STATUS_SUCCEEDED && node->changed) {
        small_judge(model, SMALL_RULE_CHECKED, node->check == SMALL_CHECK_PASSED);
        small_judge(model, SMALL_RULE_ALIVE,
                    !observed || (small_is_member(node) && !node->crashed));
    }
    if (observed && node->status != CAU_STATUS_NONE) {
        bool down = (node->conditions & CAU_CONDITIONS_ABSENT) != 0;
        bool suspended = (node->conditions & CAU_CONDITION_SUSPENDED) != 0;
        small_judge(model, SMALL_RULE_NAMED,
                    down == !small_is_member(node) && suspended == node->standby);
    }
}

static void judge_report(struct small_model *model, const struct small_cluster *cluster,
                         const struct cau_record *result)
{
    /* Only a cluster without any member cannot be observed in this model. */
    bool observed = (result->notes & CAU_NOTE_NOT_OBSERVED) == 0;
    small_judge(model, SMALL_RULE_NAMED, observed || small_members(model, cluster) == 0);
    /* Leaving out a suspect fails the run, not the node [SPEC 10.2]. */
    bool withheld = result->status == CAU_STATUS_FAILED && result->why == CAU_WHY_SUSPECT_UPDATE;
    uint32_t succeeded = 0, failed = 0;
    for (uint32_t i = 0; i < model->setup.nodes; i++) {
        const struct small_node *node = &cluster->nodes[i];
        judge_node_result(model, cluster, node, observed, withheld);
        succeeded += node->status == CAU_STATUS_SUCCEEDED;
        failed += has_failed(node);
    }
    bool all = succeeded == model->setup.nodes;
    bool fits = result->status == CAU_STATUS_SUCCEEDED  ? all && observed
                : result->status == CAU_STATUS_CANCELED ? cluster->stop_requested
                : result->status == CAU_STATUS_PARTIALLY_FAILED
                    ? !all && failed <= model->setup.max_failed
                    : !all || result->why != CAU_WHY_NONE;
    /* A coordinator that never got the lock reports no node [SPEC 8.3]. */
    bool counted = cluster->nodes[0].status == CAU_STATUS_NONE ||
                   (result->succeeded == succeeded && result->failed == failed);
    small_judge(model, SMALL_RULE_STATUS, fits && counted);
}

static void judge_record(struct small_model *model, struct small_cluster *cluster,
                         const struct cau_record *record)
{
    if (record->type == CAU_REC_CLUSTER_RESULT) {
        cluster->status = record->status;
        judge_report(model, cluster, record);
    } else if (record->type == CAU_REC_NODE_STATUS) {
        struct small_node *node = &cluster->nodes[record->node];
        node->conditions |= record->conditions;
        node->watched |= node->changed && record->state == CAU_NODE_SOAKING;
    } else if (record->type == CAU_REC_NODE_RESULT) {
        struct small_node *node = &cluster->nodes[record->node];
        node->status = record->status;
        if (record->why == CAU_WHY_NODE_CRASHED) {
            small_judge(model, SMALL_RULE_BLAME, node->went_down);
        }
    }
}

void small_judge_action(struct small_model *model, struct small_state *state,
                        const struct cau_action *action)
{
    if (action->kind == CAU_ACT_RECORD) {
        judge_record(model, &state->cluster, &action->record);
    } else if (action->kind == CAU_ACT_SUSPEND || action->kind == CAU_ACT_INSTALL ||
               action->kind == CAU_ACT_RESTART) {
        judge_disturbance(model, &state->cluster, action);
    }
}

static bool exit_code_fits(uint8_t status, int code)
{
    switch (status) {
    case CAU_STATUS_SUCCEEDED:
        return code == CAU_EXIT_SUCCEEDED;
    case CAU_STATUS_PARTIALLY_FAILED:
        return code == CAU_EXIT_PARTIALLY_FAILED;
    case CAU_STATUS_CANCELED:
        return code == CAU_EXIT_CANCELED;
    case CAU_STATUS_FAILED:
        return code == CAU_EXIT_FAILED || code == CAU_EXIT_REFUSED || code == CAU_EXIT_UNREACHABLE;
    default:
        return false;
    }
}

void small_judge_end(struct small_model *model, const struct small_state *state)
{
    const struct small_cluster *cluster = &state->cluster;
    struct cau_status_run status;
    cau_status_of_run(small_core(state), &status);
    small_judge(model, SMALL_RULE_ENDS, true);
    struct cau_verdict verdict = cau_verdict_of(&status, (struct cau_ending){0});
    small_judge(model, SMALL_RULE_EXIT,
                verdict.status == cluster->status &&
                    exit_code_fits(verdict.status, verdict.exit_code));
    if (cluster->disturbed) {
        return;
    }
    bool clean = cluster->store.lock.phase == CAU_LOCK_FREE;
    for (uint32_t i = 0; i < model->setup.nodes; i++) {
        clean &= cluster->nodes[i].mark == CAU_WHY_NONE;
    }
    small_judge(model, SMALL_RULE_COMPLETE, cluster->status == CAU_STATUS_SUCCEEDED && clean);
}
