/* What a helper does only under the lock, or to it: writes to the cluster's configuration, scripts.
 */
#define _GNU_SOURCE 1
#include "tests/unit/real-backend/node/node_rig.h"

#include "core/util/file.h"

#include <errno.h>

static void test_lock_in_cluster(void)
{
    struct talk talk;
    talk_begin(&talk, false);
    put("wrote", "", 0600);
    cluster(CLAIM_1, "0", true);
    CU_ASSERT_EQUAL(ask(&talk, (struct wire_request){.verb = WIRE_LOCK_READ}), CAU_RC_OK);
    CU_ASSERT_STRING_EQUAL(talk.said.lock, CLAIM_1);
    CU_ASSERT_STRING_EQUAL(talk.said.progress, "YQ==");
    CU_ASSERT_EQUAL(swap(&talk, CLAIM_1, HELD_1), CAU_RC_OK);
    char *wrote = get("wrote");
    CU_ASSERT_PTR_NOT_NULL(strstr(wrote, "/cib[@have-quorum='1']"));
    CU_ASSERT_PTR_NOT_NULL(strstr(wrote, "[@value='" CLAIM_1 "']"));
    CU_ASSERT_PTR_NOT_NULL(strstr(wrote, "value=\"" HELD_1 "\""));
    CU_ASSERT_PTR_NULL(strstr(wrote, "caucus-holder"));
    free(wrote);
    struct wire_request held = {.verb = WIRE_LOCK_WRITE, .want = HELD_1, .holder = "bWU="};
    CU_ASSERT_EQUAL(ask(&talk, held), CAU_RC_OK);
    wrote = get("wrote"); /* who holds it stands beside it */
    CU_ASSERT_PTR_NOT_NULL(strstr(wrote, "name=\"caucus-holder\" value=\"bWU=\""));
    free(wrote);
    held.holder = "me";
    CU_ASSERT_EQUAL(ask(&talk, held), CAU_RC_FAILED);
    cluster(HELD_2, "105", true); /* the condition did not hold */
    CU_ASSERT_EQUAL(swap(&talk, CLAIM_1, HELD_1), CAU_RC_REFUSED);
    CU_ASSERT_STRING_EQUAL(talk.said.lock, HELD_2);
    CU_ASSERT_EQUAL(swap(&talk, CLAIM_1, HELD_2), CAU_RC_REFUSED); /* though it is there */
    cluster("", "105", true);
    CU_ASSERT_EQUAL(swap(&talk, CLAIM_1, HELD_1), CAU_RC_NO_QUORUM);
    CU_ASSERT_EQUAL(ask(&talk, (struct wire_request){.verb = WIRE_LOCK_READ}), CAU_RC_NO_QUORUM);
    cluster(CLAIM_1, "0", false); /* the CIB still believes in its quorum */
    CU_ASSERT_EQUAL(swap(&talk, CLAIM_1, HELD_1), CAU_RC_UNKNOWN);
    CU_ASSERT_EQUAL(ask(&talk, (struct wire_request){.verb = WIRE_LOCK_READ}), CAU_RC_NO_QUORUM);
    cluster(CLAIM_1, "102", true); /* no answer: it may have happened */
    CU_ASSERT_EQUAL(swap(&talk, CLAIM_1, HELD_1), CAU_RC_UNKNOWN);
    put("wrote", "", 0600);
    CU_ASSERT_EQUAL(swap(&talk, "x'] or @a[1", HELD_1), CAU_RC_FAILED);
    wrote = get("wrote");
    CU_ASSERT_STRING_EQUAL(wrote, ""); /* no XPath was made of it */
    free(wrote);
    talk_end(&talk);
}

