/* `run --resume` where another coordinator has the run by now: said at once, with who it is, and
 * nothing of the run here is touched. */
#include "core/driver/exit.h"
#include "core/util/file.h"
#include "core/util/text.h"
#include "real-backend/run/command.h"
#include "real-backend/run/live.h"
#include "tests/lib/unit.h"
#include "tests/unit/real-backend/run/run_child.h"

#include <stdlib.h>
#include <string.h>

static void test_taken_over(void)
{
    char *dir = place("here"), *before, *after;
    new_world();
    world->die_at = 30;
    CU_ASSERT_EQUAL_FATAL(COMMAND("run", "c1", "--force", "--out", dir), DIED);
    world->die_at = 0;
    struct cau_lock own = world->lock;
    CU_ASSERT_EQUAL(own.phase, CAU_LOCK_HELD);
    world->lock.owner = (struct cau_guid){1, 2};
    world->lock.epoch++;
    world->lock.stamp = run_now();
    before = text_of(dir, "journal.ndjson");
    CU_ASSERT_EQUAL(COMMAND("run", "--resume", dir, "--force"), CAU_EXIT_LOCKED);
    CU_ASSERT_TRUE(said("last seen"));
    CU_ASSERT_TRUE(said("caucus continue c1"));
    after = text_of(dir, "journal.ndjson");
    CU_ASSERT_STRING_EQUAL(before, after);
    world->lock = own; /* its own lock bars nobody */
    CU_ASSERT_EQUAL(COMMAND("run", "--resume", dir, "--force"), 0);
    free(before);
    free(after);
    free(dir);
}

/* Taken over elsewhere, and over: the lock is free, but of a later owner. */
static void test_ended_elsewhere(void)
{
    char *dir = place("ended");
    new_world();
    world->die_at = 30;
    CU_ASSERT_EQUAL_FATAL(COMMAND("run", "c1", "--force", "--out", dir), DIED);
    world->die_at = 0;
    world->lock = (struct cau_lock){.epoch = world->lock.epoch + 1, .stamp = run_now()};
    CU_ASSERT_EQUAL(COMMAND("run", "--resume", dir, "--force"), CAU_EXIT_FAILED);
    CU_ASSERT_TRUE(said("another coordinator has held and released the cluster's lock"));
    free(dir);
}

/* A role that cannot move is named as it would have been before. */
static void test_names_roles(void)
{
    char *dir = place("stuck");
    new_world();
    world->stuck[2] = world->clings[2] = true;
    world->die_at = 30;
    CU_ASSERT_EQUAL_FATAL(COMMAND("run", "c1", "--force", "--out", dir), DIED);
    world->die_at = 0;
    CU_ASSERT_EQUAL(COMMAND("run", "--resume", dir, "--force", "--progress"),
                    CAU_EXIT_PARTIALLY_FAILED);
    CU_ASSERT_TRUE(said("its role r3 cannot move, so the node was not drained"));
    free(dir);
}

/* The journal of another version cannot be replayed; what the cluster knows is read by all. */
static void test_other_version(void)
{
    char *dir = place("older"), *path = place("older/journal.ndjson");
    size_t size = 0;
    new_world();
    world->die_at = 30;
    CU_ASSERT_EQUAL_FATAL(COMMAND("run", "c1", "--force", "--out", dir), DIED);
    world->die_at = 0;
    char *why = NULL, *journal = cau_read_file(path, &size, &why);
    CU_ASSERT_PTR_NOT_NULL_FATAL(journal);
    const char *core = strstr(journal, "\"core\":");
    CU_ASSERT_PTR_NOT_NULL_FATAL(core);
    FILE *file = fopen(path, "r+");
    CU_ASSERT_PTR_NOT_NULL_FATAL(file);
    CU_ASSERT_EQUAL(fseek(file, core - journal + 7, SEEK_SET), 0);
    fputc(core[7] == '1' ? '2' : '1', file); /* the version's first digit */
    fclose(file);
    CU_ASSERT_EQUAL(COMMAND("run", "--resume", dir, "--force"), CAU_EXIT_INPUT);
    CU_ASSERT_TRUE(said("`caucus run c1 --take-over` continues this run"));
    char *other = place("successor");
    CU_ASSERT_EQUAL(COMMAND("run", "c1", "--take-over", "--force", "--out", other), 0);
    free(other);
    free(journal);
    free(path);
    free(dir);
}

int main(void)
{
    static const struct unit_test tests[] = {{"taken over elsewhere", test_taken_over},
                                             {"ended elsewhere", test_ended_elsewhere},
                                             {"names roles", test_names_roles},
                                             {"of another version", test_other_version}};
    if (!still_begin()) {
        return 2;
    }
    int code = UNIT_MAIN("resume", tests);
    remove_directory(tmp);
    return code;
}
