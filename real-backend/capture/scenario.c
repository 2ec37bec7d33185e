/* See scenario.h. The cluster is written as a scenario's text, which the scenarios' own strict
 * reader then takes: whatever it would not take is refused by a sentence here, with the name that
 * an administrator knows. */
#include "real-backend/capture/scenario.h"

#include "core/util/owned.h"
#include "core/util/text.h"
#include "real-backend/capture/names.h"
#include "real-backend/seam/snapshot_xml.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* ---- corosync-cmapctl: "KEY (TYPE) = VALUE", one a line ------------------------------------- */

/* The value of a key, to be freed; NULL: it is not there. */
static char *cmap_get(const char *text, const char *key)
{
    size_t size = strlen(key);
    for (const char *line = text; line != NULL && *line != '\0';) {
        size_t length = strcspn(line, "\n");
        const char *value = strncmp(line, key, size) == 0 && line[size] == ' '
                                ? memmem(line, length, " = ", 3)
                                : NULL;
        if (value != NULL) {
            return xstrndup(value + 3, (size_t)(line + length - value) - 3);
        }
        line += length;
        line += *line == '\n';
    }
    return NULL;
}

static uint64_t cmap_number(const char *text, const char *key, uint64_t fallback)
{
    char *value = cmap_get(text, key), *end = NULL;
    uint64_t number = value != NULL ? strtoull(value, &end, 10) : fallback;
    if (value != NULL && (end == value || *end != '\0')) {
        number = fallback;
    }
    free(value);
    return number;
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
    char *algorithm = device_algorithm(quorum);
    char *model = cmap_get(quorum, "quorum.device.model");
    char *why = NULL;
    if (model != NULL && strcmp(model, "net") != 0) {
        why = xasprintf("quorum.device.model: only net is supported, is %s", model);
    } else if (model != NULL && algorithm != NULL && strcmp(algorithm, "ffsplit") != 0 &&
               strcmp(algorithm, "lms") != 0) {
        why = xasprintf("quorum.device.net.algorithm: only ffsplit and lms are supported, is %s",
                        algorithm);
    }
    free(algorithm);
    free(model);
    return why;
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

static void say_truth(struct cau_text *text, const char *quorum, const char *option)
{
    char key[128];
    snprintf(key, sizeof key, "quorum.%s", option);
    char *value = cmap_get(quorum, key);
    if (value != NULL) {
        bool on = strcmp(value, "1") == 0 || strcmp(value, "yes") == 0;
        cau_text_printf(text, ", \"%s\": %s", option, on ? "true" : "false");
    }
    free(value);
}

static bool is_on(const char *quorum, const char *key)
{
    char *value = cmap_get(quorum, key);
    bool on = value != NULL && (strcmp(value, "1") == 0 || strcmp(value, "yes") == 0);
    free(value);
    return on;
}

/* The names of the nodes whose ids are listed, up to what is no number, as Corosync reads them. */
static void say_listed(struct cau_text *text, const struct snapshot *snapshot, const char *list)
{
    char *end;
    for (long id; (id = strtol(list, &end, 10)) != 0; list = end) {
        for (uint32_t i = 0; i < snapshot->node_count; i++) {
            const struct snapshot_node *node = &snapshot->nodes[i];
            if (node->facts.kind == CAU_KIND_MEMBER && strtol(node->id, NULL, 10) == id) {
                cau_text_printf(text, "%s%s", text->size > 0 ? " " : "", node->name);
            }
        }
    }
}

/* Where Corosync can make nothing of auto_tie_breaker_node, or none of its nodes exists, nobody
 * breaks ties. */
static void say_tie_breaker(struct cau_text *text, const struct real_answer *answer)
{
    struct cau_text who;
    char *node = cmap_get(answer->quorum, "quorum.auto_tie_breaker_node");
    if (!is_on(answer->quorum, "quorum.auto_tie_breaker")) {
        free(node);
        return;
    }
    cau_text_init(&who);
    if (node != NULL && strcmp(node, "highest") == 0) {
        cau_text_say(&who, node);
    } else if (node != NULL && strcmp(node, "lowest") != 0) {
        say_listed(&who, &answer->snapshot, node);
    }
    if (who.size > 0) {
        cau_text_printf(text, ", \"auto_tie_breaker_node\": \"%s\"", who.data);
    }
    if (who.size > 0 || node == NULL || strcmp(node, "lowest") == 0) {
        cau_text_say(text, ", \"auto_tie_breaker\": true");
    }
    cau_text_done(&who);
    free(node);
}

static void say_quorum(struct cau_text *text, const struct real_answer *answer)
{
    static const char *const truths[] = {"two_node", "wait_for_all", "last_man_standing",
                                         "allow_downscale", "expected_votes_tracking"};
    const char *quorum = answer->quorum;
    uint64_t expected = cmap_number(quorum, "quorum.expected_votes", 0);
    uint64_t window = cmap_number(quorum, "quorum.last_man_standing_window", 10000);
    uint64_t votes = cmap_number(quorum, "quorum.device.votes", UINT64_MAX);
    char *algorithm = device_algorithm(quorum);
    cau_text_printf(text, "\"quorum\": {\"last_man_standing_window\": \"%" PRIu64 "ms\"", window);
    if (expected > 0) {
        cau_text_printf(text, ", \"expected_votes\": %" PRIu64, expected);
    }
    for (size_t i = 0; i < sizeof truths / sizeof truths[0]; i++) {
        say_truth(text, quorum, truths[i]);
    }
    say_tie_breaker(text, answer);
    if (algorithm != NULL) {
        cau_text_printf(text, ", \"witness\": {\"algorithm\": \"%s\"", algorithm);
        if (votes != UINT64_MAX) {
            cau_text_printf(text, ", \"votes\": %" PRIu64, votes);
        }
        cau_text_say(text, "}");
    }
    cau_text_say(text, "}");
    free(algorithm);
}

/* Corosync's times: how long until a loss is noticed, and until a membership has settled. */
static void say_times(struct cau_text *text, const struct real_answer *answer)
{
    if (*answer->totem == '\0') { /* one machine, nothing that could disagree */
        cau_text_say(text, ", \"lock_settle\": \"0s\"");
        return;
    }
    uint64_t token = cmap_number(answer->totem, "runtime.config.totem.token", 3000);
    uint64_t consensus =
        cmap_number(answer->totem, "runtime.config.totem.consensus", token + token / 5);
    cau_text_printf(text, ", \"detection\": \"%" PRIu64 "ms\", \"lock_settle\": \"%" PRIu64 "ms\"",
                    token + consensus, token + consensus + 2000);
}

static const char *site_of(const struct snapshot_node *node)
{
    return *node->site != '\0' ? node->site : "no-site";
}

/* Each site once, in the order of the nodes. */
static void say_sites(struct cau_text *text, const struct snapshot *snapshot)
{
    const char *between = "";
    cau_text_say(text, ",\n\"sites\": [");
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        bool known = false;
        for (uint32_t j = 0; j < i; j++) {
            known |= strcmp(site_of(&snapshot->nodes[i]), site_of(&snapshot->nodes[j])) == 0;
        }
        if (!known) {
            CAU_OWNED char *site = capture_site_name(snapshot, site_of(&snapshot->nodes[i]));
            cau_text_printf(text, "%s{\"name\": \"%s\"}", between, site);
            between = ", ";
        }
    }
    cau_text_say(text, "]");
}

