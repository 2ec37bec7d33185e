/* The writer: walks the tables of format.c over a scenario in memory.
 *
 * What fits on one line stands on one line, so that a node is a row and a file can be read: first
 * all is written flat, with a mark wherever the line may be broken. Numbers and durations are
 * written in the one form that reads back as the same value. */
#include "scenarios/format/write.h"
#include "scenarios/format/format.h"
#include "scenarios/format/profile.h"
#include "scenarios/format/read.h"

#include "core/driver/redact.h"
#include "core/util/json_write.h"
#include "core/util/owned.h"
#include "core/util/units.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define WIDTH 100

/* The marks: behind an opening bracket, behind a comma, before the closing bracket. */
#define OPEN  "\1"
#define NEXT  "\2"
#define CLOSE "\3"

struct out {
    struct cau_text text;
    struct json_writer line; /* into `text`, for values that always stand on one line */
    const struct scenario *scenario;
    bool redact;
    bool for_study; /* limits on nodes that were not given are left out */
    bool brief;     /* defaults are left out */
};

/* Between members: OPEN before the first one. */
static void between(struct out *out, bool *first)
{
    cau_text_say(&out->text, *first ? OPEN : "," NEXT);
    *first = false;
}

static void write_value(struct out *out, const struct scn_row *row, const void *base);
static void write_rows(struct out *out, const struct scn_table *table, const void *base);

/* ---- values ------------------------------------------------------------------------------ */

/* The shortest decimal number that reads back as the same double. */
static void write_real(struct out *out, double value)
{
    char text[40];
    int digits = 15;

    do {
        snprintf(text, sizeof text, "%.*g", digits, value);
    } while (strtod(text, NULL) != value && digits++ < 17);
    cau_text_say(&out->text, text);
}

static void write_seed(struct out *out, uint64_t seed)
{
    cau_text_printf(&out->text, seed >> 53 ? "\"%" PRIu64 "\"" : "%" PRIu64, seed);
}

static void write_span(struct out *out, const char *key, sim_nsec span)
{
    char text[CAU_UNIT_MAX];

    json_put_string(&out->line, key, span == SIM_NEVER ? "never" : cau_duration_write(span, text));
}

static void write_dist(struct out *out, const struct scenario_dist *dist)
{
    const struct scn_law *law = scn_laws;

    if (dist->law == LAW_FIXED) {
        write_span(out, NULL, dist->a);
        return;
    }
    json_begin_object(&out->line, NULL);
    if (dist->count > 0) {
        json_begin_array(&out->line, dist->law == LAW_EMPIRICAL ? "empirical" : "sequence");
        for (uint32_t i = 0; i < dist->count; i++) {
            write_span(out, NULL, dist->values[i]);
        }
    } else {
        while (law->law != dist->law) {
            law++;
        }
        json_begin_object(&out->line, law->name);
        write_span(out, law->a, dist->a);
        if (law->b) {
            write_span(out, law->b, dist->b);
        }
        if (law->shape) {
            json_put_key(&out->line, law->shape);
            write_real(out, dist->shape);
        }
    }
    json_end(&out->line);
    json_end(&out->line);
}

static int64_t load(const struct scn_row *row, const void *place)
{
    bool has_sign = row->min < 0 || row->none < 0;

    switch (row->width) {
    case 1:
        return *(const uint8_t *)place;
    case 2:
        return *(const uint16_t *)place;
    case 4:
        return has_sign ? *(const int32_t *)place : (int64_t) * (const uint32_t *)place;
    default:
        return *(const int64_t *)place;
    }
}

static bool is_true(const struct scn_row *row, const void *place)
{
    return load(row, place) == (row->type == SCN_BOOL ? 1 : CAU_QUORUM_ON);
}

