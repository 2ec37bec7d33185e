/* Random profiles with backslashes, quotes and comments keep their values, both when they are read
 * and when they are rewritten as `policy set` does. */
#include "core/util/json_comments.h"
#include "core/util/strv.h"
#include "core/util/text.h"
#include "scenarios/format/profile.h"

#include "tests/lib/unit.h"

#define PROFILES 10000

enum { REASON, PRE, POST, GATE_1, GATE_2, ARGUMENT, VALUES };

static unsigned short seed[3] = {1, 2, 3};

static size_t draw(size_t count)
{
    return (size_t)nrand48(seed) % count;
}

/* Returns a malloc'd text of pieces that mean something to a JSON parser. */
static char *random_text(const char *prefix)
{
    static const char *const pieces[] = {"\\", "\\", "\"", "'",  "//", "/*",  "*/",   "/",
                                         " ",  ",",  ",}", ",]", "{",  "[",   ":",    "n",
                                         "ü",  "#",  "*",  "a",  "=",  "\\u", "1.000"};
    CAU_TEXT(text);
    cau_text_say(&text, prefix);
    for (size_t count = draw(8); count > 0; count--) {
        cau_text_say(&text, pieces[draw(COUNT(pieces))]);
    }
    return cau_text_take(&text);
}

struct document {
    struct cau_text text;
    struct strv comments;
};

static void append_gap(struct document *document)
{
    static const char *const blanks[] = {"", "", " ", "\t", "\n", "\r\n"};
    cau_text_say(&document->text, blanks[draw(COUNT(blanks))]);
    if (draw(4) != 0) {
        return;
    }
    CAU_OWNED char *body = random_text("");
    bool is_block = draw(2) == 0 && strstr(body, "*/") == NULL;
    CAU_OWNED char *comment = is_block ? xasprintf("/*%s*/", body) : xasprintf("//%s", body);
    cau_text_printf(&document->text, "%s%s", comment, is_block ? "" : "\n");
    strv_add(&document->comments, comment);
}

/* Escapes by itself, so that a fault in the project's writer cannot hide one in its reader. */
static void append_string(struct cau_text *text, const char *value)
{
    cau_text_say(text, "\"");
    for (const char *at = value; *at != '\0'; at++) {
        bool needs_escape = *at == '"' || *at == '\\';
        if (needs_escape && draw(8) == 0) {
            cau_text_printf(text, "\\u%04x", (unsigned)*at);
        } else {
            cau_text_say(text, needs_escape || (*at == '/' && draw(4) == 0) ? "\\" : "");
            cau_text_add(text, at, 1);
        }
    }
    cau_text_say(text, "\"");
}

static void write_document(struct document *document, const struct strv *values)
{
    STRV tokens = {0};
    uint32_t next = 0;
    /* $ is the next value, and ? is a comma that may be missing. */
    strv_split(
        &tokens,
        "{ \"reason\" : $ , \"pre_update_script\" : $ , \"post_update_script\" : $ , "
        "\"gate\" : [ $ , $ ? ] , \"cau_plugin_arguments\" : [ { \"Command\" : $ ? } ? ] ? }",
        " ");
    for (uint32_t i = 0; i < tokens.count; i++) {
        const char *token = tokens.list[i];
        append_gap(document);
        if (streq(token, "$")) {
            append_string(&document->text, values->list[next++]);
        } else {
            cau_text_say(&document->text, !streq(token, "?") ? token : draw(2) == 0 ? "," : "");
        }
    }
    append_gap(document);
}

/* Returns the profile as Caucus writes it, malloc'd; or NULL if it lacks one of the values. */
static char *read_and_write(const char *text, const struct strv *values)
{
    CAU_AT_END(cau_options_done) struct cau_options options;
    CAU_OWNED char *why = NULL;
    cau_options_init(&options);
    bool equal = scenario_profile_parse(text, strlen(text), &options, &why) == 0 &&
                 options.gate_count == 2 && options.plugin_argument_count == 1 &&
                 options.plugin_arguments[0].count == 1 &&
                 streq(options.reason, values->list[REASON]) &&
                 streq(options.pre_script, values->list[PRE]) &&
                 streq(options.post_script, values->list[POST]) &&
                 streq(options.gates[0], values->list[GATE_1]) &&
                 streq(options.gates[1], values->list[GATE_2]) &&
                 streq(options.plugin_arguments[0].pairs[0].value, values->list[ARGUMENT]);
    if (!equal) {
        printf("%s:\n%s\n", why != NULL ? why : "a value differs", text);
    }
    return equal ? scenario_profile_write(&options) : NULL;
}

static bool survives_rewriting(const struct document *document, const struct strv *values)
{
    CAU_OWNED char *plain = read_and_write(document->text.data, values);
    if (plain == NULL) {
        return false;
    }
    CAU_OWNED char *saved = json_copy_comments(document->text.data, plain);
    for (uint32_t i = 0; i < document->comments.count; i++) {
        if (strstr(saved, document->comments.list[i]) == NULL) {
            printf("a comment is lost:\n%s\n", document->text.data);
            return false;
        }
    }
    CAU_OWNED char *again = read_and_write(saved, values);
    return streq(again, plain);
}

static void test_random_profiles(void)
{
    static const char *const prefixes[VALUES] = {"r", "/a", "/b", "command=a", "command=b", "v"};
    bool ok = true;
    for (int profile = 0; ok && profile < PROFILES; profile++) {
        STRV values = {0};
        struct document document = {0};
        cau_text_init(&document.text);
        for (size_t i = 0; i < VALUES; i++) {
            CAU_OWNED char *value = random_text(prefixes[i]);
            strv_add(&values, value);
        }
        write_document(&document, &values);
        ok = survives_rewriting(&document, &values);
        CU_ASSERT(ok);
        cau_text_done(&document.text);
        strv_clear(&document.comments);
    }
}

int main(void)
{
    static const struct unit_test tests[] = {{"random profiles", test_random_profiles}};
    return UNIT_MAIN("profile_strings", tests);
}
