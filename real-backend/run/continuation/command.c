/* `caucus continue`: finds out how the last run stands, and chooses how to go on with it. It ends a
 * pause, resumes the run's directory, takes the run over, or repeats a run that has ended. */
#include "core/driver/exit.h"
#include "core/driver/times.h"
#include "real-backend/capture/scenario.h"
#include "real-backend/run/account/commands.h"
#include "real-backend/run/account/past.h"
#include "real-backend/run/continuation/liveness.h"
#include "real-backend/run/continuation/succession.h"
#include "real-backend/run/holder.h"
#include "real-backend/run/role/role.h"
#include "real-backend/run/waiting.h"

#include <sys/stat.h>
#include <unistd.h>

#define GO_ON        (-1) /* in place of an exit code */
#define WAIT_POLL_MS 2000

struct task {
    struct run_request *request;
    struct real_cluster cluster;
    struct real_answer answer;
    cau_msec answer_due; /* from the coordinator that has the lock */
    bool has_asked;
};

static void task_clear(struct task *task)
{
    real_answer_done(&task->answer);
    real_cluster_done(&task->cluster);
}

/* Prints why this process has nothing to do, and returns 0. */
static int conclude(const struct run_request *request, const char *message)
{
    fprintf(request->json ? stderr : stdout, "%s\n", message);
    if (stored_options_are_typed(request)) {
        run_say(request, "note: it keeps its own options");
    }
    return 0;
}

static int end_pause(const struct task *task)
{
    return run_send_request(task->request, &task->cluster, &task->answer, CAU_REQUEST_RESUME);
}

static bool is_stopping(const struct task *task)
{
    return run_read_progress(&task->answer.snapshot).stopping != CAU_WHY_NONE;
}

/* Returns whether a coordinator has accepted the last request, and thus proven that it lives. */
static bool has_answered(const struct task *task)
{
    return task->has_asked && task->answer.snapshot.request.id == 0;
}

static bool may_have_coordinator(const struct task *task)
{
    const struct snapshot *snapshot = &task->answer.snapshot;
    if (!run_lock_is_run(&snapshot->lock)) {
        return false;
    }
    enum run_liveness liveness = run_find_liveness(snapshot);
    /* A silent one is asked too, because the clocks may differ. */
    bool may_answer = run_now() < task->answer_due || has_answered(task);
    return liveness == RUN_ALIVE || (liveness != RUN_DEAD && !task->request->take_over &&
                                     (liveness == RUN_UNKNOWN || may_answer));
}

/* Returns 0 if it is worth waiting for a coordinator that has not answered, or is stopping. */
static int announce_wait(const struct task *task)
{
    const struct run_request *request = task->request;
    bool is_alive = run_find_liveness(&task->answer.snapshot) == RUN_ALIVE;
    if (!run_can_confirm(request) || (is_alive && !is_stopping(task))) {
        run_say(request, "%s",
                is_stopping(task) ? "the run is stopping; continue it once it has ended"
                                  : "no answer from the run within 10 s; it will continue when its "
                                    "coordinator is back");
        return CAU_EXIT_FAILED;
    }
    run_holder_print(request,
                     is_stopping(task) ? "note: the run is stopping: " : "note: no answer: ",
                     &task->answer.snapshot);
    run_say(
        request, "note: waiting until it has ended%s",
        is_alive
            ? ""
            : ", or has been silent for 6 minutes; if you know that it is dead, add --take-over");
    return 0;
}

/* Asks the coordinator to end any pause. Returns GO_ON once the lock is free, or its coordinator
 * counts as dead. A stop that is still to be accepted serves as the question. */
static int wait_for_coordinator(struct task *task)
{
    const struct run_request *request = task->request;
    const struct snapshot *snapshot = &task->answer.snapshot;
    task->answer_due = run_now() + RUN_REQUEST_MS;
    if (!may_have_coordinator(task)) {
        return GO_ON;
    }
    if (request->options.what_if || (run_find_liveness(snapshot) == RUN_ALIVE &&
                                     !is_stopping(task) && stored_options_are_typed(request))) {
        run_holder_print(request, "refused: the options cannot apply, because ", snapshot);
        return CAU_EXIT_LOCKED;
    }
    bool is_stop_due = snapshot->request.id != 0 && snapshot->request.kind == CAU_REQUEST_STOP;
    int code = is_stop_due ? 0 : end_pause(task);
    task->has_asked = true;
    task->answer_due = run_now() + RUN_REQUEST_MS;
    for (bool waits = false; code == 0;) {
        usleep((waits ? WAIT_POLL_MS : RUN_POLL_MS) * 1000);
        if ((code = run_refresh(request, &task->cluster, &task->answer)) != 0 ||
            !may_have_coordinator(task)) {
            return code != 0 ? code : GO_ON;
        }
        if (has_answered(task) && !is_stopping(task)) {
            return conclude(request, "the run continues");
        }
        if (!waits && run_now() >= task->answer_due) {
            waits = true;
            code = announce_wait(task);
        }
    }
    return code;
}

