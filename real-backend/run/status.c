/* `caucus status`: what the cluster itself knows about a run, from any machine. */
#include "core/driver/exit.h"
#include "core/driver/words.h"
#include "core/util/owned.h"
#include "real-backend/capture/scenario.h"
#include "real-backend/run/history/wait.h"
#include "real-backend/run/holder.h"
#include "real-backend/run/left_out.h"
#include "real-backend/run/nodes.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define NODES_MS 15000 /* for the nodes' own answers; what does not come is left out */

static const char *const standby_words[] = {
    [CAU_STANDBY_NO] = "",
    [CAU_STANDBY_OURS] = "taken out of service by a run",
    [CAU_STANDBY_OTHER] = "on standby, not by a run",
};

/* What the run's progress says of it. */
struct run_now {
    bool paused;
    uint8_t stopping; /* enum cau_reason */
};

static struct run_now now_of(const struct snapshot *snapshot)
{
    size_t size = 0;
    void *data = wire_base64_read(wire_text(snapshot->progress), &size);
    const struct run_now now = {.paused = cau_progress_paused(data, size),
                                .stopping = cau_progress_stopping(data, size)};
    free(data);
    return now;
}

static bool is_run(const struct cau_lock *lock)
{
    return lock->phase != CAU_LOCK_FREE && (lock->run.hi != 0 || lock->run.lo != 0);
}

/* ---- the lock ------------------------------------------------------------------------------- */

static void print_heard_of(const struct snapshot *snapshot, const struct run_holder *holder)
{
    const struct cau_lock *lock = &snapshot->lock;
    const char *host = strchr(holder->who, '@');
    char age[RUN_AGO];
    cau_msec silent = run_now() - lock->stamp;
    printf("Last seen %s ago%s\n", run_ago(silent, age),
           silent >= CAU_LOCK_EXPIRY_MS ? "; expired" : "");
    if (is_run(lock) && run_holder_is_silent(lock)) {
        printf("          A live run reports at least every 5 minutes. If it is dead, `caucus run "
               "--resume` on %s continues it.\n",
               host != NULL ? host + 1 : "its machine");
    }
}

/* Nobody knows when a run ends that waits for a person, or that was told to stop. */
static bool end_of(const struct snapshot *snapshot, const struct run_holder *holder,
                   struct run_end *ret)
{
    const struct run_now now = now_of(snapshot);
    return is_run(&snapshot->lock) && !now.paused && now.stopping == CAU_WHY_NONE &&
           !run_holder_is_silent(&snapshot->lock) && run_end_of(&holder->ends, run_now(), ret);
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
        printf("%-9s %s: %s\n", i == 0 ? "Guard" : "", holder->waits[i].node,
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
        printf("Run       %s, begun %s ago, rests; the next coordinator continues it\n",
               cau_word_guid(rest.run, guid), run_ago(run_now() - rest.began, ago));
    } else if (lock->phase == CAU_LOCK_FREE) {
        puts("Run       none in progress");
    }
    if (lock->phase == CAU_LOCK_FREE) {
        return;
    }
    if (is_run(lock)) {
        const struct run_now now = now_of(snapshot);
        bool stops = now.stopping != CAU_WHY_NONE;
        printf("Run       %s%s%s\n", cau_word_guid(lock->run, guid),
               stops        ? ", stopping: "
               : now.paused ? ", paused: it starts no more nodes"
                            : "",
               stops ? cau_sentence_reason(now.stopping) : "");
    } else {
        puts("Run       none; the lock is held by hand");
    }
    printf("By        %s%scoordinator %s, epoch %" PRIu64 "%s\n", holder->who,
           *holder->who != '\0' ? ", " : "", cau_word_guid(lock->owner, guid), lock->epoch,
           lock->phase == CAU_LOCK_CLAIMED ? ", still waiting for the lock" : "");
    if (*holder->why != '\0') {
        printf("Because   %s\n", holder->why);
    }
    if (holder->since > 0) {
        printf("Since     %s\n", cau_word_time(holder->since, when));
    }
    print_end(snapshot, holder);
    print_heard_of(snapshot, holder);
    print_waits(holder);
}

/* ---- nodes ---------------------------------------------------------------------------------- */

