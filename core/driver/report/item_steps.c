/* The steps that the state of a cluster calls for. advice.def alone decides their order. */
#include "core/driver/report/item_sources.h"

#include <string.h>

static bool any_node_has(const struct cau_standing *standing, uint32_t condition)
{
    STRV names = cau_standing_nodes_with(standing, condition);
    return names.count > 0;
}

static void advise_on_nodes(struct cau_items *items, const struct cau_standing *standing,
                            uint32_t condition, enum cau_item_id step)
{
    STRV nodes = cau_standing_nodes_with(standing, condition);
    if (nodes.count > 0) {
        CAU_ADD(items, step, .nodes = &nodes);
    }
}

/* For a step whose command takes one node. Nobody types it on a simulated cluster, so there one
 * step stands for all nodes. */
static void advise_on_each_node(struct cau_items *items, const struct cau_standing *standing,
                                uint32_t condition, enum cau_item_id step)
{
    STRV nodes = cau_standing_nodes_with(standing, condition);
    bool is_shared = nodes.count > 1 && cau_context_simulation(items->context) != NULL;
    for (uint32_t i = 0; i < nodes.count; i++) {
        CAU_TEXT(argument);
        cau_text_word(&argument, is_shared ? "NODE" : nodes.list[i]);
        CAU_ADD(items, step, .node = nodes.list[i], .extra = argument.data);
    }
}

/* Returns whether another banned copy of the service stopped later, and so lacks fewer writes. */
static bool has_newer_copy(const struct cau_standing *standing, const struct cau_banned_copy *ban)
{
    STRV down = cau_standing_nodes_with(standing, CAU_CONDITION_DOWN | CAU_CONDITION_NOT_JOINED);
    for (size_t i = 0; ban->since != 0 && i < standing->ban_count; i++) {
        const struct cau_banned_copy *other = &standing->bans[i];
        if (other->since > ban->since && strcmp(other->service, ban->service) == 0 &&
            !strv_contains(&down, other->node)) {
            return true;
        }
    }
    return false;
}

/* Advises once to save the data of the former primaries, by name where those are known. */
static void advise_on_lost_writes(struct cau_items *items, const struct cau_standing *standing)
{
    STRV former = cau_standing_nodes_with(standing, CAU_CONDITION_LAST_WRITES);
    if (cau_items_find(items, CAU_ADVICE_COMPARE_REPLICAS) == NULL) {
        CAU_ADD(items, CAU_ADVICE_COMPARE_REPLICAS, .nodes = &former,
                .extra = items->is_patroni ? "patroni" : "pacemaker");
    }
}

void cau_items_add_urgent_steps(struct cau_items *items, const struct cau_standing *standing)
{
    if (cau_items_find(items, CAU_ITEM_LOST_WRITES) != NULL) {
        advise_on_lost_writes(items, standing);
    }
    advise_on_each_node(items, standing, CAU_CONDITION_UNFENCED, CAU_ADVICE_CONFIRM_FENCING);
    advise_on_each_node(items, standing, CAU_CONDITION_BLOCKED, CAU_ADVICE_UNBLOCK);
    STRV in_standby = cau_standing_nodes_with(standing, CAU_CONDITION_SUSPENDED);
    for (size_t i = 0; i < standing->ban_count; i++) {
        const struct cau_banned_copy *ban = &standing->bans[i];
        CAU_OWNED char *xml = xasprintf("<rsc_location id=\"%s\" score=\"0\"/>", ban->constraint);
        CAU_TEXT(argument);
        cau_text_word(&argument, xml);
        if (ban->is_promoted) {
            advise_on_lost_writes(items, standing);
        } else if (*ban->constraint == '\0') {
            CAU_ADD(items, CAU_ADVICE_KEEP_STANDBY, .node = ban->node);
        } else if (!ban->has_primary && !has_newer_copy(standing, ban)) {
            CAU_ADD(items, CAU_ADVICE_ACCEPT_LOSS, .node = ban->node, .service = ban->service,
                    .detail =
                        strv_contains(&in_standby, ban->node) ? "once its standby ends" : NULL,
                    .extra = argument.data);
        }
    }
}

