/* The truth: what really is the case in the simulated cluster, whatever anybody believes.
 *
 * One copyable block without pointers into itself, engine-free: integer nanoseconds since the
 * scenario's start, a queue of notes ordered by (time, kind, node, sequence), and the state of
 * power, membership, quorum, roles, updates, lock replicas, messages. Whatever takes a share of a
 * link or of a CPU goes to an engine and comes back as a note. Coordinators are outside: they
 * submit actions and get events, and see the truth only through views that somebody reported. */
#ifndef SIM_WORLD_H
#define SIM_WORLD_H

#include "core/action.h"
#include "core/event.h"
#include "sim/engine/engine.h"

struct sim_world;

struct sim_setup {
    const struct scenario *scenario; /* lent, unchanged as long as the world lives */
    uint64_t seed, run;
    struct sim_draw_log *draws;  /* gets the draws of the world (chance.h); or NULL */
    size_t progress_max;         /* bytes of the largest progress that a coordinator can write */
    struct sim_engine *prepared; /* for sim_stage_init alone: see sim_stage_prepare; or NULL */
};

/* What has just changed. `value` and the rest mean what the comment says. Digests of runs hold the
 * numbers: they stay. The value of a fault's event is that fault, if it lasts or names services;
 * but that of a failed operation is the role. */
enum sim_event_kind {
#define BEGINS(kind, event, number, ...) SIM_##event = number,
#include "scenarios/format/faults.def"
    SIM_REPAIRED = 2, /* a human switched it on again */
    SIM_FENCED,       /* powered off by the cluster */
    SIM_POWERED_OFF,  /* an orderly shutdown is complete */
    SIM_BOOTING,
    SIM_UP,              /* booted; management answers */
    SIM_STARTED_UP,      /* start-up units are up */
    SIM_MEMBERSHIP = 16, /* somewhere; once a change, no node */
    SIM_QUORUM_LOST,     /* now no partition is quorate */
    SIM_QUORUM_BACK,
    SIM_SUSPENDED,        /* a standby mark of ours is on the node; value = enum cau_pause */
    SIM_DRAINED,          /* no role is left on it */
    SIM_RESUMED,          /* our mark is gone */
    SIM_LEVEL_RAISED,     /* the cluster uses what only new software knows */
    SIM_DEAD,             /* an update has left it unable to boot */
    SIM_RESTARTING,       /* a restart begins */
    SIM_INSTALLING,       /* value = update */
    SIM_INSTALLED,        /* value = update; code = enum cau_update_outcome */
    SIM_ROLE_STARTED,     /* value = role; on `node` */
    SIM_ROLE_STOPPED,     /* value = role; on `node` */
    SIM_ACCEPTED,         /* an executor or the store lets (owner, epoch) act; code = action kind */
    SIM_LOCK_CHANGED,     /* in a quorate partition; owner, epoch, code = enum cau_lock_phase */
    SIM_FEATURE_SET = 38, /* it runs another one now; value = the set */
    SIM_SHUT_OUT,         /* older than every member: it is not let in; value = its set */
    SIM_COORDINATOR_STARTED,
    SIM_COORDINATOR_ENDED,
    SIM_PLACEMENT_GUESSED = 45, /* value = nodes out: nobody asked the scheduler about them */
    SIM_SERVICE_CHANGED = 56, /* value = service: its truth may differ; by its instance on `node` */
    SIM_START_FAILED,         /* value = role; on `node` */
    SIM_STACK_STOPPED,        /* for an installation; owner, epoch */
    SIM_STACK_STARTED,        /* after it, with its result as code; it may yet be shut out */
    SIM_FAILBACK,   /* roles that are away are drawn to `node`; value = enum cau_failback */
    SIM_CLEANED_UP, /* the failures on `node` are no longer on record */
    SIM_FAILURES_EXPIRED = 65, /* value = service; on `node`, by its failure timeout */
    SIM_MIGRATION_FAILED = 68, /* value = role; `node` has it on record */
    SIM_FENCING_FAILED = 71,
    SIM_FENCING_CONFIRMED, /* by a person; SIM_FENCED follows */
    SIM_ROLE_BLOCKED,      /* value = role; on `node` */
    SIM_TRANSITION,        /* an idle cluster has begun to act; only for watchers, and in no log */
    SIM_EVENTS = 81        /* no number reaches it */
};

