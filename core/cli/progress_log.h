/* The progress log: one line for each state that a node enters or waits in, with the reason. */
#ifndef CAU_PROGRESS_LOG_H
#define CAU_PROGRESS_LOG_H

#include "core/driver/words.h"

#include <stdio.h>

/* Prints the record's line, if its type has one. A node's result has one only with `results`. */
void cau_log_progress(FILE *file, const struct cau_names *names, const struct cau_record *record,
                      bool results);

#endif
