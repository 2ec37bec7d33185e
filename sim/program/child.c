/* See child.h. */
#include "sim/program/child.h"

#include "core/util/clock.h"
#include "core/util/owned.h"
#include "core/util/process.h"
#include "core/util/strv.h"
#include "core/util/units.h"
#include "sim/program/supervisor.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#define REPLY_MAX     (16u << 20)
#define EXIT_GRACE_MS 1000

struct child {
    struct child *next;
    char *path;
    pid_t supervisor;
    int error;     /* errno, if the supervisor could not be started */
    int input[2];  /* the reading end stays open here, so that a write never raises SIGPIPE */
    int output[2]; /* only the reading end is open */
    int socket[2]; /* to the supervisor; likewise */
};

static struct child *children;

static int start(struct child *child)
{
    if (pipe2(child->input, O_CLOEXEC) != 0 || pipe2(child->output, O_CLOEXEC) != 0 ||
        socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, child->socket) != 0 ||
        (child->supervisor = fork()) < 0) {
        return errno;
    }
    if (child->supervisor == 0) {
        supervisor_run(child->path, child->input[0], child->output[1], child->socket[1]);
    }
    close(child->output[1]);
    close(child->socket[1]);
    fcntl(child->input[1], F_SETFL, O_NONBLOCK);
    return 0;
}

struct child *child_get(const char *path)
{
    for (struct child *child = children; child != NULL; child = child->next) {
        if (streq(child->path, path)) {
            return child;
        }
    }
    struct child *child = xcalloc(1, sizeof *child);
    *child = (struct child){.next = children, .path = xstrdup(path)};
    child->error = start(child);
    children = child;
    return child;
}

/* Returns false if the descriptor is not ready by the deadline. */
static bool wait_until_ready(int fd, short events, int64_t deadline)
{
    int ready;
    do {
        int64_t left = deadline - clock_monotonic_ms();
        ready = poll(&(struct pollfd){.fd = fd, .events = events}, 1, left > 0 ? (int)left : 0);
    } while (ready < 0 && errno == EINTR);
    return ready > 0;
}

/* Makes the supervisor kill the program, unless that has exited, and returns its status. */
static int end_program(const struct child *child)
{
    int status = -ECHILD;
    shutdown(child->socket[0], SHUT_WR);
    while (read(child->socket[0], &status, sizeof status) < 0 && errno == EINTR) {
    }
    return status;
}

void child_kill(struct child *child)
{
    if (child->error == 0) {
        end_program(child);
    }
}

/* Explains the end of the program's output. */
static char *describe_exit(const struct child *child, int64_t deadline)
{
    if (!wait_until_ready(child->socket[0], POLLIN, deadline)) {
        return xstrdup("closed its output instead of replying");
    }
    int status = end_program(child);
    if (status < 0) {
        return xasprintf("could not be started: %s%s", strerror(-status),
                         status == -ENOEXEC || status == -ENOENT
                             ? "; a script must name an installed interpreter after #! in line 1"
                             : "");
    }
    return status > 128
               ? xasprintf("was ended by signal %d (%s)", status - 128, strsignal(status - 128))
               : xasprintf("exited with code %d instead of replying", status);
}

static bool send_line(const struct child *child, const struct cau_text *line, int64_t deadline)
{
    for (size_t sent = 0; sent < line->size;) {
        ssize_t count = write(child->input[1], line->data + sent, line->size - sent);
        if (count > 0) {
            sent += (size_t)count;
            continue;
        }
        /* A program that exits or prints meanwhile is dealt with when its output is read. */
        struct pollfd events[] = {{.fd = child->input[1], .events = POLLOUT},
                                  {.fd = child->output[0], .events = POLLIN}};
        int64_t left = deadline - clock_monotonic_ms();
        if (left <= 0 || (poll(events, 2, (int)left) > 0 && events[0].revents == 0)) {
            return false;
        }
    }
    return true;
}

char *child_exchange(struct child *child, const struct cau_text *line, int64_t timeout_ms,
                     struct cau_text *reply)
{
    cau_text_clear(reply);
    if (child->error != 0) {
        return xasprintf("could not be started: %s", strerror(child->error));
    }
    int64_t deadline = clock_monotonic_ms() + timeout_ms;
    bool sent = send_line(child, line, deadline);
    char *newline = NULL;
    while (newline == NULL) {
        char buffer[4096], limit[CAU_UNIT_MAX];
        if (!wait_until_ready(child->output[0], POLLIN, deadline)) {
            return xasprintf("did not reply with a whole line within %s (reply_timeout); check "
                             "that it flushes its output",
                             cau_duration_write(timeout_ms * 1000000, limit));
        }
        ssize_t count = read(child->output[0], buffer, sizeof buffer);
        if (count <= 0) {
            return describe_exit(child, deadline);
        }
        cau_text_add(reply, buffer, (size_t)count);
        if (reply->size > REPLY_MAX) {
            return xasprintf("printed a line of more than %u MiB", REPLY_MAX >> 20);
        }
        newline = memchr(reply->data + reply->size - count, '\n', (size_t)count);
    }
    if (newline != reply->data + reply->size - 1) {
        return xstrdup("printed more than one line; other output belongs on stderr");
    }
    reply->data[--reply->size] = '\0';
    return sent ? NULL : xstrdup("replied before it had read the message");
}

void child_stop_all(void)
{
    while (children != NULL) {
        struct child *child = children;
        if (child->error == 0) {
            close(child->input[1]);
            wait_until_ready(child->socket[0], POLLIN, clock_monotonic_ms() + EXIT_GRACE_MS);
            end_program(child);
            process_wait(child->supervisor);
            close(child->input[0]);
            close(child->output[0]);
            close(child->socket[0]);
        }
        children = child->next;
        free(child->path);
        free(child);
    }
}
