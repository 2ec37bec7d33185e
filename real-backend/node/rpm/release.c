/* Reports that the updates bring another minor release or service pack. See rpm.h. */
#include "real-backend/node/rpm/rpm.h"

/* Returns "9.4" of "1:9.4-0.5.el9", malloc'd. */
static char *release_of(const struct rpm_package *package)
{
    const char *version = rpm_without_epoch(package->version);
    return xstrndup(version, strcspn(version, "-"));
}

/* Red Hat's family and SUSE mark that package by these capabilities. epel-release has neither. */
static bool defines_release(const struct rpm_package *package)
{
    RPM_LIST providers = {0};
    free(rpm_query(&providers, "--whatprovides system-release distribution-release", NULL));
    return rpm_has(&providers, package->id);
}

void rpm_report_release(const struct rpm_state *state, const struct rpm_plan *plan)
{
    for (uint32_t i = 0; i < plan->changes.count; i++) {
        const struct rpm_package *change = &plan->changes.list[i];
        const struct rpm_package *old = rpm_newest(&state->installed, change);
        if (old != NULL && strstr(old->name, "-release") != NULL &&
            pkg_changes_upstream(old->version, change->version) && defines_release(old)) {
            CAU_OWNED char *from = release_of(old), *to = release_of(change);
            plugin_say_note(PLUGIN_NEW_RELEASE, "the release changes from %s to %s (%s)", from, to,
                            old->name);
        }
    }
}
