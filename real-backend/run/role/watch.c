/* The role at work on its node: waits for the schedule, starts `caucus run`, and moves on when that
 * hands the run over. All it remembers stands in the cluster, so it may be killed at any moment. */
#include "core/cli/calendar.h"
#include "core/driver/exit.h"
#include "core/util/process.h"
#include "core/util/trust.h"
#include "real-backend/capture/scenario.h"
#include "real-backend/run/account/past.h"
#include "real-backend/run/holder.h"
#include "real-backend/run/notice/notice.h"
#include "real-backend/run/role/role.h"

#include <inttypes.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#define LOOK_S      10
#define MOVE_S      120
#define RETRY_MAX_S 3600
#define AGAIN       (-2)    /* no exit code: the coordinator was ended to get new options */
#define LATE_MS     3600000 /* a run that cannot begin within this is skipped */
#define METRICS_MS  300000  /* how often the services are checked between runs */
#define TRIES       3 /* of a coordinator that dies, or reaches nobody, before its run has begun */

/* How this node reaches the others. */
static const char *cluster_here(void)
{
    return access(WIRE_ROLE_CLUSTER, F_OK) == 0 ? WIRE_ROLE_CLUSTER : "local";
}

/* ---- before it is added ---- */

static char *check_files(const struct cau_options *options)
{
    const char *scripts[] = {options->pre_script, options->post_script};
    char *why = notice_check(options);
    for (size_t i = 0; i < 2 && why == NULL; i++) {
        free(scripts[i] != NULL ? cau_trust_read(scripts[i], &(size_t){0}, &why) : NULL);
    }
    return why;
}

int role_test(struct run_request *request)
{
    RUN_CLUSTER cluster = {0};
    RUN_ANSWER answer = {0};
    char *why = chdir("/") == 0 ? check_files(&request->options) : NULL;
    request->cluster = cluster_here();
    int code = why != NULL ? run_say_why(request, why, CAU_EXIT_INPUT)
                           : run_reach(request, &cluster, &answer);
    if (code != 0) {
        return code;
    }
    for (uint32_t i = 0; code == 0 && i < answer.snapshot.node_count; i++) {
        const struct snapshot_node *node = &answer.snapshot.nodes[i];
        const struct role_place there = {request, &cluster,
                                         real_cluster_destination(&cluster, node->name)};
        if (node->facts.member && node->facts.kind == CAU_KIND_MEMBER) {
            code = role_ask(&there, (struct wire_request){.name = "read"});
        }
    }
    return code;
}

/* ---- a run ---- */

static void log_line(const struct role_place *place, const char *what, const char *more)
{
    char now[CAU_MOMENT_MAX];
    run_say(place->request, "%s: %s%s", cau_calendar_say(NULL, 0, run_now(), now), what, more);
}

/* Into the log, and to whoever gets the notices of its runs. */
static void call_somebody(const struct role *role, const struct role_place *place, const char *text)
{
    CAU_AT_END(cau_options_done) struct cau_options options = {0};
    RUN_ANSWER answer = {0};
    log_line(place, text, "");
    cau_options_init(&options);
    if (role_options(role, place, &options) == 0) {
        bool known = run_try_refresh(place->cluster, &answer);
        notice_attention(place->request, &options, known ? capture_name(&answer) : NULL, text);
    }
}

/* Of the role's run. HELD: it rests, and somebody has the lock. TO_STOP: it rests, and is
 * asked to stop. */
enum standing { UNKNOWN, NO_RUN, RESTS, HELD, TO_STOP, OURS };

static bool is_rest(enum standing standing)
{
    return standing > NO_RUN && standing < OURS;
}

/* A run that the role has found, rather than begun, is marked as begun here. */
static enum standing follow(const struct role *role, const struct role_place *place)
{
    RUN_ANSWER answer = {0};
    const struct cau_lock *lock = &answer.snapshot.lock;
    if (!run_try_refresh(place->cluster, &answer)) {
        return UNKNOWN;
    }
    bool ours = run_holder_is_role(&answer.snapshot);
    if (!ours && !run_rests_for_role(&answer.snapshot)) {
        return NO_RUN;
    }
    role_mark_begun(role, place);
    bool held = lock->phase != CAU_LOCK_FREE && !run_lock_has_expired(lock);
    bool stop = answer.snapshot.request.id != 0 && answer.snapshot.request.kind == CAU_REQUEST_STOP;
    return ours ? OURS : held ? HELD : stop ? TO_STOP : RESTS;
}

/* Until the coordinator ends. One that waits for a window may do so for weeks, and is ended if the
 * role gets other options, or its run is stopped, dropped or continued by somebody else. */
