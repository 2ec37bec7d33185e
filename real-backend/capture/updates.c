/* See updates.h. An update that several nodes want is one: what it is called says which. */
#include "real-backend/capture/updates.h"

#include "real-backend/capture/incidents.h"
#include "real-backend/capture/scenario.h"
#include "real-backend/coordinator/ask_each.h"
#include "real-backend/coordinator/marks/marks.h"

#include <stdlib.h>
#include <string.h>

#define SCAN_MS 300000 /* a node's package lists may have to be fetched first */
#define INSTALL "5s"   /* of one package among many; a run of its own tells better */

struct update {
    char *id;
    const char *plugin;
    uint64_t size;
    bool restart, cluster_stack;
    bool *nodes; /* by node of the snapshot */
    bool offered;
    bool suspect;         /* by a mark that does not know its suspects */
    uint32_t position;    /* in the store of incidents, or beyond its end */
    struct strv replaces; /* the ids of suspects */
};

struct asking {
    struct asking_all *all;
    uint32_t node;
    char *why;
    char *manager; /* the plug-in of its package manager; NULL: not known */
};

struct asking_all {
    struct marks marks;
    const struct snapshot *snapshot;
    struct capture_members *members;
    const char *plugin, *first; /* that is asked, and that was asked first */
    const struct real_texts *approved;
    const struct capture_subject *subject;
    struct cau_text *notes;
    uint8_t plugin_index;
    struct update *updates;
    uint32_t count;
};

void capture_members_init(struct capture_members *ret, const struct snapshot *snapshot)
{
    *ret = (struct capture_members){snapshot, xcalloc(snapshot->node_count + 1, sizeof *ret->list)};
}

void capture_members_clear(struct capture_members *members)
{
    for (uint32_t i = 0; i < members->snapshot->node_count; i++) {
        free(members->list[i].replication);
    }
    free(members->list);
}

static void store_report(struct capture_members *members, uint32_t node,
                         const struct wire_node *report)
{
    cau_replace(&members->list[node].replication, xstrdup(wire_text(report->replication)));
    members->list[node].sbd_delay_ms = (cau_msec)report->sbd_delay_ms;
    members->list[node].sbd_lost = *wire_text(report->sbd) != '\0';
    members->list[node].runs_newest_kernel =
        *wire_text(report->waiting_kernel) != '\0' ? CAU_FACT_BAD : CAU_FACT_GOOD;
}

const char *capture_members_replication(const void *ctx, const char *node)
{
    const struct capture_members *members = ctx;
    const struct snapshot_node *found = snapshot_find_node(members->snapshot, node);
    return found != NULL ? members->list[found - members->snapshot->nodes].replication : NULL;
}

/* As a scenario may have it: letters, digits and ._-+~:@. Two plug-ins may call theirs alike. */
char *capture_update_id(const char *first_plugin, const char *plugin, const char *update)
{
    static const char others[] = "._-+~:@";
    bool other = strcmp(plugin, first_plugin) != 0;
    char *id = xasprintf("%s%s%s", other ? plugin : "", other ? ":" : "", update);
    for (char *at = id; *at != '\0'; at++) {
        bool plain = (*at >= 'a' && *at <= 'z') || (*at >= 'A' && *at <= 'Z') ||
                     (*at >= '0' && *at <= '9') || strchr(others, *at) != NULL;
        *at = plain ? *at : *at == '=' ? ':' : '_';
    }
    return id;
}

static struct update *update_of(struct asking_all *all, const struct wire_update *update)
{
    char *id = capture_update_id(all->first, all->plugin, wire_text(update->id));
    for (uint32_t i = 0; i < all->count; i++) {
        if (strcmp(all->updates[i].id, id) == 0) {
            free(id);
            return &all->updates[i];
        }
    }
    bool *nodes = xcalloc(all->snapshot->node_count, sizeof *nodes);
    struct cau_update judged = {0};
    marks_judge_offer(&all->marks, (struct cau_retry){0}, NULL, all->plugin, update, &judged);
    STRV replaces = {0};
    for (uint32_t i = 0; i < all->count; i++) {
        uint32_t position = all->updates[i].position;
        if (position < all->marks.update_count &&
            suspect_is_older(&all->marks.updates[position], update->name, update->version)) {
            strv_add(&replaces, all->updates[i].id);
        }
    }
    struct update *added = ARRAY_APPEND(all->updates, all->count);
    *added = (struct update){.id = id,
                             .plugin = all->plugin,
                             .nodes = nodes,
                             .suspect = judged.suspect,
                             .position = marks_find_update(&all->marks, all->plugin, update)};
    strv_add_all(&added->replaces, &replaces);
    return added;
}

