/* Running a program to its end, and the small things around it: see tool.h.
 *
 * One loop waits for whatever comes first: output, room for input, the end of the child, the limit,
 * a CANCEL. SIGCHLD and SIGTERM are blocked but while it waits (ppoll), so none is missed and no
 * descriptor is needed for them. A grandchild that keeps a pipe open is not waited for. Of several
 * programs under way each has its own loop, one after the other: what another says or owes
 * meanwhile waits in its pipes. */
#include "real-backend/node/base/tool.h"

#include "core/util/clock.h"
#include "core/util/process.h"
#include "core/util/strv.h"
#include "core/util/utf8.h"
#include "real-backend/node/base/busy.h"
#include "real-backend/node/base/environment.h"
#include "real-backend/node/base/job.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#define ERRORS_MAX (64u << 10)
#define LINGER_MS  200 /* how long what is still in a pipe is waited for after the child ended */
#define PATH       "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

/* ---- canceling ---- */

static volatile sig_atomic_t canceled;

static void on_term(int signal_number)
{
    (void)signal_number;
    canceled = 1;
}

static void on_child(int signal_number)
{
    (void)signal_number; /* it is enough that ppoll returns */
}

void node_cancel_watch(void)
{
    struct sigaction action = {.sa_handler = on_term};
    sigaction(SIGTERM, &action, NULL);
}

bool node_canceled(void)
{
    return canceled != 0;
}

/* ---- signals, while anything is under way ---- */

static struct {
    unsigned runs;
    struct sigaction child, pipe; /* as they were before the first of them */
    sigset_t mask, waiting;       /* likewise; the mask while waiting */
} signals;

static void signals_take(void)
{
    if (signals.runs++ > 0) {
        return;
    }
    struct sigaction child = {.sa_handler = on_child}, ignore = {.sa_handler = SIG_IGN};
    sigset_t blocked;
    sigemptyset(&blocked);
    sigaddset(&blocked, SIGCHLD);
    sigaddset(&blocked, SIGTERM);
    sigprocmask(SIG_BLOCK, &blocked, &signals.mask);
    signals.waiting = signals.mask;
    sigdelset(&signals.waiting, SIGCHLD);
    sigaction(SIGCHLD, &child, &signals.child);
    sigaction(SIGPIPE, &ignore, &signals.pipe);
}

static void signals_give_back(void)
{
    if (--signals.runs > 0) {
        return;
    }
    sigaction(SIGCHLD, &signals.child, NULL);
    sigaction(SIGPIPE, &signals.pipe, NULL);
    sigprocmask(SIG_SETMASK, &signals.mask, NULL);
}

/* ---- one run ---- */

enum { IN, OUT, ERR, PIPES };

struct stream {
    char *data;
    size_t size, capacity, max;
};

struct node_tool_run {
    struct node_tool *tool;
    struct stream streams[PIPES]; /* IN: unused */
    size_t fed;                   /* of the input */
    cau_msec started, begun, kill_at, end_at;
    pid_t child;
    int fds[PIPES];  /* our ends; -1 closed */
    int owed[PIPES]; /* bytes that were in its pipes when it ended: they are read in any case */
    int wait_status;
    bool ended, termed;
};

/* Hands out whole lines, and at the end the last one without its end. */
static void give_lines(struct node_tool_run *run, struct stream *stream, bool last)
{
    size_t begin = 0;
    for (char *end; (end = memchr(stream->data + begin, '\n', stream->size - begin)) != NULL;) {
        *end = '\0';
        run->tool->line(run->tool->ctx, stream->data + begin, (size_t)(end - stream->data) - begin);
        begin = (size_t)(end - stream->data) + 1;
    }
    memmove(stream->data, stream->data + begin, stream->size - begin);
    stream->size -= begin;
    if (last && stream->size > 0) {
        stream->data[stream->size] = '\0';
        run->tool->line(run->tool->ctx, stream->data, stream->size);
        stream->size = 0;
    }
}

/* Room for one more read. A stream at its limit is read on and dropped: of standard error the end
 * is kept, since that is where the reason stands; a line beyond the limit is cut in pieces. */
