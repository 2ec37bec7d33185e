/* A profile: a JSON file of options, the same as a scenario's "policy", or CAU's own CLIXML file of
 * them [SPEC 1.2]. */
#ifndef SCENARIO_PROFILE_H
#define SCENARIO_PROFILE_H

#include "core/cli/options.h"

#define SCENARIO_NOT_A_PROFILE "is a scenario, but a profile (a file of options) is expected here"

/* Sets in `options` what the file says and leaves the rest; options->given then tells what it said.
 * Returns 0, or -EINVAL with one sentence (malloc'd) that begins with the path. */
int scenario_profile_read(const char *path, struct cau_options *options, char **reterr_why);

/* The same for the text of a JSON file; the message has no path. */
int scenario_profile_parse(const char *text, size_t size, struct cau_options *options,
                           char **reterr_why);

/* Makes `given` select the options that are not at their defaults. */
void scenario_profile_mark_changed(struct cau_options *options);

/* Writes the options that are `given` as a file of them; malloc'd. */
char *scenario_profile_write(const struct cau_options *options);

#endif
