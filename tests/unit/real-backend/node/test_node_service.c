/* Cluster services that do not start at boot: named, and started again after a restart of ours. */
#define _GNU_SOURCE 1
#include "real-backend/node/base/note.h"
#include "real-backend/node/service.h"
#include "real-backend/node/units.h"
#include "tests/unit/real-backend/node/node_rig.h"

#include <poll.h>
#include <sys/wait.h>

/* systemctl as systemd has it: a file for each unit with a line for each question. */
static void begin(void)
{
    make_tools();
    put("bin/systemctl",
        "#!/bin/sh\ncd $CAUCUS_NODE_ROOT\necho \"$*\" >>asked\ncase $1 in\n"
        "is-enabled) sed -n 1p unit.$2 ;;\nis-active) sed -n 2p unit.$2 | grep -x active ;;\n"
        "show) case $2 in *WantedBy) sed -n 3p unit.$4 ;;\n"
        "*RequiredBy*) cat dependents ;; *) cat triggers.$4 ;; esac ;;\n"
        "is-system-running) sed -i -e '1w /dev/stdout' -e '$!{1d}' states ;; list-units) cat "
        "failed ;;\n"
        "start) [ ! -e broken ] || { echo 'Job for x failed.' >&2; exit 1; } ;;\nesac\n",
        0700);
    put("states", "running\n", 0600); /* each line is one answer, and the last one stays */
}

static void unit(const char *name, const char *enabled, const char *active, const char *wanted_by)
{
    char file[100], text[200];
    snprintf(file, sizeof file, "unit.%s", name);
    snprintf(text, sizeof text, "%s\n%s\n%s\n", enabled, active, wanted_by);
    put(file, text, 0600);
}

static void named(void)
{
    static const struct {
        const char *corosync, *pacemaker, *active, *wanted_by, *qdevice, *names;
    } rows[] = {
        {"enabled", "enabled", "active", "multi-user.target", "", ""},
        {"disabled", "disabled", "active", "", "", "corosync pacemaker"},
        {"disabled", "enabled", "active", "multi-user.target", "", ""}, /* Pacemaker requires it */
        {"enabled", "disabled", "active", "", "", "pacemaker"},
        {"disabled", "disabled", "inactive", "", "", ""},             /* it was off before */
        {"disabled", "disabled", "active", "cluster.target", "", ""}, /* by a drop-in of that */
        {"disabled", "disabled", "active", "", "disabled", "corosync corosync-qdevice pacemaker"},
        {"enabled", "enabled", "active", "multi-user.target", "disabled", "corosync-qdevice"},
        {"", "", "", "", "", ""}, /* no systemd */
    };
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        unit("corosync", rows[i].corosync, rows[i].active, "");
        unit("pacemaker", rows[i].pacemaker, rows[i].active, rows[i].wanted_by);
        unit("corosync-qdevice", rows[i].qdevice, "active", "");
        char *names = service_not_at_boot();
        CU_ASSERT_STRING_EQUAL(names, rows[i].names);
        free(names);
    }
}

static void timer(void)
{
    unit("corosync", "disabled", "active", "");
    unit("pacemaker", "disabled", "active", "");
    put("triggers.pacemaker", "other.path late.timer\n", 0600);
    unit("late.timer", "disabled", "active", "");
    CAU_OWNED char *without = service_not_at_boot();
    CU_ASSERT_STRING_EQUAL(without, "corosync pacemaker");
    unit("late.timer", "enabled", "active", "");
    CAU_OWNED char *with = service_not_at_boot();
    CU_ASSERT_STRING_EQUAL(with, "");
    put("triggers.pacemaker", "\n", 0600);
}

/* How often they were started, once it is told. */
static size_t starts(bool wait)
{
    char *notes;
    while ((notes = node_notes()) == NULL && wait) {
        poll(NULL, 0, 5);
    }
    free(notes);
    char *asked = get("asked");
    size_t count = 0;
    for (const char *at = asked; at != NULL && (at = strstr(at, "start corosync pacemaker\n"));
         at++) {
        count++;
    }
    free(asked);
    return count;
}

