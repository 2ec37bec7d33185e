/* The watcher's side of the replication probe, and the loop of its worker: see probe.h.
 *
 * The worker is started once a database's process is seen on the node. It reports every few
 * seconds, and at once when it is sent a serial number. Each report is one packet,
 * "SERIAL VALID_MS\nREPORT", with the newest number that the worker had received before it began,
 * and the time after which the next report is late. */
#include "real-backend/node/replication/probe.h"

#include "core/util/clock.h"
#include "real-backend/node/base/job.h"
#include "real-backend/node/patroni/unit.h"
#include "real-backend/node/replication/client.h"
#include "real-backend/node/replication/patroni.h"
#include "real-backend/node/replication/user_probe.h"

#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#define PERIOD_MS       2000 /* between two reports that nobody requested */
#define SEARCH_MS       5000 /* between two searches for a database */
#define TIMEOUT_MS      3500 /* for a requested report; the coordinator waits 5 s for a look */
#define SLOW_PERIOD_MS  6000 /* these two apply with a slow driver */
#define SLOW_TIMEOUT_MS 30000
#define PACKET_MAX      65536
#define WORKER_FD       3

#define UNKNOWN(why) PROBE_ANY "\t" PROBE_ANY "\t" PROBE_UNKNOWN why "\n"

struct service_probe {
    char *service;
    struct user_probe probe;
};

const char *probe_skip_prefix(const char *problem)
{
    const char *rest = skip_prefix(problem, PROBE_UNKNOWN);
    rest = rest != NULL ? rest : skip_prefix(problem, PROBE_UNABLE);
    return rest != NULL ? rest : problem;
}

enum cau_fact probe_fact_of(const char *problem)
{
    if (probe_skip_prefix(problem) != problem) {
        return CAU_FACT_UNKNOWN;
    }
    return *problem == '\0' ? CAU_FACT_GOOD : CAU_FACT_BAD;
}

/* ---- the worker ---- */

static void run_worker(bool of_patroni)
{
    struct db_instances instances = {0};
    uint64_t serial = 0;
    while (!node_canceled()) {
        ssize_t got;
        do {
            got = recv(WORKER_FD, &serial, sizeof serial, MSG_DONTWAIT);
        } while (got > 0);
        if (got == 0) {
            break;
        }
        CAU_TEXT(report);
        CAU_TEXT(packet);
        cau_msec begun = clock_monotonic_ms();
        if (of_patroni) {
            patroni_report_replication(&report);
        } else {
            db_instances_report(&instances, &report);
        }
        /* A slow client is idle for two thirds of the time at least, also on a busy node. */
        int pause_ms = instances.slow
                           ? (int)cau_msec_max(SLOW_PERIOD_MS, 2 * (clock_monotonic_ms() - begun))
                           : PERIOD_MS;
        cau_text_printf(&packet, "%" PRIu64 " %d\n%s", serial,
                        pause_ms + (instances.slow ? SLOW_TIMEOUT_MS : TIMEOUT_MS),
                        wire_text(report.data));
        if (send(WORKER_FD, packet.data, packet.size, MSG_NOSIGNAL) < 0) {
            break;
        }
        poll(&(struct pollfd){.fd = WORKER_FD, .events = POLLIN}, 1, pause_ms);
    }
    db_instances_clear(&instances);
}

/* ---- the user's probes ---- */

static void clear_user_probes(struct replication_probe *probe)
{
    for (uint32_t i = 0; i < probe->user_count; i++) {
        user_probe_clear(&probe->users[i].probe);
        free(probe->users[i].service);
    }
    free(probe->users);
    probe->users = NULL;
    probe->user_count = 0;
}

/* Starts those that are due. If files were added or removed, all begin anew. */
static void start_user_probes(struct replication_probe *probe, bool requested)
{
    CAU_OWNED char *directory = node_path(REPLICA_PROBES);
    STRV names = {0};
    node_list_dir(directory, &names);
    bool same = names.count == probe->user_count;
    for (uint32_t i = 0; same && i < names.count; i++) {
        same = streq(names.list[i], probe->users[i].service);
    }
    if (!same) {
        clear_user_probes(probe);
    }
    for (uint32_t i = 0; i < names.count; i++) {
        CAU_OWNED char *path = xasprintf(REPLICA_PROBES "/%s", names.list[i]);
        if (!same) {
            *ARRAY_APPEND(probe->users, probe->user_count) =
                (struct service_probe){.service = xstrdup(names.list[i])};
        }
        user_probe_start(&probe->users[i].probe, path, requested);
    }
}

