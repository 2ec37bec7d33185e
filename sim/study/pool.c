/* See pool.h. A worker reads tasks from one pipe and writes results to another. It is forked here,
 * with everything that was read before, and knows the rest by the tasks alone. When it dies, the
 * first run of its task that has not come in is the one that killed it; another worker goes on
 * behind that. */
#include "sim/study/pool.h"

#include "core/cli/run_count.h"
#include "core/util/file.h"
#include "core/util/owned.h"
#include "core/util/process.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <sys/wait.h>
#include <unistd.h>

#define STOP_MS 500 /* a signal that came just before waiting is seen at the latest then */

/* Tasks shrink towards the end, so that the workers finish together. */
#define TAIL_TASKS 8u
#define TASK_MIN   4u

#define BATCH_MAX 8192 /* bytes of results that a worker sends together */

enum { MADE, CANNOT, DIED };

struct message {
    uint64_t run, how;
    char row[SIM_POOL_ROW_MAX]; /* behind two of 64 bits: in place for whatever it is */
};

struct worker {
    pid_t pid;            /* 0: none */
    int tasks, results;   /* our ends */
    struct sim_task task; /* count 0: it has nothing to do */
    size_t got;           /* bytes of results that are not passed on yet */
    _Alignas(struct message) char batch[BATCH_MAX];
};

static size_t size_of(const struct sim_pool *pool)
{
    return offsetof(struct message, row) + pool->row_size;
}

bool sim_task_cut(struct sim_task *ret, uint32_t most, uint32_t *handed_out, uint32_t count)
{
    uint32_t left = count - *handed_out;
    uint32_t size = MIN(MAX(left / TAIL_TASKS, TASK_MIN), most);
    *ret = (struct sim_task){.first = *handed_out, .count = MIN(size, left)};
    *handed_out += ret->count;
    return ret->count > 0;
}

/* ---- in a worker ---- */

static bool send_message(const struct sim_pool *pool, const struct message *message, int fd)
{
    return cau_write_all(fd, (const char *)message, size_of(pool)) == 0;
}

static bool make_and_send(const struct sim_pool *pool, uint32_t cell, uint64_t run, int fd)
{
    struct message message = {.run = run, .how = CANNOT};
    if (pool->make(pool->ctx, cell, run, message.row)) {
        message.how = MADE;
    }
    return send_message(pool, &message, fd) && message.how == MADE;
}

/* False: it did not end by itself, or there was none. */
static bool ended(pid_t child, int *ret_code)
{
    int status = 0;
    while (child > 0 && waitpid(child, &status, 0) < 0) {
        if (errno != EINTR) {
            return false;
        }
    }
    *ret_code = WEXITSTATUS(status);
    return child > 0 && WIFEXITED(status);
}

static bool make_apart(const struct sim_pool *pool, uint32_t cell, uint64_t run, int fd)
{
    int code;
    pid_t child = process_fork();
    if (child == 0) {
        _exit(make_and_send(pool, cell, run, fd) ? 0 : 1);
    }
    if (ended(child, &code)) {
        return code == 0;
    }
    return send_message(pool, &(struct message){.run = run, .how = DIED}, fd);
}

/* Results are sent together: each write may wake the one above. */
static bool make_together(const struct sim_pool *pool, const struct sim_task *task, int fd)
{
    char batch[BATCH_MAX];
    size_t size = size_of(pool), used = 0;
    bool made = true;
    for (uint32_t i = 0; made && i < task->count; i++) {
        struct message message = {.run = task->first + i, .how = CANNOT};
        made = pool->make(pool->ctx, task->cell, message.run, message.row);
        message.how = made ? MADE : CANNOT;
        memcpy(batch + used, &message, size);
        used += size;
        if (!made || i + 1 == task->count || used + size > sizeof batch) {
            made = cau_write_all(fd, batch, used) == 0 && made;
            used = 0;
        }
    }
    return made;
}

static bool make_all(const struct sim_pool *pool, const struct sim_task *task, int fd)
{
    bool made = true;
    if (!pool->apart && !task->singly) {
        return make_together(pool, task, fd);
    }
    for (uint32_t i = 0; made && i < task->count; i++) {
        made = (pool->apart ? make_apart : make_and_send)(pool, task->cell, task->first + i, fd);
    }
    return made;
}

