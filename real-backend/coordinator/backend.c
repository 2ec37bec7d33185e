/* The backend: sessions, looks, and the one place that waits. See real.h and backend.h.
 *
 * Everything happens inside `wait`: the loop turns there only, and after each turn what came of it
 * is looked at in one fixed order: observers, operations, background requests; then views are told
 * before results, because what a view proves needs no answer any more, and the deadline comes last.
 * `submit` writes to pipes at most. */
#include "real-backend/coordinator/backend.h"

#include "core/util/clock.h"
#include "core/util/plain.h"
#include "core/util/strv.h"
#include "real-backend/coordinator/session_sudo.h"
#include "real-backend/node/cluster/trim.h"

#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>

#define FIRST_MS    15000 /* for everybody to answer, before the first view is told without them */
#define OTHERS_MS   5000  /* an OBSERVE waits so long for nodes that are no observers */
#define OBSERVE_MS  9000  /* ... and for observers: then they count as silent */
#define SILENCE_MS  500   /* a look at nothing, for a cluster of which nobody answers */
#define TURN_MAX_MS 60000
#define BEAT_MS     1000
#define FLUSH_MS    10000 /* for the last states of the nodes */

/* ---- sessions ---- */

bool real_backend_hurries(const struct real_backend *backend)
{
    bool hurries = backend->observe_at != CAU_NEVER;
    for (const struct op *op = backend->ops; op != NULL && !hurries; op = op->next) {
        hurries = op->action.kind == CAU_ACT_LOCK_WRITE && op->step != OP_DONE &&
                  op->action.lock_want.phase != CAU_LOCK_FREE;
    }
    return hurries;
}

static void look_at(struct link *link)
{
    struct wire_request look = {
        .verb = WIRE_LOOK, .cluster = link->watches, .lock = link->backend->claiming};
    link->look_n = link_send(link, &look);
    link->look_sent = backend_now(link->backend);
}

static void watch(struct link *link, bool cluster)
{
    struct wire_request request = {.verb = WIRE_WATCH, .cluster = cluster, .inhibitors = true};
    if (link_send(link, &request) != 0) {
        link->watches = cluster;
        look_at(link);
    }
}

static void on_up(void *ctx, const struct wire_said *hello)
{
    struct link *link = ctx;
    (void)hello;
    if (link->down_said && !link->restarting) {
        backend_say(link->backend, link->node, xasprintf("is reachable again"));
    }
    link->down_said = link->restarting = link->wrong = false;
    cau_replace(&link->down_why, NULL);
    link->floor = backend_now(link->backend);
    link->offset = INT64_MIN / 2; /* not known */
    real_view_up(link->backend->view, link->node);
    real_view_choose(link->backend->view, link->floor);
    watch(link, real_view_watches(link->backend->view, link->node));
    link->backend->dirty = true;
}

static void lost(struct link *link)
{
    struct real_backend *backend = link->backend;
    link->watches = false;
    link->look_n = 0;
    real_view_down(backend->view, link->node);
    op_broken(backend, link->node);
    background_broken(backend, link->node);
    needed_on_broken(backend, link->node);
    handover_on_broken(backend, link->node);
    measure_discard(link);
    link->recheck.n = link->lift_count = 0;
    backend->dirty = true;
}

static void on_down(void *ctx, const char *why)
{
    struct link *link = ctx;
    if (!link->restarting && !link->down_said) {
        backend_say(link->backend, link->node, xasprintf("cannot be reached: %s", why));
        link->down_said = true;
    }
    cau_replace(&link->down_why, cau_plain_line(xasprintf("%.400s", why)));
    lost(link);
}

static void on_copied(void *ctx)
{
    struct link *link = ctx;
    backend_say(link->backend, link->node, xasprintf("the helper was copied to the node"));
}

/* An address that leads to another node of the plan: whatever was done there would be done to the
 * wrong one. */
static bool is_wrong(const struct link *link, const char *name)
{
    const struct cau_names *names = link->backend->options.names;
    for (uint32_t i = 0; i < names->node_count; i++) {
        if (i != link->node && strcmp(names->nodes[i], name) == 0) {
            return true;
        }
    }
    return false;
}

/* When a look was taken, at the earliest: it may have lain in a pipe for long. One that was asked
 * for is not older than the question, which also tells how the node's clock goes; of others the
 * clock says it, within what is certain. */