/* Need the row not be written? */
static bool hidden(const struct scn_table *table, const struct scn_row *row, const void *base)
{
    const void *place = (const char *)base + row->offset;
    const struct scenario_when *when = place;

    if ((row->kinds && !(row->kinds & scn_traits(table, base))) ||
        (row->type == SCN_SKIP && !row->required)) {
        return true;
    }
    if (row->type == SCN_TEXTS || row->type == SCN_RESULTS) {
        return *scn_count(row, base) == 0;
    }
    switch (row->nullable ? row->type : SCN_SKIP) {
    case SCN_SKIP:
        return false;
    case SCN_OBJECT:
        return !*((const bool *)base + row->count_offset);
    case SCN_TEXT:
        return !*(char *const *)place || !**(char *const *)place;
    case SCN_TRIGGER:
        return when->node == CAU_NO_NODE && !when->by_run_state;
    case SCN_EVERY:
        return !when->repeats || when->per != PER_NOTHING;
    case SCN_CHANCE:
        return when->per == PER_NOTHING;
    case SCN_DIST:
        return ((const struct scenario_dist *)place)->law == LAW_FIXED &&
               ((const struct scenario_dist *)place)->a == row->none;
    default:
        return load(row, place) == row->none;
    }
}

static void write_names(struct out *out, uint8_t type, const uint32_t *list, uint32_t count)
{
    json_begin_array(&out->line, NULL);
    for (uint32_t i = 0; i < count; i++) {
        json_put_string(&out->line, NULL,
                        scn_name(out->scenario, scn_references[type].ref, list[i]));
    }
    json_end(&out->line);
}

/* With `redact`, they are hooks whose secrets are left out. */
static void write_texts(struct out *out, char *const *texts, size_t count, bool redact)
{
    json_begin_array(&out->line, NULL);
    for (uint32_t i = 0; i < count; i++) {
        CAU_OWNED char *shown = redact ? cau_redact_hook(texts[i]) : NULL;
        json_put_string(&out->line, NULL, redact ? shown : texts[i]);
    }
    json_end(&out->line);
}

static void write_trigger(struct out *out, const struct scenario_when *when)
{
    json_begin_object(&out->line, NULL);
    if (when->by_run_state) {
        json_put_string(&out->line, "run_state", cau_word(&cau_words_run_state, when->run_state));
    } else {
        json_put_string(&out->line, "node", out->scenario->nodes[when->node].name);
        json_put_string(&out->line, "state", cau_word_node_state(when->state));
    }
    write_span(out, "after", when->after);
    json_end(&out->line);
}

static void write_results(struct out *out, const struct scn_table *table,
                          const struct scenario_expect_result *list, uint32_t count)
{
    struct json_writer results = {.out = &out->text,
                                  .layout = JSON_SPACED}; /* write_value needs `line` */

    json_begin_object(&results, NULL);
    for (uint32_t i = 0; i < count; i++) {
        json_put_key(&results, scn_name(out->scenario, table->ref, list[i].of));
        if (hidden(table, table->rows, &list[i])) {
            cau_text_say(&out->text, "null");
        } else {
            write_value(out, table->rows, &list[i]);
        }
    }
    json_end(&results);
}

/* Numbers, or words by the numbers of the bits. */
static void write_bits(struct out *out, uint32_t bits, const struct cau_words *words)
{
    json_begin_array(&out->line, NULL);
    for (uint32_t i = 0; i < 32; i++) {
        if (bits >> i & 1 && words) {
            json_put_string(&out->line, NULL, cau_word(words, i));
        } else if (bits >> i & 1) {
            json_put_uint(&out->line, NULL, i);
        }
    }
    json_end(&out->line);
}

/* ---- options ----------------------------------------------------------------------------- */

/* One value, or a list of all that have this name; nothing when it stood there before. */
static void write_pair(struct out *out, const struct cau_table *table, uint32_t index)
{
    const char *name = table->pairs[index].name;
    uint32_t first = 0, same = 0;

    while (strcmp(table->pairs[first].name, name) != 0) {
        first++;
    }
    for (uint32_t i = 0; i < table->count; i++) {
        same += strcmp(table->pairs[i].name, name) == 0;
    }
    if (first < index) {
        return;
    }
    if (same > 1) {
        json_begin_array(&out->line, name);
    }
    for (uint32_t i = index; i < table->count; i++) {
        if (strcmp(table->pairs[i].name, name) == 0) {
            const char *value = table->pairs[i].value;
            CAU_OWNED char *shown = out->redact ? cau_redact_argument(name, value) : NULL;
            json_put_string(&out->line, same > 1 ? NULL : name, out->redact ? shown : value);
        }
    }
    if (same > 1) {
        json_end(&out->line);
    }
}

static void write_tables(struct out *out, const struct cau_table *tables, size_t count)
{
    json_begin_array(&out->line, NULL);
    for (uint32_t i = 0; i < count; i++) {
        json_begin_object(&out->line, NULL);
        for (uint32_t j = 0; j < tables[i].count; j++) {
            write_pair(out, &tables[i], j);
        }
        json_end(&out->line);
    }
    json_end(&out->line);
}

