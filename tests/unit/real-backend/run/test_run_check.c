/* The rules of `caucus check` about services, on clusters that Pacemaker's scheduler has settled on
 * a file. Remedies are run as printed. tests/real/check.sh has each rule once on the testbed. */
#include "real-backend/run/check/check.h"
#include "tests/lib/unit.h"

#include <fnmatch.h>
#include <unistd.h>

#define PAIR(set, id, name, value)                                                                 \
    "<" set " id='" id "-set'><nvpair id='" id "-pair' name='" name "' value='" value "'/></" set  \
    ">"
#define META(id, name, value) PAIR("meta_attributes", id, name, value)
#define AGENT(id, type, more)                                                                      \
    "<primitive id='" id "' class='ocf' provider='any' type='" type "'>" more "</primitive>"
#define PLAIN(id, more) AGENT(id, "Dummy", more)
#define PROMOTABLE(type, more)                                                                     \
    "<clone id='all'>" AGENT("db", type, more) META("all", "promotable", "true") "</clone>"
#define SCORE(node, score) "crm_attribute --node " node " --name master-db --update=" score "; "
#define IN_SYNC            SCORE("a", "100") SCORE("b", "10")
#define KEEP_OFF(id, node)                                                                         \
    "<rsc_location id='no-" id "-" node "' rsc='" id "' node='" node "' score='-INFINITY'/>"
#define ON_A(id) "<rsc_location id='on-a' rsc='" id "' node='a' score='10'/>"
#define SETTLE   "for i in 1 2 3; do crm_simulate -x $CIB_file -S -O $CIB_file || exit; done; "

static char cib_path[] = "/tmp/caucus-check-XXXXXX";

/* What a script prints, with the tools working on the file. */
static char *shell(const char *script, const char *input)
{
    CAU_OWNED char *file = xasprintf("CIB_file=%s", cib_path);
    struct node_tool tool = {.argv = (const char *const[]){"sh", "-ec", script, NULL},
                             .env = (const char *const[]){file, NULL},
                             .input = input};
    if (node_tool_run(&tool) == 0 && tool.status != 0) {
        printf("%s: %s", script, tool.errors);
    }
    return node_tool_take(&tool);
}

static void run(const char *script, const char *input)
{
    CAU_OWNED char *output = shell(script, input);
    CU_ASSERT_PTR_NOT_NULL_FATAL(output);
}

/* The findings of the rules that follow "clocks", a line each; `ret_remedy` gets the first one's.
 */
static char *findings(char **ret_remedy)
{
    CAU_OWNED char *cib = shell("cibadmin --query", NULL);
    CAU_OWNED char *mon = shell("crm_mon -1 --output-as=xml", NULL);
    CAU_OWNED char *planned = shell("crm_simulate -x $CIB_file -S --output-as=xml", NULL);
    struct run_request request = {.cluster = "here"};
    struct real_answer answer = {.look.cluster = {.cib = cib, .mon = mon, .simulate = planned}};
    CU_ASSERT_EQUAL_FATAL(snapshot_read_file(&answer.snapshot, &answer.look.cluster), 0);
    answer.snapshot.observer.quorate = true;
    struct check check = {.request = &request,
                          .answer = &answer,
                          .snapshot = &answer.snapshot,
                          .cib = &answer.snapshot.cib,
                          .told = xcalloc(answer.snapshot.node_count, sizeof *check.told)};
    run_guard_init(&check.guard, check.snapshot, NULL, &request.options);
    bool about_services = false;
    for (check.rule = check_rules; check.rule->name != NULL; check.rule++) {
        if (about_services) {
            check.rule->judge(&check);
        }
        about_services = about_services || strcmp(check.rule->name, "clocks") == 0;
    }
    CAU_TEXT(text);
    for (uint32_t i = 0; i < check.finding_count; i++) {
        const struct check_finding *finding = &check.findings[i];
        cau_text_printf(&text, "%s%s%s: %s\n", finding->rule->name,
                        finding->node != NULL ? " " : "", wire_text(finding->node), finding->text);
    }
    cau_replace(ret_remedy, check.finding_count > 0 ? strdup(check.findings[0].remedy) : NULL);
    check_done(&check);
    snapshot_done(&answer.snapshot);
    return cau_text_take(&text);
}

struct row {
    const char *resources, *constraints;
    const char *before, *after; /* commands, around the settling */
    const char *found;          /* a pattern for fnmatch */
    bool repaired;              /* the first finding's remedy removes that finding */
};

static void try_row(const struct row *row)
{
    CAU_OWNED char *remedy = NULL;
    CAU_OWNED char *cib = xasprintf(
        "<cib validate-with='pacemaker-3.0' epoch='1' num_updates='0' admin_epoch='0' "
        "have-quorum='1' dc-uuid='1'><configuration><crm_config>" PAIR(
            "cluster_property_set", "options", "stonith-enabled",
            "false") "</crm_config><nodes><node id='1' uname='a'/><node id='2' uname='b'/></nodes>"
                     "<resources>%s</resources><constraints>%s</constraints></"
                     "configuration><status/></cib>",
        row->resources, wire_text(row->constraints));
    CAU_OWNED char *script = xasprintf(
        "cat >$CIB_file; crm_simulate -x $CIB_file -u a -u b -S -O $CIB_file; %s" SETTLE "%s",
        wire_text(row->before), wire_text(row->after));
    run(script, cib);
    CAU_OWNED char *found = findings(&remedy);
    if (fnmatch(row->found, found, 0) != 0) {
        printf("expected:\n%s\nfound:\n%s", row->found, found);
        CU_FAIL("other findings");
    } else if (row->repaired) {
        run(remedy, NULL);
        CAU_OWNED char *left = findings(&remedy);
        CU_ASSERT_STRING_EQUAL(left, strchr(found, '\n') + 1);
    }
}

