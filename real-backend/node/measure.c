/* The verb Measure: checks this node's units, SBD disks and links, and runs the agents' monitors.
 *
 * Agents are called directly, because Pacemaker's tools do not fit. A re-probe that finds a second
 * copy restarts the live one too. `stonith_admin --query` works only where the device is started.
 * `crm_resource --force-check` parses the whole CIB for each resource. */
#include "real-backend/protocol/measure.h"

#include "core/util/clock.h"
#include "core/util/plain.h"
#include "real-backend/node/base/environment.h"
#include "real-backend/node/base/links.h"
#include "real-backend/node/sbd.h"
#include "real-backend/node/units.h"

#include <errno.h>
#include <limits.h>
#include <stdatomic.h>
#include <strings.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#define WORKERS     8u
#define OCF_ROOT    "/usr/lib/ocf"
#define EXIT_REASON "ocf-exit-reason:"

enum { LSB_NOT_RUNNING = 3, OCF_NOT_RUNNING = 7, OCF_DEGRADED = 190, NOT_FOUND = 127 };

#define DROP_INS "/etc/systemd/system/pacemaker.service.d"

/* One call of an agent. */
struct call {
    struct node_job *job;
    const struct wire_agent *agent;
    const char *provider, *type;
    cau_msec limit_ms;
};

/* Sends one result. Workers share the pipe, so the line must be short enough for an atomic write.
 */
static void send_result(struct node_job *job, enum measure_kind kind, const char *name,
                        const char *state, const char *detail)
{
    CAU_OWNED char *key = xasprintf("%c:%s", kind, name);
    CAU_OWNED char *text = xasprintf("%s %.200s", state, detail);
    node_say_note(job, key, cau_plain_line(text));
}

/* Agents inherit the variables of pacemaker.service. For example, fence_sbd needs SBD_DEVICE, and a
 * cloud's agent may need a proxy. As in systemd, files override `Environment=`. */
static void read_pacemaker_environment(struct strv *ret)
{
    STRV files = {0}, drop_ins = {0};
    strv_split(
        &files,
        "/etc/sysconfig/pacemaker /etc/default/pacemaker /etc/sysconfig/sbd /etc/default/sbd", " ");
    CAU_OWNED char *directory = node_path(DROP_INS);
    node_list_dir(directory, &drop_ins);
    for (uint32_t i = 0; i < drop_ins.count; i++) {
        const char *name = drop_ins.list[i];
        CAU_OWNED char *text = ends_with(name, ".conf") ? node_read(DROP_INS "/%s", name) : NULL;
        environment_parse_unit(ret, &files, wire_text(text));
    }
    for (uint32_t i = 0; i < files.count; i++) {
        CAU_OWNED char *text = node_read("%s", files.list[i]);
        environment_parse(ret, wire_text(text));
    }
}

/* Runs the agent, with the variables of `extra` (or NULL). Returns false if it gave no answer. */
static bool run_agent(const struct call *call, struct node_tool *tool, const struct strv *extra)
{
    STRV env = {0};
    read_pacemaker_environment(&env);
    strv_add_all(&env, extra);
    tool->env = (const char *const *)env.list;
    tool->limit_ms = call->limit_ms;
    int rc = node_tool_run(tool);
    tool->env = NULL;
    if (rc == -ENOENT || rc == -EACCES || rc == -ENOEXEC) {
        tool->status = NOT_FOUND;
        return true;
    }
    return rc == 0 && !tool->timed_out && !node_canceled();
}

/* Sends an agent's result. Only its exit reason is quoted: other output may contain a password. */
static void send_exit(const struct call *call, enum measure_kind kind, const struct node_tool *tool,
                      bool stopped)
{
    CAU_TEXT(detail);
    const char *reason = strstr(wire_text(tool->errors), EXIT_REASON);
    if (tool->status == NOT_FOUND) {
        cau_text_printf(&detail, "%s or a program that it needs is missing", call->type);
    } else {
        cau_text_printf(&detail, "%s exited with status %d", call->type, tool->status);
    }
    if (reason != NULL) {
        reason += strlen(EXIT_REASON);
        cau_text_printf(&detail, ": %.*s", (int)strcspn(reason, "\n"), reason);
    }
    bool ok = tool->status == 0 || (kind == MEASURE_RESOURCE && tool->status == OCF_DEGRADED);
    const char *otherwise = stopped ? MEASURE_STOPPED : MEASURE_FAILED;
    send_result(call->job, kind, call->agent->id, ok ? MEASURE_OK : otherwise, detail.data);
}

