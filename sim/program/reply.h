/* Parses and validates the replies of a policy program; core/manual/OWN-POLICY.md describes
 * them. */
#ifndef SIM_PROGRAM_REPLY_H
#define SIM_PROGRAM_REPLY_H

#include "sim/program/message.h"

struct reply_nodes {
    uint32_t *list;
    uint32_t count;
};

struct reply {
    struct reply_nodes begin, hold;
    cau_msec ask_after, retry_after; /* 0: not given */
    unsigned watch;                  /* bits of CHANGE_... */
    enum cau_reason stop;            /* CAU_WHY_NONE: the run goes on */
    bool has_protocol, ignore_failure, deterministic;
};

/* Returns NULL, or what is wrong with the line (malloc'd). reply_clear is due in any case. */
char *reply_parse(struct reply *ret, const struct cau_text *line, const struct scenario *scenario);
void reply_clear(struct reply *reply);

#endif
