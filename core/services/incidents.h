/* The store of incidents [SPEC 10]. Both backends keep their suspects in it.
 *
 * An incident is a run that has left suspect versions. A table has the state of each suspect on
 * each marked node. Nodes and updates are indices, and the arrays belong to the backend, which
 * also keeps the names. Zeroed arrays are an empty store. */
#ifndef CAU_SERVICES_INCIDENTS_H
#define CAU_SERVICES_INCIDENTS_H

#include "core/event.h"

#define CAU_INCIDENTS_MAX 8u /* for a further one, the two oldest are merged */
#define CAU_FAILURES_MAX  3u /* the first failure and two tries [SPEC 10.9] */

/* What has failed. */
struct cau_cause {
    uint32_t service; /* its id, or 0 */
    uint8_t why;      /* enum cau_reason */
    uint8_t checks;   /* enum cau_check_kind: only a run with these can show a repair */
    bool by_monitor;  /* the service had started, and failed only later */
    bool promotion;   /* it had started, but was not promoted */
};

struct cau_incident {
    struct cau_guid run;
    cau_msec blamed_at;     /* when its first failure was stored */
    struct cau_cause cause; /* `why` is CAU_WHY_NONE in an unused slot */
    uint8_t failures;       /* runs in which its suspects have failed */
    bool doubtful;          /* the cause may lie outside its suspects */
    bool narrowed;          /* a try has acquitted some of them */
    bool ruled_out;         /* the failure has recurred without them */
    uint8_t zero[4];
};

struct cau_suspect {
    uint8_t incident; /* 1 + its index; 0: the update is no suspect */
    bool used;        /* by what has failed */
    bool former;      /* it was a likely culprit of an incident that has ended */
    bool rejected;    /* a person has undone it [SPEC 10.5] */
    bool singled_out; /* a person has kept it, or selected what to undo, so no run tries it */
};

struct cau_mark {
    cau_msec since;
    struct cau_cause cause; /* `why` is CAU_WHY_NONE on a node without a mark */
    bool has_fix;           /* a likely culprit has left the node, or suspects are on trial there */
    bool released;          /* suspects have been removed from it */
    bool unknown;           /* any update may be a suspect */
    bool undo_refused;      /* the last rollback was refused there */
    bool undo_begun;        /* a rollback was the last run to change the node */
    bool undo_automatic;    /* its suspects are in the hands of an automatic rollback */
    uint8_t zero[2];
};

enum cau_suspect_state {
    CAU_SUSPECT_NONE,
    CAU_SUSPECT_UNCONFIRMED, /* its installation may have begun */
    CAU_SUSPECT_INSTALLED,
    CAU_SUSPECT_UNFINISHED, /* it is half installed, so nothing acquits it */
    CAU_SUSPECT_UNDOING,    /* its downgrade is unfinished */
    CAU_SUSPECT_UNDONE,
    CAU_SUSPECT_REPLACED,  /* by a later version */
    CAU_SUSPECT_WITHDRAWN, /* undone, and in no repository any more */
};

struct cau_incidents {
    struct cau_incident *list; /* CAU_INCIDENTS_MAX, oldest first */
    struct cau_suspect *suspects;
    struct cau_mark *marks;
    uint8_t *states; /* enum cau_suspect_state; `stride` entries for each node */
    uint32_t node_count, update_count, stride;
};

/* ---- incidents.c: changes ---- */

/* Applies a change to the mark of `node`. If it sets a mark, returns the incident of change->run,
 * and the backend adds that run's updates with cau_incidents_add(); otherwise NULL. Of `seen`, the
 * backend fills in by_monitor and promotion. */
struct cau_incident *cau_incidents_apply(const struct cau_incidents *store, uint32_t node,
                                         const struct cau_mark_change *change,
                                         struct cau_cause seen, cau_msec now);

/* Makes an update suspect, or confirms it. `blamed`: the node has failed with it in this run. */
void cau_incidents_add(const struct cau_incidents *store, struct cau_incident *incident,
                       uint32_t node, uint32_t update, enum cau_suspect_state state, bool blamed);

/* Records what has become of a suspect on a node. Ignores an update that its mark does not list. */
void cau_incidents_set_state(const struct cau_incidents *store, uint32_t node, uint32_t update,
                             enum cau_suspect_state state);

/* Records that a run has installed a suspect. */
void cau_incidents_on_install(const struct cau_incidents *store, uint32_t node, uint32_t update);

/* Records that a scan of the node has offered the suspect, or has found it in no repository. That a
 * scan does not offer it proves nothing [SPEC 10.4]. A suspect is both offered and `installed`
 * while a change of its package is unfinished. */
void cau_incidents_on_scan(const struct cau_incidents *store, uint32_t node, uint32_t update,
                           bool offered, bool installed);

