/* Lets a command line that was written for PowerShell pass through a Unix shell. */
#ifndef CAU_POWERSHELL_H
#define CAU_POWERSHELL_H

#include <stdbool.h>

/* Joins again what the shell has split at blanks: the value of a list parameter in PowerShell's
 * spelling, as in `-NodeOrder a, b` or `-CauPluginArguments @{ A = b }`. Shortens `argv`, which
 * ends with NULL. The joined arguments last as long as the process. */
void cau_powershell_join(char **argv, bool (*is_list_parameter)(const char *arg));

/* If `argv` begins with one of PowerShell's common parameters, such as -Verbose, returns how many
 * arguments it has, itself included. Otherwise returns 0. */
int cau_powershell_common_size(char *const *argv);

/* Removes "@(" and ")" from around a list, in place. Returns NULL if it is not in that form. */
char *cau_powershell_unwrap_array(char *text);

/* Removes the quotes from around an item of such a list, in place. */
char *cau_powershell_unquote(char *item);

#endif
