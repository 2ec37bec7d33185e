/* `caucus run` and `caucus recover`: from a command line and a look at the cluster to a plan. */
#include "core/cli/calendar.h"
#include "core/cli/options_notes.h"
#include "core/driver/exit.h"
#include "real-backend/capture/names.h"
#include "real-backend/capture/scenario.h"
#include "real-backend/coordinator/session_sudo.h"
#include "real-backend/run/account/past.h"
#include "real-backend/run/account/question.h"
#include "real-backend/run/audit/selection.h"
#include "real-backend/run/check/check.h"
#include "real-backend/run/continuation/liveness.h"
#include "real-backend/run/continuation/succession.h"
#include "real-backend/run/drive.h"
#include "real-backend/run/forecast.h"
#include "real-backend/run/history/approved.h"
#include "real-backend/run/holder.h"
#include "real-backend/run/marks/auto_rollback.h"
#include "real-backend/run/nodes.h"
#include "real-backend/run/notice/notice.h"
#include "real-backend/run/rest.h"
#include "real-backend/run/saved_plan/saved_plan.h"

#include <time.h>
#include <unistd.h>

/* Rows of the pool that all nodes share; few bytes each. */
#define ROWS_MAX (UINT32_C(1) << 20)

#define ABLE_MS 30000

/* ---- may it begin? -------------------------------------------------------------------------- */

static bool will_update(const struct run_request *request)
{
    return request->command->which == RUN_RUN && !request->options.force_recovery;
}

static bool asks(const struct run_request *request)
{
    const struct cau_options *options = &request->options;
    bool declined = cau_option_is_given(options, cau_option_find("confirm")) && !options->confirm;
    return !options->force && !options->what_if && !declined;
}

bool run_can_confirm(const struct run_request *request)
{
    return request->options.force || request->options.what_if ||
           (isatty(STDIN_FILENO) && isatty(STDERR_FILENO));
}

static int check_can_ask(const struct run_request *request)
{
    if (run_can_confirm(request)) {
        return 0;
    }
    run_say(request, "cannot ask for confirmation without a terminal; use --force");
    return CAU_EXIT_USAGE;
}

int run_confirm(const struct run_request *request, const char *question)
{
    char line[64] = "";
    int code = check_can_ask(request);
    if (code != 0 || !asks(request)) {
        return code;
    }
    fprintf(stderr, "%s [y/N] ", question);
    fflush(stderr);
    if (fgets(line, sizeof line, stdin) != NULL && (line[0] == 'y' || line[0] == 'Y')) {
        return 0;
    }
    run_say(request, "canceled; nothing was changed");
    return CAU_EXIT_REFUSED;
}

/* Returns the question for a lock that another coordinator has, or had last; malloc'd. */
static char *format_question_about_other(const struct run *run)
{
    char ago[RUN_AGO];
    if (run->other_heard_at > 0 && !run->other_is_dead) {
        fprintf(stderr,
                "The other coordinator was last seen %s ago and may be alive. It would lose the "
                "lock and stop.\n",
                run_ago(run_now() - run->other_heard_at, ago));
    }
    if (run->plan.mode == CAU_MODE_RECOVER) {
        return xasprintf("Clear the lock of cluster %s%s?", run->names.cluster,
                         run->other_heard_at > 0 ? ", and end the run that holds it"
                                                 : ", which nobody holds now");
    }
    return xasprintf(run->request->when_expired
                         ? "Wait until the lock of cluster %s has expired, then continue its run?"
                         : "Take over the run of cluster %s?",
                     run->names.cluster);
}

static bool begins_update(const struct run *run)
{
    return will_update(run->request) && !run->continues && !run->plan.policy.rollback;
}

