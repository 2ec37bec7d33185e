/* `caucus campaign verify`: makes runs again, in processes of their own as they were made, and
 * holds them to their rows; and results.csv to all of them. */
#include "core/util/json_write.h"
#include "core/util/owned.h"
#include "core/util/units.h"
#include "sim/cmd/campaign/open.h"

#include <errno.h>
#include <inttypes.h>

#define SAMPLE 32u /* rows that are made again before others are added */

struct check {
    struct open_campaign *c;
    struct store *store;      /* the plain runs, or the added ones */
    uint32_t cell, end, step; /* the next one, where to stop, and how far to go on */
    uint64_t run;             /* of the one cell that was asked for */
    bool one;                 /* only that one */
    bool earlier;             /* the rows were measured without their aftermath */
    uint64_t count, differing;
    bool quiet;                   /* differences are not printed */
    struct json_writer *json;     /* if set, differences are added to its open array instead */
    char *first;                  /* a message about the first run that differs, if quiet */
    char *why;                    /* why a row could not be picked */
    struct rival_decider decider; /* in a worker */
};

static bool next(void *ctx, struct sim_task *ret)
{
    struct check *check = ctx;
    while (check->cell < check->end && check->why == NULL) {
        uint64_t run = check->run;
        int rc = check->one ? 0 : store_pick(check->store, check->cell, &run, &check->why);
        *ret = (struct sim_task){.first = run, .cell = check->cell, .count = 1};
        check->cell += check->step;
        if (rc == 0) {
            return true;
        }
    }
    return false;
}

static bool open_cell(void *ctx, uint32_t cell, struct sim_cell *ret, char **reterr_why)
{
    struct check *check = ctx;
    return design_open(&check->c->design, cell, &check->decider, ret, reterr_why);
}

/* Can the column of a run without its aftermath be compared with today's? Not if it counts harm,
 * which now includes the aftermath, or depends on the internals of a version. */
static bool is_comparable_with_earlier(size_t column)
{
    static const bool changed[RESULT_COLUMNS] = {
        [RESULT_NODES_FAILED] = true, [RESULT_QUORUM_LOSSES] = true, [RESULT_NO_QUORUM] = true,
        [RESULT_SERVICE_DOWN] = true, [RESULT_SERVICES_LOST] = true, [RESULT_WORST_DOWN] = true,
        [RESULT_UNPATCHED] = true,    [RESULT_NODES_LOST] = true,    [RESULT_TURNS] = true,
        [RESULT_DIGEST] = true};
    return !changed[column];
}

/* The first column that differs, as "length_ms was 1, is 2" (malloc'd), or NULL. What the stored
 * row does not have, or has with another meaning, is not compared. */
static char *difference(const struct result *was, const struct result *is)
{
    bool same_meaning = was->of[RESULT_FIRST_WITH_AFTERMATH] != RESULT_NONE;
    for (size_t i = 0; i < RESULT_COLUMNS; i++) {
        if (was->of[i] != is->of[i] && (i < RESULT_FIRST_OPTIONAL || was->of[i] != RESULT_NONE) &&
            (same_meaning || is_comparable_with_earlier(i))) {
            return xasprintf("%s was %" PRId64 ", is %" PRId64, result_columns[i].name, was->of[i],
                             is->of[i]);
        }
    }
    return NULL;
}

static bool took(void *ctx, uint32_t cell, uint64_t run, const struct result *is, char **reterr_why)
{
    struct check *check = ctx;
    struct result was;
    int rc = store_get(check->store, cell, run, &was, reterr_why);
    if (rc != 0) {
        if (rc > 0) {
            *reterr_why =
                xasprintf("run %" PRIu64 " of cell %" PRIu32 " is not in the results", run, cell);
        }
        return false;
    }
    check->count++;
    check->earlier |= was.of[RESULT_FIRST_WITH_AFTERMATH] == RESULT_NONE;
    CAU_OWNED char *what = is != NULL ? difference(&was, is) : xasprintf("has crashed");
    if (what != NULL && check->json != NULL) {
        json_begin_object(check->json, NULL);
        json_put_uint(check->json, "Cell", cell);
        json_put_uint(check->json, "Run", run);
        json_put_string(check->json, "Difference", what);
        json_end(check->json);
    } else if (what != NULL && !check->quiet) {
        printf("run %" PRIu64 " of cell %" PRIu32 ": %s\n", run, cell, what);
    } else if (what != NULL && check->first == NULL) {
        check->first = xasprintf(
            "run %" PRIu64 " of cell %" PRIu32 " was made by another version: %s", run, cell, what);
    }
    check->differing += what != NULL;
    return true;
}

static int make_again(struct check *check, char **reterr_why)
{
    const struct campaign *campaign = check->c->campaign;
    const struct sim_sample sample = {.ctx = check,
                                      .engine = campaign_engine(campaign),
                                      .seed = campaign->seed,
                                      .jobs = 1,
                                      .next = next,
                                      .open = open_cell,
                                      .explains = design_has_program(&check->c->design),
                                      .took = took};
    int rc = sim_sample_run(&sample, reterr_why);
    if (rc == 0 && check->why != NULL) {
        *reterr_why = check->why;
        rc = -EIO;
    }
    return rc;
}

/* ---- the command ---- */

