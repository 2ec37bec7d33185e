/* A session on a node, talked to as a coordinator does, for the test programs of the helper: each
 * has its own, so all of it is in this header. The cluster's tools are stand-ins that say what a
 * test has put into files; what they do in a real cluster the testbed shows. */
#ifndef NODE_RIG_H
#define NODE_RIG_H

#include "core/util/file.h"
#include "real-backend/node/base/job.h"
#include "real-backend/node/session.h"
#include "tests/lib/unit.h"

#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#define OWNER   "0000000000000000000000000000000a"
#define KEY_1   OWNER ":0000000000000001"
#define KEY_2   OWNER ":0000000000000002"
#define HELD_1  KEY_1 ":Held:00000000000000000000000000000007:5"
#define HELD_2  KEY_2 ":Held:00000000000000000000000000000007:5"
#define CLAIM_1 KEY_1 ":Claimed:00000000000000000000000000000007:5"
#define RUN     "12345678-9abc-def0-1234-56789abcdef0"

static char root[] = "/tmp/caucus-node-XXXXXX";

/* ---- a session and its lines ---- */

struct talk {
    FILE *lines;
    int down;
    pid_t pid;
    struct wire_said said; /* the last line read */
    struct cau_pool pool;
    uint64_t n;
};

static inline bool next(struct talk *talk)
{
    char *line = NULL, *why = NULL;
    size_t capacity = 0;
    ssize_t size = getline(&line, &capacity, talk->lines);
    cau_pool_clear(&talk->pool);
    bool fine = size > 0 && wire_read_said(line, (size_t)size, &talk->said, &talk->pool, &why);
    if (why != NULL) {
        CU_FAIL("a line that cannot be read");
        puts(why);
    }
    free(why);
    free(line);
    return fine;
}

static inline void talk_begin(struct talk *talk, bool clusterless)
{
    int down[2], up[2];
    CU_ASSERT_EQUAL_FATAL(pipe2(down, O_CLOEXEC) + pipe2(up, O_CLOEXEC), 0);
    *talk = (struct talk){.down = down[1], .pid = fork()};
    if (talk->pid == 0) {
        dup2(down[0], 0);
        dup2(up[1], 1);
        close_range(3, ~0u, 0); /* or it would keep another session's pipes open */
        node_session(clusterless ? KIND_MACHINE : KIND_PACEMAKER);
        _exit(0);
    }
    close(down[0]);
    close(up[1]);
    talk->lines = fdopen(up[0], "r");
    CU_ASSERT_PTR_NOT_NULL_FATAL(talk->lines);
    CU_ASSERT_TRUE_FATAL(next(talk));
    CU_ASSERT_EQUAL(talk->said.kind, WIRE_HELLO);
    CU_ASSERT_EQUAL(talk->said.version, WIRE_VERSION);
}

static inline void talk_end(struct talk *talk)
{
    int status;
    close(talk->down);
    CU_ASSERT_EQUAL(waitpid(talk->pid, &status, 0), talk->pid);
    CU_ASSERT_EQUAL(status, 0);
    fclose(talk->lines);
    cau_pool_done(&talk->pool);
}

static inline uint64_t send_request(struct talk *talk, struct wire_request request)
{
    struct cau_text text;
    cau_text_init(&text);
    request.n = ++talk->n;
    wire_write_request(&text, &request);
    CU_ASSERT_EQUAL(write(talk->down, text.data, text.size), (ssize_t)text.size);
    cau_text_done(&text);
    return request.n;
}

/* Reads on to the END of a request. */
static inline uint8_t end_of(struct talk *talk, uint64_t n)
{
    while (next(talk)) {
        if (talk->said.kind == WIRE_END && talk->said.n == n) {
            return talk->said.code;
        }
    }
    CU_FAIL("the session ended without an END");
    return CAU_RC_KINDS;
}

static inline uint8_t ask(struct talk *talk, struct wire_request request)
{
    return end_of(talk, send_request(talk, request));
}

/* Reads on to the next look. */
static inline const struct wire_look *look_of(struct talk *talk)
{
    while (next(talk)) {
        if (talk->said.kind == WIRE_LOOKED) {
            return &talk->said.look;
        }
    }
    CU_FAIL("the session ended without a look");
    return &talk->said.look;
}

/* ---- files of the test ---- */

