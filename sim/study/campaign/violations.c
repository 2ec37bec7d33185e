/* See violations.h. */
#include "sim/study/campaign/violations.h"

#include "core/util/file.h"
#include "core/util/json_write.h"
#include "sim/study/stats/origin.h"

#include <inttypes.h>

struct search {
    const struct design *design;
    struct sim_task *runs;
    size_t count, handed_out;
    struct json_writer json;
    struct rival_decider decider; /* in a worker */
};

/* Adds a run with a violation, unless its cell has one already. */
static int add_if_first(void *ctx, uint32_t cell, uint64_t run, const struct result *row)
{
    struct search *search = ctx;
    if (row->of[RESULT_VIOLATIONS] > 0 &&
        (search->count == 0 || search->runs[search->count - 1].cell != cell)) {
        *ARRAY_APPEND(search->runs, search->count) =
            (struct sim_task){.first = run, .cell = cell, .count = 1};
    }
    return 0;
}

static bool next(void *ctx, struct sim_task *ret)
{
    struct search *search = ctx;
    if (search->handed_out == search->count) {
        return false;
    }
    *ret = search->runs[search->handed_out++];
    return true;
}

static bool open_cell(void *ctx, uint32_t cell, struct sim_cell *ret, char **reterr_why)
{
    struct search *search = ctx;
    return design_open(search->design, cell, &search->decider, ret, reterr_why);
}

static bool put_violation(void *ctx, uint32_t cell, uint64_t run, const struct result *result,
                          char **reterr_why)
{
    struct search *search = ctx;
    const struct sim_explained_run *row = (const struct sim_explained_run *)result;
    (void)reterr_why;
    if (row != NULL && *row->violation != '\0') {
        CAU_OWNED char *key = xasprintf("%" PRIu32 "/%" PRIu64, cell, run);
        json_put_string(&search->json, key, row->violation);
    }
    return true;
}

static int repeat_runs(struct search *search, struct store *store,
                       const volatile sig_atomic_t *stop, char **reterr_why)
{
    const struct design *design = search->design;
    for (uint32_t cell = 0; cell < design->cells; cell++) {
        if (design_rival(design, cell) == &rival_program &&
            (store_each(store, cell, add_if_first, search, reterr_why) != 0 ||
             store_each(store_added(store), cell, add_if_first, search, reterr_why) != 0)) {
            return -1;
        }
    }
    const struct sim_sample sample = {.ctx = search,
                                      .engine = campaign_engine(design->campaign),
                                      .seed = design->campaign->seed,
                                      .jobs = 1,
                                      .stop = stop,
                                      .next = next,
                                      .open = open_cell,
                                      .explains = true,
                                      .took = put_violation};
    return sim_sample_run(&sample, reterr_why);
}

int violations_write(const char *dir, const struct design *design, struct store *store,
                     const volatile sig_atomic_t *stop, char **reterr_why)
{
    if (!design_has_program(design)) {
        return 0;
    }
    CAU_TEXT(text);
    struct search search = {.design = design, .json = {.out = &text, .layout = JSON_INDENTED}};
    json_begin_object(&search.json, NULL);
    int rc = repeat_runs(&search, store, stop, reterr_why);
    free(search.runs);
    if (rc != 0) {
        return rc;
    }
    json_end(&search.json);
    cau_text_say(&text, "\n");
    CAU_OWNED char *path = xasprintf("%s/" VIOLATIONS_FILE, dir);
    rc = cau_file_replace(path, 0644, text.data, text.size);
    if (rc != 0) {
        *reterr_why = xasprintf("%s: %s", path, strerror(-rc));
    }
    return rc;
}
