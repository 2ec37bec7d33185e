/* See scenario.h. The cluster is written as a scenario's text, which the scenarios' own strict
 * reader then takes: whatever it would not take is refused by a sentence here, with the name that
 * an administrator knows. */
#include "real-backend/capture/scenario.h"

#include "core/util/clock.h"
#include "real-backend/capture/incidents.h"
#include "real-backend/capture/names.h"
#include "real-backend/capture/patroni.h"
#include "real-backend/coordinator/marks/marks.h"
#include "real-backend/coordinator/snapshot_xml.h"
#include "scenarios/format/corosync_times.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

/* ---- corosync-cmapctl: "KEY (TYPE) = VALUE", one a line ------------------------------------- */

char *cmap_get(const char *text, const char *key)
{
    const char *line;
    for (size_t length; text != NULL && next_line(&text, &line, &length);) {
        const char *rest = skip_prefix(line, key);
        const char *value = rest != NULL && *rest == ' ' ? memmem(line, length, " = ", 3) : NULL;
        if (value != NULL) {
            return xstrndup(value + 3, (size_t)(line + length - value) - 3);
        }
    }
    return NULL;
}

static uint64_t cmap_number(const char *text, const char *key, uint64_t fallback)
{
    CAU_OWNED char *value = cmap_get(text, key);
    char *end = NULL;
    uint64_t number = value != NULL ? strtoull(value, &end, 10) : 0;
    return value == NULL || end == value || *end != '\0' ? fallback : number;
}

/* ---- what is refused ------------------------------------------------------------------------ */

static char *refuse_nodes(const struct snapshot *snapshot)
{
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        const struct snapshot_node *node = &snapshot->nodes[i];
        if (!capture_is_name(node->name)) {
            return xasprintf("node \"%s\": its name may only have letters, digits and ._-+~:@, "
                             "at most 255 characters",
                             node->name);
        }
    }
    return NULL;
}

/* The quorum device's algorithm, malloc'd; NULL: there is no device. The default is that of
 * corosync-qdevice(8). */
static char *device_algorithm(const char *quorum)
{
    char *algorithm = cmap_get(quorum, "quorum.device.net.algorithm");
    CAU_OWNED char *model = cmap_get(quorum, "quorum.device.model");
    return algorithm == NULL && model != NULL ? xstrdup("ffsplit") : algorithm;
}

static char *refuse_quorum(const char *quorum)
{
    CAU_OWNED char *algorithm = device_algorithm(quorum);
    CAU_OWNED char *model = cmap_get(quorum, "quorum.device.model");
    if (model != NULL && strcmp(model, "net") != 0) {
        return xasprintf("quorum.device.model: only net is supported, is %s", model);
    }
    if (model != NULL && !streq(algorithm, "ffsplit") && !streq(algorithm, "lms")) {
        return xasprintf("quorum.device.net.algorithm: only ffsplit and lms are supported, is %s",
                         algorithm);
    }
    return NULL;
}

void capture_note_nodelist(const struct snapshot *snapshot, struct cau_text *notes)
{
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        if (snapshot->nodes[i].unlisted) {
            cau_text_printf(notes, "node %s has no vote, since Corosync's nodelist lacks it\n",
                            snapshot->nodes[i].name);
        }
    }
    if (snapshot->absent_nodes != NULL) {
        cau_text_printf(notes,
                        "%s: in Corosync's nodelist but not in the CIB, so counted as down\n",
                        snapshot->absent_nodes);
    }
}

const char *capture_name(const struct real_answer *answer)
{
    const struct snapshot *snapshot = &answer->snapshot;
    bool alone =
        *snapshot->cluster_name == '\0' && *answer->totem == '\0' && snapshot->node_count == 1;
    return alone ? snapshot->nodes[0].name : snapshot->cluster_name;
}

static char *refuse(const struct real_answer *answer)
{
    const struct snapshot *snapshot = &answer->snapshot;
    if (snapshot->node_count == 0) {
        return xasprintf("the cluster has no nodes");
    }
    if (*capture_name(answer) == '\0') {
        return xasprintf("the cluster has no name; set the property cluster-name");
    }
    char *why = refuse_nodes(snapshot);
    return why != NULL ? why : refuse_quorum(answer->quorum);
}

