/* Names and versions of packages, as each package manager writes and orders them. */
#include "real-backend/node/rpm/rpm.h"
#include "real-backend/protocol/deb_version.h"
#include "real-backend/run/audit/audit.h"

const char *const audit_state_names[AUDIT_STATES] = {
    [AUDIT_NOT_INSTALLED] = "NotInstalled",
    [AUDIT_FIXED] = "Fixed",
    [AUDIT_UNKNOWN] = "Unknown",
    [AUDIT_RESTART_PENDING] = "RestartPending",
    [AUDIT_MISSING] = "Missing",
};

static bool uses_rpm(const char *plugin)
{
    return streq(plugin, "dnf") || streq(plugin, "zypper");
}

char *audit_base_name(const char *plugin, const char *name)
{
    const char *end = strrchr(name, uses_rpm(plugin) ? '.' : ':');
    return end != NULL ? xstrndup(name, (size_t)(end - name)) : xstrdup(name);
}

bool audit_is_named(const char *plugin, const char *name, const char *wanted)
{
    const char *rest = skip_prefix(name, wanted);
    char separator = uses_rpm(plugin) ? '.' : ':';
    return rest != NULL && (*rest == '\0' || rest == strrchr(name, separator));
}

int audit_compare_versions(const char *plugin, const char *a, const char *b)
{
    return uses_rpm(plugin) ? rpm_compare(a, b) : deb_version_compare(a, b);
}
