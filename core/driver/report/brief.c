/* See brief.h. */
#include "core/driver/report/brief.h"

#include "core/driver/report/account.h"
#include "core/driver/report/downtime.h"
#include "core/driver/report/fates.h"
#include "core/driver/report/groups.h"
#include "core/driver/times.h"
#include "core/util/plain.h"

#define NAMES_LISTED    3u /* of updates and services */
#define SUSPECTS_LISTED 5u
#define LINES_KEPT      3u /* of faults and omissions; further ones are minor */

const char *const cau_brief_titles[CAU_BRIEF_PARTS] = {"What happened", "How things stand",
                                                       "What to do next"};

/* A full screen omits the minor lines first, and then the medium ones. */
enum weight { MAJOR, MEDIUM, MINOR };

struct builder {
    struct cau_brief *brief;
    const struct cau_report *report;
    const struct cau_report *last; /* the automatic rollback, or else `report` */
    const cJSON *context, *simulation;
    enum cau_brief_part part; /* that gets the next line */
    struct cau_groups remedies;
    struct strv minor; /* follows the medium lines in brief->minor */
};

/* Keeps good news from being read as that of a simulation's failed runs too. */
static const char *scope_of(const struct builder *b)
{
    return json_get(b->simulation, "HiddenFailures") != NULL ? " in the last run" : "";
}

__attribute__((format(printf, 3, 4))) static void add_line(struct builder *b, enum weight weight,
                                                           const char *format, ...)
{
    va_list args;
    va_start(args, format);
    CAU_OWNED char *line = cau_plain_line(xvasprintf(format, args));
    va_end(args);
    strv_add_once(&b->brief->parts[b->part], line);
    if (weight != MAJOR) {
        strv_add_once(weight == MINOR ? &b->minor : &b->brief->minor, line);
    }
}

/* Adds "NODES: TEXT" for each group. The name "" stands for the whole run. */
static void add_groups(struct builder *b, enum weight weight, const struct cau_groups *groups)
{
    for (size_t i = 0; i < groups->count; i++) {
        const struct cau_group *group = &groups->list[i];
        CAU_OWNED char *nodes = cau_join_nodes(&group->names, b->context);
        if (strv_contains(&group->names, "")) {
            add_line(b, weight, "%s", group->text);
        } else {
            add_line(b, weight, "%s: %s", nodes, group->text);
        }
    }
}

/* Adds the lines of one member of the simulation. The first `kept` of them are major. */
static void add_simulated(struct builder *b, const char *key, const char *prefix, uint32_t kept)
{
    STRV lines = cau_context_lines(b->simulation, key);
    for (uint32_t i = 0; i < lines.count; i++) {
        /* If a failed attempt mattered, the node's failure says so. */
        enum weight weight = starts_with(lines.list[i], "an attempt to install ") ? MEDIUM : MAJOR;
        add_line(b, i < kept ? weight : MINOR, "%s%s", prefix, lines.list[i]);
    }
}

static int reason_of(const char *id)
{
    return cau_word_value(&cau_words_reason, id);
}

/* ---- failures ---- */

/* Replaces the remedy in a reason's message. NULL leaves it to the advice on the whole run. */
static const struct {
    uint8_t why;
    const char *text;
} remedies[] = {
    {CAU_WHY_CLUSTER_MAINTENANCE, NULL},
    {CAU_WHY_NODE_MAINTENANCE, NULL},
    {CAU_WHY_NODE_CRASHED, NULL},
    {CAU_WHY_RESTART_PENDING, NULL},
    {CAU_WHY_UPDATE_FAILED, NULL},
    {CAU_WHY_STORAGE_DEGRADED, "repair the storage, or let it resync"},
    {CAU_WHY_SUSPEND_TIMEOUT, "repair the storage, or let it resync"},
    {CAU_WHY_PRE_SCRIPT_FAILED, "fix the pre-update script"},
    {CAU_WHY_POST_SCRIPT_FAILED, "fix the post-update script"},
    {CAU_WHY_NOT_NOW, "see why the script refuses"},
    {CAU_WHY_GATE_CLOSED, "see why the health check refuses"},
    {CAU_WHY_GATE_TIMEOUT, "see why the health check refuses"},
    {CAU_WHY_GATE_STOPPED, "see why the health check refuses"},
    {CAU_WHY_PATH_CLOSED, "open the firewall, or use enable_firewall_rules"},
    {CAU_WHY_UPDATE_RETURNED, "fix or exclude the update"},
};

