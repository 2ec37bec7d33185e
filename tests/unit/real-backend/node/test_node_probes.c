/* The probes of `caucus check`, asked through a session on a node that is a temporary folder. apt
 * is the real one, with that folder as its root; the other programs are stand-ins. */
#include "core/util/file.h"
#include "real-backend/node/plugin/plugin.h"
#include "tests/unit/real-backend/node/node_rig.h"

#define APT_GET "/usr/bin/apt-get"
#define AGENT   "/usr/lib/ocf/resource.d/caucus/update"
#define TIMERS  "etc/systemd/system/timers.target.wants/"

/* As put(), and makes the folders above the file. */
static void write_file(const char *name, const char *text)
{
    CAU_OWNED char *folder = xasprintf("%s/%s", root, name);
    *strrchr(folder, '/') = '\0';
    CU_ASSERT_EQUAL(cau_make_dirs(folder, 0700), 0);
    put(name, text, 0700);
}

static void write_program(const char *name, const char *commands)
{
    CAU_OWNED char *file = xasprintf("bin/%s", name);
    CAU_OWNED char *text = xasprintf("#!/bin/sh\ncd %s\n%s\n", root, commands);
    write_file(file, text);
}

static void link_file(const char *name, const char *target)
{
    CAU_OWNED char *path = xasprintf("%s/%s", root, name);
    CU_ASSERT_EQUAL(symlink(target, path), 0);
}

/* All notes of one probe on the node n1, each as a line "MESSAGE => REMEDY". */
static char *notes_of(const char *probe, const char *operand)
{
    const struct wire_pair argument = {probe, operand};
    struct talk talk;
    CAU_TEXT(notes);
    talk_begin(&talk, false);
    send_request(
        &talk, (struct wire_request){
                   .verb = WIRE_CHECK, .node = "n1", .arguments = &argument, .argument_count = 1});
    while (next(&talk) && talk.said.kind == WIRE_NOTE) {
        const char *text = talk.said.text, *remedy = strchrnul(text, '\n');
        CU_ASSERT_EQUAL(strlen(talk.said.name), strcspn(probe, "/"));
        CU_ASSERT_NSTRING_EQUAL(talk.said.name, probe, strlen(talk.said.name));
        cau_text_printf(&notes, "%.*s => %s\n", (int)(remedy - text), text,
                        remedy + (*remedy == '\n'));
    }
    CU_ASSERT_TRUE(talk.said.kind == WIRE_END && talk.said.code == CAU_RC_OK);
    talk_end(&talk);
    return cau_text_take(&notes);
}

static void expect(const char *probe, const char *operand, const char *expected)
{
    CAU_OWNED char *notes = notes_of(probe, operand);
    if (strcmp(notes, expected) != 0) {
        printf("probe %s(%s) should report:\n%sbut reports:\n%s", probe, operand, expected, notes);
        CU_FAIL("other notes");
    }
}

static void expect_part(const char *probe, const char *operand, const char *part)
{
    CAU_OWNED char *notes = notes_of(probe, operand);
    if (strstr(notes, part) == NULL) {
        printf("probe %s(%s) should report \"%s\", but reports:\n%s", probe, operand, part, notes);
        CU_FAIL("other notes");
    }
}

static void test_versions(void)
{
    write_file("etc/os-release", "ID=debian\nVERSION_ID=\"12\"\n");
    expect("versions", "", "debian 12 => \n");
    write_program("pacemakerd", "echo Pacemaker 2.1.5; echo Written by somebody");
    expect("versions", "", "debian 12 => \nPacemaker 2.1.5 => \n");
    expect("a-probe-of-a-later-version", "", "");
}

