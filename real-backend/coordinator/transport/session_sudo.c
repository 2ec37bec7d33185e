/* See session_sudo.h. */
#include "real-backend/coordinator/session_sudo.h"

#include "core/driver/password.h"
#include "core/util/alloc.h"

#include <string.h>

static struct session_sudo *queue; /* the logins from SUDO_WAITING to SUDO_ANSWERED, in order */
static char *refuser;
static bool was_accepted;

const char *session_sudo_refuser(void)
{
    return refuser;
}

bool session_sudo_is_authenticating(const struct session_sudo *sudo)
{
    return sudo->phase == SUDO_STARTED || sudo->phase == SUDO_ANSWERED;
}

/* Writes without a copy. The pipe is empty, so only a login that has ended does not take it all. */
static void send_line(struct session_sudo *sudo, const char *line)
{
    uv_buf_t buf = uv_buf_init((char *)(uintptr_t)line, (unsigned)strlen(line));
    uv_try_write(sudo->input, &buf, 1);
}

/* ---- turns ---- */

static void leave_queue(struct session_sudo *sudo)
{
    struct session_sudo **link = &queue;
    while (*link != NULL && *link != sudo) {
        link = &(*link)->next;
    }
    if (*link != NULL) {
        *link = sudo->next;
    }
    sudo->next = NULL;
    sudo->phase = SUDO_OVER;
}

/* Logins of another loop are not waited for, because that loop rests while this one runs. */
static struct session_sudo *find_first(const uv_loop_t *loop)
{
    struct session_sudo *first = queue;
    while (first != NULL && first->input->loop != loop) {
        first = first->next;
    }
    return first;
}

static void fail_untried(struct session_sudo *sudo)
{
    leave_queue(sudo);
    sudo->calls->failed(
        sudo->ctx, xasprintf("not tried, because sudo on %s did not accept the password", refuser));
}

static void start_next(const uv_loop_t *loop)
{
    struct session_sudo *first;
    while ((first = find_first(loop)) != NULL && first->phase == SUDO_WAITING) {
        if (refuser != NULL) {
            fail_untried(first);
        } else {
            first->phase = SUDO_STARTED;
            send_line(first, "\n");
            first->calls->phase_changed(first->ctx);
        }
    }
}

static void enqueue(struct session_sudo *sudo)
{
    struct session_sudo **link = &queue;
    while (*link != NULL) {
        link = &(*link)->next;
    }
    *link = sudo;
    sudo->phase = SUDO_WAITING;
    sudo->calls->phase_changed(sudo->ctx);
    start_next(sudo->input->loop);
}

/* ---- results ---- */

void session_sudo_succeed(struct session_sudo *sudo)
{
    if (sudo->phase != SUDO_OVER) {
        was_accepted |= sudo->phase == SUDO_ANSWERED;
        leave_queue(sudo);
        sudo->calls->phase_changed(sudo->ctx);
        start_next(sudo->input->loop);
    }
}

/* sudo may end without a second prompt, as with passwd_tries=1. A broken connection hides the
 * result, so only a password that has worked before is tried again. */
char *session_sudo_end(struct session_sudo *sudo, struct session_text *text, bool broken)
{
    char *why = NULL;
    if (sudo->phase == SUDO_ANSWERED && !(broken && was_accepted)) {
        const char *error = session_text_last_error(text);
        why = xasprintf("sudo did not accept the password (%s); it is not tried again on any node",
                        *error != '\0' ? error : "no answer");
        refuser = refuser != NULL ? refuser : xstrdup(sudo->destination);
    }
    leave_queue(sudo);
    start_next(sudo->input->loop);
    return why;
}

/* ---- the node's messages ---- */

static void on_prompt(struct session_sudo *sudo, struct session_text *text)
{
    if (sudo->phase == SUDO_ANSWERED) {
        sudo->calls->failed(sudo->ctx, session_sudo_end(sudo, text, false));
    } else if (sudo->phase == SUDO_STARTED && refuser != NULL) {
        fail_untried(sudo);
        start_next(sudo->input->loop);
    } else if (sudo->phase == SUDO_STARTED) {
        sudo->phase = SUDO_ANSWERED;
        send_line(sudo, cau_password_line());
    }
}

void session_sudo_parse(struct session_sudo *sudo, struct session_text *text, const char *data,
                        size_t size)
{
    while (size > 0) {
        const char *end = memchr(data, '\n', size);
        size_t length = end != NULL ? (size_t)(end - data) + 1 : size;
        session_text_add_errors(text, data, length);
        data += length;
        size -= length;
        if (session_text_remove_error(text, SUDO_READY "\n") && sudo->phase == SUDO_LOGGING_IN) {
            enqueue(sudo);
        } else if (session_text_remove_error(text, SUDO_PROMPT "\n")) {
            on_prompt(sudo, text);
        } else if (session_text_remove_error(text, SUDO_ROOT "\n")) {
            session_sudo_succeed(sudo);
        }
    }
}
