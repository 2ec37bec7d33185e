/* See trial.h. A variable in GRUB's environment block says how far the trial is:
 *
 *     due ──GRUB starts the new kernel──► begun ──the helper runs on it──► (none)
 *                                           └──the helper runs on another──► failed
 *
 * While it is begun or failed, GRUB starts the old kernel. The script that does this stands at the
 * end of grub.cfg, so it goes when that file is made anew, and never names a kernel that is gone.
 * Without the variable it does nothing. */
#include "real-backend/node/base/trial.h"

#include "core/util/file.h"
#include "real-backend/node/base/job.h"
#include "real-backend/node/base/note.h"

#include <errno.h>
#include <stdio.h>
#include <sys/stat.h>

#define CONFIG      "/boot/grub/grub.cfg"
#define ENVIRONMENT "/boot/grub/grubenv"
#define OPT_OUT     "/etc/caucus/no-trial-boot"
#define PREPARED    NODE_RUN "/trial-prepared"
#define FELL_BACK   NODE_RUN "/trial-failed"
#define LAST_FAILED NODE_STATE "/trial-failed" /* outlasts a crash */
#define BEGIN       "### BEGIN caucus: trial boot ###\n"
#define END         "### END caucus: trial boot ###\n"
#define TOOL_MS     60000

/* Restart after a panic; initramfs-tools, too, instead of opening a shell. The rest is dracut's. */
#define GIVE_UP " panic=30 rd.shell=0 rd.emergency=reboot"

/* Any default but the first entry is somebody's choice. Where GRUB cannot write (LVM, RAID, btrfs)
 * save_env fails, and the boot is an ordinary one. */
static const char choice[] = "if [ \"x$default\" = x0 -o \"x$default\" = x ]; then\n"
                             "  if [ \"$caucus_trial\" = due ]; then\n"
                             "    set caucus_trial=begun\n"
                             "    if save_env caucus_trial; then set default=caucus-new; fi\n"
                             "  else\n"
                             "    set default=" TRIAL_OLD_ENTRY "\n"
                             "  fi\n"
                             "fi\n";

/* ---- grub.cfg ---- */

static const char *line_after(const char *line)
{
    line += strcspn(line, "\n");
    return line + (*line == '\n');
}

static bool is_command(const char *line, const char *name)
{
    line += strspn(line, " \t");
    return strcspn(line, " \t\n") == strlen(name) && strncmp(line, name, strlen(name)) == 0;
}

/* The next line with this command, or the end of the text. */
static const char *find(const char *line, const char *command)
{
    while (*line != '\0' && !is_command(line, command)) {
        line = line_after(line);
    }
    return line;
}

/* Where the kernel's arguments begin if this line loads that release, else 0. */
static int arguments_at(const char *line, const char *release)
{
    char image[256];
    int end = 0;
    if (!is_command(line, "linux") || sscanf(line, " linux %255s%n", image, &end) != 1) {
        return 0;
    }
    const char *name = strrchr(image, '/'), *dash = name == NULL ? NULL : strchr(name, '-');
    return dash != NULL && strcmp(dash + 1, release) == 0 ? end : 0;
}

static bool loads(const char *entry, const char *release)
{
    const char *line = find(entry, "linux");
    return line < find(entry, "}") && arguments_at(line, release) != 0;
}

static void copy_entry(struct cau_text *text, const char *entry, const char *release, bool is_new)
{
    const char *body = line_after(entry), *end = find(entry, "}");
    const char *no_password = strstr(entry, " --unrestricted");
    cau_text_printf(
        text, "menuentry 'Caucus: the %s kernel'%s --id caucus-%s {\n", is_new ? "new" : "old",
        no_password != NULL && no_password < body ? " --unrestricted" : "", is_new ? "new" : "old");
    for (const char *line = body; line < end; line = line_after(line)) {
        int at = is_new ? arguments_at(line, release) : 0;
        if (!is_command(line, "savedefault")) {
            cau_text_printf(text, "%.*s%s%.*s", at, line, at > 0 ? GIVE_UP : "",
                            (int)(line_after(line) - line) - at, line + at);
        }
    }
    /* `boot` returns if the image could not be loaded */
    cau_text_say(text, is_new ? "\tboot\n\treboot\n}\n" : "}\n");
}

/* Returns whether `config` had our script. */
static bool erase_script(char *config)
{
    char *begin = strstr(config, BEGIN), *end = begin == NULL ? NULL : strstr(begin, END);
    if (end != NULL) {
        memmove(begin, end + strlen(END), strlen(end + strlen(END)) + 1);
    }
    return end != NULL;
}

