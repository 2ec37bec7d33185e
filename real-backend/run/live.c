/* See live.h. Files are opened for appending; only report.json, manifest.json and earlier.ndjson
 * are ever replaced, and those whole. */
#include "real-backend/run/live.h"

#include "core/driver/exit.h"
#include "core/driver/password.h"
#include "core/driver/plan_file.h"
#include "core/driver/redact.h"
#include "core/driver/report/downtime.h"
#include "core/driver/report/items.h"
#include "core/driver/report/report.h"
#include "core/driver/rundir.h"
#include "core/util/file.h"
#include "real-backend/coordinator/cluster.h"
#include "real-backend/run/account/past.h"
#include "real-backend/run/command.h"
#include "real-backend/run/left_out.h"
#include "scenarios/format/write.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <pwd.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#define BUFFER ((size_t)1 << 20) /* bytes that wait for a turn's sync */

static int refuse(char **ret, int code, const char *path, const char *what, int error)
{
    *ret = error != 0 ? xasprintf("%s: %s: %s", path, what, strerror(error))
                      : xasprintf("%s: %s", path, what);
    return code;
}

static char *file_of(const struct run_live *live, const char *name)
{
    return xasprintf("%s/%s", live->path, name);
}

/* ---- opening -------------------------------------------------------------------------------- */

/* A file to append to; what was torn off by a death is cut. */
static FILE *open_lines(const struct run_live *live, const char *name, char **reterr_why)
{
    CAU_OWNED char *path = file_of(live, name);
    int fd = open(path, O_RDWR | O_APPEND | O_CREAT | O_CLOEXEC, 0666);
    off_t size = fd < 0 ? -1 : lseek(fd, 0, SEEK_END), keep = size;
    char last = '\n';
    while (keep > 0 && (pread(fd, &last, 1, keep - 1) != 1 || last != '\n')) {
        keep--;
    }
    FILE *file = size < 0 || (keep < size && ftruncate(fd, keep) != 0) ? NULL : fdopen(fd, "a");
    if (file == NULL) {
        refuse(reterr_why, 0, path, "cannot be written", errno);
        if (fd >= 0) {
            close(fd);
        }
    } else {
        setvbuf(file, NULL, _IOFBF, BUFFER);
    }
    return file;
}

/* Who has the lock on a file, as in " (process 12 of root)", malloc'd; empty: that is not
 * known. /proc/locks has lines like "3: FLOCK  ADVISORY  WRITE 12 08:01:34 0 EOF", 34 being the
 * inode. */
static char *locker_of(int fd)
{
    struct stat about, process;
    CAU_OWNED char *locks = cau_read_path("/proc/locks", PTRDIFF_MAX / 4, NULL);
    STRV lines = {0};
    strv_split(&lines, fstat(fd, &about) == 0 ? wire_text(locks) : "", "\n");
    for (uint32_t i = 0; i < lines.count; i++) {
        long pid = 0;
        unsigned long inode = 0;
        if (sscanf(lines.list[i], "%*s FLOCK %*s %*s %ld %*x:%*x:%lu", &pid, &inode) == 2 &&
            pid > 0 && inode == about.st_ino) {
            CAU_OWNED char *place = xasprintf("/proc/%ld", pid);
            const struct passwd *user =
                stat(place, &process) == 0 ? getpwuid(process.st_uid) : NULL;
            return user != NULL ? xasprintf(" (process %ld of %s)", pid, user->pw_name)
                                : xasprintf(" (process %ld)", pid);
        }
    }
    return xstrdup("");
}

/* One process at a time goes on with a run. */
static int take_lock(struct run_live *live, char **reterr_why)
{
    CAU_OWNED char *path = file_of(live, "journal.ndjson");
    live->lock = open(path, O_RDWR | O_CLOEXEC);
    if (live->lock < 0) {
        return refuse(reterr_why, CAU_EXIT_INPUT, path, "cannot be opened", errno);
    }
    if (flock(live->lock, LOCK_EX | LOCK_NB) != 0) {
        CAU_OWNED char *who = locker_of(live->lock);
        *reterr_why = xasprintf("%s: another process on this host is already executing this run%s",
                                live->path, who);
        return CAU_EXIT_LOCKED;
    }
    return 0;
}

