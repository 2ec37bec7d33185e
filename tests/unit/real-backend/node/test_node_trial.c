/* The trial boot as the helper sees it, with GRUB's own tools. What GRUB makes of the script,
 * tests/vm/machines.sh shows. */
#include "real-backend/node/base/boot.h"
#include "real-backend/node/base/trial.h"
#include "tests/unit/real-backend/node/node_rig.h"

#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/utsname.h>

#define OLD "6.1.0-9-amd64"
#define NEW "6.1.0-19-amd64"
#define ENTRY(release, words)                                                                      \
    "menuentry 'Linux' --id x {\n\tsavedefault\n\tlinux\t/boot/vmlinuz-" release " " words "\n}\n"
#define MENU ENTRY(NEW, "ro") "submenu 'More' {\n" ENTRY(OLD, "quiet") ENTRY(OLD, "single") "}\n"

static bool shell(const char *script)
{
    const char *const argv[] = {"sh", "-ec", "cd \"$0\"; eval \"$1\"", root, script, NULL};
    NODE_TOOL tool = {.argv = argv};
    return node_tool_run(&tool) == 0 && tool.status == 0;
}

static void machine(const char *config)
{
    CU_ASSERT_FATAL(shell("rm -rf boot run etc; mkdir -p boot/grub etc/caucus\n"
                          "grub-editenv boot/grub/grubenv set theirs=kept"));
    put("boot/grub/grub.cfg", config, 0400);
    put("bin/grub-probe", "#!/bin/sh\ncat $CAUCUS_NODE_ROOT/etc/probe\n", 0700);
}

static void prepare(enum trial_result expected, const char *words)
{
    CAU_OWNED char *message = NULL;
    CU_ASSERT_EQUAL(trial_prepare(NEW, OLD, &message), expected);
    CU_ASSERT(strstr(wire_text(message), words) != NULL);
}

static void boot_on_trial(void)
{
    CU_ASSERT(shell("grep -x caucus_trial=due boot/grub/grubenv\n"
                    "rm -r run; grub-editenv boot/grub/grubenv set caucus_trial=begun"));
}

static bool no_trial(void)
{
    return shell("[ \"$(grub-editenv boot/grub/grubenv list)\" = theirs=kept ]");
}

static void script(void)
{
    machine(MENU);
    prepare(TRIAL_ARMED, "on trial");
    CAU_OWNED char *once = get("boot/grub/grub.cfg");
    CU_ASSERT_EQUAL(strncmp(once, MENU, strlen(MENU)), 0);
    CU_ASSERT(strstr(once, "caucus-new {\n\tlinux\t/boot/vmlinuz-" NEW " panic=30") != NULL);
    CU_ASSERT(strstr(once, "caucus-old {\n\tlinux\t/boot/vmlinuz-" OLD " quiet\n}") != NULL);
    prepare(TRIAL_ARMED, "on trial");
    CAU_OWNED char *twice = get("boot/grub/grub.cfg");
    CU_ASSERT_STRING_EQUAL(once, twice);
    CU_ASSERT(shell("[ $(stat -c %a boot/grub/grub.cfg) = 400 ]"));
    trial_cancel();
    CU_ASSERT(no_trial());
}

static void passed(void)
{
    machine(MENU);
    prepare(TRIAL_ARMED, "on trial");
    CU_ASSERT_FALSE(trial_judge(OLD)); /* a session just before the restart */
    boot_on_trial();
    CU_ASSERT_FALSE(trial_judge(NEW));
    CU_ASSERT(no_trial());
}

static void failed(void)
{
    machine(MENU);
    prepare(TRIAL_ARMED, "on trial");
    boot_on_trial();
    CU_ASSERT(trial_judge(OLD));
    CU_ASSERT(trial_judge(OLD));
    CU_ASSERT(shell("rm -r run")); /* a crash, before any coordinator has stored the failure */
    CU_ASSERT(trial_judge(OLD));
    prepare(TRIAL_UNAVAILABLE,
            "an earlier trial failed"); /* a later restart does not try it again */
    CU_ASSERT(shell("rm -rf run"));
    CU_ASSERT_FALSE(trial_judge(OLD));
    CU_ASSERT(trial_has_failed());
    put("boot/grub/grub.cfg", MENU, 0400); /* update-grub */
    prepare(TRIAL_ARMED, "on trial");
    boot_on_trial();
}

static void not_begun(void)
{
    machine(MENU);
    prepare(TRIAL_ARMED, "on trial");
    CU_ASSERT(shell("rm -r run"));
    CU_ASSERT_FALSE(trial_judge(OLD));
    CU_ASSERT(no_trial());
}

