#include "sim/study/campaign/folder.h"

#include "core/driver/output.h"
#include "core/driver/rundir.h"
#include "core/util/csv.h"
#include "core/util/file.h"
#include "core/util/json.h"
#include "core/util/owned.h"
#include "sim/study/stats/choice.h"
#include "sim/study/stats/origin.h"
#include "sim/study/stats/weighted.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

/* ---- what it is made of ---- */

struct input {
    char *name; /* in the directory */
    char *text;
    size_t size;
};

struct inputs {
    struct input *list; /* the plan, the scenario, the profiles */
    size_t count;
};

static void inputs_done(struct inputs *inputs)
{
    for (size_t i = 0; i < inputs->count; i++) {
        free(inputs->list[i].name);
        free(inputs->list[i].text);
    }
    free(inputs->list);
}

/* Takes both texts over. */
static void add_input(struct inputs *inputs, char *name, char *text, size_t size)
{
    *ARRAY_APPEND(inputs->list, inputs->count) = (struct input){name, text, size};
}

#define PROGRAM_PREFIX "inputs/program-"

static int gather(struct inputs *inputs, const struct campaign *campaign, char **reterr_why)
{
    CAU_OWNED char **files = xcalloc(campaign->policy_count, sizeof *files);
    for (uint32_t i = 0; i < campaign->policy_count; i++) {
        CAU_OWNED char *profile = campaign_profile_path(campaign, i);
        CAU_OWNED char *program = campaign_program_path(campaign, i);
        const char *path = profile != NULL ? profile : program, *name = campaign->policies[i].name;
        size_t size = 0;
        if (path != NULL) {
            char *text = cau_read_file(path, &size, reterr_why);
            if (text == NULL) {
                return -EIO;
            }
            files[i] = profile != NULL
                           ? xasprintf("inputs/profile-%s", name)
                           : xasprintf(PROGRAM_PREFIX "%s%s", name, strrchr(program, '/'));
            add_input(inputs, files[i], text, size);
        }
    }
    add_input(inputs, xstrdup("inputs/scenario.json"), xstrdup(campaign->scenario_text),
              strlen(campaign->scenario_text));
    char *plan = campaign_moved(campaign, "inputs/scenario.json", files);
    add_input(inputs, xstrdup("plan.json"), plan, strlen(plan));
    return 0;
}

/* Making it would put another one in its place. */
static bool is_where_we_are(const char *path)
{
    struct stat is, here;
    return stat(path, &is) == 0 && stat(".", &here) == 0 && is.st_dev == here.st_dev &&
           is.st_ino == here.st_ino;
}

/* " in KEY" for the first member that differs, or ""; malloc'd. */
static char *member_that_differs(const char *one, const char *other)
{
    CAU_OWNED char *why = NULL;
    JSON_OWNED *a = json_parse(one, strlen(one), &why);
    JSON_OWNED *b = a == NULL ? NULL : json_parse(other, strlen(other), &why);
    const cJSON *m = json_first_difference(a, b);
    m = m == NULL ? json_first_difference(b, a) : m;
    return m == NULL ? xstrdup("") : xasprintf(" in %s", m->string);
}

static int compare(const char *path, const struct inputs *inputs, char **reterr_why)
{
    CAU_OWNED char *scenario = xasprintf("%s/inputs/scenario.json", path);
    if (access(scenario, F_OK) != 0) { /* its plan.json may be the plan itself, or anything */
        *reterr_why = xasprintf(
            "%s: has a plan.json but is not a campaign directory; use a new or empty one", path);
        return -EEXIST;
    }
    for (const struct input *input = inputs->list; input < inputs->list + inputs->count; input++) {
        size_t size = 0;
        CAU_OWNED char *name = xasprintf("%s/%s", path, input->name);
        CAU_OWNED char *text = cau_read_file(name, &size, reterr_why);
        if (text == NULL) {
            return -EEXIST;
        }
        bool differs = size != input->size || memcmp(text, input->text, size) != 0;
        if (differs && starts_with(input->name, PROGRAM_PREFIX)) {
            *reterr_why = xasprintf("%s: the program has changed since this campaign was begun "
                                    "with %s; use a new directory",
                                    path, name);
            return -EEXIST;
        }
        if (differs) {
            CAU_OWNED char *member = member_that_differs(text, input->text);
            *reterr_why = xasprintf("%s: contains a campaign with a different plan: %s differs%s",
                                    path, input->name, member);
            return -EEXIST;
        }
    }
    *reterr_why = cau_output_check_files(path, CAU_OUTPUT_CAMPAIGN, NULL);
    return *reterr_why != NULL ? -EEXIST : 0;
}

