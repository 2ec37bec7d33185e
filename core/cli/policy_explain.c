/* The option table as text: `caucus policy explain`, --help, man page; see options.h. */
#include "core/cli/flags.h"
#include "core/cli/help.h"
#include "core/cli/options.h"
#include "core/driver/advisories.h"
#include "core/driver/exit.h"
#include "core/util/json_write.h"
#include "core/util/owned.h"
#include "core/util/units.h"

#include <ctype.h>
#include <inttypes.h>

/* The option's value in a synopsis; NULL for a switch, which has none. */
static const char *const metavars[] = {
    [CAU_OPTION_COUNT] = "N",       [CAU_OPTION_DURATION] = "MINUTES",
    [CAU_OPTION_TEXT] = "TEXT",     [CAU_OPTION_NAMES] = "NAME,...",
    [CAU_OPTION_CHOICE] = "WORD",   [CAU_OPTION_TABLES] = "TABLE...",
    [CAU_OPTION_SWITCH] = NULL,     [CAU_OPTION_PAUSE] = NULL,
    [CAU_OPTION_PROBABILITY] = "P",
};

static const char *metavar_of(const struct cau_option *option)
{
    if (option->auto_value != 0) {
        return "N|auto";
    }
    if (option->check_item) {
        return option->check_item == cau_check_cve        ? "ID,..."
               : option->check_item == cau_check_advisory ? "ID|PATH,..."
               : option->check_item == cau_check_package  ? "NAME,..."
                                                          : "NAME=N,...";
    }
    return option->check ? "RULE..." : metavars[option->type];
}

static const char *said_default(const struct cau_option *option)
{
    return option->fallback_said ? option->fallback_said : option->fallback;
}

/* The values an option takes, in words. */
static void append_range(struct cau_text *text, const struct cau_option *option)
{
    char low[CAU_UNIT_MAX], high[CAU_UNIT_MAX];

    switch ((enum cau_option_type)option->type) {
    case CAU_OPTION_SWITCH:
    case CAU_OPTION_PAUSE:
        cau_text_printf(text, "true or false");
        break;
    case CAU_OPTION_COUNT:
        cau_text_printf(text, "a whole number, %" PRId64 " to %" PRId64 "%s", option->min,
                        option->max, option->auto_value != 0 ? ", or auto" : "");
        break;
    case CAU_OPTION_DURATION:
        cau_duration_write(option->min * 1000000, low);
        if (option->max == CAU_NEVER) {
            cau_text_printf(text, "a duration (a plain number is minutes) of at least %s, or never",
                            low);
        } else {
            cau_text_printf(text, "a duration (a plain number is minutes), %s to %s", low,
                            cau_duration_write(option->max * 1000000, high));
        }
        break;
    case CAU_OPTION_TEXT:
        cau_text_printf(text, "a string of at most %" PRId64 " bytes", option->max);
        break;
    case CAU_OPTION_NAMES:
        cau_text_say(text, option->check
                               ? "a list of rules; repeat the flag for each, or give \"none\""
                               : "a list of names; separate them by commas, or repeat the flag");
        break;
    case CAU_OPTION_PROBABILITY:
        cau_text_printf(text, "a probability, 0 to %g", CAU_PROBABILITY_MAX);
        break;
    case CAU_OPTION_CHOICE:
        for (int i = 0; option->choices[i]; i++) {
            cau_text_printf(text, "%s%s", i ? ", " : "", option->choices[i]);
        }
        break;
    case CAU_OPTION_TABLES:
        cau_text_printf(text, "one table of names and values for each plug-in");
        break;
    }
}

static void print_range(FILE *file, const struct cau_option *option)
{
    CAU_TEXT(range);
    append_range(&range, option);
    fputs(range.data, file);
}

static const char *set_words(const struct cau_option *option)
{
    static const struct {
        uint8_t sets;
        const char *words;
    } all[] = {
        {CAU_SET_COMMON, "every command"},
        {CAU_SET_RUN, "a run"},
        {CAU_SET_RECOVER, "recovery (with force_recovery)"},
        {CAU_SET_SUSPEND, "--suspend-node"},
        {CAU_SET_RESUME, "--resume-node"},
    };

    for (size_t i = 0; i < ARRAY_SIZE(all); i++) {
        if (all[i].sets == option->sets) {
            return all[i].words;
        }
    }
    return "several commands";
}

static void explain_one(FILE *file, const struct cau_option *option)
{
    fprintf(file, "%s", option->name);
    if (option->cau) {
        fprintf(file, "  (CAU: %s)\n", option->cau);
    } else {
        fprintf(file, "  (not in CAU)\n");
    }
    fprintf(file, "    ");
    cau_wrap(file, option->explain, 4, 4);
    fprintf(file, "    value:   ");
    print_range(file, option);
    fprintf(file, "\n    default: %s\n    for:     %s\n", said_default(option), set_words(option));
    if (option->cite) {
        fprintf(file, "    rule:    %s in core/SPEC.md\n", option->cite);
    }
}

