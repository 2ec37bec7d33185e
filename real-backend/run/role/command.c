/* `caucus role`: adds, changes, shows and removes the self-updating role. */
#include "core/cli/calendar.h"
#include "core/cli/help.h"
#include "core/cli/options_notes.h"
#include "core/driver/advisories.h"
#include "core/driver/exit.h"
#include "core/driver/password.h"
#include "real-backend/capture/scenario.h"
#include "real-backend/run/account/account.h"
#include "real-backend/run/drive.h"
#include "real-backend/run/holder.h"
#include "real-backend/run/role/role.h"
#include "real-backend/run/trusted.h"
#include "scenarios/format/profile.h"

#include <inttypes.h>
#include <unistd.h>

static const char role_agent[] = {
#embed "agent.sh" suffix(, 0)
};

#define SETTLE_S 90    /* for Pacemaker to start or stop it */
#define NODES_MS 15000 /* for the nodes' answers about a waiting run */

struct task {
    struct run_request *request;
    struct role_place place;
    struct real_answer answer;
    struct role role;
    const cJSON *continues; /* see continues_find; only while the role is shown */
    char now[24];           /* seconds */
};

/* The node it runs on, or "". */
static const char *host_of(const struct task *task)
{
    const struct snapshot *snapshot = &task->answer.snapshot;
    for (uint32_t i = 0; i < snapshot->role_count; i++) {
        if (strcmp(snapshot->roles[i].id, ROLE_ID) == 0) {
            return snapshot->roles[i].node;
        }
    }
    return "";
}

/* Reads it again, once Pacemaker has started or stopped it. */
static int settle(struct task *task)
{
    role_done(&task->role);
    int code = role_read(&task->role, &task->place);
    for (int waited = 0; code == 0 && task->role.enabled != (*host_of(task) != '\0'); waited++) {
        if (waited == SETTLE_S) {
            run_say(task->request, "Pacemaker has not %s " ROLE_ID " yet; `crm_mon -1` shows why",
                    task->role.enabled ? "started" : "stopped");
            return CAU_EXIT_FAILED;
        }
        sleep(1);
        code = run_refresh(task->request, task->place.cluster, &task->answer);
        task->place.contact = task->answer.contact;
    }
    return code;
}

/* ---- show ---- */

static void put_time(struct json_writer *json, const char *key, cau_msec at)
{
    char when[32];
    json_put_string(json, key, at == 0 || at == CAU_NEVER ? NULL : cau_word_time(at, when));
}

static void show_json(const struct task *task, cau_msec next, const cJSON *options)
{
    const struct role *role = &task->role;
    CAU_OWNED char *plain = options != NULL ? json_print(options) : xstrdup("null");
    CAU_TEXT(text);
    struct json_writer json = {.out = &text};
    json_begin_object(&json, NULL);
    json_put_bool(&json, "Enabled", role->enabled);
    json_put_string(&json, "Node", host_of(task));
    json_begin_array(&json, "Schedule");
    for (uint32_t i = 0; i < role->rule_count; i++) {
        json_put_string(&json, NULL, role->schedule[i]);
    }
    json_end(&json);
    put_time(&json, "NextRun", next);
    put_time(&json, "RunningSince", role->due);
    json_put_string(&json, "ContinuesAt", json_get_string(task->continues, "At", NULL));
    put_time(&json, "LastEnd", role->last);
    if (role->last != 0 && role->last_code != ROLE_ELSEWHERE) {
        json_put_int(&json, "LastExitCode", role->last_code);
    }
    json_put_string(&json, "LastCause", role->last_cause);
    json_put_raw(&json, "Options", "%s", plain);
    json_end(&json);
    puts(text.data);
}

