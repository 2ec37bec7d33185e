/* The tools of apt and dpkg as calls: see apt.h. No shell, nothing on standard input, words in the
 * C locale; a name from outside is an element of argv, and was held to the form of a name before.
 */
#include "real-backend/node/apt/apt.h"

#include "core/util/clock.h"
#include "core/util/file.h"
#include "real-backend/node/apt/dpkg_state.h"
#include "real-backend/node/apt/ucf.h"
#include "real-backend/node/apt/work.h"
#include "real-backend/node/base/job.h"
#include "real-backend/node/packages/proxy.h"

#include <ctype.h>
#include <errno.h>
#include <poll.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#define DPKG_FATAL    2 /* dpkg could not start its work; 1 means that a package has failed */
#define LOCK_RETRY_MS 500
#define QUERY_MS      300000 /* a tool that only looks takes milliseconds; it may wait for a disk */
#define END_GRACE_MS  1500   /* between SIGTERM and SIGKILL, when a CANCEL is enforced */

static void run_once(struct node_tool *ret, const struct strv *argv, bool conffiles_new,
                     cau_msec limit_ms, void (*line)(void *ctx, const char *line, size_t size),
                     void *ctx)
{
    CAU_OWNED char *ucf_override = conffiles_new ? ucf_build_override() : NULL;
    /* nobody is asked anything, and nothing restarts services behind the cluster's back */
    const char *const quiet[] = {
        "DEBIAN_FRONTEND=noninteractive",
        "DEBIAN_PRIORITY=critical",
        "APT_LISTCHANGES_FRONTEND=none",
        "APT_LISTBUGS_FRONTEND=none",
        "NEEDRESTART_MODE=l",
        ucf_override, /* last, since it may be NULL */
        NULL,
    };
    *ret = (struct node_tool){
        .argv = (const char *const *)argv->list,
        .env = quiet,
        .limit_ms = limit_ms,
        .grace_ms = END_GRACE_MS,
        .steady = limit_ms > 0, /* a question is answered even when the work was canceled */
        .line = line,
        .ctx = ctx,
    };
    int rc = proxy_run_tool(ret);
    ret->env = NULL;
    if (rc != 0) {
        ret->output = xstrdup("");
        ret->errors = xasprintf("E: %s cannot be started: %s", argv->list[0], strerror(-rc));
    }
}

static char *find_lock_holder(void)
{
    static const char *const paths[] = {"/var/lib/dpkg/lock-frontend", "/var/lib/dpkg/lock",
                                        "/var/cache/apt/archives/lock", "/var/lib/apt/lists/lock",
                                        NULL};
    return pkg_find_lock_holder(paths);
}

/* Returns true once the locks are free, and false at the deadline or after a cancellation. */
static bool wait_for_locks(cau_msec until)
{
    while (clock_monotonic_ms() < until && !node_canceled() && !pkg_asked_to_end()) {
        CAU_OWNED char *holder = find_lock_holder();
        if (holder == NULL) {
            return true;
        }
        poll(NULL, 0, LOCK_RETRY_MS);
    }
    return false;
}

/* The locks are also tested before the call, since their holder may end just after the tool. */
void apt_call(struct node_tool *ret, const struct strv *argv, const struct apt_options *options,
              void (*line)(void *ctx, const char *line, size_t size), void *ctx)
{
    cau_msec until = clock_monotonic_ms() + options->common.lock_wait_ms;
    for (;;) {
        CAU_OWNED char *holder = find_lock_holder();
        run_once(ret, argv, options->conffiles_new, 0, line, ctx);
        holder = holder != NULL ? holder : find_lock_holder();
        if (holder == NULL || (ret->status != APT_FAILED && ret->status != DPKG_FATAL) ||
            clock_monotonic_ms() >= until) {
            return;
        }
        plugin_say_note("lock", "waiting: %s", holder);
        if (!wait_for_locks(until)) {
            return;
        }
        node_tool_done(ret);
    }
}

