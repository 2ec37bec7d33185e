/* Lists of objects. The defaults are read once into a template, of which every element is a copy.
 */
#include "scenarios/format/read.h"

#include "core/util/strv.h"

#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#define COPIED_MAX (64u << 20) /* bytes of text that the counts of one list stand for */

struct list {
    struct scn_reader *reader;
    const struct scn_row *row;
    const struct scn_table *table;
    const struct scn_at *at;
    char *elements; /* array of table->size */
    void *template;
    uint32_t count;
    uint64_t copied; /* bytes of text in the elements that have a count */
};

static void *element(const struct list *list, uint32_t i)
{
    return list->elements + (size_t)i * list->table->size;
}

/* Texts of its own in place of the template's. */
static void copy_texts(const struct scn_row *row, void *base)
{
    char **place = (char **)(void *)((char *)base + row->offset), **old = place;
    uint32_t count = 1;

    if (row->type == SCN_TEXTS) {
        count = *scn_count(row, base);
        old = *(char ***)(void *)place;
        place = count ? xcalloc(count, sizeof *place) : NULL;
        *(char ***)(void *)((char *)base + row->offset) = place;
    } else if (row->type != SCN_TEXT && row->type != SCN_NAME && row->type != SCN_JSON) {
        return;
    }
    for (uint32_t i = 0; i < count; i++) {
        place[i] = old[i] ? xstrdup(old[i]) : NULL;
    }
}

/* One more element, a copy of the template. */
static void *append(struct list *list)
{
    const struct scn_table *table = list->table;

    list->elements = array_grow(list->elements, list->count, table->size);
    void *ret = memcpy(element(list, list->count++), list->template, table->size);
    for (size_t i = 0; i < table->count; i++) {
        copy_texts(&table->rows[i], ret);
    }
    return ret;
}

static void make_template(struct list *list)
{
    const struct scn_table *table = list->table;
    struct scn_reader *reader = list->reader;
    struct scn_at root = {.json = reader->root};
    struct scn_at over = scn_member(&root, table->defaults ? table->defaults : "");

    list->template = xcalloc(1, table->size);
    scn_read_defaults(reader, table, list->at, list->template);
    if (!scn_given(&root, over.key) || !scn_is(reader, &over, JSON_OBJECT, "an object")) {
        return;
    }
    scn_check_table_keys(reader, &over, table, false);
    scn_check_patroni_keys(reader, table, &over);
    for (size_t i = 0; i < table->count; i++) {
        if (table->rows[i].required && json_get(over.json, table->rows[i].key)) {
            scn_fail_key(reader, &over, table->rows[i].key,
                         "cannot have a default; specify it for each %s", table->one);
        }
    }
    scn_read_rows(reader, table, &over, list->template, SCN_VALUES, false);
    scn_read_rows(reader, table, &over, list->template, SCN_REFERENCES, false);
}

/* A whole number up to what the list may hold; 0 after a failure. */
static uint32_t read_number(const struct list *list, const struct scn_at *at, const char *or_what)
{
    double n = scn_number(at);

    scn_check_grouped(list->reader, at);
    if (n >= 1 && n <= (double)list->row->max && n == floor(n)) {
        return (uint32_t)n;
    }
    scn_fail(list->reader, at, "must be %sa whole number, 1..%" PRId64, or_what, list->row->max);
    return 0;
}

/* How many copies of the element `at` are wanted; each gets strings of its own. */
static uint32_t read_count(struct list *list, const struct scn_at *at, const struct scn_at *count)
{
    uint32_t ret = read_number(list, count, "");
    CAU_OWNED char *text = json_print(at->json);

    list->copied += (uint64_t)ret * strlen(text);
    if (list->copied > COPIED_MAX) {
        scn_fail(list->reader, count, "%" PRIu32 " copies of this entry exceed the limit of %u MiB",
                 ret, COPIED_MAX >> 20);
    }
    return ret;
}

