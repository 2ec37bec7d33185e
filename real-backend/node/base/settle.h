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
    int waves;       /* calls of --simulate that have asked for another one */
};

/* Follows it until the cluster is at rest. */
void node_settle(struct node_settle *one);

/* Starts one call of crm_simulate, so that several can run at once. `plan_only` plans the first
 * transition, which is much cheaper: it sets only `graph` and `answer`, whose status is that before
 * the transition. Both stay NULL if the scheduler gave no answer. */
struct node_wave *node_wave_begin(struct node_settle *one, bool plan_only);

/* Waits for the call, and frees `wave`. Returns true if a simulation needs another one. */
bool node_wave_end(struct node_wave *wave);

void node_settle_done(struct node_settle *one);

#endif
