/* See waiting.h. */
#include "real-backend/run/waiting.h"

#include "core/driver/exit.h"
#include "real-backend/node/cluster/waiting.h"
#include "real-backend/run/drive.h"
#include "real-backend/run/holder.h"
#include "real-backend/run/role/role.h"

/* Returns 0, CAU_EXIT_CANCELED if there is no such entry, or another exit code after a message. */
static int ask_entry(const struct role_place *place, const char *action, const char *run_id)
{
    struct wire_request request = {.verb = WIRE_ASK, .name = action, .run = run_id};
    struct run_reply reply = {.code = CAU_RC_UNKNOWN};
    char *why = NULL;
    int code =
        real_ask(place->cluster, place->contact, &request, RUN_ASK_MS, run_on_reply, &reply, &why);
    if (code != 0) {
        run_say_why(place->request, why, code);
    } else if (reply.code == CAU_RC_REFUSED) {
        code = CAU_EXIT_CANCELED;
    } else if (reply.code != CAU_RC_OK) {
        run_say(place->request, "%s", wire_text(reply.text));
        code = CAU_EXIT_UNREACHABLE;
    }
    free(reply.text);
    return code;
}

bool run_has_begun(const struct snapshot *snapshot)
{
    struct run_holder holder;
    bool by_hand = run_holder_read(&holder, snapshot) && holder.by_hand;
    run_holder_done(&holder);
    return run_rests(snapshot, NULL) || (snapshot->lock.phase != CAU_LOCK_FREE && !by_hand);
}

void run_waiting_acknowledge(const struct real_cluster *cluster, const struct real_answer *answer)
{
    const struct snapshot *snapshot = &answer->snapshot;
    struct wire_request request = {.verb = WIRE_ACK, .target = snapshot->request.id};
    struct run_reply reply = {0};
    CAU_OWNED char *why = NULL;
    if (snapshot->request.id != 0 && !run_has_begun(snapshot)) {
        real_ask(cluster, answer->contact, &request, RUN_ASK_MS, run_on_reply, &reply, &why);
    }
    free(reply.text); /* a request that stays is ignored by the next run */
}

/* ---- the coordinator ---- */

/* The role's run is marked before it claims the lock. Whatever dies from then on, no coordinator of
 * the role begins it a second time. */
static int check_role(const struct role_place *place, bool begins)
{
    CAU_AT_END(role_done) struct role role = {0};
    int code = role_read(&role, place);
    if (code != 0 || !role.there) {
        return code;
    }
    if (role.due == 0 || (begins && role.begun)) {
        return CAU_EXIT_CANCELED;
    }
    return begins ? role_mark_begun(&role, place) : 0;
}

/* Does `action` with the run's record. Returns 0, or an exit code after a message. */
static int update_record(const struct run *run, const char *action)
{
    CAU_AT_END(real_answer_done) struct real_answer answer = {0};
    char *why = NULL, run_id[37];
    int code = real_ask_cluster(&run->cluster, RUN_ASK_MS, &answer, &why);
    if (code != 0) {
        return run_say_why(run->request, why, code);
    }
    const struct role_place place = {run->request, &run->cluster, answer.contact};
    code = run->request->as_role != NULL
               ? check_role(&place, strcmp(action, WAITING_REMOVE) == 0)
               : ask_entry(&place, action, cau_word_guid(run->plan.run, run_id));
    if (code == CAU_EXIT_CANCELED) {
        run_say(run->request, "canceled by `caucus %s`; nothing was changed",
                run->request->as_role != NULL ? "stop` or `caucus recover" : "stop");
        run_waiting_acknowledge(&run->cluster, &answer);
    }
    return code;
}

/* If the cluster does not answer now, the check before the lock still follows. */
static void exit_if_canceled(struct run_waiting *waiting, const struct run *run)
{
    if (update_record(run, WAITING_FIND) == CAU_EXIT_CANCELED) {
        waiting->exit_code = CAU_EXIT_CANCELED;
        waiting->has_entry = false;
    }
}

void run_waiting_begin(struct run_waiting *waiting, const struct run *run, bool resumed)
{
    struct cau_status_run status;
    run->driver.ops->status(run->driver.state, &status);
    if (status.touched || status.rests_until == 0 || run->request->as_role != NULL) {
        return;
    }
    waiting->has_entry = resumed || !run->request->no_wait;
    if (resumed) {
        exit_if_canceled(waiting, run);
    } else if (waiting->has_entry) {
        waiting->exit_code = update_record(run, WAITING_ADD);
    }
}

/* Is there a run to continue, so that no new one begins? */
static bool finds_run(const struct run *run, const struct cau_result *lock_read)
{
    return cau_progress_resting(lock_read->progress, lock_read->progress_size,
                                &(struct cau_rest){0}) ||
           (run->plan.takeover != CAU_TAKEOVER_REFUSE && lock_read->lock.phase != CAU_LOCK_FREE);
}

void run_waiting_on_event(struct run_waiting *waiting, const struct run *run,
                          const struct cau_event *event)
{
    struct cau_status_run status;
    bool role = run->request->as_role != NULL;
    if (!role && !waiting->has_entry) {
        return;
    }
    run->driver.ops->status(run->driver.state, &status);
    if (status.touched) {
        return;
    }
    const struct cau_request *request = &event->view.request;
    const struct cau_result *lock_read = &event->result; /* no other operation is under way */
    if (event->kind == CAU_EV_VIEW && request->kind == CAU_REQUEST_STOP &&
        request->id > waiting->request_seen) {
        waiting->request_seen = request->id;
        exit_if_canceled(waiting, run);
    } else if (event->kind == CAU_EV_RESULT && lock_read->code == CAU_RC_OK && !waiting->checked &&
               !(role && finds_run(run, lock_read))) {
        waiting->exit_code = update_record(run, WAITING_REMOVE);
        waiting->checked = true;
        waiting->has_entry = false;
    }
}

void run_waiting_end(struct run_waiting *waiting, const struct run *run)
{
    if (waiting->has_entry && !run->live_open) {
        update_record(run, WAITING_REMOVE);
    }
}

/* ---- `caucus stop` ---- */

int run_waiting_cancel(const struct run_request *request, const struct real_cluster *cluster,
                       const struct real_answer *answer, bool *ret_any)
{
    const struct role_place place = {request, cluster, answer->contact};
    const char *cib = wire_text(answer->look.cluster.cib);
    int code = CAU_EXIT_CANCELED;
    if (cluster->clusterless || strstr(cib, WAITING_PREFIX) != NULL) {
        code = ask_entry(&place, WAITING_REMOVE, "");
    }
    *ret_any = code == 0;
    code = code == CAU_EXIT_CANCELED ? 0 : code;
    if (code != 0 || strstr(cib, ROLE_DUE) == NULL) {
        return code;
    }
    CAU_AT_END(role_done) struct role role = {0};
    code = role_read(&role, &place);
    if (code != 0 || role.due == 0 || role.begun) {
        return code;
    }
    *ret_any = true;
    return role_mark_ended(&place, CAU_EXIT_CANCELED);
}
