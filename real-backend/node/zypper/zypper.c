/* The plug-in zypper: its commands, and what they print. The rest is in rpm/. */
#include "core/util/file.h"
#include "real-backend/node/base/xml.h"
#include "real-backend/node/packages/restart.h"
#include "real-backend/node/zypper/locks.h"

#include <errno.h>

#define CACHE RPM_CACHE "/zypper"
#define AUTOMATIC                                                                                  \
    "/var/lib/zypp/AutoInstalled" /* a name on each line; zypper has no command for it */
#define AGREE "--auto-agree-with-licenses"

/* Exit codes, see zypper(8). */
enum {
    LIBZYPP_ERROR = 4,
    NO_REPOSITORIES = 6,
    LOCKED = 7,
    REBOOT_NEEDED = 102,
    UPDATED_ITSELF = 103,
    NOT_FOUND = 104,
    REPOSITORY_SKIPPED = 106,
    SCRIPT_FAILED = 107,
};

/* ---- commands ---- */

/* `more` may be NULL. */
static void call(struct rpm_task *task, const char *words, const struct strv *more)
{
    STRV argv = {0};
    strv_split(&argv, "zypper --non-interactive --no-color --pkg-cache-dir " CACHE, " ");
    strv_split(&argv, words, " ");
    strv_add_all(&argv, more);
    rpm_call(task, &argv);
}

/* A command that reads the indexes as they are, but for the old ones of dead repositories. */
static void call_indexed(struct rpm_task *task, const char *words, const struct strv *more)
{
    STRV rest = {0};
    strv_split(&rest, words, " ");
    for (uint32_t i = 0; i < task->alive.count; i++) {
        strv_addf(&rest, "--repo=%s", task->alive.list[i]);
    }
    strv_add_all(&rest, more);
    call(task, "--no-refresh", &rest);
}

static void call_batch(struct rpm_task *task, const char *words, const struct rpm_batch *batch)
{
    STRV more = {0};
    strv_split(&more, "--no-recommends --no-force-resolution --name", " ");
    strv_split(&more, batch->again ? "--force" : "", " ");
    strv_split(&more, task->agree_to_licenses ? AGREE : "", " ");
    for (uint32_t i = 0; i < batch->packages.count; i++) {
        strv_add(&more, batch->packages.list[i].id);
    }
    call_indexed(task, words, &more);
}

/* What zypper says about dead repositories comes first, and is not why it failed. */
static const char *after_dead(const char *text)
{
    node_xml_next(&text, "have not been refreshed because of an error.");
    return text;
}

/* Why a command with --xmlout has failed, malloc'd; NULL if this is other output. */
static char *xml_complaint(const char *at)
{
    static const struct {
        const char *opening, *words;
    } kinds[] = {{"<description>Problem: ", ""},
                 {"<file>", "two packages have the file "},
                 {"<message type=\"error\">", ""}};
    for (size_t i = 0; i < ARRAY_SIZE(kinds); i++) {
        if (node_xml_next(&at, kinds[i].opening)) {
            CAU_OWNED char *text = node_xml_text(at);
            return xasprintf("%s%s", kinds[i].words, text);
        }
    }
    return NULL;
}

/* The names in "In order to install 'NAME', you must agree", if zypper gave up for a licence. It
 * asks about one licence, which may be that of several packages. */
static void read_unlicensed(struct strv *ret, const struct rpm_task *task)
{
    const char *at = task->output.data;
    if (task->status == 0 || strstr(at, "the need for license confirmation") == NULL) {
        return;
    }
    while (node_xml_next(&at, "In order to install &apos;")) {
        strv_add_n(ret, at, strcspn(at, "&"));
    }
}

/* Newer versions print rpm's own complaint on standard output, and only its exit code as an error.
 */
static char *text_complaint(const struct rpm_task *task)
{
    CAU_TEXT(text);
    const char *line;
    size_t size;
    for (const char *rest = task->output.data; next_line(&rest, &line, &size);) {
        if (starts_with_n(line, size, "error: ")) {
            cau_text_printf(&text, "%.*s\n", (int)size, line);
        }
    }
    cau_text_say(&text, after_dead(task->errors));
    return cau_text_take(&text);
}

