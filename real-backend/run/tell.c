/* What is shown of a run: the live view on a terminal, or a line for each state; what others may
 * read beside the lock; and what a recovery left.
 *
 * Whatever else is said while there is a view goes through run_say, which takes the view away
 * first; the next turn, or the next second, shows it again below. */
#include "core/cli/terminal.h"
#include "core/cli/wrap.h"
#include "core/services/agents.h"
#include "real-backend/coordinator/services/copies.h"
#include "real-backend/run/check/duplicates.h"
#include "real-backend/run/drive.h"
#include "real-backend/run/holder.h"

#include <stdio.h>
#include <unistd.h>

#define AGAIN_MS  100 /* turns come in bursts */
#define WAITS_MAX 16  /* beside the lock, which must stay small */

void run_view_open(struct run *run)
{
    const struct run_request *request = run->request;
    bool terminal = isatty(STDERR_FILENO);
    bool asks = run->plan.policy.step; /* a view would write over what is answered */
    bool lines = request->progress || request->json || asks || run->plan.mode == CAU_MODE_RECOVER;
    cau_screen_init(&run->screen, &run->names, &run->plan);
    run->view = !lines && cau_terminal_open(request->terminal, STDERR_FILENO);
    run->progress = !run->view && (request->progress || terminal);
    run->screen.colour = cau_terminal_colour();
}

/* Nodes that are done count, whenever that was. */
static struct run_ends ends_of(const struct run *run)
{
    struct cau_status_run status = run_status(run);
    uint32_t done = 0;
    cau_msec since = status.began;
    if (run->courses.count == 0 || status.began == 0 || status.why != CAU_WHY_NONE) {
        return (struct run_ends){0};
    }
    for (uint32_t i = 0; i < run->plan.node_count; i++) {
        struct cau_status_node node;
        cau_status_of_node(run->driver.state, i, &node);
        if (node.state > CAU_NODE_EXCLUDED) {
            since = cau_msec_max(since, node.since);
            done++;
        }
    }
    return run_ends_of(&run->courses, status.began, since, done);
}

void run_view_show(struct run *run, bool last)
{
    struct cau_terminal *terminal = run->request->terminal;
    uint32_t width, height;
    cau_msec now = cau_msec_max(run_now(), run->driver.last_at);
    if (!run->view || (!last && now < run->shown_at + AGAIN_MS && now >= run->shown_at)) {
        return;
    }
    run->shown_at = now;
    cau_screen_ask(&run->screen, run->driver.state);
    struct run_ends ends = ends_of(run);
    char text[RUN_END_TEXT];
    run->screen.ends = run_end_text(&ends, now, text);
    cau_terminal_room(terminal, &width, &height);
    CAU_TEXT(frame);
    cau_screen_draw(&run->screen, now, width, height, &frame);
    run->screen.ends = NULL;
    cau_terminal_show(terminal, frame.data, frame.size);
}

void run_view_close(struct run *run)
{
    if (run->view) {
        cau_terminal_close(run->request->terminal);
    }
    run->view = false;
}

static bool is_in_turn(uint8_t state)
{
    return state > CAU_NODE_STAGING && state < CAU_NODE_EXCLUDED;
}

char *run_tell_holder(void *ctx)
{
    const struct run *run = ctx;
    RUN_HOLDER holder = {.why = xstrdup(wire_text(run->scenario->options.reason)),
                         .since = run_status(run).began,
                         .process = getpid(),
                         .by_role = run->request->as_role != NULL,
                         .patience = run->plan.policy.reboot_timeout_ms,
                         .ends = ends_of(run)};
    for (uint32_t i = 0; i < run->plan.node_count; i++) {
        const char *name = run->names.nodes[i];
        char sentence[CAU_SENTENCE_MAX];
        struct cau_status_node node;
        cau_status_of_node(run->driver.state, i, &node);
        if (is_in_turn(node.state)) {
            *ARRAY_APPEND(holder.nodes, holder.node_count) =
                (struct run_holder_node){xstrdup(name), node.since, run->gone_since[i], node.state};
        }
        if (cau_why_has_details(node.why) && holder.wait_count < WAITS_MAX) {
            *ARRAY_APPEND(holder.waits, holder.wait_count) = (struct run_holder_wait){
                xstrdup(name), xstrdup(cau_word_reason(node.why)),
                xstrdup(wire_text(cau_name_service(&run->names, node.service))),
                xstrdup(cau_sentence_status(&run->names, i, &node, sentence))};
        }
    }
    return run_holder_write(&holder);
}

/* Prints how to return a node to service, unless that would let an outdated copy be promoted
 * [SPEC 9.24]. */
static void print_standby(const struct guard *guard, uint32_t index)
{
    const struct snapshot_node *node = &guard->snapshot->nodes[index];
    CAU_TEXT(outdated);
    for (uint32_t i = 0; i < guard->snapshot->services.count; i++) {
        const struct cau_copy_record *copy = guard_copy(guard, index, i);
        bool is_banned = cau_ban_is_in_force(copy->ban) && !copy->ban_is_due;
        if (copy->state == CAU_COPY_OUTDATED && !is_banned) {
            cau_text_item(&outdated, ", ", "%s", guard->snapshot->services.list[i].name);
        }
    }
    fprintf(stderr, "Leftover  node %s was taken out of service by a run%s%s; ", node->name,
            *node->away != '\0' ? "; roles drained: " : "", node->away);
    if (outdated.size > 0) {
        fprintf(stderr,
                "its copy of %s is outdated, and could be promoted if you end the standby by hand; "
                "the next run returns the node safely\n",
                outdated.data);
        return;
    }
    if (guard->snapshot->kind == KIND_PATRONI) {
        fputs("the next run returns it\n", stderr);
        return;
    }
    fputs("once its packages are intact, run both:\n", stderr);
    fprintf(cau_unwrapped(stderr),
            "            crm_attribute --node %s --name caucus-by --update ''\n"
            "            crm_attribute --node %s --name %s --update off\n",
            node->name, node->name, node->undrained ? "maintenance" : "standby");
}

void run_tell_leftovers(const struct run *run)
{
    RUN_ANSWER answer = {0};
    CAU_OWNED char *why = NULL;
    if (real_ask_cluster(&run->cluster, RUN_ASK_MS, &answer, &why) != 0) {
        run_say(run->request, "cannot determine what was left behind: %s", why);
        return;
    }
    duplicates_repair(run->request, &run->cluster, &answer);
    CAU_AT_END(copy_tracker_clear) struct copy_tracker copies = {0};
    const struct guard_rules rules = {.copies = &copies};
    CAU_AT_END(guard_clear) struct guard guard;
    guard_init(&guard, &rules, &answer.snapshot);
    copy_tracker_judge(&copies, &guard, run_now());
    for (uint32_t i = 0; i < answer.snapshot.node_count; i++) {
        const struct snapshot_node *node = &answer.snapshot.nodes[i];
        if (node->facts.standby == CAU_STANDBY_OURS) {
            print_standby(&guard, i);
        }
    }
    if (answer.snapshot.constraints_left) {
        fputs("Leftover  location constraints whose names begin with caucus-back-\n", stderr);
    }
}
