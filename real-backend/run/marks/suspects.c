/* Finds out what a run has installed on a node: from its records or, if its coordinator died before
 * it had stored those, from its pins. */
#include "core/driver/report/json_tree.h"
#include "real-backend/coordinator/pins.h"
#include "real-backend/run/drive.h"
#include "real-backend/run/history/history.h"
#include "real-backend/run/marks/culprits.h"

/* ---- records and pins ---- */

/* Returns the program of a plug-in, malloc'd: "apt" for "apt (2)". */
static char *program_in(const cJSON *line, const char *key)
{
    const char *plugin = json_get_string(line, key, "");
    return xstrndup(plugin, strcspn(plugin, " "));
}

static void add_record(struct marks *marks, struct mark *mark, const cJSON *record,
                       enum wire_suspect state)
{
    CAU_OWNED char *plugin = program_in(record, "Plugin");
    const struct wire_update update = {.id = json_get_string(record, "UpdateId", ""),
                                       .name = json_get_string(record, "PackageName", ""),
                                       .version = json_get_string(record, "Version", "")};
    marks_add_suspect(marks, mark, plugin, &update, state,
                      cJSON_IsNull(json_get(record, "PreviousVersion")));
}

static bool has_member(const cJSON *record, const char *key, const char *value)
{
    return streq(json_get_string(record, key, NULL), value);
}

/* Adds what was installed, and what was on offer when an installation began, whose result may be
 * missing. Returns whether there was any. */
static bool add_records(struct marks *marks, struct mark *mark, const char *records)
{
    JSON_OWNED *offers = xcheck(cJSON_CreateArray());
    CAU_TEXT(name);
    cau_text_quote(&name, mark->node);
    bool found = false;
    const char *line;
    for (size_t size; next_line(&records, &line, &size);) {
        bool relevant = memmem(line, size, name.data, name.size) != NULL;
        JSON_OWNED *record = relevant ? cJSON_ParseWithLength(line, size) : NULL;
        bool is_update = has_member(record, "NodeName", mark->node);
        if (is_update && has_member(record, "Type", "UpdateInfo")) {
            json_append(offers, cJSON_Duplicate(record, true));
        } else if (is_update && has_member(record, "Type", "UpdateInstallResult") &&
                   has_member(record, "UpdateResultCode", "Succeeded")) {
            add_record(marks, mark, record, WIRE_SUSPECT_INSTALLED);
            found = true;
        } else if (has_member(record, "Node", mark->node) &&
                   has_member(record, "Status", cau_word_node_state(CAU_NODE_INSTALLING))) {
            JSON_FOR_EACH (offer, offers) {
                add_record(marks, mark, offer, WIRE_SUSPECT_UNCONFIRMED);
                found = true;
            }
        }
    }
    return found;
}

/* Returns whether there was any. */
static bool add_pins(struct marks *marks, struct mark *mark, const char *pins)
{
    const char *end = pins + strlen(pins);
    bool found = false;
    for (cJSON *pin = NULL; json_next_line(&pins, end, &pin);) {
        struct wire_update update = {.name = json_get_string(pin, "name", ""),
                                     .version = json_get_string(pin, "version", "")};
        CAU_OWNED char *id = xasprintf("%s=%s", update.name, update.version);
        CAU_OWNED char *plugin = program_in(pin, "plugin");
        update.id = id;
        if (*update.name != '\0' && *update.version != '\0') {
            marks_add_suspect(marks, mark, plugin, &update, WIRE_SUSPECT_UNCONFIRMED, false);
            found = true;
        }
    }
    return found;
}

/* ---- earlier runs ---- */

struct history_source run_online_nodes(const struct run *run, const struct real_answer *answer)
{
    struct history_source source = {
        .command = run->request->command->name, .cluster = run->cluster, .answer = *answer};
    for (uint32_t i = 0; i < answer->snapshot.node_count; i++) {
        if (!answer->snapshot.nodes[i].facts.member) {
            run_pairs_add(&source.silent, answer->snapshot.nodes[i].name, "");
        }
    }
    return source;
}

int run_list_history(const struct run *run, const struct real_answer *answer, struct history *ret)
{
    struct history_source source = run_online_nodes(run, answer);
    int code = history_gather(&source, NULL, ret);
    run_pairs_done(&source.silent);
    return code;
}