static void list_offer(struct asking_all *all, const struct wire_update *offer, uint32_t node)
{
    struct cau_update judged = {0};
    marks_judge_offer(&all->marks, (struct cau_retry){0}, NULL, all->plugin, offer, &judged);
    CAU_TEXT(text);
    struct json_writer json = {.out = &text};
    json_begin_object(&json, NULL);
    json_put_string(&json, "UpdateId", wire_text(offer->id));
    json_put_string(&json, "PackageName", *wire_text(offer->name) != '\0' ? offer->name : NULL);
    json_put_string(&json, "UndoObstacle", offer->undo_obstacle);
    json_put_bool(&json, "Security", offer->security);
    json_put_bool(&json, "RebootExpected", offer->restart);
    json_put_bool(&json, "Suspect", judged.suspect);
    json_begin_array(&json, "Nodes");
    json_put_string(&json, NULL, all->snapshot->nodes[node].name);
    json_end(&json);
    json_end(&json);
    cJSON_AddItemToArray(all->subject->offers, xcheck(cJSON_Parse(text.data)));
}

static void add_offer(struct asking_all *all, const struct wire_update *offer, uint32_t node)
{
    struct update *update = update_of(all, offer);
    if (!update->offered) {
        update->size = offer->size;
        update->cluster_stack = offer->cluster_stack;
    }
    update->restart |= offer->restart; /* a scenario has one value for all nodes */
    update->offered = update->nodes[node] = true;
    if (all->subject->offers != NULL) {
        list_offer(all, offer, node);
    }
}

/* Lists the suspects of the present plug-in, even if no node is offered them. They precede the
 * updates that replace them. */
static void add_suspects(struct asking_all *all)
{
    for (uint32_t i = 0; i < all->marks.update_count; i++) {
        const struct suspect *one = &all->marks.updates[i];
        if (cau_incident_of(all->marks.store, i) != NULL && streq(one->plugin, all->plugin)) {
            update_of(all, &(struct wire_update){
                               .id = one->id, .name = one->name, .version = one->version});
        }
    }
}

/* Fails the scan if a plug-in offers another version in place of a pinned one. */
static void check_unapproved(struct asking *asking, const struct wire_update *update)
{
    const struct wire_pair *pins;
    uint32_t count = real_texts_pins(asking->all->approved, asking->all->plugin_index, &pins);
    for (uint32_t i = 0; i < count && asking->why == NULL; i++) {
        if (streq(pins[i].name, update->name) && !streq(pins[i].value, update->previous)) {
            asking->why = real_texts_allows_missing(asking->all->approved)
                              ? NULL
                              : xasprintf("%s is offered instead of version %s",
                                          wire_text(update->id), pins[i].value);
        } else if (streq(pins[i].name, update->name)) {
            cau_text_printf(asking->all->notes, CAPTURE_INSTALLED_NOTE,
                            asking->all->snapshot->nodes[asking->node].name, pins[i].name,
                            pins[i].value);
        }
    }
}

/* The scan's `name` asks for such notes. */
static void list_program(const struct asking *asking, const struct wire_said *note)
{
    const struct capture_subject *subject = asking->all->subject;
    const char *blank = strchr(wire_text(note->text), ' ');
    if (subject->programs != NULL && streq(note->name, subject->scans->name) && blank != NULL) {
        CAU_OWNED char *digest = xstrndup(note->text, (size_t)(blank - note->text));
        cJSON *program = xcheck(cJSON_CreateObject());
        cJSON_AddStringToObject(program, "Node", asking->all->snapshot->nodes[asking->node].name);
        cJSON_AddStringToObject(program, "Path", blank + 1);
        cJSON_AddStringToObject(program, "Digest", digest);
        cJSON_AddItemToArray(subject->programs, program);
    }
}

static void take(void *ctx, const struct wire_said *said)
{
    struct asking *asking = ctx;
    const struct real_texts *approved = asking->all->approved;
    if (said->kind == WIRE_UPDATE &&
        (approved == NULL ||
         real_texts_is_approved(approved, asking->all->plugin_index, &said->update))) {
        add_offer(asking->all, &said->update, asking->node);
    } else if (said->kind == WIRE_UPDATE) {
        check_unapproved(asking, &said->update);
    } else if (said->kind == WIRE_NOTE) {
        list_program(asking, said);
    } else if (said->kind == WIRE_LOOKED) {
        store_report(asking->all->members, asking->node, &said->look.node);
        cau_replace(&asking->manager, xstrdup(wire_usual_plugin(&said->look.node)));
    } else if (said->kind == WIRE_END && said->code != CAU_RC_OK && asking->why == NULL) {
        asking->why = xstrdup(wire_text(said->text));
    }
}

