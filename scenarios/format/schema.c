/* See schema.h. A schema is put together as text from the tables' rows; ' stands for " in it. What
 * many rows share stands once, in $defs. */
#include "scenarios/format/schema.h"

#include "core/util/strv.h"
#include "scenarios/format/format.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define MOST           "9007199254740991" /* 2^53 - 1 */
#define REF(name)      "{'$ref':'#/$defs/" name "'}"
#define EITHER(a, b)   "{'anyOf':[" a "," b "]}"
#define NEVER          "{'const':'never'}"
#define STRING         "{'type':'string'}"
#define BOOLEAN        "{'type':'boolean'}"
#define LIKE(pattern)  "{'type':'string','pattern':'^" pattern "$'}"
#define WHOLE(min)     "{'type':'integer','minimum':" min ",'maximum':" MOST "}"
#define LIST(of, more) "{'type':'array','items':" of more "}"
#define CLOSED         ",'additionalProperties':false}"
#define SIZES          "(?:B|kB|KiB|MB|MiB|GB|GiB|TB|TiB)"
#define FIGURE         "[0-9]+(?:\\\\.[0-9]+)?"
#define PERCENT        "(?:100|[0-9]{1,2}(?:\\\\.[0-9]{1,20})?) ?%"
#define SCALAR         "{'type':['string','number','boolean']}"

/* The types whose rows are all alike. */
static const char *const forms[SCN_POLICY + 1] = {
    [SCN_TEXT] = STRING,
    [SCN_TEXTS] = LIST(STRING, ""),
    [SCN_BOOL] = BOOLEAN,
    [SCN_SWITCH] = BOOLEAN,
    [SCN_SEED] = EITHER(WHOLE("0"), LIKE("[0-9]+")),
    [SCN_MSEC] = REF("duration"),
    [SCN_SIZE] = REF("size"),
    [SCN_RATE] = REF("rate"),
    [SCN_DATE] = LIKE("[0-9]{4}-[0-9]{2}-[0-9]{2}"
                      "(?:[Tt ][0-9]{1,2}:[0-9]{2}(?::[0-9]{2}(?:\\\\.[0-9]+)?)?)?"
                      "(?: ?(?:[Zz]|[+-][0-9:]+)| [A-Za-z][A-Za-z0-9/_:+-]*)?"),
    [SCN_VERSION] = LIKE("(?:|(?:0|[1-9][0-9]{0,2})(?:\\\\.(?:0|[1-9][0-9]{0,2})){2})"),
    [SCN_BITS] = LIST("{'type':'integer','minimum':0,'maximum':31}", ""),
    [SCN_SITE] = STRING,
    [SCN_NODE] = STRING,
    [SCN_ROLE] = STRING,
    [SCN_PLUGIN] = STRING,
    [SCN_COORDINATOR] = STRING,
    [SCN_SITES] = LIST(STRING, ""),
    [SCN_NODES] = LIST(STRING, ""),
    [SCN_UPDATES] = LIST(STRING, ""),
    [SCN_ROLES] = LIST(STRING, ""),
    [SCN_SERVICES] = LIST(STRING, ""),
    [SCN_PAIR] = LIST(STRING, ",'minItems':2,'maxItems':2"),
    [SCN_TRIGGER] = REF("trigger"),
    [SCN_EVERY] = REF("distributionThatMayEnd"),
    [SCN_POLICY] = REF("policy"),
};

static void put_row(struct cau_text *to, const struct scn_row *row, bool counted);
static void put_table(struct cau_text *to, const struct scn_table *table, int64_t copies,
                      bool defaults);

static void put_range(struct cau_text *to, const char *type, int64_t min, int64_t max)
{
    cau_text_printf(to, "{'type':'%s','minimum':%" PRId64 ",'maximum':%" PRId64 "}", type, min,
                    max);
}

static void put_words(struct cau_text *to, const struct cau_words *words, int64_t first)
{
    for (uint32_t i = (uint32_t)first; i < words->count; i++) {
        cau_text_printf(to, "%s'%s'", i > first ? "," : "{'enum':[", words->list[i]);
    }
    cau_text_say(to, "]}");
}

