/* caucus-run: what the front runs for the commands of a real cluster. */
#include "core/cli/command.h"
#include "core/cli/talk.h"
#include "core/driver/exit.h"
#include "real-backend/capture/calibrate.h"
#include "real-backend/capture/capture.h"
#include "real-backend/coordinator/session_sudo.h"
#include "real-backend/run/check/offline.h"
#include "real-backend/run/command.h"
#include "real-backend/run/forecast.h"
#include "real-backend/run/history/history.h"
#include "real-backend/run/live.h"
#include "real-backend/run/saved_plan/saved_plan.h"

#define ERRORS   "64 usage error; 65 invalid file or value; 69 cluster unreachable."
#define PER_NODE "0 success on all nodes; 1 on none; 2 on some; " ERRORS
#define REQUEST  "0 success; 1 the run did not answer within 10 s; 4 there is no run; " ERRORS

static const struct run_command commands[] = {
    {"run", RUN_RUN, 0, run_cmd_run, "run CLUSTER [OPTION]...\nrun [CLUSTER] --plan DIR",
     "Updates the nodes of a cluster one after another while the cluster keeps quorum.", NULL},
    {"rollback", RUN_RUN, 0, run_cmd_run, "rollback CLUSTER [RUN] [OPTION]...",
     "Restores the packages that the nodes had before a run, but not their data. RUN is the start "
     "of a RunId; the default is the last run that updated the nodes. These are the marked nodes, "
     "or else all that RUN updated, unless you specify --nodes. The plug-in arguments Query and "
     "Exclude select packages. The options are those of `caucus run`.",
     "those of `caucus run`; 4 also if there is no run that can be undone; 65 no such RUN."},
    {"check", RUN_CHECK, 0, run_cmd_check, "check CLUSTER|FILE [OPTION]...",
     "Checks that a cluster is ready to be updated, and gives a remedy for each finding. Takes no "
     "lock and changes nothing. Specify the options of your run to have them checked as well."
     "\n\nFILE is a saved configuration: " CAU_SAVED_FORMS ". The rules that need the nodes are "
     "then not applied, and are listed.",
     "0 no errors or warnings; 1 errors; 2 only warnings; " ERRORS},
    {"scan", RUN_SCAN, 0, run_cmd_scan, "scan CLUSTER [OPTION]...",
     "Lists the updates that are available on each node. Takes no lock and changes nothing.",
     PER_NODE},
    {"status", RUN_STATUS, 0, run_cmd_status,
     "status CLUSTER... [OPTION]...\nstatus --list FILE [OPTION]...",
     "Shows whether a run is in progress, who started it, and the state of each node. With several "
     "clusters, shows in one table which of them are behind with their updates, since when, and "
     "why.",
     "0 success; with --wait, 5 a run is waiting for its next window and 75 the lock did not "
     "become free; " ERRORS},
    {"stop", RUN_ASK, 0, run_cmd_ask, "stop CLUSTER [OPTION]...",
     "Stops the run in progress: it starts nothing new and returns its nodes to service.", REQUEST},
    {"pause", RUN_ASK, 0, run_cmd_ask, "pause CLUSTER [OPTION]...",
     "Pauses the run in progress: it starts no more nodes until `caucus continue`.", REQUEST},
    {"continue", RUN_RUN, 0, run_cmd_continue, "continue CLUSTER [OPTION]...",
     "Finishes the last run, whether it was paused, stopped or has failed, is waiting for a "
     "window, "
     "or has lost its coordinator. It uses the options and the plan of that run, shows them, and "
     "asks. It never takes the lock from a coordinator that is alive.\n\nAn option of `caucus run` "
     "replaces the stored one. The cluster stores no secret, and no option that names a program, "
     "so "
     "you may be asked to give those again.",
     "those of `caucus run`; 0 also if a paused run continues, or if nothing remains; 1 also if a "
     "coordinator does not answer; 4 also if there is no run."},
    {"recover", RUN_RECOVER, 0, run_cmd_run, "recover CLUSTER [OPTION]...",
     "Clears the lock of a run whose coordinator has died, and lists what that run left behind. "
     "Updates nothing. In Microsoft's Cluster-Aware Updating (CAU), this is ForceRecovery.",
     NULL},
    {"lock", RUN_LOCK, 1, run_cmd_lock,
     "lock show CLUSTER [OPTION]...\n"
     "lock take CLUSTER [OPTION]... [-- COMMAND...]\n"
     "lock release CLUSTER [OPTION]...",
     "Shows the cluster's lock, takes it so that no run can start, or releases it. With a COMMAND "
     "the lock is held while the command runs.",
     "0 success (for `show`: the lock is free or yours), or the exit code of COMMAND; 75 somebody "
     "else holds the lock; " ERRORS},
    {"role", RUN_ROLE, 1, run_cmd_role,
     "role add CLUSTER --schedule RULE [OPTION]...\n"
     "role set CLUSTER [OPTION]...\n"
     "role show|enable|disable|remove|run-now CLUSTER",
     "Lets a cluster update itself: a Pacemaker resource holds the schedule and coordinates the "
     "runs. `add` and `set` accept the options of `caucus run`; `set` keeps the options that you "
     "do not specify, unless you give a profile. Caucus must be installed on every node, and root "
     "must be able to log in from each node to all others.",
     NULL},
    {"plugin", RUN_PLUGIN, 1, run_cmd_plugin,
     "plugin list CLUSTER [OPTION]...\n"
     "plugin show|test|unregister CLUSTER NAME [OPTION]...\n"
     "plugin register CLUSTER FILE [OPTION]...",
     "Lists the plug-ins on the nodes, shows the arguments of one, tests it without installing "
     "anything, copies it to all nodes, or removes it from them. Built in: apt, dnf, zypper, "
     "release-upgrade, hotfix and exec.",
     PER_NODE},
    {"remove", RUN_REMOVE, 0, run_cmd_remove, "remove CLUSTER [OPTION]...",
     "Removes Caucus from a cluster: its entries in the configuration, the self-updating role, and "
     "its files on the nodes. Lists them and asks first. Refuses while a run is unfinished, or has "
     "left a node out of service or a replica banned. If it was interrupted or a node was down, "
     "repeat it.",
     "0 success; 1 the entries could not be removed; 2 files are left on some nodes; 4 refused; 75 "
     "somebody holds the lock; " ERRORS},
};

