/* See password.h. */
#include "core/driver/password.h"

#include "core/driver/exit.h"
#include "core/driver/redact.h"
#include "core/util/file.h"
#include "core/util/plain.h"
#include "core/util/process.h"
#include "core/util/strv.h"
#include "core/util/trust.h"
#include "core/util/units.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <termios.h>
#include <unistd.h>

/* Older versions of sudo read 255 bytes, and would take the rest for a second attempt. */
#define PASSWORD_MAX 254
#define TERMINAL     "terminal"
#define CHILD_FD     3

static char *selected;
static int selected_fd = -1;
static char line[PASSWORD_MAX + 3]; /* with "\r\n" and a terminator */
static bool attempted, loaded;

const char *cau_password_select(const char *source)
{
    const char *number = skip_prefix(source, "fd:"), *command = skip_prefix(source, "command:");
    uint64_t fd = 0;
    if (selected != NULL) {
        return "given more than once";
    }
    if (number != NULL && cau_whole_read(number, 0, INT32_MAX, &fd)) {
        int mode = fcntl((int)fd, F_GETFL);
        if (mode < 0 || (mode & O_ACCMODE) == O_WRONLY || fd == STDOUT_FILENO ||
            fd == STDERR_FILENO) {
            return "that descriptor is not open for input";
        }
        selected_fd = (int)fd;
        fcntl(selected_fd, F_SETFD, selected_fd == STDIN_FILENO ? 0 : FD_CLOEXEC);
    } else if (!streq(source, TERMINAL) && (command == NULL || *command == '\0')) {
        return "must be terminal, fd:N or command:COMMAND, never the password itself";
    }
    selected = xstrdup(source);
    return NULL;
}

/* ---- reading ---- */

/* Reads the first line without a buffer, which would keep a copy. Returns 0 or -errno. */
static int read_line(int fd)
{
    for (size_t size = 0; size < sizeof line - 1; size++) {
        ssize_t got = read(fd, &line[size], 1);
        if (got < 0) {
            return -errno;
        }
        if (got == 0 || line[size] == '\n') {
            size -= size > 0 && line[size - 1] == '\r';
            line[size] = '\0';
            if (size == 0 || size > PASSWORD_MAX || strcspn(line, "\r") != size) {
                return -EBADMSG;
            }
            memcpy(&line[size], "\n", 2);
            return 0;
        }
    }
    return -EBADMSG;
}

static volatile sig_atomic_t interruption;

static void on_signal(int number)
{
    interruption = number;
}

/* Prompts with the echo turned off. A signal takes effect once the echo is back. */
static int ask(int fd)
{
    static const int signals[] = {SIGINT, SIGQUIT, SIGTERM, SIGHUP, SIGTSTP};
    struct sigaction before[ARRAY_SIZE(signals)];
    struct termios usual;
    if (tcgetattr(fd, &usual) != 0) {
        return -errno;
    }
    for (size_t i = 0; i < ARRAY_SIZE(signals); i++) {
        struct sigaction action = {.sa_handler = signals[i] == SIGTSTP ? SIG_IGN : on_signal};
        sigaction(signals[i], &action, &before[i]);
    }
    struct termios silent = usual;
    silent.c_lflag &= ~(tcflag_t)ECHO;
    int rc = tcsetattr(fd, TCSAFLUSH, &silent) == 0 ? 0 : -errno;
    if (rc == 0) {
        dprintf(fd, "Password for sudo on the nodes: ");
        rc = interruption == 0 ? read_line(fd) : -EINTR;
        tcsetattr(fd, TCSAFLUSH, &usual);
        dprintf(fd, "\n");
    }
    for (size_t i = 0; i < ARRAY_SIZE(signals); i++) {
        sigaction(signals[i], &before[i], NULL);
    }
    if (interruption != 0) {
        raise(interruption);
    }
    return rc;
}

/* Returns the exit code for a result of read_line. */
static int check_line(int rc, char **reterr_why)
{
    if (rc == -EBADMSG) {
        *reterr_why = xasprintf("the password must be one line of 1 to %d bytes", PASSWORD_MAX);
    } else if (rc < 0) {
        *reterr_why = xasprintf("the password cannot be read: %s", strerror(-rc));
    }
    return rc < 0 ? CAU_EXIT_INPUT : 0;
}

