/* `caucus status`: what the cluster itself knows about a run, from any machine. */
#include "core/cli/hooks.h"
#include "core/cli/last_screen.h"
#include "core/cli/wrap.h"
#include "core/driver/exit.h"
#include "core/driver/report/groups.h"
#include "core/driver/times.h"
#include "core/driver/words.h"
#include "core/util/plain.h"
#include "real-backend/capture/scenario.h"
#include "real-backend/run/account/account.h"
#include "real-backend/run/continuation/liveness.h"
#include "real-backend/run/fleet/fleet.h"
#include "real-backend/run/history/wait.h"
#include "real-backend/run/holder.h"
#include "real-backend/run/left_out.h"
#include "real-backend/run/marks/marks.h"
#include "real-backend/run/nodes.h"
#include "real-backend/run/notice/notice.h"
#include "real-backend/run/role/role.h"

#include <inttypes.h>
#include <sys/param.h>

#define NODES_MS     15000 /* for the nodes' own answers; what does not come is left out */
#define NODES_LISTED 8u

static const char *const standby_words[] = {
    [CAU_STANDBY_NO] = "",
    [CAU_STANDBY_OURS] = "taken out of service by a run",
    [CAU_STANDBY_OTHER] = "on standby, not by a run",
};

/* ---- the lock ------------------------------------------------------------------------------- */

static void print_heard_of(const struct snapshot *snapshot)
{
    const struct cau_lock *lock = &snapshot->lock;
    char age[RUN_AGO];
    printf("Last seen %s ago, when that process renewed its lock%s\n",
           run_ago(run_now() - lock->stamp, age), run_lock_has_expired(lock) ? "; expired" : "");
    static const char *const remarks[] = {
        [RUN_ALIVE] = "That process is running on this machine.",
        [RUN_DEAD] = "That process was on this machine, and has died.",
        [RUN_SILENT] = "A live run reports at least every 5 minutes, so this one may be dead."};
    const char *remark = run_lock_is_run(lock) ? remarks[run_find_liveness(snapshot)] : NULL;
    if (remark != NULL) {
        printf("          %s\n", remark);
    }
}

/* Nobody knows when a run ends that waits for a person, or that was told to stop. */
static bool end_of(const struct snapshot *snapshot, const struct run_holder *holder,
                   struct run_end *ret)
{
    const struct run_progress now = run_read_progress(snapshot);
    return run_lock_is_run(&snapshot->lock) && !now.is_paused && now.stopping == CAU_WHY_NONE &&
           run_find_liveness(snapshot) < RUN_DEAD && run_end_of(&holder->ends, run_now(), ret);
}

static void print_end(const struct snapshot *snapshot, const struct run_holder *holder)
{
    char text[RUN_END_TEXT], left[RUN_AGO];
    struct run_end end;
    cau_msec now = run_now();
    if (end_of(snapshot, holder, &end)) {
        cau_msec minute = 60000, span = end.half - now;
        span = span < minute ? span : (span + minute / 2) / minute * minute;
        printf("Ends      in about %s: %s\n", run_ago(span, left),
               run_end_text(&holder->ends, now, text));
    }
}

static void print_waits(const struct run_holder *holder)
{
    for (uint32_t i = 0; i < holder->wait_count; i++) {
        printf("%-9s %s: %s\n", i == 0 ? "Waiting" : "", holder->waits[i].node,
               holder->waits[i].message);
    }
}

static void print_lock(const struct snapshot *snapshot, const struct run_holder *holder)
{
    const struct cau_lock *lock = &snapshot->lock;
    char guid[37], when[32];
    struct cau_rest rest;
    if (run_rests(snapshot, &rest)) {
        char ago[RUN_AGO];
        printf("Run       %s, started %s ago, is waiting for its next window or coordinator\n",
               cau_word_guid(rest.run, guid), run_ago(run_now() - rest.began, ago));
    } else if (lock->phase == CAU_LOCK_FREE) {
        puts("Run       none in progress");
    }
    if (lock->phase == CAU_LOCK_FREE) {
        return;
    }
    if (run_lock_is_run(lock)) {
        const struct run_progress now = run_read_progress(snapshot);
        bool stops = now.stopping != CAU_WHY_NONE;
        printf("Run       %s%s%s\n", cau_word_guid(lock->run, guid),
               stops           ? ", stopping: "
               : now.is_paused ? ", paused: it starts no more nodes"
                               : "",
               stops ? cau_sentence_reason(now.stopping) : "");
    } else {
        puts("Run       none; the lock was taken manually");
    }
    printf("By        %s%sCaucus process %s%s\n", holder->who, *holder->who != '\0' ? ", " : "",
           cau_word_guid(lock->owner, guid),
           lock->phase == CAU_LOCK_CLAIMED ? ", still waiting for the lock" : "");
    if (*holder->why != '\0') {
        printf("Reason    %s\n", holder->why);
    }
    if (holder->since > 0) {
        printf("Since     %s\n", cau_word_time(holder->since, when));
    }
    print_end(snapshot, holder);
    print_heard_of(snapshot);
    print_waits(holder);
}