/* What is known about one of them. */
struct shown {
    const struct snapshot *snapshot;
    const struct snapshot_node *node;
    const struct run_holder_node *turn; /* NULL: no run has it in its turn */
    const struct run_holder *holder;
    const char *storage; /* what is wrong with it, or "" */
};

/* All that is known: of the cluster, of who has the lock, of each node. */
struct known {
    const struct real_answer *answer;
    const struct run_holder *holder;
    const struct run_told *told;
};

static struct shown shown_of(const struct known *known, uint32_t index)
{
    const struct snapshot *snapshot = &known->answer->snapshot;
    const struct snapshot_node *node = &snapshot->nodes[index];
    const char *storage = known->told != NULL ? known->told[index].storage : NULL;
    return (struct shown){snapshot, node, run_holder_node(known->holder, node->name), known->holder,
                          wire_text(storage)};
}

/* The node's own attribute goes with the node; what stands beside the lock stays. */
static const char *state_of(const struct shown *shown)
{
    const char *node_state = shown->node->node_state;
    return *node_state != '\0'   ? node_state
           : shown->turn != NULL ? cau_word_node_state(shown->turn->state)
                                 : "";
}

/* A node in its turn that is not there. */
static void say_gone(const struct shown *shown, struct cau_text *text)
{
    const struct run_holder_node *turn = shown->turn;
    char age[RUN_AGO], rest[RUN_AGO];
    bool restarts = turn->state == CAU_NODE_RESTARTING;
    cau_msec since = restarts || turn->gone == 0 ? turn->since : turn->gone;
    cau_msec gone = run_now() - since, left = shown->holder->patience - gone;
    cau_text_printf(text, restarts ? "restarting for %s" : "went down during its update, %s ago",
                    run_ago(gone, age));
    if (left > 0) {
        cau_text_printf(text, ", waiting another %s", run_ago(left, rest));
    }
    if (!restarts || left <= 0) {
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
            cau_text_printf(text, "%s%s", gone++ == 0 ? "waits: " : ", ", other->name);
        }
    }
    if (gone > 0) {
        cau_text_printf(text, " %s out of service, and quorum cannot spare another node",
                        gone == 1 ? "is" : "are");
    }
}

static void print_remarks(const struct shown *shown)
{
    const struct cau_node_facts *facts = &shown->node->facts;
    bool waits = strcmp(shown->node->node_state, cau_word_node_state(CAU_NODE_WAITING)) == 0;
    struct cau_text why;
    cau_text_init(&why);
    if (shown->turn != NULL && !facts->member) {
        say_gone(shown, &why);
    } else if (waits && facts->member && is_run(&shown->snapshot->lock)) {
        say_held_up(shown, &why);
    }
    const char *const all[] = {
        standby_words[facts->standby],
        facts->maintenance ? "maintenance" : "",
        shown->node->updating_suspended ? "excluded from runs" : "",
        facts->kind != CAU_KIND_MEMBER ? "remote or guest node, not updated by runs" : "",
        facts->restart_needed && shown->turn == NULL ? "has to restart because of an earlier update"
                                                     : "",
        shown->storage,
        wire_text(why.data),
    };
    const char *between = "";
    for (size_t i = 0; i < sizeof all / sizeof *all; i++) {
        printf("%s%s", *all[i] != '\0' ? between : "", all[i]);
        between = *all[i] != '\0' ? ", " : between;
    }
    putchar('\n');
    cau_text_done(&why);
}

static void print_nodes(const struct known *known)
{
    const struct snapshot *snapshot = &known->answer->snapshot;
    size_t width = 4;
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        size_t size = strlen(snapshot->nodes[i].name);
        width = size > width ? size : width;
    }
    printf("\n%-*s  %-9s  %-17s  %5s  %4s  %s\n", (int)width, "Node", "Cluster", "State", "Roles",
           "Away", "Remarks");
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        const struct shown shown = shown_of(known, i);
        const struct cau_node_facts *facts = &shown.node->facts;
        const char *there = !facts->member ? "offline" : !facts->clean ? "unclean" : "online";
        const char *state = state_of(&shown);
        printf("%-*s  %-9s  %-17s  %5" PRIu32 "  %4" PRIu32 "  ", (int)width, shown.node->name,
               there, *state != '\0' ? state : "-", facts->roles, facts->roles_away);
        print_remarks(&shown);
    }
}

