/* The service guard's judgement of a real cluster [SPEC 9]: the facts about services that the core
 * gets, the verdict on a drain, and the note that a drain leaves on its node. It only computes;
 * drain.c and needed.c ask the cluster. SERVICES.md describes the rules for users. */
#ifndef REAL_GUARD_H
#define REAL_GUARD_H

#include "core/cli/options.h"
#include "core/util/text.h"
#include "real-backend/seam/snapshot.h"

struct guard_rules {
    const struct cau_options *options; /* for may_stop and elects_late; NULL: neither */
    struct cau_guid run;               /* its notes count, besides those of the lock's run */
    /* wire_node.replication of a node; NULL if the node does not answer. Without the function,
     * only scores count. */
    const char *(*replication)(const void *ctx, const char *node);
    const void *ctx;
};

/* What a note records of one service. */
struct guard_noted {
    struct service_counts counts; /* all zero: the drain did not touch it */
    uint32_t left;                /* nodes that had an instance, and are out of service now */
    uint32_t lost;                /* those of them that this run did not drain */
    bool ran_here, had_failed, had_crashed; /* on the note's node */
    bool was_down;
};

struct guard_note {
    struct guard_noted *services; /* as in snapshot.services; NULL: no note of this run */
};

enum guard_mark {
    GUARD_FORGOTTEN = 1, /* an administrator stopped or unmanaged it, or stopped what it needs */
    GUARD_ELECTING = 2,  /* it awaits a late election, its own or that of what it needs */
};

/* One snapshot, prepared for the questions below. It borrows the rules and the snapshot. */
struct guard {
    const struct guard_rules *rules;
    const struct snapshot *snapshot;
    struct guard_note *notes; /* as in snapshot.nodes */
    uint8_t *marks;           /* enum guard_mark, as in snapshot.services */
};

void guard_init(struct guard *ret, const struct guard_rules *rules,
                const struct snapshot *snapshot);
void guard_clear(struct guard *guard);

/* ---- guard_facts.c: R2, R3, R4 ---- */

/* Sets the facts that depend on the node's note. `in_service` is a what-if with the node back in
 * service, or NULL. */
void guard_facts(const struct guard *guard, const struct snapshot_node *node,
                 const struct services *in_service, struct cau_node_facts *facts);

/* Is a service down that this node might bring back? Then that what-if is worth asking. */
bool guard_wants_what_if(const struct guard *guard, const struct snapshot_node *node);

/* Appends what those facts are about, with all names and figures; nothing if all is well. */
void guard_explain(const struct guard *guard, const struct snapshot_node *node,
                   struct cau_text *text);

/* ---- guard_verdict.c: R0, R1 ---- */

struct guard_verdict {
    char *message;    /* services, cause and remedy; NULL if the drain may begin */
    uint32_t service; /* id of the first of them */
    uint8_t why;      /* enum cau_reason */
};

/* `after` is the what-if with the node in standby; with NULL only R0 is judged. The caller frees
 * the message. */
struct guard_verdict guard_judge(const struct guard *guard, const struct snapshot_node *node,
                                 const struct services *after);

/* R1 and R2 do not apply where there is no other member to take the services. */
bool guard_is_single(const struct snapshot *snapshot);

/* ---- guard_note.c ---- */

/* The note for a drain that begins now, malloc'd. `after` as above, or NULL. */
char *guard_note_print(const struct guard *guard, const struct snapshot_node *node,
                       const struct services *after);

/* Fills guard->notes. */
void guard_notes_parse(struct guard *guard);

/* Noted counts, less one for each of `left` nodes, but never less than one. */
struct service_counts guard_expected(struct service_counts noted, uint32_t left);

/* What a drain that begins now must preserve: the present counts, or those in the notes of nodes
 * that are out if they are higher. */
struct service_counts guard_baseline(const struct guard *guard, const struct service *service);

/* ---- guard.c ---- */

bool guard_may_stop(const struct guard *guard, const struct service *service);
bool guard_elects_late(const struct guard *guard, const struct service *service);

/* Is it guarded, and not forgotten? */
bool guard_covers(const struct guard *guard, const struct service *service);

/* Does the primary report the replica on that node as out of sync? `ret_detail` as for
 * replication_of(). */
bool guard_is_behind(const struct guard *guard, const struct service *service, const char *node,
                     char **ret_detail);

/* As service_count(), but a replica is promotable only while it is in sync. */
struct service_counts guard_count(const struct guard *guard, const struct service *service);

/* Sets `mark` on the service, and on all that cannot run without it. */
void guard_mark_with_dependents(const struct services *services, uint32_t index, uint8_t *marks,
                                uint8_t mark);

#endif
