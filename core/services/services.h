/* The rules of the service guard [SPEC 9], for real and simulated clusters alike.
 *
 * A backend describes one service at a time in the rows below. These functions decide whether a
 * drain may begin, what the drain's note records, and which service facts a node has. */
#ifndef CAU_SERVICES_H
#define CAU_SERVICES_H

#include "core/record.h"
#include "core/services/fact.h"

/* What is known of one instance, as a set of bits. */
enum cau_instance {
    CAU_INSTANCE_RUNNING = 1,
    CAU_INSTANCE_PROMOTED = 2,
    CAU_INSTANCE_SCORED = 4,      /* it has a promotion score that is not negative */
    CAU_INSTANCE_BEHIND = 8,      /* replication is measured, and it is not shown to be in sync */
    CAU_INSTANCE_ASYNC = 16,      /* its primary would not accept it as a synchronous standby */
    CAU_INSTANCE_UNANSWERED = 32, /* it counts as behind only because the answer is missing */
    CAU_INSTANCE_NEEDED = 64,     /* it reports that some data, or a majority, depends on it */
    CAU_INSTANCE_BANNED = 128,    /* from promotion, by a run [SPEC 9.24] */
};

/* What a node contributes to a service, from least to most. */
enum cau_host_level {
    CAU_HOST_NONE,
    CAU_HOST_PENDING, /* only in a note: nothing, but it may get an instance of its own back */
    CAU_HOST_RUNNING, /* a replica that could not be promoted, or a member that is behind */
    CAU_HOST_READY,
};

/* The worst failure on record for a service on a node. */
enum cau_failure { CAU_FAILURE_NONE, CAU_FAILURE_MONITOR, CAU_FAILURE_START };

/* What is on record for a service on a node. All zero: nothing. */
struct cau_failures {
    cau_msec last;  /* of the latest, by the cluster's clock; 0: not known */
    uint32_t count; /* at least 1, unless `kind` is CAU_FAILURE_NONE */
    uint8_t kind;   /* enum cau_failure */
};

struct cau_counts {
    uint32_t running; /* including the promoted instances */
    uint32_t promoted;
    uint32_t ready; /* at CAU_HOST_READY; 0 unless the service is promotable */
};

struct cau_service {
    uint32_t id;
    uint32_t monitor_ms;    /* 0: it has no monitor */
    uint32_t configured;    /* instances, whether they run or not */
    uint32_t members;       /* those of them that have a node on which they are allowed */
    uint32_t min_instances; /* that it needs to serve, a primary included; 0 and 1 mean the same */
    struct cau_counts now;
    /* These two matter only while the service is down or stopped, or its primary is to move. */
    struct cau_counts planned; /* once the scheduler has finished what it is doing */
    struct cau_counts held;    /* 0 or 1 each: noted by a node that the run holds in standby */
    uint16_t protection;       /* enum cau_protection: of its outdated copies */
    bool serves;               /* not a fencing device, an orphan or a clone like ping */
    bool managed;
    bool stopped; /* an administrator stopped or demoted it, or something that it needs */
    bool demoted; /* an administrator demoted it */
    bool promotable;
    bool needs_primary; /* it is up only while an instance is promoted */
    bool may_stop;
    bool minimum_given;      /* the option min_instances names it */
    bool elects_late;        /* by the option, or by what is known of its agent */
    bool scores_one_replica; /* its agent may score only one of several good replicas */
    bool score_proves_sync;  /* its agent never has an outdated copy promoted */
    bool may_lose_writes;    /* the option names it */
    bool unmeasured;         /* nothing shows whether a replica is in sync */
    bool in_bundle;
    bool starts_alone; /* a member may serve before it joins, and then lose what it got */
    bool stateless;    /* its copies keep no data that matters */
    bool electing;     /* cau_service_awaits_election() of it or of something that it needs */
};

