#include "analysis/campaign/results.h"

#include "core/util/csv.h"
#include "core/util/owned.h"
#include "sim/study/stats/weighted.h"

#include <errno.h>
#include <inttypes.h>
#include <math.h>
#include <unistd.h>

#define FIELDS_MAX       2000
#define WEIGHT_TOLERANCE 1e-4 /* a kind of bad update may be too rare to have a run */

struct results_file {
    struct run_memory *memory;
    FILE *file;
    char *path, *line;
    size_t capacity, number;  /* of the line */
    char *fields[FIELDS_MAX]; /* in `line` */
    size_t field_count, width;
    size_t run, weather, places[RESULT_COLUMNS]; /* of the columns */
    size_t stratum, added, weight;               /* likewise, in weighted.csv */
    uint64_t cell;                               /* the last one */
    bool begun;
    bool read; /* there is a line that was not taken yet */
};

/* Copies of `count` fields of the line. */
static const char **copy_fields(const struct results_file *f, size_t first, size_t count)
{
    const char **copies = run_memory_get(f->memory, count * sizeof *copies);
    for (size_t i = 0; i < count; i++) {
        size_t size = strlen(f->fields[first + i]) + 1;
        void *copy = run_memory_get(f->memory, size);
        copies[i] = memcpy(copy, f->fields[first + i], size);
    }
    return copies;
}

/* ---- a line ---- */

/* Splits the line in place; quotes are taken off. */
static bool split(struct results_file *f)
{
    char *at = f->line, *to = f->line;
    f->field_count = 0;
    while (f->field_count < f->width) {
        char **field = &f->fields[f->field_count++];
        *field = to;
        bool quoted = *at == '"';
        at += quoted;
        while (*at != '\0' && (quoted || *at != ',')) {
            if (quoted && *at == '"' && *++at != '"') {
                quoted = false;
                continue;
            }
            *to++ = *at++;
        }
        bool last = *at == '\0';
        at += !last;
        *to++ = '\0'; /* never ahead of `at` */
        *field += cau_csv_read(*field) - *field;
        if (last) {
            return true;
        }
    }
    return false;
}

/* As getline, but a line break in a quoted field does not end the record. */
static ssize_t read_record(struct results_file *f)
{
    ssize_t size = getline(&f->line, &f->capacity, f->file);
    bool quoted = false;
    for (ssize_t i = 0; i < size; i++) {
        quoted ^= f->line[i] == '"';
        int next = i + 1 == size && (quoted || f->line[i] != '\n') ? getc(f->file) : EOF;
        if (next != EOF) {
            if ((size_t)size + 2 > f->capacity) {
                f->capacity *= 2;
                f->line = xrealloc(f->line, f->capacity);
            }
            f->number += f->line[i] == '\n';
            f->line[size++] = (char)next;
            f->line[size] = '\0';
        }
    }
    /* NOLINTNEXTLINE(clang-analyzer-unix.Malloc): it loses track of getline's buffer */
    return size;
}

/* 0, 1 at the end, or < 0 with a sentence. */
static int read_line(struct results_file *f, char **reterr_why)
{
    if (f->read) {
        return 0;
    }
    ssize_t size = read_record(f);
    if (size < 0) {
        return 1;
    }
    f->number++;
    if (f->line[size - 1] != '\n') {
        *reterr_why = xasprintf("%s: line %zu: is truncated", f->path, f->number);
        return -EINVAL;
    }
    while (size > 0 && (f->line[size - 1] == '\n' || f->line[size - 1] == '\r')) {
        f->line[--size] = '\0';
    }
    if (!split(f) || (f->run > 0 && f->field_count != f->width)) {
        *reterr_why = xasprintf("%s: line %zu: must have %zu fields", f->path, f->number, f->width);
        return -EINVAL;
    }
    f->read = true;
    return 0;
}

/* ---- the head ---- */

static size_t find(const struct results_file *f, const char *name)
{
    size_t i = 0;
    while (i < f->field_count && strcmp(f->fields[i], name) != 0) {
        i++;
    }
    return i;
}

static int need(const struct results_file *f, const char *name, size_t *ret, char **reterr_why)
{
    *ret = find(f, name);
    if (*ret == f->field_count) {
        *reterr_why = xasprintf("%s: has no column %s", f->path, name);
        return -EINVAL;
    }
    return 0;
}

/* What an earlier version did not measure is not there, but for what tells how a run went. */
static bool may_be_missing(size_t column)
{
    return column != RESULT_OUTCOME && column != RESULT_LENGTH && column != RESULT_NODES_FAILED &&
           column != RESULT_QUORUM_LOSSES && column != RESULT_LEFT_SUSPENDED;
}