static bool has_same_nodes(const struct task *task)
{
    size_t size = 0;
    CAU_OWNED void *progress = wire_base64_read(task->answer.snapshot.progress, &size);
    CAU_OWNED char *why = NULL, *plugin = xstrdup("any");
    struct scenario *now = capture_scenario(&task->answer, &plugin, 1, &why);
    bool is_same = now != NULL &&
                   cau_progress_fits(progress, size, now->node_count, scenario_nodes_digest(now));
    scenario_free(now);
    return is_same;
}

/* The directory has the run's secrets and scripts, but its journal fixes options and nodes. */
static bool can_resume(const struct task *task, const char *directory)
{
    CAU_AT_END(run_manifest_done) struct run_manifest manifest = {0};
    CAU_OWNED char *why = NULL;
    return directory != NULL && !stored_options_are_typed(task->request) &&
           !task->request->options.what_if && run_manifest_read(&manifest, directory, &why) == 0 &&
           !manifest.ended && manifest.core == CAU_CORE_VERSION &&
           !ends_with(directory, WIRE_ROLE_ENDING);
}

static int resume(const struct task *task, const char *directory)
{
    struct run_request *request = task->request;
    if (run_live_is_in_use(directory)) {
        return conclude(request, "the run continues; its coordinator is on this machine");
    }
    CAU_OWNED char *question =
        xasprintf("Continue that run of cluster %s?", capture_name(&task->answer));
    int code = run_confirm(request, question);
    code = code == 0 && request->ends_pause ? end_pause(task) : code;
    request->resume = true;
    request->resume_dir = directory;
    request->same_options = false;
    return code != 0 ? code : run_cmd_run(request);
}

static bool is_up_to_role(const struct task *task, const cJSON *record)
{
    CAU_AT_END(role_done) struct role role = {0};
    const struct role_place place = {task->request, &task->cluster, task->answer.contact};
    return json_get_bool(record, "ByRole") && !stored_options_are_typed(task->request) &&
           !task->request->options.what_if && role_read(&role, &place) == 0 && role.enabled;
}

/* Starts a coordinator with the run's stored options. */
static int coordinate(struct task *task, const cJSON *past, enum stored_use use)
{
    struct run_request *request = task->request;
    const cJSON *record = past_last_options(past);
    bool is_stored = json_get(record, "Profile") != NULL;
    if (request->plan.json != NULL || (!is_stored && stored_options_are_typed(request))) {
        request->same_options = false; /* the command line has them */
        return run_cmd_run(request);
    }
    if (!is_stored) {
        CAU_OWNED char *cluster = run_cluster_argument(request);
        CAU_OWNED char *command = run_format_old_command(cluster, record);
        run_say(request,
                "refused: no node has the options of that run; continue it with `%s%s`, and add "
                "any that this lacks",
                command, request->take_over ? " --take-over" : "");
        return CAU_EXIT_REFUSED;
    }
    int code = stored_options_apply(request, &task->answer.snapshot, record, use);
    return code != 0 ? code : run_cmd_run(request);
}

static void log_state(const struct task *task, const char *id, const char *state)
{
    size_t size = 0;
    CAU_OWNED void *progress = wire_base64_read(task->answer.snapshot.progress, &size);
    uint32_t all, done = cau_progress_count_done(progress, size, &all);
    run_say(task->request, "note: run %.8s has finished %u of %u nodes, and %s", id, done, all,
            state);
}

/* The run has a dead coordinator, or is waiting for a window or another coordinator. */
static int continue_unfinished(struct task *task, struct cau_guid run)
{
    struct run_request *request = task->request;
    const struct snapshot *snapshot = &task->answer.snapshot;
    const struct run_progress progress = run_read_progress(snapshot);
    bool is_locked = run_lock_is_run(&snapshot->lock);
    char id[37], owner[37];
    JSON_OWNED *past =
        past_fetch_options(request, &task->cluster, &task->answer, NULL, cau_word_guid(run, id));
    const cJSON *record = past_last_options(past);
    request->ends_pause =
        (progress.is_paused || snapshot->request.id != 0) && !request->options.what_if;
    if (!is_locked &&
        (is_up_to_role(task, record) || (request->ends_pause && !run_can_confirm(request)))) {
        int code = request->ends_pause ? end_pause(task) : 0;
        return code != 0 ? code
                         : conclude(request, "the run is waiting for its next window or "
                                             "coordinator, and continues then");
    }
    if (!is_locked && snapshot->lock.phase != CAU_LOCK_FREE &&
        !run_lock_has_expired(&snapshot->lock)) {
        return run_holder_refuse(request, snapshot); /* a person holds the lock */
    }
    log_state(task, id,
              !is_locked                          ? "is waiting for a window or a coordinator"
              : progress.stopping != CAU_WHY_NONE ? "was stopping when it lost its coordinator; it "
                                                    "ends now, so continue it again after that"
                                                  : "has lost its coordinator");
    CAU_OWNED char *directory =
        run_live_find(is_locked ? cau_word_guid(snapshot->lock.owner, owner)
                                : json_get_string(record, "Coordinator", ""));
    bool resumes = can_resume(task, directory) && has_same_nodes(task);
    if (resumes || request->options.what_if) {
        if (record != NULL) {
            stored_options_print(request, record);
        }
        return resumes ? resume(task, directory) : 0;
    }
    request->take_over = is_locked;
    request->dead_stamp = is_locked ? snapshot->lock.stamp : 0;
    return coordinate(task, past, STORED_TO_CONTINUE);
}

