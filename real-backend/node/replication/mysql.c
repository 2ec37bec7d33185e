/* Measures a MySQL or MariaDB replica on its own node, by its position in the primary's binary log.
 *
 * The primary is reached the way the replica reaches it, with the agent's replication account. The
 * password is passed in the environment. What the replica has only received does not count, because
 * the agents stop replication for a promotion whether or not the relay log is applied. */
#include "real-backend/node/replication/client.h"

#include <unistd.h>

/* The lock lasts as long as its session, which the server ends once the client is silent. */
#define PAUSE                                                                                      \
    "SET SESSION wait_timeout = 3, lock_wait_timeout = 10; FLUSH TABLES WITH READ LOCK; SELECT "   \
    "1;\n"
#define HOLD       "DO SLEEP(0.2);\n"
#define HOLD_COUNT 1500

enum { CLIENT, SOCKET, USER, PASSWORD };

/* MySQL 8.4 has only the second spelling of each statement. */
static const char *const replica_status[] = {"SHOW SLAVE STATUS", "SHOW REPLICA STATUS"};
static const char *const primary_status[] = {"SELECT @@read_only; SHOW MASTER STATUS",
                                             "SELECT @@read_only; SHOW BINARY LOG STATUS"};

struct session {
    char *const *values;
    size_t spelling; /* index into the statements above */
    char *problem;   /* of the query that failed */
};

static void session_clear(struct session *session)
{
    free(session->problem);
}
#define SESSION CAU_AT_END(session_clear) struct session

/* Runs the client with `tool.input` on the server at `address`. Returns its answer, or NULL. */
static char *run_client(struct session *session, const struct strv *address, struct node_tool tool)
{
    /* The login, a privilege, TLS or the method of authentication was refused. */
    static const char *const permanent[] = {"ERROR 1045", "ERROR 1698", "ERROR 1130",
                                            "ERROR 1227", "ERROR 3159", "ERROR 2026",
                                            "ERROR 2059", "ERROR 2061", NULL};
    const char *password = session->values[PASSWORD];
    CAU_OWNED char *variable = xasprintf("MYSQL_PWD=%s", password);
    const char *const env[] = {variable, "HOME=/", NULL}; /* root's own login must not apply */
    STRV argv = {0};
    strv_add(&argv, session->values[CLIENT]);
    strv_split(&argv, "--no-defaults --vertical --connect-timeout=5 --unbuffered --skip-reconnect",
               " ");
    strv_addf(&argv, "--user=%s", session->values[USER]);
    strv_add_all(&argv, address);
    tool.argv = (const char *const *)argv.list;
    tool.env = env;
    return db_run_client(tool, password, permanent, &session->problem);
}

static char *query(struct session *session, const struct strv *address,
                   const char *const statements[2])
{
    char *output =
        run_client(session, address, (struct node_tool){.input = statements[session->spelling]});
    if (output != NULL || strstr(session->problem, "ERROR 1064") == NULL) {
        return output;
    }
    session->spelling = !session->spelling; /* it was a syntax error */
    return run_client(session, address, (struct node_tool){.input = statements[session->spelling]});
}

/* Returns a column that is named PREFIX, "Master" or "Source", and SUFFIX; malloc'd. */
static char *source_field(const char *status, const char *prefix, const char *suffix)
{
    const char *word = strstr(status, " Source_Host: ") != NULL ? "Source" : "Master";
    CAU_OWNED char *name = xasprintf("%s%s%s", prefix, word, suffix);
    return db_field(status, name);
}

static void add_primary_address(struct strv *address, const char *replica)
{
    static const char *const options[][2] = {
        {"_Host", "host"},          {"_Port", "port"},
        {"_SSL_CA_File", "ssl-ca"}, {"_SSL_CA_Path", "ssl-capath"},
        {"_SSL_Cert", "ssl-cert"},  {"_SSL_Key", "ssl-key"}};
    strv_add(address, "--protocol=tcp");
    for (size_t i = 0; i < ARRAY_SIZE(options); i++) {
        CAU_OWNED char *value = source_field(replica, "", options[i][0]);
        if (*value != '\0') {
            strv_addf(address, "--%s=%s", options[i][1], value);
        }
    }
}

/* The files of a binary log are numbered: "bin.000012". Takes both texts. */
static void parse_position(struct db_position *ret, char *file, char *offset)
{
    const char *dot = strrchr(file, '.');
    if (dot != NULL) {
        *ret = (struct db_position){strtoull(dot + 1, NULL, 10), strtoull(offset, NULL, 10)};
    }
    free(file);
    free(offset);
}

static enum db_role query_written(struct session *session, const struct strv *address,
                                  struct db_position *ret)
{
    CAU_OWNED char *status = query(session, address, primary_status);
    if (status == NULL) {
        return DB_SILENT;
    }
    CAU_OWNED char *read_only = db_field(status, "@@read_only");
    parse_position(ret, db_field(status, "File"), db_field(status, "Position"));
    return streq(read_only, "0") || streq(read_only, "OFF") ? DB_WRITABLE : DB_READ_ONLY;
}

static bool query_applied(struct session *session, const struct strv *local,
                          struct db_position *ret)
{
    CAU_OWNED char *replica = query(session, local, replica_status);
    if (replica != NULL) {
        parse_position(ret, source_field(replica, "Relay_", "_Log_File"),
                       source_field(replica, "Exec_", "_Log_Pos"));
    }
    return replica != NULL;
}

