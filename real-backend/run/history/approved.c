/* See approved.h. */
#include "real-backend/run/history/approved.h"

#include "core/driver/exit.h"
#include "core/util/decode.h"
#include "core/util/file.h"
#include "core/util/sha256.h"
#include "real-backend/coordinator/pins.h"
#include "real-backend/node/plugin/plugin.h"
#include "real-backend/protocol/approval.h"
#include "real-backend/run/account/past.h"
#include "real-backend/run/drive.h"
#include "real-backend/run/history/history.h"

#define EXPECTED  "expected a report.json, the output of `caucus scan --format json`, or " LIST_FORM
#define LIST_FORM "{\"caucus_approved\": 1, \"updates\": [...]}"
#define RULES_FORM                                                                                 \
    "{\"caucus_approved\": 2, \"versions\": [...], \"packages\": [...], \"except\": [...]}"

#define RULES_MAX 16384u /* entries in each of those three lists */

struct reader {
    bool has_records;
    bool in_run; /* after the first record of a run, and before its result */
    char run_id[37];
};

/* The functions that return a string return NULL or a malloc'd error message. */

static char *approve_update(struct run *run, const cJSON *update)
{
    const char *id = json_get_string(update, "UpdateId", "");
    const char *plugin = json_get_string(update, "Plugin", "");
    if (*id == '\0' || strlen(id) > PLUGIN_WORD_MAX || *plugin == '\0') {
        return xstrdup("an update has no valid UpdateId or Plugin");
    }
    for (uint32_t i = 0; i < run->names.plugin_count; i++) {
        if (streq(run->names.plugins[i], plugin)) {
            real_texts_approve(run->texts, (uint8_t)i, id);
            return real_texts_approved(run->texts, (uint8_t)i)->count > PLUGIN_UPDATES_MAX
                       ? xasprintf("it has more than %u updates", PLUGIN_UPDATES_MAX)
                       : NULL;
        }
    }
    return xasprintf(
        "%s is an update of the plug-in %.64s, which this run does not use; see --cau-plugin-name",
        id, plugin);
}

static bool uses_plugin(const struct run *run, const char *plugin)
{
    for (uint32_t i = 0; i < run->names.plugin_count; i++) {
        if (streq(run->names.plugins[i], plugin)) {
            return true;
        }
    }
    return false;
}

/* A list gathers many runs of many clusters, so it may be empty, or name other plug-ins. */
static char *approve_list(struct run *run, const cJSON *list)
{
    if (json_get_number(list, "caucus_approved", 0) != 1 ||
        !cJSON_IsArray(json_get(list, "updates"))) {
        return xstrdup("expected " LIST_FORM);
    }
    JSON_FOR_EACH (update, json_get(list, "updates")) {
        const char *plugin = json_get_string(update, "Plugin", "");
        char *why =
            *plugin == '\0' || uses_plugin(run, plugin) ? approve_update(run, update) : NULL;
        if (why != NULL) {
            return why;
        }
    }
    return NULL;
}

static void approve_for_all_plugins(struct run *run, const char *entry)
{
    for (uint32_t i = 0; i < run->names.plugin_count; i++) {
        real_texts_approve(run->texts, (uint8_t)i, entry);
    }
}

/* Adds the strings of an array in the form of protocol/approval.h. */
static char *add_rules(struct run *run, const cJSON *array, const char *prefix)
{
    if (!cJSON_IsArray(array)) {
        return xstrdup("expected " RULES_FORM);
    }
    if (json_count(array) > RULES_MAX) {
        return xasprintf("\"%s\" has more than %u entries", array->string, RULES_MAX);
    }
    JSON_FOR_EACH (item, array) {
        const char *text = wire_text(cJSON_GetStringValue(item));
        if (*text == '\0' || strlen(text) > PLUGIN_WORD_MAX) {
            return xasprintf("\"%s\": expected strings of 1 to %u bytes", array->string,
                             PLUGIN_WORD_MAX);
        }
        bool has_version = strchr(text, '=') != NULL;
        if (has_version && streq(prefix, APPROVAL_ANY)) {
            return xasprintf("\"%s\": expected a name without a version, found %s", array->string,
                             text);
        }
        CAU_OWNED char *entry = xasprintf(
            "%s%s%s", prefix, text, has_version || *prefix == '\0' ? "" : APPROVAL_ALL_VERSIONS);
        approve_for_all_plugins(run, entry);
    }
    return NULL;
}

