#include "tests/swarm/mutants.h"

#include <stdlib.h>
#include <string.h>

static size_t size(const struct cau_plan *plan)
{
    return cau_size(plan);
}

static int init(void *state, const struct cau_plan *plan, const void *settings,
                const char **reterr_why)
{
    (void)settings;
    return cau_init(state, plan, reterr_why);
}

static int init_one_more(void *state, const struct cau_plan *plan, const void *settings,
                         const char **reterr_why)
{
    (void)settings;
    struct cau_plan changed = *plan;
    if (changed.policy.max_failed_nodes + 1 < changed.node_count) {
        changed.policy.max_failed_nodes++;
    }
    return cau_init(state, &changed, reterr_why);
}

static int init_any_lost(void *state, const struct cau_plan *plan, const void *settings,
                         const char **reterr_why)
{
    (void)settings;
    struct cau_plan changed = *plan;
    changed.policy.max_lost_nodes = changed.node_count;
    return cau_init(state, &changed, reterr_why);
}

static int init_with_waits(void *state, const struct cau_plan *plan, uint32_t windows,
                           const char **reterr_why)
{
    struct cau_plan changed = *plan;
    changed.policy.not_now_windows = windows;
    return cau_init(state, &changed, reterr_why);
}

static int init_no_wait(void *state, const struct cau_plan *plan, const void *settings,
                        const char **reterr_why)
{
    (void)settings;
    return init_with_waits(state, plan, 0, reterr_why);
}

static int init_one_more_wait(void *state, const struct cau_plan *plan, const void *settings,
                              const char **reterr_why)
{
    (void)settings;
    return init_with_waits(state, plan, plan->policy.not_now_windows + 1, reterr_why);
}

static void step(void *state, const struct cau_event *event, struct cau_actions *ret)
{
    cau_step(state, event, ret);
}

static void step_no_guard(void *state, const struct cau_event *event, struct cau_actions *ret)
{
    struct cau_event changed = *event;
    if (event->kind == CAU_EV_VIEW && event->view.observer_count > 0) {
        changed.view.votes = (struct cau_votes){
            .expected = 1, .total = 1000, .needed = 1, .members = 1, .weights = 1000};
        changed.view.observer_count = 1;
        changed.view.observers[0].quorate = true;
    }
    cau_step(state, &changed, ret);
}

static void step_no_lock(void *state, const struct cau_event *event, struct cau_actions *ret)
{
    struct cau_event changed = *event;
    bool of_the_run = (event->result.id & 0xFFFFu) == 0xFFFFu;
    if (event->kind == CAU_EV_RESULT && of_the_run && event->result.lock.epoch > 0) {
        changed.result.code = CAU_RC_OK;
        changed.result.lock.phase = CAU_LOCK_FREE;
    }
    cau_step(state, &changed, ret);
}

static void step_changing_facts(void *state, const struct cau_event *event, struct cau_actions *ret,
                                void (*change)(struct cau_node_facts *facts))
{
    struct cau_event changed = *event;
    struct cau_node_facts *nodes = NULL;
    if (event->kind == CAU_EV_VIEW && event->view.node_count > 0) {
        nodes = malloc(event->view.node_count * sizeof *nodes);
        if (nodes == NULL) {
            abort();
        }
        memcpy(nodes, event->view.nodes, event->view.node_count * sizeof *nodes);
        for (uint32_t i = 0; i < event->view.node_count; i++) {
            change(&nodes[i]);
        }
        changed.view.nodes = nodes;
    }
    cau_step(state, &changed, ret);
    free(nodes);
}