static void advise_on_ban(struct cau_items *items, const struct cau_banned_copy *ban)
{
    if (!ban->needs_rebuild || ban->lacks_log) {
        CAU_ADD(items, ban->lacks_log ? CAU_ADVICE_CLONE_COPY : CAU_ADVICE_LIFT_BAN,
                .node = ban->node, .service = ban->service);
        return;
    }
    if (*ban->start_role != '\0') {
        CAU_OWNED char *set =
            xasprintf("<resource_set id=\"%s.0\" role=\"%s\"/>", ban->constraint, ban->start_role);
        CAU_TEXT(start);
        cau_text_word(&start, set);
        CAU_ADD(items, CAU_ADVICE_START_COPY, .node = ban->node, .service = ban->service,
                .extra = start.data);
    }
    CAU_OWNED char *location = xasprintf("<rsc_location id=\"%s\"/>", ban->constraint);
    CAU_TEXT(lift);
    cau_text_word(&lift, location);
    CAU_ADD(items, CAU_ADVICE_REBUILD_COPY, .node = ban->node, .service = ban->service,
            .extra = lift.data);
}

void cau_items_add_repairs(struct cau_items *items, const struct cau_standing *standing)
{
    cau_items_add_urgent_steps(items, standing);
    for (size_t i = 0; i < standing->ban_count; i++) {
        const struct cau_banned_copy *ban = &standing->bans[i];
        if (ban->has_primary && !ban->is_promoted && *ban->constraint != '\0') {
            advise_on_ban(items, ban);
        }
    }
    advise_on_nodes(items, standing, CAU_CONDITION_DOWN, CAU_ADVICE_BRING_BACK);
    advise_on_nodes(items, standing, CAU_CONDITION_NOT_JOINED, CAU_ADVICE_REJOIN);
    advise_on_nodes(items, standing, CAU_CONDITION_LOCKED_OUT, CAU_ADVICE_UPGRADE_PACEMAKER);
    advise_on_nodes(items, standing, CAU_CONDITION_UNREACHABLE, CAU_ADVICE_RECONNECT);
    advise_on_nodes(items, standing, CAU_CONDITION_OLD_KERNEL, CAU_ADVICE_FIX_KERNEL);

    if (standing->no_witness) {
        CAU_ADD(items, CAU_ADVICE_RESTORE_WITNESS, 0);
    }
    if (standing->services_without_successor.count > 0) {
        CAU_ADD(items, CAU_ADVICE_DO_NOT_PROMOTE,
                .services = &standing->services_without_successor);
    }

    /* The urgent steps explain an outage. That for a blocked node also has its cleanup. */
    if (standing->services_down.count > 0 &&
        !any_node_has(standing, CAU_CONDITION_BLOCKED | CAU_CONDITION_UNFENCED)) {
        CAU_ADD(items, CAU_ADVICE_SHOW_FAILURES, .services = &standing->services_down);
    }
    STRV blocked = cau_standing_nodes_with(standing, CAU_CONDITION_BLOCKED);
    for (size_t i = 0; i < standing->fail_count_count; i++) {
        const struct cau_fail_count *failure = &standing->fail_counts[i];
        if (!strv_contains(&blocked, failure->node)) {
            CAU_TEXT(arguments);
            cau_text_say(&arguments, "--node ");
            cau_text_word(&arguments, failure->node);
            cau_text_say(&arguments, " --resource ");
            cau_text_word(&arguments, failure->service);
            CAU_ADD(items, CAU_ADVICE_CLEAN_UP, .node = failure->node, .service = failure->service,
                    .extra = arguments.data);
        }
    }
}

/* ---- after a run ---- */

static bool is_about_votes(int why)
{
    return why == CAU_WHY_QUORUM_WOULD_BE_LOST || why == CAU_WHY_NOT_QUORATE ||
           why == CAU_WHY_QUORUM_LOST || why == CAU_WHY_SPARE_VOTES || why == CAU_WHY_UNSETTLED;
}

/* An orderly shutdown or maintenance mode needs no step, unless the node has failed, or the
 * cluster needed it. */
