/* Wraps text between words, so that it fits the terminal. */
#ifndef CAU_WRAP_H
#define CAU_WRAP_H

#include <stddef.h>
#include <stdint.h>

/* cau_columns for the first `size` bytes. */
uint32_t cau_columns_n(const char *text, size_t size);

/* Removes the words that fit into `width` from the text, but at least one. Returns a copy. */
char *cau_wrap_line(const char **text, uint32_t width);

/* Prints whole lines on stdout. They are wrapped only on a terminal, because scripts read them. */
void cau_print_wrapped(const char *format, ...) __attribute__((format(printf, 1, 2)));

/* Prints the summary of a report.json in the same way. */
void cau_print_run_summary(const char *report);

#endif
