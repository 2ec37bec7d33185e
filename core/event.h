/* What happens to the core. Time is in the event; bad news is an event. */
#ifndef CAU_EVENT_H
#define CAU_EVENT_H

#include "core/view.h"

#include <stddef.h>

enum cau_event_kind {
    CAU_EV_START,    /* once, first */
    CAU_EV_TICK,     /* the deadline the core asked for has come */
    CAU_EV_VIEW,     /* facts */
    CAU_EV_RESULT,   /* an operation ended */
    CAU_EV_TAKEOVER, /* after a replay on the same host: whatever was in flight is unknown now */
    CAU_EV_LOST,     /* the backend itself is gone for good */
    CAU_EV_KINDS
};

enum cau_result_code {
    CAU_RC_OK,
    CAU_RC_FAILED,    /* it was done and went wrong; `error` says how */
    CAU_RC_REFUSED,   /* LOCK_WRITE: the value was another one (see `lock`); SUSPEND: nothing was
                         written; PRE_SCRIPT, GATE: not now; BAN: the cluster rejects the write */
    CAU_RC_NO_QUORUM, /* LOCK_*: the store does not answer with quorum */
    CAU_RC_STALE,     /* the executor knows a newer (owner, epoch) */
    CAU_RC_DEGRADED,  /* SUSPEND: refused because storage is degraded [CAU 1.3] */
    CAU_RC_CANCELED,
    CAU_RC_UNKNOWN, /* no answer: deadline, lost connection, node gone. It may have happened. */
    CAU_RC_KINDS
};

enum cau_update_outcome {
    CAU_UPDATE_OFFERED, /* SCAN */
    CAU_UPDATE_SUCCEEDED,
    CAU_UPDATE_FAILED,
    CAU_UPDATE_CANCELED,
};

/* One update as a plug-in reports it: from STAGE and INSTALL its outcome; from SCAN offered, or
 * with the outcome of an earlier installation in the same run, which the node remembers in case
 * nobody heard it. */
struct cau_update {
    uint64_t id;        /* interned by the shell, never 0 */
    cau_msec marked_at; /* SCAN: the oldest mark that has it, or a suspect that it needs */
    int32_t error;      /* 0, or the installer's code */
    uint8_t outcome;
    bool restart_required; /* may be true for a failed update as well */
    bool long_restart_hint;
    bool feature_set;   /* it changes the cluster software's feature set */
    bool cluster_stack; /* it replaces Corosync or Pacemaker, or a library that they run on */
    bool unfinished;    /* it is on the node in part, neither installed nor absent [SPEC 10.1] */
    /* The rest is about a SCAN [SPEC 10.2, 10.9]. */
    bool suspect;  /* it is withheld from this node, unless the scan's mode allows it */
    bool undone;   /* a suspect that was undone on this node */
    bool on_trial; /* a suspect that another marked node has installed */
    bool retry;    /* a suspect that is due for a try [SPEC 10.9] */
    bool left_out; /* the plug-in will not install it: it is forbidden, or needs such a one */
    bool replaces_suspect; /* it is a later version of a likely culprit on this node */
};

/* What a SCAN may offer, as a set of bits in its mode. Without any, all updates but suspects. */
enum cau_allowed_suspects {
    CAU_ALLOW_RETRY = 1 << 0,
    CAU_ALLOW_ON_TRIAL = 1 << 1,
    CAU_ALLOW_ALL = 1 << 2,
    CAU_ALLOW_NO_OTHERS = 1 << 3, /* none that is no suspect */
};

static inline bool cau_update_is_forbidden(const struct cau_update *update, uint8_t allowed)
{
    if (!update->suspect) {
        return allowed & CAU_ALLOW_NO_OTHERS;
    }
    return !(allowed & (CAU_ALLOW_ALL | (update->retry ? CAU_ALLOW_RETRY : 0) |
                        (update->on_trial ? CAU_ALLOW_ON_TRIAL : 0)));
}

struct cau_result {
    uint64_t id; /* of the operation */
    const struct cau_update *updates;
    const void *progress; /* LOCK_READ */
    size_t progress_size;
    struct cau_lock lock; /* LOCK_*: the value the store holds now */
    uint64_t seen_epoch;  /* LOCK_READ: the highest that a reachable node remembers, or 0 */
    uint32_t update_count;
    int32_t error;
    uint32_t service; /* SUSPEND: the one that `why` is about, or 0 */
    uint8_t code;     /* enum cau_result_code */
    uint8_t why;  /* enum cau_reason: a CAU_REASON_FROM_EXECUTOR, or why a SUSPEND was refused */
    uint8_t boot; /* RESTART: enum cau_boot: the kind that was begun */
    uint8_t soft; /* RESTART: enum cau_soft_boot */
};

struct cau_event {
    cau_msec at;              /* never before the event before */
    uint8_t kind;             /* enum cau_event_kind */
    struct cau_result result; /* RESULT */
    struct cau_view view;     /* VIEW */
};

#endif