/* Goes over all elements of the document in one pass. */
static void read_elements(struct list *list, enum scn_pass pass)
{
    struct scn_reader *reader = list->reader;
    const struct scn_table *table = list->table;
    uint32_t n = 0;

    for (struct scn_at at = {.parent = list->at}; scn_next(reader, &at);) {
        struct scn_at count = scn_member(&at, "count");
        bool counted = table->expands && count.json;

        if (!scn_is(reader, &at, JSON_OBJECT, "an object")) {
            return;
        }
        if (pass == SCN_VALUES) {
            scn_check_table_keys(reader, &at, table, table->expands);
        }
        uint32_t last = 1;
        if (counted) {
            last =
                pass == SCN_VALUES ? read_count(list, &at, &count) : read_number(list, &count, "");
        }
        for (uint32_t i = 0; i < last && !reader->failed; i++, n++) {
            void *one = pass == SCN_VALUES ? append(list) : element(list, n);

            if (list->count > list->row->max) {
                scn_fail(reader, list->at, "the number of entries must be at most %" PRId64,
                         list->row->max);
            }
            if (reader->failed) {
                return;
            }
            reader->number = counted ? i + 1 : 0;
            scn_read_rows(reader, table, &at, one, pass, false);
            reader->number = 0;
            if (!reader->failed && pass == SCN_VALUES) {
                scn_check_given(reader, table, &at, one);
            } else {
                scn_run_check(reader, table->check, &at, one);
            }
        }
    }
}

/* A name that is there as often as its count says. */
static bool is_counted(const struct list *list, const char *name)
{
    JSON_FOR_EACH (m, list->at->json) {
        if (json_get(m, "count") && streq(json_get_string(m, "name", NULL), name)) {
            return true;
        }
    }
    return false;
}

static void index_names(struct list *list)
{
    const struct scn_table *table = list->table;
    struct scn_reader *reader = list->reader;
    CAU_AT_END(scn_index_done) struct scn_index local = {0};
    struct scn_index *index = table->ref ? &reader->index[table->ref] : &local;

    if (table->rows[0].type != SCN_NAME || reader->failed) {
        return;
    }
    *index = scn_index_new(list->count);
    for (uint32_t i = 0; i < list->count && !reader->failed; i++) {
        const char *name = *(char **)(void *)((char *)element(list, i) + table->rows[0].offset);

        if (scn_index_add(index, name, i) != i) {
            scn_fail(reader, list->at, "%s \"%s\" appears twice%s", table->one, name,
                     is_counted(list, name) ? "; put % in the name, which is replaced by the number"
                                            : "");
        }
    }
}

void scn_read_list(struct scn_reader *reader, const struct scn_at *at, const struct scn_slot *to)
{
    const struct scn_table *table = to->row->table;
    struct list list = {.reader = reader, .row = to->row, .table = table, .at = at};
    JSON_OWNED *made = NULL;
    struct scn_at short_form = *at;

    if (table->may_be_number && cJSON_IsNumber(at->json)) {
        CAU_OWNED char *text = xasprintf("[{\"count\": %" PRIu32 ", \"name\": \"%s%%\"}]",
                                         read_number(&list, at, "a list, or "), table->one);
        made = xcheck(cJSON_Parse(text));
        short_form.json = made;
        list.at = &short_form;
    }
    if (reader->failed || !scn_is(reader, list.at, JSON_ARRAY, "a list")) {
        return;
    }
    make_template(&list);
    read_elements(&list, SCN_VALUES);
    *(void **)to->place = list.elements;
    *to->count = list.count;
    index_names(&list);
    if (list.count < to->row->min) {
        scn_fail(reader, at, "the number of entries must be at least %" PRId64, to->row->min);
    }
    read_elements(&list, SCN_REFERENCES);
    scn_run_check(reader, table->check_list, at, NULL);
    scn_free_rows(table, list.template);
    free(list.template);
}
