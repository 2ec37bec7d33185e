/* The service guard on a real cluster [SPEC 9]: describes a snapshot to the rules in core/services,
 * stores their notes, and renders their results. It only computes; drain.c and needed.c query the
 * cluster. SERVICES.md describes the rules for users. */
#ifndef REAL_GUARD_H
#define REAL_GUARD_H

#include "core/cli/options.h"
#include "core/services/fact.h"
#include "core/services/hosts.h"
#include "core/util/text.h"
#include "real-backend/coordinator/snapshot.h"

struct copy_tracker;
struct marks;
struct measurements;

struct guard_rules {
    const struct cau_options *options; /* for may_stop and elects_late; NULL: neither */
    struct cau_guid run;               /* its notes count, besides those of the lock's run */
    /* wire_node.replication of a node; NULL if the node does not answer. Without the function,
     * only scores count. */
    const char *(*replication)(const void *ctx, const char *node);
    /* Was the report of `reporter` requested before the running instance on `node` had started?
     * The function may be NULL. */
    bool (*predates_start)(const void *ctx, const char *reporter, const char *service,
                           const char *node);
    /* See capabilities.h. The function and its result may be NULL. */
    const struct measurements *(*measurements)(const void *ctx, const char *node);
    /* Does the node report its storage as degraded? The function may be NULL. */
    bool (*is_storage_degraded)(const void *ctx, const char *node);
    const struct marks *marks;         /* for the baselines of marked nodes; may be NULL */
    const struct copy_tracker *copies; /* see services/copies.h; may be NULL */
    const void *ctx;
};

/* What a note records of one service. */
struct guard_noted {
    struct cau_service_note note;
    struct cau_levels *levels;    /* as in snapshot.nodes; NULL: it lists no hosts */
    uint32_t removed;             /* hosts that are no longer in the cluster */
    struct cau_failures failures; /* on the note's node */
    bool added;                   /* it did not exist when the note was written */
    bool was_down;
    bool measured; /* its replication had been measured in this run */
};

struct guard_note {
    struct guard_noted *services; /* as in snapshot.services; NULL: no note of this run */
    struct readings baseline;     /* what the node could do; empty in an older release's note */
    int64_t *migrated_at;         /* as in snapshot.nodes; NULL in an older release's note */
    uint32_t sequence;            /* higher for a later drain */
    uint32_t deleted;             /* the id of a service in it that no longer exists, or 0 */
};

enum guard_mark {
    GUARD_STOPPED = 1,  /* an administrator stopped or demoted it, or what it needs */
    GUARD_ELECTING = 2, /* it awaits a late election, its own or that of what it needs */
    GUARD_FOLLOWER = 4, /* cau_drain_verdict.follows_replica */
    GUARD_BANNED = 8,   /* an administrator has banned it from a node, or what it needs there */
};

/* One snapshot, prepared for the questions below. It borrows the rules and the snapshot. */
struct guard {
    const struct guard_rules *rules;
    const struct snapshot *snapshot;
    struct guard_note *notes;  /* as in snapshot.nodes */
    struct cau_service *rows;  /* as in snapshot.services */
    uint8_t *instances;        /* see guard_instance() */
    struct cau_levels *levels; /* the same as levels */
    uint8_t *bans;             /* GUARD_BANNED for each node, then each service */
    bool others_out;           /* for guard_judge(): as in cau_action */
};

void guard_init(struct guard *ret, const struct guard_rules *rules,
                const struct snapshot *snapshot);
void guard_clear(struct guard *guard);

/* ---- guard_facts.c: R2, R3, R4 ---- */

/* Sets the facts that depend on the node's note. `in_service` is a what-if with the node back in
 * service, or NULL. */
void guard_facts(const struct guard *guard, const struct snapshot_node *node,
                 const struct services *in_service, struct cau_node_facts *facts);

/* Sets `service_down` and `electing` of a view, which begin as false. */
void guard_describe_outages(const struct guard *guard, struct cau_view *view);

/* Is a service down that this node might bring back? Then that what-if is worth asking. */
bool guard_wants_what_if(const struct guard *guard, const struct snapshot_node *node);

/* Appends what those facts are about, with all names and figures; nothing if all is well. */
void guard_explain(const struct guard *guard, const struct snapshot_node *node,
                   struct cau_text *text);

/* Appends what the node could do before its drain, and is now bad, or unknown. */
void guard_explain_losses(const struct guard *guard, const struct snapshot_node *node,
                          enum cau_fact fact, struct cau_text *text);

/* Has the service with this index failed on the node since its drain? */
bool guard_newly_failed(const struct guard *guard, const struct snapshot_node *node,
                        uint32_t index);

/* Was the node a primary that has been replaced, and has not rejoined as a good replica? */
bool guard_primary_is_missing(const struct guard *guard, const struct snapshot_node *node);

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

/* Returns whether a service was added after that note was written, by whichever run. */
bool guard_note_predates(const char *note, const struct service *service);

/* ---- guard_migration.c ---- */

/* Appends the note's word about live migrations, and parses what follows its sign. */
void guard_migrations_print(const struct snapshot *snapshot, struct cau_text *text);
void guard_migrations_parse(const struct snapshot *snapshot, char *list, struct guard_note *note);

/* Adds the migrations that have failed since the node's note to its facts. */
void guard_migrations_add_facts(const struct guard *guard, uint32_t node,
                                struct cau_node_facts *facts);

/* ---- guard.c ---- */

/* Describes the service with this index to the loops of the core. */
struct cau_hosts guard_hosts(const struct guard *guard, uint32_t index);

bool guard_elects_late(const struct guard *guard, const struct service *service);

/* Is the node in standby, with a note of this run? */
bool guard_holds(const struct guard *guard, uint32_t node);
bool guard_is_in_service(const struct snapshot_node *node);

/* The best instance of a clone or bundle on a node, as enum cau_instance; 0 for other services. */
uint8_t guard_instance(const struct guard *guard, uint32_t node, uint32_t index);
uint8_t guard_describe_instance(const struct guard *guard, const struct service *service,
                                const struct service_instance *instance);
enum cau_failure guard_failure(const struct service *service, const char *node);
struct cau_failures guard_failures(const struct service *service, const char *node);

/* Must the run wait for the replica on that node? `ret_detail` may be NULL; it gets NULL, or a
 * malloc'd phrase such as "the replica on node2 is not connected to the primary". */
bool guard_is_behind(const struct guard *guard, const struct service *service, const char *node,
                     char **ret_detail);

/* The service's running and promoted instances in an answer of the scheduler. */
struct cau_counts guard_count_in(const struct services *what_if, const struct service *service);

/* Sets `mark` on the service, and on all that cannot run without it. */
void guard_mark_with_dependents(const struct services *services, uint32_t index, uint8_t *marks,
                                uint8_t mark);

#endif
