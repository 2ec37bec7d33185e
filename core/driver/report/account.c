/* See account.h. */
#include "core/driver/report/account.h"

#include "core/driver/report/fates.h"
#include "core/util/plain.h"

#include <stdarg.h>

#define WITHHELD_LISTED 10u
#define SERVICES_LISTED 8u /* nodes are always listed in full */

/* What follows the name of one node, and the names of several. */
static const struct {
    uint32_t condition;
    const char *one, *several;
} phrases[] = {
    {CAU_CONDITION_DOWN, "is down", "are down"},
    {CAU_CONDITION_UNFENCED, "could not be fenced, so no service can start",
     "could not be fenced, so no service can start"},
    {CAU_CONDITION_BLOCKED, "is blocked by a failed service", "are blocked by failed services"},
    {CAU_CONDITION_SHUT_DOWN, "is shut down", "are shut down"},
    {CAU_CONDITION_LOCKED_OUT, "is locked out by the other nodes' newer Pacemaker",
     "are locked out by the other nodes' newer Pacemaker"},
    {CAU_CONDITION_UNREACHABLE, "does not answer", "do not answer"},
    {CAU_CONDITION_SUSPENDED, "is in standby for the update", "are in standby for the update"},
    {CAU_CONDITION_STANDBY, "is in an administrator's standby",
     "are in an administrator's standby"},
    {CAU_CONDITION_MAINTENANCE, "is in maintenance mode", "are in maintenance mode"},
    {CAU_CONDITION_OLD_KERNEL, "runs its old kernel", "run their old kernel"},
    {CAU_CONDITION_RESTART_NEEDED, "still has to restart", "still have to restart"},
    {CAU_CONDITION_MARKED, "is marked, so its updates are held back",
     "are marked, so their updates are held back"},
};

__attribute__((format(printf, 2, 3))) static void add_line(struct strv *lines, const char *format,
                                                           ...)
{
    CAU_TEXT(line);
    va_list args;
    va_start(args, format);
    cau_text_vprintf(&line, format, args);
    va_end(args);
    strv_add_once(lines, cau_plain_line(line.data));
}

static char *name_nodes(const struct cau_account *account, const struct strv *nodes)
{
    return account->brief ? cau_join_nodes(nodes, account->context)
                          : cau_join_names(nodes, UINT32_MAX);
}

static bool is_simulated(const struct cau_account *account)
{
    return account->brief && cau_context_simulation(account->context) != NULL;
}

static void add_nodes_line(struct strv *lines, const struct strv *nodes, const char *one,
                           const char *several)
{
    if (nodes->count > 0) {
        CAU_OWNED char *names = cau_join_names(nodes, UINT32_MAX);
        add_line(lines, "%s %s", names, nodes->count == 1 ? one : several);
    }
}

static void add_services_line(struct strv *lines, const struct strv *services, const char *one,
                              const char *several)
{
    if (services->count > 0) {
        CAU_OWNED char *names = cau_join_names(services, SERVICES_LISTED);
        add_line(lines, services->count == 1 ? "service %s %s" : "services %s %s", names,
                 services->count == 1 ? one : several);
    }
}

static struct strv nodes_with(const struct cau_standing *standing, uint32_t condition)
{
    struct strv names = {0};
    for (size_t i = 0; i < standing->node_count; i++) {
        if (standing->nodes[i].conditions & condition) {
            strv_add(&names, standing->nodes[i].name);
        }
    }
    return names;
}

static bool any_node_has(const struct cau_standing *standing, uint32_t condition)
{
    STRV names = nodes_with(standing, condition);
    return names.count > 0;
}

/* ---- how the cluster stands ---- */

char *cau_account_describe_node(uint32_t conditions)
{
    CAU_TEXT(text);
    for (size_t i = 0; i < ARRAY_SIZE(phrases); i++) {
        if (conditions & phrases[i].condition) {
            /* The condition does not tell whether an update is suspected. */
            cau_text_item(&text, ", ", "%s",
                          phrases[i].condition == CAU_CONDITION_MARKED ? "is marked"
                                                                       : phrases[i].one);
        }
    }
    return cau_text_take(&text);
}

