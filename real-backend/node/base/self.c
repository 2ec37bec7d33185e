/* See self.h. */
#include "real-backend/node/base/self.h"

#include "core/util/file.h"
#include "real-backend/node/base/job.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

uint64_t node_hash_file(const char *path)
{
    size_t size;
    CAU_OWNED char *bytes = cau_read_path(path, NODE_OUTPUT_MAX, &size);
    return bytes == NULL ? 0 : wire_hash(WIRE_HASH_START, bytes, size);
}

void node_complete_path(void)
{
    static const char *const directories[] = {"/usr/local/sbin", "/usr/local/bin", "/usr/sbin",
                                              "/usr/bin",        "/sbin",          "/bin"};
    CAU_TEXT(path);
    cau_text_say(&path, wire_text(getenv("PATH")));
    for (size_t i = 0; i < ARRAY_SIZE(directories); i++) {
        CAU_OWNED char *directory = node_path("%s", directories[i]);
        cau_text_item(&path, ":", "%s", directory);
    }
    setenv("PATH", path.data, 1);
}

char *node_self_exec_error(int error)
{
    CAU_OWNED char *self = realpath("/proc/self/exe", NULL);
    if (error != EPERM || self == NULL) {
        return xasprintf("the helper cannot execute itself: %s", strerror(error));
    }
    return xasprintf("the helper cannot execute itself: %s; if fapolicyd runs there, install "
                     "the same Caucus package on the node, or run `fapolicyd-cli --file add %s "
                     "&& fapolicyd-cli --update`",
                     strerror(error), self);
}
