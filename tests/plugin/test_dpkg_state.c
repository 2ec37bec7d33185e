/* Unfinished packages, which keep a node from being restarted: the real dpkg-query, over a database
 * of this test. */
#include "real-backend/node/apt/dpkg_state.h"
#include "tests/lib/unit.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static char folder[] = "/tmp/caucus-dpkg-XXXXXX";

static bool put(const char *name, const char *text, mode_t mode)
{
    char path[128];
    snprintf(path, sizeof path, "%s/%s", folder, name);
    FILE *file = fopen(path, "w");
    bool good = file != NULL && fputs(text, file) >= 0;
    good = file != NULL && fclose(file) == 0 && good;
    return good && chmod(path, mode) == 0;
}

/* dpkg-query, as the node finds it: one that looks into our folder. */
static bool begin(void)
{
    char text[512], made[64];
    if (mkdtemp(folder) == NULL) {
        return false;
    }
    snprintf(made, sizeof made, "%s/updates", folder);
    snprintf(text, sizeof text, "#!/bin/sh\nexec /usr/bin/dpkg-query --admindir=%s \"$@\"\n",
             folder);
    return mkdir(made, 0755) == 0 && put("dpkg-query", text, 0755) &&
           setenv("PATH", folder, 1) == 0;
}

#define PACKAGE(name, status)                                                                      \
    "Package: " name "\nStatus: install ok " status "\nMaintainer: t\nArchitecture: all\n"         \
    "Version: 2.0\nDescription: t\n\n"

static void check(const char *status, const char *expected)
{
    CU_ASSERT(put("status", status, 0644));
    char *why = node_packages_unfinished();
    if (expected == NULL) {
        CU_ASSERT_PTR_NULL(why);
    } else {
        CU_ASSERT_PTR_NOT_NULL_FATAL(why);
        CU_ASSERT_STRING_EQUAL(why, expected);
    }
    free(why);
}

static void test_states(void)
{
    check("", NULL);
    check(PACKAGE("whole", "installed") PACKAGE("gone", "config-files"), NULL);
    check(PACKAGE("whole", "installed") PACKAGE("kernel", "half-configured"),
          "dpkg has not finished a package: kernel 2.0 (half-configured)");
    check(PACKAGE("a", "unpacked") PACKAGE("b", "half-installed")
              PACKAGE("c", "triggers-pending\nTriggers-Pending: x"),
          "dpkg has not finished some packages: a 2.0 (unpacked), b 2.0 (half-installed), "
          "c 2.0 (triggers-pending)");
}

/* What an interrupted dpkg has not yet written into its database stands in its journal. */
static void test_journal(void)
{
    CU_ASSERT(put("updates/0000", PACKAGE("kernel", "half-configured"), 0644));
    check(PACKAGE("kernel", "installed"),
          "dpkg has not finished a package: kernel 2.0 (half-configured)");
}

static void test_damage(void)
{
    CU_ASSERT(put("status", "no database\n", 0644));
    char *why = node_packages_unfinished();
    CU_ASSERT_PTR_NOT_NULL_FATAL(why);
    CU_ASSERT_PTR_NOT_NULL(strstr(why, "cannot determine"));
    free(why);
}

static void test_no_dpkg(void)
{
    setenv("PATH", "/nowhere", 1);
    CU_ASSERT_PTR_NULL(node_packages_unfinished());
}

static const struct unit_test tests[] = {
    {"states", test_states},
    {"journal", test_journal},
    {"damage", test_damage},
    {"no dpkg", test_no_dpkg},
};

int main(void)
{
    static const char *const left[] = {"updates/0000", "updates", "status", "dpkg-query", ""};
    int rc = begin() ? UNIT_MAIN("dpkg's unfinished packages", tests) : 2;
    for (size_t i = 0; i < sizeof(left) / sizeof(left[0]); i++) {
        char path[128];
        snprintf(path, sizeof path, "%s/%s", folder, left[i]);
        remove(path);
    }
    return rc;
}
