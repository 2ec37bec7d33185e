/* The gates of a run [SPEC 2.11]. Those about the cluster read its snapshot. If they are open, a
 * child asks the others in their order, and the first that is not open answers for all. */
#include "real-backend/coordinator/gate.h"

#include "core/driver/redact.h"
#include "core/services/health.h"
#include "core/util/json.h"
#include "core/util/utf8.h"
#include "real-backend/coordinator/alert_query.h"
#include "real-backend/coordinator/backend.h"

#include <errno.h>
#include <stdio.h>
#include <sys/socket.h>
#include <sysexits.h>

#define POLL_MS 100

struct verdict {
    enum cau_result_code code;
    char why[512];
};

/* Frees the sentence; without one the gate is open. */
static struct verdict verdict_of(enum cau_result_code code, struct cau_hook gate, char *why)
{
    struct verdict verdict = {.code = why != NULL ? code : CAU_RC_OK};
    if (why != NULL) {
        cau_replace(&why, cau_redact(why));
        cau_replace(&why, cau_utf8_repair(why, strlen(why)));
        snprintf(verdict.why, sizeof verdict.why, "gate %s reports \"%s\": %s", gate.name,
                 code == CAU_RC_FAILED ? "stop" : "not now", why);
        verdict.why[cau_utf8_valid_size(verdict.why, strlen(verdict.why))] = '\0'; /* if cut off */
    }
    free(why);
    return verdict;
}

/* ---- the cluster: each says what is wrong, or NULL ---- */

static char *not_idle(const struct real_backend *backend, const struct snapshot *snapshot)
{
    (void)backend;
    return snapshot->idle ? NULL : xstrdup(cau_sentence_reason(CAU_WHY_NOT_IDLE));
}

static char *not_healthy(const struct real_backend *backend, const struct snapshot *snapshot)
{
    (void)backend;
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        const struct snapshot_node *node = &snapshot->nodes[i];
        if (!cau_node_is_healthy(&node->facts)) {
            return xasprintf("%s is %s", node->name, node->facts.clean ? "offline" : "unclean");
        }
    }
    return snapshot->unwell == NULL ? NULL
                                    : xasprintf("failed or not running: %s", snapshot->unwell);
}

static char *has_fail_counts(const struct real_backend *backend, const struct snapshot *snapshot)
{
    (void)backend;
    return snapshot->fail_counts == NULL
               ? NULL
               : xasprintf("failures of %s are recorded; `crm_resource --cleanup` clears them",
                           snapshot->fail_counts);
}

static char *is_degraded(const struct real_backend *backend, const struct snapshot *snapshot)
{
    return request_storage_degraded(backend, snapshot) ? xstrdup("it is degraded or resyncing")
                                                       : NULL;
}

/* ---- outside ---- */

static char *alerts_in(const char *answer)
{
    JSON_OWNED *json = cJSON_Parse(answer);
    const cJSON *all = json_get_array(json_get(json, "data"), "result");
    CAU_TEXT(names);
    JSON_FOR_EACH (one, all) {
        cau_text_printf(&names, " %s", json_get_string(json_get(one, "metric"), "alertname", ""));
    }
    return all == NULL      ? xstrdup("the reply is not from a Prometheus server")
           : names.size > 0 ? xasprintf("firing:%s", names.data)
                            : NULL;
}

/* URL or FILE, and perhaps {LABELS}. Monitoring that does not answer has not said that all is well.
 */
static struct verdict ask_prometheus(struct cau_hook gate)
{
    size_t size = strcspn(gate.value, "{");
    CAU_OWNED char *where = xstrndup(gate.value, size);
    CAU_OWNED char *alerts = alert_query(gate.value + size);
    CAU_OWNED char *query = xasprintf("query=%s", alerts);
    CAU_TEXT(more);
    cau_text_say(&more, "get\ndata-urlencode = ");
    cau_text_quote(&more, query);
    CAU_AT_END(real_said_done)
    struct real_said said = real_outside_http(where, "/api/v1/query", more.data);
    return verdict_of(CAU_RC_REFUSED, gate,
                      said.status == 0 ? alerts_in(said.output) : xstrdup(said.why));
}

/* `run_dir` and `heading` are as for real_log_output. */
static struct verdict ask_outside_gate(struct cau_hook gate, const char *run_dir,
                                       const char *heading)
{
    if (gate.kind == CAU_HOOK_PROMETHEUS) {
        return ask_prometheus(gate);
    }
    CAU_AT_END(real_said_done)
    struct real_said said = real_outside_command(gate.value, NULL, 0, run_dir, heading);
    bool later = said.status == EX_TEMPFAIL || said.status == REAL_NO_ANSWER;
    return verdict_of(later ? CAU_RC_REFUSED : CAU_RC_FAILED, gate,
                      said.status == 0 ? NULL : xstrdup(said.why));
}

