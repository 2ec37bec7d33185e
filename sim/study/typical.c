/* See typical.h. */
#include "sim/study/typical.h"

#include "core/driver/report/downtime.h"
#include "core/util/owned.h"
#include "core/util/pages.h"
#include "sim/run/stage.h"
#include "sim/study/forecast_services.h"
#include "sim/study/meter/measure.h"
#include "sim/study/timing.h"

#include <sys/param.h>

#define MSEC 1000000 /* ns */

struct watcher {
    const struct sim_meter *meter;
    struct forecast *forecast;
    struct forecast_watch services;
    struct forecast_stall wait; /* the last one in this window */
    uint32_t idle_windows;      /* begun since the last installation or restart */
    cau_msec *down_since;       /* by service; 0: it is up. NULL without a timeline */
};

/* ---- the timeline ---- */

static void begin_timeline(struct watcher *watcher, const struct scenario *scenario)
{
    struct forecast_timeline *timeline = &watcher->forecast->timeline;
    watcher->down_since = xcalloc(scenario->service_count + 1, sizeof *watcher->down_since);
    timeline->begins = CAU_NEVER;
    timeline->lane_count = scenario->node_count;
    timeline->lanes = xcalloc(timeline->lane_count, sizeof *timeline->lanes);
    timeline->promoted_on = xcalloc(scenario->role_count + 1, sizeof *timeline->promoted_on);
    for (uint32_t i = 0; i < scenario->role_count; i++) {
        timeline->promoted_on[i] =
            scenario->roles[i].promoted ? scenario->roles[i].node : CAU_NO_NODE;
    }
}

static void set_down(struct watcher *watcher, uint32_t service, bool down, cau_msec at)
{
    struct forecast_timeline *timeline = &watcher->forecast->timeline;
    cau_msec *since = &watcher->down_since[service];
    if (!down && *since != 0 && at > *since) {
        *ARRAY_APPEND(timeline->outages, timeline->outage_count) =
            (struct forecast_stretch){*since, at, service};
    }
    *since = !down ? 0 : *since != 0 ? *since : at;
}

static void track_service(struct watcher *watcher, const struct sim_world *world, uint32_t index)
{
    const struct scenario *scenario = sim_world_scenario(world);
    const struct scenario_service *service = &scenario->services[index];
    for (uint32_t i = 0; service->promotable && i < service->role_count; i++) {
        struct sim_role_truth role;
        sim_world_role(world, service->roles[i], &role);
        watcher->forecast->timeline.promoted_on[service->roles[i]] =
            role.promoted ? role.node : CAU_NO_NODE;
    }
    set_down(watcher, index, watcher->meter->services[index].down,
             scenario->start_ms + sim_world_now(world) / MSEC);
}

int forecast_compare_stretches(const void *a, const void *b)
{
    const struct forecast_stretch *x = a, *y = b;
    return x->from != y->from ? (x->from > y->from) - (x->from < y->from)
                              : (x->index > y->index) - (x->index < y->index);
}

/* Extends each of the sorted outages by its clients' recovery, at most up to the next one. */
static void add_client_recovery(struct forecast_timeline *timeline, const struct scenario *scenario)
{
    CAU_OWNED cau_msec *next = xcalloc(scenario->service_count, sizeof *next);
    for (uint32_t i = timeline->outage_count; i-- > 0;) {
        struct forecast_stretch *outage = &timeline->outages[i];
        if (outage->to != CAU_NEVER) {
            outage->to += scenario->services[outage->index].client_recovery / MSEC;
        }
        if (next[outage->index] != 0) {
            outage->to = MIN(outage->to, next[outage->index]);
        }
        next[outage->index] = outage->from;
    }
}

static void finish_timeline(struct watcher *watcher, const struct sim_measurement *run)
{
    struct forecast_timeline *timeline = &watcher->forecast->timeline;
    timeline->ends = run->scenario->start_ms + run->outcome.end / MSEC;
    timeline->restarts = run->outcome.restart_count;
    timeline->records = sim_outcome_text(&run->outcome, 0, SIM_TEXT_RECORDS, NULL);
    for (uint32_t i = 0; i < timeline->lane_count; i++) {
        cau_lane_finish(&timeline->lanes[i], timeline->ends);
    }
    for (uint32_t i = 0; i < run->scenario->service_count; i++) {
        set_down(watcher, i, false, CAU_NEVER);
    }
    if (timeline->outage_count > 0) {
        qsort(timeline->outages, timeline->outage_count, sizeof *timeline->outages,
              forecast_compare_stretches);
        add_client_recovery(timeline, run->scenario);
        timeline->begins = MIN(timeline->begins, timeline->outages[0].from);
    }
}

/* ---- while it runs ---- */

