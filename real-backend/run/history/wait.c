/* See wait.h. */
#include "real-backend/run/history/wait.h"

#include "core/driver/exit.h"
#include "core/util/owned.h"
#include "real-backend/run/holder.h"

#include <poll.h>

#define PAUSE_MS 5000
#define MOVE_MS  600000 /* a role that has not moved by then is stuck, or disabled */

bool run_wait_follows(const void *into, const char *next)
{
    const struct run_request *request = into;
    return *next != '-' &&
           (request->cluster != NULL || cau_duration_read(next, false, &(int64_t){0}) == 0);
}

int run_wait_take(void *into, const struct cau_flag *flag, const char *text)
{
    struct run_request *request = into;
    int64_t ns = 0;
    if (text != NULL && cau_duration_read(text, false, &ns) != 0) {
        run_say(request, "%s: expected a duration such as 30s or 2h, got %s%s", flag->name, text,
                cau_duration_hint(text, (char[CAU_HINT_MAX]){0}));
        return CAU_EXIT_USAGE;
    }
    request->wait_ms = text != NULL ? cau_msec_max(ns / 1000000, 1) : CAU_NEVER;
    return 0;
}

/* Any node may answer: the run restarts the one that the user has named, too. Each round begins
 * with another, since one that is cut off knows nothing new. Returns NULL, or a sentence. */
static char *look_again(const struct real_cluster *cluster, struct real_answer *answer,
                        uint32_t round)
{
    const struct snapshot *snapshot = &answer->snapshot;
    CAU_OWNED char **contacts = xcalloc(snapshot->node_count + 1, sizeof *contacts);
    struct real_cluster any = *cluster;
    struct real_answer fresh = {0};
    char *why = NULL;
    if (real_kinds[cluster->kind].is_cluster) {
        any.contacts = contacts;
        any.contact_count = 0;
        for (uint32_t i = 0; i < snapshot->node_count; i++) {
            const struct snapshot_node *node = &snapshot->nodes[(round + i) % snapshot->node_count];
            if (node->facts.kind == CAU_KIND_MEMBER) {
                contacts[any.contact_count++] =
                    (char *)real_cluster_destination(cluster, node->name);
            }
        }
        contacts[any.contact_count++] = answer->contact;
    }
    if (real_ask_cluster(&any, RUN_ASK_MS, &fresh, &why) == 0) {
        bool counts = fresh.snapshot.observer.quorate;
        real_answer_done(counts ? answer : &fresh);
        *answer = counts ? fresh : *answer;
    }
    return why;
}

/* The lock is free while the role moves to another node, but its run is not over. */
static bool is_busy(const struct snapshot *snapshot, cau_msec held_at)
{
    struct cau_rest rest;
    return snapshot->lock.phase != CAU_LOCK_FREE ||
           (run_rests(snapshot, &rest) && rest.handed_over && run_now() - held_at < MOVE_MS);
}

int run_wait(const struct run_request *request, const struct real_cluster *cluster,
             struct real_answer *answer)
{
    const struct cau_lock *lock = &answer->snapshot.lock;
    cau_msec held_at = run_now(), limit = cau_msec_add(held_at, request->wait_ms);
    CAU_OWNED char *why = NULL;
    for (uint32_t round = 0; is_busy(&answer->snapshot, held_at); round++) {
        cau_msec now = run_now();
        bool held = lock->phase != CAU_LOCK_FREE;
        held_at = held ? now : held_at;
        bool expired = held && now - lock->stamp >= CAU_LOCK_EXPIRY_MS;
        if (expired || now >= limit) {
            if (!request->quiet) {
                run_say(request, "%s",
                        why != NULL ? why
                        : expired   ? "the lock has expired; see `caucus recover --help`"
                        : held      ? "the lock is still held"
                                    : "the run is still waiting for its next coordinator");
            }
            return why != NULL ? CAU_EXIT_UNREACHABLE : CAU_EXIT_LOCKED;
        }
        if (round == 0 && !request->quiet) {
            run_say(request, "waiting until the lock is free");
        }
        poll(NULL, 0, (int)cau_msec_min(PAUSE_MS, limit - now));
        cau_replace(&why, look_again(cluster, answer, round));
    }
    return run_rests(&answer->snapshot, NULL) ? CAU_EXIT_RESTING : 0;
}