static int ask(struct run *run)
{
    CAU_OWNED char *question = NULL;
    uint32_t count = 0;
    if (!asks(run->request) || (begins_update(run) && !question_is_needed(run))) {
        return 0;
    }
    for (uint32_t i = 0; i < run->plan.node_count; i++) {
        count += !run->plan.nodes[i].excluded;
    }
    if (run->continues && run->plan.window_count > 0 && run->plan.windows[0].opens > run_now()) {
        const struct cau_options *options = &run->request->options;
        fprintf(stderr, "The next window opens on %s.\n",
                cau_calendar_say(options->windows, options->window_count,
                                 run->plan.windows[0].opens, (char[CAU_MOMENT_MAX]){0}));
    }
    bool is_proven = run->request->dead_stamp != 0 && run->other_is_dead;
    if (run->plan.mode == CAU_MODE_RECOVER ||
        (run->plan.takeover != CAU_TAKEOVER_REFUSE && !is_proven)) {
        question = format_question_about_other(run);
    } else if (run->continues) {
        question = xasprintf("Continue that run of cluster %s?", run->names.cluster);
    } else {
        if (begins_update(run)) {
            question_print(run);
        } else if (run->selection != NULL && !run->request->json) { /* dependencies may widen it */
            run_preview(run);
        }
        question = xasprintf("%s %u node%s of cluster %s, restarting them if needed?",
                             run->plan.policy.rollback ? "Roll back" : "Update", count,
                             count == 1 ? "" : "s", run->names.cluster);
    }
    return run_confirm(run->request, question);
}

/* ---- the plan ------------------------------------------------------------------------------- */

/* The zero of the snapshots' time: a run that is taken over began before us. */
static cau_msec start_of(const struct run *run, const struct snapshot *snapshot)
{
    size_t size = 0;
    cau_msec start = 0;
    CAU_OWNED void *progress = wire_base64_read(snapshot->progress, &size);
    return run->continues && cau_progress_began(progress, size, &start) ? start : run_now();
}

/* A bundle's guest nodes are no nodes of a run, but earlier versions demanded their exclusion. */
static void drop_bundle_guests(struct cau_options *options, const struct services *services)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < options->exclude_count; i++) {
        const struct service_guest *guest = services_find_guest(services, options->exclude[i]);
        if (guest != NULL && guest->bundle) {
            free(options->exclude[i]);
        } else {
            options->exclude[kept++] = options->exclude[i];
        }
    }
    options->exclude_count = kept;
}

void run_set_options(const struct cau_options *options, const struct snapshot *snapshot,
                     struct scenario *scenario)
{
    struct cau_options *places[] = {&scenario->options, &scenario->coordinators[0].options};
    for (size_t i = 0; i < ARRAY_SIZE(places); i++) {
        struct cau_options copy;
        cau_options_copy(&copy, options);
        cau_replace(&copy.credential, NULL); /* how nodes are reached is not the run's policy */
        cau_options_begin_layer(&copy);
        drop_bundle_guests(&copy, &snapshot->services);
        capture_map_options(snapshot, &copy);
        cau_options_done(places[i]);
        *places[i] = copy;
    }
}

struct scenario *run_scenario(const struct real_answer *answer, const struct run_told *told,
                              const struct cau_options *options, char **reterr_why)
{
    struct scenario *scenario = NULL;
    if (options->plugin_name_count > 0) {
        scenario =
            capture_scenario(answer, options->plugin_names, options->plugin_name_count, reterr_why);
    } else {
        CAU_OWNED char *usual = run_nodes_plugin(answer, told, options, reterr_why);
        scenario = usual == NULL ? NULL : capture_scenario(answer, &usual, 1, reterr_why);
    }
    if (scenario != NULL) {
        run_set_options(options, &answer->snapshot, scenario);
        scenario->start_ms = run_now();
    }
    return scenario;
}

/* Whoever wants a new run must hear that this is not one. */
static bool tell_of_rest(const struct run *run, const struct snapshot *snapshot)
{
    const struct run_request *request = run->request;
    struct cau_rest rest;
    char began[CAU_MOMENT_MAX];
    if (!will_update(request) || !run_rests(snapshot, &rest)) {
        return false;
    }
    size_t size = 0;
    CAU_OWNED void *progress = wire_base64_read(snapshot->progress, &size);
    cau_calendar_say(NULL, 0, rest.began, began);
    if (cau_progress_selection(progress, size) == 0 && /* of 0.8.0, which has no names */
        !cau_progress_fits(progress, size, run->scenario->node_count,
                           scenario_nodes_digest(run->scenario))) {
        run_say(request,
                "note: the run started on %s is not finished, but the cluster's nodes have changed "
                "since then; a new run replaces it",
                began);
        return false;
    }
    if (!request->same_options) {
        run_say(request,
                "note: the run started on %s is not finished, and is continued with the remaining "
                "nodes; to start a new run instead, first use `caucus recover %s`",
                began, request->cluster);
    }
    return !request->options.what_if;
}

