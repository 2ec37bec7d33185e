/* See room.h. */
#include "real-backend/node/packages/room.h"

#include "real-backend/node/base/job.h"
#include "real-backend/node/packages/undo_record.h"

#include <ctype.h>
#include <fcntl.h>
#include <inttypes.h>
#include <linux/btrfs.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>

#define MIB        ((uint64_t)1 << 20)
#define BOOT_SPARE MIB /* instead of ROOM_SPARE: /boot is small */
#define BUILT      4u  /* the tree of an initrd and its archive take at least so much, unpacked */

/* The folder on which the file system of `path` is mounted, malloc'd. */
static char *mounted_on(const char *path, dev_t device)
{
    char *found = xstrdup(path);
    for (char *slash; (slash = strrchr(found, '/')) != NULL && found[1] != '\0';) {
        struct stat above;
        char kept = slash == found ? found[1] : '\0';
        slash[slash == found ? 1 : 0] = '\0';
        if (stat(found, &above) < 0 || above.st_dev != device) {
            slash[slash == found ? 1 : 0] = slash == found ? kept : '/';
            break;
        }
    }
    return found;
}

/* Returns a number for the btrfs that has the directory, or 0 for another file system. */
static uint64_t find_pool(const char *directory)
{
    struct btrfs_ioctl_fs_info_args info = {0};
    NODE_FD fd = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    return fd >= 0 && ioctl(fd, BTRFS_IOC_FS_INFO, &info) == 0
               ? wire_hash(WIRE_HASH_START, info.fsid, sizeof info.fsid) | 1
               : 0;
}

bool room_has_snapshots(const char *path)
{
    STRV snapshots = {0};
    node_list_dir("/.snapshots", &snapshots);
    /* snapper takes another one just before the installation. */
    return (snapshots.count > 0 || node_has("/etc/snapper/configs/root")) && find_pool(path) != 0;
}

/* Each subvolume of a btrfs has a device number of its own. */
static struct place *find_place(const struct room *room, const char *path, dev_t device)
{
    for (uint32_t i = 0; i < room->count; i++) {
        if (room->list[i].device == device) {
            return &room->list[i];
        }
    }
    uint64_t pool = find_pool(path);
    for (uint32_t i = 0; pool != 0 && i < room->count; i++) {
        if (room->list[i].pool == pool) {
            return &room->list[i];
        }
    }
    return NULL;
}

struct place *room_place(struct room *room, const char *path, dev_t device)
{
    struct place *known = find_place(room, path, device);
    if (known != NULL) {
        return known;
    }
    struct place *place = ARRAY_APPEND(room->list, room->count);
    *place =
        (struct place){.path = mounted_on(path, device), .device = device, .pool = find_pool(path)};
    return place;
}

void room_need(struct room *room, const char *path, uint64_t bytes, uint64_t spare)
{
    struct stat about;
    if (bytes + spare > 0 && stat(path, &about) == 0) {
        struct place *place = room_place(room, path, about.st_dev);
        place->grown += bytes;
        place->spare = place->spare > spare ? place->spare : spare;
    }
}

/* Bytes of the largest file of each kind in /boot. A rescue image is made only once. */
struct boot {
    uint64_t kernel, map, config, initrd;
};

static void read_boot(struct boot *ret)
{
    const struct {
        const char *prefix;
        uint64_t *size;
    } kinds[] = {{"vmlinuz-", &ret->kernel},    {"vmlinux-", &ret->kernel},
                 {"System.map-", &ret->map},    {"config-", &ret->config},
                 {"initrd.img-", &ret->initrd}, {"initrd-", &ret->initrd},
                 {"initramfs-", &ret->initrd}};
    STRV names = {0};
    node_list_dir("/boot", &names);
    *ret = (struct boot){0};
    for (uint32_t n = 0; n < names.count; n++) {
        const char *name = names.list[n];
        CAU_OWNED char *path = xasprintf("/boot/%s", name);
        struct stat about;
        for (size_t i = 0; i < ARRAY_SIZE(kinds); i++) {
            if (starts_with(name, kinds[i].prefix) && strstr(name, "-rescue-") == NULL &&
                lstat(path, &about) == 0 && S_ISREG(about.st_mode) &&
                (uint64_t)about.st_size > *kinds[i].size) {
                *kinds[i].size = (uint64_t)about.st_size;
            }
        }
    }
}

