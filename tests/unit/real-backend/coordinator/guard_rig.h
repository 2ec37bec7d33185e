/* Builds a snapshot and its service guard for a test.
 *
 * The clusters have the nodes n1 to n3. Their status is written here in crm_mon's form; the tests
 * cli.guard_* run the guard with Pacemaker's own tools. */
#ifndef GUARD_RIG_H
#define GUARD_RIG_H

#include "core/driver/words.h"
#include "core/record.h"
#include "core/util/owned.h"
#include "real-backend/coordinator/guard.h"
#include "tests/lib/unit.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define AGENT(id, agent, role, node, more)                                                         \
    "<resource id='" id "' resource_agent='" agent "' role='" role "' active='true' " more ">"     \
    "<node name='" node "'/></resource>"
#define ON(id, role, node)  AGENT(id, "ocf:x:Y", role, node, "")
#define RUNS(id, node)      ON(id, "Started", node)
#define STOPPED(id, more)   "<resource id='" id "' active='false' " more "/>"
#define CLONE(id, inside)   "<clone id='" id "-clone'>" inside "</clone>"
#define GROUP(id, inside)   "<group id='" id "'>" inside "</group>"
#define DB(inside)          "<clone id='db-clone' multi_state='true'>" inside "</clone>"
#define PRIMARY(node)       AGENT("db", "ocf:heartbeat:pgsqlms", "Promoted", node, "")
#define REPLICA(node)       AGENT("db", "ocf:heartbeat:pgsqlms", "Unpromoted", node, "")
#define PAIR(name, value)   "<nvpair name='" name "' value='" value "'/>"
#define META(pairs)         "<meta_attributes>" pairs "</meta_attributes>"
#define STATE(node, inside) "<node_state uname='" node "'>" inside "</node_state>"
#define ATTRIBUTES(pairs)                                                                          \
    "<transient_attributes><instance_attributes>" pairs                                            \
    "</instance_attributes></transient_attributes>"
#define SCORE(node, value) STATE(node, ATTRIBUTES(PAIR("master-db", value)))
#define FAILED(node, id, op, more)                                                                 \
    STATE(node,                                                                                    \
          "<lrm><lrm_resources><lrm_resource id='" id "'><lrm_rsc_op id='" id                      \
          "_last_failure_0' operation='" op "' " more "/></lrm_resource></lrm_resources></lrm>")
#define FAILURE(node, id, op) FAILED(node, id, op, "interval='0'")
#define CRASH(node, id)       FAILED(node, id, "monitor", "interval='10000' rc-code='7'")
#define FOLLOWS                                                                                    \
    "<constraints><rsc_colocation rsc='ip' with-rsc='db-clone' score='INFINITY'/></constraints>"
#define RUN "00000000-0000-0001-0000-000000000002"

struct cluster {
    const char *now, *planned; /* resources; planned is as now unless given */
    const char *config, *status, *guests, *bans, *failures;
    const char *notes[3]; /* without the run */
    bool out[3], dead[3];
};

static struct snapshot snapshot;
static struct guard guard;
static struct cau_options options;
static struct guard_rules rules;

static inline char *what_if_xml(const char *resources)
{
    return xasprintf("<r><actions/><revised_cluster_status><resources>%s</resources>"
                     "</revised_cluster_status></r>",
                     resources);
}

static inline void unload(void)
{
    guard_clear(&guard);
    snapshot_done(&snapshot);
}

static inline void load(struct cluster c)
{
    CAU_TEXT(nodes);
    CAU_TEXT(states);
    for (int i = 0; i < 3; i++) {
        cau_text_printf(&nodes, "<node id='%d' uname='n%d'><instance_attributes>", i + 1, i + 1);
        cau_text_say(&nodes, c.out[i] ? PAIR("standby", "on") PAIR("caucus-by", "us") : "");
        if (c.notes[i] != NULL) {
            cau_text_printf(&nodes, PAIR("caucus-services", RUN " %s"), c.notes[i]);
        }
        cau_text_say(&nodes, "</instance_attributes></node>");
        cau_text_printf(&states, "<node name='n%d' type='member' online='%s' pending='false'/>",
                        i + 1, c.dead[i] ? "false" : "true");
    }
    CAU_OWNED char *cib = xasprintf(
        "<cib><configuration><nodes>%s</nodes>%s</configuration><status>%s</status></cib>",
        nodes.data, wire_text(c.config), wire_text(c.status));
    CAU_OWNED char *mon = xasprintf(
        "<r><nodes>%s%s</nodes><resources>%s</resources><bans>%s</bans><failures>%s</failures></r>",
        states.data, wire_text(c.guests), c.now, wire_text(c.bans), wire_text(c.failures));
    CAU_OWNED char *planned = what_if_xml(c.planned != NULL ? c.planned : c.now);
    unload();
    const struct wire_cluster texts = {.cib = cib, .mon = mon, .simulate = planned};
    CU_ASSERT_EQUAL_FATAL(snapshot_read_file(&snapshot, &texts), 0);
    snapshot.observer.quorate = true;
    options = (struct cau_options){0};
    rules = (struct guard_rules){.options = &options, .run = {1, 2}};
    guard_init(&guard, &rules, &snapshot);
}

static inline const struct service *service(const char *name)
{
    const struct service *found = services_find(&snapshot.services, name);
    CU_ASSERT_PTR_NOT_NULL_FATAL(found);
    return found;
}

/* Names one service in may_stop or elects_late. */
static inline void escape(char ***list, uint32_t *count, char **name)
{
    *list = name;
    *count = 1;
    guard_clear(&guard);
    guard_init(&guard, &rules, &snapshot);
}

static inline void parse_what_if(struct services *ret, const char *resources)
{
    CAU_OWNED char *xml = what_if_xml(resources);
    CU_ASSERT_EQUAL_FATAL(services_parse_what_if(ret, xml), 0);
}

/* Is this the verdict on n1's drain, if these resources are the scheduler's answer? */
static inline bool verdict_is(const char *after, enum cau_reason why, const char *name)
{
    CAU_AT_END(services_clear) struct services what_if;
    parse_what_if(&what_if, after);
    struct guard_verdict verdict = guard_judge(&guard, &snapshot.nodes[0], &what_if);
    CAU_OWNED char *message = verdict.message;
    return verdict.why == why && (name == NULL ? message == NULL
                                               : verdict.service == cau_service_id(name) &&
                                                     strstr(message, name) != NULL);
}

/* n1's facts; `in_service` are the resources of the what-if for R4. */
static inline struct cau_node_facts facts(const char *in_service)
{
    CAU_AT_END(services_clear) struct services what_if;
    struct cau_node_facts all = snapshot.nodes[0].facts;
    parse_what_if(&what_if, in_service);
    guard_facts(&guard, &snapshot.nodes[0], &what_if, &all);
    return all;
}

static inline const char *report_of(const void *ctx, const char *node)
{
    return strcmp(node, "n1") == 0 ? ctx : "";
}

static inline void set_report(const char *report)
{
    rules.replication = report_of;
    rules.ctx = report;
    guard_clear(&guard);
    guard_init(&guard, &rules, &snapshot);
}

#endif
