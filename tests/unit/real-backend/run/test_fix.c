/* Records in the OSV format, and what they say about the packages of a node. */
#include "core/util/file.h"
#include "real-backend/run/audit/audit.h"
#include "real-backend/run/audit/osv.h"
#include "tests/lib/unit.h"

#include <unistd.h>

#define FIXED_IN(version) "[{'introduced': '0'}, {'fixed': '" version "'}]"
#define AFFECTED(ecosystem, name, events)                                                          \
    "{'package': {'ecosystem': '" ecosystem "', 'name': '" name "'},"                              \
    " 'ranges': [{'type': 'ECOSYSTEM', 'events': " events "}]}"
#define RECORD(members, affected) "{'id': 'SA-1', " members " 'affected': [" affected "]}"

static bool are_several_flaws;

/* Reads a record that has ' for ". Returns the error message, malloc'd, or NULL. */
static char *read_record(struct fix_list *list, const char *record, const char *id)
{
    char path[] = "/tmp/caucus-osv-XXXXXX";
    CAU_OWNED char *text = xstrdup(record);
    for (char *quote = text; (quote = strchr(quote, '\'')) != NULL;) {
        *quote = '"';
    }
    int fd = mkstemp(path);
    CU_ASSERT_EQUAL(cau_write_all(fd, text, strlen(text)), 0);
    close(fd);
    struct osv_found found = {0};
    char *why = osv_read(list, path, id, &found);
    strv_clear(&found.ids);
    unlink(path);
    fix_merge(list);
    return why;
}

/* `rows` are those of facts.h, separated by blanks. `expected` has the state of each package. */
static void check_states(const struct fix_list *list, const char *os, const char *rows,
                         const char *expected)
{
    CAU_OWNED char *release = osv_release_of_node(os);
    struct fix_node node = {.release = release, .uses_rpm = fix_release_uses_rpm(release)};
    JSON_OWNED *facts = xcheck(cJSON_CreateObject());
    STRV list_of_rows = {0};
    CAU_TEXT(states);
    json_set_string(facts, "Plugin", node.uses_rpm ? "dnf" : "apt");
    strv_split(&list_of_rows, rows, " ");
    for (uint32_t i = 0; i < list_of_rows.count; i++) {
        *ARRAY_APPEND(node.packages, node.count) = audit_parse_package(facts, list_of_rows.list[i]);
    }
    enum fix_state otherwise =
        fix_judge(&node, &(struct fix_question){.is_one_flaw = !are_several_flaws}, list);
    for (uint32_t i = 0; i < node.count; i++) {
        enum fix_state state = node.packages[i].state;
        cau_text_item(&states, " ", "%s",
                      fix_state_names[state != FIX_NOT_INSTALLED ? state : otherwise]);
        audit_package_clear(&node.packages[i]);
    }
    free(node.packages);
    if (!streq(states.data, expected)) {
        fprintf(stderr, "%s, %s: %s, but expected %s\n", os, rows, states.data, expected);
    }
    CU_ASSERT_STRING_EQUAL(states.data, expected);
}

static void check(const char *record, const char *os, const char *rows, const char *expected)
{
    CAU_AT_END(fix_list_clear) struct fix_list list = {0};
    CAU_OWNED char *why = read_record(&list, record, NULL);
    CU_ASSERT_PTR_NULL(why);
    check_states(&list, os, rows, expected);
}

