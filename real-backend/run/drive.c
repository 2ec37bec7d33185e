/* See drive.h.
 *
 * The order of effects is the driver's: append, step, trace, sync, submit. What this file adds
 * comes after it, before the next event is waited for: the report is folded anew, the nodes' states
 * and the records are sent out. None of it decides anything, and a run that dies in between does it
 * again when it is resumed. */
#include "real-backend/run/drive.h"
#include "real-backend/run/account/account.h"
#include "real-backend/run/audit/starter.h"
#include "real-backend/run/marks/auto_rollback.h"
#include "real-backend/run/notice/notice.h"
#include "real-backend/run/rest.h"
#include "real-backend/run/saved_plan/saved_plan.h"

#include "core/cli/progress_log.h"
#include "core/driver/exit.h"
#include "core/driver/report/report.h"
#include "core/util/trust.h"

#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <sys/param.h>
#include <termios.h>
#include <unistd.h>

/* A node's turn adds some kilobytes to the journal. The rest is for long waits in a busy cluster.
 */
#define RESERVE_BYTES          ((off_t)4 << 20)
#define RESERVE_BYTES_PER_NODE ((off_t)512 << 10)

static struct real_backend *volatile asked; /* whom a signal tells */
static volatile sig_atomic_t signals;
static volatile sig_atomic_t begun;   /* the lock was asked for: there is a run to stop */
static volatile sig_atomic_t resting; /* it holds nothing of the cluster */

static void say_in_signal(const char *text)
{
    if (write(STDERR_FILENO, text, strlen(text)) < 0) {
        return; /* nobody reads it */
    }
}

static void on_signal(int number)
{
    (void)number;
    signals = signals + 1;
    if (!begun && asked != NULL) {
        say_in_signal("\ncaucus run: canceled before it started\n");
        real_backend_give_up(asked); /* it allows that in a signal handler */
    } else if (resting) {
        say_in_signal("\ncaucus run: no longer waiting; `caucus continue` waits again\n");
        _exit(CAU_EXIT_RESTING);
    } else if (signals == 1 && asked != NULL) {
        say_in_signal("\ncaucus run: stopping: nothing new is started, nodes return to service.");
        bool terminal = tcgetattr(STDERR_FILENO, &(struct termios){0}) == 0; /* signal-safe */
        say_in_signal(terminal ? "\n" : " ");
        say_in_signal("Press Ctrl-C again to quit immediately.\n");
        real_backend_ask(asked, CAU_REQUEST_STOP); /* it allows that in a signal handler */
    } else if (signals > 1) {
        say_in_signal("\ncaucus run: aborted; `caucus continue` continues the run\n");
        _exit(CAU_EXIT_INTERNAL);
    }
}

static void catch_signals(struct real_backend *backend)
{
    asked = backend;
    struct sigaction action = {.sa_handler = on_signal};
    sigaction(SIGINT, &action, NULL);
    sigaction(SIGTERM, &action, NULL);
    signal(SIGHUP, SIG_IGN); /* a terminal that goes away must not leave a node out of service */
}

bool run_release_signals(void)
{
    signal(SIGINT, SIG_DFL);
    signal(SIGTERM, SIG_DFL);
    return signals == 0;
}

/* ---- after a turn --------------------------------------------------------------------------- */

struct cau_status_run run_status(const struct run *run)
{
    struct cau_status_run status;
    run->driver.ops->status(run->driver.state, &status);
    return status;
}

char *run_read(const struct run *run, const char *name, size_t *ret_size)
{
    char *why = NULL, *text = run_live_read(&run->live, name, ret_size, &why);
    if (text == NULL) {
        run_say_why(run->request, why, 0);
    }
    return text;
}

/* Returns false if the disk lacks the space for returning the nodes to service. */
static bool reserve_space(struct run *run)
{
    off_t size = RESERVE_BYTES + (off_t)MIN(run->plan.node_count, 64u) * RESERVE_BYTES_PER_NODE;
    return run->plan.mode == CAU_MODE_WHAT_IF || run_live_reserve(&run->live, size);
}

