/* This node's Patroni: its systemd unit, its interpreter and its configuration.
 *
 * A running Patroni is the main process of its unit, and /proc shows how it was started. For a
 * stopped one, the unit's ExecStart tells that. If ExecStart is a wrapper, PATRONI_SAVED does.
 *
 * A process can change what /proc shows of it. So whatever it names is run or written only with the
 * rights of its user, and a process of root is not read at all. */
#ifndef NODE_PATRONI_UNIT_H
#define NODE_PATRONI_UNIT_H

#include "real-backend/node/base/job.h"
#include "real-backend/node/base/json.h"

#include <sys/types.h>

#define PATRONI_SAVED NODE_STATE "/patroni" /* how Patroni ran before Caucus last stopped it */

struct patroni_unit {
    char *name; /* "patroni.service"; NULL if the node has no configured Patroni */
    char *program;
    char *path; /* of the configuration: a file or a directory */
    char *user;
    char *group;        /* the number of that user's own */
    char *directory;    /* its working directory; "" is the root */
    struct strv python; /* the interpreter and its options; empty: see the program's first line */
    struct strv environment;
    uid_t uid; /* who may write `path`: root if ExecStart names it, or else the process's user */
    bool is_wrapped;     /* ExecStart does not show the interpreter and the configuration */
    bool is_running;     /* a Patroni ran at the look-up, perhaps one that Caucus cannot use */
    char *config;        /* as Patroni reads it, in JSON; NULL: see `problem` */
    char *problem;       /* why this node cannot use the store; or NULL */
    bool is_unsupported; /* that is because of how the cluster is set up */
};

/* Returns the unit, which is looked up once in a process. A failure is retried after a while,
 * because an update may have caused it and a rollback may end it. That frees the earlier strings.
 */
const struct patroni_unit *patroni_unit(void);

/* Returns whether the node has a configured Patroni or, with `or_unusable`, any sign of one, such
 * as a unit that starts a container. The configuration is not read. */
bool patroni_is_installed(bool or_unusable);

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

/* Runs `systemctl VERB` on the unit, and writes PATRONI_SAVED before a stop. Returns NULL, or a
 * malloc'd message. */
char *patroni_systemctl(const char *verb);

/* Returns the id of the unit's main process, or 0. */
pid_t patroni_main_pid(void);

/* Makes Patroni read its configuration again, also if the unit has no ExecReload. Returns NULL, or
 * a malloc'd message. */
char *patroni_reload(void);

/* Returns the unit's ActiveState, malloc'd; "" if systemd does not answer. */
char *patroni_unit_state(void);

#endif
