/* The watcher: a process of the session's that does nothing but look. See look.h.
 *
 * Looking at all of a cluster costs a tenth of a second of computing, so it is done only when a
 * cheap look says that something is different: the first tag of the CIB changes with each write to
 * it, quorumtool's answer with each membership. While resources are being stopped or started, or
 * only Caucus itself has written, it is not worth while: that is waited out, though not for long.
 * And never more than two thirds of the time: while much changes, the next look waits half as long
 * as the last one took. */
#include "real-backend/node/look.h"

#include "core/util/clock.h"
#include "core/util/file.h"
#include "real-backend/node/base/boot.h"
#include "real-backend/node/base/busy.h"
#include "real-backend/node/base/distribution.h"
#include "real-backend/node/base/kernel.h"
#include "real-backend/node/base/note.h"
#include "real-backend/node/base/say.h"
#include "real-backend/node/base/shutdown.h"
#include "real-backend/node/base/trial.h"
#include "real-backend/node/cluster/document.h"
#include "real-backend/node/cluster/look_cluster.h"
#include "real-backend/node/kinds.h"
#include "real-backend/node/pace.h"
#include "real-backend/node/patroni/etcdctl.h"
#include "real-backend/node/replication/probe.h"
#include "real-backend/node/replication/process.h"
#include "real-backend/node/sbd.h"
#include "real-backend/node/service.h"
#include "real-backend/node/stack.h"
#include "real-backend/node/storage.h"
#include "real-backend/node/units.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/utsname.h>
#include <unistd.h>

#define FIRST_MS   20   /* whoever wants to watch asks for a look as well: one does for both */
#define TICK_MS    100  /* between two cheap looks */
#define QUICK_MS   40   /* ... while things change */
#define CHANGES_MS 3000 /* for so long after a change */
#define QUORUM_MS  200  /* between two looks at quorum */
#define STARTUP_MS 150  /* ... at start-up units while some are starting */
#define STEADY_MS  5000 /* ... and afterwards */
#define ASKED_MAX  64   /* LOOKs that one look answers */
#define TRIES      3    /* how often a look that is asked for is tried until it is whole */
#define PARTIAL_MS 1000 /* between two looks when that did not help: no Pacemaker, say */

#define SAVED_CIB "/var/lib/pacemaker/cib/cib.xml"

struct node_texts {
    char *startup, *failed, *busy, *lock, *storage, *replication, *note, *waiting, *inhibitors;
    bool restart_needed, apart, lacks_store;
};

struct watch {
    struct node_texts told, now;
    struct utsname uts;
    char *name; /* in the cluster; NULL: the host name has to do */
    char *boot, *not_at_boot;
    struct kernel_seen kernel;
    const char *other_cluster;
    bool kernel_failed, follows_shutdown;
    struct storage storage;
    struct sbd sbd;
    struct replication_probe replication;
    struct pace pace;
    struct look_cluster seen;          /* the last look at the cluster */
    struct document_snapshot document; /* ... and, without Pacemaker, at the store */
    enum cluster_kind kind;
    cau_msec startup_at, quorum_at, cluster_at; /* when to look again, not before */
    cau_msec quick_until, membership_at, document_at;
    cau_msec waiting_since; /* there is something to see, later is better; 0: not so */
    uint64_t asked[ASKED_MAX];
    size_t asked_count;
    unsigned tries, partials;
    int out;
    bool recovers;           /* it starts a stack that an installation has left stopped */
    bool reports_inhibitors; /* only a run needs them */
    bool lock_wanted;        /* by one of those who ask */
    bool cluster, has_pacemaker, partial; /* partial: the last look was not whole */
};

static bool same(const char *a, const char *b)
{
    return strcmp(wire_text(a), wire_text(b)) == 0;
}

/* ---- the node itself ---- */

static struct node_tool startup_tool(void)
{
    static const char *const argv[] = {"systemctl", "is-system-running", NULL};
    return (struct node_tool){.argv = argv, .limit_ms = 3000};
}

