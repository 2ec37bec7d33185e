/* See fates.h. */
#include "core/driver/report/fates.h"

#include "core/driver/report/groups.h"

#define IN_SERVICE     "in service"
#define IN_SERVICE_MAX 60u /* bytes; a longer list of these nodes is only counted */

struct condition_text {
    uint32_t condition;
    const char *text;
};

static const struct condition_text absences[] = {
    {CAU_CONDITION_DOWN, "down"},
    {CAU_CONDITION_UNFENCED, "not fenced"},
    {CAU_CONDITION_BLOCKED, "blocked by a failed service"},
    {CAU_CONDITION_SHUT_DOWN, "shut down"},
    {CAU_CONDITION_LOCKED_OUT, "locked out by a newer Pacemaker"},
    {CAU_CONDITION_UNREACHABLE, "not answering"},
    {CAU_CONDITION_SUSPENDED, "left in standby"},
    {CAU_CONDITION_STANDBY, "in an administrator's standby"},
    {CAU_CONDITION_MAINTENANCE, "in maintenance mode"},
};

static const struct condition_text flaws[] = {
    {CAU_CONDITION_OLD_KERNEL, "on the old kernel"},
    {CAU_CONDITION_RESTART_NEEDED, "restart pending"},
};

static const char *const mark_texts[] = {
    [CAU_MARK_UNKNOWN] = "marked",
    [CAU_MARK_UNCHECKED] = "to be checked by the next run",
    [CAU_MARK_SUSPECT] = "marked as suspect",
    [CAU_MARK_UNDONE] = "rolled back",
};

static void add_condition(struct cau_groups *facts, const struct cau_standing *standing,
                          const struct condition_text *wanted)
{
    for (size_t i = 0; i < standing->node_count; i++) {
        if (standing->nodes[i].conditions & wanted->condition) {
            cau_groups_add(facts, standing->nodes[i].name, wanted->text);
        }
    }
}

static bool has_fact(const struct cau_groups *facts, const char *node)
{
    for (size_t i = 0; i < facts->count; i++) {
        if (strv_contains(&facts->list[i].names, node)) {
            return true;
        }
    }
    return false;
}

static void add_health(struct cau_groups *facts, const struct cau_report *report)
{
    const struct cau_standing *standing = &report->standing;
    for (size_t i = 0; i < ARRAY_SIZE(absences); i++) {
        add_condition(facts, standing, &absences[i]);
    }
    bool works = standing->observed && !standing->no_quorum && !standing->unsettled;
    for (size_t i = 0; works && i < report->node_count; i++) {
        if (!has_fact(facts, report->nodes[i].name)) {
            cau_groups_add(facts, report->nodes[i].name, IN_SERVICE);
        }
    }
    for (size_t i = 0; i < ARRAY_SIZE(flaws); i++) {
        add_condition(facts, standing, &flaws[i]);
    }
    for (size_t i = 0; i < report->node_count; i++) {
        const struct cau_node_result *node = &report->nodes[i];
        if (node->roles_away) {
            cau_groups_add(facts, node->name, "failback incomplete");
        }
    }
}

static void add_marks(struct cau_groups *facts, const struct cau_report *report,
                      const cJSON *context)
{
    for (size_t i = 0; i < report->node_count; i++) {
        const struct cau_node_result *node = &report->nodes[i];
        if (node->conditions & CAU_CONDITION_MARKED) {
            cau_groups_add(facts, node->name,
                           mark_texts[cau_context_mark(context, node->name, NULL)]);
        }
    }
    /* A mark may also be that of a node which has left, or which the run has not seen. */
    JSON_FOR_EACH (mark, json_get_array(context, "Marks")) {
        const char *name = json_get_string(mark, "Node", "");
        if (!report->standing.observed || cau_report_node(report, name)->json == NULL) {
            cau_groups_add(facts, name, mark_texts[cau_context_mark(context, name, NULL)]);
        }
    }
}

