/* See output.h. Blocks are rendered as they arrive, except that a table waits for its last cell. */
#include "analysis/markup.h"
#include "analysis/output/internal.h"
#include "core/cli/columns.h"
#include "core/cli/terminal.h"
#include "core/util/plain.h"

#include <assert.h>
#include <errno.h>
#include <unistd.h>

#define LABEL_WIDTH 10

enum block { HEADING, PARAGRAPH, LIST, FIELDS, TABLE };

/* The last block of one format. */
struct position {
    enum block block;
    char *label;
};

struct output {
    enum output_target target;
    uint32_t width;
    struct cau_text text;
    FILE *page;
    char *page_data;
    size_t page_size;
    long banner_end;     /* as an offset in the page, or 0 */
    char *banner_figure; /* is inserted there; or NULL */
    struct position in_text, in_page;
    const struct strv *omitted; /* labels; or NULL */
    struct strv *recorded;      /* see output_record; or NULL */
    bool lacks_file;
    bool omits_field;          /* the current one */
    struct output_table table; /* open if it has a name */
};

static const char *const tone_classes[] = {"Succeeded", "Canceled", "Failed", ""};

/* Declares `name` as the formatted arguments of a variadic function. */
#define FORMATTED(name, format)                                                                    \
    va_list arguments;                                                                             \
    va_start(arguments, format);                                                                   \
    CAU_OWNED char *name = xvasprintf(format, arguments);                                          \
    va_end(arguments)

/* Replaces a text by one line of valid UTF-8 without control characters, and returns that. */
static char *sanitize(char **text)
{
    CAU_TEXT(clean);
    cau_columns_add(&clean, cau_plain_line(*text), UINT32_MAX, 0);
    cau_replace(text, xstrdup(clean.data + strspn(clean.data, " ")));
    return *text;
}

/* Returns whether the text gets the block. An empty line separates different kinds of block. */
static bool begin_in_text(struct output *out, enum block block)
{
    if (!(out->target & OUTPUT_TEXT)) {
        return false;
    }
    if (block != HEADING && (block != out->in_text.block || block == TABLE)) {
        cau_text_say(&out->text, out->text.size > 0 ? "\n" : "");
        cau_replace(&out->in_text.label, NULL);
    }
    out->in_text.block = block;
    return true;
}

/* Returns whether the page gets the block. */
static bool begin_in_page(struct output *out, enum block block)
{
    enum block last = out->in_page.block;
    if (!(out->target & OUTPUT_PAGE)) {
        return false;
    }
    if (block != last) {
        fputs(last == LIST ? "</ul>\n" : last == FIELDS ? "</dl>\n" : "", out->page);
        fputs(block == LIST ? "<ul>\n" : block == FIELDS ? "<dl>\n" : "", out->page);
        cau_replace(&out->in_page.label, NULL);
    }
    out->in_page.block = block;
    return true;
}

static void end_table(struct output *out)
{
    struct output_table *table = &out->table;
    if (table->name == NULL) {
        return;
    }
    assert(table->titles.count > 0 && table->cell_count % table->titles.count == 0);
    for (uint32_t i = 0; i < table->cell_count; i++) {
        if (table->cells[i].note != NULL) {
            sanitize(&table->cells[i].note);
        }
    }
    if (table->cell_count > 0 && begin_in_text(out, TABLE)) {
        output_text_table(&out->text, out->width, table);
    }
    if (table->cell_count > 0 && begin_in_page(out, TABLE)) {
        output_html_table(out->page, table);
    }
    for (uint32_t i = 0; i < table->cell_count; i++) {
        free(table->cells[i].text);
        free(table->cells[i].note);
        free(table->cells[i].link);
    }
    free(table->cells);
    free(table->name);
    strv_clear(&table->titles);
    *table = (struct output_table){0};
}

struct output *output_new(const char *title, ...)
{
    FORMATTED(text, title);
    struct output *out = xcalloc(1, sizeof *out);
    out->target = OUTPUT_BOTH;
    out->width = cau_terminal_width(STDOUT_FILENO);
    out->page = xcheck(open_memstream(&out->page_data, &out->page_size));
    cau_text_init(&out->text);
    output_html_begin(out->page, sanitize(&text));
    return out;
}

void output_free(struct output **out)
{
    if (*out != NULL) {
        end_table(*out);
        markup_close((*out)->page);
        cau_text_done(&(*out)->text);
        free((*out)->page_data);
        free((*out)->banner_figure);
        free((*out)->in_text.label);
        free((*out)->in_page.label);
        free(*out);
    }
}

