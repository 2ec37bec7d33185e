/* See cib.h. What a scheduler stumbles over was seen with Pacemaker 2.1.5 and the CIBs of its own
 * tests: it aborts on a newer feature set, validates a newer schema again at each step, probes
 * everything anew when it is not told otherwise, and promotes nothing without the scores that
 * agents set. */
#include "real-backend/capture/cib.h"

#include "core/plan.h"
#include "core/util/strv.h"
#include "real-backend/capture/tree.h"
#include "real-backend/cib/version.h"
#include "real-backend/node/cluster/ban.h"
#include "real-backend/protocol/wire.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define CONFIG    "/cib/configuration"
#define OPTIONS   CONFIG "/crm_config/*/nvpair"
#define HISTORIES "/cib/status/node_state/lrm/lrm_resources/lrm_resource"
#define OUT       OURS "-out-" /* begins the ids of what takes a node out, or draws resources */

/* ---- versions ---- */

bool capture_is_newer(const char *version, const char *than)
{
    return cib_parse_version(version) > cib_parse_version(than);
}

char *capture_cib_feature_set(const char *text)
{
    static const char name[] = " crm_feature_set=\"";
    const char *tag = strstr(text, "<cib "), *value = tag == NULL ? NULL : strstr(tag, name);
    return value == NULL ? NULL
                         : xstrndup(value + strlen(name), strcspn(value + strlen(name), "\""));
}

/* Nothing is said to be newer than the scheduler here. True: something was. */
static bool lower(xmlNode *node, const char *feature_set)
{
    const char *own = xml_attribute(node, "crm_feature_set");
    bool lowered = own != NULL && capture_is_newer(own, feature_set);
    if (lowered) {
        xml_set(node, "crm_feature_set", feature_set);
    }
    for (xmlNode *at = node->children; at != NULL; at = at->next) {
        lowered = (at->type == XML_ELEMENT_NODE && lower(at, feature_set)) || lowered;
    }
    return lowered;
}

/* ---- a cluster to go on from ---- */

static void set_default(xmlNode *node, const char *name, const char *value)
{
    if (xml_attribute(node, name) == NULL) {
        xml_set(node, name, value);
    }
}

/* Disables the options that the cluster ignores, because the scheduler here may know their names.
 */
static void disable_new_names(const xmlNode *crm_config, struct cau_text *notes)
{
    uint64_t version = cib_read_version(crm_config);
    EACH(set, crm_config, "cluster_property_set")
    {
        EACH(pair, set, "nvpair")
        {
            const char *name = xml_text(pair, "name");
            if (cib_option_is_too_new(version, name, xml_text(pair, "value"))) {
                cau_text_printf(notes,
                                "version: %s is ignored, because it needs a dc-version of 3.0.2 or "
                                "later; %s counts\n",
                                name, cib_option_name(name));
                xml_set(pair, "name", OURS "-ignored");
            }
        }
    }
}

/* Repeats an option that Pacemaker 3 renamed under its old name, which every scheduler knows. The
 * new name stays for messages. */
static void add_old_name(xmlNode *pair)
{
    const char *name = xml_text(pair, "name");
    if (!streq(cib_option_name(name), name)) {
        xml_add_pair(pair->parent, cib_option_name(name), xml_text(pair, "value"));
    }
}

/* Since Pacemaker 2.1.7 a node's state tells when it joined, or 0; before, only whether. */
static void tell_presence(const xmlNode *status)
{
    static const char *const words[][3] = {{"in_ccm", "false", "true"},
                                           {"crmd", "offline", "online"}};
    EACH(state, status, "node_state")
    {
        for (size_t i = 0; i < ARRAY_SIZE(words); i++) {
            const char *value = xml_attribute(state, words[i][0]);
            if (value != NULL && *value != '\0' && strspn(value, "0123456789") == strlen(value)) {
                bool there = strcmp(value, "0") != 0;
                xml_set(state, words[i][0], words[i][there ? 2 : 1]);
            }
        }
    }
}

static void make_readable(xmlNode *cib, const char *feature_set, struct cau_text *notes)
{
    const char *schema = xml_attribute(cib, "validate-with");
    if (lower(cib, feature_set)) {
        cau_text_say(notes, "version: the CIB is from a newer Pacemaker than this machine has, so "
                            "unknown settings are ignored\n");
    }
    if (schema == NULL || starts_with(schema, "pacemaker-3") ||
        starts_with(schema, "pacemaker-4")) {
        xml_set(cib, "validate-with", "none");
    }
    set_default(cib, "crm_feature_set", feature_set);
    set_default(cib, "admin_epoch", "0");
    set_default(cib, "epoch", "0");
    set_default(cib, "num_updates", "0");
    xml_set(cib, "have-quorum", "1");
}