static char *approve_rules(struct run *run, const cJSON *file)
{
    static const struct {
        const char *key, *prefix;
    } lists[] = {{"versions", ""}, {"packages", APPROVAL_ANY}, {"except", APPROVAL_NOT}};
    approve_for_all_plugins(run, APPROVAL_RULES);
    char *why = NULL;
    for (size_t i = 0; why == NULL && i < ARRAY_SIZE(lists); i++) {
        why = add_rules(run, json_get(file, lists[i].key), lists[i].prefix);
    }
    return why;
}

static char *approve_install(struct run *run, const cJSON *result)
{
    return streq(json_get_string(result, "UpdateResultCode", ""), "Succeeded")
               ? approve_update(run, result)
               : NULL;
}

/* The updates of a failed run may be what made it fail. */
static char *check_result(const cJSON *result)
{
    const char *status = json_get_string(result, "Status", "unfinished");
    JSON_FOR_EACH (note, json_get_array(result, "Notes")) {
        const char *id = json_get_string(note, "Id", "");
        if (streq(id, cau_word_note(CAU_NOTE_WHAT_IF))) {
            return xstrdup("a dry run approves no updates; " EXPECTED);
        }
        if (streq(id, cau_word_note(CAU_NOTE_ROLLBACK))) {
            return xstrdup("a rollback approves no updates; use the report of an update");
        }
    }
    return streq(status, "Succeeded")
               ? NULL
               : xasprintf("only a run that succeeded approves its updates, and this one is %.40s",
                           status);
}

static char *approve_report(struct run *run, const cJSON *result)
{
    char *why = check_result(result);
    JSON_FOR_EACH (node, json_get_array(result, "NodeResults")) {
        if (why == NULL && json_get_bool(node, "DetailsMissing")) {
            run_say(run->request, "note: %s lacks some updates of node %s", run->request->approved,
                    json_get_string(node, "Node", ""));
        }
        JSON_FOR_EACH (update, json_get_array(node, "InstallResults")) {
            why = why != NULL ? why : approve_install(run, update);
        }
    }
    return why;
}

/* Each coordinator of a run writes such a record. */
static char *begin_run(struct reader *reader, const cJSON *record)
{
    const char *id = json_get_string(record, "RunId", "");
    if (reader->in_run && *reader->run_id != '\0' && !streq(reader->run_id, id)) {
        return xstrdup("another run begins here, but the previous one is unfinished");
    }
    snprintf(reader->run_id, sizeof reader->run_id, "%s", id);
    reader->in_run = true;
    return NULL;
}

/* `value` is a report, a record, a list of approved updates, or an array of those. */
static char *approve_value(struct run *run, struct reader *reader, const cJSON *value)
{
    const char *type = json_get_string(value, "Type", "");
    if (cJSON_IsArray(value)) {
        JSON_FOR_EACH (item, value) {
            char *why = approve_value(run, reader, item);
            if (why != NULL) {
                return why;
            }
        }
        return NULL;
    }
    reader->has_records = true;
    if (json_get(value, "caucus_approved") != NULL) {
        return approve_list(run, value);
    }
    if (json_get_object(value, "ClusterResult") != NULL) {
        return approve_report(run, json_get(value, "ClusterResult"));
    }
    switch (cau_word_value(&cau_words_record, type)) {
    case -1:
        return xstrdup(EXPECTED);
    case CAU_REC_UPDATE_INFO:
        return reader->in_run ? NULL : approve_update(run, value);
    case CAU_REC_ACTIVITY_ID_MAP:
        return begin_run(reader, value);
    case CAU_REC_UPDATE_INSTALL_RESULT:
        reader->in_run = true;
        return approve_install(run, value);
    case CAU_REC_CLUSTER_RESULT:
        reader->in_run = false;
        return check_result(value);
    default:
        reader->in_run = true;
        return NULL;
    }
}

