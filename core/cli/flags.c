#include "core/cli/flags.h"

#include "core/cli/command.h"
#include "core/cli/wrap.h"
#include "core/driver/password.h"
#include "core/util/powershell.h"
#include "core/util/strv.h"
#include "core/util/units.h"

#include <inttypes.h>
#include <sys/param.h>

#define WIDTH  78
#define COLUMN 27 /* where --help says what a flag does */

/* Sentences are said in the name of a command's first word. */
static int wrong(const struct cau_command *command, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

static int wrong(const struct cau_command *command, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    char *text = xvasprintf(format, args);
    va_end(args);
    CAU_OWNED char *name = xstrndup(command->name, strcspn(command->name, " "));
    return cau_say_why(name, text, CAU_EXIT_USAGE);
}

/* ---- values ---- */

static int take_word(const struct cau_command *command, const struct cau_flag *flag, void *place,
                     const char *text)
{
    STRV choices = {0};
    strv_split(&choices, flag->value, "|");
    if (!strv_contains(&choices, text)) {
        CAU_TEXT(all);
        for (uint32_t i = 0; i < choices.count; i++) {
            cau_text_item(&all, i + 1 < choices.count ? ", " : " or ", "%s", choices.list[i]);
        }
        return wrong(command, "%s: must be %s, is %s", flag->name, all.data, text);
    }
    if (flag->kind == CAU_FLAG_SECOND) {
        *(bool *)place = streq(choices.list[1], text);
    } else {
        *(const char **)place = text;
    }
    return 0;
}

static int take_whole(const struct cau_command *command, const struct cau_flag *flag, void *place,
                      const char *text)
{
    uint64_t number;
    if (cau_is_grouped(text)) {
        return wrong(command, "%s: " CAU_GROUPED ", is %s", flag->name, text);
    }
    if (!cau_whole_read(text, flag->min, flag->max, &number)) {
        return wrong(command, "%s: must be a whole number, %" PRIu64 "..%" PRIu64 ", is %s",
                     flag->name, flag->min, flag->max, text);
    }
    if (flag->size == sizeof(uint32_t)) {
        *(uint32_t *)place = (uint32_t)number;
    } else {
        *(uint64_t *)place = number;
    }
    return 0;
}

static int take_flag(const struct cau_command *command, void *into, const struct cau_flag *flag,
                     const char *text)
{
    void *place = (char *)into + flag->offset;
    const char *mistake;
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
        return *text != '\0' ? 0 : wrong(command, "%s: the value is empty", flag->name);
    case CAU_FLAG_WORD:
    case CAU_FLAG_SECOND:
        return take_word(command, flag, place, text);
    case CAU_FLAG_WHOLE:
        return take_whole(command, flag, place, text);
    case CAU_FLAG_TIME:
        if (cau_duration_read(text, false, &ns) < 0) {
            return wrong(command, "%s: expected a duration such as 30s or 2h, got %s%s", flag->name,
                         text, cau_duration_hint(text, (char[CAU_HINT_MAX]){0}));
        }
        *(cau_msec *)place = ns / 1000000;
        return 0;
    case CAU_FLAG_CALL:
        return flag->take(into, flag, text);
    case CAU_FLAG_PASSWORD:
        mistake = cau_password_select(text);
        return mistake == NULL ? 0 : wrong(command, "%s: %s", flag->name, mistake);
    case CAU_FLAG_OPERAND:
        break;
    }
    return CAU_EXIT_INTERNAL;
}

int cau_flags_option(const struct cau_command *command, void *into, const struct cau_option *option,
                     const char *text)
{
    if (option->type == CAU_OPTION_NAMES && *text == '\0') { /* a variable that was not set, say */
        return wrong(command, "%s: the list is empty", option->name);
    }
    if (option->type == CAU_OPTION_NAMES && text[strlen(text) - 1] == ',') {
        return wrong(
            command,
            "%s: the list ends with a comma: %s; put a list with spaces in quotes: \"a, b\"",
            option->name, text);
    }
    return command->option(into, option, text);
}

/* ---- words ---- */

static bool is_ours(const struct cau_command *command, const struct cau_flag *flag)
{
    return command->which == 0 || flag->which == 0 || (flag->which & command->which) != 0;
}

static const struct cau_flag *find_flag(const struct cau_command *command, const char *name)
{
    for (size_t i = 0; i < command->count; i++) {
        const struct cau_flag *flag = &command->list[i];
        if (streq(flag->name, name) && is_ours(command, flag)) {
            return flag;
        }
    }
    return NULL;
}

static int refuse(const struct cau_command *command, const char *name)
{
    for (size_t i = 0; i < command->count; i++) {
        const struct cau_flag *flag = &command->list[i];
        if (flag->name != NULL && flag->kind != CAU_FLAG_OPERAND && is_ours(command, flag) &&
            cau_likeness(name, flag->name) > 0) {
            return wrong(command, "%s: no such option; did you mean %s?", name, flag->name);
        }
    }
    CAU_OWNED char *why = xasprintf("no such option; see `caucus %s --help`", command->name);
    if (command->option != NULL && cau_option_find_any(name + strspn(name, "-")) == NULL) {
        cau_replace(&why, cau_option_unknown(why, name));
    }
    return wrong(command, "%s: %s", name, why);
}