/* The options that are in `rows`. */
static void write_options(struct out *out, const struct cau_options *options,
                          const struct cau_option_rows *rows)
{
    bool first = true;

    cau_text_say(&out->text, "{");
    for (size_t i = 0; i < cau_option_count; i++) {
        char buf[CAU_UNIT_MAX];
        struct cau_value value;

        if (!rows->has[i]) {
            continue;
        }
        between(out, &first);
        cau_text_printf(&out->text, "\"%s\": ", cau_option_table[i].name);
        value = cau_option_get(options, &cau_option_table[i], buf);
        if (value.kind == CAU_VALUE_BOOL) {
            cau_text_say(&out->text, value.truth ? "true" : "false");
        } else if (value.kind == CAU_VALUE_NUMBER) {
            write_real(out, value.number);
        } else if (value.kind == CAU_VALUE_TEXT) {
            cau_text_quote(&out->text, value.text);
        } else if (value.kind == CAU_VALUE_NAMES) {
            bool hooks = value.names == options->gates || value.names == options->receivers;
            write_texts(out, value.names, value.count, out->redact && hooks);
        } else if (value.kind == CAU_VALUE_TABLES) {
            write_tables(out, value.tables, value.count);
        }
    }
    cau_text_say(&out->text, first ? "}" : CLOSE "}");
}

/* Removes the options from `rows` that a reader would give the same value anyway. */
static void drop_default_options(const struct scenario *scenario, struct cau_option_rows *rows)
{
    const struct cau_options *options = &scenario->options;
    CAU_AT_END(cau_options_done) struct cau_options defaults;
    CAU_OWNED char *why = NULL;

    cau_options_init(&defaults);
    if (cau_options_fit(&defaults, scenario->node_count, &why) < 0) {
        return;
    }
    if (options->policy.max_failed_nodes != defaults.policy.max_failed_nodes) {
        defaults.policy.max_lost_nodes = options->policy.max_failed_nodes; /* which implies it */
    }
    for (size_t i = 0; i < cau_option_count; i++) {
        rows->has[i] &= !cau_option_equal(options, &defaults, &cau_option_table[i]);
    }
}

/* The scenario's policy in full; a coordinator's where it differs from that. */
static void write_policy(struct out *out, const struct cau_options *options)
{
    const struct cau_options *base = &out->scenario->options;
    struct cau_option_rows rows = {0};

    for (size_t i = 0; i < cau_option_count; i++) {
        const struct cau_option *option = &cau_option_table[i];

        if ((!options->force_recovery || option->sets & CAU_SET_RECOVER) &&
            (options == base || !cau_option_equal(options, base, option))) {
            rows.has[i] = true;
        }
    }
    if (out->brief && options == base) {
        drop_default_options(out->scenario, &rows);
    }
    if (out->for_study && options == base) {
        rows.has[cau_option_find("max_failed_nodes") - cau_option_table] &=
            options->max_failed_nodes_given;
        rows.has[cau_option_find("max_lost_nodes") - cau_option_table] &=
            options->max_lost_nodes_given;
    }
    write_options(out, options, &rows);
}

/* ---- rows -------------------------------------------------------------------------------- */

static void write_list(struct out *out, const struct scn_table *table, const char *elements,
                       uint32_t count)
{
    bool first = true;

    cau_text_say(&out->text, "[");
    for (uint32_t i = 0; i < count; i++) {
        between(out, &first);
        write_rows(out, table, elements + (size_t)i * table->size);
    }
    cau_text_say(&out->text, first ? "]" : CLOSE "]");
}

/* The values that stand in quotes. */
static const char *text_of(const struct out *out, const struct scn_row *row, const void *place,
                           char buf[CAU_UNIT_MAX])
{
    uint32_t small = row->width == 4 ? *(const uint32_t *)place : 0;

    switch (row->type) {
    case SCN_NAME:
    case SCN_TEXT:
        return *(char *const *)place;
    case SCN_SIZE:
        return cau_size_write(*(const uint64_t *)place, buf);
    case SCN_RATE:
        return cau_rate_write(*(const uint64_t *)place, buf);
    case SCN_DATE:
        return cau_word_time(*(const cau_msec *)place, buf);
    case SCN_WORD:
        return cau_word(row->words, (uint32_t)load(row, place));
    case SCN_VERSION:
        snprintf(buf, CAU_UNIT_MAX, "%" PRIu32 ".%" PRIu32 ".%" PRIu32, small / 1000000,
                 small / 1000 % 1000, small % 1000);
        return small ? buf : "";
    case SCN_SITE:
    case SCN_NODE:
    case SCN_ROLE:
    case SCN_PLUGIN:
    case SCN_COORDINATOR:
        return scn_name(out->scenario, scn_references[row->type].ref, small);
    default:
        return NULL;
    }
}