static int take_head(struct results *results, char **reterr_why)
{
    struct results_file *f = results->file;
    size_t first = 0, seed = 0;
    int rc = need(f, "policy", &first, reterr_why);
    rc = rc == 0 ? need(f, "seed", &seed, reterr_why) : rc;
    rc = rc == 0 ? need(f, "run", &f->run, reterr_why) : rc;
    rc = rc == 0 ? need(f, "weather", &f->weather, reterr_why) : rc;
    if (rc == 0 && results->weighted &&
        (need(f, WEIGHTED_STRATUM, &f->stratum, reterr_why) != 0 ||
         need(f, WEIGHTED_ADDED, &f->added, reterr_why) != 0 ||
         need(f, WEIGHTED_WEIGHT, &f->weight, reterr_why) != 0)) {
        return -EINVAL;
    }
    for (size_t i = 0; rc == 0 && i < RESULT_COLUMNS; i++) {
        const char *name = result_columns[i].name;
        CAU_OWNED char *renamed = xasprintf("%s" RESULT_SUFFIX, name);
        f->places[i] = find(f, find(f, name) < seed ? renamed : name);
        rc = may_be_missing(i) ? 0 : need(f, name, &f->places[i], reterr_why);
    }
    if (rc != 0) {
        return rc;
    }
    if (seed <= first || first != 1) {
        *reterr_why = xasprintf("%s: must start with cell,policy,... as caucus writes it", f->path);
        return -EINVAL;
    }
    f->width = f->field_count;
    f->read = false;
    results->factor_count = seed - 2;
    results->factors = copy_fields(f, 2, results->factor_count);
    return 0;
}

/* Why there is no results.csv. */
static const char *excuse(const char *dir)
{
    CAU_OWNED char *db = xasprintf("%s/results.db", dir);
    return access(db, F_OK) == 0
               ? "; it is written when all runs are done: resume the campaign, or merge its parts"
               : "; this is not a campaign directory";
}

int results_open(struct results *results, const char *dir, struct run_memory *memory,
                 char **reterr_why)
{
    struct results_file *f = run_memory_get(memory, sizeof *f);
    *results = (struct results){.file = f};
    f->memory = memory;
    f->width = FIELDS_MAX;
    f->path = xasprintf("%s/" WEIGHTED_FILE, dir);
    results->weighted = access(f->path, F_OK) == 0;
    if (!results->weighted) {
        cau_replace(&f->path, xasprintf("%s/results.csv", dir));
    }
    f->file = fopen(f->path, "re");
    if (f->file == NULL) {
        int error = errno;
        *reterr_why =
            xasprintf("%s: %s%s", f->path, strerror(error), error == ENOENT ? excuse(dir) : "");
        return -EINVAL;
    }
    int rc = read_line(f, reterr_why);
    if (rc > 0) {
        *reterr_why = xasprintf("%s: is empty", f->path);
        return -EINVAL;
    }
    return rc == 0 ? take_head(results, reterr_why) : rc;
}

void results_close(struct results *results)
{
    if (results->file->file != NULL) {
        fclose(results->file->file);
    }
    free(results->file->path);
    free(results->file->line);
}

/* ---- cells ---- */

static int refuse(const struct results_file *f, const char *column, const char *is,
                  char **reterr_why)
{
    *reterr_why = xasprintf("%s: line %zu: %s: cannot be \"%s\"", f->path, f->number, column, is);
    return -EINVAL;
}

static int read_whole(const struct results_file *f, const char *name, size_t place, int64_t *ret,
                      char **reterr_why)
{
    const char *text = f->fields[place];
    char *end = NULL;
    errno = 0;
    *ret = strtoll(text, &end, 10);
    bool good = errno == 0 && end != text && *end == '\0' && *ret >= 0;
    return good ? 0 : refuse(f, name, text, reterr_why);
}

/* Runs rise within a cell, which has one policy, and end when they have a length. */
static int check_row(const struct results_file *f, const struct result_cell *cell,
                     char **reterr_why)
{
    const struct result_row *row = &cell->rows[cell->count - 1];
    bool ended = row->result.of[RESULT_OUTCOME] != RESULT_NOT_ENDED;
    if (cell->count > 1 && row->run <= row[-1].run) {
        return refuse(f, "run", f->fields[f->run], reterr_why);
    }
    if (strcmp(f->fields[1], cell->policy) != 0) {
        return refuse(f, "policy", f->fields[1], reterr_why);
    }
    if (ended != (row->result.of[RESULT_LENGTH] != RESULT_NONE)) {
        return refuse(f, "length_ms", f->fields[f->places[RESULT_LENGTH]], reterr_why);
    }
    return 0;
}

