/* The lock in a person's hands, an operator's requests, and the status, over a cluster that stands
 * still. */
#include "core/caucus.h"
#include "real-backend/run/holder.h"
#include "tests/unit/real-backend/run/run_child.h"

static const struct cau_lock foreign = {
    .owner = {1, 2}, .run = {3, 4}, .epoch = 7, .phase = CAU_LOCK_HELD};

static void hold_foreign(cau_msec age)
{
    new_world();
    world->alone = true;
    world->lock = foreign;
    world->lock.stamp = run_now() - age;
}

/* As a run writes beside its lock. */
static void write_holder(const struct run_holder *holder)
{
    char *text = run_holder_write(holder);
    snprintf(world->holder, sizeof world->holder, "%s", text);
    free(text);
}

static void test_show(void)
{
    new_world();
    CU_ASSERT_EQUAL(COMMAND("lock", "show", "c1"), 0);
    CU_ASSERT_TRUE(printed("Lock              free"));
    hold_foreign(60000);
    CU_ASSERT_EQUAL(COMMAND("lock", "show", "c1"), CAU_EXIT_LOCKED);
    CU_ASSERT_TRUE(printed("OrchestratorGuid  00000000-0000-0001-0000-000000000002"));
    CU_ASSERT_TRUE(printed("RunId             00000000-0000-0003-0000-000000000004"));
    CU_ASSERT_EQUAL(COMMAND("lock", "show", "c1", "--quiet"), CAU_EXIT_LOCKED);
    CU_ASSERT_TRUE(printed(""));
    CU_ASSERT_EQUAL(COMMAND("lock", "show", "c1", "--format", "json"), CAU_EXIT_LOCKED);
    CU_ASSERT_TRUE(printed("\"Phase\":\"Held\",\"Epoch\":7"));
    hold_foreign(CAU_LOCK_EXPIRY_MS + 1000); /* nobody's any more */
    CU_ASSERT_EQUAL(COMMAND("lock", "show", "c1", "--quiet"), 0);
    CU_ASSERT_EQUAL(COMMAND("lock", "show", "c1"), 0);
    CU_ASSERT_TRUE(printed("; expired"));
}

static void test_take_and_release(void)
{
    hold_foreign(1000);
    CU_ASSERT_EQUAL(COMMAND("lock", "take", "c1"), CAU_EXIT_LOCKED);
    CU_ASSERT_TRUE(
        said("coordinator 00000000-0000-0001-0000-000000000002 has been updating the cluster"));
    CU_ASSERT_EQUAL(COMMAND("lock", "release", "c1"), CAU_EXIT_LOCKED);
    CU_ASSERT_EQUAL(world->lock.epoch, 7);
    new_world();
    world->alone = true;
    CU_ASSERT_EQUAL(COMMAND("lock", "take", "c1", "--reason", "by hand"), 0);
    CU_ASSERT_EQUAL(world->lock.phase, CAU_LOCK_HELD);
    CU_ASSERT_EQUAL(world->lock.epoch, 1);
    CU_ASSERT_EQUAL(world->lock.run.lo, 0);
    struct cau_guid owner = world->lock.owner;
    CU_ASSERT_EQUAL(COMMAND("lock", "show", "c1"), 0);
    CU_ASSERT_TRUE(printed("held, by you"));
    CU_ASSERT_TRUE(printed("Reason            by hand"));
    CU_ASSERT_EQUAL(COMMAND("lock", "take", "c1"), 0); /* renewed, not taken anew */
    CU_ASSERT_EQUAL(world->lock.epoch, 1);
    CU_ASSERT_EQUAL(world->lock.owner.hi, owner.hi);
    /* a run honours it */
    CU_ASSERT_EQUAL(COMMAND("run", "c1", "--force"), CAU_EXIT_LOCKED);
    CU_ASSERT_EQUAL(COMMAND("lock", "release", "c1"), 0);
    CU_ASSERT_EQUAL(world->lock.phase, CAU_LOCK_FREE);
    CU_ASSERT_EQUAL(world->lock.epoch, 1);
    CU_ASSERT_EQUAL(COMMAND("lock", "release", "c1"), 0);
}

