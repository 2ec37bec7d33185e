/* What a run does if its cluster is no longer configured as planned. See saved_plan.h.
 *
 * It refuses, unless a predecessor has left a node in its turn. Then it stores a stop request
 * before it claims the lock. Every drain needs a view younger than the claim, so none can begin,
 * and the stop returns the node to service.
 *
 * A node in its turn cannot be scanned, so such a successor postpones the check of versions and
 * requirements. It is done before the lock write that precedes the next drain [SPEC 4.5], and stops
 * the run in the same way. If the write times out meanwhile, the core repeats it. */
#include "core/driver/exit.h"
#include "core/driver/plan_file.h"
#include "real-backend/capture/names.h"
#include "real-backend/capture/scenario.h"
#include "real-backend/run/holder.h"
#include "real-backend/run/saved_plan/saved_plan.h"
#include "real-backend/run/saved_plan/state.h"

int saved_plan_refuse(const struct run *run, const struct real_answer *answer, const char *reason,
                      const char *details)
{
    const char *cluster =
        run->request->cluster != NULL ? run->request->cluster : run->live.manifest.spelled;
    run_say(run->request, "refused: %s:", reason);
    cau_text_say(&run_errors, details);
    fprintf(stderr, "%s\n%s, or ", details + (*details == '\n'),
            run->request->plan.missing != NULL ? "Add --plan DIR" : "Restore the planned state");
    if (saved_plan_is_takeover(run, answer) || run_rests(&answer->snapshot, NULL)) {
        fprintf(stderr, "end the unfinished run with `caucus recover %s` and ", cluster);
    } else if (run_lock_is_run(&answer->snapshot.lock)) {
        fprintf(stderr,
                "wait for the run that holds the lock (if it is dead: `caucus recover %s`) and ",
                cluster);
    }
    fputs("make a new plan.\n", stderr);
    if (streq(reason, PLAN_UPDATES_UNAVAILABLE) && !saved_plan_leaves_out_missing(run)) {
        fputs("A plan that is made with --leave-out-missing runs without the versions that have "
              "left the archive.\n",
              stderr);
    }
    return CAU_EXIT_REFUSED;
}

const struct cau_options *saved_plan_options(const struct run *run)
{
    return run->request->resume ? &run->scenario->options : &run->request->options;
}

bool saved_plan_is_takeover(const struct run *run, const struct real_answer *answer)
{
    const struct run_request *request = run->request;
    const struct snapshot *snapshot = &answer->snapshot;
    if (request->resume && run_lock_is_owned(&snapshot->lock, run->plan.orchestrator)) {
        return true;
    }
    return run_lock_is_run(&snapshot->lock) &&
           (request->take_over || request->when_expired ||
            run->plan.takeover != CAU_TAKEOVER_REFUSE ||
            (request->as_role != NULL && run_holder_is_role(snapshot)));
}

bool saved_plan_must_wind_up(const struct run *run, const struct real_answer *answer)
{
    const struct snapshot *snapshot = &answer->snapshot;
    bool asked = snapshot->request.id != 0 && snapshot->request.kind == CAU_REQUEST_STOP;
    if (!saved_plan_is_takeover(run, answer)) {
        return asked && run_rests(snapshot, NULL);
    }
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        if (snapshot->nodes[i].facts.standby == CAU_STANDBY_OURS) {
            return true;
        }
    }
    size_t size = 0;
    CAU_OWNED void *progress = wire_base64_read(snapshot->progress, &size);
    RUN_HOLDER holder = run_holder_read(snapshot);
    return asked || holder.node_count > 0 || cau_progress_stopping(progress, size) != CAU_WHY_NONE;
}

