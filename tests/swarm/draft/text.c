/* Writes JSON from rows of alternatives. */
#include "tests/swarm/draft/draft.h"

#include "core/util/alloc.h"

#include <stdlib.h>
#include <string.h>

/* A Patroni cluster leaves out the rows of the other tables that have one of these keys. */
static const char *const pacemaker_keys[] = {
    "force_pause_no_drain", "maintenance", "votes",        "fencing_delay", "impaired",
    "eligible_after",       "feature_set", "cluster_stack"};

void put(struct draft *d, const char *values)
{
    unsigned count = 1, node = between(&d->dice, 0, 839), site = between(&d->dice, 0, 5);
    for (const char *p = values; *p != '\0'; p++) {
        count += *p == '|';
    }
    for (unsigned skip = between(&d->dice, 0, count - 1); skip > 0; skip--) {
        values = strchr(values, '|') + 1;
    }
    for (const char *p = values; *p != '\0' && *p != '|'; p++) {
        if (*p == '<') {
            char *end;
            unsigned low = (unsigned)strtoul(p + 1, &end, 10);
            fprintf(d->file, "%u", between(&d->dice, low, (unsigned)strtoul(end + 1, &end, 10)));
            p = end;
        } else if (*p == '#' || *p == '+') {
            fprintf(d->file, "%u", between(&d->dice, 0, d->nodes - 1) + (*p == '+'));
        } else if (*p == '@') {
            fprintf(d->file, "n%u", node++ % d->nodes + 1);
        } else if (*p == '$') {
            fputc("abc"[site++ % d->sites], d -> file);
        } else {
            fputc(*p == '\'' ? '"' : *p, d->file);
        }
    }
}

static bool is_left_out(const struct draft *d, const char *key)
{
    for (size_t i = 0; d->patroni && i < ARRAY_SIZE(pacemaker_keys); i++) {
        if (strcmp(key, pacemaker_keys[i]) == 0) {
            return true;
        }
    }
    return false;
}

bool put_rows(struct draft *d, const struct row *rows, bool first)
{
    for (; rows->key != NULL; rows++) {
        unsigned scale = rows->percent < 50 ? d->density : 100;
        if (roll(&d->dice) % 10000 < (uint64_t)rows->percent * scale &&
            !is_left_out(d, rows->key)) {
            fprintf(d->file, "%s\"%s\":", first ? "" : ",", rows->key);
            put(d, rows->values);
            first = false;
        }
    }
    return first;
}