/* ---- nodes ---------------------------------------------------------------------------------- */

/* What is known about one of them. */
struct shown {
    const struct snapshot *snapshot;
    const struct snapshot_node *node;
    const struct run_holder_node *turn; /* NULL: no run has it in its turn */
    const struct run_holder *holder;
    const char *storage;     /* what is wrong with it, or "" */
    const char *old_kernel;  /* which one it runs, or "" */
    const struct mark *mark; /* or NULL */
    const struct run_told *reply;
};

/* All that is known: of the cluster, of who has the lock, of each node. */
struct known {
    const struct real_answer *answer;
    const struct run_holder *holder;
    const struct run_told *told;
    const struct marks *marks;
    const struct cau_items *items;
    const cJSON *last_result; /* see run_last_result */
    const cJSON *past;
    const cJSON *continues;          /* see continues_find */
    const struct run_told *versions; /* NULL without --versions */
    const char *refusal;             /* see role_find_refusal */
    const cJSON *not_covered;        /* see run_list_not_covered */
};

static struct shown shown_of(const struct known *known, uint32_t index)
{
    const struct snapshot *snapshot = &known->answer->snapshot;
    const struct snapshot_node *node = &snapshot->nodes[index];
    return (struct shown){snapshot,
                          node,
                          run_holder_node(known->holder, node->name),
                          known->holder,
                          wire_text(known->told[index].storage),
                          wire_text(known->told[index].old_kernel),
                          marks_find(known->marks, node->name),
                          &known->told[index]};
}

/* The node's own attribute goes with the node; what stands beside the lock stays. */
static const char *state_of(const struct shown *shown)
{
    const char *node_state = shown->node->node_state;
    if (shown->mark != NULL && mark_summarize(shown->mark) != CAU_SUSPECTS_UNDONE &&
        streq(node_state, cau_word_node_state(CAU_NODE_SUCCEEDED))) {
        return cau_word_node_state(CAU_NODE_FAILED); /* it broke after its turn */
    }
    return *node_state != '\0'   ? node_state
           : shown->turn != NULL ? cau_word_node_state(shown->turn->state)
                                 : "";
}

/* Between runs, the state in which the last one left a node could be mistaken for its patch level.
 */
static const char *state_for_people(const struct shown *shown, const cJSON *past)
{
    const char *state = state_of(shown);
    const cJSON *patched = past_node(past, shown->node->name);
    bool was_skipped = *state == '\0' || (streq(state, cau_word_node_state(CAU_NODE_EXCLUDED)) &&
                                          !shown->node->updating_suspended);
    if (run_lock_is_run(&shown->snapshot->lock) ||
        !(was_skipped || streq(state, cau_word_node_state(CAU_NODE_SUCCEEDED)))) {
        return state;
    }
    bool is_behind = json_get(patched, "State") != NULL && !patched_is_complete(patched);
    return is_behind ? "behind" : was_skipped ? "" : state;
}

/* A node in its turn that is not there. */
static void say_gone(const struct shown *shown, struct cau_text *text)
{
    const struct run_holder_node *turn = shown->turn;
    char age[RUN_AGO], rest[RUN_AGO];
    bool restarts = turn->state == CAU_NODE_RESTARTING;
    cau_msec since = restarts || turn->gone == 0 ? turn->since : turn->gone;
    cau_msec gone = run_now() - since, left = shown->holder->patience - gone;
    bool is_up =
        shown->reply->is_up_outside && shown->node->facts.clean && (!restarts || left <= 0);
    cau_text_printf(text,
                    is_up      ? "up, but not in the cluster for %s"
                    : restarts ? "restarting for %s"
                               : "went down during its update, %s ago",
                    run_ago(gone, age));
    if (left > 0) {
        cau_text_printf(text, ", waiting another %s", run_ago(left, rest));
    }
    if (is_up) {
        cau_text_printf(text, "; see `systemctl status %s` there",
                        real_kinds[shown->snapshot->kind].units);
    } else if (!restarts || left <= 0) {
        cau_text_say(text, "; check its console");
    }
}

