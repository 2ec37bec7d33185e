/* See outside.h. */
#include "real-backend/coordinator/outside.h"

#include "core/driver/words.h"
#include "core/util/clock.h"
#include "core/util/file.h"
#include "core/util/plain.h"
#include "core/util/strv.h"
#include "core/util/trust.h"
#include "real-backend/node/base/tool.h"
#include "real-backend/protocol/wire.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/utsname.h>
#include <sys/wait.h>
#include <unistd.h>

#define HTTP_MS        20000
#define NOT_EXECUTABLE 126 /* as the shell exits */

/* ---- children ---- */

bool real_child_begin(struct real_child *ret, void (*work)(const void *ctx, int socket),
                      const void *ctx)
{
    int ends[2];
    sigset_t all, before;
    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0) {
        return false;
    }
    sigfillset(&all);
    sigprocmask(SIG_BLOCK, &all, &before); /* the run's handlers are not the child's */
    pid_t pid = fork();
    if (pid == 0) {
        setsid();
        signal(SIGINT, SIG_IGN);
        signal(SIGCHLD, SIG_DFL);
        node_cancel_watch();
        sigprocmask(SIG_SETMASK, &before, NULL);
        int null = open("/dev/null", O_RDWR);
        for (int fd = 0; fd < 3; fd++) {
            dup2(null, fd);
        }
        dup3(ends[1], 3, O_CLOEXEC);
        close_range(4, ~0u, 0);
        work(ctx, 3);
        _exit(0);
    }
    sigprocmask(SIG_SETMASK, &before, NULL);
    close(ends[1]);
    if (pid < 0) {
        close(ends[0]);
        return false;
    }
    *ret = (struct real_child){pid, ends[0]};
    return true;
}

void real_child_end(struct real_child *child)
{
    if (child->pid != 0) {
        close(child->socket);
        kill(child->pid, SIGTERM);
        waitpid(child->pid, NULL, 0);
        child->pid = 0;
    }
}

/* ---- programs ---- */

char *real_log_output(const char *run_dir, const char *heading, const char *output)
{
    if (run_dir == NULL || *output == '\0') {
        return xstrdup("");
    }
    char now[32];
    CAU_OWNED char *dir = realpath(run_dir, NULL);
    CAU_OWNED char *path = xasprintf("%s/" REAL_OUTPUT_FILE, dir != NULL ? dir : run_dir);
    CAU_OWNED char *entry = xasprintf("== %s %s\n%s%s", cau_word_time(clock_wall_ms(), now),
                                      heading, output, ends_with(output, "\n") ? "" : "\n");
    int fd = open(path, O_WRONLY | O_APPEND | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);
    int rc = fd >= 0 ? cau_write_all(fd, entry, strlen(entry)) : -errno;
    if (fd >= 0) {
        close(fd);
    }
    struct utsname host = {0};
    uname(&host);
    return rc == 0 ? xasprintf("; its output is in %s on %s", path, host.nodename)
                   : xasprintf("; its output is lost: %s: %s", path, strerror(-rc));
}

void real_said_done(struct real_said *said)
{
    free(said->output);
    free(said->why);
}

static char *last_line(const char *text)
{
    size_t end = strlen(text);
    while (end > 0 && strchr(" \t\r\n", text[end - 1]) != NULL) {
        end--;
    }
    const char *begin = memrchr(text, '\n', end);
    begin = begin != NULL ? begin + 1 : text;
    return end == 0 ? NULL : cau_plain_line(xstrndup(begin, (size_t)(text + end - begin)));
}

char *real_outside_find(const char *program)
{
    CAU_OWNED char *folders = xasprintf("%s:/usr/sbin:/usr/bin", wire_text(getenv("PATH")));
    for (char *rest = folders, *folder; (folder = strsep(&rest, ":")) != NULL;) {
        char *path = xasprintf("%s/%s", folder, program);
        if (*folder == '/' && access(path, X_OK) == 0) {
            return path;
        }
        free(path);
    }
    return NULL;
}

