/* The backend's parts among themselves; outsiders see real.h.
 *
 *   backend.c    sessions, looks, the one place that waits
 *   op.c         an operation's course, from submit to its one result
 *   request.c    what an operation says to a helper, and what the answer means; request_plugin.c
 *   drain.c      SUSPEND and RESUME, with the service guard's verdict (guard.h)
 *   services/handover.c   stops the writes of a primary before those move it
 *   services/lifts.c      has each node lift the bans of its copies
 *   needed.c     whether a service that is down needs a drained node
 *   services/measure.c   what a node can do, before and after its update (capabilities.h)
 *   watch/recheck.c      the same again for each OBSERVE, after the node's turn
 *   gate.c       the one operation that the coordinator carries out itself
 *   background.c     what nobody waits for: node states, acknowledgements, an operator's request
 *   upload.c     the run's files, to all nodes */
#ifndef REAL_BACKEND_H
#define REAL_BACKEND_H

#include "core/util/owned.h"
#include "real-backend/coordinator/outside.h"
#include "real-backend/coordinator/real.h"
#include "real-backend/coordinator/session.h"
#include "real-backend/coordinator/upload.h"
#include "real-backend/coordinator/view.h"

#include <stdatomic.h>

#define CLEAR_UP_LEFT_MS 45000 /* of an unlocking's time: what it does not wait for resumes */

enum op_step {
    OP_QUEUED,  /* not sent: nobody to send it to */
    OP_WHAT_IF, /* SUSPEND: asked what would become of the roles; it or RESUME awaits a handover */
    OP_SENT,
    OP_WATCHED, /* SUSPEND, RESUME: written, and what comes of it is looked at; GATE; SCAN: its pins
                   are being stored, or it awaits those of other nodes */
    OP_DONE,    /* its result waits to be taken */
};

/* The state of handover.c for one operation. */
struct handover {
    struct handover_job *jobs; /* one for each possible successor */
    struct strv pauses;        /* the ids of their constraints */
    char *note;                /* SUSPEND: of the services before anything was stopped */
    uint32_t job_count;
    bool is_used; /* the write that moves the primaries has been sent */
};

struct op {
    struct op *next;
    struct cau_action action; /* its progress is not kept: see `progress` */
    struct cau_result result;
    struct cau_update *updates;
    struct cau_update *first_offer; /* SCAN: before suspects were left out, or NULL */
    char *output_hint;              /* a script: what real_log_output has returned, or NULL */
    struct strv unapproved; /* SCAN: the ids that the list of approved updates has left out */
    struct strv unrecorded; /* SCAN: with no_record, the ids that the run may have installed */
    struct strv withdrawn;  /* SCAN: the ids of suspects that no repository has */
    char *suspect_states;   /* SCAN: its latest WIRE_NOTE_SUSPECTS */
    struct cau_mark_change *marks; /* LOCK_WRITE */
    struct wire_update *asked;     /* STAGE, INSTALL: what it is about */
    char *progress;                /* LOCK_WRITE: base64; LOCK_READ: what came, bytes */
    char *away;                    /* SUSPEND, RESUME: roles apart by blanks */
    char *simulate;                /* SUSPEND: what would be */
    cau_msec submitted;
    cau_msec begun;      /* when it was sent last, or its write was done */
    cau_msec wait_until; /* how long it may stay queued; RESUME, GATE, SCAN: or watched */
    uint64_t n;          /* its latest request, */
    uint32_t asked_node; /* the node that got it, */
    bool pending;        /* and whether its END is still to come */
    uint64_t first_n;    /* of the request that gave first_offer */
    uint32_t update_count, asked_count, first_count;
    uint32_t pin_count; /* SCAN: in its latest request */
    struct handover handover;
    struct real_child child; /* GATE: asks Prometheus and commands */
    enum op_step step;
    bool canceled;
    bool measuring;   /* it is queued behind a measurement of its node */
    bool probed;      /* SUSPEND: its node was asked about replication */
    bool ends_run;    /* LOCK_WRITE: frees the lock, and not for a rest */
    bool pinned;      /* SCAN: asked again, with pins */
    bool no_record;   /* SCAN: it has sent the note PLUGIN_NO_RECORD */
    bool no_report;   /* SCAN: nor does anything else show what that run has installed */
    bool awaits_pins; /* SCAN: it found nothing, and waits for the scans of other nodes */
};

/* The state of needed.c for one node. */
struct needed {
    uint64_t n;           /* the what-if under way, or 0 */
    cau_msec snapshot_at; /* of the snapshot for which it was asked last */
    char *detail;         /* what the guard gave last as the detail of the node's error */
    char *failed_stop;    /* as in snapshot_node, from its drain */
    cau_msec fenced_at;   /* its last fencing before that */
    uint32_t asked;       /* the node that answers */
    bool explains;        /* that detail is a shortage, and ends with it */
    bool failed;          /* a failed start has been logged */
};

