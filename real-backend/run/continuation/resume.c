/* `caucus run --resume`: the journal of a dead coordinator on this host is replayed into a core of
 * the same version, which then takes over its own run [SPEC 4.7].
 *
 * A replay writes every line again. What is in the files already is passed over line by line, the
 * rest is appended, so that no byte a person has seen changes. Only the journal was synced at each
 * turn: where trace or records differ, or go on beyond it, they are cut off. */
#include "core/driver/exit.h"
#include "core/driver/password.h"
#include "core/driver/redact.h"
#include "real-backend/coordinator/session_sudo.h"
#include "real-backend/node/cluster/trim.h"
#include "real-backend/run/drive.h"
#include "real-backend/run/forecast.h"
#include "real-backend/run/holder.h"
#include "real-backend/run/notice/notice.h"
#include "real-backend/run/saved_plan/saved_plan.h"

#include <errno.h>
#include <inttypes.h>
#include <unistd.h>

/* Passes over the lines that a file has, and appends what comes then. */
struct passer {
    struct cau_sink sink;
    struct cau_sink_file *file;
    char *text; /* of the file, as it was */
    const char *at, *end;
};

static int passer_cut(struct passer *passer)
{
    passer->end = passer->at;
    return ftruncate(fileno(passer->file->file), passer->at - passer->text) == 0 ? 0 : -errno;
}

static int passer_write(struct cau_sink *sink, const char *data, size_t size)
{
    struct passer *passer = (struct passer *)sink;
    while (size > 0 && passer->at < passer->end) {
        const char *new = memchr(data, '\n', size);
        size_t line = new != NULL ? (size_t)(new - data) + 1 : size;
        if (line > (size_t)(passer->end - passer->at) || memcmp(data, passer->at, line) != 0) {
            int rc = passer_cut(passer);
            if (rc != 0) {
                return rc;
            }
            break;
        }
        passer->at += line;
        data += line;
        size -= line;
    }
    return size == 0 ? 0 : passer->file->sink.write(&passer->file->sink, data, size);
}

static int passer_sync(struct cau_sink *sink)
{
    struct passer *passer = (struct passer *)sink;
    return passer->file->sink.sync(&passer->file->sink);
}

static bool passer_open(struct passer *passer, const struct run_live *live, const char *name,
                        struct cau_sink_file *file, char **reterr_why)
{
    size_t size = 0;
    *passer = (struct passer){.sink = {passer_write, passer_sync}, .file = file};
    passer->text = run_live_read(live, name, &size, reterr_why);
    passer->at = passer->text;
    passer->end = passer->text != NULL ? passer->text + size : NULL;
    return passer->text != NULL;
}

/* What the replay did not write again never happened. Returns 0 or -errno. */
static int passer_done(struct passer *passer)
{
    int rc = passer->text != NULL && passer->at < passer->end ? passer_cut(passer) : 0;
    free(passer->text);
    return rc;
}

/* ---- finding it ----------------------------------------------------------------------------- */

/* The run that is asked for; without DIR the newest of this CLUSTER, or of any. NULL: with a
 * sentence, if there is anything to say. */
static char *find(const struct run_request *request, char **reterr_why)
{
    if (request->resume_dir != NULL) {
        CAU_OWNED char *real = NULL;
        bool good = run_live_check(request->resume_dir, CAU_TRUST_CALLER, &real, reterr_why) == 0;
        return good ? xstrdup(request->resume_dir) : NULL;
    }
    CAU_OWNED char *home = run_live_home();
    return home != NULL ? run_live_unfinished(home, request->cluster, reterr_why) : NULL;
}

/* With --if-any it may succeed without opening one. */
static int open_directory(struct run *run)
{
    const struct run_request *request = run->request;
    CAU_OWNED char *skipped = NULL, *found = find(request, &skipped);
    if (found != NULL) {
        char *why = NULL;
        int code = run_live_open(&run->live, found, &why);
        return code == 0 ? 0 : run_say_why(request, why, code);
    }
    if (request->resume_dir != NULL) {
        run_say(request, "%s", skipped);
        return CAU_EXIT_INPUT;
    }
    if (skipped != NULL) {
        run_say(request, "note: %s", skipped);
    }
    if (request->if_any) {
        return 0;
    }
    run_say(request,
            "--resume: there is no interrupted run%s%s on this host; `caucus continue` "
            "finishes any other run",
            request->cluster != NULL ? " of " : "", wire_text(request->cluster));
    return CAU_EXIT_INPUT;
}

