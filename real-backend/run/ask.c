/* What an operator writes into the cluster's store, from any machine. `caucus stop` and
 * `pause` leave a numbered request for whoever drives the run; `caucus run --suspend-node` and
 * `--resume-node` set a mark that all following runs heed. */
#include "core/driver/exit.h"
#include "real-backend/capture/scenario.h"
#include "real-backend/node/cluster/store.h"
#include "real-backend/run/holder.h"
#include "real-backend/run/waiting.h"
#include <unistd.h>

static const struct {
    const char *command, *done;
} kinds[] = {
    [CAU_REQUEST_STOP] = {"stop", "the run is stopping"},
    [CAU_REQUEST_PAUSE] = {"pause", "the run is paused and starts no more nodes"},
};

int run_send_request(const struct run_request *request, const struct real_cluster *cluster,
                     const struct real_answer *answer, enum cau_request_kind kind)
{
    CAU_OWNED char *who = run_who();
    RUN_REPLY reply = {0};
    struct wire_request ask = {
        .verb = WIRE_ASK, .name = cau_word(&cau_words_request, kind), .text = who};
    RUN_ANSWER later = {0};
    if (run_send(NULL, cluster, answer->contact, ask, &reply) == 0 && reply.code == CAU_RC_OK) {
        return 0;
    }
    run_reply_clear(&reply); /* the run may just be restarting that node, so another one is asked */
    int code = run_refresh(request, cluster, &later);
    code = code != 0 ? code : run_send(request, cluster, later.contact, ask, &reply);
    if (code != 0 || reply.code == CAU_RC_OK) {
        return code;
    }
    run_say(request, "the request could not be written: %s",
            reply.code == CAU_RC_NO_QUORUM ? "the cluster has no quorum"
                                           : cau_word(&cau_words_result, reply.code));
    return CAU_EXIT_UNREACHABLE;
}

/* Waits for the acknowledgement. */
static int wait_for_it(const struct run_request *request, const struct real_cluster *cluster,
                       enum cau_request_kind kind)
{
    RUN_ANSWER answer = {0};
    for (cau_msec limit = run_now() + RUN_REQUEST_MS;; usleep(RUN_POLL_MS * 1000)) {
        int code = run_refresh(request, cluster, &answer);
        if (code != 0) {
            return code;
        }
        if (answer.snapshot.request.id == 0 || answer.snapshot.lock.phase == CAU_LOCK_FREE) {
            puts(kinds[kind].done);
            return 0;
        }
        if (run_now() >= limit) {
            run_say(request,
                    "no answer from the run within 10 s; it will %s when its coordinator is back",
                    kinds[kind].command);
            return CAU_EXIT_FAILED;
        }
    }
}

/* The runs are canceled already. The request only wakes their coordinators, which may be dead. */
static int wait_for_waiting_runs(const struct real_cluster *cluster)
{
    cau_msec limit = run_now() + RUN_REQUEST_MS;
    for (bool pending = true; pending;) {
        RUN_ANSWER answer = {0};
        usleep(RUN_POLL_MS * 1000);
        pending = run_try_refresh(cluster, &answer) && answer.snapshot.request.id != 0;
        if (pending && run_now() >= limit) {
            run_waiting_acknowledge(cluster, &answer);
            break;
        }
    }
    puts("the run that was waiting to start is canceled");
    return 0;
}

static int ask(const struct run_request *request, const struct real_cluster *cluster,
               const struct real_answer *answer, enum cau_request_kind kind)
{
    bool rests = run_rests(&answer->snapshot, NULL), waited = false;
    bool stop = kind == CAU_REQUEST_STOP;
    int code = stop && !run_has_begun(&answer->snapshot)
                   ? run_waiting_cancel(request, cluster, answer, &waited)
                   : 0;
    if (code != 0) {
        return code;
    }
    if (answer->snapshot.lock.phase == CAU_LOCK_FREE && !rests && !waited) {
        run_say(request, "there is no run in progress on cluster %s", capture_name(answer));
        return CAU_EXIT_REFUSED;
    }
    if ((code = run_send_request(request, cluster, answer, kind)) != 0) {
        return code;
    }
    if (rests) {
        printf("the run is waiting for its next window or coordinator; it will %s as soon as a "
               "coordinator reads the request\n",
               kinds[kind].command);
        return 0;
    }
    return waited ? wait_for_waiting_runs(cluster) : wait_for_it(request, cluster, kind);
}

int run_cmd_ask(struct run_request *request)
{
    RUN_CLUSTER cluster = {0};
    RUN_ANSWER answer = {0};
    enum cau_request_kind kind =
        streq(request->command->name, "stop") ? CAU_REQUEST_STOP : CAU_REQUEST_PAUSE;
    int code = run_reach(request, &cluster, &answer);
    return code != 0 ? code : ask(request, &cluster, &answer, kind);
}

static int mark(const struct run_request *request, const struct real_cluster *cluster,
                const struct real_answer *answer, const struct snapshot_node *node)
{
    bool out = request->options.suspend_node != NULL;
    struct wire_request ask = {.verb = WIRE_UPDATING,
                               .node = node->name,
                               .node_id = node->id,
                               .text = out ? STORE_SUSPENDED : ""};
    RUN_REPLY reply = {0};
    int code = run_send(request, cluster, answer->contact, ask, &reply);
    if (code != 0) {
        return code;
    }
    if (reply.code != CAU_RC_OK) {
        run_say(request, "node %s: the change could not be saved: %s", node->name, reply.text);
        return CAU_EXIT_UNREACHABLE;
    }
    if (out) {
        printf("node %s is excluded from all runs until `caucus run %s --resume-node %s`%s\n",
               node->name, request->cluster, node->name,
               answer->snapshot.lock.phase != CAU_LOCK_FREE
                   ? "; the run in progress is not affected"
                   : "");
    } else {
        printf("node %s takes part in runs again\n", node->name);
    }
    return 0;
}

int run_cmd_leave_out(struct run_request *request)
{
    const struct cau_options *options = &request->options;
    const char *name = options->suspend_node != NULL ? options->suspend_node : options->resume_node;
    RUN_CLUSTER cluster = {0};
    RUN_ANSWER answer = {0};
    if (kind_of_backend(request->backend) == KIND_MACHINE) {
        run_say(request, "a single machine without a cluster has no node to exclude");
        return CAU_EXIT_USAGE;
    }
    int code = run_reach(request, &cluster, &answer);
    if (code != 0) {
        return code;
    }
    const struct snapshot_node *node = snapshot_find_node(&answer.snapshot, name);
    if (node == NULL) {
        run_say(request, "%s: there is no node \"%s\" in cluster %s",
                options->suspend_node != NULL ? "suspend_node" : "resume_node", name,
                capture_name(&answer));
        return CAU_EXIT_USAGE;
    }
    return mark(request, &cluster, &answer, node);
}
