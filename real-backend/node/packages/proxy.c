/* See proxy.h. */
#include "real-backend/node/packages/proxy.h"

#include "core/driver/redact.h"
#include "core/util/file.h"
#include "real-backend/node/base/environment.h"
#include "real-backend/node/base/job.h"
#include "real-backend/node/base/owner.h"
#include "real-backend/node/plugin/plugin.h"

#include <ctype.h>
#include <glob.h>
#include <sys/stat.h>

#define SCRIPTS_LIMIT_MS 30000

static const char *const names[] = {"http_proxy", "https_proxy", "ftp_proxy",   "all_proxy",
                                    "no_proxy",   "HTTP_PROXY",  "HTTPS_PROXY", "FTP_PROXY",
                                    "ALL_PROXY",  "NO_PROXY"};

/* ---- the variables ---- */

/* Adds "NAME=" for each $NAME and ${NAME} in a script. */
static void add_references(struct strv *assignments, const char *script)
{
    for (const char *at = script; (at = strchr(at, '$')) != NULL;) {
        at += 1 + (at[1] == '{');
        int size = 0;
        while (isalnum((unsigned char)at[size]) || at[size] == '_') {
            size++;
        }
        if (size > 0 && !isdigit((unsigned char)*at)) {
            strv_addf(assignments, "%.*s=", size, at);
        }
    }
}

static bool has_assignment(const char *script, const struct strv *assignments)
{
    for (uint32_t i = 0; i < assignments->count; i++) {
        for (const char *at = script; (at = strstr(at, assignments->list[i])) != NULL; at++) {
            if (at == script || isspace((unsigned char)at[-1]) || at[-1] == ';') {
                return true;
            }
        }
    }
    return false;
}

/* Adds, the last first, the login scripts that mention a proxy and the earlier ones that set their
 * variables. Others may do anything at a login, such as sending mail. For a script that not only
 * root can change, `refusals` gets a message instead. */
static void list_scripts(struct strv *paths, struct strv *refusals)
{
    CAU_OWNED char *pattern = node_path("/etc/profile.d/*.sh");
    CAU_OWNED char *red_hats = node_path("/etc/profile.d/sh.local");
    CAU_AT_END(globfree) glob_t files = {0};
    STRV needed = {0};
    glob(pattern, 0, NULL, &files);
    glob(red_hats, GLOB_APPEND, NULL, &files);
    for (size_t i = files.gl_pathc; i-- > 0;) {
        const char *path = files.gl_pathv[i];
        struct stat about;
        bool is_file = stat(path, &about) == 0 && S_ISREG(about.st_mode);
        CAU_OWNED char *text = is_file ? cau_read_path(path, NODE_OUTPUT_MAX, NULL) : NULL;
        if (text == NULL ||
            (strcasestr(text, "_proxy") == NULL && !has_assignment(text, &needed))) {
            continue;
        }
        CAU_OWNED char *unsafe = node_check_owner(path);
        if (unsafe != NULL) {
            strv_addf(refusals, "%s may set a proxy, but is not used: %s", path, unsafe);
        } else {
            strv_add(paths, path);
            add_references(&needed, text);
        }
    }
}

void proxy_report_unused_scripts(void)
{
    STRV scripts = {0}, refusals = {0};
    list_scripts(&scripts, &refusals);
    for (uint32_t i = 0; i < refusals.count; i++) {
        plugin_say_note("proxy", "%s", refusals.list[i]);
    }
}

/* Lets a shell apply those scripts, which may have conditions and variables of their own. */
static void apply_scripts(struct strv *variables)
{
    STRV scripts = {0}, refusals = {0}, argv = {0};
    list_scripts(&scripts, &refusals);
    if (scripts.count == 0) {
        return;
    }
    strv_split(&argv, "/bin/bash --norc -c", " ");
    strv_add(&argv, "for script; do . \"$script\"; done >/dev/null; exec /usr/bin/env -0");
    strv_add(&argv, "bash");
    for (uint32_t i = scripts.count; i-- > 0;) {
        strv_add(&argv, scripts.list[i]);
    }
    NODE_TOOL shell = {.argv = (const char *const *)argv.list,
                       .env = (const char *const *)variables->list,
                       .limit_ms = SCRIPTS_LIMIT_MS};
    if (node_tool_run(&shell) != 0 || shell.status != 0 || shell.output_size == 0) {
        return;
    }
    strv_clear(variables);
    for (size_t at = 0; at < shell.output_size; at += strlen(shell.output + at) + 1) {
        strv_add(variables, shell.output + at);
    }
}

