/* What rpm has installed, and what of it is unfinished: see rpm.h.
 *
 * An interrupted transaction leaves a package in two versions, and no tool offers it again. rpm
 * needs neither a lock nor a repository to find that. The manager is asked only if a package other
 * than a kernel has several versions. */
#include "real-backend/node/rpm/rpm.h"

#include "core/util/file.h"
#include "real-backend/node/base/distribution.h"

#define QUERY_MS  300000 /* it may wait for a disk */
#define NAMED_MAX 10u    /* packages that a sentence names */
#define QUERY     "rpm -q --qf %{NAME}.%{ARCH}=%{EPOCHNUM}:%{VERSION}-%{RELEASE}\\n"

/* rpm reads this as a regular expression in which * stands for any text. */
#define KERNELS "-a providename=(kernel|kernel-uname-r|(installonlypkg|multiversion)[(]kernel*)"
#define INSTALL_ONLY                                                                               \
    "dnf -C -q --setopt=cachedir=" DNF_CACHE " --disablerepo=* --disableexcludes=all repoquery "   \
    "--installonly --qf %{name}.%{arch}=%{epoch}:%{version}-%{release}"
#define MULTIVERSION "/etc/zypp/multiversion.d"

/* The exit code counts the arguments that found nothing, each with a line of output. A damaged
 * database may give 0. */
char *rpm_query(struct rpm_list *ret, const char *arguments, const struct strv *more)
{
    STRV argv = {0};
    strv_split(&argv, QUERY, " ");
    strv_split(&argv, arguments, " ");
    strv_add_all(&argv, more);
    NODE_TOOL tool = {.argv = (const char *const *)argv.list, .limit_ms = QUERY_MS, .steady = true};
    int rc = node_tool_run(&tool);
    if (rc < 0) {
        return xasprintf("rpm cannot be started: %s", strerror(-rc));
    }
    rpm_add_lines(ret, tool.output);
    bool silent = tool.status != 0 && *tool.output == '\0';
    if (silent || tool.status > 128 || strstr(tool.errors, "error: ") != NULL) {
        CAU_OWNED char *words =
            plugin_words(tool.errors, strlen(tool.errors), PLUGIN_CAUSE_MAX, true);
        return xasprintf("rpm cannot read its database: %s",
                         tool.status > 128 || *words == '\0' ? "no answer" : words);
    }
    return NULL;
}

void rpm_list_owners(struct strv *ret, const struct strv *files)
{
    RPM_LIST owners = {0};
    free(rpm_query(&owners, "--file --", files));
    for (uint32_t i = 0; i < owners.count; i++) {
        strv_add_once(ret, owners.list[i].key);
    }
}

void rpm_list_configuration(struct strv *ret)
{
    static const char *const argv[] = {"rpm", "-qa", "--configfiles", NULL};
    CAU_OWNED char *output =
        node_tool_output((struct node_tool){.argv = argv, .limit_ms = QUERY_MS, .steady = true});
    for (char *rest = output, *line; (line = strsep(&rest, "\n")) != NULL;) {
        if (*line == '/') {
            strv_add(ret, line);
        }
    }
}

void rpm_read_setting(struct strv *ret, const char *path, const char *key)
{
    static const char prefix[] = "provides:", separators[] = " \t,=";
    CAU_OWNED char *text = cau_read_path(path, NODE_OUTPUT_MAX, NULL);
    bool inside = key == NULL;
    for (char *rest = text, *line; (line = strsep(&rest, "\n")) != NULL;) {
        bool continues = strchr(line, '=') == NULL;
        line[strcspn(line, "#[")] = '\0';
        line += strspn(line, separators);
        if (key != NULL && !continues && *line != '\0') {
            inside = strcmp(strsep(&line, separators), key) == 0;
        }
        for (char *word; inside && (word = strsep(&line, separators)) != NULL;) {
            strv_split(ret, word + (starts_with(word, prefix) ? strlen(prefix) : 0), " ");
        }
    }
}

