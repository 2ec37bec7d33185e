/* What somebody who is no successor may ask of a progress record: when its run began, whether it is
 * paused, stopping or resting. */
#include "core/progress.h"

#include "core/caucus.h"

#include <string.h>

#define FLAGS_AT     6u
#define POLICY_AT    24u
#define START_AT     32u
#define NOTES_AT     44u
#define STOP_AT      48u
#define RESTS_AT     49u
#define NAMED_AT     52u
#define EPOCH_AT     60u
#define SELECTION_AT 64u

static bool has_head(const void *data, size_t size)
{
    return data != NULL && size >= HEAD_SIZE_V1 && memcmp(data, "CAUP", 4) == 0;
}

static uint64_t number_at(const uint8_t *data, unsigned at, unsigned bytes)
{
    uint64_t value = 0;
    for (unsigned i = 0; i < bytes; i++) {
        value |= (uint64_t)data[at + i] << (8 * i);
    }
    return value;
}

bool cau_progress_began(const void *data, size_t size, cau_msec *ret_start)
{
    if (!has_head(data, size)) {
        return false;
    }
    *ret_start = (cau_msec)number_at(data, START_AT, 8);
    return true;
}

bool cau_progress_policy_differs(const void *data, size_t size, uint64_t policy_digest)
{
    return has_head(data, size) && number_at(data, POLICY_AT, 8) != policy_digest;
}

bool cau_progress_paused(const void *data, size_t size)
{
    return has_head(data, size) && (number_at(data, FLAGS_AT, 2) & HEAD_PAUSED) != 0;
}

bool cau_progress_is_rollback(const void *data, size_t size)
{
    return has_head(data, size) && (number_at(data, FLAGS_AT, 2) & HEAD_ROLLBACK) != 0;
}

uint8_t cau_progress_stopping(const void *data, size_t size)
{
    return (uint8_t)(has_head(data, size) ? number_at(data, STOP_AT, 1) : CAU_WHY_NONE);
}

bool cau_progress_notes_loss(const void *data, size_t size)
{
    return has_head(data, size) && (number_at(data, NOTES_AT, 4) & CAU_NOTE_LAGGING_PROMOTED) != 0;
}

bool cau_progress_fits(const void *data, size_t size, uint32_t node_count, uint32_t nodes_digest)
{
    if (!has_head(data, size) || number_at(data, NODES_AT, 4) != node_count) {
        return false;
    }
    uint64_t named = number_at(data, NAMED_AT, 4);
    return named == 0 || nodes_digest == 0 || named == nodes_digest;
}

bool cau_progress_resting(const void *data, size_t size, struct cau_rest *ret)
{
    if (!has_head(data, size) || (number_at(data, FLAGS_AT, 2) & HEAD_RESTING) == 0) {
        return false;
    }
    bool has_epoch = size >= HEAD_SIZE_V2 && number_at(data, VERSION_AT, 2) > 1;
    *ret = (struct cau_rest){.run = {number_at(data, RUN_AT, 8), number_at(data, RUN_AT + 8, 8)},
                             .began = (cau_msec)number_at(data, START_AT, 8),
                             .epoch = has_epoch ? (uint32_t)number_at(data, EPOCH_AT, 4) : 0,
                             .number = (uint16_t)number_at(data, RESTS_AT, 2),
                             .handed_over = (number_at(data, FLAGS_AT, 2) & HEAD_HANDED_OVER) != 0};
    return true;
}

uint32_t cau_progress_count_done(const void *data, size_t size, uint32_t *ret_all)
{
    uint32_t done = 0;
    *ret_all = has_head(data, size) ? (uint32_t)number_at(data, NODES_AT, 4) : 0;
    for (uint32_t i = 0; i < *ret_all; i++) {
        size_t at = cau_progress_row_offset(number_at(data, VERSION_AT, 2), i);
        if (at >= size) {
            break;
        }
        done += ((const uint8_t *)data)[at] == CLASS_DONE;
    }
    return done;
}

uint32_t cau_progress_selection(const void *data, size_t size)
{
    bool has_one = has_head(data, size) && size >= HEAD_SIZE && number_at(data, VERSION_AT, 2) > 2;
    return has_one ? (uint32_t)number_at(data, SELECTION_AT, 4) : 0;
}

size_t cau_progress_find_waiting(const void *data, size_t size)
{
    if (!has_head(data, size) || number_at(data, NODES_AT, 4) > CAU_NODES_MAX) {
        return size;
    }
    size_t end = cau_progress_row_offset(number_at(data, VERSION_AT, 2),
                                         (size_t)number_at(data, NODES_AT, 4));
    struct cau_rest rest;
    return end < size && cau_progress_resting((const uint8_t *)data + end, size - end, &rest)
               ? end
               : size;
}

bool cau_progress_is_set_aside(const void *data, size_t size, const struct cau_plan *plan)
{
    struct cau_rest rest;
    return plan->mode == CAU_MODE_RUN && cau_progress_resting(data, size, &rest) &&
           !cau_progress_is_rollback(data, size) && plan->selection_digest != 0 &&
           cau_progress_selection(data, size) != plan->selection_digest;
}
