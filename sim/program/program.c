/* See program.h. Each rule of the rival first calls consult(), which asks the program if something
 * has happened that it must know. So the program decides on the same state as a built-in rival. */
#include "sim/program/program.h"

#include "core/driver/words.h"
#include "core/util/plain.h"
#include "sim/program/child.h"
#include "sim/program/reply.h"

#include <errno.h>
#include <inttypes.h>
#include <sys/stat.h>
#include <unistd.h>

#define POLL_MIN_MS  1000 /* while the program watches the cluster */
#define POLL_BACKOFF 16   /* the interval is this fraction of the time since the last exchange */

/* Follows the rival's state in the same block, and is no part of its digest. A node's `mark` says
 * that it is held. */
struct state {
    struct program_run *program;
    struct snapshot_votes votes;
    cau_msec asked_at, ask_at;
    cau_msec on_failure; /* as the rule `failed` returns it */
    uint64_t calls;      /* of consult() */
    uint32_t done;       /* nodes that had a result at the last exchange */
    unsigned watch;
    enum cau_reason stop;
};

/* The simulator repeats steps when a coordinator dies or resumes from its journal. Those steps get
 * the replies of the first time. */
struct past_reply {
    uint64_t call;
    struct reply reply;
};

struct program_run {
    struct cau_decider_ops ops;
    const struct rival_decider *decider;
    const struct scenario *scenario;
    struct child *child;
    uint64_t seed, number;
    struct sim_instance *sampled; /* by role, for the view that is on its way */
    struct sim_instance *seen;    /* likewise, for the last view that has arrived */
    struct snapshot now, sent;
    struct cau_guid coordinator; /* that the program is talking to */
    uint64_t calls;              /* the most that this coordinator has made */
    struct past_reply *replies;
    size_t reply_count;
    struct cau_text message, line;
    char *error;
    bool deterministic;
};

struct failure {
    uint32_t node;
    uint8_t step;
    enum cau_reason reason;
};

static struct state *state_of(const struct rival_run *run)
{
    return (struct state *)((uintptr_t)run + run->end_at);
}

/* ---- one exchange ---- */

/* Appends at most `max` bytes of a line, without control characters. */
static void append_excerpt(struct cau_text *text, const char *label, const struct cau_text *line,
                           size_t max)
{
    CAU_TEXT(plain);
    cau_plain_add(&plain, line->data, line->size > max ? max + 1 : line->size);
    while (plain.size > 0 && plain.data[plain.size - 1] == '\n') {
        plain.data[--plain.size] = '\0';
    }
    cau_text_printf(text, " %s %.*s%s", label, (int)max,
                    plain.size > 0 ? cau_plain_line(plain.data) : "(nothing)",
                    plain.size > max ? "..." : "");
}

/* Records the program's fault, and frees `fault`. */
static void fail(struct program_run *program, char *fault)
{
    CAU_TEXT(text);
    cau_text_printf(&text, "seed %" PRIu64 ", run %" PRIu64 ": the program %.200s %.200s.",
                    program->seed, program->number, rival_command(program->decider),
                    cau_plain_line(fault));
    append_excerpt(&text, "Last message:", &program->message, 600);
    append_excerpt(&text, "Reply:", &program->line, 250);
    program->error = cau_text_take(&text);
    child_kill(program->child);
    free(fault);
}

static void write_message(struct program_run *program, const struct rival_run *run,
                          const struct failure *failure)
{
    struct json_writer json = {.out = &program->message};
    cau_msec time = run->now - run->start;
    cau_text_clear(&program->message);
    json_begin_object(&json, NULL);
    if (program->reply_count == 0) {
        json_begin_object(&json, "start");
        json_put_uint(&json, "protocol", PROGRAM_PROTOCOL);
        json_put_raw(&json, "seed", "\"%" PRIu64 "/%" PRIu64 "\"", program->seed, program->number);
        json_put_string(&json, "parameter", rival_text(program->decider, PROGRAM_PARAMETER));
        json_end(&json);
    }
    json_put_raw(&json, "time", "%" PRId64 ".%03" PRId64, time / 1000, time % 1000);
    if (failure != NULL) {
        json_begin_object(&json, "failure");
        json_put_string(&json, "node", program->scenario->nodes[failure->node].name);
        json_put_string(&json, "step", message_step_name(failure->step));
        json_put_string(&json, "reason", cau_word_reason((uint8_t)failure->reason));
        json_end(&json);
    }
    message_put_changes(&json, &program->sent, &program->now, program->scenario);
    json_end(&json);
    cau_text_say(&program->message, "\n");
}

