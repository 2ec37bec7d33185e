/* Runs other programs. No shell is involved, so arguments need no quoting. */
#ifndef CAU_PROCESS_H
#define CAU_PROCESS_H

#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

/* What a child gets as one of its descriptors: by default ours of the same number. */
struct process_stream {
    enum { PROCESS_INHERIT, PROCESS_NULL, PROCESS_FD } kind;
    int fd;
};
#define PROCESS_DEV_NULL  ((struct process_stream){PROCESS_NULL, -1})
#define PROCESS_TO(to_fd) ((struct process_stream){PROCESS_FD, (to_fd)})

struct process {
    const char *const *argv; /* ends with NULL */
    const char *program;     /* default: argv[0]; looked up in PATH unless it has a slash */
    const char *const *env;  /* the whole environment; default: ours */
    const char *directory;   /* the working directory; default: ours */
    struct process_stream in, out, err;
    struct process_stream extra; /* PROCESS_FD only: it becomes descriptor `extra_number` */
    int extra_number;
    bool sibling;  /* the program is in the same directory as this one, and ends with this one */
    bool isolated; /* it leads a new process group, with default signal handling */
};

/* Returns the process id, or -errno. */
pid_t process_start(const struct process *process);

/* The same, with its standard output connected to a pipe that the caller must close. */
pid_t process_open(const struct process *process, int *ret_output);

/* Forks a child that is killed when this process ends. Buffered output is written first. */
pid_t process_fork(void);

/* Arranges a SIGTERM for when the parent ends, if the variable has its process id. posix_spawn
 * cannot do that for a child. */
#define PROCESS_PARENT "CAUCUS_PARENT_PID"
void process_follow_parent(void);

/* Returns the exit code, 128 plus the signal that ended the process, or -errno. */
int process_wait(pid_t pid);

/* Starts a process and waits for it. Returns as process_wait does. */
int process_run(const struct process *process);

/* The same, and collects its standard output. *ret_output is NULL after an error, and the error
 * is -EFBIG if the output is much longer than `max` bytes. */
int process_capture(const struct process *process, size_t max, char **ret_output);

#endif
