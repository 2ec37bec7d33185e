/* The scheduler's answers, each asked for once: used by placement*.c, apart.c, order.c and
 * config/dependencies.c.
 *
 * An answer belongs to where everything was before as well as to who is out: after a node has left
 * and returned, less than half of the clusters are again what they were. So places are numbered,
 * and a move leads from one to another. */
#ifndef CAPTURE_PLACEMENT_TABLE_H
#define CAPTURE_PLACEMENT_TABLE_H

#include "core/util/text.h"
#include "real-backend/capture/scheduler/queue.h"
#include "real-backend/coordinator/snapshot.h"
#include "scenarios/format/scenario.h"

#define NOWHERE UINT32_MAX

/* Where everything is. */
struct place {
    uint32_t *at; /* by role of the snapshot: its node, or NOWHERE */
    char *cib;    /* a cluster at rest that looks so, with nobody out; NULL: not gone on from */
    bool done;    /* each member has left it */
};

struct move {
    uint32_t from, to, out[CAPTURE_OUT_MAX], out_count;
    uint32_t failback; /* the node whose roles are drawn home, or NOWHERE */
    char *rest;        /* the CIB of the cluster at rest */
    bool *restarts;    /* by role: it restarts in place, and no order says so; or NULL */
};

struct table {
    const struct snapshot *snapshot;
    const struct capture_scheduler *scheduler;
    struct capture_queue queue;
    struct pending *pending; /* a list of the questions whose answers are not yet moves */
    struct place *places;
    struct move *moves;
    struct scenario_order *order; /* of roles of the snapshot */
    bool *stops_to_move;          /* by role: it was seen to; NULL: nobody asks for the order */
    const char **up;              /* names of the members that are there */
    uint32_t *left_from;          /* by member: the place that it was asked to leave alone */
    uint32_t place_count, move_count, order_count, up_count;
    enum scenario_limits limits;
    uint32_t tries; /* how often the scheduler was asked */
    char *scores;   /* its answer about home, with a score for each resource and node */
    char *why;      /* its first failure */
    bool failed;    /* an answer's CIB could not be read */
};

/* One question: the members that are out, in a cluster that was at rest before. */
struct question {
    const char *cib; /* NULL: there is none, and nothing is asked */
    uint32_t from, out[CAPTURE_OUT_MAX], out_count;
};

/* Lists the members and asks where everything is at home, which becomes place 0. Returns false if
 * there is no answer. table_done is due in any case. */
bool table_begin(struct table *table, const char *cib);
void table_done(struct table *table);

/* The answer to a question that was asked; NULL: there is none. */
const struct move *table_find(const struct table *table, const struct question *question);

/* Asks what was not asked before. With `back`, which takes questions about one or two members, also
 * asks for the table_returns of each. */
void table_ask(struct table *table, const struct question *questions, uint32_t count, bool back);

/* Lets idle processors work on a question. Its answer is entered only if table_ask asks for it. */
void table_ask_in_advance(struct table *table, const struct question *question);

/* A member leaves a place. */
struct question table_leaves(const struct table *table, uint32_t place, uint32_t member);

/* After the answer to a question about one or two members, the first one returns. */
struct question table_returns(const struct table *table, const struct question *question);

/* Each member leaves, and then if `back` returns. */
void table_ask_each(struct table *table, uint32_t place, bool back);

/* Draws roles to their home as the default failback does, and then leaves them alone. Returns the
 * place that comes of it; NOWHERE: there is no answer. */
uint32_t table_fail_back(struct table *table, uint32_t from, const char *cib, uint32_t node,
                         const char *roles);

enum table_pairs {
    PAIRS_SHARING, /* those that share a role which the scores let run on no other member */
    PAIRS_ALL,
    PAIRS_AND_RETURNS, /* all, and the first one then returns */
};

/* By node of the snapshot a bit for each group of members that must not be out as one, since a role
 * would have no place; malloc'd. Asks about the given pairs. */
uint32_t *table_apart(struct table *table, enum table_pairs pairs, struct cau_text *notes);

/* After all pairs: asks about every set of three to `nodes_out` members. */
void table_ask_sets(struct table *table, uint32_t nodes_out, struct cau_text *notes);

enum scenario_limits capture_find_limits(const struct cib *cib);

/* The value of placement.blocked_nodes; CAU_NODES_MAX: there is no bound. */
uint32_t capture_count_blocked_nodes(const struct cib *cib);

/* Adds what a transition graph (or NULL) says about the order of roles, which it takes from the
 * nodes `before` to those `after` (or NULL). Returns the `restarts` of that move, malloc'd. */
bool *table_learn_order(struct table *table, const char *text, const uint32_t *before,
                        const uint32_t *after);

/* Appends the members "order", "colocations" and "ignored_constraints" of the key "placement". */
void table_append_dependencies(struct cau_text *text, const struct table *table);

/* The value of a scenario's key "placement"; malloc'd. Sets each role in `ret_promoted` that is a
 * primary in some place. */
char *table_json(const struct table *table, bool *ret_promoted);

#endif