static void write_value(struct out *out, const struct scn_row *row, const void *base)
{
    const void *place = (const char *)base + row->offset;
    const void *const *array = place;
    const struct scenario_when *when = place;
    uint32_t count = row->type != SCN_OBJECT ? *scn_count(row, base) : 0; /* else it is a flag */
    char buf[CAU_UNIT_MAX];
    const char *text = text_of(out, row, place, buf);

    switch (text ? SCN_TEXT : row->type) {
    case SCN_TEXT:
        cau_text_quote(&out->text, text);
        break;
    case SCN_BOOL:
    case SCN_SWITCH:
        cau_text_say(&out->text, is_true(row, place) ? "true" : "false");
        break;
    case SCN_INT:
        cau_text_int(&out->text, load(row, place));
        break;
    case SCN_SEED:
        write_seed(out, *(const uint64_t *)place);
        break;
    case SCN_REAL:
    case SCN_CHANCE:
        write_real(out, row->type == SCN_REAL ? *(const double *)place : when->probability);
        break;
    case SCN_SPAN:
    case SCN_MSEC:
        write_span(out, NULL, *(const int64_t *)place * (row->type == SCN_MSEC ? 1000000 : 1));
        break;
    case SCN_DIST:
    case SCN_EVERY:
        write_dist(out, row->type == SCN_DIST ? place : &when->every);
        break;
    case SCN_BITS:
        write_bits(out, *(const uint32_t *)place, row->words);
        break;
    case SCN_TRIGGER:
        write_trigger(out, place);
        break;
    case SCN_PAIR:
        write_names(out, row->type, place, 2);
        break;
    case SCN_SITES:
    case SCN_NODES:
    case SCN_UPDATES:
    case SCN_ROLES:
    case SCN_SERVICES:
        write_names(out, row->type, *array, count);
        break;
    case SCN_TEXTS:
        write_texts(out, *array, count, false);
        break;
    case SCN_RESULTS:
        write_results(out, row->table, *array, count);
        break;
    case SCN_OBJECT:
        write_rows(out, row->table, place);
        break;
    case SCN_LIST:
        write_list(out, row->table, *array, count);
        break;
    case SCN_POLICY:
        write_policy(out, place);
        break;
    default: /* JSON text, or the format's version */
        cau_text_say(&out->text, row->type == SCN_JSON ? *(char *const *)place : "1");
        break;
    }
}

/* Returns a row's default as it would be written; malloc'd. Quantities have several spellings. */
static char *default_text(const struct scn_row *row)
{
    if (row->type < SCN_SPAN || row->type > SCN_DATE) {
        return xstrdup(row->fallback);
    }
    CAU_OWNED void *base = xcalloc(1, row->offset + row->width);
    struct out out = {.line = {.out = &out.text, .layout = JSON_SPACED}};

    scn_read_defaults(&(struct scn_reader){0}, &(struct scn_table){.rows = row, .count = 1}, NULL,
                      base);
    cau_text_init(&out.text);
    write_value(&out, row, base);
    return cau_text_take(&out.text);
}

/* Is `text`, which was written for the row, what its absence means? */
static bool is_default(const struct scn_row *row, const void *base, const char *text)
{
    if (row->required || row->nullable) {
        return false;
    }
    if (row->fallback == NULL) { /* the first site or plug-in */
        return load(row, (const char *)base + row->offset) == 0;
    }
    CAU_OWNED char *expected = default_text(row);
    const char *at = expected;

    for (; *text != '\0'; text++) {
        if (strchr(OPEN CLOSE, *text) == NULL && *text != *at++) {
            return false;
        }
    }
    return *at == '\0';
}

