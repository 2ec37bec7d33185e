/* Lists of NAME=VALUE, and the files from which systemd units read them. */
#ifndef NODE_ENVIRONMENT_H
#define NODE_ENVIRONMENT_H

#include "core/util/strv.h"

/* Adds NAME=VALUE, or replaces the earlier value of that name. */
void environment_set(struct strv *variables, const char *assignment);

/* Returns the value, or "". */
const char *environment_get(const struct strv *variables, const char *name);

/* Sets the variables that the text of an environment file assigns. */
void environment_parse(struct strv *variables, const char *text);

/* The same as pam_env reads /etc/environment: a backslash can only continue a line, and quotes
 * count only around the whole value. */
void environment_parse_pam(struct strv *variables, const char *text);

/* Sets the variables of a unit file's `Environment=` lines, and adds the paths of its
 * `EnvironmentFile=` lines to `files`. An empty value resets the list, as in systemd. */
void environment_parse_unit(struct strv *variables, struct strv *files, const char *text);

#endif
