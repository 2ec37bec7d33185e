/* Fetches the stored reports, and folds them, oldest first. See past.h. */
#include "real-backend/run/account/past.h"

#include "core/driver/exit.h"
#include "core/driver/report/json_tree.h"
#include "core/driver/words.h"
#include "real-backend/coordinator/pins.h"
#include "real-backend/run/account/account.h"
#include "real-backend/run/continuation/stored_options.h"
#include "real-backend/run/drive.h"
#include "real-backend/run/history/history.h"
#include "real-backend/run/notice/notice.h"

#include <sys/param.h>

/* Every node stores every report, and their size grows with the cluster. Several are asked because
 * a node misses the runs during which it is down. */
#define NODES_ASKED 5

const cJSON *past_node(const cJSON *past, const char *node)
{
    return json_get_object(json_get(past, "Nodes"), node);
}

void past_set_last_run(cJSON *past, const struct cau_report *report)
{
    bool is_idle =
        !report->rollback && (report->error.why == CAU_WHY_SUSPECT_UPDATE ||
                              streq(report->status, cau_word_status(CAU_STATUS_SUCCEEDED)));
    for (size_t i = 0; i < report->node_count; i++) {
        is_idle &= report->nodes[i].succeeded == 0;
    }
    if (past != NULL) {
        json_set(past, PAST_IDLE_RUN, cJSON_CreateBool(is_idle));
    }
}

static cJSON *new_past(const struct snapshot *snapshot)
{
    cJSON *past = xcheck(cJSON_CreateObject());
    cJSON *nodes = json_set(past, "Nodes", cJSON_CreateObject());
    json_set(past, "Copies", cJSON_CreateArray());
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        if (snapshot->nodes[i].facts.kind == CAU_KIND_MEMBER) {
            json_set(nodes, snapshot->nodes[i].name, cJSON_CreateObject());
        }
    }
    return past;
}

/* ---- the runs whose single updates are needed, which the list of runs lacks ---- */

struct range {
    uint32_t first, end;
};

static bool was_healthy(const struct history_run *run, const char *name)
{
    const struct cau_node_result *node = cau_report_node(&run->result, name);
    return streq(node->status, cau_word_status(CAU_STATUS_SUCCEEDED)) && node->conditions == 0;
}

/* Returns the runs that may have installed a suspect: up to a mark's run, and after the last one
 * that finished its node, since the node would otherwise have got the suspect then. */
static struct range find_suspect_runs(const struct history *history, const struct marks *marks)
{
    struct range range = {history->count, 0};
    for (uint32_t i = 0; i < marks->count; i++) {
        uint32_t at = 0;
        while (at < history->count && !streq(history->runs[at].id, marks->list[i].run)) {
            at++;
        }
        range.end = MAX(range.end, at + 1);
        while (at > 0 && !was_healthy(&history->runs[at - 1], marks->list[i].node)) {
            at--;
        }
        range.first = MIN(range.first, at);
    }
    return range;
}

static bool has_later_attempt(const struct history *history, uint32_t index, const char *node)
{
    for (uint32_t i = index + 1; i < history->count; i++) {
        if (cau_report_node(&history->runs[i].result, node)->attempts > 0) {
            return true;
        }
    }
    return false;
}

static bool needs_details(const cJSON *past, const struct history *history, uint32_t index,
                          struct range suspect_runs)
{
    const struct cau_report *report = &history->runs[index].result;
    bool has_suspects = index >= suspect_runs.first && index < suspect_runs.end;
    /* If the last run has stored only its records, the list also lacks what it has withheld. */
    if (index + 1 == history->count && report->left_out.nodes_by_kind[CAU_OMISSION_SUSPECT] > 0) {
        return true;
    }
    for (size_t i = 0; i < report->node_count; i++) {
        const struct cau_node_result *node = &report->nodes[i];
        if ((node->succeeded > 0 && (has_suspects || copies_are_on(past, node->name))) ||
            (node->failed > 0 && !has_later_attempt(history, index, node->name))) {
            return true;
        }
    }
    return false;
}

/* ---- gathering ---- */

static void copy_options(cJSON *to, const cJSON *from)
{
    static const char *const keys[] = {"Options",  "Rollback", "RunId",
                                       "Finished", "Stopped",  "Timestamp"};
    for (size_t i = 0; i < ARRAY_SIZE(keys); i++) {
        if (json_get(from, keys[i]) != NULL) {
            json_set(to, keys[i], cJSON_Duplicate(json_get(from, keys[i]), true));
        }
    }
}

