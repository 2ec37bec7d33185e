#include "real-backend/testbed/image/made.h"

#include "core/util/json_write.h"
#include "core/util/strv.h"
#include "real-backend/testbed/testbed.h"

#include <ctype.h>
#include <string.h>

/* The apt plug-in knows the cluster stack by the names of its packages. Unlike "pacemaker-", this
 * one does not also announce a new feature set. */
#define STACK_PREFIX "libcorosync-"

char *tb_package(const struct scenario_update *update)
{
    const char *id = update->id;
    /* policy: two characters at least, the first one a letter or digit */
    bool plain = isalnum((unsigned char)id[0]) && id[1] != '\0';
    const char *prefix = plain ? "" : "tb-";
    if (update->cluster_stack && !starts_with(id, STACK_PREFIX)) {
        prefix = STACK_PREFIX;
    }
    char *name = xasprintf("%s%s", prefix, id);
    for (char *p = name; *p != '\0'; p++) {
        *p = (char)tolower((unsigned char)*p);
        if (!isalnum((unsigned char)*p) && *p != '+' && *p != '.') {
            *p = '-';
        }
    }
    return name;
}

/* dnf and the plug-ins would expect a package called "kernel" to be one. */
char *tb_rpm_name(const char *package)
{
    return xasprintf("%s%s", starts_with(package, "kernel") ? "tb_" : "", package);
}

bool tb_in_repository(const struct scenario *scenario, uint32_t update, uint32_t only)
{
    const struct scenario_update *u = &scenario->updates[update];
    return (only == CAU_NO_NODE ? u->requires_count == 0 : only == update) &&
           !tb_plugin_is_exec(scenario, u->plugin);
}

bool tb_plugin_is_exec(const struct scenario *scenario, uint32_t plugin)
{
    const char *name = scenario->plugins[plugin].name;
    return strcmp(name, "exec") == 0 || (plugin > 0 && strcmp(name, "apt") != 0);
}

bool tb_update_on(const struct scenario_update *update, uint32_t node)
{
    bool on = update->node_count == 0;
    for (uint32_t i = 0; i < update->node_count; i++) {
        on |= update->nodes[i] == node;
    }
    return on;
}

void tb_add_seconds(struct cau_text *text, sim_nsec span)
{
    long long ms = (long long)((span + 999999) / 1000000);
    cau_text_printf(text, "%lld.%03lld", ms / 1000, ms % 1000);
}

void tb_add_install(struct cau_text *text, const struct scenario_update *update,
                    const char *package, const char *restart)
{
    cau_text_printf(text, "%s ", package);
    tb_add_seconds(text, update->install.a);
    if (update->fate == FATE_FAILS || update->fate == FATE_ABORTS) {
        cau_text_say(text, " always");
    } else {
        cau_text_printf(text, " %u", update->failures);
    }
    cau_text_printf(text, " %s", update->restart ? restart : "none");
}

void tb_add_cluster_file(struct cau_text *text, const struct scenario *scenario,
                         const struct tb_setup *setup, bool outside)
{
    struct json_writer json = {.out = text, .layout = outside ? JSON_INDENTED : JSON_SPACED};
    json_begin_object(&json, NULL);
    json_put_int(&json, "caucus_cluster", 1);
    if (!setup->bare) {
        json_put_string(&json, "name", scenario->cluster);
    }
    json_begin_array(&json, "contacts");
    json_one_line(&json);
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        json_put_string(&json, NULL, scenario->nodes[i].name);
    }
    json_end(&json);
    if (outside) {
        json_put_raw(&json, "ssh", "[\"-F\", \"ssh_config\"]");
    }
    json_end(&json);
    cau_text_say(text, "\n");
}
