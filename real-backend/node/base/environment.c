/* See environment.h. */
#include "real-backend/node/base/environment.h"

#include "core/util/owned.h"

#include <ctype.h>
#include <string.h>

#define NAME_BYTES "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_"

/* Returns the index of the variable whose name `text` begins with, or else the count. */
static uint32_t find(const struct strv *variables, const char *text)
{
    size_t size = strcspn(text, "=");
    uint32_t i = 0;
    while (i < variables->count &&
           (strncmp(variables->list[i], text, size) != 0 || variables->list[i][size] != '=')) {
        i++;
    }
    return i;
}

void environment_set(struct strv *variables, const char *assignment)
{
    uint32_t i = find(variables, assignment);
    if (i < variables->count) {
        cau_replace(&variables->list[i], xstrdup(assignment));
    } else {
        strv_add(variables, assignment);
    }
}

const char *environment_get(const struct strv *variables, const char *name)
{
    uint32_t i = find(variables, name);
    return i < variables->count ? variables->list[i] + strlen(name) + 1 : "";
}

/* Parses a value, which quotes and backslashes can extend over several lines, and advances *text to
 * its end. Returns it malloc'd, without the blanks around it. */
static char *parse_value(const char **text)
{
    CAU_TEXT(value);
    size_t size = 0;
    const char *at = *text + strspn(*text, " \t");
    for (char quote = '\0'; *at != '\0' && (*at != '\n' || quote != '\0'); at++) {
        bool escapes = *at == '\\' && at[1] != '\0' &&
                       (quote == '\0' || (quote == '"' && strchr("\"\\$`", at[1]) != NULL));
        if (*at == '\\' && at[1] == '\n') {
            at++;
        } else if (escapes) {
            cau_text_add(&value, ++at, 1);
        } else if (*at == quote) {
            quote = '\0';
        } else if (quote == '\0' && (*at == '"' || *at == '\'')) {
            quote = *at;
        } else if (quote == '\0' && *at == '#' && isblank((unsigned char)at[-1])) {
            break;
        } else {
            cau_text_add(&value, at, 1);
        }
        size = escapes || !isspace((unsigned char)*at) ? value.size : size;
    }
    *text = at;
    return xstrndup(value.data, size);
}

/* The same for pam_env. */
static char *parse_pam_value(const char **text)
{
    CAU_TEXT(value);
    size_t size = 0;
    const char *at = *text + strspn(*text, " \t");
    bool quoted = *at == '"' || *at == '\'';
    for (at += quoted;
         *at != '\0' && *at != '\n' && !(*at == '#' && isblank((unsigned char)at[-1])); at++) {
        if (*at == '\\' && at[1] == '\n') {
            at++;
        } else {
            cau_text_add(&value, at, 1);
            size = isspace((unsigned char)*at) ? size : value.size;
        }
    }
    *text = at;
    return xstrndup(value.data,
                    size - (quoted && size > 0 && strchr("\"'", value.data[size - 1]) != NULL));
}

static void parse_file(struct strv *variables, const char *text, char *(*parse)(const char **text))
{
    for (const char *at = text; *at != '\0'; at += strcspn(at, "\n")) {
        at += strspn(at, " \t\n");
        const char *exported = skip_prefix(at, "export ");
        const char *name = exported != NULL ? exported : at;
        size_t size = strspn(name, NAME_BYTES);
        const char *rest = name + size + strspn(name + size, " \t");
        if (size > 0 && *rest == '=') {
            at = rest + 1;
            CAU_OWNED char *value = parse(&at);
            CAU_OWNED char *assignment = xasprintf("%.*s=%s", (int)size, name, value);
            environment_set(variables, assignment);
        }
    }
}

void environment_parse(struct strv *variables, const char *text)
{
    parse_file(variables, text, parse_value);
}

void environment_parse_pam(struct strv *variables, const char *text)
{
    parse_file(variables, text, parse_pam_value);
}

/* Sets the assignments in a list that blanks separate and quotes group. */
static void parse_assignments(struct strv *variables, const char *text)
{
    while (*(text += strspn(text, " \t")) != '\0') {
        CAU_TEXT(word);
        for (char quote = '\0'; *text != '\0' && (quote != '\0' || !isblank((unsigned char)*text));
             text++) {
            if (*text == quote) {
                quote = '\0';
            } else if (quote == '\0' && (*text == '"' || *text == '\'')) {
                quote = *text;
            } else {
                text += (*text == '\\' && text[1] != '\0') || starts_with(text, "%%");
                cau_text_add(&word, text, 1);
            }
        }
        if (word.size > 0 && strchr(word.data, '=') != NULL) {
            environment_set(variables, word.data);
        }
    }
}

void environment_parse_unit(struct strv *variables, struct strv *files, const char *text)
{
    CAU_OWNED char *copy = xstrdup(text);
    for (char *at = copy; (at = strstr(at, "\\\n")) != NULL;) { /* a continued line */
        at[0] = at[1] = ' ';
    }
    for (char *rest = copy, *value; (value = strsep(&rest, "\r\n")) != NULL;) {
        char *key = strsep(&value, "=");
        key += strspn(key, " \t");
        key[strcspn(key, " \t")] = '\0';
        bool is_file = streq(key, "EnvironmentFile");
        if (value == NULL || !(is_file || streq(key, "Environment"))) {
            continue;
        }
        value += strspn(value, " \t");
        if (*value == '\0') {
            strv_clear(is_file ? files : variables);
        } else if (is_file) {
            value[strcspn(value, " \t")] = '\0';
            strv_add(files, value + (*value == '-'));
        } else {
            parse_assignments(variables, value);
        }
    }
}
