/* Taking a node out and bringing it back: guarded writes to the CIB. See store.h for the layout.
 *
 * Suspend is one write, under three conditions in its XPath: quorum, the lock under the caller's
 * key, and that nobody else has the node in standby. Said again it renews the mark and leaves the
 * list of roles, since some of them have gone already. Resume takes standby and mark away in one
 * write, and with it come constraints that draw the roles home; they are removed once the roles
 * are there, or will not come, and are void by themselves should nobody be left to remove them.
 * The default failback makes two requests of that: see enum wire_failback. */
#include "core/util/clock.h"
#include "core/util/strv.h"
#include "real-backend/node/cluster/attributes.h"
#include "real-backend/node/cluster/ban.h"
#include "real-backend/node/cluster/located.h"
#include "real-backend/node/cluster/look_cluster.h"
#include "real-backend/node/cluster/pause.h"
#include "real-backend/node/cluster/store.h"
#include "real-backend/node/cluster/trial_move.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define LOCKED                                                                                     \
    "crm_config/cluster_property_set[@id='" STORE_SET_LOCK "']/nvpair[@id='" STORE_LOCK_ID         \
    "'][starts-with(@value,'%s:')]"
#define IS_TRUE                                                                                    \
    "contains(' on true yes y 1 ',concat(' ',translate(@value,'ENORSTUY','enorstuy'),' '))"
#define BACK_MS     60000 /* how long roles are waited for, unless the request says */
#define CLEANUP_MS  30000
#define POLL_MS     50
#define STILL_POLLS 20 /* so often nothing is under way: they will not come */

static const struct {
    const char *name, *out, *in;
} modes[] = {
    [WIRE_STANDBY] = {"standby", "on", "off"},
    [WIRE_MAINTENANCE] = {"maintenance", "true", "false"},
};

/* ---- the pieces ---- */

/* One of the roles to bring back: a resource, or the promoted instance of a clone. */
struct back {
    char id[256]; /* of the resource or clone */
    bool promoted;
};

/* False: it cannot be the name of one. */
static bool back_of(const char *home, struct back *ret)
{
    size_t size = strcspn(home, "/");
    ret->promoted = strcmp(home + size, STORE_PROMOTED) == 0;
    if (size >= sizeof ret->id || (home[size] != '\0' && !ret->promoted)) {
        return false;
    }
    memcpy(ret->id, home, size);
    ret->id[size] = '\0';
    return cib_name_fits(ret->id);
}

static bool request_fits(const struct wire_request *request)
{
    bool fits = cib_name_fits(wire_text(request->node)) &&
                cib_name_fits(wire_text(request->node_id)) && request->mode < ARRAY_SIZE(modes);
    for (uint32_t i = 0; fits && i < request->away_count; i++) {
        struct back back;
        fits = back_of(wire_text(request->away[i]), &back);
    }
    for (uint32_t i = 0; fits && i < request->pause_count; i++) {
        fits = cib_name_fits(wire_text(request->pauses[i]));
    }
    return fits && ban_request_is_valid(request);
}

/* The place: a configuration where the lock is held under the key and the node has its id. */
static void say_place(struct cau_text *xpath, const struct wire_request *request)
{
    cau_text_printf(xpath, "/cib[@have-quorum='1']/configuration[" LOCKED "]", request->key);
    cau_text_printf(xpath, "[nodes/node[@id='%s'][@uname='%s']]", request->node_id, request->node);
}

/* ... whose mark of ours is there. */
static void say_ours(struct cau_text *xpath, const struct wire_request *request)
{
    cau_text_printf(
        xpath, "nodes/node[@id='%s']/instance_attributes/nvpair[@name='" STORE_BY "'][@value!='']",
        request->node_id);
}

/* ... that somebody has put out, for good or until its next restart. */
static void say_out(struct cau_text *xpath, const struct wire_request *request)
{
    const char *name = modes[request->mode].name, *id = request->node_id;
    cau_text_printf(xpath,
                    "nodes/node[@id='%s']/instance_attributes/nvpair[@name='%s'][" IS_TRUE "]"
                    " or ../status/node_state[@id='%s']/transient_attributes/instance_attributes/"
                    "nvpair[@name='%s'][" IS_TRUE "]",
                    id, name, id, name);
}

/* The roles that are away, separated by blanks; malloc'd. */
static char *away_list(const struct wire_request *request)
{
    CAU_TEXT(list);
    for (uint32_t i = 0; i < request->away_count; i++) {
        cau_text_item(&list, " ", "%s", request->away[i]);
    }
    return cau_text_take(&list);
}

