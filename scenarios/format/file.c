/* See file.h; and scenarios and profiles in files. */
#define _GNU_SOURCE 1
#include "scenarios/format/file.h"

#include "core/util/decode.h"
#include "core/util/text.h"
#include "scenarios/format/clixml.h"
#include "scenarios/format/profile.h"
#include "scenarios/format/read.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define FILE_MAX ((size_t)256 << 20) /* bytes: no sane file, but an end to /dev/zero */

/* Puts "PATH: " before a sentence about the file's text, not before one about what is said over
 * it: that one is gone, or another one, when the text is read alone. */
static char *blame(const char *path, const char *text, size_t size, char *sentence)
{
    char *alone = NULL, *blaming = NULL;

    scenario_free(scenario_read(text, size, NULL, &alone));
    if (sentence && alone && strcmp(sentence, alone) == 0 &&
        asprintf(&blaming, "%s: %s", scn_file_name(path), sentence) >= 0) {
        free(sentence);
        sentence = blaming;
    }
    free(alone);
    return sentence;
}

const char *scn_file_name(const char *path)
{
    return strcmp(path, "-") == 0 ? "standard input" : path;
}

/* All bytes of a file, malloc'd; NULL with errno. */
static char *read_bytes(FILE *file, size_t *ret_size)
{
    char *text = NULL, buf[65536];
    FILE *copy = open_memstream(&text, ret_size);
    size_t n, total = 0;
    int error = ENOMEM;

    if (copy) {
        while (total <= FILE_MAX && (n = fread(buf, 1, sizeof buf, file)) > 0) {
            total += fwrite(buf, 1, n, copy);
        }
        error = ferror(file) ? errno : total > FILE_MAX ? EFBIG : 0;
        if (fclose(copy) != 0) {
            error = ENOMEM;
        }
    }
    if (error == 0 && text) {
        return text;
    }
    free(text);
    errno = error;
    return NULL;
}

/* Standard input can be read once, and who reads a scenario may come back to it. */
static const char *read_input(size_t *ret_size)
{
    static char *text;
    static size_t size;

    if (!text) {
        text = read_bytes(stdin, &size);
    }
    *ret_size = size;
    return text;
}

char *scn_read_text(const char *path, size_t *ret_size, char **reterr_why)
{
    bool input = strcmp(path, "-") == 0;
    FILE *file = input ? NULL : fopen(path, "re");
    char *bytes = file ? read_bytes(file, ret_size) : NULL, *ret = NULL;
    const char *text = input ? read_input(ret_size) : bytes;
    int error = errno;

    *reterr_why = NULL;
    if (file) {
        fclose(file);
    }
    if (text && scn_is_xml(text, *ret_size)) {
        ret = xmalloc(*ret_size + 1);
        if (ret) {
            memcpy(ret, text, *ret_size + 1);
        }
    } else if (text) {
        ret = cau_decode(text, *ret_size, ret_size);
    } else if (error == EFBIG) {
        *reterr_why = xasprintf("%s: File too large: exceeds the limit of %zu MiB",
                                scn_file_name(path), FILE_MAX >> 20);
    } else {
        *reterr_why = xasprintf("%s: %s", scn_file_name(path), strerror(error));
    }
    free(bytes);
    return ret;
}

struct scenario *scenario_read_file(const char *path, const struct scenario_over *over,
                                    char **reterr_why)
{
    size_t size = 0;
    char *text = scn_read_text(path, &size, reterr_why);
    struct scenario *scenario = text ? scenario_read(text, size, over, reterr_why) : NULL;

    if (text && !scenario) {
        *reterr_why = blame(path, text, size, *reterr_why);
    }
    free(text);
    return scenario;
}

int scenario_profile_read(const char *path, struct cau_options *options, char **reterr_why)
{
    struct scn_reader reader = {0};
    cJSON *json = NULL;
    size_t size = 0;
    char *text = scn_read_text(path, &size, reterr_why);

    if (!text) {
        return -EINVAL;
    }
    if (scn_is_xml(text, size)) {
        char *translated = scn_clixml_to_json(text, size, &reader.why);

        free(text);
        text = translated;
        size = text ? strlen(text) : 0;
    }
    json = text ? json_parse(text, size, &reader.why) : NULL;
    free(text);
    reader.failed = !json;
    if (json) {
        struct scn_at top = {.json = json};

        cau_options_begin_layer(options);
        scn_read_options(&reader, &top, options);
    }
    cJSON_Delete(json);
    if (!reader.failed) {
        return 0;
    }
    if (!reader.why || asprintf(reterr_why, "%s: %s", scn_file_name(path), reader.why) < 0) {
        *reterr_why = NULL;
    }
    free(reader.why);
    return -EINVAL;
}
