/* What updates are called: see texts.h.
 *
 * An id is a hash of plug-in and the plug-in's own id, so that two coordinators, and a resumed one,
 * call the same update the same; the rare second update with a hash that is taken gets the next
 * number that is free, and the lines on the disk keep it. */
#define _GNU_SOURCE 1 /* tdestroy */
#include "real-backend/coordinator/texts.h"

#include "core/driver/advisories.h"
#include "core/driver/rows.h"
#include "core/util/alloc.h"
#include "real-backend/node/plugin/plugin.h"
#include "real-backend/protocol/approval.h"

#include <errno.h>
#include <search.h>
#include <stdlib.h>
#include <string.h>

struct known {
    struct wire_update update;
    char *staged_advisories; /* see struct cau_package_change */
    uint64_t id;             /* 0: no entry */
    uint32_t node;           /* CAU_NO_NODE: the entry for all nodes */
    uint8_t plugin;
};

/* What a node's plug-in offered last. */
struct offer {
    uint64_t *updates;
    uint32_t node, count;
    uint8_t plugin;
};

/* Why an update, or (id 0) the node itself, failed last. */
struct failure {
    uint64_t id;
    char *cause, *log;
    uint32_t node;
};

#define CAUSE_MAX 512u  /* bytes */
#define LOG_MAX   4096u /* likewise */

struct pins {
    struct wire_pair *list;
    uint32_t count;
};

struct real_texts {
    void *entries; /* a tree by id and node */
    char *restriction;
    struct strv approved[CAU_PLUGINS_MAX];
    bool approvals_unwritten, allows_missing;
    struct pins pins[CAU_PLUGINS_MAX];
    struct offer *offers;
    size_t offer_count;
    struct failure *failures;
    size_t failure_count;
    void (*append)(void *ctx, const char *line, size_t size);
    void *ctx;
};

/* One line of the file: an update, a pin, what a node was offered, or why a thing failed there. */
struct line {
    uint64_t id; /* of the update; 0 = not an update */
    const char *update, *name, *version, *title, *description;
    const char *pin;         /* a name whose version is `version`; NULL = not a pin */
    const char *cause, *log; /* of a failure; NULL = it is none */
    const char *previous, *advisories;
    const char *staged_advisories;      /* a line of its own */
    const char *restriction, *approved; /* lines of their own */
    const struct ref *offered;
    uint64_t size;
    uint32_t node, offered_count; /* node: CAU_NO_NODE = neither offer nor failure */
    uint8_t plugin;
    bool restart, long_restart_hint, feature_set, cluster_stack, security;
};
struct ref {
    uint64_t id;
};

static const struct cau_field list_ref[] = {NEEDED(struct ref, id, HEX)};
TABLE(static, struct ref, ref);

static const struct cau_field list_line[] = {
    PLAIN(struct line, id, HEX),
    ALWAYS(struct line, plugin, UINT),
    PLAIN(struct line, update, TEXT),
    PLAIN(struct line, name, TEXT),
    PLAIN(struct line, pin, TEXT),
    PLAIN(struct line, version, TEXT),
    PLAIN(struct line, title, TEXT),
    PLAIN(struct line, description, TEXT),
    PLAIN(struct line, previous, TEXT),
    PLAIN(struct line, restriction, TEXT),
    PLAIN(struct line, approved, TEXT),
    PLAIN(struct line, security, BOOL),
    PLAIN(struct line, advisories, TEXT),
    PLAIN(struct line, staged_advisories, TEXT),
    PLAIN(struct line, size, UINT),
    PLAIN(struct line, restart, BOOL),
    PLAIN(struct line, long_restart_hint, BOOL),
    PLAIN(struct line, feature_set, BOOL),
    PLAIN(struct line, cluster_stack, BOOL),
    PLAIN(struct line, node, MAYBE),
    PLAIN(struct line, cause, TEXT),
    PLAIN(struct line, log, TEXT),
    LIST(struct line, offered, ref, offered_count),
};
TABLE(static, struct line, line);

static void say(struct real_texts *texts, const struct line *line)
{
    if (texts->append != NULL) {
        CAU_TEXT(text);
        cau_fields_write(&text, &cau_fields_line, line);
        cau_text_say(&text, "\n");
        texts->append(texts->ctx, text.data, text.size);
    }
}

/* ---- updates ---- */

static uint64_t hash(uint8_t plugin, const char *id)
{
    uint64_t value = (UINT64_C(0xcbf29ce484222325) ^ plugin) * UINT64_C(0x100000001b3);
    for (; *id != '\0'; id++) {
        value = (value ^ (uint8_t)*id) * UINT64_C(0x100000001b3);
    }
    return value == 0 ? 1 : value;
}