char *capture_cib_prepare(const char *text, const char *feature_set, struct cau_text *notes,
                          char **reterr_why)
{
    XML_OWNED *doc = xml_read(text, reterr_why);
    xmlNode *cib = xmlDocGetRootElement(doc), *config = xml_edit(xml_child(cib, "configuration"));
    if (*reterr_why != NULL) {
        return NULL;
    }
    if (doc == NULL) {
        const xmlError *wrong = xmlGetLastError();
        const char *message =
            wrong == NULL || wrong->message == NULL ? "it is empty" : wrong->message;
        *reterr_why =
            xasprintf("is not XML (line %d: %.*s); save the configuration with `cibadmin "
                      "--query` or `crm configure save xml`",
                      wrong == NULL ? 1 : wrong->line, (int)strcspn(message, "\n"), message);
        return NULL;
    }
    if (cib == NULL || !xml_is(cib, "cib") || config == NULL) {
        *reterr_why = xasprintf("is not a CIB: expected <cib> with a <configuration>, as printed "
                                "by `cibadmin --query`");
    } else if (xml_child(xml_child(config, "nodes"), "node") == NULL) {
        *reterr_why = xasprintf("lists no nodes in <configuration><nodes>");
    } else if (xmlChildElementCount(xml_need(config, "nodes")) > CAU_NODES_MAX) {
        *reterr_why = xasprintf("has more than the limit of %u nodes", CAU_NODES_MAX);
    }
    if (*reterr_why != NULL) {
        return NULL;
    }
    make_readable(cib, feature_set, notes);
    disable_new_names(xml_child(config, "crm_config"), notes);
    xml_edit_matches(doc, OPTIONS, add_old_name);
    tell_presence(xml_child(cib, "status"));
    xmlNode *status = xml_need(cib, "status");
    capture_fill_scores(status);
    if (xml_child(status, "node_state") == NULL) {
        CAU_AT_END(cib_clear) struct cib model;
        if (cib_parse(&model, text, reterr_why) != 0) {
            return NULL;
        }
        capture_bring_up(&model, config, status, notes);
    }
    return xml_print(doc);
}

/* ---- less work for the scheduler ---- */

/* crm_simulate copies the whole CIB for each action, and most of a large one says that
 * some resource does not run on some node. Without probes, saying nothing means the same. Clones
 * keep their history: a promotion score counts only where the instance is known. */

void capture_stop_probes(xmlNode *config)
{
    xmlNode *options = xml_need(config, "crm_config");
    xmlNode *first = xml_need(options, "cluster_property_set");
    set_default(first, "id", OURS);
    xml_edit_matches(config->doc, OPTIONS "[@name='enable-startup-probes']", xml_drop);
    xml_add_pair(first, "enable-startup-probes", "false");
}

/* Is it a primitive below `parent`, alone or in a group? */
static bool is_single(const xmlNode *parent, const char *id)
{
    for (const xmlNode *at = parent == NULL ? NULL : parent->children; at != NULL; at = at->next) {
        if ((xml_is(at, "primitive") && xml_attribute_is(at, "id", id)) ||
            (xml_is(at, "group") && is_single(at, id))) {
            return true;
        }
    }
    return false;
}

const xmlNode *capture_find_history(const xmlNode *state, const char *resource)
{
    const xmlNode *histories = xml_child(xml_child(state, "lrm"), "lrm_resources");
    return xml_find(histories, "lrm_resource", "id", resource);
}

static bool is_failure_record(const xmlNode *op)
{
    return strstr(xml_text(op, "id"), "_last_failure_0") != NULL;
}

static long call_id(const xmlNode *op)
{
    return strtol(xml_text(op, "call-id"), NULL, 10);
}

const xmlNode *capture_last_operation(const xmlNode *history)
{
    const xmlNode *last = NULL;
    EACH(op, history, "lrm_rsc_op")
    {
        if (xml_attribute_is(op, "interval", "0") && !is_failure_record(op) &&
            (last == NULL || call_id(op) > call_id(last))) {
            last = op;
        }
    }
    return last;
}