static int put_input(struct cau_rundir *dir, const struct input *input, char **reterr_why)
{
    int rc = cau_rundir_put(dir, input->name, input->text, input->size, reterr_why);
    if (rc != 0 || !starts_with(input->name, PROGRAM_PREFIX)) {
        return rc;
    }
    CAU_OWNED char *path = xasprintf("%s/%s", dir->stage, input->name);
    struct stat file; /* whoever may read the copy may execute it */
    if (stat(path, &file) != 0 || chmod(path, file.st_mode | (file.st_mode & 0444) >> 2) != 0) {
        *reterr_why = xasprintf("%s: %s", path, strerror(errno));
        return -EIO;
    }
    return 0;
}

static int create(const char *path, const struct inputs *inputs, char **reterr_why)
{
    struct cau_rundir dir;
    if (cau_rundir_is_free(path) == 0) {
        *reterr_why = xasprintf("%s: is neither empty nor a campaign directory", path);
        return -EEXIST;
    }
    if (is_where_we_are(path)) {
        *reterr_why = xasprintf("%s: is the current directory; use a subdirectory", path);
        return -EEXIST;
    }
    int rc = cau_rundir_open(&dir, path, 0, reterr_why);
    if (rc != 0) {
        return rc;
    }
    for (size_t i = 0; rc == 0 && i < inputs->count; i++) {
        rc = put_input(&dir, &inputs->list[i], reterr_why);
    }
    if (rc == 0) {
        return cau_rundir_commit(&dir, reterr_why);
    }
    cau_rundir_abandon(&dir);
    return rc;
}

int folder_make(const char *path, const struct campaign *campaign, char **reterr_why)
{
    CAU_AT_END(inputs_done) struct inputs inputs = {0};
    CAU_OWNED char *plan = xasprintf("%s/plan.json", path);
    *reterr_why = NULL;
    int rc = gather(&inputs, campaign, reterr_why);
    return rc != 0 ? rc : (access(plan, F_OK) == 0 ? compare : create)(path, &inputs, reterr_why);
}

static int move_into(const char *from, const char *to, const char *name, char **reterr_why)
{
    CAU_OWNED char *source = xasprintf("%s/%s", from, name), *target = xasprintf("%s/%s", to, name);
    if (access(source, F_OK) != 0) {
        return 0;
    }
    if (access(target, F_OK) == 0 || rename(source, target) != 0) {
        *reterr_why = xasprintf("%s: cannot be moved to %s: %s", source, target,
                                strerror(access(target, F_OK) == 0 ? EEXIST : errno));
        return -EIO;
    }
    return 0;
}

/* The store goes last, so that an interrupted move is completed by the next command. */
int folder_set_aside(const char *path, const struct campaign *campaign, char **reterr_why)
{
    const char *const names[] = {sim_rate_scales[0].folder,
                                 sim_rate_scales[1].folder,
                                 "results.csv",
                                 WEIGHTED_FILE,
                                 ORIGIN_FILE,
                                 VIOLATIONS_FILE,
                                 FOLDER_DB};
    CAU_OWNED char *earlier = xasprintf("%s/" FOLDER_EARLIER, path);
    int rc = folder_make(earlier, campaign, reterr_why);
    if (rc == 0) {
        cau_output_remove(path, CAU_OUTPUT_CAMPAIGN_REPORT);
    }
    for (size_t i = 0; rc == 0 && i < ARRAY_SIZE(names); i++) {
        rc = move_into(path, earlier, names[i], reterr_why);
    }
    return rc;
}

struct campaign *folder_campaign(const char *path, char **reterr_why)
{
    CAU_OWNED char *plan = xasprintf("%s/plan.json", path);
    return campaign_read_file(plan, reterr_why);
}

struct store *folder_store(const char *path, char **reterr_why)
{
    CAU_OWNED char *name = xasprintf("%s/" FOLDER_DB, path);
    return store_open(name, reterr_why);
}

/* ---- results.csv and weighted.csv ---- */

