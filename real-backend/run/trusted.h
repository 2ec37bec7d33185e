/* Refuses a profile that other accounts can change, if it decides what is run. */
#ifndef RUN_TRUSTED_H
#define RUN_TRUSTED_H

#include "real-backend/run/command.h"

/* Reads request->profile into request->options, like scenario_profile_read. Returns 0, or -errno
 * with a message. */
int run_trusted_profile(struct run_request *request, char **reterr_why);

/* Is one of these gates or receivers a shell command? */
bool run_has_command(char *const *hooks, uint32_t count);

/* Do the options, apart from `notify`, name nothing to run? */
bool run_options_are_inert(const struct cau_options *options);

#endif