static void show_text(const struct task *task, cau_msec next, const cJSON *options)
{
    const struct role *role = &task->role;
    const char *host = host_of(task), *title = "Options";
    char when[CAU_MOMENT_MAX];
    printf("Role      %s%s\n",
           !role->enabled  ? "disabled"
           : *host != '\0' ? "enabled, on "
                           : "enabled, but not running on any node",
           role->enabled ? host : "");
    for (uint32_t i = 0; i < role->rule_count; i++) {
        printf("%-10s%s\n", i == 0 ? "Schedule" : "", role->schedule[i]);
    }
    if (role->due != 0) {
        printf("%s %s\n", role->enabled ? "Running   since" : "Waiting   to continue the run of",
               cau_calendar_say(role->schedule, role->rule_count, role->due, when));
    }
    continues_print(task->continues);
    printf("Next run  %s\n", next == CAU_NEVER
                                 ? "none"
                                 : cau_calendar_say(role->schedule, role->rule_count, next, when));
    if (role->last != 0) {
        printf("Last run  %s: %s\n",
               cau_calendar_say(role->schedule, role->rule_count, role->last, when),
               role->last_code == ROLE_ELSEWHERE
                   ? "ended without the role; see `caucus report list`"
                   : cau_help_exit_meaning(role->last_code));
    }
    if (role->last_cause != NULL) {
        printf("Cause     %s\n", role->last_cause);
    }
    JSON_FOR_EACH (at, options) {
        CAU_OWNED char *value = json_print(at);
        printf("%-10s%s = %s\n", title, wire_text(at->string), value);
        title = "";
    }
}

static int show(struct task *task)
{
    const struct role *role = &task->role;
    CAU_OWNED char *why = NULL;
    const char *profile = wire_text(role->profile);
    JSON_OWNED *options = json_parse(profile, strlen(profile), &why);
    cau_msec next =
        role->enabled ? role_next(role->schedule, role->rule_count, run_now()) : CAU_NEVER;
    struct snapshot *snapshot = &task->answer.snapshot;
    JSON_OWNED *continues = NULL;
    if (role->enabled && run_rests(snapshot, NULL)) {
        struct run_told *told = run_nodes_fetch(task->place.cluster, snapshot, RUN_LEFT_OUT_FILE,
                                                RUN_RESULT_FILE, NODES_MS);
        continues = continues_find(snapshot, told);
        run_nodes_done(told, snapshot);
    }
    task->continues = continues;
    (task->request->json ? show_json : show_text)(task, next, options);
    task->continues = NULL;
    return 0;
}

/* Changes the role, waits for Pacemaker to follow, and shows the result. */
static int apply(struct task *task, const char *action, const struct wire_pair *pairs)
{
    int code = role_write(&task->place, action, pairs);
    code = code == 0 ? settle(task) : code;
    return code == 0 ? show(task) : code;
}

/* ---- add, set ---- */

/* The command line over what the role has, unless a profile replaces that. */
static int merge_options(struct task *task)
{
    struct run_request *request = task->request;
    struct cau_options *options = &request->options;
    char *why = NULL;
    if (!task->role.there || request->profile != NULL) {
        return 0;
    }
    int code = role_options(&task->role, &task->place, options);
    cau_options_begin_layer(options);
    for (size_t i = 0; code == 0 && i < request->setting_count; i++) {
        if (cau_option_set_text(options, request->settings[i].option, request->settings[i].text,
                                &why) != 0) {
            code = run_say_why(request, why, CAU_EXIT_USAGE);
        }
    }
    return code;
}

/* What the first run would refuse, at night, is refused now. */
static int check_options(const struct task *task)
{
    const struct cau_policy *policy = &task->request->options.policy;
    if (policy->retry_suspects || policy->rollback ||
        task->request->options.keep_suspect_count > 0) {
        run_say(task->request, "%s: is a decision for one run, and the role does not store it",
                policy->rollback         ? "rollback"
                : policy->retry_suspects ? "retry_suspects"
                                         : "keep_suspects");
        return CAU_EXIT_USAGE;
    }
    for (uint32_t i = 0; i < task->request->options.advisory_count; i++) {
        const char *value = task->request->options.advisories[i];
        if (cau_advisory_is_path(value) && *value != '/') {
            run_say(task->request,
                    "advisory: %s: the role needs an absolute path, which every node has", value);
            return CAU_EXIT_USAGE;
        }
    }
    char *why = NULL;
    struct scenario *scenario = run_scenario(&task->answer, NULL, &task->request->options, &why);
    if (scenario == NULL) {
        return run_say_why(task->request, why, CAU_EXIT_USAGE);
    }
    struct scenario_plan plan;
    scenario->plugins[0].reboot.a = 0; /* only the plug-ins know whether they can restart */
    bool good = scenario_plan_init(&plan, scenario, 0, 0, &why) == 0;
    if (good) {
        scenario_plan_done(&plan);
    }
    scenario_free(scenario);
    return good ? 0 : run_say_why(task->request, why, CAU_EXIT_USAGE);
}

