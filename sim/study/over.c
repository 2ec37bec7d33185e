#include "sim/study/over.h"

#include "core/cli/talk.h"
#include "core/driver/exit.h"
#include "core/driver/redact.h"
#include "core/util/strv.h"
#include "core/util/text.h"

#include <stdlib.h>

static int add(struct sim_over *over, char *setting)
{
    if (over->count == SIM_OVER_MAX) {
        free(setting);
        cau_say("", "--set: at most %u options can be set", SIM_OVER_MAX);
        return CAU_EXIT_USAGE;
    }
    over->settings[over->count++] = setting;
    return 0;
}

int sim_over_set(void *into, const struct cau_flag *flag, const char *text)
{
    (void)flag;
    return add(into, xstrdup(text));
}

int sim_over_durations(void *into, const struct cau_flag *flag, const char *text)
{
    CAU_OWNED char *why = sim_durations_parse(&((struct sim_over *)into)->durations, text);
    if (why != NULL) {
        cau_say("", "%s: %s", flag->name, why);
        return CAU_EXIT_USAGE;
    }
    return 0;
}

/* Those that resume from its journal share its host. */
static void move_coordinator_outside(struct scenario *scenario)
{
    uint32_t node = scenario->coordinators[0].node;
    for (uint32_t i = 0; node != CAU_NO_NODE && i < scenario->coordinator_count; i++) {
        struct scenario_coordinator *one = &scenario->coordinators[i];
        if (i == 0 || (one->resumes && one->node == node &&
                       scenario->coordinators[one->predecessor].node == CAU_NO_NODE)) {
            one->site = scenario->nodes[node].site;
            one->node = CAU_NO_NODE;
        }
    }
}

void sim_over_apply(const struct sim_over *over, struct scenario *scenario, const char *command)
{
    struct sim_durations unused = {0};
    for (enum sim_duration_kind kind = 0; kind < SIM_DURATION_KINDS; kind++) {
        unused.of[kind] =
            sim_duration_is_replaceable(scenario, kind) ? 0 : over->durations.of[kind];
    }
    CAU_OWNED char *text = sim_durations_format(&unused);
    if (text != NULL && command != NULL) {
        cau_say(command, "note: --durations %s has no effect: it replaces only assumed durations",
                text);
    }
    sim_durations_apply(scenario, &over->durations);
    if (over->coordinator_outside) {
        move_coordinator_outside(scenario);
    }
}

int sim_over_option(void *into, const struct cau_option *option, const char *text)
{
    struct sim_over *over = into;
    over->flags.has[option - cau_option_table] = true;
    return add(over, xasprintf("policy.%s=%s", option->name, text));
}

void sim_over_name_flag(const struct sim_over *over, char **why)
{
    for (size_t i = 0; i < cau_option_count; i++) {
        CAU_OWNED char *key = xasprintf("policy.%s: ", cau_option_table[i].name);
        if (over->flags.has[i] && starts_with(*why, key)) {
            char flag[CAU_OPTION_FLAG_MAX];
            cau_replace(why, xasprintf("%s: %s", cau_option_flag(&cau_option_table[i], flag),
                                       skip_prefix(*why, key)));
            return;
        }
    }
}

const char *sim_over_name(const struct sim_over *over)
{
    return over->profile != NULL ? over->profile
           : over->count > 0     ? "the scenario's own, and the options given"
                                 : "the scenario's own";
}

struct scenario_over sim_over_of(const struct sim_over *over, const char *command)
{
    return (struct scenario_over){over->profile, (const char *const *)over->settings,
                                  over->count,   command,
                                  over->assume,  NULL};
}

void sim_over_done(struct sim_over *over)
{
    while (over->count > 0) {
        free(over->settings[--over->count]);
    }
}

const struct cau_option *sim_over_option_of(const char *setting)
{
    const char *key = starts_with(setting, "policy.") ? setting + strlen("policy.") : setting;
    CAU_OWNED char *name = xstrndup(key, strcspn(key, "="));
    return strchr(key, '=') != NULL && !scenario_is_key_setting(setting) ? cau_option_find_any(name)
                                                                         : NULL;
}

static char *redact_table(const char *text)
{
    CAU_AT_END(cau_table_done) struct cau_table table = {0};
    CAU_TEXT(shown);
    const char *why;
    bool changed = false;
    if (cau_table_read(&table, text, &why) != 0) {
        return xstrdup(CAU_REDACTED);
    }
    for (uint32_t i = 0; i < table.count; i++) {
        CAU_OWNED char *value = cau_redact_argument(table.pairs[i].name, table.pairs[i].value);
        changed |= !streq(value, table.pairs[i].value);
        cau_text_item(&shown, ";", "%s=%s", table.pairs[i].name, value);
    }
    return xstrdup(changed ? shown.data : text);
}

char *sim_over_redact(const struct cau_option *option, const char *value)
{
    if (option == cau_option_find("gate") || option == cau_option_find("notify")) {
        return *value == '[' ? xstrdup(CAU_REDACTED) : cau_redact_hook(value);
    }
    return option != NULL && option->type == CAU_OPTION_TABLES ? redact_table(value)
                                                               : xstrdup(value);
}
