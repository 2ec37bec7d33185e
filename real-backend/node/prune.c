/* What is old goes: folders of earlier runs, and helpers of earlier versions. A node must not fill
 * up over the years because nobody ever looks there. */
#include "real-backend/node/base/job.h"

#include <dirent.h>
#include <fcntl.h>
#include <ftw.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

struct entry {
    char *path;
    struct timespec at; /* last change */
};

static int newest_first(const void *a, const void *b)
{
    const struct timespec *x = &((const struct entry *)a)->at, *y = &((const struct entry *)b)->at;
    if (x->tv_sec != y->tv_sec) {
        return x->tv_sec > y->tv_sec ? -1 : 1;
    }
    return x->tv_nsec > y->tv_nsec ? -1 : x->tv_nsec < y->tv_nsec;
}

static int remove_one(const char *path, const struct stat *about, int kind, struct FTW *place)
{
    (void)about;
    (void)kind;
    (void)place;
    remove(path);
    return 0;
}

static void discard(void *ctx, const char *path)
{
    (void)ctx;
    nftw(path, remove_one, 4, FTW_DEPTH | FTW_PHYS);
}

static size_t list(const char *path, DIR *folder, bool (*ours)(const char *name),
                   struct entry **ret)
{
    size_t count = 0;
    for (struct dirent *at; (at = readdir(folder)) != NULL;) {
        struct stat about;
        struct entry *longer = NULL;
        if (ours(at->d_name) &&
            fstatat(dirfd(folder), at->d_name, &about, AT_SYMLINK_NOFOLLOW) == 0) {
            longer = xrealloc(*ret, (count + 1) * sizeof *longer);
        }
        if (longer != NULL) {
            *ret = longer;
            longer[count++] = (struct entry){xasprintf("%s/%s", path, at->d_name), about.st_mtim};
        }
    }
    return count;
}

/* Our entries from place `first` to before `end`, counted from the newest. */
static void visit(const char *where, bool (*ours)(const char *name), size_t first, size_t end,
                  void (*each)(void *ctx, const char *path), void *ctx)
{
    CAU_OWNED char *path = node_path("%s", where);
    DIR *folder = path == NULL ? NULL : opendir(path);
    CAU_OWNED struct entry *entries = NULL;
    size_t count = folder == NULL ? 0 : list(path, folder, ours, &entries);
    if (count > 0) {
        qsort(entries, count, sizeof *entries, newest_first);
    }
    for (size_t i = 0; i < count; i++) {
        if (i >= first && i < end && entries[i].path != NULL) {
            each(ctx, entries[i].path);
        }
        free(entries[i].path);
    }
    if (folder != NULL) {
        closedir(folder);
    }
}

void node_prune(const char *where, bool (*ours)(const char *name), size_t keep)
{
    visit(where, ours, keep, SIZE_MAX, discard, NULL);
}

void node_latest(const char *where, bool (*ours)(const char *name), size_t count,
                 void (*each)(void *ctx, const char *path), void *ctx)
{
    visit(where, ours, 0, count, each, ctx);
}
