/* Files and folders that nobody else can change: what is in them may decide which programs run.
 *
 * Each part of the way counts, links included: whoever may write a folder can put another file in
 * its place. A folder in which only owners may remove their files (as /tmp) will do on the way. */
#ifndef CAU_SHELL_TRUST_H
#define CAU_SHELL_TRUST_H

#include <sys/types.h>

enum cau_trust {
    CAU_TRUST_ROOT,   /* all of it is root's */
    CAU_TRUST_CALLER, /* or of this process's user; under sudo, of whoever called it */
};

/* Who called sudo, or else this process's user. */
uid_t cau_trust_caller(void);

/* Opens a file or a folder for reading. `ret_path` (may be NULL) is its path without links,
 * malloc'd: it leads there until root or the caller change it. Returns a descriptor, or -errno with
 * a sentence; -EPERM: others could change it, and the sentence says what mends that. */
int cau_trust_open(const char *path, enum cau_trust whom, char **ret_path, char **reterr_why);

/* The same check for a file that the caller then reads or runs by name. Standard input, an
 * inherited descriptor (/dev/fd/N) and /dev/null pass: whoever started this process chose them.
 * Returns NULL, or a message (malloc'd). */
char *cau_trust_check(const char *path, enum cau_trust whom);

/* Checks the program of a shell command, if the command begins with its path. NULL, or a message.
 */
char *cau_trust_check_command(const char *command);

/* Reads a script or webhook file that passes cau_trust_check for CAU_TRUST_CALLER. NULL with a
 * message. */
char *cau_trust_read(const char *path, size_t *ret_size, char **reterr_why);

#endif
