/* The note that a drain leaves on its node: how the services were just before. It is a node
 * attribute, so a successor finds it. Its words are separated by blanks:
 *
 *     RUNID              first: the run that wrote it
 *     @N                 higher for a later drain of that run
 *     NAME/R/P/C/HOSTS   a service that the drain touches: running, promoted and promotable
 *                        instances and, for a clone or bundle, their hosts, separated by commas
 *     +NAME/OWN/NODES    follows that for a clone or bundle. OWN is this node's instance:
 *                        r running, p promoted, s scored, b behind. NODES are the hosts whose
 *                        replica could not be promoted, and other nodes that may get an
 *                        instance of their own back
 *     !NAME/COUNT/TIME   it could not start on this node: cau_failures, with seconds
 *     ~NAME/COUNT/TIME   it had other failures on record there
 *     *DIGESTS           four hexadecimal digits for each guarded service that existed
 *     %NODE=TIME,...     the latest live migration that each node had on record, in seconds
 *     -NAME/f            it was down. Without /f, as in older releases, its failures were not noted
 *     =NAME              its replication had been measured in this run
 *     #NAME/p            this node's copy was held back (enum cau_hold); with /p, beside a primary
 *     ^KIND:NAME=STATE   the node's baseline: see readings.h and capabilities.h
 *
 * Older releases neither write nor read the words with @, +, *, %, =, # and ^, nor COUNT and TIME.
 * Version 0.7.0 also wrote words with :, ? and ., which are ignored. */
#include "real-backend/coordinator/guard.h"

#include "core/caucus.h"
#include "core/driver/words.h"
#include "core/util/owned.h"
#include "real-backend/coordinator/capabilities.h"
#include "real-backend/coordinator/marks/marks.h"
#include "real-backend/coordinator/replication.h"
#include "real-backend/coordinator/services/copies.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char instance_letters[] = "rpsb"; /* the bits of enum cau_instance, lowest first */

/* ---- printing ---- */

static bool is_placed_alike(const struct service *a, const struct service *b)
{
    bool alike = a != NULL && b != NULL && a->instance_count == b->instance_count;
    for (uint32_t i = 0; alike && i < a->instance_count; i++) {
        const struct service_instance *other = service_instance_on(b, a->instances[i].host);
        alike = other != NULL && other->role == a->instances[i].role;
    }
    return alike;
}

static bool is_touched(const struct guard *guard, const struct service *service, const char *node,
                       const struct services *after)
{
    return service_instance_on(service, node) != NULL ||
           (after != NULL &&
            !is_placed_alike(services_find(&guard->snapshot->planned, service->name),
                             services_find(after, service->name)));
}

static void append_list(struct cau_text *text, const struct cau_text *list)
{
    if (list->size > 0) {
        cau_text_printf(text, "/%s", list->data);
    }
}

static void append_service(const struct guard *guard, uint32_t node, uint32_t index,
                           struct cau_text *text)
{
    const struct snapshot *snapshot = guard->snapshot;
    const struct service *service = &snapshot->services.list[index];
    const struct service *next = services_find(&snapshot->planned, service->name);
    size_t words = CAU_LEVELS_COUNT(snapshot->node_count);
    CAU_OWNED struct cau_levels *planned = xcalloc(words, sizeof *planned),
                                *levels = xcalloc(words, sizeof *levels);
    for (uint32_t i = 0; service->kind != SERVICE_PLAIN && i < snapshot->node_count; i++) {
        if (service_instance_on(next, snapshot->nodes[i].name) != NULL) {
            cau_levels_add(planned, i, CAU_HOST_READY);
        }
    }
    struct cau_hosts all = guard_hosts(guard, index);
    struct cau_service_note note = cau_hosts_note(&all, node, planned, levels);
    if (note.counts.running == 0) {
        return;
    }
    if (patroni_is_replica_only(
            patroni_find_member(&snapshot->patroni, snapshot->nodes[node].copy))) {
        note.own |= CAU_INSTANCE_BEHIND; /* so it need only run again */
    }
    CAU_TEXT(hosts);
    CAU_TEXT(lacking);
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        enum cau_host_level level = cau_levels_get(levels, i);
        if (level >= CAU_HOST_RUNNING) {
            cau_text_item(&hosts, ",", "%s", snapshot->nodes[i].name);
        }
        if (level == CAU_HOST_PENDING || level == CAU_HOST_RUNNING) {
            cau_text_item(&lacking, ",", "%s", snapshot->nodes[i].name);
        }
    }
    cau_text_printf(text, " %s/%u/%u/%u", service->name, note.counts.running, note.counts.promoted,
                    note.counts.ready);
    if (service->kind == SERVICE_PLAIN) {
        return;
    }
    append_list(text, &hosts);
    cau_text_printf(text, " +%s/", service->name);
    for (uint32_t bit = 0; instance_letters[bit] != '\0'; bit++) {
        if (note.own & 1u << bit) {
            cau_text_printf(text, "%c", instance_letters[bit]);
        }
    }
    append_list(text, &lacking);
}

