/* A cluster that stands still in shared memory, and the functions of real.h over it.
 *
 * For the test programs test_run_*.c that include it, each in its one file: the functions have the
 * names of those in libcaucus_real.a, which then are not linked, and other programs of this folder
 * must not have them. Everything asked for happens at once, and the clock goes only when nothing
 * else is to happen. */
#ifndef RUN_STILL_H
#define RUN_STILL_H

#include "core/driver/exit.h"
#include "core/util/owned.h"
#include "real-backend/coordinator/ask_each.h"
#include "real-backend/coordinator/marks/marks.h"
#include "real-backend/run/command.h"
#include "tests/lib/unit.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define NODES    3u
#define DIED     99
#define FILES    32u
#define FILE_MAX 65536u

struct saved {
    char name[64];
    char text[FILE_MAX];
};

/* The cluster: outlives every coordinator. */
struct world {
    cau_msec now;
    uint64_t boot[NODES];
    bool standby[NODES], installed[NODES];
    bool owes_restart[NODES];
    bool told[NODES]; /* the result of its installation was heard */
    unsigned installs[NODES], restarts[NODES], suspends[NODES];
    char node_state[NODES][64];
    bool stuck[NODES];   /* its role has no other place */
    bool gone[NODES];    /* not in the membership */
    bool outside[NODES]; /* it is gone, but answers */
    bool clings[NODES];  /* its drains are refused */
    char packages[NODES][8];
    char storage[64], not_at_boot[64]; /* as each node tells it */
    struct cau_lock lock;
    char holder[4096]; /* what stands beside it */
    unsigned char progress[4096];
    size_t progress_size;
    struct cau_request request;
    struct saved files[FILES];
    unsigned file_count;
    long waits, die_at; /* the coordinator dies before it gets that event; 0 = never */
    bool scripts_ran, fetch_fails, remote;
    unsigned live_installs; /* on nodes that were never suspended; plug-in "warm" says live */
    bool alone;             /* no Corosync: nothing that would have to settle */
    char arguments[256];
    char asked[256]; /* the operator's last request, and whose */
};

static struct world *world;

/* ---- real.h --------------------------------------------------------------------------------- */

struct real_backend {
    struct cau_backend base;
    struct real_options options;
    struct cau_result results[64];
    bool *heard[64]; /* by result: what to set when it is given out, or NULL */
    struct cau_update updates[64];
    unsigned update_next;
    unsigned char progress[4096];
    struct cau_node_facts facts[NODES];
    unsigned first, last; /* of the results that wait */
    bool view_due;
};

static const char *const names[NODES] = {"n1", "n2", "n3"};

int real_cluster_init(struct real_cluster *ret, const char *spelled, const char *credential,
                      const char *backend, char **reterr_why)
{
    *ret = (struct real_cluster){.spelled = strdup(spelled), .kind = kind_of_backend(backend)};
    (void)credential;
    if (strcmp(spelled, "nowhere") == 0) {
        cau_replace(&ret->spelled, NULL);
        *reterr_why = xasprintf("nowhere: cannot be reached");
        return CAU_EXIT_UNREACHABLE;
    }
    return 0;
}

void real_cluster_done(struct real_cluster *cluster)
{
    free(cluster->spelled);
    free(cluster->patroni_cluster);
    *cluster = (struct real_cluster){0};
}

const char *real_cluster_destination(const struct real_cluster *cluster, const char *node)
{
    (void)cluster;
    return node;
}

static struct cau_node_facts facts_of(uint32_t node)
{
    return (struct cau_node_facts){
        .node = node,
        .boot_id = world->boot[node],
        .lock_mark = cau_lock_mark(&world->lock),
        .roles = world->standby[node] ? 0 : 1,
        .roles_away = world->standby[node] ? 1 : 0,
        .feature_set = 3016002,
        .votes = 1,
        .standby = world->standby[node] ? CAU_STANDBY_OURS : CAU_STANDBY_NO,
        .kind = node == 1 && world->remote ? CAU_KIND_REMOTE : CAU_KIND_MEMBER,
        .reachable = !world->gone[node],
        .member = !world->gone[node],
        .clean = true,
        .startup_done = true,
        .storage_ok = true,
        .restart_needed = world->owes_restart[node]};
}

