/* The items for how a cluster stands: now, or at the end of a run. */
#include "core/driver/report/item_sources.h"
#include "core/driver/restart_update.h"
#include "core/driver/times.h"

#define EDITS_LISTED    5u
#define WITHHELD_LISTED 10u
#define OMISSIONS_KEPT  3u /* in the short form */

static const struct {
    uint32_t condition;
    enum cau_item_id id;
} conditions[] = {
#define FACT(...)
#define CONDITION(name, ...) {CAU_CONDITION_##name, CAU_ITEM_##name},
#include "core/driver/report/facts.def"
};

static const enum cau_item_id mark_facts[] = {
    [CAU_MARK_UNKNOWN] = CAU_ITEM_MARKED,
    [CAU_MARK_UNCHECKED] = CAU_ITEM_UNCHECKED,
    [CAU_MARK_SUSPECT] = CAU_ITEM_SUSPECT,
    [CAU_MARK_UNDONE] = CAU_ITEM_ROLLED_BACK,
};

static void add_mark(struct cau_items *items, const char *node, unsigned repeats)
{
    CAU_ADD(items, mark_facts[cau_context_mark(items->context, node, NULL)], .node = node,
            .repeats = repeats);
}

static void add_ban(struct cau_items *items, const struct cau_banned_copy *ban)
{
    CAU_OWNED char *since = xasprintf("%.19sZ", cau_word_time(ban->since, (char[32]){0}));
    enum cau_item_id id = ban->is_promoted     ? CAU_ITEM_BANNED_PRIMARY
                          : ban->lacks_log     ? CAU_ITEM_LACKS_LOG
                          : ban->needs_rebuild ? CAU_ITEM_NEEDS_REBUILD
                          : ban->has_primary   ? CAU_ITEM_BAN_LEFT
                                               : CAU_ITEM_COPY_BANNED;
    CAU_ADD(items, *ban->constraint != '\0' ? id : CAU_ITEM_COPY_OUTDATED, .node = ban->node,
            .service = ban->service, .detail = ban->since != 0 ? since : "it fell behind");
}

void cau_items_add_state(struct cau_items *items, const struct cau_standing *standing)
{
    size_t before = items->count;
    if (standing->no_quorum) {
        CAU_ADD(items, CAU_ITEM_NO_QUORUM, 0);
    }
    if (standing->unsettled) {
        CAU_ADD(items, CAU_ITEM_UNSETTLED, 0);
    }
    if (standing->no_witness) {
        CAU_ADD(items, CAU_ITEM_NO_WITNESS, 0);
    }
    for (size_t i = 0; i < ARRAY_SIZE(conditions); i++) {
        STRV nodes = cau_standing_nodes_with(standing, conditions[i].condition);
        if (nodes.count > 0) {
            CAU_ADD(items, conditions[i].id, .nodes = &nodes);
        }
    }
    STRV marked = cau_standing_nodes_with(standing, CAU_CONDITION_MARKED);
    for (uint32_t i = 0; i < marked.count; i++) {
        add_mark(items, marked.list[i], 0);
    }
    if (standing->services_down.count > 0) {
        CAU_ADD(items, CAU_ITEM_SERVICE_DOWN, .services = &standing->services_down);
    }
    if (standing->services_without_successor.count > 0) {
        CAU_ADD(items, CAU_ITEM_NO_SUCCESSOR, .services = &standing->services_without_successor);
    }
    for (size_t i = 0; i < standing->ban_count; i++) {
        add_ban(items, &standing->bans[i]);
    }
    if (standing->services_without_spare.count > 0) {
        CAU_ADD(items, CAU_ITEM_NO_SPARE, .services = &standing->services_without_spare);
    }
    for (size_t i = 0; i < standing->fail_count_count; i++) {
        CAU_ADD(items, CAU_ITEM_FAIL_COUNT, .node = standing->fail_counts[i].node,
                .service = standing->fail_counts[i].service);
    }
    if (standing->observed && items->count == before) {
        CAU_ADD(items, CAU_ITEM_HEALTHY, 0);
    }
}

/* Returns why the cluster's state is not known, or NULL if it is known or does not matter. */
static const char *why_unobserved(const struct cau_report *report)
{
    if (report->changed_nothing || report->standing.observed) {
        return NULL;
    }
    if (*report->status == '\0') {
        return "the run has not ended";
    }
    return report->note_bits & CAU_NOTE_NOT_OBSERVED
               ? "the cluster could not be seen at the end"
               : "the run did not look at the cluster at its end";
}

