/* See names.h. */
#include "real-backend/capture/names.h"

#include "core/cli/minimum.h"
#include "core/util/owned.h"
#include "core/util/utf8.h"
#include "scenarios/format/scenario.h"

#include <inttypes.h>
#include <string.h>

#define NAME_LENGTH_MAX   255
#define MAPPED_LENGTH_MAX 160 /* leaves space for a hash and the rest of a directory's name */

static const char legal[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-+~:@";

bool capture_is_name(const char *text)
{
    size_t size = strlen(text);
    return size > 0 && size <= NAME_LENGTH_MAX && strspn(text, legal) == size;
}

static void append_character(struct cau_text *name, uint32_t code)
{
    static const struct {
        uint32_t code;
        const char *ascii;
    } spellings[] = {{' ', "_"},   {0xe4, "ae"}, {0xf6, "oe"}, {0xfc, "ue"},
                     {0xc4, "Ae"}, {0xd6, "Oe"}, {0xdc, "Ue"}, {0xdf, "ss"}};
    for (size_t i = 0; i < ARRAY_SIZE(spellings); i++) {
        if (spellings[i].code == code) {
            cau_text_say(name, spellings[i].ascii);
            return;
        }
    }
    if (code < 0x80 && strchr(legal, (int)code) != NULL) {
        cau_text_printf(name, "%c", (int)code);
    } else {
        cau_text_printf(name, "~%" PRIX32, code);
    }
}

static char *with_hash(const char *name, const char *text)
{
    uint64_t hash = scenario_hash(SCENARIO_HASH, text);
    return xasprintf("%.*s~%08" PRIx32, MAPPED_LENGTH_MAX, name, (uint32_t)(hash ^ hash >> 32));
}

char *capture_legal_name(const char *text)
{
    if (capture_is_name(text)) {
        return xstrdup(text);
    }
    CAU_TEXT(name);
    for (const char *at = text, *end = text + strlen(text); at < end;) {
        uint32_t code;
        int size = cau_utf8_take(at, (size_t)(end - at), &code);
        append_character(&name, size > 0 ? code : (unsigned char)*at);
        at += size > 0 ? size : 1;
    }
    return name.size > MAPPED_LENGTH_MAX ? with_hash(name.data, text) : xstrdup(name.data);
}

static const char *site_at(const struct snapshot *snapshot, uint32_t index)
{
    return snapshot->nodes[index].site;
}

static const char *resource_at(const struct snapshot *snapshot, uint32_t index)
{
    return snapshot->roles[index].id;
}

typedef const char *text_getter(const struct snapshot *snapshot, uint32_t index);

static char *unique_name(const struct snapshot *snapshot, text_getter *text_at, uint32_t count,
                         const char *text)
{
    CAU_OWNED char *name = capture_legal_name(text);
    for (uint32_t i = 0; !capture_is_name(text) && i < count; i++) {
        CAU_OWNED char *other = capture_legal_name(text_at(snapshot, i));
        if (strcmp(other, name) == 0 && strcmp(text_at(snapshot, i), text) != 0) {
            return with_hash(name, text);
        }
    }
    return xstrdup(name);
}

char *capture_site_name(const struct snapshot *snapshot, const char *site)
{
    return unique_name(snapshot, site_at, snapshot->node_count, site);
}

char *capture_resource_name(const struct snapshot *snapshot, const char *id)
{
    return unique_name(snapshot, resource_at, snapshot->role_count, id);
}

static void note_name(struct cau_text *notes, const char *kind, const char *text, const char *name)
{
    cau_text_printf(notes, "%s ", kind);
    cau_text_quote(notes, text);
    cau_text_printf(notes, " is called %s in the scenario\n", name);
}

static void note_all(const struct snapshot *snapshot, text_getter *text_at, uint32_t count,
                     const char *kind, struct cau_text *notes)
{
    for (uint32_t i = 0; i < count; i++) {
        const char *text = text_at(snapshot, i);
        bool due = *text != '\0' && !capture_is_name(text);
        for (uint32_t k = 0; due && k < i; k++) {
            due = strcmp(text_at(snapshot, k), text) != 0;
        }
        if (due) {
            CAU_OWNED char *name = unique_name(snapshot, text_at, count, text);
            note_name(notes, kind, text, name);
        }
    }
}

void capture_note_names(const struct snapshot *snapshot, struct cau_text *notes)
{
    CAU_OWNED char *cluster = capture_legal_name(snapshot->cluster_name);
    if (strcmp(cluster, snapshot->cluster_name) != 0) {
        note_name(notes, "cluster", snapshot->cluster_name, cluster);
    }
    note_all(snapshot, site_at, snapshot->node_count, "site", notes);
    note_all(snapshot, resource_at, snapshot->role_count, "resource", notes);
}

void capture_map_options(const struct snapshot *snapshot, struct cau_options *options)
{
    if (options->cluster_name != NULL) {
        CAU_OWNED char *given = options->cluster_name;
        options->cluster_name = capture_legal_name(given);
    }
    for (uint32_t i = 0; i < options->site_order_count; i++) {
        CAU_OWNED char *given = options->site_order[i];
        options->site_order[i] = capture_site_name(snapshot, given);
    }
}

static void fit_case(char *const *names, uint32_t count, const char *const *known, uint32_t size)
{
    for (uint32_t i = 0; i < count; i++) {
        cau_fit_case(names[i], known, size);
    }
}

void capture_fit_case(const struct snapshot *snapshot, const struct cau_options *options)
{
    const struct services *services = &snapshot->services;
    uint32_t count = snapshot->node_count;
    CAU_OWNED const char **known = xcalloc(count + 4 * (size_t)services->count + 1, sizeof *known);
    for (uint32_t i = 0; i < count; i++) {
        known[i] = snapshot->nodes[i].name;
    }
    fit_case(options->node_order, options->node_order_count, known, count);
    fit_case(options->only_nodes, options->only_node_count, known, count);
    fit_case(options->exclude, options->exclude_count, known, count);
    fit_case(&options->suspend_node, options->suspend_node != NULL, known, count);
    fit_case(&options->resume_node, options->resume_node != NULL, known, count);
    for (uint32_t i = 0; i < count; i++) {
        known[i] = site_at(snapshot, i);
    }
    fit_case(options->site_order, options->site_order_count, known, count);
    count = 0;
    for (uint32_t i = 0; i < services->count; i++) {
        known[count++] = services->list[i].name;
        known[count++] = services->list[i].primitive;
        known[count++] = services->list[i].group;
        known[count++] = services->list[i].parent;
    }
    fit_case(options->may_stop, options->may_stop_count, known, count);
    fit_case(options->may_lose_writes, options->may_lose_writes_count, known, count);
    fit_case(options->elects_late, options->elects_late_count, known, count);
    cau_minimum_fit_case(options, known, count);
}