static int by_id(const void *a, const void *b)
{
    const struct known *x = a, *y = b;
    uint64_t left = x->id != y->id ? x->id : x->node, right = x->id != y->id ? y->id : y->node;
    return (left > right) - (left < right);
}

static struct known *entry_of(const struct real_texts *texts, uint32_t node, uint64_t id)
{
    struct known **at = tfind(&(struct known){.id = id, .node = node}, &texts->entries, by_id);
    return at == NULL ? NULL : *at;
}

static char *copy_or_null(const char *text)
{
    return text != NULL ? xstrdup(text) : NULL;
}

static void insert(struct real_texts *texts, uint32_t node, uint64_t id, uint8_t plugin,
                   const struct wire_update *update)
{
    struct known *entry = xcalloc(1, sizeof *entry);
    entry->id = id;
    entry->plugin = plugin;
    entry->node = node;
    entry->update = *update;
    entry->update.id = xstrdup(update->id);
    entry->update.name = xstrdup(wire_text(update->name));
    entry->update.version = xstrdup(wire_text(update->version));
    entry->update.title = xstrdup(wire_text(update->title));
    entry->update.description = xstrdup(wire_text(update->description));
    entry->update.previous = copy_or_null(node != CAU_NO_NODE ? update->previous : NULL);
    entry->update.undo_obstacle = copy_or_null(node != CAU_NO_NODE ? update->undo_obstacle : NULL);
    entry->update.advisories = copy_or_null(update->advisories);
    entry->update.log = NULL;
    entry->update.error = 0;
    entry->update.outcome = 0;
    if (tsearch(entry, &texts->entries, by_id) == NULL) {
        out_of_memory();
    }
    say(texts, &(struct line){.id = id,
                              .plugin = plugin,
                              .update = entry->update.id,
                              .name = entry->update.name,
                              .version = entry->update.version,
                              .title = entry->update.title,
                              .description = entry->update.description,
                              .size = update->size,
                              .node = node,
                              .previous = entry->update.previous,
                              .security = update->security,
                              .advisories = update->advisories,
                              .restart = update->restart,
                              .long_restart_hint = update->long_restart_hint,
                              .feature_set = update->feature_set,
                              .cluster_stack = update->cluster_stack});
}

uint64_t real_texts_add(struct real_texts *texts, uint8_t plugin, const struct wire_update *update)
{
    uint64_t id = hash(plugin, update->id);
    for (;; id = id == UINT64_MAX ? 1 : id + 1) {
        const struct known *entry = entry_of(texts, CAU_NO_NODE, id);
        if (entry == NULL) {
            insert(texts, CAU_NO_NODE, id, plugin, update);
            return id;
        }
        if (entry->plugin == plugin && strcmp(entry->update.id, update->id) == 0) {
            return id;
        }
    }
}

const struct wire_update *real_texts_get(const struct real_texts *texts, uint64_t id)
{
    const struct known *entry = entry_of(texts, CAU_NO_NODE, id);
    return entry == NULL ? NULL : &entry->update;
}

void real_texts_add_for_node(struct real_texts *texts, uint32_t node, uint64_t id,
                             const struct wire_update *update)
{
    if (update->previous != NULL && entry_of(texts, node, id) == NULL) {
        insert(texts, node, id, entry_of(texts, CAU_NO_NODE, id)->plugin, update);
    }
}

void real_texts_add_staged_advisories(struct real_texts *texts, uint32_t node, uint64_t id,
                                      const char *advisories)
{
    struct known *entry = entry_of(texts, node, id);
    if (advisories != NULL && entry != NULL && entry->staged_advisories == NULL &&
        !streq(entry->update.advisories, advisories)) {
        entry->staged_advisories = xstrdup(advisories);
        say(texts, &(struct line){.id = id, .node = node, .staged_advisories = advisories});
    }
}

const struct wire_update *real_texts_get_for_node(const struct real_texts *texts, uint32_t node,
                                                  uint64_t id)
{
    const struct known *entry = entry_of(texts, node, id);
    return entry != NULL ? &entry->update : real_texts_get(texts, id);
}

/* ---- approvals ---- */

void real_texts_restrict(struct real_texts *texts, const char *digest)
{
    if (streq(texts->restriction, digest)) {
        return;
    }
    for (size_t i = 0; i < CAU_PLUGINS_MAX; i++) {
        strv_clear(&texts->approved[i]);
    }
    cau_replace(&texts->restriction, xstrdup(digest));
    texts->approvals_unwritten = texts->append == NULL;
    say(texts, &(struct line){.restriction = digest, .node = CAU_NO_NODE});
}