static bool succeeded(struct rpm_task *task, const char *what)
{
    static const int good[] = {0, REBOOT_NEEDED, UPDATED_ITSELF, REPOSITORY_SKIPPED, SCRIPT_FAILED};
    for (size_t i = 0; i < ARRAY_SIZE(good); i++) {
        if (task->status == good[i]) {
            return true;
        }
    }
    STRV unlicensed = {0};
    read_unlicensed(&unlicensed, task);
    CAU_OWNED char *names = pkg_name_some(&unlicensed);
    CAU_OWNED char *complaint =
        unlicensed.count > 0
            ? xasprintf("a licence must be agreed to (AgreeToLicenses=true): %s", names)
            : xml_complaint(after_dead(task->output.data));
    if (complaint == NULL) {
        complaint = text_complaint(task);
        return rpm_fail(task, what, complaint);
    }
    cau_text_clear(&task->output); /* XML is no log for people */
    cau_text_say(&task->output, complaint);
    return rpm_fail(task, what, complaint);
}

/* ---- what they print ---- */

/* Not patches, patterns and products, which come with their packages. */
static void read_packages(struct rpm_list *ret, const char *at, const char *opening)
{
    while (node_xml_next(&at, opening)) {
        CAU_OWNED char *name = node_xml_attribute(at, "name"),
                       *arch = node_xml_attribute(at, "arch");
        CAU_OWNED char *version = node_xml_attribute(at, "edition");
        CAU_OWNED char *id = xasprintf("%s.%s=%s", name, arch, version);
        if (!node_xml_attribute_is(at, "repository", "(System Packages)") &&
            (node_xml_attribute_is(at, "type", "package") ||
             node_xml_attribute_is(at, "kind", "package")) &&
            !rpm_has(ret, id)) {
            rpm_add(ret, name, arch, version);
        }
    }
}

static uint64_t read_bytes(const char *at, const char *name)
{
    CAU_OWNED char *number = node_xml_attribute(at, name);
    return *number == '-' ? 0 : strtoull(number, NULL, 10);
}

/* Its lists are <to-install>, <to-upgrade>, <to-remove> and others of that form. */
static void read_summary(struct rpm_plan *ret, const char *at)
{
    if (!node_xml_next(&at, "<install-summary ")) {
        return;
    }
    ret->download = read_bytes(at, "download-size");
    ret->growth = read_bytes(at, "space-usage-diff");
    CAU_OWNED char *difference = node_xml_attribute(at, "space-usage-diff");
    ret->shrinkage = *difference == '-' ? strtoull(difference + 1, NULL, 10) : 0;
    ret->would_download = ret->download > 0;
    while (node_xml_next(&at, "<to-")) {
        const char *begin = at;
        node_xml_next(&at, "</to-");
        CAU_OWNED char *list = xstrndup(begin, (size_t)(at - begin));
        bool removed = starts_with(list, "remove>");
        read_packages(removed ? &ret->removed : &ret->changes, list, "<solvable ");
    }
}

/* A patch conflicts with the versions that it mends: lines that end in "NAME[.ARCH] < VERSION". */
static void read_conflicts(struct rpm_list *ret, const char *text, const struct rpm_list *installed)
{
    const char *line;
    size_t size;
    while (next_line(&text, &line, &size)) {
        STRV row = {0};
        strv_split_n(&row, line, size, " ");
        if (row.count < 3 || strcmp(row.list[row.count - 2], "<") != 0) {
            continue;
        }
        const char *name = row.list[row.count - 3];
        for (uint32_t i = 0; i < installed->count; i++) {
            const struct rpm_package *here = &installed->list[i];
            if (strcmp(name, here->key) == 0 || strcmp(name, here->name) == 0) {
                rpm_add(ret, here->name, here->arch, row.list[row.count - 1]);
            }
        }
    }
}

/* ---- the package manager ---- */

/* Services add and move repositories. Not `refresh --services`, which refreshes no repository once
 * a service has failed. */
