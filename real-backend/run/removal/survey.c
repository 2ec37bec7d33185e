/* See removal.h. */
#include "core/util/plain.h"
#include "real-backend/cib/xml.h"
#include "real-backend/coordinator/ask_each.h"
#include "real-backend/node/cluster/ban.h"
#include "real-backend/node/cluster/entries.h"
#include "real-backend/node/cluster/waiting.h"
#include "real-backend/protocol/removal.h"
#include "real-backend/run/holder.h"
#include "real-backend/run/removal/removal.h"
#include "real-backend/run/role/role.h"

#define TIMEOUT_MS ((cau_msec)5 * 60000) /* a package cache may be large */

#define CONFIG "/cib/configuration"
#define ROLE   "'" ROLE_ID "'"

/* What Pacemaker could not keep without the role or its agent. */
#define NEEDS_ROLE                                                                                 \
    CONFIG "[" ENTRIES_ROLE "]//*[(@rsc=" ROLE " and not(self::rsc_location)) or @with-rsc=" ROLE  \
           " or @first=" ROLE " or @then=" ROLE " or @reference=" ROLE                             \
           " or resource_set/resource_ref/@id=" ROLE " or obj_ref/@id=" ROLE "] | " CONFIG         \
           "/resources/*[descendant-or-self::*/@provider='caucus'][@id!=" ROLE "]"

/* ---- the nodes' files ---- */

static void on_reply(void *ctx, const struct wire_said *said)
{
    struct removal_node *node = ctx;
    const struct run_request *request = node->removal->request;
    CAU_OWNED char *text = cau_plain_line(xstrdup(wire_text(said->text)));
    if (said->kind != WIRE_NOTE) {
        cau_replace(&node->error, said->code != CAU_RC_OK ? xstrdup(text) : NULL);
    } else if (streq(said->name, REMOVAL_OBSTACLE)) {
        cau_replace(&node->obstacle, xstrdup(text));
    } else if (streq(said->name, REMOVAL_FOREIGN)) {
        strv_add(&node->kept, text);
    } else if (streq(said->name, REMOVAL_HISTORY) && !request->delete_history) {
        strv_addf(&node->kept, "%s (see --delete-history)", text);
    } else if (streq(said->name, REMOVAL_PACKAGES) && !request->delete_old_packages) {
        strv_addf(&node->kept, "%s (see --delete-old-packages)", text);
    } else {
        strv_add(&node->deleted, text);
    }
}

void removal_ask_nodes(struct removal *removal, const char *name)
{
    const struct run_request *request = removal->request;
    CAU_OWNED char *kinds =
        xasprintf(REMOVAL_STATE " %s %s", request->delete_history ? REMOVAL_HISTORY : "",
                  request->delete_old_packages ? REMOVAL_PACKAGES : "");
    CAU_OWNED struct wire_request *requests = xcalloc(removal->node_count, sizeof *requests);
    CAU_OWNED struct real_asked *asked = xcalloc(removal->node_count, sizeof *asked);
    uint32_t count = 0;
    for (uint32_t i = 0; i < removal->node_count; i++) {
        struct removal_node *node = &removal->nodes[i];
        requests[i] = (struct wire_request){
            .verb = WIRE_REMOVE, .name = name, .node = node->name, .text = kinds};
        if (node->has_helper && node->error == NULL) {
            asked[count++] = (struct real_asked){
                .destination = real_cluster_destination(&removal->cluster, node->name),
                .requests = &requests[i],
                .request_count = 1,
                .said = on_reply,
                .ctx = node};
        }
    }
    real_ask_each(&removal->cluster, asked, count, TIMEOUT_MS);
    for (uint32_t i = 0; i < count; i++) {
        struct removal_node *node = asked[i].ctx;
        if (!asked[i].answered) {
            cau_replace(&node->error, cau_plain_line(xstrdup(asked[i].why)));
        }
    }
}

