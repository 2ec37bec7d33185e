/* The rows of the option table, and finding one by its name; see options.h. */
#include "core/cli/options.h"

#include "core/cli/calendar.h"
#include "core/cli/hooks.h"
#include "core/cli/minimum.h"
#include "core/driver/advisories.h"
#include "core/util/text.h"

#include <ctype.h>
#include <strings.h>
#include <sys/param.h>

#define LIMIT_MAX (INT64_C(3650) * 86400 * 1000) /* milliseconds */
#define TEXT_MAX  4096

#define NOT_GIVEN(said)       .fallback = "", .fallback_said = (said)
#define HELP(title, at)       .topic = CAU_TOPIC_##title, .place = (at)
#define HELP_FIRST(title, at) HELP(title, at), .most_used = true
#define ROW(option, set, kind, member, ...)                                                        \
    {.name = (option),                                                                             \
     .sets = CAU_SET_##set,                                                                        \
     .type = CAU_OPTION_##kind,                                                                    \
     .offset = offsetof(struct cau_options, member),                                               \
     __VA_ARGS__},

static const char *const failback_words[] = {
    [CAU_FAILBACK_IMMEDIATE] = "Immediate",
    [CAU_FAILBACK_NONE] = "NoFailback",
    [CAU_FAILBACK_POLICY] = "Policy",
    [CAU_FAILBACK_KEEP_PROMOTED] = "KeepPromoted",
    NULL,
};

static const char *const stop_stack_words[] = {
    [CAU_STOP_STACK_AUTO] = "Auto",
    [CAU_STOP_STACK_ALWAYS] = "Always",
    [CAU_STOP_STACK_NEVER] = "Never",
    NULL,
};

static const char *const reboot_words[] = {
    [CAU_REBOOT_ORCHESTRATOR_DEFAULT] = "OrchestratorDefault",
    [CAU_REBOOT_FULL] = "FullReboot",
    [CAU_REBOOT_CLUS_PROP] = "ClusProp",
    [CAU_REBOOT_SOFT] = "SoftReboot",
    [CAU_REBOOT_PLUGIN_CUSTOM] = "PluginCustomReboot",
    NULL,
};

const struct cau_option cau_option_table[] = {
#define POLICY_SWITCH(name, sets, help, member, journal, ...)                                      \
    ROW(name, sets, SWITCH, policy.member, help, .fallback = "false", __VA_ARGS__)
#define POLICY_CHOICE(name, sets, help, member, journal, ...)                                      \
    ROW(name, sets, CHOICE, policy.member, help, __VA_ARGS__)
#define POLICY_COUNT(name, sets, help, member, journal, least, most, ...)                          \
    ROW(name, sets, COUNT, policy.member, help, .min = (least), .max = (most), __VA_ARGS__)
#define POLICY_DURATION(name, sets, help, member, journal, least, most, ...)                       \
    ROW(name, sets, DURATION, policy.member, help, .min = (least), .max = (most), __VA_ARGS__)
#define PAUSE(name, sets, help, value, ...)                                                        \
    ROW(name, sets, PAUSE, policy.pause, help, .fallback = "false", .max = (value), __VA_ARGS__)
#define OPTION_VALUE(name, sets, help, type, member, ...)                                          \
    ROW(name, sets, type, member, help, __VA_ARGS__)
#define OPTION_LIST(name, sets, help, type, member, count, ...)                                    \
    ROW(name, sets, type, member, help, .count_offset = offsetof(struct cau_options, count),       \
        __VA_ARGS__)
#include "core/options.def"
};

const size_t cau_option_count = ARRAY_SIZE(cau_option_table);

_Static_assert(ARRAY_SIZE(cau_option_table) <= CAU_OPTIONS_MAX, "raise CAU_OPTIONS_MAX");

/* ---- names ---- */

#define LETTERS_MAX 64u
#define FAR         3u

static int plain(char letter)
{
    return letter == '-' ? '_' : tolower((unsigned char)letter);
}

/* How many letters must be put in, left out or changed to make one of the other. */
static size_t distance(const char *name, const char *other)
{
    size_t row[LETTERS_MAX + 1], size = strlen(other);
    if (size > LETTERS_MAX) {
        return FAR;
    }
    for (size_t k = 0; k <= size; k++) {
        row[k] = k;
    }
    for (size_t i = 0; name[i] != '\0'; i++) {
        size_t before = row[0];
        row[0] = i + 1;
        for (size_t k = 0; k < size; k++) {
            size_t changed = before + (plain(name[i]) != plain(other[k]));
            before = row[k + 1];
            row[k + 1] = MIN(changed, MIN(row[k], before) + 1);
        }
    }
    return row[size];
}

size_t cau_likeness(const char *name, const char *other)
{
    return strlen(name) > FAR ? FAR - MIN(FAR, distance(name, other)) : 0;
}

static const struct cau_option *nearest(const char *name)
{
    const struct cau_option *ret = NULL;
    for (size_t i = 0, best = 0; i < cau_option_count; i++) {
        const struct cau_option *option = &cau_option_table[i];
        size_t likeness = MAX(cau_likeness(name, option->name),
                              option->cau != NULL ? cau_likeness(name, option->cau) : 0);
        if (likeness > best) {
            best = likeness;
            ret = option;
        }
    }
    return ret;
}

const char *cau_option_flag(const struct cau_option *option, char buf[CAU_OPTION_FLAG_MAX])
{
    snprintf(buf, CAU_OPTION_FLAG_MAX, "--%s", option->name);
    for (char *p = buf; *p; p++) {
        *p = *p == '_' ? '-' : *p;
    }
    return buf;
}

char *cau_option_unknown(const char *what, const char *name)
{
    char flag[CAU_OPTION_FLAG_MAX];
    const char *bare = name + strspn(name, "-");
    const struct cau_option *meant = cau_option_find_any(bare);
    if (meant == NULL && (meant = nearest(bare)) == NULL) {
        return xstrdup(what);
    }
    return xasprintf("%s; did you mean %s?", what,
                     bare > name ? cau_option_flag(meant, flag) : meant->name);
}

const struct cau_option *cau_option_find(const char *name)
{
    for (size_t i = 0; i < cau_option_count; i++) {
        if (strcmp(cau_option_table[i].name, name) == 0) {
            return &cau_option_table[i];
        }
    }
    return NULL;
}

/* Equal but for case and for the kind of dash. */
static bool same_name(const char *a, const char *b)
{
    while (*a != '\0' && plain(*a) == plain(*b)) {
        a++;
        b++;
    }
    return *a == *b;
}

const struct cau_option *cau_option_find_any(const char *name)
{
    for (size_t i = 0; i < cau_option_count; i++) {
        const struct cau_option *option = &cau_option_table[i];

        if (same_name(option->name, name) || (option->cau && same_name(option->cau, name))) {
            return option;
        }
    }
    return NULL;
}

void cau_fit_case(char *name, const char *const *known, uint32_t count)
{
    const char *match = NULL;
    for (uint32_t i = 0; i < count; i++) {
        if (strcasecmp(known[i], name) != 0) {
            continue;
        }
        if (match != NULL && strcmp(match, known[i]) != 0) {
            return;
        }
        match = known[i];
    }
    if (match != NULL) {
        memmove(name, match, strlen(match) + 1);
    }
}
