/* Fetching the nodes' copies of runs, and merging them. */
#include "core/cli/talk.h"
#include "core/driver/exit.h"
#include "core/driver/report/json_tree.h"
#include "core/driver/report/report.h"
#include "core/util/plain.h"
#include "core/util/strv.h"
#include "real-backend/coordinator/ask_each.h"
#include "real-backend/coordinator/download.h"
#include "real-backend/run/history/history.h"
#include "real-backend/run/holder.h"

#define PATIENCE_MS ((cau_msec)5 * 60000)

/* ---- asking ---- */

struct asking {
    const char *node;
    history_hear *hear;
    void *ctx;
    char *failure;
};

static void pass_on(void *ctx, const struct wire_said *said)
{
    struct asking *asking = ctx;
    if (said->kind == WIRE_END && said->code != CAU_RC_OK) {
        asking->failure = xstrdup(wire_text(said->text));
    } else {
        asking->hear(asking->ctx, asking->node, said);
    }
}

/* A node that fails to send one run is still asked for the others, unless it is not there. */
static void leave_out(struct history_source *source, const struct real_asked *asked,
                      const char *node, const char *why)
{
    const char *run = asked->requests->run;
    source->incomplete = true;
    if (run != NULL && asked->first != 0 && !asked->timed_out) {
        cau_say(source->command, "run %.8s: node %s is skipped: %s", run, node, why);
    } else {
        cau_say(source->command, "node %s is skipped: %s", node, why);
        run_pairs_add(&source->silent, node, "");
    }
}

/* Asks the nodes of the snapshot from `first` to before `end`. */
static int ask_some(struct history_source *source, uint32_t first, uint32_t end,
                    const struct wire_request *request, history_hear *hear, void *ctx)
{
    const struct snapshot *snapshot = &source->answer.snapshot;
    CAU_OWNED struct asking *asking = xcalloc(snapshot->node_count + 1, sizeof *asking);
    CAU_OWNED struct real_asked *asked = xcalloc(snapshot->node_count + 1, sizeof *asked);
    uint32_t count = 0;
    int code = CAU_EXIT_UNREACHABLE;
    for (uint32_t i = first; i < end; i++) {
        const struct snapshot_node *node = &snapshot->nodes[i];
        if (node->facts.kind == CAU_KIND_MEMBER &&
            !run_pairs_have(&source->silent, node->name, "")) {
            asking[count] = (struct asking){node->name, hear, ctx, NULL};
            asked[count] = (struct real_asked){
                .destination = real_cluster_destination(&source->cluster, node->name),
                .requests = request,
                .request_count = 1,
                .said = pass_on,
                .ctx = &asking[count]};
            count++;
        }
    }
    real_ask_each(&source->cluster, asked, count, PATIENCE_MS);
    for (uint32_t i = 0; i < count; i++) {
        const char *why = asked[i].answered ? asking[i].failure : asked[i].why;
        if (why != NULL) {
            leave_out(source, &asked[i], asking[i].node, why);
        } else {
            code = 0;
        }
        free(asking[i].failure);
    }
    return code;
}

int history_ask(struct history_source *source, const struct wire_request *request,
                history_hear *hear, void *ctx)
{
    return ask_some(source, 0, source->answer.snapshot.node_count, request, hear, ctx);
}

/* ---- reports ---- */

/* The results of one run, each by its start and duration, in the order in which they were written.
 */
static int compare_ages(const struct history_run *run, const char *start, const char *duration)
{
    bool known = run->report != NULL;
    CAU_OWNED char *own =
        xasprintf("%24s%20s", known ? run->result.start : "", known ? run->result.duration : "");
    CAU_OWNED char *other = xasprintf("%24s%20s", start, duration);
    return strcmp(own, other);
}

/* The later report stays, and of two of one moment the fuller. False: it is none of this run. */
static bool offer_report(struct history_run *run, const char *text)
{
    CAU_OWNED char *why = NULL;
    CAU_REPORT offered;
    cau_report_read(&offered, json_parse(text, strlen(text), &why));
    if (strcmp(offered.run_id, run->id) != 0) {
        return false;
    }
    int order = compare_ages(run, offered.start, offered.duration);
    if (order < 0 || (order == 0 && strlen(text) > strlen(wire_text(run->report)))) {
        struct cau_report earlier = run->result;
        run->result = offered;
        offered = earlier;
        cau_replace(&run->report, xstrdup(text));
    }
    return true;
}

