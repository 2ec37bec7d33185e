/* `caucus status --wait [TIME]`: waiting for the end of a run. */
#ifndef HISTORY_WAIT_H
#define HISTORY_WAIT_H

#include "core/cli/flags.h"
#include "real-backend/run/command.h"

/* The flag; `into` is the request. */
int run_wait_take(void *into, const struct cau_flag *flag, const char *text);
bool run_wait_follows(const void *into, const char *next);

/* Renews `answer` until the lock is free. Returns 0, or an exit code after a sentence. */
int run_wait(const struct run_request *request, const struct real_cluster *cluster,
             struct real_answer *answer);

#endif
