/* What is worth a notice, and the processes that deliver them: see notice.h. */
#include "real-backend/run/notice/notice.h"

#include "core/driver/exit.h"
#include "core/driver/redact.h"
#include "core/driver/report/model.h"
#include "core/driver/report/summary.h"
#include "core/util/plain.h"
#include "core/util/utf8.h"
#include "real-backend/capture/scenario.h"
#include "real-backend/coordinator/outside.h"
#include "real-backend/run/account/account.h"
#include "real-backend/run/marks/auto_rollback.h"
#include "real-backend/run/notice/receiver.h"
#include "real-backend/run/rest.h"

#include <errno.h>
#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#define HELD_UP_MS  300000 /* what lasts so long will hardly mend itself */
#define PROGRESS_MS 60000
#define LINGER_MS   5000
#define CAUSE_MAX   1000 /* bytes */
#define UNDELIVERED "undelivered.txt"

struct receiver {
    struct cau_hook hook;
    struct real_child child;
};

struct watched {
    cau_msec held_since; /* 0: it is not held up */
    cau_msec turn_at;    /* of the last NOTICE_TURN; 0: it is not being updated */
    uint32_t service;    /* that the service guard named last, or 0 */
    uint8_t held_by;     /* enum cau_reason */
    uint8_t error;       /* of its attempt, not told yet */
    bool seen, failed;
    bool broke_service; /* one failed to start on it */
};

struct notices {
    struct watched *nodes;
    bool told[CAU_WHYS]; /* that somebody is needed for this reason, as long as that lasts */
    bool needs_somebody, resting, locked;
    bool omissions; /* at the end: something was left out */
    cau_msec progress_at;
    uint32_t service; /* that the run's result names, or 0 */
    char *unexpected; /* at the end: the worst service with unexpected downtime, or NULL */
    uint32_t count;
    struct receiver receivers[];
};

static const char *kind_of(const struct run *run)
{
    if (run->after != NULL || cau_auto_rollback_is(&run->plan.policy)) {
        return "automatic rollback";
    }
    return run->plan.policy.rollback ? "rollback" : "update";
}

/* ---- receivers ---- */

/* The run may have ended by now, and then nobody else hears of it. */
static void log_undelivered(const struct cau_hook *hook, const struct notice *notice,
                            const char *why)
{
    const char *slash = strrchr(notice->report, '/');
    if (slash == NULL || notice->event == NOTICE_PROGRESS || !notice->run.touched) {
        return;
    }
    CAU_OWNED char *path =
        xasprintf("%.*s/" UNDELIVERED, (int)(slash - notice->report), notice->report);
    FILE *file = fopen(path, "ae");
    char when[32];
    if (file != NULL) {
        fprintf(file, "%s %s: %s: %.*s\n", cau_word_time(notice->at, when), hook->name, why,
                (int)strcspn(notice->text, "\n"), notice->text);
        fclose(file);
    }
}

static void serve(const void *ctx, int socket)
{
    const struct cau_hook *hook = ctx;
    struct notice notice;
    ssize_t size;
    /* a run that ends without reading what we said resets the socket, once; its notices stay */
    while ((size = recv(socket, &notice, sizeof notice, 0)) > 0 ||
           (size < 0 && errno == ECONNRESET)) {
        CAU_OWNED char *why = size > 0 ? receiver_deliver(*hook, &notice) : NULL;
        if (why != NULL) {
            log_undelivered(hook, &notice, why);
            send(socket, why, strlen(why), MSG_NOSIGNAL | MSG_DONTWAIT);
        }
    }
}

static void complain(const struct run *run, const struct receiver *receiver, const char *why)
{
    run_say(run->request, "note: a notice via %s was not delivered: %s", receiver->hook.name, why);
}

/* Says what it complains of until then. True: it has ended. */
static bool listen_to(const struct run *run, const struct receiver *receiver, cau_msec until)
{
    struct pollfd socket = {.fd = receiver->child.socket, .events = POLLIN};
    for (;;) {
        char why[400] = "";
        int ready = poll(&socket, 1, (int)cau_msec_max(0, until - run_now()));
        if (ready < 0 && errno == EINTR) {
            continue; /* by the end of another receiver's process, for one */
        }
        if (ready <= 0) {
            return false;
        }
        if (recv(socket.fd, why, sizeof why - 1, 0) <= 0) {
            return true;
        }
        complain(run, receiver, why);
    }
}

