/* The plug-in dnf: the commands of dnf 4, and what they print. The rest is in rpm/. */
#include "core/driver/advisories.h"
#include "real-backend/node/dnf/advisories.h"
#include "real-backend/node/packages/restart.h"

#include <errno.h>
#include <sys/mman.h>
#include <unistd.h>

#define LOCKED   200
#define IGNORING "Ignoring repositories: "
#define REQUIRED "Failed to download metadata for repo '"
#define COMMAND                                                                                    \
    "dnf --color=never --nobest --setopt=exit_on_lock=1 --setopt=zchunk=0 "                        \
    "--setopt=cachedir=" DNF_CACHE
#define SKIP_DEAD "--setopt=*.skip_if_unavailable=1"
#define IDS       "--qf %{name}.%{arch}=%{epoch}:%{version}-%{release}"

/* ---- commands ---- */

/* --repo cannot be combined with --disablerepo. `strict` makes an unknown name an error. */
static void limit_repositories(struct strv *argv, const struct rpm_task *task)
{
    STRV names = {0};
    pkg_argument_list(&names, task->request, "Repositories");
    if (names.count > 0) {
        strv_split(argv, "--setopt=strict=1 --disablerepo=*", " ");
    }
    for (uint32_t i = 0; i < names.count; i++) {
        strv_addf(argv, "--enablerepo=%s", names.list[i]);
    }
}

/* `more` may be NULL. */
static void call(struct rpm_task *task, const char *words, const struct strv *more)
{
    STRV argv = {0};
    strv_split(&argv, COMMAND " " SKIP_DEAD, " ");
    limit_repositories(&argv, task);
    for (uint32_t i = 0; i < task->dead.count; i++) { /* or their old indexes would count */
        strv_addf(&argv, "--disablerepo=%s", task->dead.list[i]);
    }
    strv_split(&argv, words, " ");
    strv_add_all(&argv, more);
    rpm_call(task, &argv);
}

static void exclude_frozen(struct strv *argv, const struct rpm_task *task)
{
    for (uint32_t i = 0; i < task->frozen.count; i++) {
        strv_addf(argv, "--exclude=%s", task->frozen.list[i]);
    }
    for (uint32_t i = 0; i < task->hidden.count; i++) {
        const struct rpm_package *package = &task->hidden.list[i];
        strv_addf(argv, "--exclude=%s-%s%s.%s", package->name,
                  strchr(package->version, ':') == NULL ? "0:" : "", package->version,
                  package->arch);
    }
}

static void add_nevras(struct strv *argv, const struct rpm_list *packages)
{
    for (uint32_t i = 0; i < packages->count; i++) {
        const struct rpm_package *package = &packages->list[i];
        strv_addf(argv, "%s-%s.%s", package->name, package->version, package->arch);
    }
}

/* -d2 here and below: how much dnf prints must not depend on dnf.conf. */
static void call_batch(struct rpm_task *task, const char *words, const struct rpm_batch *batch)
{
    STRV more = {0};
    strv_split(&more, "-d2 --setopt=install_weak_deps=0 --setopt=strict=1 --setopt=keepcache=1",
               " ");
    exclude_frozen(&more, task);
    strv_split(&more, batch->again ? "reinstall" : "install", " ");
    add_nevras(&more, &batch->packages);
    call(task, words, &more);
}

/* What dnf says about dead repositories comes first, and is not why it failed. */
static bool succeeded(struct rpm_task *task, const char *what)
{
    const char *dead = strstr(task->errors, IGNORING);
    return task->status == 0 ||
           rpm_fail(task, what, dead == NULL ? task->errors : dead + strcspn(dead, "\n"));
}

/* ---- the table of a transaction ---- */

/* Where the rows under this heading belong; NULL: they are modules or groups. */
static struct rpm_list *section(struct rpm_plan *plan, const char *line, size_t size)
{
    const struct {
        const char *heading;
        struct rpm_list *list;
    } sections[] = {
        {"Installing:", &plan->changes},        {"Installing dependencies", &plan->changes},
        {"Installing weak", &plan->changes},    {"Installing group", &plan->changes},
        {"Upgrading:", &plan->changes},         {"Reinstalling:", &plan->changes},
        {"Downgrading:", &plan->changes},       {"Removing:", &plan->removed},
        {"Removing dependent", &plan->removed}, {"Removing unused", &plan->removed},
        {"Skipping packages", &plan->skipped},  {"(add '", &plan->skipped},
    };
    for (size_t i = 0; i < ARRAY_SIZE(sections); i++) {
        if (starts_with_n(line, size, sections[i].heading)) {
            return sections[i].list;
        }
    }
    return NULL;
}

