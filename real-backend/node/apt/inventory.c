/* See inventory.h. Each line of DEB.files is a kind and a path. DEB.conffiles holds the copies. */
#include "real-backend/node/apt/inventory.h"

#include "core/util/file.h"
#include "real-backend/node/apt/ucf.h"

#include <errno.h>
#include <sys/stat.h>

#define LIST_MAX ((size_t)64 << 20)

enum kind { KIND_FILE = 'f', KIND_CONFFILE = 'c', KIND_DELETED = 'd' };

static bool is_absent(const char *path)
{
    struct stat about;
    return lstat(path, &about) < 0 && errno == ENOENT;
}

char *apt_split_conffile(char *row, bool *ret_current)
{
    *ret_current = true;
    while (ends_with(row, " obsolete") || ends_with(row, " remove-on-upgrade")) {
        *strrchr(row, ' ') = '\0';
        *ret_current = false;
    }
    char *digest = strrchr(row, ' ');
    if (digest != NULL) {
        *digest++ = '\0';
    }
    return digest;
}

static bool list_conffiles(const struct apt_package *package, struct strv *present,
                           struct strv *deleted)
{
    const char *const argv[] = {"dpkg-query", "-W", "-f", "${Conffiles}\\n", package->full, NULL};
    CAU_OWNED char *output = node_tool_output((struct node_tool){.argv = argv});
    STRV rows = {0};
    strv_split(&rows, wire_text(output), "\n");
    for (uint32_t i = 0; i < rows.count; i++) {
        char *path = rows.list[i] + strspn(rows.list[i], " ");
        bool current;
        if (apt_split_conffile(path, &current) == NULL) {
            return false;
        }
        if (!is_absent(path)) {
            strv_add_once(present, path);
        } else if (current) {
            strv_add(deleted, path);
        }
    }
    return output != NULL;
}

void apt_list_conffiles(struct strv *ret)
{
    const char *const argv[] = {"dpkg-query", "-W", "-f", "${db:Status-Status}\\n${Conffiles}\\n",
                                NULL};
    CAU_OWNED char *output = node_tool_output((struct node_tool){.argv = argv, .steady = true});
    bool is_pending = false, current;
    for (char *rest = output, *line; (line = strsep(&rest, "\n")) != NULL;) {
        if (*line != ' ') {
            is_pending = streq(line, "unpacked") || streq(line, "half-installed");
        } else if (!is_pending && apt_split_conffile(line + 1, &current) != NULL) {
            strv_add(ret, line + 1);
        }
    }
    ucf_list_files(ret);
}

bool apt_list_files(const struct apt_package *package, struct strv *ret)
{
    CAU_OWNED char *path = xasprintf("/var/lib/dpkg/info/%s.list", package->full);
    CAU_OWNED char *text = cau_read_path(path, LIST_MAX, NULL);
    strv_split(ret, wire_text(text), "\n");
    return text != NULL;
}

bool apt_list_kernel_files(const struct apt_package *package, struct strv *ret)
{
    const char *release = skip_prefix(package->name, "linux-image-");
    CAU_OWNED char *image = xasprintf("/usr/lib/modules/%s/vmlinuz", wire_text(release));
    if (release != NULL && !is_absent(image)) {
        strv_addf(ret, "/boot/vmlinuz-%s", release);
    }
    return apt_list_files(package, ret);
}

static bool read_inventory(const char *deb, enum kind kind, struct strv *ret)
{
    CAU_OWNED char *path = xasprintf("%s.files", deb), *text = cau_read_path(path, LIST_MAX, NULL);
    const char *rest = wire_text(text), *line;
    for (size_t size; next_line(&rest, &line, &size);) {
        if (*line == (char)kind) {
            strv_add_n(ret, line + 1, size - 1);
        }
    }
    return text != NULL;
}

/* Copies files from one root to another, with their attributes and directories. */
static bool copy_files(const char *from, const char *to, const struct strv *paths)
{
    if (paths->count == 0) {
        return true;
    }
    STRV argv = {0};
    strv_split(&argv, "env -C", " ");
    strv_add(&argv, from);
    strv_split(&argv, "cp -a --parents --", " ");
    for (uint32_t i = 0; i < paths->count; i++) {
        strv_add(&argv, paths->list[i] + 1);
    }
    strv_add(&argv, to);
    NODE_TOOL tool = {.argv = (const char *const *)argv.list};
    return cau_make_dirs(to, 0700) == 0 && node_tool_run(&tool) == 0 && tool.status == 0;
}

