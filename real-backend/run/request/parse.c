/* Command lines: see command.h. */
#include "core/cli/calendar.h"
#include "core/cli/command.h"
#include "core/cli/last_screen.h"
#include "core/cli/options_notes.h"
#include "core/cli/options_unused.h"
#include "core/cli/wrap.h"
#include "core/driver/exit.h"
#include "core/driver/password.h"
#include "core/util/utf8.h"
#include "real-backend/run/audit/selection.h"
#include "real-backend/run/check/offline.h"
#include "real-backend/run/command.h"
#include "real-backend/run/fleet/fleet.h"
#include "real-backend/run/history/wait.h"
#include "real-backend/run/saved_plan/saved_plan.h"
#include "real-backend/run/trusted.h"

#include <errno.h>
#include <pwd.h>
#include <signal.h>
#include <stddef.h>
#include <strings.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <unistd.h>

static int take_resume(void *into, const struct cau_flag *flag, const char *text);
static bool is_resumed(const void *into, const char *next);
static int take_set(void *into, const struct cau_flag *flag, const char *text);
static int take_schedule(void *into, const struct cau_flag *flag, const char *text);
static int take_skip(void *into, const struct cau_flag *flag, const char *text);
static int read_list(void *into, const struct cau_flag *flag, const char *path);

#define AT(member) CAU_FLAG_AT(run_request, member)