static void convert_records(cJSON *past, void (*convert)(cJSON *record))
{
    JSON_FOR_EACH (member, past) {
        if (cJSON_IsObject(member) &&
            (streq(member->string, "Options") || streq(member->string, "Rollback"))) {
            convert((cJSON *)member);
        }
    }
}

const cJSON *past_last_options(const cJSON *past)
{
    return json_get_object(past, json_get(past, "Rollback") != NULL ? "Rollback" : "Options");
}

bool past_is_unfinished_beside(const cJSON *past, struct cau_guid resting)
{
    return cJSON_IsFalse(json_get(past, "Finished")) &&
           !streq(json_get_string(past, "RunId", ""), cau_word_guid(resting, (char[37]){0}));
}

static void on_options(void *ctx, const char *node, const struct wire_said *reply)
{
    (void)node;
    cJSON **newest = ctx;
    cJSON *file = reply->kind == WIRE_NOTE ? cJSON_Parse(reply->text) : NULL;
    bool newer = strcmp(json_get_string(file, "Timestamp", ""),
                        json_get_string(*newest, "Timestamp", "")) > 0;
    cJSON_Delete(newer ? *newest : file);
    *newest = newer ? file : *newest;
}

static void fetch_options(cJSON *past, struct history_source *source, const char *run_id)
{
    JSON_OWNED *newest = NULL;
    const struct wire_request request = {
        .verb = WIRE_FETCH, .name = RUN_OPTIONS_FILE, .run = run_id};
    history_ask(source, &request, on_options, &newest);
    copy_options(past, newest);
    convert_records(past, stored_options_complete);
    failing_blame(past, newest);
}

/* Sets "Plugin" in those entries of "Failing" whose update can be undone. */
static void fetch_plugins(cJSON *past, struct history_source *source)
{
    CAU_AT_END(history_done) struct history details = {0};
    JSON_FOR_EACH (entry, json_get_array(past, "Failing")) {
        const char *id = json_get_string(entry, "RunId", "");
        if (*id != '\0' && (details.count == 0 || !streq(details.runs->id, id))) {
            history_done(&details);
            details = (struct history){0};
            history_gather(source, id, &details);
        }
        if (*id == '\0' || details.count == 0) {
            continue;
        }
        const struct cau_node_result *node =
            cau_report_node(&details.runs->result, json_get_string(entry, "Node", ""));
        JSON_FOR_EACH (install, json_get_array(node->json, "InstallResults")) {
            const char *name = json_get_string(install, "Plugin", ""); /* "apt (2)" */
            CAU_OWNED char *plugin = xstrndup(name, strcspn(name, " "));
            if (plugin_can_undo(plugin)) {
                json_set_string((cJSON *)entry, "Plugin", plugin);
            }
        }
    }
}

struct history_source past_choose_source(const struct run_request *request,
                                         const struct real_cluster *cluster,
                                         const struct real_answer *answer,
                                         const struct run_told *told)
{
    const struct snapshot *snapshot = &answer->snapshot;
    struct history_source source = {
        .command = request->command->name, .cluster = *cluster, .answer = *answer};
    for (uint32_t i = 0, asked = 0; i < snapshot->node_count; i++) {
        const struct cau_node_facts *facts = &snapshot->nodes[i].facts;
        bool answers =
            facts->member && facts->kind == CAU_KIND_MEMBER && (told == NULL || told[i].answered);
        if (!answers || asked++ >= NODES_ASKED) {
            run_pairs_add(&source.silent, snapshot->nodes[i].name, "");
        }
    }
    return source;
}

cJSON *past_fetch_options(const struct run_request *request, const struct real_cluster *cluster,
                          const struct real_answer *answer, const struct run_told *told,
                          const char *run_id)
{
    struct history_source source = past_choose_source(request, cluster, answer, told);
    cJSON *past = new_past(&answer->snapshot);
    fetch_options(past, &source, run_id);
    run_pairs_done(&source.silent);
    return past;
}

cJSON *past_gather(const struct run_request *request, const struct real_cluster *cluster,
                   const struct real_answer *answer, const struct run_told *told)
{
    const struct snapshot *snapshot = &answer->snapshot;
    struct history_source source = past_choose_source(request, cluster, answer, told);
    MARKS marks = {0};
    marks_parse(&marks, snapshot->marks);
    CAU_AT_END(history_done) struct history history = {0};
    history_gather(&source, NULL, &history);
    const struct range suspect_runs = find_suspect_runs(&history, &marks);
    cJSON *past = new_past(snapshot);
    for (uint32_t i = 0; i < history.count; i++) {
        CAU_AT_END(history_done) struct history details = {0};
        if (needs_details(past, &history, i, suspect_runs)) {
            history_gather(&source, history.runs[i].id, &details);
        }
        const struct history_run *run = details.count > 0 ? details.runs : &history.runs[i];
        patched_add_report(past, &run->result, run->start);
        copies_add_report(past, &run->result, &marks);
        failing_add_report(past, &run->result, run->start);
        past_set_last_run(past, &run->result);
    }
    failing_find(past, snapshot, &marks, &request->options);
    fetch_options(past, &source, NULL);
    fetch_plugins(past, &source);
    run_pairs_done(&source.silent);
    return past;
}

