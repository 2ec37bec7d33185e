/* Which kernel waits for a restart, and what becomes of one that the boot loader does not take. */
#define _GNU_SOURCE 1
#include "real-backend/node/base/boot.h"
#include "real-backend/node/base/kernel.h"
#include "tests/unit/real-backend/node/node_rig.h"

#include <errno.h>
#include <fcntl.h>
#include <utmp.h>

static struct utsname running;

static void runs(const char *release, const char *version)
{
    snprintf(running.release, sizeof running.release, "%s", release);
    snprintf(running.version, sizeof running.version, "%s", version);
}

static void clear(void)
{
    const char *const argv[] = {
        "sh", "-c",
        "cd \"$CAUCUS_NODE_ROOT\" && rm -rf .dockerenv boot lib run proc var && "
        "mkdir -p boot lib/modules run proc/1 var/lib",
        NULL};
    char *set = xasprintf("CAUCUS_NODE_ROOT=%s", root);
    const char *const env[] = {set, NULL};
    struct node_tool tool = {.argv = argv, .env = env};
    CU_ASSERT_EQUAL_FATAL(node_tool_run(&tool), 0);
    CU_ASSERT_EQUAL_FATAL(tool.status, 0);
    node_tool_done(&tool);
    free(set);
}

static void waits(const char *expected)
{
    char *waiting = kernel_waiting(&running);
    CU_ASSERT_STRING_EQUAL(waiting == NULL ? "" : waiting, expected);
    free(waiting);
}

/* The beginning of an x86 image: its text stands where the header says. */
static void put_image(const char *name, const char *text)
{
    char image[0x400] = {0}, path[300];
    memcpy(image + 0x202, "HdrS", 4);
    image[0x20e] = 0x20;
    snprintf(image + 0x220, sizeof image - 0x220, "%s", text);
    snprintf(path, sizeof path, "%s/boot/%s", root, name);
    CU_ASSERT_EQUAL(cau_file_replace(path, 0600, image, sizeof image), 0);
}

/* As linux-version(1) sorts Debian's, and rpmvercmp the others. */
static void order(void)
{
    static const char *const rising[][2] = {
        {"5.10.0-0.bpo.3-amd64", "5.10.0-0.deb10.16-amd64"},
        {"6.1.0-trunk-amd64", "6.1.0-1-amd64"},
        {"6.1.0-9-amd64", "6.1.0-18-amd64"},
        {"6.5.0-0.deb12.4-amd64", "6.5.0-1-amd64"},
        {"6.7-rc3-amd64", "6.7.1-1-amd64"},
        {"6.7.0-rc3", "6.7.0"},
        {"6.12.9+deb13-amd64", "6.12.57+deb13-amd64"},
        {"5.14.0-362.el9.x86_64", "5.14.0-362.8.1.el9_3.x86_64"},
        {"4.18.0-513.el8", "4.18.0-513.5.1.el8_9"},
        {"5.14.0-70.el9", "5.14.0-162.el9"},
        {"5.14.21-150500.55.7-default", "5.14.21-150500.55.39-default"},
        {"5.14.21-150400.24.100-default", "5.14.21-150500.55.7-default"},
    };
    for (size_t i = 0; i < sizeof rising / sizeof *rising; i++) {
        CU_ASSERT(kernel_compare(rising[i][0], rising[i][1]) < 0);
        CU_ASSERT(kernel_compare(rising[i][1], rising[i][0]) > 0);
        CU_ASSERT_EQUAL(kernel_compare(rising[i][0], rising[i][0]), 0);
    }
}