void notice_open(struct run *run, const struct cau_options *options)
{
    cau_text_clear(&run_errors); /* those of an update do not explain its rollback */
    if (options->receiver_count == 0 || options->what_if) {
        return;
    }
    struct notices *all =
        xcalloc(1, sizeof *all + options->receiver_count * sizeof *all->receivers);
    for (uint32_t i = 0; i < options->receiver_count; i++) {
        struct receiver *receiver = &all->receivers[all->count];
        receiver->hook = cau_hook_of(options->receivers[i]);
        if (real_child_begin(&receiver->child, serve, &receiver->hook)) {
            all->count++;
        } else {
            complain(run, receiver, strerror(errno));
        }
    }
    run->notices = all;
}

/* Of a run that was refused before it had a core: Failed. */
static struct cau_status_run status_of(const struct run *run)
{
    struct cau_status_run status = {.began = run_now(), .status = CAU_STATUS_FAILED};
    if (run->driver.state != NULL) {
        cau_status_of_run(run->driver.state, &status);
        status.status = run_verdict(run).status;
    }
    return status;
}

/* The id of the service that a reason of a node, or of the run, is about; or 0. */
static uint32_t service_id_of(const struct run *run, uint32_t node, uint8_t why)
{
    if (!cau_why_names_service(why)) {
        return 0;
    }
    return node != CAU_NO_NODE ? run->notices->nodes[node].service : run->notices->service;
}

static const char *service_of(const struct run *run, uint32_t node, uint8_t why)
{
    const char *name = cau_name_service(&run->names, service_id_of(run, node, why));
    return name != NULL ? name : run->notices->unexpected;
}

/* The oldest comes first. */
static const struct marks *marks_of(const struct run *run)
{
    static const struct marks none;
    return run->backend != NULL ? real_backend_marks(run->backend) : &none;
}

/* Metrics are of runs that took the lock: one that was refused would hide another. */
static bool is_wanted(enum cau_hook_kind kind, const struct notice *notice)
{
    if (kind == CAU_HOOK_TURN || notice->event == NOTICE_TURN) {
        return kind == CAU_HOOK_TURN && notice->event == NOTICE_TURN;
    }
    if (kind == CAU_HOOK_METRICS) {
        return notice->run.touched && notice->why != CAU_WHY_CONTINUED_ELSEWHERE;
    }
    return notice->event != NOTICE_PROGRESS;
}

/* Frees the text. */
static void post(struct run *run, enum notice_event event, uint32_t node, uint8_t why, char *text)
{
    struct notices *all = run->notices;
    const struct marks *marks = marks_of(run);
    struct notice notice = {.event = event,
                            .run = status_of(run),
                            .at = run_now(),
                            .nodes = run->plan.node_count,
                            .nodes_marked = marks->count,
                            .oldest_mark = marks->count > 0 ? mark_row(marks->list)->since : 0,
                            .why = why,
                            .needs_somebody = all->needs_somebody,
                            .auto_rollback = cau_auto_rollback_is(&run->plan.policy),
                            .unexpected_downtime = all->unexpected != NULL,
                            .omissions = all->omissions};
    snprintf(notice.cluster, sizeof notice.cluster, "%s",
             wire_text(run->names.cluster != NULL ? run->names.cluster : run->request->cluster));
    snprintf(notice.node, sizeof notice.node, "%s",
             node != CAU_NO_NODE ? run->names.nodes[node] : "");
    snprintf(notice.service, sizeof notice.service, "%s", wire_text(service_of(run, node, why)));
    if (run->live.path != NULL) {
        snprintf(notice.report, sizeof notice.report, "%s/report.json", run->live.path);
    }
    cau_plain_line(notice.service);
    snprintf(notice.text, sizeof notice.text, "%s", wire_text(text));
    cau_plain_line(notice.cluster);
    size_t size = offsetof(struct notice, text) + strlen(notice.text) + 1;
    for (uint32_t i = 0; i < all->count; i++) {
        const struct receiver *receiver = &all->receivers[i];
        if (is_wanted(receiver->hook.kind, &notice) &&
            send(receiver->child.socket, &notice, size, MSG_NOSIGNAL | MSG_DONTWAIT) < 0) {
            complain(run, receiver,
                     errno == EAGAIN ? "too many notices are queued" : strerror(errno));
        }
    }
    if (event != NOTICE_TURN) {
        all->progress_at = notice.at;
    }
    free(text);
}