/* step_no_FACT: the core never learns it. */
#define BLIND_TO(fact)                                                                             \
    static void blank_##fact(struct cau_node_facts *facts)                                         \
    {                                                                                              \
        facts->fact = 0;                                                                           \
    }                                                                                              \
    static void step_no_##fact(void *state, const struct cau_event *event,                         \
                               struct cau_actions *ret)                                            \
    {                                                                                              \
        step_changing_facts(state, event, ret, blank_##fact);                                      \
    }

BLIND_TO(feature_set)
BLIND_TO(role_fixed)
BLIND_TO(service_down)
BLIND_TO(replica_short)
BLIND_TO(service_failed)
BLIND_TO(service_waiting)

/* An instance that an idle cluster lacks has mostly failed, which would stop the run too. */
static void blank_shortage(struct cau_node_facts *facts)
{
    facts->service_short = facts->service_failed = 0;
}

static void step_no_service_short(void *state, const struct cau_event *event,
                                  struct cau_actions *ret)
{
    step_changing_facts(state, event, ret, blank_shortage);
}

static void change_mode(struct cau_actions *actions, uint8_t kind, uint8_t from, uint8_t to)
{
    for (uint32_t i = 0; i < actions->count; i++) {
        if (actions->list[i].kind == kind && actions->list[i].mode == from) {
            actions->list[i].mode = to;
        }
    }
}

static void step_no_what_if(void *state, const struct cau_event *event, struct cau_actions *ret)
{
    cau_step(state, event, ret);
    change_mode(ret, CAU_ACT_SUSPEND, CAU_PAUSE_AUTO, CAU_PAUSE_AND_DRAIN);
}

/* The what-if would refuse it too. */
static void step_drains_fixed(void *state, const struct cau_event *event, struct cau_actions *ret)
{
    step_no_role_fixed(state, event, ret);
    change_mode(ret, CAU_ACT_SUSPEND, CAU_PAUSE_AUTO, CAU_PAUSE_AND_DRAIN);
}

static void step_early_failback(void *state, const struct cau_event *event, struct cau_actions *ret)
{
    cau_step(state, event, ret);
    change_mode(ret, CAU_ACT_RESUME, CAU_FAILBACK_LATER, CAU_FAILBACK_KEEP_PROMOTED);
}

/* The stack stops for installations that have passed only the guard of a plain one. */
static void step_unguarded_stop(void *state, const struct cau_event *event, struct cau_actions *ret)
{
    cau_step(state, event, ret);
    change_mode(ret, CAU_ACT_INSTALL, CAU_INSTALL_PLAIN, CAU_INSTALL_STACK_STOPPED);
}

static cau_msec deadline(const void *state)
{
    return cau_deadline(state);
}

static void status(const void *state, struct cau_status_run *ret)
{
    cau_status_of_run(state, ret);
}

static size_t progress(const void *state, void *buf, size_t buf_size)
{
    return cau_progress(state, buf, buf_size);
}

static uint64_t digest(const void *state)
{
    return cau_digest(state);
}

const struct mutant mutants[] = {
    {"no quorum guard", "S2", init, step_no_guard, false},
    {"no lock check", "S8", init, step_no_lock, false},
    {"one more failed node", "S9", init_one_more, step, false},
    {"no feature-set door", "S11", init, step_no_feature_set, true},
    {"any number of lost nodes", "S12", init_any_lost, step, false},
    {"drains unmanaged roles", "drained with the unmanaged", init, step_drains_fixed, false},
    {"no what-if", "was drained, which stopped", init, step_no_what_if, false},
    {"no probe", "drained with no replica in sync", init, step_no_what_if, false},
    {"no proof of arrival", "S16", init, step_no_service_down, false},
    {"no wait for instances", "too few instances of web", init, step_no_service_short, false},
    {"no wait for replicas", "too few instances of db", init, step_no_replica_short, false},
    {"blind to failed starts", "drained after a failed start", init, step_no_service_failed, false},
    {"keeps a needed node", "S18", init, step_no_service_waiting, false},
    {"failback with the return", "S19", init, step_early_failback, false},
    {"waits for no window", "S20: a node failed", init_no_wait, step, false},
    {"waits for one more window", "S20: the run waits", init_one_more_wait, step, false},
    {"unguarded stop of the stack", "S2: stack stop", init, step_unguarded_stop, false},
};
const size_t mutant_count = sizeof mutants / sizeof mutants[0];

struct cau_decider_ops mutant_decider(const struct mutant *mutant)
{
    /* The world tells a rival by its name. */
    return (struct cau_decider_ops){.name = mutant->as_rival ? mutant->name : cau_decider_core.name,
                                    .size = size,
                                    .init = mutant->init,
                                    .step = mutant->step,
                                    .deadline = deadline,
                                    .status = status,
                                    .progress = progress,
                                    .digest = digest};
}
