/* Which texts count as secrets. */
#include "core/driver/redact.h"
#include "core/util/owned.h"
#include "real-backend/node/base/secrets.h"
#include "tests/lib/unit.h"

static void test_recognized(void)
{
    static const char *const cases[][2] = {
        {"get https://me:p@ss@host/a?sig=1&b=2 failed",
         "get https://(hidden)@host/a?(hidden) failed"},
        {"http://host/?k=1{job=\"a\"}", "http://host/?(hidden){job=\"a\"}"},
        {"Id=a;ApiKey=b;DB_PASSWORD='c d' e", "Id=a;ApiKey=(hidden);DB_PASSWORD=(hidden) e"},
        {"tool --token abc --password --force", "tool --token (hidden) --password --force"},
        {"{\"token\": \"a b\", \"n\": 1}", "{\"token\": (hidden), \"n\": 1}"},
        {"-H 'authorization: Bearer a' url", "-H 'authorization: (hidden)' url"},
        {"token=\"unclosed", "token=(hidden)"},
        {"PGPASSWORD=a psql -p 5432", "PGPASSWORD=(hidden) psql -p 5432"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        CAU_OWNED char *once = cau_redact(cases[i][0]), *twice = cau_redact(once);
        CU_ASSERT_STRING_EQUAL(once, cases[i][1]);
        CU_ASSERT_STRING_EQUAL(twice, once);
    }
}

static void test_ordinary_text(void)
{
    static const char *const texts[] = {"",
                                        "://",
                                        "token=",
                                        "passwd=1:4.13 libsecret=0.20 monkey=1 bypass=no",
                                        "https://host/~a/b@c and root@n1, really?",
                                        "Authorization failed",
                                        "the key is missing"};
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        CAU_OWNED char *redacted = cau_redact(texts[i]);
        CU_ASSERT_STRING_EQUAL(redacted, texts[i]);
    }
}

static void test_argument_values(void)
{
    const struct wire_pair arguments[] = {{"Input", "user\nabcd\n"}, {"Select", "security"}};
    CAU_OWNED char *text = secrets_remove("security: abcd", arguments, 2, 100);
    CU_ASSERT_STRING_EQUAL(text, "security: (hidden)");
    CAU_OWNED char *cut = secrets_remove("abcd \xc3\xa4 12", arguments, 2, 10);
    CU_ASSERT_STRING_EQUAL(cut, "(hidden) ");
}

int main(void)
{
    static const struct unit_test tests[] = {{"recognized", test_recognized},
                                             {"ordinary text", test_ordinary_text},
                                             {"argument values", test_argument_values}};
    return UNIT_MAIN("redact", tests);
}
