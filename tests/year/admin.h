/* An administrator who does what the first step of `caucus status` says, and nothing else.
 *
 * The steps for marks are chosen by core/services/next_step.h, as on a real cluster. The
 * administrator cannot repair a bad update, and so waits if a step needs a repair or a newer
 * version. */
#ifndef TESTS_YEAR_ADMIN_H
#define TESTS_YEAR_ADMIN_H

#include "sim/run/run.h"

enum admin_outcome {
    ADMIN_DONE,      /* no step is left, or the next one needs a repair or a newer version */
    ADMIN_REFUSED,   /* Caucus has refused the command that it had advised */
    ADMIN_NO_EFFECT, /* a step has changed nothing, or the steps go in a circle */
};

struct admin {
    struct scenario scenario; /* the one to simulate: it has coordinators for the commands */
    uint32_t next;            /* the first of them that is still unused */
    uint32_t steps;           /* taken so far */
    uint32_t to_undo;         /* the nodes that the present step is for, with a bit for each */
    uint32_t rollback_failed; /* likewise, those on which one has failed since their last change */
    bool has_installed;       /* in the latest run */
    bool has_remedy;          /* that run has asked for another place for a service first */
    uint8_t reason;           /* enum cau_reason with which the latest run has ended */
    bool was_refused;
};

/* Borrows from `scenario`, whose first coordinator has the options of the schedule. */
void admin_init(struct admin *admin, const struct scenario *scenario);
void admin_clear(struct admin *admin);

/* To be called for every record. */
void admin_record(struct admin *admin, uint32_t coordinator, const struct cau_record *record);

/* Takes steps until none is left. No run may be under way. */
enum admin_outcome admin_follow_advice(struct admin *admin, struct sim_play *play);

#endif
