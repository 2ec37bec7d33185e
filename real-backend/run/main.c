/* caucus-run: what the front runs for the commands of a real cluster. */
#include "core/cli/flags.h"
#include "core/cli/help.h"
#include "core/cli/talk.h"
#include "core/driver/exit.h"
#include "real-backend/capture/calibrate.h"
#include "real-backend/capture/capture.h"
#include "real-backend/run/command.h"
#include "real-backend/run/forecast.h"
#include "real-backend/run/history/history.h"
#include "real-backend/run/live.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

static const struct run_command commands[] = {
    {"run", RUN_RUN, 0, run_cmd_run, "run CLUSTER [OPTION]...",
     "Updates the nodes of a cluster one after another while the cluster keeps quorum."},
    {"check", RUN_CHECK, 0, run_cmd_check, "check CLUSTER [OPTION]...",
     "Checks that a cluster is ready to be updated, and gives a remedy for each finding. Takes no "
     "lock and changes nothing. Give it the options of your run to have them checked too. Exits "
     "with 0 if nothing was found, 1 after errors, and 2 after warnings only."},
    {"scan", RUN_SCAN, 0, run_cmd_scan, "scan CLUSTER [OPTION]...",
     "Lists the updates that are available on each node. Takes no lock and changes nothing."},
    {"status", RUN_STATUS, 0, run_cmd_status, "status CLUSTER [OPTION]...",
     "Shows whether a run is in progress, who started it, and the state of each node."},
    {"stop", RUN_ASK, 0, run_cmd_ask, "stop CLUSTER [OPTION]...",
     "Stops the run in progress: it starts nothing new and returns its nodes to service."},
    {"pause", RUN_ASK, 0, run_cmd_ask, "pause CLUSTER [OPTION]...",
     "Pauses the run in progress: it starts no more nodes until `caucus continue`."},
    {"continue", RUN_ASK, 0, run_cmd_ask, "continue CLUSTER [OPTION]...",
     "Lets a paused run continue."},
    {"recover", RUN_RECOVER, 0, run_cmd_run, "recover CLUSTER [OPTION]...",
     "Clears the lock of a dead run (CAU: ForceRecovery) and lists what it left behind. Updates "
     "nothing."},
    {"lock", RUN_LOCK, 1, run_cmd_lock,
     "lock show CLUSTER [OPTION]...\n"
     "       caucus lock take CLUSTER [OPTION]... [-- COMMAND...]\n"
     "       caucus lock release CLUSTER [OPTION]...",
     "Shows the cluster's lock, takes it so that no run can start, or releases it. With a COMMAND "
     "the lock is held while the command runs; the exit code is then the command's. `show` exits "
     "with 75 while somebody else holds the lock, and with 0 if it is free or yours."},
    {"role", RUN_ROLE, 1, run_cmd_role,
     "role add CLUSTER --schedule RULE [OPTION]...\n"
     "       caucus role set CLUSTER [OPTION]...\n"
     "       caucus role show|enable|disable|remove|run-now CLUSTER",
     "Lets a cluster update itself: a Pacemaker resource holds the schedule and coordinates the "
     "runs. `add` and `set` take the options of `caucus run`; `set` keeps those that you do not "
     "name, unless you give a profile. Caucus must be installed on every node, and root must be "
     "able to log in from each to the others."},
    {"plugin", RUN_PLUGIN, 1, run_cmd_plugin,
     "plugin list CLUSTER [OPTION]...\n"
     "       caucus plugin show|test|unregister CLUSTER NAME [OPTION]...\n"
     "       caucus plugin register CLUSTER FILE [OPTION]...",
     "Lists the plug-ins on the nodes, shows the arguments of one, tests it without installing "
     "anything, copies it to all nodes, or removes it from them. Built in: apt, dnf, zypper, "
     "release-upgrade, hotfix and exec."},
};

/* For our own programs. It takes the options of `caucus run`. */
static const struct run_command capture_for_run = {
    "capture",
    RUN_RUN,
    0,
    run_cmd_capture,
    "capture --for-run CLUSTER [OPTION]...",
    "Prints the scenario of a run with these options. Changes nothing."};