/* Those that differ from the defaults. How this machine logs in is nothing to the nodes. */
static char *profile_of(struct cau_options *options)
{
    CAU_AT_END(cau_options_done) struct cau_options usual = {0};
    cau_options_init(&usual);
    cau_replace(&options->credential, NULL);
    options->force = options->confirm = false;
    usual.policy.max_failed_nodes = options->max_failed_nodes_given ? UINT32_MAX : 0;
    usual.policy.max_lost_nodes = options->max_lost_nodes_given ? UINT32_MAX : 0;
    cau_options_begin_layer(options);
    for (size_t i = 0; i < cau_option_count; i++) {
        options->given.has[i] = !cau_option_equal(options, &usual, &cau_option_table[i]);
    }
    return scenario_profile_write(options);
}

/* Each node shows that it could coordinate, and gets the agent. */
static int prepare_nodes(const struct task *task, const char *profile)
{
    const struct snapshot *snapshot = &task->answer.snapshot;
    const struct wire_pair options = {"profile", profile};
    int code = 0;
    for (uint32_t i = 0; code == 0 && i < snapshot->node_count; i++) {
        const struct snapshot_node *node = &snapshot->nodes[i];
        struct role_place there = task->place;
        there.contact = real_cluster_destination(there.cluster, node->name);
        if (node->facts.kind == CAU_KIND_MEMBER && node->facts.member) {
            code = role_ask(&there, (struct wire_request){.name = "prepare",
                                                          .node = node->name,
                                                          .text = role_agent,
                                                          .arguments = &options,
                                                          .argument_count = 1});
        } else if (node->facts.kind == CAU_KIND_MEMBER) {
            run_say(task->request, "note: %s is offline; run `caucus role set %s` when it is back",
                    node->name, task->request->cluster);
        }
    }
    return code;
}

static void note_zone(const struct run_request *request, const char *what, char *const *rules,
                      uint32_t count)
{
    if (count > 0 && *cau_calendar_zoned(rules, count).zone == '\0') {
        run_say(request,
                "note: the %s specifies no time zone, so the time zone of the node that runs the "
                "role is used",
                what);
    }
}

/* Names what the role is about to lose, and what is probably not meant. */
static void note_changes(const struct task *task)
{
    const struct run_request *request = task->request;
    const struct cau_options *options = &request->options;
    const struct cau_value old_rules = {
        .kind = CAU_VALUE_NAMES, .names = task->role.schedule, .count = task->role.rule_count};
    const struct cau_value new_rules = {
        .kind = CAU_VALUE_NAMES, .names = request->schedule, .count = request->rule_count};
    CAU_AT_END(cau_options_done) struct cau_options stored = {0};
    cau_options_init(&stored);
    if (task->role.there && role_options(&task->role, NULL, &stored) == 0) {
        cau_options_note_dropped("role", &stored, options, "the role");
    }
    if (request->rule_count > 0) {
        cau_note_dropped("role", "schedule", &old_rules, &new_rules, "the role");
    }
    cau_options_note_warnings("role", options,
                              options->plugin_name_count > 0 ? options->plugin_name_count : 1);
}

static void note_secrets(const struct run_request *request)
{
    const struct cau_options *options = &request->options;
    bool arguments = options->plugin_argument_count > 0;
    bool commands = run_has_command(options->gates, options->gate_count) ||
                    run_has_command(options->receivers, options->receiver_count);
    if (arguments || commands) {
        run_say(request,
                "note: %s%s%s are stored in the cluster's configuration and Pacemaker's log; keep "
                "secrets out of them",
                arguments ? "the arguments of plug-ins" : "", arguments && commands ? " and " : "",
                commands ? "the commands of gates and notices" : "");
    }
}

