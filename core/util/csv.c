#include "core/util/csv.h"

#include "core/util/owned.h"

#include <string.h>

static bool is_marked(char first)
{
    return first != '\0' && strchr("=+-@\t\r'", first) != NULL;
}

/* "-5", "-0.25": what a spreadsheet shows as it stands. */
static bool is_number(const char *text)
{
    const char *digits = text + (*text == '-');
    size_t whole = strspn(digits, "0123456789");
    const char *rest = digits + whole;
    if (*rest == '.') {
        size_t part = strspn(rest + 1, "0123456789");
        rest += part > 0 ? part + 1 : 0;
    }
    return whole > 0 && *rest == '\0';
}

void cau_csv_add(struct cau_text *to, const char *text)
{
    bool quoted = strpbrk(text, ",\"\r\n") != NULL;
    cau_text_say(to, quoted ? "\"" : "");
    cau_text_say(to, is_marked(*text) && !is_number(text) ? "'" : "");
    for (const char *quote; (quote = strchr(text, '"')) != NULL; text = quote + 1) {
        cau_text_add(to, text, (size_t)(quote - text));
        cau_text_say(to, "\"\"");
    }
    cau_text_say(to, text);
    cau_text_say(to, quoted ? "\"" : "");
}

void cau_csv_print(FILE *to, const char *text)
{
    CAU_TEXT(cell);
    cau_csv_add(&cell, text);
    fwrite(cell.data, 1, cell.size, to);
}

const char *cau_csv_read(const char *cell)
{
    return *cell == '\'' && is_marked(cell[1]) ? cell + 1 : cell;
}