/* For our own programs. It takes the options of `caucus run`. */
static const struct run_command capture_for_run = {
    "capture",
    RUN_RUN,
    0,
    run_cmd_capture,
    "capture --for-run CLUSTER [OPTION]...",
    "Prints the scenario of a run with these options. Changes nothing.",
    NULL};

static const struct run_command capture_for_file = {
    "capture",
    RUN_CHECK,
    0,
    check_capture_file,
    "capture --for-file FILE [OPTION]...",
    "Prints the scenario and the findings of a saved configuration, with these options.",
    NULL};

static int dispatch(int argc, char **argv)
{
    if (argc > 1 && strcmp(argv[0], "capture") == 0 &&
        (streq(argv[1], "--for-run") || streq(argv[1], "--for-plan"))) {
        struct run_command command = capture_for_run;
        command.run = streq(argv[1], "--for-plan") ? saved_plan_capture : command.run;
        argv[1] = argv[0];
        return cau_talk_end(run_command_main(&command, argc - 1, argv + 1));
    }
    if (argc > 1 && streq(argv[0], "capture") && streq(argv[1], "--for-file")) {
        argv[1] = argv[0];
        return cau_talk_end(run_command_main(&capture_for_file, argc - 1, argv + 1));
    }
    if (argc > 0 && strcmp(argv[0], "capture") == 0) {
        CAU_OWNED char *home = run_live_home();
        return cau_talk_end(capture_command(argc, argv, home, check_capture));
    }
    if (argc > 0 && strcmp(argv[0], "calibrate") == 0) {
        return cau_talk_end(calibrate_command(argc, argv));
    }
    if (argc > 0 && strcmp(argv[0], "report") == 0) {
        return cau_talk_end(history_command(argv));
    }
    for (size_t i = 0; argc > 0 && i < ARRAY_SIZE(commands); i++) {
        if (strcmp(argv[0], commands[i].name) == 0) {
            int code = run_command_main(&commands[i], argc, argv), whole = cau_talk_end(0);
            bool run = (commands[i].which & (RUN_RUN | RUN_RECOVER)) != 0;
            return whole == 0 || run ? code : whole; /* what became of a run matters more */
        }
    }
    cau_say("", "caucus-run is not meant to be run directly; see `caucus help run`");
    return CAU_EXIT_USAGE;
}

/* A refused password has an exit code that invites no retry, which could lock the account. A run
 * that has reached its end keeps its own. */
int main(int argc, char **argv)
{
    cau_talk_begin();
    int code = dispatch(argc, argv);
    if (session_sudo_refuser() == NULL) {
        return code;
    }
    if (code != CAU_EXIT_UNREACHABLE) { /* which has been explained */
        cau_say(argv[0],
                "sudo on %s did not accept the password; it was not tried again on any node",
                session_sudo_refuser());
    }
    bool is_run = streq(argv[0], "run") || streq(argv[0], "rollback") || streq(argv[0], "continue");
    return is_run && code <= CAU_EXIT_CANCELED ? code : CAU_EXIT_INPUT;
}
