/* Which kernel the boot loader starts, and whether the node may restart into it. */
#define _GNU_SOURCE 1
#include "real-backend/node/base/boot.h"
#include "real-backend/node/base/bootloader.h"
#include "real-backend/node/base/kernel.h"
#include "real-backend/node/base/modules.h"
#include "tests/unit/real-backend/node/node_rig.h"

/* Runs a script in the node's root. `kernel RELEASE` makes a kernel with SUSE's file names. */
static void shell(const char *script)
{
    CAU_OWNED char *text = xasprintf(
        "set -e; cd %s; kernel() { mkdir -p lib/modules/$1; : >lib/modules/$1/modules.dep; "
        "echo x | tee boot/initrd-$1 >boot/vmlinuz-$1; }; %s",
        root, script);
    CAU_OWNED char *output =
        node_tool_output((struct node_tool){.argv = (const char *const[]){"sh", "-c", text, NULL}});
    CU_ASSERT_PTR_NOT_NULL_FATAL(output);
}

static void reset(void)
{
    shell("rm -rf boot lib proc etc/caucus; mkdir -p boot/grub2 proc/sys/kernel "
          "etc/caucus; echo 1-a >proc/sys/kernel/osrelease; kernel 1-a; kernel 2-a");
    make_grubby();
}

static void expect(char *found, const char *expected)
{
    CU_ASSERT_STRING_EQUAL(wire_text(found), expected);
    free(found);
}

static void test_grub_configuration(void)
{
    static const char format[] =
        "if [ \"${next_entry}\" ] ; then\n   set default=\"${next_entry}\"\nelse\n"
        "   set default=\"%s\"\nfi\nfunction savedefault {\n  save_env saved_entry\n}\n"
        "function initrdfail {\n  if [ -n \"$a\" ]; then if [ -n \"$b\" ]; then\n"
        "    if [ -z \"$c\" ]; then save_env c; fi\n  fi; fi\n}\n"
        "if [ -n \"$snapshot\" ]; then\n  submenu 'Snapshot' {\n  }\nfi\n"
        "menuentry 'OS' --class os $menuentry_id_option 'simple' {\n"
        "\tlinux\t/boot/vmlinuz-3-a root=x\n\tinitrd\t/boot/initrd-3-a\n}\n"
        "submenu 'More' $menuentry_id_option 'advanced' {\n"
        "\tmenuentry 'OS, 3' $menuentry_id_option 'three' {\n\t\tlinuxefi /vmlinuz-3-a\n\t}\n"
        "#\tmenuentry 'OS, 9' {\n"
        "\tmenuentry 'OS, 2' $menuentry_id_option 'two' {\n\t\tlinuxefi /vmlinuz-2-a\n\t}\n}\n"
        "menuentry \"Mine\" {\n\tlinux /vmlinuz-1-a\n}\nmenuentry 'Firmware' {\n\tfwsetup\n}\n";
    static const struct {
        const char *setting, *variables, *lasting, *next;
    } rows[] = {
        {"0", "saved_entry=Mine", "3-a", "3-a"},
        {"1>1", "", "2-a", "2-a"},
        {"2", "", "1-a", "1-a"},
        {"Firmware", "", "", ""},
        {"${saved_entry}", "", "3-a", "3-a"},
        {"${saved_entry}", "saved_entry=Mine", "1-a", "1-a"},
        {"${saved_entry}", "saved_entry=advanced>two", "2-a", "2-a"},
        {"${saved_entry}", "saved_entry=More>OS, 2", "2-a", "2-a"},
        {"${saved_entry}", "saved_entry=removed", "3-a", "3-a"},
        {"0", "next_entry=1>two", "3-a", "2-a"},
        {"${other}", "", "", ""},
    };
    reset();
    expect(bootloader_default(), "");
    for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
        CAU_OWNED char *text = xasprintf(format, rows[i].setting);
        CAU_OWNED char *block = xasprintf("# GRUB Environment Block\n%s\n####", rows[i].variables);
        put("boot/grub2/grub.cfg", text, 0600);
        put("boot/grub2/grubenv", block, 0600);
        expect(bootloader_default(), rows[i].lasting);
        expect(bootloader_next(), rows[i].next);
    }
}

