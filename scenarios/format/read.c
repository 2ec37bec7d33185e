/* The reader: walks the tables of format.c over a document. Everything is read twice: first what
 * stands for itself, then the references. */
#include "scenarios/format/read.h"

#include "core/cli/talk.h"
#include "core/util/strv.h"
#include "scenarios/format/put.h"

#include <errno.h>
#include <string.h>

#define FORMAT_VERSION 1

static void read_object(struct scn_reader *reader, const struct scn_row *row,
                        const struct scn_at *at, void *base, enum scn_pass pass, bool given);

static bool is_of_pass(const struct scn_row *row, enum scn_pass pass)
{
    return row->type == SCN_OBJECT ||
           (row->type >= SCN_SITE && row->type <= SCN_TRIGGER) == (pass == SCN_REFERENCES);
}

static void read_row(struct scn_reader *reader, const struct scn_row *row, const struct scn_at *at,
                     void *base, enum scn_pass pass, bool given)
{
    char *place = (char *)base + row->offset;

    if (reader->failed || !is_of_pass(row, pass)) {
        return;
    }
    if (row->type == SCN_OBJECT) {
        read_object(reader, row, at, base, pass, given);
    } else {
        scn_read_value(reader, at, &(struct scn_slot){row, place, scn_count(row, base)});
    }
}

/* Reads a row's default. */
static void read_fallback(struct scn_reader *reader, const struct scn_row *row,
                          const struct scn_at *parent, void *base, enum scn_pass pass)
{
    const char *text = row->fallback ? row->fallback : row->type == SCN_OBJECT ? "{}" : NULL;
    char *why;

    if (text && is_of_pass(row, pass)) {
        JSON_OWNED *json = xcheck(json_parse(text, strlen(text), &why)); /* it is valid JSON */
        read_row(reader, row, &(struct scn_at){parent, row->key, 0, json}, base, pass, false);
    }
}

void scn_read_rows(struct scn_reader *reader, const struct scn_table *table,
                   const struct scn_at *at, void *base, enum scn_pass pass, bool fill)
{
    for (size_t i = 0; i < table->count && !reader->failed; i++) {
        const struct scn_row *row = &table->rows[i];
        struct scn_at member = scn_member(at, row->key);

        if (scn_given(at, row->key)) {
            read_row(reader, row, &member, base, pass, true);
        } else if (fill || row->type == SCN_POLICY) { /* a template holds no policy */
            read_fallback(reader, row, at, base, pass);
        }
    }
}

void scn_read_defaults(struct scn_reader *reader, const struct scn_table *table,
                       const struct scn_at *at, void *ret)
{
    for (size_t i = 0; i < table->count * 2; i++) {
        if (table->rows[i / 2].type != SCN_POLICY) {
            read_fallback(reader, &table->rows[i / 2], at, ret, i % 2);
        }
    }
}

void scn_check_given(struct scn_reader *reader, const struct scn_table *table,
                     const struct scn_at *at, const void *base)
{
    uint32_t traits = scn_traits(table, base);

    scn_check_patroni_keys(reader, table, at);
    for (size_t i = 0; i < table->count; i++) {
        const struct scn_row *row = &table->rows[i];

        if (!scn_given(at, row->key)) {
            if (row->required & traits) {
                scn_fail_key(reader, at, row->key, "must be given");
            }
        } else if (row->kinds && !(row->kinds & traits)) {
            const struct scn_row *other = row->instead ? scn_find_row(table, row->instead) : NULL;
            bool hint = other && (other->kinds & traits);

            scn_fail_key(reader, at, row->key, "cannot be used with this kind of %s%s%s",
                         table->one, hint ? "; specify its duration with " : "",
                         hint ? row->instead : "");
        }
    }
}

static void read_object(struct scn_reader *reader, const struct scn_row *row,
                        const struct scn_at *at, void *base, enum scn_pass pass, bool given)
{
    void *inside = (char *)base + row->offset;

    if (!scn_is(reader, at, JSON_OBJECT, "an object")) {
        return;
    }
    if (pass == SCN_VALUES) {
        scn_check_table_keys(reader, at, row->table, false);
    }
    if (row->nullable) {
        *((bool *)base + row->count_offset) = given;
    }
    scn_read_rows(reader, row->table, at, inside, pass, true);
    if (reader->failed || pass == SCN_VALUES || (row->nullable && !given)) {
        return;
    }
    scn_check_given(reader, row->table, at, inside);
    scn_run_check(reader, row->table->check, at, inside);
}

/* ---- the whole --------------------------------------------------------------------------- */

static bool has_only_options(const cJSON *object)
{
    JSON_FOR_EACH (member, object) {
        if (!member->string || !cau_option_find(member->string)) {
            return false;
        }
    }
    return json_count(object) > 0;
}

