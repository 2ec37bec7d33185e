/* Keeps secrets out of reports, notices and the other files that people pass on. */
#ifndef CAU_SHELL_REDACT_H
#define CAU_SHELL_REDACT_H

#include <stdbool.h>

/* Stands in place of a secret. */
#define CAU_REDACTED "(hidden)"

/* Does the name end in a word like Token, Password or Key? `Monkey` does not. `Input`, where
 * the plug-in exec takes its secret, counts too. */
bool cau_is_secret_name(const char *name);

/* A malloc'd copy of free text, such as a tool's output. Hides the user and the query of a URL, the
 * value after a name such as `token=`, `"token":` or `--password`, and the credentials of an
 * Authorization header. Stored plans have digests of its results, so hiding more here would make
 * them differ from their clusters. */
char *cau_redact(const char *text);

/* A malloc'd copy without any occurrence of `secret`. Secrets of under four bytes stay, because
 * they would match ordinary words. */
char *cau_redact_value(const char *text, const char *secret);

/* What may be shown of a plug-in's argument, malloc'd. Any argument can be a secret, so only the
 * values of those that select updates or name them are kept. */
char *cau_redact_argument(const char *name, const char *value);

/* The same of an entry of the options `gate` and `notify`: a command is hidden as a whole. */
char *cau_redact_hook(const char *hook);

#endif
