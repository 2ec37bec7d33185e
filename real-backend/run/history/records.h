/* The records of one run, put together from the files that its coordinators saved on the nodes. */
#ifndef HISTORY_RECORDS_H
#define HISTORY_RECORDS_H

#include "core/util/text.h"

struct history_records {
    struct history_file *files; /* by epoch */
    uint32_t count;
    uint64_t before; /* only earlier epochs count */
};

/* Takes the whole lines of a records-EPOCH.ndjson, and ignores other files. Of one epoch the
 * longest copy stays: a node may have missed the last. */
void history_records_add(struct history_records *records, const char *name, const char *text);

/* Adds each record once, except those that `own` begins with. */
void history_records_join(const struct history_records *records, const char *own,
                          struct cau_text *ret);
void history_records_done(struct history_records *records);

#endif
