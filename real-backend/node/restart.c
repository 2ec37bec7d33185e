/* Restarting the node: as a whole, its kernel alone, or as a plug-in does it [SPEC 2.7].
 *
 * A soft restart loads the new kernel with kexec and lets systemd end everything in order before it
 * jumps there. Where that cannot be had the node restarts as a whole: half a restart is no answer.
 * What was begun is said before it happens; that it has happened only another boot id tells. */
#include "real-backend/node/base/job.h"

#include "real-backend/node/apt/dpkg_state.h"
#include "real-backend/node/base/boot.h"
#include "real-backend/node/base/bootloader.h"
#include "real-backend/node/base/kernel.h"
#include "real-backend/node/base/next_boot.h"
#include "real-backend/node/base/note.h"
#include "real-backend/node/base/say.h"
#include "real-backend/node/base/shutdown.h"
#include "real-backend/node/base/trial.h"
#include "real-backend/node/plugin/plugin.h"
#include "real-backend/node/rpm/rpm.h"
#include "real-backend/node/service.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define ORDER_MS  30000
#define LOAD_MS   60000
#define GOING_S   3600 /* how long a restart that was ordered is waited for, if nobody says */
#define SLOW_S    60   /* after that, or half the time, it is said what it waits for */
#define ASK_MS    5000
#define PLUGIN_MS ((cau_msec)60 * 60000)

/* Loads a kernel; `initrd` may be NULL. Does kexec exist? `*ret_loaded`: it succeeded. */
static bool run_kexec(const char *image, const char *initrd, bool *ret_loaded)
{
    CAU_OWNED char *option = initrd != NULL ? xasprintf("--initrd=%s", initrd) : NULL;
    const char *const argv[] = {"kexec", "-l", "--reuse-cmdline", image, option, NULL};
    NODE_TOOL tool = {.argv = argv, .limit_ms = LOAD_MS, .steady = true};
    int rc = node_tool_run(&tool);
    *ret_loaded = rc == 0 && tool.status == 0;
    return rc != -ENOENT;
}

/* Loads the boot loader's choice, as run_kexec does; if that is unknown, the kernel that waits or
 * else the running one. One that is unfit is left to the boot loader. */
static bool load_kernel(bool *ret_loaded)
{
    struct utsname running;
    kernel_running(&running);
    CAU_OWNED char *chosen = bootloader_next(), *waiting = kernel_waiting(&running);
    char *release = chosen != NULL ? chosen : waiting != NULL ? waiting : running.release;
    release[strcspn(release, " ")] = '\0';
    CAU_OWNED char *image = kernel_image(release), *initrd = kernel_initrd(release);
    if (image == NULL) { /* no image is named after its release; Debian has links in two places */
        return node_has("/vmlinuz") ? run_kexec("/vmlinuz", "/initrd.img", ret_loaded)
                                    : run_kexec("/boot/vmlinuz", "/boot/initrd.img", ret_loaded);
    }
    CAU_OWNED char *unfit = next_boot_check_kernel(release);
    return unfit != NULL || run_kexec(image, initrd, ret_loaded);
}

/* What becomes of the wish for a soft restart; ENABLED also if the kernel could not be loaded. */
static enum cau_soft_boot prepare_soft(const struct wire_request *request, bool *ret_loaded)
{
    *ret_loaded = false;
    if (request->bypass || node_has(NODE_FIRMWARE) || trial_has_failed()) {
        return CAU_SOFT_BYPASSED;
    }
    return load_kernel(ret_loaded) ? CAU_SOFT_ENABLED : CAU_SOFT_NOT_INSTALLED;
}

/* Asks systemd for a restart. Returns "" on success, else an error message. `*ret_unsure`: the
 * restart may be under way all the same, because systemctl timed out or was killed. The shutdown
 * that it has started can kill it. */