/* ---- nodes ---- */

/* "node2 `does`: why (what the node itself said)" */
static void post_node(struct run *run, enum notice_event event, uint32_t node, uint8_t why,
                      const char *does)
{
    char sentence[CAU_SENTENCE_MAX];
    const char *cause = cau_error_detail(&run->names, node, why);
    post(run, event, node, why,
         xasprintf(
             "%s %s: %s%s%s%s", run->names.nodes[node], does,
             cau_sentence_node(&run->names, node, why, service_id_of(run, node, why), sentence),
             *cause != '\0' ? " (" : "", cause, *cause != '\0' ? ")" : ""));
}

static void watch_status(struct run *run, struct watched *node, const struct cau_record *record)
{
    bool asked_again = record->why == CAU_WHY_NONE && record->state <= CAU_NODE_PRE_SCRIPT;
    if (record->why == CAU_WHY_WARN_AFTER || record->why == CAU_WHY_FAILBACK_INCOMPLETE ||
        record->why == CAU_WHY_MONITOR_FAILED ||
        (record->why == CAU_WHY_FENCED && node->held_by != CAU_WHY_FENCED)) {
        post_node(run, NOTICE_ATTENTION, record->node, record->why, "needs attention");
        node->held_by = record->why == CAU_WHY_FENCED ? record->why : node->held_by;
    } else if (record->transient) {
        bool is_first =
            node->error == CAU_WHY_NONE && !cau_reason_has(record->why, CAU_REASON_REMARK);
        node->error = is_first ? record->why : node->error;
    } else if (record->retry && node->error != CAU_WHY_NONE) {
        post_node(run, NOTICE_FAILURE, record->node, node->error, "will be retried");
        node->error = CAU_WHY_NONE;
    } else if (cau_reason_has(record->why, CAU_REASON_ATTENTION)) {
        node->held_by = record->why;
        node->held_since = node->held_since != 0 ? node->held_since : record->at;
    } else if (!asked_again) {
        node->held_since = 0;
    }
}

/* A node that is still out has its last state long before its result. A successor repeats the
 * results of those before it, who have told them. */
static void watch_node(struct run *run, const struct cau_record *record)
{
    struct watched *node = &run->notices->nodes[record->node];
    uint8_t state = record->type == CAU_REC_NODE_RESULT
                        ? cau_result_state(record->status, record->why)
                        : record->state;
    node->service = record->service != 0 ? record->service : node->service;
    node->broke_service |= record->why == CAU_WHY_SERVICE_FAILED && record->transient;
    if (state == CAU_NODE_SUCCEEDED && record->why == CAU_WHY_SERVICE_FAILED) {
        post_node(run, NOTICE_FAILURE, record->node, record->why,
                  "was updated, but needs attention");
    }
    node->seen |= record->revised; /* that is news, whoever updated the node */
    if (!cau_final(state)) {
        node->seen = true;
        watch_status(run, node, record);
        return;
    }
    node->held_since = 0;
    run->notices->progress_at = 0;
    if ((state == CAU_NODE_FAILED || state == CAU_NODE_PARTIALLY_FAILED) && !node->failed &&
        (node->seen || !run->continues)) {
        node->failed = true;
        post_node(run, NOTICE_FAILURE, record->node, record->why, cau_state_text(state)->activity);
    }
    if (record->left_suspended) {
        post_node(run, NOTICE_ATTENTION, record->node, record->why, "is left out of service");
    }
}

void notice_record(struct run *run, const struct cau_record *record)
{
    struct notices *all = run->notices;
    if (all == NULL) {
        return;
    }
    if (all->nodes == NULL) {
        all->nodes = xcalloc(run->plan.node_count, sizeof *all->nodes);
    }
    if (record->type == CAU_REC_ACTIVITY_ID_MAP) {
        CAU_OWNED char *who = run_who();
        const char *reason = run->scenario->options.reason;
        bool again = all->locked || run->continues || run->request->resume;
        all->locked = true;
        post(run, again ? NOTICE_CONTINUE : NOTICE_BEGIN, CAU_NO_NODE, CAU_WHY_NONE,
             xasprintf("%s %s the %s%s%s", who, again ? "continues" : "has started", kind_of(run),
                       reason != NULL ? ": " : "", wire_text(reason)));
    } else if ((record->type == CAU_REC_NODE_STATUS && record->conditions == 0) ||
               record->type == CAU_REC_NODE_RESULT) {
        watch_node(run, record);
    } else if (record->type == CAU_REC_CLUSTER_RESULT) {
        all->service = record->service;
    }
}