static int open_files(struct run_live *live, char **reterr_why)
{
    int code = take_lock(live, reterr_why);
    if (code != 0) {
        return code;
    }
    const struct {
        const char *name;
        struct cau_sink_file *sink;
        bool durable; /* the others can be made from it */
    } sinks[] = {{"journal.ndjson", &live->journal, true},
                 {"trace.txt", &live->trace, false},
                 {"records.ndjson", &live->records, false},
                 {CAU_SERVICES_FILE, &live->services, false}};
    for (size_t i = 0; i < ARRAY_SIZE(sinks); i++) {
        FILE *file = open_lines(live, sinks[i].name, reterr_why);
        if (file == NULL) {
            return CAU_EXIT_INTERNAL;
        }
        cau_sink_file_init(sinks[i].sink, file, sinks[i].durable);
    }
    live->updates = open_lines(live, "updates.ndjson", reterr_why);
    live->votes = live->updates != NULL ? open_lines(live, "votes.csv", reterr_why) : NULL;
    return live->votes != NULL ? 0 : CAU_EXIT_INTERNAL;
}

int run_live_open(struct run_live *ret, const char *path, char **reterr_why)
{
    *ret = (struct run_live){.lock = -1};
    if (run_manifest_read(&ret->manifest, path, reterr_why) != 0) {
        return CAU_EXIT_INPUT;
    }
    ret->path = xasprintf("%s%s", *path == '-' ? "./" : "", path); /* no option for others */
    int code = open_files(ret, reterr_why);
    if (code == 0 && ret->manifest.ended) {
        code = refuse(reterr_why, CAU_EXIT_REFUSED, path, "this run has already ended", 0);
    }
    if (code != 0) {
        run_live_close(ret);
    }
    return code;
}

/* ---- making --------------------------------------------------------------------------------- */

static bool has_hidden_argument(const char *text)
{
    CAU_AT_END(cau_table_done) struct cau_table table = {0};
    const char *why;
    bool hidden = cau_table_read(&table, text, &why) != 0;
    for (uint32_t i = 0; !hidden && i < table.count; i++) {
        CAU_OWNED char *shown = cau_redact_argument(table.pairs[i].name, table.pairs[i].value);
        hidden = strcmp(shown, table.pairs[i].value) != 0;
    }
    return hidden;
}

static bool is_hook(const struct cau_option *option)
{
    return streq(option->name, "gate") || streq(option->name, "notify");
}

/* Would scenario.json hide a part of this option's value, or does it look secret? */
static bool run_setting_is_secret(const struct run_setting *setting)
{
    const char *text = setting->text;
    CAU_OWNED char *shown = is_hook(setting->option) ? cau_redact_hook(text) : cau_redact(text);
    return !streq(shown, text) ||
           (setting->option->type == CAU_OPTION_TABLES && has_hidden_argument(text));
}

/* Is this word of the command line the value of such an option, or does it look secret? */
static bool is_secret(const struct run_live_new *what, const char *word)
{
    for (size_t i = 0; i < what->setting_count; i++) {
        const char *text = what->settings[i].text; /* a value is the end of its word */
        if (text + strlen(text) == word + strlen(word) &&
            run_setting_is_secret(&what->settings[i])) {
            return true;
        }
    }
    CAU_OWNED char *shown = cau_redact(word);
    return !streq(shown, word) || cau_password_is_exposed_by(word);
}