/* Returns the PROBLEM by a user's probe, malloc'd. */
static char *collect_problem(struct user_probe *probe)
{
    if (!user_probe_collect(probe)) {
        return xstrdup(PROBE_UNKNOWN "its probe" PROBE_PENDING);
    }
    if (probe->answer == CAU_FACT_BAD) {
        return xasprintf("is not in sync%s%s", *probe->message != '\0' ? ": " : "", probe->message);
    }
    return probe->answer == CAU_FACT_GOOD ? xstrdup("")
                                          : xasprintf(PROBE_UNKNOWN "%s", probe->message);
}

/* ---- the watcher ---- */

static void start_worker(struct replication_probe *probe)
{
    int ends[2];
    probe->start_at = clock_monotonic_ms() + SEARCH_MS;
    if (probe->report == NULL &&
        (probe->of_patroni ? patroni_unit()->config == NULL : !db_is_running(false))) {
        return;
    }
    cau_replace(&probe->report, xstrdup(UNKNOWN("the primary" PROBE_PENDING)));
    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) < 0) {
        return;
    }
    pid_t pid = fork();
    if (pid == 0) {
        dup2(ends[1], WORKER_FD);
        close_range(WORKER_FD + 1, ~0u, 0);
        fcntl(WORKER_FD, F_SETFD, FD_CLOEXEC);
        run_worker(probe->of_patroni);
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
        probe->deadline = clock_monotonic_ms() + strtol(report, &report, 10);
        cau_replace(&probe->report, xstrdup(report + 1));
    }
}

void replication_probe_request(struct replication_probe *probe)
{
    if (probe->worker == 0) {
        start_worker(probe);
    }
    if (probe->worker != 0) {
        bool slow = probe->waits_for_slow && (probe->of_patroni || db_is_running(true));
        probe->requested++;
        probe->deadline = clock_monotonic_ms() + (slow ? SLOW_TIMEOUT_MS : TIMEOUT_MS);
        send(probe->socket, &probe->requested, sizeof probe->requested,
             MSG_NOSIGNAL | MSG_DONTWAIT);
    }
    start_user_probes(probe, true);
}

static const char *collect_report(struct replication_probe *probe)
{
    if (probe->worker == 0 && clock_monotonic_ms() >= probe->start_at) {
        start_worker(probe);
    }
    while (probe->worker != 0) {
        bool pending = probe->answered != probe->requested;
        cau_msec left = pending ? cau_msec_max(0, probe->deadline - clock_monotonic_ms()) : 0;
        if (poll(&(struct pollfd){.fd = probe->socket, .events = POLLIN}, 1, (int)left) <= 0) {
            if (pending || clock_monotonic_ms() >= probe->deadline) {
                cau_replace(&probe->report, xstrdup(UNKNOWN("the primary" PROBE_PENDING)));
            }
            break;
        }
        receive(probe);
    }
    return wire_text(probe->report);
}

static void append_handovers(struct cau_text *report)
{
    CAU_OWNED char *directory = node_path(HANDOVER_PROOFS);
    STRV names = {0};
    node_list_dir(directory, &names);
    for (uint32_t i = 0; i < names.count; i++) {
        CAU_OWNED char *term = node_read(HANDOVER_PROOFS "/%s", names.list[i]);
        db_append_line(report, names.list[i], PROBE_FOLLOWS, wire_text(term));
    }
}

const char *replication_probe_report(struct replication_probe *probe)
{
    CAU_TEXT(text);
    start_user_probes(probe, false);
    for (uint32_t i = 0; i < probe->user_count; i++) {
        CAU_OWNED char *problem = collect_problem(&probe->users[i].probe);
        db_append_line(&text, probe->users[i].service, PROBE_USER, problem);
    }
    append_handovers(&text);
    cau_text_say(&text, collect_report(probe));
    cau_replace(&probe->combined, cau_text_take(&text));
    return probe->combined;
}

void replication_probe_clear(struct replication_probe *probe)
{
    stop_worker(probe);
    clear_user_probes(probe);
    free(probe->combined);
    free(probe->report);
    *probe = (struct replication_probe){0};
}