static uint32_t next_sequence(const struct guard *guard)
{
    uint32_t last = 0;
    for (uint32_t i = 0; i < guard->snapshot->node_count; i++) {
        last = guard->notes[i].sequence > last ? guard->notes[i].sequence : last;
    }
    return last + 1;
}

/* A retry keeps the first attempt's baseline, or else a loss would pass for an old fault. */
static void append_baseline(const struct guard *guard, uint32_t node, struct cau_text *text)
{
    const struct readings *first = &guard->notes[node].baseline;
    readings_print(first->count > 0 ? first : &capabilities_measurements(guard, node)->baseline,
                   text);
}

/* If two names have the same digest, a new service is judged like one that existed. */
static void print_digest(char digits[5], const struct service *service)
{
    snprintf(digits, 5, "%04x", cau_service_id(service->name) & 0xffffu);
}

static void append_digests(const struct services *services, struct cau_text *text)
{
    cau_text_say(text, " *");
    for (uint32_t i = 0; i < services->count; i++) {
        char digits[5];
        print_digest(digits, &services->list[i]);
        cau_text_say(text, services->list[i].guarded ? digits : "");
    }
}

static uint32_t count_hosts(const struct snapshot *snapshot, const struct service *service)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        count += !snapshot_is_banned(snapshot, service, snapshot->nodes[i].name);
    }
    return count;
}

static void append_failures(const struct guard *guard, uint32_t index, const char *node,
                            struct cau_text *text)
{
    const struct service *service = &guard->snapshot->services.list[index];
    const struct service_instance *own = service_instance_on(service, node);
    uint8_t instance = own != NULL ? guard_describe_instance(guard, service, own) : 0;
    struct cau_failures noted =
        cau_note_failures(&guard->rows[index], instance, guard_failures(service, node));
    if (mark_has_service(marks_find(guard->rules->marks, node), service->name)) {
        noted = cau_note_failures_if_marked(&guard->rows[index], instance,
                                            count_hosts(guard->snapshot, service), noted);
    }
    if (noted.kind != CAU_FAILURE_NONE) {
        cau_text_printf(text, " %c%s/%u/%lld", noted.kind == CAU_FAILURE_START ? '!' : '~',
                        service->name, noted.count, (long long)(noted.last / 1000));
    }
}

static void append_hold(const struct guard *guard, uint32_t node, uint32_t index,
                        struct cau_text *text)
{
    CAU_OWNED struct cau_copy *list = guard_copies(guard, index);
    const struct cau_copies copies = {&guard->rows[index], list, guard->snapshot->node_count};
    enum cau_hold hold = cau_drain_holds_copy(&copies, node);
    if (hold != CAU_HOLD_NONE) {
        cau_text_printf(text, " #%s%s", guard->snapshot->services.list[index].name,
                        hold == CAU_HOLD_BESIDE_PRIMARY ? "/p" : "");
    }
}

