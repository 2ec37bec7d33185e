/* See part.h. The findings are stored as they lie in memory: only the same build reads them. */
#include "sim/cmd/verify/part.h"

#include "core/cli/talk.h"
#include "core/util/file.h"
#include "core/util/owned.h"
#include "scenarios/format/write.h"
#include "sim/study/campaign/parts.h"

#include <inttypes.h>

#define COMMAND    "verify"
#define MAGIC      "caucus part 1\n"
#define RANGES_MAX 12 /* of missing parts, in a message */

struct header {
    char magic[16];
    uint64_t checksum; /* of all that follows it */
    struct verify_origin origin;
    uint32_t shard, shards; /* from 0 */
};

#define CHECKED_FROM offsetof(struct header, origin)

/* FNV-1a, as scenario_hash. */
static uint64_t hash_bytes(uint64_t hash, const void *data, size_t size)
{
    for (size_t i = 0; i < size; i++) {
        hash = (hash ^ ((const unsigned char *)data)[i]) * UINT64_C(1099511628211);
    }
    return hash;
}

int verify_origin_init(struct verify_origin *ret, const struct scenario *scenario,
                       const struct verify_search *search)
{
    const uint64_t bounds[] = {search->faults, search->faults > 1 ? search->budget : 0,
                               search->space->judge.seed, search->space->catalog.kinds};
    char *why = NULL;
    size_t size = 0;
    CAU_OWNED char *text = scenario_write_redacted(scenario);
    CAU_OWNED char *program = cau_read_file("/proc/self/exe", &size, &why);
    if (program == NULL) {
        return cau_say_why(COMMAND, why, CAU_EXIT_INTERNAL);
    }
    *ret = (struct verify_origin){.build = hash_bytes(SCENARIO_HASH, program, size),
                                  .scenario = scenario_hash(SCENARIO_HASH, text),
                                  .search = hash_bytes(SCENARIO_HASH, bounds, sizeof bounds),
                                  .requirements = SCENARIO_HASH};
    for (uint32_t i = 0; i < search->requirement_count; i++) {
        const struct sim_requirement *one = &search->requirements[i];
        const int64_t fields[] = {one->quantity, one->service, one->limit,
                                  verify_required_faults(search, i)};
        ret->requirements = hash_bytes(ret->requirements, fields, sizeof fields);
    }
    return 0;
}

/* Where the findings of a pass begin in the file; with timings->count, its size. */
static size_t offset_of(const struct verify_timings *timings, uint32_t pass)
{
    size_t offset = sizeof(struct header);
    for (uint32_t i = 0; i < pass; i++) {
        offset += verify_findings_size(&timings->passes[i].space);
    }
    return offset;
}

int verify_part_write(const char *dir, const struct verify_origin *origin,
                      const struct verify_timings *timings)
{
    const size_t size = offset_of(timings, timings->count);
    CAU_OWNED char *path = xasprintf("%s/" VERIFY_PART_FILE, dir);
    CAU_OWNED struct header *header = xmalloc(size);
    *header = (struct header){MAGIC, 0, *origin, timings->search.shard, timings->search.shards};
    for (uint32_t i = 0; i < timings->count; i++) {
        const struct verify_pass *pass = &timings->passes[i];
        memcpy((char *)header + offset_of(timings, i), pass->findings,
               verify_findings_size(&pass->space));
    }
    header->checksum =
        hash_bytes(SCENARIO_HASH, (char *)header + CHECKED_FROM, size - CHECKED_FROM);
    int rc = cau_file_replace(path, 0644, (const char *)header, size);
    if (rc < 0) {
        return cau_fail(COMMAND, CAU_EXIT_INPUT, "%s: cannot be written: %s", path, strerror(-rc));
    }
    return 0;
}

/* Why the file is no part of this search, or NULL. */
static const char *check_part(const struct header *header, size_t size,
                              const struct verify_origin *origin,
                              const struct verify_timings *timings)
{
    static const char damaged[] = "is damaged; run this part again";
    if (size < sizeof *header || memcmp(header->magic, MAGIC, sizeof MAGIC) != 0 ||
        header->checksum !=
            hash_bytes(SCENARIO_HASH, (const char *)header + CHECKED_FROM, size - CHECKED_FROM)) {
        return damaged;
    }
    if (header->origin.build != origin->build) {
        return "was made by another build of Caucus";
    }
    if (header->origin.scenario != origin->scenario) {
        return "was made for another scenario, or with other options of the run";
    }
    if (header->origin.search != origin->search) {
        return "was made with another --faults, --budget, --fault-kinds or --seed";
    }
    if (header->origin.requirements != origin->requirements) {
        return "was made with other requirements";
    }
    bool fits = size == offset_of(timings, timings->count) && header->shard < header->shards &&
                header->shards <= SIM_PARTS_MAX;
    return fits ? NULL : damaged;
}