static const char *find_remedy(int why, const char *fallback)
{
    for (size_t i = 0; i < ARRAY_SIZE(remedies); i++) {
        if (remedies[i].why == why) {
            return remedies[i].text;
        }
    }
    return fallback;
}

/* Returns whether the failure says that the node is away, although it is in service again. */
static bool is_back(const struct builder *b, struct cau_first_cause failure)
{
    const struct cau_node_result *node = cau_report_node(b->last, failure.node);
    const struct cau_standing *standing = &b->last->standing;
    const uint32_t away =
        CAU_CONDITIONS_ABSENT | CAU_CONDITION_UNREACHABLE | CAU_CONDITION_SUSPENDED;
    int why = reason_of(failure.id);
    bool was_away = why == CAU_WHY_REBOOT_TIMEOUT || why == CAU_WHY_NODE_CRASHED ||
                    why == CAU_WHY_OFFLINE_AT_START || why == CAU_WHY_DRAIN_FENCED ||
                    (cau_reason_has(why, CAU_REASON_NODE_DOWN) && why != CAU_WHY_NODE_UNCLEAN);
    return was_away && standing->observed && !standing->no_quorum && !standing->unsettled &&
           node->json != NULL && (node->conditions & away) == 0;
}

static void collect_remedy(struct builder *b, const struct cau_report *report,
                           struct cau_first_cause failure)
{
    int why = reason_of(failure.id);
    const char *remedy = skip_prefix(failure.text + cau_message_lead(failure.text), "; ");
    if (why == CAU_WHY_REBOOT_TIMEOUT && is_back(b, failure)) {
        remedy = "see why it was late";
    } else if (cau_account_has_remedy(report, &failure) ||
               (why == CAU_WHY_REBOOT_TIMEOUT && b->simulation != NULL)) {
        remedy = NULL;
    } else if (why == CAU_WHY_ROLE_FIXED && (report->note_bits & CAU_NOTE_SINGLE_NODE)) {
        remedy = "let the cluster manage the service";
    }
    remedy = find_remedy(why, remedy);
    if (remedy != NULL && !starts_with(remedy, "waiting ")) {
        cau_groups_add(&b->remedies, failure.node, remedy);
    }
}

/* Returns a reason's message without its remedy, malloc'd. */
static char *describe_reason(const char *id, const char *message)
{
    if (reason_of(id) == CAU_WHY_REPAIR_UNPROVEN && starts_with(message, "a service ")) {
        return xstrdup("a node that was marked earlier is not yet proven to work");
    }
    return xasprintf("%.*s", cau_message_lead(message), message);
}

/* Collects what happened in `failures`, and the remedy for the last part. */
static void collect_failure(struct builder *b, struct cau_groups *failures,
                            const struct cau_report *report, struct cau_first_cause failure)
{
    int why = reason_of(failure.id);
    const struct cau_node_result *node = cau_report_node(report, failure.node);
    const char *detail = streq(node->error.id, failure.id) ? cau_node_detail(report, node) : NULL;
    CAU_OWNED char *lead = describe_reason(failure.id, failure.text);
    CAU_OWNED char *text = xasprintf("%s (%s)", lead, failure.id);
    if (detail != NULL && cau_reason_has(why, CAU_REASON_NAMES_SERVICE)) {
        cau_replace(&text, xasprintf("%s (%s)", detail, failure.id)); /* it has both parts */
        cau_groups_add(failures, failure.node, text);
        return;
    }
    if (detail != NULL) {
        cau_replace(&text, xasprintf("%s: %s", text, detail));
    }
    if (is_back(b, failure)) {
        cau_replace(&text, xasprintf("%s; back by now", text));
    }
    cau_groups_add(failures, failure.node, text);
    collect_remedy(b, report, failure);
}

