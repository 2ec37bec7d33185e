/* Names to indexes, by an open hash: references into 65,535 nodes must not take the square of it.
 */
#include "scenarios/format/read.h"

#include <stdlib.h>
#include <string.h>

static size_t slot_of(const struct scn_index *index, const char *name)
{
    uint64_t hash = scenario_hash(SCENARIO_HASH, name);
    size_t slot;

    slot = (size_t)(hash ^ hash >> 32) % index->slot_count;
    while (index->slots[slot] && strcmp(index->names[index->slots[slot] - 1], name) != 0) {
        slot = (slot + 1) % index->slot_count;
    }
    return slot;
}

struct scn_index scn_index_new(uint32_t capacity)
{
    size_t slot_count = (size_t)capacity * 2 + 1;

    return (struct scn_index){xcalloc(capacity, sizeof(char *)),
                              xcalloc(slot_count, sizeof(uint32_t)), slot_count};
}

uint32_t scn_index_add(struct scn_index *index, const char *name, uint32_t next)
{
    size_t slot = slot_of(index, name);

    if (!index->slots[slot]) {
        index->names[next] = name;
        index->slots[slot] = next + 1;
    }
    return index->slots[slot] - 1;
}

uint32_t scn_index_find(const struct scn_index *index, const char *name)
{
    uint32_t found = index->slot_count ? index->slots[slot_of(index, name)] : 0;

    return found ? found - 1 : CAU_NO_NODE;
}

void scn_index_done(struct scn_index *index)
{
    free(index->names);
    free(index->slots);
    *index = (struct scn_index){0};
}
