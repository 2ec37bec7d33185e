/* caucus testbed status, order, shell and connect. */
#include "core/cli/command.h"
#include "core/util/json.h"
#include "core/util/owned.h"
#include "core/util/strv.h"
#include "real-backend/testbed/room/node.h"
#include "real-backend/testbed/testbed.h"
#include "real-backend/testbed/up.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

static void print_table(const char *state, const cJSON *json)
{
    printf("%-16s %-12s %-12s %-6s %-10s %5s\n", "NODE", "SITE", "ADDRESS", "POWER", "STATE",
           "BOOTS");
    JSON_FOR_EACH (n, json_get(json, "nodes")) {
        printf("%-16s %-12s %-12s %-6s %-10s %5.0f%s%s\n", tb_text(n, "name"), tb_text(n, "site"),
               tb_text(n, "address"), tb_text(n, "power"), tb_text(n, "state"),
               json_get_number(n, "boots", 0), json_get_bool(n, "cut") ? "  cable out" : "",
               json_get_bool(n, "full") ? "  disk full" : "");
    }
    if (strcmp(tb_text(json, "witness"), "none") != 0) {
        printf("witness: %s\n", tb_text(json, "witness"));
    }
    printf("state directory: %s\n", state);
}

static int status(void *request)
{
    const bool json_wanted = *(const bool *)request;
    char *why = NULL;
    CAU_OWNED char *state = tb_state(&why);
    CAU_OWNED char *answer = state == NULL ? NULL : tb_order(state, &why, "status");
    JSON_OWNED *json = answer == NULL ? NULL : json_parse(answer, strlen(answer), &why);
    if (json != NULL && json_wanted) {
        puts(answer);
    } else if (json != NULL) {
        print_table(state, json);
    }
    return json != NULL ? 0 : cau_say_why("testbed status", why, CAU_EXIT_FAILED);
}

int tb_cmd_status(int argc, char **argv)
{
    static const struct cau_flag flags[] = {
        {"--format", "text|json", "the output format [text]", CAU_FLAG_SECOND, .offset = 0},
    };
    static const struct cau_command command = {
        .name = "testbed status",
        .usage = "testbed status [--format text|json]",
        .about = "Lists the testbed's nodes with their power, their state and their faults.",
        CAU_FLAGS(flags),
        .run = status,
    };
    (void)argc;
    return cau_command_run(&command, &(bool){false}, argv + 1);
}

int tb_cmd_order(int argc, char **argv)
{
    char *why = NULL;
    CAU_TEXT(line);
    for (int i = 1; i < argc; i++) {
        cau_text_printf(&line, i == 1 ? "%s" : " %s", argv[i]);
    }
    CAU_OWNED char *state = tb_state(&why);
    CAU_OWNED char *answer = state == NULL ? NULL : tb_order(state, &why, "%s", line.data);
    if (answer == NULL) {
        return cau_say_why("testbed order", why, CAU_EXIT_FAILED);
    }
    if (*answer != '\0') {
        puts(answer);
    }
    return 0;
}

/* By ssh, when the namespaces are not this user's to enter: there a shell reads the command. */
static int shell_by_ssh(const char *state, int argc, char **argv)
{
    STRV words = {0};
    strv_split(&words, "ssh -F", " ");
    strv_addf(&words, "%s/ssh_config", state);
    for (int i = 1; i < argc; i++) {
        strv_add(&words, argv[i]);
    }
    execvp("ssh", words.list);
    return cau_say_why("testbed shell", xasprintf("ssh: %s", strerror(errno)), CAU_EXIT_FAILED);
}

int tb_cmd_shell(int argc, char **argv)
{
    static const char *const on_terminal[] = {"script", "-q", "-c", "bash -l", "/dev/null", NULL};
    static const char *const plain[] = {"bash", "-l", NULL};
    char *why = NULL;
    if (*argv[1] == '-') {
        return cau_usage_error("testbed shell", "%s: expected the name of a node", argv[1]);
    }
    CAU_OWNED char *state = tb_state(&why);
    int node = state == NULL ? -1 : tb_order_file(state, &why, "enter %s", argv[1]);
    if (node < 0) {
        return cau_say_why("testbed shell", why, CAU_EXIT_FAILED);
    }
    const char *const *command = argc > 2               ? (const char *const *)argv + 2
                                 : isatty(STDIN_FILENO) ? on_terminal
                                                        : plain;
    pid_t probe = fork();
    if (probe == 0) {
        _exit(tb_enter(node, geteuid() != 0) < 0);
    }
    int barred = 1;
    if (probe < 0 || waitpid(probe, &barred, 0) < 0 || barred != 0) {
        return shell_by_ssh(state, argc, argv);
    }
    tb_become_in(node, geteuid() != 0, command);
}

int tb_cmd_connect(int argc, char **argv)
{
    char *why = NULL;
    const bool named = argc == 4 && strcmp(argv[1], "--state") == 0;
    if (!named && argc != 2) {
        fputs("usage: caucus testbed connect [--state DIRECTORY] NODE\n"
              "For ssh, with ProxyUseFdpass: standard output must be a socket.\n",
              stderr);
        return CAU_EXIT_USAGE;
    }
    CAU_OWNED char *state = named ? xstrdup(argv[2]) : tb_state(&why);
    int connection = state == NULL ? -1 : tb_order_file(state, &why, "connect %s", argv[argc - 1]);
    if (connection < 0) {
        return cau_say_why("testbed connect", why, CAU_EXIT_FAILED);
    }
    /* To who called, ssh, whose end of a socket is standard output. */
    int result = tb_pass_file(STDOUT_FILENO, connection, "\n", 0);
    if (result < 0) {
        why =
            xasprintf("cannot pass the connection through standard output: %s", strerror(-result));
        return cau_say_why("testbed connect", why, CAU_EXIT_USAGE);
    }
    return 0;
}