static const struct cau_flag flags[] = {
    {.what = "Options from a file"},
    {"--plan", "DIR",
     "use exactly the options and versions that `caucus plan --out DIR` saved, unless the cluster "
     "has changed",
     CAU_FLAG_TEXT, RUN_RUN, AT(plan.dir)},
    {"--digest", "HEX", "with --plan: refuse a plan whose digest does not start with HEX",
     CAU_FLAG_TEXT, RUN_RUN, AT(plan.digest)},
    {"--profile", "FILE", "read options from a JSON file or from CAU's XML; flags override them",
     CAU_FLAG_TEXT, RUN_RUN | RUN_SCAN | RUN_CHECK | RUN_ROLE, AT(profile)},
    {"--set", "NAME=VALUE...", "the same as --NAME VALUE; policy.NAME=VALUE works too",
     CAU_FLAG_CALL, RUN_RUN | RUN_SCAN | RUN_CHECK | RUN_ROLE, .take = take_set},
    {"--approved", "FILE",
     "only the versions in this report.json, or in this JSON output of a scan", CAU_FLAG_TEXT,
     RUN_RUN | RUN_SCAN, AT(approved)},
    {.what = "Output"},
    {"--out", "DIR", "the run directory [a new one, next to the other runs of this host]",
     CAU_FLAG_TEXT, RUN_RUN | RUN_RECOVER, AT(out)},
    {"--format", "text|json", "what to print on stdout", CAU_FLAG_SECOND,
     RUN_ANY & ~(unsigned)(RUN_ASK | RUN_REMOVE), AT(json)},
    {"--no-forecast", NULL, "do not simulate the run beforehand, which takes a few seconds",
     CAU_FLAG_TRUTH, RUN_RUN, AT(no_forecast)},
    {"--progress", NULL, "print one line per change of state instead of the live view",
     CAU_FLAG_TRUTH, RUN_RUN | RUN_RECOVER, AT(progress)},
    {"--details", NULL, CAU_DETAILS_HELP, CAU_FLAG_TRUTH, RUN_RUN | RUN_STATUS, AT(details)},
    {"--quiet", NULL, "print nothing, only set the exit code", CAU_FLAG_TRUTH,
     RUN_STATUS | RUN_LOCK, AT(quiet)},
    {"--versions", NULL, "with --format json: add the packages that each node has installed",
     CAU_FLAG_TRUTH, RUN_STATUS, AT(versions)},
    {.what = "Rules"},
    {"--skip", "RULE,...", "skip these rules of `caucus check`", CAU_FLAG_CALL, RUN_CHECK | RUN_RUN,
     .take = take_skip},
    {"--send-notice", NULL,
     "send a test notice to each receiver, instead of only checking that it exists", CAU_FLAG_TRUTH,
     RUN_CHECK, AT(send_notice)},
    {"--for-plan", NULL, NULL, CAU_FLAG_TRUTH, RUN_CHECK, AT(for_plan)},
    {.what = "Continuing a run"},
    {"--same-options", NULL, "start from the options of the cluster's last update", CAU_FLAG_TRUTH,
     RUN_RUN, AT(same_options)},
    {"--waiting", NULL, NULL, CAU_FLAG_TRUTH, RUN_RUN, AT(waiting_first)},
    {"--resume", "[DIR]", "continue an interrupted run of this host: the latest, or the one in DIR",
     CAU_FLAG_CALL, RUN_RUN, .take = take_resume, .follows = is_resumed},
    {"--if-any", NULL, "with --resume: succeed when there is nothing to resume", CAU_FLAG_TRUTH,
     RUN_RUN, AT(if_any)},
    {"--take-over", NULL, "immediately continue the run of a dead coordinator on another host",
     CAU_FLAG_TRUTH, RUN_RUN, AT(take_over)},
    {"--when-expired", NULL,
     "like --take-over, but first wait until the lock has not been renewed for an hour",
     CAU_FLAG_TRUTH, RUN_RUN, AT(when_expired)},
    {"--no-wait", NULL,
     "exit with 5 instead of waiting for a window; the same command continues the run",
     CAU_FLAG_TRUTH, RUN_RUN, AT(no_wait)},
    {.what = "Self-updating"},
    {"--schedule", "RULE...",
     "add, set: when runs start, as in 'Sat 22:00 Europe/Berlin', 'Sat after 2nd Tue 22:00', "
     "'Feb,Aug 1st Sun 03:00', '1st,15th 03:00', 'Sun 02:00 every 2 weeks from 2027-01-03', "
     "'2027-01-09 22:00' or 'except 2026-12-24..2027-01-02'",
     CAU_FLAG_CALL, RUN_ROLE, .take = take_schedule},
    {"--as-role", "NODE", NULL, CAU_FLAG_TEXT, RUN_RUN | RUN_ROLE, AT(as_role)},
    {.what = "What else to delete"},
    {"--delete-history", NULL,
     "the reports on the nodes, the role's log, and the lists of completed hotfixes and commands",
     CAU_FLAG_TRUTH, RUN_REMOVE, AT(delete_history)},
    {"--delete-old-packages", NULL, "the packages that the nodes keep for a rollback",
     CAU_FLAG_TRUTH, RUN_REMOVE, AT(delete_old_packages)},
    {.what = "The lock"},
    {"--wait", "TIME",
     "take: how long to wait while somebody else holds the lock, such as 30s or 2h [not at all]",
     CAU_FLAG_TIME, RUN_LOCK, AT(wait_ms)},
    {"--wait", "[TIME]",
     "first wait until the lock is free; exit with 75 if the lock expires or TIME passes, and with "
     "5 if a run is waiting for its next window",
     CAU_FLAG_CALL, RUN_STATUS, .take = run_wait_take, .follows = run_wait_follows},
    {.what = "The cluster"},
    {"--corosync-conf", "FILE", "with FILE: the cluster's corosync.conf [the one in the archive]",
     CAU_FLAG_TEXT, RUN_CHECK, AT(corosync)},
    {"--backend", "pacemaker|patroni|local",
     "the kind of cluster; local is a single machine [detected]", CAU_FLAG_WORD, RUN_ANY,
     AT(backend)},
    {"--list", "FILE...", "read the clusters from this file, one on each line; - is standard input",
     CAU_FLAG_CALL, RUN_STATUS, .take = read_list},
    {"--jobs", "N", "how many clusters are asked at once [64; 1 with a password for sudo]",
     .which = RUN_STATUS, CAU_FLAG_NUMBER(run_request, jobs, 1, FLEET_JOBS_MAX)},
    {FLEET_CHILD_FLAG, NULL, NULL, CAU_FLAG_TRUTH, RUN_STATUS, AT(for_table)},
    CAU_PASSWORD_FLAG_ROW,
};

