/* See shutdown.h. */
#include "real-backend/node/base/shutdown.h"

#include "core/util/utf8.h"
#include "real-backend/node/base/job.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>

#define LOGIND_MS 3000
#define NAMES_MAX 300
#define SCHEDULED "/run/systemd/shutdown/scheduled"

struct inhibitor {
    char *who;
    bool covers_shutdown;
};

static bool is_number(const char *word)
{
    return word[strspn(word, "0123456789")] == '\0';
}

/* Is this a list of lock types, such as "shutdown:sleep"? logind always names shutdown first. */
static bool is_lock_types(const char *word)
{
    return starts_with(word, "shutdown") || starts_with(word, "sleep") ||
           starts_with(word, "idle") || starts_with(word, "handle-");
}

/* Parses the row "WHO UID USER PID COMM WHAT WHY MODE", where WHO, COMM and WHY may have blanks. */
static void parse_row(struct inhibitor *ret, const struct strv *words)
{
    CAU_TEXT(who);
    uint32_t i = 0;
    do {
        cau_text_item(&who, " ", "%s", words->list[i++]);
    } while (i + 2 < words->count && !(is_number(words->list[i]) && is_number(words->list[i + 2])));
    for (i += 4; i < words->count && !is_lock_types(words->list[i]);) {
        i++;
    }
    cau_replace(&ret->who, cau_text_take(&who));
    ret->covers_shutdown = i < words->count && starts_with(words->list[i], "shutdown");
}

/* Returns whether the line completes an inhibitor that blocks a shutdown. Before version 240,
 * systemd prints the lines Who, What, Why and Mode instead of a row. */
static bool parse_line(struct inhibitor *inhibitor, const char *line)
{
    STRV words = {0};
    strv_split(&words, line, " ");
    if (words.count < 2 || streq(words.list[0], "Why:")) {
        return false;
    }
    if (streq(words.list[0], "Who:")) {
        const char *name = strchr(line, ':') + 2, *end = strstr(name, " (UID ");
        cau_replace(&inhibitor->who, xstrndup(name, end != NULL ? (size_t)(end - name) : 0));
    } else if (streq(words.list[0], "What:")) {
        inhibitor->covers_shutdown = starts_with(words.list[1], "shutdown");
    } else if (!streq(words.list[0], "Mode:")) {
        parse_row(inhibitor, &words);
    }
    const char *mode = words.list[words.count - 1];
    return inhibitor->covers_shutdown && (streq(mode, "block") || streq(mode, "block-weak"));
}

char *shutdown_inhibitors(void)
{
    const char *const argv[] = {"systemd-inhibit", "--list", NULL};
    CAU_OWNED char *output =
        node_tool_output((struct node_tool){.argv = argv, .limit_ms = LOGIND_MS});
    struct inhibitor inhibitor = {0};
    CAU_TEXT(names);
    for (char *rest = output, *line; names.size < NAMES_MAX && (line = strsep(&rest, "\n"));) {
        if (parse_line(&inhibitor, line)) {
            cau_text_item(&names, ", ", "%.100s", wire_text(inhibitor.who));
        }
    }
    free(inhibitor.who);
    return names.size == 0 ? NULL : cau_utf8_repair(names.data, names.size);
}

char *shutdown_scheduled(void)
{
    CAU_OWNED char *text = node_read(SCHEDULED);
    const char *mode = NULL, *value;
    time_t at = 0;
    for (char *rest = text, *line; (line = strsep(&rest, "\n")) != NULL;) {
        if ((value = skip_prefix(line, "USEC=")) != NULL) {
            at = (time_t)(strtoull(value, NULL, 10) / 1000000);
        } else if ((value = skip_prefix(line, "MODE=")) != NULL) {
            mode = value;
        }
    }
    struct tm parts;
    char when[40];
    if (mode == NULL || gmtime_r(&at, &parts) == NULL ||
        strftime(when, sizeof when, "%Y-%m-%d %H:%M UTC", &parts) == 0) {
        return NULL;
    }
    return xasprintf("a %.20s for %s", mode, when);
}