const char *real_texts_restriction(const struct real_texts *texts)
{
    return texts->restriction;
}

void real_texts_approve(struct real_texts *texts, uint8_t plugin, const char *id)
{
    if (!strv_contains(&texts->approved[plugin], id)) {
        strv_add(&texts->approved[plugin], id);
        say(texts, &(struct line){.plugin = plugin, .approved = id, .node = CAU_NO_NODE});
    }
}

void real_texts_allow_missing(struct real_texts *texts)
{
    texts->allows_missing = true;
}

bool real_texts_allows_missing(const struct real_texts *texts)
{
    return texts->allows_missing;
}

const struct strv *real_texts_approved(const struct real_texts *texts, uint8_t plugin)
{
    return &texts->approved[plugin];
}

bool real_texts_is_approved(const struct real_texts *texts, uint8_t plugin,
                            const struct wire_update *update)
{
    /* apt's ids have no architecture, but its scan has applied the patterns already. */
    return texts->restriction == NULL ||
           approval_allows(&texts->approved[plugin], update->id, true) ||
           streq(update->id, PKG_RESTART_ID) ||
           (update->previous != NULL && streq(update->previous, update->version));
}

void real_texts_prepare_scan(const struct real_texts *texts, uint8_t plugin,
                             struct wire_request *request)
{
    request->packages.only_approved = texts->restriction != NULL;
    request->packages.allow_missing = texts->allows_missing;
    request->packages.approved = (const char *const *)texts->approved[plugin].list;
    request->packages.approved_count = texts->approved[plugin].count;
}

static void write_approvals(struct real_texts *texts)
{
    say(texts, &(struct line){.restriction = texts->restriction, .node = CAU_NO_NODE});
    for (uint8_t plugin = 0; plugin < CAU_PLUGINS_MAX; plugin++) {
        const struct strv *ids = &texts->approved[plugin];
        for (uint32_t i = 0; i < ids->count; i++) {
            say(texts,
                &(struct line){.plugin = plugin, .approved = ids->list[i], .node = CAU_NO_NODE});
        }
    }
    texts->approvals_unwritten = false;
}

/* ---- pins ---- */

const char *real_texts_pin(struct real_texts *texts, uint8_t plugin, const char *name,
                           const char *version)
{
    struct pins *pins = &texts->pins[plugin];
    for (uint32_t i = 0; i < pins->count; i++) {
        if (strcmp(pins->list[i].name, name) == 0) {
            return pins->list[i].value;
        }
    }
    struct wire_pair *pin = ARRAY_APPEND(pins->list, pins->count);
    *pin = (struct wire_pair){.name = xstrdup(name), .value = xstrdup(version)};
    say(texts,
        &(struct line){.plugin = plugin, .pin = name, .version = version, .node = CAU_NO_NODE});
    return pin->value;
}

uint32_t real_texts_pins(const struct real_texts *texts, uint8_t plugin,
                         const struct wire_pair **ret)
{
    *ret = texts->pins[plugin].list;
    return texts->pins[plugin].count;
}

/* ---- offers ---- */

static struct offer *offer_of(const struct real_texts *texts, uint32_t node, uint8_t plugin)
{
    for (size_t i = 0; i < texts->offer_count; i++) {
        if (texts->offers[i].node == node && texts->offers[i].plugin == plugin) {
            return &texts->offers[i];
        }
    }
    return NULL;
}

void real_texts_offer(struct real_texts *texts, uint32_t node, uint8_t plugin,
                      const uint64_t *updates, uint32_t count)
{
    struct offer *offer = offer_of(texts, node, plugin);
    if (offer == NULL) {
        offer = ARRAY_APPEND(texts->offers, texts->offer_count);
        *offer = (struct offer){.node = node, .plugin = plugin};
    } else if (offer->count == count &&
               (count == 0 || memcmp(offer->updates, updates, count * sizeof *updates) == 0)) {
        return;
    }
    CAU_OWNED struct ref *refs = xcalloc(count, sizeof *refs);
    offer->updates = xreallocarray(offer->updates, count, sizeof *updates);
    offer->count = count;
    for (uint32_t i = 0; i < count; i++) {
        offer->updates[i] = updates[i];
        refs[i].id = updates[i];
    }
    say(texts,
        &(struct line){.plugin = plugin, .node = node, .offered = refs, .offered_count = count});
}

uint32_t real_texts_offered(const struct real_texts *texts, uint32_t node, uint8_t plugin,
                            const uint64_t **ret)
{
    const struct offer *offer = offer_of(texts, node, plugin);
    *ret = offer == NULL ? NULL : offer->updates;
    return offer == NULL ? 0 : offer->count;
}