void cau_options_explain(FILE *file, const struct cau_option *option)
{
    if (option) {
        explain_one(file, option);
        return;
    }
    for (size_t i = 0; i < cau_option_count; i++) {
        if (i > 0) {
            fputc('\n', file);
        }
        explain_one(file, &cau_option_table[i]);
    }
}

static void put_option(struct json_writer *json, const struct cau_option *option)
{
    char flag[CAU_OPTION_FLAG_MAX];
    CAU_TEXT(range);

    append_range(&range, option);
    json_begin_object(json, NULL);
    json_put_string(json, "Name", option->name);
    json_put_string(json, "Flag", cau_option_flag(option, flag));
    json_put_string(json, "CauName", option->cau);
    json_put_string(json, "Description", option->explain);
    json_put_string(json, "Value", range.data);
    json_put_string(json, "Default", said_default(option));
    json_put_string(json, "For", set_words(option));
    json_put_string(json, "Rule", option->cite);
    json_end(json);
}

void cau_help_options_json(FILE *file, const struct cau_option *option)
{
    CAU_TEXT(text);
    struct json_writer json = {.out = &text, .layout = JSON_INDENTED};

    if (option) {
        put_option(&json, option);
    } else {
        json_begin_array(&json, NULL);
        for (size_t i = 0; i < cau_option_count; i++) {
            put_option(&json, &cau_option_table[i]);
        }
        json_end(&json);
    }
    fprintf(file, "%s\n", text.data);
}

/* ---- --help ------------------------------------------------------------------------------ */

static const char *const topics[] = {
    [CAU_TOPIC_START] = "Try out and start a run",
    [CAU_TOPIC_NODES] = "Choose the nodes and their order",
    [CAU_TOPIC_UPDATES] = "Choose the updates",
    [CAU_TOPIC_WINDOWS] = "Keep to maintenance windows, check health (gates), and notify",
    [CAU_TOPIC_FAILURES] = "Limit failures and retries",
    [CAU_TOPIC_SERVICES] = "Protect services and their data",
    [CAU_TOPIC_DRAIN] = "Take a node out of service and back",
    [CAU_TOPIC_RESTARTS] = "Restart nodes",
    [CAU_TOPIC_BAD_UPDATES] = "Deal with a bad update",
    [CAU_TOPIC_SCRIPTS] = "Run your own scripts",
    [CAU_TOPIC_PLUGINS] = "Choose and configure plug-ins",
    [CAU_TOPIC_TIMEOUTS] = "Set time limits",
    [CAU_TOPIC_UPGRADES] = "Upgrade the operating system",
    [CAU_TOPIC_ACCESS] = "Reach the cluster",
    [CAU_TOPIC_RECOVERY] = "Clean up after a dead run",
    [CAU_TOPIC_REFERENCE] = "Aliases from Windows, and options that only affect simulations",
};

/* Returns NULL after the topic's last option. */
static const struct cau_option *option_at(size_t topic, size_t place)
{
    for (size_t i = 0; i < cau_option_count; i++) {
        if (cau_option_table[i].topic == topic && cau_option_table[i].place == place) {
            return &cau_option_table[i];
        }
    }
    return NULL;
}

/* A colon, semicolon or stop ends the clause if a blank follows. */
size_t cau_option_gist(const struct cau_option *option)
{
    const char *text = option->explain;
    size_t size = strcspn(text, ":;.");
    while (text[size] != '\0' && text[size + 1] != ' ' && text[size + 1] != '\0') {
        size += 1 + strcspn(text + size + 1, ":;.");
    }
    return size;
}

/* The gist of it in a row like a flag's. */
static void print_short(FILE *file, const struct cau_option *option)
{
    char flag[CAU_OPTION_FLAG_MAX], what[512];
    const char *text = option->explain, *value = metavar_of(option);
    size_t size = cau_option_gist(option);
    bool plain = !value || strcmp(said_default(option), "none") == 0;

    snprintf(what, sizeof what, plain ? "%c%.*s" : "%c%.*s [%s]", tolower((unsigned char)*text),
             (int)size - 1, text + 1, said_default(option));
    cau_flags_row(file, cau_option_flag(option, flag), value, what);
}

/* Prints the most used options of these sets, or the others by topic. `omit` may be NULL. */
static void print_topics(FILE *file, bool most_used, unsigned sets, const struct cau_option *omit)
{
    const char *title = "Options used most";
    for (size_t t = 0; t < ARRAY_SIZE(topics); t++) {
        const struct cau_option *option;

        title = most_used ? title : topics[t];
        for (size_t i = 0; (option = option_at(t, i)) != NULL; i++) {
            if ((option->sets & sets) && option->most_used == most_used && option != omit) {
                if (title) {
                    fprintf(file, "\n%s:\n", title);
                }
                title = NULL;
                print_short(file, option);
            }
        }
    }
}

void cau_options_help(FILE *file, unsigned sets, const struct cau_option *omit)
{
    print_topics(file, true, sets, omit);
    fprintf(file, "\nMINUTES is a number or a duration: 90s, 1h30m, 01:30:00. "
                  "--NAME=VALUE works too.\nA flag that is shown with ... can be repeated to add "
                  "to its list.\n");
}

