/* Which Debian the testbed's nodes run. */
#ifndef TESTBED_SUITE_H
#define TESTBED_SUITE_H

#include <stdbool.h>

struct tb_suite {
    const char *name;
    const char *packages; /* a comma between them */
    bool pacemaker_2_0;
};

#define TB_SUITE "bookworm" /* unless another one is asked for */

/* NULL with a sentence that lists the names. */
const struct tb_suite *tb_suite_find(const char *name, char **reterr_why);

#endif