/* Names the updates that failed on the node. Returns false if the report has none. */
static bool collect_failed_updates(struct cau_groups *failures, const struct cau_node_result *node)
{
    if (!cau_has_entered(node, CAU_NODE_INSTALLING) && cau_has_entered(node, CAU_NODE_STAGING) &&
        json_count(json_get(node->json, "InstallResults")) == 0 && node->error.detail == NULL) {
        cau_groups_add(failures, node->name, "an update could not be downloaded (UpdateFailed)");
        return true;
    }
    STRV ids = {0};
    const char *error = "";
    JSON_FOR_EACH (result, json_get_array(node->json, "InstallResults")) {
        if (streq(json_get_string(result, "UpdateResultCode", NULL), "Failed")) {
            strv_add(&ids, json_get_string(result, "UpdateId", "-"));
            error = *error != '\0' ? error : json_get_string(result, "ErrorText", "");
        }
    }
    if (ids.count > 0) {
        error = *error == '\0' && node->error.detail != NULL ? node->error.detail : error;
        CAU_OWNED char *names = cau_join_names(&ids, NAMES_LISTED);
        CAU_OWNED char *text = xasprintf("%s could not be installed (%s)%s%s", names,
                                         node->error.id, *error != '\0' ? ": " : "", error);
        cau_groups_add(failures, node->name, text);
    }
    return ids.count > 0;
}

/* Returns whether the reason only repeats that the node is down. So does the timeout of a node that
 * happened to restart while others were lost. */
static bool is_plain_loss(const struct builder *b, const struct cau_node_result *node,
                          const char *id)
{
    if ((node->conditions & CAU_CONDITION_DOWN) == 0) {
        return false;
    }
    if (reason_of(id) != CAU_WHY_REBOOT_TIMEOUT) {
        return cau_reason_has(reason_of(id), CAU_REASON_NODE_DOWN);
    }
    STRV lost = cau_lost_nodes(b->report);
    return lost.count > 1 && cau_context_mark(b->context, node->name, NULL) == CAU_MARK_UNCHECKED;
}

static void collect_node(struct builder *b, struct cau_groups *failures,
                         const struct cau_report *report, const struct cau_node_result *node)
{
    int why = reason_of(node->error.id);
    /* The reason for a stop changes when the unclean node is fenced. */
    bool is_stop_reason =
        streq(node->error.id, report->error.id) ||
        (why == CAU_WHY_DRAIN_UNCLEAN && reason_of(report->error.id) == CAU_WHY_DRAIN_FENCED);
    bool has_own_error = ends_with(node->status, "Failed") ||
                         (!is_stop_reason && why != CAU_WHY_EXCLUDED &&
                          cau_sentence_canceled(node->status, node->error.id) == NULL);
    bool is_stated =
        why == CAU_WHY_RESTART_PENDING && (node->conditions & CAU_CONDITION_RESTART_NEEDED);
    if (*node->error.id != '\0' && has_own_error && !is_stated &&
        !is_plain_loss(b, node, node->error.id) &&
        !(why == CAU_WHY_UPDATE_FAILED && collect_failed_updates(failures, node))) {
        collect_failure(b, failures, report,
                        (struct cau_first_cause){node->error.id, node->error.text, node->name});
    }
    if (node->service_failure != NULL) {
        collect_failure(b, failures, report,
                        (struct cau_first_cause){cau_word_reason(CAU_WHY_SERVICE_FAILED),
                                                 node->service_failure, node->name});
    }
}

static bool names_reason(const struct cau_groups *failures, const char *id)
{
    CAU_OWNED char *tag = xasprintf("(%s)", id);
    for (size_t i = 0; i < failures->count; i++) {
        if (strstr(failures->list[i].text, tag) != NULL) {
            return true;
        }
    }
    return false;
}

/* A simulated fault that names the same nodes has said this already. */
static void add_lost_nodes(struct builder *b)
{
    STRV lost = cau_lost_nodes(b->report), faults = cau_context_lines(b->simulation, "Faults");
    CAU_OWNED char *names = cau_join_nodes(&lost, b->context);
    CAU_OWNED char *fault = xasprintf("%s lost power", names);
    bool is_news = false, fenced = true;
    for (uint32_t i = 0; i < lost.count; i++) {
        const struct cau_node_result *node = cau_report_node(b->report, lost.list[i]);
        is_news |= !ends_with(node->status, "Failed") || is_plain_loss(b, node, node->error.id);
        fenced &= reason_of(node->error.id) == CAU_WHY_FENCED;
    }
    for (uint32_t i = 0; i < faults.count; i++) {
        is_news &= !starts_with(faults.list[i], fault);
    }
    if (is_news) {
        add_line(b, MAJOR, "the cluster %s %s", fenced ? "fenced" : "lost", names);
    }
}

