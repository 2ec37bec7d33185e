/* What a coordinator asks of the world outside its cluster: commands and HTTP. Either may hang, so
 * a process of its own does it. */
#ifndef REAL_OUTSIDE_H
#define REAL_OUTSIDE_H

#include "core/time.h"

#include <stdbool.h>
#include <sys/types.h>

/* A copy of this process that has none of its files but `socket`, which keeps messages apart. */
struct real_child {
    pid_t pid; /* 0: there is none */
    int socket;
};

/* The child calls `work`, and ends. False: errno. */
bool real_child_begin(struct real_child *ret, void (*work)(const void *ctx, int socket),
                      const void *ctx);
/* Ends it now, with the program that it runs. */
void real_child_end(struct real_child *child);

/* In a run's directory: what its scripts and commands have printed. That may include secrets, so it
 * goes nowhere else. */
#define REAL_OUTPUT_FILE "output.log"

/* Appends the output to that file, if there is any and `run_dir` is not NULL. Returns the words by
 * which a message refers to it, or ""; malloc'd. */
char *real_log_output(const char *run_dir, const char *heading, const char *output);

/* ---- in a child: these block ---- */

#define REAL_NO_ANSWER (-1)

struct real_said {
    int status;   /* exit code, or REAL_NO_ANSWER */
    char *output; /* or NULL */
    char *why;    /* its last line, or what else is known; never NULL */
};
void real_said_done(struct real_said *said);

/* A program, in this process's environment. `input` may be NULL; `limit_ms` 0: none. */
struct real_said real_outside_run(const char *const *argv, const char *input, cau_msec limit_ms);

/* The same for a shell command of the user's. Its output goes only to real_log_output. */
struct real_said real_outside_command(const char *command, const char *input, cau_msec limit_ms,
                                      const char *run_dir, const char *heading);

/* `where` is a URL, or a file with one in its first line and headers in further ones. `path` is
 * added to the URL; `more` are lines of curl's configuration. None of it gets into a command line.
 */
struct real_said real_outside_http(const char *where, const char *path, const char *more);

/* NULL if real_outside_http has all that it needs; else what it lacks, malloc'd. */
char *real_outside_check_http(const char *where);

/* Where a program is, by PATH or in /usr/sbin; malloc'd, NULL: nowhere. */
char *real_outside_find(const char *program);

#endif