/* Has every operation ended as expected? */
static bool is_clean(const xmlNode *history)
{
    EACH(op, history, "lrm_rsc_op")
    {
        char expected[8]; /* the exit code, which is the third field of the key */
        if (is_failure_record(op) || !xml_attribute_is(op, "op-status", "0") ||
            sscanf(xml_text(op, "transition-key"), "%*[^:]:%*[^:]:%7[0-9]", expected) != 1 ||
            !xml_attribute_is(op, "rc-code", expected)) {
            return false;
        }
    }
    return true;
}

/* Stopped, or found stopped (exit code 7), and never failed. */
static bool is_stopped(const xmlNode *history)
{
    const xmlNode *last = capture_last_operation(history);
    return xml_attribute_is(last, "rc-code",
                            xml_attribute_is(last, "operation", "stop") ? "0" : "7") &&
           is_clean(history);
}

static bool has_other_history(const xmlNode *status, const xmlNode *history)
{
    EACH(state, status, "node_state")
    {
        const xmlNode *other = capture_find_history(state, xml_text(history, "id"));
        if (other != NULL && other != history) {
            return true;
        }
    }
    return false;
}

/* Removes attributes that are only for people. The magic orders the operations of one resource. */
static void trim_history(xmlNode *history)
{
    static const char *const unused[] = {"crm-debug-origin", "exit-reason", "exec-time",
                                         "queue-time"};
    for (xmlNode *op = xmlFirstElementChild(history); op != NULL; op = xmlNextElementSibling(op)) {
        for (size_t i = 0; i < ARRAY_SIZE(unused); i++) {
            xmlUnsetProp(op, (const xmlChar *)unused[i]);
        }
        if (xmlChildElementCount(history) == 1 && xml_attribute_is(op, "op-status", "0")) {
            xmlUnsetProp(op, XML_TEXT("transition-magic"));
        }
    }
}

/* Removes the histories that end with `operation` and say that a resource is stopped. The last one
 * of each resource stays, because transition.c needs its digests to record a start. */
static void forget_stopped(xmlNode *cib, const char *operation)
{
    const xmlNode *resources = xml_child(xml_child(cib, "configuration"), "resources");
    const xmlNode *status = xml_child(cib, "status");
    EACH(state, status, "node_state")
    {
        xmlNode *list = xml_edit(xml_child(xml_child(state, "lrm"), "lrm_resources"));
        for (xmlNode *at = xmlFirstElementChild(list), *next; at != NULL; at = next) {
            next = xmlNextElementSibling(at);
            if (xml_attribute_is(capture_last_operation(at), "operation", operation) &&
                is_stopped(at) && is_single(resources, xml_text(at, "id")) &&
                has_other_history(status, at)) {
                xml_drop(at);
            }
        }
    }
}

/* Removes the operations of a primitive that has never failed, and all history but its last
 * operation on each node. Monitors, timeouts and on-fail then decide no placement, but the
 * scheduler would compute a digest for each. An <op> with content stays: it can hold parameters. */
static void forget_operations(xmlNode *primitive)
{
    const xmlNode *status = xml_child(xml_root(primitive->doc), "status");
    const char *id = xml_text(primitive, "id");
    EACH(state, status, "node_state")
    {
        if (!is_clean(capture_find_history(state, id))) {
            return;
        }
    }
    EACH(state, status, "node_state")
    {
        xmlNode *history = xml_edit(capture_find_history(state, id));
        const xmlNode *last = capture_last_operation(history);
        for (xmlNode *op = xmlFirstElementChild(history), *next; op != NULL; op = next) {
            next = xmlNextElementSibling(op);
            if (last != NULL && op != last) {
                xml_drop(op);
            }
        }
    }
    xmlNode *list = xml_edit(xml_child(primitive, "operations"));
    for (xmlNode *op = xmlFirstElementChild(list), *next; op != NULL; op = next) {
        next = xmlNextElementSibling(op);
        if (xml_child(op, NULL) == NULL) {
            xml_drop(op);
        }
    }
}

static void shorten(xmlNode *cib)
{
    capture_stop_probes(xml_need(cib, "configuration"));
    forget_stopped(cib, "monitor"); /* first, since a probe's digests can be out of date */
    forget_stopped(cib, "stop");
    if (!xml_edit_matches(cib->doc, CONFIG "/resources//operations[@id-ref]", NULL)) {
        xml_edit_matches(cib->doc, "(" CONFIG "/resources | " CONFIG "/resources/group)/primitive",
                         forget_operations);
    }
    xml_edit_matches(cib->doc, HISTORIES, trim_history);
}