static void watch_disk(struct run *run)
{
    if (run->ended) { /* the report needs that space, and little is left to record */
        run_live_release(&run->live);
        run_live_reserve(&run->live, RESERVE_BYTES / 8);
    } else if (!reserve_space(run) && !run->disk_full) {
        run->disk_full = true;
        run_say(run->request,
                "warning: %s: the disk is full; the run returns its nodes to service and stops",
                run->live.path);
        real_backend_ask(run->backend, CAU_REQUEST_STOP);
    }
}

static void send_records(struct run *run)
{
    struct cau_status_run status = run_status(run);
    if (!status.touched || status.state == CAU_RUN_ENDED || status.rests_until != 0) {
        return;
    }
    CAU_OWNED char *records = run_read(run, "records.ndjson", NULL);
    CAU_OWNED char *name = xasprintf("records-%" PRIu64 ".ndjson", status.epoch);
    if (records != NULL) {
        real_backend_save(run->backend, name, records);
        run_downtime_save(run);
        run_left_out_save(run);
    }
}

static void send_states(struct run *run)
{
    for (uint32_t i = 0; run->plan.mode != CAU_MODE_WHAT_IF && i < run->plan.node_count; i++) {
        if (run->states_due[i]) {
            run->states_due[i] = false;
            real_backend_tell_state(run->backend, i, cau_word_node_state(run->states[i]));
        }
    }
}

static void fetch_due(struct run *run)
{
    if (run->earlier_due) {
        run->earlier_due = false;
        run_fetch_earlier(run);
        run->report_due = run->records_due = true;
    }
    if (!run->continues || run->first_epoch != 0) { /* not before a predecessor's are merged */
        saved_plan_record_left_out(run);
    }
}

static void do_due(struct run *run)
{
    struct cau_status_run status = run_status(run);
    watch_disk(run);
    send_states(run);
    run_step(run, &status);
    if (status.rests_until != 0 && !resting) {
        run_say_why(run->request, run_rest_sentence(run, &status), 0);
    }
    resting = status.rests_until != 0;
    saved_plan_upload(run);
    run_upload_options(run);
    run_upload_starter(run);
    fetch_due(run);
    run_warn_of_pins(run);
    if (run->records_due) {
        run->records_due = false;
        send_records(run);
    }
    if (run->report_due && !real_backend_hurries(run->backend)) {
        run->report_due = false;
        if (!run->disk_full) { /* until the end it would only fail */
            run_write_report(run);
        }
    }
}

/* ---- the seam between ----------------------------------------------------------------------- */

static void seam_submit(struct cau_backend *backend, const struct cau_action *action)
{
    struct run *run = ((struct run_seam *)backend)->run;
    struct cau_backend *inner = real_backend_seam(run->backend);
    if (action->kind == CAU_ACT_SCAN) {
        fetch_due(run); /* it needs the pins of predecessors */
    }
    if (action->kind == CAU_ACT_SAVE_REPORT) {
        watch_disk(run);
    }
    if (action->kind == CAU_ACT_LOCK_WRITE && action->lock_want.phase != CAU_LOCK_FREE &&
        run->waiting.exit_code == 0) {
        run->waiting.exit_code = saved_plan_verify_at_lock(run, &action->lock_expect);
    }
    if (run->waiting.exit_code == 0) {
        inner->ops->submit(inner, action);
    }
}

/* What a signal handler said stands below the view, which then is shown anew below that. */
static void show(void *ctx)
{
    struct run *run = ctx;
    notice_tick(run);
    if (run->signals_seen != signals) {
        run->signals_seen = signals;
        cau_terminal_leave(run->request->terminal);
    }
    run_view_show(run, false);
}

/* The last state stays on the terminal, unless all there was to see is that it was ended. */
static void end_view(struct run *run)
{
    show(run);
    if (signals == 0 || begun) {
        run_view_show(run, true);
    }
    run_view_close(run);
}

/* The texts of updates come with an event and must outlive this process before the event does. */
static bool sync_updates(struct run *run)
{
    bool due = run->updates_due;
    run->updates_due = false;
    return !due || (fflush(run->live.updates) == 0 && fsync(fileno(run->live.updates)) == 0);
}

/* The driver's error keeps the end of the run out of the journal, so the run can be resumed. */
static void interrupt_for_password(struct run *run)
{
    run->driver.error = -EACCES;
    run->waiting.exit_code = CAU_EXIT_INPUT;
    if (run_status(run).touched) {
        run_say(run->request,
                "%s: the run was interrupted; with the right password, `caucus continue` "
                "continues it",
                run->live.path);
    }
}

