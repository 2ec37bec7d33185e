/* The probes of a node's package manager. None of them uses the network. */
#include "core/util/file.h"
#include "real-backend/node/apt/dpkg_state.h"
#include "real-backend/node/apt/old_kernels.h"
#include "real-backend/node/base/distribution.h"
#include "real-backend/node/base/environment.h"
#include "real-backend/node/base/kernel.h"
#include "real-backend/node/check/probe.h"
#include "real-backend/node/packages/proxy.h"
#include "real-backend/node/packages/room.h"
#include "real-backend/node/packages/undo_record.h"
#include "real-backend/node/packages/verify.h"
#include "real-backend/node/rpm/rpm.h"

#include <glob.h>
#include <stdio.h>

#define ROOM_USUAL  ((uint64_t)500 << 20) /* about what a kernel's modules take */
#define TOKEN_LEAST 16                    /* characters */

static const struct manager {
    const char *name, *repair, *clean;
    const char *repositories, *proxy_file; /* NULL: apt, which is asked instead */
    const char *release_locks[3];          /* files that can set $releasever; the first counts */
} managers[] = {
    {"apt",
     "dpkg --configure -a && apt-get --fix-broken install",
     "apt-get clean && apt-get autoremove",
     NULL,
     NULL,
     {NULL}},
    {"dnf",
     "dnf check",
     "dnf clean packages && dnf remove --oldinstallonly",
     "/etc/yum.repos.d/*.repo",
     "/etc/dnf/dnf.conf",
     {"/etc/dnf/vars/releasever", "/etc/yum/vars/releasever"}},
    {"zypper",
     "zypper verify",
     "zypper clean && zypper purge-kernels",
     "/etc/zypp/repos.d/*.repo",
     "/etc/sysconfig/proxy",
     {"/etc/zypp/vars.d/releasever"}},
};

static const struct manager *find_manager(const char *name)
{
    size_t i = ARRAY_SIZE(managers) - 1;
    while (i > 0 && strcmp(managers[i].name, name) != 0) {
        i--;
    }
    return &managers[i];
}

static const struct manager *manager(void)
{
    return find_manager(node_package_manager());
}

/* ---- settings ---- */

/* The first word after the last KEY= in a text, malloc'd; or else `usual`. */
static char *setting(const char *text, const char *key, const char *usual)
{
    const char *line, *value = usual;
    size_t size;
    for (const char *rest = wire_text(text); next_line(&rest, &line, &size);) {
        if (starts_with_n(line, size, key)) {
            line += strlen(key) + strspn(line + strlen(key), " \t");
            value = *line == '=' ? line + strspn(line, "= \t\"'") : value;
        }
    }
    return xstrndup(value, strcspn(value, " \t\r\n\"'"));
}

static bool is_on(const char *text, const char *key, const char *usual)
{
    static const char *const off[] = {"", "0", "no", "false", "off"};
    CAU_OWNED char *value = setting(text, key, usual);
    for (size_t i = 0; i < ARRAY_SIZE(off); i++) {
        if (strcasecmp(value, off[i]) == 0) {
            return false;
        }
    }
    return true;
}

/* Some vendors put a token into the path. What may be one gives way to its checksum. */
static void hide_tokens(char *path)
{
    while (*path == '/') {
        size_t size = strcspn(++path, "/");
        CAU_OWNED char *part = xstrndup(path, size);
        if (size >= TOKEN_LEAST && strspn(part, "abcdefghijklmnopqrstuvwxyz-_.$") < size) {
            size_t shorter =
                (size_t)snprintf(path, size, "#%04x", (unsigned)plugin_digest(part) & 0xFFFFu);
            memmove(path + shorter, path + size, strlen(path + size) + 1);
            size = shorter;
        }
        path += size;
    }
}

