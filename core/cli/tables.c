/* See tables.h. */
#include "core/cli/tables.h"

#include "core/util/strv.h"

#include <errno.h>

void cau_table_add(struct cau_table *table, const char *name, const char *value)
{
    table->pairs = xreallocarray(table->pairs, table->count + 1, sizeof *table->pairs);
    table->pairs[table->count++] = (struct cau_pair){xstrdup(name), xstrdup(value)};
}

void cau_table_done(struct cau_table *table)
{
    for (uint32_t i = 0; i < table->count; i++) {
        free(table->pairs[i].name);
        free(table->pairs[i].value);
    }
    free(table->pairs);
    *table = (struct cau_table){0};
}

/* ---- from text --------------------------------------------------------------------------- */

static const char *skip_blanks(const char *text)
{
    return text + strspn(text, " \t\r\n");
}

/* Takes what stands in quotes; a quote in it is doubled. `out` has room for all of the text.
 * Returns where it ends, or NULL when the quote is never closed. */
static const char *take_quoted(const char *text, char *out)
{
    char quote = *text++;

    for (; *text; text++) {
        if (*text == quote && *++text != quote) {
            *out = '\0';
            return text;
        }
        *out++ = *text;
    }
    return NULL;
}

/* Takes a word up to one of `ends`, blanks around it left out. */
static const char *take_word(const char *text, const char *ends, char *out)
{
    size_t size = strcspn(text, ends), kept = size;

    if (*text == '\'' || *text == '"') {
        return take_quoted(text, out);
    }
    while (kept > 0 && strchr(" \t\r\n", text[kept - 1])) {
        kept--;
    }
    memcpy(out, text, kept);
    out[kept] = '\0';
    return text + size;
}

static int read_pairs(struct cau_table *ret, const char *text, const char **reterr_why)
{
    CAU_OWNED char *name = xstrdup(text), *value = xstrdup(text); /* large enough for any part */

    for (text = skip_blanks(text); *text; text = skip_blanks(text)) {
        if (*text == ';') {
            text++;
            continue;
        }
        text = take_word(text, "=;", name);
        if (text) {
            text = skip_blanks(text);
        }
        if (!text || *text != '=' || !*name) {
            *reterr_why = text ? "must be Name=Value;Name=Value" : "has an unclosed quote";
            return -EINVAL;
        }
        text = take_word(skip_blanks(text + 1), ";", value);
        if (text) {
            text = skip_blanks(text);
        }
        if (!text || (*text && *text != ';')) {
            *reterr_why =
                text ? "needs a semicolon between two arguments" : "has an unclosed quote";
            return -EINVAL;
        }
        cau_table_add(ret, name, value);
    }
    return 0;
}

int cau_table_read(struct cau_table *ret, const char *text, const char **reterr_why)
{
    CAU_OWNED char *copy = xstrdup(skip_blanks(text));
    size_t length = strlen(copy);

    *ret = (struct cau_table){0};
    *reterr_why = NULL;
    while (length > 0 && strchr(" \t\r\n", copy[length - 1])) {
        copy[--length] = '\0';
    }
    bool braced = starts_with(copy, "@{") && ends_with(copy, "}");
    if (braced) {
        copy[length - 1] = '\0';
    } else if (starts_with(copy, "@{")) { /* a shell ends the command at a semicolon */
        *reterr_why = "lacks its }; in a shell, put a table with a semicolon in quotes";
        return -EINVAL;
    }
    int r = read_pairs(ret, braced ? copy + 2 : copy, reterr_why);
    if (r < 0) {
        cau_table_done(ret);
    }
    return r;
}

const char *cau_table_split(const char *text, size_t *ret_size)
{
    char quote = '\0';
    for (const char *at = text; starts_with(skip_blanks(text), "@{") && *at != '\0'; at++) {
        if (*at == quote) {
            quote = '\0';
        } else if (quote == '\0' && (*at == '\'' || *at == '"')) {
            quote = *at;
        } else if (quote == '\0' && *at == '}') {
            const char *comma = skip_blanks(at + 1);
            if (*comma == ',' && starts_with(skip_blanks(comma + 1), "@{")) {
                *ret_size = (size_t)(at + 1 - text);
                return comma + 1;
            }
        }
    }
    return NULL;
}

/* ---- lists ------------------------------------------------------------------------------- */

void cau_tables_free(struct cau_table *tables, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        cau_table_done(&tables[i]);
    }
    free(tables);
}

struct cau_table *cau_tables_copy(const struct cau_table *tables, size_t count)
{
    struct cau_table *copy = xcalloc(count, sizeof *copy);

    for (size_t i = 0; i < count; i++) {
        for (uint32_t j = 0; j < tables[i].count; j++) {
            cau_table_add(&copy[i], tables[i].pairs[j].name, tables[i].pairs[j].value);
        }
    }
    return copy;
}

bool cau_tables_equal(const struct cau_table *a, size_t a_count, const struct cau_table *b,
                      size_t b_count)
{
    bool equal = a_count == b_count;

    for (size_t i = 0; i < a_count && equal; i++) {
        equal = a[i].count == b[i].count;
        for (uint32_t j = 0; j < a[i].count && equal; j++) {
            equal = strcmp(a[i].pairs[j].name, b[i].pairs[j].name) == 0 &&
                    strcmp(a[i].pairs[j].value, b[i].pairs[j].value) == 0;
        }
    }
    return equal;
}
