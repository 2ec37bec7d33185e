/* Measures PostgreSQL's standbys on the primary, by pg_stat_replication.
 *
 * A standby is in sync when it streams, has flushed the primary's position, and has little left to
 * replay. */
#include "real-backend/node/replication/postgres.h"

#include "real-backend/node/replication/client.h"
#include "real-backend/node/replication/patroni.h"
#include "real-backend/node/replication/postgres_work.h"
#include "real-backend/node/replication/shutdown_proof.h"

#include <ctype.h>
#include <sys/stat.h>

#define FLUSH_SLACK  ((uint64_t)64 << 10) /* the last records may wait for the WAL writer */
#define NO_GROUP     65534u
#define REPLAY_SLACK (64 * DB_MB) /* replay delays a promotion, but loses nothing */

enum { USER, PGDATA, DATADIR, PROGRAM, HOST, SOCKETS, PORT, DATABASE, PASSWORD, LIBS, MODE };

/* synchronous_standby_names, or "" if synchronous_commit waits for no standby in any database or
 * role. A setting for our own session hides the server's, which is then assumed to wait. */
#define SYNCHRONOUS_NAMES                                                                          \
    "select case when setting in ('off', 'local') and source !~ 'user|database' and not exists "   \
    "(select 1 from pg_db_role_setting, unnest(setconfig) c "                                      \
    "where c ~* '^synchronous_commit=(?!off|local|false|no|0)') then '' "                          \
    "else translate(current_setting('synchronous_standby_names'), E'\\n\\t', '  ') end "           \
    "from pg_settings where name = 'synchronous_commit';\n"

/* That; the primary's position, or nothing on a standby; then a row for each of its standbys. */
#define QUERY(current, diff, flush, replay)                                                        \
    SYNCHRONOUS_NAMES                                                                              \
    "select " diff "(" current "(), '0/0') where not pg_is_in_recovery();\n"                       \
    "select application_name, state, " diff "(" flush ", '0/0'), " diff "(" replay ", '0/0') "     \
    "from pg_stat_replication order by 1, 2;\n"

static const char query_10[] =
    QUERY("pg_current_wal_lsn", "pg_wal_lsn_diff", "flush_lsn", "replay_lsn");
static const char query_9[] =
    QUERY("pg_current_xlog_location", "pg_xlog_location_diff", "flush_location", "replay_location");

/* A standby's row in the same form. */
#define OWN_ROW(diff, received, replayed)                                                          \
    "select 'own', 'streaming', " diff "(" received ", '0/0'), " diff "(" replayed ", '0/0');\n"

/* After a restart, the receive position stays at the start of its segment until the primary writes
 * something new. What was replayed counts then, if the primary has accepted this standby. */
#define RECEIVED                                                                                   \
    "greatest(pg_last_wal_receive_lsn(), (select pg_last_wal_replay_lsn() "                        \
    "from pg_stat_wal_receiver where status = 'streaming' and latest_end_lsn is not null))"

static const char own_row_10[] = OWN_ROW("pg_wal_lsn_diff", RECEIVED, "pg_last_wal_replay_lsn()");
static const char own_row_9[] = OWN_ROW("pg_xlog_location_diff", "pg_last_xlog_receive_location()",
                                        "pg_last_xlog_replay_location()");

/* Asks a standby's primary for its position, by the standby's own login. That may have a password,
 * so it stays within psql. */
#define PRIMARY_POSITION(conninfo)                                                                 \
    "select " conninfo " || ' replication=true application_name=caucus' as c \\gset\n"             \
    "\\setenv PGPASSWORD\n\\connect -reuse-previous=off :c\nIDENTIFY_SYSTEM;\n"

static const char primary_position_12[] = PRIMARY_POSITION("current_setting('primary_conninfo')");
static const char primary_position_9[] =
    PRIMARY_POSITION("replace(substring(pg_read_file('recovery.conf') from "
                     "$$(?n)^\\s*primary_conninfo\\s*=?\\s*'(.*)'$$), $$''$$, $$'$$)");

const char *postgres_data_directory(const struct db_instance *instance)
{
    return instance->values[*instance->values[DATADIR] != '\0' ? DATADIR : PGDATA];
}

