/* The store of incidents of a real cluster, with the names that the core's store lacks [SPEC 10].
 *
 * It is one value beside the lock, so it changes in the same transaction, and can be read without
 * the marked node or the files of its run. The value is "", or this JSON in base64:
 *
 *     {"version": 1, "rollback": "RUNID NODE...", "selection": "Query=...;Exclude=...",
 *      "approved": "DIGEST", "plan": "DIGEST", "former": "NAME=VERSION...",
 *      "incidents": [{CAUSE, "run", "since", "failures", "doubtful", "narrowed", "ruled_out"}],
 *      "updates": [{"plugin", "id", "name", "version", "incident", "used", "rejected",
 *                   "singled_out"}],
 *      "marks": [{"node", CAUSE, "run", "since", "has_fix", "undo_begun", "undo_automatic",
 *                 "unknown", "baseline", "states", "also_failed": "NAME...",
 *                 "also_unpromoted": "NAME...", "unscored": "NAME..."}]}
 *
 * CAUSE is "reason", "service", "checks", "promotion" and "by_monitor". `states` has an enum
 * wire_suspect for each update. A value without "incidents" is migrated: see migrate.c. No string
 * in the structs is NULL, unless its comment allows it. */
#ifndef REAL_MARKS_H
#define REAL_MARKS_H

#include "core/services/incidents.h"
#include "core/util/strv.h"
#include "real-backend/coordinator/guard.h"

#define MARKS_UPDATES_MAX 4096u /* with more, a mark's suspects count as unknown */
#define MARKS_FORMER_MAX  256u  /* with more former suspects, the oldest are forgotten */

struct suspect {
    char *plugin, *id, *name, *version;
    bool added; /* the node had no version of the package before; not stored */
};

/* A marked node. Its row of the store has the same position in the list. */
struct mark {
    const struct cau_incidents *store;
    uint32_t index;
    char *node, *service;
    char *run;                   /* the last run that added suspects */
    char *baseline;              /* what the node could do before, as readings_print() writes it */
    struct strv also_failed;     /* other services that have failed on the node */
    struct strv also_unpromoted; /* those of them that started, but were not promoted */
    struct strv unscored;        /* services for which cau_note_lacks_score() held */
    /* For advice; not stored. */
    struct strv
        moves; /* for each untried service, the arguments of crm_resource that bring it here */
    bool moves_primary; /* one of them promotes a replica */
    bool rollback_failed;
    bool has_left; /* the node is no longer in the cluster */
};

static inline struct cau_mark *mark_row(const struct mark *mark)
{
    return &mark->store->marks[mark->index];
}

/* A zeroed struct is empty. */
struct marks {
    struct cau_incidents *store; /* NULL until marks_store() */
    struct mark *list;
    struct suspect *updates;
    uint32_t count, update_count;
    struct strv services; /* the names of those that causes are about */
    struct strv used;     /* the packages that this service uses, once its node was asked: */
    uint32_t used_by;
    struct strv asked_unfinished; /* the nodes that were asked for their failed packages */
    char *rollback;  /* the run that an unfinished rollback undoes, and its nodes; or NULL */
    char *selection; /* the arguments that narrow it, or NULL */
    char *approved;  /* the digest of an unfinished run's approved updates, or NULL */
    char *plan;      /* that of its saved plan, or NULL */
    char *stored;    /* the value that was parsed, or NULL */
    uint64_t epoch;  /* of the lock with which this process has written them, or 0 */
    bool unreadable;
};

#define MARKS CAU_AT_END(marks_clear) struct marks

/* ---- store.c ---- */

/* Replaces `marks`. A value that is damaged, or of a later version, sets only `unreadable`. */
void marks_parse(struct marks *marks, const char *value);

/* The same with a snapshot's value, unless this process has written a later one. Sets `moves` and
 * `has_left`, and takes the snapshot's failures into account. */
void marks_adopt(struct marks *marks, const struct snapshot *snapshot);
/* Returns `now`, or the service's latest failure if the cluster's clock is ahead. Otherwise the
 * failure that is blamed would count as a later one [SPEC 10.9]. `service` may be NULL. */
cau_msec marks_blame_time(const struct service *service, cau_msec now);

/* Returns the value to store, malloc'd. */
char *marks_print(const struct marks *marks);

/* ---- migrate.c ---- */

