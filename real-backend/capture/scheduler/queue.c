/* See queue.h. */
#include "real-backend/capture/scheduler/queue.h"

#include "core/util/jobs.h"
#include "core/util/owned.h"
#include "real-backend/capture/cib.h"
#include "real-backend/capture/scheduler/transition.h"

#include <stdlib.h>

/* ---- one task ---- */

static void prepare(struct capture_task *task)
{
    if (task->result.cib == NULL && task->make_cib != NULL) {
        task->result.cib = task->made = task->make_cib(task);
    }
    task->plan = (struct node_settle){.cib = task->result.cib, .scores = task->result.scores};
    task->stage = TASK_PLANNING;
}

/* Returns the link to the task, or else the end of the queue. */
static struct capture_task **find_link(struct capture_queue *queue, const struct capture_task *task)
{
    struct capture_task **link = &queue->first;
    while (*link != NULL && *link != task) {
        link = &(*link)->next;
    }
    return link;
}

static void finish(struct capture_queue *queue, struct capture_task *task)
{
    *find_link(queue, task) = task->next;
    task->next = NULL;
    task->result.cib = task->made != NULL ? NULL : task->result.cib;
    cau_replace(&task->made, NULL);
    cau_replace(&task->applied, NULL);
    node_settle_done(&task->plan);
    task->stage = TASK_DONE;
}

/* Evaluates a plan, and returns whether the task needs another call. */
static bool advance(struct capture_task *task)
{
    struct node_settle *result = &task->result;
    bool confirms = task->stage == TASK_CONFIRMING;
    char *next = task->plan.graph == NULL ? NULL : capture_transition_take(result, &task->plan);
    if (next != NULL && task->is_failback) {
        cau_replace(&next, capture_cib_without(next, NULL, 0));
    }
    node_settle_done(&task->plan);
    cau_replace(&task->applied, next);
    if (next != NULL) {
        task->plan = (struct node_settle){.cib = next, .scores = result->scores};
        task->stage = TASK_CONFIRMING;
        return true;
    }
    if (result->rest != NULL && (confirms || !task->is_failback)) {
        return false;
    }
    const struct node_settle anew = {.cib = result->cib, .scores = result->scores};
    node_settle_done(result);
    *result = anew;
    task->stage = TASK_SIMULATING;
    return !task->is_failback;
}

/* ---- this machine's scheduler ---- */

static void start_wave(struct capture_queue *queue, struct capture_task *task)
{
    if (task->stage == TASK_NEW) {
        prepare(task);
    }
    if (task->result.cib == NULL) {
        finish(queue, task);
        return;
    }
    bool plans = task->stage != TASK_SIMULATING;
    task->wave = node_wave_begin(plans ? &task->plan : &task->result, plans);
    task->wave_number = queue->waves++;
    queue->running++;
}

/* Returns whether a simulation needs another wave. */
static bool end_wave(struct capture_queue *queue, struct capture_task *task)
{
    bool again = node_wave_end(task->wave);
    task->wave = NULL;
    queue->running--;
    return again;
}

/* Returns the task that gets the next free processor, or NULL. Tasks in advance leave one processor
 * to the others, whose next call may be a moment away. */
static struct capture_task *find_next(const struct capture_queue *queue,
                                      const struct capture_task *except)
{
    struct capture_task *in_advance = NULL;
    uint32_t running_in_advance = 0;
    for (struct capture_task *task = queue->first; task != NULL; task = task->next) {
        if (task->wave != NULL || task == except) {
            running_in_advance += task->wave != NULL && task->in_advance;
        } else if (!task->in_advance) {
            return task;
        } else if (in_advance == NULL) {
            in_advance = task;
        }
    }
    return running_in_advance + 1 < cau_jobs() ? in_advance : NULL;
}

static void fill(struct capture_queue *queue, const struct capture_task *except)
{
    struct capture_task *task;
    while (queue->running < cau_jobs() && (task = find_next(queue, except)) != NULL) {
        start_wave(queue, task);
    }
}

static struct capture_task *find_oldest_wave(const struct capture_queue *queue)
{
    struct capture_task *oldest = NULL;
    for (struct capture_task *task = queue->first; task != NULL; task = task->next) {
        if (task->wave != NULL && (oldest == NULL || task->wave_number < oldest->wave_number)) {
            oldest = task;
        }
    }
    return oldest;
}

static void work_here(struct capture_queue *queue)
{
    fill(queue, NULL);
    struct capture_task *task = find_oldest_wave(queue);
    if (task == NULL) {
        return;
    }
    bool again = end_wave(queue, task);
    if (cau_jobs() > 1) {
        fill(queue, task); /* so that no processor waits while we evaluate the answer */
    }
    if (!(task->stage == TASK_SIMULATING ? again : advance(task))) {
        finish(queue, task);
    }
}

/* ---- a node's scheduler ---- */

static void work_there(struct capture_queue *queue)
{
    CAU_OWNED struct node_settle *tries = NULL;
    size_t count = 0;
    for (struct capture_task *task = queue->first; task != NULL; task = task->next) {
        prepare(task);
        *ARRAY_APPEND(tries, count) = task->result;
    }
    capture_settle_there(queue->scheduler, tries, count);
    for (size_t i = 0; i < count; i++) {
        queue->first->result = tries[i];
        finish(queue, queue->first);
    }
}

/* ---- the queue ---- */

void capture_queue_add(struct capture_queue *queue, struct capture_task *task)
{
    if (task->stage != TASK_DONE) {
        *find_link(queue, task) = task;
    }
}

void capture_queue_wait(struct capture_queue *queue, struct capture_task *task)
{
    task->in_advance = false;
    capture_queue_add(queue, task);
    while (task->stage != TASK_DONE) {
        (queue->scheduler->cluster != NULL ? work_there : work_here)(queue);
    }
}

void capture_queue_cancel(struct capture_queue *queue, struct capture_task *task)
{
    if (task->wave != NULL) {
        end_wave(queue, task);
    }
    finish(queue, task);
    node_settle_done(&task->result);
}

void capture_settle(const struct capture_scheduler *scheduler, struct node_settle *tries,
                    size_t count)
{
    struct capture_queue queue = {.scheduler = scheduler};
    CAU_OWNED struct capture_task *tasks = xcalloc(count, sizeof *tasks);
    for (size_t i = 0; i < count; i++) {
        tasks[i].result = (struct node_settle){.cib = tries[i].cib, .scores = tries[i].scores};
        capture_queue_add(&queue, &tasks[i]);
    }
    for (size_t i = 0; i < count; i++) {
        capture_queue_wait(&queue, &tasks[i]);
        tries[i] = tasks[i].result;
    }
}