static inline void put(const char *name, const char *text, mode_t mode)
{
    char path[300];
    snprintf(path, sizeof path, "%s/%s", root, name);
    CU_ASSERT_EQUAL(cau_file_replace(path, 0600, text, strlen(text)), 0);
    CU_ASSERT_EQUAL(chmod(path, mode), 0);
}

static inline char *get(const char *name)
{
    char path[300];
    snprintf(path, sizeof path, "%s/%s", root, name);
    return cau_read_path(path, NODE_OUTPUT_MAX, NULL);
}

/* What the stand-ins say: the lock in the CIB ("" = there is no answer with quorum), the exit code
 * of a write, and whether Corosync is quorate. */
static inline void cluster(const char *lock, const char *write_code, bool quorate)
{
    char text[600];
    snprintf(text, sizeof text,
             "<crm_config><cluster_property_set id=\"caucus-lock\">"
             "<nvpair id=\"caucus-lock-value\" name=\"caucus-lock\" value=\"%s\"/>"
             "<nvpair id=\"caucus-lock-progress\" name=\"caucus-progress\" value=\"YQ==\"/>"
             "</cluster_property_set></crm_config>\n",
             lock);
    put("store", text, 0600);
    put("query", *lock == '\0' ? "105" : "0", 0600);
    put("modify", write_code, 0600);
    put("quorum", quorate ? "x\nQuorate:          Yes\n" : "x\nQuorate:          No\n", 0600);
}

/* One that knows nothing, and hides that of the host. */
static inline void make_grubby(void)
{
    put("bin/grubby", "#!/bin/sh\nexit 1\n", 0700);
}

static inline void make_tools(void)
{
    char path[600];
    const char *old = getenv("PATH");
    snprintf(path, sizeof path, "%s/bin", root);
    cau_make_dirs(path, 0700);
    make_grubby();
    put("bin/cibadmin",
        "#!/bin/sh\n"
        "case $1 in\n"
        "--modify) echo \"$3\" >>$CAUCUS_NODE_ROOT/wrote; cat >>$CAUCUS_NODE_ROOT/wrote\n"
        "    exit $(cat $CAUCUS_NODE_ROOT/modify) ;;\n"
        "--upgrade) echo upgrade >>$CAUCUS_NODE_ROOT/wrote; exit $(cat $CAUCUS_NODE_ROOT/modify) "
        ";;\n"
        "--delete-all) echo \"delete $4\" >>$CAUCUS_NODE_ROOT/wrote ;;\n"
        "*) cat $CAUCUS_NODE_ROOT/store; exit $(cat $CAUCUS_NODE_ROOT/query) ;;\n"
        "esac\n",
        0700);
    put("bin/corosync-quorumtool", "#!/bin/sh\ncat $CAUCUS_NODE_ROOT/quorum\n", 0700);
    put("bin/systemctl",
        "#!/bin/sh\necho \"$*\" >>$CAUCUS_NODE_ROOT/systemctl\n"
        "[ $1 != is-system-running ] || cat $CAUCUS_NODE_ROOT/startup\n",
        0700);
    put("startup", "running\n", 0600);
    put("bin/dpkg-query",
        "#!/bin/sh\n[ ! -e $CAUCUS_NODE_ROOT/packages ] || cat $CAUCUS_NODE_ROOT/packages\n", 0700);
    snprintf(path, sizeof path, "%s/bin:%s", root, old == NULL ? "/usr/bin:/bin" : old);
    setenv("PATH", path, 1);
    setenv("CAUCUS_NODE_ROOT", root, 1);
}

static inline uint8_t swap(struct talk *talk, const char *expect, const char *want)
{
    return ask(talk, (struct wire_request){
                         .verb = WIRE_LOCK_WRITE, .expect = expect, .want = want, .progress = ""});
}

/* The whole of main; the first of the tests is make_tools. */
static inline int rig_main(const char *suite, const struct unit_test *tests, size_t count)
{
    const char *const clean[] = {"rm", "-r", root, NULL};
    struct node_tool tool = {.argv = clean};
    if (mkdtemp(root) == NULL) {
        return 77;
    }
    signal(SIGPIPE, SIG_IGN);
    int code = unit_main(suite, tests, count);
    if (node_tool_run(&tool) == 0) {
        node_tool_done(&tool);
    }
    return code;
}

#endif
