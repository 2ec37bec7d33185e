/* Restarts of a node: what is ordered, what is refused, and what is remembered for afterwards. */
#define _GNU_SOURCE 1
#include "core/util/file.h"
#include "real-backend/node/base/boot.h"
#include "real-backend/node/plugin/plugin.h"
#include "tests/unit/real-backend/node/node_rig.h"

static void test_restart(void)
{
    struct talk talk;
    cluster(HELD_2, "0", true);
    put("systemctl", "", 0600);
    talk_begin(&talk, false);
    CU_ASSERT_EQUAL(ask(&talk, (struct wire_request){.verb = WIRE_LOOK}), CAU_RC_OK);
    struct wire_request restart = {.verb = WIRE_RESTART, .key = KEY_2, .boot = "another"};
    CU_ASSERT_EQUAL(ask(&talk, restart), CAU_RC_OK); /* it was done */
    char *boot = boot_id(), *called;
    restart.boot = boot;
    restart.key = KEY_1;
    CU_ASSERT_EQUAL(ask(&talk, restart), CAU_RC_STALE);
    called = get("systemctl");
    CU_ASSERT_PTR_NULL(strstr(called, "reboot"));
    free(called);
    free(boot);
    talk_end(&talk);
}

/* SPEC 2.7: what is ordered, where systemd refuses: obeyed, it would end this process. */
static void test_kinds_of_restart(void)
{
    static const struct {
        const char *kexec; /* its exit code */
        bool bypass, firmware;
        const char *ordered;
    } cases[] = {{"0", false, false, "load\nkexec\nreboot\n"},
                 {"1", false, false, "load\nreboot\n"},
                 {"0", true, false, "reboot\n"},
                 {"0", false, true, "reboot\n"}};
    char *boot = boot_id();
    char *folder = node_path(NODE_RUN), *mark = node_path(NODE_FIRMWARE);
    struct talk talk;
    cluster(HELD_2, "0", true);
    put("bin/systemctl",
        "#!/bin/sh\ncase $1 in reboot | kexec) echo $1 >>$CAUCUS_NODE_ROOT/ordered; exit 5 ;; "
        "esac\n",
        0700);
    put("bin/kexec",
        "#!/bin/sh\necho load >>$CAUCUS_NODE_ROOT/ordered\nexit $(cat $CAUCUS_NODE_ROOT/kexec)\n",
        0700);
    CU_ASSERT_EQUAL(cau_make_dirs(folder, 0700), 0);
    talk_begin(&talk, false);
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        put("ordered", "", 0600);
        put("kexec", cases[i].kexec, 0600);
        if (cases[i].firmware) {
            put(NODE_FIRMWARE, "", 0600);
        }
        CU_ASSERT_EQUAL(ask(&talk, (struct wire_request){.verb = WIRE_RESTART,
                                                         .key = KEY_2,
                                                         .boot = boot,
                                                         .restart = CAU_RESTART_SOFT,
                                                         .bypass = cases[i].bypass}),
                        CAU_RC_FAILED);
        CU_ASSERT_EQUAL(talk.said.error, 5);
        char *ordered = get("ordered");
        CU_ASSERT_STRING_EQUAL(ordered, cases[i].ordered);
        free(ordered);
    }
    talk_end(&talk);
    unlink(mark);
    make_tools(); /* as they were */
    free(mark);
    free(folder);
    free(boot);
}

/* A node with a half-configured kernel may not come up again: it stays up, and is told why. */
static void test_unfinished_packages(void)
{
    char *boot = boot_id();
    struct talk talk;
    cluster(HELD_2, "0", true);
    put("systemctl", "", 0600);
    put("packages", "installed bash 5.2\nhalf-configured linux-image-amd64 6.1\n", 0600);
    talk_begin(&talk, false);
    for (uint8_t kind = CAU_RESTART_FULL; kind <= CAU_RESTART_CUSTOM; kind++) {
        CU_ASSERT_EQUAL(ask(&talk,
                            (struct wire_request){
                                .verb = WIRE_RESTART, .key = KEY_2, .boot = boot, .restart = kind}),
                        CAU_RC_FAILED);
        CU_ASSERT_EQUAL(talk.said.why, CAU_WHY_NONE); /* skip_update_checks is no remedy */
        CU_ASSERT_PTR_NOT_NULL(strstr(talk.said.text, "linux-image-amd64"));
    }
    talk_end(&talk);
    char *called = get("systemctl");
    CU_ASSERT_STRING_EQUAL(called, "");
    free(called);
    free(boot);
    put("packages", "", 0600);
}

/* Before version 257, systemd itself would let root restart the node. */
static void test_inhibited(void)
{
    CAU_OWNED char *boot = boot_id();
    struct talk talk;
    cluster(HELD_2, "0", true);
    put("systemctl", "", 0600);
    put("bin/systemd-inhibit", "#!/bin/sh\necho backup 0 root 77 sh shutdown nightly block\n",
        0700);
    talk_begin(&talk, false);
    CU_ASSERT_EQUAL(
        ask(&talk, (struct wire_request){.verb = WIRE_RESTART, .key = KEY_2, .boot = boot}),
        CAU_RC_FAILED);
    CU_ASSERT_STRING_EQUAL(talk.said.text, "not restarted: inhibited by backup");
    talk_end(&talk);
    CAU_OWNED char *called = get("systemctl");
    CU_ASSERT_STRING_EQUAL(called, "");
    put("bin/systemd-inhibit", "#!/bin/sh\n", 0700);
}

