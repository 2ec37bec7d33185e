/* Text that commands no terminal: the one place where control characters are taken out of what
 * Caucus prints. Others' words are in it, of plug-ins, nodes and whoever gave a reason.
 *
 * A control character (C0 but for line ends and tabs, DEL, and C1, as UTF-8 or as a single byte)
 * becomes what JSON writes for it, as in \u001b: to be read by people, and the same text for a
 * program that reads JSON. All else stays as it is, byte for byte. */
#ifndef CAU_SHELL_PLAIN_H
#define CAU_SHELL_PLAIN_H

#include "core/util/text.h"

#include <stdio.h>

/* Makes it one line: others' line ends and tabs become blanks. Returns `text`; it may be NULL. */
char *cau_plain_line(char *text);

void cau_plain_add(struct cau_text *ret, const char *data, size_t size);

/* From now on whatever is printed to the stream, stdout or stderr, becomes plain on its way.
 * Without memory for that it stays as it was. */
void cau_plain_stream(FILE **stream);

#endif
