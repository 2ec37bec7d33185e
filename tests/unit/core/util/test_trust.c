/* Files that nobody else can change: which are, which are not, and what is said of those. What only
 * root can set up, files of other users, is left out for others. */
#include "core/util/text.h"
#include "core/util/trust.h"
#include "tests/lib/unit.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#define NOBODY 65534

static char dir[] = "/tmp/caucus-trust.XXXXXX";

/* Paths of this test are made once and kept until it ends. */
static const char *at(const char *name)
{
    static char *paths[64];
    static size_t count;
    CU_ASSERT_FATAL(count < 64);
    return paths[count++] = xasprintf("%s/%s", dir, name);
}

static const char *put(const char *name, mode_t mode)
{
    const char *path = at(name);
    int fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
    CU_ASSERT_FATAL(fd >= 0);
    CU_ASSERT_EQUAL(fchmod(fd, mode), 0);
    close(fd);
    return path;
}

static const char *make(const char *name, mode_t mode)
{
    const char *path = at(name);
    CU_ASSERT_EQUAL_FATAL(mkdir(path, 0700), 0);
    CU_ASSERT_EQUAL(chmod(path, mode), 0);
    return path;
}

static void good(const char *path, enum cau_trust whom, const char *real)
{
    char *found = NULL, *why = NULL;
    int fd = cau_trust_open(path, whom, &found, &why);
    CU_ASSERT(fd >= 0);
    CU_ASSERT_PTR_NULL(why);
    if (fd >= 0) {
        CU_ASSERT_STRING_EQUAL(found, real);
        close(fd);
    } else {
        printf("\n    %s", why);
    }
    free(found);
    free(why);
}

static void bad(const char *path, enum cau_trust whom, int error, const char *sentence)
{
    char *why = NULL;
    CU_ASSERT_EQUAL(cau_trust_open(path, whom, NULL, &why), -error);
    CU_ASSERT_PTR_NOT_NULL_FATAL(why);
    CU_ASSERT_PTR_NOT_NULL(strstr(why, sentence));
    if (strstr(why, sentence) == NULL) {
        printf("\n    \"%s\" is not about \"%s\"", why, sentence);
    }
    free(why);
}

static void test_modes(void)
{
    const char *own = put("own", 0644);
    good(own, CAU_TRUST_CALLER, own);
    bad(put("open", 0666), CAU_TRUST_CALLER, EPERM,
        "because others can write to it; fix it with `chmod go-w /tmp/");
    make("shared", 0777);
    bad(put("shared/file", 0600), CAU_TRUST_CALLER, EPERM,
        "because others can write to its directory /tmp/");
    make("sticky", 01777); /* as /tmp: what is there stays what it is */
    own = put("sticky/file", 0600);
    good(own, CAU_TRUST_CALLER, own);
    bad(at("sticky"), CAU_TRUST_CALLER, EPERM,
        "because others can write to it; use a directory owned by you");
    bad(at("missing"), CAU_TRUST_CALLER, ENOENT, "missing: cannot be read: No such file");
}

static void test_links(void)
{
    const char *file = put("file", 0600), *loop = at("loop");
    make("a", 0755);
    make("a/b", 0755);
    CU_ASSERT_EQUAL(symlink("../../file", at("a/b/link")), 0);
    good(at("a/b/link"), CAU_TRUST_CALLER, file);
    CU_ASSERT_EQUAL(symlink(dir, at("a/whole")), 0);
    good(at("a/./whole//a/b/../b/link"), CAU_TRUST_CALLER, file);
    CU_ASSERT_EQUAL(symlink(loop, loop), 0);
    bad(loop, CAU_TRUST_CALLER, ELOOP, "cannot be read");
    make("anybody", 0777);
    CU_ASSERT_EQUAL(symlink(file, at("anybody/link")), 0);
    bad(at("anybody/link"), CAU_TRUST_CALLER, EPERM, "because others can write to its directory ");
}

static void test_owners(void)
{
    const char *file, *link;
    if (geteuid() != 0) {
        return;
    }
    file = put("theirs", 0644);
    CU_ASSERT_EQUAL(chown(file, NOBODY, NOBODY), 0);
    bad(file, CAU_TRUST_CALLER, EPERM,
        "because it belongs to nobody; fix it with `chown root /tmp/");
    const char *home = make("home", 0755);
    file = put("home/file", 0644);
    CU_ASSERT_EQUAL(chown(home, NOBODY, NOBODY), 0);
    bad(file, CAU_TRUST_ROOT, EPERM, "home belongs to nobody; use a directory owned by root");
    make("plain", 01777);
    link = at("plain/link");
    CU_ASSERT_EQUAL(symlink(put("target", 0600), link), 0);
    good(link, CAU_TRUST_ROOT, at("target"));
    CU_ASSERT_EQUAL(lchown(link, NOBODY, NOBODY), 0);
    bad(link, CAU_TRUST_ROOT, EPERM, "because the link ");
    /* who calls sudo is root's equal, what lies there at the machine's start is not */
    setenv("SUDO_UID", "65534", 1);
    good(file, CAU_TRUST_CALLER, file);
    bad(file, CAU_TRUST_ROOT, EPERM, "belongs to nobody");
    unsetenv("SUDO_UID");
}

/* A file that its owner's own group may write is nobody else's; one of another group is. */
static void test_groups(void)
{
    const char *file = put("group", 0664);
    if (geteuid() != 0) {
        return;
    }
    CU_ASSERT_EQUAL(chown(file, 0, 0), 0);
    good(file, CAU_TRUST_CALLER, file);
    CU_ASSERT_EQUAL(chown(file, 0, NOBODY), 0);
    bad(file, CAU_TRUST_CALLER, EPERM, "because others can write to it");
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"modes", test_modes},
        {"links", test_links},
        {"owners", test_owners},
        {"groups", test_groups},
    };
    if (mkdtemp(dir) == NULL) {
        return 2;
    }
    int code = UNIT_MAIN("files that nobody else can change", tests);
    pid_t child = fork();
    if (child == 0) {
        execlp("rm", "rm", "-rf", dir, (char *)NULL);
        _exit(127);
    }
    waitpid(child, NULL, 0);
    return code;
}
