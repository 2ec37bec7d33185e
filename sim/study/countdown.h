/* Shows on standard error how much of a long search is done, and estimates the time left. Nothing
 * is shown during the first second. A terminal then gets one line that is rewritten five times a
 * second, and anything else gets a new line every 30 seconds. */
#ifndef SIM_COUNTDOWN_H
#define SIM_COUNTDOWN_H

#include <stdbool.h>
#include <stdint.h>

struct sim_countdown {
    const char *command, *unit; /* "verify", "runs" */
    int64_t began, due;         /* nanoseconds of the real clock */
    bool terminal, shown;
};

void sim_countdown_init(struct sim_countdown *ret, const char *command, const char *unit);

/* Cheap enough to call after every run. `total` may change between calls. */
void sim_countdown_update(struct sim_countdown *countdown, uint64_t done, uint64_t total);

/* Erases the line on a terminal. */
void sim_countdown_clear(struct sim_countdown *countdown);

/* "120 of 480 runs, about 31s left" after `spent` seconds; malloc'd. */
char *sim_countdown_text(const char *unit, uint64_t done, uint64_t total, double spent);

#endif
