/* What a coordinator and the helper on a node say to each other: one JSON object a line.
 *
 * A session is one process, caucus-node, reached through ssh or a pipe. Requests go down, numbered;
 * what the helper says comes up: one hello, facts whenever they change (looks), and for each
 * request any number of updates and notes and exactly one end. Both sides write and read by the
 * same tables (fields.h), strictly: an unknown member, verb or word is refused. Nothing here is
 * ever parsed by a shell: the remote command is constant, names and arguments travel on standard
 * input and become elements of argv.
 *
 * Who may do what: `key` is "OWNER:EPOCH" as wire_key prints it. The helper compares it with the
 * lock where the effect happens, in the write itself or before the effect, and answers STALE. */
#ifndef NODE_WIRE_H
#define NODE_WIRE_H

#include "core/driver/fields.h"
#include "core/event.h"
#include "core/util/alloc.h"
#include "real-backend/protocol/kind.h"

#define WIRE_VERSION 1
#define WIRE_KEY     64  /* bytes of a key, and its NUL */
#define WIRE_LOCK    160 /* bytes of a lock's value, and its NUL */

#define WIRE_PIECE    ((size_t)1 << 20)   /* bytes of a run's file in one line */
#define WIRE_FILE_MAX ((size_t)256 << 20) /* bytes of such a file */
#define WIRE_DIGEST   40                  /* bytes of wire_digest, and its NUL */

#define WIRE_LATEST_RUNS 20u /* older runs say little about a cluster of today */

/* Each coordinator stores who has started it in this file of its run, followed by its epoch. */
#define WIRE_STARTED_BY "started-by-"

/* The names of the self-updating role's run directories, for fnmatch, and their ending. */
#define WIRE_ROLE_RUNS    "*" WIRE_ROLE_ENDING
#define WIRE_ROLE_ENDING  ".role"
/* How the role reaches the nodes, if not by their names. */
#define WIRE_ROLE_CLUSTER "/etc/caucus/cluster.json"

enum wire_verb {
    WIRE_WATCH,       /* from now on tell looks: of the node, and with `cluster` of all of it */
    WIRE_LOOK,        /* look once more, now: the next look has `asked` = n */
    WIRE_CONFIG,      /* how the cluster is configured: notes "nodelist", "quorum", "totem" */
    WIRE_LOCK_READ,   /* end: lock (may be empty), progress */
    WIRE_LOCK_WRITE,  /* expect ("" = none was ever written) -> want, progress, holder; end as
                         LOCK_READ */
    WIRE_WHAT_IF,     /* note "simulate": crm_simulate's XML with `node` in standby, or with name
  WIRE_IN_SERVICE out of it */
    WIRE_SETTLE,      /* text: a CIB, name: "scores" or none; notes "cib" and "simulate": what
                         Pacemaker would make of it until it is at rest */
    WIRE_SUSPEND,     /* key, node, node_id, mode, away, text: the note on its services */
    WIRE_RESUME,      /* key, node, node_id, mode, away: those to bring back (none: leave them);
                         failback, limit_s; releases, holds */
    WIRE_RESTART,     /* key, boot: only while this is the boot id; restart, bypass, plugin, run */
    WIRE_ABLE,        /* plugin: note "live" if its updates may be installed while roles run */
    WIRE_SCAN,        /* key, run (may be "": a scan outside a run), plugin, arguments, pins */
    WIRE_STAGE,       /* key, run, plugin, arguments, updates */
    WIRE_INSTALL,     /* key, run, plugin, arguments, updates */
    WIRE_SCRIPT,      /* key, name ("pre" or "post"), text; run by its #! line, or by /bin/sh */
    WIRE_SAVE,        /* key, run, name, text: a file of the run's folder on this node. `text` goes
                         to `offset`: with `append` of the file itself, else of a replacement that
                         takes its place unless `more`. Error ESPIPE: bytes before it are missing */
    WIRE_FETCH,       /* run: a note for each file saved there; or name: for those of the latest
                         runs whose names begin so */
    WIRE_ACK,         /* request `target` was taken up */
    WIRE_RAISE,       /* key: the newest schema of the CIB; cannot be undone */
    WIRE_ASK,         /* a request of an operator: name (Stop, Pause, Resume), text (who) */
    WIRE_UPDATING,    /* node, node_id, text: "suspended", or "" = taken into runs again */
    WIRE_NODE_STATE,  /* node, text: the per-node state attribute; text "" removes it */
    WIRE_ROLE,        /* name: see cluster/role.h */
    WIRE_CANCEL,      /* ask request `target` to end early; its own end still comes */
    WIRE_MANAGE,      /* name (an action of `caucus plugin`), plugin, arguments, text (base64) */
    WIRE_CHECK,       /* node, arguments (probe -> operand): notes, see check/probe.h */
    WIRE_HISTORY,     /* run, or none for all runs in brief: notes "RUN/FILE" with what can be read
                         of reports and records, and "damaged" with such a name. In brief, only the
                         results of those updates are kept that contain a word of `text` */
    WIRE_KEEP,        /* text: how many runs to keep, or none; the end tells the number */
    WIRE_DEDUPLICATE, /* expect: the lock as it must be; away: ids of nvpairs, of which the first
                         gets the value `text` and the others are deleted */
    WIRE_DEMOTING,    /* limit_s: this node's PostgreSQL primary is being drained; see
                         replication/senders.h */
    WIRE_BAN,         /* key, node, node_id; bans, lifts */
    WIRE_MEASURE,     /* node (its own name), agents, limit_s: notes, see measure.h */
    WIRE_SCHEDULE,    /* arguments: CIBs; for each a note of its name, with crm_simulate's XML */
    WIRE_USES,        /* agents, limit_s: note "packages", those that the agents use; see uses.c.
                         Without agents, those whose own installation has failed */
    WIRE_REMOVE,      /* name: see removal.h */
    WIRE_HAND_OVER,   /* key, node, database: note WIRE_NOTE_READY; see copies/handover.h */
    WIRE_LIFT,        /* node, database, name (of the ban): see copies/lift.h */
    WIRE_KEEP_WAL, /* node (that is about to be drained), name (its member): patroni/keep_wal.h */
    WIRE_VERBS
};