/* Each vendor builds its own names into dnf, so its configuration does not tell. */
static char *ask_dnf(struct rpm_list *ret)
{
    STRV argv = {0};
    strv_split(&argv, INSTALL_ONLY, " ");
    NODE_TOOL tool = {.argv = (const char *const *)argv.list, .limit_ms = QUERY_MS, .steady = true};
    int rc = node_tool_run(&tool);
    if (rc < 0) {
        return xasprintf("dnf cannot be started: %s", strerror(-rc));
    }
    rpm_add_lines(ret, tool.output);
    CAU_OWNED char *errors = plugin_words(tool.errors, strlen(tool.errors), PLUGIN_CAUSE_MAX, true);
    return tool.status == 0 ? NULL
                            : xasprintf("dnf repoquery --installonly ended with exit code %d: %s",
                                        tool.status, errors);
}

/* zypper has no command for this, and no built-in names. */
static char *read_zypp_multiversion(struct rpm_list *ret)
{
    STRV configured = {0}, files = {0}, lists = {0};
    rpm_list_zypp_files(&files);
    for (uint32_t i = 0; i < files.count; i++) {
        rpm_read_setting(&configured, files.list[i], "multiversion");
    }
    node_list_dir(MULTIVERSION, &lists);
    for (uint32_t i = 0; i < lists.count; i++) {
        CAU_OWNED char *path = xasprintf(MULTIVERSION "/%s", lists.list[i]);
        rpm_read_setting(&configured, path, NULL);
    }
    return configured.count > 0 ? rpm_query(ret, "--whatprovides --", &configured) : NULL;
}

char *rpm_find_multiversion(struct rpm_state *state)
{
    if (state->knows_multiversion) {
        return NULL;
    }
    const char *manager = state->manager != NULL ? state->manager : node_package_manager();
    char *why = streq(manager, "dnf") ? ask_dnf(&state->multiversion)
                                      : read_zypp_multiversion(&state->multiversion);
    state->knows_multiversion = why == NULL;
    return why;
}

bool rpm_is_kernel(const struct rpm_state *state, const char *name)
{
    static const char *const known[] = {"kernel",      "kernel*-core",   "kernel-rt",
                                        "kernel-uek",  "kernel-default", "kernel-default-base",
                                        "kernel-azure"};
    /* these provide the same, so that they stay installed beside their kernels */
    static const char *const companions[] = {"*-devel",      "*-devel-*", "*-source*",   "*-syms*",
                                             "*-debuginfo*", "*-macros",  "*livepatch*", "kpatch*"};
    for (uint32_t i = 0; i < state->kernels.count; i++) {
        if (strcmp(state->kernels.list[i].name, name) == 0) {
            return !pkg_fits_one(companions, ARRAY_SIZE(companions), name);
        }
    }
    return pkg_fits_one(known, ARRAY_SIZE(known), name);
}

bool rpm_wants_restart(const struct rpm_state *state, const char *name)
{
    static const char *const patterns[] = {"glibc",          "systemd",       "dbus",
                                           "dbus-1",         "dbus-broker",   "dbus-daemon",
                                           "linux-firmware", "microcode_ctl", "ucode-*"};
    return rpm_is_kernel(state, name) || pkg_fits_one(patterns, ARRAY_SIZE(patterns), name);
}

/* A line for each, with its mode as ls has it; malloc'd, or NULL. */
static char *files_of(const struct rpm_package *package)
{
    CAU_OWNED char *name = xasprintf("%s-%s.%s", package->name, package->version, package->arch);
    const char *const argv[] = {"rpm", "-q", "--qf", "[%{FILEMODES:perms} %{FILENAMES}|\\n]",
                                name,  NULL};
    return node_tool_output((struct node_tool){.argv = argv, .limit_ms = QUERY_MS, .steady = true});
}