static void advise_on_absences(struct cau_items *items, const struct cau_report *report)
{
    const struct cau_standing *standing = &report->standing;
    CAU_STANDING failed = {0};
    bool were_needed = standing->no_quorum || report->error.why == CAU_WHY_NO_PRIMARY;
    bool whole_cluster = report->error.why == CAU_WHY_CLUSTER_MAINTENANCE;
    for (size_t i = 0; i < report->node_count; i++) {
        const struct cau_node_result *node = &report->nodes[i];
        if (node->has_failed) {
            cau_standing_add_node(&failed, node->name, node->conditions);
        }
        were_needed |=
            is_about_votes(node->error.why) || node->error.why == CAU_WHY_SERVICE_NEEDS_NODE;
        whole_cluster |= node->error.why == CAU_WHY_CLUSTER_MAINTENANCE &&
                         (node->conditions & CAU_CONDITION_MAINTENANCE) != 0;
        /* The last old member may not restart, because it would be locked out. While a node is
         * away, the same reason may only mean that the member had to stay for that node. */
        if (node->error.why == CAU_WHY_FEATURE_SET_DOOR && node->failed == 0 &&
            !any_node_has(standing, CAU_CONDITIONS_ABSENT)) {
            CAU_ADD(items, CAU_ADVICE_UPGRADE_PACEMAKER, .node = node->name);
        }
    }
    advise_on_nodes(items, were_needed ? standing : &failed, CAU_CONDITION_SHUT_DOWN,
                    CAU_ADVICE_START_NODES);
    if (whole_cluster) {
        CAU_ADD(items, CAU_ADVICE_END_CLUSTER_MAINTENANCE, 0);
    } else {
        advise_on_nodes(items, &failed, CAU_CONDITION_MAINTENANCE, CAU_ADVICE_END_MAINTENANCE);
    }
    if ((standing->no_quorum || standing->unsettled || is_about_votes(report->first_cause.why)) &&
        !any_node_has(standing, CAU_CONDITION_DOWN | CAU_CONDITION_NOT_JOINED) &&
        !standing->no_witness) {
        CAU_ADD(items, CAU_ADVICE_CHECK_VOTES, 0);
    }
}

/* A service that has no other place may only lack the nodes in an administrator's standby. */
static void advise_on_standby(struct cau_items *items, const struct cau_report *report)
{
    if (!cau_any_node_failed_for(report, CAU_WHY_SERVICE_WOULD_STOP) &&
        !cau_any_node_failed_for(report, CAU_WHY_NOTHING_TO_PROMOTE) &&
        !cau_any_node_failed_for(report, CAU_WHY_TOO_FEW_INSTANCES)) {
        return;
    }
    CAU_STANDING members = {0};
    for (size_t i = 0; i < report->node_count; i++) {
        const struct cau_node_result *node = &report->nodes[i];
        if ((node->conditions & CAU_CONDITIONS_ABSENT) == 0) {
            cau_standing_add_node(&members, node->name, node->conditions);
        }
    }
    advise_on_each_node(items, &members, CAU_CONDITION_STANDBY, CAU_ADVICE_END_STANDBY);
}

/* Advises on the nodes that went down after their update and are back. Returns whether they are all
 * that went wrong, so that another run would have nothing to do. */
