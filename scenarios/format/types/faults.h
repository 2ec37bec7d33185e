/* The faults of a scenario, and the failures that are on record. */
#ifndef SCENARIO_TYPES_FAULTS_H
#define SCENARIO_TYPES_FAULTS_H

#include "core/time.h"
#include "scenarios/format/types/duration.h"

#include <stdbool.h>

/* What can go wrong: all there is to say of a kind is a row in faults.def. */
enum scenario_fault_kind {
#define FAULT(kind, ...) FAULT_##kind,
#include "scenarios/format/faults.def"
    SCENARIO_FAULT_KINDS
};
#define FAULT_NONE SCENARIO_FAULT_KINDS

/* Whom a kind hits, until when, and which key it has of its own; as bits. */
enum scenario_fault_trait {
    HITS_NODE = 1,
    HITS_SIDE = 2, /* sites, cut off from all others */
    HITS_PAIR = 4, /* of sites */
    HITS_CLUSTER = 8,
    HITS_COORDINATOR = 16,
    UNTIL_USED = 32, /* over at once, or with the next boot */
    UNTIL_LASTS = 64,
    UNTIL_REPAIR = 128,
    WITH_NOTHING = 0,
    WITH_DELAY = 256,
    WITH_PART = 512,
    WITH_SERVICES = 1024,
    WITH_ANY_SERVICES = 2048, /* they need not be named */
    WITH_TIMEOUT = 4096,
    WITH_OPERATION = WITH_ANY_SERVICES | WITH_TIMEOUT, /* it fails the next action of a role */
    WITH_SITE = 8192,
};
extern const uint32_t scenario_fault_traits[SCENARIO_FAULT_KINDS];

/* The words of the kinds, as scenario files have them. */
struct cau_words;
extern const struct cau_words scenario_fault_words;
extern const struct cau_words scenario_fence_needs_words;

/* The operation of a run that a fault's probability applies to. */
enum scenario_per { PER_NOTHING, PER_RESTART, PER_INSTALL, PER_DRAIN };

/* When: a time after the start, or a moment after a node enters a state (in the notification stream
 * of any coordinator), or a rate (`every` drawn again and again), or a probability for each
 * operation. */
struct scenario_when {
    sim_nsec at;       /* SIM_NEVER when triggered otherwise */
    uint32_t node;     /* CAU_NO_NODE when not by state */
    uint8_t state;     /* enum cau_node_state */
    uint8_t run_state; /* enum cau_run_state, when by_run_state */
    bool by_run_state;
    sim_nsec after;
    bool repeats; /* by a rate or by a probability */
    uint8_t per;  /* enum scenario_per; with PER_NOTHING what repeats has a rate */
    double probability;
    struct scenario_dist every; /* the rate: the time between two */
};

struct scenario_fault {
    enum scenario_fault_kind kind;
    struct scenario_when when;
    uint32_t *nodes; /* which nodes; a repeating fault draws for each on its own; none, with a
                        probability: the node of the operation */
    uint32_t node_count;
    uint32_t *sites; /* of a kind that hits sites; of others the nodes are there instead */
    uint32_t site_count;
    uint32_t *services;
    uint32_t service_count;
    bool recorded;  /* in no file: the last fault stands for the outages of the failure trace */
    bool together;  /* a repeating fault strikes all its nodes at once, for the same time */
    bool with_site; /* CRASH: the site of each node loses power too */
    uint32_t coordinator;
    uint8_t part;    /* COORDINATOR_DEATH: enum cau_turn_part after which the turn is cut */
    bool part_given; /* else it dies between two turns */
    struct scenario_dist repair;
    sim_nsec delay;             /* of a link: one way */
    sim_nsec fails_after;       /* of an operation; at its timeout at the latest */
    struct scenario_dist lasts; /* SIM_NEVER: until the end */
};

/* Does this kind wait for the next boot of its node? */
static inline bool scenario_fault_spoils_boot(enum scenario_fault_kind kind)
{
    return (scenario_fault_traits[kind] & (HITS_NODE | UNTIL_USED | WITH_ANY_SERVICES)) ==
           (HITS_NODE | UNTIL_USED);
}

/* Failed monitors that are on record at the start. */
struct scenario_fail_count {
    uint32_t *services;
    uint32_t *nodes; /* all when node_count is 0 */
    uint32_t service_count, node_count;
    uint32_t count;
    sim_nsec age; /* of the latest one */
};

/* A recorded failure: the node crashes at `start` and boots again at `end`. */
struct scenario_outage {
    uint32_t node;
    sim_nsec start, end; /* since the beginning of the trace; `end` may be SIM_NEVER */
    sim_nsec every;      /* it repeats with this period; 0: it does not */
};

struct scenario_outages {
    struct scenario_outage *list;
    uint32_t count;
};

struct scenario_state_file {
    uint32_t node;
    char *file;
};

struct scenario_trace {
    bool given;
    char *csv; /* the reader empties these three, and adds what they contain to `outages` */
    cau_msec origin;
    struct scenario_state_file *state_files;
    uint32_t state_file_count;
    struct scenario_outages outages;
    sim_nsec length; /* 0: not given */
    sim_nsec offset; /* where in the trace a run starts; SIM_NEVER: each run draws that */
    /* Derived by the reader, even if the trace is not given: */
    struct scenario_outages all; /* `outages` and those of the platform, by node */
    sim_nsec span;               /* `length`, or else the time that the outages cover */
};

#endif