void cau_options_help_more(FILE *file, unsigned sets)
{
    print_topics(file, false, sets, NULL);
    fprintf(file, "\n`caucus policy explain NAME` describes one option in detail, and\n`caucus "
                  "help options --all` describes all of them.\n");
}

void cau_help_options(FILE *file, bool all)
{
    char flag[CAU_OPTION_FLAG_MAX];

    fputs("These options apply to `caucus run` and to simulations. In profiles and\n"
          "scenarios their names have underscores: max_failed_nodes. Defaults are shown in\n"
          "[brackets].\n\n"
          "NAME,... is a list: n1,n2 or \"n1, n2\". A flag that is shown with ... can be\n"
          "repeated to add to its list. The list replaces the one in the profile, and a\n"
          "note names the entries that are dropped. If any other flag is repeated, the last\n"
          "value applies and a note is printed.\n\n"
          "MINUTES is a number of minutes or a duration: 90s, 1h30m, \"30 min\", 01:30:00 or\n"
          "PT30M. Names of nodes, sites and services are not case-sensitive. To turn off a\n"
          "switch that a file has set, write --auto-rollback=false.\n\n",
          file);
    fputs(all ? "PowerShell's spellings are accepted too: -MaxFailedNodes:1,\n"
                "'-RequireAllNodesOnline:$true'.\n"
              : "The aliases from Windows and the options that only affect simulations are in\n"
                "`caucus help options --all`, and in OPTIONS.md of the manual.\n",
          file);
    for (size_t t = 0; t < (all ? ARRAY_SIZE(topics) : CAU_TOPIC_REFERENCE); t++) {
        const struct cau_option *option;

        fprintf(file, "\n%s:\n", topics[t]);
        for (size_t i = 0; (option = option_at(t, i)) != NULL; i++) {
            const char *value = metavar_of(option);

            fprintf(file, "  %s%s%s [%s]\n      ", cau_option_flag(option, flag), value ? " " : "",
                    value ? value : "", said_default(option));
            cau_wrap(file, option->explain, 6, 6);
        }
    }
}

static const struct {
    int code;
    const char *meaning;
} exits[] = {
    {CAU_EXIT_SUCCEEDED, "Succeeded"},
    {CAU_EXIT_FAILED, "Failed"},
    {CAU_EXIT_PARTIALLY_FAILED, "PartiallyFailed"},
    {CAU_EXIT_CANCELED, "Canceled"},
    {CAU_EXIT_REFUSED, "refused before anything was changed"},
    {CAU_EXIT_RESTING, "to be continued in the next window or by another coordinator"},
    {CAU_EXIT_USAGE, "usage error"},
    {CAU_EXIT_INPUT, "invalid file, value or directory"},
    {CAU_EXIT_UNREACHABLE, "cluster unreachable"},
    {CAU_EXIT_INTERNAL, "internal error"},
    {CAU_EXIT_LOCKED, "another coordinator holds the lock"},
    {CAU_EXIT_PRIVILEGES, "insufficient privileges"},
};

const char *cau_help_exit_meaning(int code)
{
    for (size_t i = 0; i < ARRAY_SIZE(exits); i++) {
        if (exits[i].code == code) {
            return exits[i].meaning;
        }
    }
    return "?";
}

void cau_help_exit_codes(FILE *file)
{
    CAU_TEXT(text);
    cau_text_say(&text, "Exit codes:");
    for (size_t i = 0; i < ARRAY_SIZE(exits); i++) {
        cau_text_printf(&text, " %d %s%s", exits[i].code, exits[i].meaning,
                        i + 1 < ARRAY_SIZE(exits) ? "," : ".");
    }
    cau_wrap(file, text.data, 0, 0);
}

/* Text for a man page: a dash is a minus, a line never begins with a control character. */
static void print_roff(FILE *file, const char *text)
{
    if (*text == '.' || *text == '\'') {
        fprintf(file, "\\&");
    }
    for (; *text; text++) {
        if (*text == '-' || *text == '\\') {
            fputc('\\', file);
        }
        fputc(*text, file);
    }
}

void cau_options_man(FILE *file)
{
    char flag[CAU_OPTION_FLAG_MAX];

    fprintf(file, ".SH OPTIONS\n");
    for (size_t i = 0; i < cau_option_count; i++) {
        const struct cau_option *option = &cau_option_table[i];

        fprintf(file, ".TP\n\\fB");
        print_roff(file, cau_option_flag(option, flag));
        fprintf(file, "\\fR");
        if (metavar_of(option)) {
            fprintf(file, " \\fI%s\\fR", metavar_of(option));
        }
        fputc('\n', file);
        print_roff(file, option->explain);
        fprintf(file, "\nValue: ");
        print_range(file, option);
        fprintf(file, ".\nDefault: ");
        print_roff(file, said_default(option));
        fprintf(file, ".\n");
    }
}
