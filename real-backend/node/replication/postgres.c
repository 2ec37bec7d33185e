/* See postgres.h.
 *
 * A standby is in sync when it streams, has flushed what the primary had written a second ago, and
 * has little left to replay. The limit is a time, since under load a healthy standby is always some
 * bytes behind, and any number of bytes takes long on some link. So the primary's position is noted
 * once, and the standbys get a second to reach it. PostgreSQL's own flush_lag would not do: it
 * describes the last write that was confirmed, not the backlog. */
#include "real-backend/node/replication/postgres.h"

#include "core/util/clock.h"
#include "real-backend/node/base/job.h"
#include "real-backend/node/replication/probe.h"

#include <ctype.h>
#include <inttypes.h>
#include <poll.h>
#include <sys/stat.h>

#define MB           ((uint64_t)1 << 20)
#define FLUSH_SLACK  ((uint64_t)64 << 10) /* the last records may wait for the WAL writer */
#define REPLAY_SLACK (64 * MB)            /* replay delays a promotion, but loses nothing */
#define QUERY_MS     10000
#define DISCOVER_MS  60000
#define ERROR_MAX    200

/* The primary's position, or nothing on a standby; then a row for each of its standbys. */
#define QUERY(current, diff, flush, replay)                                                        \
    "select " diff "(" current "(), '0/0') where not pg_is_in_recovery();\n"                       \
    "select application_name, state, " diff "(" flush ", '0/0'), " diff "(" replay ", '0/0') "     \
    "from pg_stat_replication order by 1, 2;\n"

static const char query_10[] =
    QUERY("pg_current_wal_lsn", "pg_wal_lsn_diff", "flush_lsn", "replay_lsn");
static const char query_9[] =
    QUERY("pg_current_xlog_location", "pg_xlog_location_diff", "flush_location", "replay_location");

bool postgres_is_running(void)
{
    CAU_OWNED char *path = node_path("/proc");
    STRV pids = {0};
    node_list_dir(path, &pids);
    bool found = false;
    for (uint32_t i = 0; !found && i < pids.count; i++) {
        const char *pid = pids.list[i];
        CAU_OWNED char *name =
            isdigit((unsigned char)*pid) ? node_read("/proc/%s/comm", pid) : NULL;
        found = name != NULL &&
                (strstr(name, "postgres") != NULL || strstr(name, "postmaster") != NULL);
    }
    return found;
}

/* ---- one query ---- */

/* As the database's user, like the agents. An empty HOME makes psql look that user's up. The output
 * is malloc'd; NULL with a phrase in `reterr_why`. */
static char *run_query(const struct pg_instance *instance, gid_t group, const char *query,
                       char **reterr_why)
{
    CAU_OWNED char *gid = xasprintf("%u", (unsigned)group);
    CAU_OWNED char *password = xasprintf("PGPASSWORD=%s", instance->password);
    CAU_OWNED char *libs = xasprintf("LD_LIBRARY_PATH=%s", instance->libs);
    CAU_OWNED char *host = pg_instance_host(instance);
    const char *const env[] = {"PGCONNECT_TIMEOUT=5", "PGAPPNAME=caucus", password, NULL};
    const char *const argv[] = {"setpriv",
                                "--reuid",
                                instance->user,
                                "--regid",
                                gid,
                                "--init-groups",
                                "env",
                                "HOME=",
                                libs,
                                instance->psql,
                                "-qXAtw",
                                "-F\t",
                                "--set=ON_ERROR_STOP=1",
                                "--host",
                                host,
                                "--port",
                                instance->port,
                                "--username",
                                instance->user,
                                "--dbname",
                                instance->database,
                                NULL};
    NODE_TOOL tool = {.argv = argv, .env = env, .input = query, .limit_ms = QUERY_MS};
    int rc = node_tool_run(&tool);
    if (rc == 0 && tool.status == 0) {
        return node_tool_take(&tool);
    }
    const char *error = rc != 0 ? strerror(-rc) : tool.timed_out ? "no answer" : tool.errors;
    const char *own = strstr(error, "psql: "); /* it may warn of its directory first */
    error = own != NULL ? own : error;
    size_t size = strcspn(error, "\t\r\n");
    *reterr_why = xasprintf("%.*s", (int)(size < ERROR_MAX ? size : ERROR_MAX), error);
    return NULL;
}

/* ---- the verdict ---- */

/* Rounded down to a power of two, so that the report seldom changes. */
static void append_amount(struct cau_text *report, uint64_t bytes)
{
    uint64_t floor = 1;
    while (floor * 2 <= bytes / MB) {
        floor *= 2;
    }
    cau_text_printf(report, "%s %" PRIu64 " MB", bytes < MB ? "under" : "over", floor);
}

