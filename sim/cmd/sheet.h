/* Sorts the fields of an answer into boxes at the top of its page, one for each question of the
 * reader. A field that no box lists is shown as a caution, so that nothing can go missing. */
#ifndef SIM_CMD_SHEET_H
#define SIM_CMD_SHEET_H

#include "analysis/output/output.h"

#define SHEET_BOXES 4 /* two rows of two */

struct sheet_box {
    const char *heading;
    const char *main;      /* the field that comes first; the heading replaces its label */
    const char *empty;     /* the text if that field is missing, or NULL */
    const char *others[8]; /* the labels of its other fields */
};

/* `fields` are labels and texts, as output_record stores them. */
void sheet_output(struct output *out, const struct sheet_box boxes[SHEET_BOXES],
                  const struct strv *fields);

#endif