/* Returns a parameter's value, malloc'd. `cibsecret` leaves only a reference in the CIB. */
static char *read_parameter(const struct wire_agent *agent, const struct wire_pair *parameter)
{
    char *secret = NULL;
    if (streq(parameter->value, "lrm://") && node_is_name(parameter->name, NAME_MAX)) {
        secret = node_read("/var/lib/pacemaker/lrm/secrets/%s/%s", agent->id, parameter->name);
    }
    if (secret == NULL) {
        return xstrdup(wire_text(parameter->value));
    }
    secret[strcspn(secret, "\n")] = '\0';
    return secret;
}

/* ---- fence agents ---- */

/* Returns the device's monitor action, or NULL unless that is known to fence nobody. */
static const char *choose_fence_action(const struct wire_agent *agent)
{
    for (uint32_t i = 0; i < agent->parameter_count; i++) {
        const char *value = agent->parameters[i].value;
        if (streq(agent->parameters[i].name, "pcmk_monitor_action")) {
            bool harmless = streq(value, "monitor") || streq(value, "status") ||
                            streq(value, "list") || streq(value, "metadata");
            return harmless ? value : NULL;
        }
    }
    return "monitor";
}

/* Is it safe to pass on? Old configurations set action=reboot, which must not reach the agent. */
static bool is_fence_parameter(const char *name, const char *value)
{
    return node_is_name(name, NAME_MAX) && strpbrk(value, "\r\n") == NULL &&
           !starts_with(name, "pcmk_") && strcasecmp(name, "action") != 0 &&
           strcasecmp(name, "option") != 0 && strcasecmp(name, "operation") != 0;
}

static void monitor_fence_device(const struct call *call)
{
    const struct wire_agent *agent = call->agent;
    const char *action = choose_fence_action(agent);
    if (action == NULL) {
        send_result(call->job, MEASURE_FENCE, agent->id, MEASURE_SKIPPED, "");
        return;
    }
    /* The action comes first, so that truncated input cannot select the default, a reboot. */
    CAU_TEXT(input);
    cau_text_printf(&input, "action=%s\n", action);
    bool legacy = !starts_with(call->type, "fence_") || !node_is_name(call->type, NAME_MAX);
    if (legacy) {
        cau_text_printf(&input, "plugin=%s\n", call->type);
    }
    for (uint32_t i = 0; i < agent->parameter_count; i++) {
        CAU_OWNED char *value = read_parameter(agent, &agent->parameters[i]);
        if (is_fence_parameter(agent->parameters[i].name, value)) {
            cau_text_printf(&input, "%s=%s\n", agent->parameters[i].name, value);
        }
    }
    CAU_OWNED char *path = node_path("/usr/sbin/%s", legacy ? "fence_legacy" : call->type);
    const char *const argv[] = {path, NULL};
    NODE_TOOL tool = {.argv = argv, .input = input.data};
    if (run_agent(call, &tool, NULL)) {
        send_exit(call, MEASURE_FENCE, &tool, false);
    }
}

/* ---- resource agents ---- */

static void probe_ocf(const struct call *call)
{
    const struct wire_agent *agent = call->agent;
    STRV env = {0};
    strv_split(&env,
               "OCF_ROOT=" OCF_ROOT " OCF_RA_VERSION_MAJOR=1 OCF_RA_VERSION_MINOR=1 "
               "OCF_EXIT_REASON_PREFIX=" EXIT_REASON " OCF_RESKEY_CRM_meta_interval=0",
               " ");
    strv_addf(&env, "OCF_RESOURCE_INSTANCE=%s", agent->id);
    strv_addf(&env, "OCF_RESOURCE_PROVIDER=%s", call->provider);
    strv_addf(&env, "OCF_RESOURCE_TYPE=%s", call->type);
    strv_addf(&env, "OCF_RESKEY_CRM_meta_timeout=%d", (int)call->limit_ms);
    strv_addf(&env, "OCF_RESKEY_CRM_meta_on_node=%s", wire_text(call->job->request->node));
    for (uint32_t i = 0; i < agent->parameter_count; i++) {
        CAU_OWNED char *value = read_parameter(agent, &agent->parameters[i]);
        strv_addf(&env, "OCF_RESKEY_%s=%s", agent->parameters[i].name, value);
    }
    CAU_OWNED char *path = node_path(OCF_ROOT "/resource.d/%s/%s", call->provider, call->type);
    const char *const argv[] = {path, "monitor", NULL};
    NODE_TOOL tool = {.argv = argv};
    if (run_agent(call, &tool, &env)) {
        send_exit(call, MEASURE_RESOURCE, &tool, tool.status == OCF_NOT_RUNNING);
    }
}

