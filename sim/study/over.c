#include "sim/study/over.h"

#include "core/cli/talk.h"
#include "core/driver/exit.h"
#include "core/util/text.h"

#include <stdlib.h>

static int add(struct sim_over *over, char *setting)
{
    if (over->count == SIM_OVER_MAX) {
        free(setting);
        cau_say("", "--set: at most %u options can be set", SIM_OVER_MAX);
        return CAU_EXIT_USAGE;
    }
    over->settings[over->count++] = setting;
    return 0;
}

int sim_over_set(void *into, const struct cau_flag *flag, const char *text)
{
    (void)flag;
    return add(into, xstrdup(text));
}

int sim_over_option(void *into, const struct cau_option *option, const char *text)
{
    return add(into, xasprintf("policy.%s=%s", option->name, text));
}

const char *sim_over_name(const struct sim_over *over)
{
    return over->profile != NULL ? over->profile
           : over->count > 0     ? "the scenario's own, and the options given"
                                 : "the scenario's own";
}

struct scenario_over sim_over_of(const struct sim_over *over, const char *command)
{
    return (struct scenario_over){over->profile, (const char *const *)over->settings, over->count,
                                  command, over->assume};
}

void sim_over_done(struct sim_over *over)
{
    while (over->count > 0) {
        free(over->settings[--over->count]);
    }
}