static void test_access(void)
{
    expect("reachable", "",
           geteuid() == 0
               ? ""
               : "this account cannot become root => visudo -f /etc/sudoers.d/zz-caucus\n");
    write_program("ssh", "[ \"$3 $4\" = '-- n2' ]");
    expect("peers", "n1", "");
    expect("peers", "n2", "");
    expect("peers", "n 3", "cannot log in to n 3 => ssh-copy-id 'n 3'\n");

    write_file(WIRE_ROLE_CLUSTER, "{}"); /* then only the role's own test counts */
    expect("peers", "n 3", "");
    expect("peers", "n1", "");
    expect_part("role-installed", "", "caucus is missing => apt install caucus\n");
    write_program("caucus", "exit 69");
    expect("peers", "n1",
           "cannot reach the other nodes as specified in " WIRE_ROLE_CLUSTER
           " => ${EDITOR:-vi} " WIRE_ROLE_CLUSTER "\n");
    write_program("caucus", "[ \"$*\" = 'role test local' ]");
    expect("peers", "n1", "");
    expect("role-installed", "",
           access(AGENT, X_OK) == 0 ? ""
                                    : "cannot run the role: " AGENT
                                      " is missing => caucus role set local\n");
}

static void test_restart(void)
{
    expect("restart", "", "");
    write_program("systemd-inhibit", "echo 'backup 0 root 7 sh shutdown:sleep nightly block'\n"
                                     "echo 'modem 0 root 8 mm shutdown reset delay'\n"
                                     "echo 'player 0 root 9 mp sleep music block'");
    expect("restart", "", "backup inhibits restarts => systemd-inhibit --list\n");
    write_program("systemd-inhibit", "echo 'WHO UID USER PID COMM WHAT WHY MODE'\n"
                                     "echo 'DB backup 0 root 7 my tool shutdown busy block-weak'\n"
                                     "echo 'player 0 root 9 mp sleep no shutdown block'\n"
                                     "echo; echo '2 inhibitors listed.'");
    expect("restart", "", "DB backup inhibits restarts => systemd-inhibit --list\n");
    write_program(
        "systemd-inhibit", /* as before version 240 */
        "printf '  Who: %s (UID 0/root, PID 7/sh)\\n What: %s\\n  Why: a block\\n Mode: %s\\n\\n' "
        "modem shutdown delay 'DB backup' shutdown:sleep block player sleep block");
    expect("restart", "", "DB backup inhibits restarts => systemd-inhibit --list\n");
    write_program("systemd-inhibit", "");
    write_file("run/systemd/shutdown/scheduled",
               "USEC=1893463200000000\nWARN_WALL=1\nMODE=reboot\n");
    expect("restart", "",
           "has scheduled a reboot for 2030-01-01 02:00 UTC, which may come while another node is "
           "out => shutdown -c\n");
    write_file("run/systemd/shutdown/scheduled", "");
    expect("restart", "", "");
    write_file("etc/systemd/system/other.target", "");
    link_file("etc/systemd/system/reboot.target", "/dev/null");
    expect("restart", "",
           "cannot restart: reboot.target is masked => systemctl unmask reboot.target\n");
}

static void test_scripts(void)
{
    expect("scripts/interpreter", "/bin/sh", "");
    expect("scripts/interpreter", "/none/a;b",
           "a script needs /none/a;b, which is missing => apt install 'a;b'\n");
    expect("scripts/file", "/srv/pre",
           "the role's script /srv/pre is missing => caucus role show local\n");
    expect("exists", "/srv/pre", "");
    write_file("srv/pre", "");
    expect("scripts/file", "/srv/pre", "");
    expect("exists", "/srv/pre", "/srv/pre => \n");
    expect("scripts/configuration", "jail",
           "there is no configuration \"jail\" in /etc/caucus/configurations => "
           "${EDITOR:-vi} /etc/caucus/configurations/jail\n");
    write_file("etc/caucus/configurations/jail", "{}");
    expect("scripts/configuration", "jail", "");
    expect("plugins", "apt", "");
    expect_part("plugins", "bios", "plug-in bios: there is no such program");
}

