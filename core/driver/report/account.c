/* See account.h. */
#include "core/driver/report/account.h"

#define NOTICE_DETAIL_MAX 300u

struct strv cau_account_lines(const struct cau_items *items, const char *label)
{
    struct strv lines = {0};
    for (size_t i = 0; i < items->count; i++) {
        const struct cau_item *item = &items->list[i];
        if (streq(cau_item_rows[item->id].label, label) && cau_item_is_in(item, CAU_FORM_LONG)) {
            CAU_OWNED char *line = cau_item_format(items, item, CAU_FORM_LONG);
            strv_add_once(&lines, line);
        }
    }
    return lines;
}

void cau_account_print(FILE *file, const struct cau_items *items, const char *labels)
{
    STRV all = {0};
    strv_split(&all, labels, "|");
    for (uint32_t k = 0; k < all.count; k++) {
        STRV lines = cau_account_lines(items, all.list[k]);
        for (uint32_t i = 0; i < lines.count; i++) {
            fprintf(file, "%-9s %s\n", all.list[k], lines.list[i]);
        }
    }
}

static void append_lines(struct cau_text *text, const char *prefix, const struct strv *lines)
{
    for (uint32_t i = 0; i < lines->count; i++) {
        cau_text_printf(text, "%s%s", i == 0 ? prefix : "; ", lines->list[i]);
    }
}

char *cau_account_format_notice(const struct cau_items *items, const struct cau_report *report,
                                const char *remark)
{
    const struct cau_left_out *left_out = &report->left_out;
    STRV causes = cau_account_lines(items, "Cause"), warnings = cau_account_lines(items, "WARNING");
    STRV now = cau_account_lines(items, "Now"), next = cau_account_lines(items, "Next");
    CAU_TEXT(text);
    if (left_out->count > 0) {
        CAU_OWNED char *kinds = cau_left_out_brief(left_out);
        cau_text_printf(&text, ", WITH UPDATES LEFT OUT (%s)", kinds);
    }
    cau_text_say(&text, warnings.count > 0 ? ", WITH UNEXPECTED DOWNTIME" : "");
    strv_add_all(&causes, &warnings);
    STRV replaced = cau_account_lines(items, "Replaced");
    strv_add_all(&causes, &replaced);
    if (left_out->count > 0 && strlen(left_out->list[0].message) <= NOTICE_DETAIL_MAX) {
        strv_addf(&causes, "%s%s", left_out->list[0].message,
                  left_out->count > 1 ? "; more in the report" : "");
    }
    append_lines(&text, ": ", &causes);
    cau_text_say(&text, remark);
    cau_text_say(&text, report->note_bits & CAU_NOTE_ROLLBACK_DUE ? ". A rollback follows" : "");
    if (cau_items_find(items, CAU_ITEM_HEALTHY) == NULL) {
        append_lines(&text, ". Now: ", &now);
    }
    append_lines(&text, ". Next: ", &next);
    return cau_text_take(&text);
}

char *cau_account_describe_node(uint32_t conditions)
{
    struct cau_node_standing node = {"", conditions & ~(uint32_t)CAU_CONDITION_MARKED};
    CAU_ITEMS items = {0};
    cau_items_add_state(&items, &(struct cau_standing){.nodes = &node, .node_count = 1});
    STRV lines = cau_account_lines(&items, "Now");
    CAU_TEXT(text);
    for (uint32_t i = 0; i < lines.count; i++) {
        cau_text_item(&text, ", ", "%s", lines.list[i] + strlen(" ")); /* after the empty name */
    }
    if (conditions & CAU_CONDITION_MARKED) { /* which does not tell whether an update is suspect */
        cau_text_item(&text, ", ", "is marked");
    }
    return cau_text_take(&text);
}