static void help(const struct run_command *command)
{
    printf("usage: caucus %s\n\n", command->usage);
    cau_wrap(stdout, command->what, 0, 0);
    putchar('\n');
    cau_wrap(stdout,
             "CLUSTER is the ssh address of any of its nodes, [USER@]HOST[:PORT]; or a file that "
             "says how to reach them (a name with a / or ending in .json); or `local`, if this "
             "machine is a node; or `testbed`.",
             0, 0);
    unsigned sets = command->which == RUN_RUN       ? CAU_SET_RUN | CAU_SET_SUSPEND | CAU_SET_RESUME
                    : command->which == RUN_RECOVER ? CAU_SET_RECOVER
                                                    : 0;
    if (sets != 0) {
        cau_options_help(stdout, sets, NULL);
    }
    run_request_help(command);
    if (sets != 0) {
        cau_options_help_more(stdout, sets);
    }
    if (command->which != RUN_CHECK) {
        putchar('\n');
        cau_help_exit_codes(stdout);
    }
}

/* Whoever has a cluster file of that name may have meant it. */
static void warn_word(const struct run_request *request)
{
    const char *word = request->cluster;
    struct stat about;
    if (word != NULL && !real_cluster_is_file(word) && !real_cluster_is_word(word) &&
        stat(word, &about) == 0 && S_ISREG(about.st_mode)) {
        run_say(request, "note: %s is taken as a host name; for the file, write ./%s", word, word);
    }
}

/* Arguments of plug-ins may be secrets; a profile is the place for them if only its owner reads it.
 */
static void warn_profile(const struct run_request *request)
{
    struct stat about;
    bool overridden = false;
    for (size_t i = 0; i < request->setting_count; i++) {
        overridden |= strcmp(request->settings[i].option->name, "cau_plugin_arguments") == 0;
    }
    if (request->profile != NULL && !overridden && request->options.plugin_argument_count > 0 &&
        stat(request->profile, &about) == 0 && (about.st_mode & (S_IRGRP | S_IROTH)) != 0) {
        run_say(request,
                "note: %s: readable by other users; if the plug-in arguments in it contain a "
                "secret: chmod 600 %s",
                request->profile, request->profile);
    }
}

static int carry_out(const struct run_command *command, int argc, char **argv)
{
    struct run_request request;
    int code = run_request_read(&request, command, argc, argv);
    if (code == 0 && request.help) {
        help(command);
    } else if (code == 0) {
        warn_word(&request);
        warn_profile(&request);
        signal(SIGPIPE, SIG_IGN); /* a reader of ours that goes away must not end a run */
        code = command->run(&request);
    }
    run_request_done(&request);
    return code;
}

int main(int argc, char **argv)
{
    cau_talk_begin();
    if (argc > 1 && strcmp(argv[0], "capture") == 0 && strcmp(argv[1], "--for-run") == 0) {
        argv[1] = argv[0];
        return cau_talk_end(carry_out(&capture_for_run, argc - 1, argv + 1));
    }
    if (argc > 0 && strcmp(argv[0], "capture") == 0) {
        char *home = run_live_home();
        int code = capture_command(argc, argv, home);
        free(home);
        return cau_talk_end(code);
    }
    if (argc > 0 && strcmp(argv[0], "calibrate") == 0) {
        return cau_talk_end(calibrate_command(argc, argv));
    }
    if (argc > 0 && strcmp(argv[0], "report") == 0) {
        return cau_talk_end(history_command(argv));
    }
    for (size_t i = 0; argc > 0 && i < ARRAY_SIZE(commands); i++) {
        if (strcmp(argv[0], commands[i].name) == 0) {
            int code = carry_out(&commands[i], argc, argv), whole = cau_talk_end(0);
            bool run = (commands[i].which & (RUN_RUN | RUN_RECOVER)) != 0;
            return whole == 0 || run ? code : whole; /* what became of a run matters more */
        }
    }
    cau_say("", "caucus-run is not meant to be run directly; see `caucus help run`");
    return CAU_EXIT_USAGE;
}