static struct cau_votes votes_now(void)
{
    uint32_t there = 0;
    for (uint32_t i = 0; i < NODES; i++) {
        there += !world->gone[i];
    }
    return (struct cau_votes){.expected = NODES, .total = there, .needed = 2, .members = there};
}

int real_ask_cluster(const struct real_cluster *cluster, cau_msec patience_ms,
                     struct real_answer *ret, char **reterr_why)
{
    static const char totem[] = "runtime.config.totem.token (u32) = 1000\n"
                                "runtime.config.totem.consensus (u32) = 1200\n";
    static const char quorum[] = "quorum.provider (str) = corosync_votequorum\n";
    struct snapshot *snapshot = &ret->snapshot;
    char lock[WIRE_LOCK];
    (void)cluster;
    (void)patience_ms;
    *reterr_why = NULL;
    *ret = (struct real_answer){.nodelist = strdup(""),
                                .quorum = strdup(quorum),
                                .totem = strdup(world->alone ? "" : totem),
                                .contact = strdup("n1")};
    ret->look.at = run_now();
    *snapshot = (struct snapshot){.cluster_name = strdup("c1"),
                                  .nodes = calloc(NODES, sizeof *snapshot->nodes),
                                  .node_count = NODES,
                                  .votes = votes_now(),
                                  .observer = {.ring = 1, .quorate = true},
                                  .request = world->request,
                                  .lock = world->lock,
                                  .lock_text = strdup(wire_lock(&world->lock, lock)),
                                  .progress = wire_base64(world->progress, world->progress_size),
                                  .holder = strdup(world->holder),
                                  .roles = calloc(NODES, sizeof *snapshot->roles),
                                  .role_count = NODES,
                                  .idle = true};
    CAU_TEXT(status);
    cau_text_say(&status, "<r><revised_cluster_status><resources>");
    for (uint32_t i = 0; i < NODES; i++) {
        char id[8];
        snprintf(id, sizeof id, "%u", i + 1);
        snapshot->nodes[i] = (struct snapshot_node){.name = strdup(names[i]),
                                                    .id = strdup(id),
                                                    .site = strdup(""),
                                                    .away = strdup(""),
                                                    .note = strdup(""),
                                                    .mark = strdup(""),
                                                    .node_state = strdup(world->node_state[i]),
                                                    .facts = facts_of(i)};
        snapshot->nodes[i].facts.restart_needed = false; /* only the node itself knows */
        snapshot->roles[i] = (struct snapshot_role){.id = xasprintf("r%u", i + 1),
                                                    .node = strdup(names[i]),
                                                    .home = xasprintf("r%u", i + 1),
                                                    .movable = true};
        cau_text_printf(&status, "<resource id='r%u' active='true'><node name='%s'/></resource>",
                        i + 1, names[i]);
    }
    cau_text_say(&status, "</resources></revised_cluster_status></r>");
    return services_parse_what_if(&snapshot->services, status.data);
}

void real_answer_done(struct real_answer *answer)
{
    snapshot_done(&answer->snapshot);
    free(answer->nodelist);
    free(answer->quorum);
    free(answer->totem);
    free(answer->contact);
    *answer = (struct real_answer){0};
}

static void end(void (*each)(void *, const struct wire_said *), void *ctx, uint8_t code)
{
    char text[WIRE_LOCK];
    struct wire_said said = {.kind = WIRE_END, .code = code, .lock = wire_lock(&world->lock, text)};
    each(ctx, &said);
}

static void keep_progress(const char *coded)
{
    size_t size = 0;
    void *data = wire_base64_read(coded, &size);
    if (data != NULL && size <= sizeof world->progress) {
        memcpy(world->progress, data, size);
        world->progress_size = size;
    }
    free(data);
}

