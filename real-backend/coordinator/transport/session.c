/* A session with the helper on one node: see session.h.
 *
 *   RESTING ─► STARTING ─► UP ─┐         one child process at a time: ssh, or the helper itself
 *      ▲          │ ▲ no helper│         on this machine
 *      │          ▼ │          │
 *      │        COPYING        │         copies the helper, once per try
 *      └──────────┴────────────┘         any end: `down` with a sentence, and a rest
 *
 * A node of another architecture says so instead of hello; STARTING is repeated with its helper.
 *
 * With a password for sudo, STARTING and COPYING begin with the exchange of session_sudo.h.
 *
 * Login scripts may print before the helper starts. That is skipped, and quoted if no hello comes.
 *
 * A child has ended when its process is gone and its output is read to the end. A connection shared
 * with others (ControlMaster) can keep the output open longer than the process: after a moment it
 * is not waited for. The child gets a session of its own, so that an interrupt from the terminal
 * reaches the coordinator only. */
#include "real-backend/coordinator/session.h"

#include "core/driver/password.h"
#include "core/util/file.h"
#include "core/util/owned.h"
#include "core/util/utf8.h"
#include "real-backend/coordinator/session_command.h"
#include "real-backend/coordinator/session_sudo.h"
#include "real-backend/coordinator/session_text.h"

#include <fcntl.h>
#include <inttypes.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#define LINE_MAX_SIZE (256u << 20)          /* a look holds the CIB and two views of it */
#define HELLO_START   "{\"kind\":\"Hello\"" /* as wire.c writes it */
#define START_MS      30000                 /* until the helper says hello */
#define COPY_MS       120000
#define LINGER_MS     300  /* output after the process has gone */
#define STOP_MS       1000 /* after its input was closed, before it is killed */
#define REST_MIN_MS   300
#define REST_MAX_MS   3000

enum state { RESTING, STARTING, COPYING, UP, STOPPING };

struct real_session {
    uv_loop_t *loop;
    const struct real_cluster *cluster;
    char *destination;
    const struct real_session_calls *calls;
    void *ctx;
    uv_process_t process;
    uv_pipe_t in, out, err;
    uv_timer_t timer;
    struct cau_pool pool; /* of the line being told */
    struct cau_text line; /* what came of the next line */
    struct session_text text;
    struct session_sudo sudo;
    char *upload; /* the helper's file, until it is sent */
    size_t upload_size;
    char *why;     /* why we end the child ourselves, or NULL */
    char *machine; /* the architecture named by the last line before the hello, or NULL */
    struct real_helper helper;
    uint64_t n;
    uint64_t rest_ms;
    uint64_t began_at;  /* in the loop's time; each wait for a turn at sudo moves it forward */
    uint64_t queued_at; /* when the last such wait began */
    int64_t exit_status;
    int term_signal;
    enum state state;
    unsigned handles; /* of the child, that are open */
    bool exited, out_ended, copied;
    bool chosen; /* the helper was changed in this try */
};

static void begin(struct real_session *session);
static void ended(struct real_session *session);

/* ---- ends ---- */

static char *why_it_ended(struct real_session *session)
{
    const char *words = session_text_last_error(&session->text);
    if (session->why != NULL) {
        char *why = session->why;
        session->why = NULL;
        return why;
    }
    if (strstr(words, "Could not resolve hostname") != NULL) {
        return xasprintf("%s; specify its address in ~/.ssh/config or in a cluster file", words);
    }
    if (*words != '\0') {
        return xstrdup(words);
    }
    if (session->term_signal != 0) {
        return xasprintf("the connection was ended by signal %d", session->term_signal);
    }
    return session->state == UP
               ? xasprintf("the connection ended")
               : xasprintf("no helper answered (exit status %" PRId64 ")", session->exit_status);
}

static void timer_closed(uv_handle_t *handle)
{
    struct real_session *session = handle->data;
    cau_pool_done(&session->pool);
    cau_text_done(&session->line);
    free(session->why);
    free(session->machine);
    free(session->upload);
    free(session->destination);
    free(session);
}

static void handle_closed(uv_handle_t *handle)
{
    struct real_session *session = handle->data;
    if (--session->handles == 0) {
        ended(session);
    }
}