/* Adds the first cause, the other failures, and what stopped the run. */
static void add_failures(struct builder *b, const struct cau_report *report)
{
    CAU_GROUPS failures = {0};
    const struct cau_first_cause cause = cau_find_first_cause(report);
    const struct cau_node_result *first = cau_report_node(report, cause.node);
    bool stopped_itself = report->disk_full || report->plan_problem != NULL;
    if (streq(first->error.id, cause.id)) {
        collect_node(b, &failures, report, first);
    }
    if (*cause.id != '\0' && !names_reason(&failures, cause.id) &&
        !is_plain_loss(b, first, cause.id) &&
        !(stopped_itself && reason_of(cause.id) == CAU_WHY_STOP_REQUESTED)) {
        collect_failure(b, &failures, report, cause);
    }
    for (size_t i = 0; i < report->node_count; i++) {
        collect_node(b, &failures, report, &report->nodes[i]);
    }
    add_groups(b, MAJOR, &failures);

    const struct cau_report_message *error = &report->error;
    int why = reason_of(error->id);
    if (why == CAU_WHY_MAX_LOST_NODES_EXCEEDED) {
        add_line(b, MAJOR, "the run stopped: more nodes were lost than max_lost_nodes allows");
    } else if (*error->id != '\0' && !streq(error->id, cause.id) &&
               !names_reason(&failures, error->id)) {
        CAU_OWNED char *lead = describe_reason(error->id, error->text);
        const char *remedy = find_remedy(why, NULL);
        add_line(b, why == CAU_WHY_MAX_FAILED_NODES_EXCEEDED ? MEDIUM : MAJOR, "%s%s",
                 why == CAU_WHY_SUSPECT_UPDATE ? "" : "the run stopped: ", lead);
        if (remedy != NULL) {
            cau_groups_add(&b->remedies, "", remedy);
        }
    }
    STRV problems = cau_coordinator_problems(report);
    for (uint32_t i = 0; i < problems.count; i++) {
        add_line(b, MAJOR, "%s", problems.list[i]);
    }
}

/* ---- whether an update is to blame ---- */

/* Returns a bit for each enum cau_mark_kind that occurs, and lists the updates that are blamed. */
static unsigned find_marks(const struct builder *b, struct strv *suspects)
{
    unsigned kinds = 0;
    JSON_FOR_EACH (mark, json_get_array(b->context, "Marks")) {
        const char *node = json_get_string(mark, "Node", "");
        enum cau_mark_kind kind = cau_context_mark(b->context, node, NULL);
        kinds |= 1u << kind;
        if (kind != CAU_MARK_UNCHECKED) {
            cau_context_mark(b->context, node, suspects);
        }
    }
    for (size_t i = 0; i < b->last->node_count; i++) {
        if (b->last->nodes[i].conditions & CAU_CONDITION_MARKED) {
            kinds |= 1u << cau_context_mark(b->context, b->last->nodes[i].name, NULL);
        }
    }
    return kinds;
}

/* Without a mark, a real run clears the updates only if no node has failed that got them, or if
 * such nodes were lost together with others. */
static bool may_be_an_update(const struct cau_report *report)
{
    bool possible = !report->standing.observed || report->rollback ||
                    reason_of(report->error.id) == CAU_WHY_SUSPECT_UPDATE;
    for (size_t i = 0; i < report->node_count; i++) {
        const struct cau_node_result *node = &report->nodes[i];
        int why = reason_of(node->error.id);
        possible |=
            cau_reason_has(why, CAU_REASON_NAMES_SERVICE) ||
            (node->changed && ends_with(node->status, "Failed") && why != CAU_WHY_NODE_LOST);
    }
    return possible;
}

