/* Runs the questions to Pacemaker's scheduler, as many at once as cau_jobs() allows.
 *
 * On this machine, a question takes two cheap calls if transition.h can record its transition: one
 * plans it, and one confirms that nothing is left to do. Any other question is left to the slow
 * crm_simulate --simulate. A node's scheduler gets all waiting questions in one request. */
#ifndef CAPTURE_QUEUE_H
#define CAPTURE_QUEUE_H

#include "real-backend/capture/scheduler/scheduler.h"

/* One question. It must stay at its address while it is in a queue. */
struct capture_task {
    /* The CIB is that of `result`. If that is NULL, make_cib returns it, malloc'd, when the task
     * starts. The caller frees the rest of `result`. */
    struct node_settle result;
    char *(*make_cib)(const struct capture_task *task);
    bool in_advance; /* it only gets a processor that no other task needs */
    /* For a CIB of capture_cib_drawn: the answer is that without the constraints which drew the
     * resources. There is none unless the cluster is at rest after exactly one transition. */
    bool is_failback;

    /* The queue's own. */
    enum { TASK_NEW, TASK_PLANNING, TASK_CONFIRMING, TASK_SIMULATING, TASK_DONE } stage;
    char *made;    /* what make_cib has returned */
    char *applied; /* the CIB with the planned transition recorded, while that is confirmed */
    struct node_settle plan; /* of the current call, unless it simulates */
    struct node_wave *wave;  /* that call, while it runs */
    uint64_t wave_number;
    struct capture_task *next;
};

struct capture_queue {
    const struct capture_scheduler *scheduler;
    struct capture_task *first; /* of the unfinished tasks, in the order of their arrival */
    uint32_t running;
    uint64_t waves; /* started so far */
};

/* Lets the task start when a processor is free. */
void capture_queue_add(struct capture_queue *queue, struct capture_task *task);

/* Adds the task if necessary, and works on the queue until its `result` is complete. */
void capture_queue_wait(struct capture_queue *queue, struct capture_task *task);

/* Removes the task if it is still in the queue, and frees its `result`. */
void capture_queue_cancel(struct capture_queue *queue, struct capture_task *task);

/* Follows copies of a CIB until the cluster is at rest, as node_settle does for one. */
void capture_settle(const struct capture_scheduler *scheduler, struct node_settle *tries,
                    size_t count);

#endif