/* Nodes that are gone and not in their turn, while quorum can spare no other. */
static void say_held_up(const struct shown *shown, struct cau_text *text)
{
    const struct snapshot *snapshot = shown->snapshot;
    uint32_t gone = 0;
    if (run_can_be_missed(snapshot, shown->node)) {
        return;
    }
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        const struct snapshot_node *other = &snapshot->nodes[i];
        if (!other->facts.member && other->facts.kind == CAU_KIND_MEMBER &&
            run_holder_node(shown->holder, other->name) == NULL) {
            cau_text_printf(text, "%s%s", gone++ == 0 ? "waiting: " : ", ", other->name);
        }
    }
    if (gone > 0) {
        cau_text_printf(text, " %s out of service, and quorum cannot spare another node",
                        gone == 1 ? "is" : "are");
    }
}

static char *format_remarks(const struct shown *shown)
{
    const struct cau_node_facts *facts = &shown->node->facts;
    bool waits = strcmp(shown->node->node_state, cau_word_node_state(CAU_NODE_WAITING)) == 0;
    CAU_TEXT(why);
    if (shown->turn != NULL && !facts->member) {
        say_gone(shown, &why);
    } else if (waits && facts->member && run_lock_is_run(&shown->snapshot->lock)) {
        say_held_up(shown, &why);
    }
    CAU_OWNED char *links = run_nodes_describe_links(shown->reply, shown->snapshot);
    const char *const all[] = {
        shown->mark != NULL ? "marked" : "",
        standby_words[facts->standby],
        facts->maintenance ? "maintenance" : "",
        shown->node->updating_suspended ? "excluded from runs" : "",
        shown->node->other_patroni != NULL ? "has another cluster's Patroni, not updated by runs"
                                           : "",
        facts->kind != CAU_KIND_MEMBER ? "remote or guest node, not updated by runs" : "",
        facts->restart_needed && shown->turn == NULL ? "has to restart because of an earlier update"
                                                     : "",
        shown->old_kernel,
        shown->storage,
        wire_text(links),
        shown->node->lacks_vote && facts->member ? "its etcd does not answer" : "",
        why.data,
    };
    CAU_TEXT(remarks);
    for (size_t i = 0; i < ARRAY_SIZE(all); i++) {
        cau_text_item(&remarks, *all[i] != '\0' ? ", " : "", "%s", all[i]);
    }
    return cau_text_take(&remarks);
}

static const char *presence_of(const struct cau_node_facts *facts)
{
    if (facts->fencing_failed) {
        return "unclean";
    }
    return !facts->member   ? "offline"
           : facts->blocked ? "blocked"
           : !facts->clean  ? "unclean"
                            : "online";
}

/* One line for each node. Remarks that do not fit the terminal follow the table. */
static void print_nodes(const struct known *known)
{
    const struct snapshot *snapshot = &known->answer->snapshot;
    int name_width = strlen("Node"), state_width = strlen("State");
    CAU_TEXT(below);
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        const struct shown shown = shown_of(known, i);
        name_width = MAX(name_width, (int)strlen(shown.node->name));
        state_width = MAX(state_width, (int)strlen(state_for_people(&shown, known->past)));
    }
    printf("\n%-*s  Cluster  %-*s  Resources  Moved away  Remarks\n", name_width, "Node",
           state_width, "State");
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        const struct shown shown = shown_of(known, i);
        const struct cau_node_facts *facts = &shown.node->facts;
        const char *there = presence_of(facts);
        const char *state = state_for_people(&shown, known->past);
        CAU_OWNED char *remarks = format_remarks(&shown);
        CAU_OWNED char *row = xasprintf(
            "%-*s  %-7s  %-*s  %9" PRIu32 "  %10" PRIu32 "  ", name_width, shown.node->name, there,
            state_width, *state != '\0' ? state : "-", facts->roles, facts->roles_away);
        bool fits = *remarks == '\0' || strlen(row) + strlen(remarks) <= cau_wrap_width(stdout);
        printf("%s%s\n", row, fits ? remarks : "below");
        if (!fits) {
            cau_text_printf(&below, "%s: %s\n", shown.node->name, remarks);
        }
    }
    printf("%s%s", below.size > 0 ? "\n" : "", below.data);
}

/* ---- what is still owed --------------------------------------------------------------------- */

