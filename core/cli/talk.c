#include "core/cli/talk.h"

#include "core/driver/exit.h"
#include "core/util/owned.h"
#include "core/util/plain.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

void cau_talk_begin(void)
{
    cau_plain_stream(&stdout);
    cau_plain_stream(&stderr);
}

void cau_say(const char *command, const char *format, ...)
{
    va_list args;
    CAU_OWNED char *text = NULL;
    va_start(args, format);
    if (vasprintf(&text, format, args) < 0) {
        text = NULL;
    }
    va_end(args);
    cau_plain_line(text); /* whoever's words are in it */
    CAU_TEXT(plain);
    cau_plain_add(&plain, text != NULL ? text : "", text != NULL ? strlen(text) : 0);
    fprintf(stderr, "caucus%s%s: %s\n", *command != '\0' ? " " : "", command,
            text != NULL && !plain.failed ? plain.data : "out of memory");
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
        cau_say("", "standard output: cannot write everything");
        return CAU_EXIT_INTERNAL;
    }
    return code;
}
