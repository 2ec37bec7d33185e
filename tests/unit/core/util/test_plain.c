/* What is printed commands no terminal, and is else the same byte for byte. */
#include "core/util/plain.h"
#include "tests/lib/unit.h"

#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

static const struct {
    const char *text, *plain;
} all[] = {
    {"", ""},
    {"one\ttwo\n", "one\ttwo\n"},
    {"\033[31mred", "\\u001b[31mred"},
    {"a\rb\a\177", "a\\u000db\\u0007\\u007f"},
    {"\xc2\x9b"
     "2J",
     "\\u009b2J"}, /* CSI in UTF-8 */
    {"\x9b"
     "2J",
     "\\u009b2J"},               /* and as a byte */
    {"\xe2\x9b", "\xe2\\u009b"}, /* a sequence that ends too soon */
    {"\xe2\x9b"
     "a",
     "\xe2\\u009b"
     "a"},
    {"\xc1\x9b", "\xc1\\u009b"}, /* what is too long for its code */
    {"Gr\xc3\xbc\xc3\x9f"
     "e \xe2\x9b\x9b \xf0\x9f\x90\xa7",
     "Gr\xc3\xbc\xc3\x9f"
     "e \xe2\x9b\x9b \xf0\x9f\x90\xa7"},
    {"\xc2\xa0", "\xc2\xa0"},
    {"caf\xe9", "caf\xe9"}, /* a name in Latin-1 stays what it is */
};

static void test_texts(void)
{
    for (size_t i = 0; i < sizeof all / sizeof all[0]; i++) {
        struct cau_text text;
        cau_text_init(&text);
        cau_plain_add(&text, all[i].text, strlen(all[i].text));
        CU_ASSERT_STRING_EQUAL(text.data, all[i].plain);
        cau_text_done(&text);
    }
    struct cau_text text;
    cau_text_init(&text);
    cau_plain_add(&text, "a\0b", 3);
    CU_ASSERT_STRING_EQUAL(text.data, "a\\u0000b");
    cau_text_done(&text);
}

/* The same through a stream, in one piece and byte by byte. */
static void test_streams(void)
{
    for (size_t i = 0; i < 2 * sizeof all / sizeof all[0]; i++) {
        const char *text = all[i / 2].text;
        char wanted[256], got[256] = "";
        int file = memfd_create("printed", MFD_CLOEXEC), was = dup(STDERR_FILENO);
        FILE *stream = stderr;
        CU_ASSERT_FATAL(file >= 0 && was >= 0);
        fflush(stderr);
        dup2(file, STDERR_FILENO);
        cau_plain_stream(&stream);
        if (i % 2 == 0) {
            fputs(text, stream);
        }
        for (const char *at = text; i % 2 == 1 && *at != '\0'; at++) {
            fputc(*at, stream);
        }
        fputs("|\n", stream);
        fclose(stream);
        dup2(was, STDERR_FILENO);
        snprintf(wanted, sizeof wanted, "%s|\n", all[i / 2].plain);
        CU_ASSERT(pread(file, got, sizeof got - 1, 0) > 0);
        CU_ASSERT_STRING_EQUAL(got, wanted);
        close(file);
        close(was);
    }
}

int main(void)
{
    static const struct unit_test tests[] = {{"texts", test_texts}, {"streams", test_streams}};
    return UNIT_MAIN("plain text", tests);
}
