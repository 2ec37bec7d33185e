/* See output.h. */
#include "core/driver/output.h"

#include "core/util/file.h"
#include "core/util/json_comments.h"
#include "core/util/sha256.h"
#include "core/util/strv.h"
#include "core/util/text.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <glob.h>
#include <libgen.h>
#include <sys/stat.h>
#include <unistd.h>

#define HEAD_SIZE 16384 /* a signature lies within these first bytes */
#define COPY_MAX  (16u << 20)
#define CHECKSUMS ".checksums" /* lines of sha256sum, for every version of a file that we wrote */

enum file_type {
    PLAIN,
    EDITABLE, /* JSON that is also an input: with comments in it, it is the user's */
    BITMAP,   /* has no text to recognize, so it needs our SVG of the same name */
    DIRECTORY,
};

struct output_file {
    unsigned groups;
    const char *names;         /* shell pattern, with braces */
    const char *signatures[2]; /* shell patterns, of which the contents must match one */
    enum file_type type;
    const char *owner; /* the command whose directory this file identifies, or NULL */
};

static const struct output_file files[] = {
#include "core/driver/output.def"
};

#define FILES_END (files + ARRAY_SIZE(files))

/* Lists the paths in `dir` that have one of the file's names, if it belongs to `groups`. */
static struct strv find_paths(const char *dir, const struct output_file *file, unsigned groups)
{
    struct strv paths = {0};
    if ((file->groups & groups) == 0) {
        return paths;
    }
    CAU_TEXT(pattern);
    for (const char *at = dir; *at != '\0'; at++) {
        cau_text_printf(&pattern, "%s%c", strchr("\\*?[]{},", *at) != NULL ? "\\" : "", *at);
    }
    cau_text_printf(&pattern, "/%s", file->names);
    glob_t found = {0};
    if (glob(pattern.data, GLOB_BRACE, NULL, &found) == GLOB_NOSPACE) {
        abort();
    }
    for (size_t i = 0; i < found.gl_pathc; i++) {
        strv_add(&paths, found.gl_pathv[i]);
    }
    globfree(&found);
    return paths;
}

/* A file whose line ends were converted, as by Git on Windows, is still the same file. */
static char *remove_returns(char *text)
{
    if (text != NULL) {
        char *to = text;
        for (const char *from = text; *from != '\0'; from++) {
            *to = *from;
            to += *from != '\r';
        }
        *to = '\0';
    }
    return text;
}

static bool has_signature(const char *path, const char *signature)
{
    char head[HEAD_SIZE + 1] = "";
    int fd = signature != NULL ? open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC) : -1;
    if (fd < 0) {
        return false;
    }
    ssize_t size = pread(fd, head, HEAD_SIZE, 0);
    close(fd);
    return size > 0 && fnmatch(signature, remove_returns(head), 0) == 0;
}

/* Returns the line of CHECKSUMS for these contents, malloc'd. */
static char *format_checksum(const char *name, const char *text)
{
    char digest[SHA256_HEX_SIZE];
    return xasprintf("%s  %s\n", sha256_hex(text, strlen(text), digest), name);
}

static bool is_edited(const char *path, size_t size)
{
    const char *slash = strrchr(path, '/'), *name = slash != NULL ? slash + 1 : path;
    CAU_OWNED char *list_path = xasprintf("%.*s" CHECKSUMS, (int)(name - path), path);
    CAU_OWNED char *list = remove_returns(cau_read_path(list_path, COPY_MAX, NULL));
    CAU_OWNED char *ending = xasprintf("  %s\n", name);
    if (list == NULL || strstr(list, ending) == NULL) {
        return false;
    }
    CAU_OWNED char *text = remove_returns(cau_read_path(path, size, NULL));
    CAU_OWNED char *line = text != NULL ? format_checksum(name, text) : NULL;
    return line == NULL || strstr(list, line) == NULL;
}