/* ---- the run ---- */

/* Returns whether a database is down, and the ban of an outdated copy keeps it so. A switchover or
 * a failover to another copy does not count. */
static bool is_down_for_ban(const struct run *run)
{
    const struct snapshot *snapshot = real_backend_snapshot(run->backend);
    for (uint32_t i = 0; snapshot != NULL && i < snapshot->bans.count; i++) {
        const struct ban *ban = &snapshot->bans.list[i];
        const struct service *now = services_find(&snapshot->services, ban->service);
        struct service_counts then = service_count(services_find(&snapshot->planned, ban->service));
        if (now != NULL && cau_ban_is_in_force((uint8_t)ban->kind) && !now->disabled &&
            !now->demoted && then.promoted == 0 && !(now->elects_late && then.running > 1)) {
            return true;
        }
    }
    return false;
}

/* Each reason once, however many nodes wait for it. */
static void call_somebody(struct run *run, const struct cau_status_run *status)
{
    struct notices *all = run->notices;
    const struct cau_screen_quorum *quorum = &run->screen.quorum;
    bool now[CAU_WHYS] = {[CAU_WHY_PAUSED] = status->state == CAU_RUN_PAUSED,
                          [CAU_WHY_NOT_QUORATE] = (status->notes & CAU_NOTE_QUORUM_LOST) != 0 &&
                                                  quorum->settled && !quorum->quorate};
    now[CAU_WHY_NO_PRIMARY] = all->locked && is_down_for_ban(run);
    now[CAU_WHY_LAGGING_PROMOTED] = (status->notes & CAU_NOTE_LAGGING_PROMOTED) != 0;
    uint32_t whose[CAU_WHYS] = {[CAU_WHY_PAUSED] = CAU_NO_NODE,
                                [CAU_WHY_NOT_QUORATE] = CAU_NO_NODE,
                                [CAU_WHY_NO_PRIMARY] = CAU_NO_NODE,
                                [CAU_WHY_LAGGING_PROMOTED] = CAU_NO_NODE};
    for (uint32_t i = 0; all->nodes != NULL && i < run->plan.node_count; i++) {
        const struct watched *node = &all->nodes[i];
        if (node->held_since != 0 && run_now() - node->held_since >= HELD_UP_MS &&
            !now[node->held_by]) {
            now[node->held_by] = true;
            whose[node->held_by] = i;
        }
    }
    all->needs_somebody = memchr(now, true, sizeof now) != NULL;
    for (uint8_t why = 0; why < (uint8_t)CAU_WHYS; why++) {
        if (now[why] && !all->told[why] && whose[why] == CAU_NO_NODE) {
            post(run, NOTICE_ATTENTION, CAU_NO_NODE, why, xstrdup(cau_sentence_reason(why)));
        } else if (now[why] && !all->told[why]) {
            post_node(run, NOTICE_ATTENTION, whose[why], why, "has been waiting for five minutes");
        }
        all->told[why] = now[why];
    }
}

/* Is the node between the start of its drain or installation and its return to service? Gates,
 * scripts and soaks are left out: they can wait for hours on a node that serves. */
static bool is_being_updated(const struct run *run, uint32_t index)
{
    struct cau_status_node node;
    cau_status_of_node(run->driver.state, index, &node);
    if (node.state == CAU_NODE_WAITING || node.state > CAU_NODE_RESUMING) {
        return false;
    }
    return node.state >= CAU_NODE_SUSPENDING || node.standby == CAU_STANDBY_OURS;
}

static void post_turns(struct run *run)
{
    struct watched *nodes = run->notices->nodes;
    for (uint32_t i = 0; nodes != NULL && i < run->plan.node_count; i++) {
        if (!is_being_updated(run, i)) {
            nodes[i].turn_at = 0;
        } else if (run_now() - nodes[i].turn_at >= NOTICE_TURN_MS) {
            nodes[i].turn_at = run_now();
            post(run, NOTICE_TURN, i, CAU_WHY_NONE,
                 xasprintf("%s is being updated", run->names.nodes[i]));
        }
    }
}

