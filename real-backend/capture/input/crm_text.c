/* See crm_text.h. crmsh loads the text into an empty CIB in a private temporary directory, which
 * is also its home. Nothing is committed, so it verifies nothing and needs no resource agents. It
 * still runs each installed agent that the text names, to get its description. */
#include "real-backend/capture/input/crm_text.h"

#include "core/util/file.h"
#include "core/util/strv.h"
#include "core/util/text.h"
#include "real-backend/coordinator/outside.h"
#include "real-backend/node/base/tool.h"
#include "real-backend/protocol/wire.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define LIMIT_MS    300000
#define BLANKS      " \t"
#define LETTERS     "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_"
#define PLAIN       LETTERS "0123456789.:@+/-"
#define FENCE_DIR   "/usr/sbin/"
#define UNKNOWN     "Unknown command near <"
#define SAVE_AS_XML "save the configuration with `crm configure save xml FILE`"
#define ADVICE      "; " SAVE_AS_XML

/* crmsh 4.4 and later log to /var/log/crmsh, and 4.4 does not start if it may not write there.
 * Python runs this file first. */
static const char move_log[] =
    "import os\n"
    "try:\n"
    "    from crmsh import log\n"
    "    log.CRMSH_LOG_FILE = os.path.join(os.environ['HOME'], 'crmsh.log')\n"
    "    log.LOGGING_CFG['handlers']['file']['filename'] = log.CRMSH_LOG_FILE\n"
    "except Exception:\n"
    "    pass\n";

/* Returns the statements, each joined into one line, without comments. */
static struct strv split_statements(const char *text)
{
    struct strv statements = {0};
    STRV lines = {0};
    CAU_TEXT(joined);
    strv_split(&lines, text, "\r\n");
    for (uint32_t i = 0; i < lines.count; i++) {
        const char *line = lines.list[i] + strspn(lines.list[i], BLANKS);
        size_t size = strlen(line);
        bool continues = false;
        for (; size > 0 && strchr(BLANKS "\\", line[size - 1]) != NULL; size--) {
            continues |= line[size - 1] == '\\';
        }
        if (size > 0 && (*line != '#' || joined.size > 0)) {
            cau_text_item(&joined, " ", "%.*s", (int)size, line);
        }
        if (joined.size > 0 && (!continues || i + 1 == lines.count)) {
            strv_add(&statements, joined.data);
            joined.size = 0;
            *joined.data = '\0';
        }
    }
    return statements;
}

bool crm_text_matches(const char *text)
{
    static const char *const keywords[] = {"node ",     "primitive ",    "rsc_template ",
                                           "property ", "rsc_defaults ", "op_defaults ",
                                           "xml <"};
    const char *at = text + strspn(text, BLANKS "\r\n");
    while (*at == '#') {
        at += strcspn(at, "\n");
        at += strspn(at, BLANKS "\r\n");
    }
    for (size_t i = 0; i < ARRAY_SIZE(keywords); i++) {
        if (starts_with(at, keywords[i])) {
            return true;
        }
    }
    return false;
}

/* Adds the values of an attribute. False if one is not written plainly. */
static bool add_values(struct strv *values, const char *xml, const char *attribute)
{
    for (const char *at = xml; (at = strstr(at, attribute)) != NULL;) {
        at += strlen(attribute);
        const char *value = skip_prefix(at, "=\"");
        if (value != NULL ? value[strspn(value, PLAIN)] != '"'
                          : *at == '\0' || strchr(PLAIN "\"", *at) == NULL) {
            return false;
        }
        if (value != NULL) {
            strv_add_n(values, value, strspn(value, PLAIN));
        }
    }
    return true;
}

/* Lists the texts that name the statement's agents. False if one has special characters, which
 * crmsh would put into a shell command without quoting them. */