/* Has a role that was running failed, so that its fail count rises by one? */
static inline bool sim_event_is_counted_failure(enum sim_event_kind kind)
{
    return kind == SIM_MONITOR_FAILED || kind == SIM_PROMOTION_FAILED ||
           kind == SIM_DEMOTION_FAILED;
}

struct sim_event {
    sim_nsec at;
    sim_nsec sent_at; /* of an operation's effect: when its coordinator submitted it */
    struct cau_guid owner;
    uint64_t epoch;
    uint32_t value;
    uint32_t node;        /* or CAU_NO_NODE */
    uint32_t coordinator; /* or CAU_NO_NODE */
    uint8_t kind;         /* enum sim_event_kind */
    uint8_t code;
};

/* What the world asks of whoever hosts a coordinator. */
enum sim_news {
    SIM_NEWS_START,  /* its time has come */
    SIM_NEWS_TICK,   /* the moment asked for with sim_world_wake */
    SIM_NEWS_DEATH,  /* fault `detail` kills it (a part given: at its next turn) */
    SIM_NEWS_KILLED, /* the node under it went down */
};

/* An operation, at the moment when its coordinator submits it or receives its result. */
struct sim_operation {
    const struct cau_action *request; /* exactly one of these two is set */
    const struct cau_result *result;
    sim_nsec at, sent_at;
    sim_nsec lost_at; /* when its request or reply was lost, or 0 */
    uint32_t coordinator, node;
    uint8_t kind, mode; /* as in the request */
    uint8_t plugin;     /* index in the scenario */
};

/* The world's surroundings; lent, and not part of a copy. None of the calls may come back into the
 * world except sim_world_submit, _wake, _state_seen, _run_state_seen, _started and _ended. */
struct sim_ports {
    void *ctx;
    struct sim_engine *engine;
    void (*deliver)(void *ctx, uint32_t coordinator, const struct cau_event *event);
    void (*news)(void *ctx, uint32_t coordinator, enum sim_news news, uint32_t detail);
    void (*happened)(void *ctx, const struct sim_world *world, const struct sim_event *what);
    /* For operations on a node; may be NULL. */
    void (*operation)(void *ctx, const struct sim_world *world, const struct sim_operation *op);
    /* The facts for a coordinator's next view are being taken; may be NULL. */
    void (*view_sampled)(void *ctx, const struct sim_world *world);
};

/* Bytes of a world; a multiple of the strictest alignment. */
size_t sim_world_size(const struct sim_setup *setup);
/* Makes the world as it is at the start, in sim_world_size() bytes. */
void sim_world_init(struct sim_world *world, const struct sim_setup *setup);
/* A checkpoint: `to` has the same size. The copy has no ports until it is bound. */
void sim_world_copy(struct sim_world *to, const struct sim_world *from);
void sim_world_bind(struct sim_world *world, const struct sim_ports *ports);
/* Of a copy made at a level (importance splitting): from now on another chance is drawn from, one
 * for each (level, copy); faults by a rate and repairs that are still to come are drawn again, as
 * what is known by now leaves them. What else is under way goes on. */
void sim_world_branch(struct sim_world *world, uint32_t level, uint64_t copy);
/* For a search: the caller has filled in an entry of the scenario that was inert so far, with a
 * time that is still to come. */
void sim_world_schedule_fault(struct sim_world *world, uint32_t fault);
void sim_world_schedule_request(struct sim_world *world, uint32_t request);
void sim_world_schedule_start(struct sim_world *world, uint32_t coordinator);
/* For a coordinator without a `start` of its own. */
void sim_world_start_now(struct sim_world *world, uint32_t coordinator);
/* For a search: a fault that is in effect now ends at the later time `end`, or SIM_NEVER. */
void sim_world_extend_fault(struct sim_world *world, uint32_t fault, sim_nsec end);
/* After a run: cancels the faults that would strike later than `keep_until` whatever the run has
 * done, and draws no new ones. Returns the time of the last remaining one, but at least the present
 * and `keep_until`. */
sim_nsec sim_world_stop_faults(struct sim_world *world, sim_nsec keep_until);
/* Returns whether nothing is pending but coordinators' own timers and faults that repeat. */
bool sim_world_is_still(const struct sim_world *world);
/* The time of the last crash, past or pending, that an update has scheduled; 0 if there is none. */
sim_nsec sim_world_last_crash(const struct sim_world *world);
/* Is the node down, and does an update keep it from booting again? */
bool sim_world_is_killed(const struct sim_world *world, uint32_t node);
/* Tells the engine which hosts are off. Once, after the first bind of a fresh world. */
void sim_world_begin(struct sim_world *world);