/* The first word of systemctl's answer: "running", "degraded", "starting"; its exit status says
 * the same once more. Without systemd, be it there or not, it is "offline". */
static char *startup_of(struct node_tool *tool)
{
    char *word = NULL;
    int rc = node_tool_end(tool);
    if (rc == -ENOENT || (rc == 0 && tool->status == 127)) {
        word = xstrdup("offline");
    } else if (rc == 0) {
        word = xstrndup(tool->output, strcspn(tool->output, " \n"));
    }
    node_tool_done(tool);
    return word;
}

/* Its own view of the membership, beside what others say of it. No answer is no news. */
static void see_membership(struct watch *watch, cau_msec now)
{
    if (!watch->has_pacemaker || (!watch->now.apart && now < watch->membership_at)) {
        return;
    }
    CAU_OWNED char *quorum = look_quorum();
    watch->membership_at = now + STEADY_MS;
    if (quorum != NULL) {
        watch->now.apart = !corosync_is_quorate(quorum);
    }
}

static void see_startup(struct watch *watch, cau_msec now, struct node_tool *begun)
{
    struct node_texts *texts = &watch->now;
    struct node_tool own = startup_tool();
    if (begun == NULL) {
        node_tool_begin(&own);
    }
    see_membership(watch, now);
    cau_replace(&texts->startup, startup_of(begun == NULL ? &own : begun));
    bool degraded = same(texts->startup, "degraded");
    bool starting =
        !degraded && !same(texts->startup, "running") && !same(texts->startup, "offline");
    cau_replace(&texts->failed, degraded || starting ? units_list_failed() : NULL);
    if (degraded && *texts->failed == '\0') {
        cau_replace(&texts->startup, NULL); /* no answer: an empty list would pass as harmless */
    }
    /* A slow machine needs its processor to finish starting. */
    cau_msec ended = clock_monotonic_ms();
    cau_msec pause = cau_msec_max(STARTUP_MS, pace_pause((uint64_t)(ended - now) * 1000, true));
    watch->startup_at = ended + (starting || texts->apart ? pause : STEADY_MS);
}

/* Updates the list of inhibitors. Our own installer may hold one, which ends with it. logind is not
 * asked during a boot, when it may be slow to answer. */
static void update_inhibitors(struct watch *watch, bool is_due)
{
    struct node_texts *texts = &watch->now;
    if (*wire_text(texts->busy) != '\0') {
        cau_replace(&texts->inhibitors, NULL);
    } else if (is_due && watch->reports_inhibitors &&
               (same(texts->startup, "running") || same(texts->startup, "degraded"))) {
        cau_replace(&texts->inhibitors, shutdown_inhibitors());
    }
}

/* Looks at the node; true when something differs from what was told. `begun`: the tool that tells
 * of start-up units, else it is asked when it is time to. */
static bool see_node(struct watch *watch, struct node_tool *begun)
{
    struct node_texts *texts = &watch->now;
    const struct node_texts *told = &watch->told;
    cau_msec now = clock_monotonic_ms();
    bool is_due = begun != NULL || now >= watch->startup_at;
    if (is_due) {
        see_startup(watch, now, begun);
    }
    const struct document_store *store = node_kinds[watch->kind].store;
    texts->lacks_store = store != NULL && !store->is_reachable();
    if (watch->kind != KIND_MACHINE) {
        cau_replace(&texts->replication, xstrdup(replication_probe_report(&watch->replication)));
    }
    if (watch->recovers) {
        stack_recover();
    }
    cau_replace(&texts->busy, node_busy_read());
    update_inhibitors(watch, is_due);
    cau_replace(&texts->note, node_notes());
    cau_replace(&texts->storage, xstrdup(storage_see(&watch->storage, begun != NULL)));
    kernel_see(&watch->kernel, &watch->uts, watch->boot);
    cau_replace(&texts->waiting, xstrdup(watch->kernel.waiting));
    texts->restart_needed = watch->kernel.restart || node_has("/run/reboot-required") ||
                            node_has("/run/reboot-needed") ||
                            node_has(NODE_RUN "/restart-required");
    return !same(texts->startup, told->startup) || !same(texts->failed, told->failed) ||
           !same(texts->busy, told->busy) || !same(texts->storage, told->storage) ||
           !same(texts->note, told->note) || texts->restart_needed != told->restart_needed ||
           !same(texts->waiting, told->waiting) || texts->apart != told->apart ||
           !same(texts->replication, told->replication) ||
           !same(texts->inhibitors, told->inhibitors) || texts->lacks_store != told->lacks_store;
}