struct writer {
    size_t columns; /* of the results */
    FILE *file;
    const struct design *design;
    struct cau_text *cell;           /* the first fields of a row, which depend only on its cell */
    uint32_t of;                     /* that cell */
    const struct sim_strata *strata; /* of that cell; NULL for results.csv */
    uint32_t index;                  /* of the next row in `strata` */
};

static void begin_cell(struct writer *writer, uint32_t cell)
{
    const struct campaign *campaign = writer->design->campaign;
    struct cau_text *text = writer->cell;
    cau_text_clear(text);
    cau_text_printf(text, "%" PRIu32 ",", cell);
    cau_csv_add(text, campaign->policies[design_policy(writer->design, cell)].name);
    for (uint32_t f = 0; f < campaign->factor_count; f++) {
        CAU_OWNED char *json = design_value(writer->design, cell, f);
        CAU_OWNED char *value = design_shown(json);
        cau_text_say(text, ",");
        cau_csv_add(text, value);
    }
    cau_text_printf(text, ",%" PRIu64, campaign->seed);
    writer->of = cell;
}

static void write_weight(FILE *file, const struct sim_strata *strata, uint32_t index)
{
    static const char *const names[] = {WEIGHTED_STRATUM_NAMES};
    _Static_assert(ARRAY_SIZE(names) == BAD_KINDS + 1, "a name for each stratum");
    uint8_t stratum = sim_strata_of(strata, index);
    fprintf(file, ",%s,%d,%.15g", names[stratum], index >= strata->plain,
            strata->stats.weights[stratum] / strata->stats.sizes[stratum]);
}

static int write_row(void *ctx, uint32_t cell, uint64_t run, const struct result *row)
{
    struct writer *writer = ctx;
    const struct sim_strata *strata = writer->strata;
    if (strata != NULL &&
        (writer->index == strata->total || run != sim_strata_run(strata, writer->index))) {
        return 1;
    }
    if (writer->cell->size == 0 || writer->of != cell) {
        begin_cell(writer, cell);
    }
    fprintf(writer->file, "%s,%" PRIu64 ",%" PRIu64, writer->cell->data, run,
            design_weather(writer->design, cell, run));
    for (size_t i = 0; i < writer->columns; i++) {
        fputc(',', writer->file);
        result_print(writer->file, (enum result_column)i, row->of[i]);
    }
    if (strata != NULL) {
        write_weight(writer->file, strata, writer->index++);
    }
    fputc('\n', writer->file);
    return 0;
}

static int write_weighted_cell(struct writer writer, struct store *store, uint32_t cell,
                               char **reterr_why)
{
    CAU_AT_END(sim_strata_clear) struct sim_strata strata = {0};
    int64_t plain = store_count(store, cell, reterr_why);
    if (plain == 0 && !design_is_possible(writer.design, cell)) {
        return 0;
    }
    if (plain < 0 || design_strata(writer.design, cell, (uint32_t)plain, &strata, reterr_why) < 0) {
        return -EIO;
    }
    writer.strata = &strata;
    int rc = store_each(store, cell, write_row, &writer, reterr_why);
    if (rc == 0) {
        rc = store_each(store_added(store), cell, write_row, &writer, reterr_why);
    }
    if (rc > 0 || (rc == 0 && writer.index < strata.total)) {
        *reterr_why =
            xasprintf(FOLDER_DB ": the runs of cell %" PRIu32 " are not those of its plan", cell);
        return -EINVAL;
    }
    return rc;
}

static void write_head(FILE *file, const struct campaign *campaign, size_t columns)
{
    fputs("cell,policy", file);
    for (uint32_t f = 0; f < campaign->factor_count; f++) {
        fprintf(file, ",%s", campaign->factors[f].name);
    }
    fputs(",seed,run,weather", file);
    for (size_t i = 0; i < columns; i++) {
        fprintf(file, ",%s", result_columns[i].name);
        for (uint32_t f = 0; f < campaign->factor_count; f++) {
            bool taken = strcmp(campaign->factors[f].name, result_columns[i].name) == 0;
            fputs(taken ? RESULT_SUFFIX : "", file);
        }
    }
}