static int seam_wait(struct cau_backend *backend, cau_msec deadline, struct cau_event *ret)
{
    struct run *run = ((struct run_seam *)backend)->run;
    struct cau_backend *inner = real_backend_seam(run->backend);
    if (run->waiting.exit_code != 0) {
        return -ECANCELED;
    }
    do_due(run);
    show(run);
    int rc = inner->ops->wait(inner, deadline, ret);
    if (rc == -EACCES) {
        interrupt_for_password(run);
    }
    if (rc > 0 && ret->kind == CAU_EV_VIEW && run->plan.mode == CAU_MODE_WHAT_IF) {
        preflight_add_refusals(run, &ret->view);
    }
    if (!sync_updates(run)) {
        run_say(run->request, "%s/updates.ndjson: cannot be written: %s", run->live.path,
                strerror(errno));
        return -EIO;
    }
    if (rc > 0 && ret->kind == CAU_EV_VIEW) {
        run_note_votes(run, &ret->view);
        cau_screen_note(&run->screen.quorum, &ret->view);
    }
    if (rc > 0) {
        run_waiting_on_event(&run->waiting, run, ret);
    }
    if (resting && run->waiting.exit_code == 0 && run_now() >= run_status(run).rests_until) {
        run->waiting.exit_code = saved_plan_verify_again(run);
    }
    return run->waiting.exit_code == 0 ? rc : -ECANCELED;
}

static const struct cau_backend_ops seam_ops = {"real", seam_submit, seam_wait};

/* ---- what the driver and the backend call --------------------------------------------------- */

static void note_state(struct run *run, uint32_t node, uint8_t state)
{
    run->states_due[node] |= run->states[node] != state;
    run->states[node] = state;
}

static void on_record(struct run *run, const struct cau_record *record)
{
    if (run->request->json) { /* whoever reads it went away: the run goes on */
        cau_record_write(&run->records_out.sink, record, &run->names);
        fflush(stdout);
    }
    bool no_lock = run->plan.mode == CAU_MODE_WHAT_IF && record->type == CAU_REC_ACTIVITY_ID_MAP;
    if (run->progress && !no_lock) {
        cau_log_progress(stderr, &run->names, record, false);
    }
    if (record->type == CAU_REC_ACTIVITY_ID_MAP) {
        run->continues = memcmp(&record->run, &run->plan.run, sizeof record->run) != 0;
    }
    notice_record(run, record);
    switch ((enum cau_record_type)record->type) {
    case CAU_REC_NODE_STATUS:
        if (record->conditions == 0) { /* the closing look changes no state */
            note_state(run, record->node, record->state);
        }
        break;
    case CAU_REC_NODE_RESULT:
        note_state(run, record->node, cau_result_state(record->status, record->why));
        if (record->canary && record->status == CAU_STATUS_SUCCEEDED) {
            run_downtime_record_canary(run, run->names.nodes[record->node]);
        }
        run->report_due = run->records_due = true;
        break;
    case CAU_REC_CLUSTER_RESULT:
        run->report_due = run->records_due = true;
        run->ended = true;
        break;
    case CAU_REC_ACTIVITY_ID_MAP:
        run->earlier_due = run->continues;
        run->first_epoch = run->first_epoch != 0 ? run->first_epoch : record->epoch;
        break;
    case CAU_REC_UPDATE_INSTALL_RESULT: /* a successor's scan would not find it any more */
        run->records_due = true;
        strv_add_once(&run->request->plan.installed_on, run->names.nodes[record->node]);
        break;
    case CAU_REC_UPDATE_INFO:
    case CAU_REC_UPDATE_WITHHELD:
    case CAU_REC_UPDATE_STAGING_RESULT:
    case CAU_REC_NODE_FACTS:
    case CAU_REC_TYPES:
        break;
    }
}

/* The core does not know the saved plan, whose last check may change the status [SPEC 3.6]. */
static void on_cluster_result(struct run *run, struct cau_record result)
{
    saved_plan_verify_at_end(run);
    result.status = run_verdict(run).status;
    on_record(run, &result);
}

