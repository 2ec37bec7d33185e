/* The words for the core's numbers, in one place: traces, records, journals and talk use the same.
 *
 * A word is an id for scripts and never changes its meaning; a sentence is for an operator and may
 * be improved at any time. One table per enumeration, indexed by it, read both ways. */
#ifndef CAU_WORDS_H
#define CAU_WORDS_H

#include "core/caucus.h"

/* What an update changes on one node. */
struct cau_package_change {
    const char *name, *description;
    const char *previous, *version; /* "" = not installed; NULL = unknown */
    const char *undo_obstacle;      /* "" = it can be undone; NULL = unknown */
    const char *advisories;         /* see advisories.h; NULL = unknown */
    const char *staged_advisories;  /* the same, if only the download has revealed them */
    uint64_t size;
    bool security, restart;
};

/* In place of an update's id in cau_names.failure: why a member of the cluster cannot be reached.
 */
#define CAU_FAILURE_CONNECTION UINT64_C(1)
/* Likewise: the work in progress in its database. */
#define CAU_FAILURE_WORK       UINT64_C(2)

/* Names of this run's things, lent by whoever loaded the scenario or read the cluster. */
struct cau_names {
    const char *cluster;
    const char *const *nodes; /* by index of the plan */
    const char *const *plugins;
    const char *const *services; /* in any order; found by cau_service_id() */
    uint32_t node_count, plugin_count, service_count;
    /* An update's texts by id; every pointer set, "" when unknown. May be NULL: ids are printed. */
    void (*update)(const struct cau_names *self, uint64_t id, const char **ret_name,
                   const char **ret_title, const char **ret_description);
    /* Why an update failed on a node, or (id 0) the node itself: one line, and the last lines of
     * what its tool printed. Every pointer set, "" when unknown. May be NULL. */
    void (*failure)(const struct cau_names *self, uint32_t node, uint64_t id,
                    const char **ret_cause, const char **ret_log);
    /* Leaves *ret alone if the update names no package. May be NULL. */
    void (*package)(const struct cau_names *self, uint32_t node, uint64_t id,
                    struct cau_package_change *ret);
    const void *data;
    /* By node: further members of its NodeResult, as JSON that begins with a comma; or NULL. */
    const char *const *result_members;
    /* By node: its roles that have no other place, "db, web", or ""; NULL: not known. */
    const char *const *stuck;
    uint8_t pause; /* enum cau_pause: what a drain does with them */
};

/* Returns what the backend knows about this error of a node, in one line, or "". */
const char *cau_error_detail(const struct cau_names *names, uint32_t node, uint8_t why);

/* The words of one enumeration; list[value] is set for each value below count. */
struct cau_words {
    const char *what; /* "node state": for sentences about an unknown word */
    const char *const *list;
    uint32_t count;
};

extern const struct cau_words cau_words_node_state; /* enum cau_node_state: "Waiting" .. */
extern const struct cau_words cau_words_run_state;  /* enum cau_run_state: "Preflight" .. */
extern const struct cau_words cau_words_status;     /* enum cau_status: "Succeeded" .. */
extern const struct cau_words cau_words_reason;     /* enum cau_reason: "QuorumWouldBeLost" .. */
extern const struct cau_words cau_words_action;     /* enum cau_action_kind: "Suspend" .. */
extern const struct cau_words cau_words_event;      /* enum cau_event_kind: "Tick" .. */
extern const struct cau_words cau_words_result;     /* enum cau_result_code: "OK" .. */
extern const struct cau_words cau_words_outcome;    /* enum cau_update_outcome: "Offered" .. */
extern const struct cau_words cau_words_record;     /* enum cau_record_type: "ActivityIdMap" .. */
extern const struct cau_words cau_words_withheld;   /* enum cau_withheld: "Suspect" .. */
extern const struct cau_words cau_words_condition;  /* by number of the bit: "Down" .. */
extern const struct cau_words cau_words_note;       /* by number of the bit: "WarnAfter" .. */
extern const struct cau_words cau_words_pause;      /* enum cau_pause: "ForcePauseNoDrain" .. */
extern const struct cau_words cau_words_ban;        /* enum cau_ban */
extern const struct cau_words cau_words_failback;   /* enum cau_failback: "Immediate" .. */
extern const struct cau_words cau_words_stop_stack; /* enum cau_stop_stack: "Always" .. */
extern const struct cau_words cau_words_restart;    /* enum cau_restart: "SoftReboot" .. */
extern const struct cau_words cau_words_boot;       /* enum cau_boot: "SoftReboot" .. */
extern const struct cau_words cau_words_soft_boot;  /* enum cau_soft_boot: "Bypassed" .. */
extern const struct cau_words cau_words_mode;       /* enum cau_mode: "Run" .. */
extern const struct cau_words cau_words_takeover;   /* enum cau_takeover: "Refuse" .. */
extern const struct cau_words cau_words_node_kind;  /* enum cau_node_kind: "Member" .. */
extern const struct cau_words cau_words_standby;    /* enum cau_standby: "Ours" .. */
extern const struct cau_words cau_words_lock_phase; /* enum cau_lock_phase: "Held" .. */
extern const struct cau_words cau_words_request;    /* enum cau_request_kind: "Stop" .. */
extern const struct cau_words cau_words_quorum_family; /* enum cau_quorum_family: "Windows" .. */
extern const struct cau_words cau_words_quorum_switch; /* enum cau_quorum_switch: "On" .. */
extern const struct cau_words cau_words_quorum_device; /* enum cau_quorum_device: "FFSplit" .. */