/* Options of a run that other commands take too, and how --help describes them there. */
static const struct {
    const char *flag, *value, *what;
    uint16_t which;
} others[] = {
    {"--reason", "TEXT", "take: why you need the lock; shown to other users", RUN_LOCK},
    {"--force", NULL, "take, release: even if somebody else holds the lock", RUN_LOCK},
    {"--what-if", NULL, "list what would be deleted, and change nothing", RUN_REMOVE},
    {"--force", NULL, "do not ask for confirmation", RUN_REMOVE},
    {"--nodes", "NAME,...", "scan these nodes only", RUN_SCAN},
    {"--exclude", "NAME,...", "do not scan these nodes", RUN_SCAN},
    {"--security", NULL, "only security updates", RUN_SCAN},
    {"--cve", "ID,...", "only the fixes of these CVE numbers", RUN_SCAN},
    {"--advisory", "ID|PATH,...", "only the fixes of these advisories or OSV records", RUN_SCAN},
    {"--package", "NAME,...", "only these binary or source packages", RUN_SCAN},
    {"--exclude-package", "NAME,...", "not these binary or source packages", RUN_SCAN},
    {"--cau-plugin-name", "NAME,...", "the plug-ins to use [the nodes' package manager]", RUN_SCAN},
    {"--cau-plugin-arguments", "TABLE...", "their arguments, once for each plug-in", RUN_SCAN},
    {"--cau-plugin-arguments", "TABLE", "test: the arguments of the plug-in", RUN_PLUGIN},
    {"--scan-limit", "MINUTES", "how long one plug-in may take on a node [10m]", RUN_SCAN},
    {"--run-plugins-serially", NULL, "run the plug-ins of a node one after another", RUN_SCAN},
    {"--skip-update-checks", NULL, "do not check packages and disk space", RUN_SCAN},
    {"--stop-on-plugin-failure", NULL, "skip a node's other plug-ins once one has failed",
     RUN_SCAN},
    {"--notify", "metrics=DIRECTORY",
     "also write which services have been failing since an update, and which of several clusters "
     "are behind",
     RUN_STATUS},
    {"--credential", "USER[:KEYFILE]", "the account to log in with [yours]", RUN_ANY},
    {"--cluster-name", "NAME", CAU_CLUSTER_NAME_HELP, RUN_ANY},
};

void run_say(const struct run_request *request, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    run_say_why(request, xvasprintf(format, args), 0);
    va_end(args);
}

struct cau_text run_errors = {.data = run_errors.fixed, .capacity = sizeof run_errors.fixed};

int run_say_why(const struct run_request *request, char *why, int code)
{
    if (why != NULL && !starts_with(why, "note: ") && !starts_with(why, "warning: ") &&
        run_errors.size < BUFSIZ) { /* the role prints errors for years */
        cau_text_item(&run_errors, "; ", "%s", why);
    }
    if (request->terminal != NULL) {
        cau_terminal_clear(request->terminal);
    }
    return cau_say_why(request->command->name, why, code);
}

char *run_who(void)
{
    char host[256] = "";
    const struct passwd *user = getpwuid(geteuid());
    gethostname(host, sizeof host - 1);
    return user != NULL ? xasprintf("%s@%s", user->pw_name, host)
                        : xasprintf("%ld@%s", (long)geteuid(), host);
}

int run_draw_guid(const struct run_request *request, struct cau_guid *ret)
{
    if (getrandom(ret, sizeof *ret, 0) != (ssize_t)sizeof *ret) {
        run_say(request, "cannot get random numbers: %s", strerror(errno));
        return CAU_EXIT_INTERNAL;
    }
    ret->hi = (ret->hi & ~UINT64_C(0xf000)) | UINT64_C(0x4000);
    ret->lo = (ret->lo & ~(UINT64_C(3) << 62)) | UINT64_C(2) << 62;
    return 0;
}

static bool is_rollback(const struct run_request *request)
{
    return streq(request->command->name, "rollback");
}

