/* Files of the helper's: paths, and reading them whole. */
#include "real-backend/node/base/job.h"

#include "core/util/file.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

static char *path_of(const char *format, va_list arguments)
{
    CAU_OWNED char *path = xvasprintf(format, arguments);
    return xasprintf("%s%s", wire_text(getenv("CAUCUS_NODE_ROOT")), path);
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
    return access(path, F_OK) == 0;
}

/* Creates the directory of a file, if it is missing. 0 or -errno. */
static int make_parent(const char *path)
{
    CAU_OWNED char *parent = xstrndup(path, (size_t)(strrchr(path, '/') - path));
    return cau_make_dirs(parent, 0700);
}

int node_create(const char *where, int flags)
{
    CAU_OWNED char *path = node_path("%s", where);
    int rc = make_parent(path);
    if (rc < 0) {
        return rc;
    }
    int fd = open(path, flags | O_CREAT | O_CLOEXEC, 0600);
    return fd < 0 ? -errno : fd;
}

int node_write(const char *where, const char *text)
{
    CAU_OWNED char *path = node_path("%s", where);
    int rc = make_parent(path);
    return rc < 0 ? rc : cau_file_replace(path, 0600, text, strlen(text));
}

bool node_unlink(const char *where)
{
    CAU_OWNED char *path = node_path("%s", where);
    return unlink(path) == 0;
}

char *node_temp_file(const char *name)
{
    CAU_OWNED char *path = node_path(NODE_RUN "/%s.XXXXXX", name);
    NODE_FD fd = make_parent(path) == 0 ? mkstemp(path) : -1;
    return fd < 0 ? NULL : xstrdup(path);
}

int node_memory_file(const char *name, unsigned flags, const char *text)
{
    int fd = memfd_create(name, flags);
    if (fd >= 0 && cau_write_all(fd, text, strlen(text)) < 0) {
        node_close(&fd);
    }
    return fd;
}

void node_close(int *fd)
{
    if (*fd >= 0) {
        close(*fd);
    }
    *fd = -1;
}

int node_list_dir(const char *path, struct strv *ret)
{
    DIR *directory = opendir(path);
    if (directory == NULL) {
        return -errno;
    }
    for (const struct dirent *entry; (errno = 0, entry = readdir(directory)) != NULL;) {
        if (!streq(entry->d_name, ".") && !streq(entry->d_name, "..")) {
            strv_add(ret, entry->d_name);
        }
    }
    int rc = -errno;
    closedir(directory);
    strv_sort(ret);
    return rc;
}

char *node_read(const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    CAU_OWNED char *path = path_of(format, arguments);
    va_end(arguments);
    return cau_read_path(path, NODE_OUTPUT_MAX, NULL);
}
