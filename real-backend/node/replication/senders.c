/* See senders.h. A server that is shutting down accepts no query, so everything is read in /proc.
 */
#include "real-backend/node/replication/senders.h"

#include "core/util/clock.h"
#include "core/util/file.h"
#include "real-backend/node/base/job.h"
#include "real-backend/node/replication/postgres.h"

#include <arpa/inet.h>
#include <glob.h>
#include <ifaddrs.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#define PERIOD_MS  250
#define LIST_MS    1000  /* between two queries for the logical senders */
#define GRACE_MS   2000  /* of a shutdown, in which a healthy consumer confirms the rest */
#define STOPPED_MS 15000 /* longer than the pause between a demotion's stop and start */

/* ---- sockets ---- */

/* `hex` is an address of /proc/net/tcp or tcp6: one or four words in the machine's byte order. */
static bool is_local(const char *hex, const struct ifaddrs *interfaces)
{
    struct in6_addr address = {0};
    size_t size = strlen(hex) / 2;
    for (size_t i = 0; i < size / 4; i++) {
        char word[9];
        snprintf(word, sizeof word, "%.8s", hex + 8 * i);
        address.s6_addr32[i] = (uint32_t)strtoul(word, NULL, 16);
    }
    bool v4 = size == 4;
    if (v4 ? address.s6_addr[0] == IN_LOOPBACKNET : IN6_IS_ADDR_V4MAPPED(&address)) {
        return true; /* no interface lists these */
    }
    for (const struct ifaddrs *at = interfaces; at != NULL; at = at->ifa_next) {
        if (at->ifa_addr == NULL || at->ifa_addr->sa_family != (v4 ? AF_INET : AF_INET6)) {
            continue;
        }
        const void *socket_address = at->ifa_addr;
        const struct sockaddr_in *in = socket_address;
        const struct sockaddr_in6 *in6 = socket_address;
        if (memcmp(v4 ? (const void *)&in->sin_addr : &in6->sin6_addr, &address, size) == 0) {
            return true;
        }
    }
    return false;
}

static bool has_socket(const glob_t *descriptors, const char *inode)
{
    for (size_t i = 0; i < descriptors->gl_pathc; i++) {
        struct stat about;
        if (stat(descriptors->gl_pathv[i], &about) == 0 && S_ISSOCK(about.st_mode) &&
            about.st_ino == strtoull(inode, NULL, 10)) {
            return true;
        }
    }
    return false;
}

static bool table_has_stranded(const char *path, const glob_t *descriptors,
                               const struct ifaddrs *interfaces)
{
    FILE *table = fopen(path, "re");
    char line[512], address[33], inode[21];
    bool found = false;
    while (table != NULL && !found && fgets(line, sizeof line, table) != NULL) {
        found = sscanf(line, "%*s %32[0-9A-F]:%*s %*s %*s %*s %*s %*s %*s %*s %20s", address,
                       inode) == 2 &&
                !is_local(address, interfaces) && has_socket(descriptors, inode);
    }
    if (table != NULL) {
        fclose(table);
    }
    return found;
}

static bool is_stranded(pid_t pid)
{
    CAU_OWNED char *pattern = xasprintf("/proc/%d/fd/*", (int)pid);
    CAU_AT_END(globfree) glob_t descriptors = {0};
    struct ifaddrs *interfaces = NULL;
    bool stranded = glob(pattern, 0, NULL, &descriptors) == 0 && getifaddrs(&interfaces) == 0 &&
                    (table_has_stranded("/proc/net/tcp", &descriptors, interfaces) ||
                     table_has_stranded("/proc/net/tcp6", &descriptors, interfaces));
    if (interfaces != NULL) {
        freeifaddrs(interfaces);
    }
    return stranded;
}

/* ---- processes ---- */