static void test_force(void)
{
    hold_foreign(CAU_LOCK_EXPIRY_MS + 1000);
    CU_ASSERT_EQUAL(COMMAND("lock", "take", "c1"), CAU_EXIT_LOCKED);
    CU_ASSERT_TRUE(said("a dead run left this lock behind"));
    CU_ASSERT_EQUAL(COMMAND("lock", "take", "c1", "--force"), 0);
    CU_ASSERT_EQUAL(world->lock.epoch, 8);
    hold_foreign(1000);
    CU_ASSERT_EQUAL(COMMAND("lock", "release", "c1", "--force"), 0);
    CU_ASSERT_EQUAL(world->lock.phase, CAU_LOCK_FREE);
}

/* Held as long as a command runs, whose exit code it is. */
static void test_command(void)
{
    new_world();
    world->alone = true;
    CU_ASSERT_EQUAL(COMMAND("lock", "take", "c1", "--", "sh", "-c", "exit 7"), 7);
    CU_ASSERT_EQUAL(world->lock.phase, CAU_LOCK_FREE);
    CU_ASSERT_EQUAL(world->lock.epoch, 1);
    CU_ASSERT_EQUAL(COMMAND("lock", "take", "c1", "--", "true"), 0);
    CU_ASSERT_EQUAL(world->lock.epoch, 2);
    CU_ASSERT_EQUAL(COMMAND("lock", "take", "c1", "--", "/nowhere/no-such-program"), 127);
    CU_ASSERT_EQUAL(world->lock.phase, CAU_LOCK_FREE);
    CU_ASSERT_EQUAL(COMMAND("lock", "take", "c1", "--"), CAU_EXIT_USAGE);
    CU_ASSERT_EQUAL(COMMAND("lock", "show", "c1", "--", "true"), CAU_EXIT_USAGE);
    CU_ASSERT_EQUAL(COMMAND("lock", "steal", "c1"), CAU_EXIT_USAGE);
    CU_ASSERT_TRUE(said("steal: must be show, take or release"));
}

/* A lock by hand comes back after a command that ran under it. */
static void test_lent(void)
{
    new_world();
    world->alone = true;
    CU_ASSERT_EQUAL(COMMAND("lock", "take", "c1", "--reason", "new firmware"), 0);
    struct cau_lock before = world->lock;
    CU_ASSERT_EQUAL(COMMAND("lock", "take", "c1", "--reason", "a part", "--", "true"), 0);
    CU_ASSERT_EQUAL(world->lock.phase, CAU_LOCK_HELD);
    CU_ASSERT_EQUAL(world->lock.owner.hi, before.owner.hi);
    CU_ASSERT_EQUAL(world->lock.epoch, before.epoch + 2);
    CU_ASSERT_EQUAL(COMMAND("lock", "show", "c1"), 0);
    CU_ASSERT_TRUE(printed("Reason            new firmware"));
    CU_ASSERT_EQUAL(COMMAND("lock", "take", "c1"),
                    0); /* renewed without a word: the old one stays */
    CU_ASSERT_EQUAL(COMMAND("lock", "show", "c1"), 0);
    CU_ASSERT_TRUE(printed("Reason            new firmware"));
    CU_ASSERT_EQUAL(COMMAND("lock", "release", "c1"), 0);
}

/* Who has it is said before anything is asked, and to go on comes before to clear. */
static void test_refused(void)
{
    hold_foreign(10000);
    write_holder(&(struct run_holder){.why = "new kernel", .since = run_now() - 250000});
    CU_ASSERT_EQUAL(COMMAND("run", "c1", "--force"), CAU_EXIT_LOCKED);
    char *who = run_who(), *sentence = xasprintf("%s has been updating the cluster for 4m10s "
                                                 "(reason: new kernel), last seen 10s ago",
                                                 who);
    CU_ASSERT_TRUE(said(sentence));
    CU_ASSERT_TRUE(said("`caucus continue c1`"));
    CU_ASSERT_EQUAL(world->waits, 0); /* no run was begun to find out */
    CU_ASSERT_EQUAL(COMMAND("status", "c1"), 0);
    CU_ASSERT_TRUE(printed(who));
    CU_ASSERT_TRUE(printed("Reason    new kernel"));
    hold_foreign(CAU_LOCK_HEARTBEAT_MS + 120000);
    CU_ASSERT_EQUAL(COMMAND("status", "c1"), 0);
    CU_ASSERT_TRUE(printed("Next      `caucus continue c1`"));
    free(sentence);
    free(who);
}