void cau_account_describe(struct cau_account *account, const struct cau_standing *standing)
{
    if (standing->no_quorum) {
        strv_add(&account->now, "the cluster has no quorum");
    }
    if (standing->unsettled) {
        strv_add(&account->now, "the nodes disagree about membership or quorum");
    }
    for (size_t i = 0; i < ARRAY_SIZE(phrases); i++) {
        STRV all = nodes_with(standing, phrases[i].condition), nodes = {0}, unchecked = {0};
        for (uint32_t k = 0; k < all.count; k++) {
            bool waits =
                phrases[i].condition == CAU_CONDITION_MARKED &&
                cau_context_mark(account->context, all.list[k], NULL) == CAU_MARK_UNCHECKED;
            strv_add(waits ? &unchecked : &nodes, all.list[k]);
        }
        add_nodes_line(&account->now, &nodes, phrases[i].one, phrases[i].several);
        add_nodes_line(&account->now, &unchecked, "is marked for a check by the next run",
                       "are marked for a check by the next run");
    }
    add_services_line(&account->now, &standing->services_down, "is down", "are down");
    add_services_line(&account->now, &standing->services_without_spare, "has no spare copy",
                      "have no spare copy");
    for (size_t i = 0; i < standing->fail_count_count; i++) {
        const struct cau_fail_count *failure = &standing->fail_counts[i];
        add_line(&account->now, "%s has a fail count on %s", failure->service, failure->node);
    }
    account->healthy = standing->observed && account->now.count == 0;
    if (account->healthy) {
        strv_add(&account->now, "all nodes are in service");
    }
}

/* ---- what happened ---- */

static bool is_reason(const char *id, enum cau_reason why)
{
    return streq(id, cau_word_reason((uint8_t)why));
}

static bool has_status(const char *status, enum cau_status wanted)
{
    return streq(status, cau_word_status((uint8_t)wanted));
}

static bool has_note(const struct cau_report *report, enum cau_note note)
{
    return (report->note_bits & note) != 0;
}

static bool has_ended(const struct cau_report *report)
{
    return *report->status != '\0';
}

/* A run that was refused, or only previewed, need not account for the cluster. */
static bool changed_nothing(const struct cau_report *report)
{
    return has_note(report, CAU_NOTE_WHAT_IF) || (has_ended(report) && report->node_count == 0);
}

/* Earlier versions recorded no first cause: the first node that failed stands in for it. */
struct cau_first_cause cau_find_first_cause(const struct cau_report *report)
{
    for (size_t i = 0; *report->first_cause.id == '\0' && i < report->node_count; i++) {
        const struct cau_node_result *node = &report->nodes[i];
        if (ends_with(node->status, "Failed") && *node->error.id != '\0') {
            return (struct cau_first_cause){node->error.id, node->error.text, node->name};
        }
    }
    if (*report->first_cause.id == '\0' && !is_reason(report->error.id, CAU_WHY_WHAT_IF)) {
        return (struct cau_first_cause){report->error.id, report->error.text, ""};
    }
    return report->first_cause;
}

static bool is_about_votes(const char *id)
{
    return is_reason(id, CAU_WHY_QUORUM_WOULD_BE_LOST) || is_reason(id, CAU_WHY_NOT_QUORATE) ||
           is_reason(id, CAU_WHY_QUORUM_LOST) || is_reason(id, CAU_WHY_SPARE_VOTES) ||
           is_reason(id, CAU_WHY_UNSETTLED);
}