void notice_tick(struct run *run)
{
    struct notices *all = run->notices;
    if (all == NULL) {
        return;
    }
    struct cau_status_run status = status_of(run);
    bool resting = status.touched && status.rests_until != 0;
    call_somebody(run, &status);
    if (run->driver.state != NULL && status.state != CAU_RUN_ENDED && !resting) {
        post_turns(run);
    }
    if (resting && !all->resting) {
        post(run, NOTICE_REST, CAU_NO_NODE,
             status.rests_until == CAU_NEVER ? CAU_WHY_HAND_OVER : status.rests_for,
             run_rest_sentence(run, &status));
    } else if (!resting && run_now() >= all->progress_at + PROGRESS_MS) {
        post(run, NOTICE_PROGRESS, CAU_NO_NODE, CAU_WHY_NONE, NULL);
    }
    all->resting = resting;
    for (uint32_t i = 0; i < all->count; i++) {
        listen_to(run, &all->receivers[i], 0);
    }
}

/* Returns " (failed on node2, node3)" or "", malloc'd. */
static char *list_broken_nodes(const struct run *run)
{
    const struct watched *nodes = run->notices->nodes;
    CAU_TEXT(list);
    for (uint32_t i = 0; nodes != NULL && i < run->plan.node_count; i++) {
        if (nodes[i].broke_service) {
            cau_text_item(&list, ", ", "%s", run->names.nodes[i]);
        }
    }
    return list.size > 0 ? xasprintf(" (failed on %s)", list.data) : xstrdup("");
}

static void print_oldest_mark(FILE *file, const struct run *run)
{
    const struct marks *marks = marks_of(run);
    if (marks->count > 0) {
        CAU_OWNED char *description = mark_describe(marks, marks->list);
        fprintf(file, ". %s%s %s; " MARKS_OVERRIDE, marks->list->node,
                marks->count > 1 ? ", among others," : "", description);
    }
}

/* Prints the line that is all that most receivers get. */
static void print_headline(FILE *file, const struct run *run, const struct cau_report *report,
                           const cJSON *context)
{
    CAU_ITEMS items;
    cau_items_of_run(&items, report, NULL, context);
    CAU_OWNED char *broken = list_broken_nodes(run);
    CAU_OWNED char *account = cau_account_format_notice(&items, report, broken);
    fprintf(file, "the %s has ended as %s%s", kind_of(run), cau_word_status(status_of(run).status),
            account);
    print_oldest_mark(file, run);
}

/* Its result, and the summary that the terminal gets. */
static char *say_end(struct run *run)
{
    char *text = NULL;
    size_t size;
    FILE *file = xcheck(open_memstream(&text, &size));
    CAU_REPORT report;
    cau_report_parse(&report, run->report);
    run->notices->omissions = report.left_out.count > 0;
    if (report.downtime.unexpected > 0) {
        run->notices->unexpected = xstrdup(report.downtime.services->name);
    }
    JSON_OWNED *context = run_context(run);
    print_headline(file, run, &report, context);
    if (run->report != NULL && run->live.path != NULL) {
        fputs("\n\n", file);
        cau_summary_print_within(file, run->report, NULL, context, UINT32_MAX);
        fputs(marks_of(run)->count > 0 ? "\n" : "", file);
        marks_show(file, marks_of(run));
        fprintf(file, "\nRun       %s", run->live.path);
    }
    fclose(file);
    return text;
}

/* Returns the errors that were printed, as one malloc'd line without secrets. */
static char *format_errors(const struct run *run)
{
    const struct cau_options *options =
        run->scenario != NULL ? &run->scenario->options : &run->request->options;
    CAU_OWNED char *all = xstrdup(run_errors.data);
    for (uint32_t i = 0; i < options->plugin_argument_count; i++) {
        const struct cau_table *table = &options->plugin_arguments[i];
        for (uint32_t k = 0; k < table->count; k++) {
            const char *value = table->pairs[k].value;
            CAU_OWNED char *shown = cau_redact_argument(table->pairs[k].name, value);
            cau_replace(&all, cau_redact_value(all, streq(shown, value) ? "" : value));
        }
    }
    cau_replace(&all, cau_redact(all));
    return cau_plain_line(cau_utf8_repair(all, strnlen(all, CAUSE_MAX)));
}

