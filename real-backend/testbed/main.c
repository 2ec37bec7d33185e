/* caucus-testbed: what the front runs for `caucus testbed`. */
#include "core/cli/command.h"
#include "core/cli/help.h"
#include "core/cli/wrap.h"
#include "real-backend/testbed/testbed.h"
#include "real-backend/testbed/up.h"

#include <stdio.h>
#include <string.h>

#define ANY 1000000 /* arguments */

static const struct subcommand {
    const char *name;
    int (*run)(int argc, char **argv);
    int least, most; /* arguments; most < 0: it reads them, and --help, by its own cau_command */
    const char *usage, *what;
} commands[] = {
    {"up", tb_cmd_up, 0, -1, "up [SCENARIO | --nodes N --sites K] [OPTION]...",
     "start the scenario's nodes, or N example nodes, and wait until they form a cluster"},
    {"status", tb_cmd_status, 0, -1, "status [--format json]", "list the nodes and their faults"},
    {"wait", tb_cmd_wait, 0, 1, "wait [SECONDS]",
     "wait until the nodes that are powered on form one idle cluster again"},
    {"shell", tb_cmd_shell, 1, ANY, "shell NODE [COMMAND [ARGUMENT]...]",
     "run a command on a node, even if its network is down; exit code 126 if that is impossible"},
    {"fault", tb_cmd_fault, 0, ANY, "fault WHOM KIND [DELAY]",
     "inject a fault; without arguments, list the kinds of fault"},
    {"heal", tb_cmd_heal, 0, 1, "heal [NODE]", "end the faults on one node, or all faults"},
    {"order", tb_cmd_order, 1, ANY, "order WORD...",
     "control power and network directly: kill NODE, on NODE, off NODE, reset NODE, hang NODE, "
     "wake NODE, cut NODE, join NODE, split SITES, unsplit, fence NODE reboot, ..."},
    {"run", tb_cmd_run, 0, -1, "run SCENARIO [--out DIR]",
     "run a scenario on real nodes, and compare the result with its expectations"},
    {"connect", tb_cmd_connect, 0, ANY, "connect [--state DIRECTORY] NODE",
     "connect to a node's ssh port; the testbed's ssh_config uses this as its ProxyCommand"},
    {"down", tb_cmd_down, 0, 0, "down", "stop the nodes and remove the testbed"},
};

static int help(FILE *file, int code)
{
    fputs("usage: caucus testbed COMMAND [ARGUMENT]...\n\n"
          "Runs a cluster of real Pacemaker or Patroni nodes on this machine.\n",
          file);
    cau_print_examples(file, "testbed");
    fputs("\nCommands:\n", file);
    for (size_t i = 0; i < ARRAY_SIZE(commands); i++) {
        fprintf(file, "  caucus testbed %s\n        ", commands[i].usage);
        cau_wrap(file, commands[i].what, 8, 8);
    }
    fputs("\nEnvironment:\n"
          "  CAUCUS_TESTBED           the state directory, which must be new or empty for\n"
          "                           `up`; by default `up` creates one, and the other\n"
          "                           commands find it\n"
          "  CAUCUS_TESTBED_OWNER     the default for `up --owner`\n"
          "  CAUCUS_TESTBED_SUITE     the default for `up --suite`\n"
          "  CAUCUS_TESTBED_PACKAGES  the default for `--packages`\n"
          "  CAUCUS_TESTBED_UNTIDY    1 makes `up --untidy` the default\n"
          "  CAUCUS_TESTBED_MIRROR    the Debian mirror from which the base image is built\n\n"
          "Exit code: 0 success; 1 failure; 64 usage error; 65 the testbed does not\n"
          "support the scenario; 77 this machine cannot run a testbed.\n",
          file);
    return code;
}

static int run(const struct subcommand *command, int argc, char **argv)
{
    bool asked = cau_is_help(argv[1]);
    if (command->most < 0 || (!asked && argc > command->least && argc <= command->most + 1)) {
        return command->run(argc, argv);
    }
    cau_wrap_stream(&stdout);
    fprintf(asked ? stdout : stderr, "usage: caucus testbed %s\n        ", command->usage);
    cau_wrap(asked ? stdout : stderr, command->what, 8, 8);
    return asked ? 0 : CAU_EXIT_USAGE;
}

int main(int argc, char **argv)
{
    cau_talk_begin();
    if (argc < 2) {
        return help(stderr, CAU_EXIT_USAGE);
    }
    if (cau_is_help(argv[1]) || strcmp(argv[1], "help") == 0) {
        cau_wrap_stream(&stdout);
        return cau_talk_end(help(stdout, 0));
    }
    for (size_t i = 0; i < ARRAY_SIZE(commands); i++) {
        if (strcmp(argv[1], commands[i].name) == 0) {
            return cau_talk_end(run(&commands[i], argc - 1, argv + 1));
        }
    }
    return cau_usage_error("testbed", "%s: unknown command; see `caucus testbed --help`", argv[1]);
}
