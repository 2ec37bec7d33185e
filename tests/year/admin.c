/* See admin.h. */
#include "tests/year/admin.h"

#include "core/services/next_step.h"
#include "core/util/owned.h"
#include "sim/run/play.h"
#include "sim/world/truth.h"

#include <stdio.h>
#include <string.h>

#define COMMANDS     24u /* in a year */
#define STEPS_IN_ROW 6u  /* with more, the advice goes in a circle */
#define MINUTE       MS(60000)

enum step { STEP_NONE, STEP_ROLL_BACK, STEP_ROLL_BACK_LATE, STEP_MOVE_AND_RUN, STEP_RUN };

struct advice {
    enum step step;
    uint32_t nodes; /* that it is for, with a bit for each */
};

void admin_init(struct admin *admin, const struct scenario *scenario)
{
    struct scenario *s = &admin->scenario;
    *admin = (struct admin){.scenario = *scenario, .next = scenario->coordinator_count};
    s->coordinators = xcalloc(s->coordinator_count + 2 * COMMANDS, sizeof *s->coordinators);
    memcpy(s->coordinators, scenario->coordinators, s->coordinator_count * sizeof *s->coordinators);
    for (uint32_t i = 0; i < COMMANDS; i++) { /* each with the rollback that may follow it */
        uint32_t index = s->coordinator_count;
        s->coordinators[index] = s->coordinators[0];
        s->coordinators[index].start = SIM_NEVER;
        s->coordinators[index].when.at = 0;
        s->coordinators[index + 1] = scenario_rollback_after(s, index);
        s->coordinator_count += 2;
    }
}

void admin_clear(struct admin *admin)
{
    free(admin->scenario.coordinators);
}

void admin_record(struct admin *admin, uint32_t coordinator, const struct cau_record *record)
{
    bool is_command = coordinator == admin->next;
    if (record->type == CAU_REC_ACTIVITY_ID_MAP) {
        admin->has_installed = admin->has_remedy = false;
    } else if (record->type == CAU_REC_CLUSTER_RESULT) {
        admin->reason = record->why;
        admin->was_refused |= is_command && record->why == CAU_WHY_SERVICE_KEEPS_FAILING;
    } else if (record->type == CAU_REC_NODE_RESULT) {
        uint32_t node = 1u << record->node;
        bool has_failed = admin->scenario.coordinators[coordinator].options.policy.rollback &&
                          record->status == CAU_STATUS_FAILED && record->succeeded == 0;
        admin->has_remedy |= cau_reason_has(record->why, CAU_REASON_DRAIN_REFUSED) ||
                             record->why == CAU_WHY_SERVICE_NEEDS_NODE ||
                             record->why == CAU_WHY_DRAIN_LOST_SERVICE;
        admin->has_installed |= record->succeeded > 0;
        admin->rollback_failed &= record->succeeded > 0 ? ~node : ~0u;
        admin->rollback_failed |= has_failed ? node : 0;
        admin->was_refused |=
            is_command && (admin->to_undo & node) && record->why == CAU_WHY_ROLLBACK_REFUSED;
    }
}

/* ---- what `caucus status` advises ---- */

static bool has_copy_of_leader(const struct sim_world *w, uint32_t role, uint32_t node)
{
    uint32_t leader = sim_role_followed(w, role);
    return leader == NONE || (sim_baseline_instance(w, leader, node) & CAU_INSTANCE_RUNNING);
}

/* Returns whether the service has failed on the node, and `crm_resource --move` could bring it. */
static bool can_move(const struct sim_world *w, uint32_t service, uint32_t node)
{
    const struct scenario_service *given = &w->scenario->services[service];
    const struct scenario_role *role = &w->scenario->roles[given->roles[0]];
    return sim_is_marked(w, node) && sim_service_exists(w, service) &&
           sim_mark_has_service(w, node, service) && !role->clone && !role->promotable &&
           roles(w)[given->roles[0]].node != node && sim_fail_count(w, service, node) == 0 &&
           has_copy_of_leader(w, given->roles[0], node);
}

static struct cau_mark_situation describe(const struct admin *admin, const struct sim_world *w,
                                          uint32_t node)
{
    const struct cau_incidents store = sim_incidents(w);
    struct cau_mark_situation situation = {
        .rollback_failed = admin->rollback_failed >> node & 1,
        .run_was_idle =
            (admin->reason == CAU_WHY_SUSPECT_UPDATE || admin->reason == CAU_WHY_NONE) &&
            !admin->has_installed,
        .auto_rollback = w->scenario->coordinators[0].options.policy.auto_rollback};
    for (uint32_t i = 0; i < w->scenario->service_count; i++) {
        situation.can_move |= can_move(w, i, node);
        situation.others_failed |= sim_mark_has_service(w, node, i) &&
                                   marks(w)[node].cause.service != w->scenario->services[i].id;
    }
    for (uint32_t u = 0; u < w->scenario->update_count; u++) {
        enum cau_suspect_state state = cau_suspect_state(&store, node, u);
        bool is_kept =
            w->scenario->updates[u].restart && cau_suspect_was_passed_over(&store, node, u);
        situation.can_undo |= state != CAU_SUSPECT_NONE && state < CAU_SUSPECT_UNDONE && !is_kept;
    }
    return situation;
}