void apt_get(struct strv *argv, const struct apt_options *options)
{
    /* phased updates: the same on all nodes; policy.h has the exceptions. Only old_kernels.h
     * removes unneeded packages, because apt knows nothing of rollbacks and trial boots. */
    strv_split(argv,
               "apt-get -y -o Dpkg::Use-Pty=0 -o APT::Get::AutomaticRemove=false "
               "-o APT::Get::Always-Include-Phased-Updates=true -o DPkg::Lock::Timeout=0",
               " ");
    if (options->common.allow_remove || options->release != NULL) {
        /* The default solver since apt 3.1 keeps an update back rather than remove a manually
         * installed package, even with APT::Solver::RemoveManual. */
        strv_add(argv, "-oAPT::Solver=internal");
    }
    if (options->release != NULL) {
        strv_split(argv, options->release->options, " ");
    }
    if (options->release != NULL || options->fix_broken) {
        strv_add(argv, "-oAPT::Get::Fix-Broken=true");
    }
}

static void apt_cache(struct strv *argv, const struct apt_options *options, const char *verb)
{
    strv_split(argv, "apt-cache -o APT::Get::Always-Include-Phased-Updates=true", " ");
    if (options->release != NULL) {
        strv_split(argv, options->release->options, " ");
    }
    strv_split(argv, verb, " ");
}

char *apt_sentence(const char *what, const struct node_tool *run)
{
    CAU_OWNED char *why = apt_parse_error(run->errors), *unmet = apt_parse_unmet(run->output);
    return unmet != NULL ? xasprintf("%s: unmet dependencies: %s", what, unmet)
           : why == NULL ? xasprintf("%s ended with exit code %d", what, run->status)
                         : xasprintf("%s: %s%s", what, why,
                                     strstr(why, "cdrom:") == NULL
                                         ? ""
                                         : " (a source \"cdrom:\" needs its disc in the drive; "
                                           "otherwise remove it from apt's sources)");
}

void apt_add_ids(struct strv *argv, const struct strv *ids)
{
    for (uint32_t i = 0; ids != NULL && i < ids->count; i++) {
        const char *id = ids->list[i];
        bool has_plus = ends_with(id, "+") && strchr(id, '=') != NULL;
        strv_addf(argv, "%.*s%s", (int)strlen(id) - has_plus, id, has_plus ? "[+]" : "");
    }
}

/* Creates a file in memory with `records` and then the node's main preferences file. apt reads that
 * before preferences.d, and the first record for a version counts. Returns NULL or a message. */
static char *open_preferences(int *ret_fd, const struct strv *records)
{
    STRV argv = {0}, parts = {0};
    NODE_TOOL run = {0};
    strv_split(&argv, "apt-config shell FILE Dir::Etc::Preferences/f", " ");
    run_once(&run, &argv, false, QUERY_MS, NULL, NULL);
    strv_split(&parts, run.output, "'\n");
    if (run.status != 0) {
        return apt_sentence("apt-config", &run);
    }
    const char *path = parts.count > 1 ? parts.list[1] : "";
    CAU_OWNED char *own = cau_read_path(path, NODE_OUTPUT_MAX, NULL);
    if (own == NULL && access(path, F_OK) == 0) {
        return xasprintf("cannot read %s", path);
    }
    CAU_OWNED char *added = strv_join(records, "\n");
    CAU_OWNED char *text = xasprintf("%s\n%s", added, wire_text(own));
    *ret_fd = node_memory_file("preferences", MFD_CLOEXEC, text);
    return *ret_fd >= 0 ? NULL : xasprintf("cannot pass preferences to apt: %s", strerror(errno));
}

char *apt_simulate(struct apt_changes *ret, const struct apt_options *options, const char *verb,
                   const struct strv *words, bool exact)
{
    STRV argv = {0};
    NODE_TOOL run = {0};
    NODE_FD preferences = -1;
    *ret = (struct apt_changes){0};
    apt_get(&argv, options);
    if (options->preferences.count > 0) {
        char *why = open_preferences(&preferences, &options->preferences);
        if (why != NULL) {
            return why;
        }
        strv_addf(&argv, "-oDir::Etc::Preferences=/proc/%d/fd/%d", getpid(), preferences);
    }
    strv_split(&argv, "-q -s -o Debug::NoLocking=1", " ");
    if (exact) {
        strv_add(&argv, "--no-install-recommends");
    }
    strv_add(&argv, verb);
    apt_add_ids(&argv, words);
    apt_add_ids(&argv, &options->frozen);
    run_once(&run, &argv, false, QUERY_MS, NULL, NULL);
    if (run.status != 0) {
        CAU_OWNED char *what = xasprintf("apt-get -s %s", verb);
        return apt_sentence(what, &run);
    }
    apt_parse_simulation(ret, run.output);
    return options->release != NULL ? options->release->check(ret) : NULL;
}