static const char *truth(bool value)
{
    return value ? "true" : "false";
}

static void say_bits(struct cau_text *text, const char *key, uint32_t bits)
{
    const char *between = "";
    cau_text_printf(text, ", \"%s\": [", key);
    for (uint32_t i = 0; i < 32; i++) {
        if ((bits >> i & 1) != 0) {
            cau_text_printf(text, "%s%u", between, i);
            between = ", ";
        }
    }
    cau_text_say(text, "]");
}

static void say_node(struct cau_text *text, const struct snapshot *snapshot,
                     const struct snapshot_node *node, uint32_t conflicts)
{
    CAU_OWNED char *site = capture_site_name(snapshot, site_of(node));
    const struct cau_node_facts *facts = &node->facts;
    bool remote = facts->kind == CAU_KIND_REMOTE; /* what may be done with it a plan decides */
    uint32_t set = facts->feature_set;
    cau_text_printf(text, "{\"name\": \"%s\", \"site\": \"%s\", \"votes\": %u, \"online\": %s",
                    node->name, site, remote ? 0 : facts->votes, truth(facts->member));
    cau_text_say(text, remote ? ", \"kind\": \"remote\"" : "");
    cau_text_printf(text, ", \"standby\": %s, \"restart_needed\": %s, \"storage_degraded\": %s",
                    truth(facts->standby == CAU_STANDBY_OTHER), truth(facts->restart_needed),
                    truth(!facts->storage_ok));
    cau_text_printf(text, ", \"updating_suspended\": %s", truth(node->updating_suspended));
    if (facts->maintenance && facts->standby != CAU_STANDBY_OURS) {
        cau_text_say(text, ", \"maintenance\": true");
    }
    cau_text_say(text, node->bypasses_soft_reboot ? ", \"soft_reboot\": \"opt_out\"" : "");
    if (set != 0) {
        cau_text_printf(text, ", \"feature_set\": \"%u.%u.%u\"", set / 1000000, set / 1000 % 1000,
                        set % 1000);
    } else {
        cau_text_say(text, ", \"feature_set\": \"\"");
    }
    if (conflicts != 0) {
        say_bits(text, "conflict_groups", conflicts);
    }
    cau_text_say(text, "}");
}

