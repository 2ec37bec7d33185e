/* Finds the comments in hand-written JSON, and preserves them when the file is rewritten. */
#ifndef CAU_JSON_COMMENTS_H
#define CAU_JSON_COMMENTS_H

#include <stdbool.h>

bool json_has_comments(const char *text);

/* Removes comments and white space, in place. cJSON_Minify() would miss the end of a string that
 * ends in an escaped backslash. */
void json_minify(char *text);

/* Returns `after`, an object whose members are indented by two spaces, with the comments of the
 * object `before`; malloc'd. Each comment goes above the member that it stood above, beside or in.
 * Without such a member in `after`, it goes to the top. */
char *json_copy_comments(const char *before, const char *after);

#endif