static bool any_node_ended_with(const struct cau_report *report, int why)
{
    for (size_t i = 0; i < report->node_count; i++) {
        const struct cau_node_result *node = &report->nodes[i];
        if (reason_of(node->error.id) == why ||
            (why == CAU_WHY_SERVICE_FAILED && node->service_failure != NULL)) {
            return true;
        }
    }
    return false;
}

static bool is_innocent(const struct builder *b)
{
    return b->simulation != NULL && json_count(json_get_array(b->simulation, "BadUpdates")) == 0;
}

/* Returns whether the run or a mark shows a failure that the simulated bad updates can cause. */
static bool shows_symptom(const struct builder *b)
{
    STRV symptoms = cau_context_lines(b->simulation, "Symptoms");
    bool found = strv_contains(&symptoms, b->report->error.id) ||
                 strv_contains(&symptoms, b->report->first_cause.id) ||
                 reason_of(b->report->error.id) == CAU_WHY_SUSPECT_UPDATE;
    for (uint32_t i = 0; i < symptoms.count; i++) {
        found |= any_node_ended_with(b->report, reason_of(symptoms.list[i]));
    }
    JSON_FOR_EACH (mark, json_get_array(b->context, "Marks")) {
        found |= strv_contains(&symptoms, json_get_string(mark, "Reason", ""));
    }
    return found;
}

static const char *judge_simulated(const struct builder *b)
{
    if (is_innocent(b)) {
        return any_node_ended_with(b->report, CAU_WHY_UPDATE_FAILED)
                   ? "no update is to blame: the attempt failed, not the package"
                   : "no update is to blame";
    }
    if (shows_symptom(b)) {
        return "the bad update is the likely cause";
    }
    return json_get_bool(b->simulation, "HardwareDefect") &&
                   any_node_ended_with(b->report, CAU_WHY_REBOOT_TIMEOUT)
               ? "the likely cause is the hardware, not the bad update"
               : "the bad update is not the likely cause";
}

/* For a real run that holds back no update. */
static const char *judge_real(const struct builder *b, unsigned marks)
{
    if (any_node_ended_with(b->report, CAU_WHY_UPDATE_FAILED)) {
        return "the package may be to blame, or only this attempt to install it";
    }
    return (marks & 1u << CAU_MARK_UNKNOWN) || may_be_an_update(b->report)
               ? "an update cannot be ruled out as the cause"
               : "nothing points to a bad update";
}

static void add_blame(struct builder *b)
{
    STRV suspects = {0};
    unsigned marks = find_marks(b, &suspects);
    bool succeeded = streq(b->report->status, cau_word_status(CAU_STATUS_SUCCEEDED));
    CAU_OWNED char *list = cau_join_names(&suspects, SUSPECTS_LISTED);
    const char *names = suspects.count > 0 ? list : "the updates of the marked nodes";
    if (!(marks & (1u << CAU_MARK_SUSPECT | 1u << CAU_MARK_UNDONE))) {
        /* A run that was refused has nothing to judge. */
        if (!succeeded && (b->simulation != NULL || b->report->node_count > 0)) {
            add_line(b, MAJOR, "%s",
                     b->simulation != NULL ? judge_simulated(b) : judge_real(b, marks));
        }
    } else if (is_innocent(b)) {
        add_line(b, MAJOR, "no update is to blame, but Caucus holds back %s until %s", names,
                 marks & 1u << CAU_MARK_SUSPECT ? "a run finds the marked nodes working"
                                                : "there is a newer version");
    } else if (b->simulation != NULL && !succeeded) {
        add_line(b, MAJOR, "%s; Caucus suspects and holds back %s", judge_simulated(b), names);
    } else {
        add_line(b, MAJOR, "Caucus suspects and holds back %s", names);
    }
}

/* ---- services, warnings and notes ---- */

static int longest_first(const void *a, const void *b)
{
    const struct cau_service_result *x = a, *y = b;
    if (x->down_ms != y->down_ms) {
        return x->down_ms > y->down_ms ? -1 : 1;
    }
    return strcmp(x->name, y->name);
}

/* Lists the downtime that was unexpected for the reason `message`, or with NULL the planned
 * downtime. Returns a malloc'd text, or NULL if there was none. */
