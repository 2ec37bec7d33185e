/* A cluster file: JSON that says how a cluster's nodes are reached (core/manual/ACCESS.md,
 * "Addresses and jump hosts").
 *
 * It can name options of ssh, and with them programs, so only one that nobody else can change is
 * read; the same goes for the ssh configuration that it names. */
#include "real-backend/coordinator/cluster_making.h"

#include "core/driver/exit.h"
#include "core/util/file.h"
#include "core/util/json.h"
#include "core/util/owned.h"
#include "core/util/trust.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define FILE_MAX (1u << 20)

/* ---- the file ---- */

/* The file's text; its folder, without links, becomes what relative paths count from. */
static char *read_file(struct making *making, const char *path, size_t *ret_size)
{
    CAU_OWNED char *why = NULL;
    struct stat about;
    if (stat(path, &about) == 0 && !S_ISREG(about.st_mode)) {
        cluster_fail(making, CAU_EXIT_INPUT, "%s: must be a cluster file, is %s", path,
                     S_ISDIR(about.st_mode) ? "a directory" : "a special file");
        return NULL;
    }
    int fd = cau_trust_open(path, CAU_TRUST_CALLER, &making->dir, &why);
    if (fd < 0) {
        cluster_fail(making, CAU_EXIT_INPUT, "%s", why);
        return NULL;
    }
    size_t size = 0;
    char *text = cau_read_all(fd, FILE_MAX, &size);
    if (text == NULL || size > FILE_MAX) {
        bool large = text != NULL || errno == EFBIG;
        const char *what = large ? "it is larger than 1 MiB" : strerror(errno);
        cluster_fail(making, CAU_EXIT_INPUT, "%s: cannot be read: %s", path, what);
        cau_replace(&text, NULL);
    }
    close(fd);
    *strrchr(making->dir, '/') = '\0';
    *ret_size = size;
    return text;
}

/* The options of ssh whose value is a path, and the names under -o that are one. */
static bool is_path_option(const char *word)
{
    return strcmp(word, "-F") == 0 || strcmp(word, "-i") == 0 || strcmp(word, "-S") == 0 ||
           strcmp(word, "-E") == 0;
}

static const char *path_in_setting(const char *word)
{
    static const char *const names[] = {
        "IdentityFile=",         "UserKnownHostsFile=", "CertificateFile=",
        "GlobalKnownHostsFile=", "ControlPath=",        "IdentityAgent="};
    for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
        if (strncasecmp(word, names[i], strlen(names[i])) == 0) {
            return word + strlen(names[i]);
        }
    }
    return NULL;
}

/* Is a path one that counts from the file's folder? */
static bool is_relative(const char *path)
{
    return path[0] != '/' && path[0] != '~' && path[0] != '%' && path[0] != '$' &&
           path[0] != '\0' && strcmp(path, "none") != 0;
}

/* Is the next word this option's value? */
static bool wants_value(const char *option)
{
    return option[0] == '-' && option[1] != '\0' && option[2] == '\0' &&
           strchr("BbcDEeFIiJLlmOopQRSWw", option[1]) != NULL;
}

/* A configuration of ssh can name programs just as the file can. */
static bool check_config(struct making *making, const char *path)
{
    CAU_OWNED char *why = NULL;
    int fd = *path == '\0' || strcmp(path, "none") == 0
                 ? -1
                 : cau_trust_open(path, CAU_TRUST_CALLER, NULL, &why);
    if (fd >= 0) {
        close(fd);
    }
    return why == NULL || cluster_fail(making, CAU_EXIT_INPUT, "%s", why);
}

/* One word of "ssh": an option, or the value of `option` unless that is NULL. */
static bool add_option(struct making *making, size_t place, const char *option, const char *word)
{
    if (option == NULL && (word[0] != '-' || word[1] == '\0' || word[1] == '-')) {
        return cluster_fail(making, CAU_EXIT_INPUT, "ssh[%zu]: must be an option of ssh, is \"%s\"",
                            place, word);
    }
    const char *path = option == NULL              ? NULL
                       : is_path_option(option)    ? word
                       : strcmp(option, "-o") == 0 ? path_in_setting(word)
                                                   : NULL;
    CAU_OWNED char *made = path != NULL && is_relative(path)
                               ? xasprintf("%.*s%s/%s", (int)(path - word), word, making->dir, path)
                               : xstrdup(word);
    const char *config = option == NULL              ? (starts_with(word, "-F") ? word + 2 : "")
                         : strcmp(option, "-F") == 0 ? made
                                                     : "";
    strv_add(&making->options, made);
    return check_config(making, config);
}

