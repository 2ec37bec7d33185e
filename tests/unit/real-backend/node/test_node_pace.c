/* How often a watcher may ask the cluster's tools, and what it need not wait for. */
#include "core/util/file.h"
#include "real-backend/node/pace.h"
#include "tests/unit/real-backend/node/node_rig.h"

#include <poll.h>
#include <sys/resource.h>
#include <time.h>

/* A tenth of the processor at most while nothing changes, and ordinary machines are seen within
 * 0.3 s: a question costs them less than 20 ms. */
static void shares(void)
{
    for (uint64_t ms = 0; ms <= 200; ms += 10) {
        cau_msec quiet = pace_pause(ms * 1000, false), lively = pace_pause(ms * 1000, true);
        CU_ASSERT(quiet >= 9 * (cau_msec)ms);
        CU_ASSERT(lively >= 2 * (cau_msec)ms && lively <= quiet);
        CU_ASSERT(ms > 20 || quiet <= 200);
    }
    CU_ASSERT_EQUAL(pace_pause(60000000, false), 2000); /* however slow: it goes on looking */
}

/* What the tools use counts, not only this process. */
static void tools_count(void)
{
    const char *const argv[] = {"sh", "-c", "i=0; while [ $i -lt 9999 ]; do i=$((i+1)); done",
                                NULL};
    struct rusage tools = {0};
    struct pace pace = {.events = -1};
    pace_ask(&pace, 0);
    while (tools.ru_utime.tv_sec == 0 && tools.ru_utime.tv_usec < 20000) {
        struct node_tool tool = {.argv = argv};
        CU_ASSERT_EQUAL_FATAL(node_tool_run(&tool), 0);
        node_tool_done(&tool);
        getrusage(RUSAGE_CHILDREN, &tools);
    }
    pace_asked(&pace, 1000, false);
    CU_ASSERT(pace.due >= 1000 + 9 * 20);
}

/* Returns the pause after a question that used 50 ms of processor time. */
static cau_msec pause_after(cau_msec elapsed)
{
    struct pace pace = {.events = -1};
    pace_ask(&pace, 0);
    pace.before -= 50000;
    pace_asked(&pace, elapsed, true);
    return pace.due - elapsed;
}

static void waiting_counts(void)
{
    CU_ASSERT_EQUAL(pause_after(50), 100);
    CU_ASSERT_EQUAL(pause_after(200), 400);
    CU_ASSERT(pause_after(3000) < 1000); /* a hanging tool does not blind the watcher */
}

static void hints(void)
{
    static const char *const files[] = {"var/lib/pacemaker/cib/cib.xml",
                                        "var/lib/corosync/ringid_1"};
    struct pace pace;
    for (size_t i = 0; i < 2; i++) {
        char *folder = node_path("/%.*s", (int)(strrchr(files[i], '/') - files[i]), files[i]);
        CU_ASSERT_EQUAL(cau_make_dirs(folder, 0700), 0);
        free(folder);
    }
    pace_begin(&pace);
    for (size_t i = 0; i < 2; i++) {
        pace.due = CAU_NEVER;
        pace_hint(&pace);
        CU_ASSERT_EQUAL(pace.due, CAU_NEVER);
        put(files[i], "", 0600);
        pace_hint(&pace);
        CU_ASSERT_EQUAL(pace.due, 0);
    }
    pace_done(&pace);
}

/* Milliseconds of processor time that a process and its children have used: fields 14 to 17. */
static long used_by(pid_t pid)
{
    unsigned long own, system, tools, tools_system;
    char path[64];
    snprintf(path, sizeof path, "/proc/%d/stat", pid);
    char *text = cau_read_path(path, NODE_OUTPUT_MAX, NULL);
    const char *rest = text == NULL ? NULL : strrchr(text, ')');
    int got = rest == NULL
                  ? 0
                  : sscanf(rest, ") %*c %*s %*s %*s %*s %*s %*s %*s %*s %*s %*s %lu %lu %lu %lu",
                           &own, &system, &tools, &tools_system);
    free(text);
    return got != 4 ? 0 : (long)(own + system + tools + tools_system) * 1000 / sysconf(_SC_CLK_TCK);
}

static void wait_for_questions(size_t count)
{
    size_t size = 0;
    while (size < count) {
        char *asked = get("asked");
        size = asked == NULL ? 0 : strlen(asked);
        free(asked);
        poll(NULL, 0, 10);
    }
}

/* A watcher whose tools are slow. On a busy machine its share is smaller still. */
static void watcher(void)
{
    static const char *const others[] = {"bin/crm_mon", "bin/crm_simulate", "bin/corosync-cmapctl"};
    struct timespec begun, ended;
    struct talk talk;
    char path[100];
    cluster(HELD_1, "0", true);
    put("bin/cibadmin",
        "#!/bin/sh\ncase \"$*\" in *--no-children*)\n"
        "    i=0; while [ $i -lt 100000 ]; do i=$((i+1)); done\n"
        "    printf x >>$CAUCUS_NODE_ROOT/asked ;;\nesac\necho '<cib epoch=\"1\">'\n",
        0700);
    for (size_t i = 0; i < 3; i++) {
        put(others[i], "#!/bin/sh\necho x\n", 0700);
    }
    talk_begin(&talk, false);
    send_request(&talk, (struct wire_request){.verb = WIRE_WATCH, .cluster = true});
    look_of(&talk);
    snprintf(path, sizeof path, "/proc/%d/task/%d/children", talk.pid, talk.pid);
    char *children = cau_read_path(path, NODE_OUTPUT_MAX, NULL);
    if (children != NULL) { /* not every kernel tells */
        pid_t pid = (pid_t)strtol(children, NULL, 10);
        wait_for_questions(2);
        long used = used_by(pid);
        clock_gettime(CLOCK_MONOTONIC, &begun);
        wait_for_questions(6);
        clock_gettime(CLOCK_MONOTONIC, &ended);
        used = used_by(pid) - used;
        CU_ASSERT(used > 0);
        CU_ASSERT(used * 5 <
                  (ended.tv_sec - begun.tv_sec) * 1000 + (ended.tv_nsec - begun.tv_nsec) / 1000000);
    }
    free(children);
    talk_end(&talk);
}

static const struct unit_test tests[] = {
    {"the stand-ins", make_tools},
    {"tools count", tools_count}, /* before others have run tools */
    {"shares", shares},
    {"waiting counts", waiting_counts},
    {"hints", hints},
    {"a watcher", watcher},
};

int main(void)
{
    return rig_main("node pace", tests, sizeof tests / sizeof *tests);
}
