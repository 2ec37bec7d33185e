/* What a tool printed before it failed, as it stands in a report. */
#include "real-backend/node/plugin/plugin.h"
#include "tests/lib/unit.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static void check_log(const char *said, const char *expected)
{
    char *log = plugin_log(said, strlen(said));
    CU_ASSERT_STRING_EQUAL(log, expected);
    free(log);
}

/* As a terminal would have left it. */
static void test_plain(void)
{
    check_log("", "");
    check_log("\n\n", "");
    check_log("one\n\ntwo  \r\nthree", "one\ntwo\nthree");
    check_log("10%\r50%\r100% done\nnext\n", "100% done\nnext");
    check_log("\x1b[1;31mE:\x1b[0m red\tand \x1b]bell\a\n", "E: red and bell");
    check_log("\xc2\x9b"
              "31m \xff caf\xc3\xa9\x7f!\n",
              " 31m ? caf\xc3\xa9 !");
    check_log("broken \x1b[", "broken");
    check_log("+ mysql -ps3cret\n++ cat key\nc++ failed\n+1", "c++ failed\n+1");
}

/* The end counts. */
static void test_last(void)
{
    struct cau_text said;
    cau_text_init(&said);
    for (int i = 1; i <= 3000; i++) {
        char line[32];
        int size = snprintf(line, sizeof line, "line %d", i);
        plugin_keep_line(&said, line, (size_t)size);
    }
    CU_ASSERT(said.size < (64u << 10));
    char *log = plugin_log(said.data, said.size);
    CU_ASSERT_EQUAL(strncmp(log, "line 2981\nline 2982\n", 20), 0);
    CU_ASSERT_STRING_EQUAL(strrchr(log, '\n'), "\nline 3000");
    free(log);
    cau_text_clear(&said);
    for (int i = 0; i < 3; i++) {
        for (int k = 0; k < 2000; k++) {
            cau_text_say(&said, "\xc3\xa9");
        }
        cau_text_say(&said, "\n");
    }
    log = plugin_log(said.data, said.size); /* whole lines, as many as fit */
    CU_ASSERT_EQUAL(strlen(log), 4000);
    free(log);
    memset(strchr(said.data, '\n'), 'x', 1);
    memset(strchr(said.data, '\n'), 'x', 1);
    log = plugin_log(said.data, said.size); /* of one that does not fit the end */
    CU_ASSERT(strlen(log) <= PLUGIN_TEXT_MAX && strlen(log) > PLUGIN_TEXT_MAX - 4);
    CU_ASSERT_TRUE(plugin_utf8(log, strlen(log)));
    free(log);
    cau_text_done(&said);
}

static void test_cause(void)
{
    static const struct {
        const char *log, *cause;
    } all[] = {
        {"", ""},
        {"one", "one"},
        {"one\ntwo", "two"},
        {"update-initramfs: Generating /boot/initrd.img-6.1\n"
         "zstd: error 70 : Write error : cannot write block : No space left on device\n"
         "E: mkinitramfs failure zstd -q -9 -T0 70\n"
         "update-initramfs: failed for /boot/initrd.img-6.1 with 1.\n"
         "run-parts: /etc/kernel/postinst.d/initramfs-tools exited with return code 1",
         "zstd: error 70 : Write error : cannot write block : No space left on device"},
        {"dkms: module x does not build\n"
         "run-parts: /etc/kernel/postinst.d/dkms exited with return code 11",
         "dkms: module x does not build"},
    };
    for (size_t i = 0; i < sizeof(all) / sizeof(all[0]); i++) {
        char *cause = plugin_cause(all[i].log);
        CU_ASSERT_STRING_EQUAL(cause, all[i].cause);
        free(cause);
    }
}

static const struct unit_test tests[] = {
    {"plain text", test_plain},
    {"the last lines", test_last},
    {"the cause", test_cause},
};

int main(void)
{
    return UNIT_MAIN("what a tool said", tests);
}