/* The moment of the next note, or SIM_NEVER; and: do all that is due at `now` and earlier. */
sim_nsec sim_world_next(const struct sim_world *world);
void sim_world_step(struct sim_world *world, sim_nsec now);
/* A step, and as many further ones up to `until` as nobody outside has to know of. It returns after
 * a moment in which the engine was called, a coordinator started or ended, `*halt` (or NULL) was
 * true, or sim_world_yield was called. */
void sim_world_steps(struct sim_world *world, sim_nsec now, sim_nsec until, const bool *halt);
void sim_world_yield(struct sim_world *world);
sim_nsec sim_world_now(const struct sim_world *world);

/* What it came to so far, lost messages included. */
struct sim_counts {
    uint64_t messages; /* between coordinators and cluster: orders, answers, questions, views (of
                          however many observers, once) */
    uint64_t notes;    /* that were due: everything that happened by itself at some moment */
};
struct sim_counts sim_world_counts(const struct sim_world *world);

/* For struct sim_engine.ended; ctx is the world. */
sim_work_ended sim_world_work_ended;

/* --- For hosts of coordinators ------------------------------------------------------------- */

/* Core time at a coordinator's place (its clock skew included), and back: the first moment at which
 * its clock shows `at` (SIM_NEVER for CAU_NEVER). */
cau_msec sim_world_clock(const struct sim_world *world, uint32_t coordinator, sim_nsec at);
sim_nsec sim_world_moment(const struct sim_world *world, uint32_t coordinator, cau_msec at);

/* Before it starts: a rival's restarts are not those of Caucus' helper, which refuses some, and
 * nobody guards services for it. */
void sim_world_set_rival(struct sim_world *world, uint32_t coordinator);
/* The coordinator lives from now on: views are pushed to it. */
void sim_world_started(struct sim_world *world, uint32_t coordinator);
/* It ended (or died): it gets no events any more. */
void sim_world_ended(struct sim_world *world, uint32_t coordinator, bool died);
/* Takes an action over. Records are not the world's business and are ignored. */
void sim_world_submit(struct sim_world *world, uint32_t coordinator,
                      const struct cau_action *action);
/* Asks for SIM_NEWS_TICK at `at` in place of what was asked before; SIM_NEVER: no more. */
void sim_world_wake(struct sim_world *world, uint32_t coordinator, sim_nsec at);
/* A node (the run) of some coordinator has entered a state: faults and starts may wait for it. */
void sim_world_state_seen(struct sim_world *world, uint32_t node, uint8_t state);
void sim_world_run_state_seen(struct sim_world *world, uint8_t state);
/* Whether a fault still waits for a state; and: its host let it happen by itself (a coordinator's
 * death within the very turn that brings the state about). */
bool sim_world_fault_armed(const struct sim_world *world, uint32_t fault);
void sim_world_fault_happened(struct sim_world *world, uint32_t fault);
/* True when a coordinator that has not started yet still has a start time or trigger ahead. */
bool sim_world_start_pending(const struct sim_world *world, uint32_t coordinator);

/* --- For checkers: the truth, read only ------------------------------------------------------ */

enum sim_power { SIM_OFF, SIM_BOOT, SIM_ON, SIM_SHUTDOWN, SIM_HANG };
enum sim_role_state {
    SIM_ROLE_OFF, /* runs nowhere, may be started */
    SIM_ROLE_RUNNING,
    SIM_ROLE_STOPPING,
    SIM_ROLE_STARTING,
    SIM_ROLE_MIGRATING, /* runs on `node`, on its way to `target` */
    SIM_ROLE_LOST,      /* was on `node`; nobody may start it before that node is surely off */
    SIM_ROLE_FAILED,    /* on `node`, and serves nobody; waits for its stop, fencing or a cleanup */
};