static void on_action(void *ctx, const struct cau_action *action)
{
    if (action->kind == CAU_ACT_RECORD && action->record.type == CAU_REC_CLUSTER_RESULT) {
        on_cluster_result(ctx, action->record);
    } else if (action->kind == CAU_ACT_RECORD) {
        on_record(ctx, &action->record);
    } else if (action->kind == CAU_ACT_LOCK_WRITE) {
        begun = 1;
    }
}

static void on_update_line(void *ctx, const char *line, size_t size)
{
    struct run *run = ctx;
    fwrite(line, 1, size, run->live.updates); /* an error is found when it is synced */
    run->updates_due = true;
}

/* What the nodes keep of this run: report, result, records and journal. */
static char *saved_file(void *ctx, uint32_t index, char **ret_name)
{
    enum { REPORT, RESULT, RECORDS, JOURNAL, OPTIONS };
    struct run *run = ctx;
    uint64_t epoch = run_status(run).epoch;
    if (index == REPORT) {
        *ret_name = xstrdup("report.json");
        run_downtime_save(run);
        run_left_out_save(run);
        run_write_report(run);
        return run->report != NULL ? xstrdup(run->report) : NULL;
    }
    if (index == RESULT) {
        *ret_name = xstrdup(RUN_RESULT_FILE);
        return run_result_text(run);
    }
    if (index == RECORDS) {
        *ret_name = xasprintf("records-%" PRIu64 ".ndjson", epoch);
        return run_read(run, "records.ndjson", NULL);
    }
    if (index == JOURNAL) {
        *ret_name = xasprintf("journal-%" PRIu64 ".ndjson",
                              run->first_epoch != 0 ? run->first_epoch : epoch);
        return run_read(run, "journal.ndjson", NULL);
    }
    if (index == OPTIONS && run->plan.mode == CAU_MODE_RUN && run_load_past(run) != NULL) {
        *ret_name = xstrdup(RUN_OPTIONS_FILE);
        return run_format_options(run);
    }
    return NULL;
}

static void on_reply(void *ctx, const struct cau_action *action, const struct wire_said *reply)
{
    run_left_out_on_reply(ctx, action, reply);
    saved_plan_on_reply(ctx, action, reply);
}

static void say_sentence(void *ctx, const char *sentence)
{
    struct run *run = ctx;
    run_say(run->request, "note: %s", sentence);
}

/* ---- preparing ------------------------------------------------------------------------------ */

static int read_script(const struct run *run, const char *path, char **ret)
{
    char *why = NULL;
    size_t size = 0;
    if (path == NULL || *ret != NULL) {
        return 0;
    }
    *ret = cau_trust_read(path, &size, &why);
    if (*ret == NULL) {
        return run_say_why(run->request, why, CAU_EXIT_INPUT);
    }
    if (strlen(*ret) != size) {
        run_say(run->request, "%s: is not a script: it contains a zero byte", path);
        return CAU_EXIT_INPUT;
    }
    return 0;
}

/* "X (2)" is the program X. */
static const char *program_of(const struct scenario *scenario, const struct cau_options *options,
                              uint32_t plugin)
{
    return options->plugin_name_count > 0 ? options->plugin_names[plugin]
                                          : scenario->plugins[plugin].name;
}

struct wire_pair *run_arguments(const struct cau_options *options, uint32_t plugin,
                                uint32_t *ret_count)
{
    const struct cau_table *table = &options->plugin_arguments[plugin];
    struct wire_pair *pairs = xcalloc(table->count, sizeof *pairs);
    for (uint32_t i = 0; i < table->count; i++) {
        pairs[i] = (struct wire_pair){table->pairs[i].name, table->pairs[i].value};
    }
    *ret_count = table->count;
    return pairs;
}

