/* See json_comments.h. */
#include "core/util/json_comments.h"

#include "core/util/strv.h"
#include "core/util/text.h"

static bool is_comment(const char *at)
{
    return at[0] == '/' && (at[1] == '/' || at[1] == '*');
}

/* Skips a comment, a string, or one other character. */
static const char *skip_token(const char *at)
{
    if (is_comment(at)) {
        const char *end = at[1] == '*' ? strstr(at + 2, "*/") : NULL;
        return end != NULL ? end + 2 : at + strcspn(at, "\n");
    }
    if (*at++ != '"') {
        return at;
    }
    while (*at != '\0' && *at != '"') {
        at += at[0] == '\\' && at[1] != '\0' ? 2 : 1;
    }
    return at + (*at == '"');
}

bool json_has_comments(const char *text)
{
    while (*text != '\0' && !is_comment(text)) {
        text = skip_token(text);
    }
    return *text != '\0';
}

void json_minify(char *text)
{
    char *to = text;
    for (const char *at = text, *end; *at != '\0'; at = end) {
        end = skip_token(at);
        if (*at == '"') {
            memmove(to, at, (size_t)(end - at));
            to += end - at;
        } else if (!is_comment(at) && (unsigned char)*at > ' ') {
            *to++ = *at;
        }
    }
    *to = '\0';
}

/* Lists the comments, and for each the quoted key of its member, or "". */
static void collect_comments(const char *text, struct strv *comments, struct strv *keys)
{
    const char *key = "";
    size_t key_size = 0;
    int depth = 0;
    bool in_member = false, on_member_line = false;
    for (const char *at = text, *end; *at != '\0'; at = end) {
        end = skip_token(at);
        depth += (*at == '{' || *at == '[') - (*at == '}' || *at == ']');
        if (is_comment(at)) {
            strv_add_n(comments, at, (size_t)(end - at) - (end[-1] == '\r'));
        } else if (depth == 0) {
            key_size = 0;
        } else if (depth == 1 && *at == ',') {
            in_member = false;
        } else if (!in_member && *at == '"') {
            key = at;
            key_size = (size_t)(end - at);
            in_member = true;
        }
        on_member_line = in_member || (on_member_line && *at != '\n');
        while ((on_member_line || depth == 0) && keys->count < comments->count) {
            strv_add_n(keys, key, key_size);
        }
    }
}

char *json_copy_comments(const char *before, const char *after)
{
    STRV comments = {0};
    STRV keys = {0};
    collect_comments(before, &comments, &keys);
    CAU_OWNED const char **lines = xcalloc(comments.count + 1, sizeof *lines);
    for (uint32_t i = 0; i < comments.count; i++) {
        CAU_OWNED char *member = xasprintf("\n  %s:", i < keys.count ? keys.list[i] : "");
        const char *found = strstr(after, member);
        lines[i] = found != NULL ? found + 1 : after;
    }
    CAU_TEXT(text);
    const char *rest = after, *line;
    for (size_t size; next_line(&rest, &line, &size);) {
        for (uint32_t i = 0; i < comments.count; i++) {
            if (lines[i] == line) {
                cau_text_printf(&text, "%s%s\n", line == after ? "" : "  ", comments.list[i]);
            }
        }
        cau_text_printf(&text, "%.*s\n", (int)size, line);
    }
    return xstrdup(text.data);
}
