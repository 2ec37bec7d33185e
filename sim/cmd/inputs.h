/* Saves what is needed to repeat a study in its directory: scenario.json and cmd.sh. The functions
 * return 0, or an exit code after a message. */
#ifndef SIM_CMD_INPUTS_H
#define SIM_CMD_INPUTS_H

#include "sim/cmd/question.h"

#define INPUTS_DESIGN_FILE "row-%u.json" /* from 1 */

/* Writes both files to the directory of --out. The scenario includes the profile, options, rates,
 * durations and faults of the command line, and cmd.sh has its other flags. */
int inputs_save(const struct question *question);

/* Writes a further file there that users may edit; see cau_output_write_editable. */
int inputs_save_file(const struct question *question, const char *name, const char *text);

/* Writes DIR/cmd.sh, which runs `caucus COMMAND DIR/FILE FLAGS`. The flags are quoted already. */
int inputs_save_command(const char *dir, const char *command, const char *file, const char *flags);

#endif
