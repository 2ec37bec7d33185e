/* See user_probe.h. */
#include "real-backend/node/replication/user_probe.h"

#include "core/util/clock.h"
#include "core/util/file.h"
#include "real-backend/node/base/job.h"
#include "real-backend/node/base/owner.h"
#include "real-backend/node/base/secrets.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#define LIMIT_MS      30000
#define WAIT_MS       2000 /* for an answer that is needed now */
#define FIRST_WAIT_MS 4000
#define PERIOD_MS     5000 /* at least, between two runs that nobody requested */
#define CHECK_MS      1000 /* at least, between two comparisons of the cluster */
#define CIB_MS        3000
#define IDLE_FACTOR   10 /* background work pauses for this many times its duration */
#define MESSAGE_MAX   200
#define RUNNER_FD     3

/* ---- the runner ---- */

enum cau_fact user_probe_run(const char *path, char **ret_message)
{
    CAU_OWNED char *program = node_path("%s", path);
    const char *const argv[] = {program, NULL};
    NODE_TOOL tool = {.argv = argv, .limit_ms = LIMIT_MS};
    *ret_message = node_check_file(program);
    if (*ret_message != NULL) {
        return CAU_FACT_UNKNOWN;
    }
    int rc = node_tool_run(&tool);
    if (rc != 0 || tool.timed_out) {
        *ret_message = rc != 0 ? xasprintf("%s cannot be run: %s", path, strerror(-rc))
                               : xasprintf("%s did not end within %ds", path, LIMIT_MS / 1000);
        return CAU_FACT_UNKNOWN;
    }
    tool.output[strcspn(tool.output, "\r\n")] = '\0';
    CAU_OWNED char *line = secrets_remove(tool.output, NULL, 0, SIZE_MAX);
    if (tool.status != 0 && tool.status != 1) {
        *ret_message = xasprintf("%s failed with exit code %d%s%.*s", path, tool.status,
                                 *line != '\0' ? ": " : "", MESSAGE_MAX, line);
        return CAU_FACT_UNKNOWN;
    }
    *ret_message = xasprintf("%.*s", MESSAGE_MAX, line);
    return tool.status == 0 ? CAU_FACT_GOOD : CAU_FACT_BAD;
}

/* The runner writes the fact as one digit, followed by the message. */
static void start_runner(struct user_probe *probe, const char *path)
{
    int ends[2];
    if (pipe2(ends, O_CLOEXEC) < 0) {
        return;
    }
    pid_t pid = fork();
    if (pid == 0) {
        dup2(ends[1], RUNNER_FD);
        close_range(RUNNER_FD + 1, ~0u, 0);
        fcntl(RUNNER_FD, F_SETFD, FD_CLOEXEC);
        char *message;
        enum cau_fact fact = user_probe_run(path, &message);
        char *packet = xasprintf("%d%s", (int)fact, message);
        _exit(cau_write_all(RUNNER_FD, packet, strlen(packet)) == 0 ? 0 : 1);
    }
    close(ends[1]);
    if (pid < 0) {
        close(ends[0]);
        return;
    }
    probe->runner = pid;
    probe->pipe = ends[0];
}

static void receive_answer(struct user_probe *probe, cau_msec timeout)
{
    struct pollfd fd = {.fd = probe->pipe, .events = POLLIN};
    char packet[1024] = "";
    if (probe->runner == 0 || poll(&fd, 1, (int)cau_msec_max(timeout, 0)) <= 0) {
        return;
    }
    bool answered = read(probe->pipe, packet, sizeof packet - 1) > 0;
    close(probe->pipe);
    waitpid(probe->runner, NULL, 0);
    probe->runner = 0;
    probe->answer = answered ? (enum cau_fact)(packet[0] - '0') : CAU_FACT_UNKNOWN;
    cau_replace(&probe->message,
                xstrdup(answered ? packet + 1 : "the process that runs the probe has died"));
    probe->asked_at = probe->started_at;
    probe->answered_at = clock_monotonic_ms();
    probe->late_at = CAU_NEVER;
}

/* ---- the watcher ---- */

/* Notices when a resource was started, stopped, promoted or demoted, or a standby has changed. */
static void check_cluster(struct user_probe *probe)
{
    static const char xpath[] = "//lrm_rsc_op[@interval='0'] | //nvpair[@name='standby']";
    static const char *const argv[] = {"cibadmin", "--query", "--local", "--xpath", xpath, NULL};
    cau_msec begun = clock_monotonic_ms();
    CAU_OWNED char *output = node_tool_output((struct node_tool){.argv = argv, .limit_ms = CIB_MS});
    uint64_t hash = wire_hash(WIRE_HASH_START, wire_text(output), strlen(wire_text(output)));
    cau_msec now = clock_monotonic_ms();
    probe->changed_at = hash != probe->cluster ? now : probe->changed_at;
    probe->cluster = hash;
    probe->check_at = now + cau_msec_max(CHECK_MS, IDLE_FACTOR * (now - begun));
}

void user_probe_start(struct user_probe *probe, const char *path, bool requested)
{
    receive_answer(probe, 0);
    if (requested || clock_monotonic_ms() >= probe->check_at) {
        check_cluster(probe);
    }
    cau_msec now = clock_monotonic_ms(), age = now - probe->answered_at;
    cau_msec duration = probe->answered_at - probe->asked_at;
    cau_msec pause = probe->answer == CAU_FACT_GOOD ? IDLE_FACTOR * duration : 0;
    bool first = probe->message == NULL, slow = duration >= WAIT_MS;
    bool stale = first || probe->asked_at < probe->changed_at;
    /* A slow probe can never answer a request in time, so its answer lasts as long as it took. */
    bool needed = requested && (stale || !slow || age >= duration);
    if (probe->runner == 0 && (stale || needed || age >= cau_msec_max(PERIOD_MS, pause))) {
        start_runner(probe, path);
        probe->started_at = now;
        probe->late_at = cau_msec_min(probe->late_at, now + WAIT_MS + 2 * duration);
        needed = needed || (stale && !slow);
    }
    if (needed) {
        probe->late_at = now;
        probe->wait_until = probe->started_at + (first ? FIRST_WAIT_MS : WAIT_MS);
    }
}

bool user_probe_collect(struct user_probe *probe)
{
    receive_answer(probe, probe->wait_until - clock_monotonic_ms());
    if (probe->answer != CAU_FACT_GOOD) {
        return probe->message != NULL;
    }
    return clock_monotonic_ms() < probe->late_at &&
           cau_fact_if_fresh(probe->answer, probe->asked_at, probe->changed_at) == CAU_FACT_GOOD;
}

void user_probe_clear(struct user_probe *probe)
{
    if (probe->runner > 0) {
        close(probe->pipe);
        kill(probe->runner, SIGTERM);
        waitpid(probe->runner, NULL, 0);
    }
    free(probe->message);
    *probe = (struct user_probe){0};
}
