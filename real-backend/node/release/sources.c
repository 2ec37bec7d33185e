/* See sources.h. In both forms of sources.list(5) a suite is a word of its own. */
#include "real-backend/node/release/sources.h"

#include "core/util/file.h"
#include "real-backend/node/base/job.h"

#include <errno.h>
#include <glob.h>
#include <sys/stat.h>
#include <unistd.h>

#define OWN    "/etc/apt"
#define FILES  "/sources.list{,.d/*.list,.d/*.sources}"
#define BLANKS " \t\r\n"

/* "bookworm", "bookworm-security" or "bookworm/updates". */
static bool is_suite_of(const char *word, const char *release)
{
    return starts_with(word, release) && strchr("-/" BLANKS, word[strlen(release)]) != NULL;
}

/* Sets `*named` if the new text has a suite of `to`. */
static char *moved(const char *old, const char *from, const char *to, bool *named)
{
    CAU_TEXT(text);
    while (*old != '\0') {
        *named = *named || is_suite_of(old, from) || is_suite_of(old, to);
        if (is_suite_of(old, from)) {
            cau_text_say(&text, to);
            old += strlen(from);
        }
        size_t size = strcspn(old, *old == '#' ? "\n" : BLANKS);
        size += strspn(old + size, BLANKS);
        cau_text_add(&text, old, size);
        old += size;
    }
    return cau_text_take(&text);
}

static char *failure(const char *path, int error)
{
    return error == 0 ? NULL : xasprintf("%s: %s", path, strerror(error));
}

/* With the permissions of the file `like`: a source may hold a password. */
static char *put(const char *path, const char *text, const char *like)
{
    struct stat about;
    if (stat(like, &about) != 0) {
        return failure(like, errno);
    }
    return failure(path, -cau_file_replace(path, about.st_mode & 0777, text, strlen(text)));
}

static void empty_draft(void)
{
    static const char *const folders[] = {SOURCES_DRAFT, SOURCES_DRAFT "/sources.list.d",
                                          SOURCES_DRAFT "/lists", SOURCES_DRAFT "/lists/partial"};
    CAU_AT_END(globfree) glob_t files = {0};
    for (size_t i = 0; i < ARRAY_SIZE(folders); i++) {
        mkdir(folders[i], 0755);
    }
    glob(SOURCES_DRAFT FILES, GLOB_BRACE, NULL, &files);
    for (size_t i = 0; i < files.gl_pathc; i++) {
        unlink(files.gl_pathv[i]);
    }
}

static char *move_all(const char *from, const char *to, bool draft)
{
    CAU_AT_END(globfree) glob_t files = {0};
    char *why = NULL;
    bool named = false;
    glob(OWN FILES, GLOB_BRACE, NULL, &files);
    for (size_t i = 0; why == NULL && i < files.gl_pathc; i++) {
        const char *path = files.gl_pathv[i];
        CAU_OWNED char *old = cau_read_path(path, NODE_OUTPUT_MAX, NULL);
        if (old == NULL) {
            return failure(path, errno);
        }
        CAU_OWNED char *text = moved(old, from, to, &named);
        if (draft) {
            CAU_OWNED char *copy = xasprintf(SOURCES_DRAFT "%s", path + strlen(OWN));
            why = put(copy, text, path);
        } else if (strcmp(old, text) != 0) {
            CAU_OWNED char *kept = xasprintf("%s.%s.orig", path, from);
            why = put(kept, old, path);
            why = why != NULL ? why : put(path, text, path);
        }
    }
    return why != NULL || named ? why
                                : xasprintf("no source in " OWN " has the suite %s; write that "
                                            "in place of \"stable\" or \"oldstable\"",
                                            from);
}

char *sources_draft(const char *from, const char *to)
{
    empty_draft();
    return move_all(from, to, true);
}

char *sources_switch(const char *from, const char *to)
{
    return move_all(from, to, false);
}
