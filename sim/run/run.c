/* See run.h. What the world calls goes to the coordinators (host.c), to the outcome and to whoever
 * watches. */
#include "core/util/alloc.h"
#include "sim/run/play.h"
#include "sim/run/turns.h"

#include <assert.h>
#include <errno.h>
#include <stdlib.h>
#include <sys/param.h>

#define DAY   (INT64_C(86400) * 1000000000)
#define LIMIT (30 * DAY)

/* --- The world's calls --- */

static void deliver(void *ctx, uint32_t coordinator, const struct cau_event *event)
{
    struct sim_play *play = ctx;

    sim_host_event(&play->hosts[coordinator], event);
}

static void news(void *ctx, uint32_t coordinator, enum sim_news what, uint32_t detail)
{
    struct sim_play *play = ctx;

    sim_host_news(&play->hosts[coordinator], what, detail);
}

/* Not inline: most events of a quiet run only pass through its caller. */
__attribute__((noinline)) static void keep(struct sim_play *play, const struct sim_world *world,
                                           const struct sim_event *what)
{
    struct sim_outcome *o = &play->outcome;

    if (what->kind == SIM_SUSPENDED) {
        *ARRAY_APPEND(o->suspends, o->suspend_count) = what->node;
    } else if (what->kind == SIM_RESTARTING) {
        *ARRAY_APPEND(o->restarts, o->restart_count) = what->node;
    }
    if (!play->options.quiet) {
        sim_event_log_add(&play->event_log, world, what);
    }
}

static void happened(void *ctx, const struct sim_world *world, const struct sim_event *what)
{
    struct sim_play *play = ctx;

    if ((!play->options.quiet || what->kind == SIM_SUSPENDED || what->kind == SIM_RESTARTING) &&
        what->kind != SIM_TRANSITION && play->aftermath_end == 0) {
        keep(play, world, what);
    }
    if (play->options.watch != NULL) {
        play->options.watch->event(play->options.watch->ctx, world, what);
    }
}

static void on_operation(void *ctx, const struct sim_world *world, const struct sim_operation *op)
{
    const struct sim_play *play = ctx;
    const struct sim_watch *watch = play->options.watch;

    if (watch != NULL && watch->operation != NULL) {
        watch->operation(watch->ctx, world, op);
    }
}

static void on_view_sampled(void *ctx, const struct sim_world *world)
{
    const struct sim_play *play = ctx;

    play->options.on_view_sampled(play->options.on_view_sampled_ctx, world);
}

static const struct sim_ports ports = {
    .deliver = deliver, .news = news, .happened = happened, .operation = on_operation};

/* --- Time goes on --- */

static bool finished(const struct sim_play *play)
{
    for (uint32_t c = 0; c < play->scenario->coordinator_count; c++) {
        if (sim_world_coordinator_alive(play->stage.world, c) ||
            sim_world_start_pending(play->stage.world, c)) {
            return false;
        }
    }
    return true;
}

static bool halted(const struct sim_play *play)
{
    const struct sim_watch *watch = play->options.watch;

    return watch != NULL && watch->halt != NULL && *watch->halt && !play->finishing;
}

/* Copies what the outcome says about the world, which is its state at the end of the run. */
static void record_final_state(struct sim_play *play)
{
    struct sim_outcome *o = &play->outcome;

    o->counts = sim_world_counts(play->stage.world);
    o->roles = play->options.quiet ? NULL : xcalloc(play->scenario->role_count, sizeof *o->roles);
    for (uint32_t r = 0; o->roles != NULL && r < play->scenario->role_count; r++) {
        struct sim_role_truth role;

        sim_world_role(play->stage.world, r, &role);
        o->roles[r] = role.state == SIM_ROLE_OFF || role.state == SIM_ROLE_LOST ? CAU_NO_NODE
                      : role.state == SIM_ROLE_STOPPING                         ? role.target
                                                                                : role.node;
    }
    for (uint32_t f = 0; f < play->scenario->fault_count; f++) {
        o->faults[f] = sim_world_fault_count(play->stage.world, f);
    }
}

static void begin_aftermath(struct sim_play *play)
{
    const struct sim_watch *watch = play->options.watch;

    record_final_state(play);
    if (watch != NULL && watch->run_over != NULL) {
        watch->run_over(watch->ctx, play->stage.world);
    }
    play->aftermath_end =
        sim_world_stop_faults(play->stage.world, play->faults_end) + SIM_AFTERMATH;
}

/* A node that was still booting when the run ended schedules its crash only in the aftermath, so
 * the end is checked again when it is reached. */
static sim_nsec next_in_aftermath(struct sim_play *play)
{
    const struct sim_world *world = play->stage.world;
    sim_nsec at = sim_world_next(world);

    if (at > play->aftermath_end) {
        play->aftermath_end = MAX(play->aftermath_end, sim_world_last_crash(world) + SIM_AFTERMATH);
    }
    return at <= play->aftermath_end ? at : SIM_NEVER;
}