/* ---- the configuration ---- */

/* Returns the node to which an attribute or a set of them belongs, or NULL. */
static struct removal_node *find_owner(const struct removal *removal, const xmlNode *element)
{
    const xmlNode *owner = xml_is(element, "nvpair") ? element->parent->parent : element->parent;
    for (uint32_t i = 0; xml_is(owner, "node") && i < removal->node_count; i++) {
        if (xml_attribute_is(owner, "uname", removal->nodes[i].name)) {
            return &removal->nodes[i];
        }
    }
    return NULL;
}

static void add_attribute(struct strv *list, const xmlNode *pair)
{
    const char *kind = xml_is(pair->parent, "cluster_property_set") ? "cluster property"
                       : xml_is(pair->parent->parent, "node")       ? "node attribute"
                                                                    : "resource attribute";
    CAU_OWNED char *line = cau_plain_line(xasprintf("%s %s", kind, xml_text(pair, "name")));
    strv_add_once(list, line);
}

static void add_deleted(void *ctx, const xmlNode *element)
{
    struct removal *removal = ctx;
    struct removal_node *owner = find_owner(removal, element);
    struct strv *list = owner != NULL ? &owner->deleted : &removal->deleted;
    if (xml_is(element, "nvpair")) {
        add_attribute(list, element);
    } else if (xml_is(element, "instance_attributes")) {
        EACH(pair, element, "nvpair")
        {
            add_attribute(list, pair);
        }
    } else {
        removal->has_role |= xml_is(element, "primitive");
        strv_addf(list, "%s %s",
                  xml_is(element, "primitive")      ? "resource"
                  : xml_is(element, "rsc_location") ? "constraint"
                                                    : "property set",
                  xml_text(element, "id"));
    }
}

static void add_kept(void *ctx, const xmlNode *pair)
{
    struct removal *removal = ctx;
    struct removal_node *owner = find_owner(removal, pair);
    add_attribute(owner != NULL ? &owner->kept : &removal->kept, pair);
}

static void add_dependent(void *ctx, const xmlNode *element)
{
    struct removal *removal = ctx;
    strv_addf(&removal->obstacles,
              "the %s %s refers to the self-updating role or its agent; change or delete it first",
              (const char *)element->name, xml_text(element, "id"));
}

static void add_ban(void *ctx, const xmlNode *constraint)
{
    struct removal *removal = ctx;
    strv_addf(&removal->obstacles,
              "the constraint %s bans an outdated replica; once that has caught up, `caucus "
              "recover` lifts the ban",
              xml_text(constraint, "id"));
}

static void survey_configuration(struct removal *removal, xmlDoc *cib)
{
    CAU_OWNED char *entries = entries_xpath(CONFIG);
    xml_visit_matches(cib, entries, add_deleted, removal);
    xml_visit_matches(cib, NEEDS_ROLE, add_dependent, removal);
    xml_visit_matches(cib,
                      CONFIG "/constraints/*[starts-with(@id,'" BAN_PREFIX
                             "') or starts-with(@id,'" BAN_LEGACY_PREFIX "')]",
                      add_ban, removal);
    xml_edit_matches(cib, entries, xml_drop);
    xml_visit_matches(cib,
                      CONFIG "//nvpair[starts-with(@name,'caucus-')][not(starts-with(@name,"
                             "'" WAITING_PREFIX "'))] | " CONFIG
                             "/nodes//nvpair[@name='standby' or @name='maintenance']",
                      add_kept, removal);
}

/* ---- runs ---- */

