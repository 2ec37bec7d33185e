/* See left_out.h. */
#include "core/driver/report/left_out.h"

#include "core/util/json.h"
#include "core/util/owned.h"
#include "core/util/plain.h"

#define LINES_BYTES 4096 /* a mail must have room for the rest of the summary */

static const char *const kinds[CAU_OMISSION_KINDS] = {
    [CAU_OMISSION_HELD] = "held",
    [CAU_OMISSION_BLOCKED] = "blocked",
    [CAU_OMISSION_EXCLUDED] = "excluded",
    [CAU_OMISSION_SOURCE] = "source",
    [CAU_OMISSION_MODULE] = "module",
    [CAU_OMISSION_DRIFT] = "drift",
    [CAU_OMISSION_UNAPPROVED] = "unapproved",
    [CAU_OMISSION_SUSPECT] = "suspect",
};
const struct cau_words cau_words_omission = {"kind of omission", kinds, CAU_OMISSION_KINDS};

static struct cau_omission *find_or_add(struct cau_left_out *left_out, const cJSON *omission)
{
    CAU_OWNED char *kind = cau_plain_line(xstrdup(json_get_string(omission, "Kind", "")));
    CAU_OWNED char *message = cau_plain_line(xstrdup(json_get_string(omission, "Message", "")));
    for (size_t i = 0; i < left_out->count; i++) {
        struct cau_omission *known = &left_out->list[i];
        if (strcmp(known->kind, kind) == 0 && strcmp(known->message, message) == 0) {
            return known;
        }
    }
    struct cau_omission *added = ARRAY_APPEND(left_out->list, left_out->count);
    *added = (struct cau_omission){.kind = xstrdup(kind), .message = xstrdup(message)};
    return added;
}

void cau_left_out_add_node(struct cau_left_out *left_out, const char *node, const cJSON *omissions)
{
    bool has_kind[CAU_OMISSION_KINDS] = {false};
    left_out->nodes += cJSON_GetArraySize(omissions) > 0;
    JSON_FOR_EACH (omission, omissions) {
        struct cau_omission *known = find_or_add(left_out, omission);
        if (known->last_node != left_out->nodes) {
            known->last_node = left_out->nodes;
            cau_replace(&known->nodes, known->nodes == NULL
                                           ? xstrdup(node)
                                           : xasprintf("%s, %s", known->nodes, node));
        }
        int kind = cau_word_value(&cau_words_omission, known->kind);
        if (kind >= 0 && !has_kind[kind]) {
            has_kind[kind] = true;
            left_out->nodes_by_kind[kind]++;
        }
    }
}

void cau_left_out_read(struct cau_left_out *ret, const cJSON *nodes)
{
    *ret = (struct cau_left_out){0};
    JSON_FOR_EACH (node, nodes) {
        cau_left_out_add_node(ret, json_get_string(node, "Node", ""), json_get(node, "LeftOut"));
    }
}

void cau_left_out_clear(struct cau_left_out *left_out)
{
    for (size_t i = 0; i < left_out->count; i++) {
        free(left_out->list[i].kind);
        free(left_out->list[i].message);
        free(left_out->list[i].nodes);
    }
    free(left_out->list);
    *left_out = (struct cau_left_out){0};
}

char *cau_left_out_brief(const struct cau_left_out *left_out)
{
    CAU_TEXT(text);
    for (size_t i = 0; i < CAU_OMISSION_KINDS; i++) {
        if (left_out->nodes_by_kind[i] > 0) {
            cau_text_item(&text, ", ", "%s", kinds[i]);
        }
    }
    if (left_out->nodes > 0) {
        cau_text_printf(&text, " on %zu node%s", left_out->nodes, left_out->nodes == 1 ? "" : "s");
    }
    return xstrdup(text.data);
}

void cau_left_out_append(struct cau_text *out, const struct cau_left_out *left_out, size_t max)
{
    size_t i = 0;
    for (size_t start = out->size;
         i < left_out->count && i < max && out->size - start < LINES_BYTES; i++) {
        cau_text_printf(out, "%-9s %s: %s\n", i == 0 ? "Left out" : "", left_out->list[i].nodes,
                        left_out->list[i].message);
    }
    if (left_out->count > i) {
        cau_text_printf(out, "%-9s and %zu more: see the report\n", "", left_out->count - i);
    }
}
