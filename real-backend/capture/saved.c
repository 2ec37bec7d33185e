/* See saved.h. Nothing is unpacked to disk: a CIB holds passwords. */
#include "real-backend/capture/saved.h"

#include "core/util/decode.h"
#include "core/util/strv.h"
#include "real-backend/node/base/tool.h"
#include "real-backend/protocol/node.h"
#include "real-backend/protocol/wire.h"
#include "scenarios/format/file.h"

#include <string.h>

#define SUFFIX   ".tar.bz2" /* pcs adds it to any name */
#define LIMIT_MS 60000

static bool has_suffix(const char *path, const char *suffix)
{
    return strlen(path) > strlen(suffix) && ends_with(path, suffix);
}

bool capture_is_archive(const char *path)
{
    return has_suffix(path, SUFFIX);
}

static char *extract(const char *path, const char *member, char **reterr_why)
{
    const char *const tar[] = {"tar", "--force-local", "-xOjf", path, member, NULL};
    const char *const bzip2[] = {"bzip2", "--decompress", "--stdout", "--", path, NULL};
    NODE_TOOL tool = {.argv = capture_is_archive(path) ? tar : bzip2, .limit_ms = LIMIT_MS};
    bool whole = node_tool_run(&tool) == 0 && tool.status == 0 && !tool.output_truncated;
    char *text = whole ? xstrdup(tool.output) : NULL;
    if (tool.output_truncated) {
        *reterr_why = xasprintf("%s: its %s is larger than the limit of %u MiB", path, member,
                                NODE_OUTPUT_MAX >> 20);
    } else if (text == NULL) {
        const char *errors = wire_text(tool.errors);
        *reterr_why = xasprintf("%s: cannot read its %s: %.*s", path, member,
                                (int)strcspn(errors, "\n"), errors);
    }
    return text;
}

char *capture_saved(const char *path, const char *member, char **reterr_why)
{
    if (has_suffix(path, ".bz2")) {
        return extract(path, member, reterr_why);
    }
    size_t size = 0;
    CAU_OWNED char *bytes = scn_read_text(path, &size, reterr_why); /* XML comes as it is */
    char *text = bytes == NULL ? NULL : cau_decode(bytes, size, &(size_t){0});
    bool recoded = text != NULL && strlen(bytes) < size;
    char *end = recoded && starts_with(text, "<?xml") ? strstr(text, "?>") : NULL;
    if (end != NULL) { /* the encoding that it declares is no longer true */
        memset(text, ' ', (size_t)(end + 2 - text));
    }
    return text;
}
