/* caucus-sim: what the front runs for the commands that read scenarios and profiles. */
#include "core/cli/talk.h"
#include "core/driver/exit.h"
#include "sim/cmd/commands.h"
#include "sim/run/stage.h"

#include <string.h>

static const struct {
    const char *name, *sub; /* sub NULL: any */
    int (*run)(int argc, char **argv);
} commands[] = {
#define SIM(name, usage, what) {#name, NULL, sim_cmd_##name},
#include "core/cli/commands.def"
    {"policy", "set", sim_cmd_policy_set},
    {"policy", "validate", sim_cmd_policy_risk},
    {"policy", "rare", sim_cmd_policy_risk},
};

const char *sim_default_engine(void)
{
    return sim_engine_kind("simgrid") != NULL ? "simgrid" : "heap";
}

int main(int argc, char **argv)
{
    cau_talk_begin();
    for (size_t i = 0; i < sizeof commands / sizeof commands[0]; i++) {
        if (argc > 0 && strcmp(argv[0], commands[i].name) == 0 &&
            (commands[i].sub == NULL || (argc > 1 && strcmp(argv[1], commands[i].sub) == 0))) {
            return cau_talk_end(commands[i].run(argc, argv));
        }
    }
    cau_say("", "caucus-sim is not meant to be run directly; see `caucus help simulate`");
    return CAU_EXIT_USAGE;
}