/* ---- the cluster ---- */

/* Asked cheaply, and only when that is due (pace.h). */
static bool cluster_differs(struct watch *watch, cau_msec now)
{
    if (!watch->has_pacemaker) {
        return now >= watch->document_at; /* see_document() finds out */
    }
    if (now < watch->pace.due) {
        return false;
    }
    pace_ask(&watch->pace, now);
    CAU_OWNED char *tag = look_tag(), *told = look_tag_of(watch->seen.cib);
    bool differs = !same(tag, told);
    if (!differs && now >= watch->quorum_at) {
        CAU_OWNED char *quorum = look_quorum();
        differs = !same(quorum, watch->seen.quorum);
        watch->quorum_at = now + QUORUM_MS;
    }
    if (differs) {
        watch->quick_until = now + CHANGES_MS;
    }
    now = clock_monotonic_ms();
    pace_asked(&watch->pace, now, now < watch->quick_until);
    return differs;
}

static void document_snapshot_clear(struct document_snapshot *snapshot)
{
    free(snapshot->store);
    free(snapshot->holder);
    free(snapshot->marks);
    free(snapshot->patroni);
}

/* Reads a store that is no CIB. Returns whether it has changed. */
static bool see_document(struct watch *watch)
{
    struct document_snapshot fresh = {0};
    node_kinds[watch->kind].store->read_snapshot(&fresh, watch->asked_count > 0);
    watch->document_at = clock_monotonic_ms() + fresh.pause_ms;
    bool differs = !streq(fresh.store, watch->document.store) ||
                   !streq(fresh.patroni, watch->document.patroni);
    document_snapshot_clear(&watch->document);
    watch->document = fresh;
    return differs;
}

/* A quorum that was dropped is asked for again: it differs from the next answer. False: it is
 * better to look a little later. */
static bool see_cluster(struct watch *watch, bool may_wait)
{
    cau_msec now = clock_monotonic_ms();
    if (!watch->has_pacemaker) {
        return see_document(watch) || !may_wait;
    }
    watch->waiting_since = watch->waiting_since == 0 ? now : watch->waiting_since;
    bool seen = look_cluster_renew(&watch->seen, may_wait ? now - watch->waiting_since : CAU_NEVER);
    watch->waiting_since = seen ? 0 : watch->waiting_since;
    return seen;
}

/* ---- telling ---- */

static void answer_asked(struct watch *watch)
{
    for (size_t i = 0; i < watch->asked_count; i++) {
        struct wire_said said = {.kind = WIRE_END, .n = watch->asked[i], .code = CAU_RC_OK};
        node_say(watch->out, &said);
    }
    watch->asked_count = 0;
    watch->lock_wanted = false;
    watch->tries = 0;
}

/* Returns wire_node.patroni_cluster, malloc'd. */
static char *name_patroni_cluster(void)
{
    const struct patroni_unit *unit = patroni_unit();
    if (unit->config != NULL) {
        return etcdctl_prefix();
    }
    return unit->is_running ? xstrdup(WIRE_UNKNOWN_CLUSTER) : NULL;
}

