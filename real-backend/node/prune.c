/* What is old goes: folders of earlier runs, and helpers of earlier versions. A node must not fill
 * up over the years because nobody ever looks there. */
#include "core/util/file.h"
#include "real-backend/node/base/job.h"

#include <stdlib.h>
#include <sys/stat.h>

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

static void discard(void *ctx, const char *path)
{
    (void)ctx;
    cau_remove_tree(path, false);
}

/* Our entries from place `first` to before `end`, counted from the newest. */
static void visit(const char *where, bool (*ours)(const char *name), size_t first, size_t end,
                  void (*each)(void *ctx, const char *path), void *ctx)
{
    CAU_OWNED char *path = node_path("%s", where);
    CAU_OWNED struct entry *entries = NULL;
    size_t count = 0;
    STRV names = {0};
    node_list_dir(path, &names);
    for (uint32_t i = 0; i < names.count; i++) {
        CAU_OWNED char *entry = xasprintf("%s/%s", path, names.list[i]);
        struct stat about;
        if (ours(names.list[i]) && lstat(entry, &about) == 0) {
            *ARRAY_APPEND(entries, count) = (struct entry){xstrdup(entry), about.st_mtim};
        }
    }
    if (count > 0) {
        qsort(entries, count, sizeof *entries, newest_first);
    }
    for (size_t i = 0; i < count; i++) {
        if (i >= first && i < end) {
            each(ctx, entries[i].path);
        }
        free(entries[i].path);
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
