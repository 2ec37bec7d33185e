/* When a run will end, by the simulated runs of its forecast: how long they still took once as many
 * nodes were done, of those that had not gone on by now either. A few numbers say it, so that they
 * travel beside the lock, and whoever reads them anywhere counts on by himself. */
#ifndef CAU_ENDS_H
#define CAU_ENDS_H

#include "core/caucus.h"

#define RUN_ENDS_MAX 20u

struct run_ends {
    cau_msec since;              /* the last node was done, or the run began */
    cau_msec by;                 /* nine of ten simulated runs had ended by then */
    uint32_t next[RUN_ENDS_MAX]; /* by simulated run: seconds until another node was done */
    uint32_t rest[RUN_ENDS_MAX]; /* ... and from there to its end */
    uint32_t count;              /* 0: nothing is known */
};

/* As `caucus forecast --format json` has them: when nodes were done, and last the run; seconds. */
struct run_courses {
    uint32_t *seconds; /* count * size */
    uint32_t count, size;
};

void run_courses_done(struct run_courses *courses);

/* `done` nodes are done, the last of them at `since`. */
struct run_ends run_ends_of(const struct run_courses *courses, cau_msec began, cau_msec since,
                            uint32_t done);

struct run_end {
    cau_msec half, most; /* as likely before as after; by then in nine of ten cases */
    bool late;           /* later than nine of ten simulated runs */
};

/* As of `now`; false: nothing is known. */
bool run_end_of(const struct run_ends *ends, cau_msec now, struct run_end *ret);

/* "21:17, or by 21:20", "21:37, late"; of this machine's clock. "": nothing is known. */
#define RUN_END_TEXT 64
const char *run_end_text(const struct run_ends *ends, cau_msec now, char buf[RUN_END_TEXT]);

#endif
