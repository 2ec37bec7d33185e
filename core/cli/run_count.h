/* The line of progress on a terminal's stderr. A command may put its own text there. Whenever that
 * text has stood still for a second, the line counts the simulated runs instead, so that no phase
 * of a study is silent. */
#ifndef CAU_RUN_COUNT_H
#define CAU_RUN_COUNT_H

#include <stdint.h>

/* Lets this process, but not its children, show the count. */
void cau_run_count_enable(void);

/* Counts further runs, which may be none, and draws the count if that is due. */
void cau_run_count_add(uint32_t runs);

/* Erases the count, so that other output can follow. */
void cau_run_count_erase(void);

/* Replaces the line with `text`, or erases it for NULL. Does nothing without a terminal. */
void cau_progress_line(const char *text);

#endif
