/* core/driver: a sentence is always there. */
#include "core/util/text.h"
#include "tests/lib/unit.h"

#include <stdlib.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

/* Functions that return what failed return NULL when nothing did: a failure must not turn into that
 * for want of memory. */
static void test_no_memory(void)
{
    pid_t child = fork();
    if (child == 0) {
        const struct rlimit none = {0, 0};
        setrlimit(RLIMIT_CORE, &none);
        setrlimit(RLIMIT_AS, &none);
        close(STDERR_FILENO);
        free(xasprintf("%*d", 1 << 20, 1));
        _exit(0);
    }
    int status = 0;
    CU_ASSERT_EQUAL(waitpid(child, &status, 0), child);
    CU_ASSERT_FALSE(WIFEXITED(status) && WEXITSTATUS(status) == 0);
}

int main(void)
{
    static const struct unit_test tests[] = {{"no memory", test_no_memory}};
    return UNIT_MAIN("texts", tests);
}