static bool make_room(struct node_tool_run *run, int which)
{
    struct stream *stream = &run->streams[which];
    if (stream->size + 1 < stream->capacity) {
        return true;
    }
    if (stream->capacity < stream->max) {
        stream->capacity = stream->capacity == 0 ? 4096 : stream->capacity * 2;
        stream->data = xrealloc(stream->data, stream->capacity);
        return true;
    }
    if (which == OUT && run->tool->line != NULL) {
        give_lines(run, stream, true);
    } else if (which == ERR) {
        stream->size /= 2;
        memmove(stream->data, stream->data + stream->size, stream->size);
    } else {
        return false;
    }
    return true;
}

/* Reads what is there; false: the pipe has ended. */
static bool take(struct node_tool_run *run, int which)
{
    struct stream *stream = &run->streams[which];
    char dropped[4096];
    bool room = make_room(run, which);
    ssize_t got = room ? read(run->fds[which], stream->data + stream->size,
                              stream->capacity - stream->size - 1)
                       : read(run->fds[which], dropped, sizeof dropped);
    if (got <= 0) {
        return got < 0 && (errno == EAGAIN || errno == EINTR);
    }
    int owed = run->owed[which];
    run->owed[which] = got < owed ? owed - (int)got : 0;
    if (room) {
        bool ends_line = memchr(stream->data + stream->size, '\n', (size_t)got) != NULL;
        stream->size += (size_t)got;
        stream->data[stream->size] = '\0';
        if (which == OUT && run->tool->line != NULL && ends_line) {
            give_lines(run, stream, false);
        }
    } else if (which == OUT) {
        run->tool->output_truncated = true;
    }
    return true;
}

/* Gives the child what it takes; false: all is given, or it wants no more. */
static bool feed(struct node_tool_run *run)
{
    const char *input = run->tool->input;
    size_t left = strlen(input + run->fed);
    ssize_t given = left == 0 ? 0 : write(run->fds[IN], input + run->fed, left);
    if (given < 0) {
        return errno == EAGAIN || errno == EINTR;
    }
    run->fed += (size_t)given;
    return input[run->fed] != '\0';
}

/* A query whose answer was cut has failed. What changes something, such as an installer or a user's
 * command, runs to its end however much it prints. */
static bool is_useless(const struct node_tool *tool)
{
    return tool->output_truncated && !tool->steady && !tool->holds_busy && !tool->inherits &&
           tool->grace_ms == 0;
}

static void end_early(struct node_tool_run *run, cau_msec now)
{
    struct node_tool *tool = run->tool;
    bool over = tool->limit_ms > 0 && now >= run->begun + tool->limit_ms;
    if (!run->termed && (over || is_useless(tool) || (node_canceled() && !tool->steady))) {
        tool->timed_out = over;
        run->termed = true;
        run->kill_at = now + tool->grace_ms;
        kill(-run->child, tool->grace_ms > 0 ? SIGTERM : SIGKILL);
    } else if (run->termed && now >= run->kill_at) {
        kill(-run->child, SIGKILL);
        run->kill_at = CAU_NEVER;
    }
}

/* Until when to wait for the next thing, in milliseconds from now; -1: for as long as it takes. */
static cau_msec patience(const struct node_tool_run *run, cau_msec now)
{
    cau_msec until = CAU_NEVER;
    if (run->ended) {
        until = run->end_at;
    } else if (run->termed) {
        until = run->kill_at;
    } else if (run->tool->limit_ms > 0) {
        until = run->begun + run->tool->limit_ms;
    }
    return until == CAU_NEVER ? -1 : until > now ? until - now : 0;
}

static void wait_for_more(struct node_tool_run *run)
{
    struct pollfd fds[PIPES];
    for (int i = 0; i < PIPES; i++) {
        fds[i] = (struct pollfd){.fd = run->fds[i], .events = i == IN ? POLLOUT : POLLIN};
    }
    cau_msec left = patience(run, clock_monotonic_ms());
    struct timespec limit = {.tv_sec = left / 1000, .tv_nsec = left % 1000 * 1000000};
    if (ppoll(fds, PIPES, left < 0 ? NULL : &limit, &signals.waiting) <= 0) {
        return;
    }
    for (int i = 0; i < PIPES; i++) {
        if (fds[i].revents != 0 && !(i == IN ? feed(run) : take(run, i))) {
            node_close(&run->fds[i]);
            run->owed[i] = 0;
        }
    }
}

