/* See modules.h. */
#include "real-backend/node/base/modules.h"

#include "real-backend/node/base/kernel.h"

#include <stdio.h>

#define STATUS_MS 60000

struct installed {
    char name[128], kernel[128];
};

/* Finds the next line like "drbd/9.2.0, 6.1.0-18-amd64, x86_64: installed". DKMS 2 has a comma for
 * the slash, and so has "installed-weak from KERNEL". */
static bool next_installed(const char **at, struct installed *ret)
{
    const char *line;
    size_t size;
    while (next_line(at, &line, &size)) {
        char state[16] = "";
        if (sscanf(line, "%127[^/,\n]%*[/, ]%*[^,\n], %127[^,\n], %*[^:\n]: %9s", ret->name,
                   ret->kernel, state) == 3 &&
            strcmp(state, "installed") == 0) {
            return true;
        }
    }
    return false;
}

static bool is_installed(const char *status, const char *name, const char *kernel)
{
    for (struct installed module; next_installed(&status, &module);) {
        if (strcmp(module.name, name) == 0 && strcmp(module.kernel, kernel) == 0) {
            return true;
        }
    }
    return false;
}

char *modules_missing(const char *status, const char *kernel)
{
    STRV names = {0};
    const char *at = status;
    for (struct installed module; next_installed(&at, &module);) {
        if (kernel_compare(module.kernel, kernel) < 0 &&
            !is_installed(status, module.name, kernel)) {
            strv_add_once(&names, module.name);
        }
    }
    return strv_join(&names, ", ");
}

void modules_report(struct node_job *job)
{
    static const char *const argv[] = {"dkms", "status", NULL};
    NODE_TOOL tool = {.argv = argv, .limit_ms = STATUS_MS};
    struct utsname running;
    if (node_tool_run(&tool) != 0 || uname(&running) != 0) {
        return; /* most nodes have no DKMS */
    }
    if (tool.timed_out) {
        node_say_note(job, "dkms", "kernel modules were not checked: `dkms status` did not answer");
        return;
    }
    CAU_OWNED char *waiting = kernel_waiting(&running);
    char *kernel = waiting != NULL ? waiting : running.release;
    kernel[strcspn(kernel, " ")] = '\0';
    CAU_OWNED char *missing = modules_missing(tool.output, kernel);
    if (*missing != '\0') {
        CAU_OWNED char *text = xasprintf(
            "kernel %s lacks DKMS modules that an older kernel has: %s; install its headers and "
            "run `dkms autoinstall -k %s`",
            kernel, missing, kernel);
        node_say_note(job, "dkms", text);
    }
}
