/* Changes one value in a JSON document. */
#ifndef SCENARIO_PUT_H
#define SCENARIO_PUT_H

#include "core/util/json.h"

/* Puts a value, given as JSON text, at a path into an object: "nodes[0].boot", "nodes[*].boot" for
 * all elements of a list. Objects on the way that are missing are made, what was there is replaced.
 * Returns 0, or -EINVAL with a malloc'd message that begins with the path. */
int scn_json_put(cJSON *root, const char *path, const char *value, char **reterr_why);

#endif
