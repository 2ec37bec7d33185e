/* This node's Patroni: its systemd unit, and the configuration that the unit starts it with. */
#ifndef NODE_PATRONI_UNIT_H
#define NODE_PATRONI_UNIT_H

#include "real-backend/node/base/job.h"
#include "real-backend/node/base/json.h"

struct patroni_unit {
    char *name;    /* "patroni.service"; NULL if the node has no configured Patroni */
    char *program; /* patronictl is beside it */
    char *path;    /* of the configuration: a file or a directory */
    char *user;
    struct strv environment;
    char *config;        /* as Patroni reads it, in JSON; NULL: see `problem` */
    char *problem;       /* why this node cannot use the store; or NULL */
    bool is_unsupported; /* that is because of how the cluster is set up */
};

/* Returns the unit, which is looked up once in a process. A failure is retried after a while,
 * because an update may have caused it and a rollback may end it. That frees the earlier strings.
 */
const struct patroni_unit *patroni_unit(void);

/* Returns whether the node has a configured Patroni. Its configuration is not read. */
bool patroni_is_installed(void);

/* Reads the configuration anew, with Patroni's own code. Returns it as malloc'd JSON, or NULL with
 * a message. */
char *patroni_read_config(const struct patroni_unit *unit, char **reterr_why);

/* Returns a setting such as "postgresql.data_dir", malloc'd; "" if it is not set. */
char *patroni_setting(const char *path);

/* Returns the path of one of PostgreSQL's programs, as Patroni finds it; malloc'd. */
char *patroni_postgres_program(const char *name);

/* Runs a command as Patroni's user, with the unit's environment. The caller clears the tool. */
void patroni_run(struct node_tool *ret, const struct patroni_unit *unit, const struct strv *command,
                 cau_msec limit_ms);

/* Runs a script in Patroni's own Python, with one argument. Returns false if there is none. */
bool patroni_run_python(struct node_tool *ret, const struct patroni_unit *unit, const char *script,
                        const char *argument);

/* Runs patronictl, whose exit code means little. Returns its last message, malloc'd. */
char *patroni_control(const struct strv *arguments, cau_msec limit_ms);

/* Returns the last line of a tool's messages without the configuration's passwords; malloc'd. */
char *patroni_describe_failure(const struct node_tool *tool);

/* Runs `systemctl VERB` on the unit. Returns NULL, or a malloc'd message. */
char *patroni_systemctl(const char *verb);

/* Makes Patroni read its configuration again, also if the unit has no ExecReload. Returns NULL, or
 * a malloc'd message. */
char *patroni_reload(void);

/* Returns the unit's ActiveState, malloc'd; "" if systemd does not answer. */
char *patroni_unit_state(void);

#endif