/* NULL: they make no report. */
static char *fold(const char *records)
{
    char *report = NULL;
    CAU_OWNED char *why = NULL;
    cau_report_fold(records, strlen(records), &report, &why);
    return report;
}

static bool offer_records(struct history_run *run, const char *file, const char *text)
{
    CAU_OWNED char *report = fold(text);
    if (report != NULL) {
        history_records_add(&run->files, file, text);
    }
    return report != NULL;
}

static void offer_starter(struct history_run *run, uint64_t epoch, const char *text)
{
    JSON_OWNED *file = cJSON_Parse(text);
    const char *who = json_get_string(file, "StartedBy", NULL);
    const char *reason = json_get_string(file, "Reason", "");
    bool is_first = run->started_by == NULL || epoch < run->first_epoch;
    if (*reason != '\0' && (is_first || run->reason == NULL)) {
        cau_replace(&run->reason, cau_plain_line(xstrdup(reason)));
    }
    if (who != NULL && is_first) {
        cau_replace(&run->started_by, cau_plain_line(xstrdup(who)));
        run->first_epoch = epoch;
    }
}

/* ---- runs ---- */

static struct history_run *run_of(struct history *history, struct cau_guid guid)
{
    struct history_run fresh = {.files.before = UINT64_MAX};
    cau_word_guid(guid, fresh.id);
    for (uint32_t i = 0; i < history->count; i++) {
        if (strcmp(history->runs[i].id, fresh.id) == 0) {
            return &history->runs[i];
        }
    }
    *ARRAY_APPEND(history->runs, history->count) = fresh;
    return &history->runs[history->count - 1];
}

struct gathering {
    struct history *history;
    const struct snapshot *snapshot;
    struct download *downloads;  /* by node of the snapshot */
    struct download_cache cache; /* files that were accepted */
    bool fills_cache;
};

static void hear_file(void *ctx, const char *node, const struct wire_said *said)
{
    struct gathering *gathering = ctx;
    const struct snapshot *snapshot = gathering->snapshot;
    struct download *download =
        &gathering->downloads[snapshot_find_node(snapshot, node) - snapshot->nodes];
    if (!download_add(download, &gathering->cache, said)) {
        return;
    }
    bool damaged = strcmp(download->name, "damaged") == 0;
    const char *text = download->text, *path = damaged ? text : download->name;
    const char *slash = strchr(path, '/');
    struct cau_guid guid;
    struct history_run *run = slash != NULL && cau_guid_by_word(path, (size_t)(slash - path), &guid)
                                  ? run_of(gathering->history, guid)
                                  : NULL;
    if (run == NULL) {
        return;
    }
    const char *file = slash + 1;
    const char *epoch = skip_prefix(file, WIRE_STARTED_BY);
    if (epoch != NULL && !damaged) {
        offer_starter(run, strtoull(epoch, NULL, 10), text);
        download_done(download);
        return;
    }
    bool report = strcmp(file, "report.json") == 0;
    if (damaged || !(download->cached ||
                     (report ? offer_report(run, text) : offer_records(run, file, text)))) {
        run_pairs_add(&run->damaged, node, file);
        return;
    }
    run_pairs_add(&run->copies, node, "");
    if (gathering->fills_cache) {
        download_cache_put(&gathering->cache, download);
    }
    download_done(download);
}

/* Has another coordinator begun since the report was written? */
static bool went_on(const struct history_run *run)
{
    const char *text = run->records, *end = text + strlen(text);
    bool result_is_newest = false, outdated = false;
    for (cJSON *record = NULL; json_next_line(&text, end, &record);) {
        int type = cau_word_value(&cau_words_record, json_get_string(record, "Type", ""));
        if (type == CAU_REC_CLUSTER_RESULT) {
            result_is_newest = compare_ages(run, json_get_string(record, "StartTimestamp", ""),
                                            json_get_string(record, "RunDuration", "")) <= 0;
            outdated = false;
        } else if (type == CAU_REC_ACTIVITY_ID_MAP) {
            outdated = result_is_newest;
        }
    }
    return outdated;
}

