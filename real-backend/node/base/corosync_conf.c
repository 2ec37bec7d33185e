/* Compares corosync.conf with the running Corosync. Both are read into lists of KEY=VALUE, with
 * the keys of corosync-cmapctl(8). See boot_files.h. */
#include "real-backend/node/base/boot_files.h"

#include "core/util/file.h"
#include "real-backend/node/base/job.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#define PID_FILE    "/run/corosync.pid"
#define CMAP_MS     10000
#define KNET_MAX_ID 65535
#define BLANKS      " \t\r"

/* Returns the last value of a key, or `fallback`. */
static const char *get_value(const struct strv *settings, const char *key, const char *fallback)
{
    for (uint32_t i = settings->count; i-- > 0;) {
        const char *rest = skip_prefix(settings->list[i], key);
        if (rest != NULL && *rest == '=') {
            return rest + 1;
        }
    }
    return fallback;
}

/* ---- reading ---- */

static char *trim(char *text)
{
    text += strspn(text, BLANKS);
    size_t size = strlen(text);
    while (size > 0 && strchr(BLANKS, text[size - 1]) != NULL) {
        size--;
    }
    text[size] = '\0';
    return text;
}

/* Parses as Corosync does, by lines. Returns false if the braces do not match. */
static bool parse_file(char *text, struct strv *ret)
{
    STRV prefixes = {0}; /* of the open sections, such as "quorum.device." */
    uint32_t nodes = 0;
    strv_add(&prefixes, "");
    for (char *line; (line = strsep(&text, "\n")) != NULL;) {
        const char *prefix = prefixes.list[prefixes.count - 1];
        line = trim(line);
        if (*line == '#') {
            continue;
        }
        if (strchr(line, '{') != NULL) {
            const char *name = trim(strsep(&line, "{"));
            if (streq(prefix, "nodelist.") && streq(name, "node")) {
                strv_addf(&prefixes, "nodelist.node.%u.", nodes++);
            } else {
                strv_addf(&prefixes, "%s%s.", prefix, name);
            }
        } else if (strchr(line, ':') != NULL) {
            const char *key = trim(strsep(&line, ":"));
            strv_addf(ret, "%s%s=%s", prefix, key, trim(line));
        } else if (strchr(line, '}') != NULL) {
            if (prefixes.count == 1) {
                return false;
            }
            cau_replace(&prefixes.list[--prefixes.count], NULL);
        }
    }
    return prefixes.count == 1;
}

/* Parses the lines "KEY (TYPE) = VALUE". Returns false if Corosync does not answer. */
static bool read_running(const char *prefix, struct strv *ret)
{
    const char *const argv[] = {"corosync-cmapctl", prefix, NULL};
    CAU_OWNED char *output =
        node_tool_output((struct node_tool){.argv = argv, .limit_ms = CMAP_MS});
    for (char *rest = output, *line; (line = strsep(&rest, "\n")) != NULL;) {
        const char *equals = strstr(line, ") = ");
        if (equals != NULL) {
            strv_addf(ret, "%.*s=%s", (int)strcspn(line, " "), line, equals + strlen(") = "));
        }
    }
    return output != NULL;
}

/* Returns the file that this machine's Corosync was started with, malloc'd; NULL if no such process
 * is known. */
static char *find_file_in_use(void)
{
    size_t size = 0;
    CAU_OWNED char *pid = node_read(PID_FILE);
    CAU_OWNED char *path = node_path("/proc/%ld/cmdline", strtol(wire_text(pid), NULL, 10));
    CAU_OWNED char *arguments = cau_read_path(path, NODE_OUTPUT_MAX, &size);
    const char *previous = "";
    for (size_t at = 0; arguments != NULL && at < size; at += strlen(previous) + 1) {
        if (streq(previous, "-c")) {
            return xstrdup(arguments + at);
        }
        previous = arguments + at;
    }
    return arguments != NULL ? xstrdup(COROSYNC_CONF) : NULL;
}

/* ---- comparing ---- */

static char *compare_quorum(const struct strv *file, const struct strv *running)
{
    static const struct {
        const char *key, *fallback;
    } settings[] = {{"quorum.two_node", "0"},          {"quorum.expected_votes", "0"},
                    {"quorum.wait_for_all", NULL},     {"quorum.last_man_standing", "0"},
                    {"quorum.auto_tie_breaker", "0"},  {"quorum.auto_tie_breaker_node", "lowest"},
                    {"quorum.allow_downscale", "0"},   {"quorum.device.model", "none"},
                    {"quorum.device.votes", "none"},   {"quorum.device.net.algorithm", "ffsplit"},
                    {"quorum.device.net.host", "none"}};
    if (!streq(get_value(file, "quorum.provider", NULL), "corosync_votequorum")) {
        return xstrdup("lacks \"provider: corosync_votequorum\" in a section quorum");
    }
    for (size_t i = 0; i < ARRAY_SIZE(settings); i++) {
        const char *key = settings[i].key, *fallback = settings[i].fallback;
        if (fallback == NULL) { /* two_node implies wait_for_all */
            fallback = get_value(running, "quorum.two_node", "0");
        }
        const char *stored = get_value(file, key, fallback);
        const char *used = get_value(running, key, fallback);
        if (!streq(stored, used)) {
            return xasprintf("sets %s to %.100s, but Corosync runs with %.100s", key, stored, used);
        }
    }
    return NULL;
}

