/* Which processes are ended as stranded WAL senders. They only bind a socket, and send nothing.
 * tests/real/databases.sh shows the effect on a real PostgreSQL. */
#include "real-backend/node/replication/senders.h"
#include "tests/lib/unit.h"

#include <fcntl.h>
#include <netdb.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#define SENDER "postgres: walsender postgres 192.0.2.2(40000) streaming 0/3000000"
#define GONE   "192.0.2.1" /* reserved for documentation: no machine has it */

static char data[] = "/tmp/caucus-senders.XXXXXX";

/* A process with this title, in this directory, that has a socket with this local address. */
static pid_t start(const char *title, const char *directory, const char *address)
{
    struct addrinfo hints = {.ai_flags = AI_NUMERICHOST, .ai_socktype = SOCK_STREAM}, *info = NULL;
    int on = 1, status = 0;
    CU_ASSERT_FATAL(getaddrinfo(address, NULL, &hints, &info) == 0);
    int fd = socket(info->ai_family, SOCK_STREAM, 0);
    CU_ASSERT(setsockopt(fd, IPPROTO_IP, IP_FREEBIND, &on, sizeof on) == 0);
    CU_ASSERT(bind(fd, info->ai_addr, info->ai_addrlen) == 0 && listen(fd, 1) == 0);
    freeaddrinfo(info);
    pid_t pid = fork();
    if (pid == 0) {
        if (chdir(directory) == 0) {
            execlp("sh", title, "-c", "kill -STOP $$", (char *)NULL);
        }
        _exit(1);
    }
    close(fd);
    CU_ASSERT(waitpid(pid, &status, WUNTRACED) == pid && WIFSTOPPED(status));
    return pid;
}

static bool is_ended(const char *title, const char *directory, const char *address)
{
    pid_t pid = start(title, directory, address);
    unsigned count = pg_end_stranded_senders(data);
    int status = 0;
    kill(pid, SIGCONT);
    waitpid(pid, &status, 0);
    bool ended = WIFSIGNALED(status) && WTERMSIG(status) == SIGTERM;
    CU_ASSERT_EQUAL(count, ended);
    return ended;
}

static void only_stranded_senders_of_a_standby(void)
{
    char signal_file[64];
    CU_ASSERT_PTR_NOT_NULL_FATAL(mkdtemp(data));
    snprintf(signal_file, sizeof signal_file, "%s/standby.signal", data);
    CU_ASSERT_FALSE(is_ended(SENDER, data, GONE)); /* a primary's */
    close(creat(signal_file, 0600));
    CU_ASSERT_TRUE(is_ended(SENDER, data, GONE));
    CU_ASSERT_TRUE(is_ended("postgres: 9.6/main: wal sender process postgres", data, GONE));
    CU_ASSERT_FALSE(is_ended(SENDER, data, "127.0.0.1"));
    CU_ASSERT_FALSE(is_ended(SENDER, "/", GONE));
    CU_ASSERT_FALSE(is_ended("postgres: shop shop 192.0.2.2(40000) idle", data, GONE));
    if (access("/proc/net/tcp6", R_OK) == 0) {
        CU_ASSERT_TRUE(is_ended(SENDER, data, "2001:db8::1"));
    }
    unlink(signal_file);
    rmdir(data);
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"only stranded senders of a standby", only_stranded_senders_of_a_standby},
    };
    return UNIT_MAIN("node_senders", tests);
}