bool run_request_has_setting(const struct run_request *request, const char *name)
{
    for (size_t i = 0; i < request->setting_count; i++) {
        if (streq(request->settings[i].option->name, name)) {
            return true;
        }
    }
    return false;
}

static bool excludes_node(const struct run_request *request)
{
    return request->options.suspend_node != NULL || request->options.resume_node != NULL;
}

static bool allowed(const void *into, const struct cau_option *option)
{
    const struct run_command *command = ((const struct run_request *)into)->command;
    if ((command->which & (RUN_RUN | RUN_RECOVER | RUN_CHECK)) != 0) {
        return true; /* which options go together is said by cau_options_check_sets */
    }
    if (command->which == RUN_ROLE) {
        return (option->sets & CAU_SET_RUN) != 0 && strcmp(option->name, "what_if") != 0 &&
               strcmp(option->name, "only_failed_of") != 0;
    }
    for (size_t i = 0; i < ARRAY_SIZE(others); i++) {
        if (cau_option_find_any(others[i].flag + 2) == option &&
            (others[i].which & command->which) != 0) {
            return true;
        }
    }
    return false;
}

static int wrong(const struct run_request *request, const char *word, const char *what)
{
    run_say(request, "%s: %s", word, what);
    return CAU_EXIT_USAGE;
}

static int add_setting(void *into, const struct cau_option *option, const char *text)
{
    struct run_request *request = into;
    if (request->setting_count == RUN_SETTINGS_MAX) {
        return wrong(request, option->name, "more than 256 options");
    }
    request->settings[request->setting_count++] = (struct run_setting){option, text};
    return 0;
}

static int take_word(void *into, const char *word)
{
    struct run_request *request = into;
    if (request->command->words > 0 && request->word == NULL) {
        request->word = word;
    } else if (request->command->which == RUN_STATUS) {
        /* xargs leaves the carriage returns of a file from Windows. */
        CAU_OWNED char *address = xstrndup(word, strlen(word) - ends_with(word, "\r"));
        if (strv_contains(&request->clusters, address)) {
            return wrong(request, address, "given more than once");
        }
        strv_add(&request->clusters, address);
        request->cluster = request->clusters.list[0];
    } else if (request->cluster == NULL) {
        request->cluster = word;
    } else if ((request->command->which == RUN_PLUGIN || is_rollback(request)) &&
               request->operand == NULL) {
        request->operand = word;
    } else {
        run_say(request, "%s: unexpected argument; the cluster is %s", word, request->cluster);
        return CAU_EXIT_USAGE;
    }
    return 0;
}

static bool lacks_cluster(const void *into)
{
    const struct run_request *request = into;
    return request->cluster == NULL && request->plan.dir == NULL &&
           (request->command->words == 0 || request->word != NULL);
}

#define RUN_SETS (CAU_SET_RUN | CAU_SET_SUSPEND | CAU_SET_RESUME)

static void print_run_options(void)
{
    cau_options_help_more(stdout, RUN_SETS);
}

static int start(void *into);
static void print_flags(const struct cau_command *command, bool whole);

static struct cau_command flags_of(const struct run_command *command)
{
    bool is_run = streq(command->name, "run");
    return (struct cau_command){.name = command->name,
                                .usage = command->usage,
                                .about = command->what,
                                .exit_codes = command->exit_codes,
                                .has_run_exit_codes = true,
                                .print_flags = print_flags,
                                .common = is_run ? "--plan --profile" : NULL,
                                .print_more = is_run ? print_run_options : NULL,
                                CAU_FLAGS(flags),
                                .which = command->which,
                                .word = take_word,
                                .option = add_setting,
                                .allowed = allowed,
                                .lacks_cluster = lacks_cluster,
                                .run = start};
}