/* Sets attributes of the node where `xpath` finds a configuration. `more` is further XML for the
 * same write. */
static enum cib_answer write_node(const struct wire_request *request, const struct cau_text *xpath,
                                  const struct wire_pair *pairs, size_t count, const char *more,
                                  char **ret_why)
{
    CAU_OWNED char *nodes = NULL;
    if (cib_query("/cib/configuration/nodes", &nodes) == CIB_SILENT) {
        return CIB_SILENT;
    }
    struct attribute_sets sets =
        attributes_find(nodes, "node", "id", request->node_id, "instance_attributes");
    CAU_OWNED char *new_set = xasprintf("nodes-%s", request->node_id);
    CAU_TEXT(xml);
    cau_text_printf(&xml, "<configuration><nodes><node id=\"%s\" uname=\"%s\">", request->node_id,
                    request->node);
    attributes_append_update(&xml, &sets, new_set, pairs, count);
    cau_text_printf(&xml, "</node></nodes>%s</configuration>", more);
    return cib_modify_or_refuse(xpath, &xml, ret_why);
}

/* ---- what became of it ---- */

/* The END after a write that found no place: the lock, quorum, or the node. */
static void say_refused(struct node_job *job, const char *otherwise)
{
    const struct wire_request *request = job->request;
    CAU_AT_END(cib_store_done) struct cib_store store = {0};
    enum cib_answer answer = cib_store_read(&store);
    if (answer == CIB_SILENT) {
        node_say_end(job, CAU_RC_UNKNOWN, 0, CIB_SILENT_SAID);
    } else if (answer == CIB_NO_PLACE) {
        node_say_end(job, CAU_RC_NO_QUORUM, 0, "the cluster has no quorum here");
    } else if (!node_key_holds(request->key, wire_text(store.lock))) {
        node_say_end(job, CAU_RC_STALE, 0, "this coordinator does not hold the lock");
    } else {
        node_say_end(job, CAU_RC_FAILED, 0, otherwise, request->node);
    }
}

/* The END after a write, unless it found no place. */
static bool say_written(struct node_job *job, enum cib_answer answer, const char *why)
{
    if (answer == CIB_SILENT) {
        node_say_end(job, CAU_RC_UNKNOWN, 0, "%s", why == NULL ? CIB_SILENT_SAID : why);
    } else if (answer == CIB_REFUSED) {
        node_say_end(job, job->request->verb == WIRE_BAN ? CAU_RC_REFUSED : CAU_RC_FAILED, 0,
                     "Pacemaker refused the change for %s: %s", job->request->node, why);
    } else if (answer == CIB_DONE && !cib_quorate()) {
        node_say_end(job, CAU_RC_UNKNOWN, 0, CIB_UNSURE_SAID);
    } else if (answer == CIB_DONE) {
        uint64_t epoch;
        node_key_fits(job->request->key, &epoch);
        node_epoch_see(job->request->key, epoch, true);
        node_say_ok(job);
    }
    return answer != CIB_NO_PLACE;
}

/* A key that is none, or older than one seen here, and names that do not fit, end it at once. */
static bool refused_at_once(struct node_job *job)
{
    const char *key = wire_text(job->request->key);
    uint64_t epoch;
    if (!node_key_fits(key, &epoch) || !node_epoch_see(key, epoch, false)) {
        node_say_end(job, CAU_RC_STALE, 0,
                     "the lock key is invalid, or this node has seen a newer one");
        return true;
    }
    if (!request_fits(job->request)) {
        node_say_end(job, CAU_RC_FAILED, 0, "the name of a node or role is missing or invalid");
        return true;
    }
    return false;
}

/* ---- suspend ---- */

static enum cib_answer suspend(const struct wire_request *request, bool again, char **ret_why)
{
    CAU_TEXT(xpath);
    say_place(&xpath, request);
    cau_text_say(&xpath, again ? "[" : "[not(");
    say_ours(&xpath, request);
    if (!again) {
        cau_text_say(&xpath, ") and not(");
        say_out(&xpath, request);
        cau_text_say(&xpath, ")");
    }
    cau_text_say(&xpath, "]");
    pause_append_conditions(&xpath, request);
    CAU_OWNED char *away = away_list(request);
    struct wire_pair pairs[5] = {{modes[request->mode].name, modes[request->mode].out},
                                 {STORE_BY, request->key}};
    size_t count = 2;
    if (request->mode == WIRE_MAINTENANCE) {
        pairs[count++] = (struct wire_pair){STORE_UNDRAINED, "true"};
    }
    if (!again) {
        pairs[count++] = (struct wire_pair){STORE_AWAY, away};
        pairs[count++] = (struct wire_pair){STORE_SERVICES, request->text};
    }
    CAU_OWNED char *trial = trial_move_constraint(request);
    CAU_TEXT(more);
    cau_text_printf(&more, "<constraints>%s", trial);
    ban_append_constraints(&more, request);
    pause_append_uses(&more, request);
    cau_text_say(&more, "</constraints>");
    return write_node(request, &xpath, pairs, count, more.data, ret_why);
}

