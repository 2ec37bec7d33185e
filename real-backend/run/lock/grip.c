/* See grip.h. The protocol is the core's [SPEC 4.3]: claim, let the membership settle, confirm. Who
 * and why stand beside the lock, and for earlier versions also where a run has its progress. */
#include "real-backend/run/lock/grip.h"

#include "core/driver/exit.h"
#include "real-backend/capture/scenario.h"

#include <errno.h>
#include <time.h>
#include <unistd.h>

#define AGAIN_MS      250 /* between two looks at a lock that is waited for, at first */
#define AGAIN_MOST_MS 5000

volatile sig_atomic_t grip_signal;

/* ---- whose ---------------------------------------------------------------------------------- */

static uint64_t mix(uint64_t hash, const char *text)
{
    do { /* the NUL as well: it separates */
        hash = (hash ^ (unsigned char)*text) * UINT64_C(1099511628211);
    } while (*text++ != '\0');
    return hash;
}

/* In the form of a UUID. */
struct cau_guid grip_account(void)
{
    char machine[64] = "", host[256] = "", user[32];
    FILE *file = fopen("/etc/machine-id", "re");
    if (file != NULL) {
        if (fgets(machine, sizeof machine, file) == NULL) {
            machine[0] = '\0';
        }
        fclose(file);
    }
    gethostname(host, sizeof host - 1);
    snprintf(user, sizeof user, "%ld", (long)geteuid());
    uint64_t hi = mix(mix(mix(UINT64_C(14695981039346656037), machine), host), user);
    uint64_t lo = mix(mix(hi, "caucus lock"), user);
    return (struct cau_guid){.hi = (hi & ~UINT64_C(0xf000)) | UINT64_C(0x8000),
                             .lo = (lo & ~(UINT64_C(3) << 62)) | UINT64_C(2) << 62};
}

bool grip_is_ours(const struct grip *grip)
{
    return run_lock_is_owned(&grip->lock, grip->self);
}

static bool can_borrow(const struct grip *grip)
{
    return grip->lock.phase == CAU_LOCK_HELD && run_lock_is_owned(&grip->lock, grip->lender);
}

bool grip_is_foreign(const struct grip *grip)
{
    return grip->lock.phase != CAU_LOCK_FREE && !grip_is_ours(grip) && !can_borrow(grip) &&
           !run_lock_has_expired(&grip->lock);
}

/* ---- writing -------------------------------------------------------------------------------- */

static void take_end(void *ctx, const struct wire_said *said)
{
    struct grip *grip = ctx;
    if (said->kind == WIRE_END) {
        grip->code = said->code;
        if (said->lock == NULL) {
            return; /* no news of it */
        }
        cau_replace(&grip->lock_text, xstrdup(said->lock));
        if (!wire_lock_scan(said->lock, &grip->lock)) {
            grip->lock = (struct cau_lock){0};
        }
    }
}

/* What is written: the lock, and who has it. */
struct words {
    char lock[WIRE_LOCK];
    const char *holder; /* "" with a lock that is free */
};

/* Sends a write of the lock; what the store holds then is in `lock` and `lock_text`. */
static int send_write(struct grip *grip, const struct words *want, char **reterr_why)
{
    CAU_OWNED char *expect = xstrdup(grip->lock_text);
    struct wire_request request = {
        .verb = WIRE_LOCK_WRITE,
        .expect = expect,
        .want = want->lock,
        .progress = run_rests(&grip->answer.snapshot, NULL) ? NULL : want->holder,
        .holder = want->holder};
    grip->code = CAU_RC_UNKNOWN;
    return real_ask(&grip->cluster, grip->answer.contact, &request, RUN_ASK_MS, take_end, grip,
                    reterr_why);
}

void grip_read_lock(struct grip *grip)
{
    grip->lock = grip->answer.snapshot.lock;
    cau_replace(&grip->lock_text, xstrdup(grip->answer.snapshot.lock_text));
}

/* The cluster as it is now, through whichever node answers. */
static int look_again(struct grip *grip, bool quiet)
{
    int code = run_refresh(quiet ? NULL : grip->request, &grip->cluster, &grip->answer);
    if (code == 0) {
        grip_read_lock(grip);
    }
    return code;
}

/* The node that was asked does not answer: through another one, where the lock is still ours or
 * free. The first write may have been done all the same. */
