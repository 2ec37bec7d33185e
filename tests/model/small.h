/* A small model of a cluster, driven by the real core, for the exhaustive search (README.md).
 *
 * A state is one block without pointers: the cluster, and behind it the coordinator's core. A copy
 * of the block is a checkpoint. small.c has the steps, small_rules.c the rules, and small_digest.c
 * decides which states count as equal. */
#ifndef SMALL_H
#define SMALL_H

#include "core/caucus.h"

#define SMALL_NODES    3
#define SMALL_OPS      8
#define SMALL_PROGRESS 384
#define SMALL_DEATHS   2
#define SMALL_RUNS     2
#define SMALL_START    INT64_C(1893456000000) /* 2030-01-01 */

/* The options and the size of the cluster. */
struct small_setup {
    uint32_t nodes, max_failed, retries, parallel;
    bool gates; /* a gate checks each node, in place of a post script */
};

/* What happens in a step. Everything up to SMALL_LOSE_RESULT is about the next event. */
enum small_choice_kind {
    SMALL_PROCEED,
    SMALL_FAIL,         /* the operation fails */
    SMALL_LOSE_REQUEST, /* it has no effect and no answer */
    SMALL_LOSE_RESULT,  /* it has its effect, but no answer */
    SMALL_CRASH,        /* the node boots again */
    SMALL_POWER_OFF,    /* the node stays down */
    SMALL_STOP,
    SMALL_TAKE_OVER,      /* the coordinator dies, and a successor starts at once */
    SMALL_TAKE_OVER_LATE, /* or when installations and restarts are over */
    SMALL_ABANDON,        /* or never: the next run finds an expired lock */
    SMALL_REPAIR,         /* between the runs, all nodes are switched on; this is no fault */
};

struct small_choice {
    uint8_t kind, node;
};

#define SMALL_CHOICES (SMALL_REPAIR + 1 + 2 * SMALL_NODES)

/* The phases up to SMALL_SHUTTING_DOWN are those of a member. */
enum small_phase {
    SMALL_UP,
    SMALL_INSTALLING,
    SMALL_INSTALL_FAILING,
    SMALL_SHUTTING_DOWN,
    SMALL_UNCLEAN,
    SMALL_BOOTING,
    SMALL_OFF,
};

/* The latest verdict of the post script or gate on a node that runs the update. */
enum small_check { SMALL_NOT_CHECKED, SMALL_CHECK_FAILED, SMALL_CHECK_PASSED };

/* The structs below have no padding, because the digest covers every byte. */
#pragma GCC diagnostic push
#pragma GCC diagnostic error "-Wpadded"

struct small_node {
    cau_msec until; /* its phase ends, or CAU_NEVER */
    cau_msec fenced_at;
    cau_msec recent_until; /* its latest crash may count as shared until then; for the digest */
    cau_msec soaked_at;    /* it has been in service for the soak; CAU_NEVER while it is not */
    uint8_t phase;         /* enum small_phase */
    uint8_t boots;
    uint8_t installed_in; /* the number of that run, or 0 */
    uint8_t mark, mark_checks;
    bool suspect; /* its mark has the update */
    bool stays_off, shut_down;
    bool standby, roles_away, restart_needed;
    /* Only the rules use the rest. */
    uint8_t check; /* enum small_check */
    bool watched;  /* this run has changed it, and has reported its soak */
    bool crashed;  /* since then, and before the report */
    bool went_down, worked_on,
        changed;    /* in this run: by a fault; drained; installed or restarted */
    uint8_t status; /* of its latest NodeResult */
    uint8_t reserved[2];
    uint32_t conditions; /* of the closing look */
};

struct small_op {
    uint64_t id;
    cau_msec due, deadline;
    uint8_t kind, node, mode;
    uint8_t code;    /* enum cau_result_code, once it is executed */
    bool executed;   /* only its result is still to come */
    bool stale_boot; /* RESTART: meant for an earlier boot */
    uint8_t reserved[2];
};

struct small_lock {
    cau_msec stamp;
    uint8_t owner, run, epoch, phase;
    uint8_t reserved[4];
};

/* What a lock write stores. */
struct small_store {
    struct small_lock lock;
    uint64_t progress_digest;
};