static void post_end(struct run *run, int exit_code)
{
    struct cau_status_run status = status_of(run);
    uint8_t why = exit_code == CAU_EXIT_LOCKED        ? CAU_WHY_LOCKED
                  : exit_code == CAU_EXIT_UNREACHABLE ? CAU_WHY_CLUSTER_UNREACHABLE
                                                      : CAU_WHY_NONE;
    if (exit_code == CAU_EXIT_CANCELED && !status.touched) {
        return; /* by Ctrl-C, before it began */
    }
    if (status.state == CAU_RUN_ENDED) {
        run->notices->needs_somebody =
            (status.notes & CAU_NOTE_LEFT_SUSPENDED) != 0 ||
            (cau_auto_rollback_is(&run->plan.policy) && status.status != CAU_STATUS_SUCCEEDED);
        post(run, NOTICE_END, CAU_NO_NODE, status.why, say_end(run));
    } else if (exit_code != CAU_EXIT_RESTING && status.touched) {
        run->notices->needs_somebody = true;
        post(run, NOTICE_ATTENTION, CAU_NO_NODE, why,
             xasprintf("the %s was interrupted; %s continues it", kind_of(run),
                       run->request->as_role != NULL ? "the role" : "`caucus continue`"));
    } else if (exit_code != CAU_EXIT_RESTING &&
               (run->after != NULL || run->request->options.force)) { /* nobody may be looking */
        CAU_OWNED char *text = format_errors(run);
        run->notices->needs_somebody = run->after != NULL;
        post(run, run->after != NULL ? NOTICE_ATTENTION : NOTICE_END, CAU_NO_NODE, why,
             xasprintf("the %s could not start (exit code %d): %s", kind_of(run), exit_code, text));
    }
}

static void let_go(struct run *run)
{
    struct notices *all = run->notices;
    cau_msec until = run_now() + LINGER_MS;
    for (uint32_t i = 0; i < all->count; i++) {
        shutdown(all->receivers[i].child.socket, SHUT_WR);
    }
    for (uint32_t i = 0; i < all->count; i++) {
        struct receiver *receiver = &all->receivers[i];
        if (listen_to(run, receiver, until)) {
            real_child_end(&receiver->child);
        } else {
            run_say(run->request, "note: notices via %s are still being delivered%s",
                    receiver->hook.name,
                    run->live.path != NULL ? "; any that fail are listed in the run's " UNDELIVERED
                                           : "");
            close(receiver->child.socket);
        }
    }
    free(all->nodes);
    free(all->unexpected);
    free(all);
    run->notices = NULL;
}

void notice_close(struct run *run, int exit_code)
{
    const char *fd = run->request->as_role != NULL ? getenv(NOTICE_CAUSE_VARIABLE) : NULL;
    struct cau_status_run status = status_of(run);
    if (fd != NULL && !status.touched && run->after == NULL && exit_code >= CAU_EXIT_REFUSED) {
        CAU_OWNED char *errors = format_errors(run);
        dprintf((int)strtol(fd, NULL, 10), "%s",
                status.why != CAU_WHY_NONE ? cau_sentence_reason(status.why) : errors);
    }
    if (run->notices != NULL) {
        post_end(run, exit_code);
        let_go(run);
    }
}

void notice_attention(const struct run_request *request, const struct cau_options *options,
                      const char *cluster, const char *text)
{
    struct run_request copy = *request;
    struct run run = {.request = &copy, .names.cluster = cluster};
    notice_open(&run, options);
    if (run.notices != NULL) {
        post(&run, NOTICE_ATTENTION, CAU_NO_NODE, CAU_WHY_NONE, xstrdup(text));
        let_go(&run);
    }
}

bool notice_has_metrics(const struct cau_options *options)
{
    for (uint32_t i = 0; i < options->receiver_count; i++) {
        if (cau_hook_of(options->receivers[i]).kind == CAU_HOOK_METRICS) {
            return true;
        }
    }
    return false;
}

int notice_write_failing(const struct run_request *request, const struct cau_options *options,
                         const struct real_answer *answer, const cJSON *past)
{
    CAU_OWNED char *name = cau_plain_line(xstrdup(capture_name(answer)));
    CAU_STANDING standing = {0};
    run_add_bans(&standing, &answer->snapshot, &(struct guard_rules){0});
    int code = 0;
    for (uint32_t i = 0; i < options->receiver_count; i++) {
        const struct cau_hook hook = cau_hook_of(options->receivers[i]);
        char *why = hook.kind == CAU_HOOK_METRICS
                        ? receiver_write_failing(hook.value, name, past, &standing)
                        : NULL;
        code = why != NULL ? run_say_why(request, why, CAU_EXIT_INPUT) : code;
    }
    return code;
}
