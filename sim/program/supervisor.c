/* See supervisor.h. */
#include "sim/program/supervisor.h"

#include "core/util/file.h"
#include "core/util/owned.h"
#include "core/util/process.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

enum { SOCKET_FD = 3 };

/* Keeps only stdin, stdout, stderr and SOCKET_FD. Any other descriptor might be a pipe whose end
 * another process waits for. */
static void arrange_descriptors(int in, int out, int socket)
{
    dup2(in, STDIN_FILENO);
    dup2(out, STDOUT_FILENO);
    dup2(socket, SOCKET_FD);
    fcntl(SOCKET_FD, F_SETFD, FD_CLOEXEC);
    close_range(SOCKET_FD + 1, ~0u, 0);
}

/* Does not reap the program, so that its id cannot be reused before its group is killed. */
static bool has_exited(pid_t program)
{
    siginfo_t info = {0};
    return waitid(P_PID, (id_t)program, &info, WEXITED | WNOHANG | WNOWAIT) != 0 ||
           info.si_pid != 0;
}

/* Returns when the program has exited, the socket is closed, or this process is told to end. */
static void wait_for_end(pid_t program, const sigset_t *signals)
{
    struct pollfd events[] = {{.fd = SOCKET_FD, .events = POLLIN},
                              {.fd = signalfd(-1, signals, 0), .events = POLLIN}};
    struct signalfd_siginfo received = {.ssi_signo = SIGCHLD};
    while (received.ssi_signo == SIGCHLD && !has_exited(program) && events[0].revents == 0) {
        if (poll(events, ARRAY_SIZE(events), -1) > 0 && events[1].revents != 0 &&
            read(events[1].fd, &received, sizeof received) < 0) {
            return;
        }
    }
}

/* Kills and reaps the descendants that were orphaned, including those in other process groups. */
static void kill_orphans(void)
{
    for (;;) {
        CAU_OWNED char *list = cau_read_path("/proc/thread-self/children", SIZE_MAX / 2, NULL);
        pid_t orphan = list != NULL ? (pid_t)strtol(list, NULL, 10) : 0;
        if (orphan <= 0 || kill(orphan, SIGKILL) != 0) {
            return;
        }
        process_wait(orphan);
    }
}

void supervisor_run(const char *path, int in, int out, int socket)
{
    static const int handled[] = {SIGCHLD, SIGTERM, SIGINT, SIGHUP};
    sigset_t signals;
    sigemptyset(&signals);
    for (size_t i = 0; i < ARRAY_SIZE(handled); i++) {
        sigaddset(&signals, handled[i]);
    }
    sigprocmask(SIG_BLOCK, &signals, NULL);
    signal(SIGCHLD, SIG_DFL);
    setsid(); /* a signal to the caller's process group must not prevent the cleanup */
    prctl(PR_SET_CHILD_SUBREAPER, 1);
    arrange_descriptors(in, out, socket);
    int status = process_start(&(struct process){(const char *[]){path, NULL}, .isolated = true});
    close(STDIN_FILENO);
    close(STDOUT_FILENO);
    if (status > 0) {
        pid_t program = status;
        wait_for_end(program, &signals);
        kill(-program, SIGKILL);
        kill(program, SIGKILL); /* it may have left its group */
        status = process_wait(program);
        kill_orphans();
    }
    send(SOCKET_FD, &status, sizeof status, MSG_NOSIGNAL);
    _exit(0);
}