/* The findings follow the header. Both results are malloc'd; NULL with a message. */
static struct header *read_part(const char *dir, const struct verify_origin *origin,
                                const struct verify_timings *timings, char **reterr_why)
{
    CAU_OWNED char *path = xasprintf("%s/" VERIFY_PART_FILE, dir);
    size_t size = 0;
    struct header *header = (void *)cau_read_file(path, &size, reterr_why);
    const char *problem = header != NULL ? check_part(header, size, origin, timings) : NULL;
    if (problem != NULL) {
        *reterr_why = xasprintf("%s: %s", path, problem);
        free(header);
        return NULL;
    }
    return header;
}

bool verify_part_exists(const char *dir, const struct verify_origin *origin,
                        const struct verify_timings *timings)
{
    CAU_OWNED char *why = NULL;
    CAU_OWNED struct header *header = read_part(dir, origin, timings, &why);
    return header != NULL && header->shard == timings->search.shard &&
           header->shards == timings->search.shards;
}

/* The first part decides how many there are. */
struct collection {
    const char **dirs; /* by part; NULL: not seen */
    const char *first;
    uint32_t shards;
};

static int collect(struct collection *all, const char *dir, const struct header *header)
{
    if (all->dirs == NULL) {
        *all = (struct collection){xcalloc(header->shards, sizeof *all->dirs), dir, header->shards};
    }
    if (header->shards != all->shards) {
        return cau_fail(COMMAND, CAU_EXIT_INPUT,
                        "%s: is one of %" PRIu32 " parts, but %s is one of %" PRIu32, dir,
                        header->shards, all->first, all->shards);
    }
    if (all->dirs[header->shard] != NULL) {
        return cau_fail(COMMAND, CAU_EXIT_INPUT,
                        "%s: part %" PRIu32 "/%" PRIu32 " is repeated; it is in %s already", dir,
                        header->shard + 1, header->shards, all->dirs[header->shard]);
    }
    all->dirs[header->shard] = dir;
    return 0;
}

/* "2, 5-7" */
static int check_complete(const struct collection *all)
{
    uint32_t ranges = 0;
    CAU_TEXT(list);
    for (uint32_t i = 0; i < all->shards && ranges <= RANGES_MAX; i++) {
        uint32_t first = i;
        while (i < all->shards && all->dirs[i] == NULL) {
            i++;
        }
        if (i > first && ranges++ == RANGES_MAX) {
            cau_text_say(&list, " and more");
        } else if (i > first) {
            cau_text_item(&list, ", ", "%" PRIu32, first + 1);
            cau_text_printf(&list, i > first + 1 ? "-%" PRIu32 : "", i);
        }
    }
    if (ranges > 0) {
        cau_say(COMMAND, "--merge: of %" PRIu32 " parts, these are missing: %s", all->shards,
                list.data);
    }
    return ranges > 0 ? CAU_EXIT_INPUT : 0;
}

int verify_parts_merge(char *const *dirs, const struct verify_origin *origin,
                       struct verify_timings *timings)
{
    struct collection all = {0};
    int code = 0;
    for (; *dirs != NULL; dirs++) {
        char *why = NULL;
        CAU_OWNED struct header *header = read_part(*dirs, origin, timings, &why);
        int rc = header != NULL ? collect(&all, *dirs, header)
                                : cau_say_why(COMMAND, why, CAU_EXIT_INPUT);
        for (uint32_t i = 0; header != NULL && rc == 0 && i < timings->count; i++) {
            verify_findings_merge(timings->passes[i].findings,
                                  (const void *)((const char *)header + offset_of(timings, i)));
        }
        code = rc != 0 ? rc : code;
    }
    int missing = all.dirs != NULL ? check_complete(&all) : 0;
    free(all.dirs);
    return code != 0 ? code : missing;
}