extern const struct cau_words wire_words_verb; /* "Watch" .. */

/* Is it a built-in plug-in that no file on a node can replace? */
bool wire_is_reserved(const char *plugin);

/* How a node is out: by standby, or in maintenance (ForcePauseNoDrain). */
enum wire_mode { WIRE_STANDBY, WIRE_MAINTENANCE };
extern const struct cau_words wire_words_mode;

#define WIRE_IN_SERVICE "in-service"

/* What has become of a suspect update on its marked node. The letters are stored. */
enum wire_suspect {
    WIRE_SUSPECT_NONE = '-',
    WIRE_SUSPECT_UNCONFIRMED = '?', /* its installation may have begun */
    WIRE_SUSPECT_INSTALLED = 'i',
    WIRE_SUSPECT_UNFINISHED = 'h', /* only reported, and stored as installed */
    WIRE_SUSPECT_REPLACED = 'r',   /* by a later version */
    WIRE_SUSPECT_UNDONE = 'u',
};

#define WIRE_NOTE_SUSPECTS "suspects" /* lines of such a letter, followed by NAME=VERSION */

/* How a RESUME brings the roles back. */
enum wire_failback {
    WIRE_FAILBACK_FORCED,   /* with a score of INFINITY */
    WIRE_FAILBACK_LATER,    /* not yet: it only keeps their list */
    WIRE_FAILBACK_BY_SCORE, /* text: a score for each, separated by blanks; the node may be back */
};

struct wire_pair {
    const char *name, *value;
};

/* An update as a plug-in knows it. `id` says everything that makes it this one ("tb-app=2.0"), the
 * name alone is what pins are about. */
struct wire_update {
    const char *id, *name, *version, *title;
    const char *description; /* of a failed one: the cause, in one line */
    const char *log;         /* likewise: the last lines of what the tool printed, or NULL */
    const char *previous; /* the version that it replaces on this node; "" = none, NULL = unknown */
    const char *undo_obstacle; /* why it could not be undone; "" = it could, NULL = unknown */
    const char *advisories;    /* see core/driver/advisories.h; NULL = unknown */
    uint64_t size;             /* bytes to download; 0 = nothing or not known */
    int32_t error;
    uint8_t outcome; /* enum cau_update_outcome */
    bool restart, long_restart_hint, security;
    bool firmware;      /* its restart has to go through the firmware */
    bool feature_set;   /* changes the cluster's software: the CRM feature set may rise */
    bool cluster_stack; /* replaces Corosync or Pacemaker, or a library that they run on */
    bool unfinished;    /* this version is on the node in part, neither installed nor absent */
};

/* See node/cluster/ban.h. */
struct wire_ban {
    const char *id, *node;
    const struct wire_pair *resources; /* id -> the role that is banned */
    uint32_t resource_count;
};