/* Gives the marks of a version without incidents one incident. */
void marks_migrate(struct marks *marks, bool doubtful);

/* ---- marks.c ---- */

void marks_clear(struct marks *marks);
const struct cau_incidents *marks_store(struct marks *marks);

/* `marks` and the result may be NULL. A result is valid until a mark is added or removed. */
struct mark *marks_find(const struct marks *marks, const char *node);
struct mark *marks_add(struct marks *marks, const char *node, cau_msec since);

/* Removes the nodes whose marks have been cleared, updates the names of services, and calls
 * cau_incidents_settle(). */
void marks_settle(struct marks *marks);

/* Returns "" for 0, or for an unknown id. */
const char *marks_service_name(const struct marks *marks, uint32_t id);

/* Is the node marked for a failure of this service? `mark` may be NULL. */
bool mark_has_service(const struct mark *mark, const char *service);

enum wire_suspect mark_state(const struct mark *mark, uint32_t update);
enum cau_suspect_state suspect_state_of(enum wire_suspect letter);
uint32_t mark_count_suspects(const struct mark *mark);
enum cau_suspects mark_summarize(const struct mark *mark);

bool plugin_can_undo(const char *plugin);
bool suspect_is_kernel(const struct suspect *suspect);
bool suspect_is_older(const struct suspect *suspect, const char *name, const char *version);

/* These return the position of an update. The first returns update_count if there is none, and the
 * second MARKS_UPDATES_MAX if the list is full. */
uint32_t marks_find_update(const struct marks *marks, const char *plugin,
                           const struct wire_update *update);
uint32_t marks_add_update(struct marks *marks, const char *plugin,
                          const struct wire_update *update);

/* Lists what a run has installed on a node, in a `marks` that has no incidents. */
void marks_add_suspect(struct marks *marks, struct mark *mark, const char *plugin,
                       const struct wire_update *update, enum wire_suspect state, bool added);

/* Did the node get the update only as a new dependency of others in its mark? A fix may need it
 * too, so it is no suspect. */
bool mark_has_as_dependency(const struct marks *marks, const struct mark *mark, uint32_t update);

struct cau_keep marks_keep(const struct marks *marks, const struct cau_options *options);
/* Applies keep_suspects. `options` and `own_run` may be NULL. */
void marks_release(struct marks *marks, const struct cau_options *options,
                   const struct cau_guid *own_run);

/* These record news from a marked node: a successful installation, and WIRE_NOTE_SUSPECTS. */
void marks_on_install(struct marks *marks, struct mark *mark, const char *plugin,
                      const struct wire_update *update, bool rollback);
void marks_on_report(struct marks *marks, struct mark *mark, const char *lines);

/* A node that has left the cluster cannot try a fix. Its suspects count as replaced once another
 * node has installed a newer version. */
void marks_on_install_elsewhere(struct marks *marks, const struct wire_update *update);

/* Does the update only complete what is on the node already? */
bool update_is_completion(const struct wire_update *update);

/* Sets the facts about suspects in an update that a node is offered. */
void marks_judge_offer(struct marks *marks, struct cau_retry retry, const char *node,
                       const char *plugin, const struct wire_update *update,
                       struct cau_update *ret);

/* ---- former.c ---- */

/* Returns why a rollback with these plug-in arguments must not restore `update`, malloc'd; or NULL.
 */
char *marks_check_restore(const struct marks *marks, const struct wire_update *update,
                          const struct wire_pair *arguments, uint32_t argument_count);

/* ---- evidence.c ---- */

/* Sets the facts about a node's mark, if guard->rules->marks has one. `runs_newest` is about its
 * kernel. */
void marks_fill_facts(const struct guard *guard, const struct snapshot_node *node,
                      enum cau_fact runs_newest, cau_msec now, struct cau_node_facts *facts);

/* Sets mark->moves and mark->moves_primary. */
void mark_find_moves(struct mark *mark, const struct snapshot *snapshot);

/* Sets mark->unscored from the node's note. Only for a new mark. */
void mark_record_unscored(struct mark *mark, const struct guard *guard);

/* Returns how the service of a change has failed on its node, and remembers the service's name. */
struct cau_cause marks_read_cause(struct marks *marks, const struct guard *guard, const char *node,
                                  const struct cau_mark_change *change);

/* Stores in a mark what later evidence must be compared with. */
void mark_record_failures(struct mark *mark, const struct guard *guard);

#endif
