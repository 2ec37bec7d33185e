/* Measures a Redis replica on its own node, by INFO on both servers, and pauses its primary.
 *
 * The primary is reached the way the replica reaches it, so tunnels and separate networks need no
 * setup. The password is the agent's, `requirepass`, and is passed in the environment. */
#include "real-backend/node/replication/client.h"

#include <poll.h>
#include <unistd.h>

/* The agent's demotion pauses all clients for as long. A longer pause would extend that one. */
#define PAUSE    "client pause 2000 write"
#define RENEW_MS 250

enum { CLIENT, CONFIG, RUNDIR, SOCKET };

struct session {
    const char *client;
    char *config;  /* the text of redis.conf */
    char *problem; /* of the query that failed */
};

static struct session open_session(const struct db_instance *instance)
{
    char *config = node_read("%s", instance->values[CONFIG]);
    return (struct session){.client = instance->values[CLIENT],
                            .config = config != NULL ? config : xstrdup("")};
}

static void session_clear(struct session *session)
{
    free(session->config);
    free(session->problem);
}
#define SESSION CAU_AT_END(session_clear) struct session

static char *config_value(const struct session *session, const char *name)
{
    CAU_OWNED char *value = db_field(session->config, name);
    size_t size = strlen(value);
    bool quoted = size >= 2 && strchr("\"'", *value) != NULL && value[size - 1] == *value;
    return quoted ? xstrndup(value + 1, size - 2) : xstrdup(value);
}

static bool field_is(const char *info, const char *name, const char *expected)
{
    CAU_OWNED char *value = db_field(info, name);
    return streq(value, expected);
}

static uint64_t offset_of(const char *info, const char *name)
{
    CAU_OWNED char *value = db_field(info, name);
    return strtoull(value, NULL, 10);
}

/* Returns the answer of the server at `address`, or NULL. The client exits with 0 after an error,
 * so the answer must contain `expected`. */
static char *query(struct session *session, const struct strv *address, const char *command,
                   const char *expected)
{
    static const char *const permanent[] = {"NOAUTH", "NOPERM", "unknown command",
                                            "Unrecognized option", NULL};
    CAU_OWNED char *password = config_value(session, "requirepass");
    CAU_OWNED char *variable = xasprintf("REDISCLI_AUTH=%s", password);
    const char *const env[] = {*password != '\0' ? variable : NULL, NULL};
    STRV argv = {0};
    strv_add(&argv, session->client);
    strv_add_all(&argv, address);
    strv_split(&argv, command, " ");
    struct node_tool tool = {.argv = (const char *const *)argv.list, .env = env};
    char *answer = db_run_client(tool, password, permanent, &session->problem);
    if (answer != NULL && strstr(answer, expected) == NULL) {
        cau_replace(&session->problem, db_problem(answer, password, permanent));
        cau_replace(&answer, NULL);
    }
    return answer;
}

static char *query_info(struct session *session, const struct strv *address)
{
    return query(session, address, "info replication", "role:");
}

static void add_tls_options(const struct session *session, struct strv *address)
{
    /* Of two equal options the later one counts. */
    static const char *const options[][2] = {
        {"tls-ca-cert-file", "--cacert"},   {"tls-ca-cert-dir", "--cacertdir"},
        {"tls-cert-file", "--cert"},        {"tls-key-file", "--key"},
        {"tls-client-cert-file", "--cert"}, {"tls-client-key-file", "--key"}};
    strv_add(address, "--tls");
    for (size_t i = 0; i < ARRAY_SIZE(options); i++) {
        CAU_OWNED char *path = config_value(session, options[i][0]);
        if (*path != '\0') {
            strv_add(address, options[i][1]);
            strv_add(address, path);
        }
    }
}

static char *format_socket(const struct db_instance *instance)
{
    return xasprintf("%s/%s", instance->values[RUNDIR], instance->values[SOCKET]);
}

static void add_local_address(struct strv *address, const struct db_instance *instance)
{
    CAU_OWNED char *socket = format_socket(instance), *path = node_path("%s", socket);
    strv_add(address, "-s");
    strv_add(address, path);
}

static char *locate(const struct db_instance *instance, struct strv *local, struct strv *primary)
{
    SESSION session = open_session(instance);
    add_local_address(local, instance);
    CAU_OWNED char *replica = query_info(&session, local);
    if (replica == NULL) {
        return xstrdup(session.problem);
    }
    if (field_is(replica, "master_sync_in_progress", "1")) {
        return xstrdup("is receiving a full copy");
    }
    if (!field_is(replica, "master_link_status", "up")) {
        return xstrdup(DB_NOT_CONNECTED);
    }
    CAU_OWNED char *host = db_field(replica, "master_host");
    CAU_OWNED char *port = db_field(replica, "master_port");
    strv_add(primary, "-h");
    strv_add(primary, host);
    strv_add(primary, "-p");
    strv_add(primary, port);
    if (field_is(session.config, "tls-replication", "yes")) {
        add_tls_options(&session, primary);
    }
    return NULL;
}

