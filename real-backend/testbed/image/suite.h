/* Which Debian the testbed's nodes run, and with which package manager. */
#ifndef TESTBED_SUITE_H
#define TESTBED_SUITE_H

#include "real-backend/testbed/testbed.h"

struct tb_suite {
    const char *name;
    const char *packages;         /* a comma between them */
    const char *patroni_packages; /* instead of those; NULL: not supported */
    unsigned patroni_version;     /* the major version */
    bool pacemaker_2_0;
};

#define TB_SUITE "bookworm" /* unless another one is asked for */

/* NULL with a sentence that lists the names. */
const struct tb_suite *tb_suite_find(const char *name, char **reterr_why);

struct tb_manager {
    const char *name;     /* also that of its plug-in */
    const char *packages; /* added to those of the suite */
    const char *family;   /* ID_LIKE in os-release; NULL for Debian itself */
    const char *sources;  /* the directory of its repositories */
    const char *suffix;   /* of the files there */
};
extern const struct tb_manager tb_managers[TB_MANAGERS];

/* False with a message that lists the names. */
bool tb_manager_find(const char *name, enum tb_packages *ret, char **reterr_why);

#endif