/* CLUSTER as it is given now, or else as it was given to the run. */
static const char *cluster_of(const struct run *run)
{
    return run->request->cluster != NULL ? run->request->cluster : run->live.manifest.spelled;
}

/* ---- reading it back ------------------------------------------------------------------------ */

static int read_scenario(struct run *run)
{
    char *why = NULL;
    CAU_OWNED char *text = run_live_text(&run->live, "scenario.json");
    bool hides = strstr(wire_text(text), CAU_REDACTED) != NULL;
    CAU_OWNED char *path =
        xasprintf("%s/%s", run->live.path, hides ? RUN_LIVE_PRIVATE : "scenario.json");
    run->scenario = scenario_read_file(path, NULL, &why);
    if (run->scenario == NULL && hides) {
        cau_replace(&why, xasprintf("%s; without the run's options, use `caucus run --take-over`",
                                    wire_text(why)));
    }
    return run->scenario != NULL ? 0 : run_say_why(run->request, why, CAU_EXIT_INPUT);
}

static int read_texts(struct run *run)
{
    size_t size = 0;
    char *why = NULL;
    CAU_OWNED char *text = run_live_read(&run->live, "updates.ndjson", &size, &why);
    run->texts = real_texts_new();
    int rc = text != NULL ? real_texts_read(run->texts, text, size, &why) : -EIO;
    return rc == 0 ? 0 : run_say_why(run->request, why, CAU_EXIT_INPUT);
}

static int refuse(const struct run *run, char *why)
{
    run_say(run->request,
            "%s: cannot be resumed: %s; `caucus run %s%s --take-over` continues this run from the "
            "progress stored in the cluster",
            run->live.path, why, cluster_of(run),
            run->live.manifest.kind == KIND_MACHINE ? " --backend local" : "");
    free(why);
    return CAU_EXIT_INPUT;
}

/* Plan and names are those of the journal: what was decided by them must be decided again. */
static int read_journal(struct run *run)
{
    char *why = NULL;
    run->journal = run_live_read(&run->live, "journal.ndjson", &run->journal_size, &why);
    if (run->journal != NULL && run->journal_size == 0) {
        why = xasprintf("%s: this run never started; start a new one", run->live.path);
    } else if (run->journal != NULL) {
        run->reader = cau_journal_open(run->journal, run->journal_size, &why);
    }
    if (run->reader == NULL) {
        return run_say_why(run->request, why, CAU_EXIT_INPUT);
    }
    uint32_t core = cau_journal_core_version(run->reader);
    if (core != CAU_CORE_VERSION) {
        return refuse(run, xasprintf("it was started by another version of Caucus, whose decision "
                                     "logic differs (core %" PRIu32 ", here %u)",
                                     core, CAU_CORE_VERSION));
    }
    run->plan = *cau_journal_plan(run->reader);
    if (streq(run->request->command->name, "rollback") && !run->plan.policy.rollback) {
        run_say(run->request, "%s: is an update; `caucus run --resume` continues it",
                run->live.path);
        return CAU_EXIT_INPUT;
    }
    run->names = *cau_journal_names(run->reader);
    real_texts_attach(run->texts, &run->names);
    if (scenario_plan_init(&run->made, run->scenario, 0, 0, &why) == 0) { /* for sentences only */
        run->names.stuck = run->made.names.stuck;
        run->names.pause = run->made.names.pause;
    }
    free(why);
    return 0;
}

/* The scripts as they were when the run began. */
static int read_scripts(struct run *run)
{
    /* if one is missing, run_prepare reads the file that the option names */
    if (run->scenario->options.pre_script != NULL) {
        run->pre_script = run_live_text(&run->live, RUN_LIVE_PRE);
    }
    if (run->scenario->options.post_script != NULL) {
        run->post_script = run_live_text(&run->live, RUN_LIVE_POST);
    }
    return 0;
}

static int open_cluster(struct run *run)
{
    const struct run_manifest *manifest = &run->live.manifest;
    const char *given = run->request->options.credential;
    char *why = NULL;
    if (manifest->password_source != NULL && cau_password_later_source() == NULL) {
        const char *mistake = cau_password_select(manifest->password_source);
        if (mistake != NULL) {
            run_say(run->request, "%s: sudo_password_from: %s", run->live.path, mistake);
            return CAU_EXIT_INPUT;
        }
    }
    int code = real_cluster_init(&run->cluster, cluster_of(run),
                                 given != NULL ? given : manifest->credential,
                                 kind_words[manifest->kind].backend, &why);
    return code == 0 ? 0 : run_say_why(run->request, why, code);
}

