/* See trial.h. A variable in GRUB's environment block says how far the trial is:
 *
 *     due ──GRUB starts the new kernel──► begun ──the helper runs on it──► (none)
 *                                           └──the helper runs on another──► failed
 *
 * While it is begun or failed, GRUB starts the old kernel. The script that does this stands at the
 * end of grub.cfg, so it goes when that file is made anew, and never names a kernel that is gone.
 * Without the variable it does nothing. */
#include "real-backend/node/base/trial.h"

#include "core/shell/file.h"
#include "real-backend/node/base/job.h"
#include "real-backend/node/base/note.h"

#include <stdio.h>
#include <sys/stat.h>

#define CONFIG      "/boot/grub/grub.cfg"
#define ENVIRONMENT "/boot/grub/grubenv"
#define OPT_OUT     "/etc/caucus/no-trial-boot"
#define PREPARED    NODE_RUN "/trial-prepared"
#define FELL_BACK   NODE_RUN "/trial-failed"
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
                             "    set default=caucus-old\n"
                             "  fi\n"
                             "fi\n";

/* ---- grub.cfg ---- */

static const char *next_line(const char *line)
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
        line = next_line(line);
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
    const char *body = next_line(entry), *end = find(entry, "}");
    const char *no_password = strstr(entry, " --unrestricted");
    cau_text_printf(
        text, "menuentry 'Caucus: the %s kernel'%s --id caucus-%s {\n", is_new ? "new" : "old",
        no_password != NULL && no_password < body ? " --unrestricted" : "", is_new ? "new" : "old");
    for (const char *line = body; line < end; line = next_line(line)) {
        int at = is_new ? arguments_at(line, release) : 0;
        if (!is_command(line, "savedefault")) {
            cau_text_printf(text, "%.*s%s%.*s", at, line, at > 0 ? GIVE_UP : "",
                            (int)(next_line(line) - line) - at, line + at);
        }
    }
    /* `boot` returns if the image could not be loaded */
    cau_text_say(text, is_new ? "\tboot\n\treboot\n}\n" : "}\n");
}

/* `config` with our script in place of an earlier one; NULL if it lacks one of the two entries. */
static char *with_script(char *config, const char *waiting, const char *running)
{
    char *begin = strstr(config, BEGIN), *end = begin == NULL ? NULL : strstr(begin, END);
    if (end != NULL) {
        memmove(begin, end + strlen(END), strlen(end + strlen(END)) + 1);
    }
    if (strstr(config, "set partuuid=") != NULL) {
        return NULL; /* Ubuntu first tries without an initrd, and counts on a second boot */
    }
    const char *first = find(config, "menuentry"), *old = first;
    while (*old != '\0' && !loads(old, running)) {
        old = find(next_line(old), "menuentry");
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

static bool succeeds(const char *const *argv, const char *input)
{
    NODE_TOOL tool = {.argv = argv, .input = input, .limit_ms = TOOL_MS, .steady = true};
    return node_tool_run(&tool) == 0 && tool.status == 0;
}

/* A link, and a file that is signed, are not ours to replace. */
static bool write_config(const char *text)
{
    CAU_OWNED char *path = node_path(CONFIG);
    struct stat about;
    return lstat(path, &about) == 0 && S_ISREG(about.st_mode) && !node_has(CONFIG ".sig") &&
           succeeds((const char *const[]){"grub-script-check", NULL}, text) &&
           cau_file_replace(path, about.st_mode & 0777, text, strlen(text)) == 0;
}

/* ---- the environment block ---- */

static void edit(const char *verb, const char *first, const char *second)
{
    CAU_OWNED char *path = node_path(ENVIRONMENT);
    succeeds((const char *const[]){"grub-editenv", path, verb, first, second, NULL}, NULL);
}

static bool is(const char *block, const char *name, const char *value)
{
    CAU_OWNED char *line = cau_sentence("\ncaucus_%s=%s\n", name, value);
    return block != NULL && strstr(block, line) != NULL;
}

static void end_trial(void)
{
    edit("unset", "caucus_trial", "caucus_kernel");
}

/* ---- before and after ---- */

bool trial_has_failed(void)
{
    CAU_OWNED char *block = node_read(ENVIRONMENT), *config = node_read(CONFIG);
    return is(block, "trial", "failed") && strstr(wire_text(config), BEGIN) != NULL;
}

void trial_prepare(const char *waiting, const char *running)
{
    CAU_OWNED char *config = node_has(OPT_OUT) || trial_has_failed() ? NULL : node_read(CONFIG);
    CAU_OWNED char *text = config == NULL ? NULL : with_script(config, waiting, running);
    CAU_OWNED char *kernel = cau_sentence("caucus_kernel=%s", waiting);
    if (text != NULL && node_write(PREPARED, "") == 0 && write_config(text)) {
        edit("set", "caucus_trial=due", kernel);
    }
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
        node_note("the new kernel did not boot; GRUB starts the old one until update-grub is run, "
                  "so remove or repair the new one first");
        edit("set", "caucus_trial=failed", NULL);
    }
    return node_has(FELL_BACK);
}