static void close_handle(uv_handle_t *handle)
{
    if (!uv_is_closing(handle)) {
        uv_close(handle, handle_closed);
    }
}

static void close_child(struct real_session *session)
{
    close_handle((uv_handle_t *)&session->in);
    close_handle((uv_handle_t *)&session->out);
    close_handle((uv_handle_t *)&session->err);
    close_handle((uv_handle_t *)&session->process); /* also one that could not start */
}

/* Ends the child; its exit does the rest. `why` (taken over) is told, the first one counts. */
static void end_child(struct real_session *session, char *why)
{
    if (session->why == NULL) {
        session->why = why;
    } else {
        free(why);
    }
    if (!session->exited) {
        uv_process_kill(&session->process, SIGKILL);
    }
}

static void on_timer(uv_timer_t *timer)
{
    struct real_session *session = timer->data;
    if (session->state == RESTING) {
        begin(session);
    } else if (session->exited) {
        close_child(session);
    } else {
        end_child(session, xasprintf("no answer within %ds",
                                     (session->state == COPYING ? COPY_MS : START_MS) / 1000));
    }
}

static void maybe_close(struct real_session *session)
{
    if (session->exited && session->out_ended) {
        close_child(session);
    } else if (session->exited) {
        uv_timer_start(&session->timer, on_timer, LINGER_MS, 0);
    }
}

static void on_child_exit(uv_process_t *process, int64_t status, int term_signal)
{
    struct real_session *session = process->data;
    session->exited = true;
    session->exit_status = status;
    session->term_signal = term_signal;
    maybe_close(session);
}

/* ---- what comes up ---- */

static void greeted(struct real_session *session, const struct wire_said *said)
{
    if (said->version != WIRE_VERSION) {
        end_child(session, xasprintf("the helper on the node uses version %" PRIu64
                                     " of the protocol, not %d",
                                     said->version, WIRE_VERSION));
        return;
    }
    session_sudo_succeed(&session->sudo);
    uv_timer_stop(&session->timer);
    session->state = UP;
    session->text.banner_size = 0;
    session->copied = false;
    session->rest_ms = REST_MIN_MS;
    session->calls->up(session->ctx, said);
}

/* The architecture that the line ends with, malloc'd, or NULL. */
static char *machine_in(const char *line, size_t size)
{
    const char *blank = memrchr(line, ' ', size);
    size_t marker = strlen(SESSION_OTHER_MACHINE);
    size_t before = blank == NULL ? 0 : (size_t)(blank - line) + 1;
    return before >= marker && memcmp(line + before - marker, SESSION_OTHER_MACHINE, marker) == 0
               ? xstrndup(line + before, size - before)
               : NULL;
}

/* Programs on a node may print any encoding. Notes stay as they are, because they carry files. */
static bool parse_reply(struct real_session *session, const char *line, size_t size,
                        struct wire_said *ret, char **reterr_why)
{
    if (!wire_read_said(line, size, ret, &session->pool, reterr_why)) {
        return false;
    }
    if (ret->kind == WIRE_NOTE || cau_utf8_valid_size(line, size) == size) {
        return true;
    }
    CAU_OWNED char *repaired = cau_utf8_repair(line, size);
    return wire_read_said(repaired, strlen(repaired), ret, &session->pool, reterr_why);
}

static void take_line(struct real_session *session, const char *line, size_t size)
{
    struct wire_said said;
    CAU_OWNED char *why = NULL;
    if (session->why != NULL || (session->state != STARTING && session->state != UP)) {
        return;
    }
    if (session->state == STARTING) {
        /* a banner need not end with a line break */
        const char *hello = memmem(line, size, HELLO_START, strlen(HELLO_START));
        if (hello == NULL) {
            cau_replace(&session->machine, machine_in(line, size));
            session_text_add_banner(&session->text, line, size);
            return;
        }
        size -= (size_t)(hello - line);
        line = hello;
    }
    if (!parse_reply(session, line, size, &said, &why)) {
        end_child(session,
                  xasprintf("invalid message from the helper: %s", why == NULL ? "" : why));
    } else if ((said.kind == WIRE_HELLO) != (session->state == STARTING)) {
        end_child(session, xasprintf("unexpected message from the helper: %s",
                                     cau_word(&wire_words_kind, said.kind)));
    } else if (said.kind == WIRE_HELLO) {
        greeted(session, &said);
    } else {
        session->calls->said(session->ctx, &said);
    }
    cau_pool_clear(&session->pool);
}