static void test_releases(void)
{
    static const char *const rows[][3] = {
        {"Debian:12", "debian:12", "debian:1"},
        {"Ubuntu:22.04:LTS", "ubuntu:22.04", "ubuntu:22.10"},
        {"Ubuntu:Pro:18.04:LTS", "ubuntu:18.04", "debian:18.04"},
        {"AlmaLinux:9", "almalinux:9.4", "rocky:9.4"},
        {"Rocky Linux:9", "rocky:9.4", "rocky:90"},
        {"Red Hat:enterprise_linux:9::baseos", "rhel:9.6", "rhel:8.10"},
        {"Red Hat:rhel_eus:9.4::baseos", "rhel:9.4", "rhel:9.6"},
        {"SUSE:Linux Enterprise Module for Python 3 15 SP7", "sles_sap:15.7", "sles:15.6"},
        {"SUSE:Linux Enterprise Server 15-LTSS", "sles:15", "sles:15.1"},
        {"SUSE:Linux Enterprise Server 16.0", "sles:16.0", "sles:16.1"},
        {"openSUSE:Leap 15.6", "opensuse-leap:15.6", "sles:15.6"},
    };
    for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
        CAU_OWNED char *record =
            xasprintf(RECORD("", AFFECTED("%s", "tls", FIXED_IN("2-1"))), rows[i][0]);
        check(record, rows[i][1], "tls|1-1|tls|1-1 web|1-1|web|1-1", "Missing NotInstalled");
        check(record, rows[i][1], "tls|2-1|tls|2-1", "Fixed");
        check(record, rows[i][2], "tls|2-1|tls|2-1", "Unknown");
    }
    check(RECORD("", AFFECTED("Ubuntu:Pro:FIPS:22.04:LTS", "tls", FIXED_IN("2"))), "ubuntu:22.04",
          "tls|3|tls|3", "Unknown");
    check(RECORD("", AFFECTED("Debian", "tls", FIXED_IN("2"))), "debian:12", "tls|3|tls|3",
          "Unknown");
}

static void test_ranges(void)
{
    static const char versions[] = "a|1|tls|1 b|2|tls|2 c|3|tls|3 d|4|tls|4 e|5|tls|5";
    check(RECORD("", AFFECTED("Debian:12", "tls",
                              "[{'fixed': '5'}, {'introduced': '4'}, {'fixed': '3'}, "
                              "{'introduced': '2'}]")),
          "debian:12", versions, "Fixed Missing Fixed Missing Fixed");
    check(RECORD("", AFFECTED("Debian:12", "tls", "[{'introduced': '0'}, {'fixed': '<unfixed>'}]")),
          "debian:12", "a|99|tls|99", "Missing");
    check(RECORD("", AFFECTED("Debian:12", "tls", "[{'introduced': '0'}, {'last_affected': '2'}]")),
          "debian:12", versions, "Missing Missing Unknown Unknown Unknown");
    check(RECORD("", "{'package': {'ecosystem': 'Debian:12', 'name': 'tls'}, 'versions': ['2']}"),
          "debian:12", versions, "Unknown Missing Unknown Unknown Unknown");
    check(RECORD("", "{'package': {'ecosystem': 'Debian:12', 'name': 'tls'}, 'ranges': null}"),
          "debian:12", "a|1|tls|1", "Unknown");
    check(RECORD("", AFFECTED("Debian:12", "tls", FIXED_IN("2")) "," AFFECTED("Debian:12", "tls",
                                                                              FIXED_IN("4"))),
          "debian:12", versions, "Missing Missing Missing Fixed Fixed");
}

static void test_sources(void)
{
    check(RECORD("", AFFECTED("Debian:12", "util", FIXED_IN("2.38-5"))), "debian:12",
          "bsdutils|1:2.38-4|util|2.38-4 mount|2.38-5+b1|util|2.38-5 util|1|other|1 "
          "lib|2.38-5|util|2.38-5||u",
          "Missing Fixed NotInstalled Missing");
    check(RECORD("", AFFECTED("Rocky Linux:9", "lvm2", FIXED_IN("8:2.03-3"))), "rocky:9.4",
          "mapper.x86_64|8:1.02-3|lvm2|2.03-3 event.x86_64|8:1.02-2|lvm2|2.03-2 "
          "libs.x86_64|7:2.03-3|lvm2|2.03-3 tools.x86_64|9:2.03-2|lvm2|2.03-2",
          "Fixed Missing Missing Missing");
    check(RECORD("", AFFECTED("AlmaLinux:9", "tls-libs", FIXED_IN("1:2-1"))), "almalinux:9.4",
          "tls-libs.x86_64|1:2-1|tls|2-1 tls-tools.x86_64|1:1-1|tls|1-1", "Fixed Missing");
}