/* ---- the text ------------------------------------------------------------------------------- */

struct json_writer capture_begin_row(struct cau_text *text)
{
    struct json_writer json = {.out = text, .layout = JSON_SPACED};
    cau_text_say(text, text->data[text->size - 1] == '[' ? "\n    " : ",\n    ");
    json_begin_object(&json, NULL);
    return json;
}

void capture_put_duration(struct json_writer *json, const char *key, cau_msec ms)
{
    json_put_raw(json, key, "\"%" PRId64 "ms\"", ms);
}

void capture_put_nonzero_duration(struct json_writer *json, const char *key, cau_msec ms)
{
    if (ms > 0) {
        capture_put_duration(json, key, ms);
    }
}

/* Starts a key of the scenario on a line of its own. Returns a writer for its value. */
static struct json_writer begin_key(struct cau_text *text, const char *key)
{
    cau_text_printf(text, ",\n\"%s\": ", key);
    return (struct json_writer){.out = text, .layout = JSON_SPACED};
}

/* A key whose value is a list of objects that have only a name. */
static void say_named(struct cau_text *text, const char *key, const struct strv *names)
{
    struct json_writer json = begin_key(text, key);
    json_begin_array(&json, NULL);
    for (uint32_t i = 0; i < names->count; i++) {
        json_begin_object(&json, NULL);
        json_put_string(&json, "name", names->list[i]);
        json_end(&json);
    }
    json_end(&json);
}

static bool is_on(const char *value)
{
    return streq(value, "1") || streq(value, "yes");
}

/* The names of the nodes whose ids are listed, up to what is no number, as Corosync reads them. */
static void say_listed(struct cau_text *text, const struct snapshot *snapshot, const char *list)
{
    char *end;
    for (long id; (id = strtol(list, &end, 10)) != 0; list = end) {
        for (uint32_t i = 0; i < snapshot->node_count; i++) {
            const struct snapshot_node *node = &snapshot->nodes[i];
            if (node->facts.kind == CAU_KIND_MEMBER && strtol(node->id, NULL, 10) == id) {
                cau_text_item(text, " ", "%s", node->name);
            }
        }
    }
}

/* Where Corosync can make nothing of auto_tie_breaker_node, or none of its nodes exists, nobody
 * breaks ties. */
static void say_tie_breaker(struct json_writer *json, const struct real_answer *answer)
{
    CAU_OWNED char *enabled = cmap_get(answer->quorum, "quorum.auto_tie_breaker");
    CAU_OWNED char *node = cmap_get(answer->quorum, "quorum.auto_tie_breaker_node");
    if (!is_on(enabled)) {
        return;
    }
    CAU_TEXT(who);
    if (streq(node, "highest")) {
        cau_text_say(&who, node);
    } else if (node != NULL && strcmp(node, "lowest") != 0) {
        say_listed(&who, &answer->snapshot, node);
    }
    if (who.size > 0) {
        json_put_string(json, "auto_tie_breaker_node", who.data);
    }
    if (who.size > 0 || node == NULL || strcmp(node, "lowest") == 0) {
        json_put_bool(json, "auto_tie_breaker", true);
    }
}

/* A simulated witness votes for all nodes, so one that fails any of them is left out. Its votes
 * remain among the expected ones. Returns false if there is no such witness. */
static bool append_quorum_without_qdevice(struct json_writer *json, const struct snapshot *snapshot)
{
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        if (snapshot_lacks_qdevice(snapshot, &snapshot->nodes[i])) {
            json_begin_object(json, "quorum");
            json_put_uint(json, "expected_votes", snapshot->votes.expected);
            json_end(json);
            return true;
        }
    }
    return false;
}

/* Corosync can expect more votes than the CIB's nodes and the device have: those of other nodes in
 * its nodelist, or a number that was set at run time. The scenario must then state both figures.
 * They come in as configured; 0 and UINT64_MAX if they are not. */