static void newest_of_the_flavour(void)
{
    static const struct {
        const char *running, *image, *waiting;
    } rows[] = {
        {"6.1.0-17-amd64", "vmlinuz-6.1.0-18-amd64", "6.1.0-18-amd64"},
        {"6.1.0-17-amd64", "vmlinuz-6.1.0-9-amd64", ""},
        {"6.1.0-17-amd64", "vmlinuz-6.1.0-18-rt-amd64", ""},
        {"6.1.0-17-amd64", "vmlinuz-6.1.0-18-amd64.dpkg-new", ""},
        {"6.1.0-17-amd64", "vmlinuz-6.5.0-0.deb12.4-amd64", "6.5.0-0.deb12.4-amd64"},
        {"6.1.0-17-amd64", "config-6.1.0-18-amd64", ""},
        {"6.1.0-17-amd64", "vmlinuz", ""},
        {"5.15.0-89-generic", "vmlinuz-5.15.0-91-generic", "5.15.0-91-generic"},
        {"5.15.0-89-generic", "vmlinuz-5.15.0-91-lowlatency", ""},
        {"5.14.0-362.el9.x86_64", "vmlinuz-5.14.0-362.8.1.el9_3.x86_64",
         "5.14.0-362.8.1.el9_3.x86_64"},
        {"5.14.0-362.el9.x86_64", "vmlinuz-5.14.0-362.8.1.el9_3.x86_64+debug", ""},
        {"5.14.0-362.el9.x86_64", "vmlinuz-0-rescue-3f2a8c1d", ""},
        {"5.14.21-150500.53-default", "vmlinuz-5.14.21-150500.55.39-default",
         "5.14.21-150500.55.39-default"},
        {"5.14.21-150500.53-default", "Image-5.14.21-150500.55.39-default",
         "5.14.21-150500.55.39-default"},
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        clear();
        runs(rows[i].running, "#1");
        waits("");
        put_image(rows[i].image, "");
        waits(rows[i].waiting);
    }
}

/* The newest counts, and only with what the running one has too. */
static void complete_ones(void)
{
    clear();
    runs("6.1.0-17-amd64", "#1 SMP");
    put_image("vmlinuz-6.1.0-17-amd64", "6.1.0-17-amd64 (a@b) #1 SMP");
    put("boot/initrd.img-6.1.0-17-amd64", "", 0600);
    put_image("vmlinuz-6.1.0-18-amd64", "");
    put("boot/initrd.img-6.1.0-18-amd64", "", 0600);
    put_image("vmlinuz-6.1.0-19-amd64", "");
    waits("6.1.0-18-amd64");
    put("boot/initrd.img-6.1.0-19-amd64", "", 0600);
    waits("6.1.0-19-amd64");
    put("lib/modules/6.1.0-17-amd64", "", 0600);
    waits("");
    put("lib/modules/6.1.0-19-amd64", "", 0600);
    waits("6.1.0-19-amd64");
}

/* Debian's name stays where the interface to modules does: the image's own text differs. */
static void built_anew(void)
{
    static const char old[] = "#1 SMP PREEMPT_DYNAMIC Debian 6.1.69-1 (2023-12-30)";
    static const char text[] = "6.1.0-17-amd64 (debian-kernel@lists.debian.org) #1 SMP "
                               "PREEMPT_DYNAMIC Debian 6.1.76-1 (2024-02-01)";
    clear();
    runs("6.1.0-17-amd64", old);
    put_image("vmlinuz-6.1.0-17-amd64", text);
    waits(text);
    runs("6.1.0-17-amd64", strstr(text, "#1"));
    waits("");
    put("boot/vmlinuz-6.1.0-17-amd64", "of another machine; Linux version 6.1.0-17-amd64 (a) #2\n",
        0600);
    waits("6.1.0-17-amd64 (a) #2");
    put("boot/vmlinuz-6.1.0-17-amd64", "packed: it does not tell", 0600);
    waits("");
}

/* As in the uncompressed images of arm64 and POWER. */
static void several_texts(void)
{
    clear();
    put("boot/vmlinux-6.1.0-17-powerpc64le",
        "Linux version %s\n"
        "Linux version 6.1.0-17-powerpc64le (a@b) # SMP Debian 6.1.76-1\n"
        "Linux version 6.1.0-17-powerpc64le (a@b) #1 SMP Debian 6.1.76-1\n"
        "Linux version ",
        0600);
    runs("6.1.0-17-powerpc64le", "#1 SMP Debian 6.1.76-1");
    waits("");
    runs("6.1.0-17-powerpc64le", "#1 SMP Debian 6.1.69-1");
    waits("6.1.0-17-powerpc64le (a@b) #1 SMP Debian 6.1.76-1");
}

static void containers(void)
{
    static const char *const marks[] = {"run/systemd/container", ".dockerenv", "run/.containerenv"};
    char path[300];
    runs("6.1.0-17-amd64", "#1");
    for (size_t i = 0; i < sizeof marks / sizeof *marks; i++) {
        clear();
        put_image("vmlinuz-6.1.0-18-amd64", "");
        waits("6.1.0-18-amd64");
        snprintf(path, sizeof path, "%s/run/systemd", root);
        CU_ASSERT(mkdir(path, 0700) == 0 || errno == EEXIST);
        put(marks[i], "", 0600);
        waits("");
    }
    static const char environment[] = "HOME=/\0container=lxc";
    clear();
    put_image("vmlinuz-6.1.0-18-amd64", "");
    snprintf(path, sizeof path, "%s/proc/1/environ", root);
    CU_ASSERT_EQUAL(cau_file_replace(path, 0600, environment, sizeof environment), 0);
    waits("");
}

