/* Chooses the runs that a rollback undoes on each node, unless its user names a run [SPEC 10.6]. */
#ifndef CAU_SERVICES_UNDO_H
#define CAU_SERVICES_UNDO_H

#include <stdbool.h>
#include <stdint.h>

/* A run that has updated a node. A backend lists these for the nodes that may take part. */
struct cau_undo {
    uint32_t run;   /* any number that identifies it */
    uint32_t order; /* higher for a later run; compared only where left_suspect is equal */
    uint32_t node;
    bool node_is_marked;
    bool is_in_mark;   /* the node's mark is about this run */
    bool left_suspect; /* cau_suspect_needs_undo() holds for one of its updates */
    bool chosen;       /* the result */
};

enum cau_undo_choice {
    CAU_UNDO_CHOSEN,
    CAU_UNDO_NO_RUN,       /* no run has updated a node that could be chosen */
    CAU_UNDO_ALREADY_DONE, /* no suspect is left, and no mark is about the last run */
};

/* Sets `chosen`. `nodes_named`: the user has listed the nodes, so they need no mark. */
enum cau_undo_choice cau_undo_choose(struct cau_undo *list, uint32_t count, bool nodes_named);

#endif