/* A server's processes work in its data directory, and show their kind in their title. */
static bool is_sender(pid_t pid, const struct stat *data)
{
    CAU_OWNED char *link = xasprintf("/proc/%d/cwd", (int)pid),
                   *path = xasprintf("/proc/%d/cmdline", (int)pid);
    struct stat cwd;
    if (stat(link, &cwd) < 0 || cwd.st_dev != data->st_dev || cwd.st_ino != data->st_ino) {
        return false;
    }
    CAU_OWNED char *title = cau_read_path(path, NODE_OUTPUT_MAX, NULL);
    return title != NULL && (strstr(title, ": walsender ") != NULL ||
                             strstr(title, ": wal sender ") != NULL); /* before version 11 */
}

unsigned pg_end_stranded_senders(const char *data)
{
    CAU_OWNED char *path = node_path("%s", data);
    struct stat about;
    if (stat(path, &about) < 0 || !postgres_is_standby(data)) {
        return 0;
    }
    glob_t processes;
    unsigned count = 0;
    bool listed = glob("/proc/[1-9]*", GLOB_NOSORT, NULL, &processes) == 0;
    for (size_t i = 0; listed && i < processes.gl_pathc; i++) {
        pid_t pid = (pid_t)strtol(processes.gl_pathv[i] + strlen("/proc/"), NULL, 10);
        count += is_sender(pid, &about) && is_stranded(pid) && kill(pid, SIGTERM) == 0;
    }
    globfree(&processes);
    return count;
}

/* `pids` has one number in each line. */
static void end_senders(const char *data, const char *pids)
{
    CAU_OWNED char *path = node_path("%s", data);
    struct stat about;
    const char *line;
    for (size_t size; stat(path, &about) == 0 && next_line(&pids, &line, &size);) {
        pid_t pid = (pid_t)strtol(line, NULL, 10);
        if (pid > 0 && is_sender(pid, &about)) {
            kill(pid, SIGTERM);
        }
    }
}

/* ---- the request ---- */

/* Watches until the server has stopped for good, or is a standby that has no stop ahead. Only
 * Pacemaker's stop of a standby can meet stranded senders. */
static void watch_server(const struct postgres_server *server, const struct node_job *job)
{
    static const char list_consumers[] =
        "select active_pid from pg_replication_slots where slot_type = 'logical' and active";
    CAU_OWNED char *consumers = NULL;
    cau_msec now = clock_monotonic_ms(), seen_at = now, served_at = now, list_at = now;
    cau_msec limit = now + (cau_msec)job->request->limit_s * 1000;
    bool was_standby = false;
    for (; now < cau_msec_min(limit, seen_at + STOPPED_MS); now = clock_monotonic_ms()) {
        CAU_OWNED char *status = node_read("%s/postmaster.pid", server->data), *why = NULL;
        bool is_stopping = strstr(wire_text(status), "\nstopping") != NULL;
        was_standby |= status != NULL && !is_stopping && postgres_is_standby(server->data);
        if (was_standby && (status == NULL || job->kind != KIND_PACEMAKER)) {
            return;
        }
        if (status != NULL) {
            seen_at = now;
            pg_end_stranded_senders(server->data);
        }
        served_at = is_stopping ? served_at : now;
        if (now - served_at >= GRACE_MS) {
            end_senders(server->data, wire_text(consumers));
        } else if (status != NULL && !is_stopping && now >= list_at) {
            char *pids = postgres_query(server, list_consumers, &why);
            if (pids != NULL) {
                cau_replace(&consumers, pids);
            }
            list_at = now + LIST_MS;
        }
        poll(NULL, 0, PERIOD_MS);
    }
}

static void start_watch(const struct postgres_server *server, void *job)
{
    if (fork() == 0) {
        watch_server(server, job);
        _exit(0);
    }
}

/* Goes on until the servers have stopped, also if the coordinator dies. */
void node_demoting(struct node_job *job)
{
    postgres_visit_servers(job->kind, start_watch, job);
    while (wait(NULL) > 0) {
    }
    node_say_ok(job);
}
