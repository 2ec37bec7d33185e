/* A cell of a CSV table, written and read.
 *
 * Commas, quotes and ends of lines are quoted as RFC 4180 has it. A spreadsheet takes a text that
 * begins with = + - @, a tab or a carriage return for a formula: `-1+1` would become 0, and worse
 * things have been put into names. Such a text gets an apostrophe before it, and so does one that
 * begins with an apostrophe; whoever reads the table takes it off again. A number is left alone. */
#ifndef CAU_CSV_H
#define CAU_CSV_H

#include "core/util/text.h"

#include <stdio.h>

void cau_csv_add(struct cau_text *to, const char *text);
void cau_csv_print(FILE *to, const char *text);

/* The text that a cell stands for, whose quotes are off already: `cell`, or what follows its
 * apostrophe. */
const char *cau_csv_read(const char *cell);

#endif