/* Cuts account, query and last slash out of a URL: the first two may be secrets. */
static char *bare(char *url)
{
    char *host = strstr(url, "://");
    host = host != NULL ? host + 3 : url;
    const char *end = host + strcspn(host, ":/?");
    end += *end == ':' ? 1 + strspn(end + 1, "0123456789") : 0;
    if (*end != '/' && *end != '?') { /* in a password, which may hold a ? as a query may an @ */
        end = strchrnul(end, '@');
    }
    *strchrnul(end, '?') = '\0';
    char *at = strrchr(host, '@');
    if (at != NULL) {
        memmove(host, at + 1, strlen(at));
    }
    size_t size = strcspn(url, "?");
    url[size - (size > 0 && url[size - 1] == '/')] = '\0';
    hide_tokens(strchrnul(host, '/'));
    return url;
}

/* ---- automatic updates ---- */

static bool apt_installs(void)
{
    const char *const argv[] = {"apt-config", "shell",
                                "enable",     "APT::Periodic::Enable",
                                "days",       "APT::Periodic::Unattended-Upgrade",
                                NULL};
    CAU_OWNED char *text = node_has("/usr/bin/unattended-upgrade") ? probe_output(argv) : NULL;
    return is_on(text, "enable", "1") && is_on(text, "days", "0");
}

static bool dnf_installs(void)
{
    CAU_OWNED char *text = node_read("/etc/dnf/automatic.conf");
    return is_on(text, "apply_updates", "no");
}

void probe_auto_updates(const struct probe *probe)
{
    static const struct {
        const char *unit;
        bool (*installs)(void); /* NULL: always */
    } timers[] = {
        {"apt-daily-upgrade.timer", apt_installs},
        {"dnf-automatic.timer", dnf_installs},
        {"dnf5-automatic.timer", dnf_installs},
        {"dnf-automatic-install.timer", NULL},
        {"os-update.timer", NULL},
        {"transactional-update.timer", NULL},
    };
    for (size_t i = 0; i < ARRAY_SIZE(timers); i++) {
        const char *unit = timers[i].unit;
        if (node_has("/etc/systemd/system/timers.target.wants/%s", unit) &&
            !probe_is_masked(unit) && (timers[i].installs == NULL || timers[i].installs())) {
            CAU_OWNED char *remedy = xasprintf("systemctl disable --now %s", unit);
            probe_say(probe, remedy, "installs updates automatically, through %s", unit);
        }
    }
}

/* ---- sources ---- */

static void apt_sources(const struct probe *probe)
{
    /* apt would first parse all package lists, which takes a second if its cache is stale. */
    const char *const argv[] = {"apt-get",
                                "indextargets",
                                "-oDir::State::lists=/dev/null",
                                "-oDir::State::status=/dev/null",
                                "-oDir::Cache::pkgcache=",
                                "-oDir::Cache::srcpkgcache=",
                                "--no-release-info",
                                "--format",
                                "$(SITE) $(RELEASE) $(COMPONENT)",
                                "Created-By: Packages",
                                NULL};
    CAU_OWNED char *list = probe_output(argv);
    if (list == NULL) {
        probe_say(probe, "apt-get update", "sources that apt cannot read");
    }
    for (char *rest = list, *line; (line = strsep(&rest, "\n")) != NULL && *line != '\0';) {
        const char *site = bare(strsep(&line, " ")), *suite = wire_text(line);
        const char *flat = strstr(suite, " $("); /* it has no component */
        probe_say(probe, "apt edit-sources", "%s %.*s", site,
                  flat != NULL ? (int)(flat - suite) : (int)strlen(suite), suite);
    }
}