static char *order(const char *what, bool *ret_unsure, int *ret_status)
{
    const char *const argv[] = {"systemctl", what, NULL};
    NODE_TOOL tool = {.argv = argv, .limit_ms = ORDER_MS, .steady = true};
    int rc = node_tool_run(&tool);
    *ret_unsure = rc == 0 && (tool.timed_out || tool.status > 128);
    *ret_status = rc == 0 ? tool.status : -rc;
    return *ret_status == 0
               ? xstrdup("")
               : xasprintf("systemctl %s: %.300s", what, rc != 0 ? strerror(-rc) : tool.errors);
}

static char *order_full(struct node_job *job, bool *ret_unsure, int *ret_status)
{
    struct utsname running;
    kernel_running(&running);
    CAU_OWNED char *waiting = kernel_waiting(&running), *message = NULL;
    enum trial_result trial =
        waiting == NULL ? TRIAL_UNAVAILABLE : trial_prepare(waiting, running.release, &message);
    if (trial == TRIAL_ERROR) {
        return xstrdup(message);
    }
    char *why = order("reboot", ret_unsure, ret_status);
    if (*ret_status != 0 && !*ret_unsure) {
        trial_cancel();
    } else if (message != NULL) {
        node_say_note(job, trial == TRIAL_ARMED ? "trial" : "no-trial", message);
    }
    return why;
}

/* For restarts that Caucus does not order through GRUB. */
static void note_no_trial(struct node_job *job, const char *reason)
{
    struct utsname running;
    kernel_running(&running);
    CAU_OWNED char *waiting = kernel_waiting(&running);
    if (waiting != NULL) {
        CAU_OWNED char *message = xasprintf("kernel %s has no trial boot: %s", waiting, reason);
        node_say_note(job, "no-trial", message);
    }
}

static unsigned limit_of(const struct node_job *job)
{
    return job->request->limit_s != 0 ? job->request->limit_s : GOING_S;
}

/* What systemd is stopping, from lines like "120 db.service stop running"; without any job for a
 * restart, who has taken an inhibitor against it. */
static char *why_up(void)
{
    static const char *const jobs_argv[] = {"systemctl",   "list-jobs", "--plain",
                                            "--no-legend", "--full",    NULL};
    CAU_OWNED char *jobs =
        node_tool_output((struct node_tool){.argv = jobs_argv, .limit_ms = ASK_MS});
    char unit[200], type[20], state[20];
    bool begun = false;
    CAU_TEXT(text);
    for (char *rest = jobs, *line; (line = strsep(&rest, "\n")) != NULL;) {
        if (sscanf(line, "%*s %199s %19s %19s", unit, type, state) == 3) {
            begun =
                begun || strcmp(unit, "reboot.target") == 0 || strcmp(unit, "kexec.target") == 0;
            if (strcmp(type, "stop") == 0 && strcmp(state, "running") == 0) {
                cau_text_printf(&text, "%s %s", text.size == 0 ? "systemd is waiting to stop" : ",",
                                unit);
            }
        }
    }
    if (jobs != NULL && !begun && text.size == 0) {
        cau_text_say(&text, "systemd has no reboot job queued");
        CAU_OWNED char *inhibitors = shutdown_inhibitors();
        if (inhibitors != NULL) {
            cau_text_printf(&text, "; inhibited by %s", inhibitors);
        }
    }
    return cau_text_take(&text);
}

/* It is under way: said at once, and nothing else is begun here until it ends this process. The
 * signal that ends it may be the restart's own. */
static void go(const struct node_job *job, enum cau_boot boot, enum cau_soft_boot soft)
{
    struct wire_said end = {.kind = WIRE_END,
                            .n = job->request->n,
                            .code = CAU_RC_OK,
                            .boot = (uint8_t)boot,
                            .soft = (uint8_t)soft};
    unsigned limit = limit_of(job), slow = limit / 2 < SLOW_S ? limit / 2 : SLOW_S;
    node_say(job->out, &end); /* not node_say_end: busy it is */
    if (sleep(slow) > 0 || node_canceled()) {
        return;
    }
    CAU_OWNED char *why = why_up();
    CAU_OWNED char *note =
        xasprintf("the restart was requested %us ago, and the machine is still up%s%s", slow,
                  *why == '\0' ? "" : ": ", why);
    node_note(note);
    if (sleep(limit - slow) == 0 && !node_canceled()) {
        service_forget();
        trial_cancel();
    }
}

