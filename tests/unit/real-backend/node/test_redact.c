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
        {"+ curl -s -u me:a;b&c https://h/", "+ curl -s -u (hidden) https://h/"},
        {"/usr/bin/curl -fsSu 'me:a b' -Ume:c h", "/usr/bin/curl -fsSu (hidden) -U(hidden) h"},
        {"curl --user \"me:a\" --proxy-user=me:b", "curl --user (hidden) --proxy-user=(hidden)"},
        {"curl --oauth2-bearer a -E c.pem:b", "curl --oauth2-bearer (hidden) -E (hidden)"},
        {"curl -H 'X-Api-Key: a' -H 'Accept: b'", "curl -H (hidden) -H 'Accept: b'"},
        {"+ curl -H X-Auth-Token: a h", "+ curl -H (hidden) h"},
        {"curl http://h/mysql -u me:a", "curl http://h/mysql -u (hidden)"},
        {"curl -d a=1&b=2 -u me:a h", "curl -d a=1&b=2 -u (hidden) h"},
        {"mysql -e 'stop slave; quit' -uroot -pa", "mysql -e 'stop slave; quit' -uroot -p(hidden)"},
        {"+ mysql -e quit; -pa", "+ mysql -e quit; -p(hidden)"},
        {"+ mysqladmin '-pit'\\''s a' ping", "+ mysqladmin '-p(hidden)' ping"},
        {"mariadb-dump -Np'a b' db", "mariadb-dump -Np(hidden) db"},
        {"redis-cli -h db -a s ping", "redis-cli -h db -a (hidden) ping"},
        {"etcdctl --user=root:a get", "etcdctl --user=(hidden) get"},
        {"mongosh -u me -p a; sqlcmd -P b", "mongosh -u me -p (hidden) sqlcmd -P (hidden)"},
        {"MYSQL_PWD=a REDISCLI_AUTH='b c' x", "MYSQL_PWD=(hidden) REDISCLI_AUTH=(hidden) x"},
        {"PGPASSWORD=a psql -p 5432", "PGPASSWORD=(hidden) psql -p 5432"},
        {"['curl', '-u', 'me:a', 'h'] failed", "['curl', '-u', (hidden), 'h'] failed"},
        {"curl -u 'me:a\nnext", "curl -u (hidden)\nnext"},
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
                                        "mkdir -p /a; sort -u b; ssh -p22 c",
                                        "mysql -u root -p shop -P3306 -hprimary --port=1",
                                        "mysql failed\nssh -p22 n1",
                                        "curl -s h | sort -u x",
                                        "curl -ofull.txt --user-agent me -u",
                                        "libcurl -u x, mysql-server -pa",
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