/* Does a run wait for its first window? If that cannot be found out, the deletion refuses. */
static bool has_waiting_run(const struct removal *removal)
{
    const struct cib_resource *role = cib_find_resource(&removal->answer.snapshot.cib, ROLE_ID);
    const char *due = role != NULL ? cib_get(role->meta, ROLE_DUE) : NULL;
    RUN_REPLY reply = {.code = CAU_RC_UNKNOWN};
    if (!real_kinds[removal->cluster.kind].has_cib) {
        run_send(NULL, &removal->cluster, removal->answer.contact,
                 (struct wire_request){.verb = WIRE_ASK, .name = WAITING_FIND}, &reply);
    }
    return reply.code == CAU_RC_OK || (due != NULL && !streq(due, "0")) ||
           strstr(wire_text(removal->answer.look.cluster.cib), "\"" WAITING_PREFIX) != NULL;
}

static void add_obstacles(struct removal *removal)
{
    const struct snapshot *snapshot = &removal->answer.snapshot;
    struct strv *obstacles = &removal->obstacles;
    if (streq(removal->answer.look.node.other_cluster, WIRE_RUNS_PACEMAKER) ||
        streq(removal->answer.look.node.other_cluster, WIRE_RUNS_PATRONI)) {
        strv_add(obstacles, "this machine runs a cluster; leave --backend local out");
    }
    if (!snapshot->observer.quorate) {
        strv_add(obstacles, "the cluster has no quorum");
    }
    if (removal->has_role && snapshot->maintenance) {
        strv_add(obstacles, "the cluster is in maintenance mode, so it cannot stop " ROLE_ID);
    }
    if (run_rests(snapshot, NULL)) {
        strv_add(obstacles, "a run is unfinished; let it finish, or end it with `caucus recover`");
    } else if (snapshot->lock.phase == CAU_LOCK_FREE && has_waiting_run(removal)) {
        strv_add(obstacles, "a run is waiting to start; `caucus stop` cancels it");
    }
    for (uint32_t i = 0; i < removal->node_count; i++) {
        const struct removal_node *node = &removal->nodes[i];
        if (snapshot->nodes[i].facts.standby == CAU_STANDBY_OURS) {
            strv_addf(obstacles,
                      "%s: a run has taken it out of service; the next run returns it, and `caucus "
                      "recover` shows how to do that by hand",
                      node->name);
        }
        if (node->obstacle != NULL) {
            strv_addf(obstacles, "%s: %s", node->name, node->obstacle);
        }
    }
}

/* ---- the survey ---- */

static void clear_survey(struct removal *removal)
{
    for (uint32_t i = 0; i < removal->node_count; i++) {
        struct removal_node *node = &removal->nodes[i];
        strv_clear(&node->deleted);
        strv_clear(&node->kept);
        free(node->name);
        free(node->obstacle);
        free(node->error);
    }
    free(removal->nodes);
    strv_clear(&removal->deleted);
    strv_clear(&removal->kept);
    strv_clear(&removal->obstacles);
    *removal = (struct removal){
        .request = removal->request, .cluster = removal->cluster, .answer = removal->answer};
}

void removal_survey(struct removal *removal)
{
    const struct snapshot *snapshot = &removal->answer.snapshot;
    clear_survey(removal);
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        *ARRAY_APPEND(removal->nodes, removal->node_count) =
            (struct removal_node){.removal = removal,
                                  .name = xstrdup(snapshot->nodes[i].name),
                                  .has_helper = snapshot->nodes[i].facts.kind == CAU_KIND_MEMBER};
    }
    if (real_kinds[removal->cluster.kind].has_cib) {
        XML_OWNED *cib = xml_parse(wire_text(removal->answer.look.cluster.cib));
        survey_configuration(removal, cib);
    } else if (snapshot->kind == KIND_PATRONI &&
               *wire_text(removal->answer.look.cluster.store) != '\0') {
        strv_add(&removal->deleted, "the key " PATRONI_KEY " beside Patroni's keys in etcd");
    }
    removal_ask_nodes(removal, REMOVAL_LIST);
    add_obstacles(removal);
}

void removal_clear(struct removal *removal)
{
    clear_survey(removal);
    real_answer_done(&removal->answer);
    real_cluster_done(&removal->cluster);
}