static void by_systemd(struct node_job *job)
{
    bool loaded = false, unsure = false, wanted = job->request->restart == CAU_RESTART_SOFT;
    enum cau_soft_boot soft = wanted ? prepare_soft(job->request, &loaded) : CAU_SOFT_NOT_ENABLED;
    enum cau_boot boot = loaded ? CAU_BOOT_SOFT : CAU_BOOT_FULL;
    int status = 0;
    CAU_OWNED char *why =
        loaded ? order("kexec", &unsure, &status) : order_full(job, &unsure, &status);
    if (loaded && *why != '\0' && !unsure) {
        cau_replace(&why, order_full(job, &unsure, &status));
        boot = CAU_BOOT_FULL;
    } else if (loaded) {
        note_no_trial(job, "a soft restart bypasses GRUB");
    }
    if (*why == '\0') {
        go(job, boot, soft);
        return;
    }
    if (!unsure) {
        service_forget();
    }
    node_say_end(job, unsure ? CAU_RC_UNKNOWN : CAU_RC_FAILED, status, "%s", why);
}

static void pass_note(void *ctx, const char *name, const char *text)
{
    node_say_note(ctx, name, text);
}

static void by_plugin(struct node_job *job)
{
    struct plugin_request request = {.verb = PLUGIN_REBOOT,
                                     .run = wire_text(job->request->run),
                                     .node = wire_text(job->request->node)};
    struct plugin_order order = {.name = wire_text(job->request->plugin),
                                 .request = &request,
                                 .limit_ms = PLUGIN_MS,
                                 .note = pass_note,
                                 .ctx = job};
    PLUGIN_END end = {0};
    plugin_order_run(&order, &end);
    if (end.code == CAU_RC_OK) {
        note_no_trial(job, "a plug-in restarts the node");
        go(job, CAU_BOOT_CUSTOM, CAU_SOFT_NOT_ENABLED);
    } else {
        /* The shutdown that a plug-in has started can make it fail in any way. So the list of
         * services to start after the restart stays, until it expires. */
        bool killed = end.error == 128 + SIGTERM;
        node_say_end(job, killed ? CAU_RC_UNKNOWN : end.code, end.error, "%s", end.text);
    }
}

/* What is remembered for the time after it, and the restart. */
static void begin(struct node_job *job, const char *boot)
{
    struct utsname running;
    kernel_running(&running);
    kernel_expect(&running, boot);
    if (job->kind == KIND_PACEMAKER) {
        service_expect(boot, (cau_msec)limit_of(job) * 1000);
    }
    if (job->request->restart == CAU_RESTART_CUSTOM) {
        by_plugin(job);
    } else {
        by_systemd(job);
    }
}

void node_restart(struct node_job *job)
{
    CAU_OWNED char *boot = boot_id();
    if (strcmp(boot, wire_text(job->request->boot)) != 0) {
        node_say_ok(job); /* it was done: answered for who asks again */
    } else if (node_may_begin(job, "Restart")) {
        CAU_OWNED char *unfinished = node_packages_unfinished();
        unfinished = unfinished != NULL ? unfinished : rpm_unfinished();
        CAU_OWNED char *unfit = unfinished == NULL ? next_boot_check(job) : NULL;
        CAU_OWNED char *bad_file = next_boot_check_files(job, true);
        CAU_OWNED char *inhibitors = shutdown_inhibitors();
        if (unfinished != NULL) { /* it might not come up again */
            node_say_end(job, CAU_RC_FAILED, 0, "%s", unfinished);
        } else if (unfit != NULL) {
            node_say_end(job, CAU_RC_FAILED, 0, "not restarted: %s", unfit);
        } else if (bad_file != NULL) {
            node_say_unfit(job, CAU_WHY_WOULD_NOT_RETURN, 0, bad_file);
        } else if (inhibitors != NULL) { /* newer than the coordinator's last view [SPEC 2.16] */
            node_say_end(job, CAU_RC_FAILED, 0, "not restarted: inhibited by %s", inhibitors);
        } else {
            begin(job, boot);
        }
    }
}