int real_ask(const struct real_cluster *cluster, const char *destination,
             struct wire_request *request, cau_msec patience_ms,
             void (*each)(void *ctx, const struct wire_said *said), void *ctx, char **reterr_why)
{
    char now[WIRE_LOCK];
    uint8_t code = CAU_RC_OK;
    (void)cluster;
    (void)patience_ms;
    if (request->verb == WIRE_FETCH && world->fetch_fails && strcmp(destination, "n2") == 0) {
        *reterr_why = xasprintf("n2: connection refused");
        return CAU_EXIT_UNREACHABLE;
    }
    for (unsigned i = 0; request->verb == WIRE_FETCH && i < world->file_count; i++) {
        struct wire_said said = {
            .kind = WIRE_NOTE, .name = world->files[i].name, .text = world->files[i].text};
        each(ctx, &said);
    }
    if (request->verb == WIRE_ABLE && strcmp(request->plugin, "warm") == 0) {
        struct wire_said said = {.kind = WIRE_NOTE, .name = "live", .text = request->plugin};
        each(ctx, &said);
    }
    if (request->verb == WIRE_ASK) { /* and whoever drives the run takes it up at once */
        snprintf(world->asked, sizeof world->asked, "%s %s", request->name, request->text);
    }
    if (request->verb == WIRE_LOCK_WRITE) {
        keep_progress(request->progress);
        if (strcmp(request->expect, wire_lock(&world->lock, now)) != 0) {
            code = CAU_RC_REFUSED;
        } else if (!wire_lock_scan(request->want, &world->lock)) {
            code = CAU_RC_FAILED;
        } else if (request->holder != NULL) {
            snprintf(world->holder, sizeof world->holder, "%s", request->holder);
        }
    }
    end(each, ctx, code);
    return 0;
}

/* Each node is there, or its session never comes up. */
void real_ask_each(const struct real_cluster *cluster, struct real_asked *asked, uint32_t count,
                   cau_msec patience_ms)
{
    (void)cluster;
    (void)patience_ms;
    for (uint32_t i = 0; i < count; i++) {
        uint32_t node = (uint32_t)(asked[i].destination[1] - '1');
        if (asked[i].requests->verb == WIRE_MANAGE) { /* n2 is silent */
            asked[i].answered = node != 1;
            if (asked[i].answered) {
                asked[i].said(asked[i].ctx,
                              &(struct wire_said){.kind = WIRE_END, .code = CAU_RC_OK});
            }
            continue;
        }
        if (world->gone[node] && !world->outside[node]) {
            continue;
        }
        char *simulated = xasprintf(
            "<pacemaker-result><revised_cluster_status><resources><resource id=\"r%u\" "
            "role=\"Started\" active=\"%s\">%s</resource></resources></revised_cluster_status>"
            "</pacemaker-result>",
            node + 1, world->stuck[node] ? "false" : "true",
            world->stuck[node] ? "" : "<node name=\"elsewhere\"/>");
        const struct wire_said look = {.kind = WIRE_LOOKED,
                                       .look.node = {.restart_needed = world->owes_restart[node],
                                                     .storage = world->storage,
                                                     .packages = world->packages[node],
                                                     .not_at_boot = world->not_at_boot}};
        const struct wire_said note = {
            .kind = WIRE_NOTE, .name = "simulate", .text = wire_text(simulated)};
        for (uint32_t k = 0; k < asked[i].request_count; k++) {
            asked[i].said(asked[i].ctx, asked[i].requests[k].verb == WIRE_LOOK ? &look : &note);
        }
        asked[i].answered = true;
        free(simulated);
    }
}

static void save(const char *name, const char *text)
{
    unsigned i = 0;
    while (i < world->file_count && strcmp(world->files[i].name, name) != 0) {
        i++;
    }
    if (i < FILES && strlen(text) < FILE_MAX) {
        snprintf(world->files[i].name, sizeof world->files[i].name, "%s", name);
        snprintf(world->files[i].text, sizeof world->files[i].text, "%s", text);
        world->file_count = i == world->file_count ? i + 1 : world->file_count;
    }
}

static bool same_lock(const struct cau_lock *a, const struct cau_lock *b)
{
    char x[WIRE_LOCK], y[WIRE_LOCK];
    return strcmp(wire_lock(a, x), wire_lock(b, y)) == 0;
}

static bool holds(const struct cau_action *action)
{
    return world->lock.phase == CAU_LOCK_HELD && world->lock.epoch == action->epoch &&
           world->lock.owner.hi == action->owner.hi && world->lock.owner.lo == action->owner.lo;
}

static uint64_t the_update(struct real_backend *backend)
{
    const struct wire_update update = {.id = "app=2.0",
                                       .name = "app",
                                       .version = "2.0",
                                       .title = "An app",
                                       .description = "",
                                       .restart = true};
    return real_texts_add(backend->options.texts, 0, &update);
}

