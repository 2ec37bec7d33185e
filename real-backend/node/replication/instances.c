/* See instances.h. The resources are found in the CIB's history, where a template is resolved and a
 * bundle's instances stand under guest nodes. crm_resource resolves their parameters. */
#include "real-backend/node/replication/instances.h"

#include "core/services/agents.h"
#include "core/util/clock.h"
#include "real-backend/node/base/xml.h"
#include "real-backend/node/cluster/store.h"
#include "real-backend/node/replication/client.h"

#include <ctype.h>

#define TOOL_MS     10000
#define DISCOVER_MS 60000
#define NO_MATCH    105 /* Pacemaker's exit code for "no such object" */

#define CLONED     "/cib/configuration/resources/*[self::clone or self::master]//primitive"
#define HISTORY_OF "substring-before(concat(@id, ':'), ':') = "

static const struct {
    const char *type;
    const struct db_driver *driver;
} agents[] = {
#define MEASURED(type, software, driver, ...) {type, &driver##_driver},
#define AGENT(...)
#include "core/services/agents.def"
#undef MEASURED
#undef AGENT
};

/* ---- discovery ---- */

static bool is_server(const char *process, bool only_slow)
{
    for (size_t i = 0; i < ARRAY_SIZE(agents); i++) {
        const struct db_driver *driver = agents[i].driver;
        if (only_slow && !driver->slow) {
            continue;
        }
        for (size_t k = 0; k < ARRAY_SIZE(driver->processes); k++) {
            if (driver->processes[k] != NULL && strstr(process, driver->processes[k]) != NULL) {
                return true;
            }
        }
    }
    return false;
}

bool db_is_running(bool only_slow)
{
    CAU_OWNED char *path = node_path("/proc");
    STRV pids = {0};
    node_list_dir(path, &pids);
    bool found = false;
    for (uint32_t i = 0; !found && i < pids.count; i++) {
        const char *pid = pids.list[i];
        CAU_OWNED char *name =
            isdigit((unsigned char)*pid) ? node_read("/proc/%s/comm", pid) : NULL;
        found = name != NULL && is_server(name, only_slow);
    }
    return found;
}

/* `element` points into an lrm_resource. */
static void add_instance(struct db_instances *instances, const char *element)
{
    CAU_OWNED char *id = node_xml_attribute(element, "id");
    CAU_OWNED char *provider = node_xml_attribute(element, "provider");
    id[strcspn(id, ":")] = '\0';
    for (uint32_t i = 0; i < instances->count; i++) {
        if (strcmp(instances->list[i].service, id) == 0) {
            return;
        }
    }
    CAU_OWNED char *given = node_xml_attribute(element, "type");
    bool generic = streq(given, "anything");
    for (size_t i = 0; i < ARRAY_SIZE(agents); i++) {
        const char *type = agents[i].type;
        const char *suffix = skip_prefix(given, type);
        if (generic ? streq(type, "etcd") : streq(suffix, "") || streq(suffix, ".service")) {
            char *agent = generic || *provider == '\0' ? xstrdup(type)
                                                       : xasprintf("ocf:%s:%s", provider, type);
            *ARRAY_APPEND(instances->list, instances->count) = (struct db_instance){
                .service = xstrdup(id), .agent = agent, .driver = agents[i].driver};
            instances->slow |= agents[i].driver->slow;
        }
    }
}

bool db_instances_discover(struct db_instances *instances)
{
    CAU_TEXT(types);
    for (size_t i = 0; i < ARRAY_SIZE(agents); i++) {
        /* The drivers of primaries and replicas need the parameters of an OCF agent. */
        if (cau_agent_has(agents[i].type, CAU_AGENT_PEERS)) {
            cau_text_item(&types, " or ", "@type='%s' or @type='%s.service'", agents[i].type,
                          agents[i].type);
        } else {
            cau_text_item(&types, " or ", "@type='%s' and @class='ocf'", agents[i].type);
        }
    }
    /* Only a clone can have replicas. etcd has no agent of its own, so `anything` may start it. */
    CAU_OWNED char *xpath =
        xasprintf("//node_state[not(@remote_node='true')]//lrm_resource"
                  "[(%s) and " HISTORY_OF CLONED "/@id or @type='anything' and " HISTORY_OF CLONED
                  "[instance_attributes/nvpair[@name='binfile']"
                  "[contains(concat('/', @value, ' '), '/etcd ')]]/@id]",
                  types.data);
    const char *const argv[] = {"cibadmin", "--query", "--local", "--xpath", xpath, NULL};
    NODE_TOOL tool = {.argv = argv, .limit_ms = TOOL_MS};
    if (node_tool_run(&tool) != 0 || (tool.status != 0 && tool.status != NO_MATCH)) {
        return false;
    }
    for (const char *at = tool.output; node_xml_next(&at, "<lrm_resource ");) {
        add_instance(instances, at);
    }
    return true;
}