static int load_from_terminal(char **reterr_why)
{
    int fd = open("/dev/tty", O_RDWR | O_CLOEXEC);
    if (fd < 0) {
        *reterr_why = xstrdup("there is no terminal to ask at; use fd:N or command:COMMAND");
        return CAU_EXIT_USAGE;
    }
    int rc = ask(fd);
    close(fd);
    return check_line(rc, reterr_why);
}

/* Closes the descriptor, through which a child could read a file again from its start. */
static int load_from_descriptor(int fd, char **reterr_why)
{
    bool is_terminal = isatty(fd);
    int rc = is_terminal ? ask(fd) : read_line(fd);
    if (fd != STDIN_FILENO) {
        close(fd);
    } else if (!is_terminal && freopen("/dev/null", "r", stdin) == NULL) {
        rc = -errno;
    }
    return check_line(rc, reterr_why);
}

static int load_from_command(const char *command, char **reterr_why)
{
    const char *const argv[] = {"/bin/sh", "-c", command, NULL};
    int output = -1;
    *reterr_why = cau_trust_check_command(command);
    if (*reterr_why != NULL) {
        return CAU_EXIT_INPUT;
    }
    pid_t pid = process_open(&(struct process){.argv = argv}, &output);
    if (pid < 0) {
        return check_line(pid, reterr_why);
    }
    int rc = read_line(output);
    for (char ignored; rc == 0 && read(output, &ignored, 1) > 0;) {
        continue; /* password managers print further fields */
    }
    close(output);
    int status = process_wait(pid);
    if (status != 0 && status != 128 + SIGPIPE) {
        *reterr_why = xasprintf("the command failed with exit code %d", status);
        return CAU_EXIT_INPUT;
    }
    return check_line(rc, reterr_why);
}

int cau_password_load(char **reterr_why)
{
    if (selected == NULL || loaded) {
        return 0;
    }
    attempted = true;
    prctl(PR_SET_DUMPABLE, 0); /* no core dump, and no debugger of the same user */
    mlock(line, sizeof line);  /* not in swap, as far as the limits allow */
    const char *command = skip_prefix(selected, "command:");
    CAU_OWNED char *why = NULL;
    int code = command != NULL    ? load_from_command(command, &why)
               : selected_fd >= 0 ? load_from_descriptor(selected_fd, &why)
                                  : load_from_terminal(&why);
    loaded = code == 0;
    if (!loaded) {
        *reterr_why = xasprintf(CAU_PASSWORD_FLAG ": %s", why);
    }
    return code;
}

/* ---- using ---- */

bool cau_password_is_unused(void)
{
    return selected != NULL && !attempted;
}

const char *cau_password_line(void)
{
    return loaded ? line : NULL;
}

static bool is_secret_source(void)
{
    /* With these, curl and the clients of databases take credentials. */
    static const char *const flags[] = {" -u", " --user", " -H", " --header", " -p", " -a"};
    bool has_flag = false;
    for (size_t i = 0; i < ARRAY_SIZE(flags); i++) {
        has_flag |= strstr(selected, flags[i]) != NULL;
    }
    CAU_OWNED char *shown = cau_plain_line(cau_redact(selected));
    return starts_with(selected, "command:") &&
           (!loaded || has_flag || !streq(shown, selected) || strchr(selected, '`') != NULL ||
            memmem(selected, strlen(selected), line, strlen(line) - 1) != NULL);
}

const char *cau_password_later_source(void)
{
    return selected != NULL && (selected_fd >= 0 || is_secret_source()) ? TERMINAL : selected;
}

bool cau_password_is_exposed_by(const char *text)
{
    return selected != NULL && strstr(text, "command:") != NULL && is_secret_source();
}

int cau_password_capture(const struct process *process, size_t max, char **ret_output)
{
    int ends[2];
    if (!loaded) {
        return process_capture(process, max, ret_output);
    }
    *ret_output = NULL;
    if (pipe2(ends, O_CLOEXEC) != 0) {
        return -errno;
    }
    struct process child = *process;
    child.extra = PROCESS_TO(ends[0]);
    child.extra_number = CHILD_FD;
    int rc = cau_write_all(ends[1], line, strlen(line));
    close(ends[1]);
    if (rc == 0) {
        rc = process_capture(&child, max, ret_output);
    }
    close(ends[0]);
    return rc;
}
