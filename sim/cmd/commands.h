/* The simulator's commands; each is a main of its own. */
#ifndef SIM_COMMANDS_H
#define SIM_COMMANDS_H

#include "scenarios/format/engine_id.h"

#define SIM(name, usage, what) int sim_cmd_##name(char **argv);
#include "core/cli/commands.def"

int sim_cmd_policy_check(char **argv);
int sim_cmd_policy_set(char **argv);
int sim_cmd_policy_risk(char **argv); /* `policy validate` and `policy rare` */

/* Prints the kinds of fault that `verify` can try, as a paragraph of help. */
void verify_print_kinds(void);

/* The engine used when none is named: SimGrid where it is installed. */
enum engine_id sim_default_engine(void);

#endif
