/* Sends the stored files of runs to a successor, to `caucus capture` and to `caucus report`. */
#include "core/util/json_cursor.h"
#include "real-backend/node/base/job.h"
#include "real-backend/node/base/say.h"
#include "real-backend/node/save.h"

#include <errno.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* How many bytes at the start of this file the coordinator has already. */
static size_t known_bytes(const struct wire_request *request, const char *name, const char *text,
                          size_t size)
{
    for (uint32_t i = 0; i < request->argument_count; i++) {
        const char *digest = wire_text(request->arguments[i].value);
        size_t known = strtoull(digest, NULL, 10);
        char ours[WIRE_DIGEST];
        if (strcmp(wire_text(request->arguments[i].name), name) == 0 && known <= size &&
            strcmp(digest, wire_digest(text, known, ours)) == 0) {
            return known;
        }
    }
    return 0;
}

static void send_file(struct node_job *job, const char *name, const char *text)
{
    const struct wire_request *request = job->request;
    size_t size = strlen(text), at = known_bytes(request, name, text, size);
    do {
        size_t length = request->pieces ? wire_piece_size(text + at, size - at) : size - at;
        CAU_OWNED char *piece = xasprintf("%.*s", (int)length, text + at);
        node_say(job->out, &(struct wire_said){.kind = WIRE_NOTE,
                                               .n = request->n,
                                               .name = name,
                                               .text = piece,
                                               .offset = at,
                                               .more = at + length < size});
        at += length;
    } while (at < size);
}

static bool is_for_successor(const char *name)
{
    return strcmp(name, "report.json") != 0 && fnmatch("journal-*", name, 0) != 0 &&
           fnmatch("installed-*", name, 0) != 0 && !starts_with(name, WIRE_STARTED_BY);
}

static void send_files(void *ctx, const char *folder)
{
    struct node_job *job = ctx;
    const char *prefix = wire_text(job->request->name);
    STRV names = {0};
    node_list_dir(folder, &names);
    for (uint32_t i = 0; i < names.count; i++) {
        const char *name = names.list[i];
        bool wanted = stored_is_name(name) && starts_with(name, prefix);
        wanted &= *prefix != '\0' || !job->request->pieces || is_for_successor(name);
        CAU_OWNED char *path = xasprintf("%s/%s", folder, name);
        CAU_OWNED char *text = wanted ? stored_read(path, &(size_t){0}) : NULL;
        if (text != NULL) {
            send_file(job, name, text);
        }
    }
}

void node_fetch(struct node_job *job)
{
    const char *run = wire_text(job->request->run);
    if (stored_is_run(run)) {
        CAU_OWNED char *folder = node_path(NODE_STATE "/runs/%s", run);
        send_files(job, folder);
    } else if (*run == '\0' && stored_is_name(wire_text(job->request->name))) {
        node_latest(NODE_STATE "/runs", stored_is_run, WIRE_LATEST_RUNS, send_files, job);
    } else {
        node_say_end(job, CAU_RC_FAILED, 0, "Fetch: run must be a GUID");
        return;
    }
    node_say_ok(job);
}

/* ---- for `caucus report` ---- */

/* Each adds what can be read of a file, and returns whether that is all of it. In brief, the
 * nodes' changes of state are left out, and so are the results of single updates unless they
 * contain one of the blank-separated words of `search`. NULL matches none, and "*" all. */

static bool contains(const char *text, size_t size, const char *search)
{
    CAU_OWNED char *copy = xstrndup(text, search != NULL ? size : 0);
    STRV words = {0};
    strv_split(&words, wire_text(search), " ");
    for (uint32_t i = 0; i < words.count; i++) {
        if (streq(words.list[i], "*") || strcasestr(copy, words.list[i]) != NULL) {
            return true;
        }
    }
    return false;
}

/* Copies the array at the cursor, without the elements that lack `search`. */
static void add_matches(struct cau_text *ret, struct cau_json *json, const char *search)
{
    CAU_TEXT(matches);
    if (!cau_json_take(json, '[')) {
        cau_json_skip(json);
    } else if (!cau_json_take(json, ']')) {
        do {
            const char *element = json->at;
            if (cau_json_skip(json) && contains(element, (size_t)(json->at - element), search)) {
                cau_text_item(&matches, ",", "%.*s", (int)(json->at - element), element);
            }
        } while (cau_json_take(json, ','));
        cau_json_take(json, ']');
    }
    cau_text_printf(ret, "[%s]", matches.data);
}

static bool add_report(struct cau_text *ret, const char *text, size_t size, bool brief,
                       const char *search)
{
    static const char key[] = "\"InstallResults\":";
    const char *end = text + size;
    if (!stored_is_object(text, size)) {
        return false;
    }
    for (const char *at; brief && (at = strstr(text, key)) != NULL;) {
        struct cau_json json;
        at += strlen(key);
        cau_text_printf(ret, "%.*s", (int)(at - text), text);
        cau_json_init(&json, at, (size_t)(end - at));
        add_matches(ret, &json, search);
        text = json.at;
    }
    cau_text_say(ret, text);
    return true;
}

static bool add_records(struct cau_text *ret, const char *text, size_t size, bool brief,
                        const char *search)
{
    static const char update[] = "{\"Type\":\"Update", state[] = "{\"Type\":\"NodeStatus";
    const char *line = text;
    for (const char *end;
         (end = strchr(line, '\n')) != NULL && stored_is_object(line, (size_t)(end - line));
         line = end + 1) {
        if (!brief || (!starts_with(line, update) && !starts_with(line, state)) ||
            (starts_with(line, update) && contains(line, (size_t)(end - line), search))) {
            cau_text_add(ret, line, (size_t)(end - line) + 1);
        }
    }
    return size > 0 && line == text + size;
}

static void send_history(void *ctx, const char *folder)
{
    struct node_job *job = ctx;
    const char *run = basename(folder), *wanted = job->request->run;
    STRV files = {0};
    if (wanted == NULL || streq(run, wanted)) {
        node_list_dir(folder, &files);
    }
    strv_sort(&files);
    bool has_results = false; /* a name alone would make a run without anything to read */
    for (uint32_t i = 0; i < files.count; i++) {
        const char *file = files.list[i];
        bool report =
            streq(file, "report.json") || (has_results && starts_with(file, WIRE_STARTED_BY));
        if (!report && fnmatch("records-*.ndjson", file, 0) != 0) {
            continue;
        }
        has_results = true;
        size_t size = 0;
        CAU_OWNED char *name = xasprintf("%s/%s", run, file),
                       *path = xasprintf("%s/%s", folder, file);
        CAU_OWNED char *text = stored_read(path, &size);
        CAU_TEXT(readable);
        if (text == NULL || !(report ? add_report : add_records)(
                                &readable, text, size, wanted == NULL, job->request->text)) {
            node_say_note(job, "damaged", name);
        }
        if (readable.size > 0) {
            send_file(job, name, readable.data);
        }
    }
}

void node_history(struct node_job *job)
{
    CAU_OWNED char *runs = node_path(NODE_STATE "/runs");
    if (access(runs, R_OK | X_OK) != 0 && errno != ENOENT) {
        node_say_end(job, CAU_RC_FAILED, errno, NODE_STATE "/runs: %s", strerror(errno));
        return;
    }
    node_latest(NODE_STATE "/runs", stored_is_run, SIZE_MAX, send_history, job);
    node_say_ok(job);
}
