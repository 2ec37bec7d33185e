/* See postgres_work.h. */
#include "real-backend/node/replication/postgres_work.h"

#include "core/util/clock.h"
#include "real-backend/node/replication/client.h"

#define YEAR_MS  ((cau_msec)365 * 24 * 3600 * 1000)
#define POSITION "position" /* the primary's, and then the oldest that a consumer has confirmed */

/* Each row is a subject and its value. pgBackRest and pg_dump are known by their names, and other
 * backup tools by their last statement. A shutdown waits for a consumer's flush position, or for
 * its write position if it reports no other. */
static const char query[] =
    "select '" PROBE_WORK "', 'a base backup (process ' || pid || ')' "
    "from pg_stat_replication where state = 'backup';\n"
    "select '" PROBE_WORK "', 'a backup' || coalesce(' by ' || tool, '') "
    "|| ' (process ' || pid || ')' from pg_stat_activity, "
    "substring(application_name from '(?i)^(pg_dump|pgbackrest(?= .backup))') tool "
    "where application_name <> 'caucus' and (tool is not null "
    "or query ~* '^\\s*select.*pg_(backup_start|start_backup)\\s*\\(');\n"
    "select '" PROBE_WORK "', 'an old transaction (process ' || pid || ')' from pg_stat_activity "
    "where backend_type = 'client backend' and application_name <> 'caucus' "
    "and xact_start < now() - interval '1 ms' "
    "* case when pg_is_in_recovery() then :standby_age else :primary_age end "
    "order by xact_start limit 1;\n"
    "select '" POSITION "', (pg_current_wal_flush_lsn() - '0/0') || ' ' || "
    "(coalesce(flush_lsn, write_lsn, '0/0') - '0/0') || ' ' || slot_name "
    "from pg_stat_replication join pg_replication_slots on pid = active_pid "
    "where slot_type = 'logical' and not pg_is_in_recovery() "
    "order by coalesce(flush_lsn, write_lsn, '0/0') limit 1;\n"
    /* The first position of the oldest segment. Patroni may copy a slot without its WAL. */
    "select (overlay(min(substr(name, 9)) placing '/0' from 9 for 8)::pg_lsn - '0/0') "
    "+ ('x' || substr(min(substr(name, 9)), 9))::bit(32)::int "
    "* pg_size_bytes(current_setting('wal_segment_size')) as kept "
    "from pg_ls_waldir() where name ~ '^[0-9A-F]{24}$' \\gset\n"
    "select '" PROBE_LOG_KEPT "', :kept where not pg_is_in_recovery();\n"
    "select '" PROBE_SLOT "', slot_name from pg_replication_slots s where slot_type = 'logical' "
    "and not temporary and restart_lsn - '0/0' >= :kept "
    "and to_json(s) ->> 'conflicting' is distinct from 'true' order by 2;\n"
    /* Without a slot, a server keeps what wal_keep_size or wal_keep_segments says. */
    "select '" PROBE_SLOT_IDLE "', slot_name from pg_replication_slots where slot_type = 'logical' "
    "and not active and case when not pg_is_in_recovery() "
    "then pg_current_wal_lsn() - restart_lsn > greatest(16 * 2 ^ 20, "
    "pg_size_bytes(current_setting('wal_keep_size', true)), "
    "current_setting('wal_keep_segments', true)::int * 16 * 2 ^ 20) end order by 2;\n"
    /* A standby has a receive position only once it has used up the WAL of its own. */
    "select '" PROBE_LOG_WANTED "', greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn()) "
    "- '0/0' where pg_is_in_recovery() and pg_last_wal_receive_lsn() is not null "
    "and current_setting('restore_command', true) = '' "
    "and not exists (select from pg_stat_wal_receiver where status = 'streaming');\n";

/* The position that the consumers of one server are to confirm next. */
struct consumers {
    uint64_t server; /* a hash of its data directory */
    uint64_t target;
    cau_msec since;
    bool keep_up; /* they have confirmed the previous target in time */
};

static struct consumers *find_consumers(const char *data, uint64_t position)
{
    static struct consumers *list;
    static uint32_t count;
    uint64_t server = wire_hash(WIRE_HASH_START, data, strlen(data));
    for (uint32_t i = 0; i < count; i++) {
        if (list[i].server == server) {
            return &list[i];
        }
    }
    *ARRAY_APPEND(list, count) = (struct consumers){server, position, clock_monotonic_ms(), false};
    return &list[count - 1];
}

/* Judges the row POSITION. A lag in bytes would not do: one unconfirmed byte holds up a shutdown,
 * while a healthy consumer of a busy primary is always some bytes behind. */
static void report_consumer(const struct postgres_server *server, char *row,
                            struct cau_text *report)
{
    uint64_t position = strtoull(row, &row, 10), confirmed = strtoull(row, &row, 10);
    struct consumers *consumers = find_consumers(server->data, position);
    cau_msec now = clock_monotonic_ms();
    bool is_late = now - consumers->since > POSTGRES_CONSUMER_MS;
    if (confirmed >= consumers->target) {
        *consumers =
            (struct consumers){consumers->server, position, now, !is_late || confirmed >= position};
    } else if (is_late) {
        consumers->keep_up = false;
    }
    if (!consumers->keep_up) {
        CAU_OWNED char *work = xasprintf("a logical consumer that is behind (slot%s)", row);
        db_append_line(report, server->service, PROBE_WORK, work);
    }
}

static void report_work(const struct postgres_server *server, cau_msec age, struct cau_text *report)
{
    CAU_OWNED char *version = node_read("%s/PG_VERSION", server->data), *why = NULL;
    if (strtol(wire_text(version), NULL, 10) < 10) {
        return;
    }
    CAU_OWNED char *script = xasprintf(
        "\\set standby_age %lld\n\\set primary_age %lld\n%s", (long long)cau_msec_min(age, YEAR_MS),
        (long long)cau_msec_min(age, POSTGRES_OLD_TRANSACTION_MS), query);
    CAU_OWNED char *output = postgres_query(server, script, &why);
    CAU_OWNED char *status = node_read("%s/postmaster.pid", server->data);
    if (output == NULL && status != NULL && strstr(status, "\nstopping") == NULL) {
        CAU_OWNED char *work = xasprintf(POSTGRES_UNKNOWN_WORK " (%s)", probe_skip_prefix(why));
        db_append_line(report, server->service, PROBE_WORK, work);
    }
    for (char *rest = output, *value; (value = strsep(&rest, "\n")) != NULL;) {
        const char *subject = strsep(&value, "\t");
        if (value != NULL && streq(subject, POSITION)) {
            report_consumer(server, value, report);
        } else if (value != NULL) {
            db_append_line(report, server->service, subject, value);
        }
    }
}

void postgres_report_work(const struct postgres_server *server, struct cau_text *report)
{
    report_work(server, CAU_NEVER, report);
}

char *postgres_find_work(const struct postgres_server *server, cau_msec age)
{
    CAU_TEXT(report);
    report_work(server, age, &report);
    CAU_OWNED char *key = xasprintf("%s\t%s\t", server->service, PROBE_WORK);
    const char *line = strstr(wire_text(report.data), key);
    return line != NULL ? xstrndup(line + strlen(key), strcspn(line + strlen(key), "\n")) : NULL;
}