bool cau_has_entered(const struct cau_node_result *node, enum cau_node_state state)
{
    JSON_FOR_EACH (step, json_get_array(node->json, "TimingBreakdownUTC")) {
        if (streq(json_get_string(step, "State", NULL), cau_word_node_state((uint8_t)state))) {
            return true;
        }
    }
    return false;
}

/* Returns in what way the node is behind, or NULL if it is not. */
static const char *describe_lag(const struct cau_node_result *node, bool is_rollback)
{
    if (streq(node->error.id, cau_word_reason(CAU_WHY_EXCLUDED))) {
        return "excluded";
    }
    /* A node that has failed after its success still has all its updates. */
    if (streq(node->status, cau_word_status(CAU_STATUS_SUCCEEDED)) ||
        cau_has_entered(node, CAU_NODE_SUCCEEDED)) {
        return json_count(json_get_array(node->json, "Withheld")) > 0 ? "updates withheld" : NULL;
    }
    if (is_rollback) {
        return node->changed ? "rollback unfinished" : "not rolled back";
    }
    if (!node->changed) {
        return "not updated";
    }
    return node->failed > 0 ? "not fully updated" : "update unfinished";
}

static char *name_subject(const struct cau_group *fact, size_t all, const cJSON *context)
{
    if (fact->names.count == all && all > 2) {
        return xasprintf("all %zu nodes", all);
    }
    char *names = cau_join_nodes(&fact->names, context);
    if (streq(fact->text, IN_SERVICE) && strlen(names) > IN_SERVICE_MAX && fact->names.count > 2) {
        cau_replace(&names, xasprintf("the other %u nodes", fact->names.count));
    }
    return names;
}

/* The report of a run that ended early lacks the nodes that it had not reached. */
static struct strv list_nodes(const struct cau_report *report, const cJSON *context)
{
    struct strv names = {0};
    if (report->note_bits & (CAU_NOTE_RECOVERED | CAU_NOTE_NOTHING_TO_RECOVER)) {
        return names;
    }
    for (size_t i = 0; i < report->node_count; i++) {
        strv_add(&names, report->nodes[i].name);
    }
    JSON_FOR_EACH (node, json_get_object(context, "Sites")) {
        if (report->node_count > 0 && !report->standing.observed) {
            strv_add_once(&names, node->string);
        }
    }
    return names;
}

struct cau_node_tally cau_describe_fates(struct strv *lines, const struct cau_report *report,
                                         const struct cau_report *rollback, const cJSON *context)
{
    CAU_GROUPS facts = {0}, by_subject = {0};
    size_t complete = 0;
    add_health(&facts, rollback != NULL ? rollback : report);
    STRV nodes = list_nodes(report, context);
    for (uint32_t i = 0; i < nodes.count; i++) {
        const char *name = nodes.list[i];
        const struct cau_node_result *node = cau_report_node(report, name);
        const char *lag = describe_lag(node, report->rollback);
        if (rollback != NULL && cau_report_node(rollback, name)->changed) {
            lag = describe_lag(cau_report_node(rollback, name), true);
            lag = lag != NULL ? lag : mark_texts[CAU_MARK_UNDONE];
        }
        if (lag != NULL) {
            cau_groups_add(&facts, name, lag);
        } else {
            complete += !report->rollback || node->changed;
        }
    }
    add_marks(&facts, rollback != NULL ? rollback : report, context);
    for (size_t i = 0; i < facts.count; i++) {
        CAU_OWNED char *subject = name_subject(&facts.list[i], nodes.count, context);
        cau_groups_add(&by_subject, facts.list[i].text, subject);
    }
    for (size_t i = 0; i < by_subject.count; i++) {
        CAU_OWNED char *texts = strv_join(&by_subject.list[i].names, ", ");
        strv_addf(lines, "%s: %s", by_subject.list[i].text, texts);
    }
    return (struct cau_node_tally){complete, nodes.count};
}