/* A transient "off", as `crm node online` leaves after a standby until reboot, overrides the
 * permanent attribute. It is removed from the attribute manager, which would write it again, and
 * from the CIB, where crmsh puts it directly. */
static void remove_transient_off(const struct wire_request *request)
{
    const char *name = modes[request->mode].name;
    CAU_OWNED char *found = NULL;
    CAU_TEXT(xpath);
    say_place(&xpath, request);
    cau_text_printf(&xpath,
                    "/../status/node_state[@id='%s']/transient_attributes/instance_attributes/"
                    "nvpair[@name='%s'][not(" IS_TRUE ")]",
                    request->node_id, name);
    if (cib_query(xpath.data, &found) == CIB_DONE) {
        const char *const argv[] = {"attrd_updater", "-N", request->node, "-n", name, "-D", NULL};
        NODE_TOOL tool = {.argv = argv, .limit_ms = 10000};
        node_tool_run(&tool);
        cib_delete_all(xpath.data);
    }
}

void node_suspend(struct node_job *job)
{
    CAU_OWNED char *why = NULL;
    if (refused_at_once(job)) {
        return;
    }
    enum cib_answer answer = suspend(job->request, false, &why);
    if (answer == CIB_NO_PLACE) {
        answer = suspend(job->request, true, &why);
    }
    if (answer == CIB_DONE) {
        remove_transient_off(job->request);
    }
    if (!say_written(job, answer, why)) {
        say_refused(job, "%s was not changed: either someone else has already put it into standby "
                         "or maintenance, or it has such an attribute that a rule or a restart "
                         "would activate, or it is not a node of this cluster");
    }
}

/* ---- left out of runs ---- */

/* Whatever a run does, nobody's lock is needed to say that the next ones leave a node alone. */
void node_updating(struct node_job *job)
{
    const struct wire_request *request = job->request;
    const char *text = wire_text(request->text);
    CAU_OWNED char *why = NULL;
    if (!request_fits(request) || (*text != '\0' && strcmp(text, STORE_SUSPENDED) != 0)) {
        node_say_end(job, CAU_RC_FAILED, 0, "Updating: invalid name or text");
        return;
    }
    CAU_TEXT(xpath);
    cau_text_printf(&xpath,
                    "/cib[@have-quorum='1']/configuration[nodes/node[@id='%s'][@uname='%s']]",
                    request->node_id, request->node);
    enum cib_answer answer =
        write_node(request, &xpath, &(struct wire_pair){STORE_UPDATING, text}, 1, "", &why);
    if (answer == CIB_DONE && cib_quorate()) {
        node_say_ok(job);
    } else {
        node_say_end(job, answer == CIB_SILENT ? CAU_RC_UNKNOWN : CAU_RC_NO_QUORUM, 0, "%s",
                     why != NULL ? why : "the cluster has no quorum here, or no such node");
    }
}

/* ---- resume ---- */

/* What the cluster's software calls the promoted role: Pacemaker before 2.1 (feature set 3.10)
 * takes the present name for one it does not know, and demotes. */
static const char *promoted_role(void)
{
    static const char name[] = " crm_feature_set=\"";
    unsigned major = 0, minor = 0;
    CAU_OWNED char *tag = look_tag();
    const char *set = tag == NULL ? NULL : strstr(tag, name);
    bool old = set != NULL && sscanf(set + strlen(name), "%u.%u", &major, &minor) == 2 &&
               (major < 3 || (major == 3 && minor < 10));
    return old ? "Master" : "Promoted";
}

static cau_msec wait_ms(const struct wire_request *request)
{
    return request->limit_s > 0 ? (cau_msec)request->limit_s * 1000 : BACK_MS;
}

static cau_msec lifetime_ms(const struct wire_request *request)
{
    return cau_msec_max(STORE_BACK_LIMIT_MS, wait_ms(request));
}