/* Returns whether the repository is enabled, and its address depends on the release. */
static bool say_repository(const struct probe *probe, const char *section, const char *remedy)
{
    CAU_OWNED char *metalink = setting(section, "metalink", "");
    CAU_OWNED char *mirrors = setting(section, "mirrorlist", metalink);
    CAU_OWNED char *url = setting(section, "baseurl", mirrors);
    if (*url == '\0' || !is_on(section, "enabled", "1")) {
        return false;
    }
    bool uses_release = strstr(url, "$releasever") != NULL || strstr(url, "${releasever") != NULL;
    probe_say(probe, remedy, "%.*s] %s", (int)strcspn(section, "]\n"), section, bare(url));
    return uses_release;
}

/* Reports the value of $releasever if it is fixed. Other variables are not compared: they may hold
 * a node's region, or a secret. */
static void report_release_lock(const struct probe *probe, const struct manager *used)
{
    /* Nodes are compared by their whole notes, so the remedy names the file that outranks all. */
    CAU_OWNED char *remedy = xasprintf("${EDITOR:-vi} %s", used->release_locks[0]);
    for (const char *const *path = used->release_locks; *path != NULL; path++) {
        CAU_OWNED char *text = node_read("%s", *path);
        CAU_OWNED char *release = xstrndup(wire_text(text), strcspn(wire_text(text), "\n"));
        if (*release != '\0') {
            probe_say(probe, remedy, "a lock on the release %.40s", release);
            return;
        }
    }
}

void probe_sources(const struct probe *probe)
{
    const struct manager *used = *probe->operand != '\0' ? find_manager(probe->operand) : manager();
    const char *where = used->repositories;
    if (where == NULL) {
        apt_sources(probe);
        return;
    }
    CAU_OWNED char *pattern = node_path("%s", where),
                   *remedy = xasprintf("${EDITOR:-vi} %s", where);
    CAU_AT_END(globfree) glob_t files = {0};
    glob(pattern, 0, NULL, &files);
    bool uses_release = false;
    for (size_t i = 0; i < files.gl_pathc; i++) {
        CAU_OWNED char *text = cau_read_path(files.gl_pathv[i], NODE_OUTPUT_MAX, NULL);
        for (char *section = text, *next; section != NULL; section = next) {
            next = strstr(section, "\n[");
            if (next != NULL) {
                *next++ = '\0';
            }
            uses_release |= say_repository(probe, section, remedy);
        }
    }
    if (uses_release) {
        report_release_lock(probe, used);
    }
}

static void report_login_proxy(const struct probe *probe)
{
    static const char *const names[] = {"http_proxy", "https_proxy", "all_proxy"};
    STRV variables = {0};
    proxy_read(&variables);
    for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
        CAU_OWNED char *url = xstrdup(environment_get(&variables, names[i]));
        if (*url != '\0') {
            probe_say(probe, "grep -ril _proxy /etc/environment /etc/profile.d", "the proxy %s",
                      bare(url));
        }
    }
}

void probe_proxy(const struct probe *probe)
{
    static const char *const keys[] = {"proxy", "HTTP_PROXY", "HTTPS_PROXY"};
    const char *const argv[] = {
        "apt-config", "shell", keys[1], "Acquire::http::Proxy", keys[2], "Acquire::https::Proxy",
        NULL};
    const char *file = manager()->proxy_file;
    CAU_OWNED char *text = file != NULL ? node_read("%s", file) : probe_output(argv);
    CAU_OWNED char *remedy =
        file != NULL ? xasprintf("${EDITOR:-vi} %s", file) : xstrdup("grep -ril proxy /etc/apt");
    bool has_own = false;
    for (size_t i = 0; i < ARRAY_SIZE(keys); i++) {
        CAU_OWNED char *url = setting(text, keys[i], "");
        if (*url != '\0' && is_on(text, "PROXY_ENABLED", "yes")) {
            probe_say(probe, remedy, "the proxy %s", bare(url));
            has_own = true;
        }
    }
    if (!has_own) {
        report_login_proxy(probe);
    }
}

/* ---- what is installed ---- */