static int discover(struct run *run, const struct real_answer *answer, const struct run_told *told)
{
    const struct snapshot *snapshot = &answer->snapshot;
    char *why = NULL;
    struct scenario *scenario = run_scenario(answer, told, &run->request->options, &why);
    if (scenario == NULL) {
        return run_say_why(run->request, why, CAU_EXIT_REFUSED);
    }
    run->scenario = scenario;
    if (cau_options_fit(&scenario->options, scenario->node_count, &why) != 0 ||
        cau_options_fit(&scenario->coordinators[0].options, scenario->node_count, &why) != 0) {
        return run_say_why(run->request, why, CAU_EXIT_USAGE);
    }
    scenario->coordinators[0].takeover = run_takes_over(run->request, snapshot) ? CAU_TAKEOVER_NOW
                                         : run->request->when_expired ? CAU_TAKEOVER_EXPIRED
                                                                      : CAU_TAKEOVER_REFUSE;
    run->continues =
        scenario->coordinators[0].takeover != CAU_TAKEOVER_REFUSE || tell_of_rest(run, snapshot);
    scenario->start_ms = start_of(run, snapshot);
    return 0;
}

static void hear_able(void *ctx, const struct wire_said *said)
{
    struct scenario_plugin *plugin = ctx;
    if (said->kind == WIRE_NOTE && strcmp(wire_text(said->name), "live") == 0) {
        plugin->live = true;
    } else if (said->kind == WIRE_NOTE && strcmp(wire_text(said->name), "reboot") == 0) {
        plugin->reboot = (struct scenario_dist){.law = LAW_FIXED};
    }
}

/* Which plug-ins say that their updates may be installed while roles still run, or that they can
 * restart a node. The helper's own never do. One that does not answer does not either: its scan
 * will say what is wrong. */
static void ask_able(struct run *run, const struct real_answer *answer)
{
    for (uint32_t i = 0; i < run->scenario->plugin_count; i++) {
        struct scenario_plugin *plugin = &run->scenario->plugins[i];
        struct wire_request request = {.verb = WIRE_ABLE, .plugin = plugin->name};
        CAU_OWNED char *why = NULL;
        if (!wire_is_reserved(plugin->name)) {
            real_ask(&run->cluster, answer->contact, &request, ABLE_MS, hear_able, plugin, &why);
        }
    }
}

static int make_plan(struct run *run)
{
    char *why = NULL;
    uint64_t rows = (uint64_t)run->scenario->node_count * CAU_UPDATES_PER_NODE_DEFAULT;
    if (scenario_plan_init(&run->made, run->scenario, 0, 0, &why) != 0) {
        return run_say_why(run->request, why, CAU_EXIT_USAGE);
    }
    run->plan = run->made.plan;
    run->plan.max_updates_total = rows < ROWS_MAX ? (uint32_t)rows : ROWS_MAX;
    run->plan.selection_digest = run->selection_digest;
    run->plan.dead_stamp = run->request->dead_stamp;
    run->names = run->made.names;
    for (uint32_t i = 0; i < run->plan.node_count; i++) {
        run->made.nodes[i].coordinates =
            strcmp(run->names.nodes[i], wire_text(run->request->as_role)) == 0;
    }
    run->texts = real_texts_new();
    real_texts_attach(run->texts, &run->names);
    int code = run_draw_guid(run->request, &run->plan.run);
    return code != 0 ? code : run_draw_guid(run->request, &run->plan.orchestrator);
}