/* A word that may hold a secret is read from a variable instead. */
static char *command_text(const struct run_live_new *what)
{
    CAU_TEXT(text);
    cau_text_say(&text, "#!/bin/sh\n# The command of this run. Set CAUCUS to use another "
                        "program.\nexec \"${CAUCUS:-caucus}\"");
    for (int i = 0; i < what->argc; i++) {
        cau_text_say(&text, " ");
        if (!is_secret(what, what->argv[i])) {
            cau_text_word(&text, what->argv[i]);
        } else {
            cau_text_printf(&text,
                            "\"${CAUCUS_ARG%d:?must be set: this argument may hold a secret}\"", i);
        }
    }
    cau_text_say(&text, " \"$@\"\n");
    return cau_text_take(&text);
}

static int put(struct cau_rundir *dir, const char *name, const char *data, char **reterr_why)
{
    return cau_rundir_put(dir, name, data, strlen(data), reterr_why);
}

/* Only a resumed run needs what scenario.json hides. */
static int put_private(struct cau_rundir *dir, const struct scenario *scenario, char **reterr_why)
{
    CAU_OWNED char *text = scenario_write(scenario);
    mode_t mask = umask(077);
    int rc = put(dir, RUN_LIVE_PRIVATE, text, reterr_why);
    umask(mask);
    return rc;
}

static int put_all(struct cau_rundir *dir, const struct run_live_new *what,
                   const struct run_manifest *manifest, char **reterr_why)
{
    /* what plug-ins are told may be nobody else's business */
    if (chmod(dir->stage, 0700) != 0) {
        return refuse(reterr_why, -errno, dir->stage, "cannot be made private", errno);
    }
    CAU_OWNED char *command = command_text(what), *text = run_manifest_text(manifest);
    CAU_OWNED char *scenario = scenario_write_redacted(what->scenario), *report = NULL;
    int rc = cau_report_fold("", 0, &report, reterr_why);
    const struct {
        const char *name, *data; /* NULL: no such file */
    } files[] = {{CAU_RUNDIR_MARK, text},
                 {"cmd.sh", command},
                 {"scenario.json", scenario},
                 {"report.json", report},
                 {"journal.ndjson", ""},
                 {"trace.txt", ""},
                 {"records.ndjson", ""},
                 {"updates.ndjson", ""},
                 {"votes.csv", "time_s,expected,total,needed,quorate,out,margin\n"},
                 {RUN_LIVE_PRE, what->pre_script},
                 {RUN_LIVE_POST, what->post_script}};
    for (size_t i = 0; rc == 0 && i < ARRAY_SIZE(files); i++) {
        if (files[i].data != NULL) {
            rc = put(dir, files[i].name, files[i].data, reterr_why);
        }
    }
    bool hides = strstr(scenario, CAU_REDACTED) != NULL;
    return rc == 0 && hides ? put_private(dir, what->scenario, reterr_why) : rc;
}

bool run_live_is_there(const char *path)
{
    struct dirent **entries = NULL;
    int count = scandir(path, &entries, NULL, NULL);
    for (int i = 0; i < count; i++) {
        free(entries[i]);
    }
    free(entries);
    return count < 0 ? errno != ENOENT : count > 2; /* . and .. */
}

/* A run elsewhere is found among the runs of this host as well. */
static void list_run(struct run_live *live, const char *listed)
{
    CAU_OWNED char *real = listed == NULL ? NULL : realpath(live->path, NULL);
    if (real != NULL && strcmp(real, listed) != 0 && symlink(real, listed) == 0) {
        live->link = xstrdup(listed);
    }
}

