/* The checker's part for deferrals: S20 of SPEC 15.1. It reads the records and the calendar. */
#ifndef SIM_CHECKER_WINDOWS_H
#define SIM_CHECKER_WINDOWS_H

#include "core/record.h"
#include "scenarios/format/scenario.h"

/* One coordinator's. */
struct window_book {
    struct cau_window *list; /* from the scenario's start on; filled at its first record */
    uint32_t count;
    uint32_t lost;     /* windows in a row that it left for "not now" */
    cau_msec lost_end; /* of the latest of them */
    cau_msec held_at;  /* when "not now" was last reported of a node that still waits, or 0 */
    uint32_t held_node;
    uint32_t worked_on; /* nodes that succeeded after a suspend */
};

/* Returns NULL, or what the record violates. */
const char *window_book_record(struct window_book *book, const struct scenario *scenario,
                               uint32_t coordinator, const struct cau_record *record);

#endif