void probe_packages(const struct probe *probe)
{
    CAU_OWNED char *why = node_packages_unfinished();
    why = why != NULL ? why : rpm_unfinished();
    if (why != NULL) {
        probe_say(probe, manager()->repair,
                  "%s; put the node in standby first, because the repair may restart services",
                  why);
    }
}

/* The operand has a pattern of files in each line. */
void probe_changed_agents(const struct probe *probe)
{
    bool is_deb = streq(manager()->name, "apt");
    STRV patterns = {0};
    CHANGED_FILES changed = {0};
    strv_split(&patterns, probe->operand, "\n");
    CAU_OWNED char *error = verify_agents(&changed, is_deb ? "deb" : "rpm", &patterns);
    if (error != NULL) {
        probe_say(probe, manager()->repair, "its agents could not be checked for changes: %s",
                  error);
    }
    for (uint32_t i = 0; i < changed.paths.count; i++) {
        CAU_TEXT(remedy);
        cau_text_say(&remedy, is_deb ? "dpkg --verify " : "rpm --verify ");
        cau_text_word(&remedy, changed.packages.list[i]);
        probe_say(probe, remedy.data,
                  "%s was changed, and an update of %s overwrites it; keep your version under "
                  "another name or provider",
                  changed.paths.list[i], changed.packages.list[i]);
    }
}

/* Returns the bytes that dnf frees in /boot for a new kernel, if it has as many as it may keep. */
static uint64_t find_freed_by_dnf(void)
{
    CAU_OWNED char *text = node_read("/etc/dnf/dnf.conf");
    CAU_OWNED char *setting_value = setting(text, "installonly_limit", "3");
    unsigned long limit = strtoul(setting_value, NULL, 10), count = 0;
    STRV names = {0}, oldest = {0};
    node_list_dir("/boot", &names);
    for (uint32_t i = 0; i < names.count; i++) {
        const char *release = skip_prefix(names.list[i], "vmlinuz-");
        if (release != NULL && strstr(release, "-rescue-") == NULL &&
            (count++ == 0 || kernel_compare(release, oldest.list[0]) < 0)) {
            strv_clear(&oldest);
            strv_add(&oldest, release);
        }
    }
    return limit > 0 && count >= limit ? room_boot_bytes(&oldest) : 0;
}

/* Returns the bytes that a run frees in /boot for a new kernel. */
static uint64_t find_freed(const struct probe *probe)
{
    if (streq(manager()->name, "dnf")) {
        return find_freed_by_dnf();
    }
    bool removes = streq(manager()->name, "apt") && !streq(probe->operand, "false");
    return removes && !room_fits_kernel() ? old_kernels_predict() : 0; /* apt takes seconds */
}

/* The operand is the value of the argument RemoveOldKernels. */
void probe_room(const struct probe *probe)
{
    struct room room = {0};
    /* With apt, a hook commonly remounts it for each installation. */
    if (!streq(manager()->name, "apt") && room_is_usr_read_only()) {
        probe_say(probe, "findmnt --target /usr",
                  "cannot install packages: /usr is mounted read-only");
    }
    room_begin(&room);
    room_need(&room, "/usr", 0, ROOM_USUAL);
    room_need(&room, "/var", 0, ROOM_USUAL);
    room_need_boot(&room, 1, 1, find_freed(probe));
    CAU_OWNED char *why = room_end(&room);
    if (why != NULL) {
        probe_say(probe, manager()->clean, "lacks the disk space for a new kernel: %s", why);
    }
}

void probe_undo_store(const struct probe *probe)
{
    CAU_OWNED char *root = node_path(UNDO_ROOT), *why = undo_store_check("");
    STRV runs = {0};
    node_list_dir(root, &runs);
    for (uint32_t i = 0; why == NULL && i < runs.count; i++) {
        why = undo_store_check(runs.list[i]);
    }
    if (why != NULL) {
        probe_say(probe, "ls -laR " UNDO_ROOT, "would refuse a rollback: %s", why);
    }
}