static bool read_ssh(struct making *making, const cJSON *list)
{
    const char *option = NULL;
    size_t place = 0;
    JSON_FOR_EACH (at, list) {
        if (json_kind(at) != JSON_STRING) {
            return cluster_fail(making, CAU_EXIT_INPUT, "ssh[%zu]: must be a string, is %s", place,
                                json_kind_name(at));
        }
        const char *word = at->valuestring;
        if (!add_option(making, place, option, word)) {
            return false;
        }
        option = option == NULL && wants_value(word) ? word : NULL;
        place++;
    }
    return option == NULL || cluster_fail(making, CAU_EXIT_INPUT,
                                          "ssh[%zu]: %s needs a value after it", place - 1, option);
}

static bool read_contacts(struct making *making, const cJSON *list)
{
    size_t place = 0;
    JSON_FOR_EACH (at, list) {
        if (json_kind(at) != JSON_STRING || !cluster_is_address(at->valuestring)) {
            return cluster_fail(making, CAU_EXIT_INPUT, "contacts[%zu]: must be an ssh destination",
                                place);
        }
        cluster_add_contact(making, at->valuestring);
        place++;
    }
    return true;
}

static bool read_nodes(struct making *making, const cJSON *object)
{
    JSON_FOR_EACH (at, object) {
        if (json_kind(at) != JSON_STRING || !cluster_is_address(at->valuestring)) {
            return cluster_fail(making, CAU_EXIT_INPUT, "nodes.%s: must be an ssh destination",
                                at->string);
        }
        cluster_add_address(making, at->string, at->valuestring);
    }
    return true;
}

static bool read_version(struct making *making, const cJSON *number)
{
    return number->valuedouble == 1.0 ||
           cluster_fail(making, CAU_EXIT_INPUT, "caucus_cluster: must be 1, is %g",
                        number->valuedouble);
}

static bool read_name(struct making *making, const cJSON *text)
{
    making->cluster->expected_name = xstrdup(text->valuestring);
    return true;
}

static const struct member {
    const char *key;
    enum json_kind kind;
    const char *kind_word;
    bool needed;
    bool (*read)(struct making *making, const cJSON *value);
} members[] = {
    {"caucus_cluster", JSON_NUMBER, "the number 1", true, read_version},
    {"name", JSON_STRING, "a string", false, read_name},
    {"contacts", JSON_ARRAY, "a list", true, read_contacts},
    {"ssh", JSON_ARRAY, "a list", false, read_ssh},
    {"nodes", JSON_OBJECT, "an object", false, read_nodes},
};

static const struct member *find_member(const char *key)
{
    for (size_t i = 0; i < ARRAY_SIZE(members); i++) {
        if (strcmp(members[i].key, key) == 0) {
            return &members[i];
        }
    }
    return NULL;
}

static bool read_members(struct making *making, const cJSON *root)
{
    if (json_kind(root) != JSON_OBJECT) {
        return cluster_fail(making, CAU_EXIT_INPUT, "must be a JSON object");
    }
    JSON_FOR_EACH (at, root) {
        const struct member *member = find_member(at->string);
        if (member == NULL) {
            return cluster_fail(making, CAU_EXIT_INPUT, "%s: is not a valid key in a cluster file",
                                at->string);
        }
        if (json_kind(at) != member->kind) {
            return cluster_fail(making, CAU_EXIT_INPUT, "%s: must be %s, is %s", member->key,
                                member->kind_word, json_kind_name(at));
        }
        if (!member->read(making, at)) {
            return false;
        }
    }
    for (size_t i = 0; i < ARRAY_SIZE(members); i++) {
        if (members[i].needed && json_get(root, members[i].key) == NULL) {
            return cluster_fail(making, CAU_EXIT_INPUT, "%s: is missing, must be %s",
                                members[i].key, members[i].kind_word);
        }
    }
    return making->cluster->contact_count > 0 ||
           cluster_fail(making, CAU_EXIT_INPUT, "contacts: must name at least one node");
}

bool cluster_read_file(struct making *making, const char *path)
{
    size_t size = 0;
    CAU_OWNED char *text = read_file(making, path, &size), *why = NULL;
    if (text == NULL) {
        return false;
    }
    JSON_OWNED *root = json_parse(text, size, &why);
    if (root == NULL && strstr(text, "<cib") != NULL) {
        return cluster_fail(making, CAU_EXIT_INPUT,
                            "%s: is a saved CIB, but a live cluster was expected, such as "
                            "root@node1; `caucus plan` and `caucus capture --cib` read such a file",
                            path);
    }
    if (root == NULL) {
        return cluster_fail(making, CAU_EXIT_INPUT, "%s: %s%s", path, why,
                            memmem(text, size, "caucus_cluster", strlen("caucus_cluster")) != NULL
                                ? ""
                                : "; it is no cluster file: name one node, as in root@node1, or "
                                  "write {\"caucus_cluster\": 1, \"contacts\": [\"root@node1\"]}");
    }
    if (!read_members(making, root)) {
        cau_replace(&making->why, xasprintf("%s: %s", path, making->why));
        return false;
    }
    return true;
}