static void tell(struct watch *watch, cau_msec at, cau_msec age, uint64_t asked)
{
    const struct node_texts *now = &watch->now;
    const struct look_cluster *cluster = &watch->seen;
    CAU_OWNED char *patroni = watch->kind == KIND_PATRONI ? name_patroni_cluster() : NULL;
    struct wire_said said = {.kind = WIRE_LOOKED, .n = asked};
    said.look = (struct wire_look){.asked = asked, .at = at, .age_ms = age};
    said.look.node =
        (struct wire_node){.name = watch->name != NULL ? watch->name : watch->uts.nodename,
                           .boot = watch->boot,
                           .startup = wire_text(now->startup),
                           .failed = wire_text(now->failed),
                           .busy = wire_text(now->busy),
                           .inhibitors = wire_text(now->inhibitors),
                           .lock = asked != 0 && watch->lock_wanted ? wire_text(now->lock) : "",
                           .storage = wire_text(now->storage),
                           .replication = wire_text(now->replication),
                           .note = wire_text(now->note),
                           .not_at_boot = wire_text(watch->not_at_boot),
                           .sbd = wire_text(watch->sbd.problem),
                           .has_sbd_disks = watch->sbd.has_disks,
                           .sbd_delay_ms = (uint64_t)watch->sbd.start_delay_ms,
                           .seen_epoch = node_epoch_highest(),
                           .packages = node_package_manager(),
                           .restart_needed = now->restart_needed,
                           .kernel_failed = watch->kernel_failed,
                           .kernel = watch->uts.release,
                           .waiting_kernel = wire_text(now->waiting),
                           .old_kernel = watch->kernel.passed_over,
                           .follows_shutdown = watch->follows_shutdown,
                           .other_cluster = watch->other_cluster,
                           .patroni_cluster = patroni,
                           .lacks_store = now->lacks_store,
                           .apart = now->apart};
    said.look.has_cluster = watch->cluster;
    if (watch->cluster) {
        struct look_change quorum = look_quorum_changed();
        said.look.cluster = (struct wire_cluster){.quorum = wire_text(cluster->quorum),
                                                  .quorum_before = quorum.before,
                                                  .quorum_after = quorum.after,
                                                  .nodelist = wire_text(cluster->nodelist),
                                                  .cib = wire_text(cluster->cib),
                                                  .mon = wire_text(cluster->mon),
                                                  .simulate = wire_text(cluster->simulate),
                                                  .fencing = wire_text(cluster->fencing),
                                                  .store = wire_text(watch->document.store),
                                                  .holder = wire_text(watch->document.holder),
                                                  .marks = watch->document.marks,
                                                  .patroni = watch->document.patroni,
                                                  .too_large = cluster->too_large};
    }
    node_say(watch->out, &said);
}

static void remember(struct watch *watch)
{
    struct node_texts *told = &watch->told, *now = &watch->now;
    cau_replace(&told->startup, xstrdup(wire_text(now->startup)));
    cau_replace(&told->failed, xstrdup(wire_text(now->failed)));
    cau_replace(&told->busy, xstrdup(wire_text(now->busy)));
    cau_replace(&told->inhibitors, xstrdup(wire_text(now->inhibitors)));
    cau_replace(&told->storage, xstrdup(wire_text(now->storage)));
    cau_replace(&told->replication, xstrdup(wire_text(now->replication)));
    cau_replace(&told->note, xstrdup(wire_text(now->note)));
    cau_replace(&told->waiting, xstrdup(wire_text(now->waiting)));
    told->restart_needed = now->restart_needed;
    told->apart = now->apart;
    told->lacks_store = now->lacks_store;
}

static const char *find_patroni_or_etcd(bool or_unusable)
{
    if (db_process_exists("patroni") || patroni_is_installed(or_unusable)) {
        return WIRE_RUNS_PATRONI;
    }
    return db_process_exists("etcd") ? WIRE_RUNS_ETCD : NULL;
}

/* One look, told. What is asked for is answered by a whole one, or after some tries. `may_wait`:
 * only the cluster has changed, and nobody asks. */
