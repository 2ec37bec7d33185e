/* See distribution.h. os-release(5) decides, because a distribution may carry the others' tools
 * too; if it names no known family, the first tool that is there. */
#include "real-backend/node/base/distribution.h"

#include "real-backend/node/base/job.h"

static const struct {
    const char *plugin, *program, *families;
} managers[] = {
    {"apt", "apt-get", " debian ubuntu "},
    {"zypper", "zypper", " suse opensuse sles "},
    {"dnf", "dnf", " rhel fedora centos "},
};

char *node_os_release(const char *key)
{
    CAU_OWNED char *text =
        node_read("%s/os-release", node_has("/etc/os-release") ? "/etc" : "/usr/lib");
    for (char *rest = text, *line; (line = strsep(&rest, "\n")) != NULL;) {
        if (strcmp(strsep(&line, "="), key) == 0 && line != NULL) {
            line += strspn(line, "\"'");
            return xstrndup(line, strcspn(line, "\"'"));
        }
    }
    return xstrdup("");
}

/* By the names that are the value of `key`; or NULL. */
static const char *of_family(const char *key)
{
    CAU_OWNED char *value = node_os_release(key);
    for (char *rest = value, *word; (word = strsep(&rest, " ")) != NULL;) {
        CAU_OWNED char *family = xasprintf(" %s ", word);
        for (size_t i = 0; i < ARRAY_SIZE(managers); i++) {
            if (strstr(managers[i].families, family) != NULL) {
                return managers[i].plugin;
            }
        }
    }
    return NULL;
}

const char *node_package_manager(void)
{
    const char *plugin = of_family("ID");
    plugin = plugin != NULL ? plugin : of_family("ID_LIKE");
    for (size_t i = 0; plugin == NULL && i < ARRAY_SIZE(managers); i++) {
        plugin = node_has("/usr/bin/%s", managers[i].program) ? managers[i].plugin : NULL;
    }
    return plugin != NULL ? plugin : "apt";
}
