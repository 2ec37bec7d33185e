/* See handover.h. */
#include "real-backend/node/copies/handover.h"

#include "core/util/clock.h"
#include "real-backend/node/cluster/look_cluster.h"
#include "real-backend/node/cluster/pause.h"
#include "real-backend/node/copies/placement.h"
#include "real-backend/node/copies/replica.h"
#include "real-backend/node/replication/client.h"
#include "real-backend/node/replication/user_probe.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#define POLL_MS     100
#define SETTLE_MS   300000 /* for the dependents to stop */
#define IDLE_MS     30000
#define CATCH_UP_MS 30000
#define COMMIT_MS   10000  /* beyond that, for the coordinator's write */
#define DEMOTE_MS   120000 /* after that write, until the primary is demoted */
#define STOP_MS     10000  /* after its demotion, until it stops or has a successor */

struct handover {
    struct node_job *job;
    const struct db_instance *instance; /* NULL: only `probe` measures the service */
    char *probe;
    char *why;
    struct strv local, primary;        /* the options with which a client reaches each server */
    struct db_position final, reached; /* as they were read last */
    cau_msec renew_at;                 /* of the constraint */
    pid_t pauser;                      /* the process that keeps the writes stopped, or 0 */
    int from_pauser;
    bool stops_dependents;
    bool has_coordinator; /* the handover ends with its session */
};

/* ---- the pause ---- */

/* They must stay if the primary itself would stop with them. */
static bool can_stop_dependents(const struct wire_request *request)
{
    if (request->database.dependent_count == 0) {
        return false;
    }
    CAU_TEXT(constraint);
    pause_append_constraint(&constraint, &request->database, true);
    CAU_OWNED char *cib = look_cib();
    CAU_OWNED char *changed = cib != NULL ? cib_insert_constraint(cib, constraint.data) : NULL;
    PLACEMENT then = {0};
    return placement_predict(&then, changed, request) &&
           streq(then.primary, request->database.primary);
}

static void stop_pauser(struct handover *handover)
{
    if (handover->pauser > 0) {
        kill(handover->pauser, SIGTERM);
        waitpid(handover->pauser, NULL, 0);
    }
    handover->pauser = 0;
    node_close(&handover->from_pauser);
}

static void start_pauser(struct handover *handover)
{
    int ends[2];
    stop_pauser(handover);
    if (pipe2(ends, O_CLOEXEC) < 0) {
        return;
    }
    handover->pauser = fork();
    if (handover->pauser == 0) {
        prctl(PR_SET_PDEATHSIG, SIGTERM);
        close(handover->job->out);
        char *problem = handover->instance->driver->handover->pause(handover->instance,
                                                                    &handover->primary, ends[1]);
        _exit(write(ends[1], problem, strlen(problem)) < 0);
    }
    close(ends[1]);
    handover->from_pauser = ends[0];
}

static bool has_ended(int fd)
{
    struct pollfd state = {.fd = fd};
    return fd < 0 || poll(&state, 1, 0) > 0;
}

/* Waits for one round. Returns false if the handover is no longer wanted. */
static bool keep_waiting(struct handover *handover)
{
    if (clock_monotonic_ms() >= handover->renew_at) {
        handover->renew_at = clock_monotonic_ms() + PAUSE_RENEW_MS;
        pause_renew(handover->job->request);
    }
    poll(NULL, 0, POLL_MS);
    return !node_canceled() && !(handover->has_coordinator && has_ended(handover->job->out));
}

static bool await_idle_cluster(struct handover *handover, cau_msec limit_ms)
{
    cau_msec limit = clock_monotonic_ms() + limit_ms;
    do {
        CAU_OWNED char *cib = look_cib();
        if (look_is_still(cib)) {
            return true;
        }
    } while (keep_waiting(handover) && clock_monotonic_ms() < limit);
    return false;
}

