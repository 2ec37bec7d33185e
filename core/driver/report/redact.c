/* See redact.h. */
#include "core/driver/redact.h"

#include "core/util/owned.h"
#include "core/util/strv.h"

#include <ctype.h>
#include <strings.h>

#define BLANKS     " \t\r\n"
#define SECRET_MIN 4

static bool is_name_character(char c)
{
    return isalnum((unsigned char)c) || c == '_' || c == '-';
}

/* A word begins after a character that is no letter, or with a capital: `api_key`, `ApiKey`. */
static bool ends_in_secret_word(const char *name, size_t size)
{
    static const char *const words[] = {"token",  "secret", "password",   "passphrase", "pass",
                                        "apikey", "key",    "credential", "credentials"};
    if (size == strlen("Input") && strncmp(name, "Input", size) == 0) {
        return true;
    }
    for (size_t i = 0; i < ARRAY_SIZE(words); i++) {
        size_t length = strlen(words[i]);
        if (size < length || strncasecmp(name + size - length, words[i], length) != 0) {
            continue;
        }
        const char *word = name + size - length;
        if (word == name || !isalpha((unsigned char)word[-1]) || isupper((unsigned char)*word)) {
            return true;
        }
    }
    return false;
}

bool cau_is_secret_name(const char *name)
{
    /* Not in free text, where passwd=1:4.13 is the version of a package. */
    return ends_in_secret_word(name, strlen(name)) || ends_with(name, "passwd");
}

/* Each of these appends a piece of the text and returns where the rest begins. */

static const char *append_hidden_value(struct cau_text *out, const char *value)
{
    size_t size = strcspn(value, BLANKS ";&\"'");
    if (starts_with(value, CAU_REDACTED)) {
        size = strlen(CAU_REDACTED);
    } else if (*value == '"' || *value == '\'') {
        size = 1 + strcspn(value + 1, *value == '"' ? "\"\n" : "'\n");
        size += value[size] == *value;
    }
    cau_text_say(out, size > 0 ? CAU_REDACTED : "");
    return value + size;
}

/* `at` is behind the "://". */
static const char *append_url(struct cau_text *out, const char *at)
{
    const char *user_end = memrchr(at, '@', strcspn(at, BLANKS "/\"'{"));
    if (user_end != NULL) {
        cau_text_say(out, CAU_REDACTED);
        at = user_end;
    }
    size_t size = strcspn(at, BLANKS "?\"'{");
    cau_text_add(out, at, size);
    at += size;
    if (*at == '?' && (size = strcspn(at, BLANKS "\"'{")) > 1) {
        cau_text_say(out, "?" CAU_REDACTED);
        at += size;
    }
    return at;
}

static const char *append_word(struct cau_text *out, const char *word)
{
    const char *end = word;
    while (is_name_character(*end)) {
        end++;
    }
    size_t size = (size_t)(end - word);
    cau_text_add(out, word, size);
    if (strncasecmp(word, "Authorization:", size + 1) == 0 && *end == ':') {
        cau_text_say(out, ": " CAU_REDACTED);
        return end + strcspn(end, "\n\"';");
    }
    bool is_option = strncmp(word, "--", 2) == 0 && *end == ' ' && end[1] != '-';
    size_t separator = *end == '=' || is_option      ? 1
                       : strncmp(end, "\":", 2) == 0 ? 2 + strspn(end + 2, " ")
                                                     : 0;
    if (separator > 0 && ends_in_secret_word(word, size)) {
        cau_text_add(out, end, separator);
        return append_hidden_value(out, end + separator);
    }
    return end;
}

char *cau_redact(const char *text)
{
    CAU_TEXT(out);
    while (*text != '\0') {
        if (strncmp(text, "://", 3) == 0) {
            cau_text_say(&out, "://");
            text = append_url(&out, text + 3);
        } else if (is_name_character(*text)) {
            text = append_word(&out, text);
        } else {
            cau_text_add(&out, text++, 1);
        }
    }
    return xstrdup(out.data);
}

char *cau_redact_value(const char *text, const char *secret)
{
    size_t size = strlen(secret);
    CAU_TEXT(out);
    for (const char *at; size >= SECRET_MIN && (at = strstr(text, secret)) != NULL;) {
        cau_text_add(&out, text, (size_t)(at - text));
        cau_text_say(&out, CAU_REDACTED);
        text = at + size;
    }
    return xasprintf("%s%s", out.data, text);
}

char *cau_redact_argument(const char *name, const char *value)
{
    static const char *const shown[] = {
        "Select",           "Severity",    "Advisory",       "Query",       "Exclude",
        "Release",          "AllowRemove", "DeadSource",     "NeedRestart", "Conffiles",
        "LockWait",         "Id",          "Title",          "Timeout",     "Repositories",
        "RemoveOldKernels", "Require",     "AgreeToLicenses"};
    for (size_t i = 0; i < ARRAY_SIZE(shown); i++) {
        if (strcmp(name, shown[i]) == 0) {
            return cau_redact(value);
        }
    }
    return xasprintf(CAU_REDACTED);
}

char *cau_redact_hook(const char *hook)
{
    const char *kind = starts_with(hook, "command") ? "command"
                       : starts_with(hook, "turn")  ? "turn"
                                                    : NULL;
    return kind != NULL ? xasprintf("%s=" CAU_REDACTED, kind) : cau_redact(hook);
}