/* What a take-over asks, answered with no. */
static void asks(const char *expected, const char *not_expected)
{
    char text[4096] = "";
    int user = posix_openpt(O_RDWR | O_NOCTTY);
    CU_ASSERT_FATAL(user >= 0 && grantpt(user) == 0 && unlockpt(user) == 0);
    terminal = ptsname(user);
    int kept = open(terminal, O_RDWR | O_NOCTTY); /* or what was printed goes with the command */
    CU_ASSERT_EQUAL(write(user, "n\n", 2), 2);
    CU_ASSERT_EQUAL(COMMAND("run", "c1", "--take-over"), CAU_EXIT_REFUSED);
    terminal = NULL;
    CU_ASSERT_EQUAL(fcntl(user, F_SETFL, O_NONBLOCK), 0);
    for (size_t size = 0, got = 1; got > 0 && size < sizeof text - 1; size += got) {
        ssize_t more = read(user, text + size, sizeof text - 1 - size);
        got = more > 0 ? (size_t)more : 0;
    }
    CU_ASSERT_PTR_NOT_NULL(strstr(text, "Take over the run of cluster c1? [y/N]"));
    CU_ASSERT_PTR_NOT_NULL(strstr(text, expected));
    CU_ASSERT_PTR_NULL(strstr(text, not_expected));
    close(kept);
    close(user);
}

/* Whether the other coordinator is alive is said before anybody agrees to end it. */
static void test_question(void)
{
    static const char alive[] = "The other coordinator was last seen 10s ago and may be alive";
    hold_foreign(10000);
    asks(alive, "nothing else");
    hold_foreign(CAU_LOCK_HEARTBEAT_MS + 120000);
    asks("nothing was changed", "may be alive");
    CU_ASSERT_EQUAL(world->lock.epoch, foreign.epoch);
}

/* A node that is gone takes its own attribute along; what stands beside the lock stays. */
static void test_gone(void)
{
    static char n2[] = "n2";
    struct run_holder_node node = {
        .name = n2, .since = run_now() - 65000, .state = CAU_NODE_RESTARTING};
    struct run_holder holder = {.patience = 900000, .nodes = &node, .node_count = 1};
    hold_foreign(1000);
    world->gone[1] = true;
    write_holder(&holder);
    CU_ASSERT_EQUAL(COMMAND("status", "c1"), 0);
    CU_ASSERT_TRUE(printed("Restarting"));
    CU_ASSERT_TRUE(printed("restarting for 1m5s, waiting another 13m5"));
    node.state = CAU_NODE_INSTALLING;
    node.gone = run_now() - 125000;
    write_holder(&holder);
    CU_ASSERT_EQUAL(COMMAND("status", "c1"), 0);
    CU_ASSERT_TRUE(printed("went down during its update, 2m5s ago, waiting another 12m5"));
    world->outside[1] = true;
    CU_ASSERT_EQUAL(COMMAND("status", "c1"), 0);
    CU_ASSERT_TRUE(printed("up, but not in the cluster for 2m"));
    CU_ASSERT_FALSE(printed("console"));
    world->outside[1] = false;
    CU_ASSERT_STRING_EQUAL(run_ago(7985000, (char[RUN_AGO]){0}), "2h13m"); /* as in reports */
    CU_ASSERT_EQUAL(COMMAND("status", "c1", "--format", "json"), 0);
    CU_ASSERT_TRUE(printed("\"Node\":\"n2\",\"State\":\"Installing\""));
    /* it is out of its turn, and still not there: nobody else can go */
    write_holder(&(struct run_holder){0});
    snprintf(world->node_state[2], sizeof world->node_state[2], "Waiting");
    CU_ASSERT_EQUAL(COMMAND("status", "c1"), 0);
    CU_ASSERT_TRUE(printed("waiting: n2 is out of service, and quorum cannot spare another node"));
}

/* When a run ends is counted from what it wrote beside its lock, wherever that is read. */
static void test_end(void)
{
    struct run_holder holder = {.ends = {.since = run_now() - 60000,
                                         .by = run_now() + 3600000,
                                         .next = {50, 120, 130},
                                         .rest = {300, 600, 660},
                                         .count = 3}};
    hold_foreign(10000);
    write_holder(&holder);
    CU_ASSERT_EQUAL(COMMAND("status", "c1"), 0);
    CU_ASSERT_TRUE(printed("Ends      in about 11m: ")); /* the first one had gone on by now */
    CU_ASSERT_FALSE(printed("late"));
    CU_ASSERT_EQUAL(COMMAND("status", "c1", "--format", "json"), 0);
    CU_ASSERT_TRUE(printed("\"Late\":false"));
    holder.ends.by = run_now();
    write_holder(&holder);
    CU_ASSERT_EQUAL(COMMAND("status", "c1"), 0);
    CU_ASSERT_TRUE(printed(", late\n"));
    write_holder(&(struct run_holder){0}); /* as earlier versions do, or without a forecast */
    CU_ASSERT_EQUAL(COMMAND("status", "c1"), 0);
    CU_ASSERT_FALSE(printed("Ends"));
}

