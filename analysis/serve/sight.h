/* A run as it stands at this moment, read from its directory without disturbing it. */
#ifndef ANALYSIS_SERVE_SIGHT_H
#define ANALYSIS_SERVE_SIGHT_H

#include "analysis/run.h"
#include "core/cli/ends.h"

struct sight {
    struct run *run; /* the caller frees it */
    bool live;       /* it has no result, and a coordinator or simulation on this host is at work */
    /* of a live one */
    const char *state;  /* the run's own, such as "Paused" */
    const char *why;    /* it begins no further node, as a sentence; or "" */
    const char *reason; /* its identifier, or NULL */
    const char *down;   /* the services that are down now, as a sentence; or "" */
    bool foreseen;      /* there is an expected end: */
    struct run_end end; /* in times of the run */
};

/* `dir` NULL: the newest run of this host, and one under way before all others. False with a
 * sentence (malloc'd). */
bool sight_take(struct sight *ret, const char *dir, char **reterr_why);

/* What a node is doing as far as is known; NULL: it has not begun, or has ended. */
const struct cau_span *sight_doing(const struct run *run, const struct run_node *node);

/* A time of the run on this host's clock, in a form of strftime: buf of 48 bytes. Returns buf. */
char *sight_clock(const struct run *run, int64_t at_ms, const char *form, char buf[48]);

#endif