int run_live_create(struct run_live *ret, const struct run_live_new *what, char **reterr_why)
{
    CAU_OWNED char *real =
        real_cluster_is_file(what->spelled) ? realpath(what->spelled, NULL) : NULL;
    struct run_manifest manifest = {.cluster = what->scenario->cluster,
                                    .spelled = real != NULL ? real : (char *)what->spelled,
                                    .credential = (char *)what->credential,
                                    .password_source = (char *)cau_password_later_source(),
                                    .kind = what->kind,
                                    .run = what->plan->run,
                                    .orchestrator = what->plan->orchestrator};
    struct cau_rundir dir;
    *ret = (struct run_live){.lock = -1};
    if (run_live_is_there(what->path)) {
        *reterr_why = xasprintf(RUN_LIVE_IS_THERE, what->path, what->path);
        return CAU_EXIT_INPUT;
    }
    int rc = cau_rundir_open(&dir, what->path, 0, reterr_why);
    if (rc == 0) {
        rc = put_all(&dir, what, &manifest, reterr_why);
        if (rc == 0) {
            rc = cau_rundir_commit(&dir, reterr_why);
        } else {
            cau_rundir_abandon(&dir);
        }
    }
    if (rc != 0) {
        return rc == -EEXIST ? CAU_EXIT_INPUT : CAU_EXIT_INTERNAL;
    }
    int code = run_live_open(ret, what->path, reterr_why);
    if (code == 0) {
        list_run(ret, what->listed);
        run_live_warn(what->path);
    }
    return code;
}

/* ---- while it runs -------------------------------------------------------------------------- */

char *run_live_read(const struct run_live *live, const char *name, size_t *ret_size,
                    char **reterr_why)
{
    CAU_OWNED char *path = file_of(live, name);
    return cau_read_file(path, ret_size, reterr_why);
}

char *run_live_text(const struct run_live *live, const char *name)
{
    CAU_OWNED char *why = NULL;
    return run_live_read(live, name, NULL, &why);
}

int run_live_write(const struct run_live *live, const char *name, const char *data, size_t size,
                   char **reterr_why)
{
    CAU_OWNED char *path = file_of(live, name);
    int rc = cau_file_replace(path, streq(name, PLAN_KEY_FILE) ? 0600 : 0644, data, size);
    return rc < 0 ? refuse(reterr_why, rc, path, "cannot be written", -rc) : 0;
}

int run_live_put(const struct run_live *live, const char *name, const char *text, char **reterr_why)
{
    return run_live_write(live, name, text, strlen(text), reterr_why);
}

int run_live_report(struct run_live *live, const struct cau_findings *findings,
                    const cJSON *context, char **ret_report, char **reterr_why)
{
    *ret_report = NULL;
    size_t size = 0, earlier_size = 0;
    fflush(live->records.file);
    fflush(live->services.file);
    CAU_OWNED char *own = run_live_read(live, "records.ndjson", &size, reterr_why);
    if (own == NULL) {
        return CAU_EXIT_INTERNAL;
    }
    CAU_OWNED char *unread = NULL; /* most runs have no earlier records */
    CAU_OWNED char *earlier = run_live_read(live, RUN_LIVE_EARLIER, &earlier_size, &unread);
    CAU_OWNED char *services = run_live_text(live, CAU_SERVICES_FILE);
    CAU_OWNED char *forecast = run_live_text(live, RUN_LIVE_EXPECTED);
    CAU_TEXT(records);
    cau_text_add(&records, wire_text(earlier), earlier_size);
    cau_text_add(&records, own, size);
    int rc = cau_report_fold_findings(records.data, records.size, services, forecast, findings,
                                      ret_report, reterr_why);
    if (rc != 0) {
        return CAU_EXIT_INTERNAL;
    }
    cau_replace(ret_report, cau_report_with_items(*ret_report, NULL, context));
    return run_live_put(live, "report.json", *ret_report, reterr_why) == 0 ? 0 : CAU_EXIT_INTERNAL;
}

/* Returns the files that grow, the journal first, and then NULL. */
static FILE *growing_file(const struct run_live *live, size_t index)
{
    FILE *const files[] = {live->journal.file,
                           live->trace.file,
                           live->records.file,
                           live->services.file,
                           live->updates,
                           live->votes,
                           NULL};
    return files[index];
}

/* Space that belongs to the file cannot go to whatever is filling the disk. Where the file system
 * cannot allocate ahead, the run must notice in time that little is left. */
