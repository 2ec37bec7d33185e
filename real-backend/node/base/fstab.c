/* Finds entries of /etc/fstab that would end the boot in the emergency shell. Nothing is mounted.
 * systemd's generator reads the file, and says which mounts local-fs.target requires. blkid says
 * what is on their devices. findmnt separates the options that mount(8) handles from those of the
 * file system, which the kernel then parses. `findmnt --verify` is of no use here, since it rejects
 * harmless entries and ignores options. See boot_files.h. */
#include "real-backend/node/base/boot_files.h"

#include "core/util/file.h"
#include "core/util/utf8.h"
#include "real-backend/node/base/job.h"

#include <ctype.h>
#include <errno.h>
#include <mntent.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#define TOOL_MS   10000
#define GENERATOR "/lib/systemd/system-generators/systemd-fstab-generator"

/* Types that need a device, and that blkid recognizes under the same name. */
#define DISK_TYPES "ext2,ext3,ext4,xfs,btrfs,vfat,exfat,f2fs,squashfs,iso9660,udf"

#ifndef SYS_fsopen /* headers before Linux 5.2 */
#define SYS_fsopen   430
#define SYS_fsconfig 431
#endif
enum { OPEN_CLOEXEC = 1, SET_FLAG = 0, SET_STRING = 1 }; /* of fsopen(2) and fsconfig(2) */

/* The settings of a mount unit. None is NULL, and `type` may be a list. */
struct entry {
    const char *what, *where, *type, *options;
};

/* Returns whether a list with commas has the item, alone or as ITEM=VALUE. */
static bool has_item(const char *list, const char *item)
{
    STRV items = {0};
    strv_split(&items, list, ",");
    for (uint32_t i = 0; i < items.count; i++) {
        const char *rest = skip_prefix(items.list[i], item);
        if (rest != NULL && (*rest == '\0' || *rest == '=')) {
            return true;
        }
    }
    return false;
}

static bool has_only(const char *list, const char *allowed)
{
    STRV items = {0};
    strv_split(&items, list, ",");
    for (uint32_t i = 0; i < items.count; i++) {
        if (!has_item(allowed, items.list[i])) {
            return false;
        }
    }
    return true;
}

/* Returns the value of a line NAME=VALUE, malloc'd, or the fallback. As systemd does, it drops
 * a carriage return and reads "%%" as "%". */
static char *get_setting(const char *text, const char *name, const char *fallback)
{
    CAU_OWNED char *lines = xasprintf("\n%s", text), *start = xasprintf("\n%s=", name);
    const char *at = strstr(lines, start);
    if (at == NULL) {
        return xstrdup(fallback);
    }
    CAU_TEXT(value);
    for (at += strlen(start); strchr("\r\n", *at) == NULL; at += starts_with(at, "%%") ? 2 : 1) {
        cau_text_add(&value, at, 1);
    }
    return cau_text_take(&value);
}

/* ---- the device ---- */

/* Turns /dev/disk/by-label/a\x20b back into "LABEL=a b", malloc'd. A tag stays as it is, and
 * other paths give NULL. */
static char *path_to_tag(const char *path)
{
    static const char *const tags[][2] = {{"/dev/disk/by-uuid/", "UUID"},
                                          {"/dev/disk/by-label/", "LABEL"},
                                          {"/dev/disk/by-partuuid/", "PARTUUID"},
                                          {"/dev/disk/by-partlabel/", "PARTLABEL"}};
    for (size_t i = 0; i < ARRAY_SIZE(tags); i++) {
        if (has_item(path, tags[i][1])) {
            return xstrdup(path);
        }
        const char *at = skip_prefix(path, tags[i][0]);
        if (at == NULL) {
            continue;
        }
        CAU_TEXT(tag);
        cau_text_printf(&tag, "%s=", tags[i][1]);
        while (*at != '\0') {
            bool is_escape = starts_with(at, "\\x") && strnlen(at, 4) == 4;
            int byte = is_escape ? (int)strtol((char[]){at[2], at[3], '\0'}, NULL, 16) : *at;
            cau_text_printf(&tag, "%c", byte);
            at += is_escape ? 4 : 1;
        }
        return cau_text_take(&tag);
    }
    return NULL;
}

