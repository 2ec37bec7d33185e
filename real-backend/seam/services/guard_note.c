/* The note that a drain leaves on its node: how the services were just before. It is a node
 * attribute, so a successor finds it. Its words are separated by blanks:
 *
 *     RUNID              first: the run that wrote it
 *     NAME/R/P/C/HOSTS   a service that the drain touches: running, promoted and promotable
 *                        instances and, if there are several, their hosts, separated by commas
 *     !NAME              it had failed to start on this node already
 *     ~NAME              its monitor had failed on this node already
 *     -NAME              it was down */
#include "real-backend/seam/guard.h"

#include "core/caucus.h"
#include "core/driver/words.h"
#include "core/util/owned.h"
#include "real-backend/seam/snapshot_xml.h"

#include <stdlib.h>
#include <string.h>

/* ---- nodes ---- */

static bool is_drained(const struct guard *guard, uint32_t node)
{
    return guard->notes[node].services != NULL &&
           guard->snapshot->nodes[node].facts.standby == CAU_STANDBY_OURS;
}

/* ---- counts ---- */

static uint32_t less_allowance(uint32_t count, uint32_t left)
{
    return count > left ? count - left : count > 0;
}

struct service_counts guard_expected(struct service_counts noted, uint32_t left)
{
    return (struct service_counts){less_allowance(noted.running, left),
                                   less_allowance(noted.promoted, left),
                                   less_allowance(noted.promotable, left)};
}

static void raise_to(uint32_t *count, uint32_t least)
{
    *count = *count > least ? *count : least;
}

struct service_counts guard_baseline(const struct guard *guard, const struct service *service)
{
    struct service_counts counts = guard_count(guard, service);
    for (uint32_t i = 0; i < guard->snapshot->node_count; i++) {
        if (is_drained(guard, i)) {
            const struct guard_noted *then =
                &guard->notes[i].services[service - guard->snapshot->services.list];
            struct service_counts noted = guard_expected(then->counts, then->lost);
            raise_to(&counts.running, noted.running);
            raise_to(&counts.promoted, noted.promoted);
            raise_to(&counts.promotable, noted.promotable);
        }
    }
    return counts;
}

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

/* Does the node's instance count in the baseline? That of a drained node does by its own note. */
static bool is_host(const struct guard *guard, const struct service *service, uint32_t node)
{
    const struct snapshot *snapshot = guard->snapshot;
    const struct service_instance *now = service_instance_on(service, snapshot->nodes[node].name);
    return (now != NULL && now->role != SERVICE_INACTIVE) ||
           (is_drained(guard, node) &&
            guard->notes[node].services[service - snapshot->services.list].ran_here);
}

/* No allowance applies to a single instance, so its host is left out. */
static void print_counts(const struct guard *guard, const struct service *service,
                         struct service_counts counts, struct cau_text *text)
{
    char separator = '/';
    cau_text_printf(text, " %s/%u/%u/%u", service->name, counts.running, counts.promoted,
                    counts.promotable);
    for (uint32_t i = 0; counts.running > 1 && i < guard->snapshot->node_count; i++) {
        if (is_host(guard, service, i)) {
            cau_text_printf(text, "%c%s", separator, guard->snapshot->nodes[i].name);
            separator = ',';
        }
    }
}

char *guard_note_print(const struct guard *guard, const struct snapshot_node *node,
                       const struct services *after)
{
    const struct snapshot *snapshot = guard->snapshot;
    char run[37];
    CAU_TEXT(text);
    cau_text_say(&text, cau_word_guid(guard->rules->run, run));
    for (uint32_t i = 0; i < snapshot->services.count; i++) {
        const struct service *service = &snapshot->services.list[i];
        if (!service->guarded) {
            continue;
        }
        struct service_counts counts = guard_baseline(guard, service);
        if (counts.running > 0 && is_touched(guard, service, node->name, after)) {
            print_counts(guard, service, counts, &text);
        }
        if (!service_is_up(service, counts)) {
            cau_text_printf(&text, " -%s", service->name);
        } else if (snapshot_has_word(service->failed_on, node->name)) {
            cau_text_printf(&text, " !%s", service->name);
        } else if (snapshot_has_word(service->crashed_on, node->name)) {
            cau_text_printf(&text, " ~%s", service->name);
        }
    }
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

static void parse_hosts(const struct guard *guard, uint32_t node, char *hosts,
                        struct guard_noted *noted)
{
    const struct snapshot *snapshot = guard->snapshot;
    for (const char *name; (name = strsep(&hosts, ",")) != NULL;) {
        const struct snapshot_node *host = snapshot_find_node(snapshot, name);
        bool left = host == NULL || !host->facts.member || host->facts.standby != CAU_STANDBY_NO;
        noted->left += left;
        noted->lost +=
            left && (host == NULL || !is_drained(guard, (uint32_t)(host - snapshot->nodes)));
        noted->ran_here = noted->ran_here || host == &snapshot->nodes[node];
    }
}

/* A word about a service that has been removed since is skipped. */
static void parse_word(struct guard *guard, uint32_t node, char *word)
{
    const struct services *services = &guard->snapshot->services;
    char sign = *word;
    word += sign == '!' || sign == '~' || sign == '-';
    const struct service *service = services_find(services, strsep(&word, "/"));
    if (service == NULL) {
        return;
    }
    struct guard_noted *noted = &guard->notes[node].services[service - services->list];
    noted->had_failed = noted->had_failed || sign == '!';
    noted->had_crashed = noted->had_crashed || sign == '~';
    noted->was_down = noted->was_down || sign == '-';
    if (word != NULL) {
        noted->counts.running = parse_count(&word);
        noted->counts.promoted = parse_count(&word);
        noted->counts.promotable = parse_count(&word);
        parse_hosts(guard, node, word, noted);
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

void guard_notes_parse(struct guard *guard)
{
    const struct snapshot *snapshot = guard->snapshot;
    /* In two passes, since parse_hosts() asks which other nodes have a note. */
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        struct guard_note *note = &guard->notes[i];
        if (is_of_this_run(guard, snapshot->nodes[i].note)) {
            note->services = xcalloc(snapshot->services.count + 1, sizeof *note->services);
        }
    }
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        if (guard->notes[i].services != NULL) {
            parse_note(guard, i);
        }
    }
}