bool cau_account_has_remedy(const struct cau_report *report, const struct cau_first_cause *cause)
{
    uint32_t conditions = cau_report_node(report, cause->node)->conditions;
    const uint32_t advised = CAU_CONDITION_DOWN | CAU_CONDITION_UNFENCED | CAU_CONDITION_BLOCKED |
                             CAU_CONDITION_OLD_KERNEL;
    return (conditions & advised) != 0 || is_about_votes(cause->id) ||
           is_reason(cause->id, CAU_WHY_NOT_OBSERVED) ||
           is_reason(cause->id, CAU_WHY_OTHER_NODE_UNCLEAN) ||
           is_reason(cause->id, CAU_WHY_STILL_BROKEN) ||
           is_reason(cause->id, CAU_WHY_REPAIR_UNPROVEN);
}

struct strv cau_lost_nodes(const struct cau_report *report)
{
    struct strv lost = {0};
    for (size_t i = 0; i < report->node_count; i++) {
        const struct cau_node_result *node = &report->nodes[i];
        if ((node->conditions & CAU_CONDITION_DOWN) != 0 &&
            !is_reason(node->error.id, CAU_WHY_OFFLINE_AT_START) &&
            !is_reason(node->error.id, CAU_WHY_EXCLUDED)) {
            strv_add(&lost, node->name);
        }
    }
    return lost;
}

static void add_interruption(struct strv *lines, const struct cau_report *report)
{
    STRV work = {0};
    for (size_t i = 0; i < report->node_count; i++) {
        const struct cau_node_result *node = &report->nodes[i];
        enum cau_part part = cau_state_part(cau_word_value(&cau_words_node_state, node->state));
        if (*node->status == '\0' && part > CAU_PART_SCAN && part < CAU_PART_DONE) {
            strv_addf(&work, "%s (%s)", node->name, node->state);
        }
    }
    CAU_OWNED char *names = cau_join_names(&work, UINT32_MAX);
    add_line(lines, "the coordinator died%s%s", work.count > 0 ? " during the update of " : "",
             names);
}

struct strv cau_coordinator_problems(const struct cau_report *report)
{
    struct strv lines = {0};
    if (report->disk_full) {
        add_line(&lines, "the coordinator's disk is full");
    }
    if (report->plan_problem != NULL) {
        add_line(&lines, "%s", report->plan_problem);
    }
    if (report->interrupted) {
        add_interruption(&lines, report);
    }
    return lines;
}

/* The detail of a crash describes the node while it was starting again. */
const char *cau_node_detail(const struct cau_report *report, const struct cau_node_result *node)
{
    const struct cau_standing *standing = &report->standing;
    bool recovered = standing->observed &&
                     (node->conditions & ~(uint32_t)CAU_CONDITION_MARKED) == 0 &&
                     standing->services_down.count + standing->services_without_spare.count == 0;
    bool crashed =
        is_reason(node->error.id, CAU_WHY_NODE_CRASHED) ||
        (is_reason(node->error.id, CAU_WHY_NODE_LOST) && json_get_bool(node->json, "Revised"));
    return recovered && crashed ? NULL : node->error.detail;
}

static void add_cause(struct cau_account *account, const struct cau_report *report,
                      const struct cau_first_cause *cause)
{
    STRV lost = cau_lost_nodes(report), problems = cau_coordinator_problems(report);
    if (lost.count != 1 || !streq(lost.list[0], cause->node)) {
        add_nodes_line(&account->cause, &lost, "was lost", "were lost");
    }
    bool explained = is_reason(cause->id, CAU_WHY_STOP_REQUESTED) &&
                     (report->disk_full || report->plan_problem != NULL);
    if (*cause->id != '\0' && !explained) {
        int size =
            cau_account_has_remedy(report, cause) ? cau_message_lead(cause->text) : INT32_MAX;
        add_line(&account->cause, "%s%s%.*s (%s)", cause->node, *cause->node != '\0' ? ": " : "",
                 size, cause->text, cause->id);
    }
    strv_add_all(&account->cause, &problems);
}

/* ---- the rest of a run's account ---- */

