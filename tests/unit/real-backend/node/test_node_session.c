/* A session on a node: its lines, its jobs and its watcher. */
#define _GNU_SOURCE 1
#include "tests/unit/real-backend/node/node_rig.h"

#include "core/util/file.h"

#include <errno.h>

static void test_lines(void)
{
    static const char nonsense[] =
        "{\"n\":1,\"verb\":\"Dance\"}\n\n{\"n\":1,\"verb\":\"LockRead\"}\n"
        "{\"n\":1,\"verb\":\"LockRead\"}\n";
    struct talk talk;
    talk_begin(&talk, true);
    CU_ASSERT(write(talk.down, nonsense, sizeof nonsense - 1) > 0);
    CU_ASSERT_EQUAL(end_of(&talk, 0), CAU_RC_FAILED);
    CU_ASSERT_STRING_EQUAL(talk.said.text, "verb: unknown verb \"Dance\"");
    CU_ASSERT_EQUAL(end_of(&talk, 0), CAU_RC_FAILED);
    /* the doubled n is refused at once, the first is carried out */
    uint8_t one = end_of(&talk, 1), other = end_of(&talk, 1);
    CU_ASSERT((one == CAU_RC_OK && other == CAU_RC_FAILED) ||
              (one == CAU_RC_FAILED && other == CAU_RC_OK));
    talk.n = 1;
    for (int i = 0; i < 50; i++) { /* many at once: each its one end */
        send_request(&talk, (struct wire_request){.verb = WIRE_LOCK_READ});
    }
    unsigned ends = 0;
    while (ends < 50 && next(&talk)) {
        ends += talk.said.kind == WIRE_END;
    }
    CU_ASSERT_EQUAL(ends, 50);
    talk_end(&talk);
}

/* A machine alone: lock, marks and requests live in a file, and two sessions see the same. */
static void test_clusterless(void)
{
    struct talk a, b;
    talk_begin(&a, true);
    talk_begin(&b, true);
    CU_ASSERT_EQUAL(swap(&a, "", HELD_1), CAU_RC_OK);
    CU_ASSERT_EQUAL(swap(&b, "", HELD_2), CAU_RC_REFUSED);
    CU_ASSERT_STRING_EQUAL(b.said.lock, HELD_1);
    CU_ASSERT_EQUAL(swap(&a, "", HELD_1), CAU_RC_REFUSED); /* the expectation is wrong now */
    struct wire_request suspend = {.verb = WIRE_SUSPEND, .key = KEY_2, .node = "x"};
    CU_ASSERT_EQUAL(ask(&b, suspend), CAU_RC_STALE);
    suspend.key = KEY_1;
    CU_ASSERT_EQUAL(ask(&a, suspend), CAU_RC_OK);
    CU_ASSERT_EQUAL(ask(&b, (struct wire_request){.verb = WIRE_ASK, .name = "Stop", .text = "me"}),
                    CAU_RC_OK);
    CU_ASSERT_EQUAL(ask(&b, (struct wire_request){.verb = WIRE_WATCH, .cluster = true}), CAU_RC_OK);
    const struct wire_look *look = look_of(&b);
    CU_ASSERT_TRUE(look->has_cluster);
    CU_ASSERT_PTR_NOT_NULL(strstr(look->cluster.store, "\"standby\":true"));
    CU_ASSERT_PTR_NOT_NULL(strstr(look->cluster.store, "\"request\":\"1:me:Stop\""));
    CU_ASSERT_STRING_EQUAL(look->node.startup, "running");
    CU_ASSERT_EQUAL(ask(&a, (struct wire_request){.verb = WIRE_ACK, .target = 1}), CAU_RC_OK);
    look = look_of(&b); /* it is told without being asked for */
    CU_ASSERT_PTR_NOT_NULL(strstr(look->cluster.store, "\"ack\":1"));
    CU_ASSERT_EQUAL(ask(&a, (struct wire_request){.verb = WIRE_RESUME, .key = KEY_1, .node = "x"}),
                    CAU_RC_OK);
    CU_ASSERT_EQUAL(swap(&a, HELD_1, HELD_2), CAU_RC_OK);
    talk_end(&a);
    talk_end(&b);
}

/* The coordinator goes away: the session ends, the script goes on to its end. */
static void test_left_alone(void)
{
    struct talk talk;
    char text[600], byte;
    char *begun = node_path("/begun"), *go = node_path("/go"), *done = node_path("/done");
    CU_ASSERT_EQUAL(mkfifo(begun, 0600) + mkfifo(go, 0600) + mkfifo(done, 0600), 0);
    cluster(HELD_2, "0", true);
    talk_begin(&talk, false);
    snprintf(text, sizeof text, "echo >%s; read x <%s; echo told; echo told >&2; echo >%s", begun,
             go, done);
    send_request(&talk, (struct wire_request){
                            .verb = WIRE_SCRIPT, .key = KEY_2, .name = "post", .text = text});
    int fd = open(begun, O_RDONLY | O_CLOEXEC);
    CU_ASSERT_EQUAL(read(fd, &byte, 1), 1);
    close(fd);
    talk_end(&talk);
    fd = open(go, O_WRONLY | O_CLOEXEC);
    CU_ASSERT_EQUAL(write(fd, "\n", 1), 1);
    close(fd);
    fd = open(done, O_RDONLY | O_CLOEXEC);
    CU_ASSERT_EQUAL(read(fd, &byte, 1), 1);
    close(fd);
    free(begun);
    free(go);
    free(done);
}

