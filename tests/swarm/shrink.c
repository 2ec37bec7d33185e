/* See shrink.h. */
#include "tests/swarm/shrink.h"

#include "tests/swarm/swarm.h"

#include <cjson/cJSON.h>
#include <stdlib.h>
#include <string.h>

struct shrinking {
    cJSON *root;
    const struct cau_decider_ops *decider;
    char finding[SWARM_FINDING_MAX];
};

static bool still_fails(const struct shrinking *s)
{
    char finding[SWARM_FINDING_MAX], *text = cJSON_PrintUnformatted(s->root);
    bool same = swarm_try(text, s->decider, finding) && swarm_same_kind(finding, s->finding);
    free(text);
    return same;
}

/* Drops `count` children from `first` on, or as many of them as it can, by halves. They are moved
 * to a list of their own and back: cJSON keeps their keys. Returns how many are gone. */
static int drop(struct shrinking *s, cJSON *parent, int first, int count)
{
    cJSON *aside = cJSON_CreateArray();
    int after = cJSON_GetArraySize(parent) - first - count;
    for (int i = 0; i < count; i++) {
        cJSON_AddItemToArray(aside, cJSON_DetachItemFromArray(parent, first));
    }
    bool gone = still_fails(s);
    for (int i = 0; !gone && i < count + after; i++) { /* back, and those after them behind them */
        cJSON_AddItemToArray(parent, i < count ? cJSON_DetachItemFromArray(aside, 0)
                                               : cJSON_DetachItemFromArray(parent, first));
    }
    cJSON_Delete(aside);
    if (gone || count == 1) {
        return gone ? count : 0;
    }
    int dropped = drop(s, parent, first + count / 2, count - count / 2);
    return dropped + drop(s, parent, first, count / 2);
}

static int shrink(struct shrinking *s, cJSON *parent)
{
    int count = cJSON_GetArraySize(parent), dropped = count > 0 ? drop(s, parent, 0, count) : 0;
    for (cJSON *child = parent->child; child != NULL; child = child->next) {
        dropped += shrink(s, child);
    }
    return dropped;
}

char *swarm_shrink(const char *text, const struct cau_decider_ops *decider)
{
    struct shrinking s = {.root = cJSON_Parse(text), .decider = decider};
    bool fails = swarm_try(text, decider, s.finding);
    while (fails && shrink(&s, s.root) > 0) {
    }
    char *small = cJSON_PrintUnformatted(s.root);
    cJSON_Delete(s.root);
    return small;
}