/* A promotable service, for the node of one of its replicas. */
struct wire_database {
    const char *service, *group, *clone; /* the ids of the primitive and of what contains it */
    const char *primary;                 /* its node, or NULL */
    const char *pause;                   /* the id for the constraint of node/cluster/pause.h */
    const char *promotion;               /* see BAN_PROMOTION_SUFFIX */
    const char *const *dependents;       /* the resources that need its primary */
    uint32_t dependent_count;
    uint32_t term;                   /* of the primary, as in cau_copy */
    uint32_t monitor_ms, protection; /* as in cau_service */
    bool is_measured, needs_handover;
};

#define WIRE_NOTE_READY "ready" /* the writes have stopped, and the replica has all of them */

/* A resource or fence device, whose agent is to check it on this node. */
struct wire_agent {
    const char *id;
    const char *agent; /* "ocf:heartbeat:IPaddr2", "stonith:fence_ipmilan" */
    struct wire_pair *parameters;
    uint32_t parameter_count;
};

/* What only the built-in package plug-ins are asked. */
struct wire_packages {
    const char *const *approved; /* see approval.h */
    const char *const *suspects; /* SCAN: ids for the note WIRE_NOTE_WITHDRAWN */
    const char *advisory;        /* SCAN with list_facts: the id for FACTS_EVIDENCE */
    uint32_t approved_count, suspect_count;
    bool only_approved;  /* SCAN: offer no other versions */
    bool allow_missing;  /* SCAN: report approved versions that are unavailable, and go on */
    bool list_installed; /* SCAN: offer nothing, and only send the notes below */
    bool list_facts;     /* with list_installed: the notes of facts.h replace the first two */
    bool list_waiting;   /* with list_facts: also find the updates that are waiting */
    bool refresh;        /* with list_facts: first fetch the repositories' indexes */
    bool keep_old;       /* STAGE: keep the files for a rollback; SCAN: predict that */
    bool must_keep_old;  /* STAGE: fail with WIRE_NOTE_NOT_KEPT if they cannot be kept */
    bool may_lack_old;   /* except for files that cannot be obtained, as was predicted */
    bool keep_earlier;   /* some node is marked: delete no such files of earlier runs */
};
extern const struct cau_fields wire_fields_packages;

/* Begins the undo_obstacle of an update whose old package cannot be obtained. */
#define WIRE_OLD_UNAVAILABLE "no repository has "

#define WIRE_NOTE_INSTALLED  "installed"  /* "installed: ID, ID" */
#define WIRE_NOTE_UNFINISHED "unfinished" /* likewise */
#define WIRE_NOTE_WITHDRAWN  "withdrawn"  /* likewise: suspects that no repository has */
#define WIRE_NOTE_NOT_KEPT   "not-kept"   /* STAGE: why must_keep_old cannot be met */
#define WIRE_NOTE_RESTART    "restart"    /* why installed packages are not in effect */

struct wire_request {
    uint64_t n;      /* rises, from 1 */
    uint64_t target; /* ACK: id of an operator's request; CANCEL: n of one of ours */
    uint64_t offset; /* SAVE */
    const char *key, *node, *node_id, *boot, *plugin, *run, *name, *text;
    const char *expect, *want, *progress; /* locks as text; base64 */
    const char *holder;                   /* LOCK_WRITE: who has it, base64; NULL = as it was */
    const char *configuration;            /* SCRIPT: how it is confined, see confine.h */
    const char *marks; /* LOCK_WRITE: base64, see coordinator/marks/marks.h; NULL = as they were */
    const char
        *primaries; /* LOCK_WRITE: see coordinator/services/primaries.h; NULL = as they were */
    const char *marked_runs; /* RunIds that marks refer to, separated by blanks: keep their files */
    const struct wire_pair *suspects; /* SCAN with `marked`: plug-in -> NAME=VERSION */
    const char *const *away;
    const struct wire_pair *arguments; /* of the plug-in */
    const struct wire_pair *pins;      /* name -> version, the same on all nodes */
    const struct wire_update *updates;
    struct wire_packages packages;
    const struct wire_agent *agents;
    const struct wire_ban *bans; /* SUSPEND, BAN */
    const char *const *lifts;    /* BAN: ids of constraints to delete after that */
    const char *const *pauses;   /* SUSPEND, RESUME: see node/cluster/pause.h */
    struct wire_database database;
    uint32_t pause_count, ban_count, lift_count, agent_count, suspect_count;
    uint32_t away_count, argument_count, pin_count, update_count;
    uint32_t limit_s; /* RESTART, RESUME: how long it is waited for; 0 = not said */
    uint8_t verb;     /* enum wire_verb */
    uint8_t mode;     /* enum wire_mode */
    uint8_t failback; /* RESUME: enum wire_failback */
    uint8_t restart;  /* RESTART: enum cau_restart */
    bool bypass;      /* RESTART: the node wants no soft one */
    bool clear; /* SAVE: drop damaged reports first; LOCK_WRITE: remove the nodes' notes afterwards;
                   RESUME: constraints of ours are left over */
    bool marked;         /* SCAN: first send the note WIRE_NOTE_SUSPECTS */
    bool clear_failures; /* RESUME: those on record for the node */
    bool append, more;   /* SAVE */
    bool pieces; /* FETCH, HISTORY: a file may come as several notes, and without a beginning whose
                    wire_digest is in `arguments` under the note's name. A FETCH without `name`
                    gets only what a successor needs */
    bool cluster;
    bool inhibitors;  /* WATCH: report those too, at the cost of one more command in each look */
    bool skip_checks; /* SCAN: of packages and space */
    bool lock;        /* LOOK: tell also the lock in this node's own copy of the CIB */
    bool stop_stack;  /* INSTALL: with Pacemaker and Corosync stopped */
};