static void test_files(void)
{
    struct wire_request save = {.verb = WIRE_SAVE,
                                .key = KEY_2,
                                .run = RUN,
                                .name = "report.json",
                                .text = "{\"a\":\"\\n\"}\n"};
    struct talk talk;
    talk_begin(&talk, false);
    cluster(HELD_2, "0", true);
    CU_ASSERT_EQUAL(ask(&talk, save), CAU_RC_OK);
    static const char *const bad[] = {"", ".", "..", "../x", ".hidden", "a/b", "a b"};
    for (size_t i = 0; i < sizeof bad / sizeof *bad; i++) {
        save.name = bad[i];
        CU_ASSERT_EQUAL(ask(&talk, save), CAU_RC_FAILED);
    }
    save.name = "x";
    save.run = "../../etc";
    CU_ASSERT_EQUAL(ask(&talk, save), CAU_RC_FAILED);
    uint64_t n = send_request(&talk, (struct wire_request){.verb = WIRE_FETCH, .run = RUN});
    CU_ASSERT_TRUE(next(&talk));
    CU_ASSERT_EQUAL(talk.said.kind, WIRE_NOTE);
    CU_ASSERT_STRING_EQUAL(talk.said.name, "report.json");
    CU_ASSERT_STRING_EQUAL(talk.said.text, "{\"a\":\"\\n\"}\n");
    CU_ASSERT_EQUAL(end_of(&talk, n), CAU_RC_OK);
    talk_end(&talk);
}

/* SPEC 4.4: what nobody can read any more goes, but only where that is wanted. */
static void test_damaged(void)
{
    static const struct {
        const char *run, *text;
        bool good;
    } reports[] = {
        {"00000000-0000-4000-8000-000000000001", "{\"ClusterResult\": {\"Notes\": [1.5, null]}}\n",
         true},
        {"00000000-0000-4000-8000-000000000002", "{\"ClusterResult\": {", false},
        {"00000000-0000-4000-8000-000000000003", "", false},
        {"00000000-0000-4000-8000-000000000004", "[]", false},
        {"00000000-0000-4000-8000-000000000005", "{} and more", false},
    };
    struct wire_request save = {.verb = WIRE_SAVE, .key = KEY_2};
    struct talk talk;
    talk_begin(&talk, false);
    cluster(HELD_2, "0", true);
    for (int clear = 0; clear < 2; clear++) {
        for (size_t i = 0; i < sizeof reports / sizeof *reports && clear == 0; i++) {
            save.run = reports[i].run;
            save.name = "report.json";
            save.text = reports[i].text;
            CU_ASSERT_EQUAL(ask(&talk, save), CAU_RC_OK);
        }
        save.run = reports[1].run;
        save.name = "records-1.ndjson";
        CU_ASSERT_EQUAL(ask(&talk, save), CAU_RC_OK);
        save.run = RUN;
        save.name = "x";
        save.text = "y";
        save.clear = clear == 1;
        CU_ASSERT_EQUAL(ask(&talk, save), CAU_RC_OK);
        for (size_t i = 0; i < sizeof reports / sizeof *reports; i++) {
            char *path = node_path(NODE_STATE "/runs/%s", reports[i].run);
            CU_ASSERT_EQUAL(access(path, F_OK) == 0, reports[i].good || clear == 0 || i == 1);
            free(path);
        }
    }
    CU_ASSERT_TRUE(node_has(NODE_STATE "/runs/%s/records-1.ndjson", reports[1].run));
    CU_ASSERT_FALSE(node_has(NODE_STATE "/runs/%s/report.json", reports[1].run));
    talk_end(&talk);
}

/* A watcher tells what changed by itself; killed, it is there again and answers what was asked. */
static void test_watcher(void)
{
    struct talk talk;
    char path[100], *children;
    talk_begin(&talk, false);
    send_request(&talk, (struct wire_request){.verb = WIRE_WATCH});
    CU_ASSERT_FALSE(look_of(&talk)->node.restart_needed);
    CU_ASSERT_FALSE(talk.said.look.has_cluster);
    char *folder = node_path(NODE_RUN);
    cau_make_dirs(folder, 0700);
    free(folder);
    put("run/reboot-required", "", 0600);
    CU_ASSERT_TRUE(look_of(&talk)->node.restart_needed);
    snprintf(path, sizeof path, "/proc/%d/task/%d/children", talk.pid, talk.pid);
    children = cau_read_path(path, NODE_OUTPUT_MAX, NULL);
    if (children != NULL) { /* not every kernel tells */
        CU_ASSERT_EQUAL(kill((pid_t)strtol(children, NULL, 10), SIGKILL), 0);
    }
    free(children);
    uint64_t n = send_request(&talk, (struct wire_request){.verb = WIRE_LOOK});
    while (look_of(&talk)->asked != n && !feof(talk.lines)) {
    }
    CU_ASSERT_EQUAL(end_of(&talk, n), CAU_RC_OK);
    talk_end(&talk);
}

static const struct unit_test tests[] = {
    {"the stand-ins", make_tools},
    {"lines that are none, and many at once", test_lines},
    {"a machine without Pacemaker", test_clusterless},
    {"the coordinator goes away", test_left_alone},
    {"files of a run", test_files},
    {"damaged reports", test_damaged},
    {"the watcher", test_watcher},
};

int main(void)
{
    return rig_main("node session", tests, sizeof tests / sizeof *tests);
}
