/* The password that sudo asks for on the nodes. A process has at most one, which it reads once and
 * keeps only in memory. */
#ifndef CAU_PASSWORD_H
#define CAU_PASSWORD_H

#include <stdbool.h>
#include <stddef.h>

#define CAU_PASSWORD_FLAG "--sudo-password-from"

/* The row for a command's table of flags. */
#define CAU_PASSWORD_FLAG_ROW                                                                      \
    {                                                                                              \
        CAU_PASSWORD_FLAG, "SOURCE",                                                               \
            "where to read the password for sudo on the nodes: terminal, fd:N or "                 \
            "command:COMMAND [sudo must not ask for one]",                                         \
            .kind = CAU_FLAG_PASSWORD                                                              \
    }

/* Selects the source, without reading it yet. Returns NULL, or a static message, which never
 * quotes `source`: it may be the password, given by mistake. */
const char *cau_password_select(const char *source);

/* Reads the password, unless there is no source or it has been read. Returns 0, or an exit code
 * with a message (malloc'd). */
int cau_password_load(char **reterr_why);

/* Was a source selected, but never read? */
bool cau_password_is_unused(void);

/* The password and a line break, or NULL if none was read. Do not copy it. */
const char *cau_password_line(void);

/* The source for a later command, which may be stored and shown; NULL if there is none. It is
 * `terminal` in place of a descriptor, and of a command that may contain a secret. */
const char *cau_password_later_source(void);

/* Does this text contain a source that must not be stored or shown? */
bool cau_password_is_exposed_by(const char *text);

/* ---- for another command of Caucus that this process starts ---- */

#define CAU_PASSWORD_CHILD_FLAG CAU_PASSWORD_FLAG "=fd:3"

struct process;

/* Does what process_capture does. If a password was read, the child can read it from a pipe, for
 * which its arguments must include CAU_PASSWORD_CHILD_FLAG. */
int cau_password_capture(const struct process *process, size_t max, char **ret_output);

#endif