struct small_mark_change {
    uint8_t run, why, checks;
    bool changed;
};

struct small_cluster {
    struct small_node nodes[SMALL_NODES];
    struct small_op ops[SMALL_OPS]; /* in flight, oldest first */
    struct small_store store;
    struct small_store write; /* of the lock write in flight, like the next two */
    struct small_lock expected;
    struct small_mark_change marks[SMALL_NODES];
    uint8_t op_count;
    uint8_t run, coordinator, deaths; /* the first two count from 1 */
    cau_msec starts_at;               /* of the next coordinator; CAU_NEVER while one runs */
    uint8_t request;                  /* the id of a stop that is not acknowledged, or 0 */
    uint8_t status;                   /* of the ClusterResult */
    bool takes_over;
    bool view_due, whole_due;
    bool waits_for_all; /* two nodes have no quorum after both were down, until both are back */
    bool stop_requested, stop_acknowledged; /* in this run */
    bool disturbed;                         /* this run has had a fault other than a takeover */
    bool loss_shared;  /* a node has gone down before this run had updated it */
    bool store_behind; /* the latest lock write has failed, or was not answered */
    bool over;
    uint8_t reserved[4];
};

#pragma GCC diagnostic pop

struct small_progress {
    size_t size;
    uint8_t bytes[SMALL_PROGRESS];
};

struct small_state {
    struct small_cluster cluster;
    struct small_progress stored, writing;
    cau_msec now, view_at;
    max_align_t core[];
};

enum small_rule {
#define RULE(name, text) SMALL_RULE_##name,
#include "tests/model/small_rules.def"
    SMALL_RULES
};

/* What all states of one search share. */
struct small_model {
    struct small_setup setup;
    struct cau_plan plan;
    struct cau_plan_node plan_nodes[SMALL_NODES];
    struct cau_actions actions;
    size_t core_size, state_size;
    struct cau_core *scratch;
    uint32_t broken;              /* a bit for each rule that the latest step has broken */
    uint64_t judged[SMALL_RULES]; /* how often each rule applied */
    bool verbose;                 /* each step is printed */
};

static inline struct cau_core *small_core(const struct small_state *state)
{
    return (struct cau_core *)(uintptr_t)state->core;
}

static inline bool small_is_member(const struct small_node *node)
{
    return node->phase <= SMALL_SHUTTING_DOWN;
}

/* ---- small.c ---- */

void small_model_init(struct small_model *model, const struct small_setup *setup);
void small_model_clear(struct small_model *model);

/* Fills model->state_size bytes with the first state. */
void small_begin(const struct small_model *model, struct small_state *state);

/* Lists what can happen next besides SMALL_PROCEED. Returns how many. */
uint32_t small_choices(const struct small_model *model, const struct small_state *state,
                       struct small_choice ret[SMALL_CHOICES]);

void small_step(struct small_model *model, struct small_state *state, struct small_choice choice);

/* ---- small_nodes.c ---- */

uint32_t small_members(const struct small_model *model, const struct small_cluster *cluster);
uint32_t small_votes_needed(const struct small_model *model);

/* ---- small_rules.c ---- */

const char *small_rule_text(enum small_rule rule);

/* Counts that the rule applied, and records it as broken unless it `holds`. */
void small_judge(struct small_model *model, enum small_rule rule, bool holds);

/* Works out which nodes the run that begins must check before it updates another. */
void small_rules_begin_run(struct small_cluster *cluster);

/* Forgets the soaks that a dying coordinator was unable to store. */
void small_rules_lose_coordinator(struct small_cluster *cluster);

void small_judge_action(struct small_model *model, struct small_state *state,
                        const struct cau_action *action);
void small_judge_end(struct small_model *model, const struct small_state *state);

/* ---- small_digest.c ---- */

/* Prepares a new core, so that the digest can recognize the ids of its operations. */
void small_digest_prepare(struct cau_core *core);

uint64_t small_digest(const struct small_model *model, const struct small_state *state);

/* The digest of the progress record that the core would write now. */
uint64_t small_digest_progress(const struct small_model *model, const struct small_state *state);

/* The digest of the cluster and the report alone, without any time. */
uint64_t small_digest_outcome(const struct small_state *state);

#endif