#define TRY(rows)                                                                                  \
    for (size_t i = 0; i < sizeof(rows) / sizeof *(rows); i++) {                                   \
        try_row(&(rows)[i]);                                                                       \
    }

static void test_down(void)
{
    static const struct row rows[] = {
        {.resources = PLAIN("web", ""),
         .constraints = KEEP_OFF("web", "a") KEEP_OFF("web", "b"),
         .found = "down: the service web is not running on any node\n"},
        {.resources = PLAIN("web", ""), /* it is about to start */
         .constraints = KEEP_OFF("web", "a") KEEP_OFF("web", "b"),
         .after = "cibadmin --delete --xml-text '<rsc_location id=\"no-web-a\"/>'",
         .found = ""},
        {.resources = PLAIN("web", "") "<group id='g'>" PLAIN(
             "disk", META("disk", "target-role", "Stopped")) PLAIN("ip", "") "</group>",
         .constraints = "<rsc_order id='o' first='ip' then='web'/>",
         .found = ""},
        {.resources = PROMOTABLE("drbd", ""),
         .found = "down: the service db has no promoted instance\n"},
        {.resources = PLAIN("web", ""),
         .constraints = "<rsc_ticket id='t' rsc='web' ticket='east'/>",
         .found = "tickets: * own lock*\ntickets: web is stopped without the ticket east*\n"},
    };
    TRY(rows)
}

static void test_replicas(void)
{
    static const struct row rows[] = {
        {.resources = PROMOTABLE("drbd", ""), .before = IN_SYNC, .found = ""},
        {.resources = PROMOTABLE("drbd", ""),
         .before = SCORE("a", "100") SCORE("b", "-INFINITY"),
         .found = "degraded: the service db is degraded: no replica can be promoted\n"},
        {.resources = PROMOTABLE("drbd", ""),
         .constraints = KEEP_OFF("all", "b"),
         .before = IN_SYNC,
         .found = "degraded: the service db is degraded: it runs without a replica\n"},
        {.resources = PROMOTABLE("mariadb", ""), /* it elects late */
         .before = SCORE("a", "100"),
         .found = ""},
        {.resources = PROMOTABLE("Stateful", ""), .before = IN_SYNC, .found = ""},
        {.resources = PROMOTABLE("ledger", ""),
         .before = IN_SYNC,
         .found = "score-only: the replicas of db are not measured * acknowledged writes\n"},
        {.resources =
             PROMOTABLE("SAPHana", PAIR("instance_attributes", "p", "AUTOMATED_REGISTER", "true")),
         .before = IN_SYNC,
         .found = ""},
    };
    TRY(rows)
}

static void test_unmanaged(void)
{
    static const char *const causes[] = {
        "crm_resource --resource web --meta --set-parameter is-managed --parameter-value false",
        "crm_resource --resource g --meta --set-parameter maintenance --parameter-value true",
        ("cibadmin --create --scope configuration --xml-text \"<rsc_defaults>" META(
            "d", "is-managed", "false") "</rsc_defaults>\""),
        "crm_attribute --node a --name maintenance --update on",
    };
    for (size_t i = 0; i < sizeof causes / sizeof *causes; i++) {
        try_row(&(struct row){.resources = "<group id='g'>" PLAIN("web", "") "</group>",
                              .constraints = ON_A("g"),
                              .after = causes[i],
                              .found = "unmanaged a: cannot be drained: the resource web is *\n",
                              .repaired = true});
    }
}

static void test_bans(void)
{
    static const struct row rows[] = {
        {.resources = PLAIN("web", ""),
         .before = "crm_resource --resource web --ban --node b --lifetime P1Y; ",
         .found = "bans: the constraint cli-ban-web-on-b keeps web off b;*\n",
         .repaired = true},
        {.resources = PLAIN("web", ""), /* expired */
         .before = "crm_resource --resource web --ban --node b --lifetime P1Y; "
                   "sed -i 's/ end=\"..../ end=\"2001/' $CIB_file; ",
         .found = ""},
        {.resources = PLAIN("web", ""), .constraints = KEEP_OFF("web", "b"), .found = ""},
    };
    TRY(rows)
}

static const struct unit_test tests[] = {
    {"down", test_down},
    {"replicas", test_replicas},
    {"unmanaged", test_unmanaged},
    {"bans", test_bans},
};

int main(void)
{
    CAU_OWNED char *version = shell("crm_simulate --version", NULL);
    int fd = version == NULL ? -1 : mkstemp(cib_path);
    if (fd < 0) {
        puts("cannot run here: needs pacemaker-cli-utils");
        return 77;
    }
    close(fd);
    int code = unit_main("check", tests, sizeof tests / sizeof *tests);
    unlink(cib_path);
    return code;
}