static bool has_leftovers(const struct snapshot *snapshot)
{
    MARKS marks = {0};
    marks_parse(&marks, snapshot->marks);
    bool found = marks.count > 0 || snapshot->bans.count > 0;
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        found |= snapshot->nodes[i].facts.standby == CAU_STANDBY_OURS ||
                 snapshot->nodes[i].facts.restart_needed;
    }
    return found;
}

static int continue_ended(struct task *task, cJSON *past)
{
    struct run_request *request = task->request;
    bool is_finished = json_get_bool(past, "Finished");
    if (run_waiting_exists(request, &task->cluster, &task->answer)) {
        run_say(request, "refused: a run of another machine is waiting for its first window; "
                         "continue it there, or cancel it with `caucus stop`");
        return CAU_EXIT_REFUSED;
    }
    if (json_get(past, "RunId") == NULL) {
        run_say(request, "there is no run to continue on cluster %s", capture_name(&task->answer));
        return CAU_EXIT_REFUSED;
    }
    if (json_get(past, "Finished") == NULL && !stored_options_are_typed(request)) {
        run_say(
            request,
            "refused: an earlier version made the last run; `caucus status` shows what remains");
        return CAU_EXIT_REFUSED;
    }
    if (is_finished && !has_leftovers(&task->answer.snapshot)) {
        fprintf(request->json ? stderr : stdout,
                "nothing remains of the last run, %.8s, which succeeded on %.10s; `caucus run` "
                "starts a new one\n",
                json_get_string(past, "RunId", ""), json_get_string(past, "Timestamp", ""));
        return 0;
    }
    if (is_finished) { /* what remains after a rollback is the update */
        cJSON_DeleteItemFromObjectCaseSensitive(past, "Rollback");
    }
    const cJSON *record = past_last_options(past);
    run_say(request, "note: %s %.8s has ended; a new run does what remains",
            json_get(past, "Rollback") != NULL ? "rollback" : "run",
            json_get_string(record, "RunId", json_get_string(past, "RunId", "")));
    if (json_get(past, "Rollback") != NULL || !is_up_to_role(task, record)) {
        return coordinate(task, past, STORED_TO_REPEAT);
    }
    int code =
        run_confirm(request, "The self-updating role made that run. Let it start another now?");
    request->word = "run-now";
    return code != 0 ? code : run_cmd_role(request);
}

/* The cluster knows nothing of a run that was interrupted before it took the lock. */
static char *find_newer_directory(const struct task *task, const cJSON *past)
{
    CAU_OWNED char *home = run_live_home(), *why = NULL;
    char *directory = home != NULL ? run_live_unfinished(home, task->request->cluster, &why) : NULL;
    CAU_OWNED char *journal = xasprintf("%s/journal.ndjson", wire_text(directory));
    struct stat about;
    cau_msec stored_at = 0;
    cau_parse_time(json_get_string(past, "Timestamp", ""), &stored_at);
    if (!can_resume(task, directory) || stat(journal, &about) != 0 || about.st_size == 0 ||
        about.st_mtime <= cau_msec_max(stored_at, task->answer.snapshot.lock.stamp) / 1000) {
        cau_replace(&directory, NULL);
    }
    return directory;
}

int run_cmd_continue(struct run_request *request)
{
    CAU_AT_END(task_clear) struct task task = {.request = request};
    const struct snapshot *snapshot = &task.answer.snapshot;
    struct cau_rest rest;
    if (request->resume || request->when_expired) {
        return run_cmd_run(request);
    }
    int code = run_reach(request, &task.cluster, &task.answer);
    if (code != 0 || (code = wait_for_coordinator(&task)) != GO_ON) {
        return code;
    }
    request->same_options = true;
    request->take_over = false;
    if (run_lock_is_run(&snapshot->lock)) {
        return continue_unfinished(&task, snapshot->lock.run);
    }
    JSON_OWNED *past = past_fetch_options(request, &task.cluster, &task.answer, NULL, NULL);
    CAU_OWNED char *directory = find_newer_directory(&task, past);
    if (run_rests(snapshot, &rest) &&
        (request->waiting_first || !past_is_unfinished_beside(past, rest.run))) {
        return continue_unfinished(&task, rest.run);
    }
    if (directory == NULL) {
        return continue_ended(&task, past);
    }
    run_say(request, "note: the run in %s has not begun yet", directory);
    return resume(&task, directory);
}
