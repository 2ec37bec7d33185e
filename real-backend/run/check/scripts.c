/* The rule `scripts`: the pre-update and post-update scripts can start on every node. */
#include "core/util/file.h"
#include "core/util/trust.h"
#include "real-backend/run/check/check.h"

#include <ctype.h>

#define REMEDY "caucus policy explain pre_update_script"

/* A node gives a script without "#!" to /bin/sh. That is wrong for a file with the extension of
 * another language, and for one that begins with a byte order mark or has Windows line ends. */
static bool suits_shell(const char *path, const char *text)
{
    const char *extension = strrchr(basename(path), '.');
    static const char *const foreign[] = {".ps1", ".psm1", ".bat", ".cmd", ".vbs",
                                          ".js",  ".py",   ".pl",  ".rb",  ".php"};
    for (size_t i = 0; extension != NULL && i < ARRAY_SIZE(foreign); i++) {
        if (strcasecmp(extension, foreign[i]) == 0) {
            return false;
        }
    }
    return isascii(*text) && strchr(text, '\r') == NULL;
}

/* Asks the nodes for the program in a "#!" line, and for the one that `env` starts there. */
static void ask_interpreter(struct check *check, const char *path, const char *line)
{
    STRV words = {0};
    strv_split_n(&words, line, strcspn(line, "\n"), " \t\r");
    if (words.count == 0) {
        check_find(check, NULL, REMEDY, "%s: its \"#!\" line names no interpreter", path);
        return;
    }
    check_ask(check, "scripts/interpreter", words.list[0]);
    uint32_t program = words.count > 2 && streq(words.list[1], "-S") ? 2 : 1;
    if (streq(basename(words.list[0]), "env") && program < words.count &&
        *words.list[program] != '-' && strchr(words.list[program], '=') == NULL) {
        check_ask(check, "scripts/interpreter", words.list[program]);
    }
}

static void ask_script(struct check *check, const char *path)
{
    if (path == NULL) {
        return;
    }
    if (check->roles_options) { /* it lies on the nodes */
        check_ask(check, "scripts/file", path);
        return;
    }
    size_t size = 0;
    CAU_OWNED char *why = NULL;
    CAU_OWNED char *text = cau_trust_read(path, &size, &why);
    if (text != NULL && strlen(text) != size) {
        why = xasprintf("%s: is not a script: it contains a zero byte", path);
    }
    if (why != NULL) {
        if (!check->quick) { /* a run reports this itself, as bad input */
            check_find(check, NULL, REMEDY, "%s", why);
        }
    } else if (starts_with(text, "#!")) {
        ask_interpreter(check, path, text + strlen("#!"));
    } else if (!suits_shell(path, text)) {
        check_find(
            check, NULL, REMEDY,
            "%s: does not begin with \"#!\", and /bin/sh cannot run it; name its interpreter "
            "in the first line, as in \"#!/usr/bin/pwsh\", and save it without a byte order mark",
            path);
    }
}

void check_ask_scripts(struct check *check)
{
    const struct cau_options *options = &check->request->options;
    bool has_script = options->pre_script != NULL || options->post_script != NULL;
    ask_script(check, options->pre_script);
    if (!streq(options->pre_script, options->post_script)) {
        ask_script(check, options->post_script);
    }
    if (options->configuration_name != NULL && (has_script || !check->quick)) {
        check_ask(check, "scripts/configuration", options->configuration_name);
    }
}