/* A sequence of JSON values, each on any number of lines. */
static char *approve_text(struct run *run, const char *text, size_t size)
{
    const char *end = text + size, *next;
    struct reader reader = {0};
    for (const char *at = text; (at += strspn(at, " \t\r\n")) < end; at = next) {
        JSON_OWNED *value = cJSON_ParseWithLengthOpts(at, (size_t)(end - at), &next, false);
        CAU_OWNED char *why =
            value != NULL ? approve_value(run, &reader, value) : xstrdup("invalid JSON; " EXPECTED);
        if (why != NULL) {
            unsigned line = 1;
            for (; text < (value != NULL ? at : next); text++) {
                line += *text == '\n';
            }
            return xasprintf("%s: line %u: %s", run->request->approved, line, why);
        }
    }
    if (!reader.has_records && run->request->plan.updates == NULL) {
        return xasprintf("%s: is empty, as after a scan that failed or found nothing; " EXPECTED,
                         run->request->approved);
    }
    CAU_OWNED char *why = reader.in_run ? check_result(NULL) : NULL;
    return why != NULL ? xasprintf("%s: %s", run->request->approved, why) : NULL;
}

static char *approve_file(struct run *run)
{
    char *why = NULL, digest[65];
    size_t size;
    CAU_OWNED char *bytes = cau_read_file(run->request->approved, &size, &why);
    if (bytes == NULL) {
        return why;
    }
    real_texts_restrict(run->texts, sha256_hex(bytes, size, digest));
    CAU_OWNED char *error = NULL;
    JSON_OWNED *list = json_parse(bytes, size, &error); /* which allows comments */
    if (json_get(list, "caucus_approved") != NULL) {
        bool has_rules = json_get_number(list, "caucus_approved", 0) == 2;
        error = has_rules ? approve_rules(run, list) : approve_list(run, list);
        return error != NULL ? xasprintf("%s: %s", run->request->approved, error) : NULL;
    }
    CAU_OWNED char *text = cau_decode(bytes, size, &size);
    return approve_text(run, text, size);
}

static void log_limit(const struct run_request *request, const char *digest)
{
    if (request->plan.json == NULL) { /* a plan has its own note */
        run_say(request, "note: the run remains limited to its approved updates (SHA-256 %.12s)",
                digest);
    }
}

static void on_approved(void *ctx, const char *node, const struct wire_said *reply)
{
    (void)node;
    struct run *run = ctx;
    if (reply->kind == WIRE_NOTE && !run->has_approved_list) {
        run->has_approved_list = pins_read(run->texts, &run->names, wire_text(reply->text));
    }
}

/* A run that repeats an earlier one stays within the updates that were approved for that. */
static int approve_again(struct run *run, const struct real_answer *answer, const char *digest)
{
    const struct run_request *request = run->request;
    struct history_source source = past_choose_source(request, &run->cluster, answer, NULL);
    const struct wire_request fetch = {.verb = WIRE_FETCH,
                                       .name = RUN_APPROVED_FILE,
                                       .run = json_get_string(request->stored, "RunId", "")};
    real_texts_restrict(run->texts, digest);
    history_ask(&source, &fetch, on_approved, run);
    run_pairs_done(&source.silent);
    if (!run->has_approved_list && request->plan.json == NULL) {
        run_say(request,
                "refused: no node has the approved updates of that run; add --approved FILE");
        return CAU_EXIT_REFUSED;
    }
    log_limit(request, digest);
    return 0;
}

int run_approve(struct run *run, const struct real_answer *answer)
{
    const char *path = run->request->approved;
    char *why = path != NULL ? approve_file(run) : NULL;
    if (why != NULL) {
        return run_say_why(run->request, why, CAU_EXIT_INPUT);
    }
    run->has_approved_list = path != NULL;
    const char *repeated = json_get_string(run->request->stored, "Approved", NULL);
    const char *earlier = run->earlier_approval;
    if (!run->continues && path == NULL && repeated != NULL) {
        return approve_again(run, answer, repeated);
    }
    /* Rules describe what is safe today, so they replace any list but that of a saved plan. */
    bool replaces = approval_has_rules(real_texts_approved(run->texts, 0)) &&
                    run->request->plan.json == NULL && run->request->plan.missing == NULL;
    if (!run->continues || earlier == NULL || replaces) {
        return 0;
    }
    if (path == NULL) {
        log_limit(run->request, earlier);
    } else if (!streq(earlier, real_texts_restriction(run->texts))) {
        run_say(run->request,
                "%s: the unfinished run has other approved updates (SHA-256 %.12s); continue it "
                "with that file or none",
                path, earlier);
        return CAU_EXIT_REFUSED;
    }
    real_texts_restrict(run->texts, earlier);
    return 0;
}
