/* See next_boot.h. */
#include "real-backend/node/base/next_boot.h"

#include "real-backend/node/base/boot_files.h"
#include "real-backend/node/base/bootloader.h"
#include "real-backend/node/base/kernel.h"
#include "real-backend/node/base/modules.h"

char *next_boot_check_kernel(const char *release)
{
    struct utsname running;
    kernel_running(&running);
    const char *part = kernel_missing_part(release, running.release);
    if (part != NULL) {
        return xasprintf("kernel %s would boot next, but lacks its %s; reinstall or remove it",
                         release, part);
    }
    CAU_OWNED char *modules = modules_lost(release, running.release, MODULES_LOADED);
    return *modules == '\0'
               ? NULL
               : xasprintf("kernel %s would boot next, but lacks modules that this node uses: %s; "
                           "install them for it, or list them in " MODULES_OPTIONAL,
                           release, modules);
}

/* Returns the release that boots next, malloc'd; NULL if the node has no kernel of its own. */
static char *find_next(bool *ret_guessed)
{
    struct utsname running;
    kernel_running(&running);
    *ret_guessed = false;
    if (kernel_is_the_hosts()) {
        return NULL;
    }
    char *release = bootloader_next();
    *ret_guessed = release == NULL;
    return release != NULL ? release : kernel_newest(running.release);
}

char *next_boot_check(struct node_job *job)
{
    bool guessed;
    CAU_OWNED char *release = find_next(&guessed);
    if (release != NULL && guessed) {
        CAU_OWNED char *note = xasprintf(
            "the boot loader's default is unknown, so the newest kernel was checked: %s", release);
        node_say_note(job, "boot", note);
    }
    return release != NULL ? next_boot_check_kernel(release) : NULL;
}

char *next_boot_check_files(const struct node_job *job, bool boots)
{
    char *problem = job->kind == KIND_PACEMAKER ? corosync_conf_check(NULL) : NULL;
    return problem == NULL && boots ? fstab_check() : problem;
}

/* A node that has not run a service yet may not have loaded its module. */
static char *check_added_modules(const char *release)
{
    struct utsname running;
    kernel_running(&running);
    CAU_OWNED char *modules = modules_lost(release, running.release, MODULES_ADDED);
    return *modules == '\0' ? NULL
                            : xasprintf("kernel %s lacks modules that were added to the running "
                                        "one, but are not loaded: %s",
                                        release, modules);
}

void next_boot_report(struct node_job *job)
{
    CAU_OWNED char *release = find_next(&(bool){false});
    CAU_OWNED char *why = release != NULL ? next_boot_check_kernel(release) : NULL;
    if (why == NULL && release != NULL) {
        why = check_added_modules(release);
    }
    if (why != NULL) {
        node_say_note(job, MODULES_NOTE, why);
    }
    modules_report(job);
}