static int attend(const struct role *role, const struct role_place *place, pid_t child,
                  enum standing standing)
{
    bool rested = is_rest(standing); /* when the run was last seen */
    int status = 0, code = CAU_EXIT_INTERNAL;
    for (unsigned seconds = 1, missing = 0; waitpid(child, &status, WNOHANG) == 0; seconds++) {
        CAU_AT_END(role_done) struct role now = {0};
        sleep(1);
        if (seconds % (3 * LOOK_S) != 0 || role_read(&now, place) != 0) {
            continue;
        }
        standing = follow(&now, place);
        missing = standing == NO_RUN ? missing + 1 : 0;
        rested = standing > NO_RUN ? is_rest(standing) : rested;
        bool gone = missing >= 2 && (rested || now.due != role->due);
        bool waits = missing >= 2 || is_rest(standing);
        if (gone || (waits && strcmp(wire_text(now.profile), role->profile) != 0)) {
            code = gone ? ROLE_ELSEWHERE : AGAIN;
            kill(child, SIGKILL);
        }
    }
    return WIFEXITED(status) ? WEXITSTATUS(status) : code;
}

/* The Caucus that is installed now, which may be newer than this one. Returns its exit code,
 * and fills `ret_cause` if it reports why it could not start. */
static int coordinate(const struct role *role, const struct role_place *place,
                      enum standing standing, char ret_cause[BUFSIZ])
{
    char path[ROLE_PATH];
    int fd = role_profile_file(role, path), cause = memfd_create("cause", 0);
    pid_t child = process_fork();
    if (child == 0) {
        setenv(NOTICE_CAUSE_VARIABLE, xasprintf("%d", cause), 1);
        execlp("caucus", "caucus", "run", cluster_here(), "--profile", path, "--force",
               "--progress", "--as-role", place->request->as_role, NULL);
        _exit(CAU_EXIT_INTERNAL);
    }
    close(fd);
    int code = child > 0 ? attend(role, place, child, standing) : CAU_EXIT_INTERNAL;
    ssize_t size = pread(cause, ret_cause, BUFSIZ - 1, 0);
    ret_cause[size > 0 ? size : 0] = '\0';
    close(cause);
    return code;
}

static bool can_host(const struct snapshot_node *node, const char *self)
{
    const struct cau_node_facts *facts = &node->facts;
    return strcmp(node->name, self) != 0 && facts->kind == CAU_KIND_MEMBER && facts->member &&
           facts->standby == CAU_STANDBY_NO && !facts->maintenance;
}

/* Asks Pacemaker to move the role, to the nodes that are done before all others. Returns only if
 * none takes it. */
static void move_on(const struct role_place *place)
{
    RUN_ANSWER answer = {0};
    uint32_t count = run_try_refresh(place->cluster, &answer) ? answer.snapshot.node_count : 0;
    for (uint32_t i = 0; i < 2 * count; i++) {
        const struct snapshot_node *node = &answer.snapshot.nodes[i < count ? i : i - count];
        bool done = strcmp(node->node_state, cau_word_node_state(CAU_NODE_SUCCEEDED)) == 0;
        if (done == (i < count) && can_host(node, place->request->as_role)) {
            log_line(place, "moving to ", node->name);
            role_ask(place, (struct wire_request){.name = "move", .node = node->name});
            sleep(MOVE_S);
        }
    }
    role_ask(place, (struct wire_request){.name = "stay"});
}

/* The cluster was down, and now may be the wrong time; unless windows see to that. */
static bool is_too_late(const struct role *role, const struct role_place *place)
{
    CAU_AT_END(cau_options_done) struct cau_options options = {0};
    cau_options_init(&options);
    return run_now() - role->due >= LATE_MS &&
           (role_options(role, place, &options) != 0 || options.window_count == 0);
}

/* What has come of the run on this node. */
struct effort {
    unsigned tries;
    cau_msec metrics_due;
    char *stuck_with; /* the options with which it can go on elsewhere only, or NULL */
};

/* Each of the following returns how many seconds may pass until the next look. */

static cau_msec forget_run(struct effort *effort)
{
    free(effort->stuck_with);
    *effort = (struct effort){0};
    return 0;
}

static cau_msec end_run(const struct role_place *place, struct effort *effort, int code,
                        const char *cause)
{
    while (role_mark_ended(place, code, cause) != 0) {
        sleep(LOOK_S);
    }
    return forget_run(effort);
}