/* "NAME=VALUE", or "policy.NAME=VALUE" as in a simulation. */
static int take_set(void *into, const struct cau_flag *flag, const char *text)
{
    struct run_request *request = into;
    const struct cau_command all = flags_of(request->command);
    const char *begin = starts_with(text, "policy.") ? skip_prefix(text, "policy.") : text;
    const char *equals = strchr(begin, '=');
    if (equals == NULL || equals - begin >= 64) {
        return wrong(request, flag->name, "must be NAME=VALUE");
    }
    CAU_OWNED char *name = xstrndup(begin, (size_t)(equals - begin));
    const struct cau_option *option = cau_option_find_any(name);
    if (option == NULL) {
        CAU_OWNED char *why = cau_option_unknown("no such option", name);
        return wrong(request, text, why);
    }
    if (!allowed(request, option)) {
        return wrong(request, text, "no such option");
    }
    return cau_flags_option(&all, request, option, equals + 1);
}

static int take_resume(void *into, const struct cau_flag *flag, const char *text)
{
    struct run_request *request = into;
    (void)flag;
    request->resume = true;
    request->resume_dir = text;
    return 0;
}

static int take_schedule(void *into, const struct cau_flag *flag, const char *text)
{
    struct run_request *request = into;
    CAU_OWNED char *why = cau_calendar_check_start(text);
    if (why != NULL || request->rule_count == RUN_SCHEDULE_MAX) {
        return wrong(request, flag->name, why != NULL ? why : "more than 32 rules");
    }
    request->schedule[request->rule_count++] = (char *)(uintptr_t)text;
    return 0;
}

static int take_skip(void *into, const struct cau_flag *flag, const char *text)
{
    struct run_request *request = into;
    if (*text == '\0') {
        return wrong(request, flag->name, "the value is empty");
    }
    cau_replace(&request->skip, xasprintf("%s%s%s", wire_text(request->skip),
                                          request->skip != NULL ? "," : "", text));
    return 0;
}

static int read_list(void *into, const struct cau_flag *flag, const char *path)
{
    struct run_request *request = into;
    (void)flag;
    int code = fleet_read_list(request, path);
    request->cluster = code == 0 ? request->clusters.list[0] : NULL;
    return code;
}

/* Behind --resume: no CLUSTER is a directory. */
static bool is_resumed(const void *into, const char *next)
{
    struct stat about;
    return next[0] != '-' && (((const struct run_request *)into)->cluster != NULL ||
                              (stat(next, &about) == 0 && S_ISDIR(about.st_mode)));
}

/* Is the first word one of those in the command's usage? */
static bool has_verb(const struct run_request *request)
{
    STRV words = {0};
    strv_split(&words, request->command->usage, " |\n");
    return request->word != NULL && strv_contains(&words, request->word);
}

/* The profile, and over it the command line. */
static int take_options(struct run_request *request)
{
    struct cau_options *options = &request->options;
    const char *command = request->command->name;
    char *why = NULL;
    if (request->profile != NULL && run_trusted_profile(request, &why) != 0) {
        return run_say_why(request, why, CAU_EXIT_INPUT);
    }
    CAU_AT_END(cau_options_done) struct cau_options profile = {0};
    cau_options_copy(&profile, options);
    cau_options_begin_layer(options);
    if (request->command->which == RUN_RECOVER) {
        const struct cau_option *option = cau_option_find("force_recovery");
        if (cau_option_set_text(options, option, "true", &why) != 0) {
            return run_say_why(request, why, CAU_EXIT_INTERNAL);
        }
    }
    for (size_t i = 0; i < request->setting_count; i++) {
        const struct run_setting *setting = &request->settings[i];
        if (cau_option_set_flag(command, options, setting->option, setting->text, &why) != 0) {
            return run_say_why(request, why, CAU_EXIT_USAGE);
        }
    }
    if (is_rollback(request) && !request->resume &&
        cau_option_set_text(options, cau_option_find("rollback"), "true", &why) != 0) {
        return run_say_why(request, why, CAU_EXIT_INTERNAL);
    }
    if (cau_options_check_sets(options, &why) != 0 || cau_options_resolve(options, &why) != 0) {
        return run_say_why(request, why, CAU_EXIT_USAGE);
    }
    cau_options_note_dropped(command, &profile, options, "the profile");
    return 0;
}

