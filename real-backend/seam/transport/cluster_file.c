/* A cluster file: JSON that says how a cluster's nodes are reached (real-backend/README.md,
 * "CLUSTER").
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
                     cau_sentence("%s: must be a cluster file, is %s", path,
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
        cluster_fail(making, CAU_EXIT_INPUT, cau_sentence("%s: cannot be read: %s", path, what));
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
            cau_sentence("ssh[%zu]: must be an option of ssh, is \"%s\"", place, word));
    }
    const char *path = option == NULL              ? NULL
                       : is_path_option(option)    ? word
                       : strcmp(option, "-o") == 0 ? path_in_setting(word)
                                                   : NULL;
    CAU_OWNED char *made =
        path != NULL && is_relative(path)
            ? cau_sentence("%.*s%s/%s", (int)(path - word), word, making->dir, path)
            : strdup(word);
    const char *config = option == NULL              ? (strncmp(word, "-F", 2) == 0 ? word + 2 : "")
                         : strcmp(option, "-F") == 0 ? made
                                                     : "";
    return made == NULL ? cluster_no_memory(making)
                        : check_config(making, config) && cluster_add_option(making, made);
}

static bool read_ssh(struct making *making, const struct scn_json *list)
{
    const char *option = NULL;
    size_t place = 0;
    for (const struct scn_json *at = scn_json_first(list); at != NULL; at = scn_json_next(at)) {
        if (scn_json_kind(at) != SCN_JSON_TEXT) {
            return cluster_fail(
                making, CAU_EXIT_INPUT,
                cau_sentence("ssh[%zu]: must be a text, is %s", place, scn_json_kind_word(at)));
        }
        const char *word = scn_json_text(at);
        if (!add_option(making, place, option, word)) {
            return false;
        }
        option = option == NULL && wants_value(word) ? word : NULL;
        place++;
    }
    return option == NULL ||
           cluster_fail(making, CAU_EXIT_INPUT,
                        cau_sentence("ssh[%zu]: %s needs a value after it", place - 1, option));
}

static bool read_contacts(struct making *making, const struct scn_json *list)
{
    size_t place = 0;
    for (const struct scn_json *at = scn_json_first(list); at != NULL; at = scn_json_next(at)) {
        if (scn_json_kind(at) != SCN_JSON_TEXT || !cluster_is_address(scn_json_text(at))) {
            return cluster_fail(making, CAU_EXIT_INPUT,
                                cau_sentence("contacts[%zu]: must be an ssh destination", place));
        }
        if (!cluster_add_contact(making, scn_json_text(at))) {
            return false;
        }
        place++;
    }
    return true;
}

static bool read_nodes(struct making *making, const struct scn_json *object)
{
    for (const struct scn_json *at = scn_json_first(object); at != NULL; at = scn_json_next(at)) {
        if (scn_json_kind(at) != SCN_JSON_TEXT || !cluster_is_address(scn_json_text(at))) {
            return cluster_fail(
                making, CAU_EXIT_INPUT,
                cau_sentence("nodes.%s: must be an ssh destination", scn_json_key(at)));
        }
        if (!cluster_add_address(making, scn_json_key(at), scn_json_text(at))) {
            return false;
        }
    }
    return true;
}

static bool read_version(struct making *making, const struct scn_json *number)
{
    (void)making;
    return scn_json_number(number) == 1.0 ||
           cluster_fail(making, CAU_EXIT_INPUT,
                        cau_sentence("caucus_cluster: must be 1, is %g", scn_json_number(number)));
}

static bool read_name(struct making *making, const struct scn_json *text)
{
    making->cluster->expected_name = strdup(scn_json_text(text));
    return making->cluster->expected_name != NULL || cluster_no_memory(making);
}

static const struct member {
    const char *key;
    enum scn_json_kind kind;
    const char *kind_word;
    bool needed;
    bool (*read)(struct making *making, const struct scn_json *value);
} members[] = {
    {"caucus_cluster", SCN_JSON_NUMBER, "the number 1", true, read_version},
    {"name", SCN_JSON_TEXT, "a text", false, read_name},
    {"contacts", SCN_JSON_LIST, "a list", true, read_contacts},
    {"ssh", SCN_JSON_LIST, "a list", false, read_ssh},
    {"nodes", SCN_JSON_OBJECT, "an object", false, read_nodes},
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

static bool read_members(struct making *making, const struct scn_json *root)
{
    if (scn_json_kind(root) != SCN_JSON_OBJECT) {
        return cluster_fail(making, CAU_EXIT_INPUT, cau_sentence("must be a JSON object"));
    }
    for (const struct scn_json *at = scn_json_first(root); at != NULL; at = scn_json_next(at)) {
        const struct member *member = find_member(scn_json_key(at));
        if (member == NULL) {
            return cluster_fail(
                making, CAU_EXIT_INPUT,
                cau_sentence("%s: is not a member of a cluster file", scn_json_key(at)));
        }
        if (scn_json_kind(at) != member->kind) {
            return cluster_fail(making, CAU_EXIT_INPUT,
                                cau_sentence("%s: must be %s, is %s", member->key,
                                             member->kind_word, scn_json_kind_word(at)));
        }
        if (!member->read(making, at)) {
            return false;
        }
    }
    for (size_t i = 0; i < MEMBERS; i++) {
        if (members[i].needed && scn_json_get(root, members[i].key) == NULL) {
            return cluster_fail(
                making, CAU_EXIT_INPUT,
                cau_sentence("%s: is missing, must be %s", members[i].key, members[i].kind_word));
        }
    }
    return making->cluster->contact_count > 0 ||
           cluster_fail(making, CAU_EXIT_INPUT,
                        cau_sentence("contacts: must name at least one node"));
}

/* Puts the file's name before a complaint about what is in it. */
static void blame(struct making *making, const char *path)
{
    if (making->rc != 0 && making->why != NULL) {
        char *longer = cau_sentence("%s: %s", path, making->why);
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
    struct scn_json *root = making->dir == NULL ? NULL : scn_json_parse(text, size, &why);
    if (root == NULL) {
        cluster_fail(making, CAU_EXIT_INPUT, why);
    } else {
        read_members(making, root);
    }
    blame(making, path);
    scn_json_free(root);
    free(text);
    return making->rc == 0;
}