/* A run that has begun is never given up. */
static cau_msec try_run(const struct role *role, const struct role_place *place,
                        enum standing standing, struct effort *effort)
{
    log_line(place, "starting a coordinator", "");
    char cause[BUFSIZ];
    int code = coordinate(role, place, standing, cause);
    CAU_AT_END(role_done) struct role now = {0};
    if (role_read(&now, place) == 0 && now.due != role->due) {
        return forget_run(effort); /* `caucus stop` has ended it, and the next may be due */
    }
    standing = follow(role, place);
    bool broke = code == CAU_EXIT_INTERNAL || code == CAU_EXIT_UNREACHABLE;
    if (code == AGAIN) {
        return 0;
    }
    if (code == CAU_EXIT_RESTING) {
        move_on(place);
        call_somebody(role, place,
                      "the run is waiting because the role cannot move to another node; `crm_mon "
                      "-1` shows why");
        cau_replace(&effort->stuck_with, xstrdup(role->profile));
        return LOOK_S;
    }
    cau_msec tries = ++effort->tries;
    if (standing > NO_RUN || (broke && (standing == UNKNOWN || tries < TRIES))) {
        return cau_msec_min(RETRY_MAX_S, LOOK_S * tries * tries);
    }
    bool is_unexplained = *cause == '\0' && !now.begun && code >= CAU_EXIT_REFUSED;
    return end_run(place, effort, code, is_unexplained ? "see /var/lib/caucus/role.log" : cause);
}

static cau_msec pursue(const struct role *role, const struct role_place *place,
                       struct effort *effort)
{
    enum standing standing = follow(role, place);
    if (standing == UNKNOWN || standing == HELD) {
        return LOOK_S;
    }
    if (standing == NO_RUN && role->begun) {
        return end_run(place, effort, ROLE_ELSEWHERE, "");
    }
    if (standing == NO_RUN && is_too_late(role, place)) {
        call_somebody(role, place,
                      "a scheduled run is skipped because the role is over an hour late");
        return end_run(place, effort, CAU_EXIT_REFUSED, "the role was over an hour late");
    }
    if (standing == RESTS && effort->stuck_with != NULL &&
        strcmp(effort->stuck_with, role->profile) == 0) {
        move_on(place);
        return LOOK_S;
    }
    return try_run(role, place, standing, effort);
}

/* An update's fault may show only after its run. The nodes' reports are fetched only if some
 * service is failing. */
static void refresh_metrics(const struct role *role, const struct role_place *place)
{
    CAU_AT_END(cau_options_done) struct cau_options options = {0};
    RUN_CLUSTER cluster = {0};
    RUN_ANSWER answer = {0};
    CAU_OWNED char *why = NULL;
    cau_options_init(&options);
    if (role_options(role, NULL, &options) != 0 || !notice_has_metrics(&options) ||
        real_cluster_init(&cluster, cluster_here(), NULL, NULL, &why) != 0 ||
        !run_try_refresh(&cluster, &answer)) {
        return;
    }
    JSON_OWNED *past = failing_exists(&answer.snapshot, &options)
                           ? past_gather(place->request, &cluster, &answer, NULL)
                           : NULL;
    notice_write_failing(place->request, &options, &answer, past);
}

static cau_msec look(const struct role_place *place, struct effort *effort)
{
    CAU_AT_END(role_done) struct role role = {0};
    if (role_read(&role, place) != 0 || !role.enabled) {
        return LOOK_S;
    }
    if (role.due != 0) {
        return pursue(&role, place, effort);
    }
    cau_msec now = run_now();
    cau_msec next =
        role_next(role.schedule, role.rule_count, cau_msec_max(role.since, now - LATE_MS));
    if (next > now && role.since != 0) { /* was one missed? */
        next = role_next(role.schedule, role.rule_count, role.since);
    }
    if (next > now) {
        if (now >= effort->metrics_due) {
            effort->metrics_due = now + METRICS_MS;
            refresh_metrics(&role, place);
        }
        return cau_msec_min(LOOK_S, (next - now) / 1000 + 1);
    }
    CAU_OWNED char *due = xasprintf("%" PRId64, next / 1000);
    return role_write(place, "set", (struct wire_pair[]){{ROLE_DUE, due}, {0}}) == 0 ? 0 : LOOK_S;
}

int role_watch(struct run_request *request)
{
    struct real_cluster cluster;
    char *why = NULL;
    if (request->as_role == NULL) {
        run_say(request, "watch: only Pacemaker starts this subcommand; see `caucus role --help`");
        return CAU_EXIT_USAGE;
    }
    int code = real_cluster_init(&cluster, "local", NULL, NULL, &why);
    if (code != 0) {
        return run_say_why(request, why, code);
    }
    const struct role_place place = {request, &cluster, cluster.contacts[0]};
    log_line(&place, "started on ", request->as_role);
    /* until Pacemaker has recorded the start, the wish is all that keeps it here */
    sleep(LOOK_S / 2);
    role_ask(&place, (struct wire_request){.name = "stay"});
    for (struct effort effort = {0};;) {
        sleep((unsigned)look(&place, &effort));
    }
}