static void say_update(struct cau_text *text, const struct asking_all *all, uint32_t index)
{
    const struct update *update = &all->updates[index];
    struct json_writer json = capture_begin_row(text);
    json_put_string(&json, "id", update->id);
    json_put_string(&json, "plugin", update->plugin);
    json_put_string(&json, "install", INSTALL);
    if (update->size > 0) {
        json_put_uint(&json, "size", update->size);
    }
    if (update->cluster_stack) {
        json_put_bool(&json, "cluster_stack", true);
    }
    if (update->position < all->marks.update_count) {
        capture_put_suspect(&json, &all->marks, update->position);
    } else if (update->suspect) {
        json_put_bool(&json, "suspect", true);
    }
    if (!update->offered) {
        json_put_string(&json, "withdrawn", "0s");
    }
    if (update->replaces.count > 0) {
        json_put_strings(&json, "replaces", &update->replaces);
    }
    if (update->restart) {
        json_put_bool(&json, "restart", true);
    }
    json_begin_array(&json, "nodes");
    for (uint32_t i = 0; i < all->snapshot->node_count; i++) {
        if (update->nodes[i]) {
            json_put_string(&json, NULL, all->snapshot->nodes[i].name);
        }
    }
    json_end(&json);
    json_end(&json);
}

static void note_mixed(const struct snapshot *snapshot, const struct asking *asking, uint32_t count,
                       const char *plugin, struct cau_text *notes)
{
    const struct asking *first = NULL;
    for (const struct asking *one = asking; one < asking + count; one++) {
        first = first == NULL && one->manager != NULL ? one : first;
        if (one->manager != NULL && strcmp(one->manager, first->manager) != 0) {
            cau_text_printf(
                notes,
                "mixed distributions: %s uses %s and %s uses %s. Only the updates of %s "
                "are described, and a run must leave one kind out with --exclude\n",
                snapshot->nodes[first->node].name, first->manager, snapshot->nodes[one->node].name,
                one->manager, plugin);
            return;
        }
    }
}

/* What one plug-in finds on the members that are up. */
static void ask(struct asking_all *all, const struct capture_subject *subject,
                const struct wire_request *scan, struct cau_text *notes)
{
    const struct snapshot *snapshot = all->snapshot;
    CAU_OWNED struct asking *asking = xcalloc(snapshot->node_count, sizeof *asking);
    CAU_OWNED struct real_asked *asked = xcalloc(snapshot->node_count, sizeof *asked);
    const struct wire_request requests[] = {*scan, {.verb = WIRE_LOOK}};
    uint32_t count = 0;
    all->plugin = scan->plugin;
    all->plugin_index = (uint8_t)(scan - subject->scans);
    add_suspects(all);
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        const struct snapshot_node *node = &snapshot->nodes[i];
        if (node->facts.member && node->facts.kind == CAU_KIND_MEMBER &&
            (subject->unscanned == NULL || !strv_contains(subject->unscanned, node->name))) {
            asking[count] = (struct asking){.all = all, .node = i};
            asked[count] = (struct real_asked){
                .destination = real_cluster_destination(subject->cluster, node->name),
                .requests = requests,
                .request_count = scan == subject->scans ? 2 : 1,
                .said = take,
                .ctx = &asking[count]};
            count++;
        }
    }
    if (count > 0) {
        real_ask_each(subject->cluster, asked, count, SCAN_MS);
        note_mixed(snapshot, asking, count, scan->plugin, notes);
    }
    for (uint32_t i = 0; i < count; i++) {
        if (!asked[i].answered || asking[i].why != NULL) {
            if (subject->scan_failures != NULL) {
                cau_replace(&subject->scan_failures[asking[i].node],
                            xstrdup(asking[i].why != NULL ? asking[i].why : "it did not answer"));
            }
            cau_text_printf(
                notes, "updates: none for node %s, because it could not be scanned%s%s%s\n",
                snapshot->nodes[asking[i].node].name, asking[i].why == NULL ? "" : " (",
                asking[i].why == NULL ? "" : asking[i].why, asking[i].why == NULL ? "" : ")");
        }
        free(asking[i].why);
        free(asking[i].manager);
    }
}

char *capture_updates(const struct capture_subject *subject, struct capture_members *members,
                      struct cau_text *notes)
{
    struct asking_all all = {.snapshot = &subject->answer->snapshot,
                             .members = members,
                             .subject = subject,
                             .notes = notes,
                             .approved = subject->approved,
                             .first = subject->scans[0].plugin};
    marks_adopt(&all.marks, all.snapshot);
    for (uint32_t i = 0; i < subject->scan_count; i++) {
        ask(&all, subject, &subject->scans[i], notes);
    }
    if (all.count > 0) {
        cau_text_say(notes, "time to install an update: " INSTALL " each\n");
    }
    CAU_TEXT(text);
    cau_text_say(&text, "[");
    for (uint32_t i = 0; i < all.count; i++) {
        say_update(&text, &all, i);
        free(all.updates[i].id);
        free(all.updates[i].nodes);
        strv_clear(&all.updates[i].replaces);
    }
    free(all.updates);
    marks_clear(&all.marks);
    cau_text_say(&text, "]");
    return cau_text_take(&text);
}

char *capture_updates_assumed(const char *plugin, struct cau_text *notes)
{
    cau_text_say(notes, "updates: one for each node, which requires a restart\n");
    return xasprintf(
        "[\n    {\"id\": \"assumed\", \"title\": \"An update that restarts the node\", "
        "\"plugin\": \"%s\", \"install\": \"1m\", \"restart\": true}]",
        plugin);
}
