/* Text files as people's programs save them: UTF-8, or UTF-16 in either order of bytes. */
#ifndef CAU_DECODE_H
#define CAU_DECODE_H

#include <stddef.h>

/* The text as UTF-8 without a byte order mark, malloc'd and NUL-terminated. What
 * is no valid UTF-16 becomes no valid UTF-8, for the parser to refuse in its place. */
char *cau_decode(const char *text, size_t size, size_t *ret_size);

#endif
