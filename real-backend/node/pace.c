/* Asking costs a process or two, some milliseconds of a fast processor and a tenth of a second of a
 * slow one, all night long: so the pause follows what the last question cost. That includes
 * the time spent waiting: the daemons work harder for an answer than the tools do, and a busy
 * machine has less to spare.
 *
 * Two files tell for nothing that something has changed, and then nobody waits for the pause: the
 * CIB that Pacemaker writes after each change of the configuration, and the ring id that Corosync
 * writes whenever a membership forms. Neither tells of a resource that has stopped, nor of a vote
 * of a quorum device, so they are hints, and where the files are elsewhere nothing is lost but
 * time. */
#include "real-backend/node/pace.h"

#include "real-backend/node/base/job.h"

#include <sys/inotify.h>
#include <sys/resource.h>
#include <unistd.h>

#define SHARE        10 /* of the processor's time: a tenth while nothing changes */
#define LIVELY_SHARE 3
#define PAUSE_MS     100
#define LIVELY_MS    40
#define PAUSE_MAX_MS 2000
#define WAIT_FACTOR  5 /* limits the cost of a tool that hangs while a membership changes */

void pace_begin(struct pace *pace)
{
    static const char *const folders[] = {"/var/lib/pacemaker/cib", "/var/lib/corosync"};
    *pace = (struct pace){.events = inotify_init1(IN_NONBLOCK | IN_CLOEXEC)};
    for (size_t i = 0; i < ARRAY_SIZE(folders); i++) {
        CAU_OWNED char *path = node_path("%s", folders[i]);
        if (pace->events >= 0) {
            inotify_add_watch(pace->events, path, IN_CLOSE_WRITE | IN_MOVED_TO);
        }
    }
}

void pace_done(struct pace *pace)
{
    node_close(&pace->events);
}

static uint64_t used_by(int who)
{
    struct rusage usage = {0};
    getrusage(who, &usage);
    return (uint64_t)(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) * 1000000 +
           (uint64_t)(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec);
}

uint64_t pace_used(void)
{
    return used_by(RUSAGE_SELF) + used_by(RUSAGE_CHILDREN);
}

void pace_hint(struct pace *pace)
{
    char events[4096];
    while (read(pace->events, events, sizeof events) > 0) {
        pace->due = 0;
    }
}

void pace_ask(struct pace *pace, cau_msec now)
{
    pace->asked_at = now;
    pace->before = pace_used();
}

void pace_asked(struct pace *pace, cau_msec now, bool lively)
{
    const uint64_t used = pace_used() - pace->before;
    const uint64_t elapsed = (uint64_t)(now - pace->asked_at) * 1000;
    const uint64_t cost = elapsed < WAIT_FACTOR * used ? elapsed : WAIT_FACTOR * used;
    pace->due = now + pace_pause(cost, lively);
}

cau_msec pace_pause(uint64_t used, bool lively)
{
    cau_msec share = lively ? LIVELY_SHARE : SHARE;
    cau_msec pause = ((cau_msec)used * (share - 1) + 999) / 1000;
    return cau_msec_min(cau_msec_max(pause, lively ? LIVELY_MS : PAUSE_MS), PAUSE_MAX_MS);
}