static cau_msec taken_at(struct link *link, const struct wire_look *look, cau_msec now)
{
    if (link->look_n != 0 && look->asked >= link->look_n) { /* it answers earlier requests too */
        link->look_n = 0;
        link->floor = link->look_sent;
        link->offset = link->look_sent - look->at;
        link->ahead = real_clock_ahead(look, link->look_sent, now);
        return link->look_sent;
    }
    return cau_msec_max(link->floor, cau_msec_min(look->at + link->offset, now - look->age_ms));
}

/* A node's notes are one text that grows until it boots. What was there when this coordinator came
 * was told by the one before. */
static void pass_note(struct link *link, const char *note)
{
    const char *before = link->note;
    if (before != NULL && strcmp(before, note) == 0) {
        return;
    }
    if (before != NULL && *note != '\0') {
        const char *news = *before != '\0' ? skip_prefix(note, before) : NULL;
        news = news != NULL ? news + strspn(news, "; ") : note;
        backend_say(link->backend, link->node, xstrdup(news));
    }
    cau_replace(&link->note, xstrdup(note));
}

/* Logs that a node runs an old kernel, and makes that the detail of its error. */
static void pass_old_kernel(struct link *link, const struct wire_node *node)
{
    struct real_texts *texts = link->backend->options.texts;
    CAU_OWNED char *message = wire_describe_old_kernel(node);
    const char *cause, *log;
    if (streq(wire_text(message), wire_text(link->old_kernel))) {
        return;
    }
    real_texts_failure(&(struct cau_names){.data = texts}, link->node, 0, &cause, &log);
    if (message != NULL || streq(cause, link->old_kernel)) {
        real_texts_failed(texts, link->node, 0, wire_text(message), NULL);
    }
    if (message != NULL) {
        backend_say(link->backend, link->node, xstrdup(message));
    }
    cau_replace(&link->old_kernel, xstrdup(wire_text(message)));
}

/* Logs which programs inhibit the node's restart whenever that changes. */
static void log_inhibitors(struct link *link, const char *inhibitors)
{
    if (*inhibitors != '\0' && !streq(inhibitors, link->inhibitors)) {
        backend_say(link->backend, link->node,
                    xasprintf("restarts are inhibited by %s", inhibitors));
    }
    cau_replace(&link->inhibitors, xstrdup(inhibitors));
}

/* What a node tells for people: each sentence once, and the end of a trouble with storage. */
static void pass_sentences(struct link *link, const struct wire_node *node)
{
    const char *storage = wire_text(node->storage);
    const char *before = real_view_storage(link->backend->view, link->node);
    if (strcmp(storage, before) != 0) {
        backend_say(link->backend, link->node,
                    xstrdup(*storage != '\0' ? storage : "its storage is healthy again"));
    }
    const char *sbd = wire_text(node->sbd);
    if (!streq(sbd, real_view_sbd(link->backend->view, link->node))) {
        backend_say(link->backend, link->node,
                    xstrdup(*sbd != '\0' ? sbd : "reads a majority of its SBD disks again"));
    }
    pass_note(link, wire_text(node->note));
    pass_old_kernel(link, node);
    log_inhibitors(link, wire_text(node->inhibitors));
}

/* Each snapshot of the speaker, also the one that it had before it became the speaker. */
static void pass_snapshot(struct real_backend *backend, bool again)
{
    const struct snapshot *snapshot = real_view_snapshot(backend->view);
    struct link *link = snapshot != NULL ? &backend->links[real_view_speaker(backend->view)] : NULL;
    if (link != NULL && link->cib != NULL && backend->options.looked != NULL &&
        link->cib_at == real_view_snapshot_at(backend->view) && (again || !link->cib_passed)) {
        CAU_AT_END(guard_clear) struct guard guard;
        guard_init(&guard, real_view_rules(backend->view), snapshot);
        backend->options.looked(backend->options.ctx, &guard, link->cib_at);
        link->cib_passed = true;
    }
}

/* A run that was resumed while its contact was down knows such a node only as an excluded one. */
static bool may_be_foreign(const struct link *link, const char *patroni_cluster)
{
    const struct real_options *options = &link->backend->options;
    return patroni_cluster != NULL && options->cluster->patroni_cluster == NULL
               ? options->plan->nodes[link->node].excluded
               : real_cluster_is_foreign(options->cluster, patroni_cluster);
}