static bool may_write_again(struct grip *grip)
{
    return look_again(grip, true) == 0 && (grip_is_ours(grip) || grip->lock.phase == CAU_LOCK_FREE);
}

static int explain(const struct grip *grip)
{
    switch ((enum cau_result_code)grip->code) {
    case CAU_RC_OK:
        return 0;
    case CAU_RC_REFUSED:
    case CAU_RC_STALE:
        return CAU_EXIT_LOCKED;
    case CAU_RC_NO_QUORUM:
        run_say(grip->request, "the cluster has no quorum, so its lock cannot be written");
        return CAU_EXIT_UNREACHABLE;
    case CAU_RC_FAILED:
    case CAU_RC_DEGRADED:
    case CAU_RC_CANCELED:
    case CAU_RC_UNKNOWN:
    case CAU_RC_KINDS:
        break;
    }
    run_say(grip->request,
            "cannot confirm that the lock was written; check with `caucus lock show`");
    return CAU_EXIT_UNREACHABLE;
}

/* One compare-and-swap from what the store held last. CAU_EXIT_LOCKED, without a word: it holds
 * another's lock. */
static int swap(struct grip *grip, const struct cau_lock *want, const struct words *words)
{
    char *why = NULL;
    int code = send_write(grip, words, &why);
    if (code != 0 && may_write_again(grip)) {
        cau_replace(&why, NULL);
        code = send_write(grip, words, &why);
    }
    if (code == 0 && grip->code == CAU_RC_REFUSED && grip_is_ours(grip) &&
        grip->lock.epoch == want->epoch) { /* by an earlier write of ours that nobody told us of */
        code = send_write(grip, words, &why);
    }
    return code != 0 ? run_say_why(grip->request, why, code) : explain(grip);
}

static int write_phase(struct grip *grip, uint64_t epoch, enum cau_lock_phase phase)
{
    struct cau_lock want = {.epoch = epoch, .stamp = run_now(), .phase = (uint8_t)phase};
    bool free_it = phase == CAU_LOCK_FREE;
    const struct run_holder holder = {
        .why = grip->why, .since = grip->since, .process = grip->process, .by_hand = true};
    CAU_OWNED char *coded = run_holder_write(&holder);
    struct words words = {.holder = free_it ? "" : coded};
    want.owner = free_it ? want.owner : grip->self;
    wire_lock(&want, words.lock);
    return swap(grip, &want, &words);
}

/* Overwriting a run's lock discards its progress, which may be the only record of a loss
 * [SPEC 9.25]. The progress of a run that rests is kept. */
static void warn_of_stored_loss(const struct grip *grip)
{
    const struct snapshot *snapshot = &grip->answer.snapshot;
    size_t size = 0;
    CAU_OWNED void *progress = wire_base64_read(wire_text(snapshot->progress), &size);
    if (cau_progress_notes_loss(progress, size) && !run_rests(snapshot, NULL)) {
        run_say(grip->request,
                "warning: writes may be lost: the run that held this lock saw a replica promoted "
                "before it had caught up; check the former primary's data before it rejoins");
    }
}

/* ---- taking --------------------------------------------------------------------------------- */

/* Ends early when this process is asked to end. */
static void rest(cau_msec ms)
{
    struct timespec time = {.tv_sec = ms / 1000, .tv_nsec = ms % 1000 * 1000000};
    while (grip_signal == 0 && nanosleep(&time, &time) != 0 && errno == EINTR) {
    }
}

/* How long a membership may need to settle. */
static cau_msec settle_ms(const struct grip *grip)
{
    char *plugins[] = {"apt"}, *why = NULL;
    struct scenario *scenario = capture_scenario(&grip->answer, plugins, 1, &why);
    cau_msec ms = scenario != NULL ? (scenario->lock_settle + 999999) / 1000000 : 10000;
    scenario_free(scenario);
    free(why);
    return ms;
}

/* A run that is dead wants to be gone on with; a lock by hand that has expired is in nobody's way.
 */
static bool is_left_by_run(const struct grip *grip)
{
    return run_lock_is_run(&grip->lock) && !grip_is_ours(grip);
}

/* It keeps its words, unless there are new ones. */
static int renew(struct grip *grip)
{
    RUN_HOLDER holder = run_holder_read(&grip->answer.snapshot);
    grip->since = holder.since > 0 ? holder.since : grip->since;
    grip->why = grip->why != NULL ? grip->why : holder.why;
    int code = grip_renew(grip);
    grip->why = grip->request->options.reason;
    return code;
}