static void put_list(struct cau_text *to, const struct scn_row *row)
{
    bool expands = row->table->expands;
    cau_text_say(to, row->table->may_be_number ? "{'anyOf':[{'type':'array','items':"
                                               : "{'type':'array','items':");
    put_table(to, row->table, expands ? row->max : 0, false);
    if (row->min > 0) {
        cau_text_printf(to, ",'minItems':%" PRId64, row->min);
    }
    if (row->table->may_be_number) {
        cau_text_say(to, "},");
        put_range(to, "integer", 1, row->max);
        cau_text_say(to, "]}");
    } else {
        cau_text_printf(to, ",'maxItems':%" PRId64 "}", row->max);
    }
}

/* `counted`: in an element that may stand for several, where % is the number. */
static void put_value(struct cau_text *to, const struct scn_row *row, bool counted)
{
    bool never = row->max == SIM_NEVER;
    if (row->type == SCN_SKIP && row->table != NULL) {
        put_table(to, row->table, 0, true);
    } else if (row->type == SCN_SKIP) {
        cau_text_say(to, "{'const':1}"); /* the format's version */
    } else if (row->type == SCN_NAME) {
        cau_text_say(to, counted ? REF("countedName") : REF("name"));
    } else if (row->form != NULL) {
        cau_text_say(to, row->form);
    } else if ((row->type == SCN_REAL || row->type == SCN_CHANCE) && row->max == 1) {
        cau_text_say(to, EITHER("{'type':'number','minimum':0,'maximum':1}", LIKE(PERCENT)));
    } else if (row->type == SCN_INT || row->type == SCN_REAL || row->type == SCN_CHANCE) {
        put_range(to, row->type == SCN_INT ? "integer" : "number", row->min, row->max);
    } else if (row->in_seconds) {
        cau_text_say(to, "{'anyOf':[" REF("duration") ",");
        put_range(to, "integer", 1, row->max / SCN_SECOND);
        cau_text_say(to, "]}");
    } else if (row->type == SCN_SPAN) {
        cau_text_say(to, row->min < 0 ? REF("signedDuration")
                         : never      ? EITHER(REF("duration"), NEVER)
                                      : REF("duration"));
    } else if (row->type == SCN_DIST) {
        cau_text_say(to,
                     never ? EITHER(REF("distributionThatMayEnd"), NEVER) : REF("distribution"));
    } else if (row->type == SCN_WORD) {
        put_words(to, row->words, row->min);
    } else if (row->type == SCN_RESULTS) {
        cau_text_say(to, "{'type':'object','additionalProperties':");
        put_row(to, row->table->rows, false);
        cau_text_say(to, "}");
    } else if (row->type == SCN_BITS && row->words != NULL) {
        cau_text_say(to, "{'type':'array','items':");
        put_words(to, row->words, 0);
        cau_text_say(to, "}");
    } else if (row->type == SCN_OBJECT) {
        put_table(to, row->table, 0, false);
    } else if (row->type == SCN_LIST) {
        put_list(to, row);
    } else {
        cau_text_say(to, forms[row->type]);
    }
}

static void put_row(struct cau_text *to, const struct scn_row *row, bool counted)
{
    /* texts, results and objects may be left out, but never are null */
    bool whole = row->type == SCN_TEXT || row->type == SCN_RESULTS || row->type == SCN_OBJECT;
    bool null = row->nullable && !whole && !row->required;
    cau_text_say(to, null ? "{'anyOf':[" : "");
    put_value(to, row, counted);
    cau_text_say(to, null ? ",{'type':'null'}]}" : "");
    if (row->fallback != NULL && strcmp(row->fallback, "null") != 0) {
        to->size--; /* into the object that ends here */
        cau_text_printf(to, ",'default':%s}", row->fallback);
    }
}

/* What must stand: in general, or (`traits`) beside one kind. */
static void put_required(struct cau_text *to, const struct scn_table *table, uint32_t traits)
{
    const char *before = ",'required':[";
    for (size_t i = 0; i < table->count; i++) {
        uint32_t required = table->rows[i].required;
        bool always = required == UINT32_MAX || (required != 0 && table->traits == NULL);
        if (traits == 0 ? always : !always && (required & traits) != 0) {
            cau_text_printf(to, "%s'%s'", before, table->rows[i].key);
            before = ",";
        }
    }
    cau_text_say(to, *before == ',' && before[1] == '\0' ? "]" : "");
}