/* Nodes are compared by these notes, so they must depend on the content and on nothing else. */
static void test_checksums(void)
{
    expect("same-plugins", PLUGIN_LOCAL, "");
    write_file(PLUGIN_LOCAL "/bios", "one");
    CAU_OWNED char *one = notes_of("same-plugins", PLUGIN_LOCAL);
    CU_ASSERT_PTR_NOT_NULL(strstr(one, PLUGIN_LOCAL "/bios (checksum "));
    write_file(PLUGIN_LOCAL "/bios", "two");
    CAU_OWNED char *two = notes_of("same-plugins", PLUGIN_LOCAL);
    CU_ASSERT_STRING_NOT_EQUAL(one, two);
    write_file(PLUGIN_LOCAL "/bios", "one");
    write_file(PLUGIN_LOCAL "/bios~", "an editor's copy");
    expect("same-plugins", PLUGIN_LOCAL, one);
    expect("same-scripts", PLUGIN_LOCAL "/bios", one);
}

static void test_fencing(void)
{
    write_program("stonith_admin", "list() { printf '<item name=\"device\">%s</item>' \"$@\"; }\n"
                                   "case $* in\n"
                                   "*'--list n'[12]) list ipmi pdu ;;\n"
                                   "*--list-registered) list ipmi pdu ;;\n"
                                   "'--query pdu') ;;\n"
                                   "*) exit 1 ;;\n"
                                   "esac");
    expect("fences", "n1", "");
    expect("fences", "n2", "n2 => ipmi\nn2 => pdu\n");
    expect("fences", "n3", "");
    expect("devices-up", "", "pdu => \n");
}

static void test_apt(void)
{
    write_file("etc/apt/sources.list",
               "deb [arch=amd64 arch-=all] http://me:secret@repo.invalid/debian stable main\n"
               "deb file:/srv/flat ./\n");
    expect("sources", "",
           "http://repo.invalid/debian stable main => apt edit-sources\n"
           "file:/srv/flat ./ => apt edit-sources\n");
    write_file("etc/apt/sources.list", "dep nonsense\n");
    expect("sources", "", "sources that apt cannot read => apt-get update\n");

    expect("proxy", "", "");
    write_file("etc/environment", "http_proxy=me:secret@login.invalid:8\n");
    expect_part("proxy", "", "the proxy http://login.invalid:8 => grep -ril _proxy ");
    write_file("etc/apt/apt.conf", "Acquire::https::Proxy \"http://me:secret@gate.invalid:8/\";\n");
    expect("proxy", "", "the proxy http://gate.invalid:8 => grep -ril proxy /etc/apt\n");
    write_file("etc/environment", "");

    expect("packages", "", "");
    write_program("dpkg-query", "echo half-configured app 1.0");
    expect_part("packages", "", " => dpkg --configure -a && apt-get --fix-broken install\n");
}

static void test_automatic_updates(void)
{
    write_file(TIMERS "apt-daily-upgrade.timer", "");
    write_file("etc/apt/apt.conf", "APT::Periodic::Unattended-Upgrade \"1\";\n");
    expect("auto-updates", "", ""); /* the package is not installed */
    write_file("usr/bin/unattended-upgrade", "");
    expect("auto-updates", "",
           "installs updates automatically, through apt-daily-upgrade.timer => "
           "systemctl disable --now apt-daily-upgrade.timer\n");
    write_file("etc/apt/apt.conf", "APT::Periodic { Unattended-Upgrade \"1\"; Enable \"0\"; };\n");
    expect("auto-updates", "", "");

    write_file(TIMERS "dnf-automatic.timer", "");
    write_file("etc/dnf/automatic.conf", "apply_updates = yes\napply_updates = False\n");
    expect("auto-updates", "", "");
    write_file("etc/dnf/automatic.conf", "apply_updates = yes\n# apply_updates = no\n");
    expect_part("auto-updates", "", "through dnf-automatic.timer");
    link_file("etc/systemd/system/dnf-automatic.timer", "/dev/null");
    expect("auto-updates", "", "");
    write_file(TIMERS "os-update.timer", "");
    expect_part("auto-updates", "", "through os-update.timer");
}