static void take_output(struct real_session *session, const char *data, size_t size)
{
    while (size > 0 && session->why == NULL && session->state != STOPPING) {
        const char *stop = memchr(data, '\n', size);
        size_t length = stop == NULL ? size : (size_t)(stop - data);
        if (session->line.size == 0 && stop != NULL && length <= LINE_MAX_SIZE) {
            take_line(session, data, length); /* whole: no need to keep it */
        } else if (session->line.size + length > LINE_MAX_SIZE) {
            end_child(session, xasprintf("the node sent a message above the limit of %u MiB",
                                         LINE_MAX_SIZE >> 20));
        } else {
            cau_text_add(&session->line, data, length);
            if (stop != NULL) {
                take_line(session, session->line.data, session->line.size);
                cau_text_clear(&session->line);
            }
        }
        length += stop != NULL;
        data += length;
        size -= length;
    }
}

static void give_room(uv_handle_t *handle, size_t suggested, uv_buf_t *ret)
{
    (void)handle;
    *ret = uv_buf_init(xmalloc(suggested), (unsigned)suggested);
}

static void on_read(uv_stream_t *stream, ssize_t got, const uv_buf_t *buf)
{
    struct real_session *session = stream->data;
    bool out = stream == (uv_stream_t *)&session->out;
    if (got > 0 && out) {
        take_output(session, buf->base, (size_t)got);
    } else if (got > 0) {
        session_sudo_parse(&session->sudo, &session->text, buf->base, (size_t)got);
    } else if (got < 0) {
        uv_read_stop(stream);
        session->out_ended = session->out_ended || out;
        maybe_close(session);
    }
    free(buf->base);
}

/* ---- what goes down ---- */

struct sending {
    uv_write_t write;
    char *data;
};

static void on_sent(uv_write_t *write, int status)
{
    CAU_OWNED struct sending *sending = (struct sending *)write;
    (void)status; /* a broken pipe is followed by the child's end */
    free(sending->data);
}

/* Takes `data` over. */
static bool send_bytes(struct real_session *session, char *data, size_t size)
{
    struct sending *sending = xmalloc(sizeof *sending);
    sending->data = data;
    uv_buf_t buf = uv_buf_init(data, (unsigned)size);
    if (size > UINT32_MAX ||
        uv_write(&sending->write, (uv_stream_t *)&session->in, &buf, 1, on_sent) < 0) {
        free(data);
        free(sending);
        return false;
    }
    return true;
}

static void on_shut(uv_shutdown_t *request, int status)
{
    (void)status;
    free(request);
}

/* Ends the child's input after what was written. */
static void end_input(struct real_session *session)
{
    uv_shutdown_t *request = xmalloc(sizeof *request);
    if (uv_shutdown(request, (uv_stream_t *)&session->in, on_shut) < 0) {
        free(request);
        end_child(session, NULL);
    }
}

static void send_upload(struct real_session *session)
{
    char *bytes = session->upload;
    session->upload = NULL;
    if (bytes != NULL && send_bytes(session, bytes, session->upload_size)) {
        end_input(session);
    } else {
        end_child(session, xasprintf("%s: cannot be read", session->helper.path));
    }
}

/* ---- sudo ---- */

static void on_sudo_phase(void *ctx)
{
    struct real_session *session = ctx;
    if (session->sudo.phase == SUDO_WAITING) {
        session->queued_at = uv_now(session->loop);
    } else if (session->sudo.phase == SUDO_STARTED) {
        session->began_at += uv_now(session->loop) - session->queued_at;
    }
    if (session->exited || session->why != NULL) {
        return;
    }
    if (session->state == STOPPING) {
        uv_timer_start(&session->timer, on_timer, STOP_MS, 0);
        end_input(session);
    } else if (session->sudo.phase == SUDO_WAITING) {
        uv_timer_stop(&session->timer); /* the login whose turn it is has a limit */
    } else {
        uv_timer_start(&session->timer, on_timer, session->state == COPYING ? COPY_MS : START_MS,
                       0);
    }
    if (session->state == COPYING && session->sudo.phase == SUDO_OVER) {
        send_upload(session);
    }
}

