#include "real-backend/testbed/base/tree.h"

#include "core/util/file.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

int tb_tree_fail(const char *what, int error, char **reterr_why)
{
    *reterr_why = xasprintf("%s: %s", what, strerror(error));
    return -error;
}

/* Owner and mode as the base has them; where it has no such directory, ours stay. */
static int like_base(const struct tb_tree *tree, const char *path, const char *place,
                     char **reterr_why)
{
    CAU_OWNED char *lower = tree->base != NULL ? xasprintf("%s/%s", tree->base, path) : NULL;
    struct stat stat_of;
    if (lower == NULL || stat(lower, &stat_of) != 0) {
        return chmod(place, 0755) == 0 ? 0 : tb_tree_fail(place, errno, reterr_why);
    }
    if (chown(place, stat_of.st_uid, stat_of.st_gid) != 0 ||
        chmod(place, stat_of.st_mode & 07777) != 0) {
        return tb_tree_fail(place, errno, reterr_why);
    }
    return 0;
}

int tb_tree_dir(const struct tb_tree *tree, const char *path, char **reterr_why)
{
    int r = 0;
    for (const char *end = path; r == 0 && *end != '\0';) {
        end += strcspn(end, "/");
        CAU_OWNED char *part = xstrndup(path, (size_t)(end - path));
        CAU_OWNED char *place = xasprintf("%s/%s", tree->root, part);
        end += strspn(end, "/");
        if (mkdir(place, 0755) == 0) {
            r = like_base(tree, part, place, reterr_why);
        } else if (errno != EEXIST) {
            r = tb_tree_fail(place, errno, reterr_why);
        }
    }
    return r;
}

int tb_tree_put(const struct tb_tree *tree, const char *path, mode_t mode, const char *data,
                size_t size, char **reterr_why)
{
    const char *slash = strrchr(path, '/');
    CAU_OWNED char *parent = xstrndup(path, slash != NULL ? (size_t)(slash - path) : 0);
    CAU_OWNED char *place = xasprintf("%s/%s", tree->root, path);
    int r = tb_tree_dir(tree, parent, reterr_why);
    if (r < 0) {
        return r;
    }
    if (unlink(place) != 0 && errno != ENOENT) {
        return tb_tree_fail(place, errno, reterr_why);
    }
    int file = open(place, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    if (file < 0) {
        return tb_tree_fail(place, errno, reterr_why);
    }
    r = cau_write_all(file, data, size);
    if (r == 0 && fchmod(file, mode) != 0) {
        r = -errno;
    }
    if (close(file) != 0 && r == 0) {
        r = -errno;
    }
    return r < 0 ? tb_tree_fail(place, -r, reterr_why) : 0;
}

int tb_tree_put_text(const struct tb_tree *tree, const char *path, mode_t mode,
                     const struct cau_text *text, char **reterr_why)
{
    return tb_tree_put(tree, path, mode, text->data, text->size, reterr_why);
}

int tb_tree_own(const struct tb_tree *tree, const char *path, const char *like, char **reterr_why)
{
    CAU_OWNED char *place = xasprintf("%s/%s", tree->root, path);
    CAU_OWNED char *lower = xasprintf("%s/%s", tree->base, like);
    struct stat stat_of;
    if (stat(lower, &stat_of) != 0) {
        return tb_tree_fail(lower, errno, reterr_why);
    }
    return chown(place, stat_of.st_uid, stat_of.st_gid) == 0
               ? 0
               : tb_tree_fail(place, errno, reterr_why);
}

int tb_tree_remove(const char *path, char **reterr_why)
{
    int r = cau_remove_tree(path, true);
    return r < 0 ? tb_tree_fail(path, -r, reterr_why) : 0;
}