/* The word of a value; "?" for a value the enumeration does not have. Never NULL. */
const char *cau_word(const struct cau_words *words, uint32_t value);

/* The value of a word of `size` bytes, or that ends with NUL; -1 when there is no such word. */
int cau_word_find(const struct cau_words *words, const char *word, size_t size);
int cau_word_value(const struct cau_words *words, const char *word);

/* The same for the common ones. */
const char *cau_word_node_state(uint8_t state);
const char *cau_word_status(uint8_t status);
const char *cau_word_reason(uint8_t why);

/* How a node's state is worded for people; core/states.def explains the members. Never NULL. */
struct cau_state_text {
    const char *label, *activity, *clause;
};
const struct cau_state_text *cau_state_text(uint8_t state);

/* For an operator, without a full stop: "suspending this node would cost the cluster its quorum;
 * ..." Never NULL; "" for CAU_WHY_NONE. */
const char *cau_sentence_reason(uint8_t why);
/* The part of that sentence which follows the event; "" if there is none, or no such reason. */
const char *cau_reason_hint(int why);
/* Returns the length of a message without its hint, if the reason with this identifier has one. */
int cau_event_length(const char *reason, const char *message);

#define CAU_SENTENCE_MAX 512u

/* The same about a node, with `service` (an id, or 0) or the node's own roles in it where they are
 * the cause. `buf` holds the text if it has to be made. */
const char *cau_sentence_node(const struct cau_names *names, uint32_t node, uint8_t why,
                              uint32_t service, char buf[CAU_SENTENCE_MAX]);

/* A canceled node gets the run's reason. If that is a verdict on a marked node, this returns what
 * to show instead; otherwise NULL. */
const char *cau_sentence_canceled(const char *status, const char *reason);
/* Like cau_sentence_node, for the reason of a record or of a node's status. These also name the
 * node that is waited for. */
const char *cau_sentence_record(const struct cau_names *names, const struct cau_record *record,
                                char buf[CAU_SENTENCE_MAX]);
const char *cau_sentence_status(const struct cau_names *names, uint32_t node,
                                const struct cau_status_node *status, char buf[CAU_SENTENCE_MAX]);

/* What draining this node will meet: "its role db cannot move: draining node1 will fail"; "" =
 * nothing that is known beforehand. */
const char *cau_sentence_drain(const struct cau_names *names, uint32_t node,
                               char buf[CAU_SENTENCE_MAX]);

/* One bit of enum cau_note; "?" for any other value. */
const char *cau_sentence_note(uint32_t note_bit);
const char *cau_word_note(uint32_t note_bit);

/* "2030-01-01T00:00:00.000Z"; buf of 32 bytes; CAU_NEVER gives "never". Returns buf. */
char *cau_word_time(cau_msec at, char buf[32]);

/* "01:02:03.004", hours beyond a day go on counting; buf of 32 bytes; CAU_NEVER gives "never", a
 * negative duration a leading minus. Returns buf. */
char *cau_word_duration(cau_msec duration, char buf[32]);

/* "12345678-9abc-def0-1234-56789abcdef0", hi first: buf of 37 bytes. Returns buf. */
char *cau_word_guid(struct cau_guid guid, char buf[37]);

/* Reads what cau_word_guid writes (digits of either case). Returns false when it is not one. */
bool cau_guid_by_word(const char *word, size_t size, struct cau_guid *ret);

/* The node's or plug-in's name, "cluster" for CAU_NO_NODE; "?" when the index is out of range. */
const char *cau_name_node(const struct cau_names *names, uint32_t node);
const char *cau_name_plugin(const struct cau_names *names, uint32_t plugin);

/* The id by which the core knows a service: the same for every coordinator, never 0. */
uint32_t cau_service_id(const char *name);
/* Its name; NULL for 0, and for a service that was added after the names were read. */
const char *cau_name_service(const struct cau_names *names, uint32_t id);

#endif
