/* See verify.h. The judge is `dpkg --verify` or `rpm --verify`.
 *
 * `dpkg-query --search` and `dpkg --verify` would take a large part of the time of `caucus check`.
 * So the owners come from dpkg's lists of checksums, and dpkg is asked only about a package in
 * which md5sum has found a difference. */
#include "real-backend/node/packages/verify.h"

#include "real-backend/node/base/job.h"

#include <glob.h>
#include <sys/stat.h>

#define DPKG_INFO  "/var/lib/dpkg/info"
#define MD5_COLUMN 34 /* where the path begins in a line of deb-md5sums(5) */
#define TOOL_MS    30000

void changed_files_clear(struct changed_files *files)
{
    strv_clear(&files->paths);
    strv_clear(&files->packages);
}

static void list_files(struct strv *ret, const char *pattern)
{
    CAU_OWNED char *root = node_path("%s", ""), *rooted = node_path("%s", pattern);
    CAU_AT_END(globfree) glob_t found = {0};
    glob(rooted, 0, NULL, &found);
    for (size_t i = 0; i < found.gl_pathc; i++) {
        CAU_OWNED char *target = realpath(found.gl_pathv[i], NULL);
        struct stat about;
        if (target != NULL && starts_with(target, root) && stat(target, &about) == 0 &&
            S_ISREG(about.st_mode)) {
            strv_add_once(ret, found.gl_pathv[i] + strlen(root));
            strv_add_once(ret, target + strlen(root));
        }
    }
}

/* Runs a tool whose exit status is also nonzero when it has printed a finding. */
static char *run_tool(struct node_tool *tool)
{
    tool->limit_ms = TOOL_MS;
    int rc = node_tool_run(tool);
    if (rc < 0 || tool->timed_out) {
        return xasprintf("%s: %s", tool->argv[0], rc < 0 ? strerror(-rc) : "no answer in time");
    }
    if (tool->status != 0 && tool->output_size == 0) {
        return xasprintf("%s %s exited with status %d", tool->argv[0], tool->argv[1], tool->status);
    }
    return NULL;
}

/* Both tools print "??5?????? c /PATH", where 5 means another content, and c is optional. */
static char *verify_package(struct changed_files *ret, const char *const *argv, const char *package,
                            const struct strv *paths)
{
    NODE_TOOL tool = {.argv = argv};
    char *error = run_tool(&tool);
    for (char *rest = tool.output, *line; (line = strsep(&rest, "\n")) != NULL;) {
        const char *path = strchr(line, '/');
        if (path != NULL && path - line > 2 && line[2] == '5' && path[-2] != 'c' &&
            strv_contains(paths, path) && !strv_contains(&ret->paths, path)) {
            strv_add(&ret->paths, path);
            strv_add(&ret->packages, package);
        }
    }
    return error;
}

/* ---- rpm ---- */

static char *verify_rpm(struct changed_files *ret, const struct strv *paths)
{
    STRV argv = {0}, packages = {0};
    strv_split(&argv, "rpm --query --file --queryformat %{NAME}.%{ARCH}\\n", " ");
    strv_add_all(&argv, paths);
    NODE_TOOL query = {.argv = (const char *const *)argv.list};
    char *error = run_tool(&query);
    for (char *rest = query.output, *line; (line = strsep(&rest, "\n")) != NULL;) {
        if (*line != '\0' && strchr(line, ' ') == NULL) { /* not "file ... is not owned" */
            strv_add_once(&packages, line);
        }
    }
    for (uint32_t i = 0; error == NULL && i < packages.count; i++) {
        const char *name = packages.list[i];
        const char *const verify[] = {"rpm", "--verify", "--nodeps", "--noscripts", name, NULL};
        error = verify_package(ret, verify, name, paths);
    }
    return error;
}

/* ---- dpkg ---- */

/* Appends md5sum's input for those of `paths` that are in a package's list. Returns their count. */
static uint32_t select_checksums(struct cau_text *ret, const char *list, const struct strv *paths)
{
    CAU_OWNED char *text = node_read(DPKG_INFO "/%s", list), *root = node_path("%s", "");
    uint32_t count = 0;
    if (text == NULL || (strstr(text, "/ocf/") == NULL && strstr(text, "/fence_") == NULL)) {
        return 0;
    }
    for (char *rest = text, *line; (line = strsep(&rest, "\n")) != NULL;) {
        if (strlen(line) > MD5_COLUMN) {
            line[MD5_COLUMN - 1] = '/';
            if (strv_contains(paths, line + MD5_COLUMN - 1)) {
                cau_text_printf(ret, "%.32s  %s%s\n", line, root, line + MD5_COLUMN - 1);
                count++;
            }
        }
    }
    return count;
}

/* `list` is the package's file of checksums. */
static char *verify_deb_package(struct changed_files *ret, const char *list, const char *checksums,
                                const struct strv *paths)
{
    const char *const compare[] = {"md5sum", "--check", "--status", NULL};
    NODE_TOOL tool = {.argv = compare, .input = checksums};
    if (node_tool_run(&tool) == 0 && tool.status == 0) {
        return NULL;
    }
    CAU_OWNED char *full_name = xstrndup(list, strlen(list) - strlen(".md5sums"));
    CAU_OWNED char *name = xstrndup(full_name, strcspn(full_name, ":"));
    const char *const verify[] = {"dpkg", "--verify", "--verify-format=rpm", full_name, NULL};
    return verify_package(ret, verify, name, paths);
}

static bool is_usual_owner(const char *list)
{
    return strstr(list, "agents") != NULL || starts_with(list, "pacemaker");
}

static char *verify_deb(struct changed_files *ret, const struct strv *paths)
{
    CAU_OWNED char *info = node_path(DPKG_INFO);
    STRV lists = {0};
    node_list_dir(info, &lists);
    char *error = NULL;
    uint32_t owned = 0;
    /* The first pass usually finds all owners, and spares reading the other lists. */
    for (int pass = 0; pass < 2; pass++) {
        for (uint32_t i = 0; error == NULL && owned < paths->count && i < lists.count; i++) {
            const char *list = lists.list[i];
            if (!ends_with(list, ".md5sums") || is_usual_owner(list) != (pass == 0)) {
                continue;
            }
            CAU_TEXT(checksums);
            owned += select_checksums(&checksums, list, paths);
            if (checksums.size > 0) {
                error = verify_deb_package(ret, list, checksums.data, paths);
            }
        }
    }
    return error;
}

char *verify_agents(struct changed_files *ret, const char *format, const struct strv *patterns)
{
    STRV paths = {0};
    for (uint32_t i = 0; i < patterns->count; i++) {
        list_files(&paths, patterns->list[i]);
    }
    if (paths.count == 0) {
        return NULL;
    }
    return streq(format, "rpm") ? verify_rpm(ret, &paths) : verify_deb(ret, &paths);
}
