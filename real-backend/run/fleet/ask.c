/* Runs a command for each cluster. The children write into files in memory, so none of them waits
 * for a reader. */
#include "core/cli/run_count.h"
#include "core/driver/exit.h"
#include "core/driver/password.h"
#include "core/util/file.h"
#include "core/util/process.h"
#include "real-backend/run/fleet/fleet.h"

#include <errno.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#define OUTPUT_MAX ((size_t)256 << 20)

struct child {
    pid_t pid; /* 0: it is not running */
    int out, err;
};

int fleet_check_nodes(const struct run_request *request, const struct snapshot *snapshot,
                      const struct run_told *told)
{
    int code = CAU_EXIT_UNREACHABLE;
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        const struct snapshot_node *node = &snapshot->nodes[i];
        if (told[i].answered) {
            code = 0;
        } else if (node->facts.member && node->facts.kind == CAU_KIND_MEMBER) {
            run_say(request, "the reports on %s cannot be read: %s", node->name,
                    told[i].failure != NULL ? told[i].failure : "no answer in time");
        }
    }
    return code;
}

static struct strv make_command(const struct run_request *request, const struct strv *command,
                                const char *address)
{
    const struct cau_options *options = &request->options;
    struct strv argv = {0};
    strv_add_all(&argv, command);
    strv_add(&argv, FLEET_CHILD_FLAG);
    strv_add(&argv, address);
    if (options->credential != NULL) {
        strv_addf(&argv, "--credential=%s", options->credential);
    }
    if (request->versions) {
        strv_add(&argv, "--versions");
    }
    if (request->backend != NULL) {
        strv_addf(&argv, "--backend=%s", request->backend);
    }
    for (uint32_t i = 0; i < options->receiver_count; i++) {
        strv_addf(&argv, "--notify=%s", options->receivers[i]);
    }
    if (cau_password_line() != NULL) {
        strv_add(&argv, CAU_PASSWORD_CHILD_FLAG);
    }
    return argv;
}

static struct process describe_process(const struct strv *argv, const struct child *child)
{
    return (struct process){.argv = (const char *const *)argv->list,
                            .program = "caucus-run",
                            .sibling = true,
                            .in = PROCESS_DEV_NULL,
                            .out = PROCESS_TO(child->out),
                            .err = PROCESS_TO(child->err)};
}

/* Returns 0 or -errno. Either way, finish_child closes the files. */
static int open_files(struct child *child)
{
    child->out = memfd_create("stdout", MFD_CLOEXEC);
    child->err = memfd_create("stderr", MFD_CLOEXEC);
    return child->out < 0 || child->err < 0 ? -errno : 0;
}

/* Returns the malloc'd contents, or NULL. */
static char *read_and_close(int fd)
{
    if (fd < 0) {
        return NULL;
    }
    char *text = lseek(fd, 0, SEEK_SET) == 0 ? cau_read_all(fd, OUTPUT_MAX, &(size_t){0}) : NULL;
    close(fd);
    return text;
}

/* `result` is that of process_wait. `captured` is the child's output, or NULL if its file has it.
 */
static void finish_child(struct child *child, int result, const char *captured,
                         struct fleet_row *row)
{
    CAU_OWNED char *output = read_and_close(child->out), *errors = read_and_close(child->err);
    STRV lines = {0};
    strv_split(&lines, wire_text(errors), "\n");
    for (uint32_t i = 0; i < lines.count; i++) {
        const char *colon =
            starts_with(lines.list[i], "caucus ") ? strstr(lines.list[i], ": ") : NULL;
        strv_add(&row->notes, colon != NULL ? colon + 2 : lines.list[i]);
    }
    row->status = cJSON_Parse(captured != NULL ? captured : output);
    row->code = result;
    if (result < 0) {
        strv_addf(&row->notes, "its process cannot be started: %s", strerror(-result));
        row->code = CAU_EXIT_INTERNAL;
    } else if (result > 128) {
        strv_addf(&row->notes, "its process was ended by signal %d", result - 128);
        row->code = CAU_EXIT_INTERNAL;
    } else if (result == 0 && row->status == NULL) {
        strv_add(&row->notes, "its status cannot be read");
        row->code = CAU_EXIT_INTERNAL;
    }
    child->pid = 0;
}

/* ---- side by side ---- */

static bool start_child(const struct run_request *request, const struct strv *command,
                        struct child *child, struct fleet_row *row)
{
    STRV argv = make_command(request, command, row->address);
    int rc = open_files(child);
    const struct process process = describe_process(&argv, child);
    child->pid = rc < 0 ? rc : process_start(&process);
    if (child->pid < 0) {
        finish_child(child, child->pid, NULL, row);
    }
    return child->pid != 0;
}

/* Waits until one of the running children ends, and returns its index. A shell may have left this
 * process other children. */
static size_t wait_for_any(const struct child *children, size_t count)
{
    for (;;) {
        siginfo_t ended = {0};
        bool failed = waitid(P_ALL, 0, &ended, WEXITED | WNOWAIT) != 0;
        for (size_t i = 0; i < count; i++) {
            if (children[i].pid != 0 && (failed || children[i].pid == ended.si_pid)) {
                return i;
            }
        }
        process_wait(ended.si_pid);
    }
}

static void ask_in_parallel(const struct run_request *request, const struct strv *command,
                            struct fleet_row *rows, size_t count)
{
    CAU_OWNED struct child *children = xcalloc(count, sizeof *children);
    size_t jobs = request->jobs > 0 ? request->jobs : FLEET_JOBS_DEFAULT;
    for (size_t next = 0, running = 0; next < count || running > 0;) {
        if (next < count && running < jobs) {
            running += start_child(request, command, &children[next], &rows[next]);
            next++;
        } else {
            CAU_OWNED char *progress =
                xasprintf("%zu of %zu clusters have answered", next - running, count);
            cau_progress_line(progress);
            size_t i = wait_for_any(children, next);
            cau_progress_line(NULL);
            finish_child(&children[i], process_wait(children[i].pid), NULL, &rows[i]);
            running--;
        }
    }
}

/* ---- with a password for sudo ---- */

/* One account often serves all clusters, and a few failed authentications lock it. A password that
 * one cluster accepts may be wrong on the next, so no two are ever asked together. A child whose
 * password was refused exits neither with 0 nor as unreachable. */
static void ask_one_by_one(const struct run_request *request, const struct strv *command,
                           struct fleet_row *rows, size_t count)
{
    const struct fleet_row *failed = NULL;
    for (struct fleet_row *row = rows; row < rows + count; row++) {
        if (failed != NULL) {
            strv_addf(&row->notes,
                      "not asked after the error of %s, so that a wrong password fails only once",
                      failed->address);
            row->code = failed->code;
            continue;
        }
        STRV argv = make_command(request, command, row->address);
        CAU_OWNED char *output = NULL;
        struct child child = {0};
        int rc = open_files(&child);
        const struct process process = describe_process(&argv, &child);
        rc = rc < 0 ? rc : cau_password_capture(&process, OUTPUT_MAX, &output);
        finish_child(&child, rc, output, row);
        failed = row->code != 0 && row->code != CAU_EXIT_UNREACHABLE ? row : NULL;
    }
}

void fleet_ask(const struct run_request *request, const struct strv *command,
               struct fleet_row *rows, size_t count)
{
    signal(SIGCHLD, SIG_DFL); /* if our parent ignored it, the exit codes would be lost */
    if (cau_password_line() != NULL) {
        ask_one_by_one(request, command, rows, count);
    } else {
        ask_in_parallel(request, command, rows, count);
    }
}
