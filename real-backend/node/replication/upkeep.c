/* See upkeep.h. */
#include "real-backend/node/replication/upkeep.h"

#include "real-backend/node/packages/packages.h"
#include "real-backend/node/patroni/unit.h"
#include "real-backend/node/replication/client.h"
#include "real-backend/node/replication/patroni.h"

#define NOTE          "postgresql"
#define RESTARTED_FOR NODE_STATE "/postgresql-restart" /* the settings of the last such restart */

/* Rows: NAME=VALUE; the name's line in pg_controldata; whether Patroni's command line overrides the
 * value. The settings for recovery are Patroni's own, and seem to be pending after a promotion. */
static const char settings_query[] =
    "set search_path = pg_catalog;\n"
    "select s.name || '=' || regexp_replace(coalesce(f.setting, 'default'), '[^!-~]', '', 'g'), "
    "replace(s.name, 'transaction', 'xact') || ' setting:', "
    "s.source = 'command line' and f.sourcefile ~ 'auto[.]conf$' "
    "from pg_settings s left join lateral (select * from pg_file_settings "
    "where lower(name) = lower(s.name) order by seqno desc limit 1) f on true "
    "where s.pending_restart and s.name !~ '^(recovery_|primary_|restore_command)' order by 1;\n";

/* On a primary, a value for --dbname for each database. A name that psql would take for a
 * connection string, or that cannot be printed as it is, becomes a percent-encoded URI. */
static const char databases_query[] =
    "set search_path = pg_catalog;\n"
    "select 'database', case when datname ~ '^[!-~]+( [!-~]+)*$' and datname !~ '[=:`]' "
    "then datname::text else 'postgresql:///' || "
    "regexp_replace(encode(namesend(datname), 'hex'), '..', E'%\\\\&', 'g') end "
    "from pg_database where datallowconn and datconnlimit <> -2 and not pg_is_in_recovery() "
    "order by 2;\n";

/* At most one row: the extensions with their versions, and the statements that update them. */
static const char extensions_query[] =
    "set search_path = pg_catalog;\n"
    "select string_agg(format('%s %s (now %s)', name, installed_version, default_version), ', ' "
    "order by name), string_agg(format('ALTER EXTENSION %I UPDATE', name), '; ' order by name) "
    "from pg_available_extensions where installed_version <> default_version having count(*) > 0;";

static bool is_running(const struct postgres_server *server)
{
    return node_has("%s/postmaster.pid", server->data);
}

/* ---- settings ---- */

static char *read_control_file(const struct postgres_server *server)
{
    CAU_OWNED char *program = patroni_postgres_program("pg_controldata");
    STRV argv = {0};
    postgres_begin_command(&argv, server);
    strv_add(&argv, "LC_ALL=C");
    strv_add(&argv, program);
    strv_add(&argv, server->data);
    return node_tool_output(
        (struct node_tool){.argv = (const char *const *)argv.list, .limit_ms = DB_QUERY_MS});
}

/* Returns why a turn would not apply the setting of a row, with the remedy; or NULL.
 *
 * Patroni starts a replica with at least the limits that the control file records for the primary,
 * and after a switchover the former primary is a replica too. */
static const char *find_obstacle(const struct postgres_server *server, const char *setting,
                                 char *row)
{
    CAU_OWNED char *control = read_control_file(server), *restarted = node_read(RESTARTED_FOR);
    CAU_OWNED char *recorded = db_field(wire_text(control), strsep(&row, "\t"));
    STRV earlier = {0};
    strv_split(&earlier, wire_text(restarted), " ");
    if (streq(row, "t")) {
        return "Patroni overrides ALTER SYSTEM for it; reset it there, and use `patronictl "
               "edit-config`";
    }
    if (*recorded != '\0' &&
        strtol(recorded, NULL, 10) > strtol(strchr(setting, '=') + 1, NULL, 10)) {
        return "a lower limit needs a restart of the primary without a switchover; use `patronictl "
               "restart` for the primary, and then run again";
    }
    return strv_contains(&earlier, setting)
               ? "the last restart has not applied it; look for a conflict in pg_file_settings, "
                 "and then use `patronictl restart`"
               : NULL;
}

/* Returns the pending settings that a turn would apply, as NAME=VALUE between blanks; malloc'd.
 * Each of the others gets a note. NULL, with a message, if the server does not answer. */
static char *list_pending(struct node_job *job, const struct postgres_server *server,
                          char **reterr_why)
{
    CAU_OWNED char *rows = postgres_query(server, settings_query, reterr_why);
    CAU_TEXT(settings);
    for (char *rest = rows, *row; (row = strsep(&rest, "\n")) != NULL;) {
        const char *setting = strsep(&row, "\t");
        if (row == NULL || strchr(setting, '=') == NULL) {
            continue;
        }
        const char *obstacle = find_obstacle(server, setting, row);
        if (obstacle != NULL) {
            CAU_OWNED char *text = xasprintf("%s is not in effect: %s", setting, obstacle);
            node_say_note(job, NOTE, text);
        } else {
            cau_text_item(&settings, " ", "%s", setting);
        }
    }
    return rows != NULL ? xstrdup(settings.data) : NULL;
}

