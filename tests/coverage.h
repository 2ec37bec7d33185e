/* Included into every file by the preset coverage. gcov writes its counts in exit(), but the
 * helper's jobs end with _exit(), and tests kill the self-updating role while it sleeps. */
#ifndef TESTS_COVERAGE_H
#define TESTS_COVERAGE_H

#include <gcov.h>
#include <unistd.h>

#define _exit(code)    (__gcov_dump(), _exit(code))
#define sleep(seconds) (__gcov_dump(), __gcov_reset(), sleep(seconds))

#endif
