/* caucus-sim: what the front runs for the commands that read scenarios and profiles. */
#include "core/cli/run_count.h"
#include "core/cli/talk.h"
#include "core/cli/wrap.h"
#include "core/util/strv.h"
#include "sim/cmd/commands.h"
#include "sim/cmd/required.h"
#include "sim/run/stage.h"

#include <malloc.h>

static int print_topic(char **argv)
{
    cau_wrap_stream(&stdout);
    if (streq(argv[1], "faults")) {
        cau_wrap(stdout,
                 "`caucus simulate` and `caucus forecast` add a fault to the scenario with --fault "
                 "KIND[:KEY=VALUE,...], such as --fault site_power:site=east,at=40m.",
                 0, 0);
        print_fault_help();
        verify_print_kinds();
    } else {
        cau_wrap(stdout,
                 "`caucus plan`, `forecast`, `verify`, `tune` and `policy check` test each "
                 "--require TEXT, and answer PASS, FAIL or INCONCLUSIVE. Put TEXT in quotes if it "
                 "has a <, a > or a parenthesis.",
                 0, 0);
        required_print_forms();
    }
    return 0;
}

static const struct {
    const char *name, *sub; /* sub NULL: any */
    int (*run)(char **argv);
} commands[] = {
#define SIM(name, usage, what) {#name, NULL, sim_cmd_##name},
#include "core/cli/commands.def"
    {"help", "faults", print_topic},
    {"help", "requirements", print_topic},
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
#ifdef M_TRIM_THRESHOLD
    /* Each run frees what the next one allocates, and new pages from the kernel are slow. */
    mallopt(M_MMAP_THRESHOLD, 32 << 20);
    mallopt(M_TRIM_THRESHOLD, 64 << 20);
#endif
    cau_talk_begin();
    cau_run_count_enable();
    for (size_t i = 0; i < ARRAY_SIZE(commands); i++) {
        if (argc > 0 && streq(argv[0], commands[i].name) &&
            (commands[i].sub == NULL || streq(argv[1], commands[i].sub))) {
            return cau_talk_end(commands[i].run(argv));
        }
    }
    return cau_usage_error(
        "", "caucus-sim is not meant to be run directly; see `caucus help simulate`");
}