/* Returns when the latest run began or, between two runs, when the next one is due. The limit on
 * simulated time counts from then. */
static sim_nsec latest_start(const struct sim_play *play)
{
    sim_nsec latest = 0, next_due = SIM_NEVER;
    bool any_alive = false;

    for (uint32_t c = 0; c < play->scenario->coordinator_count; c++) {
        const struct scenario_coordinator *given = &play->scenario->coordinators[c];

        any_alive |= sim_world_coordinator_alive(play->stage.world, c);
        if (play->outcome.coordinators[c].started) {
            latest = MAX(latest, play->outcome.coordinators[c].started_at);
        } else if (sim_world_start_pending(play->stage.world, c)) {
            next_due =
                MIN(next_due, given->start != SIM_NEVER ? given->start
                                                        : play->outcome.end + given->when.after);
        }
    }
    return any_alive || next_due == SIM_NEVER ? latest : MAX(latest, next_due);
}

static sim_nsec next(void *ctx)
{
    struct sim_play *play = ctx;

    if (finished(play) && play->finishing) {
        if (play->aftermath_end == 0) {
            begin_aftermath(play);
        }
        return next_in_aftermath(play);
    }
    if (finished(play)) { /* SIM_NEVER lets all transfers end */
        return halted(play) || play->options.has_aftermath ? SIM_STOP : SIM_NEVER;
    }
    sim_nsec at = sim_world_next(play->stage.world);

    if (at - play->rested > play->options.limit) {
        play->rested = MAX(play->rested, latest_start(play));
    }
    if (at - play->rested > play->options.limit || play->stuck) {
        play->outcome.did_not_end = true;
        return SIM_NEVER;
    }
    if (at > play->pause) {
        at = sim_world_now(play->stage.world) < play->pause ? play->pause : SIM_STOP;
    }
    return halted(play) ? SIM_STOP : at;
}

/* How far the world may go from `now` without the engine or next(). */
static sim_nsec horizon(const struct sim_play *play, sim_nsec now)
{
    struct sim_engine *engine = play->stage.engine;

    if (engine->ops->next_report == NULL || play->options.onlooker != NULL ||
        play->aftermath_end != 0) {
        return now;
    }
    sim_nsec until = engine->ops->next_report(engine) - 1;
    until = until < play->pause ? until : play->pause;
    return until - play->rested > play->options.limit ? play->rested + play->options.limit : until;
}

static void step(void *ctx, sim_nsec now)
{
    struct sim_play *play = ctx;
    const struct sim_onlooker *onlooker = play->options.onlooker;
    const struct sim_watch *watch = play->options.watch;

    if (onlooker != NULL && !play->stuck && play->aftermath_end == 0 &&
        now > sim_world_now(play->stage.world)) {
        play->stuck = !onlooker->pass(onlooker->ctx, now);
    }
    sim_world_steps(play->stage.world, now, horizon(play, now), watch != NULL ? watch->halt : NULL);
}

bool sim_play_on_until(struct sim_play *play, sim_nsec pause)
{
    struct sim_loop loop = {.ctx = play, .next = next, .step = step};

    play->pause = pause;
    sim_stage_run(&play->stage, &loop);
    return finished(play) || play->outcome.did_not_end ||
           (!halted(play) && sim_world_now(play->stage.world) < pause);
}

bool sim_play_on(struct sim_play *play)
{
    return sim_play_on_until(play, SIM_NEVER);
}

sim_nsec sim_play_finish(struct sim_play *play, sim_nsec faults_end)
{
    play->finishing = true;
    play->faults_end = faults_end;
    if (!play->outcome.did_not_end) {
        sim_play_on(play);
    }
    return play->aftermath_end != 0 ? play->aftermath_end : sim_world_now(play->stage.world);
}

void sim_play_skip_journals(struct sim_play *play)
{
    assert(play->options.quiet);
    play->skips_journals = true;
}

struct stretch {
    struct sim_world *world;
    sim_nsec until;
};

static sim_nsec next_within(void *ctx)
{
    const struct stretch *stretch = ctx;
    sim_nsec at = sim_world_next(stretch->world);

    if (at <= stretch->until) {
        return at;
    }
    return sim_world_now(stretch->world) < stretch->until ? stretch->until : SIM_STOP;
}

static void step_within(void *ctx, sim_nsec now)
{
    sim_world_step(((struct stretch *)ctx)->world, now);
}

void sim_play_until(struct sim_play *play, sim_nsec until)
{
    struct stretch stretch = {play->stage.world, until};
    struct sim_loop loop = {.ctx = &stretch, .next = next_within, .step = step_within};

    sim_stage_run(&play->stage, &loop);
}

