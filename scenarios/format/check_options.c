/* Do the options of a run fit the scenario? See read.h. */
#include "core/cli/minimum.h"
#include "scenarios/format/read.h"

#include <errno.h>
#include <string.h>

/* Every name is one of `all`, the names at the beginning of structs of `size` bytes, and there
 * once. Returns NULL or a sentence. */
static char *check_names(const char *option, const char *one, char *const *names, uint32_t count,
                         const void *all, uint32_t all_count, size_t size)
{
    CAU_OWNED bool *seen = xcalloc(all_count, sizeof *seen);
    CAU_AT_END(scn_index_done) struct scn_index index = scn_index_new(all_count);

    for (uint32_t i = 0; i < all_count; i++) {
        scn_index_add(&index, *(char *const *)(const void *)((const char *)all + i * size), i);
    }
    for (uint32_t i = 0; i < count; i++) {
        if (scn_index_find(&index, names[i]) == CAU_NO_NODE) {
            cau_fit_case(names[i], index.names, all_count);
        }
        uint32_t found = scn_index_find(&index, names[i]);

        if (found == CAU_NO_NODE) {
            return xasprintf("%s: there is no %s \"%s\"", option, one, names[i]);
        }
        if (seen[found]) {
            return xasprintf("%s: %s \"%s\" appears twice", option, one, names[i]);
        }
        seen[found] = true;
    }
    return NULL;
}

/* Is any node left that the run may update? */
static bool some_left(const struct scenario *scenario, const struct cau_options *options)
{
    uint32_t left = 0;

    for (uint32_t i = 0; i < options->only_node_count; i++) {
        left += scn_place_of(options->exclude, options->exclude_count, options->only_nodes[i]) ==
                CAU_NO_NODE;
    }
    return options->only_node_count > 0 ? left > 0 : options->exclude_count < scenario->node_count;
}

static char *check_plugins(const struct scenario *scenario, const struct cau_options *options)
{
    uint32_t count = options->plugin_name_count;

    if (count > CAU_PLUGINS_MAX) {
        return xasprintf("cau_plugin_name: must be at most 8 plug-ins");
    }
    for (uint32_t i = 0; i < count; i++) {
        uint32_t j = 0;

        while (j < scenario->plugin_count &&
               strcmp(options->plugin_names[i], scenario->plugins[j].name) != 0) {
            j++;
        }
        if (j == scenario->plugin_count) {
            return xasprintf("cau_plugin_name: the scenario has no plug-in \"%s\"",
                             options->plugin_names[i]);
        }
    }
    if (options->plugin_argument_count > 0 &&
        options->plugin_argument_count != (count > 0 ? count : scenario->plugin_count)) {
        return xasprintf("cau_plugin_arguments: must have one set of arguments for each plug-in; "
                         "separate the arguments of one plug-in with \";\", as in 'A=1;B=2'");
    }
    return NULL;
}

static char *check_services(const struct scenario *scenario, const char *option, char *const *names,
                            uint32_t count)
{
    if (count == 0) {
        return NULL;
    }
    CAU_OWNED const char **known = xcalloc(scenario_service_names(scenario, NULL), sizeof *known);
    uint32_t known_count = scenario_service_names(scenario, known);

    for (uint32_t i = 0; i < count; i++) {
        cau_fit_case(names[i], known, known_count);
        if (scn_place_of((char *const *)known, known_count, names[i]) == CAU_NO_NODE) {
            return xasprintf("%s: there is no service, group, clone or bundle \"%s\"", option,
                             names[i]);
        }
    }
    return NULL;
}

static char *check_rest(const struct scenario *scenario, const struct cau_options *options)
{
    char *why = NULL;

    if (!some_left(scenario, options)) {
        return xasprintf("exclude: leaves no node to update");
    }
    if (scenario->patroni.given && options->policy.stop_stack == CAU_STOP_STACK_ALWAYS) {
        return xasprintf("stop_cluster_stack: cannot be Always in a Patroni cluster, where etcd "
                         "runs until the node restarts");
    }
    why = check_plugins(scenario, options);
    if (!why && options->reboot_mode == CAU_REBOOT_PLUGIN_CUSTOM &&
        !scenario_restarter(scenario, options)) {
        return xasprintf("reboot_mode: PluginCustomReboot needs a plug-in that restarts nodes "
                         "itself; set plugins[].reboot for one of the run's plug-ins");
    }
    return why;
}

static bool names_single_instance(const struct scenario *scenario, char *name)
{
    for (uint32_t i = 0; i < scenario->role_count; i++) {
        const struct scenario_role *role = &scenario->roles[i];

        if (!role->clone && scenario->services[role->service].role_count == 1 &&
            scenario_service_is_named(scenario, role->service, &name, 1)) {
            return true;
        }
    }
    return false;
}

static char *check_minimums(const struct scenario *scenario, const struct cau_options *options)
{
    for (uint32_t i = 0; i < options->min_instance_count; i++) {
        struct cau_minimum minimum;
        char *name = minimum.name;

        cau_minimum_parse(options->min_instances[i], &minimum);
        char *why = check_services(scenario, "min_instances", &name, 1);

        if (why != NULL) {
            return why;
        }
        if (minimum.count > 1 && names_single_instance(scenario, name)) {
            return xasprintf("min_instances: \"%s\" has a single instance, so it cannot need %u",
                             name, minimum.count);
        }
        size_t size = strlen(name);

        memcpy(options->min_instances[i], name, size); /* its case may have been corrected */
    }
    return NULL;
}

int scn_check_options(const struct scenario *scenario, struct cau_options *options,
                      char **reterr_why)
{
    const struct {
        const char *option;
        char *const *names;
        uint32_t count;
    } lists[] = {
        {"node_order", options->node_order, options->node_order_count},
        {"nodes", options->only_nodes, options->only_node_count},
        {"exclude", options->exclude, options->exclude_count},
        {"site_aware_updating_order", options->site_order, options->site_order_count},
    };
    char *why = NULL;

    /* A cluster without a name is refused later, with its place in the file. */
    if (options->cluster_name && scenario->cluster &&
        strcmp(options->cluster_name, scenario->cluster) != 0) {
        why =
            xasprintf("cluster_name: must be the name of the scenario's cluster, \"%s\", is \"%s\"",
                      scenario->cluster, options->cluster_name);
    }
    for (size_t i = 0; i < 4 && !why; i++) {
        if (lists[i].count > 0 && i < 3) {
            why = check_names(lists[i].option, "node", lists[i].names, lists[i].count,
                              scenario->nodes, scenario->node_count, sizeof *scenario->nodes);
        } else if (lists[i].count > 0) {
            why = check_names(lists[i].option, "site", lists[i].names, lists[i].count,
                              scenario->sites, scenario->site_count, sizeof *scenario->sites);
        }
    }
    why = why ? why
              : check_services(scenario, "may_stop", options->may_stop, options->may_stop_count);
    why = why ? why
              : check_services(scenario, "elects_late", options->elects_late,
                               options->elects_late_count);
    why = why != NULL ? why
                      : check_services(scenario, "may_lose_writes", options->may_lose_writes,
                                       options->may_lose_writes_count);
    why = why ? why : check_minimums(scenario, options);
    why = why ? why : check_rest(scenario, options);
    *reterr_why = why ? why : *reterr_why;
    return why ? -EINVAL : 0;
}
