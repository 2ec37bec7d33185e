/* See options_notes.h. */
#include "core/cli/options_notes.h"

#include "core/cli/talk.h"
#include "core/driver/redact.h"
#include "core/util/owned.h"

static bool has_table(const struct cau_value *list, const struct cau_table *table)
{
    for (size_t i = 0; i < list->count; i++) {
        if (cau_tables_equal(&list->tables[i], 1, table, 1)) {
            return true;
        }
    }
    return false;
}

void cau_note_dropped(const char *command, const char *name, const struct cau_value *before,
                      const struct cau_value *after, const char *source)
{
    CAU_TEXT(dropped);
    size_t count = 0;
    bool is_hook = strcmp(name, "gate") == 0 || strcmp(name, "notify") == 0;
    for (size_t i = 0; command != NULL && i < before->count; i++) {
        if (before->kind == CAU_VALUE_NAMES && !cau_value_has_name(after, before->names[i])) {
            CAU_OWNED char *shown = is_hook ? cau_redact_hook(before->names[i]) : NULL;
            cau_text_item(&dropped, ", ", "\"%s\"", is_hook ? shown : before->names[i]);
            count++;
        } else if (before->kind == CAU_VALUE_TABLES && before->tables[i].count > 0 &&
                   !has_table(after, &before->tables[i])) {
            cau_text_item(&dropped, ", ", "table %zu", i + 1); /* its values may be secret */
            count++;
        }
    }
    if (count > 0) {
        cau_say(command, "note: %s: %s from %s no longer %s; give %s again to keep %s", name,
                dropped.data, source, count > 1 ? "apply" : "applies", count > 1 ? "them" : "it",
                count > 1 ? "them" : "it");
    }
}

static bool is_list(const struct cau_option *option)
{
    return option->type == CAU_OPTION_NAMES || option->type == CAU_OPTION_TABLES;
}

static void note_list(const char *command, const struct cau_option *option,
                      const struct cau_options *before, const struct cau_options *after,
                      const char *source)
{
    char unused[CAU_UNIT_MAX];
    const struct cau_value old = cau_option_get(before, option, unused);
    const struct cau_value now = cau_option_get(after, option, unused);
    cau_note_dropped(command, option->name, &old, &now, source);
}

void cau_options_note_dropped(const char *command, const struct cau_options *before,
                              const struct cau_options *after, const char *source)
{
    for (size_t i = 0; i < cau_option_count; i++) {
        if (is_list(&cau_option_table[i])) {
            note_list(command, &cau_option_table[i], before, after, source);
        }
    }
}

int cau_option_set_flag(const char *command, struct cau_options *options,
                        const struct cau_option *option, const char *text, char **reterr_why)
{
    if (command == NULL || !cau_option_is_given(options, option)) {
        return cau_option_set_text(options, option, text, reterr_why);
    }
    CAU_AT_END(cau_options_done) struct cau_options before = {0};
    cau_options_copy(&before, options);
    int rc = cau_option_set_text(options, option, text, reterr_why);
    if (rc == 0 && is_list(option)) {
        note_list(command, option, &before, options, "an earlier flag");
    } else if (rc == 0 && !cau_option_equal(&before, options, option)) {
        cau_say(command, "note: %s: given more than once; \"%s\" replaces the earlier value",
                option->name, text);
    }
    return rc;
}

/* With 0 or 1, the run ends at the same failure as with the default. */
bool cau_options_raise_max_lost(const struct cau_options *options)
{
    return options->max_failed_nodes_given && !options->max_lost_nodes_given &&
           options->policy.max_failed_nodes > 1;
}

void cau_options_note_warnings(const char *command, const struct cau_options *options,
                               uint32_t plugin_count)
{
    const char *warnings[16];
    size_t count = cau_options_warnings(options, plugin_count, warnings, ARRAY_SIZE(warnings));
    for (size_t i = 0; command != NULL && i < count; i++) {
        cau_say(command, "note: %s", warnings[i]);
    }
    if (command != NULL && cau_options_raise_max_lost(options)) {
        cau_say(command, CAU_MAX_LOST_NOTE, options->policy.max_failed_nodes);
    }
}
