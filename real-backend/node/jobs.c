/* Forking jobs and the watcher: see jobs.h. A child keeps nothing of its session's but the pipe it
 * talks into: it must outlive the session without holding anybody's pipe open. */
#include "real-backend/node/jobs.h"

#include "real-backend/node/kinds.h"
#include "real-backend/node/look.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#define CHUNK     65536
#define ENDS_WITH "{\"kind\":\"End\"," /* how the table of wire.c begins such a line */

/* In the new process: nothing is open but 0, 1, 2 (nowhere) and the given two, moved to 3 and 4. */
static bool settle(int out, int asked)
{
    int null = open("/dev/null", O_RDWR);
    int a = fcntl(out, F_DUPFD, 10), b = asked < 0 ? -1 : fcntl(asked, F_DUPFD, 10);
    bool fine = null >= 0 && a >= 0 && (asked < 0 || b >= 0);
    for (int fd = 0; fine && fd < 3; fd++) {
        fine = dup2(null, fd) == fd;
    }
    fine = fine && dup3(a, 3, O_CLOEXEC) == 3 && (asked < 0 || dup3(b, 4, O_CLOEXEC) == 4);
    close_range(asked < 0 ? 4 : 5, ~0u, 0);
    signal(SIGPIPE, SIG_IGN);
    node_cancel_watch();
    return fine && setsid() >= 0;
}

/* Forks with a pipe from the child, and one to it if `ret->asks` is wanted. 0 in the child. */
static pid_t begin(struct child *ret, bool asks)
{
    int up[2] = {-1, -1}, down[2] = {-1, -1};
    if (pipe2(up, O_CLOEXEC) < 0 || (asks && pipe2(down, O_CLOEXEC) < 0)) {
        close(up[0]);
        close(up[1]);
        return -1;
    }
    sigset_t term, before; /* a CANCEL that comes at once waits until it can be heeded */
    sigemptyset(&term);
    sigaddset(&term, SIGTERM);
    sigprocmask(SIG_BLOCK, &term, &before);
    pid_t pid = fork();
    if (pid == 0) {
        if (!settle(up[1], down[0])) {
            _exit(70);
        }
        sigprocmask(SIG_SETMASK, &before, NULL);
        return 0;
    }
    sigprocmask(SIG_SETMASK, &before, NULL);
    close(up[1]);
    if (asks) {
        close(down[0]);
        fcntl(down[1], F_SETFL, O_NONBLOCK);
    }
    *ret = (struct child){.fd = up[0], .asks = down[1], .pid = pid};
    if (pid < 0) {
        child_done(ret);
    }
    return pid;
}

int job_start(struct child *ret, const struct wire_request *request, enum cluster_kind kind)
{
    pid_t pid = begin(ret, false);
    if (pid == 0) {
        struct node_job job = {
            .request = request, .out = 3, .kind = kind, .store = node_kinds[kind].store};
        node_find_verb(kind, request->verb)(&job);
        _exit(0);
    }
    ret->n = request->n;
    return pid < 0 ? -EAGAIN : 0;
}

int watcher_start(struct child *ret, bool cluster, bool inhibitors, enum cluster_kind kind)
{
    pid_t pid = begin(ret, true);
    if (pid == 0) {
        look_watch(3, 4, cluster, inhibitors, kind);
        _exit(0);
    }
    return pid < 0 ? -EAGAIN : 0;
}

static void make_room(struct lines *lines, size_t size)
{
    if (lines->data == NULL || lines->capacity - lines->size < size) {
        lines->capacity = lines->capacity * 2 + size + 1;
        lines->data = xrealloc(lines->data, lines->capacity);
    }
}

void lines_add(struct lines *lines, const char *data, size_t size)
{
    make_room(lines, size);
    memcpy(lines->data + lines->size, data, size);
    lines->size += size;
}

void lines_drop(struct lines *lines, size_t size)
{
    if (size > 0) {
        memmove(lines->data, lines->data + size, lines->size - size);
        lines->size -= size;
    }
}

bool lines_read(struct lines *lines, int fd, void (*each)(void *ctx, const char *line, size_t size),
                void *ctx)
{
    make_room(lines, CHUNK);
    ssize_t got = read(fd, lines->data + lines->size, CHUNK);
    if (got <= 0) {
        return got < 0 && (errno == EINTR || errno == EAGAIN);
    }
    size_t from = lines->size, begin = 0;
    lines->size += (size_t)got;
    for (char *end; (end = memchr(lines->data + from, '\n', lines->size - from)) != NULL;) {
        size_t next = (size_t)(end - lines->data) + 1;
        each(ctx, lines->data + begin, next - begin);
        begin = from = next;
    }
    lines_drop(lines, begin);
    return true;
}

uint64_t line_ends(const char *line, size_t size)
{
    CAU_AT_END(cau_pool_done) struct cau_pool pool = {0};
    struct wire_said said = {0};
    CAU_OWNED char *why = NULL;
    bool ends =
        starts_with_n(line, size, ENDS_WITH) && wire_read_said(line, size, &said, &pool, &why);
    return ends ? said.n : 0;
}

void child_done(struct child *child)
{
    node_close(&child->fd);
    node_close(&child->asks);
    if (child->pid > 0) {
        waitpid(child->pid, NULL, 0);
    }
    free(child->lines.data);
    *child = (struct child){.fd = -1, .asks = -1, .pid = -1};
}
