/* The layout of wrapped lines, on a pseudo-terminal of 40 columns. */
#include "core/cli/wrap.h"
#include "core/util/alloc.h"
#include "tests/lib/unit.h"

#include <fcntl.h>
#include <unistd.h>

#define LONG "one two three four five six seven eight nine"

static const struct {
    const char *text, *wrapped; /* NULL: unchanged */
} cases[] = {
    {"short  \n\n", NULL},
    {LONG "\n", "one two three four five six seven eight\n  nine\n"},
    {"Label     " LONG "\n",
     "Label     one two three four five six\n            seven eight nine\n"},
    {"Next      try (`" LONG "`), then\n", "Next      try\n  (`" LONG "`),\n  then\n"},
    {"unsafe; fix it with: " LONG "\n", "unsafe;\n  fix it with: " LONG "\n"},
    {"caucus '" LONG "' \\\n  '" LONG "'\n", NULL},
    {LONG "? [y/N] ", "one two three four five six seven eight\n  nine? [y/N] "},
};

static char printed[4096];

/* Prints byte by byte, because a line is often put together by several calls. */
static void check(const char *text, const char *expected)
{
    size_t start = strlen(printed);
    for (; *text != '\0'; text++) {
        fputc(*text, stderr);
    }
    fflush(stderr);
    CU_ASSERT_STRING_EQUAL(printed + start, expected);
}

static void test_stream(void)
{
    int terminal = posix_openpt(O_RDWR | O_NOCTTY), log = open("/dev/null", O_WRONLY);
    int saved_fd = dup(STDERR_FILENO);
    FILE *saved = stderr;
    CU_ASSERT_FATAL(terminal >= 0 && log >= 0 && saved_fd >= 0);
    setenv("COLUMNS", "40", 1);
    dup2(terminal, STDERR_FILENO);
    stderr = xcheck(fmemopen(printed, sizeof printed, "w"));
    cau_wrap_stream(&stderr);
    for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
        check(cases[i].text, cases[i].wrapped != NULL ? cases[i].wrapped : cases[i].text);
    }
    dup2(log, STDERR_FILENO);
    check(LONG "\n", LONG "\n");
    stderr = saved;
    dup2(saved_fd, STDERR_FILENO);
    close(saved_fd);
    close(log);
    close(terminal);
}

int main(void)
{
    static const struct unit_test tests[] = {{"stream", test_stream}};
    return UNIT_MAIN("wrapping", tests);
}