static void test_grubby(void)
{
    static const char *const entries[] = {"1", "OS (1-a)", "abc-1-a"};
    reset();
    put("boot/grub2/grub.cfg", "blscfg\nmenuentry other {\nlinux /vmlinuz-9-a\n}\n", 0600);
    expect(bootloader_default(), "");
    put("bin/grubby",
        "#!/bin/sh\n[ $1 = --info=ALL ] || exec echo /boot/vmlinuz-2-a\nprintf 'index=%s\\n"
        "kernel=\"/boot/vmlinuz-%s\"\\ntitle=\"OS (%s)\"\\nid=\"abc-%s\"\\n' 0 2-a 2-a 2-a 1 1-a "
        "1-a 1-a\n",
        0700);
    expect(bootloader_next(), "2-a");
    for (size_t i = 0; i < ARRAY_SIZE(entries); i++) {
        CAU_OWNED char *block = xasprintf("#\nnext_entry=%s\n", entries[i]);
        put("boot/grub2/grubenv", block, 0600);
        expect(bootloader_next(), "1-a");
    }
    CAU_OWNED char *error = bootloader_set_default("1-a");
    CU_ASSERT_PTR_NOT_NULL(error); /* it exits with 0, but changes nothing */
    put("bin/grubby",
        "#!/bin/sh\ncase $1 in --set-default=*) echo \"${1#*=}\" >$0.saved ;; *) cat $0.saved ;; "
        "esac\n",
        0700);
    expect(bootloader_set_default("7-a"), ""); /* grubby may know an image that is not found here */
}

static void test_lost_modules(void)
{
    static const struct {
        const char *old, *new, *taints, *lost;
    } rows[] = {
        {"extra/my-mod.ko", "", "OE", "my_mod"},
        {"extra/my-mod.ko", "weak-updates/my/my-mod.ko.xz", "OE", ""},
        {"updates/dkms/my_mod.ko", "kernel/my-mod.ko", "O", "my_mod"},
        {"livepatch/my-mod.ko", "", "OEK", ""},
        {"", "", "O", ""},
        {"kernel/my-mod.ko", "kernel/moved/my-mod.ko", "", ""},
        {"kernel/my-mod.ko", "kernel/a.ko kernel/b.ko", "", ""},
        {"kernel/my-mod.ko", "kernel/other.ko", "", "my_mod"},
    };
    put("bin/dpkg-query", "#!/bin/sh\nprintf '/x/%s.ko\\n' a b my-mod\n", 0700);
    for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
        CAU_OWNED char *script = xasprintf(
            "add() { at=lib/modules/$1; shift; for each; do install -D /dev/null $at/$each; "
            "echo $each: >>$at/modules.dep; done; }; add 1-a %s; add 2-a %s; "
            "echo 'my_mod 1 0 - Live 0x0 (%s)' >proc/modules",
            rows[i].old, rows[i].new, rows[i].taints);
        reset();
        shell(script);
        expect(modules_lost("2-a", "1-a", MODULES_LOADED), rows[i].lost);
        shell("rm proc/modules");
        expect(modules_lost("2-a", "1-a", MODULES_LOADED), "");
        expect(modules_lost("2-a", "1-a", MODULES_ADDED),
               *rows[i].taints != '\0' ? rows[i].lost : "");
    }
    shell("echo weak-updates/my-mod.ko: >lib/modules/2-a/modules.dep; echo my_mod >proc/modules");
    expect(modules_lost("2-a", "1-a", MODULES_LOADED), "my_mod");
    put(MODULES_OPTIONAL, "other\nmy_mod\n", 0600);
    expect(modules_lost("2-a", "1-a", MODULES_LOADED), "");
    make_tools();
}