bool db_run_has_drained(void)
{
    static const char xpath[] = "/cib/configuration/nodes//nvpair[@name='" STORE_SERVICES "']";
    const char *const argv[] = {"cibadmin", "--query", "--local", "--xpath", xpath, NULL};
    NODE_TOOL tool = {.argv = argv, .limit_ms = TOOL_MS};
    return node_tool_run(&tool) == 0 && tool.status == 0;
}

/* ---- parameters ---- */

/* Returns a parameter's default, which differs between distributions; malloc'd. `metadata` caches
 * the agent's answer. NULL: no answer. */
static char *agent_default(const char *agent, const char *name, char **metadata)
{
    if (*metadata == NULL) {
        const char *const argv[] = {"crm_resource", "--show-metadata", agent, NULL};
        NODE_TOOL tool = {.argv = argv, .limit_ms = TOOL_MS};
        if (node_tool_run(&tool) != 0 || tool.timed_out) {
            return NULL;
        }
        *metadata = xstrdup(tool.output); /* empty on a node without this agent */
    }
    for (const char *at = *metadata; node_xml_next(&at, "<parameter ");) {
        if (node_xml_attribute_is(at, "name", name) && node_xml_next(&at, "<content ")) {
            return node_xml_attribute(at, "default");
        }
    }
    return xstrdup("");
}

/* Returns the value that crm_resource printed, or the default; malloc'd. NULL: no answer. */
static char *parameter_value(const struct db_instance *instance, struct node_tool *tool,
                             const struct db_parameter *parameter, char **metadata)
{
    if (parameter->name == NULL) {
        return xstrdup(wire_text(parameter->fallback));
    }
    if (node_tool_end(tool) != 0 || (tool->status != 0 && tool->status != NO_MATCH)) {
        return NULL;
    }
    CAU_OWNED char *output = node_tool_take(tool);
    if (streq(output, "lrm://\n")) { /* cibsecret has moved it to a file */
        cau_replace(&output, node_read("/var/lib/pacemaker/lrm/secrets/%s/%s", instance->service,
                                       parameter->name));
    }
    size_t size = strcspn(wire_text(output), "\n");
    if (size > 0) {
        return xstrndup(output, size);
    }
    return parameter->fallback != NULL ? xstrdup(parameter->fallback)
                                       : agent_default(instance->agent, parameter->name, metadata);
}

void db_instance_load(struct db_instance *instance)
{
    const struct db_parameter *parameters = instance->driver->parameters;
    const char *argv[DB_PARAMETERS_MAX][6] = {{NULL}};
    struct node_tool tools[DB_PARAMETERS_MAX];
    CAU_OWNED char *metadata = NULL;
    for (size_t i = 0; i < DB_PARAMETERS_MAX; i++) {
        const char *const command[] = {"crm_resource", "--resource", instance->service,
                                       "--get-parameter", parameters[i].name};
        memcpy(argv[i], command, sizeof command);
        tools[i] = (struct node_tool){.argv = argv[i], .limit_ms = TOOL_MS};
        if (parameters[i].name != NULL) {
            node_tool_begin(&tools[i]);
        }
    }
    instance->loaded = true;
    for (size_t i = 0; i < DB_PARAMETERS_MAX; i++) {
        cau_replace(&instance->values[i],
                    parameter_value(instance, &tools[i], &parameters[i], &metadata));
        instance->loaded = instance->loaded && instance->values[i] != NULL;
        node_tool_done(&tools[i]);
    }
}

/* ---- all instances ---- */

void db_instances_report(struct db_instances *instances, struct cau_text *report)
{
    bool discovered =
        clock_monotonic_ms() >= instances->discover_at && db_instances_discover(instances);
    if (discovered) {
        instances->discover_at = clock_monotonic_ms() + DISCOVER_MS;
    } else if (instances->discover_at == 0) {
        db_append_line(report, PROBE_ANY, PROBE_ANY, PROBE_UNKNOWN "Pacemaker does not answer");
    }
    for (uint32_t i = 0; i < instances->count; i++) {
        struct db_instance *instance = &instances->list[i];
        if (!instance->loaded || (discovered && !instance->answered)) {
            db_instance_load(instance); /* its parameters may have changed */
        }
        if (instance->loaded) {
            instance->answered = instance->driver->report(instance, report);
        } else {
            db_append_line(report, instance->service, PROBE_ANY,
                           PROBE_UNKNOWN "crm_resource does not show its parameters");
        }
    }
}

void db_instances_clear(struct db_instances *instances)
{
    for (uint32_t i = 0; i < instances->count; i++) {
        struct db_instance *instance = &instances->list[i];
        for (size_t k = 0; k < DB_PARAMETERS_MAX; k++) {
            free(instance->values[k]);
        }
        free(instance->service);
        free(instance->agent);
    }
    free(instances->list);
    *instances = (struct db_instances){0};
}
