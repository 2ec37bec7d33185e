/* A helper that may not execute itself, as under fapolicyd, names the cause and the remedy. Here a
 * seccomp filter gives the same error. */
#include "real-backend/node/base/job.h"
#include "real-backend/node/plugin/plugin.h"
#include "tests/lib/unit.h"

#include <errno.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

static bool deny_exec(void)
{
    struct sock_filter filter[] = {
        BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, nr)),
        BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, SYS_execve, 0, 1),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | EPERM),
        BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW),
    };
    struct sock_fprog program = {sizeof filter / sizeof *filter, filter};
    return prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 &&
           prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, &program) == 0;
}

static void exec_is_denied(void)
{
    struct plugin_request request = {.verb = PLUGIN_SCAN, .run = "", .node = ""};
    CAU_AT_END(plugin_end_done) struct plugin_end end = {0};
    plugin_order_run(&(struct plugin_order){.name = "exec", .request = &request}, &end);
    CU_ASSERT_EQUAL(end.code, CAU_RC_FAILED);
    CAU_OWNED char *self = realpath("/proc/self/exe", NULL);
    CAU_OWNED char *remedy = xasprintf("fapolicyd-cli --file add %s ", self);
    CU_ASSERT(strstr(end.text, remedy) != NULL);
}

static void check_finds_it(void)
{
    int ends[2];
    char lines[4096] = "";
    struct wire_pair probe = {"plugins/self", ""};
    struct wire_request request = {.arguments = &probe, .argument_count = 1};
    CU_ASSERT_EQUAL_FATAL(pipe(ends), 0);
    node_check(&(struct node_job){.request = &request, .out = ends[1]});
    CU_ASSERT(read(ends[0], lines, sizeof lines - 1) > 0);
    CU_ASSERT(strstr(lines, "\"plugins\"") != NULL);
    CU_ASSERT(strstr(lines, "fapolicyd-cli --file add ") != NULL);
    close(ends[0]);
    close(ends[1]);
}

int main(void)
{
    static const struct unit_test tests[] = {{"execve is denied", exec_is_denied},
                                             {"check finds it", check_finds_it}};
    return deny_exec() ? unit_main("node self", tests, sizeof tests / sizeof *tests) : 77;
}