/* A request that measure.c repeats. */
struct measure_request {
    uint64_t n;      /* of the one under way, or 0 */
    cau_msec due_at; /* of the next one */
    cau_msec pause_ms;
};

/* The state of measure.c for one node. Its times are 0 until they are known. */
struct measure {
    struct measure_request results, hosting;
    char *changes;        /* the hosting_changes() of the last hosting request */
    char *first_answer;   /* to it */
    cau_msec answered_at; /* the end of the last measurement since the last change */
    cau_msec baseline_at;
    cau_msec attributes_at; /* its agents have set their attributes by then */
    bool unverified_reported;
};

/* The state of recheck.c for one node. */
struct recheck {
    uint64_t n;              /* of the request under way, or 0 */
    cau_msec answered_at;    /* of the measurement that it renews */
    struct readings results; /* so far */
};

/* One node's session and what is known through it. */
struct link {
    struct real_backend *backend;
    struct real_session *session;
    char *said;          /* the last sentence about it, so that it is not said again */
    struct strv printed; /* the notes of its scans, which each later scan would print again */
    char *note;          /* what the node itself had for the operator; NULL before its first look */
    char *node_state, *node_state_told; /* state to tell, and as it was told last; NULL = never */
    char *away; /* roles of its last SUSPEND: until the snapshot shows them */
    struct needed needed;
    struct measure measure;
    struct recheck recheck;
    struct lift *lifts; /* of lifts.c, in this session */
    uint32_t lift_count;
    char *old_kernel; /* wire_describe_old_kernel() as last logged */
    char *inhibitors; /* by its latest report */
    char *down_why;   /* why its session has last ended or failed to start; NULL while it is up */
    struct upload_slot upload;
    char *cib; /* of its last look, taken at `cib_at` */
    cau_msec cib_at;
    uint64_t node_state_n;     /* the request that tells it; 0 = none is under way */
    cau_msec node_state_again; /* after a failure: not before */
    uint64_t look_n;
    cau_msec look_sent;
    cau_msec floor;  /* no later look of this session is older than this, by our clock */
    cau_msec offset; /* what is at least to be added to the node's clock to have ours */
    cau_msec ahead;  /* see real_backend_clock_ahead */
    uint32_t node, node_state_at; /* node_state_at: who was told it */
    bool watches;                 /* as it was told */
    bool cib_passed;              /* to options.looked */
    bool wrong;                   /* another machine answers there */
    bool down_said;               /* it was said that it cannot be reached */
    bool restarting;              /* we told it to: that it goes away is no news */
    bool unheard;   /* an installation or script there has ended for us, perhaps not for it */
    bool undrained; /* its last SUSPEND was by maintenance */
};

struct real_backend {
    struct cau_backend base;
    struct real_options options;
    uv_loop_t loop;
    uv_timer_t timer;
    uv_timer_t beat;
    uv_async_t asked; /* an operator's request, perhaps from a signal handler */
    struct real_view *view;
    struct uploads uploads;
    struct link *links;
    uint32_t link_count;
    struct op *ops;   /* in the order of their submission */
    struct op *given; /* whose result was given out last: its arrays are still used */
    uint64_t *ids;    /* of all operations ever submitted */
    size_t id_count;
    struct cau_guid run; /* the run whose files are saved */
    char key[WIRE_KEY];  /* of the lock as it was written last; "" = never */
    char *read_progress; /* as the last read of the lock has found it, base64; or NULL */
    cau_msec last;       /* time of the last event */
    cau_msec born;
    cau_msec measure_tick; /* measure.c has handled its timers up to then */
    cau_msec explain_at;   /* needed.c logs no further shortage before then */
    char *explained;       /* ... and logged this one last */
    cau_msec observe_at;   /* the look under way was asked for then; CAU_NEVER = none */
    uint64_t ack, ack_n;   /* the newest request taken up */
    uint64_t ask_n;
    unsigned ask_sent; /* with it */
    cau_msec ask_again;
    uint32_t ack_node, ask_node;
    atomic_uint ask; /* enum cau_request_kind to write to the store */
    atomic_bool given_up;
    bool claiming; /* the lock was claimed and is not yet ours: looks tell who has seen the claim */
    bool observe_again, started, dirty;
};

#define LONG_WAIT_MS   20000 /* how long a scan waits for its node's session */
#define RETURN_WAIT_MS 2000  /* ... a resume for the snapshot of what its helper has seen */

/* ---- link.c ---- */