/* Each history of writes has an id of its own. */
static struct db_position parse_position(const char *info, const char *offset)
{
    CAU_OWNED char *history = db_field(info, "master_replid");
    return (struct db_position){wire_hash(WIRE_HASH_START, history, strlen(history)),
                                offset_of(info, offset)};
}

static char *await_position(struct session *session, const struct strv *local,
                            struct db_position target)
{
    struct db_position reached = {0};
    for (unsigned attempt = 0; db_await_attempt(attempt); attempt++) {
        CAU_OWNED char *replica = query_info(session, local);
        if (replica == NULL) {
            return xstrdup(session->problem);
        }
        reached = parse_position(replica, "slave_repl_offset");
        if (reached.log != target.log) {
            return xstrdup(DB_NOT_CONNECTED);
        }
        if (reached.offset >= target.offset) {
            return xstrdup("");
        }
    }
    return db_catching_up(target.offset - reached.offset);
}

static char *measure(const struct db_instance *instance)
{
    STRV local = {0}, address = {0};
    char *problem = locate(instance, &local, &address);
    if (problem != NULL) {
        return problem;
    }
    SESSION session = open_session(instance);
    CAU_OWNED char *primary = query_info(&session, &address);
    if (primary == NULL) {
        return xstrdup(session.problem);
    }
    return field_is(primary, "role", "master")
               ? await_position(&session, &local, parse_position(primary, "master_repl_offset"))
               : xstrdup(DB_NOT_PRIMARY);
}

static bool lacks_pause(const struct db_instance *instance)
{
    SESSION session = open_session(instance);
    STRV local = {0};
    add_local_address(&local, instance);
    CAU_OWNED char *server = query(&session, &local, "info server", "redis_version:");
    CAU_OWNED char *version = db_field(wire_text(server), "redis_version");
    return server != NULL && strverscmp(version, "6.2") < 0;
}

static bool report_redis(const struct db_instance *instance, struct cau_text *report)
{
    CAU_OWNED char *socket = format_socket(instance);
    bool has_answered = db_report_local(instance, report, socket);
    if (has_answered && lacks_pause(instance)) {
        db_append_line(report, instance->service, PROBE_GAP,
                       "Redis before 6.2 cannot pause writes");
    }
    return has_answered;
}

/* ---- the handover ---- */

static char *pause_writes(const struct db_instance *instance, const struct strv *address, int fd)
{
    SESSION session = open_session(instance);
    for (bool is_first = true; !node_canceled(); is_first = false) {
        CAU_OWNED char *answer = query(&session, address, PAUSE, "OK\n");
        if (answer == NULL || (is_first && write(fd, &(char){DB_PAUSED}, 1) < 0)) {
            break;
        }
        poll(NULL, 0, RENEW_MS);
    }
    return xstrdup(wire_text(session.problem));
}

/* A primary that has been demoted keeps its position until it follows another. */
static enum db_role read_written(const struct db_instance *instance, const struct strv *address,
                                 struct db_position *ret)
{
    SESSION session = open_session(instance);
    CAU_OWNED char *info = query_info(&session, address);
    if (info == NULL) {
        return DB_SILENT;
    }
    *ret = parse_position(info, "master_repl_offset");
    return field_is(info, "role", "master") ? DB_WRITABLE : DB_READ_ONLY;
}

static void read_applied(const struct db_instance *instance, const struct strv *address,
                         struct db_position *ret)
{
    SESSION session = open_session(instance);
    CAU_OWNED char *info = query_info(&session, address);
    if (info != NULL && field_is(info, "role", "slave")) {
        *ret = parse_position(info, "slave_repl_offset");
    }
}

static const struct db_handover handover = {locate, pause_writes, read_written, read_applied};

const struct db_driver redis_driver = {
    .processes = {"redis-server", "valkey-server"},
    .parameters = {[CLIENT] = {"client_bin", NULL},
                   [CONFIG] = {"config", NULL},
                   [RUNDIR] = {"rundir", NULL},
                   [SOCKET] = {"socket_name", NULL}},
    .report = report_redis,
    .measure_replica = measure,
    .handover = &handover,
};