/* Is the document of this kind, and of the one version there is? */
static void check_version(struct scn_reader *reader, const struct scn_at *at, const char *key)
{
    static const char *const kinds[][2] = {{"caucus", "a scenario"},
                                           {"campaign", "a campaign's plan"}};
    struct scn_at version = scn_member(at, key);

    for (size_t i = 0; i < 2 && !version.json; i++) {
        if (json_get(at->json, kinds[i][0])) {
            scn_fail(reader, at, "is %s, but the file that is expected here contains \"%s\": %d",
                     kinds[i][1], key, FORMAT_VERSION);
        }
    }
    if (!version.json && has_only_options(at->json) && !json_get(at->json, "nodes")) {
        scn_fail(reader, at, "is a profile (a file of options), but %s is expected here",
                 kinds[strcmp(key, kinds[0][0]) != 0][1]);
    } else if (!version.json) {
        scn_fail_key(reader, at, key, "must be given; it is the version of the format, %d",
                     FORMAT_VERSION);
    } else if (scn_number(&version) != FORMAT_VERSION) {
        scn_fail_key(reader, at, key, "must be %d, the only version of the format", FORMAT_VERSION);
    }
}

static int read_root(struct scn_reader *reader, const struct scn_table *table,
                     const char *version_key, void *base, const cJSON *root, char **reterr_why)
{
    struct scn_at at = {.json = root};

    reader->root = root;
    if (!reader->failed && scn_is(reader, &at, JSON_OBJECT, "an object")) {
        check_version(reader, &at, version_key);
        scn_check_table_keys(reader, &at, table, false);
        scn_check_given(reader, table, &at, base);
        scn_read_rows(reader, table, &at, base, SCN_VALUES, true);
        scn_read_rows(reader, table, &at, base, SCN_REFERENCES, true);
    }
    scn_run_check(reader, table->check, &at, base);
    for (size_t i = 0; i < SCN_REFS; i++) {
        scn_index_done(&reader->index[i]);
    }
    *reterr_why = reader->why;
    return reader->failed ? -EINVAL : 0;
}

int scn_read_document(struct scn_reader *reader, const struct scn_table *table,
                      const char *version_key, void *base, const char *text, size_t size,
                      char **reterr_why)
{
    JSON_OWNED *root = json_parse(text, size, reterr_why);

    return root ? read_root(reader, table, version_key, base, root, reterr_why) : -EINVAL;
}

static struct scenario *read_scenario(struct scn_reader reader, const cJSON *root,
                                      char **reterr_why)
{
    struct scenario *scenario = xcalloc(1, sizeof *scenario);

    reader.scenario = scenario;
    reader.value_lists = &scenario->value_lists;
    reader.value_list_count = &scenario->value_list_count;
    if (read_root(&reader, &scn_root, "caucus", scenario, root, reterr_why) == 0) {
        scenario_add_rollbacks(scenario);
        return scenario;
    }
    scenario_free(scenario);
    return NULL;
}

struct scenario *scn_read_tree(const cJSON *root, const char *directory,
                               struct scn_blame *ret_blame, char **reterr_why)
{
    *ret_blame = (struct scn_blame){.item = (cJSON *)(uintptr_t)root};
    return read_scenario((struct scn_reader){.blame = ret_blame, .over.directory = directory}, root,
                         reterr_why);
}

static bool is_json(const char *text)
{
    JSON_OWNED *json = cJSON_ParseWithOpts(text, NULL, true);

    return json != NULL;
}

bool scenario_is_key_setting(const char *setting)
{
    size_t size = strcspn(setting, ".[=");
    CAU_OWNED char *key = xstrndup(setting, size);

    return strchr(setting, '=') && scn_find_row(&scn_root, key) && !streq(key, "policy") &&
           !streq(key, "start") &&
           (setting[size] != '=' || !cau_option_find(key) || is_json(setting + size + 1));
}

static bool put_setting(cJSON *root, const char *setting, char **reterr_why)
{
    size_t size = strcspn(setting, "=");
    const char *value = setting + size + 1;
    CAU_OWNED char *path = xstrndup(setting, size);
    CAU_TEXT(quoted);

    cau_text_quote(&quoted, value);
    return scn_json_put(root, path, is_json(value) ? value : quoted.data, reterr_why) == 0;
}

struct scenario *scenario_read(const char *text, size_t size, const struct scenario_over *over,
                               char **reterr_why)
{
    JSON_OWNED *root = json_parse(text, size, reterr_why);
    struct scn_reader reader = {.over = over ? *over : (struct scenario_over){0}};

    for (size_t i = 0; cJSON_IsObject(root) && i < reader.over.setting_count; i++) {
        const char *setting = reader.over.settings[i];

        if (scenario_is_key_setting(setting) && !put_setting(root, setting, reterr_why)) {
            return NULL;
        }
    }
    return root ? read_scenario(reader, root, reterr_why) : NULL;
}

void scn_print_note(const struct scn_reader *reader, const char *note)
{
    if (note != NULL && reader->over.command != NULL && !reader->failed) {
        cau_say(reader->over.command, "note: %s", note);
    }
}
