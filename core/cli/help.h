/* Help that the commands share; see also cau_options_help and cau_flags_help. */
#ifndef CAU_HELP_H
#define CAU_HELP_H

#include <stdbool.h>
#include <stdio.h>

/* `caucus help options [--all]`: the options of a run, by task. */
void cau_help_options(FILE *file, bool all);

/* Prints the rows of examples.def that belong to this command, if any. */
void cau_print_examples(FILE *file, const char *command);

struct cau_option;

/* `caucus policy explain --format json`: an object for one option, or an array of all if NULL. */
void cau_help_options_json(FILE *file, const struct cau_option *option);

/* What each exit code means, in one paragraph. */
void cau_help_exit_codes(FILE *file);
const char *cau_help_exit_meaning(int code);

#endif