/* `config` with our script in place of an earlier one; NULL if it lacks one of the two entries. */
static char *with_script(char *config, const char *waiting, const char *running)
{
    erase_script(config);
    const char *first = find(config, "menuentry"), *old = first;
    while (*old != '\0' && !loads(old, running)) {
        old = find(line_after(old), "menuentry");
    }
    if (!loads(first, waiting) || *old == '\0' || config[strlen(config) - 1] != '\n') {
        return NULL;
    }
    CAU_TEXT(text);
    cau_text_printf(&text, "%s" BEGIN "if [ -n \"$caucus_trial\" ]; then\n", config);
    copy_entry(&text, first, waiting, true);
    copy_entry(&text, old, running, false);
    cau_text_printf(&text, "%sfi\n" END, choice);
    return cau_text_take(&text);
}

/* Returns NULL if the program succeeds, or else a message. */
static char *run_tool(const char *const *argv, const char *input)
{
    NODE_TOOL tool = {.argv = argv, .input = input, .limit_ms = TOOL_MS, .steady = true};
    int rc = node_tool_run(&tool);
    if (rc < 0) {
        return xasprintf("%s: %s", argv[0], strerror(-rc));
    }
    return tool.status == 0 ? NULL
                            : xasprintf("%s exited with status %d: %.*s", argv[0], tool.status,
                                        (int)strcspn(tool.errors, "\n"), tool.errors);
}

/* ---- the environment block ---- */

static char *edit(const char *verb, const char *first, const char *second)
{
    CAU_OWNED char *path = node_path(ENVIRONMENT);
    return run_tool((const char *const[]){"grub-editenv", path, verb, first, second, NULL}, NULL);
}

/* Does grub-probe find one of these words (NULL-ended) for GRUB's directory? */
static bool probe_finds(const char *target, const char *const *words)
{
    CAU_OWNED char *path = node_path("/boot/grub");
    const char *const argv[] = {"grub-probe", target, path, NULL};
    CAU_OWNED char *output =
        node_tool_output((struct node_tool){.argv = argv, .limit_ms = TOOL_MS, .steady = true});
    bool found = false;
    for (; output != NULL && *words != NULL; words++) {
        found = found || strstr(output, *words) != NULL;
    }
    return found;
}

static bool grub_cannot_write(void)
{
    return probe_finds("--target=abstraction", (const char *const[]){"lvm", "diskfilter", NULL}) ||
           probe_finds("--target=fs", (const char *const[]){"btrfs", "zfs", NULL});
}

static bool is(const char *block, const char *name, const char *value)
{
    CAU_OWNED char *line = xasprintf("\ncaucus_%s=%s\n", name, value);
    return block != NULL && strstr(block, line) != NULL;
}

static void end_trial(void)
{
    CAU_OWNED char *error = edit("unset", "caucus_trial", "caucus_kernel");
    if (error != NULL) {
        CAU_OWNED char *note = xasprintf(
            "the trial boot could not be ended, so GRUB may start the old kernel: %s", error);
        node_note(note);
    }
}

/* ---- before and after ---- */

bool trial_has_failed(void)
{
    CAU_OWNED char *block = node_read(ENVIRONMENT), *config = node_read(CONFIG);
    return is(block, "trial", "failed") && strstr(wire_text(config), BEGIN) != NULL;
}

/* Why this machine has no trial boot, or NULL. `config` is NULL if there is no such file. */
static const char *obstacle(const char *config, const struct stat *about)
{
    if (node_has(OPT_OUT)) {
        return OPT_OUT " exists";
    }
    if (config == NULL) {
        return "there is no " CONFIG;
    }
    if (trial_has_failed()) {
        return "an earlier trial failed, so GRUB starts the old kernel";
    }
    if (!S_ISREG(about->st_mode) || node_has(CONFIG ".sig")) {
        return CONFIG " is a link or is signed";
    }
    if (strstr(config, "set partuuid=") != NULL) { /* Ubuntu counts on a second boot */
        return "the machine first tries to boot without an initrd";
    }
    return grub_cannot_write() ? "GRUB cannot write to /boot (LVM, RAID, btrfs or ZFS)" : NULL;
}