int run_prepare(struct run *run)
{
    const struct cau_options *options = &run->scenario->options;
    int code = read_script(run, options->pre_script, &run->pre_script);
    if (code == 0) {
        code = read_script(run, options->post_script, &run->post_script);
    }
    for (uint32_t i = 0; code == 0 && i < run->plan.plugin_count; i++) {
        run->programs[i] = program_of(run->scenario, options, i);
        if (i < options->plugin_argument_count) {
            run->arguments[i] = run_arguments(options, i, &run->argument_counts[i]);
        }
    }
    run->selection = rollback_selection(options);
    run->states = xcalloc(run->plan.node_count, sizeof *run->states);
    run->states_due = xcalloc(run->plan.node_count, sizeof *run->states_due);
    run->out = xcalloc(run->plan.node_count, sizeof *run->out);
    run->gone_since = xcalloc(run->plan.node_count, sizeof *run->gone_since);
    run->sites = xcalloc(run->plan.node_count, sizeof *run->sites);
    for (uint32_t i = 0; i < run->plan.node_count; i++) {
        run->sites[i] = run->scenario->sites[run->scenario->nodes[i].site].name;
    }
    return code;
}

/* Messages name a service by its id, also one that an administrator adds during the run. */
static void learn_service_name(struct run *run, const char *name)
{
    struct cau_names *names = &run->names;
    if (cau_name_service(names, cau_service_id(name)) != NULL) {
        return;
    }
    for (uint32_t i = run->service_names.count; i < names->service_count; i++) {
        strv_add(&run->service_names, names->services[i]);
    }
    strv_add(&run->service_names, name);
    names->services = (const char *const *)run->service_names.list;
    names->service_count = run->service_names.count;
}

static void warn_about_added_nodes(struct run *run, const struct snapshot *snapshot)
{
    if (snapshot->node_count == run->seen_node_count) {
        return;
    }
    run->seen_node_count = snapshot->node_count;
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        const struct snapshot_node *node = &snapshot->nodes[i];
        bool is_added = node->facts.kind == CAU_KIND_MEMBER;
        for (uint32_t k = 0; is_added && k < run->plan.node_count; k++) {
            is_added = !streq(run->names.nodes[k], node->name);
        }
        if (is_added) {
            run->has_added_node = true;
            run_say(run->request,
                    "warning: %s was added to the cluster after this run began, so only the next "
                    "run updates it",
                    node->name);
        }
    }
}

static void on_snapshot(void *ctx, const struct guard *guard, cau_msec seen_at)
{
    const struct services *services = &guard->snapshot->services;
    for (uint32_t i = 0; i < services->count; i++) {
        if (services->list[i].failure_count > 0) {
            learn_service_name(ctx, services->list[i].name);
        }
    }
    warn_about_added_nodes(ctx, guard->snapshot);
    run_downtime_look(ctx, guard, seen_at);
}

int run_connect(struct run *run)
{
    const struct scenario_plugin *restarter =
        scenario_restarter(run->scenario, &run->scenario->options);
    const struct real_options options = {
        .cluster = &run->cluster,
        .plan = &run->plan,
        .names = &run->names,
        .sites = run->sites,
        .plugin_programs = run->programs,
        .arguments = (const struct wire_pair *const *)run->arguments,
        .argument_counts = run->argument_counts,
        .pre_script = run->pre_script,
        .post_script = run->post_script,
        .run_dir = run->live.path,
        .escapes = &run->scenario->options,
        .gates = run->scenario->options.gates,
        .gate_count = run->scenario->options.gate_count,
        .restart_plugin = restarter == NULL ? NULL : restarter->name,
        .configuration = run->scenario->options.configuration_name,
        .skip_checks = run->scenario->options.skip_update_checks,
        .reason = run->scenario->options.reason,
        .holder = run_tell_holder,
        .texts = run->texts,
        .report = saved_file,
        .say = say_sentence,
        .at_risk = preflight_on_risk,
        .on_reply = on_reply,
        .demand_old_packages = saved_plan_demand_old_packages,
        .beat = show,
        .looked = on_snapshot,
        .add_suspects = run_add_suspects,
        .list_used = run_list_used,
        .rolls_back = rollback_target(&run->scenario->options),
        .selection = run->selection,
        .plan_digest = saved_plan_digest(run),
        .ctx = run,
    };
    char *why = NULL;
    run->backend = real_backend_new(&options, &why);
    if (run->backend == NULL) {
        return run_say_why(run->request, why, CAU_EXIT_UNREACHABLE);
    }
    real_texts_on_line(run->texts, on_update_line, run);
    run_left_out_open(run);
    preflight_record_risks(run);
    run->seam = (struct run_seam){{&seam_ops}, run};
    cau_sink_file_init(&run->records_out, stdout, false);
    run->driver = (struct cau_driver){.ops = &cau_decider_core,
                                      .plan = &run->plan,
                                      .tell = {.names = &run->names,
                                               .label = "",
                                               .journal = &run->live.journal.sink,
                                               .trace = &run->live.trace.sink,
                                               .records = &run->live.records.sink},
                                      .backend = &run->seam.base,
                                      .leaves_at_rest = run->request->no_wait,
                                      .on_action = on_action,
                                      .on_action_ctx = run};
    return 0;
}