cau_msec backend_now(struct real_backend *backend);
bool link_up(const struct link *link);
/* Sends a request to a node's helper; its number, 0 when nobody listens. */
uint64_t link_send(struct link *link, struct wire_request *request);
/* A member that answers for the cluster, or CAU_NO_NODE. */
uint32_t backend_speaker(const struct real_backend *backend);
/* Logs a message (taken over) about a node, or about nothing (CAU_NO_NODE). */
void backend_say(struct real_backend *backend, uint32_t node, char *sentence);
/* Warns of something that the run goes on with, and adds it to the report's risks. */
void backend_warn(struct real_backend *backend, uint32_t node, const char *message);

/* ---- op.c ---- */

void op_submit(struct real_backend *backend, const struct cau_action *action);
void op_cancel(struct real_backend *backend, uint64_t id);
/* A line for one of the operations; false: it is for none. */
bool op_said(struct real_backend *backend, uint32_t node, const struct wire_said *said);
/* The session of a node broke. */
void op_broken(struct real_backend *backend, uint32_t node);
/* Looks at deadlines, at what waits to be sent, at drains. */
void op_move(struct real_backend *backend, cau_msec now);
/* When op_move must be called again. */
cau_msec op_limit(const struct real_backend *backend);
/* The first result that is ready, into *ret; false: none is. */
bool op_take(struct real_backend *backend, struct cau_event *ret);
void op_free_all(struct real_backend *backend);
void op_finish(struct op *op, enum cau_result_code code, int32_t error);

/* ---- request.c ---- */

/* Sends the operation's next request. False: there is nobody to send it to. */
bool request_send(struct real_backend *backend, struct op *op);
/* One line of its answer. */
void request_said(struct real_backend *backend, struct op *op, const struct wire_said *said);
/* Ends a SAVE_REPORT with what the nodes have confirmed so far. */
void request_report_ended(struct real_backend *backend, struct op *op);
/* Is it carried out on the action's node itself? */
bool request_on_node(uint8_t kind);
/* To one node; an earlier request (of a scan that is repeated, a question before) is over. */
bool request_send_to(struct real_backend *backend, struct op *op, uint32_t node,
                     struct wire_request *request, enum op_step step);
const char *request_key(const struct cau_action *action, char ret[WIRE_KEY]);
/* Anywhere in the cluster: by attribute, or as a node itself says. */
bool request_storage_degraded(const struct real_backend *backend, const struct snapshot *snapshot);

/* ---- drain.c ---- */

/* As request_send. */
bool drain_suspend(struct real_backend *backend, struct op *op);
bool drain_resume(struct real_backend *backend, struct op *op);
/* The end of a SUSPEND's what-if, or of the probe after it. */
void drain_on_what_if(struct real_backend *backend, struct op *op, const struct wire_said *reply);
/* Sends the write of a SUSPEND or RESUME whose handover is ready. False: nobody can take it. */
bool drain_on_handover(struct real_backend *backend, struct op *op);
/* Fails an operation that would stop Corosync under an active dlm; false: it may go on. */
bool drain_refuses_to_leave(struct real_backend *backend, struct op *op);

/* ---- handover.c ---- */

/* Both begin the handovers that the operation needs, and return false if it needs none. `node` is a
 * position among the snapshot's nodes. */
bool handover_before_drain(struct real_backend *backend, struct op *op, const struct guard *guard,
                           uint32_t node);
bool handover_before_failback(struct real_backend *backend, struct op *op, uint32_t node);
/* False: the reply is to none of its requests. */
bool handover_on_reply(struct real_backend *backend, uint32_t from, const struct wire_said *reply);
void handover_on_broken(struct real_backend *backend, uint32_t node);
/* Lets the writes resume at once, unless the primaries have been told to move. */
void handover_call_off(struct real_backend *backend, const struct op *op);
void handover_clear(struct handover *handover);

/* ---- lifts.c ---- */

/* To be called when the view may have changed. */
void lifts_start(struct link *link, const struct guard *guard, const struct snapshot_node *node);
bool lifts_on_reply(struct link *link, const struct wire_said *reply); /* false: not its own */

/* ---- needed.c ---- */

/* To be called when the view may have changed. */
void needed_move(struct real_backend *backend);
/* False: the reply is to none of its requests. */
bool needed_on_reply(struct real_backend *backend, uint32_t from, const struct wire_said *reply);
/* Makes it the detail of the node's error, should it fail; "" takes the last one back. */
void needed_set_detail(struct real_backend *backend, struct link *link, const char *detail);
void needed_on_broken(struct real_backend *backend, uint32_t node);

/* ---- measure.c ---- */

