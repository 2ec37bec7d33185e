/* Checks that the forms of a run's summary agree, and that no decision depends on a message. */
#ifndef TESTS_LIB_FORMS_H
#define TESTS_LIB_FORMS_H

#include "core/cli/last_screen.h"

/* Returns the first flaw, malloc'd, or NULL. `more` of the run is not used. */
char *forms_find_flaw(const struct cau_last_screen *run);

#endif
