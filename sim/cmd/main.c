/* caucus-sim: what the front runs for the commands that read scenarios and profiles. */
#include "core/cli/talk.h"
#include "core/util/strv.h"
#include "sim/cmd/commands.h"
#include "sim/run/stage.h"

static const struct {
    const char *name, *sub; /* sub NULL: any */
    int (*run)(char **argv);
} commands[] = {
#define SIM(name, usage, what) {#name, NULL, sim_cmd_##name},
#include "core/cli/commands.def"
    {"policy", "check", sim_cmd_policy_check},
    {"policy", "set", sim_cmd_policy_set},
    {"policy", "validate", sim_cmd_policy_risk},
    {"policy", "rare", sim_cmd_policy_risk},
};

enum engine_id sim_default_engine(void)
{
    return sim_simgrid_available() ? ENGINE_SIMGRID : ENGINE_HEAP;
}

int main(int argc, char **argv)
{
    cau_talk_begin();
    for (size_t i = 0; i < ARRAY_SIZE(commands); i++) {
        if (argc > 0 && streq(argv[0], commands[i].name) &&
            (commands[i].sub == NULL || streq(argv[1], commands[i].sub))) {
            return cau_talk_end(commands[i].run(argv));
        }
    }
    return cau_usage_error(
        "", "caucus-sim is not meant to be run directly; see `caucus help simulate`");
}