/* Returns where the password of [SCHEME://]USER:PASSWORD@HOST begins, or NULL. */
static const char *find_password(const char *url)
{
    const char *colon = strchr(url, ':'), *end = strrchr(url, '@');
    if (colon != NULL && starts_with(colon, "://")) {
        colon = strchr(colon + 1, ':');
    }
    return colon != NULL && end != NULL && colon < end ? colon + 1 : NULL;
}

/* Writes the password in the standard form. Tools would otherwise take a part of it for a host's
 * name, and print that. */
static void append_url(struct cau_text *out, const char *url)
{
    const char *password = find_password(url), *end = strrchr(url, '@');
    if (password == NULL) {
        cau_text_say(out, url);
        return;
    }
    cau_text_say(out, url + strcspn(url, ":") + 1 == password ? "http://" : "");
    cau_text_add(out, url, (size_t)(password - url));
    for (const char *at = password; at < end; at++) {
        bool is_encoded =
            *at == '%' && isxdigit((unsigned char)at[1]) && isxdigit((unsigned char)at[2]);
        if (is_encoded || isalnum((unsigned char)*at)) {
            cau_text_add(out, at, 1);
        } else {
            cau_text_printf(out, "%%%02X", (unsigned char)*at);
        }
    }
    cau_text_say(out, end);
}

void proxy_read(struct strv *ret)
{
    STRV variables = {0};
    CAU_OWNED char *text = node_read("/etc/environment");
    environment_parse_pam(&variables, wire_text(text));
    apply_scripts(&variables);
    for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
        CAU_TEXT(value);
        append_url(&value, environment_get(&variables, names[i]));
        if (value.size > 0) {
            strv_addf(ret, "%s=%s", names[i], value.data);
        }
    }
}

/* ---- tools ---- */

/* Read once, because a plug-in runs many tools for the one request that its process serves. */
static const struct strv *cached_variables(void)
{
    static struct strv variables;
    static bool is_read;
    if (!is_read) {
        proxy_read(&variables);
        is_read = true;
    }
    return &variables;
}

/* Returns whether the text had a password. Only ":PASSWORD@" counts: the output is parsed, and a
 * password such as "proxy" can be part of a package's name. */
static bool hide_passwords(char **text)
{
    const struct strv *variables = cached_variables();
    bool found = false;
    for (uint32_t i = 0; i < variables->count; i++) {
        const char *password = find_password(variables->list[i]);
        CAU_OWNED char *secret =
            password != NULL ? xstrndup(password - 1, strcspn(password, "@") + 2) : NULL;
        if (secret != NULL && strstr(*text, secret) != NULL) {
            cau_replace(text, cau_redact_value(*text, secret));
            found = true;
        }
    }
    return found;
}

static void on_line(void *ctx, const char *line, size_t size)
{
    const struct node_tool *original = ctx;
    CAU_OWNED char *copy = xstrndup(line, size);
    bool changed = hide_passwords(&copy);
    original->line(original->ctx, changed ? copy : line, changed ? strlen(copy) : size);
}

int proxy_run_tool(struct node_tool *tool)
{
    struct node_tool original = *tool;
    STRV env = {0};
    strv_add_all(&env, cached_variables());
    for (const char *const *own = tool->env; own != NULL && *own != NULL; own++) {
        strv_add(&env, *own);
    }
    tool->env = (const char *const *)env.list;
    tool->line = original.line != NULL ? on_line : NULL;
    tool->ctx = &original;
    int rc = node_tool_run(tool);
    tool->env = original.env;
    tool->line = original.line;
    tool->ctx = original.ctx;
    if (rc != 0) {
        return rc;
    }
    hide_passwords(&tool->errors);
    if (hide_passwords(&tool->output)) {
        tool->output_size = strlen(tool->output);
    }
    return 0;
}