static bool list_agents(struct strv *agents, const char *statement)
{
    STRV words = {0};
    strv_split(&words, statement, BLANKS);
    const char *keyword = words.list[0];
    if (keyword[strspn(keyword, LETTERS)] != '\0') {
        return false;
    }
    if (strncasecmp(keyword, "xml", strlen("xml")) == 0) {
        return strstr(statement, "<!DOCTYPE") == NULL && add_values(agents, statement, "class") &&
               add_values(agents, statement, "provider") && add_values(agents, statement, "type");
    }
    if (strcasecmp(keyword, "primitive") != 0 && strcasecmp(keyword, "rsc_template") != 0) {
        return true;
    }
    if (words.count <= 2) {
        return false;
    }
    strv_add(agents, words.list[2]);
    return strpbrk(words.list[1], "'\"\\") == NULL &&
           words.list[2][strspn(words.list[2], PLAIN)] == '\0';
}

/* Could the description of one of these agents come from a program that is no agent? A path can
 * leave the agents' directory, and Pacemaker runs any program in FENCE_DIR as a fence agent. */
static bool names_other_program(const struct strv *agents)
{
    CAU_OWNED char *joined = strv_join(agents, ":");
    STRV parts = {0};
    bool fences = false;
    strv_split(&parts, wire_text(joined), ":");
    for (uint32_t i = 0; i < parts.count; i++) {
        CAU_OWNED char *path = xasprintf(FENCE_DIR "%s", parts.list[i]);
        if (strstr(parts.list[i], "..") != NULL ||
            (fences && !starts_with(parts.list[i], "fence_") && access(path, F_OK) == 0)) {
            return true;
        }
        fences |= strcasecmp(parts.list[i], "stonith") == 0;
    }
    return false;
}

/* Returns why crmsh must not be given the statement, or NULL. */
static const char *check_statement(const char *statement)
{
    STRV agents = {0};
    if (!list_agents(&agents, statement)) {
        return "has special characters in its keyword or in the name of a resource agent";
    }
    return names_other_program(&agents) ? "names a program that is not a resource agent" : NULL;
}

unsigned crm_text_find_open_quote(const char *prepared)
{
    const char *line;
    size_t size;
    for (unsigned number = 1; next_line(&prepared, &line, &size); number++) {
        char quote = '\0';
        for (size_t i = 0; i < size; i++) {
            if (line[i] == '\\' && quote != '\'') {
                i++;
            } else if (line[i] == quote) {
                quote = '\0';
            } else if (quote == '\0' && (line[i] == '"' || line[i] == '\'')) {
                quote = line[i];
            }
        }
        if (quote != '\0') {
            return number;
        }
    }
    return 0;
}

/* Returns a message with the line whose keyword crmsh does not know, or NULL for other errors. */
static char *describe_unknown_keyword(const char *error, const char *original)
{
    const char *near = strstr(error, UNKNOWN), *line;
    if (near == NULL) {
        return NULL;
    }
    near += strlen(UNKNOWN);
    CAU_OWNED char *keyword = xstrndup(near, strspn(near, LETTERS));
    size_t size;
    for (unsigned number = 1; next_line(&original, &line, &size); number++) {
        const char *rest = skip_prefix(line + strspn(line, BLANKS), keyword);
        if (*keyword != '\0' && rest != NULL && strchr(BLANKS "\r\n", *rest) != NULL) {
            return xasprintf("line %u: \"%.40s\" begins no statement of a configuration; correct "
                             "or remove the line, or " SAVE_AS_XML,
                             number, keyword);
        }
    }
    return NULL;
}

/* Returns crmsh's first error, without the statement that it quotes, which may have a password.
 * `text` is the prepared form of `original`. */
static char *describe_failure(const struct node_tool *tool, const char *text, const char *original)
{
    static const char *const quotes[] = {" near <", " parsing '", "\n"};
    const char *found = strstr(wire_text(tool->errors), "ERROR");
    found = found != NULL ? strstr(found, ": ") : NULL; /* a color code may lie in between */
    if (tool->timed_out) {
        return xasprintf("crmsh did not convert it within %d minutes" ADVICE, LIMIT_MS / 60000);
    }
    unsigned statement = crm_text_find_open_quote(text);
    if (statement != 0) {
        return xasprintf("statement %u has a quote that is never closed%s" ADVICE, statement,
                         strstr(text, "=****") != NULL
                             ? ", as sos leaves it when it hides a password with a space"
                             : "");
    }
    if (found == NULL) {
        return xasprintf("crmsh cannot convert it (exit code %d)" ADVICE, tool->status);
    }
    if (starts_with(found, ": Operation is denied") || starts_with(found, ": Please run this")) {
        return xstrdup(
            "this version of crmsh works only for root and the group haclient; run the command as "
            "such a user, or save the configuration with `crm configure save xml FILE`");
    }
    char *unknown = describe_unknown_keyword(found, original);
    if (unknown != NULL) {
        return unknown;
    }
    CAU_OWNED char *error = xstrdup(found + strlen(": "));
    for (size_t i = 0; i < ARRAY_SIZE(quotes); i++) {
        char *quote = strstr(error, quotes[i]);
        if (quote != NULL) {
            *quote = '\0';
        }
    }
    return xasprintf("crmsh cannot convert it (%s)" ADVICE, error + strspn(error, "0123456789: "));
}

