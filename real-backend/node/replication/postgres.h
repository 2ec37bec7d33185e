/* What others need of the drivers for PostgreSQL. */
#ifndef NODE_REPLICATION_POSTGRES_H
#define NODE_REPLICATION_POSTGRES_H

#include "real-backend/node/replication/instances.h"

/* Returns the data directory of a loaded instance. */
const char *postgres_data_directory(const struct db_instance *instance);

/* Returns whether the server in that data directory runs, or would start, as a standby. */
bool postgres_is_standby(const char *data);

/* How to query a server. No text is NULL. */
struct postgres_server {
    const char *service; /* for the report */
    const char *data;    /* its data directory */
    const char *user;    /* of the system, as whom psql runs */
    const char *group;   /* NULL: that of the data directory */
    const char *psql, *libraries;
    const char *host; /* "": psql's default */
    const char *port, *login, *password, *database;
    struct strv environment;       /* further variables */
    struct cau_pool pool;          /* owns those texts that are not borrowed */
    bool adapts_synchronous_names; /* its manager takes a standby that stops out of that setting */
};
void postgres_server_clear(struct postgres_server *server);
#define POSTGRES_SERVER(name) CAU_AT_END(postgres_server_clear) struct postgres_server name = {0}

/* Calls `visit` for each PostgreSQL that the cluster manages on this node, running or not. */
typedef void postgres_visitor(const struct postgres_server *server, void *context);
void postgres_visit_servers(enum cluster_kind kind, postgres_visitor *visit, void *context);

/* Runs psql on the tool's input, like node_tool_run(). */
int postgres_run(const struct postgres_server *server, struct node_tool *tool);

/* Runs a script of psql. Returns its rows with tabs between the fields, malloc'd; or NULL, with a
 * PROBLEM in `reterr_why`. */
char *postgres_query(const struct postgres_server *server, const char *query, char **reterr_why);

/* As db_driver.report. */
bool postgres_report(const struct postgres_server *server, struct cau_text *report);

/* As db_driver.measure_replica. */
char *postgres_measure_standby(const struct postgres_server *server);

/* Adds the words that run the rest of a command as the database's user, like the agents. */
void postgres_begin_command(struct strv *argv, const struct postgres_server *server);

/* Parses a position in the WAL, "HIGH/LOW". Returns 0 for any other text. */
uint64_t postgres_parse_position(const char *text);

#endif
