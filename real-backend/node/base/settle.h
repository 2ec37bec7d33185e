/* Pacemaker's own scheduler, asked on copies of a CIB: no cluster hears of it, nothing is changed.
 *
 * One answer is one transition; what it leads to may ask for another. So each copy is followed
 * until the cluster is at rest. */
#ifndef NODE_SETTLE_H
#define NODE_SETTLE_H

#include <stdbool.h>
#include <stddef.h>

/* For crm_simulate, which spends a quarter of its time in malloc and page faults. A C library
 * ignores the settings that it does not know. */
#define SCHEDULER_TUNABLES                                                                         \
    "GLIBC_TUNABLES=glibc.malloc.tcache_count=65535:glibc.malloc.top_pad=8388608:"                 \
    "glibc.malloc.hugetlb=1"

struct node_settle {
    const char *cib; /* to begin with; the caller's. NULL: nothing is asked */
    bool scores;     /* the answer shall have the score of each resource for each node */
    char *rest;      /* the CIB of the cluster at rest; NULL: the scheduler gave no answer, */
    char *why;       /* and said this */
    char *answer;    /* crm_simulate's last XML, whose revised status tells where everything is */
    char *graph;     /* of the first transition: its actions, and which waits for which */
};

/* Follows each of them, `width` at once, which must be at least 1. */
void node_settle(struct node_settle *tries, size_t count, size_t width);

/* Handles the plan of one try. Returns true if it has reset that try to another CIB to plan. */
typedef bool node_on_plan(void *ctx, size_t index);

/* Only plans the first transition of each, which is much cheaper. Sets `graph` and `answer`, whose
 * status is that before the transition; both stay NULL if the scheduler gave no answer. */
void node_plan(struct node_settle *tries, size_t count, size_t width, node_on_plan *on_plan,
               void *ctx);

void node_settle_done(struct node_settle *one);

#endif