enum verdict { CURRENT = 0, RESTART = 1, PASSED_OVER = 2 };

/* What a session that begins in this boot sees. */
static int verdict_in(const char *boot)
{
    struct kernel_seen seen = {0};
    kernel_see(&seen, &running, boot);
    return (seen.restart ? RESTART : 0) | (seen.passed_over ? PASSED_OVER : 0);
}

static void install_newer(void)
{
    clear();
    runs("6.1.0-17-amd64", "#1");
    put_image("vmlinuz-6.1.0-18-amd64", "");
}

static void not_taken(void)
{
    install_newer();
    CU_ASSERT_EQUAL(verdict_in("boot-a"), RESTART);
    kernel_expect(&running, "boot-a");
    CU_ASSERT_EQUAL(verdict_in("boot-a"), RESTART); /* the restart has not happened */
    CU_ASSERT_EQUAL(verdict_in("boot-b"), PASSED_OVER);
    kernel_expect(&running, "boot-b");
    CU_ASSERT_EQUAL(verdict_in("boot-b"), PASSED_OVER);
    CU_ASSERT_EQUAL(verdict_in("boot-c"), PASSED_OVER);
    put_image("vmlinuz-6.1.0-19-amd64", "");
    CU_ASSERT_EQUAL(verdict_in("boot-c"), RESTART);
    kernel_expect(&running, "boot-c");
    runs("6.1.0-19-amd64", "#1");
    CU_ASSERT_EQUAL(verdict_in("boot-d"), CURRENT);
}

static void rolled_back_and_installed_again(void)
{
    CAU_OWNED char *image = node_path("/boot/vmlinuz-6.1.0-18-amd64");
    struct stat first, second;
    install_newer();
    CU_ASSERT_EQUAL(stat(image, &first), 0);
    kernel_expect(&running, "boot-a");
    CU_ASSERT_EQUAL(unlink(image), 0);
    CU_ASSERT_EQUAL(verdict_in("boot-b"), CURRENT);
    do { /* until the clock of the file system has moved */
        put_image("vmlinuz-6.1.0-18-amd64", "");
        CU_ASSERT_EQUAL_FATAL(stat(image, &second), 0);
    } while (memcmp(&first.st_ctim, &second.st_ctim, sizeof first.st_ctim) == 0);
    CU_ASSERT_EQUAL(verdict_in("boot-b"), RESTART);
}

static void recorded_by_an_earlier_version(void)
{
    install_newer();
    node_write(NODE_STATE "/kernel", "6.1.0-18-amd64\nboot-a\ntold\n");
    CU_ASSERT_EQUAL(verdict_in("boot-b"), PASSED_OVER);
    node_write(NODE_STATE "/kernel", "6.1.0-18-amd64\nboot-a\n\n");
    CU_ASSERT_EQUAL(verdict_in("boot-b"), PASSED_OVER);
    node_write("/.dockerenv", "");
    CU_ASSERT_EQUAL(verdict_in("boot-b"), CURRENT);
}

static void restarted_by_somebody_else(void)
{
    CAU_OWNED char *path = node_path("/boot");
    const struct timespec before[] = {{.tv_sec = boot_time() - 60}, {.tv_sec = boot_time() - 60}};
    install_newer();
    CU_ASSERT_EQUAL(utimensat(AT_FDCWD, path, before, 0), 0);
    CU_ASSERT_EQUAL(verdict_in("boot-b"), PASSED_OVER | RESTART);
    kernel_expect(&running, "boot-b");
    CU_ASSERT_EQUAL(verdict_in("boot-c"), PASSED_OVER);
}

/* Writes wtmp: b is an earlier boot, B this one, s a shutdown, r a run level and l a login. */
static bool follows_shutdown(const char *history)
{
    struct utmp records[8] = {0};
    size_t count = strlen(history);
    for (size_t i = 0; i < count; i++) {
        char kind = history[i];
        records[i].ut_type = kind == 'l' ? USER_PROCESS : strchr("sr", kind) ? RUN_LVL : BOOT_TIME;
        records[i].ut_tv.tv_sec =
            (__typeof__(records[i].ut_tv.tv_sec))(boot_time() + (kind == 'B' ? 3 : -3600));
        memcpy(records[i].ut_user, kind == 'r' ? "runlevel" : "shutdown", 8);
    }
    CAU_OWNED char *path = node_path("/var/log/wtmp");
    node_write("/var/log/wtmp", "");
    CU_ASSERT_EQUAL(cau_file_replace(path, 0600, (char *)records, count * sizeof *records), 0);
    return boot_follows_shutdown();
}

