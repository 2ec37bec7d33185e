/* `caucus report show` and `export`: a merged run becomes a run directory, which caucus-report
 * renders. */
#include "core/cli/talk.h"
#include "core/driver/exit.h"
#include "core/driver/report/context.h"
#include "core/driver/report/json_tree.h"
#include "core/driver/rundir.h"
#include "core/util/file.h"
#include "core/util/process.h"
#include "real-backend/capture/scenario.h"
#include "real-backend/run/history/history.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

struct form {
    const char *format, *table;
    const char *file; /* for what is printed; NULL: stdout */
};

static const struct form of_run[] = {{"html", NULL, NULL},
                                     {"csv", "nodes", "nodes.csv"},
                                     {"csv", "updates", "updates.csv"},
                                     {"csv", "services", "services.csv"},
                                     {"junit", NULL, "junit.xml"}};
static const struct form of_list[] = {
    {"html", NULL, "index.html"}, {"csv", NULL, "runs.csv"}, {"json", NULL, "runs.json"}};

/* Returns the exit code of caucus-report, or -1 if it cannot be started. */
static int render(const struct cau_rundir *dir, const char *run, const struct form *form)
{
    CAU_OWNED char *folder = xasprintf("%s%s/%s", *dir->stage == '-' ? "./" : "", dir->stage, run);
    CAU_OWNED char *file = xasprintf("%s/%s", folder, wire_text(form->file));
    const char *argv[] = {
        "report",    folder, "--format", form->format, form->table != NULL ? "--table" : NULL,
        form->table, NULL};
    int fd = form->file != NULL ? open(file, O_WRONLY | O_CREAT | O_CLOEXEC, 0666) : STDOUT_FILENO;
    struct process process = {
        .program = "caucus-report", .sibling = true, .argv = argv, .out = PROCESS_TO(fd)};
    int code = fd >= 0 ? process_run(&process) : -errno;
    if (form->file != NULL && fd >= 0) {
        close(fd);
    }
    if (code < 0) {
        return cau_fail("report", -1, "the program caucus-report cannot be started: %s",
                        strerror(-code));
    }
    return code < 128 ? code : CAU_EXIT_INTERNAL;
}

static int put(struct cau_rundir *dir, const char *name, const char *text)
{
    char *why = NULL;
    return cau_rundir_put(dir, name, text, strlen(text), &why) == 0
               ? 0
               : cau_say_why("report", why, CAU_EXIT_INTERNAL);
}

/* Into the folder that is called like the run. */
static int fetch(struct history_source *source, const char *run, struct cau_rundir *dir)
{
    CAU_AT_END(history_done) struct history one = {0};
    CAU_OWNED char *records = xasprintf("%s/records.ndjson", run);
    CAU_OWNED char *report = xasprintf("%s/report.json", run);
    int code = history_gather(source, run, &one);
    if (code == 0 && (one.count == 0 || one.runs->report == NULL)) {
        return cau_fail("report", CAU_EXIT_INPUT, "run %.8s: no node has a readable copy", run);
    }
    if (code == 0 && one.runs->reason != NULL) {
        JSON_OWNED *context = xcheck(cJSON_CreateObject());
        json_set_string(context, "Reason", one.runs->reason);
        CAU_OWNED char *name = xasprintf("%s/" CAU_CONTEXT_FILE, run), *text = json_print(context);
        code = put(dir, name, text);
    }
    code = code != 0 ? code : put(dir, records, one.runs->records);
    return code != 0 ? code : put(dir, report, one.runs->report);
}

static int print_file(const struct cau_rundir *dir, const char *run, const char *format)
{
    char *why = NULL;
    CAU_OWNED char *path = xasprintf("%s/%s/report.%s", dir->stage, run, format);
    CAU_OWNED char *text = cau_read_file(path, &(size_t){0}, &why);
    fputs(wire_text(text), stdout);
    return text != NULL ? 0 : cau_say_why("report", why, CAU_EXIT_INTERNAL);
}

int history_show(struct history_source *source, const char *run, const char *format,
                 const char *table)
{
    const char *tmp = *wire_text(getenv("TMPDIR")) != '\0' ? getenv("TMPDIR") : "/tmp";
    bool json = strcmp(format, "json") == 0;
    struct cau_rundir dir = {.stage = xasprintf("%s/caucus-report.XXXXXX", tmp)};
    if (mkdtemp(dir.stage) == NULL) {
        cau_say("report", "%s: %s", tmp, strerror(errno));
        free(dir.stage);
        return CAU_EXIT_INTERNAL;
    }
    dir.path = xstrdup(dir.stage);
    int code = fetch(source, run, &dir);
    if (code == 0 && !json) {
        code = render(&dir, run, &(struct form){format, table, NULL});
        code = code < 0 ? CAU_EXIT_INTERNAL : code;
    }
    if (code == 0 && (json || strcmp(format, "html") == 0)) {
        code = print_file(&dir, run, format);
    }
    cau_rundir_abandon(&dir);
    return code;
}

static bool is_wanted(const struct form *form, const char *format)
{
    return format == NULL || strcmp(form->format, format) == 0;
}

/* Returns CAU_EXIT_INTERNAL only if no run can be exported. Any other failure concerns this
 * run alone. */
static int export_run(struct history_source *source, const char *run, const char *format,
                      struct cau_rundir *dir)
{
    int code = fetch(source, run, dir);
    for (size_t i = 0; code == 0 && i < ARRAY_SIZE(of_run); i++) {
        int status = is_wanted(&of_run[i], format) ? render(dir, run, &of_run[i]) : 0;
        code = status < 0 ? CAU_EXIT_INTERNAL : status > 0 ? CAU_EXIT_INPUT : 0;
    }
    return code;
}

int history_export(struct history_source *source, const struct history *history, const char *format,
                   const char *out)
{
    struct cau_rundir dir;
    char *why = NULL;
    unsigned count = 0;
    umask(077); /* like a run directory */
    int code = cau_rundir_open(&dir, out, false, &why);
    if (code == -EEXIST) {
        cau_replace(&why, xasprintf("--out: %s already exists; choose another name", out));
    }
    if (code != 0) {
        return cau_say_why("report", why, CAU_EXIT_INPUT);
    }
    for (uint32_t i = 0; code == 0 && i < history->count; i++) {
        code = export_run(source, history->runs[i].id, format, &dir);
        count += code == 0;
        if (code != 0 && code != CAU_EXIT_INTERNAL) {
            cau_say("report", "run %.8s is not exported", history->runs[i].id);
            cau_replace(&history->runs[i].report, NULL); /* the index must not link to it */
            code = 0;
        }
    }
    for (size_t i = 0; code == 0 && i < ARRAY_SIZE(of_list); i++) {
        CAU_TEXT(text);
        history_list(&text, history, capture_name(&source->answer), of_list[i].format);
        code = is_wanted(&of_list[i], format) ? put(&dir, of_list[i].file, text.data) : 0;
    }
    if (code != 0) {
        cau_rundir_abandon(&dir);
        return code;
    }
    if (cau_rundir_commit(&dir, &why) != 0) {
        return cau_say_why("report", why, CAU_EXIT_INTERNAL);
    }
    printf("%u run%s exported to %s\n", count, count == 1 ? "" : "s", out);
    return count == history->count ? 0 : CAU_EXIT_PARTIALLY_FAILED;
}