/* Returns NULL, or a message. */
static char *arm(const char *path, mode_t mode, const char *text, const char *waiting)
{
    int rc = node_write(PREPARED, "");
    if (rc < 0) {
        return xasprintf(PREPARED ": %s", strerror(-rc));
    }
    rc = cau_file_replace(path, mode & 0777, text, strlen(text));
    if (rc < 0) {
        return xasprintf(CONFIG ": %s", strerror(-rc));
    }
    CAU_OWNED char *kernel = xasprintf("caucus_kernel=%s", waiting);
    return edit("set", "caucus_trial=due", kernel);
}

static enum trial_result unavailable(const char *waiting, const char *reason, char **ret_message)
{
    *ret_message = xasprintf("kernel %s has no trial boot: %s", waiting, reason);
    return TRIAL_UNAVAILABLE;
}

static enum trial_result failure(const char *waiting, const char *reason, char **ret_message)
{
    *ret_message =
        xasprintf("not restarted, because the trial boot of kernel %s could not be "
                  "set up: %s; fix that, or create " OPT_OUT " to restart without a fallback",
                  waiting, reason);
    return TRIAL_ERROR;
}

enum trial_result trial_prepare(const char *waiting, const char *running, char **ret_message)
{
    struct stat about = {0};
    CAU_OWNED char *path = node_path(CONFIG);
    node_unlink(LAST_FAILED);
    CAU_OWNED char *config =
        lstat(path, &about) == 0 ? cau_read_path(path, NODE_OUTPUT_MAX, NULL) : NULL;
    int read_error = config == NULL ? errno : 0;
    if (read_error != 0 && read_error != ENOENT && !node_has(OPT_OUT)) {
        CAU_OWNED char *error = xasprintf(CONFIG ": %s", strerror(read_error));
        return failure(waiting, error, ret_message);
    }
    const char *reason = obstacle(config, &about);
    if (reason != NULL) {
        return unavailable(waiting, reason, ret_message);
    }
    CAU_OWNED char *text = with_script(config, waiting, running);
    if (text == NULL) {
        return unavailable(waiting,
                           "it is not the first entry of " CONFIG
                           ", or the running kernel has no entry of its own",
                           ret_message);
    }
    CAU_OWNED char *error = run_tool((const char *const[]){"grub-script-check", NULL}, text);
    if (error != NULL) {
        return unavailable(waiting, error, ret_message);
    }
    error = arm(path, about.st_mode, text, waiting);
    if (error != NULL) {
        return failure(waiting, error, ret_message);
    }
    *ret_message = xasprintf("kernel %s is booted on trial", waiting);
    return TRIAL_ARMED;
}

void trial_cancel(void)
{
    if (node_has(PREPARED)) {
        end_trial();
    }
}

bool trial_judge(const char *running)
{
    CAU_OWNED char *block = node_read(ENVIRONMENT);
    if (is(block, "kernel", running) || (is(block, "trial", "due") && !node_has(PREPARED))) {
        end_trial();
    } else if (is(block, "trial", "begun")) {
        node_write(FELL_BACK, "");
        node_write(LAST_FAILED, "");
        node_note("the new kernel did not boot; GRUB starts the old one until update-grub is run, "
                  "so remove or repair the new one first");
        free(edit("set", "caucus_trial=failed", NULL)); /* "begun" has the same effect on GRUB */
    }
    return node_has(FELL_BACK) || (node_has(LAST_FAILED) && trial_has_failed());
}

/* ---- removal ---- */

static bool file_contains(const char *path, const char *text)
{
    CAU_OWNED char *content = node_read("%s", path);
    return strstr(wire_text(content), text) != NULL;
}

static bool has_variables(void)
{
    return file_contains(ENVIRONMENT, "\ncaucus_trial=") ||
           file_contains(ENVIRONMENT, "\ncaucus_kernel=");
}

bool trial_is_open(void)
{
    return file_contains(CONFIG, BEGIN) && file_contains(ENVIRONMENT, "\ncaucus_trial=");
}

bool trial_has_traces(void)
{
    return file_contains(CONFIG, BEGIN) || has_variables();
}

char *trial_remove_traces(void)
{
    struct stat about;
    CAU_OWNED char *path = node_path(CONFIG), *config = node_read(CONFIG);
    if (config != NULL && erase_script(config)) {
        if (lstat(path, &about) < 0 || !S_ISREG(about.st_mode) || node_has(CONFIG ".sig")) {
            return xstrdup(CONFIG " is a link or is signed; run `update-grub`");
        }
        int rc = cau_file_replace(path, about.st_mode & 0777, config, strlen(config));
        if (rc < 0) {
            return xasprintf(CONFIG ": %s", strerror(-rc));
        }
    }
    return has_variables() ? edit("unset", "caucus_trial", "caucus_kernel") : NULL;
}
