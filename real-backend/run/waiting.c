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
    RUN_REPLY reply = {0};
    int code = run_send(place->request, place->cluster, place->contact, request, &reply);
    if (code != 0 || reply.code == CAU_RC_OK) {
        return code;
    }
    if (reply.code == CAU_RC_REFUSED) {
        return CAU_EXIT_CANCELED;
    }
    run_say(place->request, "%s", reply.text);
    return CAU_EXIT_UNREACHABLE;
}

bool run_has_begun(const struct snapshot *snapshot)
{
    RUN_HOLDER holder = run_holder_read(snapshot);
    return run_rests(snapshot, NULL) || (snapshot->lock.phase != CAU_LOCK_FREE && !holder.by_hand);
}

void run_waiting_acknowledge(const struct real_cluster *cluster, const struct real_answer *answer)
{
    const struct snapshot *snapshot = &answer->snapshot;
    struct wire_request request = {.verb = WIRE_ACK, .target = snapshot->request.id};
    RUN_REPLY reply = {0}; /* a request that stays is ignored by the next run */
    if (snapshot->request.id != 0 && !run_has_begun(snapshot)) {
        run_send(NULL, cluster, answer->contact, request, &reply);
    }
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
    RUN_ANSWER answer = {0};
    char run_id[37];
    int code = run_refresh(run->request, &run->cluster, &answer);
    if (code != 0) {
        return code;
    }
    const struct role_place place = {run->request, &run->cluster, answer.contact};
    /* An automatic rollback belongs to the scheduled run that has begun already. */
    code = run->request->as_role != NULL
               ? check_role(&place, strcmp(action, WAITING_REMOVE) == 0 && run->after == NULL)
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
    struct cau_status_run status = run_status(run);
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
    bool role = run->request->as_role != NULL;
    if ((!role && !waiting->has_entry) || run_status(run).touched) {
        return;
    }
    const struct cau_request *request = &event->view.request;
    const struct cau_result *lock_read = &event->result; /* no other operation is under way */
    if (event->kind == CAU_EV_VIEW && request->kind == CAU_REQUEST_STOP &&
        request->id > waiting->request_seen) {
        waiting->request_seen = request->id;
        exit_if_canceled(waiting, run);
    } else if (event->kind == CAU_EV_RESULT && lock_read->code == CAU_RC_OK && !waiting->checked) {
        /* Only the first such result is the read; the next is that of the claim. */
        if (!(role && finds_run(run, lock_read))) {
            waiting->exit_code = update_record(run, WAITING_REMOVE);
        }
        waiting->checked = true;
        waiting->has_entry = false;
    }
}

void run_waiting_end(struct run_waiting *waiting, const struct run *run)
{
    if (waiting->has_entry && run->live.path == NULL) {
        update_record(run, WAITING_REMOVE);
    }
}

/* ---- `caucus continue` and `caucus stop` ---- */

bool run_waiting_exists(const struct run_request *request, const struct real_cluster *cluster,
                        const struct real_answer *answer)
{
    return ask_entry(&(struct role_place){request, cluster, answer->contact}, WAITING_FIND, "") ==
           0;
}

int run_waiting_cancel(const struct run_request *request, const struct real_cluster *cluster,
                       const struct real_answer *answer, bool *ret_any)
{
    const struct role_place place = {request, cluster, answer->contact};
    const char *cib = wire_text(answer->look.cluster.cib);
    int code = CAU_EXIT_CANCELED;
    if (!real_kinds[cluster->kind].has_cib || strstr(cib, WAITING_PREFIX) != NULL) {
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
    return role_mark_ended(&place, CAU_EXIT_CANCELED, "");
}