/* By Corosync's node id, since the lowest one, or the highest, is the tie-breaker. */
static int by_id(const void *a, const void *b)
{
    const struct snapshot_node *x = *(const struct snapshot_node *const *)a;
    const struct snapshot_node *y = *(const struct snapshot_node *const *)b;
    uint64_t i = strtoull(x->id, NULL, 10), j = strtoull(y->id, NULL, 10);
    return i != j ? (i > j) - (i < j) : strcmp(x->name, y->name);
}

static bool say_nodes(struct cau_text *text, const struct snapshot *snapshot,
                      const uint32_t *conflicts)
{
    const struct snapshot_node **order = xcalloc(snapshot->node_count, sizeof *order);
    if (order == NULL) {
        return false;
    }
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        order[i] = &snapshot->nodes[i];
    }
    qsort(order, snapshot->node_count, sizeof *order, by_id);
    cau_text_say(text, ",\n\"nodes\": [");
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        cau_text_say(text, i > 0 ? ",\n    " : "\n    ");
        say_node(text, snapshot, order[i], conflicts == NULL ? 0 : conflicts[order[i]->facts.node]);
    }
    cau_text_say(text, "]");
    free(order);
    return true;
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
    const char *between = "";
    cau_msec longest = cau_msec_max(services_longest_move(&snapshot->services), 1);
    cau_text_say(text, ",\n\"roles\": [");
    for (uint32_t i = 0; i < snapshot->role_count; i++) {
        const struct snapshot_role *role = &snapshot->roles[i];
        char *name = capture_role_name(snapshot, i);
        if (name == NULL) {
            continue;
        }
        cau_text_printf(text, "%s\n    {\"name\": \"%s\", \"node\": \"%s\"", between,
                        wire_text(name), role->node);
        free(name);
        cau_text_printf(text, ", \"promoted\": %s, \"timeout\": \"%" PRId64 "ms\"}",
                        truth(role->promoted), longest);
        between = ",";
    }
    cau_text_say(text, "]");
}

/* The names that an option may give, except those that capture_roles has written if `in_roles`. */
static void append_other_services(struct cau_text *text, const struct services *services,
                                  bool in_roles)
{
    CAU_OWNED char *listed = NULL;
    cau_text_say(text, ",\n\"other_services\": [");
    for (uint32_t i = 0; i < services->count; i++) {
        const struct service *service = &services->list[i];
        bool has_role =
            in_roles && service->guarded && service->instance_count > 0 && *service->parent != '\0';
        const char *names[] = {service->group, service->name, service->primitive, service->parent};
        size_t count = !has_role ? sizeof names / sizeof *names : service->kind == SERVICE_CLONE;
        for (size_t k = 0; k < count; k++) {
            if (*names[k] != '\0' && !snapshot_has_word(wire_text(listed), names[k])) {
                cau_text_say(text, listed == NULL ? "" : ", ");
                cau_text_quote(text, names[k]);
                text->failed |= !snapshot_add_word(&listed, names[k]);
            }
        }
    }
    cau_text_say(text, "]");
}

