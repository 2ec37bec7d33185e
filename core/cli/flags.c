#include "core/cli/flags.h"

#include "core/cli/talk.h"
#include "core/driver/exit.h"
#include "core/util/owned.h"
#include "core/util/units.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define WIDTH  78
#define COLUMN 27 /* where --help says what a flag does */

/* Sentences are said in the name of a command's first word. */
static int wrong(const struct cau_flags *flags, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

static int wrong(const struct cau_flags *flags, const char *format, ...)
{
    char command[32], *text = NULL;
    va_list args;
    va_start(args, format);
    if (vasprintf(&text, format, args) < 0) {
        text = NULL;
    }
    va_end(args);
    snprintf(command, sizeof command, "%.*s", (int)strcspn(flags->command, " "), flags->command);
    return cau_say_why(command, text, CAU_EXIT_USAGE);
}

/* ---- values ---- */

/* Which of the words in "a|b|c" it is; -1: none. */
static int find_word(const char *words, const char *text, const char **ret)
{
    size_t size = strlen(text);
    for (int i = 0;; i++) {
        size_t end = strcspn(words, "|");
        if (end == size && memcmp(words, text, size) == 0) {
            *ret = words;
            return i;
        }
        if (words[end] == '\0') {
            return -1;
        }
        words += end + 1;
    }
}

/* "a|b|c" as "a, b or c". */
static void say_words(const char *words, char *ret, size_t size)
{
    size_t n = 0;
    for (const char *p = words; *p != '\0' && n + 5 < size; p++) {
        if (*p != '|') {
            ret[n++] = *p;
        } else {
            n += (size_t)snprintf(ret + n, size - n, "%s", strchr(p + 1, '|') ? ", " : " or ");
        }
    }
    ret[n] = '\0';
}

static int take_word(const struct cau_flags *flags, const struct cau_flag *flag, void *place,
                     const char *text)
{
    const char *word;
    char all[256];
    int found = find_word(flag->value, text, &word);
    if (found < 0) {
        say_words(flag->value, all, sizeof all);
        return wrong(flags, "%s: must be %s, is %s", flag->name, all, text);
    }
    if (flag->kind == CAU_FLAG_SECOND) {
        *(bool *)place = found == 1;
    } else {
        *(const char **)place = text;
    }
    return 0;
}

static int take_whole(const struct cau_flags *flags, const struct cau_flag *flag, void *place,
                      const char *text)
{
    uint64_t number;
    if (cau_is_grouped(text)) {
        return wrong(flags, "%s: " CAU_GROUPED ", is %s", flag->name, text);
    }
    if (!cau_whole_read(text, flag->min, flag->max, &number)) {
        return wrong(flags, "%s: must be a whole number, %" PRIu64 "..%" PRIu64 ", is %s",
                     flag->name, flag->min, flag->max, text);
    }
    if (flag->size == sizeof(uint32_t)) {
        *(uint32_t *)place = (uint32_t)number;
    } else {
        *(uint64_t *)place = number;
    }
    return 0;
}

static int take_flag(const struct cau_flags *flags, void *into, const struct cau_flag *flag,
                     const char *text)
{
    void *place = (char *)into + flag->offset;
    int64_t ns;
    if (flag->given_offset > 0) {
        *((bool *)into + flag->given_offset) = true;
    }
    switch ((enum cau_flag_kind)flag->kind) {
    case CAU_FLAG_TRUTH:
        *(bool *)place = true;
        return 0;
    case CAU_FLAG_TEXT:
        *(const char **)place = text;
        return *text != '\0' ? 0 : wrong(flags, "%s: the value is empty", flag->name);
    case CAU_FLAG_WORD:
    case CAU_FLAG_SECOND:
        return take_word(flags, flag, place, text);
    case CAU_FLAG_WHOLE:
        return take_whole(flags, flag, place, text);
    case CAU_FLAG_TIME:
        if (cau_duration_read(text, false, &ns) < 0) {
            return wrong(flags, "%s: expected a duration such as 30s or 2h, got %s%s", flag->name,
                         text, cau_duration_hint(text, (char[CAU_HINT_MAX]){0}));
        }
        *(cau_msec *)place = ns / 1000000;
        return 0;
    case CAU_FLAG_CALL:
        return flag->take(into, flag, text);
    }
    return CAU_EXIT_INTERNAL;
}

int cau_flags_option(const struct cau_flags *flags, void *into, const struct cau_option *option,
                     const char *text)
{
    if (option->type == CAU_OPTION_NAMES && *text == '\0') { /* a variable that was not set, say */
        return wrong(flags, "%s: the list is empty", option->name);
    }
    if (option->type == CAU_OPTION_NAMES && text[strlen(text) - 1] == ',') {
        return wrong(
            flags, "%s: the list ends with a comma: %s; put a list with spaces in quotes: \"a, b\"",
            option->name, text);
    }
    return flags->option(into, option, text);
}

/* ---- words ---- */

static bool is_ours(const struct cau_flags *flags, const struct cau_flag *flag)
{
    return flags->which == 0 || flag->which == 0 || (flag->which & flags->which) != 0;
}

static const struct cau_flag *find_flag(const struct cau_flags *flags, const char *name)
{
    for (size_t i = 0; i < flags->count; i++) {
        const struct cau_flag *flag = &flags->list[i];
        if (flag->name != NULL && strcmp(flag->name, name) == 0 && is_ours(flags, flag)) {
            return flag;
        }
    }
    return NULL;
}

static int refuse(const struct cau_flags *flags, const char *name)
{
    char *what = NULL, *why = NULL;
    for (size_t i = 0; i < flags->count; i++) {
        const struct cau_flag *flag = &flags->list[i];
        if (flag->name != NULL && is_ours(flags, flag) && cau_likeness(name, flag->name) > 0) {
            return wrong(flags, "%s: no such option; did you mean %s?", name, flag->name);
        }
    }
    if (asprintf(&what, "no such option; see `caucus %s --help`", flags->command) < 0) {
        what = NULL;
    } else if (flags->option != NULL && cau_option_find_any(name + strspn(name, "-")) == NULL) {
        why = cau_option_unknown(what, name);
    }
    int code = wrong(flags, "%s: %s", name, why != NULL ? why : what != NULL ? what : "");
    free(why);
    free(what);
    return code;
}

/* `previous` is the value that this flag had so far, or NULL. */
static void note_repeated(const struct cau_flags *flags, const struct cau_flag *flag,
                          const char **previous, const char *text)
{
    if (*previous != NULL && strcmp(*previous, text) != 0 && strstr(flag->value, "...") == NULL) {
        CAU_OWNED char *command = xstrndup(flags->command, strcspn(flags->command, " "));
        cau_say(command != NULL ? command : "", CAU_FLAG_REPEATED, flag->name, text, *previous);
    }
    *previous = *text != '\0' ? text : NULL;
}

const char *cau_flags_separator(const char *word)
{
    const char *end = word + strcspn(word, "=:");
    if (*end == ':') {
        char name[64];
        snprintf(name, sizeof name, "%.*s", (int)(end - word), word);
        end = cau_option_find_any(name + strspn(name, "-")) != NULL ? end : strchr(end, '=');
    }
    return end != NULL && *end != '\0' ? end : NULL;
}

/* Takes a word that begins with a dash, and its value. Returns how many words that are, or an exit
 * code below 0. `values` has the latest value of each flag. */
static int take_dashed(const struct cau_flags *flags, void *into, char **argv, const char **values)
{
    const char *equals = cau_flags_separator(argv[0]), *value = equals != NULL ? equals + 1 : NULL;
    const char *next = argv[1];
    char name[64];
    snprintf(name, sizeof name, "%.*s", equals != NULL ? (int)(equals - argv[0]) : 63, argv[0]);
    const struct cau_flag *flag = find_flag(flags, name);
    const struct cau_option *option = flag == NULL && flags->option != NULL
                                          ? cau_option_find_any(name + strspn(name, "-"))
                                          : NULL;
    if (option != NULL && flags->allowed != NULL && !flags->allowed(into, option)) {
        option = NULL;
    }
    if (flag == NULL && option == NULL) {
        return -refuse(flags, name);
    }
    if (equals != NULL && strcmp(equals, ":") == 0) {
        return -wrong(flags, "%s: " CAU_FLAG_NO_VALUE, name);
    }
    bool truth = flag != NULL
                     ? flag->kind == CAU_FLAG_TRUTH
                     : option->type == CAU_OPTION_SWITCH || option->type == CAU_OPTION_PAUSE;
    bool maybe = flag != NULL && flag->follows != NULL;
    if (flag != NULL && truth && value != NULL) {
        return -wrong(flags, "%s: takes no value", name);
    }
    int words = 1;
    if (value == NULL && !truth && (!maybe || (next != NULL && flag->follows(into, next)))) {
        value = next;
        words = 2;
    }
    if (value == NULL && !truth && !maybe) {
        return -wrong(flags, "%s: expected a value", name);
    }
    int code = flag != NULL ? take_flag(flags, into, flag, value)
                            : cau_flags_option(flags, into, option, value != NULL ? value : "true");
    if (code == 0 && flag != NULL && !truth) {
        note_repeated(flags, flag, &values[flag - flags->list], value != NULL ? value : "");
    }
    return code != 0 ? -code : words;
}

int cau_flags_read(const struct cau_flags *flags, void *into, char **argv)
{
    for (char **word = argv; *word != NULL; word++) {
        if (strcmp(*word, "--help") == 0 || strcmp(*word, "-h") == 0) {
            return CAU_FLAGS_HELP;
        }
    }
    CAU_OWNED const char **values = xcalloc(flags->count + 1, sizeof *values);
    if (values == NULL) {
        return cau_say_why("", NULL, CAU_EXIT_INTERNAL);
    }
    while (*argv != NULL) {
        int taken = 1, code = 0;
        if (argv[0][0] == '-' && argv[0][1] != '\0') {
            taken = take_dashed(flags, into, argv, values);
            code = taken < 0 ? -taken : 0;
        } else {
            code = flags->word != NULL
                       ? flags->word(into, argv[0])
                       : wrong(flags, "%s: unexpected argument; only options are allowed", argv[0]);
        }
        if (code != 0) {
            return code;
        }
        argv += taken;
    }
    return 0;
}

/* ---- help ---- */

void cau_wrap(FILE *file, const char *text, int indent, int column)
{
    bool first = true;
    while (*text != '\0') {
        int word = (int)strcspn(text, " ");
        if (!first && column + 1 + word > WIDTH) {
            fprintf(file, "\n%*s", indent, "");
            column = indent;
        } else if (!first) {
            fputc(' ', file);
            column++;
        }
        fprintf(file, "%.*s", word, text);
        column += word;
        text += word;
        text += strspn(text, " ");
        first = false;
    }
    fputc('\n', file);
}

void cau_flags_row(FILE *file, const char *name, const char *value, const char *what)
{
    int width =
        fprintf(file, "  %s%s%s", name, value != NULL ? " " : "", value != NULL ? value : "");
    if (width > COLUMN - 2) {
        width = fprintf(file, "\n") - 1;
    }
    fprintf(file, "%*s", COLUMN - width, "");
    cau_wrap(file, what, COLUMN, COLUMN);
}

void cau_flags_help(FILE *file, const struct cau_flags *flags)
{
    const char *title = NULL;
    for (size_t i = 0; i < flags->count; i++) {
        const struct cau_flag *flag = &flags->list[i];
        if (flag->name == NULL) {
            title = flag->what;
        } else if (is_ours(flags, flag) && flag->what != NULL) {
            if (title != NULL) {
                fprintf(file, "\n%s:\n", title);
            }
            title = NULL;
            cau_flags_row(file, flag->name, flag->value, flag->what);
        }
    }
}
