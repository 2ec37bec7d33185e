/* Dependencies that an installation of ours has broken: see rpm.h.
 *
 * When a package's %pre fails, rpm installs the rest of the transaction without it. What was broken
 * before is the administrator's business. */
#include "real-backend/node/rpm/rpm.h"

#define BROKEN    NODE_STATE "/rpm-broken"
#define NEEDED    " is needed by "
#define VERIFY_MS 600000

char *rpm_dependencies(void)
{
    static const char *const argv[] = {"rpm", "-Va", "--nofiles", "--noscripts", NULL};
    NODE_TOOL tool = {.argv = argv, .limit_ms = VERIFY_MS, .steady = true};
    return node_tool_run(&tool) == 0 && !tool.timed_out ? xstrdup(tool.output) : NULL;
}

void rpm_note_broken(const char *before)
{
    CAU_OWNED char *ours = node_read(BROKEN);
    CAU_OWNED char *now = rpm_dependencies();
    CAU_TEXT(text);
    for (char *rest = now, *line; (line = strsep(&rest, "\n")) != NULL;) {
        line += strspn(line, "\t ");
        if (strstr(line, NEEDED) != NULL &&
            (strstr(wire_text(before), line) == NULL || strstr(wire_text(ours), line) != NULL)) {
            cau_text_printf(&text, "%s\n", line);
        }
    }
    if (now != NULL) {
        node_write(BROKEN, text.data);
    }
}

char *rpm_broken(void)
{
    CAU_OWNED char *ours = node_read(BROKEN);
    CAU_OWNED char *now = *wire_text(ours) == '\0' ? NULL : rpm_dependencies();
    for (char *rest = ours, *line; (line = strsep(&rest, "\n")) != NULL;) {
        if (*line != '\0' && (now == NULL || strstr(now, line) != NULL)) {
            return xasprintf("rpm has installed only a part of its transaction: %s", line);
        }
    }
    return NULL;
}
