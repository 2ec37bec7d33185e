/* The coordinator's side of the exchange in which a login gives sudo the password.
 *
 *     node                                       coordinator
 *     SUDO_READY                              ►
 *                                             ◄  an empty line, when no other login is at sudo
 *     starts sudo; SUDO_PROMPT if that asks   ►
 *                                             ◄  the password
 *     SUDO_ROOT, or SUDO_PROMPT again         ►
 *
 * The node's messages end a line of its standard error. A login that needs no sudo sends only
 * SUDO_ROOT. Logins take turns, and none starts sudo after a refusal, so that a wrong password
 * fails once. They wait before sudo, because PAM also counts an unanswered prompt as a failure. */
#ifndef REAL_SESSION_SUDO_H
#define REAL_SESSION_SUDO_H

#include "real-backend/coordinator/session_text.h"

#include <uv.h>

#define SUDO_READY  "caucus-sudo: ready"
#define SUDO_PROMPT "caucus-sudo: prompt"
#define SUDO_ROOT   "caucus-sudo: root"

enum sudo_phase {
    SUDO_OVER, /* or there is no exchange */
    SUDO_LOGGING_IN,
    SUDO_WAITING,
    SUDO_STARTED,
    SUDO_ANSWERED,
};

struct session_sudo_calls {
    void (*phase_changed)(void *ctx);     /* to SUDO_WAITING, SUDO_STARTED or SUDO_OVER */
    void (*failed)(void *ctx, char *why); /* takes over `why`, and ends the login */
};

struct session_sudo {
    const struct session_sudo_calls *calls;
    void *ctx;
    const char *destination;
    uv_stream_t *input; /* of the login */
    enum sudo_phase phase;
    struct session_sudo *next; /* in the queue */
};

/* Handles what a login prints on standard error. All but the exchange is added to `text`. */
void session_sudo_parse(struct session_sudo *sudo, struct session_text *text, const char *data,
                        size_t size);

/* Ends the exchange as SUDO_ROOT does, which the helper's hello can overtake. */
void session_sudo_succeed(struct session_sudo *sudo);

/* Has sudo been started, and not finished with the password yet? */
bool session_sudo_is_authenticating(const struct session_sudo *sudo);

/* Ends the exchange of a login that is over. `broken` means that the connection or a signal has
 * ended it, not sudo. Returns why the password was not accepted (malloc'd), or NULL. */
char *session_sudo_end(struct session_sudo *sudo, struct session_text *text, bool broken);

/* The destination at which sudo did not accept the password, or NULL. */
const char *session_sudo_refuser(void);

#endif
