/* Help that the commands share; see also cau_options_help and cau_flags_help. */
#ifndef CAU_HELP_H
#define CAU_HELP_H

#include <stdio.h>

/* `caucus help options`: every option of a run, by topic. */
void cau_help_options(FILE *file);

/* What each exit code means, in one paragraph. */
void cau_help_exit_codes(FILE *file);
const char *cau_help_exit_meaning(int code);

#endif
