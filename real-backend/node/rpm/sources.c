/* Repositories that are missing or cannot be read. A scan records the latter for staging and
 * installing: the tools would go by their old indexes, and fail to download. See rpm.h. */
#include "real-backend/node/rpm/rpm.h"

#include "real-backend/node/packages/essential.h"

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

bool rpm_report_essentials(struct rpm_task *task)
{
    CAU_AT_END(pkg_essentials_clear) struct pkg_essentials essentials = {0};
    STRV chosen_repositories = {0}, names = {0}, available = {0};
    RPM_LIST versions = {0};
    pkg_argument_list(&chosen_repositories, task->request, "Repositories");
    if (task->dead.count > 0 || chosen_repositories.count > 0) {
        return true; /* a repository that this scan leaves out may have them */
    }
    for (uint32_t i = 0; i < task->state.installed.count; i++) {
        const char *name = task->state.installed.list[i].name;
        /* rpm_is_kernel also accepts other vendors' modules. */
        pkg_essentials_add(&essentials, name,
                           starts_with(name, "kernel") && rpm_is_kernel(&task->state, name));
    }
    strv_add_all(&names, &essentials.kernels);
    strv_add_all(&names, &essentials.others);
    if (names.count > 0 && !task->manager->unfiltered_versions(task, &names, &versions)) {
        return false;
    }
    for (uint32_t i = 0; i < versions.count; i++) {
        strv_add_once(&available, versions.list[i].name);
    }
    pkg_essentials_report(&essentials, &available, &task->options);
    return true;
}
