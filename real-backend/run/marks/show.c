/* Renders marks for `status`, `check`, the end of a run and its notices. */
#include "core/driver/report/account.h"
#include "core/services/next_step.h"
#include "core/util/plain.h"
#include "real-backend/run/holder.h"
#include "real-backend/run/marks/marks.h"

#define SUSPECTS_LISTED 5u

static bool is_undone(const struct mark *mark)
{
    return mark_summarize(mark) == CAU_SUSPECTS_UNDONE;
}

bool mark_is_only_unchecked(const struct mark *mark)
{
    return cau_mark_is_only_unchecked(mark->store, mark->index, mark->also_failed.count > 0);
}

char *marks_join_ids(const struct strv *ids)
{
    CAU_TEXT(text);
    for (uint32_t i = 0; i < ids->count && i < SUSPECTS_LISTED; i++) {
        cau_text_item(&text, ", ", "%s", ids->list[i]);
    }
    if (ids->count > SUSPECTS_LISTED) {
        cau_text_printf(&text, " and %u more", ids->count - SUSPECTS_LISTED);
    }
    return cau_text_take(&text);
}

/* Lists the likely culprits, and then the other suspects. Returns how many are likely. */
static uint32_t list_suspects(const struct marks *marks, const struct mark *mark, struct strv *ret)
{
    STRV others = {0};
    for (uint32_t i = 0; i < marks->update_count; i++) {
        if (mark_state(mark, i) != WIRE_SUSPECT_NONE) {
            strv_add(cau_suspect_is_likely(marks->store, i) ? ret : &others, marks->updates[i].id);
        }
    }
    uint32_t likely = ret->count;
    strv_add_all(ret, &others);
    return likely;
}

static char *describe_suspects(const struct marks *marks, const struct mark *mark)
{
    STRV ids = {0};
    uint32_t likely = list_suspects(marks, mark, &ids);
    if (likely == 0 || likely == ids.count) {
        return marks_join_ids(&ids);
    }
    CAU_OWNED char *first = marks_join_ids(&(struct strv){ids.list, likely});
    return xasprintf("%s (likely the cause) and %u other%s", first, ids.count - likely,
                     ids.count - likely > 1 ? "s" : "");
}

static void list_services(const struct mark *mark, struct strv *ret)
{
    if (*mark->service != '\0') {
        strv_add(ret, mark->service);
    }
    for (uint32_t i = 0; i < mark->also_failed.count; i++) {
        strv_add_once(ret, mark->also_failed.list[i]);
    }
}

char *mark_describe(const struct marks *marks, const struct mark *mark)
{
    char age[RUN_AGO];
    STRV names = {0};
    list_services(mark, &names);
    CAU_OWNED char *services = strv_join(&names, ", ");
    CAU_OWNED char *suspects = describe_suspects(marks, mark);
    const char *reason = cau_word_reason(mark_row(mark)->cause.why),
               *message = cau_sentence_reason(mark_row(mark)->cause.why);
    return cau_plain_line(xasprintf(
        "was marked %s ago (%s%s%s, run %.8s): %.*s%s; %sleft out: %s",
        run_ago(run_now() - mark_row(mark)->since, age), reason, names.count > 0 ? ": " : "",
        services, mark->run, cau_event_length(reason, message), message,
        cau_mark_is_doubtful(mark->store, mark->index) ? ", but the cause may lie elsewhere" : "",
        is_undone(mark) ? "rolled back and " : "",
        mark_row(mark)->unknown ? "all updates" : suspects));
}

void marks_add_items(struct cau_items *items, const struct marks *marks)
{
    if (marks->unreadable) {
        CAU_ADD(items, CAU_ITEM_MARKS_UNREADABLE, .detail = MARKS_UNREADABLE);
    }
    for (uint32_t i = 0; i < marks->count; i++) {
        const struct mark *mark = &marks->list[i];
        STRV services = {0};
        CAU_OWNED char *description = mark_describe(marks, mark);
        list_services(mark, &services);
        /* `extra` keeps each node on a line of its own. */
        CAU_ADD(items, CAU_ITEM_MARK, .node = mark->node, .services = &services,
                .reason = cau_word_reason(mark_row(mark)->cause.why), .detail = description,
                .extra = mark->node);
    }
}

void marks_show(FILE *file, const struct marks *marks)
{
    CAU_ITEMS items = {0};
    marks_add_items(&items, marks);
    cau_account_print(file, &items, "Marked");
    if (marks->count > 0) {
        fputs("          " MARKS_OVERRIDE "\n", file);
    }
}

void marks_put(struct json_writer *json, const struct marks *marks)
{
    char since[32];
    json_put_bool(json, "MarksReadable", !marks->unreadable);
    json_begin_array(json, "Marks");
    for (uint32_t i = 0; i < marks->count; i++) {
        const struct mark *mark = &marks->list[i];
        json_begin_object(json, NULL);
        json_put_string(json, "Node", mark->node);
        json_put_string(json, "Reason", cau_word_reason(mark_row(mark)->cause.why));
        json_put_string(json, "Service", *mark->service != '\0' ? mark->service : NULL);
        STRV services = {0};
        list_services(mark, &services);
        json_begin_array(json, "Services");
        for (uint32_t k = 0; k < services.count; k++) {
            json_put_string(json, NULL, services.list[k]);
        }
        json_end(json);
        json_put_string(json, "RunId", mark->run);
        json_put_string(json, "Since", cau_word_time(mark_row(mark)->since, since));
        json_put_bool(json, "Undone", is_undone(mark));
        json_put_bool(json, "Doubtful", cau_mark_is_doubtful(mark->store, mark->index));
        json_put_bool(json, "SuspectsKnown", !mark_row(mark)->unknown);
        STRV ids = {0};
        json_put_uint(json, "LikelyCount", list_suspects(marks, mark, &ids));
        json_begin_array(json, "Suspects");
        for (uint32_t k = 0; k < ids.count; k++) {
            json_put_string(json, NULL, ids.list[k]);
        }
        json_end(json);
        json_end(json);
    }
    json_end(json);
}
