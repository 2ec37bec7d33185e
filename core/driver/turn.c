/* The turn and the loop around it: see turn.h for the order of effects and why it is this one. */
#include "core/driver/turn.h"

#include "core/util/alloc.h"
#include "core/util/owned.h"
#include "core/util/pages.h"

#include <assert.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

static int make_state(struct cau_driver *driver, const char **reterr_why)
{
    size_t size = driver->ops->size(driver->plan);
    uint64_t needed =
        size + (uint64_t)driver->plan->max_actions_per_step * sizeof(struct cau_action);
    if (!can_allocate(needed)) { /* the plan may be a damaged journal's */
        *reterr_why = "it needs more memory than is available";
        return -ENOMEM;
    }
    /* zeroed, so that padding is the same in every process */
    driver->state = xcalloc(1, size);
    driver->actions.capacity = driver->plan->max_actions_per_step;
    /* megabytes, of which a step uses little: not zeroed, a decider writes all of an action */
    driver->actions.list = xmalloc(driver->actions.capacity * sizeof(*driver->actions.list));
    driver->sharers = xcalloc(1, sizeof(*driver->sharers));
    *driver->sharers = 1;
    cau_pages_ask(driver->state, size);
    return driver->ops->init(driver->state, driver->plan, driver->ops->settings, reterr_why);
}

int cau_driver_init(struct cau_driver *driver, const char **reterr_why)
{
    *reterr_why = NULL;
    driver->state = NULL;
    driver->actions = (struct cau_actions){NULL, 0, 0};
    driver->sharers = NULL;
    driver->progress = NULL;
    driver->progress_size = 0;
    driver->renewed.version = 0;
    driver->last_at = INT64_MIN;
    driver->turns = 0;
    driver->error = 0;
    int rc = make_state(driver, reterr_why);
    if (rc == 0) {
        rc = cau_log_writer_begin(&driver->tell, driver->plan);
        rc = rc == 0 && driver->recording != NULL ? cau_recording_begin(driver->recording) : rc;
        if (rc < 0) {
            *reterr_why = "the journal's header could not be written";
        }
    }
    if (rc < 0) {
        cau_driver_done(driver);
    }
    return rc;
}

void cau_driver_done(struct cau_driver *driver)
{
    free(driver->state);
    if (driver->sharers == NULL || --*driver->sharers == 0) {
        free(driver->actions.list);
        free(driver->sharers);
    }
    free(driver->progress);
    cau_log_writer_done(&driver->tell);
    driver->state = NULL;
    driver->actions.list = NULL;
    driver->sharers = NULL;
    driver->progress = NULL;
}

void cau_driver_copy(struct cau_driver *to, const struct cau_driver *from)
{
    size_t size = from->ops->size(from->plan);
    assert(from->tell.trace == NULL);
    to->state = xmemdup(from->state, 1, size);
    to->actions.count = 0;
    to->progress = NULL;
    to->progress_size = 0;
    to->renewed.version = 0;
    ++*to->sharers;
}

/* Keeps the first failure. Returns whether the turn may go on. */
static bool went_well(struct cau_driver *driver, int rc)
{
    if (rc < 0 && driver->error == 0) {
        driver->error = rc;
    }
    return driver->error == 0;
}

static bool append(struct cau_driver *driver, const struct cau_event *event)
{
    return went_well(driver, cau_log_writer_event(&driver->tell, event)) &&
           (driver->recording == NULL ||
            went_well(driver, cau_recording_event(driver->recording, event)));
}

static void pass_record(struct cau_driver *driver, const struct cau_action *action)
{
    if (action->kind == CAU_ACT_RECORD && driver->on_action != NULL) {
        driver->on_action(driver->on_action_ctx, action);
    }
}

static bool tell_action(struct cau_driver *driver, cau_msec at, const struct cau_action *action)
{
    if (!went_well(driver, cau_log_writer_action(&driver->tell, at, action)) ||
        (driver->recording != NULL &&
         !went_well(driver, cau_recording_action(driver->recording, action)))) {
        return false;
    }
    pass_record(driver, action);
    return true;
}

static bool tell_step(struct cau_driver *driver, const struct cau_event *event)
{
    struct cau_status_run status;
    if (driver->tell.trace == NULL && driver->recording == NULL) {
        return true;
    }
    driver->ops->status(driver->state, &status);
    return went_well(driver, cau_log_writer_step(&driver->tell, event, status.state, status.why)) &&
           (driver->recording == NULL ||
            went_well(driver, cau_recording_step(driver->recording, status.state, status.why)));
}

static bool trace(struct cau_driver *driver, const struct cau_event *event)
{
    if (!tell_step(driver, event)) {
        return false;
    }
    for (uint32_t i = 0; i < driver->actions.count; i++) {
        if (!tell_action(driver, event->at, &driver->actions.list[i])) {
            return false;
        }
    }
    return true;
}