bool postgres_is_standby(const char *data)
{
    return node_has("%s/standby.signal", data) || node_has("%s/recovery.conf", data);
}

/* ---- one query ---- */

/* Returns where to connect now, malloc'd; "": psql's default. */
static char *find_host(const struct db_instance *instance)
{
    /* PAF's default depends on its version. Anybody can write to /tmp, so that comes last. */
    static const char *const defaults[] = {"/var/run/postgresql", "/tmp"};
    const char *host = instance->values[*instance->values[HOST] != '\0' ? HOST : SOCKETS];
    bool searches = instance->driver == &paf_driver && *host == '\0';
    for (size_t i = 0; searches && i < ARRAY_SIZE(defaults); i++) {
        if (node_has("%s/.s.PGSQL.%s", defaults[i], instance->values[PORT])) {
            return node_path("%s", defaults[i]);
        }
    }
    return xstrdup(host);
}

/* An empty HOME makes a program look that user's up. */
void postgres_begin_command(struct strv *argv, const struct postgres_server *server)
{
    CAU_OWNED char *path = node_path("%s", server->data);
    struct stat about;
    strv_split(argv, "setpriv --reuid", " ");
    strv_add(argv, server->user);
    strv_add(argv, "--regid");
    CAU_OWNED char *of_data =
        xasprintf("%u", stat(path, &about) == 0 ? (unsigned)about.st_gid : NO_GROUP);
    strv_add(argv, server->group != NULL ? server->group : of_data);
    strv_split(argv, "--init-groups env HOME=", " ");
    strv_addf(argv, "LD_LIBRARY_PATH=%s", server->libraries);
}

int postgres_run(const struct postgres_server *server, struct node_tool *tool)
{
    STRV env = {0}, argv = {0};
    strv_split(&env, "PGCONNECT_TIMEOUT=5 PGAPPNAME=caucus", " ");
    strv_addf(&env, "PGPASSWORD=%s", server->password);
    strv_add_all(&env, &server->environment);
    const char *const words[] = {server->psql, "-qXAtw",      "-F\t",     "--set=ON_ERROR_STOP=1",
                                 "--host",     server->host,  "--port",   server->port,
                                 "--username", server->login, "--dbname", server->database};
    postgres_begin_command(&argv, server);
    for (size_t i = 0; i < ARRAY_SIZE(words); i++) {
        strv_add(&argv, words[i]);
    }
    tool->argv = (const char *const *)argv.list;
    tool->env = (const char *const *)env.list;
    int rc = node_tool_run(tool);
    tool->argv = tool->env = NULL;
    return rc;
}

char *postgres_query(const struct postgres_server *server, const char *query, char **reterr_why)
{
    NODE_TOOL tool = {.input = query, .limit_ms = DB_QUERY_MS};
    int rc = postgres_run(server, &tool);
    if (rc == 0 && tool.status == 0) {
        return node_tool_take(&tool);
    }
    const char *error = rc != 0 ? strerror(-rc) : tool.timed_out ? "no answer" : tool.errors;
    const char *own = strstr(error, "psql: "); /* it may warn of its directory first */
    *reterr_why = db_problem(own != NULL ? own : error, server->password, NULL);
    return NULL;
}

/* ---- the verdict ---- */

static uint64_t distance(uint64_t target, const char *position)
{
    uint64_t reached = strtoull(position, NULL, 10);
    return reached < target ? target - reached : 0;
}