static void left_alone(void)
{
    static const char *const cases[][2] = {
        {"", ":"},
        {"blscfg\n", ":"},
        {"set partuuid=1\n" MENU, ":"},
        {ENTRY(NEW, "ro"), ":"},
        {ENTRY(OLD, "ro") ENTRY(NEW, "ro"), ":"},
        {"menuentry 'Other' {\n\tchainloader +1\n}\n" MENU, ":"},
        {MENU "if true; then\n", ":"},
        {MENU, "touch etc/caucus/no-trial-boot"},
        {MENU, "touch boot/grub/grub.cfg.sig"},
        {MENU, "echo diskfilter mdraid1x >etc/probe"},
        {MENU, "echo btrfs >etc/probe"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        machine(cases[i][0]);
        CU_ASSERT(shell(cases[i][1]));
        prepare(TRIAL_UNAVAILABLE, "has no trial boot: ");
        CAU_OWNED char *config = get("boot/grub/grub.cfg");
        CU_ASSERT_STRING_EQUAL(config, cases[i][0]);
        CU_ASSERT(no_trial());
    }
}

static void cannot_be_written(void)
{
    machine(MENU);
    put("run", "", 0600);
    prepare(TRIAL_ERROR, "trial-prepared: Not a directory");

    machine(MENU);
    put("boot/grub/grubenv", "damaged", 0600);
    prepare(TRIAL_ERROR, "grub-editenv exited with status 1");

    machine(MENU); /* a limit on the size of files stands for a full /boot */
    struct rlimit before, small;
    getrlimit(RLIMIT_FSIZE, &before);
    small = (struct rlimit){sizeof MENU, before.rlim_max};
    signal(SIGXFSZ, SIG_IGN);
    setrlimit(RLIMIT_FSIZE, &small);
    CAU_OWNED char *message = NULL;
    enum trial_result result = trial_prepare(NEW, OLD, &message);
    setrlimit(RLIMIT_FSIZE, &before);
    CU_ASSERT_EQUAL(result, TRIAL_ERROR);
    CU_ASSERT(strstr(message, "grub.cfg: File too large") != NULL);
    CAU_OWNED char *config = get("boot/grub/grub.cfg");
    CU_ASSERT_STRING_EQUAL(config, MENU);
}

/* Orders a restart with a newer kernel in /boot; `note` is the name of the note that must come. */
static void restart(const char *setup, uint8_t code, const char *note)
{
    struct utsname running;
    uname(&running);
    CAU_OWNED char *menu =
        xasprintf(ENTRY("99.%s", "ro") ENTRY("%s", "ro"), running.release, running.release);
    machine(menu);
    CU_ASSERT(shell("touch boot/vmlinuz-99.$(uname -r); : >systemctl"));
    CU_ASSERT(shell(setup));
    cluster(HELD_2, "0", true);

    struct talk talk;
    talk_begin(&talk, false);
    CAU_OWNED char *boot = boot_id();
    uint64_t n = send_request(
        &talk,
        (struct wire_request){.verb = WIRE_RESTART, .key = KEY_2, .boot = boot, .limit_s = 1});
    bool noted = false;
    while (next(&talk) && !(talk.said.kind == WIRE_END && talk.said.n == n)) {
        noted = noted || (talk.said.kind == WIRE_NOTE && strcmp(talk.said.name, note) == 0);
    }
    CU_ASSERT_EQUAL(talk.said.code, code);
    CU_ASSERT_EQUAL(noted, code != CAU_RC_FAILED);
    CU_ASSERT_EQUAL(shell("grep -qx reboot systemctl"), code == CAU_RC_OK);
    talk_end(&talk);
    while (wait(NULL) > 0) { /* for the job, which outlives its session */
    }
}

static void restarts(void)
{
    prctl(PR_SET_CHILD_SUBREAPER, 1);
    restart("echo damaged >boot/grub/grubenv", CAU_RC_FAILED, "trial");
    restart(":", CAU_RC_OK, "trial");
    restart("touch etc/caucus/no-trial-boot", CAU_RC_OK, "no-trial");
}

static void test_killed_systemctl(void)
{
    put("bin/systemctl", "#!/bin/sh\n[ $1 != reboot ] || kill $$\n", 0700);
    restart(":", CAU_RC_UNKNOWN, "trial");
    CU_ASSERT(shell("grep -x caucus_trial=due boot/grub/grubenv"));
}

static const struct unit_test tests[] = {
    {"the stand-ins", make_tools},
    {"the script", script},
    {"a kernel that boots", passed},
    {"one that does not", failed},
    {"GRUB did not begin the trial", not_begun},
    {"configurations that are left alone", left_alone},
    {"a trial that cannot be written", cannot_be_written},
    {"what a restart does and reports", restarts},
    {"the trial stays if the shutdown kills systemctl", test_killed_systemctl},
};

int main(void)
{
    return rig_main("node trial", tests, sizeof tests / sizeof *tests);
}
