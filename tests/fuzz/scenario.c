/* Scenarios, and profiles in JSON or CLIXML. What was read, written and read again is the same. */
#include "core/util/decode.h"
#include "core/util/json_comments.h"
#include "scenarios/format/clixml.h"
#include "scenarios/format/plan.h"
#include "scenarios/format/profile.h"
#include "tests/fuzz/fuzz.h"

#include <sys/mman.h>
#include <unistd.h>

static void make_plans(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->coordinator_count; i++) {
        struct scenario_plan plan;
        CAU_OWNED char *error = NULL;
        if (scenario_plan_init(&plan, scenario, i, scenario->seed, &error) == 0) {
            scenario_plan_done(&plan);
        }
    }
}

/* The scenario as it is written, or NULL and an error. */
static char *rewrite_scenario(const char *text, size_t size, char **error)
{
    struct scenario *scenario = scenario_read(text, size, NULL, error);
    if (scenario == NULL) {
        return NULL;
    }
    make_plans(scenario);
    char *written = scenario_write(scenario);
    scenario_free(scenario);
    return written;
}

/* The same for a profile. Its reader wants a path, so it gets that of a file in memory. */
static char *rewrite_profile(const char *text, size_t size, char **error)
{
    CAU_AT_END(cau_options_done) struct cau_options options;
    cau_options_init(&options);
    int fd = memfd_create("profile", MFD_CLOEXEC);
    ssize_t stored = write(fd, text, size);
    assert(stored == (ssize_t)size);
    CAU_OWNED char *path = xasprintf("/proc/self/fd/%d", fd);
    int rc = scenario_profile_read(path, &options, error);
    close(fd);
    return rc == 0 ? scenario_profile_write(&options) : NULL;
}

/* The comments that `policy set` copies into the new file change none of its values. */
static void keep_comments(const char *text, size_t size)
{
    CAU_OWNED char *error = NULL;
    CAU_OWNED char *decoded = cau_decode(text, size, &(size_t){0});
    CAU_OWNED char *plain =
        scn_is_xml(decoded, strlen(decoded)) ? NULL : rewrite_profile(text, size, &error);
    if (plain == NULL) {
        return;
    }
    CAU_OWNED char *saved = json_copy_comments(decoded, plain);
    CAU_OWNED char *again = rewrite_profile(saved, strlen(saved), &error);
    fuzz_assert_accepted(again != NULL, saved, error);
    fuzz_assert_equal(plain, again);
}

static void round_trip(char *(*rewrite)(const char *, size_t, char **), const char *text,
                       size_t size)
{
    CAU_OWNED char *error = NULL;
    CAU_OWNED char *first = rewrite(text, size, &error);
    if (first == NULL) {
        assert(error != NULL && *error != '\0');
        return;
    }
    CAU_OWNED char *second = rewrite(first, strlen(first), &error);
    fuzz_assert_accepted(second != NULL, first, error);
    fuzz_assert_equal(first, second);
}

void fuzz_one(const char *text, size_t size)
{
    round_trip(rewrite_scenario, text, size);
    round_trip(rewrite_profile, text, size);
    keep_comments(text, size);
}