static char *await_position(struct session *session, const struct strv *local,
                            struct db_position target)
{
    struct db_position applied = {0};
    for (unsigned attempt = 0; db_await_attempt(attempt); attempt++) {
        if (!query_applied(session, local, &applied)) {
            return xstrdup(session->problem);
        }
        if (applied.log == target.log ? applied.offset >= target.offset
                                      : applied.log > target.log) {
            return xstrdup("");
        }
    }
    return applied.log == target.log ? db_catching_up(target.offset - applied.offset)
                                     : xstrdup("is catching up, in an earlier binary log");
}

/* Only the error's number is reported, because its text may quote the data. */
static char *describe_stopped_thread(const char *replica, const char *problem, const char *column)
{
    CAU_OWNED char *error = db_field(replica, column);
    return strtol(error, NULL, 10) == 0 ? xstrdup(problem)
                                        : xasprintf("%s (error %s)", problem, error);
}

static char *locate(const struct db_instance *instance, struct strv *local, struct strv *primary)
{
    SESSION session = {.values = instance->values};
    CAU_OWNED char *socket = node_path("%s", instance->values[SOCKET]);
    strv_addf(local, "--socket=%s", socket);
    CAU_OWNED char *replica = query(&session, local, replica_status);
    if (replica == NULL) {
        return xstrdup(session.problem);
    }
    if (strstr(replica, "_IO_Running: Yes\n") == NULL) {
        return describe_stopped_thread(replica, DB_NOT_CONNECTED, "Last_IO_Errno");
    }
    if (strstr(replica, "_SQL_Running: Yes\n") == NULL) {
        return describe_stopped_thread(replica, "has stopped applying the log", "Last_SQL_Errno");
    }
    add_primary_address(primary, replica);
    return NULL;
}

static char *measure(const struct db_instance *instance)
{
    STRV local = {0}, primary = {0};
    char *problem = locate(instance, &local, &primary);
    if (problem != NULL) {
        return problem;
    }
    SESSION session = {.values = instance->values};
    struct db_position written = {0};
    enum db_role role = query_written(&session, &primary, &written);
    if (role == DB_SILENT) {
        return xstrdup(session.problem);
    }
    return role == DB_WRITABLE && written.offset != 0 ? await_position(&session, &local, written)
                                                      : xstrdup(DB_NOT_PRIMARY);
}

/* Asks for the account's privileges as the primary sees it from this host. */
static bool lacks_pause(const struct db_instance *instance)
{
    SESSION session = {.values = instance->values};
    STRV local = {0}, primary = {0};
    CAU_OWNED char *problem = locate(instance, &local, &primary);
    CAU_OWNED char *grants =
        problem == NULL ? run_client(&session, &primary, (struct node_tool){.input = "SHOW GRANTS"})
                        : NULL;
    return grants != NULL && strstr(grants, "GRANT ") != NULL && strstr(grants, "RELOAD") == NULL &&
           strstr(grants, "FLUSH_TABLES") == NULL &&
           strstr(grants, "ALL PRIVILEGES ON *.*") == NULL;
}

static bool report_mysql(const struct db_instance *instance, struct cau_text *report)
{
    bool has_answered = db_report_local(instance, report, instance->values[SOCKET]);
    if (has_answered && lacks_pause(instance)) {
        db_append_line(report, instance->service, PROBE_GAP,
                       "replication_user lacks the privilege RELOAD, which stops the writes");
    }
    return has_answered;
}

/* ---- the handover ---- */

/* The client prints nothing until it has the lock. */
static void confirm_pause(void *fd, const char *line, size_t size)
{
    if (starts_with_n(line, size, "1: 1") && write(*(int *)fd, &(char){DB_PAUSED}, 1) < 0) {
        _exit(1);
    }
}

/* Unlike read_only, the lock also stops accounts with the privilege SUPER. It needs RELOAD. */
static char *pause_writes(const struct db_instance *instance, const struct strv *address, int fd)
{
    SESSION session = {.values = instance->values};
    CAU_TEXT(script);
    cau_text_say(&script, PAUSE);
    for (int i = 0; i < HOLD_COUNT; i++) {
        cau_text_say(&script, HOLD);
    }
    free(run_client(&session, address,
                    (struct node_tool){.input = script.data,
                                       .limit_ms = (cau_msec)HOLD_COUNT * 1000,
                                       .line = confirm_pause,
                                       .ctx = &fd}));
    return xstrdup(wire_text(session.problem));
}

static enum db_role read_written(const struct db_instance *instance, const struct strv *address,
                                 struct db_position *ret)
{
    SESSION session = {.values = instance->values};
    return query_written(&session, address, ret);
}

static void read_applied(const struct db_instance *instance, const struct strv *address,
                         struct db_position *ret)
{
    SESSION session = {.values = instance->values};
    query_applied(&session, address, ret);
}

static const struct db_handover handover = {locate, pause_writes, read_written, read_applied};

const struct db_driver mysql_driver = {
    .processes = {"mysqld", "mariadbd"},
    .parameters = {[CLIENT] = {"client_binary", NULL},
                   [SOCKET] = {"socket", NULL},
                   [USER] = {"replication_user", NULL},
                   [PASSWORD] = {"replication_passwd", ""}},
    .report = report_mysql,
    .measure_replica = measure,
    .handover = &handover,
};
