/* Restarts for updates that are installed but not in effect: see restart.h. */
#include "real-backend/node/packages/restart.h"

#include "core/util/file.h"
#include "real-backend/node/base/job.h"
#include "real-backend/node/patroni/process.h"

#include <ctype.h>
#include <fnmatch.h>
#include <sys/stat.h>

/* ---- services that run replaced files ---- */

char *pkg_services_reason(const struct strv *services)
{
    CAU_OWNED char *names = pkg_name_some(services);
    return services->count == 0 ? NULL
                                : xasprintf("services still run their old version: %s", names);
}

static char *read_process_file(const char *pid, const char *name)
{
    CAU_OWNED char *path = xasprintf("/proc/%s/%s", pid, name);
    return cau_read_path(path, NODE_OUTPUT_MAX, NULL);
}

/* The unit in a line like "0::/system.slice/corosync.service", malloc'd; NULL if there is none. */
static char *service_of(const char *pid)
{
    static const char suffix[] = ".service";
    CAU_OWNED char *groups = read_process_file(pid, "cgroup");
    for (char *rest = groups, *line; (line = strsep(&rest, "\n")) != NULL;) {
        char *slice = strstr(line, ":/system.slice/");
        char *end = slice == NULL ? NULL : strstr(slice, suffix);
        if (end != NULL) {
            end[strlen(suffix)] = '\0';
            return xstrdup(strrchr(slice, '/') + 1);
        }
    }
    return NULL;
}

/* The files of a container or a chroot are not those of the node's packages. */
static bool has_our_root(const char *pid)
{
    CAU_OWNED char *path = xasprintf("/proc/%s/root", pid);
    struct stat ours, theirs;
    return stat("/", &ours) == 0 && stat(path, &theirs) == 0 && ours.st_dev == theirs.st_dev &&
           ours.st_ino == theirs.st_ino;
}

/* Adds the programs and libraries that a process has mapped. Returns whether one was replaced.
 *
 * Lines are "ADDRESSES r-xp OFFSET DEVICE INODE PATH (deleted)", see proc(5). Shared memory and
 * generated code are deleted files too, but do not lie where packages put programs. */
static bool list_code(const char *pid, struct strv *files)
{
    static const char *const places[] = {"/usr/*", "/lib*", "/bin/*", "/sbin/*", "/opt/*"};
    CAU_OWNED char *maps = read_process_file(pid, "maps");
    bool replaced = false;
    for (char *rest = maps, *line; (line = strsep(&rest, "\n")) != NULL;) {
        const char *path = strchr(line, '/');
        if (path != NULL && fnmatch("* r?x[ps] *", line, 0) == 0 &&
            pkg_fits_one(places, ARRAY_SIZE(places), path)) {
            replaced |= ends_with(path, " (deleted)");
            strv_add_once(files, path);
        }
    }
    return replaced;
}

/* Returns whether a process is Patroni's, or a resource that Pacemaker has started. Pacemaker adds
 * a drop-in to each unit that it starts, and its other resources run in its own unit. */
static bool ends_with_drain(const char *pid, const char *service, const struct strv *of_patroni)
{
    if (streq(service, "pacemaker.service")) {
        CAU_OWNED char *name = read_process_file(pid, "comm");
        return !starts_with(wire_text(name), "pacemaker");
    }
    return strv_contains(of_patroni, service) ||
           node_has("/run/systemd/system/%s.d/50-pacemaker.conf", service);
}

/* Lists the code of the system services, and those services that run replaced code. */
static void inspect_services(bool after_drain, struct strv *files, struct strv *stale)
{
    STRV processes = {0}, patronis = {0}, of_patroni = {0};
    patroni_list_processes(&patronis);
    for (uint32_t i = 0; i < patronis.count; i++) {
        CAU_OWNED char *service = service_of(patronis.list[i]);
        strv_add(&of_patroni, wire_text(service));
    }
    node_list_dir("/proc", &processes);
    for (uint32_t i = 0; i < processes.count; i++) {
        const char *pid = processes.list[i];
        CAU_OWNED char *service = isdigit((unsigned char)*pid) ? service_of(pid) : NULL;
        if (service != NULL && !(after_drain && ends_with_drain(pid, service, &of_patroni)) &&
            has_our_root(pid) && list_code(pid, files)) {
            strv_add_once(stale, service);
        }
    }
}

char *pkg_find_stale_services(void)
{
    STRV files = {0}, stale = {0};
    inspect_services(false, &files, &stale);
    return pkg_services_reason(&stale);
}

struct strv pkg_predict_restarts(const struct pkg_options *options, uint32_t update_count,
                                 pkg_owner_query *list_owners)
{
    STRV files = {0}, stale = {0};
    struct strv packages = {0};
    if (options->need_restart && update_count > 0) {
        inspect_services(true, &files, &stale);
    }
    if (stale.count > 0) {
        strv_add(&packages, "*");
    } else if (files.count > 0) {
        list_owners(&packages, &files);
    }
    return packages;
}

bool pkg_is_restart_predicted(const struct strv *predicted, const char *name, const char *old)
{
    /* The cluster's own daemons are stopped while their packages are installed. */
    return pkg_words_fit(predicted, name) && !pkg_replaces_stack(name, old);
}

/* ---- the update that stands for a restart ---- */

bool pkg_may_offer_restart(const struct plugin_request *request, const char *plugin)
{
    return !node_has("/run/reboot-required") && !node_has("/run/reboot-needed") &&
           !node_has(NODE_RUN "/restart-required") && !plugin_kept_any(request->run, plugin);
}

void pkg_offer_restart(const char *reason)
{
    if (reason != NULL) {
        plugin_say_note("restart", "%s", reason);
        plugin_say_update(&(struct wire_update){.id = PKG_RESTART_ID,
                                                .title = "restart for updates installed earlier",
                                                .description = reason,
                                                .restart = true});
    }
}

bool pkg_is_restart_request(const struct plugin_request *request)
{
    return request->update_count == 1 && strcmp(request->updates[0].id, PKG_RESTART_ID) == 0;
}

void pkg_answer_restart(const struct plugin_request *request, const char *reason)
{
    bool not_in_effect = request->verb == PLUGIN_PROBE && reason != NULL;
    plugin_say_update(
        &(struct wire_update){.id = PKG_RESTART_ID,
                              .outcome = not_in_effect ? CAU_UPDATE_FAILED : CAU_UPDATE_SUCCEEDED,
                              .description = reason,
                              .restart = request->verb == PLUGIN_INSTALL && reason != NULL});
    plugin_say_ok();
}