static void add_missing_votes(const struct snapshot *snapshot, bool has_device, uint64_t *expected,
                              uint64_t *device_votes)
{
    uint64_t known = 0;
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        known += snapshot->nodes[i].facts.votes;
    }
    uint64_t listed = MAX(snapshot->listed_votes, known);
    uint64_t device = !has_device ? 0 : *device_votes != UINT64_MAX ? *device_votes : listed - 1;
    uint64_t actual = MAX(snapshot->votes.expected, *expected > 0 ? *expected : listed + device);
    if (actual > known + device) {
        *expected = actual;
        *device_votes = device;
    }
}

static void say_quorum(struct json_writer *json, const struct real_answer *answer)
{
    static const char *const truths[] = {"two_node", "wait_for_all", "last_man_standing",
                                         "allow_downscale", "expected_votes_tracking"};
    const char *quorum = answer->quorum;
    uint64_t expected = cmap_number(quorum, "quorum.expected_votes", 0);
    uint64_t window = cmap_number(quorum, "quorum.last_man_standing_window", 10000);
    uint64_t votes = cmap_number(quorum, "quorum.device.votes", UINT64_MAX);
    CAU_OWNED char *algorithm = device_algorithm(quorum);
    add_missing_votes(&answer->snapshot, algorithm != NULL, &expected, &votes);
    json_begin_object(json, "quorum");
    capture_put_duration(json, "last_man_standing_window", (cau_msec)window);
    if (expected > 0) {
        json_put_uint(json, "expected_votes", expected);
    }
    for (size_t i = 0; i < ARRAY_SIZE(truths); i++) {
        CAU_OWNED char *key = xasprintf("quorum.%s", truths[i]), *value = cmap_get(quorum, key);
        if (value != NULL) {
            json_put_bool(json, truths[i], is_on(value));
        }
    }
    say_tie_breaker(json, answer);
    if (algorithm != NULL) {
        json_begin_object(json, "witness");
        json_put_string(json, "algorithm", algorithm);
        if (votes != UINT64_MAX) {
            json_put_uint(json, "votes", votes);
        }
        json_end(json);
    }
    json_end(json);
}

/* The token timeout that Corosync derives from its configuration. */
static uint64_t configured_token(const struct real_answer *answer)
{
    uint64_t members = 0;
    for (uint32_t i = 0; i < answer->snapshot.node_count; i++) {
        members += answer->snapshot.nodes[i].facts.kind == CAU_KIND_MEMBER;
    }
    return corosync_token_timeout(
        cmap_number(answer->totem, "totem.token", COROSYNC_TOKEN_MS),
        cmap_number(answer->totem, "totem.token_coefficient", COROSYNC_COEFFICIENT_MS), members);
}

/* Corosync's times: how long until a loss is noticed, and until a membership has settled. */
static void say_times(struct json_writer *json, const struct real_answer *answer)
{
    if (*answer->totem == '\0') { /* one machine, nothing that could disagree */
        json_put_string(json, "lock_settle", "0s");
        return;
    }
    uint64_t token =
        cmap_number(answer->totem, "runtime.config.totem.token", configured_token(answer));
    uint64_t consensus = cmap_number(
        answer->totem, "runtime.config.totem.consensus",
        cmap_number(answer->totem, "totem.consensus", corosync_default_consensus(token)));
    capture_put_duration(json, "detection", (cau_msec)(token + consensus));
    if (streq(answer->totem, CAPTURE_NO_TOTEM)) {
        json_put_bool(json, "detection_guessed", true);
    }
    capture_put_duration(json, "lock_settle", (cau_msec)(token + consensus + 2000));
}

static const char *site_of(const struct snapshot_node *node)
{
    return *node->site != '\0' ? node->site : "no-site";
}

/* Each site once, in the order of the nodes. */
static void say_sites(struct cau_text *text, const struct snapshot *snapshot)
{
    STRV sites = {0};
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        CAU_OWNED char *site = capture_site_name(snapshot, site_of(&snapshot->nodes[i]));
        strv_add_once(&sites, site);
    }
    say_named(text, "sites", &sites);
}

/* Writes the numbers of the set bits, or their `words` unless that is NULL. */
static void say_bits(struct json_writer *json, const char *key, uint32_t bits,
                     const struct cau_words *words)
{
    json_begin_array(json, key);
    for (uint32_t i = 0; i < 32; i++) {
        if ((bits >> i & 1) != 0 && words != NULL) {
            json_put_string(json, NULL, cau_word(words, i));
        } else if ((bits >> i & 1) != 0) {
            json_put_uint(json, NULL, i);
        }
    }
    json_end(json);
}

