/* See role.h. */
#include "real-backend/node/cluster/role.h"

#include "core/util/file.h"
#include "real-backend/node/cluster/attributes.h"
#include "real-backend/node/cluster/store.h"

#include <sys/stat.h>

#define PRIMITIVE "//resources//primitive[@id='" ROLE_ID "']"
#define META      ROLE_ID "-meta_attributes" /* as pcs and crm_resource would call them */
#define WISH      ROLE_ID "-move"
#define TEST_MS   100000

/* It stays where it is unless it is moved. No failure of it is worth fencing a node for. */
static const struct wire_pair habits[] = {
    {"resource-stickiness", "100000"}, {"migration-threshold", "3"}, {"failure-timeout", "10min"}};

/* A default priority would count for its node, and could cancel priority-fencing-delay. */
static const struct wire_pair no_priority = {"priority", "0"};

#define OPERATIONS                                                                                 \
    "<operations>"                                                                                 \
    "<op id='" ROLE_ID "-start' name='start' interval='0s' timeout='60s' on-fail='restart'/>"      \
    "<op id='" ROLE_ID "-stop' name='stop' interval='0s' timeout='60s' on-fail='block'/>"          \
    "<op id='" ROLE_ID "-monitor' name='monitor' interval='30s' timeout='60s' on-fail='restart'/>" \
    "</operations>"

/* For clusters in which a resource runs only where it is allowed. */
#define ANY_MEMBER                                                                                 \
    "<rsc_location id='" ROLE_ID "-members' rsc='" ROLE_ID "'>"                                    \
    "<rule id='" ROLE_ID "-members-rule' score='1'>"                                               \
    "<expression id='" ROLE_ID "-members-kind' attribute='#kind' operation='eq' value='cluster'/>" \
    "</rule></rsc_location>"

static void end(struct node_job *job, enum cib_answer answer, const char *why)
{
    if (answer == CIB_DONE) {
        node_say_ok(job);
    } else {
        node_say_end(job, CAU_RC_FAILED, 0, "the role cannot be changed or read: %s",
                     answer == CIB_NO_PLACE ? "it is gone, or the cluster has no quorum"
                     : why != NULL          ? why
                                            : CIB_SILENT_SAID);
    }
}

static void modify(struct node_job *job, const char *where, const struct cau_text *xml)
{
    CAU_OWNED char *why = NULL;
    CAU_TEXT(xpath);
    cau_text_printf(&xpath, "/cib[@have-quorum='1']%s", where);
    enum cib_answer answer = cib_modify(&xpath, xml, &why);
    end(job, answer, why);
}

static void delete_all(struct node_job *job, const char *xpath)
{
    enum cib_answer answer = cib_delete_all(xpath);
    end(job, answer == CIB_NO_PLACE ? CIB_DONE : answer, NULL);
}

static void say_pairs(struct cau_text *xml, const struct wire_pair *pairs, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        CAU_OWNED char *id = xasprintf(META "-%s", wire_text(pairs[i].name));
        cib_append_nvpair(xml, id, wire_text(pairs[i].name), wire_text(pairs[i].value));
    }
}

static void read_role(struct node_job *job)
{
    CAU_OWNED char *xml = NULL;
    enum cib_answer answer = cib_query(PRIMITIVE, &xml);
    if (answer == CIB_DONE) {
        node_say_note(job, "role", xml);
    }
    end(job, answer == CIB_NO_PLACE ? CIB_DONE : answer, NULL);
}