static char *list_downtime(const struct cau_downtime *downtime, const char *message)
{
    CAU_OWNED struct cau_service_result *parts = xcalloc(downtime->count, sizeof *parts);
    size_t count = 0;
    for (size_t i = 0; i < downtime->count; i++) {
        struct cau_service_result part = downtime->services[i];
        part.down_ms = message != NULL ? part.down_ms - part.expected_ms : part.expected_ms;
        if (message != NULL ? streq(part.message, message) : part.down_ms > 0) {
            parts[count++] = part;
        }
    }
    qsort(parts, count, sizeof *parts, longest_first);
    STRV items = {0};
    for (size_t i = 0; i < count; i++) {
        char down[CAU_DOWN_MAX];
        strv_addf(&items, "%s %s%s", parts[i].name,
                  cau_downtime_format(parts[i].down_ms, parts[i].at_least, down),
                  message != NULL && parts[i].still_down ? " so far" : "");
    }
    return count > 0 ? cau_join_names(&items, NAMES_LISTED) : NULL;
}

static void add_downtime(struct builder *b, const struct cau_report *report)
{
    const struct cau_downtime *downtime = &report->downtime;
    STRV messages = {0};
    for (size_t i = 0; i < downtime->unexpected; i++) {
        strv_add_once(&messages, downtime->services[i].message);
    }
    for (uint32_t i = 0; i < messages.count; i++) {
        CAU_OWNED char *list = list_downtime(downtime, messages.list[i]);
        add_line(b, MAJOR, "unexpected downtime: %s (%s)", list, messages.list[i]);
    }
    CAU_OWNED char *planned = list_downtime(downtime, NULL);
    if (planned != NULL) {
        add_line(b, MINOR, "planned downtime: %s", planned);
    } else if (downtime->count > 0 && messages.count == 0 && b->last == b->report &&
               json_count(report->risks) == 0 && !downtime->down_at_start) {
        add_line(b, MINOR, "no service was interrupted%s", scope_of(b));
    }
}

/* A note that is not listed here, such as a new one, is major. */
static void add_notes(struct builder *b, const struct cau_report *report)
{
    const uint32_t minor = CAU_NOTE_WARN_AFTER | CAU_NOTE_TAKEN_OVER | CAU_NOTE_POLICY_DIFFERS |
                           CAU_NOTE_MARK_CLEARED | CAU_NOTE_SINGLE_NODE | CAU_NOTE_FEATURE_SET;
    const uint32_t stated =
        CAU_NOTE_NOT_OBSERVED | CAU_NOTE_NO_QUORUM | CAU_NOTE_UNSETTLED | CAU_NOTE_LEFT_SUSPENDED |
        CAU_NOTE_SUSPECT | (b->last != b->report ? CAU_NOTE_ROLLBACK_DUE | CAU_NOTE_ROLLBACK : 0u) |
        (report->standing.no_quorum ? CAU_NOTE_QUORUM_LOST : 0u);
    for (size_t i = 0; i < report->note_count; i++) {
        const char *id = report->notes[i].id;
        int number = cau_word_value(&cau_words_note, id);
        uint32_t bit = number >= 0 ? 1u << number : 0;
        if ((bit & stated) == 0) {
            add_line(b,
                     (bit & minor) || streq(id, CAU_SERVICE_MOVED) || streq(id, CAU_NOT_ON_CANARY)
                         ? MINOR
                         : MAJOR,
                     "%s", report->notes[i].text);
        }
    }
    JSON_FOR_EACH (risk, report->risks) {
        add_line(b, MAJOR, "at risk: %s", json_get_string(risk, "Message", ""));
    }
    CAU_GROUPS remarks = {0}, untried = {0};
    for (size_t i = 0; i < report->node_count; i++) {
        const struct cau_node_result *node = &report->nodes[i];
        JSON_FOR_EACH (error, node->transient_errors) {
            const char *remark = cau_report_remark(node, error);
            if (remark != NULL) {
                cau_groups_add(&remarks, node->name, remark);
            }
        }
        if (node->no_trial_boot) {
            cau_groups_add(&untried, node->name, "no trial boot");
        }
    }
    add_groups(b, MAJOR, &remarks);
    add_groups(b, MINOR, &untried);
}

