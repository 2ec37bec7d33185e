/* What the files share that build the items of a run. */
#ifndef CAU_REPORT_ITEM_SOURCES_H
#define CAU_REPORT_ITEM_SOURCES_H

#include "core/driver/report/groups.h"
#include "core/driver/report/items.h"

struct item_sources {
    struct cau_items *items;
    const struct cau_report *report;
    const struct cau_report *last; /* the automatic rollback, or else `report` */
    const cJSON *simulation;       /* NULL for a real run */
};

/* item_failures.c adds what went wrong in one of the two reports, and the steps that answer it. */
void items_add_failures(const struct item_sources *from, const struct cau_report *report);
/* It also adds the failures that a retry has overcome, with one item for each reason. */
void items_add_retries(struct cau_items *items, const struct cau_report *report);
void items_add_blame(const struct item_sources *from);     /* item_blame.c */
void items_add_events(const struct item_sources *from);    /* item_events.c: these two, and more */
void items_add_end_state(const struct item_sources *from); /* item_state.c */
void items_add_steps(const struct item_sources *from);     /* item_steps.c */

/* Adds an item for each line of a member of the simulation. All but the first `kept` are minor. */
void items_add_simulated(const struct item_sources *from, enum cau_item_id id, const char *key,
                         uint32_t kept);

/* Returns a bit for each enum cau_mark_kind that occurs, and lists the updates that are blamed. */
unsigned items_find_marks(const struct item_sources *from, struct strv *suspects);

/* Returns whether the run is simulated, and no node has tried a bad update. */
bool items_are_innocent(const struct item_sources *from);

#endif
