/* The answer of a command, written once and rendered both as text that fits the terminal and as a
 * self-contained HTML page.
 *
 * Each call appends a block, and ends the list or table that was open. Arguments are plain text and
 * never markup; a command in `backquotes` is set as code on the page. */
#ifndef ANALYSIS_OUTPUT_H
#define ANALYSIS_OUTPUT_H

#include "core/util/strv.h"

#include <stdio.h>

#define OUTPUT_PRINTF(at) __attribute__((format(printf, at, (at) + 1)))

enum output_target { OUTPUT_TEXT = 1, OUTPUT_PAGE = 2, OUTPUT_BOTH = 3 };
enum output_tone { OUTPUT_GOOD, OUTPUT_WARNING, OUTPUT_BAD, OUTPUT_NEUTRAL };

struct output;

/* Declares an output that is freed at the end of its block: OUTPUT *out = output_new(...). */
#define OUTPUT CAU_AT_END(output_free) struct output

/* The title appears only on the page. The text is as wide as cau_terminal_width says. */
struct output *output_new(const char *title, ...) OUTPUT_PRINTF(1);
void output_free(struct output **out);

/* Lets the lines of the text be as long as they need, for a file or a pipe. */
void output_unwrap(struct output *out);

/* Sends the following blocks to one format only, or to both. Returns the previous target. */
enum output_target output_select(struct output *out, enum output_target target);

/* Starts a section. The text gets only an empty line. */
void output_heading(struct output *out, const char *heading);

/* The main statement, which the page emphasizes. */
void output_lead(struct output *out, enum output_tone tone, const char *format, ...)
    OUTPUT_PRINTF(3);
void output_paragraph(struct output *out, const char *format, ...) OUTPUT_PRINTF(2);
void output_item(struct output *out, const char *format, ...) OUTPUT_PRINTF(2); /* of a list */

/* "REQUIREMENT: VERDICT: REASON", in the color of PASS, FAIL or anything else. `example` is a
 * command to show below it, or NULL. */
void output_verdict(struct output *out, const char *requirement, const char *verdict,
                    const char *reason, const char *example);
/* Follows the verdicts, and says in words what a PASS does not cover. The page lists all kinds. */
void output_not_covered(struct output *out, const struct strv *kinds);

/* Paragraphs, one for each line of the text, behind a label of up to 10 columns. An empty text adds
 * nothing. A label that is empty or equals the previous one continues that field. */
void output_field(struct output *out, const char *label, const char *format, ...) OUTPUT_PRINTF(3);

/* These three add only to the page: a fainter line in the current field; a text whose layout is
 * kept; and the start of blocks that are folded away behind `summary`, or with NULL their end. */
void output_remark(struct output *out, const char *format, ...) OUTPUT_PRINTF(2);
void output_preformatted(struct output *out, const char *text);
void output_fold(struct output *out, const char *summary);

/* Only on the page: starts a box of one of the classes in html.c, under a heading or NULL. Boxes
 * can be nested. */
void output_begin_box(struct output *out, const char *class, const char *heading);
void output_end_box(struct output *out);

/* Returns the class of a box whose border has the color of the tone. */
const char *output_box_class(enum output_tone tone);

/* Only on the page: an empty line to write on, with its label. */
void output_blank(struct output *out, const char *label);

/* Appends each later field of the page to `fields`, as its label and its text. The list is
 * borrowed. */
void output_record(struct output *out, struct strv *fields);

/* Leaves later fields with these labels out of the text. The list is borrowed. */
void output_omit(struct output *out, const struct strv *labels);

/* A field with a shell command, which is wrapped so that it can still be pasted. NULL adds
 * nothing. */
void output_command(struct output *out, const char *label, const char *command);

/* Starts a table. `columns` has the titles, separated by "|"; "#" before one aligns it right.
 * Screen readers announce `name`, which must be unique. */
void output_table(struct output *out, const char *name, const char *columns);

struct output_cell {
    char *text;
    char *note;         /* a line below the row */
    char *link;         /* the page links to this file in its own directory */
    double bar;         /* the page draws a bar of this length, 0 to 1 */
    uint32_t swatch;    /* and a square of this color, OUTPUT_SWATCH | 0xRRGGBB */
    bool bad;           /* and shows the text in red */
    const char *status; /* or in the color of this result, such as "Succeeded" */
    const char *hint;   /* the page shows it under the pointer */
    const char *const
        *log; /* lines without control characters below the note, folded on the page */
    size_t log_count;
    bool chosen; /* in the first cell: marks the row with "*" */
};
#define OUTPUT_SWATCH 0x1000000u

/* Adds the next cell; rows fill from left to right. Until the next call, the caller may set the
 * other members. The table frees the strings that are not const, and borrows the others. */
struct output_cell *output_cell(struct output *out, const char *format, ...) OUTPUT_PRINTF(2);

/* Records that a picture of this output could not be written, and returns whether that happened. */
void output_set_lacks_file(struct output *out);
bool output_lacks_file(const struct output *out);

/* Embeds DIR/NAME.svg in the page. Returns 0 or -errno. */
int output_figure(struct output *out, const char *dir, const char *name, const char *caption);

/* The lead in a box of its own. The next figure goes directly below it, whenever it is added. */
void output_banner(struct output *out, enum output_tone tone, const char *format, ...)
    OUTPUT_PRINTF(3);

/* The text so far, which is valid until the next call. */
const char *output_text(struct output *out);

/* The whole page; malloc'd. */
char *output_page(struct output *out);

#endif