/* In a process of its own, since the next task's runs may share something else. If it dies, so does
 * this worker. */
static bool prepare_and_make(const struct sim_pool *pool, const struct sim_task *task, int fd)
{
    int code;
    pid_t child = process_fork();
    if (child == 0) {
        struct message message = {.run = task->first, .how = CANNOT};
        if (!pool->prepare(pool->ctx, task->cell, message.row)) {
            send_message(pool, &message, fd);
            _exit(1);
        }
        _exit(make_all(pool, task, fd) ? 0 : 1);
    }
    return ended(child, &code) && code == 0;
}

static void work(const struct sim_pool *pool, int tasks, int results)
{
    struct sim_task task;
    bool made = true;
    while (made && read(tasks, &task, sizeof task) == (ssize_t)sizeof task) {
        if (pool->enter != NULL) {
            pool->enter(pool->ctx, task.cell);
        }
        bool shared = pool->apart && pool->prepare != NULL && task.count > 1;
        made = (shared ? prepare_and_make : make_all)(pool, &task, results);
    }
    if (pool->leave != NULL) {
        pool->leave();
    }
}

/* ---- here ---- */

static void shut(struct worker *worker)
{
    close(worker->tasks);
    close(worker->results);
}

/* A worker keeps none of the others' pipes, or their end would not be seen. */
static int begin(const struct sim_pool *pool, struct worker *workers, struct worker *worker)
{
    int down[2], up[2];
    if (pipe2(down, O_CLOEXEC) != 0) {
        return -errno;
    }
    if (pipe2(up, O_CLOEXEC) != 0) {
        int error = errno;
        close(down[0]);
        close(down[1]);
        return -error;
    }
    pid_t pid = process_fork();
    int error = errno;
    if (pid == 0) {
        signal(SIGINT, SIG_IGN); /* the terminal tells the whole group; the one above decides */
        signal(SIGTERM, SIG_DFL);
        for (uint32_t i = 0; i < pool->jobs; i++) {
            if (workers[i].pid > 0) {
                shut(&workers[i]);
            }
        }
        close(down[1]);
        close(up[0]);
        work(pool, down[0], up[1]);
        _exit(0);
    }
    close(down[0]);
    close(up[1]);
    worker->pid = pid;
    worker->tasks = down[1];
    worker->results = up[0];
    worker->got = 0;
    if (pid < 0) {
        shut(worker);
        worker->pid = 0;
        return -error;
    }
    return 0;
}

static void end(struct worker *worker, bool at_once)
{
    if (worker->pid > 0) {
        if (at_once) {
            kill(worker->pid, SIGKILL);
        }
        shut(worker);
        process_wait(worker->pid);
    }
    worker->pid = 0;
}

/* Its task goes to it, or to a new one in its place. */
static int give(const struct sim_pool *pool, struct worker *workers, struct worker *worker)
{
    int rc = worker->pid > 0 ? 0 : begin(pool, workers, worker);
    return rc != 0 ? rc
                   : cau_write_all(worker->tasks, (const char *)&worker->task, sizeof worker->task);
}

/* Passes on the result of the task's first run, which then is no longer part of it. */
static int pass(const struct sim_pool *pool, struct sim_task *task, const void *row,
                char **reterr_why)
{
    uint64_t run = task->first++;
    task->count--;
    cau_run_count_add(1);
    return pool->took(pool->ctx, task->cell, run, row, reterr_why) ? 0 : -ECANCELED;
}

/* A worker has died, and taken a run along: which one is seen when they are made singly. */
static int bury(const struct sim_pool *pool, struct worker *workers, struct worker *worker,
                char **reterr_why)
{
    end(worker, true);
    if (worker->task.count > 0 && !pool->apart && !worker->task.singly) {
        worker->task.singly = true;
        return give(pool, workers, worker);
    }
    int rc = worker->task.count > 0 ? pass(pool, &worker->task, NULL, reterr_why) : 0;
    return rc == 0 && worker->task.count > 0 ? give(pool, workers, worker) : rc;
}

