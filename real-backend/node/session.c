/* The session: one loop between the coordinator's two pipes and the children's.
 *
 *     stdin ── requests ──► a job each ──┐
 *                           the watcher ─┴─ whole lines ──► queue ──► stdout
 *
 * Nothing here waits but poll: a coordinator that stands still fills the queue, which stops the
 * watcher (its looks would be old anyway) and the sending of files, but no other job. Does the
 * coordinator go away, the session ends; a job under way then talks to nobody and goes on. */
#include "real-backend/node/session.h"

#include "core/util/clock.h"
#include "real-backend/node/base/job.h"
#include "real-backend/node/cluster/document.h"
#include "real-backend/node/jobs.h"
#include "real-backend/node/kinds.h"
#include "real-backend/node/look.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#define LINE_MAX_BYTES ((size_t)64 << 20)
#define QUEUE_MAX      ((size_t)1 << 20) /* beyond it the watcher has to wait */
#define AGAIN_MS       1000              /* a watcher that died is not started more often */

struct session {
    struct child *children;
    size_t child_count;
    uint64_t *looks; /* LOOKs that the watcher was asked for and has not answered */
    size_t look_count;
    struct lines in, out;
    size_t out_sent; /* bytes at the front of `out` that have been written */
    uint64_t last_n;
    cau_msec watcher_at; /* no watcher before */
    enum cluster_kind kind;
    bool watching, watch_cluster, watch_inhibitors;
};

/* ---- lines up ---- */

static void say(struct session *session, const struct wire_said *said)
{
    CAU_TEXT(text);
    wire_write_said(&text, said);
    lines_add(&session->out, text.data, text.size);
}

static void say_end(struct session *session, uint64_t n, enum cau_result_code code,
                    const char *sentence)
{
    struct wire_said said = {.kind = WIRE_END, .n = n, .code = (uint8_t)code, .text = sentence};
    say(session, &said);
}

static void forget_look(struct session *session, uint64_t n)
{
    for (size_t i = 0; i < session->look_count; i++) {
        if ((session->looks[i] & ~LOOK_LOCK) == n) {
            session->looks[i] = session->looks[--session->look_count];
            return;
        }
    }
}

static void relay(void *ctx, const char *line, size_t size)
{
    struct session *session = ctx;
    uint64_t n = line_ends(line, size);
    for (size_t i = 0; n != 0 && i < session->child_count; i++) {
        if (session->children[i].n == n) {
            session->children[i].ended = true;
        }
    }
    if (n != 0) {
        forget_look(session, n);
    }
    lines_add(&session->out, line, size);
}

static void drop_line(void *ctx, const char *line, size_t size)
{
    (void)ctx;
    (void)line;
    (void)size;
}

/* ---- children ---- */

static struct child *watcher(struct session *session)
{
    for (size_t i = 0; i < session->child_count; i++) {
        if (session->children[i].n == 0 && !session->children[i].mute) {
            return &session->children[i];
        }
    }
    return NULL;
}

/* Every LOOK that is not answered, or the one, goes to the watcher (again). A full pipe means that
 * many are waiting there already: the next watcher is told again. */
static void pass_looks(struct session *session, size_t from)
{
    const struct child *child = watcher(session);
    for (size_t i = from; child != NULL && i < session->look_count; i++) {
        if (write(child->asks, &session->looks[i], sizeof session->looks[i]) < 0) {
            return;
        }
    }
}

static void start_watcher(struct session *session)
{
    struct child child;
    session->watcher_at = clock_monotonic_ms() + AGAIN_MS;
    if (watcher_start(&child, session->watch_cluster, session->watch_inhibitors, session->kind) ==
        0) {
        *ARRAY_APPEND(session->children, session->child_count) = child;
        pass_looks(session, 0);
    }
}

static void stop_watcher(struct session *session)
{
    struct child *child = watcher(session);
    if (child != NULL) {
        child->mute = true;
        kill(child->pid, SIGTERM);
    }
}

static void end_child(struct session *session, size_t index)
{
    struct child *child = &session->children[index];
    if (child->n != 0 && !child->ended) {
        say_end(session, child->n, CAU_RC_UNKNOWN, "the job ended without reporting a result");
    }
    child_done(child);
    session->children[index] = session->children[--session->child_count];
}

/* ---- requests ---- */

static void watch(struct session *session, const struct wire_request *request)
{
    const struct document_store *store = node_kinds[session->kind].store;
    if (store != NULL) {
        store->is_reachable(); /* reads its settings once, for all the children of a long session */
    }
    stop_watcher(session);
    session->watching = true;
    session->watch_cluster = request->cluster;
    session->watch_inhibitors = request->inhibitors;
    start_watcher(session);
    say_end(session, request->n, CAU_RC_OK, "");
}

static void cancel(struct session *session, const struct wire_request *request)
{
    for (size_t i = 0; i < session->child_count; i++) {
        const struct child *child = &session->children[i];
        if (child->n != 0 && child->n == request->target && !child->ended) {
            kill(child->pid, SIGTERM);
        }
    }
    say_end(session, request->n, CAU_RC_OK, "");
}

