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
#define MANAGERS (sizeof managers / sizeof *managers)

/* By the value of ID or ID_LIKE, which is taken apart; or NULL. */
static const char *of_family(char *value)
{
    for (char *word; (word = strsep(&value, "\"' ")) != NULL;) {
        CAU_OWNED char *family = cau_sentence(" %s ", word);
        for (size_t i = 0; i < MANAGERS; i++) {
            if (strstr(managers[i].families, family) != NULL) {
                return managers[i].plugin;
            }
        }
    }
    return NULL;
}

const char *node_package_manager(void)
{
    CAU_OWNED char *text =
        node_read("%s/os-release", node_has("/etc/os-release") ? "/etc" : "/usr/lib");
    const char *plugin = NULL;
    for (char *rest = text, *line; plugin == NULL && (line = strsep(&rest, "\n")) != NULL;) {
        const char *key = strsep(&line, "=");
        plugin = strcmp(key, "ID") == 0 || strcmp(key, "ID_LIKE") == 0 ? of_family(line) : NULL;
    }
    for (size_t i = 0; plugin == NULL && i < MANAGERS; i++) {
        plugin = node_has("/usr/bin/%s", managers[i].program) ? managers[i].plugin : NULL;
    }
    return plugin != NULL ? plugin : "apt";
}
