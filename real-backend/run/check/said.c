/* Findings from what the nodes' probes have said. Each note is a line of text, and below it a
 * remedy or the path of a file. */
#include "real-backend/run/check/check.h"

#include <libgen.h>

static int line_size(const char *note)
{
    return (int)strcspn(note, "\n");
}

static const char *below(const char *note)
{
    const char *end = strchr(note, '\n');
    return end != NULL ? end + 1 : "";
}

/* The node's next note for the rule at work, or NULL. */
static const char *next_note(const struct check *check, uint32_t node, uint32_t *at)
{
    const struct run_pairs *notes = &check->told[node].notes;
    while (check_heard(check, node) && *at < notes->count) {
        const struct wire_pair *note = &notes->list[(*at)++];
        if (strcmp(note->name, check->rule->name) == 0) {
            return note->value;
        }
    }
    return NULL;
}

void check_said(struct check *check)
{
    const char *note;
    for (uint32_t i = 0; i < check->snapshot->node_count; i++) {
        for (uint32_t at = 0; (note = next_note(check, i, &at)) != NULL;) {
            check_find(check, check->snapshot->nodes[i].name, below(note), "%.*s", line_size(note),
                       note);
        }
    }
}

/* The node's next note that the other one lacks, or NULL. */
static const char *next_extra(const struct check *check, uint32_t node, uint32_t other,
                              uint32_t *at)
{
    const char *note;
    do {
        note = next_note(check, node, at);
    } while (note != NULL && run_pairs_have(&check->told[other].notes, check->rule->name, note));
    return note;
}

/* The first of the largest group of nodes that are alike. */
static uint32_t model_node(const struct check *check)
{
    uint32_t count = check->snapshot->node_count, model = 0, most = 0;
    for (uint32_t i = 0; i < count && most * 2 < count; i++) {
        uint32_t alike = 0;
        for (uint32_t k = 0; k < count && check_heard(check, i); k++) {
            alike += check_heard(check, k) && next_extra(check, i, k, &(uint32_t){0}) == NULL &&
                     next_extra(check, k, i, &(uint32_t){0}) == NULL;
        }
        if (alike > most) {
            most = alike;
            model = i;
        }
    }
    return model;
}

/* Lists what the node has and the other lacks. Returns what stands below the last, or NULL. */
static const char *list_extras(const struct check *check, uint32_t node, uint32_t other,
                               struct cau_text *ret)
{
    const char *note, *last = NULL;
    for (uint32_t at = 0; (note = next_extra(check, node, other, &at)) != NULL;
         last = below(note)) {
        cau_text_item(ret, ", ", "%.*s", line_size(note), note);
    }
    return last;
}

static char *copy_command(const char *from, const char *path)
{
    CAU_OWNED char *folder = xstrdup(path), *source = xasprintf("%s:%s", from, path);
    CAU_OWNED char *make = check_command("mkdir -p", dirname(folder));
    CAU_OWNED char *copy = check_command("scp -p", source),
                   *both = xasprintf("%s && %s", make, copy);
    return check_command(both, path);
}

static void compare(struct check *check, bool files)
{
    uint32_t model = model_node(check);
    const char *other = check->snapshot->nodes[model].name;
    for (uint32_t i = 0; i < check->snapshot->node_count; i++) {
        const char *node = check->snapshot->nodes[i].name;
        CAU_TEXT(has);
        CAU_TEXT(lacks);
        const char *extra = list_extras(check, i, model, &has);
        const char *missing = check_heard(check, i) ? list_extras(check, model, i, &lacks) : NULL;
        if (extra == NULL && missing == NULL) {
            continue;
        }
        CAU_OWNED char *remedy = !files            ? xstrdup(extra != NULL ? extra : missing)
                                 : missing != NULL ? copy_command(other, missing)
                                                   : check_command("rm -i", extra);
        if (missing == NULL) {
            check_find(check, node, remedy, "has %s, which %s lacks", has.data, other);
        } else if (extra == NULL) {
            check_find(check, node, remedy, "lacks %s, which %s has", lacks.data, other);
        } else {
            check_find(check, node, remedy, "has %s, but %s has %s", has.data, other, lacks.data);
        }
    }
}

void check_same_settings(struct check *check)
{
    compare(check, false);
}

void check_same_files(struct check *check)
{
    compare(check, true);
}