static void track_waits(struct watcher *watcher, const struct cau_record *record)
{
    if (record->type == CAU_REC_ACTIVITY_ID_MAP) {
        watcher->idle_windows++;
        watcher->wait.why = CAU_WHY_NONE;
    } else if (record->type != CAU_REC_NODE_STATUS || record->why == CAU_WHY_WINDOW_CLOSED ||
               record->why == CAU_WHY_SITE_ORDER) {
        return;
    } else if (record->why != CAU_WHY_NONE) {
        watcher->wait = (struct forecast_stall){record->node, record->service, record->why};
    } else if (record->state == CAU_NODE_INSTALLING || record->state == CAU_NODE_RESTARTING) {
        watcher->idle_windows = 0;
    }
}

static void on_record(void *ctx, uint32_t coordinator, const struct cau_record *record)
{
    struct watcher *watcher = ctx;
    struct forecast *forecast = watcher->forecast;
    forecast_watch_record(&watcher->services, record);
    track_waits(watcher, record);
    forecast->canaries = record->canary_count > 0 ? record->canary_count : forecast->canaries;
    if (record->type == CAU_REC_ACTIVITY_ID_MAP) {
        forecast->timeline.begins = MIN(forecast->timeline.begins, record->at);
    } else if (record->node < forecast->timeline.lane_count) {
        cau_lane_add(&forecast->timeline.lanes[record->node], record, NULL);
    }
    if (watcher->meter->scenario->coordinators[coordinator].automatic) {
        return; /* a rollback that succeeds must not hide why it was needed */
    }
    if (record->type == CAU_REC_NODE_RESULT) {
        forecast->errors[record->node] = record->why;
        forecast->error_services[record->node] = record->service;
        forecast->skipped[record->node] = record->status == CAU_STATUS_CANCELED;
    } else if (record->type == CAU_REC_CLUSTER_RESULT) {
        forecast->why = record->why;
        if (record->why == CAU_WHY_NO_WINDOW && watcher->idle_windows > 1) {
            forecast->stall = watcher->wait;
        }
    }
}

static void on_event(void *ctx, const struct sim_world *world, const struct sim_event *event)
{
    struct watcher *watcher = ctx;
    if (watcher->meter->begun && !watcher->meter->run_is_over) {
        forecast_watch_event(&watcher->services, world, event);
    }
    if (event->kind == SIM_SERVICE_CHANGED) {
        track_service(watcher, world, event->value);
    }
}

/* ---- afterwards ---- */

static int64_t to_spare(const struct sim_best *votes)
{
    return votes->quorate ? (int64_t)votes->total - votes->needed : INT64_MIN;
}

/* Takes a node off the list, and puts it at its end if it is out. */
static void set_out(struct forecast *ret, uint32_t node, bool out)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < ret->tightest_count; i++) {
        if (ret->tightest_out[i] != node) {
            ret->tightest_out[kept++] = ret->tightest_out[i];
        }
    }
    if (out) {
        ret->tightest_out[kept++] = node;
    }
    ret->tightest_count = kept;
}

static void find_tightest(struct forecast *ret, const struct sim_event_log *log)
{
    sim_nsec at = 0;
    for (size_t i = 0; i < log->vote_count; i++) {
        if (i == 0 || to_spare(&log->votes[i].best) < to_spare(&ret->tightest)) {
            ret->tightest = log->votes[i].best;
            at = log->votes[i].at;
        }
    }
    for (size_t i = 0; i < log->count && log->events[i].at <= at; i++) {
        const struct sim_event *event = &log->events[i];
        if (event->kind == SIM_SUSPENDED || event->kind == SIM_RESUMED) {
            set_out(ret, event->node, event->kind == SIM_SUSPENDED);
        }
    }
}

static void list_order(struct forecast *ret, const struct sim_outcome *outcome, uint32_t nodes)
{
    CAU_OWNED bool *seen = xcalloc(nodes, sizeof *seen);
    ret->order = xcalloc(nodes, sizeof *ret->order);
    for (uint32_t i = 0; i < outcome->suspend_count; i++) {
        uint32_t node = outcome->suspends[i];
        if (!seen[node]) {
            ret->order[ret->order_count++] = node;
        }
        seen[node] = true;
    }
    uint32_t out = 0;
    for (size_t i = 0; i < outcome->event_log.count; i++) {
        uint8_t kind = outcome->event_log.events[i].kind;
        out += kind == SIM_SUSPENDED;
        out -= kind == SIM_RESUMED && out > 0;
        ret->at_once = out > ret->at_once ? out : ret->at_once;
    }
}

