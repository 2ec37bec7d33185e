/* See out_dir.h. */
#include "sim/cmd/out_dir.h"

#include "core/cli/talk.h"
#include "core/driver/exit.h"
#include "core/driver/rundir.h"
#include "core/util/file.h"
#include "core/util/owned.h"

#include <errno.h>
#include <sys/stat.h>
#include <unistd.h>

int out_dir_check(const char *command, const char *dir, const char *const *marks)
{
    int usable = cau_rundir_is_free(dir);
    for (; usable == 0 && *marks != NULL; marks++) {
        CAU_OWNED char *path = xasprintf("%s/%s", dir, *marks);
        usable = access(path, F_OK) == 0;
    }
    if (usable < 0) {
        cau_say(command, "--out %s: %s", dir, strerror(-usable));
    } else if (usable == 0) {
        cau_say(command, "--out %s: must be empty, new, or hold an earlier answer of %s", dir,
                command);
    }
    return usable > 0 ? 0 : CAU_EXIT_INPUT;
}

int out_dir_create(const char *command, const char *dir)
{
    if ((mkdir(dir, 0777) != 0 && errno != EEXIST) || access(dir, W_OK) != 0) {
        cau_say(command, "--out %s: %s", dir, strerror(errno));
        return CAU_EXIT_INPUT;
    }
    return 0;
}

int out_dir_write(const char *command, const char *dir, const char *name, const char *text)
{
    CAU_OWNED char *path = xasprintf("%s/%s", dir, name);
    int rc = text != NULL ? cau_file_replace(path, 0644, text, strlen(text)) : -ENOMEM;
    if (rc < 0) {
        cau_say(command, "%s: cannot be written: %s", path, strerror(-rc));
    }
    return rc < 0 ? CAU_EXIT_INPUT : 0;
}