static void on_sudo_failed(void *ctx, char *why)
{
    end_child(ctx, why);
}

static const struct session_sudo_calls sudo_calls = {on_sudo_phase, on_sudo_failed};

/* Ends the exchange with sudo when the child has gone. */
static void end_sudo(struct real_session *session)
{
    bool failed = session_sudo_is_authenticating(&session->sudo);
    bool broken = session->term_signal != 0 || session->exit_status > 128;
    char *why = session_sudo_end(&session->sudo, &session->text, broken);
    if (why != NULL) {
        cau_replace(&session->why, why);
    } else if (failed) { /* its exit status must not be taken for a missing helper */
        session->why = why_it_ended(session);
    }
}

/* ---- the child ---- */

static int spawn(struct real_session *session, char *command)
{
    CAU_OWNED char *host = xstrdup(session->destination);
    CAU_OWNED char **argv = session_argv(session->cluster, host, command);
    uv_stdio_container_t stdio[3] = {{.flags = (uv_stdio_flags)(UV_CREATE_PIPE | UV_READABLE_PIPE),
                                      .data.stream = (uv_stream_t *)&session->in},
                                     {.flags = (uv_stdio_flags)(UV_CREATE_PIPE | UV_WRITABLE_PIPE),
                                      .data.stream = (uv_stream_t *)&session->out},
                                     {.flags = (uv_stdio_flags)(UV_CREATE_PIPE | UV_WRITABLE_PIPE),
                                      .data.stream = (uv_stream_t *)&session->err}};
    uv_process_options_t options = {.exit_cb = on_child_exit,
                                    .file = argv[0],
                                    .args = argv,
                                    .flags = UV_PROCESS_DETACHED,
                                    .stdio_count = 3,
                                    .stdio = stdio};
    return uv_spawn(session->loop, &session->process, &options);
}

/* Starts a child with this command; a failure to start ends like any other child. */
static void start(struct real_session *session, char *command, uint64_t limit_ms)
{
    uv_pipe_t *pipes[] = {&session->in, &session->out, &session->err};
    for (size_t i = 0; i < 3; i++) {
        uv_pipe_init(session->loop, pipes[i], 0);
        pipes[i]->data = session;
    }
    session->exited = session->out_ended = false;
    cau_replace(&session->machine, NULL);
    cau_text_clear(&session->line);
    session->text = (struct session_text){0};
    session->exit_status = session->term_signal = 0;
    session->process.data = session;
    bool has_password = cau_password_line() != NULL && *session->destination != '\0';
    session->sudo = (struct session_sudo){.calls = &sudo_calls,
                                          .ctx = session,
                                          .destination = session->destination,
                                          .input = (uv_stream_t *)&session->in,
                                          .phase = has_password ? SUDO_LOGGING_IN : SUDO_OVER};
    int rc = spawn(session, command);
    session->handles = 4;
    if (rc < 0) {
        session->exited = true;
        session->why = xasprintf("%s: %s",
                                 *session->destination == '\0' ? session->cluster->helper
                                                               : session->cluster->ssh[0],
                                 uv_strerror(rc));
        close_child(session);
        return;
    }
    uv_timer_start(&session->timer, on_timer, limit_ms, 0);
    uv_read_start((uv_stream_t *)&session->out, give_room, on_read);
    uv_read_start((uv_stream_t *)&session->err, give_room, on_read);
}

static void begin(struct real_session *session)
{
    CAU_OWNED char *command = session_start_command(&session->helper, session->cluster->kind);
    session->state = STARTING;
    start(session, command, START_MS);
}

static void begin_copy(struct real_session *session)
{
    cau_replace(&session->upload,
                cau_read_path(session->helper.path, INT32_MAX, &session->upload_size));
    CAU_OWNED char *command = session_copy_command(&session->helper, session->upload_size);
    session->state = COPYING;
    start(session, command, COPY_MS);
    if (!session->exited && session->sudo.phase == SUDO_OVER) {
        send_upload(session);
    }
}

static void go_down(struct real_session *session)
{
    if (session->state == STARTING) {
        session_text_add_banner(&session->text, session->line.data, session->line.size);
    }
    CAU_OWNED char *why = session_text_quote_banner(&session->text, why_it_ended(session));
    session->state = RESTING;
    session->chosen = false;
    uv_timer_start(&session->timer, on_timer, session->rest_ms, 0);
    session->rest_ms = 2 * session->rest_ms < REST_MAX_MS ? 2 * session->rest_ms : REST_MAX_MS;
    session->calls->down(session->ctx, why);
}