/* Unless its migration-threshold is 0, the scheduler compiles two regular expressions for each
 * resource and node, to find its fail counts. A CIB of an old schema is left as it is. */
static void skip_fail_counts(xmlNode *cib)
{
    static const char fail_counts[] = "(/cib/status/*/transient_attributes | " CONFIG "/nodes)"
                                      "//nvpair[starts-with(@name,'fail-count-')]";
    xmlNode *config = xml_need(cib, "configuration");
    if (!xml_attribute_is(cib, "validate-with", "none") ||
        xml_edit_matches(cib->doc, fail_counts, NULL)) {
        return;
    }
    xmlNode *defaults = xml_need(config, "rsc_defaults");
    if (xml_find(defaults, "meta_attributes", "id", OURS "-defaults") == NULL) {
        xmlNode *set = xml_add(defaults, "meta_attributes", OURS "-defaults");
        xml_set(set, "score", "INFINITY");
        xml_add_pair(set, "migration-threshold", "0");
    }
}

/* ---- who is out ---- */

char *capture_cib_without(const char *text, const char *const *nodes, uint32_t count)
{
    XML_OWNED *doc = xml_parse(text);
    if (doc == NULL) {
        return NULL;
    }
    const xmlNode *list = xml_child(xml_child(xml_root(doc), "configuration"), "nodes");
    shorten(xmlDocGetRootElement(doc));
    skip_fail_counts(xmlDocGetRootElement(doc));
    xml_edit_matches(
        doc, "(" CONFIG "/constraints | " CONFIG "/nodes/node)/*[starts-with(@id,'" OUT "')]",
        xml_drop);
    if (count > 0) { /* a run lifts the bans of outdated copies before it relies on them */
        xml_edit_matches(doc,
                         CONFIG "/constraints/*[starts-with(@id,'" BAN_PREFIX
                                "') or starts-with(@id,'" BAN_LEGACY_PREFIX "')]",
                         xml_drop);
    }
    for (uint32_t i = 0; i < count; i++) {
        xmlNode *node = xml_edit(xml_find(list, "node", "uname", nodes[i]));
        if (node != NULL) {
            CAU_OWNED char *id = xasprintf(OUT "%s", xml_text(node, "id"));
            /* a run of Caucus leaves standby=off: which of two sets counts is a matter of score */
            xmlNode *set = xml_add(node, "instance_attributes", id);
            xml_set(set, "score", "INFINITY");
            xml_add_pair(set, "standby", "on");
        }
    }
    return xml_print(doc);
}

/* A group's stickiness is the sum over its members. */
static int64_t failback_score(const struct services *services, const char *resource)
{
    int64_t score = 1;
    for (uint32_t i = 0; i < services->count; i++) {
        const struct service *service = &services->list[i];
        score += service_is_named(service, resource) ? service->stickiness : 0;
    }
    return score < 1 ? 1 : score < CIB_INFINITY ? score : CIB_INFINITY - 1;
}

char *capture_cib_drawn(const char *text, const struct services *services, const char *resources,
                        const char *node)
{
    XML_OWNED *doc = xml_parse(text);
    const xmlNode *config = xml_child(xml_root(doc), "configuration");
    STRV drawn = {0};
    strv_split(&drawn, resources, " ");
    for (uint32_t i = 0; config != NULL && i < drawn.count; i++) {
        CAU_OWNED char *id = xasprintf(OUT "%s", drawn.list[i]);
        CAU_OWNED char *score = xasprintf("%" PRId64, failback_score(services, drawn.list[i]));
        xmlNode *constraint = xml_add(xml_need(config, "constraints"), "rsc_location", id);
        xml_set(constraint, "rsc", drawn.list[i]);
        xml_set(constraint, "node", node);
        xml_set(constraint, "score", score);
    }
    return config == NULL ? NULL : xml_print(doc);
}

/* ---- locations alone ---- */

char *capture_cib_untied(const char *text)
{
    XML_OWNED *doc = xml_parse(text);
    xml_edit_matches(doc, CONFIG "/constraints/*[self::rsc_colocation or self::rsc_order]",
                     xml_drop);
    xml_edit_matches(doc, CONFIG "/resources//utilization", xml_drop);
    return xml_print(doc);
}
