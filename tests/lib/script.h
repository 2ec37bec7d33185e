/* Runs the core on the puppet cluster from a short script, and returns its trace.
 * tests/unit/core/traces/README.md describes both. */
#ifndef SCRIPT_H
#define SCRIPT_H

#include "tests/lib/puppet.h"

/* The trace, valid until the next call. A wrong script ends the process with exit code 64. */
const char *script_run(const char *script);

/* ---- between script.c and script_settings.c ---- */

struct script_world {
    struct puppet puppet;
    cau_msec start;
    cau_msec latency; /* of lock operations and views */
    uint8_t answer;   /* to the present operation: enum cau_result_code */
    cau_msec takes;
    uint32_t runs;
    bool no_spare; /* every suspend that has to leave a spare copy is refused */
    bool show_lock, show_looks, show_states, show_updates, show_details, show_retries, show_spare;
    bool show_account;
};

_Noreturn void script_fail(const char *word, const char *expected);
/* A number, or a duration like 90s. */
int64_t script_number(const char *text);
/* Applies NAME=VALUE, or NAME for NAME=1. False if there is no such setting. */
bool script_set(struct script_world *world, const char *word);

#endif