/* Is there no helper on the node, or one that is not whole? An empty file is a script that does
 * nothing, and has done it well. */
static bool lacks_helper(const struct real_session *session)
{
    return session->exit_status == 126 || session->exit_status == 127 ||
           (session->exit_status == 0 && session->term_signal == 0);
}

/* Has the node asked for the helper of another architecture, and is there one? */
static bool change_helper(struct real_session *session)
{
    if (session->chosen || session->machine == NULL || session->exit_status != 1) {
        return false;
    }
    session->chosen = true;
    session->text.banner_size = 0;
    return real_helper_choose(&session->helper, session->cluster->helper, session->machine,
                              &session->why);
}

/* The child is gone, all its handles are closed. */
static void ended(struct real_session *session)
{
    uv_timer_stop(&session->timer);
    end_sudo(session);
    if (session->state == STOPPING) {
        uv_close((uv_handle_t *)&session->timer, timer_closed);
    } else if (session->state == STARTING && session->why == NULL && change_helper(session)) {
        begin(session);
    } else if (session->state == STARTING && session->why == NULL && lacks_helper(session) &&
               !session->copied && *session->destination != '\0') {
        begin_copy(session);
    } else if (session->state == COPYING && session->why == NULL && session->term_signal == 0 &&
               session->exit_status == 0) {
        session->copied = true; /* once is enough, until it has said hello */
        if (session->calls->copied != NULL) {
            session->calls->copied(session->ctx);
        }
        if (session->state == COPYING) { /* not stopped meanwhile */
            begin(session);
        }
    } else {
        go_down(session);
    }
}

/* ---- life ---- */

struct real_session *real_session_new(uv_loop_t *loop, const struct real_cluster *cluster,
                                      const char *destination,
                                      const struct real_session_calls *calls, void *ctx)
{
    struct real_session *session = xcalloc(1, sizeof *session);
    session->destination = xstrdup(destination);
    cau_text_init(&session->line);
    session->loop = loop;
    session->began_at = uv_now(loop);
    session->cluster = cluster;
    session->calls = calls;
    session->ctx = ctx;
    session->rest_ms = REST_MIN_MS;
    real_helper_init(&session->helper, cluster->helper);
    session->timer.data = session;
    uv_timer_init(loop, &session->timer);
    session->state = RESTING; /* begins when the loop turns: no call comes from within here */
    uv_timer_start(&session->timer, on_timer, 0, 0);
    return session;
}

bool real_session_is_up(const struct real_session *session)
{
    return session->state == UP && session->why == NULL && !session->exited;
}

uint64_t real_session_time_left(const struct real_session *session, uint64_t timeout_ms)
{
    uint64_t now = session->sudo.phase == SUDO_WAITING ? session->queued_at : uv_now(session->loop);
    uint64_t deadline = session->began_at + timeout_ms;
    return deadline > now ? deadline - now : 0;
}

uint64_t real_session_send(struct real_session *session, struct wire_request *request)
{
    if (!real_session_is_up(session)) {
        return 0;
    }
    request->n = session->n + 1;
    CAU_TEXT(text);
    wire_write_request(&text, request);
    size_t size = text.size;
    return send_bytes(session, cau_text_take(&text), size) ? ++session->n : 0;
}

void real_session_stop(struct real_session *session)
{
    enum state was = session->state;
    session->state = STOPPING;
    if (was == STOPPING || session_sudo_is_authenticating(&session->sudo)) {
        return; /* an abandoned authentication would count as a failed one */
    }
    if (session->sudo.phase != SUDO_OVER) {
        free(session_sudo_end(&session->sudo, &session->text, true));
    }
    if (was == RESTING && session->handles == 0) {
        uv_close((uv_handle_t *)&session->timer, timer_closed);
    } else if (!session->exited) {
        uv_timer_start(&session->timer, on_timer, STOP_MS, 0);
        if (was == COPYING) {
            end_child(session, NULL);
        } else {
            end_input(session);
        }
    } else {
        maybe_close(session);
    }
}
