/* Files that people write: scenarios, profiles, campaigns' plans. */
#ifndef SCENARIO_FILE_H
#define SCENARIO_FILE_H

#include <stdbool.h>
#include <stddef.h>

/* The text of a file of at most 256 MiB as UTF-8 (XML, which names its encoding, as it is),
 * malloc'd and NUL-terminated; NULL with a sentence (malloc'd). "-" is standard
 * input, which has the same text each time. */
char *scn_read_text(const char *path, size_t *ret_size, char **reterr_why);

/* Is it a regular file that is neither named nor starts like JSON? Commands that accept a saved
 * configuration of Pacemaker beside their own files then read it as one. */
bool scn_is_saved_configuration(const char *path);

/* The same for a scenario, which may also be named as an example. *ret_directory (malloc'd) is
 * where the files are that it names. */
char *scn_read_scenario_text(const char *path, size_t *ret_size, char **ret_directory,
                             char **reterr_why);

/* The directory of the examples; malloc'd. */
char *scn_examples_directory(void);

/* What a sentence calls the file. */
const char *scn_file_name(const char *path);

#define SCENARIO_DEFAULT_START_MS INT64_C(1893456000000) /* 2030-01-01 */

#endif