/* ---- what is still owed --------------------------------------------------------------------- */

static bool owes_restart(const struct cau_node_facts *facts)
{
    return facts->restart_needed;
}

static bool owes_resume(const struct cau_node_facts *facts)
{
    return facts->standby == CAU_STANDBY_OURS;
}

static const struct {
    const char *key, *what;
    bool (*owes)(const struct cau_node_facts *facts);
} debts[] = {{"RestartsOwed", "a restart", owes_restart},
             {"ResumesOwed", "a return to service", owes_resume}};

static void say_owed(struct cau_text *text, const struct snapshot *snapshot, bool json)
{
    for (size_t k = 0; k < sizeof debts / sizeof *debts; k++) {
        CAU_TEXT(nodes);
        for (uint32_t i = 0; i < snapshot->node_count; i++) {
            if (debts[k].owes(&snapshot->nodes[i].facts)) {
                cau_text_say(&nodes, nodes.size == 0 ? "" : json ? "," : ", ");
                (json ? cau_text_quote : cau_text_say)(&nodes, snapshot->nodes[i].name);
            }
        }
        if (json) {
            cau_text_printf(text, ",\"%s\":[%s]", debts[k].key, nodes.data);
        } else if (nodes.size > 0) {
            cau_text_printf(text, "Owed      %s: %s\n", debts[k].what, nodes.data);
        }
    }
}

static void print_text(const struct known *known)
{
    const struct real_answer *answer = known->answer;
    const struct snapshot *snapshot = &answer->snapshot;
    printf("Cluster   %s%s%s%s\n", capture_name(answer),
           snapshot->observer.quorate ? "" : ", without quorum",
           snapshot->maintenance ? ", in maintenance mode" : "", snapshot->idle ? "" : ", busy");
    print_lock(snapshot, known->holder);
    if (snapshot->request.id != 0) {
        printf("Request   %s, not yet accepted\n",
               cau_word(&cau_words_request, snapshot->request.kind));
    }
    if (snapshot->constraints_left) {
        puts("Left over location constraints of a run");
    }
    CAU_TEXT(owed);
    say_owed(&owed, snapshot, false);
    run_left_out_status(&owed, snapshot, known->told, false);
    fputs(owed.data, stdout);
    print_nodes(known);
}

/* ---- the same for programs ------------------------------------------------------------------ */

static const char *truth(bool value)
{
    return value ? "true" : "false";
}

static void say_node(struct cau_text *text, const struct shown *shown)
{
    const struct snapshot_node *node = shown->node;
    const struct cau_node_facts *facts = &node->facts;
    cau_text_say(text, "{\"Node\":");
    cau_text_quote(text, node->name);
    cau_text_say(text, ",\"State\":");
    cau_text_quote(text, state_of(shown));
    cau_text_printf(text, ",\"Online\":%s,\"Clean\":%s,\"Standby\":\"%s\",\"Maintenance\":%s",
                    truth(facts->member), truth(facts->clean),
                    cau_word(&cau_words_standby, facts->standby), truth(facts->maintenance));
    cau_text_printf(text, ",\"Roles\":%" PRIu32 ",\"RolesAway\":%" PRIu32, facts->roles,
                    facts->roles_away);
    const struct run_holder_wait *wait = run_holder_wait(shown->holder, node->name);
    if (wait != NULL && is_run(&shown->snapshot->lock)) {
        cau_text_say(text, ",\"Reason\":");
        cau_text_quote(text, wait->reason);
        cau_text_say(text, ",\"Service\":");
        cau_text_quote(text, wait->service);
        cau_text_say(text, ",\"Message\":");
        cau_text_quote(text, wait->message);
    }
    cau_text_printf(text, ",\"UpdatingSuspended\":%s,\"RestartNeeded\":%s}",
                    truth(node->updating_suspended), truth(facts->restart_needed));
}