/* Refuses a run that includes remote or guest nodes. A scan leaves them out by itself. */
static int check_kinds(struct run *run)
{
    CAU_TEXT(names);
    bool is_scan = run->request->command->which == RUN_SCAN;
    for (uint32_t i = 0; i < run->plan.node_count; i++) {
        if (run->scenario->nodes[i].kind != CAU_KIND_MEMBER && !run->plan.nodes[i].excluded) {
            cau_text_item(&names, ",", "%s", run->names.nodes[i]);
            run->made.nodes[i].excluded = is_scan;
        }
    }
    if (names.size == 0 || run->plan.mode == CAU_MODE_RECOVER) {
        return 0;
    }
    if (is_scan) {
        run_say(run->request, "note: remote and guest nodes are not covered: %s", names.data);
        return 0;
    }
    run_say(run->request,
            "no run updates Pacemaker Remote or guest nodes. Add `--exclude %s`, or exclude each "
            "for good with `caucus run %s --suspend-node NAME`. To update one by hand, see \"A "
            "Pacemaker Remote node\" in the manual's DISTRIBUTIONS.md",
            names.data, run->request->cluster);
    return CAU_EXIT_REFUSED;
}

static void warn_options(const struct run *run)
{
    const char *sentences[8];
    size_t count = cau_options_warnings(&run->request->options, run->plan.plugin_count, sentences,
                                        ARRAY_SIZE(sentences));
    for (size_t i = 0; i < count; i++) {
        run_say(run->request, "note: %s", sentences[i]);
    }
    if (cau_options_raise_max_lost(&run->request->options)) {
        run_say(run->request, CAU_MAX_LOST_NOTE, run->request->options.policy.max_failed_nodes);
    }
}

/* Somebody else is at work. The core would say so as well, but only after the question whether to
 * begin. A lock of the future is the core's to refuse: the clocks differ. */
static bool is_taken(const struct run *run, const struct snapshot *snapshot)
{
    const struct run_request *request = run->request;
    const struct cau_lock *lock = &snapshot->lock;
    cau_msec silent = run_now() - lock->stamp;
    return will_update(request) && !run_takes_over(run->request, snapshot) &&
           !request->when_expired && lock->phase != CAU_LOCK_FREE && silent < CAU_LOCK_EXPIRY_MS &&
           silent > -CAU_LOCK_SKEW_MS;
}

static void note_other(struct run *run, const struct snapshot *snapshot)
{
    if (snapshot->lock.phase != CAU_LOCK_FREE) {
        run->other_heard_at = snapshot->lock.stamp;
        run->other_is_dead = run_find_liveness(snapshot) >= RUN_DEAD;
    }
}

/* May this run begin, as far as the lock tells? */
static int check_lock(const struct run *run, const struct snapshot *snapshot)
{
    bool goes_on = run->request->take_over || run->request->when_expired;
    if (goes_on && snapshot->lock.phase == CAU_LOCK_FREE && !run_rests(snapshot, NULL)) {
        run_say(run->request, "there is no run to take over: the cluster's lock is free");
        return CAU_EXIT_REFUSED;
    }
    cau_msec dead_stamp = run->request->dead_stamp;
    return is_taken(run, snapshot) || (dead_stamp != 0 && snapshot->lock.stamp != dead_stamp)
               ? run_holder_refuse(run->request, snapshot)
               : 0;
}

/* Somebody is about to read it, or to ask the role when it will end, and the whole run is still
 * ahead; or the windows need it. */
static bool wants_forecast(const struct run *run)
{
    const struct run_request *request = run->request;
    bool read = !request->json && !run->continues &&
                (asks(run->request) || request->options.what_if || request->as_role != NULL);
    return !request->no_forecast && real_kinds[run->cluster.kind].is_cluster &&
           request->command->which == RUN_RUN && run->plan.mode != CAU_MODE_RECOVER &&
           !run->plan.policy.rollback && (read || cau_options_need_estimate(&request->options));
}

/* A successor that omits an option would drop its protection. */
static void warn_of_other_options(const struct run *run, const struct snapshot *snapshot)
{
    size_t size = 0;
    CAU_OWNED void *progress = wire_base64_read(snapshot->progress, &size);
    bool is_stored = run->request->stored != NULL &&
                     (run->request->same_options || !stored_options_are_typed(run->request));
    if (run->continues && !is_stored && !cau_auto_rollback_is(&run->plan.policy) &&
        cau_progress_policy_differs(progress, size, run->plan.policy_digest)) {
        run_say(
            run->request,
            "warning: the run had other options until now, which the remaining nodes do not get; "
            "`caucus continue` would keep its site order, exclusions, windows, gates and scripts");
    }
}

