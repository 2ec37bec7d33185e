/* A cluster file: JSON that says how a cluster's nodes are reached (real-backend/ACCESS.md,
 * "Addresses and jump hosts").
 *
 * It can name options of ssh, and with them programs, so only one that nobody else can change is
 * read; the same goes for the ssh configuration that it names. */
#include "real-backend/seam/cluster_making.h"

#include "core/driver/exit.h"
#include "core/util/file.h"
#include "core/util/json.h"
#include "core/util/owned.h"
#include "core/util/trust.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define FILE_MAX (1u << 20)

/* ---- the file ---- */

/* The file's text; its folder, without links, becomes what relative paths count from. */
static char *read_file(struct making *making, const char *path, size_t *ret_size)
{
    char *why = NULL;
    struct stat about;
    if (stat(path, &about) == 0 && !S_ISREG(about.st_mode)) {
        cluster_fail(making, CAU_EXIT_INPUT,
                     xasprintf("%s: must be a cluster file, is %s", path,
                               S_ISDIR(about.st_mode) ? "a folder" : "none"));
        return NULL;
    }
    int fd = cau_trust_open(path, CAU_TRUST_CALLER, &making->dir, &why);
    if (fd < 0) {
        cluster_fail(making, CAU_EXIT_INPUT, why);
        return NULL;
    }
    size_t size = 0;
    char *text = cau_read_all(fd, FILE_MAX, &size);
    if (text == NULL || size > FILE_MAX) {
        bool large = text != NULL || errno == EFBIG;
        const char *what = large ? "it is larger than 1 MiB" : strerror(errno);
        cluster_fail(making, CAU_EXIT_INPUT, xasprintf("%s: cannot be read: %s", path, what));
        cau_replace(&text, NULL);
    }
    close(fd);
    if (making->dir != NULL) {
        *strrchr(making->dir, '/') = '\0';
    }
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
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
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
    char *why = NULL;
    int fd = *path == '\0' || strcmp(path, "none") == 0
                 ? -1
                 : cau_trust_open(path, CAU_TRUST_CALLER, NULL, &why);
    if (fd >= 0) {
        close(fd);
    }
    return why == NULL || cluster_fail(making, CAU_EXIT_INPUT, why);
}

/* One word of "ssh": an option, or the value of `option` unless that is NULL. */
static bool add_option(struct making *making, size_t place, const char *option, const char *word)
{
    if (option == NULL && (word[0] != '-' || word[1] == '\0' || word[1] == '-')) {
        return cluster_fail(
            making, CAU_EXIT_INPUT,
            xasprintf("ssh[%zu]: must be an option of ssh, is \"%s\"", place, word));
    }
    const char *path = option == NULL              ? NULL
                       : is_path_option(option)    ? word
                       : strcmp(option, "-o") == 0 ? path_in_setting(word)
                                                   : NULL;
    CAU_OWNED char *made = path != NULL && is_relative(path)
                               ? xasprintf("%.*s%s/%s", (int)(path - word), word, making->dir, path)
                               : xstrdup(word);
    const char *config = option == NULL              ? (strncmp(word, "-F", 2) == 0 ? word + 2 : "")
                         : strcmp(option, "-F") == 0 ? made
                                                     : "";
    return made == NULL ? cluster_no_memory(making)
                        : check_config(making, config) && cluster_add_option(making, made);
}

static bool read_ssh(struct making *making, const cJSON *list)
{
    const char *option = NULL;
    size_t place = 0;
    JSON_FOR_EACH (at, list) {
        if (json_kind(at) != JSON_STRING) {
            return cluster_fail(
                making, CAU_EXIT_INPUT,
                xasprintf("ssh[%zu]: must be a text, is %s", place, json_kind_name(at)));
        }
        const char *word = at->valuestring;
        if (!add_option(making, place, option, word)) {
            return false;
        }
        option = option == NULL && wants_value(word) ? word : NULL;
        place++;
    }
    return option == NULL ||
           cluster_fail(making, CAU_EXIT_INPUT,
                        xasprintf("ssh[%zu]: %s needs a value after it", place - 1, option));
}