/* Versions that were put side by side on purpose have no regular file in common. */
static bool overlap(const struct rpm_package *a, const struct rpm_package *b, char **reterr_why)
{
    CAU_OWNED char *these = files_of(a);
    CAU_OWNED char *those = files_of(b);
    if (these == NULL || those == NULL) {
        *reterr_why = xasprintf("rpm cannot list the files of %s", a->name);
        return false;
    }
    for (char *rest = these, *line; (line = strsep(&rest, "\n")) != NULL;) {
        if (*line == '-' && strstr(those, line) != NULL) {
            return true;
        }
    }
    return false;
}

/* Has an interrupted update left this version behind? `begun`: the newest one is in RPM_BEGUN. */
static bool is_leftover(struct rpm_state *state, const struct rpm_package *package, bool begun,
                        char **reterr_why)
{
    const struct rpm_package *newest = rpm_newest(&state->installed, package);
    if (rpm_compare(package->version, newest->version) >= 0 ||
        rpm_has(&state->kernels, package->id) || rpm_is_kernel(state, package->name) ||
        (!begun && !overlap(package, newest, reterr_why))) {
        return false;
    }
    *reterr_why = rpm_find_multiversion(state);
    return *reterr_why == NULL && rpm_newest(&state->multiversion, package) == NULL;
}

char *rpm_state_read(struct rpm_state *state)
{
    RPM_LIST begun = {0};
    CAU_OWNED char *text = node_read(RPM_BEGUN);
    rpm_state_done(state);
    rpm_add_lines(&begun, wire_text(text));
    char *why = rpm_query(&state->installed, "-a", NULL);
    why = why != NULL ? why : rpm_query(&state->kernels, KERNELS, NULL);
    for (uint32_t i = 0; why == NULL && i < state->installed.count; i++) {
        const struct rpm_package *package = &state->installed.list[i];
        const struct rpm_package *newest = rpm_newest(&state->installed, package);
        bool left = is_leftover(state, package, rpm_has(&begun, newest->id), &why);
        if (left) {
            rpm_add_copy(&state->leftovers, package);
            package = newest;
        }
        if ((left || rpm_has(&begun, package->id)) && !rpm_has(&state->unfinished, package->id)) {
            rpm_add_copy(&state->unfinished, package);
        }
    }
    return why;
}

bool rpm_is_whole(const struct rpm_state *state, const char *id)
{
    return rpm_has(&state->installed, id) && !rpm_has(&state->unfinished, id);
}

void rpm_state_done(struct rpm_state *state)
{
    rpm_list_done(&state->installed);
    rpm_list_done(&state->kernels);
    rpm_list_done(&state->multiversion);
    rpm_list_done(&state->unfinished);
    rpm_list_done(&state->leftovers);
    state->knows_multiversion = false;
}

char *rpm_unfinished(void)
{
    CAU_AT_END(rpm_state_done) struct rpm_state state = {0};
    const char *manager = node_package_manager();
    if (!streq(manager, "dnf") && !streq(manager, "zypper") && !node_has(RPM_BEGUN)) {
        return NULL;
    }
    char *why = rpm_state_read(&state);
    uint32_t count = state.unfinished.count;
    if (why != NULL || count == 0) {
        return why != NULL ? why : rpm_broken();
    }
    CAU_TEXT(text);
    cau_text_printf(&text, "rpm has not finished %s:", count == 1 ? "a package" : "some packages");
    for (uint32_t i = 0; i < count && i < NAMED_MAX; i++) {
        const struct rpm_package *package = &state.unfinished.list[i];
        cau_text_printf(&text, "%s %s %s (%s)", i == 0 ? "" : ",", package->name, package->version,
                        rpm_newest(&state.leftovers, package) != NULL
                            ? "the old version is still there"
                            : "listed in " RPM_BEGUN);
    }
    if (count > NAMED_MAX) {
        cau_text_printf(&text, " and %u more", count - NAMED_MAX);
    }
    return cau_text_take(&text);
}
