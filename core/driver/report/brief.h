/* The short answer about a run, for the last screen of a terminal and the cards of the report's
 * page. It states each fact once, and nodes with the same fate share a line. */
#ifndef CAU_REPORT_BRIEF_H
#define CAU_REPORT_BRIEF_H

#include "core/driver/report/items.h"

enum cau_brief_part { CAU_BRIEF_HAPPENED, CAU_BRIEF_STANDS, CAU_BRIEF_NEXT, CAU_BRIEF_PARTS };

extern const char *const cau_brief_titles[CAU_BRIEF_PARTS];

/* Lines are plain text, with commands in backquotes. A part may be empty. */
struct cau_brief {
    char *verdict; /* "Failed after 57m, 4 of 12 nodes updated" */
    struct strv parts[CAU_BRIEF_PARTS];
    struct strv minor; /* the lines that need no action, and may be omitted for lack of space */
};

/* A brief that is freed at the end of its block. */
#define CAU_BRIEF CAU_AT_END(cau_brief_clear) struct cau_brief

/* `rollback` is the report of the automatic rollback that followed. It and `context` may be NULL.
 */
void cau_brief_of_report(struct cau_brief *ret, const struct cau_report *report,
                         const struct cau_report *rollback, const cJSON *context);
void cau_brief_clear(struct cau_brief *brief);

#endif