/* Returns NULL, or what is wrong with the reply (malloc'd). */
static char *apply(struct rival_run *run, const struct reply *reply)
{
    struct state *state = state_of(run);
    for (uint32_t i = 0; i < reply->begin.count; i++) {
        struct rival_node *node = rival_node_at(run, reply->begin.list[i]);
        if (node->turn || rival_has_result(node)) {
            return xasprintf("began the node \"%s\", which is not pending",
                             state->program->scenario->nodes[reply->begin.list[i]].name);
        }
        rival_begin(run, node);
    }
    for (uint32_t i = 0; i < run->node_count; i++) {
        rival_node_at(run, i)->mark = false;
    }
    for (uint32_t i = 0; i < reply->hold.count; i++) {
        rival_node_at(run, reply->hold.list[i])->mark = true;
    }
    if (reply->retry_after > 0 || reply->ignore_failure) {
        state->on_failure = reply->ignore_failure ? RIVAL_GO_ON : run->now + reply->retry_after;
    }
    state->asked_at = run->now;
    state->ask_at = reply->ask_after > 0 ? run->now + reply->ask_after : CAU_NEVER;
    state->done = run->done;
    state->watch = reply->watch | (reply->hold.count > 0 ? CHANGE_STEPS : 0u);
    state->stop = state->stop != CAU_WHY_NONE ? state->stop : reply->stop;
    return NULL;
}

/* Sends `program->now`, and applies the reply. Returns as apply() does. */
static char *exchange(struct program_run *program, struct rival_run *run,
                      const struct failure *failure)
{
    write_message(program, run, failure);
    char *fault = child_exchange(program->child, &program->message,
                                 run->settings.of[PROGRAM_REPLY_TIMEOUT], &program->line);
    if (fault != NULL) {
        return fault;
    }
    struct past_reply *past = ARRAY_APPEND(program->replies, program->reply_count);
    const struct reply *reply = &past->reply;
    past->call = program->calls;
    if ((fault = reply_parse(&past->reply, &program->line, program->scenario)) != NULL) {
        return fault;
    }
    if (program->reply_count == 1) {
        program->deterministic = reply->deterministic;
        if (!reply->has_protocol) {
            return xstrdup("sent a wrong reply: the first one of a run needs \"protocol\": 1");
        }
    }
    if (failure == NULL && (reply->retry_after > 0 || reply->ignore_failure)) {
        return xstrdup(
            "sent \"retry_after\" or \"ignore_failure\", but the message had no failure");
    }
    return apply(run, reply);
}

/* ---- when the program is asked ---- */

/* Returns the changes that the program must hear of. If no node can proceed, it waits for the
 * cluster, whether or not it has said so. */
static unsigned watched_changes(const struct rival_run *run)
{
    bool idle = run->busy == 0;
    for (uint32_t i = 0; idle && i < run->node_count; i++) {
        idle = !rival_node_at(run, i)->turn || rival_node_at(run, i)->mark;
    }
    return state_of(run)->watch | (idle ? CHANGE_CLUSTER : 0u);
}

/* Instances outside the observer's partition are left out, because it cannot know their state. */
static void take_snapshot(struct program_run *program, const struct rival_run *run)
{
    snapshot_read_nodes(&program->now, run);
    program->now.votes = state_of(run)->votes;
    for (uint32_t i = 0; i < program->scenario->role_count; i++) {
        const struct sim_instance *seen = &program->seen[i];
        bool visible = seen->running && rival_node_at(run, seen->node)->member;
        program->now.instances[i] =
            visible ? *seen : (struct sim_instance){.configured = seen->configured};
    }
}

/* Returns true, with a new snapshot, if the program must be asked now. */
static bool is_due(struct program_run *program, const struct rival_run *run, bool has_failure)
{
    const struct state *state = state_of(run);
    bool due = has_failure || program->reply_count == 0 || run->done != state->done ||
               run->now >= state->ask_at;
    unsigned watched = watched_changes(run);
    if (!due && (watched == 0 || run->done == run->node_count)) {
        return false;
    }
    take_snapshot(program, run);
    return due || (snapshot_compare(&program->now, &program->sent, program->scenario) & watched);
}