static void add_health(struct cau_items *items, const struct cau_report *report)
{
    const struct cau_standing *standing = &report->standing;
    const uint32_t flaws = CAU_CONDITION_OLD_KERNEL | CAU_CONDITION_RESTART_NEEDED |
                           CAU_CONDITION_MARKED | CAU_CONDITION_LAST_WRITES;
    STRV absent = cau_standing_nodes_with(standing, ~flaws);
    size_t before = items->count;
    cau_items_add_state(items, standing);
    const char *unseen = why_unobserved(report);
    if (unseen != NULL) {
        CAU_ADD(items, items->count > before ? CAU_ITEM_OUTDATED : CAU_ITEM_UNKNOWN,
                .detail = unseen);
    } else if (report->node_count == 0) {
        CAU_ADD(items, CAU_ITEM_NO_NODES, 0);
    }
    bool works = standing->observed && !standing->no_quorum && !standing->unsettled;
    bool is_mixed = works && cau_items_find(items, CAU_ITEM_HEALTHY) == NULL;
    for (size_t i = 0; i < report->node_count; i++) {
        const struct cau_node_result *node = &report->nodes[i];
        if (works && !strv_contains(&absent, node->name)) {
            CAU_ADD(items, CAU_ITEM_IN_SERVICE, .node = node->name);
        }
        if (node->roles_away) {
            CAU_ADD(items, CAU_ITEM_ROLES_AWAY, .node = node->name);
        }
        /* A node that reads Failed only because the run could not begin with it needs no repair. */
        bool was_left = streq(node->status, cau_word_status(CAU_STATUS_FAILED)) ||
                        streq(node->status, cau_word_status(CAU_STATUS_CANCELED));
        if (was_left && node->conditions == 0 && !node->changed && standing->observed &&
            node->error.why != CAU_WHY_EXCLUDED) {
            CAU_ADD(items, is_mixed ? CAU_ITEM_UNHARMED : CAU_ITEM_UNCHANGED, .node = node->name);
        }
    }
}

/* Returns in what way the node is behind, or CAU_ADVICE_NONE if it is not. */
static enum cau_item_id find_lag(const struct cau_node_result *node, bool is_rollback)
{
    if (node->error.why == CAU_WHY_EXCLUDED) {
        return CAU_ITEM_EXCLUDED;
    }
    /* A node that has failed after its success still has all its updates. */
    if (streq(node->status, cau_word_status(CAU_STATUS_SUCCEEDED)) ||
        cau_has_entered(node, CAU_NODE_SUCCEEDED)) {
        return json_count(json_get_array(node->json, "Withheld")) > 0 ? CAU_ITEM_WITHOUT_SUSPECTS
                                                                      : CAU_ADVICE_NONE;
    }
    if (is_rollback) {
        return node->changed ? CAU_ITEM_ROLLBACK_UNFINISHED : CAU_ITEM_NOT_ROLLED_BACK;
    }
    if (!node->changed) {
        return CAU_ITEM_NOT_UPDATED;
    }
    return node->failed > 0 ? CAU_ITEM_PARTLY_UPDATED : CAU_ITEM_UPDATE_UNFINISHED;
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

static bool has_installed(const struct cau_node_result *node)
{
    const cJSON *first = json_first(json_get_array(node->json, "InstallResults"));
    return node->succeeded > streq(json_get_string(first, "UpdateId", ""), PKG_RESTART_ID);
}

static void add_lags(const struct item_sources *from)
{
    struct cau_items *items = from->items;
    STRV nodes = list_nodes(from->report, items->context);
    items->node_count = nodes.count;
    for (uint32_t i = 0; i < nodes.count; i++) {
        const struct cau_node_result *node = cau_report_node(from->report, nodes.list[i]);
        const struct cau_node_result *undone = cau_report_node(from->last, nodes.list[i]);
        enum cau_item_id lag = find_lag(node, from->report->rollback);
        bool is_complete = lag == CAU_ADVICE_NONE;
        if (from->last != from->report && undone->changed) {
            lag = find_lag(undone, true);
            lag = lag != CAU_ADVICE_NONE ? lag : CAU_ITEM_ROLLED_BACK;
        }
        if (lag != CAU_ADVICE_NONE) {
            CAU_ADD(items, lag, .node = nodes.list[i]);
        }
        if (from->report->rollback) {
            items->nodes_changed += is_complete && node->changed;
        } else if (lag != CAU_ITEM_ROLLED_BACK && !from->report->changed_nothing) {
            /* A successor may lack the records of what its predecessor has installed. */
            bool installed =
                has_installed(node) || (is_complete && json_get_bool(node->json, "DetailsMissing"));
            items->nodes_changed += installed;
            items->nodes_partial +=
                installed && (lag == CAU_ITEM_PARTLY_UPDATED || lag == CAU_ITEM_UPDATE_UNFINISHED);
            items->nodes_current += is_complete && !installed;
        }
    }
    /* A mark may also be that of a node which has left, or which the run has not seen. */
    JSON_FOR_EACH (mark, json_get_array(items->context, "Marks")) {
        const char *name = json_get_string(mark, "Node", "");
        if (!from->last->standing.observed || cau_report_node(from->last, name)->json == NULL) {
            add_mark(items, name, CAU_FORM_LONG);
        }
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
                                : streq(reason, "AfterRetry") ? " (kept apart from suspects)"
                                                              : " (its plug-in has a suspect)");
        }
    }
    return cau_text_take(&list);
}