/* What a node's note records of one service. The backend stores each host's level beside it. */
struct cau_service_note {
    struct cau_counts counts; /* all zero: the drain did not affect the service */
    uint8_t own;              /* enum cau_instance: the node's own instance */
};

/* ---- state.c ---- */

bool cau_service_is_up(const struct cau_service *service, const struct cau_counts *counts);
bool cau_service_is_guarded(const struct cau_service *service);
/* The same, whether or not the cluster manages it at the moment. */
bool cau_service_is_wanted(const struct cau_service *service);

/* Returns whether the service needs a primary, and has none now. */
bool cau_service_lacks_primary(const struct cau_service *service);

/* With these counts, has its agent yet to choose a primary [SPEC 9.7]? */
bool cau_service_awaits_election(const struct cau_service *service,
                                 const struct cau_counts *counts);

/* Returns whether it has several copies, whose writes must not be lost. */
bool cau_service_must_keep_writes(const struct cau_service *service);

/* Why no run can keep the writes of a service [SPEC 9.26]. */
enum cau_hazard {
    CAU_HAZARD_NONE,
    CAU_HAZARD_UNMEASURED,
    CAU_HAZARD_BUNDLE,
    CAU_HAZARD_STARTS_ALONE,
};

/* Returns why a node with the instance `own`, an enum cau_instance, must not be updated. */
enum cau_hazard cau_service_hazard(const struct cau_service *service, uint8_t own);

/* Returns whether its writes must be stopped before its primary moves [SPEC 9.27]. */
bool cau_service_needs_handover(const struct cau_service *service);

/* Does its ban keep it from counting as recovered? Storage may resynchronize for longer than a
 * node's turn lasts, and has a wait of its own [SPEC 1.3]. */
bool cau_instance_awaits_lift(const struct cau_service *service, uint8_t instance);

enum cau_host_level cau_instance_level(const struct cau_service *service, uint8_t instance);

/* ---- budget.c: services that need several instances [SPEC 9.13, 9.14] ---- */

/* Does the instance count towards min_instances? */
bool cau_instance_is_serving(const struct cau_service *service, uint8_t instance);

struct cau_budget {
    uint8_t own;          /* enum cau_instance: on the node that is to be drained */
    bool others_out;      /* as in cau_action */
    bool reports_minimum; /* the answer about its replicas also contains its minimum */
    bool reports_need;    /* each member's answer says whether it is CAU_INSTANCE_NEEDED */
    /* Filled by cau_budget_add_peer(): */
    bool reduced;        /* a node that this run has drained lacks its good copy */
    uint32_t serving;    /* cau_instance_is_serving() */
    uint32_t candidates; /* these, and those that only have to catch up */
    uint32_t copies;     /* that serve, or could replace the primary */
};

struct cau_budget_peer {
    uint8_t instance; /* enum cau_instance */
    uint8_t noted;    /* the same in its own note of this run, or 0 */
    bool in_service;
};

/* If this is true, add every other node. */
bool cau_budget_applies(const struct cau_service *service, const struct cau_budget *budget);
void cau_budget_add_peer(struct cau_budget *budget, const struct cau_service *service,
                         const struct cau_budget_peer *peer);
enum cau_reason cau_budget_objection(const struct cau_service *service,
                                     const struct cau_budget *budget);

/* ---- verdict.c: before a drain [SPEC 9.1, 9.2] ---- */

/* For a service that must fetch its state from another one whenever it starts [SPEC 9.20]. */
struct cau_handover {
    bool needed;          /* it has such a copy, and the drain would move or restart it */
    bool moves;           /* to another node */
    bool copy_disabled;   /* by an administrator */
    bool copy_runs;       /* now */
    bool copy_stops;      /* during the drain */
    bool copy_stops_last; /* an order constraint delays that until the service has started */
    bool needs_same_node; /* the state is fetched from local memory */
    bool copy_on_drained_node;
};

