/* See measure.h. */
#include "sim/study/meter/measure.h"

#include "sim/run/turns.h"

static void on_event(void *ctx, const struct sim_world *world, const struct sim_event *event)
{
    struct sim_measurement *run = ctx;
    if (run->checks != NULL) {
        run->checks->event(run->checks->ctx, world, event);
    }
    sim_meter_event(&run->meter, world, event);
    if (run->observer != NULL && run->observer->event != NULL) {
        run->observer->event(run->observer->ctx, world, event);
    }
}

static void on_operation(void *ctx, const struct sim_world *world, const struct sim_operation *op)
{
    const struct sim_measurement *run = ctx;
    if (run->checks != NULL) {
        run->checks->operation(run->checks->ctx, world, op);
    }
    if (run->observer != NULL && run->observer->operation != NULL) {
        run->observer->operation(run->observer->ctx, world, op);
    }
}

static void on_record(void *ctx, uint32_t coordinator, const struct cau_record *record)
{
    struct sim_measurement *run = ctx;
    if (run->checks != NULL) {
        run->checks->record(run->checks->ctx, coordinator, record);
    }
    sim_meter_record(&run->meter, sim_play_plan(run->play, coordinator), record);
    if (run->observer != NULL && run->observer->record != NULL) {
        run->observer->record(run->observer->ctx, coordinator, record);
    }
}

static void on_run_over(void *ctx, const struct sim_world *world)
{
    struct sim_measurement *run = ctx;
    run->checks = NULL;
    sim_meter_run_over(&run->meter, world);
}

static void on_first_wait(void *ctx, const struct sim_world *world, bool begins)
{
    sim_meter_first_wait(&((struct sim_measurement *)ctx)->meter, world, begins);
}

static void connect_watches(struct sim_measurement *run, const struct sim_watch *observer)
{
    run->checks = run->checker != NULL ? sim_checker_watch(run->checker) : NULL;
    run->observer = observer;
    run->watch = (struct sim_watch){.ctx = run,
                                    .event = on_event,
                                    .record = on_record,
                                    .halt = observer != NULL ? observer->halt : NULL,
                                    .operation = on_operation,
                                    .run_over = on_run_over,
                                    .first_wait = on_first_wait};
}

bool sim_measure_begin(struct sim_measurement *ret, struct sim_run_options options, unsigned omits,
                       char **reterr_why)
{
    *ret = (struct sim_measurement){0};
    ret->scenario = sim_draw_bad_update(&ret->drawn, options.scenario, options.seed, options.run);
    if (ret->scenario != options.scenario) { /* a coordinator does not foresee the bad update */
        sim_turns_cache(options.scenario, options.seed, options.engine);
    }
    if ((omits & SIM_WITHOUT_CHECKER) == 0) {
        ret->checker = sim_checker_new(ret->scenario);
        if (options.decider != NULL && options.decider != &cau_decider_core) {
            sim_checker_set_rival(ret->checker);
        }
    }
    sim_meter_init(&ret->meter, ret->scenario, (omits & SIM_WITHOUT_COSTS) == 0);
    connect_watches(ret, options.watch);
    options.scenario = ret->scenario;
    options.watch = &ret->watch;
    options.has_aftermath = true;
    ret->play = sim_play_begin(&options, reterr_why);
    return ret->play != NULL;
}

void sim_measure_copy(struct sim_measurement *ret, const struct sim_measurement *from,
                      const struct sim_watch *observer)
{
    *ret = (struct sim_measurement){
        .scenario = from->scenario,
        .checker = from->checker != NULL ? sim_checker_copy(from->checker) : NULL};
    sim_meter_copy(&ret->meter, &from->meter);
    connect_watches(ret, observer);
    ret->play = sim_play_copy(from->play, &ret->watch);
}

void sim_measure_finish(struct sim_measurement *run, sim_nsec faults_end)
{
    sim_nsec end = sim_play_finish(run->play, faults_end);
    sim_meter_end(&run->meter, sim_play_world(run->play), end);
    sim_play_end(run->play, &run->outcome);
    run->play = NULL;
    sim_meter_read(&run->meter, &run->outcome, &run->result);
    if (run->checker != NULL) {
        sim_checker_end(run->checker, &run->outcome);
        run->result.of[RESULT_VIOLATIONS] = sim_checker_defects(run->checker);
    }
}

void sim_measure_clear(struct sim_measurement *run)
{
    if (run->play != NULL) {
        sim_play_end(run->play, NULL);
    }
    if (run->checker != NULL) {
        sim_checker_free(run->checker);
    }
    sim_outcome_done(&run->outcome);
    sim_meter_clear(&run->meter);
    sim_drawn_clear(&run->drawn);
}

bool sim_measure_run(struct sim_measurement *ret, struct sim_run_options options, char **reterr_why)
{
    if (!sim_measure_begin(ret, options, SIM_MEASURE_ALL, reterr_why)) {
        return false;
    }
    sim_measure_finish(ret, 0);
    return true;
}