struct sim_node_truth {
    uint64_t boot_id, ring; /* ring 0: no cluster stack runs */
    uint32_t roles, roles_promoted, roles_away;
    uint32_t first_role;   /* on it, in any state; or CAU_NO_NODE */
    uint32_t restarts;     /* orderly restarts begun by an action */
    uint32_t feature_set;  /* of the cluster software as it runs, or would run next */
    uint8_t power;         /* enum sim_power */
    uint8_t standby;       /* enum cau_standby */
    uint32_t mark_service; /* its id, or 0 */
    bool mark_undo_refused;
    uint8_t mark;      /* enum cau_reason */
    uint16_t impaired; /* a bit per enum scenario_impairment */
    bool maintenance;
    bool running;               /* the cluster stack runs and answers */
    bool quorate;               /* in its own view, and true of its votequorum */
    bool clean;                 /* running, or off in an orderly way, or confirmed off */
    bool to_be_fenced;          /* it is not clean, and nothing starts before it is fenced */
    bool unclean;               /* a failed operation has asked for its fencing */
    bool unfenced;              /* fencing has failed, and nobody has confirmed it */
    bool blocked;               /* a role has failed on it, and waits for a cleanup */
    bool shut_down, old_kernel; /* as in struct cau_node_facts */
    bool has_failures;          /* a failed start is on record */
    bool startup_done, storage_ok, restart_needed, busy, isolated;
};

/* Why a primary was demoted. */
enum sim_demotion {
    SIM_DEMOTION_NONE,
    SIM_DEMOTION_LEAVING,   /* it may not stay on its node */
    SIM_DEMOTION_FOLLOWER,  /* a role that goes with it cannot run there */
    SIM_DEMOTION_OUTRANKED, /* by the score or the failback of another replica */
};

struct sim_role_truth {
    sim_nsec
        outdated_at; /* when a replica last began to miss writes; 0: never, or from the start */
    uint32_t node, target; /* or CAU_NO_NODE */
    uint32_t next;         /* role on the same node, or CAU_NO_NODE */
    uint8_t state;         /* enum sim_role_state */
    bool promoted;         /* now */
    bool ready;            /* as counted in sim_service_truth */
    bool scored;           /* its agent has given it a promotion score */
    bool in_sync;          /* of a replica */
    bool banned;           /* by a run, as an outdated copy */
    bool waived;           /* a person has waived its ban */
    bool needs_rebuild;    /* it is banned, and may have skipped writes at a promotion */
    bool promoted_lagging; /* at some time, while it was not in sync */
    bool has_evidence;     /* its node can show that it has the final position of a primary */
    bool goes_home;        /* the cluster's own rule calls it back, under the failback Policy */
    uint8_t demotion;      /* enum sim_demotion, while it is being demoted */
};

/* An instance counts from the end of its start or promotion to the beginning of its stop or
 * demotion, or until the loss of its node is noticed. A live migration changes nothing.
 * `node`, `available` and `spare` are what clients see: they count only instances within reach. */
struct sim_service_truth {
    uint32_t running, promoted;
    uint32_t ready; /* promoted, or promotable by its score and by the probe; if the service is not
                       promotable, all that run */
    uint32_t node;  /* of the first instance that serves, or CAU_NO_NODE */
    bool failed;    /* it is down by a lost node, lost quorum, or a failed start or monitor */
    bool up;        /* an instance runs; one is promoted, if one was at the start */
    bool available; /* it is up, with at least its minimum of instances; or it is absent */
    bool absent;    /* an administrator has deleted it, or has yet to add it */
    bool spare;     /* it is up, and a second instance could really take over */
};

/* The partition that counts: quorate before not, more votes, more members, lower first node. */
struct sim_best {
    uint32_t lead; /* its first member, or CAU_NO_NODE when no node runs */
    uint32_t expected, total, needed, members;
    uint32_t out; /* nodes of the whole cluster that are suspended by us, or not running */
    bool quorate;
};

const struct scenario *sim_world_scenario(const struct sim_world *world);
void sim_world_node(const struct sim_world *world, uint32_t node, struct sim_node_truth *ret);
void sim_world_role(const struct sim_world *world, uint32_t role, struct sim_role_truth *ret);
/* A role as a coordinator can see it, by the same facts as the service guard. All zero if its
 * service does not exist or is not guarded. It has no padding. */
enum sim_sync { SIM_SYNC_UNKNOWN, SIM_SYNC_SHOWN, SIM_SYNC_NOT_SHOWN };
struct sim_instance {
    uint32_t node; /* 0 unless it is running */
    bool configured, running, promoted;
    uint8_t in_sync; /* enum sim_sync */
};
struct sim_instance sim_world_instance(const struct sim_world *world, uint32_t role);
void sim_world_service(const struct sim_world *world, uint32_t service,
                       struct sim_service_truth *ret);