/* This follows make_plan, because the arguments change as nodes are updated, and the policy's
 * digest must not. */
static int select_updates(struct run *run, const struct real_answer *answer)
{
    const struct run_request *request = run->request;
    int code = selection_resolve(&run->selected, request, &run->cluster, answer, run->continues);
    selection_apply(&run->scenario->options, &run->selected);
    selection_apply(&run->scenario->coordinators[0].options, &run->selected);
    return code;
}

/* `told` is what the nodes have reported, or NULL. */
static int plan_from(struct run *run, const struct real_answer *answer, const struct run_told *told)
{
    int code = discover(run, answer, told);
    if (code != 0) {
        return code;
    }
    run_nodes_mark_roles(run->scenario, &answer->snapshot, told);
    ask_able(run, answer);
    code = run_phases(run, (run_phase *[]){make_plan, check_kinds, NULL});
    code = code != 0 ? code : run_approve(run, answer);
    code = code != 0 ? code : select_updates(run, answer);
    if (code != 0) {
        return code;
    }
    if (will_update(run->request)) {
        run_keep_apart(run, answer);
    }
    warn_options(run);
    warn_of_other_options(run, &answer->snapshot);
    run_warn(run, answer, told);
    if ((code = saved_plan_verify(run, answer)) != 0) {
        return code;
    }
    if (run->forecast == NULL && wants_forecast(run)) {
        run_forecast(run, answer);
    }
    if (begins_update(run) && asks(run->request)) {
        question_prepare(run, answer);
    }
    if (run->after != NULL) {
        auto_rollback_limit(run);
        return 0;
    }
    return will_update(run->request) ? run_rest_plan(run) : 0;
}

int run_plan(struct run *run)
{
    const struct run_request *request = run->request;
    RUN_ANSWER answer = {0};
    struct run_told *told = NULL;
    int code = run_reach(request, &run->cluster, &answer);
    code = code != 0 ? code : check_lock(run, &answer.snapshot);
    if (code == 0 && will_update(request) && (code = run_follow_predecessor(run, &answer)) == 0) {
        run->own_options = stored_options_describe(request); /* before a rollback adds its own */
        code = saved_plan_verify_configuration(run, &answer);
    }
    if (code == 0 && will_update(request)) {
        code = auto_rollback_apply_marks(run, &answer);
    }
    if (code != 0) {
        return code;
    }
    note_other(run, &answer.snapshot);
    if (will_update(request)) {
        bool in_progress =
            answer.snapshot.lock.phase != CAU_LOCK_FREE &&
            (run_takes_over(run->request, &answer.snapshot) || request->when_expired);
        code = preflight_check(run, &answer, in_progress, &told);
        run_read_past(run, &answer, told);
    } else if (request->options.force_recovery) { /* for its advice */
        run->past = past_fetch_options(request, &run->cluster, &answer, NULL, NULL);
    } else if (request->command->which == RUN_SCAN) {
        told = run_nodes_ask(&run->cluster, &answer.snapshot, NULL, NULL, NULL, RUN_ASK_MS);
    }
    if (session_sudo_refuser() != NULL) {
        code = CAU_EXIT_INPUT;
    }
    if (code == 0) {
        code = plan_from(run, &answer, told);
    }
    run_nodes_done(told, &answer.snapshot);
    return code;
}

/* ---- the directory -------------------------------------------------------------------------- */

/* CLUSTER-20300101T000000Z-RUN, among the runs of this host. */
static char *usual_place(const struct run *run)
{
    char when[32], guid[37];
    time_t now = time(NULL);
    struct tm utc;
    CAU_OWNED char *home = run_live_home();
    if (home == NULL || gmtime_r(&now, &utc) == NULL ||
        strftime(when, sizeof when, "%Y%m%dT%H%M%SZ", &utc) == 0) {
        return NULL;
    }
    return xasprintf("%s/%s-%s-%.8s%s", home, run->names.cluster, when,
                     cau_word_guid(run->plan.run, guid),
                     run->request->as_role != NULL ? WIRE_ROLE_ENDING : "");
}