static void forget_conversation(struct program_run *program)
{
    while (program->reply_count > 0) {
        reply_clear(&program->replies[--program->reply_count].reply);
    }
    free(program->replies);
    program->replies = NULL;
    program->calls = 0;
    snapshot_clear(&program->sent);
}

static void consult(struct rival_run *run, const struct failure *failure)
{
    struct state *state = state_of(run);
    struct program_run *program = state->program;
    if (!cau_guid_equal(program->coordinator, run->orchestrator)) {
        forget_conversation(program);
        snapshot_init(&program->sent, program->scenario);
        program->coordinator = run->orchestrator;
    }
    if (++state->calls <= program->calls) {
        for (size_t i = 0; program->error == NULL && i < program->reply_count; i++) {
            if (program->replies[i].call == state->calls) {
                free(apply(run, &program->replies[i].reply));
            }
        }
        return;
    }
    program->calls = state->calls;
    while (program->error == NULL && state->stop == CAU_WHY_NONE &&
           is_due(program, run, failure != NULL)) {
        char *fault = exchange(program, run, failure);
        if (fault != NULL) {
            fail(program, fault);
        }
        failure = NULL;
    }
}

/* ---- the rules ---- */

/* apply() begins the nodes. */
static uint32_t next(struct rival_run *run)
{
    (void)run;
    return CAU_NO_NODE;
}

static bool may(struct rival_run *run, struct rival_node *node, uint8_t step)
{
    (void)step;
    consult(run, NULL);
    return !node->mark;
}

static cau_msec failed(struct rival_run *run, struct rival_node *node, uint8_t step,
                       enum cau_reason why)
{
    state_of(run)->on_failure = RIVAL_OUT;
    consult(run, &(struct failure){rival_index(run, node), step, why});
    return state_of(run)->on_failure;
}

static enum cau_reason ends(struct rival_run *run)
{
    consult(run, NULL);
    return state_of(run)->program->error != NULL ? CAU_WHY_STOP_REQUESTED : state_of(run)->stop;
}

static cau_msec limit(const struct rival_run *run, uint8_t step)
{
    return step == RIVAL_SUSPEND   ? run->settings.of[PROGRAM_DRAIN_TIMEOUT]
           : step == RIVAL_RESTART ? run->settings.of[PROGRAM_REBOOT_TIMEOUT]
                                   : CAU_NEVER;
}

/* Both tables are indexed by the setting drain_first. */
static const struct rival_task tasks[2][RIVAL_STEPS] = {
    {{RIVAL_SCAN, RIVAL_ALWAYS},
     {RIVAL_STAGE, RIVAL_IF_OFFERED},
     {RIVAL_SUSPEND, RIVAL_IF_WORK},
     {RIVAL_INSTALL, RIVAL_IF_OFFERED},
     {RIVAL_RESTART, RIVAL_IF_INSTALLED},
     {RIVAL_RESUME, RIVAL_IF_OUT}},
    {{RIVAL_SUSPEND, RIVAL_ALWAYS},
     {RIVAL_SCAN, RIVAL_ALWAYS},
     {RIVAL_STAGE, RIVAL_IF_OFFERED},
     {RIVAL_INSTALL, RIVAL_IF_OFFERED},
     {RIVAL_RESTART, RIVAL_IF_RESTART},
     {RIVAL_RESUME, RIVAL_IF_OUT}},
};
static const struct rival_rules rules[2] = {
    {tasks[0], RIVAL_STEPS, next, may, failed, .ends = ends, .limit = limit},
    {tasks[1], RIVAL_STEPS, next, may, failed, .ends = ends, .limit = limit},
};

/* ---- the decider ---- */

static size_t state_size(const struct cau_plan *plan)
{
    return rival_ops.size(plan) + sizeof(struct state);
}

static int init(void *block, const struct cau_plan *plan, const void *settings,
                const char **reterr_why)
{
    struct program_run *program = (struct program_run *)(uintptr_t)settings;
    struct rival_run *run = block;
    int rc = rival_ops.init(block, plan, program->decider, reterr_why);
    if (rc == 0) {
        run->rules = &rules[run->settings.of[PROGRAM_DRAIN_FIRST]];
        *state_of(run) = (struct state){.program = program, .ask_at = CAU_NEVER};
    }
    return rc;
}