void output_unwrap(struct output *out)
{
    out->width = UINT32_MAX / 2;
}

enum output_target output_select(struct output *out, enum output_target target)
{
    enum output_target previous = out->target;
    end_table(out);
    out->target = target;
    return previous;
}

void output_heading(struct output *out, const char *heading)
{
    CAU_OWNED char *text = xstrdup(heading);
    end_table(out);
    begin_in_text(out, HEADING);
    if (begin_in_page(out, HEADING)) {
        output_html(out->page, "<h2>", sanitize(&text), "</h2>\n");
    }
}

static void add_paragraph(struct output *out, enum block block, const char *tag, const char *text)
{
    end_table(out);
    if (begin_in_text(out, block)) {
        output_wrap(&out->text, out->width, block == LIST ? "- " : "", block == LIST ? 2 : 0, text);
    }
    if (begin_in_page(out, block)) {
        output_html(out->page, tag, text, block == LIST ? "</li>\n" : "</p>\n");
    }
}

void output_lead(struct output *out, enum output_tone tone, const char *format, ...)
{
    FORMATTED(text, format);
    CAU_OWNED char *tag = xasprintf("<p class=\"outcome %s\">", tone_classes[tone]);
    add_paragraph(out, PARAGRAPH, tag, sanitize(&text));
}

const char *output_box_class(enum output_tone tone)
{
    static const char *const classes[] = {"box good", "box caution", "box bad", "box neutral"};
    return classes[tone];
}

void output_banner(struct output *out, enum output_tone tone, const char *format, ...)
{
    FORMATTED(text, format);
    output_begin_box(out, output_box_class(tone), NULL);
    output_lead(out, tone, "%s", text);
    output_end_box(out);
    out->banner_end = ftell(out->page);
}

void output_paragraph(struct output *out, const char *format, ...)
{
    FORMATTED(text, format);
    add_paragraph(out, PARAGRAPH, "<p>", sanitize(&text));
}

void output_item(struct output *out, const char *format, ...)
{
    FORMATTED(text, format);
    add_paragraph(out, LIST, "<li>", sanitize(&text));
}

void output_verdict(struct output *out, const char *requirement, const char *verdict,
                    const char *reason, const char *example)
{
    CAU_OWNED char *command = xstrdup(example != NULL ? example : "");
    enum output_tone tone = streq(verdict, "PASS")   ? OUTPUT_GOOD
                            : streq(verdict, "FAIL") ? OUTPUT_BAD
                                                     : OUTPUT_WARNING;
    CAU_OWNED char *head = xasprintf("%s: %s:", requirement, verdict);
    CAU_OWNED char *tail = xstrdup(reason);
    CAU_OWNED char *line = xasprintf("%s %s", sanitize(&head), sanitize(&tail));
    end_table(out);
    if (begin_in_text(out, PARAGRAPH)) {
        output_wrap(&out->text, out->width, "", 2, line);
        if (example != NULL) {
            output_wrap_command(&out->text, out->width, "Example    ", sanitize(&command));
        }
    }
    if (begin_in_page(out, PARAGRAPH)) {
        markup_say(out->page, "<p><strong class=\"%s\">%s</strong>", tone_classes[tone], head);
        output_html(out->page, " ", tail, "</p>\n");
        markup_say(out->page, example != NULL ? "<p>Example: <code>%s</code></p>\n" : "",
                   sanitize(&command));
    }
}

/* Records the label, and returns whether it starts a new field. */
static bool change_label(struct position *position, const char *label)
{
    if (position->label != NULL && (*label == '\0' || streq(label, position->label))) {
        return false;
    }
    cau_replace(&position->label, xstrdup(label));
    return true;
}

void output_omit(struct output *out, const struct strv *labels)
{
    out->omitted = labels;
}

void output_record(struct output *out, struct strv *fields)
{
    out->recorded = fields;
}

static void add_field(struct output *out, const char *label, const char *text, bool is_command)
{
    end_table(out);
    if (*label != '\0') {
        out->omits_field = out->omitted != NULL && strv_contains(out->omitted, label);
    }
    if (!out->omits_field && begin_in_text(out, FIELDS)) {
        CAU_OWNED char *prefix =
            xasprintf("%-*s ", LABEL_WIDTH, change_label(&out->in_text, label) ? label : "");
        if (is_command) {
            output_wrap_command(&out->text, out->width, prefix, text);
        } else {
            output_wrap(&out->text, out->width, prefix, LABEL_WIDTH + 3, text);
        }
    }
    if (begin_in_page(out, FIELDS)) {
        markup_say(out->page, change_label(&out->in_page, label) ? "<dt>%s</dt>" : "", label);
        if (out->recorded != NULL) {
            strv_add(out->recorded, out->in_page.label);
            strv_addf(out->recorded, is_command && *label == '\0' ? "`%s`" : "%s", text);
        }
        if (is_command) {
            markup_say(out->page, "<dd><code>%s</code></dd>\n", text);
        } else {
            output_html(out->page, "<dd>", text, "</dd>\n");
        }
    }
}