static int set(struct task *task)
{
    struct run_request *request = task->request;
    CAU_TEXT(schedule);
    for (uint32_t i = 0; i < request->rule_count; i++) {
        cau_text_item(&schedule, "; ", "%s", request->schedule[i]);
    }
    int code = merge_options(task);
    code = code == 0 ? check_options(task) : code;
    if (code != 0) {
        return code;
    }
    CAU_OWNED char *profile = profile_of(&request->options);
    note_changes(task);
    note_secrets(request);
    note_zone(request, "schedule", request->schedule, request->rule_count);
    note_zone(request, "window", request->options.windows, request->options.window_count);
    CAU_OWNED char *coded = wire_base64(profile, strlen(profile));
    const struct wire_pair pairs[] = {{ROLE_OPTIONS, coded},
                                      {schedule.size > 0 ? ROLE_SCHEDULE : NULL, schedule.data},
                                      {ROLE_SINCE, task->now},
                                      {0}};
    code = prepare_nodes(task, profile);
    return code != 0 ? code : apply(task, task->role.there ? "set" : "create", pairs);
}

static int add(struct task *task)
{
    if (task->role.there || task->answer.snapshot.node_count < 2) {
        run_say(task->request,
                task->role.there ? "the cluster already has the role; `caucus role set` changes it"
                                 : "the role needs a second node to move to");
        return CAU_EXIT_REFUSED;
    }
    const struct cau_policy *policy = &task->request->options.policy;
    int code = set(task);
    if (code == 0 && policy->canary == 0 && policy->soak_ms == 0) {
        run_say(task->request,
                "note: `caucus role set %s --canary auto --canary-soak 6m` catches a service that "
                "fails minutes after its update, before all nodes have that update",
                task->request->cluster);
    }
    return code;
}

/* ---- the others ---- */

static int enable(struct task *task)
{
    const struct wire_pair pairs[] = {{ROLE_TARGET, "Started"}, {ROLE_SINCE, task->now}, {0}};
    return apply(task, "set", pairs);
}

/* Not in the middle of its run: nobody would bring the nodes back. One that rests stays due. */
static int stop(struct task *task)
{
    bool rests = task->role.due != 0 && run_rests(&task->answer.snapshot, NULL);
    const struct wire_pair pairs[] = {
        {ROLE_TARGET, "Stopped"}, {rests ? NULL : ROLE_DUE, "0"}, {0}};
    if (run_holder_is_role(&task->answer.snapshot)) {
        run_say(task->request, "the role is updating the cluster; `caucus stop` ends its run, and "
                               "`caucus continue` continues it if the role is dead");
        return CAU_EXIT_LOCKED;
    }
    int code = 0;
    if (rests) {
        run_say(task->request, "note: the role's run is not finished; `caucus continue` continues "
                               "it, as does the role "
                               "once it is enabled, and `caucus recover` drops it");
        code = role_mark_begun(&task->role, &task->place);
    }
    code = code == 0 ? role_write(&task->place, "set", pairs) : code;
    return code == 0 ? settle(task) : code;
}

int role_stop(struct run_request *request, const struct real_cluster *cluster,
              struct real_answer *answer)
{
    struct task task = {
        .request = request, .place = {request, cluster, answer->contact}, .answer = *answer};
    int code = role_read(&task.role, &task.place);
    code = code == 0 && task.role.there ? stop(&task) : code;
    role_done(&task.role);
    *answer = task.answer;
    return code;
}

static int disable(struct task *task)
{
    int code = stop(task);
    return code == 0 ? show(task) : code;
}

static int remove_role(struct task *task)
{
    int code = stop(task);
    code = code == 0 ? role_ask(&task->place, (struct wire_request){.name = "remove"}) : code;
    if (code == 0 && !task->request->json) {
        puts("the cluster no longer updates itself");
    }
    return code;
}