/* Nodes that read Failed only because the run could not begin with them need no repair. */
static void add_untouched_nodes(struct cau_account *account, const struct cau_report *report)
{
    STRV nodes = {0};
    for (size_t i = 0; i < report->node_count; i++) {
        const struct cau_node_result *node = &report->nodes[i];
        bool left = has_status(node->status, CAU_STATUS_FAILED) ||
                    has_status(node->status, CAU_STATUS_CANCELED);
        if (left && node->conditions == 0 && !node->changed &&
            !is_reason(node->error.id, CAU_WHY_EXCLUDED)) {
            strv_add(&nodes, node->name);
        }
    }
    if (account->healthy || report->standing.no_quorum || report->standing.unsettled) {
        add_nodes_line(&account->now, &nodes, "was not changed", "were not changed");
    } else {
        add_nodes_line(&account->now, &nodes, "is in service, and was not changed",
                       "are in service, and were not changed");
    }
}

/* Returns "app=2 (suspect since 2030-01-01), addon=2 (needs a suspect)", malloc'd. */
static char *list_withheld(const cJSON *withheld)
{
    CAU_TEXT(list);
    size_t count = 0;
    JSON_FOR_EACH (update, withheld) {
        const char *reason = json_get_string(update, "Reason", "");
        if (count++ == WITHHELD_LISTED) {
            cau_text_printf(&list, " and %zu more", json_count(withheld) - WITHHELD_LISTED);
            break;
        }
        cau_text_item(&list, ", ", "%s", json_get_string(update, "UpdateId", "-"));
        if (streq(reason, "Suspect")) {
            cau_text_printf(&list, " (suspect since %.10s)", json_get_string(update, "Since", "?"));
        } else {
            cau_text_say(&list, streq(reason, "NeedsSuspect") ? " (needs a suspect)"
                                                              : " (its plug-in has a suspect)");
        }
    }
    return cau_plain_line(cau_text_take(&list));
}

struct cau_groups cau_withheld_updates(const struct cau_report *report)
{
    struct cau_groups groups = {0};
    bool is_listed = report->left_out.nodes_by_kind[CAU_OMISSION_SUSPECT] > 0;
    for (size_t i = 0; !is_listed && i < report->node_count; i++) {
        CAU_OWNED char *list = list_withheld(json_get_array(report->nodes[i].json, "Withheld"));
        if (*list != '\0') {
            cau_groups_add(&groups, report->nodes[i].name, list);
        }
    }
    return groups;
}

const char *cau_why_unobserved(const struct cau_report *report)
{
    if (changed_nothing(report) || report->standing.observed) {
        return NULL;
    }
    if (!has_ended(report)) {
        return "the run has not ended";
    }
    return has_note(report, CAU_NOTE_NOT_OBSERVED)
               ? "the cluster could not be seen at the end"
               : "the run did not look at the cluster at its end";
}

static void add_now(struct cau_account *account, const struct cau_report *report)
{
    const char *unseen = cau_why_unobserved(report);
    cau_account_describe(account, &report->standing);
    if (unseen != NULL) {
        add_line(&account->now, "%s: %s",
                 account->now.count > 0 ? "that was the last known state" : "unknown", unseen);
    } else if (!changed_nothing(report)) {
        add_untouched_nodes(account, report);
    }
}

void cau_account_add_next(struct cau_account *account, const char *line)
{
    if (strstr(line, "${" CAU_SECRET_VARIABLE) != NULL) {
        CAU_OWNED char *hint =
            cau_advice_format(CAU_ADVICE_SET_SECRETS, &(struct cau_advice_values){0});
        strv_add_once(&account->next, hint);
    }
    add_line(&account->next, "%s", line);
}

void cau_account_advise(struct cau_account *account, enum cau_advice advice,
                        const struct cau_advice_values *values)
{
    CAU_OWNED char *line = is_simulated(account) ? cau_advice_format_simulated(advice, values)
                                                 : cau_advice_format(advice, values);
    cau_account_add_next(account, line);
}

static void advise_on_nodes(struct cau_account *account, const struct cau_standing *standing,
                            uint32_t condition, enum cau_advice advice)
{
    STRV nodes = nodes_with(standing, condition);
    CAU_OWNED char *names = name_nodes(account, &nodes);
    if (nodes.count > 0) {
        cau_account_advise(account, advice, &(struct cau_advice_values){.nodes = names});
    }
}

