/* Has dpkg left anything half done? Asked before every restart of the node.
 *
 * The states are dpkg's own (dpkg-query(1), db:Status-Status). dpkg-query is asked, not the file
 * /var/lib/dpkg/status: after an interruption part of the truth is in dpkg's journal beside it. */
#include "real-backend/node/apt/dpkg_state.h"

#include "real-backend/node/apt/apt.h"
#include "real-backend/node/base/job.h"

#include <errno.h>
#include <string.h>

#define QUERY_MS    60000 /* it may wait for a disk */
#define ERROR_MAX   500u
#define NAMED_MAX   10u /* packages that a sentence names */
#define DPKG_FORMAT "${db:Status-Status} ${binary:Package} ${Version}\\n"

bool dpkg_unfinished(const char *status)
{
    static const char *const states[] = {"unpacked", "half-configured", "half-installed",
                                         "triggers-awaited", "triggers-pending"};
    for (size_t i = 0; i < ARRAY_SIZE(states); i++) {
        if (strcmp(status, states[i]) == 0) {
            return true;
        }
    }
    return false;
}

/* NULL when all packages are whole. Takes the output apart. */
static char *sentence_about(char *output)
{
    uint32_t count = 0;
    CAU_TEXT(names);
    for (char *package; (package = strsep(&output, "\n")) != NULL;) {
        const char *status = strsep(&package, " ");
        if (package != NULL && dpkg_unfinished(status) && count++ < NAMED_MAX) {
            cau_text_item(&names, ", ", "%s (%s)", package, status);
        }
    }
    if (count > NAMED_MAX) {
        cau_text_printf(&names, " and %u more", count - NAMED_MAX);
    }
    return count == 0 ? NULL
                      : xasprintf("dpkg has not finished %s: %s",
                                  count == 1 ? "a package" : "some packages", names.data);
}

static char *broken_dependencies(void)
{
    const char *const argv[] = {"apt-get", "-q", "-oDebug::NoLocking=1", "check", NULL};
    NODE_TOOL tool = {.argv = argv, .limit_ms = QUERY_MS, .steady = true};
    if (!node_has(APT_BEGUN) || (node_tool_run(&tool) == 0 && tool.status == 0)) {
        return NULL;
    }
    CAU_OWNED char *unmet = apt_parse_unmet(wire_text(tool.output));
    return xasprintf("apt has installed only a part of its packages: %s",
                     unmet != NULL ? unmet : "see apt-get check");
}

char *node_packages_unfinished(void)
{
    const char *const argv[] = {"dpkg-query", "-W", "-f", DPKG_FORMAT, NULL};
    NODE_TOOL tool = {.argv = argv, .limit_ms = QUERY_MS, .steady = true};
    int rc = node_tool_run(&tool);
    char *why = NULL;
    if (rc == -ENOENT || (rc == 0 && tool.status == 127)) {
        why = NULL; /* no dpkg */
    } else if (rc != 0 || tool.timed_out) {
        why = xasprintf("cannot determine whether dpkg has unfinished packages: dpkg-query: %s",
                        rc != 0 ? strerror(-rc) : "no answer");
    } else if (tool.status == 0) {
        why = sentence_about(tool.output);
        why = why != NULL ? why : broken_dependencies();
    } else {
        CAU_OWNED char *words = plugin_words(tool.errors, strlen(tool.errors), ERROR_MAX, true);
        why = xasprintf("cannot determine whether dpkg has unfinished packages: %s", words);
    }
    return why;
}