/* ---- failures ---- */

bool real_texts_fit(const struct wire_update *update)
{
    const char *const words[] = {update->id, update->name, update->version, update->title,
                                 update->previous};
    const char *const texts[] = {update->description, update->log, update->undo_obstacle};
    bool fit = wire_text(update->id)[0] != '\0' &&
               strlen(wire_text(update->advisories)) <= CAU_ADVISORIES_MAX;
    for (size_t i = 0; i < ARRAY_SIZE(words); i++) {
        fit = fit && strlen(wire_text(words[i])) <= PLUGIN_WORD_MAX;
    }
    for (size_t i = 0; i < ARRAY_SIZE(texts); i++) {
        fit = fit && strlen(wire_text(texts[i])) <= PLUGIN_TEXT_MAX;
    }
    return fit;
}

/* The text's first bytes, whole characters only. */
static char *cut(const char *text, size_t max)
{
    size_t size = strlen(wire_text(text));
    if (size > max) {
        for (size = max; size > 0 && ((uint8_t)text[size] & 0xc0) == 0x80;) {
            size--;
        }
    }
    return xstrndup(wire_text(text), size);
}

static struct failure *failure_of(const struct real_texts *texts, uint32_t node, uint64_t id)
{
    for (size_t i = 0; i < texts->failure_count; i++) {
        if (texts->failures[i].node == node && texts->failures[i].id == id) {
            return &texts->failures[i];
        }
    }
    return NULL;
}

void real_texts_failed(struct real_texts *texts, uint32_t node, uint64_t id, const char *cause,
                       const char *log)
{
    struct failure *failure = failure_of(texts, node, id);
    if (failure == NULL) {
        failure = ARRAY_APPEND(texts->failures, texts->failure_count);
    }
    free(failure->cause);
    free(failure->log);
    *failure = (struct failure){
        .id = id, .node = node, .cause = cut(cause, CAUSE_MAX), .log = cut(log, LOG_MAX)};
    say(texts,
        &(struct line){.id = id, .node = node, .cause = failure->cause, .log = failure->log});
}

void real_texts_failure(const struct cau_names *self, uint32_t node, uint64_t id,
                        const char **ret_cause, const char **ret_log)
{
    const struct failure *failure = failure_of(self->data, node, id);
    *ret_cause = failure == NULL ? "" : failure->cause;
    *ret_log = failure == NULL ? "" : failure->log;
}

/* ---- lines ---- */

void real_texts_on_line(struct real_texts *texts,
                        void (*append)(void *ctx, const char *line, size_t size), void *ctx)
{
    texts->append = append;
    texts->ctx = ctx;
    if (texts->approvals_unwritten) {
        write_approvals(texts);
    }
}

static void take_offer(struct real_texts *texts, const struct line *line)
{
    CAU_OWNED uint64_t *updates = xcalloc(line->offered_count, sizeof *updates);
    for (uint32_t i = 0; i < line->offered_count; i++) {
        updates[i] = line->offered[i].id;
    }
    real_texts_offer(texts, line->node, line->plugin, updates, line->offered_count);
}

/* Returns false when the line is of no known kind. */
static bool take_line(struct real_texts *texts, const struct line *line)
{
    if (line->plugin >= CAU_PLUGINS_MAX) {
        return false;
    }
    if (line->id != 0 && line->update != NULL) {
        struct wire_update update = {.id = line->update,
                                     .name = line->name,
                                     .version = line->version,
                                     .title = line->title,
                                     .description = line->description,
                                     .size = line->size,
                                     .previous = line->previous,
                                     .security = line->security,
                                     .advisories = line->advisories,
                                     .restart = line->restart,
                                     .long_restart_hint = line->long_restart_hint,
                                     .feature_set = line->feature_set,
                                     .cluster_stack = line->cluster_stack};
        if (entry_of(texts, line->node, line->id) == NULL) {
            insert(texts, line->node, line->id, line->plugin, &update);
        }
        return true;
    }
    if (line->staged_advisories != NULL) {
        real_texts_add_staged_advisories(texts, line->node, line->id, line->staged_advisories);
        return true;
    }
    if (line->restriction != NULL) {
        real_texts_restrict(texts, line->restriction);
        texts->approvals_unwritten = false;
        return true;
    }
    if (line->approved != NULL) {
        real_texts_approve(texts, line->plugin, line->approved);
        return true;
    }
    if (line->pin != NULL && line->version != NULL) {
        real_texts_pin(texts, line->plugin, line->pin, line->version);
        return true;
    }
    if (line->node != CAU_NO_NODE && line->cause != NULL) {
        real_texts_failed(texts, line->node, line->id, line->cause, line->log);
        return true;
    }
    if (line->node != CAU_NO_NODE) {
        take_offer(texts, line);
        return true;
    }
    return false;
}

