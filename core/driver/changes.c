/* See changes.h. */
#include "core/driver/changes.h"

#include "core/util/strv.h"

#include <fnmatch.h>

/* Each weight exceeds the sum of those below it. */
enum weight {
    WEIGHT_PROGRAM = 1, /* no library, and no other part of a program */
    WEIGHT_SECURITY = 2,
    WEIGHT_RESTART = 4,
    WEIGHT_FOUNDATION = 8, /* the kernel, the cluster software or a database server */
    WEIGHT_ALL = 15,
};

static bool matches_any(const char *name, const char *patterns)
{
    STRV list = {0};
    strv_split(&list, patterns, " ");
    for (uint32_t i = 0; i < list.count; i++) {
        if (fnmatch(list.list[i], name, 0) == 0) {
            return true;
        }
    }
    return false;
}

static const char *get_name(const cJSON *update)
{
    return json_get_string(update, "PackageName", json_get_string(update, "UpdateId", ""));
}

static unsigned weigh(const cJSON *update)
{
    const char *name = get_name(update);
    unsigned weight = (json_get_bool(update, "RebootExpected") ? WEIGHT_RESTART : 0u) +
                      (json_get_bool(update, "Security") ? WEIGHT_SECURITY : 0u);
    if (matches_any(name, "lib* *-lib* *-common* *-data* *-doc* *-dev* *-cli* *-headers* "
                          "*-modules* *-tools* *-utils*")) {
        return weight;
    }
    bool is_foundation = matches_any(name, "linux-image* kernel* pacemaker* corosync* drbd* "
                                           "postgresql* mariadb* mysql* galera* redis*");
    return weight + WEIGHT_PROGRAM + (is_foundation ? WEIGHT_FOUNDATION : 0u);
}

void cau_changes_append(struct cau_text *text, const cJSON *updates, uint32_t node_count,
                        uint32_t names_max)
{
    STRV by_weight = {0}, names = {0}, nodes = {0};
    JSON_FOR_EACH (update, updates) { /* a letter in front sorts the heaviest first */
        strv_addf(&by_weight, "%c%s", 'a' + WEIGHT_ALL - (int)weigh(update), get_name(update));
        JSON_FOR_EACH (node, json_get_array(update, "Nodes")) {
            strv_add_once(&nodes, node->valuestring);
        }
    }
    strv_sort(&by_weight);
    for (uint32_t i = 0; i < by_weight.count; i++) {
        if (i == 0 || !streq(by_weight.list[i], by_weight.list[i - 1])) {
            strv_add_once(&names, by_weight.list[i] + 1);
        }
    }
    if (names.count == 0) {
        return;
    }
    cau_text_printf(text, "%u update%s on %u of %u node%s (", names.count,
                    names.count == 1 ? "" : "s", nodes.count, node_count,
                    node_count == 1 ? "" : "s");
    for (uint32_t i = 0; i < names.count && i < names_max; i++) {
        cau_text_printf(text, "%s%s", i > 0 ? ", " : "", names.list[i]);
    }
    if (names.count > names_max) {
        cau_text_printf(text, " and %u more", names.count - names_max);
    }
    cau_text_say(text, ")");
}
