/* The check of space of the plug-in apt: is there room wherever the updates write? See apt.h.
 *
 * Each need is put to the file system on which it falls:
 *
 *     downloads             apt's archives
 *     what is unpacked      where the files of the version before lie; of new packages /usr
 *     a kernel, an initrd   /boot, and what building an initrd takes in /var/tmp
 *
 * dpkg writes a package's new files beside the old ones before it replaces them, so at the worst
 * moment there is what all have grown by and the largest package once more. How large a kernel and
 * its initrd will be nobody knows before: as large as the largest that are there (apt 3 says the
 * same). An initrd is also made anew, beside the old one, when a package asks for that that is no
 * kernel: in its triggers or its script (initramfs-tools(7), update-initramfs(8)). */
#include "real-backend/node/apt/apt.h"

#include "core/util/file.h"
#include "real-backend/node/base/job.h"
#include "real-backend/node/packages/room.h"

#include <string.h>
#include <sys/stat.h>

/* ---- what is unpacked ---- */

static void unpack(struct room *room, const struct apt_change *change, uint64_t before)
{
    uint64_t files = 0, grown = change->installed > before ? change->installed - before : 0;
    for (uint32_t i = 0; i < room->count; i++) {
        files += room->list[i].files;
    }
    for (uint32_t i = 0; i < room->count; i++) {
        struct place *place = &room->list[i];
        if (place->files > 0) {
            double share = (double)place->files / (double)files;
            uint64_t whole = (uint64_t)(share * (double)change->installed);
            place->grown += (uint64_t)(share * (double)grown);
            place->largest = place->largest > whole ? place->largest : whole;
            place->files = 0;
        }
    }
}

/* All of it below /usr: a new package, or a kernel, whose part in /boot is counted by itself. */
static void unpack_to_usr(struct room *room, const struct apt_change *change, uint64_t before)
{
    struct stat about;
    if (stat("/usr", &about) == 0) {
        room_place(room, "/usr", about.st_dev)->files = 1;
        unpack(room, change, before);
    }
}

/* Puts a file to the file system of its folder: its own device is that of a layer where the root is
 * an overlay. `folder`, malloc'd, and `device` are those of the file before. */
static void add_file(struct room *room, const char *path, char **folder, dev_t *device)
{
    struct stat file, about;
    size_t size = (size_t)(strrchr(path, '/') - path) + 1;
    if (lstat(path, &file) < 0 || !S_ISREG(file.st_mode)) {
        return;
    }
    if (*folder == NULL || strlen(*folder) != size || memcmp(*folder, path, size) != 0) {
        cau_replace(folder, xstrndup(path, size));
        *device = stat(*folder, &about) == 0 ? about.st_dev : file.st_dev;
    }
    room_place(room, *folder, *device)->files += (uint64_t)file.st_size + 1;
}

/* The files of installed packages, as dpkg-query -L lists them: a block each, in our order. */
static void unpack_listed(struct room *room, const char *output, const struct apt_change **changes,
                          const uint64_t *before, uint32_t count)
{
    const char *line;
    size_t size;
    CAU_OWNED char *folder = NULL;
    dev_t device = 0;
    for (uint32_t at = 0; at < count;) {
        bool more = next_line(&output, &line, &size);
        if (!more || size == 0) {
            unpack(room, changes[at], before[at]);
            at++;
        } else if (*line == '/') {
            CAU_OWNED char *path = xstrndup(line, size);
            add_file(room, path, &folder, &device);
        }
    }
}

static void unpack_all(struct room *room, const struct apt_state *state,
                       const struct apt_changes *changes)
{
    CAU_OWNED const struct apt_change **listed = xcalloc(changes->count, sizeof *listed);
    CAU_OWNED uint64_t *before = xcalloc(changes->count, sizeof *before);
    STRV argv = {0};
    uint32_t count = 0;
    bool keeps_old = room_has_snapshots("/usr");
    strv_split(&argv, "dpkg-query -L", " ");
    for (uint32_t i = 0; i < changes->count; i++) {
        const struct apt_change *change = &changes->list[i];
        const struct apt_package *package = apt_state_find(state, change->name);
        uint64_t old =
            package == NULL || *change->old == '\0' || keeps_old ? 0 : package->installed;
        if (package == NULL || *change->old == '\0' || apt_is_kernel(change->name)) {
            unpack_to_usr(room, change, old);
        } else {
            strv_add(&argv, package->full);
            listed[count] = change;
            before[count++] = old;
        }
    }
    NODE_TOOL tool = {.argv = (const char *const *)argv.list, .limit_ms = 60000};
    if (count > 0 && node_tool_run(&tool) == 0) {
        unpack_listed(room, tool.output, listed, before, count);
    }
}

/* ---- kernels ---- */

/* Does the version that is installed have the initrd made anew? */
static bool renews_initrd(const struct apt_state *state, const char *name)
{
    static const char *const kinds[] = {"postinst", "triggers"};
    const struct apt_package *package = apt_state_find(state, name);
    bool renews = false;
    for (size_t i = 0; package != NULL && !renews && i < ARRAY_SIZE(kinds); i++) {
        CAU_OWNED char *path = xasprintf("/var/lib/dpkg/info/%s.%s", package->full, kinds[i]);
        CAU_OWNED char *text = cau_read_path(path, NODE_OUTPUT_MAX, NULL);
        renews = text != NULL && strstr(text, "update-initramfs") != NULL;
    }
    return renews;
}

static void boot_all(struct room *room, const struct apt_state *state, const struct strv *installs,
                     const struct strv *repairs, uint64_t freed)
{
    uint64_t kernels = 0, initrds = 0;
    bool renews = false;
    for (uint32_t i = 0; i < installs->count; i++) {
        kernels += apt_is_kernel(installs->list[i]);
        renews = renews || renews_initrd(state, installs->list[i]);
    }
    for (uint32_t i = 0; i < repairs->count; i++) {
        initrds += apt_is_kernel(repairs->list[i]);
        renews = renews || renews_initrd(state, repairs->list[i]);
    }
    initrds += kernels + (renews ? 1 : 0);
    if (installs->count + repairs->count > 0) {
        room_need_boot(room, kernels, initrds, freed);
    }
}

bool apt_boot_is_short(const struct apt_state *state, const struct strv *installs,
                       const struct strv *repairs, uint64_t freed)
{
    struct room room = {0};
    boot_all(&room, state, installs, repairs, freed);
    bool is_short = room_is_short(&room, "/boot");
    free(room_end(&room));
    return is_short;
}

/* ---- all together ---- */

char *apt_room_lacks(const struct apt_state *state, const struct apt_changes *changes,
                     const struct strv *repairs, uint64_t freed, const struct plugin_request *scan)
{
    struct room room = {.scan = scan};
    uint64_t download = 0;
    room_begin(&room);
    for (uint32_t i = 0; i < changes->count; i++) {
        download += changes->list[i].size;
    }
    room_need(&room, "/var/cache/apt/archives", download, download > 0 ? ROOM_SPARE : 0);
    room_need(&room, "/usr", 0, changes->count > 0 ? ROOM_SPARE : 0);
    room_need(&room, "/var/lib/dpkg", 0, changes->count > 0 ? ROOM_SPARE : 0);
    unpack_all(&room, state, changes);
    STRV installs = {0};
    apt_changes_list_names(changes, &installs);
    boot_all(&room, state, &installs, repairs, freed);
    return room_end(&room);
}