/* Returns a flag of audit/selection.h that is on the command line, or NULL. */
static const char *find_typed_selection(const struct run_request *request)
{
    CAU_AT_END(cau_options_done) struct cau_options typed;
    cau_options_init(&typed);
    for (size_t i = 0; i < request->setting_count; i++) {
        CAU_OWNED char *why = NULL;
        cau_option_set_text(&typed, request->settings[i].option, request->settings[i].text, &why);
    }
    return selection_find_flag(&typed);
}

/* Flags that do not go together. */
static int check_flags(const struct run_request *request)
{
    const struct cau_option *force = cau_option_find("force");
    const struct cau_option *confirm = cau_option_find("confirm");
    const struct cau_option *credential = cau_option_find("credential");
    bool other = request->profile != NULL || request->approved != NULL || request->same_options;
    for (size_t i = 0; i < cau_option_count; i++) {
        const struct cau_option *option = &cau_option_table[i];
        bool harmless = option == force || option == confirm || option == credential;
        other |= !harmless && cau_option_is_given(&request->options, option);
    }
    if (request->resume && other) {
        return wrong(request, "--resume",
                     "continues with the options of that run; remove the others");
    }
    if (request->resume && (request->take_over || request->when_expired)) {
        return wrong(request, "--resume", "cannot be combined with --take-over or --when-expired");
    }
    const struct cau_options *given = &request->options;
    if ((request->take_over || request->when_expired) && request->plan.dir == NULL &&
        (given->only_node_count > 0 || given->exclude_count > 0)) {
        return wrong(request, request->take_over ? "--take-over" : "--when-expired",
                     "continues with the nodes of that run; remove --nodes and --exclude");
    }
    if ((request->take_over || request->when_expired) && given->what_if) {
        return wrong(request, request->take_over ? "--take-over" : "--when-expired",
                     "cannot be combined with --what-if, which changes nothing");
    }
    if (request->take_over && request->when_expired) {
        return wrong(request, "--take-over", "cannot be combined with --when-expired");
    }
    if (request->resume && request->out != NULL) {
        return wrong(request, "--out",
                     "cannot be combined with --resume, which uses the run's own directory");
    }
    if (given->policy.rollback && (given->policy.retry_suspects || request->approved != NULL)) {
        return wrong(request, request->approved != NULL ? "--approved" : "--retry-suspects",
                     "cannot be combined with a rollback");
    }
    if (given->policy.rollback && find_typed_selection(request) != NULL) {
        return wrong(request, find_typed_selection(request),
                     "a rollback selects packages only by the arguments Query and Exclude");
    }
    if (given->partial && !given->policy.rollback) {
        return wrong(request, "--partial", "applies only to a rollback");
    }
    if (given->keep_suspect_count > 0 && (given->policy.rollback || given->policy.retry_suspects)) {
        return wrong(request, "--keep-suspects",
                     given->policy.rollback ? "cannot be combined with a rollback"
                                            : "cannot be combined with --retry-suspects");
    }
    if (request->command->which == RUN_RUN && excludes_node(request) && !given->force &&
        given->confirm && cau_option_is_given(given, confirm)) {
        return wrong(request, "--confirm",
                     "cannot be combined with --suspend-node or --resume-node, which never ask");
    }
    bool is_stored = request->command->which == RUN_RUN && request->cluster != NULL &&
                     real_cluster_is_file(request->cluster);
    CAU_OWNED char *file = is_stored ? realpath(request->cluster, NULL) : NULL;
    if (file != NULL && !cau_utf8_is_valid(file)) {
        return wrong(request, file, "the path of a cluster file must be UTF-8");
    }
    if (request->versions && !request->json) {
        return wrong(request, "--versions", "works only with --format json");
    }
    if (request->if_any && !request->resume) {
        return wrong(request, "--if-any", "works only with --resume");
    }
    return 0;
}