struct sim_world *sim_play_world(const struct sim_play *play)
{
    return play->stage.world;
}

const struct cau_plan *sim_play_plan(const struct sim_play *play, uint32_t coordinator)
{
    return &play->plans->of[coordinator].plan;
}

uint64_t sim_play_turns(const struct sim_play *play)
{
    uint64_t turns = 0;

    for (uint32_t c = 0; c < play->scenario->coordinator_count; c++) {
        turns += play->hosts[c].driver.turns;
    }
    return turns;
}

/* --- Its beginning --- */

/* Whose plan a coordinator follows: one that resumes goes on with the plan it finds. */
static uint32_t plan_owner(const struct scenario *s, uint32_t coordinator)
{
    for (uint32_t hops = 0; s->coordinators[coordinator].resumes && hops < s->coordinator_count;
         hops++) {
        coordinator = s->coordinators[coordinator].predecessor;
    }
    return coordinator;
}

static int make_plan(struct sim_play *play, uint32_t coordinator, char **reterr_why)
{
    const struct scenario *s = play->scenario;
    struct scenario_plan *plan = &play->plans->of[coordinator];
    int rc = (play->options.quiet ? scenario_plan_init_quiet : scenario_plan_init)(
        plan, s, plan_owner(s, coordinator), play->options.seed, reterr_why);

    /* An automatic rollback gets the estimates of its update. */
    if (rc >= 0 && !s->coordinators[coordinator].automatic) {
        sim_turns_estimate(plan, plan_owner(s, coordinator), play->options.engine);
    }
    return rc;
}

void sim_play_schedule_start(struct sim_play *play, uint32_t coordinator)
{
    char *why = NULL;

    scenario_plan_done(&play->plans->of[coordinator]);
    if (make_plan(play, coordinator, &why) < 0) {
        abort(); /* the same options were accepted when the run began */
    }
    sim_world_schedule_start(play->stage.world, coordinator);
}

static int make_plans(struct sim_play *play, size_t *ret_progress_max, char **reterr_why)
{
    const struct scenario *s = play->scenario;

    play->plans =
        xcalloc(1, sizeof *play->plans + s->coordinator_count * sizeof play->plans->of[0]);
    play->plans->users = 1;
    *ret_progress_max = 0;
    for (uint32_t c = 0; c < s->coordinator_count; c++) {
        int rc = make_plan(play, c, reterr_why);

        if (rc < 0) {
            return rc;
        }
        play->plans->count++;
        size_t size = cau_progress_max(&play->plans->of[c].plan);
        if (size > *ret_progress_max) {
            *ret_progress_max = size;
        }
    }
    return 0;
}

void sim_plans_leave(struct sim_plans *plans)
{
    if (--plans->users > 0) {
        return;
    }
    for (uint32_t c = 0; c < plans->count; c++) {
        scenario_plan_done(&plans->of[c]);
    }
    free(plans);
}

struct cau_log_writer sim_plans_log_writer(const struct sim_plans *plans, uint32_t coordinator)
{
    const struct scenario_plan *plan = &plans->of[coordinator];
    const struct scenario *s = plan->scenario;

    return (struct cau_log_writer){
        .names = &plan->names,
        .label = s->coordinator_count > 1 ? s->coordinators[coordinator].name : ""};
}

static struct sim_play *new_play(const struct sim_run_options *options)
{
    const struct scenario *s = options->scenario;
    struct sim_play *play = xcalloc(1, sizeof *play);

    play->options = *options;
    play->options.limit = options->limit > 0 ? options->limit : LIMIT;
    play->scenario = s;
    play->hosts = xcalloc(s->coordinator_count, sizeof *play->hosts);
    play->outcome = (struct sim_outcome){
        .by_rival = options->decider != NULL && options->decider != &cau_decider_core,
        .coordinators = xcalloc(s->coordinator_count, sizeof *play->outcome.coordinators),
        .coordinator_count = s->coordinator_count,
        .faults = xcalloc(s->fault_count, sizeof *play->outcome.faults),
        .fault_count = s->fault_count};
    play->event_log.scenario = s;
    return play;
}

struct sim_play *sim_play_begin(const struct sim_run_options *options, char **reterr_why)
{
    struct sim_play *play = new_play(options);
    struct sim_setup setup = {.scenario = play->scenario,
                              .seed = options->seed,
                              .run = options->run,
                              .draws = options->draws,
                              .prepared = options->prepared};
    struct sim_ports mine = ports;
    int rc = make_plans(play, &setup.progress_max, reterr_why);