static bool refresh_services(struct rpm_task *task)
{
    STRV dead = {0};
    call(task, "refresh-services", NULL);
    for (const char *at = task->errors; node_xml_next(&at, "Skipping service '");) {
        strv_add_n(&dead, at, strcspn(at, "'"));
    }
    if (dead.count == 0) {
        return task->status == NO_REPOSITORIES || succeeded(task, "zypper refresh-services");
    }
    plugin_say_note("refresh", "%s", task->errors);
    if (task->dead_source == RPM_DEAD_FAIL) {
        CAU_OWNED char *names = pkg_name_some(&dead);
        return rpm_check(task, xasprintf("these services cannot be read: %s", names));
    }
    pkg_say_names("source", "these services cannot be read, so repositories may be missing", &dead);
    return true;
}

/* Returns whether a <repo> is on a disc, an image or a USB drive. SUSE's installer leaves it
 * enabled, although the medium is usually gone. */
static bool is_installation_medium(const char *at)
{
    static const char *const patterns[] = {"cd:*", "dvd:*", "hd:*", "iso:*"};
    const char *end = strstr(at, "</repo>");
    return node_xml_next(&at, "<url>") && end != NULL && at < end &&
           pkg_fits_one(patterns, ARRAY_SIZE(patterns), at);
}

/* Refreshes each repository by itself, so that the exit code says which ones cannot be read. */
static bool find_dead_repositories(struct rpm_task *task)
{
    STRV required = {0};
    call(task, "--no-refresh --xmlout repos", NULL);
    if (!succeeded(task, "zypper repos")) {
        return false;
    }
    CAU_OWNED char *list = xstrdup(task->output.data);
    for (const char *at = list; node_xml_next(&at, "<repo ");) {
        if (!node_xml_attribute_is(at, "enabled", "1")) {
            continue;
        }
        CAU_OWNED char *alias = node_xml_attribute(at, "alias");
        STRV more = {0};
        strv_add(&more, alias);
        call(task, "refresh --repo", &more);
        bool is_dead = task->status == LIBZYPP_ERROR;
        if (!is_dead && !succeeded(task, "zypper refresh")) {
            return false;
        }
        strv_add(is_dead ? &task->dead : &task->alive, alias);
        if (is_dead && task->dead_source == RPM_DEAD_AS_CONFIGURED && !is_installation_medium(at)) {
            strv_add(&required, alias);
        }
    }
    CAU_OWNED char *names = pkg_name_some(&required);
    return required.count == 0 ||
           rpm_check(task, xasprintf("these repositories cannot be read (DeadSource=skip leaves "
                                     "them out): %s",
                                     names));
}

static bool refresh(struct rpm_task *task)
{
    if (!refresh_services(task)) {
        return false;
    }
    call(task, "refresh", NULL);
    if (task->status == NO_REPOSITORIES) {
        return rpm_fail(task, "zypper refresh",
                        "no repository is enabled (check the node's subscription and "
                        "`zypper repos`)");
    }
    if (task->status != LIBZYPP_ERROR) {
        return succeeded(task, "zypper refresh");
    }
    plugin_say_note("refresh", "%s", task->errors);
    return find_dead_repositories(task);
}

static bool dry_run(struct rpm_task *task, const struct rpm_batch *batch)
{
    CAU_AT_END(zypper_locks_close) struct zypper_locks locks = {.locks = -1, .configuration = -1};
    if (task->frozen.count + task->hidden.count > 0 &&
        !zypper_locks_open(&locks, &task->frozen, &task->hidden)) {
        return rpm_check(task, xasprintf("cannot lock packages: %s", strerror(errno)));
    }
    task->variable = locks.variable;
    if (batch != NULL) {
        call_batch(task, "--xmlout install --dry-run", batch);
    } else if (task->agree_to_licenses) {
        call_indexed(task, "--xmlout update --dry-run " AGREE, NULL);
    } else {
        call_indexed(task, "--xmlout update --dry-run", NULL);
    }
    task->variable = NULL;
    return true;
}

/* True if the dry run has met a licence of a package that was not yet frozen. */
static bool freeze_unlicensed(struct rpm_task *task)
{
    STRV names = {0};
    uint32_t before = task->frozen.count;
    read_unlicensed(&names, task);
    for (uint32_t i = 0; i < names.count; i++) {
        strv_add_once(&task->frozen, names.list[i]);
        strv_add_once(&task->unlicensed, names.list[i]);
    }
    return task->frozen.count > before;
}