/* For advice whose command takes one node. */
static void advise_on_each_node(struct cau_account *account, const struct cau_standing *standing,
                                uint32_t condition, enum cau_advice advice)
{
    STRV nodes = nodes_with(standing, condition);
    for (uint32_t i = 0; i < nodes.count; i++) {
        CAU_TEXT(node);
        cau_text_word(&node, nodes.list[i]);
        cau_account_advise(account, advice, &(struct cau_advice_values){.nodes = node.data});
    }
}

void cau_account_advise_urgent(struct cau_account *account, const struct cau_standing *standing)
{
    advise_on_each_node(account, standing, CAU_CONDITION_UNFENCED, CAU_ADVICE_CONFIRM_FENCING);
    advise_on_each_node(account, standing, CAU_CONDITION_BLOCKED, CAU_ADVICE_UNBLOCK);
}

static void advise_node_repairs(struct cau_account *account, const struct cau_standing *standing)
{
    cau_account_advise_urgent(account, standing);
    advise_on_nodes(account, standing, CAU_CONDITION_DOWN, CAU_ADVICE_BRING_BACK);
    advise_on_nodes(account, standing, CAU_CONDITION_LOCKED_OUT, CAU_ADVICE_UPGRADE_PACEMAKER);
    advise_on_nodes(account, standing, CAU_CONDITION_UNREACHABLE, CAU_ADVICE_RECONNECT);
    advise_on_nodes(account, standing, CAU_CONDITION_OLD_KERNEL, CAU_ADVICE_FIX_KERNEL);
}

static void advise_service_repairs(struct cau_account *account, const struct cau_standing *standing)
{
    /* The advice on these nodes has explained the outage. A blocked one also has its cleanup. */
    STRV blocked = nodes_with(standing, CAU_CONDITION_BLOCKED);
    bool explained = blocked.count > 0 || any_node_has(standing, CAU_CONDITION_UNFENCED);
    if (standing->services_down.count > 0 && !explained) {
        CAU_OWNED char *names = cau_join_names(&standing->services_down, SERVICES_LISTED);
        cau_account_advise(account, CAU_ADVICE_SHOW_FAILURES,
                           &(struct cau_advice_values){.services = names});
    }
    for (size_t i = 0; i < standing->fail_count_count; i++) {
        if (strv_contains(&blocked, standing->fail_counts[i].node)) {
            continue;
        }
        CAU_TEXT(node);
        CAU_TEXT(service);
        cau_text_word(&node, standing->fail_counts[i].node);
        cau_text_word(&service, standing->fail_counts[i].service);
        cau_account_advise(
            account, CAU_ADVICE_CLEAN_UP,
            &(struct cau_advice_values){.nodes = node.data, .services = service.data});
    }
}

void cau_account_advise_repairs(struct cau_account *account, const struct cau_standing *standing)
{
    advise_node_repairs(account, standing);
    advise_service_repairs(account, standing);
}

/* An orderly shutdown or maintenance mode needs no advice, unless the node has failed. The short
 * summary also names the nodes whose votes were missing. */
static void advise_on_absences(struct cau_account *account, const struct cau_report *report)
{
    CAU_STANDING missed = {0};
    bool lacked_votes = report->standing.no_quorum;
    bool whole_cluster = is_reason(report->error.id, CAU_WHY_CLUSTER_MAINTENANCE);
    for (size_t i = 0; i < report->node_count; i++) {
        const struct cau_node_result *node = &report->nodes[i];
        if (ends_with(node->status, "Failed")) {
            cau_standing_add_node(&missed, node->name, node->conditions);
        }
        lacked_votes |= is_about_votes(node->error.id);
        whole_cluster |= is_reason(node->error.id, CAU_WHY_CLUSTER_MAINTENANCE) &&
                         (node->conditions & CAU_CONDITION_MAINTENANCE) != 0;
    }
    advise_on_nodes(account, account->brief && lacked_votes ? &report->standing : &missed,
                    CAU_CONDITION_SHUT_DOWN, CAU_ADVICE_START_NODES);
    if (account->brief && whole_cluster) {
        cau_account_advise(account, CAU_ADVICE_END_MAINTENANCE,
                           &(struct cau_advice_values){.nodes = "the cluster"});
    } else {
        advise_on_nodes(account, &missed, CAU_CONDITION_MAINTENANCE, CAU_ADVICE_END_MAINTENANCE);
    }
}