static bool advise_on_crashes(struct cau_items *items, const struct cau_report *report)
{
    bool any = false, others = report->standing.node_count > 0;
    for (size_t i = 0; i < report->node_count; i++) {
        const struct cau_node_result *node = &report->nodes[i];
        int why = node->error.why;
        bool went_down = (why == CAU_WHY_NODE_CRASHED && node->changed) ||
                         (why == CAU_WHY_NODE_LOST && cau_has_entered(node, CAU_NODE_SUCCEEDED));
        if (went_down && (node->conditions & CAU_CONDITION_DOWN) == 0) {
            CAU_ADD(items, CAU_ADVICE_EXPLAIN_CRASH, .node = node->name);
            any = true;
        } else {
            others |= *node->error.id != '\0' && why != CAU_WHY_EXCLUDED;
        }
    }
    return any && !others;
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

static void advise_on_damage(const struct item_sources *from)
{
    if (may_have_lost_writes(from->report) || may_have_lost_writes(from->last)) {
        advise_on_lost_writes(from->items, &from->last->standing);
    }
    if (!cau_any_node_failed_for(from->last, CAU_WHY_UPDATE_FAILED)) {
        return;
    }
    STRV symptoms = cau_context_lines(from->simulation, "Symptoms");
    if (from->simulation == NULL) {
        CAU_ADD(from->items, CAU_ADVICE_FIX_INSTALLATION, 0);
    } else if (strv_contains(&symptoms, cau_word_reason(CAU_WHY_UPDATE_FAILED))) {
        CAU_ADD(from->items, CAU_ADVICE_FIX_UPDATE, 0);
    }
}

/* A real run has stored these steps in its report, since they depend on the cluster's marks. */
static bool add_stored_steps(struct cau_items *items, const struct cau_report *report)
{
    JSON_FOR_EACH (step, report->mark_steps) {
        enum cau_item_id id = CAU_ADVICE_CLEAR_MARKS;
        for (enum cau_item_id row = CAU_ITEM_FAILING_SINCE_UPDATE; row < CAU_ITEM_IDS; row++) {
            id = streq(cau_item_rows[row].identifier, json_get_string(step, "Id", "")) ? row : id;
        }
        STRV nodes = cau_context_lines(step, "Nodes");
        CAU_ADD(items, id, .nodes = &nodes, .is_worded = true,
                .detail = json_get_string(step, "Message", cJSON_GetStringValue(step)));
    }
    return json_count(report->mark_steps) > 0;
}

static bool add_simulated_mark_step(const struct item_sources *from)
{
    unsigned marks = items_find_marks(from, NULL);
    bool refused = false;
    JSON_FOR_EACH (mark, json_get_array(from->items->context, "Marks")) {
        refused |= json_get_bool(mark, "UndoRefused");
    }
    enum cau_item_id step = CAU_ADVICE_CHECK_AGAIN;
    if (refused) {
        step = CAU_ADVICE_ROLLBACK_FAILED;
    } else if (marks & (1u << CAU_MARK_SUSPECT | 1u << CAU_MARK_UNKNOWN)) {
        step = items_are_innocent(from) ? step : CAU_ADVICE_ROLL_BACK_AND_WAIT;
    } else if (marks & 1u << CAU_MARK_UNDONE) {
        step = CAU_ADVICE_AFTER_ROLLBACK;
    }
    if (marks != 0) {
        CAU_ADD(from->items, step, 0);
    }
    return marks != 0;
}

/* Returns what only `caucus status` can show after this run, or NULL. */
static const char *find_open_question(const struct cau_report *report, bool has_mark_steps)
{
    if (report->error.why == CAU_WHY_LOCKED || report->error.why == CAU_WHY_LOCK_LOST) {
        return report->note_bits & CAU_NOTE_NOT_OBSERVED
                   ? "how the cluster stands, and who holds the lock"
                   : "who holds the lock";
    }
    if (report->changed_nothing) {
        return NULL;
    }
    if (*report->status == '\0') {
        return "whether the run is still at work";
    }
    if (!report->standing.observed) {
        return "how the cluster stands";
    }
    bool marked = any_node_has(&report->standing, CAU_CONDITION_MARKED);
    return marked && !has_mark_steps ? "the marks, and how to clear them" : NULL;
}

void items_add_steps(const struct item_sources *from)
{
    struct cau_items *items = from->items;
    const struct cau_report *report = from->last;
    advise_on_damage(from);
    if (json_get_bool(from->simulation, "OtherTool")) { /* Caucus cannot continue its run */
        cau_items_add_repairs(items, &report->standing);
        advise_on_absences(items, report);
        return;
    }
    if (report->interrupted && *report->run_id == '\0') { /* it never had the lock */
        CAU_ADD(items, CAU_ADVICE_RUN_AGAIN, 0);
        return;
    }
    if (report->interrupted) {
        CAU_ADD(items, CAU_ADVICE_RESUME, 0);
        return;
    }
    if (report->disk_full) {
        CAU_ADD(items, CAU_ADVICE_FREE_SPACE, 0);
    }
    /* An old state is no reason to act. */
    if (report->standing.observed || report->changed_nothing) {
        cau_items_add_repairs(items, &report->standing);
    }
    advise_on_absences(items, report);
    advise_on_standby(items, report);
    bool is_complete = advise_on_crashes(items, report);
    bool has_mark_steps =
        from->simulation != NULL ? add_simulated_mark_step(from) : add_stored_steps(items, report);
    if (json_get(from->simulation, "Endless") != NULL) {
        return;
    }
    const char *question = find_open_question(report, has_mark_steps);
    if (question != NULL) {
        CAU_ADD(items, CAU_ADVICE_SHOW_STATUS, .detail = question);
    } else if (report->plan_problem != NULL) {
        CAU_ADD(items, CAU_ADVICE_PLAN_AGAIN, 0);
    } else if (!is_complete && !has_mark_steps && !report->changed_nothing &&
               (!streq(report->status, cau_word_status(CAU_STATUS_SUCCEEDED)) ||
                report->standing.ban_count > 0 ||
                any_node_has(&report->standing, CAU_CONDITION_SUSPENDED))) {
        CAU_ADD(items, CAU_ADVICE_RUN_AGAIN,
                .condition = cau_items_have_steps(items)         ? "after that, "
                             : *report->first_cause.node != '\0' ? "once the cause is removed, "
                                                                 : NULL);
    }
}