static void put_owed(struct json_writer *json, const char *key, const struct cau_item *item)
{
    json_begin_array(json, key);
    for (uint32_t i = 0; item != NULL && i < item->nodes.count; i++) {
        json_put_string(json, NULL, item->nodes.list[i]);
    }
    json_end(json);
}

static void print_last_run(const cJSON *result)
{
    char age[RUN_AGO];
    cau_msec at;
    if (cau_parse_time(json_get_string(result, "Timestamp", ""), &at)) {
        printf("Last run  %.8s ended as %s, %s ago\n", json_get_string(result, "RunId", ""),
               json_get_string(result, "Status", ""), run_ago(run_now() - at, age));
    }
}

static void print_heading(const struct known *known)
{
    const struct real_answer *answer = known->answer;
    const struct snapshot *snapshot = &answer->snapshot;
    CAU_OWNED char *busy = xasprintf(", where %s is busy", real_kinds[snapshot->kind].manager);
    printf("Cluster   %s%s%s%s\n", capture_name(answer),
           snapshot->observer.quorate ? "" : ", without quorum",
           snapshot->maintenance ? ", in maintenance mode" : "", snapshot->idle ? "" : busy);
    print_lock(snapshot, known->holder);
    struct cau_rest rest;
    if (run_is_set_aside(snapshot, &rest)) {
        printf("Then      run %.8s continues, which has another selection\n",
               cau_word_guid(rest.run, (char[37]){0}));
    }
    continues_print(known->continues);
    print_last_run(known->last_result);
    if (known->refusal != NULL) {
        printf("Refused   the role's latest run could not start: %s\n", known->refusal);
    }
    if (json_count(json_get(known->not_covered, "Hosts")) > 0) {
        printf("By hand   no run updates %s\n", json_get_string(known->not_covered, "Message", ""));
    }
}

/* Was the last update stopped, with no update under suspicion? */
static bool is_after_stop(const struct known *known)
{
    STRV unfinished = {0};
    run_list_unfinished(&unfinished, known->last_result, known->past);
    bool is_plain = unfinished.count > 0 && !known->marks->unreadable &&
                    !known->answer->snapshot.constraints_left;
    for (uint32_t i = 0; i < known->marks->count; i++) {
        is_plain &= mark_is_only_unchecked(&known->marks->list[i]);
    }
    return is_plain;
}

static void print_pending(const char *what, const struct strv *nodes)
{
    if (nodes->count > 0) {
        CAU_OWNED char *list = cau_join_names(nodes, NODES_LISTED);
        printf("Pending   %s: %s\n", what, cau_plain_line(list));
    }
}

/* Prints what has stopped, what is owed, and how to continue, whatever the number of nodes. */
static void print_after_stop(const struct known *known)
{
    const struct cau_items *items = known->items;
    STRV unfinished = {0}, marked = {0}, restarts = {0};
    print_heading(known);
    cau_account_print(stdout, items, "Cause");
    for (const struct cau_item *item = items->list; item < items->list + items->count; item++) {
        if (item->id == CAU_ITEM_RESTART_NEEDED) {
            strv_add_all(&restarts, &item->nodes);
        } else if (item->id == CAU_ITEM_MARKED) {
            strv_add_all(&marked, &item->nodes);
        } else if (streq(cau_item_rows[item->id].label, "Now")) {
            CAU_OWNED char *line = cau_item_format(items, item, CAU_FORM_LONG);
            printf("Now       %s\n", line);
        }
    }
    for (uint32_t i = 0; i < known->answer->snapshot.node_count; i++) {
        const struct snapshot *snapshot = &known->answer->snapshot;
        CAU_OWNED char *links = run_nodes_describe_links(&known->told[i], snapshot);
        if (links != NULL) {
            printf("Now       %s: %s\n", snapshot->nodes[i].name, links);
        }
    }
    run_list_unfinished(&unfinished, known->last_result, known->past);
    print_pending("the rest of the update", &unfinished);
    print_pending("a restart", &restarts);
    print_pending("a check of what was installed", &marked);
    cau_account_print(stdout, items, "Next");
    puts("Details   add --details");
}

static void print_text(const struct known *known)
{
    const struct snapshot *snapshot = &known->answer->snapshot;
    print_heading(known);
    cau_account_print(stdout, known->items, CAU_ACCOUNT_LABELS);
    if (snapshot->request.id != 0) {
        printf("Request   %s, not yet accepted\n",
               cau_word(&cau_words_request, snapshot->request.kind));
    }
    if (snapshot->constraints_left) {
        puts("Leftover  location constraints of a run");
    }
    marks_show(stdout, known->marks);
    cau_account_print(stdout, known->items, "Updated|Pending");
    CAU_TEXT(left_out);
    run_left_out_status(&left_out, snapshot, known->told, false);
    fputs(left_out.data, stdout);
    print_nodes(known);
}

