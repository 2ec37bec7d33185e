/* The trial boot as the helper sees it, with GRUB's own tools. What GRUB makes of the script,
 * tests/vm/machines.sh shows. */
#include "real-backend/node/base/trial.h"
#include "tests/unit/node_rig.h"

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
    trial_prepare(NEW, OLD);
    CAU_OWNED char *once = get("boot/grub/grub.cfg");
    CU_ASSERT_EQUAL(strncmp(once, MENU, strlen(MENU)), 0);
    CU_ASSERT(strstr(once, "caucus-new {\n\tlinux\t/boot/vmlinuz-" NEW " panic=30") != NULL);
    CU_ASSERT(strstr(once, "caucus-old {\n\tlinux\t/boot/vmlinuz-" OLD " quiet\n}") != NULL);
    trial_prepare(NEW, OLD);
    CAU_OWNED char *twice = get("boot/grub/grub.cfg");
    CU_ASSERT_STRING_EQUAL(once, twice);
    CU_ASSERT(shell("[ $(stat -c %a boot/grub/grub.cfg) = 400 ]"));
    trial_cancel();
    CU_ASSERT(no_trial());
}

static void passed(void)
{
    machine(MENU);
    trial_prepare(NEW, OLD);
    CU_ASSERT_FALSE(trial_judge(OLD)); /* a session just before the restart */
    boot_on_trial();
    CU_ASSERT_FALSE(trial_judge(NEW));
    CU_ASSERT(no_trial());
}

static void failed(void)
{
    machine(MENU);
    trial_prepare(NEW, OLD);
    boot_on_trial();
    CU_ASSERT(trial_judge(OLD));
    CU_ASSERT(trial_judge(OLD));
    trial_prepare(NEW, OLD); /* a later restart does not try it again */
    CU_ASSERT(shell("rm -r run"));
    CU_ASSERT_FALSE(trial_judge(OLD));
    CU_ASSERT(trial_has_failed());
    put("boot/grub/grub.cfg", MENU, 0400); /* update-grub */
    trial_prepare(NEW, OLD);
    boot_on_trial();
}

static void not_begun(void)
{
    machine(MENU);
    trial_prepare(NEW, OLD);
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
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        machine(cases[i][0]);
        CU_ASSERT(shell(cases[i][1]));
        trial_prepare(NEW, OLD);
        CAU_OWNED char *config = get("boot/grub/grub.cfg");
        CU_ASSERT_STRING_EQUAL(config, cases[i][0]);
        CU_ASSERT(no_trial());
    }
}

static const struct unit_test tests[] = {
    {"the stand-ins", make_tools},
    {"the script", script},
    {"a kernel that boots", passed},
    {"one that does not", failed},
    {"GRUB did not begin the trial", not_begun},
    {"configurations that are left alone", left_alone},
};

int main(void)
{
    return rig_main("node trial", tests, sizeof tests / sizeof *tests);
}
