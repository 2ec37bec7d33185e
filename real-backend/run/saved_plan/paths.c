/* See paths.h. */
#include "real-backend/run/saved_plan/paths.h"

#include "core/cli/hooks.h"
#include "core/driver/advisories.h"
#include "core/util/strv.h"
#include "core/util/utf8.h"
#include "real-backend/coordinator/real.h"

#include <sys/stat.h>
#include <unistd.h>

#define SHELL_BLANKS     " \t\n"
#define SHELL_SEPARATORS SHELL_BLANKS ";&|<>()`"

struct rewrite {
    const char *directory; /* the current one with a final slash, or NULL */
    char *why;
};

/* Returns the absolute form of the relative path of `size` bytes, malloc'd. */
static char *make_absolute(struct rewrite *rewrite, const char *path, size_t size)
{
    if (rewrite->directory == NULL || !cau_utf8_is_valid(rewrite->directory)) {
        cau_replace(&rewrite->why,
                    xasprintf("%.*s: a plan cannot store this relative path, because the current "
                              "directory is gone or its name is not UTF-8",
                              (int)size, path));
        return xstrndup(path, size);
    }
    size_t dot = starts_with(path, "./") ? 2 : 0;
    return xasprintf("%s%.*s", rewrite->directory, (int)(size - dot), path + dot);
}

/* Rewrites the path that runs from `path` to the end of *text. It may be NULL. */
static void rewrite_path(struct rewrite *rewrite, char **text, const char *path)
{
    if (path != NULL && *path != '/') {
        CAU_OWNED char *absolute = make_absolute(rewrite, path, strlen(path));
        cau_replace(text, xasprintf("%.*s%s", (int)(path - *text), *text, absolute));
    }
}

static bool is_relative_file(const char *word)
{
    struct stat status;
    return *word != '/' && stat(word, &status) == 0 && S_ISREG(status.st_mode);
}

/* Rewrites the program of a shell command. Only that program knows which of its arguments are
 * paths, so one that names a file here is refused. */
static void rewrite_command(struct rewrite *rewrite, char **hook, const char *command)
{
    const char *start = command + strspn(command, SHELL_BLANKS);
    bool quoted = *start == '\'' || *start == '"';
    size_t size = strcspn(start + quoted, quoted ? (char[]){*start, '\0'} : SHELL_SEPARATORS);
    CAU_OWNED char *program = xstrndup(start + quoted, size);
    const char *rest = start + quoted + size;
    rest += quoted && *rest != '\0';

    STRV arguments = {0};
    strv_split(&arguments, rest, SHELL_SEPARATORS "='\"");
    for (uint32_t i = 0; i < arguments.count; i++) {
        if (is_relative_file(arguments.list[i])) {
            cau_replace(&rewrite->why,
                        xasprintf("%s: a command of a gate or notice names this file by a relative "
                                  "path; a plan needs its absolute path",
                                  arguments.list[i]));
        }
    }
    if (strchr(program, '/') != NULL && is_relative_file(program)) {
        CAU_OWNED char *absolute = make_absolute(rewrite, program, size);
        CAU_TEXT(text);
        cau_text_add(&text, *hook, (size_t)(start - *hook));
        cau_text_word(&text, absolute);
        cau_text_say(&text, rest);
        cau_replace(hook, cau_text_take(&text));
    }
}

static void rewrite_hooks(struct rewrite *rewrite, char **hooks, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        struct cau_hook hook = cau_hook_of(hooks[i]);
        bool is_url = starts_with(hook.value, "http://") || starts_with(hook.value, "https://");
        if (cau_hook_is_command(hook)) {
            rewrite_command(rewrite, &hooks[i], hook.value);
        } else if (hook.kind == CAU_HOOK_WEBHOOK || hook.kind == CAU_HOOK_METRICS ||
                   (hook.kind == CAU_HOOK_PROMETHEUS && !is_url)) {
            rewrite_path(rewrite, &hooks[i], hook.value);
        }
    }
}

char *plan_make_paths_absolute(char **cluster, struct cau_options *options)
{
    CAU_OWNED char *here = getcwd(NULL, 0);
    CAU_OWNED char *directory =
        here != NULL ? xasprintf("%s%s", here, streq(here, "/") ? "" : "/") : NULL;
    struct rewrite rewrite = {.directory = directory};
    const char *colon = options->credential != NULL ? strchr(options->credential, ':') : NULL;
    if (colon != NULL && colon[1] != '~') { /* ssh expands that */
        rewrite_path(&rewrite, &options->credential, colon + 1);
    }
    rewrite_path(&rewrite, cluster, real_cluster_is_file(*cluster) ? *cluster : NULL);
    rewrite_path(&rewrite, &options->pre_script, options->pre_script);
    rewrite_path(&rewrite, &options->post_script, options->post_script);
    for (uint32_t i = 0; i < options->advisory_count; i++) {
        char **value = &options->advisories[i];
        rewrite_path(&rewrite, value, cau_advisory_is_path(*value) ? *value : NULL);
    }
    rewrite_hooks(&rewrite, options->gates, options->gate_count);
    rewrite_hooks(&rewrite, options->receivers, options->receiver_count);
    return rewrite.why;
}
