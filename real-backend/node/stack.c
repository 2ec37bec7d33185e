/* See stack.h.
 *
 * The units are also masked meanwhile, or Debian's packages would start them in the middle of the
 * installation. It is a runtime mask, which a boot removes. systemd stops the dependent units
 * by itself, and they are not masked. */
#include "real-backend/node/stack.h"

#include "core/util/clock.h"
#include "real-backend/node/base/boot_files.h"
#include "real-backend/node/base/busy.h"
#include "real-backend/node/base/note.h"
#include "real-backend/node/cluster/look_cluster.h"
#include "real-backend/node/cluster/store.h"
#include "real-backend/node/packages/packages.h"
#include "real-backend/node/units.h"

#include <poll.h>
#include <sys/stat.h>
#include <sys/utsname.h>
#include <time.h>
#include <unistd.h>

#define QUERY_MS 30000
#define STOP_MS  ((cau_msec)31 * 60000) /* Pacemaker's unit gives up after 30 minutes */
#define JOIN_MS  120000
#define POLL_MS  250
#define RETRY_S  300

/* Selects the stack's own units, or else the others, from a list separated by spaces; malloc'd. */
static char *select_units(const char *list, bool of_stack)
{
    STRV units = {0};
    CAU_TEXT(selected);
    strv_split(&units, list, " ");
    for (uint32_t i = 0; i < units.count; i++) {
        if (units_is_stack(units.list[i]) == of_stack) {
            cau_text_item(&selected, " ", "%s", units.list[i]);
        }
    }
    return cau_text_take(&selected);
}

/* NULL, or why the installation must not begin. */
static char *stop_stack(void)
{
    STRV active = {0};
    if (!units_list_active(&active)) {
        return xstrdup("the cluster stack was not stopped: systemd did not answer");
    }
    if (!strv_contains(&active, "pacemaker")) {
        return xstrdup("the cluster stack cannot be stopped: Pacemaker does not run as a unit "
                       "of systemd; see the option stop_cluster_stack");
    }
    CAU_OWNED char *bad_file = corosync_conf_check(NULL);
    if (bad_file != NULL) {
        return xasprintf("the cluster stack was not stopped: %s", bad_file);
    }
    CAU_OWNED char *units = strv_join(&active, " ");
    int rc = node_write(STACK_MARKER, units);
    if (rc < 0) {
        return xasprintf("the cluster stack was not stopped: %s: %s", STACK_MARKER, strerror(-rc));
    }
    node_unlink(STACK_FAILED); /* an earlier installation's */
    for (uint32_t i = active.count; i-- > 0;) {
        if (!units_is_stack(active.list[i])) {
            continue;
        }
        CAU_OWNED char *error = units_systemctl("stop", active.list[i], STOP_MS);
        if (error != NULL) {
            return xasprintf("the cluster stack could not be stopped: %s", error);
        }
    }
    CAU_OWNED char *stack = select_units(units, true);
    free(units_systemctl("mask --runtime", stack, QUERY_MS)); /* it works without */
    return node_canceled() ? xstrdup("canceled before the installation began") : NULL;
}

/* What follows an installation asks this node for the lock, so it has to be a member again. If it
 * is not let in, the coordinator sees that for itself. */
static void await_membership(void)
{
    struct utsname uts;
    uname(&uts);
    CAU_OWNED char *own = look_own_name();
    const char *name = own != NULL ? own : uts.nodename;
    cau_msec deadline = clock_monotonic_ms() + JOIN_MS;
    while (!(cib_quorate() && look_is_online(name)) && clock_monotonic_ms() < deadline &&
           !node_canceled()) {
        poll(NULL, 0, POLL_MS);
    }
}

/* Starts what the marker lists, if there is one, and removes it if that worked. NULL, or what went
 * wrong. */
static char *start_stack(void)
{
    CAU_OWNED char *units = node_read(STACK_MARKER);
    if (units == NULL) {
        return NULL;
    }
    CAU_OWNED char *stack = select_units(units, true), *dependents = select_units(units, false);
    free(units_systemctl("unmask --runtime", stack, QUERY_MS));
    CAU_OWNED char *error = units_systemctl("start", stack, UNITS_START_MS);
    if (error != NULL) {
        node_write(STACK_FAILED, error);
        return xasprintf("the cluster stack could not be started again: %s", error);
    }
    await_membership();
    units_start_again(dependents, "installation");
    node_unlink(STACK_MARKER);
    return NULL;
}

void stack_install(struct node_job *job)
{
    node_plugin_between(job, stop_stack, start_stack);
}

static bool is_start_due(void)
{
    if (!node_has(STACK_MARKER)) {
        return false;
    }
    CAU_OWNED char *path = node_path(STACK_FAILED);
    struct stat failed;
    return stat(path, &failed) != 0 ||
           llabs(time(NULL) - failed.st_mtime) >= RETRY_S; /* the clock may have been set back */
}

void stack_recover(void)
{
    const struct node_job job = {.request = &(struct wire_request){0}};
    if (!is_start_due() || !node_busy_begin(&job, "StartStack")) {
        return;
    }
    pid_t pid = is_start_due() ? fork() : -1; /* its job may just have ended */
    if (pid == 0) {                           /* it goes on when the session ends */
        unsigned busy = (unsigned)node_busy_fd();
        close_range(3, busy - 1, 0);
        close_range(busy + 1, ~0u, 0);
        setsid();
        CAU_OWNED char *error = start_stack();
        node_note(error != NULL ? error
                                : "the cluster stack was started again after an installation had "
                                  "left it stopped");
        _exit(0);
    }
    node_busy_end();
}