/* One licence must not keep all other updates from being installed. */
static bool plan(struct rpm_task *task, const struct rpm_batch *batch, struct rpm_plan *ret)
{
    do {
        if (!dry_run(task, batch)) {
            return false;
        }
    } while (batch == NULL && freeze_unlicensed(task));
    read_summary(ret, task->output.data);
    /* zypper does not report which new package replaces a removed one */
    for (uint32_t i = 0; ret->removed.count > 0 && i < ret->changes.count; i++) {
        strv_add(&ret->replacing, ret->changes.list[i].name);
    }
    return succeeded(task, "zypper");
}

static bool newer(struct rpm_task *task, const struct rpm_plan *all, struct rpm_list *ret,
                  struct strv *ret_held)
{
    (void)all;
    call(task, "--no-refresh --xmlout locks", NULL);
    for (const char *at = task->output.data; node_xml_next(&at, "<name>");) {
        strv_add_n(ret_held, at, strcspn(at, "<"));
    }
    call_indexed(task, "--xmlout list-updates --all", NULL);
    read_packages(ret, task->output.data, "<update ");
    return succeeded(task, "zypper list-updates");
}

static bool versions(struct rpm_task *task, const struct strv *names, struct rpm_list *ret)
{
    call_indexed(task, "--xmlout search --details --match-exact --type package", names);
    read_packages(ret, task->output.data, "<solvable ");
    return task->status == NOT_FOUND || succeeded(task, "zypper search");
}

/* Both look at the tag <update> of a patch. */
static bool is_selected(const struct rpm_task *task, const char *at)
{
    CAU_OWNED char *id = node_xml_attribute(at, "name"),
                   *severity = node_xml_attribute(at, "severity");
    return rpm_selects(task, id, node_xml_attribute_is(at, "category", "security"), severity);
}

static bool asks_for_restart(const struct rpm_task *task, const char *at)
{
    (void)task;
    return node_xml_attribute_is(at, "restart", "true"); /* zypper's own restart is "pkgmanager" */
}

/* Not `zypper patch`, which gives up on all patches if one of them names a locked package. */
static bool read_patches(struct rpm_task *task, struct rpm_list *ret,
                         bool (*wanted)(const struct rpm_task *task, const char *at))
{
    STRV patches = {0};
    call_indexed(task, "--xmlout list-patches --with-optional", NULL);
    for (const char *at = task->output.data; node_xml_next(&at, "<update ");) {
        CAU_OWNED char *id = node_xml_attribute(at, "name");
        if (wanted(task, at)) {
            strv_addf(&patches, "patch:%s", id);
        }
    }
    if (patches.count > 0) {
        call_indexed(task, "info --conflicts", &patches);
        read_conflicts(ret, task->output.data, &task->state.installed);
    }
    return succeeded(task, "zypper");
}

static bool fixes(struct rpm_task *task, struct rpm_list *ret)
{
    return read_patches(task, ret, is_selected);
}

static bool restart_fixes(struct rpm_task *task, struct rpm_list *ret)
{
    return read_patches(task, ret, asks_for_restart);
}

/* Adds the name and the CVE numbers of a patch, if it is a security patch or is asked for. */
static void read_patch_ids(struct strv *ret, const char *at, const char *only)
{
    CAU_OWNED char *patch = xstrndup(at, (size_t)(strstr(at, "</update>") - at));
    CAU_OWNED char *name = node_xml_attribute(at, "name");
    STRV ids = {0};
    strv_add(&ids, name);
    for (const char *issue = patch; node_xml_next(&issue, "<issue ");) {
        CAU_OWNED char *id = node_xml_attribute(issue, "id");
        if (node_xml_attribute_is(issue, "type", "cve")) {
            strv_add(&ids, id);
        }
    }
    bool is_wanted =
        only == NULL && (ids.count > 1 || node_xml_attribute_is(at, "category", "security"));
    for (uint32_t i = 0; only != NULL && i < ids.count; i++) {
        is_wanted |= strcasecmp(ids.list[i], only) == 0;
    }
    if (is_wanted) {
        strv_add_all(ret, &ids);
    }
}