static bool read_contacts(struct making *making, const cJSON *list)
{
    size_t place = 0;
    JSON_FOR_EACH (at, list) {
        if (json_kind(at) != JSON_STRING || !cluster_is_address(at->valuestring)) {
            return cluster_fail(making, CAU_EXIT_INPUT,
                                xasprintf("contacts[%zu]: must be an ssh destination", place));
        }
        if (!cluster_add_contact(making, at->valuestring)) {
            return false;
        }
        place++;
    }
    return true;
}

static bool read_nodes(struct making *making, const cJSON *object)
{
    JSON_FOR_EACH (at, object) {
        if (json_kind(at) != JSON_STRING || !cluster_is_address(at->valuestring)) {
            return cluster_fail(making, CAU_EXIT_INPUT,
                                xasprintf("nodes.%s: must be an ssh destination", at->string));
        }
        if (!cluster_add_address(making, at->string, at->valuestring)) {
            return false;
        }
    }
    return true;
}

static bool read_version(struct making *making, const cJSON *number)
{
    (void)making;
    return number->valuedouble == 1.0 ||
           cluster_fail(making, CAU_EXIT_INPUT,
                        xasprintf("caucus_cluster: must be 1, is %g", number->valuedouble));
}

static bool read_name(struct making *making, const cJSON *text)
{
    making->cluster->expected_name = xstrdup(text->valuestring);
    return making->cluster->expected_name != NULL || cluster_no_memory(making);
}

static const struct member {
    const char *key;
    enum json_kind kind;
    const char *kind_word;
    bool needed;
    bool (*read)(struct making *making, const cJSON *value);
} members[] = {
    {"caucus_cluster", JSON_NUMBER, "the number 1", true, read_version},
    {"name", JSON_STRING, "a text", false, read_name},
    {"contacts", JSON_ARRAY, "a list", true, read_contacts},
    {"ssh", JSON_ARRAY, "a list", false, read_ssh},
    {"nodes", JSON_OBJECT, "an object", false, read_nodes},
};
#define MEMBERS (sizeof members / sizeof members[0])

static const struct member *find_member(const char *key)
{
    for (size_t i = 0; i < MEMBERS; i++) {
        if (strcmp(members[i].key, key) == 0) {
            return &members[i];
        }
    }
    return NULL;
}

static bool read_members(struct making *making, const cJSON *root)
{
    if (json_kind(root) != JSON_OBJECT) {
        return cluster_fail(making, CAU_EXIT_INPUT, xasprintf("must be a JSON object"));
    }
    JSON_FOR_EACH (at, root) {
        const struct member *member = find_member(at->string);
        if (member == NULL) {
            return cluster_fail(making, CAU_EXIT_INPUT,
                                xasprintf("%s: is not a member of a cluster file", at->string));
        }
        if (json_kind(at) != member->kind) {
            return cluster_fail(making, CAU_EXIT_INPUT,
                                xasprintf("%s: must be %s, is %s", member->key, member->kind_word,
                                          json_kind_name(at)));
        }
        if (!member->read(making, at)) {
            return false;
        }
    }
    for (size_t i = 0; i < MEMBERS; i++) {
        if (members[i].needed && json_get(root, members[i].key) == NULL) {
            return cluster_fail(
                making, CAU_EXIT_INPUT,
                xasprintf("%s: is missing, must be %s", members[i].key, members[i].kind_word));
        }
    }
    return making->cluster->contact_count > 0 ||
           cluster_fail(making, CAU_EXIT_INPUT, xasprintf("contacts: must name at least one node"));
}

/* Puts the file's name before a complaint about what is in it. */
static void blame(struct making *making, const char *path)
{
    if (making->rc != 0 && making->why != NULL) {
        char *longer = xasprintf("%s: %s", path, making->why);
        cau_replace(&making->why, longer);
    }
}

bool cluster_read_file(struct making *making, const char *path)
{
    size_t size = 0;
    char *text = read_file(making, path, &size), *why = NULL;
    if (text == NULL) {
        return false;
    }
    cJSON *root = making->dir == NULL ? NULL : json_parse(text, size, &why);
    if (root == NULL) {
        cluster_fail(making, CAU_EXIT_INPUT, why);
    } else {
        read_members(making, root);
    }
    blame(making, path);
    cJSON_Delete(root);
    free(text);
    return making->rc == 0;
}