static void take_look(struct link *link, const struct wire_look *look)
{
    struct real_backend *backend = link->backend;
    cau_msec now = backend_now(backend);
    const char *name = wire_text(look->node.name);
    if (is_wrong(link, name)) {
        link->wrong = true;
        backend_say(backend, link->node, xasprintf("its address leads to another node, %s", name));
        lost(link);
        return;
    }
    struct wire_look own = *look;
    if (may_be_foreign(link, look->node.patroni_cluster)) {
        own.node.lock = own.node.replication = ""; /* these belong to another cluster */
        own.node.lacks_store = true;
        own.has_cluster = false;
        look = &own;
    }
    pass_sentences(link, &look->node);
    cau_msec seen_at = taken_at(link, look, now);
    pass_snapshot(backend, false); /* this look may replace it */
    real_view_expect(backend->view, trim_look_ms(look));
    real_view_look(backend->view, link->node, look, seen_at, now);
    const char *refusal = real_view_refusal(backend->view, link->node);
    if (refusal != NULL) {
        backend_say(backend, link->node,
                    xasprintf("cannot report the cluster's state: %s", refusal));
    }
    backend->dirty = true;
    if (look->has_cluster) {
        cau_replace(&link->cib, xstrdup(wire_text(look->cluster.cib)));
        link->cib_at = seen_at;
        link->cib_passed = false;
    }
}

cau_msec real_backend_clock_ahead(const struct real_backend *backend, const char *node)
{
    for (uint32_t i = 0; i < backend->link_count; i++) {
        if (strcmp(backend->options.names->nodes[i], node) == 0) {
            return backend->links[i].ahead;
        }
    }
    return 0;
}

static void on_said(void *ctx, const struct wire_said *said)
{
    struct link *link = ctx;
    if (link->wrong) {
        return;
    }
    if (said->kind == WIRE_LOOKED) {
        take_look(link, &said->look);
    } else if (!op_said(link->backend, link->node, said) && !measure_on_reply(link, said) &&
               !handover_on_reply(link->backend, link->node, said) && !lifts_on_reply(link, said) &&
               !recheck_on_reply(link, said) && !needed_on_reply(link->backend, link->node, said)) {
        background_said(link->backend, link->node, said);
    }
}

static const struct real_session_calls calls = {
    .up = on_up, .said = on_said, .down = on_down, .copied = on_copied};

/* ---- looking ---- */

static void choose_observers(struct real_backend *backend, cau_msec now)
{
    real_view_choose(backend->view, now);
    for (uint32_t i = 0; i < backend->link_count; i++) {
        struct link *link = &backend->links[i];
        bool wanted = real_view_watches(backend->view, i);
        if (link_up(link) && wanted != link->watches) {
            watch(link, wanted);
        }
    }
}

static void begin_observe(struct real_backend *backend)
{
    backend->observe_at = backend_now(backend);
    backend->observe_again = false;
    for (uint32_t i = 0; i < backend->link_count; i++) {
        look_at(&backend->links[i]);
        recheck_begin(&backend->links[i]);
    }
}

/* Is what was asked for there, or not to be had? */
static bool observed(struct real_backend *backend, cau_msec now)
{
    cau_msec since = backend->observe_at;
    bool anybody = backend_speaker(backend) != CAU_NO_NODE;
    if (since == CAU_NEVER) {
        return false;
    }
    if (!anybody) {
        return now >= since + SILENCE_MS;
    }
    if (now >= since + real_view_patience(backend->view, OBSERVE_MS)) {
        real_view_expire(backend->view, since);
        return true;
    }
    bool overdue = now >= since + OTHERS_MS;
    return real_view_fresh(backend->view, since, overdue) &&
           (overdue || !recheck_is_pending(backend));
}

static cau_msec first_view_limit(const struct real_backend *backend)
{
    return backend->born + real_view_patience(backend->view, FIRST_MS);
}

/* Asks again a speaker whose snapshot is too old, and each node whose report on replication is. */
static void renew_outdated_looks(struct real_backend *backend)
{
    for (uint32_t i = 0; i < backend->link_count; i++) {
        bool is_behind = i == real_view_speaker(backend->view) && real_view_behind(backend->view);
        if (backend->links[i].look_n == 0 &&
            (is_behind || real_view_needs_report(backend->view, i))) {
            look_at(&backend->links[i]);
        }
    }
}

static bool take_view(struct real_backend *backend, cau_msec now, struct cau_event *ret)
{
    if (!backend->started) {
        backend->started = real_view_complete(backend->view) || now >= first_view_limit(backend);
        backend->dirty = backend->started;
    }
    bool whole = backend->started && observed(backend, now);
    if (!backend->started || (!whole && !backend->dirty)) {
        return false;
    }
    *ret = (struct cau_event){.kind = CAU_EV_VIEW};
    backend->dirty = false;
    if (whole) {
        real_view_observed(backend->view, backend->observe_at);
        real_view_mark_late(backend->view, backend->observe_at);
        backend->observe_at = CAU_NEVER;
    }
    bool news = real_view_take(backend->view, whole, now, &ret->view);
    pass_snapshot(backend, news);
    needed_move(backend);
    renew_outdated_looks(backend);
    if (whole && backend->observe_again) {
        begin_observe(backend);
    }
    ret->at = backend_now(backend);
    return news;
}