/* Returns why the run cannot go on, or NULL. `*ret_details` is as for plan_diff. */
static const char *find_drift(const struct run *run, const struct real_answer *answer,
                              char **ret_details)
{
    struct saved_plan *plan = &run->request->plan;
    const struct cau_options *options = saved_plan_options(run);
    if (plan->missing != NULL) {
        *ret_details =
            xasprintf("\n  no node has a copy of the plan %.*s", PLAN_SHORT_DIGEST, plan->missing);
        return "the cluster cannot be compared with the run's plan";
    }
    *ret_details = plan_diff_configuration(plan->json, plan->key, answer, options);
    if (*ret_details != NULL && run->request->same_options &&
        plan_diff_is_about_nodes(*ret_details)) {
        if (!plan->nodes_changed) {
            run_say(run->request, "note: the plan's versions still apply, although its nodes have "
                                  "changed (- planned, + now):");
            fprintf(stderr, "%s\n", *ret_details + 1);
        }
        plan->nodes_changed = true;
        cau_replace(ret_details, NULL);
    }
    if (*ret_details != NULL) {
        return "the cluster differs from the plan (- planned, + now)";
    }
    if (options->policy.retry_suspects || options->keep_suspect_count > 0) {
        JSON_OWNED *marks =
            plan_list_marks(&answer->snapshot, !saved_plan_is_takeover(run, answer));
        *ret_details = plan_additions(json_get(plan->json, "OverriddenMarks"), marks);
    }
    if (*ret_details == NULL) {
        return NULL;
    }
    return options->policy.retry_suspects
               ? "the plan's --retry-suspects does not cover these new marks"
               : "the plan's --keep-suspects does not cover these new marks";
}

/* Refuses, or sets `*ret_stop` (malloc'd) if there is a difference and the run must be wound up. */
static int compare(const struct run *run, const struct real_answer *answer, char **ret_stop)
{
    CAU_OWNED char *details = NULL;
    const char *reason = find_drift(run, answer, &details);
    if (reason == NULL) {
        return 0;
    }
    /* A program that was just typed wrongly is no reason to end the run. */
    const struct run_request *request = run->request;
    bool may_be_typo =
        request->same_options && (run_request_has_setting(request, "pre_update_script") ||
                                  run_request_has_setting(request, "post_update_script") ||
                                  run_request_has_setting(request, "gate"));
    if (may_be_typo || !saved_plan_must_wind_up(run, answer)) {
        return saved_plan_refuse(run, answer, reason, details);
    }
    *ret_stop = xasprintf("%s:%s", reason, details);
    return 0;
}

int saved_plan_verify_configuration(const struct run *run, const struct real_answer *answer)
{
    const cJSON *plan = run->request->plan.json;
    const char *planned = json_get_string(plan, "Cluster", NULL);
    CAU_OWNED char *name = plan_file_is_format_1(plan) ? capture_legal_name(capture_name(answer))
                                                       : xstrdup(capture_name(answer));
    if (planned != NULL && !streq(planned, name)) {
        run_say(run->request, "refused: the plan is for cluster %s, but this is cluster %s",
                planned, capture_name(answer));
        return CAU_EXIT_REFUSED;
    }
    CAU_OWNED char *stop = NULL;
    int code = saved_plan_digest(run) != NULL ? compare(run, answer, &stop) : 0;
    if (stop != NULL) {
        run_say(run->request,
                "warning: the run will return its nodes to service and stop, because");
        fprintf(stderr, "%s\n", stop);
    }
    return code;
}

/* The node by which the cluster was named may be the one that is restarting. */
static int refresh_from_any_node(const struct run *run, struct real_answer *answer)
{
    if (run_try_refresh(&run->cluster, answer)) {
        return 0;
    }
    STRV contacts = {0};
    for (uint32_t i = 0; i < run->plan.node_count; i++) {
        strv_add(&contacts, real_cluster_destination(&run->cluster, run->names.nodes[i]));
    }
    struct real_cluster cluster = run->cluster;
    cluster.contacts = contacts.list;
    cluster.contact_count = contacts.count;
    return run_refresh(run->request, &cluster, answer);
}

static bool is_suspended(const struct snapshot *snapshot, const char *name)
{
    const struct snapshot_node *node = snapshot != NULL ? snapshot_find_node(snapshot, name) : NULL;
    return node != NULL && node->facts.standby == CAU_STANDBY_OURS;
}