#define WIRE_RUNS_PACEMAKER "Corosync or Pacemaker"
#define WIRE_RUNS_PATRONI   "Patroni"
#define WIRE_RUNS_ETCD      "etcd"

#define WIRE_UNKNOWN_CLUSTER "unknown" /* a Patroni runs whose configuration cannot be read */

/* What only the node itself knows. */
struct wire_node {
    const char *name; /* uname -n */
    const char *boot; /* boot id, as the kernel writes it */
    const char
        *startup; /* systemctl is-system-running: "running", "degraded", "starting", "offline" */
    const char *failed;  /* units that failed, apart by blanks */
    const char *busy;    /* what is under way here: "Install KEY", or "" */
    const char *lock;    /* in this node's own copy of the CIB, where a LOOK wanted it */
    const char *storage; /* what is wrong with the storage it has a part in; "" = it is whole */
    const char
        *not_at_boot;     /* services of the cluster that do not start at boot, apart by blanks */
    const char *note;     /* a sentence for the operator, or "" */
    const char *packages; /* the plug-in of its package manager */
    const char
        *replication;   /* of the databases whose primary it has: see coordinator/replication.h */
    const char *sbd;    /* why it does not read a majority of its SBD disks, or "" */
    const char *kernel; /* uname -r */
    const char *other_cluster; /* WIRE_RUNS_...: software of another kind than it was asked as */
    const char
        *patroni_cluster;   /* "/NAMESPACE/SCOPE/" of its Patroni, WIRE_UNKNOWN_CLUSTER or NULL */
    const char *inhibitors; /* the programs that block a shutdown, or "" */
    const char *waiting_kernel; /* a newer one that is installed, or "" */
    uint64_t sbd_delay_ms;      /* by which sbd delays each start of Pacemaker, if it is in use */
    uint64_t seen_epoch;        /* the highest epoch of the lock that it has seen, or 0 */
    bool old_kernel;            /* it has booted since that one was installed */
    bool follows_shutdown;      /* its previous boot is known to have ended in an orderly way */
    bool lacks_store; /* it can neither read nor write the store, like a node with only etcd */
    bool has_sbd_disks;
    bool restart_needed;
    bool kernel_failed; /* see trial.h */
    bool apart;         /* its own Corosync does not say that it is in a membership with quorum */
};

/* The plug-in that updates this node when the user names none; "apt" if it has not said. */
const char *wire_usual_plugin(const struct wire_node *self);

/* Names the two kernels of a node with `old_kernel`; malloc'd, or NULL for any other node. */
char *wire_describe_old_kernel(const struct wire_node *self);

/* One member's snapshot of the cluster, as its tools print it; all from one copy of the CIB. Empty
 * texts: the tool did not answer within its time. */
struct wire_cluster {
    const char *quorum;                   /* corosync-quorumtool -s, asked after the others */
    cau_msec quorum_before, quorum_after; /* it became so between these two, by the node's clock */
    const char *nodelist;                 /* corosync-cmapctl nodelist. */
    const char *cib;                      /* cibadmin -Q -l */
    const char *mon;                      /* crm_mon --output-as=xml of that CIB */
    const char *simulate; /* crm_simulate -S --output-as=xml of that CIB: what would be done now */
    const char *fencing;  /* stonith_admin's history: the last fencing of each node that worked */
    const char *store;    /* without Pacemaker: the node's own store, see store.h; else "" */
    const char *holder;   /* likewise: who has its lock */
    const char *marks;    /* likewise: its mark */
    const char *patroni;  /* see node/patroni/state.h */
    bool too_large;       /* the CIB or a tool's output exceeds NODE_OUTPUT_MAX, and is left out */
};

