/* A scenario played on the testbed: shared by play.c (the command), run.c (while it goes on)
 * and expect.c (what came of it). */
#ifndef TESTBED_PLAY_H
#define TESTBED_PLAY_H

#include "core/util/owned.h"
#include "real-backend/testbed/up.h"
#include "scenarios/format/scenario.h"

#include <cjson/cJSON.h>
#include <stdbool.h>
#include <stdint.h>

struct play_coordinator {
    char *dir; /* its run directory, where it is; that of its predecessor when it resumes */
    struct cau_text records; /* what it said, whole lines */
    bool started, ended, killed;
    int exit;
};

struct play {
    const struct scenario *scenario;
    const char *state;    /* the testbed's state directory */
    const char *programs; /* the directory of this program and its siblings */
    const char *out;
    int64_t limit_ms; /* then everything is ended */
    struct play_coordinator *coordinators;
    uint32_t *fault_counts; /* how often each was begun */
    char **homes;           /* by role: the node from which our suspend drove it; NULL: none */
    bool *suspended;        /* by node: it has been */
    bool out_of_time;
    uint32_t complaints; /* said so far */
};

/* One sentence about what is not as it should be. */
void play_complain(struct play *play, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* Starts the coordinators, lets faults and requests happen, and returns when all have ended. 0, or
 * -errno with a sentence. */
int play_run(struct play *play, char **reterr_why);

/* Runs a command of at most eight words on a node, past the network; its exit code, < 0 when there
 * is no way to it. What it printed is malloc'd, never NULL when the code is not negative. */
int play_on_node(const struct play *play, uint32_t node, const char *const *command, char **ret);

/* A node is about to be suspended for the first time: remembers what runs on it. */
void play_suspending(struct play *play, const char *node);

/* By role the node it is on now, or CAU_NO_NODE; malloc'd, NULL: no node tells. */
uint32_t *play_roles(struct play *play);

/* What the run left behind and must not have: complained of. `report` may be NULL. */
void play_left(struct play *play, const char *report);

/* Compares with `expect`, and looks for what the run left behind. What differs is complained of. */
void play_expect(struct play *play);

/* The last coordinator that was started, as in simulation. */
uint32_t play_principal(const struct play *play);

/* The report of a coordinator, malloc'd: the file in its run directory, or the fold of what it
 * said. NULL: there is none. */
char *play_report(const struct play *play, uint32_t coordinator);

/* Calls `each` for every line of the supervisor's facts. False, after a complaint: unreadable. */
bool play_each_fact(struct play *play, void (*each)(void *ctx, const cJSON *fact), void *ctx);

/* ---- by the reports of the testbed's own agent (instances.c) ---- */

/* Calls `each` for every role that runs now. False: the facts cannot be read. */
bool play_each_instance(struct play *play,
                        void (*each)(struct play *play, uint32_t role, const char *node, void *ctx),
                        void *ctx);

/* Compares with expect.max_downtime and expect.never_drained. */
void play_expect_services(struct play *play);

#endif