static void test_suspend_in_cluster(void)
{
    struct wire_request suspend = {
        .verb = WIRE_SUSPEND, .key = KEY_2, .node = "n1", .node_id = "1"};
    struct talk talk;
    talk_begin(&talk, false);
    cluster(HELD_2, "0", true);
    CU_ASSERT_EQUAL(ask(&talk, suspend), CAU_RC_OK);
    cluster(HELD_2, "105", true); /* the lock is ours: so it is the node */
    CU_ASSERT_EQUAL(ask(&talk, suspend), CAU_RC_FAILED);
    CU_ASSERT_PTR_NOT_NULL(strstr(talk.said.text, "n1 was not changed: either someone else"));
    suspend.node = "n'1";
    CU_ASSERT_EQUAL(ask(&talk, suspend), CAU_RC_FAILED);
    suspend.node = "n1";
    suspend.key = OWNER ":0000000000000003";
    CU_ASSERT_EQUAL(ask(&talk, suspend), CAU_RC_STALE);
    put("wrote", "", 0600);
    cluster(HELD_1, "0", true); /* the CIB has gone back: this node has seen a newer lock */
    suspend.key = KEY_1;
    CU_ASSERT_EQUAL(ask(&talk, suspend), CAU_RC_STALE);
    char *wrote = get("wrote");
    CU_ASSERT_STRING_EQUAL(wrote, "");
    free(wrote);
    cluster(HELD_2, "0", true);
    struct wire_request resume = {
        .verb = WIRE_RESUME, .key = KEY_2, .node = "n1", .node_id = "1", .mode = WIRE_MAINTENANCE};
    CU_ASSERT_EQUAL(ask(&talk, resume), CAU_RC_OK);
    wrote = get("wrote");
    CU_ASSERT_PTR_NOT_NULL(strstr(wrote, "name=\"maintenance\" value=\"false\""));
    CU_ASSERT_PTR_NULL(strstr(wrote, "standby"));
    const char *drop = strstr(wrote, "delete /cib");
    CU_ASSERT_PTR_NOT_NULL_FATAL(drop); /* what draws roles there, as long as the lock is ours */
    CU_ASSERT_PTR_NOT_NULL(strstr(drop, "[@id='caucus-lock-value'][starts-with(@value,'" KEY_2));
    CU_ASSERT_PTR_NOT_NULL(strstr(drop, "/constraints/rsc_location[starts-with(@id,'caucus-back-"));
    free(wrote);
    talk_end(&talk);
}

/* Pacemaker before 2.1 knows the promoted role by its old name only; by the present one it demotes.
 */
static void test_promoted_role(void)
{
    static const struct {
        const char *feature_set, *role;
    } cases[] = {{"3.6.1", " role=\"Master\""},
                 {"3.10.0", " role=\"Promoted\""},
                 {"4.0.0", " role=\"Promoted\""}};
    static const char *const away[] = {"db/Promoted"};
    struct wire_request resume = {.verb = WIRE_RESUME,
                                  .key = KEY_2,
                                  .node = "n1",
                                  .node_id = "1",
                                  .away = away,
                                  .away_count = 1};
    struct talk talk;
    put("bin/crm_mon",
        "#!/bin/sh\necho '<resources><clone id=\"db\"><resource id=\"pg\" role=\"Promoted\">"
        "<node name=\"n1\"/></resource></clone></resources>'\n",
        0700);
    talk_begin(&talk, false);
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        cluster(HELD_2, "0", true);
        char *store = get("store");
        char *cib = xasprintf("<cib crm_feature_set=\"%s\">%s", cases[i].feature_set, store);
        put("store", cib, 0600);
        put("wrote", "", 0600);
        CU_ASSERT_EQUAL(ask(&talk, resume), CAU_RC_OK);
        char *wrote = get("wrote");
        CU_ASSERT_PTR_NOT_NULL(strstr(wrote, cases[i].role));
        CU_ASSERT_PTR_NOT_NULL(strstr(wrote, "name=\"caucus-away\" value=\"db/Promoted\""));
        free(wrote);
        free(cib);
        free(store);
    }
    talk_end(&talk);
}

/* Files and states only tell something: the run whose lock it was may still say its last words, and
 * without quorum nobody else can have it; but who was replaced is refused, also after a restart
 * that has made the node forget whom it saw. */
static void test_last_words(void)
{
    static const struct {
        const char *lock, *key; /* "" = nobody answers with quorum */
        uint8_t code;
    } cases[] = {
        {HELD_2, KEY_2, CAU_RC_OK},
        {"00000000000000000000000000000000:0000000000000002:Free:00000000000000000000000000000007:"
         "5",
         KEY_2, CAU_RC_OK},
        {"", KEY_2, CAU_RC_OK},
        {HELD_2, KEY_1, CAU_RC_STALE},
        {HELD_2, "", CAU_RC_STALE},
        {HELD_2, "0a:2", CAU_RC_STALE},
    };
    struct talk talk;
    put("bin/attrd_updater", "#!/bin/sh\n", 0700);
    talk_begin(&talk, false);
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        char *seen = node_path(NODE_RUN "/epoch");
        unlink(seen);
        free(seen);
        cluster(cases[i].lock, "0", true);
        struct wire_request request = {.key = cases[i].key, .run = RUN, .name = "x", .node = "n1"};
        request.verb = WIRE_SAVE;
        CU_ASSERT_EQUAL(ask(&talk, request), cases[i].code);
        request.verb = WIRE_NODE_STATE;
        CU_ASSERT_EQUAL(ask(&talk, request), cases[i].code);
    }
    talk_end(&talk);
}