char *guard_note_print(const struct guard *guard, const struct snapshot_node *node,
                       const struct services *after)
{
    const struct snapshot *snapshot = guard->snapshot;
    char run[37];
    CAU_TEXT(text);
    cau_text_printf(&text, "%s @%u", cau_word_guid(guard->rules->run, run), next_sequence(guard));
    for (uint32_t i = 0; i < snapshot->services.count; i++) {
        const struct service *service = &snapshot->services.list[i];
        if (!service->guarded) {
            continue;
        }
        if (is_touched(guard, service, node->name, after)) {
            append_service(guard, (uint32_t)(node - snapshot->nodes), i, &text);
        }
        if (guard_is_measured(guard, service)) {
            cau_text_printf(&text, " =%s", service->name);
        }
        if (cau_note_is_down(&guard->rows[i])) {
            cau_text_printf(&text, " -%s/f", service->name);
        }
        if (service->promotable) {
            append_hold(guard, (uint32_t)(node - snapshot->nodes), i, &text);
        }
        append_failures(guard, i, node->name, &text);
    }
    append_digests(&snapshot->services, &text);
    guard_migrations_print(snapshot, &text);
    append_baseline(guard, (uint32_t)(node - snapshot->nodes), &text);
    return cau_text_take(&text);
}

/* ---- parsing ---- */

static bool begins_with_run(const char *note, struct cau_guid run)
{
    char word[37];
    return strncmp(note, cau_word_guid(run, word), sizeof word - 1) == 0;
}

static bool is_of_this_run(const struct guard *guard, const char *note)
{
    const struct snapshot *snapshot = guard->snapshot;
    if (*note == '\0' || begins_with_run(note, guard->rules->run)) {
        return *note != '\0';
    }
    if (snapshot->lock.phase != CAU_LOCK_FREE && begins_with_run(note, snapshot->lock.run)) {
        return true;
    }
    size_t size = 0;
    struct cau_rest rest;
    CAU_OWNED void *progress = wire_base64_read(wire_text(snapshot->progress), &size);
    return cau_progress_resting(progress, size, &rest) && begins_with_run(note, rest.run);
}

static uint32_t parse_count(char **rest)
{
    unsigned long count = strtoul(wire_text(strsep(rest, "/")), NULL, 10);
    return count < UINT16_MAX ? (uint32_t)count : UINT16_MAX;
}

/* Parses HOSTS or, with `lacking`, NODES. */
static void parse_levels(const struct snapshot *snapshot, char *names, bool lacking,
                         struct guard_noted *noted)
{
    if (names != NULL && noted->levels == NULL) {
        noted->levels = xcalloc(CAU_LEVELS_COUNT(snapshot->node_count), sizeof *noted->levels);
    }
    while (names != NULL) {
        const struct snapshot_node *host = snapshot_find_node(snapshot, strsep(&names, ","));
        if (host == NULL) {
            noted->removed += !lacking;
        } else { /* a node in both lists becomes CAU_HOST_RUNNING */
            cau_levels_add(noted->levels, (uint32_t)(host - snapshot->nodes),
                           lacking ? CAU_HOST_PENDING : CAU_HOST_READY);
        }
    }
}

static void parse_counts(const struct snapshot *snapshot, uint32_t node, char *fields,
                         struct guard_noted *noted)
{
    struct cau_counts *counts = &noted->note.counts;
    counts->running = parse_count(&fields);
    counts->promoted = parse_count(&fields);
    counts->ready = parse_count(&fields);
    parse_levels(snapshot, fields, false, noted);
    /* Unless a word with + follows, the node's replica is known to have been good only if all were.
     */
    if (noted->levels != NULL && cau_levels_get(noted->levels, node) != CAU_HOST_NONE) {
        noted->note.own =
            CAU_INSTANCE_RUNNING |
            (counts->ready == counts->running ? CAU_INSTANCE_SCORED : CAU_INSTANCE_BEHIND);
    }
}

static uint8_t parse_instance(const char *letters)
{
    uint8_t instance = 0;
    for (uint32_t bit = 0; instance_letters[bit] != '\0'; bit++) {
        if (strchr(letters, instance_letters[bit]) != NULL) {
            instance |= (uint8_t)(1u << bit);
        }
    }
    return instance;
}

static struct cau_failures parse_failures(enum cau_failure kind, char *fields)
{
    if (fields == NULL) {
        return cau_note_failures_of_kind(kind);
    }
    uint32_t count = (uint32_t)strtoul(strsep(&fields, "/"), NULL, 10);
    cau_msec seconds = strtoll(wire_text(fields), NULL, 10);
    bool dated = seconds > 0 && seconds < INT64_MAX / 2000;
    return (struct cau_failures){
        .last = dated ? seconds * 1000 : 0, .count = count, .kind = (uint8_t)kind};
}