static void ask_look(struct session *session, uint64_t n, bool lock)
{
    *ARRAY_APPEND(session->looks, session->look_count) = n | (lock ? LOOK_LOCK : 0);
    pass_looks(session, session->look_count - 1);
}

static void start_job(struct session *session, const struct wire_request *request)
{
    struct child child;
    if (job_start(&child, request, session->kind) != 0) {
        say_end(session, request->n, CAU_RC_FAILED, "could not start a process for the request");
        return;
    }
    child.sends_files = request->verb == WIRE_FETCH || request->verb == WIRE_HISTORY;
    *ARRAY_APPEND(session->children, session->child_count) = child;
}

static void carry_out(struct session *session, const struct wire_request *request)
{
    if (request->n <= session->last_n) {
        say_end(session, request->n, CAU_RC_FAILED, "n must increase with each request");
        return;
    }
    session->last_n = request->n;
    if (request->verb == WIRE_WATCH) {
        watch(session, request);
    } else if (request->verb == WIRE_CANCEL) {
        cancel(session, request);
    } else if (request->verb == WIRE_LOOK && session->watching) {
        ask_look(session, request->n, request->lock);
    } else {
        start_job(session, request);
    }
}

static void read_line(void *ctx, const char *line, size_t size)
{
    struct session *session = ctx;
    CAU_AT_END(cau_pool_done) struct cau_pool pool = {0};
    struct wire_request request;
    CAU_OWNED char *why = NULL;
    if (wire_read_request(line, size - 1, &request, &pool, &why)) {
        carry_out(session, &request);
    } else {
        say_end(session, 0, CAU_RC_FAILED, why);
    }
}

/* Takes what has come; false: the coordinator is gone, or sends lines without end. */
static bool read_requests(struct session *session)
{
    if (session->in.size > LINE_MAX_BYTES) {
        fprintf(stderr, "caucus-node: a request is longer than the limit of %zu MiB\n",
                LINE_MAX_BYTES >> 20);
        return false;
    }
    return lines_read(&session->in, STDIN_FILENO, read_line, session);
}

/* ---- the loop ---- */

/* False: nobody reads any more. */
static bool write_lines(struct session *session)
{
    ssize_t written = write(STDOUT_FILENO, session->out.data + session->out_sent,
                            session->out.size - session->out_sent);
    if (written < 0) {
        return errno == EAGAIN || errno == EINTR;
    }
    session->out_sent += (size_t)written;
    if (session->out_sent >= session->out.size / 2) { /* else a long line takes quadratic time */
        lines_drop(&session->out, session->out_sent);
        session->out_sent = 0;
    }
    return true;
}

/* How long to wait: a watcher may have to be started again. */
static int patience(struct session *session)
{
    if (!session->watching || watcher(session) != NULL) {
        return -1;
    }
    cau_msec left = session->watcher_at - clock_monotonic_ms();
    return left > 0 ? (int)left : 0;
}

static bool turn(struct session *session)
{
    size_t count = session->child_count;
    CAU_OWNED struct pollfd *fds = xcalloc(count + 2, sizeof *fds);
    bool full = session->out.size - session->out_sent > QUEUE_MAX;
    fds[0] = (struct pollfd){.fd = STDIN_FILENO, .events = POLLIN};
    fds[1] = (struct pollfd){.fd = session->out.size > 0 ? STDOUT_FILENO : -1, .events = POLLOUT};
    for (size_t i = 0; i < count; i++) {
        const struct child *child = &session->children[i];
        bool held = full && (child->n == 0 || child->sends_files) && !child->mute;
        fds[2 + i] = (struct pollfd){.fd = held ? -1 : child->fd, .events = POLLIN};
    }
    if (poll(fds, count + 2, patience(session)) < 0 && errno != EINTR) {
        return false;
    }
    if (session->watching && patience(session) == 0) {
        start_watcher(session);
        return true;
    }
    for (size_t i = count; i-- > 0;) { /* from the back: one that is gone is filled by the last */
        struct child *child = &session->children[i];
        if (fds[2 + i].revents != 0 &&
            !lines_read(&child->lines, child->fd, child->mute ? drop_line : relay, session)) {
            end_child(session, i);
        }
    }
    if (fds[1].revents != 0 && !write_lines(session)) {
        return false;
    }
    return fds[0].revents == 0 || read_requests(session);
}

static void session_done(struct session *session)
{
    stop_watcher(session);
    for (size_t i = 0; i < session->child_count; i++) {
        session->children[i].pid = -1; /* its end is not waited for */
        child_done(&session->children[i]);
    }
    free(session->children);
    free(session->looks);
    free(session->in.data);
    free(session->out.data);
}

void node_session(enum cluster_kind kind)
{
    struct session session = {.kind = kind};
    int flags = fcntl(STDOUT_FILENO, F_GETFL);
    signal(SIGPIPE, SIG_IGN);
    fcntl(STDOUT_FILENO, F_SETFL, flags | O_NONBLOCK);
    struct wire_said hello = {
        .kind = WIRE_HELLO, .version = WIRE_VERSION, .at = clock_wall_ms(), .name = CAUCUS_VERSION};
    say(&session, &hello);
    while (turn(&session)) {
    }
    fcntl(STDOUT_FILENO, F_SETFL, flags);
    session_done(&session);
}