/* Whoever has a cluster file of that name may have meant it. */
static void warn_word(const struct run_request *request)
{
    const char *word = request->cluster;
    struct stat about;
    bool reads_file = request->command->run == check_capture_file ||
                      (request->command->which == RUN_CHECK && check_is_file(word));
    if (word != NULL && !real_cluster_is_file(word) && !real_cluster_is_word(word) &&
        stat(word, &about) == 0 && S_ISREG(about.st_mode) && !reads_file) {
        run_say(request, "note: %s is treated as a host name; for the file, write %s%s", word,
                request->command->which == RUN_STATUS && ends_with(word, ".txt") ? "--list " : "./",
                word);
    }
}

/* Arguments of plug-ins may be secrets; a profile is the place for them if only its owner reads it.
 */
static void warn_profile(const struct run_request *request)
{
    struct stat about;
    bool overridden = run_request_has_setting(request, "cau_plugin_arguments");
    if (request->profile != NULL && !overridden && request->options.plugin_argument_count > 0 &&
        stat(request->profile, &about) == 0 && (about.st_mode & (S_IRGRP | S_IROTH)) != 0) {
        run_say(request,
                "note: %s: readable by other users; if the plug-in arguments in it contain a "
                "secret, run `chmod 600 %s`",
                request->profile, request->profile);
    }
}

/* Returns an enum cau_use, or 0 for a command that uses every option which it accepts. */
static unsigned find_use(const struct run_request *request)
{
    const struct cau_options *options = &request->options;
    if (request->command->which == RUN_LOCK) {
        return streq(request->word, "show")      ? CAU_USE_LOCK_SHOW
               : streq(request->word, "release") ? CAU_USE_LOCK_RELEASE
                                                 : 0;
    }
    if ((request->command->which & (RUN_RUN | RUN_RECOVER | RUN_ROLE)) == 0 ||
        streq(request->command->name, "capture")) {
        return 0;
    }
    if (options->force_recovery) {
        return CAU_USE_RECOVER;
    }
    if (excludes_node(request)) {
        return CAU_USE_EXCLUDE;
    }
    return options->policy.rollback ? CAU_USE_ROLLBACK : CAU_USE_UPDATE;
}

static void note_unused(const struct run_request *request)
{
    const struct {
        const char *name;
        bool given;
    } run_flags[] = {
        {"--approved", request->approved != NULL},
        {"--out", request->out != NULL},
        {"--format", request->json},
        {"--no-forecast", request->no_forecast},
        {"--progress", request->progress},
        {"--details", request->details},
        {"--skip", request->skip != NULL},
        {"--take-over", request->take_over},
        {"--when-expired", request->when_expired},
        {"--no-wait", request->no_wait},
    };
    enum cau_use use = (enum cau_use)find_use(request);
    cau_options_note_unused(request->command->name, use, &request->options, NULL);
    for (size_t i = 0; use == CAU_USE_EXCLUDE && i < ARRAY_SIZE(run_flags); i++) {
        if (run_flags[i].given) {
            run_say(request, "note: %s: has no effect when no node is updated", run_flags[i].name);
        }
    }
}

/* After the flags have been read. */
static int start(void *into)
{
    struct run_request *request = into;
    int code = saved_plan_load(request);
    if (code != 0) {
        return code;
    }
    if (request->cluster == NULL && !request->resume) {
        bool verb = request->command->words > 0 && !has_verb(request);
        run_say(request, "%s; see `caucus %s --help`",
                verb ? "expected a subcommand and CLUSTER" : "CLUSTER is missing",
                request->command->name);
        return CAU_EXIT_USAGE;
    }
    if (request->waiting_first && !streq(request->command->name, "continue")) {
        return wrong(request, "--waiting", "works only with `caucus continue`");
    }
    code = take_options(request);
    code = code != 0 ? code : check_flags(request);
    if (code != 0) {
        return code;
    }
    note_unused(request);
    request->options.policy.auto_rollback &= !request->options.policy.rollback;
    request->selects_undo = request->options.policy.rollback &&
                            run_request_has_setting(request, "cau_plugin_arguments");
    if (request->clusters.count < 2) { /* or else each cluster's own process does */
        warn_word(request);
    }
    warn_profile(request);
    signal(SIGPIPE, SIG_IGN); /* a reader of ours that goes away must not end a run */
    if (!request->json && !streq(request->command->name, "capture")) {
        cau_wrap_stream(&stdout);
    }
    return request->command->run(request);
}