/* `digests` ends at a blank, or with the text. */
static bool lacks_digest(const char *digests, const struct service *service)
{
    size_t size = strcspn(digests, " "), at = 0;
    char digits[5];
    print_digest(digits, service);
    while (at < size && strncmp(digests + at, digits, 4) != 0) {
        at += 4;
    }
    return at >= size;
}

bool guard_note_predates(const char *note, const struct service *service)
{
    const char *word = strstr(note, " *");
    return word != NULL && lacks_digest(word + 2, service);
}

static void parse_digests(struct guard *guard, uint32_t node, const char *digests)
{
    const struct services *services = &guard->snapshot->services;
    for (uint32_t i = 0; i < services->count; i++) {
        guard->notes[node].services[i].added = lacks_digest(digests, &services->list[i]);
    }
}

static void parse_word(struct guard *guard, uint32_t node, char *word)
{
    const struct services *services = &guard->snapshot->services;
    char sign = *word;
    if (sign == READING_SIGN) {
        readings_parse_word(&guard->notes[node].baseline, word);
        return;
    }
    if (sign == '%') {
        guard_migrations_parse(guard->snapshot, word + 1, &guard->notes[node]);
        return;
    }
    if (sign == '*') {
        parse_digests(guard, node, word + 1);
        return;
    }
    word += sign != '\0' && strchr("@+!~-=#", sign) != NULL;
    if (sign == '@') {
        guard->notes[node].sequence = parse_count(&word);
        return;
    }
    const char *name = strsep(&word, "/");
    const struct service *service = services_find(services, name);
    if (sign == *name && word != NULL && (service == NULL || service->orphan)) { /* NAME/R/P/C */
        guard->notes[node].deleted = cau_service_id(name);
    }
    if (service == NULL || sign == '#') { /* copies.c reads that word */
        return;
    }
    struct guard_noted *noted = &guard->notes[node].services[service - services->list];
    if (sign == '-') {
        noted->was_down = true;
        if (word == NULL) {
            noted->failures = cau_note_failures_of_kind(CAU_FAILURE_MONITOR);
        }
    } else if (sign == '=') {
        noted->measured = true;
    } else if (sign == '!' || sign == '~') {
        noted->failures =
            parse_failures(sign == '!' ? CAU_FAILURE_START : CAU_FAILURE_MONITOR, word);
    } else if (word != NULL && sign == '+') {
        noted->note.own = parse_instance(strsep(&word, "/"));
        parse_levels(guard->snapshot, word, true, noted);
    } else if (word != NULL) {
        parse_counts(guard->snapshot, node, word, noted);
    }
}

static void parse_note(struct guard *guard, uint32_t node)
{
    const char *text = guard->snapshot->nodes[node].note;
    CAU_OWNED char *words = xstrdup(text + strcspn(text, " "));
    for (char *rest = words, *word; (word = strsep(&rest, " ")) != NULL;) {
        parse_word(guard, node, word);
    }
}

/* A marked node is compared with what it could do before the update that broke it. */
static void parse_marked_baseline(struct guard *guard, uint32_t node)
{
    const struct mark *mark = marks_find(guard->rules->marks, guard->snapshot->nodes[node].name);
    CAU_OWNED char *words = mark != NULL ? xstrdup(mark->baseline) : NULL;
    for (char *rest = words, *word; (word = strsep(&rest, " ")) != NULL;) {
        if (*word == READING_SIGN) {
            readings_parse_word(&guard->notes[node].baseline, word);
        }
    }
}

void guard_notes_parse(struct guard *guard)
{
    const struct snapshot *snapshot = guard->snapshot;
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        struct guard_note *note = &guard->notes[i];
        if (is_of_this_run(guard, snapshot->nodes[i].note)) {
            note->services = xcalloc(snapshot->services.count + 1, sizeof *note->services);
            parse_note(guard, i);
        } else {
            parse_marked_baseline(guard, i);
        }
    }
}
