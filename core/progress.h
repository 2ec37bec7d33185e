/* The head of a progress record, the same in each version; its layout stands in progress_record.c.
 * Internal to core/. */
#ifndef CAU_PROGRESS_H
#define CAU_PROGRESS_H

#define HEAD_SIZE 56u
#define RUN_AT    8u

enum {
    HEAD_PAUSED = 1u,
    HEAD_SOME_SUCCESS = 2u,
    HEAD_RESTING = 4u,
    HEAD_HANDED_OVER = 8u,
    HEAD_ROLLBACK = 16u
};

#endif
