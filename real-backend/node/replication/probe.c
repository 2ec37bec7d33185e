/* The watcher's side of the replication probe, and the loop of its worker: see probe.h.
 *
 * The worker is started once a PostgreSQL process is seen on the node. It reports every few
 * seconds, and at once when it is sent a serial number. Each report is one packet,
 * "SERIAL\nREPORT", with the newest number that the worker had received before it began. */
#include "real-backend/node/replication/probe.h"

#include "core/util/clock.h"
#include "real-backend/node/base/job.h"
#include "real-backend/node/replication/postgres.h"

#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#define PERIOD_MS  2000 /* between two reports that nobody requested */
#define SEARCH_MS  5000 /* between two searches for a database */
#define TIMEOUT_MS 3500 /* for a requested report; the coordinator waits 5 s for a look */
#define PACKET_MAX 65536
#define WORKER_FD  3

#define UNKNOWN(why) PROBE_ANY "\t" PROBE_ANY "\tcannot be checked: " why "\n"

/* ---- the worker ---- */

static void run_worker(void)
{
    struct postgres postgres = {0};
    uint64_t serial = 0;
    while (!node_canceled()) {
        ssize_t got;
        do {
            got = recv(WORKER_FD, &serial, sizeof serial, MSG_DONTWAIT);
        } while (got > 0);
        if (got == 0) {
            break;
        }
        CAU_TEXT(packet);
        cau_text_printf(&packet, "%" PRIu64 "\n", serial);
        postgres_report(&postgres, &packet);
        if (send(WORKER_FD, packet.data, packet.size, MSG_NOSIGNAL) < 0) {
            break;
        }
        poll(&(struct pollfd){.fd = WORKER_FD, .events = POLLIN}, 1, PERIOD_MS);
    }
    postgres_clear(&postgres);
}

/* ---- the watcher ---- */

static void start_worker(struct replication_probe *probe)
{
    int ends[2];
    probe->start_at = clock_monotonic_ms() + SEARCH_MS;
    if (probe->report == NULL && !postgres_is_running()) {
        return;
    }
    cau_replace(&probe->report, xstrdup(UNKNOWN("the primary has not been asked yet")));
    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) < 0) {
        return;
    }
    pid_t pid = fork();
    if (pid == 0) {
        dup2(ends[1], WORKER_FD);
        close_range(WORKER_FD + 1, ~0u, 0);
        fcntl(WORKER_FD, F_SETFD, FD_CLOEXEC);
        run_worker();
        _exit(0);
    }
    close(ends[1]);
    if (pid < 0) {
        close(ends[0]);
        return;
    }
    probe->worker = pid;
    probe->socket = ends[0];
    probe->requested = probe->answered = 0;
}

static void stop_worker(struct replication_probe *probe)
{
    if (probe->worker > 0) {
        close(probe->socket);
        kill(probe->worker, SIGTERM);
        waitpid(probe->worker, NULL, 0);
    }
    probe->worker = 0;
}

/* Consumes one packet. A report that was begun before the latest request is out of date. */
static void receive(struct replication_probe *probe)
{
    static char packet[PACKET_MAX + 1];
    ssize_t got = recv(probe->socket, packet, PACKET_MAX, 0);
    if (got <= 0) {
        stop_worker(probe);
        cau_replace(&probe->report, xstrdup(UNKNOWN("the process that asks the primary has died")));
        return;
    }
    char *report;
    packet[got] = '\0';
    probe->answered = strtoull(packet, &report, 10);
    if (probe->answered == probe->requested) {
        cau_replace(&probe->report, xstrdup(report + 1));
    }
}

void replication_probe_request(struct replication_probe *probe)
{
    if (probe->worker == 0) {
        start_worker(probe);
    }
    if (probe->worker != 0) {
        probe->requested++;
        probe->deadline = clock_monotonic_ms() + TIMEOUT_MS;
        send(probe->socket, &probe->requested, sizeof probe->requested,
             MSG_NOSIGNAL | MSG_DONTWAIT);
    }
}

const char *replication_probe_report(struct replication_probe *probe)
{
    if (probe->worker == 0 && clock_monotonic_ms() >= probe->start_at) {
        start_worker(probe);
    }
    while (probe->worker != 0) {
        bool pending = probe->answered != probe->requested;
        cau_msec left = pending ? cau_msec_max(0, probe->deadline - clock_monotonic_ms()) : 0;
        if (poll(&(struct pollfd){.fd = probe->socket, .events = POLLIN}, 1, (int)left) <= 0) {
            if (pending) {
                cau_replace(&probe->report,
                            xstrdup(UNKNOWN("the primary does not answer in time")));
            }
            break;
        }
        receive(probe);
    }
    return wire_text(probe->report);
}

void replication_probe_clear(struct replication_probe *probe)
{
    stop_worker(probe);
    free(probe->report);
    *probe = (struct replication_probe){0};
}
