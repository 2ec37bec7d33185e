/* See suspect_runs.h. */
#include "real-backend/run/marks/suspect_runs.h"

#include "core/driver/report/json_tree.h"

/* The search for one marked node, from the newest run to the oldest. */
struct search {
    const struct mark *mark;
    bool *wanted; /* for each of marks->updates: its run is still to be found */
    uint32_t wanted_count;
    bool unconfirmed; /* the mark has a suspect whose installation had no known result */
    struct strv runs;
};

static void set_wanted(struct search *search, uint32_t update, bool wanted)
{
    search->wanted_count += (uint32_t)wanted - (uint32_t)search->wanted[update];
    search->wanted[update] = wanted;
}

static struct search begin_search(const struct marks *marks, const struct mark *mark)
{
    struct search search = {.mark = mark, .wanted = xcalloc(marks->update_count + 1, sizeof(bool))};
    for (uint32_t i = 0; i < marks->update_count; i++) {
        enum wire_suspect state = mark_state(mark, i);
        set_wanted(&search, i,
                   state == WIRE_SUSPECT_INSTALLED && plugin_can_undo(marks->updates[i].plugin));
        search.unconfirmed |= state == WIRE_SUSPECT_UNCONFIRMED;
    }
    return search;
}

/* If a record is the installation of a wanted suspect, the suspect that it replaced, if any, is
 * wanted in its place. Returns whether it is. */
static bool match_record(struct search *search, const struct marks *marks, const cJSON *record)
{
    const char *id = json_get_string(record, "UpdateId", "");
    const char *previous = json_get_string(record, "PreviousVersion", "");
    if (!streq(json_get_string(record, "Type", ""), "UpdateInstallResult") ||
        !streq(json_get_string(record, "NodeName", ""), search->mark->node)) {
        return false;
    }
    uint32_t found = 0;
    while (found < marks->update_count &&
           !(search->wanted[found] && streq(marks->updates[found].id, id))) {
        found++;
    }
    if (found == marks->update_count || streq(marks->updates[found].version, previous)) {
        return false; /* the same version again is only a repair */
    }
    set_wanted(search, found, false);
    for (uint32_t i = 0; i < marks->update_count; i++) {
        if (mark_state(search->mark, i) != WIRE_SUSPECT_NONE &&
            streq(marks->updates[i].name, marks->updates[found].name) &&
            streq(marks->updates[i].version, previous)) {
            set_wanted(search, i, true);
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
        found |= match_record(search, marks, record);
    }
    return found;
}

static bool may_have_suspect(const struct search *search, const struct history_run *past)
{
    const struct cau_node_result *result = cau_report_node(&past->result, search->mark->node);
    return search->wanted_count > 0 && !past->result.rollback &&
           (result->succeeded + result->failed > 0 || streq(past->id, search->mark->run));
}

static void search_run(struct history_source *source, const struct history_run *past,
                       const struct marks *marks, struct search *searches, uint32_t count)
{
    CAU_AT_END(history_done) struct history details = {0};
    bool fetched = false;
    for (struct search *search = searches; search < searches + count; search++) {
        if (!may_have_suspect(search, past)) {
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

static bool is_in_history(const struct history *history, const char *id)
{
    for (uint32_t i = 0; i < history->count; i++) {
        if (streq(history->runs[i].id, id)) {
            return true;
        }
    }
    return false;
}

/* The mark's own run stands in for what the records do not explain. If the history lacks it, its
 * coordinator died early, so it counts as the newest. */
static void list_results(const struct history *history, struct search *searches, uint32_t count,
                         struct run_pairs *ret)
{
    for (struct search *search = searches; search < searches + count; search++) {
        const struct mark *mark = search->mark;
        if (search->runs.count == 0 || search->wanted_count > 0 || search->unconfirmed) {
            strv_add(&search->runs, mark->run);
            if (!is_in_history(history, mark->run)) {
                run_pairs_add(ret, mark->run, mark->node);
            }
        }
    }
    for (uint32_t i = history->count; i-- > 0;) {
        for (const struct search *search = searches; search < searches + count; search++) {
            if (strv_contains(&search->runs, history->runs[i].id)) {
                run_pairs_add(ret, history->runs[i].id, search->mark->node);
            }
        }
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
    list_results(history, searches, count, ret);
    for (uint32_t i = 0; i < count; i++) {
        free(searches[i].wanted);
        strv_clear(&searches[i].runs);
    }
}
