/* Finds entries of /etc/fstab that would end the boot in the emergency shell: those that
 * local-fs.target requires (systemd.mount(5)), and whose device is missing or has another file
 * system. `findmnt --verify` also rejects entries that are harmless. See boot_files.h. */
#include "real-backend/node/base/boot_files.h"

#include "real-backend/node/base/job.h"

#include <mntent.h>
#include <stdio.h>
#include <string.h>

#define TOOL_MS 10000

static bool is_one_of(const char *word, const char *words)
{
    STRV list = {0};
    strv_split(&list, words, " ");
    return strv_contains(&list, word);
}

static bool is_required_for_boot(const struct mntent *entry)
{
    static const char *const optional[] = {"nofail",
                                           "noauto",
                                           "_netdev",
                                           "x-systemd.automount",
                                           "comment=systemd.automount",
                                           "x-systemd.wanted-by",
                                           "x-systemd.required-by"};
    for (size_t i = 0; i < ARRAY_SIZE(optional); i++) {
        if (hasmntopt(entry, optional[i]) != NULL) {
            return false;
        }
    }
    /* The root is mounted by the kernel's command line. systemd boots on without swap and without
     * cluster file systems, which it counts as remote. */
    return *entry->mnt_dir == '/' && !streq(entry->mnt_dir, "/") &&
           !is_one_of(entry->mnt_type, "swap gfs gfs2 ocfs2 lustre");
}

static bool is_tag(const char *source)
{
    CAU_OWNED char *name = xstrndup(source, strcspn(source, "="));
    return strchr(source, '=') != NULL && is_one_of(name, "UUID LABEL PARTUUID PARTLABEL");
}

/* Returns the path of the entry's device or image, malloc'd. Returns NULL if it has none, and sets
 * *ret_missing if it should have one. */
static char *find_device(const struct mntent *entry, bool *ret_missing)
{
    const char *source = entry->mnt_fsname;
    *ret_missing = false;
    if (is_tag(source)) {
        const char *const argv[] = {"findfs", source, NULL};
        NODE_TOOL tool = {.argv = argv, .limit_ms = TOOL_MS};
        if (node_tool_run(&tool) < 0) {
            return NULL;
        }
        *ret_missing = tool.status == 1;
        return tool.status == 0 ? xstrndup(tool.output, strcspn(tool.output, "\n")) : NULL;
    }
    if (!starts_with(source, "/dev/") && hasmntopt(entry, "loop") == NULL) {
        return NULL;
    }
    *ret_missing = !node_has("%s", source);
    return *ret_missing ? NULL : node_path("%s", source);
}

/* Returns the file system on the device if the entry cannot mount it, malloc'd; else NULL. Only the
 * common ones are judged, since others have several drivers with different names. */
static char *find_other_type(const struct mntent *entry, const char *device)
{
    const char *const argv[] = {"blkid", "-p", "-o", "value", "-s", "TYPE", device, NULL};
    CAU_OWNED char *output =
        node_tool_output((struct node_tool){.argv = argv, .limit_ms = TOOL_MS});
    CAU_OWNED char *type = xstrndup(wire_text(output), strcspn(wire_text(output), "\n"));
    bool fits = is_one_of(entry->mnt_type, "auto none") || *entry->mnt_type == '\0' ||
                strstr(entry->mnt_type, starts_with(type, "ext") ? "ext" : type) != NULL;
    return !fits && is_one_of(type, "ext2 ext3 ext4 xfs btrfs") ? xstrdup(type) : NULL;
}

static char *check_entry(const struct mntent *entry)
{
    bool is_missing;
    CAU_OWNED char *device = find_device(entry, &is_missing);
    if (is_missing) {
        return xasprintf(FSTAB " needs %.200s for %.200s, but that is missing", entry->mnt_fsname,
                         entry->mnt_dir);
    }
    CAU_OWNED char *type = device != NULL ? find_other_type(entry, device) : NULL;
    return type == NULL ? NULL
                        : xasprintf(FSTAB " mounts %.200s as %.40s, but its file system is %s",
                                    entry->mnt_dir, entry->mnt_type, type);
}

char *fstab_check(void)
{
    CAU_OWNED char *path = node_path(FSTAB);
    FILE *file = setmntent(path, "re");
    if (file == NULL) {
        return NULL;
    }
    char *problem = NULL;
    for (const struct mntent *entry; problem == NULL && (entry = getmntent(file)) != NULL;) {
        problem = is_required_for_boot(entry) ? check_entry(entry) : NULL;
    }
    endmntent(file);
    return problem;
}
