/* See keep_wal.h. */
#include "real-backend/node/patroni/keep_wal.h"

#include "core/util/clock.h"
#include "real-backend/node/base/note.h"
#include "real-backend/node/patroni/keys.h"
#include "real-backend/node/replication/patroni.h"

#include <inttypes.h>
#include <signal.h>
#include <sys/statvfs.h>

#define LIMIT_MS ((cau_msec)24 * 3600 * 1000)
#define BEGIN_MS 60000 /* for the drain to be recorded */
#define READ_MS  4000  /* between two reads of the document */

#define SENDER "from pg_stat_replication where application_name = convert_from(:member, 'UTF8')"

/* Begins at the member's own position. PostgreSQL can do that from version 12. A copy of a slot
 * with an xmin would hold up VACUUM. */
static const char copy_slot[] =
    "select from pg_replication_slots, pg_copy_physical_replication_slot(slot_name, :'slot', true) "
    "where slot_type = 'physical' and xmin is null and catalog_xmin is null "
    "and active_pid = (select min(pid) " SENDER " and state <> 'backup');\n";

/* Begins at the last checkpoint otherwise. Nothing is kept for a member that does not stream. Then
 * psql prints "t" each second unless the member still needs the slot. */
static const char hold_slot[] =
    "select count(*) = 0 as is_missing from pg_replication_slots where slot_name = :'slot' "
    "and active_pid = pg_backend_pid() \\gset\n"
    "select pg_create_physical_replication_slot(:'slot', true, true) where :'is_missing' "
    "and (pg_is_in_recovery() or exists (select " SENDER "));\n"
    "select pg_is_in_recovery() or exists (select " SENDER " and state = 'streaming') "
    "or not exists (select from pg_replication_slots where slot_name = :'slot') \\watch 1\n";

struct keeper {
    const char *node, *wal;
    uint64_t space_min; /* in bytes */
    cau_msec begins_by, read_at;
    bool is_full;
};

/* Returns the free bytes of the file system, or 0 if they are not known. */
static uint64_t measure_space(const char *path)
{
    struct statvfs about;
    return statvfs(path, &about) == 0 ? (uint64_t)about.f_bavail * about.f_frsize : 0;
}

static bool is_turn_over(struct keeper *keeper)
{
    PATRONI_KEYS(keys);
    struct node_store store;
    if (clock_monotonic_ms() < keeper->read_at || !patroni_keys_read(&keys)) {
        return false;
    }
    keeper->read_at = clock_monotonic_ms() + READ_MS;
    CAU_OWNED char *why = patroni_store_parse(keys.document, &store, &keys.pool);
    const struct store_node *node = why == NULL ? patroni_find_node(&store, keeper->node) : NULL;
    if (node != NULL && (*node->by != '\0' || *node->ban != '\0')) {
        keeper->begins_by = 0;
        return false;
    }
    return clock_monotonic_ms() >= keeper->begins_by;
}

static void on_line(void *context, const char *line, size_t size)
{
    struct keeper *keeper = context;
    keeper->is_full |= measure_space(keeper->wal) <= keeper->space_min;
    if (keeper->is_full || (size == 1 && *line == 't' && is_turn_over(keeper))) {
        raise(SIGTERM); /* this cancels the job, and ends psql */
    }
}

void patroni_keep_wal(struct node_job *job)
{
    const char *member = wire_text(job->request->name);
    POSTGRES_SERVER(server);
    if (patroni_describe_server(&server)) {
        CAU_OWNED char *version = node_read("%s/PG_VERSION", server.data);
        CAU_OWNED char *wal = node_path("%s/pg_wal", server.data);
        CAU_OWNED char *encoded = wire_base64(member, strlen(member));
        CAU_OWNED char *script = xasprintf(
            "\\set slot caucus_%" PRIx64 "\n\\set member 'decode(''%s'', ''base64'')'\n%s%s",
            wire_hash(WIRE_HASH_START, member, strlen(member)), encoded,
            strtol(wire_text(version), NULL, 10) >= 12 ? copy_slot : "", hold_slot);
        struct keeper keeper = {.node = wire_text(job->request->node),
                                .wal = wal,
                                .space_min = measure_space(wal) / 2,
                                .begins_by = clock_monotonic_ms() + BEGIN_MS};
        NODE_TOOL tool = {.input = script, .limit_ms = LIMIT_MS, .line = on_line, .ctx = &keeper};
        postgres_run(&server, &tool);
        const char *error = strstr(wire_text(tool.errors), "ERROR:");
        if (keeper.is_full || (error != NULL && strstr(error, "already exists") == NULL)) {
            const char *why = keeper.is_full ? "half of the free disk space is used up" : error;
            CAU_OWNED char *note =
                xasprintf("keeps no WAL for %s: %.*s", member, (int)strcspn(why, "\n"), why);
            node_note(note);
        }
    }
    node_say_ok(job);
}