/* Returns NULL, or why the program has given no answer (malloc'd). */
static char *run_program(struct node_tool *tool)
{
    CAU_OWNED char *program = real_outside_find(tool->argv[0]);
    tool->program = program;
    tool->inherits = true;
    int rc = node_tool_run(tool);
    tool->program = NULL;
    if (rc != 0) {
        return xasprintf("%s: %s", tool->argv[0], strerror(-rc));
    }
    return tool->timed_out ? xasprintf("no answer within %ds", (int)(tool->limit_ms / 1000)) : NULL;
}

struct real_said real_outside_run(const char *const *argv, const char *input, cau_msec limit_ms)
{
    NODE_TOOL tool = {.argv = argv, .input = input, .limit_ms = limit_ms};
    char *why = run_program(&tool);
    if (why != NULL) {
        return (struct real_said){.status = REAL_NO_ANSWER, .why = why};
    }
    struct real_said said = {tool.status, tool.output, last_line(tool.errors)};
    tool.output = NULL;
    said.why = said.why != NULL ? said.why : last_line(said.output);
    said.why = said.why != NULL ? said.why : xasprintf("exit code %d", said.status);
    return said;
}

struct real_said real_outside_command(const char *command, const char *input, cau_msec limit_ms,
                                      const char *run_dir, const char *heading)
{
    char *unsafe = cau_trust_check_command(command);
    if (unsafe != NULL) {
        return (struct real_said){.status = NOT_EXECUTABLE, .why = unsafe};
    }
    const char *const argv[] = {"sh", "-c", command, NULL};
    NODE_TOOL tool = {.argv = argv, .input = input, .limit_ms = limit_ms};
    CAU_OWNED char *why = run_program(&tool);
    CAU_OWNED char *output = tool.output != NULL ? node_tool_transcript(&tool) : NULL;
    CAU_OWNED char *where = real_log_output(run_dir, heading, wire_text(output));
    if (why != NULL) {
        return (struct real_said){.status = REAL_NO_ANSWER, .why = xasprintf("%s%s", why, where)};
    }
    return (struct real_said){.status = tool.status,
                              .why = xasprintf("exit code %d%s", tool.status, where)};
}

/* ---- HTTP ---- */

static bool is_url(const char *text)
{
    return starts_with(text, "http://") || starts_with(text, "https://");
}

/* The address and headers as curl's configuration, which quotes a line much as JSON does. Returns
 * NULL, or why there are none. */
static char *say_address(struct cau_text *config, const char *where, const char *path)
{
    char *why = NULL;
    CAU_OWNED char *text =
        is_url(where) ? xstrdup(where) : cau_trust_read(where, &(size_t){0}, &why);
    char *rest = text != NULL && strncmp(text, "\xef\xbb\xbf", 3) == 0 ? text + 3 : text;
    bool found = false;
    for (char *line; (line = strsep(&rest, "\r\n")) != NULL;) {
        line += strspn(line, " \t");
        if (*line == '\0' || *line == '#') {
            continue;
        }
        if (!found && !is_url(line)) {
            break;
        }
        int size = (int)strcspn(line, " \t");
        size -= *path == '/' && line[size - 1] == '/';
        CAU_OWNED char *url = xasprintf("%.*s%s", size, line, path);
        cau_text_say(config, found ? "header = " : "url = ");
        cau_text_quote(config, found ? line : url);
        cau_text_say(config, "\n");
        found = true;
    }
    return found || why != NULL
               ? why
               : xasprintf("%s: must start with a URL, http://... or https://...", where);
}

char *real_outside_check_http(const char *where)
{
    CAU_OWNED char *curl = real_outside_find("curl");
    CAU_TEXT(config);
    return curl != NULL ? say_address(&config, where, "") : xasprintf("needs the program curl");
}

struct real_said real_outside_http(const char *where, const char *path, const char *more)
{
    static const char *const argv[] = {"curl",         "--disable", "--silent",
                                       "--show-error", "--fail",    "--globoff",
                                       "--config",     "-",         NULL};
    CAU_TEXT(config);
    char *why = say_address(&config, where, path);
    cau_text_say(&config, "location\nmax-redirs = 0\n"); /* a redirection is a failure */
    cau_text_say(&config, more);
    return why != NULL ? (struct real_said){.status = REAL_NO_ANSWER, .why = why}
                       : real_outside_run(argv, config.data, HTTP_MS);
}
