/* Looks up what Caucus knows about a resource agent in agents.def. */
#ifndef CAU_SERVICES_AGENTS_H
#define CAU_SERVICES_AGENTS_H

#include <stdbool.h>
#include <stdint.h>

/* What shows that a replica is in sync. */
enum cau_evidence {
    CAU_EVIDENCE_NONE,     /* nothing, so its primary is not moved */
    CAU_EVIDENCE_SCORE,    /* the agent scores or promotes only replicas that are in sync */
    CAU_EVIDENCE_STORAGE,  /* Caucus measures it as storage [SPEC 1.3] */
    CAU_EVIDENCE_MEASURED, /* Caucus measures each replica */
};

/* The manual quotes these comments. */
enum cau_agent_trait {
    /* A successor is elected only after the primary has stopped. */
    CAU_AGENT_ELECTS_LATE = 1 << 0,
    /* With `rep_mode=async` and more than two nodes, it elects late. */
    CAU_AGENT_ELECTS_LATE_IF_ASYNC = 1 << 1,
    /* Only one of several good replicas may have a score. */
    CAU_AGENT_SCORES_ONE_REPLICA = 1 << 2,
    /* The scores fluctuate, so that a replica's may exceed the primary's. */
    CAU_AGENT_OUTRANKS_PRIMARY = 1 << 3,
    /* Writes stall for `rpl_semi_sync_master_timeout` when the last replica stops. */
    CAU_AGENT_SEMI_SYNC = 1 << 4,
    /* A former primary does not start until `PGSQL.lock` is removed. */
    CAU_AGENT_LOCK_FILE = 1 << 5,
    /* A former primary rejoins by itself only with `AUTOMATED_REGISTER`. */
    CAU_AGENT_HANA = 1 << 6,
    /* Caucus ends the WAL senders that would hold up the stop of a demoted primary. */
    CAU_AGENT_WAL_SENDERS = 1 << 7,
    /* ERS has the only copy of the locks of ASCS, so no drain may stop both at once. */
    CAU_AGENT_ENQUEUE = 1 << 8,
    /* Each site has its own lock, so update one site at a time. */
    CAU_AGENT_BOOTH_SITE = 1 << 10,
    /* A node is fenced if Corosync stops while this resource is active. */
    CAU_AGENT_DLM = 1 << 11,
    /* The primary reports how many standbys a commit needs. */
    CAU_AGENT_REPORTS_MINIMUM = 1 << 12,
    /* It runs as a plain clone. */
    CAU_AGENT_PEERS = 1 << 13,
    /* A majority of the members must stay in sync. */
    CAU_AGENT_MAJORITY = 1 << 14,
    /* Each member reports whether it can be spared, so they are drained one at a time. */
    CAU_AGENT_REPORTS_NEED = 1 << 15,
    /* The agent deletes a member's data at each start. */
    CAU_AGENT_WIPES_DATA = 1 << 16,
    /* Without peer discovery, a starting member serves alone and then loses what it received. */
    CAU_AGENT_STARTS_ALONE = 1 << 17,
    /* With ENSA1, ERS ends once ASCS has started beside it, and ASCS is not failed back. */
    CAU_AGENT_COPY_ENDS = 1 << 18,
    /* Without a primary, it waits for the other copies and then chooses the latest. */
    CAU_AGENT_WAITS_FOR_COPIES = 1 << 19,
    /* With `two_node_mode`, it does not wait, so an outdated copy is stopped without a primary. */
    CAU_AGENT_TWO_NODE_MODE = 1 << 20,
    /* A copy catches up by being promoted, so its promotion is never banned. */
    CAU_AGENT_JOINS_BY_PROMOTION = 1 << 21,
    /* An outdated copy is stopped without a primary, and needs a rebuild after any promotion. */
    CAU_AGENT_SKIPS_WRITES = 1 << 22,
    /* After the primary's loss it compares the copies, and gives a score to the latest. */
    CAU_AGENT_COMPARES_COPIES = 1 << 23,
    /* An outdated copy that runs alone is stopped until the lost primary has been fenced. */
    CAU_AGENT_ELECTS_ITSELF = 1 << 24,
    /* It fails the promotion of a replica once if another is ahead. */
    CAU_AGENT_VETOES_PROMOTION = 1 << 25,
    /* A failover skips a replica that lags too far, so one that keeps running gets no ban. */
    CAU_AGENT_LIMITS_LAG = 1 << 26,
    /* A clean shutdown sends the last writes to the standbys, so a switchover needs no pause. */
    CAU_AGENT_SENDS_AT_SHUTDOWN = 1 << 27,
    /* It withdraws its score when it stops, so a returning replica's score counts at once. */
    CAU_AGENT_WITHDRAWS_SCORE = 1 << 28,
    /* With a probe, it stands in for a database that has no guarantee. */
    CAU_AGENT_STAND_IN = 1 << 29,
};