/* ---- waiting ---- */

static void on_timer(uv_timer_t *timer)
{
    (void)timer; /* it has ended the loop's turn: that is all */
}

static void on_beat(uv_timer_t *timer)
{
    struct real_backend *backend = timer->data;
    backend->options.beat(backend->options.ctx);
}

static void on_asked(uv_async_t *async)
{
    (void)async;
}

static cau_msec observe_limit(const struct real_backend *backend, cau_msec now)
{
    const cau_msec steps[] = {SILENCE_MS, OTHERS_MS, real_view_patience(backend->view, OBSERVE_MS)};
    cau_msec limit = backend->started ? CAU_NEVER : first_view_limit(backend);
    for (size_t i = 0; i < ARRAY_SIZE(steps); i++) {
        cau_msec at = cau_msec_add(backend->observe_at, steps[i]);
        if (at > now) {
            limit = cau_msec_min(limit, at);
        }
    }
    return limit;
}

static void turn(struct real_backend *backend, cau_msec limit)
{
    cau_msec now = backend_now(backend);
    limit = cau_msec_min(limit, cau_msec_min(op_limit(backend), background_limit(backend)));
    limit = cau_msec_min(limit, observe_limit(backend, now));
    limit = cau_msec_min(limit, measure_limit(backend));
    cau_msec left = cau_msec_max(1, cau_msec_min(cau_msec_max(limit, now) - now, TURN_MAX_MS));
    uv_update_time(&backend->loop);
    uv_timer_start(&backend->timer, on_timer, (uint64_t)left, 0);
    uv_run(&backend->loop, UV_RUN_ONCE);
}

static int wait_event(struct cau_backend *base, cau_msec deadline, struct cau_event *ret)
{
    struct real_backend *backend = (struct real_backend *)base;
    uv_run(&backend->loop, UV_RUN_NOWAIT);
    for (;;) {
        if (atomic_load(&backend->given_up)) {
            return -ECANCELED;
        }
        if (session_sudo_refuser() != NULL) {
            return -EACCES; /* a node that restarts would be unreachable, and its update blamed */
        }
        cau_msec now = backend_now(backend);
        choose_observers(backend, now);
        measure_tick(backend, now);
        op_move(backend, now);
        background_move(backend, now);
        if (take_view(backend, now, ret) || op_take(backend, ret)) {
            return 1;
        }
        now = backend_now(backend);
        if (now >= deadline) {
            *ret = (struct cau_event){.at = now, .kind = CAU_EV_TICK};
            return 0;
        }
        turn(backend, deadline);
    }
}

void real_backend_flush_states(struct real_backend *backend)
{
    cau_msec limit = clock_monotonic_ms() + FLUSH_MS;
    while (background_send_states(backend, backend_now(backend)) && clock_monotonic_ms() < limit &&
           !atomic_load(&backend->given_up)) {
        turn(backend, backend_now(backend) + BEAT_MS);
    }
}

static void submit(struct cau_backend *base, const struct cau_action *action)
{
    struct real_backend *backend = (struct real_backend *)base;
    switch ((enum cau_action_kind)action->kind) {
    case CAU_ACT_OBSERVE:
        if (backend->observe_at == CAU_NEVER) {
            begin_observe(backend);
        } else {
            backend->observe_again = true;
        }
        break;
    case CAU_ACT_ACK:
        background_ack(backend, action->target);
        break;
    case CAU_ACT_CANCEL:
        op_cancel(backend, action->target);
        break;
    case CAU_ACT_LOCK_READ:
    case CAU_ACT_LOCK_WRITE:
    case CAU_ACT_SCAN:
    case CAU_ACT_STAGE:
    case CAU_ACT_INSTALL:
    case CAU_ACT_PRE_SCRIPT:
    case CAU_ACT_POST_SCRIPT:
    case CAU_ACT_SUSPEND:
    case CAU_ACT_RESTART:
    case CAU_ACT_RESUME:
    case CAU_ACT_SAVE_REPORT:
    case CAU_ACT_RAISE_LEVEL:
    case CAU_ACT_GATE:
    case CAU_ACT_BAN:
        op_submit(backend, action);
        break;
    case CAU_ACT_RECORD:
    case CAU_ACT_KINDS:
        break;
    }
}