/* Starts the measurement that an operation calls for. Returns true if the operation must wait. */
bool measure_delays(struct real_backend *backend, const struct op *op);
/* Discards results that an operation makes stale. Call it when that is sent, and when it ends. */
void measure_on_operation(struct real_backend *backend, const struct op *op);
void measure_discard(struct link *link);
/* Measures a returned node again if it lacks something. */
void measure_move(struct link *link, const struct guard *guard, const struct snapshot_node *node);
/* False: the reply is to none of its requests. */
bool measure_on_reply(struct link *link, const struct wire_said *reply);
void measure_tick(struct real_backend *backend, cau_msec now);
/* When measure_tick must be called again. */
cau_msec measure_limit(const struct real_backend *backend);

/* ---- request_plugin.c: SCAN, STAGE, INSTALL ---- */

bool request_plugin_send(struct real_backend *backend, struct op *op);
void request_plugin_update(struct real_backend *backend, struct op *op,
                           const struct wire_update *update);
void request_scanned(struct real_backend *backend, struct op *op);
void request_watch_scan(struct real_backend *backend, struct op *op, cau_msec now);
void request_staged(struct real_backend *backend, struct op *op);

/* ---- marks/requests.c ---- */

/* Applies a lock write's changes, and sets `*ret_value` (malloc'd) if the marks must be written.
 * Returns false if the write has to wait for a newer snapshot. */
bool marks_prepare_write(struct real_backend *backend, const struct op *op, char **ret_value);
/* Returns to the stored marks after a lock write was refused. */
void marks_on_refusal(struct real_backend *backend);
/* Completes the scan of a marked node. Free the result once the request is sent. */
struct wire_pair *marks_prepare_scan(const struct real_backend *backend, const struct op *op,
                                     struct wire_request *request);
/* Returns false if the reply is no note about a mark. */
bool marks_on_note(struct real_backend *backend, struct op *op, const struct wire_said *note);
/* Records what a finished operation has done to the suspects. */
void marks_on_result(struct real_backend *backend, const struct op *op, enum cau_result_code code);
/* Adds a mark for the node to `ret`, with what the run that is rolled back has changed there.
 * Returns false if this is no rollback. May block. */
bool marks_read_changes(const struct real_options *options, const char *node, struct marks *ret);

/* ---- marks/unrecorded.c ---- */

/* Call after a scan has succeeded. Returns true if it must be repeated for op->unrecorded. */
bool unrecorded_begin(const struct real_backend *backend, struct op *op);
/* Returns a malloc'd message if the node may still have one of those updates; else NULL. */
char *unrecorded_check(const struct real_backend *backend, const struct op *op);

/* ---- marks/withhold.c ---- */

/* What a request points to after withhold_prepare_scan(). */
struct withheld_scan {
    struct wire_pair *arguments, *pins;
    char *names;
};
void withhold_clear(struct withheld_scan *scan);

/* After a scan's answer. True: it has to be sent again, to leave the suspects out. */
bool withhold_begin(const struct real_backend *backend, struct op *op);
void withhold_prepare_scan(const struct real_backend *backend, const struct op *op,
                           struct wire_request *request, struct withheld_scan *ret);
/* Does the answer have a forbidden suspect, so that nothing of it will be installed? */
bool withhold_takes_all(const struct op *op);
/* Adds what was left out to the scan's result. */
void withhold_finish(struct real_backend *backend, struct op *op);
/* Remembers the updates in a plug-in's note "unapproved". */
void withhold_on_note(struct op *op, const struct wire_said *said);
/* Would the note present a withheld package as one that the user has excluded? */
bool withhold_hides_note(const struct op *op, const struct wire_said *said);
/* Calls on_reply. Both scans appear as one, which ends with notes about what is withheld. */
void withhold_pass_on(struct real_backend *backend, struct op *op, const struct wire_said *said);

/* ---- gate.c ---- */

/* False: nothing is known of the cluster yet. */
bool gate_ask(struct real_backend *backend, struct op *op);
void gate_watch(struct real_backend *backend, struct op *op, cau_msec now);

/* ---- background.c ---- */

void background_ack(struct real_backend *backend, uint64_t request);
void background_said(struct real_backend *backend, uint32_t node, const struct wire_said *said);
void background_broken(struct real_backend *backend, uint32_t node);
void background_move(struct real_backend *backend, cau_msec now);
/* Sends the node states that are due. Returns whether the store has yet to confirm any. */
bool background_send_states(struct real_backend *backend, cau_msec now);
cau_msec background_limit(const struct real_backend *backend);

/* ---- failed_units.c ---- */

/* Warns once of each systemd unit that has failed on the node during the run [SPEC 9.22]. */
void failed_units_report(struct link *link, const struct guard *guard,
                         const struct snapshot_node *node);

/* ---- recheck.c ---- */

/* Measures the units and SBD disks of a node that is back in service again. */
void recheck_begin(struct link *link);
bool recheck_on_reply(struct link *link, const struct wire_said *reply); /* false: not its own */
bool recheck_is_pending(const struct real_backend *backend);

#endif
