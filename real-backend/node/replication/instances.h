/* The replicated databases that Pacemaker manages, and the drivers that measure them. */
#ifndef NODE_REPLICATION_INSTANCES_H
#define NODE_REPLICATION_INSTANCES_H

#include "real-backend/node/base/job.h"

#define DB_PARAMETERS_MAX 12

struct db_instance {
    char *service; /* the primitive's id */
    char *agent;   /* "ocf:heartbeat:redis"; the type alone for another class */
    const struct db_driver *driver;
    char *values[DB_PARAMETERS_MAX]; /* of the driver's parameters; none is NULL once loaded */
    bool loaded;
    bool answered; /* the last query with these values succeeded */
};

struct db_parameter {
    const char *name;     /* NULL: the agent has no such parameter */
    const char *fallback; /* NULL: the default in the agent's metadata */
};

/* Offsets can be compared only within one log. */
struct db_position {
    uint64_t log, offset;
};

enum db_role { DB_SILENT, DB_WRITABLE, DB_READ_ONLY };

#define DB_PAUSED '\n'

/* What a handover needs of a database, on the node of a replica [SPEC 9.27]. An address is the
 * options with which the database's client reaches a server. */
struct db_handover {
    /* Finds both addresses. Returns NULL, or the replica's PROBLEM, malloc'd. */
    char *(*locate)(const struct db_instance *instance, struct strv *local, struct strv *primary);
    /* Stops the server's writes, writes DB_PAUSED to `fd`, and keeps them stopped until the process
     * is canceled. They resume within seconds of its end. Returns why it has ended, malloc'd. */
    char *(*pause)(const struct db_instance *instance, const struct strv *address, int fd);
    /* Both leave `ret` alone unless they get a position. */
    enum db_role (*read_written)(const struct db_instance *instance, const struct strv *address,
                                 struct db_position *ret);
    void (*read_applied)(const struct db_instance *instance, const struct strv *address,
                         struct db_position *ret);
};

/* Measures one kind of database. core/services/agents.def assigns the drivers to agents. */
struct db_driver {
    const char *processes[2]; /* the server's process name contains one of these */
    struct db_parameter parameters[DB_PARAMETERS_MAX];
    bool slow; /* its client takes seconds of processor time, so it is asked less often */
    /* Appends the instance's lines (probe.h). Returns false if the server did not answer. */
    bool (*report)(const struct db_instance *instance, struct cau_text *report);
    /* Returns the PROBLEM of this node's replica, malloc'd. NULL for a database without a primary.
     */
    char *(*measure_replica)(const struct db_instance *instance);
    const struct db_handover *handover; /* NULL: it needs none */
};

#define MEASURED(type, software, driver, ...) extern const struct db_driver driver##_driver;
#define AGENT(...)
#include "core/services/agents.def"
#undef MEASURED
#undef AGENT

/* Starts as zeroes. */
struct db_instances {
    struct db_instance *list;
    uint32_t count;
    cau_msec discover_at; /* when to read the CIB again; 0: it has never been read */
    bool slow;            /* one of their drivers is */
};

/* Does this node have a process of a database that can be measured? `only_slow` counts only those
 * with a slow driver. Runs no program. */
bool db_is_running(bool only_slow);

/* Adds the resources that are new in the CIB, without loading them. False: Pacemaker does not
 * answer. */
bool db_instances_discover(struct db_instances *instances);

/* Has the run that is under way drained any node? */
bool db_run_has_drained(void);

/* Reads the resource's parameters, and sets `loaded` if Pacemaker answers. */
void db_instance_load(struct db_instance *instance);

/* Appends the report that probe.h describes. Blocks while it waits for the databases. */
void db_instances_report(struct db_instances *instances, struct cau_text *report);

void db_instances_clear(struct db_instances *instances);

#endif
