#include "real-backend/testbed/base/spawn.h"

#include "core/util/owned.h"
#include "core/util/process.h"

#include <errno.h>
#include <sys/mman.h>
#include <unistd.h>

#define PRINTED_MAX 65536u

int tb_spawn(const char *const argv[], int out, char **reterr_why)
{
    struct process process = {.argv = argv, .in = PROCESS_DEV_NULL};
    if (out >= 0) {
        process.out = PROCESS_TO(out);
    }
    int code = process_run(&process);
    if (code < 0) {
        *reterr_why = xasprintf("%s: cannot be run: %s", argv[0], strerror(-code));
    }
    return code;
}

/* Through a file: a pipe could be kept open by what the program leaves running. */
int tb_spawn_read(const char *const argv[], char **ret_printed, char **reterr_why)
{
    *ret_printed = NULL;
    int file = memfd_create("printed", MFD_CLOEXEC);
    if (file < 0) {
        *reterr_why = xasprintf("%s: cannot be run: %s", argv[0], strerror(errno));
        return -EIO;
    }
    int code = tb_spawn(argv, file, reterr_why);
    if (code >= 0 && pread(file, *ret_printed = xcalloc(1, PRINTED_MAX + 1), PRINTED_MAX, 0) < 0) {
        *reterr_why = xasprintf("%s: cannot read its output", argv[0]);
        cau_replace(ret_printed, NULL);
        code = -EIO;
    }
    close(file);
    return code;
}
