/* Where Caucus keeps what must outlive it: in the cluster's configuration (the CIB), or, on a
 * machine without Pacemaker, in a file. The names below are the layout, for who writes (the helper)
 * and who reads (the coordinator's snapshot).
 *
 *     crm_config
 *       caucus-enable-soft-reboot     true: soft restarts in every run (set by people)
 *       cluster_property_set "caucus-lock"
 *         caucus-lock            the lock, as wire_lock prints it; "" = none
 *         caucus-progress        base64
 *         caucus-holder          base64 of {who, why, since}: for people; nothing is decided by it
 *         caucus-marks           base64: the nodes that an update broke (coordinator/marks/marks.h)
 *         caucus-primaries       while a run has the lock (coordinator/services/primaries.h)
 *       cluster_property_set "caucus-request"
 *         caucus-request         ID:WHO:WHAT of the newest request; WHO may hold a colon
 *         caucus-request-ack     the id that was taken up last
 *     nodes/node/instance_attributes, under any ids (attributes.h)
 *         standby on|off, maintenance true|false
 *         caucus-by              key of whoever suspended the node; "" = nobody of us
 *         caucus-undrained       true: that was by maintenance; else by standby
 *         caucus-away            roles that ran there before, apart by blanks; CLONE/Promoted for a
 *                                promoted instance of a clone
 *         caucus-services        the services just before its drain (coordinator/guard_note.c);
 * removed when the run ends caucus-updating        "suspended": left out of all runs
 *         caucus-bypass-soft-reboot   true: it restarts as a whole (set by people, never by us)
 *     transient attribute        caucus-state: the node's state as it was told last; gone with its
 *                                next boot
 *     constraints                rsc_location "caucus-back-ROLE", void by itself after a while
 *                                rsc_location "caucus-ban-...", until it is lifted (ban.h)
 *
 * Rules of every write that decides: it is one cibadmin --modify with a condition in its XPath, so
 * that looking and writing are one step; the condition demands quorum and, for effects, the lock
 * under the caller's key. Refused = exit 105. Never --delete, which succeeds without a match. */
#ifndef NODE_STORE_H
#define NODE_STORE_H

#include "real-backend/node/base/job.h"

#define STORE_SET_LOCK      "caucus-lock"
#define STORE_LOCK          "caucus-lock"
#define STORE_LOCK_ID       "caucus-lock-value"
#define STORE_PROGRESS      "caucus-progress"
#define STORE_PROGRESS_ID   "caucus-lock-progress"
#define STORE_HOLDER        "caucus-holder"
#define STORE_HOLDER_ID     "caucus-lock-holder"
#define STORE_MARKS         "caucus-marks"
#define STORE_MARKS_ID      "caucus-lock-marks"
#define STORE_PRIMARIES     "caucus-primaries"
#define STORE_PRIMARIES_ID  "caucus-lock-primaries"
#define STORE_SET_REQUEST   "caucus-request"
#define STORE_REQUEST       "caucus-request"
#define STORE_REQUEST_ID    "caucus-request-value"
#define STORE_ACK           "caucus-request-ack"
#define STORE_ACK_ID        "caucus-request-ack"
#define STORE_BY            "caucus-by"
#define STORE_UNDRAINED     "caucus-undrained"
#define STORE_AWAY          "caucus-away"
#define STORE_SERVICES      "caucus-services"
#define STORE_UPDATING      "caucus-updating"
#define STORE_SUSPENDED     "suspended"
#define STORE_PROMOTED      "/Promoted"
#define STORE_BYPASS        "caucus-bypass-soft-reboot"
#define STORE_ENABLE_SOFT   "caucus-enable-soft-reboot"
#define STORE_STATE         "caucus-state"
#define STORE_BACK          "caucus-back-"
#define STORE_TRIAL         STORE_BACK "trial." /* and the drained node's id; see trial_move.h */
#define STORE_PAUSE         STORE_BACK "pause." /* and "NODE-ID.SERVICE"; see pause.h */
#define STORE_BACK_LIMIT_MS ((cau_msec)10 * 60 * 1000)

/* What etcd records of one node. No text is NULL. */
struct store_node {
    const char *name;
    const char *by, *note, *state; /* like STORE_BY, STORE_SERVICES and STORE_STATE */
    const char *ban;               /* the id of its copy's ban */
    cau_msec failed_at;            /* Patroni did not start when its standby ended; or 0 */
    bool draining;                 /* its standby has begun, but PostgreSQL may still run */
    bool excluded;                 /* from all runs */
    bool gave_primary; /* its drain has moved the primary, which a failback is to return */
};

/* A member of Patroni that etcd remembers while it is stopped. */
struct store_member {
    const char *name, *hosts;
};