/* Its owner agrees, so nobody's claim has to be waited for. */
static int borrow(struct grip *grip)
{
    struct run_holder lent = run_holder_read(&grip->answer.snapshot);
    int code = write_phase(grip, grip->lock.epoch + 1, CAU_LOCK_HELD);
    if (code == 0) {
        grip->lent = lent;
    } else {
        run_holder_done(&lent);
    }
    return code;
}

static int give_back(struct grip *grip)
{
    RUN_HOLDER lent = grip->lent;
    grip->lent = (struct run_holder){0};
    grip->self = grip->lender;
    grip->why = lent.why;
    grip->since = lent.since;
    grip->process = 0;
    int code = write_phase(grip, grip->lock.epoch + 1, CAU_LOCK_HELD);
    grip->why = NULL;
    return code;
}

/* One try. CAU_EXIT_LOCKED, without a word: somebody else has it. */
static int try_to_take(struct grip *grip)
{
    if (grip_is_foreign(grip) && !grip->request->options.force) {
        return CAU_EXIT_LOCKED;
    }
    if (grip_is_ours(grip) && grip->lock.phase == CAU_LOCK_HELD) {
        return renew(grip);
    }
    if (can_borrow(grip)) {
        return borrow(grip);
    }
    warn_of_stored_loss(grip);
    uint64_t epoch = grip->lock.epoch + 1;
    int code = write_phase(grip, epoch, CAU_LOCK_CLAIMED);
    if (code != 0) {
        return code;
    }
    rest(settle_ms(grip));
    if (grip_signal != 0) {
        write_phase(grip, epoch, CAU_LOCK_FREE);
        return 128 + (int)grip_signal;
    }
    return write_phase(grip, epoch, CAU_LOCK_HELD);
}

/* Until somebody else's lock is gone, or the time is over. */
static int wait_for_it(struct grip *grip, cau_msec limit)
{
    cau_msec pause = AGAIN_MS;
    int code = 0;
    while (code == 0 && grip_is_foreign(grip) && run_now() < limit && grip_signal == 0) {
        rest(cau_msec_min(pause, cau_msec_max(limit - run_now(), 0)));
        pause = cau_msec_min(2 * pause, AGAIN_MOST_MS);
        code = look_again(grip, grip_signal != 0);
    }
    return grip_signal != 0 ? 128 + (int)grip_signal : code;
}

/* Who has it now is known only to a fresh look. */
static int refuse(struct grip *grip)
{
    look_again(grip, true);
    return run_holder_refuse(grip->request, &grip->answer.snapshot);
}

int grip_take(struct grip *grip)
{
    cau_msec limit = cau_msec_add(run_now(), grip->request->wait_ms);
    int code = 0;
    for (bool told = false; code == 0; told = true) {
        if (is_left_by_run(grip) && !grip_is_foreign(grip) && !grip->request->options.force) {
            run_say(grip->request, "a dead run left this lock behind: recover that run or take it "
                                   "over, or use --force");
            return CAU_EXIT_LOCKED;
        }
        grip->since = run_now();
        code = try_to_take(grip);
        if (code != CAU_EXIT_LOCKED) {
            return code;
        }
        if (run_now() >= limit) {
            return refuse(grip);
        }
        if (!told) {
            run_holder_print(grip->request, "waiting: ", &grip->answer.snapshot);
        }
        code = wait_for_it(grip, limit);
    }
    return code;
}

int grip_release(struct grip *grip)
{
    if (grip->lock.phase == CAU_LOCK_FREE) {
        return 0;
    }
    if (!grip_is_ours(grip) && !grip->request->options.force) {
        run_holder_refuse(grip->request, &grip->answer.snapshot);
        run_say(grip->request, "the lock is not yours; --force releases it anyway, and whoever "
                               "holds it will stop as having lost it");
        return CAU_EXIT_LOCKED;
    }
    warn_of_stored_loss(grip);
    int code = grip->lent.who != NULL ? give_back(grip)
                                      : write_phase(grip, grip->lock.epoch, CAU_LOCK_FREE);
    if (code != CAU_EXIT_LOCKED) {
        return code;
    }
    return grip->lock.phase == CAU_LOCK_FREE ? 0 : refuse(grip); /* somebody was quicker */
}

int grip_renew(struct grip *grip)
{
    return write_phase(grip, grip->lock.epoch, CAU_LOCK_HELD);
}
