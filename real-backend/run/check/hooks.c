/* The rules `gates` and `receivers`: each is tried from this machine, which would coordinate. */
#include "core/cli/hooks.h"
#include "core/driver/redact.h"
#include "real-backend/capture/scenario.h"
#include "real-backend/coordinator/gate.h"
#include "real-backend/coordinator/outside.h"
#include "real-backend/run/check/check.h"
#include "real-backend/run/notice/notice.h"
#include "real-backend/run/notice/receiver.h"

#include <errno.h>
#include <poll.h>
#include <sys/socket.h>

#define LIMIT_S         60 /* for one gate or receiver */
#define CURL_HTTP_ERROR 22 /* the server has answered, with 400 or more */

struct trial {
    const struct check *check;
    char *text; /* as the option has it */
    bool is_gate;
};

static char *error_of(struct real_said said)
{
    char *error = said.status == 0 ? NULL : cau_redact(said.why);
    real_said_done(&said);
    return error;
}

/* Without running it: its syntax, and its first word if that is a plain name or path. */
static char *inspect_command(const char *command)
{
    static const char plain[] =
        "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_./-";
    static const char script[] = "sh -n -c \"$1\" || exit; [ -z \"$2\" ] && exit; "
                                 "case $2 in */*) [ -x \"$2\" ] ;; *) command -v \"$2\" ;; esac || "
                                 "{ echo \"$2: no such program\" >&2; exit 1; }";
    size_t size = strspn(command, plain);
    CAU_OWNED char *program =
        xasprintf("%.*s", strchr(" ;", command[size]) != NULL ? (int)size : 0, command);
    const char *const argv[] = {"sh", "-c", script, "sh", command, program, NULL};
    return error_of(real_outside_run(argv, NULL, 0));
}

/* OPTIONS triggers nothing, where even a HEAD may count as a ping. Any answer will do. */
static char *contact_webhook(const char *file)
{
    struct real_said said = real_outside_http(file, "", "request = OPTIONS\n");
    said.status = said.status == CURL_HTTP_ERROR ? 0 : said.status;
    return error_of(said);
}

static char *send_notice(const struct check *check, struct cau_hook receiver)
{
    struct notice notice = {.event = NOTICE_ATTENTION, .at = run_now()};
    snprintf(notice.cluster, sizeof notice.cluster, "%s", capture_name(check->answer));
    snprintf(notice.text, sizeof notice.text,
             "this is a test by `caucus check --send-notice`; nothing needs attention");
    return receiver_deliver(receiver, &notice);
}

/* A test notice would overwrite the metrics of the last run, or mute a node that is in service. */
static char *try_receiver(const struct check *check, struct cau_hook receiver)
{
    if (check->request->send_notice && receiver.kind != CAU_HOOK_METRICS &&
        receiver.kind != CAU_HOOK_TURN) {
        return send_notice(check, receiver);
    }
    return cau_hook_is_command(receiver)       ? inspect_command(receiver.value)
           : receiver.kind == CAU_HOOK_WEBHOOK ? contact_webhook(receiver.value)
                                               : NULL;
}

static char *try_gate(const struct check *check, struct cau_hook gate)
{
    uint32_t node = 0;
    while (node + 1 < check->snapshot->node_count && !check_covers(check, node)) {
        node++;
    }
    setenv("CAUCUS_GATE", "check", 1);
    setenv("CAUCUS_CLUSTER", capture_name(check->answer), 1);
    setenv("CAUCUS_NODE", check->snapshot->nodes[node].name, 1);
    setenv("CAUCUS_RUN", "", 1);
    return gate_test(gate);
}

/* Returns what is wrong with the hook, or "". The files of a plan are passed on to others, so they
 * do not get the shell's complaint about a receiver, which may quote its command. */
static char *describe_error(const struct trial *trial, struct cau_hook hook, const char *error)
{
    if (error != NULL && trial->check->request->for_plan && !trial->is_gate &&
        cau_hook_is_command(hook)) {
        return xasprintf("notify: %s fails; `caucus check` with the same options shows why",
                         hook.name);
    }
    return error == NULL || trial->is_gate ? xstrdup(wire_text(error))
                                           : xasprintf("notify: %s: %s", hook.name, error);
}

/* In a child. Sends what is wrong, or "". */
static void run_trial(const void *ctx, int socket)
{
    const struct trial *trial = ctx;
    struct cau_hook hook = cau_hook_of(trial->text);
    CAU_OWNED char *error =
        trial->is_gate ? try_gate(trial->check, hook) : try_receiver(trial->check, hook);
    CAU_OWNED char *message = describe_error(trial, hook, error);
    send(socket, message, strlen(message) + 1, MSG_NOSIGNAL);
}

/* NULL, or what is wrong; malloc'd. */
static char *try_hook(struct trial *trial)
{
    const struct cau_options alone = {.gates = &trial->text,
                                      .gate_count = trial->is_gate,
                                      .receivers = &trial->text,
                                      .receiver_count = !trial->is_gate};
    char *lacking = notice_check(&alone), message[1000] = "";
    struct real_child child;
    if (lacking != NULL) {
        return lacking;
    }
    if (!real_child_begin(&child, run_trial, trial)) {
        return xasprintf("it cannot be tested: %s", strerror(errno));
    }
    bool answered = poll(&(struct pollfd){child.socket, POLLIN, 0}, 1, LIMIT_S * 1000) == 1 &&
                    recv(child.socket, message, sizeof message - 1, 0) > 0;
    real_child_end(&child);
    return !answered ? xasprintf("%s: %s: no answer within %ds", trial->is_gate ? "gate" : "notify",
                                 cau_hook_of(trial->text).name, LIMIT_S)
           : *message != '\0' ? xstrdup(message)
                              : NULL;
}

/* The role's commands and files belong to the nodes, and are not used on another machine. */
static void try_hooks(struct check *check, char *const *texts, uint32_t count, bool are_gates)
{
    if (count > 0 && check->roles_options && strcmp(check->request->cluster, "local") != 0) {
        run_say(
            check->request,
            "note: the role's %s are not tested from here; run `caucus check local` on each node",
            check->rule->name);
        return;
    }
    for (uint32_t i = 0; i < count; i++) {
        CAU_OWNED char *error = try_hook(&(struct trial){check, texts[i], are_gates});
        if (error != NULL) {
            check_find(check, NULL, "", "%s", error);
        }
    }
}

void check_gates(struct check *check)
{
    const struct cau_options *options = &check->request->options;
    try_hooks(check, options->gates, options->gate_count, true);
}

void check_receivers(struct check *check)
{
    const struct cau_options *options = &check->request->options;
    if (check->request->send_notice && options->receiver_count == 0) {
        check_find(check, NULL, "",
                   "--send-notice: no receiver is configured; specify one with --notify");
    }
    try_hooks(check, options->receivers, options->receiver_count, false);
}
