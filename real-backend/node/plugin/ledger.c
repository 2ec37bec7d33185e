/* See ledger.h. NODE_STATE/NAME.next is the reserved content. NODE_RUN/NAME, which is in memory,
 * holds a content that is valid but could not be stored. */
#include "real-backend/node/plugin/ledger.h"

#include "core/util/file.h"
#include "real-backend/node/base/job.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

static int write_file(const char *directory, const char *name, const char *suffix, const char *text)
{
    CAU_OWNED char *place = xasprintf("%s/%s%s", directory, name, suffix);
    return node_write(place, text);
}

static char *not_recorded(const char *name, int rc)
{
    return xasprintf("a command has succeeded, but that cannot be recorded in " NODE_STATE
                     "/%s: %s; fix that before the node restarts",
                     name, strerror(-rc));
}

static char *store_pending(const char *name)
{
    CAU_OWNED char *path = node_path(NODE_RUN "/%s", name),
                   *text = cau_read_path(path, NODE_OUTPUT_MAX, NULL);
    if (text == NULL) {
        return NULL;
    }
    ledger_cancel(name); /* frees the space that the text needs */
    int rc = write_file(NODE_STATE, name, "", text);
    if (rc < 0) {
        return not_recorded(name, rc);
    }
    unlink(path);
    return NULL;
}

char *ledger_read(const char *name, char **ret_text)
{
    *ret_text = NULL;
    char *error = store_pending(name);
    if (error != NULL) {
        return error;
    }
    CAU_OWNED char *path = node_path(NODE_STATE "/%s", name);
    char *text = cau_read_path(path, NODE_OUTPUT_MAX, NULL);
    if (text == NULL && errno != ENOENT) {
        return xasprintf("cannot read the list of completed commands from " NODE_STATE "/%s: %s",
                         name, strerror(errno));
    }
    *ret_text = text != NULL ? text : xstrdup("");
    return NULL;
}

char *ledger_reserve(const char *name, const char *text)
{
    CAU_OWNED char *current = NULL;
    char *error = ledger_read(name, &current);
    if (error != NULL) {
        return error;
    }
    /* Rewriting the ledger shows that it can be replaced, and creates its directory entry. */
    int rc = write_file(NODE_STATE, name, "", current);
    if (rc == 0) {
        rc = write_file(NODE_STATE, name, ".next", text);
    }
    return rc == 0 ? NULL
                   : xasprintf("not started, because its result could not be recorded "
                               "in " NODE_STATE "/%s: %s",
                               name, strerror(-rc));
}

static int rename_reserved(const char *name)
{
    CAU_OWNED char *directory = node_path(NODE_STATE), *next = xasprintf("%s.next", name);
    NODE_FD fd = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    return fd < 0 || renameat(fd, next, fd, name) < 0 || fsync(fd) < 0 ? -errno : 0;
}

char *ledger_commit(const char *name, const char *text)
{
    int rc = rename_reserved(name);
    if (rc < 0) {
        rc = write_file(NODE_STATE, name, "", text);
    }
    if (rc == 0) {
        return NULL;
    }
    write_file(NODE_RUN, name, "", text);
    return not_recorded(name, rc);
}

void ledger_cancel(const char *name)
{
    CAU_OWNED char *path = node_path(NODE_STATE "/%s.next", name);
    unlink(path);
}