/* Appends the line for one row. True: this standby streams, and has yet to reach the target. */
static bool append_standby(struct cau_text *report, const char *service, char *row, uint64_t target)
{
    const char *name = strsep(&row, "\t"), *state = strsep(&row, "\t"), *flush = strsep(&row, "\t");
    if (row == NULL ||
        (ispunct((unsigned char)name[0]) && name[1] == '\0')) { /* a reserved subject */
        return false;
    }
    bool streams = strcmp(state, "streaming") == 0;
    uint64_t unflushed = distance(target, flush), unreplayed = distance(target, row);
    if (streams && *flush != '\0') {
        db_append_line(report, service, PROBE_STREAMING, name);
    }
    cau_text_printf(report, "%s\t%s\t", service, name);
    if (*state == '\0') {
        cau_text_say(report, PROBE_UNKNOWN "the database user is not allowed to see its state");
    } else if (*flush == '\0' || (!streams && unflushed <= FLUSH_SLACK)) {
        cau_text_printf(report, "is not streaming yet (%s)", state);
    } else if (unflushed > FLUSH_SLACK) {
        CAU_OWNED char *problem = db_catching_up(unflushed);
        cau_text_say(report, problem);
    } else if (unreplayed > REPLAY_SLACK) {
        cau_text_say(report, "has ");
        db_append_amount(report, unreplayed);
        cau_text_say(report, " left to replay");
    }
    cau_text_say(report, "\n");
    return streams && unflushed > FLUSH_SLACK;
}

/* Appends the lines for a query's output. The first output sets `*target`. True: it is worth asking
 * again in a moment. */
static bool append_standbys(struct cau_text *report, const struct postgres_server *server,
                            char *output, uint64_t *target)
{
    const char *service = server->service, *names = strsep(&output, "\n");
    const char *position = wire_text(strsep(&output, "\n"));
    bool primary = *position != '\0' && strchr(position, '\t') == NULL, again = false;
    db_append_line(report, service, PROBE_SYNCHRONOUS,
                   server->adapts_synchronous_names ? "" : names);
    db_append_line(report, service, PROBE_ANY,
                   primary ? DB_NOT_CONNECTED
                           : PROBE_UNKNOWN "the promoted instance is in recovery");
    *target = *target != 0 ? *target : strtoull(position, NULL, 10);
    while (primary && output != NULL) {
        again = append_standby(report, service, strsep(&output, "\n"), *target) || again;
    }
    return again;
}

bool postgres_report(const struct postgres_server *server, struct cau_text *report)
{
    const char *data = server->data;
    CAU_OWNED char *version = node_read("%s/PG_VERSION", data);
    if (version == NULL) {
        return false; /* it belongs to other nodes */
    }
    if (!node_has("%s/postmaster.pid", data)) {
        db_append_line(report, server->service, PROBE_ANY,
                       PROBE_UNKNOWN "the primary is not running");
        return false;
    }
    const char *query = strtol(version, NULL, 10) < 10 ? query_9 : query_10;
    uint64_t target = 0;
    bool again = true;
    CAU_TEXT(lines);
    for (unsigned attempt = 0; again && db_await_attempt(attempt); attempt++) {
        CAU_OWNED char *why = NULL, *output = postgres_query(server, query, &why);
        if (output == NULL) {
            db_append_line(report, server->service, PROBE_ANY, why);
            return false;
        }
        cau_text_clear(&lines);
        again = append_standbys(&lines, server, output, &target);
    }
    cau_text_add(report, lines.data, lines.size);
    if (target != 0) {
        shutdown_proof_report(report, server);
    }
    postgres_report_work(server, report);
    return true;
}

/* ---- on a standby ---- */

uint64_t postgres_parse_position(const char *text)
{
    char *slash;
    uint64_t high = strtoull(text, &slash, 16);
    return *slash == '/' ? high << 32 | strtoull(slash + 1, NULL, 16) : 0;
}

char *postgres_measure_standby(const struct postgres_server *server)
{
    CAU_OWNED char *text = node_read("%s/PG_VERSION", server->data);
    long version = strtol(wire_text(text), NULL, 10);
    char *problem = NULL;
    CAU_OWNED char *identity =
        postgres_query(server, version < 12 ? primary_position_9 : primary_position_12, &problem);
    char *rest = identity; /* the system's id, the timeline and the position */
    strsep(&rest, "\t");
    strsep(&rest, "\t");
    uint64_t target = postgres_parse_position(wire_text(rest));
    bool again = target != 0;
    for (unsigned attempt = 0; again && db_await_attempt(attempt); attempt++) {
        cau_replace(&problem, NULL);
        CAU_OWNED char *row =
            postgres_query(server, version < 10 ? own_row_9 : own_row_10, &problem);
        CAU_TEXT(line);
        again = row != NULL && append_standby(&line, server->service, row, target);
        const char *verdict = strrchr(wire_text(line.data), '\t');
        if (verdict != NULL) {
            problem = xstrndup(verdict + 1, strcspn(verdict + 1, "\n"));
        }
    }
    return problem != NULL ? problem : xstrdup(DB_NOT_CONNECTED);
}