/* systemd says yes, and the machine stays up: what holds it up is told, and the node is free again
 * once nobody waits for the restart any more. */
static void test_never_begins(void)
{
    static const struct {
        const char *jobs, *locks, *told;
    } rows[] = {
        {"9 reboot.target start waiting\n7 db.service stop running\n", "",
         "still up: systemd is waiting to stop db.service"},
        {"", "backup 0 root 77 sh shutdown:sleep nightly block\n",
         "still up: systemd has no reboot job queued; inhibited by backup"},
    };
    char *boot = boot_id();
    cluster(HELD_2, "0", true);
    put("bin/systemctl",
        "#!/bin/sh\ncd $CAUCUS_NODE_ROOT\ncase $1 in list-jobs) cat jobs ;; reboot) cp locks held "
        ";; esac\n",
        0700);
    put("bin/systemd-inhibit", "#!/bin/sh\ncat $CAUCUS_NODE_ROOT/held\n", 0700);
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        struct talk talk;
        put("jobs", rows[i].jobs, 0600);
        put("locks", rows[i].locks, 0600);
        talk_begin(&talk, false);
        CU_ASSERT_EQUAL(ask(&talk,
                            (struct wire_request){
                                .verb = WIRE_RESTART, .key = KEY_2, .boot = boot, .limit_s = 2}),
                        CAU_RC_OK);
        send_request(&talk, (struct wire_request){.verb = WIRE_WATCH});
        CU_ASSERT(strncmp(wire_text(look_of(&talk)->node.busy), "Restart", 7) == 0);
        while (strstr(wire_text(look_of(&talk)->node.note), rows[i].told) == NULL) {
        }
        while (*wire_text(look_of(&talk)->node.busy) != '\0') {
        }
        talk_end(&talk);
    }
    put("held", "", 0600);
    make_tools();
    free(boot);
}

/* The shutdown can kill the command that has started it. Pacemaker is disabled here, so it must
 * stay on the list of services to start after the restart. */
static void test_killed_command(void)
{
    static const struct {
        uint8_t restart, code;
        const char *end, *ordered;
    } cases[] = {{CAU_RESTART_FULL, CAU_RC_FAILED, "exit 1", "reboot\n"},
                 {CAU_RESTART_FULL, CAU_RC_UNKNOWN, "kill $$", "reboot\n"},
                 {CAU_RESTART_SOFT, CAU_RC_UNKNOWN, "kill $$", "kexec\n"},
                 {CAU_RESTART_CUSTOM, CAU_RC_FAILED, "exit 1", "plug-in\n"},
                 {CAU_RESTART_CUSTOM, CAU_RC_UNKNOWN, "kill $$", "plug-in\n"}};
    CAU_OWNED char *boot = boot_id(), *plugins = node_path(PLUGIN_LOCAL);
    struct talk talk;
    cluster(HELD_2, "0", true);
    put("bin/kexec", "#!/bin/sh\n", 0700);
    put("bin/systemctl",
        "#!/bin/sh\ncd $CAUCUS_NODE_ROOT\ncase $1 in\n"
        "is-enabled) echo disabled ;;\nis-active) echo active ;;\n"
        "reboot | kexec) echo $1 >>ordered; . ./end ;;\nesac\n",
        0700);
    CU_ASSERT_EQUAL(cau_make_dirs(plugins, 0700), 0);
    put(PLUGIN_LOCAL "/bios", "#!/bin/sh\ncd $CAUCUS_NODE_ROOT\necho plug-in >>ordered\n. ./end\n",
        0700);
    talk_begin(&talk, false);
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        put("ordered", "", 0600);
        put("end", cases[i].end, 0600);
        CU_ASSERT_EQUAL(ask(&talk, (struct wire_request){.verb = WIRE_RESTART,
                                                         .key = KEY_2,
                                                         .boot = boot,
                                                         .restart = cases[i].restart,
                                                         .plugin = "bios"}),
                        cases[i].code);
        CAU_OWNED char *ordered = get("ordered");
        CU_ASSERT_STRING_EQUAL(ordered, cases[i].ordered);
        CU_ASSERT_EQUAL(node_has(NODE_STATE "/start-again"),
                        cases[i].code == CAU_RC_UNKNOWN || cases[i].restart == CAU_RESTART_CUSTOM);
    }
    talk_end(&talk);
    make_tools();
}

static const struct unit_test tests[] = {
    {"the stand-ins", make_tools},
    {"restart", test_restart},
    {"kinds of restart", test_kinds_of_restart},
    {"unfinished packages", test_unfinished_packages},
    {"an inhibitor", test_inhibited},
    {"a restart that never begins", test_never_begins},
    {"the shutdown kills the command", test_killed_command},
};

int main(void)
{
    return rig_main("node restart", tests, sizeof tests / sizeof *tests);
}