/* "6.1" and "k"; bytes have no unit. 0: it is no size. */
static uint64_t bytes_of(const char *number, const char *unit)
{
    static const char units[] = "kMGT";
    const char *found = unit == NULL ? NULL : strchr(units, *unit);
    uint64_t factor = found == NULL ? 1 : UINT64_C(1024) << 10 * (found - units);
    double bytes = strtod(number, NULL) * (double)factor;
    return bytes >= 0 && bytes < (double)INT64_MAX ? (uint64_t)bytes : 0;
}

/* A row goes on in the next line where a column is too narrow. */
static void read_table(struct rpm_plan *ret, const char *text)
{
    enum { NAME, ARCH, VERSION, REPOSITORY, SIZE, UNIT };
    STRV row = {0};
    struct rpm_list *into = NULL;
    const char *line;
    size_t size;
    while (next_line(&text, &line, &size)) {
        into = *line == ' ' ? into : section(ret, line, size);
        if (*line != ' ' || into == NULL) {
            continue;
        }
        strv_split_n(&row, line, size, " ");
        if (row.count == 3 && starts_with_n(line, size, "     replacing ")) {
            CAU_OWNED char *id = xasprintf("%s=%s", row.list[1], row.list[2]);
            rpm_add_id(&ret->removed, id);
            if (into->count > 0) {
                strv_add_once(&ret->replacing, into->list[into->count - 1].name);
            }
            strv_clear(&row);
        } else if (row.count > SIZE) {
            uint64_t bytes = bytes_of(row.list[SIZE], row.list[UNIT]);
            rpm_add(into, row.list[NAME], row.list[ARCH], row.list[VERSION])->size = bytes;
            ret->download += into == &ret->changes ? bytes : 0;
            strv_clear(&row);
        }
    }
}

/* ---- the package manager ---- */

/* dnf gives up at the first repository that it cannot read and may not skip. */
static bool refresh_failed(struct rpm_task *task)
{
    const char *name = strstr(task->errors, REQUIRED);
    if (name == NULL) {
        return succeeded(task, "dnf makecache");
    }
    name += strlen(REQUIRED);
    CAU_OWNED char *what =
        xasprintf("the repository %.*s cannot be read, and dnf's configuration requires it "
                  "(skip_if_unavailable=1 or DeadSource=skip leaves it out)",
                  (int)strcspn(name, "'"), name);
    return rpm_fail(task, what, task->errors);
}

static bool refresh(struct rpm_task *task)
{
    STRV argv = {0};
    const char *line;
    size_t size;
    strv_split(&argv, COMMAND " -d2 -y --refresh makecache", " ");
    strv_split(&argv, task->dead_source == RPM_DEAD_AS_CONFIGURED ? "" : SKIP_DEAD, " ");
    limit_repositories(&argv, task);
    rpm_call(task, &argv);
    const char *dead = strstr(task->errors, IGNORING);
    if (task->status != 0 || dead == NULL) {
        return task->status == 0 || refresh_failed(task);
    }
    plugin_say_note("refresh", "%.*s", (int)(dead - task->errors), task->errors);
    for (dead += strlen(IGNORING); (size = strcspn(dead, ",\n")) > 0;
         dead += size + strspn(dead + size, ", ")) {
        strv_add_n(&task->dead, dead, size);
    }
    call(task, "-C -q repolist", NULL);
    for (const char *text = task->output.data; next_line(&text, &line, &size);) {
        if (!starts_with_n(line, size, "repo id ")) {
            strv_add_n(&task->alive, line, strcspn(line, " \n"));
        }
    }
    return succeeded(task, "dnf repolist");
}

static bool plan(struct rpm_task *task, const struct rpm_batch *batch, struct rpm_plan *ret)
{
    if (batch == NULL) {
        STRV more = {0};
        exclude_frozen(&more, task);
        call(task, "-d2 -C --assumeno upgrade", &more);
    } else {
        call_batch(task, "-C --assumeno", batch);
    }
    read_table(ret, task->output.data);
    bool declined = task->status == 1 && strstr(task->errors, "Operation aborted.") != NULL;
    return declined || succeeded(task, "dnf");
}

/* repoquery does not heed versionlock. What dnf neither takes nor skips is hidden from it. */
static bool newer(struct rpm_task *task, const struct rpm_plan *all, struct rpm_list *ret,
                  struct strv *ret_held)
{
    call(task, "-C -q --disableexcludes=all repoquery --upgrades --latest-limit=1 " IDS, NULL);
    rpm_add_lines(ret, task->output.data);
    for (uint32_t i = 0; i < ret->count; i++) {
        if (rpm_newest(&all->skipped, &ret->list[i]) == NULL) {
            strv_add(ret_held, ret->list[i].name);
        }
    }
    return succeeded(task, "dnf repoquery");
}

