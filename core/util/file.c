/* See file.h. */
#define _GNU_SOURCE 1
#include "core/util/file.h"

#include "core/util/owned.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

int cau_write_all(int fd, const char *data, size_t size)
{
    while (size > 0) {
        ssize_t written = write(fd, data, size);
        if (written < 0 && errno != EINTR) {
            return -errno;
        }
        data += written > 0 ? written : 0;
        size -= written > 0 ? (size_t)written : 0;
    }
    return 0;
}

char *cau_read_all(int fd, size_t max, size_t *ret_size)
{
    struct stat about;
    size_t size = 0;
    size_t capacity = fstat(fd, &about) == 0 && about.st_size > 0 ? (size_t)about.st_size : 0;
    capacity = (capacity < max ? capacity : max) + 4096; /* /proc says 0 */
    char *data = malloc(capacity);
    for (;;) {
        ssize_t got = data == NULL ? -1 : read(fd, data + size, capacity - size - 1);
        if (got < 0) {
            free(data);
            return NULL;
        }
        size += (size_t)got;
        if (got == 0) {
            data[size] = '\0';
            *ret_size = size;
            return data;
        }
        if (size == capacity - 1) {
            char *longer = size > max ? NULL : realloc(data, capacity *= 2);
            if (longer == NULL) {
                free(data);
                errno = EFBIG;
                return NULL;
            }
            data = longer;
        }
    }
}

char *cau_read_file(const char *path, size_t *ret_size, char **reterr_why)
{
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    char *data = fd < 0 ? NULL : cau_read_all(fd, PTRDIFF_MAX / 4, ret_size);
    if (data == NULL) {
        *reterr_why = cau_sentence("%s: cannot be read: %s", path, strerror(errno));
    }
    if (fd >= 0) {
        close(fd);
    }
    return data;
}

char *cau_beside(const char *name)
{
    char self[PATH_MAX], *ret = NULL;
    ssize_t size = readlink("/proc/self/exe", self, sizeof self - 1);
    if (size <= 0) {
        return NULL;
    }
    self[size] = '\0';
    int folder = (int)(strrchr(self, '/') - self);
    return asprintf(&ret, "%.*s/%s", folder, self, name) < 0 ? NULL : ret;
}

/* The name itself must be on the disk as well. */
static int sync_folder(const char *path)
{
    const char *slash = strrchr(path, '/');
    CAU_OWNED char *folder =
        slash == NULL ? strdup(".") : strndup(path, (size_t)(slash - path) + 1);
    int fd = folder == NULL ? -1 : open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    int rc = fd < 0 || fsync(fd) < 0 ? -errno : 0;
    if (fd >= 0) {
        close(fd);
    }
    return rc;
}

int cau_file_replace(const char *path, unsigned mode, const char *text, size_t size)
{
    char *fresh;
    if (asprintf(&fresh, "%s.XXXXXX", path) < 0) {
        return -ENOMEM;
    }
    int fd = mkostemp(fresh, O_CLOEXEC);
    int rc = fd < 0 || fchmod(fd, mode) < 0 ? -errno : cau_write_all(fd, text, size);
    rc = rc == 0 && fsync(fd) < 0 ? -errno : rc;
    if (fd >= 0) {
        close(fd);
        rc = rc == 0 && rename(fresh, path) < 0 ? -errno : rc;
        if (rc != 0) {
            unlink(fresh);
        }
    }
    free(fresh);
    return rc == 0 ? sync_folder(path) : rc;
}
