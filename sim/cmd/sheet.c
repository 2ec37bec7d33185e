/* See sheet.h. */
#include "sim/cmd/sheet.h"

#define UNLISTED SHEET_BOXES

/* Returns the index of the box that lists the label, or UNLISTED. */
static size_t find_box(const struct sheet_box *boxes, const char *label)
{
    for (size_t i = 0; i < SHEET_BOXES; i++) {
        for (size_t k = 0; k < ARRAY_SIZE(boxes[i].others); k++) {
            if (streq(boxes[i].main, label) || streq(boxes[i].others[k], label)) {
                return i;
            }
        }
    }
    return UNLISTED;
}

static void output_box(struct output *out, const struct sheet_box *boxes, size_t index,
                       const struct strv *fields)
{
    const struct sheet_box *box = &boxes[index];
    bool has_main = false;
    output_begin_box(out, "box", box->heading);
    for (uint32_t i = 0; i < fields->count; i += 2) {
        if (streq(fields->list[i], box->main)) {
            output_paragraph(out, "%s", fields->list[i + 1]);
            has_main = true;
        }
    }
    if (!has_main && box->empty != NULL) {
        output_paragraph(out, "%s", box->empty);
    }
    for (uint32_t i = 0; i < fields->count; i += 2) {
        const char *label = fields->list[i];
        if (find_box(boxes, label) == index && !streq(label, box->main)) {
            output_field(out, label, "%s", fields->list[i + 1]);
        }
    }
    output_end_box(out);
}

static void output_unlisted(struct output *out, const struct sheet_box *boxes,
                            const struct strv *fields)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < fields->count; i += 2) {
        if (find_box(boxes, fields->list[i]) != UNLISTED) {
            continue;
        }
        if (count++ == 0) {
            output_begin_box(out, "box caution", "Also consider");
        }
        output_field(out, fields->list[i], "%s", fields->list[i + 1]);
    }
    if (count > 0) {
        output_end_box(out);
    }
}

void sheet_output(struct output *out, const struct sheet_box boxes[SHEET_BOXES],
                  const struct strv *fields)
{
    for (size_t i = 0; i < SHEET_BOXES; i += 2) {
        output_begin_box(out, "row", NULL);
        output_box(out, boxes, i, fields);
        output_box(out, boxes, i + 1, fields);
        output_end_box(out);
    }
    output_unlisted(out, boxes, fields);
}