/* The last old member may not restart, because it would be locked out. While a node is away, the
 * same reason may only mean that the member had to stay for that node. */
static void advise_on_last_old_member(struct cau_account *account, const struct cau_report *report)
{
    for (size_t i = 0; i < report->node_count; i++) {
        const struct cau_node_result *node = &report->nodes[i];
        if (is_reason(node->error.id, CAU_WHY_FEATURE_SET_DOOR) && node->failed == 0 &&
            !any_node_has(&report->standing, CAU_CONDITIONS_ABSENT)) {
            cau_account_advise(account, CAU_ADVICE_UPGRADE_PACEMAKER,
                               &(struct cau_advice_values){.nodes = node->name});
        }
    }
}

/* Advises on the nodes that went down after their update and are back. Returns whether they are all
 * that went wrong, so that another run would have nothing to do. */
static bool advise_on_crashes(struct cau_account *account, const struct cau_report *report)
{
    STRV crashed = {0};
    bool others = report->standing.node_count > 0;
    for (size_t i = 0; i < report->node_count; i++) {
        const struct cau_node_result *node = &report->nodes[i];
        bool went_down = (is_reason(node->error.id, CAU_WHY_NODE_CRASHED) && node->changed) ||
                         (is_reason(node->error.id, CAU_WHY_NODE_LOST) &&
                          cau_has_entered(node, CAU_NODE_SUCCEEDED));
        if (went_down && (node->conditions & CAU_CONDITION_DOWN) == 0) {
            strv_add(&crashed, node->name);
        } else {
            others |= *node->error.id != '\0' && !is_reason(node->error.id, CAU_WHY_EXCLUDED);
        }
    }
    CAU_OWNED char *names = name_nodes(account, &crashed);
    if (crashed.count > 0) {
        cau_account_advise(account, CAU_ADVICE_EXPLAIN_CRASH,
                           &(struct cau_advice_values){.nodes = names});
    }
    return crashed.count > 0 && !others;
}

/* Returns what only `caucus status` can show after this run, or NULL. */
static const char *open_question(const struct cau_report *report)
{
    if (is_reason(report->error.id, CAU_WHY_LOCKED) ||
        is_reason(report->error.id, CAU_WHY_LOCK_LOST)) {
        return has_note(report, CAU_NOTE_NOT_OBSERVED)
                   ? "how the cluster stands, and who holds the lock"
                   : "who holds the lock";
    }
    if (changed_nothing(report)) {
        return NULL;
    }
    if (!has_ended(report)) {
        return "whether the run is still at work";
    }
    if (!report->standing.observed) {
        return "how the cluster stands";
    }
    bool marked = any_node_has(&report->standing, CAU_CONDITION_MARKED);
    return marked && report->mark_advice.count == 0 ? "the marks, and how to clear them" : NULL;
}

