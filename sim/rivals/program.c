/* The settings of the decider `program`. Its rules are in sim/program, because they need the
 * scenario and a running process. */
#include "core/util/alloc.h"
#include "sim/rivals/all.h"
#include "sim/rivals/machine.h"

#include <errno.h>

static const struct rival_setting settings[] = {
    [PROGRAM_GIVE_UP] = RIVAL_GIVE_UP,
    [PROGRAM_COMMAND] = {"command", "", "path of the executable file; required",
                         .type = RIVAL_TEXT},
    [PROGRAM_PARAMETER] = {"parameter", "", "any text, which is passed on to the program",
                           .type = RIVAL_TEXT},
    [PROGRAM_REPLY_TIMEOUT] = {"reply_timeout", "1m",
                               "real time after which a program that has not replied is faulty",
                               100, RIVAL_WEEK, RIVAL_DURATION},
    [PROGRAM_DRAIN_FIRST] = {"drain_first", "0",
                             "1: drain each node before its scan, even if it needs no update", 0, 1,
                             RIVAL_COUNT},
    [PROGRAM_REBOOT_TIMEOUT] = {"reboot_timeout", "15m", "a restart that takes longer has failed",
                                1000, RIVAL_WEEK, RIVAL_DURATION},
    [PROGRAM_DRAIN_TIMEOUT] = {"drain_timeout", "30m", "a drain that takes longer has failed", 1000,
                               RIVAL_WEEK, RIVAL_DURATION},
};

/* Only a caller that has bypassed sim/program gets here. */
static int refuse(void *state, const struct cau_plan *plan, const void *decider,
                  const char **reterr_why)
{
    (void)state;
    (void)plan;
    (void)decider;
    *reterr_why = "this command cannot use a program as its decider";
    return -EINVAL;
}

const struct rival rival_program = {
    .name = "program",
    .what = "your own policy, as a program that exchanges JSON lines with the simulator",
    .init = refuse,
    .settings = settings,
    .setting_count = ARRAY_SIZE(settings),
};