static bool reserve_in(FILE *file, off_t size)
{
    struct stat about;
    struct statvfs disk;
    if (fstat(fileno(file), &about) != 0 ||
        fallocate(fileno(file), FALLOC_FL_KEEP_SIZE, about.st_size, size) == 0) {
        return true;
    }
    if (errno == ENOSPC || errno == EDQUOT) {
        return false;
    }
    return fstatvfs(fileno(file), &disk) != 0 || disk.f_blocks == 0 ||
           disk.f_bavail * disk.f_frsize >= 2 * (uint64_t)size;
}

bool run_live_reserve(struct run_live *live, off_t size)
{
    bool enough = true;
    live->reserved = true;
    for (size_t i = 0; growing_file(live, i) != NULL; i++) {
        enough &= reserve_in(growing_file(live, i), i == 0 ? size : size / 8);
    }
    return enough;
}

void run_live_release(struct run_live *live)
{
    for (size_t i = 0; live->reserved && growing_file(live, i) != NULL; i++) {
        FILE *file = growing_file(live, i);
        struct stat about;
        if (fstat(fileno(file), &about) != 0 || ftruncate(fileno(file), about.st_size) != 0) {
            continue; /* the space stays with the file */
        }
    }
    live->reserved = false;
}

int run_live_end(struct run_live *live, int exit_code, char **reterr_why)
{
    live->manifest.ended = true;
    live->manifest.exit_code = exit_code;
    CAU_OWNED char *text = run_manifest_text(&live->manifest);
    CAU_OWNED char *private = file_of(live, RUN_LIVE_PRIVATE), *key = file_of(live, PLAN_KEY_FILE);
    int rc = run_live_put(live, CAU_RUNDIR_MARK, text, reterr_why);
    if (rc == 0 && unlink(private) != 0 && errno != ENOENT) {
        rc = refuse(reterr_why, -1, private, "holds secrets and cannot be removed", errno);
    }
    if (rc == 0 && unlink(key) != 0 && errno != ENOENT) {
        rc = refuse(reterr_why, -1, key, "is secret and cannot be removed", errno);
    }
    return rc == 0 ? 0 : CAU_EXIT_INTERNAL;
}

static void close_file(FILE *file)
{
    if (file != NULL) {
        fclose(file);
    }
}

/* Opening creates the file. A directory of an earlier version that cannot be resumed has none, and
 * must stay as it was. */
static void remove_empty_services(struct run_live *live)
{
    FILE *file = live->services.file;
    if (file != NULL && fseeko(file, 0, SEEK_END) == 0 && ftello(file) == 0) {
        CAU_OWNED char *path = file_of(live, CAU_SERVICES_FILE);
        unlink(path);
    }
}

void run_live_close(struct run_live *live)
{
    run_live_release(live);
    remove_empty_services(live);
    close_file(live->journal.file);
    close_file(live->trace.file);
    close_file(live->records.file);
    close_file(live->services.file);
    close_file(live->updates);
    close_file(live->votes);
    if (live->lock >= 0) {
        close(live->lock);
    }
    free(live->path);
    free(live->link);
    run_manifest_done(&live->manifest);
    *live = (struct run_live){.lock = -1};
}

/* Only what is known to be ours, so that a name gone wrong removes nobody's files. */
void run_live_remove(struct run_live *live)
{
    static const char *const names[] = {
        "journal.ndjson",  "trace.txt",       "records.ndjson", "updates.ndjson", "report.json",
        "cmd.sh",          "scenario.json",   RUN_LIVE_PRE,     RUN_LIVE_POST,    RUN_LIVE_EARLIER,
        RUN_LIVE_FORECAST, RUN_LIVE_EXPECTED, RUN_LIVE_WENT,    "votes.csv",      CAU_SERVICES_FILE,
        RUN_LEFT_OUT_FILE, RUN_LIVE_PRIVATE,  PLAN_FILE,        PLAN_KEY_FILE,    RUN_PAST_FILE,
        CAU_RUNDIR_MARK};
    for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
        CAU_OWNED char *path = file_of(live, names[i]);
        unlink(path);
    }
    rmdir(live->path);
    if (live->link != NULL) {
        unlink(live->link);
    }
    run_live_close(live);
}