static bool is_stopped(const struct sim_pool *pool)
{
    return pool->stop != NULL && *pool->stop != 0;
}

static int hear(const struct sim_pool *pool, struct worker *workers, struct worker *worker,
                char **reterr_why)
{
    size_t size = size_of(pool), at = 0;
    ssize_t n = read(worker->results, worker->batch + worker->got, BATCH_MAX - worker->got);
    int rc = 0;
    if (n < 0) {
        return errno == EINTR ? 0 : -errno;
    }
    if (n == 0) {
        return bury(pool, workers, worker, reterr_why);
    }
    worker->got += (size_t)n;
    for (; rc == 0 && worker->got - at >= size && !is_stopped(pool); at += size) {
        struct message message;
        memcpy(&message, worker->batch + at, size);
        if (message.how == CANNOT) {
            *reterr_why = xstrdup(message.row);
            return -EINVAL;
        }
        assert(message.run == worker->task.first);
        rc = pass(pool, &worker->task, message.how == MADE ? message.row : NULL, reterr_why);
    }
    worker->got -= at;
    memmove(worker->batch, worker->batch + at, worker->got);
    return rc;
}

/* Gives whoever has nothing to do something; *ret_busy: how many are at work. */
static int hand_out(const struct sim_pool *pool, struct worker *workers, uint32_t *ret_busy)
{
    int rc = 0;
    *ret_busy = 0;
    for (uint32_t i = 0; rc == 0 && i < pool->jobs; i++) {
        struct sim_task task;
        if (workers[i].task.count == 0 && pool->next(pool->ctx, &task)) {
            workers[i].task = task;
            rc = give(pool, workers, &workers[i]);
        }
        *ret_busy += workers[i].task.count > 0;
    }
    return rc;
}

/* Waits for news from any of them, or for a signal. */
static int wait_for_any(const struct sim_pool *pool, struct worker *workers, struct pollfd *polls,
                        char **reterr_why)
{
    for (uint32_t i = 0; i < pool->jobs; i++) {
        polls[i] =
            (struct pollfd){.fd = workers[i].pid > 0 ? workers[i].results : -1, .events = POLLIN};
    }
    if (poll(polls, pool->jobs, STOP_MS) < 0) {
        return errno == EINTR ? 0 : -errno;
    }
    for (uint32_t i = 0; i < pool->jobs; i++) {
        int rc = polls[i].revents != 0 ? hear(pool, workers, &workers[i], reterr_why) : 0;
        if (rc != 0) {
            return rc;
        }
    }
    return 0;
}

static int run_all(const struct sim_pool *pool, struct worker *workers, struct pollfd *polls,
                   char **reterr_why)
{
    uint32_t busy = 0;
    for (;;) {
        if (is_stopped(pool)) {
            return 1;
        }
        int rc = hand_out(pool, workers, &busy);
        if (rc != 0 || busy == 0) {
            return rc;
        }
        cau_run_count_add(0); /* one run may take long */
        rc = wait_for_any(pool, workers, polls, reterr_why);
        if (rc != 0) {
            return rc;
        }
    }
}

int sim_pool_run(const struct sim_pool *pool, char **reterr_why)
{
    CAU_OWNED struct worker *workers = xcalloc(pool->jobs, sizeof *workers);
    CAU_OWNED struct pollfd *polls = xcalloc(pool->jobs, sizeof *polls);
    struct sigaction ignore = {.sa_handler = SIG_IGN}, before;
    assert(pool->row_size <= SIM_POOL_ROW_MAX);
    *reterr_why = NULL;
    sigaction(SIGPIPE, &ignore, &before); /* a worker that died is noticed when it is heard */
    int rc = run_all(pool, workers, polls, reterr_why);
    cau_run_count_erase();
    for (uint32_t i = 0; i < pool->jobs; i++) {
        end(&workers[i], rc != 0);
    }
    sigaction(SIGPIPE, &before, NULL);
    if (rc < 0 && *reterr_why == NULL) {
        *reterr_why = xasprintf("a worker process failed: %s", strerror(-rc));
    }
    return rc;
}
