/* See file.h; and scenarios and profiles in files. */
#include "scenarios/format/file.h"

#include "core/util/decode.h"
#include "core/util/file.h"
#include "core/util/strv.h"
#include "scenarios/format/clixml.h"
#include "scenarios/format/profile.h"
#include "scenarios/format/read.h"

#include <errno.h>
#include <libgen.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#define FILE_MAX ((size_t)256 << 20) /* bytes: no sane file, but an end to /dev/zero */

const char *scn_file_name(const char *path)
{
    return strcmp(path, "-") == 0 ? "standard input" : path;
}

/* Standard input can be read only once, but a scenario may be read several times. */
static char *read_input(size_t *ret_size)
{
    static char *text;
    static size_t size;

    if (!text) {
        text = cau_read_all(STDIN_FILENO, FILE_MAX, &size);
    }
    *ret_size = size;
    return text ? xmemdup(text, size + 1, 1) : NULL;
}

static bool is_file(const char *path)
{
    struct stat about;

    return stat(path, &about) == 0 && !S_ISDIR(about.st_mode);
}

/* Returns the path of a shipped scenario in `directory` or one of its subdirectories, or NULL. */
static char *find_shipped(const char *directory, const char *name)
{
    static const char *const parts[] = {"", "testbed/", "cases/", "rare/"};

    for (size_t i = 0; directory && i < ARRAY_SIZE(parts); i++) {
        char *path = xasprintf("%s/%s%s", directory, parts[i], name);

        if (is_file(path)) {
            return path;
        }
        free(path);
    }
    return NULL;
}

/* Version 0.1.0 had all its scenarios directly in scenarios/. Those paths keep working. */
static char *find_moved(const char *path)
{
    const char *slash = strrchr(path, '/');
    CAU_OWNED char *directory = xstrndup(path, slash ? (size_t)(slash - path) : 0);

    return ends_with(directory, "scenarios") && !is_file(path) ? find_shipped(directory, slash + 1)
                                                               : NULL;
}

char *scn_examples_directory(void)
{
    CAU_OWNED char *beside = cau_beside("../share/caucus/scenarios");

    return xstrdup(beside && access(beside, F_OK) == 0 ? beside : CAUCUS_EXAMPLES);
}

/* A name without a directory that is not a file means NAME.json, here or among the examples. */
static char *find_example(const char *name)
{
    if (strchr(name, '/') || streq(name, "-") || is_file(name)) {
        return NULL;
    }
    CAU_OWNED char *file = xasprintf("%s%s", name, ends_with(name, ".json") ? "" : ".json");
    CAU_OWNED char *examples = scn_examples_directory();
    char *path = is_file(file) ? xstrdup(file) : find_shipped(examples, file);

    if (!path) {
        path = find_shipped(CAUCUS_EXAMPLES, file);
    }
    if (path && streq(name, file)) { /* the user may have meant a file of their own */
        fprintf(stderr, "caucus: %s is not in this directory; using the example of that name\n",
                name);
    }
    return path;
}

char *scn_read_text(const char *path, size_t *ret_size, char **reterr_why)
{
    CAU_OWNED char *moved = find_moved(path);
    CAU_OWNED char *bytes = streq(path, "-")
                                ? read_input(ret_size)
                                : cau_read_path(moved ? moved : path, FILE_MAX, ret_size);

    if (bytes ? *ret_size > FILE_MAX : errno == EFBIG) {
        *reterr_why = xasprintf("%s: File too large: exceeds the limit of %zu MiB",
                                scn_file_name(path), FILE_MAX >> 20);
        return NULL;
    }
    if (!bytes) {
        *reterr_why = xasprintf("%s: %s", scn_file_name(path), strerror(errno));
        return NULL;
    }
    *reterr_why = NULL;
    return scn_is_xml(bytes, *ret_size) ? xmemdup(bytes, *ret_size + 1, 1)
                                        : cau_decode(bytes, *ret_size, ret_size);
}