/* How the outdated copies of a service are kept from replacing its primary, as a set of bits
 * [SPEC 9.24]. */
enum cau_protection {
    CAU_PROTECT_BAN = 1 << 0,           /* their promotion is banned */
    CAU_PROTECT_STOP = 1 << 1,          /* they are stopped while no primary stays */
    CAU_PROTECT_STOP_UNFENCED = 1 << 2, /* CAU_AGENT_ELECTS_ITSELF */
    CAU_PROTECT_SHUTDOWN = 1 << 3,      /* CAU_AGENT_SENDS_AT_SHUTDOWN */
    CAU_PROTECT_REBUILD = 1 << 4,       /* CAU_AGENT_SKIPS_WRITES */
    CAU_PROTECT_ELECTION = 1 << 5,      /* CAU_AGENT_COMPARES_COPIES */
    CAU_PROTECT_SCORE = 1 << 6,         /* a measurement lifts no ban before the score is fresh */
    CAU_PROTECT_STORAGE = 1 << 7,       /* CAU_EVIDENCE_STORAGE */
    CAU_PROTECT_FRESH_SCORE = 1 << 8,   /* CAU_AGENT_WITHDRAWS_SCORE */
    CAU_PROTECT_LAG_LIMIT = 1 << 9,     /* CAU_AGENT_LIMITS_LAG */
};

/* What the configuration says about a promotable service. */
struct cau_replication_setup {
    const char *agents;
    bool stateless;
    bool in_bundle;
    bool several_primaries;
    bool two_node_mode;    /* the agent's parameter */
    bool outranks_primary; /* known otherwise than by CAU_AGENT_OUTRANKS_PRIMARY */
    bool withdraws_score;  /* likewise, by CAU_AGENT_WITHDRAWS_SCORE */
};

/* Returns a set of enum cau_protection; 0 if its copies need none, or can have none. */
uint16_t cau_protection_of(const struct cau_replication_setup *setup);

/* `agents` is "ocf:heartbeat:pgsql", the type alone, or several of these separated by blanks, as
 * for a group. Of several, the best evidence and all traits count. */
enum cau_evidence cau_agent_evidence(const char *agents);
bool cau_agent_has(const char *agents, enum cau_agent_trait trait);

/* Returns whether agents.def names a guarantee that a promoted copy has all writes. */
bool cau_agent_guarantees_sync(const char *agents, bool is_measured);

/* The evidence for a clone. Most of it exists either only with a primary, or only without. */
enum cau_evidence cau_clone_evidence(const char *agents, bool promotable);

/* How long clients may still have to wait once the service has started again, with the software's
 * default settings. No operation of Pacemaker shows this time. */
struct cau_client_recovery {
    uint32_t seconds;  /* 0: no such wait is known */
    const char *cause; /* completes "clients wait for" */
};

/* Returns the longest recovery of these agents. */
struct cau_client_recovery cau_agent_client_recovery(const char *agents);

/* Is it known that the instances of this one agent keep no data of their own? */
bool cau_agent_is_stateless(const char *agent);

#endif