static void put_mark(struct json_writer *json, const struct snapshot *snapshot,
                     const struct snapshot_node *node, const struct capture_member *member)
{
    MARKS marks = {0};
    marks_parse(&marks, snapshot->marks);
    const struct mark *mark = marks_find(&marks, node->name);
    if (mark == NULL) {
        return;
    }
    const struct guard_rules rules = {.marks = &marks};
    CAU_AT_END(guard_clear) struct guard guard;
    struct cau_node_facts facts = {0};
    guard_init(&guard, &rules, snapshot);
    marks_fill_facts(&guard, node, member->runs_newest_kernel, clock_wall_ms(), &facts);
    json_put_string(json, "mark", cau_word_reason(mark_row(mark)->cause.why));
    if (*mark->service != '\0') {
        json_put_string(json, "mark_service", mark->service);
    }
    if (facts.mark_by_monitor) {
        json_put_bool(json, "mark_by_monitor", true);
    }
    if (facts.fix_installed) {
        json_put_bool(json, "mark_has_fix", true);
    }
    if (facts.mark_checks != 0) {
        say_bits(json, "mark_checks", facts.mark_checks, &scenario_check_words);
    }
    json_put_string(json, "mark_state",
                    facts.suspects == CAU_SUSPECTS_UNDONE    ? "undone"
                    : facts.evidence == CAU_EVIDENCE_GOOD    ? "repaired"
                    : facts.evidence >= CAU_EVIDENCE_UNTRIED ? "unproven"
                                                             : "broken");
}

static void say_node(struct cau_text *text, const struct snapshot *snapshot,
                     const struct snapshot_node *node, const struct capture_more *more)
{
    CAU_OWNED char *site = capture_site_name(snapshot, site_of(node));
    const struct cau_node_facts *facts = &node->facts;
    bool remote = facts->kind == CAU_KIND_REMOTE; /* what may be done with it a plan decides */
    uint32_t set = facts->feature_set;
    struct json_writer json = capture_begin_row(text);
    json_put_string(&json, "name", node->name);
    json_put_string(&json, "site", site);
    json_put_uint(&json, "votes", remote ? 0 : node->has_etcd ? 1 : facts->votes);
    json_put_bool(&json, "online",
                  facts->member &&
                      (!node->lacks_vote || facts->roles_promoted > 0 || more == NULL));
    if (remote) {
        json_put_string(&json, "kind", "remote");
    }
    json_put_bool(&json, "standby", facts->standby == CAU_STANDBY_OTHER);
    json_put_bool(&json, "restart_needed", facts->restart_needed);
    json_put_bool(&json, "storage_degraded", !facts->storage_ok);
    json_put_bool(&json, "updating_suspended",
                  node->updating_suspended || node->other_patroni != NULL);
    if (facts->maintenance && facts->standby != CAU_STANDBY_OURS) {
        json_put_bool(&json, "maintenance", true);
    }
    if (node->bypasses_soft_reboot) {
        json_put_string(&json, "soft_reboot", "opt_out");
    }
    CAU_OWNED char *version = xasprintf("%u.%u.%u", set / 1000000, set / 1000 % 1000, set % 1000);
    if (snapshot->kind != KIND_PATRONI) {
        json_put_string(&json, "feature_set", set != 0 ? version : "");
    }
    if (more != NULL && more->conflicts != NULL && more->conflicts[facts->node] != 0) {
        say_bits(&json, "conflict_groups", more->conflicts[facts->node], NULL);
    }
    if (more != NULL && !remote) {
        if (more->fencing != NULL) {
            capture_fencing_put_node(&json, more->fencing, node->name);
        }
        put_mark(&json, snapshot, node, &more->members[facts->node]);
    }
    if (more != NULL && more->members[facts->node].sbd_lost) {
        json_put_string(&json, "impaired", "sbd_disk");
    } else if (more != NULL && snapshot_lacks_qdevice(snapshot, node)) {
        json_put_string(&json, "impaired", "qdevice");
    }
    json_end(&json);
}

