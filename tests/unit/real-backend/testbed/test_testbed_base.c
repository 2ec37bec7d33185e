/* Whose base image is used: root never unpacks one that somebody else could have changed. */
#include "real-backend/testbed/up.h"
#include "tests/lib/unit.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static char dir[] = "/tmp/caucus-images.XXXXXX", cache[64], of_root[64];

static void is_folder(const char *wanted)
{
    char *why = NULL, *found = tb_images(strdup(cache), of_root, &why);
    CU_ASSERT_PTR_NULL(why);
    CU_ASSERT_PTR_NOT_NULL_FATAL(found);
    CU_ASSERT_STRING_EQUAL(found, wanted);
    free(found);
}

static void test_folder(void)
{
    char *why = NULL;
    is_folder(cache);
    if (geteuid() != 0) { /* who unpacks their own image has nobody's rights but their own */
        return;
    }
    CU_ASSERT_EQUAL(chown(cache, 65534, 65534), 0); /* as the cache of who calls sudo is */
    setenv("SUDO_UID", "65534", 1);
    is_folder(of_root);
    CU_ASSERT_EQUAL(chmod(of_root, 0777), 0);
    CU_ASSERT_PTR_NULL(tb_images(strdup(cache), of_root, &why));
    CU_ASSERT_PTR_NOT_NULL_FATAL(why);
    CU_ASSERT_PTR_NOT_NULL(strstr(why, "others can write to it"));
    free(why);
    unsetenv("SUDO_UID");
}

int main(void)
{
    static const struct unit_test tests[] = {{"the images' folder", test_folder}};
    if (mkdtemp(dir) == NULL) {
        return 2;
    }
    snprintf(cache, sizeof cache, "%s/cache", dir);
    snprintf(of_root, sizeof of_root, "%s/root", dir);
    mkdir(cache, 0755);
    int code = UNIT_MAIN("base images", tests);
    rmdir(cache);
    rmdir(of_root);
    rmdir(dir);
    return code;
}