/* Returns whether a service has kept failing on the node since its last update. */
static bool fails_since_update(const struct sim_world *w, uint32_t node)
{
    for (uint32_t i = 0; !sim_is_marked(w, node) && i < w->scenario->service_count; i++) {
        if (sim_fail_count(w, i, node) > 1 && nodes(w)[node].last_run != 0 &&
            sim_world_failure_age(w, i, node) < CAU_EARLIER_NIGHT_MS) {
            return true;
        }
    }
    return false;
}

/* Returns whether `status` asks for the repair of a service or kernel on the marked node. */
static bool needs_repair(const struct sim_world *w, uint32_t node)
{
    for (uint32_t i = 0; sim_is_marked(w, node) && i < w->scenario->service_count; i++) {
        bool has_recovered = (sim_baseline_instance(w, i, node) & CAU_INSTANCE_RUNNING) &&
                             sim_world_failure_age(w, i, node) >= CAU_EARLIER_NIGHT_MS;
        if (sim_fail_count(w, i, node) > 0 && !has_recovered) {
            return true;
        }
    }
    return nodes(w)[node].fell_back;
}

/* The step that moves a service begins with "if the node is repaired". It is not, if the last run
 * has just found it broken. */
static bool may_be_repaired(const struct admin *admin, const struct sim_world *w, uint32_t node)
{
    const struct cau_incidents store = sim_incidents(w);
    return marks(w)[node].has_fix && admin->reason != CAU_WHY_STILL_BROKEN &&
           !(cau_mark_get_checks(&store, node) & CAU_CHECK_AFTER_UNDO);
}

/* Returns whether the advised rollback says to boot the previous kernel first. */
static bool needs_boot(const struct sim_world *w, uint32_t node)
{
    const struct cau_incidents store = sim_incidents(w);
    for (uint32_t u = 0; u < w->scenario->update_count; u++) {
        enum cau_suspect_state state = cau_suspect_state(&store, node, u);
        if (state != CAU_SUSPECT_NONE && state < CAU_SUSPECT_UNDONE &&
            !w->scenario->updates[u].restart) {
            return false;
        }
    }
    return marks(w)[node].cause.why != CAU_WHY_KERNEL_FAILED;
}

/* A rollback is the alternative to a repair, but a run is not. */
static struct advice find_first_step(const struct admin *admin, const struct sim_world *w)
{
    const struct cau_incidents store = sim_incidents(w);
    uint32_t to_undo = 0, failing = 0, without_service = 0;
    enum cau_next_run first = CAU_NEXT_RUN_CHECKS;
    bool waits = w->marked_nodes == 0 || admin->has_remedy;
    for (uint32_t n = 0; n < w->scenario->node_count; n++) {
        const struct cau_mark_situation situation = describe(admin, w, n);
        failing |= (uint32_t)fails_since_update(w, n) << n;
        if (sim_is_marked(w, n)) {
            enum cau_next_run run = cau_mark_next_run(&store, n, &situation);
            bool rolls_back = cau_mark_needs_rollback(&store, n, &situation);
            if (rolls_back && needs_boot(w, n)) {
                return (struct advice){STEP_NONE, 0};
            }
            to_undo |= (uint32_t)rolls_back << n;
            without_service |= (uint32_t)(run == CAU_NEXT_RUN_WITH_SERVICE) << n;
            first = run < first ? run : first;
            waits |= needs_repair(w, n) ||
                     (run == CAU_NEXT_RUN_WITH_SERVICE && !may_be_repaired(admin, w, n));
        }
    }
    if (to_undo != 0) {
        return (struct advice){STEP_ROLL_BACK, to_undo};
    }
    if (failing != 0 && !admin->has_remedy) {
        return (struct advice){STEP_ROLL_BACK_LATE, 1u << __builtin_ctz(failing)};
    }
    if (!waits && first == CAU_NEXT_RUN_WITH_SERVICE) {
        return (struct advice){STEP_MOVE_AND_RUN, without_service};
    }
    bool runs = !waits && (first == CAU_NEXT_RUN_TRIES || first == CAU_NEXT_RUN_CHECKS);
    return (struct advice){runs ? STEP_RUN : STEP_NONE, 0};
}

/* ---- taking a step ---- */

/* The simulator has no `crm_resource --move`, so bans from all other nodes stand in for it. */
static void set_move(struct sim_world *w, uint32_t service, uint32_t node, bool is_set)
{
    for (uint32_t n = 0; n < w->scenario->node_count; n++) {
        if (n != node) {
            sim_service_set_banned(w, service, n, is_set);
        }
    }
}

