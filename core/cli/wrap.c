/* See wrap.h. */
#include "core/cli/wrap.h"

#include "core/cli/columns.h"
#include "core/cli/terminal.h"
#include "core/driver/report/summary.h"

#include <unistd.h>

#define INDENT 10u /* of a continued line; the width of the summary's labels */

uint32_t cau_columns_n(const char *text, size_t size)
{
    CAU_OWNED char *part = xstrndup(text, size);
    return cau_columns(part);
}

/* The size of the first word. "5 %" is one word, and so is a `command` that fits into `width`. */
static size_t word_size(const char *text, uint32_t width)
{
    const char *end = *text == '`' ? strchr(text + 1, '`') : NULL;
    size_t size = end != NULL ? (size_t)(end - text) + strcspn(end, " ") : 0;
    if (size == 0 || size > width) {
        size = strcspn(text, " ");
    }
    return starts_with(text + size, " %") ? size + 1 + strcspn(text + size + 1, " ") : size;
}

char *cau_wrap_line(const char **text, uint32_t width)
{
    const char *start = *text, *end = start;
    while (**text != '\0') {
        const char *next = *text + word_size(*text, width);
        if (end > start && cau_columns_n(start, (size_t)(next - start)) > width) {
            break;
        }
        end = next;
        *text = next + strspn(next, " ");
    }
    return xstrndup(start, (size_t)(end - start));
}

void cau_print_wrapped(const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    CAU_OWNED char *text = xvasprintf(format, arguments);
    va_end(arguments);
    if (isatty(STDOUT_FILENO) != 1) {
        fputs(text, stdout);
        return;
    }
    uint32_t width = cau_terminal_width();
    const char *start;
    size_t size;
    for (const char *lines = text; next_line(&lines, &start, &size);) {
        CAU_OWNED char *line = xstrndup(start, size);
        const char *rest = line;
        for (uint32_t indent = 0; indent == 0 || *rest != '\0'; indent = INDENT) {
            CAU_OWNED char *part = cau_wrap_line(&rest, width - indent);
            printf("%*s%s\n", (int)indent, "", part);
        }
    }
}

void cau_print_run_summary(const char *report)
{
    CAU_OWNED char *text = NULL;
    size_t size = 0;
    FILE *file = xcheck(open_memstream(&text, &size));
    cau_summary_print_within(file, report,
                             isatty(STDOUT_FILENO) == 1 ? cau_terminal_width() : UINT32_MAX);
    cau_print_wrapped("%s", (char *)xcheck(fclose(file) == 0 ? text : NULL));
}
