/* Lets Corosync test its file, and then compares the file with the running Corosync. Both are read
 * into lists of KEY=VALUE, with the keys of corosync-cmapctl(8). See boot_files.h. */
#include "real-backend/node/base/boot_files.h"

#include "core/util/file.h"
#include "core/util/sha256.h"
#include "core/util/utf8.h"
#include "real-backend/node/base/job.h"
#include "real-backend/protocol/corosync_keys.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define PID_FILE        "/run/corosync.pid"
#define DEFAULT_KEY     "/etc/corosync/authkey"
#define TOOL_MS         10000
#define KNET_MAX_ID     65535
#define LINKS           8
#define FIRST_PORT      5405
#define CHECKSUM_DIGITS 16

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

/* Adds the settings in the lines "KEY (TYPE) = VALUE". `lines` may be NULL. */
static void add_settings(char *lines, struct strv *ret)
{
    for (char *line; (line = strsep(&lines, "\n")) != NULL;) {
        const char *equals = strstr(line, ") = ");
        if (equals != NULL) {
            strv_addf(ret, "%.*s=%s", (int)strcspn(line, " "), line, equals + strlen(") = "));
        }
    }
}

/* Returns false if Corosync does not answer. */
static bool read_running(const char *prefix, struct strv *ret)
{
    const char *const argv[] = {"corosync-cmapctl", prefix, NULL};
    CAU_OWNED char *output =
        node_tool_output((struct node_tool){.argv = argv, .limit_ms = TOOL_MS});
    add_settings(output, ret);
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

/* ---- Corosync's own test ---- */

/* Returns why `corosync -t` rejects the file, malloc'd; NULL if it does not, or cannot tell. */
static char *test_file(const char *path)
{
    CAU_OWNED char *file = node_path("%s", path);
    /* Corosync 2 lacks -c. */
    const char *const argv[] = {"corosync", "-t", streq(file, COROSYNC_CONF) ? NULL : "-c", file,
                                NULL};
    NODE_TOOL tool = {.argv = argv, .limit_ms = TOOL_MS};
    /* Only root can open the key and the log. Statuses from 126 on are not Corosync's. */
    if (geteuid() != 0 || node_tool_run(&tool) < 0 || tool.status == 0 || tool.status >= 126) {
        return NULL;
    }
    /* The reason is the last line before "Corosync Cluster Engine exiting with status ...". */
    const char *reason = "the reason is in Corosync's log";
    for (char *rest = tool.errors, *line; (line = strsep(&rest, "\n")) != NULL;) {
        const char *tag = strstr(line, "[MAIN  ] ");
        if (*line != '\0' && strstr(line, "Engine exiting") == NULL) {
            reason = tag != NULL ? tag + strlen("[MAIN  ] ") : line;
        }
    }
    return xasprintf("is rejected by `corosync -t`: %.300s", reason);
}

/* ---- quorum and nodes ---- */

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

static char *describe_difference(const char *key, const char *stored, const char *used)
{
    return streq(stored, used)
               ? NULL
               : xasprintf("sets %s to %.100s, but Corosync runs with %.100s", key, stored, used);
}

/* Returns the votes that Corosync expects without `expected_votes`, malloc'd. */
static char *default_expected_votes(const struct strv *running)
{
    unsigned long sum = strtoul(get_value(running, "quorum.device.votes", "0"), NULL, 10);
    for (uint32_t i = 0; get_node_name(running, i) != NULL; i++) {
        sum += strtoul(get_attribute(running, i, "quorum_votes", "1"), NULL, 10);
    }
    return xasprintf("%lu", sum);
}

static char *compare_quorum(const struct strv *file, const struct strv *running)
{
    CAU_OWNED char *votes = default_expected_votes(running);
    const struct {
        const char *key, *fallback;
    } settings[] = {{"quorum.two_node", "0"},
                    {"quorum.expected_votes", votes},
                    {"quorum.wait_for_all", get_value(running, "quorum.two_node", "0")},
                    {"quorum.last_man_standing", "0"},
                    {"quorum.auto_tie_breaker", "0"},
                    {"quorum.auto_tie_breaker_node", "lowest"},
                    {"quorum.allow_downscale", "0"},
                    {"quorum.device.model", "none"},
                    {"quorum.device.votes", "none"},
                    {"quorum.device.net.algorithm", "ffsplit"},
                    {"quorum.device.net.host", "none"}};
    if (!streq(get_value(file, "quorum.provider", NULL), "corosync_votequorum")) {
        return xstrdup("lacks \"provider: corosync_votequorum\" in a section quorum");
    }
    char *difference = NULL;
    for (size_t i = 0; difference == NULL && i < ARRAY_SIZE(settings); i++) {
        const char *key = settings[i].key, *fallback = settings[i].fallback;
        difference = describe_difference(key, get_value(file, key, fallback),
                                         get_value(running, key, fallback));
    }
    return difference;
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

/* ---- the section totem ---- */

static const char *get_transport(const struct strv *settings)
{
    return get_value(settings, "totem.transport", "knet");
}

static const char *get_cipher(const struct strv *settings)
{
    bool secauth = streq(get_value(settings, "totem.secauth", NULL), "on");
    return get_value(settings, "totem.crypto_cipher", secauth ? "aes256" : "none");
}

static const char *get_hash(const struct strv *settings)
{
    bool secauth = streq(get_value(settings, "totem.secauth", NULL), "on");
    return get_value(settings, "totem.crypto_hash", secauth ? "sha256" : "none");
}

/* Returns the cluster's name if it selects the multicast address or the QDevice's cluster. A node
 * otherwise joins under any name. */
static const char *get_binding_name(const struct strv *settings)
{
    bool binds = streq(get_transport(settings), "udp") ||
                 get_value(settings, "quorum.device.model", NULL) != NULL;
    return binds ? get_value(settings, "totem.cluster_name", "none") : "none";
}

static char *compare_totem(const struct strv *file, const struct strv *running)
{
    static const struct {
        const char *key;
        const char *(*get)(const struct strv *settings);
    } settings[] = {{"totem.transport", get_transport},
                    {"totem.crypto_cipher", get_cipher},
                    {"totem.crypto_hash", get_hash},
                    {"totem.cluster_name", get_binding_name}};
    char *difference = NULL;
    for (size_t i = 0; difference == NULL && i < ARRAY_SIZE(settings); i++) {
        difference =
            describe_difference(settings[i].key, settings[i].get(file), settings[i].get(running));
    }
    return difference;
}

static const char *get_interface_value(const struct strv *settings, uint32_t number,
                                       const char *name, const char *fallback)
{
    CAU_OWNED char *key = xasprintf("totem.interface.%u.%s", number, name);
    return get_value(settings, key, fallback);
}

/* Returns a link's setting in the file, whose sections are numbered by position and not by link. */
static const char *get_link_value(const struct strv *file, uint32_t link, const char *name,
                                  const char *fallback)
{
    for (uint32_t i = 0; i < LINKS; i++) {
        const char *ring = get_interface_value(file, i, "ringnumber", "0");
        if (strtoul(get_interface_value(file, i, "linknumber", ring), NULL, 10) == link) {
            fallback = get_interface_value(file, i, name, fallback);
        }
    }
    return fallback;
}

/* Returns the port of a link for which the file names none. Corosync 3 adds the link's number to
 * the first port. Corosync 2 adds nothing, or twice that number with broadcast. */
static uint32_t get_default_port(const struct strv *running, uint32_t link)
{
    unsigned long used = strtoul(get_interface_value(running, link, "mcastport", "0"), NULL, 10);
    return used == FIRST_PORT || used == FIRST_PORT + 2 * link ? (uint32_t)used : FIRST_PORT + link;
}

static char *compare_links(const struct strv *file, const struct strv *running)
{
    char *difference = NULL;
    for (uint32_t link = 0; difference == NULL && link < LINKS; link++) {
        CAU_OWNED char *port = xasprintf("%u", get_default_port(running, link));
        /* Corosync derives a missing multicast address, and stores it like one of the file. */
        const char *address = get_interface_value(running, link, "mcastaddr", NULL);
        const struct {
            const char *name, *fallback;
        } settings[] = {{"mcastport", port}, {"knet_transport", "udp"}, {"mcastaddr", address}};
        for (size_t i = 0; difference == NULL && i < ARRAY_SIZE(settings); i++) {
            const char *name = settings[i].name, *fallback = settings[i].fallback;
            CAU_OWNED char *key = xasprintf("%s of link %u", name, link);
            if (fallback != NULL) {
                difference =
                    describe_difference(key, get_link_value(file, link, name, fallback),
                                        get_interface_value(running, link, name, fallback));
            }
        }
    }
    return difference;
}

/* A joining Corosync exits if a member has a higher config_version, unless its own is 0. */
static char *compare_version(const struct strv *file, const struct strv *running)
{
    unsigned long long stored = strtoull(get_value(file, "totem.config_version", "0"), NULL, 10);
    STRV members = {0};
    if (stored == 0 || !read_running("runtime.members.", &members)) {
        return NULL;
    }
    unsigned long long highest =
        strtoull(get_value(running, "totem.config_version", "0"), NULL, 10);
    for (uint32_t i = 0; i < members.count; i++) {
        const char *member = members.list[i], *status = strstr(member, ".status=joined");
        if (status != NULL) {
            CAU_OWNED char *key = xasprintf("%.*s.config_version", (int)(status - member), member);
            unsigned long long version = strtoull(get_value(&members, key, "0"), NULL, 10);
            highest = version > highest ? version : highest;
        }
    }
    return stored >= highest
               ? NULL
               : xasprintf("sets totem.config_version to %llu, but the cluster runs with %llu",
                           stored, highest);
}

/* ---- the key ---- */

/* Returns NULL if the key is part of the settings, or if none is used. */
static const char *get_key_file(const struct strv *settings)
{
    bool is_inline = get_value(settings, "totem.key", NULL) != NULL;
    return streq(get_hash(settings), "none")
               ? NULL
               : get_value(settings, "totem.keyfile", is_inline ? NULL : DEFAULT_KEY);
}

/* Returns a checksum of the key that the settings select, malloc'd; NULL if they select none, or if
 * it cannot be read. */
static char *checksum_key(const struct strv *settings)
{
    if (streq(get_hash(settings), "none")) {
        return NULL;
    }
    const char *file = get_key_file(settings), *key = get_value(settings, "totem.key", "");
    size_t size = strlen(key);
    CAU_OWNED char *path = file != NULL ? node_path("%s", file) : NULL;
    CAU_OWNED char *data =
        path != NULL ? cau_read_path(path, NODE_OUTPUT_MAX, &size) : xstrdup(key);
    char digest[SHA256_HEX_SIZE];
    return data != NULL ? xstrndup(sha256_hex(data, size, digest), CHECKSUM_DIGITS) : NULL;
}

/* Corosync does not reveal the key that it uses, but it reads the file only at its start and at a
 * reload. The time of a reload is not recorded, so after one this returns false. */
static bool is_key_unread(const char *file)
{
    CAU_OWNED char *key_path = node_path("%s", file), *pid_path = node_path(PID_FILE);
    struct stat key, pid;
    STRV config = {0};
    if (stat(key_path, &key) < 0 || stat(pid_path, &pid) < 0) {
        return false;
    }
    bool is_newer = key.st_mtime != pid.st_mtime ? key.st_mtime > pid.st_mtime
                                                 : key.st_mtim.tv_nsec > pid.st_mtim.tv_nsec;
    /* This key appears at the first reload, and only in versions that can reload a key. */
    return is_newer && (!read_running("config.", &config) ||
                        get_value(&config, "config.reload_status", NULL) == NULL);
}

static char *compare_key(const struct strv *file, const struct strv *running)
{
    CAU_OWNED char *stored = checksum_key(file), *used = checksum_key(running);
    if (!streq(stored, used)) {
        return xstrdup("selects another key than the one that Corosync runs with");
    }
    const char *key_file = get_key_file(running);
    if (key_file == NULL || !is_key_unread(key_file)) {
        return NULL;
    }
    return xasprintf("uses the key %.200s, which was written after Corosync had read it; once all "
                     "nodes have the same key, apply it with `corosync-cfgtool -R`, or before "
                     "Corosync 3.1 with a restart of the whole cluster",
                     key_file);
}

/* ---- all together ---- */

static char *compare(const struct strv *file, const struct strv *running)
{
    static char *(*const comparisons[])(const struct strv *file, const struct strv *running) = {
        compare_quorum, compare_nodes, compare_totem, compare_links, compare_version, compare_key};
    char *difference = NULL;
    for (size_t i = 0; difference == NULL && i < ARRAY_SIZE(comparisons); i++) {
        difference = comparisons[i](file, running);
    }
    return difference;
}

char *corosync_conf_check(char **ret_key_checksum)
{
    STRV file = {0}, running = {0};
    CAU_OWNED char *in_use = find_file_in_use();
    const char *path = in_use != NULL ? in_use : COROSYNC_CONF;
    CAU_OWNED char *text = node_read("%s", path);
    if (text == NULL) {
        return in_use != NULL && errno == ENOENT ? xasprintf("%s is missing", path) : NULL;
    }
    CAU_OWNED char *malformed = NULL;
    CAU_OWNED char *lines = corosync_keys_parse(text, &malformed);
    add_settings(lines, &file);
    if (!read_running("nodelist.", &running)) {
        return NULL;
    }
    /* A Corosync whose process is not visible, as in a container, may have a file of its own. */
    if (in_use == NULL && !share_a_node(&file, &running)) {
        return NULL;
    }
    CAU_OWNED char *problem = test_file(path);
    if (problem == NULL && malformed != NULL) {
        problem = xasprintf("cannot be parsed (%s)", malformed);
    }
    if (problem == NULL && read_running("quorum.", &running) && read_running("totem.", &running)) {
        problem = compare(&file, &running);
    }
    if (problem == NULL) {
        if (ret_key_checksum != NULL) {
            *ret_key_checksum = checksum_key(&file);
        }
        return NULL;
    }
    CAU_OWNED char *message = xasprintf("%s %s", path, problem);
    return cau_utf8_repair(message, strlen(message));
}
