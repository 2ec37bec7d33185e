/* How every command speaks: sentences to stderr, "caucus COMMAND: " before them. */
#ifndef CAU_TALK_H
#define CAU_TALK_H

#include "core/driver/exit.h"

#include <stdarg.h>
#include <stddef.h>

/* First in a program's main: from now on nobody's words on stdout or stderr command a terminal
 * (core/util/plain.h). What is meant to is written to the descriptor. On a terminal, stderr
 * is also wrapped (wrap.h). A program that another of ours has started ends with that one. */
void cau_talk_begin(void);

/* One sentence; `command` may be "". */
void cau_say(const char *command, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* The same for a malloc'd sentence, which is freed; returns `code`. NULL says "out of memory". */
int cau_say_why(const char *command, char *why, int code);

/* Prints a message as cau_say does, and returns `code`. */
int cau_fail(const char *command, int code, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

#define cau_usage_error(command, ...) cau_fail((command), CAU_EXIT_USAGE, __VA_ARGS__)

/* The exit code of a command that is over: `code`, or, after a sentence, CAU_EXIT_INTERNAL when
 * what it printed could not be written whole (a full disk). */
int cau_talk_end(int code);

#endif