void output_field(struct output *out, const char *label, const char *format, ...)
{
    FORMATTED(text, format);
    STRV lines = {0};
    strv_split(&lines, text, "\n");
    for (uint32_t i = 0; i < lines.count; i++) {
        add_field(out, label, sanitize(&lines.list[i]), false);
    }
}

void output_remark(struct output *out, const char *format, ...)
{
    FORMATTED(text, format);
    end_table(out);
    if (begin_in_page(out, FIELDS)) {
        output_html(out->page, "<dd class=\"soft\">", sanitize(&text), "</dd>\n");
    }
}

void output_preformatted(struct output *out, const char *text)
{
    end_table(out);
    if (begin_in_page(out, PARAGRAPH)) {
        output_html(out->page, "<pre tabindex=\"0\">", text, "</pre>\n");
    }
}

void output_fold(struct output *out, const char *summary)
{
    end_table(out);
    if (begin_in_page(out, PARAGRAPH)) {
        markup_say(out->page, summary != NULL ? "<details><summary>%s</summary>\n" : "</details>\n",
                   summary);
    }
}

void output_begin_box(struct output *out, const char *class, const char *heading)
{
    end_table(out);
    if (begin_in_page(out, PARAGRAPH)) {
        markup_say(out->page,
                   heading != NULL ? "<div class=\"%s\">\n<h2>%s</h2>\n" : "<div class=\"%s\">\n",
                   class, heading);
    }
}

void output_end_box(struct output *out)
{
    end_table(out);
    if (begin_in_page(out, PARAGRAPH)) {
        fputs("</div>\n", out->page);
    }
}

void output_blank(struct output *out, const char *label)
{
    end_table(out);
    if (begin_in_page(out, PARAGRAPH)) {
        markup_say(out->page, "<p class=\"blank\">%s</p>\n", label);
    }
}

void output_command(struct output *out, const char *label, const char *command)
{
    if (command != NULL) {
        CAU_OWNED char *text = xstrdup(command);
        add_field(out, label, sanitize(&text), true);
    }
}

void output_table(struct output *out, const char *name, const char *columns)
{
    end_table(out);
    out->table.name = xstrdup(name);
    strv_split(&out->table.titles, columns, "|");
}

struct output_cell *output_cell(struct output *out, const char *format, ...)
{
    FORMATTED(text, format);
    assert(out->table.name != NULL);
    struct output_cell *cell = ARRAY_APPEND(out->table.cells, out->table.cell_count);
    cell->text = xstrdup(sanitize(&text));
    return cell;
}

void output_set_lacks_file(struct output *out)
{
    out->lacks_file = true;
}

bool output_lacks_file(const struct output *out)
{
    return out->lacks_file;
}

int output_figure(struct output *out, const char *dir, const char *name, const char *caption)
{
    end_table(out);
    CAU_OWNED char *path = xasprintf("%s/%s.svg", dir, name);
    if (access(path, R_OK) != 0) {
        return -errno;
    }
    if (!begin_in_page(out, PARAGRAPH)) {
        return 0;
    }
    size_t size;
    bool leads = out->banner_end > 0 && out->banner_figure == NULL;
    FILE *to = leads ? xcheck(open_memstream(&out->banner_figure, &size)) : out->page;
    markup_say(to,
               "<div class=\"scroll\" role=\"region\" tabindex=\"0\" aria-label=\"Chart: %s\">\n",
               name);
    int rc = markup_picture(to, dir, name, caption);
    fputs("</div>\n", to);
    if (leads) {
        markup_close(to);
    }
    return rc;
}

const char *output_text(struct output *out)
{
    end_table(out);
    return out->text.data;
}

char *output_page(struct output *out)
{
    enum output_target target = output_select(out, OUTPUT_PAGE);
    begin_in_page(out, PARAGRAPH);
    output_select(out, target);
    if (fflush(out->page) != 0) {
        out_of_memory();
    }
    return xasprintf("%.*s%s%s" MARKUP_PAGE_END, (int)out->banner_end, out->page_data,
                     out->banner_figure != NULL ? out->banner_figure : "",
                     out->page_data + out->banner_end);
}
