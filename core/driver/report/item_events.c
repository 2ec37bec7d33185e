/* The items for what happened in a run: its failures, downtime, notes and risks. */
#include "core/driver/report/downtime.h"
#include "core/driver/report/item_sources.h"

#define SERVICES_LISTED 3u
#define FAULTS_KEPT     3u /* further ones are minor */

static int longest_first(const void *a, const void *b)
{
    const struct cau_service_result *x = a, *y = b;
    if (x->down_ms != y->down_ms) {
        return x->down_ms > y->down_ms ? -1 : 1;
    }
    return strcmp(x->name, y->name);
}

/* Adds the downtime that was unexpected for the reason `message`, or with NULL the planned
 * downtime. Returns whether there was any. */
static bool add_downtime_for(struct cau_items *items, const struct cau_downtime *downtime,
                             const char *message)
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
    STRV services = {0}, figures = {0};
    for (size_t i = 0; i < count; i++) {
        char down[CAU_DOWN_MAX];
        strv_add(&services, parts[i].name);
        strv_addf(&figures, "%s %s%s", parts[i].name,
                  cau_downtime_format(parts[i].down_ms, parts[i].at_least, down),
                  message != NULL && parts[i].still_down ? " so far" : "");
    }
    if (count > 0) {
        CAU_OWNED char *list = cau_join_names(&figures, SERVICES_LISTED);
        CAU_ADD(items, message != NULL ? CAU_ITEM_UNEXPECTED_DOWNTIME : CAU_ITEM_PLANNED_DOWNTIME,
                .services = &services, .detail = list, .extra = message);
    }
    return count > 0;
}

static void add_downtime(const struct item_sources *from, const struct cau_report *report)
{
    const struct cau_downtime *downtime = &report->downtime;
    STRV messages = {0};
    for (size_t i = 0; i < downtime->unexpected; i++) {
        strv_add_once(&messages, downtime->services[i].message);
    }
    for (uint32_t i = 0; i < messages.count; i++) {
        add_downtime_for(from->items, downtime, messages.list[i]);
    }
    if (downtime->unexpected > 0) {
        CAU_OWNED char *warning =
            cau_downtime_warning(downtime->services, downtime->unexpected - 1);
        CAU_ADD(from->items, CAU_ITEM_DOWNTIME_WARNING, .service = downtime->services->name,
                .detail = warning);
    }
    if (!add_downtime_for(from->items, downtime, NULL) && downtime->count > 0 &&
        downtime->unexpected == 0 && from->last == from->report && json_count(report->risks) == 0 &&
        !downtime->down_at_start) {
        CAU_ADD(from->items, CAU_ITEM_NO_DOWNTIME,
                .detail = cau_context_scope(from->items->context));
    }
}

/* A note that is not listed here, such as one of a later version, is major. */
static void add_notes(const struct item_sources *from, const struct cau_report *report)
{
    const uint32_t minor = CAU_NOTE_WARN_AFTER | CAU_NOTE_TAKEN_OVER | CAU_NOTE_POLICY_DIFFERS |
                           CAU_NOTE_MARK_CLEARED | CAU_NOTE_SINGLE_NODE | CAU_NOTE_FEATURE_SET;
    const uint32_t in_state = CAU_NOTE_NOT_OBSERVED | CAU_NOTE_NO_QUORUM | CAU_NOTE_UNSETTLED;
    const uint32_t in_short_form =
        CAU_NOTE_LEFT_SUSPENDED | CAU_NOTE_SUSPECT |
        (from->last != from->report ? CAU_NOTE_ROLLBACK_DUE | CAU_NOTE_ROLLBACK : 0u) |
        (report->standing.no_quorum ? CAU_NOTE_QUORUM_LOST : 0u);
    bool only_unchecked = items_find_marks(from, NULL) == 1u << CAU_MARK_UNCHECKED;
    for (size_t i = 0; i < report->note_count; i++) {
        const struct cau_report_note *note = &report->notes[i];
        bool is_minor = (note->bit & minor) || streq(note->id, CAU_SERVICE_MOVED) ||
                        streq(note->id, CAU_NOT_ON_CANARY);
        if (!(note->bit & in_state) && !(note->bit == CAU_NOTE_SUSPECT && only_unchecked)) {
            CAU_ADD(from->items,
                    note->bit == CAU_NOTE_QUORUM_LOST ? CAU_ITEM_QUORUM_LOST : CAU_ITEM_NOTE,
                    .reason = note->id, .detail = note->text,
                    .weight = is_minor ? CAU_MINOR : CAU_MAJOR,
                    .repeats = note->bit == CAU_NOTE_LAGGING_PROMOTED
                                   ? CAU_FORM_SHORT | CAU_FORM_LONG
                               : note->bit & in_short_form ? CAU_FORM_SHORT
                                                           : 0u);
        }
    }
}