/* What it wrote before it ended is not lost because we are slow; what its children write later may
 * be. */
static void count_owed(struct node_tool_run *run)
{
    for (int i = OUT; i < PIPES; i++) {
        if (run->fds[i] < 0 || ioctl(run->fds[i], FIONREAD, &run->owed[i]) < 0) {
            run->owed[i] = 0;
        }
    }
}

static void follow(struct node_tool_run *run)
{
    for (;;) {
        cau_msec now = clock_monotonic_ms();
        if (!run->ended && waitpid(run->child, &run->wait_status, WNOHANG) == run->child) {
            run->ended = true;
            run->end_at = now + LINGER_MS;
            run->tool->took_ms = now - run->started;
            node_close(&run->fds[IN]);
            count_owed(run);
        }
        bool quiet = run->fds[OUT] < 0 && run->fds[ERR] < 0;
        bool owed = run->owed[OUT] > 0 || run->owed[ERR] > 0;
        if (run->ended && (quiet || (!owed && now >= run->end_at))) {
            break;
        }
        if (!run->ended) {
            end_early(run, now);
        }
        wait_for_more(run);
    }
    if (run->termed) { /* whoever is left of its group */
        kill(-run->child, SIGKILL);
    }
}

/* ---- starting ---- */

/* A small fixed environment, what tests pass on, and the caller's, which overrides both. */
static void build_environment(struct strv *ret, const char *const *more)
{
    bool test = getenv("CAUCUS_NODE_ROOT") != NULL;
    strv_add(ret, test ? "LANG=C" : PATH);
    strv_add(ret, "LC_ALL=C");
    strv_add(ret, "CHARSET=UTF-8"); /* else GLib, and so Pacemaker, refuses non-ASCII arguments */
    strv_add(ret, "HOME=/root");
    for (char **own = environ; test && *own != NULL; own++) {
        if (starts_with(*own, "CAUCUS_NODE_") || starts_with(*own, "PATH=")) {
            strv_add(ret, *own);
        }
    }
    for (; more != NULL && *more != NULL; more++) {
        environment_set(ret, *more);
    }
}

static pid_t spawn(const struct node_tool *tool, const int theirs[PIPES])
{
    STRV env = {0};
    build_environment(&env, tool->env);
    struct process process = {.argv = tool->argv,
                              .program = tool->program,
                              .env = tool->inherits ? NULL : (const char *const *)env.list,
                              .in = tool->input == NULL ? PROCESS_DEV_NULL : PROCESS_TO(theirs[IN]),
                              .out = PROCESS_TO(theirs[OUT]),
                              .err = PROCESS_TO(theirs[ERR]),
                              .extra_number = NODE_BUSY_FD,
                              .isolated = true};
    if (tool->holds_busy && node_busy_fd() >= 0) {
        process.extra = PROCESS_TO(node_busy_fd());
    }
    return process_start(&process);
}

/* Pipes to and from it, the far ends kept from every other child; ours do not block. */
static int start(struct node_tool_run *run)
{
    int theirs[PIPES] = {-1, -1, -1}, rc = 0;
    for (int i = run->tool->input == NULL ? OUT : IN; i < PIPES && rc == 0; i++) {
        int ends[2];
        rc = pipe2(ends, O_CLOEXEC) < 0 ? -errno : 0;
        if (rc == 0) {
            run->fds[i] = ends[i == IN ? 1 : 0];
            theirs[i] = ends[i == IN ? 0 : 1];
            fcntl(run->fds[i], F_SETFL, O_NONBLOCK);
        }
    }
    if (rc == 0) {
        run->child = spawn(run->tool, theirs);
        rc = run->child < 0 ? run->child : 0;
    }
    for (int i = 0; i < PIPES; i++) {
        node_close(&theirs[i]);
        if (rc != 0) {
            node_close(&run->fds[i]);
        }
    }
    return rc;
}

