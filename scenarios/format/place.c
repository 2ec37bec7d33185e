/* Places in a document: the way to the next one, and what is wrong with one, in a sentence that
 * begins with its path. */
#include "scenarios/format/read.h"

#include "core/cli/options.h"
#include "core/util/units.h"

#include <inttypes.h>
#include <math.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static void put_path(struct cau_text *text, const struct scn_at *at)
{
    if (at->parent) {
        put_path(text, at->parent);
        if (at->key) {
            cau_text_printf(text, "%s%s", at->parent->parent ? "." : "", at->key);
        } else {
            cau_text_printf(text, "[%zu]", at->index);
        }
    }
}

static void fail(struct scn_reader *reader, const struct scn_at *at, const char *format,
                 va_list args)
{
    if (reader->failed) {
        return;
    }
    CAU_TEXT(text);
    put_path(&text, at);
    cau_text_say(&text, text.size > 0 ? ": " : "");
    cau_text_vprintf(&text, format, args);
    reader->why = cau_text_take(&text);
    reader->failed = true;
}

void scn_fail(struct scn_reader *reader, const struct scn_at *at, const char *format, ...)
{
    va_list args;

    va_start(args, format);
    fail(reader, at, format, args);
    va_end(args);
}

void scn_fail_key(struct scn_reader *reader, const struct scn_at *at, const char *key,
                  const char *format, ...)
{
    va_list args;

    va_start(args, format);
    fail(reader, &(struct scn_at){.parent = at, .key = key}, format, args);
    va_end(args);
}

void scn_fail_with(struct scn_reader *reader, const struct scn_at *at, char *sentence)
{
    char *colon = strchr(sentence, ':');

    if (colon) {
        *colon = '\0';
        scn_fail_key(reader, at, sentence, "%s", colon + 2);
    } else {
        scn_fail(reader, at, "%s", sentence);
    }
    free(sentence);
}

struct scn_at scn_member(const struct scn_at *at, const char *key)
{
    return (struct scn_at){.parent = at, .key = key, .json = json_get(at->json, key)};
}

bool scn_given(const struct scn_at *at, const char *key)
{
    const cJSON *member = json_get(at->json, key);

    return member && !cJSON_IsNull(member);
}

bool scn_next(const struct scn_reader *reader, struct scn_at *one)
{
    one->index += one->json != NULL;
    one->json = one->json ? one->json->next : json_first(one->parent->json);
    one->key = one->json ? one->json->string : NULL;
    return one->json && !reader->failed;
}

bool scn_is(struct scn_reader *reader, const struct scn_at *at, enum json_kind kind,
            const char *what)
{
    if (json_kind(at->json) != kind) {
        scn_fail(reader, at, "must be %s, is %s", what, json_kind_name(at->json));
    }
    return json_kind(at->json) == kind;
}

const char *scn_trim(const char *text, char *to, size_t size)
{
    size_t last = strlen(text += strspn(text, " "));

    while (last > 0 && text[last - 1] == ' ') {
        last--;
    }
    snprintf(to, size, "%.*s", (int)last, text);
    return to;
}

double scn_number(const struct scn_at *at)
{
    const char *text = scn_text_of(at);

    if (json_kind(at->json) == JSON_NUMBER) {
        return at->json->valuedouble;
    }
    return *text && !text[strspn(text, "-.0123456789")] && !cau_is_grouped(text)
               ? strtod(text, NULL)
               : NAN;
}

const char *scn_text_of(const struct scn_at *at)
{
    return json_kind(at->json) == JSON_STRING ? at->json->valuestring : "";
}

/* % is the element's number, %% that of at least two digits, and so on. */
char *scn_expand(struct scn_reader *reader, const char *text)
{
    CAU_TEXT(out);

    while (*text) {
        size_t run = reader->number ? strspn(text, "%") : 0;

        if (run > 0) {
            cau_text_printf(&out, "%0*" PRIu32, (int)(run < 10 ? run : 10), reader->number);
        } else {
            run = reader->number ? strcspn(text, "%") : strlen(text);
            cau_text_add(&out, text, run);
        }
        text += run;
    }
    return cau_text_take(&out);
}

void scn_check_keys(struct scn_reader *reader, const struct scn_at *at,
                    bool (*known)(const void *ctx, const char *key), const void *ctx)
{
    for (struct scn_at one = {.parent = at}; scn_next(reader, &one);) {
        if (json_get(at->json, one.key) != one.json) {
            scn_fail(reader, &one, "appears twice");
        } else if (!known(ctx, one.key)) {
            scn_fail(reader, &one, "unknown key");
        }
    }
}

const struct scn_row *scn_find_row(const struct scn_table *table, const char *key)
{
    for (size_t i = 0; i < table->count; i++) {
        if (strcmp(table->rows[i].key, key) == 0) {
            return &table->rows[i];
        }
    }
    return NULL;
}

static bool is_row(const void *ctx, const char *key)
{
    return scn_find_row(ctx, key) != NULL;
}

static bool is_row_or_count(const void *ctx, const char *key)
{
    return strcmp(key, "count") == 0 || is_row(ctx, key);
}

/* What others call it. */
static const char *const synonyms[][2] = {{"resources", "roles"},
                                          {"services", "roles"},
                                          {"hosts", "nodes"},
                                          {"members", "nodes"},
                                          {"packages", "updates"}};

/* The key of the table that means the same or is most like this one, or NULL. */
static const char *meant_by(const struct scn_table *table, const char *key)
{
    const char *ret = NULL;
    size_t best = 0;

    for (size_t i = 0; i < ARRAY_SIZE(synonyms); i++) {
        if (strcmp(key, synonyms[i][0]) == 0 && is_row(table, synonyms[i][1])) {
            return synonyms[i][1];
        }
    }
    for (size_t i = 0; i < table->count; i++) {
        size_t likeness = cau_likeness(key, table->rows[i].key);

        if (likeness > best) {
            best = likeness;
            ret = table->rows[i].key;
        }
    }
    return ret;
}

void scn_check_table_keys(struct scn_reader *reader, const struct scn_at *at,
                          const struct scn_table *table, bool count)
{
    bool (*known)(const void *ctx, const char *key) = count ? is_row_or_count : is_row;

    for (struct scn_at one = {.parent = at}; scn_next(reader, &one);) {
        const char *meant = known(table, one.key) ? NULL : meant_by(table, one.key);

        if (meant) {
            scn_fail(reader, &one, "unknown key; did you mean %s?", meant);
        }
    }
    scn_check_keys(reader, at, known, table);
}