/* Adds the packages of one patch from the output of `zypper info`, once for each of its ids. */
static void add_patch_packages(struct rpm_list *ret, const struct rpm_task *task,
                               const struct strv *ids)
{
    CAU_OWNED char *heading = xasprintf("Information for patch %s:", ids->list[0]);
    const char *at = task->output.data;
    if (!node_xml_next(&at, heading)) {
        return;
    }
    const char *end = strstr(at, "\nInformation for patch ");
    CAU_OWNED char *section = xstrndup(at, end != NULL ? (size_t)(end - at) : strlen(at));
    RPM_LIST packages = {0};
    read_conflicts(&packages, section, &task->state.installed);
    for (uint32_t i = 0; i < packages.count; i++) {
        for (uint32_t k = 0; k < ids->count; k++) {
            rpm_add_copy(ret, &packages.list[i]);
            ret->list[ret->count - 1].advisory = xstrdup(ids->list[k]);
        }
    }
}

static bool advisories(struct rpm_task *task, const char *only, struct rpm_list *ret)
{
    STRV patches = {0}, id_lists = {0};
    call_indexed(task,
                 only != NULL ? "--xmlout list-patches --all"
                              : "--xmlout list-patches --with-optional",
                 NULL);
    for (const char *at = task->output.data;
         node_xml_next(&at, "<update ") && strstr(at, "</update>") != NULL;) {
        STRV ids = {0};
        read_patch_ids(&ids, at, only);
        if (ids.count > 0) {
            CAU_OWNED char *joined = strv_join(&ids, "\n");
            strv_addf(&patches, "patch:%s", ids.list[0]);
            strv_add(&id_lists, joined);
        }
    }
    if (patches.count > 0) {
        call_indexed(task, "info --conflicts", &patches);
    }
    for (uint32_t i = 0; i < id_lists.count; i++) {
        STRV ids = {0};
        strv_split(&ids, id_lists.list[i], "\n");
        if (ids.count > 0) {
            add_patch_packages(ret, task, &ids);
        }
    }
    return succeeded(task, "zypper");
}

/* zypper would notice a full disk only in the middle of the installation. */
static bool test_downloads(struct rpm_task *task, const struct rpm_list *packages)
{
    STRV test = {0};
    strv_split(&test, "rpm -U --test --nodeps --nosignature --replacepkgs --oldpackage", " ");
    uint32_t bare = test.count;
    rpm_downloads(&test, RPM_CACHE, packages);
    if (test.count == bare) {
        return true;
    }
    rpm_call(task, &test);
    return task->status == 0 || rpm_fail(task, "rpm --test", task->errors);
}

static bool list_dependencies(struct rpm_task *task, struct strv *ret)
{
    STRV names = {0};
    CAU_OWNED char *text = cau_read_path(AUTOMATIC, NODE_OUTPUT_MAX, NULL);
    if (text == NULL && errno != ENOENT) {
        return rpm_check(task, xasprintf("cannot read " AUTOMATIC ": %s", strerror(errno)));
    }
    strv_split(&names, wire_text(text), "\n");
    for (uint32_t i = 0; i < task->state.installed.count; i++) {
        if (strv_contains(&names, task->state.installed.list[i].name)) {
            strv_add(ret, task->state.installed.list[i].key);
        }
    }
    return true;
}

/* An installation needs the automatic marks, so find out before the drain if they are unreadable.
 */
static bool check_marks(struct rpm_task *task)
{
    STRV automatic = {0};
    return list_dependencies(task, &automatic);
}

/* If libzypp downloads in parallel, it only prints a failure, and zypper exits with 0. */
static bool check_downloaded(struct rpm_task *task, const struct rpm_batch *batch)
{
    RPM_PLAN rest = {0};
    CAU_OWNED char *log = plugin_log(task->output.data, task->output.size);
    if (!plan(task, batch, &rest)) {
        return false;
    }
    if (rest.would_download && task->why == NULL) {
        task->why = xasprintf(PKG_NOT_STAGED, "zypper");
        cau_replace(&task->log, xstrdup(log));
    }
    return !rest.would_download;
}

static bool stage(struct rpm_task *task, const struct rpm_batch *batch)
{
    if (!check_marks(task)) {
        return false;
    }
    call_batch(task, "install --download-only", batch);
    return succeeded(task, "zypper") && check_downloaded(task, batch) &&
           test_downloads(task, &batch->packages);
}

