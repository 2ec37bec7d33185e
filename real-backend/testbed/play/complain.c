/* Says where a play went otherwise than its scenario expects. */
#include "real-backend/testbed/play/play.h"

#include <stdarg.h>
#include <stdio.h>

void play_complain(struct play *play, const char *format, ...)
{
    va_list args;
    play->complaints++;
    printf("different: ");
    va_start(args, format);
    vprintf(format, args);
    va_end(args);
    putchar('\n');
}