/* The release is followed by nothing, or by a suffix such as ".img" or "kdump.img". */
static bool is_file_of(const char *name, const char *release)
{
    CAU_OWNED char *part = xasprintf("-%s", release);
    const char *found = strstr(name, part);
    const char *rest = found != NULL ? found + strlen(part) : "-";
    return *rest == '\0' || *rest == 'k' || (*rest == '.' && !isdigit((unsigned char)rest[1]));
}

uint64_t room_boot_bytes(const struct strv *releases)
{
    STRV names = {0};
    uint64_t bytes = 0;
    if (releases->count > 0 && !room_has_snapshots("/boot")) {
        node_list_dir("/boot", &names);
    }
    for (uint32_t i = 0; i < names.count; i++) {
        CAU_OWNED char *path = xasprintf("/boot/%s", names.list[i]);
        struct stat about;
        for (uint32_t k = 0; k < releases->count; k++) {
            if (is_file_of(names.list[i], releases->list[k]) && lstat(path, &about) == 0) {
                bytes += (uint64_t)about.st_size;
            }
        }
    }
    return bytes;
}

void room_need_boot(struct room *room, uint64_t kernels, uint64_t initrds, uint64_t freed)
{
    struct boot boot;
    read_boot(&boot);
    uint64_t bytes = kernels * (boot.kernel + boot.map + boot.config) + initrds * boot.initrd;
    bytes += bytes / 10;
    uint64_t surplus = freed > bytes ? freed - bytes : 0;
    room_need(room, "/boot", bytes > freed ? bytes - freed : 0,
              surplus < BOOT_SPARE ? BOOT_SPARE - surplus : 0);
    room_need(room, "/var/tmp", initrds > 0 ? BUILT * boot.initrd : 0, 0);
}

void room_begin(struct room *room)
{
    static const char *const usual[] = {"/", "/usr", "/var", "/boot"}; /* named as people do */
    struct stat at;
    for (size_t i = 0; i < ARRAY_SIZE(usual); i++) {
        if (stat(usual[i], &at) == 0) {
            room_place(room, usual[i], at.st_dev);
        }
    }
}

/* Can the kept old packages provide the `lacking` bytes? Only a scan within a run deletes them. */
static bool reclaim(const struct room *room, const struct place *place, uint64_t lacking)
{
    const struct plugin_request *scan = room->scan;
    CAU_OWNED char *store = node_path(UNDO_ROOT);
    struct stat about;
    if (scan == NULL || scan->packages.keep_earlier || stat(store, &about) < 0 ||
        find_place(room, store, about.st_dev) != place || undo_store_size() < lacking) {
        return false;
    }
    if (undo_store_reclaim(scan, lacking)) {
        plugin_say_note("undo", "the updates need the space of the oldest packages in " UNDO_ROOT);
        return true;
    }
    if (*scan->run != '\0') {
        undo_delete_files("");
    }
    plugin_say_note("no-undo", "the updates need the space of the old packages in " UNDO_ROOT
                               ", so no run can be undone afterwards");
    return true;
}

static uint64_t sum_needed(const struct place *place)
{
    return place->grown + place->largest + place->spare;
}

static uint64_t read_available(const struct place *place)
{
    struct statvfs about;
    return statvfs(place->path, &about) == 0 ? (uint64_t)about.f_bavail * about.f_frsize
                                             : UINT64_MAX;
}

bool room_is_short(const struct room *room, const char *path)
{
    struct stat about;
    const struct place *place =
        stat(path, &about) == 0 ? find_place(room, path, about.st_dev) : NULL;
    return place != NULL && read_available(place) < sum_needed(place);
}

bool room_fits_kernel(void)
{
    struct room room = {0};
    room_need_boot(&room, 1, 1, 0);
    bool fits = !room_is_short(&room, "/boot");
    free(room_end(&room));
    return fits;
}

char *room_end(struct room *room)
{
    CAU_TEXT(lacking);
    for (uint32_t i = 0; i < room->count; i++) {
        const struct place *place = &room->list[i];
        uint64_t needed = sum_needed(place), there = read_available(place);
        if (needed > 0 && there < needed && !reclaim(room, place, needed - there)) {
            cau_text_item(&lacking, "; ", "%s has %" PRIu64 " MiB free, the updates need %" PRIu64,
                          place->path, there >> 20, (needed + MIB - 1) / MIB);
        }
        free(place->path);
    }
    free(room->list);
    return lacking.size == 0 ? NULL : cau_text_take(&lacking);
}

bool room_is_usr_read_only(void)
{
    struct statvfs about;
    return statvfs("/usr", &about) == 0 && (about.f_flag & ST_RDONLY) != 0;
}
