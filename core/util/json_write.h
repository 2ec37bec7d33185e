/* Writes JSON into a text buffer. The writer takes care of commas, quoting and layout.
 *
 *     struct json_writer json = {&text, JSON_COMPACT};
 *     json_begin_object(&json, NULL);
 *     json_put_string(&json, "name", name);
 *     json_end(&json);
 *
 * `key` is the member's name inside an object, and NULL elsewhere. No newline follows the outermost
 * value. It needs no library, so the helper on the nodes can use it. */
#ifndef CAU_JSON_WRITE_H
#define CAU_JSON_WRITE_H

#include "core/util/text.h"

struct strv;

enum json_layout {
    JSON_COMPACT,  /* {"a":1,"b":2} */
    JSON_SPACED,   /* {"a": 1, "b": 2} */
    JSON_INDENTED, /* one member per line, indented by two spaces per level */
};

struct json_writer {
    struct cau_text *out;
    enum json_layout layout;
    unsigned depth;      /* at most 64 */
    unsigned line_depth; /* the level from which all is on one line, or 0 */
    uint64_t arrays;     /* one bit per open level, the innermost lowest */
    bool has_members;    /* of the innermost open level */
};

void json_begin_object(struct json_writer *json, const char *key);
void json_begin_array(struct json_writer *json, const char *key);

/* With JSON_INDENTED, keeps the object or array that was just begun on one line. */
void json_one_line(struct json_writer *json);

/* Ends the innermost object or array. */
void json_end(struct json_writer *json);

/* Writes null for NULL, and U+FFFD for each byte that is not UTF-8. */
void json_put_string(struct json_writer *json, const char *key, const char *value);
void json_put_int(struct json_writer *json, const char *key, int64_t value);
void json_put_uint(struct json_writer *json, const char *key, uint64_t value);
void json_put_bool(struct json_writer *json, const char *key, bool value);

/* Writes `true`, or leaves the member out. */
void json_put_if_true(struct json_writer *json, const char *key, bool value);

/* Writes an array of strings. */
void json_put_strings(struct json_writer *json, const char *key, const struct strv *strings);

/* The formatted text must be a JSON value: a number such as "%.3f", "null", or a document. */
void json_put_raw(struct json_writer *json, const char *key, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* Writes the separator and the key. The caller appends the value to json->out. */
void json_put_key(struct json_writer *json, const char *key);

#endif