static bool versions(struct rpm_task *task, const struct strv *names, struct rpm_list *ret)
{
    call(task, "-C -q repoquery " IDS, names);
    rpm_add_lines(ret, task->output.data);
    return succeeded(task, "dnf repoquery");
}

static bool unfiltered_versions(struct rpm_task *task, const struct strv *names,
                                struct rpm_list *ret)
{
    call(task, "-C -q --disableexcludes=all repoquery " IDS, names);
    rpm_add_lines(ret, task->output.data);
    return succeeded(task, "dnf repoquery");
}

/* NAME-VERSION-RELEASE.ARCH, which is taken apart. */
static void add_package(struct rpm_list *to, char *word, const char *advisory)
{
    char *arch = strrchr(word, '.'), *release = strrchr(word, '-');
    char *version = release == NULL ? NULL : memrchr(word, '-', (size_t)(release - word));
    if (arch != NULL && version != NULL) {
        *arch = *version = '\0';
        rpm_add(to, word, arch + 1, version + 1)->advisory = xstrdup(advisory);
    }
}

/* Lines like "RHSA-2024:1 Important/Sec. a-2-1.noarch" and "RHBA-2024:2 bugfix b-2-1.noarch". */
static bool fixes(struct rpm_task *task, struct rpm_list *ret)
{
    const char *line;
    size_t size;
    call(task, "-C -q updateinfo list", NULL);
    for (const char *text = task->output.data; next_line(&text, &line, &size);) {
        STRV row = {0};
        strv_split_n(&row, line, size, " ");
        if (row.count != 3) {
            continue;
        }
        char *kind = row.list[1];
        bool security = strstr(kind, "/Sec.") != NULL;
        kind[strcspn(kind, "/")] = '\0';
        if (rpm_selects(task, row.list[0], security, kind)) {
            add_package(ret, row.list[2], row.list[0]);
        }
    }
    return succeeded(task, "dnf updateinfo");
}

/* The same lines. --all puts "i" before installed ones, and --with-cve a CVE in place of the id. */
static bool list_advisories(struct rpm_task *task, const char *only, bool cves,
                            struct rpm_list *ret)
{
    STRV more = {0};
    const char *line;
    size_t size;
    strv_split(&more, only != NULL ? "--all --disableexcludes=all" : "", " ");
    strv_split(&more, cves ? "--with-cve" : "", " ");
    call(task, "-C -q updateinfo list", &more);
    for (const char *text = task->output.data; next_line(&text, &line, &size);) {
        STRV row = {0};
        strv_split_n(&row, line, size, " ");
        if (row.count != 3 && (row.count != 4 || !streq(row.list[0], "i"))) {
            continue;
        }
        char **words = row.list + row.count - 3;
        if (only != NULL ? strcasecmp(words[0], only) == 0
                         : cves || strstr(words[1], "/Sec.") != NULL) {
            add_package(ret, words[2], words[0]);
        }
    }
    return succeeded(task, "dnf updateinfo");
}

static bool advisories(struct rpm_task *task, const char *only, struct rpm_list *ret)
{
    if (only != NULL) {
        return list_advisories(task, only, cau_cve_length(only) > 0, ret);
    }
    return list_advisories(task, NULL, false, ret) &&
           (task->output.size == 0 || list_advisories(task, NULL, true, ret));
}

/* The second command may not download, so it fails unless the installation will find every file. */
static bool stage(struct rpm_task *task, const struct rpm_batch *batch)
{
    call_batch(task, "-y --setopt=tsflags=test", batch);
    if (!succeeded(task, "dnf")) {
        return false;
    }
    call_batch(task, "-C -y --downloadonly", batch);
    CAU_OWNED char *what = xasprintf(PKG_NOT_STAGED, "dnf");
    return succeeded(task, what);
}

/* dnf's own cleaning would also take what is staged for the next batch. */
static bool install(struct rpm_task *task, const struct rpm_batch *batch)
{
    STRV files = {0};
    call_batch(task, "-C -y", batch);
    rpm_downloads(&files, RPM_CACHE, &batch->packages);
    for (uint32_t i = 0; task->status == 0 && i < files.count; i++) {
        unlink(files.list[i]);
    }
    return succeeded(task, "dnf");
}

static void mark_dependencies(struct rpm_task *task, const struct strv *keys)
{
    call(task, "-C -q --disablerepo=* mark remove", keys);
}

static bool list_dependencies(struct rpm_task *task, struct strv *ret)
{
    STRV rows = {0};
    call(task, "-C -q --disableexcludes=all repoquery --installed --qf %{name}.%{arch}=%{reason}",
         NULL);
    strv_split(&rows, task->output.data, "\n");
    for (uint32_t i = 0; i < rows.count; i++) {
        if (ends_with(rows.list[i], "dependency")) {
            strv_add_n(ret, rows.list[i], strcspn(rows.list[i], "="));
        }
    }
    return succeeded(task, "dnf repoquery");
}