static int write_file(const char *dir, const char *name, const char *text)
{
    CAU_OWNED char *path = xasprintf("%s/%s", dir, name);
    return cau_file_replace(path, 0600, text, strlen(text));
}

static char *convert_in(const char *dir, const char *crm, const char *text, const char *original,
                        char **reterr_why)
{
    CAU_OWNED char *empty = node_tool_output((struct node_tool){
        .argv = (const char *const[]){"cibadmin", "--empty", NULL}, .limit_ms = LIMIT_MS});
    int rc;
    if ((rc = write_file(dir, "cib.xml", wire_text(empty))) != 0 ||
        (rc = write_file(dir, "text", text)) != 0 ||
        (rc = write_file(dir, "sitecustomize.py", move_log)) != 0) {
        *reterr_why = xasprintf("%s: cannot be written: %s", dir, strerror(-rc));
        return NULL;
    }
    STRV env = {0};
    strv_addf(&env, "HOME=%s", dir);
    strv_addf(&env, "TMPDIR=%s", dir);
    strv_addf(&env, "PYTHONPATH=%s", dir);
    strv_add(&env, "PYTHONDONTWRITEBYTECODE=1");
    strv_add(&env, "PYTHONUTF8=1");
    strv_add(&env, "CIB_file=cib.xml");
    NODE_TOOL tool = {
        .argv = (const char *const[]){"sh", "-c", "cd && exec \"$0\" --force --display=plain -f -",
                                      crm, NULL},
        .env = (const char *const *)env.list,
        .input = "configure\nload replace text\nsave xml result.xml\nrefresh\n",
        .limit_ms = LIMIT_MS};
    CAU_OWNED char *path = xasprintf("%s/result.xml", dir);
    char *xml = node_tool_run(&tool) == 0 && tool.status == 0
                    ? cau_read_path(path, NODE_OUTPUT_MAX, NULL)
                    : NULL;
    *reterr_why = xml == NULL ? describe_failure(&tool, text, original) : NULL;
    return xml;
}

char *crm_text_prepare(const char *text, char **reterr_why)
{
    STRV statements = split_statements(text);
    for (uint32_t i = 0; i < statements.count; i++) {
        const char *problem = check_statement(statements.list[i]);
        if (problem != NULL) {
            *reterr_why = xasprintf("statement %u %s" ADVICE, i + 1, problem);
            return NULL;
        }
    }
    return strv_join(&statements, "\n");
}

char *crm_text_to_xml(const char *text, char **reterr_why)
{
    CAU_OWNED char *prepared = crm_text_prepare(text, reterr_why);
    if (prepared == NULL) {
        return NULL;
    }
    CAU_OWNED char *crm = real_outside_find("crm");
    if (crm == NULL) {
        *reterr_why = xstrdup("is the text of `crm configure show`, which needs crmsh on this "
                              "machine; install it, or save the configuration with `crm configure "
                              "save xml FILE`");
        return NULL;
    }
    const char *tmp = *wire_text(getenv("TMPDIR")) == '/' ? getenv("TMPDIR") : "/tmp";
    CAU_OWNED char *dir = xasprintf("%s/caucus-crm.XXXXXX", tmp);
    if (mkdtemp(dir) == NULL) {
        *reterr_why = xasprintf("cannot create a directory in %s: %s", tmp, strerror(errno));
        return NULL;
    }
    char *xml = convert_in(dir, crm, prepared, text, reterr_why);
    cau_remove_tree(dir, false);
    return xml;
}