static void sample_instances(void *ctx, const struct sim_world *world)
{
    const struct program_run *program = ctx;
    for (uint32_t i = 0; i < program->scenario->role_count; i++) {
        program->sampled[i] = sim_world_instance(world, i);
    }
}

/* Keeps the facts of a view that other rivals ignore. */
static void read_view(struct rival_run *run, const struct cau_view *view)
{
    struct state *state = state_of(run);
    struct program_run *program = state->program;
    if (view->observer_count == 0) {
        state->votes.quorate = state->votes.total = 0;
        return;
    }
    state->votes = (struct snapshot_votes){view->observers[0].quorate, view->votes.total,
                                           view->votes.needed, view->votes.expected};
    for (uint32_t i = 0; i < view->node_count; i++) {
        const struct cau_node_facts *facts = &view->nodes[i];
        program->now.nodes[facts->node].roles = facts->roles;
        program->now.nodes[facts->node].storage_ok = facts->storage_ok;
    }
    memcpy(program->seen, program->sampled, program->scenario->role_count * sizeof *program->seen);
}

/* A change in a service alone causes no view, so the cluster is polled while it is watched. */
static void step(void *block, const struct cau_event *event, struct cau_actions *ret)
{
    struct rival_run *run = block;
    const struct state *state = state_of(run);
    if (event->kind == CAU_EV_VIEW) {
        read_view(run, &event->view);
    }
    rival_ops.step(block, event, ret);
    if (run->state != CAU_RUN_UPDATING) {
        return;
    }
    rival_ask_at(run, state->ask_at);
    if (watched_changes(run) & CHANGE_CLUSTER) {
        cau_msec interval = cau_msec_max(POLL_MIN_MS, (run->now - state->asked_at) / POLL_BACKOFF);
        run->observe_at = cau_msec_min(run->observe_at, run->now + interval);
        rival_ask_at(run, run->observe_at);
    }
}

/* ---- see program.h ---- */

static const struct rival_decider *as_program(const struct cau_decider_ops *ops)
{
    return ops != NULL && ops->init == rival_program.init ? ops->settings : NULL;
}

void program_start(const struct cau_decider_ops *decider)
{
    if (as_program(decider) != NULL) {
        child_get(rival_command(as_program(decider)));
    }
}

void program_stop_all(void)
{
    child_stop_all();
}

char *program_check_file(const char *path)
{
    struct stat file;
    if (stat(path, &file) != 0) {
        return xasprintf("%s: %s", path, strerror(errno));
    }
    if (!S_ISREG(file.st_mode)) {
        return xasprintf("%s: is not a file", path);
    }
    return access(path, X_OK) == 0
               ? NULL
               : xasprintf("%s: is not executable; `chmod +x` changes that", path);
}

struct program_run *program_attach(struct sim_run_options *options)
{
    const struct rival_decider *decider = as_program(options->decider);
    const struct scenario *scenario = options->scenario;
    if (decider == NULL) {
        return NULL;
    }
    struct program_run *program = xcalloc(1, sizeof *program);
    program->ops = rival_ops;
    program->ops.name = rival_program.name;
    program->ops.size = state_size;
    program->ops.init = init;
    program->ops.step = step;
    program->ops.settings = program;
    program->decider = decider;
    program->scenario = scenario;
    program->child = child_get(rival_command(decider));
    program->seed = options->seed;
    program->number = options->run;
    program->sampled = xcalloc(scenario->role_count, sizeof *program->sampled);
    program->seen = xcalloc(scenario->role_count, sizeof *program->seen);
    snapshot_init(&program->now, scenario);
    cau_text_init(&program->message);
    cau_text_init(&program->line);
    options->decider = &program->ops;
    options->on_view_sampled = sample_instances;
    options->on_view_sampled_ctx = program;
    return program;
}

void program_run_free(struct program_run **program)
{
    struct program_run *run = *program;
    if (run == NULL) {
        return;
    }
    forget_conversation(run);
    snapshot_clear(&run->now);
    cau_text_done(&run->message);
    cau_text_done(&run->line);
    free(run->sampled);
    free(run->seen);
    free(run->error);
    free(run);
}

const char *program_error(const struct program_run *program)
{
    return program != NULL ? program->error : NULL;
}

bool program_is_decider(const struct cau_decider_ops *decider)
{
    return as_program(decider) != NULL;
}

bool program_is_deterministic(const struct program_run *program)
{
    return program == NULL || program->deterministic;
}