static bool is_selection(const struct plugin_request *scan)
{
    static const char *const names[] = {"Query",    "Require",  "Repositories",
                                        "Advisory", "Severity", PLUGIN_UNDO};
    for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
        if (!streq(plugin_argument(scan, names[i], "*"), "*")) {
            return true;
        }
    }
    return scan->packages.list_installed || streq(plugin_argument(scan, "Select", ""), "security");
}

void upkeep_offer_restart(struct node_job *job, const struct plugin_request *scan)
{
    POSTGRES_SERVER(server);
    if (job->kind != KIND_PATRONI || is_selection(scan) || !patroni_describe_server(&server) ||
        !is_running(&server)) {
        return;
    }
    CAU_OWNED char *why = NULL, *settings = list_pending(job, &server, &why);
    if (*wire_text(settings) != '\0') {
        CAU_OWNED char *text = xasprintf("PostgreSQL needs a restart for %s", settings);
        node_say_note(job, NOTE, text);
        node_say_update(job, &(struct wire_update){.id = POSTGRES_RESTART_ID,
                                                   .title = "applies changed settings",
                                                   .description = settings,
                                                   .previous = "" /* keeps it by node */});
    }
}

void upkeep_answer_restart(struct node_job *job, const struct wire_update *update)
{
    POSTGRES_SERVER(server);
    struct wire_update result = {.id = update->id, .outcome = CAU_UPDATE_SUCCEEDED};
    if (job->request->verb == WIRE_INSTALL) {
        if (patroni_describe_server(&server) && !is_running(&server)) {
            node_write(RESTARTED_FOR, wire_text(update->description));
        } else {
            result.outcome = CAU_UPDATE_FAILED;
            result.description = "the drain has not stopped PostgreSQL";
        }
    }
    node_say_update(job, &result);
}

/* ---- extensions ---- */

static char *build_psql_command(const struct postgres_server *server, const char *statements)
{
    const char *const options[][2] = {{"runuser -u ", server->user}, {" -- ", server->psql},
                                      {" -h ", server->host},        {" -p ", server->port},
                                      {" -U ", server->login},       {" -d ", server->database},
                                      {" -c ", statements}};
    CAU_TEXT(command);
    for (size_t i = 0; i < ARRAY_SIZE(options); i++) {
        if (*options[i][1] != '\0') {
            cau_text_say(&command, options[i][0]);
            cau_text_word(&command, options[i][1]);
        }
    }
    return cau_text_take(&command);
}

static void report_failure(struct node_job *job, const char *subject, const char *problem)
{
    if (problem != NULL) {
        CAU_OWNED char *text = xasprintf("%s %s", subject, problem);
        node_say_note(job, NOTE, text);
    }
}

static void report_extensions(struct node_job *job, struct postgres_server server, const char *name)
{
    server.database = name;
    CAU_OWNED char *why = NULL, *row = postgres_query(&server, extensions_query, &why);
    CAU_OWNED char *subject = xasprintf("the extensions of the database %s", name);
    char *rest = row;
    const char *versions = strsep(&rest, "\t"), *statements = strsep(&rest, "\n");
    if (starts_with(wire_text(statements), "ALTER ")) {
        CAU_OWNED char *command = build_psql_command(&server, statements);
        CAU_OWNED char *text =
            xasprintf("the database %s has outdated extensions: %s; `%s` updates them", name,
                      versions, command);
        node_say_note(job, NOTE, text);
    }
    report_failure(job, subject, why);
}

static void report_server(const struct postgres_server *server, void *job)
{
    if (!is_running(server)) {
        return;
    }
    CAU_OWNED char *why = NULL, *settings = ((struct node_job *)job)->kind == KIND_PATRONI
                                                ? list_pending(job, server, &why)
                                                : NULL;
    if (*wire_text(settings) != '\0') {
        CAU_OWNED char *text = xasprintf("PostgreSQL still needs a restart for %s", settings);
        node_say_note(job, NOTE, text);
    }
    CAU_OWNED char *rows = why == NULL ? postgres_query(server, databases_query, &why) : NULL;
    for (char *rest = rows, *row; (row = strsep(&rest, "\n")) != NULL;) {
        const char *name = skip_prefix(row, "database\t");
        if (name != NULL) {
            report_extensions(job, *server, name);
        }
    }
    report_failure(job, "PostgreSQL", why);
}

void upkeep_report(struct node_job *job)
{
    postgres_visit_servers(job->kind, report_server, job);
}

/* ---- collations ---- */

static void find_data(const struct postgres_server *server, void *found)
{
    *(bool *)found |= node_has("%s/PG_VERSION", server->data);
}

void upkeep_check_collations(struct node_job *job, const struct wire_update *update)
{
    static const char *const names[] = {"libc6", "libc6:*", "glibc", "glibc.*"};
    const char *old = wire_text(update->previous), *version = wire_text(update->version);
    bool has_data = false;
    if (update->outcome == CAU_UPDATE_OFFERED && *old != '\0' &&
        pkg_fits_one(names, ARRAY_SIZE(names), wire_text(update->name)) &&
        pkg_changes_upstream(old, version)) {
        postgres_visit_servers(job->kind, find_data, &has_data);
    }
    if (has_data) {
        CAU_OWNED char *text = xasprintf(
            "PostgreSQL's indexes on text may need REINDEX, because collations can differ "
            "once glibc changes from %s to %s",
            old, version);
        node_say_note(job, PLUGIN_COLLATIONS, text);
    }
}