/* ---- all of it ------------------------------------------------------------------------------ */

int run_phases(struct run *run, run_phase *const *phases)
{
    int code = 0;
    for (; code == 0 && *phases != NULL; phases++) {
        code = (*phases)(run);
    }
    return code;
}

int run_drive(struct run *run, enum cau_event_kind first)
{
    struct cau_event event = {.at = run_now(), .kind = (uint8_t)first};
    if (first == CAU_EV_START && run->plan.mode != CAU_MODE_RECOVER && !reserve_space(run)) {
        run_say(run->request, "refused: %s: the disk is nearly full; free some space, or use --out",
                run->live.path);
        run_live_remove(&run->live);
        return CAU_EXIT_REFUSED;
    }
    run_view_open(run);
    begun = first == CAU_EV_TAKEOVER;
    catch_signals(run->backend);
    for (uint32_t i = 0; run->plan.mode == CAU_MODE_RECOVER && i < run->plan.node_count; i++) {
        real_backend_tell_state(run->backend, i, ""); /* of the run that is dead */
    }
    cau_turn(&run->driver, &event);
    run_waiting_begin(&run->waiting, run, first == CAU_EV_TAKEOVER);
    int rc = 0;
    if (run->waiting.exit_code == 0) {
        rc = cau_drive(&run->driver);
        do_due(run);
        real_backend_flush_states(run->backend);
    }
    end_view(run);
    if (run->waiting.exit_code != 0 || (signals > 0 && !begun)) {
        if (!run_status(run).touched) {
            run_live_remove(&run->live);
        }
        return run->waiting.exit_code != 0 ? run->waiting.exit_code : CAU_EXIT_CANCELED;
    }
    struct cau_status_run status = run_status(run);
    if (status.state != CAU_RUN_ENDED && (status.rests_until == 0 || rc != 0)) {
        run_say(run->request, "%s: the run was interrupted: %s; `caucus continue` continues it",
                run->live.path, strerror(rc < 0 ? -rc : EIO));
        return rc == -ECONNRESET ? CAU_EXIT_UNREACHABLE : CAU_EXIT_INTERNAL;
    }
    return run_finish(run);
}

void run_done(struct run *run)
{
    cJSON_Delete(run->past);
    cJSON_Delete(run->own_options);
    free(run->earlier_approval);
    cJSON_Delete(run->offers);
    cJSON_Delete(run->database_notes);
    run_waiting_end(&run->waiting, run);
    cau_driver_done(&run->driver);
    if (run->backend != NULL) {
        asked = NULL;
        run_step_done();
        real_backend_free(run->backend);
    }
    run_live_close(&run->live);
    scenario_plan_done(&run->made);
    real_cluster_done(&run->cluster);
    for (uint32_t i = 0; i < CAU_PLUGINS_MAX; i++) {
        free(run->arguments[i]);
    }
    cau_table_done(&run->selected);
    cau_journal_free(run->reader);
    real_texts_free(run->texts);
    scenario_free(run->scenario);
    free(run->foreseen);
    free(run->forecast);
    free(run->forecast_text);
    free(run->selection);
    strv_clear(&run->service_names);
    run_courses_done(&run->courses);
    free(run->journal);
    free(run->report);
    free(run->pre_script);
    free(run->post_script);
    free(run->gone_since);
    free(run->states);
    free(run->states_due);
    free(run->out);
    free(run->sites);
    cau_screen_done(&run->screen);
    preflight_clear(&run->preflight);
    stored_run_clear(&run->fetched);
    run_left_out_clear(&run->left_out);
    service_tracker_clear(&run->downtime.tracker);
    failback_watch_clear(&run->downtime.failback);
    auto_rollback_free(run->after);
}
