/* What a session's child prints outside the protocol, kept to explain why the session ended. */
#ifndef REAL_SESSION_TEXT_H
#define REAL_SESSION_TEXT_H

#include <stdbool.h>
#include <stddef.h>

#define SESSION_STDERR_KEPT 1024u
#define SESSION_BANNER_KEPT 200u

struct session_text {
    char errors[SESSION_STDERR_KEPT + 1]; /* the end of standard error */
    char banner[SESSION_BANNER_KEPT + 1]; /* the start of standard output before the hello */
    size_t errors_size, banner_size;
    bool banner_cut;
};

void session_text_add_errors(struct session_text *text, const char *data, size_t size);

/* Removes the last line of standard error if it has this ending, and returns whether it had. */
bool session_text_remove_error(struct session_text *text, const char *ending);

/* Appends one line. Runs of white space become one blank. */
void session_text_add_banner(struct session_text *text, const char *line, size_t size);

/* The last useful line of standard error, without its end; "" if there is none. */
const char *session_text_last_error(struct session_text *text);

/* Takes over `why`, and returns it with the banner quoted after it, if there is one. */
char *session_text_quote_banner(const struct session_text *text, char *why);

#endif
