/* Runs a program with a timeout and a limit on its output. The coordinator uses this, too. */
#ifndef NODE_TOOL_H
#define NODE_TOOL_H

#include "core/time.h"
#include "core/util/owned.h"
#include "core/util/sha256.h"
#include "real-backend/protocol/node.h"

/* From node_cancel_watch on SIGTERM means: end early. node_tool_run ends its tool then, and an END
 * of FAILED becomes CANCELED. Called by main for jobs and for built-in plug-ins. */
void node_cancel_watch(void);
bool node_canceled(void);

/* A program, run to its end: no shell, argv as it is, standard error kept apart. */
struct node_tool {
    const char *const *argv; /* NULL-ended */
    const char *program;     /* or NULL: argv[0], sought in PATH */
    const char *const *env;  /* added to a small fixed environment; NULL-ended, or NULL */
    const char *input;       /* or NULL: /dev/null */
    cau_msec limit_ms;       /* then its process group is killed; 0 = none */
    cau_msec grace_ms;       /* killed by SIGTERM first, and SIGKILL so much later; 0 = at once */
    bool holds_busy; /* it keeps the node busy (node_busy_begin) even if this process dies */
    bool inherits;   /* this process's environment instead */
    bool steady;     /* a CANCEL does not end it: a write that must not be torn */
    /* given each whole line of standard output when set, instead of collecting it */
    void (*line)(void *ctx, const char *line, size_t size);
    void *ctx;
    char *output, *errors; /* malloc'd, NUL-ended, at most 64 MiB and 64 KiB; of node_tool_end */
    size_t output_size;
    int status; /* exit code; 128 + signal; 127 not found, or no answer */
    bool timed_out;
    bool output_truncated;     /* it reached NODE_OUTPUT_MAX, and was ended */
    cau_msec took_ms;          /* from its beginning to its end, or until that was noticed */
    struct node_tool_run *run; /* from its beginning to its end */
    int error;                 /* -errno: it could not begin */
};
/* 0, or -errno when it could not be started: no texts then */
int node_tool_run(struct node_tool *tool);
void node_tool_done(struct node_tool *tool);

/* One that is done at the end of its block. */
#define NODE_TOOL CAU_AT_END(node_tool_done) struct node_tool

/* Of one that has ended what it printed, malloc'd; NULL unless its status is 0. */
char *node_tool_take(struct node_tool *tool);

/* The last 64 KiB of its standard output, and then its standard error, as UTF-8; malloc'd. */
char *node_tool_transcript(const struct node_tool *tool);

/* Runs a tool and returns what node_tool_take does. */
char *node_tool_output(struct node_tool tool);

/* Returns the SHA-256 of the file that a word of a command names by its absolute path, if it is
 * executable or a script; else NULL. The distribution's own programs give NULL too, because a run
 * may update them. */
char *node_program_digest(const char *word, char buf[SHA256_HEX_SIZE]);

/* node_tool_run in its two halves, for several at once. One that has begun must be ended, `tool`
 * and its input stay where they are until then, and meanwhile nobody looks at its limit or at
 * CANCEL. Ending one that could not begin gives that error again; one that was not begun: -ECHILD.
 */
int node_tool_begin(struct node_tool *tool);
int node_tool_end(struct node_tool *tool);

#endif