static int run_now_by_role(struct task *task)
{
    const struct snapshot *snapshot = &task->answer.snapshot;
    bool enabled = task->role.enabled, running = *host_of(task) != '\0';
    if (task->role.due != 0 && (enabled || running)) { /* it may be moving to another node */
        run_say(task->request, "the role's last run has not ended yet");
        return CAU_EXIT_LOCKED;
    }
    if (!running) {
        run_say(task->request, "the role is not running; `caucus %s %s` %s",
                enabled ? "check" : "role enable", task->request->cluster,
                enabled ? "looks for the cause" : "starts it");
        return CAU_EXIT_REFUSED;
    }
    if (snapshot->lock.phase != CAU_LOCK_FREE && !run_holder_is_role(snapshot) &&
        !run_lock_has_expired(&snapshot->lock)) {
        return run_holder_refuse(task->request, snapshot);
    }
    return apply(task, "set", (struct wire_pair[]){{ROLE_DUE, task->now}, {0}});
}

/* ---- the command ---- */

static const struct verb {
    const char *name;
    int (*act)(struct task *task);
    int (*on_node)(struct run_request *request);
    bool takes_options;
} verbs[] = {
    {"add", add, NULL, true},
    {"set", set, NULL, true},
    {"show", show, NULL, false},
    {"enable", enable, NULL, false},
    {"disable", disable, NULL, false},
    {"remove", remove_role, NULL, false},
    {"run-now", run_now_by_role, NULL, false},
    {"test", NULL, role_test, true},
    {"watch", NULL, role_watch, false},
    {0},
};

/* What is wrong with the command line, or NULL. */
static const char *check_request(const struct run_request *request, const struct verb *verb)
{
    bool options = request->profile != NULL || request->rule_count > 0;
    for (size_t i = 0; i < request->setting_count; i++) {
        const char *name = request->settings[i].option->name;
        options |= strcmp(name, "credential") != 0 && strcmp(name, "cluster_name") != 0 &&
                   strcmp(name, "force") != 0;
    }
    if (verb->name == NULL) {
        return "expected add, set, show, enable, disable, remove or run-now";
    }
    const char *no_role = real_kinds[kind_of_backend(request->backend)].no_role;
    if (no_role != NULL) {
        return no_role;
    }
    if (verb->on_node != NULL && cau_password_later_source() != NULL) {
        return "the role cannot use a password for sudo";
    }
    if (options && !verb->takes_options) {
        return "accepts neither a schedule nor options of a run; `caucus role set` changes them";
    }
    if (verb->act == add && request->rule_count == 0) {
        return "needs a schedule, such as --schedule '3rd Tue 03:00 Europe/Berlin'";
    }
    bool over = request->rule_count > 0 &&
                role_next(request->schedule, request->rule_count, run_now()) == CAU_NEVER;
    return over ? "the schedule contains no time in the future" : NULL;
}

int run_cmd_role(struct run_request *request)
{
    const struct verb *verb = verbs;
    while (verb->name != NULL && strcmp(verb->name, request->word) != 0) {
        verb++;
    }
    const char *wrong = check_request(request, verb);
    if (wrong != NULL) {
        run_say(request, "%s: %s", request->word, wrong);
        return CAU_EXIT_USAGE;
    }
    if (verb->on_node != NULL) {
        unsetenv("SUDO_UID"); /* the role acts for nobody but root, whoever started Pacemaker */
        return verb->on_node(request);
    }
    RUN_CLUSTER cluster = {0};
    struct task task = {.request = request};
    snprintf(task.now, sizeof task.now, "%" PRId64, run_now() / 1000);
    int code = run_reach(request, &cluster, &task.answer);
    if (code != 0) {
        return code;
    }
    if (real_kinds[cluster.kind].no_role != NULL) {
        run_say(request, "%s: %s", request->word, real_kinds[cluster.kind].no_role);
        real_answer_done(&task.answer);
        return CAU_EXIT_REFUSED;
    }
    if (verb->takes_options && cau_password_line() != NULL) {
        run_say(request, "note: the password serves only this command; the role cannot use one, so "
                         "each node must reach the others as root or with sudo's NOPASSWD");
    }
    task.place = (struct role_place){request, &cluster, task.answer.contact};
    code = role_read(&task.role, &task.place);
    if (code == 0 && !task.role.there && verb->act != add) {
        run_say(request, "cluster %s has no self-updating role; `caucus role add` creates one",
                capture_name(&task.answer));
        code = CAU_EXIT_REFUSED;
    }
    code = code == 0 ? verb->act(&task) : code;
    role_done(&task.role);
    real_answer_done(&task.answer);
    return code;
}