/* How an update is related to what has failed on a node. */
struct cau_update_use {
    bool by_service; /* the incident's service uses it */
    bool unfinished; /* its installation has failed there */
    bool kernel;
};

/* Makes a suspect of the incident a likely culprit if it fits the cause [SPEC 10.1]. */
void cau_incidents_on_use(const struct cau_incidents *store, const struct cau_incident *incident,
                          uint32_t update, struct cau_update_use use);

/* Records the latest failure of the marked service on a node. If that has happened with an
 * incident's suspects after they were blamed, it ends the doubt [SPEC 10.9]. */
void cau_incidents_on_failure(const struct cau_incidents *store, uint32_t node, cau_msec at);

/* Removes a suspect from the mark of a node. */
void cau_incidents_release(const struct cau_incidents *store, uint32_t node, uint32_t update);

/* The option keep_suspects [SPEC 10.5]. Only the backend knows the names of an update. */
struct cau_keep {
    char *const *names;
    uint32_t count;
    bool (*has_name)(const void *ctx, uint32_t update, const char *name);
    const void *ctx;
};

/* Releases each suspect that cau_keep_releases() accepts, and singles out the others. Ignores the
 * suspects of `own_run` (or NULL). */
void cau_incidents_keep(const struct cau_incidents *store, const struct cau_keep *keep,
                        const struct cau_guid *own_run);

/* Ends the incidents without suspects, and asserts that the store is legal. Call it after changes;
 * it moves the incidents. */
void cau_incidents_settle(const struct cau_incidents *store);

/* ---- incidents_query.c ---- */

static inline enum cau_suspect_state cau_suspect_state(const struct cau_incidents *store,
                                                       uint32_t node, uint32_t update)
{
    return (enum cau_suspect_state)store->states[(size_t)node * store->stride + update];
}

/* Returns NULL if the update is no suspect. */
static inline struct cau_incident *cau_incident_of(const struct cau_incidents *store,
                                                   uint32_t update)
{
    uint8_t number = store->suspects[update].incident;
    return number != 0 ? &store->list[number - 1] : NULL;
}

/* Is the suspect a likely culprit? If none of its incident is known to be used, all are. */
bool cau_suspect_is_likely(const struct cau_incidents *store, uint32_t update);

/* Would a later version of the update be a fix for this node? */
bool cau_suspect_wants_fix(const struct cau_incidents *store, uint32_t node, uint32_t update);

/* Returns a name that no suspect has, or NULL. With such a name, nothing is released. */
const char *cau_keep_find_unknown(const struct cau_incidents *store, const struct cau_keep *keep);
bool cau_keep_releases(const struct cau_incidents *store, const struct cau_keep *keep,
                       uint32_t update);

/* Must a rollback undo the run that installed this update on the node? It must if that is a suspect
 * which is installed, or which undoing such a suspect would restore [SPEC 10.6]. `successor`
 * returns the update that has replaced one on the node, or update_count. */
bool cau_suspect_needs_undo(const struct cau_incidents *store, uint32_t node, uint32_t update,
                            uint32_t (*successor)(const void *ctx, uint32_t update),
                            const void *ctx);

/* If not, and a run that has only restarted the node marks it, the suspects are the updates of the
 * last run that installed any. */
bool cau_mark_has_suspects(const struct cau_incidents *store, uint32_t node);

enum cau_suspects cau_mark_summarize(const struct cau_incidents *store, uint32_t node);
/* Has a rollback undone the node's suspects, or those that it could with no failure since? */
bool cau_mark_is_rolled_back(const struct cau_incidents *store, uint32_t node);
bool cau_mark_is_doubtful(const struct cau_incidents *store, uint32_t node);

/* Returns the checks (enum cau_check_kind) that the marked node has to pass. */
uint8_t cau_mark_get_checks(const struct cau_incidents *store, uint32_t node);

/* Sets the facts that come from a marked node's mark. */
void cau_mark_fill_facts(const struct cau_incidents *store, uint32_t node,
                         struct cau_node_facts *facts);

/* The suspects that a run tries next [SPEC 10.9]. */
struct cau_retry {
    const struct cau_incident *incident; /* NULL: none */
    bool likely;                         /* its likely culprits too */
    bool culprits_gone;                  /* at least half of those are replaced or withdrawn */
    bool auto_rollback;                  /* the run has that option */
};
struct cau_retry cau_incidents_choose_retry(const struct cau_incidents *store, bool auto_rollback);

/* Sets the facts about suspects in an update that `node` is offered. `node` is CAU_NO_NODE if it
 * has no mark, and `update` is update_count if the store does not know it. */
void cau_incidents_judge_offer(const struct cau_incidents *store, struct cau_retry retry,
                               uint32_t node, uint32_t update, struct cau_update *ret);

#endif