bool run_has_updated(const struct history_run *past, const char *node)
{
    return !past->result.rollback && cau_report_node(&past->result, node)->succeeded > 0;
}

void stored_run_clear(struct stored_run *stored)
{
    cau_replace(&stored->id, NULL);
    cau_replace(&stored->records, NULL);
    cau_replace(&stored->pins, NULL);
}

static void on_pins(void *files, const char *node, const struct wire_said *reply)
{
    (void)node;
    if (reply->kind == WIRE_NOTE) {
        strv_add_once(files, wire_text(reply->text));
    }
}

static void fetch_run(struct run *run, const char *id)
{
    RUN_ANSWER answer = {0};
    CAU_AT_END(history_done) struct history history = {0};
    STRV pins = {0};
    if (run_try_refresh(&run->cluster, &answer)) {
        struct history_source source = run_online_nodes(run, &answer);
        const struct wire_request request = {.verb = WIRE_FETCH, .run = id, .name = PINS_PREFIX};
        history_gather(&source, id, &history);
        history_ask(&source, &request, on_pins, &pins);
        run_pairs_done(&source.silent);
    }
    stored_run_clear(&run->fetched);
    run->fetched = (struct stored_run){
        xstrdup(id), xstrdup(history.count > 0 ? history.runs->records : ""), strv_join(&pins, "")};
}

void run_add_stored_suspects(struct run *run, struct marks *marks, struct mark *mark,
                             const char *id)
{
    if (!streq(run->fetched.id, id)) {
        fetch_run(run, id);
    }
    if (add_records(marks, mark, run->fetched.records) ||
        add_pins(marks, mark, run->fetched.pins)) {
        cau_replace(&mark->run, xstrdup(id));
    }
}

/* A run that only restarted the node has put an earlier run's updates into effect. */
static void add_last_update(struct run *run, struct marks *marks, struct mark *mark)
{
    RUN_ANSWER answer = {0};
    CAU_AT_END(history_done) struct history history = {0};
    if (!run_try_refresh(&run->cluster, &answer) || run_list_history(run, &answer, &history) != 0) {
        return;
    }
    for (uint32_t i = history.count; i-- > 0 && mark_count_suspects(mark) == 0;) {
        if (run_has_updated(&history.runs[i], mark->node)) {
            run_add_stored_suspects(run, marks, mark, history.runs[i].id);
        }
    }
}

/* ---- this run ---- */

static void add_own_suspects(struct run *run, struct marks *marks, struct mark *mark,
                             const char *id, bool looks_back)
{
    fflush(run->live.records.file);
    CAU_OWNED char *earlier = run_live_text(&run->live, RUN_LIVE_EARLIER);
    CAU_OWNED char *own = run_read(run, "records.ndjson", NULL);
    CAU_OWNED char *records = xasprintf("%s%s", wire_text(earlier), wire_text(own));
    if (add_records(marks, mark, records)) {
        cau_replace(&mark->run, xstrdup(id));
    }
    if (own == NULL || !looks_back || mark_count_suspects(mark) > 0) {
        return;
    }
    if (run->continues) { /* a predecessor may have died before it had stored its records */
        run_add_stored_suspects(run, marks, mark, id);
    }
    if (mark_count_suspects(mark) == 0) {
        add_last_update(run, marks, mark);
    }
}

void run_add_suspects(void *ctx, struct marks *marks, struct mark *mark, struct cau_guid changer,
                      bool looks_back)
{
    struct run *run = ctx;
    const char *undone = rollback_target(&run->scenario->options);
    char id[37], own[37];
    if (!streq(cau_word_guid(changer, id), cau_word_guid(run_status(run).run, own))) {
        run_add_stored_suspects(run, marks, mark, id);
    } else if (undone != NULL) {
        run_add_stored_suspects(run, marks, mark, undone);
    } else {
        add_own_suspects(run, marks, mark, id, looks_back);
    }
    if (*mark->run == '\0') {
        cau_replace(&mark->run, xstrdup(undone != NULL ? undone : id));
    }
}

void run_list_used(void *ctx, const struct snapshot *snapshot, const char *node,
                   const char *service, struct strv *ret)
{
    run_list_used_packages(ctx, snapshot, node, service, ret);
}