static void work(struct real_backend *backend, const struct cau_action *action,
                 struct cau_result *result)
{
    bool offered = action->kind == CAU_ACT_SCAN && !world->installed[action->node];
    if (action->kind == CAU_ACT_INSTALL) {
        world->installed[action->node] = true;
        world->installs[action->node]++;
        world->live_installs += world->suspends[action->node] == 0;
        world->owes_restart[action->node] = true;
        offered = true;
    }
    /* One for each result that may be on its way. */
    struct cau_update *update =
        &backend->updates[backend->update_next++ %
                          (sizeof backend->updates / sizeof backend->updates[0])];
    *update = (struct cau_update){.id = the_update(backend),
                                  .outcome = action->kind == CAU_ACT_SCAN ? CAU_UPDATE_OFFERED
                                                                          : CAU_UPDATE_SUCCEEDED,
                                  .restart_required = true};
    result->updates = update;
    result->update_count = offered || action->kind == CAU_ACT_STAGE;
    const char *before =
        backend->options.argument_counts[0] > 0 ? backend->options.arguments[0][0].value : "";
    snprintf(world->arguments, sizeof world->arguments, "%s", before);
}

static void write_lock(const struct real_backend *backend, const struct cau_action *action,
                       struct cau_result *result)
{
    char *holder = backend->options.holder(backend->options.ctx);
    if (!same_lock(&action->lock_expect, &world->lock)) {
        result->code = CAU_RC_REFUSED;
    } else {
        world->lock = action->lock_want;
        snprintf(world->holder, sizeof world->holder, "%s",
                 world->lock.phase == CAU_LOCK_FREE ? "" : wire_text(holder));
        world->progress_size = action->progress_size;
        if (action->progress_size > 0) {
            memcpy(world->progress, action->progress, action->progress_size);
        }
    }
    result->lock = world->lock;
    free(holder);
}

static void act(struct real_backend *backend, const struct cau_action *action,
                struct cau_result *result)
{
    char *name = NULL, *text;
    switch ((enum cau_action_kind)action->kind) {
    case CAU_ACT_LOCK_READ:
        result->lock = world->lock;
        memcpy(backend->progress, world->progress, world->progress_size);
        result->progress = backend->progress;
        result->progress_size = world->progress_size;
        break;
    case CAU_ACT_LOCK_WRITE:
        write_lock(backend, action, result);
        break;
    case CAU_ACT_SCAN:
    case CAU_ACT_STAGE:
    case CAU_ACT_INSTALL:
        work(backend, action, result);
        break;
    case CAU_ACT_PRE_SCRIPT:
    case CAU_ACT_POST_SCRIPT:
    case CAU_ACT_GATE:
        world->scripts_ran = backend->options.pre_script != NULL &&
                             strcmp(backend->options.pre_script, "echo pre\n") == 0;
        break;
    case CAU_ACT_SUSPEND:
        if (world->clings[action->node]) {
            result->code = CAU_RC_REFUSED;
            break;
        }
        result->code = holds(action) ? CAU_RC_OK : CAU_RC_STALE;
        world->suspends[action->node] += holds(action);
        world->standby[action->node] |= holds(action);
        break;
    case CAU_ACT_RESTART:
        if (holds(action) && world->boot[action->node] == action->boot_id) {
            world->boot[action->node]++;
            world->restarts[action->node]++;
            world->owes_restart[action->node] = false;
        }
        break;
    case CAU_ACT_RESUME:
        world->standby[action->node] &= !holds(action);
        break;
    case CAU_ACT_RAISE_LEVEL:
    case CAU_ACT_BAN:
        break;
    case CAU_ACT_SAVE_REPORT:
        for (uint32_t i = 0;
             (text = backend->options.report(backend->options.ctx, i, &name)) != NULL; i++) {
            save(name, text);
            free(name);
            free(text);
        }
        break;
    case CAU_ACT_RECORD:
    case CAU_ACT_OBSERVE:
    case CAU_ACT_ACK:
    case CAU_ACT_CANCEL:
    case CAU_ACT_KINDS:
        break;
    }
}