static const struct {
    char *(*inside)(const struct real_backend *backend, const struct snapshot *snapshot);
    bool outside;
} kinds[CAU_HOOK_KINDS] = {
    [CAU_HOOK_IDLE] = {.inside = not_idle},
    [CAU_HOOK_HEALTHY] = {.inside = not_healthy},
    [CAU_HOOK_FAIL_COUNTS] = {.inside = has_fail_counts},
    [CAU_HOOK_STORAGE] = {.inside = is_degraded},
    [CAU_HOOK_PROMETHEUS] = {.outside = true},
    [CAU_HOOK_COMMAND] = {.outside = true},
};

char *gate_test(struct cau_hook gate)
{
    if (!kinds[gate.kind].outside) {
        return NULL;
    }
    struct verdict verdict = ask_outside_gate(gate, NULL, NULL);
    bool closed = verdict.code == CAU_RC_REFUSED &&
                  (gate.kind == CAU_HOOK_COMMAND || strstr(verdict.why, ": firing:") != NULL);
    return verdict.code == CAU_RC_OK || closed ? NULL : xstrdup(verdict.why);
}

static bool is_excused(const struct cau_action *action, struct cau_hook gate)
{
    return (action->excused & 1u << gate.kind) != 0;
}

struct question {
    const struct real_backend *backend;
    const struct cau_action *action;
};

static void ask_outside(const void *ctx, int socket)
{
    const struct question *question = ctx;
    const struct real_options *options = &question->backend->options;
    struct verdict verdict = {.code = CAU_RC_OK};
    char run[37];
    const char *moment = question->action->mode == 0 ? "before" : "after";
    const char *node = options->names->nodes[question->action->node];
    setenv("CAUCUS_GATE", moment, 1);
    setenv("CAUCUS_CLUSTER", options->names->cluster, 1);
    setenv("CAUCUS_NODE", node, 1);
    setenv("CAUCUS_RUN", cau_word_guid(question->backend->run, run), 1);
    for (uint32_t i = 0; i < options->gate_count && verdict.code == CAU_RC_OK; i++) {
        struct cau_hook gate = cau_hook_of(options->gates[i]);
        if (kinds[gate.kind].outside && !is_excused(question->action, gate)) {
            /* A command is never shown, so only its position tells it from the others. */
            CAU_OWNED char *name = xasprintf("%u (%s)", i + 1, gate.name);
            CAU_OWNED char *heading = xasprintf("gate %s %s %s", name, moment, node);
            gate.name = gate.kind == CAU_HOOK_COMMAND ? name : gate.name;
            verdict = ask_outside_gate(gate, options->run_dir, heading);
        }
    }
    send(socket, &verdict, sizeof verdict, MSG_NOSIGNAL);
}

/* ---- the operation ---- */

/* What a closed gate said goes into the node's report, unless the gate opens after all. */
static void answer(struct real_backend *backend, struct op *op, const struct verdict *verdict)
{
    real_texts_failed(backend->options.texts, op->action.node, 0, verdict->why, NULL);
    if (verdict->code != CAU_RC_OK) {
        backend_say(backend, op->action.node, xstrdup(verdict->why));
    }
    op_finish(op, verdict->code, 0);
}

bool gate_ask(struct real_backend *backend, struct op *op)
{
    const struct snapshot *snapshot = real_view_snapshot(backend->view);
    const struct question question = {backend, &op->action};
    struct verdict verdict = {.code = CAU_RC_OK};
    if (snapshot == NULL) {
        return false;
    }
    for (uint32_t i = 0; i < backend->options.gate_count && verdict.code == CAU_RC_OK; i++) {
        struct cau_hook gate = cau_hook_of(backend->options.gates[i]);
        if (kinds[gate.kind].inside != NULL && !is_excused(&op->action, gate)) {
            verdict = verdict_of(CAU_RC_REFUSED, gate, kinds[gate.kind].inside(backend, snapshot));
        }
    }
    if (verdict.code != CAU_RC_OK) {
        answer(backend, op, &verdict);
    } else if (real_child_begin(&op->child, ask_outside, &question)) {
        op->step = OP_WATCHED;
        op->wait_until = backend_now(backend);
    } else {
        op_finish(op, CAU_RC_UNKNOWN, errno);
    }
    return true;
}

void gate_watch(struct real_backend *backend, struct op *op, cau_msec now)
{
    struct verdict verdict;
    ssize_t size = recv(op->child.socket, &verdict, sizeof verdict, MSG_DONTWAIT);
    op->wait_until = now + POLL_MS;
    if (size == sizeof verdict) {
        answer(backend, op, &verdict);
    } else if (size >= 0) {
        op_finish(op, CAU_RC_UNKNOWN, 0);
    }
}