/* By Corosync's node id, since the lowest one, or the highest, is the tie-breaker. */
static int by_id(const void *a, const void *b)
{
    const struct snapshot_node *x = *(const struct snapshot_node *const *)a;
    const struct snapshot_node *y = *(const struct snapshot_node *const *)b;
    uint64_t i = strtoull(x->id, NULL, 10), j = strtoull(y->id, NULL, 10);
    return i != j ? (i > j) - (i < j) : strcmp(x->name, y->name);
}

static void say_nodes(struct cau_text *text, const struct snapshot *snapshot,
                      const struct capture_more *more)
{
    CAU_OWNED const struct snapshot_node **order = xcalloc(snapshot->node_count, sizeof *order);
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        order[i] = &snapshot->nodes[i];
    }
    qsort(order, snapshot->node_count, sizeof *order, by_id);
    cau_text_say(text, ",\n\"nodes\": [");
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        say_node(text, snapshot, order[i], more);
    }
    cau_text_say(text, "]");
}

/* Is the role there before, under the same name? Instances of a clone may be. */
static bool is_named_before(const struct snapshot *snapshot, uint32_t index)
{
    for (uint32_t i = 0; i < index; i++) {
        if (strcmp(snapshot->roles[i].id, snapshot->roles[index].id) == 0) {
            return true;
        }
    }
    return false;
}

char *capture_role_name(const struct snapshot *snapshot, uint32_t index)
{
    const char *id = snapshot->roles[index].id;
    if (*snapshot->roles[index].node == '\0') {
        return NULL;
    }
    CAU_OWNED char *name = capture_resource_name(snapshot, id);
    return is_named_before(snapshot, index) ? xasprintf("%s@%u", name, index) : xstrdup(name);
}

/* The active roles, with no more than a plan needs: it takes its limits from the longest move. */
static void say_roles(struct cau_text *text, const struct snapshot *snapshot)
{
    cau_msec longest = cau_msec_max(services_longest_move(&snapshot->services), 1);
    cau_text_say(text, ",\n\"roles\": [");
    for (uint32_t i = 0; i < snapshot->role_count; i++) {
        const struct snapshot_role *role = &snapshot->roles[i];
        CAU_OWNED char *name = capture_role_name(snapshot, i);
        if (name != NULL) {
            struct json_writer json = capture_begin_row(text);
            json_put_string(&json, "name", name);
            json_put_string(&json, "node", role->node);
            json_put_bool(&json, "promoted", role->promoted);
            capture_put_duration(&json, "timeout", longest);
            json_end(&json);
        }
    }
    cau_text_say(text, "]");
}

/* The names that an option may give, except those that capture_roles has written if `in_roles`. */
static void append_other_services(struct cau_text *text, const struct services *services,
                                  bool in_roles)
{
    STRV listed = {0};
    for (uint32_t i = 0; i < services->count; i++) {
        const struct service *service = &services->list[i];
        bool has_role =
            in_roles && service->guarded && service->instance_count > 0 && *service->parent != '\0';
        const char *names[] = {service->group, service->name, service->primitive, service->parent};
        size_t count = !has_role ? ARRAY_SIZE(names) : service->kind == SERVICE_CLONE;
        for (size_t k = 0; k < count; k++) {
            if (*names[k] != '\0') {
                strv_add_once(&listed, names[k]);
            }
        }
    }
    struct json_writer json = begin_key(text, "other_services");
    json_put_strings(&json, NULL, &listed);
}

/* A plug-in that is named twice is one that runs twice. */
static void say_plugins(struct cau_text *text, char *const *plugins, uint32_t count)
{
    STRV names = {0};
    for (uint32_t i = 0; i < count; i++) {
        strv_add_once(&names, plugins[i]);
    }
    say_named(text, "plugins", &names);
}

/* No run can update them; one is refused that does not leave them out. */
static void say_excluded(struct cau_text *text, const struct snapshot *snapshot)
{
    STRV remote = {0};
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        if (snapshot->nodes[i].facts.kind == CAU_KIND_REMOTE) {
            strv_add(&remote, snapshot->nodes[i].name);
        }
    }
    if (remote.count > 0) {
        struct json_writer json = begin_key(text, "policy");
        json_begin_object(&json, NULL);
        json_put_strings(&json, "exclude", &remote);
        json_end(&json);
    }
}

