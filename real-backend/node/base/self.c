/* See self.h. */
#include "real-backend/node/base/self.h"

#include "real-backend/node/base/job.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

uint64_t node_hash_file(const char *path)
{
    size_t size;
    CAU_OWNED char *bytes = node_read_file(path, &size);
    uint64_t hash = UINT64_C(0xcbf29ce484222325);
    for (size_t i = 0; bytes != NULL && i < size; i++) {
        hash = (hash ^ (uint8_t)bytes[i]) * UINT64_C(0x100000001b3);
    }
    return bytes == NULL ? 0 : hash;
}

void node_complete_path(void)
{
    static const char *const directories[] = {"/usr/local/sbin", "/usr/local/bin", "/usr/sbin",
                                              "/usr/bin",        "/sbin",          "/bin"};
    CAU_TEXT(path);
    cau_text_say(&path, wire_text(getenv("PATH")));
    for (size_t i = 0; i < sizeof directories / sizeof *directories; i++) {
        CAU_OWNED char *directory = node_path("%s", directories[i]);
        cau_text_printf(&path, "%s%s", path.size > 0 ? ":" : "", directory);
    }
    if (!path.failed) {
        setenv("PATH", path.data, 1);
    }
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
