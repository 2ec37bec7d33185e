/* See rules.h. */
#include "real-backend/node/hotfix/rules.h"

#include "core/driver/rows.h"

#include <strings.h>

#define UPDATE "$update$"

static const char *const conditions[HOTFIX_CONDITIONS] = {"Success", "Success_RebootRequired",
                                                          "Fail_RebootRequired", "AlreadyInstalled",
                                                          "NotApplicable"};

/* [0, 3010] */
static bool read_codes(struct cau_json *json, struct cau_pool *pool, const char **ret)
{
    CAU_TEXT(text);
    bool good = cau_json_expect(json, '[');
    while (good && !cau_json_take(json, ']')) {
        uint64_t code = 0;
        good = (text.size == 0 || cau_json_expect(json, ',')) &&
               cau_json_uint(json, UINT32_MAX, &code);
        cau_text_item(&text, ",", "%u", (unsigned)code);
    }
    char *codes = xstrdup(text.data);
    *ret = codes;
    cau_pool_add(pool, codes);
    return good;
}

/* "Success": [0] */
static bool read_condition(struct cau_json *json, struct cau_pool *pool, struct hotfix_rule *rule)
{
    static const struct cau_words words = {"condition", conditions, HOTFIX_CONDITIONS};
    CAU_OWNED char *name = NULL;
    if (!cau_json_string(json, &name) || !cau_json_expect(json, ':')) {
        return false;
    }
    int which = cau_word_value(&words, name);
    if (which < 0) {
        return cau_json_fail(json, "%.40s: must be %s, %s, %s, %s or %s", name, conditions[0],
                             conditions[1], conditions[2], conditions[3], conditions[4]);
    }
    return rule->codes[which] == NULL ? read_codes(json, pool, &rule->codes[which])
                                      : cau_json_fail(json, "%s: appears twice", name);
}

static bool read_conditions(struct cau_json *json, struct cau_pool *pool, void *rule)
{
    bool good = cau_json_expect(json, '{');
    for (bool first = true; good && !cau_json_take(json, '}'); first = false) {
        good = (first || cau_json_expect(json, ',')) && read_condition(json, pool, rule);
    }
    return good;
}

static const struct cau_field list_rule[] = {
    PLAIN(struct hotfix_rule, extension, TEXT),
    PLAIN(struct hotfix_rule, folder, TEXT),
    COUNTED(struct hotfix_rule, command, TEXTS, word_count),
    PLAIN(struct hotfix_rule, always_reboot, BOOL),
    {NAMED("exit_codes"), .type = CAU_FIELD_OWN, .read = read_conditions},
};
TABLE(static, struct hotfix_rule, rule);

static const struct cau_field list_rules[] = {LIST(struct hotfix_rules, rules, rule, count)};
TABLE(static, struct hotfix_rules, rules);

char *hotfix_rules_read(struct hotfix_rules *ret, const char *text, struct cau_pool *pool)
{
    char *why = wire_read_object(text, strlen(text), &cau_fields_rules, ret, pool);
    if (why != NULL) {
        return why;
    }
    for (uint32_t i = 0; i < ret->count; i++) {
        const struct hotfix_rule *rule = &ret->rules[i];
        if ((rule->extension == NULL) == (rule->folder == NULL)) {
            return xasprintf("rules[%u]: must have either an extension or a folder", i);
        }
        if (rule->word_count == 0 ||
            (rule->command[0][0] != '/' && strcmp(rule->command[0], UPDATE) != 0)) {
            return xasprintf("rules[%u].command: must begin with an absolute path or " UPDATE, i);
        }
    }
    return NULL;
}

static bool has_extension(const char *name, const char *extension)
{
    const char *dot = strchr(name, '.');
    while (dot != NULL && strcasecmp(dot + 1, extension) != 0) {
        dot = strchr(dot + 1, '.');
    }
    return dot != NULL;
}

const struct hotfix_rule *hotfix_rule_for(const struct hotfix_rules *rules, const char *name,
                                          bool folder)
{
    for (uint32_t i = 0; i < rules->count; i++) {
        const struct hotfix_rule *rule = &rules->rules[i];
        if (rule->folder != NULL ? folder && strcmp(name, rule->folder) == 0
                                 : !folder && has_extension(name, rule->extension)) {
            return rule;
        }
    }
    return NULL;
}

char *hotfix_word(const char *word, const char *path)
{
    CAU_TEXT(text);
    for (const char *found; (found = strstr(word, UPDATE)) != NULL; word = found + strlen(UPDATE)) {
        cau_text_add(&text, word, (size_t)(found - word));
        cau_text_say(&text, path);
    }
    return xasprintf("%s%s", text.data, word);
}

void hotfix_conditions(struct wire_pair ret[HOTFIX_CONDITIONS], const struct hotfix_rule *rule)
{
    bool has_zero = false;
    for (size_t i = 0; i < HOTFIX_CONDITIONS; i++) {
        ret[i] = (struct wire_pair){conditions[i], wire_text(rule->codes[i])};
        has_zero |= ret[i].value[0] == '0' || strstr(ret[i].value, ",0") != NULL;
    }
    if (rule->codes[0] == NULL && !has_zero) {
        ret[0].value = "0";
    }
}