static void previous_boot(void)
{
    clear();
    CU_ASSERT_FALSE(boot_follows_shutdown());
    CU_ASSERT(follows_shutdown("brlsBrl"));
    CU_ASSERT(follows_shutdown("slB"));
    CU_ASSERT_FALSE(follows_shutdown("sbrlBrl"));
    CU_ASSERT_FALSE(follows_shutdown("Brl"));
    CU_ASSERT_FALSE(follows_shutdown("bsbrl"));
    CU_ASSERT_FALSE(follows_shutdown("bs"));
}

/* The journal's jobs, newest first: b is a start and s a stop, in capitals if of this boot.
 * tests/vm/previous_boot.sh reads real journals. */
static bool journal_follows_shutdown(const char *jobs)
{
    CAU_TEXT(script);
    cau_text_say(&script, "#!/bin/sh\nid=$(tr -d - </proc/sys/kernel/random/boot_id)\ncat <<END\n");
    for (; *jobs != '\0'; jobs++) {
        cau_text_printf(&script, "{\"_BOOT_ID\":\"%s\",\"JOB_TYPE\":\"%s\"}\n",
                        strchr("BS", *jobs) ? "$id" : "1", strchr("sS", *jobs) ? "stop" : "start");
    }
    cau_text_say(&script, "END\n");
    put("bin/journalctl", script.data, 0700);
    return boot_follows_shutdown();
}

static void previous_boot_without_wtmp(void)
{
    clear();
    node_write("/var/log/journal/file", "");
    CU_ASSERT(journal_follows_shutdown("Bsb"));
    CU_ASSERT(follows_shutdown("bb")); /* left over from before an upgrade */
    CU_ASSERT_FALSE(journal_follows_shutdown("Bbsb"));
    CU_ASSERT_FALSE(journal_follows_shutdown("BSBb"));
    CU_ASSERT_FALSE(journal_follows_shutdown("sb"));
    CU_ASSERT_FALSE(journal_follows_shutdown("B"));
    CU_ASSERT_FALSE(journal_follows_shutdown(""));
}

static void degraded_without_failed_units(void)
{
    struct talk talk;
    put("startup", "degraded\n", 0600);
    talk_begin(&talk, true);
    send_request(&talk, (struct wire_request){.verb = WIRE_WATCH});
    CU_ASSERT_STRING_EQUAL(wire_text(look_of(&talk)->node.startup), "");
    talk_end(&talk);
    put("startup", "running\n", 0600);
}

/* A watcher tells of a kernel that is installed while it looks. */
static void told_by_a_look(void)
{
    struct talk talk;
    char name[200];
    clear();
    make_tools();
    CU_ASSERT_EQUAL(uname(&running), 0);
    snprintf(name, sizeof name, "vmlinuz-9%s", running.release);
    talk_begin(&talk, false);
    send_request(&talk, (struct wire_request){.verb = WIRE_WATCH});
    CU_ASSERT_FALSE(look_of(&talk)->node.restart_needed);
    put_image(name, "");
    CU_ASSERT_TRUE(look_of(&talk)->node.restart_needed);
    talk_end(&talk);
}

static const struct unit_test tests[] = {
    {"the stand-ins", make_tools},
    {"order", order},
    {"newest of the flavour", newest_of_the_flavour},
    {"complete ones", complete_ones},
    {"built anew", built_anew},
    {"an image with several version texts", several_texts},
    {"containers", containers},
    {"not taken by the boot loader", not_taken},
    {"a kernel that is rolled back and installed again", rolled_back_and_installed_again},
    {"a restart that an earlier version recorded", recorded_by_an_earlier_version},
    {"somebody else's restart", restarted_by_somebody_else},
    {"how the previous boot ended", previous_boot},
    {"the previous boot, without wtmp", previous_boot_without_wtmp},
    {"a degraded boot whose failed units are unknown", degraded_without_failed_units},
    {"told by a look", told_by_a_look},
};

int main(void)
{
    return rig_main("node kernel", tests, sizeof tests / sizeof *tests);
}