/* Nodes with the same risk share an item. The short form only names the services at risk, because
 * the run has explained that before it began. */
static void add_remarks(struct cau_items *items, const struct cau_report *report)
{
    STRV services = {0};
    JSON_FOR_EACH (risk, report->risks) {
        const char *node = json_get_string(risk, "Node", ""),
                   *message = json_get_string(risk, "Message", "");
        const char *service = json_get_string(risk, "Service", NULL);
        CAU_OWNED char *prefix = xasprintf("%s: ", node);
        CAU_ADD(items, CAU_ITEM_RISK, .node = node, .service = service,
                .detail = message + (starts_with(message, prefix) ? strlen(prefix) : 0),
                .repeats = service != NULL ? CAU_FORM_SHORT : 0u);
        if (service != NULL) {
            strv_add_once(&services, service);
        }
    }
    if (services.count > 0) {
        CAU_ADD(items, CAU_ITEM_DATA_AT_RISK, .services = &services);
    }
    for (size_t i = 0; i < report->node_count; i++) {
        const struct cau_node_result *node = &report->nodes[i];
        JSON_FOR_EACH (error, node->transient_errors) {
            const char *remark = cau_report_remark(node, error);
            if (remark != NULL) {
                CAU_ADD(items, CAU_ITEM_REMARK, .node = node->name, .detail = remark,
                        .reason = json_get_string(error, "FullyQualifiedErrorId", NULL));
            }
        }
        if (node->no_trial_boot) {
            CAU_ADD(items, CAU_ITEM_NO_TRIAL_BOOT, .node = node->name);
        }
    }
}

static void add_banned_copies(struct cau_items *items, const struct cau_standing *standing)
{
    for (size_t i = 0; i < standing->ban_count; i++) {
        const struct cau_banned_copy *ban = &standing->bans[i];
        if (!ban->is_promoted) {
            CAU_ADD(items, CAU_ITEM_CANNOT_TAKE_OVER, .node = ban->node, .service = ban->service);
        }
    }
}

static void add_report(const struct item_sources *from, const struct cau_report *report)
{
    /* A ban is the effect of a failure, unless it has stopped the run. */
    bool is_last = report == from->last, is_cause = report->error.why == CAU_WHY_COPY_BANNED;
    if (is_last && is_cause) {
        add_banned_copies(from->items, &report->standing);
    }
    items_add_failures(from, report);
    if (report == from->report) {
        items_add_simulated(from, CAU_ITEM_ENDLESS, "Endless", 1);
        items_add_blame(from);
    }
    if (is_last && !is_cause) {
        add_banned_copies(from->items, &report->standing);
    }
    items_add_retries(from->items, report);
    add_downtime(from, report);
    add_notes(from, report);
    add_remarks(from->items, report);
}

static void add_lost_writes(struct cau_items *items, const struct cau_report *report)
{
    for (size_t i = 0; i < report->note_count; i++) {
        if (report->notes[i].bit == CAU_NOTE_LAGGING_PROMOTED) {
            CAU_ADD(items, CAU_ITEM_LOST_WRITES, .detail = report->notes[i].text);
        }
    }
}

/* Names the nodes that a bad update has brought down, unless the run reports them all as failed. */
static void add_broken_nodes(const struct item_sources *from)
{
    STRV nodes = cau_context_lines(from->simulation, "BrokenNodes");
    bool is_news = false;
    for (uint32_t i = 0; i < nodes.count; i++) {
        const struct cau_node_result *node = cau_report_node(from->report, nodes.list[i]);
        is_news |= node->changed && !node->has_failed;
    }
    if (is_news) {
        CAU_ADD(from->items, CAU_ITEM_BROUGHT_DOWN, .nodes = &nodes);
    }
}

void items_add_events(const struct item_sources *from)
{
    struct cau_items *items = from->items;
    items_add_simulated(from, CAU_ITEM_BAD_UPDATE, "BadUpdates", FAULTS_KEPT);
    items_add_simulated(from, CAU_ITEM_FAULT, "Faults", FAULTS_KEPT);
    add_broken_nodes(from);
    add_lost_writes(items, from->report); /* before all else that the run has found [SPEC 9.25] */
    add_lost_writes(items, from->last);
    items_add_simulated(from, CAU_ITEM_OTHER_RUN, "OtherRuns", 0);
    add_report(from, from->report);
    if (from->last != from->report) {
        CAU_ADD(items, CAU_ITEM_ROLLBACK,
                .detail = *from->last->status != '\0' ? from->last->status : "Unfinished");
        items->sealed = (size_t)(cau_items_find(items, CAU_ITEM_ROLLBACK) - items->list);
        add_report(from, from->last);
    }
    if (*from->report->plan != '\0') {
        CAU_ADD(items, CAU_ITEM_PLAN, .detail = from->report->plan);
    }
    items_add_simulated(from, CAU_ITEM_ASSUMPTION, "Assumed", 0);
}