/* A driver's pause has a timeout of its own, so the read ends. */
static bool pause_primary(struct handover *handover)
{
    char answer[512] = "";
    start_pauser(handover);
    if (read(handover->from_pauser, answer, sizeof answer - 1) > 0 && *answer == DB_PAUSED) {
        return true;
    }
    handover->why = xasprintf("its writes cannot be stopped: %s", probe_skip_prefix(answer));
    return false;
}

/* ---- positions ---- */

static bool has_all_writes(const struct handover *handover)
{
    return handover->final.log != 0 && handover->reached.log == handover->final.log &&
           handover->reached.offset >= handover->final.offset;
}

/* Reads the primary's position, and then the replica's. Returns the primary's role. */
static enum db_role compare_positions(struct handover *handover)
{
    const struct db_instance *instance = handover->instance;
    const struct db_handover *driver = instance->driver->handover;
    enum db_role role = driver->read_written(instance, &handover->primary, &handover->final);
    if (!has_all_writes(handover)) {
        driver->read_applied(instance, &handover->local, &handover->reached);
    }
    return role;
}

static bool is_caught_up(struct handover *handover)
{
    if (handover->instance == NULL) {
        CAU_OWNED char *message = NULL;
        return user_probe_run(handover->probe, &message) == CAU_FACT_GOOD;
    }
    return compare_positions(handover) == DB_WRITABLE && has_all_writes(handover) &&
           !has_ended(handover->from_pauser);
}

static bool await_catch_up(struct handover *handover, cau_msec limit)
{
    while (!is_caught_up(handover)) {
        if (!keep_waiting(handover) || clock_monotonic_ms() >= limit) {
            handover->why = xasprintf("the replica on %s did not get its last writes within %d s",
                                      handover->job->request->node, CATCH_UP_MS / 1000);
            return false;
        }
    }
    return true;
}

/* ---- the move ---- */

/* Keeps the writes stopped while the primary is demoted, and reads its position for as long as it
 * answers. An agent may end the pause's session, while some accounts can still write. */
static void follow_demotion(struct handover *handover)
{
    const struct db_instance *instance = handover->instance;
    cau_msec limit = clock_monotonic_ms() + STOP_MS;
    for (int silences = 0; silences < 2 && clock_monotonic_ms() < limit && !node_canceled();) {
        if (has_ended(handover->from_pauser)) {
            start_pauser(handover);
        }
        poll(NULL, 0, POLL_MS);
        if (instance->driver->handover->read_written(instance, &handover->local,
                                                     &(struct db_position){0}) == DB_WRITABLE) {
            return;
        }
        silences = compare_positions(handover) == DB_SILENT ? silences + 1 : 0;
    }
}

static void record_proof(const struct wire_database *database)
{
    CAU_OWNED char *path = xasprintf(HANDOVER_PROOFS "/%s", database->service);
    CAU_OWNED char *term = xasprintf("%u", database->term);
    node_write(path, term);
}

/* Holds the writes back until the primary moves. Returns false if it has withdrawn the offer. */
static bool await_move(struct handover *handover, cau_msec commit_limit, bool is_committed)
{
    const struct wire_request *request = handover->job->request;
    for (cau_msec limit = commit_limit + DEMOTE_MS; clock_monotonic_ms() < limit;) {
        if (handover->instance == NULL && (is_committed || pause_is_used(request))) {
            record_proof(&request->database);
            return true;
        }
        if (handover->instance != NULL && compare_positions(handover) == DB_READ_ONLY) {
            follow_demotion(handover);
            if (has_all_writes(handover)) {
                record_proof(&request->database);
            }
            return true;
        }
        bool has_lapsed = handover->instance != NULL && has_ended(handover->from_pauser);
        if ((!keep_waiting(handover) || has_lapsed || clock_monotonic_ms() >= commit_limit) &&
            !is_committed) {
            if (pause_withdraw(request)) {
                return false;
            }
            is_committed = handover->instance != NULL;
        }
        if (node_canceled()) {
            break;
        }
        if (has_lapsed) {
            start_pauser(handover);
        }
    }
    return true;
}