bool scn_is_saved_configuration(const char *path)
{
    struct stat about;
    char head[256];

    if (ends_with(path, ".json") || streq(path, "-") || stat(path, &about) != 0 ||
        !S_ISREG(about.st_mode)) {
        return false;
    }
    FILE *file = fopen(path, "re");
    if (!file) {
        return false;
    }
    size_t size = fread(head, 1, sizeof head, file);
    fclose(file);
    CAU_OWNED char *text = xcheck(cau_decode(head, size, &size));

    /* A comment is "//" or starts with "/" and a star; a tar file may start with any path. */
    const char *start = text + strspn(text, " \t\r\n");
    return *start != '\0' && *start != '{' && !starts_with(start, "//") &&
           !starts_with(start, "/*") && strstr(start, "<platform") == NULL;
}

/* Text from a pipe or from standard input has no directory of its own. */
static char *directory_of(const char *path)
{
    struct stat about;
    CAU_OWNED char *copy = xstrdup(path);
    bool regular = !streq(path, "-") && !starts_with(path, "/dev/std") && stat(path, &about) == 0 &&
                   S_ISREG(about.st_mode);

    return xstrdup(regular ? dirname(copy) : ".");
}

char *scn_read_scenario_text(const char *path, size_t *ret_size, char **ret_directory,
                             char **reterr_why)
{
    CAU_OWNED char *example = find_example(path);
    char *text = scn_read_text(example ? example : path, ret_size, reterr_why);

    *ret_directory = directory_of(example ? example : path);
    if (!text && !example && !strpbrk(path, "/.") && access(path, F_OK) != 0 && !streq(path, "-")) {
        cau_replace(reterr_why,
                    xasprintf("%s: no such file or example; see `caucus scenario list`", path));
    }
    if (text && scn_is_xml(text, *ret_size)) {
        const char *hint =
            strstr(text, "<platform") ? "; a scenario names a SimGrid platform in platform.file"
            : scn_is_saved_configuration(path)
                ? ""
                : "; a CIB must be in a regular file whose name does not end in .json";

        cau_replace(&text, NULL);
        *reterr_why = xasprintf("%s: is XML, but a scenario is JSON%s", scn_file_name(path), hint);
    }
    return text;
}

struct scenario *scenario_read_file(const char *path, const struct scenario_over *over,
                                    char **reterr_why)
{
    size_t size = 0;
    CAU_OWNED char *directory = NULL;
    CAU_OWNED char *text = scn_read_scenario_text(path, &size, &directory, reterr_why);
    struct scenario_over all = over ? *over : (struct scenario_over){0};

    all.directory = directory;
    struct scenario *scenario = text ? scenario_read(text, size, &all, reterr_why) : NULL;

    if (text && !scenario) {
        /* The file is named only if it is wrong by itself, without the overrides. */
        CAU_OWNED char *alone = NULL;

        scenario_free(
            scenario_read(text, size, &(struct scenario_over){.directory = directory}, &alone));
        if (alone && streq(*reterr_why, alone)) {
            cau_replace(reterr_why, xasprintf("%s: %s", scn_file_name(path), alone));
        }
    }
    return scenario;
}

int scenario_profile_parse(const char *text, size_t size, struct cau_options *options,
                           char **reterr_why)
{
    struct scn_reader reader = {0};
    JSON_OWNED *json = json_parse(text, size, &reader.why);

    if (json_get(json, "caucus") && json_get(json, "nodes")) {
        *reterr_why = xstrdup(SCENARIO_NOT_A_PROFILE);
        return -EINVAL;
    }
    if (json) {
        cau_options_begin_layer(options);
        scn_read_options(&reader, &(struct scn_at){.json = json}, options);
    }
    *reterr_why = reader.why;
    return json && !reader.failed ? 0 : -EINVAL;
}

int scenario_profile_read(const char *path, struct cau_options *options, char **reterr_why)
{
    size_t size = 0;
    CAU_OWNED char *why = NULL, *text = scn_read_text(path, &size, reterr_why);

    if (!text) {
        return -EINVAL;
    }
    if (scn_is_xml(text, size)) {
        cau_replace(&text, scn_clixml_to_json(text, size, &why));
        size = text ? strlen(text) : 0;
    }
    if (text && scenario_profile_parse(text, size, options, &why) == 0) {
        return 0;
    }
    *reterr_why = xasprintf("%s: %s", scn_file_name(path), why);
    return -EINVAL;
}