/* Pacemaker's fail count; SCENARIO_INFINITY after a failed start. */
uint32_t sim_world_fail_count(const struct sim_world *world, uint32_t service, uint32_t node);
/* How long ago the latest of those failures occurred. */
cau_msec sim_world_failure_age(const struct sim_world *world, uint32_t service, uint32_t node);
/* Has an administrator banned the service from the node? */
bool sim_world_is_banned(const struct sim_world *world, uint32_t service, uint32_t node);
void sim_world_best(const struct sim_world *world, struct sim_best *ret);
bool sim_world_in_maintenance(const struct sim_world *world); /* the cluster's maintenance mode */
bool sim_world_is_idle(const struct sim_world *world); /* no action on a role, and no fencing */
bool sim_world_fencing_has_failed(const struct sim_world *world); /* at any time so far */

/* Has the failure trace run out, so that it says nothing about the present? One that repeats never
 * does. */
bool sim_world_trace_has_ended(const struct sim_world *w);
/* The first service of which a replica was promoted while it was behind, or CAU_NO_NODE. */
uint32_t sim_world_stale_promotion(const struct sim_world *world);
/* How many promotions have lost writes of the service, if only by a replica's usual lag. */
uint32_t sim_world_losses(const struct sim_world *world, uint32_t service);
/* The rules of quorum, and what a node knows by them. */
const struct cau_quorum_rules *sim_world_rules(const struct sim_world *world);
const struct cau_quorum_node *sim_world_quorum(const struct sim_world *world, uint32_t node);
/* Would the members that stay keep quorum if `node`, and with it all nodes for which `out` is true
 * (NULL: no other), left its partition now in an orderly way? Answered by votequorum itself on a
 * copy, the witness's vote staying where it is. `copy` is the caller's and holds node_count
 * elements. */
bool sim_world_survives(const struct sim_world *world, uint32_t node, const bool *out,
                        struct cau_quorum_node *copy);
/* The lock in the best partition; false when none is quorate. */
bool sim_world_lock(const struct sim_world *world, struct cau_lock *ret);
/* Is the update a likely culprit of an open incident, or of one that has ended? */
bool sim_world_is_likely_culprit(const struct sim_world *world, uint32_t update);
bool sim_world_is_former_suspect(const struct sim_world *world, uint32_t update);
/* As cau_mark_is_doubtful(). */
bool sim_world_is_mark_doubtful(const struct sim_world *world, uint32_t node);
/* As cau_mark_is_rolled_back(). */
bool sim_world_is_rolled_back(const struct sim_world *world, uint32_t node);
/* Does the mark of the node have the update? */
bool sim_world_is_suspect(const struct sim_world *world, uint32_t node, uint32_t update);
bool sim_world_update_installed(const struct sim_world *world, uint32_t node, uint32_t update);
bool sim_world_update_unfinished(const struct sim_world *world, uint32_t node, uint32_t update);
/* Does the node suffer from whatever is wrong with the update? */
bool sim_world_update_harms(const struct sim_world *world, uint32_t node, uint32_t update);
/* Would this coordinator's rollback undo it there? */
bool sim_world_undo_offered(const struct sim_world *world, uint32_t coordinator, uint32_t node,
                            uint32_t update);
/* Would a scan find it now? */
bool sim_world_update_offered(const struct sim_world *world, uint32_t node, uint32_t update);
/* The last answer that the gates or the pre script gave on a node, whether or not it arrived. */
enum sim_question { SIM_GATE_BEFORE, SIM_GATE_AFTER, SIM_PRE_SCRIPT, SIM_QUESTIONS };
struct sim_answer {
    sim_nsec at;  /* 0: it was never asked */
    uint8_t code; /* enum cau_result_code */
};
struct sim_answer sim_world_answer(const struct sim_world *world, uint32_t node,
                                   enum sim_question question);
/* Disturbing operations (install, script, restart) under way on a node. */
uint32_t sim_world_disturbing(const struct sim_world *world, uint32_t node);
/* The latest deadline of an operation that has lost a message by chance, or 0. */
sim_nsec sim_world_lost_until(const struct sim_world *world);
/* How often a fault happened so far. */
uint32_t sim_world_fault_count(const struct sim_world *world, uint32_t fault);
bool sim_world_coordinator_alive(const struct sim_world *world, uint32_t coordinator);
/* Can the coordinator reach the node and log in, provided that the node is up? */
bool sim_has_way(const struct sim_world *w, uint32_t coordinator, uint32_t node);

#endif
