/* What the files of the output object share. */
#ifndef ANALYSIS_OUTPUT_INTERNAL_H
#define ANALYSIS_OUTPUT_INTERNAL_H

#include "analysis/output/output.h"

struct output_table {
    char *name;
    struct strv titles; /* each with its "#" */
    struct output_cell *cells;
    uint32_t cell_count;
};

/* text.c. Appends wrapped lines: the first behind `prefix`, and the others behind `indent` spaces.
 */
void output_wrap(struct cau_text *to, uint32_t width, const char *prefix, uint32_t indent,
                 const char *text);
void output_wrap_command(struct cau_text *to, uint32_t width, const char *prefix, const char *text);
void output_text_table(struct cau_text *to, uint32_t width, const struct output_table *table);

/* html.c. Writes escaped text between two pieces of markup. */
void output_html(FILE *to, const char *before, const char *text, const char *after);
void output_html_table(FILE *to, const struct output_table *table);
void output_html_begin(FILE *to, const char *title);

#endif