/* The command `download` is a plug-in that a node may lack. */
static bool download(struct rpm_task *task, const struct rpm_list *packages, const char *directory)
{
    CAU_OWNED char *options =
        xasprintf("-y --setopt=obsoletes=0 --downloadonly --downloaddir=%s", directory);
    call_batch(task, options, &(struct rpm_batch){.packages = *packages, .again = true});
    return succeeded(task, "dnf");
}

static void append_command(struct cau_text *script, const char *command,
                           const struct strv *arguments)
{
    CAU_OWNED char *joined = strv_join(arguments, " ");
    if (arguments->count > 0) {
        cau_text_printf(script, "%s %s\n", command, joined);
    }
}

/* Only dnf's shell installs and removes in one transaction. It accepts files only in its first
 * command, and exits with 0 after an error. */
static bool restore(struct rpm_task *task, const struct rpm_restore *transaction,
                    struct rpm_plan *ret)
{
    STRV removals = {0}, more = {0};
    CAU_TEXT(script);
    add_nevras(&removals, &transaction->removals);
    append_command(&script, "install", &transaction->files);
    append_command(&script, "remove", &removals);
    cau_text_say(&script, "run\n");
    NODE_FD fd = node_memory_file("script", MFD_CLOEXEC, script.data);
    strv_split(&more, ret != NULL ? "--assumeno shell" : "-y shell", " ");
    strv_addf(&more, "/proc/%d/fd/%d", getpid(), fd);
    call(task,
         "-d2 --disablerepo=* --noautoremove --setopt=install_weak_deps=0 --setopt=obsoletes=0",
         &more);
    if (ret != NULL) {
        read_table(ret, task->output.data);
        ret->rejected = strstr(task->errors, " Problem") != NULL;
    }
    bool ok = ret != NULL ? ret->changes.count + ret->removed.count > 0
                          : strstr(task->output.data, "\nComplete!") != NULL;
    return ok || rpm_fail(task, "dnf shell", task->errors);
}

/* Adds the lines that consist of a service's name; dnf's plug-ins print other lines too. */
static void add_services(struct strv *services, const char *text)
{
    const char *line;
    size_t size;
    while (next_line(&text, &line, &size)) {
        STRV words = {0};
        strv_split_n(&words, line, size, " ");
        if (words.count == 1 && ends_with(words.list[0], ".service")) {
            strv_add_once(services, words.list[0]);
        }
    }
}

/* A node may lack this command, and then the exit code is 1 as well. -r only knows a few package
 * names; -s looks at processes, and fails without systemd's bus. */
static char *restart(struct rpm_task *task)
{
    STRV services = {0};
    call(task, "-C needs-restarting -r", NULL);
    if (task->status == 1 && strstr(task->output.data, "Reboot is required") != NULL) {
        return xstrdup("dnf needs-restarting asks for a restart");
    }
    if (task->status == 0) {
        call(task, "-C -q needs-restarting -s", NULL);
    }
    if (task->status != 0) {
        return pkg_find_stale_services();
    }
    add_services(&services, task->output.data);
    add_services(&services, task->errors); /* those that only a reboot can restart */
    return pkg_services_reason(&services);
}

const struct rpm_manager dnf_manager = {
    .name = "dnf",
    .locked = LOCKED,
    .progress = "  [IRU]*ing *: *",
    .indexes = DNF_CACHE "/*/repodata/repomd.xml",
    .refresh = refresh,
    .plan = plan,
    .newer = newer,
    .versions = versions,
    .unfiltered_versions = unfiltered_versions,
    .fixes = fixes,
    .advisories = advisories,
    .restart_fixes = dnf_restart_fixes,
    .stage = stage,
    .install = install,
    .mark_dependencies = mark_dependencies,
    .list_dependencies = list_dependencies,
    .download = download,
    .restore = restore,
    .restart = restart,
};

static void answer(const struct plugin_request *request)
{
    CAU_OWNED char *program = realpath("/usr/bin/dnf", NULL);
    if (strcmp(wire_text(program), "/usr/bin/dnf5") == 0) {
        plugin_say_failed(ENOTSUP, "this node has dnf 5, and Caucus works with dnf 4 only");
    } else {
        rpm_answer(&dnf_manager, request);
    }
}

const struct plugin_builtin plugin_dnf = {
    .name = "dnf",
    .capabilities = {.verbs = rpm_verbs,
                     .verb_count = RPM_VERBS,
                     .arguments = rpm_arguments,
                     .argument_count = RPM_ARGUMENTS - 1},
    .answer = answer,
};