/* ---- the same for programs ------------------------------------------------------------------ */

static void put_node(struct json_writer *json, const struct shown *shown, const cJSON *past,
                     const struct run_told *versions)
{
    const struct snapshot_node *node = shown->node;
    const struct cau_node_facts *facts = &node->facts;
    const struct run_holder_wait *wait = run_holder_wait(shown->holder, node->name);
    json_begin_object(json, NULL);
    json_put_string(json, "Node", node->name);
    json_put_string(json, "State", state_of(shown));
    json_put_bool(json, "Online", facts->member);
    json_put_bool(json, "Clean", facts->clean);
    json_put_bool(json, "Unfenced", facts->fencing_failed);
    json_put_bool(json, "Blocked", facts->blocked);
    json_put_string(json, "Standby", cau_word(&cau_words_standby, facts->standby));
    json_put_bool(json, "Maintenance", facts->maintenance);
    json_put_uint(json, "Roles", facts->roles);
    json_put_uint(json, "RolesAway", facts->roles_away);
    if (wait != NULL && run_lock_is_run(&shown->snapshot->lock)) {
        json_put_string(json, "Reason", wait->reason);
        json_put_string(json, "Service", wait->service);
        json_put_string(json, "Message", wait->message);
    }
    json_put_bool(json, "UpdatingSuspended", node->updating_suspended);
    json_put_bool(json, "RestartNeeded", facts->restart_needed);
    json_put_bool(json, "OldKernel", facts->old_kernel);
    CAU_OWNED char *links = run_nodes_describe_links(shown->reply, shown->snapshot);
    if (links != NULL) {
        json_put_string(json, "LinksDown", links);
    }
    patched_put(json, past_node(past, node->name));
    if (versions != NULL && facts->kind == CAU_KIND_MEMBER) {
        fleet_put_versions(json, versions);
    }
    json_end(json);
}

static void put_lines(struct json_writer *json, const struct cau_items *items, const char *label)
{
    STRV lines = cau_account_lines(items, label);
    json_put_strings(json, label, &lines);
}

static void print_json(const struct known *known)
{
    const struct run_holder *holder = known->holder;
    const struct snapshot *snapshot = &known->answer->snapshot;
    const struct cau_lock *lock = &snapshot->lock;
    const struct run_progress now = run_read_progress(snapshot);
    bool running = run_lock_is_run(lock);
    char guid[37], when[32];
    CAU_TEXT(text);
    struct json_writer json = {.out = &text};
    json_begin_object(&json, NULL);
    json_put_string(&json, "ClusterName", capture_name(known->answer));
    json_put_string(&json, "RunState", running ? "RunInProgress" : "RunNotInProgress");
    json_put_bool(&json, "Paused", running && now.is_paused);
    json_put_bool(&json, "Stopping", running && now.stopping != CAU_WHY_NONE);
    if (lock->phase != CAU_LOCK_FREE) {
        json_put_string(&json, "RunId", cau_word_guid(lock->run, guid));
        json_put_string(&json, "OrchestratorGuid", cau_word_guid(lock->owner, guid));
        json_put_uint(&json, "Epoch", lock->epoch);
        json_put_string(&json, "Phase", cau_word(&cau_words_lock_phase, lock->phase));
        json_put_string(&json, "LockTimestamp", cau_word_time(lock->stamp, when));
        run_holder_put(holder, &json);
    }
    if (running) {
        static const char *const words[] = {"Unknown", "Alive", "Dead", "Silent"};
        json_put_string(&json, "Coordinator", words[run_find_liveness(snapshot)]);
    }
    if (running && holder->since > 0) {
        json_put_string(&json, "RunStartTime", cau_word_time(holder->since, when));
    }
    struct run_end end;
    if (end_of(snapshot, holder, &end)) {
        json_put_string(&json, "ExpectedEnd", cau_word_time(end.half, when));
        json_put_string(&json, "ExpectedEndAtMost", cau_word_time(end.most, when));
        json_put_bool(&json, "Late", end.late);
    }
    put_lines(&json, known->items, "Cause");
    put_lines(&json, known->items, "Now");
    put_lines(&json, known->items, "Next");
    JSON_OWNED *items = cau_items_to_json(known->items);
    CAU_OWNED char *printed = xcheck(cJSON_PrintUnformatted(items));
    json_put_raw(&json, "Items", "%s", printed);
    cau_replace(&printed, json_print(known->not_covered));
    json_put_raw(&json, "NotCovered", "%s", printed);
    json_put_string(&json, "RoleRefusal", known->refusal);
    marks_put(&json, known->marks);
    copies_put(&json, known->past, known->marks);
    fleet_put_failures(&json, known->marks, known->past);
    json_put_string(&json, "LastRunStatus", json_get_string(known->last_result, "Status", NULL));
    put_owed(&json, "RestartsOwed", cau_items_find(known->items, CAU_ITEM_RESTART_OWED));
    put_owed(&json, "ResumesOwed", cau_items_find(known->items, CAU_ITEM_RESUME_OWED));
    run_left_out_status(&text, snapshot, known->told, true);
    json_put_bool(&json, "Resting", run_rests(snapshot, NULL));
    json_put_string(&json, "ContinuesAt", json_get_string(known->continues, "At", NULL));
    json_put_bool(&json, "Quorate", snapshot->observer.quorate);
    json_put_bool(&json, "Idle", snapshot->idle);
    json_put_string(&json, "Request",
                    snapshot->request.id != 0 ? cau_word(&cau_words_request, snapshot->request.kind)
                                              : "None");
    json_begin_array(&json, "Nodes");
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        const struct shown shown = shown_of(known, i);
        put_node(&json, &shown, known->past, known->versions != NULL ? &known->versions[i] : NULL);
    }
    json_end(&json);
    json_end(&json);
    puts(text.data);
}