/* A node that has booted answers from the CIB that it saved earlier, until it has joined. */
static bool is_current(const struct snapshot *snapshot)
{
    uint32_t self = snapshot->observer.node;
    return snapshot->observer.quorate && self != CAU_NO_NODE && snapshot->nodes[self].facts.member;
}

/* Refuses early if another coordinator has taken the run over, and prints who that is. Without a
 * current copy of the lock, the run itself waits for the cluster and reads the lock then. */
static int check_holder(struct run *run, uint64_t *ret_epoch)
{
    RUN_ANSWER answer = {0};
    const struct cau_lock *lock = &answer.snapshot.lock;
    if (!run_try_refresh(&run->cluster, &answer)) {
        return session_sudo_refuser() != NULL ? CAU_EXIT_INPUT : 0;
    }
    run->cluster.large_look_ms = trim_look_ms(&answer.look);
    real_cluster_learn(&run->cluster, &answer);
    if (!is_current(&answer.snapshot)) {
        return 0;
    }
    *ret_epoch = lock->epoch;
    if (lock->phase == CAU_LOCK_FREE || run_lock_is_owned(lock, run->live.manifest.orchestrator) ||
        run_rests(&answer.snapshot, NULL)) {
        return 0;
    }
    struct run_request request = *run->request;
    request.cluster = cluster_of(run);
    return run_holder_refuse(&request, &answer.snapshot);
}

/* The lock is free, but had another owner since: what is left to do here is to end. */
static void tell_lost(const struct run *run, uint64_t epoch)
{
    struct cau_status_run status = run_status(run);
    if (status.touched && status.epoch < epoch && status.rests_until == 0) {
        run_say(run->request,
                "note: another coordinator has held and released the cluster's lock in the "
                "meantime: this run was taken over or recovered, and ends here; `caucus status %s` "
                "shows the current state",
                cluster_of(run));
    }
}

/* ---- going on ------------------------------------------------------------------------------- */

static int replay(struct run *run, uint64_t *ret_events)
{
    struct run_live *live = &run->live;
    struct cau_driver *driver = &run->driver;
    struct passer journal, trace = {0}, records = {0};
    struct cau_replayed replayed = {0};
    char *why = NULL;
    int rc = -EIO;
    if (passer_open(&journal, live, "journal.ndjson", &live->journal, &why) &&
        passer_open(&trace, live, "trace.txt", &live->trace, &why) &&
        passer_open(&records, live, "records.ndjson", &live->records, &why)) {
        driver->tell.journal = &journal.sink;
        driver->tell.trace = &trace.sink;
        driver->tell.records = &records.sink;
        rc = cau_replay(run->journal, run->journal_size, driver, &replayed, &why);
        *ret_events = replayed.events;
        driver->tell.journal = &live->journal.sink;
        driver->tell.trace = &live->trace.sink;
        driver->tell.records = &live->records.sink;
    }
    struct passer *all[] = {&journal, &trace, &records};
    for (size_t i = 0; i < ARRAY_SIZE(all); i++) {
        if (rc != 0) { /* nothing is cut when it could not be read */
            all[i]->at = all[i]->end;
        }
        int cut = passer_done(all[i]);
        if (rc == 0 && cut != 0) {
            rc = cut;
            why = xasprintf("%s: cannot be truncated: %s", live->path, strerror(-cut));
        }
    }
    return rc == 0 ? 0 : refuse(run, why != NULL ? why : xstrdup(strerror(-rc)));
}

int run_resume(struct run *run)
{
    uint64_t events = 0, epoch = 0;
    int code = open_directory(run);
    if (run->live.path == NULL) {
        return code;
    }
    code = run_phases(run, (run_phase *[]){read_scenario, read_texts, open_cluster, NULL});
    code = code != 0 ? code : check_holder(run, &epoch);
    if (code != 0) {
        return code;
    }
    run_forecast_again(run);
    code = run_phases(run, (run_phase *[]){read_journal, read_scripts, saved_plan_reload,
                                           run_prepare, run_connect, NULL});
    code = code != 0 ? code : replay(run, &events);
    if (code != 0 || (code = saved_plan_resume(run)) != 0) {
        return code;
    }
    tell_lost(run, epoch);
    notice_open(run, &run->scenario->options);
    return run_drive(run, events > 0 ? CAU_EV_TAKEOVER : CAU_EV_START);
}