static void mark_dependencies(struct rpm_task *task, const struct strv *keys)
{
    STRV lines = {0};
    CAU_OWNED char *old = cau_read_path(AUTOMATIC, NODE_OUTPUT_MAX, NULL);
    (void)task;
    if (old == NULL && errno != ENOENT) {
        plugin_say_note("marks", "cannot read " AUTOMATIC ": %s", strerror(errno));
        return;
    }
    strv_split(&lines, wire_text(old), "\n");
    for (uint32_t i = 0; i < keys->count; i++) {
        const char *key = keys->list[i];
        CAU_OWNED char *name = xstrndup(key, (size_t)(strrchr(key, '.') - key));
        strv_add_once(&lines, name);
    }
    strv_add(&lines, "");
    CAU_OWNED char *text = strv_join(&lines, "\n");
    int rc = keys->count > 0 ? cau_file_replace(AUTOMATIC, 0644, text, strlen(text)) : 0;
    if (rc < 0) {
        plugin_say_note("marks", "cannot write " AUTOMATIC ": %s", strerror(-rc));
    }
}

/* zypper takes every package on its command line for the user's choice. */
static bool install(struct rpm_task *task, const struct rpm_batch *batch)
{
    STRV automatic = {0};
    if (!list_dependencies(task, &automatic)) {
        return false;
    }
    call_batch(task, "install", batch);
    mark_dependencies(task, &automatic);
    return succeeded(task, "zypper");
}

static bool download(struct rpm_task *task, const struct rpm_list *packages, const char *directory)
{
    STRV argv = {0};
    strv_split(&argv, "zypper --non-interactive --no-refresh --pkg-cache-dir", " ");
    strv_add(&argv, directory);
    strv_add(&argv, "download");
    for (uint32_t i = 0; i < packages->count; i++) {
        strv_add(&argv, packages->list[i].id);
    }
    rpm_call(task, &argv);
    return task->status == NOT_FOUND || succeeded(task, "zypper download");
}

/* The files were checked by the rules of their repository when they were downloaded. */
static bool restore(struct rpm_task *task, const struct rpm_restore *transaction,
                    struct rpm_plan *ret)
{
    STRV more = {0};
    if (!check_marks(task)) {
        return false;
    }
    strv_split(&more, ret != NULL ? "--xmlout install --dry-run" : "install", " ");
    strv_split(&more, "--oldpackage --allow-unsigned-rpm --no-recommends --no-force-resolution --",
               " ");
    strv_add_all(&more, &transaction->files);
    for (uint32_t i = 0; i < transaction->removals.count; i++) {
        strv_addf(&more, "-%s", transaction->removals.list[i].id);
    }
    call(task, "--no-refresh", &more);
    if (ret != NULL) {
        read_summary(ret, task->output.data);
        ret->rejected = strstr(task->output.data, "<description>Problem: ") != NULL;
    }
    return succeeded(task, "zypper");
}

static char *restart(struct rpm_task *task)
{
    call(task, "needs-rebooting", NULL);
    if (task->status == REBOOT_NEEDED) {
        return xstrdup("zypper needs-rebooting asks for a restart");
    }
    STRV services = {0};
    call(task, "ps --print service=%s", NULL);
    if (task->status != 0) { /* it needs lsof */
        return pkg_find_stale_services();
    }
    for (const char *at = task->output.data; node_xml_next(&at, "service=");) {
        strv_add_n(&services, at, strcspn(at, "\n"));
    }
    return pkg_services_reason(&services);
}

const struct rpm_manager zypper_manager = {
    .name = "zypper",
    .locked = LOCKED,
    .progress = "(*/*) Installing: *",
    .indexes = "/var/cache/zypp/raw/*/repodata/repomd.xml",
    .steps_before_lock = 1,
    .refresh = refresh,
    .plan = plan,
    .newer = newer,
    .versions = versions,
    .unfiltered_versions = versions, /* locks hide nothing from a search */
    .fixes = fixes,
    .advisories = advisories,
    .restart_fixes = restart_fixes,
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
    rpm_answer(&zypper_manager, request);
}

const struct plugin_builtin plugin_zypper = {
    .name = "zypper",
    .capabilities = {.verbs = rpm_verbs,
                     .verb_count = RPM_VERBS,
                     .arguments = rpm_arguments + 1,
                     .argument_count = RPM_ARGUMENTS - 1},
    .answer = answer,
};
