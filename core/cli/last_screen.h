/* The screen with which a run ends on a terminal. */
#ifndef CAU_LAST_SCREEN_H
#define CAU_LAST_SCREEN_H

#include "core/driver/report/brief.h"

#define CAU_LAST_SCREEN_ROWS 23u /* the shell's prompt takes the 24th */

#define CAU_DETAILS_HELP "on a terminal, print the long summary with its tables, as in a pipe"

struct cau_last_screen {
    const char *report;   /* the text of report.json */
    const char *rollback; /* that of the automatic rollback, or NULL */
    const cJSON *context; /* or NULL */
    const char *more;     /* where to find the details */
};

/* Returns the screen for this many columns, malloc'd. If it is too long, it loses its empty lines
 * and then its minor ones. Lines that need action always stay. */
char *cau_last_screen_format(const struct cau_last_screen *screen, uint32_t columns);

/* Returns whether stdout is a terminal that cau_wrap_stream() has wrapped. */
bool cau_last_screen_is_available(void);

void cau_last_screen_print(const struct cau_last_screen *screen);

/* Prints the long summary on stdout, with a narrower table if necessary. */
void cau_print_run_summary(const char *report, const char *rollback, const cJSON *context);

#endif
