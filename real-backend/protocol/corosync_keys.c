/* See corosync_keys.h. Sections nest: their names and numbers make the key
 * (corosync.conf(5), cmap_keys(8)). What Corosync would add by itself, as the running token time,
 * is missing. */
#include "real-backend/protocol/corosync_keys.h"

#include "core/util/strv.h"

#define DEPTH_MAX 8

struct section {
    size_t key_size;   /* of the key before it */
    unsigned numbered; /* sections "node" or "interface" in it so far */
};

static void enter(struct cau_text *key, struct section *sections, int depth, const char *name,
                  size_t size)
{
    sections[depth] = (struct section){.key_size = key->size};
    cau_text_add(key, name, size);
    if (depth > 0 && (ends_with(key->data, ".node") || streq(key->data, "totem.interface"))) {
        cau_text_printf(key, ".%u", sections[depth - 1].numbered++);
    }
    cau_text_say(key, ".");
}

static void leave(struct cau_text *key, size_t size)
{
    key->size = size;
    key->data[size] = '\0';
}

static void say(struct cau_text *text, const char *key, const char *name, size_t name_size,
                const char *value, size_t value_size)
{
    cau_text_printf(text, "%s%.*s (str) = %.*s\n", key, (int)name_size, name, (int)value_size,
                    value);
}

char *corosync_keys_parse(const char *conf, char **reterr_why)
{
    struct section sections[DEPTH_MAX] = {0};
    CAU_TEXT(text);
    CAU_TEXT(key);
    int depth = 0;
    unsigned number = 0;
    *reterr_why = NULL;
    const char *line;
    for (size_t length; *reterr_why == NULL && next_line(&conf, &line, &length);) {
        number++;
        const char *word = line + strspn(line, " \t\r");
        size_t size = strcspn(word, "\n"), name = strcspn(word, " \t{:\n");
        while (size > 0 && strchr(" \t\r", word[size - 1]) != NULL) {
            size--;
        }
        if (size == 0 || *word == '#') {
            continue;
        }
        const char *colon = memchr(word, ':', size);
        const char *brace = memchr(word, '{', size);
        bool opens =
            word[size - 1] == '{' || (brace != NULL && brace[1 + strspn(brace + 1, " \t")] == '#');
        if (opens && depth == DEPTH_MAX) {
            *reterr_why =
                xasprintf("line %u: sections are nested deeper than the limit of %d levels", number,
                          DEPTH_MAX);
        } else if (opens) {
            enter(&key, sections, depth++, word, name);
        } else if (*word == '}' && depth == 0) {
            *reterr_why = xasprintf("line %u: \"}\" closes no section", number);
        } else if (*word == '}') {
            leave(&key, sections[--depth].key_size);
        } else if (colon != NULL && depth > 0) {
            const char *value = colon + 1 + strspn(colon + 1, " \t");
            say(&text, key.data, word, name, value,
                value < word + size ? (size_t)(word + size - value) : 0);
        }
    }
    if (depth > 0 && *reterr_why == NULL) {
        *reterr_why =
            xasprintf("is truncated: it ends at line %u, where the section %.*s lacks its \"}\"",
                      number, (int)key.size - 1, key.data);
    }
    return cau_text_take(&text);
}