/* For each kind of fault, or of quorum rules: what must stand beside it, and what must not. */
static void put_kinds(struct cau_text *to, const struct scn_table *table)
{
    const struct scn_row *selector = table->rows;
    for (uint32_t kind = 0; kind < selector->words->count; kind++) {
        const char *word = selector->words->list[kind], *between = "";
        bool other =
            selector->fallback != NULL && strncmp(selector->fallback + 1, word, strlen(word)) != 0;
        cau_text_printf(to, "%s{'if':{'properties':{'%s':{'const':'%s'}}",
                        kind == 0 ? ",'allOf':[" : ",", selector->key, word);
        if (other) { /* left out it is another kind */
            cau_text_printf(to, ",'required':['%s']", selector->key);
        }
        cau_text_say(to, "},'then':{'properties':{");
        for (size_t i = 0; i < table->count; i++) {
            if (table->rows[i].kinds != 0 && !(table->rows[i].kinds & table->traits[kind])) {
                cau_text_printf(to, "%s'%s':false", between, table->rows[i].key);
                between = ",";
            }
        }
        cau_text_say(to, "}");
        put_required(to, table, table->traits[kind]);
        cau_text_say(to, "}}");
    }
    cau_text_say(to, "]");
}

/* `copies`: as many elements at most as one of them may stand for; 0: it stands for itself.
 * `defaults`: the keys that need not be given, for all elements at once. */
static void put_table(struct cau_text *to, const struct scn_table *table, int64_t copies,
                      bool defaults)
{
    const char *between = "{'type':'object','properties':{";
    for (size_t i = 0; i < table->count; i++) {
        if (!defaults || !table->rows[i].required) {
            cau_text_printf(to, "%s'%s':", between, table->rows[i].key);
            put_row(to, &table->rows[i], copies > 0);
            between = ",";
        }
    }
    if (copies > 0) {
        cau_text_say(to, ",'count':");
        put_range(to, "integer", 1, copies);
    }
    cau_text_say(to, "}");
    if (!defaults) {
        put_required(to, table, 0);
    }
    if (table->traits != NULL) {
        put_kinds(to, table);
    }
    cau_text_say(to, CLOSED);
}

/* ---- what is shared ---- */

/* "1h30m", "1 hour 30 min": each unit at most once, from large to small, a fraction in the last one
 * only; or "1h30"; or "1:30:00"; or "PT1H30M". */
static void put_duration(struct cau_text *to, const char *name, const char *sign)
{
    static const char *const units[] = {"(?:d|days?)",
                                        "(?:h|hrs?|hours?)",
                                        "(?:m|mins?|minutes?)",
                                        "(?:s|secs?|seconds?)",
                                        "(?:ms|msec)",
                                        "(?:us|usec)",
                                        "ns"};
    cau_text_printf(to, ",'%s':{'type':'string','pattern':'^%s(?:", name, sign);
    for (size_t last = 0; last < 7; last++) {
        for (size_t i = 0; i < last; i++) {
            cau_text_printf(to, "(?:[0-9]+ *%s *)?", units[i]);
        }
        if (last == 1 || last == 2) {
            cau_text_printf(to, "(?:[0-9]+ *%s *[0-5][0-9]|" FIGURE " *%s) *|", units[last],
                            units[last]);
        } else {
            cau_text_printf(to, FIGURE " *%s *|", units[last]);
        }
    }
    cau_text_say(to, "(?:[0-9]{1,5}\\\\.(?:[01]?[0-9]|2[0-3])|[0-9]{1,5}):[0-5][0-9]:[0-5][0-9]"
                     "(?:\\\\.[0-9]{1,9})?|"
                     "P(?=[0-9T])(?:[0-9]+D)?(?:T(?=[0-9])(?:[0-9]+H)?(?:[0-9]+M)?(?:[0-9]+S)?)?)$'"
                     "}");
}