static void write_rows(struct out *out, const struct scn_table *table, const void *base)
{
    cau_text_say(&out->text, "{");
    size_t empty = out->text.size;

    for (const struct scn_row *row = table->rows; row < table->rows + table->count; row++) {
        size_t key = out->text.size;

        if (hidden(table, row, base) || scn_patroni_lacks_key(out->scenario, table, row->key)) {
            continue;
        }
        cau_text_printf(&out->text, "%s\"%s\": ", key == empty ? OPEN : "," NEXT, row->key);
        size_t value = out->text.size;

        write_value(out, row, base);
        if (out->brief && is_default(row, base, out->text.data + value)) {
            out->text.size = key;
        }
    }
    cau_text_say(&out->text, out->text.size == empty ? "}" : CLOSE "}");
}

/* ---- lines ------------------------------------------------------------------------------- */

/* Does what begins behind this mark fit into what is left of a line? */
static bool fits(const char *at, size_t left)
{
    int depth = 1;

    for (at++; depth > 0 && left > 0; at++) {
        depth += (*at == *OPEN) - (*at == *CLOSE);
        left -= *at != *OPEN && *at != *CLOSE;
    }
    return left > 2; /* the bracket, and what may follow it */
}

/* Breaks the lines at the marks, of the outermost object always. Ends the life of `flat`. */
static char *lay_out(struct cau_text *flat)
{
    CAU_TEXT(text);
    size_t line = 0; /* where it begins */
    int indent = 0, on_line = 0;

    for (const char *at = flat->data; *at; at++) {
        /* an object may stand out by its key */
        size_t column = at > flat->data && at[-1] == '{' ? (size_t)indent + 1 : text.size - line;

        if (strncmp(at, "\\u000a", 6) == 0) {
            cau_text_say(&text, "\\n");
            at += 5;
            continue;
        }
        if (!strchr(OPEN NEXT CLOSE, *at)) {
            size_t size = *at == '\\' ? 2 : 1;

            cau_text_add(&text, at, size);
            at += size - 1;
            continue;
        }
        on_line += *at == *OPEN && (on_line > 0 || (indent > 0 && fits(at, WIDTH - column)));
        if (on_line > 0) {
            cau_text_say(&text, *at == *NEXT ? " " : "");
            on_line -= *at == *CLOSE;
            continue;
        }
        indent += *at == *OPEN ? 2 : *at == *CLOSE ? -2 : 0;
        line = text.size + 1;
        cau_text_printf(&text, "\n%*s", indent, "");
    }
    cau_text_say(&text, "\n");
    cau_text_done(flat);
    return cau_text_take(&text);
}

void scenario_profile_mark_changed(struct cau_options *options)
{
    CAU_AT_END(cau_options_done) struct cau_options defaults;

    cau_options_init(&defaults);
    defaults.policy.max_failed_nodes = options->max_failed_nodes_given ? UINT32_MAX : 0;
    defaults.policy.max_lost_nodes = options->max_lost_nodes_given ? UINT32_MAX : 0;
    for (size_t i = 0; i < cau_option_count; i++) {
        options->given.has[i] = !cau_option_equal(options, &defaults, &cau_option_table[i]);
    }
}

char *scenario_profile_write(const struct cau_options *options)
{
    struct out out = {.line = {.out = &out.text, .layout = JSON_SPACED}};

    cau_text_init(&out.text);
    write_options(&out, options, &options->given);
    return lay_out(&out.text);
}

static char *write_scenario(struct out *out)
{
    struct scenario listed = *out->scenario;

    listed.fault_count = scenario_listed_faults(&listed);
    out->scenario = &listed;
    out->line = (struct json_writer){.out = &out->text, .layout = JSON_SPACED};
    cau_text_init(&out->text);
    write_rows(out, &scn_root, &listed);
    out->scenario = NULL;
    return lay_out(&out->text);
}

char *scenario_write(const struct scenario *scenario)
{
    return write_scenario(&(struct out){.scenario = scenario});
}

char *scenario_write_brief(const struct scenario *scenario)
{
    return write_scenario(&(struct out){.scenario = scenario, .redact = true, .brief = true});
}

char *scenario_write_redacted(const struct scenario *scenario)
{
    return write_scenario(&(struct out){.scenario = scenario, .redact = true});
}

char *scenario_write_for_study(const struct scenario *scenario, bool redact)
{
    return write_scenario(&(struct out){.scenario = scenario, .redact = redact, .for_study = true});
}