static void probe_init_script(const struct call *call)
{
    CAU_OWNED char *path = node_path("%s%s", *call->type == '/' ? "" : "/etc/init.d/", call->type);
    const char *const argv[] = {path, "status", NULL};
    NODE_TOOL tool = {.argv = argv};
    if (run_agent(call, &tool, NULL)) {
        send_exit(call, MEASURE_RESOURCE, &tool, tool.status <= LSB_NOT_RUNNING);
    }
}

static void probe_unit(const struct call *call)
{
    const char *const argv[] = {"systemctl", "is-active", "--", call->type, NULL};
    NODE_TOOL tool = {.argv = argv};
    if (!run_agent(call, &tool, NULL)) {
        return;
    }
    const char *state = wire_text(tool.output);
    if (starts_with(state, "activating") || starts_with(state, "deactivating")) {
        tool.status = 0;
    }
    send_exit(call, MEASURE_RESOURCE, &tool, *state != '\0');
}

static void call_agent(struct node_job *job, const struct wire_agent *agent, cau_msec limit_ms)
{
    CAU_OWNED char *copy = xstrndup(agent->agent, strcspn(agent->agent, "\r\n"));
    char *rest = copy;
    const char *standard = strsep(&rest, ":");
    const char *provider = streq(standard, "ocf") ? strsep(&rest, ":") : NULL;
    struct call call = {job, agent, provider, wire_text(rest), limit_ms};
    bool either = streq(standard, "service");
    if (streq(standard, "stonith")) {
        monitor_fence_device(&call);
    } else if (provider != NULL) {
        probe_ocf(&call);
    } else if (streq(standard, "lsb") || (either && node_has("/etc/init.d/%s", call.type))) {
        probe_init_script(&call);
    } else if (streq(standard, "systemd") || either) {
        probe_unit(&call);
    } else {
        send_result(job, MEASURE_RESOURCE, agent->id, MEASURE_SKIPPED, "");
    }
}

/* ---- the job ---- */

/* Calls agents until none is left. `next` is shared, so a slow agent delays only one worker. */
static void run_worker(struct node_job *job, atomic_uint *next, cau_msec deadline)
{
    for (uint32_t i; (i = atomic_fetch_add(next, 1)) < job->request->agent_count;) {
        cau_msec left = deadline - clock_monotonic_ms();
        if (left <= 0 || node_canceled()) {
            return;
        }
        call_agent(job, &job->request->agents[i], left);
    }
}

static void send_each(struct node_job *job, enum measure_kind kind, const struct strv *names,
                      const char *state)
{
    for (uint32_t i = 0; i < names->count; i++) {
        send_result(job, kind, names->list[i], state, "");
    }
}

static void send_list(struct node_job *job, enum measure_kind kind, const struct strv *names)
{
    send_each(job, kind, names, MEASURE_OK);
    send_result(job, kind, "", MEASURE_OK, "");
}

static void measure_stack(struct node_job *job)
{
    STRV units = {0};
    STRV disks = {0};
    if (units_list_active(&units)) {
        send_list(job, MEASURE_UNIT, &units);
    }
    sbd_list_readable(&disks);
    send_list(job, MEASURE_SBD, &disks);
    links_send(job);
}

static void measure_daemons(struct node_job *job)
{
    CAU_AT_END(units_daemons_clear) struct units_daemons daemons = {0};
    if (units_list_daemons(&daemons)) {
        send_each(job, MEASURE_DAEMON, &daemons.failed, MEASURE_FAILED);
        send_each(job, MEASURE_DAEMON, &daemons.starting, MEASURE_STARTING);
        send_list(job, MEASURE_DAEMON, &daemons.active);
    }
}

void node_measure(struct node_job *job)
{
    cau_msec deadline = clock_monotonic_ms() + (cau_msec)job->request->limit_s * 1000;
    atomic_uint *next =
        mmap(NULL, sizeof *next, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (next == MAP_FAILED) {
        node_say_end(job, CAU_RC_FAILED, errno, "Measure: %s", strerror(errno));
        return;
    }
    pid_t workers[WORKERS] = {0};
    for (uint32_t i = 0; i < WORKERS && i < job->request->agent_count; i++) {
        workers[i] = fork();
        if (workers[i] == 0) {
            run_worker(job, next, deadline);
            _exit(0);
        }
    }
    measure_stack(job);
    measure_daemons(job);
    run_worker(job, next, deadline); /* also covers a failed fork */
    for (uint32_t i = 0; i < WORKERS; i++) {
        while (workers[i] > 0 && waitpid(workers[i], NULL, 0) < 0 && errno == EINTR) {
        }
    }
    munmap(next, sizeof *next);
    node_say_ok(job);
}