/* What the scheduler would make of a service if the node were drained. */
struct cau_drain {
    bool fixed;     /* it is unmanaged or blocked, and active on the node */
    bool predicted; /* the scheduler was asked, so the rest is known */
    bool electing;  /* as in cau_service, but after the drain */
    struct cau_budget budget;
    struct cau_handover handover;
    /* Filled by cau_drain_add_instance(): */
    bool any_scored, any_in_sync, any_lagging, any_banned, promotes_lagging;
    struct cau_counts after;
};

/* Adds an instance that would run after the drain. `instance` is what its node has now. */
void cau_drain_add_instance(struct cau_drain *drain, uint8_t instance, bool promoted);

/* Returns why this service forbids the drain, or CAU_WHY_NONE. */
enum cau_reason cau_drain_objection(const struct cau_service *service,
                                    const struct cau_drain *drain);

/* A node whose Corosync is about to stop, for a restart or an installation. */
struct cau_departure {
    bool undrained; /* it is suspended by maintenance, so its resources keep running */
    bool alone;     /* the cluster has no other member */
    bool runs_dlm;
};

/* Would the others fence the node for leaving? The executor then fails the operation. */
bool cau_departure_is_fenced(struct cau_departure departure);

struct cau_drain_verdict {
    enum cau_reason why;
    uint32_t service; /* the backend's index */
    /* It needs another, promotable service, or a node attribute that an agent may change. */
    bool follows_replica;
};

/* Keeps the objection that best explains the refusal. The verdict starts as all zero. */
void cau_drain_verdict_add(struct cau_drain_verdict *verdict, struct cau_drain_verdict objection);

/* ---- note.c: when a drain begins ---- */

/* A node, at the moment when a note is written. */
struct cau_note_host {
    uint8_t instance; /* enum cau_instance */
    bool in_service;
    bool held;    /* in standby by this run, and no ban or failure kept an instance away */
    bool planned; /* the scheduler places an instance there */
    bool missing; /* cau_recovery.own_missing by its own note */
};

/* Returns the note on a service that the drain affects. `own` is the drained node's instance. */
struct cau_service_note cau_note_begin(const struct cau_service *service, uint8_t own);

/* Returns the level to record for a node, and deducts an instance that is about to leave. Call it
 * for every node if the service can have several instances. */
enum cau_host_level cau_note_add_host(struct cau_service_note *note,
                                      const struct cau_service *service,
                                      const struct cau_note_host *host);

/* Is the service down, and not merely in a failover or on its way from another drained node? */
bool cau_note_is_down(const struct cau_service *service);

/* ---- recovery.c: a service against a node's note [SPEC 9.3, 9.4, 9.6] ---- */

/* Does a resume in this mode bring a drained role back, or keep it for the resume that will?
 * `with_primary`: the role is a primary, or is tied to one. */
bool cau_failback_returns(enum cau_failback mode, enum cau_failback policy, bool with_primary);

/* Another node, then and now. The levels are enum cau_host_level. */
struct cau_peer {
    uint8_t noted, now;
    uint8_t own_note; /* of its own instance in its own note */
    bool drained_later;
    bool in_service; /* and no administrator has banned the service from it */
};

/* How other nodes have changed the counts since a note. It starts as all zero. */
struct cau_peer_changes {
    struct cau_counts excused, regained;
    struct cau_counts leaving; /* the part of `regained` that is on nodes out of service */
};

/* Adds one node. Those whose level has not changed may be left out. */
void cau_peer_changes_add(struct cau_peer_changes *changes, const struct cau_service *service,
                          const struct cau_peer *peer);

struct cau_recovery {
    struct cau_counts expected; /* all zero: the service is not judged */
    bool down, lacks_instances, lacks_replicas;
    bool own_missing;  /* the node's instance is neither back nor replaced */
    bool own_worse;    /* it runs a replica that is worse than the instance that it had */
    bool own_unknown;  /* of a plain clone: that is only because its answer is missing */
    bool still_behind; /* its own replica lags, which is not waited for */
    bool disabled;     /* it is in the note, but an administrator has stopped it since */
};