/* A successor that takes the lock while a late command is looked at sees the node busy: it is
 * marked before the question. Here the store itself looks while it is asked. */
static void test_marked_first(void)
{
    struct talk talk;
    talk_begin(&talk, false);
    cluster(HELD_2, "0", true);
    put("bin/cibadmin",
        "#!/bin/sh\ncase $1 in\n"
        "--query) cat $CAUCUS_NODE_ROOT/run/caucus/busy >>$CAUCUS_NODE_ROOT/marked\n"
        "cat $CAUCUS_NODE_ROOT/store ;;\nesac\n",
        0700);
    struct wire_request late[] = {
        {.verb = WIRE_SCRIPT, .key = KEY_1, .name = "pre", .text = "true"},
        {.verb = WIRE_RAISE, .key = KEY_1},
        {.verb = WIRE_RESTART, .key = KEY_1},
        {.verb = WIRE_INSTALL, .key = KEY_1, .plugin = "apt"},
    };
    static const char *const marks[] = {"PreScript " KEY_1, "Raise " KEY_1, "Restart " KEY_1,
                                        "Install " KEY_1};
    char *boot = cau_read_path("/proc/sys/kernel/random/boot_id", NODE_OUTPUT_MAX, NULL);
    CU_ASSERT_PTR_NOT_NULL_FATAL(boot);
    boot[strcspn(boot, "\n")] = '\0';
    for (size_t i = 0; i < sizeof late / sizeof *late; i++) {
        char *seen = node_path(NODE_RUN "/epoch");
        unlink(seen);
        free(seen);
        put("marked", "", 0600);
        late[i].boot = boot;
        CU_ASSERT_EQUAL(ask(&talk, late[i]), CAU_RC_STALE);
        char *marked = get("marked");
        CU_ASSERT_STRING_EQUAL(marked, marks[i]);
        free(marked);
    }
    free(boot);
    make_tools(); /* as they were */
    talk_end(&talk);
}

/* A node that is left out of runs: written with quorum, whoever holds the lock. */
static void test_left_out(void)
{
    struct talk talk;
    talk_begin(&talk, false);
    cluster(HELD_2, "0", true);
    put("wrote", "", 0600);
    struct wire_request out = {
        .verb = WIRE_UPDATING, .node = "n1", .node_id = "1", .text = "suspended"};
    CU_ASSERT_EQUAL(ask(&talk, out), CAU_RC_OK);
    char *wrote = get("wrote");
    CU_ASSERT_PTR_NOT_NULL(
        strstr(wrote, "/cib[@have-quorum='1']/configuration[nodes/node[@id='1'][@uname='n1']]"));
    CU_ASSERT_PTR_NOT_NULL(strstr(wrote, "name=\"caucus-updating\" value=\"suspended\""));
    free(wrote);
    out.text = "";
    CU_ASSERT_EQUAL(ask(&talk, out), CAU_RC_OK);
    out.text = "perhaps";
    CU_ASSERT_EQUAL(ask(&talk, out), CAU_RC_FAILED);
    out.text = "suspended";
    out.node = "n'1";
    CU_ASSERT_EQUAL(ask(&talk, out), CAU_RC_FAILED);
    out.node = "n1";
    cluster(HELD_2, "105", true); /* no such place: no quorum, or no such node */
    CU_ASSERT_EQUAL(ask(&talk, out), CAU_RC_NO_QUORUM);
    cluster(HELD_2, "0", false); /* written, but Corosync has lost it */
    CU_ASSERT_EQUAL(ask(&talk, out), CAU_RC_NO_QUORUM);
    talk_end(&talk);
}