/* Into the driver's buffer, of which only what changed is written where the decider can say. */
static size_t write_progress(struct cau_driver *driver)
{
    const struct cau_decider_ops *ops = driver->ops;
    return ops->progress_again != NULL
               ? ops->progress_again(driver->state, driver->progress, driver->progress_size,
                                     &driver->renewed)
               : ops->progress(driver->state, driver->progress, driver->progress_size);
}

static void submit_with_marks(struct cau_driver *driver, struct cau_action action)
{
    CAU_OWNED struct cau_mark_change *marks = xcalloc(driver->plan->node_count, sizeof *marks);

    action.mark_count = driver->ops->marks(driver->state, marks);
    action.marks = marks;
    driver->backend->ops->submit(driver->backend, &action);
}

/* The decider's progress into the driver's buffer, which grows as needed. */
static size_t take_progress(struct cau_driver *driver)
{
    size_t size = write_progress(driver);
    if (size > driver->progress_size) {
        driver->progress = xrealloc(driver->progress, size);
        driver->progress_size = size;
        size = write_progress(driver);
        assert(size <= driver->progress_size);
    }
    return size;
}

static void submit(struct cau_driver *driver)
{
    for (uint32_t i = 0; i < driver->actions.count; i++) {
        struct cau_action *action = &driver->actions.list[i];
        if (action->kind == CAU_ACT_RECORD) {
            continue;
        }
        if (action->kind == CAU_ACT_LOCK_WRITE) {
            action->progress_size = take_progress(driver);
            action->progress = driver->progress;
            action->progress_renewed =
                driver->ops->progress_again != NULL ? &driver->renewed : NULL;
        }
        if (driver->on_action != NULL) {
            driver->on_action(driver->on_action_ctx, action);
        }
        if (action->mark_count > 0) {
            submit_with_marks(driver, *action);
        } else {
            driver->backend->ops->submit(driver->backend, action);
        }
    }
}

static void step(struct cau_driver *driver, const struct cau_event *event)
{
    driver->actions.count = 0;
    driver->ops->step(driver->state, event, &driver->actions);
    assert(driver->actions.count <= driver->actions.capacity);
    driver->turns++;
}

void cau_turn_cut(struct cau_driver *driver, const struct cau_event *event, enum cau_turn_part last)
{
    if (driver->error != 0) {
        return;
    }
    struct cau_event raised;
    if (event->at < driver->last_at) {
        raised = *event;
        raised.at = driver->last_at;
        event = &raised;
    }
    driver->last_at = event->at;
    if (!append(driver, event) || last == CAU_TURN_APPEND) {
        return;
    }
    step(driver, event);
    if (last == CAU_TURN_STEP || !trace(driver, event) || last == CAU_TURN_TRACE ||
        !went_well(driver, cau_log_writer_sync(&driver->tell)) || last == CAU_TURN_SYNC ||
        driver->backend == NULL) {
        return;
    }
    submit(driver);
}

static bool has_log(const struct cau_driver *driver)
{
    return driver->recording != NULL || driver->tell.journal != NULL ||
           driver->tell.trace != NULL || driver->tell.records != NULL;
}

void cau_turn(struct cau_driver *driver, const struct cau_event *event)
{
    if (has_log(driver) || driver->backend == NULL || driver->error != 0 ||
        event->at < driver->last_at) {
        cau_turn_cut(driver, event, CAU_TURN_WHOLE);
        return;
    }
    /* The runs of a campaign or a search write nothing. */
    driver->last_at = event->at;
    step(driver, event);
    for (uint32_t i = 0; i < driver->actions.count; i++) {
        pass_record(driver, &driver->actions.list[i]);
    }
    submit(driver);
}

bool cau_driver_ended(const struct cau_driver *driver)
{
    struct cau_status_run status;
    driver->ops->status(driver->state, &status);
    return status.state == CAU_RUN_ENDED;
}

static bool is_over_here(const struct cau_driver *driver)
{
    struct cau_status_run status = {0};
    driver->ops->status(driver->state, &status);
    return status.state == CAU_RUN_ENDED || status.rests_until == CAU_NEVER ||
           (status.rests_until != 0 && driver->leaves_at_rest);
}

int cau_drive(struct cau_driver *driver)
{
    while (driver->error == 0 && !is_over_here(driver)) {
        struct cau_event event = {0};
        cau_msec deadline = driver->ops->deadline(driver->state);
        int rc = driver->backend->ops->wait(driver->backend, deadline, &event);
        if (rc < 0) {
            event = (struct cau_event){.at = driver->last_at, .kind = CAU_EV_LOST};
        }
        cau_turn(driver, &event);
        if (rc < 0) {
            return driver->error != 0 ? driver->error : -ECONNRESET;
        }
    }
    return driver->error;
}