static void test_series(void)
{
    static const char kernel[] = RECORD("", AFFECTED("Debian:12", "linux", FIXED_IN("6.1.100-1")));
    check(kernel, "debian:12",
          "linux-image-6.1.0-9|6.1.90-1|linux|6.1.90-1||s "
          "linux-image-6.1.0-10|6.1.100-1|linux|6.1.100-1||k",
          "NotInstalled Fixed");
    check(kernel, "debian:12",
          "linux-libc-dev|6.1.100-1|linux|6.1.100-1 linux-image-6.12.9|6.12.9-1|linux|6.12.9-1||k",
          "Fixed Unknown");
    check(kernel, "debian:12", "linux-image-6.8.0-1|6.8.0-1|linux-hwe-6.8|6.8.0-1||k", "Unknown");
    check(kernel, "debian:12",
          "linux-image-6.1.0-9|6.1.90-1|linux|6.1.90-1||k "
          "linux-generic|6.1.0.9|linux-meta|6.1.0.9|||6.1.0.10",
          "Missing Missing");

    check(RECORD("", AFFECTED("Debian:12", "tls", FIXED_IN("2-1"))), "debian:12",
          "tls|3-1~bpo12+1|tls|3-1~bpo12+1", "Unknown");

    static const char module[] =
        RECORD("'summary': 'Important: nodejs:18 security update',",
               AFFECTED("AlmaLinux:9", "nodejs", FIXED_IN("18.20-2.module_el9.4.0+99")));
    check(module, "almalinux:9.4", "nodejs.x86_64|18.20-3|nodejs|18.20-3|nodejs:18", "Fixed");
    check(module, "almalinux:9.4", "nodejs.x86_64|20.1-1|nodejs|20.1-1|nodejs:20", "Unknown");
    check(RECORD("", AFFECTED("AlmaLinux:9", "nodejs", FIXED_IN("16.20-1.el9"))), "almalinux:9.4",
          "nodejs.x86_64|20.1-1|nodejs|20.1-1|nodejs:20", "Unknown");

    check(RECORD("",
                 AFFECTED(
                     "Red Hat:rhel_eus:9.4::baseos", "tls",
                     FIXED_IN("0:3.0-29.el9_4")) "," AFFECTED("Red Hat:enterprise_linux:9::baseos",
                                                              "tls", FIXED_IN("0:3.2-6.el9_5.1"))),
          "rhel:9.4",
          "a.noarch|3.0-27.el9|tls|3.0-27.el9 b.noarch|3.0-29.el9_4|tls|3.0-29.el9_4 "
          "c.noarch|3.2-6.el9_5|tls|3.2-6.el9_5",
          "Missing Fixed Missing");
}

/* One record must not hide what another one says. */
static void test_several_records(void)
{
    static const char *const rows[][5] = {
        {RECORD("'summary': 'ruby:2.5',",
                AFFECTED("AlmaLinux:8", "ruby", FIXED_IN("2.5.9-1.module"))),
         RECORD("", AFFECTED("AlmaLinux:8", "ruby", FIXED_IN("2.5.9-2.module"))), "almalinux:8.10",
         "a.noarch|2.5.9-1.module|ruby|2.5.9-1.module|ruby:2.5 "
         "b.noarch|2.5.9-2.module|ruby|2.5.9-2.module|ruby:2.5 "
         "c.noarch|3.1.2-1.module|ruby|3.1.2-1.module|ruby:3.1",
         "Missing Fixed Unknown"},
        {RECORD("", AFFECTED("Debian:12", "linux", FIXED_IN("6.8.0-40"))),
         RECORD("", AFFECTED("Debian:12", "linux", FIXED_IN("6.11.0-9"))), "debian:12",
         "image|6.8.0-50|linux|6.8.0-50||k", "Missing"},
        {RECORD("", AFFECTED("Red Hat:rhel_eus:9.4::baseos", "tls", FIXED_IN("3-1.el9_4"))),
         RECORD("", AFFECTED("Red Hat:enterprise_linux:9::baseos", "tls", FIXED_IN("4-1.el9"))),
         "rhel:9.4", "tls.noarch|3-1.el9_4|tls|3-1.el9_4", "Missing"},
        {RECORD("", AFFECTED("Debian:12", "tls", FIXED_IN("2"))),
         RECORD("", AFFECTED("Debian:12", "tls", "[{'introduced': '0'}, {'last_affected': '2'}]")),
         "debian:12", "tls|3|tls|3", "Unknown"},
    };
    are_several_flaws = true;
    for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
        CAU_AT_END(fix_list_clear) struct fix_list list = {0};
        CAU_OWNED char *first = read_record(&list, rows[i][0], NULL);
        CAU_OWNED char *second = read_record(&list, rows[i][1], NULL);
        CU_ASSERT(first == NULL && second == NULL);
        check_states(&list, rows[i][2], rows[i][3], rows[i][4]);
    }
    are_several_flaws = false;
}