static void prepare(struct node_job *job)
{
    static const char *const argv[] = {"caucus", "role", "test", "local", "--profile", "-", NULL};
    static const char speaker[] = "caucus role: ";
    const struct wire_request *request = job->request;
    const char *node = wire_text(request->node), *agent = wire_text(request->text);
    NODE_TOOL test = {.argv = argv,
                      .input = request->argument_count > 0 ? request->arguments[0].value : "{}",
                      .limit_ms = TEST_MS};
    if (node_tool_run(&test) != 0 || (test.status == 127 && !test.timed_out)) {
        node_say_end(job, CAU_RC_REFUSED, 0, "%s has no program `caucus`; install it on every node",
                     node);
        return;
    }
    if (test.status != 0) {
        const char *why =
            test.timed_out ? "it does not reach the other nodes in time" : test.errors;
        why += starts_with(why, speaker) ? strlen(speaker) : 0;
        node_say_end(job, CAU_RC_REFUSED, 0, "%s could not coordinate a run: %.*s", node,
                     (int)strcspn(why, "\n"), why);
        return;
    }
    CAU_OWNED char *folder = node_path(ROLE_AGENTS);
    CAU_OWNED char *path = node_path(ROLE_AGENTS "/update");
    umask(022); /* Pacemaker's controller, which is not root, reads what the agent says of itself */
    mkdir(folder, 0755);
    int rc = cau_file_replace(path, 0755, agent, strlen(agent));
    if (rc != 0) {
        node_say_end(job, CAU_RC_REFUSED, -rc, "%s: %s: %s", node, path, strerror(-rc));
    } else {
        end(job, CIB_DONE, NULL);
    }
}

static void create(struct node_job *job)
{
    CAU_TEXT(xml);
    cau_text_say(&xml,
                 "<configuration><resources><primitive id='" ROLE_ID
                 "' class='ocf' provider='caucus' type='update'><meta_attributes id='" META "'>");
    say_pairs(&xml, habits, ARRAY_SIZE(habits));
    say_pairs(&xml, &no_priority, 1);
    say_pairs(&xml, job->request->arguments, job->request->argument_count);
    cau_text_say(&xml,
                 "</meta_attributes>" OPERATIONS "</primitive></resources><constraints>" ANY_MEMBER
                 "</constraints></configuration>");
    modify(job, "/configuration", &xml);
}

static void set(struct node_job *job)
{
    CAU_OWNED char *role = NULL;
    enum cib_answer answer = cib_query(PRIMITIVE, &role);
    if (answer != CIB_DONE) {
        end(job, answer, NULL);
        return;
    }
    struct attribute_sets sets =
        attributes_find(role, "primitive", "id", ROLE_ID, "meta_attributes");
    CAU_TEXT(xml);
    cau_text_say(&xml, "<primitive id='" ROLE_ID "'>");
    attributes_append_update(&xml, &sets, META, job->request->arguments,
                             job->request->argument_count);
    if (strstr(role, " name=\"priority\"") == NULL) { /* an earlier version created it */
        attributes_append_update(&xml, &sets, META, &no_priority, 1);
    }
    cau_text_say(&xml, "</primitive>");
    modify(job, PRIMITIVE, &xml);
}

static void move(struct node_job *job)
{
    CAU_TEXT(xml);
    cau_text_say(&xml, "<constraints><rsc_location id='" WISH "' rsc='" ROLE_ID
                       "' score='INFINITY' node=\"");
    cib_escape(&xml, wire_text(job->request->node));
    cau_text_say(&xml, "\"/></constraints>");
    modify(job, "/configuration/constraints", &xml);
}

static void stay(struct node_job *job)
{
    delete_all(job, "//constraints/rsc_location[@id='" WISH "']");
}

/* The agent stays: Pacemaker may still have to call it. */
static void remove_role(struct node_job *job)
{
    delete_all(job, "//constraints/rsc_location[@rsc='" ROLE_ID "']|" PRIMITIVE);
}

void node_role(struct node_job *job)
{
    static const struct {
        const char *name;
        node_verb *act;
    } actions[] = {{"read", read_role}, {"prepare", prepare}, {"create", create},     {"set", set},
                   {"move", move},      {"stay", stay},       {"remove", remove_role}};
    for (size_t i = 0; i < ARRAY_SIZE(actions); i++) {
        if (strcmp(actions[i].name, wire_text(job->request->name)) == 0) {
            actions[i].act(job);
            return;
        }
    }
    node_say_end(job, CAU_RC_FAILED, 0, "Role: no such action");
}