static void count_nodes(struct history_run *run)
{
    for (size_t i = 0; i < run->result.node_count; i++) {
        const struct cau_node_result *node = &run->result.nodes[i];
        run->succeeded += strcmp(node->status, "Succeeded") == 0;
        run->failed += ends_with(node->status, "Failed");
        run->updates += node->succeeded;
    }
}

static void merge(struct history_run *run, const struct snapshot *snapshot)
{
    const struct cau_lock *lock = &snapshot->lock;
    struct cau_rest rest;
    char holder[37];
    CAU_TEXT(records);
    history_records_join(&run->files, "", &records);
    run->records = xstrdup(records.data);
    CAU_OWNED char *folded = fold(run->records);
    offer_report(run, wire_text(folded));
    count_nodes(run);
    JSON_OWNED *first = cJSON_ParseWithLength(run->records, strcspn(run->records, "\n"));
    const char *start = wire_text(run->result.start), *status = wire_text(run->result.status);
    bool ended = *status != '\0' && !went_on(run);
    bool live = lock->phase != CAU_LOCK_FREE && run_now() - lock->stamp < CAU_LOCK_EXPIRY_MS &&
                strcmp(cau_word_guid(lock->run, holder), run->id) == 0;
    bool rests =
        run_rests(snapshot, &rest) && strcmp(cau_word_guid(rest.run, holder), run->id) == 0;
    rests |= run_is_set_aside(snapshot, &rest) && streq(cau_word_guid(rest.run, holder), run->id);
    snprintf(run->start, sizeof run->start, "%s",
             *start != '\0' ? start : json_get_string(first, "Timestamp", ""));
    snprintf(run->duration, sizeof run->duration, "%s", ended ? run->result.duration : "");
    snprintf(run->status, sizeof run->status, "%s",
             ended                 ? status
             : live                ? "InProgress"
             : rests               ? "Resting"
             : run->report != NULL ? "Unfinished"
                                   : "Damaged");
}

static int by_start(const void *a, const void *b)
{
    const struct history_run *x = a, *y = b;
    int order = strcmp(x->start, y->start);
    return order != 0 ? order : strcmp(x->id, y->id);
}

/* A run in full comes from the first node that has it. The others send only what differs. */
static int fetch_copies(struct history_source *source, const char *run, struct history *ret)
{
    const struct snapshot *snapshot = &source->answer.snapshot;
    CAU_OWNED struct download *downloads = xcalloc(snapshot->node_count + 1, sizeof *downloads);
    struct gathering gathering = {.history = ret, .snapshot = snapshot, .downloads = downloads};
    struct wire_request request = {.verb = WIRE_HISTORY, .run = run, .text = source->search};
    bool answered = false;
    for (uint32_t first = 0, end; first < snapshot->node_count; first = end) {
        gathering.fills_cache = run != NULL && gathering.cache.count == 0;
        end = gathering.fills_cache ? first + 1 : snapshot->node_count;
        download_prepare(&request, &gathering.cache);
        answered |= ask_some(source, first, end, &request, hear_file, &gathering) == 0;
    }
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        download_done(&downloads[i]);
    }
    download_cache_done(&gathering.cache);
    return answered ? 0 : CAU_EXIT_UNREACHABLE;
}

int history_gather(struct history_source *source, const char *run, struct history *ret)
{
    int code = fetch_copies(source, run, ret);
    for (uint32_t i = 0; i < ret->count; i++) {
        merge(&ret->runs[i], &source->answer.snapshot);
    }
    if (ret->count > 0) {
        qsort(ret->runs, ret->count, sizeof *ret->runs, by_start);
    }
    return code;
}

void history_done(struct history *history)
{
    for (uint32_t i = 0; i < history->count; i++) {
        struct history_run *run = &history->runs[i];
        run_pairs_done(&run->copies);
        run_pairs_done(&run->damaged);
        history_records_done(&run->files);
        cau_report_clear(&run->result);
        free(run->records);
        free(run->report);
        free(run->started_by);
        free(run->reason);
    }
    free(history->runs);
}