static const char *get_attribute(const struct strv *settings, uint32_t node, const char *name,
                                 const char *fallback)
{
    CAU_OWNED char *key = xasprintf("nodelist.node.%u.%s", node, name);
    return get_value(settings, key, fallback);
}

/* Returns NULL after the last node. */
static const char *get_node_name(const struct strv *settings, uint32_t node)
{
    return get_attribute(settings, node, "name", get_attribute(settings, node, "ring0_addr", NULL));
}

/* Returns the position of the node with that name, or -1. */
static int find_node(const struct strv *settings, const char *name)
{
    for (uint32_t i = 0; get_node_name(settings, i) != NULL; i++) {
        if (streq(get_node_name(settings, i), name)) {
            return (int)i;
        }
    }
    return -1;
}

static char *compare_node(const struct strv *file, const struct strv *running, uint32_t node)
{
    static const char *const attributes[] = {
        "quorum_votes", "nodeid",     "ring0_addr", "ring1_addr", "ring2_addr",
        "ring3_addr",   "ring4_addr", "ring5_addr", "ring6_addr", "ring7_addr"};
    const char *name = get_node_name(running, node);
    int found = find_node(file, name);
    if (found < 0) {
        return xasprintf("lacks the node %.100s, which the running Corosync has", name);
    }
    for (size_t i = 0; i < ARRAY_SIZE(attributes); i++) {
        const char *fallback = streq(attributes[i], "quorum_votes") ? "1" : NULL;
        const char *used = get_attribute(running, node, attributes[i], fallback);
        const char *stored = get_attribute(file, (uint32_t)found, attributes[i], fallback);
        /* Without knet, Corosync derives a missing id from the node's address. */
        bool is_derived = stored == NULL && streq(attributes[i], "nodeid") &&
                          strtoul(wire_text(used), NULL, 10) > KNET_MAX_ID;
        if (used != NULL && !is_derived && !streq(stored, used)) {
            return xasprintf("sets %s of %.100s to %.100s, but Corosync runs with %.100s",
                             attributes[i], name, stored != NULL ? stored : "none", used);
        }
    }
    return NULL;
}

static char *compare_nodes(const struct strv *file, const struct strv *running)
{
    char *difference = NULL;
    for (uint32_t i = 0; difference == NULL && get_node_name(running, i) != NULL; i++) {
        difference = compare_node(file, running, i);
    }
    for (uint32_t i = 0; difference == NULL && get_node_name(file, i) != NULL; i++) {
        if (find_node(running, get_node_name(file, i)) < 0) {
            difference = xasprintf("has the node %.100s, which the running Corosync lacks",
                                   get_node_name(file, i));
        }
    }
    return difference;
}

static bool share_a_node(const struct strv *file, const struct strv *running)
{
    for (uint32_t i = 0; get_node_name(running, i) != NULL; i++) {
        if (find_node(file, get_node_name(running, i)) >= 0) {
            return true;
        }
    }
    return false;
}

char *corosync_conf_check(void)
{
    STRV file = {0}, running = {0};
    CAU_OWNED char *in_use = find_file_in_use();
    const char *path = in_use != NULL ? in_use : COROSYNC_CONF;
    CAU_OWNED char *text = node_read("%s", path);
    if (text == NULL) {
        return in_use != NULL && errno == ENOENT ? xasprintf("%s is missing", path) : NULL;
    }
    bool is_balanced = parse_file(text, &file);
    if (!read_running("quorum.", &running) || !read_running("nodelist.", &running)) {
        return NULL;
    }
    /* A Corosync whose process is not visible, as in a container, may have a file of its own. */
    if (in_use == NULL && !share_a_node(&file, &running)) {
        return NULL;
    }
    CAU_OWNED char *problem =
        is_balanced ? compare_quorum(&file, &running) : xstrdup("has unbalanced braces");
    if (problem == NULL) {
        problem = compare_nodes(&file, &running);
    }
    return problem != NULL ? xasprintf("%s %s", path, problem) : NULL;
}