/* Leaves no file if it fails. */
static int write_part(const char *path, const struct design *design, struct store *store,
                      size_t columns, bool weighted, char **reterr_why)
{
    if ((*reterr_why = cau_output_check_file(path, "cell,policy,*")) != NULL) {
        return -EEXIST;
    }
    CAU_TEXT(cell);
    FILE *file = cau_file_recreate(path);
    struct writer writer = {.columns = columns, .file = file, .design = design, .cell = &cell};
    if (file == NULL) {
        *reterr_why = xasprintf("%s: %s", path, strerror(errno));
        return -EIO;
    }
    write_head(file, design->campaign, columns);
    fputs(weighted ? "," WEIGHTED_STRATUM "," WEIGHTED_ADDED "," WEIGHTED_WEIGHT "\n" : "\n", file);
    int rc = weighted ? 0 : store_each(store, STORE_ALL, write_row, &writer, reterr_why);
    for (uint32_t i = 0; weighted && rc == 0 && i < design->cells; i++) {
        rc = write_weighted_cell(writer, store, i, reterr_why);
    }
    bool written = ferror(file) == 0 && fflush(file) == 0 && fsync(fileno(file)) == 0;
    written = fclose(file) == 0 && written;
    if (rc == 0 && !written) {
        *reterr_why = xasprintf("%s: %s", path, strerror(errno));
        rc = -EIO;
    }
    if (rc != 0) {
        unlink(path);
    }
    return rc;
}

/* An earlier version wrote fewer, the digest at least. */
static size_t columns_in(const char *csv, bool weighted)
{
    const char *last = strstr(csv, ",weather,");
    size_t count = 0;
    while (last != NULL && (last = strpbrk(last + 1, ",\n")) != NULL && *last == ',') {
        count++;
    }
    count -= weighted && count > 3 ? 3 : 0;
    return count > RESULT_DIGEST && count < RESULT_COLUMNS ? count : RESULT_COLUMNS;
}

static const char *table_name(bool weighted)
{
    return weighted ? WEIGHTED_FILE : "results.csv";
}

/* Returns 1 if the table exists and differs from the store, 0 if not, or < 0. */
static int check_table(const char *path, const struct design *design, struct store *store,
                       bool weighted, char **reterr_why)
{
    CAU_OWNED char *name = xasprintf("%s/%s", path, table_name(weighted));
    CAU_OWNED char *part = xasprintf("%s/results.part", path);
    size_t is_size = 0, should_size = 0;
    *reterr_why = NULL;
    if (access(name, F_OK) != 0) {
        return 0;
    }
    CAU_OWNED char *is = cau_read_file(name, &is_size, reterr_why);
    if (is == NULL ||
        write_part(part, design, store, columns_in(is, weighted), weighted, reterr_why) != 0) {
        return -EIO;
    }
    CAU_OWNED char *should = cau_read_file(part, &should_size, reterr_why);
    unlink(part);
    return should == NULL ? -EIO : is_size != should_size || memcmp(is, should, is_size) != 0;
}

int folder_check_results(const char *path, const struct design *design, struct store *store,
                         const char **ret_differs, char **reterr_why)
{
    int rc = 0;
    for (int weighted = 0; rc == 0 && weighted <= 1; weighted++) {
        rc = check_table(path, design, store, weighted, reterr_why);
        *ret_differs = rc > 0 ? table_name(weighted) : NULL;
    }
    return rc < 0 ? rc : 0;
}

static int write_table(const char *path, const struct design *design, struct store *store,
                       bool weighted, char **reterr_why)
{
    CAU_OWNED char *name = xasprintf("%s/%s", path, table_name(weighted));
    CAU_OWNED char *part = xasprintf("%s/results.part", path);
    int rc = write_part(part, design, store, RESULT_COLUMNS, weighted, reterr_why);
    if (rc == 0 && rename(part, name) != 0) {
        *reterr_why = xasprintf("%s: %s", name, strerror(errno));
        rc = -EIO;
    }
    return rc;
}

/* results.csv comes last, because it shows that the campaign is complete. */
int folder_results(const char *path, const struct design *design, struct store *store,
                   char **reterr_why)
{
    *reterr_why = NULL;
    int earlier = store_has_runs(store, false, reterr_why);
    if (earlier < 0 || (earlier == 0 && design_has_strata(design) &&
                        write_table(path, design, store, true, reterr_why) != 0)) {
        return -EIO;
    }
    return write_table(path, design, store, false, reterr_why);
}