/* A constraint that ends by itself: the date is part of it. */
static void say_back(struct cau_text *xml, const struct wire_request *request, const char *home,
                     const char *score)
{
    const char *node = request->node;
    struct back back;
    back_of(home, &back);
    const char *role = back.id;
    CAU_OWNED char *until = cib_format_deadline(lifetime_ms(request));
    cau_text_printf(xml, "<rsc_location id=\"" STORE_BACK "%s\" rsc=\"%s\">", role, role);
    cau_text_printf(xml, "<rule id=\"" STORE_BACK "%s-rule\" score=\"%s\"", role, score);
    if (back.promoted) {
        cau_text_printf(xml, " role=\"%s\"", promoted_role());
    }
    cau_text_say(xml, ">");
    cau_text_printf(xml,
                    "<expression id=\"" STORE_BACK
                    "%s-node\" attribute=\"#uname\" operation=\"eq\" value=\"%s\"/>",
                    role, node);
    cau_text_printf(xml,
                    "<date_expression id=\"" STORE_BACK "%s-until\" operation=\"lt\" end=\"%s\"/>",
                    role, until);
    cau_text_say(xml, "</rule></rsc_location>");
}

static void append_constraints(struct cau_text *xml, const struct wire_request *request)
{
    const char *scores = wire_text(request->text);
    cau_text_say(xml, "<constraints>");
    for (uint32_t i = 0; request->failback != WIRE_FAILBACK_LATER && i < request->away_count; i++) {
        char score[24] = "INFINITY", *rest;
        if (request->failback == WIRE_FAILBACK_BY_SCORE) {
            snprintf(score, sizeof score, "%ld", strtol(scores, &rest, 10));
            scores = rest;
        }
        say_back(xml, request, request->away[i], score);
    }
    pause_append_uses(xml, request);
    cau_text_say(xml, "</constraints>");
}

/* One write, to a node that is out by our hand (`out`) or to one that is not any more. */
static enum cib_answer resume(const struct wire_request *request, bool out, char **ret_why)
{
    CAU_TEXT(xpath);
    CAU_TEXT(xml);
    say_place(&xpath, request);
    cau_text_say(&xpath, out ? "[(" : "[not(");
    say_ours(&xpath, request);
    cau_text_say(&xpath, ")]");
    if (!out && request->failback == WIRE_FAILBACK_FORCED && request->away_count > 0) {
        /* A deferred failback, unless an earlier request has completed it. */
        cau_text_printf(&xpath,
                        "[nodes/node[@id='%s']/*/nvpair[@name='" STORE_AWAY "'][@value!='']]",
                        request->node_id);
    }
    pause_append_conditions(&xpath, request);
    CAU_OWNED char *away = away_list(request); /* what is not brought back is not away any more */
    const struct wire_pair pairs[] = {{STORE_AWAY, away},
                                      {modes[request->mode].name, modes[request->mode].in},
                                      {STORE_BY, ""},
                                      {STORE_UNDRAINED, "false"}};
    size_t count = !out ? 1 : request->mode == WIRE_MAINTENANCE ? 4 : 3;
    append_constraints(&xml, request);
    return write_node(request, &xpath, pairs, count, xml.data, ret_why);
}

/* How many of the roles are there, counted on from `back`: in the order of the list. */
static uint32_t count_back(const struct wire_request *request, const char *cib, uint32_t back)
{
    CAU_OWNED char *mon = look_mon(cib);
    CAU_OWNED char *there = located_roles(wire_text(mon), request->node);
    for (; back < request->away_count; back++) {
        CAU_OWNED char *word = xasprintf(" %s ", request->away[back]);
        if (strstr(there, word) == NULL) {
            break;
        }
    }
    return back;
}

/* Until all are there, nothing is under way any more, or the time is over. A node that has lost its
 * power meanwhile has all that time once it is back, while the constraints hold. It is asked again
 * only when the CIB has changed. */
static bool wait_for_roles(const struct wire_request *request)
{
    cau_msec limit = clock_monotonic_ms() + wait_ms(request),
             end = clock_monotonic_ms() + lifetime_ms(request);
    int still_polls = request->failback == WIRE_FAILBACK_BY_SCORE ? 1 : STILL_POLLS;
    uint32_t back = 0;
    int still = 0;
    bool quiet = false, online = true;
    CAU_OWNED char *seen = NULL;
    while (still < still_polls && clock_monotonic_ms() < limit && !node_canceled()) {
        char *tag = look_tag();
        bool changed = tag == NULL || seen == NULL || strcmp(tag, seen) != 0;
        cau_replace(&seen, tag);
        if (changed) {
            CAU_OWNED char *cib = look_cib();
            back = count_back(request, cib, back);
            if (back == request->away_count) {
                break;
            }
            online = look_shows_online(cib, request->node);
            quiet = online && look_is_still(cib);
        }
        if (!online) {
            limit = cau_msec_min(clock_monotonic_ms() + wait_ms(request), end);
        }
        still = quiet ? still + 1 : 0;
        usleep(POLL_MS * 1000);
    }
    return back == request->away_count;
}

