/* Findings from what the nodes' probes have said. Each note is a line of text, and below it a
 * remedy or the path of a file. */
#include "real-backend/run/check/check.h"

#include "real-backend/coordinator/replication.h"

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

/* The node's next note of that name, or NULL. */
static const char *next_named(const struct check *check, uint32_t node, const char *name,
                              uint32_t *at)
{
    const struct run_pairs *notes = &check->told[node].notes;
    while (check_heard(check, node) && *at < notes->count) {
        const struct wire_pair *note = &notes->list[(*at)++];
        if (strcmp(note->name, name) == 0) {
            return note->value;
        }
    }
    return NULL;
}

void check_said(struct check *check)
{
    const char *note;
    for (uint32_t i = 0; i < check->snapshot->node_count; i++) {
        for (uint32_t at = 0; (note = next_named(check, i, check->rule->name, &at)) != NULL;) {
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
        note = next_named(check, node, check->rule->name, at);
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

/* ---- Corosync's key ---- */

/* Returns the checksum of the node's key, or NULL if it has reported none. */
static const char *key_checksum(const struct check *check, uint32_t node)
{
    return next_named(check, node, "corosync-key", &(uint32_t){0});
}

void check_corosync_key(struct check *check)
{
    uint32_t model = 0, most = 0;
    EACH_NODE(i)
    {
        uint32_t alike = 0;
        EACH_NODE(k)
        {
            alike += key_checksum(check, i) != NULL &&
                     streq(key_checksum(check, i), key_checksum(check, k));
        }
        if (alike > most) {
            most = alike;
            model = i;
        }
    }
    EACH_NODE(i)
    {
        const char *checksum = key_checksum(check, i);
        if (checksum != NULL && !streq(checksum, key_checksum(check, model))) {
            check_find(check, check->snapshot->nodes[i].name, "ls -l /etc/corosync",
                       "has another Corosync key on its disk than %s, so one of them could not "
                       "rejoin after a restart",
                       check->snapshot->nodes[model].name);
        }
    }
}

/* ---- the user's probes ---- */

/* Does the node run a service that the probe is for, or would it after another node's drain? */
static bool needs_probe(const struct check *check, uint32_t node, const char *path)
{
    const char *name = skip_prefix(path, REPLICA_PROBES "/"),
               *host = check->snapshot->nodes[node].name;
    bool needed = false;
    EACH_SERVICE(service)
    {
        if (!service->guarded || (name != NULL && !service_is_named(service, name))) {
            continue;
        }
        needed |= service_instance_on(service, host) != NULL;
        EACH_NODE(i)
        {
            needed |= service_instance_on(services_find(&check->told[i].drained, service->name),
                                          host) != NULL;
        }
    }
    return needed;
}

/* Returns the note of the most common version of a probe, and a node that has it. */
static const char *common_version(const struct check *check, const char *path, uint32_t *ret_node)
{
    const char *best = NULL, *note;
    uint32_t most = 0;
    EACH_NODE(i)
    {
        for (uint32_t at = 0; (note = next_named(check, i, "probes", &at)) != NULL;) {
            uint32_t count = 0;
            EACH_NODE(k)
            {
                count += run_pairs_have(&check->told[k].notes, "probes", note);
            }
            if (count > most && strcmp(below(note), path) == 0) {
                most = count;
                best = note;
                *ret_node = i;
            }
        }
    }
    return best;
}

/* A probe protects data, so the remedy is to copy it even if most nodes lack it. */
void check_same_scripts(struct check *check)
{
    STRV paths = {0};
    const char *note;
    compare(check, true);
    EACH_NODE(i)
    {
        for (uint32_t at = 0; (note = next_named(check, i, "probes", &at)) != NULL;) {
            strv_add_once(&paths, below(note));
        }
    }
    for (uint32_t k = 0; k < paths.count; k++) {
        uint32_t model = 0;
        note = wire_text(common_version(check, paths.list[k], &model));
        const char *other = check->snapshot->nodes[model].name;
        CAU_OWNED char *remedy = copy_command(other, paths.list[k]);
        EACH_NODE(i)
        {
            if (check_heard(check, i) && !run_pairs_have(&check->told[i].notes, "probes", note) &&
                needs_probe(check, i, paths.list[k])) {
                check_find(check, check->snapshot->nodes[i].name, remedy,
                           "lacks %.*s, which %s has", line_size(note), note, other);
            }
        }
    }
}
