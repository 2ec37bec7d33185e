/* The probe of the directory in which a node keeps what outlives a boot. */
#include "real-backend/node/check/probe.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <unistd.h>

/* Writes a file without a name, which leaves nothing behind. Returns 0 or -errno. */
static int try_write(const char *directory)
{
    NODE_FD fd = open(directory, O_TMPFILE | O_WRONLY | O_CLOEXEC, 0600);
    if (fd < 0 && errno == EOPNOTSUPP) {
        return access(directory, W_OK) == 0 ? 0 : -errno;
    }
    return fd >= 0 && write(fd, "", 1) == 1 ? 0 : -errno;
}

void probe_state(const struct probe *probe)
{
    CAU_OWNED char *path = node_path(NODE_STATE);
    int rc = try_write(path);
    for (char *parent = path; rc == -ENOENT && strlen(parent) > 1;) { /* a run creates it */
        parent = dirname(parent);
        rc = try_write(parent);
    }
    /* The rule `reachable` reports an account that cannot become root. */
    if (rc != 0 && (rc != -EACCES || geteuid() == 0)) {
        probe_say(probe, "findmnt --df --output +OPTIONS --target " NODE_STATE,
                  NODE_STATE " cannot be written (%s), so this node can keep neither reports nor "
                             "the packages for a rollback",
                  strerror(-rc));
    }
}