static bool needs_device(const struct entry *entry)
{
    if (starts_with(entry->what, "/dev/") || has_item(entry->options, "loop")) {
        return true;
    }
    /* Without a type, mount takes HOST:PATH for NFS and //HOST/SHARE for CIFS. */
    bool is_share = strchr(entry->what, ':') != NULL || starts_with(entry->what, "//");
    return streq(entry->type, "auto") ? !is_share : has_only(entry->type, DISK_TYPES);
}

/* Returns the path of the entry's device or image, malloc'd. Otherwise returns NULL, and sets
 * *ret_problem if it is known to be missing. */
static char *find_device(const struct entry *entry, char **ret_problem)
{
    if (node_has("/%s", entry->what)) {
        return node_path("/%s", entry->what);
    }
    CAU_OWNED char *tag = path_to_tag(entry->what);
    if (tag != NULL) { /* udev may not have made the link yet */
        const char *const argv[] = {"findfs", tag, NULL};
        NODE_TOOL tool = {.argv = argv, .limit_ms = TOOL_MS};
        if (node_tool_run(&tool) < 0 || tool.status > 1) {
            return NULL;
        }
        if (tool.status == 0) {
            return xstrndup(tool.output, strcspn(tool.output, "\n"));
        }
    }
    *ret_problem = xasprintf("needs %.200s for %.200s, but that is missing",
                             tag != NULL ? tag : entry->what, entry->where);
    return NULL;
}

/* Returns whether one of the types can mount the file system that blkid has found. */
static bool can_mount(const char *types, const char *found)
{
    /* A file system, and the types that mount it. */
    static const char *const drivers[][2] = {{"ext2", "ext2,ext4"},
                                             {"ext3", "ext2,ext3,ext4"},
                                             {"ext4", "ext4"},
                                             {"xfs", "xfs"},
                                             {"btrfs", "btrfs"}};
    const char *fitting = NULL;
    for (size_t i = 0; i < ARRAY_SIZE(drivers); i++) {
        fitting = streq(drivers[i][0], found) ? drivers[i][1] : fitting;
    }
    STRV list = {0};
    strv_split(&list, types, ",");
    for (uint32_t i = 0; i < list.count; i++) {
        /* Other file systems have drivers with various names, such as msdos or ntfs-3g. */
        const char *type = list.list[i];
        if (has_item("auto,none", type) ||
            (fitting != NULL ? has_item(fitting, type)
                             : !has_item("ext2,ext3,ext4,xfs,btrfs", type))) {
            return true;
        }
    }
    return false;
}

/* Returns why the device cannot be mounted, or NULL. *ret_type gets its file system, if any. */
static char *check_device(const struct entry *entry, const char *device, char **ret_type)
{
    const char *const argv[] = {"blkid", "-p", "-o", "export", device, NULL};
    NODE_TOOL tool = {.argv = argv, .limit_ms = TOOL_MS};
    /* Status 2 means that blkid has found nothing, or cannot open the device. */
    if (geteuid() != 0 || has_item(entry->options, "offset") || node_tool_run(&tool) < 0 ||
        (tool.status != 0 && tool.status != 2)) {
        return NULL;
    }
    CAU_OWNED char *type = get_setting(tool.output, "TYPE", "");
    CAU_OWNED char *usage = get_setting(tool.output, "USAGE", "");
    if (streq(usage, "filesystem")) {
        *ret_type = xstrdup(type);
        return can_mount(entry->type, type)
                   ? NULL
                   : xasprintf("mounts %.200s as %.40s, but its file system is %.40s", entry->where,
                               entry->type, type);
    }
    bool is_formatted_at_boot = *type == '\0' && has_item(entry->options, "x-systemd.makefs");
    if (is_formatted_at_boot || !has_only(entry->type, DISK_TYPES ",auto")) {
        return NULL;
    }
    CAU_OWNED char *tag = path_to_tag(entry->what);
    return xasprintf("needs %.200s for %.200s, but that has no file system%s%.40s",
                     tag != NULL ? tag : entry->what, entry->where, *type != '\0' ? ", only " : "",
                     type);
}

/* ---- the type and the options ---- */

