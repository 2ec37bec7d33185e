/* See brief.h. */
#include "core/driver/report/brief.h"

#include "core/driver/report/groups.h"
#include "core/driver/times.h"
#include "core/util/plain.h"

#define IN_SERVICE_MAX 60u /* bytes; a longer list of these nodes is only counted */

const char *const cau_brief_titles[CAU_BRIEF_PARTS] = {"What happened", "How things stand",
                                                       "What to do next"};

static void add_facts(struct strv *lines, const struct cau_items *items, enum cau_item_part part)
{
    for (size_t i = 0; i < items->count && !cau_item_is_step(items->list[i].id); i++) {
        const struct cau_item *item = &items->list[i];
        if (cau_item_rows[item->id].part == part && cau_item_is_in(item, CAU_FORM_SHORT)) {
            CAU_OWNED char *line = cau_item_format(items, item, CAU_FORM_SHORT);
            strv_add_once(lines, line);
        }
    }
}

static char *name_subject(const struct cau_items *items, const struct cau_item *item)
{
    if (item->nodes.count == items->node_count && items->node_count > 2) {
        return xasprintf("all %zu nodes", items->node_count);
    }
    char *names = cau_join_nodes(&item->nodes, items->context);
    if (item->id == CAU_ITEM_IN_SERVICE && strlen(names) > IN_SERVICE_MAX &&
        item->nodes.count > 2) {
        cau_replace(&names, xasprintf("the other %u nodes", item->nodes.count));
    }
    return cau_plain_line(names);
}

/* Adds lines such as "site west: down, not updated". Facts about the same nodes share a line. */
static void add_node_facts(struct strv *lines, const struct cau_items *items)
{
    CAU_GROUPS by_subject = {0};
    for (enum cau_item_id id = 0; id < CAU_ADVICE_NONE; id++) {
        const struct cau_item *item = cau_items_find(items, id);
        if (item != NULL && cau_item_rows[id].part == CAU_ITEMS_NODES &&
            cau_item_is_in(item, CAU_FORM_SHORT)) {
            CAU_OWNED char *subject = name_subject(items, item);
            cau_groups_add(&by_subject, cau_item_rows[id].brief, subject);
        }
    }
    for (size_t i = 0; i < by_subject.count; i++) {
        CAU_OWNED char *facts = strv_join(&by_subject.list[i].names, ", ");
        strv_addf(lines, "%s: %s", by_subject.list[i].text, facts);
    }
}

/* Nobody can type a command on a simulated cluster, so its steps share a line. */
static void add_steps(struct strv *lines, const struct cau_items *items)
{
    STRV steps = {0};
    for (size_t i = 0; i < items->count; i++) {
        if (cau_item_is_step(items->list[i].id)) {
            CAU_OWNED char *line = cau_item_format(items, &items->list[i], CAU_FORM_SHORT);
            strv_add(&steps, line);
        }
    }
    if (steps.count > 0 && cau_context_simulation(items->context) != NULL) {
        CAU_OWNED char *line = strv_join(&steps, "; ");
        strv_addf(lines, "on a real cluster: %s", line);
    } else {
        strv_add_all(lines, &steps);
    }
}

static void list_by_weight(struct strv *lines, const struct cau_items *items,
                           enum cau_weight weight)
{
    for (size_t i = 0; i < items->count; i++) {
        if (items->list[i].weight == weight && cau_item_is_in(&items->list[i], CAU_FORM_SHORT)) {
            CAU_OWNED char *line = cau_item_format(items, &items->list[i], CAU_FORM_SHORT);
            strv_add_once(lines, line);
        }
    }
}

static char *format_verdict(const struct cau_report *report, const struct cau_items *items)
{
    CAU_TEXT(text);
    if (report->interrupted || *report->status == '\0') {
        cau_text_say(&text, "Unfinished");
    } else {
        cau_text_printf(&text, "%s after %s", report->status,
                        cau_format_stored_duration(report->duration, (char[32]){0}));
    }
    /* A node that has left updates out may only seem to have had none. */
    size_t current = report->left_out.count == 0 ? items->nodes_current : 0;
    if (current > 0 && current == items->node_count) {
        cau_text_say(&text, ", nothing to install");
    } else if (items->node_count > 0) {
        cau_text_printf(&text, ", %zu of %zu node%s %s",
                        items->nodes_changed - items->nodes_partial, items->node_count,
                        items->node_count == 1 ? "" : "s",
                        report->rollback ? "rolled back" : "updated");
    }
    cau_text_say(&text, cau_context_scope(items->context));
    if (items->nodes_partial > 0) {
        cau_text_printf(&text, ", %zu unfinished", items->nodes_partial);
    }
    if (current > 0 && current < items->node_count) {
        cau_text_printf(&text, ", %zu had nothing to install", current);
    }
    cau_text_say(&text, report->left_out.count > 0 ? ", some updates left out" : "");
    return cau_plain_line(cau_text_take(&text));
}

void cau_brief_of_report(struct cau_brief *ret, const struct cau_report *report,
                         const struct cau_report *rollback, const cJSON *context)
{
    CAU_ITEMS items;
    cau_items_of_run(&items, report, rollback, context);
    *ret = (struct cau_brief){.verdict = format_verdict(report, &items)};
    add_facts(&ret->parts[CAU_BRIEF_HAPPENED], &items, CAU_ITEMS_EVENTS);
    add_facts(&ret->parts[CAU_BRIEF_STANDS], &items, CAU_ITEMS_CAVEAT);
    add_facts(&ret->parts[CAU_BRIEF_STANDS], &items, CAU_ITEMS_CLUSTER);
    add_node_facts(&ret->parts[CAU_BRIEF_STANDS], &items);
    add_facts(&ret->parts[CAU_BRIEF_STANDS], &items, CAU_ITEMS_REMAINS);
    add_steps(&ret->parts[CAU_BRIEF_NEXT], &items);
    add_facts(&ret->parts[CAU_BRIEF_NEXT], &items, CAU_ITEMS_NEXT);
    list_by_weight(&ret->minor, &items, CAU_MEDIUM);
    list_by_weight(&ret->minor, &items, CAU_MINOR);
}

void cau_brief_clear(struct cau_brief *brief)
{
    free(brief->verdict);
    for (size_t i = 0; i < CAU_BRIEF_PARTS; i++) {
        strv_clear(&brief->parts[i]);
    }
    strv_clear(&brief->minor);
}
