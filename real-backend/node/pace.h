/* How often the cluster's tools may be asked whether anything has changed. */
#ifndef NODE_PACE_H
#define NODE_PACE_H

#include "core/time.h"

#include <stdbool.h>
#include <stdint.h>

/* Begins with pace_begin, or with -1 as `events`. */
struct pace {
    int events;        /* inotify */
    cau_msec due;      /* monotonic: the next question, not before */
    uint64_t before;   /* processor time when the last one began, in microseconds */
    cau_msec asked_at; /* monotonic time when it began */
};

void pace_begin(struct pace *pace);
void pace_done(struct pace *pace);

/* Processor time that this process and the tools that it ran have used, in microseconds. */
uint64_t pace_used(void);

/* To be called when there is something to read from `events`, that the configuration was written
 * or a ring was formed: the next question is due at once. */
void pace_hint(struct pace *pace);

/* Around the question. `lively`: things are changing, and a larger share of the processor is well
 * spent. */
void pace_ask(struct pace *pace, cau_msec now);
void pace_asked(struct pace *pace, cau_msec now, bool lively);

/* The pause after a question that took so much of the processor. */
cau_msec pace_pause(uint64_t used, bool lively);

#endif