/* systemd refuses each order here, since it would end this process. */
static void test_restarts(void)
{
    static const struct {
        const char *change;
        uint8_t kind;
        const char *ordered, *message;
    } rows[] = {
        {":", CAU_RESTART_FULL, "reboot\n", ""},
        {"rm boot/initrd-2-a", CAU_RESTART_FULL, "",
         "2-a would boot next, but lacks its initramfs"},
        {": >boot/initrd-2-a", CAU_RESTART_SOFT, "", "lacks its initramfs"},
        {": >boot/vmlinuz-2-a", CAU_RESTART_FULL, "", "lacks its image"},
        {"rm lib/modules/2-a/modules.dep", CAU_RESTART_CUSTOM, "", "lacks its modules"},
        {"echo extra/drbd.ko: >lib/modules/1-a/modules.dep; echo drbd 1 >proc/modules",
         CAU_RESTART_FULL, "", "uses: drbd"},
        {"rm boot/initrd-2-a; printf 'menuentry a {\\nlinux /vmlinuz-1-a\\n}' >boot/grub2/grub.cfg",
         CAU_RESTART_FULL, "reboot\n", ""},
        {":", CAU_RESTART_SOFT, "/boot/vmlinuz-2-a --initrd=/boot/initrd-2-a\nkexec\nreboot\n", ""},
        {"mv boot/initrd-2-a boot/initramfs-2-a.img", CAU_RESTART_SOFT,
         "/boot/vmlinuz-2-a --initrd=/boot/initramfs-2-a.img\nkexec\nreboot\n", ""},
        {"printf 'menuentry a {\\nlinux /vmlinuz-1-a\\n}' >boot/grub2/grub.cfg", CAU_RESTART_SOFT,
         "/boot/vmlinuz-1-a --initrd=/boot/initrd-1-a\nkexec\nreboot\n", ""},
        {"rm boot/*2-a", CAU_RESTART_SOFT,
         "/boot/vmlinuz-1-a --initrd=/boot/initrd-1-a\nkexec\nreboot\n", ""},
    };
    CAU_OWNED char *boot = boot_id();
    struct talk talk;
    cluster(HELD_2, "0", true);
    put("bin/systemctl",
        "#!/bin/sh\ncase $1 in reboot | kexec) echo $1 >>$CAUCUS_NODE_ROOT/ordered; exit 5; esac\n",
        0700);
    put("bin/kexec", "#!/bin/sh\necho $3 $4 >>$CAUCUS_NODE_ROOT/ordered\n", 0700);
    talk_begin(&talk, false);
    for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
        reset();
        shell(rows[i].change);
        put("ordered", "", 0600);
        const struct wire_request restart = {
            .verb = WIRE_RESTART, .key = KEY_2, .boot = boot, .restart = rows[i].kind};
        CU_ASSERT_EQUAL(ask(&talk, restart), CAU_RC_FAILED);
        CU_ASSERT_PTR_NOT_NULL(strstr(talk.said.text, rows[i].message));
        expect(get("ordered"), rows[i].ordered);
    }
    talk_end(&talk);
    make_tools();
}

/* As under SUSE's live patches, uname(2) has another version here than /proc and the image. */
static void test_live_patch(void)
{
    struct utsname patched;
    struct talk talk;
    reset();
    CU_ASSERT_EQUAL(uname(&patched), 0);
    CAU_OWNED char *script =
        xasprintf("rm boot/*-a proc/sys/kernel/osrelease; echo '#7 (abc)' >proc/sys/kernel/version;"
                  "echo 'Linux version 1 (a@b) #7 (abc)' >'boot/vmlinuz-%s'",
                  patched.release);
    shell(script);
    talk_begin(&talk, false);
    send_request(&talk, (struct wire_request){.verb = WIRE_WATCH});
    CU_ASSERT_FALSE(look_of(&talk)->node.restart_needed);
    talk_end(&talk);
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"the stand-ins", make_tools}, {"grub.cfg", test_grub_configuration},
        {"grubby", test_grubby},       {"lost modules", test_lost_modules},
        {"restarts", test_restarts},   {"a live patch", test_live_patch},
    };
    return rig_main("node next boot", tests, ARRAY_SIZE(tests));
}