/* The roles are home: nothing of the suspend is left. Not if the node is out again meanwhile. */
static void forget_roles(const struct wire_request *request)
{
    CAU_OWNED char *why = NULL;
    CAU_TEXT(xpath);
    say_place(&xpath, request);
    cau_text_say(&xpath, "[not(");
    say_ours(&xpath, request);
    cau_text_say(&xpath, ")]");
    write_node(request, &xpath, &(struct wire_pair){STORE_AWAY, ""}, 1, "", &why);
}

/* Whatever draws roles to this node by our hand, also what an earlier helper left; but nothing of a
 * successor's, who has the lock by now. */
static void remove_constraints(const struct wire_request *request)
{
    CAU_TEXT(xpath);
    say_place(&xpath, request);
    cau_text_printf(&xpath,
                    "/constraints/rsc_location[starts-with(@id,'" STORE_BACK
                    "')][rule/expression[@value='%s']]",
                    request->node);
    cib_delete_all(xpath.data);
}

static void remove_trial_move(const struct wire_request *request)
{
    CAU_TEXT(xpath);
    say_place(&xpath, request);
    cau_text_printf(&xpath, "/constraints/rsc_location[@id='" STORE_TRIAL "%s']", request->node_id);
    cib_delete_all(xpath.data);
}

/* Writes the request's bans, and only then deletes those that it lifts or replaces. */
void node_ban(struct node_job *job)
{
    const struct wire_request *request = job->request;
    CAU_OWNED char *why = NULL;
    CAU_TEXT(xpath);
    CAU_TEXT(xml);
    if (refused_at_once(job)) {
        return;
    }
    say_place(&xpath, request);
    cau_text_say(&xml, "<configuration><constraints>");
    ban_append_constraints(&xml, request);
    cau_text_say(&xml, "</constraints></configuration>");
    /* Even an empty write tests the conditions, which a deletion does not. */
    enum cib_answer answer = cib_modify_or_refuse(&xpath, &xml, &why);
    if (answer == CIB_DONE) {
        answer = ban_delete(xpath.data, request);
    }
    if (!say_written(job, answer, why)) {
        say_refused(job, "the ban of a copy on %s was not changed");
    }
}

/* A failed start bans the service from the node, also after its packages have been replaced. */
static void clear_failures(struct node_job *job)
{
    const char *const argv[] = {"crm_resource", "--cleanup", "--node", job->request->node, NULL};
    NODE_TOOL tool = {.argv = argv, .limit_ms = CLEANUP_MS};
    if (node_held(job) == CAU_RC_OK && (node_tool_run(&tool) != 0 || tool.status != 0)) {
        node_say_note(job, "cleanup",
                      "its earlier failures were not cleared; run `crm_resource --cleanup`");
    }
}

void node_resume(struct node_job *job)
{
    const struct wire_request *request = job->request;
    CAU_OWNED char *why = NULL;
    if (refused_at_once(job)) {
        return;
    }
    if (request->clear_failures) {
        clear_failures(job);
    }
    bool by_score = request->failback == WIRE_FAILBACK_BY_SCORE;
    bool later = request->failback == WIRE_FAILBACK_LATER;
    bool draws = !later && request->away_count > 0;
    enum cib_answer answer = resume(request, !by_score, &why);
    if (answer == CIB_NO_PLACE && !later) {
        answer = resume(request, by_score, &why);
    }
    if (answer == CIB_NO_PLACE && node_held(job) == CAU_RC_OK) {
        /* Not out by us: it is somebody else's, or was resumed before. If that was for a
         * coordinator that died, its helper draws the roles home, but forgets nothing without the
         * lock. */
        answer = CIB_DONE;
    }
    if (answer == CIB_DONE && request->clear && !later) {
        remove_trial_move(request);
    }
    /* A role that a finite score does not move stays where the cluster wants it. */
    bool over = answer == CIB_DONE && draws && (wait_for_roles(request) || by_score);
    if (answer != CIB_SILENT && (draws || request->clear || !(later || by_score))) {
        remove_constraints(request);
    }
    if (over) { /* last: whoever sees that no role is away any more finds nothing left to come */
        forget_roles(request);
    }
    if (!say_written(job, answer, why)) {
        say_refused(job, "%s could not be resumed");
    }
}