static void add_next(struct cau_account *account, const struct cau_report *report,
                     const struct cau_first_cause *cause)
{
    const struct cau_standing *standing = &report->standing;
    struct cau_advice_values values = {.cluster = report->cluster_argument,
                                       .run = report->command,
                                       .options = report->options,
                                       .verb = report->rollback ? "rollback" : NULL};
    if (report->interrupted && *report->run_id == '\0') { /* it never had the lock */
        cau_account_advise(account, CAU_ADVICE_RUN_AGAIN, &values);
        return;
    }
    if (report->interrupted) {
        cau_account_advise(account, CAU_ADVICE_RESUME, &values);
        values.detail = "or, if that machine is lost";
        cau_account_advise(account, CAU_ADVICE_TAKE_OVER, &values);
        return;
    }
    if (report->disk_full) {
        cau_account_advise(account, CAU_ADVICE_FREE_SPACE, &values);
    }
    /* An old state is no reason to act. */
    bool is_current = standing->observed || changed_nothing(report);
    if (is_current && account->brief) {
        advise_node_repairs(account, standing);
    } else if (is_current) {
        cau_account_advise_repairs(account, standing);
    }
    advise_on_absences(account, report);
    advise_on_last_old_member(account, report);
    bool complete = advise_on_crashes(account, report);
    if ((standing->no_quorum || standing->unsettled || is_about_votes(cause->id)) &&
        !any_node_has(standing, CAU_CONDITION_DOWN)) {
        cau_account_advise(account, CAU_ADVICE_CHECK_VOTES, &values);
    }
    if (is_current && account->brief) { /* services need their nodes and quorum first */
        advise_service_repairs(account, standing);
    }
    for (uint32_t i = 0; i < report->mark_advice.count; i++) {
        cau_account_add_next(account, report->mark_advice.list[i]);
    }
    if (is_simulated(account) && standing->observed &&
        any_node_has(standing, CAU_CONDITION_MARKED)) {
        return;
    }
    values.detail = open_question(report);
    if (values.detail != NULL) {
        cau_account_advise(account, CAU_ADVICE_SHOW_STATUS, &values);
    } else if (report->plan_problem != NULL) {
        cau_account_advise(account, CAU_ADVICE_PLAN_AGAIN, &values);
    } else if (!complete && report->mark_advice.count == 0 && !changed_nothing(report) &&
               (!has_status(report->status, CAU_STATUS_SUCCEEDED) ||
                any_node_has(standing, CAU_CONDITION_SUSPENDED))) {
        values.detail = account->next.count > 0 ? "after that, "
                        : *cause->node != '\0'  ? "once the cause is removed, "
                                                : NULL;
        cau_account_advise(account, CAU_ADVICE_RUN_AGAIN, &values);
    }
}

struct strv cau_brief_advice(const struct cau_report *report, const cJSON *context)
{
    const struct cau_first_cause cause = cau_find_first_cause(report);
    struct cau_account account = {.context = context, .brief = true};
    add_next(&account, report, &cause);
    return account.next;
}

void cau_account_of_report(struct cau_account *ret, const struct cau_report *report)
{
    cau_account_in_context(ret, report, NULL);
}

void cau_account_in_context(struct cau_account *ret, const struct cau_report *report,
                            const cJSON *context)
{
    const struct cau_first_cause cause = cau_find_first_cause(report);
    *ret = (struct cau_account){.context = context};
    add_cause(ret, report, &cause);
    add_now(ret, report);
    add_next(ret, report, &cause);
}

void cau_account_clear(struct cau_account *account)
{
    strv_clear(&account->cause);
    strv_clear(&account->now);
    strv_clear(&account->next);
}

void cau_account_collect_advice(const struct cau_account *account, struct cau_text *advised)
{
    for (uint32_t i = 0; i < account->cause.count; i++) {
        cau_text_printf(advised, "%s\n", account->cause.list[i]);
    }
}

int cau_advise_once(struct cau_text *advised, const char *message)
{
    int lead = cau_message_lead(message);
    if (strstr(advised->data, message + lead) != NULL) {
        return lead;
    }
    cau_text_printf(advised, "%s\n", message);
    return (int)strlen(message);
}

void cau_account_print(FILE *file, const struct cau_account *account)
{
    const struct {
        const char *label;
        const struct strv *lines;
    } parts[] = {{"Cause", &account->cause}, {"Now", &account->now}, {"Next", &account->next}};
    for (size_t k = 0; k < ARRAY_SIZE(parts); k++) {
        for (uint32_t i = 0; i < parts[k].lines->count; i++) {
            fprintf(file, "%-9s %s\n", parts[k].label, parts[k].lines->list[i]);
        }
    }
}
