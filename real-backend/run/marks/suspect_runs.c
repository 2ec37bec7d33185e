/* See suspect_runs.h. */
#include "real-backend/run/marks/suspect_runs.h"

#include "core/driver/report/json_tree.h"

/* The search for one marked node, from the newest run to the oldest. */
struct search {
    const struct mark *mark;
    uint32_t *successors; /* by update: the suspect that has replaced it, as far as is known yet */
    bool *found;          /* by update: its run is known */
    struct strv runs;
};

static struct search begin_search(const struct marks *marks, const struct mark *mark)
{
    struct search search = {.mark = mark,
                            .successors = xcalloc(marks->update_count + 1, sizeof(uint32_t)),
                            .found = xcalloc(marks->update_count + 1, sizeof(bool))};
    for (uint32_t i = 0; i < marks->update_count; i++) {
        search.successors[i] = marks->update_count;
        search.found[i] = !plugin_can_undo(marks->updates[i].plugin);
    }
    return search;
}

static uint32_t get_successor(const void *successors, uint32_t update)
{
    return ((const uint32_t *)successors)[update];
}

/* Returns the first suspect whose run is still to be found, or update_count. `id` may be NULL. */
static uint32_t find_wanted(const struct search *search, const struct marks *marks, const char *id)
{
    uint32_t i = 0;
    while (i < marks->update_count &&
           (search->found[i] || (id != NULL && !streq(marks->updates[i].id, id)) ||
            !cau_suspect_needs_undo(marks->store, search->mark->index, i, get_successor,
                                    search->successors))) {
        i++;
    }
    return i;
}

/* Returns whether a record is the installation of a wanted suspect, and notes what that replaced.
 */
static bool match_record(struct search *search, const struct marks *marks, const cJSON *record)
{
    const char *previous = json_get_string(record, "PreviousVersion", "");
    uint32_t found = find_wanted(search, marks, json_get_string(record, "UpdateId", ""));
    if (!streq(json_get_string(record, "Type", ""), "UpdateInstallResult") ||
        !streq(json_get_string(record, "NodeName", ""), search->mark->node) ||
        found == marks->update_count || streq(marks->updates[found].version, previous)) {
        return false; /* the same version again is only a repair */
    }
    search->found[found] = true;
    for (uint32_t i = 0; i < marks->update_count; i++) {
        if (streq(marks->updates[i].name, marks->updates[found].name) &&
            streq(marks->updates[i].version, previous)) {
            search->successors[i] = found;
        }
    }
    return true;
}

/* Returns whether a run's records have the installation of a wanted suspect. */
static bool match_records(struct search *search, const struct marks *marks, const char *records)
{
    STRV lines = {0};
    CAU_TEXT(node);
    cau_text_quote(&node, search->mark->node);
    strv_split(&lines, records, "\n");
    bool found = false;
    for (uint32_t i = lines.count; i-- > 0;) {
        JSON_OWNED *record =
            strstr(lines.list[i], node.data) != NULL ? cJSON_Parse(lines.list[i]) : NULL;
        found |= record != NULL && match_record(search, marks, record);
    }
    return found;
}

static bool may_have_suspect(const struct search *search, const struct history_run *past)
{
    const struct cau_node_result *result = cau_report_node(&past->result, search->mark->node);
    return !past->result.rollback &&
           (result->succeeded + result->failed > 0 || streq(past->id, search->mark->run));
}

static void search_run(struct history_source *source, const struct history_run *past,
                       const struct marks *marks, struct search *searches, uint32_t count)
{
    CAU_AT_END(history_done) struct history details = {0};
    bool fetched = false;
    for (struct search *search = searches; search < searches + count; search++) {
        if (!may_have_suspect(search, past) ||
            find_wanted(search, marks, NULL) == marks->update_count) {
            continue;
        }
        if (!fetched) {
            history_gather(source, past->id, &details);
            fetched = true;
        }
        if (details.count > 0 && match_records(search, marks, wire_text(details.runs->records))) {
            strv_add(&search->runs, past->id);
        }
    }
}

/* The mark's own run stands in for what the records do not explain. */
static void list_results(const struct marks *marks, struct search *search, struct run_pairs *ret)
{
    const struct mark *mark = search->mark;
    bool is_open = find_wanted(search, marks, NULL) < marks->update_count;
    for (uint32_t i = 0; i < marks->update_count; i++) {
        is_open |= mark_state(mark, i) == WIRE_SUSPECT_UNCONFIRMED;
    }
    if (search->runs.count == 0 || is_open) {
        strv_add_once(&search->runs, mark->run);
    }
    for (uint32_t i = 0; i < search->runs.count; i++) {
        run_pairs_add(ret, search->runs.list[i], mark->node);
    }
}

void suspect_runs_find(const struct run *run, const struct real_answer *answer,
                       const struct marks *marks, const struct history *history,
                       struct run_pairs *ret)
{
    CAU_OWNED struct search *searches = NULL;
    uint32_t count = 0;
    for (const struct mark *mark = marks->list; mark < marks->list + marks->count; mark++) {
        const struct snapshot_node *node = snapshot_find_node(&answer->snapshot, mark->node);
        if (node != NULL && run_takes_part(node, &run->request->options) &&
            mark_summarize(mark) != CAU_SUSPECTS_UNDONE) {
            *ARRAY_APPEND(searches, count) = begin_search(marks, mark);
        }
    }
    struct history_source source = run_online_nodes(run, answer);
    for (uint32_t i = history->count; i-- > 0;) {
        search_run(&source, &history->runs[i], marks, searches, count);
    }
    run_pairs_done(&source.silent);
    for (uint32_t i = 0; i < count; i++) {
        list_results(marks, &searches[i], ret);
        free(searches[i].successors);
        free(searches[i].found);
        strv_clear(&searches[i].runs);
    }
}