static void add_omissions(struct builder *b)
{
    const struct cau_left_out *left_out = &b->report->left_out;
    CAU_GROUPS withheld = cau_withheld_updates(b->report);
    for (size_t i = 0; i < withheld.count; i++) {
        add_line(b, i == 0 ? MAJOR : MINOR, "withheld: %s", withheld.list[i].text);
    }
    for (size_t i = 0; i < left_out->count && i < LINES_KEPT; i++) {
        STRV nodes = {0};
        strv_split(&nodes, left_out->list[i].nodes, ", ");
        CAU_OWNED char *names = cau_join_nodes(&nodes, b->context);
        add_line(b, MAJOR, "left out on %s: %s", names, left_out->list[i].message);
    }
    if (left_out->count > LINES_KEPT) {
        CAU_OWNED char *kinds = cau_left_out_brief(left_out);
        add_line(b, MAJOR, "the report lists all %zu omissions (%s)", left_out->count, kinds);
    }
}

/* ---- the three parts ---- */

static void add_happened(struct builder *b)
{
    b->part = CAU_BRIEF_HAPPENED;
    add_simulated(b, "BadUpdates", "simulated: ", LINES_KEPT);
    add_simulated(b, "Faults", "simulated: ", LINES_KEPT);
    add_simulated(b, "OtherRuns", "", 0);
    add_lost_nodes(b);
    add_failures(b, b->report);
    add_blame(b);
    add_downtime(b, b->report);
    add_notes(b, b->report);
    if (b->last != b->report) {
        add_line(b, MAJOR, "automatic rollback of the packages, not of data: %s",
                 *b->last->status != '\0' ? b->last->status : "Unfinished");
        add_failures(b, b->last);
        add_downtime(b, b->last);
        add_notes(b, b->last);
    }
    if (*b->report->plan != '\0') {
        add_line(b, MINOR, "plan: %s", b->report->plan);
    }
    add_simulated(b, "Assumed", "assumed: ", 0);
}

static struct cau_node_tally add_stands(struct builder *b)
{
    b->part = CAU_BRIEF_STANDS;
    CAU_ACCOUNT cluster = {0};
    struct cau_standing without_nodes = b->last->standing;
    without_nodes.node_count = 0;
    without_nodes.observed = false;
    const char *unseen = cau_why_unobserved(b->last);
    if (unseen != NULL) {
        add_line(b, MAJOR, "not known for sure: %s", unseen);
    } else if (b->last->node_count == 0) {
        add_line(b, MAJOR, "this run has updated no node, and does not report on their health");
    }
    cau_account_describe(&cluster, &without_nodes);
    const struct cau_node_tally tally = cau_describe_fates(
        &cluster.now, b->report, b->last != b->report ? b->last : NULL, b->context);
    STRV warnings = cau_context_lines(b->context, "Warnings");
    strv_add_all(&cluster.now, &warnings);
    for (uint32_t i = 0; i < cluster.now.count; i++) {
        add_line(b, MAJOR, "%s", cluster.now.list[i]);
    }
    add_omissions(b);
    add_simulated(b, "Later", "", 1);
    return tally;
}

static bool was_rollback_refused(const struct builder *b)
{
    JSON_FOR_EACH (mark, json_get_array(b->context, "Marks")) {
        if (json_get_bool(mark, "UndoRefused")) {
            return true;
        }
    }
    return false;
}

/* Nobody can type a command on a simulated cluster, so its steps share a line. */
static void add_simulated_steps(struct builder *b, const struct strv *advice)
{
    STRV steps = {0}, suspects = {0};
    unsigned marks = b->last->interrupted ? 0 : find_marks(b, &suspects);
    for (size_t i = 0; i < b->remedies.count; i++) {
        const struct cau_group *remedy = &b->remedies.list[i];
        CAU_OWNED char *nodes = cau_join_nodes(&remedy->names, b->context);
        if (strv_contains(&remedy->names, "")) {
            strv_add(&steps, remedy->text);
        } else {
            strv_addf(&steps, "for %s, %s", nodes, remedy->text);
        }
    }
    strv_add_all(&steps, advice);
    CAU_OWNED char *line = strv_join(&steps, "; ");
    const char *last = NULL;
    if (marks != 0 && was_rollback_refused(b)) {
        last =
            "the rollback was refused, so repair the node, or run again once the update is fixed";
    } else if (marks & 1u << CAU_MARK_SUSPECT) {
        last = is_innocent(b) ? "run again" : "roll back, and run again once the update is fixed";
    } else if (marks & 1u << CAU_MARK_UNDONE) {
        last = "run again once there is a newer version";
    } else if (marks != 0 && strstr(line, "run again") == NULL) {
        last = "run again";
    }
    if (last != NULL || steps.count > 0) {
        add_line(b, MAJOR, "on a real cluster: %s%s%s", line,
                 last != NULL && steps.count > 0 ? "; " : "", last != NULL ? last : "");
    }
}