bool apt_inventory_save(const struct apt_package *package, const char *deb)
{
    CAU_OWNED char *path = xasprintf("%s.files", deb), *copies = xasprintf("%s.conffiles", deb);
    STRV present = {0}, deleted = {0}, files = {0};
    CAU_TEXT(text);
    if (!list_conffiles(package, &present, &deleted) || !copy_files("/", copies, &present) ||
        !apt_list_files(package, &files)) {
        return false;
    }
    for (uint32_t i = 0; i < files.count; i++) {
        const char *file = files.list[i];
        struct stat about;
        if (strv_contains(&present, file)) {
            cau_text_printf(&text, "%c%s\n", KIND_CONFFILE, file);
        } else if (strv_contains(&deleted, file)) {
            cau_text_printf(&text, "%c%s\n", KIND_DELETED, file);
        } else if (lstat(file, &about) == 0 && !S_ISDIR(about.st_mode) &&
                   !starts_with(file, APT_REBUILT_MARKER)) {
            cau_text_printf(&text, "%c%s\n", KIND_FILE, file);
        }
    }
    return cau_file_replace(path, 0600, text.data, text.size) == 0;
}

char *apt_inventory_check(const char *deb, bool *ret_unreadable)
{
    STRV saved = {0};
    if (!read_inventory(deb, KIND_CONFFILE, &saved)) {
        CAU_OWNED char *path = xasprintf("%s.files", deb);
        *ret_unreadable = !is_absent(path);
        return xasprintf(*ret_unreadable ? "cannot read %s" : "%s is missing", path);
    }
    for (uint32_t i = 0; i < saved.count; i++) {
        CAU_OWNED char *copy = xasprintf("%s.conffiles%s", deb, saved.list[i]);
        if (is_absent(copy)) {
            return xasprintf("%s is missing", copy);
        }
    }
    return NULL;
}

char *apt_inventory_restore(const struct apt_package *package, const char *deb)
{
    CAU_OWNED char *copies = xasprintf("%s.conffiles", deb);
    STRV saved = {0}, present = {0}, deleted = {0}, lost = {0};
    read_inventory(deb, KIND_CONFFILE, &saved);
    /* what a complete package ships and lacks, the administrator has deleted since */
    if (saved.count > 0 && package != NULL && streq(package->status, "installed") &&
        !list_conffiles(package, &present, &deleted)) {
        return xasprintf("cannot list the configuration files of %s", package->name);
    }
    for (uint32_t i = 0; i < saved.count; i++) {
        if (is_absent(saved.list[i]) && !strv_contains(&deleted, saved.list[i])) {
            strv_add(&lost, saved.list[i]);
        }
    }
    CAU_OWNED char *names = pkg_name_some(&lost);
    return copy_files(copies, "/", &lost) ? NULL
                                          : xasprintf("cannot restore %s from %s", names, copies);
}

void apt_inventory_exclude_deleted(struct strv *argv, const char *deb)
{
    STRV deleted = {0};
    read_inventory(deb, KIND_DELETED, &deleted);
    for (uint32_t i = 0; i < deleted.count; i++) {
        CAU_TEXT(pattern);
        for (const char *at = deleted.list[i]; *at != '\0'; at++) {
            cau_text_printf(&pattern, "%s%c", strchr("*?[\\", *at) != NULL ? "\\" : "", *at);
        }
        strv_addf(argv, "-oDpkg::Options::=--path-exclude=%s", pattern.data);
    }
}

bool apt_inventory_has_loss(const struct apt_package *package, const char *deb)
{
    STRV before = {0}, now = {0};
    read_inventory(deb, KIND_FILE, &before);
    apt_list_files(package, &now);
    for (uint32_t i = 0; i < before.count; i++) {
        if (is_absent(before.list[i]) && !strv_contains(&now, before.list[i])) {
            return true;
        }
    }
    return false;
}

bool apt_inventory_has_transfer(const struct apt_package *package, const char *deb)
{
    STRV before = {0}, now = {0};
    if (!read_inventory(deb, KIND_FILE, &before) || !read_inventory(deb, KIND_CONFFILE, &before) ||
        !apt_list_files(package, &now)) {
        return true;
    }
    for (uint32_t i = 0; i < before.count; i++) {
        if (!strv_contains(&now, before.list[i])) {
            return true;
        }
    }
    return false;
}