/* ---- the drivers ---- */

void postgres_server_clear(struct postgres_server *server)
{
    strv_clear(&server->environment);
    cau_pool_done(&server->pool);
}

static void describe_server(struct postgres_server *ret, const struct db_instance *instance)
{
    char *const *values = instance->values;
    char *host = find_host(instance);
    char *psql = xasprintf("%s%s", values[PROGRAM], instance->driver == &paf_driver ? "/psql" : "");
    /* With rep_mode=sync, the agent empties the setting when the standby stops. */
    *ret = (struct postgres_server){.service = instance->service,
                                    .data = postgres_data_directory(instance),
                                    .user = values[USER],
                                    .psql = psql,
                                    .libraries = values[LIBS],
                                    .host = host,
                                    .port = values[PORT],
                                    .login = values[USER],
                                    .password = values[PASSWORD],
                                    .database = values[DATABASE],
                                    .adapts_synchronous_names = streq(values[MODE], "sync")};
    cau_pool_add(&ret->pool, host);
    cau_pool_add(&ret->pool, psql);
}

void postgres_visit_servers(enum cluster_kind kind, postgres_visitor *visit, void *context)
{
    CAU_AT_END(db_instances_clear) struct db_instances instances = {0};
    POSTGRES_SERVER(of_patroni);
    if (kind == KIND_PATRONI && patroni_describe_server(&of_patroni)) {
        visit(&of_patroni, context);
    } else if (kind == KIND_PACEMAKER) {
        db_instances_discover(&instances);
    }
    for (uint32_t i = 0; i < instances.count; i++) {
        struct db_instance *instance = &instances.list[i];
        POSTGRES_SERVER(server);
        if (instance->driver == &paf_driver || instance->driver == &pgsql_driver) {
            db_instance_load(instance);
        }
        if (instance->loaded) {
            describe_server(&server, instance);
            visit(&server, context);
        }
    }
}

static bool report_postgres(const struct db_instance *instance, struct cau_text *report)
{
    POSTGRES_SERVER(server);
    describe_server(&server, instance);
    return !streq(instance->values[MODE], "none") && postgres_report(&server, report);
}

static char *measure_postgres(const struct db_instance *instance)
{
    POSTGRES_SERVER(server);
    describe_server(&server, instance);
    return postgres_measure_standby(&server);
}

/* Names and defaults as in PAF 2.3 and resource-agents 4. */
const struct db_driver paf_driver = {
    .processes = {"postgres", "postmaster"},
    .parameters = {[USER] = {"system_user", "postgres"},
                   [PGDATA] = {"pgdata", "/var/lib/pgsql/data"},
                   [DATADIR] = {"datadir", ""},
                   [PROGRAM] = {"bindir", "/usr/bin"},
                   [HOST] = {"pghost", ""},
                   [PORT] = {"pgport", "5432"},
                   [DATABASE] = {NULL, "postgres"}},
    .report = report_postgres,
    .measure_replica = measure_postgres,
};

const struct db_driver pgsql_driver = {
    .processes = {"postgres", "postmaster"},
    .parameters = {[USER] = {"pgdba", "postgres"},
                   [PGDATA] = {"pgdata", "/var/lib/pgsql/data"},
                   [PROGRAM] = {"psql", "/usr/bin/psql"},
                   [HOST] = {"pghost", ""},
                   [SOCKETS] = {"socketdir", ""},
                   [PORT] = {"pgport", "5432"},
                   [DATABASE] = {"pgdb", "template1"},
                   [PASSWORD] = {"monitor_password", ""},
                   [LIBS] = {"pglibs", ""},
                   [MODE] = {"rep_mode", "none"}},
    .report = report_postgres,
    .measure_replica = measure_postgres,
};
