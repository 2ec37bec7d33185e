/* The marks of a cluster and their suspect updates [SPEC 10].
 *
 * They are one value beside the lock, so they change in the same transaction, and can be read
 * without the marked node or the files of its run. The value is "", or this JSON in base64:
 *
 *     {"version": 1, "rollback": "RUNID NODE...", "selection": "Query=...;Exclude=...",
 *      "approved": "DIGEST", "plan": "DIGEST", "former": "NAME=VERSION...",
 *      "updates": [{"plugin", "id", "name", "version"}],
 *      "marks": [{"node", "reason", "service", "run", "since", "checks", "promotion", "by_monitor",
 *                 "doubtful", "undo_refused", "unknown", "baseline", "states",
 *                 "also_failed": "NAME...",
 *                 "also_unpromoted": "NAME...", "unscored": "NAME..."}]}
 *
 * Nodes share the list of updates. `states` has an enum wire_suspect for each, in upper case if the
 * package was new on that node. No string in the structs is NULL, unless its comment allows it. */
#ifndef REAL_MARKS_H
#define REAL_MARKS_H

#include "core/util/strv.h"
#include "real-backend/coordinator/guard.h"

#define MARKS_UPDATES_MAX 4096u /* with more, a mark's suspects count as unknown */
#define MARKS_FORMER_MAX  256u  /* with more former suspects, the oldest are forgotten */

struct suspect {
    char *plugin, *id, *name, *version;
};

struct mark {
    char *node, *service;
    char *run;      /* the last run that added suspects */
    char *baseline; /* what the node could do before, as readings_print() writes it */
    char states[MARKS_UPDATES_MAX + 1]; /* see mark_state() */
    struct strv also_failed;            /* other services that have failed on the node */
    struct strv also_unpromoted;        /* those of them that started, but were not promoted */
    struct strv unscored;               /* services for which cau_note_lacks_score() held */
    cau_msec since;
    uint8_t why, checks; /* as in cau_mark_change */
    bool promotion;      /* the service started, but was not promoted */
    bool by_monitor;     /* it started, and failed its monitor later */
    bool doubtful;       /* as in cau_mark_change */
    bool undo_refused;   /* likewise */
    bool unknown;        /* any update may be a suspect */
    /* For advice; not stored. */
    struct strv
        moves; /* for each untried service, the arguments of crm_resource that bring it here */
    bool rollback_failed;
    bool has_left;      /* the node is no longer in the cluster */
    bool partly_undone; /* by this run, with a selection; not stored either */
};

/* A zeroed struct is empty. */
struct marks {
    struct mark *list;
    struct suspect *updates;
    uint32_t count, update_count;
    struct strv former; /* NAME=VERSION of the replaced suspects of marks that have ended */
    char *rollback;     /* the run that an unfinished rollback undoes, and its nodes; or NULL */
    char *selection;    /* the arguments that narrow it, or NULL */
    char *approved;     /* the digest of an unfinished run's approved updates, or NULL */
    char *plan;         /* that of its saved plan, or NULL */
    char *stored;       /* the value that was parsed, or NULL */
    uint64_t epoch;     /* of the lock with which this process has written them, or 0 */
    bool unreadable;
};

#define MARKS CAU_AT_END(marks_clear) struct marks

/* ---- store.c ---- */

/* Replaces `marks`. A value that is damaged, or of a later version, sets only `unreadable`. */
void marks_parse(struct marks *marks, const char *value);

/* The same with a snapshot's value, unless this process has written a later one. Sets `moves` and
 * `has_left`. */
void marks_adopt(struct marks *marks, const struct snapshot *snapshot);

/* Returns the value to store, malloc'd. */
char *marks_print(const struct marks *marks);

/* ---- marks.c ---- */

void marks_clear(struct marks *marks);

/* `marks` and the result may be NULL. A result is valid until a mark is added or removed. */
struct mark *marks_find(const struct marks *marks, const char *node);
struct mark *marks_add(struct marks *marks, const char *node, cau_msec since);
void marks_remove(struct marks *marks, struct mark *mark);

/* Is the node marked for a failure of this service? `mark` may be NULL. */
bool mark_has_service(const struct mark *mark, const char *service);

enum wire_suspect mark_state(const struct mark *mark, uint32_t update);
uint32_t mark_count_suspects(const struct mark *mark);
enum cau_suspects mark_summarize(const struct mark *mark);

/* Returns cau_node_facts.fix_installed. */
bool mark_has_fix(const struct marks *marks, const struct mark *mark);

bool plugin_can_undo(const char *plugin);

/* Adds a suspect, or confirms one. `added`: the node had no version of the package before. */
void marks_add_suspect(struct marks *marks, struct mark *mark, const char *plugin,
                       const struct wire_update *update, enum wire_suspect state, bool added);

/* Removes those suspects from a mark that are among `updates` and are still installed. */
void marks_acquit(const struct marks *marks, struct mark *mark, const struct marks *updates);

void mark_acquit_installed(struct mark *mark);

/* Returns a name in keep_suspects that no suspect has, or NULL. */
const char *marks_find_no_suspect(const struct marks *marks, const struct cau_options *options);
/* Applies keep_suspects, unless it has such a name. A mark to which `own_run` has added is left as
 * it is. `options` may be NULL. */
void marks_release(struct marks *marks, const struct cau_options *options, const char *own_run);

/* These record news from a marked node: a successful installation, and WIRE_NOTE_SUSPECTS. */
void marks_on_install(struct marks *marks, struct mark *mark, const char *plugin,
                      const struct wire_update *update, bool rollback);
void marks_on_report(struct marks *marks, struct mark *mark, const char *lines);

/* A node that has left the cluster cannot try a fix. Its suspects count as replaced once another
 * node has installed a newer version. */
void marks_on_install_elsewhere(struct marks *marks, const struct wire_update *update);

/* Sets the facts about suspects in an update that a node is offered. If the node's own mark has it
 * as installed, it is recorded as undone. */
void marks_on_offer(struct marks *marks, const char *node, const char *plugin,
                    const struct wire_update *update, struct cau_update *ret);

/* ---- former.c ---- */

/* Adds the replaced suspects of a mark that is about to end to marks->former. */
void marks_remember_replaced(struct marks *marks, const struct mark *mark);

/* Returns why a rollback with these plug-in arguments must not restore `update`, malloc'd; or NULL.
 */
char *marks_check_restore(const struct marks *marks, const struct wire_update *update,
                          const struct wire_pair *arguments, uint32_t argument_count);

/* ---- evidence.c ---- */

/* Sets the facts about a node's mark, if guard->rules->marks has one. `runs_newest` is about its
 * kernel. */
void marks_fill_facts(const struct guard *guard, const struct snapshot_node *node,
                      enum cau_fact runs_newest, cau_msec now, struct cau_node_facts *facts);

/* Sets mark->moves. */
void mark_find_moves(struct mark *mark, const struct snapshot *snapshot);

/* Sets mark->unscored from the node's note. Only for a new mark. */
void mark_record_unscored(struct mark *mark, const struct guard *guard);

/* Stores in a mark what later evidence must be compared with. */
void mark_record_cause(struct mark *mark, const struct guard *guard, uint32_t service_id);

#endif
