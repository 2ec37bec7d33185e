/* Files of the helper's: paths, and reading them whole. */
#include "real-backend/node/base/job.h"

#include "core/util/file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#define READ_MAX ((size_t)64 << 20)

static char *path_of(const char *format, va_list arguments)
{
    const char *root = getenv("CAUCUS_NODE_ROOT");
    char *path, *whole;
    if (vasprintf(&path, format, arguments) < 0) {
        return NULL;
    }
    int size = asprintf(&whole, "%s%s", root == NULL ? "" : root, path);
    free(path);
    return size < 0 ? NULL : whole;
}

char *node_path(const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    char *path = path_of(format, arguments);
    va_end(arguments);
    return path;
}

bool node_has(const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    CAU_OWNED char *path = path_of(format, arguments);
    va_end(arguments);
    return path != NULL && access(path, F_OK) == 0;
}

int node_make_dir(const char *path)
{
    CAU_OWNED char *copy = xstrdup(path);
    int rc = copy == NULL ? -ENOMEM : 0;
    for (char *at = copy; rc == 0 && at != NULL;) {
        at = strchr(at + 1, '/');
        if (at != NULL) {
            *at = '\0';
        }
        rc = mkdir(copy, 0700) == 0 || errno == EEXIST ? 0 : -errno;
        if (at != NULL) {
            *at = '/';
        }
    }
    return rc;
}

/* The path of a file whose folder is there; NULL with an -errno. */
static char *path_to(const char *where, int *ret_rc)
{
    char *path = node_path("%s", where);
    CAU_OWNED char *folder =
        path == NULL ? NULL : xstrndup(path, (size_t)(strrchr(path, '/') - path));
    *ret_rc = folder == NULL ? -ENOMEM : node_make_dir(folder);
    if (*ret_rc != 0) {
        free(path);
        return NULL;
    }
    return path;
}

int node_create(const char *where, int flags)
{
    int rc;
    CAU_OWNED char *path = path_to(where, &rc);
    int fd = path == NULL ? rc : open(path, flags | O_CREAT | O_CLOEXEC, 0600);
    return path != NULL && fd < 0 ? -errno : fd;
}

int node_write(const char *where, const char *text)
{
    int rc;
    CAU_OWNED char *path = path_to(where, &rc);
    return path == NULL ? rc : cau_file_replace(path, 0600, text, strlen(text));
}

char *node_read_file(const char *path, size_t *ret_size)
{
    size_t size = 0;
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0) {
        return NULL;
    }
    char *data = cau_read_all(fd, READ_MAX, &size);
    int error = errno;
    close(fd);
    errno = error;
    if (ret_size != NULL) {
        *ret_size = size;
    }
    return data;
}

char *node_read(const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    CAU_OWNED char *path = path_of(format, arguments);
    va_end(arguments);
    return path == NULL ? NULL : node_read_file(path, NULL);
}
