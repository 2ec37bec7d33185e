/* See patroni.h. The connection is the one that Patroni makes itself. */
#include "real-backend/node/replication/patroni.h"

#include "core/util/clock.h"
#include "real-backend/node/patroni/keys.h"
#include "real-backend/node/patroni/unit.h"
#include "real-backend/node/replication/client.h"

#include <ctype.h>

#define SUPERUSER "postgresql.authentication.superuser."

#define ASK_MS 10000 /* between two requests to Patroni's API, each of which starts Python */

/* Prints what the other members get when they consider this one for a promotion. */
static const char print_status[] =
    "import sys; from patroni.config import Config; from patroni.request import PatroniRequest; "
    "config = Config(sys.argv[1], validator=None); api = config['restapi']; "
    "url = '%s://%s/patroni' % ('https' if api.get('certfile') else 'http', "
    "api.get('connect_address') or api['listen']); "
    "print(PatroniRequest(config, True).request('GET', url, timeout=2, retries=0).data.decode())";

/* The lines of postmaster.pid. */
enum { PORT_LINE = 3, SOCKET_LINE, ADDRESS_LINE, LINE_COUNT };

static char *setting_or(const char *path, const char *fallback)
{
    CAU_OWNED char *value = patroni_setting(path);
    return xstrdup(*value != '\0' ? value : fallback);
}

static const char *choose_host(const char *const lines[LINE_COUNT])
{
    const char *address = wire_text(lines[ADDRESS_LINE]);
    if (*wire_text(lines[SOCKET_LINE]) == '/' &&
        node_json_is_true(node_json(patroni_unit()->config), "postgresql.use_unix_socket")) {
        return lines[SOCKET_LINE];
    }
    return streq(address, "*") || streq(address, "0.0.0.0") ? "localhost" : address;
}

static void add_tls_settings(struct strv *environment)
{
    static const char *const names[] = {"sslmode", "sslcert", "sslkey", "sslrootcert", "sslcrl"};
    for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
        CAU_OWNED char *path = xasprintf(SUPERUSER "%s", names[i]), *value = patroni_setting(path);
        CAU_OWNED char *variable = xasprintf("PG%s=%s", names[i], value);
        for (char *at = variable; *at != '='; at++) {
            *at = (char)toupper((unsigned char)*at);
        }
        if (*value != '\0') {
            strv_add(environment, variable);
        }
    }
}

bool patroni_describe_server(struct postgres_server *ret)
{
    const struct patroni_unit *unit = patroni_unit();
    struct cau_pool *pool = &ret->pool;
    if (unit->config == NULL) {
        return false;
    }
    ret->data = patroni_keep(pool, patroni_setting("postgresql.data_dir"));
    const char *lines[LINE_COUNT];
    char *rest = node_read("%s/postmaster.pid", ret->data);
    cau_pool_add(pool, rest);
    for (size_t i = 0; i < LINE_COUNT; i++) {
        lines[i] = strsep(&rest, "\n");
    }
    ret->service = PATRONI_SERVICE;
    ret->user = unit->user;
    ret->group = unit->group; /* the data directory is only what a process has named */
    ret->psql = patroni_keep(pool, patroni_postgres_program("psql"));
    ret->libraries = "";
    ret->host = choose_host(lines);
    ret->port = wire_text(lines[PORT_LINE]);
    ret->login = patroni_keep(pool, setting_or(SUPERUSER "username", unit->user));
    ret->password = patroni_keep(pool, patroni_setting(SUPERUSER "password"));
    ret->database = patroni_keep(pool, setting_or("postgresql.database", "postgres"));
    add_tls_settings(&ret->environment);
    return true;
}

/* Returns the PROBLEM for which Patroni would not promote this replica, malloc'd; or "". */
static char *ask_patroni(void)
{
    NODE_TOOL tool;
    patroni_run_python(&tool, patroni_unit(), print_status, patroni_unit()->path);
    if (tool.status != 0) {
        CAU_OWNED char *why = patroni_describe_failure(&tool);
        return xasprintf(PROBE_UNKNOWN "Patroni's API does not answer (%.100s)", why);
    }
    return xstrdup(node_json_is_true(node_json(tool.output), "watchdog_failed")
                       ? "cannot take over, because Patroni reports that its watchdog has failed"
                       : "");
}

void patroni_report_replication(struct cau_text *report)
{
    static char *problem;
    static cau_msec ask_at;
    POSTGRES_SERVER(server);
    if (!patroni_describe_server(&server) || !postgres_report(&server, report) ||
        !postgres_is_standby(server.data)) {
        ask_at = 0;
        return;
    }
    if (problem == NULL || clock_monotonic_ms() >= ask_at) {
        cau_replace(&problem, ask_patroni());
        ask_at = clock_monotonic_ms() + ASK_MS;
    }
    if (*problem != '\0') {
        db_append_line(report, PATRONI_SERVICE, PROBE_LOCAL, problem);
    }
}

char *patroni_measure_self(void)
{
    POSTGRES_SERVER(server);
    if (!patroni_describe_server(&server)) {
        return xstrdup(PROBE_UNKNOWN "Patroni has no configuration");
    }
    char *problem = postgres_measure_standby(&server);
    if (*problem == '\0') {
        cau_replace(&problem, ask_patroni());
    }
    return problem;
}

char *patroni_measure_standby(const char *name)
{
    CAU_TEXT(report);
    patroni_report_replication(&report);
    CAU_OWNED char *own = xasprintf(PATRONI_SERVICE "\t%s\t", name);
    char *problem = xstrdup(DB_NOT_CONNECTED);
    const char *rest = wire_text(report.data), *line;
    for (size_t size; *problem != '\0' && next_line(&rest, &line, &size);) {
        const char *value = skip_prefix(line, own);
        value = value != NULL ? value : skip_prefix(line, PATRONI_SERVICE "\t" PROBE_ANY "\t");
        if (value != NULL) {
            cau_replace(&problem, xstrndup(value, strcspn(value, "\n")));
        }
    }
    return problem;
}