static int finish_json(const struct check *check, bool csv_differs)
{
    bool same = check->differing == 0 && !csv_differs;
    json_end(check->json);
    json_put_bool(check->json, "Same", same);
    json_put_uint(check->json, "Runs", check->count);
    json_put_raw(check->json, "CsvDiffers", check->one ? "null" : csv_differs ? "true" : "false");
    json_put_bool(check->json, "EarlierVersion", check->earlier);
    json_begin_array(check->json, "NotCompared");
    for (size_t i = 0; check->earlier && i < RESULT_COLUMNS; i++) {
        if (!is_comparable_with_earlier(i)) {
            json_put_string(check->json, NULL, result_columns[i].name);
        }
    }
    json_end(check->json);
    json_end(check->json);
    puts(check->json->out->data);
    return same ? 0 : CAU_EXIT_FAILED;
}

static void print_success(const struct check *check)
{
    CAU_TEXT(skipped);
    for (size_t i = 0; i < RESULT_COLUMNS; i++) {
        if (!is_comparable_with_earlier(i)) {
            cau_text_item(&skipped, ", ", "%s", result_columns[i].name);
        }
    }
    printf("%" PRIu64 " %s reproduced", check->count, check->count == 1 ? "run was" : "runs were");
    if (check->earlier) {
        printf(" in part. Only the earlier version that made this campaign can verify these "
               "columns: %s\n",
               skipped.data);
    } else {
        puts(" bit for bit");
    }
}

static int finish(struct check *check, const char *dir)
{
    char *why = NULL;
    const char *table = NULL; /* one that differs */
    if (!check->one &&
        folder_check_results(dir, &check->c->design, check->c->store, &table, &why) != 0) {
        return campaign_fail(why);
    }
    if (check->json != NULL) {
        return finish_json(check, table != NULL);
    }
    if (table != NULL) {
        printf("%s/%s differs from results.db\n", dir, table);
    }
    if (check->differing > 0 && check->earlier) {
        printf("an earlier version made these runs, and only that version can reproduce them%s\n",
               table == NULL && !check->one ? ". results.csv matches results.db" : "");
    }
    if (check->differing > 0 || table != NULL) {
        return 1;
    }
    print_success(check);
    return 0;
}

/* Checks one plain and one added run of each cell, or the one run that was asked for. */
static int check_runs(struct check *check, char **reterr_why)
{
    struct store *added = store_added(check->store);
    if (check->one) {
        struct result row;
        int rc = store_get(added, check->cell, check->run, &row, reterr_why);
        check->store = rc == 0 ? added : check->store;
        return rc < 0 ? rc : make_again(check, reterr_why);
    }
    int rc = make_again(check, reterr_why);
    check->store = added;
    check->cell = 0;
    return rc < 0 ? rc : make_again(check, reterr_why);
}

static int verify(const char *dir, const uint64_t *place, bool as_json)
{
    CAU_AT_END(campaign_close) struct open_campaign c = {0};
    char *why = NULL;
    int code = campaign_open(&c, dir);
    struct check check = {
        .c = &c, .store = c.store, .end = c.design.cells, .step = 1, .one = place != NULL};
    if (code == 0 && place != NULL) {
        check.cell = (uint32_t)place[0];
        check.end = check.cell + 1;
        check.run = place[1];
        code = campaign_check_cell(&c, check.cell);
    }
    if (code == 0 && (place == NULL || design_rival(&c.design, check.cell) == &rival_program)) {
        code = campaign_check_programs(&c);
    }
    if (code != 0) {
        return code;
    }
    CAU_TEXT(text);
    struct json_writer json = {.out = &text};
    if (as_json) {
        json_begin_object(&json, NULL);
        json_begin_array(&json, "Differences");
        check.json = &json;
    }
    return check_runs(&check, &why) < 0 ? campaign_fail(why) : finish(&check, dir);
}

/* ---- before others are added ---- */

int campaign_compare_sample(struct open_campaign *c, char **ret_difference)
{
    struct check check = {.c = c,
                          .store = c->store,
                          .end = c->design.cells,
                          .step = c->design.cells / SAMPLE + 1,
                          .quiet = true};
    char *why = NULL;
    int code = make_again(&check, &why) < 0 ? campaign_fail(why) : 0;
    *ret_difference = check.first;
    return code;
}

int campaign_check_sample(struct open_campaign *c, const char *path)
{
    CAU_OWNED char *difference = NULL;
    int code = campaign_compare_sample(c, &difference);
    if (code != 0 || difference == NULL) {
        return code;
    }
    return cau_fail("campaign", CAU_EXIT_INPUT,
                    "%s: %s; continue with that version, or use a new directory", path, difference);
}

int campaign_cmd_verify(char **words, bool json)
{
    uint64_t place[2] = {0, 0};
    if (words[1] == NULL) {
        return verify(words[0], NULL, json);
    }
    return words[2] != NULL && cau_whole_read(words[1], 0, UINT32_MAX - 1, &place[0]) &&
                   cau_whole_read(words[2], 0, UINT32_MAX, &place[1])
               ? verify(words[0], place, json)
               : cau_usage_error("campaign",
                                 "CELL RUN: must be two whole numbers, a cell and the run's number "
                                 "in it");
}