static int make_directory(struct run *run)
{
    CAU_OWNED char *usual = usual_place(run);
    char *why = NULL;
    const struct run_live_new what = {
        .path = run->request->out != NULL ? run->request->out : usual,
        .spelled = run->request->cluster,
        .credential = run->request->options.credential,
        .scenario = run->scenario,
        .plan = &run->plan,
        .pre_script = run->pre_script,
        .post_script = run->post_script,
        .argc = run->request->argc,
        .argv = run->request->argv,
        .settings = run->request->settings,
        .setting_count = run->request->setting_count,
        .kind = run->cluster.kind,
        .listed = usual,
    };
    if (what.path == NULL) {
        run_say(run->request, "no directory for this run; choose one with --out DIR");
        return CAU_EXIT_INTERNAL;
    }
    int code = run_live_create(&run->live, &what, &why);
    if (code == 0 && !run->continues) {
        run_forecast_keep(run);
    }
    return code == 0 ? 0 : run_say_why(run->request, why, code);
}

/* Nobody can mend a receiver when the role runs, and that must not cost the update. */
static int open_notices(struct run *run)
{
    char *why = run->request->as_role == NULL ? notice_check(&run->request->options) : NULL;
    if (why != NULL) {
        return run_say_why(run->request, why, CAU_EXIT_INPUT);
    }
    notice_open(run, &run->request->options);
    return 0;
}

static int init_driver(struct run *run)
{
    const char *why = NULL;
    int rc = cau_driver_init(&run->driver, &why);
    if (rc != 0) {
        run_say(run->request, "%s", why != NULL ? why : strerror(-rc));
    }
    return rc == 0 ? 0 : CAU_EXIT_INTERNAL;
}

static int begin(struct run *run)
{
    const char *out = run->request->out;
    if (out != NULL && run_live_is_there(out)) {
        run_say(run->request, RUN_LIVE_IS_THERE, out, out);
        return CAU_EXIT_INPUT;
    }
    int code = run_phases(run, (run_phase *[]){open_notices, run_plan, run_prepare, ask,
                                               run_end_pause, make_directory, run_save_past,
                                               saved_plan_keep, run_connect, init_driver, NULL});
    if (code != 0 && run->live.path != NULL) { /* nothing happened yet */
        run_live_remove(&run->live);
    }
    return code != 0 ? code : run_drive(run, CAU_EV_START);
}

static int coordinate(struct run *run)
{
    struct run_request *request = run->request;
    struct cau_terminal terminal = {.fd = -1};
    int code = request->resume ? 0 : check_can_ask(request); /* it was confirmed when it began */
    request->terminal = &terminal;
    if (code == 0) {
        code = request->resume ? run_resume(run) : begin(run);
    }
    notice_close(run, code);
    request->terminal = NULL;
    return code;
}

/* The exit code stays that of the update, unless the rollback is left to another coordinator. */
static int roll_back(struct run *rollback, int update_code)
{
    fputs(rollback->request->json ? "" : "\n", stdout);
    fflush(stdout);
    run_say(rollback->request, "starting automatically, because an update broke a node");
    int code = coordinate(rollback);
    run_done(rollback);
    return code == CAU_EXIT_RESTING ? code : update_code;
}

int run_cmd_run(struct run_request *request)
{
    struct run run = {.request = request, .live = {.lock = -1}}, rollback;
    if (request->options.suspend_node != NULL || request->options.resume_node != NULL) {
        return run_cmd_leave_out(request);
    }
    if (!check_may_skip(request, true)) {
        return CAU_EXIT_USAGE;
    }
    int code = coordinate(&run);
    if (code == CAU_EXIT_SUCCEEDED && cau_auto_rollback_is(&run.plan.policy)) {
        code = CAU_EXIT_FAILED; /* it has finished the rollback of an update that failed */
    }
    bool follows = auto_rollback_prepare(&run, &rollback);
    run_done(&run);
    return follows ? roll_back(&rollback, code) : code;
}