static char *text_of(struct stream *stream)
{
    if (stream->data == NULL) {
        return xcalloc(1, 1);
    }
    stream->data[stream->size] = '\0';
    return stream->data;
}

int node_tool_begin(struct node_tool *tool)
{
    struct node_tool_run *run = xcalloc(1, sizeof *run);
    tool->run = NULL;
    *run =
        (struct node_tool_run){.tool = tool, .fds = {-1, -1, -1}, .started = clock_monotonic_ms()};
    run->streams[OUT].max = NODE_OUTPUT_MAX;
    /* An installer, whose output is read by lines, may name a failure long before it ends. */
    run->streams[ERR].max = tool->line != NULL ? NODE_OUTPUT_MAX : ERRORS_MAX;
    signals_take();
    tool->error = start(run);
    if (tool->error != 0) {
        signals_give_back();
        free(run);
        return tool->error;
    }
    tool->run = run;
    return 0;
}

int node_tool_end(struct node_tool *tool)
{
    struct node_tool_run *run = tool->run;
    tool->output = tool->errors = NULL;
    tool->timed_out = tool->output_truncated = false;
    tool->took_ms = 0;
    tool->status = 127;
    if (run == NULL) {
        return tool->error != 0 ? tool->error : -ECHILD;
    }
    run->begun = clock_monotonic_ms(); /* what came before, nobody heard what it said */
    follow(run);
    node_close(&run->fds[OUT]);
    node_close(&run->fds[ERR]);
    if (tool->line != NULL && run->streams[OUT].size > 0) {
        give_lines(run, &run->streams[OUT], true);
    }
    signals_give_back();
    tool->output_size = run->streams[OUT].size;
    tool->output = text_of(&run->streams[OUT]);
    tool->errors = text_of(&run->streams[ERR]);
    tool->status = WIFSIGNALED(run->wait_status) ? 128 + WTERMSIG(run->wait_status)
                                                 : WEXITSTATUS(run->wait_status);
    if (is_useless(tool) && tool->status == 0) { /* it ended before it could be killed */
        tool->status = 128 + SIGKILL;
    }
    tool->run = NULL;
    free(run);
    return 0;
}

int node_tool_run(struct node_tool *tool)
{
    node_tool_begin(tool);
    return node_tool_end(tool);
}

void node_tool_done(struct node_tool *tool)
{
    free(tool->output);
    free(tool->errors);
    tool->output = tool->errors = NULL;
}

char *node_tool_transcript(const struct node_tool *tool)
{
    size_t skipped = tool->output_size > ERRORS_MAX ? tool->output_size - ERRORS_MAX : 0;
    CAU_OWNED char *text = xasprintf("%s%s", tool->output + skipped, tool->errors);
    return cau_utf8_repair(text, strlen(text));
}

char *node_program_digest(const char *word, char buf[SHA256_HEX_SIZE])
{
    const char *rest = starts_with(word, "/usr/") ? word + strlen("/usr") : word;
    struct stat status;
    if (*word != '/' || starts_with(rest, "/bin/") || starts_with(rest, "/sbin/") ||
        stat(word, &status) != 0 || !S_ISREG(status.st_mode)) {
        return NULL;
    }
    int fd = open(word, O_RDONLY | O_CLOEXEC);
    size_t size = (size_t)status.st_size;
    char *data = mmap(NULL, size, PROT_READ, MAP_PRIVATE, fd, 0); /* an installer can be large */
    node_close(&fd);
    if (data == MAP_FAILED) {
        return NULL;
    }
    bool is_program = (status.st_mode & 0111) != 0 || starts_with_n(data, size, "#!");
    char *digest = is_program ? sha256_hex(data, size, buf) : NULL;
    munmap(data, size);
    return digest;
}

char *node_tool_take(struct node_tool *tool)
{
    char *output = tool->status == 0 ? tool->output : NULL;
    tool->output = output != NULL ? NULL : tool->output;
    node_tool_done(tool);
    return output;
}

char *node_tool_output(struct node_tool tool)
{
    node_tool_run(&tool);
    return node_tool_take(&tool);
}