static bool read_line(struct real_texts *texts, const char *text, size_t size, char **reterr_why)
{
    struct cau_json json;
    CAU_AT_END(cau_pool_done) struct cau_pool pool = {0};
    struct line line;
    cau_json_init(&json, text, size);
    bool read =
        cau_fields_read(&json, &cau_fields_line, &line, &pool, UINT32_MAX) && cau_json_end(&json);
    if (!read) {
        *reterr_why = cau_json_sentence(&json);
    } else if (!take_line(texts, &line)) {
        *reterr_why = xasprintf("must be an update, a pin, an offer or a failure");
        read = false;
    }
    return read;
}

int real_texts_read(struct real_texts *texts, const char *data, size_t size, char **reterr_why)
{
    void (*append)(void *, const char *, size_t) = texts->append;
    uint32_t number = 1;
    int rc = 0;
    texts->append = NULL; /* they are written already */
    for (const char *at = data, *end = data + size; rc == 0 && at < end; number++) {
        const char *stop = memchr(at, '\n', (size_t)(end - at));
        size_t length = stop == NULL ? (size_t)(end - at) : (size_t)(stop - at);
        CAU_OWNED char *why = NULL;
        if (length > 0 && !read_line(texts, at, length, &why)) {
            *reterr_why = xasprintf("line %u: %s", number, why);
            rc = -EINVAL;
        }
        at += length + 1;
    }
    texts->append = append;
    return rc;
}

void real_texts_of(const struct cau_names *self, uint64_t id, const char **ret_name,
                   const char **ret_title, const char **ret_description)
{
    const struct wire_update *update = real_texts_get(self->data, id);
    *ret_name = update == NULL ? "" : update->id;
    *ret_title = update == NULL ? "" : update->title;
    *ret_description = update == NULL ? "" : update->description;
}

static void describe_package(const struct cau_names *self, uint32_t node, uint64_t id,
                             struct cau_package_change *ret)
{
    const struct wire_update *update = real_texts_get_for_node(self->data, node, id);
    if (update != NULL && *update->name != '\0' &&
        (*update->version != '\0' || update->previous != NULL)) {
        *ret = (struct cau_package_change){.name = update->name,
                                           .description = update->description,
                                           .previous = update->previous,
                                           .version = update->version,
                                           .undo_obstacle = update->undo_obstacle,
                                           .size = update->size,
                                           .security = update->security,
                                           .advisories = update->advisories,
                                           .restart = update->restart};
        const struct known *entry = entry_of(self->data, node, id);
        ret->staged_advisories = entry != NULL ? entry->staged_advisories : NULL;
    }
}

void real_texts_attach(const struct real_texts *texts, struct cau_names *names)
{
    names->update = real_texts_of;
    names->failure = real_texts_failure;
    names->package = describe_package;
    names->data = texts;
}

/* ---- life ---- */

struct real_texts *real_texts_new(void)
{
    return xcalloc(1, sizeof(struct real_texts));
}

static void free_text(const char *text)
{
    free((void *)(uintptr_t)text);
}

static void free_entry(void *node)
{
    struct known *entry = node;
    free_text(entry->update.id);
    free_text(entry->update.name);
    free_text(entry->update.version);
    free_text(entry->update.title);
    free_text(entry->update.description);
    free_text(entry->update.previous);
    free_text(entry->update.undo_obstacle);
    free_text(entry->update.advisories);
    free(entry->staged_advisories);
    free(entry);
}

void real_texts_free(struct real_texts *texts)
{
    if (texts == NULL) {
        return;
    }
    tdestroy(texts->entries, free_entry);
    for (size_t i = 0; i < CAU_PLUGINS_MAX; i++) {
        for (uint32_t k = 0; k < texts->pins[i].count; k++) {
            free_text(texts->pins[i].list[k].name);
            free_text(texts->pins[i].list[k].value);
        }
        free(texts->pins[i].list);
        strv_clear(&texts->approved[i]);
    }
    for (size_t i = 0; i < texts->offer_count; i++) {
        free(texts->offers[i].updates);
    }
    for (size_t i = 0; i < texts->failure_count; i++) {
        free(texts->failures[i].cause);
        free(texts->failures[i].log);
    }
    free(texts->failures);
    free(texts->offers);
    free(texts->restriction);
    free(texts);
}
