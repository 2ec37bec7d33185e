/* The PostgreSQL instances that Pacemaker manages, and how their agents connect to them. */
#ifndef NODE_REPLICATION_INSTANCES_H
#define NODE_REPLICATION_INSTANCES_H

#include "real-backend/node/packages/packages.h"

struct pg_instance {
    char *service; /* the primitive's id */
    char *user;    /* of the system, and of the database */
    char *data;    /* the data directory */
    char *psql;    /* the program */
    char *host;    /* "": see pg_instance_host() */
    char *port, *database;
    char *password;  /* "": none */
    char *libs;      /* for LD_LIBRARY_PATH, or "" */
    bool paf;        /* under pgsqlms, else under pgsql */
    bool replicates; /* else it is alone, on shared storage */
    bool loaded;     /* the parameters above are known */
    bool answered;   /* the last query with them succeeded */
};

struct pg_instances {
    struct pg_instance *list;
    uint32_t count;
};

/* Adds the resources that are new in the CIB, with only `service` and `paf` set. False: Pacemaker
 * does not answer. */
bool pg_instances_discover(struct pg_instances *instances);

/* Reads the resource's parameters, and sets `loaded` if Pacemaker answers. */
void pg_instance_load(struct pg_instance *instance);

/* Where to connect now, malloc'd; "": psql's default. */
char *pg_instance_host(const struct pg_instance *instance);

void pg_instances_clear(struct pg_instances *instances);

#endif
