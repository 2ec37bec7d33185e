/* The locks of apt, dpkg and rpm are record locks, so the kernel knows who holds them. The tools'
 * messages about them change between versions, and their exit codes also mean other errors. */
#include "real-backend/node/packages/packages.h"

#include "core/util/file.h"
#include "real-backend/node/base/job.h"

#include <fcntl.h>

char *pkg_find_lock_holder(const char *const *paths)
{
    for (; *paths != NULL; paths++) {
        struct flock lock = {.l_type = F_WRLCK, .l_whence = SEEK_SET};
        NODE_FD fd = open(*paths, O_RDONLY | O_CLOEXEC);
        if (fd >= 0 && fcntl(fd, F_GETLK, &lock) == 0 && lock.l_type != F_UNLCK) {
            CAU_OWNED char *path = xasprintf("/proc/%d/comm", (int)lock.l_pid);
            CAU_OWNED char *name = cau_read_path(path, NODE_OUTPUT_MAX, NULL);
            return xasprintf("%s is locked by process %d (%.*s)", *paths, (int)lock.l_pid,
                             (int)strcspn(wire_text(name), "\n"), wire_text(name));
        }
    }
    return NULL;
}
