/* The user's scripts on the node, and what must be so before anything is done to it.
 *
 * A coordinator that slept through its own replacement is refused: the node is marked busy, and
 * then it is asked whether the lock is still held under the caller's key. In this order a
 * successor, who takes the lock and then looks, either is seen here or sees the mark. */
#include "real-backend/node/base/job.h"
#include "real-backend/node/confine.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>
#include <sysexits.h>

#define SCRIPT_MS   ((cau_msec)6 * 3600 * 1000) /* the coordinator's limit comes first */
#define GRACE_MS    10000
#define INTERPRETER 256

bool node_must_hold(struct node_job *job)
{
    enum cau_result_code code = node_held(job);
    if (code == CAU_RC_UNKNOWN && node_canceled()) { /* the cancel has ended the query */
        node_say_end(job, CAU_RC_CANCELED, 0, "canceled before it began");
    } else if (code != CAU_RC_OK) {
        if (code == CAU_RC_STALE) {
            node_say_end(
                job, code, 0,
                "this coordinator does not hold the lock, or this node has seen a newer owner");
        } else {
            node_say_end(job, code, 0,
                         "cannot determine who holds the lock: this node has no quorum, or %s does "
                         "not answer",
                         job->kind == KIND_PATRONI ? "etcd" : "Pacemaker");
        }
    }
    return code == CAU_RC_OK;
}

bool node_may_begin(struct node_job *job, const char *what)
{
    if (!node_busy_begin(job, what)) {
        node_say_end(job, CAU_RC_FAILED, EBUSY, "%s: another operation is in progress on this node",
                     what);
        return false;
    }
    return node_must_hold(job);
}

/* ---- scripts ---- */

/* By hand, and not by the kernel: where the file lies nothing may be executed, as a rule. Adds the
 * arguments that come before the file. */
static void add_interpreter(struct strv *argv, const char *text)
{
    size_t size = strcspn(text, "\n");
    if (!starts_with(text, "#!") || size >= INTERPRETER) {
        strv_add(argv, "/bin/sh");
        return;
    }
    CAU_OWNED char *line = xstrndup(text + 2, size - 2);
    for (size -= 2; size > 0 && strchr(" \t\r", line[size - 1]) != NULL;) {
        line[--size] = '\0';
    }
    char *argument = line + strspn(line, " \t");
    strv_add(argv, strsep(&argument, " \t\r"));
    if (argument != NULL) {
        strv_add(argv, argument + strspn(argument, " \t"));
    }
}

/* Sends the output as a note, because the text of the END goes into reports. EX_TEMPFAIL, 75, means
 * "not now": nothing is wrong, and it is worth asking again. */
static void say_script(struct node_job *job, const struct node_tool *tool)
{
    CAU_OWNED char *output = node_tool_transcript(tool);
    node_say_note(job, "output", output);
    bool not_now = tool->status == EX_TEMPFAIL && !tool->timed_out;
    if (tool->status == 0) {
        node_say_ok(job);
        return;
    }
    node_say_end(job, not_now ? CAU_RC_REFUSED : CAU_RC_FAILED, tool->status,
                 "the %s-update script %s with exit code %d", job->request->name,
                 tool->timed_out ? "timed out"
                 : not_now       ? "reports \"not now\""
                                 : "failed",
                 tool->status);
}

static void run_script(struct node_job *job, struct strv *argv, int fd)
{
    const struct wire_request *request = job->request;
    add_interpreter(argv, wire_text(request->text));
    strv_addf(argv, "/proc/self/fd/%d", fd);
    CAU_OWNED char *name = xasprintf("CAUCUS_SCRIPT=%s", wire_text(request->name));
    CAU_OWNED char *run = xasprintf("CAUCUS_RUN=%s", wire_text(request->run));
    CAU_OWNED char *node = xasprintf("CAUCUS_NODE=%s", wire_text(request->node));
    const char *const env[] = {name, run, node, NULL};
    NODE_TOOL tool = {.argv = (const char *const *)argv->list,
                      .env = env,
                      .limit_ms = SCRIPT_MS,
                      .grace_ms = GRACE_MS};
    int rc = node_tool_run(&tool);
    if (rc != 0) {
        node_say_end(job, CAU_RC_FAILED, -rc, "%s: %s", argv->list[0], strerror(-rc));
    } else {
        say_script(job, &tool);
    }
}

void node_script(struct node_job *job)
{
    const char *name = wire_text(job->request->name), *text = wire_text(job->request->text);
    bool pre = strcmp(name, "pre") == 0;
    if (!pre && strcmp(name, "post") != 0) {
        node_say_end(job, CAU_RC_FAILED, 0, "Script: name must be pre or post, is \"%s\"", name);
        return;
    }
    if (!node_may_begin(job, pre ? "PreScript" : "PostScript")) {
        return;
    }
    STRV argv = {0};
    CAU_OWNED char *why = confine_read(wire_text(job->request->configuration), &argv);
    if (why != NULL) {
        node_say_unfit(job, CAU_WHY_NO_CONFIGURATION, 0, why);
        return;
    }
    NODE_FD fd = node_memory_file("script", 0, text);
    if (fd >= 0 && fchmod(fd, 0555) == 0) { /* whoever it is run as may read it */
        run_script(job, &argv, fd);
    } else {
        node_say_end(job, CAU_RC_FAILED, errno, "could not store the script in memory: %s",
                     strerror(errno));
    }
}