int run_cmd_status(struct run_request *request)
{
    RUN_CLUSTER cluster = {0};
    RUN_ANSWER answer = {0};
    const struct cau_options *options = &request->options;
    for (uint32_t i = 0; i < options->receiver_count; i++) {
        if (cau_hook_of(options->receivers[i]).kind != CAU_HOOK_METRICS) {
            run_say(request, "--notify: only metrics=DIRECTORY works with this command");
            return CAU_EXIT_USAGE;
        }
    }
    if (request->clusters.count > 1 || request->has_list) {
        return fleet_status(request);
    }
    int code = run_reach(request, &cluster, &answer);
    if (code != 0) {
        return code;
    }
    int waited = request->wait_ms > 0 ? run_wait(request, &cluster, &answer) : 0;
    if ((!request->quiet || options->receiver_count > 0) && waited != CAU_EXIT_UNREACHABLE) {
        struct run_told *told = run_nodes_fetch(&cluster, &answer.snapshot, RUN_LEFT_OUT_FILE,
                                                RUN_RESULT_FILE, NODES_MS);
        code = request->for_table ? fleet_check_nodes(request, &answer.snapshot, told) : 0;
        if (code != 0) {
            run_nodes_done(told, &answer.snapshot);
            return code;
        }
        RUN_HOLDER holder = run_holder_read(&answer.snapshot);
        MARKS marks = {0};
        marks_adopt(&marks, &answer.snapshot);
        JSON_OWNED *last = run_last_result(&answer.snapshot, told);
        JSON_OWNED *past = past_gather(request, &cluster, &answer, told);
        CAU_ITEMS items;
        run_items_of_cluster(&items, request, &answer, told, &marks, last, past);
        if (!request->quiet) {
            struct run_told *versions =
                request->versions ? fleet_ask_versions(&cluster, &answer.snapshot, told, past)
                                  : NULL;
            JSON_OWNED *continues = continues_find(&answer.snapshot, told);
            JSON_OWNED *newest = run_newest_result(&answer.snapshot, told, NULL);
            CAU_OWNED char *refusal = role_find_refusal(&answer.snapshot, newest);
            JSON_OWNED *hosts = run_list_not_covered(&answer);
            const struct known known = {&answer, &holder,   told,     &marks,  &items, last,
                                        past,    continues, versions, refusal, hosts};
            if (request->json) {
                print_json(&known);
            } else if (cau_last_screen_is_available() && !request->details &&
                       is_after_stop(&known)) {
                print_after_stop(&known);
            } else {
                print_text(&known);
            }
            run_nodes_done(versions, &answer.snapshot);
        }
        code = notice_write_failing(request, options, &answer, past);
        run_nodes_done(told, &answer.snapshot);
    }
    return waited != 0 ? waited : code;
}