/* Adds the options that mount(8) would pass on to the file system. */
static void list_kernel_options(const char *options, struct strv *ret)
{
    if (*options == '\0' || strpbrk(options, " \t\"\\") != NULL) { /* quotes may hide commas */
        return;
    }
    CAU_OWNED char *table = xasprintf("none / auto %s 0 0\n", options);
    CAU_OWNED char *path = node_temp_file("options"); /* findmnt reads no pipe */
    if (path == NULL) {
        return;
    }
    if (cau_file_replace(path, 0600, table, strlen(table)) == 0) {
        const char *const argv[] = {"findmnt",      "--fstab", "--tab-file",          path,
                                    "--noheadings", "--list",  "--output=FS-OPTIONS", NULL};
        CAU_OWNED char *output =
            node_tool_output((struct node_tool){.argv = argv, .limit_ms = TOOL_MS});
        strv_split(ret, wire_text(output), ", \n");
    }
    unlink(path);
}

/* Returns whether the file system's parser refuses the option. Drivers that lack the mount API of
 * Linux 5.2 accept everything at this stage. */
static bool is_refused(int context, const char *option)
{
    /* mount(8) rewrites or drops these, except `device`, for which btrfs would scan that device. */
    static const char unchecked[] =
        "uid,gid,context,fscontext,defcontext,rootcontext,seclabel,device";
    CAU_OWNED char *name = xstrndup(option, strcspn(option, "="));
    if (has_item(unchecked, name) || isdigit((unsigned char)*name)) { /* as in mpol=bind:0,2 */
        return false;
    }
    const char *value = option[strlen(name)] == '=' ? option + strlen(name) + 1 : NULL;
    return syscall(SYS_fsconfig, context, value != NULL ? SET_STRING : SET_FLAG, name, value, 0) <
               0 &&
           errno == EINVAL;
}

/* Lets the kernel parse the type and the options, in a context that is never mounted. */
static char *check_with_kernel(const struct entry *entry, const char *type)
{
    CAU_OWNED char *helper = xasprintf("/sbin/mount.%s", type);
    if (strpbrk(type, ".,") != NULL || has_item("auto,none", type) || access(helper, X_OK) == 0) {
        return NULL; /* no single driver of the kernel gets them */
    }
    NODE_FD context = (int)syscall(SYS_fsopen, type, OPEN_CLOEXEC);
    if (context < 0) {
        return errno != ENODEV ? NULL
                               : xasprintf("mounts %.200s as %.40s, which the kernel does not know",
                                           entry->where, type);
    }
    STRV options = {0};
    list_kernel_options(entry->options, &options);
    for (uint32_t i = 0; i < options.count; i++) {
        if (is_refused(context, options.list[i])) {
            return xasprintf("mounts %.200s with the option %.100s, which %.40s refuses",
                             entry->where, options.list[i], type);
        }
    }
    return NULL;
}

/* ---- the entries ---- */

static char *check_entry(const struct entry *entry)
{
    /* The kernel's command line mounts the root, and systemd creates the source of a bind mount. */
    if (streq(entry->where, "/") || has_item(entry->options, "bind") ||
        has_item(entry->options, "rbind")) {
        return NULL;
    }
    char *problem = NULL;
    CAU_OWNED char *found = NULL;
    CAU_OWNED char *device = needs_device(entry) ? find_device(entry, &problem) : NULL;
    if (device != NULL) {
        problem = check_device(entry, device, &found);
    }
    if (problem != NULL) {
        return problem;
    }
    bool is_detected = found != NULL && streq(entry->type, "auto") && has_item(DISK_TYPES, found);
    return check_with_kernel(entry, is_detected ? found : entry->type);
}

static char *check_unit(const char *folder, const char *name)
{
    CAU_OWNED char *path = xasprintf("%s/%s", folder, name);
    CAU_OWNED char *unit = cau_read_path(path, NODE_OUTPUT_MAX, NULL);
    if (unit == NULL) {
        return NULL;
    }
    CAU_OWNED char *what = get_setting(unit, "What", ""), *where = get_setting(unit, "Where", "");
    CAU_OWNED char *type = get_setting(unit, "Type", "auto");
    CAU_OWNED char *options = get_setting(unit, "Options", "");
    CAU_OWNED char *problem = check_entry(&(struct entry){what, where, type, options});
    if (problem == NULL) {
        return NULL;
    }
    const char *hint = " (a carriage return hides its last option from systemd)";
    return xasprintf("%s%s", problem, strchr(unit, '\r') != NULL ? hint : "");
}

