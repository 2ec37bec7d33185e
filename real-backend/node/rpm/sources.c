/* Repositories that cannot be read. A scan finds them, and writes them down for staging and
 * installing: the tools would go by their old indexes, and fail to download. See rpm.h. */
#include "real-backend/node/rpm/rpm.h"

#define DEAD  RPM_CACHE "/dead-sources"
#define ALIVE RPM_CACHE "/other-sources"

static bool keep(struct rpm_task *task, const char *path, const struct strv *names)
{
    CAU_OWNED char *text = strv_join(names, "\n"), *old = node_read("%s", path);
    int rc = strcmp(text, wire_text(old)) == 0 ? 0 : node_write(path, text);
    return rc == 0 || rpm_check(task, xasprintf("%s: %s", path, strerror(-rc)));
}

static void recall(struct strv *ret, const char *path)
{
    CAU_OWNED char *text = node_read("%s", path);
    strv_split(ret, wire_text(text), "\n");
}

bool rpm_refresh(struct rpm_task *task)
{
    if (!task->manager->refresh(task)) {
        return false;
    }
    if (task->dead.count > 0 && (task->dead_source == RPM_DEAD_FAIL || task->alive.count == 0)) {
        CAU_OWNED char *names = strv_join(&task->dead, ", ");
        return rpm_check(task, xasprintf("these repositories cannot be read: %s", names));
    }
    pkg_say_names("source", "these repositories cannot be read, and are left out", &task->dead);
    return keep(task, DEAD, &task->dead) && keep(task, ALIVE, &task->alive);
}

void rpm_recall_sources(struct rpm_task *task)
{
    recall(&task->dead, DEAD);
    recall(&task->alive, ALIVE);
}