char *apt_missing(struct strv *ret, bool *ret_in_place, struct apt_changes *changes,
                  const struct apt_options *options, const struct strv *ids)
{
    STRV argv = {0};
    NODE_TOOL run = {0};
    apt_get(&argv, options);
    strv_split(&argv, "-qq --print-uris --no-install-recommends -o Debug::NoLocking=1 install",
               " ");
    apt_add_ids(&argv, ids);
    run_once(&run, &argv, false, QUERY_MS, NULL, NULL);
    if (run.status != 0) {
        return apt_sentence("apt-get --print-uris", &run);
    }
    *ret_in_place = apt_parse_uris(run.output, changes, ret);
    return NULL;
}

static void ask(struct node_tool *ret, const char *const *words)
{
    STRV argv = {0};
    for (; *words != NULL; words++) {
        strv_add(&argv, *words);
    }
    run_once(ret, &argv, false, QUERY_MS, NULL, NULL);
}

char *apt_state_read(struct apt_state *ret)
{
    NODE_TOOL native = {0}, run = {0};
    char *why = NULL;
    *ret = (struct apt_state){0};
    ask(&native, (const char *const[]){"dpkg", "--print-architecture", NULL});
    native.output[strcspn(native.output, "\n")] = '\0';
    ask(&run, (const char *const[]){"dpkg-query", "-W", "-f", APT_QUERY_FORMAT, NULL});
    if (run.status == 0 && native.status == 0) {
        apt_parse_state(ret, run.output, native.output);
    } else {
        why = apt_sentence("dpkg-query", native.status != 0 ? &native : &run);
    }
    return why;
}

void apt_read_sizes(struct apt_changes *changes, const struct apt_options *options)
{
    STRV argv = {0};
    NODE_TOOL run = {0};
    apt_cache(&argv, options, "show");
    for (uint32_t i = 0; i < changes->count; i++) {
        strv_addf(&argv, "%s=%s", changes->list[i].name, changes->list[i].version);
    }
    run_once(&run, &argv, false, QUERY_MS, NULL, NULL);
    apt_parse_show(run.output, changes);
}

char *apt_cache_query(char **ret_output, const struct apt_options *options, const char *verb,
                      const struct strv *arguments)
{
    NODE_TOOL run = {0};
    STRV argv = {0};
    apt_cache(&argv, options, verb);
    strv_add_all(&argv, arguments);
    run_once(&run, &argv, false, QUERY_MS, NULL, NULL);
    *ret_output = xstrdup(run.output);
    return run.status == 0 ? NULL : apt_sentence("apt-cache", &run);
}

/* As in apt, "Always" overrides "Never", and APT::Get overrides Update-Manager. */
char *apt_read_phasing(bool *ret_refuses)
{
    STRV argv = {0};
    NODE_TOOL run = {0};
    strv_split(&argv,
               "apt-config shell always APT::Get::Always-Include-Phased-Updates/b "
               "always Update-Manager::Always-Include-Phased-Updates/b "
               "never APT::Get::Never-Include-Phased-Updates/b "
               "never Update-Manager::Never-Include-Phased-Updates/b",
               " ");
    run_once(&run, &argv, false, QUERY_MS, NULL, NULL);
    const char *always = strstr(run.output, "always="), *never = strstr(run.output, "never=");
    *ret_refuses = starts_with(wire_text(never), "never='true'") &&
                   !starts_with(wire_text(always), "always='true'");
    return run.status == 0 ? NULL : apt_sentence("apt-config", &run);
}

bool apt_older(const char *version, const char *than)
{
    NODE_TOOL run = {0};
    ask(&run, (const char *const[]){"dpkg", "--compare-versions", version, "lt", than, NULL});
    return run.status == 0;
}

bool apt_interrupted(const struct apt_state *state)
{
    for (uint32_t i = 0; i < state->count; i++) {
        if (dpkg_unfinished(state->list[i].status)) {
            return true;
        }
    }
    /* what dpkg did not get round to writing into its database */
    STRV updates = {0};
    node_list_dir("/var/lib/dpkg/updates", &updates);
    bool found = false;
    for (uint32_t i = 0; i < updates.count; i++) {
        found = found || isdigit((unsigned char)*updates.list[i]);
    }
    return found;
}