static void test_stop(void)
{
    new_world();
    CU_ASSERT_EQUAL(COMMAND("stop", "c1"), CAU_EXIT_REFUSED);
    CU_ASSERT_TRUE(said("there is no run in progress on cluster c1"));
    CU_ASSERT_STRING_EQUAL(world->asked, "");
    hold_foreign(1000);
    CU_ASSERT_EQUAL(COMMAND("stop", "c1"), 0);
    CU_ASSERT_EQUAL(strncmp(world->asked, "Stop ", 5), 0);
    CU_ASSERT_PTR_NOT_NULL(strchr(world->asked, '@'));
    CU_ASSERT_TRUE(printed("the run is stopping"));
}

static void test_status(void)
{
    new_world();
    CU_ASSERT_EQUAL(COMMAND("status", "c1"), 0);
    CU_ASSERT_TRUE(printed("Run       none in progress"));
    snprintf(world->storage, sizeof world->storage, "DRBD r0 is not in sync");
    world->owes_restart[1] = true;
    CU_ASSERT_EQUAL(COMMAND("status", "c1"), 0);
    CU_ASSERT_TRUE(printed("has to restart because of an earlier update, DRBD r0 is not in sync"));
    for (long at = 30; at == 30 || !printed("taken out of service by a run"); at++) {
        new_world(); /* dies at the first event from there on at which a node is out */
        remove_directory(getenv("CAUCUS_RUNS"));
        world->die_at = at;
        CU_ASSERT_EQUAL_FATAL(COMMAND("run", "c1", "--force"), DIED);
        CU_ASSERT_EQUAL(COMMAND("status", "c1"), 0);
    }
    CU_ASSERT_TRUE(printed(", Caucus process ") && printed("Moved away"));
    CU_ASSERT_TRUE(printed("Since     20"));
    CU_ASSERT_EQUAL(COMMAND("status", "c1", "--format", "json"), 0);
    CU_ASSERT_TRUE(printed("\"RunState\":\"RunInProgress\""));
    CU_ASSERT_TRUE(printed("\"Standby\":\"Ours\""));
    CU_ASSERT_TRUE(printed("\"Paused\":false"));
    world->progress[6] |= 1; /* as it is written while the run is paused */
    CU_ASSERT_EQUAL(COMMAND("status", "c1"), 0);
    CU_ASSERT_TRUE(printed(", paused: it starts no more nodes"));
    world->progress[6] &= 0xfe;
    world->progress[48] = CAU_WHY_STOP_REQUESTED;
    CU_ASSERT_EQUAL(COMMAND("status", "c1"), 0);
    CU_ASSERT_TRUE(printed(", stopping: the run was asked to stop"));
    CU_ASSERT_EQUAL(COMMAND("status", "c1", "--format", "json"), 0);
    CU_ASSERT_TRUE(printed("\"Stopping\":true"));
    world->progress[48] = CAU_WHY_NONE;
    CU_ASSERT_EQUAL(COMMAND("status", "nowhere"), CAU_EXIT_UNREACHABLE);
    /* and without a word about where its directory is, it is found again */
    world->die_at = 0;
    CU_ASSERT_EQUAL(COMMAND("run", "--resume", "--force"), 0);
    CU_ASSERT_EQUAL(world->lock.phase, CAU_LOCK_FREE);
    CU_ASSERT_EQUAL(COMMAND("run", "c1", "--resume", "--force"), CAU_EXIT_INPUT);
    CU_ASSERT_TRUE(said("there is no interrupted run of c1 on this host"));
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"show", test_show},
        {"take and release", test_take_and_release},
        {"force", test_force},
        {"while a command runs", test_command},
        {"a lock that is lent", test_lent},
        {"refused, and by whom", test_refused},
        {"the question of a take-over", test_question},
        {"a node that is gone", test_gone},
        {"its expected end", test_end},
        {"stop", test_stop},
        {"status", test_status},
    };
    if (!still_begin()) {
        return 2;
    }
    int code = UNIT_MAIN("lock", tests);
    remove_directory(tmp);
    return code;
}
