/* See last_screen.h. */
#include "core/cli/last_screen.h"

#include "core/cli/columns.h"
#include "core/cli/wrap.h"
#include "core/driver/report/summary.h"
#include "core/util/plain.h"

struct layout {
    uint32_t columns;
    bool spaced;      /* with empty lines between the parts */
    uint32_t omitted; /* this many of the last minor lines */
};

/* Returns the number of rows. A long command stays on one line, which the terminal wraps. */
static uint32_t append_wrapped(struct cau_text *text, const char *bullet, const char *line,
                               uint32_t columns)
{
    uint32_t rows = 0;
    for (const char *indent = bullet; *line != '\0'; indent = "  ") {
        uint32_t used = cau_columns(indent);
        CAU_OWNED char *part = cau_wrap_line(&line, columns - used);
        cau_text_printf(text, "%s%s\n", indent, part);
        rows += (used + cau_columns(part) + columns - 1) / columns;
    }
    return rows;
}

static uint32_t append_heading(struct cau_text *text, const char *line, struct layout layout)
{
    cau_text_say(text, layout.spaced ? "\n" : "");
    return layout.spaced + append_wrapped(text, "", line, layout.columns);
}

static bool is_omitted(const struct cau_brief *brief, const char *line, struct layout layout)
{
    for (uint32_t i = brief->minor.count - layout.omitted; i < brief->minor.count; i++) {
        if (streq(brief->minor.list[i], line)) {
            return true;
        }
    }
    return false;
}

/* Replaces the text, and returns its number of rows. */
static uint32_t lay_out(struct cau_text *text, const char *title, const struct cau_brief *brief,
                        const char *more, struct layout layout)
{
    cau_text_clear(text);
    uint32_t rows = append_wrapped(text, "", title, layout.columns);
    for (size_t part = 0; part < CAU_BRIEF_PARTS; part++) {
        const struct strv *lines = &brief->parts[part];
        for (uint32_t i = 0, shown = 0; i < lines->count; i++) {
            if (!is_omitted(brief, lines->list[i], layout)) {
                rows += shown++ == 0 ? append_heading(text, cau_brief_titles[part], layout) : 0;
                rows += append_wrapped(text, "- ", lines->list[i], layout.columns);
            }
        }
    }
    CAU_OWNED char *footer = layout.omitted == 0
                                 ? xasprintf("Details: %s", more)
                                 : xasprintf("Details, and %u more note%s: %s", layout.omitted,
                                             layout.omitted == 1 ? "" : "s", more);
    return rows + append_heading(text, cau_plain_line(footer), layout);
}

char *cau_last_screen_format(const struct cau_last_screen *screen, uint32_t columns)
{
    CAU_REPORT report, rollback;
    CAU_BRIEF brief;
    CAU_TEXT(text);
    cau_report_parse(&report, screen->report);
    bool rolled_back = cau_report_parse(&rollback, screen->rollback);
    cau_brief_of_report(&brief, &report, rolled_back ? &rollback : NULL, screen->context);
    CAU_OWNED char *title = cau_plain_line(
        xasprintf("%s%s%s", report.cluster, *report.cluster != '\0' ? ": " : "", brief.verdict));
    struct layout layout = {.columns = columns, .spaced = true};
    while (lay_out(&text, title, &brief, screen->more, layout) > CAU_LAST_SCREEN_ROWS &&
           (layout.spaced || layout.omitted < brief.minor.count)) {
        layout.omitted += !layout.spaced;
        layout.spaced = false;
    }
    return cau_text_take(&text);
}

bool cau_last_screen_is_available(void)
{
    return cau_wrap_width(stdout) != UINT32_MAX;
}

void cau_last_screen_print(const struct cau_last_screen *screen)
{
    CAU_OWNED char *text = cau_last_screen_format(screen, cau_wrap_width(stdout));
    fflush(stdout);
    fputs(text, cau_unwrapped(stdout));
    fflush(cau_unwrapped(stdout));
}

void cau_print_run_summary(const char *report, const char *rollback, const cJSON *context)
{
    cau_summary_print_within(stdout, report, rollback, context, cau_wrap_width(stdout));
}