int cau_output_write_editable(const char *dir, const char *name, const char *text)
{
    CAU_OWNED char *path = xasprintf("%s/%s", dir, name);
    CAU_OWNED char *list_path = xasprintf("%s/" CHECKSUMS, dir);
    CAU_OWNED char *list = remove_returns(cau_read_path(list_path, COPY_MAX, NULL));
    CAU_OWNED char *line = format_checksum(name, text);
    if (list == NULL || strstr(list, line) == NULL) {
        cau_replace(&list, xasprintf("%s%s", list != NULL ? list : "", line));
        int rc = cau_file_replace(list_path, 0644, list, strlen(list));
        if (rc != 0) {
            return rc;
        }
    }
    return cau_file_replace(path, 0644, text, strlen(text));
}

/* Returns why `path` must not be replaced, or NULL. An empty file has nothing to lose, and an
 * interrupted command may leave one. */
static const char *reason_to_keep(const char *path, const struct output_file *file)
{
    static const char foreign[] = "was not written by this command";
    struct stat status;
    if (lstat(path, &status) != 0) {
        return NULL;
    }
    if (S_ISLNK(status.st_mode)) {
        return "is a symbolic link";
    }
    if (file->type == DIRECTORY || !S_ISREG(status.st_mode)) {
        return file->type == DIRECTORY && S_ISDIR(status.st_mode) ? NULL : foreign;
    }
    if (status.st_size == 0) {
        return NULL;
    }
    if (file->type == EDITABLE) {
        CAU_OWNED char *text = cau_read_path(path, (size_t)status.st_size, NULL);
        if (text != NULL && json_has_comments(text)) {
            return "has comments";
        }
    }
    if (file->type == BITMAP) {
        CAU_OWNED char *svg = xasprintf("%.*ssvg", (int)(strlen(path) - strlen("png")), path);
        if (!has_signature(svg, CHART) && !has_signature(svg, OLD_CHART)) {
            return foreign;
        }
    }
    bool ours =
        has_signature(path, file->signatures[0]) || has_signature(path, file->signatures[1]);
    return !ours ? foreign : is_edited(path, (size_t)status.st_size) ? "was edited" : NULL;
}

static char *format_refusal(const char *path, const char *reason)
{
    return xasprintf("%s: %s, so it is not replaced; move it, or write somewhere else", path,
                     reason);
}

static bool is_same_file(const char *path, const char *input)
{
    struct stat a, b;
    return input != NULL && stat(path, &a) == 0 && S_ISREG(a.st_mode) &&
           (streq(input, "-") ? fstat(STDIN_FILENO, &b) : stat(input, &b)) == 0 &&
           a.st_dev == b.st_dev && a.st_ino == b.st_ino;
}

static bool has_results_of(const char *dir, const char *command)
{
    for (const struct output_file *file = files; file < FILES_END; file++) {
        CAU_OWNED char *path = xasprintf("%s/%s", dir, file->names);
        if (streq(file->owner, command) && has_signature(path, file->signatures[0])) {
            return true;
        }
    }
    return false;
}

/* Recognizes what a command leaves if it is killed while writing its first file: the temporary file
 * of cau_file_replace, or the subdirectory for it. */
static bool is_leftover(const char *name, const char *command)
{
    CAU_OWNED char *subdirectory = xasprintf("%s/", name);
    for (const struct output_file *file = files; file < FILES_END; file++) {
        CAU_OWNED char *temporary = xasprintf("%s.??????", file->names);
        if (streq(file->owner, command) &&
            (fnmatch(temporary, name, 0) == 0 || starts_with(file->names, subdirectory))) {
            return true;
        }
    }
    return false;
}