/* SPEC 5.9: what is not known to have failed may have been done. */
static void test_raise(void)
{
    static const struct {
        const char *key, *code; /* cibadmin's exit code */
        uint8_t result;
    } cases[] = {{KEY_1, "0", CAU_RC_STALE},
                 {KEY_2, "0", CAU_RC_OK},
                 {KEY_2, "76", CAU_RC_FAILED},
                 {KEY_2, "102", CAU_RC_UNKNOWN},
                 {KEY_2, "124", CAU_RC_UNKNOWN}};
    struct talk talk;
    talk_begin(&talk, false);
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        put("wrote", "", 0600);
        cluster(HELD_2, cases[i].code, true);
        CU_ASSERT_EQUAL(ask(&talk, (struct wire_request){.verb = WIRE_RAISE, .key = cases[i].key}),
                        cases[i].result);
        char *wrote = get("wrote");
        CU_ASSERT_STRING_EQUAL(wrote, i == 0 ? "" : "upgrade\n");
        free(wrote);
    }
    talk_end(&talk);
}

static uint8_t script(struct talk *talk, const char *key, const char *text)
{
    return ask(
        talk,
        (struct wire_request){
            .verb = WIRE_SCRIPT, .key = key, .node = "not-the-host", .name = "pre", .text = text});
}

/* A script confined by a profile of the node's; without one of that name it does not run. */
static void test_configurations(void)
{
    static const struct {
        const char *text, *says; /* of the profile; of the refusal */
    } bad[] = {
        {"{\"user\": \"-x\"}", "user: must be the name of an account, is \"-x\""},
        {"{\"user\": 1}", "user: must be a string"},
        {"{\"open_file\": 1}", "open_file: unknown"},
        {"{", ""},
    };
    struct talk talk;
    talk_begin(&talk, false);
    cluster(HELD_2, "0", true);
    char *folder = node_path("/etc/caucus/configurations");
    CU_ASSERT_EQUAL(cau_make_dirs(folder, 0700), 0);
    put("bin/runuser",
        "#!/bin/sh\necho \"$1 $2 $3\" >$CAUCUS_NODE_ROOT/ran; shift 3; exec \"$@\"\n", 0700);
    put("etc/caucus/configurations/tight",
        "{\"user\": \"patch\", \"path\": \"/usr/bin:/bin\", \"open_files\": 77, \"cpu_seconds\": "
        "60}\n",
        0600);
    struct wire_request request = {
        .verb = WIRE_SCRIPT,
        .key = KEY_2,
        .name = "pre",
        .configuration = "tight",
        .text = "test $(ulimit -n) = 77 && test $(ulimit -t) = 60 && test $PATH = /usr/bin:/bin"};
    CU_ASSERT_EQUAL(ask(&talk, request), CAU_RC_OK);
    CU_ASSERT_STRING_EQUAL(talk.said.text, "");
    char *ran = get("ran");
    CU_ASSERT_STRING_EQUAL(ran, "-u patch --\n");
    free(ran);
    request.text = "#!/bin/cat\nnot confined by anything\n";
    request.configuration = "";
    CU_ASSERT_EQUAL(ask(&talk, request), CAU_RC_OK);
    static const char *const names[] = {"loose", "../configurations/tight", ".tight", "-u"};
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        request.configuration = names[i];
        CU_ASSERT_EQUAL(ask(&talk, request), CAU_RC_FAILED);
        CU_ASSERT_EQUAL(talk.said.why, CAU_WHY_NO_CONFIGURATION);
        CU_ASSERT_PTR_NOT_NULL(strstr(talk.said.text, "there is no configuration"));
    }
    request.configuration = "tight";
    for (size_t i = 0; i < sizeof bad / sizeof *bad; i++) {
        put("etc/caucus/configurations/tight", bad[i].text, 0600);
        CU_ASSERT_EQUAL(ask(&talk, request), CAU_RC_FAILED);
        CU_ASSERT_EQUAL(talk.said.why, CAU_WHY_NO_CONFIGURATION);
        CU_ASSERT_PTR_NOT_NULL(strstr(talk.said.text, bad[i].says));
    }
    put("etc/caucus/configurations/tight", "{}", 0622);
    CU_ASSERT_EQUAL(ask(&talk, request), CAU_RC_FAILED);
    CU_ASSERT_PTR_NOT_NULL(strstr(talk.said.text, "writable by nobody else"));
    put("etc/caucus/configurations/tight", "{}", 0600); /* confines nothing */
    CU_ASSERT_EQUAL(ask(&talk, request), CAU_RC_OK);
    free(folder);
    talk_end(&talk);
}