/* Compares the service with the note. `own` is the node's instance now. */
void cau_recovery_judge(struct cau_recovery *ret, const struct cau_service *service,
                        const struct cau_service_note *note, uint8_t own,
                        const struct cau_peer_changes *changes);

/* ---- failures.c: which failures on record are new [SPEC 9.17] ---- */

/* Returns what a note records of the failures on its node. `own` is the node's instance. */
struct cau_failures cau_note_failures(const struct cau_service *service, uint8_t own,
                                      struct cau_failures now);

/* Corrects that for a service that the node is marked for: its failed start excuses no further one,
 * which would show that the fix does not work. The exception is a clone that needs all of the
 * `hosts` nodes on which it is allowed: it starts during the trial, which judges it. */
struct cau_failures cau_note_failures_if_marked(const struct cau_service *service, uint8_t own,
                                                uint32_t hosts, struct cau_failures noted);

/* The same for a note of an older release, which has only the kind. */
struct cau_failures cau_note_failures_of_kind(enum cau_failure kind);

/* A service's failures and outages, as they concern one node. */
struct cau_service_history {
    struct cau_failures failures, noted_failures; /* on the node, now and at its drain */
    bool was_down;                                /* cau_note_is_down() at its drain */
    bool noted_up;                                /* if so: another note of this run has it as up */
    bool added;                                   /* it did not exist at the drain */
};

/* Has it failed on the node since the drain, once or more? */
bool cau_service_newly_failed(const struct cau_service *service,
                              const struct cau_service_history *history);

/* Is that more than one failed monitor? */
bool cau_service_keeps_failing(const struct cau_service *service,
                               const struct cau_service_history *history);

/* ---- takeover.c: a failure that is expected [SPEC 9.23] ---- */

/* For a copy that ends by design once its server has started on the same node. */
struct cau_takeover_facts {
    cau_msec started_at; /* its latest start or stop there, by the cluster's clock; 0: it starts */
    cau_msec monitor_ms; /* the copy's monitor interval */
    bool has_server;     /* the server is on the node, or has left only after the failure */
};

/* Does the latest of these failures of the copy belong to the takeover? */
bool cau_takeover_explains(const struct cau_takeover_facts *takeover,
                           const struct cau_failures *failures);

/* Counts the one failure that belongs to the takeover among the noted ones. */
void cau_takeover_excuse(const struct cau_takeover_facts *takeover,
                         struct cau_service_history *history);

/* ---- facts.c: the facts of a node with a note [SPEC 9.3 to 9.5, 9.17, 9.18] ---- */

/* Has it gone down, to stay down unless something changes? */
bool cau_service_is_stranded(const struct cau_service *service,
                             const struct cau_service_history *history);

/* Each adds one service to the facts, whose service members start as zero. */
void cau_facts_add_recovery(struct cau_node_facts *facts, const struct cau_service *service,
                            const struct cau_recovery *recovery);
void cau_facts_add_failure(struct cau_node_facts *facts, const struct cau_service *service,
                           const struct cau_service_history *history);
/* For a node without a note. Only the core can know which of these failures are new. */
void cau_facts_add_unnoted_failure(struct cau_node_facts *facts, const struct cau_service *service,
                                   struct cau_failures failures);
/* For a service whose live migration has failed since the note, on any node [SPEC 9.19]. */
void cau_facts_add_failed_migration(struct cau_node_facts *facts,
                                    const struct cau_service *service);
/* `change` is ServiceBanned, ServiceDisabled, ServiceDeleted or ServiceAdded. */
void cau_facts_add_change(struct cau_node_facts *facts, enum cau_reason change, uint32_t service);
/* For a stranded service. `with_node` is the scheduler's answer with the node back in service. */
void cau_facts_add_stranded(struct cau_node_facts *facts, const struct cau_service *service,
                            const struct cau_counts *with_node);

#endif