/* Returns a setting of a generated unit, malloc'd; "" if the unit lacks it. */
static char *read_setting(const char *folder, const char *unit, const char *name)
{
    CAU_OWNED char *path = xasprintf("%s/%s", folder, unit);
    CAU_OWNED char *text = cau_read_path(path, NODE_OUTPUT_MAX, NULL);
    return get_setting(wire_text(text), name, "");
}

/* Adds the mounts that contain a unit's mount point or source. systemd requires them for that unit,
 * even if they have noauto or nofail. */
static void add_containing_mounts(const char *folder, const char *unit, struct strv *required)
{
    CAU_OWNED char *what = read_setting(folder, unit, "What");
    CAU_OWNED char *where = read_setting(folder, unit, "Where");
    CAU_OWNED char *source = xasprintf("%s/", what);
    STRV units = {0};
    node_list_dir(folder, &units);
    for (uint32_t i = 0; i < units.count; i++) {
        if (!ends_with(units.list[i], ".mount") || strv_contains(required, units.list[i])) {
            continue;
        }
        CAU_OWNED char *other = read_setting(folder, units.list[i], "Where");
        CAU_OWNED char *prefix = xasprintf("%s/", other);
        if (starts_with(source, prefix) || starts_with(where, prefix)) {
            strv_add(required, units.list[i]);
        }
    }
}

/* Lets systemd's generator write its units into a folder, and checks the required ones. Its status
 * is ignored, because the boot also goes on with the units that it could write. */
static char *check_generated_units(const char *generator, const char *fstab)
{
    CAU_OWNED char *run = node_path(NODE_RUN), *folder = xasprintf("%s/fstab.XXXXXX", run);
    if (cau_make_dirs(run, 0700) < 0 || mkdtemp(folder) == NULL) {
        return NULL;
    }
    CAU_OWNED char *variable = xasprintf("SYSTEMD_FSTAB=%s", fstab);
    const char *const env[] = {variable, "SYSTEMD_LOG_TARGET=null", NULL};
    const char *const argv[] = {generator, folder, folder, folder, NULL};
    NODE_TOOL tool = {.argv = argv, .env = env, .limit_ms = TOOL_MS};
    node_tool_run(&tool);
    CAU_OWNED char *links = xasprintf("%s/local-fs.target.requires", folder);
    STRV required = {0};
    node_list_dir(links, &required);
    char *problem = NULL;
    for (uint32_t i = 0; problem == NULL && i < required.count; i++) {
        if (ends_with(required.list[i], ".mount")) {
            problem = check_unit(folder, required.list[i]);
            add_containing_mounts(folder, required.list[i], &required);
        }
    }
    cau_remove_tree(folder, false);
    return problem;
}

/* For a node without the generator: checks the local disks that no option makes optional. */
static char *check_local_disks(const char *fstab)
{
    FILE *file = setmntent(fstab, "re");
    if (file == NULL) {
        return NULL;
    }
    char *problem = NULL;
    for (const struct mntent *line; problem == NULL && (line = getmntent(file)) != NULL;) {
        struct entry entry = {line->mnt_fsname, line->mnt_dir, line->mnt_type, line->mnt_opts};
        if (has_item(DISK_TYPES ",auto", entry.type) && !has_item(entry.options, "nofail") &&
            !has_item(entry.options, "noauto") && !has_item(entry.options, "_netdev") &&
            !has_item(entry.options, "x-systemd.automount")) {
            problem = check_entry(&entry);
        }
    }
    endmntent(file);
    return problem;
}

char *fstab_check(void)
{
    if (!node_has(FSTAB)) {
        return NULL;
    }
    CAU_OWNED char *fstab = node_path(FSTAB);
    const char *generator = access(GENERATOR, X_OK) == 0 ? GENERATOR : "/usr" GENERATOR;
    CAU_OWNED char *problem = access(generator, X_OK) == 0 ? check_generated_units(generator, fstab)
                                                           : check_local_disks(fstab);
    if (problem == NULL) {
        return NULL;
    }
    CAU_OWNED char *message = xasprintf(FSTAB " %s", problem);
    return cau_utf8_repair(message, strlen(message));
}