/* Chooses the driver if it can reach the primary. A probe alone stops no writes, so it needs the
 * dependents, unless the service is a stand-in that has none. */
static bool choose_means(struct handover *handover, struct db_instances *instances)
{
    const struct wire_request *request = handover->job->request;
    const struct db_instance *instance = replica_find(instances, &request->database);
    const struct db_handover *driver = instance != NULL ? instance->driver->handover : NULL;
    CAU_OWNED char *problem =
        driver != NULL ? driver->locate(instance, &handover->local, &handover->primary)
                       : xstrdup("cannot stop its writes by stopping what depends on it");
    handover->instance = problem == NULL ? instance : NULL;
    handover->probe = replica_find_probe(&request->database);
    handover->stops_dependents = can_stop_dependents(request);
    bool is_stand_in = driver == NULL && request->database.dependent_count == 0;
    if (problem != NULL &&
        (handover->probe == NULL || !(handover->stops_dependents || is_stand_in))) {
        handover->why = xasprintf("the replica on %s %s", request->node, problem);
    }
    return handover->why == NULL;
}

static enum cau_reason hand_over(struct handover *handover, handover_on_ready *on_ready)
{
    const struct wire_request *request = handover->job->request;
    if (!await_idle_cluster(handover, SETTLE_MS)) {
        handover->why = xstrdup("what depends on it has not stopped");
        return CAU_WHY_UNPROTECTED;
    }
    if (handover->instance != NULL && !pause_primary(handover)) {
        return CAU_WHY_UNPROTECTED;
    }
    cau_msec limit = clock_monotonic_ms() + CATCH_UP_MS;
    if (!await_catch_up(handover, limit)) {
        return CAU_WHY_REPLICA_BEHIND;
    }
    enum handover_commit commit = on_ready(handover->job);
    if (commit == HANDOVER_COMMITTED) {
        pause_use(request);
    }
    if (commit == HANDOVER_ABANDONED ||
        !await_move(handover, limit + COMMIT_MS, commit == HANDOVER_COMMITTED)) {
        handover->why = xstrdup("the handover was called off");
        return CAU_WHY_REPLICA_BEHIND;
    }
    stop_pauser(handover);
    await_idle_cluster(handover, STOP_MS); /* deleting the constraint would interrupt the move */
    return CAU_WHY_NONE;
}

enum cau_reason handover_run(struct node_job *job, handover_on_ready *on_ready, char **reterr_why)
{
    CAU_AT_END(db_instances_clear) struct db_instances instances = {0};
    struct handover handover = {.job = job,
                                .renew_at = clock_monotonic_ms() + PAUSE_RENEW_MS,
                                .from_pauser = -1,
                                .has_coordinator = job->request->verb == WIRE_HAND_OVER};
    enum cau_reason why = CAU_WHY_REPLICA_BEHIND;
    if (!await_idle_cluster(&handover, IDLE_MS)) { /* before anything is stopped */
        handover.why = xstrdup("the cluster is still at work");
    } else if (choose_means(&handover, &instances) &&
               pause_begin(job->request, handover.stops_dependents, &handover.why)) {
        why = hand_over(&handover, on_ready);
    }
    stop_pauser(&handover);
    pause_delete(job->request);
    strv_clear(&handover.local);
    strv_clear(&handover.primary);
    free(handover.probe);
    *reterr_why = handover.why;
    return why;
}

static enum handover_commit notify_coordinator(struct node_job *job)
{
    node_say_note(job, WIRE_NOTE_READY, "");
    return HANDOVER_PENDING;
}

void node_hand_over(struct node_job *job)
{
    if (!replica_check_request(job) || !node_must_hold(job)) {
        return;
    }
    CAU_OWNED char *message = NULL;
    enum cau_reason why = handover_run(job, notify_coordinator, &message);
    if (why == CAU_WHY_NONE) {
        node_say_ok(job);
    } else {
        node_say_unfit(job, why, 0, message);
    }
}