struct wire_look {
    uint64_t asked;  /* n of the LOOK it answers, or 0 */
    cau_msec at;     /* the node's clock when the look began */
    cau_msec age_ms; /* how long it took */
    struct wire_node node;
    struct wire_cluster cluster;
    bool has_cluster;
};

enum wire_kind { WIRE_HELLO, WIRE_LOOKED, WIRE_UPDATE, WIRE_NOTE, WIRE_END, WIRE_KINDS };
extern const struct cau_words wire_words_kind; /* "Hello" .. */

/* One line of the helper's. */
struct wire_said {
    uint64_t n;       /* the request it is about; 0 = none */
    uint64_t offset;  /* NOTE: of this piece in its file */
    uint64_t version; /* HELLO: WIRE_VERSION */
    cau_msec at;      /* HELLO: the node's clock */
    const char *name; /* HELLO: the helper's version; NOTE: what the text is */
    const char *text; /* NOTE; END: a sentence about what went wrong, "" if nothing did */
    const char *lock, *progress; /* END of LOCK_*: the store's value as text, "" = none */
    struct wire_look look;
    struct wire_update update;
    int32_t error; /* END: exit code of what failed */
    uint8_t kind;  /* enum wire_kind */
    uint8_t code;  /* END: enum cau_result_code */
    uint8_t why;   /* END of FAILED: enum cau_reason, a cause that is known, as in cau_result */
    uint8_t boot, soft; /* END of RESTART: enum cau_boot, cau_soft_boot, as in cau_result */
    bool more;          /* NOTE: another piece of the file follows */
};

/* The table of struct `s`, which messages call `name`. */
#define WIRE_FIELDS(s, name, rows)                                                                 \
    {                                                                                              \
        name, rows, ARRAY_SIZE(rows), sizeof(s)                                                    \
    }

extern const struct cau_fields wire_fields_request, wire_fields_said, wire_fields_update;

/* Adds one line with its end. A text that is NULL is left out. */
void wire_write_request(struct cau_text *text, const struct wire_request *request);
void wire_write_said(struct cau_text *text, const struct wire_said *said);

/* Reads a text that is one JSON object into the struct that `fields` describes. Returns NULL, or a
 * message (malloc'd). */
char *wire_read_object(const char *text, size_t size, const struct cau_fields *fields, void *ret,
                       struct cau_pool *pool);

/* Reads one line (without its end). Texts and lists live as long as the pool; a text that is not
 * there is NULL. Returns false with a sentence (malloc'd). */
bool wire_read_request(const char *line, size_t size, struct wire_request *ret,
                       struct cau_pool *pool, char **reterr_why);
bool wire_read_said(const char *line, size_t size, struct wire_said *ret, struct cau_pool *pool,
                    char **reterr_why);

/* "OWNER:EPOCH", 32 and 16 hexadecimal digits: what an effect is compared by. */
char *wire_key(struct cau_guid owner, uint64_t epoch, char ret[WIRE_KEY]);

/* "OWNER:EPOCH:PHASE:RUN:STAMP": begins with the key; compared as a whole by who swaps it. The
 * empty lock (epoch 0) is "". Scan returns false when it is none. */
char *wire_lock(const struct cau_lock *lock, char ret[WIRE_LOCK]);
bool wire_lock_scan(const char *text, struct cau_lock *ret);

/* The same text, or "" for NULL. */
const char *wire_text(const char *text);

/* How many of these bytes make the next piece: whole lines if possible, else whole characters. */
size_t wire_piece_size(const char *text, size_t size);

/* FNV-1a. `hash` is WIRE_HASH_START, or the hash of the preceding bytes. */
#define WIRE_HASH_START UINT64_C(0xcbf29ce484222325)
uint64_t wire_hash(uint64_t hash, const void *data, size_t size);

/* "SIZE:HASH", to recognize a copy. It does not resist forgery. */
char *wire_digest(const char *text, size_t size, char ret[WIRE_DIGEST]);

/* Bytes as base64, one line, malloc'd, and back (NULL if the text is not base64). */
char *wire_base64(const void *data, size_t size);
void *wire_base64_read(const char *text, size_t *ret_size);

#endif