/* All of it at one moment; of a file also the node's own marks. After a read, only those texts
 * are NULL that say so. */
struct node_store {
    const char *lock, *progress, *request;
    const char *by;
    const char *holder, *marks; /* not in that file, but beside it; may be NULL */
    uint64_t ack;
    bool standby, maintenance;

    /* Only in etcd: see node/patroni/state.h. */
    const char *waiting;   /* the RunIds of waiting.h, separated by blanks */
    const char *primaries; /* like STORE_PRIMARIES; may be NULL */
    struct store_member *members;
    struct store_node *nodes;
    uint32_t member_count, node_count, version;
};
extern const struct cau_fields node_store_fields; /* the file, one JSON object */

/* Reads the file's text (wire_cluster.store); "" is an empty store. Texts live in the pool. */
bool node_store_scan(const char *text, struct node_store *ret, struct cau_pool *pool,
                     char **reterr_why);

/* "ID:WHO:WHAT", malloc'd; what would be taken for something else in WHO becomes '_'. */
char *node_request_print(uint64_t id, const char *who, const char *what);

/* Ends the job unless its `name` is that of a request. */
bool node_request_check(struct node_job *job);

/* Takes it apart again; `ret_what` points into the text. False: it is none. */
bool node_request_scan(const char *text, uint64_t *ret_id, const char **ret_what);

/* Is it a key, 32 and 16 hexadecimal digits? And is it that of this lock? */
bool node_key_fits(const char *key, uint64_t *ret_epoch);
bool node_key_holds(const char *key, const char *lock);

/* The newest epoch whose key was good here is remembered until the next boot. False: `epoch` is
 * older than one that was seen. */
bool node_epoch_see(const char *key, uint64_t epoch, bool good);
uint64_t node_epoch_highest(void); /* the remembered one, or 0 */

/* ---- the CIB (cib.c) ---- */

#define CIB_SILENT_SAID "Pacemaker does not answer there"
#define CIB_UNSURE_SAID                                                                            \
    "the change was written, but this node has since lost quorum, so the change may be lost"

enum cib_answer {
    CIB_DONE,
    CIB_REFUSED,  /* and nothing has changed */
    CIB_NO_PLACE, /* the XPath found nothing: a condition in it does not hold */
    CIB_SILENT,   /* no answer, or none that can be understood: it may have happened */
};

/* `ret_why`: what cibadmin said about a failure, malloc'd, or NULL. */
enum cib_answer cib_modify(const struct cau_text *xpath, const struct cau_text *xml,
                           char **ret_why);
/* The same, but a write that Pacemaker rejects is CIB_REFUSED instead of CIB_SILENT. */
enum cib_answer cib_modify_or_refuse(const struct cau_text *xpath, const struct cau_text *xml,
                                     char **ret_why);
enum cib_answer cib_query(const char *xpath, char **ret_xml);
enum cib_answer cib_delete_all(const char *xpath);

/* The configuration in the newest schema that this node knows. */
enum cib_answer cib_upgrade(char **ret_why);

/* crm_config of a partition with quorum; its values, malloc'd. */
struct cib_store {
    char *lock, *progress, *request;
    uint64_t ack;
};
enum cib_answer cib_store_read(struct cib_store *ret);
/* The same, but a query that times out is repeated until `total_ms` are over. */
enum cib_answer cib_store_await(struct cib_store *ret, cau_msec total_ms);
void cib_store_done(struct cib_store *store);

/* Does Corosync on this node say quorate, now? The CIB says so a little longer. */
bool cib_quorate(void);
bool corosync_is_quorate(const char *output); /* of `corosync-quorumtool -s` */

/* The value of the nvpair of this id in a piece of XML, malloc'd; NULL: it is not there. */
char *cib_value(const char *xml, const char *id);

/* Where the tag at `tag` ends: a '>' within a value does not end it. */
const char *cib_tag_end(const char *tag);

/* An XML attribute of that tag, malloc'd; NULL: it has none. */
char *cib_attribute(const char *tag, const char *name);

/* Does that tag have the attribute, with this value? */
bool cib_attribute_is(const char *tag, const char *name, const char *value);

/* The text of an attribute or element, escaped. */
void cib_escape(struct cau_text *text, const char *value);

void cib_append_nvpair(struct cau_text *xml, const char *id, const char *name, const char *value);

/* Returns the time that is `lifetime_ms` from now, for a date_expression; malloc'd. */
char *cib_format_deadline(cau_msec lifetime_ms);

/* Returns the text of a CIB with one more constraint, malloc'd. */
char *cib_insert_constraint(const char *cib, const char *constraint);

/* May it stand between quotes in an XPath, and be the name of a node or a role? */
bool cib_name_fits(const char *name);

#endif