static void append_cluster(struct cau_text *text, const struct real_answer *answer,
                           const char *name, const struct capture_more *more)
{
    struct json_writer cluster = begin_key(text, "cluster");
    json_begin_object(&cluster, NULL);
    json_put_string(&cluster, "name", name);
    if (answer->snapshot.kind == KIND_PATRONI) {
        json_put_string(&cluster, "lock_settle", "0s"); /* etcd's writes are linearizable */
        if (more != NULL) { /* a run needs only the votes, and must work without a primary too */
            capture_patroni_put_settings(&cluster, &answer->snapshot);
        }
        json_end(&cluster);
        return;
    }
    if (more == NULL || !append_quorum_without_qdevice(&cluster, &answer->snapshot)) {
        say_quorum(&cluster, answer);
    }
    say_times(&cluster, answer);
    if (answer->snapshot.enable_soft_reboot) {
        json_put_bool(&cluster, "enable_soft_reboot", true);
    }
    if (more != NULL) {
        capture_fencing_put_cluster(&cluster, more->fencing);
    }
    if (more != NULL && more->start_delay_ms > 0) {
        capture_put_duration(&cluster, "start_delay", more->start_delay_ms);
    }
    if (more != NULL && more->ignored_options->count > 0) {
        json_put_strings(&cluster, "ignored_options", more->ignored_options);
    }
    json_end(&cluster);
}

char *capture_text(const struct real_answer *answer, char *const *plugins, uint32_t plugin_count,
                   const struct capture_more *more, char **reterr_why)
{
    *reterr_why = refuse(answer);
    if (*reterr_why != NULL) {
        return NULL;
    }
    CAU_OWNED char *name = capture_legal_name(capture_name(answer));
    CAU_TEXT(text);
    cau_text_printf(&text, "{\"caucus\": 1, \"name\": \"%s\"", name);
    if (more != NULL && more->note != NULL) {
        begin_key(&text, "note");
        cau_text_quote(&text, more->note);
    }
    cau_text_say(&text, more != NULL ? ",\n\"measured\": {}" : "");
    append_cluster(&text, answer, name, more);
    say_sites(&text, &answer->snapshot);
    say_nodes(&text, &answer->snapshot, more);
    if (more == NULL) {
        say_roles(&text, &answer->snapshot);
    } else {
        cau_text_printf(&text, ",\n%s", more->roles);
    }
    bool is_patroni = more != NULL && answer->snapshot.kind == KIND_PATRONI;
    if (!is_patroni) {
        append_other_services(&text, &answer->snapshot.services, more != NULL);
    }
    if (more != NULL && !is_patroni) { /* an empty one records that the scheduler did not answer */
        cau_text_printf(&text, ",\n\"placement\": %s",
                        more->placement != NULL ? more->placement : "{}");
    }
    if (more != NULL && more->resync != NULL) {
        cau_text_printf(&text, ",\n\"storage\": {\"resync\": \"%s\"}", more->resync);
    }
    say_plugins(&text, plugins, plugin_count);
    if (more != NULL) {
        capture_put_incidents(&text, &answer->snapshot);
        capture_put_marked_failures(&text, &answer->snapshot);
        cau_text_printf(&text, ",\n\"updates\": %s", more->updates);
        say_excluded(&text, &answer->snapshot);
    }
    cau_text_say(&text, ",\n\"scripts\": {\"pre\": {}, \"post\": {}}}\n");
    return cau_text_take(&text);
}

struct scenario *capture_scenario(const struct real_answer *answer, char *const *plugins,
                                  uint32_t plugin_count, char **reterr_why)
{
    CAU_OWNED char *text = capture_text(answer, plugins, plugin_count, NULL, reterr_why),
                   *why = NULL;
    struct scenario *scenario = text == NULL ? NULL : scenario_read(text, strlen(text), NULL, &why);
    if (scenario == NULL && why != NULL) {
        *reterr_why = xasprintf("cannot work with this cluster: %s", why);
    }
    return scenario;
}