/* ---- in a run ---- */

static bool needs_reports(const struct cau_options *options, const struct snapshot *snapshot)
{
    MARKS marks = {0};
    marks_parse(&marks, snapshot->marks);
    bool needed = options->policy.rollback || marks.count > 0 || notice_has_metrics(options) ||
                  failing_exists(snapshot, options);
    for (uint32_t i = 0; i < snapshot->node_count; i++) { /* it may be locked out */
        const struct cau_node_facts *facts = &snapshot->nodes[i].facts;
        needed |= facts->kind == CAU_KIND_MEMBER && !facts->member;
    }
    return needed;
}

void run_read_past(struct run *run, const struct real_answer *answer, const struct run_told *told)
{
    const struct run_request *request = run->request;
    run->past = needs_reports(&request->options, &answer->snapshot)
                    ? past_gather(request, &run->cluster, answer, told)
                    : new_past(&answer->snapshot);
    cJSON_DeleteItemFromObjectCaseSensitive(run->past, "Rollback");
    json_set(run->past, request->options.policy.rollback ? "Rollback" : "Options",
             cJSON_Duplicate(run->own_options, true));
}

int run_save_past(struct run *run)
{
    if (run->plan.mode == CAU_MODE_RECOVER) {
        return 0;
    }
    cJSON *own = (cJSON *)past_last_options(run->past);
    json_set_string(own, "Coordinator", cau_word_guid(run->plan.orchestrator, (char[37]){0}));
    json_set_string(own, "Approved", real_texts_restriction(run->texts));
    char *why = NULL;
    CAU_OWNED char *text = json_print(run->past);
    int rc = run_live_write(&run->live, RUN_PAST_FILE, text, strlen(text), &why);
    return rc == 0 ? 0 : run_say_why(run->request, why, CAU_EXIT_INTERNAL);
}

const cJSON *run_load_past(struct run *run)
{
    if (run->past == NULL) {
        CAU_OWNED char *text = run_live_text(&run->live, RUN_PAST_FILE);
        run->past = cJSON_Parse(text);
    }
    return run->past;
}

void past_set_outcome(cJSON *past, const struct run *run)
{
    uint8_t status = run_verdict(run).status;
    if (past != NULL && run->plan.mode == CAU_MODE_RUN) {
        json_set(past, "Finished",
                 cJSON_CreateBool(status == CAU_STATUS_SUCCEEDED && !run->has_added_node));
        json_set(past, "Stopped", cJSON_CreateBool(status == CAU_STATUS_CANCELED));
    }
}

char *run_format_options(const struct run *run)
{
    char id[37];
    JSON_OWNED *file = xcheck(cJSON_CreateObject());
    copy_options(file, run->past);
    convert_records(file, stored_options_share);
    cau_word_guid(run_status(run).run, id);
    if (past_last_options(file) != NULL) {
        json_set_string((cJSON *)past_last_options(file), "RunId", id);
    }
    json_set_string(file, "RunId", id);
    json_set_string(file, "Timestamp", cau_word_time(run_now(), (char[32]){0}));
    past_set_outcome(file, run);
    if (json_get(run->past, "Failing") != NULL) {
        json_set(file, "Failing", cJSON_Duplicate(json_get(run->past, "Failing"), true));
    }
    return json_print(file);
}

void run_upload_options(struct run *run)
{
    const struct cau_status_run status = run_status(run);
    if (!status.touched || status.rests_until != 0 || run->plan.mode != CAU_MODE_RUN ||
        run_load_past(run) == NULL || json_get_bool(run->past, "Uploaded")) {
        return;
    }
    json_set(run->past, "Uploaded", cJSON_CreateTrue());
    /* A resumed run has the list, unless its first process was a successor without one. */
    bool has_list = run->has_approved_list ||
                    (run->request->resume && real_texts_approved(run->texts, 0)->count > 0);
    CAU_OWNED char *text = run_format_options(run),
                   *approved = pins_write(run->texts, &run->names, false);
    real_backend_save(run->backend, RUN_OPTIONS_FILE, text);
    if (has_list && approved != NULL) {
        real_backend_save(run->backend, RUN_APPROVED_FILE, approved);
    }
}