static void look(struct watch *watch, bool may_wait)
{
    cau_msec at = clock_wall_ms(), begun = clock_monotonic_ms();
    const struct look_cluster *cluster = &watch->seen;
    struct node_tool startup = startup_tool();
    bool asked = watch->asked_count > 0;
    if (asked && watch->kind != KIND_MACHINE) {
        replication_probe_request(&watch->replication);
    }
    if (asked) {
        node_tool_begin(&startup);
    }
    bool seen = !watch->cluster || see_cluster(watch, may_wait);
    see_node(watch, asked ? &startup : NULL);
    if (!seen) {
        return;
    }
    if (watch->has_pacemaker) {
        sbd_check(&watch->sbd, true); /* never older than the look that reports it */
    }
    if (watch->lock_wanted && watch->has_pacemaker) {
        char *lock =
            watch->cluster ? cib_value(wire_text(cluster->cib), STORE_LOCK_ID) : look_lock();
        cau_replace(&watch->now.lock, lock);
    } else if (watch->lock_wanted && watch->kind == KIND_PATRONI) {
        cau_replace(&watch->now.lock, document_read_lock(node_kinds[watch->kind].store));
    }
    if (watch->has_pacemaker && watch->cluster && watch->partials == 0) {
        /* A member of Pacemaker has saved a CIB, even if its cluster software is stopped now. */
        bool has_none = cluster->quorum == NULL && cluster->cib == NULL && !node_has(SAVED_CIB);
        watch->other_cluster = has_none ? find_patroni_or_etcd(true) : NULL;
    }
    cau_msec ended = clock_monotonic_ms();
    watch->partial = watch->cluster && watch->has_pacemaker &&
                     (cluster->quorum == NULL || cluster->mon == NULL || cluster->simulate == NULL);
    watch->partials = watch->partial ? watch->partials + 1 : 0;
    cau_msec again = watch->partials > TRIES ? PARTIAL_MS : TICK_MS;
    watch->cluster_at = watch->partial ? begun + again : ended + (ended - begun) / 2;
    bool answered = watch->asked_count > 0 && (!watch->partial || ++watch->tries >= TRIES);
    tell(watch, at, ended - begun, answered ? watch->asked[watch->asked_count - 1] : 0);
    if (answered) {
        answer_asked(watch);
    }
    remember(watch);
}

static int tick_of(const struct watch *watch)
{
    return clock_monotonic_ms() < watch->quick_until ? QUICK_MS : TICK_MS;
}

/* Waits a tick for who asks, or for a hint; false when nobody can ask any more. */
static bool hear(struct watch *watch, int asked, int tick)
{
    struct pollfd fds[] = {{.fd = asked, .events = POLLIN},
                           {.fd = watch->pace.events, .events = POLLIN}};
    bool waiting = watch->asked_count > 0; /* for a look that was not whole */
    int ready = poll(fds, 2, tick);
    if (ready > 0 && fds[1].revents != 0) {
        pace_hint(&watch->pace);
    }
    if (ready <= 0 || fds[0].revents == 0 || (waiting && watch->asked_count == ASKED_MAX)) {
        return true;
    }
    ssize_t got = read(asked, watch->asked + watch->asked_count,
                       (ASKED_MAX - watch->asked_count) * sizeof *watch->asked);
    for (ssize_t left = got; left > 0; left -= (ssize_t)sizeof *watch->asked) {
        uint64_t *n = &watch->asked[watch->asked_count++];
        watch->lock_wanted = watch->lock_wanted || (*n & LOOK_LOCK) != 0;
        *n &= ~LOOK_LOCK;
    }
    return got > 0 || (got < 0 && errno == EINTR);
}