static void find_not_on_canary(struct forecast *ret, const struct scenario *scenario,
                               const struct sim_service_log *log)
{
    for (size_t i = 0; log->has_canary && i < log->count; i++) {
        uint32_t service = log->entries[i].service;
        ret->services[service].not_on_canary |=
            log->entries[i].state != CAU_SERVICE_DOWN &&
            !strv_contains(&log->on_canary, scenario->services[service].name);
    }
}

static sim_nsec downtime_of(const struct service_downtime *service)
{
    return service->down ? SIM_NEVER : service->total;
}

/* The typical run with timeouts in place of unknown durations. */
struct slow_run {
    struct sim_run_options options;
    sim_nsec end;    /* 0: no duration is unknown */
    sim_nsec down[]; /* by service */
};

static void simulate_slow_run(void *ctx)
{
    struct slow_run *slow = ctx;
    CAU_OWNED char *why = NULL;
    SIM_MEASUREMENT run;
    if (sim_measure_run(&run, slow->options, &why)) { /* else the replay reports why not */
        slow->end = run.outcome.end;
        for (uint32_t i = 0; i < run.scenario->service_count; i++) {
            slow->down[i] = downtime_of(&run.meter.services[i]);
        }
    }
}

static void find_bounds(struct slow_run *ret, struct sim_run_options options)
{
    CAU_AT_END(sim_view_done) struct scenario view;
    sim_view_init(&view, options.scenario);
    for (uint32_t i = 0; i < view.node_count; i++) { /* keeps the estimates of the turns */
        view.nodes[i].turn_policy = options.scenario->nodes[i].turn_policy;
    }
    if (forecast_assume_timeouts(&view)) {
        ret->options = options;
        ret->options.scenario = &view;
        ret->options.quiet = true;
        sim_stage_call(options.engine, simulate_slow_run, ret);
    }
}

/* The downtime that is shown is the median of all runs. What unknown durations may add to it is
 * taken from the typical one. */
static void read_services(struct forecast *ret, const struct sim_meter *meter,
                          const struct slow_run *slow)
{
    for (uint32_t i = 0; i < meter->scenario->service_count; i++) {
        struct forecast_service *service = &ret->services[i];
        sim_nsec down = downtime_of(&meter->services[i]), most = MAX(down, slow->down[i]);
        service->down = down == SIM_NEVER ? SIM_NEVER : service->until_end;
        service->at_most = most == SIM_NEVER ? SIM_NEVER : service->down + (most - down);
        service->outages = meter->services[i].outages;
        service->no_spare = cost_meter_no_spare(meter->costs, i);
    }
}

static void read_run(struct forecast *ret, const struct sim_measurement *run,
                     const struct slow_run *slow)
{
    const struct sim_outcome *outcome = &run->outcome;
    find_tightest(ret, &outcome->event_log);
    find_not_on_canary(ret, run->scenario, &outcome->event_log.services);
    list_order(ret, outcome, run->scenario->node_count);
    /* Any further nodes that were out had been lost. */
    ret->at_once = MIN(ret->at_once, run->scenario->options.policy.max_parallel_nodes);
    ret->slower = MAX(slow->end - outcome->end, 0);
    read_services(ret, &run->meter, slow);
}

bool typical_replay(struct forecast *forecast, const struct sim_estimate_options *options,
                    char **reterr_why)
{
    const struct scenario *scenario = options->scenario;
    struct sim_run_options how = {.scenario = scenario,
                                  .seed = options->seed,
                                  .run = forecast->typical,
                                  .engine = options->engine};
    size_t size = sizeof(struct slow_run) + scenario->service_count * sizeof(sim_nsec);
    struct slow_run *slow = cau_pages_new_shared(size);
    find_bounds(slow, how);

    SIM_MEASUREMENT run;
    struct watcher watcher = {.meter = &run.meter, .forecast = forecast};
    const struct sim_watch watch = {.ctx = &watcher, .event = on_event, .record = on_record};
    forecast->tightest_out = xcalloc(scenario->node_count, sizeof *forecast->tightest_out);
    forecast->errors = xcalloc(scenario->node_count, sizeof *forecast->errors);
    forecast->error_services = xcalloc(scenario->node_count, sizeof *forecast->error_services);
    forecast->skipped = xcalloc(scenario->node_count, sizeof *forecast->skipped);
    forecast->waits = xcalloc(scenario->node_count, sizeof *forecast->waits);
    forecast_watch_init(&watcher.services, scenario, forecast);
    begin_timeline(&watcher, scenario);
    how.watch = &watch;
    bool made = sim_measure_run(&run, how, reterr_why);
    if (made) {
        read_run(forecast, &run, slow);
        finish_timeline(&watcher, &run);
    }
    forecast_watch_clear(&watcher.services);
    free(watcher.down_since);
    cau_pages_free_shared(slow, size);
    return made;
}
