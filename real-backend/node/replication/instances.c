/* See instances.h. The resources are found in the CIB's history, where a template is resolved and a
 * bundle's instances stand under guest nodes. crm_resource resolves their parameters. */
#include "real-backend/node/replication/instances.h"

#include "real-backend/node/base/job.h"
#include "real-backend/node/base/xml.h"
#include "real-backend/node/replication/probe.h"

#define TOOL_MS  10000
#define NO_MATCH 105 /* Pacemaker's exit code for "no such object" */

enum {
    USER,
    PGDATA,
    DATADIR,
    PROGRAM,
    HOST,
    SOCKETS,
    PORT,
    DATABASE,
    PASSWORD,
    LIBS,
    MODE,
    PARAMETERS
};

/* Names and defaults as in PAF 2.3 and resource-agents 4. No name: that agent has no such one. */
static const struct parameter {
    const char *name, *fallback;
} paf[PARAMETERS] = {
    [USER] = {"system_user", "postgres"},
    [PGDATA] = {"pgdata", "/var/lib/pgsql/data"},
    [DATADIR] = {"datadir", ""},
    [PROGRAM] = {"bindir", "/usr/bin"},
    [HOST] = {"pghost", ""},
    [PORT] = {"pgport", "5432"},
    [DATABASE] = {NULL, "postgres"},
};

static const struct parameter pgsql[PARAMETERS] = {
    [USER] = {"pgdba", "postgres"},
    [PGDATA] = {"pgdata", "/var/lib/pgsql/data"},
    [PROGRAM] = {"psql", "/usr/bin/psql"},
    [HOST] = {"pghost", ""},
    [SOCKETS] = {"socketdir", ""},
    [PORT] = {"pgport", "5432"},
    [DATABASE] = {"pgdb", "template1"},
    [PASSWORD] = {"monitor_password", ""},
    [LIBS] = {"pglibs", ""},
    [MODE] = {"rep_mode", "none"},
};

static void add_instance(struct pg_instances *instances, const char *service, bool is_paf)
{
    for (uint32_t i = 0; i < instances->count; i++) {
        if (strcmp(instances->list[i].service, service) == 0) {
            return;
        }
    }
    *ARRAY_APPEND(instances->list, instances->count) =
        (struct pg_instance){.service = xstrdup(service), .paf = is_paf};
}

bool pg_instances_discover(struct pg_instances *instances)
{
    static const char xpath[] = "//node_state[not(@remote_node='true')]//lrm_resource"
                                "[@type='" PROBE_AGENT_PAF "' or @type='" PROBE_AGENT_PGSQL "']";
    static const char *const argv[] = {"cibadmin", "--query", "--local", "--xpath", xpath, NULL};
    NODE_TOOL tool = {.argv = argv, .limit_ms = TOOL_MS};
    if (node_tool_run(&tool) != 0 || (tool.status != 0 && tool.status != NO_MATCH)) {
        return false;
    }
    for (const char *at = tool.output; node_xml_next(&at, "<lrm_resource ");) {
        CAU_OWNED char *id = node_xml_attribute(at, "id");
        id[strcspn(id, ":")] = '\0';
        add_instance(instances, id, node_xml_attribute_is(at, "type", PROBE_AGENT_PAF));
    }
    return true;
}

/* The value that crm_resource printed, or the default; malloc'd. NULL: no answer. */
static char *parameter_value(struct node_tool *tool, const struct parameter *parameter)
{
    if (parameter->name == NULL) {
        return xstrdup(wire_text(parameter->fallback));
    }
    bool answered = node_tool_end(tool) == 0 && (tool->status == 0 || tool->status == NO_MATCH);
    size_t size = answered && tool->status == 0 ? strcspn(tool->output, "\n") : 0;
    char *value = !answered   ? NULL
                  : size == 0 ? xstrdup(parameter->fallback)
                              : xstrndup(tool->output, size);
    node_tool_done(tool);
    return value;
}

static void set_parameters(struct pg_instance *instance, char *const values[PARAMETERS])
{
    cau_replace(&instance->user, xstrdup(values[USER]));
    cau_replace(&instance->data, xstrdup(values[*values[DATADIR] != '\0' ? DATADIR : PGDATA]));
    cau_replace(&instance->psql, xasprintf("%s%s", values[PROGRAM], instance->paf ? "/psql" : ""));
    cau_replace(&instance->host, xstrdup(values[*values[HOST] != '\0' ? HOST : SOCKETS]));
    cau_replace(&instance->port, xstrdup(values[PORT]));
    cau_replace(&instance->database, xstrdup(values[DATABASE]));
    cau_replace(&instance->password, xstrdup(values[PASSWORD]));
    cau_replace(&instance->libs, xstrdup(values[LIBS]));
    instance->replicates = strcmp(values[MODE], "none") != 0;
    instance->loaded = true;
}

void pg_instance_load(struct pg_instance *instance)
{
    const struct parameter *parameters = instance->paf ? paf : pgsql;
    const char *argv[PARAMETERS][6] = {{NULL}};
    struct node_tool tools[PARAMETERS];
    char *values[PARAMETERS];
    for (size_t i = 0; i < PARAMETERS; i++) {
        const char *const command[] = {"crm_resource", "--resource", instance->service,
                                       "--get-parameter", parameters[i].name};
        memcpy(argv[i], command, sizeof command);
        tools[i] = (struct node_tool){.argv = argv[i], .limit_ms = TOOL_MS};
        if (parameters[i].name != NULL) {
            node_tool_begin(&tools[i]);
        }
    }
    bool complete = true;
    for (size_t i = 0; i < PARAMETERS; i++) {
        values[i] = parameter_value(&tools[i], &parameters[i]);
        complete = complete && values[i] != NULL;
    }
    if (complete) {
        set_parameters(instance, values);
    }
    for (size_t i = 0; i < PARAMETERS; i++) {
        free(values[i]);
    }
}

char *pg_instance_host(const struct pg_instance *instance)
{
    /* PAF's default depends on its version. Anybody can write to /tmp, so that comes last. */
    static const char *const defaults[] = {"/var/run/postgresql", "/tmp"};
    for (size_t i = 0; instance->paf && *instance->host == '\0' && i < ARRAY_SIZE(defaults); i++) {
        if (node_has("%s/.s.PGSQL.%s", defaults[i], instance->port)) {
            return node_path("%s", defaults[i]);
        }
    }
    return xstrdup(instance->host);
}

void pg_instances_clear(struct pg_instances *instances)
{
    for (uint32_t i = 0; i < instances->count; i++) {
        struct pg_instance *at = &instances->list[i];
        char *texts[] = {at->service, at->user,     at->data,     at->psql, at->host,
                         at->port,    at->database, at->password, at->libs};
        for (size_t k = 0; k < ARRAY_SIZE(texts); k++) {
            free(texts[k]);
        }
    }
    free(instances->list);
    *instances = (struct pg_instances){0};
}