static char *json_of(const struct known *known)
{
    const struct real_answer *answer = known->answer;
    const struct run_holder *holder = known->holder;
    const struct snapshot *snapshot = &answer->snapshot;
    const struct cau_lock *lock = &snapshot->lock;
    const struct run_now now = now_of(snapshot);
    struct cau_text text;
    char guid[37], when[32];
    cau_text_init(&text);
    cau_text_say(&text, "{\"ClusterName\":");
    cau_text_quote(&text, capture_name(answer));
    cau_text_printf(&text, ",\"RunState\":\"%s\",\"Paused\":%s,\"Stopping\":%s",
                    is_run(lock) ? "RunInProgress" : "RunNotInProgress",
                    truth(is_run(lock) && now.paused),
                    truth(is_run(lock) && now.stopping != CAU_WHY_NONE));
    if (lock->phase != CAU_LOCK_FREE) {
        cau_text_printf(&text, ",\"RunId\":\"%s\"", cau_word_guid(lock->run, guid));
        cau_text_printf(&text, ",\"OrchestratorGuid\":\"%s\"", cau_word_guid(lock->owner, guid));
        cau_text_printf(&text, ",\"Epoch\":%" PRIu64 ",\"Phase\":\"%s\"", lock->epoch,
                        cau_word(&cau_words_lock_phase, lock->phase));
        cau_text_printf(&text, ",\"LockTimestamp\":\"%s\"", cau_word_time(lock->stamp, when));
    }
    if (lock->phase != CAU_LOCK_FREE) {
        run_holder_say(holder, &text);
    }
    if (is_run(lock) && holder->since > 0) {
        cau_text_printf(&text, ",\"RunStartTime\":\"%s\"", cau_word_time(holder->since, when));
    }
    struct run_end end;
    if (end_of(snapshot, holder, &end)) {
        cau_text_printf(&text, ",\"ExpectedEnd\":\"%s\"", cau_word_time(end.half, when));
        cau_text_printf(&text, ",\"ExpectedEndAtMost\":\"%s\",\"Late\":%s",
                        cau_word_time(end.most, when), truth(end.late));
    }
    say_owed(&text, snapshot, true);
    run_left_out_status(&text, snapshot, known->told, true);
    cau_text_printf(&text, ",\"Resting\":%s", truth(run_rests(snapshot, NULL)));
    cau_text_printf(&text, ",\"Quorate\":%s,\"Idle\":%s,\"Request\":\"%s\",\"Nodes\":[",
                    truth(snapshot->observer.quorate), truth(snapshot->idle),
                    snapshot->request.id != 0 ? cau_word(&cau_words_request, snapshot->request.kind)
                                              : "None");
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        cau_text_say(&text, i > 0 ? "," : "");
        const struct shown shown = shown_of(known, i);
        say_node(&text, &shown);
    }
    cau_text_say(&text, "]}\n");
    return cau_text_take(&text);
}

static int show(const struct run_request *request, const struct known *known)
{
    char *text = request->json ? json_of(known) : NULL;
    if (!request->json) {
        print_text(known);
    } else if (text == NULL) {
        return run_say_why(request, NULL, CAU_EXIT_INTERNAL);
    } else {
        fputs(text, stdout);
    }
    free(text);
    return 0;
}

int run_cmd_status(struct run_request *request)
{
    struct real_cluster cluster;
    struct real_answer answer = {0};
    struct run_holder holder = {0};
    int code = run_reach(request, &cluster, &answer);
    if (code != 0) {
        return code;
    }
    int waited = request->wait_ms > 0 ? run_wait(request, &cluster, &answer) : 0;
    if (!request->quiet && waited != CAU_EXIT_UNREACHABLE) {
        struct run_told *told =
            run_nodes_fetch(&cluster, &answer.snapshot, RUN_LEFT_OUT_FILE, NODES_MS);
        const struct known known = {&answer, &holder, told};
        code = run_holder_read(&holder, &answer.snapshot)
                   ? show(request, &known)
                   : run_say_why(request, NULL, CAU_EXIT_INTERNAL);
        run_nodes_done(told, &answer.snapshot);
    }
    run_holder_done(&holder);
    real_answer_done(&answer);
    real_cluster_done(&cluster);
    return code != 0 ? code : waited;
}