static void test_scripts(void)
{
    struct talk talk;
    talk_begin(&talk, false);
    cluster(HELD_2, "0", true);
    CU_ASSERT_EQUAL(script(&talk, KEY_2, "test $CAUCUS_SCRIPT = pre"), CAU_RC_OK);
    CU_ASSERT_EQUAL(script(&talk, KEY_2, "test $CAUCUS_NODE = not-the-host"), CAU_RC_OK);
    CU_ASSERT_EQUAL(script(&talk, KEY_2, "echo one; echo two; exit 9"), CAU_RC_FAILED);
    CU_ASSERT_STRING_EQUAL(talk.said.text, "the pre-update script failed with exit code 9");
    CU_ASSERT_EQUAL(talk.said.error, 9);
    CU_ASSERT_EQUAL(script(&talk, KEY_2, "echo backup runs; exit 75"),
                    CAU_RC_REFUSED); /* not now */
    CU_ASSERT_PTR_NULL(strstr(talk.said.text, "backup runs"));
    CU_ASSERT_EQUAL(talk.said.error, 75);
    CU_ASSERT_EQUAL(script(&talk, KEY_2, "#! /bin/cat \t-n \nline\n"), CAU_RC_OK);
    CU_ASSERT_EQUAL(script(&talk, KEY_2, "#!/nowhere/at-all\n"), CAU_RC_FAILED);
    CU_ASSERT_EQUAL(script(&talk, KEY_1, "true"), CAU_RC_STALE);
    CU_ASSERT_EQUAL(script(&talk, "", "true"), CAU_RC_STALE);
    cluster("", "0", true);
    CU_ASSERT_EQUAL(script(&talk, KEY_2, "true"), CAU_RC_UNKNOWN);
    cluster(HELD_2, "0", true);
    /* canceled in the middle; what came meanwhile found the node busy */
    char *fifo = node_path("/fifo"), text[300], byte;
    CU_ASSERT_EQUAL(mkfifo(fifo, 0600), 0);
    snprintf(text, sizeof text, "echo >%s; exec tail -f /dev/null", fifo);
    uint64_t n = send_request(
        &talk,
        (struct wire_request){.verb = WIRE_SCRIPT, .key = KEY_2, .name = "pre", .text = text});
    int fd = open(fifo, O_RDONLY | O_CLOEXEC);
    CU_ASSERT_EQUAL(read(fd, &byte, 1), 1);
    CU_ASSERT_EQUAL(script(&talk, KEY_2, "true"), CAU_RC_FAILED);
    CU_ASSERT_EQUAL(talk.said.error, EBUSY);
    send_request(&talk, (struct wire_request){.verb = WIRE_CANCEL, .target = n});
    CU_ASSERT_EQUAL(end_of(&talk, n), CAU_RC_CANCELED);
    CU_ASSERT_EQUAL(script(&talk, KEY_2, "true"), CAU_RC_OK); /* free again */
    close(fd);
    /* canceled while the lock is read: nothing has happened, and the cluster is not to blame */
    put("bin/cibadmin", "#!/bin/sh\necho >$CAUCUS_NODE_ROOT/fifo; exec tail -f /dev/null\n", 0700);
    n = send_request(&talk, (struct wire_request){
                                .verb = WIRE_SCRIPT, .key = KEY_2, .name = "pre", .text = "true"});
    fd = open(fifo, O_RDONLY | O_CLOEXEC);
    CU_ASSERT_EQUAL(read(fd, &byte, 1), 1);
    send_request(&talk, (struct wire_request){.verb = WIRE_CANCEL, .target = n});
    CU_ASSERT_EQUAL(end_of(&talk, n), CAU_RC_CANCELED);
    make_tools();
    close(fd);
    free(fifo);
    talk_end(&talk);
}

static const struct unit_test tests[] = {
    {"the stand-ins", make_tools},
    {"the lock in the cluster", test_lock_in_cluster},
    {"suspend and resume", test_suspend_in_cluster},
    {"the promoted role", test_promoted_role},
    {"last words", test_last_words},
    {"marked first", test_marked_first},
    {"scripts", test_scripts},
    {"configurations", test_configurations},
    {"left out", test_left_out},
    {"the cluster's level", test_raise},
};

int main(void)
{
    return rig_main("what is done under the lock", tests, sizeof tests / sizeof *tests);
}
