/* What is shown of a run: the live view on a terminal, or a line for each state; what others may
 * read beside the lock; and what a recovery left.
 *
 * Whatever else is said while there is a view goes through run_say, which takes the view away
 * first; the next turn, or the next second, shows it again below. */
#include "core/cli/tell.h"
#include "core/cli/terminal.h"
#include "core/util/alloc.h"
#include "real-backend/run/check/duplicates.h"
#include "real-backend/run/drive.h"
#include "real-backend/run/holder.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#define AGAIN_MS  100 /* turns come in bursts */
#define WAITS_MAX 16  /* beside the lock, which must stay small */

int run_view_open(struct run *run)
{
    const struct run_request *request = run->request;
    bool terminal = isatty(STDERR_FILENO);
    bool asks = run->plan.policy.step; /* a view would write over what is answered */
    bool lines = request->progress || request->json || asks || run->plan.mode == CAU_MODE_RECOVER;
    int rc = cau_screen_init(&run->screen, &run->names, &run->plan);
    run->view = rc == 0 && !lines && cau_terminal_open(request->terminal, STDERR_FILENO);
    run->progress = !run->view && (request->progress || terminal);
    run->screen.colour = cau_terminal_colour();
    return rc;
}

/* Nodes that are done count, whenever that was. */
static struct run_ends ends_of(const struct run *run)
{
    struct cau_status_run status;
    uint32_t done = 0;
    run->driver.ops->status(run->driver.state, &status);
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
    struct cau_text frame;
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
    cau_text_init(&frame);
    cau_screen_draw(&run->screen, now, width, height, &frame);
    run->screen.ends = NULL;
    cau_terminal_show(terminal, frame.data, frame.size);
    cau_text_done(&frame);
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

static void add_waits(const struct run *run, struct run_holder *holder)
{
    holder->waits = xcalloc(WAITS_MAX, sizeof *holder->waits);
    for (uint32_t i = 0; holder->waits != NULL && i < run->plan.node_count; i++) {
        struct cau_status_node node;
        char sentence[CAU_SENTENCE_MAX];
        cau_status_of_node(run->driver.state, i, &node);
        if (cau_why_names_service(node.why) && holder->wait_count < WAITS_MAX) {
            holder->waits[holder->wait_count++] = (struct run_holder_wait){
                xasprintf("%s", run->names.nodes[i]), xasprintf("%s", cau_word_reason(node.why)),
                xasprintf("%s", wire_text(cau_name_service(&run->names, node.service))),
                xasprintf("%s",
                          cau_sentence_node(&run->names, i, node.why, node.service, sentence))};
        }
    }
}

char *run_tell_holder(void *ctx)
{
    const struct run *run = ctx;
    struct cau_status_run status;
    struct run_holder holder = {.why = run->scenario->options.reason,
                                .process = getpid(),
                                .by_role = run->request->as_role != NULL,
                                .patience = run->plan.policy.reboot_timeout_ms,
                                .ends = ends_of(run)};
    run->driver.ops->status(run->driver.state, &status);
    holder.since = status.began;
    holder.nodes = xcalloc(run->plan.node_count, sizeof *holder.nodes);
    for (uint32_t i = 0; holder.nodes != NULL && i < run->plan.node_count; i++) {
        struct cau_status_node node;
        cau_status_of_node(run->driver.state, i, &node);
        if (is_in_turn(node.state)) {
            holder.nodes[holder.node_count++] =
                (struct run_holder_node){.name = (char *)(uintptr_t)run->names.nodes[i],
                                         .since = node.since,
                                         .gone = run->gone_since[i],
                                         .state = node.state};
        }
    }
    add_waits(run, &holder);
    char *text = run_holder_write(&holder);
    run_holder_clear_waits(&holder);
    free(holder.nodes);
    return text;
}

void run_tell_leftovers(const struct run *run)
{
    struct real_answer answer = {0};
    char *why = NULL;
    if (real_ask_cluster(&run->cluster, RUN_ASK_MS, &answer, &why) != 0) {
        run_say(run->request, "cannot tell what was left behind: %s",
                why != NULL ? why : "out of memory");
        free(why);
        return;
    }
    duplicates_repair(run->request, &run->cluster, &answer);
    for (uint32_t i = 0; i < answer.snapshot.node_count; i++) {
        const struct snapshot_node *node = &answer.snapshot.nodes[i];
        if (node->facts.standby == CAU_STANDBY_OURS) {
            fprintf(stderr,
                    "Left over node %s was taken out of service by a run%s%s; to return it, run "
                    "both:\n            crm_attribute --node %s --name caucus-by --update ''\n     "
                    "       crm_attribute --node %s --name %s --update off\n",
                    node->name, *node->away != '\0' ? "; roles drained: " : "", node->away,
                    node->name, node->name, node->undrained ? "maintenance" : "standby");
        }
    }
    if (answer.snapshot.constraints_left) {
        fputs("Left over location constraints whose names begin with caucus-back-\n", stderr);
    }
    real_answer_done(&answer);
}