static void watch_done(struct watch *watch)
{
    struct node_texts *texts[] = {&watch->told, &watch->now};
    for (size_t i = 0; i < 2; i++) {
        free(texts[i]->startup);
        free(texts[i]->failed);
        free(texts[i]->busy);
        free(texts[i]->inhibitors);
        free(texts[i]->lock);
        free(texts[i]->storage);
        free(texts[i]->replication);
        free(texts[i]->note);
        free(texts[i]->waiting);
    }
    storage_done(&watch->storage);
    replication_probe_clear(&watch->replication);
    sbd_clear(&watch->sbd);
    pace_done(&watch->pace);
    free(watch->boot);
    free(watch->name);
    free(watch->not_at_boot);
    look_cluster_done(&watch->seen);
    document_snapshot_clear(&watch->document);
}

/* Returns the cluster software on this machine that its kind would not protect, or NULL. */
static const char *find_other_cluster(enum cluster_kind kind)
{
    if (kind == KIND_PACEMAKER) {
        return NULL;
    }
    CAU_OWNED char *quorum = look_quorum();
    CAU_OWNED char *tag = quorum == NULL ? look_tag() : NULL;
    if (quorum != NULL || tag != NULL) {
        return WIRE_RUNS_PACEMAKER;
    }
    return kind == KIND_MACHINE ? find_patroni_or_etcd(false) : NULL;
}

void look_watch(int out, int asked, bool cluster, bool inhibitors, enum cluster_kind kind)
{
    bool has_pacemaker = kind == KIND_PACEMAKER;
    struct watch watch = {.out = out,
                          .cluster = cluster,
                          .kind = kind,
                          .has_pacemaker = has_pacemaker,
                          .recovers = has_pacemaker,
                          .reports_inhibitors = inhibitors,
                          .follows_shutdown = boot_follows_shutdown(),
                          .other_cluster = find_other_cluster(kind),
                          .replication.of_patroni = kind == KIND_PATRONI,
                          .boot = boot_id(),
                          .pace.events = -1,
                          .now.apart = has_pacemaker};
    kernel_running(&watch.uts);
    watch.kernel_failed = trial_judge(watch.uts.release);
    if (cluster && has_pacemaker) {
        pace_begin(&watch.pace);
    }
    if (has_pacemaker) {
        watch.name = look_own_name();
        service_start_again(watch.boot);
        watch.not_at_boot = service_not_at_boot();
    }
    bool heard = hear(&watch, asked, FIRST_MS);
    look(&watch, false);
    while (heard && hear(&watch, asked, tick_of(&watch)) && !node_canceled()) {
        cau_msec now = clock_monotonic_ms();
        if (watch.asked_count > 0 || see_node(&watch, NULL) ||
            (has_pacemaker && sbd_check(&watch.sbd, false))) {
            look(&watch, false);
        } else if (watch.cluster && now >= watch.cluster_at &&
                   (watch.partial || look_cluster_fencing_is_due(&watch.seen) ||
                    cluster_differs(&watch, now))) {
            look(&watch, true);
        }
    }
    watch_done(&watch);
}

void node_look(struct node_job *job)
{
    bool has_pacemaker = job->kind == KIND_PACEMAKER;
    struct watch watch = {.out = job->out,
                          .cluster = job->request->cluster,
                          .kind = job->kind,
                          .has_pacemaker = has_pacemaker,
                          .boot = boot_id(),
                          .pace.events = -1,
                          .asked = {job->request->n},
                          .asked_count = 1,
                          .lock_wanted = job->request->lock,
                          .replication.waits_for_slow = !job->request->cluster,
                          .not_at_boot = has_pacemaker ? service_not_at_boot() : NULL,
                          .other_cluster = find_other_cluster(job->kind),
                          .replication.of_patroni = job->kind == KIND_PATRONI,
                          .now.apart = has_pacemaker};
    kernel_running(&watch.uts);
    if (job->store != NULL) {
        job->store->is_reachable(); /* the probe's worker then inherits the settings */
    }
    while (watch.asked_count > 0) {
        look(&watch, false);
    }
    watch_done(&watch);
}