static bool is_about_to_drain(const struct run *run)
{
    for (uint32_t i = 0; i < run->plan.node_count; i++) {
        struct cau_status_node node;
        cau_status_of_node(run->driver.state, i, &node);
        if (node.state == CAU_NODE_SUSPENDING &&
            !is_suspended(real_backend_snapshot(run->backend), run->names.nodes[i])) {
            return true;
        }
    }
    return false;
}

/* Returns what is wrong (malloc'd), or NULL. Nodes that are at work or have failed are left out. */
static char *check_postponed(const struct run *run, const struct real_answer *answer)
{
    STRV busy = {0}, unscanned = {0};
    for (uint32_t i = 0; i < run->plan.node_count; i++) {
        const char *name = run->names.nodes[i];
        struct cau_status_node node;
        cau_status_of_node(run->driver.state, i, &node);
        if (node.state == CAU_NODE_FAILED || node.state == CAU_NODE_PARTIALLY_FAILED) {
            strv_add(&unscanned, name);
        } else if (is_suspended(&answer->snapshot, name) ||
                   cau_state_part(node.state) == CAU_PART_SCAN ||
                   (cau_state_is_disruptive(node.state) && node.state != CAU_NODE_SUSPENDING)) {
            strv_add(&busy, name);
        }
    }
    struct saved_plan *plan = &run->request->plan;
    bool required = json_count(json_get(plan->json, "RequirementArguments")) > 0;
    if (busy.count > 0 && plan->versions_checked) {
        return NULL;
    }
    plan->versions_checked = true;
    plan->postponed = required && busy.count > 0; /* until a drain has no work beside it */
    run_say(run->request, "note: scanning the nodes for the plan's versions");
    strv_add_all(&unscanned, &busy);
    RUN_CAPTURED captured = {0};
    CAU_OWNED char *details = NULL, *names = strv_join(&busy, ", ");
    const char *reason = saved_plan_check_updates(&captured, run, answer, &unscanned, &details);
    if (reason == NULL && busy.count > 0) {
        run_say(run->request,
                "%s: work continues on %s, so only the other nodes' versions were checked%s",
                required ? "warning" : "note", names,
                required ? ", and not the plan's requirements" : "");
    } else if (reason == NULL && !run->ended) {
        reason = saved_plan_check_placement(run, answer, captured.scenario, &details);
    }
    return reason != NULL ? xasprintf("%s:%s", reason, details) : NULL;
}

int saved_plan_verify_at_lock(struct run *run, const struct cau_lock *current)
{
    struct saved_plan *plan = &run->request->plan;
    bool first = !plan->verified_at_lock;
    bool due = plan->postponed && current->phase == CAU_LOCK_HELD &&
               run_lock_is_owned(current, run->plan.orchestrator) && is_about_to_drain(run);
    if (saved_plan_digest(run) == NULL || plan->stopped_for != NULL || !(first || due)) {
        return 0;
    }
    plan->verified_at_lock = true;
    RUN_ANSWER answer = {0};
    int code = refresh_from_any_node(run, &answer);
    if (code != 0) {
        return code;
    }
    if (first) {
        code = compare(run, &answer, &plan->stopped_for);
    } else {
        plan->stopped_for = check_postponed(run, &answer);
    }
    return plan->stopped_for != NULL
               ? run_send_request(run->request, &run->cluster, &answer, CAU_REQUEST_STOP)
               : code;
}

void saved_plan_verify_at_end(struct run *run)
{
    struct saved_plan *plan = &run->request->plan;
    uint8_t status = run_status(run).status;
    if (plan->stopped_for != NULL || !plan->postponed ||
        (status != CAU_STATUS_SUCCEEDED && status != CAU_STATUS_PARTIALLY_FAILED)) {
        return;
    }
    RUN_ANSWER answer = {0};
    char *problem = refresh_from_any_node(run, &answer) == 0
                        ? check_postponed(run, &answer)
                        : xstrdup("the cluster does not answer");
    saved_plan_record_left_out(run);
    if (problem != NULL) {
        cau_replace(&plan->incomplete, problem);
    }
    plan->postponed = false;
}