int run_command_main(const struct run_command *command, int argc, char **argv)
{
    const struct cau_command all = flags_of(command);
    struct run_request request = {.command = command, .argc = argc, .argv = argv};
    cau_options_init(&request.options);
    for (char **word = argv; command->which == RUN_LOCK && *word != NULL; word++) {
        if (strcmp(*word, "--") == 0) { /* a command of somebody else's follows */
            *word = NULL;
            request.rest = word + 1;
            break;
        }
    }
    int code = cau_command_run(&all, &request, argv + 1);
    cau_options_done(&request.options);
    saved_plan_clear(&request.plan);
    strv_clear(&request.clusters);
    free(request.skip);
    cJSON_Delete(request.stored);
    return code;
}

/* Those that every command takes, or those that only some do. */
static void help_on_others(const struct cau_command *command, bool every)
{
    const char *title = every ? "" : "\nOptions:\n";
    for (size_t i = 0; i < ARRAY_SIZE(others); i++) {
        if ((others[i].which & command->which) != 0 && (others[i].which == RUN_ANY) == every) {
            fputs(title, stdout);
            title = "";
            cau_flags_row(stdout, others[i].flag, others[i].value, others[i].what);
        }
    }
}

static void print_flags(const struct cau_command *command, bool whole)
{
    if (streq(command->name, "rollback")) {
        puts("\nOptions:");
        cau_flags_row(stdout, "--nodes", "NAME,...", "roll back these nodes");
        cau_flags_row(stdout, "--cau-plugin-arguments", "Query=NAME,...",
                      "undo only these packages, and what their dependencies force");
        cau_flags_row(stdout, "--what-if", NULL, "list what would be restored, and change nothing");
        cau_flags_row(stdout, "--force", NULL, "do not ask for confirmation");
        cau_flags_row(stdout, "--same-options", NULL,
                      "use the gates, scripts and limits of the last update");
        cau_flags_row(stdout, "--take-over", NULL, "continue the rollback of a dead coordinator");
        return;
    }
    if (streq(command->name, "continue")) {
        puts("\nOptions:");
        cau_flags_row(stdout, "--force", NULL, "do not ask for confirmation");
        cau_flags_row(
            stdout, "--waiting", NULL,
            "continue the run that waits for its window, although a later one is unfinished");
        cau_flags_row(stdout, "--no-wait", NULL, "exit with 5 instead of waiting for a window");
        cau_flags_row(stdout, "--take-over", NULL,
                      "take the lock at once; you know that its coordinator is dead");
        cau_flags_row(stdout, "--backend", "pacemaker|patroni|local",
                      "the kind of cluster [detected]");
        help_on_others(command, true);
        return;
    }
    putchar('\n');
    cau_wrap(stdout,
             "CLUSTER is the ssh address of any of its nodes, [USER@]HOST[:PORT]; or a file that "
             "describes how to reach the nodes (its name must contain a / or end in .json); or "
             "`local`, if this machine is a node; or `testbed`.",
             0, 0);
    unsigned sets = command->which == RUN_RUN       ? RUN_SETS
                    : command->which == RUN_RECOVER ? CAU_SET_RECOVER
                                                    : 0;
    if (sets != 0) {
        cau_options_help(stdout, sets, NULL);
    }
    help_on_others(command, false);
    cau_flags_help(stdout, command);
    if (command->which == RUN_RUN) {
        putchar('\n');
        cau_wrap(stdout,
                 "There are more options of a run, for maintenance windows, health checks, "
                 "plug-ins, timeouts and access; `caucus help options` describes all of them.",
                 0, 0);
    } else if (sets != 0 && whole) {
        cau_options_help_more(stdout, sets);
    } else {
        help_on_others(command, true); /* for the others they are in the option table */
        if (sets != 0) {
            puts("\n`caucus recover --help-all` describes further options.");
        }
    }
}
