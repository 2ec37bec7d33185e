/* See liveness.h. */
#include "real-backend/run/continuation/liveness.h"

#include "core/driver/words.h"
#include "core/util/file.h"
#include "real-backend/run/holder.h"
#include "real-backend/run/live.h"

#include <errno.h>
#include <signal.h>
#include <sys/stat.h>

#define PROC_FILE_MAX    4096
#define START_TIME_FIELD 19 /* in /proc/PID/stat, counted from the state */

/* Process ids have the same meaning within one boot and one namespace. Returns a malloc'd text. */
static char *identify_machine(void)
{
    struct stat namespace = {0};
    CAU_OWNED char *boot = cau_read_path("/proc/sys/kernel/random/boot_id", PROC_FILE_MAX, NULL);
    return boot != NULL && stat("/proc/self/ns/pid", &namespace) == 0
               ? xasprintf("%.36s/%ju/", boot, (uintmax_t) namespace.st_ino)
               : NULL;
}

char *run_identify_process(long pid)
{
    CAU_OWNED char *machine = identify_machine(), *path = xasprintf("/proc/%ld/stat", pid);
    CAU_OWNED char *text = cau_read_path(path, PROC_FILE_MAX, NULL);
    STRV fields = {0};
    strv_split(&fields, wire_text(strrchr(wire_text(text), ')')), ") ");
    if (machine == NULL || fields.count <= START_TIME_FIELD) {
        return NULL;
    }
    return xasprintf("%s%s", machine,
                     streq(fields.list[0], "Z") ? "ended" : fields.list[START_TIME_FIELD]);
}

enum run_liveness run_find_liveness(const struct snapshot *snapshot)
{
    RUN_HOLDER holder = run_holder_read(snapshot);
    CAU_OWNED char *machine = identify_machine(), *identity = run_identify_process(holder.process);
    /* The directory also answers after a reboot, and the process also for another account. */
    CAU_OWNED char *directory = run_live_find(cau_word_guid(snapshot->lock.owner, (char[37]){0}));
    if (directory != NULL) {
        return run_live_is_in_use(directory) ? RUN_ALIVE : RUN_DEAD;
    }
    if (machine != NULL && holder.process > 0 && starts_with(holder.identity, machine)) {
        if (identity != NULL) {
            return streq(identity, holder.identity) ? RUN_ALIVE : RUN_DEAD;
        }
        if (kill((pid_t)holder.process, 0) != 0 && errno == ESRCH) { /* /proc may only hide it */
            return RUN_DEAD;
        }
    }
    return run_holder_is_silent(&snapshot->lock) ? RUN_SILENT : RUN_UNKNOWN;
}