static int take_row(struct results_file *f, struct result_cell *cell, char **reterr_why)
{
    if (cell->count == cell->capacity) {
        cell->capacity = cell->capacity == 0 ? 256 : 2 * cell->capacity;
        cell->rows = xrealloc(cell->rows, cell->capacity * sizeof *cell->rows);
    }
    struct result_row *row = &cell->rows[cell->count++];
    *row = (struct result_row){};
    int rc = read_whole(f, "run", f->run, &row->run, reterr_why);
    rc = rc == 0 ? read_whole(f, "weather", f->weather, &row->weather, reterr_why) : rc;
    for (size_t i = 0; rc == 0 && i < RESULT_COLUMNS; i++) {
        const char *text = f->places[i] < f->width ? f->fields[f->places[i]] : NULL;
        row->result.of[i] = RESULT_NONE;
        if (text != NULL && !result_read((enum result_column)i, text, &row->result.of[i])) {
            rc = refuse(f, result_columns[i].name, text, reterr_why);
        }
    }
    f->read = false;
    return rc == 0 ? check_row(f, cell, reterr_why) : rc;
}

/* Parses the last fields of the row that was just read, and adds it to its stratum. */
static int parse_weight(const struct results_file *f, struct result_cell *cell,
                        struct stats_strata *strata, char **reterr_why)
{
    static const char *const names[STATS_STRATA_MAX] = {WEIGHTED_STRATUM_NAMES};
    uint8_t stratum = 0;
    while (stratum < STATS_STRATA_MAX && !streq(names[stratum], f->fields[f->stratum])) {
        stratum++;
    }
    if (stratum == STATS_STRATA_MAX) {
        return refuse(f, WEIGHTED_STRATUM, f->fields[f->stratum], reterr_why);
    }
    bool added = cell->count > 1 && streq(f->fields[f->added], "1");
    if (!added && (cell->added > 0 || !streq(f->fields[f->added], "0"))) {
        return refuse(f, WEIGHTED_ADDED, f->fields[f->added], reterr_why);
    }
    char *end = NULL;
    double weight = strtod(f->fields[f->weight], &end);
    if (end == f->fields[f->weight] || *end != '\0' || !(weight >= 0 && weight <= 1)) {
        return refuse(f, WEIGHTED_WEIGHT, f->fields[f->weight], reterr_why);
    }
    cell->rows[cell->count - 1].stratum = stratum;
    cell->added += added;
    strata->weights[stratum] = weight * ++strata->sizes[stratum];
    return 0;
}

/* Gives the cell its strata, unless all its runs are in one. */
static int keep_strata(const struct results_file *f, struct result_cell *cell,
                       struct stats_strata strata, char **reterr_why)
{
    double sum = 0;
    for (size_t k = 0; k < STATS_STRATA_MAX; k++) {
        sum += strata.weights[k];
    }
    if (fabs(sum - 1) > WEIGHT_TOLERANCE) {
        *reterr_why =
            xasprintf("%s: the weights of cell %" PRIu64 " must add up to 1", f->path, cell->cell);
        return -EINVAL;
    }
    if (strata.sizes[cell->rows[0].stratum] < cell->count) {
        strata.of = run_memory_get(f->memory, cell->count);
        for (size_t i = 0; i < cell->count; i++) {
            strata.of[i] = cell->rows[i].stratum;
        }
        cell->strata = memcpy(run_memory_get(f->memory, sizeof strata), &strata, sizeof strata);
    }
    return 0;
}

int results_next(struct results *results, struct result_cell *cell, char **reterr_why)
{
    struct results_file *f = results->file;
    int rc = read_line(f, reterr_why);
    if (rc != 0) {
        return rc;
    }
    cell->cell = strtoull(f->fields[0], NULL, 10);
    if (f->begun && cell->cell <= f->cell) {
        return refuse(f, "cell", f->fields[0], reterr_why);
    }
    const char **names = copy_fields(f, 1, 1 + results->factor_count);
    cell->policy = names[0];
    cell->values = names + 1;
    cell->count = cell->added = 0;
    cell->strata = NULL;
    struct stats_strata strata = {0};
    f->begun = true;
    f->cell = cell->cell;
    while (rc == 0 && strtoull(f->fields[0], NULL, 10) == cell->cell) {
        rc = take_row(f, cell, reterr_why);
        if (rc == 0 && results->weighted) {
            rc = parse_weight(f, cell, &strata, reterr_why);
        }
        rc = rc == 0 ? read_line(f, reterr_why) : rc;
    }
    if (rc < 0) {
        return rc;
    }
    return results->weighted ? keep_strata(f, cell, strata, reterr_why) : 0;
}
