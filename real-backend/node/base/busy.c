/* "Something is under way here": a file with a record lock on it.
 *
 * The lock belongs to the open file and goes with the last process that has it, however it ends:
 * the job, and a built-in plug-in, which may outlive its job. Others are not trusted with it: a
 * daemon that an installer starts would keep the node busy for ever. Whoever wants to know asks who
 * holds it (F_OFD_GETLK) without taking it himself, so that looking never gets in the way of
 * beginning. */
#include "real-backend/node/base/busy.h"

#include "real-backend/node/base/job.h"

#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

static int held = -1;

bool node_busy_begin(const struct node_job *job, const char *what)
{
    struct flock whole = {.l_type = F_WRLCK, .l_whence = SEEK_SET};
    int fd = held < 0 ? node_create(NODE_RUN "/busy", O_RDWR) : -1;
    if (fd < 0 || fcntl(fd, F_OFD_SETLK, &whole) < 0) {
        node_close(&fd);
        return false;
    }
    held = fd;
    if (ftruncate(fd, 0) == 0) { /* no room for the words: held all the same */
        dprintf(fd, "%s %s", what, wire_text(job->request->key));
    }
    return true;
}

int node_busy_fd(void)
{
    return held;
}

void node_busy_end(void)
{
    node_close(&held);
}

char *node_busy_read(void)
{
    char text[200] = "";
    CAU_OWNED char *path = node_path(NODE_RUN "/busy");
    struct flock whole = {.l_type = F_WRLCK, .l_whence = SEEK_SET};
    NODE_FD fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0 || fcntl(fd, F_OFD_GETLK, &whole) < 0 || whole.l_type == F_UNLCK) {
        return xstrdup("");
    }
    return xstrdup(read(fd, text, sizeof text - 1) > 0 ? text : "busy");
}