static void test_dnf(void)
{
    write_file("etc/os-release", "ID=rocky\nID_LIKE=\"rhel centos\"\n");
    write_file("etc/yum.repos.d/a.repo", "[base]\nbaseurl = https://repo.invalid/$releasever/\n"
                                         "[old]\nbaseurl=https://repo.invalid/old\nenabled=0\n"
                                         "[more]\nmetalink=https://repo.invalid/m?token=secret\n");
    expect("sources", "",
           "[base] https://repo.invalid/$releasever => ${EDITOR:-vi} /etc/yum.repos.d/*.repo\n"
           "[more] https://repo.invalid/m => ${EDITOR:-vi} /etc/yum.repos.d/*.repo\n");
}

static void test_secrets_in_urls(void)
{
    static const char *const urls[] = {
        "http://me:secret@gate.invalid",       "http://me:se?cret@gate.invalid/",
        "http://me:se/cret@gate.invalid",      "http://me:se@cret@gate.invalid",
        "http://gate.invalid/?me=secret@home",
    };
    for (size_t i = 0; i < sizeof urls / sizeof *urls; i++) {
        CAU_OWNED char *text = xasprintf("[main]\nproxy=%s\n", urls[i]);
        write_file("etc/dnf/dnf.conf", text);
        expect("proxy", "", "the proxy http://gate.invalid => ${EDITOR:-vi} /etc/dnf/dnf.conf\n");
    }
    write_file("etc/dnf/dnf.conf", "proxy=http://gate.invalid/Secret0123456789/el9\n");
    CAU_OWNED char *notes = notes_of("proxy", "");
    CU_ASSERT_TRUE(strstr(notes, "gate.invalid/#") != NULL && strstr(notes, "/el9 ") != NULL);
    CU_ASSERT_PTR_NULL(strstr(notes, "Secret"));
}

static void test_zypper(void)
{
    write_file("etc/os-release", "ID=sles\n");
    write_file("etc/zypp/repos.d/a.repo", "[oss]\nenabled=1\nbaseurl=http://repo.invalid/oss\n");
    expect("sources", "",
           "[oss] http://repo.invalid/oss => ${EDITOR:-vi} /etc/zypp/repos.d/*.repo\n");
    write_file("etc/sysconfig/proxy", "PROXY_ENABLED=\"no\"\nHTTP_PROXY=\"http://gate.invalid\"\n");
    expect("proxy", "", "");
    write_file("etc/sysconfig/proxy", "PROXY_ENABLED=yes\nHTTP_PROXY=\"http://gate.invalid\"\n");
    expect("proxy", "", "the proxy http://gate.invalid => ${EDITOR:-vi} /etc/sysconfig/proxy\n");
}

/* PATH has only the node's own folder, so that no probe finds a program of this machine. */
static void make_node(void)
{
    CAU_OWNED char *bin = xasprintf("%s/bin", root);
    CAU_OWNED char *apt = xasprintf("Dir \"%s\";\nDir::Cache \"\";\n", root);
    write_file("etc/apt/apt.conf.d/empty", "");
    write_file("apt.conf", apt);
    write_program("apt-get", "APT_CONFIG=apt.conf exec " APT_GET " \"$@\"");
    write_program("apt-config", "APT_CONFIG=apt.conf exec /usr/bin/apt-config \"$@\"");
    link_file("bin/sh", "/bin/sh");
    link_file("bin/rm", "/bin/rm");
    setenv("PATH", bin, 1);
    setenv("CAUCUS_NODE_ROOT", root, 1);
}

static const struct unit_test tests[] = {
    {"the node", make_node},
    {"versions", test_versions},
    {"access", test_access},
    {"restart", test_restart},
    {"scripts and plug-ins", test_scripts},
    {"checksums", test_checksums},
    {"fencing", test_fencing},
    {"apt", test_apt},
    {"automatic updates", test_automatic_updates},
    {"dnf", test_dnf},
    {"secrets in URLs", test_secrets_in_urls},
    {"zypper", test_zypper},
};

int main(void)
{
    if (access(APT_GET, X_OK) != 0) {
        puts("cannot run here: needs apt");
        return 77;
    }
    return rig_main("node probes", tests, sizeof tests / sizeof *tests);
}
