/* The cluster's lock in a person's hands: taking, renewing, freeing. Private to `caucus lock`. */
#ifndef RUN_GRIP_H
#define RUN_GRIP_H

#include "real-backend/run/holder.h"

#include <signal.h>

struct grip {
    const struct run_request *request;
    struct real_cluster cluster;
    struct real_answer answer;
    /* As whom it is taken. By hand it is the account on this machine, so that the same person can
     * release it later without having kept anything; a command has a key of its own. */
    struct cau_guid self;
    struct cau_guid lender; /* whose lock by hand may be borrowed; zero: nobody's */
    struct run_holder
        lent;       /* its words, to be given back with it; who = NULL: nothing is borrowed */
    char *why;      /* lent; or NULL */
    long process;   /* that ends with what the lock is for; 0 = none */
    cau_msec since; /* taken then; 0 = not by this process */
    /* what the store held when it was asked last */
    struct cau_lock lock;
    char *lock_text;
    uint8_t code;
};

/* The signal that asks this process to end, or 0. Whoever waits here looks at it. */
extern volatile sig_atomic_t grip_signal;

/* This account on this machine. */
struct cau_guid grip_account(void);

/* Copies the lock from `answer` into `lock` and `lock_text`. */
void grip_read_lock(struct grip *grip);

bool grip_is_ours(const struct grip *grip);

/* Held by somebody else who was heard of within the hour. */
bool grip_is_foreign(const struct grip *grip);

/* Each returns 0, or an exit code after a sentence. */

/* Takes the lock, or renews one that is ours; waits for another's as long as `request->wait` says.
 */
int grip_take(struct grip *grip);

/* Frees the lock, or gives it back to its lender. Somebody else's is left alone, unless --force was
 * given. */
int grip_release(struct grip *grip);

/* Shows that its owner lives. CAU_EXIT_LOCKED, without a word: it is another's now. */
int grip_renew(struct grip *grip);

#endif