static bool may_have_lost_writes(const struct cau_report *report)
{
    bool possible = (report->note_bits & CAU_NOTE_LAGGING_PROMOTED) != 0;
    JSON_FOR_EACH (risk, report->risks) {
        for (size_t i = 0; i < report->downtime.unexpected; i++) {
            possible |=
                streq(report->downtime.services[i].name, json_get_string(risk, "Service", ""));
        }
    }
    return possible;
}

static void collect_general_remedies(struct builder *b)
{
    if (may_have_lost_writes(b->report) || may_have_lost_writes(b->last)) {
        cau_groups_add(&b->remedies, "", "compare the replicas for lost writes");
    }
    if (!any_node_ended_with(b->last, CAU_WHY_UPDATE_FAILED)) {
        return;
    }
    STRV symptoms = cau_context_lines(b->simulation, "Symptoms");
    if (b->simulation == NULL) {
        cau_groups_add(&b->remedies, "", "fix what the installer reports");
    } else if (strv_contains(&symptoms, cau_word_reason(CAU_WHY_UPDATE_FAILED))) {
        cau_groups_add(&b->remedies, "", "fix or exclude the update");
    }
}

static void add_next(struct builder *b)
{
    b->part = CAU_BRIEF_NEXT;
    collect_general_remedies(b);
    STRV advice = cau_brief_advice(b->last, b->context);
    if (b->simulation != NULL) {
        add_simulated_steps(b, &advice);
        STRV experiments = cau_context_lines(b->simulation, "Experiments");
        for (uint32_t i = 0; i < experiments.count; i++) {
            add_line(b, i == 0 ? MEDIUM : MINOR, "%s", experiments.list[i]);
        }
        return;
    }
    add_groups(b, MAJOR, &b->remedies);
    for (uint32_t i = 0; i < advice.count; i++) {
        add_line(b, MAJOR, "%s", advice.list[i]);
    }
}

static char *format_verdict(const struct cau_report *report, struct cau_node_tally tally,
                            const char *scope)
{
    CAU_TEXT(text);
    if (report->interrupted || *report->status == '\0') {
        cau_text_say(&text, "Unfinished");
    } else {
        cau_text_printf(&text, "%s after %s", report->status,
                        cau_format_stored_duration(report->duration, (char[32]){0}));
    }
    if (tally.all > 0) {
        cau_text_printf(&text, ", %zu of %zu node%s %s", tally.complete, tally.all,
                        tally.all == 1 ? "" : "s", report->rollback ? "rolled back" : "updated");
    }
    cau_text_say(&text, scope);
    cau_text_say(&text, report->left_out.count > 0 ? ", with omissions" : "");
    return cau_plain_line(cau_text_take(&text));
}

void cau_brief_of_report(struct cau_brief *ret, const struct cau_report *report,
                         const struct cau_report *rollback, const cJSON *context)
{
    struct builder b = {.brief = ret,
                        .report = report,
                        .last = rollback != NULL ? rollback : report,
                        .context = context,
                        .simulation = cau_context_simulation(context)};
    *ret = (struct cau_brief){0};
    add_happened(&b);
    ret->verdict = format_verdict(report, add_stands(&b), scope_of(&b));
    add_next(&b);
    strv_add_all(&ret->minor, &b.minor);
    strv_clear(&b.minor);
    cau_groups_clear(&b.remedies);
}

void cau_brief_clear(struct cau_brief *brief)
{
    free(brief->verdict);
    for (size_t i = 0; i < CAU_BRIEF_PARTS; i++) {
        strv_clear(&brief->parts[i]);
    }
    strv_clear(&brief->minor);
}