static void submit(struct cau_backend *base, const struct cau_action *action)
{
    struct real_backend *backend = (struct real_backend *)base;
    struct cau_result result = {.id = action->id};
    backend->view_due = true;
    if (action->id != 0) {
        act(backend, action, &result);
        bool install = action->kind == CAU_ACT_INSTALL;
        backend->heard[backend->last % 64] = install ? &world->told[action->node] : NULL;
        backend->results[backend->last++ % 64] = result;
    }
}

static int wait_for(struct cau_backend *base, cau_msec deadline, struct cau_event *ret)
{
    struct real_backend *backend = (struct real_backend *)base;
    if (++world->waits == world->die_at) {
        _exit(DIED);
    }
    world->now = cau_msec_max(world->now, run_now()) + 10;
    *ret = (struct cau_event){.at = world->now, .kind = CAU_EV_TICK};
    if (backend->first < backend->last) {
        ret->kind = CAU_EV_RESULT;
        if (backend->heard[backend->first % 64] != NULL) {
            *backend->heard[backend->first % 64] = true;
        }
        ret->result = backend->results[backend->first++ % 64];
        return 1;
    }
    if (backend->view_due) {
        backend->view_due = false;
        for (uint32_t i = 0; i < NODES; i++) {
            backend->facts[i] = facts_of(i);
        }
        ret->kind = CAU_EV_VIEW;
        ret->view = (struct cau_view){.seen_at = world->now,
                                      .observers = {{1, 0, true}, {1, 1, true}},
                                      .observer_count = 2,
                                      .votes = votes_now(),
                                      .request = world->request,
                                      .nodes = backend->facts,
                                      .node_count = NODES,
                                      .whole = true,
                                      .idle = true};
        return 1;
    }
    if (deadline == CAU_NEVER) {
        return -ETIME; /* nothing will ever happen: a defect of the run */
    }
    world->now = cau_msec_max(world->now, deadline);
    ret->at = world->now;
    return 0;
}

static const struct cau_backend_ops ops = {"still", submit, wait_for};

struct real_backend *real_backend_new(const struct real_options *options, char **reterr_why)
{
    struct real_backend *backend = calloc(1, sizeof *backend);
    *reterr_why = NULL;
    if (backend != NULL) {
        backend->base.ops = &ops;
        backend->options = *options;
        backend->view_due = true;
    }
    return backend;
}

void real_backend_free(struct real_backend *backend)
{
    free(backend);
}

struct cau_backend *real_backend_seam(struct real_backend *backend)
{
    return &backend->base;
}

void real_backend_tell_state(struct real_backend *backend, uint32_t node, const char *state)
{
    (void)backend;
    snprintf(world->node_state[node], sizeof world->node_state[node], "%s", state);
}

void real_backend_flush_states(struct real_backend *backend)
{
    (void)backend;
}

void real_backend_give_up(struct real_backend *backend)
{
    (void)backend;
}

void real_backend_ask(struct real_backend *backend, enum cau_request_kind what)
{
    (void)backend;
    world->request = (struct cau_request){world->request.id + 1, (uint8_t)what};
}

void real_backend_save(struct real_backend *backend, const char *name, const char *text)
{
    (void)backend;
    save(name, text);
}

void real_backend_votes_at(const struct real_backend *backend, cau_msec *ret_before,
                           cau_msec *ret_after)
{
    (void)backend;
    *ret_before = *ret_after = world->now;
}

cau_msec real_backend_clock_ahead(const struct real_backend *backend, const char *node)
{
    (void)backend;
    (void)node;
    return 0;
}

const struct marks *real_backend_marks(const struct real_backend *backend)
{
    static const struct marks none;
    (void)backend;
    return &none;
}

const struct guard_rules *real_backend_rules(const struct real_backend *backend)
{
    static const struct guard_rules none;
    (void)backend;
    return &none;
}

const struct snapshot *real_backend_snapshot(const struct real_backend *backend)
{
    (void)backend;
    return NULL;
}

bool real_backend_hurries(const struct real_backend *backend)
{
    (void)backend;
    return false;
}

static inline void new_world(void)
{
    memset(world, 0, sizeof *world);
    for (uint32_t i = 0; i < NODES; i++) {
        world->boot[i] = 100 * (i + 1);
    }
}

#endif