static void add_omissions(struct cau_items *items, const struct cau_report *report)
{
    const struct cau_left_out *left_out = &report->left_out;
    bool has_suspects = left_out->nodes_by_kind[CAU_OMISSION_SUSPECT] > 0; /* as a real run has */
    for (size_t i = 0; !has_suspects && i < report->node_count; i++) {
        CAU_OWNED char *list = list_withheld(json_get_array(report->nodes[i].json, "Withheld"));
        if (*list != '\0') {
            CAU_ADD(items, CAU_ITEM_WITHHELD, .node = report->nodes[i].name, .detail = list,
                    .weight = cau_items_find(items, CAU_ITEM_WITHHELD) ? CAU_MINOR : CAU_MAJOR);
        }
    }
    for (size_t i = 0; i < left_out->count && i < OMISSIONS_KEPT; i++) {
        STRV nodes = {0};
        strv_split(&nodes, left_out->list[i].nodes, ", ");
        CAU_ADD(items, CAU_ITEM_LEFT_OUT, .nodes = &nodes, .reason = left_out->list[i].kind,
                .detail = left_out->list[i].message);
    }
    if (left_out->count > OMISSIONS_KEPT) {
        CAU_OWNED char *kinds = cau_left_out_brief(left_out);
        CAU_OWNED char *count = xasprintf("%zu", left_out->count);
        CAU_ADD(items, CAU_ITEM_MORE_LEFT_OUT, .detail = kinds, .extra = count);
    }
}

/* After an automatic rollback of the node, only that report knows which edits are still lost. */
static void add_replaced_edits(const struct item_sources *from)
{
    for (size_t i = 0; i < from->report->node_count; i++) {
        const struct cau_node_result *node = &from->report->nodes[i];
        const struct cau_node_result *undone = cau_report_node(from->last, node->name);
        STRV siblings = {0};
        JSON_FOR_EACH (file,
                       json_get_array((undone->changed ? undone : node)->json, "EditedFiles")) {
            if (json_get_bool(file, "Replaced")) {
                strv_add(&siblings, json_get_string(file, "Sibling", ""));
            }
        }
        if (siblings.count > 0) {
            CAU_OWNED char *list = cau_join_names(&siblings, EDITS_LISTED);
            CAU_ADD(from->items, CAU_ITEM_EDIT_REPLACED, .node = node->name, .detail = list);
        }
    }
}

static void add_unnoticed_losses(const struct item_sources *from)
{
    STRV down = cau_context_lines(from->simulation, "Down");
    for (uint32_t i = 0; !from->last->changed_nothing && i < down.count; i++) {
        if ((cau_report_node(from->last, down.list[i])->conditions & CAU_CONDITIONS_ABSENT) == 0) {
            CAU_ADD(from->items, CAU_ITEM_REALLY_DOWN, .node = down.list[i]);
        }
    }
}

void items_add_end_state(const struct item_sources *from)
{
    add_health(from->items, from->last);
    add_unnoticed_losses(from);
    add_lags(from);
    STRV warnings = cau_context_lines(from->items->context, "Warnings");
    for (uint32_t i = 0; i < warnings.count; i++) {
        CAU_ADD(from->items, CAU_ITEM_WARNING, .detail = warnings.list[i]);
    }
    add_replaced_edits(from);
    const cJSON *result = json_get(from->last->tree, "ClusterResult");
    JSON_FOR_EACH (note, json_get_array(result, "DatabaseNotes")) {
        CAU_ADD(from->items, CAU_ITEM_DATABASE, .node = json_get_string(note, "Node", NULL),
                .detail = json_get_string(note, "Message", NULL));
    }
    add_omissions(from->items, from->report);
    items_add_simulated(from, CAU_ITEM_LATER, "Later", 1);
}