static uint64_t distance(uint64_t target, const char *position)
{
    uint64_t reached = strtoull(position, NULL, 10);
    return reached < target ? target - reached : 0;
}

/* Appends the line for one row. True: this standby streams, and has yet to reach the target. */
static bool append_standby(struct cau_text *report, const char *service, char *row, uint64_t target)
{
    const char *name = strsep(&row, "\t"), *state = strsep(&row, "\t"), *flush = strsep(&row, "\t");
    if (row == NULL || strcmp(name, PROBE_ANY) == 0) {
        return false;
    }
    bool streams = strcmp(state, "streaming") == 0;
    uint64_t unflushed = distance(target, flush), unreplayed = distance(target, row);
    cau_text_printf(report, "%s\t%s\t", service, name);
    if (*state == '\0') {
        cau_text_say(report,
                     "cannot be checked: the database user is not allowed to see its state");
    } else if (*flush == '\0' || (!streams && unflushed <= FLUSH_SLACK)) {
        cau_text_printf(report, "is not streaming yet (%s)", state);
    } else if (unflushed > FLUSH_SLACK) {
        cau_text_say(report, "is catching up, ");
        append_amount(report, unflushed);
        cau_text_say(report, " behind");
    } else if (unreplayed > REPLAY_SLACK) {
        cau_text_say(report, "has ");
        append_amount(report, unreplayed);
        cau_text_say(report, " left to replay");
    }
    cau_text_say(report, "\n");
    return streams && unflushed > FLUSH_SLACK;
}

/* Appends the lines for a query's output. The first output sets `*target`. True: it is worth asking
 * again in a moment. */
static bool append_standbys(struct cau_text *report, const char *service, char *output,
                            uint64_t *target)
{
    const char *position = strsep(&output, "\n");
    bool primary = *position != '\0' && strchr(position, '\t') == NULL, again = false;
    cau_text_printf(report, "%s\t" PROBE_ANY "\t%s\n", service,
                    primary ? "is not connected to the primary"
                            : "cannot be checked: the promoted instance is in recovery");
    *target = *target != 0 ? *target : strtoull(position, NULL, 10);
    while (primary && output != NULL) {
        again = append_standby(report, service, strsep(&output, "\n"), *target) || again;
    }
    return again;
}

static void append_unknown(struct cau_text *report, const char *service, const char *why)
{
    cau_text_printf(report, "%s\t" PROBE_ANY "\tcannot be checked: %s\n", service, why);
}

static void append_instance(struct cau_text *report, struct pg_instance *instance)
{
    static const int pauses_ms[] = {0, 200, 800};
    CAU_OWNED char *version = node_read("%s/PG_VERSION", instance->data);
    CAU_OWNED char *path = node_path("%s", instance->data);
    struct stat about;
    instance->answered = false;
    if (version == NULL || stat(path, &about) < 0) {
        return; /* it belongs to other nodes */
    }
    if (!node_has("%s/postmaster.pid", instance->data)) {
        append_unknown(report, instance->service, "the primary is not running");
        return;
    }
    const char *query = strtol(version, NULL, 10) < 10 ? query_9 : query_10;
    uint64_t target = 0;
    bool again = true;
    CAU_TEXT(lines);
    for (size_t i = 0; again && i < ARRAY_SIZE(pauses_ms); i++) {
        poll(NULL, 0, pauses_ms[i]);
        CAU_OWNED char *why = NULL, *output = run_query(instance, about.st_gid, query, &why);
        cau_text_clear(&lines);
        instance->answered = output != NULL;
        again = output != NULL && append_standbys(&lines, instance->service, output, &target);
        if (output == NULL) {
            append_unknown(&lines, instance->service, why);
        }
    }
    cau_text_add(report, lines.data, lines.size);
}

void postgres_report(struct postgres *postgres, struct cau_text *report)
{
    struct pg_instances *instances = &postgres->instances;
    bool discovered =
        clock_monotonic_ms() >= postgres->discover_at && pg_instances_discover(instances);
    if (discovered) {
        postgres->discover_at = clock_monotonic_ms() + DISCOVER_MS;
    } else if (postgres->discover_at == 0) {
        append_unknown(report, PROBE_ANY, "Pacemaker does not answer on the primary's node");
    }
    for (uint32_t i = 0; i < instances->count; i++) {
        struct pg_instance *instance = &instances->list[i];
        if (!instance->loaded || (discovered && !instance->answered)) {
            pg_instance_load(instance); /* its parameters may have changed */
        }
        if (!instance->loaded) {
            append_unknown(report, instance->service, "crm_resource does not show its parameters");
        } else if (instance->replicates) {
            append_instance(report, instance);
        }
    }
}

void postgres_clear(struct postgres *postgres)
{
    pg_instances_clear(&postgres->instances);
    *postgres = (struct postgres){0};
}