const struct guard_rules *real_backend_rules(const struct real_backend *backend)
{
    return real_view_rules(backend->view);
}

const struct snapshot *real_backend_snapshot(const struct real_backend *backend)
{
    return real_view_snapshot(backend->view);
}

const struct marks *real_backend_marks(const struct real_backend *backend)
{
    return real_view_marks(backend->view);
}

void real_backend_votes_at(const struct real_backend *backend, cau_msec *ret_before,
                           cau_msec *ret_after)
{
    real_view_votes_at(backend->view, ret_before, ret_after);
}

/* ---- life ---- */

static void open_links(struct real_backend *backend)
{
    const struct real_options *options = &backend->options;
    uint32_t count = options->names->node_count;
    backend->view = real_view_new(options->names, options->sites, options->cluster->kind);
    backend->links = xcalloc(count, sizeof *backend->links);
    real_view_rules(backend->view)->options = options->escapes;
    real_view_rules(backend->view)->run = backend->run;
    real_view_expect(backend->view, options->cluster->large_look_ms);
    backend->link_count = count;
    for (uint32_t i = 0; i < count; i++) {
        struct link *link = &backend->links[i];
        link->backend = backend;
        link->node = i;
        link->node_state_at = CAU_NO_NODE;
        const char *destination =
            !real_kinds[options->cluster->kind].is_cluster
                ? options->cluster->contacts[0]
                : real_cluster_destination(options->cluster, options->names->nodes[i]);
        link->session =
            real_session_new(&backend->loop, options->cluster, destination, &calls, link);
    }
}

struct real_backend *real_backend_new(const struct real_options *options, char **reterr_why)
{
    static const struct cau_backend_ops ops = {
        .name = "pacemaker", .submit = submit, .wait = wait_event};
    struct real_backend *backend = xcalloc(1, sizeof *backend);
    *reterr_why = NULL;
    int rc = uv_loop_init(&backend->loop);
    if (rc < 0) {
        free(backend);
        *reterr_why = xasprintf("cannot start the event loop: %s", uv_strerror(rc));
        return NULL;
    }
    backend->base.ops = &ops;
    backend->options = *options;
    backend->run = options->plan->run;
    backend->observe_at = CAU_NEVER;
    backend->ack_node = backend->ask_node = CAU_NO_NODE;
    backend->born = backend_now(backend);
    uv_timer_init(&backend->loop, &backend->timer);
    uv_timer_init(&backend->loop, &backend->beat);
    backend->beat.data = backend;
    if (options->beat != NULL) {
        uv_timer_start(&backend->beat, on_beat, BEAT_MS, BEAT_MS);
    }
    uv_async_init(&backend->loop, &backend->asked, on_asked);
    signal(SIGPIPE, SIG_IGN); /* a session that breaks is told by its end */
    open_links(backend);
    return backend;
}

void real_backend_free(struct real_backend *backend)
{
    if (backend == NULL) {
        return;
    }
    for (uint32_t i = 0; i < backend->link_count; i++) {
        real_session_stop(backend->links[i].session);
    }
    uv_close((uv_handle_t *)&backend->timer, NULL);
    uv_close((uv_handle_t *)&backend->beat, NULL);
    uv_close((uv_handle_t *)&backend->asked, NULL);
    uv_run(&backend->loop, UV_RUN_DEFAULT);
    uv_loop_close(&backend->loop);
    free(backend->read_progress);
    for (uint32_t i = 0; i < backend->link_count; i++) {
        free(backend->links[i].said);
        strv_clear(&backend->links[i].printed);
        free(backend->links[i].note);
        free(backend->links[i].old_kernel);
        free(backend->links[i].inhibitors);
        free(backend->links[i].down_why);
        readings_clear(&backend->links[i].recheck.results);
        free(backend->links[i].cib);
        free(backend->links[i].node_state);
        free(backend->links[i].node_state_told);
        free(backend->links[i].away);
        free(backend->links[i].lifts);
        free(backend->links[i].needed.detail);
        free(backend->links[i].needed.failed_stop);
        free(backend->links[i].measure.changes);
        free(backend->links[i].measure.first_answer);
    }
    free(backend->explained);
    op_free_all(backend);
    real_view_free(backend->view);
    free(backend->links);
    free(backend);
}

struct cau_backend *real_backend_seam(struct real_backend *backend)
{
    return &backend->base;
}