/* `previous` is the value that this flag had so far, or NULL. */
static void note_repeated(const struct cau_command *command, const struct cau_flag *flag,
                          const char **previous, const char *text)
{
    if (*previous != NULL && strcmp(*previous, text) != 0 && strstr(flag->value, "...") == NULL) {
        CAU_OWNED char *name = xstrndup(command->name, strcspn(command->name, " "));
        cau_say(name, CAU_FLAG_REPEATED, flag->name, text, *previous);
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
static int take_dashed(const struct cau_command *command, void *into, char **argv,
                       const char **values)
{
    const char *equals = cau_flags_separator(argv[0]), *value = equals != NULL ? equals + 1 : NULL;
    const char *next = argv[1];
    char name[64];
    snprintf(name, sizeof name, "%.*s", equals != NULL ? (int)(equals - argv[0]) : 63, argv[0]);
    const struct cau_flag *flag = find_flag(command, name);
    const struct cau_option *option = flag == NULL && command->option != NULL
                                          ? cau_option_find_any(name + strspn(name, "-"))
                                          : NULL;
    if (option != NULL && command->allowed != NULL && !command->allowed(into, option)) {
        option = NULL;
    }
    if (flag == NULL && option == NULL) {
        return -refuse(command, name);
    }
    if (equals != NULL && strcmp(equals, ":") == 0) {
        return -wrong(command, "%s: " CAU_FLAG_NO_VALUE, name);
    }
    bool truth = flag != NULL ? flag->kind == CAU_FLAG_TRUTH : cau_option_is_switch(option);
    bool maybe = flag != NULL && flag->follows != NULL;
    if (flag != NULL && truth && value != NULL) {
        return -wrong(command, "%s: takes no value", name);
    }
    int words = 1;
    if (value == NULL && !truth && (!maybe || (next != NULL && flag->follows(into, next)))) {
        value = next;
        words = 2;
    }
    if (value == NULL && !truth && !maybe) {
        return -wrong(command, "%s: expected a value", name);
    }
    int code = flag != NULL
                   ? take_flag(command, into, flag, value)
                   : cau_flags_option(command, into, option, value != NULL ? value : "true");
    if (code == 0 && flag != NULL && !truth) {
        note_repeated(command, flag, &values[flag - command->list], value != NULL ? value : "");
    }
    return code != 0 ? -code : words;
}

static const char **operand_of(const struct cau_command *command, const struct cau_flag *flag,
                               void *into)
{
    bool is_operand = flag->kind == CAU_FLAG_OPERAND && is_ours(command, flag);
    return is_operand ? (void *)((char *)into + flag->offset) : NULL;
}

static int store_operand(const struct cau_command *command, void *into, const char *arg)
{
    const char *noun = NULL, *previous = NULL;
    for (size_t i = 0; i < command->count; i++) {
        const char **place = operand_of(command, &command->list[i], into);
        if (place != NULL && *place == NULL) {
            *place = arg;
            return 0;
        }
        if (place != NULL) {
            noun = command->list[i].value;
            previous = *place;
        }
    }
    if (command->word != NULL) {
        return command->word(into, arg);
    }
    return noun != NULL
               ? wrong(command, "%s: unexpected argument; the %s is %s", arg, noun, previous)
               : wrong(command, "%s: unexpected argument; only options are allowed", arg);
}

/* Returns the row of a required operand that may be a cluster, or NULL. */
static const struct cau_flag *find_cluster_operand(const struct cau_command *command)
{
    for (size_t i = 0; i < command->count; i++) {
        const struct cau_flag *flag = &command->list[i];
        if (flag->kind == CAU_FLAG_OPERAND && flag->min > 0 && is_ours(command, flag) &&
            strstr(flag->name, "CLUSTER") != NULL) {
            return flag;
        }
    }
    return NULL;
}

/* Collects the value of -ClusterName, whose meaning depends on the operands. Returns the number of
 * arguments that it has consumed: 0 for any other flag, and if the value is missing. */
static int collect_cluster_name(const struct cau_command *command, char **argv, struct strv *names)
{
    const char *separator = cau_flags_separator(argv[0]);
    const char *value = separator != NULL ? separator + 1 : argv[1];
    CAU_OWNED char *name = xstrndup(argv[0], strcspn(argv[0], "=:"));
    if ((command->lacks_cluster == NULL && find_cluster_operand(command) == NULL) ||
        cau_option_find_any(name + strspn(name, "-")) != cau_option_find("cluster_name") ||
        value == NULL || *value == '\0') {
        return 0;
    }
    *ARRAY_APPEND(names->list, names->count) = (char *)(uintptr_t)value;
    return separator != NULL ? 1 : 2;
}

/* Without CLUSTER, -ClusterName selects the cluster, as in CAU. Otherwise it checks its name. */
static int apply_cluster_names(const struct cau_command *command, void *into,
                               const struct strv *names, const char **values)
{
    const struct cau_flag *operand = find_cluster_operand(command);
    bool selects =
        names->count > 0 && (operand != NULL ? *operand_of(command, operand, into) == NULL
                                             : command->lacks_cluster(into));
    int code = 0;
    for (uint32_t i = 0; code == 0 && i < names->count; i++) {
        char *flag[] = {"--cluster-name", names->list[i], NULL};
        if (selects) {
            code = store_operand(command, into, names->list[i]);
        } else {
            int taken = take_dashed(command, into, flag, values);
            code = taken < 0 ? -taken : 0;
        }
    }
    return code;
}

/* Returns the number of arguments that a common parameter of PowerShell has consumed, or 0. */
static int skip_common_parameter(const struct cau_command *command, char **argv)
{
    bool has_cmdlet = command->option != NULL || command->lacks_cluster != NULL;
    int size = has_cmdlet ? cau_powershell_common_size(argv) : 0;
    if (size > 0) {
        CAU_OWNED char *name = xstrndup(command->name, strcspn(command->name, " "));
        cau_say(name, "note: %s: has no effect outside PowerShell", argv[0]);
    }
    return size;
}

static int read_arguments(const struct cau_command *command, void *into, char **argv)
{
    CAU_OWNED const char **values = xcalloc(command->count, sizeof *values);
    struct strv cluster_names = {0}; /* it borrows the arguments */
    int taken = 1;
    for (; *argv != NULL && taken > 0; argv += MAX(taken, 0)) {
        if (argv[0][0] != '-' || argv[0][1] == '\0') {
            int code = store_operand(command, into, argv[0]);
            taken = code != 0 ? -code : 1;
        } else if ((taken = collect_cluster_name(command, argv, &cluster_names)) == 0 &&
                   (taken = skip_common_parameter(command, argv)) == 0) {
            taken = take_dashed(command, into, argv, values);
        }
    }
    int code = taken < 0 ? -taken : apply_cluster_names(command, into, &cluster_names, values);
    free(cluster_names.list);
    return code;
}

int cau_flags_read(const struct cau_command *command, void *into, char **argv)
{
    for (char **word = argv; *word != NULL; word++) {
        if (cau_is_help(*word)) {
            return CAU_FLAGS_HELP;
        }
    }
    int code = read_arguments(command, into, argv);
    if (code != 0) {
        return code;
    }
    for (size_t i = 0; i < command->count; i++) {
        const struct cau_flag *flag = &command->list[i];
        const char **place = operand_of(command, flag, into);
        if (place != NULL && *place == NULL && flag->min > 0) {
            return wrong(command, "%s is missing; see `caucus %s --help`", flag->name,
                         command->name);
        }
    }
    return 0;
}

/* ---- help ---- */

void cau_wrap(FILE *file, const char *text, int indent, int column)
{
    int width = (int)MIN(cau_wrap_width(file), WIDTH), blanks = 0;
    do {
        CAU_OWNED char *line = cau_wrap_line(&text, (uint32_t)MAX(width - column, 0));
        fprintf(file, "%*s%s\n", blanks, "", line);
        column = blanks = indent;
    } while (*text != '\0');
}

void cau_wrap_item(FILE *file, const char *term, const char *text, int column)
{
    int width = fprintf(file, "  %s", term);
    if (width > column - 2) {
        width = fprintf(file, "\n") - 1;
    }
    fprintf(file, "%*s", column - width, "");
    cau_wrap(file, text, column, column);
}

void cau_flags_row(FILE *file, const char *name, const char *value, const char *what)
{
    CAU_OWNED char *term = value != NULL ? xasprintf("%s %s", name, value) : xstrdup(name);
    cau_wrap_item(file, term, what, COLUMN);
}

void cau_flags_help(FILE *file, const struct cau_command *command)
{
    const char *title = "Options";
    STRV common = {0};
    CAU_TEXT(rare);
    strv_split(&common, command->common != NULL ? command->common : "", " ");
    for (size_t i = 0; i < command->count; i++) {
        const struct cau_flag *flag = &command->list[i];
        if (flag->name == NULL) {
            title = command->common == NULL ? flag->what : title;
        } else if (!is_ours(command, flag) || flag->what == NULL) {
            continue;
        } else if (command->common != NULL && !strv_contains(&common, flag->name)) {
            cau_text_item(&rare, ", ", "%s", flag->name);
        } else {
            if (title != NULL) {
                fprintf(file, "\n%s:\n", title);
            }
            title = NULL;
            cau_flags_row(file, flag->name, flag->value, flag->what);
        }
    }
    if (rare.size > 0) {
        CAU_OWNED char *text =
            xasprintf("`caucus %s --help-all` also describes %s.", command->name, rare.data);
        fputc('\n', file);
        cau_wrap(file, text, 0, 0);
    }
}