/* A plug-in that is named twice is one that runs twice. */
static void say_plugins(struct cau_text *text, char *const *plugins, uint32_t count)
{
    const char *between = "";
    cau_text_say(text, ",\n\"plugins\": [");
    for (uint32_t i = 0; i < count; i++) {
        bool again = false;
        for (uint32_t j = 0; j < i; j++) {
            again |= strcmp(plugins[i], plugins[j]) == 0;
        }
        if (!again) {
            cau_text_printf(text, "%s{\"name\": ", between);
            cau_text_quote(text, plugins[i]);
            cau_text_say(text, "}");
            between = ", ";
        }
    }
    cau_text_say(text, "]");
}

/* No run can update them; one is refused that does not leave them out. */
static void say_excluded(struct cau_text *text, const struct snapshot *snapshot)
{
    const char *between = ",\n\"policy\": {\"exclude\": [";
    bool any = false;
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        if (snapshot->nodes[i].facts.kind == CAU_KIND_REMOTE) {
            cau_text_printf(text, "%s\"%s\"", between, snapshot->nodes[i].name);
            between = ", ";
            any = true;
        }
    }
    cau_text_say(text, any ? "]}" : "");
}

char *capture_text(const struct real_answer *answer, char *const *plugins, uint32_t plugin_count,
                   const struct capture_more *more, char **reterr_why)
{
    struct cau_text text;
    *reterr_why = refuse(answer);
    if (*reterr_why != NULL) {
        return NULL;
    }
    CAU_OWNED char *name = capture_legal_name(capture_name(answer));
    cau_text_init(&text);
    cau_text_printf(&text, "{\"caucus\": 1, \"name\": \"%s\",\n", name);
    if (more != NULL && more->note != NULL) {
        cau_text_say(&text, "\"note\": ");
        cau_text_quote(&text, more->note);
        cau_text_say(&text, ",\n");
    }
    cau_text_say(&text, more != NULL ? "\"measured\": {},\n" : "");
    cau_text_printf(&text, "\"cluster\": {\"name\": \"%s\", ", name);
    say_quorum(&text, answer);
    say_times(&text, answer);
    cau_text_say(&text,
                 answer->snapshot.enable_soft_reboot ? ", \"enable_soft_reboot\": true" : "");
    cau_text_say(&text, "}");
    say_sites(&text, &answer->snapshot);
    bool good = say_nodes(&text, &answer->snapshot, more == NULL ? NULL : more->conflicts);
    if (more == NULL) {
        say_roles(&text, &answer->snapshot);
    } else {
        cau_text_printf(&text, ",\n%s", more->roles);
    }
    append_other_services(&text, &answer->snapshot.services, more != NULL);
    if (more != NULL && more->placement != NULL) {
        cau_text_printf(&text, ",\n\"placement\": %s", more->placement);
    }
    if (more != NULL && more->resync != NULL) {
        cau_text_printf(&text, ",\n\"storage\": {\"resync\": \"%s\"}", more->resync);
    }
    say_plugins(&text, plugins, plugin_count);
    if (more != NULL) {
        cau_text_printf(&text, ",\n\"updates\": %s", more->updates);
        say_excluded(&text, &answer->snapshot);
    }
    cau_text_say(&text, ",\n\"scripts\": {\"pre\": {}, \"post\": {}}}\n");
    if (!good) {
        cau_text_done(&text);
        return NULL;
    }
    return cau_text_take(&text);
}

struct scenario *capture_scenario(const struct real_answer *answer, char *const *plugins,
                                  uint32_t plugin_count, char **reterr_why)
{
    char *text = capture_text(answer, plugins, plugin_count, NULL, reterr_why);
    struct scenario *scenario = NULL;
    if (text != NULL) {
        char *why = NULL;
        scenario = scenario_read(text, strlen(text), NULL, &why);
        if (scenario == NULL && why != NULL) {
            *reterr_why = xasprintf("cannot work with this cluster: %s", why);
        }
        free(why);
    }
    free(text);
    return scenario;
}
