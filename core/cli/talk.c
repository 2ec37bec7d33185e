#include "core/cli/talk.h"

#include "core/cli/wrap.h"
#include "core/util/owned.h"
#include "core/util/plain.h"
#include "core/util/process.h"

#include <stdio.h>

void cau_talk_begin(void)
{
    process_follow_parent();
    cau_plain_stream(&stdout);
    cau_plain_stream(&stderr);
    cau_wrap_stream(&stderr);
}

static void print_message(const char *command, const char *format, va_list args)
    __attribute__((format(printf, 2, 0)));

static void print_message(const char *command, const char *format, va_list args)
{
    CAU_OWNED char *text = xvasprintf(format, args);
    cau_plain_line(text); /* whoever's words are in it */
    CAU_TEXT(plain);
    cau_plain_add(&plain, text, strlen(text));
    fprintf(stderr, "caucus%s%s: %s\n", *command != '\0' ? " " : "", command, plain.data);
}

void cau_say(const char *command, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    print_message(command, format, args);
    va_end(args);
}

int cau_fail(const char *command, int code, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    print_message(command, format, args);
    va_end(args);
    return code;
}

int cau_say_why(const char *command, char *why, int code)
{
    cau_say(command, "%s", why != NULL ? why : "out of memory");
    free(why);
    return code;
}

int cau_talk_end(int code)
{
    if (fflush(stdout) != 0 || ferror(stdout)) {
        return cau_fail("", CAU_EXIT_INTERNAL, "standard output: cannot write everything");
    }
    return code;
}