    for (uint32_t c = 0; c < play->scenario->coordinator_count; c++) {
        sim_host_init(&play->hosts[c], play, c);
    }
    mine.ctx = play;
    mine.view_sampled = options->on_view_sampled != NULL ? on_view_sampled : NULL;
    if (rc == 0) {
        rc = sim_stage_init(&play->stage, &setup, options->engine, options->context_factory, &mine,
                            reterr_why);
    }
    if (rc < 0) {
        sim_play_end(play, NULL);
        return NULL;
    }
    if (!options->quiet) {
        sim_event_log_look(&play->event_log, play->stage.world);
        sim_service_log_begin(&play->event_log.services, play->stage.world);
    }
    return play;
}

/* --- A second one --- */

static void copy_outcome(struct sim_outcome *to, const struct sim_outcome *from)
{
    struct sim_outcome_coordinator *coordinators =
        xmemdup(from->coordinators, from->coordinator_count, sizeof *from->coordinators);

    free(to->coordinators);
    free(to->faults);
    *to = *from;
    to->coordinators = coordinators;
    to->faults = xmemdup(from->faults, from->fault_count, sizeof *from->faults);
    to->suspends = to->restarts = NULL;
    to->suspend_count = to->restart_count = 0;
    for (uint32_t i = 0; i < from->suspend_count; i++) {
        *ARRAY_APPEND(to->suspends, to->suspend_count) = from->suspends[i];
    }
    for (uint32_t i = 0; i < from->restart_count; i++) {
        *ARRAY_APPEND(to->restarts, to->restart_count) = from->restarts[i];
    }
    for (uint32_t c = 0; c < to->coordinator_count; c++) {
        if (coordinators[c].error != NULL) {
            coordinators[c].error = xstrdup(coordinators[c].error);
        }
    }
}

struct sim_play *sim_play_copy(const struct sim_play *from, const struct sim_watch *watch)
{
    struct sim_play *play = new_play(&from->options);
    struct sim_ports mine = ports;

    assert(from->options.quiet && from->options.onlooker == NULL && "nobody has seen it yet");
    play->options.watch = watch;
    play->stuck = from->stuck;
    play->skips_journals = from->skips_journals;
    play->rested = from->rested;
    play->plans = from->plans;
    play->plans->users++;
    mine.ctx = play;
    sim_stage_copy(&play->stage, &from->stage, &mine);
    copy_outcome(&play->outcome, &from->outcome);
    for (uint32_t c = 0; c < play->scenario->coordinator_count; c++) {
        sim_host_copy(&play->hosts[c], &from->hosts[c], play);
    }
    return play;
}

struct sim_outcome sim_play_so_far(struct sim_play *play)
{
    struct sim_outcome ret = play->outcome;

    ret.event_log = play->event_log;
    ret.plans = play->plans;
    ret.coordinators = xcalloc(ret.coordinator_count, sizeof *ret.coordinators);
    for (uint32_t c = 0; c < ret.coordinator_count; c++) {
        struct sim_host *h = &play->hosts[c];

        if (!h->outcome->ended && !h->outcome->died) {
            sim_host_take_stock(h);
        }
        ret.coordinators[c] = *h->outcome;
        ret.coordinators[c].recording = h->recording;
    }
    return ret;
}

/* --- Its end --- */

static void gather(struct sim_play *play)
{
    struct sim_outcome *o = &play->outcome;

    o->event_log = play->event_log;
    play->event_log = (struct sim_event_log){0};
    o->plans = play->plans;
    o->plans->users++;
    if (play->aftermath_end == 0) {
        record_final_state(play);
    }
    for (uint32_t c = 0; c < play->scenario->coordinator_count; c++) {
        struct sim_host *h = &play->hosts[c];

        if (!h->outcome->ended && !h->outcome->died) {
            sim_host_take_stock(h);
        }
        h->outcome->recording = h->recording;
        h->recording = (struct cau_recording){0};
    }
}

void sim_play_end(struct sim_play *play, struct sim_outcome *ret)
{
    if (ret != NULL) {
        gather(play);
    }
    for (uint32_t c = 0; c < play->scenario->coordinator_count; c++) {
        sim_host_done(&play->hosts[c]);
    }
    free(play->hosts);
    if (play->stage.kind != NULL) {
        sim_stage_done(&play->stage);
    }
    sim_event_log_done(&play->event_log);
    sim_plans_leave(play->plans);
    if (ret != NULL) {
        *ret = play->outcome;
    } else {
        sim_outcome_done(&play->outcome);
    }
    free(play);
}

int sim_run(const struct sim_run_options *options, struct sim_outcome *ret, char **reterr_why)
{
    struct sim_play *play = sim_play_begin(options, reterr_why);

    *ret = (struct sim_outcome){0};
    if (play == NULL) {
        return -EINVAL;
    }
    while (!sim_play_on(play)) {
    }
    sim_play_end(play, ret);
    return 0;
}