static void started_again(void)
{
    unit("corosync", "disabled", "active", "");
    unit("pacemaker", "disabled", "active", "");
    unit("corosync-qdevice", "", "", "");
    service_start_again("boot-a"); /* nobody ordered a restart */
    service_expect("boot-a", 60000);
    service_start_again("boot-a"); /* it has not happened */
    service_forget();
    service_start_again("boot-b"); /* and never did */
    service_expect("boot-b", -1);
    service_start_again("boot-c"); /* too late: somebody else's boot */
    CU_ASSERT_EQUAL(starts(false), 0);
    service_expect("boot-c", 60000);
    service_start_again("boot-d");
    CU_ASSERT_EQUAL(starts(true), 1);
    service_start_again("boot-d"); /* once */
    service_start_again("boot-e");
    CU_ASSERT_EQUAL(starts(true), 1);
    char *notes = node_notes();
    CU_ASSERT_STRING_EQUAL(notes, "started again after the restart: corosync pacemaker");
    free(notes);
}

static void told_by_a_look(void)
{
    struct talk talk;
    talk_begin(&talk, false);
    send_request(&talk, (struct wire_request){.verb = WIRE_LOOK});
    CU_ASSERT_STRING_EQUAL(wire_text(look_of(&talk)->node.not_at_boot), "corosync pacemaker");
    CU_ASSERT_PTR_NOT_NULL(strstr(wire_text(talk.said.look.node.note), "after the restart"));
    talk_end(&talk);
}

static void test_dependents_after_restart(void)
{
    put("dependents", "RequiredBy=static.service enabled.service idle.service\n", 0600);
    unit("dlm", "disabled", "active", "");
    unit("static.service", "static", "active", "");
    unit("enabled.service", "enabled", "active", "multi-user.target");
    unit("idle.service", "disabled", "inactive", "");
    service_expect("boot-f", 60000);
    CAU_OWNED char *recorded = node_read(NODE_STATE "/start-again");
    CU_ASSERT_TRUE(ends_with(recorded, "\ncorosync dlm pacemaker static.service\n"
                                       "corosync dlm pacemaker static.service enabled.service\n"));
}

/* Boots with enabled units, of which `failed` have failed. Returns the calls of systemctl. */
static char *boot_with_failed(const char *failed)
{
    put("failed", failed, 0600);
    put("states", "starting\ndegraded\n", 0600);
    service_expect("boot-g", 600000);
    put("asked", "", 0600);
    service_start_again("boot-h");
    while (wait(NULL) > 0) {
    }
    return get("asked");
}

static void test_failure_at_boot(void)
{
    while (wait(NULL) > 0) { /* the starters of earlier tests */
    }
    put("dependents", "RequiredBy=enabled.service\n", 0600);
    unit("corosync", "enabled", "active", "multi-user.target");
    unit("pacemaker", "enabled", "active", "multi-user.target");
    unit("dlm", "", "", "");
    CAU_OWNED char *other = boot_with_failed("mail.service loaded failed failed\n");
    CU_ASSERT_PTR_NULL(strstr(other, "start"));
    CAU_OWNED char *stack = boot_with_failed("corosync.service loaded failed failed\n");
    CU_ASSERT_TRUE(starts_with(stack, "is-system-running\nis-system-running\nlist-units"));
    CU_ASSERT_TRUE(ends_with(stack, "--full\nstart corosync pacemaker enabled.service\n"));
}

static void test_unreachable_systemd(void)
{
    STRV active = {0};
    put("bin/systemctl", "#!/bin/sh\necho Failed to connect to bus >&2\nexit 1\n", 0700);
    CU_ASSERT_TRUE(units_list_active(&active)); /* booted without systemd */
    node_write("/run/systemd/system/file", "");
    CU_ASSERT_FALSE(units_list_active(&active));
}

static const struct unit_test tests[] = {
    {"the stand-ins", begin},
    {"named", named},
    {"a timer", timer},
    {"started again", started_again},
    {"told by a look", told_by_a_look},
    {"dependents after a restart", test_dependents_after_restart},
    {"a daemon that fails at boot", test_failure_at_boot},
    {"an error of systemctl is no empty list", test_unreachable_systemd},
};

int main(void)
{
    return rig_main("node service", tests, sizeof tests / sizeof *tests);
}