char *cau_output_check_owner(const char *dir, const char *command)
{
    DIR *stream = opendir(dir);
    if (stream == NULL) {
        return errno == ENOENT ? NULL : xasprintf("%s: %s", dir, strerror(errno));
    }
    bool empty = true;
    for (const struct dirent *entry; empty && (entry = readdir(stream)) != NULL;) {
        const char *name = entry->d_name;
        empty = streq(name, ".") || streq(name, "..") || is_leftover(name, command);
    }
    closedir(stream);
    if (has_results_of(dir, "run")) {
        return format_refusal(dir, "is the record of a real run");
    }
    if (empty || has_results_of(dir, command)) {
        return NULL;
    }
    return xasprintf("%s: must be new, empty, or contain earlier results of %s", dir, command);
}

char *cau_output_check_files(const char *dir, unsigned groups, const char *input)
{
    for (const struct output_file *file = files; file < FILES_END; file++) {
        STRV paths = find_paths(dir, file, groups);
        for (uint32_t i = 0; i < paths.count; i++) {
            const char *path = paths.list[i];
            const char *reason = is_same_file(path, input) ? "is an input of this command"
                                                           : reason_to_keep(path, file);
            if (reason != NULL) {
                return format_refusal(path, reason);
            }
        }
    }
    return NULL;
}

char *cau_output_check_file(const char *path, const char *signature)
{
    const char *reason = reason_to_keep(path, &(struct output_file){.signatures = {signature}});
    return reason != NULL ? format_refusal(path, reason) : NULL;
}

char *cau_output_check_unedited(const char *path, const char *copy, const char *input)
{
    CAU_OWNED char *written = cau_read_path(copy, COPY_MAX, NULL);
    if (written == NULL || access(path, F_OK) != 0 || is_same_file(path, input)) {
        return NULL;
    }
    CAU_OWNED char *now = cau_read_path(path, COPY_MAX, NULL);
    return streq(now, written) ? NULL : format_refusal(path, "was edited");
}

static bool is_file_of_run(const char *path, const char *dir)
{
    for (const struct output_file *file = files; file < FILES_END; file++) {
        STRV paths =
            find_paths(dir, file, CAU_OUTPUT_MANIFEST | CAU_OUTPUT_RUN_DATA | CAU_OUTPUT_REAL_RUN);
        for (uint32_t i = 0; i < paths.count; i++) {
            if (is_same_file(paths.list[i], path)) {
                return true;
            }
        }
    }
    return false;
}

char *cau_output_check_named(const char *path, const char *const *inputs, size_t input_count)
{
    CAU_OWNED char *target = path != NULL ? realpath(path, NULL) : NULL;
    if (target == NULL) {
        return NULL;
    }
    for (size_t i = 0; i < input_count; i++) {
        if (inputs[i] != NULL &&
            (is_same_file(target, inputs[i]) || is_file_of_run(target, inputs[i]))) {
            return format_refusal(path, "is an input of this command");
        }
    }
    CAU_OWNED char *copy = xstrdup(target);
    const char *parent = dirname(copy);
    if (has_results_of(parent, "run") && is_file_of_run(target, parent)) {
        return format_refusal(path, "belongs to the record of a real run");
    }
    return NULL;
}

int cau_output_write_named(const char *path, const char *text)
{
    struct stat status;
    if (streq(path, "/dev/stdout")) { /* a link, which may lead to a regular file */
        return fputs(text, stdout) < 0 ? -errno : 0;
    }
    if (stat(path, &status) != 0 || S_ISREG(status.st_mode)) {
        return cau_file_replace(path, 0644, text, strlen(text));
    }
    if (S_ISBLK(status.st_mode)) {
        return -EINVAL;
    }
    int fd = open(path, O_WRONLY | O_CLOEXEC);
    if (fd < 0) {
        return -errno;
    }
    int rc = cau_write_all(fd, text, strlen(text));
    close(fd);
    return rc;
}

void cau_output_remove(const char *dir, unsigned groups)
{
    for (const struct output_file *file = files; file < FILES_END; file++) {
        STRV paths = find_paths(dir, file, groups);
        for (uint32_t i = 0; i < paths.count; i++) {
            if (reason_to_keep(paths.list[i], file) == NULL) {
                remove(paths.list[i]); /* a directory stays unless it is empty */
            }
        }
    }
}
