/* caucus-node: the helper on a node. It is started by a coordinator, through ssh as a rule, does
 * what it is told in lines of JSON (wire.h), and leaves nothing running but work under way. */
#include "real-backend/node/base/busy.h"
#include "real-backend/node/base/job.h"
#include "real-backend/node/base/self.h"
#include "real-backend/node/plugin/plugin.h"
#include "real-backend/node/session.h"

#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define USAGE        64
#define HELPERS_KEPT 3

static const char help[] =
    "usage: caucus-node session [OPTION]   carry out a coordinator's requests\n"
    "       caucus-node plugin NAME [--describe | --try VERB ...]\n"
    "       caucus-node --version | --hash | --help\n"
    "\n"
    "The helper program that Caucus runs on each node. A session reads requests from standard\n"
    "input and writes the results to standard output, one JSON object per line. Use\n"
    "--clusterless on a single machine without Pacemaker, and --patroni in a Patroni cluster.\n"
    "--hash prints the checksum by which a coordinator recognizes its own build of the helper.\n";

static bool is_helper(const char *name)
{
    return starts_with(name, "caucus-node-");
}

/* This program is in use; those that were not for longest are removed. */
static void forget_old_helpers(void)
{
    static const char folder[] = NODE_STATE "/bin";
    char self[PATH_MAX] = "";
    if (readlink("/proc/self/exe", self, sizeof self - 1) > 0 && starts_with(self, folder)) {
        utimensat(AT_FDCWD, self, NULL, 0);
        node_prune(folder, is_helper, HELPERS_KEPT);
    }
}

static int session(int argc, char **argv)
{
    enum cluster_kind kind = 0;
    while (kind < KIND_COUNT && !streq(argv[2], kind_words[kind].option)) {
        kind++;
    }
    if (kind == KIND_COUNT || argc > 3) {
        fprintf(stderr,
                "caucus-node: session accepts no argument other than --clusterless or --patroni\n");
        return USAGE;
    }
    forget_old_helpers();
    node_session(kind);
    return 0;
}

static int plugin(int argc, char **argv)
{
    node_cancel_watch();
    fcntl(NODE_BUSY_FD, F_SETFD, FD_CLOEXEC); /* if it is there */
    return node_plugin_main(argc, argv);
}

int main(int argc, char **argv)
{
    for (int fd = 0; fd <= 2; fd++) { /* a closed one would become somebody's pipe */
        if (fcntl(fd, F_GETFD) < 0) {
            open("/dev/null", O_RDWR);
        }
    }
    node_complete_path();
    if (argc > 1 && strcmp(argv[1], "session") == 0) {
        return session(argc, argv);
    }
    if (argc > 1 && strcmp(argv[1], "plugin") == 0) {
        return plugin(argc, argv);
    }
    if (argc == 2 && strcmp(argv[1], "--version") == 0) {
        printf("caucus-node %s\n", CAUCUS_VERSION);
        return 0;
    }
    if (argc == 2 && strcmp(argv[1], "--hash") == 0) {
        printf("%016" PRIx64 "\n", node_hash_file(PLUGIN_SELF));
        return 0;
    }
    if (argc == 2 && strcmp(argv[1], "--help") == 0) {
        fputs(help, stdout);
        return 0;
    }
    fputs(help, stderr);
    return USAGE;
}
