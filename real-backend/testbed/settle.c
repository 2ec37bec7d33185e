/* When is a cluster ready? When each node says so by itself: the others may not have noticed yet
 * that one is gone or not yet back. */
#include "core/driver/exit.h"
#include "core/util/file.h"
#include "core/util/json.h"
#include "core/util/owned.h"
#include "core/util/strv.h"
#include "real-backend/testbed/base/spawn.h"
#include "real-backend/testbed/room/node.h"
#include "real-backend/testbed/room/room.h"
#include "real-backend/testbed/testbed.h"
#include "real-backend/testbed/up.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#define WORDS_MAX 16

/* Past the network if the node's namespaces are this user's to enter, else by ssh: the words are
 * all ours, and mean the same to a shell. Returns the exit status. */
static int run_on(const char *state, const char *node, const char *const argv[], int into)
{
    CAU_OWNED char *why = NULL;
    int status = -1, pidfd = tb_order_file(state, &why, "enter %s", node);
    pid_t pid = pidfd < 0 ? -1 : tb_run_in(pidfd, geteuid() != 0, argv, into, true);
    while (pid > 0 && waitpid(pid, &status, 0) < 0 && errno == EINTR) {
    }
    if (pidfd >= 0) {
        close(pidfd);
    }
    if (pid > 0 && WIFEXITED(status) && WEXITSTATUS(status) == 126) {
        CAU_OWNED char *config = xasprintf("%s/ssh_config", state);
        const char *words[WORDS_MAX + 5] = {"ssh", "-F", config, node};
        for (size_t i = 0; i < WORDS_MAX && argv[i] != NULL; i++) {
            words[i + 4] = argv[i];
        }
        status = tb_spawn(words, into, &why);
    }
    return status;
}

char *tb_node_output(const char *state, const char *node, const char *const argv[])
{
    char *printed = NULL;
    int into = memfd_create("printed", MFD_CLOEXEC);
    if (into >= 0 && run_on(state, node, argv, into) == 0 && lseek(into, 0, SEEK_SET) == 0) {
        printed = cau_read_all(into, INT32_MAX, &(size_t){0});
    }
    if (into >= 0) {
        close(into);
    }
    return printed;
}

static unsigned count(const char *text, const char *what)
{
    unsigned found = 0;
    for (; (text = strstr(text, what)) != NULL; text++) {
        found++;
    }
    return found;
}

static bool sees_all(const char *state, const char *node, unsigned nodes)
{
    const char *const argv[] = {"timeout", "5", "crm_mon", "-1", "--output-as=xml", NULL};
    CAU_OWNED char *view = tb_node_output(state, node, argv);
    const char *dc = view == NULL ? NULL : strstr(view, "<current_dc ");
    const char *quorum = dc == NULL ? NULL : strstr(dc, "with_quorum=\"true\"");
    return quorum != NULL && quorum < dc + strcspn(dc, ">") &&
           count(view, "online=\"true\"") == nodes && count(view, "unclean=\"true\"") == 0 &&
           count(view, "pending=\"true\"") == 0;
}

/* The witness, when it is there, votes for this node. */
static bool has_witness(const char *state, const char *node)
{
    const char *const argv[] = {"timeout", "5", "corosync-quorumtool", "-s", NULL};
    CAU_OWNED char *view = tb_node_output(state, node, argv);
    return view != NULL && count(view, " A,V,") > 0;
}

/* Nothing would be done now, and nothing is under way. */
static bool idle(const char *state, const char *node)
{
    const char *const simulate[] = {"timeout",         "5", "crm_simulate", "-L", "-S",
                                    "--output-as=xml", NULL};
    const char *const query[] = {"timeout", "5", "cibadmin", "-Q", "-l", NULL};
    CAU_OWNED char *planned = tb_node_output(state, node, simulate),
                   *cib = tb_node_output(state, node, query);
    return planned != NULL && cib != NULL && count(planned, "<rsc_action ") == 0 &&
           count(planned, "<pseudo_action ") == 0 && count(planned, "<fencing_action ") == 0 &&
           count(cib, "op-status=\"-1\"") == 0;
}

static const char *missing_for_patroni(const char *state, const cJSON *nodes, const char **ret_node)
{
    const char *const argv[] = {"timeout", "20", "tb-patroni", "ready", NULL};
    JSON_FOR_EACH (n, nodes) {
        if (!streq(tb_text(n, "power"), "on")) {
            continue;
        }
        *ret_node = tb_text(n, "name");
        CAU_OWNED char *output = tb_node_output(state, *ret_node, argv);
        if (output == NULL) {
            return "has no healthy etcd, or is neither the primary nor a streaming replica";
        }
    }
    return NULL;
}

/* Why not yet, or NULL when it is ready. */
static const char *missing(const char *state, const cJSON *status, unsigned nodes_wanted,
                           const char **ret_node)
{
    const cJSON *nodes = json_get(status, "nodes");
    const bool witness = strcmp(tb_text(status, "witness"), "on") == 0;
    const char *first = NULL;
    unsigned powered = 0;
    JSON_FOR_EACH (n, nodes) {
        *ret_node = tb_text(n, "name");
        powered += strcmp(tb_text(n, "power"), "on") == 0;
        if (strcmp(tb_text(n, "power"), "dark") == 0) {
            return "is not back yet";
        }
        if (strcmp(tb_text(n, "power"), "on") == 0 && strcmp(tb_text(n, "state"), "running") != 0 &&
            strcmp(tb_text(n, "state"), "degraded") != 0) {
            return "has not started up";
        }
    }
    if (powered < nodes_wanted) {
        *ret_node = "the testbed";
        return "has nodes that are powered off; see the file log in its state directory";
    }
    if (json_get_bool(status, "patroni")) {
        return missing_for_patroni(state, nodes, ret_node);
    }
    JSON_FOR_EACH (n, nodes) {
        if (strcmp(tb_text(n, "power"), "on") == 0) {
            *ret_node = tb_text(n, "name");
            first = first == NULL ? *ret_node : first;
            if (!sees_all(state, *ret_node, powered)) {
                return "does not see all nodes and quorum";
            }
            if (witness && !has_witness(state, *ret_node)) {
                return "does not have the witness's vote";
            }
        }
    }
    *ret_node = first;
    return first == NULL || idle(state, first) ? NULL : "reports that the cluster is still busy";
}

int tb_settle(const char *state, unsigned nodes, int64_t patience_ms, char **reterr_why)
{
    const int64_t until = clock_monotonic_ms() + patience_ms;
    for (;;) {
        JSON_OWNED *json = tb_status(state, reterr_why);
        if (json == NULL) {
            return CAU_EXIT_FAILED;
        }
        const char *node = "", *what = missing(state, json, nodes, &node);
        if (what == NULL) {
            return 0;
        }
        if (clock_monotonic_ms() > until) {
            *reterr_why =
                xasprintf("after %lld s %s %s", (long long)patience_ms / 1000, node, what);
            return CAU_EXIT_FAILED;
        }
        usleep(json_get_bool(json, "patroni") ? 900000 : 200000); /* its check costs more */
    }
}
