/* The head of a progress record. Each version begins with that of version 1; progress_record.c has
 * the layout. Internal to core/. */
#ifndef CAU_PROGRESS_H
#define CAU_PROGRESS_H

#include <stddef.h>
#include <stdint.h>

#define HEAD_SIZE    68u
#define HEAD_SIZE_V2 64u
#define HEAD_SIZE_V1 56u
#define VERSION_AT   4u
#define RUN_AT       8u
#define NODES_AT     40u

#define ROW_SIZE    68u /* one for each node */
#define ROW_SIZE_V2 64u
#define ROW_SIZE_V1 48u

/* Returns the offset of a row in a record of that version. */
static inline size_t cau_progress_row_offset(uint64_t version, size_t row)
{
    return version == 1   ? HEAD_SIZE_V1 + row * ROW_SIZE_V1
           : version == 2 ? HEAD_SIZE_V2 + row * ROW_SIZE_V2
                          : HEAD_SIZE + row * ROW_SIZE;
}

enum { CLASS_WAITING, CLASS_OUT, CLASS_DONE }; /* the first byte of a row */

enum {
    HEAD_PAUSED = 1u,
    HEAD_SOME_SUCCESS = 2u,
    HEAD_RESTING = 4u,
    HEAD_HANDED_OVER = 8u,
    HEAD_ROLLBACK = 16u
};

#endif
