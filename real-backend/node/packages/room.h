/* Is there room for updates? Each need is put to the file system on which it falls. */
#ifndef NODE_ROOM_H
#define NODE_ROOM_H

#include "core/util/strv.h"

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

#define ROOM_SPARE ((uint64_t)32 << 20) /* bytes that must stay free, for what scripts write */

/* A file system, and what will be written there. */
struct place {
    char *path; /* where it is mounted */
    dev_t device;
    uint64_t pool;           /* identifies a btrfs, whose subvolumes share its space; else 0 */
    uint64_t grown, largest; /* bytes: in all; of one package while the old version is there */
    uint64_t spare;
    uint64_t files; /* of the package that is looked at: bytes in its version before */
};

struct room {
    struct place *list;
    uint32_t count;
    const struct plugin_request *scan; /* if set, the files kept for a rollback give way to it */
};

/* `room` is all zero before, except for `scan`. */
void room_begin(struct room *room);
struct place *room_place(struct room *room, const char *path, dev_t device);

/* So much will be written below this folder. */
void room_need(struct room *room, const char *path, uint64_t bytes, uint64_t spare);

/* So many kernels and initrds, each as large as the largest one in /boot, after `freed` bytes have
 * been deleted there. */
void room_need_boot(struct room *room, uint64_t kernels, uint64_t initrds, uint64_t freed);

/* Returns the bytes that removing the kernels with these releases frees in /boot. */
uint64_t room_boot_bytes(const struct strv *releases);

/* Returns whether the path is on a btrfs with snapshots, where a deleted file frees no space. */
bool room_has_snapshots(const char *path);

/* Returns whether the file system of a directory has less space than is needed there. */
bool room_is_short(const struct room *room, const char *path);

/* Returns whether /boot has space for another kernel and its initrd, with none removed. */
bool room_fits_kernel(void);

/* Frees it. NULL, or a sentence with each file system that is too full. */
char *room_end(struct room *room);

/* Returns whether /usr is mounted read-only. */
bool room_is_usr_read_only(void);

#endif