static void move_services(struct sim_play *play, uint32_t node)
{
    struct sim_world *w = sim_play_world(play);
    for (uint32_t i = 0; i < w->scenario->service_count; i++) {
        if (can_move(w, i, node)) {
            set_move(w, i, node, true);
            sim_settle_in(w, 0);
            sim_play_until(play, w->now + MINUTE);
            set_move(w, i, node, false);
        }
    }
}

static void run_command(struct admin *admin, struct sim_play *play, uint32_t index)
{
    struct sim_world *w = sim_play_world(play);
    struct scenario_plan *plan = &play->plans->of[index];
    char *why = NULL;
    scenario_plan_done(plan);
    if (scenario_plan_init_quiet(plan, &admin->scenario, index, play->options.seed, &why) < 0) {
        fprintf(stderr, "the advised options are refused: %s\n", why);
        abort();
    }
    admin->scenario.coordinators[index].start = play->rested = w->now;
    sim_world_schedule_start(w, index);
    do {
        sim_play_until(play, w->now + 20 * MINUTE);
    } while (sim_world_coordinator_alive(w, index) || sim_world_coordinator_alive(w, index + 1));
}

static void take_step(struct admin *admin, struct sim_play *play, struct advice advice)
{
    enum step step = advice.step;
    uint32_t node = advice.nodes != 0 ? (uint32_t)__builtin_ctz(advice.nodes) : 0;
    const struct sim_world *w = sim_play_world(play);
    struct cau_options *options = &admin->scenario.coordinators[admin->next].options;
    CAU_OWNED char **names = xcalloc(w->scenario->node_count, sizeof *names);
    if (step == STEP_MOVE_AND_RUN) {
        move_services(play, node);
    } else if (step != STEP_RUN) {
        options->policy.rollback = options->partial = true;
        options->policy.auto_rollback = false;
    }
    /* The command names a run, or beside marked nodes also the node. */
    for (uint32_t n = 0; step == STEP_ROLL_BACK_LATE && n < w->scenario->node_count; n++) {
        if (n == node ||
            (w->marked_nodes == 0 && nodes(w)[n].last_run == nodes(w)[node].last_run)) {
            names[options->only_node_count++] = w->scenario->nodes[n].name;
        }
    }
    options->only_nodes = names;
    admin->was_refused = false;
    admin->to_undo = advice.nodes;
    run_command(admin, play, admin->next);
    options->only_nodes = NULL;
    admin->next += 2;
    admin->steps++;
}

/* ---- judging it ---- */

/* Returns a text that changes with the nodes' packages and marks, and when a run has reported a
 * loss of writes that stops no further run; malloc'd. */
static char *describe_progress(const struct sim_world *w)
{
    const struct cau_incidents store = sim_incidents(w);
    CAU_TEXT(text);
    for (uint32_t n = 0; n < w->scenario->node_count; n++) {
        cau_text_printf(&text, "%u %u %d:", marks(w)[n].cause.why, marks(w)[n].cause.checks,
                        nodes(w)[n].restart_needed);
        for (uint32_t u = 0; u < w->scenario->update_count; u++) {
            const struct cau_incident *incident = cau_incident_of(&store, u);
            cau_text_printf(&text, "%d%u%u%x,", sim_world_update_installed(w, n, u),
                            cau_suspect_state(&store, n, u),
                            incident != NULL ? incident->failures : 0u,
                            incident != NULL ? incident->cause.service : 0u);
        }
    }
    for (uint32_t i = 0; i < w->scenario->role_count; i++) {
        cau_text_printf(&text, "%d", roles(w)[i].ban);
    }
    return cau_text_take(&text);
}

/* A node that is away, a ban or a fault has a step of its own, which comes first. */
static bool is_disturbed(const struct sim_world *w)
{
    for (uint32_t n = 0; n < w->scenario->node_count; n++) {
        for (uint32_t i = 0; i < w->scenario->service_count; i++) {
            if (sim_world_is_banned(w, i, n)) {
                return true;
            }
        }
        if (!nodes(w)[n].running || nodes(w)[n].standby == CAU_STANDBY_OTHER) {
            return true;
        }
    }
    return false;
}

enum admin_outcome admin_follow_advice(struct admin *admin, struct sim_play *play)
{
    const struct sim_world *w = sim_play_world(play);
    for (uint32_t taken = 0; admin->next < admin->scenario.coordinator_count; taken++) {
        const struct advice advice = find_first_step(admin, w);
        enum step step = is_disturbed(w) ? STEP_NONE : advice.step;
        if (step == STEP_NONE || taken == STEPS_IN_ROW) {
            return step == STEP_NONE ? ADMIN_DONE : ADMIN_NO_EFFECT;
        }
        CAU_OWNED char *before = describe_progress(w);
        take_step(admin, play, advice);
        CAU_OWNED char *after = describe_progress(w);
        if (admin->was_refused) {
            return ADMIN_REFUSED;
        }
        if (streq(before, after) && !is_disturbed(w) && find_first_step(admin, w).step == step) {
            return ADMIN_NO_EFFECT;
        }
    }
    return ADMIN_DONE;
}
