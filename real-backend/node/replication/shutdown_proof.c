/* See shutdown_proof.h. */
#include "real-backend/node/replication/shutdown_proof.h"

#include "real-backend/node/replication/client.h"

#include <inttypes.h>
#include <limits.h>
#include <unistd.h>

#define RECORD_MAX  256 /* more than the checkpoint and a page header */
#define SEGMENT_MIN DB_MB

/* Returns the path of pg_waldump, which is beside the server's program; malloc'd, or NULL. */
static char *find_waldump(const char *data, bool is_old)
{
    CAU_OWNED char *pid = node_read("%s/postmaster.pid", data);
    CAU_OWNED char *link = node_path("/proc/%ld/exe", strtol(wire_text(pid), NULL, 10));
    char program[PATH_MAX] = "";
    const char *slash =
        readlink(link, program, sizeof program - 1) > 0 ? strrchr(program, '/') : NULL;
    return slash != NULL ? xasprintf("%.*s/%s", (int)(slash - program), program,
                                     is_old ? "pg_xlogdump" : "pg_waldump")
                         : NULL;
}

/* Returns the name of the latest history, malloc'd; NULL in the first timeline. */
static char *find_history(const char *wal)
{
    CAU_OWNED char *path = node_path("%s", wal);
    STRV names = {0};
    node_list_dir(path, &names);
    for (uint32_t i = names.count; i-- > 0;) {
        if (ends_with(names.list[i], ".history")) {
            return xstrdup(names.list[i]);
        }
    }
    return NULL;
}

/* Returns where the last timeline of a history ends. Its lines are "TIMELINE\tHIGH/LOW\tREASON". */
static uint64_t parse_switch_point(const char *history, unsigned long *ret_timeline)
{
    uint64_t point = 0;
    const char *line;
    for (size_t size; next_line(&history, &line, &size);) {
        const char *tab = memchr(line, '\t', size);
        if (tab != NULL) {
            *ret_timeline = strtoul(line, NULL, 10);
            point = postgres_parse_position(tab + 1);
        }
    }
    return point;
}

static void add_position(struct strv *argv, const char *option, uint64_t position)
{
    strv_addf(argv, "--%s=%" PRIX64 "/%" PRIX64, option, position >> 32, position & UINT32_MAX);
}

/* Returns the name of the oldest segment in the timeline of a history, malloc'd; or "". */
static char *find_first_segment(const char *path, const char *history)
{
    STRV names = {0};
    node_list_dir(path, &names);
    for (uint32_t i = 0; i < names.count; i++) {
        const char *name = names.list[i];
        if (strncmp(name, history, strcspn(history, ".")) == 0 && strchr(name, '.') == NULL) {
            return xstrdup(name);
        }
    }
    return xstrdup("");
}

/* Returns the timeline before this one if it ends with a shutdown, or else 0. The new timeline's
 * first segment begins with a copy of the former one's last records. */
static unsigned long find_predecessor(const struct postgres_server *server, const char *waldump,
                                      const char *wal, const char *history)
{
    CAU_OWNED char *text = node_read("%s/%s", wal, history), *path = node_path("%s", wal);
    unsigned long timeline = 0;
    uint64_t end = parse_switch_point(wire_text(text), &timeline);
    STRV argv = {0};
    postgres_begin_command(&argv, server);
    strv_add(&argv, waldump);
    strv_addf(&argv, "--path=%s", path);
    add_position(&argv, "start",
                 end - (end % SEGMENT_MIN < RECORD_MAX ? end % SEGMENT_MIN : RECORD_MAX));
    add_position(&argv, "end", end);
    /* Without a file's name, pg_waldump reads the segment size from any file, and fails if that is
     * one which the server has only allocated. */
    CAU_OWNED char *segment = find_first_segment(path, history);
    strv_add(&argv, segment);
    CAU_OWNED char *output = node_tool_output(
        (struct node_tool){.argv = (const char *const *)argv.list, .limit_ms = DB_QUERY_MS});
    CAU_OWNED char *last = db_field(wire_text(output), "rmgr");
    bool is_shutdown =
        starts_with(last, "XLOG ") && strstr(last, "desc: CHECKPOINT_SHUTDOWN") != NULL;
    return is_shutdown ? timeline : 0;
}

void shutdown_proof_report(struct cau_text *report, const struct postgres_server *server)
{
    const char *service = server->service, *data = server->data;
    bool is_old = node_has("%s/pg_xlog", data);
    CAU_OWNED char *wal = xasprintf("%s/%s", data, is_old ? "pg_xlog" : "pg_wal");
    CAU_OWNED char *waldump = find_waldump(data, is_old), *history = find_history(wal);
    if (waldump == NULL) {
        return;
    }
    cau_text_printf(report, "%s\t" PROBE_TIMELINE "\t%lu\n", service,
                    history != NULL ? strtoul(history, NULL, 16) : 1);
    if (access(waldump, X_OK) != 0) {
        cau_text_printf(report, "%s\t" PROBE_GAP "\t%s is missing\n", service, waldump);
    } else if (history != NULL) {
        cau_text_printf(report, "%s\t" PROBE_FOLLOWS "\t%lu\n", service,
                        find_predecessor(server, waldump, wal, history));
    }
}