/* `in_trace`: what a trace is made of. */
static void put_distribution(struct cau_text *to, const char *name, const char *in_trace)
{
    cau_text_printf(to, ",'%s':{'anyOf':[" REF("duration"), name);
    for (size_t i = 0; i < 4; i++) {
        const struct scn_law *law = &scn_laws[i];
        const char *second = law->b != NULL ? law->b : law->shape;
        cau_text_printf(to, ",{'type':'object','properties':{'%s':{'type':'object','properties':{",
                        law->name);
        cau_text_printf(to, "'%s':" REF("duration"), law->a);
        if (law->b != NULL) {
            cau_text_printf(to, ",'%s':" REF("duration"), law->b);
        } else if (law->shape != NULL) {
            cau_text_printf(to, ",'%s':{'type':'number','minimum':%g,'maximum':%g}", law->shape,
                            SCENARIO_SHAPE_MIN, law->shape_max);
        }
        cau_text_printf(to, "},'required':['%s'%s%s%s]" CLOSED "},'required':['%s']" CLOSED, law->a,
                        second != NULL ? ",'" : "", second != NULL ? second : "",
                        second != NULL ? "'" : "", law->name);
    }
    for (size_t i = 0; i < 2; i++) {
        const char *list = i == 0 ? "empirical" : "sequence";
        cau_text_printf(to,
                        ",{'type':'object','properties':{'%s':" LIST(
                            "%s", ",'minItems':1,'maxItems':100000") "},'required':['%s']" CLOSED,
                        list, i == 0 ? REF("duration") : in_trace, list);
    }
    cau_text_say(to, "]}");
}

/* ---- options ---- */

static void put_option(struct cau_text *to, const struct cau_option *option)
{
    static const char arguments[] =
        LIST("{'type':'object','propertyNames':{'minLength':1},"
             "'additionalProperties':" EITHER(SCALAR, LIST(SCALAR, "")) "}",
             "");
    if (option->auto_value != 0) {
        cau_text_say(to, "{'anyOf':[");
        put_range(to, "integer", option->min, option->max);
        cau_text_say(to, ",{'const':'auto'}]}");
    } else if (option->type == CAU_OPTION_COUNT) {
        put_range(to, "integer", option->min, option->max);
    } else if (option->type == CAU_OPTION_PROBABILITY) {
        cau_text_printf(to, "{'type':'number','minimum':0,'maximum':%g}", CAU_PROBABILITY_MAX);
    } else if (option->check || option->type == CAU_OPTION_NAMES) {
        cau_text_say(to, EITHER(STRING, LIST("{'type':'string','minLength':1}", "")));
    } else if (option->type == CAU_OPTION_DURATION) { /* a number is minutes */
        cau_text_printf(to, "{'anyOf':[{'type':'number'}," REF("duration") "%s]}",
                        option->max == CAU_NEVER ? "," NEVER : "");
    } else if (option->type == CAU_OPTION_TEXT) {
        cau_text_printf(to, "{'type':'string','maxLength':%" PRId64 "}", option->max);
    } else if (option->type == CAU_OPTION_CHOICE) {
        struct cau_words words = {.list = option->choices};
        while (words.list[words.count] != NULL) {
            words.count++;
        }
        put_words(to, &words, 0);
    } else {
        cau_text_say(to, option->type == CAU_OPTION_TABLES ? arguments : BOOLEAN);
    }
    to->size--;
    cau_text_say(to, ",'description':");
    cau_text_quote(to, option->explain);
    cau_text_say(to, "}");
}

static void put_shared_of_scenarios(struct cau_text *to)
{
    cau_text_say(to,
                 ",'trigger':{'anyOf':[{'type':'object','properties':{'node':" STRING ",'state':");
    put_words(to, &cau_words_node_state, 0);
    cau_text_say(to, ",'after':" REF("duration") "},'required':['node','state']" CLOSED
                                                 ",{'type':'object','properties':{'run_state':");
    put_words(to, &cau_words_run_state, 0);
    cau_text_say(
        to, ",'after':" REF(
                "duration") "},'required':['run_state']" CLOSED "]}"
                            ",'size':" EITHER(WHOLE("0"), LIKE(FIGURE SIZES)) ",'rate':" EITHER(
                                WHOLE("1"),
                                LIKE(FIGURE "(?:(?:|k|M|G|T)bps|" SIZES
                                            "/s)")) ",'policy':{'type':'object','properties':");
    for (size_t i = 0; i < cau_option_count; i++) {
        cau_text_printf(to, "%s'%s':", i == 0 ? "{" : ",", cau_option_table[i].name);
        put_option(to, &cau_option_table[i]);
    }
    cau_text_say(to, "}" CLOSED);
}