static void test_changelogs(void)
{
    static const char *const rows[][3] = {
        {"* Fix CVE-2026-1001.", NULL, "Fixed"},
        {"* Disable the patch for CVE-2026-1001, it breaks logins.", NULL, "Unknown"},
        {"* CVE-2026-1001.patch: Disable SSLv3.", NULL, "Fixed"},
        {"* CVE-2026-1001 is not fixed yet.", NULL, "Unknown"},
        {"* Fix CVE-2026-1002, a follow-up of CVE-2026-1001 in asn", NULL, "Unknown"},
        {"* Fix CVE-2026-1001.", "* Revert the patch for CVE-2026-1001.", "Unknown"},
        {"* Fix CVE-2026-1001.", "* Take the patch for CVE-2026-1001 out again.", "Unknown"},
        {"* Fix CVE-2026-1001.", "* Disable the fix for CVE-2026-1001.", "Unknown"},
        {"* Fix CVE-2026-1001.", "* Drop CVE-2026-1001.diff, which is upstream.", "Fixed"},
    };
    for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
        CAU_AT_END(fix_list_clear) struct fix_list list = {0};
        for (size_t k = 0; k < 2 && rows[i][k] != NULL; k++) {
            fix_add(&list, &(struct fix_evidence){.kind = FIX_CHANGELOG,
                                                  .release = "debian:12",
                                                  .name = "tls",
                                                  .last = "3",
                                                  .fixed = k == 0 ? "2" : "3",
                                                  .text = rows[i][k]});
        }
        fix_merge(&list);
        check_states(&list, "debian:12", "libtls|3|tls|3", rows[i][2]);
        check_states(&list, "debian:12", "libtls|1|tls|1 tools|4|tls|4", "Missing Unknown");
    }
}

static void test_ids(void)
{
    static const struct {
        const char *members, *id;
        bool matches;
    } rows[] = {
        {"", "sa-1", true},
        {"'upstream': ['CVE-2026-1001'],", "CVE-2026-1001", true},
        {"'upstream': ['CVE-2026-10011'],", "CVE-2026-1001", false},
        {"'aliases': null, 'related': ['CVE-2026-1001'],", "CVE-2026-1001", true},
        {"'upstream': ['CVE-2026-1002'], 'related': ['CVE-2026-1001'],", "CVE-2026-1001", false},
        {"'related': ['SA-2'],", "SA-2", false},
        {"'withdrawn': '2026-01-01T00:00:00Z',", "SA-1", false},
    };
    for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
        CAU_AT_END(fix_list_clear) struct fix_list list = {0};
        CAU_OWNED char *record =
            xasprintf("\xef\xbb\xbf" RECORD("%s", AFFECTED("Debian:12", "tls", FIXED_IN("2"))),
                      rows[i].members);
        CAU_OWNED char *why = read_record(&list, record, rows[i].id);
        CU_ASSERT_PTR_NULL(why);
        CU_ASSERT_EQUAL(list.count, rows[i].matches);
    }
}

static void test_malformed(void)
{
    static const char *const records[] = {
        "",
        "<html>",
        "null",
        "[]",
        "{'code': 5, 'message': 'Bug not found.'}",
        "{'id': 'SA-1', 'affected': [",
        "{'id': 'SA-1'} {'id': 'SA-2'}",
        "{'id': 7}",
        "{'id': 'SA-1', 'affected': {}}",
        RECORD("", AFFECTED("Debian:12", "tls", "[{'introduced': '0'}, {'fixed': 2}]")),
        RECORD("", AFFECTED("Debian:12", "tls", "['0']")),
    };
    for (size_t i = 0; i < ARRAY_SIZE(records); i++) {
        CAU_AT_END(fix_list_clear) struct fix_list list = {0};
        CAU_OWNED char *why = read_record(&list, records[i], NULL);
        CU_ASSERT_PTR_NOT_NULL(strstr(wire_text(why), "/tmp/caucus-osv-"));
    }
}

int main(void)
{
    static const struct unit_test tests[] = {{"releases", test_releases},
                                             {"ranges", test_ranges},
                                             {"sources", test_sources},
                                             {"series", test_series},
                                             {"ids", test_ids},
                                             {"changelogs", test_changelogs},
                                             {"malformed", test_malformed},
                                             {"several records", test_several_records}};
    return UNIT_MAIN("fixes", tests);
}