/* cJSON writes 15 digits, too few for the largest number there is. */
static void write_exactly(cJSON *item)
{
    for (; item != NULL; item = item->next) {
        write_exactly(item->child);
        if (cJSON_IsNumber(item) && item->valuedouble == strtod(MOST, NULL)) {
            item->type = cJSON_Raw;
            item->valuestring = xstrdup(MOST);
        }
    }
}

/* ---- descriptions ---- */

static const char key_descriptions[] = {
#embed "keys.txt" suffix(, 0)
};

static void add_description(cJSON *schema, const char *path)
{
    CAU_OWNED char *start = xasprintf("\n%s: ", path);
    const char *line = strstr(key_descriptions, start);
    if (line != NULL) {
        line += strlen(start);
        CAU_OWNED char *text = xstrndup(line, strcspn(line, "\n"));
        cJSON_AddItemToObjectCS(schema, "description", xcheck(cJSON_CreateString(text)));
    }
}

static cJSON *member(const cJSON *object, const char *key)
{
    return cJSON_GetObjectItemCaseSensitive(object, key);
}

/* The object whose descriptions apply to the keys of the object at `path`. */
static const char *described_as(const char *path)
{
    if (streq(path, "scenario.node_defaults")) {
        return "scenario.nodes[]";
    }
    bool engine = streq(path, "scenario.expect.simgrid") || streq(path, "scenario.expect.heap");
    return engine ? "scenario.expect" : path;
}

/* Describes all keys below `schema`, which is that of the value at `path`. */
static void describe_keys(const cJSON *schema, const char *path)
{
    cJSON *item;
    cJSON_ArrayForEach(item, member(schema, "properties"))
    {
        CAU_OWNED char *key = xasprintf("%s.%s", described_as(path), item->string);
        add_description(item, key);
        describe_keys(item, key);
    }
    cJSON_ArrayForEach(item, member(schema, "allOf"))
    { /* the kinds, see put_kinds */
        const cJSON *selector = json_first(member(member(item, "if"), "properties"));
        CAU_OWNED char *kind =
            xasprintf("%s.%s=%s", path, selector->string, json_get_string(selector, "const", ""));
        add_description(item, kind);
    }
    JSON_FOR_EACH (choice, member(schema, "anyOf")) {
        describe_keys(choice, path);
    }
    if (member(schema, "items") != NULL) {
        CAU_OWNED char *element = xasprintf("%s[]", path);
        describe_keys(member(schema, "items"), element);
    }
}

static char *schema_of(const struct scn_table *root, const char *end)
{
    bool scenario = root == &scn_root, quoted = false;
    CAU_TEXT(text);
    put_table(&text, root, 0, false);
    text.size--;
    cau_text_say(&text, ",'$defs':{'name':{'type':'string','pattern':'^[A-Za-z0-9._+~:@-]+$',"
                        "'maxLength':255}");
    cau_text_say(&text, scenario ? ",'countedName':" LIKE("[A-Za-z0-9._+~:@%-]+") : "");
    put_duration(&text, "duration", "");
    if (scenario) {
        put_duration(&text, "signedDuration", "-?");
    }
    put_distribution(&text, "distribution", REF("duration"));
    if (scenario) {
        put_distribution(&text, "distributionThatMayEnd", EITHER(REF("duration"), NEVER));
        put_shared_of_scenarios(&text);
    }
    cau_text_printf(&text, "},'$schema':'https://json-schema.org/draft/2020-12/schema',%s}", end);
    for (char *at = text.data; *at != '\0'; at++) {
        quoted ^= *at == '"' && at[-1] != '\\';
        *at = *at == '\'' && !quoted ? '"' : *at;
    }
    JSON_OWNED *tree = xcheck(cJSON_Parse(text.data));
    write_exactly(tree);
    describe_keys(tree, scenario ? "scenario" : "campaign");
    return xcheck(cJSON_Print(tree));
}

char *scenario_schema(void)
{
    return schema_of(&scn_root, "'title':'Caucus scenario','description':"
                                "'A simulated cluster. `caucus scenario check` also finds the "
                                "errors that a schema cannot express.'");
}

char *campaign_schema(void)
{
    return schema_of(&campaign_root, "'title':'Caucus campaign plan','description':"
                                     "'A study of many simulated runs. `caucus campaign check` "
                                     "also finds the errors that a schema cannot express.'");
}
